//! The answer to "Why?", for the page and the command line: where and how, the causes, the repairs, and what prevents it.
//!
//! Each part appears when its simulations are done. The playhead doesn't move.

mod account;

use std::cell::{Ref, RefCell};
use std::cmp::Reverse;
use std::rc::Rc;

use ha_lab_engine::causes::{CausalAction, Causes, Harm, Repair, Script, SlicedWork, pause, repairs, state_at};
use ha_lab_engine::explain::chain::End;
use ha_lab_engine::explain::{Incident, Period, Wait, WaitSamples, totals};
use ha_lab_engine::lesson::Step;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Scenario, Text};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::sort;
use ha_lab_text::analysis::why::account::{incident_duration, title};
use ha_lab_text::analysis::why::causes as say;
use ha_lab_text::{Lang, Names};

use self::account::Waiting;
pub use self::account::of_outage as where_and_how;
use super::diagnosis::{Advice, AdviceSearch, Diagnosis};

/// What is known about a harm so far.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Answer {
    /// The harm.
    pub harm: Harm,
    /// The question.
    pub title: &'static str,
    /// The duration of an outage.
    pub duration: Option<String>,
    /// Where and how it happened.
    pub account: String,
    /// The account's lines of a chain of waits, and the text after them.
    #[doc(hidden)]
    pub parts: (Vec<String>, String),
    /// The ends of the chain that an outage's requests waited for.
    #[doc(hidden)]
    pub waits: Vec<End>,
    /// The causes, if replays have established them.
    pub causes: Option<Causes>,
    /// A sentence that follows the causes, or takes their place.
    pub remark: Option<String>,
    /// What ends the harm now. `None` if it is over, and until that is known.
    pub repairs: Option<Vec<Repair>>,
    /// The changes of design that help.
    pub advice: Advice,
    /// The diagnosis behind the advice, which has the chain of events.
    pub diagnosis: Option<Diagnosis>,
    script: Option<Script>,
}

impl Answer {
    /// Simulates the whole answer at once.
    pub fn of(player: &Player, harm: Harm, lang: Lang) -> Self {
        let mut search = AnswerSearch::new(player, harm, None, lang);
        search.advance(&mut || false);
        search.answer().clone()
    }

    fn set_account(&mut self, Waiting { ends, lines, rest }: Waiting, lang: Lang) {
        self.account = account::join(lang, lines.iter().chain([&rest]).cloned());
        (self.waits, self.parts) = (ends, (lines, rest));
    }

    /// Returns the actions that produce the harm together.
    pub fn needed(&self) -> &[CausalAction] {
        self.causes.as_ref().map_or(&[], |causes| &causes.needed)
    }

    /// Returns the run as a scenario, and the same without one of its causes.
    pub fn replay_without(&self, player: &Player, cause: &CausalAction) -> Option<[Scenario; 2]> {
        let (script, names) = (self.script.as_ref()?, Names::in_scenario(player.scenario(), player.world().config()));
        let titled = |omitted: &[usize], title: &dyn Fn(Lang) -> String| {
            let title = Text { en: title(Lang::En), zh: title(Lang::Zh) };
            Some(Scenario { title, story: Text::default(), captions: Vec::new(), ..script.scenario(player, omitted)? })
        };
        let with = titled(&[], &|lang| say::texts(lang).your_run.into())?;
        Some([with, titled(&[cause.index], &|lang| say::without(lang, &cause.applied.resolved, &names))?])
    }
}

/// Works out an [`Answer`], in as many steps as the caller wants.
pub struct AnswerSearch {
    answer: Rc<RefCell<Answer>>,
    work: SlicedWork,
}

impl AnswerSearch {
    /// Prepares the search, without simulating. In a `challenge`, it tries only the changes that the challenge allows.
    pub fn new(player: &Player, harm: Harm, challenge: Option<&Step>, lang: Lang) -> Self {
        let first_part = match &harm {
            Harm::Outage(incident) if incident.is_ongoing => Waiting::now(player, incident, lang),
            other => Waiting { rest: account::of_harm(player, other, lang), ..Waiting::default() },
        };
        let answer = Rc::new(RefCell::new(Answer {
            title: question(player, &harm, lang),
            duration: match &harm {
                Harm::Outage(incident) => {
                    Some(incident_duration(lang, incident.record.failing_us(), incident.is_ongoing))
                }
                _ => None,
            },
            account: String::new(),
            parts: Default::default(),
            waits: Vec::new(),
            harm,
            causes: None,
            remark: None,
            repairs: None,
            advice: Advice::default(),
            diagnosis: None,
            script: None,
        }));
        answer.borrow_mut().set_account(first_part, lang);
        Self { work: SlicedWork::new(search(player.clone(), challenge.cloned(), lang, Rc::clone(&answer))), answer }
    }

