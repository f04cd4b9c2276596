//! An independent safety checker for clusters. It reads only the trace, the logs and the registries, and runs the
//! metrics recorder as a second opinion.

use std::collections::BTreeMap;
use std::rc::Rc;

use ha_lab_engine::scenario::{Run, Scenario};
use ha_lab_sim::{Event, Fault, MachineId, SimTime, Sink};
use ha_lab_systems::ha::manager::registry::Registry;
use ha_lab_systems::ha::message::{Command, OpKind, Pos, RequestId};
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::{Config, Ha};
use ha_lab_systems::measure::{Metrics, MetricsRecorder};

use super::schedules::{MS, S};

/// How often registries are compared.
const CHECK_INTERVAL_US: u64 = 100 * MS;

/// A write whose success was reported to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Acked {
    pub id: RequestId,
    pub shard: u8,
    pub pos: Pos,
    /// When the master acknowledged it.
    pub confirmed_at: SimTime,
}

/// What the checker records about a run.
pub struct Record {
    config: Rc<Config>,
    recorder: MetricsRecorder,
    /// For each shard and token: the master, when it started, and the last position of its log at that time.
    masters: BTreeMap<(u8, u32), (MachineId, SimTime, Pos)>,
    acknowledged_at: BTreeMap<(RequestId, Pos), SimTime>,
    acked: Vec<Acked>,
    /// Successful probe writes, with client group and time.
    probes: Vec<(u8, SimTime)>,
    /// The registry at each revision. All members must agree on it.
    registries: BTreeMap<u32, Rc<Registry>>,
    /// The registry at each applied index.
    applied: BTreeMap<u32, Rc<Registry>>,
    /// When each shard was last seen with its owner as master.
    last_led_at: BTreeMap<u8, SimTime>,
    /// Safety violations.
    pub violations: Vec<String>,
}

impl Sink<Ha> for Record {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        self.recorder.event(at, order, event);
        if let Event::Fault { fault: Fault::Command(_, Command::AddNode(node)), .. } = *event {
            Rc::make_mut(&mut self.config).layout.data.push(node);
        }
        let Event::Note { machine, lane, note } = *event else { return };
        match note {
            Note::BecameMaster { epoch, base, .. } if self.config.layout.data_index(machine).is_some() => {
                if let Some(before) = self.masters.insert((lane, epoch), (machine, at, base)) {
                    self.violations
                        .push(format!("token {epoch} of shard {lane}: {before:?}, then {machine:?} at {at:?}"));
                }
            }
            Note::Acknowledged { id, pos, .. } => {
                self.acknowledged_at.entry((id, pos)).or_insert(at);
            }
            Note::Finished { id, kind, key, outcome: Outcome::Done, version } if kind != OpKind::Read => {
                let (shard, confirmed_at) =
                    (self.config.shard_of(key), self.acknowledged_at.get(&(id, version)).copied());
                // A retry can succeed for a write that an earlier owner hadn't acknowledged.
                self.acked.push(Acked { id, shard, pos: version, confirmed_at: confirmed_at.unwrap_or(at) });
                if id.is_probe {
                    self.probes.push((id.client_group, at));
                }
            }
            _ => {}
        }
    }
}

impl Record {
    fn new(config: &Rc<Config>) -> Self {
        Self {
            config: Rc::clone(config),
            recorder: MetricsRecorder::new(config),
            masters: BTreeMap::new(),
            acknowledged_at: BTreeMap::new(),
            acked: Vec::new(),
            probes: Vec::new(),
            registries: BTreeMap::new(),
            applied: BTreeMap::new(),
            last_led_at: BTreeMap::new(),
            violations: Vec::new(),
        }
    }

    pub fn metrics(&self, at: u64) -> Metrics {
        self.recorder.strict_metrics(SimTime::from_us(at))
    }

