//! The message for a violation of a protocol's invariant.

use ha_lab_systems::measure::{Assumption, Invariant, Violation};

use super::{Lang, Names, clock};

/// Explains in two or three sentences which invariant was violated, and why.
pub fn breach(lang: Lang, violation: &Violation, seed: u64, names: &Names) -> String {
    let name = |machine| names.name(lang, machine);
    let violated = match violation.promise {
        Invariant::OneLeader { epoch, first, second } => {
            let (first, second) = (name(first), name(second));
            say!(
                lang,
                "{first} and {second} both led in term {epoch}.",
                "{first} 和 {second} 在同一任期 {epoch} 都成了领导者。"
            )
        }
        Invariant::OneOwner { shard, token, first, second } => {
            let (first, second, number) = (name(first), name(second), shard + 1);
            say!(
                lang,
                "{first} and {second} both owned shard {number} under token {token}.",
                "{first} 和 {second} 凭同一个隔离令牌 {token} 都成了分片 {number} 的主节点。"
            )
        }
        Invariant::NothingLost { writes } => say!(
            lang,
            "{writes} acknowledged writes are missing from the log that counts.",
            "有效日志中缺少 {writes} 次已确认的写入。"
        ),
        Invariant::SameState { first, second, index } => {
            let (first, second) = (name(first), name(second));
            say!(
                lang,
                "{first} and {second} have applied different entries up to index {index}.",
                "{first} 和 {second} 到索引 {index} 为止应用了不同的日志条目。"
            )
        }
    };
    let cause = match violation.because {
        Some(Assumption::DiskKeeps(machine)) => {
            let machine = name(machine);
            say!(
                lang,
                " The protocol relies on disks that keep what they have synced; that of {machine} was wiped. The run goes on.",
                "协议的前提是磁盘保住已落盘的数据，而 {machine} 的磁盘被清空过。运行继续。"
            )
        }
        Some(Assumption::ClockRuns(machine)) => {
            let machine = name(machine);
            say!(
                lang,
                " Leases rely on clocks that run alike; that of {machine} does not. The run goes on.",
                "租约的前提是各机器的时钟快慢一致，而 {machine} 的时钟不准。运行继续。"
            )
        }
        Some(Assumption::TimerRuns(machine)) => {
            let machine = name(machine);
            say!(
                lang,
                " Leases are safe only if timers run their full time, and a timer on {machine} was fired early. The run continues.",
                "租约的前提是定时器不会提前到期，而 {machine} 的定时器被提前触发过。运行继续。"
            )
        }
        Some(Assumption::NothingGivenUp(_)) if names.manager.is_none() => words!(
            lang,
            " That was accepted: an operator had one server go on without the others. The run goes on.",
            "这是值班人员接受的结果：让一台服务器不等其他成员，单独继续。运行继续。"
        )
        .into(),
        Some(Assumption::NothingGivenUp(shard)) => {
            let number = u32::from(shard) + 1;
            say!(
                lang,
                " That was accepted: an operator had shard {number} begin anew without them. The run goes on.",
                "这是值班人员接受的结果：分片 {number} 在缺少这些数据的情况下重新开始。运行继续。"
            )
        }
        None => {
            let at = clock(violation.at.us());
            say!(
                lang,
                " Nothing that was done explains that: it is a fault of the lab itself. The run stops at {at}; please report it \
                 with seed {seed} and the saved session.",
                "没有任何操作能解释这一点：这是实验室自身的错误。运行停在 {at}；请把种子 {seed} 和保存的会话一起反馈给我们。"
            )
        }
    };
    format!("{violated}{cause}")
}

#[cfg(test)]
mod tests {
    use ha_lab_sim::{MachineId, SimTime};
    use ha_lab_systems::ha::Layout;

    use super::*;

    #[test]
    fn a_violation_names_the_invariant_and_the_broken_assumption() {
        let names = Names::new(&Layout::new(3, false, 0, false, false, false, 1));
        let [a, b] = [0, 1].map(MachineId::from_index);
        let invariant = Invariant::OneLeader { epoch: 4, first: a, second: b };
        let because = Some(Assumption::DiskKeeps(a));
        let violation = |because| Violation { at: SimTime::from_us(12_000_000), promise: invariant, because };
        let explained = breach(Lang::En, &violation(because), 7, &names);
        assert!(explained.starts_with("A and B both led in term 4. The protocol relies"), "{explained}");
        let report = breach(Lang::En, &violation(None), 7, &names);
        assert!(report.contains("seed 7") && report.contains("00:12"), "{report}");
        assert!(!breach(Lang::Zh, &violation(None), 7, &names).contains(". "), "full-width punctuation");
    }
}
