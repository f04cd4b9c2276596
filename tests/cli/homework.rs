//! `halab judge` on what a class really hands in.

mod roster;

use std::fs;
use std::io::{Cursor, Write as _};
use std::path::{Path, PathBuf};

use ha_lab_engine::lesson::{HandIn, Lesson, Student};
use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::timings::set;
use ha_lab_engine::scenario::{Scenario, parse, to_value};
use ha_lab_engine::snapshot::{Snapshot, ViewState};
use ha_lab_test_support::cli::{halab, prints, refuses};
use serde_json::{Value, json};
use zip::write::SimpleFileOptions;

fn course() -> Lesson {
    let [en, zh] = [
        include_str!("../../assets/course/8-challenges.en.md"),
        include_str!("../../assets/course/8-challenges.zh.md"),
    ];
    Lesson::from_prose(en, zh).unwrap()
}

/// Returns a student's hand-in for a lesson's challenge, with one setting changed.
fn hand_in(lesson: &Lesson, challenge: usize, (name, number): (&str, &str), (path, value): (&str, Value)) -> HandIn {
    let (index, task) = lesson.challenges(None).nth(challenge - 1).unwrap();
    let student = Student::new(name, number);
    let variant = lesson.steps[index].variant_of(&student);
    let session = lesson.steps[index].in_variant(variant).snapshot.session;
    let scenario = parse(&set(&to_value(&session.scenario), path, value).to_string()).unwrap();
    HandIn::new(student, task, variant, Session { scenario, ..session })
}

fn proxies(name: &str, number: &str, count: u64) -> HandIn {
    hand_in(&course(), 3, (name, number), ("router.proxy.proxies", json!(count)))
}

fn url(hand_in: &HandIn) -> String {
    format!("https://example.org/lab/#m={}", hand_in.to_link())
}

fn zip(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, bytes) in files {
        archive.start_file(name, SimpleFileOptions::default()).unwrap();
        archive.write_all(bytes).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

fn gbk(text: &str) -> Vec<u8> {
    encoding_rs::GBK.encode(text).0.into_owned()
}

/// Returns an archive with one file whose name is in GBK, as Windows writes it.
fn gbk_zip(name: &str, bytes: &[u8]) -> Vec<u8> {
    let name = gbk(name);
    let placeholder = "?".repeat(name.len());
    let mut archive = zip(&[(&placeholder, bytes)]);
    while let Some(at) = archive.windows(name.len()).position(|window| window == placeholder.as_bytes()) {
        archive[at..at + name.len()].copy_from_slice(&name);
    }
    archive
}

struct Folder(PathBuf);

impl Folder {
    fn new(name: &str) -> Self {
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("homework").join(name);
        let _ = fs::remove_dir_all(&path);
        fs::create_dir_all(&path).unwrap();
        Self(path)
    }

    fn put(&self, name: &str, bytes: impl AsRef<[u8]>) {
        let path = self.0.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, bytes).unwrap();
    }

    fn path(&self) -> &str {
        self.0.to_str().unwrap()
    }

    fn table(&self, challenge: &str, more: &[&str]) -> Table {
        let output = halab(&[&["judge", challenge, self.path(), "--csv", "--runs", "2"], more].concat());
        assert!(output.stdout.starts_with("\u{feff}".as_bytes()) && output.stdout.ends_with(b"\r\n"), "{output:?}");
        let records = csv::Reader::from_reader(&output.stdout[..]).into_records();
        Table(records.map(|record| record.unwrap().iter().map(str::to_owned).collect()).collect())
    }
}

#[derive(Debug)]
struct Table(Vec<Vec<String>>);

const NUMBER: usize = 0;
const NAME: usize = 1;
const VARIANT: usize = 2;
const VERDICT: usize = 3;
const SCORE: usize = 4;
const CHANGED: usize = 5;
const REASON: usize = 6;
const IDENTICAL: usize = 7;
const REMARKS: usize = 8;

impl Table {
    /// Returns the only row with this name or number.
    #[track_caller]
    fn row(&self, student: &str) -> &[String] {
        let rows: Vec<_> = self.0.iter().filter(|row| row[NAME] == student || row[NUMBER] == student).collect();
        assert_eq!(rows.len(), 1, "{student}: {self:#?}");
        rows[0]
    }
}

