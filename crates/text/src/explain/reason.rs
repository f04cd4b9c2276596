//! Explains why a node is not master, what a write is waiting for, and which condition triggered a node's last step.

use ha_lab_engine::explain::{ActualState, LagReason, Obstacle, PendingWrite, StopReason, Votes, WriteBlocker};
use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::config::{Decision, SilenceLimit};
use ha_lab_systems::ha::message::Refusal;
use ha_lab_systems::ha::note::{FencedBy, Note, StepDown};
use ha_lab_systems::ha::{Config, Part};

use super::{countdown, list, master_word};
use crate::{Lang, Names, agent, length, refusal};

/// Returns a sentence that says why `machine` is not master.
pub fn obstacle(lang: Lang, machine: MachineId, why: &Obstacle, names: &Names) -> String {
    let name = |id| names.name(lang, id);
    let (subject, master_word) = (name(machine), master_word(lang, names, machine));
    let left = |left_us: Option<Micros>| left_us.map(|us| countdown(lang, us));
    let rendered = match why {
        Obstacle::Still(StopReason::Down) => say!(lang, "{subject} is down.", "{subject} 已宕机。"),
        Obstacle::Still(StopReason::Frozen) => say!(lang, "{subject} is frozen.", "{subject} 已冻结。"),
        Obstacle::Still(StopReason::Starting) => say!(lang, "{subject} is starting up.", "{subject} 正在启动。"),
        Obstacle::Follows { master, silence, left_us } => {
            follows(lang, &subject, master_word, &name(*master), *silence, left(*left_us))
        }
        Obstacle::Amnesia => say!(
            lang,
            "{subject} has lost its disk and does not know what it had promised: first it has to get the data back.",
            "{subject} 的磁盘丢失，不记得承诺过什么：必须先取回数据。"
        ),
        Obstacle::DatabaseDown => say!(lang, "The database on {subject} is down.", "{subject} 的数据库没有运行。"),
        Obstacle::Lagging { behind } => agent::lagging(lang, &subject, *behind),
        Obstacle::Deferred { why, left_us } => agent::deferred(lang, &subject, *why, *left_us),
        Obstacle::Barred => say!(
            lang,
            "{subject} is never promoted by itself: only an operator can order it.",
            "{subject} 被设为从不自动提升：只有人工下令才会成为{master_word}。"
        ),
        Obstacle::Voteless => say!(lang, "{subject} has no vote in the ensemble.", "{subject} 在集群中没有投票权。"),
        Obstacle::NotInSync(members) => {
            let members = names.members(lang, *members);
            say!(
                lang,
                "{subject} may lack confirmed writes: only {members} can be sure to have them all.",
                "{subject} 可能缺少已确认的写入：只有 {members} 确定拥有全部数据。"
            )
        }
        Obstacle::Votes(tally) => votes(lang, &subject, tally, names),
        Obstacle::Asks { votes, left_us } => candidate(lang, &subject, votes.needed, left(*left_us)),
        Obstacle::Lease { left_us } => {
            let left = countdown(lang, *left_us);
            say!(
                lang,
                "{subject} is chosen, but waits {left} more: until then the old {master_word}'s lease might still let it write.",
                "{subject} 已被选定，但还要等 {left}：在此之前，旧{master_word}可能仍凭租约写入。"
            )
        }
        Obstacle::Power { targets, .. } => {
            let targets = list(lang, names, targets);
            say!(
                lang,
                "{subject} is chosen, but has no proof yet that {targets} is switched off.",
                "{subject} 已被选定，但还没有确认 {targets} 已断电。"
            )
        }
        Obstacle::Opens { left_us } => match left(*left_us) {
            Some(left) => say!(
                lang,
                "{subject} is chosen, and is ready in {left}: it starts its service and replays its log.",
                "{subject} 已被选定，正在启动服务并重放日志，{left}后就绪。"
            ),
            None => say!(lang, "{subject} is chosen, and is getting ready.", "{subject} 已被选定，正在准备就任。"),
        },
        Obstacle::Copies { left_us } => {
            let left = left(*left_us).unwrap_or_default();
            say!(
                lang,
                "{subject} copies all data from the {master_word}, for {left} more.",
                "{subject} 正在从{master_word}全量复制数据，还要 {left}。"
            )
        }
        Obstacle::Outdated => say!(
            lang,
            "{subject} needs a whole copy of the data, and there is no {master_word} to copy from.",
            "{subject} 需要全量复制数据，但现在没有{master_word}可以复制。"
        ),
        Obstacle::Restores { left_us } => {
            let left = left(*left_us).unwrap_or_default();
            say!(lang, "{subject} restores a backup, for {left} more.", "{subject} 正在恢复备份，还要 {left}。")
        }
        Obstacle::Operator { left_us: Some(us) } => {
            let left = countdown(lang, *us);
            say!(
                lang,
                "{subject} waits for the operator, who has been called and is there in {left}.",
                "{subject} 在等值班人员：已经呼叫，{left}后赶到。"
            )
        }
        Obstacle::Operator { left_us: None } => {
            say!(lang, "{subject} waits for the operator to decide.", "{subject} 在等值班人员决定。")
        }
        Obstacle::Sentinels { master } => {
            let master = name(*master);
            say!(
                lang,
                "The Sentinels decide, and their master is {master}.",
                "由哨兵决定，它们认定的主节点是 {master}。"
            )
        }
        Obstacle::Manager { owner, left_us, leaderless } => {
            manager(lang, &subject, *leaderless, owner.map(name), left(*left_us))
        }
    };
    names.finish(lang, rendered)
}

