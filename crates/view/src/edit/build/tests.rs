//! Tests of building a service.

use ha_lab_engine::scenario::products::product;
use ha_lab_engine::scenario::{Action, Scheduled, parse, preset, presets_with_clients, read, to_yaml};
use ha_lab_engine::snapshot::{PresetDiff, Snapshot};
use ha_lab_sim::{Domain, Rng};
use ha_lab_systems::measure::Health;
use ha_lab_test_support::sampling::{sample_or, seeds};
use ha_lab_text::Names;

use super::*;
use crate::forms::settings::{Control, Draft};

fn built_in(name: &str) -> Scenario {
    parse(preset(name).unwrap().json).unwrap()
}

fn try_step(player: &mut Player, step: &Step) -> Result<String, String> {
    let edit = step.edit(player, Lang::En)?;
    let Change::Run(session) = edit.change else { unreachable!("a step replaces the run") };
    *player = session.resume().0;
    Ok(edit.notice)
}

fn built(start: Scenario, steps: &[Step]) -> Player {
    let mut player = Player::new(start);
    for step in steps {
        try_step(&mut player, step).unwrap_or_else(|why| panic!("{step:?}: {why}"));
    }
    player
}

fn wait(player: &mut Player, seconds: u64) -> Health {
    player.seek(player.now().after(seconds * 1_000_000));
    player.metrics_recorder().service(player.now()).writes
}

fn names(player: &Player) -> Names {
    Names::in_scenario(player.scenario(), player.world().config())
}

/// Returns the names of the machines in each zone.
fn zones(player: &Player) -> Vec<String> {
    let names = names(player);
    let list =
        |zone: &Vec<Target>| zone.iter().map(|target| names.target(Lang::En, *target)).collect::<Vec<_>>().join(" ");
    player.scenario().network.zones.iter().map(list).collect()
}

fn tiers(scenario: &Scenario) -> Vec<Tier> {
    let layout = scenario.layout();
    let mut tiers: Vec<Tier> = layout.parts().into_iter().map(|(_, part)| layout.tier(part)).collect();
    tiers.sort_unstable();
    tiers.dedup();
    tiers
}

fn pick<T: Clone>(rng: &mut Rng, all: &[T]) -> Option<T> {
    (!all.is_empty()).then(|| all[rng.below(all.len() as u64) as usize].clone())
}

