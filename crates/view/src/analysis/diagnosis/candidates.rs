//! The changes to try, in order: the timers and rules that the service waited for, the numbers of machines, and the other settings.
//!
//! A change is worked out only when its turn comes, because validating all of them would block the page.

use std::collections::VecDeque;

use ha_lab_engine::causes::HarmKind;
use ha_lab_engine::explain::chain::End;
use ha_lab_engine::explain::{WaitPhase, faults};
use ha_lab_engine::lesson::Step;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::products::{self, Product, Reading, Unit};
use ha_lab_engine::scenario::{
    Action, Scenario, Setup, Target, assignments, parse, place_added_machines, regroup, to_value,
};
use ha_lab_sim::{Fault, SimTime};
use ha_lab_systems::ha::action::ANY;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::{Impact, Part};
use ha_lab_text::analysis::advice as say;
use ha_lab_text::{Lang, about};

use super::form::Form;
use super::settings::Change::{Add, AddKubelet, AtLeast, Choose, CutByQuarter, Halve, NextOdd, SwitchOn, Tenth, Times};
use super::settings::{self, Rule};
use super::{Advice, Diagnosis, Setting, allowed};

/// The maximum number of changes for the waits, which leaves room for the machines and the other settings.
const MAX_FOR_WAITS: usize = 10;

/// The settings that shorten many outages, whatever the service waited for.
const COMMON: &[Rule] = &[
    ("/claim/ttl_us", Halve),
    ("/global_balancer/check/interval_us", Halve),
    ("/dns/check/interval_us", Halve),
    ("/dns/ttl_us", Halve),
    ("/continuous/heartbeat_us", Halve),
    ("/etcd/pre_vote", SwitchOn),
    ("/check/deep", SwitchOn),
    ("/proxy/deep", SwitchOn),
    ("/check/interval_us", Halve),
    ("/proxy/check_us", Halve),
    ("/ejection", SwitchOn),
    ("/retries", SwitchOn),
    ("/database/timeout_us", Halve),
    ("/database/circuit_breaker", SwitchOn),
    ("/worker/shed_after_us", SwitchOn),
    ("/worker/servers", Times(2)),
    ("/node_monitor_grace_period_us", Halve),
    ("/clients/attempts", Add(1)),
];

/// Parts of the names of the products' settings that protect data. Only these are tried for a harm to the data, where any other
/// would help by luck. They aren't tried for an outage, because one run may not show what it costs to give them up.
const SAFEGUARDS: [&str; 11] = [
    "acks",
    "append",
    "Concern",
    "insync",
    "min-replicas",
    "replication.factor",
    "semi_sync",
    "stonith",
    "synchronous",
    "unclean",
    "quorum",
];

/// The settings by which a master refuses writes while it has too few replicas.
const MIN_REPLICAS: [&str; 2] = ["min.insync.replicas", "min-replicas-to-write"];

/// The products' settings that count or select machines. Another value would only dodge a fault.
const SELECTORS: [&str; 6] =
    ["sentinels", "etcd_members", "priority", "replica-priority", "auth_group", "num.partitions"];

/// keepalived's settings that have to be the same on all machines.
const MATCHING: [&str; 2] = ["auth_group", "advert_int"];

/// A change that is ready to be simulated.
#[derive(Debug)]
pub(super) struct Candidate {
    pub(super) setting: Setting,
    /// The arguments of `--set` that give the same scenario.
    pub(super) set: Vec<String>,
    /// Whether it adds a machine that a fault of a zone, or of all others of its kind, doesn't hit.
    pub(super) spares_machines: bool,
}

/// A change that may not apply to the system.
#[derive(Debug)]
enum Idea {
    ForWait(Rule),
    Other(Rule),
    /// The first two of these rules together, if nothing has helped so far.
    Pair(Vec<Rule>),
    Product(&'static Product, &'static products::Setting, String),
}

/// The changes that are still to be tried.
#[derive(Debug)]
pub(super) struct Candidates {
    diagnosis: Diagnosis,
    form: Form,
    /// The unchanged run, at its start.
    pub(super) start: Player,
    ideas: VecDeque<Idea>,
    taken: Vec<Scenario>,
}

