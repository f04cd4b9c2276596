//! Texts about the pictures in a lesson.
#![expect(missing_docs, reason = "an item has a comment only if its name doesn't say enough")]

use ha_lab_engine::lesson::{PictureError, limits};

use crate::texts::texts;
use crate::{Lang, count};

texts! {
    /// The fixed texts about pictures.
    PictureTexts;

    add: "Add a picture", "添加图片";
    enlarge: "Enlarge the picture", "放大图片";
    needs_step: "Select a step, and then add the picture.", "请先选择一个步骤，再添加图片。";
}

pub fn texts(lang: Lang) -> &'static PictureTexts {
    match lang {
        Lang::En => &PictureTexts::EN,
        Lang::Zh => &PictureTexts::ZH,
    }
}

fn kilobytes(bytes: usize) -> String {
    format!("{} kB", count(bytes.div_ceil(1_000) as u64))
}

/// Says why a file of this size can't go into a lesson.
pub fn refused(lang: Lang, name: &str, bytes: usize, error: PictureError) -> String {
    let (size, limit) = (kilobytes(bytes), kilobytes(limits::PICTURE_BYTES));
    match error {
        PictureError::Format => {
            say!(
                lang,
                "{name} is not a PNG, JPEG, GIF, WebP or SVG picture.",
                "{name} 不是 PNG、JPEG、GIF、WebP 或 SVG 图片。"
            )
        }
        PictureError::TooLarge => say!(
            lang,
            "{name} ({size}) doesn't fit: a lesson's pictures can have {limit} in total. Make it smaller, or remove another.",
            "{name}（{size}）放不下：一门课程的图片总大小不能超过 {limit}。请压缩它，或删除其他图片。"
        ),
    }
}

pub fn too_large_for_link(lang: Lang, bytes: usize, limit: usize) -> String {
    let (size, limit) = (kilobytes(bytes), kilobytes(limit));
    say!(
        lang,
        "The pictures have {size}, which is too much for a link (at most {limit}).",
        "图片共 {size}，超过了链接能容纳的大小（{limit}）。"
    )
}

pub fn outside_folder(lang: Lang, name: &str) -> String {
    say!(
        lang,
        "{name} is outside the lesson's folder, so it is left out.",
        "{name} 不在课程所在的文件夹中，因此没有加入课程。"
    )
}

pub fn missing(lang: Lang, name: &str) -> String {
    say!(lang, "Missing picture: {name}", "缺少图片：{name}")
}

pub fn load_from(lang: Lang, host: &str) -> String {
    say!(lang, "Load the picture from {host}", "从 {host} 加载图片")
}

pub fn open_at(lang: Lang, host: &str) -> String {
    say!(lang, "The picture couldn't be loaded. Open it at {host}", "图片加载失败，前往 {host} 查看")
}

/// Says what to do about a link that isn't possible for this reason.
pub fn send_file(lang: Lang, reason: &str) -> String {
    say!(
        lang,
        "{reason} Send the file: students drop it on the lab's page, or select Open file in the scenario list.",
        "{reason}请改发文件，学生把它拖到实验室页面上，或在场景列表中点击“打开文件”即可。"
    )
}
