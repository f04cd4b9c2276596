//! Asks each process what it waits for, and the world whether a machine can answer.

use ha_lab_sim::{MachineId, Micros, Status, World};
use ha_lab_systems::ha::action::USUAL;
use ha_lab_systems::ha::kubernetes::ProbeTarget;
use ha_lab_systems::ha::wait::{Goal, Holdback, Query, Timeout, Wait};
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_systems::sort;

use super::{Defect, End, Need, Progress};
use crate::scenario::{Run, has_no_agent};

/// A machine with this many queued inputs is overloaded.
const LONG_QUEUE: usize = 16;

/// The result of one wait.
#[derive(Clone, Debug)]
pub(super) struct Branch {
    pub(super) progress: Progress,
    pub(super) ends: Vec<End>,
    /// What the machines on the way to its ends need, the nearest first.
    pub(super) needs: Vec<Need>,
    /// The machines that don't act although they could, with their reasons.
    pub(super) held: Vec<(MachineId, Holdback)>,
    /// Whether it would be stuck even without its faults, like a standby whose master is still heard.
    is_futile: bool,
}

impl Branch {
    const SERVED: Self =
        Self { progress: Progress::Served, ends: Vec::new(), needs: Vec::new(), held: Vec::new(), is_futile: false };

    fn stuck(end: End) -> Self {
        Self { progress: Progress::Stuck, ends: vec![end], ..Self::SERVED }
    }

    fn timer(machine: MachineId, timeout: Timeout, left_us: Micros) -> Self {
        Self { progress: Progress::Within(left_us), ends: vec![End::Timer(machine, timeout, left_us)], ..Self::SERVED }
    }

    /// Returns the result of a wait that an end makes longer, but doesn't block.
    fn delayed(end: Option<End>) -> Self {
        Self { ends: end.into_iter().collect(), ..Self::SERVED }
    }

    /// Returns the order among alternatives. Of those that end by themselves, the one that has come furthest is the likeliest.
    fn rank(&self) -> (u8, Progress, usize) {
        let timeout =
            self.ends.iter().find_map(|end| if let End::Timer(_, timeout, _) = end { Some(timeout) } else { None });
        let stage = match (self.progress, timeout) {
            (Progress::Served, _) => 0,
            (Progress::Stuck, _) => 6,
            (_, Some(Timeout::HealthCheck | Timeout::Dns | Timeout::Request)) => 1,
            (_, Some(Timeout::Replay | Timeout::Promotion)) => 2,
            (_, Some(Timeout::Fencing)) => 3,
            _ if timeout == Some(&Timeout::Election)
                || self.needs.iter().any(|need| matches!(need.goal, Goal::Vote(..))) =>
            {
                4
            }
            _ => 5,
        };
        (stage, self.progress, self.ends.len())
    }

    /// Whether a fault or a rule keeps it stuck.
    fn is_blocked(&self) -> bool {
        self.progress == Progress::Stuck && self.ends.iter().any(|end| matches!(end, End::Fault(..) | End::Rule(..)))
    }

    fn add(&mut self, other: Self) {
        add_new(&mut self.ends, other.ends);
        add_new(&mut self.needs, other.needs);
        add_new(&mut self.held, other.held);
    }

    /// Notes why a machine doesn't act, if this wait is stuck.
    fn because(self, machine: MachineId, holdback: Holdback) -> Self {
        let held = Vec::from_iter((self.progress == Progress::Stuck).then_some((machine, holdback)));
        Self { held, ..self }
    }

    /// Notes what a machine needs from others, unless it gets that at once.
    fn for_need(mut self, need: impl FnOnce() -> Need) -> Self {
        if self.progress != Progress::Served {
            let need = need();
            self.needs.retain(|other| (other.by, other.goal) != (need.by, need.goal));
            self.needs.insert(0, need);
        }
        self
    }

    /// Goes on with the next wait, if this one is over. If that is stuck, the faults that only led to it no longer matter.
    pub(super) fn then(mut self, next: impl FnOnce() -> Self) -> Self {
        if self.progress == Progress::Served {
            let next = next();
            self.ends.retain(|_| next.progress != Progress::Stuck);
            (self.progress, self.is_futile) = (next.progress, next.is_futile);
            self.add(next);
        }
        self
    }

    /// Adds what would still block this stuck wait after its repair.
    fn and(mut self, next: Self) -> Self {
        self.is_futile |= next.is_futile;
        if next.is_blocked() {
            self.add(next);
        }
        self
    }

