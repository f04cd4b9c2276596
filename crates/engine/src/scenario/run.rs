//! A run: a simulated world and its fault plan.

mod applied;
mod growth;
mod lag;
mod memory;
mod own_value;
mod settings;
mod supervision;

use ha_lab_sim::{Fault, Machine, MachineId, Origin, SimTime, Sink, Status, TraceHash, World};
use ha_lab_systems::event_loop;
use ha_lab_systems::ha::inspect::{best_standby, current_master};
use ha_lab_systems::ha::kubernetes::inspect::is_free_slot;
use ha_lab_systems::ha::manager::EnsembleConfig;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::roles::{Roles, Watch};
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::shards::Worker;
use ha_lab_systems::ha::{Ha, Layout, Node, Shape, timer_to_fire};

pub use self::applied::AppliedAction;
use self::supervision::Supervision;
use super::action::{ANY, Action, Kind, Target, TargetsMut};
use super::action_error::ActionError;
use super::document::Scenario;
use super::plan::{Plan, Planned};
use super::ranges;
use super::schedule::Schedule;
use super::write::to_value;
use crate::families::{self, Referee, StepError};

/// The maximum number of skipped actions that are recorded.
const SKIPPED: usize = 64;

/// A world with its plan of scheduled and random faults.
///
/// Actions run after all events in the same microsecond, so a run is determined by the scenario, the seed, and the
/// user's actions with their times.
///
/// ```no_run
/// use ha_lab_engine::scenario::{Action, Run, Scenario, Target};
/// use ha_lab_sim::SimTime;
///
/// let mut run = Run::new(&Scenario::default(), 7);
/// run.start(&mut ());
/// run.run_until(SimTime::from_us(10_000_000), &mut ());
/// run.act(&Action::MachineCrash { on: Target::Master }, &mut ()).unwrap();
/// run.run_until(SimTime::from_us(30_000_000), &mut ());
/// ```
#[derive(Clone, Debug)]
pub struct Run {
    pub(crate) world: World<Ha>,
    plan: Plan,
    roles: Roles,
    pub(crate) zones: Vec<Vec<MachineId>>,
    skipped: Vec<Skipped>,
    supervision: Option<Supervision>,
    /// The number of writes and of reads of the user's own value.
    own_requests: [u8; 2],
    /// The values that the user has given those writes.
    written_values: Vec<String>,
    referee: Option<Box<dyn Referee>>,
}

/// A planned action that could not be applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Skipped {
    /// The time at which the action was due.
    pub at: SimTime,
    /// The action.
    pub action: Action,
    /// The reason it was skipped.
    pub why: ActionError,
}

impl Run {
    /// Creates a run at time zero, with no machine started. The scenario must be valid.
    pub fn new(scenario: &Scenario, seed: u64) -> Self {
        debug_assert!(scenario.validate().is_ok(), "{:?}", scenario.validate());
        let world = World::new(seed, scenario.world(seed));
        let layout = &world.config().layout;
        let find = |zone: &Vec<Target>| zone.iter().filter_map(|target| layout.machine(*target)).collect();
        let zones = scenario.network.zones.iter().map(find).collect();
        let roles = Roles::of(world.config());
        let supervision = scenario.machines.supervisor.map(Supervision::new);
        Self {
            plan: Plan::new(scenario, seed),
            supervision,
            roles,
            zones,
            skipped: Vec::new(),
            own_requests: [0; 2],
            written_values: Vec::new(),
            referee: families::referee(world.config()),
            world,
        }
    }

    /// Starts every machine that is initially up.
    pub fn start(&mut self, sink: &mut impl Sink<Ha>) {
        self.world.start(&mut Watch { roles: &mut self.roles, sink: &mut (sink as &mut dyn Sink<Ha>) });
    }

    /// Returns the simulated world.
    pub fn world(&self) -> &World<Ha> {
        &self.world
    }

