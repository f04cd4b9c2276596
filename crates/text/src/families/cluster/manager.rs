//! The texts of the cluster manager's box, and what cards and captions say about its record.

use ha_lab_engine::explain::ActualState;
use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::Config;
use ha_lab_systems::ha::product::ProductKind;

use super::cards::shards;
use super::registry::lease_term;
use crate::playback::caption::Step;
use crate::playback::explain::describe_state;
use crate::texts::texts;
use crate::{Lang, Names};

texts! {
    /// The fixed texts.
    ManagerTexts;

    title: "Cluster manager", "集群管理器";
    leases: "Who is alive: leases", "存活节点（租约）";
    sessions: "Who is alive: sessions", "存活节点（会话）";
    ephemeral_nodes: "Who is alive: ephemeral nodes", "存活节点（临时节点）";
    members: "Who is alive", "存活节点";
    queue: "Lock queue: /election", "锁等待队列：/election";
    owners: "Who owns what", "分片归属";
    leader_key: "Who is master", "谁是主节点";
    partition: "Partition 0", "分区 0";
    expired: "expired", "已过期";
    deleted: "deleted", "已删除";
    paused: "not timed", "计时暂停";
    nobody: "nobody", "无";
    data_lost: "data lost", "数据已丢失";
    no_tokens: "no tokens", "不校验令牌";
    leader: "leader", "领导者";
    server: "Manager", "管理器";
    in_sync: "in sync", "同步副本";
    holds_lock: "holds the lock", "持有锁";
    watches_all: "watches all", "监听全部";
    old: "old", "旧";
    new: "new", "新";
    queued: "waits behind the old one", "排在旧记录之后";
    woken: "woken up", "被唤醒";
    own_timer: "stopped by its own timer", "本地租约过期，已停止服务";
    frozen: "No majority: the record is frozen", "没有多数派，记录无法更新";
    no_majority: "No majority", "没有多数派";
    electing: "No leader: nothing can expire", "没有领导者，计时暂停";
    full: "Full", "已满";
    rejects_writes: "Full: it rejects all writes", "存储已满，拒绝所有写入";
    no_leader: "No leader", "没有领导者";
    out_of_date: "Out of date", "已过时";
    refused: "Refused old token", "已拒绝旧令牌";

    notify: "notify", "通知";
    watches_owners: "watches the owners", "监听分片归属";
    keep_alives: "keep-alives", "续约";
    see_cluster: "Cluster example", "集群示例";
}

/// Returns the fixed texts.
pub fn texts(lang: Lang) -> &'static ManagerTexts {
    match lang {
        Lang::En => &ManagerTexts::EN,
        Lang::Zh => &ManagerTexts::ZH,
    }
}

/// Says how the record is replicated.
pub fn stored_on(lang: Lang, servers: usize, needed: usize) -> String {
    if servers == 1 {
        return words!(lang, "Stored on one server", "只存在一台服务器上").into();
    }
    say!(lang, "Stored on {servers} servers; {needed} must agree", "共 {servers} 台服务器，多数派为 {needed} 台")
}

/// Formats the time left on an entry, in whole seconds.
pub fn expires_in(lang: Lang, left_us: Micros) -> String {
    let seconds = ((left_us + 500_000) / 1_000_000).max(1);
    if left_us == 0 {
        texts(lang).expired.into()
    } else {
        say!(lang, "expires in {seconds} s", "{seconds} 秒后过期")
    }
}

/// Like [`expires_in`], for a worker's card.
pub fn lease_expires_in(lang: Lang, left_us: Micros, names: &Names) -> String {
    let (lease, expires) = (lease_term(lang, names), expires_in(lang, left_us));
    if lang == Lang::Zh && left_us == 0 { format!("{lease}{expires}") } else { format!("{lease} {expires}") }
}

/// Says that a worker has registered again, for its card.
pub fn waits_for_old_lease(lang: Lang, names: &Names) -> String {
    let lease = lease_term(lang, names);
    say!(lang, "waits behind its old {lease}", "等待旧{lease}过期")
}

/// Names an owner whose lease is running out.
pub fn until_expiry(lang: Lang, owner: &str, names: &Names) -> String {
    let lease = lease_term(lang, names);
    say!(lang, "{owner}, until its {lease} expires", "{owner}（等待{lease}过期）")
}

/// Formats a fencing token, which may have just been issued.
pub fn token(lang: Lang, token: u32, is_new: bool) -> String {
    if is_new {
        say!(lang, "new token {token}", "新令牌 {token}")
    } else {
        say!(lang, "token {token}", "令牌 {token}")
    }
}

