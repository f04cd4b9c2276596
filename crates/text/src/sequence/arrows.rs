//! The labels of arrows, and those of clients' requests and their answers. Values and epochs are read from the message itself.

use ha_lab_engine::scenario::Term;
use ha_lab_engine::sequence::{Arrow, Fate, Step};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::message::{Answer, Kind, Message as Body};
use ha_lab_systems::ha::service::FallbackKind;
use ha_lab_systems::ha::topic::Topic;
use ha_lab_systems::measure::Operation;

use super::Wording;

impl Wording<'_> {
    /// Returns an arrow's label.
    pub fn arrow(&self, arrow: &Arrow) -> String {
        let (lang, message) = (self.lang, arrow.last());
        let is_in_flight = message.is_in_flight(self.player.now());
        let is_unsent = arrow.hops.len() == 1
            && (message.topic, message.is_answer, message.arrived()) == (Topic::Request, false, None)
            && self.config().connects_for_each_request(message.from);
        if is_unsent && !is_in_flight {
            return words!(lang, "attempt to connect", "尝试建立连接").into();
        }
        let own =
            message.body.as_ref().and_then(|body| crate::families::figure_request(lang, body, self.player, self.names));
        let label = own.or_else(|| self.traffic(arrow)).unwrap_or_else(|| self.message(arrow));
        // A leader's heartbeat that isn't the last one is drawn because of its epoch.
        let names_epoch = message.topic == Topic::Copy && arrow.names_epoch
            || matches!(message.topic, Topic::Heartbeat | Topic::LeaderHeartbeat) && !message.is_answer;
        let label = match self.read_number(arrow) {
            Some(number) => format!("{label} #{number}"),
            None if arrow.is_last_heard => say!(lang, "last {label}", "最后一次{label}"),
            None if arrow.is_unaffected => say!(lang, "{label}, as usual", "{label}（照常）"),
            None if names_epoch => self.with_epoch(&label, message.from, message.brief.epoch),
            None => label,
        };
        match message.fate {
            _ if is_in_flight => say!(lang, "{label} (in flight)", "{label}（传输中）"),
            // "Lost" would suggest a lost write.
            Fate::Undelivered(_) | Fate::Lost(..) => say!(lang, "{label} (not delivered)", "{label}（未送达）"),
            Fate::Arrived(_) => label,
        }
    }

    /// Returns the number of the user's read that an arrow belongs to, if it overlaps another read of the figure.
    fn read_number(&self, arrow: &Arrow) -> Option<u8> {
        let operations = self.player.metrics_recorder().operations();
        let read = |arrow: &Arrow| {
            let request = arrow.first().requests.first()?.own().filter(|request| request.is_read)?;
            operations.iter().find(|operation| operation.request == request)
        };
        let own = read(arrow).filter(|_| arrow.first().topic == Topic::Request)?;
        let ends_before = |first: &Operation, second: &Operation| first.ended.is_some_and(|ended| ended <= second.at);
        let overlaps =
            |other: &Operation| other.request != own.request && !ends_before(own, other) && !ends_before(other, own);
        let mut rows = self.sequence.rows.iter();
        rows.any(|row| matches!(&row.step, Step::Arrow(it) if read(it).is_some_and(overlaps)))
            .then_some(own.request.number)
    }

    /// Returns the label of a request, an answer or a cache update.
    fn traffic(&self, arrow: &Arrow) -> Option<String> {
        let (lang, message, x) = (self.lang, arrow.last(), self.variable());
        let is_own = message.requests.iter().any(|request| request.own().is_some());
        let verb = match message.brief.kind {
            Kind::ReadRequest if self.is_cache(message.to) => words!(lang, "get", "查询").into(),
            kind => self.verb(kind == Kind::WriteRequest),
        };
        Some(match (message.brief.kind, message.value.map(|value| self.assignment(value))) {
            (Kind::ReadRequest | Kind::WriteRequest, _) if self.names.part(message.to) == Some(Part::Dependency) => {
                words!(lang, "call", "调用").into()
            }
            (Kind::ReadRequest, _) if is_own => format!("{verb} {x}"),
            (Kind::WriteRequest, Some(assignment)) => format!("{verb} {assignment}"),
            (Kind::ReadRequest | Kind::WriteRequest, _) if message.brief.is_probe => {
                say!(lang, "{verb} (probe)", "{verb}（探测）")
            }
            (Kind::ReadRequest | Kind::WriteRequest, _) => verb,
            (Kind::CacheUpdate, Some(assignment)) => say!(lang, "set {assignment}", "写入缓存 {assignment}"),
            (Kind::CacheUpdate, None) => say!(lang, "delete {x}", "删除缓存 {x}"),
            _ => self.answer(arrow)?,
        })
    }

    /// Returns the scenario's word for a write or a read.
    pub(super) fn verb(&self, is_write: bool) -> String {
        let (term, usual) = if is_write {
            (Term::Write, words!(self.lang, "write", "写入"))
        } else {
            (Term::Read, words!(self.lang, "read", "读取"))
        };
        self.labels().own(term).unwrap_or(usual).to_owned()
    }

    fn is_cache(&self, machine: MachineId) -> bool {
        matches!(self.names.part(machine), Some(Part::Cache(_)))
    }

    fn answer(&self, arrow: &Arrow) -> Option<String> {
        let (lang, message) = (self.lang, arrow.first());
        let Some(Body::Response { answer, epoch, .. }) = message.body else { return None };
        let role = self.role(message.from);
        let result =
            || message.value.map_or_else(|| words!(lang, "OK", "成功").to_owned(), |value| self.assignment(value));
        let mut label = match answer {
            Answer::Done(_) if self.is_cache(message.from) => self.because(words!(lang, "hit", "命中"), &result()),
            Answer::Done(_) => result(),
            Answer::Fallback(FallbackKind::StaleCache, _) => {
                self.pair(&result(), words!(lang, "from an expired entry", "来自过期缓存"))
            }
            Answer::Fallback(..) => self.pair(&result(), words!(lang, "degraded", "已降级")),
            Answer::Miss(_) => words!(lang, "miss", "未命中").into(),
            Answer::NotMaster(Some(other)) => {
                let other = self.name(other);
                say!(lang, "not {role}, try {other}", "不是{role}，请找 {other}")
            }
            // An agent answers without an epoch for a database that is down.
            Answer::NotMaster(None) if epoch > 0 || self.config().agent().is_none() => {
                say!(lang, "not {role}", "不是{role}")
            }
            Answer::NotMaster(None) | Answer::Refused => words!(lang, "refused", "拒绝连接").into(),
            Answer::Failed | Answer::Unknown => words!(lang, "error", "错误").into(),
        };
        if arrow.names_epoch {
            label = self.with_epoch(&label, message.from, epoch);
        }
        let stale = self.labels().own(Term::Stale).unwrap_or(words!(lang, "stale", "旧数据")).to_owned();
        let went_back = self.labels().word(Term::WentBack);
        let marks = [arrow.is_stale.then_some(stale), arrow.goes_back.then_some(went_back)];
        let marks = marks.into_iter().flatten().reduce(|first, second| self.pair(&first, &second));
        Some(marks.map_or(label.clone(), |marks| say!(lang, "{label} ({marks})", "{label}（{marks}）")))
    }
}
