//! Grades failover programs, with the page's check of all levels.

use std::io::Write;
use std::process::ExitCode;

use ha_lab_engine::snapshot::{Snapshot, ViewState};
use ha_lab_levels::{Check, Level, text};
use ha_lab_text::stage::script::located;
use serde_json::json;

use super::enrollment::{Enrollment, not_handed_in};
use super::mark::Mark;
use super::roster::Entry;
use super::search::{self, Searched};
use super::solution::{self, Solution};
use super::students::{self, Row};
use super::{Args, finish, with_roster, write_table};
use crate::error::Error;
use crate::language::{items, lang, pick, tr};
use crate::output::write_json;
use crate::progress;

pub struct Grade<'a> {
    solution: &'a Solution,
    /// The highest level that has passed with all before it. `None` if the solution is no program.
    level: Option<u8>,
    revealed: Vec<Level>,
    /// Why it got no further.
    reason: String,
    /// The fragment of the link to the run that failed.
    link: Option<String>,
    pub mark: Mark,
    pub searched: Option<Searched>,
}

impl<'a> Grade<'a> {
    /// Grades a solution, and searches this many runs for one that breaks it.
    pub fn of(solution: &'a Solution, search_runs: Option<u64>) -> Self {
        let ungraded = |verdict, reason| {
            let mark = Mark { is_passed: false, score: None, verdict, warnings: Vec::new() };
            Self { solution, level: None, revealed: Vec::new(), reason, link: None, mark, searched: None }
        };
        let work = match &solution.work {
            Ok(work) => work,
            Err(failure) => return ungraded(pick("unreadable", "无法读取"), failure.reason.clone()),
        };
        let Some(source) = work.scenario.script() else {
            return ungraded(
                pick("other task", "题目不符"),
                tr!("It has no failover program.", "其中没有故障转移程序。"),
            );
        };
        let (level, reason, replay) = match Check::up_to(Level::LAST, source).map(Check::finish) {
            Ok(report) => (report.passed, text::failure(lang(), &report).unwrap_or_default(), report.replay),
            Err(error) => (0, located(lang(), None, &error), None),
        };
        let runs = search_runs.filter(|_| replay.is_some());
        let searched = runs.map(|runs| Searched::of(&solution.name, source, runs));
        let link = replay.filter(|replay| replay.harm.is_some()).map(|replay| {
            format!(
                "#m={}",
                Snapshot { session: replay.before_harm(), hash: None, shown: ViewState::default() }.to_link()
            )
        });
        let revealed: Vec<Level> =
            Level::all().filter(|it| work.code.as_ref().is_some_and(|hand_in| hand_in.revealed.contains(it))).collect();
        let solved = Level::all().filter(|it| it.number() <= level && !revealed.contains(it)).count() as u64;
        let mut warnings = Vec::new();
        if !revealed.is_empty() {
            let levels = items(revealed.iter().map(|level| level.number().to_string()));
            warnings.push(tr!(
                "Levels that were revealed, and don't count: {levels}.",
                "看过答案、不计分的关卡：{levels}。"
            ));
        }
        if let Some(copied) = Level::of_solution(source).filter(|level| !revealed.contains(level)).map(Level::number) {
            warnings.push(tr!("It equals the lab's solution of level {copied}.", "它与第 {copied} 关的答案相同。"));
        }
        let score = Some((100 * solved).div_ceil(Level::LAST.number().into()));
        let mark = Mark { is_passed: true, score, verdict: pick("graded", "已评分"), warnings };
        Self { solution, level: Some(level), revealed, reason, link, mark, searched }
    }

    pub fn is_interrupted(&self) -> bool {
        self.searched.as_ref().is_some_and(|searched| !searched.is_complete())
    }

    fn remarks(&self) -> impl Iterator<Item = String> {
        [&self.reason].into_iter().chain(&self.mark.warnings).filter(|remark| !remark.is_empty()).cloned()
    }

