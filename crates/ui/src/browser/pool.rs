//! A crew of Web Workers, one for each core, that do a task job by job.
//!
//! 1. [`Pool::start`] starts them. Their program is fetched now, if it has not been before: the first visit does without.
//! 2. Each says that it is ready, and is given a job; for each answer it is given the next. They know nothing of each other.
//! 3. The [`Course`] puts the answers together in the order of the jobs, so that nobody sees who was first.
//! 4. A crew that is dropped is gone, in the middle of whatever it does. That is how one cancels.
//!
//! A page that was opened from a disk has their program inside of itself. If the browser gives such a page no workers, the page
//! does the jobs, a little at a time.
//!
//! What they say comes as messages of the page, with the number of their crew: what a crew that was dropped still says is
//! not heard.

use std::cell::Cell;

use gloo_timers::callback::Timeout;
use ha_lab_study::{IncrementalJob, Job, JobResult, RejectedResult, Scheduler, Task, WorkerMessage};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{Event, MessageEvent, Worker, WorkerOptions, WorkerType};
use yew::Callback;

use crate::browser;

/// Most workers of a crew; on larger machines somebody else wants to work, too.
const MOST: u64 = 8;

/// How long the page works for a crew before it is a page again, and how long it then is, at least.
const SLICE_MS: f64 = 12.0;
const PAUSE_MS: u32 = 4;

/// What a worker has said, as a message of the page.
#[derive(Clone, Debug)]
pub struct Told {
    crew: u32,
    hand: usize,
    what: What,
}

#[derive(Clone, Debug)]
enum What {
    /// This.
    WorkerMessage(WorkerMessage),
    /// Nothing: its program did not start.
    NotStarted,
    /// It is the page, and has paused.
    Rested,
}

/// Why a crew has stopped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trouble {
    /// Their program did not arrive, or does not run here.
    NotStarted,
    /// A defect.
    Broke(String),
    /// It cannot be done.
    Refused(String),
}

/// What has become of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Turn {
    /// Nothing new.
    Nothing,
    /// More has been answered.
    Further,
    /// Everything is done.
    Over,
    /// It does not go on.
    Stuck(Trouble),
}

struct Hand {
    doer: Doer,
    job: Option<u64>,
}

enum Doer {
    Worker(Apart),
    /// The page itself: what it has of its job, and its pause.
    Page(Option<IncrementalJob>, Option<Timeout>),
}

struct Apart {
    worker: Worker,
    // They live as long as the worker may call them.
    _heard: Closure<dyn FnMut(MessageEvent)>,
    _failed: Closure<dyn FnMut(Event)>,
}

impl Drop for Apart {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}

fn next_number() -> u32 {
    CREWS.with(|crews| crews.replace(crews.get().wrapping_add(1)))
}

/// Workers and what they do.
pub struct Pool {
    number: u32,
    course: Scheduler,
    hands: Vec<Hand>,
    ask: Callback<Told>,
    /// None of them has said anything yet, and the page can do what they do.
    is_replaceable: bool,
}

thread_local! {
    static CREWS: Cell<u32> = const { Cell::new(0) };
}

impl Pool {
    /// Starts as many workers as there are cores, or jobs.
    ///
    /// # Errors
    ///
    /// The browser has no workers, or the page does not say where their program is.
    pub fn start(task: Task, ask: &Callback<Told>) -> Result<Self, Trouble> {
        let course = Scheduler::new(task);
        let cores = browser::window().navigator().hardware_concurrency().max(1.0) as u64;
        let count = cores.min(MOST).min(course.jobs()).max(1) as usize;
        let program = Program::find().ok_or(Trouble::NotStarted)?;
        let number = next_number();
        let hands: Result<Vec<_>, _> = (0..count).map(|hand| Hand::start(&program, number, hand, ask)).collect();
        let mut crew = Self { number, course, hands: Vec::new(), ask: ask.clone(), is_replaceable: program.is_inside };
        match hands {
            Ok(hands) => crew.hands = hands,
            Err(_) if program.is_inside => crew.replace(),
            Err(_) => return Err(Trouble::NotStarted),
        }
        Ok(crew)
    }

    /// The page does it all. What the workers still say is not heard.
    fn replace(&mut self) {
        self.is_replaceable = false;
        self.number = next_number();
        self.hands = vec![Hand { doer: Doer::Page(None, Some(self.pause())), job: None }];
    }

    fn pause(&self) -> Timeout {
        let (ask, crew) = (self.ask.clone(), self.number);
        Timeout::new(PAUSE_MS, move || ask.emit(Told { crew, hand: 0, what: What::Rested }))
    }

    /// What it does.
    pub fn course(&self) -> &Scheduler {
        &self.course
    }

