//! Explains the machines, metrics and log terms of a drill to players who haven't taken the course.

use ha_lab_text::Lang;

use crate::{Group, Metric};

/// Returns what such a machine does.
pub fn group(lang: Lang, group: Group) -> &'static str {
    match group {
        Group::Clients => words!(lang, "The users' browsers and apps.", "用户的浏览器和 App。"),
        Group::Ingress => words!(lang, "Directs clients to a load balancer.", "把客户端引向某台负载均衡器。"),
        Group::Balancer => words!(
            lang,
            "A load balancer: spreads requests over the app servers, its backends.",
            "负载均衡器：把请求分配给后端的应用服务器。"
        ),
        Group::App => words!(lang, "An app server: handles requests.", "应用服务器：处理请求。"),
        Group::Cache => {
            words!(lang, "Answers reads from memory, to relieve the database.", "用内存响应读请求，减轻数据库的压力。")
        }
        Group::Dependency => {
            words!(lang, "A dependency: another service that the app servers call.", "依赖服务：应用服务器会调用它。")
        }
        Group::Database => words!(
            lang,
            "A database node. The master serves queries; standbys copy its data.",
            "数据库节点：主节点处理查询，备节点复制它的数据。"
        ),
        Group::Witness => words!(
            lang,
            "Votes when the database elects a master, but stores no data.",
            "在数据库选主时投票，但不存储数据。"
        ),
        Group::Proxy => words!(lang, "Forwards queries to the database's master.", "把查询转发给数据库的主节点。"),
        Group::Manager => words!(lang, "Helps to choose the database's master.", "参与决定数据库的主节点。"),
        Group::Pod => words!(lang, "A pod: one replica of the app.", "Pod：应用的一个副本。"),
        Group::Node => {
            words!(lang, "A Kubernetes node: a machine that runs pods.", "Kubernetes 节点：运行 Pod 的机器。")
        }
        Group::ControlPlane => words!(lang, "Watches the nodes, and places the pods.", "监视各节点，并调度 Pod。"),
        Group::Other => "",
    }
}

/// Names several machines of a group.
pub(super) fn machines(lang: Lang, group: Group, count: usize) -> String {
    match group {
        Group::App => say!(lang, "at least {count} app servers", "至少 {count} 台应用服务器"),
        Group::Database => say!(lang, "at least {count} database nodes", "至少 {count} 个数据库节点"),
        Group::Pod => say!(lang, "at least {count} pods", "至少 {count} 个 Pod "),
        _ => say!(lang, "at least {count} machines of one tier", "同一层的至少 {count} 台机器"),
    }
}

/// Names any one machine of a group.
pub(super) fn kind_of_machine(lang: Lang, group: Group) -> &'static str {
    match group {
        Group::Clients => words!(lang, "the clients", "客户端"),
        Group::Balancer => words!(lang, "a load balancer", "一台负载均衡器"),
        Group::App => words!(lang, "an app server", "一台应用服务器"),
        Group::Cache => words!(lang, "the cache", "缓存"),
        Group::Dependency => words!(lang, "the dependency", "依赖服务"),
        Group::Database => words!(lang, "a database node", "一个数据库节点"),
        Group::Pod => words!(lang, "a pod", "一个 Pod "),
        Group::Node => words!(lang, "a Kubernetes node", "一个 Kubernetes 节点"),
        _ => words!(lang, "a machine", "一台机器"),
    }
}

/// Returns what a machine's metric measures, unless its name says it all.
pub fn metric(lang: Lang, metric: Metric) -> Option<&'static str> {
    Some(match metric {
        Metric::Retries => words!(lang, "Requests that are sent again after a failure.", "失败后再次发送的请求。"),
        Metric::Errors => words!(lang, "The share of requests that end in an error.", "以错误结束的请求所占的比例。"),
        Metric::Latency => words!(lang, "How long its callers wait, on average.", "调用方的平均等待时间。"),
        Metric::Busy => words!(
            lang,
            "Each request holds a worker, even while it waits for a call.",
            "每个请求占用一个线程，等待调用返回时也不释放。"
        ),
        Metric::Queue => words!(lang, "Requests that are waiting to be handled.", "等待处理的请求数。"),
        Metric::FailedCalls => words!(
            lang,
            "Its own calls to other machines. The log says which.",
            "它调用其他机器时失败的比例，详情见日志。"
        ),
        Metric::HitRatio => words!(
            lang,
            "The share of reads found in the cache. Misses go to the database.",
            "在缓存中找到数据的比例，未命中的请求要查数据库。"
        ),
        Metric::Unsynced => words!(lang, "Writes that aren't safely on disk yet.", "尚未写入磁盘的写操作数。"),
        Metric::Lag => {
            words!(lang, "The master's writes that this node doesn't have yet.", "主节点已有、本节点还没有的写入数。")
        }
        _ => return None,
    })
}

/// Returns the definitions of the terms that occur in a text.
pub fn terms_in(lang: Lang, text: &str) -> impl Iterator<Item = &'static str> {
    let terms = [
        (
            words!(lang, "epoch", "任期"),
            words!(
                lang,
                "An epoch is a master's term of office. A newer master has a higher number.",
                "任期（epoch）是每一任主节点的编号，越新的主节点编号越大。"
            ),
        ),
        (
            words!(lang, "virtual IP", "虚拟 IP"),
            words!(
                lang,
                "Clients connect to the virtual IP, which one load balancer holds at a time.",
                "客户端连接的是虚拟 IP，它同一时间由一台负载均衡器持有。"
            ),
        ),
    ];
    terms.into_iter().filter(move |(term, _)| text.contains(term)).map(|(_, definition)| definition)
}
