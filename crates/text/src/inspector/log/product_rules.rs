//! The texts for the products' own rules.

use ha_lab_systems::ha::group_replication;
use ha_lab_systems::ha::patroni::Ineligible;
use ha_lab_systems::ha::product::Hold;

use crate::{Lang, Names};

/// Returns the sentence for the log, the caption and the inspector.
pub fn hold(lang: Lang, node: &str, hold: Hold, names: &Names) -> String {
    let reason = hold_reason(lang, hold, names);
    say!(lang, "{node} can't take over: {reason}.", "{node} 不能接管：{reason}。")
}

/// Returns the sentence for a change of a group's view.
pub(crate) fn group(lang: Lang, leader: &str, note: group_replication::Note, names: &Names) -> String {
    match note {
        group_replication::Note::Unreachable { member } => {
            let member = names.name(lang, member);
            say!(lang, "{leader} tells the group that {member} is unreachable.", "{leader} 通知全组：{member} 不可达。")
        }
        group_replication::Note::JoinBlocked { node } => {
            let node = names.name(lang, node);
            say!(
                lang,
                "{node} is joining the group, but can't reach every member. Writes wait until it can.",
                "{node} 正在加入组，但连不上部分成员。在连通之前，写入会一直等待。"
            )
        }
    }
}

/// Says why a node can't take over.
pub(crate) fn hold_reason(lang: Lang, hold: Hold, names: &Names) -> String {
    match hold {
        Hold::Patroni(Ineligible::Paused) => say!(lang, "the cluster is in maintenance mode", "集群处于维护模式"),
        Hold::Patroni(Ineligible::NotSynchronous) => say!(lang, "it isn't a synchronous standby", "它不是同步备节点"),
        Hold::Patroni(Ineligible::NotInFailsafeKey) => {
            say!(lang, "it isn't listed in /failsafe", "它不在 /failsafe 的成员列表中")
        }
        Hold::Patroni(Ineligible::Lagging) => say!(lang, "it exceeds the lag limit", "它超过了复制延迟上限"),
        Hold::Patroni(Ineligible::PrimaryAlive) => {
            say!(lang, "it has recently heard from the master", "它不久前还收到过主节点的消息")
        }
        Hold::Patroni(Ineligible::Behind) => say!(lang, "another node has a longer log", "其他节点的日志更新"),
        Hold::Patroni(Ineligible::NoQuorum) => {
            say!(lang, "a node that doesn't answer may have newer writes", "未响应的节点上可能有更新的写入")
        }
        Hold::DeadReplica(replica) => {
            let replica = names.name(lang, replica);
            say!(
                lang,
                "MHA aborted the failover, because {replica} didn't answer",
                "{replica} 没有响应，MHA 已中止故障转移"
            )
        }
        Hold::OutsideGroup => {
            say!(
                lang,
                "it has restarted or was expelled, and has to join a working group or bootstrap a new one (promote)",
                "它重启过或已被驱逐，必须加入正常运行的组，或由运维人员引导（bootstrap）新组"
            )
        }
        Hold::NoGoodReplica => {
            say!(lang, "the Sentinels found no replica that they may promote", "哨兵没有找到可以提升的副本")
        }
        Hold::Replaced => say!(
            lang,
            "it was replaced as master, and the operator has to rejoin it",
            "它是被替换的旧主节点，需要运维人员将其重新加入"
        ),
        Hold::Arbiter => say!(lang, "it is an arbiter, and has no data", "它是仲裁节点，不存数据"),
    }
}

/// Returns the line on the card of a master that was replaced.
pub fn replaced(lang: Lang) -> &'static str {
    words!(lang, "not replicating: needs to rejoin", "未在复制：需要重新加入")
}

/// Says that Redis Cluster isn't modelled.
pub fn no_redis_cluster(lang: Lang) -> &'static str {
    words!(
        lang,
        "Redis Cluster isn't modelled. Its masters hold hash slots and vote on failovers, so Sentinel's results don't apply to it.",
        "本实验室没有模拟 Redis Cluster。它的各个主节点分管哈希槽并投票决定故障转移，因此哨兵模式的结果对它不适用。"
    )
}

/// Returns the line on an arbiter's card.
pub fn arbiter(lang: Lang) -> &'static str {
    words!(lang, "arbiter: votes only", "仲裁节点：只投票")
}

/// Returns the line on a standby's card in Patroni's synchronous modes.
pub fn standby(lang: Lang, is_synchronous: bool) -> &'static str {
    if is_synchronous {
        words!(lang, "synchronous", "同步复制")
    } else {
        words!(lang, "asynchronous", "异步复制")
    }
}

/// Returns the log message for the fate of a write with `acks=0`.
pub(crate) fn produced(lang: Lang, is_stored: bool) -> String {
    if is_stored {
        say!(lang, "a write with acks=0 has reached the log.", "一次 acks=0 的写入已进入日志。")
    } else {
        say!(lang, "a write with acks=0 is lost without an error.", "一次 acks=0 的写入已丢失，且没有报错。")
    }
}
