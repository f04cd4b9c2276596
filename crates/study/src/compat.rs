//! The names that released versions exported. Each public module re-exports its part of this file.

pub mod root {
    #[doc(hidden)]
    pub use crate::{
        IncrementalJob as Slices, JobResult as Answer, MergedResults as Sum, RUNS_PER_JOB as RUNS_OF_A_JOB,
        RejectedResult as Untaken, WorkerMessage as Word,
    };

    #[doc(hidden)]
    #[deprecated = "use `Scheduler`"]
    pub type Course = crate::Scheduler;
}

pub mod choose {
    #[doc(hidden)]
    pub use crate::choose::{
        InjectedFault as Blow, LossTolerance as Loss, Shortfall as Lack, Weakness as Weak, demo_scenario as to_play,
        sizings as ways,
    };

    #[doc(hidden)]
    #[deprecated = "use `Requirements`"]
    pub type Needs = crate::choose::Requirements;
    #[doc(hidden)]
    #[deprecated = "use `FaultImpact`"]
    pub type Seen = crate::choose::FaultImpact;
    #[doc(hidden)]
    #[deprecated = "use `Recommendation`"]
    pub type Choice = crate::choose::Recommendation;
    #[doc(hidden)]
    #[deprecated = "use `Sizing`"]
    pub type Way = crate::choose::Sizing;
}

pub mod evaluate {
    #[doc(hidden)]
    pub use crate::evaluate::{
        DateOrder as Order, EvaluationError as Refusal, Improvement as Help, RemarkKind as Why,
        parse_timestamp as moment,
    };

    #[doc(hidden)]
    #[deprecated = "use `Query`"]
    pub type Question = crate::evaluate::Query;
    #[doc(hidden)]
    #[deprecated = "use `BudgetUsage`"]
    pub type Spent = crate::evaluate::BudgetUsage;
    #[doc(hidden)]
    #[deprecated = "use `ImprovementEffect`"]
    pub type Lever = crate::evaluate::ImprovementEffect;
    #[doc(hidden)]
    #[deprecated = "use `SuggestedTest`"]
    pub type Test = crate::evaluate::SuggestedTest;
    #[doc(hidden)]
    #[deprecated = "use `UserReports`"]
    pub type Felt = crate::evaluate::UserReports;
}

pub mod failover {
    #[doc(hidden)]
    pub use crate::failover::{
        RECOVERY_TIMEOUT_US as PATIENCE_US, crash_scenario as rehearsal, measure_with_progress as measure_watched,
    };

    #[doc(hidden)]
    #[deprecated = "use `Measurement`"]
    pub type Measured = crate::failover::Measurement;
}

pub mod judge {
    #[doc(hidden)]
    pub use crate::judge::{InvalidSolution as Unfit, RUNS as WORLDS};

    #[doc(hidden)]
    #[deprecated = "use `Submission`"]
    pub type Trial = crate::judge::Submission;
    #[doc(hidden)]
    #[deprecated = "use `SerializedSubmission`"]
    pub type Case = crate::judge::SerializedSubmission;
    #[doc(hidden)]
    #[deprecated = "use `GradedRun`"]
    pub type Judged = crate::judge::GradedRun;
}

pub mod kill {
    #[doc(hidden)]
    pub use crate::kill::{RECOVERY_TIMEOUT_US as PATIENCE_US, measure_with_progress as measure_watched};

    #[doc(hidden)]
    #[deprecated = "use `FaultResult`"]
    pub type Killed = crate::kill::FaultResult;
}

pub mod limits {
    #[doc(hidden)]
    pub use crate::limits::{DEPENDENCIES as SUPPORTS, MODEL_BYTES as PLANT_BYTES};
}

pub mod predict {
    #[doc(hidden)]
    pub use crate::predict::{Violation as Breach, Z_95 as ERRORS_95};

    #[doc(hidden)]
    #[deprecated = "use `CheckedAssumption`"]
    pub type Premise = crate::predict::CheckedAssumption;
}

pub mod projection {
    #[doc(hidden)]
    pub use crate::projection::{dependencies as supports, system_model_of as plant_of};

    #[doc(hidden)]
    #[deprecated = "use `ReliabilityAssumptions`"]
    pub type Assumed = crate::projection::ReliabilityAssumptions;
}

pub mod comparison {
    #[doc(hidden)]
    pub use crate::comparison::FAULT_JITTER_US as AROUND_US;

    #[doc(hidden)]
    #[deprecated = "use `SeedResult`"]
    pub type World = crate::comparison::SeedResult;
    #[doc(hidden)]
    #[deprecated = "use `SideResult`"]
    pub type Side = crate::comparison::SideResult;
}

pub mod years {
    #[doc(hidden)]
    pub use crate::years::{
        DependencyKind as SupportKind, DiagramError as Undrawn, Distribution as Times, EventKind as What,
        MIN_OUTAGES as ENOUGH, MergeError as Unmergeable, ModelError as Impossible, ReadError as Unreadable,
        UnsupportedReason as Why, read_system_model as read_plant, system_model_of as plant_of,
    };

    #[doc(hidden)]
    #[deprecated = "use `SystemModel`"]
    pub type Plant = crate::years::SystemModel;
    #[doc(hidden)]
    #[deprecated = "use `FailoverConfig`"]
    pub type Takeover = crate::years::FailoverConfig;
    #[doc(hidden)]
    #[deprecated = "use `NodeDistributions`"]
    pub type NodeTimes = crate::years::NodeDistributions;
    #[doc(hidden)]
    #[deprecated = "use `UnsupportedBlock`"]
    pub type Unsimulated = crate::years::UnsupportedBlock;
    #[doc(hidden)]
    #[deprecated = "use `ExactResults`"]
    pub type Exact = crate::years::ExactResults;
    #[doc(hidden)]
    #[deprecated = "use `AnalyticalResults`"]
    pub type Theory = crate::years::AnalyticalResults;
    #[doc(hidden)]
    #[deprecated = "use `ShardResult`"]
    pub type Part = crate::years::ShardResult;
    #[doc(hidden)]
    #[deprecated = "use `Dependency`"]
    pub type Support = crate::years::Dependency;
    #[doc(hidden)]
    #[deprecated = "use `ChunkRng`"]
    pub type Dice = crate::years::ChunkRng;
}
