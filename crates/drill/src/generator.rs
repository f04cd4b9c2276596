//! Generates a drill from its number: the system, the cause, its place and time, and the distractions.

use ha_lab_engine::scenario::{self, Scenario, Scheduled, SetError, Text};
use ha_lab_sim::{Domain, Rng};
use ha_lab_typed::yaml::Node;

use crate::catalog::{self, DESIGN_CHANGES, DISTRACTIONS, KUBERNETES_DISTRACTIONS, SYSTEMS};
use crate::file::{self, Error, Variables, in_scenario, list, pick, required, scalar, shuffle};
use crate::simulation::SECOND_US;
use crate::{Change, Clue, Kind, NEWEST_GENERATOR, Order, OwnAction, Ticket, Verb};

/// The number of causes to choose from at level 1. The other levels list all.
const EASY_CAUSES: usize = 5;
const MAX_HINTS: usize = 3;

/// An answer that the player can choose.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    pub id: String,
    pub text: Text,
}

/// A drill with its answer.
#[derive(Clone, Debug)]
pub struct Drill {
    pub ticket: Ticket,
    pub cause: Choice,
    /// The machines or zones that count as the place of the cause, the best answer first.
    pub places: Vec<String>,
    pub scenario: Scenario,
    /// The second in which the cause starts.
    pub fault_s: u32,
    /// The events that cause the outage.
    pub trigger: Vec<Scheduled>,
    /// The deployments and other changes that the team has recorded, harmless or not.
    pub changes: Vec<Change>,
    /// The changes that didn't cause the outage, each with the reason.
    pub harmless: Vec<(Change, Text)>,
    /// The kind's own log lines.
    pub logs: Vec<Change>,
    pub actions: Vec<OwnAction>,
    /// The machine whose network path the monitoring shares. Without one, it reaches every machine.
    pub(crate) monitored_from: Option<String>,
    /// The causes to choose from.
    pub causes: Vec<Choice>,
    /// The changes to the design to choose from, each with the scenario that it gives.
    pub preventions: Vec<(Choice, Scenario)>,
    /// The id of the one that prevents the outage.
    pub prevention: String,
    pub response: Vec<Order>,
    pub clues: Vec<Clue>,
    pub hints: Vec<Text>,
    pub story: Text,
    /// The weakness that was there before the trigger.
    pub defect: Option<Text>,
    pub evidence: Text,
    /// The name of the course's chapter about this cause.
    pub chapter: Option<String>,
}

impl Drill {
    pub fn generate(ticket: &Ticket) -> Result<Self, Error> {
        let kind = kind_of(ticket)?;
        let rng = &mut Rng::keyed(ticket.number.into(), Domain::Schedule, ticket.level.into(), ticket.generator.into());
        let (mut system, variables) = draw_system(&kind, rng)?;
        let root = file::parse(&variables.fill(&kind.source))?;
        system.seed = rng.below(1 << 32);
        let fault_s = 30 + rng.below(15) as u32;
        let mut scenario = apply(&system, &root, fault_s)?;
        let trigger = scenario.faults.scheduled.get(system.faults.scheduled.len()..).unwrap_or_default().to_vec();
        let mut changes = timed_texts(&root, "changes", &scenario, fault_s)?;
        let places = read_all(&root, "place", &|node| Ok(scalar(node)?.to_owned()))?;
        let drawn = distractions(&scenario, &variables, &places, rng);
        let drawn = drawn.iter().zip([12, 24]).take(usize::from(ticket.level) - 1);
        let drawn: Vec<_> = drawn.map(|(node, before_s)| (node, fault_s - before_s + rng.below(4) as u32)).collect();
        let mut harmless = Vec::new();
        for (node, start_s) in list(&root, "distractions").iter().map(|node| (node, fault_s)).chain(drawn) {
            file::check_keys(node, &["changes", "events", "why"])?;
            scenario = apply(&scenario, node, start_s)?;
            let (listed, why) =
                (timed_texts(node, "changes", &scenario, start_s)?, file::text(required(node, "why")?)?);
            harmless.extend(listed.iter().map(|change| (change.clone(), why.clone())));
            changes.extend(listed);
        }
        let mut preventions = preventions(&root, &scenario, fault_s)?;
        let prevention = preventions[0].0.id.clone();
        shuffle(&mut preventions, rng);
        let cause = Choice { id: kind.name.clone(), text: kind.title.clone() };
        let mut hints = read_all(&root, "hints", &file::text)?;
        hints.truncate(MAX_HINTS);
        let actions = OwnAction::read_all(&root, &scenario)?;
        Ok(Self {
            ticket: ticket.clone(),
            causes: causes(&cause, ticket, rng),
            cause,
            places,
            fault_s,
            trigger,
            changes,
            harmless,
            logs: timed_texts(&root, "logs", &scenario, fault_s)?,
            monitored_from: root.get("monitored_from").map(|node| file::machine(node, &scenario)).transpose()?,
            scenario,
            preventions,
            prevention,
            response: read_all(&root, "response", &|node| order(node, &actions))?,
            actions,
            clues: read_all(&root, "clues", &|node| Clue::read(scalar(node)?, node.line))?,
            hints,
            story: file::text(required(&root, "story")?)?,
            defect: root.get("defect").map(file::text).transpose()?,
            evidence: file::text(required(&root, "evidence")?)?,
            chapter: root.get("chapter").map(scalar).transpose()?.map(str::to_owned),
        })
    }
}

