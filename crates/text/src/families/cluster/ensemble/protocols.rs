//! Log messages for the notes of the Raft and Zab state machines.

use ha_lab_systems::ha::manager::{raft, zab};

use crate::{Lang, Names};

#[expect(clippy::too_many_lines, reason = "a flat table with one sentence for each note")]
pub(super) fn raft_note(lang: Lang, node: &str, note: &raft::Note, names: &Names) -> String {
    let name = |machine| names.name(lang, machine);
    match *note {
        raft::Note::BecameFollower { term, why, .. } => {
            let why = role_change_reason(lang, why);
            say!(
                lang,
                "{node} becomes a follower in term {term}, with no leader: {why}.",
                "{node} 在任期 {term} 成为跟随者，暂无领导者：{why}。"
            )
        }
        raft::Note::BecamePreCandidate { term, .. } => {
            let next = term + 1;
            say!(
                lang,
                "{node} is a pre-candidate: before it increments its term, it asks whether the others would vote \
                 for it in term {next}.",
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
                "{node} becomes leader in term {term} at log index {at}, and appends a no-op entry.",
                "{node} 成为任期 {term} 的领导者（日志索引 {at}），并追加一条空日志。"
            )
        }
        raft::Note::SteppedDown { term, why } => {
            let why = role_change_reason(lang, why);
            say!(
                lang,
                "{node} steps down in term {term} before serving any request: {why}.",
                "{node} 在任期 {term} 尚未提供服务就退位：{why}。"
            )
        }
        raft::Note::VoteGranted { candidate, term, .. } => {
            let candidate = name(candidate);
            say!(
                lang,
                "{node} would vote for {candidate} in term {term}.",
                "{node} 同意 {candidate} 在任期 {term} 的预投票。"
            )
        }
        raft::Note::VoteRefused { candidate, term, why, .. } => {
            let (candidate, why) = (name(candidate), raft_refusal(lang, why));
            say!(
                lang,
                "{node} would not vote for {candidate} in term {term}: {why}.",
                "{node} 拒绝 {candidate} 在任期 {term} 的预投票：{why}。"
            )
        }
        raft::Note::MembersAppended { index, .. } => {
            say!(
                lang,
                "{node} appends a membership change at log index {index}, which takes effect immediately.",
                "{node} 在日志索引 {index} 追加成员变更，立即生效。"
            )
        }
        raft::Note::MembersCommitted { index, .. } => {
            say!(
                lang,
                "{node} learns that the membership change at log index {index} is committed.",
                "{node} 得知日志索引 {index} 的成员变更已提交。"
            )
        }
        raft::Note::MembersUndone { index, .. } => {
            say!(
                lang,
                "{node} reverts to the membership at log index {index}: a later change was discarded.",
                "{node} 回退到日志索引 {index} 的成员配置：之后的变更已被丢弃。"
            )
        }
        raft::Note::CatchingUp { server, round, goal } => {
            let server = name(server);
            say!(
                lang,
                "{node} replicates its log up to index {goal} to the new member {server} (round {round}).",
                "{node} 向新成员 {server} 同步日志到索引 {goal}（第 {round} 轮）。"
            )
        }
        raft::Note::CatchUpFailed { server } => {
            let server = name(server);
            say!(
                lang,
                "{node} aborts adding {server}: it is too slow or unreachable.",
                "{node} 放弃添加 {server}：它同步太慢或无法连接。"
            )
        }
        raft::Note::SnapshotSent { to, pos } => {
            let (to, at) = (name(to), pos.index);
            say!(
                lang,
                "{node} sends {to} a snapshot at log index {at}: the entries that it needs have been compacted.",
                "{node} 向 {to} 发送快照（日志索引 {at}）：所需的日志已被压缩。"
            )
        }
        raft::Note::Refused { why } => {
            let why = busy(lang, why);
            say!(lang, "{node} rejects the request: {why}.", "{node} 拒绝请求：{why}。")
        }
        raft::Note::DiskRecovered => {
            say!(
                lang,
                "{node} can write to its disk again, and rejoins the cluster.",
                "{node} 的磁盘恢复写入，重新参与集群。"
            )
        }
        raft::Note::CommittedTo { index } | raft::Note::SnapshotTaken { pos: raft::Pos { index, .. } } => {
            say!(lang, "{node} advances its commit index to {index}.", "{node} 的提交索引推进到 {index}。")
        }
        raft::Note::ConflictRepaired { after, dropped } => {
            let at = after.index;
            say!(
                lang,
                "{node} discards {dropped} entries after log index {at}.",
                "{node} 丢弃索引 {at} 之后的 {dropped} 条日志。"
            )
        }
        raft::Note::SnapshotInstalled { pos } => {
            let at = pos.index;
            say!(lang, "{node} has installed a snapshot at log index {at}.", "{node} 已安装快照（日志索引 {at}）。")
        }
        raft::Note::TransferBegan { to } | raft::Note::TransferDone { to } | raft::Note::TransferFailed { to } => {
            let to = name(to);
            say!(lang, "{node} hands over to {to}.", "{node} 移交给 {to}。")
        }
        raft::Note::ReadRefused { .. } => {
            say!(
                lang,
                "{node} can't serve a read: there is no leader to confirm that its data is current.",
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
            say!(lang, "{node} starts leader election, round {round}: {why}.", "{node} 开始第 {round} 轮选举：{why}。")
        }
        zab::Note::Voted { leader, zxid, .. } => {
            let (leader, epoch, counter) = (name(leader), zxid.epoch(), zxid.counter());
            say!(
                lang,
                "{node} votes for {leader}, whose last zxid is {epoch}.{counter}.",
                "{node} 投票给 {leader}，其最新 zxid 为 {epoch}.{counter}。"
            )
        }
        zab::Note::Elected { leader, round, how } => zab_elected(lang, node, &name(leader), round, how),
        zab::Note::Reconfigured { members } => {
            let members = names.list(lang, members.iter());
            say!(lang, "{node} applies the new membership: {members}.", "{node} 启用新的成员配置：{members}。")
        }
        zab::Note::ReconfigRefused { why } => {
            let why = reconfig_refusal(lang, why);
            say!(lang, "{node} rejects the membership change: {why}.", "{node} 拒绝成员变更：{why}。")
        }
        zab::Note::EpochProposed { epoch } => {
            say!(lang, "{node} proposes epoch {epoch}.", "{node} 提议进入任期 {epoch}。")
        }
        zab::Note::EpochAccepted { epoch } => {
            say!(
                lang,
                "{node} accepts epoch {epoch}, and will not follow a leader from an older epoch.",
                "{node} 接受任期 {epoch}，不再跟随旧任期的领导者。"
            )
        }
        zab::Note::Synchronising { follower, mode, from } => {
            let (follower, epoch, counter) = (name(follower), from.epoch(), from.counter());
            let how = sync_mode(lang, mode);
            say!(
                lang,
                "{node} synchronizes {follower} from zxid {epoch}.{counter}: it {how}.",
                "{node} 从 zxid {epoch}.{counter} 开始同步 {follower}：{how}。"
            )
        }
        zab::Note::LostLeader { leader, why } => {
            let (leader, why) = (name(leader), looking_reason(lang, why));
            say!(lang, "{node} stops following {leader}: {why}.", "{node} 不再跟随 {leader}：{why}。")
        }
        zab::Note::FollowerDropped { follower, why } => {
            let (follower, why) = (name(follower), drop_reason(lang, why));
            say!(lang, "{node} drops its follower {follower}: {why}.", "{node} 断开跟随者 {follower}：{why}。")
        }
        zab::Note::RequestDropped { follower } => {
            let follower = name(follower);
            say!(
                lang,
                "{node} drops a request forwarded by {follower}: too many requests are in flight.",
                "{node} 丢弃 {follower} 转发的请求：未完成的请求太多。"
            )
        }
        zab::Note::SteppedDown { why, .. } => {
            let why = looking_reason(lang, why);
            say!(lang, "{node} steps down before serving any request: {why}.", "{node} 尚未提供服务就退位：{why}。")
        }
        zab::Note::Truncated { dropped, .. } => {
            say!(
                lang,
                "{node} discards {dropped} transactions that the leader doesn't have.",
                "{node} 丢弃领导者没有的 {dropped} 个事务。"
            )
        }
        zab::Note::Established { epoch, .. } => {
            say!(lang, "{node} starts serving in epoch {epoch}.", "{node} 开始提供服务（任期 {epoch}）。")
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
            "{node} finds an existing leader in round {round}: {leader}.",
            "{node} 在第 {round} 轮选举中发现已有领导者 {leader}。"
        ),
        zab::LeaderDiscovery::Voted => say!(
            lang,
            "{node} finishes election round {round}: a quorum votes for {leader}.",
            "{node} 结束第 {round} 轮选举：{leader} 的得票达到法定人数。"
        ),
        zab::LeaderDiscovery::Designated => say!(
            lang,
            "{node} learns that {leader} is the designated leader, so no election is needed.",
            "{node} 得知 {leader} 已被指定为领导者，无需选举。"
        ),
    }
}

fn reconfig_refusal(lang: Lang, why: zab::Refusal) -> &'static str {
    match why {
        zab::Refusal::ReconfigInProgress => {
            words!(lang, "another change is in progress", "另一次变更还在进行")
        }
        zab::Refusal::NewConfigNoQuorum => {
            words!(lang, "too few of the new members are in sync", "新配置中已同步的成员不足法定人数")
        }
        _ => words!(
            lang,
            "nothing would change, or fewer than two members would remain",
            "配置没有变化，或剩下的成员不足两个"
        ),
    }
}

