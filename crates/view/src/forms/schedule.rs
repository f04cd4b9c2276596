//! The settings for scheduled and recurring faults.
//!
//! Each scheduled entry has a time (fixed, or random within a range), an action and a target. Changing the action keeps
//! the target if the new action accepts it.

use ha_lab_engine::scenario::{Action, RandomFaults, Setting, Target, to_value};
use ha_lab_systems::ha::action::{ANY, Group, Menu, TargetsMut};
use ha_lab_systems::ha::kubernetes::Release;
use ha_lab_systems::ha::options::FieldType;
use ha_lab_text::{Label, Lang, about, action_label, length, within, zone_choice};
use serde_json::{Value, json};

use crate::forms::actions::is_offered;
use crate::forms::machines::{distributions, name_of};
use crate::forms::settings::{Choice, Control, Form, Item, Unit, variant};
use crate::forms::targets::Targets;

const ALL: &str = "/faults/scheduled";
/// The default time of the first entry, and the default gap between entries.
const FIRST_US: u64 = 10_000_000;
const DEFAULT_GAP_US: u64 = 5_000_000;

/// Adds the fields of the Schedule page.
pub(crate) fn fields(form: &mut Form, lang: Lang) {
    let targets = Targets::of(form.document(), lang);
    let scheduled = form.document().pointer(ALL).and_then(Value::as_array);
    let last = scheduled.into_iter().flatten().filter_map(|entry| times(entry).1.as_u64()).max();
    let at_us = last.map_or(FIRST_US, |last| last.saturating_add(DEFAULT_GAP_US));
    let first = targets.first();
    let item = json!({ "at_us": at_us, "do": { "machine_crash": { "on": first } } });
    form.list(ALL, lang.options().schedule, item, &mut |form, at, _| entry(form, at, &targets, lang));
}

/// Adds the list of faults that recur at random.
pub(crate) fn recurring(form: &mut Form, lang: Lang) {
    let o = lang.options();
    let targets = Targets::of(form.document(), lang);
    let first = targets.first();
    let RandomFaults { mttf_us, mttr_us, distribution, .. } = RandomFaults::default();
    let item = json!({
        "do": { "slow": { "on": first, "permille": 10_000 } },
        "mttf_us": mttf_us, "mttr_us": mttr_us, "distribution": to_value(&distribution),
    });
    form.list("/faults/recurring", o.recurring, item, &mut |form, at, _| {
        let lead = form.value(&format!("{at}/mttf_us")).as_u64().map_or_else(String::new, |mttf| length(lang, mttf));
        let title = action(form, &format!("{at}/do"), &targets, |action| action.undo().is_some(), lang);
        form.inner(at, &[("mttf_us", o.comes_after, Unit::Seconds), ("mttr_us", o.lasts, Unit::Seconds)]);
        form.add(&format!("{at}/distribution"), o.distribution, Control::Choice(distributions(lang)), true);
        Item { lead, title, folds: true }
    });
}

/// Returns an entry's earliest and latest time. They are null if the entry has none.
fn times(entry: &Value) -> (&Value, &Value) {
    match &entry["between_us"] {
        Value::Null => (&entry["at_us"], &entry["at_us"]),
        between => (&between[0], &between[1]),
    }
}

fn entry(form: &mut Form, at: &str, targets: &Targets, lang: Lang) -> Item {
    let s = lang.schedule_options();
    let entry = form.value(at);
    let (lo, hi) = times(entry);
    let is_random = !entry["between_us"].is_null();
    // The current choice keeps the entry unchanged. The other choice converts its times.
    let when = |random: bool| match (random == is_random, random) {
        (true, _) => entry.clone(),
        (_, true) => json!({ "between_us": [lo, later(lo)], "do": entry["do"] }),
        (_, false) => json!({ "at_us": lo, "do": entry["do"] }),
    };
    let time_choices = vec![Choice::new(s.at_fixed, when(false)), Choice::new(s.at_random, when(true))];
    let shown = |us: &Value| us.as_u64().map_or_else(|| Unit::Seconds.show(us), |us| length(lang, us));
    let lead = if is_random { format!("{} – {}", shown(lo), shown(hi)) } else { shown(lo) };
    form.add(at, s.when, Control::Choice(time_choices), true);
    form.inner(at, &[("at_us", s.at, Unit::Seconds)]);
    form.inner(&format!("{at}/between_us"), &[("0", s.earliest, Unit::Seconds), ("1", s.latest, Unit::Seconds)]);
    let title = action(form, &format!("{at}/do"), targets, |_| true, lang);
    Item { lead, title, folds: true }
}

