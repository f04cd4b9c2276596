//! Log messages for the events of a trace.

use ha_lab_sim::{CloseReason, Event, Loss, Status};
use ha_lab_systems::ha::manager::registry;
use ha_lab_systems::ha::note::{FencedBy, Note, Stale};
use ha_lab_systems::ha::{Ha, kubernetes};

use crate::families::cluster::cards as cluster;
use crate::{Lang, Names, clock, fault, message_between, note, timer_among};

/// Returns an event's log message, which ends with a full stop.
pub fn event(lang: Lang, event: &Event<Ha>, names: &Names) -> String {
    names.finish(lang, unfinished(lang, event, names))
}

/// Returns an event's log message before [`Names::finish`] has tidied it.
pub(crate) fn unfinished(lang: Lang, event: &Event<Ha>, names: &Names) -> String {
    let name = |machine| names.name(lang, machine);
    match event {
        Event::Sent { from, to, brief, .. } => {
            let (from, to, content) = (name(*from), name(*to), message_between(lang, brief, (*from, *to), names));
            say!(lang, "{from} sends to {to}: {content}.", "{from} 向 {to} 发送：{content}。")
        }
        Event::Arrived { from, to, brief, .. } => {
            let (from, to, content) = (name(*from), name(*to), message_between(lang, brief, (*from, *to), names));
            say!(lang, "{to} receives from {from}: {content}.", "{to} 收到 {from} 的消息：{content}。")
        }
        Event::Lost { from, to, why, .. } => {
            let (from, to, why) = (name(*from), name(*to), loss(lang, *why));
            say!(lang, "a message from {from} to {to} is lost: {why}.", "{from} 发给 {to} 的一条消息丢失：{why}。")
        }
        Event::Held { from, to, .. } => {
            let (from, to) = (name(*from), name(*to));
            say!(
                lang,
                "a message from {from} to {to} is waiting for the connection to be available.",
                "{from} 发给 {to} 的消息暂时无法送达，等待连接恢复。"
            )
        }
        Event::Resent { from, to, arrives, .. } => {
            let (from, to, at) = (name(*from), name(*to), clock(arrives.us()));
            say!(
                lang,
                "a message from {from} to {to} is in flight, and will arrive at {at}.",
                "{from} 发给 {to} 的消息正在传输，预计 {at} 到达。"
            )
        }
        Event::Opened { machine, peer } => {
            let (machine, peer) = (name(*machine), name(*peer));
            say!(lang, "a connection is opened between {machine} and {peer}.", "{machine} 与 {peer} 建立了连接。")
        }
        Event::Closed { machine, peer, reason } => {
            let (machine, peer, why) = (name(*machine), name(*peer), close(lang, *reason));
            say!(
                lang,
                "the connection from {machine} to {peer} is closed: {why}.",
                "{machine} 与 {peer} 的连接断开：{why}。"
            )
        }
        Event::Fired { machine, timer: fired } => {
            let (machine, fired) = (name(*machine), timer_among(lang, *fired, names));
            say!(lang, "a timer fires on {machine}: {fired}.", "{machine} 的定时器触发：{fired}。")
        }
        Event::Synced { machine, ticket } => {
            let (machine, ticket) = (name(*machine), ticket.number());
            say!(lang, "{machine} has synced its disk up to write {ticket}.", "{machine} 已将前 {ticket} 次写入落盘。")
        }
        Event::Machine { machine, status, lost_writes } => machine_is(lang, &name(*machine), *status, *lost_writes),
        Event::Fault { origin, fault: content } => fault(lang, *origin, content, names),
        Event::Note { machine, note: content, .. } if names.manager.is_none() => note(lang, *machine, content, names),
        Event::Note { machine, lane, note: content } => cluster::note(lang, (*machine, *lane), content, names),
    }
}