/// Adds 17 students who used Hand in, and sent the result in every way.
fn add_hand_ins(class: &Folder) {
    let file = |name, number, count| proxies(name, number, count).to_json();
    let link = |name, number| url(&proxies(name, number, 2));
    class.put("ada.json", include_str!("../data/hand-in-1.json"));
    class.put("late/deeper/x.json", file("张三", "２０２１ ００２", 2));
    class.put("first try.json", file("张三", "2021002", 1));
    class.put("wang-1.json", file("王伟", "007", 1));
    class.put("wang-2.json", file("王伟", "110105200012310031", 2));
    class.put("formula.json", file("=1+1", "@2021005", 2));
    class.put("mail.txt", gbk(&format!("老师好，我的作业：{}。", link("李四", "2021006"))));
    let utf_16 = format!("\u{feff}({})", link("Grace", "2021007"));
    class.put("notepad.txt", utf_16.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>());
    let wrapped = link("Edsger", "2021008").as_bytes().chunks(70).collect::<Vec<_>>().join(&b"\r\n> "[..]);
    class.put("reply.eml", wrapped);
    class.put("lab.url", format!("[InternetShortcut]\r\nURL={}\r\n", link("Barbara", "2021009")));
    let document = format!("<w:p><w:t>{}</w:t></w:p>", link("赵六", "2021010").replace("#m=1.", "#m=</w:t><w:t>1."));
    class.put("report.docx", zip(&[("[Content_Types].xml", b"<Types/>"), ("word/document.xml", document.as_bytes())]));
    let chat = [link("Leslie", "2021011"), link("孙七", "2021012"), link("Leslie", "2021011")];
    class.put("chat.txt", chat.map(|link| format!("10:01 someone\n{link}\n")).concat());
    let inner = zip(&[("a.json", file("周八", "2021013", 2).as_bytes()), ("__MACOSX/._a.json", b"\0\x05")]);
    class.put("export.zip", zip(&[("2021013-周八.zip", &inner)]));
    let html = format!("<p><a href=\"{0}\">{0}</a></p>", link("Nancy", "2021014"));
    class.put("Nancy Lynch_71_assignsubmission_onlinetext_/onlinetext.html", html);
    class.put("Nancy Lynch_71_assignsubmission_file_/IMG_20261226.png", b"\x89PNG\r\n\x1a\n");
    class.put("wrong.json", hand_in(&course(), 1, ("Tony", "2021015"), ("seed", json!(1))).to_json());
    class.put("other.json", hand_in(&course(), 1, ("Jim", "2021016"), ("seed", json!(1))).to_json());
    class.put("right.json", file("Jim", "2021016", 2));
    class.put("no number.json", file("Diego", "", 2));
}

