//! A drill while it is played: from the alert to the choice of a prevention.
//!
//! Invariants: time only moves forward, and nothing here returns the drill's answer. The design changes hint at the cause, so they are
//! listed only after the diagnosis.

use ha_lab_engine::scenario::Text;

use crate::file::Error;
use crate::monitoring::ALERT_PERCENT;
use crate::review::MAX_REVIEWED;
use crate::simulation::Simulation;
use crate::{
    Alert, Attempt, Check, Choice, Debrief, Diagnosis, Drill, Entry, Group, Machine, Metric, Monitoring, Order,
    Progress, Ticket, Verb, catalog,
};

/// How long a drill lasts after the alert.
pub const LENGTH_S: u32 = 180;
/// How long an alert's condition must hold before the operator is paged, and how long after the fault that may be.
const PAGE_AFTER_S: u32 = 8;
const MAX_WAIT_S: u32 = 60;
/// The most orders in generator 1. From generator 2 on, the score depends on a replay without each.
const MAX_ORDERS: usize = 60;

pub struct Shift {
    drill: Drill,
    simulation: Simulation,
    /// The run at the alert, from which the debrief's other runs start.
    at_alert: Simulation,
    alert_s: u32,
    /// The drill's causes, without those that its system can't have.
    causes: Vec<Choice>,
    hints: usize,
    diagnosis: Option<Diagnosis>,
}

impl Shift {
    /// Generates a drill, and runs it up to the alert.
    pub fn start(ticket: &Ticket) -> Result<Self, Error> {
        let drill = Drill::generate(ticket)?;
        let mut simulation = Simulation::new(&drill, &drill.scenario);
        let mut firing_s = 0;
        while firing_s < PAGE_AFTER_S {
            if simulation.now_s() > drill.fault_s + MAX_WAIT_S {
                let errors = simulation.monitoring().service.mean(Metric::Errors, simulation.now_s(), MAX_WAIT_S);
                let percent = errors.unwrap_or(0);
                return Err(error!(
                    0,
                    "No alert fires within a minute of the fault: {percent}% of the requests fail, and it needs \
                     {ALERT_PERCENT}% for {PAGE_AFTER_S} s in a row.",
                    "故障发生后一分钟内没有触发告警：{percent}% 的请求失败，而告警要求连续 {PAGE_AFTER_S} 秒达到 {ALERT_PERCENT}%。"
                ));
            }
            simulation.run_until(simulation.now_s() + 1);
            // A missing master keeps the alert from being resolved, but doesn't page.
            firing_s = if simulation.monitoring().alert().is_some_and(|alert| alert != Alert::NoMaster) {
                firing_s + 1
            } else {
                0
            };
        }
        let mut causes = drill.causes.clone();
        causes.retain(|it| *it == drill.cause || catalog::can_occur(&it.id, &drill.scenario, simulation.monitoring()));
        Ok(Self {
            alert_s: simulation.now_s(),
            causes,
            drill,
            at_alert: simulation.clone(),
            simulation,
            hints: 0,
            diagnosis: None,
        })
    }

    /// Replays an attempt as far as it has come.
    pub fn resume(attempt: &Attempt) -> Result<Self, Error> {
        let mut shift = Self::start(&attempt.ticket)?;
        let impossible =
            || error!(0, "The recorded actions are not possible in this drill.", "记录的操作在这次演练中无法执行。");
        for (given_s, order) in &attempt.orders {
            shift.advance(given_s.checked_sub(shift.elapsed_s()).ok_or_else(impossible)?);
            if !shift.give(order.clone()) {
                return Err(impossible());
            }
        }
        shift.advance(attempt.elapsed_s.saturating_sub(shift.elapsed_s()));
        shift.hints = attempt.hints.min(shift.drill.hints.len());
        shift.diagnosis.clone_from(&attempt.diagnosis);
        Ok(shift)
    }

    pub fn attempt(&self) -> Attempt {
        Attempt {
            ticket: self.drill.ticket.clone(),
            orders: self.journal().iter().map(|entry| (entry.given_s - self.alert_s, entry.order.clone())).collect(),
            elapsed_s: self.elapsed_s(),
            hints: self.hints,
            diagnosis: self.diagnosis.clone(),
            prevention: None,
        }
    }

    pub fn monitoring(&self) -> &Monitoring {
        self.simulation.monitoring()
    }

    pub fn journal(&self) -> &[Entry] {
        &self.simulation.journal
    }

    pub fn alert_s(&self) -> u32 {
        self.alert_s
    }

