//! The settings of machines and the network: names, zones, clocks, initially down machines, and random failures.

use ha_lab_engine::scenario::{Class, Geography, LivenessProbe, RandomFaults, StartLimit, Supervisor, Zone, to_value};
use ha_lab_text::{Lang, about, length, zone_choice};
use serde_json::{Value, json};

use crate::forms::schedule as schedule_form;
use crate::forms::settings::{ALL, Choice, Control, Form, Item, Unit, chosen, plain};
use crate::forms::targets::Targets;

/// Adds the fields of the supervisor.
pub(crate) fn supervisor(form: &mut Form, lang: Lang) {
    let o = lang.options();
    form.present("/machines/supervisor", o.supervisor, to_value(&Supervisor::default()));
    if form.value("/machines/supervisor").is_null() {
        return;
    }
    form.inner_options("/machines/supervisor", ALL);
    for (at, label, contents) in [
        ("/machines/supervisor/start_limit", o.start_limit, to_value(&StartLimit::default())),
        ("/machines/supervisor/liveness_probe", o.liveness_probe, to_value(&LivenessProbe::default())),
    ] {
        form.present(at, label, contents);
        form.inner_options(at, ALL);
    }
}

/// Adds the fields of the Machines page.
pub(crate) fn fields(form: &mut Form, lang: Lang) {
    let o = lang.options();
    for (base, link) in [("/network/between_nodes", o.between_nodes), ("/network/to_clients", o.to_clients)] {
        for field in form.options(base, ALL) {
            // The label names the latency bound, so use the explanation to name the link.
            field.label.explain = link.name;
        }
    }
    form.options("/network", ALL);
    form.options("/machines", ALL);
    if ["/system/cluster/manager", "/system/master_standby/decision/manager/ensemble"]
        .iter()
        .any(|manager| form.document().pointer(&format!("{manager}/zookeeper")).is_some())
    {
        form.inner_options("/machines/jvm", ALL);
    }
    supervisor(form, lang);
    let targets = Targets::of(form.document(), lang);
    names(form, &targets, lang);
    zones(form, &targets, lang);
    geography(form, &targets, lang);
    clocks(form, &targets, lang);
    let down = "/machines/down";
    let choices = targets.members(&targets.physical(), form.value(down));
    form.add(down, lang.schedule_options().down, Control::Set(choices, None), false);
    let assumed = "/machines/assumed";
    if form.value(assumed).as_array().is_some_and(|machines| !machines.is_empty()) {
        let choices = targets.members(&targets.machines(), form.value(assumed));
        form.add(assumed, lang.schedule_options().assumed, Control::Set(choices, None), false);
    }
}

/// Adds the list of custom machine names.
fn names(form: &mut Form, targets: &Targets, lang: Lang) {
    let s = lang.schedule_options();
    let all = "/machines/names";
    let given = form.value(all).as_array().map_or(&[][..], Vec::as_slice);
    let machines: Vec<Value> = targets.machines().iter().map(to_value).collect();
    let next = machines.iter().find(|machine| given.iter().all(|entry| entry["on"] != **machine)).or(machines.first());
    let name = (1..=given.len() + 1)
        .map(|number| format!("db-{number}"))
        .find(|name| given.iter().all(|entry| entry["name"] != **name));
    let item = json!({ "on": next, "name": name });
    form.list(all, s.names, item, &mut |form, at, _| {
        let (on, name) = (format!("{at}/on"), format!("{at}/name"));
        let choices = targets.choices(&targets.machines(), form.value(&on));
        let title = name_of(&choices, form.value(&on));
        form.add(&on, s.named, Control::Choice(choices), true);
        form.add(&name, s.own_name, Control::Text(false), true);
        Item { title, folds: true, ..Item::default() }
    });
}

fn zones(form: &mut Form, targets: &Targets, lang: Lang) {
    let s = lang.schedule_options();
    let all = "/network/zones";
    form.list(all, s.zones, json!([]), &mut |form, at, index| {
        let choices = targets.members(&targets.physical(), form.value(at));
        form.add(at, s.zone_of, Control::Set(choices, Some(all.to_owned())), true);
        let (place, labels) = (format!("/network/geography/zones/{index}"), lang.service_options());
        form.add(&format!("{place}/name"), labels.zone_name, Control::Text(false), true);
        form.add(&format!("{place}/region"), labels.region, Control::Text(false), true);
        Item { title: zone_choice(lang, index + 1, &[]), ..Item::default() }
    });
}

