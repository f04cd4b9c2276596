//! Texts of the adviser, which recommends a design. The command line uses the English ones.

use ha_lab_engine::scenario::{Fallback, Text};
use ha_lab_sim::Micros;
use ha_lab_study::choose::{
    Design, FaultImpact, InjectedFault, LossTolerance, Mode, Product, Replication, Requirements, Shortfall, Sizing,
    Verdict, Weakness,
};
use ha_lab_theory::Share;

use super::{evaluate, predict};
use ha_lab_text::{Lang, calculator, duration, say, texts, words};

texts! {
    /// The fixed texts of the adviser.
    ChooseTexts;

    nav: "Choose an architecture", "架构选型";
    page_title: "HA Lab: choose an architecture", "高可用实验室：选择架构";
    title: "Which architecture fits?", "哪种架构合适？";
    explain: "Answer the questions, and the lab simulates every design that your product supports: the master crashes, a zone fails, the network splits, two machines fail.", "回答这些问题后，实验室会模拟你的产品支持的每种方案：主节点宕机、可用区故障、网络分区、两台机器同时或先后故障。";
    loss: "How many acknowledged writes can you afford to lose?", "已确认的写入，可以丢多少？";
    outage: "How long an outage can you accept after one failure?", "一次故障最多可以停多久？";
    on_call: "Is someone on call around the clock?", "是否有人 7×24 小时值班？";
    zones: "How many zones can you use?", "可以分布在几个可用区？";
    machines: "How many machines can you use?", "最多用几台机器？";
    has: "What do you already run?", "目前在用什么？";
    nothing: "Nothing", "没有";
    yes: "Yes", "有";
    no: "No", "没有";
    mttf: "MTTF of a machine", "单台机器的 MTTF";
    mttr: "MTTR of a machine", "单台机器的 MTTR";
    play: "Simulate all designs", "模拟所有方案";
    again: "Your answers have changed. These results are from the previous simulation.", "回答已经改变，以下是之前模拟的结果。";

    fits: "Suitable designs", "合适的方案";
    none: "No design meets all of your requirements. The closest one is below, with what it lacks.", "没有方案满足全部条件。下面是最接近的一种，以及它缺什么。";
    near: "Closest design", "最接近的方案";
    crash: "Master crash", "主节点宕机";
    zone: "Zone outage", "可用区故障";
    split: "Network partition", "网络分区";
    double_fault: "Double fault", "双重故障";
    replication: "Replication", "复制方式";
    fallback: "Too few replicas", "副本不足时";
    note: "Note", "注意";
    year: "Predicted availability", "预计可用性";
    count: "Machines", "机器";
    weak: "Weak point", "弱点";
    lacks: "Why not", "原因";
    open: "Open in the lab", "在实验室打开";
    open_double_fault: "Open the double fault", "查看双重故障";
    all: "All results", "全部模拟结果";
    design: "Design", "方案";

    backwards: "What does this availability require?", "达到这个可用性需要什么？";
    backwards_explain: "The longest acceptable failover time, including detection. Only independent machine failures are counted: zone outages, releases and human error add to the downtime.", "允许的最长故障转移时间，从故障发生到新节点开始服务，包括发现故障的时间。这里只算机器各自故障，可用区故障、发布和失误另计。";
    one_enough: "one is enough", "一个即可";
    majority: "a majority is needed", "需要多数派";
    impossible: "not achievable", "无法达到";
    anything: "no limit", "不限";
    repaired: "until it is repaired", "直到修好";
    premises: "Timings are the defaults of the named systems, and disks survive a crash. The master is cut off a second before it crashes, so its standbys lag behind. In a double fault, a standby crashes before the master or with it, and only the standby returns. Double faults rule out a design only if nothing may be lost. Each fault runs with three seeds, and the worst result counts.", "时间参数取自所列系统的默认值，并假定宕机后磁盘完好。主节点宕机前一秒先与备节点断开，使备节点落后。双重故障指一个备节点先于主节点或与主节点同时宕机，之后只有备节点恢复；只有要求零丢失时，才会因此排除某个方案。每种故障用三个随机种子模拟，取最坏结果。";
    year_explain: "The predicted availability counts failures of the data nodes, the witness, Patroni's etcd and the proxies, with each design's own failover time. A design with a proxy has two, which don't count toward its machines. Sentinels never fail. The calculator's architectures have only the data nodes, and the failover time that you enter.", "“预计可用性”计入数据节点、见证节点、Patroni 的 etcd 和代理的故障，并采用各方案自己的故障转移时间。使用代理的方案有两个代理，不计入机器数。假定哨兵不出故障。计算器中的架构只包含数据节点，并采用你填写的故障转移时间。";
}

