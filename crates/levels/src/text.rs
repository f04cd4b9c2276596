//! The verdicts of a check, and the list of functions.

use ha_lab_text::stage::script::located;
use ha_lab_text::{Lang, Names};

use crate::check::SEEDS;
use crate::search::Search;
use crate::{Harm, Level, Replay, Report};

macro_rules! say {
    ($lang:expr, $en:literal, $zh:literal $(, $argument:expr)*) => {
        match $lang {
            Lang::En => format!($en $(, $argument)*),
            Lang::Zh => format!($zh $(, $argument)*),
        }
    };
}
pub(crate) use say;

/// Returns a time or a duration, to a hundredth of a second.
pub fn seconds(lang: Lang, us: u64) -> String {
    say!(lang, "{}.{:02} s", "{}.{:02} 秒", us / 1_000_000, us / 10_000 % 100)
}

/// Each handler, function and piece of syntax, with its meaning in English and Chinese.
pub const REFERENCE: [(&str, &str, &str); 20] = [
    ("promote(), promote(epoch)", "Makes this node a master.", "让本节点成为主节点。"),
    ("follow(node)", "Makes it a standby that copies that node's log.", "成为备节点，复制该节点的日志。"),
    (
        "step_down(), is_master()",
        "Makes it a standby that follows nobody; tells its role.",
        "成为不跟随任何节点的备节点；查询角色。",
    ),
    (
        "fn on_start()",
        "Runs at the start, and after a restart, which makes the node a standby.",
        "启动和重启时调用。重启后是备节点。",
    ),
    ("fn on_tick()", "Runs every 100 ms.", "每 100 毫秒调用一次。"),
    (
        "fn on_message(sender, message)",
        "Runs for each message. Messages can be late or lost.",
        "收到消息时调用。消息可能延迟或丢失。",
    ),
    ("fn on_stop()", "Runs at an orderly stop, never at a crash.", "正常停机时调用，宕机时不会。"),
    ("fn may_serve()", "Return false, and this master refuses clients.", "返回 false，主节点就拒绝请求。"),
    (
        "fn may_acknowledge(copies)",
        "Return true if a write on this many nodes is safe.",
        "写入存到这么多节点上即可确认时，返回 true。",
    ),
    ("me, peers", "This node's name, and an array of the others.", "本节点的名字；其他节点名字的数组。"),
    ("this.name = 1;", "Keeps a variable until the node restarts.", "保存变量，重启后清空。"),
    ("now()", "This node's clock, in milliseconds.", "本节点的时钟，单位是毫秒。"),
    ("random(low, high)", "A whole number from low to high.", "low 到 high 之间的随机整数。"),
    ("send(to, message), broadcast(message)", "Sends to one peer, or to all.", "发给一个节点，或其他所有节点。"),
    ("#{ kind: \"beat\", epoch: 1 }", "A map. Read it as message.kind.", "映射，用 message.kind 读取。"),
    ("last_entry()", "The epoch and index at the end of its log.", "最后一条日志的 epoch 和 index。"),
    (
        "compare(a, b)",
        "-1, 0 or 1 if entry a is older than b, the same, or newer.",
        "日志 a 比 b 旧、相同、新时，分别为 -1、0、1。",
    ),
    (
        "save(key, value), load(key, default)",
        "Uses the disk. Later messages wait for a save.",
        "读写磁盘。之后的消息会等写盘完成再发。",
    ),
    ("print(value)", "Shows a line below the program.", "在程序下方显示一行。"),
    ("this.helper()", "Calls your own function, which can then use this.", "调用自己的函数，函数中可以使用 this。"),
];

pub fn heading(lang: Lang, level: Level) -> String {
    let (number, title) = (level.number(), level.title(lang));
    say!(lang, "Level {number}: {title}", "第 {number} 关：{title}")
}

pub fn passed(lang: Lang, level: u8) -> String {
    match level {
        0 => say!(lang, "No level passed.", "没有通过任何一关。"),
        1 => say!(lang, "Level 1 passed.", "第 1 关通过。"),
        2 => say!(lang, "Levels 1 and 2 passed.", "第 1、2 关通过。"),
        _ => say!(lang, "Levels 1 to {level} passed.", "第 1 到 {level} 关通过。"),
    }
}

/// Says which level has failed and how, if one has.
pub fn failure(lang: Lang, report: &Report) -> Option<String> {
    let replay = report.replay.as_ref()?;
    let (level, failed, what) = (replay.level, report.failed_runs, what_happened(lang, replay));
    Some(match replay.harm.as_ref()? {
        Harm::Error(..) => what,
        _ => say!(
            lang,
            "Level {level} failed in {failed} of {SEEDS} runs. {what}",
            "第 {level} 关：{SEEDS} 次运行中有 {failed} 次未通过。{what}"
        ),
    })
}

/// Describes a run's faults, and its harm if it has one.
pub fn what_happened(lang: Lang, replay: &Replay) -> String {
    let (en, zh) = (&replay.scenario.story.en, &replay.scenario.story.zh);
    let harm = replay.harm.as_ref().map_or_default(|it| harm(lang, it, replay.line));
    say!(lang, "{en} {harm}", "{zh}{harm}").trim().to_owned()
}

