//! The results for an architecture: availability, outage frequency and downtime by cause.

use super::architecture::{Architecture, Inputs};
use super::input::Input;
use crate::chain::Chain;
use crate::models::{DistinctNodes, Model, Single};
use crate::outputs::{Value, YEAR_HOURS};
use crate::problem::ValidationError;
use crate::share::Share;
use crate::steady::SteadyState;
use crate::{decimal, limits};

/// A validation error, for one input or for their combination.
#[derive(Clone, Debug, PartialEq)]
pub struct InputError {
    /// The input, or `None` if the combination is invalid.
    pub input: Option<Input>,
    /// What is wrong with it.
    pub wrong: ValidationError,
}

/// Why the service is down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The only node is in repair.
    NodeDown,
    /// Only this part of a series is down, counted from 0.
    Part(u8),
    /// Several parts of a series are down.
    Parts,
    /// The standby is being promoted.
    Failover,
    /// Automatic failover failed, and the service waits for an operator.
    ByHand,
    /// The failover failed, because the standby had a latent failure.
    InVain,
    /// The service goes back to its preferred master.
    Failback,
    /// Both nodes, or all of them, are down.
    AllDown,
    /// Exactly one more node would have to be up.
    OneTooFew,
    /// At least two more nodes would have to be up.
    TooFew,
    /// A leader is being elected.
    Election,
    /// No majority is up.
    NoMajority,
    /// The manager has no leader, so leases have expired or failover is blocked.
    NoManager,
    /// All nodes failed together.
    Common,
}

/// A period for which downtime is reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Period {
    /// 365 days.
    Year,
    /// 30 days.
    Month,
    /// Seven days.
    Week,
    /// One day.
    Day,
}

impl Period {
    /// All periods, longest first.
    pub const ALL: [Self; 4] = [Self::Year, Self::Month, Self::Week, Self::Day];

    /// Its length in seconds.
    pub fn seconds(self) -> f64 {
        let days = match self {
            Self::Year => 365.0,
            Self::Month => 30.0,
            Self::Week => 7.0,
            Self::Day => 1.0,
        };
        days * 86_400.0
    }
}

/// The analytical results for an architecture.
#[derive(Clone, Debug, PartialEq)]
pub struct Answer {
    /// The share of the time in which the service is up.
    pub availability: Share,
    /// Outages per year of 365 days.
    pub outages_per_year: f64,
    /// Each cause's contribution to the unavailability, in model order. Causes that contribute 0 are omitted.
    pub causes: Vec<(Cause, f64)>,
    /// For a pool: the share of the time in which the whole load is served.
    pub in_full: Option<Share>,
    /// The values of the formula's terms.
    pub parts: FormulaParts,
}

/// The pieces of an architecture's formula.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct FormulaParts {
    /// Mean up time of a node excluding common-cause failures, in hours.
    pub own_up_hours: f64,
    /// The ratio r of MTTR to `own_up_hours`.
    pub ratio: f64,
    /// Unavailability of a pair whose failover takes no time.
    pub both: Option<f64>,
    /// Unavailability of a majority without elections: of all nodes, or of a manager's members.
    pub majority: Option<f64>,
    /// Mean time for which a manager has no majority, in hours.
    pub away_hours: Option<f64>,
    /// The unavailability by the textbook approximation, where the exact model is a chain. Excludes common-cause failures.
    pub classroom: Option<f64>,
    /// The unavailability without a common cause, exactly.
    pub own: f64,
    /// The unavailability due to common-cause failures.
    pub common: f64,
}

impl FormulaParts {
    /// Returns the unavailability by the textbook approximation, including common-cause failures.
    pub fn approximation(&self) -> Option<f64> {
        self.classroom.map(|own| Share::but(own).and(Share::but(self.common)).down)
    }
}

impl Answer {
    /// Mean time down within a period, in seconds.
    pub fn downtime_s(&self, period: Period) -> f64 {
        self.availability.down * period.seconds()
    }

    /// Mean length of an outage, in seconds.
    pub fn outage_s(&self) -> f64 {
        self.availability.down * Period::Year.seconds() / self.outages_per_year
    }

    /// Mean time from the end of an outage to the next, in seconds.
    pub fn up_s(&self) -> f64 {
        self.availability.up * Period::Year.seconds() / self.outages_per_year
    }
}

