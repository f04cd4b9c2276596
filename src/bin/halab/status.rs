//! The status, availability and incidents of a single run, as JSON and as text.

use std::io::{self, Write};

use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::{Degradation, Level, Metrics, MetricsRecorder, ServiceStatus};
use ha_lab_text::{self as i18n, Lang, status};
use serde_json::{Value, json};

const EN: Lang = Lang::En;

pub fn status_json(status: Option<ServiceStatus>) -> Value {
    let Some(status) = status else { return Value::Null };
    let degradation = status.degradation.map(|degradation| match degradation {
        Degradation::ClientGroups(_) => "client_groups",
        Degradation::Shards(_) => "shards",
        Degradation::ReadsOnly => "reads_only",
        Degradation::WritesOnly => "writes_only",
        Degradation::Overload => "overload",
        _ => "scattered",
    });
    json!({
        "level": status.level.name(),
        "since_us": status.since.us(),
        "share": status.share.fraction(),
        "degradation": degradation,
    })
}

pub fn incidents_json(recorder: &MetricsRecorder, now: SimTime) -> Value {
    let incidents = recorder.service_incidents(now).into_iter().map(|incident| {
        json!({
            "started_us": incident.started.us(),
            "ended_us": incident.ended.map(SimTime::us),
            "worst": incident.worst.name(),
            "down_us": incident.down_us,
            "degraded_us": incident.degraded_us,
            "unavailable_us": incident.unavailable_us,
            "outages": recorder.outages_of(incident).map(|(index, _)| index).collect::<Vec<_>>(),
        })
    });
    incidents.collect()
}

/// Prints the status at the end of the run, the availability and the downtime.
pub fn print(
    recorder: &MetricsRecorder,
    scenario: &Scenario,
    metrics: &Metrics,
    now: SimTime,
    out: &mut impl Write,
) -> io::Result<()> {
    let current = recorder.status(now);
    let reason = current.filter(|current| current.level == Level::Degraded).map(|current| status::reason(EN, current));
    let reason = reason.map_or(String::new(), |reason| format!("; {reason}"));
    let split = if recorder.split_brain_now().is_some() { "; split brain" } else { "" };
    writeln!(out, "status        {}{reason}{split}", status::label(EN, current, now).to_lowercase())?;
    let Some(availability) = recorder.run_availability(now) else { return writeln!(out, "availability  not measured") };
    let nines = availability.nines().filter(|_| ha_lab_view::shows_nines(scenario, now));
    writeln!(
        out,
        "availability  {} over {}{}; {} of the probes and requests",
        status::availability(EN, Some(availability)),
        i18n::length(EN, availability.all),
        nines.map_or(String::new(), |nines| format!(" ({})", i18n::nines(EN, Some(nines)))),
        status::availability(EN, ha_lab_view::served_share(recorder, now)),
    )?;
    let incidents = recorder.latest_incident(now).map_or(0, |incident| incident.number);
    let by = metrics.mttr_by;
    let means = [
        ("time to failure", availability.good.checked_div(incidents)),
        ("failover", by.failover_us),
        ("planned change", by.planned_us),
        ("repair", by.repair_us),
    ];
    let means = means.iter().filter_map(|(label, us)| Some(format!("; mean {label} {}", i18n::duration(EN, (*us)?))));
    let downtime = match availability.all - availability.good {
        0 => i18n::length(EN, 0),
        us => i18n::duration(EN, us),
    };
    let noun = if incidents == 1 { "incident" } else { "incidents" };
    writeln!(out, "downtime      {downtime} in {incidents} {noun}{}", means.collect::<String>())
}
