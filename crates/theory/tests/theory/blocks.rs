//! Block diagrams, compared with an enumeration of all states, with the series and k-of-n models, and with their duals.

use ha_lab_test_support::sampling::seeds;
use ha_lab_theory::blocks::{Answer, Block, Kind, KnownPart, to_request};
use ha_lab_theory::explore::{Architecture, Input, Inputs};
use ha_lab_theory::{Model, Problem, Request, Share, answer, limits};
use rand::{RngExt as _, SeedableRng as _};
use rand_xoshiro::SplitMix64;
use serde_json::{Value as Json, json};

/// Returns a random diagram of at most ten parts, some of which are rarely up.
fn random(seed: u64) -> Block {
    let mut rng = SplitMix64::seed_from_u64(seed);
    let parts = rng.random_range(1..=10);
    grow(&mut rng, parts, &mut 0)
}

fn grow(rng: &mut SplitMix64, parts: usize, part_count: &mut u32) -> Block {
    if parts == 1 {
        *part_count += 1;
        let hours = |rng: &mut SplitMix64| f64::from(rng.random_range(1..=1_000_u32));
        let name = format!("part {part_count}");
        if rng.random_range(0..4) == 0 {
            let availability = Share::of_times(hours(rng), hours(rng));
            return Block { name, kind: Kind::Known(KnownPart { availability, mttr_hours: hours(rng) }) };
        }
        return Block::part(&name, hours(rng), hours(rng));
    }
    let mut left = parts;
    let mut blocks = Vec::new();
    while left > 0 {
        // No child gets all parts, so the recursion ends.
        let size = rng.random_range(1..=left.min(parts - 1));
        blocks.push(grow(rng, size, part_count));
        left -= size;
    }
    let needed = rng.random_range(1..=blocks.len() as u32);
    match rng.random_range(0..2) {
        0 => Block::series("series", blocks),
        _ => Block::parallel("parallel", needed, blocks),
    }
}

/// Returns the parts of a diagram, in drawing order.
fn parts(block: &Block) -> Vec<&Block> {
    if block.is_group() { block.blocks().iter().flat_map(parts).collect() } else { vec![block] }
}

/// Returns a part's availability and its failures per hour.
fn part_metrics(part: &Block) -> (f64, f64) {
    match &part.kind {
        Kind::Part(part) => {
            let cycle = part.mttf_hours + part.mttr_hours;
            (part.mttf_hours / cycle, 1.0 / cycle)
        }
        Kind::Known(known) => (known.availability.up, known.availability.down / known.mttr_hours),
        other => panic!("{other:?} is not a part"),
    }
}

/// Whether a diagram is up, given the states of its parts.
fn is_up(block: &Block, up: &mut impl Iterator<Item = bool>) -> bool {
    if !block.is_group() {
        return up.next().expect("a state for each part");
    }
    // No short circuit: each block has to consume its own states.
    let states: Vec<_> = block.blocks().iter().map(|block| is_up(block, up)).collect();
    states.iter().filter(|up| **up).count() >= block.needed()
}

/// The results of enumerating all states of the parts.
struct Enumerated {
    up: f64,
    down: f64,
    per_hour: f64,
    /// For each part, the probability that it is critical, and the unavailability if it never fails.
    critical: Vec<f64>,
    without: Vec<f64>,
}

fn enumerate_states(block: &Block) -> Enumerated {
    let part_metrics: Vec<_> = parts(block).into_iter().map(part_metrics).collect();
    let n = part_metrics.len();
    let mut found = Enumerated { up: 0.0, down: 0.0, per_hour: 0.0, critical: vec![0.0; n], without: vec![0.0; n] };
    for states in 0..1_u32 << n {
        let part_is_up = |part: usize| states >> part & 1 == 1;
        let works = |states: u32| is_up(block, &mut (0..n).map(|part| states >> part & 1 == 1));
        let probability = |excluded: usize| -> f64 {
            (0..n)
                .filter(|part| *part != excluded)
                .map(|part| if part_is_up(part) { part_metrics[part].0 } else { 1.0 - part_metrics[part].0 })
                .product()
        };
        *if works(states) { &mut found.up } else { &mut found.down } += probability(n);
        for part in (0..n).filter(|part| part_is_up(*part)) {
            let (with, without) = (works(states), works(states & !(1 << part)));
            if with && !without {
                found.critical[part] += probability(part);
                found.per_hour += probability(part) * part_metrics[part].1;
            }
            if !with {
                found.without[part] += probability(part);
            }
        }
    }
    found
}

