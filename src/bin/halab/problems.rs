//! Words the errors of the library in the language of this process. Their English texts are their `Display` forms.

use std::io;

use ha_lab_engine::scenario::Problems;
use ha_lab_study::years::{DiagramError, MergeError, ModelError, ReadError};
use ha_lab_text::{self as i18n, Lang, calculator};
use ha_lab_theory::explore::Amount;
use ha_lab_typed::json::truncate;

use crate::language::lang;

/// The maximum length of a displayed path, in characters. Field names are user input, so they can be arbitrarily long.
const MAX_PATH: usize = 300;

/// An error that has a Chinese text.
pub trait Localized: ToString {
    fn chinese(&self) -> String;

    /// Returns the text in the language of this process.
    fn text(&self) -> String {
        if lang() == Lang::En { self.to_string() } else { self.chinese() }
    }
}

fn at(path: &str, message: &str) -> String {
    if path.is_empty() { message.to_owned() } else { format!("{}：{message}", truncate(path, MAX_PATH)) }
}

impl Localized for Problems {
    fn chinese(&self) -> String {
        i18n::problem_lines(Lang::Zh, self)
    }
}

impl Localized for ha_lab_theory::Problem {
    fn chinese(&self) -> String {
        at(&self.field, &calculator::wrong(Lang::Zh, &self.wrong, Amount::Factor))
    }
}

impl Localized for io::Error {
    fn chinese(&self) -> String {
        match self.kind() {
            io::ErrorKind::NotFound => "没有这个文件或目录".to_owned(),
            io::ErrorKind::PermissionDenied => "没有权限".to_owned(),
            io::ErrorKind::IsADirectory => "这是目录，不是文件".to_owned(),
            _ => self.to_string(),
        }
    }
}

impl Localized for ReadError {
    fn chinese(&self) -> String {
        match self {
            Self::SystemModel(problems) => problems.chinese(),
            Self::Question(problems) => problems.iter().map(Localized::chinese).collect::<Vec<_>>().join("\n"),
        }
    }
}

impl Localized for ModelError {
    fn chinese(&self) -> String {
        let text = match self {
            Self::Nodes => "nodes：应为 1 到 16",
            Self::Needed => "needed：应在 1 到节点数之间",
            Self::Crews => "crews：应在 1 到节点数之间",
            Self::Times => "各项时间不能超过一万年，无故障时间至少为 1 分钟，列表不能为空",
            Self::Coverage => "covered_ppm：应为 0 到 1000000",
            Self::OneServes => "needed：有冷备、备节点故障不可见或有首选节点时，应为 1",
            Self::Rest => "rest_while_down：由领导者提供服务、负载会引发故障，或设置了可用区或维护时，应为 false",
            Self::Unseen => "serving.leader.unseen_until：不能与可用区或维护同时设置",
            Self::InSync => "serving.leader.in_sync：备节点故障不可见时，应为 false",
            Self::Dormancy => "serving.leader.dormancy_factor：应大于 0 且不超过 1；有冷备或负载会引发故障时，应为 1",
            Self::Each => "each：项数不能超过节点数",
            Self::OtherCauses => "other_causes：最多 8 项",
            Self::Memory => "重要性采样要求所有时间都服从指数分布，故障转移也可以不耗时",
            Self::Zones => "zones：最多 16 个，每个至少有一个节点；节点从 0 开始编号，不能重复",
            Self::Supports => {
                "supports：最多 4 项，每项都要有足够的机器；goes_on 只能用于由领导者提供服务的系统；不能使用 rest_while_down"
            }
            Self::Stress => "stress：应为 0 到 10",
        };
        text.to_owned()
    }
}

impl Localized for DiagramError {
    fn chinese(&self) -> String {
        match self {
            Self::SystemModel(error) => error.chinese(),
            Self::Needed => "needed：应在 1 到部件数之间".to_owned(),
            Self::Blocks => "blocks：最多 300 个".to_owned(),
        }
    }
}

impl Localized for MergeError {
    fn chinese(&self) -> String {
        match self {
            Self::NoShard(problems) => problems.chinese(),
            Self::Itself { field, found, expected } => format!("{field}：实际为 {found}；应为 {expected}"),
            Self::Other { field, found, first, .. } => format!("{field}：实际为 {found}，而第一个分片是 {first}"),
            Self::Doubled { shard, before, chunk, .. } => format!("分片 {shard} 与分片 {before} 都含有第 {chunk} 块"),
            Self::Missing { missing, all, first, shard } => {
                format!("chunks：{all} 块中缺少 {missing} 块，最早缺少的是第 {first} 块，它属于分片 {shard}")
            }
            Self::Nothing => "至少需要一个分片".to_owned(),
        }
    }
}
