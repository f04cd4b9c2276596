//! Guesses the encoding of a text that doesn't declare one. The guess is chardetng's; this module only prepares its input.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8};

/// Signs of Windows-1252, such as `€`, `£`, `°` and the no-break space. The detector would score them as another alphabet's letters.
const SIGNS: &[u8] = b"\x80\xa0\xa3\xa7\xa9\xab\xae\xb0\xb1\xb5\xbb";

/// Detects the encoding of a text that doesn't declare one.
pub fn encoding_of(bytes: &[u8]) -> &'static Encoding {
    // The detector would say the same, but is far slower.
    if str::from_utf8(bytes).is_ok() {
        return UTF_8;
    }
    let runs = bytes.chunk_by(|one, next| one.is_ascii() == next.is_ascii());
    let letters: Vec<u8> = runs.filter(|run| !run.iter().all(|byte| SIGNS.contains(byte))).flatten().copied().collect();
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(&letters, true);
    detector.guess(top_level_domain(&letters), Utf8Detection::Deny)
}

/// Returns the detector's hint, which is "cn" if the bytes spell mostly common characters in GBK.
///
/// Without the hint, one Chinese name in four is misread. With it, all that is valid GBK is taken for GBK.
fn top_level_domain(bytes: &[u8]) -> Option<&'static [u8]> {
    /// Korean syllables have the codes of the first half of the common characters. This many are hardly ever all Chinese.
    const MIN_SYLLABLES: i64 = 8;
    let (mut characters, mut score, mut may_be_korean, mut rest) = (0, 0_i64, true, bytes.iter());
    while let Some(first) = rest.find(|byte| !byte.is_ascii()) {
        characters += 1;
        // GB 2312 has its punctuation, the common characters and the less common ones in rows of their own.
        let points = match (first, rest.next()) {
            (0xa1 | 0xa3 | 0xb0..=0xd7, Some(0xa1..)) => 1,
            (0xd8..=0xf7, Some(0xa1..)) => -1,
            _ => -3,
        };
        score += points;
        may_be_korean &= points > 0 && *first <= 0xc8;
    }
    (characters > 0 && score >= 0 && !(may_be_korean && characters >= MIN_SYLLABLES)).then_some(b"cn")
}

/// Whether a text is UTF-8 except for a few bytes, as after it was cut short, or joined with a text in another encoding.
pub(crate) fn is_damaged_utf_8(bytes: &[u8]) -> bool {
    let (mut valid_bytes, mut errors) = (0, 0);
    for chunk in bytes.utf8_chunks() {
        valid_bytes += chunk.valid().bytes().filter(|byte| !byte.is_ascii()).count();
        errors += usize::from(!chunk.invalid().is_empty());
    }
    // Some characters of GBK are valid UTF-8 by chance, which hardly happens with one byte per character.
    errors > 0 && (valid_bytes >= 6 * errors || valid_bytes >= 2 * errors && encoding_of(bytes).is_single_byte())
}
