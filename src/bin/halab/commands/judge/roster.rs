//! Reads the list of a class from CSV or xlsx. Every row below a header is a student, or is reported.

mod columns;

use ha_lab_engine::lesson::Student;
use ha_lab_study::evaluate::{IncidentFile, Query};
use ha_lab_study::limits::WORKBOOK_BYTES;

use self::columns::Columns;
use super::names;
use crate::error::Error;
use crate::input;
use crate::language::{items, tr};

const MAX_STUDENTS: usize = 5_000;
/// The maximum number of rows in all sheets. It leaves room for headers, totals and a second sheet with the same students.
const MAX_ROWS: usize = 12_000;
/// The number of cells that are read in a row.
const MAX_COLUMNS: usize = 256;
/// The number of rows that are searched for the header.
const HEADER_ROWS: usize = 30;
/// What Canvas and the last rows of a sheet have in place of a student.
const NOT_STUDENTS: [&str; 15] = [
    "points possible",
    "student, test",
    "test student",
    "total",
    "totals",
    "total students",
    "totalstudents",
    "average",
    "count",
    "合计",
    "总计",
    "平均",
    "平均分",
    "人数",
    "总人数",
];
const STAFF: [&str; 8] = ["teacher", "non-editing teacher", "instructor", "ta", "observer", "教师", "老师", "助教"];

type Sheet = Vec<Vec<String>>;

/// A student on the roster.
#[derive(Clone, PartialEq)]
pub struct Entry {
    pub student: Student,
    /// Login names and email addresses, normalized like student numbers.
    pub aliases: Vec<String>,
}

#[derive(Default)]
struct Reader {
    entries: Vec<Entry>,
    /// The headers of the columns that were used.
    headers: Vec<String>,
    warnings: Vec<String>,
}

/// Reads a roster, and says on standard error how it was understood.
pub fn read(path: &str) -> Result<Vec<Entry>, Error> {
    let (bytes, name) = input::read_bytes(path, WORKBOOK_BYTES + 1)?;
    let mib = WORKBOOK_BYTES >> 20;
    let too_large = || {
        Error::Usage(tr!(
            "{name}: a roster has at most {MAX_STUDENTS} students, {MAX_ROWS} rows and {mib} MiB.",
            "{name}：名单最多 {MAX_STUDENTS} 名学生、{MAX_ROWS} 行、{mib} MiB。"
        ))
    };
    if bytes.len() > WORKBOOK_BYTES {
        return Err(too_large());
    }
    let mut sheets = sheets(&bytes, &name)?;
    if sheets.iter().map(Vec::len).sum::<usize>() > MAX_ROWS {
        return Err(too_large());
    }
    sheets.retain(|sheet| !sheet.is_empty());
    let mut reader = Reader::default();
    for sheet in &sheets {
        reader.add_sheet(sheet);
    }
    let Reader { entries, headers, warnings } = reader;
    if entries.len() > MAX_STUDENTS {
        return Err(too_large());
    }
    if entries.is_empty() {
        return Err(Error::Usage(tr!(
            "{name}: found no students. List them below the headers “Student number” and “Name”, or one of the two.",
            "{name}：没有找到学生。请加上表头“学号”和“姓名”（至少一个），每行一名学生。"
        )));
    }
    let columns = if headers.is_empty() { tr!("no header", "没有表头") } else { items(headers) };
    let summary = tr!("students: {} ({columns})", "共 {} 名学生（{columns}）", entries.len());
    for line in std::iter::once(summary).chain(warnings) {
        eprintln!("halab: {name}: {line}");
    }
    Ok(entries)
}