    /// Returns the layout, which assigns each machine its function.
    pub fn layout(&self) -> &Layout {
        &self.world.config().layout
    }

    /// Returns the system's structural properties.
    pub fn shape(&self) -> Shape {
        self.world.config().shape()
    }

    /// Returns the current simulated time.
    pub fn now(&self) -> SimTime {
        self.world.now()
    }

    /// Returns the time of the next event or planned action.
    pub fn next_at(&self) -> Option<SimTime> {
        self.world.next_at().into_iter().chain(self.plan.next_at()).min()
    }

    /// Returns the scenario's scheduled actions.
    pub fn schedule(&self) -> &Schedule {
        &self.plan.schedule
    }

    /// Cancels or restores scheduled actions, including those that are due in this microsecond.
    pub(crate) fn change_schedule(&mut self, change: &Action) {
        self.plan.schedule.apply(change);
    }

    /// Replaces the schedule, and injects no random fault after `calm_from`.
    pub(crate) fn replace_plan(&mut self, schedule: Schedule, calm_from: SimTime) {
        (self.plan.schedule, self.plan.calm_from) = (schedule, calm_from);
    }

    /// Returns the first 64 planned actions that could not be applied.
    pub fn skipped(&self) -> &[Skipped] {
        &self.skipped
    }

    /// Runs all events and planned actions up to and including `until`, and advances the clock to that time.
    pub fn run_until(&mut self, until: SimTime, sink: &mut impl Sink<Ha>) {
        while let Some(at) = self.plan.next_at().filter(|at| *at <= until) {
            self.run_world_until(at, sink);
            self.next_planned(sink);
        }
        self.run_world_until(until, sink);
    }

    /// Runs one event or planned action. Returns false if none is left.
    pub fn advance(&mut self, sink: &mut impl Sink<Ha>) -> bool {
        match (self.world.next_at(), self.plan.next_at()) {
            (event, Some(planned)) if event.is_none_or(|event| planned < event) => {
                self.run_world_until(planned, sink);
                self.next_planned(sink);
                true
            }
            _ => self.advance_world(sink),
        }
    }

    /// Applies a user action now, after all other events in this microsecond.
    ///
    /// # Errors
    ///
    /// Returns why the action can't be applied. The remaining events of the microsecond run either way.
    pub fn act(&mut self, action: &Action, sink: &mut impl Sink<Ha>) -> Result<(), ActionError> {
        self.run_until(self.now(), sink);
        check_ranges(action)?;
        self.execute(Origin::Hand, action, sink)
    }

    /// Checks whether a user action can be applied now, assuming the current microsecond has finished.
    ///
    /// # Errors
    ///
    /// Returns why the action can't be applied.
    pub fn can(&self, action: &Action) -> Result<(), ActionError> {
        check_ranges(action)?;
        self.faults_that_change(Origin::Hand, action).map(drop)
    }

    /// Resolves a target to the machine it currently refers to.
    ///
    /// # Errors
    ///
    /// Fails if the machine doesn't exist or no machine has the role.
    pub fn resolve(&self, target: Target) -> Result<MachineId, ActionError> {
        let found = match target {
            Target::Master | Target::Leader if let Some(referee) = &self.referee => referee.master(&self.world),
            // A program can go back to the master of an older epoch.
            Target::Master if self.world.config().is_scripted() => current_master(&self.world).or(self.roles.master),
            Target::Master => self.roles.master,
            Target::OldMaster => self.roles.old,
            Target::VipHolder => self.roles.vip_holder,
            Target::Leader => self.roles.leader.filter(|_| self.shape().has_ensemble()),
            Target::Standby if !self.shape().has_roles() => None,
            Target::Standby => best_standby(&self.world),
            _ => return self.layout().machine(target).ok_or(ActionError::NoSuchMachine(target)),
        };
        found.ok_or(ActionError::NobodyIs(target))
    }

