//! keepalived in front of two load balancers: the rules of VRRP, and the comparison with real keepalived in
//! `docs/contributing/fidelity.md`.

use ha_lab_engine::scenario::products::product;
use ha_lab_engine::scenario::{Action, Target, parse};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Node, service};
use serde_json::{Value, json};

use super::measured::median;
use super::{Builder, MS, Observed};

const FIRST: Target = Target::Balancer(0);
const SECOND: Target = Target::Balancer(1);
/// Simulated runs for each comparison.
const RUNS: u64 = 200;
/// The time of the fault, in milliseconds.
const FAULT: u64 = 10_000;

/// Returns a pair with the priorities 150 and 100. Its clients send nothing: their ARP entry shows where requests would go.
fn pair(settings: &[(&str, &str)], seed: u64) -> Builder {
    let latency = json!({ "lo_us": 200, "hi_us": 800 });
    let document = json!({
        "version": 1,
        "seed": seed,
        "system": { "pool": { "nodes": 1, "balancer": { "balancers": 2, "check": null } } },
        "ingress": { "keepalived": { "priorities": [150, 100] } },
        "clients": { "sites": 1, "mean_gap_us": null, "canary_us": null },
        "network": { "between_nodes": latency, "to_clients": latency },
        "machines": { "boot_us": 0, "start_us": 0 },
    });
    let keepalived = product("keepalived").unwrap().in_service().unwrap();
    Builder(parse(&keepalived.apply(&document, settings).unwrap().document.to_string()).unwrap())
}

fn isolate_first() -> Action {
    Action::Partition { groups: vec![vec![SECOND], vec![FIRST]] }
}

impl Observed {
    /// Returns the times at which the clients' ARP entry changed, in milliseconds.
    fn switches(&self) -> Vec<u64> {
        let switches =
            self.notes.iter().filter(|(.., note)| matches!(note, Note::Service(service::Note::UsesFront { .. })));
        switches.map(|(at, ..)| at / MS).collect()
    }

    fn holders(&self) -> Vec<bool> {
        let keepalived = |id: &MachineId| self.run.world().machine(*id).process().and_then(Node::keepalived);
        let holds = |id| keepalived(id).is_some_and(|keepalived| keepalived.state() == VrrpState::Master);
        self.run.layout().balancers.iter().map(holds).collect()
    }
}

