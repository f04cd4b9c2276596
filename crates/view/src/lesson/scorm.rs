//! The session with a learning platform, over the run-time API of SCORM 1.2.
//!
//! The score is the percentage of the assigned challenges that the student has solved. Every change is committed at once,
//! because browsers don't let a platform save anything while the page is closing.

use std::collections::BTreeSet;

use ha_lab_engine::lesson::Student;

/// The start of `cmi.suspend_data`, with its format number. The numbers of the solved challenges follow.
const SOLVED_PREFIX: &str = "solved/1:";
const STATUS: &str = "cmi.core.lesson_status";
const LOCATION: &str = "cmi.core.lesson_location";
const SUSPEND_DATA: &str = "cmi.suspend_data";

/// Calls a function of the platform's `API` object, and returns its result.
pub type ScormApi = Box<dyn Fn(&str, &[&str]) -> String>;

/// A student's session. Challenges are identified by their numbers.
pub struct Scorm {
    api: ScormApi,
    student: Student,
    assigned: BTreeSet<usize>,
    solved: BTreeSet<usize>,
    current: usize,
    is_saved: bool,
}

impl Scorm {
    /// Starts the session of a course with `count` challenges. Returns `None` if the platform refuses.
    pub fn start(api: ScormApi, count: usize) -> Option<Self> {
        if api("LMSInitialize", &[""]) != "true" {
            return None;
        }
        let get = |element: &str| api("LMSGetValue", &[element]);
        let numbers = |text: &str| -> BTreeSet<usize> {
            let numbers = text.split(|ch: char| !ch.is_ascii_digit()).filter_map(|number| number.parse().ok());
            numbers.filter(|number| (1..=count).contains(number)).collect()
        };
        let student = Student::new(&get("cmi.core.student_name"), &get("cmi.core.student_id"));
        let assigned = Some(numbers(&get("cmi.launch_data"))).filter(|assigned| !assigned.is_empty());
        let assigned = assigned.unwrap_or_else(|| (1..=count).collect());
        let solved = numbers(get(SUSPEND_DATA).strip_prefix(SOLVED_PREFIX).unwrap_or_default());
        let current = *numbers(&get(LOCATION)).first().or(assigned.first())?;
        // A platform completes an activity that ends without a status.
        let is_new = ["not attempted", "browsed", ""].contains(&get(STATUS).as_str());
        let mut session = Self { api, student, assigned, solved, current, is_saved: true };
        let status = is_new.then_some((STATUS, "incomplete"));
        session.save(&[("cmi.core.exit", "suspend")].into_iter().chain(status).collect::<Vec<_>>());
        Some(session)
    }

    /// Returns the student, as the platform names them.
    pub fn student(&self) -> &Student {
        &self.student
    }

    /// Returns the challenge that was open last.
    pub fn current(&self) -> usize {
        self.current
    }

    /// Returns the challenges that are solved.
    pub fn solved(&self) -> &BTreeSet<usize> {
        &self.solved
    }

    /// Returns the assigned challenges that aren't solved.
    pub fn unsolved(&self) -> Vec<usize> {
        self.assigned.difference(&self.solved).copied().collect()
    }

    /// Returns the score from 0 to 100, rounded down.
    pub fn score(&self) -> usize {
        100 * self.assigned.intersection(&self.solved).count() / self.assigned.len()
    }

    /// Whether the platform has accepted the latest change.
    pub fn is_saved(&self) -> bool {
        self.is_saved
    }

    /// Records the challenge at which the next session resumes.
    pub fn visit(&mut self, challenge: usize) {
        if std::mem::replace(&mut self.current, challenge) != challenge {
            self.report();
        }
    }

    /// Records a solved challenge, and reports the score.
    pub fn solve(&mut self, challenge: usize) {
        self.solved.insert(challenge);
        self.report();
    }

    /// Ends the session, which lasted this many seconds.
    pub fn finish(self, seconds: u64) {
        let time = format!("{:04}:{:02}:{:02}", (seconds / 3_600).min(9_999), seconds / 60 % 60, seconds % 60);
        (self.api)("LMSSetValue", &["cmi.core.session_time", &time]);
        (self.api)("LMSFinish", &[""]);
    }

