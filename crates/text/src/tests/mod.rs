//! Checks that every text exists in both languages and is well formed.

mod calculator;
mod cluster;
mod ensembles;
mod explain;
mod fixed;
mod forecast;
mod guide;
mod log;
mod mistake;
mod ordinary_lines;
mod problem;
mod quoted_log;
mod registry;
mod sentinels;
mod service;

use ha_lab_engine::scenario::{Action, ActionError, Run, Scenario, Target, presets};
use ha_lab_sim::{CloseReason, Event, Fault, Loss, MachineId, Origin, Retention, SimTime, Status, Ticket, Wire};
use ha_lab_systems::ha::ingress::VrrpTimer;
use ha_lab_systems::ha::message::{Brief, Command, InSync, Kind, OpKind, Pos, Refusal, RequestId, Timer};
use ha_lab_systems::ha::note::{AgentNote, Deferral, FencedBy, Note, Outcome, Stale, StepDown};
use ha_lab_systems::ha::{Ha, Layout};
use ha_lab_systems::measure::Health;
use ha_lab_test_support::typography::{self, is_han};

use super::*;

fn names() -> Names {
    Names::new(&Layout::new(5, true, 2, true, true, true, 2))
}

fn m(index: usize) -> MachineId {
    MachineId::from_index(index)
}

fn typography_error(lang: Lang, text: &str) -> Option<String> {
    typography::error(lang == Lang::Zh, text)
}

fn check_sentence(context: &str, render: impl Fn(Lang) -> String) {
    for lang in Lang::ALL {
        typography::assert_sentence(lang == Lang::Zh, &render(lang), context);
    }
}

fn notes() -> Vec<Note> {
    [single_notes(), note_variations()].concat()
}

