//! Generates a drill from its number: the system, the cause, its place and time, and the distractions.

use ha_lab_engine::lesson::Student;
use ha_lab_engine::scenario::{self, ReadError, Scenario, Scheduled, SetError, Text};
use ha_lab_sim::{Domain, Rng};
use ha_lab_typed::yaml::Node;
use serde::{Deserialize, Serialize};

use crate::file::{self, Error, Variables, list, pick, required, scalar};
use crate::kind::{DESIGN_CHANGES, DISTRACTIONS, Kind, SYSTEMS};
use crate::simulation::SECOND_US;
use crate::{Change, Clue, Order};

/// The generator's version. Links and hand-ins store it, so raise it whenever a number gives another drill than before.
pub const GENERATOR: u32 = 1;
pub const LEVELS: [u8; 3] = [1, 2, 3];
/// The number of causes to choose from at level 1. The other levels list all.
const EASY_CAUSES: usize = 5;
const MAX_HINTS: usize = 3;

/// Everything that determines a drill.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ticket {
    pub generator: u32,
    pub number: u32,
    pub level: u8,
    /// The file of a teacher's own kind, in place of the built-in ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<String>,
}

impl Ticket {
    pub fn new(number: u32, level: u8) -> Self {
        Self { generator: GENERATOR, number, level, kind: None }
    }

    /// Returns the guided first drill, whose instructions assume a gray failure.
    pub fn guided() -> Self {
        Self::new(1, 1)
    }

    /// Returns a student's drill in the assignment that has this ticket's number.
    #[must_use]
    pub fn for_student(&self, student: &Student) -> Self {
        let mix = |state, byte: u8| Rng::keyed(state, Domain::Schedule, byte.into(), 0).word();
        let state = student.number.bytes().fold(self.number.into(), mix);
        Self { number: 100_000 + (state % 900_000) as u32, ..self.clone() }
    }
}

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
    /// The deployments and other changes that the team has recorded, harmless or not.
    pub changes: Vec<Change>,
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
        let Ticket { generator, number, level, .. } = *ticket;
        if generator != GENERATOR {
            return Err(error!(
                0,
                "This drill is from version {generator} of the generator, and this release has version {GENERATOR}.",
                "这次演练由第 {generator} 版生成器生成，而当前版本的生成器是第 {GENERATOR} 版。"
            ));
        }
        let rng = &mut Rng::keyed(number.into(), Domain::Schedule, level.into(), GENERATOR.into());
        let built_in = Kind::built_in();
        let own = ticket.kind.as_deref().map(Kind::read).transpose()?;
        let kinds = own.as_ref().map_or(&built_in[..], std::slice::from_ref);
        let kinds: Vec<&Kind> = kinds.iter().filter(|kind| kind.levels.contains(&level)).collect();
        if kinds.is_empty() {
            return Err(error!(0, "There is no drill of level {level}.", "没有难度为 {level} 的演练。"));
        }
        let kind = kinds[kind_index(ticket, kinds.len())];
        let (mut scenario, variables) = draw_system(kind, rng)?;
        let root = file::parse(&variables.fill(&kind.source))?;
        scenario.seed = rng.below(1 << 32);
        let fault_s = 30 + rng.below(15) as u32;
        let mut changes = Vec::new();
        let mut scenario = apply(&scenario, &root, fault_s, &mut changes)?;
        let places = read_all(&root, "place", &|node| Ok(scalar(node)?.to_owned()))?;
        for (distraction, before_s) in
            distractions(&variables, &places, rng).iter().zip([12, 24]).take(usize::from(level) - 1)
        {
            scenario = apply(&scenario, distraction, fault_s - before_s + rng.below(4) as u32, &mut changes)?;
        }
        let mut preventions = preventions(&root, &scenario, fault_s)?;
        let prevention = preventions[0].0.id.clone();
        shuffle(&mut preventions, rng);
        let cause = Choice { id: kind.name.clone(), text: kind.title.clone() };
        let mut hints = read_all(&root, "hints", &file::text)?;
        hints.truncate(MAX_HINTS);
        Ok(Self {
            ticket: ticket.clone(),
            causes: causes(&cause, built_in, level, rng),
            cause,
            places,
            scenario,
            fault_s,
            changes,
            preventions,
            prevention,
            response: read_all(&root, "response", &|node| Order::read(scalar(node)?, node.line))?,
            clues: read_all(&root, "clues", &|node| Clue::read(scalar(node)?, node.line))?,
            hints,
            story: file::text(required(&root, "story")?)?,
            defect: root.get("defect").map(file::text).transpose()?,
            evidence: file::text(required(&root, "evidence")?)?,
            chapter: root.get("chapter").map(scalar).transpose()?.map(str::to_owned),
        })
    }
}

