//! The texts of an embedded lab: its controls, its errors, and the warnings for the author of the page around it.

use crate::Lang;

/// Returns the label of the button that plays a finished run again.
pub fn replay(lang: Lang) -> &'static str {
    words!(lang, "Replay", "重播")
}

/// Returns the heading of an error that is shown in place of the lab.
pub fn cannot_show(lang: Lang) -> &'static str {
    words!(lang, "HA Lab can't show this scenario", "高可用实验室无法显示此场景")
}

/// Returns the question that suggests a name.
pub fn did_you_mean(lang: Lang, name: &str) -> String {
    say!(lang, "Did you mean “{name}”?", "是不是“{name}”？")
}

fn advice(lang: Lang, known: &[&str], closest: Option<&str>) -> String {
    let known = known.join(words!(lang, ", ", "、"));
    closest.map_or_else(
        || say!(lang, "Use one of these: {known}.", "可用的有：{known}。"),
        |name| did_you_mean(lang, name),
    )
}

/// Warns of an attribute or a query parameter that the lab doesn't have.
pub fn unknown_option(lang: Lang, name: &str, known: &[&str], closest: Option<&str>) -> String {
    let advice = advice(lang, known, closest);
    say!(lang, "There is no option “{name}”. {advice}", "没有名为“{name}”的选项。{advice}")
}

/// Warns of a value that an option doesn't have.
pub fn unknown_value(lang: Lang, (name, value): (&str, &str), known: &[&str], closest: Option<&str>) -> String {
    let advice = advice(lang, known, closest);
    say!(lang, "“{value}” is not a value of “{name}”. {advice}", "“{value}”不是“{name}”的有效取值。{advice}")
}

/// Says why a file wasn't loaded. `reason` comes from `<ha-lab>`: an HTTP status, `size`, `html` or `network`.
pub fn unread(lang: Lang, src: &str, reason: Option<&str>) -> String {
    let reason = match reason {
        None => words!(lang, "only the <ha-lab> element can fetch a file", "只有 <ha-lab> 元素能获取文件").into(),
        Some("size") => words!(lang, "it is larger than 256 KB", "大小超过 256 KB").into(),
        Some("html") => words!(lang, "the server sent a web page instead", "服务器返回的是网页").into(),
        Some("network") => words!(
            lang,
            "the request failed. The file must be on a web server that this page may fetch from",
            "请求失败。文件必须放在本页面有权访问的 Web 服务器上"
        )
        .into(),
        Some(status) => say!(lang, "the server answered with HTTP {status}", "服务器返回 HTTP {status}"),
    };
    say!(lang, "“{src}” can't be loaded: {reason}.", "无法加载“{src}”：{reason}。")
}

/// Says that a control's value can't be set.
pub fn bad_control(lang: Lang, setting: &str, value: &str, why: &str) -> String {
    say!(
        lang,
        "view.control can't set {setting} to {value}. {why}",
        "view.control 无法把 {setting} 设为 {value}。{why}"
    )
}

/// Says what a control's lists need.
pub fn control_lists(lang: Lang) -> &'static str {
    words!(
        lang,
        "view.control needs at least two values, and either no labels or one for each value.",
        "view.control 至少需要两个取值；labels 要么不写，要么与取值一一对应。"
    )
}

/// Returns the badge of a machine that is starting, on a minimal card.
pub fn starting(lang: Lang) -> &'static str {
    words!(lang, "Starting", "启动中")
}

/// Says that a value is no amount.
pub fn needs_amount(lang: Lang) -> &'static str {
    words!(lang, "It needs a number with its unit.", "这里需要带单位的数值。")
}
