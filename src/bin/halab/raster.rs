//! Rasterizes figures with resvg and the system's fonts. Text that no font can draw is an error, not a row of boxes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::fontdb::{Database, FaceInfo, Style};
use resvg::usvg::{
    self, Font, FontData, FontKey, FontResolver, FontdbResolver, Group, ImageHrefResolver, Node, Resolvers, Tree,
};

use crate::error::Error;
use crate::language::{pick, tr};

/// The families to try first when a figure's own list has no font, or none with some character.
const PREFERRED: [&str; 9] = [
    "Liberation Sans",
    "DejaVu Sans",
    "PingFang SC",
    "Hiragino Sans GB",
    "Microsoft YaHei",
    "Noto Sans SC",
    "Noto Sans CJK SC",
    "Source Han Sans SC",
    "WenQuanYi Micro Hei",
];
/// The most missing characters that an error lists.
const MAX_LISTED: usize = 20;

/// The system's fonts, ready to draw with.
pub struct Rasterizer {
    /// The fonts for regular and for bold text. resvg falls back to the first font that has a character, whatever its weight, so
    /// each list is sorted for its own. The lowest bit of a key tells which list it is from.
    fonts: [FontdbResolver; 2],
    /// resvg loads its fonts again for every picture, and a Chinese font has 20 MB.
    loaded: Mutex<BTreeMap<FontKey, Option<FontData>>>,
}

impl Rasterizer {
    pub fn new() -> Result<Self, Error> {
        let mut system = Database::new();
        system.load_system_fonts();
        Self::with_fonts(&system)
    }

    fn with_fonts(system: &Database) -> Result<Self, Error> {
        // Hidden fonts, such as macOS's last resort, draw placeholders. Emoji fonts have bitmaps, which this build doesn't decode.
        let is_usable = |face: &&FaceInfo| {
            let name = family(face);
            face.style == Style::Normal
                && !name.starts_with('.')
                && !name.contains("LastResort")
                && !name.contains("Emoji")
        };
        let faces: Vec<&FaceInfo> = system.faces().filter(is_usable).collect();
        if faces.is_empty() {
            return Err(Error::Picture(tr!(
                "no fonts are installed. Install one, such as Noto Sans CJK (Debian and Ubuntu: fonts-noto-cjk).",
                "系统中没有字体。请安装一种，例如 Noto Sans CJK（Debian 和 Ubuntu：fonts-noto-cjk）。"
            )));
        }
        let fonts = [400, 700].map(|weight| {
            let mut faces = faces.clone();
            faces.sort_by_key(|face| {
                let rank = PREFERRED.iter().position(|name| *name == family(face)).unwrap_or(PREFERRED.len());
                (
                    rank,
                    face.monospaced,
                    face.stretch.to_number().abs_diff(5),
                    face.weight.0.abs_diff(weight),
                    family(face),
                )
            });
            let mut sorted = Database::new();
            sorted.set_sans_serif_family(family(faces[0]));
            for face in faces {
                sorted.push_face_info(face.clone());
            }
            FontdbResolver::new(move || sorted)
        });
        Ok(Self { fonts, loaded: Mutex::default() })
    }

    /// Draws an SVG figure, enlarged by `scale`.
    pub fn draw(&self, svg: &str, scale: f32) -> Result<Pixmap, Error> {
        let resolvers = Resolvers { image_href: ImageHrefResolver::default(), font: self };
        let tree = Tree::from_str(svg, &usvg::Options::default(), &resolvers).map_err(cannot_draw)?;
        let mut missing = BTreeSet::new();
        find_missing(tree.root(), &mut missing);
        if !missing.is_empty() {
            return Err(Error::Picture(missing_glyphs(&missing)));
        }
        // The figure is stretched to whole pixels, so that its background covers the last row and column.
        let size = tree.size();
        let [width, height] = [size.width(), size.height()].map(|side| (side * scale).round());
        let mut pixmap = Pixmap::new(width as u32, height as u32).ok_or_else(|| cannot_draw("it has no pixels"))?;
        resvg::render(&tree, Transform::from_scale(width / size.width(), height / size.height()), &mut pixmap.as_mut());
        Ok(pixmap)
    }

