//! Messages about what is missing before a lesson can be saved.

use super::Lang;

/// Reports a question without text.
pub fn question(lang: Lang, step: usize) -> String {
    say!(lang, "Step {step}: the question has no text.", "第 {step} 步：问题还没有内容。")
}

/// Reports an answer without text.
pub fn choice(lang: Lang, step: usize, number: char) -> String {
    say!(lang, "Step {step}: answer {number} has no text.", "第 {step} 步：选项 {number} 还没有内容。")
}

/// Reports that no answer is marked as correct.
pub fn right(lang: Lang, step: usize) -> String {
    say!(lang, "Step {step}: mark the correct answer.", "第 {step} 步：请标出正确答案。")
}
