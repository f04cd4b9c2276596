//! Texts for the comparison of two runs.

use std::cmp::Ordering;

use ha_lab_engine::compare::{Divergence, KeyEvent, Metric, MetricValue};
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::note::Outcome;
use ha_lab_systems::measure::Share;

use super::texts::texts;
use super::{Lang, Names, count, duration, length, percent, percent_number};

texts! {
    /// The fixed texts of a comparison.
    CompareTexts;

    open: "What if…", "对比…";
    title: "What if one setting were different?", "如果换一项设置，会怎样？";
    explain: "The same run is played beside this one: same seed, same clients, same failures.", "与当前运行并排重放一遍：种子、客户端和故障都相同，只有这项设置不同。";
    others: "Any other setting…", "其他设置…";
    ready: "Compare with a ready scenario", "与其他场景对比";
    ready_explain: "Same system, same seed; each has the failures of its own scenario.", "系统类型和种子相同，故障按各自的场景发生。";
    go: "Compare", "并排对比";
    in_settings: "Compare with the present run", "与当前运行对比";
    panel: "Comparison", "对比";
    keep: "Keep this run", "保留这次运行";
    first: "First difference", "最早的不同";
    none_yet: "None so far.", "目前还没有不同。";
    show: "Show", "查看";
    figure: "Figure", "指标";
    difference: "Difference", "差别";
    better: "better", "更好";
    worse: "worse", "更差";
    equal: "equal", "相同";
    worlds: "In a hundred worlds", "换一百种情形";
    worlds_explain: "Other clients, other delays, and failures up to 2 s earlier or later; the same for both.", "每次的客户端请求、网络延迟都不同，故障也提前或推迟最多 2 秒；两边始终一致。";
    play_worlds: "Play both 100 times", "各运行 100 次";
    stop: "Stop", "停止";
    only_there: "This machine exists only in the other run: use the buttons on its card.", "只有另一边有这台机器：请用它卡片上的按钮。";
    outage: "Longest outage", "最长中断";
    lost: "Lost writes", "丢失的写入";
    unserved: "Unserved requests", "未完成的请求";
    availability: "Availability", "可用性";
    downtime: "Downtime", "停机时间";
    failovers: "Failovers", "故障切换";
    split_brain: "Split brain", "脑裂";
    stale_reads: "Stale reads", "陈旧读";
    write_median: "Writes, median", "写入（中位数）";
    write_slowest: "Writes, 99 %", "写入（99%）";
    read_median: "Reads, median", "读取（中位数）";
    read_slowest: "Reads, 99 %", "读取（99%）";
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

/// Names a run by its position: "Run 1" or "Run 2".
pub fn run(lang: Lang, index: usize) -> String {
    let number = index + 1;
    say!(lang, "Run {number}", "运行 {number}")
}

/// Says how many settings differ.
pub fn differ(lang: Lang, settings: usize) -> String {
    say!(lang, "{settings} settings differ", "{settings} 项设置不同")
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
                "{this_run}: an outage begins. {other_run}: the service goes on.",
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
    let found = names.machines().find(|machine| names.part(*machine) == Some(part));
    found.map_or_else(String::new, |machine| names.name(lang, machine))
}

fn outcome(lang: Lang, outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Done => words!(lang, "succeeds", "成功"),
        Outcome::Failed => words!(lang, "fails", "失败"),
        Outcome::Unknown => words!(lang, "gets no answer", "没有响应"),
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
        Metric::StaleReads => t.stale_reads,
        Metric::Unserved => t.unserved,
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
        "Median; 8 of 10 worlds lie between {tenth} and {ninth}",
        "中位数；十次中有八次介于 {tenth} 和 {ninth} 之间"
    )
}

/// Says for how many seeds the second run was better, and for how many it was worse.
pub fn in_worlds(lang: Lang, better: usize, worse: usize, all: usize) -> String {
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
