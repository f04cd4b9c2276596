//! What "Why?" says about the changes that it has simulated.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::limits::Limit;
use ha_lab_systems::measure::Share;

use super::{Lang, count, duration, status};

/// Says that the simulations are still running.
pub fn simulating(lang: Lang) -> &'static str {
    words!(lang, "Simulating changes that might help…", "正在模拟可能有效的修改…")
}

/// Introduces the changes that help.
pub fn simulated_until(lang: Lang, until_us: Micros) -> String {
    let until = duration(lang, until_us);
    say!(
        lang,
        "What helps, simulated with the same seed and faults over the first {until}:",
        "在相同条件下重跑前 {until}，以下修改有效："
    )
}

/// Says that none of the simulated changes helps.
pub fn none_helps(lang: Lang, simulated: usize) -> String {
    let (changes, verdict) = if simulated == 1 {
        ("One change was".to_owned(), "It gains little, or makes")
    } else {
        (format!("{simulated} changes were"), "Each gains little, or makes")
    };
    say!(
        lang,
        "No change is suggested. {changes} simulated with the same seed and faults. {verdict} something worse.",
        "没有可建议的修改。已用相同的随机种子和故障模拟了 {simulated} 项修改，结果不是改善很小，就是让某项指标变差。"
    )
}

/// Says that the run is too long to simulate the changes.
pub fn limit_reached(lang: Lang, events: u64) -> String {
    let events = count(events);
    say!(
        lang,
        "No change is suggested, because the simulation that checks them stopped early. Its limit is {events} events.",
        "用于验证修改的模拟提前停止（上限为 {events} 个事件），因此不给出建议。"
    )
}

/// Says that no change is suggested, because a run has reached a limit of the simulator.
#[doc(hidden)]
pub fn none_verified(lang: Lang, limit: Limit) -> String {
    let allowed = super::limit::allowed(lang, limit);
    say!(
        lang,
        "No change is suggested. A run that checks the changes reached the simulator's limit of {allowed}.",
        "没有可建议的修改。用于验证修改的运行达到了模拟器的上限：{allowed}。"
    )
}

/// Introduces the changes that help, after others have reached a limit of the simulator.
#[doc(hidden)]
pub fn some_verified(lang: Lang, limit: Limit, until_us: Micros) -> String {
    let (allowed, introduction) = (super::limit::allowed(lang, limit), simulated_until(lang, until_us));
    say!(
        lang,
        "Changes that reached the simulator's limit of {allowed} are left out. {introduction}",
        "达到模拟器上限（{allowed}）的修改未列出。{introduction}"
    )
}

/// Says that a challenge allows none of the settings behind a phase.
pub fn not_in_challenge(lang: Lang) -> &'static str {
    words!(lang, "This challenge doesn't let you change the settings behind it.", "本挑战不允许修改相关的设置。")
}

/// Compares the unchanged run with the changed one. Split brain and lost writes are listed only if they differ.
pub fn gain(lang: Lang, availability: [Option<Share>; 2], split_us: [Micros; 2], lost: [u64; 2]) -> String {
    let [before, after] = availability.map(|share| status::availability(lang, share));
    with_data(lang, say!(lang, "Availability {before} → {after}", "可用性 {before} → {after}"), split_us, lost)
}

/// Like [`gain`], but with the downtime. That doesn't change after an outage, whereas the availability keeps rising.
#[doc(hidden)]
pub fn downtime_gain(lang: Lang, downtime_us: [Micros; 2], split_us: [Micros; 2], lost: [u64; 2]) -> String {
    let [before, after] = downtime_us.map(|us| time(lang, us));
    with_data(lang, say!(lang, "Downtime {before} → {after}", "停机时间 {before} → {after}"), split_us, lost)
}

fn time(lang: Lang, us: Micros) -> String {
    if us == 0 { "0".to_owned() } else { duration(lang, us) }
}

fn with_data(lang: Lang, first: String, split_us: [Micros; 2], lost: [u64; 2]) -> String {
    let mut parts = vec![first];
    if split_us[0] != split_us[1] {
        let [before, after] = split_us.map(|us| time(lang, us));
        parts.push(say!(lang, "split brain {before} → {after}", "脑裂 {before} → {after}"));
    }
    if lost[0] != lost[1] {
        let [before, after] = lost.map(count);
        parts.push(say!(lang, "lost writes {before} → {after}", "丢失写入 {before} → {after}"));
    }
    parts.join(words!(lang, ", ", "，"))
}

/// Names two changes that are made together.
pub fn both(lang: Lang, first: &str, second: &str) -> String {
    say!(lang, "{first}, {second}", "{first}，{second}")
}
