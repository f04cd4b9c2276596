//! Texts for simulating years of operation, from the calculator or from a scenario.

use ha_lab_engine::scenario::Target;
use ha_lab_sim::Micros;

use crate::texts::texts;
use crate::{Lang, SystemRoles, count, duration, machine_choice};

const HOUR_US: Micros = 3_600_000_000;

texts! {
    /// The fixed texts for simulating years.
    YearsTexts;

    title: "Simulate years", "模拟多年";
    explain: "Simulates years of random failures and repairs, on all of this computer's cores. The results are measured, not derived from a formula.", "用本机的全部 CPU 核心模拟多年的随机故障和修复。结果来自统计，而不是公式计算。";
    how_many: "Years", "年数";
    seed: "Seed", "种子";
    seed_wrong: "Enter a whole number from 0 to 9007199254740991.", "请输入 0 到 9007199254740991 之间的整数。";
    run: "Simulate", "开始模拟";
    stop: "Stop", "停止";

    observed: "Observed availability", "观测到的可用性";
    interval: "95 % confidence interval", "95% 置信区间";
    too_few: "There are too few outages to estimate the downtime.", "中断次数太少，无法估计停机时间。";
    exactly: "Exact value from the model", "模型精确解";
    no_model: "No exact model covers every detail of this system, so it is simulated.", "没有哪个解析模型能涵盖该系统的全部细节，所以用模拟来估计。";
    inside: "The exact value is within the interval.", "精确值在区间之内。";
    outside: "The exact value is outside the interval. That happens by chance in 1 of 20 simulations.", "精确值在区间之外。由于随机性，平均每 20 次模拟会出现 1 次这种情况。";
    outages: "Outages per year", "每年中断次数";
    longest: "Longest outage", "最长一次中断";
    mean_year: "Mean downtime per year", "平均每年停机";
    median_year: "Median year", "年停机中位数";
    bad_year: "99th percentile year", "年停机 P99";
    worst_year: "Worst year", "最差一年";
    none: "none", "无";
    rare: "Outages are so rare here that the simulation uses importance sampling: it makes failures more likely, and weights each outage to compensate.", "中断极其罕见，因此使用了重要性采样：先提高故障概率，再按权重折算每次中断。";
    old_inputs: "The inputs have changed. These results are from the previous simulation.", "输入已经改变，以下是之前模拟的结果。";

    causes: "Downtime by cause", "停机时间的构成";
    automatic: "Automatic failover", "自动故障转移";
    by_hand: "Waiting for an operator", "等待人工处理";
    by_repair: "Waiting for a repair", "等待修复";
    in_vain: "Standby had already failed", "备节点早已故障";
    restart: "Restarting the service", "重新启动服务";
    too_few_nodes: "Too few nodes up", "可用节点不足";
    stale: "Only stale replicas up", "只剩数据落后的副本";
    failback: "Failing back", "正在回切";
    maintenance: "Maintenance", "维护";
    zone: "Zones down", "可用区故障";
    router: "Load balancers, proxies or app tier down", "负载均衡器、代理或应用层故障";
    storage: "Shared storage down", "共享存储故障";
    manager: "Manager unavailable", "集群管理器不可用";
    cause: "Cause", "原因";
    share: "Share", "占比";

    distribution: "Downtime per year", "每年停机时间";
    distribution_explain: "The distribution of downtime over the simulated years. The mean hides the worst years.", "各模拟年份的停机时间分布。平均值会掩盖最差的年份。";
    downtime: "Downtime", "停机时间";
    years_share: "Share of years", "年份占比";
    from: "From", "从";
    to: "To", "到";
    years: "Years", "年数";
    without: "none", "无停机";
    mean: "mean", "平均";

    narrowing: "Convergence", "收敛过程";
    narrowing_explain: "The observed unavailability and its 95 % confidence interval, as more years are simulated.", "不可用率的观测值及其 95% 置信区间，随年数变化。";
    simulated_years: "Years simulated", "已模拟年数";
    seen: "Observed", "观测值";
    lower: "Lower bound", "下限";
    upper: "Upper bound", "上限";
    exact: "Exact", "精确值";
    blame: "Downtime by component", "停机由哪些部件造成";
    blame_explain: "The share of the downtime that would have been avoided if this component had been up. Redundant components are each counted in full.", "如果该部件正常，就能避免的停机时间占比。互为冗余的部件分别计入。";
    nodes_alone: "Node failures", "节点故障";
    figures_file: "Results (JSON)", "结果（JSON）";
    figures_file_explain: "All results, identical to the command line's output", "全部结果，与命令行的输出完全相同";

    not_many: "Years can be simulated for at most 16 nodes.", "最多可模拟 16 个节点。";
    not_fine: "The failover success rate can have at most six decimal places.", "自动切换成功率最多只能有六位小数。";
    not_length: "Enter its MTTR to simulate years: availability alone doesn't determine how long an outage lasts.", "要模拟多年，还需要它的 MTTR：只凭可用性无法知道每次中断多久。";
    not_times: "These times can't be simulated: the MTTF must be at least a minute, and all times must be under 10,000 years.", "无法模拟这些时间：MTTF 至少为 1 分钟，所有时间都必须短于 1 万年。";

    no_worker: "This browser did not start the simulation in the background. Reload the page, or try another browser.", "浏览器未能在后台启动模拟。请重新加载页面，或换一个浏览器。";
    broke: "The simulation stopped early. This is a bug in the lab, not a problem with your inputs.", "模拟意外中止。这是实验室自身的缺陷，与你的输入无关。";
    from_lab: "Estimate availability over years", "估算多年可用性";
    from_lab_explain: "Measures this system's failover time, and uses it to simulate years of failures.", "先测量该系统的故障转移耗时，再据此模拟多年的运行。";
    lab_title: "Availability over years", "推算多年可用性";
    lab_explain: "First, the master is crashed in many message-level runs to measure the failover time. Then years of failures and repairs are simulated, and each failover takes one of the measured times.", "先在消息级模拟中多次让主节点宕机，测出故障转移耗时；再模拟多年的随机故障和修复，每次切换的耗时从测量结果中抽样。";
    mttf_hours: "MTTF of a machine, in hours", "单台机器的 MTTF（小时）";
    mttr_hours: "MTTR of a machine, in hours", "单台机器的 MTTR（小时）";
    needed: "Nodes required", "所需节点数";
    mttf_wrong: "Enter 1 to 10,000,000 hours.", "请输入 1 到 10,000,000 小时。";
    mttr_wrong: "Enter 0.001 to 100,000 hours.", "请输入 0.001 到 100,000 小时。";
    worst_open: "Open the worst outage in the lab", "在实验室里打开最严重的一次中断";
    worst_explain: "Replays it message by message, from just before it begins. Your current session is kept.", "在消息级重现，停在中断开始之前。当前会话会保留。";
    back: "Back to your session", "回到你的会话";
    is_back: "Your session is restored.", "已回到你的会话。";
    assumed: "Assumptions", "假设";
    will_measure: "The failover time is measured first.", "首先测量故障转移耗时。";
    nobody_takes_over: "This system has no master, so there is no failover.", "该系统没有主节点，不需要故障转移。";
    eye_times: "This scenario is slowed down so you can watch, so its failover takes much longer than a real one.", "为便于观察，该场景放慢了时间，因此故障转移比真实系统慢得多。";
    independent: "Machines fail and are repaired independently of each other, at exponentially distributed times.", "各台机器独立地故障和修复，时间服从指数分布。";
    needed_note: "The service counts as down whenever fewer nodes are up than required, even if a surviving master could still serve.", "运行的节点少于所需时，即使仍存活的主节点还能继续服务，也计为停机。";
    in_sync_note: "After all replicas have been down, one of the last to serve must come back first, because the others are missing recent writes.", "所有副本都停机后，要等最后在服务的副本之一先恢复：其他副本缺少较新的写入。";
    nodes_only: "Only these nodes fail, and only by crashing. The router, network, clients and witnesses never fail.", "只有这些节点会故障，且都是崩溃；路由、网络、客户端和见证节点不会。";
    shared_percent: "Common-cause failures (%)", "共因故障占比（%）";
    shared_wrong: "Enter 0 to 90.", "请输入 0 到 90。";
    all_fail: "Routers, storage, witness and manager fail too", "路由、存储、见证节点和管理器也会故障";
    all_tiers_fail: "The other tiers and the zones fail too", "其他各层和可用区也会故障";
    tiers_fail: "The machines of every tier crash as often as the data nodes, and so does a witness. The network and clients never fail.", "各层的机器和见证节点与数据节点一样频繁地故障，且都是崩溃；网络和客户端不会。";
    supports_fail: "Proxies, load balancers, shared storage, a witness and the manager’s members crash as often as the nodes. The network and clients never fail.", "代理或负载均衡器、共享存储、见证节点和管理器成员与节点一样频繁地故障，且都是崩溃；网络和客户端不会。";
    given_fail: "The other machines fail as the scenario’s random faults say. The network and clients never fail.", "其他机器按场景中的随机故障配置发生故障；网络和客户端不会。";
    static_stability: "While the manager has no majority, no failover is possible, but the current master keeps serving until its lease expires.", "管理器失去多数派时无法故障转移，但当前主节点会继续服务，直到租约过期。";
    one_shard: "The simulation covers one shard and its workers. All shards are alike, so they have the same mean downtime. The brief write delay after a replica fails is not included.", "这里模拟的是一个分片和持有它的工作节点。各分片情况相同，所以平均停机时间也相同；副本所在的工作节点故障时写入会短暂停顿，这一点没有计入。";

    refused: "This cannot be simulated.", "无法模拟这个架构。";
}