    /// Returns what applies the system's own rules to the run, if it has any.
    pub(crate) fn referee(&self) -> Option<&dyn Referee> {
        self.referee.as_deref()
    }

    /// Runs the world's events up to and including `until`.
    fn run_world_until(&mut self, until: SimTime, sink: &mut impl Sink<Ha>) {
        while self.referee.is_some() && self.world.next_at().is_some_and(|at| at <= until) {
            self.advance_world(sink);
        }
        event_loop::run_until(&mut self.world, until, &mut self.roles, sink);
    }

    /// Runs the world's next event. Returns false if there is none.
    fn advance_world(&mut self, sink: &mut impl Sink<Ha>) -> bool {
        let has_advanced = event_loop::advance(&mut self.world, &mut self.roles, sink);
        if self.referee.as_mut().is_some_and(|referee| referee.ends_run(&self.world)) {
            self.world.halt();
        }
        has_advanced
    }

    fn next_planned(&mut self, sink: &mut impl Sink<Ha>) {
        match self.plan.pop() {
            Some(Planned::Random(fault)) => {
                let is_on_free_slot = fault.machine().is_some_and(|machine| is_free_slot(&self.world, machine));
                if let Some(fault) = self.on_kubernetes(fault).filter(|_| !is_on_free_slot) {
                    self.apply(Origin::Random, fault, sink);
                }
            }
            Some(Planned::Recurring(index, action)) => {
                let undo = self.apply_recurring(action, sink).and_then(|done| done.undo());
                // A `heal` would also restore links that other faults have cut.
                self.plan.done(index, if undo == Some(Action::Heal) { Some(Action::EndPartition) } else { undo });
            }
            // The undo may fail if the fault was already reverted or superseded in the meantime.
            Some(Planned::Undo(action)) => drop(self.execute(Origin::Random, &action, sink)),
            Some(Planned::Scheduled(action)) => {
                if let Err(why) = self.execute(Origin::Schedule, &action, sink)
                    && self.skipped.len() < SKIPPED
                    && why != StepError::Ended.into()
                    && !(matches!(why, ActionError::NoSuchPod(_)) && self.is_for_all_pods(&action))
                {
                    self.skipped.push(Skipped { at: self.now(), action, why });
                }
            }
            Some(Planned::Check(joining)) => self.continue_joining(joining, sink),
            Some(Planned::Supervise) => self.supervise(sink),
            Some(Planned::Restart(machine, origin)) => self.restart_after_stop(machine, origin, sink),
            Some(Planned::Nothing) | None => {}
        }
    }

    /// Whether a planned restart has to wait for an orderly stop to end, as `systemctl start` does.
    fn restart_waits(&self, origin: Origin, machine: MachineId) -> bool {
        let state = self.world.machine(machine);
        origin != Origin::Hand
            && state.status() == Status::Up
            && state.process().is_some_and(Node::is_stopping)
            && !self.layout().is_pod(machine)
    }

    fn restart_after_stop(&mut self, machine: MachineId, origin: Origin, sink: &mut impl Sink<Ha>) {
        let state = self.world.machine(machine);
        if state.process().is_some_and(Node::is_stopping) {
            self.plan.restart_later(machine, origin, self.now());
        } else if state.status() == Status::Crashed {
            self.apply(origin, Fault::Restart(machine), sink);
        }
    }

    /// Applies a recurring action and returns it with its roles resolved, or `None` if it can't be applied.
    fn apply_recurring(&mut self, mut action: Action, sink: &mut impl Sink<Ha>) -> Option<Action> {
        self.resolve_roles(&mut action).ok()?;
        self.execute(Origin::Random, &action, sink).ok()?;
        Some(action)
    }

    /// Replaces each role in the action with the machine that currently has it.
    fn resolve_roles(&self, action: &mut Action) -> Result<(), ActionError> {
        for target in action.row(ANY, ANY).targets.targets() {
            if !target.is_place() {
                *target = Target::of(self.layout(), self.resolve(*target)?);
            }
        }
        Ok(())
    }

