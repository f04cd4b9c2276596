//! Names and descriptions of messages and timers.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::message::{Brief, Detail, Kind, Refusal, Timer};
use ha_lab_systems::ha::{Part, group_replication};

use crate::families::cluster::{ensemble, registry};
use crate::inspector::log::sentinel;
use crate::stage::tiers;
use crate::{Lang, Names, Terminology, refusal};

/// Returns the short name of a message kind, for legends, filters and the log.
pub fn kind(lang: Lang, kind: Kind) -> &'static str {
    match kind {
        Kind::ReadRequest => words!(lang, "read request", "读请求"),
        Kind::WriteRequest => words!(lang, "write request", "写请求"),
        Kind::Done => words!(lang, "success response", "成功响应"),
        Kind::NotMaster => words!(lang, "“not master” response", "“不是主节点”响应"),
        Kind::Failed => words!(lang, "error response", "错误响应"),
        Kind::Check => words!(lang, "health check", "健康检查"),
        Kind::CheckReply => words!(lang, "health check response", "健康检查结果"),
        Kind::Announce => words!(lang, "VIP announcement", "虚拟 IP 通告"),
        Kind::WhoHas => words!(lang, "ARP request", "ARP 请求"),
        Kind::DnsUpdate => words!(lang, "DNS update", "DNS 更新"),
        Kind::DnsQuery => words!(lang, "DNS query", "DNS 查询"),
        Kind::DnsAnswer => words!(lang, "DNS response", "DNS 响应"),
        Kind::Heartbeat => words!(lang, "heartbeat", "心跳"),
        Kind::HeartbeatReply => words!(lang, "heartbeat reply", "心跳响应"),
        Kind::Follow => words!(lang, "replication request", "复制请求"),
        Kind::Append => words!(lang, "replication", "日志复制"),
        Kind::AppendReply => words!(lang, "replication reply", "复制响应"),
        Kind::AppendRefused => words!(lang, "replication rejected", "拒绝复制"),
        Kind::Copy => words!(lang, "full resync", "全量同步"),
        Kind::Canvass => words!(lang, "vote request", "投票请求"),
        Kind::VoteGranted => words!(lang, "vote granted", "同意投票"),
        Kind::VoteRefused => words!(lang, "vote denied", "拒绝投票"),
        Kind::SetInSync => words!(lang, "new in-sync set", "新的同步集"),
        Kind::InSyncRecorded => words!(lang, "in-sync set recorded", "同步集已记录"),
        Kind::Handover => words!(lang, "handover", "移交主节点"),
        Kind::Fence => words!(lang, "fencing request", "隔离请求"),
        Kind::FenceReply => words!(lang, "fencing result", "隔离结果"),
        Kind::Page => words!(lang, "page to the operator", "呼叫值班人员"),
        Kind::Promote => words!(lang, "promote command", "升主命令"),
        Kind::Decline => words!(lang, "promotion not needed", "无需升主"),
        Kind::Stopping => words!(lang, "shutdown notice", "停止通告"),
        Kind::Cooldown => words!(lang, "failover cooldown", "故障转移冷却期"),
        Kind::Advert => words!(lang, "VRRP advertisement", "VRRP 通告"),
        Kind::CacheUpdate => words!(lang, "cache update", "更新缓存"),
        Kind::NodeLease => words!(lang, "Lease renewal", "节点续约"),
        Kind::PodStatus => words!(lang, "pod status", "Pod 状态"),
        Kind::Pods => words!(lang, "assigned pods", "分配的 Pod"),
        Kind::Endpoints => words!(lang, "endpoints", "端点列表"),
        Kind::Script => words!(lang, "program's message", "程序的消息"),
        Kind::Alive => words!(lang, "keep-alive between members", "成员间保活消息"),
        Kind::GroupJoin => words!(lang, "request to join the group", "入组请求"),
        Kind::Replicate => words!(lang, "replicated write", "复制写入"),
        Kind::ReadCopy => words!(lang, "read of a copy", "读取副本"),
        Kind::CopyReply => words!(lang, "reply of a copy", "副本的响应"),
        Kind::Repair => words!(lang, "repair", "修复数据"),
        Kind::Context => words!(lang, "versions seen", "已读到的版本"),
        Kind::GroupLog => words!(lang, "missing transactions", "缺失的事务"),
        Kind::ReplicationStart => words!(lang, "start of replication", "开始复制"),
        Kind::Exited => words!(lang, "container exited", "容器已退出"),
        Kind::Accepted => words!(lang, "connection accepted", "连接已建立"),
        Kind::Miss => words!(lang, "cache miss", "缓存未命中"),
        Kind::Mount => words!(lang, "mount request", "挂载请求"),
        Kind::Mounted => words!(lang, "storage contents", "存储内容"),
        _ => sentinel::kind(lang, kind).unwrap_or_else(|| ensemble::kind(lang, kind)),
    }
}