/// Names the workers that could take a shard without an owner.
pub fn waits_for(lang: Lang, workers: &str) -> String {
    say!(lang, "latest data on {workers}", "最新数据在 {workers}")
}

/// Names the znode that a worker watches.
pub fn watches(lang: Lang, node: &str) -> String {
    say!(lang, "watches {node}", "监听 {node}")
}

/// Says who holds a lock, who wrongly believes so, how many workers it has just woken, and whether a write was lost.
pub fn lock_caption(
    lang: Lang,
    holder: Option<String>,
    former: Option<String>,
    woken: usize,
    has_loss: bool,
) -> String {
    let holder = match holder {
        Some(holder) => say!(lang, "{holder} holds the lock.", "{holder} 持有锁。"),
        None => words!(lang, "Nobody holds the lock.", "没有节点持有锁。").to_owned(),
    };
    let former =
        former.map(|node| say!(lang, "{node} still believes that it holds the lock.", "{node} 仍以为自己持有锁。"));
    let woken = (woken > 0).then(|| say!(lang, "Workers woken up: {woken}.", "唤醒了 {woken} 个工作节点。"));
    let loss = has_loss.then(|| words!(lang, "An acknowledged write is lost.", "已确认的写入丢失了。").to_owned());
    [Some(holder), former, woken, loss].into_iter().flatten().collect::<Vec<_>>().join(words!(lang, " ", ""))
}

/// Counts the workers whose watch has just fired.
pub fn woken(lang: Lang, workers: usize) -> String {
    say!(lang, "{workers} woken up", "唤醒了 {workers} 个")
}

/// Labels a copy of a shard.
pub fn copy_of(lang: Lang, shard: u8) -> String {
    let number = shard + 1;
    say!(lang, "copy of {number}", "分片 {number} 副本")
}

/// Says that an owner can't reach these replicas, and whether its writes wait for them.
pub fn missing_copy(lang: Lang, workers: &str, waits: bool, is_brief: bool) -> String {
    match (waits, is_brief) {
        (true, false) => say!(lang, "writes wait for the copy on {workers}", "写入在等 {workers} 上的副本"),
        (true, true) => say!(lang, "writes wait for {workers}", "写入在等 {workers}"),
        (false, false) => say!(lang, "runs without the copy on {workers}", "{workers} 上的副本离线"),
        (false, true) => say!(lang, "no copy on {workers}", "{workers} 的副本离线"),
    }
}

/// Says that a worker that is down has lost its lease or session.
pub fn lease_ended(lang: Lang, names: &Names) -> String {
    let lease = lease_term(lang, names);
    say!(lang, "{lease} has ended", "{lease}已过期")
}

/// Names the shards that a worker wrongly takes for its own.
pub fn believes_it_owns(lang: Lang, owned: &[u8]) -> String {
    let owned = shards(lang, owned);
    say!(lang, "still believes it owns {owned}", "仍以为自己拥有{owned}")
}

/// Says that a former owner's write, or another of its messages, was refused.
pub fn was_refused(lang: Lang, is_write: bool, old: u32, newest: u32) -> String {
    let what = if is_write { words!(lang, "write", "写入") } else { words!(lang, "message", "消息") };
    say!(lang, "{what} refused: token {old} < {newest}", "{what}被拒绝：令牌 {old} < {newest}")
}

/// Returns the timeline's label for a shard's new owner.
pub fn takeover_mark(lang: Lang, name: &str) -> String {
    say!(lang, "{name} takes over", "{name} 接管")
}

/// Whether a system's data nodes are called the owners of shards. Kafka's single partition has a leader instead.
pub fn has_owners(config: &Config) -> bool {
    config.shards() > 1
        || config.cluster().is_some() && !config.layout.balancers.is_empty() && !config.runs(ProductKind::Kafka)
}

/// Returns the name and explanation of a step, if a cluster with shards has its own.
pub fn step_of_shard(lang: Lang, step: Step) -> Option<[&'static str; 2]> {
    Some(match step {
        Step::Detect => [
            words!(lang, "Expire", "等待过期"),
            words!(
                lang,
                "The manager waits until the owner's lease or session expires.",
                "管理器等待归属节点的租约或会话过期。"
            ),
        ],
        Step::Elect => [
            words!(lang, "Reassign", "重新分配"),
            words!(lang, "The manager records a new owner, and notifies it.", "管理器记录新的归属节点，并通知它。"),
        ],
        Step::Promote => [
            words!(lang, "Take over", "接管"),
            words!(lang, "The new owner opens the shard for writes.", "新的归属节点打开分片，准备接受写入。"),
        ],
        _ => return None,
    })
}

