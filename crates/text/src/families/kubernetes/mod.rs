//! The texts about Kubernetes. Its own terms, such as `NotReady` and `preStop`, are the same in both languages.

mod caption;
mod labels;
mod log;
mod stage;

use ha_lab_engine::scenario::KubernetesRule;
use ha_lab_systems::ha::kubernetes::{ProbeKind, Unschedulable};
use ha_lab_systems::ha::limits::APPS;

pub(crate) use self::caption::caption;
pub(crate) use self::labels::KubernetesOptions;
pub(crate) use self::log::{command, command_mark, timer};
pub use self::log::{mark, note};
pub use self::stage::*;
use crate::Lang;

pub(crate) fn probe(lang: Lang, kind: ProbeKind) -> &'static str {
    match kind {
        ProbeKind::Startup => words!(lang, "startup probe", "启动探针"),
        ProbeKind::Readiness => words!(lang, "readiness probe", "就绪探针"),
        ProbeKind::Liveness => words!(lang, "liveness probe", "存活探针"),
    }
}

#[rustfmt::skip]
pub(crate) fn unschedulable(lang: Lang, why: Unschedulable) -> &'static str {
    match why {
        Unschedulable::NoNode => words!(lang, "every node is NotReady or cordoned", "所有节点都是 NotReady 或已禁止调度"),
        Unschedulable::NoRoom => words!(lang, "the available nodes are full", "可用的节点都已满"),
        Unschedulable::Spread => words!(lang, "the spread constraint rules out the available nodes", "拓扑分布约束排除了所有可用节点"),
        Unschedulable::AntiAffinity => words!(lang, "anti-affinity rules out the available nodes", "反亲和性排除了所有可用节点"),
    }
}

/// Returns what a rule expects, to follow "expected" or "needs".
#[rustfmt::skip]
pub(crate) fn rule(lang: Lang, rule: KubernetesRule) -> String {
    match rule {
        _ if lang == Lang::En => rule.to_string(),
        KubernetesRule::NeedsDatabase => "带数据库的服务：请添加数据库，例如 database: 2".into(),
        KubernetesRule::MostPods => format!("最多 {APPS} 个 Pod（副本数加 maxSurge）"),
        KubernetesRule::RolloutCanStart => "maxSurge 或 maxUnavailable 大于 0，否则滚动更新无法开始".into(),
        KubernetesRule::OneBudgetLimit => "minAvailable 和 maxUnavailable 中的一个".into(),
        KubernetesRule::OneSuccess => "1：Kubernetes 对启动探针和存活探针有此要求".into(),
        KubernetesRule::Node => "一个 Kubernetes 节点，例如 node-1".into(),
        KubernetesRule::Pod => "一个 Pod，例如 app-1".into(),
        KubernetesRule::Physical => "其他机器，例如 node-1：Pod 的可用区和网络跟随所在节点，Service 运行在每个节点上".into(),
        KubernetesRule::NeedsKubernetes => "运行在 Kubernetes 上的服务：请添加 kubernetes: {nodes: 3}".into(),
    }
}

/// Says that the formulas don't cover Kubernetes, and what does.
#[rustfmt::skip]
pub fn no_formula(lang: Lang) -> &'static str {
    words!(lang, "There is no formula for a service on Kubernetes. Simulate it instead: run it, or look for its weak spots.", "运行在 Kubernetes 上的服务没有对应的公式。请改用模拟：直接运行，或查找薄弱点。")
}
