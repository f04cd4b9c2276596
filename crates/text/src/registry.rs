//! Log messages for a cluster's registry: leases and sessions, shard owners, and watches.

use ha_lab_systems::ha::cluster::registry::{Note, Timer};
use ha_lab_systems::ha::message::{Brief, Kind};

use super::{Lang, Names, duration, tree};

/// Returns the log message for a note of `who`.
pub fn note(lang: Lang, who: &str, note: &Note, names: &Names) -> String {
    let (worker, claim) = (|index| names.node(index), claim(lang, names));
    match *note {
        Note::Registered { worker: index, lease, sequence: Some(sequence) } => {
            let (worker, node) = (worker(index), node_name(sequence));
            say!(
                lang,
                "{who} registers {worker} as a living worker, under {claim} {lease}: its ephemeral node is {node}.",
                "{who} 登记工作节点 {worker}，{claim} {lease}，临时顺序节点为 {node}。"
            )
        }
        Note::Registered { worker: index, lease, sequence: None } => {
            let worker = worker(index);
            say!(
                lang,
                "{who} registers {worker} as a living worker, under {claim} {lease}.",
                "{who} 登记工作节点 {worker}，{claim} {lease}。"
            )
        }
        Note::Expired { worker: index, lease, silent_us } => {
            let (worker, silent) = (worker(index), duration(lang, silent_us));
            say!(
                lang,
                "{who} has {claim} {lease} of {worker} revoked: nothing heard of it for {silent}.",
                "{who} 发起撤销 {worker} 的{claim} {lease}：已有 {silent}没有收到它的消息。"
            )
        }
        Note::Revoked { worker: index, lease } => {
            let worker = worker(index);
            say!(
                lang,
                "{who} strikes {worker} off the list of living workers: {claim} {lease} is revoked.",
                "{who} 把 {worker} 从存活的工作节点中除名：{claim} {lease} 已撤销。"
            )
        }
        Note::Assigned { .. }
        | Note::Spared { .. }
        | Note::Vacant { .. }
        | Note::HandedOver { .. }
        | Note::Moving { .. }
        | Note::Lost { .. }
        | Note::LossAccepted { .. } => owner(lang, who, note, names),
        Note::Emptied { worker: index } => {
            let worker = worker(index);
            say!(
                lang,
                "{who} no longer counts {worker} among those that have all data: its disk was lost.",
                "{who} 不再把 {worker} 算作数据完整的节点：它的磁盘已损坏。"
            )
        }
        Note::Recorded { shard, set } => {
            let (shard, members) = (number(shard), names.members(lang, set.members));
            say!(
                lang,
                "{who} records the in-sync set of shard {shard}: {members}; only these may own it.",
                "{who} 记录分片 {shard} 的同步集：{members}；只有它们可以接管该分片。"
            )
        }
        Note::Placed { shard, holders } => {
            let (shard, holders) = (number(shard), names.members(lang, holders));
            say!(
                lang,
                "{who} has the data of shard {shard} held by {holders}.",
                "{who} 安排由 {holders} 保存分片 {shard} 的数据。"
            )
        }
        Note::Draining { worker: index } => {
            let worker = worker(index);
            say!(
                lang,
                "{who} drains {worker}: its shards go to others, and no new ones come.",
                "{who} 开始排空 {worker}：它的分片移交给其他节点，也不再分给它新的分片。"
            )
        }
        Note::Drained { worker: index } => {
            let worker = worker(index);
            say!(
                lang,
                "{who} finds {worker} empty: it owns and holds nothing any more, and can be removed.",
                "{who} 确认 {worker} 已排空：它不再拥有或保存任何分片，可以移除。"
            )
        }
        Note::Ready { worker: index } => {
            let worker = worker(index);
            say!(lang, "{who} lets {worker} have shards again.", "{who} 允许重新把分片分给 {worker}。")
        }
        Note::WatchFired { .. }
        | Note::SessionMoved { .. }
        | Note::TooNew { .. }
        | Note::ClaimLost { .. }
        | Note::RenewalFailed { .. } => session(lang, who, note, names),
        Note::Znode { .. } | Note::Waits { .. } | Note::NodeFired { .. } | Note::Coordinates { .. } => {
            tree::note(lang, who, note, names)
        }
    }
}

