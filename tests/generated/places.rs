//! Compares the place that a caption names with where the requests failed, and the objectives with the incidents.
//!
//! The requests are followed by the IDs in the processes' messages, which the trace doesn't have.

use std::collections::BTreeMap;

use ha_lab_engine::explain::chain::End;
use ha_lab_engine::explain::{Condition, Reason, Shortage, Situation};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Objective, Run, Scenario};
use ha_lab_sim::{Event, MachineId, Micros, Output, SimTime, Sink};
use ha_lab_systems::ha::message::{Answer, Message, RequestId};
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::service::{self, Hop, Tier};
use ha_lab_systems::ha::{Ha, Layout};
use ha_lab_systems::measure::Attainment;
use ha_lab_text::playback::caption::Impact;
use ha_lab_text::{Lang, Names};
use ha_lab_view::playback::narration::Narration;

use crate::description::Description;
use crate::generator::generate;
use crate::naive::SECOND;
use crate::search::{Findings, check_seeds, search};

const PLACE: &str = "the caption names the tier in which most requests failed";
const RECOVERY: &str = "the recovery objective is missed exactly if an incident was longer";
const AVAILABILITY: &str = "the availability objective is missed exactly if the availability is lower";
const LOSS: &str = "the loss objective is missed only if more writes were lost";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_captions_name_where_requests_fail_and_objectives_follow_the_incidents() {
    search(52, generate, check, &[PLACE, RECOVERY, AVAILABILITY, LOSS]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_captions_name_the_place_while_a_node_restarts() {
    check_seeds(&[754, 1_007], generate, check, &[PLACE]);
}

/// In these seeds, a partition cuts two hops, and the clients' breaker opens in front of a dead load balancer.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_captions_also_name_the_nearer_place() {
    check_seeds(&[119, 150], generate, check, &[PLACE]);
}

/// The last machine that got, rejected or answered a request. It is `None` for a request that was still moving in the second half of
/// its timeout, which is late but has failed at no one place.
type Last = Option<MachineId>;

/// The users' requests that weren't served in time, with the time at which each was sent.
#[derive(Default)]
struct Unserved {
    now: SimTime,
    timeout_us: Micros,
    requests: BTreeMap<RequestId, (SimTime, Last)>,
}

impl Unserved {
    fn reach(&mut self, id: RequestId, machine: MachineId) {
        let is_early = self.requests.get(&id).is_some_and(|(sent, _)| 2 * self.now.since(*sent) < self.timeout_us);
        if let Some(last) = self.in_time(id) {
            *last = is_early.then_some(machine);
        }
    }

    fn in_time(&mut self, id: RequestId) -> Option<&mut Last> {
        self.requests
            .get_mut(&id)
            .filter(|(sent, _)| self.now.since(*sent) < self.timeout_us)
            .map(|(_, machine)| machine)
    }
}

impl Sink<Ha> for Unserved {
    fn event(&mut self, at: SimTime, _: u64, _: &Event<Ha>) {
        self.now = at;
    }

    fn answer(&mut self, machine: MachineId, _: u64, effects: &[Output<Ha>]) {
        for effect in effects {
            match *effect {
                Output::Note(_, Note::Issued { id, .. }) if !id.is_probe && id.own().is_none() => {
                    self.requests.insert(id, (self.now, Some(machine)));
                }
                Output::Note(_, Note::Finished { id, outcome: Outcome::Done, .. }) if self.in_time(id).is_some() => {
                    self.requests.remove(&id);
                }
                Output::Note(_, Note::Service(service::Note::Rejected { id, .. }))
                    if let Some(last) = self.in_time(id) =>
                {
                    *last = Some(machine);
                }
                Output::Stream(to, Message::Request { id, .. }) => self.reach(id, to),
                Output::Stream(_, Message::Response { id, answer: Answer::Done { .. }, .. }) => self.reach(id, machine),
                _ => {}
            }
        }
    }
}

/// Returns a machine's tier. The ingress counts as a load balancer, and a proxy as the database.
fn tier(layout: &Layout, machine: MachineId) -> Tier {
    match layout.tier(layout.part(machine)) {
        Tier::Ingress => Tier::LoadBalancers,
        Tier::Kubernetes => Tier::Apps,
        Tier::Router => Tier::Database,
        tier => tier,
    }
}

/// Returns the tiers that a sentence is about. One about missing app servers is also about their load balancer.
fn named(situation: &Situation, layout: &Layout) -> Vec<Tier> {
    let of = |machines: &[MachineId]| machines.iter().map(|machine| tier(layout, *machine)).collect();
    let machines = |ends: &[End]| ends.iter().flat_map(|end| end.machines()).collect::<Vec<_>>();
    match situation {
        Situation::Mistaken(belief) => of(&[belief.about()]),
        Situation::Faulty(defect, all) if !layout.is_pool() => {
            of(&all.iter().flat_map(|id| End::Fault(*id, *defect).machines()).collect::<Vec<_>>())
        }
        Situation::Failing(Reason::Unknown(point)) => of(&[point.fate.machine]),
        Situation::Failing(Reason::Timer(machine, _, ends)) => of(&[machines(ends), vec![*machine]].concat()),
        Situation::Failing(Reason::Blocked(Shortage::Route(..) | Shortage::Unknown, ends)) => of(&machines(ends)),
        Situation::Failing(Reason::PacketLoss(_)) => Tier::ALL.to_vec(),
        Situation::Failing(Reason::NoBackend(..) | Reason::Pending { .. }) => vec![Tier::LoadBalancers],
        Situation::Failing(Reason::ShortTimeout(..))
        | Situation::Faulty(..)
        | Situation::PoolOverloaded(_)
        | Situation::Tiers(
            Condition::TierDown(Tier::Apps)
            | Condition::Kubernetes(..)
            | Condition::BreakerOpen(Hop::Backends)
            | Condition::BulkheadFull(Hop::Backends),
        ) => vec![Tier::LoadBalancers, Tier::Apps],
        Situation::RetryStormAfterFailover => vec![Tier::Apps],
        Situation::Tiers(condition) => match condition {
            Condition::ZoneDown(_) | Condition::ZonesCut { .. } | Condition::ZonesCutOff { .. } => Tier::ALL.to_vec(),
            Condition::SlowDependency | Condition::DependencyFails => vec![Tier::Apps, Tier::Dependency],
            Condition::Stampede | Condition::WaitingForDatabase => vec![Tier::Apps, Tier::Database],
            Condition::RateLimited(tier) => vec![*tier],
            Condition::BreakerOpen(Hop::Service) => vec![Tier::Clients],
            Condition::RetryStorm
            | Condition::Overloaded
            | Condition::Shedding
            | Condition::ReadOnly
            | Condition::BreakerOpen(_)
            | Condition::BulkheadFull(_) => vec![Tier::Apps],
            Condition::Starting(machines) | Condition::OutOfRotation(machines) | Condition::CacheLost(machines) => {
                of(machines)
            }
            Condition::Fallback(_) => Vec::new(),
            Condition::TierDown(_) => vec![Tier::LoadBalancers],
            _ => of(layout.entry_points()),
        },
        Situation::Healthy(..) | Situation::Running | Situation::Recovered(..) => Vec::new(),
        _ => vec![Tier::Database],
    }
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let (timeout_us, mut run) = (scenario.clients.timeout_us, Run::new(scenario, scenario.seed));
    let mut unserved = Unserved { timeout_us, ..Unserved::default() };
    run.start(&mut (&mut unserved as &mut dyn Sink<Ha>));
    run.run_until(SimTime::from_us(scenario.until_us + timeout_us), &mut (&mut unserved as &mut dyn Sink<Ha>));
    let mut player = Player::new(scenario.clone());
    for now in (SECOND..scenario.until_us).step_by(1_370_000).map(SimTime::from_us) {
        player.play(now, || false);
        let (caption, layout) = (Narration::of(&player).caption, run.layout());
        // A caption may follow a change at once, or only when its requests have timed out. So the tier has to be the same in both.
        let most = |age: std::ops::Range<Micros>| {
            let failed = unserved.requests.values().filter(|(sent, _)| *sent <= now && age.contains(&now.since(*sent)));
            let tiers: Vec<_> = failed.map(|(_, machine)| machine.map(|machine| tier(layout, machine))).collect();
            Tier::ALL.iter().copied().find(|tier| {
                tiers.len() >= 3 && 4 * tiers.iter().filter(|it| **it == Some(*tier)).count() >= 3 * tiers.len()
            })
        };
        let is_about_requests = !matches!(caption.impact, Impact::Up | Impact::Unknown)
            && !matches!(caption.situation, Situation::SplitBrain(_));
        if let Some(tier) =
            most(0..SECOND).filter(|tier| is_about_requests && most(timeout_us..timeout_us + SECOND) == Some(*tier))
        {
            let others = Situation::Failing(Reason::Blocked(Shortage::Unknown, caption.other_faults.clone()));
            let sentences = [Some(caption.situation.clone()), caption.also.clone().map(Situation::Tiers), Some(others)];
            findings.require(PLACE, sentences.iter().flatten().any(|it| named(it, layout).contains(&tier)), || {
                format!(
                    "at {} µs, they fail at {tier:?}: {}",
                    now.us(),
                    caption.text(Lang::En, &Names::of(player.world().config()))
                )
            });
        }
    }
    check_objectives(&player, findings);
}

fn check_objectives(player: &Player, findings: &mut Findings) {
    let (recorder, now) = (player.metrics_recorder(), player.now());
    let Objective { availability_ppm, rto_us, rpo_writes, .. } = player.scenario().objective;
    let (results, incidents) = (
        recorder.attainments(now, availability_ppm, rto_us, player.scenario().objective.rpo()),
        recorder.service_incidents(now),
    );
    let details = || format!("{results:?}, but {incidents:?}");
    // An incident's length is defined in docs/metrics.md.
    let is_too_long = incidents.iter().any(|incident| {
        let failing_us = incident.down_us + incident.degraded_us;
        rto_us < if 4 * incident.down_us >= 3 * failing_us { incident.unavailable_us } else { failing_us }
    });
    findings.require(RECOVERY, (results.recovery == Attainment::Missed) == is_too_long, details);
    let is_too_low =
        recorder.run_availability(now).is_some_and(|share| share.fraction() < f64::from(availability_ppm) / 1e6);
    findings.require(AVAILABILITY, (results.availability == Attainment::Missed) == is_too_low, details);
    findings.require(
        LOSS,
        results.data_loss != Attainment::Missed || recorder.losses().lost > rpo_writes.into(),
        details,
    );
}
