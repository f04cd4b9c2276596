//! The status line on a node's card, and the short texts next to metrics.

use ha_lab_sim::{MachineId, Micros};

use crate::families::cluster::ensemble::MemberActivity;
use crate::families::member_activity;
use crate::{Lang, Names, Terminology, duration, length, nines, percent, ppm};

/// What a node is doing, with the numbers for its status line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeActivity {
    /// The node is master and accepts writes.
    Master {
        /// The master's epoch.
        epoch: u32,
        /// Time until the next heartbeat.
        beat_us: Micros,
        /// Time until the lease expires, if there is one.
        lease_us: Option<Micros>,
    },
    /// The node follows a master.
    Follows {
        /// The master.
        master: MachineId,
        /// Time since the last heartbeat.
        silent_us: Micros,
        /// The heartbeat timeout.
        limit_us: Micros,
    },
    /// The node suspects that its master has failed.
    Suspects {
        /// The suspected master.
        master: MachineId,
        /// Time since the last heartbeat.
        silent_us: Micros,
    },
    /// The node has started and has not heard from a master.
    Alone {
        /// Time until it looks for a master itself.
        left_us: Micros,
    },
    /// The node is requesting votes.
    Asks {
        /// The epoch of the election.
        epoch: u32,
        /// The number of votes granted.
        votes: u32,
        /// The number of votes needed.
        needed: usize,
    },
    /// The node waits until the old master is fenced.
    Fences {
        /// The epoch in which it will be master.
        epoch: u32,
        /// Time until its fencing timer fires, or 0 if none is running.
        left_us: Micros,
    },
    /// The node replays its log, or starts the service.
    Promotes {
        /// The epoch in which it will be master.
        epoch: u32,
        /// Time until that stage ends.
        left_us: Micros,
    },
    /// The node reads the log from shared storage.
    Reads {
        /// The epoch in which it will be master.
        epoch: u32,
    },
    /// The node does a full resync from the master.
    Copies {
        /// Time until the resync ends.
        left_us: Micros,
    },
    /// The node restores a backup.
    Restores {
        /// Time until the restore ends.
        left_us: Micros,
    },
    /// The node is switching over to a standby.
    HandsOver {
        /// The next master.
        to: MachineId,
    },
    /// The node is down.
    Gone {
        /// Its epoch, if it was master when it went down.
        master_in: Option<u32>,
        /// Time since it went down.
        since_us: Micros,
    },
    /// The node is a member of an ensemble.
    Member(MemberActivity),
    /// The node is starting.
    Starts,
    /// The node's database is down, but its agent is running.
    DatabaseDown {
        /// Whether the agent has noticed and is restarting the database.
        restarting: bool,
    },
    /// The node is frozen.
    Frozen {
        /// Time since it froze.
        since_us: Micros,
    },
}

/// Formats a running timer in tenths of a second, or more precisely if it is short.
pub(crate) fn countdown(lang: Lang, us: Micros) -> String {
    if us < 100_000 && us > 0 {
        return length(lang, us / 1_000 * 1_000);
    }
    if us >= 60_000_000 {
        return duration(lang, us);
    }
    let (whole, tenth) = (us / 1_000_000, us / 100_000 % 10);
    say!(lang, "{whole}.{tenth} s", "{whole}.{tenth} 秒")
}

