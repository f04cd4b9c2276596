//! The keys `zones` and `latency`: where the machines are, and how far apart.

use std::mem::discriminant;

use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::action::ZONES;
use ha_lab_typed::Path;
use ha_lab_typed::json::{self, shorten};
use ha_lab_typed::yaml::{Content, Entry, Node};
use serde_json::json;

use super::compile::Compiler;
use super::machines::Directory;
use super::mistake::{MistakeKind, Noun, Wanted, summary};
use super::tier::split_names;
use super::units::Unit;
use super::values::{field_named, is_off};
use super::warning::WarningKind;
use super::zone_names::Scope;
use crate::scenario::{Target, Zone, ZoneLink, to_value};

const ZONE_KEYS: [&str; 4] = ["name", "region", "machines", "nodes"];
const LATENCY_KEYS: [&str; 2] = ["between_zones_us", "between_regions_us"];
/// What may stand between the two zones of a link. A hyphen can also be part of a name, so every position is tried.
const SEPARATORS: [&str; 9] = ["<->", "↔", " to ", " and ", ",", "，", "、", " ", "-"];

/// A zone as it is written.
#[derive(Default)]
struct Written<'a> {
    line: usize,
    /// Its name and region. `None` if it is only a list of machines.
    zone: Option<Zone>,
    machines: Option<&'a Node>,
}

impl Compiler {
    /// Compiles the zones. If none lists machines, each tier is spread over all of them.
    pub(super) fn zones(&mut self, Entry { line, key, value, .. }: &Entry) -> Option<()> {
        if is_off(value) {
            self.set(&Path::of("network"), json!({ "zones": [], "geography": null }));
            return Some(());
        }
        let written = self.written_zones(key, value)?;
        if !(1..=ZONES).contains(&written.len()) {
            return self.check(*line, Err(wrong_count(key, &written.len().to_string())));
        }
        self.record(&Path::of("network.zones"), *line, key, "{…}");
        for (index, Written { line, zone, .. }) in written.iter().enumerate() {
            for (field, text) in zone.iter().flat_map(|zone| [("name", &zone.name), ("region", &zone.region)]) {
                self.record(&Path::of("network.geography.zones").index(index).key(field), *line, field, text);
            }
        }
        let described = written.iter().rposition(|zone| zone.zone.is_some()).map_or(0, |last| last + 1);
        let zones: Vec<Zone> = written[..described].iter().map(|zone| zone.zone.clone().unwrap_or_default()).collect();
        let has_lists = written.iter().any(|zone| zone.machines.is_some());
        let machines = if has_lists { self.place(&written) } else { self.spread(written.len(), *line) };
        self.set(&Path::of("network.zones"), to_value(&machines));
        self.set(&Path::of("network.geography"), json!({ "zones": to_value(&zones), "links": [] }));
        Some(())
    }

