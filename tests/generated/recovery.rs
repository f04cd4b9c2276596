//! Checks that a service under a light load recovers once all faults are undone, or else that the lab names the operator's command.
//! A node that never rejoined shows only at the next failure, so the master then crashes once more.

use ha_lab_engine::explain::Intervention;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Run, Scenario, Target, read};
use ha_lab_sim::{Domain, Micros, Rng, SimTime, Sink, Status};
use ha_lab_systems::ha::kubernetes::Release;
use ha_lab_systems::ha::manager::Member;
use ha_lab_systems::ha::{Ha, Part};
use ha_lab_systems::measure::Level;
use ha_lab_text::{Lang, Names};
use ha_lab_view::playback::narration::Narration;

use crate::description::{Description, EVENT};
use crate::generator::{generate, machines};
use crate::naive::{Log, SECOND};
use crate::search::{Findings, check_seeds, search_seeds};

const RECOVERS: &str = "at a light load, the service recovers once all faults are undone";
const SURVIVES: &str = "a repaired service survives a crash of its master, if it does so without the earlier faults";
const NEEDED: &str = "a command is named only if the service stays down without it";
const ENOUGH: &str = "the named commands bring the service back";

/// When the last faults are undone.
const REPAIR_S: u64 = 70;
/// The time that a recovery may take. It covers Kubernetes' longest back-off of five minutes.
const RECOVERY_US: Micros = 400 * SECOND;
/// The time that the standbys of a repaired service get to rejoin.
const REJOIN_US: Micros = 100 * SECOND;
const STEP_US: Micros = 10 * SECOND;
/// The service has recovered when this many of the users' requests in a row have succeeded.
const SUCCESSES: usize = 40;
/// The most commands in one run: one for each shard.
const MAX_COMMANDS: usize = 4;

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_services_recover_once_their_faults_are_undone() {
    // In a smaller sample, no scenario needs a command.
    search_seeds(52, with_outage, check, &[RECOVERS, SURVIVES, NEEDED, ENOUGH]);
}

/// In these seeds, a leader's only update of DNS is lost, a probe kills every pod while it starts, and the Pacemaker node with
/// the shorter log keeps deposing the other.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_services_that_once_stayed_down_recover_or_name_a_command() {
    check_seeds(&[143, 1_000_003, 1_000_046], with_outage, check, &[RECOVERS, NEEDED]);
}

#[test]
fn a_standby_that_stays_away_fails_the_second_crash() {
    let survives = |events: &str| {
        let scenario = read(&format!("database: patroni\nload: 4/s\nuntil: 20s\nevents: [{events}]")).unwrap();
        Trial::at_end_of(&scenario).0.survives_a_crash() == Some(true)
    };
    assert!(survives("5s: kill B"));
    assert!(!survives("5s: kill B C"));
}

#[test]
fn a_caption_names_the_command_that_a_generated_rule_would_run() {
    for (database, events, command) in [
        ("mysql-group-replication", "5s: kill A B C for 5s", "“promote A” (group_replication_bootstrap_group)"),
        ("mysql-group-replication", "5s: kill B C for 5s", "“promote A” (group_replication_force_members)"),
        ("mha", "5s: kill A B", "“promote C” (masterha_master_switch, once the dead replica is started"),
        (
            "{type: cluster, data: {workers: {shards: 1, copies: 1}}}",
            "10s: wipe_disk A, 15s: restart A",
            "“accept_loss 1”",
        ),
        ("etcd", "5s: wipe_disk B C, 10s: restart B C", "“force_new_cluster A”"),
    ] {
        let mut player = Player::new(read(&format!("database: {database}\nevents: [{events}]")).unwrap());
        player.seek(SimTime::from_us(40 * SECOND));
        let names = Names::in_scenario(player.scenario(), player.world().config());
        let [english, chinese] = [Lang::En, Lang::Zh].map(|lang| Narration::of(&player).caption.text(lang, &names));
        assert!(english.contains(command) && chinese.contains("需要运维人员执行"), "{english}\n{chinese}");
        let action = Intervention::needed(player.world()).and_then(|it| it.action(player.run().layout()));
        player.act(action.expect("the lab has this command")).unwrap();
        player.seek(SimTime::from_us(80 * SECOND));
        assert_eq!(player.metrics_recorder().status(player.now()).map(|it| it.level), Some(Level::Up), "{command}");
    }
}