fn kind_of(ticket: &Ticket) -> Result<Kind, Error> {
    let Ticket { generator, level, .. } = *ticket;
    if catalog::kinds(generator).is_empty() {
        return Err(error!(
            0,
            "This drill is from version {generator} of the generator, and this release has versions 1 to {NEWEST_GENERATOR}.",
            "这次演练由第 {generator} 版生成器生成，而当前版本只有第 1 至 {NEWEST_GENERATOR} 版。"
        ));
    }
    let own = ticket.kind.as_deref().map(Kind::read).transpose()?;
    let kind = own.filter(|kind| kind.levels.contains(&level)).or_else(|| ticket.built_in_kind().cloned());
    kind.ok_or_else(|| error!(0, "There is no drill of level {level}.", "没有难度为 {level} 的演练。"))
}

/// Reads an order of the reference response, which may be one of the kind's own actions.
fn order(node: &Node, actions: &[OwnAction]) -> Result<Order, Error> {
    let text = scalar(node)?;
    let (name, on) = text.split_once(' ').unwrap_or((text, ""));
    let is_own = Verb::named(name).is_none() && actions.iter().any(|action| action.name == name);
    if is_own { Ok(Order::own(name, on.trim())) } else { Order::read(text, node.line) }
}

/// Reads a list of texts that each have a machine, and a time that counts from `start_s`.
fn timed_texts(node: &Node, key: &str, scenario: &Scenario, start_s: u32) -> Result<Vec<Change>, Error> {
    let read = |item: &Node| {
        let (offset_s, item) = file::timed(item)?;
        file::check_keys(item, &["machine", "en", "zh"])?;
        let machine = file::machine(required(item, "machine")?, scenario)?;
        Ok(Change { at_s: start_s.saturating_add_signed(offset_s), machine, text: file::text(item)? })
    };
    list(node, key).iter().map(read).collect()
}

fn read_all<T>(root: &Node, key: &str, read: &dyn Fn(&Node) -> Result<T, Error>) -> Result<Vec<T>, Error> {
    file::items(required(root, key)?).iter().map(read).collect()
}

/// Draws one of a kind's systems, and the variables of both.
fn draw_system(kind: &Kind, rng: &mut Rng) -> Result<(Scenario, Variables), Error> {
    let root = file::parse(&kind.source)?;
    let chosen = pick(rng, file::items(required(&root, "systems")?));
    let system = match chosen.text() {
        None => chosen.clone(),
        Some(name) => {
            let unknown = || {
                error!(
                    chosen.line,
                    "There is no system “{name}”; use shop, two-zones or kubernetes.",
                    "没有“{name}”这个系统，请用 shop、two-zones 或 kubernetes。"
                )
            };
            file::parse(SYSTEMS.iter().find(|(known, _)| *known == name).ok_or_else(unknown)?.1)?
        }
    };
    file::check_keys(&system, &["vary", "scenario"])?;
    let mut variables = Variables::default();
    variables.draw(&system, rng)?;
    variables.draw(&root, rng)?;
    let text = required(&system, "scenario")?;
    let scenario = scenario::read(&variables.fill(scalar(text)?));
    let scenario = scenario.map_err(|error| in_scenario(text.line + error.line() - 1, &error))?;
    if scenario.service.is_none() {
        return Err(error!(
            text.line,
            "A drill's system needs app servers and a database.", "演练的系统需要有应用服务器和数据库。"
        ));
    }
    Ok((scenario, variables))
}

