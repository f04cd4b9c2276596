//! The figures of years as text, whatever was simulated.

use std::io::{self, Write};

use ha_lab_sim::Micros;
use ha_lab_study::years::{Cause, Estimate, Tally};
use ha_lab_text::{self as i18n, Lang};
use ha_lab_theory::Share;

/// What a study has shown, with what theory says.
pub struct Figures<'a> {
    /// What was simulated.
    pub subject: String,
    pub seed: u64,
    pub tally: &'a Tally,
    pub estimate: &'a Estimate,
    /// The unavailability's interval of 95 %, and how it was found.
    pub interval: Option<((f64, f64), String)>,
    /// What else could be done where there is none.
    pub remedy: &'static str,
    pub mean_us: f64,
    /// Between how many outages per year lie, with 95 %, and by what if not by their own error.
    pub outages: ((f64, f64), &'static str),
    pub causes: Vec<(Cause, f64)>,
    pub exact: Option<Exact>,
}

/// What theory says.
pub struct Exact {
    pub model: &'static str,
    pub availability: Share,
    pub outages_per_year: Option<f64>,
}

pub fn print(shown: &Figures, out: &mut impl Write) -> io::Result<()> {
    let Figures { tally, estimate, exact, .. } = shown;
    let time = |us: Micros| i18n::duration(Lang::En, us);
    let years = if tally.years == 1 { "year" } else { "years" };
    writeln!(out, "{}: {} {years}, seed {}", shown.subject, tally.years, shown.seed)?;
    let seen = estimate.unavailability;
    if let (Some(((low, high), by)), Some(error)) = (&shown.interval, estimate.standard_error) {
        let [seen, low, high] = [seen, *low, *high].map(|share| rounded(share, error));
        let up = |down: &str| Share::but(down.parse().unwrap_or_default()).text();
        let [mean, least, most] = [up(&seen), up(&high), up(&low)];
        writeln!(out, "availability    {mean}, 95 %: {least} to {most}, {by}")?;
        writeln!(out, "unavailability  {seen}, 95 %: {low} to {high}")?;
    } else {
        let (matter, remedy) = (estimate.effective_outages, shown.remedy);
        writeln!(out, "availability    too few to tell: {matter:.1} outages that matter, below 30{remedy}")?;
        writeln!(out, "unavailability  {} was seen", rounded(seen, seen))?;
    }
    if let Some(exact) = exact {
        let down = format!("{:.6e}", exact.availability.down);
        let up = Share::but(down.parse().unwrap_or_default()).text();
        writeln!(out, "exactly         {up}, unavailability {down} ({}, by the solver)", exact.model)?;
    }
    let nines = (seen > 0.0).then(|| Share::but(seen).nines());
    let exact_nines = exact.as_ref().map(|exact| exact.availability.nines());
    let beside = |text: String| format!("; exactly {text}");
    let exactly = exact_nines.map(|nines| beside(i18n::nines(Lang::En, Some(nines)))).unwrap_or_default();
    writeln!(out, "nines           {}{exactly}", i18n::nines(Lang::En, nines))?;
    let quantiles = [("p50", 500), ("p90", 900), ("p99", 990)]
        .map(|(name, permille)| format!("{name} {}", time(tally.year_quantile_us(permille).unwrap_or_default())));
    writeln!(
        out,
        "downtime        mean {} a year; {}, worst {}",
        time(shown.mean_us.round() as Micros),
        quantiles.join(", "),
        time(tally.worst_year_us)
    )?;
    let ((low, high), by) = shown.outages;
    let exactly = exact.as_ref().and_then(|exact| exact.outages_per_year);
    writeln!(
        out,
        "outages         {} a year, 95 %: {} to {}{by}, {} in all{}",
        figures(estimate.outages_per_year),
        figures(low),
        figures(high),
        tally.outages,
        exactly.map(|outages| beside(format!("{} a year", figures(outages)))).unwrap_or_default()
    )?;
    writeln!(out, "longest outage  {}", if tally.longest_us() > 0 { time(tally.longest_us()) } else { "none".into() })?;
    let causes: Vec<_> =
        shown.causes.iter().map(|(cause, share)| format!("{} {:.2} %", words(*cause), 100.0 * share)).collect();
    writeln!(out, "causes          {}", if causes.is_empty() { "none".into() } else { causes.join(", ") })
}

/// A share with as many digits as its standard error leaves standing: two of those that are in doubt.
fn rounded(share: f64, error: f64) -> String {
    if share <= 0.0 || error <= 0.0 {
        return format!("{share:.1e}");
    }
    let digits = libm::log10(share).floor() - libm::log10(error).floor() + 1.0;
    format!("{share:.0$e}", digits.clamp(0.0, 15.0) as usize)
}

/// A number with four figures.
fn figures(value: f64) -> String {
    let digits = if value > 0.0 { 3.0 - libm::log10(value).floor() } else { 0.0 };
    if digits > 6.0 { format!("{value:.3e}") } else { format!("{value:.0$}", digits.max(0.0) as usize) }
}

fn words(cause: Cause) -> &'static str {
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
