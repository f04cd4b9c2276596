//! Texts for the comparison of two runs.

use std::cmp::Ordering;

use ha_lab_engine::compare::{Divergence, KeyEvent, Metric, MetricValue};
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::note::Outcome;
use ha_lab_systems::measure::Share;

use crate::texts::texts;
use crate::{Lang, Names, count, duration, length, percent, percent_number};

texts! {
    /// The fixed texts of a comparison.
    CompareTexts;

    open: "What if…", "对比…";
    explain: "A second run is shown beside this one, with the same seed, clients and faults.", "并排再运行一遍：种子、客户端和故障都相同，只有这项设置不同。";
    ready: "Compare with a built-in scenario", "与内置场景对比";
    ready_explain: "Both runs have the same kind of system and the same seed, but each has its own faults.", "系统类型和种子相同，故障按各自的场景发生。";
    behind_outage: "Settings behind the outage", "影响这次中断的设置";
    other_changes: "Other changes", "其他改动";
    searching: "Comparing the runs…", "正在比较两次运行…";
    only_noise: "None so far. The differences below may be noise.", "目前没有明显差异，下表中的差别可能只是随机波动。";
    noise: "may be noise", "可能只是随机波动";
    unclear: "No clear difference.", "没有明显差异。";
    panel: "Comparison", "对比";
    first: "First difference", "首次出现差异";
    none_yet: "None so far.", "目前没有差异。";
    show: "Show", "查看";
    figure: "Metric", "指标";
    difference: "Difference", "差值";
    better: "better", "更好";
    worse: "worse", "更差";
    equal: "equal", "相同";
    seeds: "Over 100 seeds", "用 100 个种子对比";
    seeds_explain: "Each seed changes the requests and latencies, and shifts the faults by up to 2 s. Both runs use the same seeds.", "每个种子的请求和网络延迟都不同，故障最多提前或推迟 2 秒。两边使用相同的种子。";
    run_seeds: "Run both 100 times", "各运行 100 次";
    stop: "Stop", "停止";
    only_there: "This machine exists only in the other run. Use the buttons on its card.", "只有另一边有这台机器，请使用它卡片上的按钮。";
    outage: "Longest incident", "最长故障时长";
    lost: "Lost writes", "丢失的写入";
    unserved: "Failed requests", "失败的请求";
    availability: "Availability", "可用性";
    downtime: "Downtime", "停机时间";
    failovers: "Failovers", "故障转移";
    split_brain: "Split brain", "脑裂";
    stale_reads: "Stale reads", "陈旧读";
    write_median: "Write latency, p50", "写延迟 P50";
    write_slowest: "Write latency, p99", "写延迟 P99";
    read_median: "Read latency, p50", "读延迟 P50";
    read_slowest: "Read latency, p99", "读延迟 P99";

}

/// Says that asynchronous replication has lost nothing by luck, and labels the button that replays the crash without luck.
pub fn lucky_crash(lang: Lang) -> [&'static str; 2] {
    [
        words!(
            lang,
            "This crash was lucky: every acknowledged write had already been replicated. With a write just before it, \
             asynchronous replication loses that write.",
            "这次宕机运气好：已确认的写入恰好都复制完了。如果宕机前刚好有一次写入，异步复制就会丢掉它。"
        ),
        words!(lang, "Replay with a write just before the crash", "在宕机前加一次写入，再看一遍"),
    ]
}

impl Lang {
    /// Returns the fixed texts of a comparison.
    pub fn compare(self) -> &'static CompareTexts {
        match self {
            Self::En => &CompareTexts::EN,
            Self::Zh => &CompareTexts::ZH,
        }
    }
}

/// Says that the listed changes are not advice, and whether a challenge limits them.
pub fn experiments(lang: Lang, is_restricted: bool) -> String {
    let note = words!(
        lang,
        "These changes are untested experiments, and may make things worse. For changes that help, open the Why? tab after an outage.",
        "以下改动只是实验，尚未经过模拟，结果也可能更差。要查看有效的修改，请在中断后打开“为什么？”标签页。"
    );
    if !is_restricted {
        return note.to_owned();
    }
    say!(lang, "{note} Only what this challenge allows is listed.", "{note}这里只列出本挑战允许的改动。")
}

/// Names a run by its position: "Run 1" or "Run 2".
pub fn run(lang: Lang, index: usize) -> String {
    let number = index + 1;
    say!(lang, "Run {number}", "运行 {number}")
}

/// Says how many settings differ.
pub fn differ(lang: Lang, settings: usize) -> String {
    say!(lang, "{settings} settings differ", "{settings} 项设置不同")
}

/// Names the metrics that differ although the runs have the same key events.
pub fn only_metrics(lang: Lang, metrics: &[Metric]) -> String {
    let names: Vec<&str> = metrics.iter().map(|metric| measure(lang, *metric)).collect();
    let names = names.join(words!(lang, "; ", "、"));
    say!(
        lang,
        "Failovers and outages happen at about the same times, but these metrics differ: {names}.",
        "故障转移和中断的时间基本相同，但这些指标不同：{names}。"
    )
}

