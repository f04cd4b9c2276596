//! Texts for the search for weak spots: its table, its summary and its notes.

use ha_lab_engine::scenario::Action;
use ha_lab_sim::Micros;
use ha_lab_study::faults::{FaultRun, Outcome};

use ha_lab_text::{Lang, Names, action_among, count, duration, length, ppm, say, texts, words};

texts! {
    /// The fixed texts of the search for weak spots.
    FaultTexts;

    find: "Find the weak spots", "查找薄弱环节";
    title: "Weak spots", "薄弱环节";
    explain: "Each failure is injected on its own into the healthy system, and is never repaired.", "向健康的系统逐一注入故障，每次一个，且不做修复。";
    failure: "Failure", "故障";
    result: "Result", "结果";
    downtime: "Downtime", "停机时间";
    failed_requests: "Failed requests", "失败请求";
    lost_writes: "Lost writes", "丢失写入";
    choose: "Choose a failure to watch its run.", "点击任一故障，即可观看对应的运行。";
    stop: "Stop", "停止";
    again: "Start again", "重新开始";
    back: "Back to the weak spots", "返回薄弱环节";
    method: "How this is measured", "测量方法";
    single_point: "Single point of failure", "单点故障";
    single_point_short: "SPOF", "单点";
    degrades: "Weak spot: some requests keep failing without it", "薄弱环节：故障后部分请求持续失败";
    degrades_short: "Weak", "薄弱";
    definition: "A single point of failure (SPOF) is a machine, zone or link whose failure alone stops all requests, or all writes, until it is repaired.", "单点故障是指：某台机器、某个可用区或某条链路单独故障，就会让全部请求或全部写入失败，直到修复为止。";
    weighted: "Downtime counts degraded time by the share of the requests that failed. Failed requests are those of users, after all retries.", "部分失败的时段按请求的失败比例折算为停机时间。失败请求只统计重试之后仍然失败的用户请求。";
    managed_ingress: "DNS and the global load balancer are treated as managed services with their own redundancy, so they are not failed.", "DNS 和全局负载均衡器视为自带冗余的托管服务，不对其注入故障。";
    operator: "The operator is part of this system, so a manual failover counts as a recovery.", "值班人员是该系统的一部分，因此人工故障转移也算作恢复。";
}

/// Names the machine, zone or link that a single failure hits.
pub fn subject(lang: Lang, fault: &Action, names: &Names) -> String {
    match *fault {
        Action::MachineCrash { on }
        | Action::Freeze { on }
        | Action::ServiceCrash { on }
        | Action::ProcessCrash { on } => names.target(lang, on),
        Action::ZoneDown { zone } => names.zone(lang, zone),
        Action::CutZones { between } => {
            let (first, second) = (names.zone(lang, between.0), names.zone(lang, between.1));
            say!(lang, "the link between {first} and {second}", "{first} 与 {second} 之间的链路")
        }
        _ => action_among(lang, fault, names),
    }
}

/// Describes a single failure: "A crashes".
pub fn failure(lang: Lang, fault: &Action, names: &Names) -> String {
    let subject = subject(lang, fault, names);
    let text = match fault {
        Action::MachineCrash { .. } => say!(lang, "{subject} crashes", "{subject} 宕机"),
        Action::Freeze { .. } => say!(lang, "{subject} freezes", "{subject} 冻结"),
        Action::ServiceCrash { .. } | Action::ProcessCrash { .. } => {
            say!(lang, "the process on {subject} crashes", "{subject} 上的服务进程崩溃")
        }
        Action::ZoneDown { .. } => say!(lang, "{subject} loses power", "{subject} 断电"),
        Action::CutZones { .. } => say!(lang, "{subject} is cut", "{subject} 中断"),
        _ => subject.clone(),
    };
    // Names such as lb-1 keep their case.
    let is_name = text.starts_with(&subject) && !["the ", "zone "].iter().any(|word| subject.starts_with(word));
    if is_name && lang == Lang::En { text } else { ha_lab_text::finish(lang, text) }
}

