//! Texts for reliability block diagrams.

use ha_lab_theory::blocks::{Block, Kind};

use super::labels::architecture;
use crate::Lang;

/// Formats the k and n of a k-out-of-n block.
pub fn needed(lang: Lang, needed: usize, total: usize) -> String {
    say!(lang, "{needed} of {total} needed", "{total} 中取 {needed}")
}

/// Returns a block's name, or its kind if it has no name.
pub fn block(lang: Lang, block: &Block) -> String {
    if !block.name.is_empty() {
        return block.name.clone();
    }
    match &block.kind {
        Kind::Series(blocks) => {
            let count = blocks.len();
            say!(lang, "Series of {count}", "{count} 个串联")
        }
        Kind::Parallel { blocks, .. } => {
            let count = blocks.len();
            say!(lang, "{count} in parallel", "{count} 个并联")
        }
        Kind::Built(inputs) => architecture(lang, inputs.architecture).name.into(),
        Kind::Part(_) | Kind::Known(_) => words!(lang, "Component", "部件").into(),
    }
}

/// Names the weakest block and the downtime that it causes.
pub fn weakest_is(lang: Lang, name: &str, share: &str, downtime: &str) -> String {
    say!(
        lang,
        "{name} is the weakest block. If it never failed, the downtime would drop by {share}, or {downtime} a year.",
        "{name}是最弱的模块：若它从不故障，停机会减少 {share}，即每年 {downtime}。"
    )
}

/// Returns the heading for the probability of surviving until `time`.
pub fn alive_after(lang: Lang, time: &str) -> String {
    say!(lang, "Still up after {time}", "{time}后仍在工作")
}

/// Formats an error in a block.
pub fn refused(lang: Lang, name: &str, error: &str) -> String {
    say!(lang, "{name}: {error}", "{name}：{error}")
}

/// Warns that a block has an invalid field.
pub fn unused(lang: Lang, name: &str) -> String {
    say!(
        lang,
        "{name} has an invalid field. Its last valid value is used until you correct it.",
        "{name}有一项输入无效；改正之前，仍按最近一次有效值计算。"
    )
}