/// Describes a message with its key fields.
pub fn message(lang: Lang, brief: &Brief, names: &Names) -> String {
    if names.terminology != Terminology::Pair
        && let Some(rendered) = crate::families::member_message(lang, brief, names)
    {
        return rendered;
    }
    let name = kind(lang, brief.kind);
    let Brief { epoch, number, is_probe, .. } = *brief;
    let detail = brief.detail();
    let target = |number: u32| names.name(lang, MachineId::from_index(number as usize));
    let details = match brief.kind {
        Kind::ReadRequest | Kind::WriteRequest | Kind::Done | Kind::NotMaster | Kind::Failed | Kind::Miss => {
            let no = if is_probe {
                say!(lang, "probe {number}", "探测 {number}")
            } else if let Some(request) = ha_lab_systems::ha::own_value::OwnRequest::of_ordinal(number) {
                crate::data::request(lang, request, names)
            } else {
                say!(lang, "no. {number}", "编号 {number}")
            };
            // Attempts are numbered from 0, and only retries are mentioned.
            match detail {
                Detail::Attempt(again @ 1..) => say!(lang, "{no}, retry {again}", "{no}，第 {again} 次重试"),
                _ => no,
            }
        }
        Kind::Script => ha_lab_systems::ha::script::label_of(brief),
        Kind::ReplicationStart | Kind::Alive | Kind::GroupLog | Kind::GroupJoin => return name.into(),
        Kind::Check if detail == Detail::Deep => words!(lang, "deep", "深度").into(),
        Kind::Check => words!(lang, "shallow", "浅层").into(),
        Kind::CheckReply if detail == Detail::Healthy => say!(lang, "healthy, epoch {epoch}", "正常，任期 {epoch}"),
        Kind::CheckReply => say!(lang, "unhealthy, epoch {epoch}", "异常，任期 {epoch}"),
        Kind::Announce | Kind::WhoHas | Kind::DnsQuery | Kind::Decline | Kind::Stopping | Kind::Cooldown => {
            return name.into();
        }
        Kind::DnsAnswer => {
            let target = target(number);
            say!(lang, "{target}, epoch {epoch}", "{target}，任期 {epoch}")
        }
        Kind::Heartbeat if let Detail::Index(index) = detail => {
            say!(lang, "no. {number}, epoch {epoch}, index {index}", "编号 {number}，任期 {epoch}，索引 {index}")
        }
        Kind::HeartbeatReply => say!(lang, "no. {number}, epoch {epoch}", "编号 {number}，任期 {epoch}"),
        Kind::Append if brief.appended().is_empty() => {
            say!(lang, "no entries after index {number}, epoch {epoch}", "索引 {number} 之后无新日志，任期 {epoch}")
        }
        Kind::Append => {
            let (first, last) = brief.appended().into_inner();
            if first == last {
                say!(lang, "index {last}, epoch {epoch}", "索引 {last}，任期 {epoch}")
            } else {
                say!(lang, "index {first} to {last}, epoch {epoch}", "索引 {first} 至 {last}，任期 {epoch}")
            }
        }
        Kind::AppendReply if let Detail::Synced(synced) = detail => {
            say!(lang, "received {number}, synced {synced}", "已收到 {number}，已落盘 {synced}")
        }
        Kind::VoteRefused => {
            let why = refusal(lang, refusal_from(number));
            say!(lang, "epoch {epoch}: {why}", "任期 {epoch}：{why}")
        }
        Kind::SetInSync | Kind::InSyncRecorded if let Detail::InSync(members) = detail => {
            let members = names.members(lang, members);
            if members.is_empty() {
                say!(lang, "empty, epoch {epoch}", "空，任期 {epoch}")
            } else {
                say!(lang, "{members}, epoch {epoch}", "{members}，任期 {epoch}")
            }
        }
        Kind::Advert => say!(lang, "priority {number}", "优先级 {number}"),
        Kind::CacheUpdate if detail == Detail::Stores => say!(lang, "store item {number}", "写入条目 {number}"),
        Kind::CacheUpdate => say!(lang, "delete item {number}", "删除条目 {number}"),
        Kind::Fence => target(number),
        Kind::FenceReply => {
            let target = target(number);
            if detail == Detail::Succeeded {
                say!(lang, "{target} is off", "{target} 已断电")
            } else {
                say!(lang, "{target} may still be on", "{target} 可能仍在运行")
            }
        }
        Kind::Mounted
        | Kind::Follow
        | Kind::AppendRefused
        | Kind::Copy
        | Kind::Canvass
        | Kind::Handover
        | Kind::Page => {
            say!(lang, "epoch {epoch}, index {number}", "任期 {epoch}，索引 {number}")
        }
        Kind::Mount | Kind::DnsUpdate | Kind::VoteGranted | Kind::Promote => {
            say!(lang, "epoch {epoch}", "任期 {epoch}")
        }
        _ => match sentinel::details(lang, brief, names) {
            Some(details) => details,
            None => return registry::message(lang, brief, names).unwrap_or_else(|| name.into()),
        },
    };
    say!(lang, "{name} ({details})", "{name}（{details}）")
}

