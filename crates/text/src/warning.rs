//! The warnings about a scenario's text. Each says how a line was read, and how to write its other meaning.

use ha_lab_engine::lesson::ScenarioWarnings;
use ha_lab_engine::scenario::{Warning, WarningKind};

use super::Lang;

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
pub fn warning(lang: Lang, kind: &WarningKind) -> String {
    match kind {
        WarningKind::Sentinel(number) => say!(
            lang,
            "“S{number}” is read as a Sentinel, not as a client group. Write “sentinel{number}” or “clients{number}” to say which.",
            "“S{number}”已按哨兵理解，而不是客户端组。写成“sentinel{number}”或“clients{number}”可以消除歧义。"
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
    }
}
