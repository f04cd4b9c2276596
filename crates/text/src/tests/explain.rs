//! Checks the explanations of a run's current state.

use ha_lab_engine::explain::Explanation;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{parse, preset, presets_with_clients};
use ha_lab_sim::{Domain, Rng, SimTime};
use ha_lab_test_support::sampling::sample_every;

use crate::playback::explain::explanation;
use crate::{Lang, Names};

fn rendered(lang: Lang, player: &Player) -> Vec<String> {
    let names = Names::in_scenario(player.scenario(), player.world().config());
    explanation(lang, &Explanation::of(player), true, &names)
}

fn player_at(name: &str, us: u64) -> Player {
    let mut player =
        Player::new(parse(preset(name).expect("the scenario is built in").json).expect("the scenario is valid"));
    player.seek(SimTime::from_us(us));
    player
}

#[test]
fn a_crash_is_explained_with_wrong_views_and_a_forecast() {
    let player = player_at("crash", 11_000_000);
    let rendered = [Lang::En, Lang::Zh].map(|lang| rendered(lang, &player).join("\n"));
    println!("{}\n{}", rendered[0], rendered[1]);
    assert!(rendered[0].contains("A is down, but B and C still believe A is the master."), "{}", rendered[0]);
    assert!(rendered[1].contains("A 已宕机，但 B、C 还把它当作主节点。"), "{}", rendered[1]);
}

#[test]
fn no_recovery_is_forecast_for_a_flapping_service() {
    let rendered = rendered(Lang::En, &player_at("passive-ejection", 17_548_000)).join(" ");
    assert!(rendered.contains("keeps flapping") && !rendered.contains("succeed again"), "{rendered}");
}

/// Each case lists the phrases that its explanation must contain, and those that would mislead.
#[test]
fn explanations_have_the_key_facts_and_do_not_exaggerate() {
    for (name, second, expected, misleading) in [
        ("no-interruption", 13, "the service stays up", "service is down"),
        ("stale-reads", 15, "degraded: only reads succeed", "service is down"),
        ("crash", 12, "The service is down.", "degraded"),
        ("stale-reads", 15, "some writes succeed again", "will not recover"),
        ("stale-reads", 14, "some requests fail", "flapping"),
        ("split-brain", 16, "The network between A and B is cut.", "service is up"),
        ("split-brain", 16, "it stays that way", "succeed again"),
        ("async-loss", 20, "acknowledged writes have been lost", "failing"),
    ] {
        let rendered = rendered(Lang::En, &player_at(name, second * 1_000_000)).join(" ");
        assert!(
            rendered.contains(expected) && !rendered.contains(misleading),
            "?scenario={name}&at={second}s: {rendered}"
        );
    }
}

/// To read 30 of the explanations, run `MOMENTS=30 cargo test -p ha-lab-text four_sentences -- --nocapture --include-ignored`.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_explanation_has_at_most_four_sentences() {
    let samples = std::env::var("MOMENTS").ok().and_then(|count| count.parse().ok()).unwrap_or(0_usize);
    let mut printed = 0;
    for (number, preset) in sample_every(2, presets_with_clients().iter().enumerate()) {
        let mut rng = Rng::keyed(samples as u64, Domain::Step, number as u64, 1);
        let player = player_at(preset.name, 8_000_000 + rng.below(30_000_000));
        for lang in Lang::ALL {
            let rendered = rendered(lang, &player);
            assert!((1..=4).contains(&rendered.len()), "{}: {rendered:?}", preset.name);
            for sentence in &rendered {
                assert_eq!(super::typography_error(lang, sentence), None, "{}: {sentence}", preset.name);
            }
            if printed < 2 * samples {
                println!("{} at {} ms: {}", preset.name, player.now().us() / 1_000, rendered.join(" | "));
                printed += 1;
            }
        }
    }
}

#[test]
fn a_member_of_the_manager_becomes_leader_and_owns_no_shard() {
    let player = player_at("worker-crash", 0);
    let [en, zh] = [Lang::En, Lang::Zh].map(|lang| rendered(lang, &player).join(" "));
    assert!(en.contains("M1 becomes the new leader"), "?scenario=worker-crash&at=0s: {en}");
    assert!(zh.contains("M1 成为新的领导者"), "?scenario=worker-crash&at=0s: {zh}");
}

/// Runs the first scenario with these actions instead of its own faults, and stops `us` after them.
fn after(actions: &[&str], us: u64) -> Player {
    let mut scenario = parse(preset("crash").expect("the scenario is built in").json).expect("the scenario is valid");
    scenario.faults.scheduled.clear();
    let mut player = Player::new(scenario);
    player.seek(SimTime::from_us(8_000_000));
    for action in actions {
        player.act(serde_json::from_str(action).expect("an action")).expect("the action applies");
    }
    player.seek(player.now().after(us));
    player
}

#[test]
fn slow_machines_and_lossy_links_are_named() {
    for (action, en, zh) in [
        (r#"{"slow":{"on":{"node":1},"permille":5000}}"#, "B is slow.", "B 运行缓慢。"),
        (r#"{"slow_disk":{"on":{"node":1},"permille":10000}}"#, "B has a slow disk.", "B 的磁盘很慢。"),
        (
            r#"{"loss":{"between":[{"node":0},{"node":1}],"ppm":10000}}"#,
            "between A and B are dropped",
            "A 与 B 之间在丢包",
        ),
        (
            r#"{"delay":{"between":[{"node":0},{"node":1}],"latency_us":9000}}"#,
            "between A and B are delayed",
            "延迟偏高",
        ),
    ] {
        let player = after(&[action], 1_000_000);
        for (lang, expected) in [(Lang::En, en), (Lang::Zh, zh)] {
            let rendered = rendered(lang, &player).join(" ");
            assert!(rendered.contains(expected), "{action}: {rendered}");
        }
    }
}

#[test]
fn a_failover_that_will_not_help_is_not_forecast_as_a_recovery() {
    let both = [r#"{"machine_crash":{"on":{"node":0}}}"#, r#"{"machine_crash":{"on":{"proxy":0}}}"#];
    let early = rendered(Lang::En, &after(&both, 1_500_000)).join(" ");
    assert!(early.contains("becomes master") && early.contains("does not end the outage"), "{early}");
    let late = rendered(Lang::En, &after(&both, 3_300_000)).join(" ");
    assert!(late.contains("becomes the new master") && late.ends_with("not recover by itself."), "{late}");
}

#[test]
fn a_deferred_failover_is_forecast_to_its_end() {
    for timeout_s in [60, 90] {
        let text = format!(
            r#"{{"version": 1, "system": {{"master_standby": {{"monitor": {{"replica_timeout_us": {timeout_s}000000}}}}}},
                "faults": {{"scheduled": [{{"at_us": 1000000, "do": {{"machine_crash": {{"on": "master"}}}}}}]}}}}"#
        );
        let mut player = Player::new(parse(&text).expect("the scenario is valid"));
        for at_us in [3_000_000, 20_000_000] {
            player.seek(SimTime::from_us(at_us));
            let rendered = rendered(Lang::En, &player).join(" ");
            assert!(rendered.contains("writes succeed again"), "{timeout_s} s, at {at_us} µs: {rendered}");
        }
    }
}
