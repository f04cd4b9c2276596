//! Short texts about the status of the service, its availability and its incidents.

use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::{Degradation, Level, MetricsRecorder, ServiceIncident, ServiceStatus, Share};

use crate::texts::texts;
use crate::{Lang, count, duration, percent_number};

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

/// Like [`label`], but always with the incident's length, which may include time at another level.
pub fn label_of(lang: Lang, recorder: &MetricsRecorder, now: SimTime) -> String {
    let status = recorder.status(now);
    let down = status.filter(|status| status.level == Level::Down);
    let Some((down, incident)) = down.and_then(|down| Some((down, recorder.latest_incident(now)?))) else {
        return label(lang, status, now);
    };
    let time = elapsed(lang, incident.length_us());
    if incident.started < down.since {
        say!(lang, "Down: failing for {time}", "中断：已失败 {time}")
    } else {
        say!(lang, "Down for {time}", "已中断 {time}")
    }
}

/// Says how many answers come from a fallback: "30 % fallback".
pub fn fallbacks(lang: Lang, share: Share) -> String {
    let percent = ((200 * share.good + share.all) / (2 * share.all)).max(1);
    say!(lang, "{percent} % fallback", "{percent}% 降级")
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
        Degradation::Limited => words!(lang, "excess requests are rejected", "超出容量的请求被拒绝").into(),
        Degradation::Scattered => words!(lang, "some requests fail", "部分请求失败").into(),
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
    let these = if seconds == 1 { "" } else { "these " };
    say!(lang, "available over {these}{time}", "这 {time}内的可用性")
}

/// Returns the sentence that a screen reader announces when the service enters this status.
pub fn announcement(lang: Lang, status: ServiceStatus) -> String {
    let percent = whole_percent(status.share);
    match status.level {
        Level::Up => words!(lang, "The service is up again.", "服务已恢复。").into(),
        Level::Degraded => say!(
            lang,
            "The service is degraded: {percent} % of requests succeed.",
            "服务部分可用：{percent}% 的请求成功。"
        ),
        Level::Down => words!(lang, "The service is down.", "服务已中断。").into(),
    }
}

/// Explains a status: what its level means, or which requests fail.
pub fn reason(lang: Lang, status: ServiceStatus) -> String {
    match (status.level, status.degradation) {
        (_, Some(which)) => degradation(lang, which),
        (Level::Down, _) if status.is_provisional => {
            words!(lang, "no request is being answered", "请求都没有响应").into()
        }
        (Level::Down, _) => words!(lang, "no request succeeds", "请求全部失败").into(),
        _ => words!(lang, "at least 99 % of requests succeed", "至少 99% 的请求成功").into(),
    }
}

/// Describes an incident by its length: "down for 20.3 s", or "degraded for 21.0 s".
pub fn incident(lang: Lang, incident: &ServiceIncident) -> String {
    let time = duration(lang, incident.length_us());
    match incident.down_us {
        0 => say!(lang, "degraded for {time}", "部分可用 {time}"),
        _ if incident.is_full_outage() => say!(lang, "down for {time}", "中断 {time}"),
        _ => say!(lang, "down or degraded for {time}", "中断或部分可用 {time}"),
    }
}

/// Says why the downtime is shorter than the incidents, unless they were all full outages.
pub fn degraded_time(lang: Lang, incidents: &[ServiceIncident]) -> Option<String> {
    let time = duration(lang, incidents.iter().map(ServiceIncident::length_us).sum());
    (!incidents.iter().all(ServiceIncident::is_full_outage)).then(|| {
        say!(
            lang,
            "Requests failed for {time}: only the share that failed counts as downtime.",
            "共有 {time}出现请求失败，停机时间只按失败请求的比例折算。"
        )
    })
}

/// Like [`incident`], but with the incident's number: "Incident 2: down for 5.72 s".
pub fn numbered_incident(lang: Lang, which: &ServiceIncident) -> String {
    let (number, what) = (which.number, incident(lang, which));
    say!(lang, "Incident {number}: {what}", "第 {number} 次故障：{what}")
}