/// Adds 13 students whose names are only in the paths or beside their links.
fn add_the_rest(class: &Folder) {
    let run = proxies("", "", 2).snapshot;
    let (saved, link) = (run.to_text(), format!("http://127.0.0.1:8080/#m={}", run.to_link()));
    class.put("Copy Cat_72_assignsubmission_file_/ada.json", include_str!("../data/hand-in-1.json"));
    class.put("Sam Lee_73_assignsubmission_file_/answer.json", &saved);
    class.put("Sam Lee_74_assignsubmission_file_/answer.json", &saved);
    class.put("windows.zip", gbk_zip("计算机学院-软件2101班-2021021-吴九/作业.txt", link.as_bytes()));
    class.put("2021022郑十/ha-lab-the-only-proxy-moment-9.000s.json", &saved);
    class.put("2021022郑十/截图.png", b"\x89PNG\r\n\x1a\n");
    class.put("bob/answer.json", run.session.scenario.to_json());
    class.put("eve.json", Scenario::default().to_json());
    class.put("群聊.txt", format!("2021025 陈一：{link}\n2021026 林二：{}\n", &link[..90]));
    class.put("2021027-黄五.rar", b"Rar!\x1a\x07\x00\xcf\x90");
    class.put("2021028 Mallory.txt", "I forgot");
    class.put("2021029_Trent.zip", &zip(&[("a.json", saved.as_bytes())])[..60]);
    class.put("2021030-Peggy/.DS_Store", b"\0\0\0\x01Bud1");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn thirty_untidy_hand_ins_give_one_row_for_each_student() {
    let class = Folder::new("thirty");
    add_hand_ins(&class);
    add_the_rest(&class);
    let table = class.table("3", &[]);
    let solved = "Ada Lovelace,张三,110105200012310031\t,'=1+1,李四,Grace,Edsger,Barbara,赵六,Leslie,孙七,周八,Nancy,Jim,Diego,\
                  Copy Cat,吴九,郑十,bob,陈一";
    for (students, verdict) in [
        (solved, "solved"),
        ("007\t", "not solved"),
        ("Tony,eve", "other task"),
        ("林二,黄五,Mallory,Trent,Peggy", "unreadable"),
    ] {
        for student in students.split(',') {
            let (row, score) = (table.row(student), if verdict == "solved" { "100" } else { "0" });
            assert_eq!([&row[VERDICT], &row[SCORE]], [verdict, score], "{row:?}");
            assert!(!row[REASON].is_empty(), "{row:?}");
        }
    }
    assert_eq!(table.0.iter().filter(|row| row[NAME] == "Sam Lee" && row[REMARKS].contains("same name")).count(), 2);
    assert_eq!(table.0.len(), 31, "{table:#?}");
    let totals = ["Total", "Students: 30", "", "22 solved; 1 not solved; 2 other task; 5 unreadable", "mean 88.0"];
    assert_eq!(table.0[30][..5], totals);
    assert_eq!([&table.row("张三")[NUMBER], &table.row("吴九")[NUMBER]], ["2021002", "2021021"]);
    assert!(table.row("张三")[CHANGED].ends_with("1 → 2") && table.row("张三")[REMARKS].contains("the best counts"));
    assert!(table.row("Copy Cat")[REMARKS].contains("Ada Lovelace (2021001)"));
    assert!(table.0.iter().flatten().all(|cell| !cell.starts_with(['=', '+', '-', '@'])));
}

#[test]
fn the_student_number_selects_the_variant_whatever_the_file_says() {
    let (class, course) = (Folder::new("variants"), course());
    let timeout = |name, number, heartbeats: u64| {
        let detection = json!({ "heartbeat_us": 500_000, "limit": { "missed": { "heartbeats": heartbeats } } });
        hand_in(&course, 5, (name, number), ("system.master_standby.detection", detection))
    };
    let mut forged = timeout("Ada", "2021000", 18);
    class.put("ada.json", forged.to_json());
    class.put("2021004-saved-run.json", timeout("", "4", 19).snapshot.to_text());
    class.put("2021008-original.json", timeout("", "", 10).snapshot.to_text());
    forged.student = Student::new("Bob", "2021003");
    class.put("bob.json", forged.to_json().replace("\"format\"", "\"solved\": true, \"format\""));
    let table = class.table("5", &[]);
    let result = |student| [VARIANT, VERDICT, IDENTICAL].map(|column| table.row(student)[column].as_str());
    assert_eq!(result("Ada"), ["1", "solved", "Bob (2021003)"]);
    assert_eq!(result("Bob"), ["4", "not solved", "Ada (2021000)"]);
    assert_eq!([result("2021004"), result("2021008")], [["1", "solved", ""], ["", "solved", ""]]);
    assert!(table.row("Bob")[REMARKS].contains("graded against “Variant 4”"));
    assert!(table.row("2021008")[REMARKS].contains("original task"));
}

#[test]
fn the_home_page_is_not_an_answer_to_challenge_4() {
    let scenario = Scenario::default();
    let session = Session { scenario, ..course().steps[0].snapshot.session.clone() };
    let link = format!(
        "见 http://127.0.0.1:8080/#m={}。",
        Snapshot { session, hash: None, shown: ViewState::default() }.to_link()
    );
    assert!(prints(&["judge", "4", &link, "--runs", "2"]).contains("Warning: It was"));
    let report: Value = serde_json::from_str(&prints(&["judge", "4", &link, "--runs", "2", "--json"])).unwrap();
    let solution = &report["solutions"][0];
    assert_eq!((&solution["solved"], &solution["score"]), (&json!(true), &json!(0)));
    assert_eq!(solution["warnings"].as_array().map(Vec::len), Some(1));
}

#[test]
fn a_teachers_own_challenge_is_graded_into_a_chinese_file() {
    let text = r#"{ "lesson": 1, "steps": [{ "moment": { "scenario": "async-loss", "at": "9s" },
        "challenge": { "goal": { "until": "40s", "lost_writes": 0 }, "free": ["system.master_standby.replication"] } }] }"#;
    let (class, lesson) = (Folder::new("own"), super::file("own-challenge.json", text));
    let setting = ("system.master_standby.replication.mode", json!("sync"));
    class.put("a.json", hand_in(&Lesson::parse(text).unwrap(), 1, ("张三", "1"), setting).to_json());
    let output = class.0.join("成绩.csv");
    // The second run must not read the table of the first.
    for _ in 0..2 {
        let arguments = ["--lesson", &lesson, "--runs", "2", "--lang", "zh", "-o", output.to_str().unwrap()];
        assert!(prints(&[&["judge", "1", class.path()][..], &arguments].concat()).contains("共 1 人；通过 1 人"));
    }
    let table = fs::read_to_string(output).unwrap();
    assert!(table.starts_with("\u{feff}学号,姓名,") && table.contains("\r\n1,张三,,通过,100,"), "{table}");
    assert!(refuses(&["judge", "1", "crash", "--csv", "--json"]).contains("cannot be used with"));
}