impl Inputs {
    /// Validates the inputs and computes the results.
    pub fn answer(&self) -> Result<Answer, Vec<InputError>> {
        let errors = self.input_errors();
        if !errors.is_empty() {
            return Err(errors);
        }
        let beta = self.common_cause();
        if let Err(problems) = self.model(1.0).solve() {
            let errors = problems
                .into_iter()
                .map(|problem| InputError { input: input_for_field(&problem.field), wrong: problem.wrong });
            return Err(errors.collect());
        }
        let model = self.model(1.0 / decimal::complement(beta));
        let mut answer = match &model {
            Model::Series(series) => in_series(&series.components),
            _ => solve_chain(self.architecture, self.nodes() - needed(self), &model.chain().unwrap_or_default()),
        };
        if let Model::LoadShared(_) = &model
            && let Ok(outputs) = model.answer()
            && let Some(Value::Share(share)) = outputs.get("prob_full_demand_served")
        {
            answer.in_full = Some(*share);
        }
        answer.parts = self.parts(answer.availability.down);
        if beta > 0.0 {
            self.with_common_cause(&mut answer, beta);
        }
        if answer.availability.down < limits::SMALLEST || !answer.outages_per_year.is_finite() {
            return Err(vec![InputError { input: None, wrong: ValidationError::Digits }]);
        }
        answer.causes.retain(|(_, down)| *down > 0.0);
        Ok(answer)
    }

    /// Returns the series component that models common-cause failures.
    pub(super) fn common_part(&self, beta: f64) -> Single {
        Single { mttf_hours: self.up_hours(Input::Mttf) / beta, mttr_hours: self.hours(Input::Mttr) }
    }

    fn with_common_cause(&self, answer: &mut Answer, beta: f64) {
        let part = self.common_part(beta);
        let common = part.availability();
        let per_year = YEAR_HOURS / (part.mttf_hours + part.mttr_hours);
        answer.outages_per_year = answer.outages_per_year * common.up + per_year * answer.availability.up;
        // Time in which both are down is attributed to the nodes.
        answer.causes.push((Cause::Common, answer.availability.up * common.down));
        answer.parts.common = common.down;
        answer.in_full = answer.in_full.map(|share| share.and(common));
        answer.availability = answer.availability.and(common);
    }

    /// Computes the textbook approximation: failover downtime plus the time that both nodes are down.
    fn parts(&self, own: f64) -> FormulaParts {
        let own_up_hours = self.up_hours(Input::Mttf) / decimal::complement(self.common_cause());
        let ratio = self.hours(Input::Mttr) / own_up_hours;
        let crews = f64::from(self.crews());
        let (alpha, crews) = match self.architecture {
            Architecture::Pair | Architecture::Failover => (self.get(Input::Dormancy), crews),
            // The states of a pair that fails back have a crew for each node.
            Architecture::Failback => (1.0, 2.0),
            _ => (1.0, crews),
        };
        let one_down = (1.0 + alpha) * ratio;
        let two_down = one_down * ratio / crews;
        let mut parts = FormulaParts { own_up_hours, ratio, own, ..FormulaParts::default() };
        let [failover, manual, test, back, election] =
            [Input::Failover, Input::Manual, Input::Test, Input::Failback, Input::Election]
                .map(|input| self.hours(input));
        let cycle = own_up_hours * (1.0 + ratio);
        let outages = match self.architecture {
            Architecture::Failover => failover / cycle,
            Architecture::Coverage => {
                let c = self.get(Input::Coverage);
                (c * failover + decimal::complement(c) * manual) / cycle
            }
            Architecture::Latent => failover / cycle + test / (own_up_hours + 2.0 * test) * ratio / crews,
            Architecture::Failback => (failover + back) / cycle,
            Architecture::Quorum => {
                let mut majority = self.clone();
                majority.architecture = Architecture::KOfN;
                majority.set(Input::Needed, f64::from(self.nodes() / 2 + 1));
                let chain = majority.model(1.0 / decimal::complement(self.common_cause())).chain().unwrap_or_default();
                let majority = SteadyState::of(&chain).availability().down;
                (parts.majority, parts.classroom) = (Some(majority), Some(election / own_up_hours + majority));
                return parts;
            }
            Architecture::Managed => {
                let members = self.get(Input::Members) as u32;
                let member = Share::of_times(own_up_hours, self.hours(Input::Mttr));
                let nodes = vec![member; members as usize];
                let majority = DistinctNodes { nodes, k: members / 2 + 1 }.availability().down;
                // This many members are repaired in parallel until the majority is restored.
                let outage_hours = self.hours(Input::Mttr) / f64::from(members.div_ceil(2));
                let [lease, promotion] = [Input::Lease, Input::Promotion].map(|input| self.hours(input));
                let all_down = libm::pow(member.down, f64::from(self.nodes()));
                let outlasts_lease = majority * outage_hours / (outage_hours + lease);
                (parts.majority, parts.away_hours) = (Some(majority), Some(outage_hours));
                parts.classroom = Some((lease + promotion) / cycle + all_down + outlasts_lease);
                return parts;
            }
            Architecture::Single | Architecture::Series | Architecture::KOfN | Architecture::Pool => return parts,
            Architecture::Pair => 0.0,
        };
        let both = two_down / (1.0 + one_down + two_down);
        parts.both = Some(both);
        parts.classroom = (self.architecture != Architecture::Pair).then_some(outages + both);
        parts
    }
}