impl Lang {
    /// Returns the fixed texts for simulating years.
    pub fn years(self) -> &'static YearsTexts {
        match self {
            Self::En => &YearsTexts::EN,
            Self::Zh => &YearsTexts::ZH,
        }
    }
}

/// Formats a number of years.
pub fn years(lang: Lang, years: u64) -> String {
    let number = count(years);
    if years == 1 { say!(lang, "{number} year", "{number} 年") } else { say!(lang, "{number} years", "{number} 年") }
}

/// Reports how many years have been simulated.
pub fn progress(lang: Lang, done: u64, all: u64) -> String {
    let (done, all) = (count(done), count(all));
    say!(lang, "{done} of {all} years", "已模拟 {done} 年，共 {all} 年")
}

/// Reports that the simulation has finished or was stopped.
pub fn finished(lang: Lang, done: u64, all: u64) -> String {
    let (years, wanted) = (self::years(lang, done), self::years(lang, all));
    if done < all {
        say!(lang, "Stopped after {years} of {wanted}.", "已停止：计划 {wanted}，实际模拟 {years}。")
    } else {
        say!(lang, "{years} simulated.", "已模拟 {years}。")
    }
}

/// Formats a measured availability as a percentage without the sign, given the unavailability and its error. The result
/// includes two uncertain digits.
///
/// ```
/// use ha_lab_text::calculator::years::percent;
///
/// assert_eq!(percent(1.080e-3, 2.0e-6), "99.89200");
/// assert_eq!(percent(0.5, 0.1), "50.0");
/// assert_eq!(percent(0.0, 0.0), "100");
/// ```
pub fn percent(down: f64, error: f64) -> String {
    if down <= 0.0 {
        return "100".into();
    }
    let uncertainty = if error > 0.0 { error } else { down / 10.0 };
    let decimals = (1.0 - libm::floor(libm::log10(uncertainty * 100.0))).clamp(1.0, 12.0) as usize;
    format!("{:.*}", decimals, 100.0 * (1.0 - down))
}

