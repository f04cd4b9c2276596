//! What "Why?" says about the changes that it has simulated.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::limits::Limit;

use crate::{Lang, count, duration, length};

/// What the changes that aren't shown did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// None reduced the harm.
    None,
    /// Some reduced it, but not clearly.
    Little,
    /// Those that reduced it have a side effect.
    Harmful,
    /// This many helped.
    Helped(usize),
}

/// Says how many changes were tried besides those that are offered.
pub fn others(lang: Lang, tried: usize, effect: Effect, has_offers: bool) -> String {
    let s = if tried == 1 { "" } else { "s" };
    let result = match effect {
        Effect::Helped(helped) if helped < tried => {
            return say!(
                lang,
                "{helped} of {tried} other changes also helped",
                "另外 {tried} 项修改中，有 {helped} 项也有效"
            );
        }
        Effect::Helped(_) => words!(lang, "also helped", "也有效"),
        Effect::Little => words!(lang, "helped little or not at all", "没有明显效果"),
        Effect::Harmful => words!(lang, "didn't help, or would do other harm", "没有效果，或会带来其他危害"),
        Effect::None => words!(lang, "didn't help", "没有效果"),
    };
    if has_offers {
        say!(lang, "{tried} other change{s} {result}", "另外 {tried} 项修改{result}")
    } else {
        say!(lang, "The lab tried {tried} change{s}, which {result}", "已尝试的 {tried} 项修改{result}")
    }
}

/// Adds that some changes weren't simulated to the end.
pub fn with_untried(lang: Lang, verdict: &str) -> String {
    say!(
        lang,
        "{verdict}; the simulation's limits kept the lab from trying more",
        "{verdict}；受模拟上限所限，其余修改未能验证"
    )
}

/// Says that the run is too long to simulate the changes.
pub fn limit_reached(lang: Lang, events: u64) -> String {
    let events = count(events);
    say!(
        lang,
        "No change is suggested, because the simulation that checks them stopped early. Its limit is {events} events.",
        "用于验证修改的模拟提前停止（上限为 {events} 个事件），因此不给出建议。"
    )
}

/// Says that no change is suggested, because a run has reached a limit of the simulator.
pub fn none_verified(lang: Lang, limit: Limit) -> String {
    let allowed = crate::playback::limit::allowed(lang, limit);
    say!(
        lang,
        "No change is suggested. A run that checks the changes reached the simulator's limit of {allowed}.",
        "没有可建议的修改。用于验证修改的运行达到了模拟器的上限：{allowed}。"
    )
}

fn time(lang: Lang, us: Micros) -> String {
    if us == 0 { length(lang, 0) } else { duration(lang, us) }
}

/// Compares the downtime of the unchanged run with that of the changed one.
pub fn downtime(lang: Lang, us: [Micros; 2]) -> String {
    let [before, after] = us.map(|us| time(lang, us));
    if before == after {
        say!(lang, "still {after} of downtime", "停机时间仍为 {after}")
    } else {
        say!(lang, "{after} of downtime instead of {before}", "停机时间从 {before}变为 {after}")
    }
}

/// Compares the time with a split brain.
pub fn split_brain(lang: Lang, us: [Micros; 2]) -> String {
    let [before, after] = us.map(|us| time(lang, us));
    if us[1] == 0 {
        words!(lang, "no split brain", "不会脑裂").into()
    } else if before == after {
        say!(lang, "still a split brain for {after}", "脑裂仍持续 {after}")
    } else {
        say!(lang, "split brain for {after} instead of {before}", "脑裂从 {before}变为 {after}")
    }
}

/// Compares the lost writes.
pub fn lost_writes(lang: Lang, lost: [u64; 2]) -> String {
    let [before, after] = lost.map(count);
    if lost[1] == 0 {
        words!(lang, "no lost writes", "不丢失写入").into()
    } else if before == after {
        say!(lang, "still {after} lost", "仍丢失 {after} 条写入")
    } else {
        say!(lang, "{after} lost instead of {before}", "丢失的写入从 {before} 条变为 {after} 条")
    }
}

/// Compares the stale reads.
pub fn stale_reads(lang: Lang, stale: [u64; 2]) -> String {
    let ([before, after], s) = (stale.map(count), if stale[1] == 1 { "" } else { "s" });
    if before == after {
        say!(lang, "still {after} stale read{s}", "仍有 {after} 次读到旧数据")
    } else {
        say!(lang, "{after} stale read{s} instead of {before}", "读到旧数据的次数从 {before} 变为 {after}")
    }
}

/// Compares the numbers of keys whose copies differ, before and after a change.
pub fn differing_keys(lang: Lang, keys: [u64; 2]) -> String {
    let [before, after] = keys.map(count);
    match keys[1] {
        0 => words!(lang, "the copies agree", "副本一致").into(),
        _ => say!(lang, "keys that differ: {after} instead of {before}", "不一致的键从 {before} 个变为 {after} 个"),
    }
}

/// Says that the user's read is stale with the change too.
pub fn still_stale(lang: Lang) -> &'static str {
    words!(lang, "your read is still stale", "仍会读到旧数据")
}

/// Adds that a gain's numbers are those of the whole run, or of the run up to another time than the playhead.
pub fn in_run(lang: Lang, gain: &str, until_us: Option<Micros>) -> String {
    match until_us.map(|us| duration(lang, us)) {
        Some(until) => say!(lang, "{gain} in the first {until}", "前 {until}内，{gain}"),
        None => say!(lang, "{gain} in the whole run", "整次运行中，{gain}"),
    }
}

