//! The scenario document: title, system, clients, network, faults and objectives.
//!
//! Every field except `version` has a default. Together, the defaults describe the scenario shown on a first visit: a
//! master, two standbys, two client groups, a proxy and no faults. Only the title and description default to empty, so
//! that a user's scenario doesn't inherit the built-in title.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::Rpo;
use ha_lab_systems::ha::action::AMOUNTS;
use ha_lab_systems::ha::config::ClientConfig as Clients;
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::options::{
    DAY, Field, HasOptions, MS, Unit, count, fields, flag, length, number, part, seconds,
};
use ha_lab_systems::ha::service::ServiceConfig;
use serde::{Deserialize, Serialize};

use super::Target;
use super::action::Action;
use super::controls::{EventButton, MAX_BUTTONS, SettingControl};
use super::cue::{Cue, MAX_CUES};
use super::drawing::{Cards, Drawing, StagePart};
use super::link_rules::{LinkRule, MAX_LINK_RULES};
use super::options::{Machines, Network, Router};
use super::parse::parse;
use super::presets::loaded_presets;
use super::ranges::{LONGEST, MAX_SAFE_INTEGER};
use super::systems::Setup;
use super::words::Words;
use super::yaml::WrittenEvents;

/// The version of the format that this engine reads and writes.
pub const VERSION: u32 = 1;

/// A scenario.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Scenario {
    /// The format version, which must be 1. This is the only required field.
    pub version: u32,
    /// The scenario's title.
    #[serde(default)]
    pub title: Text,
    /// A short description of the scenario, which tells the reader what to watch for.
    #[serde(default)]
    pub story: Text,
    /// The seed for all random number generators. At most 2⁵³ − 1, so that every JSON parser preserves it exactly.
    pub seed: u64,
    /// How long a run lasts, in simulated time. On the command line, `--until` overrides it.
    pub until_us: Micros,
    /// The system to simulate, such as a master with standbys or a cluster, and its options.
    pub system: Setup,
    /// How clients, or a service's app servers, find the master.
    pub router: Router,
    /// The tiers between the clients and the data system, such as app servers and a cache. With `null`, there are none.
    pub service: Option<ServiceConfig>,
    /// How clients reach the first tier: the load balancers if there are any, and otherwise the app servers or the
    /// proxies. With `null`, clients have a list of that tier's machines.
    pub ingress: Option<Ingress>,
    /// The clients and their workload.
    pub clients: Clients,
    /// Network latency, packet loss and zones.
    pub network: Network,
    /// Machine settings: startup times, disk sync time, clocks and names.
    pub machines: Machines,
    /// The faults to inject.
    pub faults: Faults,
    /// The service level objectives.
    pub objective: Objective,
    /// How the run is played back and drawn.
    pub view: View,
    /// The real product that the scenario models, such as `patroni`. The lab then uses that product's terms, and
    /// simulates the behavior that is specific to it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub product: Option<String>,
    /// Words to show in place of the lab's terms, such as "primary" for `master`. They take precedence over the terms of `product`.
    #[serde(skip_serializing_if = "Words::is_empty")]
    pub words: Words,
    /// Your own captions and highlights, which are shown while the run plays. They don't change the run.
    pub captions: Vec<Cue>,
}

/// A text in both languages.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Text {
    /// The text in English.
    pub en: String,
    /// The text in Chinese.
    pub zh: String,
}

impl HasOptions for Text {
    const OPTIONS: &'static [Field] = &[length("en", 200), length("zh", 200)];
}

/// The faults to inject.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Faults {
    /// Actions that run at scheduled times.
    pub scheduled: Vec<Scheduled>,
    /// Machines that repeatedly fail and are repaired at random times.
    pub random: Vec<RandomFaults>,
    /// Actions, such as a network partition or a slowdown, that are repeatedly applied and undone at random times.
    pub recurring: Vec<Recurring>,
    /// The YAML events that `scheduled` was read from.
    #[serde(skip)]
    pub written: WrittenEvents,
}

