//! The caption for each state of a cluster.

use ha_lab_engine::explain::{ClusterState, Silence};
use ha_lab_systems::ha::kubernetes::ProbeTarget;
use ha_lab_systems::ha::limits::APPS;

use super::{probe, unschedulable};
use crate::{Lang, Names, length};

#[rustfmt::skip]
pub(crate) fn caption(lang: Lang, state: ClusterState, names: &Names) -> String {
    use ClusterState as S;
    let name = state.machine().map_or_default(|machine| names.name(lang, machine));
    match state {
        S::Undetected(_, silence, [failing, all]) => {
            let (fault, share) = (silent(lang, &name, silence), share(lang, failing, all));
            say!(lang, "{fault}, but Kubernetes doesn't know yet.{share}", "{fault}，但 Kubernetes 还不知道。{share}")
        }
        S::RemovingEndpoints(_) => say!(lang, "{name} is NotReady, so its pods leave the Service.", "{name} 被标记为 NotReady，它的 Pod 正在从 Service 摘除。"),
        S::Tolerating(_, Some(us)) => {
            let time = length(lang, us);
            say!(lang, "{name} is NotReady. It may come back, so Kubernetes waits {time} (tolerationSeconds) before it replaces its pods.", "{name} 处于 NotReady。它可能还会恢复，所以 Kubernetes 要等 {time}（tolerationSeconds）才替换它的 Pod。")
        }
        S::Tolerating(_, None) => say!(lang, "{name} is NotReady. Its pods tolerate that forever, so they are never replaced.", "{name} 处于 NotReady。它的 Pod 会一直容忍该污点，因此不会被替换。"),
        S::EvictionsPaused => words!(lang, "So many nodes are NotReady that Kubernetes has stopped evicting pods.", "NotReady 的节点太多，Kubernetes 已停止驱逐 Pod。").into(),
        S::Pending(why, _) => {
            let why = unschedulable(lang, why);
            say!(lang, "A pod is Pending: {why}.", "有 Pod 处于 Pending：{why}。")
        }
        S::OutOfSlots => say!(lang, "A pod is missing, because the lab simulates at most {APPS}, including terminating ones.", "实验室最多模拟 {APPS} 个 Pod（含正在终止的），因此有 Pod 无法创建。"),
        S::Starting(Some(_)) => say!(lang, "The pods on {name} were evicted. Their replacements are scheduled on other nodes, and are starting.", "{name} 上的 Pod 已被驱逐，替代的 Pod 已调度到其他节点，正在启动。"),
        S::Starting(None) => words!(lang, "A pod is starting, and gets requests once it is ready.", "有 Pod 正在启动，就绪后才会收到请求。").into(),
        S::Replaced(_) => say!(lang, "The pods of {name} have been replaced.", "{name} 上的 Pod 已被替换。"),
        S::NoControlPlane(None) => words!(lang, "The control plane is down. Running pods keep serving, but nothing is replaced.", "控制平面已宕机。运行中的 Pod 继续服务，但故障的 Pod 不会被替换。").into(),
        S::NoControlPlane(Some(_)) => say!(lang, "{name} has failed. Without the control plane, failed pods stay in the Service and aren't replaced.", "{name} 已故障。控制平面不可用，故障的 Pod 不会从 Service 摘除，也不会被替换。"),
        S::StaleEndpoint => words!(lang, "A pod has stopped serving, but its removal from the Service hasn't reached the proxies yet.", "有 Pod 已停止服务，但摘除它的消息还没传到代理。").into(),
        S::ReadyTooEarly => words!(lang, "Without a readiness probe, a pod gets requests while it is still starting.", "没有就绪探针，Pod 还在启动就收到了请求。").into(),
        S::FailingPod(_, true) => say!(lang, "{name} isn't serving, but it stays in the Service until enough probes have failed.", "{name} 无法服务，但要等探针连续失败后才会从 Service 摘除。"),
        S::FailingPod(_, false) => say!(lang, "{name} isn't serving, but no probe notices, so it stays in the Service.", "{name} 无法服务，但没有探针能发现，它仍留在 Service 中。"),
        S::CrashLoop(version, true) => say!(lang, "The pods of v{version} keep crashing. Without a readiness probe, they count as ready whenever they start.", "v{version} 反复崩溃。没有就绪探针，它的 Pod 一启动就被当作就绪。"),
        S::CrashLoop(_, false) => words!(lang, "A pod keeps crashing, and its kubelet waits longer before each restart.", "有 Pod 反复崩溃，kubelet 每次重启前等得越来越久。").into(),
        S::KilledByProbe(kind, true) => {
            let probe = probe(lang, kind);
            say!(lang, "The {probe} fails before the app has finished starting, so the kubelet keeps restarting it.", "应用还没启动完，{probe}就已失败，kubelet 于是反复重启它。")
        }
        S::KilledByProbe(kind, false) => {
            let probe = probe(lang, kind);
            say!(lang, "A pod has failed its {probe}, so the kubelet restarts it.", "有 Pod 的{probe}失败，kubelet 正在重启它。")
        }
        S::Unready(ProbeTarget::Database) => words!(lang, "The readiness probe queries the database and has failed, so running pods are taken out of the Service.", "就绪探针要查询数据库且已失败，仍在运行的 Pod 被从 Service 摘除。").into(),
        S::Unready(_) => words!(lang, "A pod has failed its readiness probe, and gets no requests until it passes.", "有 Pod 的就绪探针失败，通过之前不会收到请求。").into(),
        S::Recreating => words!(lang, "With Recreate, all old pods stop before the new ones start.", "Recreate 策略先停掉所有旧 Pod，再启动新 Pod。").into(),
        S::RollingOut(version) => say!(lang, "Rolling out v{version}: old pods stop as new ones become ready.", "正在滚动更新到 v{version}：新 Pod 就绪一批，旧 Pod 停止一批。"),
        S::RolloutStuck(version) => say!(lang, "The pods of v{version} don't become ready, so the rollout has stopped and the remaining old pods serve.", "v{version} 的 Pod 无法就绪，滚动更新因此停住，剩下的旧 Pod 继续服务。"),
        S::DrainBlocked(_) => say!(lang, "The drain of {name} is blocked: the disruption budget allows no eviction.", "{name} 的排空被阻塞：中断预算（PDB）不允许驱逐。"),
        S::Draining(_) => say!(lang, "{name} is being drained: its pods are evicted, and replaced on other nodes.", "正在排空 {name}：它的 Pod 被驱逐，并在其他节点上重建。"),
        S::Cordoned(_) => say!(lang, "{name} is cordoned, and gets no new pods.", "{name} 已禁止调度，不再接收新的 Pod。"),
        S::OnOneNode(_) => say!(lang, "All replicas are on {name}. Kubernetes doesn't move running pods.", "所有副本都在 {name} 上。Kubernetes 不会迁移运行中的 Pod。"),
        S::Healthy(1, version) => say!(lang, "One pod runs v{version} behind the Service.", "Service 后面有 1 个 Pod，运行 v{version}。"),
        S::Healthy(pods, version) => say!(lang, "{pods} pods run v{version} behind the Service.", "Service 后面有 {pods} 个 Pod，运行 v{version}。"),
    }
}

fn silent(lang: Lang, node: &str, silence: Silence) -> String {
    match silence {
        Silence::Dead => say!(lang, "{node} is dead", "{node} 已宕机"),
        Silence::Frozen => say!(lang, "{node} is frozen", "{node} 已冻结"),
        Silence::CutOff => say!(lang, "{node} is cut off", "{node} 已失联"),
        Silence::NoKubelet => say!(lang, "The kubelet on {node} is down", "{node} 上的 kubelet 未在运行"),
    }
}

/// Says which share of the requests goes to a failed node. Each endpoint gets the same share.
#[rustfmt::skip]
fn share(lang: Lang, failing: u8, all: u8) -> String {
    match failing {
        0 => String::new(),
        _ if failing == all => words!(lang, " All requests still go to it.", "所有请求仍发往它。").into(),
        _ if 2 * failing == all => words!(lang, " Half of the requests still go to it.", "一半的请求仍发往它。").into(),
        _ => say!(lang, " It still gets {failing} in {all} requests.", "每 {all} 个请求中仍有 {failing} 个发往它。"),
    }
}
