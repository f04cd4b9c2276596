//! Compares the models with 30-digit reference values, which another program computed with exact rational arithmetic
//! (`tests/oracles/availability.json`).

use std::collections::BTreeSet;

use ha_lab_theory::{Model, Outputs, Request, Share, Value};
use serde_json::Value as Json;

/// The relative tolerance.
const TWELVE_DIGITS: f64 = 5e-13;

fn oracles() -> Vec<Json> {
    serde_json::from_str(include_str!("../../../../tests/oracles/availability.json")).expect("JSON")
}

fn answer(case: &Json) -> Outputs {
    let found = Request::read(case).and_then(|request| request.answer());
    found.unwrap_or_else(|problems| panic!("{}: {problems:?}", case["id"]))
}

#[test]
fn every_reference_value_is_met_to_twelve_digits() {
    let mut values = 0;
    for case in oracles() {
        values += compare(case["id"].as_str().unwrap(), &case["outputs"], &answer(&case));
    }
    assert_eq!(values, 867, "all values of the reference");
}

/// Compares all outputs of a case, with none missing or extra. Returns the number of values.
fn compare(path: &str, expected: &Json, found: &Outputs) -> usize {
    let expected = expected.as_object().unwrap_or_else(|| panic!("{path} is not an object"));
    let names: BTreeSet<_> = found.0.iter().map(|(name, _)| &**name).collect();
    let extra = names.iter().filter(|name| !expected.contains_key(**name)).copied().collect::<Vec<_>>();
    // These outputs are always reported, but some reference cases omit them.
    let allowed_extra: &[&str] = match path {
        "quorum-leader-onecrew" => &["leader_losses_per_year_365d"],
        "series-3-independent" | "hot2-asym-indep" => &[
            "downtime_minutes_per_year_365d",
            "mean_down_time_hours",
            "mean_up_time_hours",
            "outages_per_year_365d",
            "unavailability",
        ],
        _ => &[],
    };
    assert_eq!(extra, allowed_extra, "{path}: unexpected outputs");
    let values = expected.iter().map(|(name, expected)| {
        let path = format!("{path}.{name}");
        let found = found.get(name).unwrap_or_else(|| panic!("{path} is missing"));
        compare_value(&path, expected, found)
    });
    values.sum()
}

fn compare_value(path: &str, expected: &Json, found: &Value) -> usize {
    match (found, expected) {
        (Value::Group(group), expected) => compare(path, expected, group),
        (Value::Table(rows), Json::Array(expected)) => {
            assert_eq!(rows.len(), expected.len(), "{path}");
            let rows = expected.iter().zip(rows).enumerate();
            rows.map(|(index, (expected, row))| compare(&format!("{path}[{index}]"), expected, row)).sum()
        }
        (Value::Text(text), expected) => {
            assert_eq!(&**text, expected, "{path}");
            1
        }
        (Value::Number(number), Json::String(expected)) => {
            let value: f64 = expected.parse().unwrap();
            assert_near(path, *number, value, TWELVE_DIGITS.max(rounding(expected)));
            1
        }
        // The hours of a table are echoed.
        (Value::Number(number), Json::Number(expected)) => {
            assert_eq!(Some(*number), expected.as_f64(), "{path}");
            1
        }
        (Value::Share(share), Json::String(expected)) => {
            compare_share(path, expected, *share);
            1
        }
        other => panic!("{path}: {other:?}"),
    }
}

/// Compares an availability and its complement, which is computed from all digits of the text.
fn compare_share(path: &str, expected: &str, share: Share) {
    let digits = expected.split_once('.').map_or(0, |(_, part)| part.len());
    let value: f64 = expected.parse().unwrap();
    assert_near(path, share.up, value, TWELVE_DIGITS.max(rounding(expected)));
    let complement = one_minus(expected);
    // Some reference values are cut after 15 to 18 places.
    let truncation = if digits < 10 { 0.0 } else { 0.5 * tenths(digits) / complement };
    assert_near(&format!("1 - {path}"), share.down, complement, TWELVE_DIGITS.max(truncation));
    assert_near(
        &format!("1 - the text of {path}"),
        one_minus(&share.text()),
        complement,
        TWELVE_DIGITS.max(truncation),
    );
}

