//! Descriptions of upcoming events. Each is the second half of a sentence that starts with the time.

use ha_lab_sim::{Event, MachineId, Micros, Status};
use ha_lab_systems::ha::cluster::registry;
use ha_lab_systems::ha::note::{FencedBy, Note, StepDown};
use ha_lab_systems::ha::{Ha, sentinel};

use super::{countdown, master_word};
use crate::{Lang, Names, Terminology, agent, event};

/// Describes an upcoming key event.
pub(super) fn key_event(lang: Lang, what: &Event<Ha>, names: &Names) -> String {
    let name = |id| names.name(lang, id);
    match what {
        Event::Machine { machine, status: Status::Up, .. } => {
            let who = name(*machine);
            say!(lang, "{who} is up and running again", "{who} 恢复运行")
        }
        Event::Machine { machine, .. } => {
            let who = name(*machine);
            say!(lang, "{who} goes down", "{who} 停机")
        }
        Event::Note { machine, lane, note: traced } => note(lang, *machine, *lane, traced, names),
        other => event(lang, other, names).trim_end_matches(['.', '。']).to_owned(),
    }
}

fn note(lang: Lang, machine: MachineId, lane: u8, note: &Note, names: &Names) -> String {
    let name = |id| names.name(lang, id);
    let (who, master_word) = (name(machine), master_word(lang, names, machine));
    match *note {
        Note::Suspected { master, silent_us } => suspects(lang, &who, &name(master), silent_us),
        Note::NoMaster { silent_us } => {
            let silent = countdown(lang, silent_us);
            say!(
                lang,
                "{who} stops waiting for a {master_word}, after {silent} without one",
                "{who} 等满 {silent}仍不见{master_word}，不再等下去"
            )
        }
        Note::Trusted { master } => {
            let master = name(master);
            say!(lang, "{who} hears {master} again", "{who} 又能收到 {master} 的消息")
        }
        Note::Canvassing { .. } if names.decides_alone => {
            say!(lang, "{who} wants to take over, without asking anybody", "{who} 准备接任，不需要征得同意")
        }
        Note::Canvassing { .. } => say!(lang, "{who} asks the others for their votes", "{who} 向其他成员拉票"),
        Note::OperatorCalled { .. } => words!(lang, "the operator is called", "值班人员接到呼叫").into(),
        Note::OperatorActs { node, .. } => {
            let node = name(node);
            say!(lang, "the operator orders {node} to take over", "值班人员命令 {node} 接任")
        }
        Note::FenceOrdered { target, .. } => {
            let target = name(target);
            say!(lang, "{who} orders {target} to be switched off", "{who} 下令切断 {target} 的电源")
        }
        Note::FenceFailed { target, .. } => {
            let target = name(target);
            say!(
                lang,
                "{who} still has no proof that {target} is off, and must not take over",
                "{who} 仍无法确认 {target} 已断电，还不能接任"
            )
        }
        Note::Fenced { by: FencedBy::PowerCut | FencedBy::Operator, .. } => {
            say!(lang, "{who} knows that the old {master_word} is off", "{who} 确认旧{master_word}已断电")
        }
        Note::Fenced { .. } => say!(
            lang,
            "the old {master_word}'s lease has surely run out, so {who} may take over",
            "旧{master_word}的租约必定已过期，{who} 可以接任"
        ),
        Note::BecameMaster { .. } if let Some(shard) = names.shard(lane, machine, machine) => {
            say!(lang, "{who} takes over shard {shard}", "{who} 接管分片 {shard}")
        }
        Note::BecameMaster { .. } => say!(lang, "{who} becomes the new {master_word}", "{who} 成为新的{master_word}"),
        Note::SteppedDown { why, .. } => steps_down(lang, &who, master_word, why),
        Note::Degraded { on: true, .. } => {
            say!(
                lang,
                "{who} stops waiting for its standbys and confirms writes alone",
                "{who} 不再等备节点，独自确认写入"
            )
        }
        Note::Degraded { on: false, .. } => {
            say!(
                lang,
                "{who} has enough standbys again and waits for them before it confirms a write",
                "{who} 又有了足够的备节点，写入重新等它们确认"
            )
        }
        Note::ShortOfStandbys { on: true } => {
            say!(
                lang,
                "{who} stops taking writes: too few replicas answer",
                "{who} 因为联系得上的副本太少，停止接受写入"
            )
        }
        Note::ShortOfStandbys { on: false } => say!(lang, "{who} takes writes again", "{who} 恢复接受写入"),
        Note::Failsafe { .. } => {
            say!(
                lang,
                "{who} loses contact with the manager, but carries on because all its standbys hear it",
                "{who} 与管理器失联，但因其他副本都能收到它的消息而继续工作"
            )
        }
        Note::SwitchoverFailed { to } => {
            let to = name(to);
            say!(lang, "{who} gives up handing over to {to}", "{who} 放弃移交给 {to}")
        }
        Note::Agent(note) => agent::note(lang, &who, note).trim_end_matches(['.', '。']).to_owned(),
        Note::Registry(note) => registry(lang, &who, &note, names),
        Note::Sentinel(note) => sentinel(lang, &who, note, names),
        _ => routing(lang, &who, note, names).unwrap_or_else(|| {
            let traced = Event::Note { machine, lane, note: *note };
            event(lang, &traced, names).trim_end_matches(['.', '。']).to_owned()
        }),
    }
}

