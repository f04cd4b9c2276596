//! Log messages about replication: the in-sync set, degraded mode, and standbys that catch up or resync.

use ha_lab_sim::Micros;

use crate::{Lang, Names, length};

pub(super) fn in_sync_set(lang: Lang, members: &str) -> String {
    if members.is_empty() {
        words!(lang, "the in-sync set is empty now.", "同步集现在为空。").into()
    } else {
        say!(
            lang,
            "the in-sync set is {members} now: only its members may be promoted.",
            "同步集现在是 {members}：只能提升其中的成员。"
        )
    }
}

pub(super) fn degraded(lang: Lang, actor: &str, on: bool, names: &Names) -> String {
    match on {
        true if names.alone_is_recorded => say!(
            lang,
            "{actor} goes on alone: nobody else may be promoted now, so what it acknowledges is lost only with its disk.",
            "{actor} 独自运行：此时不能提升其他节点，因此它确认的写入只有在它的磁盘损坏时才会丢失。"
        ),
        true => say!(
            lang,
            "{actor} falls back: it acknowledges writes without waiting for standbys, so they can be lost.",
            "{actor} 降级运行：不等备节点就确认写入，这些写入可能丢失。"
        ),
        false => {
            say!(
                lang,
                "{actor} has enough standbys and waits for them again.",
                "{actor} 的备节点已够，重新等待它们确认。"
            )
        }
    }
}

pub(super) fn short_of_standbys(lang: Lang, actor: &str, on: bool) -> String {
    if on {
        say!(
            lang,
            "{actor} takes no more writes: too few standbys are in touch with it.",
            "{actor} 停止接受写入：保持联系的备节点太少。"
        )
    } else {
        say!(
            lang,
            "{actor} takes writes again: enough standbys are in touch.",
            "{actor} 恢复接受写入：已有足够的备节点保持联系。"
        )
    }
}

pub(super) fn rewound(lang: Lang, actor: &str, at: u32, dropped: u32) -> String {
    match dropped {
        1 => say!(
            lang,
            "{actor} throws away one log entry that the master does not have; its log ends at {at} now.",
            "{actor} 丢弃主节点没有的 1 条日志；它的日志现在到 {at} 为止。"
        ),
        n => say!(
            lang,
            "{actor} throws away {n} log entries that the master does not have; its log ends at {at} now.",
            "{actor} 丢弃主节点没有的 {n} 条日志；它的日志现在到 {at} 为止。"
        ),
    }
}

pub(super) fn copying(lang: Lang, actor: &str, from: &str, takes_us: Micros) -> String {
    let takes = length(lang, takes_us);
    say!(
        lang,
        "{actor} copies all data from {from}, which takes {takes}; until then it cannot take over.",
        "{actor} 正在从 {from} 全量复制数据，需要 {takes}；在此之前它无法接替。"
    )
}

pub(super) fn copied(lang: Lang, actor: &str, at: u32) -> String {
    say!(lang, "{actor} has copied all data of the master up to log {at}.", "{actor} 已从主节点全量复制到日志 {at}。")
}

pub(super) fn caught_up(lang: Lang, actor: &str, at: u32) -> String {
    say!(lang, "{actor} has caught up with the master at log {at}.", "{actor} 已追上主节点，日志 {at}。")
}

pub(super) fn poisoned(lang: Lang, actor: &str, at: u32) -> String {
    say!(
        lang,
        "{actor} applied the poison write at log {at} and cannot serve any more: replication copies bad data too.",
        "{actor} 应用了日志 {at} 的毒丸写入，无法再提供服务：坏数据同样会复制过来。"
    )
}
