//! The text output of `halab years`, for system models and block diagrams.

use std::io::{self, Write};

use ha_lab_sim::Micros;
use ha_lab_study::years::{Cause, Estimate, Tally};
use ha_lab_text::{self as i18n, YearsTexts};
use ha_lab_theory::Share;

use crate::language::{items, lang, pick, tr};
use crate::output::left;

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
    /// The 95 % confidence interval of the outages per year, and whether it is a Poisson interval.
    pub outages: ((f64, f64), bool),
    pub causes: Vec<(Cause, f64)>,
    pub exact: Option<Exact>,
}

/// The analytical solution.
pub struct Exact {
    pub model: &'static str,
    pub availability: Share,
    pub outages_per_year: Option<f64>,
}

/// Names the method that treats each year as an independent sample.
pub fn by_independent_years(years: u64) -> String {
    tr!("by {years} years taken for independent", "把 {years} 年视为独立样本")
}

fn row(out: &mut impl Write, label: &str, value: &str) -> io::Result<()> {
    writeln!(out, "{}{value}", left(label, 16))
}

fn exactly(value: &str) -> String {
    tr!("; exactly {value}", "；精确值：{value}")
}

impl Summary<'_> {
    pub fn print(&self, out: &mut impl Write) -> io::Result<()> {
        let Summary { subject, seed, tally, .. } = self;
        let noun = if tally.years == 1 { "year" } else { "years" };
        writeln!(out, "{}", tr!("{subject}: {} {noun}, seed {seed}", "{subject}：{} 年，种子 {seed}", tally.years))?;
        self.print_availability(out)?;
        self.print_outages(out)
    }

    fn print_availability(&self, out: &mut impl Write) -> io::Result<()> {
        let Summary { estimate, exact, hint, .. } = self;
        let (availability, unavailability) = (pick("availability", "可用性"), pick("unavailability", "不可用率"));
        let up = |down: &str| Share::but(down.parse().unwrap_or_default()).text();
        let observed = estimate.unavailability;
        if let (Some(((low, high), method)), Some(error)) = (&self.interval, estimate.standard_error) {
            let [observed, low, high] = [observed, *low, *high].map(|share| rounded(share, error));
            let [mean, min, max] = [up(&observed), up(&high), up(&low)];
            row(
                out,
                availability,
                &tr!("{mean}, 95 %: {min} to {max}, {method}", "{mean}，95% 置信区间 {min} 到 {max}（{method}）"),
            )?;
            row(
                out,
                unavailability,
                &tr!("{observed}, 95 %: {low} to {high}", "{observed}，95% 置信区间 {low} 到 {high}"),
            )?;
        } else {
            let effective = estimate.effective_outages;
            let text = tr!(
                "too few to tell: {effective:.1} outages that matter, below 30{hint}",
                "无法估计：有效中断只有 {effective:.1} 次，不足 30 次{hint}"
            );
            row(out, availability, &text)?;
            row(out, unavailability, &tr!("{} was seen", "观测值 {}", rounded(observed, observed)))?;
        }
        if let Some(Exact { model, availability, .. }) = exact {
            let down = format!("{:.6e}", availability.down);
            let text = tr!(
                "{}, unavailability {down} ({model}, by the solver)",
                "{}，不可用率 {down}（由 {model} 模型求解）",
                up(&down)
            );
            row(out, pick("exactly", "精确值"), &text)?;
        }
        let nines = i18n::nines(lang(), (observed > 0.0).then(|| Share::but(observed).nines()));
        let exact = exact.as_ref().map(|exact| exactly(&i18n::nines(lang(), Some(exact.availability.nines()))));
        row(out, pick("nines", "几个九"), &(nines + exact.unwrap_or_default().as_str()))
    }

    fn print_outages(&self, out: &mut impl Write) -> io::Result<()> {
        let Summary { tally, estimate, exact, outages: ((low, high), is_poisson), .. } = self;
        let time = |us: Micros| i18n::duration(lang(), us);
        let quantiles = [("p50", 500), ("p90", 900), ("p99", 990)]
            .map(|(name, permille)| format!("{name} {}", time(tally.year_quantile_us(permille).unwrap_or_default())));
        let (mean, worst) = (time(self.mean_us.round() as Micros), time(tally.worst_year_us));
        let downtime =
            tr!("mean {mean} a year; {}, worst {worst}", "平均每年 {mean}；{}，最差一年 {worst}", items(quantiles));
        row(out, pick("downtime", "停机时间"), &downtime)?;
        let yearly = |outages| tr!("{} a year", "每年 {} 次", four_digits(outages));
        let text = tr!(
            "{}, 95 %: {} to {}{}, {} in all{}",
            "{}，95% 置信区间 {} 到 {}{}，共 {} 次{}",
            yearly(estimate.outages_per_year),
            four_digits(*low),
            four_digits(*high),
            if *is_poisson { pick(" by Poisson", "（按泊松分布）") } else { "" },
            tally.outages,
            exact.as_ref().and_then(|exact| exact.outages_per_year).map_or_default(|outages| exactly(&yearly(outages)))
        );
        row(out, pick("outages", "中断"), &text)?;
        let none = || tr!("none", "无");
        row(
            out,
            pick("longest outage", "最长中断"),
            &if tally.longest_us() > 0 { time(tally.longest_us()) } else { none() },
        )?;
        let causes = items(
            self.causes.iter().map(|(cause, share)| tr!("{} {:.2} %", "{} {:.2}%", cause_name(*cause), 100.0 * share)),
        );
        row(out, pick("causes", "停机原因"), &if causes.is_empty() { none() } else { causes })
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
    let zh = &YearsTexts::ZH;
    match cause {
        Cause::Automatic => pick("takeovers", zh.automatic),
        Cause::ByHand => pick("takeovers by hand", zh.by_hand),
        Cause::InVain => pick("takeovers in vain", zh.in_vain),
        Cause::Restart => pick("restarts", zh.restart),
        Cause::TooFew => pick("too few nodes", zh.too_few_nodes),
        Cause::Stale => pick("only stale copies up", zh.stale),
        Cause::Failback => pick("failbacks", zh.failback),
        Cause::Maintenance => pick("maintenance", zh.maintenance),
        Cause::Zone => pick("zones", zh.zone),
        Cause::Router => pick("routers or tiers", zh.router),
        Cause::Storage => pick("storage", zh.storage),
        Cause::Manager => pick("manager away", zh.manager),
    }
}