    fn apply(&mut self, origin: Origin, fault: Fault<Ha>, mut sink: &mut dyn Sink<Ha>) {
        if let Some(supervision) = &mut self.supervision {
            supervision.observe(origin, &fault);
        }
        self.world.apply(origin, &fault, &mut Watch { roles: &mut self.roles, sink: &mut sink });
    }

    /// Resolves the action's targets and applies it.
    fn execute(&mut self, origin: Origin, action: &Action, sink: &mut impl Sink<Ha>) -> Result<(), ActionError> {
        let faults = self.faults_that_change(origin, action)?;
        if let Action::Set { option, to } = *action {
            self.world.reconfigure(self.config_with(option, to)?);
        }
        for fault in faults {
            match fault {
                Fault::Command(_, Command::Own(request)) => {
                    self.record_request(request, action);
                    self.apply(origin, fault, sink);
                }
                Fault::Restart(on) if self.restart_waits(origin, on) => self.plan.restart_later(on, origin, self.now()),
                Fault::Command(_, Command::AddApp(app)) => self.add_app(origin, app, sink),
                Fault::Command(_, Command::AddNode(node)) => {
                    let beside = if let Action::AddNodeBeside { on } = *action { Some(self.node(on)?) } else { None };
                    self.add_node(origin, node, beside, sink);
                }
                _ => self.apply(origin, fault, sink),
            }
        }
        self.plan.schedule.apply(action);
        Ok(())
    }

    /// Returns the faults that implement an action, or an error if none of them would change anything.
    fn faults_that_change(&self, origin: Origin, action: &Action) -> Result<Vec<Fault<Ha>>, ActionError> {
        if let Some(changes) = self.plan.schedule.is_changed_by(action) {
            return if changes { Ok(Vec::new()) } else { Err(ActionError::SoAlready) };
        }
        let faults: Vec<_> = self.faults(action)?.into_iter().filter_map(|fault| self.on_kubernetes(fault)).collect();
        let changes = |fault: &Fault<Ha>| match *fault {
            Fault::Command(on, Command::Recover) => {
                let machine = self.world.machine(on);
                // Queued input may also be the cause of the problem.
                let gray = machine.process().is_some_and(Node::is_gray) || machine.waiting() > 0;
                gray || machine.disk().image().bad_release || machine.disk().image().crashes_at_start
            }
            Fault::Restart(on) if self.restart_waits(origin, on) => true,
            // Skip the repair if the process was restarted in the meantime, even if it is now frozen.
            Fault::Restart(on) if origin == Origin::Random && self.world.machine(on).status().has_process() => false,
            _ => self.world.would_change(fault),
        };
        if faults.iter().any(changes) { Ok(faults) } else { Err(ActionError::SoAlready) }
    }

