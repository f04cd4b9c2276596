//! Tests of the adviser's results for each design and for conflicting requirements.

use ha_lab_engine::scenario::Manager;

use super::*;

fn verdict<'a>(recommendation: &'a Recommendation, name: &str) -> &'a Verdict {
    recommendation
        .all
        .iter()
        .find(|verdict| verdict.design.name == name)
        .unwrap_or_else(|| panic!("{name} was simulated"))
}

/// Simulates one design.
fn simulate_design(name: &str, requirements: &Requirements) -> Recommendation {
    let jobs: Vec<_> = Job::all(requirements).into_iter().filter(|job| job.design.name == name).collect();
    let impact: Vec<_> = jobs.iter().map(|job| job.play(requirements)).collect();
    Recommendation::from(requirements, &jobs, &impact)
}

fn offered(existing: Product) -> Vec<&'static str> {
    DESIGNS.iter().filter(|design| design.supports_product(Some(existing))).map(|design| design.name).collect()
}

/// These results match docs/guarantees.md.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn only_asynchronous_designs_lose_writes_in_a_crash() {
    let recommendation = Recommendation::on_all_cores(&Requirements::default());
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
        let result = verdict(&recommendation, name);
        assert_eq!(result.crash.lost > 0, loses, "{name}: {result:?}");
        assert!(result.crash.outage_us.is_some_and(|us| us < 60_000_000), "{name}: {result:?}");
    }
    assert_eq!(verdict(&recommendation, "keepalived").lacks, [Shortfall::Loss, Shortfall::Split]);
    assert!(verdict(&recommendation, "single").lacks.contains(&Shortfall::Outage));
    assert!(
        recommendation.fits.iter().all(|fit| fit.machines <= 3 && fit.crash.lost == 0),
        "{:?}",
        recommendation.fits
    );
    assert!(recommendation.near.is_some());
    assert_eq!(recommendation.fits.len(), MAX_RECOMMENDED);
    for fit in &recommendation.fits {
        assert_eq!(fit.double_fault.map(|(_, impact)| impact.lost), Some(0), "{fit:?}");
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
#[ignore = "slow; ./dev ci runs it"]
fn no_redis_design_rules_out_data_loss() {
    let existing = Some(Product::Redis);
    let requirements = Requirements {
        has: existing,
        outage_us: Micros::MAX,
        objective: 0.9,
        on_call: true,
        machines: 20,
        ..Requirements::default()
    };
    let recommendation = Recommendation::on_all_cores(&requirements);
    assert_eq!(recommendation.fits, []);
    assert_eq!(recommendation.near.as_ref().map(|near| near.design.name), Some("redis-sentinel"));
    assert!(
        recommendation.all.iter().all(|verdict| matches!(verdict.replication.mode, Mode::None | Mode::Async)),
        "{:?}",
        recommendation.all
    );
    assert_eq!(verdict(&recommendation, "single").lacks, [Shortfall::Replication]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn an_existing_coordination_service_holds_the_leader_lock_but_no_data() {
    for existing in [Product::Etcd, Product::ZooKeeper] {
        let offered = offered(existing);
        assert!(!offered.iter().any(|name| ["etcd", "etcd-5", "zookeeper"].contains(name)), "{offered:?}");
        let requirements = Requirements { has: Some(existing), ..Requirements::default() };
        let recommendation = simulate_design("patroni-sync", &requirements);
        assert_eq!(recommendation.fits.first().map(|fit| fit.machines), Some(3), "{recommendation:?}");
        let scenario = recommendation.fits[0].design.scenario(&requirements, InjectedFault::Crash);
        let is_zookeeper = matches!(scenario.system.manager(), Some((Manager::Zookeeper(_), ..)));
        assert_eq!(is_zookeeper, existing == Product::ZooKeeper);
    }
}

#[test]
fn semi_synchronous_replication_with_a_fallback_loses_writes_in_a_double_fault() {
    let recommendation = simulate_design("witness", &Requirements::default());
    let witness = verdict(&recommendation, "witness");
    assert_eq!((witness.replication.mode, witness.replication.async_after_us()), (Mode::SemiSync, Some(10_000_000)));
    assert_eq!((witness.crash.lost, witness.lacks.as_slice()), (0, &[Shortfall::DoubleFault][..]));
    // The master is alone for 45 s and waits for the first 10 s. Clients write 15 times a second.
    let (fault, impact) = witness.double_fault.expect("the design has two nodes");
    assert_eq!(fault, InjectedFault::StandbyThenMaster);
    assert!((35 * 15..45 * 15).contains(&impact.lost), "{impact:?}");

    let tolerant = simulate_design("witness", &Requirements { loss: LossTolerance::Moment, ..Requirements::default() });
    assert_eq!(tolerant.fits.first().map(|fit| fit.weak), Some(Weakness::DoubleFault));
}

/// With `wait_for_all` the returning standby waits for the master, but the master's disk has the only copy.
#[test]
fn a_fallback_rules_out_a_design_even_if_no_run_loses_a_write() {
    let recommendation = simulate_design("pacemaker", &Requirements::default());
    let pacemaker = verdict(&recommendation, "pacemaker");
    assert_eq!(
        pacemaker.double_fault,
        Some((InjectedFault::StandbyThenMaster, FaultImpact { outage_us: None, lost: 0 }))
    );
    assert_eq!((pacemaker.lacks.as_slice(), pacemaker.weak), (&[Shortfall::Replication][..], Weakness::Fallback));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn synchronous_patroni_never_promotes_a_standby_that_lags() {
    let recommendation =
        simulate_design("patroni-sync", &Requirements { has: Some(Product::Postgres), ..Requirements::default() });
    let patroni = verdict(&recommendation, "patroni-sync");
    assert_eq!(patroni.double_fault.map(|(_, impact)| impact.lost), Some(0));
    assert_eq!((patroni.replication.mode, patroni.replication.async_after_us()), (Mode::Sync, None));
    assert_eq!(patroni.lacks, [Shortfall::Machines]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_majority_needs_three_zones_to_lose_one() {
    let in_zones = |zones| simulate_design("etcd", &Requirements { zones, ..Requirements::default() });
    assert_eq!(verdict(&in_zones(2), "etcd").lacks, [Shortfall::Zone], "two of three members are in the first zone");
    assert_eq!(in_zones(3).fits.len(), 1);
}

#[test]
fn every_design_is_a_valid_scenario_with_every_fault() {
    let requirements = Requirements { zones: 3, ..Requirements::default() };
    for design in &DESIGNS {
        for (_, injected) in InjectedFault::ALL
            .into_iter()
            .filter(|(_, fault)| !fault.is_double() || fault.applies_to(design, &requirements))
        {
            let scenario = design.scenario(&requirements, injected);
            assert_eq!(scenario.validate(), Ok(()), "{}", design.name);
            assert!(!scenario.view.eye_times, "{}: real timings are not slowed down", design.name);
        }
    }
}

#[test]
fn more_nines_need_more_replicas_and_faster_failover() {
    let rates = Rates { mttf_us: 90.0 * 86_400e6, mttr_us: 3_600e6 };
    let limits = |objective| sizings(objective, rates).into_iter().map(|sizing| sizing.failover_s).collect::<Vec<_>>();
    let (three, five) = (limits(0.999), limits(0.99999));
    assert!(three[0].is_some() && five[0].is_none(), "an hour a quarter is 99.95 %: {three:?} {five:?}");
    // Five nines allow 5.3 minutes a year, and the master fails four times a year.
    let pair = five[1].expect("a pair can reach five nines");
    assert!((60.0..80.0).contains(&pair), "{pair}");
    assert!(three[1] > five[1]);
}

#[test]
fn a_cancelled_study_recommends_nothing() {
    let stopped = Progress::until(std::sync::Arc::new(true.into()));
    assert!(Recommendation::watched(&Requirements::default(), 2, &stopped).is_none());
    assert!(stopped.done() < stopped.all());
}
