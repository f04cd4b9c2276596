//! The areas of the picture that an author clicks, to leave something out or bring it back.

use ha_lab_engine::scenario::{Drawing, StagePart, Target};
use ha_lab_sim::MachineId;
use ha_lab_text::families::cluster::manager;
use ha_lab_text::stage::drawing;

use super::Declaration;
use crate::drawing::geometry::Rect;
use crate::stage::View;

/// An area to click.
#[derive(Clone, Debug, PartialEq)]
pub struct Pick {
    /// Its bounds.
    pub rect: Rect,
    /// The name of what is in it.
    pub name: String,
    /// Whether that is left out.
    pub is_hidden: bool,
    /// What a click does.
    pub change: Declaration,
}

/// Returns the areas of a stage that shows the whole system.
pub fn picks(view: View, chosen: &Drawing) -> Vec<Pick> {
    let (layout, lang) = (view.player.run().layout(), view.lang);
    let of_machines = |rect, name, machines: &[MachineId]| {
        let targets: Vec<Target> = machines.iter().map(|machine| Target::of(layout, *machine)).collect();
        let is_hidden = targets.iter().all(|target| chosen.hide.contains(target));
        Pick { rect, name, is_hidden, change: Declaration::ToggleMachines(targets) }
    };
    let frame = view.stage.manager.as_deref();
    let is_boxed = |machine| frame.is_some_and(|frame| frame.members.iter().any(|(member, _)| *member == machine));
    let mut picks = Vec::new();
    for card in view.picture().cards.into_iter().filter(|card| !is_boxed(card.machine)) {
        // A collapsed card stands for several machines.
        let own = view.stage.places.iter().filter(|place| place.rect == card.rect).map(|place| place.machine);
        picks.push(of_machines(card.rect, card.name, &own.collect::<Vec<_>>()));
    }
    let Some((frame, content)) = frame.zip(view.manager_box()) else { return picks };
    let whole = of_machines(frame.header, manager::texts(lang).title.to_owned(), &layout.members);
    let around =
        |one: Rect, other: Rect| Rect { w: one.right().max(other.right()) - one.x, h: other.bottom() - one.y, ..one };
    let servers =
        frame.members.iter().map(|(_, card)| *card).reduce(around).map(|rect| (StagePart::ManagerServers, rect));
    picks.extend(content.sections.into_iter().chain(servers).map(|(part, rect)| Pick {
        rect,
        name: drawing::part(lang, part).to_owned(),
        is_hidden: whole.is_hidden || chosen.hide_parts.contains(&part),
        change: if whole.is_hidden { whole.change.clone() } else { Declaration::TogglePart(part) },
    }));
    picks.extend(frame.has_header().then_some(whole));
    picks
}

/// Returns the parts that a system's picture has.
pub fn parts(config: &ha_lab_systems::ha::Config) -> Vec<StagePart> {
    let rows = crate::families::cluster::manager::sections(config).map(|(part, _)| part);
    let has = |part: &StagePart| match part {
        StagePart::ManagerServers => true,
        StagePart::Shards | StagePart::Copies => config.shards() > 1,
        StagePart::Tokens => config.agent().is_none(),
        part => rows.contains(part),
    };
    StagePart::ALL.into_iter().filter(|part| config.cluster().is_some() && has(part)).collect()
}
