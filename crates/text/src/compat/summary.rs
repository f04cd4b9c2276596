//! The summary of a run, in one or two sentences. The page shows a [`Caption`](crate::playback::caption::Caption) instead.

use ha_lab_sim::{Fault, MachineId, Micros};
use ha_lab_systems::ha::Ha;

use crate::inspector::log::fault::fault_clause;
use crate::{Lang, Names, count, duration};

/// The facts that a run's summary reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunSummary {
    /// The injected fault that the summary starts with, if there is one.
    pub fault: Option<Fault<Ha>>,
    /// What happened to the service.
    pub service: Service,
    /// The clients that an outage affects.
    pub whom: AffectedClients,
    /// What happened to the data.
    pub data: Data,
}

/// What happened to the service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Service {
    /// It is too early to tell.
    Unsure,
    /// Clients were not affected.
    Unhurt,
    /// The service has been down for this long.
    Down(Micros),
    /// The service is back after about this long, and what ended the outage is not recorded yet.
    Back(Micros),
    /// The service came back after this long, because this node took over.
    TakenOver(MachineId, Micros),
    /// The service came back after this long, following a planned switchover to this node.
    HandedOver(Option<MachineId>, Micros),
    /// The service came back after this long, because the fault was repaired.
    Mended(Micros),
    /// There were several outages: their number and total length.
    Often(u64, Micros),
}

/// The clients that an outage affects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AffectedClients {
    /// All clients that write.
    Writers,
    /// The clients that write to some of the shards.
    SomeWriters,
    /// All clients, because the system is stateless and treats all requests alike.
    Everybody,
}

/// What happened to the data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Data {
    /// There is nothing to report.
    Untold,
    /// Another node took over with all acknowledged writes.
    Kept,
    /// The number of acknowledged writes that were lost.
    Lost(u64),
    /// There was a split brain: its duration, and the number of acknowledged writes that were lost.
    Split(Micros, u64),
}

/// Returns the summary of a run.
pub fn summary(lang: Lang, summary: &RunSummary, names: &Names) -> String {
    let service = service(lang, summary, names);
    let service = match &summary.fault {
        Some(fault) => {
            let cause = fault_clause(lang, fault, names);
            if service.is_empty() {
                say!(lang, "{cause}.", "{cause}。")
            } else if cause.contains([':', '：']) {
                // Start a new sentence to avoid a second colon.
                let service = names.finish(lang, service);
                say!(lang, "{cause}. {service}.", "{cause}。{service}。")
            } else {
                say!(lang, "{cause}: {service}.", "{cause}：{service}。")
            }
        }
        None if service.is_empty() => return data(lang, summary.data),
        None => say!(lang, "{service}.", "{service}。"),
    };
    let data = data(lang, summary.data);
    let gap = if data.is_empty() { "" } else { words!(lang, " ", "") };
    names.finish(lang, service) + gap + &data
}

fn service(lang: Lang, summary: &RunSummary, names: &Names) -> String {
    // The phrases for a recovery and for an outage.
    let (recovery, operation) = match summary.whom {
        AffectedClients::Writers => {
            (words!(lang, "clients can write again", "客户端恢复写入"), words!(lang, "write", "写入"))
        }
        AffectedClients::SomeWriters => (
            words!(lang, "all shards take writes again", "全部分片恢复写入"),
            words!(lang, "write to some shards", "写入部分分片"),
        ),
        AffectedClients::Everybody => {
            (words!(lang, "requests are served again", "请求恢复处理"), words!(lang, "use the service", "使用服务"))
        }
    };
    let time = |us| duration(lang, us);
    match summary.service {
        Service::Unsure => String::new(),
        Service::Unhurt => words!(lang, "clients notice nothing", "客户端没有受到影响").into(),
        // One bad node in a pool counts as an outage although the others keep serving, so don't call the service down.
        Service::Down(us) if summary.whom == AffectedClients::Everybody => {
            let us = time(us);
            say!(lang, "requests have been failing for {us}", "请求失败已持续 {us}")
        }
        Service::Often(outages, us) if summary.whom == AffectedClients::Everybody => {
            let (outages, us) = (count(outages), time(us));
            say!(lang, "{outages} outages so far, {us} in all", "共中断 {outages} 次，累计 {us}")
        }
        Service::Back(us) => {
            let us = time(us);
            say!(lang, "after {us} {recovery}", "{us}后{recovery}")
        }
        Service::Down(us) => {
            let us = time(us);
            say!(lang, "nobody has been able to {operation} for {us}", "已有 {us}无法{operation}")
        }
        Service::TakenOver(node, us) => {
            let (node, us) = (names.name(lang, node), time(us));
            say!(lang, "{node} takes over, and after {us} {recovery}", "{node} 接管，{us}后{recovery}")
        }
        Service::HandedOver(Some(node), us) => {
            let (node, us) = (names.name(lang, node), time(us));
            say!(
                lang,
                "{node} takes over as planned; for {us} nobody could {operation}",
                "{node} 按计划接任，其间有 {us}无法{operation}"
            )
        }
        Service::HandedOver(None, us) => {
            let us = time(us);
            say!(lang, "during planned work nobody could {operation} for {us}", "计划内操作期间有 {us}无法{operation}")
        }
        Service::Mended(us) => {
            let us = time(us);
            say!(lang, "after {us} {recovery}; nobody had to take over", "{us}后{recovery}，没有发生接管")
        }
        Service::Often(outages, us) => {
            let (outages, us) = (count(outages), time(us));
            say!(
                lang,
                "{outages} outages so far: for {us} in all, nobody could {operation}",
                "共中断 {outages} 次，累计 {us}无法{operation}"
            )
        }
    }
}

fn data(lang: Lang, outcome: Data) -> String {
    match outcome {
        Data::Untold => String::new(),
        Data::Kept => words!(lang, "No acknowledged write is lost.", "已确认的写入没有丢失。").into(),
        Data::Lost(1) => words!(lang, "One acknowledged write is lost.", "有 1 条已确认的写入丢失。").into(),
        Data::Lost(lost) => {
            let lost = count(lost);
            say!(lang, "{lost} acknowledged writes are lost.", "有 {lost} 条已确认的写入丢失。")
        }
        Data::Split(us, lost) => {
            let us = duration(lang, us);
            let split = say!(
                lang,
                "For {us} two masters could confirm conflicting writes.",
                "有 {us}同时存在两个主节点，可能确认互相冲突的写入。"
            );
            if lost == 0 { split } else { split + words!(lang, " ", "") + &data(lang, Data::Lost(lost)) }
        }
    }
}
