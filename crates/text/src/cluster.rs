//! Texts for the cards of a cluster, and the shard numbers in its log messages.

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::note::Note;

use super::card::countdown;
use super::registry::claim;
use super::{Lang, Names, Terminology, note as say_note};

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
        (0, 0) => words!(lang, "holds nothing", "没有分片").into(),
        (0, _) => say!(lang, "copies of {copies}", "持有副本 {copies}"),
        (1, _) => say!(lang, "owns shard {owned_list}", "拥有分片 {owned_list}"),
        _ => say!(lang, "owns shards {owned_list}", "拥有分片 {owned_list}"),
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
            "Nobody owns shard {number}: the last disk known to have all of its data is lost.",
            "分片 {number} 无归属：最后一块确定拥有全部数据的磁盘已损坏。"
        )
    } else {
        say!(
            lang,
            "Nobody owns shard {number}: no live worker is known to have all of its data. It waits until one is back.",
            "分片 {number} 无归属：存活的工作节点中，没有一个确定拥有全部数据；要等这样的节点回来。"
        )
    }
}

/// Formats the time left on a worker's lease or session, with its label.
pub fn claim_left(lang: Lang, left_us: Micros, names: &Names) -> String {
    let (lease_word, left) = (claim(lang, names), countdown(lang, left_us));
    say!(lang, "{lease_word} {left}", "{lease_word} {left}")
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
            say!(lang, "manager waits {left}", "管理器再等 {left}")
        }
        None if claimed => words!(lang, "nobody can replace it", "谁也不能接替它").into(),
        None if held > 0 => words!(lang, "claim taken from it", "租约已被收回").into(),
        None => words!(lang, "off the list", "已被除名").into(),
    }
}

/// Like [`manager_waits`], but short enough for a small card.
pub fn waits(lang: Lang, left_us: Option<Micros>) -> String {
    left_us.map_or_else(String::new, |left| {
        let left = countdown(lang, left);
        say!(lang, "waits {left}", "再等 {left}")
    })
}

/// Names the member that a worker is connected to.
pub fn via(lang: Lang, member: MachineId, names: &Names) -> String {
    let member = names.name(lang, member);
    say!(lang, "via {member}", "经 {member}")
}

/// Formats a member's term, commit index and last log index.
pub fn member_line(lang: Lang, (term, committed, last): (u32, u32, u32), names: &Names) -> String {
    match names.dialect {
        Terminology::Raft => say!(lang, "term {term} · {committed}/{last}", "任期 {term} · {committed}/{last}"),
        _ => say!(lang, "epoch {term} · {committed}/{last}", "纪元 {term} · {committed}/{last}"),
    }
}

/// Like [`member_line`], but short enough for a small card.
pub fn member_line_briefly(_: Lang, (term, committed, last): (u32, u32, u32), names: &Names) -> String {
    let epoch_word = if names.dialect == Terminology::Raft { 'T' } else { 'E' };
    format!("{epoch_word}{term} · {committed}/{last}")
}

/// Explains the numbers of [`member_line`].
pub fn member_numbers(lang: Lang, (term, committed, last): (u32, u32, u32), names: &Names) -> String {
    match names.dialect {
        Terminology::Raft => say!(
            lang,
            "term {term}, log committed up to {committed} of {last}",
            "任期 {term}，日志共 {last} 条，已提交 {committed} 条"
        ),
        _ => say!(
            lang,
            "epoch {term}, log committed up to {committed} of {last}",
            "纪元 {term}，日志共 {last} 条，已提交 {committed} 条"
        ),
    }
}

/// Like [`survives`], but short enough for a heading.
pub fn survives_briefly(lang: Lang, members: usize, losses: usize) -> String {
    match losses {
        0 => say!(lang, "{members} · survive no loss", "{members} · 一个都不能坏"),
        _ => say!(lang, "{members} · survive {losses} down", "{members} · 允许坏 {losses} 个"),
    }
}

/// Says how many failures an ensemble tolerates. An even size tolerates no more than the odd size below it.
pub fn survives(lang: Lang, members: usize, losses: usize, even: bool) -> String {
    let less = members.saturating_sub(1);
    match (losses, even) {
        (0, true) => say!(
            lang,
            "{members} members survive no loss: a majority of {members} is both. One member alone fails less often.",
            "{members} 个成员一个都不能坏：两个成员的多数派就是两个。只用一个成员，出故障的机会反而更少。"
        ),
        (0, false) => words!(
            lang,
            "A single member survives no loss: nothing is decided without it.",
            "只有一个成员，一旦宕机就什么也决定不了。"
        )
        .into(),
        (_, true) => say!(
            lang,
            "{members} members survive the loss of {losses}, no more than {less} do: the extra one only adds what can fail.",
            "{members} 个成员允许坏 {losses} 个，和 {less} 个成员一样：多出来的那一个，只是多了一台会坏的机器。"
        ),
        (_, false) => say!(
            lang,
            "{members} members survive the loss of {losses}: the others are still a majority.",
            "{members} 个成员允许坏 {losses} 个：剩下的仍是多数派。"
        ),
    }
}

/// Explains that too few voters are up for a majority, and what that blocks.
pub fn no_majority(lang: Lang, decisions: MajorityDecides, up: usize, voters: usize) -> String {
    let needed = voters / 2 + 1;
    match decisions {
        MajorityDecides::Everything => say!(
            lang,
            "{up} of {voters} up, {needed} needed: nothing can be decided",
            "{voters} 个成员中有 {up} 个在运行，需要 {needed} 个：无法作出任何决定"
        ),
        MajorityDecides::Owners => say!(
            lang,
            "Manager: {up} of {voters} up, {needed} needed: nobody can take over",
            "管理器：{voters} 个成员中有 {up} 个在运行，需要 {needed} 个：谁也不能接管"
        ),
        MajorityDecides::Promotions => say!(
            lang,
            "{up} of {voters} voters up, {needed} needed: nobody can be promoted",
            "{voters} 个投票成员中有 {up} 个在运行，需要 {needed} 个：无法提升任何节点"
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
    say!(lang, "{shards} × {copies} copies", "{shards} × {copies} 副本")
}

#[doc(hidden)]
pub use MajorityDecides as Deciding;