/// Returns the scenario with the `set` and `events` of a node. Their times count from `start_s`.
fn apply(scenario: &Scenario, node: &Node, start_s: u32) -> Result<Scenario, Error> {
    let mut scenario = scenario.clone();
    for setting in list(node, "set") {
        let (line, text) = (setting.line, scalar(setting)?);
        let invalid = || error!(line, "“{text}” is not a valid KEY=VALUE.", "“{text}”不是有效的 KEY=VALUE。");
        let (key, value) = text.split_once('=').ok_or_else(invalid)?;
        let (document, _) =
            scenario::set_key(&scenario::to_value(&scenario), key, value).map_err(|error| match error {
                SetError::Yaml(error) => in_scenario(line, &error),
                SetError::Amount { .. } => invalid(),
            })?;
        scenario = scenario::read(&document.to_string()).map_err(|error| in_scenario(line, &error))?;
    }
    for event in list(node, "events") {
        let (offset_s, text) = file::timed(event)?;
        let at_us = Some(u64::from(start_s.saturating_add_signed(offset_s)) * SECOND_US);
        let actions =
            scenario::read_event(scalar(text)?, &scenario).map_err(|error| in_scenario(event.line, &error))?;
        scenario.faults.scheduled.extend(actions.into_iter().map(|action| Scheduled {
            at_us,
            between_us: None,
            action,
        }));
    }
    scenario::read(&scenario.to_json()).map_err(|error| in_scenario(node.line, &error))
}

/// Returns the distractions in a random order, without those at the place of the cause, which would make it ambiguous.
fn distractions(scenario: &Scenario, variables: &Variables, places: &[String], rng: &mut Rng) -> Vec<Node> {
    let source = if file::is_on_kubernetes(scenario) { KUBERNETES_DISTRACTIONS } else { DISTRACTIONS };
    let root = file::parse(&variables.fill(source)).expect("the distractions are valid");
    let is_elsewhere = |distraction: &&Node| {
        let mut machines =
            list(distraction, "changes").iter().filter_map(|it| file::timed(it).ok()?.1.get("machine")?.text());
        // A teacher's system may lack the variable that names the machine.
        machines.all(|machine| !machine.starts_with('$') && places.iter().all(|place| place != machine))
    };
    let mut all: Vec<Node> = file::items(&root).iter().filter(is_elsewhere).cloned().collect();
    shuffle(&mut all, rng);
    all
}

fn preventions(root: &Node, scenario: &Scenario, fault_s: u32) -> Result<Vec<(Choice, Scenario)>, Error> {
    let shared = file::parse(DESIGN_CHANGES).expect("the design changes are valid");
    read_all(root, "prevention", &|node| {
        let id = node.text().map_or_else(|| format!("line-{}", node.line), str::to_owned);
        let unknown = || error!(node.line, "There is no design change “{id}”.", "没有“{id}”这项设计改动。");
        let change = if node.text().is_some() { shared.get(&id).ok_or_else(unknown)? } else { node };
        file::check_keys(change, &["en", "zh", "set", "events"])?;
        let changed = apply(scenario, change, fault_s);
        let changed = changed.map_err(|error| Error { line: node.line, ..error })?;
        Ok((Choice { text: file::text(change)?, id }, changed))
    })
}

fn causes(cause: &Choice, ticket: &Ticket, rng: &mut Rng) -> Vec<Choice> {
    let others = ticket.possible_answers().into_iter().filter(|kind| kind.name != cause.id);
    let mut causes: Vec<Choice> =
        others.map(|kind| Choice { id: kind.name.clone(), text: kind.title.clone() }).collect();
    shuffle(&mut causes, rng);
    if ticket.level == 1 {
        causes.truncate(EASY_CAUSES - 1);
    }
    causes.push(cause.clone());
    shuffle(&mut causes, rng);
    causes
}
