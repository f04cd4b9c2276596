//! Log messages for a cluster's registry: leases and sessions, shard owners, and watches.

use ha_lab_systems::ha::cluster::registry::{Note, Timer};
use ha_lab_systems::ha::message::{Brief, Kind};

use super::{Lang, Names, duration, tree};

/// Returns the log message for a note of `actor`.
pub fn note(lang: Lang, actor: &str, note: &Note, names: &Names) -> String {
    let (worker, lease_word) = (|index| names.node(index), claim(lang, names));
    match *note {
        Note::Registered { worker: index, lease, sequence: Some(sequence) } => {
            let (worker, node) = (worker(index), node_name(sequence));
            say!(
                lang,
                "{actor} registers {worker} as a living worker, under {lease_word} {lease}: its ephemeral node is {node}.",
                "{actor} 登记工作节点 {worker}，{lease_word} {lease}，临时顺序节点为 {node}。"
            )
        }
        Note::Registered { worker: index, lease, sequence: None } => {
            let worker = worker(index);
            say!(
                lang,
                "{actor} registers {worker} as a living worker, under {lease_word} {lease}.",
                "{actor} 登记工作节点 {worker}，{lease_word} {lease}。"
            )
        }
        Note::Expired { worker: index, lease, silent_us } => {
            let (worker, silent) = (worker(index), duration(lang, silent_us));
            say!(
                lang,
                "{actor} has {lease_word} {lease} of {worker} revoked: nothing heard of it for {silent}.",
                "{actor} 发起撤销 {worker} 的{lease_word} {lease}：已有 {silent}没有收到它的消息。"
            )
        }
        Note::Revoked { worker: index, lease } => {
            let worker = worker(index);
            say!(
                lang,
                "{actor} strikes {worker} off the list of living workers: {lease_word} {lease} is revoked.",
                "{actor} 把 {worker} 从存活的工作节点中除名：{lease_word} {lease} 已撤销。"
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
                "{actor} no longer counts {worker} among those that have all data: its disk was lost.",
                "{actor} 不再把 {worker} 算作数据完整的节点：它的磁盘已损坏。"
            )
        }
        Note::Recorded { shard, set } => {
            let (shard, members) = (number(shard), names.members(lang, set.members));
            say!(
                lang,
                "{actor} records the in-sync set of shard {shard}: {members}; only these may own it.",
                "{actor} 记录分片 {shard} 的同步集：{members}；只有它们可以接管该分片。"
            )
        }
        Note::Placed { shard, holders } => {
            let (shard, holders) = (number(shard), names.members(lang, holders));
            say!(
                lang,
                "{actor} has the data of shard {shard} held by {holders}.",
                "{actor} 安排由 {holders} 保存分片 {shard} 的数据。"
            )
        }
        Note::Draining { worker: index } => {
            let worker = worker(index);
            say!(
                lang,
                "{actor} drains {worker}: its shards go to others, and no new ones come.",
                "{actor} 开始排空 {worker}：它的分片移交给其他节点，也不再分给它新的分片。"
            )
        }
        Note::Drained { worker: index } => {
            let worker = worker(index);
            say!(
                lang,
                "{actor} finds {worker} empty: it owns and holds nothing any more, and can be removed.",
                "{actor} 确认 {worker} 已排空：它不再拥有或保存任何分片，可以移除。"
            )
        }
        Note::Ready { worker: index } => {
            let worker = worker(index);
            say!(lang, "{actor} lets {worker} have shards again.", "{actor} 允许重新把分片分给 {worker}。")
        }
        Note::WatchFired { .. }
        | Note::SessionMoved { .. }
        | Note::TooNew { .. }
        | Note::ClaimLost { .. }
        | Note::RenewalFailed { .. } => session(lang, actor, note, names),
        Note::Znode { .. } | Note::Waits { .. } | Note::NodeFired { .. } | Note::Coordinates { .. } => {
            tree::note(lang, actor, note, names)
        }
    }
}