fn suspects(lang: Lang, who: &str, master: &str, silent_us: Micros) -> String {
    if silent_us == 0 {
        return say!(lang, "{who} finds its connection to {master} closed", "{who} 发现与 {master} 的连接已断开");
    }
    let silent = countdown(lang, silent_us);
    say!(
        lang,
        "{who} gives up on {master}, after {silent} without a word from it",
        "{who} 因为 {silent}没收到 {master} 的消息，认定它已失效"
    )
}

/// Describes a change in where a client, proxy or balancer sends requests. Returns `None` for any other note.
fn routing(lang: Lang, who: &str, note: &Note, names: &Names) -> Option<String> {
    let name = |id| names.name(lang, id);
    Some(match *note {
        Note::Routed { to, .. } => {
            let to = name(to);
            say!(lang, "{who} sends writes to {to}", "{who} 改把写请求发给 {to}")
        }
        Note::Health { node, up: true } => {
            let node = name(node);
            say!(lang, "{who} sends requests to {node} again", "{who} 重新把请求发给 {node}")
        }
        Note::Health { node, up: false } => {
            let node = name(node);
            say!(
                lang,
                "{who} gives up on {node}: it has failed its health checks",
                "{who} 摘除 {node}，因为它没有通过健康检查"
            )
        }
        Note::Panics { on: true } => {
            say!(
                lang,
                "{who} sends requests to all nodes, healthy or not",
                "{who} 不再区分健康与否，把请求分给所有节点"
            )
        }
        Note::Panics { on: false } => {
            say!(lang, "{who} sends requests to healthy nodes only", "{who} 恢复为只把请求分给健康的节点")
        }
        Note::Ejected { node, .. } => {
            let node = name(node);
            say!(
                lang,
                "{who} sends {node} no more requests: too many failed there",
                "{who} 因为请求接连失败而摘除 {node}"
            )
        }
        Note::Reinstated { node } => {
            let node = name(node);
            say!(lang, "{who} gives {node} another chance", "{who} 让 {node} 重新接受请求")
        }
        Note::NobodyIn => say!(lang, "{who} has nobody left to send requests to", "{who} 已没有可用的节点"),
        _ => return None,
    })
}

fn steps_down(lang: Lang, who: &str, master_word: &str, why: StepDown) -> String {
    match why {
        StepDown::LeaseLost => {
            say!(lang, "{who}'s lease runs out, and it stops taking writes", "{who} 的租约到期，停止接受写入")
        }
        StepDown::NoQuorum => {
            say!(lang, "{who} notices that it has no majority, and steps down", "{who} 发觉自己失去了多数派，主动退位")
        }
        StepDown::NewerEpoch | StepDown::Replaced | StepDown::Outranked => {
            say!(
                lang,
                "{who} learns that there is another {master_word}, and steps down",
                "{who} 得知已有别的{master_word}，主动退位"
            )
        }
        StepDown::Handover => say!(lang, "{who} hands over", "{who} 移交角色"),
        StepDown::RenewalFailed => {
            say!(lang, "{who} gives up renewing its lease, and stops taking writes", "{who} 续约失败，停止接受写入")
        }
        StepDown::StandbyUnreachable => say!(
            lang,
            "{who} finds a standby unreachable in failsafe mode, and steps down",
            "{who} 在故障保护模式下联系不上某个备节点，降为备节点"
        ),
        StepDown::Restore
        | StepDown::DiskFailed
        | StepDown::Removed
        | StepDown::Stopped
        | StepDown::DatabaseCrashed => {
            say!(lang, "{who} is no longer {master_word}", "{who} 不再是{master_word}")
        }
    }
}

