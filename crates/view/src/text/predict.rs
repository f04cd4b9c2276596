//! Texts for a scenario's analytical prediction: the model, the formula of each part of a failover, and the
//! assumptions.

use ha_lab_sim::Micros;
use ha_lab_study::predict::{Assumption, Model, Part, PredictedPhase, Term, Verdict, Violation};

use ha_lab_text::{Label, Lang, count, duration, length, ppm, say, texts, words};

texts! {
    /// The fixed texts about predictions.
    PredictTexts;

    title: "Predicted and observed", "预测与实测对照";
    predicted: "Predicted", "预测";
    observed: "Observed (probes)", "实测（按探测计）";
    availability: "Availability", "可用性";
    outages_a_year: "Outages per year", "每年中断次数";
    failover: "Failover", "故障转移用时";
    interval: "The bar shows the 95 % confidence interval.", "横线表示 95% 置信区间。";
    model: "Model", "模型";
    in_series: "In series", "串联部件";
    parts: "Breakdown of a failover", "故障转移耗时分解";
    parts_again: "Recovery after a repair", "修复之后恢复服务的过程";
    rests_on: "Assumptions of the prediction", "预测所依据的假设";
    holds: "holds", "成立";
    broken_by_scenario: "violated by the scenario", "场景不满足";
    broken_in_run: "violated in this run", "本次运行中不成立";
    all_hold: "No assumption is known to be violated, so the cause is chance or something that the model leaves out.", "各项假设都成立：差异要么出于偶然，要么来自模型没有考虑的因素。";
    compare: "Compare with theory", "与理论对照";
    no_year: "This scenario has no random failures, so there is no yearly projection. You can still compare the failover time.", "本场景没有随机故障，因此不推算全年数字；可以对照的是一次故障转移的用时。";
    once_label: "Assumed frequency of such an outage", "假定多久发生一次这样的中断";
    once_unit: "Unit", "单位";
    per_hours: "hours", "小时";
    per_days: "days", "天";
    per_months: "months", "个月";
    still: "Showing the result for the last valid value.", "仍按上一个有效值计算。";

}

/// Returns a sentence that describes a scenario's availability model.
pub fn model(lang: Lang, model: &Model) -> String {
    match model {
        Model::Single(_) => words!(
            lang,
            "A single node, which is either up or being repaired and restarted.",
            "单节点：要么正常运行，要么正在修复和重启。"
        )
        .into(),
        Model::Failover(params) => {
            let (nodes, choose, write) = (params.nodes, params.choose, params.write);
            say!(
                lang,
                "{nodes} nodes with one master: an election needs {choose} of them, and a write needs {write}. Each \
                 failover is an outage.",
                "{nodes} 个节点，其中一个是主节点：至少 {choose} 个正常才能选出主节点，至少 {write} 个正常才能写入。每次故障转移都是一次中断。"
            )
        }
        Model::Quorum(params) => {
            let (nodes, majority) = (params.nodes, params.choose);
            say!(
                lang,
                "{majority} of {nodes} members must be up and have a leader. Each election is an outage.",
                "{nodes} 个成员中至少 {majority} 个正常，并且选出了领导者。每次选举都是一次中断。"
            )
        }
        Model::KOfN { nodes, needed } => say!(
            lang,
            "{needed} of {nodes} workers must be up to carry the load.",
            "{nodes} 个工作节点中至少 {needed} 个正常，才能承载负载。"
        ),
        Model::Shards { holders, shards } => {
            let copies = holders.nodes;
            say!(
                lang,
                "{shards} shards with {copies} replicas each. When its owner fails, a shard is down until the \
                 manager reassigns it.",
                "{shards} 个分片，每个有 {copies} 个副本；归属节点故障后，分片要等集群管理器重新分配才能恢复。"
            )
        }
    }
}

/// Returns a failover phase's label.
pub fn phase(lang: Lang, phase: PredictedPhase) -> &'static Label {
    let figures = lang.metric_labels();
    match phase {
        PredictedPhase::Detect => &figures.detect,
        PredictedPhase::Decide => &figures.decide,
        PredictedPhase::Fence => &figures.fence,
        PredictedPhase::Promote => &figures.promote,
        PredictedPhase::Redirect => &figures.redirect,
        PredictedPhase::Resume => &figures.resume,
    }
}

/// Formats `number / of` with at most one decimal place.
fn permille_as(number: u32, divisor: u32) -> String {
    let tenths = u64::from(number) * 10 / u64::from(divisor);
    if tenths.is_multiple_of(10) { count(tenths / 10) } else { format!("{}.{}", count(tenths / 10), tenths % 10) }
}