/// Like [`message`], but uses the protocol's terms between members of the manager, and names the shard between workers.
pub fn message_between(lang: Lang, brief: &Brief, (from, to): (MachineId, MachineId), names: &Names) -> String {
    if names.manager.is_none() {
        return message(lang, brief, names);
    }
    let is_member = |machine| matches!(names.part(machine), Some(Part::Member(_)));
    if is_member(from) && is_member(to) {
        return message(lang, brief, &names.spoken_by(from));
    }
    let rendered = message(lang, brief, names);
    match names.shard(brief.lane, from, to) {
        Some(number) => say!(lang, "shard {number}, {rendered}", "分片 {number}，{rendered}"),
        None => rendered,
    }
}

/// Decodes the refusal that a message summary stores as a number.
fn refusal_from(number: u32) -> Refusal {
    let all = [Refusal::HearsMaster, Refusal::AlreadyVoted, Refusal::BehindMe, Refusal::NotInSync, Refusal::Amnesia];
    all.into_iter().find(|reason| *reason as u32 == number).unwrap_or(Refusal::None)
}

/// Returns the name of a timer.
pub fn timer(lang: Lang, timer: Timer) -> String {
    timer_among(lang, timer, &Names::PLAIN)
}

/// Like [`timer`], but uses the system's machine names.
pub fn timer_among(lang: Lang, timer: Timer, names: &Names) -> String {
    let node = |node: u8| names.node(node);
    match timer {
        Timer::Heartbeat => words!(lang, "next heartbeat", "发送下一次心跳").into(),
        Timer::Silence => words!(lang, "heartbeat timeout", "心跳超时").into(),
        Timer::Canvass => words!(lang, "election round timeout", "本轮选举超时").into(),
        Timer::Lease => words!(lang, "lease expiry", "本节点的租约到期").into(),
        Timer::LeaseWait => words!(lang, "expiry of the old master's lease", "旧主节点的租约到期").into(),
        Timer::Recovery => words!(lang, "end of startup and log replay", "服务启动并重放完日志").into(),
        Timer::Fence => words!(lang, "next fencing attempt", "下一次隔离尝试").into(),
        Timer::FenceDone(index) => {
            let node = node(index);
            say!(lang, "power switch for {node}", "{node} 的电源开关动作完成")
        }
        Timer::Operator => words!(lang, "operator response", "值班人员响应").into(),
        Timer::Degrade => words!(lang, "standby timeout", "等待备节点超时").into(),
        Timer::Failback => words!(lang, "failback to the preferred master", "回切到首选主节点").into(),
        Timer::Switchover => words!(lang, "switchover timeout", "计划切换超时").into(),
        Timer::Persist => words!(lang, "next check of the disk", "下一次持久化检查").into(),
        Timer::Backup => words!(lang, "next backup", "下一次备份").into(),
        Timer::Restore => words!(lang, "end of the restore", "备份恢复完成").into(),
        Timer::Kubernetes(timer) => crate::families::kubernetes::timer(lang, timer).into(),
        ha_lab_systems::own_timer!() => crate::families::timer(lang, timer).into(),
        Timer::Apply => words!(lang, "next write to apply", "回放下一条写入").into(),
        Timer::DelayedWrite => words!(lang, "replication of your delayed write", "复制你的延迟写入").into(),
        Timer::Script => words!(lang, "next on_tick", "下一次 on_tick").into(),
        Timer::DiskRetry => words!(lang, "next disk write retry", "下一次重试写盘").into(),
        Timer::Check(index) => {
            let node = node(index);
            say!(lang, "next health check of {node}", "对 {node} 的下一次健康检查")
        }
        Timer::CheckTimeout(index) => {
            let node = node(index);
            say!(lang, "health check timeout for {node}", "{node} 的健康检查超时")
        }
        Timer::Arrival => words!(lang, "next request", "下一个请求").into(),
        Timer::Probe => words!(lang, "next probe", "下一次探测").into(),
        Timer::Request(slot) => say!(lang, "timeout of the request in slot {slot}", "槽位 {slot} 的请求超时"),
        Timer::Retry(slot) => say!(lang, "retry of the request in slot {slot}", "重试槽位 {slot} 的请求"),
        Timer::Work(slot) => say!(lang, "completion of the request in slot {slot}", "槽位 {slot} 的请求处理完毕"),
        Timer::Upstream(slot) => {
            say!(lang, "upstream timeout of the request in slot {slot}", "槽位 {slot} 的请求上游超时")
        }
        Timer::Ejection(index) => {
            let node = node(index);
            say!(lang, "end of {node}'s ejection", "{node} 的摘除时间结束")
        }
        Timer::Passed => words!(lang, "timeout of the oldest forwarded write", "最早转发的写请求超时").into(),
        Timer::Shutdown => words!(lang, "shutdown timeout", "停止超时").into(),
        Timer::Group(group_replication::Timer::Tick) => words!(lang, "check of the members", "成员检查").into(),
        Timer::Group(group_replication::Timer::Expulsion) => words!(lang, "expel timeout", "驱逐超时").into(),
        Timer::Group(group_replication::Timer::Exchange) => {
            words!(lang, "end of the state exchange", "状态交换结束").into()
        }
        Timer::PrimaryCatchUp => words!(lang, "end of the catch-up phase", "追赶阶段结束").into(),
        Timer::Agent => words!(lang, "end of the agent's wait", "守护进程等待结束").into(),
        Timer::WalReceiver => words!(lang, "next attempt to reconnect to the master", "下一次重连主节点").into(),
        Timer::DatabaseStart => words!(lang, "end of database startup", "数据库启动完成").into(),
        Timer::Vrrp(timer) => tiers::vrrp_timer(lang, timer).into(),
        Timer::ReadOnly => words!(lang, "end of read-only mode", "只读模式结束").into(),
        Timer::Tally => words!(lang, "next load sample", "下一次统计负载").into(),
        Timer::Session(_) => words!(lang, "client session setup", "客户端的会话建立").into(),
        Timer::Ttl => words!(lang, "DNS cache expiry", "DNS 缓存过期").into(),
        Timer::Shard(shard, of_node) => {
            let (number, inner) = (shard + 1, timer_among(lang, of_node.plain(), names));
            say!(lang, "shard {number}: {inner}", "分片 {number}：{inner}")
        }
        Timer::Registry(timer) => registry::timer(lang, timer, names),
        Timer::Sentinel => words!(lang, "next periodic check", "下一次巡检").into(),
        Timer::Raft(_) | Timer::Zab(_) => ensemble::timer(lang, timer).into(),
    }
}
