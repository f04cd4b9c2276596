//! Log messages about shared storage and backups.

use ha_lab_sim::Micros;

use crate::{Lang, length};

pub(super) fn reserved(lang: Lang, who: &str, node: &str, epoch: u32) -> String {
    say!(
        lang,
        "{who} is reserved for {node} in epoch {epoch}: from now on it refuses writes of older epochs.",
        "{who} 已为 {node} 保留，纪元 {epoch}：从现在起拒绝更旧纪元的写入。"
    )
}

pub(super) fn mounted(lang: Lang, who: &str, at: u32) -> String {
    say!(lang, "{who} has read the shared storage: the log ends at {at}.", "{who} 已读取共享存储：日志到 {at} 为止。")
}

pub(super) fn overwritten(lang: Lang, who: &str, by: &str, epoch: u32, dropped: u32) -> String {
    say!(
        lang,
        "{who} takes a write of {by}, epoch {epoch}, over {dropped} entries that another node had written: whoever \
                 reads the log next does not find them.",
        "{who} 接受了 {by}（纪元 {epoch}）的写入，覆盖了另一个节点写下的 {dropped} 条：下一个读取日志的节点找不到它们。"
    )
}

pub(super) fn unreadable(lang: Lang, who: &str, from: &str, at: u32) -> String {
    say!(
        lang,
        "{who} takes writes of {from} behind a gap: its log ends at {at} for whoever reads it next.",
        "{who} 接受了 {from} 在缺口之后的写入：下一个节点读取日志时，只能读到 {at}。"
    )
}

pub(super) fn backed_up(lang: Lang, who: &str, at: u32) -> String {
    say!(lang, "{who} has a backup of everything up to log {at}.", "{who} 完成备份，内容到日志 {at} 为止。")
}

pub(super) fn restoring(lang: Lang, who: &str, at: u32, takes_us: Micros) -> String {
    let takes = length(lang, takes_us);
    say!(
        lang,
        "{who} restores the backup of log {at}, which takes {takes}; what came later is lost.",
        "{who} 正在恢复日志 {at} 的备份，需要 {takes}；之后的数据会丢失。"
    )
}
