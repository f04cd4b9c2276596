//! Log messages and card texts for a pool's balancers and workers.

use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::pool::inspect::{BackendStatus, Load, Pressure};

use crate::stage::card::countdown;
use crate::{Lang, Names, length, ppm};

/// Returns the log message for a note of `actor`, or an empty string if pools don't produce that note.
pub fn note(lang: Lang, actor: &str, note: &Note, names: &Names) -> String {
    match *note {
        Note::Ejected { node, failures, for_us } => {
            let (node, time) = (names.name(lang, node), length(lang, for_us.next_multiple_of(10_000)));
            say!(
                lang,
                "{actor} ejects {node} for {time} after {failures} consecutive failed requests.",
                "{actor} 摘除 {node} {time}：连续 {failures} 个请求失败。"
            )
        }
        Note::Reinstated { node } => {
            let node = names.name(lang, node);
            say!(
                lang,
                "{actor} returns {node} to rotation: its ejection has expired.",
                "{actor} 恢复向 {node} 转发请求：摘除时间已到。"
            )
        }
        Note::Draining { node } => {
            let node = names.name(lang, node);
            say!(
                lang,
                "{actor} drains {node}: it gets no new requests, and finishes the active ones.",
                "{actor} 开始排空 {node}：不再发送新请求，已在处理的请求继续完成。"
            )
        }
        Note::Drained { node } => {
            let node = names.name(lang, node);
            say!(
                lang,
                "{actor} has no active requests on {node}, which can now be stopped safely.",
                "{actor} 已排空 {node}，现在可以安全地停止它。"
            )
        }
        Note::Ready { node } => {
            let node = names.name(lang, node);
            say!(lang, "{actor} sends requests to {node} again.", "{actor} 重新把请求发给 {node}。")
        }
        Note::ShuttingDown => say!(
            lang,
            "{actor} shuts down gracefully: it refuses new requests and finishes those in progress.",
            "{actor} 开始优雅停机：拒绝新请求，处理完进行中的请求后退出。"
        ),
        Note::NobodyIn => say!(
            lang,
            "{actor} has no available nodes, and rejects requests immediately.",
            "{actor} 没有可用的节点：立即拒绝请求。"
        ),
        Note::Panics { on: true } => say!(
            lang,
            "{actor} enters panic mode: too few nodes are healthy, so it sends requests to all of them.",
            "{actor} 进入恐慌模式：健康的节点太少，于是把请求分给所有节点。"
        ),
        Note::Panics { on: false } => say!(
            lang,
            "{actor} leaves panic mode, and sends requests only to healthy nodes again.",
            "{actor} 退出恐慌模式：恢复只向健康节点转发请求。"
        ),
        Note::RetriesStopped { on: true } => {
            say!(lang, "{actor} stops retrying: the retry budget is exhausted.", "{actor} 停止重试：重试预算已用完。")
        }
        Note::RetriesStopped { on: false } => say!(
            lang,
            "{actor} resumes retrying: the retry budget is at least half full.",
            "{actor} 恢复重试：重试预算已恢复到一半以上。"
        ),
        Note::QueueFull { waiting: 0 } => say!(
            lang,
            "{actor} is overloaded: all its threads are busy and it has no queue, so it rejects new requests.",
            "{actor} 过载：工作线程全忙且没有队列，新请求被立即拒绝。"
        ),
        Note::QueueFull { waiting } => say!(
            lang,
            "{actor} is overloaded: its queue is full ({waiting} requests), so it rejects new requests.",
            "{actor} 过载：队列已满（{waiting} 个请求），新请求被立即拒绝。"
        ),
        Note::QueueEased { waiting } => say!(
            lang,
            "{actor} is no longer overloaded: {waiting} requests are queued.",
            "{actor} 不再过载：还有 {waiting} 个请求在排队。"
        ),
        // Other modules handle the remaining notes.
        _ => String::new(),
    }
}

