//! `halab judge` with a roster, and with several tasks.

use ha_lab_drill::{Shift, Ticket};

use super::*;

impl Folder {
    /// Grades the folder with a roster that is in it.
    fn with_roster(&self, tasks: &str, roster: impl AsRef<[u8]>) -> Table {
        self.put("class", roster);
        self.table(tasks, &["--roster", &format!("{}/class", self.path())])
    }
}

impl Table {
    /// Returns some cells of each student's row.
    fn cells(&self, columns: &[usize]) -> Vec<String> {
        let cells = |row: &Vec<String>| columns.iter().map(|at| row[*at].trim()).collect::<Vec<_>>().join("|");
        self.0.iter().filter(|row| row[0] != "Total").map(cells).collect()
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_roster_is_read_as_teachers_save_it() {
    let class = Folder::new("roster-formats");
    class.put("a.txt", url(&proxies("张三", "0021007", 2)));
    let plain = "学号,姓名\r\n21007,张三\r\n21008,李四\r\n21009,王五\r\n";
    let moodle = "\u{feff}\"First name\",\"Last name\",\"ID number\",Roles\n三,张,,Student\n四,李,,Student\n\
        Al,Poe,,Teacher\n五,王,,Student";
    let canvas = "Student,ID,SIS User ID,Quiz (90201)\n    Points Possible,,,10\n张三,1,21007,\n李四,2,21008,\n\
        王五,3,21009,\n\"Student, Test\",4,,";
    for (index, roster) in [
        // Written with openpyxl: merged titles, two lists side by side, numeric cells, and four sheets.
        include_bytes!("../../data/roster.xlsx").to_vec(),
        gbk(&format!("点名册\r\n{plain}合计,3")),
        format!("\u{feff}{}", plain.replace(',', "\t")).encode_utf16().flat_map(u16::to_le_bytes).collect(),
        format!("sep=;\n{}", plain.replace(',', ";").repeat(2)).into(),
        plain.replace("21007", "=\"0021007\"").into(),
        plain.replace("21007", "2.1E+04").into(),
        "21007 张三\n21008 李四\n21009 王五".into(),
        format!("{plain}Total students,3\r\nAverage,").into(),
        moodle.into(),
        canvas.into(),
    ]
    .into_iter()
    .enumerate()
    {
        let rows = class.with_roster("3", roster).cells(&[NAME, VERDICT]);
        assert_eq!(rows, ["张三|solved", "李四|not handed in", "王五|not handed in"], "roster {index}");
    }
}

#[test]
fn no_grade_goes_to_the_wrong_student() {
    let class = Folder::new("roster-matches");
    let authors = [("Ada Lovelace", "1", 1), ("Bob", "1", 2), ("王伟", "", 2), ("Evie", "eve", 2), ("Zed", "9", 2)];
    for (name, number, count) in authors {
        class.put(&format!("{name}.txt"), url(&proxies(name, number, count)));
    }
    let roster = "Student ID;Name;Email\n2;Bob;\n1;Lovelace, Ada;\n3;王伟;\n4;王伟;\n5;Eve;eve@example.edu\n6;=A1;";
    let table = class.with_roster("3", roster);
    assert_eq!(
        table.cells(&[NUMBER, NAME, VERDICT]),
        [
            "2|Bob|solved",
            "1|Lovelace, Ada|not solved",
            "3|王伟|not handed in",
            "4|王伟|not handed in",
            "5|Eve|solved",
            "6|'=A1|not handed in",
            "9|Zed|solved",
            "|王伟|solved",
        ]
    );
    assert!(table.0[0][REMARKS].contains("Handed in as Bob") && table.0[6][REMARKS].contains("No single student"));
}

#[test]
fn a_missing_student_is_named_and_fails_the_command() {
    let link = url(&proxies("Ada", "1", 2));
    let roster = crate::file("two-students.csv", "Name\nAda\nBob");
    let judge = ["judge", "3", &link, "--runs", "2", "--roster", &roster];
    let output = halab(&judge);
    assert!(output.status.code() == Some(1) && output.stdout.ends_with(b"Not handed in (1): Bob\n"), "{output:?}");
    let report: Value = serde_json::from_slice(&halab(&[&judge[..], &["--json"]].concat()).stdout).unwrap();
    assert_eq!(report["roster"], json!({ "missing": [{ "name": "Bob", "number": "" }], "unlisted": [] }));
    assert!(refuses(&[&judge[..], &["-o", &roster]].concat()).contains("overwrite the roster"));
    fs::write(&roster, "Name\nAda").unwrap();
    assert!(prints(&judge).contains("Everyone on the roster"));
    let class = |size: u32| {
        (0..size).fold("Class of 2025\nStudent number,Name\n".to_owned(), |text, n| text + &format!("2{n:06},Ada\n"))
    };
    fs::write(&roster, class(5_000) + "Total,5000").unwrap();
    assert!(String::from_utf8_lossy(&halab(&judge).stderr).contains("students: 5000"));
    for (text, cause) in [
        ("a,b\n1,2", "found no students"),
        ("<table>", "xlsx or CSV"),
        (&class(5_001), "5000 students"),
        (&"a\n".repeat(12_001), "12000 rows"),
    ] {
        fs::write(&roster, text).unwrap();
        assert!(refuses(&judge).contains(cause), "{cause}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn one_table_covers_challenges_and_drills_from_several_downloads() {
    let class = Folder::new("several-tasks");
    let unchanged = hand_in(&course(), 1, ("Ada", "007"), ("seed", json!(5)));
    class.put("week1/Ada King_11_assignsubmission_file_/a.txt", url(&unchanged));
    class.put("week2/Ada King_52_assignsubmission_file_/a.txt", url(&proxies("Ada", "007", 2)));
    class.put("week2/Ada King_52_assignsubmission_file_/b.txt", url(&proxies("Ada", "007", 1)));
    class.put("week2/Bob_53_assignsubmission_file_/a.txt", "I forgot");
    let ada = Student::new("Ada", "007");
    let debrief = Shift::start(&Ticket::new(77, 1).for_student(&ada)).unwrap().finish(None);
    class.put("drill.json", ha_lab_drill::HandIn::new(ada, &debrief).to_json());
    let (tasks, columns) = ("1,3,drill:77:1,drill:78:1", [NAME, 3, 4, 5, 7, 9, 10]);
    let results = format!("not solved|100|solved|graded|not handed in|{}", 100 + debrief.score().total());
    let nothing = "not handed in||not handed in|not handed in|not handed in|0";
    assert_eq!(class.table(tasks, &[]).cells(&columns), [format!("Ada|{results}"), format!("Bob|{nothing}")]);

    let roster = "Student number,Name\n8,Bob\n7,Ada King";
    let table = class.with_roster(tasks, roster);
    assert_eq!(table.cells(&columns), [format!("Bob|{nothing}"), format!("Ada King|{results}")]);
    assert!(table.0[0][11].contains("Not graded: "), "{table:?}");
    let drills = class.with_roster("drill:77:1", format!("{roster}\n9,Cy")).cells(&[NAME, 4]);
    assert_eq!(drills, ["Bob|unreadable", "Ada King|graded", "Cy|not handed in"]);
    for tasks in ["5-3", "3,drill:1:4", "1-999999"] {
        assert!(refuses(&["judge", tasks, class.path()]).contains("3,5,9-11"), "{tasks}");
    }
}

#[test]
fn a_markdown_fence_is_no_student() {
    let class = Folder::new("roster-fence");
    class.put("a.txt", url(&proxies("张三", "21007", 2)));
    let rows = class.with_roster("3", "```csv\n学号,姓名\n21007,张三\n21008,李四\n```\n").cells(&[NAME, VERDICT]);
    assert_eq!(rows, ["张三|solved", "李四|not handed in"]);
}

#[test]
fn a_workbook_keeps_the_numbers_and_names_that_the_roster_shows() {
    let (class, results) = (Folder::new("workbook-class"), Folder::new("workbook"));
    class.put("a.txt", url(&proxies("李娜", "0012303", 2)));
    // Two numbers have their zeros only from the cell's format, a name looks like a formula, and the last row is a total.
    results.put("class.xlsx", include_bytes!("../../data/roster-with-total.xlsx"));
    let judge = |name: &str| {
        let [roster, output] = ["class.xlsx", name].map(|file| format!("{}/{file}", results.path()));
        let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_halab"));
        command.args(["judge", "3", class.path(), "--runs", "1", "--lang", "en", "--roster", &roster, "-o", &output]);
        command.output().unwrap();
        std::fs::read(output).ok()
    };
    let workbook = ha_lab_study::evaluate::IncidentFile::from_xlsx(&judge("grades.xlsx").unwrap()).unwrap();
    let sheet = workbook.sheet_names().into_iter().next();
    let text = workbook.to_csv(&ha_lab_study::evaluate::Query { sheet, ..Default::default() }).unwrap();
    let lines: Vec<&str> = text.lines().collect();
    let starts = ["0012301,", "0012302,\"=SUM(1,2)\"", "0012303,李娜,", "0012304,", "0012305,", "Total,Students: 5"];
    assert!(lines.len() == 7 && lines[1..].iter().zip(starts).all(|(line, start)| line.starts_with(start)), "{text}");
    assert_eq!(judge("grades.xls"), None);
}
