//! Texts about ensembles, in the terms of Raft and Zab: log messages, roles and the status lines of members.

mod protocols;
mod variables;

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::cluster::{raft, zab};
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::message::{Brief, Kind, Refusal, Timer};
use ha_lab_systems::ha::note::{Note, StepDown};
use protocols::{raft_note, zab_note};
pub use variables::{progress, variables};

use super::card::countdown;
use super::{Lang, Names, duration, length, refusal};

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
pub(super) fn epoch_word(lang: Lang, names: &Names) -> &'static str {
    match names.dialect {
        Terminology::Raft => words!(lang, "term", "任期"),
        Terminology::Pair | Terminology::Zab => words!(lang, "epoch", "纪元"),
    }
}

/// Returns the heading for a Raft term.
pub fn term_heading(lang: Lang) -> &'static str {
    words!(lang, "Term", "任期")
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
                "{actor} 现在把写请求发往 {to}，{epoch_word} {epoch}。"
            )
        }
        Note::StaleRefused { from, epoch, newest, .. } => {
            let from = name(from);
            say!(
                lang,
                "{actor} refuses what comes from {from}: its {epoch_word} {epoch} is over, the newest is {newest}.",
                "{actor} 拒绝来自 {from} 的消息：{epoch_word} {epoch} 已过时，最新是 {newest}。"
            )
        }
        Note::BecameMaster { epoch, base, .. } => {
            let at = base.index;
            say!(
                lang,
                "{actor} is leader of {epoch_word} {epoch} and serves: a majority has what it inherited, up to log {at}.",
                "{actor} 成为{epoch_word} {epoch} 的领导者并开始服务：它继承的日志（到 {at} 为止）已在多数派上。"
            )
        }
        Note::SteppedDown { epoch, why } => {
            let why = step_down(lang, why, names);
            say!(
                lang,
                "{actor} is leader of {epoch_word} {epoch} no longer: {why}.",
                "{actor} 不再是{epoch_word} {epoch} 的领导者：{why}。"
            )
        }
        Note::Follows { master, epoch } => {
            let leader = name(master);
            say!(
                lang,
                "{actor} follows the leader {leader} in {epoch_word} {epoch}.",
                "{actor} 在{epoch_word} {epoch} 跟随领导者 {leader}。"
            )
        }
        Note::Acknowledged { id, pos, standbys } => {
            let (number, site, at) = (id.ordinal, u32::from(id.site) + 1, pos.index);
            let have = u32::from(standbys) + 1;
            say!(
                lang,
                "{actor} acknowledges request {number} of site {site} at log {at}: {have} of {members} members have it.",
                "{actor} 确认站点 {site} 的请求 {number}，日志 {at}：{members} 个成员中 {have} 个已落盘。"
            )
        }
        Note::Rewound { to, dropped } => {
            let at = to.index;
            say!(
                lang,
                "{actor} throws away log entries that its leader does not have, {dropped} in number; its log ends at {at} \
                 now.",
                "{actor} 丢弃领导者没有的日志条目，共 {dropped} 条；它的日志现在到 {at} 为止。"
            )
        }
        Note::Copied { pos } => {
            let at = pos.index;
            say!(
                lang,
                "{actor} was too far behind: it has taken over its leader's snapshot up to log {at}.",
                "{actor} 落后太多：已接收领导者到日志 {at} 为止的快照。"
            )
        }
        Note::SwitchoverBegan { to } => {
            let to = name(to);
            say!(
                lang,
                "{actor} hands the leadership over to {to}: it takes no more writes.",
                "{actor} 把领导权移交给 {to}：不再接受写入。"
            )
        }
        Note::SwitchoverFailed { to } if names.dialect == Terminology::Zab => {
            let to = name(to);
            say!(
                lang,
                "{actor} cannot hand over to {to}: Zab knows no transfer of leadership.",
                "{actor} 无法移交给 {to}：Zab 不支持领导权移交。"
            )
        }
        Note::SwitchoverFailed { to } => {
            let to = name(to);
            say!(
                lang,
                "{actor} gives up handing over to {to} and goes on as leader.",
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
                "{actor} misses its leader {leader}: their connection is closed.",
                "{actor} 认为领导者 {leader} 已失联：连接已关闭。"
            )
        }
        Note::Suspected { master, silent_us } => {
            let (leader, silent) = (name(master), duration(lang, silent_us));
            say!(
                lang,
                "{actor} misses its leader {leader}: nothing heard for {silent}.",
                "{actor} 认为领导者 {leader} 已失联：已有 {silent}没有收到它的消息。"
            )
        }
        Note::NoMaster { silent_us: 0 } => say!(lang, "{actor} knows no leader.", "{actor} 不知道谁是领导者。"),
        Note::NoMaster { silent_us } => {
            let silent = duration(lang, silent_us);
            say!(
                lang,
                "{actor} knows no leader, and has heard of none for {silent}.",
                "{actor} 不知道谁是领导者，已有 {silent}没有收到任何领导者的消息。"
            )
        }
        Note::Trusted { master } => {
            let leader = name(master);
            say!(lang, "{actor} hears its leader {leader} again.", "{actor} 又收到了领导者 {leader} 的消息。")
        }
        Note::Canvassing { epoch, last } => {
            let at = last.index;
            say!(
                lang,
                "{actor} is a candidate: it raises its {epoch_word} to {epoch}, votes for itself and asks the others; its log ends \
                 at {at}.",
                "{actor} 成为候选人：把{epoch_word}升到 {epoch}，投票给自己并向其他成员拉票；它的日志到 {at} 为止。"
            )
        }
        Note::Voted { candidate, epoch, why: Refusal::None } => {
            let candidate = name(candidate);
            say!(
                lang,
                "{actor} votes for {candidate} in {epoch_word} {epoch}.",
                "{actor} 在{epoch_word} {epoch} 把选票投给 {candidate}。"
            )
        }
        Note::Voted { candidate, epoch, why } => {
            let (candidate, why) = (name(candidate), vote_refused(lang, why));
            say!(
                lang,
                "{actor} refuses {candidate} its vote in {epoch_word} {epoch}: {why}.",
                "{actor} 在{epoch_word} {epoch} 拒绝投票给 {candidate}：{why}。"
            )
        }
        Note::Decided { epoch, votes, .. } if names.dialect == Terminology::Zab => {
            say!(
                lang,
                "{actor} has a quorum that follows it, {votes} of {members}: it proposes epoch {epoch}.",
                "{members} 个成员中已有 {votes} 个跟随 {actor}，达到法定人数：它提议纪元 {epoch}。"
            )
        }
        Note::Decided { epoch, votes, .. } => {
            say!(
                lang,
                "{actor} is elected in {epoch_word} {epoch} with {votes} of {members} votes; it cannot commit before an entry of its \
                 own has a majority.",
                "{actor} 在{epoch_word} {epoch} 当选，{members} 票中得到 {votes} 票；自己的日志条目复制到多数派之前，还不能提交。"
            )
        }
        Note::CanvassFailed { epoch, votes, needed } => {
            say!(
                lang,
                "{actor} is not elected in {epoch_word} {epoch}: {votes} of {members} votes, {needed} were needed.",
                "{actor} 在{epoch_word} {epoch} 未能当选：{members} 票中得到 {votes} 票，需要 {needed} 票。"
            )
        }
        _ => return None,
    })
}