fn sheets(bytes: &[u8], name: &str) -> Result<Vec<Sheet>, Error> {
    let unreadable = || {
        Error::Usage(tr!(
            "{name}: this file is damaged, too large, or in another format. Save the roster as xlsx or CSV.",
            "{name}：文件已损坏、太大，或是其他格式。请把名单另存为 xlsx 或 CSV。"
        ))
    };
    if IncidentFile::is_xlsx(bytes) {
        let workbook = IncidentFile::from_xlsx(bytes).map_err(|_| unreadable())?;
        let csv = |sheet| workbook.to_csv(&Query { sheet: Some(sheet), ..Query::default() });
        return Ok(workbook.sheet_names().into_iter().filter_map(csv).map(|text| split(&text, b',')).collect());
    }
    let text = input::table_text(bytes, name, WORKBOOK_BYTES)?;
    // Some systems export a web page with the extension xls.
    if text.trim_start().starts_with(['<', '{']) {
        return Err(unreadable());
    }
    // A list that was copied from a chat or a wiki may be in a Markdown fence.
    let is_fence = |line: &&str| line.trim_start().starts_with("```") || line.trim_start().starts_with("~~~");
    let text = text.split_inclusive('\n').filter(|line| !is_fence(line)).collect::<String>().replace('，', ",");
    let fit = |sheet: &Sheet| (header(sheet).map(|(_, count)| count), sheet.iter().filter(|row| row.len() > 1).count());
    // The last of equals wins, and a comma may be a part of a name.
    let best = b",;\t".map(|separator| split(&text, separator)).into_iter().max_by_key(fit);
    Ok(best.into_iter().collect())
}

fn split(text: &str, separator: u8) -> Sheet {
    let reader =
        csv::ReaderBuilder::new().delimiter(separator).has_headers(false).flexible(true).from_reader(text.as_bytes());
    // The reader keeps the quotes of a cell that has a space before them.
    let cell = |cell: &str| {
        let quoted = cell.strip_prefix([' ', '\t']).and_then(|rest| rest.trim().strip_prefix('"')?.strip_suffix('"'));
        Student::new(quoted.unwrap_or(cell), "").name
    };
    let rows = reader.into_records().flatten().map(|row| row.iter().take(MAX_COLUMNS).map(cell).collect::<Vec<_>>());
    rows.filter(|row| row.iter().any(|cell| !cell.is_empty())).take(MAX_ROWS + 1).collect()
}

/// Returns the index of the first row with the most known headers, and their number.
fn header(sheet: &Sheet) -> Option<(usize, usize)> {
    let count = |row: &Vec<String>| {
        // "Student" is also a role, in the rows of a list without a header.
        let is_student = row.iter().any(|cell| names::is_number(cell) && cell.chars().all(char::is_numeric));
        Columns::find(row).first().map(|columns| columns.used().count()).filter(|count| *count > 1 || !is_student)
    };
    let rows = sheet.iter().take(HEADER_ROWS).enumerate().rev();
    rows.filter_map(|(index, row)| Some((index, count(row)?))).max_by_key(|(_, count)| *count)
}

/// Returns a student number without what spreadsheets and platforms put around it, as in `="007"`, `#7` or `7.0`.
fn number(cell: &str) -> String {
    let number = Student::new("", cell).number;
    let number = number.trim_matches(['=', '"', '\'', '#', '-']);
    number.strip_suffix(".0").or(number.strip_suffix(".00")).unwrap_or(number).to_owned()
}

impl Reader {
    fn add_sheet(&mut self, sheet: &Sheet) {
        let Some((at, _)) = header(sheet) else { return self.add_without_header(sheet) };
        let rows: Vec<&Vec<String>> = sheet[at..].iter().filter(|row| !sheet[..=at].contains(row)).collect();
        for mut columns in Columns::find(&sheet[at]) {
            columns.numbers.retain(|column| rows.iter().any(|row| row.get(*column).is_some_and(|it| !it.is_empty())));
            for column in columns.numbers.first().or(columns.email.as_ref()).into_iter().chain(&columns.names) {
                if !self.headers.contains(&sheet[at][*column]) {
                    self.headers.push(sheet[at][*column].clone());
                }
            }
            let before = self.entries.len();
            for row in &rows {
                self.add_row(row, &columns);
            }
            // A later sheet, such as one with groups, may repeat the students by name alone.
            let mut added = self.entries.split_off(before);
            let is_known = |name: &str| {
                self.entries.iter().any(|known| known.student.name == name && !known.student.number.is_empty())
            };
            added.retain(|entry| !(columns.numbers.is_empty() && is_known(&entry.student.name)));
            self.entries.append(&mut added);
        }
    }

