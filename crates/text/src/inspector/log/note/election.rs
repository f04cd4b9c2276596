//! Log messages about detecting a failed master and choosing the next one.

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::message::Refusal;

use crate::{Lang, Names, duration};

/// The result of an election.
#[derive(Clone, Copy)]
pub(super) struct Tally {
    pub votes: u8,
    pub needed: u8,
    pub voters: usize,
}

pub(super) fn suspected(lang: Lang, machine: MachineId, master: &str, silent_us: Micros, names: &Names) -> String {
    let (actor, silent) = (names.name(lang, machine), duration(lang, silent_us));
    if matches!(names.part(machine), Some(Part::Sentinel(_))) {
        say!(
            lang,
            "{actor} marks {master} as subjectively down: no reply to PING for {silent}.",
            "{actor} 判定 {master} 主观下线：PING 已有 {silent}没有得到响应。"
        )
    } else {
        say!(
            lang,
            "{actor} suspects {master}: no heartbeat for {silent}.",
            "{actor} 怀疑 {master} 已失效：已有 {silent}没有收到心跳。"
        )
    }
}

pub(super) fn no_master(lang: Lang, actor: &str, silent_us: Micros) -> String {
    let silent = duration(lang, silent_us);
    say!(lang, "{actor} has not heard from any master for {silent}.", "{actor} 已有 {silent}没有收到任何主节点的消息。")
}

pub(super) fn trusted(lang: Lang, actor: &str, master: &str) -> String {
    say!(
        lang,
        "{actor} receives a heartbeat from {master} and no longer suspects it.",
        "{actor} 重新收到 {master} 的心跳，不再怀疑它。"
    )
}

pub(super) fn master_stopped(lang: Lang, actor: &str, master: &str) -> String {
    say!(
        lang,
        "{actor} learns that {master} has shut down, and doesn't wait for a timeout.",
        "{actor} 得知 {master} 已正常停止，不再等待超时。"
    )
}

pub(super) fn waits_for_all(lang: Lang, actor: &str) -> String {
    say!(
        lang,
        "{actor} can't reach any other node after booting. It won't take over until it has seen them all.",
        "{actor} 重启后联系不上其他节点；与所有节点都建立联系之前不会接管。"
    )
}

pub(super) fn canvassing(lang: Lang, actor: &str, epoch: u32, at: u32, names: &Names) -> String {
    if names.decides_alone {
        say!(
            lang,
            "{actor} prepares to promote itself in epoch {epoch}: it asks the others for their log positions, not \
             for votes. Its own log ends at index {at}.",
            "{actor} 准备自行升为主节点（任期 {epoch}）：只查询其他节点的日志位置，不发起投票。它的最新日志索引为 {at}。"
        )
    } else {
        say!(
            lang,
            "{actor} requests votes to become master in epoch {epoch}; its log ends at index {at}.",
            "{actor} 发起选举（任期 {epoch}），最新日志索引为 {at}。"
        )
    }
}

pub(super) fn voted(
    lang: Lang,
    voter: MachineId,
    candidate: MachineId,
    epoch: u32,
    why: Refusal,
    names: &Names,
) -> String {
    let for_itself = candidate == voter;
    let (actor, candidate) = (names.name(lang, voter), names.name(lang, candidate));
    match why {
        Refusal::None if for_itself => {
            say!(lang, "{actor} votes for itself in epoch {epoch}.", "{actor} 在任期 {epoch} 投票给自己。")
        }
        Refusal::None => {
            say!(lang, "{actor} votes for {candidate} in epoch {epoch}.", "{actor} 在任期 {epoch} 投票给 {candidate}。")
        }
        _ => {
            let why = refusal(lang, why);
            say!(
                lang,
                "{actor} refuses to vote for {candidate} in epoch {epoch}: {why}.",
                "{actor} 在任期 {epoch} 拒绝投票给 {candidate}：{why}。"
            )
        }
    }
}

