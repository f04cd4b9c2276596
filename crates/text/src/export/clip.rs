//! Texts for exporting a stretch of a run as an animated GIF.

use ha_lab_sim::Micros;
use ha_lab_systems::measure::Share;

use crate::results::status;
use crate::texts::texts;
use crate::{Lang, count, length, times};

texts! {
    /// The fixed texts for clips.
    ClipTexts;

    animation: "Animated GIF", "GIF 动图";
    from: "From", "开始";
    to: "To", "结束";
    for_phones: "Narrow, for phones", "竖版（适合手机）";
    preview: "Preview of the animation", "动图预览";
    frame: "Frame to preview", "选择要预览的帧";
    planning: "Playing the run…", "正在运行模拟…";
    drawing: "Drawing the frames…", "正在绘制画面…";
    save: "Save as GIF", "保存为 GIF";
    not_drawn: "The browser couldn't draw the frames.", "浏览器无法绘制动图的画面。";
}

/// Returns the fixed texts for clips.
pub fn texts(lang: Lang) -> &'static ClipTexts {
    match lang {
        Lang::En => &ClipTexts::EN,
        Lang::Zh => &ClipTexts::ZH,
    }
}

/// Returns a clip's speed, rounded: "0.2×". `None` if it is close to real time.
pub fn speed(permille: u32) -> Option<String> {
    let unit = 10_u64.pow(permille.max(1).ilog10());
    let rounded = (u64::from(permille) + unit / 2) / unit * unit;
    (!(900..=1_000).contains(&rounded)).then(|| times(rounded))
}

/// States the availability so far in one line: "79.3 % available over these 12 s".
pub fn availability(lang: Lang, share: Share) -> String {
    let (value, window) = (status::availability(lang, Some(share)), status::window(lang, share.all));
    say!(lang, "{value} {window}", "{window}：{value}")
}

/// Describes a clip: "960 × 600 pixels, 280 frames, plays for 24.0 s".
pub fn summary(lang: Lang, (width, height): (u16, u16), frames: usize, plays_us: Micros) -> String {
    let time = status::elapsed(lang, plays_us);
    say!(
        lang,
        "{width} × {height} pixels, {frames} frames, plays for {time}",
        "{width} × {height} 像素，{frames} 帧，时长 {time}"
    )
}

/// Formats the size of a file: "812 KB".
pub fn file_size(bytes: usize) -> String {
    format!("{} KB", count(bytes.div_ceil(1_000) as u64))
}

/// Reports that a clip of this size has been downloaded.
pub fn saved(lang: Lang, bytes: usize) -> String {
    let size = file_size(bytes);
    say!(lang, "Saved the GIF ({size}).", "GIF 已保存（{size}）。")
}

/// Says that a clip's end isn't after its start.
pub fn empty(lang: Lang) -> &'static str {
    words!(lang, "The clip must end after it starts.", "结束时间必须晚于开始时间。")
}

/// Says that a clip ends after `latest_us`.
pub fn too_late(lang: Lang, latest_us: Micros) -> String {
    let latest = length(lang, latest_us);
    say!(lang, "A clip must end within the first {latest} of the run.", "动图只能取自运行的前 {latest}。")
}

/// Says that a clip would play for longer than `longest_us`, unless it has at least this speed.
pub fn too_slow(lang: Lang, longest_us: Micros, needed_permille: u64) -> String {
    let (longest, needed) = (length(lang, longest_us), times(needed_permille));
    say!(
        lang,
        "At this speed, the clip would play for more than {longest}. Shorten it, leave the speed out, or choose at least {needed}.",
        "按这个速度，动图的时长会超过 {longest}。请缩短时间段、不指定速度，或把速度提高到 {needed} 以上。"
    )
}

/// Says that a clip would have more than `most` captions, unless it ends by `fits_us`.
pub fn too_many_captions(lang: Lang, most: usize, fits_us: Micros) -> String {
    let end = length(lang, fits_us / 1_000 * 1_000);
    say!(
        lang,
        "The caption changes more than {most} times, which is too much to read in one clip. End the clip by {end}, or start it later.",
        "这段时间里字幕变化超过 {most} 次，一张动图放不下。请把结束时间提前到 {end}，或推迟开始时间。"
    )
}

/// Says that the run ends before the clip starts.
pub fn run_stops(lang: Lang, at_us: Micros) -> String {
    let at = length(lang, at_us);
    say!(
        lang,
        "The run stops at {at} with an invariant violation, before the clip starts.",
        "运行因违反不变量在 {at}时停止，早于动图的开始时间。"
    )
}
