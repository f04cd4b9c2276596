//! Lessons on the page: played, made, presented in two windows, and printed.
//!
//! All of it arrives with the second part of the program, and [`Lab::class`](super::lab::Lab::class) is empty until then. What
//! needs no browser is in [`view::lesson`](ha_lab_view::lesson).

mod card;
mod chapter;
mod drawing;
mod forecast;
mod hall;
mod hand_out;
mod judge;
mod maker;
mod pair;
mod program;
mod question;
mod run;
mod shelf;
mod speaker;

use std::collections::BTreeSet;

pub use chapter::all;
pub use forecast::on_stage;
pub use ha_lab_engine::lesson::limits::LARGEST;
use ha_lab_engine::lesson::{Came, Lesson};
use ha_lab_engine::scenario::{Problem, Text};
use ha_lab_text::unbroken;
use ha_lab_view::lesson::program::Answer;
use ha_lab_view::lesson::{Chapter, Draft, Edit, Line, Move, Pen, Piece, Playing, either, lines};
pub use hand_out::HandOut;
pub use maker::body as maker;
pub use pair::{before, tell};
pub use program::{look, stop};
pub use run::{arrive, forget};
pub use shelf::place_of;
use yew::{Html, html};

use super::app::{Ask, Msg};
use super::browser;
use super::guide::terms;
use super::lab::{Dialog, Lab, Unusable, asked_for};
use super::styles::Styles;

/// Its style sheet.
const STYLE: &str = include_str!("../../../../assets/styles/lesson.css");
/// The draft, for all visits: a lesson may take days.
const DRAFT: &str = "lesson-draft";
/// Real time between two keepings of it while somebody types.
const KEEP_MS: f64 = 2_000.0;

/// Everything about lessons that the page knows.
pub struct Class {
    /// The lesson that is played.
    pub playing: Option<Playing>,
    /// Its text stands where the inspector does otherwise.
    pub is_open: bool,
    /// Hands are counted, also without a second window.
    pub counts: bool,
    /// What the reader lets stand in the operator's place.
    program: Option<program::Program>,
    /// What the reader has made of a system, before its judge.
    judging: Option<judge::Judging>,
    /// Challenges that were solved in this browser, by their English names.
    solved: BTreeSet<String>,
    /// The lesson that is being made.
    pub draft: Draft,
    /// The same lab in another window.
    pub pair: Option<pair::Pair>,
    /// What is missing in it before it can be saved.
    pub missing: Vec<Problem>,
    /// Something was typed that is not kept yet.
    is_unkept: bool,
    kept_ms: f64,
    /// What is to be printed.
    pub hand_out: Option<HandOut>,
    /// How to come to each step from paper.
    pub addresses: Vec<String>,
    /// What each step's run answers, for the lecturer's paper.
    came: Vec<Option<Came>>,
}

