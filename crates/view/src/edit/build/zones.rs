//! Adding, removing and naming zones, and placing machines in them.

use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::scenario::{Action, Geography, Target, Zone};
use ha_lab_systems::ha::action::ZONES;
use ha_lab_text::edit::build as text;
use ha_lab_text::{Lang, Names, edit};

use super::super::names::{MAX_CHARS, tidy};
use super::super::renumber::{is_same_kind, machines, retain_actions};
use super::{Builder, Outcome};

/// Whether a new machine goes into a zone. Clients, global DNS and people are outside them until you move them.
pub(super) fn belongs_in_zone(scenario: &Scenario, target: Target) -> bool {
    is_physical(scenario, target)
        && !matches!(target, Target::ClientGroup(_) | Target::Ingress | Target::Operator | Target::ControlPlane)
}

/// Whether a machine can be put in a zone, unlike a pod or a Service.
pub(super) fn is_physical(scenario: &Scenario, target: Target) -> bool {
    let layout = scenario.layout();
    layout.machine(target).is_none_or(|machine| layout.is_physical(machine))
}

impl Builder {
    /// Returns the geography, with an entry for each zone if any has a name or a region.
    fn geography(&mut self) -> &mut Geography {
        let network = &mut self.scenario().network;
        let geography = network.geography.get_or_insert_default();
        let is_plain = geography.zones.iter().all(|zone| *zone == Zone::default());
        geography.zones.resize(if is_plain { 0 } else { network.zones.len() }, Zone::default());
        geography
    }

    pub(super) fn move_machine(&mut self, target: Target, to: Option<u8>) {
        for (index, zone) in (0..=u8::MAX).zip(&mut self.scenario().network.zones) {
            zone.retain(|other| *other != target);
            if to == Some(index) {
                zone.insert(zone.partition_point(|other| *other < target), target);
            }
        }
        self.geography();
    }

    /// Puts each new machine into the zone that has the fewest of its kind, and among those the fewest machines.
    pub(super) fn place_added(&mut self) {
        if self.scenario().network.geography.is_none() {
            return;
        }
        let scenario = self.scenario().clone();
        for target in self.added().into_iter().filter(|target| belongs_in_zone(&scenario, *target)) {
            let zones = &self.session.scenario.network.zones;
            let load =
                |zone: &Vec<Target>| (zone.iter().filter(|other| is_same_kind(**other, target)).count(), zone.len());
            let emptiest = (0..=u8::MAX).zip(zones).min_by_key(|(_, zone)| load(zone)).map(|(index, _)| index);
            if !zones.iter().any(|zone| zone.contains(&target)) {
                self.move_machine(target, emptiest);
            }
        }
    }

    /// Adds an empty zone. A system without zones is put into a zone of its own first.
    pub(super) fn add_zone(&mut self) -> Outcome {
        let scenario = self.scenario().clone();
        let all = machines(&scenario);
        let zones = &mut self.session.scenario.network.zones;
        if zones.len() == ZONES {
            return Err(text::most_zones(self.lang, ZONES));
        }
        if zones.is_empty() {
            zones.push(all.into_iter().filter(|target| belongs_in_zone(&scenario, *target)).collect());
        }
        zones.push(Vec::new());
        // The new zone is in the region of the one before it.
        if let [.., before, new] = &mut self.geography().zones[..] {
            new.region.clone_from(&before.region);
        }
        Ok(())
    }

    /// Distributes the machines of each kind evenly. A witness goes where the database has the fewest machines.
    pub(super) fn spread_over_zones(&mut self) -> Outcome {
        let (layout, count) = (self.scenario().layout(), self.scenario().network.zones.len());
        if count < 2 {
            return Err(self.lang.build().needs_second_zone.to_owned());
        }
        let tier = |target: Target| target.part().map(|part| layout.tier(part));
        let mut zones: Vec<Vec<Target>> = vec![Vec::new(); count];
        let scenario = self.scenario().clone();
        for target in machines(&scenario).into_iter().filter(|target| belongs_in_zone(&scenario, *target)) {
            let load = |zone: &[Target]| {
                let of_kind = zone.iter().filter(|other| is_same_kind(**other, target)).count();
                (of_kind, zone.iter().filter(|other| tier(**other) == tier(target)).count())
            };
            let emptiest = (0..count).min_by_key(|zone| load(&zones[*zone])).unwrap_or_default();
            zones[emptiest].push(target);
            self.move_machine(target, Some(emptiest as u8));
        }
        Ok(())
    }

    pub(super) fn remove_zone(&mut self, removed: u8) -> Outcome {
        let (zones, position) = (&mut self.session.scenario.network.zones, usize::from(removed));
        if zones.len() < 2 || position >= zones.len() {
            return Err(self.lang.build().last_zone.to_owned());
        }
        let machines = zones.remove(position);
        let keep = |zone: &mut u8| {
            let is_kept = *zone != removed;
            *zone -= u8::from(*zone > removed);
            is_kept
        };
        let keep_link = |(first, second): &mut (u8, u8)| keep(first) && keep(second);
        if let Some(geography) = &mut self.scenario().network.geography {
            if position < geography.zones.len() {
                geography.zones.remove(position);
            }
            geography.links.retain_mut(|link| keep_link(&mut link.between));
        }
        retain_actions(&mut self.session, &|action| match action {
            Action::ZoneDown { zone }
            | Action::ZoneUp { zone }
            | Action::DrainZone { zone }
            | Action::ReadyZone { zone }
            | Action::MoveTraffic { zone: Some(zone) } => keep(zone),
            Action::CutZones { between } | Action::MendZones { between } => keep_link(between),
            _ => true,
        });
        for machine in machines {
            self.move_machine(machine, Some(removed.saturating_sub(1)));
        }
        self.geography();
        Ok(())
    }

    pub(super) fn name_zone(&mut self, zone: u8, name: &str, region: &str) -> Outcome {
        let (name, region, scenario) = (tidy(name), tidy(region), &self.session.scenario);
        let longest = name.chars().count().max(region.chars().count());
        if longest > MAX_CHARS {
            return Err(edit::too_long(self.lang, MAX_CHARS, longest));
        }
        let is_same = |first: &str, second: &str| first.to_lowercase() == second.to_lowercase();
        let (names, count) = (Names::in_scenario(scenario, &scenario.config(0)), scenario.network.zones.len());
        let has_name =
            |other: u8| other != zone && Lang::ALL.iter().any(|lang| is_same(&names.zone(*lang, other), &name));
        if (0..count as u8).any(has_name) {
            return Err(text::zone_name_taken(self.lang, &name));
        }
        let places = &mut self.geography().zones;
        places.resize(count, Zone::default());
        // "east" joins the region "East" instead of founding another.
        let mut others = (0..=u8::MAX).zip(&*places).filter(|(other, _)| *other != zone);
        let region =
            others.find(|(_, other)| is_same(&other.region, &region)).map_or(region, |(_, other)| other.region.clone());
        if let Some(place) = places.get_mut(usize::from(zone)) {
            (place.name, place.region) = (name, region);
        }
        self.geography();
        Ok(())
    }
}
