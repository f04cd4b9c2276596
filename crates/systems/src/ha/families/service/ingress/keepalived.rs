//! keepalived: VRRP (RFC 3768) beside a load balancer, app server, proxy or one of several masters, which is called the program here.
//!
//! The master advertises its priority. A backup that misses three advertisements becomes master, and announces the virtual IP
//! with gratuitous ARP. Nobody votes, so two machines that can't hear each other both hold the address.
//!
//! A machine that doesn't hold the address drops the clients' requests silently. Clients whose ARP entry points there therefore
//! time out until the entry expires or a master announces itself.

use std::rc::Rc;

use ha_lab_sim::{Input, LocalTime, MachineId, Micros, Outbox};
use serde::Serialize;

use super::{TrackScript, Vrrp, VrrpInstance};
use crate::ha::config::Config;
use crate::ha::decision::{Decision, Explain as _, Reason, Role, VipReason};
use crate::ha::message::{Answer, Command, Message, Timer};
use crate::ha::note::Note;
use crate::ha::pool::crosses_threshold;
use crate::ha::service;
use crate::ha::system::Ha;
use crate::ha::topic::Topic;
use crate::ha::wait::{Goal, Holdback, Query, Rule, Timeout, Wait};

/// The delay of the second gratuitous ARP (`vrrp_garp_master_delay`).
const ANNOUNCE_AGAIN_US: Micros = 5_000_000;

/// The state of a VRRP instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum VrrpState {
    /// Listens to the master.
    Backup,
    /// Holds the virtual IP.
    Master,
    /// Takes no part, because a tracked script without a weight fails or keepalived is stopping.
    Fault,
}

/// A timer of keepalived.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum VrrpTimer {
    /// The master's next advertisement.
    Advert,
    /// A backup's timeout for the master.
    MasterDown,
    /// The next run of the tracked script.
    Script,
    /// The next gratuitous ARP.
    Announce,
    /// A client group's next ARP request for the virtual IP.
    ArpRequest,
}

/// keepalived on one machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Keepalived {
    config: Rc<Config>,
    machine: MachineId,
    position: usize,
    state: VrrpState,
    is_program_up: bool,
    is_script_good: bool,
    /// Consecutive runs of the script that contradicted `is_script_good`.
    contrary_results: u8,
    /// The end of a backup's `preempt_delay`, while it hears a master of lower priority.
    preempt_at: Option<LocalTime>,
    /// The position of the master whose interval a backup has learned, or else its own.
    master: usize,
    /// The sender, the priority and the time of the last advertisement that it has got as a backup.
    last_advert: Option<(MachineId, u8, LocalTime)>,
}

impl Keepalived {
    /// Creates keepalived, if it runs on this machine.
    pub(in crate::ha) fn on(config: &Rc<Config>, machine: MachineId) -> Option<Self> {
        config.ingress.as_ref()?.vrrp()?;
        let position = config.layout.entry_points().iter().position(|id| *id == machine)?;
        Some(Self {
            config: Rc::clone(config),
            machine,
            position,
            master: position,
            state: VrrpState::Backup,
            is_program_up: true,
            is_script_good: true,
            contrary_results: 0,
            preempt_at: None,
            last_advert: None,
        })
    }

    /// Returns the VRRP state. A master holds the virtual IP.
    pub fn state(&self) -> VrrpState {
        self.state
    }

    /// Whether the program beside keepalived runs.
    pub fn is_program_up(&self) -> bool {
        self.is_program_up
    }

    /// Returns the priority, with the weight of the tracked script.
    pub fn priority(&self) -> u8 {
        self.priority_at(self.position, self.is_script_good)
    }

    fn priority_at(&self, position: usize, is_script_good: bool) -> u8 {
        let weight = self.script_at(position).map_or(0, |script| script.weight);
        let added = if (weight > 0) == is_script_good { weight } else { 0 };
        (i16::from(self.options().priority(position)) + added).clamp(1, 254) as u8
    }

