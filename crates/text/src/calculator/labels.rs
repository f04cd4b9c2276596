//! The calculator's labels for architectures, inputs, causes, units and symbols.

use ha_lab_theory::explore::curves::Rule;
use ha_lab_theory::explore::{Architecture, Basis, Cause, Input, Period, Symbol, Time};

use crate::{Label, Lang};

/// Builds the [`Label`] for a language from its name and explanation in both.
macro_rules! label {
    ($lang:expr, $en:literal, $en_explain:literal; $zh:literal, $zh_explain:literal) => {
        match $lang {
            Lang::En => Label { name: $en, explain: $en_explain },
            Lang::Zh => Label { name: $zh, explain: $zh_explain },
        }
    };
}

/// Returns an architecture's label.
pub fn architecture(lang: Lang, architecture: Architecture) -> Label {
    match architecture {
        Architecture::Single => {
            label!(lang, "Single node", "The service is down while the node is being repaired."; "单节点", "只有一个节点：修复期间服务中断。")
        }
        Architecture::Series => {
            label!(lang, "Three components in series", "All three are needed: for example, a load balancer, an application and a database."; "三个部件串联", "例如负载均衡、应用与数据库：缺一不可。")
        }
        Architecture::Pair => {
            label!(lang, "Pair, ideal failover", "A hot, warm or cold standby with an instant failover that never fails. This is the upper bound for a pair."; "主备，理想切换", "热备、温备或冷备；切换不耗时也从不失败，这是主备架构能达到的上限。")
        }
        Architecture::Failover => {
            label!(lang, "Pair, failover takes time", "The service is down from the master's failure until the standby takes over."; "主备，切换需要时间", "从主节点故障到备节点接管，服务中断。")
        }
        Architecture::Coverage => {
            label!(lang, "Pair, failover can fail", "Automatic failover succeeds with some probability. Otherwise an operator has to step in."; "主备，切换可能失败", "切换以一定概率自动成功，否则要等人来处理。")
        }
        Architecture::Latent => {
            label!(lang, "Pair, standby fails silently", "A failed standby goes unnoticed until the next test or the next failover."; "主备，备节点静默失效", "失效的备节点要到下次检测才被发现，或者在需要它切换时才发现。")
        }
        Architecture::Failback => {
            label!(lang, "Pair with failback", "After the preferred master is repaired, the service fails back to it, which causes a second outage. Assumes two repair crews."; "主备，自动回切", "首选主节点修复后服务回切到它，代价是第二次中断。两组维修人员。")
        }
        Architecture::KOfN => {
            label!(lang, "k of n nodes", "At least k nodes must be up; with k = 1 they are in parallel."; "n 中取 k", "至少 k 个节点正常；k = 1 即并联。")
        }
        Architecture::Quorum => {
            label!(lang, "Majority with a leader", "A majority must be up, and each leader failure causes an election (Raft, ZooKeeper)."; "多数派与领导者", "须有多数派正常，每次失去领导者都要重新选举（Raft、ZooKeeper）。")
        }
        Architecture::Pool => {
            label!(lang, "Load-balanced pool", "The service is up if at least one node is. Whether the full load is served is shown separately."; "负载均衡池", "只要有一个节点正常就算可用；能否承载全部负载另行列出。")
        }
        Architecture::Managed => {
            label!(lang, "Cluster with a manager", "Several nodes store the data, and a manager (etcd, ZooKeeper) grants one of them a lease to serve it."; "带管理器的集群", "多个节点各存一份数据，由集群管理器（etcd、ZooKeeper）用租约指定其中一个提供服务。")
        }
    }
}

