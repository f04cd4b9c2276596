//! The labels of the timeline's marks, in two or three words.

use ha_lab_sim::{Fault, Origin};
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::{Ha, Impact};

use crate::inspector::log::fault_phrases::Phrases;
use crate::{Lang, Names};

/// Returns the label of a promotion: "B promoted".
pub fn promotion_mark(lang: Lang, name: &str) -> String {
    say!(lang, "{name} promoted", "{name} 升主")
}

/// Returns the label of the only server's recovery: "A is back".
pub fn recovery_mark(lang: Lang, name: &str) -> String {
    say!(lang, "{name} is back", "{name} 恢复服务")
}

/// Returns the label of a machine's taking over the virtual IP: "VIP → lb-2".
pub fn vip_mark(lang: Lang, name: &str) -> String {
    say!(lang, "VIP → {name}", "VIP 漂移到 {name}")
}

/// Returns the label of the first circuit breaker that opens, or of the last that closes.
pub fn breaker_mark(lang: Lang, is_open: bool) -> &'static str {
    if is_open { words!(lang, "Breaker open", "熔断") } else { words!(lang, "Breaker closed", "熔断恢复") }
}

/// Returns the label of the expiry of a cache's preloaded entries, and its short form.
pub fn expiry_mark(lang: Lang) -> [&'static str; 2] {
    [words!(lang, "Cache expired", "缓存过期"), words!(lang, "expired", "过期")]
}

/// Returns the label of the ingress's moving traffic.
pub fn traffic_mark(lang: Lang) -> &'static str {
    words!(lang, "Traffic moved", "切换流量")
}

/// Returns the label of a zone's failure or repair, and the zone's name: "Zone 1 down".
pub fn zone_mark(lang: Lang, zones: &[u8], is_down: bool, names: &Names) -> [String; 2] {
    let zone = names.zones(lang, zones);
    let words = if is_down {
        say!(lang, "{zone} down", "{zone} 宕机")
    } else {
        say!(lang, "{zone} restored", "{zone} 恢复")
    };
    [words, zone].map(|text| names.finish(lang, text))
}

/// Returns the label of a fault, repair or command: "A killed". `name` names the machines that it concerns.
pub fn fault_mark(lang: Lang, origin: Origin, fault: &Fault<Ha>, name: &str) -> String {
    let impact = Impact::of(fault);
    match *fault {
        Fault::Command(_, Command::Kubernetes(command)) => {
            crate::families::kubernetes::command_mark(lang, command, name)
        }
        Fault::MachineCrash(_) | Fault::PowerLoss(_) if origin == Origin::Process => {
            say!(lang, "{name} powered off", "{name} 被断电")
        }
        Fault::MachineCrash(_) if origin == Origin::Hand => say!(lang, "{name} killed", "{name} 宕机"),
        Fault::Restart(_) => say!(lang, "{name} restarted", "{name} 重启"),
        Fault::Thaw(_) => say!(lang, "{name} resumed", "{name} 恢复运行"),
        Fault::Command(_, Command::Load(_)) => words!(lang, "Load changed", "负载变化").into(),
        Fault::CutBetween(..) => words!(lang, "Zone link cut", "可用区间链路断开").into(),
        Fault::MendBetween(..) => words!(lang, "Zone link repaired", "可用区间链路恢复").into(),
        Fault::Mend(..) | Fault::Loss(..) | Fault::Delay(..) if impact == Impact::Repair => {
            words!(lang, "Link repaired", "链路恢复").into()
        }
        Fault::Heal => words!(lang, "Network healed", "网络恢复").into(),
        Fault::Partition(0) => words!(lang, "Partition ended", "分区结束").into(),
        _ if impact == Impact::Repair => say!(lang, "{name} repaired", "{name} 已修复"),
        _ if let Some(phrases) = Phrases::of(lang, fault) => phrases.mark.replace("{}", name),
        Fault::Cut(..) => words!(lang, "Link cut", "链路断开").into(),
        Fault::Partition(_) => words!(lang, "Partition", "网络分区").into(),
        Fault::Loss(..) => words!(lang, "Packet loss", "丢包").into(),
        Fault::Delay(..) => words!(lang, "Slow link", "链路变慢").into(),
        Fault::DropMessage { .. } => words!(lang, "Message dropped", "丢弃消息").into(),
        Fault::Command(_, Command::NoSpace(_)) => say!(lang, "{name}: over quota", "{name} 超出配额"),
        Fault::ClockJump(..) | Fault::ClockRate(..) => say!(lang, "{name}: clock skew", "{name} 时钟偏差"),
        Fault::Command(_, Command::Switchover(_)) => words!(lang, "Switchover", "计划切换").into(),
        Fault::Command(_, Command::Promote) => say!(lang, "Promote {name}", "指定 {name} 升主"),
        Fault::Command(_, Command::BadRelease) => words!(lang, "Bad release", "错误发布").into(),
        Fault::Command(_, Command::Own(request)) => crate::data::request(lang, request, &Names::PLAIN),
        Fault::Command(_, Command::SendPoison) => words!(lang, "Poison write", "毒丸写入").into(),
        Fault::Command(_, Command::LargeWrite(_)) => words!(lang, "Large write", "大事务").into(),
        Fault::Command(_, Command::ResumeApply) => say!(lang, "{name}: apply resumed", "{name} 恢复回放"),
        Fault::Command(_, Command::Reinit) => say!(lang, "Reinit {name}", "重建 {name}"),
        Fault::Command(_, Command::Leave) => say!(lang, "{name} stopped", "{name} 停止"),
        Fault::Command(_, Command::Drain(_)) => say!(lang, "{name} drained", "{name} 排空"),
        Fault::Command(_, Command::AddNode(_) | Command::AddMember(_) | Command::Join) => {
            words!(lang, "Node added", "添加节点").into()
        }
        Fault::Command(_, Command::AddApp(_)) => say!(lang, "{name} added", "添加 {name}"),
        Fault::Command(_, Command::Set(option, to)) => crate::forms::setting::mark(lang, option, to),
        Fault::Command(_, Command::BecomeVoter) => words!(lang, "Voter added", "加入投票").into(),
        Fault::Command(_, Command::RemoveMember(_)) => say!(lang, "{name} removed", "{name} 被移除"),
        Fault::Command(_, Command::FireTimer(_)) => say!(lang, "{name}: timer fired", "{name} 定时器触发"),
        _ if impact == Impact::Harm => say!(lang, "{name} faulty", "{name} 异常"),
        _ => words!(lang, "Operator command", "运维操作").into(),
    }
}

/// Returns one word for a fault, repair or command that concerns no particular machine.
pub fn short_fault_mark(lang: Lang, fault: &Fault<Ha>) -> &'static str {
    match (fault, Impact::of(fault)) {
        (Fault::Command(_, Command::Load(_)), _) => words!(lang, "load", "负载"),
        (Fault::Command(_, Command::Set(..)), _) => words!(lang, "setting", "设置"),
        (Fault::Command(_, Command::Own(_)), _) => "x",
        (_, Impact::Repair) => words!(lang, "repair", "恢复"),
        (Fault::Cut(..) | Fault::CutBetween(..) | Fault::Partition(_), _) => words!(lang, "cut", "断开"),
        (_, Impact::Harm) => words!(lang, "fault", "故障"),
        _ => words!(lang, "command", "操作"),
    }
}
