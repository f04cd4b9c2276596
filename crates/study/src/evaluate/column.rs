//! The roles that columns play in an incident list, and how well a column's name fits each role.
//!
//! A name only nominates a column. [`super::detect`] also checks the content before it assigns a role.

use super::duration::Unit;

/// The role of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Column {
    /// The start date, if the time of day is in a separate column.
    Date,
    /// When the incident began.
    Start,
    /// When it ended.
    End,
    /// Its duration.
    Length,
    /// When monitoring detected it.
    Noticed,
    /// When users reported it, how many did, or who noticed it first.
    Users,
    /// Its cause.
    Cause,
    /// The affected services.
    Service,
    /// Whether it was planned maintenance.
    Planned,
    /// The end date, if the time of day is in a separate column.
    EndDate,
    /// Whether the row records uptime or downtime, as in the logs of uptime monitors.
    State,
}

impl Column {
    /// All roles, in display order.
    pub const ALL: &[Self] = &[
        Self::Date,
        Self::Start,
        Self::EndDate,
        Self::End,
        Self::Length,
        Self::State,
        Self::Planned,
        Self::Service,
        Self::Cause,
        Self::Noticed,
        Self::Users,
    ];

    /// The name of the role in flags and JSON.
    pub fn key(self) -> &'static str {
        match self {
            Self::Date => "start-date",
            Self::Start => "start",
            Self::EndDate => "end-date",
            Self::End => "end",
            Self::Length => "duration",
            Self::State => "state",
            Self::Planned => "planned",
            Self::Service => "service",
            Self::Cause => "cause",
            Self::Noticed => "detected",
            Self::Users => "users",
        }
    }

    /// The most likely role of a column, judging by its name alone.
    pub fn named(name: &str) -> Option<Self> {
        use Column::{Cause, Date, End, Length, Noticed, Planned, Service, Start, Users};
        let name = Name::new(name);
        let roles = [Users, Planned, Length, Cause, Noticed, End, Date, Start, Service];
        let ranked = roles.into_iter().filter_map(|role| Some((role, name.rank(role)?.tier)));
        ranked.min_by_key(|(_, tier)| *tier).map(|(role, _)| role)
    }
}

/// How well a name fits a role. Lower is better.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rank {
    /// The strength of the keyword: "resolved" beats "closed".
    pub tier: u8,
    /// The number of unrelated words: "Start" beats "Repair start".
    unrelated: usize,
    /// False if the name mentions the impact: "Downtime start" beats "Start".
    is_unqualified: bool,
}

// Keywords, separated by spaces.
const START: &str = "start started starts starting began begin begins begun occurred occurrence happened onset";
const START_WEAK: &str = "from since down downtime offline failed failure triggered fired";
const CREATED: &str = "created creation opened open reported report raised declared";
const END: &str = "end ended ends ending finish finished stop stopped";
const RESOLVED: &str = "resolved resolve restored restore restoration recovered recover recovery fixed fix repaired \
    repair mitigated cleared";
const END_WEAK: &str = "to until till up uptime online back completed";
const CLOSED: &str = "closed close closure";
const TIME: &str = "date day time timestamp datetime when ts";
const DURATION: &str = "duration length lasted elapsed downtime ttr mttr span";
const DETECTED: &str = "detected noticed alerted alert detection discovered";
const ACKNOWLEDGED: &str = "acknowledged ack acked";
const USER: &str = "user users customer customers client clients";
const COMPLAINTS: &str = "complaint complaints tickets feedback";
const REPORTED: &str = "reported report reports noticed detected complained calls";
const PLANNED: &str = "planned scheduled maintenance";
const UNPLANNED: &str = "unplanned unscheduled";
const SERVICE: &str = "service services system systems component components application app product products";
const HOST: &str = "monitor host hostname check site website server device sensor machine provider";
/// Under these names, a number is a count or a load rather than a name.
const MACHINES: &str = "resource resources machines hosts servers node nodes instance instances devices asset assets";
const CATEGORY: &str = "type kind category class classification impact severity status state event level";
const IMPACT: &str = "impact impacted affected outage downtime actual unplanned unscheduled";
const FILLER: &str = "at on of the in is was name incident event problem issue local utc gmt unix epoch iso fields";
/// Words that mark a time or duration as something other than what happened.
const NOT_ACTUAL: &str = "expected estimated eta due target sla allowed budget updated modified postmortem cost percent \
    cumulative average avg count";
