//! The labels of orders, and what became of them.

use ha_lab_text::Lang;

use super::{clock, localized};
use crate::{Entry, Group, Metric, Monitoring, Order, Progress, Refusal, Verb};

/// Returns the label of an order's button, and what the order does.
fn verb(lang: Lang, verb: Verb) -> (&'static str, &'static str) {
    let (en, zh) = match verb {
        Verb::Restart => (
            ("Restart", "Kills the process and starts it again. Its memory is lost."),
            ("重启", "杀掉进程再启动，内存中的数据会丢失。"),
        ),
        Verb::Drain => {
            (("Drain", "The load balancers send it no new requests."), ("排空", "负载均衡器不再给它分配新请求。"))
        }
        Verb::Undrain => {
            (("Put back", "The load balancers send it requests again."), ("恢复", "负载均衡器重新给它分配请求。"))
        }
        Verb::RollBack => {
            (("Roll back", "Installs the previous version, and restarts."), ("回滚", "装回上一个版本并重启。"))
        }
        Verb::Switchover => (
            ("Switch over to", "The master hands over without losing writes. It must be reachable."),
            ("切换到", "主节点交出角色，不丢数据。要求主节点可以访问。"),
        ),
        Verb::Promote => (
            ("Promote", "Makes it master without a vote. Writes that it lacks are lost."),
            ("强制提升", "不经投票直接升为主节点，它缺少的写入会丢失。"),
        ),
        Verb::Fence => (
            ("Fence (power off)", "Cuts its power, so that another machine can safely take over. Restart turns it on."),
            ("断电隔离", "切断它的电源，让其他机器可以安全接管。重启可以重新开机。"),
        ),
        Verb::FreeDisk => (("Free disk space on", "Deletes old logs."), ("清理磁盘", "删除旧日志。")),
        Verb::MoveTraffic => {
            (("Move traffic to", "DNS answers only with this zone."), ("把流量切到", "DNS 只返回这个可用区的地址。"))
        }
        Verb::MoveTrafficBack => (
            ("Move traffic back", "DNS answers with all zones again."),
            ("把流量切回", "DNS 重新返回所有可用区的地址。"),
        ),
        Verb::AddServers => (
            ("Add 3 app servers", "Adds capacity for more requests."),
            ("增加 3 台应用服务器", "扩容，以便处理更多请求。"),
        ),
        Verb::ShedLoad => (
            ("Shed load", "App servers reject requests that have waited for 200 ms."),
            ("开启过载丢弃", "应用服务器拒绝排队超过 200 毫秒的请求。"),
        ),
        Verb::StopShedding => {
            (("Stop shedding load", "Requests wait in the queue again."), ("关闭过载丢弃", "请求重新排队等待。"))
        }
        Verb::StopRetries => {
            (("Turn off retries", "Clients send each request only once."), ("关闭重试", "客户端每个请求只发一次。"))
        }
        Verb::AllowRetries => {
            (("Restore retries", "Clients retry as they did before."), ("恢复重试", "客户端恢复原来的重试设置。"))
        }
        Verb::LimitDependency => (
            ("Limit dependency calls", "A bulkhead: each app server makes one call to the dependency at a time."),
            ("限制依赖调用", "舱壁隔离：每台应用服务器同一时间只向依赖服务发起一个调用。"),
        ),
        Verb::UnlimitDependency => {
            (("Stop limiting dependency calls", "Removes the bulkhead."), ("取消依赖调用限制", "去掉舱壁隔离。"))
        }
        Verb::Coalesce => (
            ("Coalesce cache misses", "Concurrent misses for one item share one query."),
            ("开启请求合并", "同一条数据的并发未命中只查一次数据库。"),
        ),
        Verb::StopCoalescing => {
            (("Stop coalescing", "Each miss sends its own query."), ("关闭请求合并", "每次未命中都单独查询数据库。"))
        }
        Verb::DeletePod => (
            ("Delete", "Deletes the pod. Its ReplicaSet creates another of the same version."),
            ("删除", "删除这个 Pod，ReplicaSet 会创建一个相同版本的新 Pod。"),
        ),
        Verb::UndoRollout => (
            ("Undo the rollout", "Returns the Deployment to its previous version."),
            ("回滚发布", "让 Deployment 回到上一个版本。"),
        ),
        Verb::Own => (("", ""), ("", "")),
    };
    if lang == Lang::En { en } else { zh }
}

