//! A chain of waits in up to four lines: where requests go, what that node needs, and what keeps it waiting.

use ha_lab_engine::explain::chain::{Chain, Defect, End, Need, is_searching};
use ha_lab_sim::{MachineId, Micros, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::config::SilenceLimit;
use ha_lab_systems::ha::service::Hop;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::wait::{Goal, Task, Timeout};

use super::chain::{awaited, clauses, waiter};
use crate::playback::explain::{list, master_word};
use crate::stage::card::countdown;
use crate::{Lang, Names, length};

/// Returns the lines of a chain. The last one has the end that decides the wait. `is_over` selects the past tense.
pub fn of_chain(lang: Lang, chain: &Chain, world: &World<Ha>, is_over: bool, names: &Names) -> Vec<String> {
    let writer = Writer { lang, world, is_over, names };
    let mut blocking: Vec<End> =
        chain.ends.iter().copied().filter(|end| matches!(end, End::Fault(..) | End::Rule(..))).collect();
    // If a master serves others, the cut on the way to it says more than why no other node replaces it.
    let (route, master) = (chain.route(world), chain.master(world));
    let cuts_off = |end: &End| matches!(*end, End::Fault(a, Defect::Cut(b)) if [(a, b), (b, a)].iter().any(|(a, b)| Some(*a) == master && route.contains(b)));
    let is_cut_off = chain.hop == Hop::Database
        && chain.timer().is_none()
        && chain.needs.iter().all(|need| Some(need.by) != master)
        && blocking.iter().any(cuts_off);
    blocking.retain(|end| !is_cut_off || cuts_off(end));
    let faults = (!blocking.is_empty()).then(|| clauses(lang, &blocking, is_over, names) + words!(lang, ".", "。"));
    let first = if chain.hop == Hop::Database { Some(writer.route(chain)) } else { writer.targets(chain) };
    let mut lines: Vec<_> = first.into_iter().collect();
    if let Some(timer) = chain.timer() {
        lines.extend(faults.into_iter().chain(chain.needs.last().map(|need| writer.need(need))));
        lines.push(writer.timer(timer));
    } else {
        lines.extend(chain.needs.iter().filter(|_| !is_cut_off).map(|need| writer.need(need)).chain(faults));
    }
    lines.into_iter().map(|line| names.finish(lang, line)).collect()
}

/// Says that another shard waits, with the line of its chain that differs most.
pub fn of_other_shard(lang: Lang, chain: &Chain, world: &World<Ha>, is_over: bool, names: &Names) -> String {
    let writer = Writer { lang, world, is_over, names };
    let (shard, waits) = (chain.shard + 1, writer.verb("waits", "waited"));
    let what = match (chain.needs.first().filter(|need| need.goal == Goal::Copy), chain.timer()) {
        (Some(need), _) => writer.need(need),
        (None, Some(timer)) => writer.timer(timer),
        (None, None) => clauses(lang, &chain.ends, is_over, names) + words!(lang, ".", "。"),
    };
    names.finish(lang, say!(lang, "Shard {shard} {waits} too: {what}", "分片 {shard} 也在等待：{what}"))
}

struct Writer<'a> {
    lang: Lang,
    world: &'a World<Ha>,
    is_over: bool,
    names: &'a Names,
}

