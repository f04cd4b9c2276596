//! The results of the search, which the list of scenarios and the course map show. Its texts are fetched at the first query.

use std::rc::Rc;

use ha_lab_engine::scenario::{presets, read};
use ha_lab_text::guide::site_search::{ResultKind, opens, texts};
use ha_lab_view::guide::site_search::{Destination, Entry, SiteSearch, files};
use ha_lab_view::lesson::either;
use yew::{Html, html};

use crate::browser;
use crate::core::{Effect, Event, Feature, Lab, Link, Page, Slot, Slots, builtin_scenarios};
use crate::widgets::button::{Button, on};
use crate::widgets::styles::{Styles, class_list};

const STYLES: &str = include_str!("../../../../../assets/styles/search.css");

#[derive(Default)]
pub struct Search {
    query: Rc<str>,
    texts: Vec<(&'static str, String)>,
    /// The number of texts that are being fetched.
    pending: usize,
    index: Option<SiteSearch>,
    /// Each result with its excerpt, and whether it is loose. The page renders often while the run plays behind the dialog.
    results: Vec<(Entry, String, bool)>,
}

#[derive(Clone)]
pub enum Msg {
    Fetched(&'static str, Option<String>),
    Retry,
    Open(Destination),
}

impl Feature for Search {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Fetched(name, text) => {
                self.texts.extend(text.map(|text| (name, text)));
                self.pending -= 1;
                if self.pending == 0 {
                    self.index = Some(SiteSearch::new(builtin_scenarios(), &|name| self.text(name)));
                }
            }
            Msg::Retry => self.fetch(link),
            Msg::Open(destination) => return open(destination),
        }
        self.search(lab);
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match (event, self.results.first()) {
            (Event::Searched(query), _) => {
                if self.index.is_none() && self.pending == 0 {
                    self.fetch(link);
                }
                self.query = Rc::clone(query);
                self.search(lab);
                lab.request_render();
            }
            (Event::SearchSubmitted, Some((first, ..))) => return open(first.destination.clone()),
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        (slot == Slot::SearchResults)
            .then(|| html! { <div class="body found"><Styles css={STYLES} />{ self.render(lab, link) }</div> })
    }
}

impl Search {
    fn text(&self, name: &str) -> Option<&str> {
        self.texts.iter().find(|(own, _)| *own == name).map(|(_, text)| text.as_str())
    }

    fn fetch(&mut self, link: &Link<Msg>) {
        for name in files() {
            if self.text(name).is_none() {
                let link = link.clone();
                self.pending += 1;
                browser::texts::load(name, move |text| link.emit(Msg::Fetched(name, text)));
            }
        }
    }

    fn search(&mut self, lab: &Lab) {
        let hits = self.index.iter().flat_map(|index| index.find(&self.query, lab.lang()));
        self.results = hits.map(|hit| (hit.entry.clone(), hit.excerpt, hit.is_loose)).collect();
    }

    fn render(&self, lab: &Lab, link: &Link<Msg>) -> Html {
        let (t, w) = (texts(lab.lang()), lab.lang().guide());
        if self.index.is_none() || self.pending > 0 {
            return html! { <p role="status">{ w.loading }</p> };
        }
        let (hits, is_incomplete) = (&self.results, self.texts.len() < files().count());
        let status = match &hits[..] {
            _ if is_incomplete => t.incomplete,
            [] => t.nothing,
            all if all.iter().all(|(.., is_loose)| *is_loose) => t.only_loose,
            _ => w.found,
        };
        html! {
            <>
                <p role="status" data-testid="search-status">{ status }</p>
                if is_incomplete { { Button { text: w.again, ..Button::default() }.html(link, Msg::Retry) } }
                <div class="cards" data-testid="found">{ for hits.iter().map(|hit| result(hit, lab, link)) }</div>
            </>
        }
    }
}

fn result((entry, excerpt, is_loose): &(Entry, String, bool), lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, place) = (lab.lang(), either(lab.lang(), &entry.place));
    let test_id = match (entry.kind, &entry.destination) {
        (ResultKind::Scenario, Destination::Scenario(index)) => Some(format!("preset-{}", presets()[*index].name)),
        _ => None,
    };
    html! {
        <button type="button" class={class_list(&[("loose", *is_loose), ("unmodelled", entry.kind == ResultKind::NotModelled)])}
            data-testid={test_id} onclick={on(link, Msg::Open(entry.destination.clone()))}>
            <span class="found-head">
                <i>{ entry.kind.name(lang) }</i><b>{ either(lang, &entry.title).to_owned() }</b>
                if *is_loose { <span>{ texts(lang).loose }</span> }
                if !place.is_empty() { <small>{ opens(lang, place) }</small> }
            </span>
            <span>{ excerpt.clone() }</span>
        </button>
    }
}

fn open(destination: Destination) -> Vec<Effect> {
    match destination {
        Destination::Scenario(index) => vec![Effect::LoadBuiltin(index)],
        Destination::Yaml(text) => read(&text).into_iter().map(|scenario| Effect::Load(Box::new(scenario))).collect(),
        Destination::Step(lesson, step) => vec![Effect::Publish(Event::LessonChosen(lesson, step))],
        Destination::Level(number) => vec![Effect::Publish(Event::LevelChosen(number))],
        Destination::Page(hash) => vec![Effect::CloseDialog, Effect::Navigate(Page::from_hash(&hash))],
        Destination::Architecture(architecture) => vec![Effect::Publish(Event::ArchitectureChosen(architecture))],
    }
}