    /// Returns the faults that implement an action.
    fn faults(&self, action: &Action) -> Result<Vec<Fault<Ha>>, ActionError> {
        if let Some(rule) = families::rules_out(action, self.world.config()) {
            return Err(StepError::Unsupported(rule).into());
        }
        if let Some(referee) = &self.referee
            && let Some(fault) = referee.fault(self, action)?
        {
            return Ok(vec![fault]);
        }
        let needs_data = matches!(
            action,
            Action::PoisonWrite | Action::RestoreBackup { .. } | Action::Promote { .. } | Action::Switchover { .. }
        );
        if (needs_data || action.is_operation()) && !self.shape().stores_data {
            return Err(ActionError::Stateless);
        }
        if let Some(commands) = self.kubernetes_commands(action)? {
            return Ok(commands);
        }
        if let Some(faults) = self.service_faults(action)? {
            return Ok(faults);
        }
        let mut action = match *action {
            Action::DropMessage { from, to, position } => {
                let fault = self.world.drop_fault(self.resolve(from)?, self.resolve(to)?, position.into());
                return Ok(vec![fault.ok_or(ActionError::NoMessage)?]);
            }
            Action::Write { from, on, .. }
            | Action::Add { from, on, .. }
            | Action::Insert { from, on }
            | Action::Read { from, on } => {
                return Ok(vec![self.own_request(action, from, on)?]);
            }
            Action::FireTimer { on } => {
                let machine = self.running(on, self.resolve(on)?)?;
                let timer = timer_to_fire(self.world.machine(machine)).ok_or(ActionError::NoTimer(on))?;
                return Ok(vec![Fault::Command(machine, Command::FireTimer(timer))]);
            }
            Action::LargeWrite { .. } => return self.large_write(action),
            Action::PauseApply { on } | Action::ResumeApply { on } | Action::Reinit { on } => {
                return self.standby_command(action, on);
            }
            Action::EndPartition if !self.world.network().has_cut_link() => Action::Heal,
            Action::DatabaseCrash { on } if self.world.config().agent().is_none() => Action::ProcessCrash { on },
            Action::Restart { on } | Action::DatabaseRestart { on }
                if let machine = self.resolve(on)?
                    && has_no_agent(self.world.machine(machine)) =>
            {
                return Ok(vec![Fault::Command(machine, Command::ServiceStart)]);
            }
            Action::DatabaseRestart { on }
                if self.world.config().agent().is_none() || self.running(on, self.resolve(on)?).is_err() =>
            {
                Action::Restart { on }
            }
            _ => action.clone(),
        };
        if action.row(ANY, ANY).kind == Kind::Order {
            return self.operator_commands(&action);
        }
        let is_for_any_server = matches!(
            action,
            Action::Gray { .. } | Action::BadCanary { .. } | Action::CrashLoop { .. } | Action::Recover { .. }
        );
        let pairs = match action.row(ANY, ANY).targets {
            TargetsMut::Groups(groups) => return Ok(vec![self.partition(groups)?]),
            TargetsMut::Node(on) if is_for_any_server => self.server(*on).map(|server| vec![(server, server)])?,
            targets => self.machine_pairs(targets)?,
        };
        let mut faults: Vec<_> = pairs.into_iter().filter_map(|(m, n)| action.row(m, n).fault).collect();
        match action.row(ANY, ANY).targets {
            TargetsMut::Machine(on) | TargetsMut::Node(on) => {
                faults.iter().try_for_each(|fault| self.check_deliverable(*on, fault))?;
            }
            // Restoring power doesn't reboot a frozen machine.
            TargetsMut::Zone(_) => faults.retain(|fault| {
                let is_frozen = |on: MachineId| self.world.machine(on).status() == Status::Frozen;
                !matches!(fault, Fault::Restart(on) if is_frozen(*on))
            }),
            _ => {}
        }
        Ok(faults)
    }

    /// Checks that a command can be delivered. Commands need a running process, except for installing a good release.
    fn check_deliverable(&self, target: Target, fault: &Fault<Ha>) -> Result<(), ActionError> {
        let Fault::Command(machine, command) = *fault else { return Ok(()) };
        if command != Command::Recover {
            self.running(target, machine)?;
        }
        let process = self.world.machine(machine).process();
        let has_backup = || process.is_some_and(|process| process.data_nodes().any(|node| node.backup().is_some()));
        if command == Command::Restore && !has_backup() { Err(ActionError::NoBackup(target)) } else { Ok(()) }
    }

