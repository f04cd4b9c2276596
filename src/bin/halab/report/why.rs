//! The answers of `--why`, as text and as JSON.

use std::io::{self, Write};

use ha_lab_engine::causes::{Background, CausalAction, Harm, Repair};
use ha_lab_engine::explain::chain::End;
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;
use ha_lab_text::analysis::why::causes as say;
use ha_lab_view::analysis::diagnosis::{Offer, RunResult};
use ha_lab_view::analysis::why::Answer;
use serde_json::{Value, json};

use super::Report;
use crate::language::{lang, pick};

impl Report<'_> {
    /// Explains the harms of the current or last incident, worst first.
    fn answers(&self, lang: Lang) -> Vec<Answer> {
        let mut player = self.player();
        player.seek(self.until);
        Harm::recent(&player).into_iter().map(|harm| Answer::of(&player, harm, lang)).collect()
    }

    pub(super) fn why_json(&self) -> Value {
        self.answers(Lang::En).iter().map(|answer| self.answer_json(answer)).collect()
    }

    fn answer_json(&self, answer: &Answer) -> Value {
        let causes =
            |causes: &[CausalAction]| causes.iter().map(|cause| self.action_json(&cause.applied)).collect::<Value>();
        let repair = |repair: &Repair| {
            json!({
                "name": say::repair(Lang::En, repair, self.names),
                "actions": repair.actions,
                "after_us": repair.after_us,
                "lost_writes": repair.lost_writes,
            })
        };
        let result = |run: RunResult| {
            json!({
                "downtime_us": run.downtime_us(),
                "lost_writes": run.lost_writes,
                "split_brain_us": run.split_brain_us,
            })
        };
        let prevention = |offer: &Offer| {
            json!({
                "name": offer.setting.alternative.name,
                "pointer": offer.setting.pointer,
                "until_us": answer.advice.until.us(),
                "before": result(offer.before),
                "after": result(offer.after),
            })
        };
        let wait = |end: &End| {
            let machines: Vec<_> = end.machines().into_iter().map(|id| self.machine(id)).collect();
            json!({ "kind": end.kind(), "machines": machines })
        };
        let caused_by = match answer.causes.as_ref().map(|causes| causes.background) {
            Some(None) => "actions",
            Some(Some(Background::RandomFault)) => "random_fault",
            Some(Some(Background::LoadOrDesign)) => "load_or_design",
            Some(Some(Background::Unknown)) | None => "unknown",
        };
        json!({
            "harm": answer.harm.kind().name(),
            "started_us": answer.harm.began().us(),
            "ended_us": answer.harm.ended().map(SimTime::us),
            "text": answer.account,
            "waits": answer.waits.iter().map(wait).collect::<Value>(),
            "caused_by": caused_by,
            "causes": causes(answer.needed()),
            "also_enough": causes(answer.causes.as_ref().map_or(&[], |causes| &causes.also_enough)),
            "repairs": answer.repairs.iter().flatten().map(repair).collect::<Value>(),
            "preventions": answer.advice.offers.iter().map(prevention).collect::<Value>(),
        })
    }

    pub(super) fn print_why(&self, out: &mut impl Write) -> io::Result<()> {
        let (answers, t) = (self.answers(lang()), say::texts(lang()));
        if answers.is_empty() {
            writeln!(out, "\n{}", pick("There is no harm to explain.", "没有需要解释的故障。"))?;
        }
        for answer in &answers {
            let duration = answer.duration.as_ref().map(|duration| format!(" {duration}")).unwrap_or_default();
            writeln!(out, "\n{}{duration}\n  {}", answer.title, answer.account)?;
            let causes = answer.needed().iter().map(|cause| say::cause(lang(), &cause.applied, self.names));
            section(out, say::heading(lang(), answer.needed().len()), causes.chain(answer.remark.clone()))?;
            if let Some(repairs) = &answer.repairs {
                let line = |it| {
                    format!(
                        "{} → {}",
                        say::repair(lang(), it, self.names),
                        say::outcome(lang(), it, answer.harm.kind())
                    )
                };
                section(
                    out,
                    t.repairs,
                    repairs.iter().map(line).chain(repairs.is_empty().then(|| t.no_repair.into())),
                )?;
            }
            let offers =
                answer.advice.offers.iter().map(|it| format!("{} → {}", it.setting.alternative.name, it.gain(lang())));
            section(out, t.preventions, offers.chain(answer.advice.verdict(lang())))?;
        }
        Ok(())
    }
}

/// Prints lines below a heading, or nothing if there are none.
fn section(out: &mut impl Write, heading: &str, lines: impl Iterator<Item = String>) -> io::Result<()> {
    let lines: Vec<_> = lines.collect();
    if lines.is_empty() { Ok(()) } else { writeln!(out, "  {heading}\n    {}", lines.join("\n    ")) }
}
