//! One run of a case. The case watches the run to aim its faults, and they are recorded as an ordinary schedule.

use ha_lab_engine::causes::pause;
use ha_lab_engine::scenario::{Action, Latency, Router, Run, Scenario, Scheduled, Setup, Target, Text};
use ha_lab_script::total_operations;
use ha_lab_sim::{Domain, MachineId, Micros, Rng, SimTime, Sink};
use ha_lab_systems::ha::config::{Decision, MasterStandby};
use ha_lab_systems::ha::message::Pos;
use ha_lab_systems::ha::{Ha, script};

use crate::monitor::{Harm, Monitor, Node};

pub const MS: Micros = 1_000;
pub const SECOND: Micros = 1_000 * MS;
/// The longest outage that a failover may cause. It leaves time for a few split votes.
pub(crate) const FAILOVER_US: Micros = 15 * SECOND;
/// How often a case looks at the run. It is less than a message takes.
const STEP_US: Micros = 20 * MS;
/// The operations after which a run of the search ends early. It is many times what the last level's solution needs.
pub(crate) const SEARCH_OPERATIONS: u64 = 2_000_000;

/// Returns the system of all levels, with this program and without faults.
pub fn system(source: &str) -> Scenario {
    // Without service times, a freeze never comes between `may_serve` and the answer, which no program could prevent.
    let nodes = MasterStandby {
        decision: Decision::Script(source.to_owned()),
        write_us: 0,
        read_us: 0,
        ..MasterStandby::default()
    };
    let mut scenario = Scenario {
        title: Text { en: "Write your own failover".into(), zh: "自己写故障转移".into() },
        story: Text::default(),
        system: Setup::MasterStandby(nodes),
        router: Router::Discovery,
        ..Scenario::default()
    };
    let (latency, clients) = (Latency { lo_us: 40 * MS, hi_us: 60 * MS }, &mut scenario.clients);
    (clients.mean_gap_us, clients.read_permille, clients.probe_us) = (Some(200 * MS), 200, Some(250 * MS));
    (clients.timeout_us, clients.backoff_us) = (600 * MS, 100 * MS);
    (scenario.network.between_nodes, scenario.network.to_clients) = (latency, latency);
    (scenario.machines.boot_us, scenario.machines.start_us) = (100 * MS, 100 * MS);
    scenario.view.speed_permille = 500;
    scenario
}

/// The run has missed a goal, which its monitor has recorded, or has reached its deadline.
pub struct Missed;
pub type Outcome<T = ()> = Result<T, Missed>;

pub struct Trial {
    /// The system, with the faults so far.
    pub scenario: Scenario,
    pub monitor: Monitor,
    /// The time at which every wait ends the case.
    pub deadline: Option<SimTime>,
    /// The operations that the program has used.
    pub operations: u64,
    run: Run,
}

pub fn others(node: Node) -> [Node; 2] {
    [(node + 1) % 3, (node + 2) % 3]
}

impl Trial {
    pub fn new(source: &str, seed: u64) -> Self {
        Self::of(Scenario { seed, ..system(source) }, false)
    }

    /// Starts a scenario that has no faults.
    pub fn of(scenario: Scenario, judges_safety: bool) -> Self {
        let mut run = Run::new(&scenario, scenario.seed);
        let mut monitor = Monitor::new(run.world().config());
        monitor.judges_safety = judges_safety;
        run.start(&mut (&mut monitor as &mut dyn Sink<Ha>));
        Self { scenario, monitor, deadline: None, operations: 0, run }
    }

    pub fn now(&self) -> SimTime {
        self.run.now()
    }

    /// Returns B and C, in an order that alternates with the seed.
    pub fn standbys(&self) -> [Node; 2] {
        if self.scenario.seed % 2 == 1 { [1, 2] } else { [2, 1] }
    }

    /// Applies an action, and adds it to the schedule.
    ///
    /// Whether an action applies depends only on the machines and the network, which no program can change. A refusal is
    /// therefore a mistake in the case, and fails the tests. In a release build, the replay lists the action as skipped.
    pub fn act(&mut self, action: Action) {
        let result = self.run.act(&action, &mut (&mut self.monitor as &mut dyn Sink<Ha>));
        debug_assert_eq!(result, Ok(()), "the case can't apply {action:?}");
        self.scenario.faults.scheduled.push(Scheduled::at(self.now().us(), action));
    }

    /// Like [`Self::act`], but skips an action that doesn't apply. Returns whether it has applied.
    pub(crate) fn try_act(&mut self, action: Action) -> bool {
        let applies = self.run.can(&action).is_ok();
        if applies {
            self.act(action);
        }
        applies
    }

    pub fn kill(&mut self, node: Node) {
        self.act(Action::PowerLoss { on: Target::Node(node) });
    }

    pub fn restart(&mut self, node: Node) {
        self.act(Action::Restart { on: Target::Node(node) });
    }

    pub fn freeze(&mut self, node: Node) {
        self.act(Action::Freeze { on: Target::Node(node) });
    }

    pub fn thaw(&mut self, node: Node) {
        self.act(Action::Thaw { on: Target::Node(node) });
    }

    pub fn cut(&mut self, one: Node, other: Node) {
        self.act(Action::Cut { from: Target::Node(one), to: Target::Node(other), both_ways: true });
    }

    /// Cuts a node and the first client group off from the rest.
    pub(crate) fn isolate(&mut self, node: Node) {
        let [one, other] = others(node).map(Target::Node);
        self.act(Action::Partition {
            groups: vec![vec![Target::Node(node), Target::ClientGroup(0)], vec![one, other, Target::ClientGroup(1)]],
        });
    }

