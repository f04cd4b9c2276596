//! Drafts a drill's postmortem in Markdown, after the example in chapter 15 of the Google SRE book.

use std::mem::discriminant;

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_systems::ha::kubernetes::Note as KubernetesNote;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::sort;
use ha_lab_text::Lang;

use super::{action, alert, clock, harm, labelled, localized, log_line, page, review, title, trigger};
use crate::simulation::SECOND_US;
use crate::{Debrief, Message, Progress, Verb};

pub fn postmortem(lang: Lang, debrief: &Debrief) -> String {
    let (w, drill) = (page(lang), &debrief.drill);
    let heading = |text: &str| format!("## {text}");
    let bullets = |lines: &[String]| format!("- {}", lines.join("\n- "));
    let impact = [(w.you, &debrief.player), (w.nothing, &debrief.nothing), (w.reference, &debrief.reference)];
    let impact = impact.map(|(name, run)| {
        let (harm, time) = (harm(lang, run), review::time_to_mitigate(lang, debrief, run));
        say!(lang, "{name} — {harm}. {time}", "{name} — {harm}。{time}")
    });
    let mut parts = vec![
        format!("# {}", labelled(lang, w.postmortem, &title(lang, &drill.ticket))),
        heading(words!(lang, "Summary", "概述")),
        localized(lang, &drill.cause.text).to_owned(),
        heading(words!(lang, "Impact", "影响")),
        bullets(&impact),
        heading(words!(lang, "Root cause and trigger", "根本原因与触发条件")),
    ];
    parts.extend(drill.defect.iter().chain([&drill.story]).map(|text| localized(lang, text).to_owned()));
    parts.extend([
        heading(w.evidence),
        localized(lang, &drill.evidence).to_owned(),
        heading(words!(lang, "Timeline", "时间线")),
        bullets(&timeline(lang, debrief)),
        heading(w.still_broken),
        bullets(&still_broken(lang, debrief)),
        heading(words!(lang, "Action items", "改进措施")),
        bullets(&action_items(lang, debrief)),
        heading(words!(lang, "Lessons learned", "经验教训")),
    ]);
    let mut lessons: Vec<String> = debrief.review.risks.iter().map(|risk| review::risk(lang, debrief, risk)).collect();
    lessons.push(say!(
        lang,
        "What went well? What went wrong? Where were you lucky?",
        "哪些做得好？哪些做得不好？哪些地方靠了运气？"
    ));
    parts.push(bullets(&lessons));
    parts.join("\n\n") + "\n"
}

/// Lists what is wrong at the end of the player's run, or says that nothing is.
pub fn still_broken(lang: Lang, Debrief { player, .. }: &Debrief) -> Vec<String> {
    let mut lines: Vec<String> =
        player.monitoring.alert().map(|firing| alert(lang, Some(firing))).into_iter().collect();
    lines.extend(player.leftovers.iter().map(|leftover| review::leftover_of(lang, player, leftover)));
    if lines.is_empty() {
        lines.push(say!(
            lang,
            "Nothing: the alert is resolved, and every machine works.",
            "没有：告警已恢复，所有机器都正常。"
        ));
    }
    lines
}

fn action_items(lang: Lang, debrief: &Debrief) -> Vec<String> {
    let (player, best) = (&debrief.player, debrief.best_prevention());
    let mut items = vec![localized(lang, &best.text).to_owned()];
    let chosen = debrief.prevented.iter().filter(|(choice, run)| choice != best && run.halves(&debrief.nothing));
    items.extend(chosen.map(|(choice, _)| localized(lang, &choice.text).to_owned()));
    items.extend((!player.leftovers.is_empty()).then(|| {
        say!(
            lang,
            "After the incident, repair what is listed above before it returns to service",
            "故障处理结束后，先修复上面列出的各项，再让它们重新上线"
        )
    }));
    let done = || player.journal.iter().filter(|entry| entry.progress == Progress::Done);
    let last_switch = |(on, off): (Verb, Verb)| {
        let mut switches = done().filter(|entry| [on, off].contains(&entry.order.verb));
        let (first, last) = (switches.clone().next()?, switches.next_back()?);
        (first.order.verb == last.order.verb).then_some(last)
    };
    let pairs = Verb::SETTINGS
        .into_iter()
        .chain([(Verb::MoveTraffic, Verb::MoveTrafficBack), (Verb::AddServers, Verb::AddServers)]);
    for entry in pairs.filter_map(last_switch) {
        let order = action(lang, &player.monitoring, &entry.order);
        items.push(say!(lang, "Choose a lasting setting after “{order}”", "“{order}”只是应急措施，确定长期的配置"));
    }
    items
}

