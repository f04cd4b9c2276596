//! Texts of the search, and of the featured scenarios.
#![expect(missing_docs, reason = "an item has a comment only if its name doesn't say enough")]

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts.
    SearchTexts;

    placeholder: "Search the whole lab: nines, split brain, Kafka…", "搜索整个实验室：几个 9、脑裂、Kafka……";
    nothing: "Nothing in the lab matches, so it probably isn't modelled. Try a symptom or another name.",
        "没有找到相关内容，实验室很可能没有模拟它。可以试试故障现象或别的名称。";
    only_loose: "These results match only some of your words. If none fits, try fewer words.", "以下结果只匹配部分关键词。如果都不合适，请减少关键词再试。";
    loose: "loose match", "部分匹配";
    incomplete: "Some texts couldn't be loaded, so results may be missing.", "部分内容加载失败，结果可能不完整。";
    featured: "Back to the selection", "返回精选场景";
}

/// Returns the fixed texts.
pub fn texts(lang: Lang) -> &'static SearchTexts {
    if lang == Lang::En { &SearchTexts::EN } else { &SearchTexts::ZH }
}

/// What a result is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ResultKind {
    Scenario,
    Step,
    Challenge,
    Term,
    Product,
    Calculator,
    Page,
    NotModelled,
}

impl ResultKind {
    pub const COUNT: usize = Self::NotModelled as usize + 1;

    pub fn name(self, lang: Lang) -> &'static str {
        match self {
            Self::Scenario => words!(lang, "Scenario", "场景"),
            Self::Step => words!(lang, "Lesson", "课程"),
            Self::Challenge => words!(lang, "Challenge", "挑战"),
            Self::Term => words!(lang, "Glossary", "术语"),
            Self::Product => words!(lang, "Product", "产品"),
            Self::Calculator => words!(lang, "Calculator", "计算器"),
            Self::Page => words!(lang, "Tool", "工具"),
            Self::NotModelled => words!(lang, "Not modelled", "未模拟"),
        }
    }
}

pub fn product_summary(lang: Lang, title: &str, is_complete: bool, leaves_out: &str) -> String {
    if is_complete {
        say!(
            lang,
            "Run {title}, and kill its machines. Not modelled: {leaves_out}",
            "运行 {title}，让它的机器宕机试试。未模拟：{leaves_out}"
        )
    } else {
        say!(
            lang,
            "Run a simplified {title}, and kill its machines. Not modelled: {leaves_out}",
            "运行简化的 {title}，让它的机器宕机试试。未模拟：{leaves_out}"
        )
    }
}

pub fn opens(lang: Lang, title: &str) -> String {
    say!(lang, "Opens “{title}”", "打开“{title}”")
}

pub fn all_scenarios(lang: Lang, count: usize) -> String {
    say!(lang, "All {count} scenarios", "全部 {count} 个场景")
}

/// Says that the lab doesn't model a product's setting.
pub fn unmodelled_setting(lang: Lang, product: &str, setting: &str) -> String {
    say!(
        lang,
        "{product} has the setting {setting}, but the lab doesn't model it. You can run {product} without it.",
        "{product} 有 {setting} 这项配置，但本实验室没有模拟它。你可以在不设置它的情况下运行 {product}。"
    )
}
