//! Editing the system on the stage: adding, removing and renaming nodes, and the quick settings.

pub mod build;
pub(crate) mod notice;
pub mod own_systems;

use ha_lab_sim::Micros;

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts for editing the system.
    EditTexts;

    add_standby: "Add a standby", "添加备节点";
    add_member: "Add a member", "添加成员";
    add_worker: "Add a worker", "添加工作节点";
    add_node: "Add a node", "添加节点";
    name: "Name", "名称";
    rename: "Rename", "重命名";
    remove: "Remove and replay", "删除并重放";
    remove_explain: "Simulates the run again without this node, with your actions.", "去掉该节点后重新模拟，并保留你的操作。";
    leave_ensemble: "Remove from the ensemble", "移出成员列表";
    join_ensemble: "Add to the ensemble", "加入成员列表";
    without_added: "Nodes that you added during the run are not included.", "不包含你在运行中添加的节点。";
    last_node: "You can't remove the only node.", "不能删除唯一的节点。";
    invisible_name: "A name can't contain invisible characters.", "名称不能包含不可见字符。";
    failure_timeout: "Failure timeout", "故障检测超时";
    election_timeout: "Min. election timeout", "最短选举超时";
    lease_timeout: "Lease TTL", "租约时长";
    session_timeout: "Session timeout", "会话超时";
    check_interval: "Health check interval", "健康检查间隔";
    blank: "Start with one machine", "从一台机器开始";
    blank_explain: "Build your own service: add tiers, machines and zones, then break it.", "自己搭建服务：添加层、机器和可用区，再制造故障。";
    blank_title: "One machine", "一台机器";
    blank_story: "One machine is a single point of failure. Press + to add a standby, a tier or a zone.",
        "只有一台机器，它就是单点故障。点击 + 添加备节点、层或可用区。";
}

impl Lang {
    /// Returns the texts for editing the system.
    pub fn edit(self) -> &'static EditTexts {
        match self {
            Self::En => &EditTexts::EN,
            Self::Zh => &EditTexts::ZH,
        }
    }
}

/// How a node that was added to a running system comes to count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Joins {
    /// As a standby that votes.
    Voter,
    /// As a standby that doesn't vote.
    Standby,
    /// By a membership change.
    Member,
    /// By registering with the manager.
    Worker,
    /// As a node of a pool.
    Pool,
}

/// Returns the notice for a node that was added to a running system.
pub fn added(lang: Lang, name: &str, joins: Joins) -> String {
    match joins {
        Joins::Voter => {
            say!(lang, "Added {name}. It votes once it has caught up.", "已添加 {name}，追上数据后参与投票。")
        }
        Joins::Standby => {
            say!(lang, "Added {name}. It can take over once it has caught up.", "已添加 {name}，追上数据后即可接管。")
        }
        Joins::Member => say!(
            lang,
            "Added {name}. It votes once the leader has made it a member.",
            "已添加 {name}，领导者完成成员变更后参与投票。"
        ),
        Joins::Worker => say!(
            lang,
            "Added {name}. The manager will move replicas to it if that improves the balance.",
            "已添加 {name}，集群管理器会按需把副本迁移过去。"
        ),
        Joins::Pool => say!(lang, "Added {name} to the load balancer's pool.", "已把 {name} 加入负载均衡池。"),
    }
}

/// Returns the notice for a single machine's first standby.
pub fn first_standby(lang: Lang) -> &'static str {
    words!(
        lang,
        "Added a standby, and a witness, because one out of two is not a majority.",
        "已添加备节点和见证节点：只有两台机器时，剩下的一台构不成多数派。"
    )
}

/// Returns the title of removing a node.
pub fn removal(lang: Lang, name: &str) -> String {
    say!(lang, "Remove {name}", "删除 {name}")
}

/// Returns the notice for a node that was removed.
pub fn removed(lang: Lang, name: &str) -> String {
    say!(lang, "Removed {name}.", "已删除 {name}。")
}

/// Returns the notice for a node whose vote a witness has taken over.
pub fn replaced_by_witness(lang: Lang, name: &str) -> String {
    say!(
        lang,
        "Removed {name}, and added a witness, which votes but stores no data.",
        "已删除 {name}，并添加了只投票、不存数据的见证节点。"
    )
}

/// Explains that the other settings need a node. `problem` is the validation error without it.
pub fn needed(lang: Lang, name: &str, problem: &str) -> String {
    say!(lang, "You can't remove {name} with these settings. {problem}", "当前设置下不能删除 {name}。{problem}")
}

/// Returns the title of renaming a machine.
pub fn renaming(lang: Lang, from: &str, to: &str) -> String {
    say!(lang, "Rename {from} to {to}", "把 {from} 重命名为 {to}")
}

/// Explains that a name is too long.
pub fn too_long(lang: Lang, max: usize, found: usize) -> String {
    say!(
        lang,
        "A name can have up to {max} characters. This one has {found}.",
        "名称最多 {max} 个字符，当前有 {found} 个。"
    )
}

/// Explains that another machine has this name.
pub fn name_taken(lang: Lang, name: &str) -> String {
    say!(lang, "Another machine is already called “{name}”.", "已有另一台机器名为“{name}”。")
}

/// Returns the notice for a changed setting.
pub fn changed(lang: Lang, setting: &str, from: &str, to: &str) -> String {
    say!(lang, "{setting}: {from} → {to}.", "{setting}：{from} → {to}。")
}

/// Says that an edit has restarted the run. `outage_us` is how long the last fault's outage lasted before the edit.
pub fn replayed(lang: Lang, has_fault: bool, outage_us: Option<Micros>) -> String {
    match outage_us.map(|us| crate::unbroken(&crate::duration(lang, us))) {
        Some(outage) => say!(
            lang,
            "Replaying the same fault. Last time, requests failed for {outage}.",
            "正在重放同一故障，上次服务中断了 {outage}。"
        ),
        None if has_fault => words!(lang, "Replaying the same fault.", "正在重放同一故障。").into(),
        None => words!(lang, "The run was simulated again from the start.", "已从头重新模拟。").into(),
    }
}
