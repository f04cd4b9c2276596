//! Where machines are: their zones, the zones' regions and latencies, and which shards are at home near which clients.

use ha_lab_sim::{MachineId, Micros};

use crate::ha::config::Config;

/// The zone of each machine, the region of each zone, and the latencies between zones.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Placement {
    zones: Vec<Option<u8>>,
    regions: Vec<u8>,
    /// The latency from each zone to each zone, row by row.
    latencies_us: Vec<Micros>,
}

impl Placement {
    /// Creates a placement from the zone of each machine, by ID, the region of each zone, and the latency between two zones.
    pub fn new(zones: Vec<Option<u8>>, regions: Vec<u8>, latency_us: impl Fn(u8, u8) -> Micros) -> Self {
        let count = regions.len() as u8;
        let latencies_us = (0..count * count).map(|cell| latency_us(cell / count, cell % count)).collect();
        Self { zones, regions, latencies_us }
    }

    /// Returns a machine's zone, if it is in one.
    pub fn zone(&self, machine: MachineId) -> Option<u8> {
        self.zones.get(machine.index()).copied().flatten()
    }

    /// Returns a zone's region. Regions are numbered by their first zones.
    pub fn region(&self, zone: u8) -> u8 {
        self.regions[usize::from(zone)]
    }

    /// Returns the one-way latency that is added between two machines, or `None` unless they are in different zones.
    pub fn latency_us(&self, from: MachineId, to: MachineId) -> Option<Micros> {
        let (from, to) = (usize::from(self.zone(from)?), usize::from(self.zone(to)?));
        (from != to).then(|| self.latencies_us[from * self.regions.len() + to])
    }

    /// Puts a machine that is added to the running system into the zone of another.
    pub fn add_beside(&mut self, other: MachineId) {
        self.zones.push(self.zone(other));
    }
}

impl Config {
    /// Returns a sort key for how far apart two machines are. It is 0 within a zone, and for a machine in no zone.
    pub(in crate::ha) fn distance(&self, from: MachineId, to: MachineId) -> u64 {
        self.placement.as_ref().and_then(|placement| placement.latency_us(from, to)).map_or(0, |us| us + 1)
    }

    /// Returns the first position, counting cyclically from `start`, of one of the `machines` that is nearest to `from`.
    pub(in crate::ha) fn nearest(&self, from: MachineId, machines: &[MachineId], start: usize) -> usize {
        let distance = |position: &usize| self.distance(from, machines[position % machines.len()]);
        (start..start + machines.len()).min_by_key(distance).unwrap_or(start)
    }

    /// Keeps those of the data nodes, by index, that are nearest to `from`.
    pub(in crate::ha) fn keep_nearest(&self, from: MachineId, nodes: &mut Vec<u8>) {
        let distance = |node: &u8| self.distance(from, self.layout.data[usize::from(*node)]);
        let least = nodes.iter().map(distance).min();
        nodes.retain(|node| Some(distance(node)) == least);
    }

    /// Whether a client group uses a shard. With `home_shards`, it uses those whose first owner is nearest to it, and those to which
    /// no other group is nearer. So every group has a shard, and every shard has a group.
    pub fn uses_shard(&self, client_group: u8, shard: u8) -> bool {
        let (true, Some(cluster)) = (self.clients.home_shards, self.cluster()) else { return true };
        let first_owner = |shard: u8| self.layout.data[usize::from(shard % cluster.workers.count)];
        let distance = |client: &MachineId, shard| self.distance(*client, first_owner(shard));
        let client = &self.layout.clients[usize::from(client_group)];
        let own = distance(client, shard);
        (0..self.shards()).all(|other| own <= distance(client, other))
            || self.layout.clients.iter().all(|other| own <= distance(other, shard))
    }

    /// Returns the first of `count` items, counting cyclically from `drawn`, that is in a shard that a client group uses.
    pub(crate) fn item_of_group(&self, client_group: u8, drawn: u16, count: u16) -> u16 {
        let is_used = |item: &u16| self.uses_shard(client_group, self.shard_of(self.key_of_item(*item)));
        (drawn..count).chain(0..drawn).find(is_used).unwrap_or(drawn)
    }
}
