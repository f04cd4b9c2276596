//! The fencing device and the on-call operator.
//!
//! Two partitioned nodes can fence each other at the same time: the *fence race*. A delay on one of them prevents it.
//! It doesn't prevent the *fence loop*, in which a rebooted node still hears nobody and fences its peer. For that, the
//! loser must stay off, or wait until it has heard from all others (`crates/engine/tests/protocols/master_standby/stonith.rs`).

use std::rc::Rc;

use ha_lab_sim::{Domain, Input, LocalTime, MachineId, Micros, Outbox, Rng};

use crate::ha::config::{Config, Decision};
use crate::ha::decision::{self, Explain as _, Reason, Role};
use crate::ha::inspect;
use crate::ha::message::{InSync, Message, Pos, Timer};
use crate::ha::note::Note;
use crate::ha::parts::durable::{Durable, Write};
use crate::ha::parts::voter::{AfterSync, PendingWrites};
use crate::ha::products::hooks;
use crate::ha::program::Program;
use crate::ha::system::Ha;
use crate::ha::wait::{Goal, Query, Timeout, Wait};

/// A device that can cut a node's power (STONITH).
///
/// A request that has arrived is carried out even if its sender dies, which is why two nodes can fence each other.
/// Under Pacemaker, it usually dies with its sender.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Fencer {
    config: Rc<Config>,
    me: MachineId,
    /// Pending requests for each data node: the requester, its epoch, and the request number.
    orders: Vec<Vec<(MachineId, u32, u32)>>,
    /// When the power of each data node is cut, if a request is pending.
    due_at: Vec<LocalTime>,
    /// The number of fencing attempts so far, which keys the random number generator.
    attempts: u32,
}

impl Fencer {
    pub(in crate::ha) fn new(config: Rc<Config>, me: MachineId) -> Self {
        let orders = vec![Vec::new(); config.layout.data.len()];
        Self { due_at: vec![LocalTime::default(); orders.len()], config, me, orders, attempts: 0 }
    }

    /// Whether the power of data node `index` is about to be cut.
    pub fn is_at_work(&self, index: usize) -> bool {
        !self.orders[index].is_empty()
    }

    /// Drops the requests that end with the node that has made them.
    fn cancel_requests_of(&mut self, node: MachineId, now: LocalTime, out: &mut Outbox<Ha>) {
        for (index, orders) in self.orders.iter_mut().enumerate() {
            if hooks::dies_with_requester(&self.config, self.due_at[index].since(now)) {
                orders.retain(|(from, ..)| *from != node);
                if orders.is_empty() {
                    out.cancel_timer(Timer::FenceDone(index as u8));
                }
            }
        }
    }
}

impl Program for Fencer {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, _: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        let Some(stonith) = self.config.nodes.fencing.stonith else { return };
        match input {
            Input::Message { from, body: Message::Fence { target, epoch, order }, .. } => {
                let Some(index) = self.config.layout.data_index(target) else { return };
                self.orders[index].push((from, epoch, order));
                out.decides(|| (decision::Decision::AcceptsFencing { target }, vec![Reason::Input]));
                if self.orders[index].len() == 1 {
                    self.due_at[index] = now.after(stonith.delay_us);
                    out.set_timer(Timer::FenceDone(index as u8), stonith.delay_us, stonith.delay_us);
                }
            }
            Input::Timer(Timer::FenceDone(index)) => {
                let target = self.config.layout.data[usize::from(index)];
                let mut rng =
                    Rng::keyed(self.config.seed, Domain::Fence, self.me.number().into(), self.attempts.into());
                self.attempts += 1;
                let confirmed = rng.chance_ppm(stonith.success_ppm);
                if confirmed {
                    out.power_off(target);
                    self.cancel_requests_of(target, now, out);
                    if stonith.reboot {
                        out.power_on(target);
                    }
                }
                for (from, epoch, order) in self.orders[usize::from(index)].drain(..) {
                    if from != target {
                        out.datagram(from, Message::FenceReply { target, epoch, order, confirmed });
                    }
                }
            }
            _ => {}
        }
    }

    fn reconfigure(&mut self, config: Rc<Config>, _: LocalTime) {
        self.orders.resize(config.layout.data.len(), Vec::new());
        self.due_at.resize(config.layout.data.len(), LocalTime::default());
        self.config = config;
    }

    fn role(&self) -> inspect::Role {
        inspect::Role::Fencer
    }
}

