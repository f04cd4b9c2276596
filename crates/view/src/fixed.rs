//! Numbers with a fixed number of digits, for styles and paths.
//!
//! The standard library prints every float exactly, with tables and big integers of its own: kilobytes that a page
//! does not need for places of boxes.

use std::fmt;

/// A number to be printed with so many digits behind the point.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Fixed(f64, u32);

/// Rounded to the nearest whole number.
pub fn whole(value: f64) -> Fixed {
    Fixed(value, 0)
}

/// Rounded to tenths.
pub fn tenths(value: f64) -> Fixed {
    Fixed(value, 1)
}

/// Rounded to this many digits, at most 9.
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
    fn numbers_look_as_the_standard_library_prints_them() {
        for value in [0.0, 0.04, 0.05, 1.0, -1.26, 99.96, 1234.5] {
            assert_eq!(tenths(value + 0.001).to_string(), format!("{:.1}", value + 0.001));
            assert_eq!(whole(value + 0.001).to_string(), format!("{:.0}", value + 0.001));
            assert_eq!(fixed(value, 4).to_string(), format!("{value:.4}"));
        }
    }
}