/// The tier of "Planned start", which is used only if the list has no other start.
const PLANNED_TIER: u8 = 4;

/// Chinese terms and the English words they are matched as. A term comes before its prefixes.
const CHINESE: &str = "发现方式=detected+by 发现来源=detected+by 发现途径=detected+by 停机时间=downtime 中断时间=downtime \
    宕机时间=downtime 不可用=outage 非计划=unplanned 计划外=unplanned 计划内=planned 计划=planned 维护=maintenance 是否=is \
    开始=start 起始=start 发生=start 创建=created 上报=reported 结束=end 终止=end 截止=end 恢复=restored 解决=resolved 修复=fixed \
    关闭=closed 时长=duration 持续=duration 历时=duration 耗时=duration 用时=duration 时间段=time 时间=time 时段=time 时刻=time \
    日期=date 发现=detected 告警=alert 报警=alert 检测=detected 确认=acknowledged 用户=user 客户=user 投诉=complaints \
    反馈=complaints 报障=complaints 根本=root 原因=cause 根因=root+cause 类别=category 分类=category 类型=type 性质=type \
    级别=level 等级=level 状态=status 服务器=server 服务=service 系统=system 业务=service 组件=component 应用=application \
    产品=product 主机=host 监控项=monitor 站点=site 设备=device 机器=machine 节点=node 实例=instance 资源=resource \
    名称=name 故障=outage 中断=outage 停机=outage 宕机=outage \
    事故=incident 事件=event 问题=problem 影响=impact 实际=actual 预计=expected 更新=updated 累计=cumulative 平均=average \
    次数=count 毫秒=ms 秒=seconds 分钟=minutes 分=minutes 小时=hours 天=days";

/// Longer cells are sentences, not column names.
const MAX_NAME_CHARS: usize = 64;

/// Whether a word is in a space-separated list.
pub fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|known| known == word)
}

/// The name of a column, as lowercase English words.
#[derive(Clone, Debug, Default)]
pub struct Name {
    words: Vec<String>,
}

impl Name {
    /// Splits `StartTime`, `start_time`, `starttime` and `开始时间` into the same words.
    pub fn new(name: &str) -> Self {
        if name.chars().count() > MAX_NAME_CHARS {
            return Self::default();
        }
        let mut spaced = String::new();
        let mut rest = name;
        let mut previous = ' ';
        while let Some(ch) = rest.chars().next() {
            let mut terms = CHINESE.split(' ').filter_map(|entry| entry.split_once('='));
            if !ch.is_ascii()
                && let Some((term, english)) = terms.find(|(term, _)| rest.starts_with(term))
            {
                spaced.extend([" ", english, " "]);
                rest = &rest[term.len()..];
                continue;
            }
            if ch.is_uppercase() && previous.is_lowercase() {
                spaced.push(' ');
            }
            if ch == '%' {
                spaced.push_str(" percent");
            }
            spaced.extend(ch.to_lowercase());
            (previous, rest) = (ch, &rest[ch.len_utf8()..]);
        }
        let mut words: Vec<String> = Vec::new();
        for word in spaced.split(|ch: char| !ch.is_alphabetic()).filter(|word| !word.is_empty()) {
            let stem = word.strip_suffix("time").or_else(|| word.strip_suffix("date"));
            let is_keyword = |stem: &&str| [START, CREATED, END, RESOLVED, CLOSED].iter().any(|list| is_in(list, stem));
            match (words.last_mut(), stem.filter(is_keyword)) {
                (Some(last), _) if word == "time" && is_in("down up", last) => last.push_str(word),
                (_, Some(stem)) => words.extend([stem.to_owned(), "time".to_owned()]),
                _ => words.push(word.to_owned()),
            }
        }
        Self { words }
    }