/// Returns one of the steps that the stage offers.
fn random_step(player: &Player, rng: &mut Rng) -> Option<Step> {
    let scenario = player.scenario();
    let (tier, machine) = (pick(rng, &tiers(scenario))?, pick(rng, &renumber::machines(scenario))?);
    let zone = pick(rng, &(0..scenario.network.zones.len() as u8).collect::<Vec<_>>());
    let panel = || TierPanel::of(scenario, tier, Lang::En);
    Some(match rng.below(14) {
        0 | 1 => pick(rng, &tiers_to_add(scenario, Lang::En))?.step,
        2..=4 => Step::AddMachine(machine_to_add(scenario, tier, rng.chance_ppm(200_000))?, zone),
        5 => Step::RemoveMachine(machine),
        6 => Step::RemoveTier(tier),
        7 => Step::AddZone,
        8 => Step::RemoveZone(zone?),
        9 => Step::NameZone(zone?, pick(rng, &["", "a", "北京"])?.into(), pick(rng, &["", "east", "west"])?.into()),
        10 => pick(rng, &moves(scenario, &names(player), machine, Lang::En))?.step,
        11 | 12 => {
            let picker = pick(rng, &panel().pickers)?;
            pick(rng, &picker.choices)?.1?
        }
        _ => {
            let mut draft = Draft::of(scenario);
            let field = pick(rng, &panel().fields(draft.document(), Lang::En))?;
            let Control::Present(on) = field.control else { return None };
            draft.set(&field.pointer, on);
            Step::Configure(Box::new(draft.scenario().expect("every switch of a panel is valid")))
        }
    })
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn any_sequence_of_steps_gives_a_valid_scenario_that_runs() {
    let starts = [Template::OneMachine, Template::WebService].map(Template::scenario);
    let others =
        ["crash", "pool-crash", "worker-crash", "change-members", "redis-sentinel", "random-failures"].map(built_in);
    let starts = [&starts[..], &others].concat();
    for seed in seeds(starts.len() as u64) {
        let start = &starts[seed as usize % starts.len()];
        let (mut player, mut rng) = (Player::new(start.clone()), Rng::keyed(seed, Domain::Step, 0, 0));
        for _ in 0..sample_or(15, 30) {
            let Some(step) = random_step(&player, &mut rng) else { continue };
            let refusal = try_step(&mut player, &step).err();
            // A generic message would mean that the step forgot to bring something along.
            assert!(
                !refusal.as_ref().is_some_and(|why| why.contains("these settings")),
                "seed {seed}: {step:?}: {refusal:?}"
            );
            let scenario = player.scenario().clone();
            assert_eq!(parse(&scenario.to_json()).as_ref(), Ok(&scenario), "seed {seed}: {step:?}");
            player.seek(SimTime::from_us(100_000));
            if rng.chance_ppm(100_000) {
                let on = pick(&mut rng, &renumber::machines(&scenario)).unwrap();
                let _ = player.act(pick(&mut rng, &[Action::Freeze { on }, Action::AddNode]).unwrap());
            }
        }
        wait(&mut player, 2);
        let link = Snapshot::of(&player).to_link_from(&PresetDiff::of(player.scenario()));
        assert_eq!(Snapshot::from_link(&link).unwrap().session.scenario, *player.scenario(), "seed {seed}");
        let yaml = to_yaml(player.scenario());
        assert_eq!(read(&yaml).ok().as_ref(), Some(player.scenario()), "seed {seed}:\n{yaml}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_built_in_scenario_takes_a_cache_and_a_zone() {
    for preset in presets_with_clients() {
        let player = Player::new(built_in(preset.name));
        for step in [Step::AddTier(Tier::Cache), Step::AddZone] {
            let refusal = step.refusal(&player, Lang::En);
            assert!(refusal.as_ref().is_none_or(|why| why.contains("up to")), "{}: {refusal:?}", preset.name);
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_fresh_service_is_up_and_recovers_from_a_failover_of_any_database() {
    let balancers = tiers_to_add(&Template::OneMachine.scenario(), Lang::En);
    let databases =
        Database::all().into_iter().filter(|database| !matches!(database, Database::None | Database::Single));
    for (database, front) in databases.zip(balancers.iter().cycle()) {
        let name = format!("{} with {}", database.name(Lang::En), front.id);
        let mut player = built(Template::OneMachine.scenario(), &[front.step.clone(), Step::Database(database)]);
        assert_eq!((wait(&mut player, 3), player.metrics().probes.downtime_us), (Health::Up, 0), "{name}");
        player.act(Action::MachineCrash { on: Target::Master }).unwrap();
        let seconds: Vec<Health> = (0..90).map(|_| wait(&mut player, 1)).scan(0, until_recovered).collect();
        assert!(seconds.len() < 90, "{name}: {seconds:?}");
        assert!(player.metrics().failovers >= 1, "{name}");
    }
}

/// Ends a sequence of states after the service has been up for five of them in a row.
fn until_recovered(up: &mut u32, health: Health) -> Option<Health> {
    *up = if health == Health::Up { *up + 1 } else { 0 };
    (*up < 5).then_some(health)
}

#[test]
fn load_balancers_bring_app_servers_and_real_timings() {
    let mut player = Player::new(Scenario::default());
    let notice = try_step(&mut player, &Step::AddBalancers(product("nginx").unwrap(), Entry::Keepalived));
    assert_eq!(notice.unwrap(), "Added lb-1, lb-2, app-1, app-2. The network now has the latencies of a LAN.");
    assert_eq!(wait(&mut player, 3), Health::Up);
    let notice = try_step(&mut player, &Step::RemoveTier(Tier::Apps));
    assert_eq!(
        (notice.unwrap().as_str(), player.scenario().is_service()),
        ("Removed lb-1, lb-2, app-1, app-2.", false)
    );
}

#[test]
fn the_other_machines_keep_their_names_zones_and_faults() {
    let mut start = Template::WebService.scenario();
    let freeze = |index| Scheduled::at(5_000_000, Action::Freeze { on: Target::App(index) });
    start.faults.scheduled = vec![freeze(0), freeze(2)];
    let steps = [Step::AddZone, Step::Move(Target::App(2), Some(1)), Step::RemoveMachine(Target::App(0))];
    let mut player = built(start, &steps);
    assert_eq!(player.scenario().faults.scheduled, [freeze(1)]);
    try_step(&mut player, &Step::AddMachine(Target::App(0), Some(1))).unwrap();
    assert_eq!(zones(&player), ["A B W lb-1 lb-2 app-2 cache-1", "app-3 app-1"]);

    try_step(&mut player, &Step::Database(Database::None)).unwrap();
    assert_eq!(zones(&player), ["L1 L2 app-2", "app-3 app-1"]);
    try_step(&mut player, &Step::AddTier(Tier::Database)).unwrap();
    assert_eq!(player.scenario().faults.scheduled, [freeze(1)]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn removing_a_zone_keeps_its_machines_and_renumbers_the_faults_of_the_others() {
    let name = |zone, name: &str, region: &str| Step::NameZone(zone, name.into(), region.into());
    let steps = [
        Step::AddZone,
        Step::AddZone,
        Step::Move(Target::Node(1), Some(1)),
        Step::Move(Target::Node(2), Some(2)),
        name(0, "a", "East"),
        name(2, " c ", "east"),
    ];
    let mut player = built(Template::EtcdCluster.scenario(), &steps);
    assert!(try_step(&mut player, &name(1, "A", "")).unwrap_err().contains("already"));
    assert!(try_step(&mut player, &name(1, "a\u{200b}b", "")).unwrap_err().contains("invisible"));
    player.act(Action::CutZones { between: (0, 1) }).unwrap();
    player.act(Action::CutZones { between: (0, 2) }).unwrap();
    try_step(&mut player, &Step::RemoveZone(1)).unwrap();
    assert_eq!(zones(&player), ["A B", "C"]);
    assert_eq!(player.actions(), [(SimTime::ZERO, Action::CutZones { between: (0, 1) })]);
    let geography = player.scenario().network.geography.as_ref().unwrap();
    assert_eq!((names(&player).zone(Lang::En, 1).as_str(), geography.region(1)), ("c", "East"));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_limit_is_named() {
    let mut player =
        built(Template::WebService.scenario(), &[Step::Database(Database::Product(product("patroni").unwrap()))]);
    let mut repeat =
        |step: Step| std::iter::repeat_with(|| try_step(&mut player, &step)).find_map(Result::err).unwrap();
    assert_eq!(repeat(Step::RemoveMachine(Target::Node(0))), "Patroni needs at least 2 nodes.");
    assert_eq!(repeat(Step::AddMachine(Target::App(0), None)), "You can have up to 12 of these.");
    assert_eq!(repeat(Step::Database(Database::None)), "Without a database, you can have up to 8 app servers.");
    assert_eq!(repeat(Step::AddZone), "You can have up to 8 zones.");
    repeat(Step::AddMachine(Target::Cache(0), None));
    repeat(Step::AddMachine(Target::LoadBalancer(0), None));
    assert!(repeat(Step::AddMachine(Target::Node(0), None)).starts_with("A system can have up to 32 machines"));
}

#[test]
fn a_node_that_was_added_during_the_run_gets_a_zone() {
    let mut player = Player::new(Scenario::default());
    player.act(Action::AddNode).unwrap();
    wait(&mut player, 1);
    try_step(&mut player, &Step::AddZone).unwrap();
    assert_eq!((zones(&player), player.actions().len()), (vec!["A B C D W P1".to_owned(), String::new()], 0));
}

#[test]
fn every_setting_of_a_panel_is_a_field_of_the_form() {
    let steps = [Step::AddTier(Tier::Dependency), Step::Entry(Entry::Dns), Step::Router(Router::default())];
    let player = built(Template::WebService.scenario(), &steps);
    let draft = Draft::of(player.scenario());
    let counts = tiers(player.scenario()).into_iter().map(|tier| {
        let panel = TierPanel::of(player.scenario(), tier, Lang::En);
        (panel.pickers.len(), panel.counters.len(), panel.fields(draft.document(), Lang::En).len())
    });
    let expected = [(0, 1, 7), (1, 0, 3), (2, 1, 7), (0, 1, 12), (0, 0, 6), (0, 1, 6), (1, 1, 2), (5, 1, 1)];
    assert_eq!(counts.collect::<Vec<_>>(), expected);
}

/// Whether a system that was built from a template serves this many requests per second.
fn holds(mut player: Player, per_second: u32) -> bool {
    player.act(Action::Load { permille: per_second * 20 }).unwrap();
    wait(&mut player, 20);
    let reads = player.metrics_recorder().metrics(player.now()).reads;
    reads.failed * 200 < u64::from(per_second) * 20
}

#[test]
fn the_load_slider_breaks_every_template() {
    for template in Template::ALL {
        let player = Player::new(template.scenario());
        assert_eq!((holds(player.clone(), 50), holds(player, 500)), (true, false), "{template:?}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn read_replicas_move_the_bottleneck_with_and_without_haproxy() {
    let mut steps = vec![Step::AddTier(Tier::Apps), Step::Database(Database::Replicated)];
    steps.extend(std::iter::repeat_n(Step::AddMachine(Target::App(0), None), 3));
    for router in [Router::Discovery, Router::haproxy(1)] {
        steps.push(Step::Router(router));
        let mut player = built(Template::OneMachine.scenario(), &steps);
        assert!(!holds(player.clone(), 300), "a standby alone takes no reads");
        try_step(&mut player, &Step::ReadReplicas(true)).unwrap();
        assert!(holds(player.clone(), 300));
        player.act(Action::MachineCrash { on: Target::Node(1) }).unwrap();
        wait(&mut player, 15);
        let failed = player.metrics().reads.failed;
        wait(&mut player, 5);
        assert_eq!(player.metrics().reads.failed, failed, "a dead replica gets no reads");
    }
}

#[test]
fn a_dependency_needs_no_database_and_outlives_one() {
    let steps = [Step::Database(Database::None), Step::AddTier(Tier::Dependency)];
    let mut player = built(Template::OneMachine.scenario(), &steps);
    let pool = player.scenario().clone();
    assert_eq!(tiers(&pool), [Tier::Clients, Tier::LoadBalancers, Tier::Apps, Tier::Dependency]);
    let panel = TierPanel::of(&pool, Tier::Dependency, Lang::En);
    let live = panel.live_fields(Draft::of(&pool).document(), Lang::En);
    assert!(live.iter().any(|field| field.pointer.ends_with("/skip_dependency")));
    for step in [Step::AddTier(Tier::Database), Step::Database(Database::None)] {
        try_step(&mut player, &step).unwrap();
        assert_eq!(player.scenario().dependency(), pool.dependency());
    }
    try_step(&mut player, &Step::RemoveTier(Tier::Dependency)).unwrap();
    assert_eq!(player.scenario().dependency(), None);
}

#[test]
fn each_tier_moves_the_bottleneck_within_the_range_of_the_load_slider() {
    let more = || Step::AddMachine(Target::App(0), None);
    let steps = [Step::AddTier(Tier::Apps), more(), more(), Step::AddTier(Tier::Cache)];
    let holds = |taken: usize, per_second| holds(built(Template::OneMachine.scenario(), &steps[..taken]), per_second);
    for (taken, served, too_much) in [(0, 100, 150), (1, 150, 300), (3, 200, 300), (4, 300, 500)] {
        assert_eq!((holds(taken, served), holds(taken, too_much)), (true, false), "after {taken} steps");
    }
}

#[test]
fn a_service_that_is_spread_over_three_zones_survives_the_loss_of_each() {
    let spread = built(Template::WebService.scenario(), &[Step::AddZone, Step::AddZone, Step::SpreadOverZones]);
    for zone in 0..3 {
        let mut player = spread.clone();
        wait(&mut player, 2);
        player.act(Action::ZoneDown { zone }).unwrap();
        assert!((0..10).any(|_| wait(&mut player, 4) == Health::Up), "zone {zone}");
    }
}