/// What can be wished for.
#[derive(Clone)]
pub enum Wish {
    /// Play this ready lesson.
    Ready(usize),
    /// Play this chapter from a step on.
    Chapter(&'static Chapter, usize),
    /// A chapter is here, or cannot be had.
    Fetched(chapter::Fetched),
    /// The program was changed.
    Program(String),
    /// Let it run.
    Run,
    /// The program has looked.
    Answer(Answer),
    /// Judge the system that stands on the stage.
    Judge,
    /// A worker of the judge has said something.
    Judged(super::workers::Told),
    /// Show the worst of them.
    Worst,
    /// On to the next step, or back.
    Turn(bool),
    /// Show the text, or the inspector.
    Fold,
    /// No lesson any more.
    Leave,
    /// This is the answer.
    Choose(usize),
    /// Draw the answer.
    Draw(Pen),
    /// The answer stands: let the run give its own.
    See,
    /// Answer the question anew.
    Anew,
    /// So many hands for this choice.
    Hands(usize, String),
    /// Count hands, or let everybody choose alone.
    Count,
    /// Another vote.
    Again,
    /// Show the right answer.
    Reveal,
    /// Collect this moment.
    Add,
    /// Change the draft.
    Edit(Edit),
    /// Play the draft.
    Try,
    /// Save the draft as a file.
    Save,
    /// Go on with the lesson that is played.
    Rework,
    /// Begin another draft.
    Fresh,
    /// Open the second window.
    Present,
    /// Open the window for the hall again.
    OpenHall,
    /// Close the second window.
    EndPresent,
    /// The other window has said something.
    Heard(String),
    /// A second has passed.
    Beat,
    /// Count the time from zero.
    FromZero,
    /// Show what is to be printed; none: the lab again.
    HandOut(Option<HandOut>),
    /// Print it.
    Print,
}

/// The whole program is here, or the address leads elsewhere.
#[inline(never)]
pub fn settle(lab: &mut Lab, ask: &Ask) {
    if lab.embed.is_some() {
        return;
    }
    let search = browser::search();
    let asked = asked_for("lesson").filter(|_| run::is_new(&search));
    if lab.class.is_none() {
        let draft = browser::kept(DRAFT).and_then(|kept| Draft::from_text(&kept)).unwrap_or_default();
        let class = Class {
            playing: None,
            is_open: true,
            counts: false,
            program: None,
            judging: None,
            solved: judge::solved(),
            draft,
            pair: None,
            missing: Vec::new(),
            is_unkept: false,
            kept_ms: 0.0,
            hand_out: None,
            addresses: Vec::new(),
            came: Vec::new(),
        };
        lab.class = Some(Box::new(class));
        if asked.is_none() {
            run::go_on(lab, ask);
        }
        pair::settle(lab, ask);
    }
    if let Some(name) = asked {
        let step = asked_for("step").and_then(|step| step.parse::<usize>().ok()).unwrap_or(1).saturating_sub(1);
        match (shelf::named(&name), chapter::named(&name)) {
            (Some(lesson), _) => run::open(lab, lesson, Some(name), step),
            (None, Some(chapter)) => chapter::fetch(chapter, chapter::At::Step(step), ask),
            (None, None) => lab.say(ha_lab_text::no_lesson(lab.lang, &name)),
        }
    }
}

/// Reads a file that was opened, if there is a lesson in it.
#[inline(never)]
pub fn read(text: &str) -> Option<Result<Lesson, Unusable>> {
    let document: Result<serde_json::Value, _> = ha_lab_engine::scenario::read_as(text, LARGEST);
    let is_one = match &document {
        Ok(document) => document.get("lesson").is_some(),
        // What is damaged is told by how it begins.
        Err(_) => text.trim_start_matches(['\u{feff}', ' ', '\n', '\r', '\t', '{']).starts_with("\"lesson\""),
    };
    is_one.then(|| Lesson::parse(text).map_err(|problems| Unusable::Lesson(problems.0)))
}

/// Plays a lesson that was opened.
#[inline(never)]
pub fn open(lab: &mut Lab, lesson: Lesson) {
    lab.say(lab.lang.lesson().opened);
    run::open(lab, lesson, None, 0);
}

/// Does it; tells whether the stage may have another size now.
#[inline(never)]
pub fn fulfil(lab: &mut Lab, wish: Wish, ask: &Ask) -> bool {
    match wish {
        Wish::Heard(text) => return pair::hear(lab, &text),
        Wish::Judged(told) => {
            judge::hear(lab, told);
            return false;
        }
        Wish::Beat => {
            pair::beat(lab);
            return false;
        }
        Wish::Turn(true) if forecast::goes_on(lab) => {}
        other => grant(lab, other, ask),
    }
    true
}

fn grant(lab: &mut Lab, wish: Wish, ask: &Ask) {
    let w = lab.lang.lesson();
    let Some(class) = &mut lab.class else { return };
    match wish {
        Wish::Ready(index) => {
            if let Some((name, lesson)) = shelf::ready_at(index) {
                lab.dialog = None;
                run::open(lab, lesson, Some(name), 0);
            }
        }
        Wish::Chapter(chapter, step) => chapter::fetch(chapter, chapter::At::Step(step), ask),
        Wish::Fetched(fetched) => chapter::arrive(lab, fetched),
        Wish::Program(text) => program::change(lab, text),
        Wish::Run => program::run(lab, ask),
        Wish::Answer(answer) => program::hear(lab, answer),
        Wish::Judge => judge::start(lab, ask),
        Wish::Worst => judge::show_worst(lab),
        Wish::Turn(forward) => {
            let to = class.playing.as_ref().and_then(|playing| if forward { playing.next() } else { playing.back() });
            if let Some(to) = to {
                run::make_and_tell(lab, to);
            }
        }
        Wish::Fold => class.is_open = !class.is_open,
        Wish::Leave => run::leave(lab),
        Wish::Choose(choice) => forecast::choose(lab, choice),
        Wish::Draw(pen) => forecast::draw(lab, pen),
        Wish::See => forecast::see(lab),
        Wish::Anew => {
            if let Some(playing) = &class.playing {
                let here = Move::Show(playing.progress.step);
                run::make_and_tell(lab, here);
            }
        }
        Wish::Hands(choice, hands) => question::answer(lab, |answers| answers.count(choice, &hands)),
        Wish::Count => class.counts = !class.counts,
        Wish::Again => question::answer(lab, ha_lab_view::lesson::Answers::vote_again),
        Wish::Reveal => question::answer(lab, |answers| answers.revealed = !answers.revealed),
        Wish::Add => {
            let moment = lab.moment();
            lab.pace.playing = false;
            let Some(class) = &mut lab.class else { return };
            if !class.draft.add(moment) {
                return lab.say(w.full);
            }
            lab.dialog = Some(Dialog::Lesson);
            keep_draft(lab);
        }
        Wish::Edit(edit) => {
            class.draft.edit(edit);
            class.missing.clear();
            class.is_unkept = true;
            // Not at every letter: a long lesson takes a while to write.
            if browser::now_ms() - class.kept_ms > KEEP_MS {
                keep_draft(lab);
            }
        }
        Wish::Save => {
            class.missing = class.draft.problems();
            if class.missing.is_empty() {
                let file = browser::data_url("application/json", &class.draft.lesson.to_json());
                browser::download(&class.draft.file_name(), &file);
            }
        }
        Wish::Try => {
            let (lesson, step) = (class.draft.lesson.clone(), class.draft.open.unwrap_or_default());
            lab.dialog = None;
            run::open(lab, lesson, None, step);
        }
        Wish::Rework => {
            if let Some(playing) = &class.playing {
                class.draft = Draft::of(playing.lesson.clone());
                class.draft.open = Some(playing.progress.step);
                lab.dialog = Some(Dialog::Lesson);
                keep_draft(lab);
            }
        }
        Wish::Fresh => {
            class.draft = Draft::default();
            keep_draft(lab);
        }
        Wish::Present => pair::present(lab, ask),
        Wish::OpenHall => pair::open_hall(lab),
        Wish::EndPresent => pair::end(lab),
        Wish::Heard(_) | Wish::Beat | Wish::Judged(_) => {}
        Wish::FromZero => pair::from_zero(lab),
        Wish::HandOut(what) => {
            class.addresses = hand_out::addresses(class);
            class.came = hand_out::came(class, what);
            class.hand_out = what;
            lab.pace.playing = false;
        }
        Wish::Print => browser::print(),
    }
}

fn keep_draft(lab: &mut Lab) {
    if let Some(class) = &mut lab.class {
        (class.is_unkept, class.kept_ms) = (false, browser::now_ms());
        let is_kept = browser::keep(DRAFT, &class.draft.to_text());
        lab.has_kept(is_kept);
    }
}

/// The page is left: what was typed last is kept, too.
#[inline(never)]
pub fn leave_page(lab: &mut Lab) {
    if lab.class.as_ref().is_some_and(|class| class.is_unkept) {
        keep_draft(lab);
    }
}

/// What a key asks for while a lesson is played. Arrows belong to it as long as nothing on the page has the focus.
#[inline(never)]
pub fn key(key: &str, lab: &Lab, has_focus: bool) -> Option<Msg> {
    let class = lab.class.as_ref()?;
    if key == "a" {
        return (!lab.is_hall()).then_some(Msg::Lesson(Wish::Add));
    }
    class.playing.as_ref()?;
    let forward = match key {
        "PageDown" => true,
        "PageUp" => false,
        "ArrowRight" | "ArrowDown" if !has_focus => true,
        "ArrowLeft" | "ArrowUp" if !has_focus => false,
        _ => return None,
    };
    Some(Msg::Lesson(Wish::Turn(forward)))
}

/// What the run on the stage is called while a lesson plays it: the lesson's title, if it has one.
#[inline(never)]
pub fn title(lab: &Lab) -> Option<&str> {
    let playing = lab.class.as_ref()?.playing.as_ref()?;
    let is_its = playing.step().moment.session.scenario == *lab.player.scenario();
    Some(either(lab.lang, &playing.lesson.title)).filter(|title| is_its && !title.is_empty())
}

/// What stands in the place of the whole page: the picture for a hall, or paper.
#[inline(never)]
pub fn instead(lab: &Lab, class: &Class, ask: &Ask) -> Option<Html> {
    if let Some(what) = class.hand_out {
        return hand_out::view(lab, class, what, ask);
    }
    class.is_hall().then(|| hall::view(lab, class, ask))
}

/// Where main.css has a panel beside the stage although the screen is narrow: it is low, too.
const LOW: &str = "(max-height: 639px) and (min-width: 601px)";

fn stands_above(lab: &Lab) -> bool {
    lab.narrow && !browser::matches(LOW)
}

/// The lesson above the stage, where everything stands in one column.
#[inline(never)]
pub fn above(lab: &Lab, ask: &Ask) -> Html {
    if stands_above(lab) {
        side(lab, ask).unwrap_or_default()
    } else {
        html! {}
    }
}

/// The lesson in the panel, and whether it leaves room for the inspector.
#[inline(never)]
pub fn in_panel(lab: &Lab, ask: &Ask) -> (Html, bool) {
    match lab.class.as_ref().filter(|_| !stands_above(lab)) {
        Some(class) => (side(lab, ask).unwrap_or_default(), class.playing.is_none() || !class.is_open),
        None => (html! {}, true),
    }
}

/// The whole panel at a step that compares two runs: the figures of one of them would mislead.
#[inline(never)]
pub fn beside_two(lab: &Lab, ask: &Ask) -> Option<Html> {
    let step = lab.class.as_ref()?.playing.as_ref()?.step();
    (step.beside.is_some() && !stands_above(lab)).then(|| {
        html! {
            <aside class="panel l-two" aria-label={lab.lang.compare().panel}>
                <Styles css={super::compare::STYLE} />
                { side(lab, ask).unwrap_or_default() }
            </aside>
        }
    })
}

fn side(lab: &Lab, ask: &Ask) -> Option<Html> {
    let class = lab.class.as_ref()?;
    if class.is_speaker() {
        return Some(speaker::view(lab, class, ask));
    }
    class.playing.as_ref().map(|playing| card::view(lab, class, playing, ask))
}

/// The words of a choice: one line, and nothing in it that could be clicked by itself.
fn line_of(lab: &Lab, text: &Text) -> Html {
    let pieces = lines(either(lab.lang, text)).into_iter().filter_map(|line| match line {
        Line::Words(pieces) => Some(pieces),
        Line::Heading(_) | Line::Code(_) | Line::Table(_) => None,
    });
    let pieces = pieces.flatten().map(|piece| match piece {
        Piece::Plain(text) | Piece::Link(text, _) => html! { { unbroken(text) } },
        Piece::Strong(text) => html! { <strong>{ unbroken(text) }</strong> },
        Piece::Code(text) => html! { <code>{ text.to_owned() }</code> },
    });
    html! { <>{ for pieces }</> }
}

/// A text as paragraphs.
fn paragraphs(lab: &Lab, text: &Text) -> Html {
    html! { <>{ for lines(either(lab.lang, text)).into_iter().map(|line| shown(line, &|words| html! { { words } })) }</> }
}

/// The same beside the stage: terms explain themselves, and the program that can be changed has a place of its own.
fn explained(lab: &Lab, text: &Text, program: Option<&str>) -> Html {
    let lines = lines(either(lab.lang, text)).into_iter();
    let lines = lines
        .filter(|line| !matches!(line, Line::Code(code) if program.is_some_and(|program| code.starts_with(program))));
    html! { <>{ for lines.map(|line| shown(line, &|words| terms(lab, &words))) }</> }
}

fn shown(line: Line, words: &impl Fn(String) -> Html) -> Html {
    let all = |pieces: &[Piece]| -> Html { pieces.iter().map(|one| piece(*one, words)).collect() };
    match line {
        Line::Heading(title) => html! { <h3>{ title.to_owned() }</h3> },
        Line::Code(code) => html! { <pre tabindex="0"><code>{ code }</code></pre> },
        Line::Words(pieces) => html! { <p>{ all(&pieces) }</p> },
        Line::Table(rows) => html! {
            <table class="table l-table" data-testid="lesson-table">
                <thead><tr>{ for rows[0].iter().map(|cell| html! { <th scope="col">{ all(cell) }</th> }) }</tr></thead>
                <tbody>{ for rows[1..].iter().map(|row| html! {
                    <tr>{ for row.iter().map(|cell| html! { <td>{ all(cell) }</td> }) }</tr>
                }) }</tbody>
            </table>
        },
    }
}

fn piece(piece: Piece, words: &impl Fn(String) -> Html) -> Html {
    match piece {
        Piece::Plain(text) => words(unbroken(text)),
        Piece::Strong(text) => html! { <strong>{ words(unbroken(text)) }</strong> },
        Piece::Code(text) => html! { <code>{ text.to_owned() }</code> },
        Piece::Link(text, to) => {
            html! { <a href={to.to_owned()} target="_blank" rel="noopener">{ text.to_owned() }</a> }
        }
    }
}

impl Class {
    /// Whether this window is for the hall.
    pub fn is_hall(&self) -> bool {
        self.pair.as_ref().is_some_and(|pair| pair.role == pair::Role::Hall)
    }

    /// Whether it is the lecturer's.
    pub fn is_speaker(&self) -> bool {
        self.pair.as_ref().is_some_and(|pair| pair.role == pair::Role::Speaker)
    }
}