pub fn order(lang: Lang, order: &Order) -> String {
    format!("{}{} {}", verb(lang, order.verb).0, order.own, order.on).trim_end().to_owned()
}

pub(crate) fn order_description(lang: Lang, order: &Order) -> &'static str {
    verb(lang, order.verb).1
}

/// Returns the label and the description of an order that means something else on Kubernetes.
#[rustfmt::skip]
fn on_kubernetes(lang: Lang, monitoring: &Monitoring, order: &Order) -> Option<(&'static str, &'static str)> {
    monitoring.group(Group::Pod).next()?;
    let (en, zh) = match order.verb {
        Verb::Drain => (("Drain", "Cordons the node, and evicts its pods to the other nodes."), ("排空", "禁止向该节点调度，并把它的 Pod 驱逐到其他节点。")),
        Verb::Undrain => (("Uncordon", "The node can get new pods again."), ("恢复调度", "重新允许向该节点调度 Pod。")),
        Verb::AddServers => (("Add 3 replicas", "Scales the Deployment."), ("增加 3 个副本", "为 Deployment 扩容。")),
        _ => return None,
    };
    Some(if lang == Lang::En { en } else { zh })
}

/// Returns an order's label in a drill, which may be a teacher's.
pub fn action(lang: Lang, monitoring: &Monitoring, order: &Order) -> String {
    let own = monitoring.own_button(order).map(|button| localized(lang, &button.label));
    let label = own.or(on_kubernetes(lang, monitoring, order).map(|(label, _)| label));
    label.map_or_else(|| self::order(lang, order), |label| format!("{label} {}", order.on).trim_end().to_owned())
}

/// Says what an order does in a drill. A teacher's own action has only its label.
pub fn action_description(lang: Lang, monitoring: &Monitoring, order: &Order) -> &'static str {
    on_kubernetes(lang, monitoring, order).map_or(order_description(lang, order), |(_, description)| description)
}

/// Says how far an order has come.
pub fn progress(lang: Lang, entry: &Entry, monitoring: &Monitoring) -> String {
    let (now_s, done) = (monitoring.now_s(), clock(entry.done_s, 0));
    let left_s = entry.done_s.saturating_sub(now_s);
    let has_taken_over = || {
        let target = monitoring.machine(&entry.order.on);
        (entry.done_s..=now_s).any(|at_s| target.is_some_and(|it| it.series.at(Metric::Master, at_s) == Some(1)))
    };
    match (entry.progress, entry.order.verb) {
        (Progress::Pending, _) if entry.is_queued(now_s) => {
            say!(lang, "queued, done in {left_s} s", "排队中，还需 {left_s} 秒")
        }
        (Progress::Pending, _) => say!(lang, "done in {left_s} s", "还需 {left_s} 秒"),
        (Progress::NoChange, Verb::Fence) => say!(lang, "it was already off", "它已经处于关机状态"),
        (Progress::NoChange, _) => say!(lang, "nothing to change", "没有需要改动的地方"),
        (Progress::Failed, _) => {
            let why = refusal(lang, entry.refusal.unwrap_or(Refusal::NoAnswer));
            say!(lang, "failed: {why}", "失败：{why}")
        }
        (Progress::Done, Verb::Switchover) if !has_taken_over() => {
            say!(lang, "waiting for the master", "正在等待主节点移交")
        }
        (Progress::Done, _) => say!(lang, "done at {done}", "已于 {done} 完成"),
    }
}

#[rustfmt::skip]
fn refusal(lang: Lang, refusal: Refusal) -> &'static str {
    match refusal {
        Refusal::NoAnswer => words!(lang, "the machine didn't answer", "机器没有响应"),
        Refusal::NotRunning => words!(lang, "the process wasn't running", "进程没有运行"),
        Refusal::NoMaster => words!(lang, "no master could be reached", "联系不上主节点"),
        Refusal::AlreadyMaster => words!(lang, "the node was already master", "该节点已经是主节点"),
        Refusal::MasterDisk => words!(lang, "the master couldn't get its last writes onto its disk, and aborted", "主节点最后的写入无法落盘，切换中止"),
        Refusal::Aborted => words!(lang, "the handover wasn't completed in time", "没能及时完成移交"),
        Refusal::TooManyServers => words!(lang, "the system can't be scaled or configured that way", "系统不支持这样扩容或配置"),
        Refusal::NoSuchPod => words!(lang, "the pod no longer existed", "该 Pod 已不存在"),
        Refusal::Unsupported => words!(lang, "this system refused the order", "系统拒绝了这个操作"),
    }
}
