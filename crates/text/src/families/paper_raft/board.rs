//! The labels on the stage of the paper's Raft. The names of RPCs and their fields are the paper's in both languages.

use ha_lab_engine::families::paper_raft::SafetyRule;
use ha_lab_systems::ha::paper_raft::{EntryCommand, Message, Rpc};

use crate::texts::texts;
use crate::{Lang, Names};

texts! {
    /// The fixed texts of the stage.
    BoardTexts;

    title: "The logs of Raft's servers", "Raft 各服务器的日志";
    start_by_hand: "Nobody leads yet. Select Time out on a server to start an election.", "还没有领导者。点某台服务器的“超时”，发起选举。";
    start_with_steps: "Nobody leads yet. Select Next step, or take a step of your own.", "还没有领导者。点“下一步”，或者自己走一步。";
    start: "Nobody leads yet. The first server to time out starts an election.", "还没有领导者。最先超时的服务器将发起选举。";
    servers: "Servers", "服务器";
    index: "index", "索引";
    follower: "Follower", "跟随者";
    candidate: "Candidate", "候选人";
    leader: "Leader", "领导者";
    down: "Down", "已宕机";
    frozen: "Frozen", "已冻结";
    empty_log: "empty log", "日志为空";
    committed: "committed, as far as this server knows", "该服务器已知已提交";
    uncommitted: "not known to be committed", "尚不知是否已提交";
    cell_key: "An entry shows its term.", "条目上的数字是任期。";
    time_out: "Time out", "超时";
    heartbeat: "Heartbeat", "心跳";
    write: "Write", "写入";
    kill: "Kill", "模拟宕机";
    restart: "Restart", "重启";
    thaw: "Unfreeze", "解冻";
    deliver: "Deliver", "投递";
    deliver_all: "Deliver all", "全部投递";
    drop: "Drop", "丢弃";
    duplicate: "Duplicate", "复制";
    compare: "Show what the receiver will compare it with", "显示接收方将拿什么与它比较";
    happened: "What happened", "刚才发生了什么";
    undo: "Undo", "撤销";
    split: "Split network", "网络分区";
    heal: "Heal network", "恢复网络";
    by_hand: "By hand", "手动";
    edit_logs: "Edit logs", "编辑日志";
    logs_help: "Type the term of each entry, such as 1 1 2. The run starts again with these logs.", "输入每个条目的任期，例如 1 1 2。运行将从这些日志重新开始。";
    term: "Current term", "当前任期";
    highest_term: "the highest in the logs", "日志中最大的任期";
    nobody: "nobody", "无";
    a_server: "the name of a server", "一台服务器的名字";
    add_server: "Add a server", "添加服务器";
    remove_server: "Remove the last one", "移除最后一台";
    apply: "Start with these logs", "从这些日志开始";
    cancel: "Cancel", "取消";
    rules_help: "Leave a rule out, and your steps are repeated without it.", "去掉一条规则后，你的步骤会在没有它的情况下重做一遍。";
    healed: "The network is healed.", "网络已恢复。";
    partitioned: "The network is split. A message between two sides is lost when it arrives.", "网络已分区。跨越分区的消息会在到达时丢失。";
    none_to_deliver: "No message was in flight.", "没有在途的消息。";
    sequence: "Sequence diagram", "时序图";
    no_sequence: "Nothing has happened yet.", "还没有发生任何事。";
    earlier_rows: "Earlier rows are left out.", "更早的行已省略。";
}

/// Returns the fixed texts of the stage.
pub fn texts(lang: Lang) -> &'static BoardTexts {
    if lang == Lang::En { &BoardTexts::EN } else { &BoardTexts::ZH }
}

/// Returns a rule's name, and what it says.
#[rustfmt::skip]
pub fn safety_rule(lang: Lang, rule: SafetyRule) -> [&'static str; 2] {
    match rule {
        SafetyRule::ElectionRestriction => [
            words!(lang, "Election restriction", "选举限制"),
            words!(lang, "Vote only for a log that is at least as up to date.", "只投票给日志至少和自己一样新的候选人。"),
        ],
        SafetyRule::OwnTermCommit => [
            words!(lang, "Commit only in your own term", "只提交当前任期的条目"),
            words!(lang, "Count copies only of an entry from the leader's term.", "只有当前任期的条目才能靠副本数提交。"),
        ],
        SafetyRule::SavedVote => [words!(lang, "Save the vote", "持久化投票"), words!(lang, "votedFor survives a crash.", "宕机后 votedFor 仍在。")],
        SafetyRule::SavedLog => [words!(lang, "Save the log", "持久化日志"), words!(lang, "The log survives a crash.", "宕机后日志仍在。")],
    }
}

