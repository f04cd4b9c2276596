//! Decimal arithmetic on text, which keeps every digit of an availability however many nines it has.
//!
//! An `f64` loses precision near 1: for 0.99999999999712 it keeps only four digits of the distance to 1. The models therefore
//! compute the unavailability, and subtract it from 1 digit by digit. The same applies to inputs: a coverage of 0.999999 leaves
//! exactly one in a million, while `1.0 - 0.999999` does not.

/// Returns 1 − `share`, computed exactly on the decimal digits of `share`.
pub fn complement(share: f64) -> f64 {
    complement_of(&share.to_string()).and_then(|text| text.parse().ok()).unwrap_or(1.0 - share)
}

/// Returns 1 − a decimal from 0 to 1, such as `0.9995`, exactly. `None` if the text is not such a number.
pub(crate) fn complement_of(text: &str) -> Option<String> {
    let (integer, fraction) = text.split_once('.').unwrap_or((text, ""));
    if integer.is_empty() || !integer.bytes().chain(fraction.bytes()).all(|digit| digit.is_ascii_digit()) {
        return None;
    }
    let fraction = fraction.trim_end_matches('0');
    match (integer.trim_start_matches('0'), fraction) {
        ("", "") => Some("1.0".to_owned()),
        ("1", "") => Some("0.0".to_owned()),
        ("", _) => {
            // Nine minus each digit, and ten minus the last, which is not 0.
            let (last, others) = fraction.as_bytes().split_last()?;
            let others = others.iter().map(|digit| char::from(b'9' - digit + b'0'));
            Some("0.".chars().chain(others).chain([char::from(b'9' + 1 - last + b'0')]).collect())
        }
        _ => None,
    }
}

/// Formats a number for JSON, with the shortest digits that round-trip.
pub fn number(value: f64) -> String {
    format!("{value:?}")
}

/// x − 1 + e^−x, divided by x: the mean of 1 − e^−v for v from 0 to x. For x > 0.
pub(crate) fn mean_decayed(x: f64) -> f64 {
    if x > 0.5 {
        return 1.0 + libm::expm1(-x) / x;
    }
    // Near 0 the difference above loses its digits: x/2 − x²/6 + x³/24 − …
    let (mut term, mut sum) = (x / 2.0, 0.0);
    for divisor in 3..20 {
        sum += term;
        term *= -x / f64::from(divisor);
    }
    sum
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_minus_a_decimal_number_is_exact() {
        for (share, rest) in [
            ("0.9", "0.1"),
            ("0.99950", "0.0005"),
            ("0.000000998", "0.999999002"),
            ("1", "0.0"),
            ("0", "1.0"),
            ("1.000", "0.0"),
        ] {
            assert_eq!(complement_of(share).as_deref(), Some(rest), "1 - {share}");
        }
        for invalid in ["", ".5", "1.5", "-0.5", "1e-3", "0.5x", "2", "nan"] {
            assert_eq!(complement_of(invalid), None, "{invalid}");
        }
        assert_eq!(complement(0.999_999).to_bits(), 1e-6_f64.to_bits());
        assert_eq!(complement(1e-12).to_string(), "0.999999999999");
    }

    #[test]
    fn mean_decayed_matches_reference_values_in_both_branches() {
        // Reference values of (x - 1 + exp(-x)) / x, computed with 30 digits.
        for (x, mean) in [
            (1e-9, 4.999_999_998_333_333e-10),
            (0.4, 0.175_800_115_089_098_2),
            (0.5, 0.213_061_319_425_266_85),
            (0.6, 0.248_019_393_490_044_2),
            (30.0, 0.966_666_666_666_669_8),
        ] {
            assert!((mean_decayed(x) / mean - 1.0).abs() < 1e-15, "{x}: {}", mean_decayed(x));
        }
    }
}