fn single_notes() -> Vec<Note> {
    let at = Pos { epoch: 2, index: 128 };
    let set = InSync { epoch: 2, version: 3, members: 0b0111 };
    vec![
        Note::Routed { to: m(1), epoch: 2 },
        Note::Tries { node: m(1) },
        Note::Health { node: m(1), up: true },
        Note::Health { node: m(1), up: false },
        Note::Suspected { master: m(0), silent_us: 3_000_000 },
        Note::NoMaster { silent_us: 3_000_000 },
        Note::WaitsForAll,
        Note::MasterStopped { master: m(0) },
        Note::FailoverDeferred { why: Deferral::Cooldown, left_us: 3_000_000_000 },
        Note::FailoverDeferred { why: Deferral::StillConnected, left_us: 50_000_000 },
        Note::Agent(AgentNote::Crashed),
        Note::Agent(AgentNote::RestartOrdered { takes_us: 2_000_000 }),
        Note::Agent(AgentNote::Restarting { takes_us: 3_000_000 }),
        Note::Agent(AgentNote::Started),
        Note::Agent(AgentNote::Exited),
        Note::Agent(AgentNote::Resumed),
        Note::Held(ha_lab_systems::ha::product::Hold::OutsideGroup),
        Note::Group(ha_lab_systems::ha::group_replication::Note::Unreachable {
            member: ha_lab_sim::MachineId::from_index(1),
        }),
        Note::Group(ha_lab_systems::ha::group_replication::Note::JoinBlocked {
            node: ha_lab_sim::MachineId::from_index(1),
        }),
        Note::Agent(AgentNote::ReleasesLock),
        Note::Agent(AgentNote::Lagging { behind: 200, limit: 128 }),
        Note::Trusted { master: m(0) },
        Note::Canvassing { epoch: 2, last: at },
        Note::Decided { epoch: 2, votes: 2, needed: 2, logs_read: 2 },
        Note::Decided { epoch: 2, votes: 1, needed: 1, logs_read: 1 },
        Note::CanvassFailed { epoch: 2, votes: 1, needed: 2 },
        Note::OperatorCalled { by: m(1), fencing: true },
        Note::OperatorCalled { by: m(1), fencing: false },
        Note::OperatorActs { node: m(1), epoch: 2 },
        Note::FenceOrdered { target: m(0), order: 1 },
        Note::FenceFailed { target: m(0), order: 1 },
        Note::Promoting { epoch: 2, last: at, takes_us: 400_000 },
        Note::Promoting { epoch: 2, last: at, takes_us: 0 },
        Note::BecameMaster { epoch: 2, base: at, logs_read: 2 },
        Note::BecameMaster { epoch: 1, base: Pos::default(), logs_read: 1 },
        Note::Follows { master: m(1), epoch: 2 },
        Note::InSyncSet { set },
        Note::InSyncSet { set: InSync::default() },
        Note::Degraded { on: true, needed: 1 },
        Note::Degraded { on: false, needed: 1 },
        Note::Rewound { to: at, dropped: 1 },
        Note::Rewound { to: at, dropped: 3 },
        Note::Panics { on: true },
        Note::Panics { on: false },
        Note::Copying { from: m(0), takes_us: 10_000_000 },
        Note::Copied { pos: at },
        Note::CaughtUp { pos: at },
        Note::DiskFailed,
        Note::Reserved { node: m(1), epoch: 2 },
        Note::Mounted { pos: at },
        Note::Overwritten { by: m(0), epoch: 1, dropped: 3 },
        Note::Unreadable { from: m(1), end: at },
        Note::Decided { epoch: 2, votes: 2, needed: 2, logs_read: 0 },
        Note::Poisoned { pos: at },
        Note::BackedUp { pos: at },
        Note::Restoring { pos: at, takes_us: 10_000_000 },
        Note::SwitchoverBegan { to: m(1) },
        Note::SwitchoverFailed { to: m(1) },
        Note::TurnedGray { hang: true },
        Note::TurnedGray { hang: false },
        Note::Recovered,
        Note::Ejected { node: m(1), failures: 5, for_us: 30_000_000 },
        Note::Reinstated { node: m(1) },
        Note::Draining { node: m(1) },
        Note::Drained { node: m(1) },
        Note::Ready { node: m(1) },
        Note::NobodyIn,
        Note::ShuttingDown,
        Note::LimitReached(ha_lab_systems::ha::limits::Limit::ClientRequests),
        Note::RetriesStopped { on: true },
        Note::RetriesStopped { on: false },
        Note::QueueFull { waiting: 0 },
        Note::QueueFull { waiting: 25 },
        Note::QueueEased { waiting: 12 },
    ]
}

/// Returns notes for each value of the enums that they contain.
fn note_variations() -> Vec<Note> {
    let id = RequestId { client_group: 1, ordinal: 12, is_probe: false };
    let is_probe = RequestId { is_probe: true, ..id };
    let at = Pos { epoch: 2, index: 128 };
    let mut notes = Vec::new();
    for kind in [OpKind::Read, OpKind::Write, OpKind::Poison] {
        for id in [id, is_probe] {
            notes.push(Note::Issued { id, kind, key: 3 });
            notes.extend([Outcome::Done, Outcome::Failed, Outcome::Unknown].map(|outcome| Note::Finished {
                id,
                kind,
                key: 3,
                outcome,
                version: at,
            }));
        }
    }
    notes.extend([0, 1, 2].map(|standbys| Note::Acknowledged { id, pos: at, standbys }));
    notes.extend(REFUSALS.map(|why| Note::Voted { candidate: m(1), epoch: 2, why }));
    notes.extend(
        [Stale::Append, Stale::Response, Stale::Route, Stale::Heartbeat, Stale::Storage]
            .map(|record| Note::StaleRefused { from: m(0), epoch: 1, newest: 2, what: record }),
    );
    notes.extend(
        [StepDown::NewerEpoch, StepDown::LeaseLost, StepDown::Handover].map(|why| Note::SteppedDown { epoch: 1, why }),
    );
    notes.extend(
        [
            FencedBy::Nothing,
            FencedBy::PowerCut,
            FencedBy::Lease,
            FencedBy::Epoch,
            FencedBy::Operator,
            FencedBy::Handover,
            FencedBy::SameNode,
        ]
        .map(|by| Note::Fenced { epoch: 2, by }),
    );
    notes
}

