//! Log messages and timeline marks for the events, commands and timers of Kubernetes.

use ha_lab_systems::ha::kubernetes::{Command, Note, Release, Timer};

use super::{probe, unschedulable};
use crate::{Lang, Names, length};

/// Returns the log message for a note that `actor` has written.
#[rustfmt::skip]
pub fn note(lang: Lang, actor: &str, note: Note, names: &Names) -> String {
    let name = note.object().map_or_default(|object| names.name(lang, object));
    match note {
        Note::NodeNotReady { .. } => say!(lang, "{actor} marks {name} NotReady: it hasn't renewed its Lease within the grace period.", "{actor} 把 {name} 标记为 NotReady：它在宽限期内没有续约。"),
        Note::NodeReady { .. } => say!(lang, "{actor} hears from {name} again, and marks it Ready.", "{actor} 重新收到 {name} 的上报，将其标记为 Ready。"),
        Note::Tainted { on: true, .. } => say!(lang, "{actor} taints {name} as unreachable, which starts its pods' toleration.", "{actor} 给 {name} 打上 unreachable 污点，Pod 的容忍时间开始计时。"),
        Note::Tainted { on: false, .. } => say!(lang, "{actor} removes the taint from {name}.", "{actor} 移除了 {name} 的污点。"),
        Note::Cordoned { on: true, .. } => say!(lang, "{actor} gives {name} no new pods.", "{actor} 不再向 {name} 调度新的 Pod。"),
        Note::Cordoned { on: false, .. } => say!(lang, "{actor} can give {name} new pods again.", "{actor} 可以重新向 {name} 调度 Pod。"),
        Note::Drained { .. } => say!(lang, "{actor} has drained {name}.", "{actor} 已排空 {name}。"),
        Note::TaintEviction { node, .. } => {
            let node = names.name(lang, node);
            say!(lang, "{actor} evicts {name} from {node}, because its toleration has ended.", "{actor} 把 {name} 从 {node} 驱逐：容忍时间已到。")
        }
        Note::Evicted { node, .. } => {
            let node = names.name(lang, node);
            say!(lang, "{actor} evicts {name} to drain {node}.", "{actor} 为排空 {node} 而驱逐 {name}。")
        }
        Note::EvictionRefused { .. } => say!(lang, "{actor} refuses to evict {name}, because of the disruption budget.", "{actor} 因中断预算拒绝驱逐 {name}。"),
        Note::Scaled { version, from, to } => say!(lang, "{actor} scales v{version} from {from} to {to}.", "{actor} 把 v{version} 的副本数从 {from} 调整为 {to}。"),
        Note::RolledOut { version } => say!(lang, "{actor} has rolled out v{version}.", "{actor} 已完成 v{version} 的发布。"),
        Note::ProgressDeadlineExceeded { version } => say!(
            lang,
            "{actor} reports that the rollout of v{version} has exceeded its progress deadline, but doesn't roll it back.",
            "{actor} 报告 v{version} 的发布已超过进度期限，但不会回滚。"
        ),
        Note::Created { version, .. } => say!(lang, "{actor} creates {name} with v{version}.", "{actor} 创建了 {name}，版本为 v{version}。"),
        Note::Deleted { .. } => say!(lang, "{actor} deletes {name}, which its ReplicaSet no longer needs.", "{actor} 删除了 ReplicaSet 不再需要的 {name}。"),
        Note::Removed { .. } => say!(lang, "{actor} removes {name}, which has terminated.", "{actor} 移除了已终止的 {name}。"),
        Note::Scheduled { node, .. } => {
            let node = names.name(lang, node);
            say!(lang, "{actor} schedules {name} on {node}.", "{actor} 把 {name} 调度到 {node}。")
        }
        Note::FailedScheduling { why, .. } => {
            let why = unschedulable(lang, why);
            say!(lang, "{actor} leaves {name} Pending: {why}.", "{actor} 无法调度 {name}：{why}。")
        }
        Note::PodReady { on: true, .. } => say!(lang, "{actor} records that {name} is ready.", "{actor} 记录 {name} 已就绪。"),
        Note::PodReady { on: false, .. } => say!(lang, "{actor} records that {name} is no longer ready.", "{actor} 记录 {name} 变为未就绪。"),
        Note::Started { .. } => say!(lang, "{actor} starts the container of {name}.", "{actor} 启动 {name} 的容器。"),
        Note::Unhealthy { probe: kind, failures, .. } => {
            let probe = probe(lang, kind);
            say!(lang, "{actor} finds that the {probe} of {name} has reached its failure threshold of {failures}.", "{actor} 发现 {name} 的{probe}连续失败 {failures} 次，达到阈值。")
        }
        Note::Killing { .. } => say!(lang, "{actor} begins to stop the container of {name}.", "{actor} 开始停止 {name} 的容器。"),
        Note::BackOff { for_us, .. } => {
            let time = length(lang, for_us);
            say!(lang, "{actor} waits {time} before it restarts {name} (CrashLoopBackOff).", "{actor} 等待 {time} 后再重启 {name}（CrashLoopBackOff）。")
        }
        Note::Endpoint { on: true, .. } => say!(lang, "{actor} starts sending requests to {name}.", "{actor} 开始向 {name} 转发请求。"),
        Note::Endpoint { on: false, .. } => say!(lang, "{actor} stops sending requests to {name}.", "{actor} 不再向 {name} 转发请求。"),
    }
}

