//! Log messages about a standby that is behind.

use ha_lab_systems::ha::note::LagNote;

use crate::playback::lag::writes;
use crate::{Lang, Names, length};

pub(super) fn note(lang: Lang, actor: &str, note: LagNote, names: &Names) -> String {
    match note {
        LagNote::Applied { index: Some(at) } => {
            say!(lang, "{actor} has applied its log up to index {at}.", "{actor} 已回放到索引 {at}。")
        }
        LagNote::Applied { index: None } => {
            say!(lang, "{actor} has applied its whole log.", "{actor} 已回放全部日志。")
        }
        LagNote::PauseEnded => {
            say!(lang, "{actor} is no longer paused, and applies its log.", "{actor} 不再暂停，继续回放日志。")
        }
        LagNote::Replaying { writes: left, takes_us } => {
            let (left, takes) = (writes(lang, left), length(lang, takes_us));
            say!(
                lang,
                "{actor} replays {left} that it has received but not applied, which takes {takes}.",
                "{actor} 开始回放积压的 {left}，需要 {takes}。"
            )
        }
        LagNote::Discarded { writes: left } => {
            let left = writes(lang, left);
            say!(
                lang,
                "{actor} discards {left} from its relay log, because the promotion doesn't wait until it is applied.",
                "升主不等待回放完成，{actor} 丢弃了中继日志中的 {left}。"
            )
        }
        LagNote::PartialResync { standby, missed } => {
            let (standby, missed) = (names.name(lang, standby), writes(lang, missed));
            say!(
                lang,
                "{actor} starts a partial resync of {standby}: its log still has the {missed} that {standby} has missed.",
                "{actor} 对 {standby} 做部分同步：{standby} 缺少的 {missed}仍在日志中。"
            )
        }
        LagNote::LogRemoved { missed, kept, needs_operator } => {
            let missed = writes(lang, missed);
            let next = if needs_operator {
                words!(
                    lang,
                    "It gets no more writes until the operator reinitializes it.",
                    "在运维人员重建之前，它收不到新的写入。"
                )
            } else {
                words!(lang, "It needs a full resync.", "需要全量同步。")
            };
            say!(
                lang,
                "{actor} has missed {missed}, but the master's log keeps only {kept}. {next}",
                "{actor} 缺少 {missed}，而主节点的日志只保留 {kept} 条。{next}"
            )
        }
        LagNote::BufferOverflow { writes: buffered } => {
            let buffered = writes(lang, buffered);
            say!(
                lang,
                "{actor} has to start its full resync again: the master has buffered {buffered} for it, which is the limit.",
                "{actor} 的全量同步只能重来：主节点已为它缓冲了 {buffered}，达到了上限。"
            )
        }
    }
}
