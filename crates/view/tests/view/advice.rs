//! "Why?" offers only changes that help, and that the product and the challenge allow. "What if" keeps to the same rules.

use ha_lab_engine::causes::{Harm, HarmKind};
use ha_lab_engine::lesson::{Lesson, Step};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::products::{products, service_products};
use ha_lab_engine::scenario::{Action, Scenario, Target, parse, preset, read, to_value};
use ha_lab_engine::sequence::split_brain_began;
use ha_lab_sim::SimTime;
use ha_lab_study::judge::{Submission, graded_scenario};
use ha_lab_test_support::sampling::sample_every;
use ha_lab_text::{Lang, Names};
use ha_lab_view::analysis::diagnosis::{Advice, AdviceSearch, Diagnosis, Offer, Setting};
use ha_lab_view::analysis::why::AnswerSearch;
use ha_lab_view::lesson::failure_time;
use ha_lab_view::results::compare::Suggestions;

fn at(seconds: u64) -> SimTime {
    SimTime::from_us(seconds * 1_000_000)
}

/// Returns the settings behind the longest wait of the last outage, if there is one.
pub fn settings(player: &Player) -> Vec<Setting> {
    let ranked = Diagnosis::of(player, None).map_or_default(|it| it.ranked_settings(player, None, Lang::En));
    let longest = ranked.first().map(|(_, share)| share.clone());
    ranked.into_iter().filter(|(_, share)| Some(share) == longest.as_ref()).map(|(setting, _)| setting).collect()
}

fn played(scenario: Scenario, until: SimTime) -> Player {
    let mut player = Player::new(scenario);
    player.seek(until);
    player
}

fn built_in(name: &str, seconds: u64) -> Player {
    played(parse(preset(name).expect("a built-in scenario").json).expect("it is valid"), at(seconds))
}

fn written(text: &str, seconds: u64) -> Player {
    played(read(text).unwrap_or_else(|error| panic!("{error:?}")), at(seconds))
}

fn advice(player: &Player) -> Advice {
    Advice::of(player, Lang::En).expect("an outage")
}

fn names(advice: &Advice) -> Vec<&str> {
    advice.offers.iter().map(|offer| offer.setting.alternative.name.as_str()).collect()
}

