//! The parts of the application that a user can be in: pages, menus and dialogs.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::service::Tier;

/// How this window is used.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mode {
    /// As a page of its own.
    #[default]
    Standalone,
    /// In a frame of another page. An embedded lab stores nothing and doesn't write its address.
    Embedded(Controls),
    /// As the audience window of a presentation.
    Audience,
    /// As the presenter's window, with the controls of the lab.
    Presenter,
    /// As the presenter's window, with the audience's view in place of the lab.
    Slide,
}

impl Mode {
    pub fn is_presenter(self) -> bool {
        matches!(self, Self::Presenter | Self::Slide)
    }

    /// Whether the stage is drawn as on the projector.
    pub fn is_projected(self) -> bool {
        matches!(self, Self::Audience | Self::Slide)
    }
}

/// The controls of an embedded lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Controls {
    /// The full lab.
    All,
    /// The stage with its title and caption, the timeline, and playback buttons.
    Few,
    /// Only the stage.
    None,
}

/// A top-level page, with its own address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Page {
    Lab,
    /// The calculator. The simulation is suspended while it is shown.
    Calculator(CalculatorTab),
    /// On-call drills, which have their own run.
    Drill,
}

/// A tab of the calculator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CalculatorTab {
    /// The availability of an architecture.
    Compute,
    /// The availability of a real system, from its incidents.
    Evaluate,
    /// The adviser, which recommends an architecture.
    Choose,
}

impl CalculatorTab {
    pub const ALL: [Self; 3] = [Self::Compute, Self::Evaluate, Self::Choose];
}

impl Page {
    /// The calculator's first tab.
    pub const CALCULATOR: Self = Self::Calculator(CalculatorTab::Compute);

    /// Returns the URL fragment of this page.
    pub fn hash(self) -> &'static str {
        match self {
            Self::Lab => "#lab",
            Self::Calculator(CalculatorTab::Compute) => "#numbers",
            Self::Calculator(CalculatorTab::Evaluate) => "#evaluate",
            Self::Calculator(CalculatorTab::Choose) => "#choose",
            Self::Drill => "#drill",
        }
    }

    /// Returns the page for a URL fragment. Unknown fragments, such as links to a snapshot, lead to the lab.
    pub fn from_hash(hash: &str) -> Self {
        if hash.split('=').next() == Some(Self::Drill.hash()) {
            return Self::Drill;
        }
        CalculatorTab::ALL.into_iter().map(Self::Calculator).find(|page| page.hash() == hash).unwrap_or(Self::Lab)
    }
}

/// What the main area of the lab shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MainView {
    Stage,
    /// The space-time diagram.
    Spacetime,
}

/// A menu or a small panel that opens from a button.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Menu {
    /// The menu in the header.
    Main,
    Machine(MachineId),
    /// The templates to build from.
    Build,
    /// The tiers that can be added.
    AddTier,
    /// The main settings of a tier.
    Tier(Tier),
    /// The name and region of the zone with this index.
    Zone(u8),
}

impl Menu {
    /// Returns the id of the button that opens the menu.
    pub fn opener(self) -> String {
        match self {
            Self::Main => "menu-open".to_owned(),
            Self::Machine(machine) => format!("name-{}", machine.number()),
            Self::Build => "build-open".to_owned(),
            Self::AddTier => "add-tier".to_owned(),
            Self::Tier(tier) => format!("tier-{}", tier as usize),
            Self::Zone(zone) => format!("zone-name-{}", usize::from(zone)),
        }
    }
}

/// A modal dialog. The feature that owns it fills [`Slot::Dialog`](super::Slot::Dialog).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialog {
    /// The built-in scenarios, and opening and saving files.
    Scenarios,
    /// All faults, starting with those of this machine.
    Faults(MachineId),
    /// Choosing the sides of a network partition.
    Split,
    /// The link to the current state, and figures to export.
    Share,
    /// The scenario's full description.
    Description,
    /// Simulating years of the current system.
    Years,
    /// The results of every single failure.
    WeakSpots,
    /// Configuration files, and their review.
    Import,
    /// The course, famous outages and lessons.
    Course,
    /// Handing in the solution to a challenge.
    HandIn,
    /// The link and the file of a lesson.
    SendLesson,
    /// Why the lesson in the address can't be opened.
    LessonError,
    Glossary,
    /// The same crash in five systems, side by side.
    Designs,
    Help,
    /// The version and the licences.
    About,
}
