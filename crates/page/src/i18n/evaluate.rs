//! A real system evaluated, in both languages: on the page, and on the command line in English.

use super::numbers::{self, digits};
use super::texts::texts;
use super::{Lang, no_text};
use crate::study::evaluate::{Alert, Column, DAY_S, Evaluation, Felt, Help, Order, Refusal, Remark, Why, civil};
use crate::theory::Share;
use crate::typed::{NoText, Unread};

texts! {
    /// The fixed texts of an evaluation.
    EvaluateTexts;

    nav: "Evaluate", "评估";
    compute: "Compute", "计算";
    ways: "What to do with numbers", "用数字做什么";
    page_title: "HA Lab: evaluate a real system", "高可用实验室：评估真实系统";
    title: "How available was your system?", "你的系统可用性如何？";
    explain: "Paste the list of its incidents, or open the file: when each began, when it was over, and why, if you know. It stays in this browser. Without a list, you see below what your objective allows, and when its alerts fire.", "粘贴故障清单，或打开文件：每次何时开始、何时恢复，知道原因也写上。数据不会离开这个浏览器。没有清单也可以：下面是按可用性目标算出的错误预算和告警规则。";
    list: "Incidents, one a row, with the names of the columns above", "故障清单：每行一次，第一行为列名";
    open: "Open a CSV file", "打开 CSV 文件";
    example: "Load an example", "载入示例";
    clear: "Clear", "清空";
    objective: "Objective", "目标";
    window: "Window", "窗口";
    from: "Watched from", "统计起始日";
    until: "Until", "统计截止日";
    day_hint: "year-month-day", "年-月-日";
    day_wrong: "A day such as 2024-01-31, please.", "请填写日期，例如 2024-01-31。";
    service: "Service", "服务";
    all_services: "All together", "全部合计";
    which_order: "Which is meant?", "是哪一天？";

    availability: "Availability", "可用性";
    interval: "95 % interval", "95% 置信区间";
    outages: "Outages", "中断次数";
    down: "Downtime", "停机时间";
    mttf: "MTTF: mean up time", "MTTF：平均无故障时间";
    mttr: "MTTR: mean down time", "MTTR：平均修复时间";
    planned: "Planned work, not counted", "计划内维护（不计入）";

    budget: "Error budget", "错误预算";
    allowed: "Allowed in a window", "一个窗口允许";
    last: "Spent in the last window", "最近一个窗口已用";
    worst: "Spent in the worst window", "最差的窗口已用";

    alerts: "Which alerts would have told you?", "哪些告警会及时提醒？";
    alerts_explain: "An alert fires while the budget burns this fast in a long window and in a short one. Each outage is taken as a total one; partial failures are noticed later.", "当长、短两个窗口内预算的消耗速率都达到阈值时告警。这里把每次中断都当作全部请求失败；部分失败会更晚被发现。";
    windows: "Windows", "窗口";
    burn: "Burn rate", "消耗速率";
    spends: "Budget spent", "消耗预算";
    after: "After a total outage of", "全部中断多久后告警";
    caught: "Noticed first", "最先发现";
    pages: "wakes somebody up", "立即叫人";
    ticket: "makes a ticket", "建工单";
    never: "never", "不会触发";
    nobody: "No alert at all", "没有任何告警";

    help: "What would have helped most?", "改进哪里最有效？";
    help_explain: "Downtime that would not have been, and the availability then.", "可以避免的停机时间，以及那时的可用性。";
    half: "Half as many outages, or half as long", "中断次数减半，或时长减半";
    at_once: "Every outage noticed at once", "每次中断都立即发现";
    causes: "Downtime by cause", "各原因的停机时间";
    no_cause: "not said", "未说明";

    tests: "What to test", "该测试什么";
    tests_explain: "Play each here first. Then cause it in your own system, where it hurts nobody, and see whether it goes as planned.", "先在这里演练，再到自己的系统里、在不影响别人的地方制造同样的故障，看看是否按计划进行。";
    always: "always worth a test", "任何系统都值得测试";

    users: "What users said", "用户的反馈";
    felt: "Availability as users felt it", "用户感受到的可用性";

    left_out: "Rows that are not counted as they stand", "未按原样计入的行";
    seen: "What it rests on", "这些结果的前提";
    compute_with: "Compute with this MTTF and MTTR", "用这个 MTTF 和 MTTR 继续计算";
    began: "Began", "开始";
    lasted: "Lasted", "时长";
    cause: "Cause", "原因";
    line: "Line", "行";
    alert: "First alert after", "首个告警延迟";
}

