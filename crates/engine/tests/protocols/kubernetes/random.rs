//! Random clusters under random faults and commands.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::trace_hash;
use ha_lab_sim::{Domain, Rng, SimTime};
use ha_lab_systems::ha::kubernetes::inspect;
use ha_lab_test_support::sampling::seeds;

use super::lab::{Lab, read};

/// All faults have ended by this second.
const REPAIRED: u64 = 200;
/// Far more steps than any run needs.
const MAX_STEPS: u64 = 500_000;

const SETTINGS: &[&[&str]] = &[
    &["startup: 0s", "startup: 1s", "startup: 4s"],
    &["maxSurge: 0", "maxSurge: 25%", "maxSurge: 100%", "maxUnavailable: 0", "strategy: Recreate"],
    &["readinessProbe: off", "readinessProbe: {periodSeconds: 1}", "readinessProbe: {dependsOn: load}"],
    &["livenessProbe: off", "livenessProbe: {periodSeconds: 3}", "startupProbe: {periodSeconds: 2}"],
    &["preStop: 0s", "preStop: 3s", "shutdownDelay: 30s"],
    &["tolerationSeconds: 0", "tolerationSeconds: 10", "tolerationSeconds: null"],
    &["minReadySeconds: 0", "minReadySeconds: 3"],
    &["pdb: off", "pdb: {minAvailable: 100%}", "pdb: {maxUnavailable: 1}", "topologySpread: {maxSkew: 1}"],
];
const COMMANDS: &[&str] = &["rollout", "rollout crashing", "rollout failing", "rollout undo"];

fn pick<T: Copy>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.below(choices.len() as u64) as usize]
}

fn event(rng: &mut Rng, nodes: u64) -> String {
    let node = format!("node-{}", 1 + rng.below(nodes));
    let (machine, duration) = (pick(rng, &[&node, &node, "control-plane"]), pick(rng, &["5ms", "2s", "20s", "50s"]));
    match rng.below(10) {
        0..3 => {
            let fault = pick(rng, &["kill", "power_loss", "process_crash", "freeze", "isolate", "disk_full"]);
            format!("{fault} {machine} for {duration}")
        }
        3 => {
            let fault = pick(rng, &["cut A -> B", "cut B -> A", "loss A B 40%", "delay A B 2s", "slow_disk B 500x"]);
            format!("{} for {duration}", fault.replace('A', &node).replace('B', "control-plane"))
        }
        4 => format!("{} {node}", pick(rng, &["drain", "cordon", "uncordon"])),
        5 => format!("scale app to {}", 1 + rng.below(6)),
        6 | 7 => pick(rng, COMMANDS).to_owned(),
        _ => {
            let fault = pick(rng, &["delete pod", "kill", "stop", "freeze", "hang", "gray", "crash_loop"]);
            format!("{fault} app-{}", 1 + rng.below(12))
        }
    }
}

fn scenario(seed: u64) -> String {
    let rng = &mut Rng::keyed(seed, Domain::Schedule, 0, 0);
    let (nodes, replicas) = (2 + rng.below(5), 1 + rng.below(6));
    let settings: Vec<_> = SETTINGS.iter().map(|choices| pick(rng, choices)).collect();
    let mut lines = vec![
        format!("kubernetes: {{nodes: {nodes}, node-monitor-grace-period: 10s, nodeLeaseDurationSeconds: 12}}"),
        format!("app: {{replicas: {replicas}, {}}}", settings.join(", ")),
        pick(rng, &["", "zones: 2", "load_balancers: {nodes: 1}"]).to_owned(),
        "load: 1/s\nclients: {canary: null}\nmachines: {boot: 1s, start: 1s}\nevents:".to_owned(),
    ];
    let mut at_ms = 0;
    for _ in 0..25 {
        // The short gaps hit writes and messages that are in progress.
        at_ms += pick(rng, &[1, 4, 1_000, 3_000, 5_000]);
        lines.push(format!("  - {at_ms}ms: {}", event(rng, nodes)));
    }
    lines.extend((1..=nodes).map(|node| format!("  - {REPAIRED}s: uncordon node-{node}")));
    lines.push(format!("  - {REPAIRED}s: rollout"));
    lines.join("\n")
}

/// Whether every running app machine has exactly one stored pod, and runs that pod on its node.
fn machines_match_pods(lab: &Lab) -> bool {
    let (world, service) = (lab.run.world(), &lab.run.layout().service);
    let stored = world.machine(service.control_plane.unwrap()).disk().image().cluster.as_ref().unwrap();
    service.apps.iter().filter(|app| world.machine(**app).status().has_process()).all(|app| {
        let (spec, node) = world.machine(*app).disk().image().pod.unwrap();
        let pods = stored.pods.iter().filter(|pod| pod.spec.machine == *app).map(|pod| (pod.spec, pod.node));
        pods.eq([(spec, Some(node))]) && world.network().host(*app) == Some(node)
    })
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_repaired_cluster_converges_and_serves() {
    for seed in seeds(100) {
        let (text, end) = (scenario(seed), REPAIRED + 300);
        let (mut lab, mut steps) = (Lab::start(read(&text), seed), 0);
        lab.until_checking(end, |lab| {
            steps += 1;
            assert!(steps < MAX_STEPS, "seed {seed}: is there an infinite loop?\n{text}");
            assert!(machines_match_pods(lab), "seed {seed}, at {:?}\n{text}", lab.run.now());
        });
        let cluster = lab.cluster();
        let updated = cluster.count(|pod| pod.is_available && pod.spec.version == cluster.current().version);
        let counts = [updated.into(), cluster.pods.len(), inspect::endpoints(lab.run.world()).len()];
        assert_eq!(counts, [usize::from(cluster.replicas); 3], "seed {seed}\n{text}\n{:?}", cluster.pods);
        assert!(cluster.nodes.iter().all(|node| node.is_ready && !node.is_tainted), "seed {seed}\n{text}");
        assert_eq!(lab.failed_percent(end - 30..end), 0, "seed {seed}\n{text}");
    }
}

#[test]
fn a_run_is_the_same_from_a_checkpoint() {
    for seed in seeds(10) {
        let scenario = read(&scenario(seed));
        let mut player = Player::with_seed(scenario.clone(), seed);
        for second in [REPAIRED + 30, 45, 120, 20] {
            let at = SimTime::from_us(second * 1_000_000);
            player.seek(at);
            assert_eq!(player.hash(), trace_hash(&scenario, seed, at), "seed {seed}, at {second} s");
        }
    }
}