    /// Sets the longest outage from now on.
    pub(crate) fn allow_outage(&mut self, limit_us: Option<Micros>) {
        (self.monitor.goals.outage_us, self.monitor.served_at) = (limit_us, self.now());
    }

    /// Runs until `find` returns something, for at most `limit_us`.
    pub async fn until<T>(&mut self, limit_us: Micros, find: impl Fn(&Self) -> Option<T>) -> Outcome<Option<T>> {
        let end = self.now().after(limit_us);
        while self.now() < end {
            self.step(end.min(self.now().after(STEP_US))).await?;
            if let found @ Some(_) = find(self) {
                return Ok(found);
            }
        }
        Ok(None)
    }

    async fn step(&mut self, to: SimTime) -> Outcome {
        let (from, operations) = (self.now(), total_operations());
        self.monitor.signals.clear();
        self.run.run_until(to, &mut (&mut self.monitor as &mut dyn Sink<Ha>));
        self.operations += total_operations() - operations;
        if let Some((node, error)) = script::error(self.run.world()) {
            self.monitor.harm = Some((to, Harm::Error(node.number(), error.clone()), error.line));
        }
        self.monitor.check_durations(to);
        if self.monitor.judges_safety {
            self.check_safety(from);
        }
        pause().await;
        if self.monitor.harm.is_some() || self.deadline.is_some_and(|end| to >= end) { Err(Missed) } else { Ok(()) }
    }

    fn check_safety(&mut self, since: SimTime) {
        for master in 0..3 {
            // A master that was elected long ago may lack writes for a moment, but must not go on from there.
            let state = self.monitor.node(master);
            if state.serves && state.acknowledged_at > since && self.first_missing_write(master).is_some() {
                let _ = self.check_writes(master);
            }
        }
        if self.operations > SEARCH_OPERATIONS {
            self.deadline = Some(since);
        }
    }

    pub async fn wait(&mut self, us: Micros) -> Outcome {
        self.until(us, |_| None::<()>).await.map(drop)
    }

    fn fail<T>(&mut self, harm: Harm) -> Outcome<T> {
        self.monitor.report(self.now(), harm, None);
        Err(Missed)
    }

    /// Runs without faults. The time depends on the seed, so that a program can't act at fixed times.
    pub(crate) async fn warm_up(&mut self) -> Outcome {
        self.allow_outage(Some(FAILOVER_US));
        self.monitor.goals.keeps_master = true;
        self.master_among(&[0]).await?;
        let jitter_us = Rng::keyed(self.scenario.seed, Domain::Step, 0, 0).below(500) * MS;
        self.wait(SECOND + self.scenario.seed % 5 * 700 * MS + jitter_us).await?;
        self.monitor.goals.keeps_master = false;
        Ok(())
    }

    /// Waits until one of these nodes acknowledges a write, and returns it.
    pub(crate) async fn master_among(&mut self, nodes: &[Node]) -> Outcome<Node> {
        let since = self.now();
        let find = |trial: &Self| nodes.iter().copied().find(|node| trial.monitor.node(*node).acknowledged_at > since);
        self.until(FAILOVER_US, find).await?.map_or_else(|| self.fail(self.monitor.outage(FAILOVER_US)), Ok)
    }

    /// Waits until one of two nodes is master and the other follows it, and returns them in that order.
    pub(crate) async fn failover_to(&mut self, pair: [Node; 2]) -> Outcome<[Node; 2]> {
        let first = self.master_among(&pair).await?;
        let standby = pair[usize::from(pair[0] == first)];
        let find = |trial: &Self| {
            [[first, standby], [standby, first]].into_iter().find(|[master, standby]| trial.follows(*standby, *master))
        };
        self.until(FAILOVER_US / 3, find)
            .await?
            .map_or_else(|| self.fail(Harm::NotFollowing { standby, master: first }), Ok)
    }

    pub fn follows(&self, standby: Node, master: Node) -> bool {
        let source =
            |node: Node| self.run.world().machine(MachineId::from_index(node.into())).process()?.data()?.voter().master;
        [standby, master].iter().all(|node| source(*node).map(MachineId::number) == Some(master))
    }

    /// Returns when the oldest write was acknowledged that a node's log lacks.
    fn first_missing_write(&self, node: Node) -> Option<SimTime> {
        let log = self.run.world().machine(MachineId::from_index(node.into())).process()?.data()?.log();
        let lacks =
            |pos: Pos| pos.index > log.base_index() && log.get(pos.index).is_none_or(|it| it.epoch != pos.epoch);
        self.monitor.writes.iter().find(|(_, pos)| lacks(*pos)).map(|(at, _)| *at)
    }

    /// Checks that the only master has every acknowledged write. If not, it reports the call that has lost them.
    pub(crate) fn check_writes(&mut self, master: Node) -> Outcome {
        let (count, loss) = (self.monitor.recorder.losses().lost, self.monitor.recorder.last_loss());
        let Some(loss) = loss.filter(|_| count > 0) else { return Ok(()) };
        let written = self.first_missing_write(master).unwrap_or(loss.until);
        let discard = others(master).into_iter().find_map(|standby| {
            let (at, line, _) =
                self.monitor.node(standby).discard.filter(|(at, _, to)| *to == master && *at > written)?;
            Some((at, Harm::DiscardedWrites { count, standby, master }, Some(line)))
        });
        let lost = Harm::LostWrites { count, master };
        let (at, harm, line) = match self.monitor.node(master).promotion {
            Some((at, line)) if at >= written => (at, lost, Some(line)),
            _ => discard.unwrap_or((loss.until, lost, None)),
        };
        self.monitor.report(at, harm, line);
        Err(Missed)
    }
}
