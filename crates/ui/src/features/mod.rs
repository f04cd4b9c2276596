//! The features, and their registration. A feature may use `core`, `widgets` and `browser`, but not another feature.

mod announcer;
mod builder;
mod calculator;
mod captions;
mod code;
mod compare;
mod data;
mod drill;
mod edit;
mod embed;
mod explain;
mod faults;
mod glossary;
mod help;
mod import;
mod inspector;
mod lessons;
mod manager_switch;
mod menu;
mod message_card;
mod metrics;
mod panel;
mod paper_raft;
mod partition;
mod predict;
mod scenarios;
mod schedule;
mod search;
mod sequence;
mod settings;
mod share;
mod spacetime;
mod stage;
mod status;
mod store_warning;
mod text_view;
mod timeline;
mod upgrade;
mod weak_spots;
mod why;
mod years;

use ha_lab_engine::scenario::install_presets;
use ha_lab_view::stage::reduced;

pub use self::code::LEVEL_FIELD;
pub use self::lessons::{
    EDITING_KEY, QUERY_FIELDS as LESSON_FIELDS, TAB_KEYS as LESSON_KEYS, query_after_move as lesson_query,
    record_request as record_lesson_request,
};
use crate::core::{Lab, Registry};

/// Features that are fetched together, after the main module. `docs/contributing/build.md` explains the choice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Group {
    /// The menus, the list of scenarios, the quick settings and the log's sentences.
    Menus,
    /// All systems but master-standby, with their stages and built-in scenarios.
    Families,
    /// The frame and the API of an embedded lab.
    Embed,
    /// The lesson player, which shows the course's first steps before the tools have arrived.
    Lessons,
    /// The side panel's tabs, the dialogs and everything about lessons, including the player.
    Tools,
    /// The calculator, the drills and the import of configurations.
    Pages,
    /// The interpreter of the user's programs, their editor and the levels, and the stage of the paper's Raft.
    Code,
    /// The sequence figure of an embedded lab.
    Sequence,
}

impl Group {
    /// The number of groups.
    pub(crate) const COUNT: usize = Self::Sequence as usize + 1;
}

/// The code of a [`Group`]. A module that names one of these constants contains that code.
#[derive(Clone, Copy)]
pub struct Features {
    /// What makes the main module's [on-demand functions](ha_lab_systems::on_demand!) work.
    installers: &'static [fn()],
    register: fn(&mut Registry, &Lab),
}

impl Features {
    /// The code of [`Group::Menus`].
    pub const MENUS: Self = Self { installers: &[install_texts, install_presets], register: register::<MENUS> };
    /// The code of [`Group::Families`].
    pub const FAMILIES: Self = Self { installers: &[install_families], register: |_, _| {} };
    /// The code of [`Group::Embed`].
    pub const EMBED: Self = Self { installers: &[install_texts, reduced::later::install], register: register::<EMBED> };
    /// The code of [`Group::Lessons`].
    pub const LESSONS: Self = Self {
        installers: &[crate::core::log::install, install_presets, reduced::later::install],
        register: register::<LESSONS>,
    };
    /// The code of [`Group::Tools`]. Its features run any system.
    pub const TOOLS: Self = Self {
        installers: &[install_systems, lessons::install_tools],
        register: |features, lab| {
            register::<LESSONS>(features, lab);
            register::<TOOLS>(features, lab);
        },
    };
    /// The code of [`Group::Pages`]. Its features run any system.
    pub const PAGES: Self = Self { installers: &[install_systems], register: register::<PAGES> };
    /// The code of [`Group::Code`].
    pub const CODE: Self = Self { installers: &[], register: register::<CODE> };
    /// The code of [`Group::Sequence`].
    pub const SEQUENCE: Self = Self { installers: &[], register: register::<SEQUENCE> };

    pub(crate) fn install(self) {
        self.installers.iter().for_each(|install| install());
    }

    pub(crate) fn register(self, features: &mut Registry, lab: &Lab) {
        (self.register)(features, lab);
    }
}

/// Installs what it takes to run and show any system.
fn install_systems() {
    install_texts();
    install_families();
    reduced::later::install();
}

fn install_texts() {
    crate::core::log::install();
    ha_lab_text::forms::setting::install();
}

fn install_families() {
    ha_lab_view::families::install();
    stage::families::install();
}

/// Registers the features of the main module.
pub fn register_main(features: &mut Registry, lab: &Lab) {
    register::<STAGE>(features, lab);
    if !lab.is_small_frame() {
        register::<LAB>(features, lab);
    }
}

// The sets of features. The first two are in the main module, and a small frame leaves out the second.
const STAGE: u8 = 0;
const LAB: u8 = 1;
const EMBED: u8 = 2;
const TOOLS: u8 = 3;
const PAGES: u8 = 4;
const CODE: u8 = 5;
const SEQUENCE: u8 = 6;
const MENUS: u8 = 7;
const LESSONS: u8 = 8;

/// Defines `register`, which registers one set. The set is a constant, so that no instance refers to another set's code.
macro_rules! features {
    ($($set:ident: $feature:ty,)*) => {
        fn register<const SET: u8>(features: &mut Registry, lab: &Lab) {
            let mut position = 0;
            $(
                position += 1;
                if SET == $set {
                    features.add::<$feature>(position, lab);
                }
            )*
        }
    };
}

// The order is that of the lists on the page. In other slots, a later feature replaces the content of an earlier one.
features! {
    STAGE: stage::Stage,
    LAB: upgrade::UpgradeBanner,
    LAB: store_warning::StoreWarning,
    LAB: stage::StageExtras,
    STAGE: captions::Captions,
    STAGE: announcer::Announcer,
    LAB: status::Status,
    LAB: panel::Panel,
    TOOLS: metrics::Metrics,
    STAGE: timeline::Timeline,
    TOOLS: glossary::Glossary,
    LAB: scenarios::Transfer,
    MENUS: scenarios::Scenarios,
    TOOLS: scenarios::FileOpener,
    TOOLS: scenarios::Thumbnails,
    TOOLS: search::Search,
    TOOLS: compare::Compare,
    LAB: faults::FaultsButton,
    MENUS: faults::Faults,
    MENUS: edit::Editor,
    LAB: edit::Controls,
    LAB: manager_switch::Buttons,
    TOOLS: manager_switch::Switcher,
    LAB: builder::BuildButton,
    TOOLS: builder::Builder,
    STAGE: data::Data,
    STAGE: partition::Partition,
    TOOLS: schedule::Schedule,
    STAGE: message_card::MessageCard,
    CODE: paper_raft::RaftStage,
    TOOLS: settings::Settings,
    CODE: code::CodePanel,
    TOOLS: text_view::TextView,
    TOOLS: share::Share,
    TOOLS: import::ImportButton,
    PAGES: import::Importer,
    TOOLS: help::Help,
    TOOLS: help::About,
    LAB: menu::Menus,
    TOOLS: spacetime::Diagram,
    TOOLS: predict::Predict,
    TOOLS: years::YearsDialog,
    TOOLS: weak_spots::WeakSpots,
    TOOLS: inspector::Inspector,
    LESSONS: lessons::Lessons,
    TOOLS: why::Causes,
    TOOLS: why::AnswerPanel,
    TOOLS: explain::Explainer,
    TOOLS: sequence::LiveSequence<false>,
    SEQUENCE: sequence::LiveSequence<true>,
    EMBED: embed::Embed,
    PAGES: calculator::LessonCalculator,
    PAGES: calculator::CalculatorPage,
    PAGES: drill::OnCall,
}
