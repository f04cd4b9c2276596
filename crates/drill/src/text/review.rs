//! The debrief's sentences: what each action did, what was unsafe, what is still broken, and what rules out a wrong answer.

use ha_lab_sim::MachineId;
use ha_lab_systems::sort;
use ha_lab_text::{Lang, count};

use super::{action, clock, glossary, labelled, localized, metric, name, page, progress, value};
use crate::{
    Clue, Contradiction, Cost, Debrief, Effect, Group, LOST_WRITE_WEIGHT, Leftover, Message, Outcome, Progress,
    REACTION_S, Refusal, Risk, Verb, Verdict,
};

/// The most links that a sentence names.
const MAX_LINKS: usize = 6;

/// Returns a verdict in a word or two.
pub fn verdict(lang: Lang, verdict: &Verdict) -> &'static str {
    match verdict {
        Verdict::Helped | Verdict::Repaired(_) => words!(lang, "Helped", "有效"),
        Verdict::Redundant => words!(lang, "One of several cures", "有效，但不是唯一"),
        Verdict::Precaution => words!(lang, "Right precaution", "必要的防范"),
        Verdict::NoEffect => words!(lang, "Did nothing", "没有效果"),
        Verdict::Left(_) | Verdict::Harmed => words!(lang, "Did harm", "有害"),
    }
}

/// Compares a run with the player's.
fn compared(lang: Lang, other: Cost, player: &Outcome) -> String {
    let (failed, own) = (count(other.failed_requests), count(player.failed_requests));
    let requests = if other.failed_requests == player.failed_requests {
        say!(lang, "the same {failed} requests fail", "失败请求同样是 {failed} 个")
    } else {
        say!(lang, "{failed} requests fail instead of {own}", "失败请求是 {failed} 个，而不是 {own} 个")
    };
    let (lost, own) = (count(other.lost_writes), count(player.lost_writes));
    if lost == own {
        return requests;
    }
    say!(
        lang,
        "{requests}, and the lost writes are {lost} instead of {own} (each counts as {LOST_WRITE_WEIGHT} requests)",
        "{requests}；丢失写入是 {lost} 次，而不是 {own} 次（每次按 {LOST_WRITE_WEIGHT} 个请求计）"
    )
}

/// Explains the verdict on the journal's entry with this index.
pub fn effect(lang: Lang, debrief: &Debrief, index: usize) -> String {
    let (player, entry) = (&debrief.player, &debrief.player.journal[index]);
    let mut sentences = Vec::new();
    let result = progress(lang, entry, &player.monitoring);
    match entry.progress {
        Progress::Done => {}
        Progress::Pending => {
            sentences.push(say!(lang, "The drill ended before it was complete.", "演练结束时它还没有完成。"));
        }
        Progress::Failed => sentences.push(say!(lang, "It {result}.", "操作{result}。")),
        Progress::NoChange => sentences.push(say!(lang, "Result: {result}.", "结果：{result}。")),
    }
    if entry.refusal == Some(Refusal::MasterDisk) {
        sentences.push(say!(
            lang,
            "A switchover waits for the master's last writes.",
            "计划切换要等主节点完成最后的写入。"
        ));
    }
    if let Some((_, order)) = debrief.review.advice.instead.as_ref().filter(|(stopped, _)| *stopped == index) {
        let order = action(lang, &player.monitoring, order);
        sentences.push(say!(lang, "Use “{order}” instead.", "应改用“{order}”。"));
    }
    if let Some(Effect { verdict, without, delay_s }) = debrief.review.effects.get(index) {
        let without = compared(lang, *without, player);
        sentences.push(say!(lang, "Without it, {without}.", "如果不做，{without}。"));
        sentences.extend(reason(lang, debrief, index));
        if *delay_s > 0 && *verdict == Verdict::Harmed {
            sentences.push(say!(
                lang,
                "It delayed your next action by {delay_s} s.",
                "它让下一个操作推迟了 {delay_s} 秒。"
            ));
        }
        if matches!(verdict, Verdict::NoEffect | Verdict::Left(_) | Verdict::Harmed) && is_needed(debrief, index) {
            sentences.push(say!(
                lang,
                "Still, leaving it out would have cost you points.",
                "不过，省去这个操作会让得分更低。"
            ));
        }
    }
    sentences.join(words!(lang, " ", ""))
}

/// Whether the score is lower without the journal's entry with this index.
fn is_needed(debrief: &Debrief, index: usize) -> bool {
    debrief.review.advice.needed.contains(&index)
}