/// Adds that a gain comes from another part of the run than the harm that is explained.
pub fn at_another_time(lang: Lang, gain: &str) -> String {
    say!(lang, "{gain}, from a gain at another time", "{gain}，改善来自其他时段")
}

/// Adds that other seeds don't have a gain.
pub fn by_luck(lang: Lang, gain: &str) -> String {
    say!(lang, "{gain}, but not with other seeds", "{gain}，但换了随机种子就没有改善")
}

/// A harm that rules a change out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SideEffect {
    /// There is a failover in a run without faults.
    FalseFailover,
    /// There is downtime in a run without faults.
    Downtime,
    /// The system no longer recovers from a crash of its master.
    NoRecovery,
    /// More app servers cause a failover of the database.
    Overload,
    /// The service is still down at the end, so the loss may be yet to come.
    StaysDown,
    /// A later fault finds nothing to hit, as when the master is still down.
    SkipsFault,
}

impl SideEffect {
    /// Returns its name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::FalseFailover => "false_failover",
            Self::Downtime => "downtime",
            Self::NoRecovery => "no_recovery",
            Self::Overload => "overload",
            Self::StaysDown => "stays_down",
            Self::SkipsFault => "skips_fault",
        }
    }
}

/// Adds its side effect to a gain.
pub fn with_side_effect(lang: Lang, gain: &str, effect: SideEffect) -> String {
    let harm = match effect {
        SideEffect::FalseFailover => {
            words!(lang, "it causes a failover without any fault", "没有故障时也会发生故障转移")
        }
        SideEffect::Downtime => words!(lang, "it causes downtime without any fault", "没有故障时也会停机"),
        SideEffect::NoRecovery => {
            words!(
                lang,
                "the service then doesn't recover from a plain crash",
                "此后即使只是主节点宕机，服务将无法恢复"
            )
        }
        SideEffect::Overload => words!(lang, "it causes a failover of the database", "会引发数据库的故障转移"),
        SideEffect::SkipsFault => {
            words!(lang, "only because a later fault doesn't happen", "只是因为后面的一个故障没有发生")
        }
        SideEffect::StaysDown => words!(lang, "the service is still down", "服务仍未恢复"),
    };
    say!(lang, "{gain}, but {harm}", "{gain}，但{harm}")
}

/// Adds that a fault of a zone or of a whole tier didn't hit the machines that the change adds.
pub fn if_spared(lang: Lang, gain: &str) -> String {
    say!(lang, "{gain}, if no added machine fails too", "{gain}（前提是新增的机器不同时故障）")
}

/// Says that the user's read isn't stale any more.
pub fn fresh_read(lang: Lang, is_served: bool) -> &'static str {
    if is_served {
        words!(lang, "your read isn't stale", "不会读到旧数据")
    } else {
        words!(lang, "your read gets no value instead", "读取改为不返回结果")
    }
}

/// What a change makes worse, or leaves as it was.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cost {
    /// The user's own write is still lost.
    OwnWrite,
    /// One of the user's writes is no longer acknowledged.
    UnacknowledgedWrite,
    /// There is more downtime.
    Downtime,
    /// This many more writes are lost.
    LostWrites(u64),
    /// This many writes will be lost when a split brain ends.
    WritesAtRisk(u64),
    /// There is this much more time with a split brain.
    SplitBrain(Micros),
    /// This many more reads are stale.
    StaleReads(u64),
}

/// Adds its costs to a gain.
pub fn with_costs(lang: Lang, gain: &str, costs: &[Cost]) -> String {
    let plural = |writes| (count(writes), if writes == 1 { "" } else { "s" });
    let each = costs.iter().map(|cost| match *cost {
        Cost::OwnWrite => words!(lang, "with your write among them", "你的写入仍会丢失").into(),
        Cost::UnacknowledgedWrite => words!(lang, "your write isn't acknowledged", "你的写入得不到确认").into(),
        Cost::Downtime => words!(lang, "more downtime", "停机更久").into(),
        Cost::LostWrites(writes) => {
            let (number, s) = plural(writes);
            say!(lang, "{number} more lost write{s}", "多丢失 {number} 条写入")
        }
        Cost::WritesAtRisk(writes) => {
            let (number, s) = plural(writes);
            say!(lang, "{number} write{s} at risk", "有 {number} 条写入可能丢失")
        }
        Cost::StaleReads(reads) => {
            let (number, s) = plural(reads);
            say!(lang, "{number} more stale read{s}", "多 {number} 次读到旧数据")
        }
        Cost::SplitBrain(us) => {
            let time = duration(lang, us);
            say!(lang, "{time} more of split brain", "脑裂时间增加 {time}")
        }
    });
    let costs = each.collect::<Vec<String>>().join(words!(lang, " and ", "，且"));
    if costs.is_empty() { gain.to_owned() } else { say!(lang, "{gain}, but {costs}", "{gain}，但{costs}") }
}

/// Returns the name of the number of nodes that store data.
pub fn database_nodes(lang: Lang) -> &'static str {
    words!(lang, "Database nodes", "数据库节点数量")
}

/// Names the change that adds a supervisor with a liveness probe.
pub fn kubelet(lang: Lang) -> &'static str {
    words!(lang, "Supervisor with a liveness probe", "带存活探针的进程守护")
}

/// Names two changes that are made together.
pub fn both(lang: Lang, first: &str, second: &str) -> String {
    say!(lang, "{first}, {second}", "{first}，{second}")
}

/// Returns the name of the number of a manager's members, for use outside its form.
pub fn manager_servers(lang: Lang) -> &'static str {
    words!(lang, "Servers of the manager", "集群管理器的成员数")
}
