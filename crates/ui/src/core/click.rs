//! What the page adds to the actions of a click: the first fault cancels the schedule, and a notice reports what is easy to miss.
//!
//! The cancellation is an action of its own, so links, lessons and the embed API, which apply actions directly, don't cause one.

use ha_lab_engine::scenario::Action;
use ha_lab_sim::Event;
use ha_lab_systems::ha::is_momentary;

use super::{Effect, Lab};

impl Lab {
    /// Runs `act`, which applies the actions of one click or key press.
    pub fn click(&mut self, act: impl FnOnce(&mut Self)) {
        let (first, events) = (self.player.actions_done(), self.player.world().events());
        act(self);
        if !self.keeps_schedule && !self.player.run().schedule().upcoming().is_empty() {
            self.cancel_schedule(first);
        }
        if self.notice().is_none() {
            self.report_momentary_fault(events);
        }
    }

    fn cancel_schedule(&mut self, first: usize) {
        let Some(Action::CancelScheduled { entries }) = self.player.cancellation_after(first) else { return };
        if self.player.act(Action::CancelScheduled { entries: entries.clone() }).is_ok() {
            let t = self.lang.by_hand();
            let text = [self.notice().unwrap_or_default(), t.schedule_cancelled].join(" ");
            self.notify_with_button(
                text.trim_start(),
                t.keep_schedule,
                Effect::Act(Action::RestoreScheduled { entries }),
            );
        }
    }

    /// Reports a dropped message or a fired timer from event number `first` on.
    fn report_momentary_fault(&mut self, first: u64) {
        // A system's own stage says so itself.
        let mut new =
            self.player.key_events().iter().rev().take_while(|record| record.order >= first && !self.has_own_stage());
        if let Some(record) =
            new.find(|record| matches!(&record.event, Event::Fault { fault, .. } if is_momentary(fault)))
        {
            self.notify(super::log::sentence(self.lang, &record.event, &self.names));
        }
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::Target;
    use ha_lab_sim::SimTime;

    use super::*;

    fn crash_at(seconds: u64) -> Lab {
        let mut lab = Lab::with_builtin("crash");
        lab.player.seek(SimTime::from_us(seconds * 1_000_000));
        lab
    }

    fn kill(lab: &mut Lab) {
        lab.click(|lab| lab.act(Action::MachineCrash { on: Target::Node(0) }));
    }

    fn pending(lab: &Lab) -> usize {
        lab.player.run().schedule().upcoming().iter().filter(|entry| !entry.is_cancelled).count()
    }

    #[test]
    fn a_fault_and_its_cancellation_are_undone_and_redone_together() {
        for click in [kill, |lab: &mut Lab| lab.click(|lab| lab.toggle_link(0))] {
            let mut lab = crash_at(2);
            click(&mut lab);
            assert_eq!((pending(&lab), lab.notice()), (0, Some(lab.lang.by_hand().schedule_cancelled)));
            lab.undo();
            assert_eq!((pending(&lab), lab.player.actions().len()), (2, 0));
            assert!(!lab.notice().unwrap().contains("Cancel"), "the notice names the fault");
            lab.redo();
            assert_eq!((pending(&lab), lab.player.can_redo()), (0, false));
        }
    }

    #[test]
    fn the_notice_brings_the_schedule_back_and_keeps_the_fault() {
        let mut lab = crash_at(2);
        kill(&mut lab);
        let Some((_, Effect::Act(restore))) = lab.notice_button().cloned() else { panic!("the notice has a button") };
        lab.click(|lab| lab.act(restore));
        assert_eq!((pending(&lab), lab.player.actions().len(), lab.notice_button().is_none()), (2, 3, true));
    }

    #[test]
    fn a_fault_in_the_past_leaves_later_actions_to_redo() {
        let mut lab = crash_at(5);
        lab.act(Action::Freeze { on: Target::Node(2) });
        lab.seek(SimTime::from_us(2_000_000));
        kill(&mut lab);
        assert_eq!((pending(&lab), lab.player.can_redo()), (0, true));
    }

    #[test]
    fn a_lesson_keeps_its_schedule() {
        let mut lab = Lab { keeps_schedule: true, ..crash_at(2) };
        kill(&mut lab);
        assert_eq!(pending(&lab), 2);
    }

    #[test]
    fn the_twin_cancels_the_same_faults_in_its_own_schedule() {
        let mut lab = crash_at(0);
        let mut other = lab.player.scenario().clone();
        other.faults.scheduled.reverse();
        other.faults.scheduled.insert(0, ha_lab_engine::scenario::Scheduled::at(20_000_000, Action::Heal));
        lab.compare_with(other);
        lab.player.seek(SimTime::from_us(2_000_000));
        kill(&mut lab);
        lab.sync_twin();
        assert_eq!(pending(&lab.twin.as_ref().unwrap().lab), 1);
    }
}