/// Returns the default end of a time range that starts at `us`.
fn later(us: &Value) -> Value {
    us.as_u64().map_or_else(|| us.clone(), |us| json!(us.saturating_add(DEFAULT_GAP_US)))
}

/// Adds an action's fields, and returns its one-line summary.
fn action(form: &mut Form, at: &str, targets: &Targets, is_allowed: impl Fn(&Action) -> bool, lang: Lang) -> String {
    let s = lang.schedule_options();
    let current = form.value(at);
    let mut kinds = kinds(current, targets, lang);
    kinds.retain(|(action, kind)| is_allowed(action) || variant(&kind.contents) == variant(current));
    let mut template = kinds
        .iter()
        .find(|(_, kind)| variant(&kind.contents) == variant(current))
        .map(|(template, _)| template.clone());
    let kinds: Vec<Choice> = kinds.into_iter().map(|(_, kind)| kind).collect();
    let (tag, kind) = (variant(current).to_owned(), name_of(&kinds, current));
    form.add(at, s.what, Control::Choice(kinds), true);
    let base = format!("{at}/{tag}");
    let mut summary = Vec::new();
    let mut target = |form: &mut Form, field: &str, label: Label, candidates: &[Target]| {
        let at = format!("{base}/{field}");
        let choices = targets.choices(candidates, form.value(&at));
        summary.push(within(lang, &name_of(&choices, form.value(&at))));
        form.add(&at, label, Control::Choice(choices), true);
    };
    match template.as_mut().map(|action| action.row(ANY, ANY).targets) {
        Some(TargetsMut::Machine(_)) if tag == "service_crash" => target(form, "on", s.on, &targets.subjects_of(&tag)),
        Some(TargetsMut::Machine(_)) => target(form, "on", s.on, &targets.fallible()),
        Some(TargetsMut::Node(_)) => target(form, "on", s.on, &targets.subjects_of(&tag)),
        Some(TargetsMut::Server(_)) => target(form, "on", s.on, &targets.servers()),
        Some(TargetsMut::Way(..)) => {
            target(form, "from", s.from, &targets.linked());
            target(form, "to", s.to, &targets.linked());
        }
        Some(TargetsMut::Link(_)) => {
            target(form, "between/0", s.one_end, &targets.linked());
            target(form, "between/1", s.other_end, &targets.linked());
        }
        Some(TargetsMut::Request(..)) => {
            let clients =
                targets.machines().into_iter().filter(|machine| matches!(machine, Target::ClientGroup(_))).collect();
            for (field, label, candidates) in [("from", s.from, clients), ("on", s.on, targets.data())] {
                if !form.value(&format!("{base}/{field}")).is_null() {
                    target(form, field, label, &candidates);
                }
            }
        }
        Some(TargetsMut::Heir(_)) => {
            switchover_target(form, &format!("{base}/to"), targets, lang);
            summary.extend(
                form.document().pointer(&format!("{base}/to")).filter(|to| !to.is_null()).map(|to| targets.name(to)),
            );
        }
        Some(TargetsMut::Groups(_)) => summary.push(partition(form, &format!("{base}/groups"), targets, lang)),
        Some(TargetsMut::Zone(_)) => summary.push(zone(form, &format!("{base}/zone"), targets, lang)),
        Some(TargetsMut::ZoneLink(..)) => {
            summary.extend([0, 1].map(|end| zone(form, &format!("{base}/between/{end}"), targets, lang)));
        }
        Some(TargetsMut::Network) if tag == "set" => summary.push(setting(form, &base, targets, lang)),
        Some(TargetsMut::Shard(_)) => summary.push(shard(form, &format!("{base}/shard"), lang)),
        Some(
            TargetsMut::Nodes
            | TargetsMut::Manager
            | TargetsMut::Clients
            | TargetsMut::Client
            | TargetsMut::Network
            | TargetsMut::Schedule,
        )
        | None => {}
    }
    amounts(form, &base, &tag, lang);
    let is_one_way = form.value(&format!("{base}/both_ways")) == &json!(false);
    let link = if is_one_way { " → " } else { " ↔ " };
    let kind = if form.value(&format!("{base}/full")) == &json!(false) { lang.actions().disk_room.name } else { &kind };
    about(lang, kind, &summary.join(link))
}