/// Returns the log message for a note that only ensembles produce.
pub fn own_note(lang: Lang, machine: MachineId, note: &Note, names: &Names) -> String {
    let actor = names.name(lang, machine);
    match *note {
        Note::Repeated { id, first, pos, twice } => {
            let (number, site) = (id.ordinal, u32::from(id.site) + 1);
            let (first, again) = (first.index, pos.index);
            if twice {
                say!(
                    lang,
                    "{actor} applies request {number} of site {site} a second time, at log {again}: it was applied at {first} \
                     already, and without idempotence keys nobody can tell.",
                    "{actor} 在日志 {again} 再次执行了站点 {site} 的请求 {number}：它在 {first} 已执行过，没有幂等键就无从分辨。"
                )
            } else {
                say!(
                    lang,
                    "{actor} recognises request {number} of site {site} at log {again}: it was applied at {first}, and is not \
                     applied twice.",
                    "{actor} 在日志 {again} 认出站点 {site} 的请求 {number}：它在 {first} 已执行过，不会重复执行。"
                )
            }
        }
        Note::Outside => say!(
            lang,
            "{actor} has lost its disk and what it promised: it takes no part until it is replaced as a new member.",
            "{actor} 的磁盘已损坏，做过的承诺也随之丢失：必须移除后作为新成员加入，才能重新参与。"
        ),
        Note::Raft(note) => raft_note(lang, &actor, &note, names),
        Note::Zab(note) => zab_note(lang, &actor, &note, names),
        _ => actor,
    }
}

