//! The texts of a picture that leaves something out, of a lock, and of a lesson's figures.

use ha_lab_engine::scenario::{Cards, StagePart};

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts.
    DrawingTexts;

    whole_system: "Whole system", "查看全图";
    choose: "Choose what is drawn", "选择要画的内容";
    choose_help: "Click a machine, or a part of the manager, to leave it out or bring it back.", "点击图中的机器或管理器的某一部分，可以隐藏或恢复它。";
    done: "Done", "完成";
    drawn: "Drawn", "显示";
    cards: "Cards", "卡片";
    goal_label: "The goal in words (optional)", "用一句话描述目标（可选）";

    running: "Running", "运行中";
    holder: "Holder", "持有者";
    waiter: "Waiting", "等待中";
    padlock: "Holds the lock", "持有锁";
    waits_for_lock: "waits for the lock", "等待获取锁";
    believes: "believes it still holds the lock", "以为自己仍持有锁";
    watches: "watches", "监听";
    watches_queue: "watches the queue", "监听整个队列";
    left_queue: "not in the queue", "不在队列中";

    one_majority: "One majority", "一个多数派";
    other_majority: "Another majority", "另一个多数派";
    downtime: "Downtime per year", "每年停机时间";
}

/// Returns the fixed texts.
pub fn texts(lang: Lang) -> &'static DrawingTexts {
    if lang == Lang::En { &DrawingTexts::EN } else { &DrawingTexts::ZH }
}

/// Names the length of a time for which a service was up, or down.
pub fn time_to(lang: Lang, is_up: bool, us: u64) -> String {
    let length = crate::calculator::time(lang, (us as f64 / 1e6).round());
    if is_up {
        say!(lang, "Time to failure: {length}", "无故障时间：{length}")
    } else {
        say!(lang, "Time to repair: {length}", "修复时间：{length}")
    }
}

/// Returns the name of a part of the picture.
pub fn part(lang: Lang, part: StagePart) -> &'static str {
    match part {
        StagePart::ManagerServers => words!(lang, "Manager's servers", "管理器的服务器"),
        StagePart::Leases => words!(lang, "Leases", "租约"),
        StagePart::Owners => words!(lang, "Owners", "分片归属"),
        StagePart::Queue => words!(lang, "Lock queue", "锁等待队列"),
        StagePart::Shards => words!(lang, "Shards", "分片"),
        StagePart::Copies => words!(lang, "Copies", "副本"),
        StagePart::Tokens => words!(lang, "Fencing tokens", "隔离令牌"),
    }
}

/// Returns the name of a kind of cards.
pub fn cards(lang: Lang, cards: Cards) -> &'static str {
    match cards {
        Cards::Minimal => words!(lang, "Names and roles only", "只有名称和角色"),
        Cards::Lock => words!(lang, "Contenders for the lock", "锁的竞争者"),
        Cards::Full => words!(lang, "Full", "完整"),
    }
}

/// Says whose writes shared storage accepts.
pub fn accepts(lang: Lang, least_epoch: Option<u32>) -> String {
    match least_epoch {
        Some(epoch) => say!(lang, "accepts epoch ≥ {epoch}", "只接受任期 ≥ {epoch}"),
        None => say!(lang, "accepts any epoch", "不限任期"),
    }
}

/// Says why two majorities overlap, and in which voters.
pub fn overlap(lang: Lang, majority: usize, voters: usize, shared: &str) -> String {
    say!(
        lang,
        "{majority} + {majority} is more than {voters}, so any two majorities overlap: here in {shared}.",
        "{majority} + {majority} 大于 {voters}，所以任意两个多数派必有交集，图中是 {shared}。"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_fixed_text_is_translated() {
        assert!(DrawingTexts::ALL.iter().all(|(_, [en, zh])| en.is_ascii() && !zh.is_ascii()));
    }
}