impl Lang {
    /// The fixed texts of an evaluation.
    pub fn evaluate(self) -> &'static EvaluateTexts {
        match self {
            Self::En => &EvaluateTexts::EN,
            Self::Zh => &EvaluateTexts::ZH,
        }
    }
}

/// A list to try, in this language: a year of a shop.
pub fn example(lang: Lang) -> &'static str {
    words!(
        lang,
        "\
start,end,cause,monitoring noticed,users reported
2025-01-14 09:12,2025-01-14 09:31,bad release,09:14,09:13
2025-02-20 22:40,2025-02-20 23:52,disk full,22:41,22:58
2025-04-03 11:05,2025-04-03 11:09,database master crashed,11:05,
2025-05-27 16:30,2025-05-27 17:04,bad release,16:41,16:33
2025-08-08 03:15,2025-08-08 05:40,network switch,03:47,03:20
2025-10-11 12:00,2025-10-11 12:21,overload,12:01,12:04
2025-11-28 10:02,2025-11-28 10:47,bad release,10:03,10:06
",
        "\
开始时间,恢复时间,故障原因,告警时间,用户反馈时间
2025-01-14 09:12,2025-01-14 09:31,发布有误,09:14,09:13
2025-02-20 22:40,2025-02-20 23:52,磁盘写满,22:41,22:58
2025-04-03 11:05,2025-04-03 11:09,主库宕机,11:05,
2025-05-27 16:30,2025-05-27 17:04,发布有误,16:41,16:33
2025-08-08 03:15,2025-08-08 05:40,交换机故障,03:47,03:20
2025-10-11 12:00,2025-10-11 12:21,流量过载,12:01,12:04
2025-11-28 10:02,2025-11-28 10:47,发布有误,10:03,10:06
"
    )
}

/// A day that is counted from 1970, as it can be typed too.
pub fn day(day: i64) -> String {
    let (year, month, day) = civil(day);
    format!("{year}-{month:02}-{day:02}")
}

/// A moment, in seconds since 1970.
pub fn moment(at: i64) -> String {
    let second = at.rem_euclid(DAY_S);
    format!("{} {:02}:{:02}", day(at.div_euclid(DAY_S)), second / 3_600, second / 60 % 60)
}

/// A length of so many seconds.
pub fn length(lang: Lang, seconds: i64) -> String {
    if seconds == 0 { words!(lang, "0 s", "0 秒").into() } else { numbers::time(lang, seconds as f64) }
}

/// An availability in percent, with its sign.
pub fn percent(lang: Lang, share: Share) -> String {
    let number = if share.down > 0.0 { numbers::percent(share) } else { "100".into() };
    format!("{number}{}", lang.texts().percent_sign)
}

/// From one to another, the smaller first.
pub fn between(lang: Lang, from: &str, to: &str) -> String {
    say!(lang, "{from} to {to}", "{from} 至 {to}")
}

/// How an order of dates looks.
pub fn order(lang: Lang, order: Order) -> &'static str {
    match order {
        Order::DayFirst => words!(lang, "day/month/year", "日/月/年"),
        Order::MonthFirst => words!(lang, "month/day/year", "月/日/年"),
        Order::YearFirst => words!(lang, "year/month/day", "年/月/日"),
    }
}

/// Why a file has no table, and what to do.
pub fn no_table(lang: Lang, why: NoText) -> String {
    match why {
        NoText::Packed | NoText::Picture => words!(
            lang,
            "This is no text, but a spreadsheet or another document. Save it as CSV, and open that.",
            "这不是文本，而是电子表格或其他文档。请先另存为 CSV，再打开。"
        )
        .into(),
        other => no_text(lang, other),
    }
}

