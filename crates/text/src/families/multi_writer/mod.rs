//! Several masters, and a leaderless store: their rules, their log and their sequence figures.

pub mod explain;
pub(crate) mod labels;
pub mod stage;

use ha_lab_engine::families::multi_writer::WriterRule;
use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::message::{self, Answer};
use ha_lab_systems::ha::multi_writer::{Conflicts, Effect, Message, Note, Timer, Via, values_of};
use ha_lab_systems::ha::own_value::{Change, OwnRequest};

pub use self::labels::WriterOptions;
use crate::playback::explain::list;
use crate::{Lang, Names};

/// Returns what a rule expects.
pub(super) fn rule(lang: Lang, rule: WriterRule) -> String {
    match rule {
        _ if lang == Lang::En => rule.to_string(),
        WriterRule::HasNoRoles => "此系统支持的内容：任何节点都能写入，所以没有备节点、升主、备份或统一的日志".into(),
        WriterRule::HasFixedNodes => "其他操作：此系统不能在运行中增减节点".into(),
        WriterRule::Router => {
            "discovery 或代理：没有节点会升主，所以虚拟 IP 要用 keepalived 键，域名要用 dns 键".into()
        }
        WriterRule::DirectClients => {
            "router: discovery，且不加流量入口：使用 keep_both 时，客户端要把读到的版本直接发给节点".into()
        }
        WriterRule::NeedsMasters => "其他操作：add 需要 product: multi-master 或 mysql-dual-master".into(),
        WriterRule::NeedsMySql => "其他操作：此操作需要 product: mysql-dual-master".into(),
        WriterRule::IsCounter => "add，例如 add 1 to x：使用 conflicts: merge 时，x 是计数器".into(),
        WriterRule::WholeNumber => "整数".into(),
        WriterRule::LikeMySql => "两个节点且使用 apply_on_arrival，与 MySQL 一致".into(),
        WriterRule::LeaderlessRule => "last_write_wins 或 keep_both".into(),
        WriterRule::AtMost(most) => format!("不超过 {most}"),
        WriterRule::NeedsStandIn => "多于 n 个节点，这样才有节点可以临时代替".into(),
    }
}

/// Names a timer.
pub(super) fn timer(lang: Lang, timer: Timer) -> &'static str {
    match timer {
        Timer::Link(_) => words!(lang, "timeout of a replication link", "复制连接超时"),
        Timer::Handoff => words!(lang, "next hinted handoff", "下一次提示移交"),
        Timer::AntiEntropy => words!(lang, "next comparison of the copies", "下一次比较副本"),
    }
}

/// Names one of the user's writes: "x = 1", "x + 5" or "row 3".
pub fn write(lang: Lang, write: OwnRequest, names: &Names) -> String {
    let value = names.value(lang, write.number);
    match write.change {
        Change::Set => names.assignment(lang, write.number),
        Change::Add => format!("{} + {value}", names.variable(lang)),
        Change::Insert => crate::data::row(lang, &value),
    }
}

fn other_write(lang: Lang, other: Option<OwnRequest>, names: &Names) -> String {
    other.map_or_else(|| words!(lang, "its value", "原来的值").to_owned(), |other| write(lang, other, names))
}

/// Lists the nodes in a bit set.
fn nodes(lang: Lang, set: u8, names: &Names) -> String {
    list(lang, names, &(0..8).filter(|index| set >> index & 1 == 1).map(MachineId::from_index).collect::<Vec<_>>())
}

/// Returns what a node does with a write, without a subject.
fn effect(lang: Lang, new: OwnRequest, effect: Effect, names: &Names) -> String {
    let (new, old) = (write(lang, new, names), |other| other_write(lang, other, names));
    match effect {
        Effect::Stores => say!(lang, "stores {new}", "保存 {new}"),
        Effect::Adds => say!(lang, "applies {new}", "执行 {new}"),
        Effect::Overwrites(other) => say!(lang, "overwrites {}", "覆盖 {}", old(other)),
        Effect::Discards(other) => say!(lang, "keeps {}: later timestamp", "保留 {}：时间戳更晚", old(other)),
        Effect::KeepsBeside(other) => say!(lang, "keeps {new} beside {}", "同时保留 {new} 和 {}", old(other)),
    }
}

