//! A moment as one word that fits into an address: its text, compressed, in letters that no address changes.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;

use super::{LONGEST, Moment, MomentError, Origin};

/// How it is packed, before the packed text: another way would have another mark.
const PACKED: &str = "1.";
/// What stands before the word in an address of the page.
const MARK: &str = "#m=";
/// The best compression that there is.
const BEST: u8 = 10;

impl Moment {
    /// As a word for an address.
    pub fn to_link(&self) -> String {
        self.to_link_from(&Origin::of(&self.session.scenario))
    }

    /// The same, with what was kept of its scenario.
    pub fn to_link_from(&self, origin: &Origin) -> String {
        pack(&self.to_text_from(origin))
    }

    /// From such a word, or an address of the page that ends in one. Whatever it unpacks to, no more than [`LONGEST`] bytes of it are made.
    ///
    /// # Errors
    ///
    /// Says what is wrong with it.
    pub fn from_link(word: &str) -> Result<Self, MomentError> {
        Self::from_text(&unpack(word)?)
    }
}

/// A moment's text as a word.
pub(super) fn pack(text: &str) -> String {
    format!("{PACKED}{}", URL_SAFE_NO_PAD.encode(compress_to_vec(text.as_bytes(), BEST)))
}

/// The text that a word holds: what the file of its moment has in it.
///
/// # Errors
///
/// Says what is wrong with the word.
pub fn unpack(word: &str) -> Result<String, MomentError> {
    let word = word.trim();
    let word = word.split_once(MARK).map_or(word, |(_, word)| word);
    let Some(packed) = word.strip_prefix(PACKED) else {
        let number = word.split_once('.').and_then(|(number, _)| number.parse().ok());
        return Err(number.map_or(MomentError::Damaged, MomentError::Newer));
    };
    if packed.len() > LONGEST {
        return Err(MomentError::TooLong);
    }
    let packed = URL_SAFE_NO_PAD.decode(packed).map_err(|_| MomentError::Damaged)?;
    let text = decompress_to_vec_with_limit(&packed, LONGEST).map_err(|_| MomentError::Damaged)?;
    String::from_utf8(text).map_err(|_| MomentError::Damaged)
}
