//! The lease of a master that a manager has appointed, as its card shows it.

use ha_lab_engine::explain::session_time_left;
use ha_lab_sim::{Micros, World};
use ha_lab_systems::ha::Ha;
use ha_lab_text::NodeActivity;

use crate::stage::card::node::NodeView;

/// The state of a master's lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lease {
    /// It expires after this time: by the master's own clock, or by the manager's if the master is down.
    Left(Micros),
    /// It has expired, and the master keeps serving in failsafe mode.
    Failsafe,
}

impl Lease {
    /// Returns the lease of a node that is the master, or was when it went down.
    pub(crate) fn of(world: &World<Ha>, node: &NodeView) -> Option<Self> {
        let cluster = world.config().cluster()?;
        match node.doing {
            NodeActivity::Master { lease_us: Some(left), .. } => Some(Self::Left(left)),
            NodeActivity::Master { .. } if world.config().agent().is_some_and(|agent| agent.pause) => None,
            NodeActivity::Master { .. } => cluster.workers.lease.failsafe.then_some(Self::Failsafe),
            NodeActivity::Gone { master_in: Some(_), .. } => {
                session_time_left(world, world.config().layout.data_index(node.machine)? as u8).map(Self::Left)
            }
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::player::Player;
    use ha_lab_engine::scenario::{Action, Target, parse, preset};
    use ha_lab_sim::SimTime;
    use ha_lab_text::{Lang, Names};

    use crate::playback::narration::Narration;
    use crate::stage::card::data::tests::data_cards;

    /// Returns the first node's line and flags, and the caption.
    fn texts(player: &mut Player, seconds: u64) -> [String; 3] {
        player.seek(SimTime::from_us(seconds * 1_000_000));
        let (card, lang, names) = (data_cards(player).remove(0), Lang::En, &Names::of(player.world().config()));
        let flags: String = card.flags.iter().flatten().map(|flag| flag.word).collect();
        let caption = Narration::of(player).caption.text(lang, names);
        [card.line, flags, caption]
    }

    fn failsafe() -> Player {
        Player::new(parse(preset("failsafe").unwrap().json).unwrap())
    }

    #[test]
    fn the_cards_and_the_caption_show_failsafe_mode_while_it_is_in_force() {
        let mut player = failsafe();
        for (seconds, expected) in [
            (8, ["lease expires in", "", "A is the master"]),
            (22, ["must reach every standby", "Failsafe", "stays master in failsafe mode"]),
            (26, ["must reach every standby", "Failsafe", "can't reach B"]),
            (34, ["", "", "A stepped down"]),
            (55, ["", "", "again"]),
        ] {
            let found = texts(&mut player, seconds);
            assert!(found.iter().zip(expected).all(|(text, part)| text.contains(part)), "{seconds} s: {found:?}");
            assert_eq!(found[1].contains("Failsafe"), expected[1] == "Failsafe", "{seconds} s");
        }
    }

    #[test]
    fn the_bar_of_a_lease_drains() {
        let mut player = failsafe();
        let fills = [9, 11, 12].map(|seconds| {
            player.seek(SimTime::from_us(seconds * 1_000_000));
            crate::stage::card::simple::timer_fill(player.world(), player.world().config().layout.data[0])
        });
        assert!(fills[0] > 0.5 && fills[2] < fills[1], "{fills:?}");
    }

    #[test]
    fn a_dead_master_shows_its_lease_until_that_expires() {
        let mut scenario = failsafe().scenario().clone();
        scenario.faults.scheduled.clear();
        let mut player = Player::new(scenario);
        player.seek(SimTime::from_us(1_000_000));
        player.act(Action::MachineCrash { on: Target::Master }).unwrap();
        assert!(texts(&mut player, 2)[0].starts_with("lease expires in"));
        assert_eq!(texts(&mut player, 15)[0], "");
    }
}
