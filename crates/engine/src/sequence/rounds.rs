//! A round: the requests that a machine sends in one step, and their answers.

use ha_lab_systems::ha::message::Kind;

use super::excerpt::Excerpt;
use super::{Arrow, Message, Stamp, Step};

/// The requests of one round, each with its answer.
pub(super) struct Round<'a> {
    calls: Vec<(&'a Message, Option<&'a Message>)>,
}

impl<'a> Round<'a> {
    /// Returns the round to which a request belongs.
    pub fn of(excerpt: &'a Excerpt, request: &'a Message) -> Self {
        let is_sibling = |other: &&Message| {
            (other.from, other.trigger.input, other.sent.at) == (request.from, request.trigger.input, request.sent.at)
                && (other.brief.kind, other.brief.epoch) == (request.brief.kind, request.brief.epoch)
        };
        let answer = |request: &Message| {
            excerpt
                .messages
                .iter()
                .find(|answer| answer.trigger.message == Some(request.id) && answer.to == request.from)
        };
        Self { calls: excerpt.messages.iter().filter(is_sibling).map(|request| (request, answer(request))).collect() }
    }

    pub fn has(&self, message: &Message) -> bool {
        self.calls
            .iter()
            .any(|(request, answer)| request.id == message.id || answer.is_some_and(|it| it.id == message.id))
    }

    /// Returns when the round began.
    pub fn start(&self) -> Option<Stamp> {
        self.calls.first().map(|(request, _)| request.sent)
    }

    /// Whether it asks for votes that bind the voters.
    pub fn is_vote(&self) -> bool {
        self.calls.first().is_some_and(|(request, _)| request.brief.kind == Kind::Canvass && request.brief.count == 0)
    }

    /// Returns the answers that have arrived up to event number `last`, with their requests.
    pub fn answered(&self, last: u64) -> Vec<Step> {
        let counts = |answer: &&Message| answer.arrived().is_some_and(|arrived| arrived.order <= last);
        let calls = self.calls.iter().filter_map(|(request, answer)| Some([*request, answer.filter(counts)?]));
        calls.flatten().map(|message| Step::Arrow(Arrow::of(message))).collect()
    }

    /// Returns the requests that didn't arrive.
    pub fn undelivered(&self) -> Vec<Step> {
        let failed = self.calls.iter().filter(|(request, _)| request.arrived().is_none());
        failed.map(|(request, _)| Step::Arrow(Arrow::of(request))).collect()
    }
}