/// Adds an action's parameters.
fn amounts(form: &mut Form, base: &str, tag: &str, lang: Lang) {
    let s = lang.schedule_options();
    let at = |field: &str| format!("{base}/{field}");
    let one_of_two = |no: Label, yes: Label| vec![Choice::new(no, json!(false)), Choice::new(yes, json!(true))];
    form.add(&at("both_ways"), s.both_ways, Control::Flag, true);
    let data = ha_lab_text::data::texts(lang);
    form.add(&at("value"), Label { name: data.value, explain: data.value_explain }, Control::Text(false), true);
    form.add(&at("delayed"), Label { name: data.delay, explain: data.delay_explain }, Control::Flag, true);
    form.add(&at("full"), s.disk, Control::Choice(one_of_two(s.has_room, s.is_full)), true);
    form.add(&at("hang"), s.requests, Control::Choice(one_of_two(s.requests_fail, s.requests_hang)), true);
    let releases = [Release::Working, Release::Crashing, Release::Failing].map(|release| Choice {
        group: "",
        name: ha_lab_text::families::kubernetes::release(lang, release).into(),
        explain: "",
        contents: to_value(&release),
    });
    form.add(&at("release"), lang.kubernetes_options().rollout, Control::Choice(releases.into()), true);
    let permille = if tag == "load" { s.load } else { s.takes };
    form.inner(
        base,
        &[
            ("permille", permille, Unit::Times),
            ("ppm", s.lost, Unit::Ppm),
            ("apps", lang.service_options().app_nodes, Unit::Count),
            ("latency_us", s.longer_by, Unit::Ms),
            ("jitter_us", s.jitter, Unit::Ms),
            ("by_us", s.jumps_by, Unit::Seconds),
            ("apply_us", lang.options().apply_write, Unit::Seconds),
            ("ppb", s.gains, Unit::Drift),
        ],
    );
}

/// Adds the choice of a setting and its new value, and returns the setting's name.
fn setting(form: &mut Form, at: &str, targets: &Targets, lang: Lang) -> String {
    use ha_lab_text::forms::setting::{label, name, subject};
    let current = form.value(at);
    let chosen = current["option"].as_str().and_then(Setting::at);
    let choice = |(option, value)| {
        let to = Setting::field(option).when_on.map_or_else(|| to_value(&value), Value::from);
        let contents =
            if chosen == Some(option) { current.clone() } else { json!({ "option": option.path(), "to": to }) };
        Choice { group: subject(lang, option), name: name(lang, option).into(), explain: "", contents }
    };
    form.add(
        at,
        lang.actions().set,
        Control::Choice(targets.scenario.settings().into_iter().map(choice).collect()),
        true,
    );
    let Some(option) = chosen else { return String::new() };
    let control = match option.field().holds {
        FieldType::Number { unit, .. } if !current["to"].is_boolean() => Control::Number(unit.into()),
        _ => Control::Flag,
    };
    form.add(&format!("{at}/to"), label(lang, option), control, true);
    name(lang, option)
}

/// Adds the target of a switchover.
fn switchover_target(form: &mut Form, at: &str, targets: &Targets, lang: Lang) {
    let s = lang.schedule_options();
    let nodes: Vec<Target> = targets.data().into_iter().filter(|target| target.is_place()).collect();
    let mut choices = vec![Choice::new(s.most_advanced, Value::Null)];
    choices.extend(targets.choices(&nodes, form.value(at)));
    form.add(at, s.heir, Control::Choice(choices), true);
}

