//! Treats each chain of waits as a prediction, and checks it by running a copy forward. The checks know no protocol.

use ha_lab_engine::explain::Assessment;
use ha_lab_engine::explain::chain::{Chain, Defect, End, Progress};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, AppliedAction, Run, Scenario, Target};
use ha_lab_sim::{Domain, Micros, Origin, Rng, SimTime, Sink, Status};
use ha_lab_systems::ha::{Ha, Part};

use crate::description::{Description, EVENT};
use crate::generator::{FIRST_KUBERNETES_SEED, generate_database, generate_service, machines};
use crate::naive::{Log, SECOND};
use crate::search::{Findings, check_share};

const EXISTS: &str = "requests that keep failing have a chain";
const TIMER: &str = "by the time that a timer states, its wait has ended or become another";
const STUCK: &str = "a wait that no timer ends is still there much later";
const NAMED: &str = "undoing the named faults ends the wait";
const LOAD: &str = "lowering the load ends a wait for capacity";
const OTHERS: &str = "undoing all other faults doesn't end the wait";

/// The share of the scenarios in which all checks have to hold. Races make a few predictions miss.
const MIN_PERCENT: usize = 98;
/// The same in a service, where a load balancer's choice and the arrival of requests are random too.
const MIN_PERCENT_OF_SERVICES: usize = 95;
/// The time between two looks at a timer's chain.
const STEP_US: Micros = 200_000;
/// The messages that may follow a timer before its effect shows.
const MESSAGES: u64 = 6;
/// The period in which writes are counted.
const WINDOW_US: Micros = 4 * SECOND;
/// How long after each fault the chains are checked, unless the next fault comes first.
const MOMENTS_US: [Micros; 4] = [700_000, 4 * SECOND, 13 * SECOND, 45 * SECOND];

const FAULTS: &[&str] = &[
    "kill NODE",
    "kill NODE",
    "kill SERVER",
    "kill SERVER",
    "process_crash SERVER",
    "stop SERVER",
    "freeze SERVER",
    "isolate SERVER",
    "cut SERVER MACHINE",
    "cut MACHINE -> SERVER",
    "partition NODE MACHINE | SERVER",
    "slow SERVER 20x",
    "slow_disk SERVER 1000x",
    "disk_full SERVER",
    "wipe_disk NODE",
    "gray NODE",
    "hang NODE",
    "loss MACHINE SERVER 30%",
    "delay MACHINE SERVER 400ms",
    "database_crash NODE",
    "manager_full",
    "load 4x",
    "restart SERVER",
];