/// The on-call operator. Once paged, the operator takes some time to react and checks which nodes are still paging.
/// Then they promote the most up-to-date standby, or power off a node that the fencing device could not.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operator {
    config: Rc<Config>,
    /// The newest in-sync set recorded.
    in_sync: InSync,
    /// Masters of this epoch and older are considered lost, and their in-sync sets are no longer recorded.
    lost_epoch: u32,
    /// The value of `lost_epoch` before the last promotion order, restored if that order is declined.
    previous_lost_epoch: u32,
    /// The last node chosen, and the earliest epoch that it will start. The next choice starts a newer epoch; otherwise
    /// a successor could have an older epoch than the master it replaces.
    chosen: Option<(MachineId, u32)>,
    /// The number of promotion orders given.
    orders: u32,
    activity: Activity,
    /// Pages not yet handled.
    calls: Vec<Call>,
    pending: PendingWrites,
}

/// What the operator is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Activity {
    /// Idle.
    Idle,
    /// Responding to a page.
    Responding,
    /// Checking which nodes are still paging, since a master that was only briefly silent needs no replacement.
    Investigating,
}

/// A page sent to the operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    /// The node that sent the page.
    pub node: MachineId,
    /// Epoch in which the master was lost.
    pub epoch: u32,
    /// The newest epoch that the caller has heard of.
    pub newest: u32,
    /// The end of the caller's log.
    pub last: Pos,
    /// Bit *i*: data node *i* must be powered off. If no bit is set, a new master must be chosen.
    pub targets: u8,
}

impl Operator {
    pub(in crate::ha) fn new(config: Rc<Config>, durable: &Durable) -> Self {
        let (in_sync, lost_epoch) = (durable.in_sync, durable.epoch);
        let lost_epoch = if durable.voted_for.is_some() { lost_epoch } else { 0 };
        Self {
            config,
            in_sync,
            lost_epoch,
            previous_lost_epoch: lost_epoch,
            chosen: durable.name,
            orders: 0,
            activity: Activity::Idle,
            calls: Vec::new(),
            pending: PendingWrites::default(),
        }
    }

    /// Returns the pages not yet handled.
    pub fn calls(&self) -> &[Call] {
        &self.calls
    }

    /// Records an in-sync set for a master that isn't considered lost, and confirms once it is on disk.
    fn record(&mut self, master: MachineId, epoch: u32, set: InSync, out: &mut Outbox<Ha>) {
        if epoch <= self.lost_epoch {
            let refusal = Message::AppendRefused { epoch: self.lost_epoch + 1, last: Pos::default(), base: 0 };
            out.datagram(master, refusal);
        } else if set >= self.in_sync {
            self.in_sync = set;
            let answer = AfterSync::Stream(master, Message::InSyncRecorded { epoch, set });
            self.pending.persist(Write::InSync(set), answer, out);
        }
    }

    /// Returns the shortest and longest reaction time, and the part of it spent checking which nodes are still paging.
    fn reaction_us(&self) -> (Micros, Micros, Micros) {
        let (lo, hi) = match self.config.nodes.decision {
            Decision::Operator { reaction_lo_us, reaction_hi_us } => (reaction_lo_us, reaction_hi_us),
            // Paged only because the fencing device failed, to check the machine and power it off.
            Decision::Alone { .. }
            | Decision::Majority
            | Decision::Manager(_)
            | Decision::Sentinels(_)
            | Decision::Script(_) => {
                let duration_us = self.config.nodes.fencing.stonith.map_or(0, |stonith| stonith.operator_us);
                (duration_us, duration_us)
            }
        };
        // A node that needs help pages with every heartbeat.
        (lo, hi, lo.min(self.config.nodes.detection.heartbeat_us * 5 / 2))
    }

    fn on_page(&mut self, call: Call, out: &mut Outbox<Ha>) {
        if self.activity == Activity::Idle {
            self.activity = Activity::Responding;
            let (lo, hi, investigation_us) = self.reaction_us();
            out.note(Note::OperatorCalled { by: call.node, fencing: call.targets != 0 });
            out.means(|| (decision::Decision::Implied(Role::Suspects), vec![Reason::Input]));
            out.set_timer(Timer::Operator, lo - investigation_us, hi - investigation_us);
        }
        self.calls.retain(|earlier| earlier.node != call.node);
        self.calls.push(call);
    }

    fn investigate(&mut self, out: &mut Outbox<Ha>) {
        let (_, _, investigation_us) = self.reaction_us();
        self.activity = Activity::Investigating;
        if investigation_us > 0 {
            self.calls.clear();
        }
        out.set_timer(Timer::Operator, investigation_us, investigation_us);
    }