/// Says what a fault did to the service: "Recovers after 5.20 s".
pub fn outcome(lang: Lang, run: &FaultRun) -> String {
    let (after, percent) = (duration(lang, run.recovery_us.unwrap_or(0)), (run.failing_ppm + 5_000) / 10_000);
    let wait = duration(lang, run.longest_wait_us);
    let text = match run.outcome {
        Outcome::Unaffected if run.master_split_brain => words!(lang, "Split brain", "脑裂").into(),
        Outcome::Unaffected if run.lost_writes > 0 => words!(lang, "Loses writes", "丢失写入").into(),
        Outcome::Unaffected if run.vip_split_brain => words!(lang, "Stays up", "服务不受影响").into(),
        Outcome::Unaffected if run.has_long_waits() => {
            say!(lang, "Stays up, but requests wait up to {wait}", "请求不会失败，但最长要等待 {wait}")
        }
        Outcome::Unaffected => words!(lang, "No impact", "没有影响").into(),
        Outcome::Recovers if run.has_long_waits() => {
            say!(lang, "Recovers after {after}; requests wait up to {wait}", "{after}后自动恢复；请求最长等待 {wait}")
        }
        Outcome::Recovers => say!(lang, "Recovers after {after}", "{after}后自动恢复"),
        Outcome::Degraded if percent == 0 => {
            words!(lang, "Stays degraded: under 1 % fail", "持续部分失败：不到 1%").into()
        }
        Outcome::Degraded => say!(lang, "Stays degraded: {percent} % fail", "持续部分失败：{percent}%"),
        Outcome::WritesFail => words!(lang, "All writes keep failing", "写入持续全部失败").into(),
        Outcome::Inconclusive if run.limit_reached.is_some() => words!(lang, "No verdict", "无法判断").into(),
        Outcome::Inconclusive => {
            words!(lang, "No verdict: fails without it too", "无法判断：没有该故障时也不可用").into()
        }
        Outcome::Down => words!(lang, "Stays down", "持续不可用").into(),
    };
    match (run.master_split_brain, run.vip_split_brain) {
        (false, true) => say!(
            lang,
            "{text}, with a split brain: two machines hold the virtual IP",
            "{text}，但发生脑裂：两台机器同时持有虚拟 IP"
        ),
        (true, true) => say!(
            lang,
            "{text}, with two masters and two holders of the virtual IP",
            "{text}，且出现两个主节点，两台机器同时持有虚拟 IP"
        ),
        (true, false) if run.outcome != Outcome::Unaffected => {
            say!(lang, "{text}, with a split brain", "{text}，且发生脑裂")
        }
        _ => text,
    }
}

/// Says that only some of a row's runs had an outcome. A row of identical machines has the runs of each.
pub fn in_some_seeds(lang: Lang, outcome: &str, some: usize, all: usize) -> String {
    say!(lang, "{outcome} ({some} of {all} runs)", "{outcome}（{all} 次运行中的 {some} 次）")
}

/// Adds the identical machines that share a failure's row, if there are any.
pub fn or_identical(lang: Lang, failure: String, others: &[String]) -> String {
    let list = others.join(words!(lang, ", ", "、"));
    if others.is_empty() { failure } else { say!(lang, "{failure} (or {list})", "{failure}（{list} 同理）") }
}

/// Lists the single points of failure. `is_complete`: every failure has been tried.
pub fn single_points(lang: Lang, subjects: &[String], is_complete: bool) -> String {
    let (number, list) = (subjects.len(), subjects.join(words!(lang, ", ", "、")));
    let text = match number {
        0 if is_complete => words!(lang, "No single point of failure.", "没有单点故障。").into(),
        0 => words!(lang, "No single point of failure so far.", "目前未发现单点故障。").into(),
        1 => say!(lang, "1 single point of failure: {list}.", "1 处单点故障：{list}。"),
        _ => say!(lang, "{number} single points of failure: {list}.", "{number} 处单点故障：{list}。"),
    };
    ha_lab_text::finish(lang, text)
}

