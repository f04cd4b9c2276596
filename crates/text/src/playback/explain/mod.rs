//! Explains the current state of a run: whether clients are served, which nodes have a wrong view, and what happens
//! next.
//!
//! The explanation is for beginners. It has at most four short sentences, the most important first, and uses the same
//! names as the page.

mod forecast;
mod guard;
mod machine;
mod next;

use std::ops::RangeInclusive;

pub use guard::guard;
use ha_lab_engine::explain::chain::Defect;
use ha_lab_engine::explain::{ActualState, Belief, Condition, ConditionKind, Explanation, Situation, StopReason};
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_systems::measure::Level;
pub use machine::{wait_of_candidate, wait_of_clients};

use crate::analysis::why::chain::fault;
use crate::stage::card::countdown;
use crate::{Lang, Names, Terminology};

/// The fixed texts of the explanation panel.
#[derive(Debug)]
pub struct ExplainTexts {
    /// The panel's heading.
    pub heading: &'static str,
    /// The label for the condition that triggered a node's last step.
    pub condition: &'static str,
    /// The label for the reason why a node is not master.
    pub why_not_master: &'static str,
    /// The label for the reason why a member is not leader.
    pub why_not_leader: &'static str,
    /// The label for the reason why a client group is waiting for a response.
    pub why_no_answer: &'static str,
    /// The label of the control that shows the source code.
    pub code: &'static str,
    /// The introduction to the source code.
    pub code_explain: &'static str,
}

impl ExplainTexts {
    const EN: Self = Self {
        heading: "What is going on?",
        condition: "Why then?",
        why_not_master: "Why is it not master?",
        why_not_leader: "Why does it not lead?",
        why_no_answer: "Why is there no answer?",
        code: "The code that did it",
        code_explain: "This is what runs here, from the file that was compiled:",
    };
    const ZH: Self = Self {
        heading: "此刻发生了什么？",
        condition: "触发条件：",
        why_not_master: "它为什么不是主节点？",
        why_not_leader: "它为什么不是领导者？",
        why_no_answer: "为什么还没有响应？",
        code: "执行这一步的代码",
        code_explain: "这就是此刻正在运行的代码，取自编译所用的源文件：",
    };
}

impl Lang {
    /// Returns the fixed texts of the explanation panel.
    pub fn explain(self) -> &'static ExplainTexts {
        match self {
            Self::En => &ExplainTexts::EN,
            Self::Zh => &ExplainTexts::ZH,
        }
    }
}

/// The maximum number of sentences in an explanation.
const MAX_SENTENCES: usize = 4;
/// The number of machines that are named when a long list is shortened.
const MAX_NAMED: usize = 3;

/// Explains the current state in at most four sentences. `complete` says whether the forecast has finished.
pub fn explanation(lang: Lang, state: &Explanation, complete: bool, names: &Names) -> Vec<String> {
    let explainer = Explainer { lang, names, at: state.at };
    let mut all = if state.is_calm() { explainer.healthy(state) } else { explainer.trouble(state, complete) };
    all.truncate(MAX_SENTENCES);
    all.into_iter().map(|sentence| names.finish(lang, sentence)).collect()
}

/// Describes one false belief.
pub(crate) fn describe_belief(lang: Lang, belief: &Belief, names: &Names) -> String {
    Explainer { lang, names, at: SimTime::ZERO }.belief(belief)
}

/// Describes a machine's actual state: "A is down".
pub(crate) fn describe_state(lang: Lang, machine: MachineId, state: ActualState, names: &Names) -> String {
    Explainer { lang, names, at: SimTime::ZERO }.reality(machine, state)
}

/// Writes the sentences of an explanation.
struct Explainer<'a> {
    lang: Lang,
    names: &'a Names,
    at: SimTime,
}

/// Returns "master", "owner" or "leader", whichever the tier of the machine `among` uses.
pub(crate) fn master_word(lang: Lang, names: &Names, among: MachineId) -> &'static str {
    match names.spoken_by(among).terminology {
        Terminology::Pair if names.has_owners => words!(lang, "owner", "归属节点"),
        Terminology::Pair => words!(lang, "master", "主节点"),
        Terminology::Raft | Terminology::Zab => words!(lang, "leader", "领导者"),
    }
}