fn sync_mode(lang: Lang, mode: zab::SyncMode) -> &'static str {
    match mode {
        zab::SyncMode::Diff => words!(lang, "sends the missing transactions (DIFF)", "发送缺少的事务（DIFF）"),
        zab::SyncMode::Trunc => {
            words!(lang, "truncates the extra transactions (TRUNC)", "截断多余的事务（TRUNC）")
        }
        zab::SyncMode::Snap => words!(lang, "sends a snapshot (SNAP)", "发送快照（SNAP）"),
    }
}

fn drop_reason(lang: Lang, why: zab::DropReason) -> &'static str {
    match why {
        zab::DropReason::Closed => words!(lang, "its connection is closed", "它的连接已关闭"),
        zab::DropReason::Silent => words!(lang, "it timed out", "它响应超时"),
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
        raft::Refusal::OlderTerm => words!(lang, "it has already seen a newer term", "它已知更新的任期"),
        raft::Refusal::AlreadyVoted => words!(lang, "it has voted for another candidate", "它已投票给别的成员"),
        raft::Refusal::HasLeader => words!(lang, "it already has a leader in this term", "它在本任期已有领导者"),
        raft::Refusal::BehindMe => words!(lang, "its own log is more up to date", "它的日志比候选人更新"),
        raft::Refusal::HearsLeader => words!(lang, "it still has an active leader", "它仍能收到领导者的消息"),
    }
}

