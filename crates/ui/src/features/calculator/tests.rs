//! Tests of the calculator's messages.

use ha_lab_text::Lang;
use ha_lab_view::calculator::blocks::Edit;

use super::*;

/// The calculator, opened at a tab.
struct Opened {
    page: CalculatorPage,
    lab: Lab,
}

impl Opened {
    fn at(tab: CalculatorTab) -> Self {
        let (mut page, mut lab) = (CalculatorPage::default(), Lab::with_builtin("crash"));
        lab.show_page(Page::Calculator(tab));
        page.on_event(&Event::PageChanged, &mut lab, &Link::noop());
        Self { page, lab }
    }

    fn send(&mut self, msg: Msg) -> Vec<Effect> {
        self.page.update(msg, &mut self.lab, &Link::noop())
    }

    fn state(&self) -> &State {
        self.page.state.as_ref().unwrap()
    }
}

#[test]
fn typed_times_give_the_availability() {
    let mut opened = Opened::at(CalculatorTab::Compute);
    opened.send(Msg::Architecture(Architecture::Single));
    opened.send(Msg::Text(Field::Input(Input::Mttf), "999 h".into()));
    opened.send(Msg::Text(Field::Input(Input::Mttr), "1 h".into()));
    assert!((opened.state().calculator.answer.availability.down - 0.001).abs() < 1e-12);
}

#[test]
fn an_evaluation_passes_its_means_to_the_first_tab() {
    let mut opened = Opened::at(CalculatorTab::Evaluate);
    opened.send(Msg::Evaluate(EvaluateMsg::LoadExample));
    let mttr_s = opened.state().evaluation.found().unwrap().mttr.unwrap().mean_s;

    let effects = opened.send(Msg::Evaluate(EvaluateMsg::UseInCalculator));
    assert!(matches!(effects[..], [Effect::Navigate(Page::CALCULATOR)]));
    let typed_s = opened.state().calculator.entry(Field::Input(Input::Mttr)).value;
    assert!((typed_s / mttr_s - 1.0).abs() < 1e-3, "{typed_s} s instead of {mttr_s} s");
}

#[test]
fn an_edited_diagram_is_restored_on_the_next_visit() {
    let mut first = Opened::at(CalculatorTab::Compute);
    first.send(Msg::ShowDiagram);
    first.send(Msg::Editor(EditorMsg::Select(vec![0])));
    first.send(Msg::Editor(EditorMsg::Edit(Edit::Rename("Edge".into()))));

    let mut second = Opened::at(CalculatorTab::Compute);
    second.lab.switch_language(Lang::Zh);
    second.send(Msg::ShowDiagram);
    assert_eq!(second.state().calculator.board().unwrap().root.at(&[0]).unwrap().name, "Edge");
}

/// Goes to a page, as a click on a link does.
fn visit(opened: &mut Opened, page: Page) {
    opened.lab.mark_started();
    opened.lab.show_page(page);
    opened.page.on_event(&Event::PageChanged, &mut opened.lab, &Link::noop());
}

#[test]
fn the_calculator_follows_the_lab_until_its_diagram_is_edited() {
    let mut opened = Opened { page: CalculatorPage::default(), lab: Lab::with_builtin("crash") };
    let root = |opened: &Opened| opened.state().calculator.board().expect("a diagram").root.clone();
    let return_from = |opened: &mut Opened, name: &str| {
        opened.lab = Lab::with_builtin(name);
        visit(opened, Page::Lab);
        visit(opened, Page::CALCULATOR);
        ha_lab_view::calculator::blocks::of_scenario(opened.lab.player().scenario(), Lang::En)
    };
    for name in ["crash", "majority-loss"] {
        let system = return_from(&mut opened, name);
        assert_eq!(root(&opened), system);
    }
    opened.send(Msg::Editor(EditorMsg::Edit(Edit::Rename("Mine".into()))));
    let (edited, system) = (root(&opened), return_from(&mut opened, "pool-crash"));
    assert_eq!(root(&opened), edited);
    opened.send(Msg::ShowLabSystem);
    assert_eq!(root(&opened), system);
    opened.send(Msg::Editor(EditorMsg::Undo));
    assert_eq!(root(&opened), edited);

    opened.page = CalculatorPage::default();
    return_from(&mut opened, "crash");
    assert_eq!(root(&opened), edited, "the next visit opens the stored diagram");
}
