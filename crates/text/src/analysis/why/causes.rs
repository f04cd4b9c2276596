//! What "Why?" says about the causes and repairs that its replays have found.

use ha_lab_engine::causes::{Background, CausalAction, Causes, Combination, HarmKind, Repair};
use ha_lab_engine::scenario::{Action, AppliedAction, Target};
use ha_lab_sim::{MachineId, Origin};
use ha_lab_systems::ha::action::ANY;
use ha_lab_systems::ha::kubernetes::Release;

use super::rounded_time;
use crate::forms::action::target_names;
use crate::inspector::log::fault_phrases::Phrases;
use crate::texts::texts;
use crate::{Lang, Names, action_among, count, on_axis, times};

texts! {
    /// The fixed texts of the answer.
    AnswerTexts;

    replay: "Replay", "重放";
    replay_help: "Replay the run without this action", "去掉这个操作重放";
    no_replay: "These actions don't fit into the schedule of a replay.", "这些操作无法放入重放的计划中。";
    your_run: "Your run", "你的运行";
    back: "Back to your run", "返回你的运行";
    repairs: "To recover now", "现在如何恢复";
    no_repair: "None of the repairs that were tried worked.", "试过的恢复办法都没有奏效。";
    preventions: "To do better next time", "下次如何改进";
    compare: "Compare it with your run", "与你的运行对比";
    searching: "Replaying…", "正在重放…";
    undetermined: "The replays could not establish the cause.", "重放未能确定原因。";
}

/// Returns the fixed texts of the answer.
pub fn texts(lang: Lang) -> &'static AnswerTexts {
    match lang {
        Lang::En => &AnswerTexts::EN,
        Lang::Zh => &AnswerTexts::ZH,
    }
}

/// Returns the heading above the causes.
pub fn heading(lang: Lang, causes: Option<&Causes>) -> &'static str {
    match causes.map_or_default(|causes| (causes.needed.len(), causes.combination)) {
        (1, Combination::Enough) => words!(lang, "This alone is enough", "仅此一项就足以导致"),
        (0 | 1, _) => words!(lang, "The cause", "原因"),
        (_, Combination::WithTiming | Combination::Mixed) => words!(lang, "The causes", "原因"),
        (_, Combination::Enough) => words!(lang, "Together, these are enough", "这几项加在一起就足以导致"),
        (_, Combination::EachAdds) => words!(lang, "Each of these adds to it", "每一项都加重了影响"),
        (2, Combination::AllNeeded) => words!(lang, "It took both of these", "两个原因缺一不可"),
        (_, Combination::AllNeeded) => words!(lang, "It took all of these", "以下原因缺一不可"),
    }
}

/// Returns the heading above this many actions that aren't among the causes.
pub fn other_actions(lang: Lang, number: usize) -> String {
    let s = if number == 1 { "" } else { "s" };
    say!(lang, "{number} other action{s}", "另外 {number} 个操作")
}

/// Says who did what, and when: "At 8 s, you killed B."
pub fn cause(lang: Lang, applied: &AppliedAction, names: &Names) -> String {
    names.finish(lang, clause(lang, applied, names) + words!(lang, ".", "。"))
}

/// Says how an earlier cause set a later one up.
pub fn took_over(lang: Lang, node: MachineId, names: &Names) -> String {
    let node = names.name(lang, node);
    names.finish(lang, say!(lang, "{node} then took over.", "随后 {node} 接管。"))
}

fn clause(lang: Lang, applied: &AppliedAction, names: &Names) -> String {
    let who = if applied.origin == Origin::Hand {
        words!(lang, "you", "你")
    } else {
        words!(lang, "the scenario", "场景")
    };
    let (at, did) = (rounded_time(lang, applied.at), done(lang, &applied.resolved, names));
    say!(lang, "at {at}, {who} {did}", "{at}时，{who}{did}")
}