/// Returns a seed's scenario at a light load, with further faults that end in a random order and outlast most timeouts.
fn with_outage(seed: u64) -> Description {
    let mut description = generate(seed);
    let machines = machines(&description.scenario().expect("a generated scenario is valid"));
    // Nothing undoes bad data, or the loss of more than one of at least three disks. A new setting isn't a fault.
    let mut spare_disks = usize::from(machines.iter().any(|(part, _)| *part == Part::Data(2)));
    description.settings.retain(|(path, value)| match path.as_str() {
        EVENT if value.contains("wipe_disk") => std::mem::take(&mut spare_disks) > 0,
        EVENT => !value.contains("poison_write") && !value.contains(": set "),
        "load" | "until" | "clients/read" | "network/loss" | "faults/random" | "faults/recurring" => false,
        _ => true,
    });
    description.set("load", "4/s");
    description.set("clients/read", "50%");
    description.set("until", format!("{REPAIR_S}s"));
    let mut rng = Rng::keyed(seed, Domain::Schedule, u64::MAX, 1);
    for (part, name) in &machines {
        let percent = match part {
            Part::Data(_) => 70,
            Part::Member(_) | Part::Sentinel(_) | Part::Witness | Part::KubernetesNode(_) => 30,
            _ => 0,
        };
        if rng.below(100) < percent {
            let faults = ["stop", "stop", "kill", "power_loss", "process_crash", "freeze", "isolate"];
            let fault = faults[rng.below(faults.len() as u64) as usize];
            let at_ms = rng.between(2_000, 40_000);
            let length_ms = rng.between(500, REPAIR_S * 1_000 - at_ms);
            description.set(EVENT, format!("{at_ms}ms: {fault} {name} for {length_ms}ms"));
        }
    }
    let nodes = machines.iter().filter(|(part, _)| matches!(part, Part::Data(_)));
    add_commands(&mut description, &nodes.map(|(_, name)| name.as_str()).collect::<Vec<_>>(), &mut rng);
    assert!(description.scenario().is_ok(), "{description}");
    description
}

/// Adds commands within a few seconds, so that they interrupt each other. It leaves out those that the system doesn't have.
fn add_commands(description: &mut Description, nodes: &[&str], rng: &mut Rng) {
    let first_ms = rng.between(2_000, 30_000);
    for _ in 0..if nodes.is_empty() { 0 } else { rng.below(6) } {
        let node = nodes[rng.below(nodes.len() as u64) as usize];
        let length_ms = [200, 1_000, 3_000, 20_000][rng.below(4) as usize];
        let command = match rng.below(5) {
            0 => "switchover".to_owned(),
            1 => format!("switchover to {node}"),
            2 => format!("stop {node} for {length_ms}ms"),
            _ => format!("drain {node} for {length_ms}ms"),
        };
        description.set(EVENT, format!("{}ms: {command}", first_ms + rng.below(5_000)));
        if description.scenario().is_err() {
            description.settings.pop();
        }
    }
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let mut trial = Trial::repaired(scenario);
    let (has_recovered, named) = trial.wait();
    let Some(mut command) = named else {
        // Some generated timeouts and limits fail requests at any load.
        let mut healthy = scenario.clone();
        healthy.faults.scheduled.clear();
        if has_recovered || Trial::repaired(&healthy).wait().0 {
            findings.require(RECOVERS, has_recovered, || trial.failures());
        }
        if has_recovered
            && let Some(survives) = trial.survives_a_crash()
            && (survives || Trial::repaired(&healthy).survives_a_crash() == Some(true))
        {
            findings.require(SURVIVES, survives, || trial.failures());
        }
        return;
    };
    findings.require(NEEDED, !has_recovered, || format!("{command:?}"));
    if has_recovered {
        return;
    }
    for _ in 0..MAX_COMMANDS {
        let Some(action) = command.action(trial.run.layout()) else { return };
        let result = trial.run.act(&action, &mut (&mut trial.log as &mut dyn Sink<Ha>));
        match trial.wait() {
            (false, Some(next)) if result.is_ok() && next != command => command = next,
            (has_recovered, _) => {
                return findings
                    .require(ENOUGH, has_recovered, || format!("{command:?}: {result:?}, {}", trial.failures()));
            }
        }
    }
    findings.require(ENOUGH, false, || format!("it still needs {command:?}"));
}

