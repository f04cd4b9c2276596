//! The chapters in `assets/course/`, as listed by `build.rs`.

/// A course chapter, or a case study of a famous outage. Its text is fetched when it is opened, and parsed by
/// [`Lesson::from_prose`](ha_lab_engine::lesson::Lesson::from_prose).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Chapter {
    /// The name used in URLs.
    pub name: &'static str,
    /// The name of its English file.
    pub en: &'static str,
    /// The name of its Chinese file.
    pub zh: &'static str,
    /// Its title, in English and in Chinese.
    pub title: [&'static str; 2],
    /// The number of steps.
    pub steps: usize,
    /// The index of each step that is a challenge, with its heading in English and in Chinese.
    pub challenges: &'static [(usize, [&'static str; 2])],
    /// The indexes of the steps that are neither optional nor unlisted.
    pub core_steps: &'static [usize],
    /// An estimate of the time that those steps take.
    pub minutes: usize,
    /// The steps that aren't unlisted.
    pub headings: &'static [Heading],
}

/// A step's index, and its heading in English and in Chinese.
pub type Heading = (usize, [&'static str; 2]);

/// A topic in English and in Chinese, with the name of its chapter and the index of its step.
pub type Topic = ([&'static str; 2], &'static str, usize);

/// Returns the index of topics.
pub fn topics() -> &'static [Topic] {
    include!(concat!(env!("OUT_DIR"), "/topics.rs"))
}

/// The name of the chapter that follows the guided drill, and ends the core path. Its optional steps are the FAQ.
pub const SUMMARY: &str = "summary";

/// The name of the chapter with which the course starts.
pub const FIRST_CHAPTER: &str = "1-availability";

/// The chapters that every reader should take, after "The first ten minutes".
const CORE_PATH: [&str; 8] = [
    FIRST_CHAPTER,
    "2-master-and-standbys",
    "raft-election",
    "your-write",
    "3-clusters",
    "service",
    "overload",
    "zones",
];

impl Chapter {
    /// Whether it is on the core path.
    pub fn is_core(&self) -> bool {
        CORE_PATH.contains(&self.name)
    }
}

/// Returns all chapters, in order.
pub fn chapters() -> &'static [Chapter] {
    include!(concat!(env!("OUT_DIR"), "/chapters.rs"))
}

/// The name of the chapter that has the challenges.
pub const CHALLENGES: &str = "8-challenges";

/// The keys under which browsers store the solved steps of `8-challenges`. They were the English headings in the first
/// release, and must not follow the headings when those change.
const CHALLENGE_KEYS: [&str; 17] = [
    "Your turn",
    "Nobody is awake",
    "The old address",
    "One door",
    "“Saved” means saved",
    "A master that nods off",
    "Two masters",
    "Two of four",
    "Which machine stands where",
    "A lease for the dead",
    "The manager is away",
    "Yesterday's answer",
    "It says that it is well",
    "One request in three",
    "Overload that spreads",
    "Three machines",
    "Whatever the lecturer kills",
];

/// Returns the key under which a challenge is stored as solved, given its lesson's name, its step and its English heading.
pub fn challenge_key<'a>(lesson: Option<&str>, step: usize, heading: &'a str) -> &'a str {
    CHALLENGE_KEYS.get(step).filter(|_| lesson == Some(CHALLENGES)).copied().unwrap_or(heading)
}

/// Whether a heading identifies a challenge outside the course: it is neither empty nor the key of one in the course.
pub fn is_own_heading(heading: &str) -> bool {
    !heading.is_empty() && !CHALLENGE_KEYS.contains(&heading)
}
