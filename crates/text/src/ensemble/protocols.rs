//! Log messages for the notes of the Raft and Zab state machines.

use ha_lab_systems::ha::cluster::{raft, zab};

use super::super::{Lang, Names};

#[expect(clippy::too_many_lines, reason = "a flat table with one sentence for each note")]
pub(super) fn raft_note(lang: Lang, node: &str, note: &raft::Note, names: &Names) -> String {
    let name = |machine| names.name(lang, machine);
    match *note {
        raft::Note::BecameFollower { term, why, .. } => {
            let why = role_change_reason(lang, why);
            say!(
                lang,
                "{node} is a follower in term {term}, and knows no leader: {why}.",
                "{node} 在任期 {term} 成为跟随者，还不知道领导者：{why}。"
            )
        }
        raft::Note::BecamePreCandidate { term, .. } => {
            let next = term + 1;
            say!(
                lang,
                "{node} is a pre-candidate: it asks whether the others would vote for it in term {next}, and raises nothing \
                 yet.",
                "{node} 成为预候选人：先询问其他成员是否会在任期 {next} 投票给它，暂不增加任期。"
            )
        }
        raft::Note::BecameCandidate { term, .. } => {
            say!(lang, "{node} is a candidate in term {term}.", "{node} 在任期 {term} 成为候选人。")
        }
        raft::Note::BecameLeader { term, last } => {
            let at = last.index;
            say!(
                lang,
                "{node} leads term {term} with a log up to {at}, and adds an entry of its own to it.",
                "{node} 当选任期 {term} 的领导者，日志到 {at} 为止，并追加一条本任期的日志。"
            )
        }
        raft::Note::SteppedDown { term, why } => {
            let why = role_change_reason(lang, why);
            say!(
                lang,
                "{node} leads term {term} no longer, and has never served in it: {why}.",
                "{node} 卸任任期 {term} 的领导者，任内没有提供过服务：{why}。"
            )
        }
        raft::Note::VoteGranted { candidate, term, .. } => {
            let candidate = name(candidate);
            say!(
                lang,
                "{node} would vote for {candidate} in term {term}.",
                "{node} 愿意在任期 {term} 投票给 {candidate}。"
            )
        }
        raft::Note::VoteRefused { candidate, term, why, .. } => {
            let (candidate, why) = (name(candidate), raft_refusal(lang, why));
            say!(
                lang,
                "{node} would not vote for {candidate} in term {term}: {why}.",
                "{node} 不会在任期 {term} 投票给 {candidate}：{why}。"
            )
        }
        raft::Note::MembersAppended { index, .. } => {
            say!(
                lang,
                "{node} has new members of the ensemble in its log at {index}, and goes by them.",
                "{node} 的日志 {index} 中有新的成员名单，立即生效。"
            )
        }
        raft::Note::MembersCommitted { index, .. } => {
            say!(
                lang,
                "{node} knows that the new members at log {index} are committed.",
                "{node} 得知日志 {index} 的新成员名单已提交。"
            )
        }
        raft::Note::MembersUndone { index, .. } => {
            say!(
                lang,
                "{node} goes back to the members of log {index}: a newer list was thrown away.",
                "{node} 退回到日志 {index} 的成员名单：较新的名单已被丢弃。"
            )
        }
        raft::Note::CatchingUp { server, round, goal } => {
            let server = name(server);
            say!(
                lang,
                "{node} lets the new member {server} catch up to log {goal}, round {round}.",
                "{node} 让新成员 {server} 追赶到日志 {goal}，第 {round} 轮。"
            )
        }
        raft::Note::CatchUpFailed { server } => {
            let server = name(server);
            say!(
                lang,
                "{node} gives up the new member {server}: it is too slow, or cannot be reached.",
                "{node} 放弃新成员 {server}：它太慢，或者联系不上。"
            )
        }
        raft::Note::SnapshotSent { to, pos } => {
            let (to, at) = (name(to), pos.index);
            say!(
                lang,
                "{node} sends {to} a snapshot of everything up to log {at}: its own log does not reach back far enough.",
                "{node} 向 {to} 发送到日志 {at} 为止的快照：更早的日志已经清理。"
            )
        }
        raft::Note::Refused { why } => {
            let why = busy(lang, why);
            say!(lang, "{node} does not do what it is asked for: {why}.", "{node} 无法执行：{why}。")
        }
        raft::Note::DiskRecovered => {
            say!(
                lang,
                "{node} has everything on its disk again, and takes part.",
                "{node} 已把一切重新写到磁盘上，恢复参与。"
            )
        }
        raft::Note::CommittedTo { index } | raft::Note::SnapshotTaken { pos: raft::Pos { index, .. } } => {
            say!(lang, "{node} knows that log {index} is committed.", "{node} 得知日志 {index} 已提交。")
        }
        raft::Note::ConflictRepaired { after, dropped } => {
            let at = after.index;
            say!(
                lang,
                "{node} throws away {dropped} entries behind log {at}.",
                "{node} 丢弃日志 {at} 之后的 {dropped} 条。"
            )
        }
        raft::Note::SnapshotInstalled { pos } => {
            let at = pos.index;
            say!(lang, "{node} has taken over a snapshot up to log {at}.", "{node} 已接收到日志 {at} 为止的快照。")
        }
        raft::Note::TransferBegan { to } | raft::Note::TransferDone { to } | raft::Note::TransferFailed { to } => {
            let to = name(to);
            say!(lang, "{node} hands over to {to}.", "{node} 移交给 {to}。")
        }
        raft::Note::ReadRefused { .. } => {
            say!(
                lang,
                "{node} cannot answer a read: it knows no leader who could vouch for it.",
                "{node} 无法响应读请求：没有领导者能确认数据是否最新。"
            )
        }
        raft::Note::DiskFailed => say!(lang, "{node} could not write to its disk.", "{node} 写磁盘失败。"),
    }
}

