//! The text and JSON output: the list of challenges, and a report for each solution.

use std::io::{self, Write};
use std::process::ExitCode;

use ha_lab_engine::lesson::Lesson;
use ha_lab_text::lesson::homework::{student, variant};
use ha_lab_text::lesson::{claimed, found};
use serde_json::{Value as Json, json};

use super::grade::{Grade, Runs, WorstRun, variant_count};
use super::table::Graded;
use crate::error::Error;
use crate::language::{lang, localized, pick, tr};
use crate::output::write_json;

pub fn list(lesson: &Lesson, is_json: bool, out: &mut impl Write) -> Result<ExitCode, Error> {
    let mut entries = Vec::new();
    for (index, task) in lesson.challenges(None) {
        let (step, number, name) = (&lesson.steps[index], task.challenge, localized(&task.title));
        let Some(challenge) = &step.challenge else { continue };
        let mut goal: Vec<String> = challenge.goal.facts.iter().map(|fact| claimed(lang(), fact)).collect();
        goal.extend(challenge.machines.map(|machines| tr!("Machines: at most {machines}", "机器：最多 {machines} 台")));
        let variants = variant_count(step);
        if is_json {
            entries.push(json!({ "challenge": number, "name": name, "goal": goal, "free": challenge.free, "variants": variants }));
            continue;
        }
        writeln!(out, "{number:2}  {name}\n    {}", goal.join(pick("; ", "；")))?;
        writeln!(out, "    {}", tr!("may change: {}", "可以修改：{}", challenge.free.join(", ")))?;
        if variants > 0 {
            writeln!(out, "    {}", tr!("variants, by student number: {variants}", "按学号分为 {variants} 组"))?;
        }
    }
    if is_json {
        write_json(out, &entries)?;
    }
    Ok(ExitCode::SUCCESS)
}

/// Returns a solution's runs, or the reason why it has none.
fn runs<'a>(graded: &'a Graded) -> Result<&'a Runs, &'a str> {
    let grade = graded.grade.as_ref().map_err(|failure| failure.message.as_str())?;
    grade.runs.as_deref().map_err(String::as_str)
}

fn missed(worst: &WorstRun) -> Vec<String> {
    let lines = worst.missed.iter().map(|verdict| (claimed(lang(), &verdict.fact), found(lang(), verdict)));
    lines.map(|(claimed, found)| tr!("{claimed}; found: {found}", "{claimed}；实际：{found}")).collect()
}

fn warnings<'a>(graded: &'a Graded) -> Vec<&'a String> {
    graded.grade.iter().flat_map(|grade| grade.other_task.iter().chain(&grade.other_variant)).collect()
}

pub fn class_list_reason() -> String {
    tr!("This looks like a class list, so it doesn't count as a student.", "这看起来是学生名单，不计入人数。")
}

pub fn print(graded: &Graded, out: &mut impl Write) -> io::Result<()> {
    let name = &graded.solution.name;
    match runs(graded) {
        Err(reason) => writeln!(out, "{}", tr!("{name}: not judged. {reason}", "{name}：无法评分。{reason}"))?,
        Ok(Runs { count, worst: None, .. }) => {
            writeln!(out, "{}", tr!("{name}: solved, in all {count} runs", "{name}：通过，{count} 次运行全部达标"))?;
        }
        Ok(Runs { count, failed, worst: Some(worst), .. }) => {
            let verdict = tr!(
                "{name}: not solved, it fails in {failed} of {count} runs. In the worst:",
                "{name}：未通过，{count} 次运行中有 {failed} 次未达标。最差的一次："
            );
            writeln!(out, "{verdict}\n  {}\n  #m={}", missed(worst).join("\n  "), worst.link)?;
        }
    }
    if let Some(author) = graded.solution.author() {
        let (author, number) = (student(lang(), author), graded.grade.as_ref().ok().and_then(|grade| grade.variant));
        let variant = variant(lang(), number);
        writeln!(out, "  {}", tr!("Handed in by {author}. {variant}.", "提交人：{author}，{variant}。"))?;
    }
    let limits = graded.grade.iter().flat_map(Grade::limit_warnings);
    for warning in warnings(graded).into_iter().cloned().chain(limits) {
        writeln!(out, "  {}", tr!("Warning: {warning}", "警告：{warning}"))?;
    }
    graded.solution.work.iter().try_for_each(|work| work.preset_report.print_for(name, out))
}

pub fn json(graded: &Graded) -> Json {
    let name = &graded.solution.name;
    let mut report = match runs(graded) {
        Err(reason) => json!({ "solution": name, "solved": false, "why": reason }),
        Ok(Runs { count, worst: None, .. }) => {
            json!({ "solution": name, "solved": true, "worlds": count, "failed": 0 })
        }
        Ok(Runs { count, failed, worst: Some(worst), .. }) => json!({
            "solution": name, "solved": false, "worlds": count, "failed": failed, "missed": missed(worst), "worst": worst.link,
        }),
    };
    let grade = graded.grade.as_ref().ok();
    report["score"] = grade.map_or(0, Grade::score).into();
    report["student"] = json!(graded.solution.author());
    report["variant"] = json!(grade.and_then(|grade| grade.variant));
    report["warnings"] = json!(warnings(graded));
    if let Ok(runs) = runs(graded) {
        runs.limits.add_to(&mut report);
    }
    if let Ok(work) = &graded.solution.work {
        work.preset_report.add_to(&mut report);
    }
    report
}
