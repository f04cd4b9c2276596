//! The first line about an outage: the faults, and the timer, rule or count that the requests wait for.

use ha_lab_engine::explain::chain::End;
use ha_lab_engine::explain::{Incident, Phase, Situation};
use ha_lab_engine::player::Player;
use ha_lab_sim::{MachineId, Micros, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::wait::{Rule, Timeout};
use ha_lab_systems::measure::{Degradation, Level};

use super::chain::{awaited, clauses, waiter};
use super::phase;
use crate::inspector::log::product_rules::hold;
use crate::playback::caption::{Caption, Impact};
use crate::playback::explain::master_word;
use crate::stage::cluster::shards;
use crate::{Lang, Names, duration};

/// What the faults of a wait block, if no timer ends it.
#[derive(Clone, Copy, Debug)]
pub enum Blockage {
    /// Too few voters are running.
    NoMajority,
    /// Too few Sentinels are running.
    FewSentinels,
    /// No node can become master.
    NoMaster,
    /// The only node has failed.
    NoStandby,
    /// This master can't replicate its writes.
    NoCopies(MachineId),
    /// The master is faulty, and isn't replaced.
    StillMaster,
    /// Requests are still sent to this faulty machine.
    StillRouted(MachineId),
}

/// Writes sentences about one state of a run.
pub struct Writer<'a> {
    /// The language.
    pub lang: Lang,
    /// The state.
    pub world: &'a World<Ha>,
    /// Whether to use the past tense.
    pub is_over: bool,
    /// The scenario's names.
    pub names: &'a Names,
}