#[track_caller]
fn assert_near(label: &str, found: f64, expected: f64) {
    assert!(
        (found - expected).abs() <= 1e-9 * expected.abs().max(1e-6),
        "{label}: found {found:e}, expected {expected:e}"
    );
}

fn solve(block: &Block) -> Answer {
    block.answer().expect("the values are valid")
}

#[test]
fn every_result_matches_the_enumeration_of_all_states() {
    for seed in seeds(300) {
        let block = random(seed);
        let (found, expected) = (solve(&block), enumerate_states(&block));
        let label =
            |metric: &str| format!("{metric}, HALAB_SEED={seed} cargo test --test theory blocks::\n{block:#?}\n");
        assert_near(&label("availability"), found.availability.up, expected.up);
        assert_near(&label("unavailability"), found.availability.down, expected.down);
        assert_near(&label("outages"), found.per_hour, expected.per_hour);
        let leaves = found.blocks.iter().filter(|ranked| !block.at(&ranked.spot).expect("the block exists").is_group());
        for (index, ranked) in leaves.enumerate() {
            assert_eq!(ranked.name, parts(&block)[index].name);
            assert_near(&label("importance"), ranked.importance, expected.critical[index]);
            assert_near(&label("without"), ranked.without.down, expected.without[index]);
            // A part's share of the downtime is what disappears if it never fails.
            let saved = ranked.of_downtime * found.availability.down;
            assert_near(&label("share of the downtime"), ranked.without.down + saved, found.availability.down);
        }
    }
}

#[test]
fn the_outages_are_shared_out_among_the_parts() {
    for seed in seeds(300) {
        let block = random(seed);
        let answer = solve(&block);
        let leaves =
            answer.blocks.iter().filter(|ranked| !block.at(&ranked.spot).expect("the block exists").is_group());
        let sum: f64 = leaves.map(|ranked| ranked.of_outages).sum();
        assert!((sum - 1.0).abs() < 1e-9, "HALAB_SEED={seed}: {sum}");
    }
}

/// Returns the dual diagram: up and down are swapped, and k of n becomes n − k + 1 of n.
fn dual(block: &Block) -> Block {
    let kind = match &block.kind {
        Kind::Part(part) => {
            let part = ha_lab_theory::models::Single { mttf_hours: part.mttr_hours, mttr_hours: part.mttf_hours };
            Kind::Part(part)
        }
        Kind::Known(known) => {
            let Share { up, down } = known.availability;
            // The mean down time becomes the mean up time.
            Kind::Known(KnownPart {
                availability: Share { up: down, down: up },
                mttr_hours: known.mttr_hours * up / down,
            })
        }
        _ => {
            let blocks: Vec<_> = block.blocks().iter().map(dual).collect();
            let needed = blocks.len() - block.needed() + 1;
            Kind::Parallel { needed: needed as u32, blocks }
        }
    };
    Block { name: block.name.clone(), kind }
}

#[test]
fn the_dual_diagram_swaps_up_and_down() {
    for seed in seeds(300) {
        let block = random(seed);
        let (original, swapped) = (solve(&block), solve(&dual(&block)));
        assert_near(&format!("HALAB_SEED={seed}, up"), swapped.availability.down, original.availability.up);
        assert_near(&format!("HALAB_SEED={seed}, down"), swapped.availability.up, original.availability.down);
        assert_near(&format!("HALAB_SEED={seed}, how often"), swapped.per_hour, original.per_hour);
    }
}

#[test]
fn series_and_parallel_blocks_match_their_models() {
    let parts = [(1_000.0, 10.0), (2_000.0, 4.0), (50.0, 1.0)];
    let blocks: Vec<_> = parts.iter().map(|(up, down)| Block::part("", *up, *down)).collect();
    let components: Vec<_> = parts.iter().map(|(up, down)| json!({"mttf_hours": up, "mttr_hours": down})).collect();
    let series = json!({"family": "series", "params":
        {"model": "series", "components": components, "others_while_down": "ageing"}});
    assert_near("series", solve(&Block::series("", blocks)).availability.down, unavailability_of(&series));

    let identical = vec![Block::part("", 1_000.0, 10.0); 5];
    for needed in 1..=5 {
        let group = json!({"family": "k_of_n", "params":
            {"model": "k-of-n", "n": 5, "k": needed, "mttf_hours": 1000, "mttr_hours": 10, "crews": 5}});
        let answer = solve(&Block::parallel("", needed, identical.clone()));
        assert_near("group", answer.availability.down, unavailability_of(&group));
        let Ok(outputs) = Request::read(&group).and_then(|request| request.answer()) else {
            panic!("the request is valid")
        };
        let Some(ha_lab_theory::Value::Number(outages)) = outputs.get("outages_per_year_365d") else {
            panic!("the outage rate is missing")
        };
        assert_near("outages", answer.per_year(), *outages);
    }
}

