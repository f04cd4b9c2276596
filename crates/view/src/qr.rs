//! QR codes: a text as squares that a phone reads from a screen, a slide or paper.
//!
//! ```
//! use ha_lab_view::qr;
//!
//! let code = qr::code("https://example.org/#m=1.q1Yqzk8").expect("it is short");
//! let svg = format!("<svg viewBox=\"0 0 {0} {0}\"><path d=\"{1}\"/></svg>", code.side, code.path);
//! assert!(svg.contains("M4 4h7v1h-7z"), "the corner begins behind the margin");
//! ```

use std::fmt::Write as _;

use qrcodegen::{QrCode, QrCodeEcc, QrSegment, Version};

/// The largest size for a screen, of the 40 that there are: with its margin it is 105 squares wide. Three pixels for each of
/// them make 315, which is as much as a dialog, a phone's screen and a slide's corner have for it; with fewer, the squares run
/// into each other in a phone's camera.
const LARGEST: u8 = 20;
/// The longest text in bytes that such a code holds.
pub const LONGEST: usize = 858;
/// The same on paper, which has room for the largest size.
pub const LONGEST_ON_PAPER: usize = 2_953;
/// Squares that stay white around a code (ISO/IEC 18004).
const MARGIN: i32 = 4;

/// A code: dark squares on a white ground.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Code {
    /// How many squares it is wide and high, with its margin.
    pub side: u32,
    /// The dark ones, as the `d` of an SVG path in which each is 1 wide.
    pub path: String,
}

/// The code of a text; none if it is longer than [`LONGEST`].
pub fn code(text: &str) -> Option<Code> {
    up_to(text, Version::new(LARGEST))
}

/// The same for paper; none if it is longer than [`LONGEST_ON_PAPER`].
pub fn on_paper(text: &str) -> Option<Code> {
    up_to(text, Version::MAX)
}

fn up_to(text: &str, most: Version) -> Option<Code> {
    // A screen has no scratches: with the least correction the squares are the largest.
    let segments = QrSegment::make_segments(text);
    let code = QrCode::encode_segments_advanced(&segments, QrCodeEcc::Low, Version::MIN, most, None, true).ok()?;
    let mut path = String::new();
    for y in 0..code.size() {
        let mut x = 0;
        while x < code.size() {
            let end = (x..code.size()).find(|x| !code.get_module(*x, y)).unwrap_or(code.size());
            let run = end - x;
            if run > 0 {
                let _ = write!(path, "M{} {}h{run}v1h-{run}z", x + MARGIN, y + MARGIN);
            }
            x += run.max(1);
        }
    }
    Some(Code { side: (code.size() + 2 * MARGIN).unsigned_abs(), path })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_that_is_too_long_has_no_code() {
        let code_of = |length| code(&"a".repeat(length));
        assert_eq!(code_of(LONGEST).map(|code| code.side), Some(105));
        assert_eq!(code_of(LONGEST + 1), None);
        let printed = |length| on_paper(&"a".repeat(length)).map(|code| code.side);
        assert_eq!([LONGEST_ON_PAPER, LONGEST_ON_PAPER + 1].map(printed), [Some(185), None]);
    }
}
