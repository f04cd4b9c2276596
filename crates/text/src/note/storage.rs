//! Log messages about shared storage and backups.

use ha_lab_sim::Micros;

use crate::{Lang, length};

pub(super) fn reserved(lang: Lang, actor: &str, node: &str, epoch: u32) -> String {
    say!(
        lang,
        "{actor} is reserved for {node} in epoch {epoch}: from now on it refuses writes of older epochs.",
        "{actor} 已为 {node} 保留，纪元 {epoch}：从现在起拒绝更旧纪元的写入。"
    )
}

pub(super) fn mounted(lang: Lang, actor: &str, at: u32) -> String {
    say!(
        lang,
        "{actor} has read the shared storage: the log ends at {at}.",
        "{actor} 已读取共享存储：日志到 {at} 为止。"
    )
}

pub(super) fn overwritten(lang: Lang, actor: &str, by: &str, epoch: u32, dropped: u32) -> String {
    say!(
        lang,
        "{actor} takes a write of {by}, epoch {epoch}, over {dropped} entries that another node had written: whoever \
                 reads the log next does not find them.",
        "{actor} 接受了 {by}（纪元 {epoch}）的写入，覆盖了另一个节点写下的 {dropped} 条：下一个读取日志的节点找不到它们。"
    )
}

pub(super) fn unreadable(lang: Lang, actor: &str, from: &str, at: u32) -> String {
    say!(
        lang,
        "{actor} takes writes of {from} behind a gap: its log ends at {at} for whoever reads it next.",
        "{actor} 接受了 {from} 在缺口之后的写入：下一个节点读取日志时，只能读到 {at}。"
    )
}

pub(super) fn backed_up(lang: Lang, actor: &str, at: u32) -> String {
    say!(lang, "{actor} has a backup of everything up to log {at}.", "{actor} 完成备份，内容到日志 {at} 为止。")
}

pub(super) fn restoring(lang: Lang, actor: &str, at: u32, takes_us: Micros) -> String {
    let takes = length(lang, takes_us);
    say!(
        lang,
        "{actor} restores the backup of log {at}, which takes {takes}; what came later is lost.",
        "{actor} 正在恢复日志 {at} 的备份，需要 {takes}；之后的数据会丢失。"
    )
}
