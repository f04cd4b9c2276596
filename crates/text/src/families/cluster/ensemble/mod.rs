//! Texts about ensembles, in the terms of Raft and Zab: log messages, roles and the status lines of members.

mod protocols;
mod variables;

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::manager::{raft, zab};
use ha_lab_systems::ha::message::{Brief, Detail, Kind, Refusal, Timer};
use ha_lab_systems::ha::note::{Note, StepDown};
use protocols::{raft_note, zab_note};
pub use variables::{progress, variables};

use crate::stage::card::countdown;
use crate::{Lang, Names, duration, length, refusal};

/// The terms that a system uses for its roles and epochs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Terminology {
    /// Master, standby, epoch.
    #[default]
    Pair,
    /// Leader, follower, term.
    Raft,
    /// Leader, follower, epoch.
    Zab,
}

/// Returns "term" for Raft, and "epoch" otherwise.
pub(crate) fn epoch_word(lang: Lang, names: &Names) -> &'static str {
    match names.terminology {
        Terminology::Raft => words!(lang, "term", "任期"),
        Terminology::Pair | Terminology::Zab => words!(lang, "epoch", "任期"),
    }
}

/// Returns the heading for a Raft term.
pub fn term_heading(lang: Lang) -> &'static str {
    words!(lang, "Term", "任期")
}

fn truncates(lang: Lang, actor: &str, at: u32, dropped: Option<u32>) -> String {
    let (total, count) = dropped.map_or_default(|count| (format!(" ({count} in total)"), format!(" {count} 条")));
    match lang {
        Lang::En => {
            format!("{actor} truncates its log to index {at}, discarding entries that the leader doesn't have{total}.")
        }
        Lang::Zh => format!("{actor} 丢弃领导者没有的{count}日志，回退到索引 {at}。"),
    }
}

/// Returns a note's log message in an ensemble's terms, or `None` if the master and standby wording applies.
pub fn note(lang: Lang, machine: MachineId, note: &Note, names: &Names) -> Option<String> {
    let name = |machine| names.name(lang, machine);
    let (actor, epoch_word, members) = (name(machine), epoch_word(lang, names), names.voters);
    Some(match *note {
        Note::Routed { to, epoch } if epoch > 0 => {
            let to = name(to);
            say!(
                lang,
                "{actor} now sends writes to {to}, {epoch_word} {epoch}.",
                "{actor} 现在把写请求发往 {to}（{epoch_word} {epoch}）。"
            )
        }
        Note::StaleRefused { from, epoch, newest, .. } => {
            let from = name(from);
            say!(
                lang,
                "{actor} rejects a message from {from}: {epoch_word} {epoch} is stale, and the current one is \
                 {newest}.",
                "{actor} 拒绝来自 {from} 的消息：{epoch_word} {epoch} 已过期，当前为 {newest}。"
            )
        }
        Note::BecameMaster { epoch, base, .. } => {
            let at = base.index;
            say!(
                lang,
                "{actor} is leader of {epoch_word} {epoch} and serves requests: a majority has its log up to index \
                 {at}.",
                "{actor} 作为{epoch_word} {epoch} 的领导者开始提供服务：索引 {at} 及之前的日志已复制到多数派。"
            )
        }
        Note::SteppedDown { epoch, why } => {
            let why = step_down(lang, why, names);
            say!(
                lang,
                "{actor} steps down as leader of {epoch_word} {epoch}: {why}.",
                "{actor} 不再担任领导者（{epoch_word} {epoch}）：{why}。"
            )
        }
        Note::Follows { master, epoch } => {
            let leader = name(master);
            say!(
                lang,
                "{actor} follows the leader {leader} in {epoch_word} {epoch}.",
                "{actor} 开始跟随领导者 {leader}（{epoch_word} {epoch}）。"
            )
        }
        Note::Acknowledged { id, pos, standbys } => {
            let (number, clients, at) = (id.ordinal, names.clients(lang, id.client_group), pos.index);
            let have = u32::from(standbys) + 1;
            say!(
                lang,
                "{actor} acknowledges request {number} from {clients} at log index {at}: {have} of {members} \
                 members have it.",
                "{actor} 确认 {clients} 的请求 {number}（日志索引 {at}）：{members} 个成员中 {have} 个已落盘。"
            )
        }
        Note::Rewound { to, dropped } => truncates(lang, &actor, to.index, (!names.has_probes).then_some(dropped)),
        Note::Copied { pos } => {
            let at = pos.index;
            say!(
                lang,
                "{actor} was too far behind, and has installed the leader's snapshot at log index {at}.",
                "{actor} 落后太多，已安装领导者的快照（日志索引 {at}）。"
            )
        }
        Note::SwitchoverBegan { to } => {
            let to = name(to);
            say!(
                lang,
                "{actor} starts transferring leadership to {to} and stops accepting writes.",
                "{actor} 把领导权移交给 {to}：不再接受写入。"
            )
        }
        Note::SwitchoverFailed { to } if names.terminology == Terminology::Zab => {
            let to = name(to);
            say!(
                lang,
                "{actor} can't hand over to {to}: Zab doesn't support leadership transfer.",
                "{actor} 无法移交给 {to}：Zab 不支持领导权移交。"
            )
        }
        Note::SwitchoverFailed { to } => {
            let to = name(to);
            say!(
                lang,
                "{actor} aborts the leadership transfer to {to} and stays leader.",
                "{actor} 放弃移交给 {to}，继续担任领导者。"
            )
        }
        _ => return election_note(lang, &actor, note, names),
    })
}