const REFUSALS: [Refusal; 8] = [
    Refusal::None,
    Refusal::HearsMaster,
    Refusal::AlreadyVoted,
    Refusal::BehindMe,
    Refusal::NotInSync,
    Refusal::Amnesia,
    Refusal::Leads,
    Refusal::Waits,
];

#[test]
fn every_note_is_a_sentence_in_both_languages() {
    let names = names();
    for note in notes() {
        // Try a data node, the candidate itself, and machines whose names are words instead of letters.
        for machine in [0, 1, 9, 10, 11] {
            let logged = Event::Note { machine: m(machine), lane: 0, note };
            check_sentence(&format!("{logged:?}"), |lang| event(lang, &logged, &names));
        }
    }
}

#[test]
fn every_fault_is_a_sentence_in_both_languages() {
    let names = names();
    let a = m(0);
    let faults: Vec<Fault<Ha>> = vec![
        Fault::ProcessCrash(a),
        Fault::MachineCrash(a),
        Fault::PowerLoss(a),
        Fault::Restart(a),
        Fault::WipeDisk(a),
        Fault::Freeze(a),
        Fault::Thaw(a),
        Fault::Slow(a, 10_000),
        Fault::Slow(a, 1000),
        Fault::SlowDisk(a, 2_500),
        Fault::SlowDisk(a, 1000),
        Fault::DiskFull(a, true),
        Fault::DiskFull(a, false),
        Fault::Cut(a, m(11)),
        Fault::Mend(m(11), a),
        Fault::partition(13, |machine| machine.number() % 3),
        Fault::Heal,
        Fault::CutBetween(0b011, 0b100),
        Fault::MendBetween(0b011, 0b100),
        Fault::Command(a, Command::ServiceCrash),
        Fault::Command(a, Command::ServiceStart),
        Fault::Command(a, Command::FireTimer(Timer::Silence)),
        Fault::Loss(a, m(1), 200_000),
        Fault::Loss(a, m(1), 0),
        Fault::Delay(a, m(1), 150_000, 0),
        Fault::Delay(a, m(1), 0, 0),
        Fault::ClockJump(a, -5_000_000),
        Fault::ClockJump(a, 5_000_000),
        Fault::ClockRate(a, 200_000),
        Fault::ClockRate(a, -200_000),
        Fault::ClockRate(a, 0),
        Fault::Command(a, Command::Promote),
        Fault::Command(a, Command::AcceptLoss(2)),
        Fault::Command(a, Command::ForceNewCluster),
        Fault::Command(a, Command::AddNode(a)),
        Fault::Command(a, Command::BecomeVoter),
        Fault::Command(a, Command::DatabaseCrash),
        Fault::Command(a, Command::DatabaseRestart),
        Fault::Command(a, Command::NoSpace(true)),
        Fault::Command(a, Command::NoSpace(false)),
        Fault::Command(a, Command::Switchover(None)),
        Fault::Command(a, Command::Switchover(Some(m(1)))),
        Fault::Command(a, Command::Gray { hang: true }),
        Fault::Command(a, Command::Gray { hang: false }),
        Fault::Command(a, Command::Recover),
        Fault::Command(a, Command::BadRelease),
        Fault::Command(a, Command::Restore),
        Fault::Command(m(11), Command::SendPoison),
        Fault::Command(m(11), Command::Load(3_000)),
        Fault::Command(m(11), Command::Load(1_000)),
        Fault::Command(m(11), Command::Drain(a)),
        Fault::Command(m(11), Command::Ready(a)),
    ];
    for fault in faults {
        for origin in [Origin::Hand, Origin::Schedule, Origin::Random, Origin::Process] {
            let logged = Event::Fault { origin, fault };
            check_sentence(&format!("{logged:?}"), |lang| event(lang, &logged, &names));
        }
    }
}