fn step_down(lang: Lang, why: StepDown, names: &Names) -> &'static str {
    match why {
        StepDown::NoQuorum if names.dialect == Terminology::Zab => {
            words!(lang, "a quorum of followers is gone", "跟随者已不足法定人数")
        }
        StepDown::NoQuorum => {
            words!(lang, "it has heard no majority for an election timeout", "整个选举超时内都联系不上多数派")
        }
        StepDown::DiskFailed => words!(lang, "its disk takes no writes", "它的磁盘无法写入"),
        StepDown::Removed => words!(lang, "it belongs to the ensemble no more", "它已不属于该集群"),
        StepDown::Handover => words!(lang, "it hands the role over as planned", "按计划移交角色"),
        _ if names.dialect == Terminology::Raft => words!(lang, "it has met a newer term", "它遇到了更新的任期"),
        _ => words!(lang, "it has met a newer epoch", "它遇到了更新的纪元"),
    }
}

fn vote_refused(lang: Lang, why: Refusal) -> &'static str {
    match why {
        Refusal::HearsMaster => words!(lang, "it hears a leader", "它仍能收到领导者的消息"),
        Refusal::AlreadyVoted => {
            words!(lang, "it has voted in this term or knows a newer one", "它在本任期已投过票，或已知更新的任期")
        }
        Refusal::BehindMe => words!(lang, "its own log is more up to date", "它自己的日志更新"),
        other => refusal(lang, other),
    }
}

/// Returns the short name of a message kind that only ensembles send.
pub fn kind(lang: Lang, kind: Kind) -> &'static str {
    match kind {
        Kind::ReadIndex => words!(lang, "read index query", "读索引请求"),
        Kind::ReadIndexReply => words!(lang, "read index", "读索引响应"),
        Kind::Notification => words!(lang, "vote notification", "选票通知"),
        Kind::FollowerInfo => words!(lang, "FOLLOWERINFO", "FOLLOWERINFO 登记"),
        Kind::NotLeading => words!(lang, "not leading", "尚未就任"),
        Kind::LeaderInfo => words!(lang, "LEADERINFO", "LEADERINFO 新纪元"),
        Kind::AckEpoch => words!(lang, "ACKEPOCH", "ACKEPOCH 承诺"),
        Kind::Diff => words!(lang, "DIFF", "DIFF 差异同步"),
        Kind::Trunc => words!(lang, "TRUNC", "TRUNC 截断"),
        Kind::History => words!(lang, "history", "历史事务"),
        Kind::NewLeader => words!(lang, "NEWLEADER", "NEWLEADER 新领导者"),
        Kind::UpToDate => words!(lang, "UPTODATE", "UPTODATE 可服务"),
        Kind::Propose => words!(lang, "PROPOSAL", "PROPOSAL 提案"),
        Kind::Ack => words!(lang, "ACK", "ACK 确认"),
        Kind::Commit => words!(lang, "COMMIT", "COMMIT 提交"),
        Kind::Designate => words!(lang, "successor named", "指定继任者"),
        Kind::Forward => words!(lang, "forwarded write", "转发的写请求"),
        Kind::SyncRequest => words!(lang, "SYNC request", "SYNC 请求"),
        Kind::SyncReply => words!(lang, "SYNC", "SYNC 响应"),
        Kind::NotMaster => words!(lang, "answer “not leader”", "响应“不是领导者”"),
        Kind::Handover => words!(lang, "TimeoutNow", "TimeoutNow 移交"),
        Kind::Canvass => words!(lang, "RequestVote", "RequestVote 拉票"),
        Kind::Append => words!(lang, "AppendEntries", "AppendEntries 追加日志"),
        Kind::AppendReply => words!(lang, "entries accepted", "接受日志"),
        Kind::AppendRefused => words!(lang, "entries refused", "拒绝日志"),
        Kind::Copy => words!(lang, "snapshot", "快照"),
        Kind::Watch
        | Kind::Map
        | Kind::WatchFired
        | Kind::KeepAlive
        | Kind::Kept
        | Kind::ClaimGone
        | Kind::Order
        | Kind::Ordered
        | Kind::Unavailable
        | Kind::TooNew
        | Kind::Look
        | Kind::Found
        | Kind::NodeFired => super::registry::kind(lang, kind),
        other => super::kind(lang, other),
    }
}

