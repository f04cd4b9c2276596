//! The dialog with the lab's version, and the licences of the lab and its libraries.

use ha_lab_text::guide::about;
use yew::{AttrValue, Html, html};

use crate::browser::{self, texts};
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::dialog;
use crate::widgets::styles::Styles;

const STYLES: &str = include_str!("../../../../../assets/styles/about.css");
const FILE: &str = "third-party-notices.txt";

/// The state of the notices, which are fetched when the dialog opens.
#[derive(Default)]
pub enum About {
    #[default]
    Loading,
    Loaded(AttrValue),
    Failed,
}

#[derive(Clone)]
pub enum Msg {
    Fetch,
    /// The notices, or `None` if they could not be fetched.
    Fetched(Option<String>),
}

impl Feature for About {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn update(&mut self, msg: Msg, _: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        *self = match msg {
            Msg::Fetch => {
                let link = link.clone();
                texts::load(FILE, move |text| link.emit(Msg::Fetched(text)));
                Self::Loading
            }
            Msg::Fetched(text) => text.map_or(Self::Failed, |text| Self::Loaded(text.into())),
        };
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        let has_opened = matches!(event, Event::DialogChanged) && lab.dialog() == Some(Dialog::About);
        if has_opened && !matches!(self, Self::Loaded(_)) { self.update(Msg::Fetch, lab, link) } else { Vec::new() }
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        if slot != Slot::Dialog(Dialog::About) {
            return None;
        }
        let lang = lab.lang();
        let notices = match self {
            Self::Loading => html! { <p role="status">{ lang.guide().loading }</p> },
            Self::Loaded(text) => html! { <pre class="notices" data-testid="notices" lang="en">{ text.clone() }</pre> },
            Self::Failed => {
                let retry = Button { test_id: "notices-again".into(), text: lang.guide().again, ..Button::default() };
                html! { <p role="alert">{ about::not_loaded(lang) }{ " " }{ retry.html(link, Msg::Fetch) }</p> }
            }
        };
        let body = html! { <div class="body" tabindex="0"><Styles css={STYLES} />{ notices }</div> };
        // `./dev` writes the commit into the built HTML, so that a new one recompiles nothing.
        let version = about::version(lang, browser::root().get_attribute("data-commit").as_deref());
        let content = dialog::Content { title: &about::title(lang), description: &version, body, ..Default::default() };
        Some(content.html(lab, &link.effects, slots))
    }
}
