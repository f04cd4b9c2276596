//! Log messages, message names and card texts for Redis Sentinel.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::message::{Brief, Kind};
use ha_lab_systems::ha::sentinel::{Abort, Note, Phase, Sentinel};

use super::{Lang, Names, length};

/// Returns the log message for a note of `actor`.
pub fn note(lang: Lang, actor: &str, note: Note, names: &Names) -> String {
    let name = |machine| names.name(lang, machine);
    match note {
        Note::ObjectivelyDown { master, agree, quorum } => {
            let master = name(master);
            say!(
                lang,
                "{actor} finds {master} objectively down: {agree} Sentinels say so, and {quorum} are enough.",
                "{actor} 判定 {master} 客观下线：{agree} 个哨兵认为它已下线，达到所需的 {quorum} 个。"
            )
        }
        Note::TriesFailover { epoch } => say!(
            lang,
            "{actor} wants to lead the failover, and asks the other Sentinels for their votes in epoch {epoch}.",
            "{actor} 请求主导故障切换，在纪元 {epoch} 向其他哨兵拉票。"
        ),
        Note::Waits { for_us } => {
            let time = length(lang, for_us);
            say!(
                lang,
                "{actor} begins no failover for {time}: the last attempt was too recent (twice failover-timeout).",
                "{actor} 在 {time}内不会发起故障切换：距上次尝试不足两倍 failover-timeout。"
            )
        }
        Note::Elected { needed: 0, .. } => {
            say!(lang, "{actor} leads a failover by order.", "{actor} 按人工命令主导故障切换。")
        }
        Note::Elected { epoch, votes, needed } => say!(
            lang,
            "{actor} leads the failover of epoch {epoch}: it has {votes} votes and needed {needed}.",
            "{actor} 当选，主导纪元 {epoch} 的故障切换：获得 {votes} 票，需要 {needed} 票。"
        ),
        Note::Selected { node } => {
            let node = name(node);
            say!(
                lang,
                "{actor} selects {node}: of the replicas in good order it has most data.",
                "{actor} 选中 {node}：在状态正常的副本中，它的数据最新。"
            )
        }
        Note::Aborted { why } => {
            let why = match why {
                Abort::NotElected => words!(lang, "it was not elected in time", "未能及时当选"),
                Abort::NoGoodReplica => {
                    words!(lang, "no replica answers and has recent data", "没有可用且数据较新的副本")
                }
                Abort::ReplicaTimeout => {
                    words!(lang, "the chosen replica has not become master in time", "选中的副本未能及时成为主节点")
                }
            };
            say!(lang, "{actor} gives up its failover: {why}.", "{actor} 放弃本次故障切换：{why}。")
        }
        Note::Promoted { node } => {
            let node = name(node);
            say!(
                lang,
                "{actor} sees that {node} is master now, and names it to clients and to the other Sentinels.",
                "{actor} 确认 {node} 已成为主节点，并告知客户端和其他哨兵。"
            )
        }
        Note::MadeReplica { node, of: master } => {
            let (node, master) = (name(node), name(master));
            say!(lang, "{actor} orders {node} to replicate {master}.", "{actor} 命令 {node} 成为 {master} 的副本。")
        }
        Note::Switched { to, epoch } => {
            let to = name(to);
            say!(
                lang,
                "{actor} goes by {to} as the master from now on (configuration epoch {epoch}).",
                "{actor} 更新配置：主节点改为 {to}（配置纪元 {epoch}）。"
            )
        }
        Note::Tilt { on: true } => say!(
            lang,
            "{actor} enters tilt mode: it did not run, or its clock jumped, so it only watches for 30 s.",
            "{actor} 进入 TILT 模式：它曾停止运行或时钟跳变，30 秒内只监视、不行动。"
        ),
        Note::Tilt { on: false } => {
            say!(lang, "{actor} leaves tilt mode and acts again.", "{actor} 退出 TILT 模式，恢复行动。")
        }
    }
}

/// Returns the short name of a message kind, or `None` if Sentinels don't use it.
pub fn kind(lang: Lang, kind: Kind) -> Option<&'static str> {
    Some(match kind {
        Kind::Ping => words!(lang, "PING", "PING"),
        Kind::Pong => words!(lang, "PONG", "PONG"),
        Kind::Info => words!(lang, "INFO query", "INFO 查询"),
        Kind::Report => words!(lang, "INFO answer", "INFO 响应"),
        Kind::ReplicaOf => words!(lang, "REPLICAOF order", "REPLICAOF 命令"),
        Kind::IsMasterDown => words!(lang, "“is the master down?”", "询问主节点是否下线"),
        Kind::MasterDown => words!(lang, "answer on the master", "主节点状态响应"),
        Kind::Hello => words!(lang, "Sentinel greeting", "哨兵通告"),
        _ => return None,
    })
}

