//! The status line on a node's card, and the short texts next to metrics.

use ha_lab_sim::{MachineId, Micros};

use super::ensemble::{MemberActivity, membership};
use super::{Lang, Names, Terminology, duration, length, nines, percent, ppm};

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
    /// The node starts the service and replays its log.
    Replays {
        /// The epoch in which it will be master.
        epoch: u32,
        /// Time until it accepts writes.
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
pub(super) fn countdown(lang: Lang, us: Micros) -> String {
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
            say!(lang, "epoch {epoch} · next heartbeat in {beat}", "纪元 {epoch} · {beat}后发下一次心跳")
        }
        NodeActivity::Master { epoch, lease_us: Some(left), .. } => {
            let left = countdown(lang, left);
            say!(lang, "epoch {epoch} · its lease runs for {left} more", "纪元 {epoch} · 租约还剩 {left}")
        }
        NodeActivity::Follows { master, silent_us, limit_us } => {
            let (master, silent, limit) = (name(master), countdown(lang, silent_us), countdown(lang, limit_us));
            say!(
                lang,
                "follows {master} · heard {silent} ago, limit {limit}",
                "跟随 {master} · {silent}前收到心跳，上限 {limit}"
            )
        }
        NodeActivity::Suspects { master, silent_us } => {
            let (master, silent) = (name(master), countdown(lang, silent_us));
            say!(lang, "suspects {master}: silent for {silent}", "怀疑 {master} 失效：已静默 {silent}")
        }
        NodeActivity::Alone { left_us } => {
            let left = countdown(lang, left_us);
            say!(lang, "has heard no master; looks for one in {left}", "尚无主节点消息；{left}后自行寻找")
        }
        NodeActivity::Asks { epoch, votes, needed } => {
            say!(
                lang,
                "asks for votes in epoch {epoch}: has {votes} of {needed}",
                "在纪元 {epoch} 拉票：已有 {votes} 票，需 {needed} 票"
            )
        }
        NodeActivity::Fences { epoch, left_us: 0 } => {
            say!(lang, "fences the old master, for epoch {epoch}", "为纪元 {epoch} 隔离旧主节点")
        }
        NodeActivity::Fences { epoch, left_us } => {
            let left = countdown(lang, left_us);
            say!(lang, "fences the old master, for epoch {epoch}: {left}", "为纪元 {epoch} 隔离旧主节点：还需 {left}")
        }
        NodeActivity::Replays { epoch, left_us } => {
            let left = countdown(lang, left_us);
            say!(lang, "starts up for epoch {epoch}: {left} to go", "为纪元 {epoch} 启动：还需 {left}")
        }
        NodeActivity::Reads { epoch } => {
            say!(lang, "reads the shared storage, for epoch {epoch}", "为纪元 {epoch} 读取共享存储")
        }
        NodeActivity::Copies { left_us } => {
            let left = countdown(lang, left_us);
            say!(lang, "copies all data: {left} to go", "正在全量复制数据：还需 {left}")
        }
        NodeActivity::Restores { left_us } => {
            let left = countdown(lang, left_us);
            say!(lang, "restores its backup: {left} to go", "正在恢复备份：还需 {left}")
        }
        NodeActivity::HandsOver { to } => {
            let to = name(to);
            say!(lang, "takes no more writes: hands over to {to}", "不再接受写入：正在移交给 {to}")
        }
        NodeActivity::Gone { master_in: Some(epoch), since_us } if names.dialect == Terminology::Raft => {
            let since = countdown(lang, since_us);
            say!(lang, "was leader of term {epoch} · down for {since}", "曾是任期 {epoch} 的领导者 · 已宕机 {since}")
        }
        NodeActivity::Gone { master_in: Some(epoch), since_us } if names.dialect == Terminology::Zab => {
            let since = countdown(lang, since_us);
            say!(lang, "was leader of epoch {epoch} · down for {since}", "曾是纪元 {epoch} 的领导者 · 已宕机 {since}")
        }
        NodeActivity::Gone { master_in: Some(epoch), since_us } => {
            let since = countdown(lang, since_us);
            say!(lang, "was master of epoch {epoch} · down for {since}", "曾是纪元 {epoch} 的主节点 · 已宕机 {since}")
        }
        NodeActivity::Gone { master_in: None, since_us } => {
            let since = countdown(lang, since_us);
            say!(lang, "down for {since}", "已宕机 {since}")
        }
        NodeActivity::Member(activity) => membership(lang, activity, names, false),
        NodeActivity::DatabaseDown { restarting: true } => {
            words!(lang, "agent restarts it", "守护进程正在重启它").into()
        }
        NodeActivity::DatabaseDown { .. } => words!(lang, "agent hasn't noticed", "守护进程尚未发现").into(),
        NodeActivity::Starts => words!(lang, "is starting", "正在启动").into(),
        NodeActivity::Frozen { since_us } => {
            let since = countdown(lang, since_us);
            say!(lang, "frozen for {since}; still believes what it did", "已冻结 {since}；以为一切如旧")
        }
    }
}

