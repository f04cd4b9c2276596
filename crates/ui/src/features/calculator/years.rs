//! The card that simulates years of the calculator's architecture.

use ha_lab_study::years::{Diagram, ExactResults, UnsupportedBlock, UnsupportedReason};
use ha_lab_text::calculator;
use ha_lab_theory::blocks::BlockPath;
use ha_lab_theory::complement;
use ha_lab_view::calculator::Calculator;
use yew::{Html, html};

use super::{Msg, model_name};
use crate::core::{Lab, Link};
use crate::widgets::terms::terms;
use crate::widgets::years::{DiagramSource, Subject, YEAR_COUNTS, Years, YearsMsg, controls, results};

/// Returns the model to simulate for the current inputs, or why it can't be simulated.
fn subject_of(calculator: &Calculator) -> Result<Subject, UnsupportedBlock> {
    if let Some(editor) = calculator.board() {
        let (block, answer) = (Box::new(editor.shown.clone()), Box::new(editor.answer.clone()));
        return Ok(Subject::Diagram(
            Diagram::of(&block)?,
            answer.as_ref().into(),
            DiagramSource::Editor(block, answer),
        ));
    }
    let diagram =
        Diagram::of_inputs(&calculator.shown).map_err(|why| UnsupportedBlock { spot: BlockPath::new(), why })?;
    if let Diagram::SystemModel(system_model) = diagram {
        return Ok(Subject::SystemModel(system_model));
    }
    let (answer, parts) = (&calculator.answer, &calculator.answer.parts);
    let down = answer.availability.down;
    let of_nodes = parts.own * complement(parts.common) / down;
    let of_common = parts.common * complement(parts.own) / down;
    let exact = ExactResults { down, outages_per_year: answer.outages_per_year };
    Ok(Subject::Diagram(diagram, exact, DiagramSource::Architecture(of_nodes, of_common)))
}

/// Explains why the model can't be simulated, and names the block if there is one.
fn unsupported_text(calculator: &Calculator, lab: &Lab, unsupported: &UnsupportedBlock) -> String {
    let t = lab.lang().years();
    let why = match unsupported.why {
        UnsupportedReason::Nodes => t.not_many,
        UnsupportedReason::Coverage => t.not_fine,
        UnsupportedReason::Times => t.not_times,
        UnsupportedReason::Length => t.not_length,
        UnsupportedReason::Other => t.refused,
    };
    match calculator.board().and_then(|editor| editor.shown.at(&unsupported.spot)) {
        Some(block) => calculator::refused(lab.lang(), &calculator::block(lab.lang(), block), why),
        None => why.into(),
    }
}

pub fn view(calculator: &Calculator, years: &Years, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().years();
    let subject = subject_of(calculator);
    // The results are stale if the inputs describe another model, or one that can't be simulated.
    let is_stale = years
        .results
        .as_ref()
        .is_some_and(|study| !subject.as_ref().is_ok_and(|now| study.subject.has_same_model(now)));
    html! {
        <section class="n-card n-years" data-testid="n-years">
            <h2>{ t.title }</h2>
            <p class="fine">{ terms(lab, t.explain) }</p>
            { match subject {
                Ok(_) => {
                    let progress = controls::progress(lab, years);
                    controls::controls(lab, years, (true, years.pool.is_some()), progress, &link.reform(Msg::Years))
                }
                Err(why) => html! {
                    <p class="n-cannot" data-testid="y-cannot">{ terms(lab, &unsupported_text(calculator, lab, &why)) }</p>
                },
            } }
            { controls::error(lab, years) }
            if let Some(study) = &years.results {
                if is_stale { <p class="fine n-old" data-testid="y-old">{ t.old_inputs }</p> }
                { results::view(lab, Some(model_name(calculator)), study, years.pool.is_some()) }
            }
        </section>
    }
}

pub fn update(years: &mut Years, calculator: &Calculator, msg: YearsMsg, link: &Link<Msg>) {
    match msg {
        YearsMsg::Count(index) => years.count_index = index.min(YEAR_COUNTS.len() - 1),
        YearsMsg::Seed(text) => years.seed = text,
        YearsMsg::Start => {
            if let Ok(subject) = subject_of(calculator) {
                years.start(subject, &link.reform(|message| Msg::Years(YearsMsg::Worker(message))));
            }
        }
        YearsMsg::Stop => years.stop(),
        YearsMsg::Worker(message) => years.handle(message),
    }
}
