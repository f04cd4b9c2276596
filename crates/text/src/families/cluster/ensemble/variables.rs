//! A member's state variables, for the inspector.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::manager::member::CoreRef;
use ha_lab_systems::ha::manager::{Member, raft, zab};

use crate::{Lang, Names};

/// Returns the name and value of each of a member's state variables.
pub fn variables(lang: Lang, member: &Member, names: &Names) -> Vec<(&'static str, String)> {
    let name = |machine| names.name(lang, machine);
    let none = || words!(lang, "none", "无").to_owned();
    let mut all = vec![(words!(lang, "Leader", "领导者"), member.leader().map_or_else(none, name))];
    match member.inside() {
        CoreRef::Raft(server) => {
            all.push((words!(lang, "Voted for", "投票给"), server.vote().map_or_else(none, name)));
            let votes: Vec<String> = server.votes().map(name).collect();
            if !votes.is_empty() {
                all.push((words!(lang, "Votes received", "得到的选票"), votes.join(words!(lang, ", ", "、"))));
            }
        }
        CoreRef::Zab(server) => {
            let (last, vote) = (server.last(), server.vote());
            let epochs = server.storage().ahead();
            let (accepted, current) = (epochs.accepted_epoch, epochs.current_epoch);
            all.push((words!(lang, "Last zxid", "最新 zxid"), format!("{}.{}", last.epoch(), last.counter())));
            all.push((
                words!(lang, "Accepted / current epoch", "已接受的任期／当前任期"),
                format!("{accepted} / {current}"),
            ));
            all.push((words!(lang, "Election round", "选举轮次"), server.round().to_string()));
            all.push((words!(lang, "Vote", "选票"), name(vote.leader)));
            let agree = server
                .received()
                .into_iter()
                .flatten()
                .filter(|(_, notification)| notification.vote.leader == vote.leader);
            let agree: Vec<String> = agree.map(|(peer, _)| name(*peer)).collect();
            if !agree.is_empty() {
                all.push((
                    words!(lang, "Members with the same vote", "投票相同的成员"),
                    agree.join(words!(lang, ", ", "、")),
                ));
            }
        }
    }
    all.push((words!(lang, "Last log index", "最新日志索引"), member.log().last_index().to_string()));
    all.push((words!(lang, "Commit index", "提交索引"), member.committed().to_string()));
    all.push((words!(lang, "Synced to disk up to", "已落盘到"), member.synced_index().to_string()));
    let waiting = (member.waiting_writes(), member.waiting_reads());
    if waiting != (0, 0) {
        let (writes, reads) = waiting;
        let counts = say!(lang, "{writes} writes, {reads} reads", "写 {writes} 个，读 {reads} 个");
        all.push((words!(lang, "Pending requests", "等待中的请求"), counts));
    }
    all
}

/// Returns each follower's name and replication progress, as the leader sees it. Empty if `member` is not the leader.
pub fn progress(lang: Lang, member: &Member, names: &Names) -> Vec<(String, String)> {
    let name = |machine| names.name(lang, machine);
    match member.inside() {
        CoreRef::Raft(server) => {
            let others = server.as_leader().into_iter().flat_map(|leader| leader.progress.iter());
            let row = |(peer, progress): (MachineId, &raft::Progress)| {
                let (matched, next) = (progress.matched, progress.next);
                let flow = match progress.flow {
                    raft::Flow::Probe { .. } => words!(lang, "probing", "探测中"),
                    raft::Flow::Replicate { .. } => words!(lang, "replicating", "复制中"),
                    raft::Flow::Snapshot { .. } => words!(lang, "sending a snapshot", "正在发送快照"),
                };
                (name(peer), say!(lang, "match {matched}, next {next}, {flow}", "match {matched}，next {next}，{flow}"))
            };
            others.map(row).collect()
        }
        CoreRef::Zab(server) => {
            let row = |(peer, learner): (MachineId, &zab::Learner)| {
                let (epoch, counter) = (learner.acked.epoch(), learner.acked.counter());
                let phase = match learner.phase {
                    zab::LearnerPhase::Serving => words!(lang, "serving", "提供服务"),
                    zab::LearnerPhase::Registered | zab::LearnerPhase::EpochSent | zab::LearnerPhase::EpochAcked(_) => {
                        words!(lang, "negotiating the epoch", "正在协商任期")
                    }
                    zab::LearnerPhase::Synchronising | zab::LearnerPhase::Synchronised => {
                        words!(lang, "syncing", "正在同步")
                    }
                };
                (name(peer), say!(lang, "zxid {epoch}.{counter}, {phase}", "zxid {epoch}.{counter}，{phase}"))
            };
            server.learners().map(row).collect()
        }
    }
}