/// Returns the log message for a note about failure detection or an election, and `None` for any other note.
fn election_note(lang: Lang, actor: &str, note: &Note, names: &Names) -> Option<String> {
    let name = |machine| names.name(lang, machine);
    let (epoch_word, members) = (epoch_word(lang, names), names.voters);
    Some(match *note {
        // No timeout expired: the operating system closed the connection.
        Note::Suspected { master, silent_us: 0 } => {
            let leader = name(master);
            say!(
                lang,
                "{actor} has lost contact with the leader {leader}: the connection is closed.",
                "{actor} 与领导者 {leader} 失联：连接已关闭。"
            )
        }
        Note::Suspected { master, silent_us } => {
            let (leader, silent) = (name(master), duration(lang, silent_us));
            say!(
                lang,
                "{actor} has lost contact with the leader {leader}: no message for {silent}.",
                "{actor} 与领导者 {leader} 失联：已有 {silent}没有收到它的消息。"
            )
        }
        Note::NoMaster { silent_us: 0 } => say!(lang, "{actor} has no leader.", "{actor} 当前没有领导者。"),
        Note::NoMaster { silent_us } => {
            let silent = duration(lang, silent_us);
            say!(
                lang,
                "{actor} has not heard from any leader for {silent}.",
                "{actor} 已有 {silent}没有收到任何领导者的消息。"
            )
        }
        Note::Trusted { master } => {
            let leader = name(master);
            say!(lang, "{actor} hears from the leader {leader} again.", "{actor} 重新收到领导者 {leader} 的消息。")
        }
        Note::Canvassing { epoch, last } => {
            let at = last.index;
            say!(
                lang,
                "{actor} becomes a candidate: it increments its {epoch_word} to {epoch}, votes for itself and \
                 requests votes. Its log ends at index {at}.",
                "{actor} 成为候选人：{epoch_word}增加到 {epoch}，投票给自己并向其他成员请求投票。它的最新日志索引为 {at}。"
            )
        }
        Note::Voted { candidate, epoch, why: Refusal::None } => {
            let candidate = name(candidate);
            say!(
                lang,
                "{actor} votes for {candidate} in {epoch_word} {epoch}.",
                "{actor} 在{epoch_word} {epoch} 投票给 {candidate}。"
            )
        }
        Note::Voted { candidate, epoch, why } => {
            let (candidate, why) = (name(candidate), vote_refused(lang, why));
            say!(
                lang,
                "{actor} refuses to vote for {candidate} in {epoch_word} {epoch}: {why}.",
                "{actor} 在{epoch_word} {epoch} 拒绝投票给 {candidate}：{why}。"
            )
        }
        Note::Decided { epoch, votes, .. } if names.terminology == Terminology::Zab => {
            say!(
                lang,
                "{actor} has a quorum of followers ({votes} of {members} members), and proposes epoch {epoch}.",
                "{members} 个成员中已有 {votes} 个跟随 {actor}，达到法定人数；它提议进入任期 {epoch}。"
            )
        }
        Note::Decided { epoch, votes, .. } => {
            say!(
                lang,
                "{actor} is elected in {epoch_word} {epoch} with {votes} of {members} votes. It can't commit until \
                 a majority has stored one of its entries.",
                "{actor} 在{epoch_word} {epoch} 当选，获得 {members} 票中的 {votes} 票；本任期的日志复制到多数派之后才能提交。"
            )
        }
        Note::CanvassFailed { epoch, votes, needed } => {
            say!(
                lang,
                "{actor} is not elected in {epoch_word} {epoch}: it has {votes} of {members} votes and needs \
                 {needed}.",
                "{actor} 在{epoch_word} {epoch} 未能当选：获得 {members} 票中的 {votes} 票，需要 {needed} 票。"
            )
        }
        _ => return None,
    })
}

