//! The texts of an imported Kubernetes Deployment: its notes, its refusals and its start-up time.

use ha_lab_import::{CountSource, DeploymentNote, DeploymentProblem, Startup, Violation};
use ha_lab_systems::ha::limits::APPS;

use ha_lab_text::{Lang, length, say, words};

/// Says how long the app takes to start, and where the time came from.
pub fn startup(lang: Lang, startup: Startup) -> String {
    let (time, source) =
        (length(lang, startup.us), if startup.is_assumed { CountSource::Assumed } else { CountSource::User });
    super::with_source(lang, &say!(lang, "Start-up time: {time}", "应用启动时间：{time}"), &source)
}

pub(super) fn violation(lang: Lang, field: &str, violation: Violation) -> String {
    let any = |list: &str| list.replace('|', words!(lang, " or ", " 或 "));
    match violation {
        Violation::Conflicts(other) => say!(lang, "{field} conflicts with {other}.", "{field} 与 {other} 冲突。"),
        Violation::Exceeds(limit) => say!(lang, "{field} must not exceed {limit}.", "{field} 不能超过 {limit}。"),
        Violation::NotBelow(limit) => say!(lang, "{field} must be less than {limit}.", "{field} 必须小于 {limit}。"),
        Violation::Needs(others) => {
            let others = any(others);
            say!(lang, "{field} needs {others}.", "{field} 需要 {others}。")
        }
        Violation::MustBe(values) => {
            let values = any(values);
            say!(lang, "{field} must be {values}.", "{field} 必须为 {values}。")
        }
        Violation::Quoted => say!(lang, "{field} is a number, so remove its quotes.", "{field} 是数字，请去掉引号。"),
    }
}

pub(super) fn problem(lang: Lang, problem: &DeploymentProblem) -> String {
    match problem {
        DeploymentProblem::Template => say!(
            lang,
            "A template decides which fields this manifest has. Import the rendered manifest, such as the output of helm template.",
            "这份清单有哪些字段由模板决定。请导入渲染后的清单，例如 helm template 的输出。"
        ),
        DeploymentProblem::Incomplete => say!(
            lang,
            "This Deployment has no image, or neither a selector nor labels. \
             If it is a patch, import the output of: kubectl kustomize",
            "这个 Deployment 没有镜像，或者既没有选择器也没有标签。如果它是补丁，请导入这条命令的输出：kubectl kustomize"
        ),
        DeploymentProblem::Invalid(field) => {
            say!(
                lang,
                "Kubernetes would reject this value of {field}.",
                "{field} 的取值无效，Kubernetes 会拒绝这份清单。"
            )
        }
        DeploymentProblem::ScaledToZero => say!(
            lang,
            "This Deployment has 0 replicas. Set the number that it has when it runs.",
            "这个 Deployment 的副本数为 0。请改为它实际运行时的副本数。"
        ),
        DeploymentProblem::TooManyPods(replicas, surge) => say!(
            lang,
            "Replicas plus surge are {replicas} + {surge}, and the lab simulates at most {APPS} pods. \
             Import a copy with fewer replicas or a lower maxSurge, and scale any disruption budget to match.",
            "副本数加 maxSurge 为 {replicas} + {surge}，而本实验室最多模拟 {APPS} 个 Pod。\
             请调低副本数或 maxSurge 后再导入，中断预算也要相应调整。"
        ),
        DeploymentProblem::NoDeployment => say!(
            lang,
            "A start-up time applies only to an app's Kubernetes Deployment, and these files were read as another system.",
            "启动时间只适用于应用的 Kubernetes Deployment，而这些文件被识别为其他系统。"
        ),
        DeploymentProblem::SharedHosts => say!(
            lang,
            "Shared hosts don't apply to a Deployment, because the scheduler places its pods. Set the number of nodes instead.",
            "Deployment 的 Pod 由调度器放置，不能指定共用主机。请改为指定节点数量。"
        ),
    }
}