    /// Whether the log of the master with this token contains `pos`.
    fn log_contains(&self, shard: u8, mut token: u32, pos: Pos) -> bool {
        let mut upto = u32::MAX;
        while token > pos.epoch {
            let Some((_, _, base)) = self.masters.get(&(shard, token)) else { return false };
            if base.epoch >= token {
                return false; // a reused token is reported separately
            }
            (token, upto) = (base.epoch, base.index);
        }
        token == pos.epoch && pos.index <= upto
    }

    /// Returns the acknowledged writes that a later owner started without.
    pub fn missing(&self) -> Vec<Acked> {
        let misses = |ack: &&Acked| {
            let later = self.masters.range((ack.shard, ack.pos.epoch + 1)..=(ack.shard, u32::MAX));
            later.into_iter().any(|((shard, token), _)| !self.log_contains(*shard, *token, ack.pos))
        };
        self.acked.iter().filter(misses).copied().collect()
    }

    /// Returns the writes that a superseded owner acknowledged after its successor had started, and that the successor
    /// lacks.
    pub fn conflicts(&self) -> Vec<Acked> {
        let conflict = |ack: &&Acked| {
            let later = self.masters.range((ack.shard, ack.pos.epoch + 1)..=(ack.shard, u32::MAX));
            later.into_iter().any(|((shard, token), (_, opened, _))| {
                *opened < ack.confirmed_at && !self.log_contains(*shard, *token, ack.pos)
            })
        };
        self.acked.iter().filter(conflict).copied().collect()
    }

    /// Checks that all processes agree on the registry at each index and at each revision.
    fn check_registries(&mut self, run: &Run) {
        let newest = self.registries.values().next_back().map(Rc::clone);
        for (number, shard) in (0..).zip(newest.iter().flat_map(|newest| newest.shards())) {
            let master = shard.owner.and_then(|owner| {
                let machine = self.config.layout.data[usize::from(owner)];
                run.world().machine(machine).process()?.holder()?.node(number)?.as_master()
            });
            if master.is_some_and(|master| master.epoch == shard.token) {
                self.last_led_at.insert(number, run.now());
            }
        }
        let mut found = Vec::new();
        for (id, machine) in run.world().machines() {
            let Some(node) = machine.process() else { continue };
            if let Some(member) = node.member().filter(|member| !member.is_outside()) {
                found.push((id, Some(member.applied().applied), Rc::clone(member.registry())));
            }
            if let Some(worker) = node.holder() {
                found.push((id, None, Rc::clone(worker.registrar().map())));
            }
            if let Some(gateway) = node.gateway() {
                found.push((id, None, Rc::clone(gateway.registrar().map())));
            }
        }
        for (id, applied, registry) in found {
            let known = self.registries.entry(registry.revision()).or_insert_with(|| Rc::clone(&registry));
            let same = |known: &Registry| known.shards() == registry.shards() && known.workers().eq(registry.workers());
            // A client that hasn't received a revision has an empty registry.
            if !same(known) && registry.revision() > 0 {
                self.violations.push(format!("{id:?} has another revision: {registry:?}\nthan {known:?}"));
            }
            if let Some(index) = applied {
                let known = self.applied.entry(index).or_insert_with(|| Rc::clone(&registry));
                if *known != registry {
                    self.violations.push(format!("{id:?} has applied {index} to {registry:?}\nnot {known:?}"));
                }
            }
        }
    }

    /// Checks that tokens never decrease, and that another owner gets a new token. A Patroni primary that has never stepped
    /// down takes the free lock again under its old one.
    fn check_tokens(&mut self) {
        let mut violations = Vec::new();
        let known: Vec<_> = self.registries.values().filter(|known| known.revision() > 0).collect();
        let mut last_owners = BTreeMap::new();
        for pair in known.windows(2) {
            for (shard, (previous, current)) in pair[0].shards().iter().zip(pair[1].shards()).enumerate() {
                last_owners.extend(previous.owner.map(|owner| (shard, owner)));
                let resumes = self.config.agent().is_some() && current.owner == last_owners.get(&shard).copied();
                let is_reassigned = current.owner.is_some() && current.owner != previous.owner && !resumes;
                if current.token < previous.token || is_reassigned && current.token == previous.token {
                    violations.push(format!("shard {shard}: {previous:?}, then {current:?}"));
                }
            }
        }
        for ((shard, token), (machine, ..)) in &self.masters {
            let owner = |known: &&Rc<Registry>| {
                let shard = known.shard(*shard)?;
                (shard.token == *token).then_some(shard.owner)?
            };
            let owners: Vec<u8> = known.iter().filter_map(owner).collect();
            let index = self.config.layout.data_index(*machine);
            if owners.iter().any(|owner| Some(usize::from(*owner)) != index) {
                violations.push(format!("{machine:?} is master of shard {shard} with token {token} of {owners:?}"));
            }
        }
        self.violations.extend(violations);
    }

