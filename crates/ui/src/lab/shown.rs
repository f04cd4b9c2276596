//! What is open on the page: a tab, a dialog, and a file that cannot be used.

use ha_lab_engine::scenario::Problem;
use ha_lab_sim::MachineId;
use ha_lab_typed::NoText;
use ha_lab_view::form;

/// What the inspector shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tab {
    /// The story in sentences.
    Log,
    /// The selected machine.
    Node,
    /// Its messages.
    Messages,
    /// What theory says of it all.
    Theory,
}

/// Which events the log shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Filter {
    /// Turns of the story.
    Story,
    /// Faults and machines.
    Faults,
    /// Changes of role.
    Roles,
    /// Messages.
    Messages,
    /// Requests of the clients.
    Requests,
    /// Everything there is.
    All,
}

/// What is open above the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialog {
    /// Scenarios to choose from, files to open and save.
    Scenarios,
    /// Every option.
    Settings(form::Page),
    /// Every fault, on this machine first.
    Faults(MachineId),
    /// The address of this moment, to be sent on.
    Link,
    /// The whole story of the scenario.
    Story,
    /// From this system to years.
    Years,
    /// The course, famous outages and lessons.
    Course,
    /// A lesson of one's own.
    Lesson,
    /// The terms of the field.
    Words,
    /// What big words mean, side by side.
    Runs,
    /// Another run beside this one.
    WhatIf,
    /// How to use the lab.
    Help,
}

/// Why a file that was opened is not played.
#[derive(Clone, Debug)]
pub enum Unusable {
    /// It has no text.
    NoText(NoText),
    /// This is wrong with the scenario in it.
    Wrong(Vec<Problem>),
    /// This is wrong with the lesson in it.
    Lesson(Vec<Problem>),
    /// This is wrong with the moment in it.
    Moment(Vec<Problem>),
}
