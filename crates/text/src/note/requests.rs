//! Log messages about client requests, and about how they are routed to the master.

use ha_lab_systems::ha::message::{OpKind, Pos, RequestId};
use ha_lab_systems::ha::note::{Outcome, Stale};

use crate::{Lang, Names};

pub(super) fn issued(lang: Lang, actor: &str, id: RequestId, kind: OpKind, key: u8) -> String {
    let (subject, op) = (request(lang, id), operation(lang, kind, key));
    say!(lang, "{actor} issues {subject}: {op}.", "{actor} 发出{subject}：{op}。")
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
    let (subject, op, at) = (request(lang, id), operation(lang, kind, key), version.index);
    match (outcome, kind) {
        (Outcome::Done, _) if names.stateless => {
            say!(lang, "{subject} of {actor} succeeded: {op}.", "{actor} 的{subject} 成功：{op}。")
        }
        (Outcome::Done, OpKind::Read) => say!(
            lang,
            "{subject} of {actor} succeeded: {op} gave the version of log {at}.",
            "{actor} 的{subject} 成功：{op}，读到日志 {at} 的版本。"
        ),
        (Outcome::Done, _) => {
            say!(
                lang,
                "{subject} of {actor} succeeded: {op} is log {at}.",
                "{actor} 的{subject} 成功：{op}，位于日志 {at}。"
            )
        }
        (Outcome::Failed, _) => say!(
            lang,
            "{subject} of {actor} failed: {op}; surely without effect.",
            "{actor} 的{subject} 失败：{op}；确定没有生效。"
        ),
        (Outcome::Unknown, OpKind::Read) => {
            say!(
                lang,
                "{subject} of {actor} was not answered in time: {op}.",
                "{actor} 的{subject} 超时，没有得到响应：{op}。"
            )
        }
        (Outcome::Unknown, _) => say!(
            lang,
            "{subject} of {actor} was not answered in time: {op} may or may not have been done.",
            "{actor} 的{subject} 超时，没有得到响应：{op} 可能已生效，也可能没有。"
        ),
    }
}

pub(super) fn acknowledged(lang: Lang, actor: &str, id: RequestId, at: u32, standbys: u8, names: &Names) -> String {
    let (subject, site) = (request(lang, id), u32::from(id.site) + 1);
    let have = match standbys {
        _ if names.shared_storage => words!(lang, "the shared storage has it", "已写入共享存储").into(),
        0 => words!(lang, "no standby has it yet", "还没有备节点收到").into(),
        1 => words!(lang, "one standby has it", "1 个备节点已收到").into(),
        n => say!(lang, "{n} standbys have it", "{n} 个备节点已收到"),
    };
    say!(
        lang,
        "{actor} acknowledges {subject} of site {site} at log {at}: {have}.",
        "{actor} 确认站点 {site} 的{subject}，日志 {at}：{have}。"
    )
}

pub(super) fn routed(lang: Lang, actor: &str, to: &str, epoch: u32) -> String {
    if epoch == 0 {
        say!(lang, "{actor} now sends writes to {to}.", "{actor} 现在把写请求发往 {to}。")
    } else {
        say!(lang, "{actor} now sends writes to {to}, epoch {epoch}.", "{actor} 现在把写请求发往 {to}，纪元 {epoch}。")
    }
}

pub(super) fn tries(lang: Lang, actor: &str, node: &str) -> String {
    say!(lang, "{actor} tries {node}.", "{actor} 改试 {node}。")
}

pub(super) fn health(lang: Lang, actor: &str, node: &str, up: bool) -> String {
    if up {
        say!(
            lang,
            "{actor} takes {node} in again: its health checks succeed.",
            "{actor} 重新启用 {node}：健康检查通过。"
        )
    } else {
        say!(lang, "{actor} takes {node} out: its health checks fail.", "{actor} 摘除 {node}：健康检查失败。")
    }
}

pub(super) fn stale_refused(lang: Lang, actor: &str, from: &str, rejected: Stale, epoch: u32, newest: u32) -> String {
    let rejected = stale(lang, rejected);
    say!(
        lang,
        "{actor} refuses {rejected} from {from}: its epoch {epoch} is over, the newest is {newest}.",
        "{actor} 拒绝来自 {from} 的{rejected}：纪元 {epoch} 已过时，最新纪元是 {newest}。"
    )
}

pub(super) fn turned_gray(lang: Lang, actor: &str, hang: bool) -> String {
    if hang {
        say!(
            lang,
            "{actor} turns gray: requests hang, though it answers heartbeats.",
            "{actor} 出现灰色故障：请求挂起，但仍响应心跳。"
        )
    } else {
        say!(
            lang,
            "{actor} turns gray: requests fail, though it answers heartbeats.",
            "{actor} 出现灰色故障：请求出错，但仍响应心跳。"
        )
    }
}

fn request(lang: Lang, id: RequestId) -> String {
    let number = id.ordinal;
    if id.canary {
        say!(lang, "canary {number}", "探测 {number}")
    } else {
        say!(lang, "request {number}", "请求 {number}")
    }
}

fn operation(lang: Lang, kind: OpKind, key: u8) -> String {
    match kind {
        OpKind::Read => say!(lang, "read of key {key}", "读键 {key}"),
        OpKind::Write => say!(lang, "write of key {key}", "写键 {key}"),
        OpKind::Poison => say!(lang, "poison write of key {key}", "写毒丸到键 {key}"),
    }
}

fn stale(lang: Lang, rejected: Stale) -> &'static str {
    match rejected {
        Stale::Append => words!(lang, "replication", "日志复制"),
        Stale::Response => words!(lang, "an answer to a client", "客户端响应"),
        Stale::Route => words!(lang, "a claim to be master", "主节点声明"),
        Stale::Heartbeat => words!(lang, "a heartbeat", "心跳"),
        Stale::Storage => words!(lang, "a write", "写入"),
    }
}
