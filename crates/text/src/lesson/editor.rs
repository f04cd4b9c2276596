//! Texts of the lesson editor: text-only steps, languages, files, and whether a challenge can be solved.
#![expect(missing_docs, reason = "an item has a comment only if its name doesn't say enough")]

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The texts about the settings that an author attaches to a challenge.
    AttachedTexts;

    attach: "Attach a solution", "附上解法";
    attach_found: "Attach this solution", "附上这个解法";
    change: "Change the attached solution", "修改附带的解法";
    remove: "Remove it", "删除解法";
    explain: "Your solution. Every check tests it, and students don't get it.", "你的解法。每次检查都会测试它，学生看不到。";
    done: "Done", "完成";
}

pub fn attached(lang: Lang) -> &'static AttachedTexts {
    match lang {
        Lang::En => &AttachedTexts::EN,
        Lang::Zh => &AttachedTexts::ZH,
    }
}

pub fn save_markdown(lang: Lang) -> &'static str {
    words!(lang, "Save as Markdown", "保存为 Markdown")
}

pub fn no_steps(lang: Lang) -> &'static str {
    words!(
        lang,
        "This file has no steps. In Markdown, each step starts with a heading such as “## The master crashes”.",
        "这个文件没有任何步骤。在 Markdown 中，每一步以二级标题开始，如“## 主节点宕机”。"
    )
}

pub fn several_lessons(lang: Lang) -> &'static str {
    words!(
        lang,
        "These files have several lessons. Open one, with its translation and its pictures.",
        "这些文件包含多门课程。请一次只打开一门，连同它的译文和图片。"
    )
}

pub fn add_text(lang: Lang) -> &'static str {
    words!(lang, "Add text", "添加文字页")
}

pub fn text_only(lang: Lang) -> &'static str {
    words!(lang, "Text only", "文字页")
}

pub fn next_step(lang: Lang) -> &'static str {
    words!(
        lang,
        "For the next step, play on and select Add step. Add text makes a step without machines.",
        "继续播放，再点击“添加步骤”写下一步。“添加文字页”添加的步骤不显示系统图。"
    )
}

pub fn task_or_challenge(lang: Lang) -> &'static str {
    words!(
        lang,
        "In a task, students act on the stage. In a challenge, they change settings to meet a goal.",
        "任务：学生在画面上操作。挑战：学生修改设置来达到目标。"
    )
}

/// Returns the label of the list of events. A multiple-choice question also stops on the chosen one.
pub fn event_to_mark(lang: Lang, stops: bool) -> &'static str {
    if stops {
        words!(lang, "Stop on this event, and mark it", "停在这个事件上并标出它")
    } else {
        words!(lang, "Mark this event on the stage", "在系统图中标出这个事件")
    }
}

pub fn plays_on(lang: Lang) -> &'static str {
    words!(lang, "Play on before showing the answer", "先继续播放，再公布答案")
}

pub fn run_answers(lang: Lang) -> &'static str {
    words!(lang, "The run's answer", "运行给出的答案")
}

pub fn overshoots(lang: Lang) -> &'static str {
    words!(
        lang,
        "The answer comes after the next step's time, so the run will jump back. Shorten this step's wait.",
        "答案揭晓的时刻晚于下一步，运行会往回跳。请缩短这一步的等待时间。"
    )
}

pub fn step_options(lang: Lang) -> &'static str {
    words!(lang, "Notes and more options", "备注和更多选项")
}

pub fn lesson_options(lang: Lang) -> &'static str {
    words!(lang, "Languages and notes for the lesson", "语言和课程说明")
}

/// Names the selection of a step, for undo and redo.
pub fn showing_step(lang: Lang) -> &'static str {
    words!(lang, "Showing a step of your lesson", "查看课程的步骤")
}

pub fn markup_help(lang: Lang) -> &'static str {
    words!(
        lang,
        "Start a line with ## for a heading, or with - or 1. for a list. A table row is | a | b |. You can also write \
         **bold**, *italic*, $\\frac{a}{b}$, and code between lines of ```.",
        "行首写 ## 是标题，写 - 或 1. 是列表（后面加空格）。表格的一行写成 | 甲 | 乙 |。还支持 **粗体**、*斜体*、公式 $\\frac{a}{b}$ \
         和用 ``` 包围的代码块。"
    )
}

pub fn include_language(lang: Lang, language: &str) -> String {
    say!(lang, "Also save and send the {language} texts", "保存和发送时包含{language}内容")
}

pub fn workers(lang: Lang) -> &'static str {
    words!(lang, "Workers", "工作节点")
}

/// Names a challenge by the number of its step, and its variant if it has one.
pub fn challenge(lang: Lang, step: usize, variant: Option<usize>) -> String {
    match variant {
        Some(variant) => say!(lang, "Step {step}, variant {variant}: ", "第 {step} 步，第 {variant} 组："),
        None => say!(lang, "Step {step}: ", "第 {step} 步："),
    }
}

pub fn searching(lang: Lang, tried: usize) -> String {
    say!(lang, "Looking for a solution… ({tried} tried)", "正在寻找解法…（已试 {tried} 种）")
}

pub fn solved_by_author(lang: Lang) -> &'static str {
    words!(lang, "The challenge can be solved: you have solved it.", "挑战有解，你已经通过了它。")
}

pub fn solvable(lang: Lang, runs: u64) -> String {
    say!(
        lang,
        "The challenge can be solved: a solution met the goal in all {runs} runs.",
        "挑战有解：找到的解法在 {runs} 次运行中全部达标。"
    )
}

pub fn no_solution(lang: Lang, tried: usize) -> String {
    say!(
        lang,
        "Found no solution ({tried} tried), but there may be one. Attach your own, relax its goal, or \
         let students change more settings.",
        "没有找到解法（已试 {tried} 种），但不代表一定无解。请附上你自己的解法，或者放宽目标、开放更多设置。"
    )
}

pub fn literal_marks(lang: Lang) -> &'static str {
    words!(
        lang,
        "This lesson has an older format, which shows *, $ and ``` as they are typed.",
        "这门课程使用旧格式，*、$ 和 ``` 会原样显示。"
    )
}

pub fn use_full_markup(lang: Lang) -> &'static str {
    words!(lang, "Use italics, formulas and code blocks", "启用斜体、公式和代码块")
}

pub fn bad_formula(lang: Lang, tex: &str, cause: &str) -> String {
    say!(
        lang,
        "The formula {tex} is shown as code, because {cause} is unsupported or incomplete.",
        "公式 {tex} 会显示为代码：{cause} 不受支持或不完整。"
    )
}