/// Describes an action in the past tense, without a subject.
#[rustfmt::skip]
fn done(lang: Lang, action: &Action, names: &Names) -> String {
    let on = match *action {
        Action::ZoneDown { zone } | Action::DrainZone { zone } => names.zone(lang, zone),
        _ => target_names(lang, action.clone().row(ANY, ANY).targets, names),
    };
    match action {
        _ if let Some(phrases) = Phrases::of_action(lang, action) => phrases.done.replace("{}", &on),
        Action::Restart { .. } => say!(lang, "restarted {on}", "重启了 {on}"),
        Action::Thaw { .. } => say!(lang, "unfroze {on}", "解冻了 {on}"),
        Action::Gray { .. } => say!(lang, "gave {on} a gray failure", "让 {on} 发生灰色故障"),
        Action::CrashLoop { .. } => say!(lang, "put {on} into a crash loop", "让 {on} 反复崩溃"),
        Action::Cut { .. } | Action::CutZones { .. } => say!(lang, "cut the link {on}", "切断了链路 {on}"),
        Action::Delay { .. } => say!(lang, "added latency to the link {on}", "增加了链路 {on} 的延迟"),
        Action::Loss { .. } => say!(lang, "made the link {on} drop packets", "让链路 {on} 丢包"),
        Action::Partition { groups } if let [first, second] = &groups[..] => {
            let smaller = if first.len() <= second.len() { first } else { second };
            let side = smaller.iter().map(|target| names.target(lang, *target)).collect::<Vec<_>>().join(words!(lang, ", ", "、"));
            say!(lang, "partitioned the network, with {side} on one side", "制造了网络分区，一侧是 {side}")
        }
        Action::Partition { .. } => say!(lang, "partitioned the network: {on}", "制造了网络分区：{on}"),
        Action::Load { permille } => {
            let factor = times((*permille).into());
            say!(lang, "set the load to {factor}", "把负载调到 {factor}")
        }
        Action::BadRelease | Action::Rollout { release: Release::Crashing | Release::Failing } => {
            words!(lang, "deployed a bad release", "发布了有缺陷的版本").into()
        }
        Action::Rollout { .. } => words!(lang, "rolled out a new version", "发布了新版本").into(),
        Action::ManagerFull { full: true } => words!(lang, "filled the manager's database", "写满了集群管理器的数据库").into(),
        Action::PoisonWrite => words!(lang, "wrote corrupt data", "写入了坏数据").into(),
        Action::LargeWrite { .. } => words!(lang, "committed a large write", "提交了大事务").into(),
        Action::Reinit { .. } => say!(lang, "reinitialized {on}", "重建了 {on}"),
        Action::Switchover { .. } => words!(lang, "started a switchover", "发起了计划切换").into(),
        Action::AddNode | Action::AddNodeBeside { .. } => words!(lang, "added a node", "添加了一个节点").into(),
        Action::Promote { .. } => say!(lang, "promoted {on}", "手动提升了 {on}"),
        Action::Drain { .. } | Action::DrainZone { .. } => say!(lang, "drained {on}", "排空了 {on}"),
        Action::Cordon { .. } => say!(lang, "cordoned {on}", "禁止了 {on} 的调度"),
        Action::DeletePod { .. } => say!(lang, "deleted {on}", "删除了 {on}"),
        _ => {
            let name = action_among(lang, action, names);
            say!(lang, "used “{name}”", "执行了“{name}”")
        }
    }
}

/// Mentions the other actions that matter, or says why a harm needs no action. `is_overload` says whether it is one.
pub fn remark(lang: Lang, causes: &Causes, is_overload: bool, names: &Names) -> Option<String> {
    let (reads, are) = (count(causes.usual), if causes.usual == 1 { "read is" } else { "reads are" });
    let usual = (causes.usual > 0)
        .then(|| say!(lang, "Without any action, {reads} {are} stale.", "没有任何操作时，也有 {reads} 次读到旧数据。"));
    let Some(background) = causes.background else {
        let list = |actions: &[CausalAction]| {
            let clauses: Vec<_> = actions.iter().map(|cause| clause(lang, &cause.applied, names)).collect();
            (!clauses.is_empty()).then(|| clauses.join(words!(lang, ", and ", "；")))
        };
        let enough = list(&causes.also_enough).map(|list| {
            say!(lang, "This would have been enough too: {list}.", "以下操作也足以导致同样的结果：{list}。")
        });
        let earlier = list(&causes.earlier).map(|list| {
            say!(
                lang,
                "Most of this incident's downtime so far had other causes: {list}.",
                "此前的停机时间大多另有原因：{list}。"
            )
        });
        let timing = (causes.combination == Combination::WithTiming).then(|| {
            words!(
                lang,
                "The exact timing matters too, and other actions have shifted it.",
                "结果还取决于具体的时序，而其他操作改变了时序。"
            )
            .into()
        });
        let sentences: Vec<_> = [timing, enough, earlier, usual].into_iter().flatten().collect();
        return (!sentences.is_empty()).then(|| names.finish(lang, sentences.join(words!(lang, " ", ""))));
    };
    let text = match background {
        Background::RandomFault => {
            words!(lang, "A random fault: without those, it doesn't happen.", "随机故障：去掉随机故障就不会发生。")
        }
        Background::LoadOrDesign if is_overload => {
            words!(lang, "The load: it happens without any fault.", "负载：没有任何故障也会发生。")
        }
        Background::LoadOrDesign => {
            words!(lang, "The design: it happens without any fault.", "系统设计：没有任何故障也会发生。")
        }
        Background::Unknown => {
            words!(lang, "It happens without any scheduled or manual action.", "没有任何计划或手动操作也会发生。")
        }
    };
    Some(usual.filter(|_| !causes.others.is_empty()).unwrap_or_else(|| text.into()))
}

