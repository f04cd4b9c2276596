//! Over many drill numbers, a drill needs a response, can be solved from what it shows, and can't be solved by a recipe.

use std::collections::BTreeSet;
use std::sync::Mutex;

use ha_lab_drill::{Debrief, Drill, Kind, LEVELS, Order, Outcome, Score, Shift, Ticket, text, verify};
use ha_lab_test_support::sampling::{on_all_cores, sample_every, sample_or, times};
use ha_lab_text::Lang;

use crate::{newest, one_of_each_kind, rounds, ticket};

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_reference_restores_the_service_and_the_clues_fit_no_other_cause() {
    let count = times(6);
    let sample = sample_every(8, one_of_each_kind(1)).chain(one_of_each_kind(2));
    let all = LEVELS.into_iter().flat_map(|level| rounds(1, level, count).chain(rounds(2, level, count)));
    let failures = Mutex::new(Vec::new());
    on_all_cores(sample_or::<Vec<_>>(sample.collect(), all.collect()), |ticket| {
        let problems = verify(&ticket).map_or_else(
            |error| vec![error],
            |(debrief, problems)| {
                let points = (debrief.score().total(), debrief.response_points(&debrief.reference));
                assert!(points == (0, Score::FULL.response) || !problems.is_empty(), "{ticket:?}: {points:?}");
                problems
            },
        );
        for problem in problems {
            let (kind, Ticket { generator, number, level, .. }) = (Drill::generate(&ticket).unwrap().cause.id, &ticket);
            let name = format!("halab drill {number} --level {level} --generator {generator} ({kind})");
            failures.lock().unwrap().push(format!("{name}, line {}: {}", problem.line, problem.message.en));
        }
    });
    let failures = failures.into_inner().unwrap();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn no_recipe_gets_half_of_the_points_for_the_response() {
    let each =
        |verb: &str, machines: &str| machines.split(' ').map(|name| format!("{verb} {name}")).collect::<Vec<_>>();
    let (apps, nodes) = ("app-1 app-2 app-3 app-4", "db-1 db-2 db-3");
    let restarts = each("restart", &format!("lb-1 lb-2 {apps} cache-1 recommender {nodes}"));
    let settings =
        ["shed_load", "stop_retries", "limit_dependency", "coalesce", "add_servers"].map(str::to_owned).to_vec();
    let everything = [settings.clone(), each("roll_back", apps), each("free_disk", nodes), restarts.clone()].concat();
    let undo = ["stop_shedding", "unlimit_dependency", "undo_rollout", "add_servers"].map(str::to_owned).to_vec();
    let recipes = [
        restarts,
        each("switchover", nodes),
        everything,
        each("roll_back", apps),
        settings,
        each("promote", nodes),
        undo,
    ];
    let read = |recipe: Vec<String>| recipe.iter().map(|order| Order::read(order, 0).unwrap()).collect();
    let recipes: Vec<Vec<Order>> = sample_every(2, recipes).map(read).collect();
    let generators: Vec<u32> = sample_every(2, [2, 1]).collect();
    let all: Vec<_> = generators.iter().flat_map(|generator| LEVELS.map(|level| (*generator, level))).collect();
    on_all_cores(sample_every(3, all).collect::<Vec<_>>(), |(generator, level)| {
        let play = |ticket| Shift::start(&ticket).unwrap().finish(None);
        let drills: Vec<Debrief> = rounds(generator, level, times(sample_or(1, 2))).map(play).collect();
        for recipe in &recipes {
            let score = |it: &Debrief| it.response_points(&Outcome::of_response(&it.drill, it.alert_s, 0, recipe));
            let points: Vec<u32> = drills.iter().map(score).collect();
            let mean = points.iter().sum::<u32>() / points.len() as u32;
            println!(
                "v{generator} level {level}, {} orders from “{}”: {mean}, the mean of {points:?}",
                recipe.len(),
                recipe[0]
            );
            assert!(2 * mean < Score::FULL.response, "level {level}, {recipe:?}: {points:?}");
        }
    });
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn numbers_give_every_kind_in_several_places_and_at_several_times() {
    let mut kinds = BTreeSet::new();
    for level in LEVELS {
        let drills: Vec<Drill> = (1..=80).map(|number| Drill::generate(&Ticket::new(number, level)).unwrap()).collect();
        kinds.extend(drills.iter().map(|drill| drill.cause.id.clone()));
        assert!(drills.iter().map(|drill| &drill.places[0]).collect::<BTreeSet<_>>().len() >= 6);
        assert!(drills.iter().map(|drill| drill.fault_s).collect::<BTreeSet<_>>().len() >= 10);
        for drill in &drills {
            assert!(drill.changes.len() >= usize::from(level) - 1, "{:?} lacks distractions", drill.ticket);
            assert!(level < 3 || drill.defect.is_some());
        }
        let position = |drill: &Drill| drill.preventions.iter().position(|(choice, _)| choice.id == drill.prevention);
        assert_eq!(drills.iter().map(position).collect::<BTreeSet<_>>().len(), 4, "the right answer is shuffled");
    }
    assert!(kinds.len() >= 12 && kinds.len() == Kind::built_in().len());
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_hard_level_has_pairs_whose_responses_fail_on_each_other() {
    let kinds = ticket(2, 1, 3).built_in_kinds();
    assert!(kinds.len() >= 10 && kinds.iter().filter(|kind| kind.source.contains("[kubernetes]")).count() >= 3);
    let pairs = [
        ("eager-shedding", "spike-with-shedding"),
        ("tight-bulkhead", "hung-dependency"),
        ("bad-rollout", "unreachable-node"),
        ("unmonitored-master", "isolated-master"),
    ];
    on_all_cores(pairs, |(one, other)| {
        let debrief = Shift::start(&newest(other, 3).ticket).unwrap().finish(None);
        let mut response = newest(one, 3).response;
        if one == "unmonitored-master" {
            // Drain a server whose queries fail.
            response[0].on.clone_from(&debrief.drill.clues[2].machine);
        }
        let mistaken = Outcome::of_response(&debrief.drill, debrief.alert_s, 0, &response);
        assert!(
            debrief.response_points(&mistaken) < 5,
            "{other}: {} against {}",
            mistaken.harm(),
            debrief.nothing.harm()
        );
    });
}

/// The debrief says of each distraction that the outage would have happened without it.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_outage_happens_without_the_distractions() {
    on_all_cores(sample_every(2, rounds(2, 3, 1).chain(rounds(2, 2, 1))).collect::<Vec<_>>(), |ticket| {
        let Debrief { mut drill, alert_s, nothing, .. } = Shift::start(&ticket).unwrap().finish(None);
        assert!(!drill.harmless.is_empty() && drill.scenario.clients.read_permille < 1_000);
        drill.scenario.faults.scheduled.clone_from(&drill.trigger);
        let (without, kind) = (Outcome::of_response(&drill, alert_s, 0, &[]), &drill.cause.id);
        let is_protective = drill.harmless.iter().any(|(_, why)| why.en.contains("limited the damage"));
        let holds = if is_protective { nothing.halves(&without) } else { !without.halves(&nothing) };
        assert!(holds, "{kind}: {} against {}", without.harm(), nothing.harm());
    });
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn neighbouring_numbers_have_different_causes() {
    for (level, neighbours) in [(1, 3), (2, 7), (3, 4)] {
        let cause = |number| Drill::generate(&Ticket::new(number, level)).unwrap().cause.id;
        let causes: Vec<String> = (90..130).map(cause).collect();
        for window in causes.windows(neighbours) {
            assert_eq!(window.iter().collect::<BTreeSet<_>>().len(), neighbours, "{window:?}");
        }
        assert!((1..=12).all(|period| !causes.starts_with(&causes[period..])), "the number gives the cause away");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn no_log_or_status_announces_the_fault() {
    for ticket in one_of_each_kind(2) {
        let mut shift = Shift::start(&ticket).unwrap();
        shift.advance(10);
        let monitoring = shift.monitoring();
        for machine in &monitoring.machines {
            let log = machine.log.iter().map(|line| text::log_line(Lang::En, monitoring, machine, line));
            for line in log.chain([text::status(Lang::En, machine)]).map(|line| line.to_lowercase()) {
                let spoilers = [
                    "gray",
                    "release",
                    "partition",
                    "is cut",
                    "split brain",
                    "power",
                    "slower",
                    "disk is full",
                    "storm",
                ];
                assert!(!spoilers.iter().any(|word| line.contains(word)), "{ticket:?}: {line}");
            }
        }
    }
}
