//! Texts for the space-time diagram: event labels, and the parts of search queries.

use ha_lab_sim::{Event, MachineId, SimTime};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::manager::{raft, zab};
use ha_lab_systems::ha::note::{FencedBy, Note, StepDown};

use crate::inspector::log::fault::fault_briefly;
use crate::texts::texts;
use crate::{Lang, Names, Terminology, clock, event as sentence, machine_status};

texts! {
    /// The fixed texts of the space-time diagram.
    SpacetimeTexts;

    view: "View", "视图";
    stage: "Stage", "系统图";
    diagram: "Diagram", "时空图";
    title: "Space-time diagram", "时空图";
    how: "Time runs downwards, and each machine has a lane. The up and down arrows select events, and left and right follow a message. Plus and minus zoom, 0 shows the whole run, and the mouse wheel, Page Up and Page Down scroll.", "时间自上而下，每台机器一条泳道。上下方向键在事件之间移动，左右方向键沿消息移动；加号和减号缩放，0 显示整个过程，鼠标滚轮和翻页键用于滚动。";
    read: "Click a message or an event for details.", "点击消息或事件可查看详情。";
    search: "Find messages and events", "查找消息与事件";
    search_hint: "Find: “votes”, “lost heartbeats”, “to B after A is down”…", "查找：投票、丢失的心跳、A 宕机后发给 B……";
    suggestions: "Suggestions", "建议";
    remove: "Remove", "移除";
    clear: "Clear the search", "清除查找";
    previous: "Previous match", "上一个";
    next: "Next match", "下一个";
    nothing: "No matches", "没有找到";
    no_such: "No matches in this run. Enter a message type, a machine or an event, such as “votes to B”.", "本次运行中没有找到。可以输入消息类型、机器或事件，例如“发给 B 的投票”。";
    by_time: "Time", "按时间";
    by_order: "Order", "按顺序";
    by_time_explain: "Space events by time", "按时间比例排布事件";
    by_order_explain: "Show one event per row", "每个事件各占一行";
    zoom_in: "Zoom in", "放大";
    zoom_out: "Zoom out", "缩小";
    earlier: "Earlier", "更早";
    later: "Later", "更晚";
    fit: "Show the whole run", "显示整个过程";
    to_playhead: "Back to the playhead", "回到播放位置";
    bring_back: "Load these messages", "加载这段消息";
    forgotten: "Zoom in to see the messages in this range.", "放大后可查看这段时间的消息。";
    picture: "Save as an image", "保存为图片";
    requests: "Requests", "请求";
    replication: "Replication", "复制";
    votes: "Votes", "投票";
    orders: "Commands and routing", "命令与路由";
    heartbeats: "Heartbeats", "心跳";
    probe: "Probe", "探测";
    legend: "Messages to show", "要显示的消息";
    fold_explain: "Show or hide these messages. The first lost message of a series is always shown.", "显示或隐藏这类消息。连续丢失的消息中，第一条始终显示。";
    lost: "lost messages", "丢失的消息";
    faults: "faults", "故障";
    repairs: "repairs", "恢复";
    commands: "operator commands", "值班人员的命令";
    promotions: "promotions", "提升";
    step_downs: "step-downs", "主节点退位";
    elections: "suspicions and elections", "怀疑与选举";
    fencing: "fencing", "隔离";
    other_turns: "other key events", "其他关键事件";
}

impl Lang {
    /// Returns the fixed texts of the space-time diagram.
    pub fn spacetime(self) -> &'static SpacetimeTexts {
        match self {
            Self::En => &SpacetimeTexts::EN,
            Self::Zh => &SpacetimeTexts::ZH,
        }
    }
}

/// Says how many events are collapsed.
pub fn folded(lang: Lang, count: u32) -> String {
    if count == 1 {
        return words!(lang, "1 event is hidden here.", "这里折叠了 1 个事件。").into();
    }
    say!(lang, "{count} events are hidden here.", "这里折叠了 {count} 个事件。")
}

/// Describes the visible time range and the number of messages in it.
pub fn in_sight(lang: Lang, from: SimTime, until: SimTime, messages: u32) -> String {
    let (from, until) = (clock(from.us()), clock(until.us()));
    if messages == 1 {
        return say!(lang, "{from} to {until}, 1 message", "{from} 至 {until}，1 条消息");
    }
    say!(lang, "{from} to {until}, {messages} messages", "{from} 至 {until}，{messages} 条消息")
}

