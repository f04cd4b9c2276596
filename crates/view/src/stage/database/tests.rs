//! Tests of what a database's stage shows, and that figures show it too.

use ha_lab_engine::player::Pace;
use ha_lab_engine::scenario::{Action, Target, parse, preset};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::Part;

use super::*;
use crate::drawing::geometry::Point;
use crate::export::figure::{self, FigureOptions, Palette};
use crate::stage::card::node::Health;
use crate::stage::card::text::Tone;
use crate::stage::layout::{Placement, RouterKind, StageOptions};
use crate::stage::{Card, Control, Gauge, Paths, Traffic, WireState};

const STYLES: &str = include_str!("../../../../../assets/styles/main.css");
/// The dashes of an impaired link in a figure.
const IMPAIRED: &str = "stroke-dasharray=\"10 4\"";

struct Run {
    player: Player,
    names: Names,
    stage: StageLayout,
}

impl Run {
    /// Returns a built-in scenario after this many milliseconds.
    fn at(name: &str, ms: u64) -> Self {
        let mut player = Player::new(parse(preset(name).unwrap().json).unwrap());
        player.seek(SimTime::from_us(ms * 1_000));
        let config = player.world().config();
        let names = Names::of(config);
        let options = StageOptions::of(&player, &names);
        let stage =
            StageLayout::with_options(&config.layout, RouterKind::from(&config.router), (960.0, 530.0), &options);
        Self { player, names, stage }
    }

    fn act(&mut self, action: Action) {
        self.player.act(action).unwrap();
    }

    /// Advances in steps of 20 ms until the condition holds.
    fn until(&mut self, condition: impl Fn(&Self) -> bool) {
        while !condition(self) {
            assert!(self.player.now().us() < 40_000_000, "the condition never holds");
            self.player.seek(self.player.now().after(20_000));
        }
    }

    fn view(&self) -> View<'_> {
        View::new(&self.player, &self.stage, &self.names, Lang::En)
    }

    fn cards(&self) -> Vec<Card> {
        let mut cards = self.view().picture().cards;
        cards.retain(|card| self.player.run().layout().data.contains(&card.machine));
        cards
    }

    fn state(&self, link: &crate::stage::layout::Link) -> LinkState {
        LinkState::of(self.player.world(), &self.stage, link)
    }

    fn place(&self, part: Part) -> Placement {
        *self.stage.places.iter().find(|place| place.part == part).unwrap()
    }

    fn small_card(&self, part: Part) -> Card {
        self.view().picture().cards.into_iter().find(|card| card.machine == self.place(part).machine).unwrap()
    }

    /// Returns what `select` picks from the traffic at normal speed.
    fn traffic<T>(&self, select: impl Fn(Traffic) -> Option<T>) -> Vec<T> {
        let mut all = Vec::new();
        self.view().traffic(&Pace::new(1_000), false, &mut Paths::default(), |each| all.extend(select(each)));
        all
    }

    fn figure(&self) -> String {
        let palette = Palette::of(STYLES, false);
        figure::stage(&self.player, &FigureOptions { lang: Lang::En, palette, width: 960.0, height: 600.0 })
    }
}

#[test]
fn a_link_to_the_shared_network_is_impaired_by_loss_but_not_by_a_cut_at_the_far_end() {
    let mut run = Run::at("worker-crash", 2_000);
    let states = |run: &Run| {
        let links = run.stage.links.iter().filter(|link| link.net).take(3);
        links.map(|link| run.state(link)).collect::<Vec<_>>()
    };
    for (from, to) in run.stage.links.iter().find(|link| link.net).unwrap().pairs.clone() {
        let [from, to] = [from, to].map(|id| Target::of(run.player.run().layout(), id));
        run.act(Action::Cut { from, to, both_ways: true });
    }
    assert_eq!(states(&run), [LinkState::Cut, LinkState::Up, LinkState::Up]);
    assert!(!run.figure().contains(IMPAIRED));
    run.act(Action::Loss { between: (Target::Node(1), Target::Node(2)), ppm: 100_000 });
    assert_eq!(states(&run), [LinkState::Cut, LinkState::Up, LinkState::Up], "replication has its own link");
    assert!(run.figure().contains(IMPAIRED));
    run.act(Action::Loss { between: (Target::Node(1), Target::Member(0)), ppm: 100_000 });
    assert_eq!(states(&run), [LinkState::Cut, LinkState::Impaired, LinkState::Up]);
}

