//! Short texts about the status of the service, its availability and its incidents.

use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::{Degradation, Level, ServiceStatus, Share};

use super::{Lang, duration, percent_number};

const SECOND: Micros = 1_000_000;

/// Returns the name of a level: "Up", "Degraded" or "Down".
pub fn level(lang: Lang, level: Level) -> &'static str {
    match level {
        Level::Up => words!(lang, "Up", "正常"),
        Level::Degraded => words!(lang, "Degraded", "部分可用"),
        Level::Down => words!(lang, "Down", "中断"),
    }
}

/// Describes the status at `now`: "Up", "Degraded: 50 % succeed", "Down for 2.1 s" or "Not measured".
pub fn label(lang: Lang, status: Option<ServiceStatus>, now: SimTime) -> String {
    let Some(status) = status else { return words!(lang, "Not measured", "未测量").into() };
    match status.level {
        Level::Up => level(lang, Level::Up).into(),
        Level::Degraded => {
            let percent = whole_percent(status.share);
            say!(lang, "Degraded: {percent} % succeed", "部分可用：{percent}% 成功")
        }
        Level::Down => {
            let time = elapsed(lang, now.since(status.since));
            say!(lang, "Down for {time}", "已中断 {time}")
        }
    }
}

/// Rounds the share of a degraded service to a percentage that can't be read as down or up.
pub fn whole_percent(share: Share) -> u64 {
    ((200 * share.good + share.all) / (2 * share.all)).clamp(1, 98)
}

/// Formats a time that is still counting: "0.7 s", "12.3 s", "2 min 05 s".
pub fn elapsed(lang: Lang, us: Micros) -> String {
    let (seconds, tenths) = (us / SECOND, us % SECOND / 100_000);
    if seconds < 60 { say!(lang, "{seconds}.{tenths} s", "{seconds}.{tenths} 秒") } else { duration(lang, us) }
}

/// Says which requests fail, in a few words: "only reads succeed".
pub fn degradation(lang: Lang, degradation: Degradation) -> String {
    match degradation {
        Degradation::ClientGroups(groups) => match groups.count_ones() {
            1 => words!(lang, "one client group is affected", "一组客户端受影响").into(),
            n => say!(lang, "{n} client groups are affected", "{n} 组客户端受影响"),
        },
        Degradation::Shards(shards) => match shards.count_ones() {
            1 => words!(lang, "one shard is affected", "一个分片受影响").into(),
            n => say!(lang, "{n} shards are affected", "{n} 个分片受影响"),
        },
        Degradation::ReadsOnly => words!(lang, "only reads succeed", "只能读，不能写").into(),
        Degradation::WritesOnly => words!(lang, "only writes succeed", "只能写，不能读").into(),
        Degradation::Overload => words!(lang, "the nodes are overloaded", "节点过载").into(),
        _ => words!(lang, "some requests fail", "部分请求失败").into(),
    }
}

/// Formats the availability of a run without the percent sign: "100", "91.3" or "99.95". It is truncated, and has one
/// decimal place unless it is at least 99 %.
pub fn availability_number(availability: Option<Share>) -> String {
    let Some(Share { good, all }) = availability else { return "–".into() };
    let permille = u128::from(good) * 1000 / u128::from(all);
    if permille < 990 { format!("{}.{}", permille / 10, permille % 10) } else { percent_number(good, all) }
}

/// Like [`availability_number`], but with the sign: "91.3 %".
pub fn availability(lang: Lang, availability: Option<Share>) -> String {
    let number = availability_number(availability);
    if availability.is_some() { say!(lang, "{number} %", "{number}%") } else { number }
}

/// States the window of the availability: "available over these 24 s".
pub fn window(lang: Lang, measured_us: Micros) -> String {
    let seconds = measured_us / SECOND;
    let time = if seconds < 120 { say!(lang, "{seconds} s", "{seconds} 秒") } else { duration(lang, measured_us) };
    say!(lang, "available over these {time}", "这 {time}内的可用性")
}
