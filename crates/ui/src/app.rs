//! The root of the page: every wish of the visitor arrives here as a message.

use gloo_render::{AnimationFrame, request_animation_frame};
use ha_lab_engine::scenario::{self, Scenario};
use ha_lab_text::{self as i18n, Lang, text};
use ha_lab_typed::NoText;
use ha_lab_view::form::Draft;
use web_sys::KeyboardEvent;
use yew::{Component, Context, Html, html};

use super::lab::{Dialog, Lab, Tab, Unusable};
pub use super::msg::{Ask, Msg, on};
use super::{
    browser, chosen, compare, dialogs, embed, explain, guide, keys, lesson, numbers, panel, parts, said, share,
    spacetime, stage, timeline, years,
};

/// The page.
pub struct App {
    lab: Lab,
    frame: Option<AnimationFrame>,
    /// The page says, or is about to say, that the first machine can be killed.
    ready: bool,
    /// The stage has been measured since its surroundings changed.
    fitted: bool,
    /// The language of the document's title.
    titled: Option<Lang>,
    /// The event that stood above the log when the page was last drawn.
    explained: Option<u64>,
    /// What had the focus when a dialog was opened.
    focused: Option<web_sys::Element>,
}

impl Component for App {
    type Message = Msg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let ask: Ask = ctx.link().callback(|msg| msg);
        let link = ctx.link().clone();
        browser::listen("keydown", move |event| {
            use wasm_bindgen::JsCast as _;
            if let Some(key) = event.dyn_into::<KeyboardEvent>().ok().filter(|key| !key.default_prevented()) {
                // After a long frame Yew holds messages back for a moment: by then Space would have scrolled the page.
                if link.get_component().is_some_and(|app| keys::meaning(&key, &app.lab).is_some()) {
                    key.prevent_default();
                }
                link.send_message(Msg::Key(key));
            }
        });
        let on_whole = ask.clone();
        browser::listen("ha-lab-whole", move |_| on_whole.emit(Msg::Whole));
        let on_renewal = ask.clone();
        browser::listen("ha-lab-renewal", move |_| on_renewal.emit(Msg::Renewal(true)));
        let on_leave = ask.clone();
        browser::listen("pagehide", move |_| {
            // After a defect nothing of the program can be relied on; what was saved before it counts.
            if !browser::root().has_attribute("data-panic") {
                on_leave.emit(Msg::Leave);
            }
        });
        let on_address = ask.clone();
        browser::listen("hashchange", move |_| on_address.emit(Msg::Where));
        browser::listen("resize", move |_| ask.emit(Msg::Fit));
        // Only a mouse or a finger is lifted. A list stays open after that, until something is chosen.
        browser::listen("mouseup", |_| browser::back_to_the_stage("button, a, summary"));
        browser::listen("change", |_| browser::back_to_the_stage("select:not(:focus-visible)"));
        let lab = Lab::new();
        let ready = lab.serves();
        if ready {
            // This runs once the page has been built. Yew calls rendered() later: first it lets the browser draw.
            yew::platform::spawn_local(async { browser::say_ready() });
        }
        Self { lab, frame: None, ready, fitted: false, titled: None, explained: None, focused: None }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        if let Msg::Frame(at) = msg {
            self.next_frame(ctx);
            if self.lab.numbers {
                return false;
            }
            let goal = self.lab.goal;
            let render = self.lab.frame(at);
            // The next step of a lesson has other words.
            self.fitted &= goal == self.lab.goal;
            if render && self.lab.embed.is_some() {
                embed::turn(&mut self.lab);
            }
            return render;
        }
        if let Msg::Key(event) = msg {
            let Some(msg) = keys::meaning(&event, &self.lab) else { return false };
            return self.update(ctx, msg);
        }
        // Workers answer a hundred times in a few seconds: the frames show that ten times a second.
        let can_wait = matches!(msg, Msg::Lesson(lesson::Wish::Judged(_)) | Msg::Compare(compare::Wish::Told(_)));
        match msg {
            Msg::Fit => {
                let was_narrow = self.lab.narrow;
                self.lab.fit();
                // What stands around the stage is another then, and leaves it another room.
                self.fitted &= self.lab.narrow == was_narrow;
                return self.lab.dirty;
            }
            Msg::Leave => {
                if self.lab.whole {
                    self.lab.save();
                    lesson::leave_page(&mut self.lab);
                }
                return false;
            }
            Msg::Whole => {
                self.lab.whole = true;
                // What comes now takes its room on the page.
                self.fitted = false;
                self.look_where(ctx);
            }
            Msg::Where => self.look_where(ctx),
            Msg::Copy(link) => {
                let copied = browser::copy(&link);
                ctx.link().send_future(async { Msg::Copied(copied.await) });
            }
            Msg::Years(wish) => {
                if matches!(wish, years::Wish::Worst | years::Wish::Back) {
                    self.close();
                    self.fitted = false;
                }
                let ask = ctx.link().callback(|msg| msg);
                return years::fulfil(&mut self.lab, wish, &ask);
            }
            Msg::Spacetime(wish) => {
                self.fitted &= !matches!(wish, spacetime::Wish::Show(_));
                return spacetime::fulfil(&mut self.lab, wish, &ctx.link().callback(|msg| msg));
            }
            Msg::Lesson(wish) => {
                self.fitted &= !lesson::fulfil(&mut self.lab, wish, &ctx.link().callback(|msg| msg));
            }
            Msg::Compare(wish) => {
                self.fitted &= !compare::fulfil(&mut self.lab, wish, &ctx.link().callback(|msg| msg));
            }
            other => {
                let before = self.lab.class.is_some().then(|| lesson::before(&self.lab, &other)).flatten();
                self.wish(other);
                self.lab.keep_chosen();
                if let Some(before) = before {
                    lesson::tell(&mut self.lab, *before);
                }
            }
        }
        self.lab.lead();
        self.lab.dirty = true;
        !can_wait
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let ask: Ask = ctx.link().callback(|msg| msg);
        let lab = &self.lab;
        if lab.numbers {
            return numbers::view(lab, &ask);
        }
        if let Some(embed) = lab.embed.as_ref().filter(|_| lab.is_small()) {
            return embed::view(lab, embed.controls, &ask);
        }
        if let Some(page) = lab.class.as_ref().and_then(|class| lesson::instead(lab, class, &ask)) {
            return page;
        }
        html! {
            <div class="app">
                <a class="skip" href="#stage">{ text!(lab.lang, skip_to_stage) }</a>
                { parts::header(lab, &ask) }
                if lab.class.is_some() { { lesson::above(lab, &ask) } }
                { lab.spacetime.as_ref().map_or_else(|| stage::view(lab, &ask), |shown| spacetime::view(lab, shown, &ask)) }
                // The stage comes first; what measures and commands it, with the second part of the program.
                if lab.whole {
                    { panel::view(lab, &ask) }
                    { timeline::view(lab, &ask) }
                } else {
                    <aside class="panel" aria-busy="true"></aside>
                    <footer class="time" aria-busy="true"></footer>
                }
                { dialogs::view(lab, &ask) }
                { dialogs::card(lab, &ask) }
                { said::renewal(lab, &ask) }
                <div class="sr" role="status" aria-live="polite">{ lab.spoken.clone() }</div>
            </div>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, first: bool) {
        if self.titled != Some(self.lab.lang) {
            self.titled = Some(self.lab.lang);
            browser::document().set_title(title(&self.lab));
        }
        dialogs::show_modal();
        if self.lab.dialog.is_none() && self.focused.is_some() {
            self.refocus();
        }
        parts::sync_selects();
        if self.lab.numbers {
            numbers::drawn(&self.lab);
        }
        if self.lab.spacetime.is_some() {
            spacetime::rendered(&mut self.lab);
        }
        let explained = self.lab.chosen.and(self.lab.lit.first()).map(|cause| cause.order);
        if std::mem::replace(&mut self.explained, explained) != explained {
            chosen::bring_into_sight();
        }
        if first {
            self.next_frame(ctx);
            // A page in one piece is whole from the start.
            if self.lab.whole {
                ctx.link().send_message(Msg::Where);
            }
        }
        if !self.fitted {
            self.fitted = true;
            ctx.link().send_message(Msg::Fit);
        }
        if !self.ready && self.lab.serves() {
            self.ready = true;
            browser::say_ready();
        }
    }
}

