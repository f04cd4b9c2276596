//! The Numbers view: an architecture, its inputs, and all that theory says of it. The lab stands still meanwhile.
//!
//! Each part has an address (`#numbers`; `#evaluate` for a real system; `#choose` for a choice), to which the links in the header
//! and a key lead. All of it arrives with the second part of the program, its style sheet too.

mod cards;
pub mod charts;
mod choose;
mod diagram;
mod editor;
mod evaluate;
mod fields;
mod math;
mod overrides;
mod ranking;

pub use choose::Adviser;
use ha_lab_theory::explore::{Architecture, Basis, Input};
use ha_lab_view::desk::{Desk, Field};
use yew::{Html, MouseEvent, html};

use super::app::{Ask, Msg, on};
use super::lab::{Dialog, Lab};
use super::styles::Styles;
use super::{browser, dialogs, guide, parts, said, years};

/// The address of the lab.
pub const LAB: &str = "#lab";
/// The address of the numbers.
pub const NUMBERS: &str = "#numbers";

/// A part of the view, with an address of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// An architecture, and what theory says of it.
    Compute,
    /// A real system, and what its incidents say.
    Evaluate,
    /// Which architecture fits.
    Choose,
}

impl Part {
    const ALL: [Self; 3] = [Self::Compute, Self::Evaluate, Self::Choose];

    /// Its address.
    pub fn address(self) -> &'static str {
        match self {
            Self::Compute => NUMBERS,
            Self::Evaluate => "#evaluate",
            Self::Choose => "#choose",
        }
    }

    /// The part to which an address leads.
    pub fn at(hash: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|part| part.address() == hash)
    }
}

/// Its style sheet.
pub const STYLE: &str = include_str!("../../../../assets/styles/numbers.css");
/// What is added to it for the other parts.
const PARTS_STYLE: &str = include_str!("../../../../assets/styles/advice.css");

/// What can be wished for here.
#[derive(Clone)]
pub enum Wish {
    /// Another architecture.
    Choose(Architecture),
    /// Up times are these.
    Basis(Basis),
    /// This was typed.
    Type(Field, String),
    /// The slider stands at this step.
    Slide(Field, u32),
    /// Another unit.
    Unit(Field, usize),
    /// The chart moves this input.
    Move(Input),
    /// A diagram of blocks instead of an architecture.
    Compose,
    /// Something about the diagram.
    Board(editor::Do),
    /// Something about a real system.
    Evaluate(evaluate::Message),
    /// Something about a choice.
    Advise(choose::Wish),
}

/// Does it.
#[inline(never)]
pub fn fulfil(lab: &mut Lab, wish: Wish) {
    let lang = lab.lang;
    let wish = match wish {
        Wish::Evaluate(wish) => return evaluate::update(lab, wish),
        Wish::Advise(wish) => return choose::fulfil(lab, wish),
        other => other,
    };
    let Some(desk) = &mut lab.desk else { return };
    match wish {
        Wish::Choose(architecture) => desk.choose(architecture),
        Wish::Basis(basis) => desk.count_from(basis),
        Wish::Type(field, text) => desk.type_in(field, text),
        Wish::Slide(field, step) => desk.slide(field, step),
        Wish::Unit(field, unit) => desk.measure(field, unit),
        Wish::Move(input) => desk.moved = input,
        Wish::Compose => editor::begin(desk, lang),
        Wish::Board(what) => editor::fulfil(desk, what, lang),
        Wish::Evaluate(_) | Wish::Advise(_) => {}
    }
    if let Some(board) = desk.board() {
        editor::keep(board);
    }
    settle(lab);
}

/// The page has been drawn anew.
#[inline(never)]
pub fn drawn(lab: &Lab) {
    if let Some(board) = lab.desk.as_ref().and_then(|desk| desk.board()) {
        diagram::bring(board);
    }
}

/// The page speaks another language now.
#[inline(never)]
pub fn speak(lab: &mut Lab) {
    if let Some(board) = lab.desk.as_mut().and_then(|desk| desk.board_mut()) {
        board.speak(lab.lang);
    }
}

/// Shows the view, or the lab again.
#[inline(never)]
pub fn show(lab: &mut Lab, part: Option<Part>) {
    lab.numbers = part.is_some();
    lab.rest();
    if let Some(part) = part {
        lab.part = part;
        lab.desk.get_or_insert_with(|| Box::new(Desk::new()));
        settle(lab);
    }
}

/// What a part makes of the fields that all of them share.
fn settle(lab: &mut Lab) {
    match lab.part {
        Part::Compute => {}
        Part::Evaluate => evaluate::settle(lab),
        Part::Choose => choose::settle(lab),
    }
}