/// Returns an input's label. The label of an uptime says whether it is an MTTF or an MTBF.
pub fn input(lang: Lang, input: Input, basis: Basis) -> Label {
    let mtbf = basis == Basis::Mtbf;
    match input {
        Input::Mttf if mtbf => {
            label!(lang, "MTBF of a node", "Mean time between failures: uptime plus repair time."; "节点的 MTBF", "平均故障间隔：无故障时间加修复时间。")
        }
        Input::Mttf => {
            label!(lang, "MTTF of a node", "Mean uptime, from a repair to the next failure."; "节点的 MTTF", "平均无故障时间：从修复到下一次故障。")
        }
        Input::Mttf2 if mtbf => {
            label!(lang, "MTBF of component 2", "Mean time between failures of the second component."; "部件 2 的 MTBF", "第二个部件的平均故障间隔。")
        }
        Input::Mttf2 => {
            label!(lang, "MTTF of component 2", "Mean uptime of the second component."; "部件 2 的 MTTF", "第二个部件的平均无故障时间。")
        }
        Input::Mttf3 if mtbf => {
            label!(lang, "MTBF of component 3", "Mean time between failures of the third component."; "部件 3 的 MTBF", "第三个部件的平均故障间隔。")
        }
        Input::Mttf3 => {
            label!(lang, "MTTF of component 3", "Mean uptime of the third component."; "部件 3 的 MTTF", "第三个部件的平均无故障时间。")
        }
        Input::Mttr => {
            label!(lang, "MTTR of a node", "Mean time from a node's failure until it is repaired."; "节点的 MTTR", "平均修复时间：从故障到修复完成。")
        }
        Input::Mttr2 => {
            label!(lang, "MTTR of component 2", "Mean repair time of the second component."; "部件 2 的 MTTR", "第二个部件的平均修复时间。")
        }
        Input::Mttr3 => {
            label!(lang, "MTTR of component 3", "Mean repair time of the third component."; "部件 3 的 MTTR", "第三个部件的平均修复时间。")
        }
        Input::Nodes => label!(lang, "Nodes (n)", "The total number of nodes."; "节点数（n）", "共有多少个节点。"),
        Input::Needed => {
            label!(lang, "Needed (k)", "How many of them must be up."; "所需节点（k）", "至少要有多少个节点正常。")
        }
        Input::Failover => {
            label!(lang, "Failover time", "Mean time from the master's failure until the standby takes over."; "切换时间", "从主节点故障到备节点接管的平均时间。")
        }
        Input::Coverage => {
            label!(lang, "Failover success rate", "The probability that an automatic failover succeeds, also called coverage."; "自动切换成功率", "自动切换成功的概率，文献中称为覆盖率（coverage）。")
        }
        Input::Manual => {
            label!(lang, "Manual failover time", "Mean time for an operator to fail over when the automatic failover fails."; "人工切换时间", "自动切换失败后，人工完成切换的平均时间。")
        }
        Input::Test => {
            label!(lang, "Standby test interval", "Mean time until a test detects a failed standby."; "备节点检测间隔", "静默失效的备节点被检测发现的平均时间。")
        }
        Input::Wait => {
            label!(lang, "Failback delay", "Mean time from the repair until the failback starts."; "回切前等待", "从修复完成到开始回切的平均时间。")
        }
        Input::Failback => {
            label!(lang, "Failback time", "Mean duration of the planned outage during a failback."; "回切时间", "回切造成的计划中断的平均时长。")
        }
        Input::Election => {
            label!(lang, "Election time", "Mean time from the leader's failure until a new leader serves requests."; "选举时间", "从失去领导者到新领导者开始服务的平均时间。")
        }
        Input::Copies => {
            label!(lang, "Replicas (n)", "The number of nodes that store the data. One is enough to serve it."; "副本数（n）", "有多少个节点存有数据，一个正常即可。")
        }
        Input::Members => {
            label!(lang, "Manager members (q)", "They run on separate machines, and a majority must be up."; "管理器成员数（q）", "运行在独立的机器上，须有多数派正常。")
        }
        Input::Lease => {
            label!(lang, "Lease duration", "How long a lease lasts after its last renewal. A failover waits for it to expire, and without the manager, service stops when it does."; "租约时长", "最后一次续约后租约的有效时间。故障转移要等它过期；管理器不可用时，服务也会在它过期后停止。")
        }
        Input::Promotion => {
            label!(lang, "Promotion time", "Mean time from the lease's expiry until the new master serves requests."; "升主时间", "从租约到期到下一个节点开始服务的平均时间。")
        }
        Input::Dormancy => {
            label!(lang, "Standby’s failure rate", "Relative to the master’s: 1 for a hot standby, 0 for a cold one that can't fail, and in between for a warm one."; "备节点故障率", "与主节点之比：1 为热备，0 为不会故障的冷备，其间为温备。")
        }
        Input::Gamma => {
            label!(lang, "Load sensitivity (γ)", "A node with x times the load fails x to the power γ times as often. 0: load has no effect."; "负载敏感度（γ）", "负载为 x 倍时，故障率为 x 的 γ 次方倍；0 表示负载不影响故障率。")
        }
        Input::Demand => {
            label!(lang, "Load", "The number of nodes that the load keeps fully busy."; "负载", "以能占满的节点数计。")
        }
        Input::Crews => {
            label!(lang, "Repair crews", "How many nodes can be repaired at the same time. More crews than nodes don't help."; "维修人员组数", "可同时修复的节点数；多于节点数也没有用处。")
        }
        Input::CommonCause => {
            label!(lang, "Common cause (β)", "The share of failures that take down all nodes at once, such as a zone outage, a bad release or an expired certificate."; "共因故障（β）", "使所有节点同时失效的故障所占比例：可用区、版本发布、证书。")
        }
    }
}