/// Explains that a node still follows `master`. `silence` is the time since the last heartbeat, and the timeout.
fn follows(
    lang: Lang,
    subject: &str,
    master_word: &str,
    master: &str,
    silence: Option<(Micros, Micros)>,
    left: Option<String>,
) -> String {
    match (silence, left) {
        (Some((silent_us, limit_us)), _) => {
            let (silent, limit) = (countdown(lang, silent_us), length(lang, limit_us));
            say!(
                lang,
                "{subject} heard from its {master_word}, {master}, {silent} ago, and suspects it only after {limit} of silence.",
                "{subject} 的{master_word}是 {master}：{silent}前刚收到它的心跳，超过 {limit}没有心跳才会怀疑它。"
            )
        }
        (None, Some(left)) => say!(
            lang,
            "{subject} follows {master}; it would stand for election if it heard nothing for {left} more.",
            "{subject} 正跟随 {master}；如果再有 {left}收不到它的消息，才会参选。"
        ),
        (None, None) => say!(lang, "{subject} follows {master}.", "{subject} 正跟随 {master}。"),
    }
}

/// Explains that a node can get the votes that it needs, and when it will try.
fn candidate(lang: Lang, subject: &str, needed: usize, left: Option<String>) -> String {
    match (left, needed) {
        (Some(left), 0 | 1) => say!(
            lang,
            "{subject} tries to take over in {left}, without asking anybody.",
            "{subject} 无需征得同意，{left}后尝试接任。"
        ),
        (Some(left), _) => say!(
            lang,
            "{subject} can get the {needed} votes that it needs; it goes on in {left}.",
            "{subject} 能得到所需的 {needed} 票，{left}后继续。"
        ),
        (None, _) => say!(lang, "{subject} is about to take over.", "{subject} 即将接任。"),
    }
}

/// Explains why the manager doesn't promote a node.
fn manager(lang: Lang, subject: &str, leaderless: bool, owner: Option<String>, left: Option<String>) -> String {
    match (owner, left) {
        _ if leaderless => say!(
            lang,
            "Only the manager can promote {subject}, and the manager has no leader to decide that.",
            "{subject} 要由集群管理器指定，而管理器没有领导者，无法作决定。"
        ),
        (Some(owner), Some(left)) => say!(
            lang,
            "The manager has made {owner} the master, and gives it {left} more to show that it is alive.",
            "集群管理器指定的主节点是 {owner}，还会再等它 {left}。"
        ),
        (Some(owner), None) => {
            say!(lang, "The manager has made {owner} the master.", "集群管理器指定的主节点是 {owner}。")
        }
        (None, _) => say!(
            lang,
            "The manager finds no running node that is sure to have all the data.",
            "集群管理器找不到确定拥有全部数据、又在运行的节点。"
        ),
    }
}