    /// Returns what has to happen before it holds the virtual IP, or gives it up.
    pub(in crate::ha) fn wait(&self, query: Query<'_>) -> Wait {
        let script_us = |script: TrackScript| u64::from(script.fall.max(script.rise)) * script.interval_us;
        let script = self.script().filter(|_| self.is_script_good != self.is_program_up);
        let noticed = script.map_or(Wait::NOTHING, |script| Wait::Timer(Timeout::TrackScript, script_us(script)));
        let fronts = self.config.layout.entry_points();
        let peers = || {
            (0..fronts.len())
                .filter(|peer| *peer != self.position && self.options().mismatch(*peer, self.position).is_none())
        };
        match (query.goal, self.state) {
            (Goal::Hold, VrrpState::Backup) => {
                let silent = peers().map(|peer| Wait::Silence(fronts[peer]));
                Wait::each(silent.chain([query.timer(Timeout::Vrrp, Timer::Vrrp(VrrpTimer::MasterDown))]))
            }
            (Goal::Hold, VrrpState::Fault) => noticed.possible_if(script.is_some()),
            (Goal::StepDown, VrrpState::Master) => {
                let own = self.priority_at(self.position, self.is_program_up);
                let higher = || peers().filter(|peer| self.priority_at(*peer, true) > own);
                let keeps = |holdback| Wait::Rule(Rule::KeepsAddress).because(holdback);
                match self.script() {
                    _ if higher().any(|peer| self.options().instance(peer).preempt) => noticed,
                    _ if self.is_program_up => Wait::NEVER,
                    None => keeps(Holdback::NoScript(self.machine)),
                    Some(TrackScript { weight: 0, .. }) => noticed,
                    _ if let Some(peer) = higher().next() => keeps(Holdback::NoPreempt(fronts[peer])),
                    _ => keeps(Holdback::SmallWeight(self.machine)),
                }
            }
            _ => Wait::NOTHING,
        }
    }

    fn own(&self) -> VrrpInstance {
        self.options().instance(self.position)
    }

    fn script(&self) -> Option<TrackScript> {
        self.script_at(self.position)
    }

    fn script_at(&self, position: usize) -> Option<TrackScript> {
        self.options().track_script.filter(|_| self.options().instance(position).tracks_script)
    }

    fn options(&self) -> &Vrrp {
        self.config.ingress.as_ref().and_then(|ingress| ingress.vrrp()).expect("keepalived is configured")
    }

    /// Handles an input, and returns whether the program must not get it.
    pub(in crate::ha) fn intercepts(
        &mut self,
        now: LocalTime,
        input: &Input<Ha>,
        first: bool,
        out: &mut Outbox<Ha>,
    ) -> bool {
        match *input {
            Input::Start => {
                self.start(first, out);
                return false;
            }
            Input::Command(Command::Stop) => {
                self.resign(out);
                out.cancel_timer(Timer::Vrrp(VrrpTimer::Script));
                return false;
            }
            Input::Command(command @ (Command::ServiceCrash | Command::ServiceStart)) => {
                // A program with data has to stop replicating, too.
                return !self.set_program(command == Command::ServiceStart, out);
            }
            Input::Timer(Timer::Vrrp(timer)) => self.timer(timer, out),
            Input::Message { from, body: Message::Advert { priority }, .. } => {
                self.advertised(now, from, priority, out);
            }
            Input::Message { from, body: Message::WhoHas, .. } if self.state == VrrpState::Master => {
                out.datagram(from, Message::Announce { asked: true });
            }
            // A request for one node goes to that node's own address.
            Input::Message { body: Message::Request { id, .. }, .. }
                if self.state != VrrpState::Master && id.direct_node().is_none() => {}
            Input::Message { from, body: Message::Request { id, attempt, .. }, .. } if !self.is_program_up => {
                out.stream(from, Message::Response { id, attempt, answer: Answer::Refused, epoch: 0 });
            }
            _ => return false,
        }
        true
    }

