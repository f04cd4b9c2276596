//! The sentences for the released `Obstacle` and `PendingWrite`.

use ha_lab_engine::explain::{ActualState, LagReason, Obstacle, PendingWrite, StopReason, Votes, WriteBlocker};
use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::message::Refusal;

use crate::inspector::log::agent;
use crate::playback::explain::{list, master_word};
use crate::stage::card::countdown;
use crate::{Lang, Names, length, refusal};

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
        Obstacle::Amnesia => amnesia(lang, &subject),
        Obstacle::DatabaseDown => say!(lang, "The database on {subject} is down.", "{subject} 的数据库没有运行。"),
        Obstacle::Held(hold) => crate::inspector::log::product_rules::hold(lang, &subject, *hold, names),
        Obstacle::Lagging { behind } => agent::lagging(lang, &subject, *behind),
        Obstacle::Deferred { why, left_us } => agent::deferred(lang, &subject, *why, *left_us),
        Obstacle::Script => crate::stage::script::stays_standby(lang, &subject),
        Obstacle::Barred => say!(
            lang,
            "{subject} is never promoted automatically: only an operator can promote it.",
            "{subject} 被设为不自动升主，只能由人工切换为{master_word}。"
        ),
        Obstacle::Voteless => say!(lang, "{subject} is not a voting member.", "{subject} 在集群中没有投票权。"),
        Obstacle::NotInSync(members) => {
            let members = names.members(lang, *members);
            say!(
                lang,
                "{subject} may be missing acknowledged writes: the in-sync set contains only {members}.",
                "{subject} 可能缺少已确认的写入：同步集中只有 {members}。"
            )
        }
        Obstacle::Votes(tally) => votes(lang, &subject, tally, names),
        Obstacle::Asks { votes, left_us } => candidate(lang, &subject, votes.needed, left(*left_us)),
        Obstacle::Lease { left_us } => {
            let left = countdown(lang, *left_us);
            say!(
                lang,
                "{subject} is elected, but has to wait another {left} for the old {master_word}'s lease to expire.",
                "{subject} 已当选，但还要等 {left}，直到旧{master_word}的租约过期。"
            )
        }
        Obstacle::Power { targets, .. } => {
            let targets = list(lang, names, targets);
            say!(
                lang,
                "{subject} is elected, but has no confirmation yet that {targets} is powered off.",
                "{subject} 已当选，但尚未确认 {targets} 已断电。"
            )
        }
        Obstacle::Opens { left_us } => match left(*left_us) {
            Some(left) => say!(
                lang,
                "{subject} is elected. It is starting its service and replaying its log, and will be ready in {left}.",
                "{subject} 已当选，正在启动服务并重放日志，{left}后就绪。"
            ),
            None => {
                say!(lang, "{subject} is elected, and is taking over.", "{subject} 已当选，正在接管。")
            }
        },
        Obstacle::Copies { left_us } => {
            let left = left(*left_us).unwrap_or_default();
            say!(
                lang,
                "{subject} is doing a full resync from the {master_word}, which takes another {left}.",
                "{subject} 正在从{master_word}全量同步，还需 {left}。"
            )
        }
        Obstacle::Outdated => say!(
            lang,
            "{subject} needs a full resync, but there is no {master_word} to copy from.",
            "{subject} 需要全量同步，但当前没有{master_word}。"
        ),
        Obstacle::Restores { left_us } => {
            let left = left(*left_us).unwrap_or_default();
            say!(
                lang,
                "{subject} is restoring a backup, which takes another {left}.",
                "{subject} 正在恢复备份，还需 {left}。"
            )
        }
        Obstacle::Operator { left_us: Some(us) } => {
            let left = countdown(lang, *us);
            say!(
                lang,
                "{subject} is waiting for the operator, who has been paged and will respond in {left}.",
                "{subject} 在等待值班人员：已发出告警，{left}后响应。"
            )
        }
        Obstacle::Operator { .. } => say!(lang, "{subject} waits for the operator.", "{subject} 在等待值班人员。"),
        Obstacle::Sentinels { master } => {
            let master = name(*master);
            say!(lang, "The Sentinels have chosen {master} as master.", "哨兵认定的主节点是 {master}。")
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
                "{subject} last heard from its {master_word}, {master}, {silent} ago, and the heartbeat timeout is \
                 {limit}.",
                "{subject} 在 {silent}前收到过{master_word} {master} 的心跳，还没有达到 {limit}的超时阈值。"
            )
        }
        (None, Some(left)) => say!(
            lang,
            "{subject} follows {master}; its election timeout expires in {left}.",
            "{subject} 正跟随 {master}；再有 {left}收不到它的消息才会发起选举。"
        ),
        (None, None) => say!(lang, "{subject} follows {master}.", "{subject} 正跟随 {master}。"),
    }
}

