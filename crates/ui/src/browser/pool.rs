//! A pool of Web Workers, one for each core, that runs the jobs of a task.
//!
//! 1. [`Pool::start`] spawns the workers. Their script is fetched only then.
//! 2. A worker gets a job when it reports that it is ready, and another after each result. Workers share no state.
//! 3. The [`Scheduler`] merges the results in job order, so the outcome doesn't depend on which worker finishes first.
//! 4. Dropping the pool terminates the workers, which cancels the task.
//!
//! The single-file page has the workers' script inline. If the browser refuses workers to such a page, the jobs run on the main thread,
//! in time slices. They also do in unit tests.
//!
//! Each [`PoolMessage`] carries the id of its pool, so late messages from a dropped pool are ignored.

use std::cell::Cell;

use ha_lab_study::{IncrementalJob, Job, JobResult, RejectedResult, Scheduler, Task, WorkerMessage};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{Event, MessageEvent, Worker, WorkerOptions, WorkerType};
use yew::Callback;

use crate::browser::{self, Timeout};

/// The maximum size of a pool, which leaves cores for other programs on a large machine.
const MAX_WORKERS: u64 = 8;

/// On the main thread: the length of a time slice, and the shortest pause between two slices.
const SLICE_MS: f64 = 12.0;
const PAUSE_MS: u32 = 4;

/// The index of a job whose task has been replaced.
const ABANDONED: u64 = u64::MAX;

/// A message from a worker. Pass it to [`Pool::handle`].
#[derive(Clone, Debug)]
pub struct PoolMessage {
    pool: u32,
    slot: usize,
    payload: Payload,
}

#[derive(Clone, Debug)]
enum Payload {
    Worker(WorkerMessage),
    /// The worker's script did not start.
    NotStarted,
    /// The main thread's pause between two time slices is over.
    Resumed,
}

/// Why a task failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PoolError {
    /// The workers' script could not be fetched or run.
    NotStarted,
    /// A bug, such as a panic in a worker.
    Internal(String),
    /// A job was refused, for this reason.
    Refused(String),
}

/// The state of a task after a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PoolStatus {
    Unchanged,
    /// A job's result has arrived.
    Progressed,
    Finished,
    Failed(PoolError),
}

struct Slot {
    executor: Executor,
    job: Option<u64>,
    is_ready: bool,
}

enum Executor {
    Worker(WorkerHandle),
    /// The fallback: the current job, and the timer for the next time slice.
    MainThread(Option<IncrementalJob>, Option<Timeout>),
}