/// Explains that a candidate can't get enough votes.
fn votes(lang: Lang, subject: &str, votes: &Votes, names: &Names) -> String {
    let Votes { needed, agree, refuse, silent } = votes;
    let granted = agree.len();
    let mut reasons = Vec::new();
    if !silent.is_empty() {
        let is_one = silent.len() == 1;
        let machine = list(lang, names, silent);
        let verb = if is_one { "does" } else { "do" };
        reasons.push(say!(lang, "{machine} {verb} not answer", "{machine} 没有回应"));
    }
    for (machine, why) in refuse {
        let (machine, why) = (names.name(lang, *machine), why_not(lang, *why, master_word(lang, names, *machine)));
        reasons.push(say!(lang, "{machine} refuses, because {why}", "{machine} 不同意，因为{why}"));
    }
    let reasons = reasons.join(words!(lang, "; ", "；"));
    say!(
        lang,
        "{subject} needs {needed} votes and can get only {granted}, its own included: {reasons}.",
        "{subject} 需要 {needed} 票，连自己在内只能得到 {granted} 票：{reasons}。"
    )
}

fn why_not(lang: Lang, why: Refusal, master_word: &str) -> String {
    match why {
        // The master may be dead already, but a voter refuses until its own timeout expires.
        Refusal::HearsMaster => {
            say!(lang, "it has not given up on the {master_word} yet", "它还没有认定{master_word}已失效")
        }
        _ => refusal(lang, why).to_owned(),
    }
}

/// Returns a sentence that says what the oldest pending write is waiting for.
pub fn waiting(lang: Lang, write: &PendingWrite, names: &Names) -> String {
    let name = |id| names.name(lang, id);
    let (site, since) = (name(write.site), countdown(lang, write.since_us));
    let why = match &write.why {
        WriteBlocker::Pause => words!(lang, "it failed, and is tried again soon", "刚刚失败，稍后重试").to_owned(),
        WriteBlocker::Unanswerable { to, reality } => {
            let to = name(*to);
            match reality {
                ActualState::Gone(StopReason::Frozen) => {
                    say!(lang, "it was sent to {to}, which is frozen", "它发给了 {to}，而 {to} 已冻结")
                }
                ActualState::Gone(StopReason::Starting) => {
                    say!(lang, "it was sent to {to}, which is still starting up", "它发给了 {to}，而 {to} 还在启动")
                }
                ActualState::Gone(StopReason::Down) => {
                    say!(lang, "it was sent to {to}, which is down", "它发给了 {to}，而 {to} 已宕机")
                }
                ActualState::CutOff | ActualState::NotMaster => {
                    say!(
                        lang,
                        "it was sent to {to}, and the network in between is cut",
                        "它发给了 {to}，而中间的网络不通"
                    )
                }
            }
        }
        WriteBlocker::OnItsWay { to } => {
            let to = name(*to);
            say!(lang, "it is on its way to {to} or back", "它正在去往 {to} 或返回的途中")
        }
        WriteBlocker::Hangs { node } => {
            let node = name(*node);
            say!(lang, "{node} has it and does not answer", "{node} 收到了却不响应")
        }
        WriteBlocker::Disk { master } => {
            let master = name(*master);
            say!(lang, "it is not on the disk of {master} yet", "它还没有写到 {master} 的磁盘")
        }
        WriteBlocker::Copies { master, have, needed, missing } => {
            let master = name(*master);
            let missing: Vec<String> =
                missing.iter().map(|(machine, why)| lag_reason(lang, &name(*machine), *why)).collect();
            let missing = missing.join(words!(lang, ", ", "，"));
            say!(
                lang,
                "{master} may confirm it only once it is on {needed} of the other machines, and it is on {have} \
                 ({missing})",
                "{master} 已收到，但要复制到另外 {needed} 台机器才能确认，目前只有 {have} 台（{missing}）"
            )
        }
    };
    let rendered =
        say!(lang, "a write from {site} has waited for {since}: {why}.", "{site} 的一个写请求已等了 {since}：{why}。");
    names.finish(lang, rendered)
}