fn role_change_reason(lang: Lang, why: raft::RoleChangeReason) -> &'static str {
    match why {
        raft::RoleChangeReason::Started => words!(lang, "it has just started", "它刚刚启动"),
        raft::RoleChangeReason::Timeout => {
            words!(lang, "its election timeout expired", "选举超时")
        }
        raft::RoleChangeReason::TimeoutNow => words!(lang, "its leader asked it to take over", "领导者要求它接任"),
        raft::RoleChangeReason::Told => words!(lang, "the operator requested it", "值班人员手动触发"),
        raft::RoleChangeReason::PreVoteWon => words!(lang, "a majority would vote for it", "多数派愿意投票给它"),
        raft::RoleChangeReason::Elected => words!(lang, "a majority voted for it", "多数派投票给它"),
        raft::RoleChangeReason::NewerTerm => words!(lang, "it has seen a newer term", "发现了更新的任期"),
        raft::RoleChangeReason::HeardLeader => words!(lang, "it has heard from a leader", "它收到了领导者的消息"),
        raft::RoleChangeReason::Refused => words!(lang, "a majority refused", "多数派拒绝"),
        raft::RoleChangeReason::NoQuorum => words!(lang, "it has not heard from a majority", "联系不上多数派"),
        raft::RoleChangeReason::Removed => words!(lang, "it has been removed from the cluster", "它已被移出集群"),
        raft::RoleChangeReason::DiskFailed => words!(lang, "it can't write to its disk", "它的磁盘无法写入"),
    }
}

fn busy(lang: Lang, why: raft::Busy) -> &'static str {
    match why {
        raft::Busy::Transferring => words!(lang, "a leadership transfer is in progress", "它正在移交领导权"),
        raft::Busy::Full => words!(lang, "too many entries are uncommitted", "未提交的日志太多"),
        raft::Busy::ChangePending => words!(lang, "another membership change is in progress", "另一次成员变更还在进行"),
        raft::Busy::NothingCommitted => {
            words!(lang, "no entry from its term is committed yet", "本任期还没有提交任何日志")
        }
        raft::Busy::NoSuchChange => words!(lang, "there is nothing to change", "没有可变更的内容"),
        raft::Busy::NoSuchSuccessor => words!(lang, "that member can't become leader", "该成员不能成为领导者"),
        raft::Busy::DiskFailed => words!(lang, "it can't write to its disk", "它的磁盘无法写入"),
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
            words!(lang, "the connection to the leader is closed", "与领导者的连接已关闭")
        }
        zab::LookingReason::LeaderSilent => words!(lang, "the leader timed out", "等待领导者超时"),
        zab::LookingReason::LeaderRefused => {
            words!(lang, "the elected member is not leading", "当选的成员没有成为领导者")
        }
        zab::LookingReason::OldEpoch => words!(lang, "it has accepted a newer epoch", "它已接受更新的任期"),
        zab::LookingReason::OutOfOrder => words!(lang, "a message arrived out of order", "消息顺序有误"),
        zab::LookingReason::NoQuorum => words!(lang, "a quorum did not connect in time", "跟随者没有及时达到法定人数"),
        zab::LookingReason::QuorumLost => words!(lang, "it has lost its quorum of followers", "跟随者已不足法定人数"),
        zab::LookingReason::Rollover => words!(lang, "the zxid counter has overflowed", "zxid 计数器已用尽"),
        zab::LookingReason::DiskFailed => words!(lang, "it can't write to its disk", "它的磁盘无法写入"),
        zab::LookingReason::Removed => {
            words!(lang, "the leader has been removed from the cluster", "领导者已被移出集群")
        }
        zab::LookingReason::NewMembers => words!(lang, "the membership has changed", "成员配置已变更"),
    }
}