/// Returns the formula for a part of a failover, with its numbers filled in.
#[expect(clippy::too_many_lines, reason = "a flat table with one formula for each term")]
pub fn part(lang: Lang, part: &Part) -> String {
    let time = |us: Micros| length(lang, us);
    let mean = duration(lang, part.us.max(0.0).round() as Micros);
    match part.term {
        Term::Silence { beats_permille, heartbeat_us } => {
            let (beats, beat) = (permille_as(beats_permille, 1_000), time(heartbeat_us));
            say!(
                lang,
                "heartbeat timeout: ({beats} − ½) × {beat}, plus one-way latency",
                "心跳超时：（{beats} − ½）× {beat}，加单程延迟"
            )
        }
        Term::WholeSilence { limit_us } => {
            let limit = time(limit_us);
            say!(lang, "a full timeout of {limit}", "完整的超时时间 {limit}")
        }
        Term::FirstTimeout { lo_us, hi_us, waiting, words_us } => {
            let (lo, hi, half_interval) = (time(lo_us), time(hi_us), duration(lang, words_us / 2));
            say!(
                lang,
                "the earliest of {waiting} timeouts between {lo} and {hi}, minus {half_interval}, plus one-way \
                 latency",
                "{lo}到 {hi}之间 {waiting} 个超时中最早的一个，减 {half_interval}，加单程延迟"
            )
        }
        Term::MajorityTimeout => {
            words!(lang, "until a majority has timed out and an election succeeds", "直到多数派都已超时且选举成功")
                .into()
        }
        Term::MarkedDown => {
            words!(lang, "until the members mark the old leader as down", "直到各成员把旧领导者标记为宕机").into()
        }
        Term::NextCampaign => words!(lang, "until the next election attempt", "直到下一次发起选举").into(),
        Term::Trips { count, one_way_us } => {
            let each = duration(lang, one_way_us);
            say!(lang, "{count} × one-way latency of {each}", "{count} × 单程延迟 {each}")
        }
        Term::Syncs { count, sync_us } => {
            let each = time(sync_us);
            say!(lang, "{count} × disk sync of {each}", "{count} × 落盘 {each}")
        }
        Term::Stagger { heartbeat_us } => {
            let beat = time(heartbeat_us);
            say!(lang, "a random delay of up to an eighth of {beat}", "随机延迟，不超过 {beat}的八分之一")
        }
        Term::Canvass { window_us } => {
            let window = time(window_us);
            say!(lang, "waiting for the other standbys, {window}", "等待其他备节点响应 {window}")
        }
        Term::AskedTooEarly { permille } => {
            let share = ppm(lang, permille * 1_000);
            say!(
                lang,
                "in {share} of cases, votes are requested too early and the election is retried",
                "有 {share} 的情形过早发起选举，需要重试"
            )
        }
        Term::SplitVotes { permille } => {
            let share = ppm(lang, permille * 1_000);
            say!(lang, "split votes in {share} of elections", "有 {share} 的选举出现选票瓜分，需要重选")
        }
        Term::Work { takes_us } => {
            let takes = time(takes_us);
            say!(lang, "processing time, {takes}", "处理耗时 {takes}")
        }
        Term::VoteLost { permille, notify_us } => {
            let (share, pause) = (ppm(lang, permille * 1_000), time(notify_us));
            say!(
                lang,
                "simultaneous connections: in {share} of elections, the winning vote is lost and resent after {pause}",
                "双方同时建立连接：有 {share} 的选举中获胜的选票丢失，{pause}后重发"
            )
        }
        Term::CameTooEarly { permille, retry_us } => {
            let (share, pause) = (ppm(lang, permille * 1_000), time(retry_us));
            say!(
                lang,
                "in {share} of elections, the follower connects before the leader is ready, and retries after {pause}",
                "有 {share} 的选举中跟随者连接时领导者尚未就绪，{pause}后重试"
            )
        }
        Term::Operator { lo_us, hi_us } => {
            let (lo, hi) = (time(lo_us), time(hi_us));
            say!(lang, "the operator's response time, {lo} to {hi}", "值班人员的响应时间，{lo}到 {hi}")
        }
        Term::Lease { ttl_us, keep_alive_us } => {
            let (ttl, pause) = (time(ttl_us), time(keep_alive_us));
            say!(lang, "lease expiry: {ttl}, minus half of {pause}", "租约 {ttl}到期，减去续约间隔 {pause}的一半")
        }
        Term::StatusTimeout => say!(
            lang,
            "the standbys ask the old master for its status, and time out",
            "备节点查询旧主节点的状态，直到超时"
        ),
        Term::Polls { poll_us } => {
            let pause = time(poll_us);
            say!(
                lang,
                "candidates poll every {pause} or more: once to see the last renewal, and once to see the expiry",
                "候选人每隔 {pause}以上才查询一次：先看到最后一次续约，之后才看到租约过期"
            )
        }
        Term::NextTick { tick_us } => {
            let tick = time(tick_us);
            say!(lang, "sessions are counted in ticks: half of {tick}", "会话按节拍计时：{tick}的一半")
        }
        Term::LeaseLeft { length_us } => {
            let whole = time(length_us);
            say!(lang, "the remainder of the {whole} lease", "租约 {whole}剩余的部分")
        }
        Term::PowerOff { delay_us, success_ppm: 1_000_000.. } => {
            let delay = time(delay_us);
            say!(lang, "power-off: {delay}, plus a round trip", "断电：{delay}，加一次往返延迟")
        }
        Term::PowerOff { delay_us, success_ppm } => {
            let (delay, share) = (time(delay_us), ppm(lang, success_ppm));
            say!(
                lang,
                "power-off: {delay} per attempt, with a success rate of {share}",
                "断电：每次 {delay}，成功率 {share}"
            )
        }
        Term::FinalizeWait { wait_us } => {
            let wait = time(wait_us);
            say!(lang, "election finalize wait, {wait}", "选举确认等待 {wait}")
        }
        Term::StartUp { start_up_us } => {
            let takes = time(start_up_us);
            say!(lang, "service startup, {takes}", "启动服务 {takes}")
        }
        Term::Recovery { recovery_us } => {
            let takes = time(recovery_us);
            say!(lang, "log replay, {takes}", "重放日志 {takes}")
        }
        Term::NextCheck { check_us } => {
            let pause = time(check_us);
            say!(lang, "the next health check: half of {pause}", "下一次健康检查：{pause}的一半")
        }
        Term::Rise { checks, check_us } => {
            let pause = time(check_us);
            say!(
                lang,
                "({checks} − ½) successful checks, one every {pause}",
                "（{checks} − ½）次检查通过，每 {pause}一次"
            )
        }
        Term::OldRoute => words!(lang, "until the proxy marks the old master as down", "直到代理摘除旧主节点").into(),
        Term::Caches { ttl_us, client_groups } => {
            let ttl = time(ttl_us);
            say!(
                lang,
                "until the DNS cache (TTL {ttl}) expires in more than half of the {client_groups} client groups",
                "直到半数以上客户端组（共 {client_groups} 组）的 DNS 缓存过期（TTL {ttl}）"
            )
        }
        Term::AskAround { nodes } => {
            say!(lang, "clients ask {nodes} nodes in turn", "客户端依次询问 {nodes} 个节点")
        }
        Term::Timeout { timeout_us } => {
            let timeout = time(timeout_us);
            say!(lang, "clients' requests time out after {timeout}", "客户端请求 {timeout}后超时")
        }
        Term::NextProbe { probe_us } => {
            let pace = time(probe_us);
            say!(lang, "the next probe: half of {pace}", "下一次探测：{pace}的一半")
        }
        Term::Followers => {
            words!(lang, "until a synchronous standby follows the new master", "直到同步备节点跟上新主节点").into()
        }
        Term::NextPing => say!(lang, "until the next ping, {mean}", "等待下一次 PING，{mean}"),
        Term::Owed { down_after_us } => {
            let time = length(lang, down_after_us);
            say!(lang, "no response for {time} (down-after-milliseconds)", "{time}没有响应（down-after-milliseconds）")
        }
        Term::Looks { count: 1 } => say!(lang, "a Sentinel's next timer tick, {mean}", "哨兵的下一次巡检，{mean}"),
        Term::Looks { count } => {
            say!(lang, "{count} timer ticks of the leading Sentinel, {mean}", "主导哨兵的 {count} 次巡检，共 {mean}")
        }
        Term::NextInfo => {
            say!(
                lang,
                "until the leading Sentinel queries the new master, {mean}",
                "等待主导哨兵下一次查询新主节点，{mean}"
            )
        }
        Term::Hello => say!(lang, "until the other Sentinels are notified, {mean}", "等待其他哨兵得到通告，{mean}"),
        Term::Returns => {
            say!(lang, "writes wait for the failed node until it is back, {mean}", "写入等待失效节点重启归队，{mean}")
        }
        Term::GivenUp { .. } => {
            say!(
                lang,
                "writes wait for the failed node until it times out, {mean}",
                "写入等待失效节点，{mean}后不再等它"
            )
        }
        Term::Write { .. } => say!(lang, "the write itself, {mean}", "写入本身 {mean}"),
    }
}