impl HasOptions for Faults {
    const OPTIONS: &'static [Field] = &[
        length("scheduled", super::action::SCHEDULED),
        part::<Scheduled>("scheduled[]"),
        length("random", 16),
        length("recurring", 16),
        part::<Recurring>("recurring[]"),
        part::<RandomFaults>("random[]"),
    ];
}

/// An action that runs once, at a fixed time or at a random time within an interval.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Scheduled {
    /// The time at which the action runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_us: Option<Micros>,
    /// An alternative to `at_us`: the interval in which the action runs. The seed determines the exact time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub between_us: Option<(Micros, Micros)>,
    /// The action to run.
    #[serde(rename = "do")]
    pub action: Action,
}

impl HasOptions for Scheduled {
    const OPTIONS: &'static [Field] =
        &[seconds("at_us", 0, LONGEST), seconds("between_us[]", 0, LONGEST), fields("do", AMOUNTS)];
}

/// Failures and repairs at random times.
///
/// The times depend only on the seed and the machine, not on user actions or protocol behavior.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct RandomFaults {
    /// The class of machines that fail.
    pub on: Class,
    /// The kind of failure.
    pub kind: RandomKind,
    /// Mean time from a repair to the next failure.
    pub mttf_us: Micros,
    /// Mean time from a failure to its repair, excluding boot time.
    pub mttr_us: Micros,
    /// The distribution of the failure and repair times.
    pub distribution: Distribution,
}

/// An action that recurs at random times and is reverted after a random delay.
///
/// Roles are resolved when the action runs, and the action is reverted on the same machines. If no machine has the
/// role, that occurrence is skipped. The times depend only on the seed.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Recurring {
    /// The action to run. It must be one that the lab can undo, such as `freeze` or `cut`.
    #[serde(rename = "do")]
    pub action: Action,
    /// Mean time until the action runs, measured from the start or from when it was last reverted.
    #[serde(default = "mttf_us")]
    pub mttf_us: Micros,
    /// Mean time until the action is reverted.
    #[serde(default = "mttr_us")]
    pub mttr_us: Micros,
    /// The distribution of the times whose means are `mttf_us` and `mttr_us`.
    #[serde(default)]
    pub distribution: Distribution,
}

impl HasOptions for Recurring {
    const OPTIONS: &'static [Field] =
        &[fields("do", AMOUNTS), seconds("mttf_us", MS, 365 * DAY), seconds("mttr_us", MS, 365 * DAY)];
}

fn mttf_us() -> Micros {
    RandomFaults::default().mttf_us
}

fn mttr_us() -> Micros {
    RandomFaults::default().mttr_us
}

/// A class of machines.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Class {
    /// Every machine except the clients and the operator.
    All,
    /// The data nodes.
    #[default]
    Data,
    /// The witness, which votes but stores no data.
    Witness,
    /// The proxies.
    Proxies,
    /// The DNS server.
    Dns,
    /// The fencing device, which cuts a node's power.
    Fencer,
    /// The storage that all data nodes share.
    Storage,
    /// The built-in load balancers of a system of the kind `pool` or `cluster`, directly in front of its workers. For the
    /// load balancers in front of app servers, use `load_balancers`.
    Balancers,
    /// The servers of the manager (etcd or ZooKeeper).
    Members,
    /// The Redis Sentinels.
    Sentinels,
    /// The load balancers of a service.
    LoadBalancers,
    /// The app servers.
    Apps,
    /// The cache nodes.
    Caches,
    /// The Kubernetes nodes.
    KubernetesNodes,
}

