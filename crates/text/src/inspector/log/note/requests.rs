//! Log messages about client requests, and about how they are routed to the master.

use ha_lab_systems::ha::message::{OpKind, Pos, RequestId};
use ha_lab_systems::ha::note::{Outcome, Stale};

use crate::{Lang, Names};

pub(super) fn issued(lang: Lang, actor: &str, id: RequestId, kind: OpKind, key: u8, names: &Names) -> String {
    let (subject, op) = (request(lang, id, names), operation(lang, kind, key, names));
    say!(lang, "{actor} issues {subject}: {op}.", "{actor} 发出{subject}：{op}。")
}

pub(super) fn logged(lang: Lang, actor: &str, id: RequestId, at: u32, names: &Names) -> String {
    let subject = request(lang, id, names);
    say!(lang, "{actor} has {subject} at log index {at}.", "{actor} 把{subject}记在日志索引 {at} 处。")
}

pub(super) fn finished(
    lang: Lang,
    actor: &str,
    id: RequestId,
    (kind, key): (OpKind, u8),
    outcome: Outcome,
    version: Pos,
    names: &Names,
) -> String {
    let (subject, op, at) = (request(lang, id, names), operation(lang, kind, key, names), version.index);
    match (outcome, kind) {
        (Outcome::Done, _) if names.stateless => {
            say!(lang, "{subject} from {actor} succeeded: {op}.", "{actor} 的{subject} 成功：{op}。")
        }
        (Outcome::Done, OpKind::Read) => say!(
            lang,
            "{subject} from {actor} succeeded: {op} returned the value at log index {at}.",
            "{actor} 的{subject} 成功：{op}，返回日志索引 {at} 处的值。"
        ),
        (Outcome::Done, _) => {
            say!(
                lang,
                "{subject} from {actor} succeeded: {op} is at log index {at}.",
                "{actor} 的{subject} 成功：{op}，日志索引为 {at}。"
            )
        }
        (Outcome::Failed, _) => {
            say!(lang, "{subject} from {actor} failed: {op} had no effect.", "{actor} 的{subject} 失败：{op}，未生效。")
        }
        (Outcome::Unknown, OpKind::Read) => {
            say!(lang, "{subject} from {actor} timed out: {op}.", "{actor} 的{subject} 超时：{op}。")
        }
        (Outcome::Unknown, _) => say!(
            lang,
            "{subject} from {actor} timed out: {op} may or may not have been applied.",
            "{actor} 的{subject} 超时：{op}，是否生效未知。"
        ),
    }
}

pub(super) fn acknowledged(lang: Lang, actor: &str, id: RequestId, at: u32, standbys: u8, names: &Names) -> String {
    let (subject, clients) = (request(lang, id, names), names.clients(lang, id.client_group));
    let have = match standbys {
        _ if names.shared_storage => words!(lang, "the shared storage has it", "已写入共享存储").into(),
        0 => words!(lang, "no standby has it yet", "还没有备节点收到").into(),
        1 => words!(lang, "one standby has it", "1 个备节点已收到").into(),
        n => say!(lang, "{n} standbys have it", "{n} 个备节点已收到"),
    };
    say!(
        lang,
        "{actor} acknowledges {subject} from {clients} at log index {at}: {have}.",
        "{actor} 确认 {clients} 的{subject}（日志索引 {at}）：{have}。"
    )
}

pub(super) fn routed(lang: Lang, actor: &str, to: &str, epoch: u32) -> String {
    if epoch == 0 {
        say!(lang, "{actor} now sends writes to {to}.", "{actor} 现在把写请求发往 {to}。")
    } else {
        say!(
            lang,
            "{actor} now sends writes to {to}, epoch {epoch}.",
            "{actor} 现在把写请求发往 {to}（任期 {epoch}）。"
        )
    }
}

pub(super) fn tries(lang: Lang, actor: &str, node: &str) -> String {
    say!(lang, "{actor} tries {node}.", "{actor} 尝试连接 {node}。")
}

pub(super) fn health(lang: Lang, actor: &str, node: &str, up: bool) -> String {
    if up {
        say!(lang, "{actor} marks {node} as up: its health checks pass.", "{actor} 重新启用 {node}：健康检查通过。")
    } else {
        say!(lang, "{actor} marks {node} as down: its health checks fail.", "{actor} 摘除 {node}：健康检查失败。")
    }
}

pub(super) fn stale_refused(lang: Lang, actor: &str, from: &str, rejected: Stale, epoch: u32, newest: u32) -> String {
    let rejected = stale(lang, rejected);
    say!(
        lang,
        "{actor} rejects {rejected} from {from}: epoch {epoch} is stale, and the current epoch is {newest}.",
        "{actor} 拒绝来自 {from} 的{rejected}：任期 {epoch} 已过期，当前任期为 {newest}。"
    )
}

pub(super) fn turned_gray(lang: Lang, actor: &str, hang: bool) -> String {
    if hang {
        say!(
            lang,
            "{actor} has a gray failure: requests hang, but it still responds to heartbeats.",
            "{actor} 出现灰色故障：请求挂起，但仍响应心跳。"
        )
    } else {
        say!(
            lang,
            "{actor} has a gray failure: requests fail, but it still responds to heartbeats.",
            "{actor} 出现灰色故障：请求出错，但仍响应心跳。"
        )
    }
}

fn request(lang: Lang, id: RequestId, names: &Names) -> String {
    let number = id.ordinal;
    if id.is_probe {
        say!(lang, "probe {number}", "探测 {number}")
    } else if let Some(own) = id.own() {
        let request = crate::data::request(lang, own, names);
        say!(lang, "your request ({request})", "你的请求（{request}）")
    } else {
        say!(lang, "request {number}", "请求 {number}")
    }
}

fn operation(lang: Lang, kind: OpKind, key: u8, names: &Names) -> String {
    let key = if key == ha_lab_systems::ha::own_value::KEY { names.variable(lang) } else { key.to_string() };
    match kind {
        OpKind::Read => say!(lang, "read of key {key}", "读取键 {key}"),
        OpKind::Write => say!(lang, "write of key {key}", "写入键 {key}"),
        OpKind::Poison => say!(lang, "poison write of key {key}", "向键 {key} 写入毒丸"),
    }
}

fn stale(lang: Lang, rejected: Stale) -> &'static str {
    match rejected {
        Stale::Append => words!(lang, "replication", "日志复制"),
        Stale::Response => words!(lang, "a client response", "客户端响应"),
        Stale::Route => words!(lang, "a claim to be master", "主节点声明"),
        Stale::Heartbeat => words!(lang, "a heartbeat", "心跳"),
        Stale::Storage => words!(lang, "a write", "写入"),
    }
}
