//! Says what a file is that the page has exported and can't open.

use crate::Lang;

/// A kind of file that is meant for readers or for other programs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Export {
    /// A figure or a clip.
    Image,
    /// A table of results.
    Csv,
    /// The code of a sequence figure.
    Mermaid,
    /// The results of simulated years.
    Years,
    /// The review of a configuration.
    Review,
    /// The postmortem of a drill.
    Postmortem,
}

/// Returns what the file is, and what to open instead.
pub fn describe(lang: Lang, export: Export) -> [&'static str; 2] {
    let keep_run = words!(
        lang,
        "To keep a run and open it later, select Share, then Save as a file.",
        "如需保存一次运行并在以后打开，请选择“分享”中的“保存为文件”。"
    );
    match export {
        Export::Image => [words!(lang, "This file is an image.", "这是图片文件。"), keep_run],
        Export::Mermaid => [words!(lang, "This is a Mermaid sequence diagram.", "这是 Mermaid 时序图。"), keep_run],
        Export::Csv => [
            words!(lang, "This file is a CSV table.", "这是 CSV 表格。"),
            words!(
                lang,
                "Open it in a spreadsheet. If it lists incidents, you can also open it in the calculator, under Evaluate.",
                "请用电子表格软件打开。如果它是故障记录，也可以在计算器的“评估”页打开。"
            ),
        ],
        Export::Years => [
            words!(lang, "This file contains the results of simulated years.", "这是多年模拟的结果文件。"),
            words!(
                lang,
                "To simulate them again, open the scenario or the block diagram.",
                "如需重新模拟，请打开对应的场景或框图。"
            ),
        ],
        Export::Review => [
            words!(lang, "This file is the review of a configuration.", "这是配置评审报告。"),
            words!(
                lang,
                "Read it in a Markdown viewer. To repeat the review, open the configuration files.",
                "请用 Markdown 阅读器查看。如需重新评审，请打开配置文件。"
            ),
        ],
        Export::Postmortem => [
            words!(lang, "This file is the postmortem of a drill.", "这是演练的故障复盘报告。"),
            words!(
                lang,
                "Read it in a Markdown viewer. To see the debrief again, open the drill's hand-in.",
                "请用 Markdown 阅读器查看。如需再次查看复盘，请打开这次演练的作业文件。"
            ),
        ],
    }
}
