//! A container's probes, restarts and termination.

use super::lab::Lab;

fn one_pod(settings: &str) -> Lab {
    Lab::idle(&format!("kubernetes: 1\napp: {{replicas: 1, {settings}}}"))
}

#[test]
fn a_new_pod_is_ready_when_its_probes_pass() {
    for (probes, second) in [
        ("livenessProbe: on", 0),
        ("readinessProbe: on", 10),
        ("readinessProbe: {periodSeconds: 2}", 8),
        ("readinessProbe: {periodSeconds: 2, successThreshold: 3}", 12),
        ("readinessProbe: {initialDelaySeconds: 15}", 20),
        ("startupProbe: {periodSeconds: 4}, readinessProbe: on", 8),
        // The readiness probe's period counts from when the startup probe passes.
        ("startupProbe: {periodSeconds: 4}, readinessProbe: {successThreshold: 2}", 18),
    ] {
        let mut lab = one_pod(&format!("startup: 7s, {probes}"));
        assert_eq!(lab.act("scale app to 2").until(30).seconds("PodReady"), [second], "{probes}");
    }
}

#[test]
fn liveness_kills_a_slow_starter_unless_a_startup_probe_waits_for_it() {
    for (startup_probe, first_kill) in
        [("off", Some(30)), ("{failureThreshold: 4}", Some(40)), ("{failureThreshold: 5}", None)]
    {
        let mut lab = one_pod(&format!("startup: 45s, livenessProbe: on, startupProbe: {startup_probe}"));
        assert_eq!(lab.act("scale app to 2").until(100).seconds("Killing").first().copied(), first_kill);
    }
}

#[test]
fn a_frozen_app_is_restarted_only_by_a_liveness_probe_that_needs_an_answer() {
    for (probe, ready) in [("readinessProbe: on", 0), ("livenessProbe: {dependsOn: port}", 1)] {
        let mut lab = one_pod(probe);
        assert_eq!((lab.act("freeze app-1").until(100).ready(), lab.count("Killing")), (ready, 0));
    }
    let mut lab = one_pod("livenessProbe: on");
    let killing = lab.act("freeze app-1").until(100).seconds("Killing")[0];
    assert!((21..=31).contains(&killing));
    // It can't react to SIGTERM, so the whole grace period passes.
    assert_eq!(lab.seconds("Started"), [killing + 30]);
}

#[test]
fn a_probe_that_outlasts_its_period_is_repeated_at_once() {
    for (period, timeout) in [(1, 1), (2, 5)] {
        let probe = format!("periodSeconds: {period}, timeoutSeconds: {timeout}, failureThreshold: 5");
        let mut lab = one_pod(&format!("readinessProbe: {{{probe}}}"));
        let unhealthy = lab.act("freeze app-1").until(60).seconds("Unhealthy")[0];
        assert!((5 * timeout..5 * timeout + period).contains(&unhealthy), "{probe}: {unhealthy}");
    }
}

#[test]
fn the_back_off_doubles_up_to_five_minutes_and_resets_after_ten() {
    let mut lab = one_pod("startup: 1s");
    let starts = lab.act("crash_loop app-1").until(1_000).seconds("Started");
    assert_eq!(starts[0], 0);
    assert_eq!(
        starts.windows(2).map(|pair| pair[1] - pair[0] - 1).collect::<Vec<_>>(),
        [10, 20, 40, 80, 160, 300, 300]
    );

    let mut lab = one_pod("startup: 1s");
    for second in [0, 590, 1_210] {
        lab.until(second).act("process_crash app-1");
    }
    assert_eq!(lab.until(1_300).seconds("Started"), [0, 600, 1_210]);
}

#[test]
fn an_exit_at_the_end_of_the_grace_period_counts_once() {
    let mut lab = one_pod("startup: 2m, livenessProbe: on, shutdownDelay: 30s");
    lab.act("scale app to 2").until(80);
    assert_eq!((lab.seconds("Started"), lab.count("BackOff")), (vec![0, 60], 0));
}

#[test]
fn pre_stop_uses_up_the_grace_period() {
    for (settings, second) in [
        ("preStop: 0s", 0),
        ("preStop: 5s, shutdownDelay: 3s", 8),
        ("preStop: 5s, shutdownDelay: 1m", 30),
        ("preStop: 1m, terminationGracePeriodSeconds: 10", 10),
        // SIGKILL comes at least 2 s after SIGTERM.
        ("preStop: 1m, shutdownDelay: 1m", 32),
    ] {
        assert_eq!(one_pod(settings).act("delete pod app-1").until(70).seconds("Removed"), [second], "{settings}");
    }
}