fn measured(series: &str) -> Vec<u64> {
    let all: Value =
        serde_json::from_str(include_str!("../../../../../tests/measured/keepalived-ingress.json")).unwrap();
    serde_json::from_value(all[series].clone()).unwrap()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn failovers_and_preemption_take_as_long_as_measured() {
    let script = [("interval", "2"), ("fall", "2"), ("rise", "2")];
    let faults = [
        (isolate_first(), "silent_ms", None),
        (Action::Stop { on: FIRST }, "stop_ms", Some("stop_back_after_ms")),
        (Action::ServiceCrash { on: FIRST }, "service_ms", Some("service_back_after_ms")),
    ];
    let compare = |series, simulated| {
        let (real, simulated) = (median(measured(series)), median(simulated));
        println!("{series}: measured {real}, simulated {simulated}");
        assert!(real.abs_diff(simulated) * 100 <= real * 5, "{series}: {real}, {simulated}");
    };
    for (fault, away, back) in faults {
        let run =
            |seed| pair(&script, seed).at(FAULT, fault.clone()).at(20_000, Action::Restart { on: FIRST }).run(30_000);
        let switches: Vec<_> = (0..RUNS).map(|seed| run(seed).switches()).collect();
        compare(away, switches.iter().map(|at| at[0] - FAULT).collect());
        if let Some(back) = back {
            compare(back, switches.iter().map(|at| at[1] - 20_000).collect());
        }
    }
}

/// Returns, in order, how long the clients' ARP entry was stale in each run in which it was. As in the measurement, the silent
/// master returns 5.7 to 7.7 s after the backup has taken over.
fn stale_after_return(settings: &[(&str, &str)]) -> Vec<u64> {
    let stale_ms = |seed| {
        let silent = pair(settings, seed).at(FAULT, isolate_first());
        let returns = silent.run(15_000).switches()[0] + 5_700 + 2_000 * seed / RUNS;
        let observed = silent.at(returns, Action::Heal).run(80_000);
        assert_eq!(observed.holders(), [true, false]);
        let is_backup =
            |note: &Note| matches!(note, Note::Service(service::Note::Vrrp { state: VrrpState::Backup, .. }));
        let (yielded, ..) = observed.notes.iter().rfind(|(.., note)| is_backup(note)).unwrap();
        observed.switches()[1].saturating_sub(yielded / MS)
    };
    let mut stale: Vec<u64> = (0..RUNS).map(stale_ms).filter(|ms| *ms > 10).collect();
    stale.sort_unstable();
    stale
}

#[test]
fn four_of_ten_returns_of_a_silent_master_leave_a_stale_arp_entry() {
    let real: Vec<u64> = measured("silent_return_ms").into_iter().filter(|ms| *ms > 0).collect();
    let stale = stale_after_return(&[]);
    let (shortest, longest) = (stale[0], stale[stale.len() - 1]);
    println!("measured {} of 40; simulated {} of {RUNS}, {shortest} to {longest} ms", real.len(), stale.len());
    // The old master advertises first with a probability of 100/256. The bounds are 3 standard deviations.
    assert!(real.len() == 15 && (58..=99).contains(&stale.len()), "{}", stale.len());
    // Linux trusts an entry for 15 to 45 s, and gives up 8 s later. The entry is 0.7 to 3.1 s old when the backup yields.
    assert!(shortest >= 19_900 && longest <= 52_400, "{stale:?}");
    assert!(real.iter().all(|ms| (shortest - 1_000..longest).contains(ms)), "{stale:?}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn an_advertisement_before_yielding_prevents_a_stale_entry_and_a_refresh_shortens_it() {
    assert_eq!(stale_after_return(&[("vrrp_higher_prio_send_advert", "true")]), [0; 0]);
    let refreshed = stale_after_return(&[("garp_master_refresh", "5")]);
    assert!(refreshed.last().is_some_and(|longest| *longest <= 5_010), "{refreshed:?}");
}

#[test]
fn machines_that_cannot_hear_each_other_both_hold_the_address() {
    let cut = pair(&[], 1).at(FAULT, Action::Cut { from: FIRST, to: SECOND, both_ways: true });
    assert_eq!(cut.run(20_000).holders(), [true, true]);
    assert_eq!(cut.at(20_000, Action::Heal).run(21_100).holders(), [true, false]);
}

#[test]
fn a_returning_machine_preempts_after_its_delay_unless_it_has_nopreempt() {
    let back_after = |settings| {
        let crashed = pair(settings, 1).at(FAULT, Action::MachineCrash { on: FIRST });
        crashed.at(20_000, Action::Restart { on: FIRST }).run(60_000).switches().get(1).map(|at| (at - 20_000) / 1_000)
    };
    assert_eq!(back_after(&[]), Some(3));
    assert!(matches!(back_after(&[("preempt_delay", "10")]), Some(12..=14)));
    assert_eq!(back_after(&[("nopreempt", "true")]), None);
}

#[test]
fn a_failed_script_moves_the_address_only_if_its_weight_reverses_the_priorities() {
    let moves = |settings: &[(&str, &str)]| {
        pair(settings, 1).at(FAULT, Action::ServiceCrash { on: FIRST }).run(20_000).holders() == [false, true]
    };
    let weights = ["0", "-60", "60", "-20", "20"].map(|weight| moves(&[("weight", weight)]));
    assert_eq!(weights, [true, true, true, false, false]);
    assert!(!moves(&[("track_script", "false")]));
    // A backup with `nopreempt` accepts any priority except 0.
    assert!(!moves(&[("weight", "-60"), ("nopreempt", "true")]) && moves(&[("nopreempt", "true")]));
}