/// Returns which of `count` kinds a drill has.
///
/// The numbers from 1 on go through all kinds in rounds. Each half of a round is shuffled on its own, so a kind can't
/// end one round and start the next: at least `count / 2` other kinds come before it repeats.
fn kind_index(ticket: &Ticket, count: usize) -> usize {
    let position = ticket.number.wrapping_sub(1) as usize;
    let rng = &mut Rng::keyed((position / count) as u64, Domain::Schedule, ticket.level.into(), GENERATOR.into());
    let halves = [0, 1].map(|first| {
        let mut half: Vec<usize> = (first..count).step_by(2).collect();
        shuffle(&mut half, rng);
        half
    });
    halves.concat()[position % count]
}

fn read_all<T>(root: &Node, key: &str, read: &dyn Fn(&Node) -> Result<T, Error>) -> Result<Vec<T>, Error> {
    file::items(required(root, key)?).iter().map(read).collect()
}

fn shuffle<T>(items: &mut [T], rng: &mut Rng) {
    for last in (1..items.len()).rev() {
        items.swap(last, rng.below(last as u64 + 1) as usize);
    }
}

fn in_scenario(line: usize, error: &ReadError) -> Error {
    Error::new(line, &|lang| ha_lab_text::mistake(lang, &error.mistakes[0].kind))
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
                    "There is no system “{name}”; use shop or two-zones.",
                    "没有“{name}”这个系统，请用 shop 或 two-zones。"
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

/// Returns the scenario with the `set` and `events` of a node, and collects its `changes`. Their times count from `start_s`.
fn apply(scenario: &Scenario, node: &Node, start_s: u32, changes: &mut Vec<Change>) -> Result<Scenario, Error> {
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
    for change in list(node, "changes") {
        let (offset_s, change) = file::timed(change)?;
        file::check_keys(change, &["machine", "en", "zh"])?;
        let machine = scalar(required(change, "machine")?)?.to_owned();
        scenario::read_machine(&machine, &scenario).map_err(|error| in_scenario(change.line, &error))?;
        changes.push(Change { at_s: start_s.saturating_add_signed(offset_s), machine, text: file::text(change)? });
    }
    scenario::read(&scenario.to_json()).map_err(|error| in_scenario(node.line, &error))
}

/// Returns the distractions in a random order, without those at the place of the cause, which would make it ambiguous.
fn distractions(variables: &Variables, places: &[String], rng: &mut Rng) -> Vec<Node> {
    let root = file::parse(&variables.fill(DISTRACTIONS)).expect("the distractions are valid");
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
        let changed = apply(scenario, change, fault_s, &mut Vec::new());
        let changed = changed.map_err(|error| Error { line: node.line, ..error })?;
        Ok((Choice { text: file::text(change)?, id }, changed))
    })
}

fn causes(cause: &Choice, built_in: Vec<Kind>, level: u8, rng: &mut Rng) -> Vec<Choice> {
    // At level 1, a cause that occurs only at other levels could be ruled out without looking.
    let others = built_in.into_iter().filter(|kind| kind.name != cause.id && (level > 1 || kind.levels.contains(&1)));
    let mut causes: Vec<Choice> = others.map(|kind| Choice { id: kind.name, text: kind.title }).collect();
    shuffle(&mut causes, rng);
    if level == 1 {
        causes.truncate(EASY_CAUSES - 1);
    }
    causes.push(cause.clone());
    shuffle(&mut causes, rng);
    causes
}