    fn has(&self, list: &str) -> bool {
        self.words.iter().any(|word| is_in(list, word))
    }

    /// The number of words that are neither in these lists nor neutral.
    fn unrelated(&self, lists: &[&str]) -> usize {
        let is_listed = |word: &str| lists.iter().chain(&[TIME, IMPACT, FILLER]).any(|list| is_in(list, word));
        let is_neutral = |word: &str| Unit::named(word).is_some() || super::zone::offset_s(word).is_some();
        self.words.iter().filter(|word| !is_listed(word) && !is_neutral(word)).count()
    }

    /// The rank if the name has one of the keywords.
    fn with(&self, keywords: &str, tier: u8) -> Option<Rank> {
        // "Customer impact start" is as good as "Impact start".
        let context = if self.has(IMPACT) { USER } else { "" };
        let unrelated = self.unrelated(&[keywords, context, "root"]);
        self.has(keywords).then(|| Rank { tier, unrelated, is_unqualified: !self.has(IMPACT) })
    }

    /// The rank if the name has one of the keywords and no unrelated word.
    fn only(&self, keywords: &str, tier: u8) -> Option<Rank> {
        self.with(keywords, tier).filter(|rank| rank.unrelated == 0)
    }

    /// What follows "to" in "Time to resolve".
    fn time_to(&self) -> Option<&str> {
        self.words.windows(3).find(|words| words[1] == "to").map(|words| words[2].as_str())
    }

    /// How well the name fits a role, if at all.
    pub fn rank(&self, role: Column) -> Option<Rank> {
        match role {
            Column::Date | Column::Start | Column::End | Column::EndDate | Column::Length | Column::Noticed => {
                if self.is_not_actual() || self.rank(Column::Users).is_some() || self.has("by") {
                    return None;
                }
                let rank = if role == Column::Length { self.duration_rank() } else { self.time_rank(role) }?;
                Some(if self.has("planned scheduled") { Rank { tier: PLANNED_TIER, ..rank } } else { rank })
            }
            Column::Users => self.users_rank(),
            Column::Planned => self.only(PLANNED, 0).or_else(|| self.only(UNPLANNED, 0)).or_else(|| {
                self.with(PLANNED, 0).filter(|_| self.unrelated(&[PLANNED, UNPLANNED, "not or flag work window"]) == 0)
            }),
            // The reason for closing or locking a ticket is not a cause.
            Column::Cause => (self.with("cause causes rootcause", 0))
                .or_else(|| self.with("reason why", 1).filter(|_| !self.has(CLOSED) && !self.has("state closing lock")))
                .or_else(|| self.only("category", 2)),
            Column::Service => self.with(SERVICE, 2).or_else(|| self.with(HOST, 3)).or_else(|| self.only(MACHINES, 4)),
            Column::State => self.only("state status event", 2),
        }
    }

    fn time_rank(&self, role: Column) -> Option<Rank> {
        if self.time_to().is_some() {
            return None;
        }
        // "Recovery start" is a start, and "Downtime end" is an end.
        let (is_start, is_end) = (self.has(START), self.has(END));
        match role {
            Column::Date => self.only(TIME, 2),
            Column::Start if is_start => self.with(START, 0),
            Column::Start if self.time_rank(Column::End).is_none() => {
                self.with(START_WEAK, 1).or_else(|| self.with(CREATED, 2)).or_else(|| self.only(TIME, 2))
            }
            Column::End | Column::EndDate if !is_start => (self.with(END, 0))
                .or_else(|| self.with(RESOLVED, 0))
                .or_else(|| self.with("resolution", 0).filter(|_| self.has(TIME)))
                .or_else(|| self.with(END_WEAK, 1).filter(|_| self.unrelated(&[END_WEAK]) == 0))
                .or_else(|| self.with(CLOSED, 2)),
            Column::Noticed if !is_start && !is_end => self.with(DETECTED, 0).or_else(|| self.with(ACKNOWLEDGED, 1)),
            _ => None,
        }
    }

