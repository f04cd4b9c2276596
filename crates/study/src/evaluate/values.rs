//! Cells that hold words: maintenance flags, reporters and service names.

use unicode_normalization::UnicodeNormalization as _;

use super::column::is_in;

/// Whether a cell is empty or a placeholder such as "n/a".
pub fn is_blank(text: &str) -> bool {
    let placeholders = "- -- – — / ? n/a #n/a na nat null nil none nan tbd ongoing open 无 未恢复 进行中 处理中";
    text.is_empty() || text.len() < 10 && is_in(placeholders, &text.to_lowercase())
}

/// Whether a cell is the label of a summary row, such as "Total downtime".
pub(crate) fn is_summary(text: &str) -> bool {
    words(text)
        .first()
        .is_some_and(|word| is_in("total totals subtotal grand sum summe average 合计 总计 小计 平均", word))
}

/// The words of a cell, in lowercase.
pub fn words(text: &str) -> Vec<String> {
    let words = text.split(|ch: char| !ch.is_alphanumeric() && !"✓✔".contains(ch));
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

/// The value of a yes/no cell. A comment may follow, as in "Yes (upgrade)".
pub(crate) fn boolean(text: &str) -> Option<bool> {
    let words = words(text);
    let first = words.first()?;
    if is_in("yes y true t 1 x ✓ ✔ 是 ja wahr", first) {
        Some(true)
    } else {
        is_in("no n false f 0 否 不是 nein falsch", first).then_some(false)
    }
}

/// Whether a cell says "planned" or "maintenance" and nothing else of substance. "Maintenance error" doesn't.
pub(crate) fn is_maintenance(text: &str) -> bool {
    let words = words(text);
    let is_keyword = |word: &String| {
        is_in("planned scheduled maintenance 计划 维护", word)
            || ["计划内", "计划性", "计划维护", "计划停机", "例行维护"].iter().any(|term| word.starts_with(term))
    };
    let is_neutral = |word: &String| is_in("under routine window work downtime outage upgrade change", word);
    words.iter().any(is_keyword) && words.iter().all(|word| is_keyword(word) || is_neutral(word))
}

/// Whether a cell says that maintenance was planned. "Maintenance" alone could also be a cause or a team.
pub(crate) fn is_explicitly_planned(text: &str) -> bool {
    is_maintenance(text) && !is_in("maintenance 维护", &text.to_lowercase())
}

/// Whether a cell says that users noticed first (true) or that monitoring did (false).
pub(crate) fn is_by_users(text: &str) -> Option<bool> {
    let lower = text.to_lowercase();
    let has = |parts: &str| parts.split(' ').any(|part| lower.contains(part));
    if has("user customer client complain support 用户 客户 投诉 反馈 客服") {
        Some(true)
    } else if has("monitor alert alarm 监控 告警 报警 巡检") {
        Some(false)
    } else {
        boolean(text)
    }
}

/// The services in a cell such as "API, Web".
pub fn services(text: &str) -> impl Iterator<Item = &str> {
    text.split([',', ';', '|', '、', '，', '；']).map(str::trim).filter(|name| !name.is_empty())
}

/// Returns what the spellings of a name share, whatever their case, spacing and Unicode form.
pub(crate) fn service_key(name: &str) -> String {
    let name: String =
        name.chars().filter(|ch| !matches!(ch, '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{feff}')).nfkc().collect();
    name.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn planned_maintenance_is_recognized_in_many_spellings() {
        let is_planned = |text| boolean(text).unwrap_or_else(|| is_maintenance(text));
        for yes in ["yes", "Planned maintenance", "计划内", "是", "TRUE", "x", "Yes (upgrade)", "under_maintenance"]
        {
            assert!(is_planned(yes), "{yes}");
        }
        for no in ["", "no", "unplanned", "计划外", "否", "0", "Team A", "10", "Emergency maintenance", "not planned"]
        {
            assert!(!is_planned(no), "{no}");
        }
        assert_eq!(boolean("maybe"), None);
    }
}