    /// Returns the answer so far. Its parts are only ever added.
    pub fn answer(&self) -> Ref<'_, Answer> {
        self.answer.borrow()
    }

    /// Simulates until the answer is complete, or `should_stop` returns true.
    pub fn advance(&mut self, should_stop: &mut dyn FnMut() -> bool) {
        self.work.advance(should_stop);
    }

    /// Whether the answer is complete.
    pub fn is_done(&self) -> bool {
        self.work.is_done()
    }
}

/// Returns the question about a harm.
pub fn question(player: &Player, harm: &Harm, lang: Lang) -> &'static str {
    title(lang, harm, player.metrics_recorder().status(player.now()).map(|status| status.level))
}

/// Returns the period that explains an outage, and a time in it: the present if it is open, or else in its longest wait.
pub fn main_period(incident: &Incident, periods: &[Period]) -> (Period, SimTime) {
    let longest = totals(periods).into_iter().max_by_key(|(_, us)| *us).map(|(wait, _)| wait);
    let period = if incident.is_ongoing {
        periods.last()
    } else {
        periods.iter().max_by_key(|it| (Some(it.wait) == longest, it.us))
    };
    let period = *period.expect("an incident has a period");
    (period, if incident.is_ongoing { incident.until } else { period.typical })
}

async fn search(player: Player, challenge: Option<Step>, lang: Lang, answer: Rc<RefCell<Answer>>) {
    let (player, harm) = (&player, answer.borrow().harm.clone());
    let names = Names::in_scenario(player.scenario(), player.world().config());
    let (mut waits, mut period): (Vec<(Wait, Micros)>, _) = (Vec::new(), (harm.began(), player.now()));
    if let Harm::Outage(incident) = &harm {
        let mut samples = WaitSamples::default();
        while samples.advance(player, incident) {
            pause().await;
        }
        let periods = incident.periods(player, &mut samples);
        let (main, at) = main_period(incident, &periods);
        (waits, period) = (totals(&periods), (main.from, main.until));
        sort::by_key(&mut waits, |(wait, us)| (*wait != main.wait, Reverse(*us)));
        if !incident.is_ongoing {
            let state = state_at(player, at).await;
            answer.borrow_mut().set_account(Waiting::then(&state, incident, waits[0], lang), lang);
        }
    }

    let script = Script::of(player).await;
    let causes = match &script {
        Some(script) => Causes::of(player, script, &harm, period).await,
        None => None,
    };
    let is_overload =
        matches!(waits.first(), Some((Wait::Overload | Wait::Limited | Wait::RetryStorm | Wait::Stampede, _)));
    let remark = match &causes {
        Some(causes) => say::remark(lang, causes, is_overload, &names).or_else(|| {
            let is_later = causes.needed.first()?.applied.at.since(harm.began()) > player.scenario().clients.timeout_us;
            (is_later && matches!(harm, Harm::Outage(_))).then(|| say::began_earlier(lang, harm.began()))
        }),
        None => Some(say::texts(lang).undetermined.into()),
    };
    let needed = causes.as_ref().map(|causes| causes.needed.clone()).unwrap_or_default();
    let mut diagnosis = Diagnosis::new(player, harm.clone(), waits, needed.last().map(|cause| cause.applied.at));
    diagnosis.ends.clone_from(&answer.borrow().waits);
    answer.replace_with(|known| Answer {
        causes,
        remark,
        script: script.clone(),
        diagnosis: Some(diagnosis.clone()),
        ..known.clone()
    });

    if harm.ended().is_none() {
        let found = repairs(player, script.as_ref(), &harm, &needed).await;
        answer.borrow_mut().repairs = Some(found);
    }

    pause().await;
    let mut advice = AdviceSearch::new(player, &diagnosis, challenge.as_ref(), lang);
    while !advice.is_done() {
        pause().await;
        advice.advance(|| true);
        if advice.is_done() || advice.advice().offers.len() > answer.borrow().advice.offers.len() {
            answer.borrow_mut().advice.clone_from(advice.advice());
        }
    }
}