    /// Returns the machine pairs an action applies to: the ends of a link, or the same machine twice.
    fn machine_pairs(&self, targets: TargetsMut<'_>) -> Result<Vec<(MachineId, MachineId)>, ActionError> {
        let pair = |a: Target, b: Target| {
            let (a, b) = (self.resolve(a)?, self.resolve(b)?);
            if a == b { Err(ActionError::SameMachine) } else { Ok((a, b)) }
        };
        let layout = self.layout();
        let each = |machines: &[MachineId]| machines.iter().map(|machine| (*machine, *machine)).collect();
        Ok(match targets {
            TargetsMut::Machine(on) | TargetsMut::Server(on) => each(&[self.resolve(*on)?]),
            TargetsMut::Node(on) => each(&[self.node(*on)?]),
            TargetsMut::Way(from, to, both_ways) => {
                let (from, to) = pair(*from, *to)?;
                if both_ways { vec![(from, to), (to, from)] } else { vec![(from, to)] }
            }
            TargetsMut::Link((first, second)) => vec![pair(*first, *second)?],
            TargetsMut::Zone(zone) => each(&self.powered_by(zone)?),
            TargetsMut::Nodes => each(&layout.data),
            // ZooKeeper has no quota.
            TargetsMut::Manager => {
                let config = self.world.config();
                let is_like_etcd = config.ensemble().is_some_and(EnsembleConfig::is_like_etcd);
                each(if is_like_etcd { config.members() } else { &[] })
            }
            TargetsMut::Clients => each(&layout.clients),
            TargetsMut::Client => each(&layout.clients[..1]),
            TargetsMut::Network
            | TargetsMut::Groups(_)
            | TargetsMut::Heir(_)
            | TargetsMut::Shard(_)
            | TargetsMut::Schedule
            | TargetsMut::Request(..)
            | TargetsMut::ZoneLink(..) => {
                vec![(ANY, ANY)]
            }
        })
    }

    /// Resolves a target that must be a data node.
    pub(crate) fn node(&self, target: Target) -> Result<MachineId, ActionError> {
        let machine = self.resolve(target)?;
        self.layout().data_index(machine).map(|_| machine).ok_or(ActionError::NotADataNode(target))
    }

    /// Returns `machine` if a process is running on it.
    pub(crate) fn running(&self, target: Target, machine: MachineId) -> Result<MachineId, ActionError> {
        let is_running = self.world.machine(machine).status().has_process();
        if is_running { Ok(machine) } else { Err(ActionError::NotRunning(target)) }
    }