/// Returns the name of a cause of downtime.
pub fn cause(lang: Lang, cause: Cause) -> &'static str {
    match cause {
        Cause::NodeDown => words!(lang, "Node under repair", "节点修复中"),
        Cause::Part(0) => words!(lang, "Only component 1 is down", "仅部件 1 故障"),
        Cause::Part(1) => words!(lang, "Only component 2 is down", "仅部件 2 故障"),
        Cause::Part(_) => words!(lang, "Only component 3 is down", "仅部件 3 故障"),
        Cause::Parts => words!(lang, "Several components are down", "多个部件同时故障"),
        Cause::Failover => words!(lang, "Failing over", "正在切换"),
        Cause::ByHand => words!(lang, "Waiting for an operator", "等待人工处理"),
        Cause::InVain => words!(lang, "Standby had already failed", "备节点早已故障"),
        Cause::Failback => words!(lang, "Failing back", "正在回切"),
        Cause::AllDown => words!(lang, "All nodes are down", "所有节点故障"),
        Cause::OneTooFew => words!(lang, "One node short", "缺 1 个节点"),
        Cause::TooFew => words!(lang, "Two or more nodes short", "缺 2 个或更多节点"),
        Cause::Election => words!(lang, "Electing a leader", "正在选举"),
        Cause::NoMajority => words!(lang, "No majority is up", "没有多数派"),
        Cause::NoManager => words!(lang, "Manager unavailable", "集群管理器不可用"),
        Cause::Common => words!(lang, "Common cause", "共因故障"),
    }
}

/// Returns the heading for the downtime in a period.
pub fn downtime_in(lang: Lang, period: Period) -> &'static str {
    match period {
        Period::Year => words!(lang, "Downtime per year", "每年停机"),
        Period::Month => words!(lang, "Downtime per month", "每月停机"),
        Period::Week => words!(lang, "Downtime per week", "每周停机"),
        Period::Day => words!(lang, "Downtime per day", "每天停机"),
    }
}

/// Formats a unit in brackets, to follow a name.
pub fn bracketed(lang: Lang, unit: &str) -> String {
    say!(lang, " ({unit})", "（{unit}）")
}

/// Returns the header of an exported column of times in seconds.
pub fn in_seconds(lang: Lang, name: &str) -> String {
    say!(lang, "{name} (s)", "{name}（秒）")
}

/// Returns the header of an exported column of fractions.
pub fn as_fraction(lang: Lang, name: &str) -> String {
    say!(lang, "{name} (0 to 1)", "{name}（0 到 1）")
}

