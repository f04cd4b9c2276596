//! Invents the faults of one run. It reacts to roles and to who sends to whom, and never looks into a message or a variable.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{Domain, Micros, Rng, SimTime};

use super::Counterexample;
use crate::cases::CASES;
use crate::monitor::{Moment, Node, Signal};
use crate::trial::{MS, Outcome, SECOND, Trial, others};

/// How long a step waits for its trigger.
const TRIGGER_US: Micros = 5 * SECOND;
/// How long the run goes on after the last repair, unless a write is acknowledged.
const RECOVERY_US: Micros = 8 * SECOND;
/// A delay that outlasts a restart.
const RESTART_US: Micros = 240 * MS;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Move {
    Cut,
    CutOneWay,
    Isolate,
    /// Repairs everything, and isolates a node.
    IsolateInstead,
    Kill,
    /// Kills a node, and restarts it at once.
    Bounce,
    BounceAll,
    Freeze,
    StopMaster,
    /// Delays one link for a moment, so that a few messages arrive much later.
    Hold,
    /// Holds the next message between two standbys, and restarts its receiver just before it arrives.
    Amnesia,
    /// Holds the next message that a standby sends on a link.
    Intercept,
    RepairOne,
    Repair,
}

/// The moves that can start an election.
const OPENINGS: [Move; 6] = [Move::Cut, Move::Isolate, Move::Kill, Move::Bounce, Move::Freeze, Move::StopMaster];
const OTHER_MOVES: [Move; 8] = [
    Move::CutOneWay,
    Move::IsolateInstead,
    Move::BounceAll,
    Move::Hold,
    Move::Amnesia,
    Move::Intercept,
    Move::RepairOne,
    Move::Repair,
];
const TRIGGERS: [Moment; 4] = [Moment::Request, Moment::Answer, Moment::Promotion, Moment::Serving];

struct Injector<'a> {
    trial: &'a mut Trial,
    rng: Rng,
    /// The repairs that are planned, in no order.
    repairs: Vec<(SimTime, Action)>,
    /// When held messages arrive, and the nodes that may get them.
    arrivals: Vec<(SimTime, [Node; 2])>,
    last_master: Node,
    /// The last trigger. Moves favor its nodes.
    signal: Option<Signal>,
}

/// Runs the run with this number, up to its first violation.
pub async fn run(source: &str, number: u64) -> Trial {
    let mut rng = Rng::keyed(number, Domain::Schedule, 0, 0);
    // Some runs begin like a level. Some have no clients, so that all logs stay equal and any node can be elected.
    let case = number.is_multiple_of(4).then(|| &CASES[(number / 4) as usize % CASES.len()]);
    let has_clients = case.is_some() || rng.below(5) < 2;
    let mut trial = Counterexample { run: number, has_clients, faults: Vec::new(), until_us: 0 }.start(source);
    if let Some(case) = case {
        if trial.warm_up().await.is_ok() {
            trial.deadline = Some(trial.now().after(rng.below(20_000) * MS));
            let _ = (case.run)(&mut trial).await;
        }
        trial.deadline = None;
    }
    if trial.monitor.harm.is_none() {
        let mut injector = Injector {
            trial: &mut trial,
            rng,
            repairs: Vec::new(),
            arrivals: Vec::new(),
            last_master: 0,
            signal: None,
        };
        // Random moves rarely form the two patterns, which therefore have short runs of their own.
        let outcome = match number % 8 {
            3 | 7 => injector.interrupt_election().await,
            6 => injector.depose_new_masters().await,
            _ => injector.mix(case.is_none()).await,
        };
        if outcome.is_ok() {
            // The monitor has the result.
            let _ = injector.recover(has_clients).await;
        }
    }
    trial
}

fn delay([one, other]: [Node; 2], us: Micros) -> Action {
    Action::Delay { between: (Target::Node(one), Target::Node(other)), latency_us: us as u32, jitter_us: 0 }
}

