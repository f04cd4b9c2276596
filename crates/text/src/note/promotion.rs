//! Log messages about fencing, promotion, stepping down and switchovers.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::note::{FencedBy, StepDown};

use super::election::logs_compared;
use crate::{Lang, Names, length};

pub(super) fn fence_ordered(lang: Lang, actor: &str, target: &str, order: u32) -> String {
    say!(
        lang,
        "{actor} orders the power of {target} to be cut, try {order}.",
        "{actor} 命令切断 {target} 的电源，第 {order} 次。"
    )
}

pub(super) fn fence_failed(lang: Lang, actor: &str, target: &str, order: u32) -> String {
    say!(
        lang,
        "{actor} has no confirmation that {target} is off, try {order}: it must not be promoted yet.",
        "{actor} 没有得到 {target} 已断电的确认，第 {order} 次：还不能提升。"
    )
}

pub(super) fn fenced(lang: Lang, actor: &str, epoch: u32, by: FencedBy, names: &Names) -> String {
    match by {
        _ if names.voters == 1 => say!(
            lang,
            "{actor} goes on to epoch {epoch}: there is no other master to be fenced.",
            "{actor} 进入纪元 {epoch}：没有别的主节点需要隔离。"
        ),
        FencedBy::Nothing => say!(
            lang,
            "{actor} goes on to epoch {epoch} without fencing: nothing keeps the old master from writing.",
            "{actor} 未经隔离就进入纪元 {epoch}：旧主节点如果还在运行，仍可继续写入。"
        ),
        FencedBy::PowerCut => say!(
            lang,
            "the old master is fenced before epoch {epoch}: its power is off, and {actor} has the confirmation.",
            "旧主节点在纪元 {epoch} 之前已被隔离：电源已切断，{actor} 得到了确认。"
        ),
        FencedBy::Lease => say!(
            lang,
            "the old master is fenced before epoch {epoch}: {actor} has waited until its lease has surely run out.",
            "旧主节点在纪元 {epoch} 之前已被隔离：{actor} 已等到它的租约必定过期。"
        ),
        FencedBy::Epoch => say!(
            lang,
            "{actor} relies on epochs: whoever knows epoch {epoch} refuses the old master.",
            "{actor} 依靠纪元隔离：凡知道纪元 {epoch} 的机器都会拒绝旧主节点。"
        ),
        FencedBy::Operator => say!(
            lang,
            "the operator says that the old master is off; {actor} goes on to epoch {epoch}.",
            "值班人员确认旧主节点已关机；{actor} 进入纪元 {epoch}。"
        ),
        FencedBy::SameNode => say!(
            lang,
            "{actor} was the last master itself, so there is nobody to fence before epoch {epoch}.",
            "{actor} 自己就是上一任主节点，进入纪元 {epoch} 之前无需隔离。"
        ),
        FencedBy::Handover => say!(
            lang,
            "the old master has handed over and writes no more; {actor} goes on to epoch {epoch}.",
            "旧主节点已主动移交，不再写入；{actor} 进入纪元 {epoch}。"
        ),
    }
}

pub(super) fn promoting(lang: Lang, actor: &str, epoch: u32, at: u32, takes_us: Micros, names: &Names) -> String {
    let takes = length(lang, takes_us);
    if names.shared_storage {
        say!(
            lang,
            "{actor} is being promoted for epoch {epoch}: it starts the service and reads the log from the shared \
                 storage, which takes at least {takes}.",
            "{actor} 正在为纪元 {epoch} 提升：启动服务并从共享存储读取日志，至少需要 {takes}。"
        )
    } else {
        say!(
            lang,
            "{actor} is being promoted for epoch {epoch}: it starts its service and replays its log up to {at}, which \
                 takes {takes}.",
            "{actor} 正在为纪元 {epoch} 提升：启动服务并重放到 {at} 为止的日志，需要 {takes}。"
        )
    }
}

