//! Building a service step by step: its tiers, machines and zones.
//!
//! Invariant: a [`Step`] gives a valid scenario, or is refused with a reason. It brings along what it needs, and keeps the names,
//! zones and faults of the other machines.

mod machines;
mod offers;
mod panel_area;
mod templates;
#[cfg(test)]
mod tests;
mod tier_options;
pub(crate) mod tiers;
mod titles;
mod zones;

pub(super) use self::templates::{forget_template_of, one_machine};
use ha_lab_engine::player::{Player, Session};
use ha_lab_engine::scenario::products::Product;
use ha_lab_engine::scenario::{Expected, Router, Rule, Scenario, Target};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::service::Tier;
use ha_lab_text::Lang;
use ha_lab_text::edit::build as text;
pub use offers::{Counter, Offer, Picker, TierPanel, machine_to_add, moves, tiers_to_add};
pub use panel_area::{changed_cards, panel_area};
pub use templates::Template;
pub use tiers::{Database, Entry};

use super::names::keep_names_unique;
use super::renumber::{self, Renumbering};
use super::{Change, Edit, last_fault, problem_text};

/// One change to a service.
#[derive(Clone, Debug)]
pub enum Step {
    /// Adds the app servers, the cache, the dependency or the database.
    AddTier(Tier),
    /// Adds load balancers of a product, and the way in which clients reach them.
    AddBalancers(&'static Product, Entry),
    /// Removes a tier, and the tiers that need it.
    RemoveTier(Tier),
    /// Replaces the data system.
    Database(Database),
    /// Gives the load balancers the rules of a product.
    Balancers(&'static Product),
    /// Changes how clients reach the first tier.
    Entry(Entry),
    /// Changes how the database is reached.
    Router(Router),
    /// Adds a machine of the target's kind. Without a zone, it goes to the one with the fewest of that kind.
    AddMachine(Target, Option<u8>),
    /// Removes a machine. The last one of a tier takes the tier with it.
    RemoveMachine(Target),
    /// Moves a machine or a client group to a zone, or out of all zones.
    Move(Target, Option<u8>),
    /// Adds an empty zone.
    AddZone,
    /// Removes a zone, and moves its machines to another.
    RemoveZone(u8),
    /// Gives a zone a name and a region, as they were typed.
    NameZone(u8, String, String),
    /// Runs a scenario that has the same machines and other settings.
    Configure(Box<Scenario>),
    /// Distributes each tier's machines evenly over the zones.
    SpreadOverZones,
    /// Spreads reads over the master and its standbys, or sends them to the master again.
    ReadReplicas(bool),
}

impl Step {
    /// Returns the edit that takes this step. It replays the last fault, or starts the run again if nothing has happened.
    ///
    /// # Errors
    ///
    /// Returns a sentence that says why the step is not possible.
    pub fn edit(&self, player: &Player, lang: Lang) -> Result<Edit, String> {
        let mut builder = Builder::of(player, self, lang);
        builder.take(self)?;
        let (title, done) = titles::describe(self, player, &builder);
        let scenario = builder.session.scenario.clone();
        // The old scenario tells which scheduled faults the user's cancellations refer to.
        let actions = Session { scenario: player.scenario().clone(), ..builder.session }.resume().0;
        let mut edit = Edit::replay(player, &actions, scenario, lang, title, &done);
        if let Change::Run(session) = &mut edit.change
            && session.actions.is_empty()
            && last_fault(player).is_none()
        {
            // Simulating up to the playhead again would take long, and show nothing.
            (session.now, edit.notice) = (SimTime::ZERO, done);
        }
        Ok(edit)
    }

    /// Returns why the step is not possible, if it isn't.
    pub fn refusal(&self, player: &Player, lang: Lang) -> Option<String> {
        Builder::of(player, self, lang).take(self).err()
    }
}

impl Edit {
    /// Whether the system has this tier after the edit.
    pub fn leaves(&self, tier: Tier) -> bool {
        match &self.change {
            Change::Run(session) => !session.scenario.layout().machines_of(tier).is_empty(),
            Change::Names(_) => true,
        }
    }
}

/// A session that is being changed.
pub(crate) struct Builder {
    session: Session,
    /// Each machine from before the step, with its target afterwards unless it is gone.
    pub(crate) old: Vec<(Target, Option<Target>)>,
    lang: Lang,
}

/// The result of a change: `Err` is the reason why it is refused.
pub(crate) type Outcome = Result<(), String>;

impl Builder {
    fn new(session: Session, lang: Lang) -> Self {
        let mut builder = Self { session, old: Vec::new(), lang };
        builder.note_machines();
        builder
    }

    /// Starts from a run. Nodes that were added while it ran are there from the start, because only those can be in a zone.
    fn of(player: &Player, step: &Step, lang: Lang) -> Self {
        let mut builder = Self::new(player.session(), lang);
        if !matches!(step, Step::Configure(_)) {
            builder.keep_added_nodes(player.run().layout());
        }
        builder
    }

    pub(crate) fn scenario(&mut self) -> &mut Scenario {
        &mut self.session.scenario
    }

    fn note_machines(&mut self) {
        self.old = renumber::machines(self.scenario()).into_iter().map(|target| (target, Some(target))).collect();
    }

    fn renumber(&mut self, new: Renumbering) {
        renumber::renumber(&mut self.session, new);
        for (_, target) in &mut self.old {
            *target = target.and_then(new);
        }
    }

    /// Returns the machines that the step has added.
    fn added(&self) -> Vec<Target> {
        let mut all = renumber::machines(&self.session.scenario);
        all.retain(|target| self.old.iter().all(|(_, new)| *new != Some(*target)));
        all
    }

    fn take(&mut self, step: &Step) -> Outcome {
        match step {
            Step::AddTier(tier) => self.add_tier(*tier)?,
            Step::AddBalancers(product, entry) => self.add_balancers(product, *entry)?,
            Step::RemoveTier(tier) => self.remove_tier(*tier)?,
            Step::Database(database) => self.set_database(*database)?,
            Step::Balancers(product) => self.set_balancer_product(product),
            Step::Entry(entry) => self.set_entry(*entry)?,
            Step::Router(router) => self.scenario().router = router.clone(),
            Step::AddMachine(kind, zone) => self.add_machine(*kind, *zone)?,
            Step::RemoveMachine(target) => self.remove_machine(*target)?,
            Step::Move(target, zone) => self.move_machine(*target, *zone),
            Step::ReadReplicas(is_on) => self.set_read_replicas(*is_on)?,
            Step::AddZone => self.add_zone()?,
            Step::SpreadOverZones => self.spread_over_zones()?,
            Step::RemoveZone(zone) => self.remove_zone(*zone)?,
            Step::NameZone(zone, name, region) => self.name_zone(*zone, name, region)?,
            Step::Configure(scenario) => self.session.scenario = (**scenario).clone(),
        }
        self.finish()
    }

    /// Brings the rest of the scenario in line with its machines, and validates it.
    fn finish(&mut self) -> Outcome {
        self.fit_lists_to_machines();
        renumber::forget_missing(self.scenario());
        self.place_added();
        keep_names_unique(self.scenario());
        renumber::drop_invalid_faults(self.scenario());
        let Some(problem) = self.scenario().validate().err().and_then(|problems| problems.0.into_iter().next()) else {
            return Ok(());
        };
        Err(match problem.expected {
            Expected::Rule(Rule::MostMachines { most }) => text::most_in_total(self.lang, most),
            Expected::Rule(Rule::Readable) => self.lang.edit().invisible_name.to_owned(),
            _ => text::conflict(self.lang, &problem_text(&problem, self.lang)),
        })
    }
}
