//! Lists the faults of a found run in words.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_text::{Lang, Names, action_among};

use super::Counterexample;
use crate::text::{say, seconds};

/// Returns the index of the next action that undoes exactly the fault with this index.
pub(crate) fn repair_of(faults: &[(Micros, Action)], index: usize) -> Option<usize> {
    let repair = match faults.get(index)?.1 {
        Action::PowerLoss { on } | Action::Stop { on } => Action::Restart { on },
        Action::Freeze { on } => Action::Thaw { on },
        Action::Cut { from, to, both_ways } => Action::Mend { from, to, both_ways },
        Action::Delay { between, latency_us: 1.., .. } => Action::Delay { between, latency_us: 0, jitter_us: 0 },
        _ => return None,
    };
    let later = faults.iter().enumerate().skip(index + 1);
    let is_again = |action: &Action| *action == faults[index].1;
    later.take_while(|(_, (_, action))| !is_again(action)).find(|(_, (_, action))| *action == repair).map(|(at, _)| at)
}

fn describe(lang: Lang, action: &Action, names: &Names) -> String {
    let name = |target: Target| names.target(lang, target);
    match *action {
        Action::PowerLoss { on } => say!(lang, "{} loses power", "{} 断电", name(on)),
        Action::Stop { on } => say!(lang, "{} is stopped in an orderly way", "{} 正常停机", name(on)),
        Action::Freeze { on } => say!(lang, "{} freezes", "{} 冻结", name(on)),
        Action::Cut { from, to, both_ways: true } => {
            say!(lang, "The link between {} and {} breaks", "{} 与 {} 之间的链路中断", name(from), name(to))
        }
        Action::Cut { from, to, .. } => {
            say!(lang, "Messages from {} to {} are lost", "{} 发往 {} 的消息全部丢失", name(from), name(to))
        }
        Action::Delay { between: (one, other), latency_us: us @ 1.., .. } => {
            let (one, other, by) = (name(one), name(other), seconds(lang, us.into()));
            say!(lang, "Messages between {one} and {other} are delayed by {by}", "{one} 与 {other} 之间的消息延迟 {by}")
        }
        Action::Partition { ref groups } if let [alone, ..] = groups[0][..] => {
            say!(lang, "{} is cut off, with some clients", "{} 和部分客户端一起被隔离", name(alone))
        }
        Action::Heal => say!(lang, "All links are repaired", "所有链路恢复"),
        _ => action_among(lang, action, names),
    }
}

impl Counterexample {
    /// Returns each fault with its time. A repair is in the sentence of its fault.
    pub fn steps(&self, lang: Lang, names: &Names) -> Vec<(SimTime, String)> {
        let repairs: Vec<_> = (0..self.faults.len()).map(|index| repair_of(&self.faults, index)).collect();
        let faults = self.faults.iter().enumerate().filter(|(index, _)| !repairs.contains(&Some(*index)));
        let step = |(index, (at_us, action)): (usize, &(Micros, Action))| {
            let (fault, end_us) = (describe(lang, action, names), repairs[index].map(|repair| self.faults[repair].0));
            let sentence = match (action, end_us.map(|us| seconds(lang, us))) {
                _ if end_us == Some(*at_us) => say!(lang, "{fault}, and restarts at once", "{fault}，随即重启"),
                (Action::PowerLoss { .. } | Action::Stop { .. }, Some(end)) => {
                    say!(lang, "{fault}, and restarts at {end}", "{fault}，第 {end}重启")
                }
                (Action::Delay { .. }, Some(end)) => {
                    say!(lang, "{fault}, if they are sent before {end}", "{fault}（限第 {end}之前发出的）")
                }
                (_, Some(end)) => say!(lang, "{fault} until {end}", "{fault}，直到第 {end}"),
                (_, None) => fault,
            };
            (SimTime::from_us(*at_us), sentence)
        };
        faults.map(step).collect()
    }
}