#[test]
fn every_message_and_wire_event_is_a_sentence_in_both_languages() {
    let names = names();
    let (from, to) = (m(0), m(9));
    let mut all: Vec<Event<Ha>> = vec![
        Event::Held { id: 1, from, to },
        Event::Resent { id: 1, from, to, arrives: SimTime::from_us(61_540_000) },
        Event::Opened { machine: from, peer: to },
        Event::Synced { machine: from, ticket: Ticket::FIRST },
    ];
    all.extend([CloseReason::Reset, CloseReason::Refused, CloseReason::TimedOut].map(|reason| Event::Closed {
        machine: from,
        peer: to,
        reason,
    }));
    all.extend(
        [Loss::Random, Loss::Cut, Loss::Down, Loss::Overflow, Loss::Closed, Loss::Dropped].map(|why| Event::Lost {
            id: 1,
            from,
            to,
            why,
        }),
    );
    for status in [Status::Up, Status::Frozen, Status::Crashed, Status::Starting, Status::Down, Status::Booting] {
        all.extend([0, 1, 7].map(|lost_writes| Event::Machine { machine: from, status, lost_writes }));
        assert!(Lang::ALL.map(|lang| crate::machine_status(lang, status)).iter().all(|word| !word.is_empty()));
    }
    for kind in KINDS {
        for (is_probe, number, count) in [(false, 3, 0), (true, 3, 1), (false, 0, 5)] {
            let brief = Brief { kind, is_probe, epoch: 2, number, encoded_detail: count, lane: 0 };
            all.push(Event::Sent { id: 1, from, to, wire: Wire::Datagram, arrives: SimTime::ZERO, brief });
            all.push(Event::Arrived { id: 1, from, to, brief });
        }
    }
    all.extend(TIMERS.map(|timer| Event::Fired { machine: from, timer }));
    for logged in all {
        check_sentence(&format!("{logged:?}"), |lang| event(lang, &logged, &names));
    }
}

const KINDS: [Kind; 38] = [
    Kind::Advert,
    Kind::CacheUpdate,
    Kind::Miss,
    Kind::Accepted,
    Kind::NodeLease,
    Kind::PodStatus,
    Kind::Pods,
    Kind::Endpoints,
    Kind::Exited,
    Kind::ReadRequest,
    Kind::WriteRequest,
    Kind::Done,
    Kind::NotMaster,
    Kind::Failed,
    Kind::Check,
    Kind::CheckReply,
    Kind::Announce,
    Kind::WhoHas,
    Kind::DnsUpdate,
    Kind::DnsQuery,
    Kind::DnsAnswer,
    Kind::Heartbeat,
    Kind::HeartbeatReply,
    Kind::Follow,
    Kind::Append,
    Kind::AppendReply,
    Kind::AppendRefused,
    Kind::Copy,
    Kind::Canvass,
    Kind::VoteGranted,
    Kind::VoteRefused,
    Kind::SetInSync,
    Kind::InSyncRecorded,
    Kind::Handover,
    Kind::Fence,
    Kind::FenceReply,
    Kind::Page,
    Kind::Promote,
];