/// Returns the log message for a note that only ensembles produce.
pub(crate) fn own_note(lang: Lang, machine: MachineId, note: &Note, names: &Names) -> String {
    let actor = names.name(lang, machine);
    match *note {
        Note::Repeated { id, first, pos, twice } => {
            let (number, clients) = (id.ordinal, names.clients(lang, id.client_group));
            let (first, again) = (first.index, pos.index);
            if twice {
                say!(
                    lang,
                    "{actor} applies request {number} from {clients} a second time, at log index {again}. It was \
                     already applied at index {first}, but has no idempotence key.",
                    "{actor} 在日志索引 {again} 重复执行了 {clients} 的请求 {number}：它已在索引 {first} 执行过，但没有幂等键，无法去重。"
                )
            } else {
                say!(
                    lang,
                    "{actor} skips duplicate request {number} from {clients} at log index {again}: it was already \
                     applied at index {first}.",
                    "{actor} 在日志索引 {again} 跳过 {clients} 的重复请求 {number}：它已在索引 {first} 执行过。"
                )
            }
        }
        Note::Outside => say!(
            lang,
            "{actor} has lost its disk, including its votes. It must be removed and added as a new member.",
            "{actor} 的磁盘已损坏，投票记录随之丢失，必须先移除，再作为新成员加入。"
        ),
        Note::Raft(note) => raft_note(lang, &actor, &note, names),
        Note::Zab(note) => zab_note(lang, &actor, &note, names),
        _ => actor,
    }
}

fn step_down(lang: Lang, why: StepDown, names: &Names) -> &'static str {
    match why {
        StepDown::NoQuorum if names.terminology == Terminology::Zab => {
            words!(lang, "it has lost its quorum of followers", "跟随者已不足法定人数")
        }
        StepDown::NoQuorum => {
            words!(lang, "it has not heard from a majority for an election timeout", "整个选举超时内都联系不上多数派")
        }
        StepDown::DiskFailed => words!(lang, "it can't write to its disk", "它的磁盘无法写入"),
        StepDown::Removed => words!(lang, "it has been removed from the cluster", "它已被移出集群"),
        StepDown::Handover => words!(lang, "this is a planned switchover", "计划切换"),
        _ if names.terminology == Terminology::Raft => words!(lang, "it has seen a newer term", "发现了更新的任期"),
        _ => words!(lang, "it has seen a newer epoch", "发现了更新的任期"),
    }
}

