//! The short texts on the cards of nodes, pods, the Service and the control plane, and in the builder.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::kubernetes::{ProbeKind, Release};

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts about Kubernetes.
    KubernetesTexts;

    ready: "Ready", "就绪";
    not_ready: "Not ready", "未就绪";
    starting: "Starting", "启动中";
    terminating: "Terminating", "终止中";
    restarting: "Restarting", "重启中";
    crashed: "Crashed", "已崩溃";
    pending: "Pending", "等待中";
    cut_off: "Cut off", "已失联";
    no_kubelet: "No kubelet", "kubelet 停止";
    cordoned: "Cordoned", "禁止调度";
    draining: "Draining", "排空中";
    listed_as_ready: "still listed as Ready", "仍被当作就绪";
    gets_requests: "still gets requests", "仍在接收请求";
    not_replaced: "not replaced yet", "尚未被替换";
    evicted: "evicted", "已驱逐";
    still_running: "still running", "仍在运行";
    protected: "eviction refused", "驱逐被拒绝";
    no_endpoints: "no endpoints", "没有端点";
    replaces_nothing: "nothing is replaced", "不会替换任何 Pod";
    grace_left: "Lease grace period", "Lease 宽限期";
    undo: "Roll back", "回滚";
    replicas: "Replicas", "副本数";
    leave: "Leave Kubernetes", "不再使用 Kubernetes";
    leave_explain: "Each replica becomes an app server of its own.", "每个副本变成一台独立的应用服务器。";
    is_fixed: "A cluster needs its Service, its control plane, a node and a replica.", "集群至少需要 Service、控制平面、一个节点和一个副本。";
    tagline: "Kill a node, drain one or roll out a new version, and watch what the users get.", "让节点宕机、排空节点或发布新版本，看看用户会遇到什么。";
}

impl Lang {
    /// Returns the fixed texts about Kubernetes.
    pub fn kubernetes(self) -> &'static KubernetesTexts {
        match self {
            Self::En => &KubernetesTexts::EN,
            Self::Zh => &KubernetesTexts::ZH,
        }
    }
}

/// Returns the name of a kind of release.
pub fn release(lang: Lang, release: Release) -> &'static str {
    match release {
        Release::Crashing => words!(lang, "crashes", "会崩溃"),
        Release::Failing => words!(lang, "fails requests", "请求失败"),
        Release::Working => words!(lang, "works", "正常"),
    }
}

/// Says what the control plane wants and believes.
pub fn believes(lang: Lang, ready: u8, replicas: u8) -> String {
    say!(lang, "believes {ready} of {replicas} pods ready", "认为 {replicas} 个 Pod 中 {ready} 个就绪")
}

/// Counts the endpoints.
pub fn endpoints(lang: Lang, count: usize) -> String {
    say!(lang, "endpoints: {count}", "{count} 个端点")
}

/// Counts down to `NotReady`.
pub fn not_ready_in(lang: Lang, us: Micros) -> String {
    let seconds = us.div_ceil(1_000_000);
    say!(lang, "NotReady in {seconds} s", "{seconds} 秒后 NotReady")
}

/// Counts down to the eviction of a node's pods.
pub fn eviction_in(lang: Lang, us: Micros) -> String {
    let seconds = us.div_ceil(1_000_000);
    say!(lang, "eviction in {seconds} s", "{seconds} 秒后驱逐")
}

/// Counts down to a container's restart.
pub fn restart_in(lang: Lang, us: Micros) -> String {
    let seconds = us.div_ceil(1_000_000);
    say!(lang, "restart in {seconds} s", "{seconds} 秒后重启")
}

/// Counts a container's restarts.
pub fn restarts(lang: Lang, count: u16) -> String {
    say!(lang, "restarts: {count}", "重启 {count} 次")
}

/// Counts a probe's failures towards its threshold.
pub fn probe_failures(lang: Lang, kind: ProbeKind, failures: u16, threshold: u16) -> String {
    let (probe, failures) = (super::probe(lang, kind).trim_end_matches(" probe"), failures.min(threshold));
    say!(lang, "{probe} failed {failures}/{threshold}", "{probe}失败 {failures}/{threshold}")
}

/// Returns the label of the button that rolls out a version.
pub fn roll_out(lang: Lang, version: u32) -> String {
    say!(lang, "Roll out v{version}", "发布 v{version}")
}

/// Names the change to a number of replicas.
pub fn scale_to(lang: Lang, replicas: u8) -> String {
    say!(lang, "Scale to {replicas}", "副本数改为 {replicas}")
}
