//! Texts for the evaluation of a real system's incident list. The command line uses the English ones.

use ha_lab_study::evaluate::{
    Alert, Column, DAY_S, DateOrder, Evaluation, EvaluationError, Improvement, Layout, OTHER_STATES, Remark,
    RemarkKind, Unit, UserReports, civil,
};
use ha_lab_theory::Share;
use ha_lab_typed::{NoText, NumberError};

use ha_lab_text::calculator::digits;
use ha_lab_text::{Lang, calculator, no_text, say, texts, words};

texts! {
    /// The fixed texts of an evaluation.
    EvaluateTexts;

    nav: "Evaluate", "评估";
    compute: "Calculate", "计算";
    ways: "Calculator tools", "计算器工具";
    page_title: "HA Lab: evaluate a real system", "高可用实验室：评估真实系统";
    title: "How available was your system?", "你的系统可用性如何？";
    explain: "Paste your incident list, or open a CSV, Excel or JSON file. Each incident needs a start, and an end or a duration. The data stays in this browser. Without a list, you can still see your error budget and alerts below.", "粘贴故障清单，或打开 CSV、Excel、JSON 文件。每次故障需要有开始时间，以及恢复时间或时长。数据不会离开这个浏览器。没有清单也可以：下面是按可用性目标算出的错误预算和告警规则。";
    list: "Incidents: one per row, with column names in the first row", "故障清单：每行一次，第一行为列名";
    open: "Open a file", "打开文件";
    example: "Load an example", "载入示例";
    clear: "Clear", "清空";
    objective: "Objective", "目标";
    window: "Window", "窗口";
    from: "Period start", "统计起始日";
    until: "Period end", "统计截止日";
    day_hint: "year-month-day", "年-月-日";
    day_wrong: "Enter a date such as 2024-01-31.", "请填写日期，例如 2024-01-31。";
    service: "Service", "服务";
    all_services: "All services", "全部服务";
    which_order: "Which date is it?", "是哪一天？";

    reading: "Columns and formats", "列与格式";
    columns_used: "Columns and assumptions used", "使用的列和假设";
    change_reading: "If a column or format is wrong, change it under “Columns and formats”.", "如果列或格式不对，请在“列与格式”中修改。";
    choose_below: "You can choose the columns under “Columns and formats”.", "可以在“列与格式”中选择各列。";
    year_below: "Enter the year under “Columns and formats”.", "请在“列与格式”中填写年份。";
    sheet: "Sheet", "工作表";
    not_used: "Not used", "不使用";
    automatic: "Automatic", "自动识别";
    date_order: "Date format", "日期格式";
    unit: "Duration unit", "时长单位";
    year: "Year, if missing", "缺省年份";
    year_wrong: "Enter a year such as 2025.", "请填写年份，例如 2025。";
    zone: "Time zone, if missing", "缺省时区";
    zone_wrong: "Enter an offset such as +08:00.", "请填写时区偏移，例如 +08:00。";
    no_interval: "none, because there was no outage in this period", "无（统计时间内没有中断）";
    interval_premise: "The interval assumes that outages occur at random. With few outages it is wide, and it can't account for an outage much longer than any so far.", "置信区间假定中断随机发生。中断次数越少，区间越宽；远长于以往的中断不在估计之内。";

    availability: "Availability", "可用性";
    interval: "95 % confidence interval", "95% 置信区间";
    outages: "Outages", "中断次数";
    down: "Downtime", "停机时间";
    mttf: "MTTF: mean uptime", "MTTF：平均无故障时间";
    mttr: "MTTR: mean downtime", "MTTR：平均修复时间";
    planned: "Planned work, not counted", "计划内维护（不计入）";

    budget: "Error budget", "错误预算";
    allowed: "Allowed per window", "每个窗口允许";
    last: "Spent in the last window", "最近一个窗口已用";
    worst: "Spent in the worst window", "最差的窗口已用";

    alerts: "Which alerts would have fired?", "哪些告警会触发？";
    alerts_explain: "An alert fires when the burn rate exceeds its threshold in both a long and a short window. Every outage is treated as a total outage; partial failures would be detected later.", "当长、短两个窗口内预算的消耗速率都达到阈值时告警。这里把每次中断都当作全部请求失败；部分失败会更晚被发现。";
    windows: "Windows", "窗口";
    burn: "Burn rate", "消耗速率";
    spends: "Budget spent", "消耗预算";
    after: "Time to fire in a total outage", "全部中断多久后告警";
    caught: "First to fire", "最先触发";
    pages: "page", "电话告警";
    ticket: "ticket", "工单";
    never: "never", "不会触发";
    nobody: "No alert", "没有任何告警";

    help: "What would have helped most?", "改进哪里最有效？";
    help_explain: "The downtime that you would have avoided, and the resulting availability.", "可以避免的停机时间，以及改进后的可用性。";
    half: "Half as many outages, or half as long", "中断次数减半，或时长减半";
    at_once: "Every outage detected immediately", "每次中断都立即发现";
    causes: "Downtime by cause", "各原因的停机时间";
    no_cause: "not specified", "未说明";

    tests: "What to test", "该测试什么";
    tests_explain: "Try each fault here first. Then inject it in your own system, where it can't affect users, and check that recovery goes as planned.", "先在这里模拟，再到自己系统中不影响用户的环境里注入同样的故障，检查是否按预期恢复。";
    always: "always worth testing", "任何系统都值得测试";

    users: "User reports", "用户的反馈";
    felt: "Availability as users experienced it", "用户感受到的可用性";

    left_out: "Rows that were skipped or adjusted", "被跳过或调整的行";
    seen: "Assumptions", "假设";
    compute_with: "Calculate with this MTTF and MTTR", "用这个 MTTF 和 MTTR 继续计算";
    began: "Start", "开始";
    lasted: "Duration", "时长";
    cause: "Cause", "原因";
    line: "Line", "行";
    alert: "First alert after", "首个告警延迟";
}