/// Returns the log message for a change of a shard's owner.
fn owner(lang: Lang, actor: &str, note: &Note, names: &Names) -> String {
    match *note {
        Note::Assigned { shard, worker, token } => {
            let (shard, worker) = (number(shard), names.node(worker));
            say!(
                lang,
                "{actor} gives shard {shard} to {worker}, under fencing token {token}.",
                "{actor} 把分片 {shard} 分配给 {worker}，隔离令牌 {token}。"
            )
        }
        Note::Spared { shard, worker, .. } => {
            let (shard, worker) = (number(shard), names.node(worker));
            say!(
                lang,
                "{actor} leaves shard {shard} with {worker}: its claim has run out, but all others that hold the data hear it \
                 (failsafe mode).",
                "{actor} 让 {worker} 继续拥有分片 {shard}：租约虽已到期，但保存该分片的其他节点都能收到它的心跳（故障保护模式）。"
            )
        }
        Note::Vacant { shard, .. } => {
            let shard = number(shard);
            say!(
                lang,
                "{actor} has nobody to give shard {shard} to: no live worker is known to have all of its data.",
                "{actor} 找不到可以接管分片 {shard} 的节点：存活的工作节点中，没有一个确定拥有它的全部数据。"
            )
        }
        Note::Lost { shard } => {
            let shard = number(shard);
            say!(
                lang,
                "{actor} has nobody left for shard {shard}: the last disk known to have all of its data is lost, and \
                 acknowledged writes with it. An operator has to decide.",
                "{actor} 再也找不到可以接管分片 {shard} 的节点：最后一块确定拥有全部数据的磁盘已损坏，已确认的写入也随之丢失，\
                 只能由值班人员决定。"
            )
        }
        Note::LossAccepted { shard, worker } => {
            let (shard, worker) = (number(shard), names.node(worker));
            say!(
                lang,
                "{actor} has shard {shard} begin anew with what {worker} has of it: the operator has accepted that the rest \
                 is lost.",
                "{actor} 让分片 {shard} 以 {worker} 现有的数据重新开始：值班人员已接受其余数据的丢失。"
            )
        }
        Note::HandedOver { shard, from, to, token } => {
            let (shard, from, to) = (number(shard), names.node(from), names.node(to));
            say!(
                lang,
                "{actor} gives shard {shard} to {to}, under fencing token {token}: {from} has handed it over.",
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
    let lease_word = claim(lang, names);
    match *note {
        Note::WatchFired { revision } => say!(
            lang,
            "the watch of {actor} fires: the registry has changed, revision {revision}.",
            "{actor} 的监听触发：登记表有变化，修订号 {revision}。"
        ),
        Note::SessionMoved { member } => {
            let member = names.name(lang, member);
            say!(
                lang,
                "{actor} goes on with {member}: the member that it talked to was silent, or could not help.",
                "{actor} 改与 {member} 通信：之前的成员没有响应，或无法服务。"
            )
        }
        Note::TooNew { client, seen, mine } => {
            let client = names.name(lang, client);
            say!(
                lang,
                "{actor} refuses {client}, which has seen revision {seen}: its own is {mine}, and no client may go back in \
                 time.",
                "{actor} 拒绝 {client}：对方已见过修订号 {seen}，而自己只到 {mine}，不能让它看到更旧的状态。"
            )
        }
        Note::ClaimLost { lease, told: true } => say!(
            lang,
            "{actor} is told that its {lease_word} {lease} is revoked: it owns nothing any more, and registers anew.",
            "{actor} 得知自己的{lease_word} {lease} 已被撤销：不再拥有任何分片，并重新登记。"
        ),
        Note::RenewalFailed { lease, tried_us } => {
            let tried = super::length(lang, tried_us);
            say!(
                lang,
                "{actor} gives up its {lease_word} {lease}: it has tried to renew it for {tried}.",
                "{actor} 放弃自己的{lease_word} {lease}：重试了 {tried} 仍未能续期。"
            )
        }
        Note::ClaimLost { lease, told: false } => say!(
            lang,
            "{actor} gives up its {lease_word} {lease}: its own clock says that it has run out, and was not renewed.",
            "{actor} 放弃自己的{lease_word} {lease}：按本机时钟它已到期，且未能续期。"
        ),
        _ => String::new(),
    }
}

/// Returns the name of a worker's ephemeral sequential znode. As in ZooKeeper, the sequence number has ten digits.
pub fn node_name(sequence: u32) -> String {
    format!("worker-{sequence:010}")
}

/// Returns "lease" or "session", whichever the system uses.
pub(super) fn claim(lang: Lang, names: &Names) -> &'static str {
    if names.sessions { words!(lang, "session", "会话") } else { words!(lang, "lease", "租约") }
}

/// Returns a shard's displayed number, which starts at 1.
fn number(shard: u8) -> u32 {
    u32::from(shard) + 1
}

/// Returns the short name of a message kind.
pub fn kind(lang: Lang, kind: Kind) -> &'static str {
    match kind {
        Kind::Watch => words!(lang, "watch request", "监听请求"),
        Kind::Map => words!(lang, "registry", "登记表"),
        Kind::WatchFired => words!(lang, "watch event", "监听事件"),
        Kind::KeepAlive => words!(lang, "keep-alive", "保活"),
        Kind::Kept => words!(lang, "keep-alive answered", "保活响应"),
        Kind::ClaimGone => words!(lang, "claim gone", "租约或会话已失效"),
        Kind::Order => words!(lang, "registry order", "登记变更"),
        Kind::Ordered => words!(lang, "order result", "变更结果"),
        Kind::Look => words!(lang, "znode query", "znode 查询"),
        Kind::Found => words!(lang, "znode answer", "znode 响应"),
        Kind::NodeFired => words!(lang, "znode watch event", "znode 监听事件"),
        Kind::Unavailable => words!(lang, "answer “no leader”", "响应“没有领导者”"),
        _ => words!(lang, "answer “you know more”", "响应“你见过更新的状态”"),
    }
}

/// Describes a registry message with its key fields. Returns `None` for other messages.
pub fn message(lang: Lang, brief: &Brief, names: &Names) -> Option<String> {
    let Brief { kind: message_kind, epoch, number: argument, count, .. } = *brief;
    let lease_word = claim(lang, names);
    let details = match message_kind {
        Kind::Watch => say!(lang, "from revision {argument} on", "从修订号 {argument} 起"),
        Kind::Map | Kind::WatchFired => say!(lang, "revision {argument}", "修订号 {argument}"),
        Kind::KeepAlive if count == 0 => say!(lang, "no. {argument}, nothing to renew", "编号 {argument}，无需续期"),
        Kind::KeepAlive => say!(lang, "no. {argument}, {lease_word} {count}", "编号 {argument}，{lease_word} {count}"),
        Kind::Kept => say!(lang, "no. {argument}", "编号 {argument}"),
        Kind::ClaimGone => say!(lang, "{lease_word} {argument}", "{lease_word} {argument}"),
        Kind::Order => order(lang, (epoch, argument as u8, count), lease_word),
        Kind::Ordered if count == 1 => say!(lang, "done, revision {argument}", "完成，修订号 {argument}"),
        Kind::Ordered => words!(lang, "refused", "拒绝").into(),
        Kind::Look | Kind::Found | Kind::NodeFired => tree::details(lang, brief),
        Kind::Unavailable | Kind::TooNew => return Some(kind(lang, message_kind).into()),
        _ => return super::ensemble::message(lang, brief, names),
    };
    let name = kind(lang, message_kind);
    Some(say!(lang, "{name} ({details})", "{name}（{details}）"))
}

/// Describes a registry command. The message summary stores the command's kind in `count`.
fn order(lang: Lang, (token, argument, kind): (u32, u8, u32), lease_word: &str) -> String {
    let (worker, shard) = (char::from(b'A'.saturating_add(argument)), number(argument));
    match kind {
        1 => say!(lang, "register {worker}", "登记 {worker}"),
        2 => say!(lang, "revoke {lease_word} {token} of {worker}", "撤销 {worker} 的{lease_word} {token}"),
        3 => say!(lang, "in-sync set of shard {shard}, token {token}", "分片 {shard} 的同步集，令牌 {token}"),
        4 => say!(lang, "hand over shard {shard}, token {token}", "移交分片 {shard}，令牌 {token}"),
        5 => say!(lang, "drain {worker}", "排空 {worker}"),
        7 => say!(lang, "accept the loss of shard {shard}", "接受分片 {shard} 的数据丢失"),
        8 => say!(lang, "create a znode for {worker}", "为 {worker} 创建 znode"),
        9 => say!(lang, "set a znode for {worker}", "为 {worker} 更新 znode"),
        10 => say!(lang, "delete a znode of {worker}", "删除 {worker} 的 znode"),
        14 => say!(lang, "{worker} must not be master", "{worker} 不能担任主节点"),
        15 => say!(lang, "{worker} may be master", "{worker} 可以担任主节点"),
        16 => say!(lang, "record the master's log position, token {token}", "记录主节点的日志位置，令牌 {token}"),
        _ => say!(lang, "let {worker} have shards again", "恢复给 {worker} 分配分片"),
    }
}

/// Returns the name of a registry timer.
pub fn timer(lang: Lang, timer: Timer, names: &Names) -> String {
    match timer {
        Timer::KeepAlive => words!(lang, "its next keep-alive", "发送下一次保活").into(),
        Timer::Claim => words!(lang, "the end of its claim", "自己的租约或会话到期").into(),
        Timer::Look => words!(lang, "its next look at the others' claims", "下一次查看租约").into(),
        Timer::Lease(index) => {
            let worker = names.node(index);
            say!(lang, "the end of the lease of {worker}", "{worker} 的租约到期")
        }
        Timer::Retry => words!(lang, "the next attempt to renew its lease", "下一次重试续约").into(),
        Timer::Tick => words!(lang, "the next countdown of sessions", "下一次会话倒计时").into(),
    }
}
