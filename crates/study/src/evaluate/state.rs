//! What a row of an uptime monitor's log says about the service, in words or in a code.

use super::column::is_in;
use super::values;

/// What a row records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// The service was up.
    Up,
    /// The service was down.
    Down,
    /// The monitor was paused or starting.
    Paused,
    /// The service was under maintenance.
    Maintenance,
    /// The monitor couldn't tell.
    Unknown,
}

impl State {
    /// The state that a cell names in words.
    pub fn named(text: &str) -> Option<Self> {
        let name = values::words(text).join("_");
        let up = "up ok online operational available healthy connected uptime 正常 在线 可用";
        let down = "down offline outage unavailable unreachable unhealthy disconnected downtime fail failed error critical \
            degraded degraded_performance partial_outage major_outage 宕机 故障 离线 中断 异常 不可用";
        let paused = "paused started resumed unmonitored 暂停";
        let unknown = "unknown no_data nodata undetermined unconfirmed not_checked not_checked_yet 未知 无数据 不明";
        [(up, Self::Up), (down, Self::Down), (paused, Self::Paused), (unknown, Self::Unknown)]
            .into_iter()
            .find_map(|(names, state)| is_in(names, &name).then_some(state))
            .or_else(|| values::is_maintenance(text).then_some(Self::Maintenance))
    }

    /// The state that the result of a check names. In a list of incidents, these words could be about a repair.
    pub fn of_check(text: &str) -> Option<Self> {
        let name = values::words(text).join("_");
        let up = is_in("success successful succeeded pass passed good alive reachable running green 成功", &name);
        let down = is_in("err failure timeout timed_out bad dead lost ko nok red 失败 超时", &name);
        Self::named(text).or(up.then_some(Self::Up)).or(down.then_some(Self::Down))
    }

    /// The state that a phrase such as "Site is up" or "host not reachable" names, unless it names both or one in between.
    pub(crate) fn of_phrase(text: &str) -> Option<Self> {
        let mut states = Vec::new();
        let mut is_negated = false;
        for word in values::words(&with_english_states(text)) {
            if is_in("partial partially slow slowly", &word) {
                return None;
            }
            let is_failure = is_in("errors failures failing refused timed", &word);
            match Self::of_check(&word).or(is_failure.then_some(Self::Down)) {
                Some(state @ (Self::Up | Self::Down)) => {
                    states.push((state == Self::Up) != std::mem::take(&mut is_negated));
                }
                // `t` is the end of "isn't".
                _ => is_negated |= is_in("no not never without t", &word),
            }
        }
        // In "port open but no response", the negation is about something else.
        let is_up = *states.first().filter(|first| !is_negated && states.iter().all(|other| other == *first))?;
        Some(if is_up { Self::Up } else { Self::Down })
    }

    /// The state that an HTTP status stands for, as in `503` or `200 OK`. curl writes `000` if there was no response.
    pub(crate) fn of_http(text: &str) -> Option<Self> {
        match text.split(' ').next().filter(|code| code.len() == 3)?.parse::<u16>().ok()? {
            200..400 => Some(Self::Up),
            0 | 400..600 => Some(Self::Down),
            _ => None,
        }
    }

    /// The state in a cell of the state column. Monitors that log a number write 1 for up and 0 for down.
    pub(crate) fn of_cell(text: &str) -> Option<Self> {
        Self::of_word(text).or_else(|| Self::of_phrase(text)).or_else(|| Self::of_flag(text))
    }

    /// The same, if the cell needs no interpretation as a phrase.
    pub(crate) fn of_word(text: &str) -> Option<Self> {
        if values::is_blank(text) {
            return Some(Self::Unknown);
        }
        // "No errors" is a phrase, and "No, timeout" is a flag with a comment.
        let flag = || Self::of_flag(text).filter(|_| !text.to_lowercase().starts_with("no "));
        Self::of_check(text).or_else(|| Self::of_http(text)).or_else(flag)
    }

    fn of_flag(text: &str) -> Option<Self> {
        values::boolean(text).map(|is_up| if is_up { Self::Up } else { Self::Down })
    }

    /// The state in Uptime Kuma's `status`. Kuma counts 2, a failed check that is being retried, as down (`flatStatus` in
    /// `server/uptime-calculator.js`).
    pub(crate) fn of_kuma(text: &str) -> Option<Self> {
        match text.to_lowercase().as_str() {
            "0" | "2" | "pending" => Some(Self::Down),
            "1" => Some(Self::Up),
            "3" => Some(Self::Maintenance),
            _ => Self::named(text),
        }
    }
}

/// Replaces the Chinese terms for states, which no space separates from the words around them.
fn with_english_states(text: &str) -> String {
    const TERMS: &str = "无法=down 不通=down 宕机=down 故障=down 离线=down 中断=down 异常=down 失败=down 超时=down 错误=down \
        正常=up 在线=up 可用=up 成功=up 没有=no 不=no 未=no 无=no 非=no";
    if text.is_ascii() {
        return text.to_owned();
    }
    let terms = TERMS.split(' ').filter_map(|entry| entry.split_once('='));
    terms.fold(text.to_owned(), |text, (term, english)| text.replace(term, &format!(" {english} ")))
}

/// How the cells of a state column are read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Reading {
    #[default]
    Plain,
    /// They record failures, so an empty cell, "no" and 0 mean up.
    Failures,
    /// They are HTTP statuses, so an empty cell means that there was no response.
    Http,
}

impl Reading {
    pub fn state(self, cell: &str) -> Option<State> {
        match self {
            Self::Failures if values::is_blank(cell) || !cell.contains(' ') && values::boolean(cell) == Some(false) => {
                Some(State::Up)
            }
            Self::Failures => State::of_check(cell).or(Some(State::Down)),
            Self::Http if values::is_blank(cell) => Some(State::Down),
            _ => State::of_cell(cell),
        }
    }
}

/// The index of `status`, if these are the columns of Uptime Kuma's heartbeats.
pub(crate) fn kuma_status(headers: &[String]) -> Option<usize> {
    let find = |names: &str| headers.iter().position(|header| is_in(names, &header.to_lowercase()));
    find("ping important").and(find("msg monitor_id monitorid")).and(find("status"))
}