/// Describes an ensemble's message with its key fields. Returns `None` for other messages.
pub fn message(lang: Lang, brief: &Brief, names: &Names) -> Option<String> {
    let Brief { kind: message_kind, epoch, number, count, .. } = *brief;
    let epoch_word = epoch_word(lang, names);
    let name = kind(lang, message_kind);
    let details = match message_kind {
        Kind::Canvass | Kind::VoteGranted | Kind::VoteRefused if count == 1 => {
            say!(lang, "pre-vote for {epoch_word} {epoch}", "预投票，{epoch_word} {epoch}")
        }
        Kind::Canvass => say!(lang, "{epoch_word} {epoch}, log {number}", "{epoch_word} {epoch}，日志 {number}"),
        Kind::VoteGranted | Kind::VoteRefused | Kind::Handover | Kind::ReadIndex => {
            say!(lang, "{epoch_word} {epoch}", "{epoch_word} {epoch}")
        }
        Kind::Heartbeat | Kind::HeartbeatReply if names.dialect == Terminology::Zab => return Some(name.into()),
        Kind::Heartbeat => {
            say!(lang, "{epoch_word} {epoch}, committed {count}", "{epoch_word} {epoch}，已提交 {count}")
        }
        Kind::HeartbeatReply => say!(lang, "{epoch_word} {epoch}", "{epoch_word} {epoch}"),
        Kind::Append if count == 0 => {
            say!(
                lang,
                "{epoch_word} {epoch}, nothing new after log {number}",
                "{epoch_word} {epoch}，日志 {number} 之后无新内容"
            )
        }
        Kind::Append => {
            let (first, last) = (number + 1, number + count);
            if first == last {
                say!(lang, "{epoch_word} {epoch}, log {last}", "{epoch_word} {epoch}，日志 {last}")
            } else {
                say!(
                    lang,
                    "{epoch_word} {epoch}, log {first} to {last}",
                    "{epoch_word} {epoch}，日志 {first} 至 {last}"
                )
            }
        }
        Kind::AppendReply => {
            say!(lang, "{epoch_word} {epoch}, has {number} on disk", "{epoch_word} {epoch}，{number} 已落盘")
        }
        Kind::AppendRefused | Kind::Copy => {
            say!(lang, "{epoch_word} {epoch}, log {number}", "{epoch_word} {epoch}，日志 {number}")
        }
        Kind::ReadIndexReply if count == 0 => words!(lang, "not leader", "不是领导者").into(),
        Kind::ReadIndexReply => say!(lang, "log {number}", "日志 {number}"),
        Kind::Notification => {
            let leader = names.name(lang, MachineId::from_index(number as usize));
            let round = count >> 8;
            let state = match count & 0xff {
                1 => words!(lang, "follows", "正在跟随"),
                2 => words!(lang, "leads", "正在领导"),
                _ => words!(lang, "looks", "正在寻找"),
            };
            say!(lang, "for {leader}, round {round}, {state}", "投给 {leader}，第 {round} 轮，{state}")
        }
        Kind::Designate => names.name(lang, MachineId::from_index(number as usize)),
        Kind::LeaderInfo | Kind::NewLeader | Kind::FollowerInfo => say!(lang, "epoch {epoch}", "纪元 {epoch}"),
        Kind::History => say!(lang, "{count} transactions", "{count} 个事务"),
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
        Timer::Raft(raft::Timer::Election) => words!(lang, "its election timeout", "选举超时"),
        Timer::Raft(raft::Timer::Lease) => {
            words!(lang, "it may vote again: its leader was not heard", "没有领导者的消息，可以重新投票")
        }
        Timer::Raft(raft::Timer::Heartbeat) => words!(lang, "the next heartbeat", "发送下一次心跳"),
        Timer::Raft(raft::Timer::Quorum) => words!(lang, "the next check for a majority", "下一次检查多数派"),
        Timer::Raft(raft::Timer::Transfer) => words!(lang, "the time for a handover", "移交领导权的时限"),
        Timer::Raft(raft::Timer::CatchUp) => words!(lang, "the time for a new member to catch up", "新成员追赶的时限"),
        Timer::Raft(raft::Timer::Disk) | Timer::DiskRetry => {
            words!(lang, "the next try to write to the disk", "下一次重试写盘")
        }
        Timer::Zab(zab::Timer::Finalize) => words!(lang, "a better vote, before its election is over", "等待更优选票"),
        Timer::Zab(zab::Timer::Notify) => words!(lang, "its next vote notification", "下一次选票通知"),
        Timer::Zab(zab::Timer::Connect) => words!(lang, "the next try to reach its leader", "下一次尝试联系领导者"),
        Timer::Zab(zab::Timer::Silence) => words!(lang, "the silence limit of its leader", "领导者静默上限"),
        Timer::Zab(zab::Timer::Stage) => words!(lang, "the wait for a quorum", "等待法定人数的时限"),
        Timer::Zab(zab::Timer::HalfTick) => words!(lang, "its next ping", "下一次心跳"),
        _ => words!(lang, "the supervisor starts it again", "由守护进程重新启动"),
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
        MemberActivity::Takes { term: 0 } if brief => words!(lang, "no epoch yet", "纪元未定").into(),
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
        MemberActivity::Spare | MemberActivity::Removed if brief => words!(lang, "has no vote", "没有投票权").into(),
        MemberActivity::Leads { term, with: in_contact, of: members, beat_us } => {
            let beat = countdown(lang, beat_us);
            say!(
                lang,
                "{epoch_word} {term} · hears {in_contact} of {members} · next heartbeat in {beat}",
                "{epoch_word} {term} · {members} 个成员中联系得上 {in_contact} 个 · {beat}后发下一次心跳"
            )
        }
        // A Zab leader has no new epoch until a quorum has reported its accepted epochs.
        MemberActivity::Takes { term: 0 } => {
            words!(lang, "elected; its epoch is not decided yet", "已当选；新纪元尚未确定").to_owned()
        }
        MemberActivity::Takes { term } => {
            say!(lang, "elected in {epoch_word} {term}; cannot commit yet", "在{epoch_word} {term} 当选；还不能提交")
        }
        MemberActivity::Follows { leader, term, left_us } => {
            let (leader, left) = (name(leader), countdown(lang, left_us));
            say!(
                lang,
                "{epoch_word} {term} · follows {leader} · patience for {left}",
                "{epoch_word} {term} · 跟随 {leader} · 还能等 {left}"
            )
        }
        MemberActivity::Waits { term, left_us } => {
            let left = countdown(lang, left_us);
            say!(
                lang,
                "{epoch_word} {term} · knows no leader · campaigns in {left}",
                "{epoch_word} {term} · 不知道领导者 · {left}后参选"
            )
        }
        MemberActivity::Stands { term, pre: true, votes, needed } => {
            say!(
                lang,
                "asks who would vote for it in {epoch_word} {term}: {votes} of {needed}",
                "询问谁会在{epoch_word} {term} 投给它：{votes} / {needed}"
            )
        }
        MemberActivity::Stands { term, votes, needed, .. } => {
            say!(
                lang,
                "asks for votes in {epoch_word} {term}: has {votes} of {needed}",
                "在{epoch_word} {term} 拉票：已有 {votes} 票，需 {needed} 票"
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
            say!(lang, "is brought to the history of {leader}", "正在与 {leader} 的历史同步")
        }
        MemberActivity::Outside => words!(lang, "lost its disk; must be replaced", "磁盘已损坏；需要替换").into(),
        MemberActivity::Spare => words!(lang, "stands by; has no vote", "待命；没有投票权").into(),
        MemberActivity::Removed => words!(lang, "no longer a member; has no vote", "已不是成员；没有投票权").into(),
        MemberActivity::Halted { left_us } => {
            let left = length(lang, left_us / 100_000 * 100_000);
            say!(lang, "its disk failed; starts again in {left}", "磁盘故障；{left}后重新启动")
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
        Role::Looking => words!(lang, "Looking", "寻找中"),
        Role::Joining => words!(lang, "Joining", "同步中"),
        Role::Outside => words!(lang, "Outside", "不参与"),
        Role::SteppingDown => words!(lang, "Hands over", "移交中"),
        _ => words!(lang, "Stopped", "已停止"),
    }
}