/// Returns the log message for a change of a shard's owner.
fn owner(lang: Lang, who: &str, note: &Note, names: &Names) -> String {
    match *note {
        Note::Assigned { shard, worker, token } => {
            let (shard, worker) = (number(shard), names.node(worker));
            say!(
                lang,
                "{who} gives shard {shard} to {worker}, under fencing token {token}.",
                "{who} 把分片 {shard} 分配给 {worker}，隔离令牌 {token}。"
            )
        }
        Note::Spared { shard, worker, .. } => {
            let (shard, worker) = (number(shard), names.node(worker));
            say!(
                lang,
                "{who} leaves shard {shard} with {worker}: its claim has run out, but all others that hold the data hear it \
                 (failsafe mode).",
                "{who} 让 {worker} 继续拥有分片 {shard}：租约虽已到期，但保存该分片的其他节点都能收到它的心跳（故障保护模式）。"
            )
        }
        Note::Vacant { shard, .. } => {
            let shard = number(shard);
            say!(
                lang,
                "{who} has nobody to give shard {shard} to: no live worker is known to have all of its data.",
                "{who} 找不到可以接管分片 {shard} 的节点：存活的工作节点中，没有一个确定拥有它的全部数据。"
            )
        }
        Note::Lost { shard } => {
            let shard = number(shard);
            say!(
                lang,
                "{who} has nobody left for shard {shard}: the last disk known to have all of its data is lost, and \
                 acknowledged writes with it. An operator has to decide.",
                "{who} 再也找不到可以接管分片 {shard} 的节点：最后一块确定拥有全部数据的磁盘已损坏，已确认的写入也随之丢失，\
                 只能由值班人员决定。"
            )
        }
        Note::LossAccepted { shard, worker } => {
            let (shard, worker) = (number(shard), names.node(worker));
            say!(
                lang,
                "{who} has shard {shard} begin anew with what {worker} has of it: the operator has accepted that the rest \
                 is lost.",
                "{who} 让分片 {shard} 以 {worker} 现有的数据重新开始：值班人员已接受其余数据的丢失。"
            )
        }
        Note::HandedOver { shard, from, to, token } => {
            let (shard, from, to) = (number(shard), names.node(from), names.node(to));
            say!(
                lang,
                "{who} gives shard {shard} to {to}, under fencing token {token}: {from} has handed it over.",
                "{who} 把分片 {shard} 分配给 {to}，隔离令牌 {token}：{from} 已主动移交。"
            )
        }
        Note::Moving { shard, to } => {
            let (shard, to) = (number(shard), names.node(to));
            say!(
                lang,
                "{who} asks the owner of shard {shard} to hand it over to {to}.",
                "{who} 要求分片 {shard} 的归属节点把它移交给 {to}。"
            )
        }
        _ => String::new(),
    }
}

/// Returns the log message for a change in a worker's or balancer's session.
fn session(lang: Lang, who: &str, note: &Note, names: &Names) -> String {
    let claim = claim(lang, names);
    match *note {
        Note::WatchFired { revision } => say!(
            lang,
            "the watch of {who} fires: the registry has changed, revision {revision}.",
            "{who} 的监听触发：登记表有变化，修订号 {revision}。"
        ),
        Note::SessionMoved { member } => {
            let member = names.name(lang, member);
            say!(
                lang,
                "{who} goes on with {member}: the member that it talked to was silent, or could not help.",
                "{who} 改与 {member} 通信：之前的成员没有响应，或无法服务。"
            )
        }
        Note::TooNew { client, seen, mine } => {
            let client = names.name(lang, client);
            say!(
                lang,
                "{who} refuses {client}, which has seen revision {seen}: its own is {mine}, and no client may go back in \
                 time.",
                "{who} 拒绝 {client}：对方已见过修订号 {seen}，而自己只到 {mine}，不能让它看到更旧的状态。"
            )
        }
        Note::ClaimLost { lease, told: true } => say!(
            lang,
            "{who} is told that its {claim} {lease} is revoked: it owns nothing any more, and registers anew.",
            "{who} 得知自己的{claim} {lease} 已被撤销：不再拥有任何分片，并重新登记。"
        ),
        Note::RenewalFailed { lease, tried_us } => {
            let tried = super::length(lang, tried_us);
            say!(
                lang,
                "{who} gives up its {claim} {lease}: it has tried to renew it for {tried}.",
                "{who} 放弃自己的{claim} {lease}：重试了 {tried} 仍未能续期。"
            )
        }
        Note::ClaimLost { lease, told: false } => say!(
            lang,
            "{who} gives up its {claim} {lease}: its own clock says that it has run out, and was not renewed.",
            "{who} 放弃自己的{claim} {lease}：按本机时钟它已到期，且未能续期。"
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
    let Brief { kind: what, epoch, number: which, count, .. } = *brief;
    let claim = claim(lang, names);
    let details = match what {
        Kind::Watch => say!(lang, "from revision {which} on", "从修订号 {which} 起"),
        Kind::Map | Kind::WatchFired => say!(lang, "revision {which}", "修订号 {which}"),
        Kind::KeepAlive if count == 0 => say!(lang, "no. {which}, nothing to renew", "编号 {which}，无需续期"),
        Kind::KeepAlive => say!(lang, "no. {which}, {claim} {count}", "编号 {which}，{claim} {count}"),
        Kind::Kept => say!(lang, "no. {which}", "编号 {which}"),
        Kind::ClaimGone => say!(lang, "{claim} {which}", "{claim} {which}"),
        Kind::Order => order(lang, (epoch, which as u8, count), claim),
        Kind::Ordered if count == 1 => say!(lang, "done, revision {which}", "完成，修订号 {which}"),
        Kind::Ordered => words!(lang, "refused", "拒绝").into(),
        Kind::Look | Kind::Found | Kind::NodeFired => tree::details(lang, brief),
        Kind::Unavailable | Kind::TooNew => return Some(kind(lang, what).into()),
        _ => return super::ensemble::message(lang, brief, names),
    };
    let name = kind(lang, what);
    Some(say!(lang, "{name} ({details})", "{name}（{details}）"))
}

/// Describes a registry command. The message summary stores the command's kind in `count`.
fn order(lang: Lang, (token, which, kind): (u32, u8, u32), claim: &str) -> String {
    let (worker, shard) = (char::from(b'A'.saturating_add(which)), number(which));
    match kind {
        1 => say!(lang, "register {worker}", "登记 {worker}"),
        2 => say!(lang, "revoke {claim} {token} of {worker}", "撤销 {worker} 的{claim} {token}"),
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
