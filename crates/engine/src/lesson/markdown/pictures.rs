//! Takes the pictures that a Markdown file holds as data URLs out of its text, in which each is then `![description](name)`.

use ha_lab_typed::Path;

use crate::lesson::PictureFiles;
use crate::lesson::markup::{Picture, destination};
use crate::scenario::{Actual, Expected, Mismatch, Problems};

/// Returns the label and the destination of a line such as `[zones]: zones.png`.
fn definition(line: &str) -> Option<(&str, &str)> {
    let (label, rest) = line.strip_prefix('[')?.split_once("]:")?;
    Some((label, destination(rest)))
}

/// Reads the `![description][label]` that a line begins with, and returns it with the rest of the line.
fn reference(line: &str) -> Option<(Picture<'_>, &str)> {
    let (description, rest) = line.strip_prefix("![")?.split_once(']')?;
    let (name, rest) = rest.strip_prefix('[')?.split_once(']')?;
    Some((Picture { description, name }, rest))
}

/// Returns the file's text, and adds its pictures to `files`.
pub(super) fn extract(file: &str, files: &mut PictureFiles) -> Result<String, Problems> {
    let labels: Vec<&str> =
        file.match_indices("![").filter_map(|(at, _)| Some(reference(&file[at..])?.0.name)).collect();
    let picture_in =
        |line| definition(line).filter(|(label, to)| labels.contains(label) || to.starts_with("data:image/"));
    let definitions: Vec<(&str, &str)> = file.lines().filter_map(picture_in).collect();
    let (mut text, mut is_code) = (String::new(), false);
    for mut line in file.lines() {
        is_code ^= line.trim_start().starts_with("```");
        if !is_code && picture_in(line).is_some() {
            continue;
        }
        while let Some(at) = line.find("![").filter(|_| !is_code) {
            text.push_str(&line[..at]);
            line = &line[at..];
            let defined = reference(line).and_then(|(picture, rest)| {
                let (_, to) = definitions.iter().find(|(label, _)| *label == picture.name)?;
                Some((picture.description, if to.starts_with("data:") { picture.name } else { *to }, *to, rest))
            });
            if let Some((description, name, to, rest)) = defined {
                text.extend(["![", description, "](", name, ")"]);
                add(files, name, to)?;
                line = rest;
            } else if let Some((picture, rest)) =
                Picture::split_off(line).filter(|(it, _)| it.name.starts_with("data:"))
            {
                let name = format!("picture-{}", files.iter().count() + 1);
                text.extend(["![", picture.description, "](", &name, ")"]);
                add(files, &name, picture.name)?;
                line = rest;
            } else {
                text.push_str("![");
                line = &line[2..];
            }
        }
        text.extend([line, "\n"]);
    }
    // A text in a `lab` block names its pictures directly.
    definitions.into_iter().try_for_each(|(label, to)| add(files, label, to))?;
    Ok(text)
}

/// Adds a picture, if its destination holds it.
fn add(files: &mut PictureFiles, name: &str, to: &str) -> Result<(), Problems> {
    if !to.starts_with("data:") || files.url(name) == Some(to) {
        return Ok(());
    }
    let problem =
        |advice| Mismatch::at(Path::of("pictures"), Actual::Literal(name.to_owned()), Expected::Advice(advice));
    files.insert_url(name, to).map_err(|error| problem(error.into()).into())
}

#[cfg(test)]
mod tests {
    use crate::lesson::Lesson;

    const GIF: &str = "data:image/gif;base64,R0lGODlhAQABAAAAACH5BAEKAAEALAAAAAABAAEAAAICTAEAOw==";

    #[test]
    fn a_picture_is_a_data_url_in_the_text_or_in_a_definition() {
        let file = format!(
            "## One\n![A]({GIF}) ![B][image1] ![C][far] ![D][unknown]\n\n[note]: stays\n\n\
             [image1]: <{GIF}>\n[far]: https://example.org/c.png"
        );
        let lesson = Lesson::from_prose(&file, "").unwrap();
        let text = "## One\n![A](picture-1) ![B](image1) ![C](https://example.org/c.png) ![D][unknown]\n[note]: stays";
        assert_eq!(lesson.steps[0].text.en, text);
        assert_eq!(lesson.pictures.iter().collect::<Vec<_>>(), [("image1", GIF), ("picture-1", GIF)]);
        assert_eq!(
            Lesson::from_prose("## One\n![A](data:text/html;base64,PGI+)", "").unwrap_err().0[0].path,
            "pictures"
        );
    }
}