/// Runs both scenarios as "What if" does, and compares them with what the offer says.
fn check(player: &Player, offer: &Offer, until: SimTime) {
    let name = &offer.setting.alternative.name;
    let [before, after] = [player.scenario(), &offer.setting.alternative.scenario].map(|scenario| {
        let mut run = player.carry_over(scenario.clone()).player;
        run.seek(until);
        (run.metrics_recorder().run_availability(until), run.metrics_recorder().lost())
    });
    assert_eq!([before, after], [offer.before, offer.after].map(|run| (run.availability, run.lost_writes)), "{name}");
    assert!(after.0.expect(name).fraction() > before.0.expect(name).fraction() && after.1 <= before.1, "{name}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn an_offer_helps_as_much_as_it_says_also_while_the_outage_lasts() {
    for (name, seconds, first) in [
        ("crash", 12, "Failure timeout: 1.5 s (3 heartbeats, 500 ms apart)"),
        ("crash", 22, "Failure timeout: 1.5 s (3 heartbeats, 500 ms apart)"),
        ("dns-long-ttl", 25, "DNS TTL: 15 s"),
        ("operator-at-night", 30, "Election: Majority vote"),
        ("single-node", 12, "System"),
    ] {
        let player = built_in(name, seconds);
        let advice = advice(&player);
        assert!(names(&advice).first().is_some_and(|name| name.starts_with(first)), "{name}: {:?}", names(&advice));
        advice.offers.iter().for_each(|offer| check(&player, offer, advice.until));
    }
}

#[test]
fn the_users_seed_and_actions_are_simulated_and_the_baseline_is_the_status() {
    let mut player = Player::with_seed(Scenario::default(), 77);
    player.seek(at(4));
    player.act(Action::MachineCrash { on: Target::Master }).expect("the master runs");
    player.seek(SimTime::from_us(21_300_000));
    let advice = advice(&player);
    assert_eq!(advice.until, player.now());
    assert_eq!(advice.offers[0].before.availability, player.metrics_recorder().run_availability(player.now()));
    check(&player, &advice.offers[0], advice.until);

    let mut sliced = AdviceSearch::new(&player, &Diagnosis::of(&player, None).expect("an outage"), None, Lang::En);
    while !sliced.is_done() {
        sliced.advance(|| true);
    }
    assert_eq!(*sliced.advice(), advice);
}

#[test]
fn a_rate_limit_is_raised_only_together_with_the_capacity() {
    let player = built_in("traffic-spike-limited", 24);
    let advice = advice(&player);
    assert_eq!(names(&advice), ["Requests per second: 140, App servers: 4"]);
    check(&player, &advice.offers[0], advice.until);
}

#[test]
fn it_says_how_many_changes_did_not_help() {
    // The fault also hits any node that a change adds.
    let player = written("scenario: crash\nevents:\n  - 5s: kill nodes", 20);
    let advice = advice(&player);
    assert!(advice.offers.is_empty() && advice.simulated > 0 && !advice.is_incomplete, "{:?}", names(&advice));
    let verdict = format!("The lab tried {} changes, which didn't help", advice.others.len());
    assert_eq!(advice.verdict(Lang::En), Some(verdict));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn an_outage_beyond_the_limit_gets_no_suggestion() {
    let text = "app: {nodes: 3, service_time: 1ms}\nload: 1000/s\nevents: [200s: kill app-1, 200s: kill app-2, 200s: kill app-3]";
    let advice = advice(&written(text, 202));
    assert!(advice.offers.is_empty() && advice.simulated == 0 && advice.is_incomplete, "{:?}", advice.until);
    assert!(advice.verdict(Lang::En).expect("a verdict").contains("limit"));
}

#[test]
fn a_run_that_reaches_a_limit_of_the_simulator_verifies_nothing() {
    // 4,096 writes have piled up on the connection to the dead node after less than 5 s.
    let text = "database: 1\nrouter: discovery\nload: 1000/s\nclients: {sites: 1, timeout: 5s, read: 0%}\nevents: [1s: kill A]";
    let player = written(text, 8);
    let advice = advice(&player);
    assert!(advice.offers.is_empty() && advice.is_incomplete && advice.limit_reached.is_some(), "{:?}", names(&advice));
    let reached = player.metrics_recorder().reached_limits()[0];
    let machines = Names::in_scenario(player.scenario(), player.world().config());
    for (lang, limit) in [(Lang::En, "limit of 4,096 unsent messages"), (Lang::Zh, "模拟器的上限")] {
        assert!(advice.verdict(lang).expect("a verdict").contains(limit));
        assert!(ha_lab_text::playback::limit::reached(lang, &reached, &machines).contains(limit));
    }
    assert!(built_in("crash", 12).metrics_recorder().reached_limits().is_empty());
}

const PATRONI_BEHIND_NGINX: &str = "
load_balancers: {product: nginx, nodes: 2, keepalived: on}
app: {nodes: 3}
database: {product: patroni, nodes: 3}
";

#[test]
fn patronis_ttl_stays_at_its_minimum() {
    let player = written(&format!("{PATRONI_BEHIND_NGINX}events:\n  - 3s: kill A"), 45);
    assert_eq!(names(&advice(&player))[0], "Lease TTL: 20 s");
}

#[test]
fn nginx_is_not_given_active_health_checks() {
    let player = written(&format!("{PATRONI_BEHIND_NGINX}events:\n  - 3s: kill app-1"), 15);
    let settings = settings(&player);
    let pointers: Vec<_> = settings.iter().map(|setting| setting.pointer.as_str()).collect();
    assert_eq!(pointers, ["/service/load_balancers/connect_timeout_us", "/service/load_balancers/timeout_us"]);
    assert_eq!(service_products(&to_value(&settings[0].alternative.scenario)).len(), 2);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_product_accepts_the_settings_that_are_suggested_for_it() {
    let mut suggested = 0;
    for product in products() {
        let document = product.deployment(product.typical_nodes()).expect("a typical deployment");
        let mut player = played(parse(&document.to_string()).expect("it is valid"), at(5));
        let on = if player.can(&Action::MachineCrash { on: Target::Master }).is_ok() {
            Target::Master
        } else {
            Target::Node(0)
        };
        player.act(Action::MachineCrash { on }).expect("the node runs");
        player.seek(at(60));
        for setting in settings(&player) {
            let readings = product.read(&to_value(&setting.alternative.scenario));
            let given: Vec<_> = readings.iter().map(|it| (it.setting.name.as_str(), it.text.as_str())).collect();
            let adjusted = product.apply(&document, &given).map(|applied| applied.adjusted);
            assert_eq!(adjusted, Ok(Vec::new()), "{}: {}", product.name, setting.alternative.name);
            suggested += 1;
        }
    }
    assert!(suggested >= products().len(), "{suggested}");
}

fn challenges() -> Vec<Step> {
    let en = include_str!("../../../../assets/course/8-challenges.en.md");
    let zh = include_str!("../../../../assets/course/8-challenges.zh.md");
    Lesson::from_prose(en, zh).expect("a lesson").steps.into_iter().filter(|step| step.challenge.is_some()).collect()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn in_a_challenge_only_its_free_settings_are_offered() {
    for step in sample_every(3, challenges()) {
        let title = step.text.en.lines().next().unwrap_or_default();
        // A system with too many machines isn't tested, so it has no worst run.
        let Ok(submission) = Submission::new(&step, &step.snapshot.session.scenario) else { continue };
        let session = submission.snapshot(0).session;
        let player = played(session.scenario.clone(), failure_time(&session.scenario, session.now));
        let Some(diagnosis) = Diagnosis::of(&player, None) else { continue };
        let advice = AdviceSearch::new(&player, &diagnosis, Some(&step), Lang::En).finish();
        for (card, _) in Suggestions::in_challenge(&player, None, Some(&step), Lang::En).behind_outage {
            assert!(Submission::new(&step, &card.scenario).is_ok(), "{title}: {}", card.name);
            assert_ne!(graded_scenario(&step, &card.scenario), Ok(step.snapshot.session.scenario.clone()), "{title}");
        }
        for setting in advice.offers.iter().map(|offer| &offer.setting) {
            let free = &step.challenge.as_ref().expect(title).free;
            let path = setting.pointer[1..].replace('/', ".");
            assert!(free.iter().any(|free| path.starts_with(free)), "{title}: {path}");
            assert!(Submission::new(&step, &setting.alternative.scenario).is_ok(), "{title}: {path}");
            assert_ne!(
                graded_scenario(&step, &setting.alternative.scenario),
                Ok(step.snapshot.session.scenario.clone())
            );
        }
        assert!(!title.contains("nginx keeps waiting") || !advice.offers.is_empty());
    }
}

#[test]
fn a_split_brain_is_explained_and_what_prevents_it_is_offered() {
    let player = built_in("split-brain", 20);
    let harm = Harm::last(&player, HarmKind::SplitBrain).expect("a split brain");
    let mut search = AnswerSearch::new(&player, harm, None, Lang::En);
    while search.answer().diagnosis.is_none() {
        search.advance(&mut || true);
    }
    let diagnosis = search.answer().diagnosis.clone().expect("a diagnosis");
    let why = crate::why::about(&player, HarmKind::SplitBrain);
    assert!(why.contains("B became master, but nothing stops A.") && why.contains("At 10 s"), "{why}");
    let advice = AdviceSearch::new(&player, &diagnosis, None, Lang::En).finish();
    assert!(advice.offers.iter().any(|offer| offer.after.split_brain_us == 0), "{:?}", names(&advice));
    assert!(advice.offers.iter().all(|offer| offer.after.split_brain_us < offer.before.split_brain_us));
}

#[test]
fn a_split_brain_that_a_third_node_starts_has_a_cause() {
    // A can't acknowledge writes alone, until D, which has not voted, comes back on its side.
    let text = "
database: {nodes: 5}
events:
  - 4s: freeze D
  - 5s: partition A D | B C E
  - 15s: thaw D";
    let player = written(text, 20);
    let split = player.metrics_recorder().split_brain_now().expect("a split brain");
    assert!(split.from >= at(15) && split_brain_began(&player, &split).is_some());
    let why = crate::why::about(&player, HarmKind::SplitBrain);
    assert!(why.contains("At 5 s"), "{why}");
}

fn cards(suggestions: &Suggestions) -> Vec<&str> {
    let behind_outage = suggestions.behind_outage.iter().map(|(alternative, _)| alternative);
    behind_outage.chain(&suggestions.others).map(|alternative| alternative.name.as_str()).collect()
}

#[test]
fn what_if_keeps_to_a_products_settings_and_sizes() {
    let of = |text: &str| Suggestions::of(&written(text, 0), None, Lang::En);
    let (generic, patroni) = (of("database: 3"), of("database: patroni"));
    let elects = |suggestions: &Suggestions| cards(suggestions).iter().any(|name| name.starts_with("Election: "));
    assert!(elects(&generic) && !elects(&patroni), "{:?}", cards(&patroni));
    assert!(patroni.others.iter().any(|other| other.scenario.layout().data.len() == 5), "{:?}", cards(&patroni));
    let pair = of("database: pacemaker-corosync");
    assert!(pair.others.iter().all(|other| other.scenario.layout().data.len() == 2), "{:?}", cards(&pair));
}

#[test]
fn what_if_lists_experiments_and_only_those_that_the_challenge_allows() {
    let lesson = r#"{"lesson": 1, "steps": [{
        "moment": {"scenario": "async-loss", "at": "0s"},
        "challenge": {"goal": {"until": "60s", "lost_writes": 0}, "free": ["system.master_standby.replication"]}
    }]}"#;
    let step = Lesson::parse(lesson).expect("a lesson").steps.remove(0);
    let of = |player: &Player| Suggestions::in_challenge(player, None, Some(&step), Lang::En);
    let allowed = of(&played(step.snapshot.session.scenario.clone(), at(28)));
    assert!(cards(&allowed).contains(&"Replication: Synchronous"), "{:?}", cards(&allowed));
    for card in allowed.behind_outage.iter().map(|(alternative, _)| alternative).chain(&allowed.others) {
        assert_eq!(graded_scenario(&step, &card.scenario).as_ref(), Ok(&card.scenario), "{}", card.name);
    }
    assert!(allowed.note(Lang::En).contains("untested experiments") && allowed.note(Lang::Zh).contains("本挑战"));

    let other_system = built_in("leader-crash", 0);
    assert_eq!(of(&other_system), Suggestions::of(&other_system, None, Lang::En));
    assert!(!of(&other_system).note(Lang::En).contains("challenge"));
}
