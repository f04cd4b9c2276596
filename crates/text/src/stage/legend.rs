//! The legend of the colors and bars on the stage's cards.

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed entries of the legend.
    LegendTexts;

    busy: "Busy worker", "工作线程：处理中";
    retry: "Retry", "重试";
    queued: "Queued", "排队中";
    abandoned: "Queued, client gave up", "仍在排队，客户端已放弃";
    election_timeout: "Election timeout", "选举超时";
    lease: "Lease remaining", "租约剩余时间";
}

/// Returns the fixed entries of the legend.
pub fn texts(lang: Lang) -> &'static LegendTexts {
    match lang {
        Lang::En => &LegendTexts::EN,
        Lang::Zh => &LegendTexts::ZH,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_fixed_text_is_translated() {
        assert!(LegendTexts::ALL.iter().all(|(_, [en, zh])| en.is_ascii() && !zh.is_ascii()));
    }
}