#[test]
fn a_link_to_a_dead_machine_still_shows_that_it_is_impaired() {
    let mut run = Run::at("crash", 2_000);
    run.act(Action::Loss { between: (Target::Node(1), Target::Node(2)), ppm: 100_000 });
    run.act(Action::MachineCrash { on: Target::Node(2) });
    assert!(run.view().picture().wires.iter().any(|wire| wire.state == WireState::Impaired));
    assert!(run.figure().contains(IMPAIRED));
}

#[test]
fn a_balancer_warns_of_a_high_load() {
    assert_eq!(Run::at("overload-cascade", 9_900).small_card(Part::Balancer(0)).tone, Tone::Warn);
    assert_eq!(Run::at("worker-crash", 2_000).small_card(Part::Balancer(0)).tone, Tone::Standby);
}

#[test]
fn a_starting_proxy_and_frozen_clients_do_not_look_healthy() {
    let mut run = Run::at("crash", 2_000);
    run.act(Action::Freeze { on: Target::of(run.player.run().layout(), run.place(Part::Client(0)).machine) });
    run.act(Action::MachineCrash { on: Target::Proxy(0) });
    assert_eq!(run.small_card(Part::Proxy(0)).tone, Tone::Down);
    run.act(Action::Restart { on: Target::Proxy(0) });
    let shown = [Part::Proxy(0), Part::Client(0)].map(|part| run.small_card(part)).map(|card| (card.health, card.tone));
    assert_eq!(shown, [(Health::Starting, Tone::Busy), (Health::Frozen, Tone::Frozen)]);
}

#[test]
fn a_narrow_balancer_lists_its_routes_without_spaces() {
    let mut run = Run::at("worker-crash", 5_000);
    let mut line = |w| {
        run.stage.places.iter_mut().find(|place| place.part == Part::Balancer(0)).unwrap().rect.w = w;
        run.small_card(Part::Balancer(0)).line
    };
    assert_eq!([line(200.0), line(199.0)], ["1 → A · 2 → B · 3 → C", "1→A 2→B 3→C"]);
}

#[test]
fn a_candidate_shows_its_votes() {
    let mut run = Run::at("crash", 10_000);
    run.until(|run| run.cards().iter().filter(|card| matches!(card.gauge, Gauge::Votes(_))).count() == 1);
    // The label appears once it is clear of the cards.
    run.until(|run| run.figure().contains(">vote?<"));
}

#[test]
fn a_candidate_in_the_manager_shows_its_votes() {
    let mut run = Run::at("worker-crash", 2_000);
    run.act(Action::MachineCrash { on: Target::Leader });
    let has_votes = |card: Card| matches!(card.gauge, Gauge::Votes(_));
    run.until(|run| (0..3).map(|index| run.small_card(Part::Member(index))).any(has_votes));
    assert!(run.figure().contains(crate::stage::card::text::Icon::Check.paths().0), "a vote has a check mark");
}

#[test]
fn a_card_and_its_figure_show_the_timer_of_an_overdue_heartbeat() {
    let mut run = Run::at("crash", 10_000);
    run.until(|run| run.cards()[1].is_overdue);
    let card = run.cards().swap_remove(1);
    assert!(matches!(card.gauge, Gauge::Timer(share) if share > 0.0), "{card:?}");
    assert!(card.line.starts_with("no heartbeat") && card.control.is_none(), "{card:?}");
    assert!(run.figure().contains(">no heartbeat") && run.figure().contains(">Failure timeout<"));
}

