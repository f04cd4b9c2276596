//! The data: the user's own value `x`, the logs side by side, replication lag and stale reads.

mod labels;
mod variable;

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::own_value::Change;
use ha_lab_systems::ha::own_value::OwnRequest;
use ha_lab_systems::measure::{Losses, Operation, OperationState};

pub use self::labels::Labels;
pub(crate) use self::variable::Variable;
pub use self::variable::widest;
use crate::playback::explain::master_word;
use crate::results::status;
use crate::texts::texts;
use crate::{Lang, Names, Terminology, count};

texts! {
    /// The fixed texts about the data.
    DataTexts;

    data: "Data", "数据";
    data_explain: "Data: write your own value, and compare the logs", "数据：写入你自己的值，对比各节点的日志";
    logs: "Logs", "日志";
    first_shard: "Logs of shard 1", "分片 1 的日志";
    position: "Position in the log", "日志中的位置";
    no_entries: "no writes yet", "暂无写入";
    history: "What you saw", "你看到的结果";
    sequence: "Sequence diagram", "时序图";
    invitation: "x is your own value. Write it, break something, and read it back.", "x 是你自己的变量。先写入，再制造故障，然后读回来看看。";
    read: "Read x", "读取 x";
    read_here: "Read x here", "在此节点读取 x";
    write_here: "Write x here", "在此节点写入 x";
    value: "Value", "值";
    value_explain: "A number or a text to write, of up to 24 characters", "要写入的数字或文字，最多 24 个字符";
    unset: "none", "空";
    went_back: "went back in time", "数据回退";
    stepwise: "Step by step", "单步执行";
    next_step: "Next step", "下一步";
    delay: "2 s replication lag", "复制延迟 2 秒";
    delay_explain: "The master waits 2 s before it copies your write, so you have time to kill it.", "主节点等 2 秒才复制你的写入，你可以趁机让它宕机。";
    waits: "Writes are copied first, and then acknowledged.", "写入先复制，再确认。";
    committed: "committed", "已提交";
    on_disk: "on its disk", "在磁盘上";
    uncommitted: "not committed", "未提交";
    unapplied: "on disk, not applied", "已落盘，未回放";
    received: "only in memory", "仅在内存中";
    diverged: "diverged", "已分叉";
    missing: "missing", "缺少";
    truncated: "truncated", "已截断";
    snapshot: "in a snapshot", "已并入快照";
    other_entry: "newer entries", "更新的条目";
    lost: "lost", "已丢失";
    at_risk: "at risk", "有丢失风险";
    writes_at_risk: "Writes at risk", "有丢失风险的写入";
    shorter: "less up to date", "日志较旧";
    no_op: "no-op", "空操作";
    hides_probes: "probes' entries aren't shown", "未显示探测写入的条目";
    hides_others: "other writes aren't shown", "未显示其他写入";
    saved: "saved", "已保存";
    refused: "failed", "失败";
    serves_reads: "serves reads", "提供读服务";
    serves_old_data: "serves old data", "返回旧数据";
    refuses_reads: "cut off: refuses reads", "已失联，拒绝读取";
    asynchronous: "async", "异步";
    semi_synchronous: "semi-sync", "半同步";
    synchronous: "sync", "同步";
}

/// Returns the fixed texts about the data.
pub fn texts(lang: Lang) -> &'static DataTexts {
    match lang {
        Lang::En => &DataTexts::EN,
        Lang::Zh => &DataTexts::ZH,
    }
}

/// Returns "Write x = 5".
fn write(lang: Lang, value: &str, names: &Names) -> String {
    let x = names.variable(lang);
    say!(lang, "Write {x} = {value}", "写入 {x} = {value}")
}

/// Returns "Add 5 to x".
fn add(lang: Lang, value: &str, names: &Names) -> String {
    let x = names.variable(lang);
    say!(lang, "Add {value} to {x}", "给 {x} 加 {value}")
}

/// Names an inserted row by its value.
pub(crate) fn row(lang: Lang, value: &str) -> String {
    say!(lang, "row “{value}”", "记录“{value}”")
}

/// Names a write or a read.
pub fn request(lang: Lang, request: OwnRequest, names: &Names) -> String {
    let value = names.value(lang, request.number);
    match request.change {
        _ if request.is_read => names.with_variable(lang, texts(lang).read),
        Change::Set => write(lang, &value, names),
        Change::Add => add(lang, &value, names),
        Change::Insert => say!(lang, "Insert {}", "插入{}", row(lang, &value)),
    }
}

