//! The banner that offers a new version of the application. `assets/start.js` detects the version.

use yew::{Html, html};

use crate::browser;
use crate::core::{Effect, Feature, Lab, Link, Slot, Slots};
use crate::widgets::button::Button;

#[derive(Default)]
pub struct UpgradeBanner {
    is_shown: bool,
}

#[derive(Clone)]
pub enum Msg {
    Show,
    Hide,
}

impl Feature for UpgradeBanner {
    type Msg = Msg;

    fn start(&mut self, _: &Lab, link: &Link<Msg>) {
        let link = link.clone();
        browser::listen("ha-lab-renewal", move |_| link.emit(Msg::Show));
    }

    fn update(&mut self, msg: Msg, _: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        self.is_shown = matches!(msg, Msg::Show);
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        (slot == Slot::Banner && self.is_shown).then(|| banner(lab, link))
    }
}

fn banner(lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().texts();
    html! {
        <div class="notice renewal" role="status" data-testid="renewal">
            <span>{ t.new_version }</span>
            { Button { test_id: "renew".into(), text: t.renew, title: t.renew_explain, ..Button::default() }
                .html(&link.effects, Effect::Upgrade) }
            { Button { text: t.later, ..Button::default() }.html(link, Msg::Hide) }
        </div>
    }
}
