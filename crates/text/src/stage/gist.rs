//! The short texts on the stage: what matters on a card, why a request failed, and the labels of votes.

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::message::Kind;

use crate::families::cluster::ensemble::epoch_word;
use crate::stage::card::countdown;
use crate::{Lang, MemberActivity, Names, NodeActivity, Terminology, doing, doing_briefly};

/// Returns the text of a card. `is_overdue` says whether a standby has missed a heartbeat.
pub fn activity(lang: Lang, activity: NodeActivity, is_overdue: bool, names: &Names) -> String {
    match activity {
        NodeActivity::Master { lease_us: None, .. } => words!(lang, "accepts writes", "负责写入").into(),
        NodeActivity::Master { lease_us: Some(left), .. } => lease(lang, left),
        NodeActivity::Follows { silent_us, limit_us, .. } if is_overdue => missed(lang, silent_us, limit_us),
        NodeActivity::Follows { master, .. } => {
            let master = names.name(lang, master);
            say!(lang, "follows {master}", "跟随 {master}")
        }
        NodeActivity::Gone { .. } => String::new(),
        NodeActivity::Member(state) => member(lang, state, names),
        NodeActivity::Asks { votes, needed, .. } => tally(lang, votes, needed as u32),
        NodeActivity::Alone { .. } | NodeActivity::Frozen { .. } => doing_briefly(lang, activity, names),
        _ => doing(lang, activity, names),
    }
}

/// Returns the text of a master that has a lease, whether it is running or down.
pub fn lease(lang: Lang, left_us: Micros) -> String {
    if left_us == 0 {
        return words!(lang, "lease expired", "租约已过期").into();
    }
    let left = countdown(lang, left_us);
    say!(lang, "lease expires in {left}", "租约还剩 {left}")
}

/// Labels the machine whose timer the requests wait for.
pub fn waits_up_to(lang: Lang, left_us: Micros) -> String {
    let seconds = left_us.div_ceil(1_000_000);
    say!(lang, "waits ≤ {seconds} s", "还需 ≤ {seconds} 秒")
}

/// Returns the text of a master in failsafe mode.
pub fn failsafe(lang: Lang) -> &'static str {
    words!(lang, "must reach every standby", "须连通所有备节点")
}

fn tally(lang: Lang, votes: u32, needed: u32) -> String {
    let noun = if votes == 1 { "vote" } else { "votes" };
    say!(lang, "has {votes} {noun}, needs {needed}", "已得 {votes} 票，需 {needed} 票")
}

fn missed(lang: Lang, silent_us: Micros, limit_us: Micros) -> String {
    let (silent, limit) = (countdown(lang, silent_us), countdown(lang, limit_us));
    say!(lang, "no heartbeat for {silent}, timeout {limit}", "已 {silent}无心跳，{limit}超时")
}

fn member(lang: Lang, state: MemberActivity, names: &Names) -> String {
    let word = epoch_word(lang, names);
    match state {
        MemberActivity::Leads { term, .. } => format!("{word} {term}"),
        MemberActivity::Follows { term, left_us, .. } | MemberActivity::Waits { term, left_us } => {
            let left = countdown(lang, left_us);
            say!(lang, "{word} {term} · timeout in {left}", "{word} {term} · {left}后超时")
        }
        // The card's badge says that it is a pre-vote.
        MemberActivity::Stands { pre: true, votes, needed, .. } => tally(lang, votes, needed),
        MemberActivity::Stands { term, votes, needed, .. } => format!("{word} {term} · {}", tally(lang, votes, needed)),
        _ => doing(lang, NodeActivity::Member(state), names),
    }
}

/// Returns the text of a running member of a manager.
pub fn term(lang: Lang, term: u32, names: &Names) -> String {
    format!("{} {term}", epoch_word(lang, names))
}

/// Returns the text of a voter that has answered a candidate in this term or epoch.
pub fn voted(lang: Lang, candidate: MachineId, is_granted: bool, term: u32, names: &Names) -> String {
    let (candidate, word) = (names.name(lang, candidate), epoch_word(lang, names));
    let vote = if is_granted {
        say!(lang, "voted for {candidate}", "已投票给 {candidate}")
    } else {
        say!(lang, "voted against {candidate}", "拒绝投票给 {candidate}")
    };
    if names.terminology == Terminology::Pair { vote } else { format!("{word} {term} · {vote}") }
}

/// Returns the text of a candidate that has won its election.
pub fn elected(lang: Lang, votes: u32, voters: u32) -> String {
    say!(lang, "elected with {votes} of {voters} votes", "以 {votes}/{voters} 票当选")
}

/// Returns the text of a node whose log has writes that the master's log doesn't.
pub fn diverged(lang: Lang) -> &'static str {
    words!(lang, "its log has diverged", "日志已分叉")
}

/// Returns the text of a master or leader that another node has replaced.
pub fn replaced(lang: Lang) -> &'static str {
    words!(lang, "replaced, but doesn't know it yet", "已被取代，但还不知情")
}

