//! Names of actions and their targets, for buttons, undo and redo, and the reasons why an action is refused.

use ha_lab_engine::scenario::{Action, ActionError, Target};
use ha_lab_sim::Detail;
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::action::{ANY, TargetsMut};
use ha_lab_systems::ha::message::Command;

use crate::forms::problem;
use crate::inspector::log::fault_phrases::Phrases;
use crate::stage::tiers;
use crate::{Lang, Names, about, action_label, length, ppm, times};

/// Returns the name of an action's target: "A", "the master".
pub fn target(lang: Lang, target: Target) -> String {
    match target {
        Target::Master => lang.texts().target_master.into(),
        Target::Standby => lang.texts().target_standby.into(),
        Target::OldMaster => lang.texts().target_old_master.into(),
        Target::Leader => words!(lang, "the manager's leader", "集群管理器的领导者").into(),
        Target::VipHolder => words!(lang, "the holder of the virtual IP", "虚拟 IP 的持有者").into(),
        _ => tiers::machine(lang, target.part().expect("every target but a role names a machine")),
    }
}

/// Describes an action with its target and amount, without a full stop: "Slow down: A, 10×".
pub fn action(lang: Lang, action: &Action) -> String {
    action_among(lang, action, &Names::PLAIN)
}

/// Returns an action's name without its details. Unlike its label, it calls the end of a slowdown a repair.
pub fn action_name(lang: Lang, action: &Action) -> &'static str {
    end_of_slowdown(lang, action).unwrap_or_else(|| action_label(lang, action).name)
}

/// Returns the name of an action that sets a slowdown back to normal.
fn end_of_slowdown(lang: Lang, action: &Action) -> Option<&'static str> {
    let (name, _) = Phrases::of_action(lang, action)?.end?;
    (action.undo().as_ref() == Some(action)).then_some(name)
}

/// Like [`action`], but uses the system's machine names.
pub fn action_among(lang: Lang, action: &Action, names: &Names) -> String {
    if matches!(action, Action::Set { .. } | Action::Scale { .. } | Action::Rollout { .. }) {
        return about(lang, action_label(lang, action).name, &crate::choice(lang, action));
    }
    let mut copy = action.clone();
    let row = copy.row(ANY, ANY);
    if let Some(name) = end_of_slowdown(lang, action) {
        return about(lang, name, &target_names(lang, row.targets, names));
    }
    let details = [
        row.fault.map_or_else(String::new, |fault| amount(lang, fault.detail())),
        target_names(lang, row.targets, names),
    ];
    let details: Vec<String> = details.into_iter().rev().filter(|details| !details.is_empty()).collect();
    let operation = names.operation(lang, action);
    about(
        lang,
        operation.as_deref().unwrap_or(action_label(lang, action).name),
        &details.join(words!(lang, ", ", "，")),
    )
}

/// Returns an action's targets, such as "A → B", or an empty string if they are implied.
pub(crate) fn target_names(lang: Lang, targets: TargetsMut<'_>, names: &Names) -> String {
    let name_of = |target: &Target| names.target(lang, *target);
    match targets {
        TargetsMut::Machine(on) | TargetsMut::Node(on) | TargetsMut::Server(on) | TargetsMut::Heir(Some(on)) => {
            name_of(on)
        }
        TargetsMut::Way(from, to, both_ways) => {
            format!("{} {} {}", name_of(from), if both_ways { "↔" } else { "→" }, name_of(to))
        }
        TargetsMut::Request(from, on) => from.iter().chain(&*on).map(name_of).collect::<Vec<_>>().join(" → "),
        TargetsMut::Link((one, other)) => format!("{} ↔ {}", name_of(one), name_of(other)),
        TargetsMut::Groups(groups) => {
            let side = |group: &Vec<Target>| {
                let names: Vec<String> = group.iter().map(name_of).collect();
                names.join(words!(lang, ", ", "、"))
            };
            let sides: Vec<String> = groups.iter().map(side).collect();
            sides.join(words!(lang, " | ", " ｜ "))
        }
        TargetsMut::Zone(zone) if names.has_geography() => names.zone(lang, zone),
        TargetsMut::Zone(zone) => (u32::from(zone) + 1).to_string(),
        TargetsMut::ZoneLink(first, second) => format!("{} ↔ {}", names.zone(lang, first), names.zone(lang, second)),
        TargetsMut::Shard(shard) => crate::families::cluster::cards::shard(lang, shard),
        TargetsMut::Heir(None)
        | TargetsMut::Nodes
        | TargetsMut::Manager
        | TargetsMut::Clients
        | TargetsMut::Client
        | TargetsMut::Network
        | TargetsMut::Schedule => String::new(),
    }
}

