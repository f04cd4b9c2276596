//! The logs of all machines in one list, and the recent changes in another.

use ha_lab_drill::{LogLine, Machine, Message, Monitoring, text};
use ha_lab_text::Lang;
use yew::{Html, html};

use super::lobby::field;
use super::monitor::FIRST_S;
use super::play::PlayMsg;
use super::{Msg, lines, paragraph, row};
use crate::core::Link;

const MAX_LINES: usize = 150;

/// Renders log lines that have every word of `filter`, below the definitions of their terms.
pub fn log(lang: Lang, monitoring: &Monitoring, all: &[(&Machine, &LogLine)], filter: &str) -> Vec<Html> {
    let (filter, has_several) = (filter.to_lowercase(), all.iter().any(|(machine, _)| machine.id != all[0].0.id));
    let line = |(machine, line): &(&Machine, &LogLine)| {
        let (name, text) = (text::name(lang, monitoring, machine), text::log_line(lang, monitoring, machine, line));
        let named = if text.starts_with(&name) { text.clone() } else { text::labelled(lang, &name, &text) };
        let is_wanted = filter.split_whitespace().all(|word| named.to_lowercase().contains(word));
        (is_wanted && line.at_s >= FIRST_S).then(|| (text::clock(line.at_s, 0), if has_several { named } else { text }))
    };
    let shown: Vec<(String, String)> = all.iter().filter_map(line).take(MAX_LINES).collect();
    let words: String = shown.iter().map(|(_, line)| line.as_str()).collect();
    let terms = text::glossary::terms_in(lang, &words).map(|definition| paragraph("fine", definition));
    terms.chain([lines(shown, text::page(lang).no_log)]).collect()
}

/// Renders the logs of all machines. The requests that succeeded appear only with a filter.
pub fn all_logs(lang: Lang, monitoring: &Monitoring, filter: &str, link: &Link<Msg>) -> Html {
    let mut all = monitoring.feed();
    all.retain(|(_, line)| line.message != Message::Answered(200) || !filter.trim().is_empty());
    let input = field("drill-filter", text::page(lang).filter, filter, |text| Msg::Play(PlayMsg::Filter(text)), link);
    html! { <div class="d-feed" data-testid="drill-logs">{ input }{ row("d-section", log(lang, monitoring, &all, filter)) }</div> }
}

pub fn changes(lang: Lang, monitoring: &Monitoring) -> Html {
    let changes = monitoring.changes.iter().rev();
    let changes =
        changes.map(|it| (text::clock(it.at_s, 0), text::labelled(lang, &it.machine, text::localized(lang, &it.text))));
    html! { <div class="d-feed" data-testid="drill-changes">{ lines(changes.collect(), text::page(lang).no_changes) }</div> }
}
