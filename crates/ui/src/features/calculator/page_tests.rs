//! Tests of what the calculator's page shows.

use ha_lab_study::evaluate::{Column, DateOrder};
use ha_lab_view::calculator::blocks::{Edit, Example};

use super::*;
use crate::browser::{Store, store};
use crate::headless::Headless;

const INVALID: [&str; 5] = ["0", "1e999", "many", "", "-5"];
const OUT_OF_RANGE: [(&str, &str); 2] = [("en", "out of range"), ("zh", "超出范围")];

fn open(lang: &str, msg: Msg) -> Headless {
    let mut page = Headless::open(&format!("?lang={lang}#numbers"));
    page.send(msg);
    page
}

fn type_in(page: &mut Headless, input: Input, text: &str) {
    page.send(Msg::Text(Field::Input(input), text.into()));
}

/// Types invalid values into the field with this id, and asserts that the last result stays.
fn assert_rejects(page: &mut Headless, input: Input, id: &str, message: &str) {
    let (before, error) = (page.text("n-availability"), format!("{id}-wrong"));
    for invalid in INVALID {
        type_in(page, input, invalid);
        let body = page.body();
        assert!(body.find(&error).is_some() && body.find("n-stays").is_some(), "'{invalid}'");
        assert_eq!(body.get("n-availability").text(), before, "'{invalid}'");
    }
    page.assert_says(&error, message);
}

#[test]
fn every_architecture_has_results_charts_and_a_formula() {
    let mut page = Headless::open("?lang=en#numbers");
    for (index, architecture) in Architecture::ALL.into_iter().enumerate() {
        page.send(Msg::Architecture(architecture));
        assert_eq!(page.get("n-architecture").attribute("data-index"), Some(&*index.to_string()));
        let results = page.body().all(|it| it.has_class("n-out")).remove(0);
        let markup = results.markup();
        assert!(!markup.contains("NaN") && !markup.contains("inf"), "{architecture:?}");
        let charts = results.all(|it| it.has_class("n-chart"));
        for class in ["present", "bar"] {
            assert!(charts.iter().any(|chart| !chart.all(|it| it.has_class(class)).is_empty()), "{architecture:?}");
        }
        assert!(!results.first("math").text().is_empty());
    }
}

#[test]
fn invalid_input_is_reported_at_its_field_and_the_last_result_stays() {
    for (lang, message) in OUT_OF_RANGE {
        let mut page = open(lang, Msg::Architecture(Architecture::Coverage));
        assert_rejects(&mut page, Input::Mttr, "n-mttr", message);
        type_in(&mut page, Input::Mttr, "10");
        assert!(!page.has("n-mttr-wrong"));
        page.send(Msg::Architecture(Architecture::KOfN));
        type_in(&mut page, Input::Nodes, "500");
        page.assert_says("n-nodes-wrong", "101");
    }
}

#[test]
fn a_blocks_invalid_value_and_an_empty_diagram_are_reported() {
    for ((lang, message), empty) in OUT_OF_RANGE.into_iter().zip(["empty", "为空"]) {
        let mut page = open(lang, Msg::ShowDiagram);
        page.send(Msg::Editor(EditorMsg::LoadExample(Example::Shop)));
        page.send(Msg::Editor(EditorMsg::Select(vec![3])));
        assert_rejects(&mut page, Input::Mttf, "n-mttf", message);
        for _ in 0..4 {
            page.send(Msg::Editor(EditorMsg::Edit(Edit::Remove)));
        }
        page.assert_says("b-told", empty);
        page.press("u");
        assert!(!page.has("b-told"));
    }
}

#[test]
fn an_invalid_value_stays_with_its_block() {
    let mut page = open("en", Msg::ShowDiagram);
    let select = |page: &mut Headless, path: &[usize]| {
        page.send(Msg::Editor(EditorMsg::Select(path.to_vec())));
        page.get("n-mttf").value().to_owned()
    };
    assert_eq!(select(&mut page, &[3]), "8760");
    type_in(&mut page, Input::Mttf, "-5");
    assert_eq!(select(&mut page, &[0, 0]), "4000");
    page.assert_says("b-told", "Network");
    assert!(page.has("n-stays"));
    assert_eq!(select(&mut page, &[3]), "-5");
    type_in(&mut page, Input::Mttf, "5000");
    assert!(!page.has("n-stays"));
}

#[test]
fn the_example_diagram_is_translated_and_an_edited_one_is_saved() {
    let mut page = open("en", Msg::ShowDiagram);
    page.click("lang");
    page.assert_says("b-table", "负载均衡器");
    page.send(Msg::Editor(EditorMsg::Edit(Edit::Rename("某物".into()))));
    page.assert_says("b-table", "某物");
    page.visit("?lang=en");
    page.press("v");
    page.assert_says("b-table", "某物");
    page.send(Msg::Editor(EditorMsg::LoadExample(Example::Shop)));
    page.assert_says("b-table", "Load balancer");
}