/// Returns a fault's amount: "10×", "+5.00 s".
pub(crate) fn amount(lang: Lang, detail: Detail<Ha>) -> String {
    let sign = |number: i64| if number < 0 { "−" } else { "+" };
    match detail {
        Detail::Number("permille", permille) => times(permille.unsigned_abs()),
        Detail::Command(Command::Load(permille)) => times(permille.into()),
        Detail::Command(Command::LargeWrite(apply_ms)) => length(lang, u64::from(apply_ms) * 1_000),
        Detail::Number("ppm", share) => ppm(lang, share as u32),
        Detail::Number("ppb", ppb) => format!("{}{}", sign(ppb), ppm(lang, (ppb.unsigned_abs() / 1_000) as u32)),
        Detail::Number(_, us) => format!("{}{}", sign(us), length(lang, us.unsigned_abs())),
        Detail::Numbers([("latency_us", latency_us), (_, jitter_us)]) => {
            format!("{} ± {}", length(lang, latency_us.into()), length(lang, jitter_us.into()))
        }
        Detail::None | Detail::Numbers(_) | Detail::Switch(..) | Detail::Groups(_) | Detail::Command(_) => {
            String::new()
        }
    }
}

/// Returns a sentence that says why an action can't be applied.
pub fn unable(lang: Lang, error: &ActionError) -> String {
    unable_among(lang, error, &Names::PLAIN)
}

