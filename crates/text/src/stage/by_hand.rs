//! Texts for cancelling scheduled faults, dropping a message and firing a timer.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::manager::{raft, zab};
use ha_lab_systems::ha::message::{Brief, Timer};

use crate::texts::texts;
use crate::{Lang, Names, length, message_between};

texts! {
    /// The fixed texts of the schedule's marks, of dropping a message, and of a task by hand.
    ByHandTexts;

    leader: "Leader", "领导者";
    task_how: "Use the buttons of the servers and the messages. The lab checks the goal after each step.", "使用服务器和消息上的按钮。每走一步，实验室都会检查目标。";
    solution_steps: "Select Next step below the servers to go through the steps.", "点服务器下方的“下一步”，逐步查看。";
    scheduled: "Scheduled", "预设";
    cancelled: "Cancelled", "已取消";
    remove: "Remove", "移除";
    restore: "Restore", "恢复";
    schedule_cancelled: "Scheduled faults were cancelled.", "你注入了故障，其余预设故障已取消。";
    keep_schedule: "Bring them back", "恢复预设故障";
    drop: "Drop", "丢弃";
}

impl Lang {
    /// Returns the fixed texts of the schedule's marks, of dropping a message, and of a task by hand.
    pub fn by_hand(self) -> &'static ByHandTexts {
        match self {
            Self::En => &ByHandTexts::EN,
            Self::Zh => &ByHandTexts::ZH,
        }
    }
}

/// Describes a scheduled action with its time: "At 10 s · Crash the machine: the master".
pub fn scheduled_at(lang: Lang, at_us: u64, action: &str) -> String {
    let at = length(lang, at_us);
    say!(lang, "At {at} · {action}", "第 {at} · {action}")
}

/// Returns the end of a mark's label when `others` more actions share the mark.
pub fn and_more(lang: Lang, others: usize) -> String {
    say!(lang, ", and {others} more", "，另有 {others} 项")
}

/// Returns the name of a timer that can be fired by hand.
pub(crate) fn timer_name(lang: Lang, timer: Timer) -> &'static str {
    match timer {
        Timer::Heartbeat | Timer::Raft(raft::Timer::Heartbeat) | Timer::Zab(zab::Timer::HalfTick) => {
            words!(lang, "heartbeat timer", "心跳定时器")
        }
        Timer::Silence | Timer::Zab(zab::Timer::Silence) => words!(lang, "failure detection timeout", "故障检测超时"),
        Timer::Raft(raft::Timer::Election) => words!(lang, "election timeout", "选举超时"),
        Timer::Canvass | Timer::Zab(zab::Timer::Finalize | zab::Timer::Notify) => {
            words!(lang, "election timer", "选举定时器")
        }
        Timer::Zab(zab::Timer::Stage) => words!(lang, "quorum timeout", "等待法定人数的超时"),
        Timer::Zab(zab::Timer::Restart) => words!(lang, "restart timer", "重启定时器"),
        Timer::Registry(_) => words!(lang, "lease timeout", "租约超时"),
        Timer::LeaseWait => words!(lang, "timer for the old lease", "旧租约等待定时器"),
        Timer::Fence => words!(lang, "fencing timer", "隔离定时器"),
        Timer::Recovery => words!(lang, "promotion timer", "升主定时器"),
        Timer::Restore => words!(lang, "restore timer", "数据恢复定时器"),
        _ => words!(lang, "timer", "定时器"),
    }
}

/// Returns the label of the button that fires a timer.
pub fn fire_timer(lang: Lang, timer: Timer) -> String {
    let timer = timer_name(lang, timer);
    say!(lang, "Fire the {timer} now", "立即触发{timer}")
}

/// Returns the label of the control that drops a message.
pub fn drop_message(lang: Lang, brief: &Brief, ends: (MachineId, MachineId), names: &Names) -> String {
    let (from, to, content) =
        (names.name(lang, ends.0), names.name(lang, ends.1), message_between(lang, brief, ends, names));
    names.finish(
        lang,
        say!(lang, "Drop the message from {from} to {to}: {content}", "丢弃 {from} 发给 {to} 的消息：{content}"),
    )
}

/// Says in a clause that a message is dropped, and what becomes of it.
pub(crate) fn dropped_message(
    lang: Lang,
    brief: &Brief,
    ends: (MachineId, MachineId),
    retransmits: bool,
    names: &Names,
) -> String {
    let (from, to, kind) = (names.name(lang, ends.0), names.name(lang, ends.1), crate::kind(lang, brief.kind));
    if retransmits {
        say!(
            lang,
            "the {kind} from {from} to {to}, which TCP will retransmit, is dropped",
            "{from} 发给 {to} 的消息（{kind}，TCP 稍后会重传）被丢弃"
        )
    } else {
        say!(
            lang,
            "the {kind} from {from} to {to}, which is not retransmitted, is dropped",
            "{from} 发给 {to} 的消息（{kind}，不会重传）被丢弃"
        )
    }
}
