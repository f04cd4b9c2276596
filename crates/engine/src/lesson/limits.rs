//! Limits of a lesson. Text lengths are in characters.

/// The maximum document size in bytes.
pub const DOCUMENT_BYTES: usize = 4 << 20;
/// The maximum number of steps.
pub const STEPS: usize = 100;
/// The minimum and maximum number of choices in a question.
pub const CHOICES: (usize, usize) = (2, 8);
/// The maximum length of a title.
pub const TITLE: usize = 200;
/// The maximum length of the audience text and of the presenter notes.
pub const TEXT: usize = 4_000;
/// The maximum length of a question, choice or explanation.
pub const QUESTION: usize = 1_000;
/// The maximum number of hints in a challenge.
pub const HINTS: usize = 8;
/// The maximum number of settings that a challenge lets the reader change.
pub const FREE: usize = 8;
/// The maximum time in a hand-written lesson, in hours.
pub const HOURS: u64 = 1_000;
/// The maximum count in an assertion.
pub const COUNT: u64 = 1_000_000_000;
/// The maximum number of points in a curve.
pub(crate) const CURVE_POINTS: usize = 1_000;
/// The highest machine limit that a challenge can set.
pub const MACHINES: u64 = 64;
/// The maximum number of variants of a challenge.
pub(crate) const VARIANTS: usize = 4;
/// The maximum number of fields that a variant sets, and of phrases that it replaces.
pub(crate) const VARIANT_CHANGES: usize = 16;
/// The maximum length of a student's name or number, and of a replacement in a variant.
pub const NAME: usize = 60;
/// The maximum number of machines in a step's subject.
pub const SUBJECTS: usize = 12;
/// The maximum number of events that a step marks.
pub(super) const MARKED_EVENTS: usize = 3;

/// The maximum number of actions that a task allows, and of events in its solution.
pub const TASK_ACTIONS: u8 = 16;
/// The maximum time in a task, in hours.
pub(super) const TASK_HOURS: u64 = 1;
/// The minimum and maximum number of voters or bars in a step's figure.
pub(super) const FIGURE_ITEMS: (usize, usize) = (2, 7);

/// The maximum size of a lesson's picture files together, in bytes. As text, they still fit into every browser's storage.
pub const PICTURE_BYTES: usize = 1_500_000;
/// The maximum number of picture files.
pub const PICTURES: usize = 200;
/// The maximum number of settings in an attached solution.
pub(super) const SOLVING_SETTINGS: usize = 64;
/// The maximum number of checks of a step's text.
pub(super) const TEXT_CHECKS: usize = 64;