impl Candidates {
    pub(super) fn new(player: &Player, diagnosis: &Diagnosis, challenge: Option<&Step>, lang: Lang) -> Self {
        let form = diagnosis.form(player, challenge, lang);
        let mut waits = diagnosis.rules(&form).into_iter();
        let on_chain = diagnosis.ends.iter().flat_map(|end| settings::rules_of(*end, &diagnosis.trigger, &form));
        let against_holdback = diagnosis.holdback.map_or_default(settings::against).iter();
        let against_reasons = against_holdback.chain(diagnosis.step_down.map_or_default(settings::against_step_down));
        let main: Vec<Rule> =
            against_reasons.copied().chain(on_chain).chain(waits.next().unwrap_or_default()).collect();
        // Half of a timer may still outlast the outage, or be too short for the network.
        let is_outage = diagnosis.harm.kind() == HarmKind::Outage;
        let is_of_vip = diagnosis.harm.kind() == HarmKind::VipSplitBrain;
        let timers = main.iter().filter(|(ending, change)| matches!(change, Halve) && ending.ends_with("_us"));
        let other_steps = timers.flat_map(|(ending, _)| [(*ending, CutByQuarter), (*ending, Tenth)]);
        // A faster network shortens nearly every outage, so it is tried only where messages took longest.
        let further = waits.flatten().chain(other_steps).filter(|(ending, _)| !ending.ends_with("/lo_us"));
        let lacks_replicas = matches!(diagnosis.waits.first(), Some((WaitPhase::Replica, _)));
        let mut ideas: VecDeque<_> = fewer_replicas(&form).into_iter().filter(|_| lacks_replicas).collect();
        ideas.extend(same_on_all_machines(&form).into_iter().filter(|_| is_of_vip));
        ideas.extend(main.iter().copied().chain(further).map(Idea::ForWait));
        ideas.push_back(Idea::Pair(main));
        if is_outage {
            ideas.extend(for_machines(player, diagnosis));
        }
        let [likely, unlikely] = if is_of_vip { Default::default() } else { from_tables(&form, is_outage) };
        let detection = settings::DETECTION.iter().filter(|_| form.scenario.product.is_none());
        let common = detection.chain(COMMON).filter(|_| is_outage).copied().map(Idea::Other);
        ideas.extend(likely.into_iter().chain(common).chain(unlikely));
        Self { diagnosis: diagnosis.clone(), form, start: player.session().resume().0, ideas, taken: Vec::new() }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.ideas.is_empty()
    }

    /// Takes the next change. Returns `None` if it doesn't apply, or adds nothing to the advice so far.
    pub(super) fn take(&mut self, advice: &Advice) -> Option<Candidate> {
        let setting = match self.ideas.pop_front()? {
            Idea::ForWait(_) if self.taken.len() >= MAX_FOR_WAITS => None,
            Idea::ForWait(rule) | Idea::Other(rule) => self.setting(rule),
            Idea::Pair(_) if !advice.offers.is_empty() => None,
            Idea::Pair(rules) => self.form.first_two_together(&rules),
            Idea::Product(product, setting, text) => self.form.product_setting(product, setting, &text),
        }?;
        if advice.has_settled(&setting.pointer) || self.taken.contains(&setting.alternative.scenario) {
            return None;
        }
        self.taken.push(setting.alternative.scenario.clone());
        let mut setting = self.diagnosis.in_run(setting, &self.start)?;
        let changed = &mut setting.alternative.scenario;
        let set = assignments(self.start.scenario(), changed)?;
        let (run, mut document) = (self.start.as_scenario(), to_value(changed));
        regroup(&run, &mut document);
        place_added_machines(&run, &mut document);
        *changed = parse(&document.to_string()).ok()?;
        // Without one of the user's faults, any change would seem to help.
        let carried = Some(self.start.carry_over(changed.clone())).filter(|carried| carried.dropped.is_empty())?;
        let spares_machines = spares_machines(&run, &carried.player.as_scenario(), self.diagnosis.until);
        // Several tiers have a health check, for example.
        let name = &mut setting.alternative.name;
        if advice.offers.iter().chain(&advice.others).any(|other| other.setting.alternative.name == *name) {
            *name = format!("{name} ({})", set.join(", "));
        }
        Some(Candidate { setting, set, spares_machines })
    }

    /// Returns a rule's setting, under a name that is clear without the form around it.
    fn setting(&self, rule: Rule) -> Option<Setting> {
        let (mut setting, lang) = (self.form.setting(rule)?, self.form.lang);
        let alternative = &mut setting.alternative;
        if matches!(rule.1, AddKubelet) {
            say::kubelet(lang).clone_into(&mut alternative.name);
        } else if rule.0 == "/master_standby/standbys" {
            let nodes = alternative.scenario.layout().data.len();
            alternative.name = about(lang, say::database_nodes(lang), &nodes.to_string());
        }
        Some(setting)
    }
}