/// Adds a partition's groups and their members, and returns its summary.
fn partition(form: &mut Form, at: &str, targets: &Targets, lang: Lang) -> String {
    let s = lang.schedule_options();
    let groups = form.value(at).as_array().cloned().unwrap_or_default();
    let with_groups =
        |count: usize| resized(&groups, count, &targets.physical().iter().map(to_value).collect::<Vec<_>>());
    let counts = [s.two_groups, s.three_groups, s.four_groups];
    let counts = counts.iter().zip(2..).map(|(label, count)| Choice::new(*label, with_groups(count))).collect();
    form.add(at, s.groups, Control::Choice(counts), true);
    let labels = [s.first_group, s.second_group, s.third_group, s.fourth_group];
    let mut sides = Vec::new();
    for (index, group) in groups.iter().enumerate() {
        let choices = targets.members(&targets.linked(), group);
        let label = labels[index.min(labels.len() - 1)];
        form.add(&format!("{at}/{index}"), label, Control::Set(choices, Some(at.to_owned())), true);
        let names: Vec<String> = targets.names(group).iter().map(|name| within(lang, name)).collect();
        sides.push(names.join(" + "));
    }
    sides.join(" | ")
}

/// Resizes a partition to `count` groups. Empty groups are invalid, so a new group gets an unassigned machine, or else
/// one from the largest group.
fn resized(groups: &[Value], count: usize, machines: &[Value]) -> Value {
    let mut groups: Vec<Vec<Value>> =
        groups.iter().map(|group| group.as_array().cloned().unwrap_or_default()).collect();
    groups.truncate(count);
    while groups.len() < count {
        let free = machines.iter().find(|machine| groups.iter().all(|group| !group.contains(machine))).cloned();
        let largest = groups.iter_mut().filter(|group| group.len() > 1).max_by_key(|group| group.len());
        let first = free.or_else(|| largest.and_then(Vec::pop));
        groups.push(first.into_iter().collect());
    }
    groups.into_iter().map(Value::Array).collect()
}

/// Adds the choice of zone, and returns the selected zone's name.
pub(crate) fn zone(form: &mut Form, at: &str, targets: &Targets, lang: Lang) -> String {
    let zones = &targets.scenario.network.zones;
    let current = form.value(at);
    let named = |(index, zone): (usize, &Vec<Target>)| Choice {
        group: "",
        name: zone_choice(lang, index + 1, &targets.names(&to_value(zone))).into(),
        explain: "",
        contents: json!(index),
    };
    let mut choices: Vec<Choice> = zones.iter().enumerate().map(named).collect();
    if at.ends_with("/move_traffic/zone") {
        choices.push(Choice::new(lang.service_options().all_zones, Value::Null));
    }
    let number = current.as_u64().map_or(0, |zone| zone as usize);
    if number >= zones.len() {
        let name = ha_lab_text::missing_choice(lang, &zone_choice(lang, number + 1, &[]));
        choices.push(Choice { group: "", name: name.into(), explain: "", contents: current.clone() });
    }
    let summary = name_of(&choices, current);
    form.add(at, lang.schedule_options().zone, Control::Choice(choices), true);
    summary
}

/// Adds the choice of shard, and returns the selected shard's name.
fn shard(form: &mut Form, at: &str, lang: Lang) -> String {
    let shards = form.value("/system/cluster/data/workers/shards").as_u64().unwrap_or(1) as u8;
    let current = form.value(at);
    let shard_name = |shard| ha_lab_text::families::cluster::cards::shard(lang, shard);
    let choice = |name: String, contents| Choice { group: "", name: name.into(), explain: "", contents };
    let mut choices: Vec<Choice> = (0..shards).map(|number| choice(shard_name(number), json!(number))).collect();
    if let Some(number) = current.as_u64().filter(|number| *number >= u64::from(shards)) {
        let name = shard_name(u8::try_from(number).unwrap_or(u8::MAX - 1));
        choices.push(choice(ha_lab_text::missing_choice(lang, &name), current.clone()));
    }
    let summary = name_of(&choices, current);
    form.add(at, lang.schedule_options().shard, Control::Choice(choices), true);
    summary
}