    fn duration_rank(&self) -> Option<Rank> {
        if let Some(goal) = self.time_to() {
            let is_repair = is_in(RESOLVED, goal) || is_in("resolution mitigate", goal);
            return self.with("to", if is_repair { 0 } else { 2 }).filter(|_| is_repair || is_in(CLOSED, goal));
        }
        if [START, END, DETECTED, ACKNOWLEDGED, "uptime up response"].iter().any(|list| self.has(list)) {
            return None;
        }
        let is_amount = self.unit().is_some() && !self.has("day") || self.has("time") && self.words.len() > 1;
        let is_plain = self.unrelated(&[RESOLVED, "resolution down offline total lost daily"]) == 0;
        let weak = Rank { tier: 3, unrelated: 0, is_unqualified: !self.has(IMPACT) };
        self.with(DURATION, 0).or((is_amount && is_plain).then_some(weak))
    }

    fn users_rank(&self) -> Option<Rank> {
        let known = [USER, COMPLAINTS, REPORTED, "first count number no support by found source method reporter"];
        let is_about_reports = self.has(COMPLAINTS) || self.has(USER) && self.has(REPORTED) || self.names_a_reporter();
        (is_about_reports && self.unrelated(&known) == 0).then_some(Rank {
            tier: 0,
            unrelated: 0,
            is_unqualified: true,
        })
    }

    /// Whether the column says who noticed the incident, as "Detected by" does.
    fn names_a_reporter(&self) -> bool {
        self.has("reporter") || self.has("by source method") && self.has("detected detection reported found noticed")
    }

    /// Whether a number in this column counts machines, as in "Nodes affected".
    pub(crate) fn may_count_machines(&self) -> bool {
        self.has(MACHINES) && !self.has(SERVICE) && !self.has(HOST)
    }

    /// Whether the name fits a start, an end or a duration.
    pub(crate) fn is_about_time(&self) -> bool {
        [Column::Start, Column::End, Column::Length].iter().any(|role| self.rank(*role).is_some())
    }

    /// Whether the name marks a target, an estimate or bookkeeping, as "Due date" and "Updated at" do.
    pub(crate) fn is_not_actual(&self) -> bool {
        self.has(NOT_ACTUAL)
    }

    /// Whether a cell such as `1:20` is a duration in this column, and not a time of day.
    pub(crate) fn is_duration(&self) -> bool {
        self.has("uptime") || self.rank(Column::Length).is_some_and(|rank| rank.tier == 0)
    }

    /// Whether the column may have the hour of the day, as "Hour" and "Start hour" do. "Hours" is a duration.
    pub(crate) fn is_clock_hour(header: &str) -> bool {
        let name = Self::new(&header.replace("小时", " hour "));
        let known = ["hour hr 时 点", START, END, TIME, FILLER];
        name.has(known[0]) && name.words.iter().all(|word| known.iter().any(|list| is_in(list, word)))
    }

    /// Whether the column may have the minute of the hour in the column before it.
    pub(crate) fn is_clock_minute(header: &str) -> bool {
        let name = Self::new(&header.replace("分钟", "分").replace('分', " minute "));
        let known = ["minute min", START, END, FILLER];
        name.has(known[0]) && name.words.iter().all(|word| known.iter().any(|list| is_in(list, word)))
    }

    /// Whether "yes" in this column means that a check succeeded.
    pub fn is_success(&self) -> bool {
        self.only("up online available healthy alive reachable success successful ok", 0).is_some() && !self.has(TIME)
    }

    /// Whether the column may hold something that a check has measured.
    pub(crate) fn is_measurement(&self) -> bool {
        self.has("time latency duration ping rtt speed load size bytes http status result response")
            || self.unit().is_some()
    }

    /// Whether the column may hold the result of a check.
    pub(crate) fn is_result(&self) -> bool {
        self.has("status state result code http response statuscode connected") && !self.has(TIME) || self.is_success()
    }

