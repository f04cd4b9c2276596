//! Fixed-point formatting for CSS and SVG coordinates.
//!
//! The standard library's exact float formatting adds kilobytes of tables and big-integer code, which coordinates don't
//! need.

use std::fmt;

/// A number that displays with a fixed number of decimals.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Fixed(f64, u32);

/// Formats with no decimals.
pub fn whole(value: f64) -> Fixed {
    Fixed(value, 0)
}

/// Formats with one decimal.
pub fn tenths(value: f64) -> Fixed {
    Fixed(value, 1)
}

/// Formats with `digits` decimals, at most 9.
pub fn fixed(value: f64, digits: u32) -> Fixed {
    Fixed(value, digits)
}

impl fmt::Display for Fixed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scale = 10_u64.pow(self.1);
        let scaled = (self.0.abs() * scale as f64).round() as u64;
        if self.0 < 0.0 && scaled > 0 {
            f.write_str("-")?;
        }
        write!(f, "{}", scaled / scale)?;
        if self.1 > 0 {
            write!(f, ".{:0width$}", scaled % scale, width = self.1 as usize)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn output_matches_the_standard_library() {
        for value in [0.0, 0.04, 0.05, 1.0, -1.26, 99.96, 1234.5] {
            assert_eq!(tenths(value + 0.001).to_string(), format!("{:.1}", value + 0.001));
            assert_eq!(whole(value + 0.001).to_string(), format!("{:.0}", value + 0.001));
            assert_eq!(fixed(value, 4).to_string(), format!("{value:.4}"));
        }
    }
}