    /// Returns this wait for a machine's repair or start, unless its `later` wait shows that this wouldn't help.
    fn before(mut self, id: MachineId, later: Self) -> Self {
        let is_excluded = matches!(later.ends[..], [End::Rule(excluded, _)] if excluded == id);
        if later.is_futile {
            self.ends.retain(|end| !matches!(end, End::Timer(..)));
            Self { progress: Progress::Stuck, is_futile: true, ..self }
        } else if is_excluded || later.is_blocked() && self.progress != Progress::Stuck {
            later
        } else {
            self
        }
    }

    /// Returns the result of waiting for this wait to fail. Its faults stay on the chain, because they started the next timer.
    pub(super) fn failure(mut self) -> Self {
        let has_failed = self.progress != Progress::Served;
        self.ends.retain(|end| has_failed && matches!(end, End::Fault(..)));
        self.held.clear();
        // A missing copy starts the replication timeout. What else the failed machine needs no longer matters.
        self.needs.retain(|need| need.goal == Goal::Copy && !self.ends.is_empty());
        Self { progress: if has_failed { Progress::Served } else { Progress::Stuck }, is_futile: !has_failed, ..self }
    }
}

/// Any member of an ensemble can take a task. If one that runs is stuck on it, a stopped one would be too, so its fault is no end.
/// A member that needs its vote names it anyway.
fn drop_stand_ins(waits: &[Wait], branches: &mut [Branch]) {
    let is_stopped = |wait: &Wait, branch: &Branch| {
        let Wait::Answer(member, Goal::Forward(_) | Goal::Lead(_)) = wait else { return false };
        matches!(&branch.ends[..], [End::Fault(id, Defect::Down | Defect::Frozen)] if id == member)
    };
    if waits
        .iter()
        .zip(&*branches)
        .any(|(wait, branch)| !is_stopped(wait, branch) && branch.progress == Progress::Stuck)
    {
        let stopped = waits.iter().zip(branches).filter(|(wait, branch)| is_stopped(wait, branch));
        stopped.for_each(|(_, branch)| (branch.ends, branch.is_futile) = (Vec::new(), true));
    }
}

fn add_new<T: PartialEq>(known: &mut Vec<T>, items: Vec<T>) {
    for item in items {
        if !known.contains(&item) {
            known.push(item);
        }
    }
}

pub(super) struct Walk<'a> {
    run: &'a Run,
    pub(super) world: &'a World<Ha>,
    pub(super) shard: u8,
    pub(super) is_read: bool,
    /// The goals that have been asked for. One that has no result yet is on the current path.
    known: Vec<(MachineId, Goal, Option<Branch>)>,
}

impl<'a> Walk<'a> {
    pub(super) fn new(run: &'a Run, shard: u8, is_read: bool) -> Self {
        Self { run, world: run.world(), shard, is_read, known: Vec::new() }
    }

    pub(super) fn ask(&mut self, id: MachineId, goal: Goal) -> Branch {
        if let Some((.., known)) = self.known.iter().find(|(other, asked, _)| (*other, *asked) == (id, goal)) {
            return known.clone().unwrap_or_else(|| Branch::stuck(End::Cycle(id)));
        }
        let (position, machine) = (self.known.len(), self.world.machine(id));
        self.known.push((id, goal, None));
        let (now, timers) = (machine.local(self.world.now()), machine.timers());
        let query = Query { goal, shard: self.shard, is_read: self.is_read, now, timers };
        let state = self.machine(id, goal);
        let mut own = || machine.process().map_or(Branch::SERVED, |process| self.follow(id, &process.wait(query)));
        let (is_faulty, is_gray) = (state.progress != Progress::Served, state.ends == [End::Fault(id, Defect::Gray)]);
        let mut branch = if is_gray { state.and(own()) } else { state.then(own) };
        if is_faulty || branch.is_blocked() {
            branch = branch.before(id, self.follow(id, &self.world.config().wait_after_repair(id, query)));
        }
        self.known[position].2 = Some(branch.clone());
        branch
    }

    /// Whether a machine takes the requests that a caller sends to it.
    pub(super) fn accepts(&mut self, caller: MachineId, callee: MachineId) -> bool {
        self.answer(caller, callee, Goal::Accept).then(|| self.ask(callee, Goal::Hold)).progress == Progress::Served
    }

