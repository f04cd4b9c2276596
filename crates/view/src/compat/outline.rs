//! The released `Narration::outline`.

use ha_lab_engine::explain::Trouble;
use ha_lab_engine::player::Player;
use ha_lab_systems::ha::inspect::current_master;
use ha_lab_text::playback::caption::{Caption, Impact, Situation};

impl crate::playback::narration::Narration {
    /// Says only which nodes are down, or else which is the master.
    #[doc(hidden)]
    #[deprecated = "use `of`"]
    pub fn outline(player: &Player) -> Self {
        let world = player.world();
        let (down, up): (Vec<_>, Vec<_>) =
            world.config().layout.data.iter().partition(|id| !world.machine(**id).status().has_process());
        let situation = match current_master(world) {
            _ if !down.is_empty() => Situation::Trouble(Trouble::Down(down)),
            Some(master) => Situation::Healthy(master, up.into_iter().filter(|id| *id != master).collect()),
            None => Situation::Running,
        };
        Self { caption: Caption::new(situation, Impact::Unknown, 0), progress: None }
    }
}
