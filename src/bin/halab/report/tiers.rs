//! The load, errors and latency of a service's tiers over a whole run, as text and as JSON.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::io::{self, Write};

use ha_lab_sim::{MachineId, SimTime};
use ha_lab_systems::ha::Layout;
use ha_lab_systems::ha::service::{Failure, Tier};
use ha_lab_systems::measure::{Calls, TierCounts};
use ha_lab_text::{self as i18n, Names};
use serde_json::{Value, json};

use crate::language::{lang, pick, tr};
use crate::output::{left, right, row, widest};

/// What one tier did.
struct TierResult {
    tier: Tier,
    name: &'static str,
    machines: Vec<MachineId>,
    /// The calls to the tier. For the clients, the calls that they made.
    calls: Calls,
    /// The failed calls to the tier, and the calls that it rejected itself.
    errors: BTreeMap<Failure, u64>,
}

impl TierResult {
    /// Returns the number of failed calls, or `None` if the callers don't report how their calls end, as a proxy doesn't.
    fn failed(&self) -> Option<u64> {
        let Calls { served, misses, failed, .. } = self.calls;
        (served + misses + failed > 0).then_some(failed)
    }

    /// Returns the cache's hits and all of its answers.
    fn hits(&self) -> Option<(u64, u64)> {
        let answers = self.calls.served + self.calls.misses;
        (self.tier == Tier::Cache && answers > 0).then_some((self.calls.served, answers))
    }
}

/// The results of all tiers that take part in requests.
pub struct Tiers {
    results: Vec<TierResult>,
    counts: TierCounts,
    seconds: f64,
}

impl Tiers {
    pub fn new(layout: &Layout, counts: TierCounts, until: SimTime) -> Self {
        let mut machines: BTreeMap<Tier, Vec<MachineId>> = BTreeMap::new();
        for (machine, part) in layout.parts() {
            machines.entry(layout.tier(part)).or_default().push(machine);
        }
        let results = machines.into_iter().map(|(tier, machines)| {
            let calls = if tier == Tier::Clients { counts.calls_from(&machines) } else { counts.calls_to(&machines) };
            let mut errors = BTreeMap::new();
            for (_, why, count) in counts.failures().filter(|(machine, ..)| machines.contains(machine)) {
                *errors.entry(why).or_default() += count;
            }
            let name = match tier {
                Tier::LoadBalancers if layout.service.kubernetes_service.is_some() => "Service",
                Tier::Apps if layout.is_on_kubernetes() => pick("Pods", "Pod"),
                _ => i18n::stage::tiers::tier(lang(), tier),
            };
            TierResult { tier, name, machines, calls, errors }
        });
        // DNS and Kubernetes' own machines get no requests.
        let has_requests = |result: &TierResult| {
            result.calls.sent > 0 || !matches!(result.tier, Tier::Ingress | Tier::Router | Tier::Kubernetes)
        };
        Self { results: results.filter(has_requests).collect(), counts, seconds: until.us().max(1) as f64 / 1e6 }
    }

    fn per_second(&self, result: &TierResult) -> f64 {
        result.calls.sent as f64 / self.seconds
    }

    /// Adds the fields `tiers` and `fallbacks` to a report.
    pub fn add_to(&self, report: &mut Value, names: &Names) {
        let tiers = self.results.iter().map(|result| {
            json!({
                "tier": result.tier,
                "machines": result.machines.iter().map(|machine| names.identifier(*machine)).collect::<Vec<_>>(),
                "requests": result.calls.sent,
                "requests_per_second": self.per_second(result),
                "failed": result.failed(),
                "errors": result.errors,
                "mean_response_us": result.calls.mean_response_us(),
                "hit_rate": result.hits().map(|(hits, answers)| hits as f64 / answers as f64),
            })
        });
        report["tiers"] = tiers.collect();
        report["fallbacks"] = json!(self.counts.fallbacks().collect::<BTreeMap<_, _>>());
    }

    pub fn print(&self, out: &mut impl Write) -> io::Result<()> {
        let headings = [
            pick("tier", "层"),
            pick("requests/s", "请求/秒"),
            pick("failed attempts", "失败的尝试"),
            pick("mean latency", "平均延迟"),
            pick("errors by reason", "错误原因"),
        ];
        let mut rows = vec![headings.map(str::to_owned)];
        rows.extend(self.results.iter().map(|result| {
            let errors = result.errors.iter().map(|(why, count)| (i18n::stage::tiers::failure(lang(), *why), *count));
            [
                result.name.to_owned(),
                format!("{:.1}", self.per_second(result)),
                result.failed().map_or("–".to_owned(), i18n::count),
                result.calls.mean_response_us().map_or("–".to_owned(), |us| i18n::duration(lang(), us)),
                by_count(errors.collect()),
            ]
        }));
        let widths = [0, 1, 2, 3].map(|column| widest(rows.iter().map(|cells| &cells[column])));
        writeln!(out)?;
        for [tier, rate, failed, latency, errors] in &rows {
            let numbers =
                [(rate, widths[1]), (failed, widths[2]), (latency, widths[3])].map(|(text, width)| right(text, width));
            writeln!(out, "{}", format!("{}  {}  {errors}", left(tier, widths[0]), numbers.join("  ")).trim_end())?;
        }
        if let Some((hits, answers)) = self.results.iter().find_map(TierResult::hits) {
            let (share, answers) = (i18n::percent(lang(), hits, answers), i18n::count(answers));
            row(
                out,
                pick("cache hits", "缓存命中率"),
                &tr!("{share} of {answers} lookups", "{share}，共 {answers} 次查询"),
            )?;
        }
        let fallbacks = by_count(
            self.counts.fallbacks().map(|(kind, count)| (i18n::stage::tiers::fallback(lang(), kind), count)).collect(),
        );
        if !fallbacks.is_empty() {
            let text = tr!("{fallbacks}; these count as served", "{fallbacks}；均计入成功的请求");
            row(out, pick("fallbacks", "降级响应"), &text)?;
        }
        Ok(())
    }
}

/// Lists names with their counts, the most frequent first.
fn by_count(mut counts: Vec<(&str, u64)>) -> String {
    counts.sort_by_key(|(_, count)| Reverse(*count));
    let items = counts.iter().map(|(name, count)| format!("{name} {}", i18n::count(*count)));
    items.collect::<Vec<_>>().join(pick(", ", "，"))
}