/// Returns the label of the button that opens the rules.
pub fn rules_on(lang: Lang, on: usize) -> String {
    let all = SafetyRule::ALL.len();
    if on == all {
        say!(lang, "Rules: all {all} on", "规则：{all} 条全开")
    } else {
        say!(lang, "Rules: {on} of {all} on", "规则：开启 {on}/{all} 条")
    }
}

/// Adds to a violation that no step can follow.
pub fn ends_the_run(lang: Lang, violation: &str) -> String {
    say!(lang, "{violation} The run ends here.", "{violation}运行到此结束。")
}

/// Says who leads before the first step.
pub fn starts_as_leader(lang: Lang, leader: &str, term: u32) -> String {
    say!(
        lang,
        "{leader} leads term {term}, and has sent nothing yet.",
        "{leader} 是任期 {term} 的领导者，还没有发出任何消息。"
    )
}

/// Returns a message's RPC with its fields.
pub fn message(lang: Lang, message: &Message) -> String {
    format!("{} ({})", rpc(lang, &message.rpc), fields(message))
}

/// Returns a server's term and vote.
pub fn term_and_vote(lang: Lang, term: u32, vote: Option<&str>) -> String {
    match vote {
        Some(vote) => say!(lang, "term {term} · voted for {vote}", "任期 {term} · 投给 {vote}"),
        None => say!(lang, "term {term}", "任期 {term}"),
    }
}

/// Returns a candidate's votes.
pub fn votes(lang: Lang, votes: u32, needed: usize) -> String {
    say!(lang, "votes: {votes}, needs {needed}", "已得 {votes} 票，需 {needed} 票")
}

/// Returns what a leader has recorded of a follower.
pub fn progress(lang: Lang, leader: &str, next: u32, matched: u32) -> String {
    say!(
        lang,
        "nextIndex {next}, matchIndex {matched} (at {leader})",
        "nextIndex {next}，matchIndex {matched}（{leader} 记录）"
    )
}

/// Lists the servers that one can't reach.
pub fn cut_off(lang: Lang, others: &str) -> String {
    say!(lang, "cut off from {others}", "与 {others} 不通")
}

/// Returns an entry's command, which is empty for a given one.
pub fn command(lang: Lang, command: EntryCommand, names: &Names) -> String {
    let variable = names.variable(lang);
    match command {
        EntryCommand::Given => String::new(),
        EntryCommand::Write(number) => format!("{variable}←{}", names.value(lang, number)),
        EntryCommand::Read(_) => say!(lang, "read {variable}", "读 {variable}"),
    }
}

/// Describes an entry for a screen reader.
pub fn entry(lang: Lang, index: u32, term: u32, is_committed: bool) -> String {
    if is_committed {
        say!(lang, "index {index}, term {term}, committed", "索引 {index}，任期 {term}，已提交")
    } else {
        say!(lang, "index {index}, term {term}", "索引 {index}，任期 {term}")
    }
}

/// Returns the heading of the messages.
pub fn in_flight(lang: Lang, count: usize) -> String {
    match count {
        0 => words!(lang, "No messages in flight", "没有在途消息").into(),
        1 => words!(lang, "1 message in flight", "1 条消息在途").into(),
        _ => say!(lang, "{count} messages in flight", "{count} 条消息在途"),
    }
}

/// Returns the name of a message's RPC.
pub fn rpc(lang: Lang, rpc: &Rpc) -> &'static str {
    match rpc {
        Rpc::RequestVote { .. } => "RequestVote",
        Rpc::RequestVoteReply { .. } => words!(lang, "RequestVote reply", "RequestVote 响应"),
        Rpc::AppendEntries { .. } => "AppendEntries",
        Rpc::AppendEntriesReply { .. } => words!(lang, "AppendEntries reply", "AppendEntries 响应"),
    }
}

/// Returns a message's fields. An entry is given by its term.
pub fn fields(Message { term, rpc }: &Message) -> String {
    match rpc {
        Rpc::RequestVote { last_log_index, last_log_term } => {
            format!("term {term}, lastLogIndex {last_log_index}, lastLogTerm {last_log_term}")
        }
        Rpc::RequestVoteReply { vote_granted } => format!("term {term}, voteGranted {vote_granted}"),
        Rpc::AppendEntries { prev_log_index, prev_log_term, entries, leader_commit } => {
            let entries = entries.iter().map(|entry| entry.term.to_string()).collect::<Vec<_>>().join(" ");
            format!(
                "term {term}, prevLogIndex {prev_log_index}, prevLogTerm {prev_log_term}, entries [{entries}], leaderCommit {leader_commit}"
            )
        }
        Rpc::AppendEntriesReply { success, prev_log_index, .. } => {
            format!("term {term}, success {success}, for prevLogIndex {prev_log_index}")
        }
    }
}

