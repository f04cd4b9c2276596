//! Diagram simulations agree with the analytical results.

use ha_lab_theory::explore::{Architecture, Input};

use super::*;
use crate::Study;

fn built(name: &str, architecture: Architecture, values: &[(Input, f64)]) -> Block {
    let mut inputs = Inputs::of(architecture);
    for (input, value) in values {
        inputs.set(*input, *value);
    }
    Block::built(name, inputs)
}

/// Two zones with a web server and a database each, in series with a failover pair that has common-cause failures, and
/// with disks.
fn two_zones() -> Block {
    let zone = || Block::series("zone", vec![Block::part("web", 300.0, 5.0), Block::part("database", 900.0, 30.0)]);
    let common = [(Input::Mttf, 3.6e6), (Input::Mttr, 36_000.0), (Input::CommonCause, 0.1)];
    let queue = built("queue", Architecture::Failover, &common);
    let disks = Block::parallel("disks", 2, vec![Block::part("disk", 700.0, 20.0); 3]);
    Block::series("", vec![Block::parallel("zones", 1, vec![zone(), zone()]), queue, disks])
}

fn study(diagram: &Diagram, seed: u64, years: u64) -> DiagramStudy<'_> {
    DiagramStudy { diagram, seed, years }
}

/// A one-block diagram has the same outages at the same times as its system model.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_one_block_diagram_matches_its_system_model() {
    for architecture in ha_lab_theory::blocks::ARCHITECTURES {
        let block = built("", architecture, &[(Input::Mttf, 3.6e5), (Input::Mttr, 36_000.0)]);
        let diagram = Diagram::of(&Block::series("", vec![block])).unwrap();
        let Diagram::SystemModel(model) = &diagram.blocks()[0] else { panic!("expected a system model") };
        let alone = Study { system_model: model, seed: 7, years: 12_000 }.run(1).unwrap();
        let DiagramTally { whole, hung_us } = study(&diagram, 7, 12_000).run(1).unwrap();
        let mut whole = whole;
        assert_eq!(std::mem::replace(&mut whole.cycles, alone.cycles).count, 0, "a diagram counts no cycles");
        assert_eq!(whole, alone, "{architecture:?}");
        assert_eq!(hung_us, [alone.down_in_all_us(); 2], "{architecture:?}: the only block is critical throughout");
    }
}

/// Over many seeds, confidence intervals have their nominal coverage, and each block's share of downtime matches
/// theory.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_simulated_diagram_agrees_with_theory() {
    let block = two_zones();
    let answer = block.answer().unwrap();
    let (exact, diagram) = (ExactResults::from(&answer), Diagram::of(&block).unwrap());
    let (seeds, mut covered, mut all) = (300, 0, DiagramTally::default());
    for seed in 0..seeds {
        let study = study(&diagram, seed, 500);
        let tally = study.run(1).unwrap();
        all.add(&tally);
        let (low, high) = study.report(tally, &exact).unwrap().interval().unwrap();
        covered += u32::from((low..=high).contains(&exact.down));
    }
    // 95 % of 300 within 3.3 standard deviations.
    assert!((273..=297).contains(&covered), "{covered} of {seeds}");
    let report = study(&diagram, 0, 1).report(all, &exact).unwrap();
    let relative_error = |observed: f64, expected: f64| (observed / expected - 1.0).abs();
    assert!(relative_error(report.estimate.unavailability, exact.down) < 0.005, "{:?} {exact:?}", report.estimate);
    assert!(
        relative_error(report.estimate.outages_per_year, exact.outages_per_year) < 0.005,
        "{:?} {exact:?}",
        report.estimate
    );
    // The common cause adds two blocks to the pair, which the analytical model counts as one.
    let mut number = 0;
    for ranked in &answer.blocks {
        let observed = report.of_downtime(number);
        assert!(
            relative_error(observed, ranked.of_downtime) < 0.02,
            "{}: {observed} {}",
            ranked.name,
            ranked.of_downtime
        );
        number += if ranked.name == "queue" { 3 } else { 1 };
    }
    assert_eq!(number, diagram.count());
}

/// The result is the same for any number of threads, and survives serialization.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn threads_and_serialization_do_not_change_the_result() {
    let diagram = Diagram::of(&two_zones()).unwrap();
    let tally = study(&diagram, 3, 45_000).run(1).unwrap();
    assert_eq!(tally, study(&diagram, 3, 45_000).run(2).unwrap());
    let wire = serde_json::to_string(&tally).unwrap();
    assert_eq!(serde_json::from_str::<DiagramTally>(&wire).unwrap(), tally);
    let wire = serde_json::to_string(&diagram).unwrap();
    assert_eq!(serde_json::from_str::<Diagram>(&wire).unwrap(), diagram);
}

#[test]
fn an_unsupported_block_is_reported_with_its_path() {
    let many = built("", Architecture::KOfN, &[(Input::Nodes, 17.0)]);
    let fine = built("", Architecture::Coverage, &[(Input::Coverage, 0.999_999_9)]);
    let brief = Block::part("", 0.001, 0.001);
    let known = |down| {
        let known = KnownPart { availability: Share::but(down), mttr_hours: 1.0 };
        Block { name: String::new(), kind: Kind::Known(known) }
    };
    let no_mttr = KnownPart { availability: Share::but(0.01), mttr_hours: 0.0 };
    let no_mttr = Block { name: String::new(), kind: Kind::Known(no_mttr) };
    let all = [
        (many, UnsupportedReason::Nodes),
        (fine, UnsupportedReason::Coverage),
        (brief, UnsupportedReason::Times),
        (known(1e-12), UnsupportedReason::Times),
        (no_mttr, UnsupportedReason::Length),
    ];
    for (block, reason) in all {
        let part = Block::part("", 100.0, 1.0);
        let outer = Block::series("", vec![part.clone(), Block::parallel("", 1, vec![part, block])]);
        assert_eq!(Diagram::of(&outer), Err(UnsupportedBlock { spot: vec![1, 1], why: reason }));
    }
    assert!(Diagram::of(&known(0.01)).is_ok());
    assert_eq!(Diagram::Of { needed: 2, blocks: vec![] }.check(), Err(DiagramError::Needed));
    let part = Diagram::of(&Block::part("", 100.0, 1.0)).unwrap();
    assert_eq!(Diagram::Of { needed: 1, blocks: vec![part; 300] }.check(), Err(DiagramError::Blocks));
}