/// How far shards have got on their way to a new owner.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ShardNews {
    /// This worker has failed, but still owns them.
    Held(MachineId, ActualState, Vec<u8>),
    /// The same, while the manager has no leader to time its lease.
    Stalled(MachineId, ActualState, Vec<u8>),
    /// Its lease has expired, and the revocation isn't committed yet.
    Expired(MachineId, Vec<u8>),
    /// It has stopped writing, so that another worker can have them.
    HandingOver(MachineId, Vec<u8>),
    /// The record names this worker, which hasn't heard of it yet.
    Notifying(MachineId, Vec<u8>),
    /// It is opening them.
    Opening(MachineId, Vec<u8>),
    /// It serves them, but a load balancer has the old route.
    Redirecting(MachineId, Vec<u8>),
    /// Requests are routed to it.
    Resuming(MachineId, Vec<u8>),
}

/// Returns the sentence that follows the news, if other shards wait too.
pub(crate) fn wait_too(lang: Lang, others: &[u8]) -> String {
    let (wait, named) = (if others.len() == 1 { "waits" } else { "wait" }, shards(lang, others));
    let named = crate::vocabulary::english::capitalized(&named);
    if others.is_empty() { String::new() } else { say!(lang, " {named} {wait} too.", "{named} 也在等待。") }
}

impl ShardNews {
    /// Returns the shards that it is about.
    pub fn shards(&self) -> &[u8] {
        self.subject().1
    }

    fn subject(&self) -> (&MachineId, &[u8]) {
        let (Self::Held(worker, _, owned)
        | Self::Stalled(worker, _, owned)
        | Self::Expired(worker, owned)
        | Self::HandingOver(worker, owned)
        | Self::Notifying(worker, owned)
        | Self::Opening(worker, owned)
        | Self::Redirecting(worker, owned)
        | Self::Resuming(worker, owned)) = self;
        (worker, owned)
    }

    pub(crate) fn text(&self, lang: Lang, names: &Names) -> String {
        let (worker, owned) = self.subject();
        let (name, owned, lease) = (names.name(lang, *worker), shards(lang, owned), lease_term(lang, names));
        match self {
            Self::Held(_, ActualState::Queued, _) => say!(
                lang,
                "{name} is back, but nobody may take {owned} until its old {lease} expires.",
                "{name} 已恢复，但它的旧{lease}过期前，谁也不能接管{owned}。"
            ),
            Self::Held(_, state, _) => {
                let state = describe_state(lang, *worker, *state, names);
                say!(
                    lang,
                    "{state}, but nobody may take {owned} until its {lease} expires.",
                    "{state}，但{lease}过期前，谁也不能接管{owned}。"
                )
            }
            Self::Stalled(_, state, _) => {
                let state = describe_state(lang, *worker, *state, names);
                say!(
                    lang,
                    "{state}, but the manager needs a leader to reassign {owned}.",
                    "{state}，但管理器要先有领导者，才能重新分配{owned}。"
                )
            }
            Self::Expired(..) => say!(
                lang,
                "{name}'s {lease} has expired, so the manager may reassign {owned}.",
                "{name} 的{lease}已过期，管理器可以重新分配{owned}。"
            ),
            Self::Notifying(..) => say!(
                lang,
                "The manager has given {owned} to {name}, and notifies its watchers.",
                "管理器已把{owned} 分给 {name}，正在通知监听者。"
            ),
            Self::HandingOver(..) => say!(
                lang,
                "{name} is handing {owned} over to another worker.",
                "{name} 正在把{owned} 移交给其他工作节点。"
            ),
            Self::Opening(..) => say!(lang, "{name} is taking over {owned}.", "{name} 正在接管{owned}。"),
            Self::Redirecting(..) => say!(
                lang,
                "{name} now owns {owned}, but a load balancer still has the old route.",
                "{name} 已拥有{owned}，但负载均衡器的路由还没更新。"
            ),
            Self::Resuming(..) => {
                say!(
                    lang,
                    "{name} now owns {owned}, and is starting to serve requests.",
                    "{name} 已拥有{owned}，开始处理请求。"
                )
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_fixed_text_is_translated() {
        assert!(ManagerTexts::ALL.iter().all(|(_, [en, zh])| en.is_ascii() && !zh.is_ascii()));
    }
}