    /// Returns an SVG figure as a PNG file.
    pub fn png(&self, svg: &str, scale: f32) -> Result<Vec<u8>, Error> {
        self.draw(svg, scale)?.encode_png().map_err(cannot_draw)
    }
}

impl FontResolver for Rasterizer {
    fn select_font(&self, font: &Font) -> Option<FontKey> {
        let list = list_for(font);
        self.fonts[list].select_font(font).map(|key| outer_key(key, list))
    }

    fn select_fallback(&self, letter: char, font: &Font, used: &[FontKey]) -> Option<FontKey> {
        let (list, used) = (list_for(font), used.iter().map(|key| FontKey(key.0 / 2)).collect::<Vec<_>>());
        self.fonts[list].select_fallback(letter, font, &used).map(|key| outer_key(key, list))
    }

    fn load(&self, key: FontKey) -> Option<FontData> {
        let load = || self.fonts[(key.0 % 2) as usize].load(FontKey(key.0 / 2));
        self.loaded.lock().ok()?.entry(key).or_insert_with(load).clone()
    }
}

fn list_for(font: &Font) -> usize {
    usize::from(font.weight() > 500)
}

fn outer_key(key: FontKey, list: usize) -> FontKey {
    FontKey(2 * key.0 + list as u64)
}

fn family(face: &FaceInfo) -> &str {
    face.families.first().map_or("", |(name, _)| name)
}

fn cannot_draw(reason: impl std::fmt::Display) -> Error {
    Error::Picture(tr!("cannot draw the picture: {reason}", "无法绘制图片：{reason}"))
}

/// Collects the characters that would be drawn as a font's placeholder, which is its glyph 0.
fn find_missing(group: &Group, missing: &mut BTreeSet<char>) {
    for node in group.children() {
        match node {
            Node::Group(group) => find_missing(group, missing),
            Node::Text(text) => {
                let glyphs = text.layouted().iter().flat_map(|span| &span.positioned_glyphs);
                missing.extend(glyphs.filter(|glyph| glyph.id.0 == 0).flat_map(|glyph| glyph.text.chars()));
            }
            _ => {}
        }
    }
}

/// Lists the missing characters, and says what to do about them.
fn missing_glyphs(missing: &BTreeSet<char>) -> String {
    let is_han = |letter: char| ('\u{2e80}'..='\u{9fff}').contains(&letter);
    let name = |letter: &char| {
        if is_han(*letter) { letter.to_string() } else { format!("{letter} (U+{:04X})", u32::from(*letter)) }
    };
    let listed = missing.iter().take(MAX_LISTED).map(name).collect::<Vec<_>>().join(" ");
    let more = missing.len().saturating_sub(MAX_LISTED);
    let more = if more > 0 { tr!(" and {more} more", "，另有 {more} 个") } else { String::new() };
    let advice = if missing.iter().copied().any(is_han) {
        pick(
            "Install a Chinese font, such as Noto Sans CJK (Debian and Ubuntu: fonts-noto-cjk).",
            "请安装中文字体，例如 Noto Sans CJK（Debian 和 Ubuntu：fonts-noto-cjk）。",
        )
    } else {
        pick(
            "Install a font that has them (Debian and Ubuntu: fonts-noto-core), or remove them from the scenario's title and names. \
             For emoji, use Share on the page.",
            "请安装含有这些字符的字体（Debian 和 Ubuntu：fonts-noto-core），或把它们从场景的标题和名称中去掉。\
             如果需要表情符号，请使用网页上的“分享”。",
        )
    };
    tr!(
        "no installed font has these characters: {listed}{more}\n{advice}",
        "已安装的字体缺少这些字符：{listed}{more}\n{advice}"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_fonts_are_reported_with_what_to_install() {
        let error = Rasterizer::with_fonts(&Database::new()).err().expect("no fonts").to_string();
        assert!(error.contains("no fonts are installed") && error.contains("fonts-noto-cjk"), "{error}");
        let message = missing_glyphs(&('一'..).take(25).collect());
        assert!(message.contains(": 一 丁 ") && message.contains(" and 5 more\nInstall a Chinese font"), "{message}");
    }
}