/// How many nodes must be up.
fn needed(inputs: &Inputs) -> u32 {
    match inputs.architecture {
        Architecture::KOfN => inputs.get(Input::Needed) as u32,
        Architecture::Quorum => inputs.nodes() / 2 + 1,
        _ => 1,
    }
}

/// Solves parts in series. Their outages can overlap, so shared downtime is reported as a separate cause.
fn in_series(parts: &[Single]) -> Answer {
    let shares: Vec<_> = parts.iter().map(Single::availability).collect();
    let others_up = |part: usize| -> f64 {
        let others = shares.iter().enumerate().filter(|(other, _)| *other != part);
        others.map(|(_, share)| share.up).product()
    };
    let alone = shares.iter().enumerate().map(|(part, share)| (Cause::Part(part as u8), share.down * others_up(part)));
    let mut causes: Vec<_> = alone.collect();
    let all_but_one = DistinctNodes { nodes: shares.clone(), k: (shares.len() - 1) as u32 };
    causes.push((Cause::Parts, all_but_one.availability().down));
    let outage_rates =
        parts.iter().enumerate().map(|(index, part)| others_up(index) / (part.mttf_hours + part.mttr_hours));
    Answer {
        availability: Share {
            up: shares.iter().map(|share| share.up).product(),
            down: causes.iter().map(|(_, down)| down).sum(),
        },
        outages_per_year: outage_rates.sum::<f64>() * YEAR_HOURS,
        causes,
        in_full: None,
        parts: FormulaParts::default(),
    }
}

fn solve_chain(architecture: Architecture, spare: u32, chain: &Chain) -> Answer {
    let steady = SteadyState::of(chain);
    let mut causes: Vec<(Cause, f64)> = Vec::new();
    for state in (0..chain.len()).filter(|state| !chain.is_up(*state)) {
        let cause = cause(architecture, spare, chain.name(state));
        match causes.iter_mut().find(|(known, _)| *known == cause) {
            Some((_, down)) => *down += steady.probability(state),
            None => causes.push((cause, steady.probability(state))),
        }
    }
    Answer {
        availability: steady.availability(),
        outages_per_year: steady.outages_per_hour() * YEAR_HOURS,
        causes,
        in_full: None,
        parts: FormulaParts::default(),
    }
}

/// Returns the cause of downtime in the named state. `spare` is the number of nodes that may be down.
fn cause(architecture: Architecture, spare: u32, state: &str) -> Cause {
    match architecture {
        Architecture::Single => Cause::NodeDown,
        Architecture::KOfN if state.parse() == Ok(spare + 1) => Cause::OneTooFew,
        Architecture::KOfN => Cause::TooFew,
        Architecture::Quorum if state.contains('E') => Cause::Election,
        Architecture::Quorum => Cause::NoMajority,
        Architecture::Managed => match state {
            _ if state.starts_with("(0,") => Cause::AllDown,
            _ if state.ends_with("'L')") => Cause::Failover,
            _ => Cause::NoManager,
        },
        _ => match state {
            "FO" | "FO2" => Cause::Failover,
            "UC" => Cause::ByHand,
            "DL" => Cause::InVain,
            "FB" => Cause::Failback,
            _ => Cause::AllDown,
        },
    }
}