/// Returns a sample list, with one year of a shop's incidents.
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

/// Formats a day, counted from 1970, in a form that is also accepted as input.
pub fn day(day: i64) -> String {
    let (year, month, day) = civil(day);
    format!("{year}-{month:02}-{day:02}")
}

/// Formats a Unix timestamp.
pub fn moment(at: i64) -> String {
    let second = at.rem_euclid(DAY_S);
    format!("{} {:02}:{:02}", day(at.div_euclid(DAY_S)), second / 3_600, second / 60 % 60)
}

/// Formats a duration given in seconds.
pub fn length(lang: Lang, seconds: i64) -> String {
    if seconds == 0 { words!(lang, "0 s", "0 秒").into() } else { calculator::time(lang, seconds as f64) }
}

/// Formats an availability as a percentage, with the percent sign.
pub fn percent(lang: Lang, share: Share) -> String {
    let number = if share.down > 0.0 { calculator::percent(share) } else { "100".into() };
    format!("{number}{}", lang.texts().percent_sign)
}

/// Formats a range.
pub fn between(lang: Lang, from: &str, to: &str) -> String {
    say!(lang, "{from} to {to}", "{from} 至 {to}")
}

/// Returns the pattern of a date order: "day/month/year".
pub fn order(lang: Lang, order: DateOrder) -> &'static str {
    match order {
        DateOrder::DayFirst => words!(lang, "day/month/year", "日/月/年"),
        DateOrder::MonthFirst => words!(lang, "month/day/year", "月/日/年"),
        DateOrder::YearFirst => words!(lang, "year/month/day", "年/月/日"),
    }
}

/// Explains why a file can't be read as a table, and how to fix that.
pub fn no_table(lang: Lang, why: NoText) -> String {
    match why {
        NoText::Packed | NoText::Picture => words!(
            lang,
            "This file format isn't supported. Save it as CSV, xlsx or JSON.",
            "不支持这种文件格式。请另存为 CSV、xlsx 或 JSON。"
        )
        .into(),
        other => no_text(lang, other),
    }
}

/// The name of a column's role.
pub fn role(lang: Lang, role: Column) -> &'static str {
    match role {
        Column::Date => words!(lang, "Start date", "开始日期"),
        Column::Start => words!(lang, "Start", "开始时间"),
        Column::EndDate => words!(lang, "End date", "恢复日期"),
        Column::End => words!(lang, "End", "恢复时间"),
        Column::Length => words!(lang, "Duration", "时长"),
        Column::State => words!(lang, "Up/down state", "在线状态"),
        Column::Noticed => words!(lang, "Detected", "告警时间"),
        Column::Users => words!(lang, "User reports", "用户反馈"),
        Column::Cause => words!(lang, "Cause", "原因"),
        Column::Service => words!(lang, "Service", "服务"),
        Column::Planned => words!(lang, "Planned", "是否计划内"),
    }
}

