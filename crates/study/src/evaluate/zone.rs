//! Time zones in cells and column names: offsets such as `+08:00`, and abbreviations such as `PDT`.
//!
//! An abbreviation is a fixed offset, so no time zone database is needed. Those with several common meanings (CST, IST, AST) or with
//! daylight saving time left open (ET, PT) are not in the table.

use super::datetime;

/// Abbreviations by their offset from UTC in minutes.
const ABBREVIATIONS: [(i64, &str); 22] = [
    (-600, "hst"),
    (-540, "akst"),
    (-480, "pst akdt"),
    (-420, "pdt mst"),
    (-360, "mdt"),
    (-300, "est cdt"),
    (-240, "edt"),
    (-180, "adt brt"),
    (0, "utc gmt wet"),
    (60, "cet mez bst west wat"),
    (120, "cest mesz eet sast"),
    (180, "eest msk eat"),
    (345, "npt"),
    (420, "ict wib"),
    (480, "hkt sgt awst"),
    (540, "jst kst"),
    (570, "acst"),
    (600, "aest"),
    (630, "acdt"),
    (660, "aedt"),
    (720, "nzst"),
    (780, "nzdt"),
];

/// The time zone of a timestamp.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Zone {
    /// Seconds ahead of UTC.
    Offset(i64),
    /// A lowercase abbreviation.
    Name(String),
}

impl Zone {
    /// The zone in a column name such as "Start (PST)" or "End UTC+8".
    pub fn of_column(name: &str) -> Option<Self> {
        let name = name.to_lowercase();
        if name.contains("北京时间") {
            return Some(Self::Offset(8 * 3_600));
        }
        let last = name.split([' ', '_', '(', ')', '[', ']', '（', '）']).rfind(|word| !word.is_empty())?;
        parse_offset(last).filter(|_| last.starts_with(char::is_alphabetic)).map(Self::Offset)
    }

    /// Seconds ahead of UTC, if known. CST is US Central time in a list that also has other US zones.
    pub fn offset_s(&self, has_us_zones: bool) -> Option<i64> {
        match self {
            Self::Offset(seconds) => Some(*seconds),
            Self::Name(name) if name == "cst" && has_us_zones => Some(-6 * 3_600),
            Self::Name(name) => offset_s(name),
        }
    }

    /// Whether this is a zone of the contiguous United States, other than the ambiguous CST.
    pub(crate) fn is_us(&self) -> bool {
        matches!(self, Self::Name(name) if super::column::is_in("pst pdt mst mdt cdt est edt", name))
    }
}

/// Seconds ahead of UTC for a lowercase abbreviation.
pub fn offset_s(name: &str) -> Option<i64> {
    ABBREVIATIONS.iter().find(|(_, names)| super::column::is_in(names, name)).map(|(minutes, _)| minutes * 60)
}

/// Parses a time zone such as `+08:00`, `UTC-5` or `CEST` into seconds ahead of UTC.
pub fn parse_offset(text: &str) -> Option<i64> {
    let time = datetime::read(&format!("00:00:00 {}", text.trim()))?;
    time.zone.filter(|_| time.day.is_none())?.offset_s(false)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_zone_is_an_offset_or_an_unambiguous_abbreviation() {
        for (text, hours) in [("+08:00", 8), ("+8", 8), ("UTC-5", -5), ("utc", 0), ("CEST", 2), ("PDT", -7)] {
            assert_eq!(parse_offset(text), Some(hours * 3_600), "{text}");
        }
        for text in ["", "CST", "IST", "8", "+15", "Europe/Berlin"] {
            assert_eq!(parse_offset(text), None, "{text}");
        }
        assert_eq!(Zone::of_column("Start (UTC+8)"), Some(Zone::Offset(8 * 3_600)));
        assert_eq!(Zone::of_column("end_pst"), Some(Zone::Offset(-8 * 3_600)));
        assert_eq!(Zone::of_column("Start time"), None);
    }
}