/// Adds the latencies between zones.
fn geography(form: &mut Form, targets: &Targets, lang: Lang) {
    let (s, at) = (lang.service_options(), "/network/geography");
    let zones = targets.scenario.network.zones.len();
    if zones == 0 && form.value(at).is_null() {
        return;
    }
    form.present(at, s.geography, to_value(&Geography::default()));
    form.inner_options(at, ALL);
    form.present("/network/geography/zones", s.zone_names, to_value(&vec![Zone::default(); zones]));
    let links = "/network/geography/links";
    if zones > 1 || form.value(links).get(0).is_some() {
        form.list(links, s.zone_links, json!({ "between": [0, 1], "latency_us": 5_000 }), &mut |form, at, _| {
            let ends = [0, 1].map(|end| schedule_form::zone(form, &format!("{at}/between/{end}"), targets, lang));
            form.inner_options(at, ALL);
            Item { title: ends.join(" ↔ "), folds: true, ..Item::default() }
        });
    }
}

fn clocks(form: &mut Form, targets: &Targets, lang: Lang) {
    let s = lang.schedule_options();
    let all = "/machines/clocks";
    let machines: Vec<Value> = targets.machines().iter().map(to_value).collect();
    let listed = |machine: &&Value| {
        form.document()
            .pointer(all)
            .and_then(Value::as_array)
            .is_some_and(|all| all.iter().any(|entry| entry["on"] == **machine))
    };
    let next = machines.iter().find(|machine| !listed(machine)).or(machines.first()).cloned().unwrap_or_default();
    let item = json!({ "on": next, "offset_us": 0, "rate_ppb": 0 });
    form.list(all, s.clocks, item, &mut |form, at, _| {
        let on = format!("{at}/on");
        let choices = targets.choices(&targets.machines(), form.value(&on));
        let title = name_of(&choices, form.value(&on));
        form.add(&on, s.clock_of, Control::Choice(choices), true);
        form.inner_options(at, ALL);
        let shown = |field: &str, unit: Unit| {
            let value = form.value(&format!("{at}/{field}"));
            (value != &json!(0)).then(|| format!("{} {}", unit.show(value), unit.name(lang.texts())))
        };
        let summary = [shown("offset_us", Unit::Seconds), shown("rate_ppb", Unit::Drift)];
        let summary: Vec<String> = summary.into_iter().flatten().collect();
        Item { title: about(lang, &title, &summary.join(" · ")), folds: true, ..Item::default() }
    });
}

/// Adds the list of random failures.
pub(crate) fn random_failures(form: &mut Form, lang: Lang) {
    let (o, a) = (lang.options(), lang.actions());
    let targets = Targets::of(form.document(), lang);
    let mut first = RandomFaults::default();
    if targets.has(Class::KubernetesNodes) {
        first.on = Class::KubernetesNodes;
    }
    form.list("/faults/random", o.random_failures, to_value(&first), &mut |form, at, _| {
        let classes = [
            (Class::Data, o.data_nodes),
            (Class::All, o.every_machine),
            (Class::Witness, o.witness),
            (Class::Proxies, o.proxies),
            (Class::Dns, o.dns),
            (Class::Fencer, o.stonith),
            (Class::Storage, o.shared_storage),
            (Class::Balancers, lang.pool_options().balancers),
            (Class::Members, o.members),
            (Class::Sentinels, o.by_sentinels),
            (Class::LoadBalancers, lang.service_options().load_balancers),
            (Class::Apps, lang.service_options().tiers),
            (Class::Caches, lang.service_options().cache),
            (Class::KubernetesNodes, lang.kubernetes_options().kubernetes_nodes),
        ];
        let on = format!("{at}/on");
        let is_offered = |class: Class| targets.has(class) || form.value(&on) == &to_value(&class);
        let classes: Vec<Choice> = classes
            .into_iter()
            .filter(|(class, _)| is_offered(*class))
            .map(|(class, label)| Choice::new(label, to_value(&class)))
            .collect();
        let kinds = vec![
            plain("machine_crash", a.machine_crash),
            plain("process_crash", a.process_crash),
            plain("power_loss", a.power_loss),
            plain("freeze", a.freeze),
        ];
        let kind = format!("{at}/kind");
        let title = about(lang, &name_of(&kinds, form.value(&kind)), &name_of(&classes, form.value(&on)));
        let lead = form.value(&format!("{at}/mttf_us")).as_u64().map_or_else(String::new, |mttf| length(lang, mttf));
        form.add(&on, o.fails, Control::Choice(classes), true);
        form.add(&kind, o.failure_kind, Control::Choice(kinds), true);
        form.inner_options(at, ALL);
        form.add(&format!("{at}/distribution"), o.distribution, Control::Choice(distributions(lang)), true);
        Item { lead, title, folds: true }
    });
}

/// Returns the choices of distribution for random times.
pub(crate) fn distributions(lang: Lang) -> Vec<Choice> {
    let o = lang.options();
    vec![plain("exponential", o.exponential), plain("fixed", o.fixed)]
}

/// Returns the name of the choice that matches `value`.
pub(crate) fn name_of(choices: &[Choice], value: &Value) -> String {
    chosen(choices, value).map_or_else(String::new, |index| choices[index].name.clone().into_owned())
}