fn vote_refused(lang: Lang, why: Refusal) -> &'static str {
    match why {
        Refusal::HearsMaster => words!(lang, "it still has an active leader", "它仍能收到领导者的消息"),
        Refusal::AlreadyVoted => {
            words!(
                lang,
                "it has already voted in this term, or has seen a newer one",
                "它在本任期已投过票，或已知更新的任期"
            )
        }
        Refusal::BehindMe => words!(lang, "its own log is more up to date", "它的日志比候选人更新"),
        other => refusal(lang, other),
    }
}

/// Returns the short name of a message kind that only ensembles send.
pub fn kind(lang: Lang, kind: Kind) -> &'static str {
    match kind {
        Kind::ReadIndex => words!(lang, "read index request", "读索引请求"),
        Kind::ReadIndexReply => words!(lang, "read index response", "读索引响应"),
        Kind::Notification => words!(lang, "vote notification", "选票通知"),
        Kind::FollowerInfo => words!(lang, "FOLLOWERINFO", "FOLLOWERINFO 注册"),
        Kind::NotLeading => words!(lang, "not leading", "尚未就任"),
        Kind::LeaderInfo => words!(lang, "LEADERINFO", "LEADERINFO 新任期"),
        Kind::AckEpoch => words!(lang, "ACKEPOCH", "ACKEPOCH 确认任期"),
        Kind::Diff => words!(lang, "DIFF", "DIFF 差异同步"),
        Kind::Trunc => words!(lang, "TRUNC", "TRUNC 截断"),
        Kind::History => words!(lang, "history", "历史事务"),
        Kind::NewLeader => words!(lang, "NEWLEADER", "NEWLEADER 新领导者"),
        Kind::UpToDate => words!(lang, "UPTODATE", "UPTODATE 可服务"),
        Kind::Propose => words!(lang, "PROPOSAL", "PROPOSAL 提案"),
        Kind::Ack => words!(lang, "ACK", "ACK 确认"),
        Kind::Commit => words!(lang, "COMMIT", "COMMIT 提交"),
        Kind::Designate => words!(lang, "successor designation", "指定继任者"),
        Kind::Forward => words!(lang, "forwarded write", "转发的写请求"),
        Kind::SyncRequest => words!(lang, "SYNC request", "SYNC 请求"),
        Kind::SyncReply => words!(lang, "SYNC", "SYNC 响应"),
        Kind::NotMaster => words!(lang, "“not leader” response", "“不是领导者”响应"),
        Kind::Handover => words!(lang, "TimeoutNow", "TimeoutNow 移交"),
        Kind::Canvass => words!(lang, "RequestVote", "RequestVote 请求投票"),
        Kind::Append => words!(lang, "AppendEntries", "AppendEntries 追加日志"),
        Kind::AppendReply => words!(lang, "entries accepted", "接受日志"),
        Kind::AppendRefused => words!(lang, "entries rejected", "拒绝日志"),
        Kind::Copy => words!(lang, "snapshot", "快照"),
        Kind::Watch
        | Kind::Map
        | Kind::WatchFired
        | Kind::KeepAlive
        | Kind::Kept
        | Kind::LeaseGone
        | Kind::Order
        | Kind::Ordered
        | Kind::Unavailable
        | Kind::TooNew
        | Kind::Look
        | Kind::Found
        | Kind::NodeFired => super::registry::kind(lang, kind),
        other => crate::kind(lang, other),
    }
}

