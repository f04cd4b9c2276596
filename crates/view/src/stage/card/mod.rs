//! The card of a machine: its icon, name and role, one line of state, at most one mechanism, and Kill.

pub(crate) mod checks;
pub(crate) mod data;
mod faults;
mod inset;
pub mod log;
pub mod marks;
pub mod node;
pub(crate) mod parts;
pub(crate) mod script;
pub mod simple;
pub mod text;
mod value;

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::{Layout, Node, Part};

pub use self::inset::Inset;
use self::marks::Marks;
pub use self::parts::{Parts, TextBox};
use self::simple::Ballots;
use super::View;
use crate::drawing::geometry::Rect;
use crate::families::cluster::cards::ShardView;
use crate::stage::card::node::Health;
use crate::stage::card::text::{Badge, Flag, Icon, Tone};
use crate::stage::marks::Tint;

/// A machine's card.
#[derive(Clone, Debug)]
pub struct Card {
    /// The machine, or the first of those that a collapsed card stands for.
    pub machine: MachineId,
    /// Its bounds.
    pub rect: Rect,
    /// How its content is arranged.
    pub form: Form,
    /// The kind of machine.
    pub icon: Icon,
    /// Its name.
    pub name: String,
    /// Its role or status.
    pub badge: Option<Badge>,
    /// The color scheme. [`Tone::Standby`] is the neutral one.
    pub tone: Tone,
    /// Whether it runs. A machine whose service has crashed counts as down, although keepalived is still running.
    pub health: Health,
    /// Its state in a few words, which may be none.
    pub line: String,
    /// More about its state, for a tooltip.
    pub detail: String,
    /// Its mechanism.
    pub gauge: Gauge,
    /// The label on its lower edge.
    pub tag: Option<Tag>,
    /// The value of `x`. A compact card has it in its `line` too.
    pub value: Option<Tag>,
    /// The labels on the upper edge of a large card.
    pub flags: [Option<Flag>; 2],
    /// What is left of a candidate's election timeout, or of a lease that a worker can't renew. It is drawn below the gauge.
    pub election_timer: Option<f64>,
    /// Whether it has missed a heartbeat.
    pub is_overdue: bool,
    /// Its role, for tests.
    pub role: &'static str,
    /// A worker's status in its cluster or pool, for tests.
    pub standing: Option<&'static str>,
    /// Whether it has Kill or Restart. Otherwise its menu does.
    pub has_kill_button: bool,
    /// The button beside Kill.
    pub control: Option<Control>,
    /// The width and height of the corner that has all of the above, if the rest holds pods or insets.
    pub header: Option<(f64, f64)>,
    /// Its further content, with bounds relative to the card.
    pub insets: Vec<(Rect, Inset)>,
    /// Whether a compact card has its line beside its name.
    pub(crate) is_flat: bool,
}

/// The forms of a card.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// A data node of a database.
    Large,
    /// Any other machine. [`Card::parts`] places its content.
    Compact,
    /// Like [`Self::Compact`], for several machines of one tier and zone.
    Collapsed,
    /// Only the icon and the name, for the clients of a database.
    Bare,
}

/// A label on a card's edge, such as its side of a partition.
#[derive(Clone, Debug, PartialEq)]
pub struct Tag {
    /// The text.
    pub text: String,
    /// Its color, as a CSS custom property.
    pub ink: &'static str,
}

/// A mechanism of a machine in a tier, such as its workers or its circuit breaker.
#[derive(Clone, Debug, PartialEq)]
pub struct Meter {
    /// Its numbers. A healthy machine has none, unless it is selected.
    pub text: String,
    /// The text's color, as a CSS custom property.
    pub ink: &'static str,
    /// Whether a lesson is about it, so that the card's other texts give way.
    pub(crate) is_subject: bool,
    /// Its shapes.
    pub marks: Marks,
}

/// The graphic on a card.
#[derive(Clone, Debug, PartialEq)]
pub enum Gauge {
    /// Nothing.
    None,
    /// The filled share of a timer.
    Timer(f64),
    /// The votes of a candidate.
    Votes(Ballots),
    /// A mechanism in a tier.
    Meter(Meter),
    /// A cluster worker's shards.
    Shards(Vec<ShardView>),
    /// The variables of the user's program, as lines.
    Variables(Vec<String>),
    /// What is left of the timer that the requests wait for.
    Waiting(f64),
}

/// What a card offers besides killing and restarting its machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Control {
    /// Freezing or thawing it.
    Freeze,
    /// Adding a spare, or a master that was replaced, to the cluster.
    Join,
    /// Starting the full resync of a standby that is too far behind.
    Reinit,
    /// Giving this shard an owner, although writes may be lost.
    AcceptLoss(u8),
    /// Draining it.
    Drain,
    /// Putting it back into service.
    Undrain,
    /// Letting a Kubernetes node take pods again.
    Uncordon,
}

fn icon(layout: &Layout, part: Part) -> Icon {
    match (part, layout.tier(part)) {
        (Part::Client(_), _) => Icon::Screen,
        (Part::Witness | Part::Sentinel(_) | Part::Member(_) | Part::ControlPlane, _) => Icon::Eye,
        (Part::Dns, _) => Icon::Book,
        (Part::Operator, _) => Icon::Person,
        (Part::Fencer, _) | (_, Tier::Cache) => Icon::Bolt,
        (_, Tier::Ingress | Tier::LoadBalancers | Tier::Router) => Icon::Router,
        (_, Tier::Database) => Icon::Disk,
        _ => Icon::Server,
    }
}

impl View<'_> {
    /// Returns a compact card that only says whether its machine is running.
    pub(crate) fn card(&self, machine: MachineId) -> Card {
        let (world, layout) = (self.player.world(), &self.player.world().config().layout);
        let (part, health) = (layout.part(machine), Health::of(world.machine(machine).status()));
        let badge = self.formatter().not_running_badge(machine, health);
        Card {
            machine,
            rect: self.stage.rect(machine),
            form: Form::Compact,
            icon: icon(layout, part),
            name: self.names.heading(self.lang, machine),
            badge,
            tone: badge.map_or(Tone::Standby, |badge| badge.tone),
            health,
            line: String::new(),
            detail: String::new(),
            gauge: Gauge::None,
            tag: self.backoff_tag(machine),
            value: None,
            flags: [None; 2],
            election_timer: None,
            is_overdue: false,
            role: part.descriptor().role,
            standing: None,
            has_kill_button: self.has_buttons && (health == Health::Down || !matches!(part, Part::Client(_))),
            control: None,
            is_flat: false,
            header: None,
            insets: Vec::new(),
        }
    }

    /// Says how many of a client group's requests wait for their next attempt.
    fn backoff_tag(&self, machine: MachineId) -> Option<Tag> {
        let client = self.player.world().machine(machine).process().and_then(Node::client)?;
        let count = client.pending().filter(|request| request.is_backing_off()).count();
        (count > 0).then(|| Tag {
            text: ha_lab_text::stage::rates::backing_off(self.lang, count),
            ink: Tint::Retry.property(),
        })
    }
}