    /// Whether "yes" or a message in this column means that a check failed.
    pub fn is_failure(&self) -> bool {
        let words = "down offline failed fail failure error err errors";
        self.has(words) && !self.has(TIME) && self.unit().is_none() && self.unrelated(&[words, "has message msg"]) == 0
    }

    /// Whether the column says what was checked.
    pub(crate) fn is_address(&self) -> bool {
        self.has("url uri endpoint target domain address destination name node instance")
    }

    /// Whether a duration in this column is certainly that of an outage.
    pub(crate) fn is_downtime(&self) -> bool {
        self.has(IMPACT) || self.has("down")
    }

    /// Whether "yes" in this column means unplanned.
    pub fn is_negated(&self) -> bool {
        self.has(UNPLANNED) != self.has("not")
    }

    /// Whether the column classifies incidents, as "Type" and "Impact" do.
    pub(crate) fn is_category(&self) -> bool {
        self.has(CATEGORY)
    }

    /// Whether the column rates the impact of incidents.
    pub(crate) fn is_impact(&self) -> bool {
        self.has("impact")
    }

    /// Whether the name says nothing but "time", or nothing at all.
    pub fn is_generic(&self) -> bool {
        self.words.iter().all(|word| is_in(TIME, word) || is_in(FILLER, word))
    }

    /// The unit of durations. `hh:mm` counts as hours and `mm:ss` as minutes.
    pub fn unit(&self) -> Option<Unit> {
        self.words.iter().find_map(|word| Unit::named(word))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn column_names_are_recognized_in_both_languages() {
        for (column, names) in [
            (
                Column::Start,
                &["Start", "started_at", "StartTime", "开始时间", "故障发生时间", "Began (UTC)", "Outage start"][..],
            ),
            (Column::Start, &["downtime_start", "Customer impact start", "starttime", "From", "Recovery started"]),
            (Column::End, &["End", "Resolved at", "end_time", "恢复时间", "结束", "故障恢复时间"]),
            (Column::End, &["downtime_end", "To", "Recovery time", "Close time", "Stop", "ENDDATE"]),
            (
                Column::Length,
                &["Duration (min)", "downtime_minutes", "中断时长", "持续时间（分钟）", "Time to resolve"],
            ),
            (Column::Length, &["seconds_to_resolve", "Down time", "Minutes"]),
            (Column::Noticed, &["Detected", "告警时间", "发现时间"]),
            (Column::Users, &["Users reported at", "用户反馈时间", "Customer tickets", "Detected by", "发现方式"]),
            (Column::Cause, &["Root cause", "故障原因", "Reason"]),
            (Column::Service, &["Service", "影响业务", "Affected system", "Monitor", "Host", "Check name", "Site"]),
            (Column::Planned, &["Planned?", "是否计划内", "Unplanned"]),
            (Column::Date, &["Date", "日期", "时间"]),
        ] {
            for name in names {
                assert_eq!(Column::named(name), Some(column), "{name}");
            }
        }
        assert_eq!(Column::named("Users affected"), None);
        for name in
            ["", "ID", "编号", "Summary", "Owner", "state_reason", "active_lock_reason", "Resolution", "Created by"]
        {
            assert_eq!(Column::named(name), None, "{name}");
        }
        for name in ["Customer category", "Assigned to", "Due date", "更新时间", "Time to acknowledge", "Downtime cost"]
        {
            assert_eq!(Column::named(name), None, "{name}");
        }
    }

    #[test]
    fn a_column_name_can_give_the_unit() {
        let unit = |name| Name::new(name).unit();
        assert_eq!(unit("Duration (min)"), Some(Unit::Minutes));
        assert_eq!(unit("时长（小时）"), Some(Unit::Hours));
        assert_eq!(unit("downtime_s"), Some(Unit::Seconds));
        assert_eq!(unit("durationMs"), Some(Unit::Milliseconds));
        assert_eq!(unit("时长(毫秒)"), Some(Unit::Milliseconds));
        assert_eq!(unit("Duration in days"), Some(Unit::Days));
        assert_eq!(unit("Duration (mm:ss)"), Some(Unit::Minutes));
        assert_eq!(unit("Duration"), None);
    }
}