fn column(lang: Lang, column: Column) -> &'static str {
    match column {
        Column::Date => words!(lang, "date", "日期"),
        Column::Start => words!(lang, "start", "开始时间"),
        Column::End => words!(lang, "end", "恢复时间"),
        Column::Length => words!(lang, "duration", "时长"),
        Column::Noticed => words!(lang, "detected", "告警时间"),
        Column::Users => words!(lang, "user reports", "用户反馈"),
        Column::Cause => words!(lang, "cause", "原因"),
        Column::Service => words!(lang, "service", "服务"),
        Column::Planned => words!(lang, "planned", "计划内"),
    }
}

/// Why a list cannot be evaluated, and what would help.
pub fn refusal(lang: Lang, why: &Refusal) -> String {
    match why {
        Refusal::Empty => words!(lang, "There is nothing in this list.", "清单是空的。").into(),
        Refusal::TooLong => words!(lang, "The list is longer than 2 MB.", "清单超过 2 MB。").into(),
        Refusal::TooMany => words!(lang, "The list has more than 10,000 rows.", "清单超过 10000 行。").into(),
        Refusal::NoColumns { known } if known.is_empty() => words!(
            lang,
            "No row names the columns. Above the incidents should stand names such as start, end and cause.",
            "没有找到列名。故障清单上方应有一行列名，例如：开始时间、恢复时间、原因。"
        )
        .into(),
        Refusal::NoColumns { known } => {
            let known: Vec<_> = known.iter().map(|one| column(lang, *one)).collect();
            let known = known.join(words!(lang, ", ", "、"));
            say!(
                lang,
                "Of the columns only these are known by their names: {known}. It takes start, and end or duration.",
                "只认出了这些列：{known}。需要“开始时间”，以及“恢复时间”或“时长”。"
            )
        }
        Refusal::Dates { line, found, readings } => {
            let days: Vec<_> = readings.iter().map(|(_, known)| day(*known)).collect();
            let days = days.join(words!(lang, " or ", " 或 "));
            say!(
                lang,
                "Line {line}: “{found}” can be {days}, and no other date of the list tells which.",
                "第 {line} 行：“{found}”可能是 {days}，清单里的其他日期也无法判断。"
            )
        }
        Refusal::MixedDates => words!(
            lang,
            "Some dates begin with the day and others with the month. Write them as 2024-01-31.",
            "有的日期先写日，有的先写月。请统一写成 2024-01-31 的形式。"
        )
        .into(),
        Refusal::Nothing { remarks } => {
            let first = remarks.first().map_or_else(String::new, |one| remark(lang, one));
            say!(lang, "No row can be counted. {first}", "没有一行可以计入。{first}")
        }
        Refusal::Period => words!(lang, "What was watched ends before it begins.", "统计截止日早于起始日。").into(),
    }
}

/// What is said of a row.
pub fn remark(lang: Lang, remark: &Remark) -> String {
    let line = remark.line;
    let why = match &remark.why {
        Why::NoStart => words!(lang, "it does not say when it began.", "没有开始时间。").into(),
        Why::Unread { found } => say!(lang, "“{found}” is neither a date nor a time.", "“{found}”不是日期或时间。"),
        Why::TwoMeanings { found, readings } => {
            numbers::not_read(lang, &Unread::Ambiguous { found: found.clone(), readings: readings.clone() })
        }
        Why::Open => words!(lang, "nobody says when it was over.", "没有恢复时间。").into(),
        Why::OpenUntilNow => words!(
            lang,
            "nobody says when it was over; it counts until the last day.",
            "没有恢复时间，按持续到统计截止日计入。"
        )
        .into(),
        Why::EndsFirst => words!(lang, "it was over before it began.", "恢复时间早于开始时间。").into(),
        Why::Outside => words!(lang, "it lies outside of the time that was watched.", "不在统计时间内。").into(),
        Why::Overlaps { with } => {
            say!(
                lang,
                "it was down already, see line {with}; down is down once.",
                "与第 {with} 行重叠，重叠时间只计一次。"
            )
        }
    };
    say!(lang, "Line {line}: {why}", "第 {line} 行：{why}")
}

