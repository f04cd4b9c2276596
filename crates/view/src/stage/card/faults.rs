//! Labels the faults that leave a machine running, so that each is visible on its card.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Node;
use ha_lab_systems::ha::action::USUAL;
use ha_lab_systems::ha::master_standby::DataNode;
use ha_lab_text::playback::lag;
use ha_lab_text::stage::{gist, mechanism};
use ha_lab_text::text;

use super::node::only_node;
use super::{Card, Form, Tag};
use crate::stage::View;
use crate::stage::card::text::Flag;

impl View<'_> {
    /// Returns the labels of a machine's faults.
    pub(crate) fn faults(self, machine: MachineId) -> Vec<&'static str> {
        let (lang, machine) = (self.lang, self.player.world().machine(machine));
        let labels = [
            machine.process().is_some_and(Node::is_gray).then_some(text!(lang, gray)),
            machine.process().and_then(only_node).is_some_and(DataNode::is_apply_paused).then_some(lag::paused(lang)),
            machine.disk().is_full().then_some(gist::disk_full(lang)),
            (machine.disk().slow_permille() > USUAL).then_some(gist::disk_fault(lang, false)),
            (machine.slow_permille() > USUAL).then_some(gist::slowed(lang)),
        ];
        labels.into_iter().flatten().collect()
    }

    /// Returns the labels that a card doesn't have yet.
    fn missing_faults(self, card: &Card) -> Vec<&'static str> {
        let mut labels = self.faults(card.machine);
        labels.retain(|label| !card.texts(self.names, self.lang).iter().any(|text| text.contains(label)));
        labels
    }

    /// Returns the tag with the faults that the rest of a card doesn't show.
    pub(crate) fn fault_tag(self, card: &Card) -> Option<Tag> {
        self.faults(card.machine).first()?;
        let labels = self.missing_faults(&Card { tag: None, ..card.clone() });
        let permille = self.player.world().machine(card.machine).slow_permille();
        let text = match labels[..] {
            [] => return None,
            [_] if permille > USUAL && card.form != Form::Large => mechanism::slower(self.lang, permille),
            _ => labels.join(" · "),
        };
        Some(Tag { text, ink: "--warn" })
    }

    /// Adds the missing faults to a card: as flags while it has room for them, and then as its tag.
    pub(crate) fn show_faults(self, card: &mut Card) {
        if card.form == Form::Large {
            let labels = self.missing_faults(card);
            for (flag, word) in card.flags.iter_mut().rev().filter(|flag| flag.is_none()).zip(labels) {
                *flag = Some(Flag { word, is_bad: true });
            }
        }
        card.tag = self.fault_tag(card).or(card.tag.take());
    }
}
