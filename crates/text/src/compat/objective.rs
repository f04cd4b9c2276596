//! A sentence about the availability objective that counts requests. The lab counts time.

use crate::{Lang, percent};

/// The sentence that follows [`budget`] when too many requests have failed.
pub fn objective_missed(lang: Lang, succeeded: u64, all: u64) -> String {
    let share = percent(lang, succeeded, all);
    say!(lang, " This run misses it: only {share} of requests succeeded.", "本次运行未达标：请求成功率只有 {share}。")
}
