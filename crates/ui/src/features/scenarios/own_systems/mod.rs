//! "Your systems": what the user has built, changed, imported or opened from a file, listed in the scenario menu.
//!
//! An embedded lab neither reads nor writes the list, because its page chooses what it runs.

mod list;
#[cfg(test)]
mod tests;
mod view;

use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::{Action, Scenario};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::Part;
use ha_lab_text::edit::own_systems::is_full;
use ha_lab_text::{Lang, Names};
use ha_lab_view::export::file_name;
use ha_lab_view::lesson::either;

use self::list::{List, Loss, MAX_SYSTEMS, System};
pub use self::view::view;
use crate::browser::{self, store};
use crate::core::{Dialog, Effect, Event, Lab, is_builtin, request};

#[derive(Default)]
pub struct OwnSystems {
    list: List,
    /// The list as it was when the dialog opened, so that no row moves under the pointer.
    rows: Vec<Row>,
    /// What the user still has to be told.
    loss: Option<Loss>,
    /// The number of added nodes before the effect that is being applied, if that can change it.
    added_before: Option<usize>,
}

struct Row {
    system: System,
    name: String,
    /// The names of its machines.
    machines: String,
    is_stored: bool,
    is_removed: bool,
}

/// A message about the row with this index.
#[derive(Clone, Copy)]
pub enum Msg {
    Open(usize),
    /// Removes the system, or puts it back.
    ToggleRemoved(usize),
}

impl OwnSystems {
    pub fn update(&mut self, msg: Msg) -> Vec<Effect> {
        let (Msg::Open(index) | Msg::ToggleRemoved(index)) = msg;
        let Some(row) = self.rows.get_mut(index) else { return Vec::new() };
        let session = &row.system.session;
        match msg {
            Msg::Open(_) => {
                let mut snapshot = request::start_of(session.seed, session.scenario.clone());
                snapshot.session.actions.clone_from(&session.actions);
                return vec![Effect::OpenSnapshot(Box::new(snapshot), None), Effect::TogglePlay];
            }
            Msg::ToggleRemoved(_) if row.is_removed => {
                self.loss = self.list.add(row.system.clone(), None);
                (row.is_removed, row.is_stored) = (false, self.loss.is_none());
            }
            Msg::ToggleRemoved(_) => {
                row.is_removed = self.list.remove(&session.scenario);
                // There may now be room for what was refused.
                store::save_soon();
            }
        }
        Vec::new()
    }

    pub fn on_event(&mut self, event: &Event, lab: &mut Lab) {
        match event {
            _ if lab.is_embedded() => {}
            Event::SystemChanged(earlier) => self.save_change(lab, earlier.as_deref()),
            Event::UnlistedSession(session) => _ = self.save(session, None),
            Event::Saving => self.list.retry(),
            Event::Applying(effect) if matches!(**effect, Effect::Act(_) | Effect::Undo | Effect::Redo) => {
                self.added_before = (!lab.env().is_lesson).then(|| added_nodes(lab.player().actions()));
            }
            Event::RunReplaced => self.added_before = None,
            Event::Applied
                if self.added_before.take().is_some_and(|before| before != added_nodes(lab.player().actions())) =>
            {
                self.save_change(lab, None);
            }
            Event::DialogChanged if lab.dialog() == Some(Dialog::Scenarios) => {
                self.rows =
                    self.list.list().map(|(system, is_stored)| Row::new(system, is_stored, lab.lang())).collect();
            }
            // Any earlier, the notice would be behind a dialog, or be replaced by that of the change itself. Its file needs
            // a run of the system.
            Event::Frame { .. } if lab.dialog().is_none() && ha_lab_engine::families::is_installed() => {
                self.report_loss(lab);
            }
            _ => {}
        }
    }

    fn save_change(&mut self, lab: &Lab, earlier: Option<&Scenario>) {
        if self.save(&lab.player().session(), earlier) {
            store::persist();
        }
    }

    /// Adds a run's system to the list, and returns whether it is the user's own.
    fn save(&mut self, run: &Session, earlier: Option<&Scenario>) -> bool {
        let actions = vec![(SimTime::ZERO, Action::AddNode); added_nodes(&run.actions)];
        let session = Session { seed: run.seed, actions, ..Session::of(run.scenario.clone()) };
        let is_own = !is_builtin(&session);
        if is_own {
            let loss = self.list.add(System { session, changed_ms: browser::unix_ms() }, earlier);
            self.loss = loss.or(self.loss.take());
        }
        is_own
    }

    /// Shows a notice about the pending loss, with a button that saves the system as a file.
    fn report_loss(&mut self, lab: &mut Lab) {
        let t = lab.lang().own_systems();
        let (text, system) = match self.loss.take() {
            None => return,
            Some(Loss::NotStored(system)) => (t.cannot_store.to_owned(), system),
            Some(Loss::Full(system)) => (is_full(lab.lang(), MAX_SYSTEMS), system),
        };
        let scenario = system.session.resume().0.as_scenario();
        let file = file_name::of_scenario(&scenario, lab.lang(), "scenario", None, "json");
        let download = Effect::Download(file, browser::data_url("application/json", &scenario.to_json()));
        lab.notify_with_button(&text, t.save, download);
        lab.request_render();
    }
}

impl Row {
    fn new(system: &System, is_stored: bool, lang: Lang) -> Self {
        let scenario = &system.session.scenario;
        let mut names = Names::in_scenario(scenario, &scenario.config(system.session.seed));
        system.session.actions.iter().for_each(|_| names.add_node());
        let is_server = |machine: &_| !matches!(names.part(*machine), Some(Part::Client(_) | Part::Operator));
        let machines = names.list(lang, names.hosts().filter(is_server));
        let is_edited = crate::core::builtin_scenarios().iter().any(|builtin| builtin.title == scenario.title);
        let name = if is_edited {
            format!("{} · {}", name(system, lang), lang.texts().edited)
        } else {
            name(system, lang).to_owned()
        };
        Self { system: system.clone(), name, machines, is_stored, is_removed: false }
    }
}

fn name(system: &System, lang: Lang) -> &str {
    let title = either(lang, &system.session.scenario.title);
    if title.is_empty() { lang.texts().own_system } else { title }
}

/// Returns how many nodes the user has added to the running system.
fn added_nodes(actions: &[(SimTime, Action)]) -> usize {
    actions.iter().filter(|(_, action)| action.adds_node()).count()
}
