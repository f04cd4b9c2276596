//! Texts for sharing a snapshot as a link, a QR code, an image or embed code.

use crate::texts::texts;
use crate::{Lang, count};

texts! {
    /// The fixed texts for sharing.
    ShareTexts;

    title: "Share", "分享";
    explain: "The link opens exactly this view: the same system, with the same faults, at the same time.", "打开链接会看到完全相同的画面：同样的系统、故障和时刻。";
    link: "Link to this snapshot", "当前快照的链接";
    code: "QR code of the link", "链接的二维码";
    code_explain: "Scan it with a phone.", "用手机扫码打开。";
    figure: "Figure", "配图";
    stage: "Stage", "系统图";
    spacetime: "Space-time diagram", "时空图";
    anatomy: "Outage breakdown", "中断分解";
    diagram: "State machine", "状态机";
    numbers: "Metrics", "指标";
    save_svg: "Save as SVG", "保存为 SVG";
    save_png: "Save as PNG", "保存为 PNG";
    copy_image: "Copy image", "复制图片";
    image_copied: "Image copied.", "图片已复制。";
    image_saved: "The browser blocked access to the clipboard, so the image was downloaded.", "浏览器不允许写入剪贴板，图片已改为下载。";
    image_failed: "The browser couldn't draw the image. Save it as SVG instead.", "浏览器无法绘制图片，请改为保存 SVG。";
    copy_embed: "Copy embed code", "复制嵌入代码";
    embed_code: "Embed code", "嵌入代码";
    embed_copied: "Copied. Paste it into the HTML of your page.", "已复制，粘贴到网页的 HTML 中即可。";
    embed_by_hand: "The browser blocked access to the clipboard. Select the code and copy it manually.", "浏览器不允许写入剪贴板：请选中代码后手动复制。";
    save_snapshot: "Save as a file", "保存为文件";
    opened: "Snapshot opened.", "快照已打开。";
    file_bad: "This file is not a valid snapshot:", "该文件不是有效的快照：";
    code_on_paper: "This QR code is too dense to scan from a screen. Print it instead.", "此链接的二维码太密，在屏幕上难以识别，请打印后扫码。";
    print: "Print…", "打印…";
    no_states: "This machine has no state machine to show.", "这台机器没有可显示的状态机。";
}

impl Lang {
    /// Returns the fixed texts for sharing.
    pub fn share(self) -> &'static ShareTexts {
        match self {
            Self::En => &ShareTexts::EN,
            Self::Zh => &ShareTexts::ZH,
        }
    }
}

/// Explains that a link of `length` characters is too long for a QR code, which holds at most `most`.
pub fn no_code(lang: Lang, length: usize, most: usize) -> String {
    let (length, most) = (count(length as u64), count(most as u64));
    say!(
        lang,
        "No QR code: the link has {length} characters, and a code holds at most {most}.",
        "没有二维码：链接有 {length} 个字符，而二维码最多容纳 {most} 个。"
    )
}
