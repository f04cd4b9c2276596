//! What captions, cards and the timeline say about a standby that is behind, and about RPO and RTO.

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::Rpo;
use ha_lab_systems::measure::LostWrites;

use crate::playback::explain::list;
use crate::{Lang, Names, count, duration, length};

/// Why standbys are behind, the most serious first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lag {
    /// They have missed more than the master's log keeps, and wait for the operator.
    NeedsReinit,
    /// Their full resync has started again, because the master's buffer has overflowed.
    ResyncLoop,
    /// They are in a full resync, because they have missed more than the master's log keeps.
    FullResync,
    /// They have been told to stop applying.
    Paused,
    /// They are applying a large write.
    LargeWrite,
    /// They have writes left to apply.
    Applying,
    /// They apply each write this long after the master.
    Delayed(Micros),
    /// They have just caught up from the master's log.
    PartialResync,
}

impl Lag {
    pub(crate) fn text(self, lang: Lang, standbys: &[MachineId], names: &Names) -> String {
        let who = list(lang, names, standbys);
        let (is, has, s) = if standbys.len() == 1 { ("is", "has", "s") } else { ("are", "have", "") };
        match self {
            Self::NeedsReinit => say!(
                lang,
                "{who} {has} missed more than the master's log keeps, and need{s} a reinit.",
                "{who} 缺少的日志已被主节点清理，需要重建。"
            ),
            Self::ResyncLoop => say!(
                lang,
                "{who} {has} started the full resync again, because new writes overflowed the master's buffer.",
                "新的写入撑满了主节点的缓冲区，{who} 的全量同步重新开始。"
            ),
            Self::FullResync => say!(
                lang,
                "{who} {has} missed more than the master's log keeps, and {is} in a full resync.",
                "{who} 缺少的日志已被主节点清理，正在全量同步。"
            ),
            Self::Paused => say!(lang, "{who} {has} stopped applying the log.", "{who} 已暂停回放。"),
            Self::LargeWrite => say!(
                lang,
                "{who} {is} applying a large write, and later writes wait behind it.",
                "{who} 正在回放大事务，之后的写入都在排队。"
            ),
            Self::Applying => say!(lang, "{who} {is} behind in applying the log.", "{who} 的回放落后于主节点。"),
            Self::Delayed(delay_us) => {
                let delay = length(lang, delay_us);
                say!(lang, "{who} {is} delayed by {delay}.", "{who} 延迟 {delay}回放。")
            }
            Self::PartialResync => {
                say!(lang, "{who} {has} caught up with a partial resync.", "{who} 已通过部分同步追上主节点。")
            }
        }
    }
}

/// Returns a number of writes with its noun.
pub fn writes(lang: Lang, number: impl Into<u64>) -> String {
    let number = number.into();
    let (text, s) = (count(number), if number == 1 { "" } else { "s" });
    say!(lang, "{text} write{s}", "{text} 条写入")
}

/// Returns the line of a standby whose oldest unapplied write has this age.
pub fn applies_behind(lang: Lang, behind_us: Micros, is_paused: bool) -> String {
    let behind = duration(lang, behind_us);
    if is_paused {
        say!(lang, "paused, {behind} behind", "已暂停，落后 {behind}")
    } else {
        say!(lang, "applies {behind} behind", "回放落后 {behind}")
    }
}

/// Returns the label of a paused standby.
pub fn paused(lang: Lang) -> &'static str {
    words!(lang, "paused", "已暂停")
}

/// Returns the line of a standby that waits for the operator, and the label of its button.
pub fn needs_reinit(lang: Lang) -> [&'static str; 2] {
    [words!(lang, "too far behind", "落后太多，无法追上"), words!(lang, "Reinit", "重建")]
}

/// Returns the line of a new master that has this many writes left to apply.
pub fn replaying(lang: Lang, left: u32) -> String {
    let left = writes(lang, left);
    say!(lang, "replaying: {left} left", "回放中：还剩 {left}")
}

/// Returns the note of a log with this many writes left to apply.
pub fn to_apply(lang: Lang, left: u32) -> String {
    say!(lang, "{left} to apply", "{left} 条待回放")
}

/// How much of an incident its recovery time covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extent {
    /// The whole incident, which is over.
    Whole,
    /// The incident up to now.
    SoFar,
    /// Several periods, between which the service was up.
    InAll,
}

fn with_objective(lang: Lang, text: &str, objective: Option<String>, is_missed: bool) -> String {
    match objective {
        Some(objective) if is_missed => say!(lang, "{text} ({objective}: missed)", "{text}（{objective}：未达标）"),
        Some(objective) => say!(lang, "{text} ({objective})", "{text}（{objective}）"),
        None => text.to_owned(),
    }
}

/// Returns the full and the short label of the bracket for the recovery time.
pub fn recovery(lang: Lang, us: Micros, extent: Extent, rto_us: Option<Micros>) -> [String; 2] {
    let time = duration(lang, us);
    let full = match extent {
        Extent::Whole => say!(lang, "recovery: {time}", "恢复用时 {time}"),
        Extent::SoFar => say!(lang, "recovery: {time} so far", "恢复已用 {time}"),
        Extent::InAll => say!(lang, "recovery: {time} in all", "恢复累计 {time}"),
    };
    let objective = rto_us.map(|rto_us| format!("RTO {}", length(lang, rto_us)));
    let is_missed = rto_us.is_some_and(|rto_us| us > rto_us);
    let short = if is_missed {
        say!(lang, "RTO missed: {time}", "超出 RTO：{time}")
    } else {
        say!(lang, "recovery {time}", "恢复 {time}")
    };
    [with_objective(lang, &full, objective, is_missed), short]
}

/// Returns the full and the short label of the bracket for lost writes.
pub fn data_lost(lang: Lang, lost: LostWrites, rpo: Option<Rpo>) -> [String; 2] {
    let (time, number) = (duration(lang, lost.length_us()), writes(lang, lost.writes));
    let objective = rpo.map(|rpo| match rpo {
        Rpo::Writes(0) => "RPO 0".to_owned(),
        Rpo::Writes(most) => format!("RPO {}", writes(lang, most)),
        Rpo::Time(most_us) => format!("RPO {}", length(lang, most_us)),
    });
    let is_missed = rpo.is_some_and(|rpo| !rpo.allows(lost.writes, lost.length_us()));
    // A single write that is overwritten covers no time.
    let (full, time) = if lost.length_us() == 0 {
        (say!(lang, "data lost: {number}", "丢失 {number}"), number)
    } else {
        (say!(lang, "data lost: {time}, {number}", "丢失 {time}的数据，共 {number}"), time)
    };
    let short = if is_missed {
        say!(lang, "RPO missed: {time}", "超出 RPO：{time}")
    } else {
        say!(lang, "lost {time}", "丢失 {time}")
    };
    [with_objective(lang, &full, objective, is_missed), short]
}
