//! The verbs of everyday speech that mean an action only in some forms: `failover to B`, `stepdown`, `disconnect A`, `reboot A`.

use ha_lab_typed::json::shorten;

use super::super::mistake::{MistakeKind, Unsupported};
use super::super::units::Unit;
use super::super::warning::WarningKind;
use super::{ISOLATE, Line, join, targets};
use crate::scenario::{Action, Target, range_of};

/// How long `reboot` stops a machine, unless the line has `for`.
const REBOOT_US: i64 = 30_000_000;

impl Line<'_> {
    /// Brings the line into its action's usual form, or refuses it if that would be a guess. Returns the duration, if one is assumed.
    pub(super) fn rephrase(&mut self, has_duration: bool) -> Result<Option<i64>, MistakeKind> {
        let rest = join(&self.words);
        let write_it_like = |example: String| Err(MistakeKind::Usage { found: shorten(self.text), example });
        let verb = self.verb.0;
        match verb {
            // In `failover A`, A could be the old master or the new one.
            "failover" | "fail_over" if !rest.is_empty() && !self.words.iter().any(|word| word.is("to")) => {
                return write_it_like(format!("failover to {}", self.directory.name(Target::Node(1))));
            }
            "stepdown" | "step_down" => {
                let is_master = |found: Vec<Target>| match found[..] {
                    [role @ (Target::Master | Target::Leader)] => self.directory.daemons.is_data(role),
                    _ => false,
                };
                if !rest.is_empty() && !self.directory.find(&rest).is_some_and(is_master) {
                    return write_it_like("stepdown".to_owned());
                }
                self.words.clear();
            }
            "disconnect" if self.is_one_name() => {
                self.verb = (ISOLATE, "partition", None);
                self.fields = super::fields_of(self.verb);
            }
            "reconnect" if self.is_one_name() && self.directory.means_machines(&rest) => {
                return Err(Unsupported::ReconnectOne.into());
            }
            // `restart` leaves a running machine alone, so a reboot is a stop that ends.
            "reboot" if !has_duration => {
                self.directory.warn(WarningKind::RebootTime(Unit::Microseconds.write(REBOOT_US)));
                return Ok(Some(REBOOT_US));
            }
            // Of the two cables, the network's does less harm: the machine keeps its unsynced writes.
            "unplug" => {
                self.peek_names()?;
                if !self.is_one_name() || self.words.iter().any(|word| word.is("|")) {
                    return Err(Unsupported::Unplug(shorten(&rest)).into());
                }
                self.verb.0 = ISOLATE;
                self.directory.warn(WarningKind::Unplug(shorten(&rest)));
            }
            _ => {}
        }
        Ok(None)
    }

    /// Replaces the master in a fault and in its end by the first master. Returns false if the line's machines can't be known.
    pub(super) fn name_first_master(&self, actions: &mut [Action], undone: &mut [Action]) -> bool {
        const FIRST: Target = Target::Node(0);
        let directory = self.directory;
        let is_master =
            |role: Target| matches!(role, Target::Master | Target::Leader) && directory.daemons.is_data(role);
        let [(typed, role)] = &self.roles[..] else { return false };
        // In `cut master A`, A can't be meant as the master.
        if !directory.has_known_master || !is_master(*role) || targets(actions).iter().any(|target| **target == FIRST) {
            return false;
        }
        for target in targets(actions).into_iter().chain(targets(undone)).filter(|target| **target == *role) {
            *target = FIRST;
        }
        directory.warn(WarningKind::FirstHolder { role: shorten(typed), machine: directory.name(FIRST) });
        true
    }

    fn is_one_name(&mut self) -> bool {
        self.peek_names().is_ok_and(|names| names.len() == 1) && !self.words.iter().any(|word| word.is(super::ARROW))
    }

    /// Returns the line with each role that was read replaced by the machine that has it at the start.
    pub(super) fn without_roles(&self) -> String {
        let mut text = self.text.split_whitespace().collect::<Vec<_>>().join(" ");
        for (typed, role) in &self.roles {
            let name = self.directory.name(self.directory.first_holder(*role));
            text = text.replacen(typed, &if name.contains(' ') { format!("\"{name}\"") } else { name }, 1);
        }
        text
    }

    /// Converts the time of `slow_disk A 2s` to a multiple of the usual sync time. Returns `None` for any other amount.
    pub(super) fn sync_permille(&self, text: &str) -> Option<Result<i64, MistakeKind>> {
        let us = Unit::Microseconds.read(self.verb.0, text).ok().filter(|us| self.verb.1 == "slow_disk" && *us > 0)?;
        let usual_us = self.directory.sync_us;
        let most_us =
            usual_us.saturating_mul(range_of("faults.scheduled[].do.slow_disk.permille")?.max.unsigned_abs()) / 1_000;
        let time = |us: u64| Unit::Microseconds.write(us.cast_signed());
        Some(if us.unsigned_abs() <= most_us {
            Ok(((us.unsigned_abs() * 1_000 + usual_us / 2) / usual_us).cast_signed())
        } else {
            Err(Unsupported::SyncTime { usual: time(usual_us), most: time(most_us) }.into())
        })
    }
}
