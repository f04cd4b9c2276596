//! The whole report of an import as Markdown. Tables are padded and links are at the end, so it also reads well as plain text.

use crate::text::import::{ImportTexts, defects, evidence};
use crate::text::review as i18n;
use ha_lab_engine::scenario::{Scenario, to_yaml};
use ha_lab_import::Import;
use ha_lab_import::review::{Finding, Review};
use ha_lab_study::faults::{Row, SEEDS};
use ha_lab_text::Lang;

use super::{card, disruption, disruption_replay, names, no_findings, question, replays};
use crate::results::{import, weak_spots};
use crate::text::review::ReviewTexts;
use crate::text::weak_spots::FaultTexts;

/// A report that is being written.
struct Report<'a> {
    lang: Lang,
    page: Option<&'a str>,
    blocks: Vec<String>,
    /// The definitions of the links.
    links: Vec<String>,
}

/// Returns the report. With the address of the page, which may be empty, it has a link to every run.
pub fn markdown(lang: Lang, imported: &Import, review: &Review, page: Option<&str>) -> String {
    let (t, scenario) = (ReviewTexts::of(lang), &imported.scenario);
    let mut report = Report { lang, page, blocks: Vec::new(), links: Vec::new() };
    report.heading(1, &i18n::labelled(lang, t.title, &scenario.title.en));
    let machines = i18n::labelled(lang, t.machines, &imported.machine_names().join(", "));
    let machines = imported.scenario.kubernetes().is_none().then_some(machines);
    report.list(import::choices(lang, imported).iter().chain(&machines).map(|choice| escape(choice)));
    if !imported.defects.is_empty() {
        report.heading(2, t.defects);
    }
    for defect in &imported.defects {
        report.heading(3, &defects::title(lang, defect));
        report.paragraph(&defects::explanation(lang, defect));
        report.blocks.extend(defect.diff.as_deref().map(fenced));
    }

    if imported.is_broken() {
        report.paragraph(evidence::fixed(lang).no_recovery);
    }
    let own = evidence::fixed(lang);
    report.connections([own.open, own.open_method], &import::open_connections(lang, imported));
    report.connections([own.confirmed, own.confirmed_method], &import::confirmed_connections(lang, imported));
    if !imported.is_broken() {
        report.disruptions(imported, review);
        report.findings(imported, review);
    }
    let notes = import::other_notes(lang, imported);
    if !notes.is_empty() {
        report.heading(2, ImportTexts::of(lang).notes);
        report.list(notes.iter().map(|note| escape(note)));
    }
    if !imported.is_broken() {
        report.weak_spots(imported, review);
    }

    for list in import::all_lists(lang, imported) {
        report.heading(2, list.title);
        if list.rows.is_empty() {
            report.paragraph(ImportTexts::of(lang).none);
        } else {
            report.table(
                &list.headings,
                list.rows.iter().map(|row| row.iter().map(|cell| escape(cell)).collect()).collect(),
            );
        }
    }
    report.heading(2, t.system);
    // Indented code has no fence that a machine's name could close.
    let yaml: Vec<String> = to_yaml(scenario).lines().map(|line| format!("    {line}").trim_end().to_owned()).collect();
    report.blocks.extend([yaml.join("\n"), report.links.join("\n")]);
    report.blocks.retain(|block| !block.is_empty());
    report.blocks.join("\n\n") + "\n"
}