/// Says what a server compares a `RequestVote` with: its term, and the term and index of its last entry.
pub fn compares_last(lang: Lang, server: &str, term: u32, (last_term, last_index): (u32, u32)) -> String {
    say!(
        lang,
        "{server} is in term {term}. Its last index is {last_index}, and its last term {last_term}.",
        "{server} 的任期是 {term}。它的最后索引是 {last_index}，最后一个条目的任期是 {last_term}。"
    )
}

/// Says what a server compares an `AppendEntries` with: its term, and that of its entry at `prevLogIndex`.
#[rustfmt::skip]
pub fn compares_previous(lang: Lang, server: &str, term: u32, index: u32, found: Option<u32>) -> String {
    match found {
        _ if index == 0 => say!(lang, "{server} is in term {term}. Every log matches at index 0.", "{server} 的任期是 {term}。任何日志在索引 0 都匹配。"),
        Some(found) => say!(lang, "{server} is in term {term}. Its entry at index {index} has term {found}.", "{server} 的任期是 {term}。它在索引 {index} 的条目属于任期 {found}。"),
        None => say!(lang, "{server} is in term {term}. It has no entry at index {index}.", "{server} 的任期是 {term}。它在索引 {index} 没有条目。"),
    }
}

/// Says what a server compares a reply with.
pub fn compares_term(lang: Lang, server: &str, term: u32) -> String {
    say!(lang, "{server} is in term {term}.", "{server} 的任期是 {term}。")
}

/// Says that several candidates have had all answers, and none has won.
pub fn split_vote(lang: Lang, candidates: &str, term: u32) -> String {
    say!(
        lang,
        "Split vote in term {term}: none of the candidates ({candidates}) has a majority. It takes another timeout.",
        "任期 {term} 出现选票瓜分：候选人 {candidates} 都没有得到多数票，只能等下一次超时。"
    )
}

/// Says that the only candidate has had all answers, and hasn't won.
pub fn lost_election(lang: Lang, candidate: &str, term: u32, votes: u32, needed: usize) -> String {
    say!(
        lang,
        "{candidate} doesn't win term {term}: it has {votes} of the {needed} votes that it needs.",
        "{candidate} 没有赢得任期 {term}：它只有 {votes} 票，需要 {needed} 票。"
    )
}

/// Says that a server has crashed.
pub fn crashes(lang: Lang, server: &str) -> String {
    say!(
        lang,
        "{server} crashes. Its messages in flight can still arrive.",
        "{server} 宕机。它已发出的消息仍可能到达。"
    )
}

/// Says why a message from one server to another is lost.
#[rustfmt::skip]
pub fn lost(lang: Lang, from: &str, to: &str, why: ha_lab_sim::Loss) -> String {
    match why {
        ha_lab_sim::Loss::Down => say!(lang, "{from}'s message is lost, because {to} is down.", "{to} 已宕机，{from} 发来的消息丢失。"),
        ha_lab_sim::Loss::Cut => say!(lang, "{from}'s message is lost, because {to} is cut off from it.", "{from} 与 {to} 之间网络不通，消息丢失。"),
        _ => say!(lang, "{from}'s message to {to} is dropped.", "{from} 发给 {to} 的消息被丢弃。"),
    }
}

/// Says that a message has been copied.
pub fn duplicated(lang: Lang, from: &str, to: &str) -> String {
    say!(lang, "The network copies {from}'s message to {to}.", "网络把 {from} 发给 {to} 的消息复制了一份。")
}

/// Returns the label of the button that does the next step of the scenario.
pub fn next_step(lang: Lang, step: &str) -> String {
    say!(lang, "Next step: {step}", "下一步：{step}")
}

/// Says that a step of the scenario can't be done.
pub fn failed_step(lang: Lang, step: &str, why: &str) -> String {
    say!(lang, "The step \"{step}\" can't be done. {why}", "无法执行步骤“{step}”。{why}")
}

/// Says how many sentences are left out.
pub fn earlier(lang: Lang, count: usize) -> String {
    say!(lang, "… and {count} before that", "……此前还有 {count} 条")
}

/// Says that a word in a field isn't a term.
pub fn not_a_term(lang: Lang, field: &str, word: &str) -> String {
    say!(lang, "{field}: \"{word}\" is not a term. Type whole numbers.", "{field}：“{word}”不是任期，请输入整数。")
}

/// Says what a field should have.
pub fn expected(lang: Lang, field: &str, expected: &str) -> String {
    say!(lang, "{field}: expected {expected}.", "{field}：应为{expected}。")
}
