//! The forecast in an explanation: what happens next without further actions, and whether the service recovers.

use ha_lab_engine::explain::{Belief, Explanation, Forecast};
use ha_lab_engine::player::RecordedEvent;
use ha_lab_sim::{MachineId, Micros, SimTime};

use super::{Explainer, next};

/// A service is reported as flapping only if it is still unstable after this long.
const FLAPPING_US: Micros = 20_000_000;

impl Explainer<'_> {
    /// Describes what happens next, and how the incident ends.
    pub(super) fn forecast(&self, state: &Explanation, complete: bool) -> Vec<String> {
        let Forecast { next, master, served, partly, relapses, until, .. } = state.forecast;
        let mut all = Vec::new();
        if let Some(next) = next {
            let (when, event) = (self.until(next.at), next::key_event(self.lang, &next.event, self.names));
            all.push(say!(self.lang, "In {when}, {event}.", "{when}后，{event}。"));
        }
        if !complete {
            return all;
        }
        let is_promotion = |record: &RecordedEvent, (at, node)| record.at == at && record.event.machine() == Some(node);
        let is_covered = next.zip(master).is_some_and(|(next, master)| is_promotion(&next, master));
        match (master.filter(|_| !is_covered), served) {
            // The service keeps flapping, so the time of the last known recovery would mislead.
            _ if relapses > 2 && until.since(self.at) >= FLAPPING_US => {
                let span = self.until(until);
                all.push(say!(
                    self.lang,
                    "If nothing else happens, the service keeps flapping: writes are interrupted {relapses} times \
                     in the next {span}.",
                    "如果不再发生别的事，服务会时好时坏：接下来的 {span}里，写入会中断 {relapses} 次。"
                ));
            }
            (Some((at, node)), served) => all.push(self.outcome(at, node, served, state.is_up())),
            (None, served) if state.status.is_some() && state.is_up() => {
                all.extend(self.relapse(state, served));
                let is_misrouted = state.beliefs.iter().any(|belief| matches!(belief, Belief::Ask { .. }));
                if is_misrouted && state.split.is_none() && state.forecast.unserved.is_none() {
                    all.push(
                        words!(
                            self.lang,
                            "If nothing else happens, the service stays up.",
                            "如果不再发生别的事，服务会保持正常。"
                        )
                        .into(),
                    );
                }
                if all.is_empty() {
                    all.push(
                        words!(
                            self.lang,
                            "If nothing else happens, it stays that way.",
                            "如果不再发生别的事，情况会保持不变。"
                        )
                        .into(),
                    );
                }
            }
            (None, Some(served))
                if !state.forecast.fails && state.status.is_some_and(|status| status.is_provisional) =>
            {
                let when = self.until(served);
                all.push(say!(
                    self.lang,
                    "If nothing else happens, none of them fails, and the service is back to normal in {when}.",
                    "如果不再发生别的事，这些请求不会失败，{when}后恢复正常。"
                ));
            }
            (None, Some(served)) => {
                let when = self.until(served);
                all.push(say!(
                    self.lang,
                    "If nothing else happens, writes succeed again in {when}.",
                    "如果不再发生别的事，{when}后写入恢复。"
                ));
            }
            (None, None) if let Some(partly) = partly.filter(|_| !state.is_partly_up()) => {
                let when = self.until(partly);
                all.push(say!(
                    self.lang,
                    "If nothing else happens, some writes succeed again in {when}, but others keep failing.",
                    "如果不再发生别的事，{when}后一部分写入恢复，其余的仍会失败。"
                ));
            }
            (None, None) if state.status.is_some() => {
                all.push(words!(self.lang, "The system will not recover by itself.", "系统无法自行恢复。").into());
            }
            (None, None) => {}
        }
        all
    }

    /// Warns that writes, which succeed now, will be interrupted.
    fn relapse(&self, state: &Explanation, served: Option<SimTime>) -> Option<String> {
        let from = self.until(state.forecast.unserved?);
        Some(match served.map(|served| self.until(served)) {
            Some(until) if !state.forecast.fails => say!(
                self.lang,
                "If nothing else happens, some writes are delayed but none fails, and the service is back to normal \
                 in {until}.",
                "如果不再发生别的事，一部分写请求需要多等一会儿，但不会失败，{until}后恢复正常。"
            ),
            Some(until) => say!(
                self.lang,
                "If nothing else happens, writes start failing in {from}, and succeed again in {until}.",
                "如果不再发生别的事，{from}后写入开始失败，{until}后恢复。"
            ),
            None => say!(
                self.lang,
                "If nothing else happens, writes start failing in {from}, and the system will not recover by itself.",
                "如果不再发生别的事，{from}后写入开始失败，而且系统无法自行恢复。"
            ),
        })
    }

    fn outcome(&self, at: SimTime, node: MachineId, served: Option<SimTime>, is_up: bool) -> String {
        let (node, master_word, when) = (self.name(node), self.master_word(node), self.until(at));
        let promotion = if self.names.has_owners {
            words!(self.lang, "takes over a shard", "接管分片").into()
        } else {
            say!(self.lang, "becomes {master_word}", "成为{master_word}")
        };
        match served {
            Some(served) if served > at => {
                let later = self.until(served);
                say!(
                    self.lang,
                    "If nothing else happens, {node} {promotion} in {when}, and writes succeed again in {later}.",
                    "如果不再发生别的事，{when}后 {node} {promotion}，{later}后写入恢复。"
                )
            }
            None if !is_up => say!(
                self.lang,
                "If nothing else happens, {node} {promotion} in {when}, but that does not end the outage.",
                "如果不再发生别的事，{when}后 {node} {promotion}，但中断不会因此结束。"
            ),
            _ => say!(
                self.lang,
                "If nothing else happens, {node} {promotion} in {when}.",
                "如果不再发生别的事，{when}后 {node} {promotion}。"
            ),
        }
    }
}