/// A column by its number and, if it has one, its name.
pub fn column(lang: Lang, index: usize, header: &str) -> String {
    let (number, header) = (index + 1, shorten(header, 60));
    if header.is_empty() {
        say!(lang, "column {number}", "第 {number} 列")
    } else {
        say!(lang, "“{header}” (column {number})", "“{header}”（第 {number} 列）")
    }
}

/// Each role in use, with its column and the columns that were passed over.
pub fn columns(lang: Lang, layout: &Layout) -> Vec<(&'static str, String)> {
    let name = |index: usize| column(lang, index, &layout.headers[index]);
    let describe = |(used, index): &(Column, usize)| {
        let others = layout.alternatives.iter().filter(|(role, _)| role == used).map(|(_, index)| name(*index));
        let (chosen, others) = (name(*index), list(lang, others));
        (
            role(lang, *used),
            if others.is_empty() {
                chosen
            } else {
                say!(lang, "{chosen}, not {others}", "{chosen}，未使用{others}")
            },
        )
    };
    let sheet = (!layout.sheet.is_empty()).then(|| (EvaluateTexts::of(lang).sheet, format!("“{}”", layout.sheet)));
    sheet.into_iter().chain(layout.columns.iter().map(describe)).collect()
}

/// The name of a unit of duration.
pub fn unit(lang: Lang, unit: Unit) -> &'static str {
    match unit {
        Unit::Milliseconds => words!(lang, "milliseconds", "毫秒"),
        Unit::Seconds => words!(lang, "seconds", "秒"),
        Unit::Minutes => words!(lang, "minutes", "分钟"),
        Unit::Hours => words!(lang, "hours", "小时"),
        Unit::Days => words!(lang, "days", "天"),
    }
}

/// The text, cut with an ellipsis if it has more than `longest` characters.
pub fn shorten(text: &str, longest: usize) -> String {
    text.char_indices().nth(longest).map_or_else(|| text.to_owned(), |(end, _)| format!("{}…", &text[..end]))
}

/// Items separated by commas. A long list is cut.
fn list(lang: Lang, items: impl IntoIterator<Item = String>) -> String {
    const SHOWN: usize = 30;
    let mut items: Vec<_> = items.into_iter().take(SHOWN + 1).collect();
    if let Some(last) = items.get_mut(SHOWN) {
        *last = "…".into();
    }
    items.join(words!(lang, ", ", "、"))
}

fn quoted(lang: Lang, names: &[String]) -> String {
    list(lang, names.iter().map(|name| format!("“{}”", shorten(name, 60))))
}

