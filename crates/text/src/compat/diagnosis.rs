//! The sentences of `Diagnosis::sentences`, and the label of its button.

use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure;

use crate::analysis::why::{Phase, phase, rounded_time};
use crate::stage::cluster;
use crate::{Lang, Names, about, duration};

/// Names the loss of a zone that started an outage.
pub fn zone_down_at(lang: Lang, at: SimTime, zones: &[u8], names: &Names) -> String {
    let (at, loses) = (rounded_time(lang, at), if zones.len() == 1 { "loses" } else { "lose" });
    let zones = names.zones(lang, zones);
    names.finish(lang, say!(lang, "At {at}, {zones} {loses} power.", "运行到 {at}时，{zones} 整体断电。"))
}

/// Names the cause of an outage that no fault started.
pub fn without_fault(lang: Lang, at: SimTime, cause: measure::Cause) -> String {
    let at = rounded_time(lang, at);
    let what = match cause {
        measure::Cause::Planned => words!(lang, "a planned switchover begins", "开始计划切换"),
        measure::Cause::Overload => words!(lang, "the load exceeds the capacity", "负载超过了处理能力"),
        measure::Cause::FalseAlarm => words!(lang, "a healthy master is mistaken for dead", "健康的主节点被误判为宕机"),
        measure::Cause::Fault => words!(lang, "requests start to fail after a fault", "请求因故障开始失败"),
        measure::Cause::Unknown => {
            words!(lang, "requests start to fail without an injected fault", "没有注入故障，但请求开始失败")
        }
    };
    say!(lang, "At {at}, {what}.", "运行到 {at}时，{what}。")
}

/// Names the longest phase of an outage, with its duration and what happens in it.
pub fn longest(
    lang: Lang,
    (wait, us): (Phase, Micros),
    total_us: Micros,
    is_ongoing: bool,
    shard: Option<u8>,
) -> String {
    let (name, reason) = phase::describe(wait, lang);
    let (part, total) = (duration(lang, us), duration(lang, total_us));
    let outage = shard.map(|shard| cluster::shard(lang, shard).to_lowercase()).map_or_else(
        || words!(lang, "The outage", "这次中断").to_owned(),
        |shard| say!(lang, "The outage of {shard}", "{shard} 的中断"),
    );
    match (is_ongoing, part == total) {
        (true, true) => say!(
            lang,
            "{outage} has lasted {total}, and its only phase so far is {name}: {reason}.",
            "{outage}已持续 {total}，全部用于{name}：{reason}。"
        ),
        (false, true) => say!(
            lang,
            "{outage} lasts {total}, and its only phase is {name}: {reason}.",
            "{outage}共 {total}，全部用于{name}：{reason}。"
        ),
        (true, false) => say!(
            lang,
            "{outage} has lasted {total}, and the longest phase so far is {name} ({part}): {reason}.",
            "{outage}已持续 {total}，目前最长的阶段是{name}（{part}）：{reason}。"
        ),
        (false, false) => say!(
            lang,
            "{outage} lasts {total}, and the longest phase is {name} ({part}): {reason}.",
            "{outage}共 {total}，最长的阶段是{name}（{part}）：{reason}。"
        ),
    }
}

/// Names up to two settings behind a phase, each with its value.
pub fn settings(lang: Lang, settings: &[(&str, &str)]) -> String {
    match settings {
        [] => words!(lang, "No setting shortens this phase.", "没有哪项设置能缩短这个阶段。").into(),
        [(name, value)] => say!(lang, "The setting behind it is {name} ({value}).", "相关设置是“{name}”（{value}）。"),
        [(name, value), (other, other_value), ..] => say!(
            lang,
            "The settings behind it are {name} ({value}) and {other} ({other_value}).",
            "相关设置是“{name}”（{value}）和“{other}”（{other_value}）。"
        ),
    }
}

/// Labels the button that compares the run with another value of a setting.
pub fn what_if(lang: Lang, change: &str) -> String {
    about(lang, words!(lang, "What if", "对比"), &change.replace(": ", " = ").replace('：', " = "))
}