/// Returns an assumption's name, and the consequence if it doesn't hold.
#[expect(clippy::too_many_lines, reason = "a table with one arm for each assumption")]
pub fn assumption(lang: Lang, assumption: Assumption) -> Label {
    macro_rules! label {
        ($en:literal, $en_explain:literal, $zh:literal, $zh_explain:literal) => {
            match lang {
                Lang::En => Label { name: $en, explain: $en_explain },
                Lang::Zh => Label { name: $zh, explain: $zh_explain },
            }
        };
    }
    match assumption {
        Assumption::Chance => label!(
            "Failures are random",
            "Manual and scheduled faults happen at chosen times, not at the failure rate.",
            "故障随机发生",
            "手动和预设的故障发生在指定时刻，与故障率无关。"
        ),
        Assumption::Memoryless => label!(
            "Times are exponential",
            "With fixed times, each machine fails at a predictable time.",
            "时间服从指数分布",
            "时间固定时，机器在预定时刻故障，不服从指数分布。"
        ),
        Assumption::Independent => label!(
            "Failures are independent",
            "A zone outage, a bad release or a shared schedule takes down several machines at once, so redundancy doesn't help.",
            "故障相互独立",
            "可用区故障、有缺陷的版本或相同的时间表会让多台机器同时故障，冗余便失去作用。"
        ),
        Assumption::FailSilent => label!(
            "Failed machines stop",
            "A gray node still responds to heartbeats, and a frozen one resumes later. So there may be no failover, or two masters.",
            "故障即停止",
            "灰色故障的节点仍响应心跳，冻结的机器会再醒来：要么没有节点接管，要么两个节点都自认为主节点。"
        ),
        Assumption::WholeNetwork => label!(
            "The network is not partitioned",
            "A cut link makes a machine look dead to some nodes but not to others.",
            "没有网络分区",
            "链路断开时，一部分机器认为对方已宕机，另一部分则不这么认为。"
        ),
        Assumption::Capacity => label!(
            "There is enough capacity",
            "A tier that can't carry the load, with all its machines or without one, fails requests that the model counts as served.",
            "容量充足",
            "某一层在机器齐全或少一台时扛不住负载，请求就会失败，而模型仍把它们算作成功。"
        ),
        Assumption::SingleRequests => label!(
            "A dead worker fails only isolated requests",
            "A dead worker gets requests until its health checks fail. If several probes in a row reach it, that counts as an outage, which the model leaves out.",
            "失效的工作节点只影响个别请求",
            "健康检查失败之前，失效的工作节点仍会分到请求。如果连续几次探测都落到它上面，就算一次中断，而模型不考虑这种情况。"
        ),
        Assumption::RareFailures => label!(
            "Failures are far apart",
            "Failures often occur during a failover, and the model uses only the mean failover time.",
            "故障间隔远长于切换",
            "故障经常发生在上一次切换尚未结束时，而模型只使用切换的平均耗时。"
        ),
        Assumption::ShortCaches => label!(
            "The DNS TTL is shorter than a failover",
            "Most of the outage is caused by stale DNS caches, so its length depends on when each client group queries again.",
            "缓存时间短于切换",
            "中断主要由过期的 DNS 缓存造成，何时结束取决于各组客户端何时重新查询。"
        ),
        Assumption::ClientsMove => label!(
            "Clients leave the dead node in time",
            "Their requests hang until they time out, and they may retry the dead node before the new master is ready.",
            "客户端及时离开失效节点",
            "请求会一直挂起到超时；新主节点就绪之前，客户端还可能再次尝试故障节点。"
        ),
        Assumption::Automatic => label!(
            "Failover is automatic",
            "An operator decides, and human response times vary much more than timeouts.",
            "故障转移是自动的",
            "由值班人员决定，而人的响应时间远比超时时间不稳定。"
        ),
        Assumption::FineProbe => label!(
            "Probes are frequent enough",
            "Probes are so far apart that they miss short outages.",
            "探测足够频繁",
            "探测间隔太长，会漏掉短暂的中断。"
        ),
        Assumption::NoFalseAlarm => label!(
            "A healthy master is never replaced",
            "False alarms and planned work cause outages without any failure.",
            "不替换健康的主节点",
            "误报或计划内操作造成的中断，不是由故障引起的。"
        ),
        Assumption::NoLingeringRejection => label!(
            "Requests succeed as soon as the new master serves",
            "A circuit breaker, the read-only mode, a passive health check or a retry storm can keep them failing after the failover.",
            "新主节点就绪后请求立即恢复",
            "故障转移完成后，熔断器、只读模式、被动健康检查或重试风暴可能仍使请求失败。"
        ),
        Assumption::NoLag => label!(
            "Standbys don't lag",
            "This prediction leaves out the replay before a promotion, and the resync of a standby that has missed too much.",
            "备节点没有复制延迟",
            "预测不包含升主前的日志回放，也不包含落后过多的备节点所需的全量同步。"
        ),
        Assumption::AnswersInTime => label!(
            "Requests are answered within their timeout",
            "A write on a new connection takes longer than its timeout, so requests may fail although every machine is up.",
            "请求能在超时前得到响应",
            "在新连接上完成一次写入所需的时间超过了超时时间，因此即使所有机器都正常，请求也可能失败。"
        ),
        Assumption::SameTimeout => label!(
            "All standbys have the same timeout",
            "Each standby learns its own timeout. One that requests votes before the others suspect the master is refused, and has to retry.",
            "各备节点的超时阈值相同",
            "各备节点学到的超时阈值不同。最先超时的节点发起的选举会被拒绝，只能重试。"
        ),
        Assumption::NoLoss => label!(
            "Messages are not lost",
            "Lost heartbeats cause false alarms, and lost votes prolong elections.",
            "消息不丢失",
            "丢失的心跳会造成误报，丢失的选票会拖长选举。"
        ),
    }
}

