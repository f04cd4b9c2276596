//! The list of the tasks to grade, such as `3,5,9-11,drill:4821:2`.

use ha_lab_engine::lesson::limits;

use crate::language::tr;

const EXPECTED: &str = "expected the number of a challenge; 'halab judge' lists them. \
    Write several tasks as 3,5,9-11,drill:ASSIGNMENT:LEVEL";

/// What solutions were made for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum GradedTask {
    Challenge(usize),
    /// A drill, with the number and the level of its assignment if it has one.
    Drill(Option<(u32, u8)>),
    /// The levels of "Write your own failover".
    Code,
}

/// At least one task, and none twice.
#[derive(Clone)]
pub struct GradedTasks(pub Vec<GradedTask>);

impl GradedTask {
    pub fn name(self) -> String {
        match self {
            Self::Challenge(number) => tr!("Challenge {number}", "第 {number} 题"),
            Self::Drill(Some((number, level))) => tr!("Drill {number}:{level}", "演练 {number}:{level}"),
            Self::Code => tr!("Code", "编程"),
            Self::Drill(None) => tr!("Drill", "演练"),
        }
    }
}

pub fn parse(text: &str) -> Result<GradedTasks, &'static str> {
    let mut tasks = Vec::new();
    // PowerShell may pass a list with spaces in place of its commas.
    for item in text.to_lowercase().split([',', '，', '、', ' ']).filter(|item| !item.is_empty()) {
        for task in parse_item(item).ok_or(EXPECTED)? {
            if !tasks.contains(&task) {
                tasks.push(task);
            }
        }
    }
    (1..=limits::STEPS).contains(&tasks.len()).then_some(GradedTasks(tasks)).ok_or(EXPECTED)
}

fn parse_item(item: &str) -> Option<Vec<GradedTask>> {
    match item.split([':', '：']).collect::<Vec<_>>()[..] {
        ["code"] => Some(vec![GradedTask::Code]),
        ["drill"] => Some(vec![GradedTask::Drill(None)]),
        ["drill", number, level @ ("1" | "2" | "3")] => {
            Some(vec![GradedTask::Drill(Some((number.parse().ok()?, level.parse().ok()?)))])
        }
        _ => {
            let (first, last) = item.split_once('-').unwrap_or((item, item));
            let (first, last): (usize, usize) = (first.parse().ok()?, last.parse().ok()?);
            (last.checked_sub(first)? < limits::STEPS).then(|| (first..=last).map(GradedTask::Challenge).collect())
        }
    }
}
