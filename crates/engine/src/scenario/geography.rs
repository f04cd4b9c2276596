//! Zones as places: their names and regions, and the latencies between them.

use std::mem::discriminant;

use ha_lab_sim::Micros;
use ha_lab_systems::ha::Layout;
use ha_lab_systems::ha::action::ZONES;
use ha_lab_systems::ha::options::{Field, HasOptions, SECOND, length, ms, part, up_to};
use ha_lab_systems::ha::service::Placement;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::options::Network;
use super::{Scenario, Target, parse_lenient, to_value};

/// The zones' locations, which add latency to messages between zones. Client groups in a zone keep running when that zone fails.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Geography {
    /// The name and region of each zone, in the order of `network.zones`. Zones that aren't listed have no name, and
    /// all belong to one unnamed region.
    pub zones: Vec<Zone>,
    /// The one-way latency that is added between two zones of one region.
    pub between_zones_us: Micros,
    /// The one-way latency that is added between two regions.
    pub between_regions_us: Micros,
    /// Latencies for specific pairs of zones, which override `between_zones_us` and `between_regions_us`.
    pub links: Vec<ZoneLink>,
}

impl Default for Geography {
    fn default() -> Self {
        Self { zones: Vec::new(), between_zones_us: 1_000, between_regions_us: 30_000, links: Vec::new() }
    }
}

impl HasOptions for Geography {
    const OPTIONS: &'static [Field] = &[
        length("zones", ZONES),
        part::<Zone>("zones[]"),
        ms("between_zones_us", 0, 60 * SECOND),
        ms("between_regions_us", 0, 60 * SECOND),
        length("links", ZONES * (ZONES - 1) / 2),
        part::<ZoneLink>("links[]"),
    ];
}

/// The name and region of a zone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Zone {
    /// The zone's name. If it is empty, the lab shows the zone's number.
    pub name: String,
    /// The name of the zone's region. Zones that have the same `region` are in one region.
    pub region: String,
}

impl HasOptions for Zone {
    const OPTIONS: &'static [Field] = &[length("name", 24), length("region", 24)];
}

/// The latency between two zones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ZoneLink {
    /// The zones' indexes in `network.zones`.
    pub between: (u8, u8),
    /// The one-way latency that is added to each message between the two zones, in either direction.
    pub latency_us: Micros,
}

impl HasOptions for ZoneLink {
    const OPTIONS: &'static [Field] = &[up_to("between[]", 0, ZONES - 1), ms("latency_us", 0, 60 * SECOND)];
}

impl Geography {
    /// Returns the name of a zone's region, which may be empty.
    pub fn region(&self, zone: u8) -> &str {
        self.zones.get(usize::from(zone)).map_or("", |zone| &zone.region)
    }

    /// Returns the one-way latency that is added between two zones.
    pub fn latency_us(&self, from: u8, to: u8) -> Micros {
        let listed = self.links.iter().find(|link| link.between == (from, to) || link.between == (to, from));
        match listed {
            _ if from == to => 0,
            Some(link) => link.latency_us,
            None if self.region(from) == self.region(to) => self.between_zones_us,
            None => self.between_regions_us,
        }
    }
}

impl Network {
    /// Returns where the machines are, if the zones are places.
    #[inline(never)]
    pub(super) fn placement(&self, layout: &Layout) -> Option<Placement> {
        let geography = self.geography.as_ref()?;
        let mut zones = vec![None; layout.machines()];
        for (zone, targets) in (0..=u8::MAX).zip(&self.zones) {
            for machine in targets.iter().filter_map(|target| layout.machine(*target)) {
                zones[machine.index()] = Some(zone);
            }
        }
        let first_of_region = |zone| (0..zone).find(|other| geography.region(*other) == geography.region(zone));
        let regions = (0..=u8::MAX).take(self.zones.len()).map(|zone| first_of_region(zone).unwrap_or(zone));
        Some(Placement::new(zones, regions.collect(), |from, to| geography.latency_us(from, to)))
    }
}

/// Puts each server that the `changed` document adds to `original` into the zone with the fewest of its kind, among the zones that
/// have any. Does nothing if the zones were changed too.
pub fn place_added_machines(original: &Scenario, changed: &mut Value) {
    if original.network.zones.is_empty() {
        return;
    }
    let scenario = parse_lenient(changed);
    if scenario.network.zones != original.network.zones {
        return;
    }
    let (before, after) = (original.layout(), scenario.layout());
    let mut zones = scenario.network.zones;
    for machine in after.parts().into_iter().map(|(id, _)| Target::of(&after, id)) {
        let is_known = before.machine(machine).is_some() || zones.iter().any(|zone| zone.contains(&machine));
        if is_known || matches!(machine, Target::ClientGroup(_)) {
            continue;
        }
        let peers = |zone: &[Target]| zone.iter().filter(|peer| discriminant(*peer) == discriminant(&machine)).count();
        if let Some(zone) = zones.iter_mut().filter(|zone| peers(zone) > 0).min_by_key(|zone| peers(zone)) {
            zone.push(machine);
        }
    }
    if zones != original.network.zones {
        changed["network"]["zones"] = to_value(&zones);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{parse, read, set_key};

    fn zones_with(yaml: &str, key: &str, value: &str) -> Vec<Vec<Target>> {
        let original = read(yaml).unwrap();
        let (mut changed, _) = set_key(&to_value(&original), key, value).unwrap();
        place_added_machines(&original, &mut changed);
        parse(&changed.to_string()).unwrap().network.zones
    }

    #[test]
    fn added_machines_take_turns_in_the_zones_of_their_tier() {
        let yaml = "app: 3\ndatabase: 2\nzones: [[app-1, app-2, A], [app-3], [B]]";
        let expected = |zones: &str| read(&format!("app: 5\ndatabase: 3\nzones: {zones}")).unwrap().network.zones;
        assert_eq!(zones_with(yaml, "app.nodes", "5"), expected("[[app-1, app-2, A, app-5], [app-3, app-4], [B]]"));
        assert_eq!(zones_with(yaml, "database.nodes", "3"), expected("[[app-1, app-2, A, C], [app-3], [B]]"));
    }

    #[test]
    fn a_tier_outside_the_zones_stays_there() {
        let yaml = "app: 2\ndatabase: 2\nzones: [[A], [B]]";
        assert_eq!(zones_with(yaml, "app.nodes", "3"), read(yaml).unwrap().network.zones);
    }
}