/// Returns the long and the short label of a note that is marked on the timeline.
pub fn mark(lang: Lang, note: Note, name: &str) -> Option<[String; 2]> {
    Some(match note {
        Note::NodeNotReady { .. } => [format!("{name} NotReady"), "NotReady".into()],
        Note::TaintEviction { .. } => {
            [words!(lang, "Pods evicted", "驱逐 Pod").into(), words!(lang, "evicted", "驱逐").into()]
        }
        Note::Drained { .. } => {
            [say!(lang, "{name} drained", "{name} 已排空"), words!(lang, "drained", "已排空").into()]
        }
        Note::ProgressDeadlineExceeded { version } => [
            say!(lang, "v{version} misses its deadline", "v{version} 发布超时"),
            words!(lang, "deadline", "发布超时").into(),
        ],
        Note::RolledOut { version } => {
            [say!(lang, "v{version} rolled out", "v{version} 发布完成"), format!("v{version}")]
        }
        _ => return None,
    })
}

#[rustfmt::skip]
pub(crate) fn command(lang: Lang, command: Command, names: &Names) -> String {
    let name = command.subject().map_or_default(|subject| names.name(lang, subject));
    match command {
        Command::Rollout(Release::Crashing) => words!(lang, "a version that crashes is rolled out", "发布一个会崩溃的版本").into(),
        Command::Rollout(Release::Failing) => words!(lang, "a version that fails every request is rolled out", "发布一个所有请求都会失败的版本").into(),
        Command::Rollout(_) => words!(lang, "a new version is rolled out", "发布新版本").into(),
        Command::Undo => words!(lang, "the last rollout is undone", "回滚上一次发布").into(),
        Command::Scale(replicas) => say!(lang, "the Deployment is scaled to {replicas}", "把 Deployment 的副本数调整为 {replicas}"),
        Command::Cordon(_) => say!(lang, "{name} is cordoned", "禁止向 {name} 调度"),
        Command::Uncordon(_) => say!(lang, "{name} is uncordoned", "恢复向 {name} 调度"),
        Command::Drain(_) => say!(lang, "the drain of {name} begins", "开始排空 {name}"),
        Command::DeletePod(_) => say!(lang, "{name} is deleted", "删除 {name}"),
    }
}

pub(crate) fn command_mark(lang: Lang, command: Command, name: &str) -> String {
    match command {
        Command::Rollout(Release::Working) => words!(lang, "Rollout", "发布").into(),
        Command::Rollout(_) => words!(lang, "Bad release", "错误发布").into(),
        Command::Undo => words!(lang, "Rollback", "回滚").into(),
        Command::Scale(replicas) => super::scale_to(lang, replicas),
        Command::Cordon(_) => say!(lang, "Cordon {name}", "{name} 禁止调度"),
        Command::Uncordon(_) => say!(lang, "Uncordon {name}", "{name} 恢复调度"),
        Command::Drain(_) => say!(lang, "Drain {name}", "排空 {name}"),
        Command::DeletePod(_) => say!(lang, "{name} deleted", "删除 {name}"),
    }
}

pub(crate) fn timer(lang: Lang, timer: Timer) -> &'static str {
    match timer {
        Timer::Probe(_, kind) => probe(lang, kind),
        Timer::Monitor => words!(lang, "next check of the nodes", "下一次检查节点"),
        Timer::Taint => words!(lang, "next taint", "下一次添加污点"),
        Timer::Toleration(_) => words!(lang, "end of the toleration", "容忍时间结束"),
        Timer::Drain(_) => words!(lang, "retry of an eviction", "重试驱逐"),
        Timer::Progress => words!(lang, "progress deadline", "发布进度期限"),
        Timer::MinReady => words!(lang, "end of minReadySeconds", "minReadySeconds 结束"),
        Timer::Reconnect(_) => words!(lang, "next attempt to connect", "下一次重连"),
        Timer::Endpoints => words!(lang, "update of the endpoints", "更新端点"),
        Timer::Lease => words!(lang, "renewal of the Lease", "节点续约"),
        Timer::ProbeTimeout(..) => words!(lang, "timeout of a probe", "探针超时"),
        Timer::Restart(_) => words!(lang, "restart of a container", "重启容器"),
        Timer::Stop(_) => words!(lang, "SIGTERM for a container", "向容器发送 SIGTERM"),
        Timer::Kill(_) => words!(lang, "end of the grace period", "终止宽限期结束"),
    }
}
