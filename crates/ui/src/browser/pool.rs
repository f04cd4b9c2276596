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
const MAX_WORKERS: u64 = 8;

/// How long the page works for a crew before it is a page again, and how long it then is, at least.
const SLICE_MS: f64 = 12.0;
const PAUSE_MS: u32 = 4;

/// What a worker has said, as a message of the page.
#[derive(Clone, Debug)]
pub struct PoolMessage {
    pool: u32,
    slot: usize,
    payload: Payload,
}

#[derive(Clone, Debug)]
enum Payload {
    /// This.
    Worker(WorkerMessage),
    /// Nothing: its program did not start.
    NotStarted,
    /// It is the page, and has paused.
    Resumed,
}

/// Why a crew has stopped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PoolError {
    /// Their program did not arrive, or does not run here.
    NotStarted,
    /// A defect.
    Internal(String),
    /// It cannot be done.
    Refused(String),
}

/// What has become of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PoolStatus {
    /// Nothing new.
    Unchanged,
    /// More has been answered.
    Progressed,
    /// Everything is done.
    Finished,
    /// It does not go on.
    Failed(PoolError),
}

struct Slot {
    executor: Executor,
    job: Option<u64>,
}

enum Executor {
    Worker(WorkerHandle),
    /// The page itself: what it has of its job, and its pause.
    MainThread(Option<IncrementalJob>, Option<Timeout>),
}

struct WorkerHandle {
    worker: Worker,
    // They live as long as the worker may call them.
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(Event)>,
}

impl Drop for WorkerHandle {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}

fn next_id() -> u32 {
    NEXT_ID.with(|id| id.replace(id.get().wrapping_add(1)))
}

/// Workers and what they do.
pub struct Pool {
    id: u32,
    scheduler: Scheduler,
    slots: Vec<Slot>,
    callback: Callback<PoolMessage>,
    /// None of them has said anything yet, and the page can do what they do.
    can_fall_back: bool,
}

thread_local! {
    static NEXT_ID: Cell<u32> = const { Cell::new(0) };
}

impl Pool {
    /// Starts as many workers as there are cores, or jobs.
    ///
    /// # Errors
    ///
    /// The browser has no workers, or the page does not say where their program is.
    pub fn start(task: Task, callback: &Callback<PoolMessage>) -> Result<Self, PoolError> {
        let scheduler = Scheduler::new(task);
        let cores = browser::window().navigator().hardware_concurrency().max(1.0) as u64;
        let count = cores.min(MAX_WORKERS).min(scheduler.jobs()).max(1) as usize;
        let script = WorkerScript::find().ok_or(PoolError::NotStarted)?;
        let id = next_id();
        let slots: Result<Vec<_>, _> = (0..count).map(|slot| Slot::start(&script, id, slot, callback)).collect();
        let mut pool =
            Self { id, scheduler, slots: Vec::new(), callback: callback.clone(), can_fall_back: script.is_inline };
        match slots {
            Ok(slots) => pool.slots = slots,
            Err(_) if script.is_inline => pool.fall_back(),
            Err(_) => return Err(PoolError::NotStarted),
        }
        Ok(pool)
    }

    /// The page does it all. What the workers still say is not heard.
    fn fall_back(&mut self) {
        self.can_fall_back = false;
        self.id = next_id();
        self.slots = vec![Slot { executor: Executor::MainThread(None, Some(self.pause())), job: None }];
    }

    fn pause(&self) -> Timeout {
        let (callback, pool) = (self.callback.clone(), self.id);
        Timeout::new(PAUSE_MS, move || callback.emit(PoolMessage { pool, slot: 0, payload: Payload::Resumed }))
    }

    /// What it does.
    pub fn scheduler(&self) -> &Scheduler {
        &self.scheduler
    }