fn timeline(lang: Lang, debrief: &Debrief) -> Vec<String> {
    let Debrief { drill, alert_s, player, .. } = debrief;
    let monitoring = &player.monitoring;
    let mut events: Vec<(u32, String)> = Vec::new();
    for change in &drill.changes {
        let is_harmless =
            drill.harmless.iter().any(|(other, _)| (other.at_s, &other.text) == (change.at_s, &change.text));
        let mark = if is_harmless { words!(lang, " (not the cause)", "（不是故障原因）") } else { "" };
        events.push((change.at_s, labelled(lang, &change.machine, localized(lang, &change.text)) + mark));
    }
    let triggers = drill.trigger.iter().filter_map(|event| Some(((event.at_us? / SECOND_US) as u32, &event.action)));
    let triggers = triggers.filter(|(at_s, _)| *at_s <= monitoring.now_s());
    let is_monitored_link = |event: &Action| {
        let is_vantage = |end: &Target| Some(monitoring.names.target(Lang::En, *end)) == drill.monitored_from;
        matches!(event, Action::Cut { from, to, .. } if is_vantage(from) || is_vantage(to))
    };
    for (at_s, event) in triggers {
        let note = words!(lang, " The monitoring uses it too.", "监控也经过这条链路。");
        events.push((
            at_s,
            trigger::describe(lang, event, &monitoring.names) + if is_monitored_link(event) { note } else { "" },
        ));
    }
    events.extend(reactions(lang, debrief));
    events.push((*alert_s, alert(lang, monitoring.alert_at(*alert_s))));
    for (index, entry) in player.journal.iter().enumerate() {
        let verdict = debrief.review.effects.get(index).map_or("", |effect| review::verdict(lang, &effect.verdict));
        let (order, effect) = (action(lang, monitoring, &entry.order), review::effect(lang, debrief, index));
        events.push((
            entry.done_s.min(monitoring.now_s()),
            say!(lang, "**{order}** {verdict}. {effect}", "**{order}** {verdict}。{effect}"),
        ));
    }
    events.push(match monitoring.healthy_since_s() {
        Some(since_s) => (since_s, alert(lang, None)),
        None => (
            monitoring.now_s(),
            say!(lang, "The drill ends, and the alert is still firing.", "演练结束，告警仍未恢复。"),
        ),
    });
    let mut events: Vec<_> = events.into_iter().enumerate().collect();
    sort::by_key(&mut events, |(index, (at_s, _))| (*at_s, *index));
    events.iter().map(|(_, (at_s, text))| format!("`{}` {text}", clock(*at_s, 0))).collect()
}

/// Returns the system's own decisions since the fault. Of those that a machine repeats, only the first is listed.
fn reactions(lang: Lang, Debrief { drill, player, .. }: &Debrief) -> Vec<(u32, String)> {
    let mut events = Vec::new();
    for machine in &player.monitoring.machines {
        let mut seen = Vec::new();
        for line in machine.log.iter().filter(|line| line.at_s >= drill.fault_s) {
            let Message::Note(note) = line.message else { continue };
            let is_listed = match note {
                Note::BecameMaster { .. }
                | Note::SteppedDown { .. }
                | Note::Kubernetes(KubernetesNote::NodeNotReady { .. } | KubernetesNote::FailedScheduling { .. }) => {
                    true
                }
                Note::CanvassFailed { .. } | Note::DiskFailed => !seen.contains(&discriminant(&note)),
                _ => false,
            };
            if is_listed {
                seen.push(discriminant(&note));
                events.push((line.at_s, log_line(lang, &player.monitoring, machine, line)));
            }
        }
    }
    events
}