#[test]
fn a_draining_worker_can_be_put_back() {
    for name in ["pool-crash", "worker-crash"] {
        let mut run = Run::at(name, 2_000);
        assert_eq!(run.cards()[1].control, None, "{name}");
        run.act(Action::Drain { on: Target::Node(1) });
        run.until(|run| run.cards()[1].control == Some(Control::Undrain));
    }
}

#[test]
fn held_messages_queue_up() {
    let mut run = Run::at("crash", 2_000);
    run.act(Action::Cut { from: Target::Proxy(0), to: Target::Node(0), both_ways: true });
    let held = |run: &Run| run.traffic(|each| if let Traffic::Held(at, _) = each { Some(at) } else { None });
    run.until(|run| held(run).len() >= 2);
    let held: Vec<Point> = held(&run);
    assert!(held[0].distance(held[1]) > 5.0, "{held:?}");
    assert!(run.figure().contains("<g opacity=\"0.55\">"));
}

#[test]
fn a_message_is_lost_at_the_cut_and_its_cross_fades() {
    let mut run = Run::at("crash", 2_000);
    run.act(Action::Cut { from: Target::Node(0), to: Target::Node(1), both_ways: true });
    let cut = run.stage.links.iter().find(|link| run.state(link) == LinkState::Cut).unwrap().handle;
    let oldest = |run: &Run| {
        let crosses =
            run.traffic(|each| if let Traffic::Lost(at, opacity) = each { Some((at, opacity)) } else { None });
        crosses.first().copied()
    };
    run.until(|run| oldest(run).is_some());
    let lost_at = run.player.losses().next().unwrap().at;
    run.player.seek(lost_at.after(1_050_000));
    let (at, opacity) = oldest(&run).unwrap();
    assert!(at == cut && (opacity - 0.25).abs() < 1e-9, "{at:?} {opacity}");
}

#[test]
fn messages_that_are_too_fast_to_follow_are_a_stream() {
    let mut run = Run::at("crash", 2_000);
    run.until(|run| !run.traffic(|each| matches!(each, Traffic::Moving(..)).then_some(())).is_empty());
    let (mut streams, mut single) = (0, 0);
    run.view().traffic(&Pace::new(100_000), false, &mut Paths::default(), |each| match each {
        Traffic::Stream(..) => streams += 1,
        _ => single += 1,
    });
    assert!(streams > 0 && single == 0, "{streams} {single}");
}

#[test]
fn a_figure_says_why_requests_fail() {
    let mut run = Run::at("crash", 10_000);
    run.until(|run| !run.view().picture().failures.is_empty());
    let label = run.view().picture().failures.swap_remove(0);
    assert!(run.figure().contains(&format!(">{}<", label.text)), "{label:?}");
}

#[test]
fn a_timeouts_bar_drains() {
    let bar = |ms| match Run::at("crash", ms).cards()[1].gauge {
        Gauge::Timer(share) => share,
        ref other => panic!("{other:?}"),
    };
    assert!(bar(10_500) > bar(11_500) + 0.3);
}

#[test]
fn a_master_without_a_standby_says_why_writes_fail() {
    let mut run = Run::at("crash", 18_000);
    run.act(Action::MachineCrash { on: Target::Node(2) });
    for us in [18_100_000, 22_000_000] {
        run.player.seek(SimTime::from_us(us));
        assert_eq!(run.cards()[1].line, "writes wait for a standby", "at {us}");
    }
}

#[test]
fn a_spare_says_which_member_keeps_it_from_joining() {
    let mut run = Run::at("leader-crash", 18_000);
    run.act(Action::AddNode);
    run.names.add_node();
    run.player.seek(SimTime::from_us(29_000_000));
    assert_eq!(run.cards()[3].line, "can't join until A is back or removed");
}