#[test]
fn a_saved_diagram_opens_from_every_page_and_can_be_undone() {
    let rename = |page: &mut Headless, name: &str| page.send(Msg::Editor(EditorMsg::Edit(Edit::Rename(name.into()))));
    let mut page = open("en", Msg::ShowDiagram);
    rename(&mut page, "Saved");
    let file = page.save("b-save");
    rename(&mut page, "Later");
    page.drop_on_every_page(&file, |page| {
        assert_eq!(page.save("b-save"), file);
        page.press("u");
        page.assert_says("b-table", "Later");
    });
    page.apply(Effect::Navigate(Page::Calculator(CalculatorTab::Choose)));
    page.drop_file(&file);
    page.assert_says("b-table", "Saved");

    page.drop_file(&(file.0, file.1.replace("\"name\"", "\"nmae\"")));
    page.assert_says("b-file-wrong", "nmae");
    let ranking = page.save("b-csv");
    page.assert_names(&ranking, "CSV table");
}

#[test]
fn a_list_of_incidents_gives_metrics_and_links_to_the_lab() {
    for (lang, minutes) in [("en", "min"), ("zh", "分钟")] {
        store::close_tab();
        let mut page = Headless::open(&format!("?lang={lang}#evaluate"));
        page.click("e-try");
        assert!(page.text("e-availability").starts_with("99.9"));
        assert_eq!(page.text("e-outages"), "7");
        page.assert_says("e-allowed", minutes);
        page.click("e-compute");
        assert!(page.has("n-availability"));
        page.apply(Effect::Navigate(Page::Calculator(CalculatorTab::Evaluate)));
        page.click("watch-full-disk");
        page.wait_until("the scenario is running", |page| page.has("stage") && page.clock_ms() > 200);
    }
}

#[test]
fn years_name_a_common_cause_and_agree_with_theory() {
    let mut page = Headless::open("?lang=en#numbers");
    type_in(&mut page, Input::CommonCause, "10");
    page.click("y-run");
    page.wait_for("y-done", "years simulated");
    page.assert_says("y-verdict", "in the interval");
    page.assert_says("y-blame", "Common cause");
    let results = page.save("y-json");
    page.assert_names(&results, "results of simulated years");
}

#[test]
fn years_of_too_many_nodes_are_refused() {
    for (lang, message) in [("en", "at most 16 nodes"), ("zh", "16 个节点")] {
        let mut page = open(lang, Msg::Architecture(Architecture::KOfN));
        type_in(&mut page, Input::Nodes, "17");
        page.assert_says("y-cannot", message);
    }
}

#[test]
fn the_inputs_stay_for_the_tab() {
    let mut page = open("en", Msg::Architecture(Architecture::Single));
    page.send(Msg::Unit(Field::Input(Input::Mttr), 1));
    type_in(&mut page, Input::Mttr, "7");
    let list = "start,end,resolved\n03/04/2025 10:00,03/04/2025 10:10,03/04/2025 11:00\n";
    page.send(Msg::Evaluate(EvaluateMsg::List(list.into())));
    page.send(Msg::Evaluate(EvaluateMsg::Column(Column::End, Some(2))));
    page.send(Msg::Evaluate(EvaluateMsg::DateOrder(Some(DateOrder::MonthFirst))));
    page.send(Msg::Adviser(AdviserMsg::Answer(adviser::Question::Zones, 2)));
    let tabs = |page: &mut Headless| {
        [CalculatorTab::Compute, CalculatorTab::Evaluate, CalculatorTab::Choose].map(|tab| {
            page.apply(Effect::Navigate(Page::Calculator(tab)));
            page.body().first("main").markup()
        })
    };
    let before = tabs(&mut page);
    page.reload();
    assert_eq!(tabs(&mut page), before);
    page.reopen("?lang=en#numbers");
    assert!(tabs(&mut page).iter().zip(&before).all(|(new, old)| new != old));
}

#[test]
fn the_diagram_stays_open_after_a_reload_and_follows_another_tab() {
    let mut page = open("en", Msg::ShowDiagram);
    page.send(Msg::Editor(EditorMsg::Edit(Edit::After("Ours".into()))));
    page.reload();
    assert!(page.body().text().contains("Ours"));
    let theirs = Store::Local.get("blocks").unwrap().replace("Ours", "Theirs");
    Store::Local.set("blocks", &theirs);
    page.hear_other_tab();
    page.send(Msg::Editor(EditorMsg::Edit(Edit::After("Later".into()))));
    let stored = Store::Local.get("blocks").unwrap();
    assert!(stored.contains("Theirs") && stored.contains("Later"), "{stored}");
}
