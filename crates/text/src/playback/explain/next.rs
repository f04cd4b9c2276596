//! Descriptions of upcoming events. Each is the second half of a sentence that starts with the time.

use ha_lab_sim::{Event, MachineId, Micros, Status};
use ha_lab_systems::ha::manager::registry;
use ha_lab_systems::ha::note::{FencedBy, Note, StepDown};
use ha_lab_systems::ha::protection::BreakerState;
use ha_lab_systems::ha::{Ha, sentinel, service};

use super::{countdown, master_word};
use crate::inspector::log::agent;
use crate::stage::tiers;
use crate::{Lang, Names, Terminology, event};

/// Describes an upcoming key event.
pub(super) fn key_event(lang: Lang, upcoming: &Event<Ha>, names: &Names) -> String {
    let name = |id| names.name(lang, id);
    match upcoming {
        Event::Machine { machine, status: Status::Up, .. } => {
            let actor = name(*machine);
            say!(lang, "{actor} is up and running again", "{actor} 恢复运行")
        }
        Event::Machine { machine, .. } => {
            let actor = name(*machine);
            say!(lang, "{actor} goes down", "{actor} 停机")
        }
        Event::Note { machine, lane, note: logged } => note(lang, *machine, *lane, logged, names),
        other => event(lang, other, names).trim_end_matches(['.', '。']).to_owned(),
    }
}

fn note(lang: Lang, machine: MachineId, lane: u8, note: &Note, names: &Names) -> String {
    let name = |id| names.name(lang, id);
    let (actor, master_word) = (name(machine), master_word(lang, names, machine));
    match *note {
        Note::Suspected { master, silent_us } => suspects(lang, &actor, &name(master), silent_us),
        Note::NoMaster { silent_us } => {
            let silent = countdown(lang, silent_us);
            say!(
                lang,
                "{actor} times out after {silent} without a {master_word}",
                "{actor} 等待{master_word} {silent}后超时"
            )
        }
        Note::Trusted { master } => {
            let master = name(master);
            say!(lang, "{actor} hears from {master} again", "{actor} 重新收到 {master} 的消息")
        }
        Note::Canvassing { .. } if names.decides_alone => {
            say!(lang, "{actor} prepares to take over, without a vote", "{actor} 准备接管，无需投票")
        }
        Note::Canvassing { .. } => say!(lang, "{actor} requests votes", "{actor} 发起选举"),
        Note::OperatorCalled { .. } => words!(lang, "the operator is paged", "值班人员收到告警").into(),
        Note::OperatorActs { node, .. } => {
            let node = name(node);
            say!(lang, "the operator promotes {node}", "值班人员将 {node} 升为主节点")
        }
        Note::FenceOrdered { target, .. } => {
            let target = name(target);
            say!(lang, "{actor} asks for {target} to be powered off", "{actor} 请求切断 {target} 的电源")
        }
        Note::FenceFailed { target, .. } => {
            let target = name(target);
            say!(
                lang,
                "{actor} still can't confirm that {target} is off, so it can't take over",
                "{actor} 仍无法确认 {target} 已断电，不能接管"
            )
        }
        Note::Fenced { by: FencedBy::PowerCut | FencedBy::Operator, .. } => {
            say!(lang, "{actor} confirms that the old {master_word} is off", "{actor} 确认旧{master_word}已断电")
        }
        Note::Fenced { .. } => say!(
            lang,
            "the old {master_word}'s lease expires, so {actor} can take over",
            "旧{master_word}的租约过期，{actor} 可以接管"
        ),
        Note::BecameMaster { .. } if let Some(shard) = names.shard(lane, machine, machine) => {
            say!(lang, "{actor} takes over shard {shard}", "{actor} 接管分片 {shard}")
        }
        Note::BecameMaster { .. } => {
            say!(lang, "{actor} becomes the new {master_word}", "{actor} 成为新的{master_word}")
        }
        Note::SteppedDown { .. } if names.is_scripted => say!(lang, "{actor} steps down", "{actor} 降为备节点"),
        Note::SteppedDown { why, .. } => steps_down(lang, &actor, master_word, why),
        Note::Degraded { on: true, .. } => {
            say!(
                lang,
                "{actor} stops waiting for its standbys before it acknowledges writes",
                "{actor} 不再等待备节点，直接确认写入"
            )
        }
        Note::Degraded { on: false, .. } => {
            say!(
                lang,
                "{actor} has enough standbys again, and waits for them before it acknowledges a write",
                "{actor} 的备节点已恢复，写入重新等待它们确认"
            )
        }
        Note::ShortOfStandbys { on: true } => {
            say!(
                lang,
                "{actor} stops accepting writes: too few replicas are connected",
                "{actor} 因保持连接的副本不足而停止接受写入"
            )
        }
        Note::ShortOfStandbys { on: false } => say!(lang, "{actor} accepts writes again", "{actor} 恢复接受写入"),
        Note::Failsafe { .. } => {
            say!(
                lang,
                "{actor} loses contact with the manager, but stays master because it can reach all its standbys",
                "{actor} 与管理器失联，但仍能连通所有副本，因此继续服务"
            )
        }
        Note::SwitchoverFailed { to } => {
            let to = name(to);
            say!(lang, "{actor} aborts the switchover to {to}", "{actor} 放弃切换到 {to}")
        }
        Note::Agent(note) => agent::note(lang, &actor, note).trim_end_matches(['.', '。']).to_owned(),
        Note::Script(note) => crate::stage::script::note(lang, &actor, note).trim_end_matches(['.', '。']).to_owned(),
        Note::Registry(note) => registry(lang, &actor, &note, names),
        Note::Sentinel(note) => sentinel(lang, &actor, note, names),
        _ => routing(lang, &actor, note, names).unwrap_or_else(|| {
            let logged = Event::Note { machine, lane, note: *note };
            event(lang, &logged, names).trim_end_matches(['.', '。']).to_owned()
        }),
    }
}

