//! The choices for an exported sequence figure: its subject, its start and its lanes.

use ha_lab_engine::sequence::{Options, Subject, SubjectKind};
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_text::sequence::{subject_name, texts};
use ha_lab_view::forms::number_input::NumberInput;
use ha_lab_view::sequence::{Figure, automatic, options_of_view};
use yew::platform::spawn_local;
use yew::{Callback, Html, html};

use crate::browser;
use crate::core::Lab;
use crate::widgets::button::{Button, on};
use crate::widgets::form::selected_index;
use crate::widgets::number_field::NumberField;

pub struct SequenceExport {
    options: Options,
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
    pub fn new(lab: &Lab) -> Self {
        Self::with(lab, options_of_view(lab.player()))
    }

    fn with(lab: &Lab, options: Options) -> Self {
        let mut drawn = lab.player().run().layout().data.clone();
        drawn.retain(|server| !lab.has_service() && !options.hide.contains(server));
        let figure = Figure::of_run(lab.player(), &options, lab.lang(), || {
            // Searching for the causes would block the page.
            automatic(lab.player(), &options, |_, _| None).inspect(|sequence| drawn = sequence.lanes.concat())
        });
        Self { options, drawn, figure, is_copied: None }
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
        *self = Self::with(lab, options);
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
                if lab.has_service() { <label>{ t.subject }<select data-testid="sequence-subject" {onchange}>{ options }</select></label> }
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
