//! The lab of a run that is watched beside this one: it has a stage of its own, and everything else in common with this lab.

use ha_lab_engine::moment::{Moment, Origin};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Action;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Part;

use super::{Lab, address};
use crate::browser;
use crate::compare::Beside;

impl Lab {
    /// A lab for another run on the same page.
    #[inline(never)]
    pub fn twin(&self, player: Player) -> Self {
        let mut twin = Self::begun(None, (player, None, self.pace.clone(), None, None));
        twin.follows = true;
        twin.hint = false;
        twin.heed(self);
        twin
    }

    /// Language and the like are those of the page.
    pub fn heed(&mut self, page: &Self) {
        (self.lang, self.whole, self.calm, self.narrow) = (page.lang, page.whole, page.calm, page.narrow);
        self.pace.clone_from(&page.pace);
        if let Some(machine) = self.playing(page.part(page.selected)) {
            self.selected = machine;
        }
    }

    /// The machine that plays a part, if there is one.
    pub fn playing(&self, part: Part) -> Option<MachineId> {
        let parts = self.player.world().config().layout.parts();
        parts.into_iter().find(|(_, other)| *other == part).map(|(machine, _)| machine)
    }

    /// Whether its stage is one of two.
    pub fn is_half(&self) -> bool {
        self.follows || self.beside.is_some()
    }

    /// The id of an element of its stage: no two on a page are the same.
    pub fn id(&self, name: &str) -> String {
        if self.follows { format!("{name}-beside") } else { name.to_owned() }
    }

    /// The run beside this one comes to the same moment.
    pub fn lead(&mut self) {
        if let Some(mut beside) = self.beside.take() {
            beside.follow(self);
            self.beside = Some(beside);
        }
    }

    /// Whether something can be done in the run beside this one, though not here; then it is.
    #[inline(never)]
    pub(super) fn can_beside(&mut self, action: &Action) -> bool {
        let now = self.player.now();
        self.beside.as_mut().is_some_and(|beside| beside.act_there(now, action))
    }

    /// Puts a run beside this one, or takes it away. The browser's back button leads to how it was.
    #[inline(never)]
    pub fn put_beside(&mut self, beside: Option<Box<Beside>>) {
        self.write_address(false);
        self.beside = beside;
        self.write_address(true);
        self.save();
    }

    /// Goes on alone with the run that was beside this one, from the same moment.
    #[inline(never)]
    pub fn take_over(&mut self, player: Player) {
        let (pace, now) = (self.pace.clone(), self.player.now());
        self.write_address(false);
        self.put_on(player);
        self.pace = pace;
        self.resume_to = None;
        self.write_address(true);
        self.resume_to = Some(now);
        self.save();
    }

    /// The word that the address holds; none if it has no moment.
    pub fn word_in_address() -> Option<String> {
        browser::hash().strip_prefix(address::MOMENT).map(str::to_owned)
    }
}

/// The moment as a word for an address, with what is watched beside it.
pub(super) fn word(moment: &Moment, origin: &Origin, beside: Option<&Beside>) -> String {
    match beside {
        Some(beside) => moment.to_link_beside(origin, &beside.written()),
        None => moment.to_link_from(origin),
    }
}