    fn follow(&mut self, id: MachineId, wait: &Wait) -> Branch {
        match wait {
            Wait::Timer(timeout, left_us) => Branch::timer(id, *timeout, *left_us),
            Wait::Answer(other, goal) => {
                self.answer(id, *other, *goal).for_need(|| Need { by: id, goal: *goal, count: 1, from: vec![*other] })
            }
            Wait::Progress(other, goal) => self.ask(*other, *goal),
            Wait::Own(goal) => {
                self.ask(id, *goal).for_need(|| Need { by: id, goal: *goal, count: 0, from: Vec::new() })
            }
            Wait::Capacity => Branch::delayed(Some(End::Load(id))),
            Wait::Silence(other) => match self.machine(*other, Goal::Reply).then(|| self.link(*other, id)) {
                heard if heard.progress == Progress::Served => {
                    let stays = self.ask(*other, Goal::StepDown);
                    let holdback = stays.held.first().map_or(Holdback::Hears(*other), |(_, holdback)| *holdback);
                    stays.because(id, holdback)
                }
                unheard => unheard.failure(),
            },
            Wait::RoundTrip(other, limit_us) => self.link_within(id, *other, *limit_us),
            Wait::Disk => self.disk(id, Micros::MAX),
            Wait::DiskWithin(limit_us) => self.disk(id, *limit_us),
            // A request waits for the sync in progress, and then for its own.
            Wait::DiskPerRequest => self.disk(id, self.world.config().clients.timeout_us / 2),
            Wait::Rule(rule) => Branch::stuck(End::Rule(id, *rule)),
            Wait::Refusal(other, rule) => Branch::stuck(End::Rule(*other, *rule)),
            Wait::Each(waits) => self.each(id, waits),
            Wait::Quorum(needed, waits) => self.quorum(id, *needed, waits),
            Wait::Failure(wait) => self.follow(id, wait).failure(),
            Wait::Because(holdback, wait) => self.follow(id, wait).because(id, *holdback),
        }
    }

    /// Follows waits in order, up to the first that isn't over. Detecting a failure or reconnecting doesn't help if a fault or
    /// rule blocks what follows, and repairing other machines doesn't if the machine's own disk does.
    fn each(&mut self, id: MachineId, waits: &[Wait]) -> Branch {
        let is_preliminary = |end: &End| {
            matches!(
                end,
                End::Timer(_, Timeout::Detection | Timeout::Connection | Timeout::Lease | Timeout::Reconnection, _)
            )
        };
        let mut branch = Branch::SERVED;
        for wait in waits {
            let is_own_disk = matches!(wait, Wait::Disk | Wait::DiskWithin(_));
            // A caller tries another machine only with a call, and makes none until such a timer has ended.
            let holds_calls = matches!(wait, Wait::Timer(Timeout::Breaker | Timeout::Ejection | Timeout::ReadOnly, _));
            if holds_calls && branch.ends.iter().any(|end| matches!(end, End::Timer(_, Timeout::Request, _))) {
                branch = self.follow(id, wait);
            } else if !(branch.ends.iter().any(is_preliminary) || is_own_disk && branch.is_blocked()) {
                branch = branch.then(|| self.follow(id, wait));
            } else if let Some(next) = Some(self.follow(id, wait)).filter(Branch::is_blocked) {
                branch = if branch.is_blocked() {
                    branch.and(next)
                } else {
                    Branch { progress: Progress::Served, ..branch }.then(|| next)
                };
            }
        }
        branch
    }

    fn answer(&mut self, id: MachineId, other: MachineId, goal: Goal) -> Branch {
        let (link, answer) = (self.link(id, other).then(|| self.link(other, id)), self.ask(other, goal));
        let own = [other, self.host(other)];
        let is_own = |end: &End| matches!(end, End::Fault(id, Defect::Down | Defect::Frozen) if own.contains(id));
        match link.progress {
            // The link with a machine that doesn't run is of no interest yet.
            _ if answer.ends.iter().any(is_own) => answer,
            Progress::Stuck => link.and(answer),
            _ => link.then(|| answer),
        }
    }

    /// Follows the quickest branches that are enough. If too few end by themselves, it follows those that a repair would end.
    fn quorum(&mut self, id: MachineId, needed: usize, waits: &[Wait]) -> Branch {
        let Some(last) = needed.checked_sub(1) else { return Branch::SERVED };
        let (mut branches, mut healthy) = (Vec::new(), 0);
        for wait in waits {
            let branch = self.follow(id, wait);
            healthy += usize::from(branch.progress == Progress::Served && branch.ends.is_empty());
            if healthy == needed {
                return Branch::SERVED;
            }
            branches.push(branch);
        }
        drop_stand_ins(waits, &mut branches);
        sort::by_key(
            &mut branches,
            |branch| if needed == 1 { branch.rank() } else { (0, branch.progress, branch.ends.len()) },
        );
        let progress = branches.get(last).map_or(Progress::Stuck, |it| it.progress);
        let is_futile = branches.iter().filter(|it| !it.is_futile).count() < needed;
        let has_repair = !is_futile && branches.iter().any(|it| !it.is_futile && it.is_blocked());
        let mut quorum = Branch { progress, is_futile, ..Branch::SERVED };
        for (rank, branch) in branches.into_iter().enumerate() {
            let counts = match quorum.progress {
                Progress::Served => rank <= last,
                Progress::Within(_) => rank == last,
                Progress::Stuck => branch.progress == Progress::Stuck && !(branch.is_futile && has_repair),
            };
            if counts {
                quorum.add(branch);
            }
        }
        let answers = || {
            waits
                .iter()
                .filter_map(|wait| if let Wait::Answer(from, goal) = wait { Some((*from, *goal)) } else { None })
        };
        // A machine's own disk can be one of the copies.
        let own = waits.iter().filter(|wait| **wait == Wait::DiskPerRequest).count();
        match answers().next().filter(|_| answers().count() + own == waits.len() && needed > own) {
            Some((_, goal)) => quorum.for_need(|| Need {
                by: id,
                goal,
                count: needed - own,
                from: answers().map(|(from, _)| from).collect(),
            }),
            None => quorum,
        }
    }