fn suspects(lang: Lang, actor: &str, master: &str, silent_us: Micros) -> String {
    if silent_us == 0 {
        return say!(
            lang,
            "{actor} detects that its connection to {master} is closed",
            "{actor} 发现与 {master} 的连接已断开"
        );
    }
    let silent = countdown(lang, silent_us);
    say!(
        lang,
        "{actor} suspects {master}, after {silent} without a message from it",
        "{actor} 因 {silent}没有收到 {master} 的消息，怀疑它已失效"
    )
}

/// Describes a change in where a client, proxy or balancer sends requests. Returns `None` for any other note.
fn routing(lang: Lang, actor: &str, note: &Note, names: &Names) -> Option<String> {
    let name = |id| names.name(lang, id);
    Some(match *note {
        Note::Routed { to, .. } => {
            let to = name(to);
            say!(lang, "{actor} sends writes to {to}", "{actor} 改把写请求发给 {to}")
        }
        Note::Health { node, up: true } => {
            let node = name(node);
            say!(lang, "{actor} sends requests to {node} again", "{actor} 重新把请求发给 {node}")
        }
        Note::Health { node, up: false } => {
            let node = name(node);
            say!(
                lang,
                "{actor} marks {node} as down after failed health checks",
                "{actor} 摘除 {node}，因为它没有通过健康检查"
            )
        }
        Note::Panics { on: true } => {
            say!(
                lang,
                "{actor} sends requests to all nodes, healthy or not",
                "{actor} 不再区分健康与否，把请求分给所有节点"
            )
        }
        Note::Panics { on: false } => {
            say!(lang, "{actor} sends requests to healthy nodes only", "{actor} 恢复为只把请求分给健康的节点")
        }
        Note::Ejected { node, .. } => {
            let node = name(node);
            say!(lang, "{actor} ejects {node} after too many failed requests", "{actor} 因为请求接连失败而摘除 {node}")
        }
        Note::Reinstated { node } => {
            let node = name(node);
            say!(lang, "{actor} returns {node} to rotation", "{actor} 恢复向 {node} 转发请求")
        }
        Note::Service(service::Note::Vrrp { .. }) => say!(lang, "{actor} holds the virtual IP", "{actor} 持有虚拟 IP"),
        Note::Service(service::Note::UsesFront { to }) => {
            let to = name(to);
            say!(lang, "requests from {actor} go to {to}", "{actor} 的请求改发给 {to}")
        }
        Note::Service(service::Note::Breaker { hop, state, .. }) => {
            let callee = tiers::callee(lang, hop);
            let change = match state {
                BreakerState::Open => words!(lang, "opens", "打开"),
                BreakerState::HalfOpen => words!(lang, "lets trial calls through", "放行试探请求"),
                BreakerState::Closed => words!(lang, "closes", "关闭"),
            };
            say!(lang, "the circuit breaker from {actor} to {callee} {change}", "{actor} 对{callee}的熔断器{change}")
        }
        Note::NobodyIn => say!(lang, "{actor} has no available nodes left", "{actor} 已没有可用的节点"),
        _ => return None,
    })
}

fn steps_down(lang: Lang, actor: &str, master_word: &str, why: StepDown) -> String {
    match why {
        StepDown::LeaseLost => {
            say!(lang, "{actor}'s lease expires, and it stops accepting writes", "{actor} 的租约到期，停止接受写入")
        }
        StepDown::NoQuorum => {
            say!(
                lang,
                "{actor} notices that it has no majority, and steps down",
                "{actor} 发现自己失去多数派，主动退位"
            )
        }
        StepDown::NewerEpoch | StepDown::Replaced | StepDown::Outranked => {
            say!(
                lang,
                "{actor} learns that there is another {master_word}, and steps down",
                "{actor} 得知已有别的{master_word}，主动退位"
            )
        }
        StepDown::Handover => say!(lang, "{actor} hands over", "{actor} 移交角色"),
        StepDown::RenewalFailed => {
            say!(lang, "{actor} fails to renew its lease, and stops accepting writes", "{actor} 续约失败，停止接受写入")
        }
        StepDown::StandbyUnreachable => say!(
            lang,
            "{actor} finds a standby unreachable in failsafe mode, and steps down",
            "{actor} 在故障保护模式下联系不上某个备节点，降为备节点"
        ),
        StepDown::Restore
        | StepDown::DiskFailed
        | StepDown::Removed
        | StepDown::Stopped
        | StepDown::DatabaseCrashed => {
            say!(lang, "{actor} is no longer {master_word}", "{actor} 不再是{master_word}")
        }
    }
}