/// Maps a model's field name to its input.
fn input_for_field(field: &str) -> Option<Input> {
    Some(match field {
        "mttf_hours" | "mttf_hours_at_full_strength" | "components[0].mttf_hours" => Input::Mttf,
        "mttr_hours" | "components[0].mttr_hours" => Input::Mttr,
        "components[1].mttf_hours" => Input::Mttf2,
        "components[1].mttr_hours" => Input::Mttr2,
        "components[2].mttf_hours" => Input::Mttf3,
        "components[2].mttr_hours" => Input::Mttr3,
        "n" => Input::Nodes,
        "k" => Input::Needed,
        "copies" => Input::Copies,
        "members" => Input::Members,
        "crews" => Input::Crews,
        "demand" => Input::Demand,
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::Basis;

    fn downtime_min(inputs: &Inputs) -> f64 {
        inputs.answer().expect("valid inputs").downtime_s(Period::Year) / 60.0
    }

    #[test]
    fn results_match_the_documented_values() {
        // 55.8 minutes a year: MTTF 1000 h, MTTR 10 h, failover 30 s (docs/models.md).
        let pair = Inputs::of(Architecture::Failover);
        assert!((downtime_min(&pair) - 55.8).abs() < 0.05, "{}", downtime_min(&pair));
        let mut latent = Inputs::of(Architecture::Latent);
        for (test_h, minutes) in [(24.0, 114.0), (720.0, 804.0), (8_760.0, 1_258.0)] {
            latent.set(Input::Test, test_h * 3_600.0);
            assert!((downtime_min(&latent) - minutes).abs() < 1.0, "{test_h} h: {}", downtime_min(&latent));
        }
    }

    #[test]
    fn causes_add_up_to_the_whole() {
        for architecture in Architecture::ALL {
            for beta in [0.0, 0.1] {
                let mut inputs = Inputs::of(architecture);
                inputs.set(Input::CommonCause, beta);
                let answer = inputs.answer().expect("valid inputs");
                let sum: f64 = answer.causes.iter().map(|(_, down)| down).sum();
                assert!(
                    (sum / answer.availability.down - 1.0).abs() < 1e-12,
                    "{architecture:?}, β = {beta}: {answer:?}"
                );
                assert!(answer.outages_per_year > 0.0 && answer.outage_s() > 0.0 && answer.up_s() > 0.0);
                let has_common = answer.causes.iter().any(|(cause, _)| *cause == Cause::Common);
                assert_eq!(has_common, inputs.common_cause() > 0.0, "{architecture:?}");
            }
        }
    }

    #[test]
    fn the_textbook_approximation_is_close_to_the_chain() {
        for architecture in Architecture::ALL {
            let answer = Inputs::of(architecture).answer().expect("valid inputs");
            if let Some(approximation) = answer.parts.approximation() {
                let relative_error = approximation / answer.availability.down - 1.0;
                assert!(relative_error.abs() < 0.05, "{architecture:?} is off by {relative_error}");
            }
        }
    }

    #[test]
    fn common_cause_failures_limit_the_gain_from_redundancy() {
        let mut inputs = Inputs::of(Architecture::KOfN);
        inputs.set(Input::CommonCause, 0.01);
        let three = inputs.answer().expect("valid").availability;
        inputs.set(Input::Nodes, 15.0);
        let fifteen = inputs.answer().expect("valid").availability;
        assert!(fifteen.down < three.down && fifteen.down > 0.01 * 0.9 * three.down);
        assert!(fifteen.nines() < 4.1, "a hundredth of one node's failures remains: {}", fifteen.nines());
    }

    #[test]
    fn downtime_by_cause_of_a_managed_cluster_matches_the_formulas() {
        let cluster = Inputs::of(Architecture::Managed);
        let answer = cluster.answer().expect("valid");
        let downtime_of = |wanted| answer.causes.iter().find(|(cause, _)| *cause == wanted).expect("a cause").1;
        // MTTF 1000 h, MTTR 10 h: a machine is down for u = 1/101 of its time, two of three members for 3u² − 2u³.
        let u = 1.0 / 101.0_f64;
        assert!((downtime_of(Cause::AllDown) / u.powi(3) - 1.0).abs() < 0.01, "{answer:?}");
        assert!((downtime_of(Cause::NoManager) / (3.0 * u * u - 2.0 * u.powi(3)) - 1.0).abs() < 0.01, "{answer:?}");
        assert!((downtime_of(Cause::Failover) / (32.0 / 3_600.0 / 1_010.0) - 1.0).abs() < 0.03, "{answer:?}");
    }

    #[test]
    fn mtbf_includes_the_repair_time() {
        let mut inputs = Inputs::of(Architecture::Single);
        inputs.basis = Basis::Mtbf;
        inputs.set(Input::Mttr, 50.0 * 3_600.0);
        assert!((inputs.answer().expect("valid").availability.down - 0.05).abs() < 1e-15);
        inputs.set(Input::Mttr, 1_000.0 * 3_600.0);
        let errors = inputs.answer().expect_err("the MTBF leaves no up time");
        assert!(matches!(errors[0], InputError { input: Some(Input::Mttr), wrong: ValidationError::Order { .. } }));
    }

    #[test]
    fn errors_name_the_invalid_input() {
        let mut inputs = Inputs::of(Architecture::KOfN);
        for (input, value) in [(Input::Needed, 4.0), (Input::Nodes, 102.0), (Input::Mttf, 0.0), (Input::Mttr, -1.0)] {
            let before = inputs.get(input);
            inputs.set(input, value);
            let errors = inputs.answer().expect_err("invalid");
            assert!(errors.iter().any(|error| error.input == Some(input)), "{input:?}: {errors:?}");
            inputs.set(input, before);
        }
        for extreme in [f64::INFINITY, f64::NAN, 1e300] {
            inputs.set(Input::Mttf, extreme);
            assert_eq!(inputs.answer().expect_err("out of range")[0].input, Some(Input::Mttf));
        }
    }
}