    fn start(&mut self, first: bool, out: &mut Outbox<Ha>) {
        if let Some(script) = self.script() {
            out.set_timer(Timer::Vrrp(VrrpTimer::Script), 1, script.interval_us);
        }
        if first && self.options().first_master(self.config.layout.entry_points().len()) == self.position {
            self.enter(VrrpState::Master, out);
            // The run starts at any point between two advertisements.
            out.set_timer(Timer::Vrrp(VrrpTimer::Advert), 1, self.own().advert_us);
            if let Some(refresh_us) = self.options().garp_refresh_us {
                out.set_timer(Timer::Vrrp(VrrpTimer::Announce), 1, refresh_us);
            }
        } else {
            self.become_backup(out);
        }
    }

    fn timer(&mut self, timer: VrrpTimer, out: &mut Outbox<Ha>) {
        match (timer, self.state) {
            (VrrpTimer::Script, _) => self.run_script(out),
            (VrrpTimer::Advert, VrrpState::Master) => self.advertise(out),
            (VrrpTimer::Announce, VrrpState::Master) => {
                self.announce(out);
                if let Some(refresh_us) = self.options().garp_refresh_us {
                    out.set_timer(Timer::Vrrp(VrrpTimer::Announce), refresh_us, refresh_us);
                }
            }
            (VrrpTimer::MasterDown, VrrpState::Backup) => {
                self.enter(VrrpState::Master, out);
                out.means(|| self.takeover_reasons());
                self.last_advert = None;
                self.claim(out);
            }
            _ => {}
        }
    }

    /// Returns why the master down timer has run out.
    fn takeover_reasons(&self) -> (Decision, Vec<Reason>) {
        let Some((from, other, heard_at)) = self.last_advert else {
            return (Decision::TakesVip(VipReason::Silence), vec![Reason::Timer]);
        };
        let (why, advert) = match other {
            0 => (VipReason::Resigned, Reason::Told(from, Topic::Advert)),
            _ if self.preempt_at.is_some_and(|at| at <= heard_at) => {
                (VipReason::Preempts { own: self.priority(), other }, Reason::Told(from, Topic::Advert))
            }
            _ => (VipReason::Silence, Reason::Silence(from, Topic::Advert, None)),
        };
        (Decision::TakesVip(why), vec![Reason::Timer, advert])
    }

    fn advertised(&mut self, now: LocalTime, from: MachineId, priority: u8, out: &mut Outbox<Ha>) {
        let Some(sender) = self.config.layout.entry_points().iter().position(|id| *id == from) else { return };
        if let Some(mismatch) = self.options().mismatch(sender, self.position) {
            return out.decides(|| (Decision::DropsAdvert(mismatch), Vec::new()));
        }
        if self.state == VrrpState::Backup {
            self.last_advert = Some((from, priority, now));
        }
        match self.state {
            VrrpState::Backup if priority == 0 => self.wait_for_master(0, out),
            VrrpState::Backup => {
                // A backup preempts by ignoring the master's advertisements.
                if !self.preempts(now, priority) {
                    self.master = sender;
                    self.wait_for_master(self.options().down_adverts, out);
                }
            }
            VrrpState::Fault => {}
            VrrpState::Master if priority == 0 => self.advertise(out),
            // The higher address breaks a tie.
            VrrpState::Master if (priority, from) > (self.priority(), self.machine) => {
                if self.options().higher_prio_send_advert {
                    self.advertise(out);
                }
                self.master = sender;
                self.become_backup(out);
                out.means(|| (Decision::LeavesVip, vec![Reason::Input]));
            }
            VrrpState::Master => self.claim(out),
        }
    }