#[track_caller]
fn assert_near(path: &str, found: f64, expected: f64, relative: f64) {
    let error = (found - expected).abs();
    assert!(
        error <= relative * expected.abs(),
        "{path}: found {found:e}, expected {expected:e}, off by {:e}",
        error / expected.abs()
    );
}

/// Returns the rounding error of a reference value with few digits. Values with fewer than ten digits are exact, except
/// for approximation errors, which have four.
fn rounding(text: &str) -> f64 {
    let digits = text.split('e').next().unwrap().trim_start_matches(['0', '.']);
    match digits.bytes().filter(u8::is_ascii_digit).count() {
        4 => 5e-4,
        count @ 11..=15 => tenths(count - 1),
        _ => 0.0,
    }
}

fn tenths(digits: usize) -> f64 {
    format!("1e-{digits}").parse().unwrap()
}

/// Subtracts a decimal number between 0 and 1 from 1, digit by digit.
fn one_minus(text: &str) -> f64 {
    if text.contains('e') {
        return 1.0 - text.parse::<f64>().unwrap();
    }
    let part = text.strip_prefix("0.").unwrap_or_else(|| panic!("{text} is not below 1"));
    let mut complement = Vec::new();
    let mut borrow = 0;
    for digit in part.bytes().rev() {
        let digit = digit - b'0' + borrow;
        complement.push((10 - digit) % 10 + b'0');
        borrow = u8::from(digit > 0);
    }
    complement.reverse();
    let whole = if borrow == 1 { "0" } else { "1" };
    format!("{whole}.{}", String::from_utf8(complement).unwrap()).parse().unwrap()
}

/// The reference lacks these outputs, so the closed forms are compared with other models of the same parts.
#[test]
fn models_of_independent_parts_have_all_outputs() {
    let number = |outputs: &Outputs, name: &str| match outputs.get(name) {
        Some(Value::Number(number)) => *number,
        other => panic!("{name}: {other:?}"),
    };
    let solve = |family: &str, params: Json| answer(&serde_json::json!({ "family": family, "params": params }));
    let parts = serde_json::json!([{"mttf_hours": 100, "mttr_hours": 1}, {"mttf_hours": 50, "mttr_hours": 4}]);
    let assert_same = |one: &Outputs, other: &Outputs| {
        for name in ["unavailability", "outages_per_year_365d", "mean_up_time_hours", "mean_down_time_hours"] {
            assert_near(name, number(one, name), number(other, name), TWELVE_DIGITS);
        }
    };
    let series = |others| {
        solve("series", serde_json::json!({"model": "series", "components": parts, "others_while_down": others}))
    };
    assert_same(
        &series("ageing"),
        &solve("composite", serde_json::json!({"model": "blocks", "block": {"series": parts}})),
    );
    let pair = |crews: Json| {
        let mut params = serde_json::json!({"model": "pair-hot-unequal", "master": parts[0], "slave": parts[1]});
        if !crews.is_null() {
            params["crews"] = crews;
        }
        solve("hot_standby_perfect", params)
    };
    assert_same(&pair(Json::Null), &pair(2.into()));
    // Per hour of uptime, the parts are down for 0.01 and 0.08 hours, and fail 0.03 times.
    let frozen = series("frozen");
    assert_near("frozen", number(&frozen, "unavailability"), 0.09 / 1.09, TWELVE_DIGITS);
    assert_near("frozen", number(&frozen, "outages_per_year_365d"), 0.03 / 1.09 * 8_760.0, TWELVE_DIGITS);
    assert_near("frozen", number(&frozen, "mean_down_time_hours"), 3.0, TWELVE_DIGITS);
    let Some(Value::Group(states)) = frozen.get("state_probabilities") else { panic!("{frozen:?}") };
    assert_near("frozen", number(states, "2_down"), 0.08 / 1.09, TWELVE_DIGITS);
    assert!(series("ageing").get("state_probabilities").is_none());
}

#[test]
fn the_documents_explain_every_model() {
    let text = include_str!("../../../../docs/models.md");
    for (model, family) in Model::ALL {
        assert!(text.contains(&format!("`{model}`")), "docs/models.md does not explain {model}");
        assert!(text.contains(&format!("`{family}`")), "docs/models.md does not name {family}");
    }
}

#[test]
fn one_minus_is_exact() {
    let rests = ["0.9", "0.25", "0.990", "0.0"].map(|text| one_minus(text).to_string());
    assert_eq!(rests, ["0.1", "0.75", "0.01", "1"]);
}