/// Returns "epoch 2" or "term 2".
pub fn epoch(lang: Lang, epoch: u32, names: &Names) -> String {
    match names.terminology {
        Terminology::Raft => say!(lang, "term {epoch}", "任期 {epoch}"),
        _ => say!(lang, "epoch {epoch}", "任期 {epoch}"),
    }
}

/// Returns "3 writes behind".
pub fn behind(lang: Lang, writes: u32) -> String {
    let plural = if writes == 1 { "" } else { "s" };
    say!(lang, "{writes} write{plural} behind", "落后 {writes} 条写入")
}

/// Returns the timeline's label for the master that is left after a split brain.
pub fn survivor_mark(lang: Lang, name: &str) -> String {
    say!(lang, "{name} stays master", "{name} 仍是主节点")
}

/// What a Redis node's disk has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OnDisk {
    /// No data.
    Nothing,
    /// A snapshot with this value of the user's `x`.
    Value(u8),
    /// A snapshot that lacks this many writes.
    Behind(u32),
    /// An RDB snapshot.
    Snapshot,
    /// An append-only file.
    AppendOnlyFile,
}

impl OnDisk {
    /// Returns the text for the node's card.
    pub fn text(self, lang: Lang, names: &Names) -> String {
        match self {
            Self::Nothing => words!(lang, "disk: no data", "磁盘：无数据").into(),
            Self::Value(write) => {
                let value = names.short_assignment(lang, write);
                say!(lang, "disk: {value}", "磁盘：{value}")
            }
            Self::Behind(writes) => say!(lang, "disk: {writes} behind", "磁盘：少 {writes} 条写入"),
            Self::Snapshot => words!(lang, "disk: snapshot", "磁盘：快照").into(),
            Self::AppendOnlyFile => words!(lang, "disk: AOF", "磁盘：AOF").into(),
        }
    }
}

/// Returns the numbers of lost writes and of those at risk that aren't zero, each with the words that follow it.
pub fn losses(lang: Lang, Losses { lost, conflicting, at_risk }: Losses) -> Vec<(u64, String)> {
    let plural = if at_risk == 1 { "" } else { "s" };
    let all = [
        (lost, status::lost_writes(lang, lost, conflicting)),
        (at_risk, say!(lang, "write{plural} at risk", "条写入有丢失风险")),
    ];
    all.into_iter().filter(|(number, _)| *number > 0).collect()
}

/// Returns the words that follow the number of stale reads.
pub fn stale_reads(lang: Lang, reads: u64) -> &'static str {
    if reads == 1 {
        words!(lang, "stale read", "次读到旧数据")
    } else {
        words!(lang, "stale reads", "次读到旧数据")
    }
}

/// Says what became of an operation. `only_copy` is the node that has a write, if no other has it.
pub fn outcome(lang: Lang, operation: &Operation, only_copy: Option<MachineId>, names: &Names) -> String {
    let node = operation.node.map(|node| names.name(lang, node));
    let value = match &operation.values[..] {
        [] => names.value(lang, operation.value.unwrap_or(0)),
        values => names.sums(lang, values),
    };
    let (saved, value) = match (&node, value) {
        (Some(node), value) => (
            say!(lang, "acknowledged by {node}", "{node} 已确认"),
            say!(lang, "got {value}, from {node}", "{node} 返回 {value}"),
        ),
        (None, value) => (words!(lang, "acknowledged", "已确认").to_owned(), value),
    };
    let back = operation.went_back_from.map(|_| texts(lang).went_back);
    match operation.state {
        OperationState::Pending => words!(lang, "waiting", "等待响应").to_owned(),
        OperationState::Failed if let Some((answers, needed)) = operation.missed_quorum => {
            say!(
                lang,
                "failed: only {answers} of {needed} needed copies answered",
                "失败：需要 {needed} 个副本响应，只有 {answers} 个"
            )
        }
        OperationState::Unknown if let Some((answers, needed)) = operation.missed_quorum => {
            say!(
                lang,
                "never acknowledged: only {answers} of {needed} needed copies confirmed it",
                "未得到确认：需要 {needed} 个副本，只有 {answers} 个确认"
            )
        }
        OperationState::Failed => match node.filter(|_| operation.is_refused) {
            Some(node) if operation.request.is_read => {
                say!(lang, "failed: {node} doesn't serve reads now", "失败：{node} 目前不提供读服务")
            }
            Some(node) => say!(lang, "failed: {node} doesn't accept writes", "失败：{node} 不接受写入"),
            None => texts(lang).refused.to_owned(),
        },
        OperationState::Unknown => {
            words!(lang, "never acknowledged: it may or may not be saved", "未得到确认，不确定是否已保存").to_owned()
        }
        OperationState::Acknowledged => match only_copy.map(|node| names.name(lang, node)) {
            Some(node) => {
                say!(lang, "acknowledged, but at risk: only {node} has it", "已确认，但只在 {node} 上，有丢失风险")
            }
            None => saved,
        },
        OperationState::Disputed => {
            say!(lang, "{saved}, but at risk: two masters disagree", "{saved}，但两个主节点不一致，有丢失风险")
        }
        OperationState::Lost => say!(lang, "{saved}, then lost", "{saved}，随后丢失"),
        OperationState::Restored => say!(lang, "{saved}, lost, then restored", "{saved}，曾经丢失，现已找回"),
        OperationState::Served if let Some(back) = back => {
            say!(lang, "{value}: {back}, older than an earlier read", "{value}：{back}，比之前读到的值旧")
        }
        OperationState::Served => value,
        OperationState::Stale if let Some(back) = back => {
            say!(lang, "{value}: stale, and {back}", "{value}：比你写入的值旧，且{back}")
        }
        OperationState::Stale => say!(lang, "{value}: stale, older than your write", "{value}：比你写入的值旧"),
    }
}

