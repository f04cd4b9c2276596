//! The results of checking a lesson's texts, and the numbers in them.
#![expect(missing_docs, reason = "an item has a comment only if its name doesn't say enough")]

use ha_lab_theory::explore::Amount;

use crate::texts::texts;
use crate::{Lang, calculator};

texts! {
    /// The names of a lesson's texts in messages.
    TextCheckTexts;

    title: "The title", "标题";
    introduction: "The introduction", "导语";
    text: "The text", "正文";
    note: "The lecturer's note", "讲师备注";
    question: "The question", "问题";
    explanation: "The explanation", "解释";
    task: "The task", "任务";
    answer: "An answer", "一个选项";
    reason: "The reason for an answer", "一个选项的解析";
    hint: "A hint", "一条提示";
    solution: "The solution", "解答";
    log_is_cut: "the run is longer than its log", "运行时间超出了日志的保留范围";
}

pub fn texts(lang: Lang) -> &'static TextCheckTexts {
    match lang {
        Lang::En => &TextCheckTexts::EN,
        Lang::Zh => &TextCheckTexts::ZH,
    }
}

fn name_of(lang: Lang, language: Lang) -> &'static str {
    if language == Lang::En { lang.lesson().en } else { lang.lesson().zh }
}

pub fn dead_link(lang: Lang, target: &str) -> String {
    say!(lang, "The link {target} leads nowhere.", "链接 {target} 无效。")
}

pub fn missing_picture(lang: Lang, name: &str) -> String {
    if name.contains("://") {
        return say!(
            lang,
            "The address of the picture {name} must start with https://.",
            "图片 {name} 的地址必须以 https:// 开头。"
        );
    }
    say!(
        lang,
        "The picture {name} is missing. Drop its file on the editor, or put it in the Markdown file's folder.",
        "缺少图片 {name}。请把图片文件拖到编辑器中，或放在 Markdown 文件所在的文件夹里。"
    )
}

pub fn uneven_table(lang: Lang, name: &str) -> String {
    say!(lang, "{name} has a table whose rows differ in their number of cells.", "{name}中有表格各行的列数不一致。")
}

pub fn literal_formula(lang: Lang, formula: &str) -> String {
    say!(
        lang,
        "${formula}$ is shown as typed. Formulas need \"lesson\": 5.",
        "${formula}$ 会原样显示。公式需要 \"lesson\": 5。"
    )
}

pub fn untranslated(lang: Lang, name: &str, lacking: Lang) -> String {
    let language = name_of(lang, lacking);
    say!(lang, "{name} is missing in {language}.", "{name}缺少{language}版本。")
}

pub fn untranslated_link(lang: Lang, target: &str, lacking: Lang) -> String {
    let language = name_of(lang, lacking);
    say!(lang, "The link {target} is missing in {language}.", "{language}版本缺少链接 {target}。")
}

pub fn bad_block(lang: Lang, kind: &str, error: &str) -> String {
    say!(lang, "The {kind} block cannot be used: {error}", "{kind} 代码块无法使用：{error}")
}

/// Lists what is wrong with the request of a `theory` block.
pub fn model_problems(lang: Lang, problems: &[ha_lab_theory::Problem]) -> String {
    let line = |problem: &ha_lab_theory::Problem| match lang {
        Lang::En => problem.to_string(),
        Lang::Zh => format!("{}：{}", problem.field, calculator::wrong(lang, &problem.wrong, Amount::Factor)),
    };
    problems.iter().map(line).collect::<Vec<_>>().join(words!(lang, "; ", "；"))
}

pub fn no_output(lang: Lang, name: &str) -> String {
    say!(lang, "{name} is not a number in the output of 'halab theory'", "{name} 不是 halab theory 输出中的数值")
}

pub fn computed(lang: Lang, name: &str, quoted: &str, value: &str) -> String {
    say!(lang, "{name}: {quoted}; computed: {value}", "{name}：{quoted}；计算值：{value}")
}

/// Says that the text in one language lacks a number.
pub fn unquoted(lang: Lang, language: Lang, number: &str) -> String {
    let language = name_of(lang, language);
    say!(lang, "The {language} text does not say {number}.", "{language}正文中没有 {number}。")
}

pub fn claim_at(lang: Lang, at: &str, claim: &str) -> String {
    say!(lang, "At {at}, {claim}", "在 {at}，{claim}")
}

/// Says in which seconds the event log should have a phrase, and in which it does.
pub fn logged(lang: Lang, phrase: &str, expected: &[u64], found: &[u64]) -> String {
    say!(
        lang,
        "“{phrase}” in the seconds {expected:?}; found: {found:?}",
        "“{phrase}”应出现在第 {expected:?} 秒；实际：{found:?}"
    )
}