    fn act(&mut self, out: &mut Outbox<Ha>) {
        self.activity = Activity::Idle;
        let calls = std::mem::take(&mut self.calls);
        for call in calls.iter().filter(|call| call.targets != 0) {
            for (index, node) in self.config.layout.data.iter().enumerate() {
                if call.targets >> index & 1 == 1 {
                    out.power_off(*node);
                }
            }
            out.note(Note::OperatorActs { node: call.node, epoch: call.epoch });
            out.means(|| (decision::Decision::Implied(Role::Wins), vec![Reason::Own(Role::Suspects)]));
            let order = Message::Promote { epoch: call.epoch, order: 0, fenced: true, may_be_master: 0 };
            out.stream(call.node, order);
        }
        let has_paged = |node: &MachineId| calls.iter().any(|call| call.node == *node);
        let others = self.config.layout.data.iter().enumerate().filter(|(_, node)| !has_paged(node));
        let may_be_master = others.fold(0, |set, (index, _)| set | 1 << index);
        let is_eligible = |call: &&Call| {
            let index = self.config.layout.data_index(call.node);
            let is_in_sync = |index| !self.config.agrees_in_sync() || self.in_sync.has(index);
            call.targets == 0 && index.is_some_and(|index| self.config.is_candidate(index) && is_in_sync(index))
        };
        let best = calls.iter().filter(is_eligible).max_by_key(|call| (call.last, std::cmp::Reverse(call.node)));
        if let Some(call) = best {
            // From now on the lost master must not record a set that excludes the chosen node.
            let lost = self.in_sync.epoch.max(call.epoch).max(self.chosen.map_or(0, |(_, epoch)| epoch));
            self.previous_lost_epoch = self.lost_epoch;
            self.lost_epoch = self.lost_epoch.max(lost);
            self.orders += 1;
            let newest = calls.iter().map(|call| call.newest).max().unwrap_or(0).max(self.lost_epoch);
            let index = self.config.layout.data_index(call.node).expect("only data nodes may be chosen");
            let first_epoch = self.config.layout.epoch_after(newest, index);
            self.chosen = Some((call.node, first_epoch));
            out.note(Note::OperatorActs { node: call.node, epoch: call.epoch });
            out.means(|| (decision::Decision::OperatorChooses { node: call.node }, vec![Reason::Own(Role::Suspects)]));
            out.persist(Write::Name(call.node, first_epoch));
            let order = Message::Promote { epoch: self.lost_epoch, order: self.orders, fenced: false, may_be_master };
            let order = AfterSync::Stream(call.node, order);
            self.pending.persist(self.decision_write(), order, out);
        }
    }

    fn decision_write(&self) -> Write {
        Write::Promise { epoch: self.lost_epoch, voted_for: self.chosen.map(|(node, _)| node) }
    }

    /// Handles a declined promotion: the chosen node hears a master again. That master's sets are recorded as before;
    /// otherwise it would needlessly step down on its next proposal.
    fn declined(&mut self, order: u32, out: &mut Outbox<Ha>) {
        if order == self.orders {
            self.lost_epoch = self.previous_lost_epoch;
            self.pending.persist(self.decision_write(), AfterSync::Log(0), out);
        }
    }
}

impl Program for Operator {
    fn step(&mut self, _: LocalTime, input: Input<Ha>, _: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        match input {
            Input::Message { from, ref body, .. } => match *body {
                Message::Page { epoch, newest, last, targets } => {
                    self.on_page(Call { node: from, epoch, newest, last, targets }, out);
                }
                Message::Decline { order } => self.declined(order, out),
                Message::SetInSync { epoch, set } => self.record(from, epoch, set, out),
                _ => {}
            },
            Input::Timer(Timer::Operator) if self.activity == Activity::Responding => self.investigate(out),
            Input::Timer(Timer::Operator) => self.act(out),
            Input::Synced(ticket) => {
                while let Some(action) = self.pending.synced(ticket) {
                    if let AfterSync::Stream(to, message) = action {
                        out.stream(to, message);
                    }
                }
            }
            Input::WriteFailed(ticket) => self.pending.failed(ticket),
            _ => {}
        }
    }

    fn reconfigure(&mut self, config: Rc<Config>, _: LocalTime) {
        self.config = config;
    }

    fn role(&self) -> inspect::Role {
        inspect::Role::Operator
    }

    fn countdown(&self) -> Option<Timer> {
        Some(Timer::Operator)
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        let Goal::Promote(_) = query.goal else { return Wait::NOTHING };
        let (_, longest_us, investigation_us) = self.reaction_us();
        let left_us = match self.activity {
            Activity::Idle => self.config.nodes.detection.heartbeat_us + longest_us,
            Activity::Responding => query.left_us(Timer::Operator) + investigation_us,
            Activity::Investigating => query.left_us(Timer::Operator),
        };
        Wait::each([Wait::Disk, Wait::Timer(Timeout::Operator, left_us)])
    }
}