impl Class {
    /// Whether `part` belongs to this class.
    pub fn has(self, part: Part) -> bool {
        match self {
            Self::All => !matches!(part, Part::Client(_) | Part::Operator),
            Self::Data => matches!(part, Part::Data(_)),
            Self::Witness => part == Part::Witness,
            Self::Proxies => matches!(part, Part::Proxy(_)),
            Self::Dns => part == Part::Dns,
            Self::Fencer => part == Part::Fencer,
            Self::Storage => part == Part::Storage,
            Self::Balancers => matches!(part, Part::Balancer(_)),
            Self::Members => matches!(part, Part::Member(_)),
            Self::Sentinels => matches!(part, Part::Sentinel(_)),
            Self::LoadBalancers => matches!(part, Part::LoadBalancer(_)),
            Self::Apps => matches!(part, Part::App(_)),
            Self::KubernetesNodes => matches!(part, Part::KubernetesNode(_)),
            Self::Caches => matches!(part, Part::Cache(_)),
        }
    }
}

/// The kind of a random failure.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum RandomKind {
    /// The process crashes, and its machine keeps running.
    ProcessCrash,
    /// The machine crashes without closing its connections, so other machines notice only through timeouts. A disk sync
    /// that is in progress completes, and other unsynced writes are lost.
    #[default]
    MachineCrash,
    /// The machine loses power. This is like `machine_crash`, but a disk sync that is in progress is lost too.
    PowerLoss,
    /// The machine freezes, and resumes when it is repaired.
    Freeze,
}

/// The probability distribution of a random duration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Distribution {
    /// Memoryless: the failure rate doesn't depend on how long a machine has been up.
    #[default]
    Exponential,
    /// Every duration is exactly the mean.
    Fixed,
}

/// The service level objectives.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Objective {
    /// The availability objective, in parts per million: 999000 is 99.9%.
    pub availability_ppm: u32,
    /// The recovery time objective (RTO): the longest that one incident may leave the service down or degraded.
    pub rto_us: Micros,
    /// The recovery point objective (RPO): the maximum number of acknowledged writes that one failover may lose.
    pub rpo_writes: u32,
    /// The RPO as a time: one failover may lose the writes of this long before the master's failure. If it is set, it replaces
    /// `rpo_writes`.
    pub rpo_us: Option<Micros>,
}

/// Playback settings.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct View {
    /// The initial playback speed, in thousandths: 1000 is real time, and 2000 is twice as fast.
    pub speed_permille: u32,
    /// Whether the page shows a notice that the scenario's timings are slowed down so you can watch. It doesn't change any timing.
    pub eye_times: bool,
    /// Whether embedded labs, figures and clips show only the caption and the system, without statistics and controls.
    pub plain: bool,
    /// Whether the nodes' logs are shown side by side, together with the results of the actions `write` and `read`.
    /// With `null`, they are shown if the run has such an action.
    pub logs: Option<bool>,
    /// The machines that aren't drawn in embedded labs, figures and clips. They are still simulated.
    pub hide: Vec<Target>,
    /// Details, such as leases or shards, that aren't drawn in embedded labs, figures and clips.
    pub hide_parts: Vec<StagePart>,
    /// How much each machine's card shows in embedded labs, figures and clips.
    pub cards: Cards,
    /// Adds labels and arrowheads to the links between machines. The list holds rules that relabel or hide some links,
    /// and may be empty (`links: on` in YAML). With `null`, links have no labels.
    pub links: Option<Vec<LinkRule>>,
    /// Where an embedded lab shows a sequence diagram of the run. With `null`, it shows none.
    pub sequence: Option<super::SequencePlace>,
    /// Buttons with which the reader of an embedded lab can trigger actions.
    pub buttons: Vec<EventButton>,
    /// A switch or a slider with which the reader of an embedded lab can change one setting.
    pub control: Option<SettingControl>,
}

impl View {
    /// Returns what embedded labs, figures and clips draw.
    pub fn drawing(&self) -> Drawing {
        Drawing {
            hide: self.hide.clone(),
            hide_parts: self.hide_parts.clone(),
            cards: self.cards,
            has_labels: self.links.is_some(),
        }
    }