fn reason(lang: Lang, debrief: &Debrief, index: usize) -> Option<String> {
    let (player, effects) = (&debrief.player, &debrief.review.effects);
    Some(match &effects[index].verdict {
        Verdict::Redundant => {
            let others =
                (0..effects.len()).filter(|other| *other != index && effects[*other].verdict == Verdict::Redundant);
            let others =
                others.map(|other| format!("“{}”", action(lang, &player.monitoring, &player.journal[other].order)));
            let others =
                Some(others.collect::<Vec<_>>().join(words!(lang, " or ", "或"))).filter(|names| !names.is_empty());
            let others = others.unwrap_or_else(|| say!(lang, "your other actions", "你的其他操作"));
            let without = compared(lang, debrief.review.without_redundant, player);
            say!(
                lang,
                "That is because {others} would have done the job. Without any of them, {without}.",
                "这是因为{others}也能起到同样的作用。如果都不做，{without}。"
            )
        }
        Verdict::Repaired(left) => labelled(
            lang,
            words!(lang, "But it repaired this", "但它修复了这个问题"),
            &leftover_of(lang, &debrief.nothing, left),
        ),
        Verdict::Left(left) => labelled(
            lang,
            words!(lang, "It also left this behind", "它还留下了这个问题"),
            &leftover_of(lang, player, left),
        ),
        Verdict::Precaution => say!(
            lang,
            "That is the price of being sure: a master that has stopped reporting may still take writes.",
            "这是为确保安全付出的代价：不再上报数据的主节点，可能仍在接受写入。"
        ),
        Verdict::NoEffect
            if effects[index].without.failed_requests != player.failed_requests && !is_needed(debrief, index) =>
        {
            say!(lang, "That difference is too small to count.", "这点差别小到可以忽略。")
        }
        Verdict::Helped | Verdict::NoEffect | Verdict::Harmed => return None,
    })
}

/// Describes a defect at the end of a run, with the names of the links that are down.
pub(super) fn leftover_of(lang: Lang, run: &Outcome, left: &Leftover) -> String {
    let machine = |id: MachineId| &run.monitoring.machines[id.index()];
    let link = |&(from, to): &(MachineId, MachineId)| {
        let is_mutual = run.cut_links.contains(&(to, from));
        // A pod uses the links of its node.
        let is_listed = (from < to || !is_mutual) && [from, to].iter().all(|end| machine(*end).group != Group::Pod);
        is_listed.then(|| format!("{} {} {}", machine(from).name, if is_mutual { "↔" } else { "→" }, machine(to).name))
    };
    let links: Vec<String> = run.cut_links.iter().filter_map(link).collect();
    let (all, listed) = (links.len(), links[..links.len().min(MAX_LINKS)].join(words!(lang, ", ", "、")));
    match all {
        _ if *left != Leftover::Network || all == 0 => leftover(lang, left),
        1 => say!(lang, "The link {listed} is down.", "链路 {listed} 中断。"),
        ..=MAX_LINKS => say!(lang, "These links are down: {listed}.", "以下链路中断：{listed}。"),
        _ => say!(lang, "{all} links are down, including {listed}.", "有 {all} 条链路中断，包括 {listed}。"),
    }
}

#[rustfmt::skip]
pub(crate) fn leftover(lang: Lang, leftover: &Leftover) -> String {
    match leftover {
        Leftover::TwoMasters => say!(lang, "Two nodes are master, and one's writes will be discarded.", "有两个主节点，其中一个的写入将被丢弃。"),
        Leftover::NoMaster => say!(lang, "The database has no master, so it takes no writes.", "数据库没有主节点，无法写入。"),
        Leftover::Network => say!(lang, "At least one network link is down.", "有网络链路中断。"),
        Leftover::Off(place) => say!(lang, "{place} is off.", "{place} 处于关机状态。"),
        Leftover::Stopped(place) => say!(lang, "The process on {place} isn't running.", "{place} 上的进程没有运行。"),
        Leftover::Drained(place) => say!(lang, "{place} is taken out of service.", "{place} 处于下线状态。"),
        Leftover::Failing(place) if place == crate::monitoring::DEPLOYMENT => say!(lang, "Some pods can't serve requests.", "有 Pod 无法处理请求。"),
        Leftover::Failing(place) => say!(lang, "{place} can't serve requests.", "{place} 无法处理请求。"),
        Leftover::Slow(place) => say!(lang, "{place} is slow.", "{place} 运行缓慢。"),
        Leftover::DiskFull(place) => say!(lang, "The disk of {place} is full.", "{place} 的磁盘已满。"),
        Leftover::SlowDisk(place) => say!(lang, "The disk of {place} is slow.", "{place} 的磁盘很慢。"),
    }
}

