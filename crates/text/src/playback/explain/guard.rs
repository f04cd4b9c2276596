//! Describes the condition that triggered a node's last step.

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::config::{Decision, SilenceLimit};
use ha_lab_systems::ha::note::{FencedBy, Note, StepDown};
use ha_lab_systems::ha::{Config, Part};

use super::countdown;
use crate::{Lang, Names, length};

/// Describes the condition that triggered a node's last step, with its numbers. Returns `None` if it has no numbers.
pub fn guard(lang: Lang, machine: MachineId, note: &Note, config: &Config, names: &Names) -> Option<String> {
    let nodes = &config.nodes;
    let rendered = match *note {
        Note::Suspected { silent_us, .. } | Note::NoMaster { silent_us } if silent_us > 0 => {
            let silent = countdown(lang, silent_us);
            match (names.part(machine)?, nodes.detection.limit, &nodes.decision) {
                (Part::Sentinel(_), _, Decision::Sentinels(sentinels)) => {
                    let limit = length(lang, sentinels.down_after_us);
                    say!(lang, "no response for {silent}, timeout {limit}", "已有 {silent}没有响应，超时阈值 {limit}")
                }
                _ if config.members().contains(&machine) => {
                    say!(
                        lang,
                        "no message for {silent}: its election timeout has expired",
                        "已有 {silent}没有消息，选举超时"
                    )
                }
                (_, SilenceLimit::Missed { heartbeats }, _) => {
                    let limit = length(lang, nodes.detection.heartbeat_us * Micros::from(heartbeats));
                    say!(
                        lang,
                        "{heartbeats} heartbeats missed: {silent} since the last, timeout {limit}",
                        "丢失 {heartbeats} 次心跳：距上一次已有 {silent}，超时阈值 {limit}"
                    )
                }
                (_, SilenceLimit::Phi { threshold_milli }, _) => {
                    let phi = f64::from(threshold_milli) / 1_000.0;
                    say!(
                        lang,
                        "φ has reached {phi}: {silent} since the last heartbeat, far longer than usual",
                        "φ 达到 {phi}：距上一次心跳已有 {silent}，远超平时"
                    )
                }
            }
        }
        Note::Decided { votes, needed, .. } if needed > 1 => {
            say!(lang, "{votes} votes, {needed} needed", "得到 {votes} 票，需要 {needed} 票")
        }
        Note::CanvassFailed { votes, needed, .. } => {
            say!(lang, "{votes} of the {needed} votes needed", "得到 {votes} 票，需要 {needed} 票")
        }
        Note::Fenced { by: FencedBy::Lease, .. } => {
            let lease = length(lang, nodes.fencing.lease?.length_us);
            say!(
                lang,
                "the last lease of {lease} has expired on every voter's clock",
                "最后一份 {lease}的租约在每个投票成员的时钟上都已到期"
            )
        }
        Note::SteppedDown { why: StepDown::LeaseLost, .. } => {
            let lease = length(lang, nodes.fencing.lease?.length_us);
            say!(lang, "its lease of {lease} was not renewed in time", "{lease}的租约没有及时续约")
        }
        _ => return None,
    };
    Some(rendered)
}