/// Describes an ensemble's message with its key fields. Returns `None` for other messages.
pub fn message(lang: Lang, brief: &Brief, names: &Names) -> Option<String> {
    let Brief { kind: message_kind, epoch, number, .. } = *brief;
    let detail = brief.detail();
    let epoch_word = epoch_word(lang, names);
    let name = kind(lang, message_kind);
    let details = match message_kind {
        _ if brief.is_pre_vote() => {
            say!(lang, "pre-vote for {epoch_word} {epoch}", "预投票，{epoch_word} {epoch}")
        }
        Kind::Canvass => say!(lang, "{epoch_word} {epoch}, index {number}", "{epoch_word} {epoch}，索引 {number}"),
        Kind::VoteGranted | Kind::VoteRefused | Kind::Handover | Kind::ReadIndex => {
            say!(lang, "{epoch_word} {epoch}", "{epoch_word} {epoch}")
        }
        Kind::Heartbeat | Kind::HeartbeatReply if names.terminology == Terminology::Zab => return Some(name.into()),
        Kind::Heartbeat if let Detail::Index(index) = detail => {
            say!(lang, "{epoch_word} {epoch}, committed {index}", "{epoch_word} {epoch}，已提交 {index}")
        }
        Kind::HeartbeatReply => say!(lang, "{epoch_word} {epoch}", "{epoch_word} {epoch}"),
        Kind::Append if brief.appended().is_empty() => {
            say!(
                lang,
                "{epoch_word} {epoch}, no entries after index {number}",
                "{epoch_word} {epoch}，索引 {number} 之后无新日志"
            )
        }
        Kind::Append => {
            let (first, last) = brief.appended().into_inner();
            if first == last {
                say!(lang, "{epoch_word} {epoch}, index {last}", "{epoch_word} {epoch}，索引 {last}")
            } else {
                say!(
                    lang,
                    "{epoch_word} {epoch}, index {first} to {last}",
                    "{epoch_word} {epoch}，索引 {first} 至 {last}"
                )
            }
        }
        Kind::AppendReply => {
            say!(lang, "{epoch_word} {epoch}, synced up to {number}", "{epoch_word} {epoch}，已落盘到 {number}")
        }
        Kind::AppendRefused | Kind::Copy => {
            say!(lang, "{epoch_word} {epoch}, index {number}", "{epoch_word} {epoch}，索引 {number}")
        }
        Kind::ReadIndexReply if detail != Detail::Succeeded => words!(lang, "not leader", "不是领导者").into(),
        Kind::ReadIndexReply => say!(lang, "index {number}", "索引 {number}"),
        Kind::Notification if let Detail::Election(state, round) = detail => {
            let leader = names.name(lang, MachineId::from_index(number as usize));
            let state = match state {
                zab::PeerState::Following => words!(lang, "following", "正在跟随"),
                zab::PeerState::Leading => words!(lang, "leading", "正在领导"),
                zab::PeerState::Looking => words!(lang, "looking", "正在选举"),
            };
            say!(lang, "for {leader}, round {round}, {state}", "投给 {leader}，第 {round} 轮，{state}")
        }
        Kind::Designate => names.name(lang, MachineId::from_index(number as usize)),
        Kind::LeaderInfo | Kind::NewLeader | Kind::FollowerInfo => say!(lang, "epoch {epoch}", "任期 {epoch}"),
        Kind::History if let Detail::Entries(count) = detail => say!(lang, "{count} transactions", "{count} 个事务"),
        Kind::AckEpoch | Kind::Diff | Kind::Trunc | Kind::Propose | Kind::Ack | Kind::Commit => {
            say!(lang, "zxid {epoch}.{number}", "zxid {epoch}.{number}")
        }
        Kind::NotLeading | Kind::UpToDate | Kind::Forward | Kind::SyncRequest | Kind::SyncReply => {
            return Some(name.into());
        }
        _ => return None,
    };
    Some(say!(lang, "{name} ({details})", "{name}（{details}）"))
}

