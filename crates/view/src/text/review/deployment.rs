//! Texts for the review of a Kubernetes Deployment.

use ha_lab_engine::scenario::Action;
use ha_lab_import::review::{DeploymentTopic, Experiment};
use ha_lab_study::faults::{Completion, FaultRun, Outcome};

use crate::text::weak_spots;
use ha_lab_text::{Lang, count, duration, length, say, words};

/// Names a node failure, a drain or a rollout.
pub fn disruption(lang: Lang, fault: &Action) -> &'static str {
    match fault {
        Action::Drain { .. } => words!(lang, "A node is drained", "排空一个节点"),
        Action::Rollout { .. } => words!(lang, "A new version is rolled out", "发布新版本"),
        _ => words!(lang, "A node fails", "一个节点宕机"),
    }
}

/// Says what a disruption cost the users, and whether a drain or a rollout finished.
pub fn cost(lang: Lang, run: &FaultRun) -> String {
    let (outcome, watched) = (weak_spots::outcome(lang, run), length(lang, run.watched_us));
    let (downtime, failed) = (duration(lang, run.downtime_us), count(run.failed_or_late_requests));
    let completion = run.completion.map(|completion| match completion {
        Completion::FinishedAfterUs(us) => {
            let time = length(lang, us);
            say!(lang, "Finishes within {time}.", "{time}内完成。")
        }
        Completion::Unfinished => say!(lang, "Still not finished after {watched}.", "{watched}后仍未完成。"),
    });
    let state = match run.outcome {
        Outcome::Unaffected => Some(say!(lang, "No requests fail.", "没有请求失败。")),
        Outcome::Recovers if completion.is_some() => None,
        _ => Some(say!(lang, "{outcome}.", "{outcome}。")),
    };
    let numbers = match run.outcome {
        Outcome::Unaffected | Outcome::Inconclusive => None,
        Outcome::Recovers => Some(say!(
            lang,
            "Downtime: {downtime}. Requests that fail despite a retry: {failed}.",
            "折合停机 {downtime}，重试后仍失败的请求 {failed} 个。"
        )),
        _ => Some(say!(
            lang,
            "Failed requests in the first {watched}: {failed}.",
            "前 {watched}内有 {failed} 个请求失败。"
        )),
    };
    let limit = run.limit_reached.map(|_| {
        say!(
            lang,
            "The run reached a limit of the lab, so a real cluster may differ.",
            "本次运行达到了实验室的上限，真实集群的结果可能不同。"
        )
    });
    [completion, state, numbers, limit].into_iter().flatten().collect::<Vec<_>>().join(words!(lang, " ", ""))
}

pub(super) fn experiment(lang: Lang, experiment: &Experiment) -> String {
    let (what, nodes) = (disruption(lang, &experiment.fault), experiment.follow_ups.len() + 1);
    match experiment.follow_ups.first().map(|next| next.after_s) {
        Some(gap) => say!(
            lang,
            "{nodes} nodes are drained {gap} s apart, as in a cluster upgrade.",
            "像升级集群时那样，每隔 {gap} 秒排空一个节点，共 {nodes} 个。"
        ),
        None => say!(lang, "{what}.", "{what}。"),
    }
}

