//! The title of a step for undo and redo, and the notice that says what it did.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Target;
use ha_lab_systems::ha::service::Tier;
use ha_lab_text::edit::build as text;
use ha_lab_text::stage::tiers;
use ha_lab_text::{Lang, Names, about, edit};

use super::super::renumber::machines;
use super::{Builder, Step};
use crate::results::compare::changes;

/// Returns the title and the notice of a step that the builder has taken.
pub(super) fn describe(step: &Step, player: &Player, builder: &Builder) -> (String, String) {
    let (lang, old, new) = (builder.lang, player.scenario(), &builder.session.scenario);
    let (before, after) = (Names::in_scenario(old, player.world().config()), Names::in_scenario(new, &new.config(0)));
    let existing = machines(new);
    let is_gone = |(_, new): &&(Target, Option<Target>)| new.is_none_or(|new| !existing.contains(&new));
    let list = |names: &Names, targets: Vec<Target>| {
        let is_pod =
            |target: &Target| matches!(target, Target::App(_)) && old.kubernetes().or(new.kubernetes()).is_some();
        let names: Vec<String> =
            targets.into_iter().filter(|target| !is_pod(target)).map(|target| names.target(lang, target)).collect();
        names.join(if lang == Lang::En { ", " } else { "、" })
    };
    let added = list(&after, builder.added());
    let removed = list(&before, builder.old.iter().filter(is_gone).map(|(old, _)| *old).collect());
    let choice = |name: &str, value: &str| (about(lang, name, value), None);
    let (title, done) = match step {
        Step::AddMachine(Target::App(_), _) | Step::RemoveMachine(Target::App(_)) if new.kubernetes().is_some() => {
            let title =
                about(lang, lang.kubernetes().replicas, &super::machines::count(new, Target::App(0)).to_string());
            (title.clone(), Some(title))
        }
        Step::AddTier(_) | Step::AddBalancers(..) | Step::AddMachine(..) => (text::addition(lang, &added), None),
        Step::RemoveTier(_) | Step::RemoveMachine(_) => (edit::removal(lang, &removed), None),
        Step::Database(database) => choice(tiers::tier(lang, Tier::Database), database.name(lang)),
        Step::Balancers(product) => choice(tiers::tier(lang, Tier::LoadBalancers), &product.title),
        Step::Entry(entry) => choice(tiers::tier(lang, Tier::Ingress), entry.label(lang).name),
        Step::Move(target, zone) => {
            let (name, zone) = (after.target(lang, *target), zone.map(|zone| after.zone(lang, zone)));
            let action =
                zone.as_ref().map_or_else(|| lang.build().leave_zones.to_owned(), |zone| text::move_to(lang, zone));
            (about(lang, &name, &action), Some(text::moved(lang, &name, zone.as_deref())))
        }
        Step::AddZone => {
            let zone = after.zone(lang, new.network.zones.len() as u8 - 1);
            (text::addition(lang, &zone), Some(text::added(lang, &zone)))
        }
        Step::SpreadOverZones => (lang.build().spread.to_owned(), Some(lang.build().was_spread.to_owned())),
        Step::ReadReplicas(is_on) => {
            let t = lang.build();
            let (reads, done) =
                if *is_on { (t.from_replicas, t.replicas_serve) } else { (t.from_master, t.master_serves) };
            (about(lang, t.reads, reads), Some(done.to_owned()))
        }
        Step::RemoveZone(zone) => {
            let zone = before.zone(lang, *zone);
            (edit::removal(lang, &zone), Some(edit::removed(lang, &zone)))
        }
        Step::NameZone(zone, ..) => (text::configure(lang, &before.zone(lang, *zone)), None),
        Step::Router(_) | Step::Configure(_) => {
            let first = changes([old, new], lang).into_iter().next();
            let changed = first.map(|change| edit::changed(lang, change.name, &change.of[0], &change.of[1]));
            (changed.clone().unwrap_or_else(|| lang.texts().settings.to_owned()), changed)
        }
    };
    let sentences = [
        done,
        matches!(step, Step::AddZone).then(|| lang.build().drag.to_owned()),
        (!added.is_empty()).then(|| text::added(lang, &added)),
        builder.added().contains(&Target::Witness).then(|| text::witness(lang, &after.target(lang, Target::Witness))),
        (!removed.is_empty()).then(|| edit::removed(lang, &removed)),
        (old.view.eye_times && !new.view.eye_times).then(|| lang.build().lan.to_owned()),
    ];
    (title, sentences.into_iter().flatten().collect::<Vec<_>>().join(if lang == Lang::En { " " } else { "" }))
}
