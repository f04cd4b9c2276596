//! What an author gives the reader of an embedded lab: buttons for events, and one control for a setting.

use ha_lab_sim::limits::MACHINES;
use ha_lab_systems::ha::options::{Field, HasOptions, length, part};
use serde::{Deserialize, Serialize};

use super::{Action, Text};

/// The most buttons in a scenario.
pub(super) const MAX_BUTTONS: usize = 6;

/// The most values of a control.
const MAX_VALUES: usize = 12;

/// A button of an embedded lab.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct EventButton {
    /// The label that the reader sees.
    pub label: Text,
    /// The actions that the button triggers. The button is disabled while none of them is possible.
    #[serde(rename = "do")]
    pub actions: Vec<Action>,
}

/// A switch or a slider of an embedded lab. Changing it starts the run again.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct SettingControl {
    /// The label that the reader sees.
    pub label: Text,
    /// The key of the setting in YAML, such as `database.synchronous_mode`.
    pub setting: String,
    /// The values that the reader can choose from, written as in YAML. Two values give a switch, and more give a slider.
    pub values: Vec<String>,
    /// A label for each entry of `values`, which the reader sees in place of the value.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub labels: Vec<Text>,
}

impl HasOptions for EventButton {
    const OPTIONS: &'static [Field] = &[part::<Text>("label"), length("do", MACHINES)];
}

impl HasOptions for SettingControl {
    const OPTIONS: &'static [Field] = &[
        part::<Text>("label"),
        length("setting", 200),
        length("values", MAX_VALUES),
        length("values[]", 200),
        length("labels", MAX_VALUES),
        part::<Text>("labels[]"),
    ];
}