pub(super) fn problem(lang: Lang, topic: DeploymentTopic) -> &'static str {
    match topic {
        DeploymentTopic::OneReplica => words!(
            lang,
            "With one replica, a node failure takes the service down",
            "只有一个副本，节点宕机时服务就会中断"
        ),
        DeploymentTopic::LongToleration => words!(
            lang,
            "A dead node's pods aren't replaced while they tolerate its taint",
            "容忍时间结束之前，宕机节点上的 Pod 不会被替换"
        ),
        DeploymentTopic::NoReadiness => words!(
            lang,
            "Without a readiness probe, new pods get requests too early",
            "没有就绪探针，新 Pod 尚未启动完就会收到请求"
        ),
        DeploymentTopic::NoPreStop => words!(
            lang,
            "Without a preStop hook, pods stop while they still get requests",
            "没有 preStop 钩子，Pod 停止后仍会收到请求"
        ),
        DeploymentTopic::NoReadinessOrPreStop => words!(
            lang,
            "Without a readiness probe and a preStop hook, a rollout drops requests",
            "没有就绪探针和 preStop 钩子，发布时请求会失败"
        ),
        DeploymentTopic::SlowStart => words!(
            lang,
            "A probe restarts new containers before the app has started",
            "应用尚未启动完，容器就因探针失败而被重启"
        ),
        DeploymentTopic::AllAtOnce => words!(
            lang,
            "The strategy stops all old pods before a new one is ready",
            "更新策略会在新 Pod 就绪之前停掉所有旧 Pod"
        ),
        DeploymentTopic::RolloutBlocked => words!(
            lang,
            "Anti-affinity or a host port leaves no node for a new pod, so a rollout is stuck",
            "反亲和性或主机端口使新 Pod 无法调度，发布会卡住"
        ),
        DeploymentTopic::NoBudget => words!(
            lang,
            "Without a PodDisruptionBudget, drains evict pods before their replacements are ready",
            "没有 PodDisruptionBudget，排空节点时不会等待新 Pod 就绪"
        ),
        DeploymentTopic::DrainBlocked => words!(
            lang,
            "The PodDisruptionBudget allows no eviction, so a drain never finishes",
            "PodDisruptionBudget 不允许任何驱逐，节点无法排空"
        ),
    }
}

pub(super) fn price(lang: Lang, topic: DeploymentTopic) -> &'static str {
    match topic {
        DeploymentTopic::OneReplica => words!(
            lang,
            "twice the resources, and the app must support two instances at once.",
            "资源用量翻倍，而且应用必须支持两个实例同时运行。"
        ),
        DeploymentTopic::LongToleration => words!(
            lang,
            "a short network partition evicts healthy pods, which keep running beside their replacements until it ends.",
            "短暂的网络分区也会导致正常的 Pod 被驱逐，分区恢复之前新旧 Pod 会同时运行。"
        ),
        DeploymentTopic::NoReadiness => words!(
            lang,
            "rollouts take longer. tcpSocket tests only the port, so use httpGet if the app has a health endpoint.",
            "发布会变慢。tcpSocket 只检查端口，应用有健康检查接口时请改用 httpGet。"
        ),
        DeploymentTopic::NoPreStop => words!(
            lang,
            "each pod takes longer to stop. The sleep action needs Kubernetes 1.30 or later.",
            "每个 Pod 停止得更慢。sleep 动作需要 Kubernetes 1.30 或更高版本。"
        ),
        DeploymentTopic::NoReadinessOrPreStop => words!(
            lang,
            "rollouts take longer. tcpSocket tests only the port, so use httpGet if the app has a health endpoint. \
             The sleep action needs Kubernetes 1.30 or later.",
            "发布会变慢。tcpSocket 只检查端口，应用有健康检查接口时请改用 httpGet。sleep 动作需要 Kubernetes 1.30 或更高版本。"
        ),
        DeploymentTopic::SlowStart => words!(
            lang,
            "a container that hangs during its start-up is restarted later.",
            "启动时卡死的容器要更晚才会被重启。"
        ),
        DeploymentTopic::AllAtOnce => words!(
            lang,
            "two versions run at once, and the cluster needs room for extra pods.",
            "新旧版本会同时运行，集群也要能容纳额外的 Pod。"
        ),
        DeploymentTopic::RolloutBlocked => {
            words!(lang, "one replica fewer serves during a rollout.", "发布期间会少一个副本提供服务。")
        }
        DeploymentTopic::NoBudget => words!(
            lang,
            "drains take longer, and wait while a pod isn't ready.",
            "排空会变慢，有 Pod 未就绪时会一直等待。"
        ),
        DeploymentTopic::DrainBlocked => {
            words!(lang, "one replica is unavailable during a drain.", "排空期间会有一个副本不可用。")
        }
    }
}

/// Says that the service recovers from every failure, but only after an outage.
pub fn recovers_after(lang: Lang, downtime_us: u64) -> String {
    let time = ha_lab_text::duration(lang, downtime_us);
    say!(
        lang,
        "One failure can take the service down for {time}, until it recovers by itself.",
        "单个故障就可能使服务中断 {time}，之后才会自行恢复。"
    )
}