/// Returns the name of a member's timer.
pub fn timer(lang: Lang, timer: Timer) -> &'static str {
    match timer {
        Timer::Raft(raft::Timer::Election) => words!(lang, "election timeout", "选举超时"),
        Timer::Raft(raft::Timer::Lease) => {
            words!(lang, "leader lease expiry", "领导者租约到期")
        }
        Timer::Raft(raft::Timer::Heartbeat) => words!(lang, "next heartbeat", "发送下一次心跳"),
        Timer::Raft(raft::Timer::Quorum) => words!(lang, "next quorum check", "下一次检查多数派"),
        Timer::Raft(raft::Timer::Transfer) => words!(lang, "leadership transfer timeout", "领导权移交超时"),
        Timer::Raft(raft::Timer::CatchUp) => words!(lang, "catch-up timeout for a new member", "新成员同步超时"),
        Timer::Raft(raft::Timer::Disk) | Timer::DiskRetry => {
            words!(lang, "next disk write retry", "下一次重试写盘")
        }
        Timer::Zab(zab::Timer::Finalize) => words!(lang, "election finalize wait", "选举确认等待"),
        Timer::Zab(zab::Timer::Notify) => words!(lang, "next vote notification", "下一次选票通知"),
        Timer::Zab(zab::Timer::Connect) => words!(lang, "next attempt to connect to the leader", "重连领导者"),
        Timer::Zab(zab::Timer::Silence) => words!(lang, "leader timeout", "等待领导者超时"),
        Timer::Zab(zab::Timer::Stage) => words!(lang, "quorum timeout", "等待法定人数超时"),
        Timer::Zab(zab::Timer::HalfTick) => words!(lang, "next ping", "下一次心跳"),
        _ => words!(lang, "restart by the supervisor", "由守护进程重新启动"),
    }
}

/// What a member is doing, with the numbers for its status line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberActivity {
    /// The member is leader and serves clients.
    Leads {
        /// Its term or epoch.
        term: u32,
        /// The number of members that are in contact with it, including itself.
        with: u32,
        /// The number of voters.
        of: u32,
        /// Time until the next heartbeat.
        beat_us: Micros,
    },
    /// The member has been elected, and is synchronizing its followers.
    Takes {
        /// Its term or epoch.
        term: u32,
    },
    /// The member follows a leader.
    Follows {
        /// The leader.
        leader: MachineId,
        /// The leader's term or epoch.
        term: u32,
        /// Time until the member's timeout expires.
        left_us: Micros,
    },
    /// The member is a follower without a leader.
    Waits {
        /// Its term.
        term: u32,
        /// Time until it starts an election.
        left_us: Micros,
    },
    /// The member is a candidate.
    Stands {
        /// The term of the election.
        term: u32,
        /// Whether this is a pre-vote.
        pre: bool,
        /// The number of votes granted.
        votes: u32,
        /// The number of votes needed.
        needed: u32,
    },
    /// The member is in Zab's leader election.
    Looks {
        /// The member that it votes for.
        vote: MachineId,
        /// The election round.
        round: u32,
        /// The number of members with the same vote.
        votes: u32,
        /// The number of votes needed.
        needed: u32,
    },
    /// The member is synchronizing with its leader.
    Joins {
        /// The leader.
        leader: MachineId,
    },
    /// The server is not a member of the ensemble.
    Outside,
    /// The server is a spare that can be added.
    Spare,
    /// The server has been removed from the ensemble.
    Removed,
    /// The member has stopped itself, and will be restarted.
    Halted {
        /// Time until the restart.
        left_us: Micros,
    },
}

