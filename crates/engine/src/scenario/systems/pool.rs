//! A load-balanced pool: stateless workers behind a balancer.

use ha_lab_systems::ha::config::SystemKind;
use ha_lab_systems::ha::pool::Strategy;
use ha_lab_systems::ha::shape::Shape;
use ha_lab_systems::ha::{self, Layout, limits};

use super::super::options::Router;
use super::super::problem::{Actual, Rule};
use super::super::rules::Checker;
use super::{Beside, Clients, Jvm, Pool, Redundancy, SingleNode, System, Theory, Told};

impl System for Pool {
    fn shape(&self) -> Shape {
        ha::pool::SHAPE
    }

    fn layout(&self, beside: Beside) -> Layout {
        let balancers = usize::from(self.balancer.balancers).clamp(1, limits::BALANCERS);
        beside.nodes(self.nodes.into()).with_balancers(balancers)
    }

    fn told(&self, _: &Layout, _: Jvm) -> Told {
        // The metrics recorder needs a node configuration even for stateless nodes. This one never waits for
        // replication.
        let stateless = SingleNode { write_us: 0, read_us: 0, recovery_us: 0, ..SingleNode::default() };
        Told {
            system: SystemKind::Pool(self.clone()),
            nodes: stateless.node(),
            cold_start: false,
            reads_anywhere: false,
        }
    }

    fn check(&self, rules: &mut Checker<'_>) {
        let at = |field: &str| format!("system.pool.balancer.{field}");
        if rules.scenario.router != Router::default() {
            rules.refuse(Rule::PoolHasItsBalancer, Actual::Router, &["router", "system"]);
        }
        if rules.scenario.clients.reads_anywhere {
            rules.refuse(Rule::AnyWorkerAnswers, Actual::literal("true"), &["clients.reads_anywhere", "system"]);
        }
        let (weights, count) = (self.balancer.weights.len(), usize::from(self.nodes));
        if weights > 0 && self.balancer.strategy != Strategy::Weighted {
            rules.refuse(Rule::WeightsNeedWeighted, Actual::literal("weights"), &[&at("weights"), &at("strategy")]);
        } else if weights > count {
            let rule = Rule::OneWeightEach { count };
            rules.refuse(rule, Actual::literal(weights), &[&at("weights"), "system.pool.nodes"]);
        }
    }

    fn redundancy(&self, clients: &Clients) -> Redundancy {
        // The arrival rate, and the service rate of one worker.
        let come = clients.mean_gap_us.map_or(0.0, |gap| f64::from(clients.sites) / gap.max(1) as f64);
        let each = f64::from(self.worker.servers) / self.worker.service_us.max(1) as f64;
        let needed = libm::ceil(come / each).clamp(1.0, f64::from(self.nodes.max(1))) as u8;
        Redundancy { nodes: self.nodes, needed }
    }

    fn theory(&self) -> Theory<'_> {
        Theory::KOfN(self)
    }
}

#[cfg(test)]
mod tests {
    use crate::scenario::parse;

    fn said(text: &str) -> String {
        parse(text).expect_err("it is wrong").to_string()
    }

    fn doing(action: &str) -> String {
        said(&format!(
            r#"{{"version": 1, "system": {{"pool": {{}}}}, "faults": {{"scheduled": [{{"at_us": 1, "do": {action}}}]}}}}"#
        ))
    }

    #[test]
    fn everything_about_a_pool_can_be_written() {
        let scenario =
            parse(include_str!("../../../../../tests/data/pool.json")).unwrap_or_else(|problems| panic!("{problems}"));
        assert_eq!(scenario.config(1).layout.balancers.len(), 2);
    }

    #[test]
    fn what_is_not_a_pools_is_refused_with_the_remedy() {
        for action in [r#""poison_write""#, r#"{"switchover": {}}"#, r#"{"promote": {"on": {"node": 0}}}"#] {
            assert!(doing(action).contains("a pool has no data and no master"), "{}", doing(action));
        }
        for role in ["master", "standby", "old_master"] {
            let said = doing(&format!(r#"{{"machine_crash": {{"on": "{role}"}}}}"#));
            assert!(said.contains(r#"a place such as {"node": 0}"#), "{said}");
        }
        let router = said(r#"{"version": 1, "system": {"pool": {}}, "router": "vip"}"#);
        assert!(router.contains("clients of a pool go to system.pool.balancer"), "{router}");
        let anywhere = said(r#"{"version": 1, "system": {"pool": {}}, "clients": {"reads_anywhere": true}}"#);
        assert!(anywhere.contains("any worker of a pool answers"), "{anywhere}");
    }

    #[test]
    fn what_is_a_pools_is_refused_elsewhere() {
        let drain =
            said(r#"{"version": 1, "faults": {"scheduled": [{"at_us": 1, "do": {"drain": {"on": {"node": 0}}}}]}}"#);
        assert!(drain.contains("choose pool in system"), "{drain}");
        let balancer = said(
            r#"{"version": 1, "faults": {"scheduled": [{"at_us": 1, "do": {"freeze": {"on": {"balancer": 0}}}}]}}"#,
        );
        assert!(balancer.contains("this system has none of that kind"), "{balancer}");
    }

    #[test]
    fn options_of_a_balancer_go_together() {
        let pool = |balancer: &str| {
            said(&format!(r#"{{"version": 1, "system": {{"pool": {{"nodes": 2, "balancer": {balancer}}}}}}}"#))
        };
        let weights = pool(r#"{"weights": [1, 2]}"#);
        assert!(weights.contains(r#""weighted" as system.pool.balancer.strategy"#), "{weights}");
        let many = pool(r#"{"strategy": "weighted", "weights": [1, 2, 3]}"#);
        assert!(many.contains("at most 2 numbers, one for each worker"), "{many}");
        assert!(doing(r#"{"drain": {"on": {"balancer": 0}}}"#).contains("a data node"), "a balancer cannot be drained");
    }
}
