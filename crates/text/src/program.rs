//! The texts for the real programs' own rules.

use ha_lab_systems::ha::patroni::Ineligible;
use ha_lab_systems::ha::program::Hold;

use super::{Lang, Names};

/// Returns the sentence for the log, the caption and the inspector.
pub fn hold(lang: Lang, node: &str, hold: Hold, names: &Names) -> String {
    let reason = match hold {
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
            say!(lang, "it has restarted, and has to rejoin a working group", "它重启过，必须先重新加入正常运行的组")
        }
        Hold::Arbiter => say!(lang, "it is an arbiter, and has no data", "它是仲裁节点，不存数据"),
    };
    say!(lang, "{node} can't take over: {reason}.", "{node} 不能接管：{reason}。")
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
pub(super) fn produced(lang: Lang, is_stored: bool) -> String {
    if is_stored {
        say!(lang, "a write with acks=0 has reached the log.", "一次 acks=0 的写入已进入日志。")
    } else {
        say!(lang, "a write with acks=0 is lost without an error.", "一次 acks=0 的写入已丢失，且没有报错。")
    }
}
