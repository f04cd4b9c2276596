//! Labels for the options and commands of Kubernetes.

use crate::Lang;
use crate::forms::labels::{Label, labels};

labels! {
    /// The labels of the options and commands of Kubernetes.
    KubernetesOptions;
    kubernetes: "Run on Kubernetes", "The app servers are the pods of a Deployment, behind a Service. The database stays outside.";
        "运行在 Kubernetes 上", "应用服务器是 Service 后面某个 Deployment 的 Pod，数据库在集群之外。";
    system_stateless: "No database", "The pods of a service on Kubernetes answer by themselves.";
        "无数据库", "Kubernetes 上的 Pod 独立处理请求。";
    kubernetes_nodes: "Kubernetes nodes", "The machines on which the pods run.";
        "Kubernetes 节点", "运行 Pod 的机器。";
    max_pods: "Pods per node", "How many of the app's pods fit on a node (maxPods).";
        "每个节点的 Pod 数", "一个节点最多容纳该应用的几个 Pod（maxPods）。";
    node_monitor_grace_period: "Node grace period", "A node is NotReady after this long without renewing its Lease (node-monitor-grace-period).";
        "节点宽限期", "节点超过该时间没有续约即为 NotReady（node-monitor-grace-period）。";
    node_monitor_period: "Node check interval", "How often the control plane checks the Leases (node-monitor-period).";
        "节点检查间隔", "控制平面多久检查一次节点租约（node-monitor-period）。";
    node_lease_duration: "Node Lease duration", "A kubelet renews its Lease after a quarter of this (nodeLeaseDurationSeconds).";
        "节点租约时长", "kubelet 每隔该时长的四分之一续约一次（nodeLeaseDurationSeconds）。";
    node_eviction_rate: "Eviction rate", "How many failed nodes of a zone are tainted per second (node-eviction-rate).";
        "驱逐速率", "每个可用区每秒给几个故障节点添加污点（node-eviction-rate）。";
    unhealthy_zone_threshold: "Unhealthy zone threshold", "Evictions stop if this share of a zone's nodes, and at least three, but not all, are NotReady.";
        "可用区不健康阈值", "可用区内 NotReady 的节点达到该比例（至少三个，且不是全部）时停止驱逐。";
    endpoint_delay: "Endpoint delay", "The time until a change of the ready pods takes effect in the proxies.";
        "端点生效延迟", "就绪 Pod 的变化经过多久才在代理上生效。";
    deployment_has_startup: "Set the app's start-up time", "If this is off, pods use the process start time in the machines' settings.";
        "单独的启动时间", "关闭时，Pod 的启动时间与其他进程相同。";
    deployment_startup: "App start-up time", "The time from a container's start until the app accepts connections.";
        "应用启动时间", "从容器启动到应用开始接受连接的时间。";
    startup_probe: "Startup probe", "Holds back the other probes until the app has started (startupProbe).";
        "启动探针", "应用启动完成之前，不运行其他探针（startupProbe）。";
    readiness_probe: "Readiness probe", "A pod gets requests only while it passes. Without it, a running container counts as ready (readinessProbe).";
        "就绪探针", "探针通过时 Pod 才接收请求；没有它，容器一运行就算就绪（readinessProbe）。";
    liveness of "deployment_liveness_probe": "Liveness probe", "The kubelet restarts a container that keeps failing it (livenessProbe).";
        "存活探针", "连续失败时，kubelet 会重启容器（livenessProbe）。";
    initial_delay: "Initial delay", "A container isn't probed for this long after it starts (initialDelaySeconds).";
        "初始延迟", "容器启动后，这段时间内不探测（initialDelaySeconds）。";
    startup_probe_period: "Startup probe interval", "The time between two probes (periodSeconds).";
        "启动探针间隔", "两次探测的间隔（periodSeconds）。";
    readiness_probe_period: "Readiness probe interval", "The time between two probes (periodSeconds).";
        "就绪探针间隔", "两次探测的间隔（periodSeconds）。";
    probe_timeout of "startup_probe_timeout" "readiness_probe_timeout" "liveness_probe_timeout": "Probe timeout", "An unanswered probe fails after this time (timeoutSeconds).";
        "探针超时", "超过该时间没有响应，探测即失败（timeoutSeconds）。";
    failure_threshold: "Failure threshold", "How many probes in a row must fail (failureThreshold).";
        "失败阈值", "连续失败几次才算失败（failureThreshold）。";
    success_threshold: "Success threshold", "How many probes in a row must pass (successThreshold).";
        "成功阈值", "连续成功几次才算成功（successThreshold）。";
    depends_on: "The probe tests", "What must work for the probe to pass.";
        "探针检查的内容", "探针通过需要哪些部分正常。";
    probe_port: "The port", "It only connects, so a frozen app passes.";
        "端口", "只建立连接，应用卡死时也能通过。";
    probe_app: "The app", "The app answers without waiting in its queue.";
        "应用本身", "应用直接响应，不用排队。";
    probe_load: "The app under load", "The probe waits in the same queue as the requests.";
        "负载下的应用", "探针与请求在同一个队列里排队。";
    probe_database: "The database too", "The app reads from the database before it answers.";
        "连同数据库", "应用先读一次数据库再响应。";
    deployment_strategy: "Rollout strategy", "How a rollout replaces the pods.";
        "发布策略", "发布时如何替换 Pod。";
    rolling_update: "Rolling update", "A few pods at a time.";
        "滚动更新", "每次替换一部分 Pod。";
    recreate: "Recreate", "All old pods stop before any new one starts.";
        "重建（Recreate）", "先停掉所有旧 Pod，再启动新 Pod。";
    max_surge: "Extra pods (maxSurge)", "How many pods a rolling update may add to the replicas.";
        "最大超出数（maxSurge）", "滚动更新时最多比副本数多出几个 Pod。";
    max_unavailable: "Pods down (maxUnavailable)", "How many replicas may be unavailable.";
        "最大不可用数（maxUnavailable）", "最多允许几个副本不可用。";
    min_available: "Pods ready (minAvailable)", "How many pods must stay ready.";
        "最少可用数（minAvailable）", "至少要有几个 Pod 保持就绪。";
    pods: "Number of pods", "A fixed number.";
        "Pod 个数", "固定的个数。";
    replica_share of "max_surge_share" "max_unavailable_share" "min_available_share": "Share of the replicas", "A percentage of the replicas.";
        "副本数的比例", "副本数的百分比。";
    min_ready: "Minimum time ready", "How long a new pod must be ready before a rollout continues (minReadySeconds).";
        "最短就绪时间", "新 Pod 就绪多久之后，发布才继续（minReadySeconds）。";
    progress_deadline: "Progress deadline", "A rollout without progress for this long (by default 600 s) is reported as failed.";
        "发布进度期限", "发布在这段时间（默认 600 秒）内没有进展，就会被标记为失败。";
    pre_stop: "preStop delay", "A terminating pod keeps serving for this long before it gets SIGTERM.";
        "preStop 延迟", "正在终止的 Pod 继续服务这么久，才会收到 SIGTERM。";
    shutdown_delay: "Serving after SIGTERM", "How long the app still accepts connections after SIGTERM.";
        "SIGTERM 后继续服务", "应用收到 SIGTERM 后还接受连接多久。";
    termination_grace_period: "Termination grace period", "The time from the start of preStop until SIGKILL (terminationGracePeriodSeconds).";
        "终止宽限期", "从 preStop 开始到 SIGKILL 的时间（terminationGracePeriodSeconds）。";
    has_toleration: "Evict from failed nodes", "Otherwise pods stay on a NotReady node forever.";
        "从故障节点驱逐", "关闭时，Pod 会一直留在 NotReady 的节点上。";
    toleration: "Toleration", "How long a pod stays on a NotReady node before it is replaced (tolerationSeconds).";
        "容忍时间", "Pod 在 NotReady 的节点上停留多久才被替换（tolerationSeconds）。";
    pod_anti_affinity: "Required anti-affinity", "If set, no two pods may share a node or a zone. A pod that finds no place stays Pending.";
        "强制反亲和性", "两个 Pod 不能在同一节点或可用区；找不到位置的 Pod 保持 Pending。";
    unset: "Not set", "It is off now.";
        "不设置", "当前未启用。";
    by_node: "By node", "Each node is one place.";
        "按节点", "每个节点算一个位置。";
    by_zone: "By zone", "Each zone is one place.";
        "按可用区", "每个可用区算一个位置。";
    topology_spread: "Required spreading", "A pod stays Pending rather than make the spread too uneven (DoNotSchedule).";
        "强制拓扑分布", "如果调度会让分布过于不均，Pod 就保持 Pending（DoNotSchedule）。";
    topology: "Spread", "What the pods are spread over (topologyKey).";
        "分布方式", "Pod 按什么分布（topologyKey）。";
    max_skew: "Maximum skew", "How many more pods one place may have than another (maxSkew).";
        "最大偏差", "各位置的 Pod 数最多相差几个（maxSkew）。";
    honor_taints: "Leave out tainted nodes", "Nodes that are NotReady or cordoned don't count (nodeTaintsPolicy: Honor).";
        "不计有污点的节点", "NotReady 或已封锁的节点不参与计算（nodeTaintsPolicy: Honor）。";
    disruption_budget: "Disruption budget", "Limits the evictions of a drain, but not a rollout. Without a limit set, one pod may be unavailable.";
        "中断预算（PDB）", "限制排空时的驱逐，但不限制发布；不设置限额时，允许一个 Pod 不可用。";
    always_evict_unhealthy: "Always evict unready pods", "The budget doesn't protect a pod that isn't ready (AlwaysAllow).";
        "总是允许驱逐未就绪的 Pod", "预算不保护未就绪的 Pod（AlwaysAllow）。";
    rollout: "Roll out", "Kubernetes replaces the pods with a new version.";
        "发布新版本", "Kubernetes 用新版本替换 Pod。";
    cordon: "Cordon", "The node gets no new pods.";
        "禁止调度", "该节点不再接收新的 Pod。";
    uncordon: "Uncordon", "The node can get new pods again. Running pods don't move back.";
        "恢复调度", "该节点可以重新接收 Pod，但运行中的 Pod 不会迁回。";
    drain_node: "Drain", "Cordons the node and evicts its pods, as far as the disruption budget allows.";
        "排空", "禁止向该节点调度，并在中断预算允许的范围内驱逐它的 Pod。";
    delete_pod: "Delete pod", "The pod terminates gracefully, and is replaced by a new one.";
        "删除 Pod", "Pod 优雅终止，并由新的 Pod 替代。";
}

impl Lang {
    /// Returns the labels of the options and commands of Kubernetes.
    pub fn kubernetes_options(self) -> &'static KubernetesOptions {
        match self {
            Self::En => &KubernetesOptions::EN,
            Self::Zh => &KubernetesOptions::ZH,
        }
    }
}
