//! Log messages and card texts for a pool's balancers and workers.

use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::pool::inspect::{BackendStatus, Load, Pressure};

use super::card::countdown;
use super::{Lang, Names, length, ppm};

/// Returns the log message for a note of `actor`, or an empty string if pools don't produce that note.
pub fn note(lang: Lang, actor: &str, note: &Note, names: &Names) -> String {
    match *note {
        Note::Ejected { node, failures, for_us } => {
            let (node, time) = (names.name(lang, node), length(lang, for_us));
            say!(
                lang,
                "{actor} ejects {node} for {time}: {failures} requests in a row failed there.",
                "{actor} 摘除 {node}，为期 {time}：它连续失败了 {failures} 个请求。"
            )
        }
        Note::Reinstated { node } => {
            let node = names.name(lang, node);
            say!(
                lang,
                "{actor} gives {node} another chance: its ejection is over.",
                "{actor} 让 {node} 重新接受请求：摘除期已满。"
            )
        }
        Note::Draining { node } => {
            let node = names.name(lang, node);
            say!(
                lang,
                "{actor} drains {node}: no new requests; what is under way may end.",
                "{actor} 开始排空 {node}：不再发送新请求，已在处理的请求继续完成。"
            )
        }
        Note::Drained { node } => {
            let node = names.name(lang, node);
            say!(
                lang,
                "{actor} has nothing under way at {node} any more: it can be stopped without a failed request.",
                "{actor} 在 {node} 上已没有进行中的请求：现在停止它不会让任何请求失败。"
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
            "{actor} has no node to send requests to: it refuses them at once.",
            "{actor} 没有可用的节点：立即拒绝请求。"
        ),
        Note::Panics { on: true } => say!(
            lang,
            "{actor} panics: so few nodes are healthy that it sends requests to all of them.",
            "{actor} 进入恐慌模式：健康的节点太少，于是把请求分给所有节点。"
        ),
        Note::Panics { on: false } => say!(
            lang,
            "{actor} calms down: enough nodes are healthy, and only they get requests.",
            "{actor} 退出恐慌模式：健康的节点够了，只把请求分给它们。"
        ),
        Note::RetriesStopped { on: true } => {
            say!(lang, "{actor} stops retrying: its retry budget is used up.", "{actor} 停止重试：重试预算已用完。")
        }
        Note::RetriesStopped { on: false } => say!(
            lang,
            "{actor} may retry again: its retry budget is at least half full.",
            "{actor} 又可以重试：重试预算已恢复到一半以上。"
        ),
        Note::QueueFull { waiting: 0 } => say!(
            lang,
            "{actor} is overloaded: all its servers are busy, and it has no queue; it refuses what comes on top.",
            "{actor} 过载：服务线程全忙且没有队列，新请求被立即拒绝。"
        ),
        Note::QueueFull { waiting } => say!(
            lang,
            "{actor} is overloaded: its queue is full with {waiting} requests, and it refuses what comes on top.",
            "{actor} 过载：队列已满（{waiting} 个请求），新请求被立即拒绝。"
        ),
        Note::QueueEased { waiting } => say!(
            lang,
            "{actor} can breathe again: {waiting} requests wait.",
            "{actor} 得到缓解：还有 {waiting} 个请求在排队。"
        ),
        // Other modules handle the remaining notes.
        _ => String::new(),
    }
}

/// Describes a worker's status at the balancer, in one line.
pub fn standing(lang: Lang, status: BackendStatus) -> String {
    match status {
        BackendStatus::In => words!(lang, "gets its share of requests", "正常接收请求").into(),
        BackendStatus::Warming(permille) => {
            let share = ppm(lang, permille / 10 * 10_000);
            say!(lang, "slow start: {share} of its share", "慢启动：得到份额的 {share}")
        }
        BackendStatus::Out => words!(lang, "out: its checks fail", "已摘除：健康检查失败").into(),
        BackendStatus::Regardless => words!(
            lang,
            "its checks fail, but the balancer panics and sends to all",
            "检查失败，但均衡器处于恐慌模式，仍向它分发请求"
        )
        .into(),
        BackendStatus::Ejected(left_us) => {
            let left = countdown(lang, left_us);
            say!(lang, "ejected for {left} more: it failed requests", "已被动摘除，还剩 {left}：它让请求失败")
        }
        BackendStatus::Draining(0) => words!(lang, "drained: can be stopped", "已排空：可以停止").into(),
        BackendStatus::Draining(active) => {
            say!(lang, "draining: {active} still under way", "排空中：还有 {active} 个请求")
        }
        BackendStatus::Unknown => words!(lang, "no balancer sends requests", "没有负载均衡器发来请求").into(),
    }
}

/// Like [`standing`], but short enough for a small card.
pub fn standing_briefly(lang: Lang, status: BackendStatus) -> String {
    match status {
        BackendStatus::In => words!(lang, "in rotation", "未摘除").into(),
        BackendStatus::Warming(permille) => {
            let share = ppm(lang, permille / 10 * 10_000);
            say!(lang, "slow start {share}", "慢启动 {share}")
        }
        BackendStatus::Out => words!(lang, "checks fail", "检查失败").into(),
        BackendStatus::Regardless => words!(lang, "gets requests (panic)", "照发请求（恐慌）").into(),
        BackendStatus::Ejected(left_us) => {
            let left = countdown(lang, left_us);
            say!(lang, "out for {left}", "还要摘除 {left}")
        }
        BackendStatus::Draining(0) => words!(lang, "drained", "已排空").into(),
        BackendStatus::Draining(active) => say!(lang, "{active} under way", "还有 {active} 个"),
        BackendStatus::Unknown => words!(lang, "no balancer", "没有均衡器").into(),
    }
}

/// Formats a pool's utilization, now and with one worker fewer: "68 % busy, one less: 90 %".
pub fn load(lang: Lang, load: Load) -> String {
    // Round up to a whole percent, because the load is measured over only a few seconds.
    let percent = |permille: u32| ppm(lang, permille.div_ceil(10) * 10_000);
    let now = percent(load.permille);
    match load.one_less_permille {
        Some(one_less) => {
            let one_less = percent(one_less);
            say!(lang, "{now} busy, one less: {one_less}", "利用率 {now}，少一个 {one_less}")
        }
        None if load.workers == 0 => words!(lang, "no node is in", "没有可用的节点").into(),
        None => say!(lang, "{now} busy, no other node", "利用率 {now}，没有其他节点"),
    }
}

/// Returns a sentence that says how much headroom the pool has.
pub fn pressure(lang: Lang, load: Load) -> &'static str {
    match load.pressure() {
        Pressure::Calm => words!(lang, "One node can be lost.", "允许再坏一个节点。"),
        Pressure::Tight => words!(
            lang,
            "With one node fewer there is little or no headroom: the rest may be overloaded.",
            "再少一个节点就几乎没有余量：其余节点可能被压垮。"
        ),
        Pressure::Over => words!(
            lang,
            "More is sent than can be served: queues fill, and requests are refused.",
            "发来的请求多于处理能力：队列变满，请求被拒绝。"
        ),
    }
}

/// Formats the number of a worker's busy servers: "2 of 2 busy".
pub fn busy(lang: Lang, busy: u8, servers: u8) -> String {
    say!(lang, "{busy} of {servers} busy", "忙 {busy}/{servers}")
}

/// Formats the length of a worker's queue: "7 of 10 wait".
pub fn waiting(lang: Lang, queued: u16, queue: u16) -> String {
    say!(lang, "{queued} of {queue} wait", "排队 {queued}/{queue}")
}