const TIMERS: [Timer; 42] = [
    Timer::ReadOnly,
    Timer::Vrrp(VrrpTimer::Advert),
    Timer::Vrrp(VrrpTimer::MasterDown),
    Timer::Vrrp(VrrpTimer::Script),
    Timer::Vrrp(VrrpTimer::Announce),
    Timer::Heartbeat,
    Timer::Silence,
    Timer::Canvass,
    Timer::Lease,
    Timer::LeaseWait,
    Timer::Recovery,
    Timer::Fence,
    Timer::FenceDone(1),
    Timer::Operator,
    Timer::Degrade,
    Timer::Failback,
    Timer::Switchover,
    Timer::Backup,
    Timer::Persist,
    Timer::Restore,
    Timer::DiskRetry,
    Timer::Check(1),
    Timer::CheckTimeout(1),
    Timer::Arrival,
    Timer::Probe,
    Timer::Request(7),
    Timer::Retry(7),
    Timer::Ttl,
    Timer::Work(3),
    Timer::Upstream(3),
    Timer::Ejection(1),
    Timer::Tally,
    Timer::Passed,
    Timer::Shutdown,
    Timer::DatabaseStart,
    Timer::Agent,
    Timer::WalReceiver,
    Timer::PrimaryCatchUp,
    Timer::Group(ha_lab_systems::ha::group_replication::Timer::Tick),
    Timer::Group(ha_lab_systems::ha::group_replication::Timer::Expulsion),
    Timer::Group(ha_lab_systems::ha::group_replication::Timer::Exchange),
    Timer::Session(3),
];

#[test]
fn log_messages_include_the_reason() {
    let names = names();
    let rendered = |machine, note| {
        let logged = Event::Note { machine: m(machine), lane: 0, note };
        Lang::ALL.map(|lang| event(lang, &logged, &names))
    };
    assert_eq!(
        rendered(1, Note::Decided { epoch: 2, votes: 4, needed: 4, logs_read: 3 }),
        [
            "B wins the election for epoch 2 with 4 of 6 votes (4 needed); it compared the logs of 3 standbys, including its own.",
            "B 当选主节点（任期 2）：获得 6 票中的 4 票，需要 4 票；共比较了 3 个备节点的日志（含自己的）。",
        ]
    );
    assert_eq!(
        rendered(5, Note::Voted { candidate: m(1), epoch: 2, why: Refusal::HearsMaster }),
        [
            "W refuses to vote for B in epoch 2: it still receives heartbeats from the master.",
            "W 在任期 2 拒绝投票给 B：它仍能收到主节点的心跳。",
        ]
    );
    assert_eq!(
        rendered(
            11,
            Note::Issued {
                id: RequestId { client_group: 0, ordinal: 12, is_probe: false },
                kind: OpKind::Write,
                key: 3
            }
        ),
        ["Clients 1 issues request 12: write of key 3.", "客户端 1 发出请求 12：写入键 3。"]
    );
}

