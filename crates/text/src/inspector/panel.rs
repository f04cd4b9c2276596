//! Texts of the side panel: its tabs, and the controls in them.

use ha_lab_sim::{MachineId, Micros};

use crate::texts::texts;
use crate::{Lang, Names, duration};

texts! {
    /// The fixed texts of the side panel.
    PanelTexts;

    panel: "Side panel", "侧边栏";
    close: "Close Details", "关闭详情";
    close_editor: "Close the lesson editor", "关闭课程编辑器";
    enlarge: "Enlarge the panel", "放大侧边栏";
    lesson: "Lesson", "课程";
    editor: "Editor", "编辑";
    program: "Program", "程序";
    all_controls: "Show all controls", "显示全部控件";
    fewer_controls: "Hide the extra controls", "隐藏额外的控件";

    theory: "Theory and projection", "理论与推算";
    events: "Events", "事件";
    diagram: "Space-time diagram", "时空图";
    symbols: "Symbols on the stage", "图中的符号";
    click_message: "You can also click a message on the stage.", "也可以直接点击图中的消息。";
    drop_message: "Drop this message", "丢弃这条消息";
    machine: "Machine", "机器";
    positions: "Raw log indexes", "原始日志索引";
    entry_epoch: "Its epoch", "其任期";
    entry_term: "Its term", "其任期";
    on_disk: "on disk", "磁盘上";
    probes_count: "These indexes also count the lab's probes.", "这些索引也包含实验室的探测请求。";
    writes_behind: "Writes behind", "落后的写入";
    actions: "Faults and other actions", "故障与其他操作";

    section: "Section", "分类";
    main_settings: "Main settings", "主要设置";
    all_settings: "All settings", "全部设置";
    suggestions: "Suggested comparisons", "推荐的对比";
    is_live: "A change applies at once, and your actions are replayed.", "修改立即生效，并重放你的操作。";
    changes_second_run: "A change applies to run 2.", "修改只作用于运行 2。";
    press_enter: "Press Enter to apply it.", "按回车生效。";
    not_applied: "A value is invalid, so the run is unchanged.", "有取值无效，运行保持不变。";
    revert: "Discard the change", "放弃修改";
    choose_other: "Choose another value. It runs beside your run, which stays as it is.", "请选择另一个值。它会与你的运行并排对比，你的运行保持不变。";
    compare_with_before: "Compare with before", "与修改前对比";
    switch_to_second: "Continue with run 2 instead", "改用运行 2 继续";
}

/// Says who has sent a message to whom, and when it arrives.
pub fn route(lang: Lang, (from, to): (MachineId, MachineId), left_us: Micros, names: &Names) -> String {
    let (from, to, left) = (names.name(lang, from), names.name(lang, to), duration(lang, left_us));
    names.finish(lang, say!(lang, "From {from} to {to}. It arrives in {left}.", "{from} 发给 {to}，{left}后到达。"))
}

/// Returns the fixed texts of the side panel.
pub fn texts(lang: Lang) -> &'static PanelTexts {
    match lang {
        Lang::En => &PanelTexts::EN,
        Lang::Zh => &PanelTexts::ZH,
    }
}
