//! Encodes a snapshot for a URL, as compressed JSON in URL-safe Base64.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;

use super::{MAX_BYTES, PresetDiff, Snapshot, SnapshotError};

/// The prefix that identifies this encoding. A different encoding would get a different prefix.
const ENCODING_PREFIX: &str = "1.";
/// The URL fragment prefix that precedes the encoded snapshot.
const FRAGMENT_PREFIX: &str = "#m=";
/// The highest compression level.
const COMPRESSION_LEVEL: u8 = 10;

impl Snapshot {
    /// Encodes the snapshot for use in a URL.
    pub fn to_link(&self) -> String {
        self.to_link_from(&PresetDiff::of(&self.session.scenario))
    }

    /// Like [`Self::to_link`], with a cached [`PresetDiff`].
    pub fn to_link_from(&self, preset_diff: &PresetDiff) -> String {
        pack(&self.to_text_from(preset_diff))
    }

    /// Decodes a snapshot, given alone or as a full URL. Decompresses at most [`MAX_BYTES`] bytes.
    ///
    /// # Errors
    ///
    /// Fails if the link is damaged, too long, from a newer release, or has invalid contents.
    pub fn from_link(link: &str) -> Result<Self, SnapshotError> {
        Self::from_text(&unpack(link)?)
    }
}

/// Compresses and encodes a snapshot's JSON.
pub fn pack(text: &str) -> String {
    format!("{ENCODING_PREFIX}{}", URL_SAFE_NO_PAD.encode(compress_to_vec(text.as_bytes(), COMPRESSION_LEVEL)))
}

/// Decodes a link to the snapshot's JSON, as it would appear in a file.
///
/// # Errors
///
/// Fails if the link is damaged, too long or from a newer release.
pub fn unpack(link: &str) -> Result<String, SnapshotError> {
    let link = link.trim();
    let link = link.split_once(FRAGMENT_PREFIX).map_or(link, |(_, link)| link);
    let Some(packed) = link.strip_prefix(ENCODING_PREFIX) else {
        let number = link.split_once('.').and_then(|(number, _)| number.parse().ok());
        return Err(number.map_or(SnapshotError::Damaged, SnapshotError::Newer));
    };
    // Chat programs include the punctuation after a link.
    let packed =
        packed.split(|sign: char| !sign.is_ascii_alphanumeric() && !"-_".contains(sign)).next().unwrap_or_default();
    if packed.len() > MAX_BYTES {
        return Err(SnapshotError::TooLong);
    }
    let packed = URL_SAFE_NO_PAD.decode(packed).map_err(|_| SnapshotError::Damaged)?;
    let text = decompress_to_vec_with_limit(&packed, MAX_BYTES).map_err(|_| SnapshotError::Damaged)?;
    String::from_utf8(text).map_err(|_| SnapshotError::Damaged)
}
