//! Applying effects.

use ha_lab_engine::scenario::{Scenario, loaded_presets, parse};
use ha_lab_engine::snapshot::{ComparedRun, Snapshot};
use ha_lab_text::guessed_encoding;

use super::App;
use crate::browser::{self, Store, store};
use crate::core::{Dialog, Effect, Event, Lab, Page};

impl App {
    /// Applies an effect, and publishes the events that it causes.
    pub(super) fn apply(&mut self, effect: Effect) {
        if !self.lab.is_small_frame() && self.loader.postpones(&effect, &self.lab) {
            return;
        }
        self.publish(&Event::Applying(Box::new(effect.clone())));
        self.execute(effect);
        self.publish_pending();
        self.publish(&Event::Applied);
    }

    fn toggle_details(&mut self) {
        self.lab.set_details(!self.lab.details());
        if !self.lab.env().is_lesson {
            self.store("details", if self.lab.details() { "1" } else { "0" });
        }
    }

    fn execute(&mut self, effect: Effect) {
        let lab = &mut self.lab;
        if !effect.keeps_menu() {
            lab.close_menu();
        }
        match effect {
            Effect::TogglePlay => lab.set_playing(!lab.pace().playing),
            Effect::Seek(to) => lab.seek_up_to(to, self.features.seek_limit(lab)),
            Effect::JumpTo(to) => lab.jump_to(to),
            Effect::Scrub(is_held) => lab.hold_playback(is_held),
            Effect::Act(action) => self.edit(|lab| lab.click(|lab| lab.act(action))),
            Effect::ToggleLink(index) => self.edit(|lab| lab.click(|lab| lab.toggle_link(index))),
            Effect::Select(machine) => lab.select(machine),
            Effect::Notify(text) => lab.notify(text),
            Effect::ReportEncoding(name, encoding) => lab.notify(guessed_encoding(lab.lang(), &name, encoding)),
            Effect::Dismiss => lab.dismiss(),
            Effect::Publish(event) => self.publish(&event),
            Effect::RetryLoading => self.retry_loading(),
            Effect::CancelLoading => self.loader.cancel(lab),
            // A small frame has no controls for the other effects.
            _ if lab.is_small_frame() => {}

            Effect::StepForward(by) => lab.step_forward(by),
            Effect::StepBack(by) => lab.step_back(by),
            Effect::SeekEnd => lab.seek(lab.player().explored()),
            Effect::SetSpeed(permille) => lab.set_speed(permille),
            Effect::ResetSpeed(permille) => lab.reset_speed(permille),
            Effect::PauseAtStep(step) => lab.pause_at_step(step),
            Effect::StopBuilding => lab.stop_building(),
            Effect::Faster => lab.speed_up(),
            Effect::Slower => lab.slow_down(),
            Effect::ToggleSlowAtFaults => lab.toggle_slow_at_faults(),
            Effect::Restart { new_seed } => {
                self.edit(|lab| lab.restart(new_seed.then(|| lab.player().other_seed(browser::random()))));
            }

            Effect::Offer(label, effect) => {
                if let Some(text) = lab.notice().map(str::to_owned) {
                    lab.notify_with_button(&text, label, *effect);
                }
            }
            Effect::Undo => lab.undo(),
            Effect::Redo => lab.redo(),

            Effect::Load(scenario) => self.navigate(|lab| lab.open_scenario(*scenario)),
            Effect::Build(scenario) => self.build(scenario),
            Effect::LoadUndoably(scenario, title) => self.load_undoably(*scenario, title),
            Effect::LoadBuiltin(index) => {
                if let Some(scenario) = loaded_presets().get(index).and_then(|builtin| parse(builtin.json).ok()) {
                    self.navigate(|lab| lab.open_scenario(scenario));
                }
            }
            Effect::Reconfigure(scenario) => self.navigate(|lab| lab.reconfigure(*scenario)),
            Effect::Edit(edit) => self.edit(|lab| lab.edit(*edit)),
            Effect::OpenSnapshot(snapshot, twin) => self.open_snapshot(snapshot, twin),
            Effect::StartExcursion(excursion) => self.navigate(|lab| lab.start_excursion(*excursion)),
            Effect::EndExcursion => lab.end_excursion(),
            Effect::Compare(scenario) => self.navigate(|lab| lab.compare_with(*scenario)),
            Effect::CompareChange(change, at) => self.navigate(|lab| lab.compare_with_change(*change, at)),
            Effect::CompareReplays(runs) => self.navigate(|lab| lab.compare_replays(*runs)),
            Effect::KeepRun(index) => self.navigate(|lab| lab.keep_run(index)),
            Effect::FromTwin(effect) => match lab.translate_from_twin(*effect) {
                Some(effect) => self.apply(effect),
                None => self.save(),
            },

            Effect::Highlight(event) => self.publish(&Event::HighlightChosen(event)),
            Effect::Why(why) => self.publish(&Event::WhyAsked(why)),
            Effect::Inspect(machine) => lab.inspect(machine),
            Effect::ToggleDetails => self.toggle_details(),
            Effect::ToggleMenu(menu) => lab.toggle_menu(menu),
            Effect::ShowTab(tab) => lab.show_tab(tab),
            Effect::ShowSettings(section) => lab.show_settings(section),
            Effect::Unfold(fold, is_unfolded) => lab.set_unfolded(fold, is_unfolded),
            Effect::TogglePanelSize => lab.toggle_panel_size(),
            Effect::CloseEditor => lab.close_editor(),
            Effect::ToggleWholeSystem => lab.show_whole(lab.shows_whole() == Some(false)),
            Effect::ToggleAllControls => lab.set_all_controls(!lab.shows_all_controls()),
            Effect::ShowMainView(view) => lab.set_main_view(view),

            Effect::Open(dialog) => self.open_dialog(dialog),
            Effect::CloseTopmost if lab.popover() => {
                lab.close_popover();
                self.publish(&Event::PopoverClosed);
            }
            Effect::CloseTopmost | Effect::CloseDialog => lab.set_dialog(None),
            Effect::Navigate(page) => browser::set_hash(page.hash()),
            Effect::ToggleLanguage => {
                lab.switch_language(lab.lang().other());
                self.store("lang", self.lab.lang().tag());
            }
            Effect::ToggleTheme => {
                lab.switch_theme(!lab.env().dark);
                self.store("theme", self.lab.env().theme());
            }

            Effect::CopyLink(link) => self.copy_link(&link),
            Effect::Download(name, url) => browser::download(&name, &url),
            Effect::Print => browser::print(),
            Effect::Store(name, value) => self.store(name, &value),
            Effect::Upgrade => {
                self.save();
                browser::dispatch_event("ha-lab-renew");
            }
        }
    }