/// Lists machines for a sentence: "A, B and C".
pub(crate) fn list(lang: Lang, names: &Names, machines: &[MachineId]) -> String {
    let shown = if machines.len() > MAX_NAMED + 1 { MAX_NAMED } else { machines.len() };
    let mut rendered: Vec<String> = machines[..shown].iter().map(|id| names.name(lang, *id)).collect();
    let more = machines.len() - shown;
    match lang {
        Lang::Zh if more > 0 => format!("{} 等 {} 台机器", rendered.join("、"), machines.len()),
        Lang::Zh => rendered.join("、"),
        Lang::En => {
            if more > 0 {
                rendered.push(format!("{more} more"));
            }
            let last = rendered.pop().unwrap_or_default();
            if rendered.is_empty() { last } else { format!("{} and {last}", rendered.join(", ")) }
        }
    }
}

impl Explainer<'_> {
    fn name(&self, id: MachineId) -> String {
        self.names.name(self.lang, id)
    }

    fn list(&self, machines: &[MachineId]) -> String {
        list(self.lang, self.names, machines)
    }

    fn master_word(&self, among: MachineId) -> &'static str {
        master_word(self.lang, self.names, among)
    }

    /// Formats the time from now until `at`.
    fn until(&self, at: SimTime) -> String {
        countdown(self.lang, at.since(self.at))
    }

    /// Explains a healthy system.
    fn healthy(&self, state: &Explanation) -> Vec<String> {
        let lang = self.lang;
        let Some(leader) = state.leader else {
            return vec![
                words!(lang, "Everything is running, and all clients are served.", "一切正常，各客户端都能得到响应。")
                    .into(),
            ];
        };
        let (master_word, leader_name) = (self.master_word(leader), self.name(leader));
        let mut all = vec![if self.names.has_apps() {
            say!(
                lang,
                "All tiers are running. The app servers use {leader_name}, the database's {master_word}, and clients know only the \
                 service's address.",
                "各层都在正常运行。应用服务器访问数据库的{master_word} {leader_name}，客户端只知道服务的地址。"
            )
        } else {
            say!(
                lang,
                "{leader_name} is the {master_word}, the other nodes follow it, and clients are served.",
                "{leader_name} 是{master_word}，其他节点都跟随它，客户端的请求正常得到响应。"
            )
        }];
        all.extend(self.lost(state.lost));
        if let Some(notice_us) = state.notice_us {
            let limit = countdown(lang, notice_us);
            all.push(say!(
                lang,
                "If {leader_name} failed now, the others would detect it after {limit}.",
                "如果 {leader_name} 此刻发生故障，其他节点要过 {limit}才能检测到。"
            ));
        }
        all
    }

    /// Explains a system that has a problem or is about to change.
    fn trouble(&self, state: &Explanation, complete: bool) -> Vec<String> {
        let mut causes: Vec<String> = state.split.iter().map(|split| self.split(split.nodes)).collect();
        let conditions = |kinds: RangeInclusive<ConditionKind>| {
            let matching = state.conditions.iter().filter(move |condition| kinds.contains(&condition.kind()));
            matching.map(|condition| crate::playback::condition::describe(self.lang, condition, self.names))
        };
        // If several sentences are about the same machine, keep only the first.
        let mut known = Vec::new();
        causes.extend(self.blocker(&state.situation, &mut known));
        causes.extend(conditions(ConditionKind::Blocked..=ConditionKind::Blocked));
        let main_belief = if let Situation::Mistaken(belief) = &state.situation { Some(belief) } else { None };
        for belief in main_belief.into_iter().chain(&state.beliefs) {
            let is_covered = state.split.is_some() && matches!(belief, Belief::Rule { .. });
            if is_covered || known.contains(&belief.about()) {
                continue;
            }
            if let Belief::Healthy { hangs, .. } = belief {
                let same = |other: &&Belief| matches!(other, Belief::Healthy { hangs: other, .. } if other == hangs);
                let machines: Vec<MachineId> = state.beliefs.iter().filter(same).map(Belief::about).collect();
                causes.push(self.gray(&machines, *hangs));
                known.extend(machines);
            } else {
                causes.push(self.belief(belief));
                known.push(belief.about());
            }
        }
        causes.extend(conditions(ConditionKind::Overload..=ConditionKind::Protection));
        let zone = state.conditions.first().filter(|condition| condition.kind() == ConditionKind::Zones);
        for (defect, machines) in &state.defects {
            let unnamed: Vec<_> = machines.iter().copied().filter(|id| !known.contains(id)).collect();
            let machines = match defect {
                Defect::Down | Defect::Cut(_) | Defect::Isolated if zone.is_some() => continue,
                Defect::Cut(other) if known.contains(other) => continue,
                Defect::Isolated if unnamed.is_empty() => continue,
                Defect::Down | Defect::Frozen | Defect::Cut(_) | Defect::BadData => &unnamed,
                // No belief says that a machine has one of the other faults.
                _ => machines,
            };
            causes.extend((!machines.is_empty()).then(|| fault(self.lang, *defect, machines, self.names)));
        }
        causes.extend(
            state.pool_overload.map(|load| crate::families::service::pool::pressure(self.lang, load).to_owned()),
        );
        causes.extend(self.lost(state.lost));
        causes.extend(conditions(ConditionKind::Changed..=ConditionKind::Changed));
        let upcoming = self.forecast(state, complete);
        let mut all: Vec<String> = self.client_impact(state).into_iter().collect();
        all.extend(zone.map(|zone| crate::playback::condition::describe(self.lang, zone, self.names)));
        // A zone's failure needs a sentence about its effect more than one about the next event.
        let upcoming = &upcoming[usize::from(zone.is_some() && !causes.is_empty() && upcoming.len() > 1)..];
        let remaining = MAX_SENTENCES - all.len() - upcoming.len().min(2);
        let is_new = |(index, cause): &(usize, &String)| !causes[..*index].contains(cause);
        all.extend(causes.iter().enumerate().filter(is_new).take(remaining).map(|(_, cause)| cause.clone()));
        all.extend(upcoming.iter().take(2).cloned());
        all
    }

    /// Describes what blocks the service in the caption's words, and adds the machines that it names to `known`. The stages of a
    /// failover are left to the forecast.
    fn blocker(&self, situation: &Situation, known: &mut Vec<MachineId>) -> Option<String> {
        let describe = |condition| crate::playback::condition::describe(self.lang, condition, self.names);
        match situation {
            Situation::NoMajority { .. }
            | Situation::NoSideHasMajority
            | Situation::Held(..)
            | Situation::Failing(_) => Some(crate::playback::caption::transition(self.lang, situation, self.names)),
            Situation::RetryStormAfterFailover => Some(describe(&Condition::RetryStorm)),
            Situation::Tiers(condition)
                if (ConditionKind::Blocked..=ConditionKind::Protection).contains(&condition.kind()) =>
            {
                Some(describe(condition))
            }
            Situation::Faulty(defect, machines) => {
                known.extend(machines.iter().filter(|_| matches!(defect, Defect::Down | Defect::Frozen)));
                Some(fault(self.lang, *defect, machines, self.names))
            }
            _ => None,
        }
    }

    /// Reports lost writes, which matter even while clients are being served.
    fn lost(&self, lost: u64) -> Option<String> {
        let (count, writes) = (crate::count(lost), if lost == 1 { "write has" } else { "writes have" });
        (lost > 0)
            .then(|| say!(self.lang, "{count} acknowledged {writes} been lost.", "已有 {count} 条已确认的写入丢失。"))
    }

    fn split(&self, [first, other]: [MachineId; 2]) -> String {
        let (word, first, other) = (self.master_word(first), self.name(first), self.name(other));
        say!(
            self.lang,
            "{first} and {other} both believe they are the {word}, and can acknowledge conflicting writes: that is \
             split brain.",
            "{first} 和 {other} 都以为自己是{word}，可能确认互相冲突的写入：这就是脑裂。"
        )
    }

    /// Describes the service's status. During a split brain, that the service is up would mislead.
    fn client_impact(&self, state: &Explanation) -> Option<String> {
        let lang = self.lang;
        let leader =
            state.leader.filter(|_| !self.names.has_apps()).map(|leader| (self.name(leader), self.master_word(leader)));

        Some(match (state.status.map(|status| (status.level, status.degradation)), leader) {
            (Some((Level::Down, _)), _) => words!(lang, "The service is down.", "服务已中断。").into(),
            (Some((_, Some(_))), _) if state.status.is_some_and(|status| status.is_provisional) => words!(
                lang,
                "The service is degraded: some requests have no answer yet.",
                "服务部分可用：部分请求还没有得到响应。"
            )
            .into(),
            (Some((_, Some(degradation))), _) => {
                let which = crate::results::status::degradation(lang, degradation);
                say!(lang, "The service is degraded: {which}.", "服务部分可用：{which}。")
            }
            _ if state.split.is_some() => return None,

            (Some(_), Some((leader, word))) => {
                say!(lang, "{leader} is the {word}, and the service is up.", "{leader} 是{word}，服务正常。")
            }
            (Some(_), None) if state.forecast.unserved.is_some() => {
                words!(lang, "Clients haven't noticed anything yet.", "客户端还没有察觉异常。").into()
            }
            (Some(_), None) => words!(lang, "The service is up.", "服务正常。").into(),
            (None, leader) => {
                leader.map(|(leader, word)| say!(lang, "{leader} is the {word}.", "{leader} 是{word}。"))?
            }
        })
    }

    /// Describes a machine's actual state, as the second half of a sentence.
    fn reality(&self, machine: MachineId, reality: ActualState) -> String {
        let (lang, name, master_word) = (self.lang, self.name(machine), self.master_word(machine));
        match reality {
            ActualState::Gone(StopReason::Down) => say!(lang, "{name} is down", "{name} 已宕机"),
            ActualState::Gone(StopReason::Frozen) => say!(lang, "{name} is frozen", "{name} 已冻结"),
            ActualState::Gone(StopReason::Starting) => {
                say!(lang, "{name} is still starting up", "{name} 还在启动")
            }
            ActualState::CutOff => say!(lang, "{name} is cut off by the network", "{name} 的网络不通"),
            ActualState::NotMaster => say!(lang, "{name} is no longer {master_word}", "{name} 已不是{master_word}"),
            ActualState::Queued => say!(lang, "{name} has registered again", "{name} 已重新注册"),
        }
    }

    #[expect(clippy::too_many_lines, reason = "one arm for each belief")]
    fn belief(&self, belief: &Belief) -> String {
        let lang = self.lang;
        match belief {
            // One follower may be the side that is isolated.
            Belief::Follow { who, about, reality: ActualState::CutOff, .. } if let [one] = who[..] => {
                let (word, one, master) = (self.master_word(*about), self.name(one), self.name(*about));
                say!(
                    lang,
                    "{one} is cut off from {master}, but still believes {master} is the {word}.",
                    "{one} 与 {master} 之间的网络不通，但仍把它当作{word}。"
                )
            }
            Belief::Follow { who: subject, about: target, reality, .. } => {
                let (reality, is_one) = (self.reality(*target, *reality), subject.len() == 1);
                let (master_word, subject, target) =
                    (self.master_word(*target), self.list(subject), self.name(*target));
                let verb = if is_one { "believes" } else { "believe" };
                say!(
                    lang,
                    "{reality}, but {subject} still {verb} {target} is the {master_word}.",
                    "{reality}，但 {subject} 还把它当作{master_word}。"
                )
            }
            Belief::Rule { who: subject, over: Some((by, _)), frozen: true, .. } => {
                let (subject, by, master_word) = (self.name(*subject), self.name(*by), self.master_word(*subject));
                say!(
                    lang,
                    "{subject} is frozen. When it resumes, it will still believe it is the {master_word}, but {by} \
                     has replaced it.",
                    "{subject} 已冻结。恢复后它仍会以为自己是{master_word}，但 {by} 已经接管。"
                )
            }
            // An elected leader may not be serving yet. The forecast reports when it does.
            Belief::Rule { who: subject, over: Some((by, _)), .. }
                if self.names.spoken_by(*subject).terminology != Terminology::Pair =>
            {
                let (subject, by) = (self.name(*subject), self.name(*by));
                say!(
                    lang,
                    "{subject} still believes it is the leader, but the others have elected {by}.",
                    "{subject} 仍以为自己是领导者，其实其他成员已选出 {by}。"
                )
            }
            Belief::Rule { who: subject, over: Some((by, _)), .. } => {
                let (subject, by, master_word) = (self.name(*subject), self.name(*by), self.master_word(*subject));
                say!(
                    lang,
                    "{subject} still believes it is the {master_word}, but {by} has replaced it.",
                    "{subject} 仍以为自己是{master_word}，但 {by} 已经接管。"
                )
            }
            Belief::Rule { who: subject, hears, .. } => {
                let (subject, master_word) = (self.name(*subject), self.master_word(*subject));
                let (reachable, needed) = hears.unwrap_or_default();
                say!(
                    lang,
                    "{subject} still believes it is the {master_word}, but it has lost its majority: it needs \
                     {needed} voters, including itself, and can reach only {reachable}.",
                    "{subject} 仍以为自己是{master_word}，却已联系不上多数派：至少要有 {needed} 个投票成员（含自己），现在只有 {reachable} 个。"
                )
            }
            Belief::Ask { who: subject, about: target, reality } => {
                let (is_one, word) = (subject.len() == 1, self.master_word(*target));
                let reality = match reality {
                    // A caller that is looking for the master also tries nodes that never were.
                    ActualState::NotMaster => say!(lang, "it is not the {word}", "它不是{word}"),
                    // Don't blame either end: the sender may be the one that is isolated.
                    ActualState::CutOff => words!(lang, "the network between them is cut", "它们之间的网络不通").into(),
                    _ => format!("{}{}", words!(lang, "", " "), self.reality(*target, *reality)),
                };
                let (target, subject) = (self.name(*target), self.list(subject));
                let verb = if is_one { "sends" } else { "send" };
                say!(
                    lang,
                    "{subject} still {verb} requests to {target}, but {reality}.",
                    "{subject} 仍把请求发给 {target}，但{reality}。"
                )
            }
            Belief::Miss { who: subject, about: target, is_cut } => self.false_suspicion(subject, *target, *is_cut),
            Belief::Lease { manager: None, worker, reality, .. } => {
                let reality = self.reality(*worker, *reality);
                say!(
                    lang,
                    "{reality}, and no node can take over, because the manager has no leader.",
                    "{reality}，但集群管理器没有领导者，无法指定其他节点接管。"
                )
            }
            Belief::Lease { worker, reality: ActualState::CutOff, .. } => {
                let reality = self.reality(*worker, ActualState::CutOff);
                say!(lang, "{reality}, but the manager is still waiting for it.", "{reality}，但集群管理器仍在等待它。")
            }
            Belief::Lease { worker, reality: ActualState::Queued, .. } => {
                let (name, lease) =
                    (self.name(*worker), crate::families::cluster::registry::lease_term(lang, self.names));
                say!(
                    lang,
                    "{name} is back, but nobody may take over until its old {lease} expires.",
                    "{name} 已恢复，但它的旧{lease}过期前，谁也不能接管。"
                )
            }
            Belief::Lease { worker, reality, .. } => {
                let reality = self.reality(*worker, *reality);
                say!(
                    lang,
                    "{reality}, but the manager still believes it is alive.",
                    "{reality}，但集群管理器仍认为它存活。"
                )
            }
            Belief::Healthy { who: subject, hangs } => self.gray(&[*subject], *hangs),
        }
    }

    /// Describes machines that suspect `target`, although it is running.
    fn false_suspicion(&self, machines: &[MachineId], target: MachineId, is_cut: bool) -> String {
        let lang = self.lang;
        let is_one = machines.len() == 1;
        let (machines, target) = (self.list(machines), self.name(target));
        let verb = if is_one { "thinks" } else { "think" };
        if is_cut {
            say!(
                lang,
                "{machines} {verb} {target} is dead, but {target} is running: only the network between them is cut.",
                "{machines} 以为 {target} 已失效，其实 {target} 还在运行，只是它们之间的网络断了。"
            )
        } else {
            say!(
                lang,
                "{machines} {verb} {target} is dead, but {target} is running: it only missed a timeout.",
                "{machines} 以为 {target} 已失效，其实 {target} 还在运行，只是响应超时了。"
            )
        }
    }

    /// Describes machines with a gray failure, which look healthy but fail requests.
    fn gray(&self, machines: &[MachineId], hangs: bool) -> String {
        let (verb, them) = if machines.len() == 1 { ("passes", "it looks") } else { ("pass", "they look") };
        let machines = self.list(machines);
        if hangs {
            say!(
                self.lang,
                "{machines} still {verb} liveness checks, so {them} healthy, but requests hang.",
                "{machines} 仍能通过存活检查，看起来一切正常，其实发给它的请求得不到响应。"
            )
        } else {
            say!(
                self.lang,
                "{machines} still {verb} liveness checks, so {them} healthy, but requests fail.",
                "{machines} 仍能通过存活检查，看起来一切正常，其实发给它的请求会出错。"
            )
        }
    }
}