fn machine_is(lang: Lang, actor: &str, status: Status, lost_writes: u32) -> String {
    let text = match status {
        Status::Up => say!(lang, "{actor} is up.", "{actor} 正在运行。"),
        Status::Frozen => say!(
            lang,
            "{actor} is frozen: its process is paused, and its memory is intact.",
            "{actor} 已冻结：进程暂停，内存状态保持不变。"
        ),
        Status::Crashed => {
            say!(
                lang,
                "the process on {actor} has exited, but the machine is still up.",
                "{actor} 上的进程已退出，机器仍在运行。"
            )
        }
        Status::Starting => say!(lang, "the process on {actor} is starting.", "{actor} 上的进程正在启动。"),
        Status::Down => say!(lang, "{actor} is down.", "{actor} 已宕机。"),
        Status::Booting => say!(lang, "{actor} is booting.", "{actor} 正在开机。"),
    };
    match lost_writes {
        0 => text,
        1 => text + words!(lang, " One unsynced write is lost.", "有 1 次未落盘的写入丢失。"),
        n => text + &say!(lang, " {n} unsynced writes are lost.", "有 {n} 次未落盘的写入丢失。"),
    }
}

/// Returns the name of a machine's status.
pub fn machine_status(lang: Lang, status: Status) -> &'static str {
    match status {
        Status::Up => words!(lang, "Up", "运行"),
        Status::Frozen => words!(lang, "Frozen", "冻结"),
        Status::Crashed => words!(lang, "Process down", "进程已退出"),
        Status::Starting => words!(lang, "Starting", "启动中"),
        Status::Down => words!(lang, "Down", "已宕机"),
        Status::Booting => words!(lang, "Booting", "开机中"),
    }
}

fn loss(lang: Lang, why: Loss) -> &'static str {
    match why {
        Loss::Random => words!(lang, "the network dropped it", "网络丢包"),
        Loss::Dropped => words!(lang, "an injected fault dropped it", "被注入的故障丢弃"),
        Loss::Cut => words!(lang, "the link is cut", "链路已断开"),
        Loss::Down => words!(lang, "no process is listening", "对方没有进程在监听"),
        Loss::Overflow => words!(lang, "the receiver is overloaded", "接收方过载"),
        Loss::Closed => words!(lang, "the connection is closed", "连接已断开"),
    }
}

fn close(lang: Lang, reason: CloseReason) -> &'static str {
    match reason {
        CloseReason::Reset => words!(lang, "the other end closed it", "对方关闭了连接"),
        CloseReason::Refused => words!(lang, "no process is listening", "对方没有进程在监听"),
        CloseReason::TimedOut => words!(lang, "it timed out", "连接超时"),
    }
}

/// Returns the text that a screen reader announces for a key event, without its time. Returns `None` for other events.
pub fn announcement(lang: Lang, candidate: &Event<Ha>, names: &Names) -> Option<String> {
    let is_key_event = match candidate {
        Event::Fault { .. } => true,
        Event::Machine { status, .. } => matches!(status, Status::Up | Status::Down | Status::Crashed),
        Event::Note { note, .. } => matches!(
            note,
            Note::Suspected { .. }
                | Note::MasterStopped { .. }
                | Note::FailoverDeferred { .. }
                | Note::Agent(_)
                | Note::Script(_)
                | Note::Held(_)
                | Note::Kubernetes(
                    kubernetes::Note::NodeNotReady { .. }
                        | kubernetes::Note::TaintEviction { .. }
                        | kubernetes::Note::RolledOut { .. }
                        | kubernetes::Note::ProgressDeadlineExceeded { .. }
                )
                | Note::Decided { .. }
                | Note::CanvassFailed { .. }
                | Note::OperatorCalled { .. }
                | Note::FenceFailed { .. }
                | Note::Fenced { by: FencedBy::PowerCut | FencedBy::Lease, .. }
                | Note::BecameMaster { .. }
                | Note::SteppedDown { .. }
                | Note::Degraded { .. }
                | Note::Rewound { .. }
                | Note::Overwritten { .. }
                | Note::StaleRefused { what: Stale::Storage, .. }
                | Note::Poisoned { .. }
                | Note::SwitchoverBegan { .. }
                | Note::SwitchoverFailed { .. }
                | Note::Registry(
                    registry::Note::Expired { .. }
                        | registry::Note::LeaseLost { .. }
                        | registry::Note::RenewalFailed { .. }
                        | registry::Note::RegistrationTimedOut { .. }
                        | registry::Note::Vacant { .. }
                        | registry::Note::Spared { .. }
                        | registry::Note::HandedOver { .. }
                        | registry::Note::Drained { .. }
                        | registry::Note::Coordinates { .. }
                )
        ),
        _ => false,
    };
    is_key_event.then(|| event(lang, candidate, names))
}