struct Trial {
    run: Run,
    log: Log,
}

impl Trial {
    /// Runs a scenario to its end, and returns the actions that undo its faults.
    fn at_end_of(scenario: &Scenario) -> (Self, Vec<Action>) {
        let mut trial = Self { run: Run::new(scenario, scenario.seed), log: Log::new(scenario) };
        let mut sink: &mut dyn Sink<Ha> = &mut trial.log;
        let mut applied = Vec::new();
        trial.run.start(&mut sink);
        trial.run.run_and_list(SimTime::from_us(scenario.until_us), &mut sink, &mut applied);
        (trial, applied.iter().rev().filter_map(|applied| applied.resolved.undo()).collect())
    }

    fn repaired(scenario: &Scenario) -> Self {
        let (mut trial, repairs) = Self::at_end_of(scenario);
        for undo in repairs {
            // Kubernetes undoes only the last rollout, and the one before it may be broken too.
            let is_rollout = undo == Action::RollBack && scenario.kubernetes().is_some();
            trial.try_action(&if is_rollout { Action::Rollout { release: Release::Working } } else { undo });
        }
        trial.start_machines();
        trial
    }

    /// Crashes the master's machine for good, and returns whether the service recovers. It returns `None` where an operator is
    /// needed: MHA and orchestrator refuse a second failover, a wiped member has to be added again, or a command is named.
    fn survives_a_crash(&mut self) -> Option<bool> {
        let world = self.run.world();
        let is_wiped = world.machines().filter_map(|(_, machine)| machine.process()?.member()).any(Member::is_outside);
        if world.config().has_external_monitor() || is_wiped {
            return None;
        }
        let mut sink: &mut dyn Sink<Ha> = &mut self.log;
        self.run.run_until(self.run.now().after(REJOIN_US), &mut sink);
        self.run.act(&Action::MachineCrash { on: Target::Master }, &mut sink).ok()?;
        let (has_recovered, named) = self.wait_with(|_| ());
        (has_recovered || named.is_none()).then_some(has_recovered)
    }

    /// Applies an action, unless it would change nothing.
    fn try_action(&mut self, action: &Action) {
        let _ = self.run.act(action, &mut (&mut self.log as &mut dyn Sink<Ha>));
    }

    /// Starts the machines that have been fenced, have finished stopping, or that their supervisor has given up on.
    fn start_machines(&mut self) {
        let (world, layout) = (self.run.world(), self.run.layout());
        let is_off = |status| matches!(status, Status::Down | Status::Crashed);
        let off = world.machines().filter(|(id, machine)| is_off(machine.status()) && !layout.is_pod(*id));
        let starts: Vec<_> = off.map(|(id, _)| Action::Restart { on: Target::of(layout, id) }).collect();
        for start in &starts {
            self.try_action(start);
        }
    }

    /// Waits for the service. Returns whether it has recovered, and the command that the lab named last.
    fn wait(&mut self) -> (bool, Option<Intervention>) {
        self.wait_with(Self::start_machines)
    }

    fn wait_with(&mut self, after_first_step: impl Fn(&mut Self)) -> (bool, Option<Intervention>) {
        let (from_us, mut named) = (self.run.now().us(), None);
        while self.run.now().us() < from_us + RECOVERY_US {
            self.run.run_until(self.run.now().after(STEP_US), &mut (&mut self.log as &mut dyn Sink<Ha>));
            if self.run.now().us() == from_us + STEP_US {
                after_first_step(self);
            }
            named = Intervention::needed(self.run.world()).or(named);
            let settled = self.log.sent_in(from_us + STEP_US..self.run.now().us().saturating_sub(self.log.timeout_us));
            let of_users = settled.iter().rev().filter(|request| !request.is_probe);
            if of_users.take_while(|request| !self.log.is_bad(request)).count() >= SUCCESSES {
                return (true, named);
            }
        }
        (false, named)
    }

    fn failures(&self) -> String {
        let now_us = self.run.now().us();
        format!("the minute before {} s has {:?}", now_us / SECOND, self.log.count(now_us - 60 * SECOND..now_us))
    }
}
