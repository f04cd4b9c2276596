//! An author's captions and highlights. Only pictures read them, so they never change a run.

use ha_lab_sim::Micros;
use ha_lab_sim::limits::MACHINES;
use ha_lab_systems::ha::options::{Field, HasOptions, MS, length, part, seconds};
use serde::{Deserialize, Serialize};

use super::ranges::LONGEST;
use super::{Target, Text};

/// The most cues in a scenario.
pub(super) const MAX_CUES: usize = 64;

/// An event in a run that makes a caption or highlight appear.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Trigger {
    /// A machine or a process crashes.
    Crash,
    /// A machine is restarted.
    Restart,
    /// The network is partitioned, or a link is cut.
    Partition,
    /// The network or a link is repaired.
    Heal,
    /// A node becomes master or leader, even if the same node is re-elected. The run's first master or leader doesn't count.
    Promotion,
    /// A master or leader gives up its role.
    Demotion,
    /// The service goes down or becomes degraded.
    Outage,
    /// The service is up again.
    Recovery,
    /// Two masters accept writes at the same time.
    SplitBrain,
    /// A failover loses acknowledged writes, because the new master doesn't have them.
    LostWrite,
    /// A read returns a value that is older than an acknowledged write.
    StaleRead,
    /// A load balancer or a proxy takes a server out of rotation.
    Ejection,
}

impl Trigger {
    /// Returns its key in YAML, such as `on split brain`.
    pub fn key(self) -> String {
        format!("on {}", super::to_value(&self).as_str().unwrap_or_default().replace('_', " "))
    }
}

/// A caption, a highlight or both, and when they are shown.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Cue {
    /// The time at which the caption or highlight appears. If `on` is set, it appears at that event instead, and events
    /// before this time are ignored.
    pub at_us: Micros,
    /// The event that makes the caption or highlight appear. If several captions wait for the same event, its first
    /// occurrence shows the first caption, its second the second, and so on. After that, the last caption repeats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on: Option<Trigger>,
    /// The caption's text. Unless `for_us` is set, it stays until the next caption. An empty text brings back the lab's
    /// own captions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub say: Option<Text>,
    /// The machines or roles to highlight. Unless `for_us` is set, the next caption or highlight ends the highlight.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub highlight: Vec<Target>,
    /// How long the caption or highlight is shown. With `null`, it stays until a later one replaces it. A highlight
    /// that has a duration isn't ended by later ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub for_us: Option<Micros>,
}

impl HasOptions for Cue {
    const OPTIONS: &'static [Field] = &[
        seconds("at_us", 0, LONGEST),
        part::<Text>("say"),
        length("highlight", MACHINES),
        seconds("for_us", MS, LONGEST),
    ];
}

impl Cue {
    /// Returns the time at which it ends, if it has a duration.
    pub fn end_us(&self) -> Option<Micros> {
        self.for_us.map(|us| self.at_us.saturating_add(us))
    }

    /// Returns the time up to which a run has to go on for it to be seen.
    pub fn needed_until_us(&self) -> Micros {
        const SHOWN_US: Micros = 1_000_000;
        self.at_us.saturating_add(self.for_us.unwrap_or(SHOWN_US))
    }
}