/// Says how many requests succeeded only after the client timeout: "12 answered late".
pub fn late(lang: Lang, requests: u64) -> String {
    let number = count(requests);
    say!(lang, "{number} answered late", "{number} 个请求超时后才成功")
}

/// Returns the words that follow the number of lost writes: "writes lost", or "conflicting writes lost".
pub fn lost_writes(lang: Lang, lost: u64, conflicting: u64) -> String {
    let writes = if lost == 1 { "write" } else { "writes" };
    match conflicting {
        0 => say!(lang, "{writes} lost", "条写入丢失"),
        _ if conflicting == lost => say!(lang, "conflicting {writes} lost", "条冲突写入丢失"),
        _ => say!(lang, "writes lost, {conflicting} conflicting", "条写入丢失，{conflicting} 条冲突"),
    }
}

texts! {
    /// The fixed texts of the status and the timeline's chart.
    StatusTexts;

    availability_help: "The share of requests that succeeded within the client timeout, averaged over the time of this run.",
        "在客户端超时之前成功的请求占比，按本次运行的时间取平均。";
    downtime_help: "The time for which the service was down, plus degraded time by the share of requests that failed.",
        "服务中断的时间，加上部分可用的时间（按失败请求的比例折算）。";
    by_requests_help: "The share of the users' requests that succeeded within the client timeout. Few requests hit or miss an outage by chance, so it can differ from the availability.",
        "在客户端超时之前成功的请求占全部请求的比例。请求较少时，是否恰好遇上中断有随机性，因此可能与可用性略有出入。";
    incidents: "Incidents", "故障次数";
    incidents_help: "One fault and its aftermath count as one incident, however often the status changes.",
        "一个故障及其后续影响算作一次，无论状态变化多少次。";
    chart: "Chart", "图表";
    requests: "Requests/s", "每秒请求数";
    requests_help: "The users' requests. An answer after the client timeout counts as failed.",
        "用户的请求。超过客户端超时才返回的算作失败。";
    probes: "Probes", "探测";
    latency: "Latency", "延迟";
    latency_help: "The mean latency of the requests that succeeded.", "成功请求的平均延迟。";
    availability: "Availability so far", "累计可用性";
    served: "served", "成功";
    failed: "failed", "失败";
    pending: "pending", "等待响应";
    pending_help: "Requests without an outcome yet. They turn into served or failed when they end or time out.",
        "还没有结果的请求。结束或超时后会变为成功或失败。";
    retries: "retries", "重试";
    fallback: "fallback", "降级";
    fallback_help: "Requests that a fallback answered, such as an expired cache entry. They count as served.",
        "由降级逻辑（如过期缓存）响应的请求，算作成功。";
}

/// Returns the fixed texts of the status and the timeline's chart.
pub fn texts(lang: Lang) -> &'static StatusTexts {
    match lang {
        Lang::En => &StatusTexts::EN,
        Lang::Zh => &StatusTexts::ZH,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_availability_never_rounds_up() {
        let numbers =
            [(1_000_000, "100"), (999_999, "99.999"), (999_500, "99.95"), (989_999, "98.9"), (913_900, "91.3")];
        for (good, number) in numbers {
            assert!(availability_number(Share::of(good, 1_000_000)).starts_with(number), "{good}");
        }
        assert_eq!(availability(Lang::En, None), "–");
    }

    #[test]
    fn a_degraded_share_is_neither_0_nor_99() {
        assert_eq!([1, 500, 989].map(|good| whole_percent(Share { good, all: 1000 })), [1, 50, 98]);
    }

    #[test]
    fn every_fixed_text_is_translated() {
        assert!(StatusTexts::ALL.iter().all(|(_, [en, zh])| en.is_ascii() && !zh.is_ascii()));
    }
}
