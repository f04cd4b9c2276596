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
            "{actor} finds {master} subjectively down: its ping has not been answered for {silent}.",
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
    say!(
        lang,
        "{actor} knows no master, and has heard of none for {silent}.",
        "{actor} 不知道谁是主节点，已有 {silent}没有收到任何主节点的消息。"
    )
}

pub(super) fn trusted(lang: Lang, actor: &str, master: &str) -> String {
    say!(lang, "{actor} hears {master} again and trusts it.", "{actor} 重新收到 {master} 的心跳，不再怀疑它。")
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
        "{actor} has booted and hears nobody: it decides nothing before it has heard every other node once.",
        "{actor} 重启后联系不上其他节点：与每个节点都联系上一次之前，它不作任何决定。"
    )
}

pub(super) fn canvassing(lang: Lang, actor: &str, epoch: u32, at: u32, names: &Names) -> String {
    if names.decides_alone {
        say!(
            lang,
            "{actor} means to be master in epoch {epoch}: it asks the others how far their logs reach, not for votes; its \
                 own ends at {at}.",
            "{actor} 打算在纪元 {epoch} 成为主节点：只询问其他节点的日志进度，不需要投票；自己的日志到 {at} 为止。"
        )
    } else {
        say!(
            lang,
            "{actor} asks the voters whether it may be master in epoch {epoch}; its log ends at {at}.",
            "{actor} 向投票成员征询能否在纪元 {epoch} 成为主节点；它的日志到 {at} 为止。"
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
            say!(lang, "{actor} votes for itself in epoch {epoch}.", "{actor} 在纪元 {epoch} 投票给自己。")
        }
        Refusal::None => {
            say!(lang, "{actor} votes for {candidate} in epoch {epoch}.", "{actor} 在纪元 {epoch} 投票给 {candidate}。")
        }
        _ => {
            let why = refusal(lang, why);
            say!(
                lang,
                "{actor} refuses {candidate} its vote in epoch {epoch}: {why}.",
                "{actor} 在纪元 {epoch} 拒绝投票给 {candidate}：{why}。"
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
) -> String {
    let logs = logs_compared(lang, logs_read);
    match needed {
        0 => say!(
            lang,
            "the manager has made {actor} the owner, under fencing token {epoch}.",
            "集群管理器指定 {actor} 为归属节点，隔离令牌 {epoch}。"
        ),
        1 => say!(
            lang,
            "{actor} is to be master in epoch {epoch}: that takes no votes; {logs}.",
            "决定由 {actor} 在纪元 {epoch} 成为主节点：无需投票；{logs}。"
        ),
        _ => say!(
            lang,
            "{actor} is to be master in epoch {epoch}: {votes} of {voters} voters agreed, {needed} were needed; {logs}.",
            "决定由 {actor} 在纪元 {epoch} 成为主节点：{voters} 个投票成员中 {votes} 个同意，需要 {needed} 个；{logs}。"
        ),
    }
}

pub(super) fn canvass_failed(lang: Lang, actor: &str, epoch: u32, Tally { votes, needed, voters }: Tally) -> String {
    say!(
        lang,
        "{actor} may not be master in epoch {epoch}: {votes} of {voters} voters agreed, {needed} were needed.",
        "{actor} 未能在纪元 {epoch} 成为主节点：{voters} 个投票成员中只有 {votes} 个同意，需要 {needed} 个。"
    )
}

pub(super) fn operator_called(lang: Lang, by: &str, fencing: bool) -> String {
    if fencing {
        say!(
            lang,
            "{by} calls the operator: somebody has to make sure that the old master is off.",
            "{by} 呼叫值班人员：需要有人确认旧主节点已关机。"
        )
    } else {
        say!(
            lang,
            "{by} calls the operator: somebody has to decide who is master.",
            "{by} 呼叫值班人员：需要有人决定谁来当主节点。"
        )
    }
}

pub(super) fn operator_acts(lang: Lang, node: &str, epoch: u32) -> String {
    say!(
        lang,
        "the operator orders {node} to become master: the master of epoch {epoch} is lost.",
        "纪元 {epoch} 的主节点已失去联系，值班人员命令 {node} 接任主节点。"
    )
}

/// Says how many standbys' logs were compared before a promotion.
pub(super) fn logs_compared(lang: Lang, read: u8) -> String {
    match read {
        0 => words!(lang, "the log is on the shared storage", "日志在共享存储上").into(),
        1 => words!(lang, "it has read its own log only", "只看过自己的日志").into(),
        n => say!(lang, "{n} standby logs were read, its own included", "共比较了 {n} 个备节点的日志（含自己的）"),
    }
}

/// Returns the reason why a voter refused its vote.
pub fn refusal(lang: Lang, why: Refusal) -> &'static str {
    match why {
        Refusal::None => words!(lang, "it agrees", "它同意"),
        Refusal::HearsMaster => words!(lang, "it still hears the master", "它仍能收到主节点的心跳"),
        Refusal::Leads => words!(lang, "it is master itself, or about to be", "它自己就是主节点，或即将就任"),
        Refusal::Waits => words!(lang, "another was chosen, and gets time to open", "已选出另一个节点，正等它就任"),
        Refusal::AlreadyVoted => {
            words!(lang, "it has voted in this epoch or a newer one", "它在本纪元或更新的纪元已投过票")
        }
        Refusal::BehindMe => words!(lang, "its own log is more advanced", "它自己的日志更新"),
        Refusal::NotInSync => words!(lang, "the candidate is not in the in-sync set", "候选节点不在同步集中"),
        Refusal::Amnesia => {
            words!(lang, "it lost its disk and with it what it had promised", "它的磁盘已损坏，不记得承诺过什么")
        }
    }
}
