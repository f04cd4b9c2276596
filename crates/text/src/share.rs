//! Texts for sharing a snapshot as a link, a QR code or an image.

use super::texts::texts;
use super::{Lang, count};

texts! {
    /// The fixed texts for sharing.
    ShareTexts;

    title: "Share this moment", "分享这一刻";
    explain: "Whoever opens the link sees exactly this: the same system, the same faults, the same second.", "打开链接的人会看到完全相同的画面：同样的系统、同样的故障、同一秒。";
    link: "Link to this moment", "此刻的链接";
    code: "QR code of the link", "链接的二维码";
    code_explain: "Scan it with a phone.", "用手机扫码打开。";
    figure: "Figure", "配图";
    stage: "Stage", "系统图";
    spacetime: "Space-time diagram", "时空图";
    anatomy: "Outage", "中断构成";
    diagram: "State machine", "状态机";
    numbers: "Figures", "指标";
    save_svg: "Save as SVG", "保存为 SVG";
    save_png: "Save as PNG", "保存为 PNG";
    save_moment: "Save as file", "保存为文件";
    opened: "Moment opened.", "已打开保存的时刻。";
    file_bad: "This file is not a moment that the lab can open:", "无法打开这个文件中保存的时刻：";
    code_on_paper: "The QR code of this link is too fine for a screen. The printed sheet has it.", "此链接的二维码太密，在屏幕上难以识别，请打印后扫码。";
    print: "Print…", "打印…";
    no_states: "This machine has no roles to change between.", "这台机器没有可切换的角色。";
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
