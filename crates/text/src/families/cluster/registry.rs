//! Log messages for a cluster's registry: leases and sessions, shard owners, and watches.

use ha_lab_systems::ha::manager::registry::{Note, Timer};
use ha_lab_systems::ha::message::{Brief, CommandKind, Detail, Kind};

use crate::inspector::log::znodes;
use crate::{Lang, Names, duration};

/// Returns the log message for a note of `actor`.
#[expect(clippy::too_many_lines, reason = "one arm for each note")]
pub fn note(lang: Lang, actor: &str, note: &Note, names: &Names) -> String {
    let (worker, lease_word) = (|index| names.node(index), lease_term(lang, names));
    if names.has_lock
        && let Some(text) = lock(lang, actor, note, names)
    {
        return text;
    }
    match *note {
        Note::Registered { worker: index, lease, sequence: Some(sequence) } => {
            let (worker, node) = (worker(index), node_name(sequence));
            say!(
                lang,
                "{actor} registers worker {worker} with {lease_word} {lease} and ephemeral node {node}.",
                "{actor} 注册工作节点 {worker}，{lease_word} {lease}，临时顺序节点为 {node}。"
            )
        }
        Note::Registered { worker: index, lease, sequence: None } => {
            let worker = worker(index);
            say!(
                lang,
                "{actor} registers worker {worker} with {lease_word} {lease}.",
                "{actor} 注册工作节点 {worker}，{lease_word} {lease}。"
            )
        }
        Note::Expired { worker: index, lease, silent_us } => {
            let (worker, silent) = (worker(index), duration(lang, silent_us));
            say!(
                lang,
                "{actor} expires {worker}'s {lease_word} {lease}: no keep-alive for {silent}.",
                "{actor} 判定 {worker} 的{lease_word} {lease} 过期：已有 {silent}没有收到保活消息。"
            )
        }
        Note::Queued { worker: index, behind } => {
            let worker = worker(index);
            say!(
                lang,
                "{actor} still has {worker}'s old {lease_word} {behind}, so {worker} waits until that expires.",
                "{actor} 仍保留着 {worker} 的旧{lease_word} {behind}，{worker} 要等它过期。"
            )
        }
        Note::Revoked { worker: index, lease } => {
            let worker = worker(index);
            say!(
                lang,
                "{actor} deregisters {worker}: {lease_word} {lease} is revoked.",
                "{actor} 注销工作节点 {worker}：{lease_word} {lease} 已撤销。"
            )
        }
        Note::Assigned { .. }
        | Note::Spared { .. }
        | Note::Vacant { .. }
        | Note::HandedOver { .. }
        | Note::Moving { .. }
        | Note::Lost { .. }
        | Note::LossAccepted { .. } => owner(lang, actor, note, names),
        Note::Emptied { worker: index } => {
            let worker = worker(index);
            say!(
                lang,
                "{actor} removes {worker} from all in-sync sets: its disk was lost.",
                "{actor} 把 {worker} 移出所有同步集：它的磁盘已损坏。"
            )
        }
        Note::Recorded { shard, set } => {
            let (shard, members) = (number(shard), names.members(lang, set.members));
            say!(
                lang,
                "{actor} records the in-sync set of shard {shard}: {members}. Only these workers can own it.",
                "{actor} 记录分片 {shard} 的同步集：{members}；只有它们可以接管该分片。"
            )
        }
        Note::Placed { shard, holders } => {
            let (shard, holders) = (number(shard), names.members(lang, holders));
            say!(
                lang,
                "{actor} places the replicas of shard {shard} on {holders}.",
                "{actor} 把分片 {shard} 的副本分配到 {holders}。"
            )
        }
        Note::Draining { worker: index } => {
            let worker = worker(index);
            say!(
                lang,
                "{actor} drains {worker}: its shards move to other workers, and it gets no new ones.",
                "{actor} 开始排空 {worker}：它的分片移交给其他节点，也不再分给它新的分片。"
            )
        }
        Note::Drained { worker: index } => {
            let worker = worker(index);
            say!(
                lang,
                "{actor} has finished draining {worker}, which can now be removed.",
                "{actor} 确认 {worker} 已排空，可以移除。"
            )
        }
        Note::Ready { worker: index } => {
            let worker = worker(index);
            say!(lang, "{actor} can assign shards to {worker} again.", "{actor} 允许重新把分片分给 {worker}。")
        }
        Note::WatchFired { .. }
        | Note::SessionMoved { .. }
        | Note::TooNew { .. }
        | Note::LeaseLost { .. }
        | Note::RenewalFailed { .. }
        | Note::RegistrationTimedOut { .. } => session(lang, actor, note, names),
        Note::Znode { .. } | Note::Waits { .. } | Note::NodeFired { .. } | Note::Coordinates { .. } => {
            znodes::note(lang, actor, note, names)
        }
    }
}