/// Says whether an assumption holds.
pub fn violation(lang: Lang, broken: Option<Violation>) -> &'static str {
    let t = PredictTexts::of(lang);
    match broken {
        None => t.holds,
        Some(Violation::Configured) => t.broken_by_scenario,
        Some(Violation::Happened) => t.broken_in_run,
    }
}

/// Says in a few words whether the prediction and the measurement agree.
pub fn verdict(lang: Lang, verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::ByHand => words!(lang, "manual faults", "手动故障"),
        Verdict::TooFew => words!(lang, "too few outages to tell", "中断太少，无法判断"),
        Verdict::Agrees => words!(lang, "agree", "一致"),
        Verdict::Parts => words!(lang, "differ", "不一致"),
    }
}

/// Like [`verdict`], but as a sentence, with the reason if there is one.
pub fn conclusion(lang: Lang, verdict: Verdict, outages: u64, reason: Option<Assumption>) -> String {
    match (verdict, reason) {
        (Verdict::ByHand, _) => PredictTexts::of(lang).no_year.into(),
        (Verdict::TooFew, _) => say!(
            lang,
            "{outages} outages are too few: a confidence interval needs an effective sample of 30.",
            "只有 {outages} 次中断：有效样本达到 30 个才能给出置信区间。"
        ),
        (Verdict::Agrees, _) => words!(
            lang,
            "The prediction is within the confidence interval of the observation.",
            "预测值在实测结果的置信区间之内。"
        )
        .into(),
        (Verdict::Parts, Some(reason)) => {
            let Label { name, explain } = assumption(lang, reason);
            say!(
                lang,
                "They differ. This assumption doesn't hold: “{name}”. {explain}",
                "两者不一致。这里不成立的假设是“{name}”。{explain}"
            )
        }
        (Verdict::Parts, None) => {
            let hold = PredictTexts::of(lang).all_hold;
            say!(lang, "They differ. {hold}", "两者不一致。{hold}")
        }
    }
}

/// States the MTTF and MTTR that are assumed for a scenario without random faults.
pub fn reckoned(lang: Lang, mttf_us: Micros, mttr_us: Micros) -> String {
    let (every, repair) = (length(lang, mttf_us), length(lang, mttr_us));
    say!(
        lang,
        "Assumes that each machine fails every {every} and is repaired in {repair}, as the calculator does.",
        "按每台机器每 {every}故障一次、{repair}修复计算，与计算器相同。"
    )
}

/// Returns the error message for an invalid outage frequency.
pub fn once_wrong(lang: Lang) -> &'static str {
    words!(lang, "Enter a number from 0.01 to 100,000.", "请输入 0.01 到 100,000 之间的数。")
}

/// Formats a range of outages per year.
pub fn a_year(lang: Lang, low: f64, high: f64) -> String {
    let (low, high) = (few(low), few(high));
    say!(lang, "{low} to {high}", "{low} 到 {high}")
}

/// Formats an expected number of outages, without decimals if it is large.
pub fn few(number: f64) -> String {
    if number >= 10.0 {
        return count(number.round() as u64);
    }
    let hundredths = (number.max(0.0) * 100.0).round() as u64;
    format!("{}.{:02}", hundredths / 100, hundredths % 100)
}
