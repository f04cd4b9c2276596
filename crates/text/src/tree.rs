//! Log messages for ZooKeeper's znodes and the election recipe that uses them.

use ha_lab_systems::ha::cluster::registry::Note;
use ha_lab_systems::ha::cluster::tree::{Change, Event, Path};
use ha_lab_systems::ha::message::{Brief, Kind};

use super::{Lang, Names};

/// Returns the log message for a note of `actor` about a znode.
pub(super) fn note(lang: Lang, actor: &str, note: &Note, names: &Names) -> String {
    match *note {
        Note::Znode { path, change: Change::Created { owner: Some(worker) } } => {
            let worker = names.node(worker);
            say!(
                lang,
                "{actor} creates znode {path}: ephemeral, it goes with the session of {worker}.",
                "{actor} 创建 znode {path}：临时节点，随 {worker} 的会话一起消失。"
            )
        }
        Note::Znode { path, change: Change::Created { owner: None } } => {
            say!(lang, "{actor} creates znode {path}: persistent.", "{actor} 创建 znode {path}：持久节点。")
        }
        Note::Znode { path, change: Change::Set { version } } => {
            say!(
                lang,
                "{actor} sets the data of znode {path}: version {version}.",
                "{actor} 更新 znode {path} 的数据：版本 {version}。"
            )
        }
        Note::Znode { path, change: Change::Deleted } => {
            say!(lang, "{actor} deletes znode {path}.", "{actor} 删除 znode {path}。")
        }
        Note::Waits { on } if on.number().is_none() => {
            say!(
                lang,
                "{actor} waits for its turn, and watches all children of {on}.",
                "{actor} 等待轮到自己，监听 {on} 的全部子节点。"
            )
        }
        Note::Waits { on } => {
            say!(
                lang,
                "{actor} waits for its turn, and watches only the node before its own: {on}.",
                "{actor} 等待轮到自己，只监听排在它前面的节点 {on}。"
            )
        }
        Note::NodeFired { path, event } => {
            let change = happened(lang, event);
            say!(lang, "the watch of {actor} on {path} fires: {change}.", "{actor} 对 {path} 的监听触发：{change}。")
        }
        Note::Coordinates { node, on: true } => {
            say!(
                lang,
                "{actor} coordinates the workers: no number is lower than that of its node {node}.",
                "{actor} 成为协调者：没有比它的节点 {node} 更小的序号。"
            )
        }
        Note::Coordinates { node, on: false } => {
            say!(
                lang,
                "{actor} no longer coordinates: its node {node} goes with its session.",
                "{actor} 不再是协调者：它的节点 {node} 随会话一起消失。"
            )
        }
        _ => String::new(),
    }
}

fn happened(lang: Lang, event: Event) -> &'static str {
    match event {
        Event::Created => words!(lang, "it was created", "节点已创建"),
        Event::Changed => words!(lang, "its data have changed", "数据已改变"),
        Event::Deleted => words!(lang, "it is deleted", "节点已删除"),
        Event::Children => words!(lang, "its children have changed", "子节点有变化"),
    }
}

/// Describes the key fields of a request, response or watch event.
pub(super) fn details(lang: Lang, brief: &Brief) -> String {
    let Brief { kind, number, count, .. } = *brief;
    let path = number.checked_sub(1).map_or(Path::ELECTION, |number| Path::CANDIDATE.numbered(number));
    match kind {
        Kind::Look if count == 1 => say!(lang, "{path}, with a watch", "{path}，并设置监听"),
        Kind::Look => path.to_string(),
        Kind::Found if count == 0 => words!(lang, "no such node", "没有该节点").into(),
        Kind::Found if number == 0 => words!(lang, "it is there", "节点存在").into(),
        Kind::Found => say!(lang, "{number} children", "{number} 个子节点"),
        _ => {
            let events = [Event::Created, Event::Changed, Event::Deleted, Event::Children];
            let event = events.into_iter().find(|event| *event as u32 == count);
            let change = happened(lang, event.unwrap_or(Event::Children));
            say!(lang, "{path}: {change}", "{path}：{change}")
        }
    }
}
