//! Checks the texts for prediction questions.

use ha_lab_engine::lesson::{Difference, OutageSummary};

use super::check_sentence;
use crate::lesson::forecast::{answer, difference, real, who};

#[test]
fn the_result_is_compared_with_the_prediction() {
    let outage = OutageSummary { after_us: 2_000_000, us: 11_200_000, least: 0, is_open: false };
    let open = OutageSummary { is_open: true, ..outage };
    let ongoing = OutageSummary { after_us: 0, ..outage };
    let differences = [
        Difference::AllWell,
        Difference::Unexpected(outage),
        Difference::Unexpected(open),
        Difference::Spared(5_000_000),
        Difference::AsLong(outage),
        Difference::Length(5_000_000, outage),
        Difference::Length(5_000_000, open),
        Difference::Length(5_000_000, ongoing),
        Difference::Later(2_000_000),
        Difference::Earlier(2_000_000),
        Difference::Depth(0, 333),
    ];
    for case in differences {
        check_sentence(&format!("{case:?}"), |lang| difference(lang, case));
    }
    for outage in [None, Some(outage), Some(open)] {
        check_sentence(&format!("{outage:?}"), |lang| real(lang, outage));
    }
    let node = Some("B");
    for (predicted, actual) in
        [(None, node), (Some(node), node), (Some(Some("C")), node), (Some(None), None), (Some(node), None)]
    {
        check_sentence(&format!("{predicted:?}, {actual:?}"), |lang| who(lang, predicted, actual));
    }
    assert_eq!(difference(super::Lang::En, differences[5]), "You expected an outage of 5 s. It lasted 11.2 s.");
    let nobody = ha_lab_engine::lesson::ForecastOutcome::Master(ha_lab_engine::lesson::Master::Nobody);
    assert_eq!(answer(super::Lang::En, ha_lab_engine::lesson::ForecastKind::MasterOrNobody, &nobody), "Master: nobody");
}