pub(super) fn zab_note(lang: Lang, node: &str, note: &zab::Note, names: &Names) -> String {
    let name = |machine| names.name(lang, machine);
    match *note {
        zab::Note::Looking { round, why } => {
            let why = looking_reason(lang, why);
            say!(
                lang,
                "{node} looks for a leader, round {round}: {why}.",
                "{node} 开始寻找领导者，第 {round} 轮：{why}。"
            )
        }
        zab::Note::Voted { leader, zxid, .. } => {
            let (leader, epoch, counter) = (name(leader), zxid.epoch(), zxid.counter());
            say!(
                lang,
                "{node} votes for {leader}, whose history ends at zxid {epoch}.{counter}.",
                "{node} 把选票投给 {leader}，其历史到 zxid {epoch}.{counter} 为止。"
            )
        }
        zab::Note::Elected { leader, round, how } => zab_elected(lang, node, &name(leader), round, how),
        zab::Note::Reconfigured { members } => {
            let members = names.list(lang, members.iter());
            say!(lang, "{node} goes by new members from now on: {members}.", "{node} 开始采用新的成员名单：{members}。")
        }
        zab::Note::ReconfigRefused { why } => {
            let why = reconfig_refusal(lang, why);
            say!(lang, "{node} does not change the members: {why}.", "{node} 不变更成员：{why}。")
        }
        zab::Note::EpochProposed { epoch } => {
            say!(lang, "{node} proposes epoch {epoch}.", "{node} 提议纪元 {epoch}。")
        }
        zab::Note::EpochAccepted { epoch } => {
            say!(
                lang,
                "{node} has promised epoch {epoch}: it follows no older leader any more.",
                "{node} 已承诺纪元 {epoch}：不再跟随更旧的领导者。"
            )
        }
        zab::Note::Synchronising { follower, mode, from } => {
            let (follower, epoch, counter) = (name(follower), from.epoch(), from.counter());
            let how = sync_mode(lang, mode);
            say!(
                lang,
                "{node} brings {follower} from zxid {epoch}.{counter} to its own history: it {how}.",
                "{node} 把 {follower} 从 zxid {epoch}.{counter} 同步到自己的历史：{how}。"
            )
        }
        zab::Note::LostLeader { leader, why } => {
            let (leader, why) = (name(leader), looking_reason(lang, why));
            say!(lang, "{node} does not follow {leader}: {why}.", "{node} 不再跟随 {leader}：{why}。")
        }
        zab::Note::FollowerDropped { follower, why } => {
            let (follower, why) = (name(follower), drop_reason(lang, why));
            say!(lang, "{node} gives up its follower {follower}: {why}.", "{node} 放弃跟随者 {follower}：{why}。")
        }
        zab::Note::RequestDropped { follower } => {
            let follower = name(follower);
            say!(
                lang,
                "{node} drops a request that {follower} has forwarded: too much is under way.",
                "{node} 丢弃 {follower} 转发的请求：在途的请求太多。"
            )
        }
        zab::Note::SteppedDown { why, .. } => {
            let why = looking_reason(lang, why);
            say!(
                lang,
                "{node} leads no longer, and has never served: {why}.",
                "{node} 卸任，任内没有提供过服务：{why}。"
            )
        }
        zab::Note::Truncated { dropped, .. } => {
            say!(
                lang,
                "{node} throws away {dropped} transactions that its leader does not have.",
                "{node} 丢弃领导者没有的 {dropped} 个事务。"
            )
        }
        zab::Note::Established { epoch, .. } => {
            say!(lang, "{node} serves in epoch {epoch}.", "{node} 在纪元 {epoch} 提供服务。")
        }
        zab::Note::Delivered { upto } => {
            let (epoch, counter) = (upto.epoch(), upto.counter());
            say!(
                lang,
                "{node} has applied everything up to zxid {epoch}.{counter}.",
                "{node} 已执行到 zxid {epoch}.{counter}。"
            )
        }
        zab::Note::SnapshotTaken { upto } => {
            let (epoch, counter) = (upto.epoch(), upto.counter());
            say!(
                lang,
                "{node} writes a snapshot of everything up to zxid {epoch}.{counter}.",
                "{node} 写入快照，包含 zxid {epoch}.{counter} 及之前的全部事务。"
            )
        }
        zab::Note::Halted => {
            say!(lang, "{node} could not write to its disk, and stops.", "{node} 写磁盘失败，停止运行。")
        }
    }
}

