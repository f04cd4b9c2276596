//! The browser-independent parts of lessons: playback, polls, editing, and syncing the presenter and audience windows.

mod answers;
mod attempt;
pub mod check;
mod choice_labels;
mod course;
mod course_progress;
mod draft;
mod drawing;
pub mod figure;
mod handout_links;
mod markdown;
pub mod markdown_file;
pub mod marked;
mod missing;
pub mod outline;
pub mod picker;
pub mod picture_files;
mod pictures;
mod playback;
pub mod program;
mod projection;
mod scorm;
pub mod setting_names;
pub mod solution_search;
mod source;
pub mod subject;
mod sync;
pub mod tex;
mod url;

pub(crate) use answers::MOST_HANDS;
pub use answers::{Advice, Answers};
pub use attempt::replay_start;
pub use attempt::{Attempt, failure_time};
pub use choice_labels::{ChoiceLabels, letter};
pub use course::{CHALLENGES, Chapter, FIRST_CHAPTER, challenge_key, chapters, is_own_heading};
pub use course::{Heading, SUMMARY, Topic, topics};
pub use course_progress::CourseProgress;
pub use draft::task as task_editor;
pub use draft::{ChallengeEdit, Declaration, Draft, Edit, Field, GoalLimit, Setting, settings, unused_metrics};
pub use drawing::{Drawing, Grid, PenInput, curve_of};
use ha_lab_engine::scenario::Text;
use ha_lab_text::Lang;
pub use handout_links::{Codes, HandoutLinks};
pub use markdown::{Line, ListItem, Span, lines};
pub use markdown::{Markup, blocks, formulas, pictures};
pub use missing::MissingPart;
pub use pictures::Pictures;
pub use playback::TurnAttempt;
pub use playback::{Move, Playback, Progress};
pub use projection::{Mirror, MirrorKind, MirrorToken, Projection};
pub use scorm::{Scorm, ScormApi};
pub use source::{OpenError, check_file_address, is_file_address, read_file};
pub use sync::{Correction, Heartbeat, Operation, Position, Speed, SyncMessage, SyncMonitor, SyncState};
pub use url::{MAX_CHAT_LINK, MAX_LINKED_PICTURE_BYTES, address, lesson_address};

/// Returns a text in `lang`, falling back to the other language.
pub fn either(lang: Lang, text: &Text) -> &str {
    let (first, second) = match lang {
        Lang::En => (&text.en, &text.zh),
        Lang::Zh => (&text.zh, &text.en),
    };
    if first.trim().is_empty() { second } else { first }
}
