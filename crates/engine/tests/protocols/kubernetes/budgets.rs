//! Drains, and what a disruption budget does and doesn't prevent.

use ha_lab_systems::ha::kubernetes::Note;

use super::lab::Lab;

/// The status codes were measured on Kubernetes 1.34.3, evicting the unready pods first.
#[test]
fn evictions_get_the_measured_answers() {
    for (unready, budget, codes) in [
        (0, "minAvailable: 2", &[201, 429, 429][..]),
        (0, "minAvailable: 1", &[429]),
        (0, "minAvailable: 50%", &[201, 201, 429, 429, 429]),
        (0, "maxUnavailable: 25%", &[201, 201, 429, 429, 429]),
        (1, "minAvailable: 2", &[201, 429, 429]),
        (2, "minAvailable: 2", &[429, 429, 429]),
        (2, "minAvailable: 2, alwaysEvictUnhealthy: true", &[201, 201, 429]),
    ] {
        let replicas = codes.len();
        let mut lab =
            Lab::idle(&format!("kubernetes: 1\napp: {{replicas: {replicas}, readinessProbe: on, pdb: {{{budget}}}}}"));
        for pod in 1..=unready {
            lab.act(&format!("gray app-{pod}"));
        }
        lab.until(40).act("drain node-1").until(41);
        let answers = lab.trace.notes.iter().filter_map(|(_, note)| match note {
            Note::Evicted { .. } => Some(201),
            Note::EvictionRefused { .. } => Some(429),
            _ => None,
        });
        assert_eq!(answers.collect::<Vec<_>>(), codes, "{budget}, {unready} unready");
        let last = format!("app-{replicas}");
        assert!(!lab.act(&format!("delete pod {last}")).until(42).is_running(&last));
    }
}

#[test]
fn a_budget_paces_a_drain() {
    for (budget, evictions, least_ready) in [("off", [0, 0, 0], 3), ("{maxUnavailable: 1}", [0, 10, 20], 5)] {
        let app = format!("replicas: 6, readinessProbe: {{periodSeconds: 7}}, pdb: {budget}");
        let mut lab = Lab::idle(&format!("kubernetes: 2\napp: {{{app}}}"));
        assert_eq!(lab.act("drain node-1").until(60).seconds("EvictionByEvictionAPI"), evictions);
        assert_eq!((lab.least_ready, lab.count("Drained")), (least_ready, 1));
    }
}

#[test]
fn a_budget_blocks_neither_a_rollout_nor_scaling_nor_a_taint_eviction() {
    let mut lab = Lab::idle("kubernetes: 4\napp: {replicas: 4, pdb: {minAvailable: 100%}}");
    assert_eq!((lab.act("rollout").until(30).per_version(), lab.least_ready), (vec![0, 4], 3));
    assert_eq!(lab.act("kill node-1").until(400).count("TaintManagerEviction"), 1);
    assert_eq!(lab.act("scale app to 1").until(410).ready(), 1);
}

#[test]
fn uncordon_ends_a_blocked_drain() {
    let mut lab = Lab::idle("kubernetes: 2\napp: {replicas: 2, pdb: {minAvailable: 2}}");
    lab.act("drain node-1").until(7).act("uncordon node-1").until(60);
    assert_eq!((lab.seconds("DisruptionBudget"), lab.per_node()), (vec![0, 5], vec![1, 1]));
}