impl App {
    fn next_frame(&mut self, ctx: &Context<Self>) {
        let link = ctx.link().clone();
        self.frame = Some(request_animation_frame(move |at| link.send_message(Msg::Frame(at))));
    }

    #[inline(never)]
    fn wish(&mut self, msg: Msg) {
        let lab = &mut self.lab;
        let t = lab.lang.texts();
        match msg {
            Msg::Frame(_)
            | Msg::Key(_)
            | Msg::Fit
            | Msg::Leave
            | Msg::Whole
            | Msg::Where
            | Msg::Copy(_)
            | Msg::Years(_)
            | Msg::Compare(_)
            | Msg::Spacetime(_)
            | Msg::Lesson(_) => {}
            Msg::Play => lab.pace.playing = !lab.pace.playing,
            Msg::Step(by, forward) => {
                lab.pace.playing = false;
                if forward {
                    if !lab.player.step_forward(by) {
                        lab.say(t.nothing_ahead);
                    }
                    lab.dirty = true;
                } else {
                    lab.player.step_back(by);
                    lab.moved();
                }
            }
            Msg::Seek(to) => lab.go(to),
            Msg::Choose(order) => lab.choose(order),
            Msg::Why(wish) => chosen::fulfil(lab, wish),
            Msg::Hold(held) => lab.held = held,
            Msg::End => {
                lab.player.seek(lab.player.explored());
                lab.moved();
            }
            Msg::Speed(permille) => lab.pace.set_speed(permille),
            Msg::Faster(true) => lab.pace.faster(),
            Msg::Faster(false) => lab.pace.slower(),
            Msg::SlowAtFaults => lab.pace.slow_at_faults = !lab.pace.slow_at_faults,
            // An outage of years was opened over what was played: that is taken back like an action.
            Msg::Undo if lab.left.is_some() && !lab.player.can_undo() => {
                years::from_lab::go_back(lab);
                self.fitted = false;
            }
            Msg::Undo if compare::undo(lab) => lab.moved(),
            Msg::Undo => {
                let last =
                    lab.player.actions().last().map(|(_, action)| i18n::action_among(lab.lang, action, &lab.names));
                lab.undo();
                lab.moved();
                lab.say(last.map_or_else(|| t.nothing_to_undo.to_owned(), |last| i18n::undone(lab.lang, &last)));
            }
            Msg::Redo => {
                let next = lab.player.next_redo().map(|(_, action)| i18n::action_among(lab.lang, action, &lab.names));
                lab.redo();
                lab.moved();
                lab.say(next.map_or_else(|| t.nothing_to_redo.to_owned(), |next| i18n::redone(lab.lang, &next)));
            }
            Msg::Restart(new) => {
                let seed = new.then(|| lab.player.other_seed(browser::chance()));
                lab.player.restart(seed);
                lab.moved();
                lab.pace.playing = true;
                lab.say(t.restarted);
                lab.save();
            }
            Msg::Act(action) => lab.act(action),
            Msg::Link(index) => lab.toggle(index),
            Msg::Select(machine) => {
                lab.selected = machine;
                if lab.tab == Tab::Log {
                    lab.tab = Tab::Node;
                }
            }
            Msg::Tab(tab) => lab.tab = tab,
            Msg::Filter(filter) => lab.filter = filter,
            Msg::OnlySelected => lab.only_selected = !lab.only_selected,
            Msg::Tall => lab.is_tall = !lab.is_tall,
            Msg::Open(dialog) => self.open(dialog),
            // What lies above closes first.
            Msg::Close if guide::close_card(lab) => {}
            Msg::Close => self.close(),
            Msg::Copied(is_done) => lab.say(if is_done { t.link_copied } else { t.link_by_hand }),
            Msg::Lang => {
                lab.speak_in(lab.lang.other());
                remember(lab, "lang", lab.lang.tag());
                if lab.desk.is_some() {
                    numbers::speak(lab);
                }
                self.fitted = false;
            }
            Msg::Theme => {
                lab.wear(!lab.dark);
                remember(lab, "theme", if lab.dark { "dark" } else { "light" });
            }
            Msg::Preset(index) => {
                let ready = scenario::presets().get(index);
                if let Some(scenario) = ready.and_then(|ready| scenario::parse(ready.json).ok()) {
                    self.play(scenario);
                }
            }
            Msg::File(text) => self.file(text),
            Msg::Other(machine) => lab.other = machine,
            Msg::Amount(name, index) => {
                lab.amounts.insert(name, index);
            }
            Msg::Draft(pointer, value) => {
                if let Some(draft) = &mut lab.draft {
                    draft.set(&pointer, value);
                }
            }
            Msg::Entry(pointer) => lab.entry = pointer,
            Msg::Document(text) => {
                if let Some(draft) = &mut lab.draft {
                    draft.type_in(text);
                }
            }
            Msg::Timing(index) => {
                let timing = scenario::timings::timings().get(index);
                if let (Some(draft), Some(timing)) = (&mut lab.draft, timing) {
                    draft.lay(timing);
                }
            }
            Msg::Apply => {
                if let Some(mut scenario) = lab.draft.as_ref().and_then(Draft::scenario) {
                    scenario.forget_story_of(lab.player.scenario());
                    self.close();
                    self.lab.change(scenario);
                    // What stands around the stage has another size with it.
                    self.fitted = false;
                }
            }
            Msg::Incident(later) => {
                let here = lab.shown_incident();
                let last = lab.player.ledger().incidents().len().saturating_sub(1);
                let there = if later { (here + 1).min(last) } else { here.saturating_sub(1) };
                lab.incident = None;
                lab.incident = (there != lab.shown_incident()).then_some(there);
            }
            Msg::Outages => lab.outages_beside = !lab.outages_beside,
            Msg::OnceEvery(text) => {
                lab.outage_interval.typed(text);
                keep_once(lab);
            }
            Msg::OnceIn(place) => {
                lab.outage_interval.measured_in(place);
                keep_once(lab);
            }
            Msg::Share(wish) => share::fulfil(lab, wish),
            Msg::Embed(wish) => {
                embed::fulfil(lab, wish);
                self.fitted = false;
            }
            Msg::Explain => {
                let is_kept = explain::toggle(lab);
                lab.has_kept(is_kept);
            }
            Msg::Elsewhere => browser::go_to(if lab.numbers { numbers::LAB } else { numbers::NUMBERS }),
            Msg::Numbers(wish) => numbers::fulfil(lab, wish),
            Msg::Guide(wish) => guide::fulfil(lab, wish),
            Msg::Dismiss => {
                lab.notice = None;
                lab.hint = false;
            }
            Msg::Renewal(is_said) => lab.renewal = is_said,
            Msg::Renew => {
                lab.save();
                browser::announce("ha-lab-renew");
            }
        }
    }

