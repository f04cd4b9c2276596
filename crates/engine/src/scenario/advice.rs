//! Validation hints that apply only to lessons and links, not to scenarios.

use std::fmt;

use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::inspect::short_name;

/// The expected value and its syntax.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Advice {
    /// A supported format version. The document was written by a newer release.
    Newer {
        /// The highest format version that this release reads.
        reads: u64,
    },
    /// A complete, unmodified link.
    WholeLink,
    /// A snapshot, as a link or an object.
    Snapshot,
    /// A time with a unit, up to `hours` hours.
    Time {
        /// The upper limit.
        hours: u64,
    },
    /// A time no earlier than the step's time.
    NotBefore {
        /// The step's time.
        at_us: u64,
    },
    /// A time after the step's time, or a later snapshot of the same run in the next step.
    Later {
        /// The step's time.
        at_us: u64,
    },
    /// Actions in order of time.
    InOrder,
    /// A percentage, including the percent sign.
    Share,
    /// Bounds on a value.
    Bounds {
        /// An example to show in the message.
        such: &'static str,
        /// Whether a plain integer is also accepted.
        or_number: bool,
    },
    /// A data node's letter, or `nobody`.
    Master {
        /// The number of data nodes.
        nodes: usize,
    },
    /// This assertion requires a system with a single master.
    OneMaster,
    /// Between `least` and `most` choices.
    Choices {
        /// The minimum number of choices.
        least: usize,
        /// The maximum number of choices.
        most: usize,
    },
    /// At least one choice must be correct.
    OneRight,
    /// Both translations of a lesson must have the same structure.
    SameInBoth,
    /// A challenge must have a goal.
    Goal,
    /// The field needs a later version of the lesson format than the document declares.
    LessonVersion {
        /// The first version that has the field.
        version: u64,
    },
    /// The name of a panel.
    ClosestPanel {
        /// The name that is closest to the one found.
        name: &'static str,
    },
    /// A model that the calculator can show.
    CalculatorModel,
    /// A task needs a step of its own.
    TaskAlone,
    /// The field needs a system with clients.
    NeedsService,
    /// A picture in a data URL.
    Picture,
    /// Pictures of at most this size together.
    SmallerPictures {
        /// The limit.
        bytes: usize,
    },
    /// A value of a setting, in its unit.
    SettingValue,
}

impl fmt::Display for Advice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Newer { reads } => {
                write!(f, "at most {reads}: a newer release of the lab has made this, and only a newer one can read it")
            }
            Self::WholeLink => write!(f, "a whole link, as it was copied: a part of this one is missing or changed"),
            Self::Snapshot => write!(f, "a link, or an object such as {{\"scenario\": \"crash\", \"at\": \"12s\"}}"),
            Self::Time { hours } => {
                write!(f, "a time with its unit, such as \"12s\" or \"1.5min\", up to {hours} hours")
            }
            Self::Share => {
                write!(f, "a share from \"0%\" to \"100%\", such as \"99.9%\", with at most 4 digits behind the point")
            }
            Self::NotBefore { at_us } => {
                write!(f, "a time not before that of its moment, \"{}\"", time_text(at_us))
            }
            Self::Later { at_us } => write!(
                f,
                "a time after that of its moment, \"{}\", or a later moment of the same run in the next step",
                time_text(at_us)
            ),
            Self::InOrder => write!(f, "actions in order of time"),
            Self::Bounds { such, or_number } => {
                write!(f, "{}bounds such as {such}", if or_number { "a whole number, or " } else { "" })
            }
            Self::Master { nodes } => {
                let last = short_name(Part::Data(nodes.saturating_sub(1) as u8));
                write!(f, "a node from \"A\" to \"{last}\", or \"nobody\"")
            }
            Self::OneMaster => {
                write!(f, "no such claim: in this system nobody is master, or each shard has a master of its own")
            }
            Self::Choices { least, most } => write!(f, "from {least} to {most} choices"),
            Self::TaskAlone => write!(f, "a step without a question, a turn or a challenge"),
            Self::NeedsService => {
                write!(f, "a task or a multiple-choice question, because the Raft of the paper has nothing to measure")
            }
            Self::Picture => write!(f, "a PNG, JPEG, GIF, WebP or SVG file in a data URL, in Base64"),
            Self::SmallerPictures { bytes } => write!(f, "pictures of at most {} kB together", bytes / 1_000),
            Self::SettingValue => write!(f, "a value with its unit, or a whole number in the field's own unit"),
            Self::OneRight => write!(f, "at least one choice with \"right\": true"),
            Self::SameInBoth => write!(f, "the same in both languages, one for one"),
            Self::LessonVersion { version } => {
                write!(f, "\"lesson\": {version} at the top of a lesson that has this field")
            }
            Self::ClosestPanel { name } => write!(f, "the name of a panel, probably \"{name}\""),
            Self::CalculatorModel => {
                write!(
                    f,
                    "a block diagram or one of the calculator's architectures, with only the options that it has there"
                )
            }
            Self::Goal => write!(f, "a goal with at least one claim, such as {{\"lost_writes\": 0}}"),
        }
    }
}

/// Formats a time for a lesson, such as "12s" or "0.15s". [`typed::read`](ha_lab_typed::read) parses it back without
/// loss.
pub fn time_text(us: u64) -> String {
    let text = format!("{}.{:06}", us / 1_000_000, us % 1_000_000);
    format!("{}s", text.trim_end_matches('0').trim_end_matches('.'))
}
