//! Describes the events that cause a drill's outage.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_text::{Lang, Names, action_among};

#[rustfmt::skip]
pub fn describe(lang: Lang, action: &Action, names: &Names) -> String {
    let about = |on: &Target, en: &str, zh: &str| if lang == Lang::En { en } else { zh }.replace("{}", &names.target(lang, *on));
    match action {
        Action::ProcessCrash { on } | Action::ServiceCrash { on } => about(on, "The process on {} crashes.", "{} 上的进程崩溃。"),
        Action::MachineCrash { on } | Action::PowerLoss { on } => about(on, "The machine {} dies.", "{} 宕机。"),
        Action::Stop { on } => about(on, "The process on {} is stopped.", "{} 上的进程被停止。"),
        Action::Restart { on } => about(on, "{} is restarted.", "{} 被重启。"),
        Action::Drain { on } => about(on, "{} is drained.", "{} 被排空。"),
        Action::Cordon { on } => about(on, "{} is cordoned.", "{} 被禁止调度。"),
        Action::Ready { on } => about(on, "{} is put back into service.", "{} 重新上线。"),
        Action::Gray { on, hang: false } => about(on, "{} starts failing every request.", "{} 开始让所有请求失败。"),
        Action::Gray { on, hang: true } => about(on, "{} stops answering requests.", "{} 不再响应请求。"),
        Action::BadCanary { on } => about(on, "{} runs a version that fails every request.", "{} 开始运行让所有请求失败的版本。"),
        Action::Slow { on, permille: 1001.. } => about(on, "{} becomes slow.", "{} 变慢。"),
        Action::SlowDisk { on, permille: 1001.. } => about(on, "The disk of {} becomes slow.", "{} 的磁盘变慢。"),
        Action::DiskFull { on, full: true } => about(on, "The disk of {} is full.", "{} 的磁盘写满。"),
        Action::Cut { from, to, both_ways } => {
            let (from, arrow, to) = (names.target(lang, *from), if *both_ways { "↔" } else { "→" }, names.target(lang, *to));
            say!(lang, "The link {from} {arrow} {to} fails.", "链路 {from} {arrow} {to} 中断。")
        }
        Action::Heal => say!(lang, "The network is repaired.", "网络恢复。"),
        Action::ZoneDown { zone } => {
            let zone = names.zone(lang, *zone);
            say!(lang, "{zone} loses power.", "{zone} 断电。")
        }
        Action::Load { permille } => {
            let percent = permille / 10;
            say!(lang, "The traffic changes to {percent}% of the usual.", "流量变为平时的 {percent}%。")
        }
        _ => action_among(lang, action, names) + words!(lang, ".", "。"),
    }
}