    /// Shows the view to which the address leads. Both need the whole program to be left and entered.
    #[inline(never)]
    fn look_where(&mut self, ctx: &Context<Self>) {
        if self.lab.whole {
            self.lab.open_address();
            compare::settle(&mut self.lab);
            if self.lab.embed.is_some() {
                embed::settle(&mut self.lab, &ctx.link().callback(|msg| msg));
            }
            lesson::settle(&mut self.lab, &ctx.link().callback(|msg| msg));
            guide::settle(&mut self.lab, &ctx.link().callback(|msg| msg));
            self.fitted = false;
        }
        let part = numbers::Part::at(&browser::hash()).filter(|_| self.lab.whole);
        if part != self.lab.numbers.then_some(self.lab.part) {
            self.close();
            numbers::show(&mut self.lab, part);
            (self.fitted, self.titled) = (false, None);
        }
    }

    fn open(&mut self, dialog: Dialog) {
        if self.lab.dialog.is_none() {
            self.focused = browser::document().active_element();
        }
        self.lab.unusable = None;
        match dialog {
            Dialog::Scenarios | Dialog::Words | Dialog::Runs => self.lab.fill_shelf(),
            Dialog::WhatIf => compare::ask(&mut self.lab),
            // It is of one moment.
            Dialog::Link => self.lab.pace.playing = false,
            Dialog::Years => years::from_lab::enter(&mut self.lab),
            Dialog::Settings(_) if self.lab.draft.is_none() => {
                self.lab.draft = Some(Draft::of(self.lab.player.scenario()));
            }
            Dialog::Faults(machine) if machine == self.lab.other => {
                let data = &self.lab.player.world().config().layout.data;
                self.lab.other = data.iter().copied().find(|other| *other != machine).unwrap_or(self.lab.other);
            }
            _ => {}
        }
        guide::turn(&mut self.lab, Some(dialog));
        self.lab.dialog = Some(dialog);
        // As soon as it is built: on a slow machine rendered() comes later, and an Escape before that would be lost.
        yew::platform::spawn_local(async { dialogs::show_modal() });
    }

