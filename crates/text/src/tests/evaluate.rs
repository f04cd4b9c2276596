//! What is said of a real system, and of a design that is chosen.

use ha_lab_study::choose::{Choice, DESIGNS, Job, Lack, Needs, Seen, Weak};
use ha_lab_study::evaluate::{Column, Order, Question, Refusal, Remark, Unit, Why};
use ha_lab_study::predict::Phase;

use super::check_sentence;
use crate::{Lang, choose, evaluate};

#[test]
fn whatever_is_wrong_with_a_list_is_a_sentence_in_both_languages() {
    let unread = || Why::Unread { found: "soon".into() };
    let names = || vec!["a".to_owned(), "b".to_owned()];
    let refusals = [
        Refusal::Empty,
        Refusal::TooLong,
        Refusal::TooMany,
        Refusal::NoColumns { known: Vec::new() },
        Refusal::NoColumns { known: vec![Column::Start, Column::Cause] },
        Refusal::Dates {
            line: 2,
            found: "05/03/2024".into(),
            readings: vec![(Order::DayFirst, 19_787), (Order::MonthFirst, 19_846)],
        },
        Refusal::MixedDates,
        Refusal::Nothing { remarks: vec![Remark { line: 2, why: unread() }] },
        Refusal::Period,
        Refusal::InvalidJson { line: 3, column: 7 },
        Refusal::InvalidWorkbook,
        Refusal::WorkbookTooLarge,
        Refusal::AmbiguousSheet { sheets: names() },
        Refusal::UnknownSheet { name: "x".into(), sheets: names() },
        Refusal::UnknownSheet { name: "x".into(), sheets: Vec::new() },
        Refusal::AmbiguousColumn { role: Column::End, candidates: vec![(1, "End".into()), (2, String::new())] },
        Refusal::UnknownColumn { name: "x".into(), headers: names() },
        Refusal::UnknownService { name: "x".into(), services: names() },
        Refusal::UnknownService { name: "x".into(), services: Vec::new() },
        Refusal::NoYear { line: 2, found: "Mar 5".into() },
    ];
    for refusal in refusals {
        check_sentence(&format!("{refusal:?}"), |lang| evaluate::refusal(lang, &refusal));
    }
    let whys = [
        Why::NoStart,
        unread(),
        Why::Open,
        Why::OpenUntilNow,
        Why::EndsFirst,
        Why::Outside,
        Why::Overlaps { with: 3 },
        Why::InvalidDuration { found: "long".into() },
        Why::NoYear,
        Why::UnknownZone { found: "IST".into() },
        Why::NotDown,
    ];
    for why in whys {
        let remark = Remark { line: 7, why };
        check_sentence(&format!("{remark:?}"), |lang| evaluate::remark(lang, &remark));
    }
}

#[test]
fn every_assumption_about_a_list_is_a_sentence_in_both_languages() {
    let mut found = ha_lab_study::evaluate::evaluate("2025-03-04 10:00,30", &Question::default()).unwrap();
    (found.order, found.mixes_zones) = (Some(Order::DayFirst), true);
    let all = &mut found.assumptions;
    (all.clock_unit, all.year_start, all.utc_offset_s) = (Some(Unit::Hours), Some(20_089), Some(-19_800));
    (all.is_converted_to_utc, all.is_event_log, all.unknown_zones) = (true, true, vec!["IST".into()]);
    (all.up_rows, all.zero_rows, all.summary_rows) = (1, 2, 3);
    (all.date_only_rows, all.conflicting_rows, all.merged_services) = (4, 5, 6);
    let keys = evaluate::assumptions(Lang::En, &found);
    assert_eq!(keys.len(), 17);
    for (index, (key, _)) in keys.iter().enumerate() {
        check_sentence(key, |lang| evaluate::assumptions(lang, &found).swap_remove(index).1);
    }
}

#[test]
fn whatever_a_design_lacks_is_a_sentence_in_both_languages() {
    let needs = Needs { zones: 2, ..Needs::default() };
    let jobs = Job::all(&needs);
    let seen = vec![Seen { outage_us: Some(3_600_000_000), lost: 12 }; jobs.len()];
    let choice = Choice::from(&needs, &jobs, &seen);
    assert_eq!(choice.all.len(), DESIGNS.len());
    let lacks = [
        Lack::OnCall,
        Lack::Machines,
        Lack::Outage,
        Lack::Loss,
        Lack::Zone,
        Lack::Split,
        Lack::Year,
        Lack::DoubleFault,
        Lack::Replication,
    ];
    for lack in lacks {
        check_sentence(&format!("{lack:?}"), |lang| choose::lack(lang, lack, &choice.all[1]));
    }
    for weak in [
        Weak::Loses,
        Weak::Repair,
        Weak::Human,
        Weak::Zone,
        Weak::Phase(Phase::Detect, 3_000_000),
        Weak::DoubleFault,
        Weak::Fallback,
    ] {
        check_sentence(&format!("{weak:?}"), |lang| choose::weak(lang, weak));
    }
    for verdict in &choice.all {
        let name = verdict.design.name;
        check_sentence(name, |lang| choose::lack(lang, Lack::DoubleFault, verdict));
        for lang in crate::Lang::ALL {
            let note = choose::note(lang, verdict.design, &needs).map(str::to_owned);
            for text in note.into_iter().chain([choose::replication(lang, verdict.replication)]) {
                assert_eq!(super::flaw(lang, &text), None, "{name}: {text}");
            }
        }
    }
}
