//! All that can be wished for on the page, and how components ask for it.

use ha_lab_engine::player::StepBy;
use ha_lab_engine::scenario::Action;
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_typed::NoText;
use serde_json::Value;
use web_sys::KeyboardEvent;
use yew::{Callback, MouseEvent};

use super::lab::{Dialog, Filter, Tab};
use super::{chosen, compare, embed, guide, lesson, numbers, share, spacetime, years};

/// What can be wished for.
#[derive(Clone)]
pub enum Msg {
    /// A frame of the screen.
    Frame(f64),
    /// The rest of the program is here.
    Whole,
    /// The page has another size.
    Fit,
    /// The page is about to be left: a reload, or the end of the visit.
    Leave,
    /// A key was pressed, and nothing on the page took it.
    Key(KeyboardEvent),
    /// Play or pause.
    Play,
    /// A step forward, or back.
    Step(StepBy, bool),
    /// To this moment.
    Seek(SimTime),
    /// This event of the trace is marked everywhere, and the playhead goes there; or none is marked any more.
    Choose(Option<u64>),
    /// Something about what led to the chosen event.
    Why(chosen::Wish),
    /// The playhead is taken hold of, or let go.
    Hold(bool),
    /// To the furthest moment.
    End,
    /// At this speed.
    Speed(u32),
    /// Faster, or slower.
    Faster(bool),
    /// Slow down when something happens.
    SlowAtFaults,
    /// Take back.
    Undo,
    /// Do again.
    Redo,
    /// From the beginning, with the same or another seed.
    Restart(bool),
    /// Do this to the system.
    Act(Action),
    /// Cut or mend a link.
    Link(usize),
    /// Look at a machine.
    Select(MachineId),
    /// Show this in the inspector.
    Tab(Tab),
    /// Show these events in the log.
    Filter(Filter),
    /// Only events of the selected machine.
    OnlySelected,
    /// The inspector takes the room of the figures, or gives it back.
    Tall,
    /// Open something.
    Open(Dialog),
    /// Copy the address of this moment.
    Copy(String),
    /// Whether the browser has done that.
    Copied(bool),
    /// Close it.
    Close,
    /// The other language.
    Lang,
    /// The other theme.
    Theme,
    /// Play a ready scenario.
    Preset(usize),
    /// A file was read, or has no text.
    File(Result<String, NoText>),
    /// Do faults of wires to this other end.
    Other(MachineId),
    /// This amount of a fault.
    Amount(&'static str, usize),
    /// A field of the settings has this value now.
    Draft(String, Value),
    /// This item of a list in the settings is open now, or none is.
    Entry(Option<String>),
    /// The whole document of the settings.
    Document(String),
    /// A real system's timings are laid over the settings.
    Timing(usize),
    /// Apply the settings.
    Apply,
    /// An earlier or later outage.
    Incident(bool),
    /// The outage beside those before it, or no longer.
    Outages,
    /// An outage is assumed to happen every so often: the number, as typed.
    OnceEvery(String),
    /// Its unit, by place.
    OnceIn(usize),
    /// Put the message away.
    Dismiss,
    /// A newer version of the page is at hand, or nobody wants to read about it now.
    Renewal(bool),
    /// Load it.
    Renew,
    /// The address leads to another view now, or may do.
    Where,
    /// To the other view.
    Elsewhere,
    /// Something about the numbers.
    Numbers(numbers::Wish),
    /// Something about simulated years.
    Years(years::Wish),
    /// Something about what is shared.
    Share(share::Wish),
    /// Something about the space-time diagram.
    Spacetime(spacetime::Wish),
    /// Something that only a guest in another page is asked for.
    Embed(embed::Wish),
    /// Something about lessons.
    Lesson(lesson::Wish),
    /// Something about terms, or about finding one's way.
    Guide(guide::Wish),
    /// Fold the explanation of the moment, or unfold it.
    Explain,
    /// Something about two runs side by side.
    Compare(compare::Wish),
}

/// How components ask for something.
pub type Ask = Callback<Msg>;

/// Asks for `msg` on a click.
pub fn on(ask: &Ask, msg: Msg) -> Callback<MouseEvent> {
    let ask = ask.clone();
    Callback::from(move |event: MouseEvent| {
        event.stop_propagation();
        ask.emit(msg.clone());
    })
}