/// Returns the label of a tolerated amount of data loss.
pub fn loss(lang: Lang, loss: LossTolerance) -> &'static str {
    match loss {
        LossTolerance::Nothing => words!(lang, "None", "一点也不能丢"),
        LossTolerance::Moment => words!(lang, "The last few seconds", "最后几秒"),
        LossTolerance::Anything => words!(lang, "It doesn't matter", "无所谓"),
    }
}

/// Returns a product's name.
pub fn product(lang: Lang, product: Product) -> &'static str {
    match product {
        Product::Postgres => "PostgreSQL",
        Product::MySql => "MySQL",
        Product::Redis => "Redis",
        Product::MongoDb => "MongoDB",
        Product::Etcd => words!(lang, "etcd or Kubernetes", "etcd 或 Kubernetes"),
        Product::ZooKeeper => "ZooKeeper",
    }
}

/// Describes a design in a few words.
pub fn design(lang: Lang, design: &Design) -> &'static str {
    match design.name {
        "single" => words!(lang, "A single machine", "单机"),
        "operator" => words!(lang, "A pair with manual failover", "一主一备，人工切换"),
        "keepalived" => words!(lang, "A pair with keepalived (VRRP)", "一主一备，用 keepalived（VRRP）切换"),
        "pacemaker" => {
            words!(lang, "A pair with Pacemaker and STONITH", "一主一备，用 Pacemaker 和 STONITH 切换")
        }
        "witness" => words!(lang, "A MySQL pair with a witness", "MySQL 一主一备，加一个见证节点投票"),
        "redis-sentinel" => words!(lang, "Redis with three Sentinels", "Redis 与三个哨兵"),
        "patroni" => words!(lang, "PostgreSQL with Patroni, asynchronous", "PostgreSQL 与 Patroni，异步复制"),
        "patroni-sync" => words!(lang, "PostgreSQL with Patroni, synchronous", "PostgreSQL 与 Patroni，同步复制"),
        "group-replication" => words!(lang, "MySQL Group Replication, three members", "MySQL 组复制，三个成员"),
        "mongodb" => words!(lang, "A three-member MongoDB replica set", "MongoDB 副本集，三个成员"),
        "etcd" => words!(lang, "A three-member etcd cluster", "etcd 集群，三个成员"),
        "etcd-5" => words!(lang, "A five-member etcd cluster", "etcd 集群，五个成员"),
        _ => words!(lang, "A three-member ZooKeeper ensemble", "ZooKeeper 集群，三个成员"),
    }
}

/// Returns the title of a design's scenario, in both languages.
pub fn title(subject: &Design) -> Text {
    Text { en: design(Lang::En, subject).into(), zh: design(Lang::Zh, subject).into() }
}

/// The description of the scenario in which the master crashes.
pub fn story() -> Text {
    fault_story(InjectedFault::Crash)
}