/// Formats the position among the search results, or their number if none is selected.
pub fn finds(lang: Lang, at: Option<usize>, total: usize) -> String {
    match at {
        Some(at) => say!(lang, "{at} of {total}", "第 {at} 个，共 {total} 个"),
        None => say!(lang, "{total} found", "找到 {total} 个"),
    }
}

/// Returns the filter label for messages from a machine.
pub fn from(lang: Lang, machine: MachineId, names: &Names) -> String {
    let machine = names.name(lang, machine);
    say!(lang, "from {machine}", "来自 {machine}")
}

/// Returns the filter label for messages to a machine.
pub fn to(lang: Lang, machine: MachineId, names: &Names) -> String {
    let machine = names.name(lang, machine);
    say!(lang, "to {machine}", "发给 {machine}")
}

/// Returns the filter label for votes for a machine.
pub fn votes_for(lang: Lang, machine: MachineId, names: &Names) -> String {
    let machine = names.name(lang, machine);
    say!(lang, "votes for {machine}", "投给 {machine} 的票")
}

/// Returns the filter label for the time after an event.
pub fn after(lang: Lang, at: SimTime, event: &Event<Ha>, names: &Names) -> String {
    let (at, event) = (clock(at.us()), event_clause(lang, event, names));
    say!(lang, "after {at}: {event}", "{at} 之后：{event}")
}

/// Returns the filter label for the time before an event.
pub fn before(lang: Lang, at: SimTime, event: &Event<Ha>, names: &Names) -> String {
    let (at, event) = (clock(at.us()), event_clause(lang, event, names));
    say!(lang, "before {at}: {event}", "{at} 之前：{event}")
}

/// Returns an event's log message without the full stop.
fn event_clause(lang: Lang, event: &Event<Ha>, names: &Names) -> String {
    sentence(lang, event, names).trim_end_matches(['.', '。']).to_owned()
}

/// Returns the name of the built-in query for all votes for a machine.
pub fn ask_votes(lang: Lang, machine: MachineId, names: &Names) -> String {
    let machine = names.name(lang, machine);
    say!(lang, "Every vote for {machine}", "投给 {machine} 的每一票")
}

/// Returns the name of the built-in query for messages that reached a machine after its lease expired.
pub fn ask_after_lease(lang: Lang, machine: MachineId, names: &Names) -> String {
    let machine = names.name(lang, machine);
    say!(lang, "Messages to {machine} after its lease expired", "租约到期后，{machine} 还收到了什么")
}

/// Returns the name of the built-in query for messages that a master sent after it was replaced.
pub fn ask_after_superseded(lang: Lang, machine: MachineId, names: &Names) -> String {
    let machine = names.name(lang, machine);
    say!(lang, "Messages from {machine} after it was replaced", "别的节点成为主节点后，{machine} 还发出了什么")
}

/// Returns the name of the built-in query for messages to a machine that was down.
pub fn ask_after_down(lang: Lang, machine: MachineId, names: &Names) -> String {
    let machine = names.name(lang, machine);
    say!(lang, "Messages to {machine} after it went down", "{machine} 停止后，还有什么发给它")
}

/// Returns the name of the built-in query for lost messages.
pub fn ask_lost(lang: Lang) -> &'static str {
    words!(lang, "Messages lost in transit", "哪些消息在途中丢失")
}

/// Returns the name of the built-in query for all changes of master.
pub fn ask_promotions(lang: Lang) -> &'static str {
    words!(lang, "Who became master or leader", "谁成为了主节点或领导者")
}

/// Labels a key event in two or three words, for its machine's lane. Returns `None` if the event's mark is enough.
pub fn turn_briefly(lang: Lang, event: &Event<Ha>, names: &Names) -> Option<String> {
    Some(match event {
        Event::Fault { fault, .. } => fault_briefly(lang, fault, names),
        Event::Machine { status: new_status, .. } => machine_status(lang, *new_status).to_lowercase(),
        Event::Note { machine, note: Note::BecameMaster { epoch, .. }, .. } => {
            match names.spoken_by(*machine).terminology {
                Terminology::Pair => say!(lang, "master, epoch {epoch}", "主节点，任期 {epoch}"),
                Terminology::Raft => say!(lang, "leader, term {epoch}", "领导者，任期 {epoch}"),
                Terminology::Zab => say!(lang, "leader, epoch {epoch}", "领导者，任期 {epoch}"),
            }
        }
        Event::Note { note, .. } => return note_briefly(lang, note, names),
        _ => return None,
    })
}

