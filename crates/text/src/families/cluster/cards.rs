//! Texts for the cards of a cluster, and the shard numbers in its log messages.

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::note::Note;

use crate::stage::card::countdown;
use crate::{Lang, Names, Terminology, note as say_note};

/// Returns a note's log message in the terms of the machine's tier. A data node's or balancer's message names its
/// shard.
pub fn note(lang: Lang, (machine, lane): (MachineId, u8), note: &Note, names: &Names) -> String {
    let rendered = say_note(lang, machine, note, &names.spoken_by(machine));
    let of_shard = matches!(names.part(machine), Some(Part::Data(_) | Part::Balancer(_)));
    if names.shards < 2 || !of_shard || matches!(note, Note::Registry(_)) {
        return rendered;
    }
    let number = u32::from(lane) + 1;
    say!(lang, "shard {number}: {rendered}", "分片 {number}：{rendered}")
}

/// Formats a list of shards, numbered from 1.
fn numbers(lang: Lang, shards: &[u8]) -> String {
    let numbers: Vec<String> = shards.iter().map(|shard| (u32::from(*shard) + 1).to_string()).collect();
    numbers.join(words!(lang, ", ", "、"))
}

/// Returns a shard's heading.
pub fn shard(lang: Lang, shard: u8) -> String {
    let number = u32::from(shard) + 1;
    say!(lang, "Shard {number}", "分片 {number}")
}

/// Names several shards, for a tooltip.
pub fn shards(lang: Lang, shards: &[u8]) -> String {
    let numbers = numbers(lang, shards);
    if shards.len() == 1 {
        say!(lang, "shard {numbers}", "分片 {numbers}")
    } else {
        say!(lang, "shards {numbers}", "分片 {numbers}")
    }
}

/// Lists the shards that a worker owns or, if it owns none, those that it has replicas of.
pub fn owns(lang: Lang, owned: &[u8], held: &[u8]) -> String {
    let (owned_list, copies) = (numbers(lang, owned), numbers(lang, held));
    match (owned.len(), held.len()) {
        (0, 0) => words!(lang, "no shards", "没有分片").into(),
        (0, _) => say!(lang, "replica of {copies}", "持有副本 {copies}"),
        (1, _) => say!(lang, "owns shard {owned_list}", "负责分片 {owned_list}"),
        _ => say!(lang, "owns shards {owned_list}", "负责分片 {owned_list}"),
    }
}

/// Lists the shards without an owner, for the card of a worker that has replicas of them.
pub fn without_owner(lang: Lang, shards: &[u8]) -> String {
    let numbers = numbers(lang, shards);
    say!(lang, "no owner: shard {numbers}", "分片 {numbers} 无归属")
}

/// Explains why a shard has no owner, and what an operator can do.
pub fn why_without_owner(lang: Lang, shard: u8, lost: bool) -> String {
    let number = u32::from(shard) + 1;
    if lost {
        say!(
            lang,
            "Shard {number} has no owner: its last in-sync replica is lost.",
            "分片 {number} 无归属：最后一个同步副本已损坏。"
        )
    } else {
        say!(
            lang,
            "Shard {number} has no owner: no live worker is known to have all of its data. It is unavailable until \
             one returns.",
            "分片 {number} 无归属：没有确定拥有其全部数据的存活节点，要等这样的节点恢复。"
        )
    }
}

/// Returns the flag of a master in failsafe mode.
pub fn failsafe_flag(lang: Lang) -> &'static str {
    words!(lang, "Failsafe", "故障保护")
}

/// Formats the time left without a label, for the inspector.
pub fn time_left(lang: Lang, left_us: Micros) -> String {
    countdown(lang, left_us)
}

/// Describes what the manager does about a worker that is down.
pub fn manager_waits(lang: Lang, left_us: Option<Micros>, claimed: bool, held: usize) -> String {
    match left_us {
        Some(left) => {
            let left = countdown(lang, left);
            say!(lang, "manager timeout in {left}", "管理器 {left}后判定超时")
        }
        None if claimed => words!(lang, "can't be replaced", "没有节点能接管").into(),
        None if held > 0 => words!(lang, "registration expired", "注册已过期").into(),
        None => words!(lang, "deregistered", "已注销").into(),
    }
}

/// Explains a member's term, commit index and last log index.
pub fn member_numbers(lang: Lang, (term, committed, last): (u32, u32, u32), names: &Names) -> String {
    match names.terminology {
        Terminology::Raft => say!(
            lang,
            "term {term}, {committed} of {last} entries committed",
            "任期 {term}，日志共 {last} 条，已提交 {committed} 条"
        ),
        _ => say!(
            lang,
            "epoch {term}, {committed} of {last} entries committed",
            "任期 {term}，日志共 {last} 条，已提交 {committed} 条"
        ),
    }
}

/// Says how many failures an ensemble tolerates. An even size tolerates no more than the odd size below it.
pub fn survives(lang: Lang, members: usize, losses: usize, even: bool) -> String {
    let less = members.saturating_sub(1);
    match (losses, even) {
        (0, true) => say!(
            lang,
            "{members} members can't tolerate a failure: a majority of {members} needs both. A single member is \
             more available.",
            "{members} 个成员无法容忍故障：多数派需要两个成员都在，可用性反而不如单个成员。"
        ),
        (0, false) => {
            words!(lang, "A single member can't tolerate a failure.", "只有一个成员，无法容忍任何故障。").into()
        }
        (_, true) => say!(
            lang,
            "{members} members tolerate the loss of {losses}, the same as {less} members. The extra member adds no \
             fault tolerance.",
            "{members} 个成员可容忍 {losses} 个故障，与 {less} 个成员相同：多出的成员不会提高容错能力。"
        ),
        (_, false) => say!(
            lang,
            "{members} members tolerate the loss of {losses}: the rest are still a majority.",
            "{members} 个成员可容忍 {losses} 个故障：其余成员仍是多数派。"
        ),
    }
}

/// Explains that too few voters are up for a majority, and what that blocks.
pub fn no_majority(lang: Lang, decisions: MajorityDecides, up: usize, voters: usize) -> String {
    let needed = voters / 2 + 1;
    match decisions {
        MajorityDecides::Everything => say!(
            lang,
            "{up} of {voters} up, {needed} needed: no quorum",
            "{voters} 个成员中有 {up} 个在运行，需要 {needed} 个：已失去多数派"
        ),
        MajorityDecides::Owners => say!(
            lang,
            "Manager: {up} of {voters} up, {needed} needed: no failover is possible",
            "管理器失去多数派（存活 {up}/{voters}，需要 {needed} 台），无法故障转移"
        ),
        MajorityDecides::Promotions => say!(
            lang,
            "{up} of {voters} voters up, {needed} needed: no automatic failover",
            "{voters} 个投票成员中有 {up} 个在运行，需要 {needed} 个：无法自动切换"
        ),
    }
}

/// The decisions that need a majority.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MajorityDecides {
    /// Every write.
    Everything,
    /// The owner of a shard, or the master.
    Owners,
    /// The promotion of a standby.
    Promotions,
}

/// Formats a cluster's numbers of shards and replicas: "3 × 2 copies".
pub fn cut(lang: Lang, shards: u8, copies: u8) -> String {
    say!(lang, "{shards} × {copies} replicas", "{shards} × {copies} 副本")
}

pub use MajorityDecides as Deciding;