/// Returns the changes that add machines of the kinds that failed or are overloaded, or that restart their processes. More
/// machines of another kind would only shift the random numbers.
fn for_machines(player: &Player, diagnosis: &Diagnosis) -> Vec<Idea> {
    let harmful = || {
        faults(player, SimTime::ZERO, diagnosis.until)
            .map(|(_, fault)| fault)
            .filter(|it| Impact::of(it) != Impact::Repair)
            .rev()
    };
    let overloaded =
        diagnosis.ends.iter().filter_map(|end| if let End::Load(machine) = end { Some(*machine) } else { None });
    let machines = overloaded.chain(harmful().filter_map(|fault| fault.machine()));
    let mut parts: Vec<Part> = machines.map(|machine| player.run().layout().part(machine)).collect();
    // A partition names no machine.
    if harmful().any(|fault| fault.machine().is_none()) {
        parts.extend([Part::Data(0), Part::Member(0)]);
    }
    // After a single fault, a failover that waits for its timers already has a node to go to.
    let is_failover = matches!(
        diagnosis.waits.first(),
        Some((
            WaitPhase::Detection
                | WaitPhase::ElectionTimeout
                | WaitPhase::LeaseExpiry
                | WaitPhase::Operator
                | WaitPhase::Replay
                | WaitPhase::Promotion
                | WaitPhase::Redirection,
            _
        ))
    );
    if is_failover && harmful().count() == 1 {
        parts.retain(|part| !matches!(part, Part::Data(_) | Part::Member(_)));
    }
    let (mut kinds, mut ideas) = (Vec::new(), Vec::new());
    for part in parts {
        if !kinds.contains(&kind_of(part)) {
            kinds.push(kind_of(part));
            ideas.extend(more_of(part, player.scenario()).iter().copied().map(Idea::Other));
        }
    }
    if kinds.contains(&Target::Node(0)) {
        ideas.push(Idea::Pair(vec![("/workers/count", Add(1)), ("/workers/copies", Add(1))]));
    }
    if harmful().any(|fault| matches!(fault, Fault::ProcessCrash(_))) {
        ideas.push(Idea::Other(("/machines/supervisor", SwitchOn)));
    }
    if harmful().any(|fault| matches!(fault, Fault::Freeze(_) | Fault::Command(_, Command::Gray { .. }))) {
        ideas.extend([("/liveness_probe", SwitchOn), ("/machines/supervisor", AddKubelet)].map(Idea::Other));
    }
    ideas
}

/// Returns the first machine of a kind.
fn kind_of(part: Part) -> Target {
    (part.descriptor().target)(0)
}

/// Returns the rules that add machines of a kind, the smallest step first.
fn more_of(part: Part, scenario: &Scenario) -> &'static [Rule] {
    const STANDBYS: &str = "/master_standby/standbys";
    match (part, &scenario.system) {
        (Part::Data(_), Setup::SingleNode(_)) => &[("/system", Choose("master_standby"))],
        (Part::Data(_), Setup::MasterStandby(_)) => {
            &[(STANDBYS, AtLeast(2)), (STANDBYS, AtLeast(4)), (STANDBYS, Add(2))]
        }
        (Part::Data(_), Setup::Pool(_)) => &[("/pool/nodes", Add(1)), ("/pool/nodes", Times(2))],
        (Part::Data(_), _) if scenario.shape().is_managed() => {
            &[("/workers/copies", Add(1)), ("/workers/count", Add(1))]
        }
        (Part::Data(_) | Part::Member(_), _) => &[("/members", NextOdd), ("/members", AtLeast(7))],
        (Part::Sentinel(_), _) => &[("/sentinels/count", NextOdd), ("/sentinels/count", AtLeast(7))],
        (Part::Proxy(_), _) => &[("/proxy/proxies", Add(1))],
        (Part::Balancer(_), _) => &[("/workers/balancers", Add(1)), ("/balancer/balancers", Add(1))],
        (Part::LoadBalancer(_), _) => &[("/load_balancers/balancers", Add(1))],
        (Part::App(_), _) => &[("/app/nodes", Add(1)), ("/app/nodes", Times(2))],
        (Part::Cache(_), _) => &[("/cache/nodes", Add(1))],
        (Part::KubernetesNode(_), _) => &[("/kubernetes/nodes", Add(1)), ("/app/nodes", Add(1))],
        _ => &[],
    }
}