    /// Whether a backup preempts a master of this priority now. The first such advertisement starts `preempt_delay`.
    fn preempts(&mut self, now: LocalTime, priority: u8) -> bool {
        let VrrpInstance { preempt, preempt_delay_us, .. } = self.own();
        let is_lower = preempt && priority < self.priority();
        self.preempt_at = is_lower.then(|| self.preempt_at.unwrap_or(now.after(preempt_delay_us)));
        self.preempt_at.is_some_and(|at| at <= now)
    }

    fn run_script(&mut self, out: &mut Outbox<Ha>) {
        let Some(script) = self.script() else { return };
        out.set_timer(Timer::Vrrp(VrrpTimer::Script), script.interval_us, script.interval_us);
        let (is_good, contrary_results) = (&mut self.is_script_good, &mut self.contrary_results);
        if !crosses_threshold(is_good, contrary_results, self.is_program_up, script.fall, script.rise) {
            return;
        }
        match (script.weight, self.is_script_good) {
            (0, false) => self.resign(out),
            (0, true) => self.become_backup(out),
            (_, is_good) => {
                self.enter(self.state, out);
                let priority = self.priority();
                let change =
                    if is_good { Decision::Implied(Role::Asks) } else { Decision::LowersPriority { priority } };
                out.means(|| (change, Vec::new()));
            }
        }
    }

    /// Returns whether that is a change.
    fn set_program(&mut self, up: bool, out: &mut Outbox<Ha>) -> bool {
        if std::mem::replace(&mut self.is_program_up, up) == up {
            return false;
        }
        out.note(Note::Service(service::Note::Program { up }));
        if !up {
            self.config.layout.clients.iter().for_each(|client| out.close(*client));
        }
        true
    }

    fn enter(&mut self, state: VrrpState, out: &mut Outbox<Ha>) {
        self.state = state;
        out.note(Note::Service(service::Note::Vrrp { state, priority: self.priority() }));
    }

    fn become_backup(&mut self, out: &mut Outbox<Ha>) {
        self.enter(VrrpState::Backup, out);
        self.preempt_at = None;
        self.wait_for_master(self.options().down_adverts, out);
    }

    /// Enters the fault state. Priority 0 tells the backups not to wait for three missed advertisements.
    fn resign(&mut self, out: &mut Outbox<Ha>) {
        if self.state == VrrpState::Master {
            self.send_advert(0, out);
        }
        self.enter(VrrpState::Fault, out);
    }

    /// Sets the timeout for the master. The skew lets the backup with the highest priority go first.
    fn wait_for_master(&self, adverts: u8, out: &mut Outbox<Ha>) {
        let advert_us = self.options().instance(self.master).advert_us;
        let skew_us = self.options().skew_us(self.priority(), advert_us);
        let timeout_us = u64::from(adverts) * advert_us + skew_us;
        out.set_timer(Timer::Vrrp(VrrpTimer::MasterDown), timeout_us, timeout_us);
    }

    /// Tells the other instances and the clients that this machine holds the virtual IP.
    fn claim(&self, out: &mut Outbox<Ha>) {
        self.advertise(out);
        self.announce(out);
        out.set_timer(Timer::Vrrp(VrrpTimer::Announce), ANNOUNCE_AGAIN_US, ANNOUNCE_AGAIN_US);
    }

    fn advertise(&self, out: &mut Outbox<Ha>) {
        self.send_advert(self.priority(), out);
        let advert_us = self.own().advert_us;
        out.set_timer(Timer::Vrrp(VrrpTimer::Advert), advert_us, advert_us);
    }

    fn send_advert(&self, priority: u8, out: &mut Outbox<Ha>) {
        for peer in self.config.layout.entry_points().iter().filter(|peer| **peer != self.machine) {
            out.datagram(*peer, Message::Advert { priority });
        }
    }

    fn announce(&self, out: &mut Outbox<Ha>) {
        for client in &self.config.layout.clients {
            out.datagram(*client, Message::Announce { asked: false });
        }
    }
}
