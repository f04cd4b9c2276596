//! The labels of notes.

use ha_lab_engine::player::RecordedEvent;
use ha_lab_engine::sequence::{Detail, Note, Step};
use ha_lab_sim::{CloseReason, Event, MachineId, Micros};
use ha_lab_systems::ha::manager::{raft, registry, zab};
use ha_lab_systems::ha::message::Timer;
use ha_lab_systems::ha::note::{AgentNote, FencedBy, Note as TraceNote, Outcome, StepDown};
use ha_lab_systems::ha::service::{self, Failure};
use ha_lab_systems::ha::{Part, sentinel};

use super::Wording;
use crate::data::value;
use crate::{Terminology, event, length, machine_status, timer_among};

impl Wording<'_> {
    /// Returns a note's label.
    pub fn note(&self, note: &Note) -> String {
        let lang = self.lang;
        let machine = note.machine.unwrap_or(self.config().layout.first_node());
        let waited_us = note.since.map(|since| note.record.at.since(since.at));
        match (&note.detail, note.record.event) {
            (Detail::Faults(events), _) => self.faults(events),
            (Detail::Votes { votes, voters }, _) => {
                self.because(words!(lang, "elected", "当选"), &self.votes(*votes, *voters))
            }
            (Detail::Promotion { votes, value }, _) => self.promotion(note, machine, *votes, *value),
            (Detail::NotReplicated(missing), _) => {
                let x = value(*missing);
                say!(lang, "{x} not replicated yet", "{x} 尚未复制过来")
            }
            (Detail::Discarded { epoch, newest }, _) => {
                self.outdated(words!(lang, "discarded", "丢弃"), machine, *epoch, *newest)
            }
            (Detail::NotDeleted, _) => words!(lang, "sends no delete to the cache", "没有向缓存发送删除").into(),
            (&Detail::Outranks { leader, epoch, zxid }, Event::Note { note: TraceNote::Zab(new), .. }) => {
                self.changed_vote(new, (leader, epoch, zxid))
            }
            (Detail::TimedOut, Event::Note { note: TraceNote::Finished { outcome, .. }, .. }) => {
                self.because(&self.timeout(waited_us), self.outcome(outcome))
            }
            (_, Event::Fired { timer, .. }) => self.timer(machine, timer, waited_us),
            (_, Event::Closed { peer, reason, .. }) => self.closed(peer, reason),
            (_, Event::Machine { status, .. }) => machine_status(lang, status).into(),
            (_, other @ Event::Note { note, lane, .. }) => self
                .of_failover(machine, lane, note)
                .or_else(|| self.of_request(machine, note))
                .unwrap_or_else(|| event(lang, &other, self.names).trim_end_matches(['.', '。']).to_owned()),
            (_, other) => event(lang, &other, self.names),
        }
    }

    /// Returns a duration with two or three digits, and without trailing zeros.
    fn wait(&self, us: Micros) -> String {
        let unit_us = match us {
            ..1_000_000 => 1_000,
            1_000_000..10_000_000 => 100_000,
            _ => 1_000_000,
        };
        length(self.lang, (us + unit_us / 2) / unit_us * unit_us)
    }

    fn timeout(&self, waited_us: Option<Micros>) -> String {
        let Some(wait) = waited_us.map(|us| self.wait(us)) else {
            return words!(self.lang, "timeout", "超时").into();
        };
        say!(self.lang, "no answer in {wait}", "{wait}内没有响应")
    }

    fn votes(&self, votes: u8, voters: Option<u8>) -> String {
        match voters {
            Some(voters) => say!(self.lang, "{votes} of {voters} votes", "{voters} 票中得 {votes} 票"),
            None => say!(self.lang, "{votes} votes", "得 {votes} 票"),
        }
    }

    fn promotion(&self, note: &Note, machine: MachineId, votes: Option<(u8, Option<u8>)>, x: Option<u8>) -> String {
        let (lang, role) = (self.lang, self.role(machine));
        let Event::Note { note: TraceNote::BecameMaster { epoch, .. }, .. } = note.record.event else {
            let Some(wait) = note.since.map(|since| self.wait(note.record.at.since(since.at))) else {
                return words!(lang, "takes over the VIP", "接管 VIP").into();
            };
            return say!(lang, "no advertisement for {wait}: takes over the VIP", "{wait}没有通告：接管 VIP");
        };
        let label = match votes {
            Some(_) if x.is_some() => say!(lang, "elected {role}", "当选为{role}"),
            Some((votes, voters)) => self.because(&self.votes(votes, voters), role),
            None => say!(lang, "becomes {role}", "成为{role}"),
        };
        let label = if x.is_none() || self.compares_epochs() { self.with_epoch(&label, machine, epoch) } else { label };
        x.map_or(label.clone(), |x| self.pair(&label, &say!(lang, "has x = {x}", "持有 x = {x}")))
    }

    /// Whether a row refuses something because of its epoch.
    pub(super) fn compares_epochs(&self) -> bool {
        self.sequence.rows.iter().any(|row| {
            matches!(
                row.step,
                Step::Note(
                    Note { detail: Detail::Discarded { .. }, .. }
                        | Note {
                            record: RecordedEvent {
                                event: Event::Note { note: TraceNote::StaleRefused { .. }, .. },
                                ..
                            },
                            ..
                        }
                )
            )
        })
    }

    fn outdated(&self, what: &str, machine: MachineId, epoch: u32, newest: u32) -> String {
        self.because(what, &format!("{} < {newest}", self.epoch(machine, epoch)))
    }

    /// Says which field makes a Zab member prefer a new vote to its old one.
    fn changed_vote(&self, new: zab::Note, (old_leader, old_epoch, old_zxid): (MachineId, u32, zab::Zxid)) -> String {
        let zab::Note::Voted { leader, zxid, peer_epoch: epoch } = new else { return String::new() };
        let (lang, name) = (self.lang, self.name(leader));
        let (id, old_id) = (self.server_id(leader), self.server_id(old_leader));
        if epoch > old_epoch {
            say!(lang, "{name} wins: epoch {epoch} > {old_epoch}", "{name} 胜出：任期 {epoch} > {old_epoch}")
        } else if epoch == old_epoch && zxid > old_zxid {
            say!(lang, "{name} wins: zxid {zxid:?} > {old_zxid:?}", "{name} 胜出：zxid {zxid:?} > {old_zxid:?}")
        } else if (epoch, zxid) == (old_epoch, old_zxid) && id > old_id {
            say!(lang, "{name} wins: same zxid, ID {id} > {old_id}", "{name} 胜出：zxid 相同，ID {id} > {old_id}")
        } else {
            say!(lang, "now votes for {name}", "改投 {name}")
        }
    }

    fn timer(&self, machine: MachineId, timer: Timer, waited_us: Option<Micros>) -> String {
        match timer {
            Timer::Request(_) | Timer::Upstream(_) | Timer::Passed => self.timeout(waited_us),
            Timer::Raft(raft::Timer::Election) => words!(self.lang, "election timeout", "选举超时").into(),
            _ => timer_among(self.lang, timer, &self.names.spoken_by(machine)),
        }
    }

    fn closed(&self, peer: MachineId, reason: CloseReason) -> String {
        let (lang, peer) = (self.lang, self.name(peer));
        match reason {
            CloseReason::Reset => say!(lang, "connection to {peer} is closed", "与 {peer} 的连接断开"),
            CloseReason::Refused => say!(lang, "{peer} refuses the connection", "{peer} 拒绝连接"),
            CloseReason::TimedOut => say!(lang, "connection to {peer} times out", "与 {peer} 的连接超时"),
        }
    }

    fn outcome(&self, outcome: Outcome) -> &'static str {
        match outcome {
            Outcome::Done => words!(self.lang, "doesn't wait for an answer", "不等待响应"),
            Outcome::Failed => words!(self.lang, "request fails", "请求失败"),
            Outcome::Unknown => words!(self.lang, "outcome unknown", "结果未知"),
        }
    }

    fn silence(&self, machine: MachineId, master: Option<MachineId>, silent_us: Micros) -> String {
        let (lang, wait, role) = (self.lang, self.wait(silent_us), self.role(machine));
        match master.map(|master| self.name(master)) {
            _ if self.dialect(machine) == Terminology::Raft => {
                say!(lang, "election timeout, {wait}", "选举超时，{wait}")
            }
            Some(master) if matches!(self.names.part(machine), Some(Part::Sentinel(_))) => {
                say!(lang, "{master} is silent for {wait}: SDOWN", "{master} 已 {wait}无响应：主观下线")
            }
            Some(_) => say!(lang, "no heartbeat for {wait}", "{wait}没有心跳"),
            None => say!(lang, "no {role} for {wait}", "{wait}没有{role}"),
        }
    }

    fn of_failover(&self, machine: MachineId, shard: u8, note: TraceNote) -> Option<String> {
        let lang = self.lang;
        Some(match note {
            TraceNote::Suspected { master, silent_us } => self.silence(machine, Some(master), silent_us),
            TraceNote::NoMaster { silent_us } => self.silence(machine, None, silent_us),
            TraceNote::Canvassing { epoch, .. } => {
                self.pair(words!(lang, "candidate", "发起选举"), &self.epoch(machine, epoch))
            }
            TraceNote::CanvassFailed { votes, needed, .. } => {
                say!(
                    lang,
                    "election fails: {votes} of {needed} needed votes",
                    "选举失败：得 {votes} 票，需要 {needed} 票"
                )
            }
            TraceNote::Fenced { by: FencedBy::Lease, .. } => {
                words!(lang, "the old lease has expired", "旧租约已过期").into()
            }
            TraceNote::Fenced { .. } => words!(lang, "the old master is fenced", "旧主节点已被隔离").into(),
            TraceNote::FenceFailed { .. } => words!(lang, "fencing fails", "隔离失败").into(),
            TraceNote::FailoverDeferred { .. } => words!(lang, "holds the failover back", "暂缓故障转移").into(),
            TraceNote::SteppedDown { why, .. } => self.step_down(why),
            TraceNote::Follows { master, .. } => {
                let master = self.name(master);
                say!(lang, "follows {master}", "改为跟随 {master}")
            }
            TraceNote::Routed { to, .. } | TraceNote::Service(service::Note::UsesFront { to }) => {
                let to = self.name(to);
                match self.names.part(machine) {
                    Some(Part::Dns) => say!(lang, "name points to {to}", "域名指向 {to}"),
                    _ if self.names.shards > 1 => {
                        let shard = shard + 1;
                        say!(lang, "sends shard {shard} to {to}", "把分片 {shard} 的请求发往 {to}")
                    }
                    _ => say!(lang, "sends requests to {to}", "把请求发往 {to}"),
                }
            }
            TraceNote::Registry(registry::Note::Expired { worker, .. }) => {
                let worker = self.names.node(worker);
                if self.names.sessions {
                    say!(lang, "{worker}'s session expires", "{worker} 的会话过期")
                } else {
                    say!(lang, "{worker}'s lease expires", "{worker} 的租约过期")
                }
            }
            TraceNote::Agent(AgentNote::ReleasesLock) => {
                words!(lang, "releases the leader lock", "释放主节点锁").into()
            }
            TraceNote::Zab(zab::Note::Looking { .. }) => {
                words!(lang, "connection to the leader is closed", "与领导者的连接断开").into()
            }
            TraceNote::Sentinel(sentinel::Note::ObjectivelyDown { agree, quorum, .. }) => {
                say!(
                    lang,
                    "{agree} agree, counting itself, quorum {quorum}: ODOWN",
                    "连同自己共 {agree} 个同意，quorum 为 {quorum}：客观下线"
                )
            }
            TraceNote::Sentinel(sentinel::Note::Elected { votes, .. }) => {
                let votes = self.votes(votes, Some(self.config().layout.sentinels.len() as u8));
                self.because(&votes, words!(lang, "leads the failover", "负责故障转移"))
            }
            _ => return None,
        })
    }

    fn step_down(&self, why: StepDown) -> String {
        let lang = self.lang;
        let steps_down = words!(lang, "steps down", "退位");
        let reason = match why {
            StepDown::NewerEpoch | StepDown::Outranked | StepDown::Replaced => words!(lang, "replaced", "已被取代"),
            StepDown::LeaseLost | StepDown::RenewalFailed => words!(lang, "lease not renewed", "租约未能续期"),
            StepDown::Handover => words!(lang, "switchover", "计划切换"),
            StepDown::NoQuorum => words!(lang, "no majority", "失去多数派"),
            StepDown::DiskFailed => words!(lang, "disk error", "磁盘故障"),
            _ => return steps_down.into(),
        };
        self.because(steps_down, reason)
    }

    fn of_request(&self, machine: MachineId, note: TraceNote) -> Option<String> {
        let lang = self.lang;
        Some(match note {
            TraceNote::Finished { outcome, .. } => self.outcome(outcome).into(),
            TraceNote::Logged { id, .. } => {
                let x = value(id.own()?.number);
                say!(lang, "appends {x} to its log", "把 {x} 追加到日志")
            }
            TraceNote::Acknowledged { id, .. } => {
                let x = value(id.own()?.number);
                say!(lang, "commits {x}", "提交 {x}")
            }
            TraceNote::StaleRefused { epoch, newest, .. } => {
                self.outdated(words!(lang, "rejected", "拒绝"), machine, epoch, newest)
            }
            TraceNote::Rewound { .. } => words!(lang, "drops the write from its log", "从日志中删除这条写入").into(),
            TraceNote::Overwritten { .. } => {
                words!(lang, "overwrites another node's data", "覆盖了另一个节点的数据").into()
            }
            TraceNote::ShortOfStandbys { .. } => {
                words!(lang, "too few standbys: refuses writes", "备节点不足：拒绝写入").into()
            }
            TraceNote::Degraded { .. } => words!(lang, "stops waiting for standbys", "不再等待备节点").into(),
            TraceNote::Service(service::Note::Breaker { failed, calls, .. }) => {
                say!(lang, "breaker opens: {failed} of {calls} calls failed", "熔断：{calls} 次调用中 {failed} 次失败")
            }
            TraceNote::Service(service::Note::ReadOnly { .. }) => {
                words!(lang, "becomes read-only", "进入只读模式").into()
            }
            TraceNote::Service(service::Note::CacheEjected { node, .. }) => {
                let node = self.name(node);
                say!(lang, "stops using {node}", "不再使用 {node}")
            }
            TraceNote::Service(service::Note::Rejected { why, .. }) => {
                let reason = match why {
                    Failure::BreakerOpen => words!(lang, "breaker is open", "已熔断"),
                    Failure::QueueFull => words!(lang, "queue is full", "队列已满"),
                    Failure::Shed => words!(lang, "load shedding", "过载保护"),
                    Failure::RateLimited => words!(lang, "rate limit", "限流"),
                    Failure::BulkheadFull => words!(lang, "no free connection", "没有空闲连接"),
                    Failure::DeadlinePassed => words!(lang, "deadline has passed", "已过截止时间"),
                    Failure::ReadOnly => words!(lang, "read-only mode", "只读模式"),
                    Failure::NoBackend => words!(lang, "no server is available", "没有可用的服务器"),
                    Failure::TimedOut | Failure::Refused | Failure::ConnectionLost | Failure::ErrorResponse => {
                        return None;
                    }
                };
                self.because(words!(lang, "call refused at once", "直接拒绝调用"), reason)
            }
            _ => return None,
        })
    }
}
