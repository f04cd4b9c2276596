//! Property tests: laws that hold for every model and chain, with random parameters.

use std::iter::zip;

use ha_lab_test_support::sampling;
use ha_lab_theory::article::Row;
use ha_lab_theory::models::{
    ColdSpares, Constant, Coverage, Delay, DistinctNodes, Distribution, Failover, IdenticalNodes, KOfN, LatentFailure,
    LifetimeBlock, LifetimeKind, Lognormal, Mean, Pair, QuorumLeader, Reliability, Run, Single, Standby, System,
    Theory, TimedFailover, Weibull,
};
use ha_lab_theory::{
    Chain, Model, Outputs, Share, SteadyState, TransientState, Value, mean_hours_to_failure, reliability,
};

/// A deterministic random number generator (`SplitMix64`).
struct Rng {
    seed: u64,
    state: u64,
}

impl Rng {
    fn new(seed: u64) -> Self {
        Self { seed, state: seed }
    }

    fn bits(&mut self) -> u64 {
        self.state = self.state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.state;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    fn below(&mut self, end: u64) -> u64 {
        self.bits() % end
    }

    /// Returns a log-uniform number between two powers of ten.
    fn log_uniform(&mut self, from: f64, to: f64) -> f64 {
        let share = self.bits() as f64 / u64::MAX as f64;
        libm::pow(10.0, from + share * (to - from))
    }
}

/// Checks a law for many seeds.
fn for_each_seed(count: u64, law: impl Fn(&mut Rng)) {
    for seed in sampling::seeds(count) {
        law(&mut Rng::new(seed));
    }
}

#[track_caller]
fn assert_close(rng: &Rng, label: &str, found: f64, expected: f64, relative: f64) {
    assert!(
        (found - expected).abs() <= relative * expected.abs(),
        "{label}: found {found:e}, expected {expected:e}, off by {:e}; HALAB_SEED={} cargo test --test theory laws::",
        (found / expected - 1.0).abs(),
        rng.seed
    );
}

fn number(outputs: &Outputs, name: &str) -> f64 {
    match outputs.get(name) {
        Some(Value::Number(number)) => *number,
        Some(Value::Share(share)) => share.down,
        other => panic!("{name}: {other:?}"),
    }
}

fn unavailability(model: Model) -> f64 {
    let mut model = model;
    let outputs = model.solve().unwrap_or_else(|problems| panic!("{model:?}: {problems:?}"));
    number(&outputs, "availability")
}

/// Returns an integer determinant, by expansion along the first row.
fn determinant(rows: &[Vec<i128>]) -> i128 {
    let Some((first, others)) = rows.split_first() else { return 1 };
    let without = |at: usize| others.iter().map(|row| [&row[..at], &row[at + 1..]].concat()).collect::<Vec<_>>();
    let terms = first.iter().enumerate().filter(|(_, entry)| **entry != 0);
    terms.map(|(at, entry)| if at % 2 == 0 { *entry } else { -*entry } * determinant(&without(at))).sum()
}

/// By the Markov chain tree theorem, a state's weight is the determinant of the rate matrix without it. Integer
/// arithmetic makes this an exact reference, even for rates that differ by a factor of a million.
#[test]
fn any_small_chain_is_solved_as_by_exact_arithmetic() {
    for_each_seed(500, |rng| {
        let states = 2 + rng.below(4) as usize;
        let mut rates = vec![vec![0_i128; states]; states];
        for (from, row) in rates.iter_mut().enumerate() {
            for (to, rate) in row.iter_mut().enumerate().filter(|(to, _)| *to != from) {
                // A ring keeps the chain irreducible. Half of the other transitions exist too.
                if to == (from + 1) % states || rng.below(2) == 0 {
                    *rate = rng.log_uniform(0.0, 6.0) as i128;
                }
            }
        }
        let mut chain = Chain::new();
        for state in 0..states {
            chain.state(state.to_string().into(), state == 0);
        }
        for (from, row) in rates.iter().enumerate() {
            for (to, rate) in row.iter().enumerate().filter(|(_, rate)| **rate > 0) {
                chain.arc(from, to, *rate as f64);
            }
        }
        let weight = |left_out: usize| {
            let kept: Vec<_> = (0..states).filter(|state| *state != left_out).collect();
            let row = |from: usize| -> Vec<i128> {
                let leaving = rates[from].iter().sum::<i128>();
                kept.iter().map(|to| if *to == from { leaving } else { -rates[from][*to] }).collect()
            };
            determinant(&kept.iter().map(|from| row(*from)).collect::<Vec<_>>())
        };
        let weights: Vec<_> = (0..states).map(weight).collect();
        let all: i128 = weights.iter().sum();
        let steady = SteadyState::of(&chain);
        for (state, weight) in weights.iter().enumerate() {
            assert_close(rng, &format!("state {state}"), steady.probability(state), *weight as f64 / all as f64, 1e-14);
        }
    });
}

#[test]
fn a_pair_matches_its_closed_form() {
    for_each_seed(300, |rng| {
        let (mttf_hours, mttr_hours) = (rng.log_uniform(0.0, 6.0), rng.log_uniform(-3.0, 3.0));
        let r = mttr_hours / mttf_hours;
        let pair = |standby, crews| Pair { mttf_hours, mttr_hours, crews, ..Pair::with(standby) };
        let alpha = rng.below(1_000) as f64 / 1_000.0;
        let warm = Pair { dormancy_factor: alpha, ..pair(Standby::Warm, 1) };
        let both = (1.0 + alpha) * r * r;
        assert_close(
            rng,
            "warm",
            unavailability(Model::PairWarm(warm)),
            both / (1.0 + (1.0 + alpha) * r + both),
            1e-14,
        );
        let cold = unavailability(Model::PairCold(pair(Standby::Cold, 1)));
        assert_close(rng, "cold", cold, r * r / (1.0 + r + r * r), 1e-14);
        let u = r / (1.0 + r);
        let hot = unavailability(Model::PairHot(pair(Standby::Hot, 2)));
        assert_close(rng, "hot", hot, u * u, 1e-14);
        let one_crew = unavailability(Model::PairHot(pair(Standby::Hot, 1)));
        assert_close(rng, "one crew", one_crew, 2.0 * r * r / (1.0 + 2.0 * r + 2.0 * r * r), 1e-14);
        assert!(cold < one_crew && hot < one_crew);
    });
}

#[test]
fn scaling_all_times_does_not_change_the_availability() {
    for_each_seed(200, |rng| {
        let (mttf_hours, mttr_hours) = (rng.log_uniform(1.0, 4.0), rng.log_uniform(-2.0, 2.0));
        let (failover_mean_seconds, manual_failover_mean_seconds) =
            (rng.log_uniform(-2.0, 3.0), rng.log_uniform(2.0, 4.0));
        let coverage = 1.0 - rng.log_uniform(-6.0, -0.5);
        let at = |slow: f64| {
            Model::PairCoverage(Coverage {
                mttf_hours: slow * mttf_hours,
                mttr_hours: slow * mttr_hours,
                failover_mean_seconds: slow * failover_mean_seconds,
                coverage,
                manual_failover_mean_seconds: slow * manual_failover_mean_seconds,
                crews: 2,
            })
        };
        assert_close(rng, "a thousand times as slow", unavailability(at(1_000.0)), unavailability(at(1.0)), 1e-14);
    });
}

#[test]
fn k_of_n_is_the_binomial_and_needing_fewer_helps() {
    for_each_seed(100, |rng| {
        let (mttf_hours, mttr_hours) = (rng.log_uniform(1.0, 4.0), rng.log_uniform(-1.0, 2.0));
        let n = 1 + rng.below(21) as u32;
        let node = Single { mttf_hours, mttr_hours }.availability();
        let mut before = 0.0;
        for k in 1..=n {
            let identical = IdenticalNodes { n, k, mttf_hours, mttr_hours, crews: n, failures_while_down: true };
            let found = unavailability(Model::KOfN(KOfN::Alike(identical)));
            let distinct = DistinctNodes { nodes: vec![node; n as usize], k };
            assert_close(rng, &format!("{k} of {n}"), found, distinct.availability().down, 1e-13);
            assert!(found > before, "{k} of {n} must be less available than {} of {n}", k - 1);
            before = found;
        }
    });
}

fn majority(n: u32) -> Model {
    let k = n / 2 + 1;
    let nodes = IdenticalNodes { n, k, mttf_hours: 1000.0, mttr_hours: 10.0, crews: n, failures_while_down: true };
    Model::KOfN(KOfN::Alike(nodes))
}

#[test]
fn four_nodes_are_worse_than_three_and_five_are_better() {
    let [three, four, five] = [3, 4, 5].map(|n| unavailability(majority(n)));
    assert!(four > 1.9 * three, "four nodes have more failures, but still tolerate only one");
    assert!(five < three / 20.0);
}

#[test]
fn more_nodes_do_not_make_elections_rarer() {
    let outages = |n: u32| {
        let ensemble = QuorumLeader {
            n,
            k: n / 2 + 1,
            mttf_hours: 1000.0,
            mttr_hours: 10.0,
            election_mean_seconds: 1.5,
            crews: n,
        };
        number(&Model::QuorumLeader(ensemble).solve().unwrap(), "outages_per_year_365d")
    };
    let [five, seven] = [5, 7].map(outages);
    assert!((8.75..8.78).contains(&five) && (8.75..8.78).contains(&seven), "one leader, one MTTF: {five}, {seven}");
}

/// The transient availability of independent nodes has a closed form. It is checked from a millisecond to a century.
#[test]
fn at_any_time_a_chain_of_independent_nodes_is_their_product() {
    for_each_seed(200, |rng| {
        let (mttf_hours, mttr_hours) = (rng.log_uniform(0.0, 5.0), rng.log_uniform(-3.0, 2.0));
        let hours = rng.log_uniform(-6.0, 6.0);
        let rate = 1.0 / mttf_hours + 1.0 / mttr_hours;
        let down = -libm::expm1(-rate * hours) / mttf_hours / rate;
        let n = 1 + rng.below(7) as u32;
        let k = 1 + rng.below(u64::from(n)) as u32;
        let identical = IdenticalNodes { n, k, mttf_hours, mttr_hours, crews: n, failures_while_down: true };
        let chain = KOfN::Alike(identical).chain().unwrap();
        let state = TransientState::of(&chain, hours);
        let nodes = vec![Share { up: 1.0 - down, down }; n as usize];
        let expected = DistinctNodes { nodes, k }.availability();
        assert_close(rng, &format!("{k} of {n} after {hours} h"), state.now.down, expected.down, 1e-12);
        assert_close(rng, "point up + down", state.now.up + state.now.down, 1.0, 1e-14);
        assert!(state.so_far.down <= state.now.down * (1.0 + 1e-12), "unavailability grows over time");
        assert_close(rng, "interval up + down", state.so_far.up + state.so_far.down, 1.0, 1e-12);
    });
}

#[test]
fn the_interval_availability_of_a_single_node_matches_its_integral() {
    for_each_seed(200, |rng| {
        let node = Single { mttf_hours: rng.log_uniform(0.0, 5.0), mttr_hours: rng.log_uniform(-3.0, 2.0) };
        let x = rng.log_uniform(-0.2, 7.0);
        let hours = x / (1.0 / node.mttf_hours + 1.0 / node.mttr_hours);
        let expected = node.availability().down * (1.0 + libm::expm1(-x) / x);
        let state = TransientState::of(&node.chain().unwrap(), hours);
        assert_close(rng, "down so far", state.so_far.down, expected, 1e-13);
    });
}

/// Failovers of a nanosecond and lifetimes of a century need seventy squarings, which must lose no digits.
#[test]
fn a_stiff_chain_converges_to_its_steady_state() {
    for_each_seed(50, |rng| {
        let pair = Failover {
            mttf_hours: rng.log_uniform(2.0, 6.0),
            mttr_hours: rng.log_uniform(-2.0, 2.0),
            failover_mean_seconds: rng.log_uniform(-9.0, 2.0),
            crews: 2,
            ..Failover::default()
        };
        let chain = pair.chain().unwrap();
        let steady = SteadyState::of(&chain).availability().down;
        assert_close(rng, "in the end", TransientState::of(&chain, 1e7).now.down, steady, 1e-13);
        assert_close(rng, "on average", TransientState::of(&chain, 1e9).so_far.down, steady, 1e-6);
    });
}

#[test]
fn mean_times_to_failure_match_the_textbook_formulas() {
    for_each_seed(300, |rng| {
        let (mttf_hours, mttr_hours) = (rng.log_uniform(0.0, 6.0), rng.log_uniform(-4.0, 2.0));
        let (l, m) = (1.0 / mttf_hours, 1.0 / mttr_hours);
        let c = 1.0 - rng.log_uniform(-4.0, -0.1);
        for (system, expected) in [
            (System::Single, 1.0 / l),
            (System::Parallel, (3.0 * l + m) / (2.0 * l * l)),
            (System::Cold, (2.0 * l + m) / (l * l)),
            (System::KOfN { n: 3, k: 2 }, (5.0 * l + m) / (6.0 * l * l)),
            (System::Coverage { coverage: c }, (l * (1.0 + 2.0 * c) + m) / (2.0 * l * (l + m * (1.0 - c)))),
        ] {
            let label = format!("{system:?}");
            let model = Reliability { mttf_hours, mttr_hours: Some(mttr_hours), ..Reliability::of(system) };
            // The last formula subtracts, so it is the one that loses digits.
            assert_close(rng, &label, mean_hours_to_failure(&model.to_chain()), expected, 1e-11);
        }
    });
}

#[test]
fn a_node_that_is_not_repaired_lasts_exponentially() {
    for_each_seed(100, |rng| {
        let node = Reliability { mttf_hours: rng.log_uniform(-2.0, 5.0), ..Reliability::of(System::Single) };
        let lifetimes = rng.log_uniform(-12.0, 2.0);
        let share = reliability(&node.to_chain(), lifetimes * node.mttf_hours);
        assert_close(rng, "reliability", share.up, libm::exp(-lifetimes), 1e-12);
        assert_close(rng, "unreliability", share.down, -libm::expm1(-lifetimes), 1e-13);
    });
}

/// In a short run, a node fails at most once and stays down. The series for short runs must meet the closed form for
/// long ones without a jump.
#[test]
fn the_deviation_of_a_run_matches_its_short_and_long_limits() {
    let run = |x: f64| Run { mttf_hours: 100.0, mttr_hours: 10.0, run_hours: x / (1.0 / 100.0 + 1.0 / 10.0) };
    for x in [1e-9, 1e-6] {
        let short = run(x);
        let variance = short.run_hours / short.mttf_hours / 3.0;
        assert!((short.deviation() / variance.sqrt() - 1.0).abs() < x, "{x}: {}", short.deviation());
    }
    assert!((run(1e9).deviation() / run(1e9).deviation_of_long() - 1.0).abs() < 1e-8);
    let [before, after] = [run(1.0), run(1.0 + 1e-14)].map(|run| run.deviation());
    assert!((before / after - 1.0).abs() < 1e-13, "{before} {after}");
}

fn constant(failover_seconds: f64) -> TimedFailover {
    TimedFailover { mttf_hours: 1000.0, mttr_hours: 10.0, delay: Delay::Constant { failover_seconds }, crews: 2 }
}

#[test]
fn only_the_mean_of_a_short_failover_matters() {
    let exponential = |failover_mean_seconds| {
        Model::PairFailover(Failover {
            mttf_hours: 1000.0,
            mttr_hours: 10.0,
            failover_mean_seconds,
            crews: 2,
            ..Failover::default()
        })
    };
    for seconds in [1.0, 30.0] {
        let (fixed, random) =
            (unavailability(Model::PairConstant(constant(seconds))), unavailability(exponential(seconds)));
        assert!((fixed / random - 1.0).abs() < 1e-4, "{seconds} s: {fixed} and {random}");
    }
    // If a failover takes as long as a repair, a variable one is cut short by the repair more often.
    let (fixed, random) =
        (unavailability(Model::PairConstant(constant(36_000.0))), unavailability(exponential(36_000.0)));
    assert!(fixed > 1.1 * random);
}

#[test]
fn a_heartbeat_of_no_period_is_noticed_after_its_timeout() {
    let delay = Delay::Heartbeat { heartbeat_seconds: 1e-9, timeout_seconds: 25.0, promote_seconds: 5.0 };
    let fine = unavailability(Model::PairHeartbeat(TimedFailover { delay, ..constant(1.0) }));
    let fixed = unavailability(Model::PairConstant(constant(30.0)));
    assert!((fine / fixed - 1.0).abs() < 1e-11, "{fine} and {fixed}");
}

#[test]
fn an_untested_standby_costs_more_than_all_failovers() {
    let minutes = |standby_test_mean_hours| {
        let pair = LatentFailure {
            mttf_hours: 1000.0,
            mttr_hours: 10.0,
            failover_mean_seconds: 30.0,
            standby_test_mean_hours,
            crews: 2,
        };
        number(&Model::PairLatent(pair).solve().unwrap(), "downtime_minutes_per_year_365d").round() as u32
    };
    assert_eq!([minutes(24.0), minutes(720.0), minutes(8_760.0)], [114, 804, 1_258], "daily, monthly, yearly");
}

#[test]
fn a_better_standby_lowers_the_articles_result_but_raises_the_real_availability() {
    let rows = [1.0, 10.0, 100.0, 1e3, 1e4, 1e5, 1e6];
    let rows = rows.map(|mtbf_slave_hours| Row { mtbf_master_hours: 1000.0, mtbf_slave_hours, mttr_hours: 1.0 });
    for (worse, better) in zip(&rows, &rows[1..]) {
        assert!(better.article() < worse.article());
        assert!(better.pair().down < worse.pair().down);
        assert!(better.pair().down < better.master_alone().down, "any standby is better than none");
    }
    assert!((rows[3].article() - 0.5).abs() < 1e-15, "two equal nodes: one half, however good they are");
    assert!(rows[3].pair().nines() > 5.9);
}

#[test]
fn one_node_with_one_cold_spare_is_a_cold_pair_and_more_spares_are_better() {
    for_each_seed(200, |rng| {
        let (mttf_hours, mttr_hours) = (rng.log_uniform(3.0, 5.0), rng.log_uniform(-2.0, 1.0));
        let crews = 1 + rng.below(2) as u32;
        let spares = |spares, start_mean_seconds| {
            unavailability(Model::ColdSpares(ColdSpares {
                k: 1,
                spares,
                mttf_hours,
                mttr_hours,
                crews,
                start_mean_seconds,
            }))
        };
        let pair = Pair { mttf_hours, mttr_hours, crews, ..Pair::with(Standby::Cold) };
        assert_close(rng, "a pair", spares(1, None), unavailability(Model::PairCold(pair)), 1e-12);
        assert!(spares(2, None) < spares(1, None), "HALAB_SEED={}", rng.seed);
        // A short start adds about its own length to each failure.
        let start = spares(3, Some(1.0)) - spares(3, None);
        assert_close(rng, "a start", start, 1.0 / 3_600.0 / mttf_hours, 2e-2);
    });
}

#[test]
fn spares_without_repair_are_used_up_one_by_one() {
    for_each_seed(100, |rng| {
        let (k, spares) = (1 + rng.below(5) as u32, 1 + rng.below(5) as u32);
        let mttf_hours = rng.log_uniform(0.0, 5.0);
        let nodes = Reliability { mttf_hours, ..Reliability::of(System::Spares { k, spares }) };
        let mean = f64::from(spares + 1) * mttf_hours / f64::from(k);
        assert_close(rng, "mean", mean_hours_to_failure(&nodes.to_chain()), mean, 1e-12);
        // The number of failures has a Poisson distribution, and the system survives up to `spares` of them.
        let failures = rng.log_uniform(-1.0, 1.0);
        let (mut term, mut sum) = (libm::exp(-failures), 0.0);
        for count in 0..=spares {
            sum += term;
            term *= failures / f64::from(count + 1);
        }
        assert_close(
            rng,
            "reliability",
            reliability(&nodes.to_chain(), failures * mttf_hours / f64::from(k)).up,
            sum,
            1e-11,
        );
    });
}

#[test]
fn the_lifetime_of_a_diagram_without_repair_follows_from_its_parts() {
    let part = |distribution| LifetimeBlock { kind: LifetimeKind::Part(distribution), ..LifetimeBlock::default() };
    for_each_seed(60, |rng| {
        let scale_hours = rng.log_uniform(-3.0, 6.0);
        let exponential = part(Distribution::Exponential(Mean { mean_hours: scale_hours }));
        // k of n equal nodes can also be solved as a chain.
        let n = 1 + rng.below(6) as u32;
        let k = 1 + rng.below(u64::from(n)) as u32;
        let kind = LifetimeKind::Parallel { needed: k, pieces: vec![exponential; n as usize] };
        let k_of_n = LifetimeBlock { kind, ..LifetimeBlock::default() };
        let chain = Reliability { mttf_hours: scale_hours, ..Reliability::of(System::KOfN { n, k }) }.to_chain();
        assert_close(rng, "k of n", k_of_n.mean_hours(), mean_hours_to_failure(&chain), 1e-9);
        let hours = scale_hours * rng.log_uniform(-3.0, 0.5);
        assert_close(rng, "k of n, later", k_of_n.survives(hours).down, reliability(&chain, hours).down, 1e-9);
        // The minimum of Weibull lifetimes is a Weibull lifetime with a smaller scale.
        let shape = rng.log_uniform(-0.5, 1.5);
        let kind = LifetimeKind::Series(vec![part(Distribution::Weibull(Weibull { shape, scale_hours })); 5]);
        let first = Weibull { shape, scale_hours: scale_hours * libm::pow(5.0, -1.0 / shape) };
        let expected = Distribution::Weibull(first).mean_hours();
        assert_close(rng, "Weibull", LifetimeBlock { kind, ..LifetimeBlock::default() }.mean_hours(), expected, 1e-9);
        for distribution in [
            Distribution::Constant(Constant { hours: scale_hours }),
            Distribution::Lognormal(Lognormal {
                mu_ln_hours: libm::log(scale_hours),
                sigma: rng.log_uniform(-1.0, 0.5),
            }),
        ] {
            assert_close(
                rng,
                &format!("{distribution:?}"),
                part(distribution.clone()).mean_hours(),
                distribution.mean_hours(),
                1e-9,
            );
        }
    });
}
