//! Texts for the glossary, the scenario search and the suggestions.

pub mod about;
pub mod evidence;
pub mod site_search;
pub(crate) mod topic;

use ha_lab_sim::Micros;

use crate::texts::texts;
use crate::{Lang, duration};

texts! {
    /// The fixed texts of the guide.
    GuideTexts;

    manual: "Manual", "使用手册";

    // The glossary.
    words: "Glossary", "术语表";
    words_explain: "What the terms on this page mean, and what real systems call them.", "页面上各术语的含义，以及它们在真实系统中的叫法。";
    all_words: "All terms", "全部术语";
    find_word: "Find a term, in English or Chinese", "查找术语，中英文均可";
    no_word: "No matching terms.", "没有匹配的术语。";
    called: "In other systems", "其他系统的叫法";
    watch: "Watch", "观看";
    no_texts: "The glossary could not be loaded.", "术语表加载失败。";
    again: "Try again", "重试";
    loading: "Loading…", "正在加载…";

    // The scenario search.
    found: "Results", "查找结果";
    level_1: "beginner", "入门";
    level_2: "intermediate", "进阶";
    level_3: "advanced", "深入";
    next_up: "Watch next", "接下来";
    next: "Next:", "接下来：";
    first_steps: "That was a failover. Next: split brain, lost writes and majorities.", "这就是故障转移。接着看脑裂、丢失的写入和多数派。";
    was_failover: "That was a failover.", "这就是故障转移。";
    ten_minutes: "Ten-minute lesson", "十分钟课程";

    // The comparison of five systems after the same crash.
    runs: "One crash, five architectures", "同一次宕机，五种架构";
    runs_explain: "How high availability, fault tolerance, load balancing and distributed systems differ.", "高可用、容错、负载均衡和分布式系统有什么区别。";
    runs_compare: "Compare", "对比";
    interruption: "Downtime", "停机时间";
    no_interruption: "none", "无";
    failed: "Failed requests", "失败的请求";
    playing: "running…", "正在运行…";

    // The number of failures that an ensemble tolerates.
    members: "Members", "成员数";
    majority: "Majority", "多数派";
    may_fail: "Failures tolerated", "可容忍故障数";
}

impl Lang {
    /// Returns the fixed texts of the guide.
    pub fn guide(self) -> &'static GuideTexts {
        match self {
            Self::En => &GuideTexts::EN,
            Self::Zh => &GuideTexts::ZH,
        }
    }
}

/// Returns the name of a scenario's difficulty level.
pub fn level(lang: Lang, level: u8) -> &'static str {
    let w = lang.guide();
    match level {
        1 => w.level_1,
        2 => w.level_2,
        _ => w.level_3,
    }
}

/// Formats the time that a scenario takes to watch.
pub fn minutes(lang: Lang, minutes: u64) -> String {
    say!(lang, "{minutes} min", "{minutes} 分钟")
}

/// Formats the number of failed requests out of all of them.
pub fn failed_of(lang: Lang, failed: u64, all: u64) -> String {
    say!(lang, "{failed} of {all}", "{failed} / {all}")
}

/// Returns the text alternative of a timeline: "down for 15.2 s".
pub fn down_for(lang: Lang, us: Micros) -> String {
    match us {
        0 => words!(lang, "never down", "没有中断").into(),
        us => {
            let time = duration(lang, us);
            say!(lang, "down for {time}", "中断 {time}")
        }
    }
}

/// Says how many members of an ensemble are up, and how many more can fail.
pub fn now_up(lang: Lang, up: usize, all: usize, more: Option<usize>) -> String {
    let more = match more {
        None => words!(lang, "no majority", "已没有多数派").to_owned(),
        Some(0) => words!(lang, "can't tolerate another failure", "不能再容忍故障").to_owned(),
        Some(more) => say!(lang, "can tolerate {more} more", "还可容忍 {more} 个故障"),
    };
    say!(lang, "{up} of {all} are up: {more}", "{all} 个中 {up} 个正常：{more}")
}