/// Returns the name of a unit of time, for a menu.
pub fn unit(lang: Lang, unit: Time) -> &'static str {
    match unit {
        Time::Second => words!(lang, "s", "秒"),
        Time::Minute => words!(lang, "min", "分钟"),
        Time::Hour => words!(lang, "h", "小时"),
        Time::Day => words!(lang, "days", "天"),
        Time::Year => words!(lang, "years", "年"),
    }
}

/// Describes how many nodes a curve's quorum rule requires.
pub fn rule(lang: Lang, rule: Rule) -> String {
    match rule {
        Rule::Same(k) => say!(lang, "{k} needed", "需要 {k} 个"),
        Rule::Majority => words!(lang, "a majority needed", "需要多数派").into(),
        Rule::One => words!(lang, "at least one up", "至少一个正常").into(),
        Rule::Load => words!(lang, "full load served", "承载全部负载").into(),
        Rule::Copies => words!(lang, "more replicas", "增加副本").into(),
        Rule::Members => words!(lang, "more members", "增加管理器成员").into(),
    }
}

/// Returns the meaning of a symbol in a formula.
pub fn symbol(lang: Lang, symbol: Symbol) -> &'static str {
    match symbol {
        Symbol::A => words!(lang, "availability", "可用性"),
        Symbol::U => words!(lang, "unavailability, 1 − A", "不可用率，1 − A"),
        Symbol::UPair => {
            words!(lang, "unavailability of the pair with instant failover", "切换不耗时时主备的不可用率")
        }
        Symbol::UMajority => {
            words!(lang, "unavailability of a majority, without elections", "不计选举时多数派的不可用率")
        }
        Symbol::UOwn => words!(lang, "unavailability without the common cause", "不计共因故障的不可用率"),
        Symbol::Mttf => words!(lang, "mean uptime (MTTF, not MTBF)", "平均无故障时间（MTTF，而非 MTBF）"),
        Symbol::MttfOwn => words!(lang, "mean uptime without common-cause failures", "不计共因故障的平均无故障时间"),
        Symbol::Mttr => words!(lang, "mean repair time of a node", "节点的平均修复时间"),
        Symbol::R => words!(lang, "ratio of repair time to uptime", "修复时间与无故障时间之比"),
        Symbol::Alpha => {
            words!(lang, "ratio of the standby’s failure rate to the master’s", "备节点与主节点故障率之比")
        }
        Symbol::M => words!(lang, "repair crews", "维修人员组数"),
        Symbol::Tf => words!(lang, "mean failover time", "平均切换时间"),
        Symbol::Tm => words!(lang, "mean manual failover time", "平均人工切换时间"),
        Symbol::Tt => words!(lang, "mean interval between standby tests", "备节点平均检测间隔"),
        Symbol::Tb => words!(lang, "mean failback time", "平均回切时间"),
        Symbol::Te => words!(lang, "mean election time", "平均选举时间"),
        Symbol::Tl => words!(lang, "mean lease duration", "平均租约时长"),
        Symbol::Tp => words!(lang, "mean promotion time", "平均升主时间"),
        Symbol::Ta => words!(lang, "mean time for which the manager has no majority", "管理器每次失去多数派的平均时长"),
        Symbol::Q => words!(lang, "members of the manager", "管理器成员数"),
        Symbol::C => words!(lang, "failover success rate (coverage)", "自动切换成功率"),
        Symbol::N => words!(lang, "nodes", "节点数"),
        Symbol::K => words!(lang, "nodes that must be up", "所需节点数"),
        Symbol::P => {
            words!(
                lang,
                "probability that j nodes are down; the sum over all j is 1",
                "有 j 个节点故障的概率，总和为 1"
            )
        }
        Symbol::J => words!(lang, "nodes that are down", "故障节点数"),
        Symbol::Gamma => words!(lang, "exponent of the load’s effect on the failure rate", "负载影响故障率的指数"),
        Symbol::Beta => words!(lang, "share of failures with a common cause", "共因故障所占比例"),
    }
}