/// Returns the log message for a note.
#[rustfmt::skip]
pub(super) fn note(lang: Lang, actor: &str, note: Note, names: &Names) -> String {
    let name = |machine| names.name(lang, machine);
    match note {
        Note::Resolved { write: new, from, via, effect: result } => {
            let (from, what, result) = (name(from), write(lang, new, names), effect(lang, new, result, names));
            match via {
                Via::Client => say!(lang, "{actor} takes {what} from a client, and {result}.", "{actor} 收到客户端的 {what}，{result}。"),
                Via::Replication | Via::Quorum => say!(lang, "{actor} gets {what} from {from}, and {result}.", "{actor} 收到 {from} 发来的 {what}，{result}。"),
                Via::ReadRepair => say!(lang, "Read repair: {actor} gets {what}, and {result}.", "读修复：{actor} 收到 {what}，{result}。"),
                Via::Handoff => say!(lang, "Hinted handoff: {actor} gets {what} from {from}, and {result}.", "提示移交：{actor} 收到 {from} 代存的 {what}，{result}。"),
                Via::AntiEntropy => say!(lang, "Anti-entropy: {actor} gets {what} from {from}, and {result}.", "反熵：{actor} 收到 {from} 发来的 {what}，{result}。"),
            }
        }
        Note::HasQuorum { request, answered } if request.is_read => {
            say!(lang, "{actor} answers your read with the copies of {}.", "{actor} 根据 {} 的副本响应你的读取。", nodes(lang, answered, names))
        }
        Note::HasQuorum { request, answered } => {
            let (what, who) = (write(lang, request, names), nodes(lang, answered, names));
            say!(lang, "{actor} acknowledges {what}, which is now on {who}.", "{actor} 确认 {what}，它已保存在 {who} 上。")
        }
        Note::LacksQuorum { answered, needed, .. } => {
            let count = answered.count_ones();
            say!(lang, "{actor} gives your request up: it needs {needed} answers, and has {count}.", "{actor} 放弃你的请求：需要 {needed} 个响应，只收到 {count} 个。")
        }
        Note::LinkLost { from } => say!(lang, "{actor} has lost its replication link from {}.", "{actor} 与 {} 的复制连接中断。", name(from)),
        Note::LinkRestored { from } => say!(lang, "{actor} replicates from {} again.", "{actor} 恢复从 {} 复制。", name(from)),
        Note::LinkAbandoned { from } => say!(lang,
            "{actor} has used up its attempts to connect to {}, and replicates no more until it is restarted.",
            "{actor} 连接 {} 的重试次数已用完，重启之前不再复制。", name(from)),
        Note::ApplierStopped { from, id } => say!(lang,
            "The applier of {actor} stops with error 1062: a row from {} has the ID {id}, which exists already.",
            "{actor} 的回放线程因 1062 错误停止：{} 发来的记录 ID 为 {id}，而这个 ID 已经存在。", name(from)),
        Note::Skipped { from, id } => say!(lang, "{actor} skips the row with the ID {id} from {}.", "{actor} 跳过 {} 发来的 ID 为 {id} 的记录。", name(from)),
        Note::Copied { from: Some(from) } => say!(lang, "{actor} has a new disk, and copies the data of {}.", "{actor} 换了新磁盘，从 {} 复制全部数据。", name(from)),
        Note::Copied { from: None } => say!(lang, "{actor} starts without data, because every master has lost its disk.", "所有主节点的磁盘都已丢失，{actor} 从空数据开始。"),
        Note::Took { .. } => say!(lang, "{actor} has a client's write on its disk.", "{actor} 已把客户端的写入落盘。"),
        Note::Includes { .. } | Note::Holds { .. } => say!(lang, "{actor} updates its copy of a key.", "{actor} 更新了一个键的副本。"),
        Note::Applied { from, index } => say!(lang, "{actor} has applied the log of {} up to index {index}.", "{actor} 已把 {} 的日志回放到索引 {index}。", name(from)),
        Note::Settled { .. } => say!(lang, "{actor} waits for no more answers to a write.", "{actor} 不再等待一次写入的响应。"),
        Note::Returns { .. } => say!(lang, "{actor} answers a read.", "{actor} 响应一次读取。"),
        Note::Value { value, .. } => say!(lang, "{actor} has the value {}.", "{actor} 得到的值是 {}。", names.sums(lang, &[value])),
    }
}

/// Returns the label of a note in a sequence figure.
pub(super) fn figure_note(lang: Lang, note: Note, names: &Names) -> Option<String> {
    Some(match note {
        Note::Resolved { write, effect: result, .. } => effect(lang, write, result, names),
        Note::LacksQuorum { answered, needed, .. } => {
            say!(
                lang,
                "gives up: {} of {needed} answers",
                "放弃：需要 {needed} 个响应，只有 {} 个",
                answered.count_ones()
            )
        }
        Note::ApplierStopped { id, .. } => say!(lang, "stops applying: ID {id} exists", "停止回放：ID {id} 已存在"),
        _ => return None,
    })
}

/// Returns the label of an `add`, an `insert`, or the answer to a read, in a sequence figure.
pub(super) fn figure_request(lang: Lang, message: &message::Message, player: &Player, names: &Names) -> Option<String> {
    let request = message.request()?.own()?;
    let operation = player.metrics_recorder().operations().iter().find(|it| it.request == request)?;
    match message {
        message::Message::Request { .. } if request.change != Change::Set => {
            Some(crate::data::request(lang, request, names))
        }
        message::Message::Response { answer: Answer::Done(_), .. } if request.is_read => {
            Some(names.result(lang, operation))
        }
        _ => None,
    }
}

/// Returns the label of a message between nodes in a sequence figure.
pub(super) fn figure_arrow(lang: Lang, message: &Message, rule: Conflicts, names: &Names) -> Option<String> {
    let writes = message.versions().into_iter().filter_map(|version| Some(write(lang, version.request?, names)));
    let writes = writes.collect::<Vec<_>>();
    let what = writes[writes.len().saturating_sub(2)..].join(words!(lang, ", ", "、"));
    Some(match message {
        Message::Put { hint: 0, .. } | Message::Records { .. } if !writes.is_empty() => {
            say!(lang, "replicate {what}", "复制 {what}")
        }
        Message::Put { hint, .. } => say!(lang, "hold {what} for {}", "替 {} 代存 {what}", nodes(lang, *hint, names)),
        Message::Get { .. } => say!(lang, "read {}", "读取 {}", names.variable(lang)),
        Message::Reply { versions: None, .. } => words!(lang, "ack", "确认").into(),
        Message::Reply { versions: Some(versions), .. } => names.assigned(lang, &values_of(versions, rule)),
        Message::Repair { via: Via::Handoff, .. } => say!(lang, "hand over {what}", "移交 {what}"),
        Message::Repair { .. } => say!(lang, "read repair: {what}", "读修复：{what}"),
        Message::Compare(_) => say!(lang, "anti-entropy: {what}", "反熵：{what}"),
        _ => return None,
    })
}