/// Returns the log message for a change of the master's lock, in a system whose only shard has no name.
fn lock(lang: Lang, actor: &str, note: &Note, names: &Names) -> Option<String> {
    Some(match *note {
        Note::Assigned { worker, token, .. } | Note::HandedOver { to: worker, token, .. } => {
            let node = names.node(worker);
            say!(
                lang,
                "{actor} grants the lease to {node}, with fencing token {token}.",
                "{actor} 把租约授予 {node}，隔离令牌 {token}。"
            )
        }
        Note::Spared { worker, .. } => {
            let node = names.node(worker);
            say!(
                lang,
                "{actor} keeps {node} as master: its lease has expired, but it can still reach all standbys (failsafe mode).",
                "{actor} 让 {node} 继续担任主节点：租约已过期，但它仍能连通所有备节点（故障保护模式）。"
            )
        }
        Note::Vacant { .. } if names.races_for_lease => {
            say!(lang, "{actor} records that the lease is free.", "{actor} 记录租约已空出。")
        }
        Note::Vacant { .. } => say!(
            lang,
            "{actor} can't grant the lease: no live node is known to have all of the data.",
            "{actor} 无法授予租约：没有确定拥有全部数据的存活节点。"
        ),
        Note::Moving { to, .. } => {
            let to = names.node(to);
            say!(
                lang,
                "{actor} asks the master to hand the lease over to {to}.",
                "{actor} 要求主节点把租约移交给 {to}。"
            )
        }
        _ => return None,
    })
}

/// Returns the log message for a change of a shard's owner.
fn owner(lang: Lang, actor: &str, note: &Note, names: &Names) -> String {
    match *note {
        Note::Assigned { shard, worker, token } => {
            let (shard, worker) = (number(shard), names.node(worker));
            say!(
                lang,
                "{actor} assigns shard {shard} to {worker}, with fencing token {token}.",
                "{actor} 把分片 {shard} 分配给 {worker}，隔离令牌 {token}。"
            )
        }
        Note::Spared { shard, worker, .. } => {
            let (shard, worker) = (number(shard), names.node(worker));
            say!(
                lang,
                "{actor} leaves shard {shard} with {worker}: its lease has expired, but it can still reach all \
                 replicas (failsafe mode).",
                "{actor} 让 {worker} 继续持有分片 {shard}：租约已过期，但它仍能连通所有副本（故障保护模式）。"
            )
        }
        Note::Vacant { shard, .. } if names.races_for_lease => {
            let shard = number(shard);
            say!(lang, "{actor} records that shard {shard} has no owner.", "{actor} 记录分片 {shard} 已无归属。")
        }
        Note::Vacant { shard, .. } => {
            let shard = number(shard);
            say!(
                lang,
                "{actor} can't assign shard {shard}: no live worker is known to have all of its data.",
                "{actor} 无法分配分片 {shard}：没有确定拥有其全部数据的存活节点。"
            )
        }
        Note::Lost { shard } => {
            let shard = number(shard);
            say!(
                lang,
                "{actor} can't assign shard {shard}: its last in-sync replica is lost, along with acknowledged \
                 writes. An operator has to intervene.",
                "{actor} 无法分配分片 {shard}：最后一个同步副本已损坏，已确认的写入随之丢失，需要人工介入。"
            )
        }
        Note::LossAccepted { shard, worker } => {
            let (shard, worker) = (number(shard), names.node(worker));
            say!(
                lang,
                "{actor} restarts shard {shard} from the data on {worker}: the operator has accepted the data loss.",
                "{actor} 用 {worker} 上现有的数据恢复分片 {shard}：值班人员已接受数据丢失。"
            )
        }
        Note::HandedOver { shard, from, to, token } => {
            let (shard, from, to) = (number(shard), names.node(from), names.node(to));
            say!(
                lang,
                "{actor} moves shard {shard} from {from} to {to}, with fencing token {token}.",
                "{actor} 把分片 {shard} 分配给 {to}，隔离令牌 {token}：{from} 已主动移交。"
            )
        }
        Note::Moving { shard, to } => {
            let (shard, to) = (number(shard), names.node(to));
            say!(
                lang,
                "{actor} asks the owner of shard {shard} to hand it over to {to}.",
                "{actor} 要求分片 {shard} 的归属节点把它移交给 {to}。"
            )
        }
        _ => String::new(),
    }
}

