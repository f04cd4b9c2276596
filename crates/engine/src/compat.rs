//! The names that released versions exported. Each public module re-exports its part of this file.

pub mod compare {
    #[doc(hidden)]
    pub use crate::compare::{KeyEvent as Turn, Metric as Measure, MetricValue as Amount};

    #[doc(hidden)]
    #[deprecated = "use `Divergence`"]
    pub type Difference = crate::compare::Divergence;
    #[doc(hidden)]
    #[deprecated = "use `DivergenceSearch`"]
    pub type Parting = crate::compare::DivergenceSearch;
}

pub mod explain {
    #[doc(hidden)]
    pub use crate::explain::{
        ActualState as Reality, LagReason as Lack, ServiceStatus as Fare, StopReason as Standstill,
        WriteBlocker as Hold, can_communicate as hear_each_other, can_vote as has_a_say,
        session_time_left as manager_waits,
    };

    #[doc(hidden)]
    #[deprecated = "use `PendingWrite`"]
    pub type Waiting = crate::explain::PendingWrite;
    #[doc(hidden)]
    #[deprecated = "use `Incident`"]
    pub type Outage = crate::explain::Incident;
}

pub mod explain_limits {
    #[doc(hidden)]
    pub use crate::explain::limits::{AFTER_TIMER_US as BEYOND_US, KEY_EVENTS as TURNS, LONGEST_TIMER_US as FAR_US};
}

pub mod lesson {
    #[doc(hidden)]
    pub use crate::lesson::{
        Condition as Fact, FULL_PERMILLE as ALL, ForecastKind as Foreseen, ForecastOutcome as Came, Metric as Figure,
        MetricUnit as Measure, ObservedValue as Found, built_in_lessons as ready,
    };

    #[doc(hidden)]
    #[deprecated = "use `Assertion`"]
    pub type Claim = crate::lesson::Assertion;
    #[doc(hidden)]
    #[deprecated = "use `StepResult`"]
    pub type Played = crate::lesson::StepResult;
    #[doc(hidden)]
    #[deprecated = "use `OutageSummary`"]
    pub type Dip = crate::lesson::OutageSummary;
    #[doc(hidden)]
    #[deprecated = "use `BuiltInLesson`"]
    pub type Ready = crate::lesson::BuiltInLesson;
}

pub mod lesson_limits {
    #[doc(hidden)]
    pub use crate::lesson::limits::{CURVE_POINTS as TURNS, DOCUMENT_BYTES as LARGEST};
}

pub mod snapshot {
    #[doc(hidden)]
    pub use crate::snapshot::{
        MAX_BYTES as LONGEST, MAX_TIME_US as LATEST_US, PresetDiff as Origin, SnapshotError as MomentError,
        base_preset as ready, sanitize_file_name as file_words,
    };

    #[doc(hidden)]
    #[deprecated = "use `Snapshot`"]
    pub type Moment = crate::snapshot::Snapshot;
    #[doc(hidden)]
    #[deprecated = "use `ViewState`"]
    pub type Shown = crate::snapshot::ViewState;
    #[doc(hidden)]
    #[deprecated = "use `ComparedRun`"]
    pub type Beside = crate::snapshot::ComparedRun;
}

pub mod player {
    #[doc(hidden)]
    #[deprecated = "use `Lookahead`"]
    pub type Ahead = crate::player::Lookahead;
    #[doc(hidden)]
    #[deprecated = "use `ActionOutcome`"]
    pub type Acted = crate::player::ActionOutcome;

    impl crate::player::Player {
        #[doc(hidden)]
        #[deprecated = "use `new`: every run has metrics"]
        pub fn unmeasured(scenario: crate::scenario::Scenario) -> Self {
            Self::new(scenario)
        }

        #[doc(hidden)]
        #[deprecated = "every run has metrics"]
        pub fn measure(&mut self) {}
    }
}

pub mod scenario {
    #[doc(hidden)]
    pub use crate::scenario::{
        ActionError as Unable, MAX_BYTES as LARGEST, normalize_numbers as settle_numbers, parse_lenient as mended,
    };
}

pub mod event_chain {
    #[doc(hidden)]
    pub use crate::event_chain::CauseKind as How;
}