fn unavailability_of(request_json: &Json) -> f64 {
    let outputs = Request::read(request_json).and_then(|request| request.answer()).expect("the input is valid");
    let Some(ha_lab_theory::Value::Share(share)) = outputs.get("availability") else {
        panic!("the availability is missing")
    };
    share.down
}

#[test]
fn an_architecture_in_a_diagram_keeps_its_availability() {
    for architecture in ha_lab_theory::blocks::ARCHITECTURES {
        let inputs = Inputs::of(architecture);
        let alone = inputs.answer().expect("the input is valid");
        let found = solve(&Block::series("", vec![Block::built("cluster", inputs)]));
        assert_near(architecture.name(), found.availability.down, alone.availability.down);
        assert_near(architecture.name(), found.per_year(), alone.outages_per_year);
    }
}

#[test]
fn no_digit_of_a_tiny_unavailability_is_lost() {
    // Six parallel parts: u⁶ = (10⁻⁶)⁶. In a series of two, making one perfect must leave exactly the other's
    // unavailability.
    let part = Block::part("", 999_999.0, 1.0);
    let six = solve(&Block::parallel("", 1, vec![part.clone(); 6]));
    assert!((six.availability.down / 1e-36 - 1.0).abs() < 1e-12, "{:e}", six.availability.down);
    let small = Block::parallel("small", 1, vec![part.clone(); 4]);
    let series = solve(&Block::series("", vec![Block::part("large", 1.0, 1.0), small]));
    let large = series.blocks.iter().find(|ranked| ranked.name == "large").expect("the block exists");
    assert!((large.without.down / 1e-24 - 1.0).abs() < 1e-12, "{:e}", large.without.down);
}

#[test]
fn the_weakest_block_can_be_a_redundant_group() {
    let node = |name: &str| Block::part(name, 100.0, 10.0);
    let pair = Block::parallel("pair", 1, vec![node("a"), node("b")]);
    let weakest = |pair: Block, up: f64| {
        let block = Block::series("", vec![pair, Block::part("network", up, 1.0)]);
        let answer = solve(&block);
        answer.blocks[answer.weakest].name.clone()
    };
    assert_eq!(weakest(pair.clone(), 10_000.0), "pair");
    assert_eq!(weakest(pair.clone(), 50.0), "network");
    let both = Block::parallel("both", 2, vec![node("a"), Block::part("b", 10.0, 10.0)]);
    assert_eq!(weakest(both, 10_000.0), "b", "two of two are a series");
    assert_eq!(solve(&pair).weakest, 0, "the pair is the only required block");
}

#[test]
fn a_diagram_is_read_as_it_was_written() {
    let mut quorum = Inputs::of(Architecture::Quorum);
    quorum.set(Input::CommonCause, 0.01);
    let known = KnownPart { availability: Share::but(0.0005), mttr_hours: 2.0 };
    let block = Block::series(
        "a \"shop\"",
        vec![
            Block::parallel("应用", 2, vec![Block::part("1", 1_000.0, 10.0), Block::part("", 0.5, 1e-3)]),
            Block::built("etcd", quorum),
            Block { name: "power".into(), kind: Kind::Known(known) },
        ],
    );
    let text = to_request(&block);
    let request = Request::read(&serde_json::from_str(&text).expect("JSON")).expect("a valid request");
    let Model::Composite(found) = request.model else { panic!("a diagram") };
    assert_eq!(found.block, block);
    let response = answer(&text).expect("an answer");
    let response: Json = serde_json::from_str(&response).expect("JSON, names with quotes and all");
    assert_eq!(response["outputs"]["blocks"].as_array().map(Vec::len), Some(5), "all blocks except the outermost");
    assert_eq!(response["outputs"]["blocks"][2]["block"], "应用 / #2");
}