/// The description of the scenario with this fault.
pub fn fault_story(fault: InjectedFault) -> Text {
    let (en, zh) = match fault {
        InjectedFault::Crash => (
            "At 14 s the master is cut off from the other nodes, and a second later it crashes. Any write that it acknowledged in between exists nowhere else.",
            "第 14 秒，主节点与其他节点的连接中断；一秒后它宕机。这期间它确认的写入，其他节点都没有。",
        ),
        InjectedFault::Zone => ("At 15 s the master's zone loses power.", "第 15 秒，主节点所在的可用区断电。"),
        InjectedFault::Split => (
            "From 15 s to 75 s the master and a third of the clients are cut off from the rest of the network.",
            "第 15 秒到第 75 秒，主节点和三分之一的客户端与网络的其余部分隔离。",
        ),
        InjectedFault::StandbyThenMaster => (
            "A standby crashes at 15 s, and the master at 60 s. At 65 s the standby returns, without the writes that it missed.",
            "备节点在第 15 秒宕机，主节点在第 60 秒宕机。第 65 秒备节点恢复，但缺少宕机期间的写入。",
        ),
        InjectedFault::MasterAndStandby => (
            "From 14 s one standby lags behind. At 15 s the master and another standby crash together. That standby returns at 65 s.",
            "从第 14 秒起，一个备节点开始落后。第 15 秒，主节点和另一个备节点同时宕机，该备节点在第 65 秒恢复。",
        ),
    };
    Text { en: en.into(), zh: zh.into() }
}

/// The label and value of each result of a design, in the order in which they are shown.
pub fn results(lang: Lang, verdict: &Verdict) -> Vec<(&'static str, String)> {
    let t = ChooseTexts::of(lang);
    // The double faults are simulated without replication lag, so they can lose less than a single crash.
    let double = |impact: FaultImpact| match (impact.lost, verdict.crash.lost) {
        (0, 1..) => words!(lang, "loses no more than a single crash", "丢失的写入不多于单点宕机").into(),
        _ => double_fault(lang, impact),
    };
    let rows = [
        (t.replication, Some(mode(lang, verdict.replication.mode).to_owned())),
        (t.fallback, fallback(lang, verdict.replication)),
        (t.crash, Some(seen(lang, verdict.crash))),
        (t.zone, verdict.zone.map(|zone| seen(lang, zone))),
        (t.split, verdict.split.map(|split| seen(lang, split))),
        (t.double_fault, verdict.double_fault.map(|(_, impact)| double(impact))),
        (t.year, Some(year(lang, verdict.availability))),
        (t.count, Some(verdict.machines.to_string())),
    ];
    rows.into_iter().filter_map(|(label, value)| Some((label, value?))).collect()
}

fn mode(lang: Lang, mode: Mode) -> &'static str {
    match mode {
        Mode::Async => words!(lang, "asynchronous", "异步"),
        Mode::SemiSync => words!(lang, "semi-synchronous", "半同步"),
        Mode::Sync => words!(lang, "synchronous", "同步"),
        Mode::Majority => words!(lang, "majority commit", "多数派提交"),
        Mode::None => words!(lang, "none", "无"),
    }
}

fn fallback(lang: Lang, replication: Replication) -> Option<String> {
    Some(match replication.fallback? {
        Fallback::Strict => words!(lang, "writes block", "写入阻塞").into(),
        Fallback::Degrade { after_us } => {
            let after = ha_lab_text::length(lang, after_us);
            say!(lang, "asynchronous after {after}", "{after}后降级为异步")
        }
    })
}

/// The replication mode in one line, with the fallback to asynchronous replication if there is one.
pub fn replication(lang: Lang, replication: Replication) -> String {
    let mode = mode(lang, replication.mode);
    match fallback(lang, replication).filter(|_| replication.async_after_us().is_some()) {
        Some(fallback) => say!(lang, "{mode}; {fallback}", "{mode}，{fallback}"),
        None => mode.into(),
    }
}

/// What a double fault cost. The length of the outage is left out, because it mostly depends on when the standby returns.
pub fn double_fault(lang: Lang, impact: FaultImpact) -> String {
    if impact.lost > 0 {
        let writes = duration(lang, impact.lost_us());
        say!(lang, "{writes} of writes lost", "丢失 {writes}的写入")
    } else if impact.outage_us.is_some() {
        words!(lang, "no writes lost", "不丢写入").into()
    } else {
        words!(lang, "no writes lost; down until repaired", "不丢写入，修复前不可用").into()
    }
}