/// Returns the status line of a node's card.
pub fn doing(lang: Lang, doing: NodeActivity, names: &Names) -> String {
    let name = |machine| names.name(lang, machine);
    match doing {
        NodeActivity::Master { epoch, beat_us, lease_us: None } => {
            let beat = countdown(lang, beat_us);
            say!(lang, "epoch {epoch} · next heartbeat in {beat}", "任期 {epoch} · {beat}后发下一次心跳")
        }
        NodeActivity::Master { epoch, lease_us: Some(left), .. } => {
            let left = countdown(lang, left);
            say!(lang, "epoch {epoch} · lease expires in {left}", "任期 {epoch} · 租约还剩 {left}")
        }
        NodeActivity::Follows { master, silent_us, limit_us } => {
            let (master, silent, limit) = (name(master), countdown(lang, silent_us), countdown(lang, limit_us));
            say!(
                lang,
                "follows {master} · heartbeat {silent} ago, timeout {limit}",
                "跟随 {master} · {silent}前收到心跳，{limit}超时"
            )
        }
        NodeActivity::Suspects { master, silent_us } => {
            let (master, silent) = (name(master), countdown(lang, silent_us));
            say!(lang, "suspects {master}: no heartbeat for {silent}", "怀疑 {master} 失效：已 {silent}无心跳")
        }
        NodeActivity::Alone { left_us } => {
            let left = countdown(lang, left_us);
            say!(lang, "no master known; timeout in {left}", "未发现主节点；{left}后超时")
        }
        NodeActivity::Asks { epoch, votes, needed } => {
            say!(
                lang,
                "candidate in epoch {epoch}: has {votes}, needs {needed} votes",
                "任期 {epoch} 的候选人：已得 {votes} 票，需 {needed} 票"
            )
        }
        NodeActivity::Fences { epoch, left_us: 0 } => {
            say!(lang, "fencing the old master (epoch {epoch})", "正在隔离旧主节点（任期 {epoch}）")
        }
        NodeActivity::Fences { epoch, left_us } => {
            let left = countdown(lang, left_us);
            say!(
                lang,
                "fencing the old master (epoch {epoch}): {left}",
                "正在隔离旧主节点（任期 {epoch}）：还需 {left}"
            )
        }
        NodeActivity::Promotes { epoch, left_us } => {
            let left = countdown(lang, left_us);
            say!(lang, "becoming master (epoch {epoch}): {left} left", "正在升为主节点（任期 {epoch}）：还需 {left}")
        }
        NodeActivity::Reads { epoch } => {
            say!(lang, "reading the shared storage (epoch {epoch})", "正在读取共享存储（任期 {epoch}）")
        }
        NodeActivity::Copies { left_us } => {
            let left = countdown(lang, left_us);
            say!(lang, "full resync: {left} left", "正在全量同步：还需 {left}")
        }
        NodeActivity::Restores { left_us } => {
            let left = countdown(lang, left_us);
            say!(lang, "restoring a backup: {left} left", "正在恢复备份：还需 {left}")
        }
        NodeActivity::HandsOver { to } => {
            let to = name(to);
            say!(lang, "switching over to {to}", "正在切换到 {to}")
        }
        NodeActivity::Gone { master_in: Some(epoch), since_us } if names.terminology == Terminology::Raft => {
            let since = countdown(lang, since_us);
            say!(lang, "was leader of term {epoch} · down for {since}", "曾是任期 {epoch} 的领导者 · 已宕机 {since}")
        }
        NodeActivity::Gone { master_in: Some(epoch), since_us } if names.terminology == Terminology::Zab => {
            let since = countdown(lang, since_us);
            say!(lang, "was leader of epoch {epoch} · down for {since}", "曾是任期 {epoch} 的领导者 · 已宕机 {since}")
        }
        NodeActivity::Gone { master_in: Some(epoch), since_us } => {
            let since = countdown(lang, since_us);
            say!(lang, "was master of epoch {epoch} · down for {since}", "曾是任期 {epoch} 的主节点 · 已宕机 {since}")
        }
        NodeActivity::Gone { master_in: None, since_us } => {
            let since = countdown(lang, since_us);
            say!(lang, "down for {since}", "已宕机 {since}")
        }
        NodeActivity::Member(activity) => member_activity(lang, activity, names, false),
        NodeActivity::DatabaseDown { restarting: true } => {
            words!(lang, "the agent is restarting it", "守护进程正在重启它").into()
        }
        NodeActivity::DatabaseDown { .. } => words!(lang, "the agent hasn't noticed", "守护进程尚未发现").into(),
        NodeActivity::Starts => words!(lang, "starting", "正在启动").into(),
        NodeActivity::Frozen { since_us } => {
            let since = countdown(lang, since_us);
            say!(lang, "frozen for {since}, with its state intact", "已冻结 {since}，状态保持不变")
        }
    }
}

/// Like [`doing`], but short enough for a small card.
pub fn doing_briefly(lang: Lang, activity: NodeActivity, names: &Names) -> String {
    match activity {
        NodeActivity::Master { epoch, .. } => say!(lang, "epoch {epoch}", "任期 {epoch}"),
        NodeActivity::Follows { silent_us, .. } => {
            let silent = countdown(lang, silent_us);
            say!(lang, "heartbeat {silent} ago", "{silent}前有心跳")
        }
        NodeActivity::Suspects { silent_us, .. } => {
            let silent = countdown(lang, silent_us);
            say!(lang, "no heartbeat for {silent}", "已 {silent}无心跳")
        }
        NodeActivity::Alone { .. } => words!(lang, "no master known", "没有主节点").into(),
        NodeActivity::Asks { votes, needed, .. } => say!(lang, "{votes} of {needed} votes", "已得 {votes}/{needed} 票"),
        NodeActivity::Fences { epoch, .. } | NodeActivity::Reads { epoch } => {
            say!(lang, "epoch {epoch}", "任期 {epoch}")
        }
        NodeActivity::Promotes { left_us, .. }
        | NodeActivity::Copies { left_us }
        | NodeActivity::Restores { left_us } => {
            let left = countdown(lang, left_us);
            say!(lang, "{left} left", "还需 {left}")
        }
        NodeActivity::Gone { since_us, .. } => {
            let since = countdown(lang, since_us);
            say!(lang, "down for {since}", "已宕机 {since}")
        }
        NodeActivity::Frozen { since_us } => {
            let since = countdown(lang, since_us);
            say!(lang, "frozen for {since}", "已冻结 {since}")
        }
        NodeActivity::Member(activity) => member_activity(lang, activity, names, true),
        NodeActivity::HandsOver { .. } | NodeActivity::Starts | NodeActivity::DatabaseDown { .. } => {
            doing(lang, activity, names)
        }
    }
}

