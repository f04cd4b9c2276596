//! Changing settings, the number of app servers and the zones in use while a service runs.

use ha_lab_engine::player::{Player, Session};
use ha_lab_engine::scenario::{ActionError, SettingValue, Target, read, read_event, to_yaml};
use ha_lab_sim::{Domain, Rng};
use ha_lab_systems::ha::options::FieldType;
use ha_lab_systems::ha::service::Tier;
use ha_lab_test_support::sampling::seeds;
use serde_json::json;

use super::*;

const ALL_TIERS: &str = "load_balancers: 2\napp: 2\ndatabase: 2\ndependency: on\ncache: {ttl: 500ms, items: 5}\n";
const POOL: &str = "global_balancer: on\nload_balancers: 1\napp: 2\n";

fn scenario(text: &str) -> Scenario {
    read(text).unwrap_or_else(|error| panic!("{text}{error:?}"))
}

impl Lab {
    fn event(&mut self, line: &str, scenario: &Scenario) -> &mut Self {
        for action in read_event(line, scenario).unwrap_or_else(|error| panic!("{line}: {error:?}")) {
            self.act(&action);
        }
        self
    }

    fn failures_in(&mut self, seconds: u64) -> u64 {
        let before = self.failed();
        self.wait(seconds).failed() - before
    }

    /// Returns whether each app server gets a request in the next seconds.
    fn apps_with_traffic(&mut self) -> Vec<bool> {
        let before = self.wait(1).total();
        let after = self.wait(3).total();
        let apps = self.run.layout().machines_of(Tier::Apps);
        apps.iter().map(|app| after.calls_to(&[*app]).sent > before.calls_to(&[*app]).sent).collect()
    }
}

#[test]
fn a_setting_changed_at_the_start_has_the_effect_that_it_has_in_the_scenario() {
    let base = scenario(&format!("{ALL_TIERS}events:\n- 2s: slow dependency 100x\n- 3s: kill app-1\n- 4s: load 3x\n"));
    let outcome = |lab: &mut Lab| lab.wait(10).total();
    let unchanged = outcome(&mut Lab::start(&base, 1));
    for assignment in [
        "clients.attempts=4",
        "clients.timeout=300ms",
        "clients.circuit_breaker=on",
        "load_balancers.retries=0",
        "load_balancers.rate_limit={rate: 20/s, burst: 2}",
        "app.workers=30",
        "app.shed_after=50ms",
        "app.database.rate_limit=1/s",
        "app.fallbacks.skip_dependency=on",
        "dependency.bulkhead=2",
        "dependency.timeout=100ms",
        "dependency.workers=1",
        "cache.rate_limit=5/s",
    ] {
        let (keys, value) = assignment.split_once('=').unwrap();
        let (document, _) =
            ha_lab_engine::scenario::set_key(&ha_lab_engine::scenario::to_value(&base), keys, value).unwrap();
        let expected = outcome(&mut Lab::start(&parse(&document.to_string()).unwrap(), 1));
        assert_ne!(expected, unchanged, "{assignment}");
        assert_eq!(outcome(Lab::start(&base, 1).event(&format!("set {assignment}"), &base)), expected, "{assignment}");
    }
}