/// Returns the changes with which a product's master needs one replica less.
fn fewer_replicas(form: &Form) -> Vec<Idea> {
    let mut ideas = Vec::new();
    for (product, _) in allowed::products_of(&form.document) {
        for Reading { setting, text, .. } in product.read(&form.document) {
            let fewer = text.parse::<u64>().ok().and_then(|count| count.checked_sub(1));
            ideas.extend(
                fewer
                    .filter(|_| MIN_REPLICAS.contains(&setting.name.as_str()))
                    .map(|it| Idea::Product(product, setting, it.to_string())),
            );
        }
    }
    ideas
}

/// Returns the changes that give all machines the first one's value of a setting that has to match.
fn same_on_all_machines(form: &Form) -> Vec<Idea> {
    let mut ideas = Vec::new();
    for (product, _) in allowed::products_of(&form.document) {
        for Reading { setting, text, .. } in product.read(&form.document) {
            let first = text
                .strip_prefix('[')
                .and_then(|list| list.split_once(','))
                .filter(|_| MATCHING.contains(&setting.name.as_str()));
            ideas.extend(first.map(|(first, _)| Idea::Product(product, setting, first.to_owned())));
        }
    }
    ideas
}

/// Returns other values for the settings of the scenario's products: first the most promising of each, and then the rest. Those
/// of the ingress are all among the rest, because it decides the fewest outages.
fn from_tables(form: &Form, is_outage: bool) -> [Vec<Idea>; 2] {
    let (mut likely, mut unlikely) = (Vec::new(), Vec::new());
    for (product, scope) in allowed::products_of(&form.document) {
        for reading in product.read(&form.document) {
            let name = reading.setting.name.as_str();
            let is_safeguard = SAFEGUARDS.iter().any(|part| name.contains(part));
            if reading.is_active && is_safeguard != is_outage && !SELECTORS.contains(&name) {
                let mut ideas =
                    other_values(&reading).into_iter().map(|text| Idea::Product(product, reading.setting, text));
                likely.extend(scope.and_then(|_| ideas.next()));
                unlikely.extend(ideas);
            }
        }
    }
    [likely, unlikely]
}

/// Returns the values to try for a product's setting, the most promising first.
fn other_values(Reading { setting, text, is_default, .. }: &Reading) -> Vec<String> {
    let mut values = match (&setting.unit, text.parse::<u64>()) {
        (Unit::Flag, _) => vec![(text != "true").to_string()],
        (Unit::OneOf(choices), _) => choices.clone(),
        (Unit::SomeOf(choices), _) => {
            choices.iter().filter(|it| it.ends_with("500")).map(|it| format!("{text} {it}")).collect()
        }
        (Unit::Count | Unit::Ticks, Ok(count @ 1..)) => vec![(count / 2).to_string(), (count * 2).to_string()],
        _ => [0.5, 2.0]
            .iter()
            .filter_map(|factor| allowed::scaled_time(setting, allowed::time_us(text)?, *factor))
            .collect(),
    };
    if !is_default {
        values.insert(0, setting.default_text());
    }
    values.retain(|value| value != text);
    values
}

/// Whether `changed` has a new machine that escapes the fault of a zone, or one that hits all others of its kind at once.
fn spares_machines(run: &Scenario, changed: &Scenario, until: SimTime) -> bool {
    let parts = |scenario: &Scenario| scenario.layout().parts().into_iter().map(|(_, part)| part).collect::<Vec<_>>();
    let faults = || {
        changed
            .faults
            .scheduled
            .iter()
            .filter(|it| it.span_us().0 <= until.us() && it.action.impact() != Impact::Repair)
    };
    let is_hit = |part: &Part, span_us| {
        let mut together = faults().filter(|fault| fault.span_us() == span_us);
        together
            .any(|fault| fault.action.clone().row(ANY, ANY).targets.targets().iter().any(|it| **it == part.target()))
    };
    let old = parts(run);
    parts(changed).iter().filter(|part| !old.contains(part)).any(|added| {
        let others: Vec<&Part> = old.iter().filter(|part| kind_of(**part) == kind_of(*added)).collect();
        faults().any(|fault| match fault.action {
            Action::ZoneDown { .. } | Action::CutZones { .. } => {
                !changed.network.zones.iter().any(|zone| zone.contains(&added.target()))
            }
            _ => {
                !others.is_empty()
                    && others.iter().all(|part| is_hit(part, fault.span_us()))
                    && !is_hit(added, fault.span_us())
            }
        })
    })
}