/// Like [`replaced`], but a leader keeps its term.
pub fn replaced_in(lang: Lang, activity: NodeActivity, names: &Names) -> String {
    let NodeActivity::Member(MemberActivity::Leads { term: own, .. }) = activity else { return replaced(lang).into() };
    let term = term(lang, own, names);
    say!(lang, "{term} · replaced, but doesn't know it", "{term} · 已被取代，但还不知情")
}

/// Returns the text of a master that is cut off from all clients.
pub fn unreachable(lang: Lang) -> &'static str {
    words!(lang, "no client can reach it", "客户端都连不上它")
}

/// Returns the line of a node whose disk is full, or else slow.
pub fn disk_fault(lang: Lang, is_full: bool) -> &'static str {
    if is_full { blocked_writes(lang).disk_full } else { words!(lang, "slow disk", "磁盘变慢") }
}

/// Returns the label of a full disk.
pub fn disk_full(lang: Lang) -> &'static str {
    words!(lang, "disk full", "磁盘已满")
}

/// Returns the label of a slow machine.
pub fn slowed(lang: Lang) -> &'static str {
    words!(lang, "slowed", "运行缓慢")
}

/// Returns the line of a master with a gray failure.
pub fn gray_master(lang: Lang) -> &'static str {
    words!(lang, "runs, but requests fail", "仍在运行，但请求失败")
}

/// Returns the text of a master that is cut off from the standbys that have to confirm its writes.
pub fn cannot_confirm(lang: Lang) -> &'static str {
    words!(lang, "cut off: can't confirm writes", "与备节点失联，无法确认写入")
}

crate::texts::texts! {
    /// The texts of a master while writes fail.
    BlockedWrites;
    disk_full: "can't write: disk full", "磁盘已满，无法写入";
    needs_standby: "writes wait for a standby", "写入在等备节点确认";
    no_clients: "no requests arrive", "收不到请求";
    none_completes: "no write completes", "暂无写入完成";
}

/// Returns the texts of a master while writes fail.
pub fn blocked_writes(lang: Lang) -> &'static BlockedWrites {
    match lang {
        Lang::En => &BlockedWrites::EN,
        Lang::Zh => &BlockedWrites::ZH,
    }
}

/// Returns the text of a spare that the leader refuses while a member is down.
pub fn cannot_join(lang: Lang, member: MachineId, names: &Names) -> String {
    let member = names.name(lang, member);
    say!(lang, "can't join until {member} is back or removed", "{member} 恢复或被移除后才能加入")
}

/// Returns the label that travels with a message of an election.
pub fn vote_label(lang: Lang, kind: Kind) -> Option<&'static str> {
    match kind {
        Kind::Canvass => Some(words!(lang, "vote?", "请投票")),
        Kind::VoteGranted => Some(words!(lang, "yes", "同意")),
        Kind::VoteRefused => Some(words!(lang, "no", "拒绝")),
        _ => None,
    }
}

/// Why a request failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    /// No response arrived in time.
    TimedOut,
    /// The network didn't deliver the request to this machine.
    Unreachable(MachineId),
    /// No process is listening.
    Refused,
    /// The node is not the master or leader.
    NotMaster,
    /// The router has no node to send the request to.
    NoTarget,
    /// The node's queue is full.
    QueueFull,
    /// The node's disk is full.
    DiskFull,
    /// The node's data is corrupt.
    BadData,
    /// The master has too few standbys to accept writes.
    TooFewStandbys,
    /// The node answered with another error.
    Error,
}

/// Returns the label of a failed request.
pub fn failure(lang: Lang, failure: Failure, names: &Names) -> String {
    let label = match failure {
        Failure::TimedOut => words!(lang, "timed out", "请求超时"),
        Failure::Unreachable(to) => {
            let to = names.name(lang, to);
            return say!(lang, "can't reach {to}", "连不上 {to}");
        }
        Failure::Refused => words!(lang, "connection refused", "连接被拒绝"),
        Failure::NotMaster if names.has_owners => words!(lang, "not the owner", "不是归属节点"),
        Failure::NoTarget if names.has_owners => words!(lang, "rejected: no owner", "拒绝：分片无归属"),
        Failure::NotMaster if names.terminology == Terminology::Pair => words!(lang, "not the master", "不是主节点"),
        Failure::NotMaster => words!(lang, "not the leader", "不是领导者"),
        Failure::NoTarget if names.stateless => words!(lang, "no server available", "没有可用节点"),
        Failure::NoTarget => words!(lang, "rejected: no master", "拒绝：没有主节点"),
        Failure::QueueFull => words!(lang, "queue full", "队列已满"),
        Failure::DiskFull => words!(lang, "disk full", "磁盘已满"),
        Failure::BadData => words!(lang, "corrupt data", "数据损坏"),
        Failure::TooFewStandbys => words!(lang, "too few standbys", "备节点不足"),
        Failure::Error => words!(lang, "returns errors", "返回错误"),
    };
    label.to_owned()
}