    /// Translates an operator command into the commands that this system needs.
    fn operator_commands(&self, action: &Action) -> Result<Vec<Fault<Ha>>, ActionError> {
        let worker = |on: Target| self.running(on, self.node(on)?);
        let send = |id: MachineId, command: Command| Fault::Command(id, command);
        let layout = self.layout();
        Ok(match *action {
            Action::Promote { .. } | Action::Switchover { .. } if self.shape().decider == Decider::Script => {
                return Err(ActionError::ScriptDecides);
            }
            Action::Promote { on } => {
                match self.shape().decider {
                    Decider::Manager if self.world.config().agent().is_none() => {
                        return Err(ActionError::ManagerDecides);
                    }
                    Decider::Members => return Err(ActionError::MembersElect),
                    _ => {}
                }
                let machine = worker(on)?;
                let state = self.world.machine(machine);
                let is_blocked = |process: &Node| {
                    process.data().is_some_and(|node| node.lacks_group_majority(state.local(self.now())))
                };
                if state.process().is_some_and(|process| process.masters().is_some() && !is_blocked(process)) {
                    return Err(ActionError::IsMaster(on));
                }
                self.check_candidate(machine, Some(machine), true)?;
                vec![send(machine, Command::Promote)]
            }
            // Sentinels choose the new master themselves.
            Action::Switchover { .. } if self.shape().decider == Decider::Sentinels => {
                let is_running = |id: &&MachineId| self.world.machine(**id).status().has_process();
                let sentinel =
                    layout.sentinels.iter().find(is_running).ok_or(ActionError::NotRunning(Target::Sentinel(0)))?;
                vec![send(*sentinel, Command::Switchover(None))]
            }
            Action::Switchover { to: target } => {
                let to = target.map(|target| self.node(target)).transpose()?;
                let master = self.running(Target::Master, self.resolve(Target::Master)?)?;
                if let Some(target) = target.filter(|_| to == Some(master)) {
                    return Err(ActionError::IsMaster(target));
                }
                self.check_candidate(master, to, false)?;
                vec![send(master, Command::Switchover(to))]
            }
            // In a cluster the worker asks the manager, and the balancers follow.
            Action::Drain { on } if self.shape().is_managed() => vec![send(worker(on)?, Command::Drain(worker(on)?))],
            Action::Ready { on } if self.shape().is_managed() => vec![send(worker(on)?, Command::Ready(worker(on)?))],
            Action::Drain { on } => self.command_each(&layout.balancers, Command::Drain(self.node(on)?))?,
            Action::Ready { on } => self.command_each(&layout.balancers, Command::Ready(self.node(on)?))?,
            Action::Join { on } if self.world.config().rejoins_by_hand() => vec![send(worker(on)?, Command::Join)],
            Action::Join { .. } | Action::Leave { .. } if !self.shape().is_managed() => {
                return Err(ActionError::NoManager);
            }
            Action::AddNode => vec![self.node_addition()?],
            Action::Skip { on } => vec![self.skip_command(on)?],
            Action::AddNodeBeside { on } => vec![self.node(on).and_then(|_| self.node_addition())?],
            Action::Join { on } => vec![send(worker(on)?, Command::Join)],
            Action::Leave { on } => vec![send(worker(on)?, Command::Leave)],
            Action::AcceptLoss { shard } => vec![send(self.leader_accepting_loss(shard)?, Command::AcceptLoss(shard))],
            Action::AddMember { on } => {
                let (server, leader) = self.member_and_leader(self.running(on, self.resolve(on)?)?, on)?;
                match self.world.machine(leader).process().and_then(Node::member) {
                    Some(member) if !member.may_be_member(server) => {
                        vec![
                            send(server, Command::BeAdded(member.standing())),
                            send(leader, Command::AddMember(server)),
                        ]
                    }
                    _ => return Err(ActionError::IsAMember(on)),
                }
            }
            Action::RemoveMember { on } => {
                let (server, leader) = self.member_and_leader(self.resolve(on)?, on)?;
                vec![send(leader, Command::RemoveMember(server))]
            }
            Action::ForceNewCluster { on } => {
                let server = self.running(on, self.resolve(on)?)?;
                match self.world.machine(server).process().and_then(Node::member) {
                    Some(member) if member.can_stand_alone() => self
                        .abandoned_members(server)
                        .map(Fault::WipeDisk)
                        .chain([send(server, Command::ForceNewCluster)])
                        .collect(),
                    Some(_) => return Err(ActionError::CannotStandAlone(on)),
                    None => return Err(ActionError::NotAServer(on)),
                }
            }
            _ => unreachable!("not an operator command"),
        })
    }

    /// Checks that the Patroni on `asked`, if there is one, accepts a request for another primary.
    fn check_candidate(
        &self,
        asked: MachineId,
        candidate: Option<MachineId>,
        is_forced: bool,
    ) -> Result<(), ActionError> {
        let candidate = candidate.and_then(|machine| Some(self.layout().data_index(machine)? as u8));
        let worker = self.world.machine(asked).process().and_then(Node::holder);
        if has_no_agent(self.world.machine(asked)) {
            Err(ActionError::NotRunning(Target::of(self.layout(), asked)))
        } else if worker.is_some_and(|worker| worker.rejects(candidate, is_forced)) {
            Err(ActionError::NoCandidate)
        } else {
            Ok(())
        }
    }

    /// Returns the worker that owns a shard, according to the manager's leader.
    pub fn owner_of(&self, shard: u8) -> Option<u8> {
        let leader = self.resolve(Target::Leader).ok()?;
        self.world.machine(leader).process()?.member()?.registry().shard(shard)?.owner
    }