fn registry(lang: Lang, who: &str, note: &registry::Note, names: &Names) -> String {
    let is_session = names.manager.is_some_and(|(dialect, _)| dialect == Terminology::Zab);
    let claim = if is_session { words!(lang, "session", "会话") } else { words!(lang, "lease", "租约") };
    match *note {
        registry::Note::Expired { worker, silent_us, .. } => {
            let (worker, silent) = (names.node(worker), countdown(lang, silent_us));
            say!(
                lang,
                "the manager ends {worker}'s {claim}, after {silent} without a word from it",
                "{worker} 失联满 {silent}，集群管理器收回它的{claim}"
            )
        }
        registry::Note::Assigned { shard, worker, .. } | registry::Note::HandedOver { shard, to: worker, .. } => {
            let worker = names.node(worker);
            let shard = u32::from(shard) + 1;
            if names.shards > 1 {
                say!(lang, "the manager gives shard {shard} to {worker}", "集群管理器把分片 {shard} 交给 {worker}")
            } else {
                say!(lang, "the manager makes {worker} the master", "集群管理器指定 {worker} 为主节点")
            }
        }
        registry::Note::Spared { worker, .. } => {
            let worker = names.node(worker);
            say!(
                lang,
                "the manager lets {worker} go on, because all others hear it",
                "集群管理器让 {worker} 继续工作，因为其他副本都能收到它的消息"
            )
        }
        registry::Note::Vacant { shard, .. } => {
            let shard = u32::from(shard) + 1;
            if names.shards > 1 {
                say!(
                    lang,
                    "shard {shard} belongs to nobody: no running worker has all of its data",
                    "分片 {shard} 无归属，因为没有运行中的节点拥有它的全部数据"
                )
            } else {
                words!(
                    lang,
                    "nobody may take over: no running worker has all of the data",
                    "谁也不能接任，因为没有运行中的节点拥有全部数据"
                )
                .into()
            }
        }
        _ => say!(lang, "{who}'s {claim} runs out", "{who} 的{claim}到期"),
    }
}

fn sentinel(lang: Lang, who: &str, note: sentinel::Note, names: &Names) -> String {
    use sentinel::Note as SentinelNote;
    let name = |id| names.name(lang, id);
    match note {
        SentinelNote::ObjectivelyDown { master, agree, .. } => {
            let master = name(master);
            say!(lang, "{agree} Sentinels agree that {master} is down", "{agree} 个哨兵一致认为 {master} 已下线")
        }
        SentinelNote::Elected { .. } => {
            say!(lang, "{who} is elected to carry out the failover", "{who} 当选，由它执行故障切换")
        }
        SentinelNote::Selected { node } => {
            let node = name(node);
            say!(lang, "{who} chooses {node} as the new master", "{who} 选中 {node} 作为新的主节点")
        }
        SentinelNote::Promoted { node } => {
            let node = name(node);
            say!(lang, "{who} tells clients that {node} is the master", "{who} 告诉客户端 {node} 是主节点")
        }
        SentinelNote::Switched { to, .. } => {
            let to = name(to);
            say!(lang, "{who} learns that {to} is the master", "{who} 得知 {to} 是主节点")
        }
        SentinelNote::Waits { .. } => {
            say!(lang, "{who} waits, because the last attempt was too recent", "{who} 因为距上次尝试太近而先等待")
        }
        SentinelNote::Aborted { .. } => say!(lang, "{who} gives up its failover", "{who} 放弃本次故障切换"),
        SentinelNote::Tilt { on: true } => {
            say!(lang, "{who} distrusts its own clock and only watches", "{who} 不再信任自己的时钟，只监视、不行动")
        }
        SentinelNote::Tilt { on: false } => say!(lang, "{who} acts again", "{who} 恢复行动"),
        SentinelNote::TriesFailover { .. } | SentinelNote::MadeReplica { .. } => {
            say!(lang, "{who} goes on with its failover", "{who} 继续故障切换")
        }
    }
}
