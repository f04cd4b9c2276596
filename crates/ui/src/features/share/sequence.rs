//! The choices for an exported sequence figure: its subject, its start and its lanes.

use std::rc::Rc;

use ha_lab_engine::causes::{Causes, Harm, HarmKind};
use ha_lab_engine::sequence::{Options, Subject, SubjectKind};
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_text::sequence::{subject_name, texts};
use ha_lab_view::forms::number_input::NumberInput;
use ha_lab_view::sequence::{Figure, PendingCauses, ShownSequence, automatic, options_of_view, recent_harms};
use yew::platform::spawn_local;
use yew::{Callback, Html, html};

use crate::browser;
use crate::core::Lab;
use crate::widgets::button::{Button, on};
use crate::widgets::form::selected_index;
use crate::widgets::number_field::NumberField;

/// The real time per frame that the search for the causes may take.
const SEARCH_BUDGET_MS: f64 = 20.0;

pub struct SequenceExport {
    options: Options,
    /// The figure that Why? shows, which is the automatic one.
    shown: Option<Rc<ShownSequence>>,
    /// Without that, the automatic figure needs the causes of the worst harm: first the search, and then its result.
    search: Option<(HarmKind, PendingCauses)>,
    causes: Option<(HarmKind, Causes)>,
    /// The machines that have a lane.
    drawn: Vec<MachineId>,
    pub figure: Option<Figure>,
    /// Whether the Mermaid code has been copied, once the user has asked for it.
    is_copied: Option<bool>,
}

#[derive(Clone)]
pub enum Msg {
    Subject(Option<SubjectKind>),
    From(String),
    ToggleLane(MachineId),
    CopyMermaid,
    Copied(bool),
}

impl SequenceExport {
    pub fn new(lab: &Lab, shown: Option<Rc<ShownSequence>>) -> Self {
        let harm = recent_harms(lab.player()).next().filter(|_| shown.is_none());
        let search = harm.map(|harm| (harm.kind(), PendingCauses::new(lab.player(), &harm)));
        let options = options_of_view(lab.player());
        let mut export =
            Self { options, shown, search, causes: None, drawn: Vec::new(), figure: None, is_copied: None };
        export.draw(lab);
        export
    }

    fn draw(&mut self, lab: &Lab) {
        let options = &self.options;
        let shown = self.shown.as_ref().and_then(|shown| Some((&shown.player, shown.with_choices(options)?)));
        let player = shown.as_ref().map_or(lab.player(), |(player, _)| player);
        let causes = |harm: &Harm| self.causes.clone().filter(|(kind, _)| *kind == harm.kind()).map(|(_, it)| it);
        let mut drawn = player.run().layout().data.clone();
        drawn.retain(|server| lab.has_own_stage() && !options.hide.contains(server));
        self.figure = Figure::of_run(player, options, lab.lang(), || {
            let sequence = shown.map(|(_, sequence)| sequence).or_else(|| automatic(player, options, &causes));
            sequence.inspect(|sequence| drawn = sequence.lanes.concat())
        });
        (self.drawn, self.is_copied) = (drawn, None);
    }

    pub fn is_searching(&self) -> bool {
        self.search.is_some()
    }

    /// Searches for a part of a frame, and draws the figure again once the causes are known.
    pub fn advance(&mut self, lab: &mut Lab) {
        let deadline_ms = browser::now_ms() + SEARCH_BUDGET_MS;
        let is_over = |(_, search): &mut (_, PendingCauses)| search.advance(&mut || browser::now_ms() > deadline_ms);
        let Some((kind, search)) = self.search.take_if(is_over) else { return };
        self.causes = search.finish().map(|causes| (kind, causes));
        let (earlier, is_copied) = (self.figure.take(), self.is_copied);
        self.draw(lab);
        self.is_copied = is_copied.filter(|_| self.figure == earlier);
        lab.request_render();
    }

    pub fn options(&self) -> &Options {
        &self.options
    }