/// The faults that only a service has, or that only hit its tiers.
const FAULTS_OF_SERVICES: &[&str] = &[
    "kill TIER",
    "kill TIER",
    "kill TIER",
    "process_crash TIER",
    "freeze TIER",
    "gray TIER",
    "hang TIER",
    "isolate TIER",
    "cut TIER TIER",
    "cut MACHINE -> TIER",
    "slow TIER 20x",
    "stop TIER",
    "kill nginx on TIER",
    "drain TIER",
    "load 10x",
];

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_chains_predict_what_writes_wait_for() {
    let seeds: Vec<_> = ha_lab_test_support::sampling::seeds(52).collect();
    check_share(
        MIN_PERCENT,
        &seeds,
        with_faults,
        check,
        if seeds.len() == 1 { &[] } else { &[EXISTS, TIMER, STUCK, NAMED, OTHERS] },
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_chains_predict_what_requests_wait_for_in_a_service() {
    let mut seeds: Vec<_> = ha_lab_test_support::sampling::seeds(39).collect();
    let rules: &[&str] = if seeds.len() == 1 { &[] } else { &[EXISTS, TIMER, STUCK, NAMED, OTHERS, LOAD] };
    seeds.extend(seeds[..seeds.len() / 3].iter().map(|seed| FIRST_KUBERNETES_SEED + seed).collect::<Vec<_>>());
    check_share(MIN_PERCENT_OF_SERVICES, &seeds, service_with_faults, check, rules);
}

/// Returns a seed's data system with faults. The first one hits the first master.
fn with_faults(seed: u64) -> Description {
    add_faults(generate_database(seed), seed, FAULTS)
}

fn service_with_faults(seed: u64) -> Description {
    add_faults(generate_service(seed), seed, &[FAULTS, FAULTS_OF_SERVICES, FAULTS_OF_SERVICES].concat())
}

/// Adds two to five overlapping faults.
fn add_faults(mut description: Description, seed: u64, templates: &[&str]) -> Description {
    let machines = machines(&description.scenario().expect("a generated scenario is valid"));
    let mut rng = Rng::keyed(seed, Domain::Schedule, u64::MAX, 2);
    let (mut left, mut at_ms) = (rng.between(2, 5), 3_000);
    while left > 0 {
        let is_first = description.settings.iter().all(|(path, _)| path != EVENT);
        let template = templates[rng.below(templates.len() as u64) as usize];
        let fill = |word: &str| {
            let fits = |part: Part| match word {
                "NODE" | "SERVER" if is_first => part == Part::Data(0),
                "NODE" => matches!(part, Part::Data(_)),
                "SERVER" => !matches!(part, Part::Client(_) | Part::Operator),
                "TIER" => !matches!(part, Part::Client(_) | Part::Member(_) | Part::Sentinel(_) | Part::Operator),
                _ => word == "MACHINE",
            };
            let names: Vec<_> = machines.iter().filter(|(part, _)| fits(*part)).collect();
            names.get(rng.below(names.len().max(1) as u64) as usize).map_or(word.to_owned(), |(_, name)| name.clone())
        };
        let mut changed = description.clone();
        changed.set(EVENT, format!("{at_ms}ms: {}", template.split(' ').map(fill).collect::<Vec<_>>().join(" ")));
        if changed.scenario().is_ok() {
            (description, left, at_ms) = (changed, left - 1, at_ms + rng.between(300, 20_000));
        }
    }
    description
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let mut calm = scenario.clone();
    let faults = std::mem::take(&mut calm.faults.scheduled);
    let mut player = Player::new(calm.clone());
    // Some generated timeouts and limits fail requests without a fault.
    if Trial::of(&calm, player.run()).fails_after(5 * SECOND) {
        return;
    }
    let mut applied = Vec::new();
    for (index, fault) in faults.iter().enumerate() {
        let at = SimTime::from_us(fault.at_us.expect("each fault has a time"));
        player.play(at, || false);
        let hit = player.run().would_hit(Origin::Hand, &fault.action);
        applied.extend(hit.filter(|_| player.act(fault.action.clone()).is_ok()));
        let next_us = faults.get(index + 1).and_then(|next| next.at_us).unwrap_or(Micros::MAX);
        for moment in MOMENTS_US.map(|us| at.after(us)).into_iter().filter(|moment| moment.us() < next_us) {
            player.play(moment, || false);
            check_moment(&player, &applied, findings);
        }
    }
}

/// Returns the chain that is checked. In a service, retries can hide a wait, so it is the one where requests were measured to fail.
fn main_chain(player: &Player) -> Option<Chain> {
    if player.world().config().has_tiers() {
        let Assessment { chain, point, .. } = Assessment::of(player);
        chain.filter(|_| point.is_some() || is_in_incident(player))
    } else {
        Chain::longest(player.run())
    }
}

fn is_in_incident(player: &Player) -> bool {
    player.metrics_recorder().latest_incident(player.now()).is_some_and(|incident| incident.ended.is_none())
}

fn check_moment(player: &Player, applied: &[AppliedAction], findings: &mut Findings) {
    let (scenario, run) = (player.scenario(), player.run());
    let chains = Chain::all(run);
    let describe = |what: &dyn std::fmt::Debug| format!("at {} ms: {what:?}", run.now().us() / 1_000);
    let longest = main_chain(player);
    if longest.is_none() {
        let mut copy = Trial::of(scenario, run);
        let fails = (is_in_incident(player) || !run.world().config().has_tiers())
            && copy.fails_after(WINDOW_US)
            && Chain::longest(&copy.run).is_none();
        findings.require(EXISTS, !fails, || describe(&"no chain"));
    }
    let slack_us = STEP_US + MESSAGES * scenario.network.between_nodes.hi_us.max(scenario.network.to_clients.hi_us);
    for chain in &chains {
        if let Some((machine, timeout, left_us)) = chain.timer() {
            let is_same = |later: &Chain| {
                (later.caller, later.hop, later.shard) == (chain.caller, chain.hop, chain.shard)
                    && later.timer().is_some_and(|timer| (timer.0, timer.1) == (machine, timeout))
            };
            let (mut copy, end) = (run.clone(), run.now().after(left_us + slack_us));
            while copy.now() < end && Chain::all(&copy).iter().any(is_same) {
                copy.run_until(copy.now().after(STEP_US).min(end), &mut ());
            }
            findings.require(TIMER, !Chain::all(&copy).iter().any(is_same), || describe(chain));
        }
    }
    // Lost packets can get through by luck.
    let is_lossy = applied.iter().any(|it| matches!(it.resolved, Action::Loss { .. }));
    let Some(longest) = longest.filter(|_| !is_lossy) else { return };
    let later_us = 2 * longest_timeout_us(run);
    if !longest.waits() && longest.ends.iter().all(|end| matches!(end, End::Load(_))) {
        let mut copy = Trial::of(scenario, run).with(&[Action::Load { permille: 20 }]);
        let fails = copy.fails_after(later_us);
        let is_another = Chain::longest(&copy.run).is_some_and(|later| later.ends != longest.ends);
        findings.require(LOAD, !fails || is_another, || describe(&longest));
    }
    if longest.progress != Progress::Stuck {
        return;
    }
    findings.require(STUCK, Trial::of(scenario, run).fails_after(later_us), || describe(&longest));

    let ends: Vec<End> =
        chains.iter().filter(|it| it.progress == Progress::Stuck).flat_map(|it| it.ends.clone()).collect();
    let (named, others) = repairs(run, applied, &ends);
    if !others.is_empty() {
        let fails = Trial::of(scenario, run).with(&others).fails_after(later_us);
        findings.require(OTHERS, fails, || describe(&(&longest, &others)));
    }
    if !named.is_empty() {
        let mut copy = Trial::of(scenario, run).with(&named);
        let fails = copy.fails_after(later_us);
        let is_another = Chain::longest(&copy.run).is_some_and(|later| {
            later.ends.iter().any(|end| !matches!(end, End::Cycle(_))) && later.ends != longest.ends
        });
        findings.require(NAMED, !fails || is_another, || describe(&(&longest, &named, Chain::longest(&copy.run))));
    }
}

/// Returns the longest time for which any timer is set, within limits that keep the test quick.
fn longest_timeout_us(run: &Run) -> Micros {
    let timers = run.world().machines().flat_map(|(_, machine)| machine.timers());
    timers.map(|timer| timer.deadline.since(timer.set_at)).max().unwrap_or(0).clamp(30 * SECOND, 60 * SECOND)
}

/// Returns the actions that undo the faults at these ends, and those that undo all other faults.
fn repairs(run: &Run, applied: &[AppliedAction], ends: &[End]) -> (Vec<Action>, Vec<Action>) {
    let has_cut = ends.iter().any(|end| matches!(end, End::Fault(_, Defect::Cut(_))));
    let is_named = |machines: &[_]| {
        ends.iter().any(|end| {
            !matches!(end, End::Fault(_, Defect::Cut(_))) && end.machines().iter().any(|id| machines.contains(id))
        })
    };
    let undos = applied.iter().rev().filter_map(|fault| {
        let undo = fault.resolved.undo()?;
        let is_cut = matches!(undo, Action::Heal | Action::Mend { .. });
        Some((undo, if is_cut { has_cut } else { is_named(&fault.machines) }))
    });
    // A machine can also have been fenced, or have halted.
    let stopped =
        run.world().machines().filter(|(_, machine)| matches!(machine.status(), Status::Down | Status::Crashed));
    let starts = stopped.map(|(id, _)| (Action::Restart { on: Target::of(run.layout(), id) }, is_named(&[id])));
    let (named, others): (Vec<_>, Vec<_>) =
        undos.chain(starts).filter(|(undo, _)| run.can(undo).is_ok()).partition(|(_, is_named)| *is_named);
    [named, others].map(|undos| undos.into_iter().map(|(undo, _)| undo).collect()).into()
}

/// A copy of a run, whose requests are listed from now on.
struct Trial {
    run: Run,
    log: Log,
    /// Whether reads count, because there are no writes or because reads take their own way.
    counts_reads: bool,
}

impl Trial {
    fn of(scenario: &Scenario, run: &Run) -> Self {
        let counts_reads = scenario.clients.read_permille == 1_000 || scenario.clients.reads_anywhere;
        Self { run: run.clone(), log: Log::new(scenario), counts_reads }
    }

    fn with(mut self, actions: &[Action]) -> Self {
        for action in actions {
            // An earlier action may have undone the same fault.
            let _ = self.run.act(action, &mut ());
        }
        self
    }

    /// Whether any of the requests fail that are sent after a time.
    fn fails_after(&mut self, us: Micros) -> bool {
        let from = self.run.now().after(us);
        self.run.run_until(from, &mut ());
        self.run.run_until(from.after(WINDOW_US + self.log.timeout_us + 1), &mut (&mut self.log as &mut dyn Sink<Ha>));
        let sent = self.log.sent_in(from.us()..from.us() + WINDOW_US);
        sent.iter().any(|request| (self.counts_reads || !request.is_read) && self.log.is_bad(request))
    }
}