    fn close(&mut self) {
        if self.lab.dialog == Some(Dialog::Years) {
            years::from_lab::leave(&mut self.lab);
        }
        guide::turn(&mut self.lab, None);
        self.lab.dialog = None;
        self.lab.draft = None;
        self.lab.entry = None;
        self.lab.unusable = None;
    }

    /// The focus goes back to where it was before the dialog, once that is gone: behind it nothing can have it.
    #[inline(never)]
    fn refocus(&mut self) {
        browser::focus_in_place(self.focused.take());
    }

    fn play(&mut self, scenario: Scenario) {
        self.show_the_lab();
        self.lab.load(scenario);
    }

    /// Makes way for another run.
    fn show_the_lab(&mut self) {
        self.close();
        if self.lab.numbers {
            browser::go_to(numbers::LAB);
        }
        // What stands around the stage has another size with it.
        self.fitted = false;
    }

    /// A file that cannot be used changes nothing but the error box.
    fn file(&mut self, text: Result<String, NoText>) {
        match text.as_ref().ok().and_then(|text| lesson::read(text)) {
            Some(Ok(lesson)) => {
                self.close();
                return lesson::open(&mut self.lab, lesson);
            }
            Some(Err(unusable)) => return self.lab.unusable = Some(unusable),
            None => {}
        }
        match text.as_ref().map_or(Ok(false), |text| self.lab.open_file(text)) {
            Ok(true) => return self.show_the_lab(),
            Err(unusable) => return self.lab.unusable = Some(unusable),
            Ok(false) => {}
        }
        let read = text.map_err(Unusable::NoText);
        match read.and_then(|text| scenario::parse(&text).map_err(|problems| Unusable::Wrong(problems.0))) {
            Ok(scenario) => {
                self.play(scenario);
                self.lab.say(self.lab.lang.texts().opened);
            }
            Err(unusable) => self.lab.unusable = Some(unusable),
        }
    }
}

fn title(lab: &Lab) -> &'static str {
    if lab.numbers { numbers::title(lab) } else { text!(lab.lang, page_title) }
}

/// How often outages are assumed to happen is remembered, if it can be read.
fn keep_once(lab: &mut Lab) {
    if let Some(once) = lab.outage_interval.kept() {
        remember(lab, "once", &once);
    }
}

fn remember(lab: &mut Lab, name: &str, value: &str) {
    // What a guest is told counts for its host's page alone.
    if lab.embed.is_some() {
        return;
    }
    lab.has_kept(browser::keep(name, value));
}