/// Describes what happens when an option is off. `name` is its name in a scenario.
pub fn when_off(lang: Lang, name: &str) -> Option<&'static str> {
    Some(match name {
        "epochs" => {
            words!(lang, "Nodes and proxies accept messages from an old master.", "节点和代理不再拒绝旧主节点的消息。")
        }
        "lease" => words!(
            lang,
            "The new master doesn't wait, and the old one may still be writing.",
            "新主节点不再等待，旧主节点可能仍在写入。"
        ),
        "stonith" => words!(
            lang,
            "The old master isn't powered off, and may still be writing.",
            "不再给旧主节点断电，它可能仍在写入。"
        ),
        "idempotence" => words!(lang, "A retried write can be applied twice.", "重试的写入可能生效两次。"),
        "deep" => words!(lang, "Health checks only test whether the process responds.", "健康检查只确认进程是否响应。"),
        "retry_budget" => words!(
            lang,
            "Clients retry every failed request, even under overload.",
            "即使已经过载，客户端也会重试每个失败的请求。"
        ),
        "ejection" => {
            words!(lang, "Failed requests don't take a node out of rotation.", "请求失败不会导致节点被摘除。")
        }
        "circuit_breaker" => words!(lang, "Calls continue, however many of them fail.", "无论失败多少次，都继续调用。"),
        "bulkhead" => words!(lang, "Slow calls can tie up every worker.", "慢调用可能占满所有工作线程。"),
        "rate_limit" => words!(lang, "Every request is let in, even under overload.", "即使过载，也放行所有请求。"),
        "shed_after_us" => {
            words!(lang, "A request is served however long it has waited.", "请求无论排队多久都会被处理。")
        }
        "skip_dependency" => {
            words!(lang, "A request fails if its call to the dependency does.", "对非核心依赖的调用失败，请求就失败。")
        }
        "stale_cache" => words!(lang, "An expired cache entry is never used.", "不再使用过期的缓存。"),
        "coalesce" => words!(lang, "Every cache miss reads from the database.", "每次缓存未命中都会读数据库。"),
        "cache" => words!(lang, "Every read goes to the database.", "所有读请求都直接访问数据库。"),
        "preempt" => words!(
            lang,
            "The virtual IP stays where it is when a machine returns.",
            "机器恢复后，虚拟 IP 不再漂移回去。"
        ),
        "appendonly" => {
            words!(lang, "A node that crashes restarts from its last snapshot.", "节点崩溃后从最近一次快照恢复。")
        }
        "serves_reads" => words!(lang, "Only the master answers reads.", "只有主节点处理读请求。"),
        "min_replicas" => words!(
            lang,
            "The master accepts writes even if no standby is connected.",
            "即使没有备节点在线，主节点也接受写入。"
        ),
        "pre_vote" => words!(
            lang,
            "A member that times out raises its term at once, which can depose a healthy leader.",
            "成员一超时就增加任期号，可能迫使健康的领导者下台。"
        ),
        "check_quorum" => words!(
            lang,
            "A leader doesn't step down when it loses contact with the majority.",
            "领导者与多数派失联后不会主动下台。"
        ),
        _ => return None,
    })
}

/// Describes where two runs first diverge.
pub fn difference(lang: Lang, difference: &Divergence, names: [&Names; 2]) -> String {
    let [first, second] = [0, 1].map(|index| run(lang, index));
    let this_run = usize::from(difference.of[0].is_none());
    let (this_run, other_run, side_names) =
        if this_run == 0 { (&first, &second, names[0]) } else { (&second, &first, names[1]) };
    match difference.of {
        [Some(KeyEvent::Master(a)), Some(KeyEvent::Master(b))] => {
            let (a, b) = (machine(lang, a, names[0]), machine(lang, b, names[1]));
            say!(lang, "{first}: {a} takes over. {second}: {b} does.", "{first}：{a} 接管。{second}：{b} 接管。")
        }
        [Some(KeyEvent::Lost(a)), Some(KeyEvent::Lost(b))] => {
            let (a, b) = (count(a), count(b));
            say!(
                lang,
                "{first} loses {a} acknowledged writes, {second} loses {b}.",
                "{first} 丢失 {a} 条已确认的写入，{second} 丢失 {b} 条。"
            )
        }
        [Some(KeyEvent::Request(a)), Some(KeyEvent::Request(b))] => {
            let (a, b) = (outcome(lang, a), outcome(lang, b));
            say!(
                lang,
                "The same request {a} in {first}, and {b} in {second}.",
                "同一个请求，在{first} 中{a}，在{second} 中{b}。"
            )
        }
        [Some(KeyEvent::Master(node)), _] | [_, Some(KeyEvent::Master(node))] => {
            let node = machine(lang, node, side_names);
            say!(
                lang,
                "{this_run}: {node} takes over. {other_run}: not at that time.",
                "{this_run}：{node} 接管。{other_run}：此时没有接管。"
            )
        }
        [Some(KeyEvent::Down), _] | [_, Some(KeyEvent::Down)] => {
            say!(
                lang,
                "{this_run}: an outage begins. {other_run}: the service stays up.",
                "{this_run}：服务中断。{other_run}：服务照常。"
            )
        }
        _ => say!(
            lang,
            "{this_run}: the service is back. {other_run}: not yet.",
            "{this_run}：服务恢复。{other_run}：尚未恢复。"
        ),
    }
}