/// Says that no single failure stops a scenario, which has machines that are only assumed.
pub fn conditional_verdict(lang: Lang, assumed: &[String]) -> String {
    let list = assumed.join(words!(lang, ", ", "、"));
    say!(
        lang,
        "No simulated failure stops all requests for good, but these machines are only assumed: {list}.",
        "模拟的故障都不会让所有请求一直失败，但以下机器只是假定存在：{list}。"
    )
}

/// Lists the machines, zones and links without which the service stays degraded.
pub fn degrading(lang: Lang, subjects: &[String]) -> String {
    let list = subjects.join(words!(lang, ", ", "、"));
    let text = match subjects {
        [_] => say!(lang, "Some requests keep failing after a fault of {list}.", "{list} 故障后，部分请求会持续失败。"),
        _ => say!(
            lang,
            "Some requests keep failing if any one of these is lost: {list}.",
            "{list} 中任意一个故障后，部分请求会持续失败。"
        ),
    };
    ha_lab_text::finish(lang, text)
}

/// Says that there is no verdict, because the service is down without a fault.
pub fn no_verdict(lang: Lang, failing_ppm: u32) -> String {
    let share = ppm(lang, failing_ppm.next_multiple_of(1_000));
    say!(
        lang,
        "No verdict: the service is down without any fault, and up to {share} of the requests fail. Fix that first.",
        "无法判断：即使没有任何故障，服务也不可用，多达 {share} 的请求失败。请先解决这个问题。"
    )
}

/// Warns that requests fail even without a fault.
pub fn baseline(lang: Lang, failing_ppm: u32) -> String {
    let share = ppm(lang, failing_ppm.next_multiple_of(1_000));
    say!(
        lang,
        "Even without a fault, up to {share} of the requests fail. These failures are subtracted.",
        "即使没有故障，也有多达 {share} 的请求失败；这部分已从结果中扣除。"
    )
}

/// Explains which run a row shows, and how long a service has to recover.
pub fn method(lang: Lang, seeds: u64, timeout_us: Micros) -> String {
    let timeout = length(lang, timeout_us.next_multiple_of(1_000_000));
    let runs = match seeds {
        1 => words!(lang, "Each row shows one run.", "每行显示一次运行。").into(),
        _ => say!(lang, "Each row shows the worst of {seeds} seeds.", "每行显示 {seeds} 个种子中最差的一次。"),
    };
    say!(
        lang,
        "{runs} The service has {timeout} to recover. If it doesn't, the numbers marked + cover that time and would keep growing.",
        "{runs}服务有 {timeout}的时间恢复；如果没有恢复，带 + 的数字只统计这段时间，之后还会继续增长。"
    )
}

/// Reports how many runs are done.
pub fn progress(lang: Lang, done: u64, all: u64) -> String {
    let (done, all) = (count(done), count(all));
    say!(lang, "{done} of {all} runs", "已完成 {done} 次运行，共 {all} 次")
}

/// Reports that the search was stopped.
pub fn stopped(lang: Lang, done: u64, all: u64) -> String {
    let (done, all) = (count(done), count(all));
    say!(lang, "Stopped after {done} of {all} runs.", "已停止：完成 {done} 次运行，共 {all} 次。")
}

/// Returns the description of the scenario that replays a run.
pub fn story(lang: Lang, run: &FaultRun, names: &Names) -> String {
    let (failure, outcome) = (failure(lang, &run.fault, names), outcome(lang, run));
    let [at, watched, downtime] = [run.at_us, run.watched_us, run.downtime_us].map(|us| duration(lang, us));
    if run.outcome == Outcome::Inconclusive {
        return say!(
            lang,
            "{failure} at {at}, and is not repaired. {outcome}.",
            "第 {at}：{failure}，且不做修复。{outcome}。"
        );
    }
    let (failed, lost) = (count(run.failed_or_late_requests), count(run.lost_writes));
    say!(
        lang,
        "{failure} at {at}, and is not repaired. {outcome}. In the {watched} after the fault: downtime {downtime}, \
         failed requests {failed}, lost writes {lost}.",
        "第 {at}：{failure}，且不做修复。{outcome}。故障后的 {watched}内：停机 {downtime}，失败请求 {failed} 个，丢失写入 {lost} 条。"
    )
}
