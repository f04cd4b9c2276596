//! The text view, which shows the scenario as YAML.

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts of the text view.
    TextViewTexts;

    open: "Edit as text", "编辑文本";
    title: "Scenario as YAML", "场景的 YAML 文本";
    copy: "Copy", "复制";
    save: "Save", "保存";
    copied: "The text was copied.", "文本已复制。";
    not_copied: "The browser didn't allow copying. Select the text and copy it yourself.",
        "浏览器不允许自动复制，请选中文本后手动复制。";
    applied: "The lab runs this text. Type here or change the lab, and the other follows.",
        "实验室正在运行这段文本。修改文本或在舞台上操作，两边会保持同步。";
    not_applied: "Not applied yet. The lab still runs the last valid scenario.", "尚未生效，实验室仍在运行上一个有效的场景。";
    outdated: "The lab has changed since you typed this. Correcting the text will undo that change.",
        "输入这段文本之后，实验室有了改动。文本改正后会覆盖这些改动。";
    revert: "Show the running scenario", "显示正在运行的场景";
    restore: "Restore what I typed", "恢复我输入的文本";
    masked: "Passwords in the pasted text were replaced with •••.", "粘贴内容中的密码已替换为 •••。";
    examples: "Examples", "示例";
    edit_title: "Editing the text", "编辑文本";

}

impl Lang {
    /// Returns the texts of the text view.
    pub fn text_view(self) -> &'static TextViewTexts {
        match self {
            Self::En => &TextViewTexts::EN,
            Self::Zh => &TextViewTexts::ZH,
        }
    }
}
