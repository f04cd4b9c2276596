//! Tests of the adviser's results for each design and for conflicting requirements.

use ha_lab_engine::scenario::Manager;

use super::*;

fn verdict<'a>(choice: &'a Recommendation, name: &str) -> &'a Verdict {
    choice.all.iter().find(|verdict| verdict.design.name == name).unwrap_or_else(|| panic!("{name} was played"))
}

/// Simulates one design.
fn only(name: &str, needs: &Requirements) -> Recommendation {
    let jobs: Vec<_> = Job::all(needs).into_iter().filter(|job| job.design.name == name).collect();
    let seen: Vec<_> = jobs.iter().map(|job| job.play(needs)).collect();
    Recommendation::from(needs, &jobs, &seen)
}

fn offered(has: Product) -> Vec<&'static str> {
    DESIGNS.iter().filter(|design| design.suits(Some(has))).map(|design| design.name).collect()
}

/// These results match docs/guarantees.md.
#[test]
fn who_confirms_alone_loses_and_who_waits_for_another_does_not() {
    let choice = Recommendation::on_all_cores(&Requirements::default());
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
    assert_eq!(verdict(&choice, "keepalived").lacks, [Shortfall::Loss, Shortfall::Split]);
    assert!(verdict(&choice, "single").lacks.contains(&Shortfall::Outage));
    assert!(choice.fits.iter().all(|fit| fit.machines <= 3 && fit.crash.lost == 0), "{:?}", choice.fits);
    assert!(choice.near.is_some());
    assert_eq!(choice.fits.len(), PROPOSED);
    for fit in &choice.fits {
        assert_eq!(fit.double_fault.map(|(_, seen)| seen.lost), Some(0), "{fit:?}");
        assert_eq!(fit.replication.mode, Mode::Majority, "{fit:?}");
    }
}

#[test]
fn a_product_is_offered_only_the_designs_that_it_supports() {
    assert_eq!(offered(Product::Redis), ["single", "operator", "keepalived", "redis-sentinel"]);
    assert_eq!(offered(Product::MongoDb), ["single", "mongodb"]);
    assert_eq!(
        offered(Product::Postgres),
        ["single", "operator", "keepalived", "pacemaker", "patroni", "patroni-sync"]
    );
    assert_eq!(
        offered(Product::MySql),
        ["single", "operator", "keepalived", "pacemaker", "witness", "group-replication"]
    );
}

#[test]
fn no_redis_design_promises_to_lose_nothing() {
    let has = Some(Product::Redis);
    let needs = Requirements {
        has,
        outage_us: Micros::MAX,
        objective: 0.9,
        on_call: true,
        machines: 20,
        ..Requirements::default()
    };
    let choice = Recommendation::on_all_cores(&needs);
    assert_eq!(choice.fits, []);
    assert_eq!(choice.near.as_ref().map(|near| near.design.name), Some("redis-sentinel"));
    assert!(choice.all.iter().all(|one| matches!(one.replication.mode, Mode::None | Mode::Async)), "{:?}", choice.all);
    assert_eq!(verdict(&choice, "single").lacks, [Shortfall::Replication]);
}

#[test]
fn an_existing_coordination_service_holds_the_leader_lock_but_no_data() {
    for has in [Product::Etcd, Product::ZooKeeper] {
        let offered = offered(has);
        assert!(!offered.iter().any(|name| ["etcd", "etcd-5", "zookeeper"].contains(name)), "{offered:?}");
        let needs = Requirements { has: Some(has), ..Requirements::default() };
        let choice = only("patroni-sync", &needs);
        assert_eq!(choice.fits.first().map(|fit| fit.machines), Some(3), "{choice:?}");
        let scenario = demo_scenario(choice.fits[0].design, &needs);
        let is_zookeeper = matches!(scenario.system.manager(), Some((Manager::Zookeeper(_), ..)));
        assert_eq!(is_zookeeper, has == Product::ZooKeeper);
    }
}