impl Writer<'_> {
    fn name(&self, machine: MachineId) -> String {
        self.names.name(self.lang, machine)
    }

    fn verb(&self, present: &'static str, past: &'static str) -> &'static str {
        if self.is_over { past } else { present }
    }

    /// Says which machines get the requests, unless the caller has none to send them to.
    fn targets(&self, chain: &Chain) -> Option<String> {
        let (lang, caller, targets) = (self.lang, self.name(chain.caller), list(self.lang, self.names, &chain.targets));
        let (go, sends) = (self.verb("go", "went"), self.verb("sends", "sent"));
        (!chain.targets.is_empty()).then(|| match chain.hop {
            Hop::Service => say!(lang, "Requests {go} to {targets}.", "请求发往 {targets}。"),
            _ => say!(lang, "{caller} {sends} requests to {targets}.", "{caller} 把请求发给 {targets}。"),
        })
    }

    fn route(&self, chain: &Chain) -> String {
        let (lang, config) = (self.lang, self.world.config());
        let (go, is, word) =
            (self.verb("go", "went"), self.verb("is", "was"), master_word(lang, self.names, config.layout.data[0]));
        let last = chain.route(self.world).pop().unwrap_or(chain.caller);
        let (to, shard) = (self.name(last), chain.shard + 1);
        let kind = if chain.is_read { words!(lang, "Reads", "读请求") } else { words!(lang, "Writes", "写请求") };
        let writes = if config.shards() > 1 {
            say!(lang, "{kind} for shard {shard}", "分片 {shard} 的{kind}")
        } else {
            kind.into()
        };
        if chain.is_read && config.clients.reads_anywhere && config.nodes.standby.serves_reads {
            return say!(lang, "{writes} {go} to any node.", "{writes}发往任意节点。");
        }
        let is_node = config.layout.data.contains(&last);
        let is_running = self.world.machine(last).status() == ha_lab_sim::Status::Up;
        let is_on_its_way =
            is_searching(self.world) || is_running && (!is_node || config.shape().decider == Decider::Members);
        match chain.master(self.world).map(|master| (master, self.name(master))) {
            Some((master, _)) if master == last => {
                say!(lang, "{writes} {go} to the {word}, {to}.", "{writes}发往{word} {to}。")
            }
            Some((_, master)) if is_on_its_way => {
                let need = self.verb("have", "had");
                say!(lang, "{writes} {need} to reach the {word}, {master}.", "{writes}需要到达{word} {master}。")
            }
            Some((_, master)) => say!(
                lang,
                "{writes} {go} to {to}, but the {word} {is} {master}.",
                "{writes}发往 {to}，但{word}是 {master}。"
            ),
            None if is_on_its_way => {
                let find = self.verb("find", "found");
                say!(lang, "{writes} {find} no {word}.", "{writes}找不到{word}。")
            }
            None if is_running => {
                say!(lang, "{writes} {go} to {to}, which {is} not the {word}.", "{writes}发往 {to}，但它不是{word}。")
            }
            None => say!(lang, "{writes} {go} to {to}.", "{writes}发往 {to}。"),
        }
    }

    #[rustfmt::skip]
    fn need(&self, Need { by, goal, count, from }: &Need) -> String {
        let (lang, who, needs) = (self.lang, self.name(*by), self.verb("needs", "needed"));
        let (all, word) = (list(lang, self.names, from), master_word(lang, self.names, *by));
        let others = match from[..] {
            _ if *count >= from.len() => all,
            [one, other] => [self.name(one), self.name(other)].join(words!(lang, " or ", " 或 ")),
            _ if *count == 1 => say!(lang, "one of {all}", "{all} 之一"),
            _ => say!(lang, "{count} of {all}", "{all} 中的 {count} 个"),
        };
        match *goal {
            Goal::Copy => say!(lang, "{who} {needs} {others} to store each write.", "{who} 需要 {others} 保存每条写入。"),
            Goal::Vote(..) if *count == 1 => say!(lang, "To take over, {who} {needs} the vote of {others}.", "{who} 需要 {others} 投票才能接管。"),
            Goal::Vote(..) => say!(lang, "To take over, {who} {needs} the votes of {others}.", "{who} 需要 {others} 投票才能接管。"),
            Goal::Promote(_) => say!(lang, "{who} {needs} {others} to promote it.", "{who} 需要由 {others} 来提升。"),
            Goal::Suspect(_) => say!(lang, "{who} {needs} {others} to confirm the failure.", "{who} 需要 {others} 确认故障。"),
            Goal::Forward(Task::Assign(_)) => say!(lang, "{who} {needs} the manager to record it as {word}.", "{who} 需要集群管理器把它登记为{word}。"),
            Goal::Forward(Task::Renew) => say!(lang, "{who} {needs} an answer from the manager.", "{who} 需要集群管理器的响应。"),
            Goal::Forward(Task::Commit) => say!(lang, "{who} {needs} the manager to record a new {word} or in-sync set.", "{who} 需要集群管理器记录新的{word}或同步集。"),
            _ => say!(lang, "{who} {needs} an answer from {others}.", "{who} 需要 {others} 的响应。"),
        }
    }

    fn timer(&self, (machine, timeout, left_us): (MachineId, Timeout, Micros)) -> String {
        let (lang, what) = (self.lang, self.awaited(machine, timeout));
        let subject = waiter(lang, (machine, timeout), self.is_over, self.names);
        if self.is_over || left_us == 0 {
            say!(lang, "{subject} for {what}.", "{subject}等待{what}。")
        } else {
            let time = countdown(lang, left_us);
            say!(lang, "{subject} for {what}: up to {time} more.", "{subject}正在等待{what}，最多还需 {time}。")
        }
    }

    #[rustfmt::skip]
    fn awaited(&self, machine: MachineId, timeout: Timeout) -> String {
        let (lang, config) = (self.lang, self.world.config());
        let is_member = self.world.machine(machine).process().is_some_and(|process| process.member().is_some());
        match timeout {
            Timeout::Detection if is_member => words!(lang, "its election timeout", "选举超时"),
            Timeout::Detection if config.layout.sentinels.contains(&machine) => words!(lang, "down-after-milliseconds to pass", " down-after-milliseconds 超时"),
            Timeout::Detection if let SilenceLimit::Missed { heartbeats: count @ 2.. } = config.nodes.detection.limit => {
                let interval = length(lang, config.nodes.detection.heartbeat_us);
                return say!(lang, "{count} missed heartbeats, {interval} apart", "连续丢失 {count} 次心跳（间隔 {interval}）");
            }
            _ => awaited(lang, timeout),
        }
        .into()
    }
}
