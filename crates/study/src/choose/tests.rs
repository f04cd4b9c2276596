//! Every design is played, and answers that contradict each other are told apart.

use super::*;

fn verdict<'a>(choice: &'a Choice, name: &str) -> &'a Verdict {
    choice.all.iter().find(|verdict| verdict.design.name == name).unwrap_or_else(|| panic!("{name} was played"))
}

/// The same as docs/guarantees.md says of them.
#[test]
fn who_confirms_alone_loses_and_who_waits_for_another_does_not() {
    let choice = Choice::on_all_cores(&Needs::default());
    for (name, loses) in [
        ("keepalived", true),
        ("redis-sentinel", true),
        ("patroni", true),
        ("pacemaker", false),
        ("patroni-sync", false),
        ("group-replication", false),
        ("etcd", false),
        ("zookeeper", false),
    ] {
        let found = verdict(&choice, name);
        assert_eq!(found.crash.lost > 0, loses, "{name}: {found:?}");
        assert!(found.crash.outage_us.is_some_and(|us| us < 60_000_000), "{name}: {found:?}");
    }
    assert_eq!(verdict(&choice, "keepalived").lacks, [Lack::Loss, Lack::Split]);
    assert!(verdict(&choice, "single").lacks.contains(&Lack::Outage));
    assert!(choice.fits.iter().all(|fit| fit.machines <= 3 && fit.crash.lost == 0), "{:?}", choice.fits);
    assert!(choice.near.is_some());
}

#[test]
fn a_majority_needs_three_zones_to_lose_one() {
    let in_zones = |zones| {
        let needs = Needs { zones, has: Some(Product::Etcd), ..Needs::default() };
        let jobs: Vec<_> = Job::all(&needs).into_iter().filter(|job| job.design.name == "etcd").collect();
        let seen: Vec<_> = jobs.iter().map(|job| job.play(&needs)).collect();
        Choice::from(&needs, &jobs, &seen)
    };
    assert_eq!(verdict(&in_zones(2), "etcd").lacks, [Lack::Zone], "two of three members stand in the first zone");
    assert_eq!(in_zones(3).fits.len(), 1);
}

#[test]
fn a_scenario_opens_in_the_lab_with_what_was_played() {
    let needs = Needs { zones: 3, ..Needs::default() };
    for design in &DESIGNS {
        for blow in [Blow::Crash, Blow::Zone, Blow::Split] {
            let scenario = design.scenario(&needs, blow);
            assert_eq!(scenario.validate(), Ok(()), "{}", design.name);
            assert!(!scenario.view.eye_times, "{}: these are real times", design.name);
        }
    }
}

#[test]
fn more_nines_ask_for_more_copies_and_faster_failovers() {
    let rates = Needs::default().rates;
    let limits = |objective| ways(objective, rates).into_iter().map(|way| way.failover_s).collect::<Vec<_>>();
    let (three, five) = (limits(0.999), limits(0.99999));
    assert!(three[0].is_some() && five[0].is_none(), "an hour a quarter is 99.95 %: {three:?} {five:?}");
    // 5.3 minutes a year, in four failovers of each master.
    let pair = five[1].expect("a pair can");
    assert!((60.0..80.0).contains(&pair), "{pair}");
    assert!(three[1] > five[1]);
}

#[test]
fn nothing_is_proposed_after_a_stop() {
    let stopped = Progress::until(std::sync::Arc::new(true.into()));
    assert!(Choice::watched(&Needs::default(), 2, &stopped).is_none());
    assert!(stopped.done() < stopped.all());
}