pub fn risk(lang: Lang, debrief: &Debrief, risk: &Risk) -> String {
    let player = &debrief.player;
    match risk {
        Risk::Needless(order) => {
            let mut given = player.journal.iter().enumerate().filter(|(_, entry)| entry.order == *order);
            let (is_needed, order) =
                (given.any(|(index, _)| is_needed(debrief, index)), action(lang, &player.monitoring, order));
            if is_needed {
                return say!(lang, "“{order}” interrupted a healthy machine.", "“{order}”中断了一台健康的机器。");
            }
            say!(
                lang,
                "“{order}” interrupted a healthy machine without need.",
                "“{order}”不必要地中断了一台健康的机器。"
            )
        }
        Risk::Unfenced { master, was_alive } => unfenced(lang, debrief, master, *was_alive),
        Risk::Left(left) => labelled(lang, words!(lang, "Left behind", "遗留问题"), &leftover_of(lang, player, left)),
    }
}

/// Says what a promotion without a fence has risked, and what to do instead.
fn unfenced(lang: Lang, debrief: &Debrief, master: &str, was_alive: bool) -> String {
    let danger = if was_alive {
        say!(
            lang,
            "You promoted a node while {master} was still master, so both could have taken writes.",
            "{master} 仍是主节点时，你提升了另一个节点，两者可能同时接受写入。"
        )
    } else {
        say!(
            lang,
            "You promoted a node while {master} was silent. It was luck that {master} was dead: a silent master can be alive, and cause a split brain.",
            "{master} 失联时，你提升了另一个节点。{master} 确实已宕机，但这只是运气：失联的主节点可能还活着，造成脑裂。"
        )
    };
    let advice = if debrief.review.advice.fence_first.iter().any(|other| other == master) {
        words!(lang, " Fence the old master first.", "应先隔离旧主节点。")
    } else if debrief.drill.response.iter().all(|order| order.verb != Verb::Promote) {
        words!(lang, " The reference response needs no forced promotion.", "参考处置不需要强制提升。")
    } else {
        ""
    };
    danger + advice
}

/// Says how long the alert lasted.
pub fn time_to_mitigate(lang: Lang, debrief: &Debrief, run: &Outcome) -> String {
    let Some(since_s) = run.monitoring.healthy_since_s() else {
        return say!(lang, "The alert was still firing at the end.", "演练结束时告警仍未恢复。");
    };
    let (took_s, total_s) = (since_s.saturating_sub(debrief.alert_s), since_s.saturating_sub(debrief.drill.fault_s));
    say!(
        lang,
        "The alert was resolved {took_s} s after it fired, and {total_s} s after the fault.",
        "告警在触发 {took_s} 秒后恢复，距故障发生 {total_s} 秒。"
    )
}

/// Returns the time of each harmless change, and why it was harmless.
pub fn distractions(lang: Lang, debrief: &Debrief) -> Vec<(String, String)> {
    let line = |(change, why): &(crate::Change, _)| {
        let (machine, text, why) = (&change.machine, localized(lang, &change.text), localized(lang, why));
        (clock(change.at_s, 0), say!(lang, "{machine}: {text}. {why}", "{machine}：{text}。{why}"))
    };
    let mut harmless: Vec<_> = debrief.drill.harmless.iter().collect();
    sort::by_key(&mut harmless, |(change, _)| change.at_s);
    harmless.into_iter().map(line).collect()
}

fn condition(lang: Lang, clue: &Clue) -> String {
    let (label, limit) = (metric(lang, clue.metric), value(lang, clue.metric, Some(clue.limit)));
    match (clue.metric.is_state(), clue.is_above) {
        (true, is_above) => labelled(lang, label, &value(lang, clue.metric, Some(is_above.into()))),
        (false, true) => say!(lang, "{label} above {limit}", "{label}高于 {limit}"),
        (false, false) => say!(lang, "{label} below {limit}", "{label}低于 {limit}"),
    }
}