impl Injector<'_> {
    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.rng.below(choices.len() as u64) as usize]
    }

    /// Returns a time from `least_ms` up to 2 to the power of `doublings` times that. Each order of magnitude is as likely.
    fn duration(&mut self, least_ms: u64, doublings: u64) -> Micros {
        let low = least_ms << self.rng.below(doublings);
        (low + self.rng.below(low)) / 20 * 20 * MS
    }

    /// Runs for a moment without faults, and then makes one of these moves on the master.
    async fn open(&mut self, moves: &[Move], least_ms: u64) -> Outcome {
        let (start_us, opening) = (SECOND + self.duration(100, 4), self.pick(moves));
        self.wait(start_us, None).await?;
        self.make(opening, self.last_master, least_ms).await
    }

    /// Makes random moves.
    async fn mix(&mut self, needs_opening: bool) -> Outcome {
        // A run with few kinds of moves combines those in more ways.
        let mut moves = [&OPENINGS[..], &OTHER_MOVES].concat();
        let always = self.pick(&moves);
        moves.retain(|kind| *kind == always || self.rng.below(2) == 0);
        if needs_opening {
            self.open(&OPENINGS, 2_000).await?;
        }
        for _ in 0..3 + self.rng.below(6) {
            self.pause().await?;
            for _ in 0..=self.rng.below(3) {
                let (kind, node) = (self.pick(&moves), self.victim());
                self.make(kind, node, 250).await?;
            }
        }
        Ok(())
    }

    /// Isolates the master, and holds one reply between the standbys. Until it arrives, one of them can reach only the old master.
    async fn interrupt_election(&mut self) -> Outcome {
        self.open(&[Move::Isolate], 8_000).await?;
        let (master, standbys) = (self.last_master, others(self.last_master));
        for _ in 0..=self.rng.below(2) {
            let moment = self.pick(&[Moment::Request, Moment::Answer]);
            self.wait(TRIGGER_US, Some(moment)).await?;
        }
        let (held_us, joined) = (self.duration(400, 4), self.pick(&standbys));
        self.hold(standbys, held_us, 140 * MS);
        self.mend(master, joined);
        self.wait(140 * MS, None).await?;
        self.cut(standbys[0], standbys[1], true, held_us - 140 * MS);
        self.wait(held_us - 140 * MS, None).await?;
        if self.rng.below(4) > 0 {
            self.isolate(master, 30 * SECOND);
        }
        Ok(())
    }

    /// Isolates each new master just after its promotion, while the node that has missed the election returns.
    async fn depose_new_masters(&mut self) -> Outcome {
        self.open(&[Move::Kill, Move::Isolate], 4_000).await?;
        for _ in 0..=self.rng.below(3) {
            self.wait(TRIGGER_US, Some(Moment::Promotion)).await?;
            let us = self.duration(40, 3);
            self.wait(us, None).await?;
            self.make(Move::IsolateInstead, self.last_master, 2_000).await?;
        }
        Ok(())
    }

    /// Lets the last faults take effect, repairs everything, and waits until clients are served.
    async fn recover(&mut self, has_clients: bool) -> Outcome {
        let last_us = self.duration(500, 4);
        self.wait(last_us, None).await?;
        self.repair_all();
        self.wait(3 * SECOND, None).await?;
        let since = self.trial.now();
        let is_served = |trial: &Trial| (!has_clients || trial.monitor.confirmed_at > since).then_some(());
        self.trial.until(RECOVERY_US, is_served).await.map(drop)
    }

    /// Waits for a random time, for a trigger, or until a held message is about to arrive.
    async fn pause(&mut self) -> Outcome {
        let soon = self.trial.now().after(SECOND);
        if let Some((at, [node, peer])) = self.arrivals.iter().copied().filter(|(at, _)| *at > soon).min()
            && self.rng.below(4) > 0
        {
            let us = at.since(self.trial.now()) - self.duration(20, 4);
            self.wait(us, None).await?;
            self.signal = Some(Signal { moment: Moment::Request, node, peer });
            // A master that hears of the message's effects would usually set them right.
            let other = self.pick(&others(self.last_master));
            match self.rng.below(4) {
                0 => return Ok(()),
                1 => self.cut(self.last_master, other, true, 3 * SECOND),
                _ => self.isolate(self.last_master, 3 * SECOND),
            }
            return self.wait(SECOND, None).await;
        }
        if self.rng.below(3) == 0 {
            let us = self.duration(60, 6);
            return self.wait(us, None).await;
        }
        let moment = self.pick(&TRIGGERS);
        // An election with a pre-vote has several answers.
        let count = if moment == Moment::Answer { 1 + self.rng.below(3) } else { 1 };
        for _ in 0..count {
            self.wait(TRIGGER_US, Some(moment)).await?;
        }
        let us = if self.rng.below(3) == 0 { self.duration(20, 4) } else { 0 };
        self.wait(us, None).await
    }

    /// Runs for this long, or until a trigger, and makes the planned repairs.
    async fn wait(&mut self, us: Micros, trigger: Option<Moment>) -> Outcome {
        let end = self.trial.now().after(us);
        while self.trial.now() < end {
            let next = self.repairs.iter().map(|(at, _)| *at).fold(end, SimTime::min);
            let find =
                |trial: &Trial| trial.monitor.signals.iter().copied().find(|signal| Some(signal.moment) == trigger);
            let signal = self.trial.until(next.since(self.trial.now()), find).await?;
            let now = self.trial.now();
            for (_, repair) in self.repairs.extract_if(.., |(at, _)| *at <= now) {
                self.trial.try_act(repair);
            }
            self.last_master = self.trial.monitor.newest_master().unwrap_or(self.last_master);
            if signal.is_some() {
                self.signal = signal;
                break;
            }
        }
        Ok(())
    }

    fn victim(&mut self) -> Node {
        let any = self.pick(&[0, 1, 2]);
        let (node, peer) = self.signal.map_or((any, any), |signal| (signal.node, signal.peer));
        self.pick(&[self.last_master, node, peer, any])
    }

    /// Applies a fault, and plans its repair.
    fn fault(&mut self, fault: Action, repair: Action, us: Micros) {
        if self.trial.try_act(fault) {
            self.repairs.push((self.trial.now().after(us), repair));
        }
    }

    fn cut(&mut self, from: Node, to: Node, both_ways: bool, us: Micros) {
        let [from, to] = [from, to].map(Target::Node);
        self.fault(Action::Cut { from, to, both_ways }, Action::Mend { from, to, both_ways }, us);
    }

    fn mend(&mut self, one: Node, other: Node) {
        self.trial.try_act(Action::Mend { from: Target::Node(one), to: Target::Node(other), both_ways: true });
    }

    /// Delays the messages that are sent on a link from now on, for a moment.
    fn hold(&mut self, link: [Node; 2], by_us: Micros, for_us: Micros) {
        self.fault(delay(link, by_us), delay(link, 0), for_us);
        self.arrivals.push((self.trial.now().after(by_us), link));
    }

    /// Delays a link until a standby sends a request or an answer. Returns that standby.
    async fn intercept(&mut self, link: [Node; 2], by_us: Micros) -> Outcome<Option<Node>> {
        let moment = self.pick(&[Moment::Request, Moment::Request, Moment::Answer]);
        self.trial.try_act(delay(link, by_us));
        self.signal = None;
        self.wait(TRIGGER_US, Some(moment)).await?;
        self.trial.try_act(delay(link, 0));
        self.arrivals.push((self.trial.now().after(by_us), link));
        Ok(self.signal.map(|signal| signal.node))
    }

    fn isolate(&mut self, node: Node, us: Micros) {
        for other in others(node) {
            self.cut(node, other, true, us);
        }
    }

    fn bounce(&mut self, node: Node) {
        let on = Target::Node(node);
        self.trial.try_act(Action::PowerLoss { on });
        self.trial.try_act(Action::Restart { on });
    }

    fn repair_all(&mut self) {
        let nodes = (0..3).map(Target::Node).flat_map(|on| [Action::Thaw { on }, Action::Restart { on }]);
        for repair in self.repairs.drain(..).map(|(_, repair)| repair).chain([Action::Heal]).chain(nodes) {
            self.trial.try_act(repair);
        }
    }

    /// Makes a move on a node. Its fault lasts for at least `least_ms`.
    async fn make(&mut self, kind: Move, node: Node, least_ms: u64) -> Outcome {
        let (on, other) = (Target::Node(node), self.pick(&others(node)));
        let us = self.duration(least_ms, u64::from((16_000 / least_ms).ilog2()));
        match kind {
            Move::Cut => self.cut(node, other, true, us),
            Move::CutOneWay if self.rng.below(2) == 0 => self.cut(node, other, false, us),
            Move::CutOneWay => self.cut(other, node, false, us),
            Move::Isolate => self.isolate(node, us),
            Move::IsolateInstead => {
                self.repair_all();
                self.isolate(node, us + 2 * SECOND);
            }
            Move::Kill => self.fault(Action::PowerLoss { on }, Action::Restart { on }, us),
            Move::Bounce => self.bounce(node),
            Move::BounceAll => (0..3).for_each(|node| self.bounce(node)),
            Move::Freeze => {
                self.fault(Action::Freeze { on }, Action::Thaw { on }, us);
                self.arrivals.push((self.trial.now().after(us), [node, other]));
            }
            Move::StopMaster => {
                let (master, by_us) = (self.last_master, self.duration(5_000, 1));
                for standby in others(master) {
                    if self.rng.below(2) == 0 {
                        self.hold([master, standby], by_us, 1_600 * MS);
                    }
                }
                let on = Target::Node(master);
                self.fault(Action::Stop { on }, Action::Restart { on }, 2 * SECOND);
            }
            Move::Hold => {
                let signal = self.signal.filter(|signal| signal.node != signal.peer && self.rng.below(4) > 0);
                self.hold(signal.map_or([node, other], |signal| [signal.node, signal.peer]), us, 140 * MS);
            }
            Move::Amnesia => {
                let standbys = others(self.last_master);
                let sender = self.intercept(standbys, RESTART_US).await?;
                if let Some(receiver) = standbys.into_iter().find(|node| sender.is_some_and(|sender| sender != *node)) {
                    self.bounce(receiver);
                    if receiver != self.last_master && self.rng.below(3) > 0 {
                        self.cut(self.last_master, receiver, true, us);
                    }
                }
            }
            Move::Intercept => _ = self.intercept([node, other], us).await?,
            Move::RepairOne if self.repairs.is_empty() => {}
            Move::RepairOne => {
                let index = self.rng.below(self.repairs.len() as u64) as usize;
                self.trial.try_act(self.repairs.swap_remove(index).1);
            }
            Move::Repair => self.repair_all(),
        }
        Ok(())
    }
}