    fn to_json(&self, row: Option<&Row>) -> serde_json::Value {
        json!({
            "name": self.solution.name,
            "student": row.map(Row::student),
            "level": self.level,
            "revealed": self.revealed,
            "score": self.mark.score,
            "verdict": self.mark.verdict,
            "reason": self.reason,
            "warnings": self.mark.warnings,
            "link": self.link,
            "searched_runs": self.searched.as_ref().map(Searched::runs),
            "counterexample": self.searched.as_ref().and_then(Searched::to_json),
        })
    }
}

pub fn execute(roster: Option<&[Entry]>, args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    if args.runs != ha_lab_study::judge::RUNS || !args.overrides.is_empty() {
        return Err(Error::Usage(tr!("The levels have fixed runs and settings.", "关卡的运行次数和设置是固定的。")));
    }
    let solutions = solution::read_all(args)?.solutions;
    if solutions.is_empty() {
        eprintln!("halab: {}", tr!("found no hand-ins", "没有找到提交的作业"));
    }
    let authors = students::group(&solutions);
    let class = roster.map(|_| Enrollment::new(roster, &[&authors], &solutions));
    let rows = class.as_ref().map(|class| class.rows(&authors)).unwrap_or(authors);
    let grades = solutions.iter().map(|solution| Grade::of(solution, args.search));
    let grades: Vec<Grade> = grades.take_while(|grade| !grade.is_interrupted()).collect();
    if grades.len() < solutions.len() {
        let label = |count| tr!("{count} programs", "{count} 个程序");
        return Ok(progress::finish(grades.len() as u64, solutions.len() as u64, label));
    }
    if args.is_table() {
        let header =
            pick("Student number,Name,Verdict,Level,Score,Remarks,Files", "学号,姓名,结果,通过关卡,得分,说明,文件");
        let header = header.split(',').chain(args.search.map(|_| search::column())).map(str::to_owned).collect();
        let row = |row| {
            let searched = best(row, &grades).and_then(|best| best.searched.as_ref()).map(Searched::summary);
            cells(row, &grades).into_iter().chain(args.search.map(|_| searched.unwrap_or_default())).collect()
        };
        let table: Vec<Vec<String>> = [header].into_iter().chain(rows.iter().map(row)).collect();
        write_table(&table, &tr!("Students: {}", "共 {} 人", rows.len()), args, out)?;
    } else if args.json {
        let all = grades
            .iter()
            .enumerate()
            .map(|(index, grade)| grade.to_json(rows.iter().find(|row| row.solutions.contains(&index))));
        write_json(out, &with_roster(json!({ "solutions": all.collect::<Vec<_>>() }), class.as_ref()))?;
    } else {
        for grade in &grades {
            let result = grade.level.map_or(grade.mark.verdict.to_owned(), |level| text::passed(lang(), level));
            writeln!(out, "{}", tr!("{}: {result}", "{}：{result}", grade.solution.name))?;
            let searched = grade.searched.iter().flat_map(Searched::lines);
            grade.remarks().chain(searched).try_for_each(|remark| writeln!(out, "  {remark}"))?;
        }
    }
    finish(rows.iter().filter_map(|row| best(row, &grades)).all(|best| best.mark.is_passed), class.as_ref(), args, out)
}

fn best<'a>(row: &Row, grades: &'a [Grade<'a>]) -> Option<&'a Grade<'a>> {
    row.solutions.iter().map(|index| &grades[*index]).max_by_key(|grade| (grade.mark.score, grade.level))
}

fn cells(row: &Row, grades: &[Grade]) -> Vec<String> {
    let (best, number) = (best(row, grades), |value: Option<u64>| value.map_or_default(|it| it.to_string()));
    vec![
        row.student().number.clone(),
        row.student().name.clone(),
        best.map_or(not_handed_in(), |best| best.mark.verdict).to_owned(),
        number(best.and_then(|best| best.level).map(u64::from)),
        number(best.and_then(|best| best.mark.score)),
        best.into_iter()
            .flat_map(Grade::remarks)
            .chain(row.remarks.iter().cloned())
            .collect::<Vec<_>>()
            .join(pick(" ", "")),
        items(row.solutions.iter().map(|index| grades[*index].solution.name.clone())),
    ]
}