    /// Hears one of them.
    pub fn handle(&mut self, message: PoolMessage) -> PoolStatus {
        if message.pool != self.id {
            return PoolStatus::Unchanged;
        }
        let result = match message.payload {
            Payload::NotStarted if self.can_fall_back => {
                self.fall_back();
                return PoolStatus::Unchanged;
            }
            Payload::NotStarted => return PoolStatus::Failed(PoolError::NotStarted),
            Payload::Worker(WorkerMessage::Broken(reason)) => return PoolStatus::Failed(PoolError::Internal(reason)),
            Payload::Worker(WorkerMessage::Ready) => None,
            Payload::Worker(WorkerMessage::Answer(result)) => Some(result),
            Payload::Resumed => self.run_slice(),
        };
        self.can_fall_back = false;
        let Some(slot) = self.slots.get_mut(message.slot) else { return PoolStatus::Unchanged };
        let result = result.and_then(|result| slot.job.take().map(|job| (job, result)));
        let mut status = PoolStatus::Unchanged;
        if let Some((job, result)) = result {
            status = PoolStatus::Progressed;
            match self.scheduler.take(job, result) {
                Ok(()) => {}
                Err(RejectedResult::Refused(reason)) => return PoolStatus::Failed(PoolError::Refused(reason)),
                Err(RejectedResult::Other) => {
                    return PoolStatus::Failed(PoolError::Internal(RejectedResult::Other.to_string()));
                }
            }
        }
        if slot.job.is_none()
            && let Some((number, job)) = self.scheduler.hand_out()
        {
            slot.job = Some(number);
            if !slot.executor.send(job) {
                return PoolStatus::Failed(PoolError::NotStarted);
            }
        }
        if self.scheduler.is_over() { PoolStatus::Finished } else { status }
    }

    /// The page works for a moment, and pauses.
    fn run_slice(&mut self) -> Option<JobResult> {
        let pause = self.pause();
        let Some(Slot { executor: Executor::MainThread(current, timer), .. }) = self.slots.first_mut() else {
            return None;
        };
        *timer = Some(pause);
        let until = browser::now_ms() + SLICE_MS;
        let mut result = None;
        while let Some(job) = current.as_mut().filter(|_| browser::now_ms() < until) {
            result = job.go_on();
            if result.is_some() {
                *current = None;
            }
        }
        result
    }
}

impl Executor {
    /// False if it cannot be reached.
    fn send(&mut self, job: Job) -> bool {
        match self {
            Self::Worker(handle) => handle.worker.post_message(&JsValue::from_str(&job.to_json())).is_ok(),
            Self::MainThread(current, _) => {
                *current = Some(IncrementalJob::new(job));
                true
            }
        }
    }
}

impl Slot {
    fn start(script: &WorkerScript, pool: u32, slot: usize, callback: &Callback<PoolMessage>) -> Result<Self, JsValue> {
        let options = WorkerOptions::new();
        options.set_type(if script.is_inline { WorkerType::Classic } else { WorkerType::Module });
        let worker = Worker::new_with_options(&script.url, &options)?;
        if script.is_inline {
            worker.post_message(&wasm_bindgen::module())?;
        }
        let message_callback = callback.clone();
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |message: MessageEvent| {
            let payload = WorkerMessage::read(&message.data().as_string().unwrap_or_default());
            message_callback.emit(PoolMessage { pool, slot, payload: Payload::Worker(payload) });
        });
        let error_callback = callback.clone();
        let on_error = Closure::<dyn FnMut(Event)>::new(move |event: Event| {
            // What a worker breaks over it has said before; without a word, it did not start.
            event.prevent_default();
            error_callback.emit(PoolMessage { pool, slot, payload: Payload::NotStarted });
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Ok(Self {
            executor: Executor::Worker(WorkerHandle { worker, _on_message: on_message, _on_error: on_error }),
            job: None,
        })
    }
}

/// Where their program is.
struct WorkerScript {
    url: String,
    /// It is the page's own, which they are given: `tools/page/src/plain.rs` has written the address down.
    is_inline: bool,
}

impl WorkerScript {
    /// Beside the page, whatever folder that is in, if not inside of it.
    fn find() -> Option<Self> {
        let meta = browser::document().query_selector("meta[name='ha-lab-worker']").ok()??;
        let name = meta.get_attribute("content")?;
        if name.starts_with("blob:") {
            return Some(Self { url: name, is_inline: true });
        }
        let base = browser::document().base_uri().ok()??;
        let folder = base.split(['?', '#']).next()?.rsplit_once('/')?.0.to_owned();
        Some(Self { url: format!("{folder}/{name}"), is_inline: false })
    }
}