/// Names the evidence against the cause that the player chose, if that is wrong.
pub fn against_cause(lang: Lang, debrief: &Debrief) -> Option<String> {
    debrief.attempt.diagnosis.as_ref().filter(|diagnosis| diagnosis.cause != debrief.drill.cause.id)?;
    let seen = &debrief.nothing.monitoring;
    let Some(Contradiction { group, count, clues, closest }) = &debrief.contradiction else {
        let (machine, line) = seen.feed().into_iter().rfind(|(_, line)| matches!(line.message, Message::Own(_)))?;
        let (machine, line) = (&machine.name, super::log_line(lang, seen, machine, line));
        return Some(say!(
            lang,
            "The metrics fit that too, but {machine} logged: {line}",
            "指标也符合这个原因，但 {machine} 的日志是：{line}"
        ));
    };
    let (kind, time) = (glossary::kind_of_machine(lang, *group), clock(debrief.alert_s + REACTION_S, 0));
    let kind = if *count > 1 { glossary::machines(lang, *group, *count) } else { kind.to_owned() };
    let conditions: Vec<String> = clues.iter().map(|clue| format!("“{}”", condition(lang, clue))).collect();
    let conditions = conditions.join(words!(lang, " and ", "、"));
    let expected =
        say!(lang, "With that cause, {kind} would show {conditions}.", "如果是这个原因，应有{kind}出现{conditions}。");
    let Some(((machine, found), failing)) = closest.zip(clues.last()) else {
        return Some(say!(
            lang,
            "{expected} This system has too few of them.",
            "{expected}这个系统里没有足够的这类机器。"
        ));
    };
    let machine = name(lang, seen, &seen.machines[machine.index()]);
    let found = labelled(lang, metric(lang, failing.metric), &value(lang, failing.metric, found));
    Some(say!(
        lang,
        "{expected} At {time} in the run without a response, {machine} showed “{found}”.",
        "{expected}在 {time}，不做处置时，{machine} 的情况是“{found}”。"
    ))
}

/// Compares the place that the player chose with the right one, if it is wrong.
pub fn against_place(lang: Lang, debrief: &Debrief) -> Option<String> {
    let (drill, seen, at_s) = (&debrief.drill, &debrief.nothing.monitoring, debrief.alert_s + REACTION_S);
    let chosen = &debrief.attempt.diagnosis.as_ref().filter(|it| !drill.places.contains(&it.place))?.place;
    let right: Vec<String> = sort::distinct(drill.places.iter().map(|place| super::place(lang, seen, place)));
    let (wrong, right) = (super::place(lang, seen, chosen), right.join(words!(lang, " or ", " 或 ")));
    let difference = |clue: &Clue| {
        let source = seen.machine(&clue.machine).filter(|it| drill.places.contains(&it.name))?;
        let other = seen.machine(chosen).filter(|it| it.group == source.group && !clue.holds_on(it, at_s))?;
        let [own, others] = [source, other].map(|machine| value(lang, clue.metric, clue.value(machine, at_s)));
        let (label, source) = (metric(lang, clue.metric), &source.name);
        Some(say!(
            lang,
            " “{label}” was “{own}” on {source}, and “{others}” on {wrong}.",
            "“{label}”在 {source} 上是“{own}”，在 {wrong} 上是“{others}”。"
        ))
    };
    let is_group = |group| seen.machine(chosen).is_some_and(|machine| machine.group == group);
    let only_saw = is_group(Group::Balancer).then_some(words!(
        lang,
        " A load balancer also reports its backends' errors.",
        "负载均衡器也会报告后端的错误。"
    ));
    let evidence = drill.clues.iter().find_map(difference).or(only_saw.map(str::to_owned)).unwrap_or_default();
    Some(say!(
        lang,
        "The place of the fault is {right}, not {wrong}.{evidence}",
        "故障位置是 {right}，不是 {wrong}。{evidence}"
    ))
}

/// Says what the chosen change to the design achieves.
pub fn prevention(lang: Lang, debrief: &Debrief) -> Option<String> {
    let (run, nothing) = (&debrief.prevented.as_ref()?.1, &debrief.nothing);
    let cost = Cost { failed_requests: run.failed_requests, lost_writes: run.lost_writes };
    let result = compared(lang, cost, nothing);
    let judgement = if !run.halves(nothing) {
        words!(lang, "That isn't enough: a change has to halve the harm.", "这还不够：改动应使损失至少减半。")
    } else if run.failed_requests > nothing.failed_requests {
        words!(
            lang,
            "It trades availability for consistency: a request that fails can be retried, but a lost write was reported as saved.",
            "这是用可用性换一致性：失败的请求可以重试，丢失的写入却已经告诉用户保存成功了。"
        )
    } else {
        page(lang).prevented
    };
    Some(say!(
        lang,
        "With this change and nobody on call, {result}. {judgement}",
        "采用这项改动且无人值班时，{result}。{judgement}"
    ))
}