/// Names a machine by its function, because its ID can differ between the runs.
fn machine(lang: Lang, part: Part, names: &Names) -> String {
    if let Part::Data(index) = part {
        return names.node(index);
    }
    let found = names.machines().find(|machine| names.part(*machine) == Some(part));
    found.map_or_else(String::new, |machine| names.name(lang, machine))
}

fn outcome(lang: Lang, outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Done => words!(lang, "succeeds", "成功"),
        Outcome::Failed => words!(lang, "fails", "失败"),
        Outcome::Unknown => words!(lang, "gets no response", "没有响应"),
    }
}

/// Returns a metric's short name.
pub fn measure(lang: Lang, measure: Metric) -> &'static str {
    let t = lang.compare();
    match measure {
        Metric::Availability => t.availability,
        Metric::Downtime => t.downtime,
        Metric::LongestOutage => t.outage,
        Metric::Failovers => t.failovers,
        Metric::SplitBrain => t.split_brain,
        Metric::LostWrites => t.lost,
        Metric::WritesAtRisk => crate::data::texts(lang).writes_at_risk,
        Metric::StaleReads => t.stale_reads,
        Metric::Unserved => t.unserved,
        Metric::Fallbacks => words!(lang, "Fallback answers", "降级响应"),
        Metric::WriteMedian => t.write_median,
        Metric::WriteSlowest => t.write_slowest,
        Metric::ReadMedian => t.read_median,
        Metric::ReadSlowest => t.read_slowest,
    }
}

/// Formats a metric's value.
pub fn amount(lang: Lang, amount: MetricValue) -> String {
    match amount {
        MetricValue::Count(number) => count(number),
        MetricValue::Time(0) => length(lang, 0),
        MetricValue::Time(us) => duration(lang, us),
        MetricValue::Share(Share { good, all }) => percent(lang, good, all),
        MetricValue::Ppm(parts) => {
            let points = percent_number(parts, 1_000_000);
            say!(lang, "{points} points", "{points} 个百分点")
        }
    }
}

/// Formats the second run's difference from the first: "+3.2 s", "−4".
pub fn by(lang: Lang, (ordering, by): (Ordering, MetricValue)) -> String {
    let by = amount(lang, by);
    match ordering {
        Ordering::Less => format!("−{by}"),
        Ordering::Equal => lang.compare().equal.to_owned(),
        Ordering::Greater => format!("+{by}"),
    }
}

/// Reports how many seeds have finished.
pub fn played(lang: Lang, done: u64, all: u64) -> String {
    say!(lang, "{done} of {all}", "{done}/{all}")
}

/// Explains a median over many seeds, with its 10th and 90th percentiles.
pub fn tenths(lang: Lang, tenth: &str, ninth: &str) -> String {
    say!(
        lang,
        "Median; 80% of the runs are between {tenth} and {ninth}",
        "中位数；80% 的运行介于 {tenth} 和 {ninth} 之间"
    )
}

/// Says for how many seeds the second run was better, and for how many it was worse.
pub fn over_seeds(lang: Lang, better: usize, worse: usize, all: usize) -> String {
    let first = run(lang, 0);
    let second = run(lang, 1);
    let same = all - better - worse;
    match (better, worse) {
        (0, 0) => say!(lang, "Equal in all {all}.", "{all} 次都相同。"),
        (_, 0) if same == 0 => say!(lang, "{second} is better in all {all}.", "{all} 次都是{second} 更好。"),
        (0, _) if same == 0 => say!(lang, "{first} is better in all {all}.", "{all} 次都是{first} 更好。"),
        (_, 0) => {
            say!(
                lang,
                "{second} is better in {better}, equal in {same}.",
                "{second} 有 {better} 次更好，{same} 次相同。"
            )
        }
        (0, _) => {
            say!(lang, "{first} is better in {worse}, equal in {same}.", "{first} 有 {worse} 次更好，{same} 次相同。")
        }
        _ => say!(
            lang,
            "{second} is better in {better}, {first} in {worse}.",
            "{second} 有 {better} 次更好，{first} 有 {worse} 次更好。"
        ),
    }
}

/// Says how a run can have downtime without a failed request.
pub fn only_probes_failed(lang: Lang) -> &'static str {
    words!(
        lang,
        "Under a light load, probes measure the downtime. The users' few requests missed it, or succeeded on a retry.",
        "负载较低时，停机时间由探测请求测得。用户的少量请求没有遇上中断，或重试后成功了。"
    )
}