/// Returns the status line of a member's card.
pub fn membership(lang: Lang, activity: MemberActivity, names: &Names, brief: bool) -> String {
    let name = |machine| names.name(lang, machine);
    let epoch_word = epoch_word(lang, names);
    match activity {
        MemberActivity::Takes { term: 0 } if brief => words!(lang, "no epoch yet", "任期未定").into(),
        MemberActivity::Leads { term, .. } | MemberActivity::Takes { term } if brief => {
            say!(lang, "{epoch_word} {term}", "{epoch_word} {term}")
        }
        MemberActivity::Follows { term, left_us, .. } | MemberActivity::Waits { term, left_us } if brief => {
            let left = countdown(lang, left_us);
            say!(lang, "{epoch_word} {term} · {left} left", "{epoch_word} {term} · 还剩 {left}")
        }
        MemberActivity::Stands { votes, needed, .. } | MemberActivity::Looks { votes, needed, .. } if brief => {
            say!(lang, "{votes} of {needed} votes", "已得 {votes}/{needed} 票")
        }
        MemberActivity::Spare | MemberActivity::Removed if brief => words!(lang, "non-voting", "没有投票权").into(),
        MemberActivity::Leads { term, with: in_contact, of: members, beat_us } => {
            let beat = countdown(lang, beat_us);
            say!(
                lang,
                "{epoch_word} {term} · reaches {in_contact} of {members} · next heartbeat in {beat}",
                "{epoch_word} {term} · 已连通 {in_contact}/{members} 个成员 · {beat}后发送心跳"
            )
        }
        // A Zab leader has no new epoch until a quorum has reported its accepted epochs.
        MemberActivity::Takes { term: 0 } => {
            words!(lang, "elected; epoch not set yet", "已当选；新任期尚未确定").to_owned()
        }
        MemberActivity::Takes { term } => {
            say!(lang, "elected in {epoch_word} {term}; cannot commit yet", "在{epoch_word} {term} 当选；还不能提交")
        }
        MemberActivity::Follows { leader, term, left_us } => {
            let (leader, left) = (name(leader), countdown(lang, left_us));
            say!(
                lang,
                "{epoch_word} {term} · follows {leader} · election timeout in {left}",
                "{epoch_word} {term} · 跟随 {leader} · {left}后选举超时"
            )
        }
        MemberActivity::Waits { term, left_us } => {
            let left = countdown(lang, left_us);
            say!(
                lang,
                "{epoch_word} {term} · no leader · election timeout in {left}",
                "{epoch_word} {term} · 没有领导者 · {left}后选举超时"
            )
        }
        MemberActivity::Stands { term, pre: true, votes, needed } => {
            say!(
                lang,
                "pre-vote for {epoch_word} {term}: {votes} of {needed} votes",
                "{epoch_word} {term} 预投票：已得 {votes}/{needed} 票"
            )
        }
        MemberActivity::Stands { term, votes, needed, .. } => {
            say!(
                lang,
                "election in {epoch_word} {term}: {votes} of {needed} votes",
                "{epoch_word} {term} 选举：已得 {votes}/{needed} 票"
            )
        }
        MemberActivity::Looks { vote, round, votes, needed } => {
            let vote = name(vote);
            say!(
                lang,
                "round {round} · votes for {vote}: {votes} of {needed} agree",
                "第 {round} 轮 · 投给 {vote}：{votes} / {needed} 同意"
            )
        }
        MemberActivity::Joins { leader } => {
            let leader = name(leader);
            say!(lang, "syncing with {leader}", "正在与 {leader} 同步")
        }
        MemberActivity::Outside => words!(lang, "lost its disk; must be replaced", "磁盘已损坏；需要替换").into(),
        MemberActivity::Spare => words!(lang, "spare; non-voting", "备用；没有投票权").into(),
        MemberActivity::Removed => words!(lang, "removed; non-voting", "已移除；没有投票权").into(),
        MemberActivity::Halted { left_us } => {
            let left = length(lang, left_us / 100_000 * 100_000);
            say!(lang, "disk failed; restarts in {left}", "磁盘故障；{left}后重新启动")
        }
    }
}

/// Like [`role`], but short enough for a small card.
pub fn role_briefly(lang: Lang, member_role: Role) -> &'static str {
    if member_role == Role::PreCandidate { words!(lang, "Pre-vote", "预投票") } else { role(lang, member_role) }
}

/// Returns the name of a member's role.
pub fn role(lang: Lang, role: Role) -> &'static str {
    match role {
        Role::Leader => words!(lang, "Leader", "领导者"),
        Role::Elected => words!(lang, "Elected", "已当选"),
        Role::Follower => words!(lang, "Follower", "跟随者"),
        Role::PreCandidate => words!(lang, "Pre-candidate", "预候选人"),
        Role::Candidate => words!(lang, "Candidate", "候选人"),
        Role::Looking => words!(lang, "Looking", "选举中"),
        Role::Joining => words!(lang, "Syncing", "同步中"),
        Role::Outside => words!(lang, "Inactive", "未参与"),
        Role::SteppingDown => words!(lang, "Handing over", "移交中"),
        _ => words!(lang, "Stopped", "已停止"),
    }
}