/// Formats a count out of a total.
pub fn of(lang: Lang, some: u8, all: u8) -> String {
    say!(lang, "{some} of {all}", "{all} 个中的 {some} 个")
}

/// Formats a measured value next to the exact one.
pub fn beside(lang: Lang, observed: &str, exact: &str) -> String {
    say!(lang, "{observed} · exact: {exact}", "{observed} · 精确值 {exact}")
}

/// Reports how many crashes have been measured.
pub fn measuring(lang: Lang, done: u64, all: u64) -> String {
    say!(lang, "{done} of {all} crashes measured", "已测量 {done} 次崩溃，共 {all} 次")
}

/// Summarizes the measured failover times.
pub fn failover_cost(lang: Lang, runs: &str, median: &str, p90: &str, max: &str) -> String {
    say!(
        lang,
        "Failover time in {runs} runs: median {median}, 90th percentile {p90}, maximum {max}.",
        "故障转移耗时（测量 {runs} 次）：中位数 {median}，P90 为 {p90}，最长 {max}。"
    )
}

/// Reports how many crashes ended without a failover.
pub fn nobody(lang: Lang, open: u64, all: u64) -> String {
    not_recovered(lang, open, all, HOUR_US)
}

/// Reports after how many crashes the service had not recovered within the timeout.
pub fn not_recovered(lang: Lang, open: u64, all: u64, timeout_us: Micros) -> String {
    let timeout = recovery_timeout(lang, timeout_us);
    say!(
        lang,
        "In {open} of {all} crashes, the service didn't recover within {timeout}, so it waits for a repair.",
        "{all} 次宕机中有 {open} 次在 {timeout}内没有恢复，此时服务要等到修复。"
    )
}