fn registry(lang: Lang, actor: &str, note: &registry::Note, names: &Names) -> String {
    let is_session = names.manager.is_some_and(|(terminology, _)| terminology == Terminology::Zab);
    let lease_word = if is_session { words!(lang, "session", "会话") } else { words!(lang, "lease", "租约") };
    match *note {
        registry::Note::Expired { worker, silent_us, .. } => {
            let (worker, silent) = (names.node(worker), countdown(lang, silent_us));
            say!(
                lang,
                "the manager revokes {worker}'s {lease_word}, after {silent} without a keep-alive",
                "{worker} 失联 {silent}，集群管理器撤销它的{lease_word}"
            )
        }
        registry::Note::Assigned { worker, .. } if names.races_for_lease && names.shards == 1 => {
            let worker = names.node(worker);
            say!(lang, "{worker} acquires the lease", "{worker} 获得租约")
        }
        registry::Note::Vacant { .. } if names.races_for_lease => {
            words!(lang, "the lease becomes free", "租约空出").into()
        }
        registry::Note::Assigned { shard, worker, .. } | registry::Note::HandedOver { shard, to: worker, .. } => {
            let worker = names.node(worker);
            let shard = u32::from(shard) + 1;
            if names.shards > 1 {
                say!(lang, "the manager assigns shard {shard} to {worker}", "集群管理器把分片 {shard} 分配给 {worker}")
            } else {
                say!(lang, "the manager makes {worker} the master", "集群管理器指定 {worker} 为主节点")
            }
        }
        registry::Note::Spared { worker, .. } => {
            let worker = names.node(worker);
            say!(
                lang,
                "the manager keeps {worker} as master, because it can reach all its replicas",
                "{worker} 仍能连通所有副本，集群管理器让它继续服务"
            )
        }
        registry::Note::Vacant { shard, .. } => {
            let shard = u32::from(shard) + 1;
            if names.shards > 1 {
                say!(
                    lang,
                    "shard {shard} is left without an owner: no running worker has all of its data",
                    "分片 {shard} 无归属，因为没有运行中的节点拥有它的全部数据"
                )
            } else {
                words!(
                    lang,
                    "no worker can take over: none that is running has all of the data",
                    "没有节点能接管，因为运行中的节点都没有全部数据"
                )
                .into()
            }
        }
        _ => say!(lang, "{actor}'s {lease_word} expires", "{actor} 的{lease_word}到期"),
    }
}

fn sentinel(lang: Lang, actor: &str, note: sentinel::Note, names: &Names) -> String {
    use sentinel::Note as SentinelNote;
    let name = |id| names.name(lang, id);
    match note {
        SentinelNote::ObjectivelyDown { master, agree, .. } => {
            let master = name(master);
            say!(lang, "{agree} Sentinels agree that {master} is down", "{agree} 个哨兵一致认为 {master} 已下线")
        }
        SentinelNote::Elected { .. } => {
            say!(lang, "{actor} is elected to lead the failover", "{actor} 当选，由它执行故障转移")
        }
        SentinelNote::Selected { node } => {
            let node = name(node);
            say!(lang, "{actor} chooses {node} as the new master", "{actor} 选中 {node} 作为新的主节点")
        }
        SentinelNote::Promoted { node } => {
            let node = name(node);
            say!(lang, "{actor} tells clients that {node} is the master", "{actor} 告诉客户端 {node} 是主节点")
        }
        SentinelNote::Switched { to, .. } => {
            let to = name(to);
            say!(lang, "{actor} learns that {to} is the master", "{actor} 得知 {to} 是主节点")
        }
        SentinelNote::Waits { .. } => {
            say!(lang, "{actor} waits, because the last attempt was too recent", "{actor} 因为距上次尝试太近而先等待")
        }
        SentinelNote::Aborted { .. } => say!(lang, "{actor} aborts the failover", "{actor} 放弃本次故障转移"),
        SentinelNote::Tilt { on: true } => {
            say!(lang, "{actor} enters TILT mode and only monitors", "{actor} 进入 TILT 模式，只监控、不执行操作")
        }
        SentinelNote::Tilt { on: false } => say!(lang, "{actor} exits TILT mode", "{actor} 退出 TILT 模式"),
        SentinelNote::Saved { .. } => say!(lang, "{actor} saves a snapshot", "{actor} 保存快照"),
        SentinelNote::StopCancelled => say!(lang, "{actor} cancels its shutdown", "{actor} 取消关闭"),
        SentinelNote::Loaded { .. } => say!(lang, "{actor} loads its data from its disk", "{actor} 从磁盘加载数据"),
        SentinelNote::TriesFailover { .. } | SentinelNote::MadeReplica { .. } => {
            say!(lang, "{actor} continues the failover", "{actor} 继续故障转移")
        }
    }
}