    fn written_zones<'a>(&mut self, key: &str, value: &'a Node) -> Option<Vec<Written<'a>>> {
        let named = |name: &str, line| Written { line, zone: Some(zone_named(name)), machines: None };
        Some(match &value.content {
            Content::Map(entries) => {
                entries.iter().map(|entry| self.zone(&entry.key, entry.line, &entry.value)).collect()
            }
            Content::List(items) => {
                let zones = items.iter().flat_map(|item| match (&item.content, item.entries()) {
                    (Content::Plain(names), _) => split_names(names).map(|name| named(name, item.line)).collect(),
                    (Content::Quoted(name), _) => vec![named(name, item.line)],
                    (_, Some([entry])) if field_named(&entry.key, &ZONE_KEYS).is_none() => {
                        vec![self.zone(&entry.key, entry.line, &entry.value)]
                    }
                    (_, Some(_)) => vec![self.zone("", item.line, item)],
                    _ => vec![Written { line: item.line, zone: None, machines: Some(item) }],
                });
                zones.collect()
            }
            _ => match (Unit::Count.read(key, summary(value)), split_names(summary(value)).count()) {
                (Ok(count), _) if usize::try_from(count).is_ok_and(|count| (1..=ZONES).contains(&count)) => {
                    (0..count).map(|_| Written::default()).collect()
                }
                (Err(_), 2..) => split_names(summary(value)).map(|name| named(name, value.line)).collect(),
                (Ok(_), _) => return self.check(value.line, Err(wrong_count(key, summary(value)))),
                _ => return self.check(value.line, Err(MistakeKind::node(key, value, Wanted::Zones))),
            },
        })
    }

    /// Reads what follows a zone's name: its machines, or a mapping.
    fn zone<'a>(&mut self, name: &str, line: usize, value: &'a Node) -> Written<'a> {
        let mut zone = zone_named(name);
        let mut machines = Some(value).filter(|value| !matches!(value.content, Content::Map(_) | Content::Empty));
        for Entry { line, key, value, .. } in value.entries().unwrap_or_default() {
            match (field_named(key, &ZONE_KEYS), value.text()) {
                (Some("name"), Some(text)) => text.clone_into(&mut zone.name),
                (Some("region"), Some(text)) => text.clone_into(&mut zone.region),
                (Some("name" | "region"), None) => self.report(*line, || MistakeKind::node(key, value, Wanted::Text)),
                (Some(_), _) => machines = Some(value),
                (None, _) => self.report(*line, || MistakeKind::unknown(Noun::Key, key, &ZONE_KEYS[..3])),
            }
        }
        Written { line, zone: Some(zone), machines }
    }

    /// Returns the machines that each zone lists.
    fn place(&mut self, written: &[Written]) -> Vec<Vec<Target>> {
        self.directory = Directory::of(&self.scenario()).without_zones();
        let mut zones: Vec<Vec<Target>> = vec![Vec::new(); written.len()];
        for (index, zone) in written.iter().enumerate() {
            let path = Path::of("network.zones").index(index);
            let items = match zone.machines {
                Some(Node { content: Content::List(items), .. }) => &items[..],
                Some(Node { content: Content::Empty, .. }) | None => &[],
                Some(item) => std::slice::from_ref(item),
            };
            for item in items {
                for machine in self.machines(item, &path.index(zones[index].len())) {
                    if let Some(first) = zones.iter().position(|zone| zone.contains(&machine)) {
                        let name = written[first].zone.as_ref().map(|zone| shorten(&zone.name));
                        let zone = name.filter(|name| !name.is_empty()).unwrap_or_else(|| (first + 1).to_string());
                        let machine = self.directory.name(machine);
                        self.report(item.line, || MistakeKind::AlreadyInZone { machine, zone });
                    } else {
                        self.record(&path.index(zones[index].len()), item.line, "zones", summary(item));
                        zones[index].push(machine);
                    }
                }
            }
        }
        zones
    }

    /// Returns the machines that an item of a zone's list stands for.
    fn machines(&mut self, item: &Node, path: &Path) -> Vec<Target> {
        let Some(text) = item.text() else {
            return self
                .value("zones", item, path)
                .and_then(|value| json::deserialize(&value).ok())
                .into_iter()
                .collect();
        };
        if self.is_full() {
            return Vec::new();
        }
        // Without brackets, the whole list is one text, and may have only spaces between its names.
        let find_all =
            |text: &str| text.split_whitespace().map(|name| self.directory.find(name)).collect::<Option<Vec<_>>>();
        let find = |name: &str| self.directory.find(name).or_else(|| Some(find_all(name)?.concat()));
        let found: Result<Vec<_>, _> = match self.directory.find(text) {
            Some(machines) => Ok(vec![machines]),
            None => split_names(text).map(|name| find(name).ok_or_else(|| self.directory.unknown(name))).collect(),
        };
        self.warn_of_names(item.line);
        self.check(item.line, found).unwrap_or_default().concat()
    }

    /// Returns zones in which the machines of each kind take turns. The witness counts as the next data node.
    fn spread(&mut self, count: usize, line: usize) -> Vec<Vec<Target>> {
        let layout = self.scenario().layout();
        // Clients prefer their own zone, so an uneven spread would send the zones unequal loads.
        let has_clients = layout.clients.len().is_multiple_of(count);
        if !has_clients {
            self.warn(line, WarningKind::ClientsOutsideZones);
        }
        let mut zones = vec![Vec::new(); count];
        let mut placed = Vec::new();
        for (machine, part) in layout.parts() {
            let position = match part {
                Part::Ingress | Part::Operator | Part::ControlPlane => continue,
                _ if !layout.is_physical(machine) => continue,
                Part::Client(_) if !has_clients => continue,
                Part::Witness => layout.data.len(),
                _ => placed.iter().filter(|kind| **kind == discriminant(&part)).count(),
            };
            placed.push(discriminant(&part));
            zones[position % count].push(Target::of(&layout, machine));
        }
        zones
    }

    /// Compiles the latencies between zones, between regions, and between given pairs of them.
    pub(super) fn latency(&mut self, Entry { line, key, value, .. }: &Entry) -> Option<()> {
        let Some(geography) = self.scenario().network.geography else {
            return self.check(*line, Err(MistakeKind::needs_zones(key)));
        };
        let path = Path::of("network.geography");
        let Some(entries) = value.entries() else {
            return self.field_at(&path.key(LATENCY_KEYS[0]), key, value);
        };
        let mut links = geography.links;
        for Entry { line, key, value, .. } in entries {
            if self.is_full() {
                break;
            }
            if let Some(field) =
                field_named(key, &LATENCY_KEYS).or(field_named(&format!("between_{key}"), &LATENCY_KEYS))
            {
                self.field_at(&path.key(field), key, value);
                continue;
            }
            let latency = Unit::Microseconds.read("latency", summary(value)).map(i64::cast_unsigned);
            let Some((pairs, latency_us)) = self.check(*line, self.pairs(key).and_then(|pairs| Ok((pairs, latency?))))
            else {
                continue;
            };
            for between in pairs {
                let index = links.iter().position(|link| [between, (between.1, between.0)].contains(&link.between));
                let index = index.unwrap_or(links.len());
                links.splice(index..links.len().min(index + 1), [ZoneLink { between, latency_us }]);
                self.record(&path.key("links").index(index), *line, key, summary(value));
            }
        }
        self.set(&path.key("links"), to_value(&links));
        Some(())
    }

    /// Returns the pairs of zones that a key such as `east <-> west` names.
    fn pairs(&self, key: &str) -> Result<Vec<(u8, u8)>, MistakeKind> {
        let zones = &self.directory.zones;
        let splits = SEPARATORS.iter().flat_map(|separator| key.match_indices(separator));
        let halves: Vec<[&str; 2]> =
            splits.map(|(at, separator)| [key[..at].trim(), key[at + separator.len()..].trim()]).collect();
        let find = |name| zones.find(name, Scope::ZoneOrRegion);
        if let Some((first, second)) = halves.iter().find_map(|[first, second]| find(first).zip(find(second))) {
            let pairs = first.iter().flat_map(|first| second.iter().map(move |second| (*first, *second)));
            let pairs: Vec<_> = pairs.filter(|(first, second)| first != second).collect();
            return if pairs.is_empty() {
                Err(MistakeKind::value("latency", key, Wanted::TwoZones))
            } else {
                Ok(pairs)
            };
        }
        let unknown =
            halves.iter().find_map(|[first, second]| find(first).map(|_| second).or(find(second).map(|_| first)));
        Err(unknown.map_or_else(
            || {
                MistakeKind::unknown(
                    Noun::Key,
                    key,
                    &["between_zones", "between_regions", &zones.example_pair(" <-> ")],
                )
            },
            |name| zones.unknown(name),
        ))
    }
}

fn zone_named(name: &str) -> Zone {
    Zone { name: name.to_owned(), region: String::new() }
}

fn wrong_count(key: &str, found: &str) -> MistakeKind {
    MistakeKind::value(key, found, Wanted::Range("1".into(), ZONES.to_string()))
}