/// The settings or limits of the real product that the results of a design depend on.
pub fn note(lang: Lang, design: &Design, requirements: &Requirements) -> Option<&'static str> {
    let existing = requirements.has.filter(|has| *has == Product::Redis);
    Some(match design.product().or(existing)? {
        Product::Redis => words!(
            lang,
            "Redis always replicates asynchronously. Even with WAIT, a failover can lose acknowledged writes. The simulation assumes appendonly yes.",
            "Redis 的复制总是异步的，即使使用 WAIT，故障转移仍可能丢失已确认的写入。模拟假定已开启 appendonly。"
        ),
        Product::Postgres if design.name == "patroni-sync" => words!(
            lang,
            "Set synchronous_mode and synchronous_mode_strict, with synchronous_node_count 2. Patroni's default is asynchronous.",
            "需要开启 synchronous_mode 和 synchronous_mode_strict，并把 synchronous_node_count 设为 2。Patroni 默认使用异步复制。"
        ),
        Product::MongoDb => words!(
            lang,
            "Needs the write concern w: majority, the default since MongoDB 5.0.",
            "写关注须为 w: majority，这是 MongoDB 5.0 起的默认值。"
        ),
        Product::Etcd | Product::ZooKeeper => words!(
            lang,
            "Only for small data, such as configuration and locks. Run a separate cluster, not the one behind Kubernetes or Kafka.",
            "只适合配置、锁等少量数据。请单独部署集群，不要使用 Kubernetes 或 Kafka 依赖的那一套。"
        ),
        Product::Postgres | Product::MySql => return None,
    })
}

/// Describes the outage and data loss that an injected fault caused.
pub fn seen(lang: Lang, impact: FaultImpact) -> String {
    let down = match impact.outage_us {
        None => ChooseTexts::of(lang).repaired.into(),
        Some(0) => words!(lang, "no outage", "没有中断").into(),
        Some(us) => duration(lang, us),
    };
    if impact.lost == 0 {
        return down;
    }
    let writes = duration(lang, impact.lost_us());
    say!(lang, "{down}; {writes} of writes lost", "{down}，丢失 {writes}的写入")
}

/// Formats an availability with its yearly downtime.
pub fn year(lang: Lang, availability: Share) -> String {
    let (share, down) =
        (evaluate::percent(lang, availability), calculator::time(lang, availability.down * 31_536_000.0));
    say!(lang, "{share}, {down} down", "{share}，停机 {down}")
}