/// What would have helped.
pub fn help(lang: Lang, help: &Help) -> String {
    match help {
        Help::Half => lang.evaluate().half.into(),
        Help::AtOnce => lang.evaluate().at_once.into(),
        Help::NoneLonger(most) => {
            let most = length(lang, *most);
            say!(lang, "No outage longer than {most}", "每次中断都不超过 {most}")
        }
        Help::Without(cause) => say!(lang, "No more “{cause}”", "不再发生“{cause}”"),
    }
}

/// The windows of an alert.
pub fn windows(lang: Lang, alert: &Alert) -> String {
    let (long, short) = (length(lang, alert.long_s), length(lang, alert.short_s));
    say!(lang, "{long} and {short}", "{long}和 {short}")
}

/// So much of a budget.
pub fn of_budget(lang: Lang, spent_s: i64, allowed_s: f64) -> String {
    let (spent, share) = (length(lang, spent_s), numbers::share(lang, spent_s as f64 / allowed_s, 2));
    say!(lang, "{spent}, {share} of it", "{spent}，占 {share}")
}

/// How many times so fast.
pub fn times(rate: f64) -> String {
    format!("{} ×", digits(rate, 3))
}

/// So many of so many outages.
pub fn outages(lang: Lang, some: usize, all: usize) -> String {
    say!(lang, "{some} of {all}", "{all} 次中的 {some} 次")
}

/// What users said, in sentences.
pub fn felt(lang: Lang, felt: &Felt) -> Vec<String> {
    let Felt { known, first, earlier_s, reports, .. } = felt;
    let mut said = Vec::new();
    if let Some(reports) = reports {
        said.push(say!(lang, "{reports} reports in {known} outages.", "{known} 次中断共收到 {reports} 条反馈。"));
    }
    if reports.is_none() {
        said.push(say!(
            lang,
            "In {first} of {known} outages users knew before the monitoring did.",
            "{known} 次中断里，有 {first} 次是用户先于监控发现的。"
        ));
    }
    if let Some(earlier_s) = earlier_s {
        let by = length(lang, earlier_s.abs());
        said.push(match earlier_s {
            0 => words!(lang, "In the median outage both came at the same time.", "中位情况下，两者同时发现。").into(),
            1.. => say!(lang, "In the median outage they were {by} earlier.", "中位情况下，用户早 {by}。"),
            _ => say!(lang, "In the median outage they were {by} later.", "中位情况下，用户晚 {by}。"),
        });
    }
    said
}

/// What the figures rest on.
pub fn premises(lang: Lang, found: &Evaluation) -> Vec<String> {
    let period = found.period;
    let last = (period.until - 1).div_euclid(DAY_S);
    let (from, until) = (day(period.from.div_euclid(DAY_S)), day(last));
    let mut said = vec![if period.is_assumed {
        say!(
            lang,
            "Watched from {from} until {until}: whole months around the incidents. Say so if it was longer, for every quiet month counts.",
            "统计时间为 {from} 至 {until}，即故障前后的完整月份。实际更长请填写：没有故障的月份同样重要。"
        )
    } else {
        say!(lang, "Watched from {from} until {until}.", "统计时间为 {from} 至 {until}。")
    }];
    if let Some(one) = found.order {
        let one = order(lang, one);
        said.push(say!(lang, "Dates are read as {one}.", "日期按 {one} 读取。"));
    }
    if found.in_minutes {
        said.push(words!(lang, "Lengths without a unit are minutes.", "没有单位的时长按分钟计。").into());
    }
    if found.mixes_zones {
        said.push(
            words!(
                lang,
                "Some times name their zone; the others are taken as UTC.",
                "部分时间带有时区，其余按 UTC 处理。"
            )
            .into(),
        );
    }
    said.push(
        words!(
            lang,
            "The interval takes outages to come at random. Few outages say little, and one that is longer than all so far has not been seen yet.",
            "区间假定中断随机发生。次数少就说明不了多少，比以往都长的那一次也还没有出现过。"
        )
        .into(),
    );
    said
}