pub(super) fn decided(
    lang: Lang,
    actor: &str,
    epoch: u32,
    Tally { votes, needed, voters }: Tally,
    logs_read: u8,
    names: &Names,
) -> String {
    let logs = logs_compared(lang, logs_read);
    match needed {
        0 if names.has_lock => say!(
            lang,
            "the manager has made {actor} the master, with fencing token {epoch}.",
            "集群管理器指定 {actor} 为主节点，隔离令牌 {epoch}。"
        ),
        0 => say!(
            lang,
            "the manager has made {actor} the owner, with fencing token {epoch}.",
            "集群管理器指定 {actor} 为归属节点，隔离令牌 {epoch}。"
        ),
        1 => say!(
            lang,
            "{actor} is chosen as master for epoch {epoch} without a vote; {logs}.",
            "{actor} 未经投票被选为主节点（任期 {epoch}）；{logs}。"
        ),
        _ => say!(
            lang,
            "{actor} wins the election for epoch {epoch} with {votes} of {voters} votes ({needed} needed); {logs}.",
            "{actor} 当选主节点（任期 {epoch}）：获得 {voters} 票中的 {votes} 票，需要 {needed} 票；{logs}。"
        ),
    }
}

pub(super) fn canvass_failed(lang: Lang, actor: &str, epoch: u32, Tally { votes, needed, voters }: Tally) -> String {
    say!(
        lang,
        "{actor} loses the election for epoch {epoch} with {votes} of {voters} votes ({needed} needed).",
        "{actor} 未能当选（任期 {epoch}）：只获得 {voters} 票中的 {votes} 票，需要 {needed} 票。"
    )
}

pub(super) fn operator_called(lang: Lang, by: &str, fencing: bool) -> String {
    if fencing {
        say!(
            lang,
            "{by} pages the operator to confirm that the old master is off.",
            "{by} 呼叫值班人员，请求确认旧主节点已关机。"
        )
    } else {
        say!(lang, "{by} pages the operator to choose a new master.", "{by} 呼叫值班人员，请求指定新的主节点。")
    }
}

pub(super) fn operator_acts(lang: Lang, node: &str, epoch: u32) -> String {
    say!(
        lang,
        "the operator promotes {node}: the master of epoch {epoch} is unreachable.",
        "任期 {epoch} 的主节点已失联，值班人员将 {node} 升为主节点。"
    )
}

/// Says how many standbys' logs were compared before a promotion.
pub(super) fn logs_compared(lang: Lang, read: u8) -> String {
    match read {
        0 => words!(lang, "the log is on shared storage", "日志在共享存储上").into(),
        1 => words!(lang, "it checked only its own log", "只检查了自己的日志").into(),
        n => say!(
            lang,
            "it compared the logs of {n} standbys, including its own",
            "共比较了 {n} 个备节点的日志（含自己的）"
        ),
    }
}

/// Returns the reason why a voter refused its vote.
pub fn refusal(lang: Lang, why: Refusal) -> &'static str {
    match why {
        Refusal::None => words!(lang, "it agrees", "它同意"),
        Refusal::HearsMaster => words!(lang, "it still receives heartbeats from the master", "它仍能收到主节点的心跳"),
        Refusal::Leads => words!(lang, "it is master itself, or is being promoted", "它自己是主节点，或正在升主"),
        Refusal::Waits => {
            words!(lang, "another node has been elected and is being promoted", "另一个节点已当选，正在升主")
        }
        Refusal::AlreadyVoted => {
            words!(lang, "it has already voted in this epoch or a newer one", "它在本任期或更新的任期已投过票")
        }
        Refusal::BehindMe => words!(lang, "its own log is ahead of the candidate's", "它的日志比候选人更新"),
        Refusal::NotInSync => words!(lang, "the candidate is not in the in-sync set", "候选人不在同步集中"),
        Refusal::Amnesia => {
            words!(lang, "it lost its voting history with its disk", "它的磁盘已损坏，投票记录丢失")
        }
    }
}
