//! What happened in a run, in one or two sentences.

use ha_lab_sim::{Fault, MachineId, Micros};
use ha_lab_systems::ha::Ha;

use super::fault::what;
use super::{Lang, Names, count, duration};

/// A run in two sentences.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tale {
    /// What broke before; none: nothing that anybody did.
    pub fault: Option<Fault<Ha>>,
    /// What became of the service.
    pub service: Service,
    /// Who cannot be served in an outage.
    pub whom: Whom,
    /// What became of the data.
    pub data: Data,
}

/// What becomes of the service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Service {
    /// It is too early to say.
    Unsure,
    /// Clients have noticed nothing.
    Unhurt,
    /// It has been down for so long.
    Down(Micros),
    /// It is back after about so long; what ended the outage is not booked yet.
    Back(Micros),
    /// It was back after so long, because this node took over.
    TakenOver(MachineId, Micros),
    /// It was back after so long, and this node is master, as somebody had planned.
    HandedOver(Option<MachineId>, Micros),
    /// It was back after so long, when what was broken worked again.
    Mended(Micros),
    /// There were so many outages, which took so long together.
    Often(u64, Micros),
}

/// Whom an outage hits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Whom {
    /// Everybody who writes.
    Writers,
    /// Who writes to some of the shards.
    SomeWriters,
    /// Everybody: nothing is stored, and all requests are alike.
    Everybody,
}

/// What becomes of the data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Data {
    /// Nothing that is worth a sentence.
    Untold,
    /// Another node went on with all that was acknowledged.
    Kept,
    /// So many acknowledged writes are gone.
    Lost(u64),
    /// Two masters could confirm conflicting writes for so long, and so many acknowledged ones are gone.
    Split(Micros, u64),
}

/// The whole tale.
#[inline(never)]
pub fn tale(lang: Lang, tale: &Tale, names: &Names) -> String {
    let service = service(lang, tale, names);
    let service = match &tale.fault {
        Some(fault) => {
            let what = what(lang, fault, names);
            if service.is_empty() {
                say!(lang, "{what}.", "{what}。")
            } else if what.contains([':', '：']) {
                // One colon is enough for a sentence.
                let service = names.finish(lang, service);
                say!(lang, "{what}. {service}.", "{what}。{service}。")
            } else {
                say!(lang, "{what}: {service}.", "{what}：{service}。")
            }
        }
        None if service.is_empty() => return data(lang, tale.data),
        None => say!(lang, "{service}.", "{service}。"),
    };
    let data = data(lang, tale.data);
    let gap = if data.is_empty() { "" } else { words!(lang, " ", "") };
    names.finish(lang, service) + gap + &data
}

fn service(lang: Lang, tale: &Tale, names: &Names) -> String {
    // What clients can do again, and could not do.
    let (again, able) = match tale.whom {
        Whom::Writers => (words!(lang, "clients can write again", "客户端恢复写入"), words!(lang, "write", "写入")),
        Whom::SomeWriters => (
            words!(lang, "all shards take writes again", "全部分片恢复写入"),
            words!(lang, "write to some shards", "写入部分分片"),
        ),
        Whom::Everybody => {
            (words!(lang, "requests are served again", "请求恢复处理"), words!(lang, "use the service", "使用服务"))
        }
    };
    let time = |us| duration(lang, us);
    match tale.service {
        Service::Unsure => String::new(),
        Service::Unhurt => words!(lang, "clients notice nothing", "客户端没有受到影响").into(),
        // One bad node of a pool is enough for an outage, while the others go on.
        Service::Down(us) if tale.whom == Whom::Everybody => {
            let us = time(us);
            say!(lang, "requests have been failing for {us}", "请求失败已持续 {us}")
        }
        Service::Often(outages, us) if tale.whom == Whom::Everybody => {
            let (outages, us) = (count(outages), time(us));
            say!(lang, "{outages} outages so far, {us} in all", "共中断 {outages} 次，累计 {us}")
        }
        Service::Back(us) => {
            let us = time(us);
            say!(lang, "after {us} {again}", "{us}后{again}")
        }
        Service::Down(us) => {
            let us = time(us);
            say!(lang, "nobody has been able to {able} for {us}", "已有 {us}无法{able}")
        }
        Service::TakenOver(who, us) => {
            let (who, us) = (names.name(lang, who), time(us));
            say!(lang, "{who} takes over, and after {us} {again}", "{who} 接管，{us}后{again}")
        }
        Service::HandedOver(Some(who), us) => {
            let (who, us) = (names.name(lang, who), time(us));
            say!(
                lang,
                "{who} takes over as planned; for {us} nobody could {able}",
                "{who} 按计划接任，其间有 {us}无法{able}"
            )
        }
        Service::HandedOver(None, us) => {
            let us = time(us);
            say!(lang, "during planned work nobody could {able} for {us}", "计划内操作期间有 {us}无法{able}")
        }
        Service::Mended(us) => {
            let us = time(us);
            say!(lang, "after {us} {again}; nobody had to take over", "{us}后{again}，没有发生接管")
        }
        Service::Often(outages, us) => {
            let (outages, us) = (count(outages), time(us));
            say!(
                lang,
                "{outages} outages so far: for {us} in all, nobody could {able}",
                "共中断 {outages} 次，累计 {us}无法{able}"
            )
        }
    }
}

fn data(lang: Lang, became: Data) -> String {
    match became {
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
