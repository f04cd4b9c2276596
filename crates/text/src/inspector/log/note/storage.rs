//! Log messages about shared storage and backups.

use ha_lab_sim::Micros;

use crate::{Lang, length};

pub(super) fn reserved(lang: Lang, actor: &str, node: &str, epoch: u32) -> String {
    say!(
        lang,
        "{actor} is reserved for {node} in epoch {epoch}, and rejects writes from older epochs.",
        "{actor} 已被 {node} 锁定（任期 {epoch}），此后拒绝旧任期的写入。"
    )
}

pub(super) fn mounted(lang: Lang, actor: &str, at: u32) -> String {
    say!(
        lang,
        "{actor} has mounted the shared storage: the log ends at index {at}.",
        "{actor} 已挂载共享存储：最新日志索引为 {at}。"
    )
}

pub(super) fn overwritten(lang: Lang, actor: &str, by: &str, epoch: u32, dropped: u32) -> String {
    say!(
        lang,
        "{actor} accepts a write from {by} (epoch {epoch}) that overwrites {dropped} entries from another node. \
         Those entries are lost.",
        "{actor} 接受了 {by}（任期 {epoch}）的写入，覆盖了另一个节点写入的 {dropped} 条日志，这些日志已丢失。"
    )
}

pub(super) fn unreadable(lang: Lang, actor: &str, from: &str, at: u32) -> String {
    say!(
        lang,
        "{actor} accepts writes from {from} after a gap in the log, so the log is readable only up to index {at}.",
        "{actor} 接受了 {from} 的写入，但日志中间有空洞，只能读到索引 {at}。"
    )
}

pub(super) fn backed_up(lang: Lang, actor: &str, at: u32) -> String {
    say!(lang, "{actor} completes a backup up to log index {at}.", "{actor} 完成备份，包含索引 {at} 及之前的日志。")
}

pub(super) fn restoring(lang: Lang, actor: &str, at: u32, takes_us: Micros) -> String {
    let takes = length(lang, takes_us);
    say!(
        lang,
        "{actor} restores the backup from log index {at}, which takes {takes}. Later writes are lost.",
        "{actor} 正在从备份恢复到日志索引 {at}，需要 {takes}；之后的写入会丢失。"
    )
}
