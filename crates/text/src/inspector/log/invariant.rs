//! The message for a violation of a protocol's invariant.

use ha_lab_systems::measure::{Assumption, Invariant, Violation};

use crate::{Lang, Names, clock};

/// Explains in two or three sentences which invariant was violated, and why.
pub fn violation(lang: Lang, violation: &Violation, seed: u64, names: &Names) -> String {
    let name = |machine| names.name(lang, machine);
    let violated = match violation.invariant {
        Invariant::OneLeader { epoch, first, second } => {
            let (first, second) = (name(first), name(second));
            say!(
                lang,
                "{first} and {second} were both leader in term {epoch}.",
                "{first} 和 {second} 在同一任期 {epoch} 都成了领导者。"
            )
        }
        Invariant::OneOwner { shard, token, first, second } => {
            let (first, second, number) = (name(first), name(second), shard + 1);
            say!(
                lang,
                "{first} and {second} both owned shard {number} with fencing token {token}.",
                "{first} 和 {second} 凭同一个隔离令牌 {token} 都成了分片 {number} 的主节点。"
            )
        }
        Invariant::NothingLost { writes } => say!(
            lang,
            "{writes} acknowledged writes are missing from the surviving log.",
            "最终的日志中缺少 {writes} 次已确认的写入。"
        ),
        Invariant::ScriptRuns(node) => return crate::stage::script::stopped(lang, &name(node)),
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
                " The protocol assumes that synced data is never lost, but {machine}'s disk was wiped. The run \
                 continues.",
                "协议假定已落盘的数据不会丢失，但 {machine} 的磁盘被清空过。运行继续。"
            )
        }
        Some(Assumption::ClockRuns(machine)) => {
            let machine = name(machine);
            say!(
                lang,
                " Leases assume bounded clock drift, but {machine}'s clock exceeds the bound. The run continues.",
                "租约假定时钟漂移有上限，但 {machine} 的时钟超出了上限。运行继续。"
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
            " This is expected: an operator forced a new cluster from one server. The run continues.",
            "这是预期的结果：值班人员用一台服务器强制建立了新集群。运行继续。"
        )
        .into(),
        Some(Assumption::NothingGivenUp(shard)) => {
            let number = u32::from(shard) + 1;
            say!(
                lang,
                " This is expected: an operator accepted data loss in shard {number}. The run continues.",
                "这是预期的结果：值班人员接受了分片 {number} 的数据丢失。运行继续。"
            )
        }
        None => {
            let at = clock(violation.at.us());
            say!(
                lang,
                " No injected fault explains this, so it is a bug in the lab. The run stops at {at}. Please report \
                 it with seed {seed} and the saved session.",
                "注入的故障无法解释这一结果，这是实验室自身的缺陷。运行停在 {at}，请附上种子 {seed} 和保存的会话向我们反馈。"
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
        let broken = |because| Violation { at: SimTime::from_us(12_000_000), invariant, because };
        let explained = violation(Lang::En, &broken(because), 7, &names);
        assert!(explained.starts_with("A and B were both leader in term 4. The protocol assumes"), "{explained}");
        let report = violation(Lang::En, &broken(None), 7, &names);
        assert!(report.contains("seed 7") && report.contains("00:12"), "{report}");
        assert!(!violation(Lang::Zh, &broken(None), 7, &names).contains(". "), "full-width punctuation");
    }
}
