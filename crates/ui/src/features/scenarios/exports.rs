//! Recognizing the files that the page exports for readers and for other programs. They hold nothing that it can open.

use ha_lab_text::Lang;
use ha_lab_text::export::saved_file::Export;
use ha_lab_typed::NoText;
use ha_lab_view::text::review::ReviewTexts;
use serde_json::Value;

/// Returns the kind of export that a text is. A report quotes links and configurations, so ask this before looking for those.
pub fn of_text(text: &str) -> Option<Export> {
    let text = text.trim_start_matches('\u{feff}').trim_start();
    let is_titled = |title: fn(Lang) -> &'static str| {
        let heading = text.strip_prefix("# ").and_then(|heading| heading.split([':', '：']).next());
        // A comment in YAML looks like a title, but isn't followed by a section.
        [Lang::En, Lang::Zh].into_iter().any(|lang| heading == Some(title(lang))) && text.contains("\n\n## ")
    };
    if text.starts_with("<svg") || text.starts_with("<?xml") && text.contains("<svg") {
        Some(Export::Image)
    } else if text.starts_with("sequenceDiagram") {
        Some(Export::Mermaid)
    } else if is_titled(|lang| ReviewTexts::of(lang).title) {
        Some(Export::Review)
    } else if is_titled(|lang| ha_lab_drill::text::page(lang).postmortem) {
        Some(Export::Postmortem)
    } else {
        let document: Value = serde_json::from_str(text).ok()?;
        document.get("downtime_us_per_year").map(|_| Export::Years)
    }
}

/// Returns the kind of export that a file is.
pub fn of_file(name: &str, content: &Result<String, NoText>) -> Option<Export> {
    match content {
        _ if has_extension(name, "csv") => Some(Export::Csv),
        Ok(text) => of_text(text),
        Err(NoText::Picture) => Some(Export::Image),
        // A large file isn't read.
        Err(_) => ["png", "gif", "svg"].iter().any(|kind| has_extension(name, kind)).then_some(Export::Image),
    }
}

pub fn has_extension(name: &str, extension: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(_, found)| found.eq_ignore_ascii_case(extension))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_image_is_recognized_whatever_its_size() {
        assert_eq!(of_file("stage.png", &Err(NoText::Picture)), Some(Export::Image));
        let too_large = Err(NoText::TooLarge { limit: 1 });
        assert_eq!(of_file("clip.GIF", &too_large), Some(Export::Image));
        assert_eq!(of_file("scenario.json", &too_large), None);
    }

    #[test]
    fn a_scenario_whose_comment_looks_like_a_reports_title_is_no_export() {
        assert_eq!(of_text("# Postmortem: 3 May\n\nscenario: crash\n"), None);
        assert_eq!(of_text("# Postmortem: 3 May\n\n## Summary\n"), Some(Export::Postmortem));
    }
}