/// Like [`unable`], but uses the system's machine names.
#[expect(clippy::too_many_lines, reason = "a flat table with one sentence for each error")]
pub fn unable_among(lang: Lang, error: &ActionError, names: &Names) -> String {
    let name_of = |target: Target| names.target(lang, target);
    let text = match error {
        ActionError::NoSuchMachine(target) => {
            let target = name_of(*target);
            say!(lang, "This system has no such machine: {target}.", "该系统中没有这台机器：{target}。")
        }
        ActionError::NobodyIs(target) => {
            let target = name_of(*target);
            say!(lang, "No node is {target} right now.", "目前没有{target}。")
        }
        ActionError::NotAClient(target) => {
            let target = name_of(*target);
            say!(lang, "A write or read comes from clients, and not from {target}.", "读写请求只能由客户端发出，{target} 不是客户端。")
        }
        ActionError::TooManyOperations(most) => {
            say!(lang, "One run can write x {most} times, and read it as often.", "一次运行最多写入 x {most} 次、读取 {most} 次。")
        }
        ActionError::NotADataNode(target) => {
            let target = name_of(*target);
            say!(
                lang,
                "This action needs a data node, and {target} is not one.",
                "此操作只适用于数据节点，{target} 不是数据节点。"
            )
        }
        ActionError::NotRunning(target) => {
            let target = name_of(*target);
            say!(lang, "{target} is not running. Start it first.", "{target} 未在运行，请先启动它。")
        }
        ActionError::TooMany(max) => {
            say!(
                lang,
                "A run can have at most {max} manual actions. Undo some, or restart the run.",
                "一次运行最多保留 {max} 个手动操作：请撤销一些，或重新开始。"
            )
        }
        ActionError::Kubernetes(rule) => {
            let rule = crate::families::kubernetes::rule(lang, *rule);
            say!(lang, "This action needs {rule}.", "此操作需要{rule}。")
        }
        ActionError::Step(error) => crate::families::step_error(lang, *error, names),
        ActionError::NoSuchPod(target) => {
            let target = name_of(*target);
            say!(lang, "There is no pod {target} right now.", "目前没有名为 {target} 的 Pod。")
        }
        ActionError::TooManyApps(max) => say!(lang, "This system can't have more than {max} app servers.", "该系统最多只能有 {max} 台应用服务器。"),
        ActionError::NotBalanced => words!(
            lang,
            "These machines can't be drained, because no running load balancer is in front of them.",
            "这些机器前面没有正在运行的负载均衡器，无法排空。"
        )
        .into(),
        ActionError::TooManyNodes(max) => {
            say!(
                lang,
                "The lab simulates at most {max} nodes in this kind of system.",
                "这类系统最多只能模拟 {max} 个节点。"
            )
        }
        ActionError::Stateless => {
            words!(lang, "A pool has no master and stores no data.", "节点池中没有主节点，也不存储数据。").into()
        }
        ActionError::NoBalancer => words!(lang, "This system has no load balancer.", "该系统中没有负载均衡器。").into(),
        ActionError::IsMaster(target) => {
            let target = name_of(*target);
            say!(lang, "{target} is already the master.", "{target} 已经是主节点。")
        }
        ActionError::NoBackup(target) => {
            let target = name_of(*target);
            say!(lang, "{target} has no backup to restore.", "{target} 没有可供恢复的备份。")
        }
        ActionError::NoApplier => {
            words!(lang, "This system has no standby that applies a log.", "该系统没有需要回放日志的备节点。").into()
        }
        ActionError::SoAlready => words!(lang, "This action would have no effect.", "此操作不会产生任何效果。").into(),
        ActionError::ScriptDecides => words!(lang, "Only your program can change the master.", "只有你的程序才能更换主节点。").into(),
ActionError::MembersElect => words!(
            lang,
            "The members elect their leader. To change it, crash the leader or, in Raft, start a switchover.",
            "领导者由成员选举产生。要更换领导者，请让它宕机；Raft 也可以执行计划切换。"
        )
        .into(),
        ActionError::ManagerDecides => words!(
            lang,
            "The manager chooses the master. To change it, crash the master or start a switchover.",
            "主节点由集群管理器指定。要更换主节点，请让它宕机或执行计划切换。"
        )
        .into(),
        ActionError::IsAMember(target) => {
            let target = name_of(*target);
            say!(
                lang,
                "{target} is already a member. Remove it first.",
                "{target} 已是集群管理器的成员：请先将其移除。"
            )
        }
        ActionError::NotAServer(target) => {
            let target = name_of(*target);
            say!(lang, "{target} is not one of the manager's servers.", "{target} 不是集群管理器的服务器。")
        }
        ActionError::CannotStandAlone(target) => {
            let target = name_of(*target);
            say!(
                lang,
                "{target} can't start a new cluster. That needs an etcd-like member that still has its data.",
                "{target} 无法建立新集群：只有数据完好的 etcd 类成员才可以。"
            )
        }
        ActionError::NoManager => words!(
            lang,
            "This system has no cluster manager for workers to join.",
            "该系统没有可供工作节点加入的集群管理器。"
        )
        .into(),
        ActionError::NoSuchShard(shard) => {
            let number = u32::from(*shard) + 1;
            say!(lang, "This system has no shard {number}.", "该系统中没有分片 {number}。")
        }
        ActionError::ShardHasOwner(shard) => {
            let number = u32::from(*shard) + 1;
            say!(
                lang,
                "Shard {number} has an owner, so there is no data loss to accept.",
                "分片 {number} 有归属节点：无需放弃数据。"
            )
        }
        ActionError::NobodyToOwn(shard) => {
            let number = u32::from(*shard) + 1;
            say!(
                lang,
                "No registered worker can own shard {number}. Start one first.",
                "没有已注册的工作节点可以接管分片 {number}：请先启动一个。"
            )
        }
        ActionError::NoSuchZone(zone) => {
            let zone = u32::from(*zone) + 1;
            say!(lang, "This system has no zone {zone}.", "该系统中没有可用区 {zone}。")
        }
        ActionError::NoTimer(target) => {
            let target = name_of(*target);
            say!(lang, "{target} has no timer running.", "{target} 没有正在计时的定时器。")
        }
        ActionError::NoCandidate => words!(lang,
"Patroni finds no good candidate. It needs a member without nofailover. A switchover also needs a synchronous one in \
             synchronous mode, and a named one in maintenance mode.",
"Patroni 找不到合适的候选人。候选人不能带 nofailover 标签；计划切换在同步模式下还要求是同步备节点，在维护模式下必须指定节点。").into(),
ActionError::NoMessage => words!(lang, "No such message is in flight.", "没有这样的消息正在传输。").into(),
        ActionError::SameMachine => words!(lang, "Both ends are the same machine.", "两端是同一台机器。").into(),
        ActionError::OutOfRange(problem) => {
            let (path, expected) = (&problem.path, problem::expected_of_field(lang, &problem.expected));
            say!(lang, "{path}: expected {expected}.", "{path}：应为 {expected}。")
        }
        ActionError::Groups => words!(lang, "A partition has two to four groups.", "网络分区应有二到四个分组。").into(),
    };
    names.finish(lang, text)
}