fn zab_elected(lang: Lang, node: &str, leader: &str, round: u32, how: zab::LeaderDiscovery) -> String {
    match how {
        zab::LeaderDiscovery::Joined => say!(
            lang,
            "{node} finds an ensemble that has its leader already, round {round}: {leader}.",
            "{node} 发现集群已有领导者，第 {round} 轮：{leader}。"
        ),
        zab::LeaderDiscovery::Voted => say!(
            lang,
            "{node} has finished its election, round {round}: a quorum votes for {leader}.",
            "{node} 的选举结束，第 {round} 轮：法定人数的成员投给 {leader}。"
        ),
        zab::LeaderDiscovery::Designated => say!(
            lang,
            "{node} is told who leads from now on: {leader}. Nobody has to vote.",
            "{node} 得知继任的领导者：{leader}，无需投票。"
        ),
    }
}

fn reconfig_refusal(lang: Lang, why: zab::Refusal) -> &'static str {
    match why {
        zab::Refusal::ReconfigInProgress => {
            words!(lang, "another change is under way", "另一次变更还在进行")
        }
        zab::Refusal::NewConfigNoQuorum => {
            words!(lang, "too few of the new ones are in step with it", "新成员中与它同步的不足法定人数")
        }
        _ => words!(lang, "nothing would change, or fewer than two would remain", "名单没有变化，或剩下的成员不足两个"),
    }
}

fn sync_mode(lang: Lang, mode: zab::SyncMode) -> &'static str {
    match mode {
        zab::SyncMode::Diff => words!(lang, "sends what it lacks (DIFF)", "发送缺少的部分（DIFF）"),
        zab::SyncMode::Trunc => {
            words!(lang, "has it truncate what goes beyond that (TRUNC)", "让它丢弃多余的部分（TRUNC）")
        }
        zab::SyncMode::Snap => words!(lang, "sends a snapshot (SNAP)", "发送快照（SNAP）"),
    }
}

fn drop_reason(lang: Lang, why: zab::DropReason) -> &'static str {
    match why {
        zab::DropReason::Closed => words!(lang, "its connection is closed", "它的连接已关闭"),
        zab::DropReason::Silent => words!(lang, "it was silent for too long", "它太久没有消息"),
        zab::DropReason::Slow => {
            words!(lang, "it did not acknowledge a proposal in time", "它没有及时确认提案")
        }
        zab::DropReason::Ahead => {
            words!(lang, "its history is newer than the leader's", "它的历史比领导者的更新")
        }
    }
}

fn raft_refusal(lang: Lang, why: raft::Refusal) -> &'static str {
    match why {
        raft::Refusal::OlderTerm => words!(lang, "it knows a newer term", "它已知更新的任期"),
        raft::Refusal::AlreadyVoted => words!(lang, "it has voted for another", "它已投票给别的成员"),
        raft::Refusal::HasLeader => words!(lang, "it knows the leader of this term", "它知道本任期的领导者"),
        raft::Refusal::BehindMe => words!(lang, "its own log is more up to date", "它自己的日志更新"),
        raft::Refusal::HearsLeader => words!(lang, "it hears a leader", "它仍能收到领导者的消息"),
    }
}