/// Describes a worker's status at the balancer, in one line.
pub fn standing(lang: Lang, status: BackendStatus) -> String {
    match status {
        BackendStatus::In => words!(lang, "receiving requests", "正常接收请求").into(),
        BackendStatus::Warming(permille) => {
            let share = ppm(lang, permille / 10 * 10_000);
            say!(lang, "slow start: {share} of normal traffic", "慢启动：正常流量的 {share}")
        }
        BackendStatus::Out => words!(lang, "out of rotation: health checks fail", "已摘除：健康检查失败").into(),
        BackendStatus::Regardless => {
            words!(lang, "unhealthy, but gets requests in panic mode", "健康检查失败，但恐慌模式下仍接收请求").into()
        }
        BackendStatus::Ejected(left_us) => {
            let left = countdown(lang, left_us);
            say!(lang, "ejected after failed requests: {left} left", "因请求失败被摘除，还剩 {left}")
        }
        BackendStatus::Draining(0) => words!(lang, "drained: safe to stop", "已排空：可以停止").into(),
        BackendStatus::Draining(active) => {
            say!(lang, "draining: {active} still active", "排空中：还有 {active} 个请求")
        }
        BackendStatus::Unknown => words!(lang, "no load balancer is running", "没有运行中的负载均衡器").into(),
    }
}

/// Like [`standing`], but short enough for a small card.
pub fn standing_briefly(lang: Lang, status: BackendStatus) -> String {
    match status {
        BackendStatus::In => words!(lang, "in rotation", "使用中").into(),
        BackendStatus::Warming(permille) => {
            let share = ppm(lang, permille / 10 * 10_000);
            say!(lang, "slow start {share}", "慢启动 {share}")
        }
        BackendStatus::Out => words!(lang, "checks fail", "检查失败").into(),
        BackendStatus::Regardless => words!(lang, "in panic mode", "恐慌模式").into(),
        BackendStatus::Ejected(left_us) => {
            let left = countdown(lang, left_us);
            say!(lang, "out for {left}", "摘除剩余 {left}")
        }
        BackendStatus::Draining(0) => words!(lang, "drained", "已排空").into(),
        BackendStatus::Draining(active) => say!(lang, "{active} active", "处理中 {active} 个"),
        BackendStatus::Unknown => words!(lang, "no balancer", "没有均衡器").into(),
    }
}

/// Formats a pool's utilization, now and with one worker fewer: "68% busy, 90% if one fails".
pub fn load(lang: Lang, load: Load) -> String {
    // Round up to a whole percent, because the load is measured over only a few seconds.
    let percent = |permille: u32| ppm(lang, permille.div_ceil(10) * 10_000);
    let now = percent(load.permille);
    match load.one_less_permille {
        Some(one_less) => {
            let one_less = percent(one_less);
            say!(lang, "{now} busy, {one_less} if one fails", "利用率 {now}，少一台 {one_less}")
        }
        None if load.workers == 0 => words!(lang, "no available nodes", "没有可用的节点").into(),
        None => say!(lang, "{now} busy, no other node", "利用率 {now}，没有其他节点"),
    }
}

/// Returns a sentence that says how much headroom the pool has.
pub fn pressure(lang: Lang, load: Load) -> &'static str {
    match load.pressure() {
        Pressure::Calm => words!(lang, "The pool can tolerate the loss of one node.", "可以容忍一个节点故障。"),
        Pressure::Tight => words!(
            lang,
            "There is little or no headroom: losing one node may overload the rest.",
            "余量不足：再坏一个节点，其余节点就可能过载。"
        ),
        Pressure::Over => words!(
            lang,
            "The load exceeds the capacity: queues fill up, and requests are rejected.",
            "负载超过处理能力：队列排满，请求被拒绝。"
        ),
    }
}

/// Formats the number of a worker's busy servers: "2 of 2 busy".
pub fn busy(lang: Lang, busy: u8, servers: u8) -> String {
    say!(lang, "{busy} of {servers} busy", "忙 {busy}/{servers}")
}

/// Formats the length of a worker's queue: "7 of 10 wait".
pub fn waiting(lang: Lang, queued: u16, queue: u16) -> String {
    say!(lang, "{queued} of {queue} queued", "排队 {queued}/{queue}")
}
