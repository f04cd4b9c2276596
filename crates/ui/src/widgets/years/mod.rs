//! Simulating years in Web Workers: the state of a study, its controls and its results.
//!
//! The calculator uses it for its architecture, and the years dialog for the lab's system.

mod blame;
pub mod controls;
pub mod results;
mod shown;

use ha_lab_study::years::YEAR_US;
use ha_lab_typed as typed;
use ha_lab_typed::Quantity;
pub use shown::{Drawn, Subject};

use self::shown::Shown;
use crate::browser::pool::{Pool, Told, Trouble, Turn};

/// A message from the [`controls`], or from a worker.
#[derive(Clone)]
pub enum YearsMsg {
    /// Sets the number of years, as an index of [`AMOUNTS`].
    Amount(usize),
    /// The text of the seed field.
    Seed(String),
    Start,
    /// Stops, and keeps the results so far.
    Stop,
    Worker(Told),
}

/// How many years one may choose.
pub const AMOUNTS: [u64; 4] = [1_000, 10_000, 100_000, 1_000_000];

/// Greatest seed: what JavaScript reads exactly.
const GREATEST_SEED: u64 = (1 << 53) - 1;

/// What stands in the fields, what runs, and what is shown.
pub struct Years {
    /// Place in [`AMOUNTS`].
    pub amount: usize,
    /// What stands in the field of the seed.
    pub seed: String,
    /// Who is at it.
    pub crew: Option<Pool>,
    /// What has come out.
    pub shown: Option<Shown>,
    /// Why it does not go on.
    pub trouble: Option<Trouble>,
}

impl Default for Years {
    fn default() -> Self {
        Self { amount: 1, seed: "1".into(), crew: None, shown: None, trouble: None }
    }
}

impl Years {
    /// The seed, if it is one.
    pub fn seed(&self) -> Option<u64> {
        let seed = typed::read(&self.seed, Quantity::Count).ok()?.whole()?;
        u64::try_from(seed).ok().filter(|seed| *seed <= GREATEST_SEED)
    }

    /// Starts to simulate.
    pub fn start(&mut self, subject: Subject, ask: &yew::Callback<Told>) {
        let Some(seed) = self.seed() else { return };
        let years = AMOUNTS[self.amount.min(AMOUNTS.len() - 1)];
        self.crew = None;
        let task = subject.task(seed, years);
        self.shown = Some(Shown::new(subject, seed, years));
        match Pool::start(task, ask) {
            Ok(crew) => (self.crew, self.trouble) = (Some(crew), None),
            Err(trouble) => self.trouble = Some(trouble),
        }
    }

    /// Lets the crew go, and keeps what there is.
    pub fn stop(&mut self) {
        self.crew = None;
        if let Some(shown) = &mut self.shown {
            shown.end();
        }
    }

    /// Handles a worker's message.
    pub fn hear(&mut self, told: Told) {
        let Some(crew) = &mut self.crew else { return };
        let turn = crew.hear(told);
        if let Some(shown) = self.shown.as_mut().filter(|_| turn != Turn::Nothing) {
            shown.take(crew.course().sum());
        }
        match turn {
            Turn::Over => self.stop(),
            Turn::Stuck(trouble) => (self.crew, self.trouble) = (None, Some(trouble)),
            Turn::Nothing | Turn::Further => {}
        }
    }
}

/// Seconds of a year.
pub fn year_s() -> f64 {
    YEAR_US as f64 / 1e6
}