/// Explains why a list can't be evaluated, and how to fix it.
pub fn refusal(lang: Lang, error: &EvaluationError) -> String {
    match error {
        EvaluationError::Empty => words!(lang, "The list is empty.", "清单是空的。").into(),
        EvaluationError::TooLong => words!(lang, "The list is longer than 2 MB.", "清单超过 2 MB。").into(),
        EvaluationError::TooMany => words!(lang, "The list has more than 10,000 rows.", "清单超过 10000 行。").into(),
        EvaluationError::NoColumns { known } => no_columns(lang, known),
        EvaluationError::AmbiguousColumn { role: wanted, candidates } => {
            let (is_state, wanted) = (*wanted == Column::State, role(lang, *wanted).to_lowercase());
            let candidates = list(lang, candidates.iter().map(|(index, header)| column(lang, *index, header)));
            if is_state {
                return say!(
                    lang,
                    "This may be a log of checks. Which column says whether a check succeeded, with Up, true or 1? Candidates: {candidates}.",
                    "这可能是一份检测日志。哪一列表示检测是否成功（Up、true 或 1 表示成功）？可能是：{candidates}。"
                );
            }
            say!(
                lang,
                "It isn't clear which column holds the {wanted}. Candidates: {candidates}.",
                "无法确定哪一列是{wanted}。可能是：{candidates}。"
            )
        }
        EvaluationError::UnknownColumn { name, headers } => {
            let known = list(lang, headers.iter().enumerate().map(|(index, header)| column(lang, index, header)));
            say!(lang, "There is no column “{name}”. The list has {known}.", "没有“{name}”这一列。清单中有：{known}。")
        }
        EvaluationError::UnknownService { name, services } => unknown_service(lang, name, services),
        EvaluationError::UnknownStates { states } => {
            let states = quoted(lang, states);
            say!(
                lang,
                "It isn't clear whether these states mean up or down: {states}.",
                "无法确定以下状态表示正常还是中断：{states}。"
            )
        }
        EvaluationError::AmbiguousSheet { sheets } => {
            let sheets = quoted(lang, sheets);
            say!(lang, "The file has several incident lists: {sheets}.", "文件中有多份故障清单：{sheets}。")
        }
        EvaluationError::UnknownSheet { name, sheets } => unknown_sheet(lang, name, sheets),
        EvaluationError::NoYear { line, found } => say!(
            lang,
            "Line {line}: “{found}” has no year, and neither the title nor the period gives one.",
            "第 {line} 行：“{found}”没有年份，从标题和统计时间也无法确定。"
        ),
        EvaluationError::InvalidJson { line, column } => say!(
            lang,
            "The JSON has a syntax error at line {line}, column {column}.",
            "JSON 在第 {line} 行第 {column} 列有语法错误。"
        ),
        EvaluationError::InvalidWorkbook => words!(
            lang,
            "This file is damaged or not an xlsx workbook. Save it as CSV or xlsx.",
            "文件已损坏，或不是 xlsx 工作簿。请另存为 CSV 或 xlsx。"
        )
        .into(),
        EvaluationError::WorkbookTooLarge => words!(
            lang,
            "The workbook is larger than 4 MB, or than 32 MB when unpacked. Save the sheet with the incidents as CSV.",
            "工作簿超过 4 MB，或解压后超过 32 MB。请把故障清单所在的工作表另存为 CSV。"
        )
        .into(),
        EvaluationError::Dates { line, found, readings } => {
            let days: Vec<_> = readings.iter().map(|(_, known)| day(*known)).collect();
            let days = days.join(words!(lang, " or ", " 或 "));
            say!(
                lang,
                "Line {line}: “{found}” could be {days}, and the other dates in the list don't settle which.",
                "第 {line} 行：“{found}”可能是 {days}，清单里的其他日期也无法判断。"
            )
        }
        EvaluationError::MixedDates => words!(
            lang,
            "Some dates begin with the day and others with the month. Write them as 2024-01-31.",
            "有的日期先写日，有的先写月。请统一写成 2024-01-31 的形式。"
        )
        .into(),
        EvaluationError::Nothing { remarks } => {
            let first = remarks.first().map_or_else(String::new, |first_remark| remark(lang, first_remark));
            say!(lang, "No row can be counted. {first}", "没有一行可以计入。{first}")
        }
        EvaluationError::Period => words!(lang, "The period ends before it starts.", "统计截止日早于起始日。").into(),
    }
}

/// Labels an answer to the question of what a state means.
pub fn state_means(lang: Lang, state: &str, is_up: bool) -> String {
    let meaning = if is_up { words!(lang, "up", "正常") } else { words!(lang, "down", "中断") };
    if state == OTHER_STATES {
        say!(lang, "All of them mean {meaning}", "全部表示{meaning}")
    } else {
        say!(lang, "“{state}” means {meaning}", "“{state}”表示{meaning}")
    }
}

fn no_columns(lang: Lang, known: &[Column]) -> String {
    if known.is_empty() {
        return words!(
            lang,
            "No row names the columns. The list needs a header with names such as start, end and cause.",
            "没有找到列名。故障清单上方应有一行列名，例如：开始时间、恢复时间、原因。"
        )
        .into();
    }
    let known = list(lang, known.iter().map(|column| role(lang, *column).to_lowercase()));
    say!(
        lang,
        "The list needs a start, and an end or a duration. Only these columns were recognised: {known}.",
        "只认出了这些列：{known}。需要“开始时间”，以及“恢复时间”或“时长”。"
    )
}

fn unknown_service(lang: Lang, name: &str, services: &[String]) -> String {
    if services.is_empty() {
        return say!(
            lang,
            "The list has no service column, so it can't be filtered by “{name}”.",
            "清单中没有服务列，无法按“{name}”筛选。"
        );
    }
    let known = quoted(lang, services);
    say!(lang, "No row has the service “{name}”. The list has {known}.", "没有“{name}”这个服务。清单中有：{known}。")
}

