//! Drafts a drill's postmortem in Markdown, after the example in chapter 15 of the Google SRE book.

use ha_lab_text::Lang;

use super::{alert, clock, harm, labelled, localized, order, page, progress, title};
use crate::Debrief;

pub fn postmortem(lang: Lang, debrief: &Debrief) -> String {
    let (w, drill) = (page(lang), &debrief.drill);
    let heading = |text: &str| format!("## {text}");
    let bullets = |lines: &[String]| format!("- {}", lines.join("\n- "));
    let impact = [(w.you, &debrief.player), (w.nothing, &debrief.nothing), (w.reference, &debrief.reference)];
    let mut actions = vec![labelled(lang, w.what_works, localized(lang, &debrief.best_prevention().text))];
    if let Some((choice, outcome)) = &debrief.prevented {
        actions.push(format!(
            "{} ({})",
            labelled(lang, w.your_change, localized(lang, &choice.text)),
            harm(lang, outcome)
        ));
    }
    let mut parts = vec![
        format!("# {}", labelled(lang, w.postmortem, &title(lang, &drill.ticket))),
        heading(words!(lang, "Summary", "概述")),
        localized(lang, &drill.cause.text).to_owned(),
        heading(words!(lang, "Impact", "影响")),
        bullets(&impact.map(|(name, outcome)| format!("{name} — {}", harm(lang, outcome)))),
        heading(words!(lang, "Root cause and trigger", "根本原因与触发条件")),
    ];
    parts.extend(drill.defect.iter().chain([&drill.story]).map(|text| localized(lang, text).to_owned()));
    parts.extend([
        heading(w.evidence),
        localized(lang, &drill.evidence).to_owned(),
        heading(words!(lang, "Timeline, from the alert", "时间线（从告警算起）")),
        bullets(&timeline(lang, debrief)),
        heading(words!(lang, "Action items", "改进措施")),
        bullets(&actions),
        heading(words!(lang, "Lessons learned", "经验教训")),
        say!(
            lang,
            "What went well? What went wrong? Where were you lucky?",
            "哪些做得好？哪些做得不好？哪些地方靠了运气？"
        ),
    ]);
    parts.join("\n\n") + "\n"
}

fn timeline(lang: Lang, Debrief { drill, alert_s, player, .. }: &Debrief) -> Vec<String> {
    let monitoring = &player.monitoring;
    let changes = drill.changes.iter().map(|it| (it.at_s, labelled(lang, &it.machine, localized(lang, &it.text))));
    let orders = player
        .journal
        .iter()
        .map(|it| (it.given_s, labelled(lang, &order(lang, &it.order), &progress(lang, it, monitoring))));
    let end = match monitoring.healthy_since_s() {
        Some(since_s) => (since_s, alert(lang, None)),
        None => (
            monitoring.now_s(),
            say!(lang, "The drill ends, and the alert is still firing.", "演练结束，告警仍未恢复。"),
        ),
    };
    let start = [
        (drill.fault_s, say!(lang, "The fault begins.", "故障发生。")),
        (*alert_s, alert(lang, monitoring.alert_at(*alert_s))),
    ];
    let mut events: Vec<(u32, String)> = Vec::new();
    for event in changes.chain(start).chain(orders).chain([end]) {
        events.insert(events.partition_point(|other| other.0 <= event.0), event);
    }
    events.iter().map(|(at_s, text)| format!("`{}` {text}", clock(*at_s, *alert_s))).collect()
}