    fn open_dialog(&mut self, dialog: Dialog) {
        self.document.opening_dialog(&self.lab);
        if dialog == Dialog::Course {
            // Back returns to this entry of the history.
            self.address.replace(&self.lab);
        }
        self.lab.set_dialog(Some(dialog));
    }

    fn open_snapshot(&mut self, snapshot: Box<Snapshot>, twin: Option<Box<ComparedRun>>) {
        let shows_program = self.lab.has_script() && self.lab.page() == Page::Lab && self.lab.dialog().is_none();
        let is_next_program = shows_program && snapshot.session.scenario.script().is_some();
        let open = move |lab: &mut Lab| {
            lab.open_shared(*snapshot);
            lab.set_twin(twin.map(|twin| *twin));
        };
        // Each check of the levels opens a run, and one Back should leave them all.
        if is_next_program { self.edit(open) } else { self.navigate(open) }
    }

    fn build(&mut self, scenario: Box<Scenario>) {
        self.apply(Effect::Load(scenario));
        self.lab.start_building();
    }

    fn retry_loading(&mut self) {
        // If a new deployment has removed the files, `assets/start.js` reloads the page.
        self.save();
        browser::dispatch_event("ha-lab-retry");
        self.loader.retry();
    }

    /// Changes the run, and saves the session.
    fn edit(&mut self, change: impl FnOnce(&mut Lab)) {
        change(&mut self.lab);
        self.lab.follow_machines();
        self.publish_pending();
        self.save();
        store::save_soon();
    }

    /// Shows another run, with a new entry in the browser's history. The back button returns to the current one.
    fn navigate(&mut self, change: impl FnOnce(&mut Lab)) {
        self.navigate_with_dialog(None, change);
    }

    /// Like [`Self::navigate`], with this dialog open afterwards.
    fn navigate_with_dialog(&mut self, dialog: Option<Dialog>, change: impl FnOnce(&mut Lab)) {
        self.lab.set_dialog(dialog);
        self.address.replace(&self.lab);
        change(&mut self.lab);
        self.publish_pending();
        self.address.push(&self.lab);
        self.save();
        store::save_soon();
        if self.lab.page() != Page::Lab {
            browser::set_hash(Page::Lab.hash());
        }
    }

    fn load_undoably(&mut self, scenario: Scenario, title: &str) {
        self.navigate_with_dialog(self.lab.dialog(), |lab| lab.load_undoably(scenario, title));
    }

    fn store(&self, name: &str, value: &str) {
        if !self.lab.is_embedded() {
            Store::Local.set(name, value);
        }
    }

    fn copy_link(&self, link: &str) {
        let (copied, effects, t) = (browser::copy(link), self.effects.clone(), self.lab.lang().texts());
        yew::platform::spawn_local(async move {
            effects.emit(Effect::Notify(if copied.await { t.link_copied } else { t.link_by_hand }.into()));
        });
    }
}