fn unknown_sheet(lang: Lang, name: &str, sheets: &[String]) -> String {
    if sheets.is_empty() {
        return say!(
            lang,
            "There is no sheet “{name}”: the file is a single table.",
            "没有“{name}”这个工作表：文件中只有一张表。"
        );
    }
    let known = quoted(lang, sheets);
    say!(lang, "There is no sheet “{name}”. The file has {known}.", "没有“{name}”这个工作表。文件中有：{known}。")
}

/// Formats a remark about one row.
pub fn remark(lang: Lang, remark: &Remark) -> String {
    let line = remark.line;
    let why = match &remark.why {
        RemarkKind::NoStart => words!(lang, "it has no start time.", "没有开始时间。").into(),
        RemarkKind::Unread { found } => {
            say!(lang, "“{found}” is neither a date nor a time.", "“{found}”不是日期或时间。")
        }
        RemarkKind::InvalidDuration { found } => {
            say!(
                lang,
                "“{found}” is not a duration such as 1h 20m.",
                "“{found}”不是时长，应写成 1 小时 20 分钟这样的形式。"
            )
        }
        RemarkKind::NoYear => words!(lang, "the date has no year.", "日期没有年份。").into(),
        RemarkKind::UnknownZone { found } => say!(
            lang,
            "start and end are in different time zones, and “{found}” is unknown or ambiguous.",
            "开始和恢复时间的时区不同，且无法确定“{found}”是哪个时区。"
        ),
        RemarkKind::NotDown => {
            words!(lang, "the state column says that the service was up.", "状态列显示服务正常。").into()
        }
        RemarkKind::TwoMeanings { found, readings } => {
            calculator::not_read(lang, &NumberError::Ambiguous { found: found.clone(), readings: readings.clone() })
        }
        RemarkKind::Open => words!(lang, "it has no end time.", "没有恢复时间。").into(),
        RemarkKind::OpenUntilNow => words!(
            lang,
            "it has no end time, so it counts until the end of the period.",
            "没有恢复时间，按持续到统计截止日计入。"
        )
        .into(),
        RemarkKind::EndsFirst => words!(lang, "it ends before it starts.", "恢复时间早于开始时间。").into(),
        RemarkKind::Outside => words!(lang, "it is outside the period.", "不在统计时间内。").into(),
        RemarkKind::Overlaps { with } if remark.record.is_some() => say!(
            lang,
            "it overlaps record {with}, and the overlap is counted once.",
            "与第 {with} 条记录重叠，重叠时间只计一次。"
        ),
        RemarkKind::Overlaps { with } => {
            say!(
                lang,
                "it overlaps line {with}, and the overlap is counted once.",
                "与第 {with} 行重叠，重叠时间只计一次。"
            )
        }
    };
    match remark.record {
        Some(record) => say!(lang, "Record {record} (line {line}): {why}", "第 {record} 条记录（第 {line} 行）：{why}"),
        None => say!(lang, "Line {line}: {why}", "第 {line} 行：{why}"),
    }
}

/// Describes an improvement that would have reduced the downtime.
pub fn help(lang: Lang, improvement: &Improvement) -> String {
    match improvement {
        Improvement::Half => EvaluateTexts::of(lang).half.into(),
        Improvement::AtOnce => EvaluateTexts::of(lang).at_once.into(),
        Improvement::NoneLonger(max) => {
            let max = length(lang, *max);
            say!(lang, "No outage longer than {max}", "每次中断都不超过 {max}")
        }
        Improvement::Without(cause) => {
            let cause = shorten(cause, 160);
            say!(lang, "No more “{cause}”", "不再发生“{cause}”")
        }
    }
}

/// Formats the long and short windows of a burn rate alert.
pub fn windows(lang: Lang, alert: &Alert) -> String {
    let (long, short) = (length(lang, alert.long_s), length(lang, alert.short_s));
    say!(lang, "{long} and {short}", "{long}和 {short}")
}

/// Formats the time spent, with its share of the error budget.
pub fn of_budget(lang: Lang, spent_s: i64, allowed_s: f64) -> String {
    let (spent, share) = (length(lang, spent_s), calculator::share(lang, spent_s as f64 / allowed_s, 2));
    say!(lang, "{spent}, {share} of the budget", "{spent}，占 {share}")
}

/// Formats a burn rate as a factor.
pub fn times(rate: f64) -> String {
    format!("{} ×", digits(rate, 3))
}

/// Formats a number of outages out of all of them.
pub fn outages(lang: Lang, some: usize, all: usize) -> String {
    say!(lang, "{some} of {all}", "{all} 次中的 {some} 次")
}

