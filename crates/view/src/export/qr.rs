//! QR codes for links, as SVG paths.
//!
//! ```
//! use ha_lab_view::export::qr;
//!
//! let code = qr::code("https://example.org/#m=1.q1Yqzk8").expect("the link fits a QR code");
//! let svg = format!("<svg viewBox=\"0 0 {0} {0}\"><path d=\"{1}\"/></svg>", code.side, code.path);
//! assert!(svg.contains("M4 4h7v1h-7z"), "the finder pattern starts after the quiet zone");
//! ```

use std::fmt::Write as _;

use qrcodegen::{QrCode, QrCodeEcc, QrSegment, Version};

/// The largest QR version (of 40) used on a screen. With its quiet zone it is 105 modules wide. At three pixels per
/// module that is 315 pixels, which fits a dialog, a phone or the corner of a slide. Phone cameras can't resolve
/// smaller modules.
const MAX_SCREEN_VERSION: u8 = 20;
/// The capacity of a code on a screen, in bytes.
pub const LONGEST: usize = 858;
/// The capacity of a printed code, which may use the largest version.
pub const LONGEST_ON_PAPER: usize = 2_953;
/// The width of the quiet zone in modules (ISO/IEC 18004).
const QUIET_ZONE: i32 = 4;

/// A QR code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Code {
    /// The width and height in modules, including the quiet zone.
    pub side: u32,
    /// The dark modules as SVG path data, one unit per module.
    pub path: String,
}

/// Encodes a text for a screen. Returns `None` if it is longer than [`LONGEST`].
pub fn code(text: &str) -> Option<Code> {
    encode(text, Version::new(MAX_SCREEN_VERSION))
}

/// Encodes a text for print. Returns `None` if it is longer than [`LONGEST_ON_PAPER`].
pub fn on_paper(text: &str) -> Option<Code> {
    encode(text, Version::MAX)
}

fn encode(text: &str, max_version: Version) -> Option<Code> {
    // A screen has no scratches, so use the lowest error correction, which gives the largest modules.
    let segments = QrSegment::make_segments(text);
    let code =
        QrCode::encode_segments_advanced(&segments, QrCodeEcc::Low, Version::MIN, max_version, None, true).ok()?;
    let mut path = String::new();
    for y in 0..code.size() {
        let mut x = 0;
        while x < code.size() {
            let end = (x..code.size()).find(|x| !code.get_module(*x, y)).unwrap_or(code.size());
            let run = end - x;
            if run > 0 {
                let _ = write!(path, "M{} {}h{run}v1h-{run}z", x + QUIET_ZONE, y + QUIET_ZONE);
            }
            x += run.max(1);
        }
    }
    Some(Code { side: (code.size() + 2 * QUIET_ZONE).unsigned_abs(), path })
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