    pub fn update(&mut self, msg: Msg, lab: &Lab, link: &Callback<Msg>) {
        let mut options = self.options.clone();
        match msg {
            Msg::Subject(subject) => (options.subject, options.lanes) = (subject, Vec::new()),
            Msg::From(text) if text.trim().is_empty() => options.from = SimTime::ZERO,
            Msg::From(text) => options.from = NumberInput::TIME.read(&text).map_or(options.from, SimTime::from_us),
            Msg::ToggleLane(machine) => {
                let members = &lab.player().run().layout().members;
                let group = if members.contains(&machine) { members.clone() } else { vec![machine] };
                let is_drawn = self.drawn.contains(&machine);
                options.hide.retain(|hidden| !group.contains(hidden));
                options.kept.retain(|kept| !group.contains(kept));
                if is_drawn { &mut options.hide } else { &mut options.kept }.extend(group);
            }
            Msg::CopyMermaid => {
                let (copied, link) = (browser::copy(&self.mermaid()), link.clone());
                return spawn_local(async move { link.emit(Msg::Copied(copied.await)) });
            }
            Msg::Copied(is_copied) => return self.is_copied = Some(is_copied),
        }
        self.options = options;
        self.draw(lab);
    }

    fn mermaid(&self) -> String {
        self.figure.as_ref().map_or_default(Figure::mermaid)
    }

    /// Renders the choices, which go above the preview.
    pub fn choices(&self, lab: &Lab, link: &Callback<Msg>) -> Html {
        let (lang, t, player) = (lab.lang(), texts(lab.lang()), lab.player());
        let is_offered = |kind: &SubjectKind| Subject::last(player, Some(*kind), SimTime::ZERO).is_some();
        let subjects: Vec<_> =
            [None].into_iter().chain(SubjectKind::ALL.into_iter().filter(is_offered).map(Some)).collect();
        let option = |subject: &Option<SubjectKind>| {
            let name = subject.map_or(t.automatic, |kind| subject_name(lang, kind));
            html! { <option selected={*subject == self.options.subject}>{ name }</option> }
        };
        let options: Html = subjects.iter().map(option).collect();
        let onchange = link.reform(move |event| Msg::Subject(subjects.get(selected_index(&event)).copied().flatten()));
        let lane = |machine: MachineId| {
            let is_checked = self.drawn.contains(&machine) || self.options.kept.contains(&machine);
            html! {
                <label key={machine.number()}>
                    <input type="checkbox" checked={is_checked} data-testid={format!("sequence-lane-{}", machine.number())}
                        onclick={on(link, Msg::ToggleLane(machine))} />
                    { lab.names().reword(lang, &lab.names().heading(lang, machine)).into_owned() }
                </label>
            }
        };
        html! {
            <div class="choices">
                if !lab.has_own_stage() {
                    <label>{ t.subject }<select data-testid="sequence-subject" {onchange}>{ options }</select></label>
                }
                <label class="clip-time">{ t.from }
                    <NumberField id="sequence-from" label={t.from} {lang} input={NumberInput::TIME} value=""
                        placeholder={Some("0 s".to_owned())} on_input={link.reform(Msg::From)} />
                </label>
                <div class="choices" role="group" aria-label={t.lanes}>{ t.lanes }{ for lab.names().machines().map(lane) }</div>
                if self.drawn.iter().any(|machine| self.options.hide.contains(machine)) {
                    <p class="fine" role="status">{ t.ends_stay }</p>
                }
            </div>
        }
    }

    /// Renders the button that copies the Mermaid code, or the reason why there is no figure.
    pub fn mermaid_button(&self, lab: &Lab, link: &Callback<Msg>) -> Html {
        let t = texts(lab.lang());
        if self.figure.is_none() {
            return html! { <p class="sr" role="status">{ Figure::missing(lab.player(), &self.options, lab.lang()) }</p> };
        }
        Button { test_id: "copy-mermaid".into(), text: t.copy_mermaid, ..Button::default() }
            .html(link, Msg::CopyMermaid)
    }

    /// Renders the Mermaid code, once the user has asked for it.
    pub fn code(&self, lab: &Lab) -> Html {
        let t = texts(lab.lang());
        html! {
            <div role="status" data-testid="mermaid-status">
                if let Some(is_copied) = self.is_copied {
                    <p class="fine">{ if is_copied { t.mermaid_copied } else { t.mermaid_by_hand } }</p>
                    <textarea readonly=true rows="5" value={self.mermaid()} aria-label="Mermaid" data-testid="mermaid-code" />
                }
            </div>
        }
    }
}