fn role_change_reason(lang: Lang, why: raft::RoleChangeReason) -> &'static str {
    match why {
        raft::RoleChangeReason::Started => words!(lang, "it has just started", "它刚刚启动"),
        raft::RoleChangeReason::Timeout => {
            words!(lang, "it has heard no leader for too long", "太久没有收到领导者的消息")
        }
        raft::RoleChangeReason::TimeoutNow => words!(lang, "its leader asked it to take over", "领导者要求它接任"),
        raft::RoleChangeReason::Told => words!(lang, "the operator told it to", "值班人员的命令"),
        raft::RoleChangeReason::PreVoteWon => words!(lang, "a majority would vote for it", "多数派愿意投票给它"),
        raft::RoleChangeReason::Elected => words!(lang, "a majority voted for it", "多数派投票给它"),
        raft::RoleChangeReason::NewerTerm => words!(lang, "it has met a newer term", "它遇到了更新的任期"),
        raft::RoleChangeReason::HeardLeader => words!(lang, "it has heard a leader", "它收到了领导者的消息"),
        raft::RoleChangeReason::Refused => words!(lang, "a majority refused", "多数派拒绝"),
        raft::RoleChangeReason::NoQuorum => words!(lang, "it has heard no majority", "联系不上多数派"),
        raft::RoleChangeReason::Removed => words!(lang, "it belongs to the ensemble no more", "它已不属于该集群"),
        raft::RoleChangeReason::DiskFailed => words!(lang, "its disk takes no writes", "它的磁盘无法写入"),
    }
}

fn busy(lang: Lang, why: raft::Busy) -> &'static str {
    match why {
        raft::Busy::Transferring => words!(lang, "it hands the leadership over", "它正在移交领导权"),
        raft::Busy::Full => words!(lang, "too much is uncommitted", "未提交的日志太多"),
        raft::Busy::ChangePending => words!(lang, "another change of members is under way", "另一次成员变更还在进行"),
        raft::Busy::NothingCommitted => {
            words!(lang, "nothing of its own term is committed yet", "本任期还没有提交任何日志")
        }
        raft::Busy::NoSuchChange => words!(lang, "there is nothing to change", "没有可变更的内容"),
        raft::Busy::NoSuchSuccessor => words!(lang, "that one cannot be its successor", "该成员不能接任"),
        raft::Busy::DiskFailed => words!(lang, "its disk takes no writes", "它的磁盘无法写入"),
        raft::Busy::Unhealthy => words!(
            lang,
            "unhealthy cluster: not all voters have been connected for 5 s",
            "集群不健康：并非所有有投票权的成员都已保持连接满 5 秒"
        ),
    }
}

fn looking_reason(lang: Lang, why: zab::LookingReason) -> &'static str {
    match why {
        zab::LookingReason::Started => words!(lang, "it has just started", "它刚刚启动"),
        zab::LookingReason::LeaderClosed => {
            words!(lang, "the connection with its leader is closed", "与领导者的连接已关闭")
        }
        zab::LookingReason::LeaderSilent => words!(lang, "its leader was silent for too long", "领导者太久没有消息"),
        zab::LookingReason::LeaderRefused => words!(lang, "the one elected does not lead", "当选者并没有就任"),
        zab::LookingReason::OldEpoch => words!(lang, "it has promised a newer epoch", "它已承诺更新的纪元"),
        zab::LookingReason::OutOfOrder => words!(lang, "something came out of order", "消息顺序有误"),
        zab::LookingReason::NoQuorum => words!(lang, "no quorum followed in time", "跟随者没有及时达到法定人数"),
        zab::LookingReason::QuorumLost => words!(lang, "a quorum of followers is gone", "跟随者已不足法定人数"),
        zab::LookingReason::Rollover => words!(lang, "the numbers of its epoch are used up", "本纪元的编号已用完"),
        zab::LookingReason::DiskFailed => words!(lang, "its disk takes no writes", "它的磁盘无法写入"),
        zab::LookingReason::Removed => words!(lang, "the leader is no member any more", "领导者已不再是成员"),
        zab::LookingReason::NewMembers => words!(lang, "it has heard of new members", "它得知了新的成员名单"),
    }
}
