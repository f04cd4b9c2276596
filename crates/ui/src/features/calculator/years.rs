//! The card that simulates years of the calculator's architecture.

use ha_lab_study::years::{Diagram, ExactResults, UnsupportedBlock, UnsupportedReason};
use ha_lab_text::numbers;
use ha_lab_theory::blocks::BlockPath;
use ha_lab_theory::complement;
use ha_lab_view::calculator::Calculator;
use yew::{Html, html};

use super::{Msg, model_name};
use crate::core::{Lab, Link};
use crate::widgets::terms::terms;
use crate::widgets::years::{DiagramSource, Subject, YEAR_COUNTS, Years, YearsMsg, controls, results};

/// What the fields say, or why it cannot be simulated.
pub fn subject_of(desk: &Calculator) -> Result<Subject, UnsupportedBlock> {
    if let Some(board) = desk.board() {
        let (block, answer) = (Box::new(board.shown.clone()), Box::new(board.answer.clone()));
        return Ok(Subject::Diagram(
            Diagram::of(&block)?,
            answer.as_ref().into(),
            DiagramSource::Editor(block, answer),
        ));
    }
    let diagram = Diagram::of_inputs(&desk.shown).map_err(|why| UnsupportedBlock { spot: BlockPath::new(), why })?;
    if let Diagram::Plant(plant) = diagram {
        return Ok(Subject::SystemModel(plant));
    }
    let (answer, parts) = (&desk.answer, &desk.answer.parts);
    let down = answer.availability.down;
    let of_nodes = parts.own * complement(parts.common) / down;
    let of_common = parts.common * complement(parts.own) / down;
    let exact = ExactResults { down, outages_per_year: answer.outages_per_year };
    Ok(Subject::Diagram(diagram, exact, DiagramSource::Architecture(of_nodes, of_common)))
}

/// Why something cannot be simulated, and which block.
fn cannot(lab: &Lab, desk: &Calculator, refused: &UnsupportedBlock) -> String {
    let t = lab.lang.years();
    let why = match refused.why {
        UnsupportedReason::Nodes => t.not_many,
        UnsupportedReason::Coverage => t.not_fine,
        UnsupportedReason::Times => t.not_times,
        UnsupportedReason::Length => t.not_length,
        UnsupportedReason::Other => t.refused,
    };
    match desk.board().and_then(|board| board.shown.at(&refused.spot)) {
        Some(block) => numbers::refused(lab.lang, &numbers::block(lab.lang, block), why),
        None => why.into(),
    }
}

/// The card.
pub fn view(lab: &Lab, desk: &Calculator, years: &Years, link: &Link<Msg>) -> Html {
    let t = lab.lang.years();

    let subject = subject_of(desk);
    // What is shown is not what the fields say, or what nobody could simulate now.
    let old = years
        .results
        .as_ref()
        .is_some_and(|shown| !subject.as_ref().is_ok_and(|now| shown.subject.has_same_model(now)));
    html! {
        <section class="n-card n-years" data-testid="n-years">
            <h2>{ t.title }</h2>
            <p class="fine">{ terms(lab, t.explain) }</p>
            { match subject {
                Ok(_) => controls::controls(lab, years, (true, years.pool.is_some()), controls::progress(lab, years), &link.reform(Msg::Years)),
                Err(why) => html! {
                    <p class="n-cannot" data-testid="y-cannot">{ terms(lab, &cannot(lab, desk, &why)) }</p>
                },
            } }
            { controls::error(lab, years) }
            if let Some(shown) = &years.results {
                if old { <p class="fine n-old" data-testid="y-old">{ t.old_inputs }</p> }
                { results::view(lab, Some(model_name(desk)), shown, years.pool.is_some()) }
            }
        </section>
    }
}

pub fn update(years: &mut Years, desk: &Calculator, msg: YearsMsg, link: &Link<Msg>) {
    match msg {
        YearsMsg::Count(index) => years.count_index = index.min(YEAR_COUNTS.len() - 1),
        YearsMsg::Seed(text) => years.seed = text,
        YearsMsg::Start => {
            if let Ok(subject) = subject_of(desk) {
                years.start(subject, &link.reform(|message| Msg::Years(YearsMsg::Worker(message))));
            }
        }
        YearsMsg::Stop => years.stop(),
        YearsMsg::Worker(message) => years.handle(message),
    }
}