/// Like [`doing`], but short enough for a small card.
pub fn doing_briefly(lang: Lang, activity: NodeActivity, names: &Names) -> String {
    match activity {
        NodeActivity::Master { epoch, .. } => say!(lang, "epoch {epoch}", "纪元 {epoch}"),
        NodeActivity::Follows { silent_us, .. } => {
            let silent = countdown(lang, silent_us);
            say!(lang, "heard {silent} ago", "{silent}前有心跳")
        }
        NodeActivity::Suspects { silent_us, .. } => {
            let silent = countdown(lang, silent_us);
            say!(lang, "silent for {silent}", "已静默 {silent}")
        }
        NodeActivity::Alone { .. } => words!(lang, "hears no master", "没有主节点").into(),
        NodeActivity::Asks { votes, needed, .. } => say!(lang, "{votes} of {needed} votes", "已得 {votes}/{needed} 票"),
        NodeActivity::Fences { epoch, .. } | NodeActivity::Reads { epoch } => {
            say!(lang, "for epoch {epoch}", "为纪元 {epoch}")
        }
        NodeActivity::Replays { left_us, .. }
        | NodeActivity::Copies { left_us }
        | NodeActivity::Restores { left_us } => {
            let left = countdown(lang, left_us);
            say!(lang, "{left} to go", "还需 {left}")
        }
        NodeActivity::Gone { since_us, .. } => {
            let since = countdown(lang, since_us);
            say!(lang, "down for {since}", "已宕机 {since}")
        }
        NodeActivity::Frozen { since_us } => {
            let since = countdown(lang, since_us);
            say!(lang, "frozen for {since}", "已冻结 {since}")
        }
        NodeActivity::Member(activity) => membership(lang, activity, names, true),
        NodeActivity::HandsOver { .. } | NodeActivity::Starts | NodeActivity::DatabaseDown { .. } => {
            doing(lang, activity, names)
        }
    }
}

/// Formats the 99th percentile that follows a typical response time.
pub fn slowest(lang: Lang, p99_us: Micros) -> String {
    let time = duration(lang, p99_us);
    say!(lang, "(99 %: {time})", "（99%：{time}）")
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
        words!(lang, "waits for an order", "等待命令").into()
    } else {
        say!(lang, "cuts the power of {targets}", "正在切断 {targets} 的电源")
    }
}

/// Returns the operator's status line, which names the machines that have called.
pub fn was_called(lang: Lang, callers: impl Iterator<Item = MachineId>, names: &Names) -> String {
    let callers = names.list(lang, callers);
    if callers.is_empty() {
        words!(lang, "has not been called", "未接到呼叫").into()
    } else {
        say!(lang, "was called by {callers}", "接到 {callers} 的呼叫")
    }
}

/// Returns the shared storage's status line: the end of its log, and the epoch that it is reserved for.
pub fn holds(lang: Lang, last: u32, reserved: Option<u32>) -> String {
    match reserved {
        Some(epoch) => say!(lang, "log {last} · epoch ≥ {epoch}", "日志 {last} · 纪元 ≥ {epoch}"),
        None => say!(lang, "log {last} · any epoch", "日志 {last} · 不限纪元"),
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
            "An objective of {objective} allows {allowed} a month.",
            "{objective} 的目标每月允许中断 {allowed}。"
        );
    }
    say!(
        lang,
        "An objective of {objective} allows {allowed} a month; {used} of it is used.",
        "{objective} 的目标每月允许中断 {allowed}，已用去 {used}。"
    )
}

/// The sentence that follows [`budget`] when too many requests have failed.
pub fn objective_missed(lang: Lang, succeeded: u64, all: u64) -> String {
    let share = percent(lang, succeeded, all);
    say!(lang, " This run misses it: only {share} of requests succeeded.", "本次运行未达标：请求成功率只有 {share}。")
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
        assert_eq!(doing(Lang::En, follows, &names), "follows A · heard 0.6 s ago, limit 3.0 s");
        assert_eq!(doing(Lang::Zh, follows, &names), "跟随 A · 0.6 秒前收到心跳，上限 3.0 秒");
    }
}