/// Returns sentences about the users' reports.
pub fn felt(lang: Lang, user_reports: &UserReports) -> Vec<String> {
    let UserReports { known, first, earlier_s, reports, .. } = user_reports;
    let mut rendered = Vec::new();
    if let Some(reports) = reports {
        rendered.push(say!(lang, "{reports} reports in {known} outages.", "{known} 次中断共收到 {reports} 条反馈。"));
    }
    if reports.is_none() {
        rendered.push(say!(
            lang,
            "In {first} of {known} outages, users noticed before the monitoring did.",
            "{known} 次中断里，有 {first} 次是用户先于监控发现的。"
        ));
    }
    if let Some(earlier_s) = earlier_s {
        let by = length(lang, earlier_s.abs());
        rendered.push(match earlier_s {
            0 => {
                words!(lang, "In the median case, both noticed at the same time.", "按中位数计，两者同时发现。").into()
            }
            1.. => say!(lang, "Users noticed a median of {by} earlier.", "按中位数计，用户早 {by}。"),
            _ => say!(lang, "Users noticed a median of {by} later.", "按中位数计，用户晚 {by}。"),
        });
    }
    rendered
}

/// Formats the 95 % confidence interval of the availability.
pub fn interval(lang: Lang, found: &Evaluation) -> String {
    let [low, high] = [found.interval.1, found.interval.0].map(|down| percent(lang, Share::but(down)));
    if found.outages.is_empty() { EvaluateTexts::of(lang).no_interval.into() } else { between(lang, &low, &high) }
}

/// The assumptions behind the results, followed by those of the interval.
pub fn premises(lang: Lang, found: &Evaluation) -> Vec<String> {
    let assumed = assumptions(lang, found).into_iter().map(|(_, sentence)| sentence);
    assumed.chain([EvaluateTexts::of(lang).interval_premise.to_owned()]).collect()
}

/// The assumptions made in reading a list, each with its key in JSON.
pub fn assumptions(lang: Lang, found: &Evaluation) -> Vec<(&'static str, String)> {
    let mut all = vec![("period", Some(period_assumption(lang, found))), ("unread_sheets", unread_sheets(lang, found))];
    all.extend(format_assumptions(lang, found));
    all.extend(time_zone_assumptions(lang, found));
    all.extend(state_assumptions(lang, found));
    all.extend(row_assumptions(lang, found));
    all.into_iter().filter_map(|(key, sentence)| Some((key, sentence?))).collect()
}

