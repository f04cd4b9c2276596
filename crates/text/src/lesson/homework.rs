//! Texts about handing in a solution to a challenge.

use ha_lab_engine::lesson::Student;

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts about hand-ins on the page.
    HomeworkTexts;

    hand_in: "Hand in", "交作业";
    hand_in_explain: "Send the file or the link to your teacher. This page doesn't upload it.", "请把文件或链接交给老师，本页面不会上传它们。";
    name: "Name", "姓名";
    number: "Student number", "学号";
    number_first: "For homework, enter this first. It selects your variant.", "如果这是作业，请先填写学号，它决定你做哪一组题目。";
    original: "Original task", "原题";
    name_missing: "Enter your name to get the file or the link.", "填写姓名后，才能获取文件或链接。";
    untested: "You haven't tested these settings. You can still hand them in.", "这些设置还没有测试过，但仍然可以提交。";
    variant_changed: "Your student number selects a variant with other numbers. Read the task again, and test your solution.",
        "你的学号对应另一组题目，其中的数值不同。请重新读题，并测试你的方案。";
    save: "Save as a file", "保存为文件";
    link: "Link to your hand-in", "作业链接";
    still_graded: "Your teacher can grade this link even if it doesn't open.", "即使打不开，老师也可以用这个链接评分。";
    end_review: "Close this hand-in", "关闭这份作业";
    show_settings: "Settings", "修改设置";
    show_system: "System", "查看系统";
    no_platform: "The learning platform doesn't answer, so your score isn't being saved. Open the activity again, or use Hand in.",
        "教学平台没有响应，成绩无法保存。请重新打开本活动，或使用“交作业”。";
}

impl Lang {
    /// Returns the fixed texts about hand-ins on the page.
    pub fn homework(self) -> &'static HomeworkTexts {
        match self {
            Self::En => &HomeworkTexts::EN,
            Self::Zh => &HomeworkTexts::ZH,
        }
    }
}

/// Names a challenge by its position: "Challenge 4 of 16".
pub fn challenge_of(lang: Lang, number: usize, count: usize) -> String {
    say!(lang, "Challenge {number} of {count}", "第 {number} 题，共 {count} 题")
}

/// Names a challenge by its number and title.
pub fn task(lang: Lang, number: usize, title: &str) -> String {
    if title.is_empty() {
        return say!(lang, "Challenge {number}", "第 {number} 题");
    }
    say!(lang, "Challenge {number}: {title}", "第 {number} 题：{title}")
}

/// Names a variant, or the original task.
pub fn variant(lang: Lang, number: Option<usize>) -> String {
    number
        .map_or_else(|| lang.homework().original.to_owned(), |number| say!(lang, "Variant {number}", "第 {number} 组"))
}

/// Names a student: "Ada (2021007)".
pub fn student(lang: Lang, student: &Student) -> String {
    let (name, number) = (&student.name, &student.number);
    if name.is_empty() || number.is_empty() {
        return format!("{name}{number}");
    }
    say!(lang, "{name} ({number})", "{name}（{number}）")
}

/// Says whose hand-in is open, and for which task.
pub fn hand_in_of(lang: Lang, author: &Student, task: &str) -> String {
    let author = student(lang, author);
    say!(lang, "Hand-in of {author}. {task}", "{author}的作业。{task}")
}

/// Reports the score that a learning platform has, and the challenges that are still to be solved.
pub fn platform_score(lang: Lang, score: usize, open: &[usize]) -> String {
    let open = open.iter().map(ToString::to_string).collect::<Vec<_>>().join(words!(lang, ", ", "、"));
    if open.is_empty() {
        return say!(lang, "Your score: {score} of 100.", "你的成绩：{score} 分。");
    }
    say!(lang, "Your score: {score} of 100. Still to solve: {open}.", "你的成绩：{score} 分。还需完成第 {open} 题。")
}
