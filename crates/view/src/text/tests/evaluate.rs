//! Checks the texts for incident lists and for the adviser.

use ha_lab_study::choose::{DESIGNS, FaultImpact, Job, Recommendation, Requirements, Shortfall, Weakness};
use ha_lab_study::evaluate::{Column, DateOrder, EvaluationError, Query, Remark, RemarkKind, Unit};
use ha_lab_study::predict::PredictedPhase;

use super::check_sentence;
use crate::text::{choose, evaluate};
use ha_lab_text::Lang;

#[test]
fn every_error_in_a_list_is_a_sentence_in_both_languages() {
    let unread = || RemarkKind::Unread { found: "soon".into() };
    let names = || vec!["a".to_owned(), "b".to_owned()];
    let errors = [
        EvaluationError::Empty,
        EvaluationError::TooLong,
        EvaluationError::TooMany,
        EvaluationError::NoColumns { known: Vec::new() },
        EvaluationError::NoColumns { known: vec![Column::Start, Column::Cause] },
        EvaluationError::Dates {
            line: 2,
            found: "05/03/2024".into(),
            readings: vec![(DateOrder::DayFirst, 19_787), (DateOrder::MonthFirst, 19_846)],
        },
        EvaluationError::MixedDates,
        EvaluationError::Nothing { remarks: vec![Remark { line: 2, record: None, why: unread() }] },
        EvaluationError::Period,
        EvaluationError::InvalidJson { line: 3, column: 7 },
        EvaluationError::InvalidWorkbook,
        EvaluationError::WorkbookTooLarge,
        EvaluationError::AmbiguousSheet { sheets: names() },
        EvaluationError::UnknownSheet { name: "x".into(), sheets: names() },
        EvaluationError::UnknownSheet { name: "x".into(), sheets: Vec::new() },
        EvaluationError::AmbiguousColumn { role: Column::End, candidates: vec![(1, "End".into()), (2, String::new())] },
        EvaluationError::UnknownColumn { name: "x".into(), headers: names() },
        EvaluationError::UnknownService { name: "x".into(), services: names() },
        EvaluationError::UnknownService { name: "x".into(), services: Vec::new() },
        EvaluationError::UnknownStates { states: names() },
        EvaluationError::NoYear { line: 2, found: "Mar 5".into() },
    ];
    for error in errors {
        check_sentence(&format!("{error:?}"), |lang| evaluate::refusal(lang, &error));
    }
    let reasons = [
        RemarkKind::NoStart,
        unread(),
        RemarkKind::Open,
        RemarkKind::OpenUntilNow,
        RemarkKind::EndsFirst,
        RemarkKind::Outside,
        RemarkKind::Overlaps { with: 3 },
        RemarkKind::InvalidDuration { found: "long".into() },
        RemarkKind::NoYear,
        RemarkKind::UnknownZone { found: "IST".into() },
        RemarkKind::NotDown,
    ];
    for why in reasons {
        for record in [None, Some(4)] {
            let remark = Remark { line: 7, record, why: why.clone() };
            check_sentence(&format!("{remark:?}"), |lang| evaluate::remark(lang, &remark));
        }
    }
}

#[test]
fn every_assumption_about_a_list_is_a_sentence_in_both_languages() {
    let mut found = ha_lab_study::evaluate::evaluate("2025-03-04 10:00,30", &Query::default()).unwrap();
    (found.order, found.mixes_zones) = (Some(DateOrder::DayFirst), true);
    let all = &mut found.assumptions;
    (all.clock_unit, all.year_start, all.utc_offset_s) = (Some(Unit::Hours), Some(20_089), Some(-19_800));
    (all.is_converted_to_utc, all.is_event_log, all.unknown_zones) = (true, true, vec!["IST".into()]);
    (all.up_rows, all.zero_rows, all.summary_rows, all.harmless_rows) = (1, 2, 3, 7);
    (all.date_only_rows, all.conflicting_rows, all.merged_services) = (4, 5, 6);
    all.unused_columns = vec![0];
    let keys = evaluate::assumptions(Lang::En, &found);
    assert_eq!(keys.len(), 19);
    for (index, (key, _)) in keys.iter().enumerate() {
        check_sentence(key, |lang| evaluate::assumptions(lang, &found).swap_remove(index).1);
    }
}

#[test]
fn every_shortfall_of_a_design_is_a_sentence_in_both_languages() {
    let requirements = Requirements { zones: 2, ..Requirements::default() };
    let jobs = Job::all(&requirements);
    let impacts = vec![FaultImpact { outage_us: Some(3_600_000_000), lost: 12 }; jobs.len()];
    let choice = Recommendation::from(&requirements, &jobs, &impacts);
    assert_eq!(choice.all.len(), DESIGNS.len());
    let shortfalls = [
        Shortfall::OnCall,
        Shortfall::Machines,
        Shortfall::Outage,
        Shortfall::Loss,
        Shortfall::Zone,
        Shortfall::Split,
        Shortfall::Year,
        Shortfall::DoubleFault,
        Shortfall::Replication,
    ];
    for shortfall in shortfalls {
        check_sentence(&format!("{shortfall:?}"), |lang| choose::lack(lang, shortfall, &choice.all[1]));
    }
    for weakness in [
        Weakness::Loses,
        Weakness::Repair,
        Weakness::Human,
        Weakness::Zone,
        Weakness::Phase(PredictedPhase::Detect, 3_000_000),
        Weakness::DoubleFault,
        Weakness::Fallback,
    ] {
        check_sentence(&format!("{weakness:?}"), |lang| choose::weak(lang, weakness));
    }
    for verdict in &choice.all {
        let name = verdict.design.name;
        check_sentence(name, |lang| choose::lack(lang, Shortfall::DoubleFault, verdict));
        for lang in ha_lab_text::Lang::ALL {
            let note = choose::note(lang, verdict.design, &requirements).map(str::to_owned);
            for text in note.into_iter().chain([choose::replication(lang, verdict.replication)]) {
                assert_eq!(super::typography_error(lang, &text), None, "{name}: {text}");
            }
        }
    }
}