fn lag_reason(lang: Lang, machine: &str, why: LagReason) -> String {
    match why {
        LagReason::Gone(StopReason::Down) => say!(lang, "{machine} is down", "{machine} 已宕机"),
        LagReason::Gone(StopReason::Frozen) => say!(lang, "{machine} is frozen", "{machine} 已冻结"),
        LagReason::Gone(StopReason::Starting) => say!(lang, "{machine} is starting up", "{machine} 正在启动"),
        LagReason::CutOff => say!(lang, "{machine} is cut off", "{machine} 的网络不通"),
        LagReason::Behind => say!(lang, "it is on its way to {machine}", "正在发给 {machine}"),
    }
}

/// Describes the condition that triggered a node's last step, with its numbers. Returns `None` if it has no numbers.
pub fn guard(lang: Lang, machine: MachineId, note: &Note, config: &Config, names: &Names) -> Option<String> {
    let nodes = &config.nodes;
    let rendered = match *note {
        Note::Suspected { silent_us, .. } | Note::NoMaster { silent_us } if silent_us > 0 => {
            let silent = countdown(lang, silent_us);
            match (names.part(machine)?, nodes.detection.limit, &nodes.decision) {
                (Part::Sentinel(_), _, Decision::Sentinels(sentinels)) => {
                    let limit = length(lang, sentinels.down_after_us);
                    say!(lang, "no answer for {silent}, limit {limit}", "已有 {silent}没有响应，上限 {limit}")
                }
                _ if config.members().contains(&machine) => {
                    say!(lang, "nothing heard for {silent}: its timeout has run out", "已有 {silent}没有消息，等待超时")
                }
                (_, SilenceLimit::Missed { heartbeats }, _) => {
                    let limit = length(lang, nodes.detection.heartbeat_us * Micros::from(heartbeats));
                    say!(
                        lang,
                        "{heartbeats} heartbeats missed: {silent} since the last, limit {limit}",
                        "错过 {heartbeats} 次心跳：距上一次已有 {silent}，上限 {limit}"
                    )
                }
                (_, SilenceLimit::Phi { threshold_milli }, _) => {
                    let phi = f64::from(threshold_milli) / 1_000.0;
                    say!(
                        lang,
                        "φ has reached {phi}: {silent} since the last heartbeat, which is far more than usual",
                        "φ 达到 {phi}：距上一次心跳已有 {silent}，远超平时"
                    )
                }
            }
        }
        Note::Decided { votes, needed, .. } if needed > 1 => {
            say!(lang, "{votes} votes, {needed} needed", "得到 {votes} 票，需要 {needed} 票")
        }
        Note::CanvassFailed { votes, needed, .. } => {
            say!(lang, "{votes} votes, {needed} needed", "得到 {votes} 票，需要 {needed} 票")
        }
        Note::Fenced { by: FencedBy::Lease, .. } => {
            let lease = length(lang, nodes.fencing.lease?.length_us);
            say!(
                lang,
                "the last lease of {lease} has run out on every voter's clock",
                "最后一份 {lease}的租约在每个投票成员的时钟上都已到期"
            )
        }
        Note::SteppedDown { why: StepDown::LeaseLost, .. } => {
            let lease = length(lang, nodes.fencing.lease?.length_us);
            say!(lang, "its lease of {lease} was not renewed in time", "{lease}的租约没有及时续上")
        }
        _ => return None,
    };
    Some(rendered)
}
