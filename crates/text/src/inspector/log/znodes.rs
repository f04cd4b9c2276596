//! Log messages for ZooKeeper's znodes and the election recipe that uses them.

use ha_lab_systems::ha::manager::registry::Note;
use ha_lab_systems::ha::manager::tree::{Change, Event, Path};
use ha_lab_systems::ha::message::{Brief, Detail, Kind};

use crate::{Lang, Names};

/// Returns the log message for a note of `actor` about a znode.
pub(crate) fn note(lang: Lang, actor: &str, note: &Note, names: &Names) -> String {
    match *note {
        Note::Znode { path, change: Change::Created { owner: Some(worker) } } => {
            let worker = names.node(worker);
            say!(
                lang,
                "{actor} creates the ephemeral znode {path}, owned by the session of {worker}.",
                "{actor} 创建临时节点 {path}，属于 {worker} 的会话。"
            )
        }
        Note::Znode { path, change: Change::Created { owner: None } } => {
            say!(lang, "{actor} creates the persistent znode {path}.", "{actor} 创建持久节点 {path}。")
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
                "{actor} 排队等待，监听 {on} 的全部子节点。"
            )
        }
        Note::Waits { on } => {
            say!(
                lang,
                "{actor} waits for its turn, and watches only its predecessor, {on}.",
                "{actor} 排队等待，只监听前驱节点 {on}。"
            )
        }
        Note::NodeFired { path, event } => {
            let change = happened(lang, event);
            say!(lang, "{actor}'s watch on {path} fires: {change}.", "{actor} 对 {path} 的监听触发：{change}。")
        }
        Note::Coordinates { node, on: true } => {
            say!(
                lang,
                "{actor} becomes the coordinator: its znode {node} has the lowest sequence number.",
                "{actor} 成为协调者：它的节点 {node} 序号最小。"
            )
        }
        Note::Coordinates { node, on: false } => {
            say!(
                lang,
                "{actor} is no longer the coordinator: its znode {node} is deleted with its session.",
                "{actor} 不再是协调者：它的节点 {node} 随会话结束而删除。"
            )
        }
        _ => String::new(),
    }
}

fn happened(lang: Lang, event: Event) -> &'static str {
    match event {
        Event::Created => words!(lang, "it was created", "节点已创建"),
        Event::Changed => words!(lang, "its data has changed", "数据已改变"),
        Event::Deleted => words!(lang, "it was deleted", "节点已删除"),
        Event::Children => words!(lang, "its children have changed", "子节点有变化"),
    }
}

/// Describes the key fields of a request, response or watch event.
pub(crate) fn details(lang: Lang, brief: &Brief) -> String {
    let Brief { kind, number, .. } = *brief;
    let detail = brief.detail();
    let path = number.checked_sub(1).map_or(Path::ELECTION, |number| Path::CANDIDATE.numbered(number));
    match kind {
        Kind::Look if detail == Detail::SetsWatch => say!(lang, "{path}, with a watch", "{path}，并设置监听"),
        Kind::Look => path.to_string(),
        Kind::Found if detail != Detail::Exists => words!(lang, "no such znode", "节点不存在").into(),
        Kind::Found if number == 0 => words!(lang, "the znode exists", "节点存在").into(),
        Kind::Found => say!(lang, "{number} children", "{number} 个子节点"),
        _ => {
            let change = happened(lang, if let Detail::Watch(event) = detail { event } else { Event::Children });
            say!(lang, "{path}: {change}", "{path}：{change}")
        }
    }
}