/// Formats the time that a measurement waits for recovery.
pub fn recovery_timeout(lang: Lang, us: Micros) -> String {
    if us == HOUR_US && lang == Lang::En {
        "an hour".into()
    } else {
        crate::length(lang, us.next_multiple_of(1_000_000))
    }
}

/// States the assumption that every failed node's repair starts at once.
pub fn crews(lang: Lang, nodes: u8) -> String {
    if nodes == 1 {
        return words!(lang, "The repair starts immediately.", "修复立即开始。").into();
    }
    say!(
        lang,
        "Each of the {nodes} nodes has its own repair crew, so repairs start immediately.",
        "{nodes} 个节点各有维修人员：修复都立即开始。"
    )
}

/// Returns the title of the scenario that replays the longest outage.
pub fn worst_title(lang: Lang, years: u64) -> String {
    let years = self::years(lang, years);
    say!(lang, "The worst outage in {years}", "{years}里最严重的一次中断")
}

/// Returns that scenario's description, which names the measured run or the machines that were down when the outage
/// began.
pub fn worst_story(lang: Lang, years: u64, length_us: Micros, down: Option<(&[Target], SystemRoles)>) -> String {
    let (years, length) = (self::years(lang, years), duration(lang, length_us));
    let Some((down, roles)) = down else {
        return say!(
            lang,
            "The longest outage in {years} was a single failover that took {length}. This is that run, just before \
             the crash.",
            "{years}里最长的中断是一次 {length}的故障转移。这就是那一次运行，停在崩溃之前。"
        );
    };
    let names: Vec<_> = down.iter().map(|machine| machine_choice(lang, *machine, roles)).collect();
    let names = names.join(words!(lang, ", ", "、"));
    say!(
        lang,
        "The longest outage in {years} lasted {length}. These machines were down when it began: {names}. This run \
         replays the same failures and repairs in order, with the waits in between shortened.",
        "{years}里最长的中断持续了 {length}。中断开始时已停机的有：{names}。这里同样的机器按同样的顺序故障和恢复，中间等待修复的时间被缩短。"
    )
}