#[test]
fn a_health_check_that_is_switched_on_takes_a_dead_server_out() {
    let base =
        scenario("load_balancers: {check: off, retries: 0}\napp: 2\nclients: {attempts: 1}\nevents:\n- 1s: kill A\n");
    let mut lab = Lab::start(&base, 1);
    assert!(lab.wait(10).failures_in(4) > 50);
    assert_eq!(lab.event("set load_balancers.check=on", &base).wait(8).failures_in(4), 0);
    assert!(lab.event("set load_balancers.check off", &base).wait(2).failures_in(4) > 50);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn no_sequence_of_changes_leaks_a_worker_or_a_call() {
    for seed in seeds(40) {
        let base = scenario(if seed % 4 == 0 { POOL } else { ALL_TIERS });
        let (mut lab, mut rng, settings) =
            (Lab::start(&base, seed), Rng::keyed(seed, Domain::Schedule, 0, 0), base.settings());
        lab.event("load 6x", &base).event("slow A 30x", &base);
        for _ in 0..150 {
            let (option, _) = settings[rng.below(settings.len() as u64) as usize];
            let to = match option.field().holds {
                FieldType::Number { min, max, .. } => {
                    let most = if option.path().ends_with("_us") { 300_000 } else { 5 };
                    SettingValue::Number(rng.between(min as u64, max.min(most) as u64) as u32)
                }
                _ => SettingValue::Switch(rng.below(3) == 0),
            };
            // A low limit at the clients would leave nothing in flight.
            if !["clients.rate_limit", "clients.bulkhead"].iter().any(|limit| option.path().starts_with(limit)) {
                lab.act(&Action::Set { option, to });
            }
            lab.run.run_until(lab.now().after(20_000), &mut lab.recorder);
        }
        lab.event("load 0", &base).event("slow A 1x", &base).wait(90);
        for process in lab.run.world().machines().filter_map(|(_, machine)| machine.process()) {
            assert_eq!(
                process.worker().map_or((0, 0), |worker| (worker.busy(), worker.queued())),
                (0, 0),
                "seed {seed}"
            );
            assert_eq!(process.balancer().map_or(0, |balancer| balancer.guard().in_flight()), 0, "seed {seed}");
            assert_eq!(process.client().map_or(0, |client| client.guard().in_flight()), 0, "seed {seed}");
        }
    }
}

#[test]
fn scaling_adds_servers_and_drains_the_last_ones() {
    for text in [ALL_TIERS, POOL] {
        let base = scenario(text);
        let mut lab = Lab::start(&base, 1);
        assert_eq!(lab.event("set app.nodes=4", &base).apps_with_traffic(), [true; 4]);
        assert_eq!(lab.event("scale app to 1", &base).apps_with_traffic(), [true, false, false, false]);
        assert_eq!(lab.event("scale 3", &base).apps_with_traffic(), [true, true, true, false]);
        assert_eq!((lab.run.apps_in_use(), lab.failed()), (3, 0));
    }
    let direct = scenario("app: 2\ndatabase: 2\n");
    let mut lab = Lab::start(&direct, 1);
    assert_eq!(
        lab.event("scale 3", &direct).event("add_node", &direct).event("scale 4", &direct).apps_with_traffic(),
        [true; 4]
    );
    assert_eq!(lab.run.can(&Action::Scale { apps: 2 }), Err(ActionError::NotBalanced));
}

#[test]
fn a_drained_zone_gets_no_requests_and_none_fail() {
    let base = scenario("global_balancer: on\nload_balancers: 3\napp: 3\ndatabase: 3\nzones: [east, west, north]\n");
    let mut lab = Lab::start(&base, 1);
    assert_eq!(lab.wait(1).event("drain west", &base).apps_with_traffic(), [true, false, true]);
    assert_eq!(lab.event("ready west", &base).apps_with_traffic(), [true; 3]);
    assert_eq!(lab.failed(), 0);
}

/// Runs the example in the manual.
#[test]
fn servers_that_crash_from_overload_stay_down_after_the_spike_until_their_load_is_limited() {
    let manual = include_str!("../../../../../docs/services.md");
    let mut blocks = manual.split("```yaml\n").skip(1).filter_map(|rest| rest.split("```").next());
    let text = blocks.find(|block| block.contains("crash_after")).unwrap();
    for seed in 1..=3 {
        let mut lab = Lab::start(&scenario(text), seed);
        let phases = [lab.failures_in(5), lab.wait(35).failures_in(20), lab.wait(40).failures_in(10)];
        assert!(phases[0] < 10 && phases[1] > 1_000 && phases[2] < 10, "seed {seed}: {phases:?}");
        let mut sturdy = Lab::start(&scenario(&text.replace("crash_after: 2s", "crash_after: off")), seed);
        assert!(sturdy.wait(40).failures_in(20) < 10, "seed {seed}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_setting_is_written_as_one_line_and_read_back() {
    for text in [ALL_TIERS, POOL] {
        let mut player = Player::new(scenario(text));
        for (option, to) in player.scenario().settings() {
            player.act(Action::Set { option, to }).unwrap_or_else(|error| panic!("{option:?}: {error}"));
        }
        player.act(Action::Scale { apps: 3 }).unwrap();
        player.act(Action::Freeze { on: if text == POOL { Target::Node(2) } else { Target::App(2) } }).unwrap();
        let yaml = to_yaml(&player.as_scenario());
        assert_eq!(yaml.matches("0s: set ").count(), player.actions().len() - 1, "{yaml}");
        assert_eq!(scenario(&yaml), player.as_scenario());
        assert_eq!(Session::from_json(&player.session().to_json()), Ok(player.session()));
        assert_eq!(player.carry_over(scenario(text)).dropped, []);
    }
}

#[test]
fn a_change_that_cannot_be_made_is_refused_when_it_is_read() {
    for line in [
        "set",
        "set clients.attempts",
        "set clients.attempts=0",
        "set clients.attempts=off",
        "set clients.timeout=5",
        "set clients.timeout=2h",
        "set clients.timeout=-1s",
        "set clients.sites=2",
        "set clients.atempts=1",
        "set clients.attempts=1 for 5s",
        "set clients.attempts=1 app.queue=2",
        "set cache.coalesce=on",
        "set app.nodes=99",
        "scale +2",
        "kill app-3",
    ] {
        assert!(read(&format!("app: 2\ndatabase: 2\nevents:\n- 1s: {line}\n")).is_err(), "{line}");
    }
    for (option, to) in [
        ("clients.attempts", json!(true)),
        ("clients.bulkhead", json!(2)),
        ("clients.sites", json!(1)),
        ("clients.attempts", json!("1")),
    ] {
        let set = json!({"at_us": 0, "do": {"set": {"option": option, "to": to}}});
        assert!(parse(&json!({"version": 1, "faults": {"scheduled": [set]}}).to_string()).is_err(), "{option}: {to}");
    }
}