/// Returns the log message for a change in a worker's or balancer's session.
fn session(lang: Lang, actor: &str, note: &Note, names: &Names) -> String {
    let lease_word = lease_term(lang, names);
    match *note {
        Note::WatchFired { revision } => say!(
            lang,
            "{actor}'s watch fires: the registry has changed to revision {revision}.",
            "{actor} 的监听触发：注册表有变化，修订号 {revision}。"
        ),
        Note::SessionMoved { member } => {
            let member = names.name(lang, member);
            say!(
                lang,
                "{actor} switches to {member}: the previous member timed out or was unavailable.",
                "{actor} 改连 {member}：之前的成员超时或不可用。"
            )
        }
        Note::TooNew { client, seen, mine } => {
            let client = names.name(lang, client);
            say!(
                lang,
                "{actor} rejects {client}, which has seen revision {seen}: its own revision is only {mine}.",
                "{actor} 拒绝 {client}：对方已见过修订号 {seen}，而本地只到 {mine}。"
            )
        }
        Note::LeaseLost { lease, told: true } => say!(
            lang,
            "{actor} learns that its {lease_word} {lease} is revoked. It releases its shards and registers again.",
            "{actor} 得知自己的{lease_word} {lease} 已被撤销，释放所有分片并重新注册。"
        ),
        Note::RenewalFailed { lease, tried_us } => {
            let tried = crate::length(lang, tried_us);
            say!(
                lang,
                "{actor} gives up its {lease_word} {lease} after trying to renew it for {tried}.",
                "{actor} 放弃自己的{lease_word} {lease}：重试了 {tried} 仍未能续期。"
            )
        }
        Note::RegistrationTimedOut { tried_us } => {
            let tried = crate::length(lang, tried_us);
            say!(
                lang,
                "{actor} exits: it could not register within {tried} of its start (initial.broker.registration.timeout.ms).",
                "{actor} 退出：启动后 {tried}内未能完成注册（initial.broker.registration.timeout.ms）。"
            )
        }
        Note::LeaseLost { lease, told: false } => say!(
            lang,
            "{actor} stops using its {lease_word} {lease}: by its local clock, it has expired.",
            "{actor} 停止使用自己的{lease_word} {lease}：按本地时钟它已过期。"
        ),
        _ => String::new(),
    }
}

/// Returns the name of a worker's ephemeral sequential znode. As in ZooKeeper, the sequence number has ten digits.
pub fn node_name(sequence: u32) -> String {
    format!("worker-{sequence:010}")
}

/// Returns "lease" or "session", whichever the system uses.
pub(crate) fn lease_term(lang: Lang, names: &Names) -> &'static str {
    if names.sessions || names.has_lock { words!(lang, "session", "会话") } else { words!(lang, "lease", "租约") }
}

/// Returns a shard's displayed number, which starts at 1.
fn number(shard: u8) -> u32 {
    u32::from(shard) + 1
}

/// Returns the short name of a message kind.
pub fn kind(lang: Lang, kind: Kind) -> &'static str {
    match kind {
        Kind::Watch => words!(lang, "watch request", "监听请求"),
        Kind::Map => words!(lang, "registry", "注册表"),
        Kind::WatchFired => words!(lang, "watch event", "监听事件"),
        Kind::KeepAlive => words!(lang, "keep-alive", "保活"),
        Kind::Kept => words!(lang, "keep-alive response", "保活响应"),
        Kind::LeaseGone => words!(lang, "lease or session expired", "租约或会话已过期"),
        Kind::Order => words!(lang, "registry update", "注册表更新"),
        Kind::Ordered => words!(lang, "update result", "更新结果"),
        Kind::Look => words!(lang, "znode query", "znode 查询"),
        Kind::Found => words!(lang, "znode response", "znode 响应"),
        Kind::NodeFired => words!(lang, "znode watch event", "znode 监听事件"),
        Kind::Unavailable => words!(lang, "“no leader” response", "“没有领导者”响应"),
        _ => words!(lang, "“member is behind” response", "“成员数据落后”响应"),
    }
}