#[expect(clippy::too_many_lines, reason = "a table with one short arm per variant")]
pub(super) fn note(lang: Lang, note: &DeploymentNote) -> String {
    let list = |names: &[String]| names.join(words!(lang, ", ", "、"));
    match note {
        DeploymentNote::ProbeAssumed => say!(
            lang,
            "A manifest doesn't show what an httpGet, grpc or exec probe tests. The lab assumes that it passes whenever the app \
             responds, regardless of load or a database. You can change that with dependsOn in the scenario.",
            "从清单看不出 httpGet、grpc 或 exec 探针检查什么。这里假定只要应用能响应就通过，与负载和数据库无关。可在场景中用 dependsOn 修改。"
        ),
        DeploymentNote::UnknownHook(place) => say!(
            lang,
            "{place}: this preStop hook was not understood, and is simulated as taking no time. \
             If it waits, set preStop in the scenario.",
            "{place}：无法识别这个 preStop 钩子，按不耗时模拟。如果它会等待，请在场景中设置 preStop。"
        ),
        DeploymentNote::CommandsAfterSleep(place) => say!(
            lang,
            "{place}: only this preStop hook's first sleep is simulated. The commands after it were not understood.",
            "{place}：只模拟了这个 preStop 钩子开头的 sleep，无法识别其后的命令。"
        ),
        DeploymentNote::Autoscaler(place) => say!(
            lang,
            "{place}: a HorizontalPodAutoscaler sets the replicas. Autoscaling isn't simulated, so the lab uses its minReplicas.",
            "{place}：副本数由 HorizontalPodAutoscaler 决定。本实验室不模拟自动扩缩容，采用它的 minReplicas。"
        ),
        DeploymentNote::NoService => say!(
            lang,
            "No Service in the files selects these pods, so one is assumed. If they serve no requests, the downtimes don't apply.",
            "文件中没有 Service 选中这些 Pod，这里假定有一个。如果它们不处理请求，停机时间的结果就不适用。"
        ),
        DeploymentNote::NotMatching(names) => {
            let names = list(names);
            say!(
                lang,
                "These were left out, because their namespace, selector or target doesn't match the Deployment: {names}.",
                "以下资源的命名空间、选择器或目标与该 Deployment 不匹配，已略去：{names}。"
            )
        }
        DeploymentNote::OtherPods(place) => say!(
            lang,
            "{place}: this rule doesn't select the Deployment's own pods, so it doesn't keep them apart.",
            "{place}：这条规则没有选中该 Deployment 自己的 Pod，不会把它们分散开。"
        ),
        DeploymentNote::SharedSelector(resource, other) => say!(
            lang,
            "{resource} also selects the pods of {other}. They aren't simulated, so your results may be better.",
            "{resource} 还选中了 {other} 的 Pod。这些 Pod 未模拟，实际结果可能更好。"
        ),
        DeploymentNote::SecondBudget(place) => say!(
            lang,
            "{place}: a second PodDisruptionBudget selects the same pods, so Kubernetes refuses to evict them. Keep only one.",
            "{place}：第二个 PodDisruptionBudget 选中了同一批 Pod，Kubernetes 会拒绝驱逐它们。请只保留一个。"
        ),
        DeploymentNote::OtherResources(names) => {
            let names = list(names);
            say!(lang, "These resources are not simulated: {names}.", "以下资源未模拟：{names}。")
        }
        DeploymentNote::Refused(name, error) => {
            let cause = super::error(lang, error);
            say!(lang, "The Deployment {name} was left out. {cause}", "已略去 Deployment {name}。{cause}")
        }
        DeploymentNote::Stateful(place) => say!(
            lang,
            "{place}: these pods seem to store data, but are simulated as stateless. Moving a volume can make an outage longer. \
             The review suggests no second replica, rolling update or shorter toleration.",
            "{place}：这些 Pod 可能存有数据，但按无状态应用模拟。迁移存储卷可能延长停机时间。评审不会建议增加副本、改用滚动更新或缩短容忍时间。"
        ),
        DeploymentNote::UnknownField(name, place) => say!(
            lang,
            "{place}: {name} is not a known field here, and was ignored. Check its spelling and indentation.",
            "{place}：{name} 不是此处的已知字段，已忽略。请检查拼写和缩进。"
        ),
        DeploymentNote::Limited(name, place) => say!(
            lang,
            "{place}: {name} is above the lab's limit, so the limit is used.",
            "{place}：{name} 超过了本实验室的上限，按上限处理。"
        ),
        DeploymentNote::OldApi(place) => say!(
            lang,
            "{place}: current Kubernetes accepts only apps/v1, so the Deployment was read with that version's defaults.",
            "{place}：当前的 Kubernetes 只接受 apps/v1，因此按该版本的默认值读取。"
        ),
        DeploymentNote::Zones(zones) => say!(
            lang,
            "The pods must be spread over zones. The files don't say how many there are, so {zones} are assumed.",
            "Pod 必须分散到各可用区。文件中没有写明可用区数量，假定为 {zones} 个。"
        ),
        DeploymentNote::BudgetWithoutLimit(place) => say!(
            lang,
            "{place}: this budget has neither minAvailable nor maxUnavailable, so it allows no eviction.",
            "{place}：这个中断预算既没有 minAvailable 也没有 maxUnavailable，因此不允许任何驱逐。"
        ),
        DeploymentNote::HostPort(place) => say!(
            lang,
            "{place}: only one pod on each node can have this host port. That is simulated as anti-affinity by node.",
            "{place}：每个节点上只有一个 Pod 能占用这个主机端口，这里按节点级反亲和性模拟。"
        ),
        DeploymentNote::Pending(pods) => say!(
            lang,
            "Replicas that stay Pending, because the anti-affinity needs more nodes or zones: {pods}.",
            "反亲和性需要更多节点或可用区，有 {pods} 个副本一直处于 Pending 状态。"
        ),
    }
}
