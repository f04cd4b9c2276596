//! Texts for the glossary, the scenario search and the suggestions.

use ha_lab_sim::Micros;

use super::texts::texts;
use super::{Lang, duration};

texts! {
    /// The fixed texts of the guide.
    GuideTexts;

    // The glossary.
    words: "Words of the field", "术语表";
    words_explain: "What the terms on this page mean, and what real systems call them.", "页面上各术语的含义，以及它们在真实系统中的叫法。";
    all_words: "All terms", "全部术语";
    find_word: "Find a term, in English or Chinese", "查找术语，中英文均可";
    no_word: "No term fits.", "没有匹配的术语。";
    called: "Elsewhere", "其他系统的叫法";
    watch: "Watch", "观看";
    no_texts: "The glossary could not be loaded.", "术语表加载失败。";
    again: "Try again", "重试";
    loading: "Loading…", "正在加载…";

    // The scenario search.
    find_scenario: "Find a scenario: two masters, lost writes, Redis…", "查找场景：双主、丢数据、Redis……";
    no_scenario: "No scenario fits. Try a symptom or the name of a system.", "没有匹配的场景。可以试试故障现象或系统名称。";
    found: "Found", "查找结果";
    level_1: "for everybody", "入门";
    level_2: "for engineers", "进阶";
    level_3: "for experts", "深入";
    next_up: "Watch next", "接下来";
    next: "Next:", "接下来：";
    first_steps: "This was a failover. Go on with split brain, lost writes and majorities.", "这就是故障切换。接着看脑裂、丢失的写入和多数派。";
    ten_minutes: "Ten-minute lesson", "十分钟课程";

    // The comparison of five systems after the same crash.
    runs: "One machine dies, five times", "同样坏一台机器，五种结果";
    runs_explain: "High availability, fault tolerance, load balancing, distributed system: what each is, and is not.", "高可用、容错、负载均衡、分布式系统：各是什么，又不是什么。";
    runs_compare: "Compare", "对比";
    interruption: "Interruption", "中断";
    no_interruption: "none", "无";
    failed: "Failed requests", "失败的请求";
    playing: "playing…", "正在运行…";

    // The number of failures that an ensemble tolerates.
    members: "Members", "成员数";
    majority: "Majority", "多数派";
    may_fail: "May fail", "允许坏";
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
        Some(0) => words!(lang, "none more may fail", "不能再坏了").to_owned(),
        Some(more) => say!(lang, "{more} more may fail", "还能再坏 {more} 个"),
    };
    say!(lang, "{up} of {all} are up: {more}", "{all} 个中 {up} 个正常：{more}")
}
