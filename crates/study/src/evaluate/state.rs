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

    /// The state in a cell of the state column. Monitors that log a number write 1 for up and 0 for down.
    pub fn of_cell(text: &str) -> Option<Self> {
        let flag = || values::boolean(text).map(|is_up| if is_up { Self::Up } else { Self::Down });
        if values::is_blank(text) { Some(Self::Unknown) } else { Self::named(text).or_else(flag) }
    }

    /// The state in Uptime Kuma's `status`. Kuma counts 2, a failed check that is being retried, as down (`flatStatus` in
    /// `server/uptime-calculator.js`).
    pub fn of_kuma(text: &str) -> Option<Self> {
        match text.to_lowercase().as_str() {
            "0" | "2" | "pending" => Some(Self::Down),
            "1" => Some(Self::Up),
            "3" => Some(Self::Maintenance),
            _ => Self::named(text),
        }
    }
}

/// The index of `status`, if these are the columns of Uptime Kuma's heartbeats.
pub fn kuma_status(headers: &[String]) -> Option<usize> {
    let find = |names: &str| headers.iter().position(|header| is_in(names, &header.to_lowercase()));
    find("ping important").and(find("msg monitor_id monitorid")).and(find("status"))
}
