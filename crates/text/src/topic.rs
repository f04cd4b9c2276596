//! The headings that group the built-in scenarios.

use ha_lab_engine::scenario::Topic;

use super::Lang;

/// Returns a topic's heading.
pub fn topic(lang: Lang, topic: Topic) -> &'static str {
    match topic {
        Topic::Failover => words!(lang, "One node fails", "一个节点失效"),
        Topic::Data => words!(lang, "What becomes of the data", "数据去了哪里"),
        Topic::SplitBrain => words!(lang, "Two masters, and how to prevent them", "双主与脑裂，以及如何防止"),
        Topic::Detection => words!(lang, "What is noticed, and what is not", "哪些故障能发现，哪些不能"),
        Topic::Routing => words!(lang, "The way to the master", "客户端如何找到主节点"),
        Topic::Consensus => words!(lang, "Servers that agree: Raft and Zab", "共识协议：Raft 与 Zab"),
        Topic::Workers => words!(lang, "A cluster manager and its workers", "集群管理器与工作节点"),
        Topic::Pool => words!(lang, "A pool behind a balancer", "负载均衡器后面的节点池"),
        Topic::Published => words!(lang, "Published measurements, repeated", "重现论文中的测量"),
    }
}