    /// Whether the scenario has the plain look.
    pub fn is_plain(&self) -> bool {
        self.plain || self.is_minimal()
    }

    /// Whether the cards show only the name and the role.
    pub fn is_minimal(&self) -> bool {
        self.cards == Cards::Minimal
    }
}

impl Scenario {
    /// Clears a built-in description after an edit of the settings, because it predicts what will happen. Its title goes with
    /// it. What an author has written stays.
    pub fn forget_story_of(&mut self, before: &Self) {
        if self.story == before.story
            && self.behavior_settings() != before.behavior_settings()
            && let Some(built_in) = before.built_in_with_story()
        {
            self.story = Text::default();
            if self.title == built_in.title {
                self.title = Text::default();
            }
        }
    }

    /// Returns the settings that determine a run's behavior, excluding the seed.
    fn behavior_settings(&self) -> impl PartialEq {
        let Self { system, router, service, ingress, clients, network, mut machines, faults, .. } = self.clone();
        machines.names.clear();
        (system, router, service, ingress, clients, network, machines, faults)
    }

    /// Whether the description is that of a built-in scenario.
    #[doc(hidden)]
    pub fn has_built_in_story(&self) -> bool {
        self.built_in_with_story().is_some()
    }

    fn built_in_with_story(&self) -> Option<Self> {
        if self.story.en.is_empty() {
            return None;
        }
        // Parsing all of them would take longer than the edit.
        let candidates = loaded_presets().iter().filter(|preset| preset.json.contains(self.story.en.as_str()));
        let mut all = std::iter::once(Self::default()).chain(candidates.filter_map(|preset| parse(preset.json).ok()));
        all.find(|built_in| built_in.story == self.story)
    }
}

impl Default for Scenario {
    fn default() -> Self {
        Self {
            version: VERSION,
            title: Text { en: "The master crashes".to_owned(), zh: "主节点崩溃".to_owned() },
            story: Text {
                en: "A master with two standbys serves clients through a proxy. Kill the master and watch the failover: its \
                     heartbeats stop, a standby times out and wins a majority vote, and the proxy redirects the clients."
                    .to_owned(),
                zh: "一主两备通过代理为客户端服务。让主节点宕机，观察故障转移：心跳停止后，一个备节点超时并赢得多数票，\
                     代理再把请求转给新主节点。"
                    .to_owned(),
            },
            seed: 1,
            until_us: 60_000_000,
            system: Setup::default(),
            router: Router::default(),
            service: None,
            ingress: None,
            clients: Clients::default(),
            network: Network::default(),
            machines: Machines::default(),
            faults: Faults::default(),
            objective: Objective::default(),
            view: View::default(),
            product: None,
            words: Words::default(),
            captions: Vec::new(),
        }
    }
}

impl HasOptions for Scenario {
    const OPTIONS: &'static [Field] = &[
        count("version", 1, 1),
        part::<Text>("title"),
        length("captions", MAX_CUES),
        part::<Cue>("captions[]"),
        fields("story", &[length("en", 4_000), length("zh", 4_000)]),
        count("seed", 0, MAX_SAFE_INTEGER),
        seconds("until_us", MS, LONGEST),
        part::<Setup>("system"),
        part::<Router>("router"),
        part::<ServiceConfig>("service"),
        part::<Ingress>("ingress"),
        part::<Clients>("clients"),
        part::<Network>("network"),
        part::<Machines>("machines"),
        part::<Faults>("faults"),
        part::<Objective>("objective"),
        part::<View>("view"),
    ];
}

impl Default for RandomFaults {
    fn default() -> Self {
        Self {
            on: Class::default(),
            kind: RandomKind::default(),
            mttf_us: 600_000_000,
            mttr_us: 30_000_000,
            distribution: Distribution::default(),
        }
    }
}