    /// Returns the manager's leader if it can accept the shard's data loss and reassign it.
    fn leader_accepting_loss(&self, shard: u8) -> Result<MachineId, ActionError> {
        if !self.shape().is_managed() {
            return Err(ActionError::NoManager);
        }
        let leader = self.resolve(Target::Leader)?;
        let process = self.world.machine(leader).process().filter(|process| process.leads().is_some());
        let Some(member) = process.and_then(Node::member) else { return Err(ActionError::NobodyIs(Target::Leader)) };
        let registry = member.registry();
        match registry.shard(shard) {
            None => Err(ActionError::NoSuchShard(shard)),
            Some(known) if known.owner.is_some() => Err(ActionError::ShardHasOwner(shard)),
            Some(_) if !crate::families::has_heir(registry, shard) => Err(ActionError::NobodyToOwn(shard)),
            Some(_) => Ok(leader),
        }
    }

    /// Returns an ensemble server and the leader that can change its membership.
    fn member_and_leader(&self, server: MachineId, target: Target) -> Result<(MachineId, MachineId), ActionError> {
        let config = self.world.config();
        if !config.shape().has_ensemble() {
            return Err(ActionError::NoManager);
        }
        if !config.members().contains(&server) {
            return Err(ActionError::NotAServer(target));
        }
        let leader = self.resolve(Target::Leader)?;
        // A leader that hasn't committed anything yet doesn't know the ensemble's commit index.
        let member = self.world.machine(leader).process().and_then(Node::member);
        let leads = member.is_some_and(|member| member.serves_as_leader().is_some());
        if leads { Ok((server, leader)) } else { Err(ActionError::NobodyIs(Target::Leader)) }
    }

    /// Returns the other servers that still hold the old ensemble's state. Unless their disks are wiped, they could
    /// form a second ensemble with the same terms, now or after a restart, and Raft can't tell the two apart.
    fn abandoned_members(&self, survivor: MachineId) -> impl Iterator<Item = MachineId> {
        let has_state =
            |id: MachineId| self.world.machine(id).disk().image().member.as_ref().is_some_and(|disk| !disk.is_blank());
        self.world.config().members().iter().copied().filter(move |id| *id != survivor && has_state(*id))
    }

    /// Builds a partition. A machine listed twice, by role and directly, goes in the first group that lists it.
    fn partition(&self, groups: &[Vec<Target>]) -> Result<Fault<Ha>, ActionError> {
        if !(2..=4).contains(&groups.len()) {
            return Err(ActionError::Groups);
        }
        let mut group_of = vec![None; self.layout().machines()];
        for (group, targets) in (0_u8..).zip(groups) {
            for target in targets {
                group_of[self.resolve(*target)?.index()].get_or_insert(group);
            }
        }
        Ok(Fault::partition(group_of.len(), |id| group_of[id.index()].unwrap_or(0)))
    }
}

/// Returns the hash of a scenario's trace up to and including `until`. The hash is the same on every machine and in
/// every build, native or WebAssembly.
pub fn trace_hash(scenario: &Scenario, seed: u64, until: SimTime) -> u64 {
    let mut hash = TraceHash::new(seed);
    let mut run = Run::new(scenario, seed);
    run.start(&mut hash);
    run.run_until(until, &mut hash);
    hash.value()
}

/// Whether a machine's agent has exited, and has left its database running.
pub(crate) fn has_no_agent(machine: &Machine<Ha>) -> bool {
    machine.process().and_then(Node::holder).is_some_and(Worker::has_agent_exited)
}

fn check_ranges(action: &Action) -> Result<(), ActionError> {
    // The most common actions have no numeric fields. Skip the check so that the first click doesn't wait for its
    // setup.
    if matches!(
        action,
        Action::MachineCrash { .. } | Action::ProcessCrash { .. } | Action::Stop { .. } | Action::Restart { .. }
    ) {
        return Ok(());
    }
    ranges::check_action(&to_value(action)).pop().map_or(Ok(()), |problem| Err(ActionError::OutOfRange(problem.into())))
}