/// Explains that a node can get the votes that it needs, and when it will try.
fn candidate(lang: Lang, subject: &str, needed: usize, left: Option<String>) -> String {
    match (left, needed) {
        (Some(left), 0 | 1) => say!(
            lang,
            "{subject} will try to take over in {left}, without a vote.",
            "{subject} 将在 {left}后尝试接管，无需投票。"
        ),
        (Some(left), _) => say!(
            lang,
            "{subject} can get the {needed} votes that it needs, and will continue in {left}.",
            "{subject} 能得到所需的 {needed} 票，{left}后继续。"
        ),
        (None, _) => say!(lang, "{subject} is about to take over.", "{subject} 即将接管。"),
    }
}

/// Explains why the manager doesn't promote a node.
fn manager(lang: Lang, subject: &str, leaderless: bool, owner: Option<String>, left: Option<String>) -> String {
    match (owner, left) {
        _ if leaderless => say!(
            lang,
            "Only the manager can promote {subject}, and the manager has no leader.",
            "只有集群管理器能把 {subject} 升为主节点，但管理器当前没有领导者。"
        ),
        (Some(owner), Some(left)) => say!(
            lang,
            "The manager has made {owner} the master, and waits another {left} for its keep-alive.",
            "集群管理器指定的主节点是 {owner}，还会等待它的保活消息 {left}。"
        ),
        (Some(owner), None) => {
            say!(lang, "The manager has made {owner} the master.", "集群管理器指定的主节点是 {owner}。")
        }
        (None, _) => say!(
            lang,
            "The manager can't find a running node that is known to have all the data.",
            "集群管理器找不到确定拥有全部数据的存活节点。"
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
        reasons.push(say!(lang, "{machine} {verb} not respond", "{machine} 没有响应"));
    }
    for (machine, why) in refuse {
        let (machine, why) = (names.name(lang, *machine), why_not(lang, *why, master_word(lang, names, *machine)));
        reasons.push(say!(lang, "{machine} refuses, because {why}", "{machine} 拒绝投票，因为{why}"));
    }
    let reasons = reasons.join(words!(lang, "; ", "；"));
    say!(
        lang,
        "{subject} needs {needed} votes and can get only {granted}, including its own: {reasons}.",
        "{subject} 需要 {needed} 票，连自己在内只能得到 {granted} 票：{reasons}。"
    )
}

fn why_not(lang: Lang, why: Refusal, master_word: &str) -> String {
    match why {
        // The master may be dead already, but a voter refuses until its own timeout expires.
        Refusal::HearsMaster => {
            say!(lang, "it doesn't suspect the {master_word} yet", "它还没有认定{master_word}已失效")
        }
        _ => refusal(lang, why).to_owned(),
    }
}

/// Returns a sentence that says what the oldest pending write is waiting for.
pub fn waiting(lang: Lang, write: &PendingWrite, names: &Names) -> String {
    let name = |id| names.name(lang, id);
    let (site, since) = (name(write.site), countdown(lang, write.since_us));
    let why = match &write.why {
        WriteBlocker::Pause => words!(lang, "it failed, and will be retried soon", "刚刚失败，稍后重试").to_owned(),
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
                ActualState::CutOff | ActualState::NotMaster | ActualState::Queued => {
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
            say!(lang, "it is in flight to or from {to}", "请求或响应正在与 {to} 之间传输")
        }
        WriteBlocker::InService => {
            words!(lang, "it is queued or being handled in front of the database", "请求还在数据库之前的各层排队或处理")
                .to_owned()
        }
        WriteBlocker::Hangs { node } => {
            let node = name(*node);
            say!(lang, "{node} has received it but does not respond", "{node} 已收到，但没有响应")
        }
        WriteBlocker::Disk { master } => {
            let master = name(*master);
            say!(lang, "{master} has not written it to disk yet", "{master} 还没有把它落盘")
        }
        WriteBlocker::Copies { master, have, needed, missing } => {
            let master = name(*master);
            let missing: Vec<String> =
                missing.iter().map(|(machine, why)| lag_reason(lang, &name(*machine), *why)).collect();
            let missing = missing.join(words!(lang, ", ", "，"));
            say!(
                lang,
                "{master} can't acknowledge it until it is on {needed} of the other machines, and it is on {have} \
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
        LagReason::Behind => say!(lang, "it is in flight to {machine}", "正在发给 {machine}"),
    }
}

fn amnesia(lang: Lang, subject: &str) -> String {
    say!(
        lang,
        "{subject} has lost its disk, including its votes, and has to resync first.",
        "{subject} 的磁盘已损坏，投票记录丢失，必须先重新同步数据。"
    )
}
