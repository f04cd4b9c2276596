//! The warnings about a scenario's text. Each says how a line was read, and how to write its other meaning.

use ha_lab_engine::lesson::ScenarioWarnings;
use ha_lab_engine::scenario::{Warning, WarningKind};

use crate::{Lang, length};

/// Returns the messages about a scenario in a lesson, each after its path and line number.
pub fn lesson_warnings(lang: Lang, ScenarioWarnings { path, warnings, .. }: &ScenarioWarnings) -> Vec<String> {
    let messages = warnings.iter().map(|warning| warning_with_line(lang, warning));
    messages.map(|message| say!(lang, "{path}: {message}", "{path}：{message}")).collect()
}

/// Returns the message for a warning, after its line number.
pub fn warning_with_line(lang: Lang, Warning { line, kind, .. }: &Warning) -> String {
    let message = warning(lang, kind);
    say!(lang, "Line {line}: {message}", "第 {line} 行：{message}")
}

/// Returns the message for a warning, without its line number.
#[expect(clippy::too_many_lines, reason = "one arm for each warning")]
pub fn warning(lang: Lang, kind: &WarningKind) -> String {
    match kind {
        WarningKind::Sentinel(number) => say!(
            lang,
            "“S{number}” is read as a Sentinel, not as a client group. Write “sentinel{number}” or “clients{number}” to say which.",
            "“S{number}”已按哨兵理解，而不是客户端组。写成“sentinel{number}”或“clients{number}”可以消除歧义。"
        ),
        WarningKind::PriorityTie(holder) => say!(
            lang,
            "{holder} starts with the virtual IP: the priorities are equal, and the last machine has the highest address.",
            "虚拟 IP 最初在 {holder} 上：优先级相同时，排在最后的机器地址最大，因而胜出。"
        ),
        WarningKind::CancelledByState(setting) => say!(
            lang,
            "keepalived ignores {setting} on a machine with state MASTER. For it to take effect, write “state: BACKUP”.",
            "在 state MASTER 的机器上，keepalived 会忽略 {setting}。要让它生效，请写成“state: BACKUP”。"
        ),
        &WarningKind::TtlAdjusted { asked_us, granted_us, is_session } => {
            let (asked, granted) = (length(lang, asked_us), length(lang, granted_us));
            match (is_session, granted_us < asked_us) {
                (true, true) => say!(
                    lang,
                    "ZooKeeper lowers the session timeout from {asked} to {granted}, because it allows at most 20 ticks \
                     (maxSessionTimeout). A longer tick allows more.",
                    "ZooKeeper 把会话超时从 {asked}降为 {granted}，因为它最多允许 20 个节拍（maxSessionTimeout）。调大节拍可以提高上限。"
                ),
                (true, false) => say!(
                    lang,
                    "ZooKeeper raises the session timeout from {asked} to {granted}, because it needs at least 2 ticks \
                     (minSessionTimeout). A shorter tick allows less.",
                    "ZooKeeper 把会话超时从 {asked}提高到 {granted}，因为它至少需要 2 个节拍（minSessionTimeout）。调小节拍可以降低下限。"
                ),
                (false, _) => say!(
                    lang,
                    "The manager raises the lease's TTL from {asked} to {granted}, because a lease must outlast 1.5 election \
                     timeouts. A shorter election timeout allows less.",
                    "管理器把租约时长从 {asked}提高到 {granted}，因为租约至少要有选举超时的 1.5 倍。调小选举超时可以降低下限。"
                ),
            }
        }
        WarningKind::PoolWithLeader(product) => say!(
            lang,
            "“{product}” is read as a leader with standbys, as under “database”. For stateless servers that all take \
             requests, leave the product out.",
            "“{product}”已按一主多备理解，与写在“database”下相同。如果需要都能处理请求的无状态服务器，请去掉产品名。"
        ),
        WarningKind::ThousandsComma { found, rate } => say!(
            lang,
            "“{found}” is read as {rate}. Leave the comma out, or write a point for a fraction.",
            "“{found}”已按 {rate} 理解。请去掉逗号；如果是小数，请用小数点。"
        ),
        WarningKind::Clients(number) => say!(
            lang,
            "“S{number}” is read as a client group, because no Sentinel or server has that name. If you mean the clients, write \
             “clients{number}”.",
            "没有名为“S{number}”的哨兵或服务器，已按客户端组理解。如果指的就是客户端，请写“clients{number}”。"
        ),
        WarningKind::PartitionLeader => say!(
            lang,
            "“leader” is read as the broker that leads the partition, which the lab labels “Master”, not as a controller (by default \
             etcd1, etcd2 and so on). Write “partition leader” or “active controller” to say which.",
            "“leader”已按分区 leader 所在的 broker（图中标为“主节点”）理解，而不是控制器（默认名为 etcd1、etcd2 等）。\
             写成“partition leader”或“active controller”可以消除歧义。"
        ),
        WarningKind::ClientsOutsideZones => say!(
            lang,
            "The clients are in no zone, like users on the internet, so they are equally near to all zones. To put them into a \
             zone, list the machines of each zone, as in “east: [A, clients1]”.",
            "客户端不在任何可用区中，就像互联网上的用户一样，到各可用区的距离相同。要把客户端放进某个可用区，\
             请列出各可用区的机器，例如“east: [A, clients1]”。"
        ),
        WarningKind::FirstHolder { role, machine } => say!(
            lang,
            "“{role}” is read as {machine}, which has that role at the start, so that the fault ends on the same machine. It hits \
             {machine} even if the role has moved. Write the machine's name to say which.",
            "为了在同一台机器上结束故障，“{role}”已按开始时担任该角色的 {machine} 理解；即使角色已经转移，故障仍发生在 {machine} 上。\
             写出机器名可以消除歧义。"
        ),
        WarningKind::Unplug(name) => say!(
            lang,
            "“unplug” is read as the network cable, not as the power cable. Write “isolate {name}” or “power off {name}” to say which.",
            "“unplug”已按拔网线理解，而不是断电。写成“isolate {name}”或“power off {name}”可以消除歧义。"
        ),
        WarningKind::RebootTime(time) => say!(
            lang,
            "“reboot” has no duration, so it is read with “for {time}”: a graceful stop, and a restart {time} later. Add “for” to set \
             the time.",
            "“reboot”没有写时长，已按“for {time}”理解：正常关闭，{time} 后再启动。可以用“for”指定时长。"
        ),
        WarningKind::MainDaemon { daemon, machine } => say!(
            lang,
            "{machine} doesn't run “{daemon}”, so the event hits the program that it does run. Write “process on {machine}” if \
             you mean that, or name the load balancer's machine.",
            "{machine} 上没有运行“{daemon}”，该事件会作用于它实际运行的程序。如果这正是你的意思，请写“process on {machine}”；\
             否则请写负载均衡器所在的机器。"
        ),
        WarningKind::IsolationReplaces => say!(
            lang,
            "This event replaces the earlier partition, so the machines that were cut off are connected again. To keep them \
             cut off, list all groups, as in “partition C | A | B”. Otherwise add “heal” before it.",
            "该事件会取代之前的网络分区，之前被隔离的机器将恢复连接。要让它们保持隔离，请列出所有分组，\
             例如“partition C | A | B”；否则请在它之前加上“heal”。"
        ),
        WarningKind::SentinelsChoose(machine) => say!(
            lang,
            "The Sentinels choose the new master, so it may not be {machine}. Write “switchover” alone, and use \
             “replica-priority” to prefer a replica.",
            "新的主节点由哨兵选择，不一定是 {machine}。请只写“switchover”，并用“replica-priority”指定优先的副本。"
        ),
        WarningKind::ZabSwitchover => say!(
            lang,
            "ZooKeeper can't transfer leadership, so this switchover will fail. To change the leader, write “stop leader”.",
            "ZooKeeper 不支持移交领导权，这次计划切换会失败。要更换领导者，请写“stop leader”。"
        ),
        WarningKind::DeadlineBeforeReady { deadline_us, min_ready_us } => {
            let [deadline, min_ready] = [deadline_us, min_ready_us].map(|us| crate::length(lang, *us));
            say!(
                lang,
                "Kubernetes would reject this Deployment: progressDeadlineSeconds ({deadline}) must be greater than \
                 minReadySeconds ({min_ready}).",
                "Kubernetes 会拒绝这个 Deployment：progressDeadlineSeconds（{deadline}）必须大于 minReadySeconds（{min_ready}）。"
            )
        }
    }
}