/// A Web Worker. Dropping it terminates it.
pub struct WorkerHandle {
    worker: Worker,
    // The closures must live as long as the worker can call them.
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

fn cores() -> u64 {
    (browser::window().navigator().hardware_concurrency().max(1.0) as u64).min(MAX_WORKERS)
}

/// Starts a worker for each core, for jobs that aren't a study's. There are none if the browser refuses them, and in unit tests.
///
/// `callback` gets a worker's index with each of its messages, or with `None` if its script did not start.
pub fn spawn(callback: &Callback<(usize, Option<String>)>) -> Vec<WorkerHandle> {
    let Some(script) = (!cfg!(test)).then(WorkerScript::find).flatten() else { return Vec::new() };
    let start = |index| WorkerHandle::start(&script, &callback.reform(move |text| (index, text)));
    (0..cores() as usize).map(start).collect::<Result<_, _>>().unwrap_or_default()
}

fn next_id() -> u32 {
    NEXT_ID.with(|id| id.replace(id.get().wrapping_add(1)))
}

/// A running task and its workers.
pub struct Pool {
    id: u32,
    scheduler: Scheduler,
    slots: Vec<Slot>,
    callback: Callback<PoolMessage>,
    /// Whether the main thread may take over: the script is inline, and no worker has responded yet.
    can_fall_back: bool,
}

thread_local! {
    static NEXT_ID: Cell<u32> = const { Cell::new(0) };
}

impl Pool {
    /// Starts a task, with one worker for each core, but no more workers than jobs.
    ///
    /// # Errors
    ///
    /// If the browser has no workers, or the page doesn't name their script.
    pub fn start(task: Task, callback: &Callback<PoolMessage>) -> Result<Self, PoolError> {
        let scheduler = Scheduler::new(task);
        if cfg!(test) {
            let mut pool =
                Self { id: 0, scheduler, slots: Vec::new(), callback: callback.clone(), can_fall_back: true };
            pool.fall_back();
            return Ok(pool);
        }
        let count = cores().min(scheduler.jobs()).max(1) as usize;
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

    /// Moves the task to the main thread. The new id makes the pool ignore the old workers.
    fn fall_back(&mut self) {
        self.can_fall_back = false;
        self.id = next_id();
        self.slots =
            vec![Slot { executor: Executor::MainThread(None, Some(self.pause())), job: None, is_ready: false }];
    }

    fn pause(&self) -> Timeout {
        let (callback, pool) = (self.callback.clone(), self.id);
        Timeout::new(PAUSE_MS, move || callback.emit(PoolMessage { pool, slot: 0, payload: Payload::Resumed }))
    }

    /// Replaces the task, and keeps the workers, which take longer to start than a short job. Returns false if one is
    /// idle, because it may never ask for another job.
    pub fn replace_task(&mut self, task: &Task) -> bool {
        let is_busy = self.slots.iter().all(|slot| slot.job.is_some() || !slot.is_ready);
        if is_busy {
            self.scheduler = Scheduler::new(task.clone());
            self.slots.iter_mut().flat_map(|slot| &mut slot.job).for_each(|job| *job = ABANDONED);
        }
        is_busy
    }

    /// Returns the scheduler, which has the progress and the merged results.
    pub fn scheduler(&self) -> &Scheduler {
        &self.scheduler
    }

    /// Handles a worker's message, and gives the worker its next job.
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
        slot.is_ready = true;
        let result = result.and_then(|result| slot.job.take().filter(|job| *job != ABANDONED).map(|job| (job, result)));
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
            && let Some((index, job)) = self.scheduler.hand_out()
        {
            slot.job = Some(index);
            if !slot.executor.send(job) {
                return PoolStatus::Failed(PoolError::NotStarted);
            }
        }
        if self.scheduler.is_over() { PoolStatus::Finished } else { status }
    }

    /// Runs the current job on the main thread for one time slice, and schedules the next slice.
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
    /// Sends a job, and returns whether that succeeded.
    fn send(&mut self, job: Job) -> bool {
        match self {
            Self::Worker(handle) => handle.send(&job.to_json()),
            Self::MainThread(current, _) => {
                *current = Some(IncrementalJob::new(job));
                true
            }
        }
    }
}

impl Slot {
    fn start(script: &WorkerScript, pool: u32, slot: usize, callback: &Callback<PoolMessage>) -> Result<Self, JsValue> {
        let payload =
            |text: Option<String>| text.map_or(Payload::NotStarted, |text| Payload::Worker(WorkerMessage::read(&text)));
        let worker = WorkerHandle::start(
            script,
            &callback.reform(move |text| PoolMessage { pool, slot, payload: payload(text) }),
        )?;
        Ok(Self { executor: Executor::Worker(worker), job: None, is_ready: false })
    }
}

impl WorkerHandle {
    /// Sends a job, and returns whether that succeeded.
    pub fn send(&self, job: &str) -> bool {
        self.worker.post_message(&JsValue::from_str(job)).is_ok()
    }

    fn start(script: &WorkerScript, callback: &Callback<Option<String>>) -> Result<Self, JsValue> {
        let options = WorkerOptions::new();
        options.set_type(if script.is_inline { WorkerType::Classic } else { WorkerType::Module });
        let worker = Worker::new_with_options(&script.url, &options)?;
        if script.is_inline {
            worker.post_message(&wasm_bindgen::module())?;
        }
        let message_callback = callback.clone();
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |message: MessageEvent| {
            message_callback.emit(Some(message.data().as_string().unwrap_or_default()));
        });
        let error_callback = callback.clone();
        let on_error = Closure::<dyn FnMut(Event)>::new(move |event: Event| {
            // A worker reports a panic in a message first, so an error event on its own means that the worker did not start.
            event.prevent_default();
            error_callback.emit(None);
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Ok(Self { worker, _on_message: on_message, _on_error: on_error })
    }
}

/// The location of the workers' script.
struct WorkerScript {
    url: String,
    /// Whether the script is a blob URL from the single-file build. The workers then get the page's own WebAssembly module.
    is_inline: bool,
}

impl WorkerScript {
    /// Finds the script. Unless it is inline, it is in the same folder as the page.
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