#[test]
fn semi_synchronous_replication_with_a_fallback_loses_writes_in_a_double_fault() {
    let choice = only("witness", &Requirements::default());
    let witness = verdict(&choice, "witness");
    assert_eq!((witness.replication.mode, witness.replication.async_after_us()), (Mode::SemiSync, Some(10_000_000)));
    assert_eq!((witness.crash.lost, witness.lacks.as_slice()), (0, &[Shortfall::DoubleFault][..]));
    // The master is alone for 45 s and waits for the first 10 s. Clients write 15 times a second.
    let (fault, seen) = witness.double_fault.expect("it has two nodes");
    assert_eq!(fault, InjectedFault::StandbyThenMaster);
    assert!((35 * 15..45 * 15).contains(&seen.lost), "{seen:?}");

    let tolerant = only("witness", &Requirements { loss: LossTolerance::Moment, ..Requirements::default() });
    assert_eq!(tolerant.fits.first().map(|fit| fit.weak), Some(Weakness::DoubleFault));
}

/// With `wait_for_all` the returning standby waits for the master, but the master's disk has the only copy.
#[test]
fn a_fallback_rules_out_a_design_even_if_no_run_loses_a_write() {
    let choice = only("pacemaker", &Requirements::default());
    let pacemaker = verdict(&choice, "pacemaker");
    assert_eq!(
        pacemaker.double_fault,
        Some((InjectedFault::StandbyThenMaster, FaultImpact { outage_us: None, lost: 0 }))
    );
    assert_eq!((pacemaker.lacks.as_slice(), pacemaker.weak), (&[Shortfall::Replication][..], Weakness::Fallback));
}

#[test]
fn synchronous_patroni_never_promotes_a_standby_that_lags() {
    let choice = only("patroni-sync", &Requirements { has: Some(Product::Postgres), ..Requirements::default() });
    let patroni = verdict(&choice, "patroni-sync");
    assert_eq!(patroni.double_fault.map(|(_, seen)| seen.lost), Some(0));
    assert_eq!((patroni.replication.mode, patroni.replication.async_after_us()), (Mode::Sync, None));
    assert_eq!(patroni.lacks, [Shortfall::Machines]);
}

#[test]
fn a_majority_needs_three_zones_to_lose_one() {
    let in_zones = |zones| only("etcd", &Requirements { zones, ..Requirements::default() });
    assert_eq!(verdict(&in_zones(2), "etcd").lacks, [Shortfall::Zone], "two of three members stand in the first zone");
    assert_eq!(in_zones(3).fits.len(), 1);
}

#[test]
fn a_scenario_opens_in_the_lab_with_what_was_played() {
    let needs = Requirements { zones: 3, ..Requirements::default() };
    for design in &DESIGNS {
        for (_, blow) in
            InjectedFault::ALL.into_iter().filter(|(_, fault)| !fault.is_double() || fault.applies_to(design, &needs))
        {
            let scenario = design.scenario(&needs, blow);
            assert_eq!(scenario.validate(), Ok(()), "{}", design.name);
            assert!(!scenario.view.eye_times, "{}: these are real times", design.name);
        }
    }
}

#[test]
fn more_nines_ask_for_more_copies_and_faster_failovers() {
    let rates = Requirements::default().rates;
    let limits = |objective| sizings(objective, rates).into_iter().map(|way| way.failover_s).collect::<Vec<_>>();
    let (three, five) = (limits(0.999), limits(0.99999));
    assert!(three[0].is_some() && five[0].is_none(), "an hour a quarter is 99.95 %: {three:?} {five:?}");
    // Five nines allow 5.3 minutes a year, and the master fails four times a year.
    let pair = five[1].expect("a pair can");
    assert!((60.0..80.0).contains(&pair), "{pair}");
    assert!(three[1] > five[1]);
}

#[test]
fn nothing_is_proposed_after_a_stop() {
    let stopped = Progress::until(std::sync::Arc::new(true.into()));
    assert!(Recommendation::watched(&Requirements::default(), 2, &stopped).is_none());
    assert!(stopped.done() < stopped.all());
}