#[test]
fn a_degraded_master_reports_whether_writes_can_be_lost() {
    let rendered = |mode: &str, decision: &str| {
        let system = format!(
            r#"{{"master_standby": {{"decision": {decision},
                "replication": {{"mode": {mode}, "fallback": {{"degrade": {{}}}}}}}}}}"#
        );
        let scenario = ha_lab_engine::scenario::parse(&format!(r#"{{"version": 1, "system": {system}}}"#))
            .expect("the scenario is valid");
        let names = Names::of(&scenario.config(1));
        let logged = Event::Note { machine: m(0), lane: 0, note: Note::Degraded { on: true, needed: 1 } };
        check_sentence("alone", |lang| event(lang, &logged, &names));
        event(Lang::En, &logged, &names)
    };
    let (semi, alone) = (r#"{"semi_sync": {"standbys": 1}}"#, r#"{"alone": {}}"#);
    // An in-sync set that a majority has recorded prevents data loss. Without voters, it prevents nothing.
    assert!(rendered(r#""sync""#, r#""majority""#).ends_with("are lost only if its disk fails."));
    for (mode, decision) in [(semi, r#""majority""#), (r#""sync""#, alone)] {
        assert!(rendered(mode, decision).ends_with("acknowledged writes can be lost."), "{mode} {decision}");
    }
}

#[test]
fn machines_are_named_after_their_function() {
    let names = names();
    let en: Vec<String> = names.machines().map(|machine| names.name(Lang::En, machine)).collect();
    assert_eq!(en[..8], ["A", "B", "C", "D", "E", "W", "P1", "P2"]);
    assert_eq!(en[8..], ["the name server", "the fencing device", "the operator", "Clients 1", "Clients 2"]);
    assert_eq!(names.heading(Lang::En, m(10)), "Operator");
    assert_eq!(names.heading(Lang::Zh, m(12)), "客户端 2");
    assert_eq!(names.members(Lang::Zh, 0b10101), "A、C、E");
}

#[test]
fn only_key_events_are_announced() {
    let names = names();
    let logged = |note| announcement(Lang::En, &Event::Note { machine: m(1), lane: 0, note }, &names);
    assert!(logged(Note::Suspected { master: m(0), silent_us: 3_000_000 }).is_some());
    assert!(logged(Note::CaughtUp { pos: Pos::default() }).is_none());
}

#[test]
fn language_tags_are_parsed() {
    assert_eq!(
        ["zh", "zh-TW", "ZH-hans", "en", "de", ""].map(Lang::from_tag).map(Lang::tag),
        ["zh-CN", "zh-CN", "zh-CN", "en", "en", "en"]
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_log_of_a_failover_lists_its_steps_in_order() {
    let scenario = Scenario::default();
    let mut run = Run::new(&scenario, 1);
    let names = Names::new(run.layout());
    let mut logged = Vec::new();

    run.start(&mut logged);
    run.run_until(SimTime::from_us(8_000_000), &mut logged);
    run.act(&Action::MachineCrash { on: Target::Master }, &mut logged).unwrap();
    run.run_until(SimTime::from_us(20_000_000), &mut logged);

    // Every log message is well formed, including those for messages and timers.
    for (_, record) in &logged {
        check_sentence(&format!("{record:?}"), |lang| event(lang, record, &names));
    }
    // The key events appear in this order, each with its reason.
    let log = |lang| -> Vec<String> {
        let key_events = logged.iter().filter(|(_, record)| record.tier() == Retention::KeyEvent);
        key_events.map(|(_, record)| event(lang, record, &names)).collect()
    };
    let key_events = [
        ("A crashes (manual).", "A 整机崩溃（手动）。"),
        ("suspects A: no heartbeat for ", "怀疑 A 已失效：已有 "),
        ("requests votes to become master in epoch 2", "发起选举（任期 2）"),
        ("wins the election for epoch 2 with 2 of 3 votes", "当选主节点（任期 2）：获得 3 票中的 2 票"),
        ("becomes master in epoch 2 at log index ", "成为主节点（任期 2），日志索引为 "),
        ("P1 now sends writes to ", "P1 现在把写请求发往 "),
    ];
    for lang in Lang::ALL {
        let log = log(lang);
        let mut rest = log.iter().skip_while(|rendered| !rendered.contains(words!(lang, "(manual)", "（手动）")));
        for (en, zh) in key_events {
            let expected = match lang {
                Lang::En => en,
                Lang::Zh => zh,
            };
            assert!(
                rest.any(|rendered| rendered.contains(expected)),
                "“{expected}” is missing or out of order:\n{}",
                log.join("\n")
            );
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_logs_of_all_built_in_scenarios_are_well_formed() {
    for preset in presets() {
        let scenario = ha_lab_engine::scenario::parse(preset.json).unwrap();
        let mut run = Run::new(&scenario, scenario.seed);
        let names = Names::of(run.world().config());
        let mut logged = Vec::new();

        run.start(&mut logged);
        run.run_until(SimTime::from_us(40_000_000), &mut logged);
        for (index, (_, record)) in logged.iter().enumerate() {
            if record.tier() == Retention::KeyEvent || index % 50 == 0 {
                check_sentence(&format!("{}: {record:?}", preset.name), |lang| event(lang, record, &names));
            }
        }
    }
}

#[test]
fn notices_and_service_announcements_are_in_both_languages() {
    for count in [1, 3] {
        check_sentence("moved", |lang| moved_to_redo(lang, count));
    }
    let freeze = |node| Action::Freeze { on: Target::Node(node) };
    let all = [freeze(0), freeze(1), freeze(2), freeze(0), Action::Heal];
    for (kept, dropped) in [(1, 0), (2, 0), (0, 1), (1, 3), (7, 5)] {
        check_sentence("carried over", |lang| carried_over(lang, kept, &all[..dropped]));
    }
    let since = SimTime::from_us(10_050_000);
    assert_eq!(live(Lang::En, Health::Unanswered { since }), "unanswered since 00:10.050");
    assert_eq!(live(Lang::Zh, Health::Unanswered { since }), "00:10.050 起暂无响应");
}

#[test]
fn actions_and_action_errors_are_well_formed() {
    let on = Target::Node(0);
    let between = (Target::Master, Target::ClientGroup(1));
    let actions = [
        Action::MachineCrash { on: Target::Standby },
        Action::Slow { on, permille: 10_000 },
        Action::DiskFull { on, full: false },
        Action::Cut { from: on, to: Target::ClientGroup(0), both_ways: false },
        Action::Partition { groups: vec![vec![on, Target::Witness], vec![Target::Proxy(1)]] },
        Action::Heal,
        Action::EndPartition,
        Action::Loss { between, ppm: 200_000 },
        Action::Delay { between, latency_us: 50_000, jitter_us: 5_000 },
        Action::ZoneDown { zone: 0 },
        Action::ClockJump { on, by_us: -5_000_000 },
        Action::ClockRate { on: Target::Fencer, ppb: 200_000 },
        Action::Load { permille: 3_000 },
        Action::Switchover { to: Some(Target::Node(2)) },
        Action::Switchover { to: None },
        Action::Drain { on },
        Action::Ready { on: Target::Node(1) },
        Action::MachineCrash { on: Target::Balancer(0) },
        Action::AcceptLoss { shard: 1 },
        Action::ForceNewCluster { on: Target::Node(0) },
        Action::ManagerFull { full: true },
        Action::ManagerFull { full: false },
        Action::ServiceCrash { on: Target::LoadBalancer(0) },
        Action::Slow { on: Target::Dependency, permille: 50_000 },
        Action::Gray { on: Target::App(1), hang: true },
        Action::Freeze { on: Target::Cache(0) },
        Action::MachineCrash { on: Target::Ingress },
        Action::CutZones { between: (0, 1) },
        Action::MendZones { between: (0, 1) },
        Action::MoveTraffic { zone: Some(1) },
        Action::MoveTraffic { zone: None },
    ];
    for case in &actions {
        for lang in Lang::ALL {
            let text = action(lang, case);
            assert_eq!(typography_error(lang, &text), None, "{case:?}: {text}");
            assert!(text.starts_with(action_label(lang, case).name), "{text}");
        }
    }
    assert_eq!(action(Lang::En, &actions[1]), "Slow down: A, 10×");
    assert_eq!(action(Lang::Zh, &actions[3]), "断开链路：A → 客户端 1");
    for why in [
        ActionError::NoSuchMachine(Target::Dns),
        ActionError::NobodyIs(Target::OldMaster),
        ActionError::NotADataNode(Target::ClientGroup(0)),
        ActionError::NotRunning(Target::Master),
        ActionError::NotRunning(Target::Node(1)),
        ActionError::TooMany(4_096),
        ActionError::NoSuchZone(3),
        ActionError::NoTimer(Target::Node(0)),
        ActionError::NoMessage,
        ActionError::NoCandidate,
        ActionError::NoSuchShard(3),
        ActionError::ShardHasOwner(0),
        ActionError::TooManyNodes(5),
        ActionError::CannotStandAlone(Target::Node(0)),
        ActionError::NobodyToOwn(1),
        ActionError::IsMaster(Target::Node(0)),
        ActionError::NoBackup(Target::Node(0)),
        ActionError::NoApplier,
        ActionError::SoAlready,
        ActionError::MembersElect,
        ActionError::Stateless,
        ActionError::NoBalancer,
        ActionError::SameMachine,
        ActionError::Groups,
    ] {
        check_sentence(&format!("{why:?}"), |lang| unable(lang, &why));
    }
}
