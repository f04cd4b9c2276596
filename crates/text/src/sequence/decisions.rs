//! The labels of decisions. The match has no wildcard, so that a new decision doesn't compile until it has one.

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::decision::{Decision, VipReason};
use ha_lab_systems::ha::ingress::VrrpMismatch;
use ha_lab_systems::ha::manager::raft::Refusal;
use ha_lab_systems::ha::manager::zab::Vote;
use ha_lab_systems::ha::note::{Deferral, StepDown};
use ha_lab_systems::ha::product::ProductKind;
use ha_lab_systems::ha::sentinel::Abort;
use ha_lab_systems::ha::service::Failure;

use super::Wording;
use crate::inspector::log::product_rules;

impl Wording<'_> {
    /// Returns the label of a machine's decision, whose timer has run for `waited_us`.
    #[expect(clippy::too_many_lines, reason = "a table with one short arm per variant")]
    pub(super) fn decision(&self, decision: Decision, machine: MachineId, waited_us: Option<Micros>) -> String {
        use Decision as D;
        let (lang, role, monitor) = (self.lang, self.role(machine), self.monitor());
        let (name, wait) = (|machine| self.name(machine), waited_us.map_or_default(|us| self.wait(us)));
        let is_group = self.runs(ProductKind::GroupReplication);
        let fixed = match decision {
            D::ElectionTimeout if waited_us.is_none() => words!(lang, "election timeout", "选举超时"),
            D::MissesHeartbeat | D::MissesMaster | D::MissesLeader if waited_us.is_none() => {
                words!(lang, "timeout", "超时")
            }
            D::MissesHeartbeat if is_group => {
                return say!(lang, "the master has been unreachable for {wait}", "主节点已 {wait}不可达");
            }
            D::MissesHeartbeat if self.is_corosync() => return say!(lang, "no token for {wait}", "{wait}没有收到令牌"),
            D::MissesHeartbeat => return say!(lang, "no heartbeat for {wait}", "{wait}没有心跳"),
            D::MissesMaster => return say!(lang, "no {role} for {wait}", "{wait}没有{role}"),
            D::ElectionTimeout => return say!(lang, "election timeout, {wait}", "选举超时，{wait}"),
            D::MissesLeader => return say!(lang, "nothing from the leader for {wait}", "{wait}没有领导者的消息"),
            D::LosesConnection { peer } => return self.closed(peer, ha_lab_sim::CloseReason::Reset),
            D::SubjectivelyDown { master } => {
                let master = name(master);
                return say!(lang, "{master} is silent for {wait}: SDOWN", "{master} 已 {wait}无响应：主观下线");
            }
            D::MonitorMisses { master } => {
                let master = name(master);
                return say!(
                    lang,
                    "{monitor} last reached {master} {wait} ago",
                    "{monitor} 上次连上 {master} 是在 {wait}前"
                );
            }
            D::ExpiresLease { worker } => match self.names.node(worker) {
                worker if self.names.sessions => {
                    return say!(lang, "{worker}'s session expires", "{worker} 的会话过期");
                }
                worker => return say!(lang, "{worker}'s lease expires", "{worker} 的租约过期"),
            },
            D::FindsLeaseFree { is_released: true } => words!(lang, "polls: the lease is free", "轮询：租约已释放"),
            D::FindsLeaseFree { is_released: false } => {
                words!(lang, "polls: nobody has renewed the lease", "轮询：租约无人续约")
            }
            D::MarksDown { node } => {
                let node = name(node);
                return say!(lang, "marks {node} as down", "把 {node} 标记为不可用");
            }
            D::ObjectivelyDown { agree: 1, .. } => {
                words!(lang, "alone is the quorum of 1: ODOWN", "quorum 为 1，自己就够：客观下线")
            }
            D::ObjectivelyDown { agree, quorum } => {
                return say!(
                    lang,
                    "{agree} agree, counting itself, quorum {quorum}: ODOWN",
                    "连同自己共 {agree} 个同意，quorum 为 {quorum}：客观下线"
                );
            }
            D::IgnoresCopy { is_master: true } => {
                return say!(lang, "ignores it, as {role} itself", "忽略：自己就是{role}");
            }
            D::IgnoresCopy { is_master: false } => {
                words!(lang, "ignores it: doesn't follow its sender", "忽略：没有跟随发送方")
            }
            D::DropsAdvert(VrrpMismatch::Password) => words!(lang, "drops it: wrong password", "丢弃：密码不同"),
            D::DropsAdvert(VrrpMismatch::Interval) => {
                words!(lang, "drops it: different interval", "丢弃：通告间隔不同")
            }
            D::HasDisconnected { master } => {
                let master = name(master);
                return say!(
                    lang,
                    "doesn't get the write: has disconnected from {master}",
                    "收不到这条写入：已与 {master} 断开"
                );
            }
            D::Resigns => return self.step_down(machine, StepDown::Handover, (0, None)),
            // Otherwise its answer shows the refusal.
            D::RefusesVote { why: Refusal::HearsLeader, .. } => {
                return say!(lang, "ignores it: still hears the {role}", "忽略：仍能联系到{role}");
            }
            D::RefusesVote { .. } => words!(lang, "refuses its vote", "拒绝投票"),
            D::ChangesVote { old, new } => return self.changed_vote(old, new),
            D::Wins { votes, voters, .. } if is_group => {
                return say!(
                    lang,
                    "{votes} of {voters} members agree on a new view",
                    "{voters} 个成员中有 {votes} 个同意新视图"
                );
            }
            D::Wins { epoch, votes, voters } => {
                let label = self.because(&self.votes(votes, voters), words!(lang, "elected", "当选"));
                return epoch.map_or(label.clone(), |epoch| self.with_epoch(&label, machine, epoch));
            }
            D::LeadsFailover { votes, voters } => {
                return self.because(&self.votes(votes, voters), words!(lang, "leads the failover", "负责故障转移"));
            }
            D::MonitorPromotes { node } => {
                let node = name(node);
                return say!(lang, "{monitor} promotes {node}", "{monitor} 提升 {node}");
            }
            D::OperatorChooses { node } => {
                let node = name(node);
                return say!(lang, "chooses {node}", "选择 {node}");
            }
            D::HasPriority => words!(lang, "has priority over the other master", "优先级高于另一个主节点"),
            D::Fences => words!(lang, "the old master is fenced", "旧主节点已被隔离"),
            D::OutwaitsLease => words!(lang, "the old lease has expired", "旧租约已过期"),
            D::Replays if waited_us.is_none() => words!(lang, "has applied its whole log", "回放完毕"),
            D::Replays => return say!(lang, "replays unapplied writes for {wait}", "回放积压的写入，用时 {wait}"),
            D::DiscardsUnapplied { writes } => {
                let writes = crate::playback::lag::writes(lang, writes);
                return say!(lang, "discards {writes} from its relay log", "丢弃中继日志中的 {writes}");
            }
            D::StartsUp if waited_us.is_none() => words!(lang, "has started up", "启动完成"),
            D::StartsUp => return say!(lang, "start-up and recovery take {wait}", "启动和恢复用时 {wait}"),
            D::Loses { votes, needed, .. } | D::LacksVotes { votes, needed } => {
                return self.defeat(decision, machine, votes, needed);
            }
            D::Yields => words!(lang, "knows of a better candidate", "知道有更合适的候选人"),
            D::Aborts(Abort::NotElected) => words!(lang, "aborts: not elected", "中止：未能当选"),
            D::Aborts(Abort::NoGoodReplica) => words!(lang, "aborts: no suitable standby", "中止：没有合适的备节点"),
            D::Aborts(Abort::ReplicaTimeout) => words!(lang, "aborts: the promotion has timed out", "中止：升主超时"),
            D::Holds(hold) if decision.is_monitors() => return product_rules::hold_reason(lang, hold, self.names),
            D::Holds(hold) => {
                return self.because(
                    words!(lang, "can't take over", "不能接管"),
                    &product_rules::hold_reason(lang, hold, self.names),
                );
            }
            D::Lags { behind, .. } => {
                return say!(
                    lang,
                    "{behind} writes behind, which exceeds maximum_lag_on_failover",
                    "落后 {behind} 次写入，超过了 maximum_lag_on_failover"
                );
            }
            D::TooFewAgree { agree, quorum } => {
                return say!(
                    lang,
                    "{agree} of a quorum of {quorum}, counting itself: no failover",
                    "连同自己只有 {agree} 个同意，quorum 为 {quorum}：不做故障转移"
                );
            }
            D::FindsNoSuccessor => words!(lang, "no node is eligible to take over", "没有节点有资格接管"),
            D::Defers(Deferral::Cooldown) => {
                words!(lang, "the failover waits: the last one was too recent", "故障转移暂缓：距上一次太近")
            }
            D::Defers(_) => {
                words!(lang, "the failover waits: a standby is still connected", "故障转移暂缓：仍有备节点连着主节点")
            }
            D::Pauses { for_us } => {
                let wait = self.wait(for_us);
                return say!(lang, "starts no failover for {wait}", "{wait}内不再发起故障转移");
            }
            D::Tilts => words!(lang, "enters TILT mode", "进入 TILT 模式"),
            D::FailsToFence => words!(lang, "fencing fails", "隔离失败"),
            D::EntersFailsafe => {
                words!(lang, "failsafe mode: stays master without its lease", "故障保护模式：没有租约，继续担任主节点")
            }
            D::KeepsLock => words!(lang, "keeps the leader lock during the restart", "重启期间继续持有主节点锁"),
            D::WaitsForAll => words!(lang, "waits for all nodes", "等待所有节点"),
            D::TakesOver { .. } if self.config().members().contains(&machine) => {
                return say!(lang, "starts to serve as {role}", "开始以{role}身份提供服务");
            }
            D::TakesOver { .. } => return say!(lang, "becomes {role}", "成为{role}"),
            D::TakesVip(why) => {
                let reason = match why {
                    _ if waited_us.is_none() => return words!(lang, "takes over the VIP", "接管 VIP").into(),
                    VipReason::Silence => say!(lang, "no advertisement for {wait}", "{wait}没有通告"),
                    VipReason::Resigned => say!(lang, "waits only the skew time, {wait}", "只等待偏移时间 {wait}"),
                    VipReason::Preempts { own, other } => {
                        say!(lang, "priority {own} > {other}", "优先级 {own} > {other}")
                    }
                };
                return self.because(&reason, words!(lang, "takes over the VIP", "接管 VIP"));
            }
            D::StepsDown { why, epoch, newer } => return self.step_down(machine, why, (epoch, newer)),
            D::LeavesVip => words!(lang, "gives up the VIP", "放弃 VIP"),
            D::LowersPriority { priority } => {
                return say!(lang, "check fails: priority {priority}", "检查失败：优先级降为 {priority}");
            }
            D::Routes { to } => return self.route(machine, to),
            D::Follows { master } => {
                let master = name(master);
                return say!(lang, "follows {master}", "改为跟随 {master}");
            }
            D::Appends(value) => {
                let x = self.assignment(value);
                return say!(lang, "appends {x} to its log", "把 {x} 追加到日志");
            }
            D::Commits(value) => {
                let x = self.assignment(value);
                return say!(lang, "commits {x}", "提交 {x}");
            }
            D::RejectsOldEpoch { epoch, newest } => {
                return self.outdated(words!(lang, "rejected", "拒绝"), machine, epoch, newest);
            }
            D::DropsEntries => words!(lang, "drops the write from its log", "从日志中删除这条写入"),
            D::Overwrites => words!(lang, "overwrites another node's data", "覆盖了另一个节点的数据"),
            D::LacksStandbys => words!(lang, "too few standbys: refuses writes", "备节点不足：拒绝写入"),
            D::StopsWaitingForStandbys if self.runs(ProductKind::Kafka) => {
                words!(lang, "shrinks the ISR to itself", "ISR 缩小到只剩自己")
            }
            D::StopsWaitingForStandbys => words!(lang, "stops waiting for standbys", "不再等待备节点"),
            D::Excludes { standby } => {
                let standby = name(standby);
                return if self.runs(ProductKind::Kafka) {
                    say!(lang, "{standby} has left the ISR", "{standby} 已离开 ISR")
                } else {
                    say!(lang, "stops waiting for {standby}", "不再等待 {standby}")
                };
            }
            D::KillsContainer { pod, probe, failures } => {
                let (pod, probe) = (name(pod), crate::families::kubernetes::probe(lang, probe));
                let plural = if failures == 1 { "" } else { "s" };
                return say!(
                    lang,
                    "the kubelet kills {pod} after {failures} failed {probe}{plural}",
                    "kubelet 杀死 {pod}：{probe}失败 {failures} 次"
                );
            }
            D::OpensBreaker { failed, calls } => {
                return say!(
                    lang,
                    "breaker opens: {failed} of {calls} calls failed",
                    "熔断：{calls} 次调用中 {failed} 次失败"
                );
            }
            D::BecomesReadOnly => words!(lang, "becomes read-only", "进入只读模式"),
            D::EjectsCache { node } => {
                let node = name(node);
                return say!(lang, "stops using {node}", "不再使用 {node}");
            }
            D::RejectsCall(why) => return self.rejected_call(why),
            D::EndsRequest(outcome) => self.outcome(outcome),
            // These have no row.
            D::Implied(_) | D::Campaigns { .. } | D::AcceptsFencing { .. } | D::Assigns { .. } | D::Vacates { .. } => {
                ""
            }
        };
        fixed.into()
    }

    fn monitor(&self) -> &'static str {
        if self.runs(ProductKind::Mha) { "MHA Manager" } else { "orchestrator" }
    }

    pub(super) fn votes(&self, votes: u8, voters: u8) -> String {
        say!(self.lang, "{votes} of {voters} votes", "{voters} 票中得 {votes} 票")
    }

    /// Says why an attempt has failed, or what it still lacks.
    fn defeat(&self, decision: Decision, machine: MachineId, votes: u8, needed: u8) -> String {
        let lang = self.lang;
        if self.runs(ProductKind::GroupReplication) {
            return say!(
                lang,
                "no new view: {votes} of the {needed} members needed",
                "无法形成新视图：只有 {votes} 个成员，需要 {needed} 个"
            );
        }
        let result = match decision {
            Decision::Loses { is_pre_vote: true, .. } => words!(lang, "pre-vote fails", "预投票失败").to_owned(),
            Decision::Loses { epoch, .. } => {
                let epoch = self.epoch(machine, epoch);
                say!(lang, "not elected in {epoch}", "未当选（{epoch}）")
            }
            _ => words!(lang, "no leader yet", "还没有领导者").to_owned(),
        };
        let tally = say!(lang, "{votes} of the {needed} votes needed", "得 {votes} 票，需要 {needed} 票");
        if votes < needed { self.because(&result, &tally) } else { result }
    }

    /// Says how many attempts have failed, of which `last` is the last.
    pub(super) fn attempts(&self, last: Decision, machine: MachineId, count: usize) -> String {
        let lang = self.lang;
        match last {
            _ if count == 1 => self.decision(last, machine, None),
            Decision::Loses { is_pre_vote: true, .. } if !self.runs(ProductKind::GroupReplication) => {
                say!(lang, "{count} pre-votes fail", "{count} 次预投票失败")
            }
            Decision::Loses { is_pre_vote: false, epoch, .. } if !self.runs(ProductKind::GroupReplication) => {
                let epoch = self.epoch(machine, epoch);
                say!(lang, "{count} elections fail, up to {epoch}", "{count} 次选举失败，直到{epoch}")
            }
            _ => say!(lang, "{count} attempts fail", "{count} 次尝试失败"),
        }
    }

    /// Says which field makes a Zab member prefer a new vote to its old one.
    fn changed_vote(&self, old: Vote, new: Vote) -> String {
        let (lang, name) = (self.lang, self.name(new.leader));
        let (epoch, zxid, id) = (new.peer_epoch, new.zxid, self.server_id(new.leader));
        let (old_epoch, old_zxid, old_id) = (old.peer_epoch, old.zxid, self.server_id(old.leader));
        let votes = say!(lang, "now votes for {name}", "改投 {name}");
        let reason = if epoch > old_epoch {
            say!(lang, "epoch {epoch} > {old_epoch}", "任期 {epoch} > {old_epoch}")
        } else if epoch == old_epoch && zxid > old_zxid {
            format!("zxid {zxid:?} > {old_zxid:?}")
        } else if (epoch, zxid) == (old_epoch, old_zxid) && id > old_id {
            say!(lang, "same zxid, ID {id} > {old_id}", "zxid 相同，ID {id} > {old_id}")
        } else {
            return votes;
        };
        self.because(&votes, &reason)
    }

    fn step_down(&self, machine: MachineId, why: StepDown, (epoch, newer): (u32, Option<u32>)) -> String {
        let lang = self.lang;
        let steps_down = match why {
            StepDown::Handover | StepDown::Stopped if self.is_corosync() => {
                words!(lang, "stops the resource", "停止资源")
            }
            _ => words!(lang, "steps down", "退位"),
        };
        let reason = match (why, newer) {
            // It is still the primary until its agent releases the lock.
            (StepDown::Stopped | StepDown::DatabaseCrashed, _) if self.config().agent().is_some() => {
                return words!(lang, "the database is down", "数据库已停止").into();
            }
            (StepDown::NewerEpoch, _) if self.config().has_external_monitor() => {
                return words!(lang, "steps down, which real MySQL wouldn't", "退位（真实的 MySQL 不会）").into();
            }
            (StepDown::NewerEpoch, Some(newer)) if self.shows_epochs(machine) => {
                return self.because(steps_down, &format!("{} > {epoch}", self.epoch(machine, newer)));
            }
            (StepDown::Outranked, _) => words!(lang, "the other master has priority", "另一个主节点的优先级更高"),
            (StepDown::NewerEpoch | StepDown::Removed, _) if self.runs(ProductKind::GroupReplication) => {
                words!(lang, "expelled", "已被逐出")
            }
            (StepDown::NewerEpoch | StepDown::Replaced, _) if !self.config().members().contains(&machine) => {
                words!(lang, "replaced", "已被取代")
            }
            (StepDown::LeaseLost | StepDown::RenewalFailed, _) => words!(lang, "lease not renewed", "租约未能续期"),
            (StepDown::Handover, _) if !self.config().is_scripted() => words!(lang, "switchover", "计划切换"),
            (StepDown::NoQuorum, _) => words!(lang, "no majority", "失去多数派"),
            (StepDown::DiskFailed, _) => words!(lang, "disk error", "磁盘故障"),
            (StepDown::StandbyUnreachable, _) => {
                words!(lang, "not all answer the failsafe check", "有备节点没有响应故障保护检查")
            }
            (StepDown::Stopped, _) if !self.is_corosync() => return words!(lang, "stops serving", "停止服务").into(),
            _ => return steps_down.into(),
        };
        self.because(steps_down, reason)
    }

    fn route(&self, machine: MachineId, to: MachineId) -> String {
        let (lang, to) = (self.lang, self.name(to));
        match self.names.part(machine) {
            Some(Part::Dns) => say!(lang, "name points to {to}", "域名指向 {to}"),
            _ => say!(lang, "sends requests to {to}", "把请求发往 {to}"),
        }
    }

    fn rejected_call(&self, why: Failure) -> String {
        let lang = self.lang;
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
                return words!(lang, "call fails", "调用失败").into();
            }
        };
        self.because(words!(lang, "call refused at once", "直接拒绝调用"), reason)
    }
}