#[test]
fn an_sla_alone_gives_the_downtime_but_not_the_outages() {
    let own = json!({"name": "own", "mttf_hours": 1000, "mttr_hours": 1});
    let outputs_for = |cloud: Json| {
        let request_json =
            json!({"family": "composite", "params": {"model": "blocks", "block": {"series": [own, cloud]}}});
        let response: Json =
            serde_json::from_str(&answer(&request_json.to_string()).expect("an answer")).expect("JSON");
        response["outputs"].clone()
    };
    let [alone, with_mttr] =
        [json!({"availability": "0.9995"}), json!({"availability": "0.9995", "mttr_hours": 2})].map(outputs_for);
    for known in ["availability", "unavailability", "downtime_minutes_per_year_365d", "weakest_block"] {
        assert_eq!(alone[known], with_mttr[known], "{known}");
    }
    for unknown in ["outages_per_year_365d", "mean_up_time_hours", "mean_down_time_hours"] {
        assert!(alone.get(unknown).is_none() && with_mttr[unknown].is_number(), "{unknown}");
    }
    let shares = |response: &Json| {
        response["blocks"].as_array().expect("rows").iter().map(|row| row["share_of_downtime"].clone()).collect()
    };
    let [alone, with_mttr]: [Vec<Json>; 2] = [shares(&alone), shares(&with_mttr)];
    assert_eq!(alone, with_mttr);
}

fn problems(block: &Json) -> Vec<String> {
    let request_json = json!({"family": "composite", "params": {"model": "blocks", "block": block}});
    let found: Result<_, Vec<Problem>> = Request::read(&request_json).and_then(|request| request.answer());
    found.err().unwrap_or_else(|| panic!("refused: {block}")).iter().map(Problem::to_string).collect()
}

#[test]
fn errors_name_the_field_of_the_block() {
    let part = json!({"mttf_hours": 1000, "mttr_hours": 10});
    let cases = [
        (json!({"series": []}), "params.block.series: found 0 items; expected from 1 to 100"),
        (
            json!({"series": [part, {"mttf_hours": 0, "mttr_hours": 1}]}),
            "params.block.series[1].mttf_hours: found 0; expected from 1e-9 to 1e9 hours",
        ),
        (json!({"needed": 3, "parallel": [part, part]}), "params.block.needed: found 3; expected from 1 to 2"),
        (json!({"parallel": [part]}), "params.block.needed: is missing"),
        (
            json!({"availability": "1", "mttr_hours": 1}),
            "params.block.availability: found \"1\"; expected an availability",
        ),
        (json!({"mttf_hours": 1000}), "params.block.mttr_hours: is missing"),
        (
            json!({"architecture": "pair-failovr"}),
            "params.block.architecture: found \"pair-failovr\"; expected one of pair, ",
        ),
        (
            json!({"architecture": "k-of-n", "n": 3, "k": 5, "mttf_hours": 1000, "mttr_hours": 10, "crews": 1, "common_cause": 0}),
            "params.block.k: found 5; expected from 1 to 3",
        ),
        (
            json!({"mttf_hours": 1000, "mttr_hours": 10, "name": "x".repeat(41)}),
            "params.block.name: found 41 characters; expected at most 40",
        ),
        (
            json!({"mttf_hours": 1000, "mttr_hours": 10, "mtbf_hours": 1}),
            "params.block.mtbf_hours: is no parameter here",
        ),
    ];
    for (block, expected) in cases {
        let found = problems(&block);
        assert!(found.len() == 1 && found[0].starts_with(expected), "{block}: {found:?}, expected {expected}");
    }
}

#[test]
fn too_many_blocks_and_too_deep_ones_are_refused() {
    let part = json!({"mttf_hours": 1000, "mttr_hours": 10});
    let most = vec![part.clone(); limits::BLOCKS - 1];
    assert!(
        answer(&json!({"family": "composite", "params": {"model": "blocks", "block": {"series": most}}}).to_string())
            .is_ok()
    );
    let group = json!({"series": vec![part.clone(); 60]});
    assert_eq!(problems(&json!({"series": [group, group]})), ["params.block: found 123 items; expected from 1 to 100"]);
    let deep = (0..limits::BLOCK_DEPTH).fold(part, |inner, _| json!({"series": [inner]}));
    assert_eq!(problems(&deep), ["params.block: found 11 blocks within each other; expected at most 10"]);
    // The JSON reader must reject a thousand levels before they overflow the stack.
    let text = format!("{}1{}", "{\"series\":[".repeat(1_000), "]}".repeat(1_000));
    let text = format!("{{\"family\":\"composite\",\"params\":{{\"model\":\"blocks\",\"block\":{text}}}}}");
    assert!(answer(&text).is_err());
}