/// Describes a requirement that a design misses.
pub fn lack(lang: Lang, shortfall: Shortfall, verdict: &Verdict) -> String {
    let cost = |impact: Option<FaultImpact>| impact.map_or_else(String::new, |impact| seen(lang, impact));
    match shortfall {
        Shortfall::OnCall => words!(lang, "It needs someone on call.", "需要有人 7×24 小时值班。").into(),
        Shortfall::Machines => {
            let machines = verdict.machines;
            say!(lang, "It needs {machines} machines.", "需要 {machines} 台机器。")
        }
        Shortfall::Outage => {
            let cost = cost(Some(verdict.crash));
            say!(lang, "A master crash causes too long an outage: {cost}.", "主节点宕机时中断太久：{cost}。")
        }
        Shortfall::Loss => {
            let cost = duration(lang, verdict.crash.lost_us().max(verdict.zone.unwrap_or_default().lost_us()));
            say!(lang, "It loses {cost} of acknowledged writes.", "会丢失 {cost}的已确认写入。")
        }
        Shortfall::Zone => {
            let cost = cost(verdict.zone);
            say!(lang, "A zone failure causes too long an outage: {cost}.", "可用区故障时中断太久：{cost}。")
        }
        Shortfall::Split => {
            let cost = duration(lang, verdict.split.unwrap_or_default().lost_us());
            say!(
                lang,
                "A network partition causes split brain: {cost} of writes are lost.",
                "网络分区时会发生脑裂，丢失 {cost}的写入。"
            )
        }
        Shortfall::DoubleFault => {
            let (fault, impact) =
                verdict.double_fault.unwrap_or((InjectedFault::StandbyThenMaster, FaultImpact::default()));
            let cost = duration(lang, impact.lost_us());
            if fault == InjectedFault::StandbyThenMaster {
                say!(
                    lang,
                    "If the standby crashes, then the master, and the standby returns first, {cost} of acknowledged writes are lost.",
                    "如果备节点和主节点先后宕机，而备节点先恢复，会丢失 {cost}的已确认写入。"
                )
            } else {
                say!(
                    lang,
                    "If the master and a standby crash together, {cost} of acknowledged writes are lost.",
                    "如果主节点和一个备节点同时宕机，会丢失 {cost}的已确认写入。"
                )
            }
        }
        Shortfall::Replication => words!(
            lang,
            "It can acknowledge writes that only one machine has. They are lost if its disk fails.",
            "已确认的写入可能只存在于一台机器上，这台机器的磁盘损坏就会丢失。"
        )
        .into(),
        Shortfall::Year => {
            let year = year(lang, verdict.availability);
            say!(lang, "Its predicted availability is too low: {year}.", "预计可用性不达标：{year}。")
        }
    }
}

/// Describes a design's main weakness.
pub fn weak(lang: Lang, weakness: Weakness) -> String {
    match weakness {
        Weakness::Loses => {
            words!(lang, "The most recent acknowledged writes can be lost.", "最近确认的写入可能丢失。").into()
        }
        Weakness::DoubleFault => {
            words!(lang, "A double fault loses acknowledged writes.", "双重故障会丢失已确认的写入。").into()
        }
        Weakness::Fallback => words!(
            lang,
            "While the standby is down, new writes exist on one machine only.",
            "备节点宕机期间，新的写入只存在于一台机器上。"
        )
        .into(),
        Weakness::Repair => words!(
            lang,
            "There is no failover: the service is down until the repair.",
            "没有故障转移，修复之前服务不可用。"
        )
        .into(),
        Weakness::Human => {
            words!(lang, "Recovery depends on how fast the operator responds.", "恢复速度取决于值班人员的响应速度。")
                .into()
        }
        Weakness::Zone => {
            words!(lang, "The loss of one of its zones can take it down.", "某个可用区故障时，服务可能中断。").into()
        }
        Weakness::Phase(phase, us) => {
            let (phase, time) = (predict::phase(lang, phase).name, duration(lang, us));
            say!(
                lang,
                "The longest phase of a failover is “{phase}”: {time}.",
                "故障转移中耗时最长的阶段是“{phase}”：{time}。"
            )
        }
    }
}

/// Formats the longest failover time that still meets the objective.
pub fn way(lang: Lang, sizing: &Sizing) -> String {
    let t = ChooseTexts::of(lang);
    match sizing.failover_s {
        None => t.impossible.into(),
        Some(_) if sizing.copies == 1 => "–".into(),
        Some(seconds) if seconds >= 86_400.0 => t.anything.into(),
        Some(seconds) => calculator::time(lang, seconds),
    }
}

/// Formats the longest acceptable outage.
pub fn limit(lang: Lang, us: Micros) -> String {
    ha_lab_text::length(lang, us)
}

/// Reports how many runs have finished.
pub fn played(lang: Lang, done: usize, all: usize) -> String {
    say!(lang, "{done} of {all} runs finished", "已模拟 {done} 次，共 {all} 次")
}

/// Formats a number of replicas.
pub fn copies(lang: Lang, copies: u32) -> String {
    if copies == 1 {
        return words!(lang, "1 copy", "1 份副本").into();
    }
    say!(lang, "{copies} copies", "{copies} 份副本")
}