/// An assumption's key in JSON, and its sentence if the assumption was made.
type Assumption = (&'static str, Option<String>);

fn period_assumption(lang: Lang, found: &Evaluation) -> String {
    let period = found.period;
    let (from, until) = (day(period.from.div_euclid(DAY_S)), day((period.until - 1).div_euclid(DAY_S)));
    if period.is_assumed && found.assumptions.has_every_check {
        let time = length(lang, period.until - period.from);
        say!(
            lang,
            "The period is {from} to {until}, {time} in all. Unless you set it, it runs from the first check to the last.",
            "统计时间为 {from} 至 {until}，共 {time}。未指定时，从第一次检测算到最后一次检测。"
        )
    } else if period.is_assumed {
        say!(
            lang,
            "The period is {from} to {until}: whole months around the incidents. Set it if you monitored for longer, because months without an outage count too.",
            "统计时间为 {from} 至 {until}，即故障前后的完整月份。如果实际监控的时间更长，请填写起止日期：没有故障的月份同样重要。"
        )
    } else {
        say!(lang, "The period is {from} to {until}.", "统计时间为 {from} 至 {until}。")
    }
}

fn unread_sheets(lang: Lang, found: &Evaluation) -> Option<String> {
    let sheets = &found.assumptions.unread_sheets;
    let describe = |(name, rows): &(String, usize)| {
        let (name, noun) = (shorten(name, 60), if *rows == 1 { "record" } else { "records" });
        say!(lang, "“{name}” ({rows} {noun})", "“{name}”（{rows} 条记录）")
    };
    let names = list(lang, sheets.iter().map(describe));
    (!sheets.is_empty()).then(|| {
        say!(
            lang,
            "These parts of the file have dates too, but were not counted: {names}. If they are outages, add them to the list.",
            "文件中的以下部分也有日期，但未计入：{names}。如果它们是故障记录，请合并到清单中。"
        )
    })
}

fn format_assumptions(lang: Lang, found: &Evaluation) -> Vec<Assumption> {
    let assumed = &found.assumptions;
    let unused = |_| {
        let columns =
            list(lang, assumed.unused_columns.iter().map(|index| column(lang, *index, &found.layout.headers[*index])));
        say!(lang, "These columns are not used: {columns}.", "未使用以下各列：{columns}。")
    };
    vec![
        ("unused_columns", nonzero(assumed.unused_columns.len()).map(unused)),
        (
            "columns_by_content",
            when(
                found.layout.is_guessed,
                words!(lang, "Some columns were chosen by their content alone.", "部分列仅根据内容识别。"),
            ),
        ),
        (
            "date_order",
            found
                .order
                .map(|value| order(lang, value))
                .map(|value| say!(lang, "Dates are read as {value}.", "日期按“{value}”读取。")),
        ),
        (
            "year",
            assumed.year_start.map(day).map(|first| {
                say!(
                    lang,
                    "Dates without a year are in the twelve months from {first}.",
                    "没有年份的日期按 {first} 起的 12 个月计。"
                )
            }),
        ),
        (
            "duration_unit",
            assumed
                .unit
                .map(|value| unit(lang, value))
                .map(|value| say!(lang, "Durations without a unit are in {value}.", "没有单位的时长按{value}计。")),
        ),
        (
            "duration_format",
            assumed.clock_unit.map(|first| match first {
                Unit::Minutes => {
                    words!(lang, "A duration such as 1:20 means 1 min 20 s.", "1:20 这样的时长按 1 分 20 秒计。").into()
                }
                _ => words!(lang, "A duration such as 1:20 means 1 h 20 min.", "1:20 这样的时长按 1 小时 20 分计。")
                    .into(),
            }),
        ),
    ]
}

fn time_zone_assumptions(lang: Lang, found: &Evaluation) -> Vec<Assumption> {
    let assumed = &found.assumptions;
    vec![
        (
            "default_zone",
            assumed
                .utc_offset_s
                .map(utc_offset)
                .map(|zone| say!(lang, "Times without a known zone are in {zone}.", "时区不明的时间按 {zone} 处理。")),
        ),
        (
            "mixed_zones",
            when(
                found.mixes_zones,
                words!(
                    lang,
                    "Some times have a time zone. The others are read as UTC.",
                    "部分时间带有时区，其余按 UTC 处理。"
                ),
            ),
        ),
        (
            "unknown_zones",
            nonzero(assumed.unknown_zones.len()).map(|_| quoted(lang, &assumed.unknown_zones)).map(|zones| {
                say!(lang, "Unknown or ambiguous time zones are ignored: {zones}.", "已忽略无法确定的时区：{zones}。")
            }),
        ),
        (
            "utc",
            when(
                assumed.is_converted_to_utc,
                words!(lang, "The period and all reported times are in UTC.", "统计时间和结果中的时间均为 UTC。"),
            ),
        ),
    ]
}

fn state_assumptions(lang: Lang, found: &Evaluation) -> Vec<Assumption> {
    let assumed = &found.assumptions;
    let kuma = words!(
        lang,
        "The rows are read as Uptime Kuma's checks: status 1 is up, 0 and 2 (pending) are down, and 3 is maintenance.",
        "已按 Uptime Kuma 的检测记录读取：状态 1 为正常，0 和 2（重试中）为中断，3 为维护。"
    );
    let unknown = |rows| {
        let time = nonzero(assumed.unknown_s as usize).map(|_| length(lang, assumed.unknown_s));
        let time = time.map_or_default(|time| say!(lang, ", {time} in all", "，共 {time}"));
        say!(
            lang,
            "Rows with an unknown state, not counted as outages: {rows}{time}.",
            "有 {rows} 行的状态未知{time}，不计为中断。"
        )
    };
    let unchecked = |_| {
        let time = length(lang, assumed.unchecked_s);
        say!(
            lang,
            "The log has no checks for {time} of the period. That time counts as neither up nor down.",
            "统计期间有 {time}没有检测记录，这段时间既不算正常，也不算中断。"
        )
    };
    let up_phrases = |_| {
        let states = quoted(lang, &assumed.up_phrases);
        say!(lang, "These states count as up: {states}.", "以下状态按正常计：{states}。")
    };
    let unused = |index: usize| {
        let column = column(lang, index, &found.layout.headers[index]);
        say!(
            lang,
            "Every row counts as an outage, whatever {column} says. If 1 means up there, choose it as the state column.",
            "每一行都按中断计，未使用{column}。如果其中的 1 表示正常，请把它指定为状态列。"
        )
    };
    let kinds = |index: usize| {
        let column = column(lang, index, &found.layout.headers[index]);
        say!(
            lang,
            "Every row counts as an outage, although {column} has only a few values. If they name services, choose it as the \
             service column. If some of them mark rows that are no outages, remove those rows.",
            "每一行都按中断计，未使用{column}，但它只有少数几种取值。如果这些取值是服务名，请把它指定为服务列；如果某些取值表示的不是中断，请删除这些行。"
        )
    };
    vec![
        ("uptime_kuma", when(assumed.is_uptime_kuma, kuma)),
        ("unknown_rows", nonzero(assumed.unknown_rows).map(unknown)),
        ("unchecked", nonzero(assumed.unchecked_s as usize).map(unchecked)),
        ("up_phrases", nonzero(assumed.up_phrases.len()).map(up_phrases)),
        ("unused_status", assumed.unused_status.map(unused)),
        ("unused_kinds", assumed.unused_kinds.map(kinds)),
    ]
}

fn row_assumptions(lang: Lang, found: &Evaluation) -> Vec<Assumption> {
    let assumed = &found.assumptions;
    vec![
        (
            "event_log",
            when(
                assumed.is_event_log,
                words!(
                    lang,
                    "An outage lasts from a Down row to the next Up row of the same service.",
                    "每次中断从故障记录开始，到同一服务的下一条正常记录结束。"
                ),
            ),
        ),
        (
            "up_rows",
            nonzero(assumed.up_rows).map(|rows| {
                say!(
                    lang,
                    "Up or paused rows, not counted as outages: {rows}.",
                    "有 {rows} 行的状态为正常或暂停，不计为中断。"
                )
            }),
        ),
        (
            "zero_rows",
            nonzero(assumed.zero_rows).map(|rows| {
                say!(
                    lang,
                    "Rows with a duration of zero, not counted as outages: {rows}.",
                    "有 {rows} 行的时长为 0，不计为中断。"
                )
            }),
        ),
        (
            "harmless_rows",
            nonzero(assumed.harmless_rows).map(|rows| {
                say!(
                    lang,
                    "Rows without impact, not counted as outages: {rows}.",
                    "有 {rows} 行标为无影响，不计为中断。"
                )
            }),
        ),
        (
            "summary_rows",
            nonzero(assumed.summary_rows)
                .map(|rows| say!(lang, "Summary rows, skipped: {rows}.", "已跳过 {rows} 行汇总数据。")),
        ),
        (
            "date_only_rows",
            nonzero(assumed.date_only_rows).map(|rows| {
                say!(
                    lang,
                    "Rows without a time of day, counted from the start or to the end of the day: {rows}.",
                    "有 {rows} 行只有日期，按当天 0 点开始或 24 点结束计。"
                )
            }),
        ),
        (
            "same_day_rows",
            when(
                assumed.same_day_rows > 0,
                words!(
                    lang,
                    "Rows with the same date and no time of day are added up. If they were simultaneous, the downtime was shorter.",
                    "日期相同且没有具体时间的行，时长按累加计算。如果它们是同时发生的，实际停机时间会更短。"
                ),
            ),
        ),
        (
            "conflicting_rows",
            nonzero(assumed.conflicting_rows).map(|rows| {
                say!(
                    lang,
                    "The duration doesn't match the start and end in {rows} of the rows. Start and end were used.",
                    "有 {rows} 行的时长与起止时间不符，已按起止时间计算。"
                )
            }),
        ),
        (
            "merged_services",
            nonzero(assumed.merged_services).map(|services| {
                say!(
                    lang,
                    "The {services} services count as one system, which is down whenever one of them is.",
                    "{services} 个服务合并统计：任一服务中断即算系统中断。"
                )
            }),
        ),
    ]
}

fn when(applies: bool, sentence: &str) -> Option<String> {
    applies.then(|| sentence.to_owned())
}

fn nonzero(count: usize) -> Option<usize> {
    (count > 0).then_some(count)
}

fn utc_offset(seconds: i64) -> String {
    let (sign, minutes) = (if seconds < 0 { '-' } else { '+' }, seconds.abs() / 60);
    format!("UTC{sign}{:02}:{:02}", minutes / 60, minutes % 60)
}