    /// Whether the last complete copy of a shard was ever wiped.
    pub fn has_lost_a_shard(&self) -> bool {
        let lost = ha_lab_systems::ha::manager::registry::Shard::is_lost;
        self.registries.values().any(|registry| registry.shards().iter().any(lost))
    }

    fn check_phases(&mut self, now: SimTime) {
        let ended = self.recorder.outages().iter().filter(|outage| !outage.open());
        let inconsistent = ended.filter(|outage| outage.phases.sum_us() != outage.outage_us(now));
        self.violations.extend(inconsistent.map(|outage| format!("the phases do not add up: {outage:?}")));
    }

    /// Checks that, long after the repair, every shard has an owner and all clients are served. Shards without a
    /// complete copy are exempt.
    fn check_liveness(&mut self, scenario: &Scenario) {
        let end = SimTime::from_us(scenario.until_us);
        let Some(newest) = self.registries.values().next_back().cloned() else { return };
        let lost = newest.shards().iter().any(ha_lab_systems::ha::manager::registry::Shard::is_lost);
        for (number, shard) in (0_u8..).zip(newest.shards()) {
            if shard.is_lost() {
                continue;
            }
            // On a lossy network a lease can expire at any time, but only briefly.
            if self.last_led_at.get(&number).is_none_or(|at| end.since(*at) > 2 * S) {
                self.violations.push(format!("shard {number} is without master: {newest:?}"));
            }
        }
        let workers = newest.workers().count();
        if workers != self.config.layout.data.len() {
            self.violations.push(format!("only {workers} workers are registered: {newest:?}"));
        }
        let owned: Vec<usize> = (0..workers as u8).map(|worker| newest.owned_by(worker)).collect();
        let uneven = owned.iter().max() > owned.iter().min().map(|least| least + 1).as_ref();
        if uneven && !lost && self.config.nodes.replication.mode == ha_lab_systems::ha::config::ReplicationMode::Sync {
            self.violations.push(format!("owners are uneven: {owned:?} {newest:?}"));
        }
        for client_group in 0..scenario.clients.client_groups {
            let successes =
                self.probes.iter().filter(|(group, at)| *group == client_group && end.since(*at) < 3 * S).count();
            if successes < 5 && !lost {
                self.violations.push(format!(
                    "site {client_group} has {successes} of 20 successful probes in the last three seconds"
                ));
            }
        }
    }
}

/// Runs a scenario and checks its safety.
pub fn observe(scenario: &Scenario) -> Record {
    let (mut record, run) = run_and_record(scenario);
    record.check_tokens();
    record.check_phases(run.now());
    record
}

/// Runs a scenario and checks its safety and liveness.
pub fn observe_healing(scenario: &Scenario) -> Record {
    let (mut record, run) = run_and_record(scenario);
    record.check_tokens();
    record.check_phases(run.now());
    record.check_liveness(scenario);
    record
}

fn run_and_record(scenario: &Scenario) -> (Record, Run) {
    let mut run = Run::new(scenario, scenario.seed);
    let mut record = Record::new(run.world().config());
    run.start(&mut record);
    let mut at = 0;
    while at < scenario.until_us {
        at = (at + CHECK_INTERVAL_US).min(scenario.until_us);
        run.run_until(SimTime::from_us(at), &mut record);
        record.check_registries(&run);
        if !record.violations.is_empty() {
            break;
        }
    }
    (record, run)
}