    /// Returns the seconds since the alert.
    pub fn elapsed_s(&self) -> u32 {
        self.simulation.now_s() - self.alert_s
    }

    /// Whether the time is up, or the player has named the cause.
    pub fn is_over(&self) -> bool {
        self.elapsed_s() >= LENGTH_S || self.diagnosis.is_some()
    }

    pub fn advance(&mut self, seconds: u32) {
        if !self.is_over() {
            self.simulation.run_until(self.simulation.now_s() + seconds.min(LENGTH_S - self.elapsed_s()));
        }
    }

    /// Gives an order, and returns whether that was possible.
    pub fn give(&mut self, order: Order) -> bool {
        !self.is_over() && self.has_orders_left() && self.simulation.give(order)
    }

    pub fn has_orders_left(&self) -> bool {
        self.journal().len() < if self.drill.ticket.scores_safety() { MAX_REVIEWED } else { MAX_ORDERS }
    }

    /// Takes back the journal's entry with this index, if it is still queued.
    pub fn cancel(&mut self, index: usize) {
        if !self.is_over() {
            self.simulation.cancel(index);
        }
    }

    /// Returns the teacher's own orders for a machine, or for the whole service.
    pub fn own_orders(&self, machine: Option<&Machine>) -> Vec<Order> {
        let on = machine.map_or("", |machine| &machine.name);
        let orders = self.monitoring().own_buttons.iter().map(|button| Order::own(&button.name, on));
        orders.filter(|order| order.is_possible(self.monitoring())).collect()
    }

    /// Returns the orders that make sense for a machine, by what monitoring reports.
    pub fn orders_for(machine: &Machine) -> Vec<Order> {
        let is_drained = machine.check == Some(Check::Drained) || machine.series.is(Metric::Cordoned);
        let is_offered = |verb: &&Verb| match verb {
            // A node that is only cordoned still has its pods.
            Verb::Drain => !is_drained || machine.group == Group::Node,
            Verb::Undrain => is_drained,
            Verb::Switchover | Verb::Promote => !machine.series.is(Metric::Master),
            _ => true,
        };
        Verb::of(machine.group).iter().filter(is_offered).map(|verb| Order::new(*verb, &machine.name)).collect()
    }

    /// Returns the orders to the whole service. A setting that is on can be turned off.
    pub fn service_orders(&self) -> Vec<Order> {
        let complete = self.journal().iter().filter(|entry| entry.progress != Progress::Pending);
        let last_of =
            |verbs: [Verb; 2]| complete.clone().map(|entry| entry.order.verb).rfind(|verb| verbs.contains(verb));
        let settings = Verb::SETTINGS.map(|(on, off)| if self.simulation.is_on(on) { off } else { on });
        let is_moved = last_of([Verb::MoveTraffic, Verb::MoveTrafficBack]) == Some(Verb::MoveTraffic);
        let verbs = [Verb::UndoRollout, Verb::AddServers]
            .into_iter()
            .chain(settings)
            .chain(is_moved.then_some(Verb::MoveTrafficBack));
        let moves = self.monitoring().zones.iter().map(|zone| Order::new(Verb::MoveTraffic, zone));
        verbs
            .map(|verb| Order::new(verb, ""))
            .chain(moves)
            .chain(self.own_orders(None))
            .filter(|order| order.is_possible(self.monitoring()))
            .collect()
    }

    /// Returns the hints that the player has paid for.
    pub fn hints(&self) -> &[Text] {
        &self.drill.hints[..self.hints]
    }

    pub fn has_more_hints(&self) -> bool {
        self.hints < self.drill.hints.len()
    }

    pub fn take_hint(&mut self) {
        self.hints += usize::from(self.has_more_hints());
    }

    pub fn causes(&self) -> &[Choice] {
        &self.causes
    }

    /// Names the cause. The first diagnosis is final, and ends the player's orders.
    pub fn diagnose(&mut self, diagnosis: Diagnosis) {
        self.diagnosis.get_or_insert(diagnosis);
    }

    /// Returns the changes to the design, once there is a diagnosis.
    pub fn preventions(&self) -> Option<Vec<&Choice>> {
        self.diagnosis.as_ref().map(|_| self.drill.preventions.iter().map(|(choice, _)| choice).collect())
    }

    /// Lets the rest of the drill pass without further orders, and scores it.
    pub fn finish(self, prevention: Option<&str>) -> Debrief {
        let attempt = Attempt { prevention: prevention.map(str::to_owned), ..self.attempt() };
        Debrief::new(self.drill, &self.at_alert, attempt, self.simulation.finish(self.alert_s + LENGTH_S))
    }
}
