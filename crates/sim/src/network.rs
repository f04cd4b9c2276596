//! The network between machines: latency, jitter, loss, cut links and partitions.

use super::rng::{Domain, KeyPrefix, Rng};
use super::time::Micros;
use super::world::MachineId;

/// A link as the scenario describes it, one way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct LinkSpec {
    /// Shortest one-way latency.
    pub latency_lo_us: Micros,
    /// Longest one-way latency; uniform in between.
    pub latency_hi_us: Micros,
    /// Datagrams lost in a million.
    pub loss_ppm: u32,
}

/// A one-way link and the faults injected into it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Link {
    /// The link's configuration without faults.
    pub spec: LinkSpec,
    /// Whether the link drops everything.
    pub cut: bool,
    /// Injected latency.
    pub extra_us: Micros,
    /// Injected jitter: uniform from 0 to this value.
    pub jitter_us: Micros,
    /// Injected loss, in parts per million.
    pub extra_loss_ppm: u32,
    sent: u64,
    rng: KeyPrefix,
}

/// All links, and the partition if there is one.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Network {
    machines: usize,
    links: Vec<Link>,
    groups: u64,
    /// For each machine, the one whose links it uses: its host, or itself.
    hosts: [MachineId; crate::limits::MACHINES],
}

/// Whether a datagram arrives, and with what latency.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Delivery {
    Arrives(Micros),
    Lost,
}

impl Network {
    pub(super) fn new(seed: u64, machines: usize, spec: impl Fn(MachineId, MachineId) -> LinkSpec) -> Self {
        let link = |index: usize| {
            let (from, to) = (MachineId::from_index(index / machines), MachineId::from_index(index % machines));
            Link {
                spec: spec(from, to),
                cut: false,
                extra_us: 0,
                jitter_us: 0,
                extra_loss_ppm: 0,
                sent: 0,
                rng: KeyPrefix::new(seed, Domain::Message, u64::from(from.number()) << 8 | u64::from(to.number())),
            }
        };
        let links = (0..machines * machines).map(link).collect();
        Self { machines, links, groups: 0, hosts: std::array::from_fn(MachineId::from_index) }
    }

    /// Adds a machine whose links have the same configuration as those of `like`.
    pub(super) fn add_machine(&mut self, seed: u64, like: MachineId) {
        let known = |id: MachineId| if id.index() < self.machines { id } else { like };
        let mut grown = Self::new(seed, self.machines + 1, |from, to| self.link(known(from), known(to)).spec);
        for (new, old) in grown.links.chunks_mut(self.machines + 1).zip(self.links.chunks(self.machines)) {
            new[..old.len()].copy_from_slice(old);
        }
        *self = Self { groups: self.groups, hosts: self.hosts, ..grown };
    }

    fn index(&self, from: MachineId, to: MachineId) -> usize {
        self.hosts[from.index()].index() * self.machines + self.hosts[to.index()].index()
    }

    /// Returns the machine on which a guest runs, or last ran.
    pub fn host(&self, guest: MachineId) -> Option<MachineId> {
        Some(self.hosts[guest.index()]).filter(|host| *host != guest)
    }

    pub(super) fn set_host(&mut self, guest: MachineId, host: MachineId) {
        self.hosts[guest.index()] = host;
    }

    /// The link from one machine to another.
    pub fn link(&self, from: MachineId, to: MachineId) -> &Link {
        &self.links[self.index(from, to)]
    }

    pub(super) fn link_mut(&mut self, from: MachineId, to: MachineId) -> &mut Link {
        let index = self.index(from, to);
        &mut self.links[index]
    }

    /// The partition group (0 to 3) of a machine.
    pub fn group(&self, machine: MachineId) -> u8 {
        (self.groups >> (2 * self.hosts[machine.index()].index()) & 3) as u8
    }

    /// Whether anything passes from one machine to the other now.
    #[inline]
    pub fn passes(&self, from: MachineId, to: MachineId) -> bool {
        !self.link(from, to).cut && (self.groups == 0 || self.group(from) == self.group(to))
    }

    pub(super) fn is_partitioned_into(&self, groups: u64) -> bool {
        self.groups == groups
    }

    /// Whether the network has no cut link and no partition.
    pub(super) fn is_fully_connected(&self) -> bool {
        self.groups == 0 && !self.has_cut_link()
    }

    /// Whether any link is cut. A partition doesn't count.
    pub fn has_cut_link(&self) -> bool {
        self.links.iter().any(|link| link.cut)
    }

    pub(super) fn partition(&mut self, groups: u64) {
        self.groups = groups;
    }

    pub(super) fn heal(&mut self) {
        self.groups = 0;
        for link in &mut self.links {
            link.cut = false;
        }
    }

    /// Draws loss and latency for the next message, as a function of (link, ordinal) alone.
    #[inline]
    pub(super) fn draw(&mut self, from: MachineId, to: MachineId) -> Delivery {
        self.link_mut(from, to).draw()
    }

    /// Returns the latency of the next message, if it arrives. Unlike `draw`, draws nothing when the link is blocked.
    #[inline]
    pub(super) fn transmit(&mut self, from: MachineId, to: MachineId) -> Option<Micros> {
        let partitioned = self.groups != 0 && self.group(from) != self.group(to);
        let link = self.link_mut(from, to);
        if partitioned || link.cut {
            return None;
        }
        match link.draw() {
            Delivery::Arrives(duration_us) => Some(duration_us),
            Delivery::Lost => None,
        }
    }
}

impl Link {
    #[inline]
    fn draw(&mut self) -> Delivery {
        let mut rng = self.rng.rng(self.sent);
        self.sent += 1;
        if rng.chance_ppm(self.spec.loss_ppm.saturating_add(self.extra_loss_ppm)) {
            return Delivery::Lost;
        }
        Delivery::Arrives(self.latency(&mut rng))
    }

    #[inline]
    fn latency(&self, rng: &mut Rng) -> Micros {
        let spec = self.spec;
        let jitter = if self.jitter_us == 0 { 0 } else { rng.between(0, self.jitter_us) };
        rng.between(spec.latency_lo_us, spec.latency_hi_us) + self.extra_us + jitter
    }

    /// Whether the link has an injected fault.
    pub fn is_impaired(&self) -> bool {
        self.cut || self.extra_us > 0 || self.jitter_us > 0 || self.extra_loss_ppm > 0
    }
}