impl HasOptions for RandomFaults {
    const OPTIONS: &'static [Field] = &[seconds("mttf_us", MS, 365 * DAY), seconds("mttr_us", MS, 365 * DAY)];
}

impl Default for Objective {
    fn default() -> Self {
        Self { availability_ppm: 999_000, rto_us: 10_000_000, rpo_writes: 0, rpo_us: None }
    }
}

impl Objective {
    /// Returns the recovery point objective.
    pub fn rpo(&self) -> Rpo {
        self.rpo_us.map_or(Rpo::Writes(self.rpo_writes), Rpo::Time)
    }
}

impl HasOptions for Objective {
    const OPTIONS: &'static [Field] = &[
        number("availability_ppm", 0, 1_000_000, Unit::Availability),
        seconds("rto_us", 0, DAY),
        count("rpo_writes", 0, 1_000_000),
        seconds("rpo_us", 0, DAY).or_none(5_000_000),
    ];
}

impl Default for View {
    fn default() -> Self {
        Self {
            speed_permille: 1000,
            eye_times: true,
            plain: false,
            logs: None,
            hide: Vec::new(),
            hide_parts: Vec::new(),
            cards: Cards::Full,
            links: None,
            sequence: None,
            buttons: Vec::new(),
            control: None,
        }
    }
}

impl HasOptions for View {
    const OPTIONS: &'static [Field] = &[
        number("speed_permille", 1, 1_000_000, Unit::Times),
        flag("eye_times"),
        flag("plain"),
        length("hide", ha_lab_sim::limits::MACHINES),
        length("hide_parts", StagePart::ALL.len()),
        length("links", MAX_LINK_RULES),
        part::<LinkRule>("links[]"),
        length("buttons", MAX_BUTTONS),
        part::<EventButton>("buttons[]"),
        part::<SettingControl>("control"),
    ];
}

impl Scheduled {
    /// Schedules `action` at a fixed time.
    pub fn at(at_us: Micros, action: Action) -> Self {
        Self { at_us: Some(at_us), between_us: None, action }
    }

    /// Returns the earliest and latest time at which the action can run.
    pub fn span_us(&self) -> (Micros, Micros) {
        match (self.at_us, self.between_us) {
            (Some(at), _) => (at, at),
            (None, Some(span)) => span,
            (None, None) => (0, 0),
        }
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_systems::ha::config::MasterStandby;

    use super::super::systems::{Setup, SingleNode};
    use super::*;

    #[test]
    fn only_a_built_in_description_is_cleared_when_its_system_changes() {
        let before = Scenario::default();
        let with = |system| {
            let mut changed = Scenario { system, ..before.clone() };
            changed.forget_story_of(&before);
            changed
        };
        let same = with(before.system.clone());
        assert_eq!((same.title, same.story), (before.title.clone(), before.story.clone()), "nothing was changed");
        let slower = || Setup::MasterStandby(MasterStandby { recovery_us: 1, ..MasterStandby::default() });
        assert_eq!(with(slower()).story, Text::default(), "the built-in description no longer applies");
        let own =
            Scenario { story: Text { en: "My cluster".into(), zh: "我的集群".into() }, ..Scenario::default() };
        let mut edited = Scenario { system: slower(), ..own.clone() };
        edited.forget_story_of(&own);
        assert_eq!(edited.story, own.story, "the user's own description is kept");
        let single = with(Setup::SingleNode(SingleNode::default()));
        assert_eq!((single.title, single.story), (Text::default(), Text::default()), "the architecture changed");
        let mut renamed = Scenario { title: Text { en: "Mine".into(), zh: "我的".into() }, ..single_node() };
        renamed.forget_story_of(&before);
        assert_eq!((&*renamed.title.en, renamed.story), ("Mine", Text::default()));
    }

    fn single_node() -> Scenario {
        Scenario { system: Setup::SingleNode(SingleNode::default()), ..Scenario::default() }
    }
}