/// Describes a registry message with its key fields. Returns `None` for other messages.
pub fn message(lang: Lang, brief: &Brief, names: &Names) -> Option<String> {
    let Brief { kind: message_kind, epoch, number: argument, .. } = *brief;
    let detail = brief.detail();
    let lease_word = lease_term(lang, names);
    let details = match message_kind {
        Kind::Watch => say!(lang, "from revision {argument}", "从修订号 {argument} 起"),
        Kind::Map | Kind::WatchFired => say!(lang, "revision {argument}", "修订号 {argument}"),
        Kind::KeepAlive if let Detail::Lease(lease) = detail => {
            say!(lang, "no. {argument}, {lease_word} {lease}", "编号 {argument}，{lease_word} {lease}")
        }
        Kind::KeepAlive => say!(lang, "no. {argument}, nothing to renew", "编号 {argument}，无需续期"),
        Kind::Kept => say!(lang, "no. {argument}", "编号 {argument}"),
        Kind::LeaseGone => say!(lang, "{lease_word} {argument}", "{lease_word} {argument}"),
        Kind::Order if let Detail::Command(command) = detail => {
            order(lang, (epoch, argument as u8, command), lease_word)
        }
        Kind::Ordered if detail == Detail::Succeeded => {
            say!(lang, "done, revision {argument}", "完成，修订号 {argument}")
        }
        Kind::Ordered => words!(lang, "rejected", "拒绝").into(),
        Kind::Look | Kind::Found | Kind::NodeFired => znodes::details(lang, brief),
        Kind::Unavailable | Kind::TooNew => return Some(kind(lang, message_kind).into()),
        _ => return super::ensemble::message(lang, brief, names),
    };
    let name = kind(lang, message_kind);
    Some(say!(lang, "{name} ({details})", "{name}（{details}）"))
}

/// Describes a registry command.
fn order(lang: Lang, (token, argument, kind): (u32, u8, CommandKind), lease_word: &str) -> String {
    let (worker, shard) = (char::from(b'A'.saturating_add(argument)), number(argument));
    match kind {
        CommandKind::Grant | CommandKind::Resume => say!(lang, "register {worker}", "注册 {worker}"),
        CommandKind::Revoke | CommandKind::Lapse => {
            say!(lang, "revoke {lease_word} {token} of {worker}", "撤销 {worker} 的{lease_word} {token}")
        }
        CommandKind::Record => {
            say!(lang, "in-sync set of shard {shard}, token {token}", "分片 {shard} 的同步集，令牌 {token}")
        }
        CommandKind::HandOver => say!(lang, "hand over shard {shard}, token {token}", "移交分片 {shard}，令牌 {token}"),
        CommandKind::Drain => say!(lang, "drain {worker}", "排空 {worker}"),
        CommandKind::AcceptLoss => say!(lang, "accept the loss of shard {shard}", "接受分片 {shard} 的数据丢失"),
        CommandKind::Create => say!(lang, "create a znode for {worker}", "为 {worker} 创建 znode"),
        CommandKind::Set => say!(lang, "set a znode for {worker}", "为 {worker} 更新 znode"),
        CommandKind::Delete => say!(lang, "delete a znode of {worker}", "删除 {worker} 的 znode"),
        CommandKind::RevokeAll => say!(lang, "revoke each expired {lease_word}", "撤销所有已过期的{lease_word}"),
        CommandKind::Unfit => say!(lang, "{worker} must not be master", "{worker} 不能担任主节点"),
        CommandKind::Fit => say!(lang, "{worker} may be master", "{worker} 可以担任主节点"),
        CommandKind::Position => {
            say!(lang, "record the master's log position, token {token}", "记录主节点的日志位置，令牌 {token}")
        }
        CommandKind::Patroni => say!(lang, "write a key of Patroni, token {token}", "写入 Patroni 的键，令牌 {token}"),
        CommandKind::Acquire => say!(lang, "acquire the lease for {worker}", "为 {worker} 获取租约"),
        CommandKind::Undrain => say!(lang, "undrain {worker}", "取消排空 {worker}"),
    }
}

/// Returns the name of a registry timer.
pub fn timer(lang: Lang, timer: Timer, names: &Names) -> String {
    match timer {
        Timer::KeepAlive => words!(lang, "next keep-alive", "发送下一次保活").into(),
        Timer::OwnLease => words!(lang, "lease or session expiry", "本节点的租约或会话到期").into(),
        Timer::Look => words!(lang, "next lease poll", "下一次查询租约").into(),
        Timer::Lease(index) => {
            let worker = names.node(index);
            let lease_word = if names.has_lock { lease_term(lang, names) } else { words!(lang, "lease", "租约") };
            say!(lang, "expiry of {worker}'s {lease_word}", "{worker} 的{lease_word}到期")
        }
        Timer::Retry => words!(lang, "next lease renewal attempt", "下一次重试续约").into(),
        Timer::Registration => words!(lang, "registration timeout", "注册超时").into(),
        Timer::Tick => words!(lang, "next session expiry check", "下一次检查会话过期").into(),
    }
}