fn note_briefly(lang: Lang, note: &Note, names: &Names) -> Option<String> {
    let name = |machine: MachineId| names.name(lang, machine);
    Some(match *note {
        Note::Suspected { master, .. } => {
            let master = name(master);
            say!(lang, "suspects {master}", "怀疑 {master}")
        }
        Note::NoMaster { .. } => words!(lang, "finds no master", "没有主节点").into(),
        Note::Trusted { master } => {
            let master = name(master);
            say!(lang, "hears {master} again", "又收到 {master} 的消息")
        }
        Note::Canvassing { .. } | Note::Raft(raft::Note::BecameCandidate { .. }) => {
            words!(lang, "asks for votes", "请求投票").into()
        }
        Note::Raft(raft::Note::BecamePreCandidate { .. }) => words!(lang, "pre-vote", "预投票").into(),
        Note::Zab(zab::Note::Looking { .. }) => words!(lang, "looks for a leader", "寻找领导者").into(),
        Note::Decided { .. } => words!(lang, "is chosen", "当选").into(),
        Note::CanvassFailed { .. } => words!(lang, "too few votes", "票数不足").into(),
        Note::FenceOrdered { target, .. } => {
            let target = name(target);
            say!(lang, "fences {target}", "隔离 {target}")
        }
        Note::FenceFailed { .. } => words!(lang, "fencing fails", "隔离失败").into(),
        Note::Fenced { by: FencedBy::Nothing | FencedBy::Epoch, .. } => return None,
        Note::Fenced { .. } => words!(lang, "old master fenced", "旧主节点已隔离").into(),
        Note::Promoting { .. } => words!(lang, "is being promoted", "正在升主").into(),
        Note::SteppedDown { why: StepDown::LeaseLost, .. } => words!(lang, "lease expired", "租约到期").into(),
        Note::SteppedDown { .. } => words!(lang, "steps down", "退位").into(),
        Note::StaleRefused { from, .. } => {
            let from = name(from);
            say!(lang, "refuses {from}", "拒绝 {from}")
        }
        Note::Degraded { on: true, .. } => words!(lang, "stops waiting", "不再等待副本").into(),
        Note::Rewound { dropped: 1.., .. } if names.has_probes => words!(lang, "truncates", "截断日志").into(),
        Note::Rewound { dropped, .. } if dropped > 0 => say!(lang, "drops {dropped}", "丢弃 {dropped} 条"),
        Note::Poisoned { .. } => words!(lang, "bad data", "数据损坏").into(),
        Note::OperatorCalled { .. } => words!(lang, "is paged", "收到告警").into(),
        Note::OperatorActs { .. } => words!(lang, "decides", "作出决定").into(),
        Note::SwitchoverBegan { to } => {
            let to = name(to);
            say!(lang, "hands over to {to}", "移交给 {to}")
        }
        Note::SwitchoverFailed { .. } => words!(lang, "remains master", "继续担任主节点").into(),
        Note::Ejected { node, .. } => {
            let node = name(node);
            say!(lang, "ejects {node}", "摘除 {node}")
        }
        Note::Reinstated { node } => {
            let node = name(node);
            say!(lang, "reinstates {node}", "恢复 {node}")
        }
        Note::QueueFull { .. } => words!(lang, "queue full", "队列已满").into(),
        _ => return None,
    })
}

/// Returns the name on a message's line. The two rounds of an election have different names.
pub fn message_name(lang: Lang, brief: &ha_lab_systems::ha::message::Brief) -> &'static str {
    use ha_lab_systems::ha::message::Kind;
    match (brief.kind, brief.is_pre_vote()) {
        (Kind::Canvass, true) => words!(lang, "pre-vote request", "预投票请求"),
        (Kind::VoteGranted, true) => words!(lang, "pre-vote granted", "同意预投票"),
        (Kind::VoteRefused, true) => words!(lang, "pre-vote denied", "拒绝预投票"),
        (other, _) => crate::kind(lang, other),
    }
}
