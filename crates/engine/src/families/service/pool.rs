//! A load-balanced pool: stateless workers behind a balancer.

use ha_lab_systems::ha::config::SystemKind;
use ha_lab_systems::ha::shape::Shape;
use ha_lab_systems::ha::{self, Layout, limits};

use crate::scenario::rules::Checker;
use crate::scenario::systems::{NodeOption, ProcessConfig, Surroundings, System};
use crate::scenario::{Actual, Clients, Jvm, Pool, Redundancy, Router, Rule, SingleNode, Target, Theory};

impl System for Pool {
    fn shape(&self) -> Shape {
        ha::pool::SHAPE
    }

    fn layout(&self, surroundings: Surroundings) -> Layout {
        let balancers = usize::from(self.balancer.balancers).clamp(1, limits::LOAD_BALANCERS);
        surroundings.nodes(self.nodes.into()).with_balancers(balancers)
    }

    fn process_config(&self, _: &Layout, _: Jvm) -> ProcessConfig {
        // The metrics recorder needs a node configuration even for stateless nodes. This one never waits for
        // replication.
        let stateless = SingleNode { write_us: 0, read_us: 0, recovery_us: 0, ..SingleNode::default() };
        ProcessConfig {
            system: SystemKind::Pool(self.clone()),
            nodes: stateless.node(),
            cold_start: false,
            reads_anywhere: false,
        }
    }

    fn check(&self, rules: &mut Checker<'_>) {
        if rules.scenario.router != Router::default() {
            rules.refuse(Rule::PoolHasItsBalancer, Actual::Router, &["router", "system"]);
        }
        if rules.scenario.clients.reads_anywhere {
            rules.refuse(Rule::AnyWorkerAnswers, Actual::literal("true"), &["clients.reads_anywhere", "system"]);
        }
        rules.balancer(&self.balancer, "system.pool.balancer", self.nodes, "system.pool.nodes");
    }

    fn redundancy(&self, clients: &Clients) -> Redundancy {
        // The arrival rate, and the service rate of one worker.
        let arrival_rate = clients.mean_gap_us.map_or(0.0, |gap| f64::from(clients.client_groups) / gap.max(1) as f64);
        let service_rate = f64::from(self.worker.servers) / self.worker_with_dependency().service_us.max(1) as f64;
        let limit = self.worker.rate_limit.map_or(f64::INFINITY, |limit| limit.in_a_minute() as f64 / 60e6);
        let needed = libm::ceil(arrival_rate / service_rate.min(limit)).clamp(1.0, f64::from(self.nodes.max(1))) as u8;
        Redundancy { nodes: self.nodes, needed }
    }

    fn node_option(&self) -> Option<NodeOption> {
        Some(NodeOption { path: "system.pool.nodes", count: self.nodes, others: 0 })
    }

    fn count_mut(&mut self, kind: Target) -> Option<(&mut u8, usize)> {
        match kind {
            Target::Node(_) => Some((&mut self.nodes, limits::POOL)),
            Target::Balancer(_) => Some((&mut self.balancer.balancers, limits::LOAD_BALANCERS)),
            _ => None,
        }
    }

    fn theory(&self) -> Theory<'_> {
        Theory::KOfN(self)
    }
}

#[cfg(test)]
mod tests {
    use crate::scenario::parse;

    fn error_of(text: &str) -> String {
        parse(text).expect_err("invalid").to_string()
    }

    fn error_of_action(action: &str) -> String {
        error_of(&format!(
            r#"{{"version": 1, "system": {{"pool": {{}}}}, "faults": {{"scheduled": [{{"at_us": 1, "do": {action}}}]}}}}"#
        ))
    }

    #[test]
    fn every_pool_option_parses() {
        let scenario =
            parse(include_str!("../../../../../tests/data/pool.json")).unwrap_or_else(|problems| panic!("{problems}"));
        assert_eq!(scenario.config(1).layout.balancers.len(), 2);
    }

    #[test]
    fn a_pool_rejects_actions_and_options_for_data_systems() {
        for action in [r#""poison_write""#, r#"{"switchover": {}}"#, r#"{"promote": {"on": {"node": 0}}}"#] {
            assert!(
                error_of_action(action).contains("a pool has no data and no master"),
                "{}",
                error_of_action(action)
            );
        }
        for role in ["master", "standby", "old_master"] {
            let message = error_of_action(&format!(r#"{{"machine_crash": {{"on": "{role}"}}}}"#));
            assert!(message.contains(r#"a place such as {"node": 0}"#), "{message}");
        }
        let router = error_of(r#"{"version": 1, "system": {"pool": {}}, "router": "vip"}"#);
        assert!(router.contains("clients of a pool go to system.pool.balancer"), "{router}");
        let anywhere = error_of(r#"{"version": 1, "system": {"pool": {}}, "clients": {"reads_anywhere": true}}"#);
        assert!(anywhere.contains("any worker of a pool answers"), "{anywhere}");
    }

    #[test]
    fn other_systems_reject_pool_actions() {
        let drain = error_of(
            r#"{"version": 1, "faults": {"scheduled": [{"at_us": 1, "do": {"drain": {"on": {"node": 0}}}}]}}"#,
        );
        assert!(drain.contains("choose pool in system"), "{drain}");
        let balancer = error_of(
            r#"{"version": 1, "faults": {"scheduled": [{"at_us": 1, "do": {"freeze": {"on": {"balancer": 0}}}}]}}"#,
        );
        assert!(balancer.contains("this system has none of that kind"), "{balancer}");
    }

    #[test]
    fn conflicting_balancer_options_are_rejected() {
        let pool = |balancer: &str| {
            error_of(&format!(r#"{{"version": 1, "system": {{"pool": {{"nodes": 2, "balancer": {balancer}}}}}}}"#))
        };
        let weights = pool(r#"{"weights": [1, 2]}"#);
        assert!(weights.contains(r#""weighted" as the balancer's strategy"#), "{weights}");
        let many = pool(r#"{"strategy": "weighted", "weights": [1, 2, 3]}"#);
        assert!(many.contains("at most 2 numbers, one for each worker"), "{many}");
        assert!(
            error_of_action(r#"{"drain": {"on": {"balancer": 0}}}"#).contains("a data node"),
            "a balancer cannot be drained"
        );
    }
}