pub(super) fn became_master(lang: Lang, actor: &str, epoch: u32, at: u32, logs_read: u8) -> String {
    if at == 0 {
        say!(
            lang,
            "{actor} is master now, epoch {epoch}: it starts with an empty log.",
            "{actor} 成为主节点，纪元 {epoch}：从空日志开始。"
        )
    } else if logs_read > 1 {
        let logs = logs_compared(lang, logs_read);
        say!(
            lang,
            "{actor} is master now, epoch {epoch}: it starts from log {at}; {logs}.",
            "{actor} 成为主节点，纪元 {epoch}：从日志 {at} 开始；{logs}。"
        )
    } else {
        say!(
            lang,
            "{actor} is master now, epoch {epoch}: it starts from log {at}.",
            "{actor} 成为主节点，纪元 {epoch}：从日志 {at} 开始。"
        )
    }
}

pub(super) fn follows(lang: Lang, actor: &str, master: &str, epoch: u32) -> String {
    say!(lang, "{actor} follows {master} in epoch {epoch}.", "{actor} 在纪元 {epoch} 跟随 {master}。")
}

pub(super) fn failsafe(lang: Lang, actor: &str, epoch: u32) -> String {
    say!(
        lang,
        "{actor} has lost its claim at the manager and goes on as master, epoch {epoch}: all other holders of its data \
             hear it (failsafe mode).",
        "{actor} 与集群管理器失联，但其他副本都还能收到它的心跳，于是继续担任主节点，纪元 {epoch}（故障保护模式）。"
    )
}

pub(super) fn switchover_began(lang: Lang, actor: &str, to: &str) -> String {
    say!(
        lang,
        "{actor} begins a planned switchover to {to}: it takes no more writes.",
        "{actor} 开始计划切换到 {to}：不再接受写入。"
    )
}

pub(super) fn switchover_failed(lang: Lang, actor: &str, to: &str) -> String {
    say!(
        lang,
        "{actor} gives up the switchover to {to} and goes on as master.",
        "{actor} 放弃切换到 {to}，继续担任主节点。"
    )
}

pub(super) fn stepped_down(lang: Lang, actor: &str, epoch: u32, why: StepDown) -> String {
    let why = step_down_reason(lang, why);
    say!(lang, "{actor} is master of epoch {epoch} no longer: {why}.", "{actor} 不再是纪元 {epoch} 的主节点：{why}。")
}

fn step_down_reason(lang: Lang, why: StepDown) -> &'static str {
    match why {
        StepDown::NewerEpoch => words!(lang, "it has met a newer epoch", "它遇到了更新的纪元"),
        StepDown::LeaseLost => words!(lang, "its lease ran out before it was renewed", "租约没有及时续约，已经过期"),
        StepDown::Handover => words!(lang, "it hands the role over as planned", "按计划移交角色"),
        StepDown::Outranked => {
            words!(lang, "it has met another master, and rank decides", "它遇到了另一个主节点，由优先级决定去留")
        }
        StepDown::Restore => words!(lang, "a backup is being restored on it", "它正在恢复备份"),
        StepDown::NoQuorum => words!(lang, "it does not hear a majority", "它联系不上多数派"),
        StepDown::DiskFailed => words!(lang, "its disk takes no writes", "它的磁盘无法写入"),
        StepDown::Replaced => words!(lang, "a Sentinel has made it a replica", "哨兵已把它改为副本"),
        StepDown::Stopped => words!(lang, "it is shutting down", "它正在正常停止"),
        StepDown::DatabaseCrashed => words!(lang, "its database has crashed", "它的数据库已崩溃"),
        StepDown::RenewalFailed => {
            words!(lang, "it could not renew its lease within the retry timeout", "重试超时之内没能续约")
        }
        StepDown::StandbyUnreachable => {
            words!(lang, "a standby doesn't answer the failsafe check", "有备节点没有响应故障保护检查")
        }
        StepDown::Removed => words!(lang, "it no longer belongs to the system", "它已不属于该系统"),
    }
}