/// Returns the title of the run that leaves an action out.
pub fn without(lang: Lang, action: &Action, names: &Names) -> String {
    if let Action::MachineCrash { on } = action {
        let on = names.target(lang, *on);
        return say!(lang, "Without killing {on}", "如果 {on} 没有宕机");
    }
    let action = action_among(lang, action, names);
    say!(lang, "Without “{action}”", "去掉“{action}”")
}

fn step(lang: Lang, action: &Action, names: &Names) -> String {
    let on = target_names(lang, action.clone().row(ANY, ANY).targets, names);
    match action {
        _ if let Some(Phrases { end: Some((_, repair)), .. }) = Phrases::of_action(lang, action) => {
            repair.replace("{}", &on)
        }
        Action::Restart { .. } => say!(lang, "Restart {on}", "重启 {on}"),
        Action::Thaw { .. } => say!(lang, "Unfreeze {on}", "解冻 {on}"),
        Action::Promote { .. } => say!(lang, "Promote {on}", "提升 {on}"),
        Action::Delay { .. } => say!(lang, "Remove the latency of {on}", "去掉 {on} 的延迟"),
        Action::Loss { .. } => say!(lang, "End the packet loss of {on}", "消除 {on} 的丢包"),
        Action::Ready { on: Target::KubernetesNode(_) } => say!(lang, "Uncordon {on}", "恢复调度 {on}"),
        _ => action_among(lang, action, names),
    }
}

/// Names a repair: "Restart B", "Wait".
pub fn repair(lang: Lang, repair: &Repair, names: &Names) -> String {
    match &repair.actions[..] {
        [] => words!(lang, "Wait", "等待").into(),
        actions => actions.iter().map(|action| step(lang, action, names)).collect::<Vec<_>>().join(" + "),
    }
}

/// Says what a repair did in the simulation: "up again in about 6 s".
pub fn outcome(lang: Lang, repair: &Repair, harm: HarmKind, names: &Names) -> String {
    let time = on_axis(lang, ((repair.after_us + 500_000) / 1_000_000).max(1) * 1_000_000);
    let result = match (harm, repair.failing_percent) {
        (HarmKind::SplitBrain, _) => say!(lang, "one master in about {time}", "约 {time}后只剩一个主节点"),
        (HarmKind::VipSplitBrain, _) => {
            say!(lang, "up with one holder in about {time}", "约 {time}后服务正常，且只有一台机器持有虚拟 IP")
        }
        (_, None) => say!(lang, "up again in about {time}", "约 {time}后恢复"),
        (_, Some(0)) => say!(lang, "under 5 % fail after about {time}", "约 {time}后失败的请求不到 5%"),
        (_, Some(percent)) => {
            say!(lang, "{percent} % fail after about {time}", "约 {time}后只有 {percent}% 的请求失败")
        }
    };
    let result = match repair.then.as_ref().map(|then| step(lang, then, names)) {
        Some(then) => say!(lang, "once it has started, use “{then}”: {result}", "启动后再执行“{then}”，{result}"),
        None => result,
    };
    let result = if repair.is_helped {
        say!(lang, "{result}, after the scenario's own repair", "场景自行修复，{result}")
    } else {
        result
    };
    let (lost, are) = (count(repair.lost_writes), if repair.lost_writes == 1 { "write is" } else { "writes are" });
    if repair.lost_writes == 0 && matches!(repair.actions[..], [Action::ForceNewCluster { .. }]) {
        say!(
            lang,
            "{result}, but it can lose what only the other members had",
            "{result}，但只有其他成员才有的数据可能丢失"
        )
    } else if repair.lost_writes == 0 {
        result
    } else {
        say!(lang, "{result}, but {lost} {are} lost", "{result}，但会丢失 {lost} 条写入")
    }
}
