//! The user's own systems: their list in the scenario menu, and undoing what replaces them.

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts about the user's own systems.
    OwnSystemTexts;

    title: "Your systems", "我的系统";
    older: "Older systems", "更早的系统";
    removed: "Removed", "已删除";
    put_back: "Put back", "恢复";
    not_stored: "Not stored: it will be lost when you reload or close this tab", "未能保存，刷新或关闭标签页后会丢失";
    save: "Save as a file", "保存为文件";
    cannot_store: "The browser can't store this system: its storage is full or disabled. Save it as a file to keep it.",
        "浏览器存储已满或被禁用，无法保存这个系统。如需保留，请保存为文件。";
    is_back: "Your system is back. To see the lesson's run again, select Redo.", "已回到你的系统。点击“重做”可以打开课程中的场景。";
    has_last_run: "Your run from the last visit is saved.", "上次访问时的运行已保存。";
    has_draft: "The lesson that you were writing is saved.", "你正在编写的课程已保存。";
    continue_run: "Continue", "继续";
    opening_scenario: "Opening another scenario", "打开其他场景";
    opening_lesson: "Opening the lesson", "打开课程";
    changing_settings: "Changing the settings", "修改设置";
}

impl Lang {
    /// Returns the fixed texts about the user's own systems.
    pub fn own_systems(self) -> &'static OwnSystemTexts {
        match self {
            Self::En => &OwnSystemTexts::EN,
            Self::Zh => &OwnSystemTexts::ZH,
        }
    }
}

/// Says that the list has no room for a new system.
pub fn is_full(lang: Lang, most: usize) -> String {
    say!(
        lang,
        "This system isn't stored, because you have {most} already. Save it as a file, or remove one in the scenario list.",
        "你已有 {most} 个系统，这个系统未能保存。请把它保存为文件，或在场景列表中删除一个。"
    )
}

/// Reports that the run which a tab has restored no longer has the same events.
pub fn session_differs(lang: Lang) -> &'static str {
    words!(
        lang,
        "This run was saved by another version. Its actions were replayed, but the events differ, and so may the outcome.",
        "这次运行是由其他版本保存的。操作已重放，但事件序列不同，结果也可能不同。"
    )
}