#[test]
fn students_are_neither_merged_nor_split_by_their_folders() {
    let class = Folder::new("folders");
    let (typed, run) = (proxies("张三", "2021001", 2), proxies("", "", 2).snapshot);
    class.put("San Zhang_7_assignsubmission_file_/a.json", typed.to_json());
    class.put("San Zhang_7_assignsubmission_onlinetext_/onlinetext.html", url(&typed));
    for name in ["ada-20261226.json", "bob-20261226.json", "class-081234/2021002.json", "class-081234/2021003.json"] {
        class.put(name, run.to_text());
    }
    class.put("links.txt", [1, 2, 3].map(|minute| format!("10:0{minute}\n#m={}\n", run.to_link())).concat());
    let table = class.table("3", &[]);
    assert!(["张三", "ada", "bob", "2021002", "2021003"].iter().all(|student| table.row(student)[VERDICT] == "solved"));
    assert_eq!(table.0.last().unwrap()[NAME], "Students: 8", "{table:#?}");
    assert!(refuses(&["judge", "3", "no-such-folder", "--csv"]).contains("no such file"));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn what_exceeds_a_limit_gets_a_row() {
    let class = Folder::new("limits");
    let solution = proxies("Ada", "1", 2).to_json();
    class.put("ada.json", &solution);
    class.put("large.zip", zip(&[("large.txt", &vec![b' '; 9 << 20])]));
    class.put("nested.zip", (0..5).fold(solution.into_bytes(), |inner, _| zip(&[("nested.zip", &inner)])));
    class.put(&format!("{}a.json", "deep/".repeat(17)), "{}");
    let names: Vec<String> = (0..5_001).map(|number| number.to_string()).collect();
    class.put("many.zip", zip(&names.iter().map(|name| (name.as_str(), &b""[..])).collect::<Vec<_>>()));
    #[cfg(unix)]
    std::os::unix::fs::symlink(&class.0, class.0.join("loop")).unwrap();
    let table = class.table("3", &[]);
    for (name, reason) in
        [("Ada", "2 of 2"), ("large", "too large"), ("many", "too many"), ("nested", "deeply"), ("deep", "deeply")]
    {
        assert!(table.row(name)[REASON].contains(reason), "{table:#?}");
    }
    assert_eq!(table.0.len(), 6, "{table:#?}");
}

#[test]
fn every_link_in_a_chat_is_in_a_row() {
    let (class, lesson) = (Folder::new("chat"), Lesson::parse(OWN_LESSON).unwrap().to_link());
    let link = |name, number| url(&proxies(name, number, 2));
    class.put("chat-20261226.txt", format!("Ada: {}\nBob: https://example.org/lab/{lesson}\n", link("Ada", "2021001")));
    let address = "https://example.org/lab/?lesson=8-challenges&challenge=3";
    class.put("群聊.txt", gbk(&format!("2021003 张三：{address}\n2021004 李四：https://example.org/lab/#m=1\n")));
    class.put("export.json", json!({ "version": 2, "messages": [link("Eve", "2021005")] }).to_string());
    class.put("2021006-Grace.eml", format!("{}\n\n> Solve {address}\n", link("Grace", "2021006")));
    class.put("2021007.txt", format!("# From {address}\napp: 3\n"));
    let table = class.table("3", &[]);
    assert!(["Ada", "Eve", "Grace"].iter().all(|student| table.row(student)[VERDICT] == "solved"), "{table:#?}");
    assert!(
        ["Bob", "张三"].iter().all(|student| table.row(student)[REASON].contains("link to a lesson")),
        "{table:#?}"
    );
    assert!(table.row("李四")[REASON].contains("incomplete"));
    assert_eq!([&table.row("2021007")[VERDICT], &table.0.last().unwrap()[NAME]], ["other task", "Students: 7"]);
}

#[test]
fn a_class_list_is_listed_but_is_not_a_student() {
    let class = Folder::new("list");
    class.put("ada.json", proxies("Ada", "2021001", 2).to_json());
    class.put("class.csv", "Number,Name\n2021001,Ada\n2021002,Bob\n2021003,Eve\n");
    class.put("软件2101班名单.xls", b"\xd0\xcf\x11\xe0");
    let table = class.table("3", &[]);
    let verdicts: Vec<_> = table.0.iter().map(|row| row[VERDICT].as_str()).collect();
    assert_eq!(verdicts[..3], ["solved", "class list", "class list"]);
    assert_eq!(
        [&table.0[1][REMARKS], &table.0[3][NAME]],
        ["No row has these student numbers: 2021002; 2021003.", "Students: 1"]
    );
    assert!(prints(&["judge", "3", class.path(), "--runs", "2"]).contains("class.csv: This looks like a class list"));
    let damaged = proxies("Bob", "2021002", 2).to_json();
    class.put("bob.json", &damaged[..damaged.len() - 5]);
    assert_eq!(class.table("3", &[]).row("bob")[VERDICT], "unreadable");
}

const OWN_LESSON: &str = r#"{ "lesson": 1, "steps": [{ "text": { "en": "Lose nothing" }, "moment": { "scenario": "async-loss" },
    "challenge": { "goal": { "until": "20s", "lost_writes": 0 }, "free": ["system.master_standby.replication"] } }] }"#;

