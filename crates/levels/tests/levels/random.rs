//! Random programs under random faults. The lost writes are counted again, from the surviving log itself.

use ha_lab_engine::scenario::Run;
use ha_lab_sim::{Domain, Event, Rng, SimTime, Sink};
use ha_lab_systems::ha::master_standby::DataNode;
use ha_lab_systems::ha::message::{OpKind, Pos, RequestId};
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::{Ha, script};
use ha_lab_systems::measure::MetricsRecorder;
use ha_lab_test_support::sampling::{on_all_cores, sample_or, seeds};

use super::{play, scenario, solution};

const CALLS: [&str; 8] = [
    "promote()",
    "promote(random(0, 3))",
    "follow(peers[random(0, 1)])",
    "follow(peers[0])",
    "step_down()",
    "send(peers[random(0, 1)], last_entry())",
    "save(\"x\", now())",
    "this.copies = random(0, 4)",
];

fn pick<'a>(rng: &mut Rng, choices: &[&'a str]) -> &'a str {
    choices[rng.below(choices.len() as u64) as usize]
}

/// Returns a program that makes random calls for 20 s. Then all nodes follow one.
fn program(rng: &mut Rng) -> String {
    let mut calls = || {
        (0..4)
            .map(|_| format!("if random(0, {}) == 0 {{ {}; }}", 4 + rng.below(30), pick(rng, &CALLS)))
            .collect::<Vec<_>>()
            .concat()
    };
    let (tick, message, stop) = (calls(), calls(), calls());
    let last = pick(rng, &["A", "B", "C"]);
    format!(
        r#"fn on_start() {{ this.copies = 1; }}
        fn on_tick() {{
            if now() < 20000 {{ {tick} broadcast(0); }} else if me == "{last}" {{ promote(); }} else {{ follow("{last}"); }}
        }}
        fn on_message(sender, message) {{ if now() < 20000 {{ {message} }} }}
        fn on_stop() {{ {stop} }}
        fn may_serve() {{ this.copies > 0 || now() > 20000 }}
        fn may_acknowledge(copies) {{ copies >= this.copies || now() > 20000 }}"#
    )
}

fn faults(rng: &mut Rng, count: usize) -> String {
    let event = |_| {
        let (verb, node) = (pick(rng, &["kill", "freeze", "isolate", "stop"]), pick(rng, &["A", "B", "C"]));
        format!("{}ms: {verb} {node} for {}ms", rng.below(14_000), 1_500 + rng.below(3_000))
    };
    (0..count).map(event).collect::<Vec<_>>().join(", ")
}

struct Writes(MetricsRecorder, Vec<(RequestId, Pos)>);

impl Sink<Ha> for Writes {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        self.0.event(at, order, event);
        if let Event::Note {
            note: Note::Finished { id, kind: OpKind::Write, outcome: Outcome::Done, version, .. }, ..
        } = *event
            && !id.is_probe
        {
            self.1.push((id, version));
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn random_calls_never_panic_and_the_lost_writes_are_those_that_the_log_lacks() {
    ha_lab_script::install();
    on_all_cores(seeds(sample_or(24, 1_000)), |seed| {
        let rng = &mut Rng::keyed(seed, Domain::Step, 0, 0);
        // The high load makes the nodes compact their logs.
        let (gap, router) =
            (if seed % 12 == 0 { 2 } else { 100 }, pick(rng, &["discovery", "discovery", "proxy", "vip", "dns"]));
        let events = faults(rng, 4) + ", 21s: restart A, 21s: restart B, 21s: restart C";
        let rest = format!("router: {router}\nclients: {{mean_gap: {gap}ms, timeout: 500ms}}\nevents: [{events}]");
        let mut run = Run::new(&scenario(&program(rng), &rest), seed);
        let mut writes = Writes(MetricsRecorder::new(run.world().config()), Vec::new());
        run.start(&mut (&mut writes as &mut dyn Sink<Ha>));
        run.run_until(SimTime::from_us(35_000_000), &mut (&mut writes as &mut dyn Sink<Ha>));
        assert_eq!(script::error(run.world()), None, "seed {seed}");
        let nodes = || run.layout().data.iter().map(|id| run.world().machine(*id).process().unwrap().data().unwrap());
        let log = nodes().find(|node| node.as_master().is_some()).unwrap().log();
        for own in nodes().map(DataNode::log) {
            assert!(
                own.entries().all(|(pos, entry)| pos.index <= log.base_index() || log.get(pos.index) == Some(entry)),
                "seed {seed}: {:?}",
                [own, log].map(|log| (log.base(), log.last()))
            );
        }
        if log.base_index() == 0 {
            let is_kept = |(id, pos): (RequestId, Pos)| {
                log.get(pos.index).is_some_and(|entry| (entry.request, entry.epoch) == (Some(id), pos.epoch))
            };
            assert_eq!(
                writes.0.losses().lost,
                writes.1.iter().filter(|write| !is_kept(**write)).count() as u64,
                "seed {seed}"
            );
        }
    });
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_last_solution_survives_faults_that_no_level_has() {
    on_all_cores(seeds(sample_or(8, 500)), |seed| {
        let events = faults(&mut Rng::keyed(seed, Domain::Step, 0, 0), 6);
        let rest =
            format!("seed: {seed}\nclients: {{mean_gap: 100ms, timeout: 500ms, canary: off}}\nevents: [{events}]");
        let player = play(scenario(solution(8), &rest), 35);
        let metrics = player.metrics_recorder().strict_metrics(player.now());
        assert_eq!(
            (player.violation(), metrics.writes.lost, metrics.split_brains, metrics.reads.stale),
            (None, 0, 0, 0),
            "{rest}"
        );
    });
}