    /// Hears one of them.
    pub fn hear(&mut self, told: Told) -> Turn {
        if told.crew != self.number {
            return Turn::Nothing;
        }
        let answer = match told.what {
            What::NotStarted if self.is_replaceable => {
                self.replace();
                return Turn::Nothing;
            }
            What::NotStarted => return Turn::Stuck(Trouble::NotStarted),
            What::WorkerMessage(WorkerMessage::Broken(why)) => return Turn::Stuck(Trouble::Broke(why)),
            What::WorkerMessage(WorkerMessage::Ready) => None,
            What::WorkerMessage(WorkerMessage::Answer(answer)) => Some(answer),
            What::Rested => self.do_a_little(),
        };
        self.is_replaceable = false;
        let Some(hand) = self.hands.get_mut(told.hand) else { return Turn::Nothing };
        let answer = answer.and_then(|answer| hand.job.take().map(|job| (job, answer)));
        let mut turn = Turn::Nothing;
        if let Some((job, answer)) = answer {
            turn = Turn::Further;
            match self.course.take(job, answer) {
                Ok(()) => {}
                Err(RejectedResult::Refused(why)) => return Turn::Stuck(Trouble::Refused(why)),
                Err(RejectedResult::Other) => return Turn::Stuck(Trouble::Broke(RejectedResult::Other.to_string())),
            }
        }
        if hand.job.is_none()
            && let Some((number, job)) = self.course.hand_out()
        {
            hand.job = Some(number);
            if !hand.doer.give(job) {
                return Turn::Stuck(Trouble::NotStarted);
            }
        }
        if self.course.is_over() { Turn::Over } else { turn }
    }

    /// The page works for a moment, and pauses.
    fn do_a_little(&mut self) -> Option<JobResult> {
        let pause = self.pause();
        let Some(Hand { doer: Doer::Page(slices, resting), .. }) = self.hands.first_mut() else { return None };
        *resting = Some(pause);
        let until = browser::now_ms() + SLICE_MS;
        let mut answer = None;
        while let Some(job) = slices.as_mut().filter(|_| browser::now_ms() < until) {
            answer = job.go_on();
            if answer.is_some() {
                *slices = None;
            }
        }
        answer
    }
}

impl Doer {
    /// False if it cannot be reached.
    fn give(&mut self, job: Job) -> bool {
        match self {
            Self::Worker(apart) => apart.worker.post_message(&JsValue::from_str(&job.to_json())).is_ok(),
            Self::Page(slices, _) => {
                *slices = Some(IncrementalJob::new(job));
                true
            }
        }
    }
}

impl Hand {
    fn start(program: &Program, crew: u32, hand: usize, ask: &Callback<Told>) -> Result<Self, JsValue> {
        let options = WorkerOptions::new();
        options.set_type(if program.is_inside { WorkerType::Classic } else { WorkerType::Module });
        let worker = Worker::new_with_options(&program.url, &options)?;
        if program.is_inside {
            worker.post_message(&wasm_bindgen::module())?;
        }
        let hears = ask.clone();
        let heard = Closure::<dyn FnMut(MessageEvent)>::new(move |message: MessageEvent| {
            let word = WorkerMessage::read(&message.data().as_string().unwrap_or_default());
            hears.emit(Told { crew, hand, what: What::WorkerMessage(word) });
        });
        let fails = ask.clone();
        let failed = Closure::<dyn FnMut(Event)>::new(move |event: Event| {
            // What a worker breaks over it has said before; without a word, it did not start.
            event.prevent_default();
            fails.emit(Told { crew, hand, what: What::NotStarted });
        });
        worker.set_onmessage(Some(heard.as_ref().unchecked_ref()));
        worker.set_onerror(Some(failed.as_ref().unchecked_ref()));
        Ok(Self { doer: Doer::Worker(Apart { worker, _heard: heard, _failed: failed }), job: None })
    }
}

/// Where their program is.
struct Program {
    url: String,
    /// It is the page's own, which they are given: `tools/page/src/plain.rs` has written the address down.
    is_inside: bool,
}

impl Program {
    /// Beside the page, whatever folder that is in, if not inside of it.
    fn find() -> Option<Self> {
        let meta = browser::document().query_selector("meta[name='ha-lab-worker']").ok()??;
        let name = meta.get_attribute("content")?;
        if name.starts_with("blob:") {
            return Some(Self { url: name, is_inside: true });
        }
        let base = browser::document().base_uri().ok()??;
        let folder = base.split(['?', '#']).next()?.rsplit_once('/')?.0.to_owned();
        Some(Self { url: format!("{folder}/{name}"), is_inside: false })
    }
}