pub fn harm(lang: Lang, harm: &Harm, line: Option<u16>) -> String {
    let at = line.map_or_default(|line| say!(lang, " on line {line}", "在第 {line} 行"));
    let [one, other] = match *harm {
        Harm::Outage(_, master) => [master.unwrap_or_default().0; 2],
        Harm::Error(node, _)
        | Harm::NeedlessFailover(node)
        | Harm::NeedlessStepDown(node)
        | Harm::LostWrites { master: node, .. } => [node; 2],
        Harm::TwoMasters { old, new }
        | Harm::StillServes { old, new }
        | Harm::EpochUsedTwice { first: old, second: new, .. } => [new, old],
        Harm::NotFollowing { standby, master }
        | Harm::FollowsReplaced { standby, master }
        | Harm::DiscardedWrites { standby, master, .. } => [standby, master],
    }
    .map(Names::data);
    match harm {
        Harm::Error(_, error) => located(lang, Some(&one.to_string()), error),
        Harm::Outage(us, master) => {
            let seconds = us / 1_000_000;
            let why = match master {
                None => say!(lang, "No running node is master.", "运行中的节点都不是主节点。"),
                Some((_, false)) => say!(lang, "{one} is master, but refuses them.", "{one} 是主节点，但拒绝请求。"),
                Some((_, true)) => say!(
                    lang,
                    "{one} is master, but didn't acknowledge their writes in time.",
                    "{one} 是主节点，但没能及时确认它们的写入。"
                ),
            };
            say!(
                lang,
                "Clients couldn't write for {seconds} s, which is the limit. {why}",
                "客户端 {seconds} 秒无法写入，已到上限。{why}"
            )
        }
        Harm::StillServes { .. } => say!(
            lang,
            "Two masters: {one} had taken over, but {other}'s may_serve(){at} was still true.",
            "出现两个主节点：{one} 已经接管，{other} {at}的 may_serve() 却仍返回 true。"
        ),
        Harm::TwoMasters { .. } => say!(
            lang,
            "Two masters: {one} promoted itself{at}, and {other} was serving too.",
            "出现两个主节点：{one} {at}升主，而 {other} 也在提供服务。"
        ),
        Harm::NeedlessFailover(_) => {
            say!(lang, "{one} promoted itself{at}, before anything had failed.", "还没有任何故障，{one} 就{at}升主了。")
        }
        Harm::NeedlessStepDown(_) => {
            say!(lang, "{one} stepped down{at}, before anything had failed.", "还没有任何故障，{one} 就{at}退位了。")
        }
        Harm::NotFollowing { .. } => {
            say!(lang, "{other} took over, but {one} doesn't follow it.", "{other} 已接管，但 {one} 没有跟随它。")
        }
        Harm::FollowsReplaced { .. } => say!(
            lang,
            "{one} followed {other}{at}, although {other} had been replaced.",
            "{other} 已被取代，{one} 却{at}跟随了它。"
        ),
        Harm::EpochUsedTwice { epoch, .. } => say!(
            lang,
            "{one} promoted itself{at} in epoch {epoch}, which {other} had already won.",
            "{other} 已在任期 {epoch} 当选，{one} 又{at}以同一任期升主。"
        ),
        Harm::DiscardedWrites { count, .. } => say!(
            lang,
            "Writes are lost: {one} followed {other}{at}, which lacks {count} that had been acknowledged.",
            "写入丢失：{one} {at}跟随了 {other}，而 {other} 缺少 {count} 条已确认的写入。"
        ),
        Harm::LostWrites { count, .. } if line.is_some() => say!(
            lang,
            "Writes are lost: {one} promoted itself{at}, and lacks {count} that had been acknowledged.",
            "写入丢失：{one} {at}升主，但缺少 {count} 条已确认的写入。"
        ),
        Harm::LostWrites { count, .. } => say!(
            lang,
            "Writes are lost: the master {one} lacks {count} that had been acknowledged.",
            "写入丢失：主节点 {one} 缺少 {count} 条已确认的写入。"
        ),
    }
}

pub fn checking(lang: Lang, done: u64, all: u64) -> String {
    say!(lang, "{done} of {all} runs", "已运行 {done} / {all} 次")
}

pub fn earlier_version(lang: Lang, number: usize, source: &str) -> String {
    let lines = source.lines().count();
    match Level::all().find(|level| level.solution() == source).map(Level::number) {
        Some(level) => say!(lang, "{number}. The solution of level {level}", "{number}. 第 {level} 关的答案"),
        None => say!(lang, "{number}. Your program (lines: {lines})", "{number}. 你的程序，共 {lines} 行"),
    }
}

/// Says that a search has found nothing so far.
pub fn nothing_found(lang: Lang, search: &Search) -> String {
    let (runs, cut_short) = (search.progress().0, search.cut_short());
    let found = say!(
        lang,
        "None of {runs} runs broke it. That doesn't prove that it is correct.",
        "{runs} 次运行都没有找到问题，但这并不能证明程序正确。"
    );
    if cut_short == 0 {
        return found;
    }
    say!(
        lang,
        "{found} {cut_short} of them ended early, because the program computes so much.",
        "{found}其中 {cut_short} 次因程序运算量太大而提前结束。"
    )
}

/// Says which run of the search has broken a program, and whether that passes all levels.
pub fn broken_by(lang: Lang, run: u64, passes: bool) -> String {
    if passes {
        say!(lang, "All eight levels pass, but run {run} broke it.", "八关全部通过，但第 {run} 次运行找到了问题。")
    } else {
        say!(lang, "Run {run} broke it.", "第 {run} 次运行找到了问题。")
    }
}

pub fn now_passes(lang: Lang, run: u64) -> String {
    say!(
        lang,
        "Your program now passes run {run}, which broke it before.",
        "之前出问题的第 {run} 次运行，现在已经通过。"
    )
}

pub fn more_runs(lang: Lang, runs: u64) -> String {
    say!(lang, "Try {runs} more", "再试 {runs} 次")
}

/// Says what the program in the editor passes.
pub fn hand_in_result(lang: Lang, level: u8) -> String {
    say!(lang, "This program: {}", "当前程序：{}", passed(lang, level))
}
