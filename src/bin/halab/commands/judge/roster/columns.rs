//! Finds the columns of a roster by their headers.

/// Headers, in lower case and with letters only. Of several in one list, the first wins.
const NUMBER: &str = "学号 學號 学生学号 学号工号 学工号 学籍号 学生编号 studentnumber studentno studentid studentidnumber idnumber \
    sisuserid sisid orgdefinedid matrikelnummer matriculationnumber rollnumber rollno registrationnumber sid";
/// Other identifiers that students may type. The first stands in for a missing number.
const ALIAS: &str = "sisloginid loginid username login netid 用户名 账号 userid id number 编号";
const EMAIL: &str = "email emailaddress 邮箱 电子邮件 电子邮件地址";
const NAME: &str = "姓名 学生姓名 真实姓名 全名 fullname studentname name student 学生 名字";
const GIVEN: &str = "firstname givenname first vorname 名 名字";
const FAMILY: &str = "lastname surname familyname last nachname 姓 姓氏";
const ROLE: &str = "role roles 角色 身份";

/// The columns of one list of students.
#[derive(Default)]
pub struct Columns {
    /// The student number and what may stand in for it, the best first.
    pub numbers: Vec<usize>,
    pub email: Option<usize>,
    /// The full name, or the given name and the family name.
    pub names: Vec<usize>,
    pub role: Option<usize>,
}

/// Whether a cell has this header, perhaps with a remark in brackets or a translation.
fn is_header(cell: &str, header: &str) -> bool {
    let letters = cell.split(['(', '（']).next().unwrap_or_default().to_lowercase();
    let letters = letters.replace('#', "number").replace(|ch: char| !ch.is_alphanumeric(), "");
    letters == header || !header.is_ascii() && letters.replace(|ch: char| ch.is_ascii_alphabetic(), "") == header
}

impl Columns {
    /// Returns the lists that a row is the header of. A sheet for printing may have several side by side.
    pub fn find(row: &[String]) -> Vec<Self> {
        let all = Self::within(row, 0..row.len());
        let Some(first) = all.used().min() else { return Vec::new() };
        let mut starts: Vec<usize> = (first..row.len()).filter(|column| row[*column] == row[first]).collect();
        starts[0] = 0;
        starts.push(row.len());
        let lists: Vec<Self> = starts.windows(2).map(|ends| Self::within(row, ends[0]..ends[1])).collect();
        if lists.iter().all(|list| list.used().count() == all.used().count()) { lists } else { vec![all] }
    }

    fn within(row: &[String], range: std::ops::Range<usize>) -> Self {
        let all = |headers: &str| -> Vec<usize> {
            let column = |header| range.clone().find(|column| is_header(&row[*column], header));
            headers.split_whitespace().filter_map(column).collect()
        };
        let best = |headers| all(headers).first().copied();
        let names = match (best(GIVEN), best(FAMILY)) {
            (Some(given), Some(family)) => vec![given, family],
            (given, family) => best(NAME).or(given).into_iter().chain(family).collect(),
        };
        Self { numbers: [all(NUMBER), all(ALIAS)].concat(), email: best(EMAIL), names, role: best(ROLE) }
    }

    /// Returns the columns that identify a student.
    pub fn used(&self) -> impl Iterator<Item = usize> {
        self.numbers.iter().chain(&self.names).chain(&self.email).copied()
    }
}
