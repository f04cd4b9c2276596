//! The text output of `halab years`, for system models and block diagrams.

use std::io::{self, Write};

use ha_lab_sim::Micros;
use ha_lab_study::years::{Cause, Estimate, Tally};
use ha_lab_text::{self as i18n, Lang};
use ha_lab_theory::Share;

/// The results of a study, with the exact solution if there is one.
pub struct Summary<'a> {
    /// What was simulated.
    pub subject: String,
    pub seed: u64,
    pub tally: &'a Tally,
    pub estimate: &'a Estimate,
    /// The 95 % confidence interval of the unavailability, and the method that produced it.
    pub interval: Option<((f64, f64), String)>,
    /// The advice to print if there is no interval.
    pub hint: &'static str,
    /// The mean downtime per year.
    pub mean_us: f64,
    /// The 95 % confidence interval of the outages per year, and its method unless that is the standard error.
    pub outages: ((f64, f64), &'static str),
    pub causes: Vec<(Cause, f64)>,
    pub exact: Option<Exact>,
}

/// The analytical solution.
pub struct Exact {
    pub model: &'static str,
    pub availability: Share,
    pub outages_per_year: Option<f64>,
}

impl Summary<'_> {
    pub fn print(&self, out: &mut impl Write) -> io::Result<()> {
        let Summary { tally, estimate, exact, .. } = self;
        let time = |us: Micros| i18n::duration(Lang::En, us);
        let years = if tally.years == 1 { "year" } else { "years" };
        writeln!(out, "{}: {} {years}, seed {}", self.subject, tally.years, self.seed)?;
        let observed = estimate.unavailability;
        if let (Some(((low, high), method)), Some(error)) = (&self.interval, estimate.standard_error) {
            let [observed, low, high] = [observed, *low, *high].map(|share| rounded(share, error));
            let up = |down: &str| Share::but(down.parse().unwrap_or_default()).text();
            let [mean, min, max] = [up(&observed), up(&high), up(&low)];
            writeln!(out, "availability    {mean}, 95 %: {min} to {max}, {method}")?;
            writeln!(out, "unavailability  {observed}, 95 %: {low} to {high}")?;
        } else {
            let (effective, hint) = (estimate.effective_outages, self.hint);
            writeln!(out, "availability    too few to tell: {effective:.1} outages that matter, below 30{hint}")?;
            writeln!(out, "unavailability  {} was seen", rounded(observed, observed))?;
        }
        if let Some(exact) = exact {
            let down = format!("{:.6e}", exact.availability.down);
            let up = Share::but(down.parse().unwrap_or_default()).text();
            writeln!(out, "exactly         {up}, unavailability {down} ({}, by the solver)", exact.model)?;
        }
        let nines = (observed > 0.0).then(|| Share::but(observed).nines());
        let exact_nines = exact.as_ref().map(|exact| exact.availability.nines());
        let with_exact = |text: String| format!("; exactly {text}");
        let exactly = exact_nines.map(|nines| with_exact(i18n::nines(Lang::En, Some(nines)))).unwrap_or_default();
        writeln!(out, "nines           {}{exactly}", i18n::nines(Lang::En, nines))?;
        let quantiles = [("p50", 500), ("p90", 900), ("p99", 990)]
            .map(|(name, permille)| format!("{name} {}", time(tally.year_quantile_us(permille).unwrap_or_default())));
        writeln!(
            out,
            "downtime        mean {} a year; {}, worst {}",
            time(self.mean_us.round() as Micros),
            quantiles.join(", "),
            time(tally.worst_year_us)
        )?;
        let ((low, high), method) = self.outages;
        let exactly = exact.as_ref().and_then(|exact| exact.outages_per_year);
        writeln!(
            out,
            "outages         {} a year, 95 %: {} to {}{method}, {} in all{}",
            four_digits(estimate.outages_per_year),
            four_digits(low),
            four_digits(high),
            tally.outages,
            exactly.map(|outages| with_exact(format!("{} a year", four_digits(outages)))).unwrap_or_default()
        )?;
        writeln!(
            out,
            "longest outage  {}",
            if tally.longest_us() > 0 { time(tally.longest_us()) } else { "none".into() }
        )?;
        let causes: Vec<_> =
            self.causes.iter().map(|(cause, share)| format!("{} {:.2} %", cause_name(*cause), 100.0 * share)).collect();
        writeln!(out, "causes          {}", if causes.is_empty() { "none".into() } else { causes.join(", ") })
    }
}

/// Formats a share to the precision of its standard error, keeping two uncertain digits.
fn rounded(share: f64, error: f64) -> String {
    if share <= 0.0 || error <= 0.0 {
        return format!("{share:.1e}");
    }
    let digits = libm::log10(share).floor() - libm::log10(error).floor() + 1.0;
    format!("{share:.0$e}", digits.clamp(0.0, 15.0) as usize)
}

/// Formats a number with four significant digits.
fn four_digits(value: f64) -> String {
    let digits = if value > 0.0 { 3.0 - libm::log10(value).floor() } else { 0.0 };
    if digits > 6.0 { format!("{value:.3e}") } else { format!("{value:.0$}", digits.max(0.0) as usize) }
}

fn cause_name(cause: Cause) -> &'static str {
    match cause {
        Cause::Automatic => "takeovers",
        Cause::ByHand => "takeovers by hand",
        Cause::InVain => "takeovers in vain",
        Cause::Restart => "restarts",
        Cause::TooFew => "too few nodes",
        Cause::Stale => "only stale copies up",
        Cause::Failback => "failbacks",
        Cause::Maintenance => "maintenance",
        Cause::Zone => "zones",
        Cause::Router => "routers",
        Cause::Storage => "storage",
        Cause::Manager => "manager away",
    }
}