/// Describes a message's key fields. Returns `None` if its name is enough.
pub fn details(lang: Lang, brief: &Brief, names: &Names) -> Option<String> {
    let Brief { epoch, number, count, .. } = *brief;
    let name = |number: u32| names.name(lang, MachineId::from_index(number as usize));
    Some(match brief.kind {
        Kind::Report if count == 1 => say!(lang, "master, data up to {number}", "主节点，数据到 {number}"),
        Kind::Report => say!(lang, "replica, data up to {number}", "副本，数据到 {number}"),
        Kind::ReplicaOf if number == 0 => words!(lang, "NO ONE: become master", "NO ONE：成为主节点").into(),
        Kind::ReplicaOf => name(number - 1),
        Kind::IsMasterDown if count == 1 => {
            say!(lang, "and a request for a vote in epoch {epoch}", "并在纪元 {epoch} 拉票")
        }
        Kind::IsMasterDown => name(number),
        Kind::MasterDown => {
            let down =
                if count == 1 { words!(lang, "down", "已下线") } else { words!(lang, "not down", "未下线") };
            if number == 0 {
                return Some(down.into());
            }
            let candidate = name(number - 1);
            say!(lang, "{down}; vote for {candidate} in epoch {epoch}", "{down}；纪元 {epoch} 投给 {candidate}")
        }
        Kind::Hello => {
            let master = name(number);
            say!(lang, "master {master}, epoch {epoch}", "主节点 {master}，纪元 {epoch}")
        }
        _ => return None,
    })
}

/// Returns the status line of a Sentinel's card, which shows its view of the master.
pub fn sentinel_believes(lang: Lang, sentinel: &Sentinel, names: &Names) -> String {
    let master = names.name(lang, sentinel.master());
    match sentinel.finds_down() {
        _ if sentinel.is_tilted() => words!(lang, "tilt: only watches", "TILT：只监视").into(),
        _ if sentinel.failover().is_some() => phase(lang, sentinel, names),
        (true, true) => say!(lang, "{master} objectively down", "{master} 客观下线"),
        (true, false) => say!(lang, "{master} subjectively down", "{master} 主观下线"),
        (false, _) => say!(lang, "master {master}", "主节点 {master}"),
    }
}

/// Returns the name of the current phase of a Sentinel's failover.
fn phase(lang: Lang, sentinel: &Sentinel, names: &Names) -> String {
    let node = |index: usize| names.name(lang, MachineId::from_index(index));
    match sentinel.failover().map(|failover| failover.phase) {
        None => words!(lang, "none", "无").into(),
        Some(Phase::WaitStart) => words!(lang, "waits for votes", "等待选票").into(),
        Some(Phase::Select) => words!(lang, "selects a replica", "选择副本").into(),
        Some(Phase::Promote(index) | Phase::WaitPromotion(index)) => {
            let node = node(index);
            say!(lang, "promotes {node}", "正在提升 {node}")
        }
        Some(Phase::Move(index) | Phase::Update(index)) => {
            let node = node(index);
            say!(lang, "moves replicas to {node}", "让副本改为跟随 {node}")
        }
    }
}

/// Returns the name and value of each of a Sentinel's state variables, for the inspector.
pub fn sentinel_facts(lang: Lang, sentinel: &Sentinel, names: &Names) -> Vec<(&'static str, String)> {
    let memory = sentinel.memory();
    let yes = |value: bool| if value { words!(lang, "yes", "是") } else { words!(lang, "no", "否") }.to_owned();
    let (subjective, objective) = sentinel.finds_down();
    let vote = memory.vote.map_or_else(
        || words!(lang, "none", "无").to_owned(),
        |(candidate, epoch)| {
            let candidate = names.name(lang, candidate);
            say!(lang, "{candidate}, epoch {epoch}", "{candidate}，纪元 {epoch}")
        },
    );
    vec![
        (words!(lang, "Master", "主节点"), names.name(lang, sentinel.master())),
        (words!(lang, "Configuration epoch", "配置纪元"), memory.since.to_string()),
        (words!(lang, "Subjectively down", "主观下线"), yes(subjective)),
        (words!(lang, "Objectively down", "客观下线"), yes(objective)),
        (words!(lang, "Last vote", "最近一次投票"), vote),
        (words!(lang, "Failover", "故障切换"), phase(lang, sentinel, names)),
    ]
}
