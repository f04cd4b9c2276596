//! Checks the texts for prediction questions.

use ha_lab_engine::lesson::{Difference, OutageSummary};

use super::super::forecast::{answer, difference, real, who};
use super::check_sentence;

#[test]
fn the_result_is_compared_with_the_prediction() {
    let dip = OutageSummary { after_us: 2_000_000, us: 11_200_000, least: 0, is_open: false };
    let open = OutageSummary { is_open: true, ..dip };
    let begun = OutageSummary { after_us: 0, ..dip };
    let differences = [
        Difference::AllWell,
        Difference::Unexpected(dip),
        Difference::Unexpected(open),
        Difference::Spared(5_000_000),
        Difference::AsLong(dip),
        Difference::Length(5_000_000, dip),
        Difference::Length(5_000_000, open),
        Difference::Length(5_000_000, begun),
        Difference::Later(2_000_000),
        Difference::Earlier(2_000_000),
        Difference::Depth(0, 333),
    ];
    for one in differences {
        check_sentence(&format!("{one:?}"), |lang| difference(lang, one));
    }
    for dip in [None, Some(dip), Some(open)] {
        check_sentence(&format!("{dip:?}"), |lang| real(lang, dip));
    }
    let node = Some("B");
    for (rendered, was) in
        [(None, node), (Some(node), node), (Some(Some("C")), node), (Some(None), None), (Some(node), None)]
    {
        check_sentence(&format!("{rendered:?}, {was:?}"), |lang| who(lang, rendered, was));
    }
    assert_eq!(difference(super::Lang::En, differences[5]), "You expected 5 s of outage; it lasted 11.2 s.");
    let nobody = ha_lab_engine::lesson::ForecastOutcome::Master(ha_lab_engine::lesson::Master::Nobody);
    assert_eq!(answer(super::Lang::En, ha_lab_engine::lesson::ForecastKind::MasterOrNobody, &nobody), "Master: nobody");
}
