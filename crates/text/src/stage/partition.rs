//! Texts for the sides of a network partition, for making and healing one, and for zones on the stage.

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts of the controls that make and heal a partition.
    PartitionTexts;

    split: "Split network", "网络分区";
    split_tip: "Choose the two sides of a network partition, or drag a line across the picture", "选择网络分区的两侧，或在图上拖出一条分界线";
    explain: "Select a machine to move it to the other side. No message can cross the gap.", "点击一台机器，把它移到另一侧。两侧之间的消息全部不通。";
    drag_tip: "With a mouse, you can also drag a line across the picture.", "也可以用鼠标在图上拖出一条分界线。";
    confirm: "Split", "制造分区";
    cancel: "Cancel", "取消";
    empty_side: "Each side needs at least one machine.", "每一侧至少要有一台机器。";
    missed: "Draw the line between machines to split the network.", "分界线要从机器之间穿过，才能制造网络分区。";
    heal: "Heal", "恢复";
    heal_tip: "Heal the network partition", "恢复网络，结束分区";
}

impl Lang {
    /// Returns the fixed texts of the controls that make and heal a partition.
    pub fn partition(self) -> &'static PartitionTexts {
        match self {
            Self::En => &PartitionTexts::EN,
            Self::Zh => &PartitionTexts::ZH,
        }
    }
}

/// Names a side by its number.
pub fn side(lang: Lang, number: usize) -> String {
    say!(lang, "Side {number}", "分区 {number}")
}

/// Says how many of all votes a side has and whether they are a majority, in full and briefly.
pub fn votes(lang: Lang, (votes, all): (usize, usize), has_majority: bool) -> [String; 2] {
    let verdict =
        if has_majority { words!(lang, "majority", "过半") } else { words!(lang, "no majority", "未过半") };
    let noun = if all == 1 { "vote" } else { "votes" };
    [
        say!(lang, "{votes} of {all} {noun}: {verdict}", "{votes}/{all} 票：{verdict}"),
        say!(lang, "{votes}/{all}: {verdict}", "{votes}/{all} 票：{verdict}"),
    ]
}

/// Names a zone by its number, and says if it is down.
pub fn zone(lang: Lang, number: usize, is_down: bool) -> String {
    let name = crate::zone_choice(lang, number, &[]);
    if is_down { say!(lang, "{name}: down", "{name}：故障") } else { name }
}

/// Labels the button that moves a machine from one side to the other.
pub fn move_to(lang: Lang, name: &str, (from, to): (usize, usize)) -> String {
    say!(lang, "{name} is on side {from}. Move to side {to}", "{name} 在分区 {from}，移到分区 {to}")
}