/// What a key asks for in this view.
pub fn key(key: &str, lab: &Lab) -> Option<Msg> {
    let board = lab.part == Part::Compute && lab.desk.as_ref().is_some_and(|desk| desk.board().is_some());
    Some(match key {
        "u" if board => Msg::Numbers(Wish::Board(editor::Do::Undo)),
        "U" if board => Msg::Numbers(Wish::Board(editor::Do::Redo)),
        "v" => Msg::Elsewhere,
        "l" => Msg::Lang,
        "t" => Msg::Theme,
        "?" => Msg::Open(Dialog::Help),
        _ => return None,
    })
}

/// The document's title.
#[inline(never)]
pub fn title(lab: &Lab) -> &'static str {
    match lab.part {
        Part::Compute => lab.lang.numbers().page_title,
        Part::Evaluate => lab.lang.evaluate().page_title,
        Part::Choose => lab.lang.choose().page_title,
    }
}

/// The links to the parts of this view.
fn parts_of_it(lab: &Lab) -> Html {
    let t = lab.lang.evaluate();
    let name = |part: Part| match part {
        Part::Compute => t.compute,
        Part::Evaluate => t.nav,
        Part::Choose => lab.lang.choose().nav,
    };
    html! {
        <nav class="views n-parts" aria-label={t.ways}>
            { for Part::ALL.into_iter().map(|part| html! {
                <a href={part.address()} data-testid={format!("part-{}", &part.address()[1..])}
                    aria-current={(part == lab.part).then_some("page")}>{ name(part) }</a>
            }) }
        </nav>
    }
}

/// The links to the views.
#[inline(never)]
pub fn nav(lab: &Lab, ask: &Ask) -> Html {
    let w = lab.lang.numbers();
    let link = |to: &'static str, name: &'static str, test: &'static str, here: bool| {
        html! { <a href={to} data-testid={test} aria-current={here.then_some("page")}>{ name }</a> }
    };
    html! {
        <nav class="views" aria-label={w.views}>
            { link(LAB, w.lab, "view-lab", !lab.numbers) }
            { link(NUMBERS, w.numbers, "view-numbers", lab.numbers) }
            <button type="button" class="quiet" data-testid="course-open" onclick={on(ask, Msg::Open(Dialog::Course))}>
                { lab.lang.lesson().to_course }
            </button>
        </nav>
    }
}

/// The whole page in this view.
#[inline(never)]
pub fn view(lab: &Lab, ask: &Ask) -> Html {
    let Some(desk) = &lab.desk else { return html! {} };
    let w = lab.lang.numbers();
    let skip = |event: MouseEvent| {
        // A link to the result would lead away from this view.
        event.prevent_default();
        browser::focus("n-result");
    };
    html! {
        <div class="app on-numbers">
            <Styles css={STYLE} />
            { guide::style() }
            <a class="skip" href="#n-result" onclick={skip}>{ w.skip }</a>
            <header class="head">
                { parts::brand(lab.lang) }
                { nav(lab, ask) }
                <h1 class="grow">{ w.title }</h1>
                { parts_of_it(lab) }
                { parts::preferences(lab, ask) }
            </header>
            if lab.part != Part::Compute { <Styles css={PARTS_STYLE} /> }
            if lab.part == Part::Evaluate {
                { evaluate::view(lab, desk, ask) }
            } else if lab.part == Part::Choose {
                { choose::view(lab, desk, ask) }
            } else {
            <main class="numbers">
                { fields::inputs(lab, desk, ask) }
                <div class="n-out">
                    { cards::result(lab, desk) }
                    <div class="n-cards">
                        if let Some(board) = desk.board() {
                            { diagram::card(lab, board, ask) }
                            { ranking::help(lab, board) }
                            { cards::budget(lab, desk, ask) }
                            { ranking::alone(lab, board) }
                            { ranking::card(lab, board) }
                            { years::card::view(lab, desk, ask) }
                            { math::of_diagram(lab, board) }
                        } else {
                            { cards::causes(lab, desk) }
                            { cards::sweep(lab, desk, ask) }
                            { cards::nodes(lab, desk) }
                            { cards::budget(lab, desk, ask) }
                            { years::card::view(lab, desk, ask) }
                            { math::card(lab, desk) }
                            { cards::article(lab, desk, ask) }
                        }
                    </div>
                </div>
            </main>
            }
            { dialogs::view(lab, ask) }
            { dialogs::card(lab, ask) }
            { said::renewal(lab, ask) }
            <div class="sr" role="status" aria-live="polite">
                { match lab.part {
                    Part::Compute => cards::spoken(lab, desk),
                    Part::Evaluate => evaluate::spoken(lab),
                    Part::Choose => String::new(),
                } }
            </div>
        </div>
    }
}