    /// Reports the whole state, which also makes up for an earlier failure.
    fn report(&mut self) {
        let solved: Vec<String> = self.solved.iter().map(ToString::to_string).collect();
        let (solved, location) = (format!("{SOLVED_PREFIX}{}", solved.join(",")), self.current.to_string());
        let score = self.score().to_string();
        let mut values = vec![(LOCATION, location.as_str())];
        if !self.solved.is_empty() {
            values.extend([
                (SUSPEND_DATA, solved.as_str()),
                ("cmi.core.score.min", "0"),
                ("cmi.core.score.max", "100"),
            ]);
            values.push(("cmi.core.score.raw", &score));
        }
        // A platform with a pass mark may have set a status that says more.
        if self.unsolved().is_empty() && (self.api)("LMSGetValue", &[STATUS]) != "passed" {
            values.push((STATUS, "completed"));
        }
        self.save(&values);
    }

    fn save(&mut self, values: &[(&str, &str)]) {
        let refused =
            values.iter().filter(|(element, value)| (self.api)("LMSSetValue", &[element, value]) != "true").count();
        self.is_saved = (self.api)("LMSCommit", &[""]) == "true" && refused == 0;
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::collections::BTreeMap;
    use std::rc::Rc;

    use super::*;

    /// A platform's data. It refuses the functions that are keys in it.
    #[derive(Clone, Default)]
    struct Platform(Rc<RefCell<BTreeMap<String, String>>>);

    impl Platform {
        fn get(&self, element: &str) -> String {
            self.0.borrow().get(element).cloned().unwrap_or_default()
        }

        fn set(&self, element: &str, value: &str) {
            self.0.borrow_mut().insert(element.to_owned(), value.to_owned());
        }

        fn start(&self) -> Option<Scorm> {
            let platform = self.clone();
            let api = move |function: &str, arguments: &[&str]| {
                match function {
                    "LMSGetValue" => return platform.get(arguments[0]),
                    "LMSSetValue" => platform.set(arguments[0], arguments[1]),
                    _ => {}
                }
                platform.get(function).is_empty().to_string()
            };
            Scorm::start(Box::new(api), 16)
        }
    }

    #[test]
    fn a_second_session_resumes_and_completes_the_assignment() {
        let platform = Platform::default();
        platform.set("cmi.launch_data", "5, 9 and 13, not 99");
        let mut first = platform.start().unwrap();
        assert_eq!((first.current(), &*platform.get(STATUS)), (5, "incomplete"));
        first.solve(1);
        first.solve(5);
        first.visit(9);
        first.finish(3_725);
        let stored = ["cmi.core.score.raw", "cmi.core.session_time", STATUS].map(|element| platform.get(element));
        assert_eq!(stored, ["33", "0001:02:05", "incomplete"]);

        let mut second = platform.start().unwrap();
        assert_eq!((second.current(), second.unsolved()), (9, vec![9, 13]));
        second.solve(9);
        second.solve(13);
        assert_eq!(["cmi.core.score.raw", STATUS].map(|element| platform.get(element)), ["100", "completed"]);
    }

    #[test]
    fn a_visit_gives_no_credit_and_takes_none_away() {
        for (before, after) in [("not attempted", "incomplete"), ("passed", "passed")] {
            let platform = Platform::default();
            platform.set(STATUS, before);
            platform.set("cmi.core.score.raw", "50");
            platform.start().unwrap().visit(2);
            assert_eq!([STATUS, "cmi.core.score.raw"].map(|element| platform.get(element)), [after, "50"]);
        }
    }

    #[test]
    fn a_refusal_is_noticed() {
        let platform = Platform::default();
        let mut session = platform.start().unwrap();
        platform.set("LMSCommit", "refused");
        session.solve(1);
        assert!(!session.is_saved());
        platform.set("LMSInitialize", "refused");
        assert!(platform.start().is_none());
    }
}