/// What a caption says about the data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DataNews {
    /// Only this node has the user's acknowledged write of this value.
    OnlyCopy(u8, MachineId),
    /// The user's acknowledged write of this value is lost.
    Lost(u8),
    /// The user's last read returned this stale value.
    StaleRead(u8),
    /// The user's last read returned the first value, after an earlier read had returned the second, newer one.
    WentBack(u8, u8),
    /// Clients are reading stale data.
    ReadsAreStale,
    /// They did, this many times.
    ReadsWereStale(u64),
}

impl DataNews {
    pub(crate) fn text(self, lang: Lang, names: &Names) -> String {
        match self {
            Self::OnlyCopy(write, node) => {
                let (value, node) = (names.assignment(lang, write), names.name(lang, node));
                say!(
                    lang,
                    "You were told that {value} is saved, but only {node} has it.",
                    "{value} 已向你确认，但只有 {node} 上有。"
                )
            }
            Self::Lost(write) => {
                let value = names.assignment(lang, write);
                say!(lang, "Your acknowledged write {value} is lost.", "你已获确认的写入 {value} 丢失了。")
            }
            Self::StaleRead(write) => {
                let value = names.assignment(lang, write);
                say!(lang, "You read {value}, which is older than your write.", "你读到 {value}，比你写入的值旧。")
            }
            Self::WentBack(older, newer) => {
                let (older, newer) = (names.assignment(lang, older), names.assignment(lang, newer));
                say!(
                    lang,
                    "You read {newer}, and then {older}: the read went back in time.",
                    "你先读到 {newer}，后读到 {older}：数据回退了。"
                )
            }
            Self::ReadsAreStale => words!(lang, "Some reads return stale data.", "部分读请求返回旧数据。").to_owned(),
            Self::ReadsWereStale(reads) => {
                let (reads, plural) = (count(reads), if reads == 1 { "" } else { "s" });
                say!(lang, "{reads} read{plural} returned stale data.", "有 {reads} 次读到旧数据。")
            }
        }
    }
}

/// A change of master that a partition explains better than a failover does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PartitionNews {
    /// Some clients are cut off from this new master.
    Unreachable(MachineId),
    /// A split brain has ended: the first node stepped down, and the second is still master.
    SteppedDown(MachineId, MachineId),
}

impl PartitionNews {
    pub(crate) fn text(self, lang: Lang, names: &Names) -> String {
        let (Self::Unreachable(master) | Self::SteppedDown(_, master)) = self;
        let (word, master) = (master_word(lang, names, master), names.name(lang, master));
        match self {
            Self::Unreachable(_) => {
                say!(
                    lang,
                    "{master} is the new {word}, but some clients are cut off from it.",
                    "{master} 已是新的{word}，但部分客户端与它网络不通。"
                )
            }
            Self::SteppedDown(other, _) => {
                let other = names.name(lang, other);
                say!(
                    lang,
                    "{other} stepped down, and {master} is the only {word}.",
                    "{other} 已退位，{master} 是唯一的{word}。"
                )
            }
        }
    }
}