    /// Returns the machine whose power and links a machine uses: a pod's node, or else itself.
    fn host(&self, id: MachineId) -> MachineId {
        self.world.network().host(id).unwrap_or(id)
    }

    fn machine(&self, id: MachineId, goal: Goal) -> Branch {
        let (machine, host) = (self.world.machine(id), self.host(id));
        if host != id && matches!(self.world.machine(host).status(), Status::Down | Status::Frozen) {
            return self.machine(host, Goal::Reply);
        }
        let only_connects = matches!(goal, Goal::Connect | Goal::Probe(ProbeTarget::Port));
        let is_request = !only_connects
            && matches!(
                goal,
                Goal::Serve | Goal::Accept | Goal::Forward(_) | Goal::Check { deep: true } | Goal::Probe(_)
            );
        let has_no_program = machine.process().and_then(Node::keepalived).is_some_and(|it| !it.is_program_up());
        let defect = match machine.status() {
            Status::Frozen if only_connects => return Branch::SERVED,
            Status::Up if (is_request || goal == Goal::Copy) && has_no_program => {
                return Branch::stuck(End::Fault(id, Defect::ProgramDown));
            }
            Status::Booting | Status::Starting => {
                return Branch::timer(id, Timeout::Start, self.world.start_left_us(id));
            }
            Status::Up if matches!(goal, Goal::Check { .. }) && has_no_agent(machine) => {
                return Branch::stuck(End::Fault(id, Defect::AgentDown));
            }
            Status::Down | Status::Crashed => Defect::Down,
            Status::Frozen => Defect::Frozen,
            Status::Up if is_request && machine.process().is_some_and(Node::is_gray) => Defect::Gray,
            Status::Up if machine.slow_permille() > USUAL => {
                let slow = if self.world.machine(host).slow_permille() > USUAL { host } else { id };
                return Branch::delayed(Some(End::Fault(slow, Defect::Slow)));
            }
            Status::Up => return Branch::delayed((machine.waiting() >= LONG_QUEUE).then_some(End::Load(id))),
        };
        let fault = Branch::stuck(End::Fault(id, defect));
        match self.run.supervisor_us(id) {
            Some(left_us) => fault.failure().then(|| Branch::timer(id, Timeout::Supervisor, left_us)),
            None => fault,
        }
    }

    fn link(&self, from: MachineId, to: MachineId) -> Branch {
        self.link_within(from, to, self.world.config().clients.timeout_us)
    }

    /// Looks at the way from one machine to another. A delay blocks it if a round trip can outlast the limit.
    fn link_within(&self, from: MachineId, to: MachineId, limit_us: Micros) -> Branch {
        let (link, from, to) = (self.world.network().link(from, to), self.host(from), self.host(to));
        let fault = |defect: fn(MachineId) -> Defect| End::Fault(from.min(to), defect(from.max(to)));
        if from == to {
            return Branch::SERVED;
        }
        if !self.world.network().passes(from, to) {
            return Branch::stuck(fault(Defect::Cut));
        }
        match (link.extra_us > 0).then(|| fault(Defect::Delayed)) {
            Some(delay) if 2 * (link.spec.latency_hi_us + link.extra_us) > limit_us => Branch::stuck(delay),
            delay => Branch::delayed((link.extra_loss_ppm > 0).then(|| fault(Defect::Lossy)).or(delay)),
        }
    }

    /// Looks at a disk. It blocks a wait if it is full, or if a sync outlasts the limit.
    fn disk(&self, id: MachineId, limit_us: Micros) -> Branch {
        let disk = self.world.machine(id).disk();
        if disk.is_full() {
            return Branch::stuck(End::Fault(id, Defect::DiskFull));
        }
        match (disk.slow_permille() > USUAL).then_some(End::Fault(id, Defect::DiskSlow)) {
            Some(slow) if disk.sync_us() > limit_us => Branch::stuck(slow),
            slow => Branch::delayed(slow),
        }
    }
}
