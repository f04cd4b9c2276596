//! The log's sentences, for the main module. The page fetches them with its menus.

use ha_lab_sim::Event;
use ha_lab_systems::ha::Ha;
use ha_lab_text::{Lang, Names};

ha_lab_systems::on_demand! {
    pub fn sentence(lang: Lang, event: &Event<Ha>, names: &Names) -> String = ha_lab_text::event;
    pub fn announcement(lang: Lang, event: &Event<Ha>, names: &Names) -> Option<String> = ha_lab_text::announcement;
}