/// Returns an action's target, or the first if it has two.
fn target_of(action: &Value) -> Option<&Value> {
    let options = action.as_object()?.values().next()?;
    [options.get("on"), options.get("from"), options.pointer("/between/0"), options.get("to")]
        .into_iter()
        .flatten()
        .find(|target| !target.is_null())
}

/// Returns the actions that apply to this system, with default parameters. The current action is always included.
fn kinds(current: &Value, targets: &Targets, lang: Lang) -> Vec<(Action, Choice)> {
    let keep = |among: &[Target]| {
        let kept = target_of(current).and_then(|current| among.iter().find(|target| to_value(*target) == *current));
        kept.or(among.first()).copied().unwrap_or(Target::Master)
    };
    let (on, end) = (keep(&targets.fallible()), keep(&targets.linked()));
    // The other end of a link defaults to the last machine that isn't `end`.
    let other = targets.physical().into_iter().rev().find(|machine| *machine != end).unwrap_or(on);
    let (node, server) = (keep(&targets.data()), keep(&targets.servers()));
    let menu = Menu { on, other, node, server, heir: None, zones: 2, shards: 1 };
    let is_offered = |action: &Action| match action {
        Action::ZoneDown { .. } | Action::ZoneUp { .. } => !targets.scenario.network.zones.is_empty(),
        Action::CutZones { .. } | Action::MendZones { .. } => targets.scenario.network.zones.len() > 1,
        Action::MoveTraffic { .. } | Action::DrainZone { .. } | Action::ReadyZone { .. } => {
            is_offered(action, &targets.layout) && !targets.scenario.network.zones.is_empty()
        }
        Action::ServiceCrash { .. } => !targets.subjects_of("service_crash").is_empty(),
        Action::AddMember { .. }
        | Action::RemoveMember { .. }
        | Action::ForceNewCluster { .. }
        | Action::ManagerFull { .. } => targets.shape.has_ensemble(),
        Action::Promote { .. } if targets.shape.has_ensemble() => false,
        _ if ha_lab_engine::families::rules_out(action, &targets.scenario.config(0)).is_some() => false,
        Action::Add { .. } | Action::Insert { .. } | Action::Skip { .. } => true,
        Action::PauseApply { .. } | Action::ResumeApply { .. } | Action::LargeWrite { .. } | Action::Reinit { .. } => {
            action.suits(&targets.scenario.config(0))
        }
        _ if action.descriptor().needs_agent => targets.scenario.config(0).agent().is_some(),
        Action::RestoreBackup { .. } => targets.scenario.has_backups(),
        _ => is_offered(action, &targets.layout),
    };
    let entry = |(group, amounts): (Group, Vec<Action>)| {
        let mut action = amounts.into_iter().next()?;
        let tag = variant(&to_value(&action)).to_owned();
        if let (TargetsMut::Node(on), _) | (TargetsMut::Machine(on), "service_crash") =
            (action.row(ANY, ANY).targets, tag.as_str())
        {
            *on = keep(&targets.subjects_of(&tag));
        }
        let contents = to_value(&action);
        let is_current = variant(&contents) == variant(current);
        let choice = Choice::new(*action_label(lang, &action), if is_current { current.clone() } else { contents });
        (is_current || is_offered(&action)).then(|| (action, choice.under(group_name(group, lang))))
    };
    let both = Action::listed(Menu { on: end, ..menu }).into_iter().zip(Action::listed(menu));
    both.map(|(on_link, on_machine)| if on_link.0 == Group::Network { on_link } else { on_machine })
        .filter_map(entry)
        .collect()
}

fn group_name(group: Group, lang: Lang) -> &'static str {
    let t = lang.schedule_texts();
    match group {
        Group::Machines => t.group_machines,
        Group::Disk => t.group_disk,
        Group::Network => t.group_network,
        Group::Clock => t.group_clock,
        Group::Service => t.group_service,
        Group::Orders => t.group_orders,
    }
}
