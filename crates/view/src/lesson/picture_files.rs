//! Finds the files that a lesson's pictures name.

use ha_lab_engine::lesson::Lesson;
use percent_encoding::percent_decode_str;

use super::markdown_file::extension;

/// Whether a file's name is that of a picture, in any format.
pub fn is_picture(path: &str) -> bool {
    ["png", "jpg", "jpeg", "gif", "webp", "svg", "bmp", "heic", "tif", "tiff", "avif"].contains(&&*extension(path))
}

/// Returns the name of each picture that needs a file, with the path that it stands for.
pub fn wanted(lesson: &Lesson) -> Vec<(String, String)> {
    let names = lesson.picture_names().into_iter().filter(|name| !name.contains("://"));
    names.map(|name| (name.to_owned(), percent_decode_str(name).decode_utf8_lossy().replace('\\', "/"))).collect()
}

/// Returns the name of each picture whose file is among `paths`, with its index there.
///
/// A browser may give a file's name without its folder, so the file with the longest common end of its path wins.
pub fn among(lesson: &Lesson, paths: &[String]) -> Vec<(String, usize)> {
    let find = |(name, wanted): (String, String)| {
        let common = |path: &String| {
            let parts = path.rsplit('/').zip(wanted.rsplit('/'));
            parts.take_while(|(one, other)| one.to_lowercase() == other.to_lowercase()).count()
        };
        let (index, _) =
            paths.iter().map(common).enumerate().filter(|(_, parts)| *parts > 0).max_by_key(|(_, parts)| *parts)?;
        Some((name, index))
    };
    wanted(lesson).into_iter().filter_map(find).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_picture_finds_its_file_however_its_path_is_written() {
        let text = r"## A
            ![](./b/fig.png) ![](a\fig.png) ![](%E5%9B%BE%201.PNG) ![](other.png) ![](https://example.org/fig.png)";
        let paths = ["week/a/fig.png", "week/b/fig.png", "图 1.png"].map(str::to_owned);
        let found: Vec<usize> =
            among(&Lesson::from_prose(text, "").unwrap(), &paths).into_iter().map(|(_, index)| index).collect();
        assert_eq!(found, [1, 0, 2]);
    }
}
