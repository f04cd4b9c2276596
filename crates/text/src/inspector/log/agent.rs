//! Log messages about agents that supervise a database, and about monitors that defer a failover.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::note::{AgentNote, Deferral};

use crate::stage::card::countdown;
use crate::{Lang, length};

/// Returns the log message for a note of the agent on `actor`.
pub(crate) fn note(lang: Lang, actor: &str, note: AgentNote) -> String {
    match note {
        AgentNote::Crashed => {
            say!(
                lang,
                "the database on {actor} is down, and its agent keeps running.",
                "{actor} 的数据库已崩溃，守护进程仍在运行。"
            )
        }
        AgentNote::Restarting { takes_us } => {
            let takes = length(lang, takes_us);
            say!(
                lang,
                "the agent on {actor} finds the database down and restarts it, which takes {takes}.",
                "{actor} 的守护进程发现数据库已停止，开始就地重启，需要 {takes}。"
            )
        }
        AgentNote::RestartOrdered { takes_us } => {
            let takes = length(lang, takes_us);
            say!(
                lang,
                "the agent on {actor} stops the database and starts it again, which takes up to {takes}.",
                "{actor} 的守护进程停止数据库并重新启动，最多需要 {takes}。"
            )
        }
        AgentNote::Exited => say!(
            lang,
            "the agent on {actor} exits. In maintenance mode, it leaves the database running.",
            "{actor} 的守护进程退出。集群处于维护模式，所以数据库继续运行。"
        ),
        AgentNote::Resumed => say!(
            lang,
            "the agent on {actor} has started, and finds the database running.",
            "{actor} 的守护进程已启动，发现数据库仍在运行。"
        ),
        AgentNote::ReleasesLock => say!(
            lang,
            "{actor} releases the leader lock, because its database did not start within the start timeout.",
            "{actor} 的数据库没能在启动超时内恢复，于是释放主节点锁。"
        ),
        AgentNote::Lagging { behind, .. } => lagging(lang, actor, behind),
        AgentNote::Started => say!(lang, "the database on {actor} is running again.", "{actor} 的数据库已恢复运行。"),
    }
}

/// Explains why a lagging standby is not promoted.
pub(crate) fn lagging(lang: Lang, actor: &str, behind: u32) -> String {
    say!(
        lang,
        "{actor} can't be promoted: it is {behind} writes behind, which exceeds the lag limit.",
        "{actor} 落后 {behind} 次写入，超过了复制延迟上限，不能升为主节点。"
    )
}

/// Explains why `actor` doesn't start a failover yet.
pub(crate) fn deferred(lang: Lang, actor: &str, why: Deferral, left_us: Micros) -> String {
    let left = countdown(lang, left_us);
    if why == Deferral::Cooldown {
        say!(
            lang,
            "{actor} doesn't take over: after the last failover, automatic failover is blocked for another {left}.",
            "{actor} 暂不接管：故障转移冷却期还剩 {left}。"
        )
    } else {
        say!(
            lang,
            "{actor} doesn't confirm the failure yet: its replication connection times out in {left}.",
            "{actor} 暂不确认主节点故障：复制连接将在 {left}后超时。"
        )
    }
}