#[test]
fn hand_ins_for_another_lesson_point_to_the_flag() {
    let class = Folder::new("no-flag");
    let mut own = hand_in(&Lesson::parse(OWN_LESSON).unwrap(), 1, ("Ada", "2021001"), ("seed", json!(1)));
    class.put("ada.json", own.to_json());
    (own.task.lesson, own.student) = (Some("lessons/week-1.json".into()), Student::new("Bob", "2021002"));
    class.put("bob.json", own.to_json());
    let table = class.table("1", &[]);
    assert!(["Ada", "Bob"].iter().all(|student| table.row(student)[REASON].contains("add --lesson")), "{table:#?}");
    let output = halab(&["judge", "1", class.path(), "--csv", "--runs", "1"]);
    assert!(String::from_utf8_lossy(&output.stderr).contains("add --lesson"), "{output:?}");
    assert!(refuses(&["judge", "99", class.path()]).contains("add --lesson"));
}

#[test]
fn gbk_names_that_are_also_valid_utf_8_are_read_as_chinese() {
    let (class, run) = (Folder::new("gbk"), proxies("", "", 2).snapshot.to_text());
    class.put("a.zip", gbk_zip("2024001-郑伟.json", run.as_bytes()));
    class.put("b.zip", gbk_zip("2024003-谢强.json", run.as_bytes()));
    class.put("c.zip", zip(&[("2024004-Ян.json", run.as_bytes())]));
    let table = class.table("3", &[]);
    assert_eq!(
        ["2024001", "2024003", "2024004"].map(|number| table.row(number)[NAME].as_str()),
        ["郑伟", "谢强", "Ян"]
    );
}