/// Formats the 99th percentile that follows a typical response time.
pub fn slowest(lang: Lang, p99_us: Micros) -> String {
    let time = duration(lang, p99_us);
    say!(lang, "(p99: {time})", "（p99：{time}）")
}

/// Formats the yearly downtime and the nines that an outage amounts to.
pub fn cost(lang: Lang, yearly_us: Micros, with_nines: f64) -> String {
    let (time, nines) = (duration(lang, yearly_us), nines(lang, Some(with_nines)));
    say!(lang, "→ {time} of downtime a year, {nines}", "发生一次：每年停机 {time}，{nines}")
}

/// Returns the fencing device's status line, which names the machines that it is powering off.
pub fn cuts_power(lang: Lang, targets: impl Iterator<Item = MachineId>, names: &Names) -> String {
    let targets = names.list(lang, targets);
    if targets.is_empty() {
        words!(lang, "idle", "空闲").into()
    } else {
        say!(lang, "powering off {targets}", "正在切断 {targets} 的电源")
    }
}

/// Returns the operator's status line, which names the machines that have called.
pub fn was_called(lang: Lang, callers: impl Iterator<Item = MachineId>, names: &Names) -> String {
    let callers = names.list(lang, callers);
    if callers.is_empty() {
        words!(lang, "not paged", "未收到告警").into()
    } else {
        say!(lang, "paged by {callers}", "收到 {callers} 的告警")
    }
}

/// Returns the shared storage's status line: the end of its log, and the epoch that it is reserved for.
pub fn holds(lang: Lang, last: u32, reserved: Option<u32>) -> String {
    match reserved {
        Some(epoch) => say!(lang, "log {last} · epoch ≥ {epoch}", "日志 {last} · 任期 ≥ {epoch}"),
        None => say!(lang, "log {last} · any epoch", "日志 {last} · 不限任期"),
    }
}

/// Returns the label of a filter for one machine.
pub fn only(lang: Lang, name: &str) -> String {
    say!(lang, "Only {name}", "只看 {name}")
}

/// Describes an objective's monthly error budget, and how much of it is used.
pub fn budget(lang: Lang, objective_ppm: u32, used_us: Micros, allowed_us: Micros) -> String {
    let (objective, allowed) = (ppm(lang, objective_ppm), duration(lang, allowed_us));
    let used = percent(lang, used_us.min(allowed_us), allowed_us.max(1));
    if used_us == 0 {
        return say!(
            lang,
            "An SLO of {objective} allows {allowed} of downtime a month.",
            "{objective} 的目标每月允许中断 {allowed}。"
        );
    }
    say!(
        lang,
        "An SLO of {objective} allows {allowed} of downtime a month; {used} of it is used.",
        "{objective} 的目标每月允许中断 {allowed}，已用去 {used}。"
    )
}

/// The sentence that follows [`budget`] when there are neither probes nor requests.
pub fn objective_not_measured(lang: Lang) -> &'static str {
    words!(lang, " Availability is not measured in this run.", "本次运行没有测量可用性。")
}

#[cfg(test)]
mod tests {
    use ha_lab_systems::ha::Layout;

    use super::*;

    #[test]
    fn a_follower_card_shows_the_last_heartbeat_and_the_timeout() {
        let names = Names::new(&Layout::new(3, false, 0, false, false, false, 1));
        let a = MachineId::from_index(0);
        let follows = NodeActivity::Follows { master: a, silent_us: 640_000, limit_us: 3_000_000 };
        assert_eq!(doing(Lang::En, follows, &names), "follows A · heartbeat 0.6 s ago, timeout 3.0 s");
        assert_eq!(doing(Lang::Zh, follows, &names), "跟随 A · 0.6 秒前收到心跳，3.0 秒超时");
    }
}