    /// Reads a sheet in which most rows have a student number, with the name next to it.
    fn add_without_header(&mut self, sheet: &Sheet) {
        let student = |row: &Vec<String>| {
            if let [line] = &row[..] {
                return Some(names::read(line)).filter(|student| !student.number.is_empty());
            }
            let at = row.iter().position(|cell| names::is_number(cell) && cell.is_ascii())?;
            let is_name = |cell: &&String| !cell.is_empty() && !cell.contains(|ch: char| ch.is_numeric() || ch == '@');
            let name = row[..at].last().filter(is_name).or_else(|| row[at..].iter().find(is_name));
            Some(Student::new(name.map_or("", String::as_str), &number(&row[at])))
        };
        if 2 * sheet.iter().filter_map(student).count() <= sheet.len() {
            let start = sheet[0].concat();
            return self
                .warnings
                .push(tr!("skipped the sheet that begins with “{start}”", "跳过了以“{start}”开头的工作表"));
        }
        for row in sheet {
            match student(row) {
                Some(student) => self.add(Entry { student, aliases: Vec::new() }),
                None => self.skip(&row.join(" ")),
            }
        }
    }

    fn add_row(&mut self, row: &[String], columns: &Columns) {
        let cell = |column: &usize| row.get(*column).map_or("", String::as_str);
        let name = match columns.names.iter().map(cell).collect::<Vec<_>>()[..] {
            [given, family] if family.starts_with(names::is_chinese) => [family, given].concat(),
            ref parts => parts.join(" "),
        };
        let first = columns.numbers.first().or(columns.email.as_ref().filter(|_| columns.names.is_empty()));
        let student = Student::new(&name, &number(first.map_or("", cell)));
        let is_one_of = |words: &[&str], text: &str| words.contains(&text.to_lowercase().as_str());
        let is_label = |text: &str| {
            is_one_of(&NOT_STUDENTS, text.trim_end_matches([':', '：']))
                || is_one_of(&NOT_STUDENTS, &text.replace(' ', ""))
        };
        // The label of a total may be in another column, such as that of the row numbers.
        let is_remark =
            [&student.name, &student.number].into_iter().any(|text| text.contains([':', '：']) || is_label(text))
                || !student.name.contains(char::is_alphabetic) && row.iter().any(|text| is_label(text));
        let has_identity = student.name.contains(char::is_alphabetic)
            || !student.number.is_empty()
                && student.number.is_ascii()
                && student.number.contains(char::is_alphanumeric);
        if is_remark || !has_identity || columns.role.is_some_and(|role| is_one_of(&STAFF, cell(&role))) {
            return self.skip(&columns.used().map(|column| cell(&column)).collect::<Vec<_>>().join(" "));
        }
        let identifiers = columns.numbers.iter().chain(&columns.email).map(cell);
        let aliases = identifiers.flat_map(|text| [text, text.split('@').next().unwrap_or(text)]).map(number);
        self.add(Entry { student, aliases: aliases.filter(|alias| !alias.is_empty()).collect() });
    }

    fn skip(&mut self, row: &str) {
        let row = row.trim();
        self.warnings.extend((!row.is_empty()).then(|| tr!("not a student: {row}", "不是学生：{row}")));
    }

    fn add(&mut self, mut entry: Entry) {
        let Student { name, number, .. } = entry.student.clone();
        let known = || self.entries.iter().map(|other| &other.student);
        // Another sheet may show the same number without its leading zeros.
        let is_same = |other: &Student| {
            other.name == name && other.number.trim_start_matches('0') == number.trim_start_matches('0')
        };
        if number.contains("E+") {
            self.warnings.push(tr!(
                "the spreadsheet has rounded the number of {name} to {number}, so only the name is used",
                "{name} 的学号被表格软件改成了 {number}，只能按姓名匹配"
            ));
            entry.student.number.clear();
        } else if known().any(is_same) {
            // Without an identifier, they may be two students of the same name.
            if !number.is_empty() || !entry.aliases.is_empty() && self.entries.contains(&entry) {
                return self
                    .warnings
                    .push(tr!("listed twice, counted once: {number} {name}", "重复，只计一次：{number} {name}"));
            }
            self.warnings.push(tr!("several students have the name {name}", "有多名学生叫 {name}"));
        } else if !number.is_empty() && known().any(|other| other.number == number) {
            self.warnings.push(tr!("several students have the number {number}", "有多名学生的学号是 {number}"));
        }
        self.entries.push(entry);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_that_belong_to_a_name_are_kept() {
        assert_eq!(split(r#""""; x","Robert ""Bob""", "Ada""#, b','), [[r#""; x"#, r#"Robert "Bob""#, "Ada"]]);
    }
}
