//! The words for zones and regions: their names, and the zones' numbers.

use super::machines::normalized;
use super::mistake::{MistakeKind, Noun};
use crate::scenario::{Scenario, Target, Zone};

const ZONE_WORDS: [&str; 6] = ["zone", "zones", "az", "dc", "可用区", "机房"];
const REGION_WORDS: [&str; 4] = ["region", "regions", "地域", "区域"];

/// What a word may name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    /// A zone or a region, by name. A bare number could be something else.
    Name,
    /// A zone by name or number, or else a region.
    ZoneOrRegion,
    Region,
}

impl Scope {
    /// Returns the scope that a word such as `region` gives to the names after it.
    pub(super) fn after(word: &str) -> Option<Self> {
        let word = word.to_lowercase();
        let is_in = |words: &[&str]| words.contains(&word.as_str());
        is_in(&ZONE_WORDS).then_some(Self::ZoneOrRegion).or(is_in(&REGION_WORDS).then_some(Self::Region))
    }
}

/// The zones of one scenario, each with its machines.
#[derive(Default)]
pub(super) struct ZoneNames(Vec<(Zone, Vec<Target>)>);

impl ZoneNames {
    pub(super) fn of(scenario: &Scenario) -> Self {
        let described = scenario.network.geography.iter().flat_map(|geography| geography.zones.iter().cloned());
        Self(described.chain(std::iter::repeat_with(Zone::default)).zip(scenario.network.zones.clone()).collect())
    }

    /// Returns the indexes of all zones.
    pub(super) fn all(&self) -> Vec<u8> {
        (0..=u8::MAX).take(self.0.len()).collect()
    }

    /// Returns the zone that a name stands for, or the zones of a region.
    pub(super) fn find(&self, name: &str, scope: Scope) -> Option<Vec<u8>> {
        let word = normalized(name);
        let matching = |is_match: &dyn Fn(&Zone) -> bool| {
            let zones = self.0.iter().zip(0..=u8::MAX).filter(|((zone, _), _)| is_match(zone)).map(|(_, index)| index);
            Some(zones.collect::<Vec<_>>()).filter(|zones| !zones.is_empty() && !word.is_empty())
        };
        let region =
            || matching(&|zone| zone.region == name).or_else(|| matching(&|zone| normalized(&zone.region) == word));
        if scope == Scope::Region {
            return region();
        }
        let by_number = || {
            let digits = ZONE_WORDS.iter().find_map(|prefix| word.strip_prefix(prefix));
            let index = digits.or((scope != Scope::Name).then_some(name))?.parse::<u8>().ok()?.checked_sub(1)?;
            // Without zones, validation explains that the scenario has none.
            (usize::from(index) < self.0.len() || self.0.is_empty() && scope != Scope::Name).then(|| vec![index])
        };
        let by_name = matching(&|zone| zone.name == name).or_else(|| matching(&|zone| normalized(&zone.name) == word));
        by_name.or_else(region).or_else(by_number)
    }

    /// Whether a zone or a region has exactly this name.
    pub(super) fn has(&self, name: &str) -> bool {
        self.names().contains(&name)
    }

    /// Returns the machines of a zone or region. Client groups are only near their zone, so they are left out.
    pub(super) fn machines(&self, name: &str) -> Option<Vec<Target>> {
        let zones = self.find(name, Scope::Name)?;
        let machines = zones.iter().flat_map(|zone| &self.0[usize::from(*zone)].1);
        Some(machines.copied().filter(|machine| !matches!(machine, Target::ClientGroup(_))).collect())
    }

    /// Returns a zone's name, or else its number.
    pub(super) fn name(&self, zone: u8) -> String {
        let name = self.0.get(usize::from(zone)).map(|(zone, _)| zone.name.clone());
        name.filter(|name| !name.is_empty()).unwrap_or_else(|| (u16::from(zone) + 1).to_string())
    }

    /// Returns the names of the zones and regions.
    pub(super) fn names(&self) -> Vec<&str> {
        let mut names = Vec::new();
        for name in self.0.iter().map(|(zone, _)| &zone.name).chain(self.0.iter().map(|(zone, _)| &zone.region)) {
            names.extend(Some(name.as_str()).filter(|name| !name.is_empty() && !names.contains(name)));
        }
        names
    }

    pub(super) fn example_pair(&self, separator: &str) -> String {
        [0, 1].map(|zone| self.name(zone)).join(separator)
    }

    pub(super) fn unknown(&self, found: &str) -> MistakeKind {
        if self.0.is_empty() {
            return MistakeKind::needs_zones(found);
        }
        let zones: Vec<String> = self.all().into_iter().map(|zone| self.name(zone)).collect();
        let regions = self.names().into_iter().filter(|name| !zones.iter().any(|zone| zone == name));
        let known: Vec<&str> = zones.iter().map(String::as_str).chain(regions).collect();
        let is_region = |name: &str| self.find(name, Scope::ZoneOrRegion).is_some_and(|zones| zones.len() > 1);
        MistakeKind::unknown(Noun::Zone, found, &known)
            .without_numbered_suggestion()
            .without_larger_suggestion(is_region)
    }
}
