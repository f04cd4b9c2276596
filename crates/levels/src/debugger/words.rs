//! Describes a handler call. Code is between backticks.

use ha_lab_systems::ha::script::{Effect, Handler, Value, label};
use ha_lab_text::stage::script::{located, role_call};
use ha_lab_text::{Lang, Names};

use super::{Change, Step};
use crate::text::{say, seconds};

/// Returns a value as code. A backtick in it would end that.
fn code(value: &dyn std::fmt::Display) -> String {
    format!("`{}`", value.to_string().replace('`', "'").replace(char::is_control, " "))
}

impl Step {
    /// Says which handler runs on which node, and for whose message.
    pub fn heading(&self, lang: Lang) -> String {
        let (node, handler) = (Names::data(self.node()), ha_lab_script::handler_name(&self.observed.call.handler));
        match &self.observed.call.handler {
            Handler::Message(sender, message) => {
                let (sender, label) = (Names::data(*sender), code(&label(message)));
                say!(lang, "{node} gets {label} from {sender}", "{node} 收到 {sender} 的 {label}")
            }
            Handler::MayAcknowledge(copies) => {
                say!(lang, "{node} runs `{handler}({copies})`", "{node} 运行 `{handler}({copies})`")
            }
            _ => say!(lang, "{node} runs `{handler}`", "{node} 运行 `{handler}`"),
        }
    }

    /// Says where the handler has ended.
    pub fn ending(&self, lang: Lang) -> String {
        match (&self.observed.result, self.observed.last_line, self.answer()) {
            (Err(error), ..) => located(lang, None, error),
            (_, None, _) => say!(lang, "The handler is missing or empty.", "没有这个函数，或者函数是空的。"),
            (_, Some(line), Some(answer)) => {
                say!(lang, "Returned `{answer}` on line {line}.", "在第 {line} 行返回 `{answer}`。")
            }
            (_, Some(line), None) if self.effects().is_empty() && self.changed_variables().is_empty() => {
                say!(lang, "Returned after line {line}, and did nothing.", "执行完第 {line} 行后返回，什么也没做。")
            }
            (_, Some(line), None) => say!(lang, "Returned after line {line}.", "执行完第 {line} 行后返回。"),
        }
    }

    /// Returns what it has got, changed and sent, each with a label.
    pub fn details(&self, lang: Lang) -> Vec<(String, String)> {
        let (call, mut rows) = (&self.observed.call, Vec::new());
        if let Handler::Message(_, message) = &call.handler {
            let age =
                self.sent_at.map(|at| say!(lang, ", sent {} ago", "，{}前发出", seconds(lang, self.at.since(at))));
            rows.push((say!(lang, "Message", "消息"), code(message) + age.unwrap_or_default().as_str()));
        }
        let (now_ms, (epoch, index)) = (call.now_ms, call.last_entry);
        rows.push((
            say!(lang, "Node", "节点"),
            format!("`now() = {now_ms}, last_entry() = #{{epoch: {epoch}, index: {index}}}`"),
        ));
        rows.push((say!(lang, "Before", "调用前"), code(&Value::Map(self.observed.before.variables.clone()))));
        let changed = |(name, old, new): Change| {
            code(&old.map_or(format!("{name} = {new}"), |old| format!("{name}: {old} → {new}")))
        };
        for (label, changes) in [
            (say!(lang, "Changed", "修改"), self.changed_variables()),
            (say!(lang, "Saved", "写盘"), self.changed_saves()),
        ] {
            rows.extend(
                (!changes.is_empty()).then(|| (label, changes.into_iter().map(changed).collect::<Vec<_>>().join(", "))),
            );
        }
        for effect in self.effects() {
            rows.push(match effect {
                Effect::Send(to, message) => (say!(lang, "To {}", "发给 {}", Names::data(*to)), code(message)),
                Effect::Role(change, line) => (say!(lang, "Line {line}", "第 {line} 行"), code(&role_call(*change))),
                Effect::Save => continue,
            });
        }
        rows
    }
}
