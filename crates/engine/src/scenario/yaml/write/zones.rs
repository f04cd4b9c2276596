//! Writes the keys `zones` and `latency`.

use ha_lab_typed::Path;

use super::super::compile::Compiler;
use super::super::units::Unit;
use super::text::Item;
use super::{Entries, Writer};
use crate::scenario::{Geography, Scenario, Zone, to_value};

/// Returns the entries for a scenario's zones, and changes `compiled` as reading them would.
pub(super) fn write(scenario: &Scenario, writer: &Writer, compiled: &mut Compiler) -> Entries {
    let network = &scenario.network;
    let Some(geography) = network.geography.as_ref().filter(|_| !network.zones.is_empty()) else { return Vec::new() };
    let machines = network.zones.iter().enumerate();
    let machines = machines.map(|(index, zone)| writer.value(&to_value(zone), &Path::of("network.zones").index(index)));
    let has_keys =
        geography.zones.len() == network.zones.len() && geography.zones.iter().all(|zone| is_key(&zone.name));
    let zones = if has_keys {
        let zone = |(zone, machines): (&Zone, Item)| {
            let item = if zone.region.is_empty() { machines } else { mapping([("region", &zone.region)], machines) };
            (zone.name.clone(), item)
        };
        Item::Block(geography.zones.iter().zip(machines).map(zone).collect())
    } else {
        let zone = |(index, machines): (usize, Item)| match geography.zones.get(index) {
            Some(Zone { name, region }) => mapping([("name", name), ("region", region)], machines),
            None => machines,
        };
        Item::Lines(machines.enumerate().map(zone).collect())
    };

    let time = |us: u64| Item::Word(Unit::Microseconds.write(us.cast_signed()));
    let default = Geography::default();
    let mut latency = Entries::new();
    for (key, us, default_us) in [
        ("between_zones", geography.between_zones_us, default.between_zones_us),
        ("between_regions", geography.between_regions_us, default.between_regions_us),
    ] {
        latency.extend((us != default_us).then(|| (key.to_owned(), time(us))));
    }
    let mut written = geography.clone();
    // A key can't be repeated, or have just any name in it.
    let pairs: Vec<_> = written.links.iter().map(|link| link.between).map(|(a, b)| (a.min(b), a.max(b))).collect();
    if (1..pairs.len()).any(|index| pairs[..index].contains(&pairs[index])) || !has_keys && !geography.zones.is_empty()
    {
        written.links.clear();
    }
    for link in &written.links {
        let names = [link.between.0, link.between.1].map(|zone| writer.directory.zones.name(zone));
        latency.push((names.join(" ↔ "), time(link.latency_us)));
    }

    compiled.use_lan();
    compiled.set(&Path::of("network.zones"), to_value(&network.zones));
    compiled.set(&Path::of("network.geography"), to_value(&written));
    let latency = (!latency.is_empty()).then(|| ("latency".to_owned(), Item::Block(latency)));
    [("zones".to_owned(), zones)].into_iter().chain(latency).collect()
}

fn mapping<const N: usize>(texts: [(&str, &String); N], machines: Item) -> Item {
    let texts = texts.into_iter().filter(|(_, text)| !text.is_empty());
    let texts = texts.map(|(key, text)| (key.to_owned(), Item::Text(text.clone())));
    Item::Block(texts.chain([("machines".to_owned(), machines)]).collect())
}

/// Whether a name needs no quotes as a key.
fn is_key(name: &str) -> bool {
    name.starts_with(char::is_alphanumeric) && name.chars().all(|ch| ch.is_alphanumeric() || "-_. ".contains(ch))
}