impl Writer<'_> {
    fn verb(&self, present: &'static str, past: &'static str) -> &'static str {
        if self.is_over { past } else { present }
    }

    fn sentence(&self, text: String) -> String {
        if text.is_empty() { text } else { self.names.finish(self.lang, text + words!(self.lang, ".", "。")) }
    }

    fn clauses(&self, ends: &[End]) -> String {
        let faults = ends.iter().filter(|end| matches!(end, End::Fault(..)));
        let named: Vec<_> = faults.chain(ends.iter().filter(|end| matches!(end, End::Rule(..)))).copied().collect();
        clauses(self.lang, &named, self.is_over, self.names)
    }

    /// Lists the faults and rules among the ends. The result is empty if there are none.
    pub fn faults(&self, ends: &[End]) -> String {
        self.sentence(self.clauses(ends))
    }

    /// Says which requests fail, and nothing about the reason.
    pub fn measured(&self, player: &Player, incident: &Incident) -> String {
        let (lang, status) = (self.lang, player.metrics_recorder().status(player.now()));
        let text = match status.map(|status| (status.level, status.degradation)) {
            _ if self.is_over && incident.record.degraded_us == 0 => {
                words!(lang, "the service was down", "服务完全中断")
            }
            _ if self.is_over => words!(lang, "some requests failed", "部分请求失败"),
            Some((Level::Down, _)) => words!(lang, "the service is down", "服务已中断"),
            Some((_, Some(Degradation::Shards(bits)))) => {
                let which = shards(lang, &(0..8).filter(|shard| bits >> shard & 1 == 1).collect::<Vec<u8>>());
                return self.sentence(say!(lang, "requests for {which} fail", "{which} 的请求失败"));
            }
            Some((_, Some(Degradation::ReadsOnly))) => {
                words!(lang, "reads work, but writes fail", "可以读，但写入失败")
            }
            Some((_, Some(Degradation::WritesOnly))) => {
                words!(lang, "writes work, but reads fail", "可以写，但读取失败")
            }
            _ => words!(lang, "some requests fail", "部分请求失败"),
        };
        self.sentence(text.into())
    }

    /// Describes a situation as the caption does.
    pub fn situation(&self, situation: &Situation) -> String {
        Caption::new(situation.clone(), Impact::Unknown, 0).text(self.lang, self.names)
    }

    /// Says why a phase takes time.
    pub fn phase(&self, phase: Phase) -> String {
        let (lang, is, (name, present)) = (self.lang, self.verb("is", "was"), phase::describe(phase, self.lang));
        let reason = self.verb(present, phase::past_reason(phase, lang));
        let has_name = matches!(phase, Phase::RetryStorm | Phase::Stampede);
        self.sentence(if has_name {
            say!(lang, "this {is} {name}: {reason}", "{name}：{reason}")
        } else {
            reason.into()
        })
    }

    /// Names the faults, and the timer that they have started. `waited_us` is how long it kept the requests waiting.
    pub fn timer(&self, ends: &[End], timer: (MachineId, Timeout), waited_us: Option<Micros>) -> Vec<String> {
        let (lang, what) = (self.lang, self.awaited(timer));
        // Each member has a random timeout, and the one on the chain need not be the first.
        let subject = if self.is_election_timeout(timer) {
            let wait = self.verb("wait", "waited");
            if self.world.config().shape().is_managed() {
                say!(lang, "the servers of the manager {wait}", "集群管理器的成员")
            } else {
                say!(lang, "the followers {wait}", "跟随者")
            }
        } else {
            waiter(lang, timer, self.is_over, self.names)
        };
        let waits = match waited_us.map(|us| duration(lang, us)) {
            Some(time) => say!(lang, "{subject} {time} for {what}", "{subject}等待{what}，用了 {time}"),
            None if self.is_over => say!(lang, "{subject} for {what}", "{subject}当时在等待{what}"),
            None => say!(lang, "{subject} for {what}", "{subject}正在等待{what}"),
        };
        vec![self.faults(ends), self.sentence(waits)]
    }

    fn is_election_timeout(&self, (machine, timeout): (MachineId, Timeout)) -> bool {
        timeout == Timeout::Detection && self.world.machine(machine).process().is_some_and(|it| it.member().is_some())
    }

    fn awaited(&self, (machine, timeout): (MachineId, Timeout)) -> &'static str {
        match timeout {
            _ if self.is_election_timeout((machine, timeout)) => words!(self.lang, "an election timeout", "选举超时"),
            Timeout::Detection if self.world.config().layout.sentinels.contains(&machine) => {
                words!(self.lang, "down-after-milliseconds to pass", " down-after-milliseconds 超时")
            }
            Timeout::Dns if self.world.config().layout.clients.contains(&machine) => {
                words!(self.lang, "the TTL of the old DNS answer to expire", "旧 DNS 记录的 TTL 到期")
            }
            _ => awaited(self.lang, timeout),
        }
    }

    /// Names the faults and rules of a wait that no timer ends, and what they block.
    pub fn stuck(&self, ends: &[End], blockage: Option<Blockage>) -> Vec<String> {
        let (lang, config, name) = (self.lang, self.world.config(), |id| self.names.name(self.lang, id));
        let (rules, rest): (Vec<End>, _) = ends.iter().partition(|end| matches!(end, End::Rule(_, Rule::Product(_))));
        if let (Some(End::Rule(node, Rule::Product(rule))), false) =
            (rules.first(), self.is_over || matches!(blockage, Some(Blockage::NoCopies(_))))
        {
            return vec![self.faults(&rest), self.names.finish(lang, hold(lang, &name(*node), *rule, self.names))];
        }
        let (is, has, can) = (self.verb("is", "was"), self.verb("has", "had"), self.verb("can", "could"));
        // Chinese verbs have no tense.
        let (are, then) = (self.verb("are", "were"), self.verb("", "当时"));
        let (why, word) = (self.clauses(ends), master_word(lang, self.names, MachineId::from_index(0)));
        let effect = match blockage {
            None => String::new(),
            Some(Blockage::NoMajority) => {
                let is_managed = config.shape().is_managed();
                let who = if is_managed {
                    words!(lang, "manager", "集群管理器")
                } else {
                    words!(lang, "database", "数据库")
                };
                return vec![self.sentence(say!(
                    lang,
                    "the {who} {has} no majority: {why}",
                    "{who}{then}凑不够多数派：{why}"
                ))];
            }
            Some(Blockage::FewSentinels) => {
                say!(lang, "too few Sentinels {are} left for a failover", "{then}剩下的哨兵不足以发起故障转移")
            }
            Some(Blockage::NoMaster) if config.shards() > 1 => {
                say!(
                    lang,
                    "at least one shard {has} no worker that {can} serve it",
                    "{then}至少有一个分片没有可用的工作节点"
                )
            }
            Some(Blockage::NoMaster) => say!(lang, "no node {can} serve as {word}", "{then}没有节点能担任{word}"),
            Some(Blockage::NoStandby) => say!(lang, "there {is} no standby to take over", "{then}没有备节点可以接管"),
            Some(Blockage::NoCopies(master)) => {
                let (master, cannot) = (name(master), self.verb("can't", "couldn't"));
                say!(
                    lang,
                    "{master} {cannot} get enough copies of a write to acknowledge it",
                    "{master} {then}凑不够副本，无法确认写入"
                )
            }
            Some(Blockage::StillMaster) if config.shards() > 1 => {
                say!(lang, "it {is} still the {word} of a shard", "它{then}仍是分片的{word}")
            }
            Some(Blockage::StillMaster) => say!(lang, "it {is} still the {word}", "它{then}仍是{word}"),
            Some(Blockage::StillRouted(target)) if ends.iter().any(|end| end.machines() != [target]) => {
                let target = name(target);
                say!(lang, "requests {are} still sent to {target}", "请求{then}仍会发往 {target}")
            }
            Some(Blockage::StillRouted(_)) => say!(lang, "requests {are} still sent there", "请求{then}仍会发往那里"),
        };
        vec![self.sentence(why), self.sentence(effect)]
    }
}