impl Report<'_> {
    fn connections(&mut self, [title, method]: [&str; 2], lines: &[String]) {
        if !lines.is_empty() {
            self.heading(2, title);
            self.paragraph(method);
            self.list(lines.iter().map(|line| escape(line)));
        }
    }

    fn disruptions(&mut self, imported: &Import, review: &Review) {
        if review.disruptions.is_empty() {
            return;
        }
        let (lang, mut items) = (self.lang, Vec::new());
        for run in &review.disruptions {
            let outcome = disruption(lang, run);
            let label = self.link(outcome.label, disruption_replay(run, imported).0);
            items.push(i18n::labelled(lang, &label, &escape(&outcome.text)));
        }
        self.heading(2, ReviewTexts::of(lang).disruptions);
        self.list(items.into_iter());
        self.paragraph(&super::disruptions_method(lang, imported));
    }

    fn findings(&mut self, imported: &Import, review: &Review) {
        let t = ReviewTexts::of(self.lang);
        self.heading(2, t.findings);
        let (conditional, certain): (Vec<_>, Vec<_>) =
            review.findings.iter().partition(|finding| finding.is_conditional());
        self.paragraph(if certain.is_empty() { no_findings(self.lang, imported, review) } else { t.method });
        for (number, finding) in (1..).zip(&certain) {
            self.finding(number, finding);
        }
        if !conditional.is_empty() || !review.questions.is_empty() {
            self.heading(2, t.questions);
        }
        self.questions(review);
        for (number, finding) in (certain.len() + 1..).zip(conditional) {
            self.finding(number, finding);
        }
    }

    fn questions(&mut self, review: &Review) {
        if !review.questions.is_empty() {
            self.paragraph(ReviewTexts::of(self.lang).questions_method);
        }
        for each in &review.questions {
            let (ask, cases) = question(self.lang, each);
            self.blocks.push(format!("**{}**", escape(&ask)));
            self.list(cases.iter().map(|case| escape(case)));
        }
    }

    fn finding(&mut self, number: usize, finding: &Finding) {
        let (lang, card) = (self.lang, card(self.lang, finding));
        self.heading(3, &format!("{number}. {}", card.title));
        self.paragraph(&card.experiment);
        let runs = card.runs.iter().zip(replays(finding));
        let runs =
            runs.map(|(run, (scenario, _))| i18n::labelled(lang, &self.link(run.label, scenario), &escape(&run.text)));
        let [before, after] = <[String; 2]>::try_from(runs.collect::<Vec<_>>()).expect("a finding has two runs");
        let edits = card.edits.iter().map(|(instruction, line)| match line {
            Some(line) => format!("{} `{line}`", escape(instruction)),
            None => escape(instruction),
        });
        self.list([before].into_iter().chain(edits).chain([after]).chain(card.price.as_deref().map(escape)));
        for (sentence, listing) in &card.listings {
            self.paragraph(sentence);
            self.blocks.push(fenced(listing));
        }
    }

    fn weak_spots(&mut self, imported: &Import, review: &Review) {
        let (scenario, rows) = (&imported.scenario, &review.rows);
        let (lang, names) = (self.lang, names(scenario));
        self.heading(2, ReviewTexts::of(lang).failures);
        for line in super::summary(lang, imported, review, &names) {
            self.paragraph(&names.reword(lang, &line));
        }
        let cells = |row: &Row| {
            let [failure, rest @ ..] =
                weak_spots::cells(lang, row, scenario, &names).map(|cell| names.reword(lang, &cell).into_owned());
            let failure = self.link(&failure, weak_spots::replay(row.worst(), scenario).0);
            std::iter::once(failure).chain(rest.iter().map(|cell| escape(cell))).collect()
        };
        let cells = rows.iter().map(cells).collect();
        self.table(&weak_spots::headings(lang), cells);
        let fixed = [FaultTexts::of(lang).explain, FaultTexts::of(lang).weighted].map(str::to_owned);
        let notes = fixed.into_iter().chain(weak_spots::notes(lang, scenario, SEEDS));
        self.list(notes.map(|note| escape(&names.reword(lang, &note))));
    }

    /// Returns a text as a link to a run, if the report has links.
    fn link(&mut self, text: &str, scenario: Scenario) -> String {
        let Some(page) = self.page else { return escape(text) };
        let number = self.links.len() + 1;
        self.links.push(format!("[{number}]: <{}>", weak_spots::link(scenario, page)));
        format!("[{}][{number}]", escape(text))
    }

    fn heading(&mut self, level: usize, text: &str) {
        self.blocks.push(format!("{} {}", "#".repeat(level), escape(text)));
    }

    fn paragraph(&mut self, text: &str) {
        self.blocks.push(escape(text));
    }

    fn list(&mut self, items: impl Iterator<Item = String>) {
        self.blocks.push(items.map(|item| format!("- {item}")).collect::<Vec<_>>().join("\n"));
    }

    fn table(&mut self, headings: &[&str], mut rows: Vec<Vec<String>>) {
        rows.insert(0, headings.iter().map(|heading| escape(heading)).collect());
        let widest = |column: usize| rows.iter().map(|row| width(&row[column])).max().unwrap_or(0);
        let widths: Vec<usize> = (0..headings.len()).map(widest).collect();
        rows.insert(1, widths.iter().map(|width| "-".repeat(*width)).collect());
        let line = |row: &Vec<String>| {
            let cells =
                row.iter().zip(&widths).map(|(cell, columns)| cell.clone() + &" ".repeat(columns - width(cell)));
            format!("| {} |", cells.collect::<Vec<_>>().join(" | "))
        };
        self.blocks.push(rows.iter().map(line).collect::<Vec<_>>().join("\n"));
    }
}

/// Returns a diff or a command as a code block, whose fence is longer than any run of backticks in it.
fn fenced(listing: &str) -> String {
    let fence = "`".repeat(listing.split(|ch| ch != '`').map(str::len).max().unwrap_or(0).max(2) + 1);
    let language = if listing.starts_with("--- ") { "diff" } else { "sh" };
    format!("{fence}{language}\n{}\n{fence}", listing.trim_end_matches('\n'))
}

/// Returns a text's columns in a terminal. It only pads tables, which doesn't justify Unicode's width tables in the page.
fn width(text: &str) -> usize {
    text.chars().map(|c| if c >= '\u{2e80}' { 2 } else { 1 }).sum()
}

/// Returns Markdown that shows the text as it is, on one line.
fn escape(text: &str) -> String {
    let chars: Vec<char> = text.chars().collect();
    let is_in_word =
        |at: usize| [at.wrapping_sub(1), at + 1].iter().all(|at| chars.get(*at).is_some_and(|c| c.is_alphanumeric()));
    let mut escaped = String::new();
    for (at, &c) in chars.iter().enumerate() {
        if "\\`*[]<>|&~#$".contains(c) || c == '_' && !is_in_word(at) || at == 0 && "+-".contains(c) {
            escaped.push('\\');
        }
        escaped.push(if c.is_control() { ' ' } else { c });
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_stays_text() {
        assert_eq!(escape("[a](b) <i>|_x_ loop_wait\n# y"), r"\[a\](b) \<i\>\|\_x\_ loop_wait \# y");
    }
}
