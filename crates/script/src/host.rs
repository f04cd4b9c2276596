//! The functions that a program can call, and the state of the call in progress.

use std::cell::RefCell;
use std::rc::Rc;

use ha_lab_sim::{Domain, Rng};
use ha_lab_systems::ha::script::{Call, Effect, Error, Handler, Memory, Reply, RoleChange};
use rhai::{Dynamic, Engine, EvalAltResult, ImmutableString, Map, NativeCallContext, Position};

use crate::limits::{EFFECTS_PER_CALL, MESSAGE_BYTES, OUTPUT_COLUMNS, OUTPUT_LINES};
use crate::values::{to_dynamic, to_fields, to_map, to_value};

/// How each function is called.
pub(crate) const SIGNATURES: [&str; 13] = [
    "now()",
    "random(low, high)",
    "send(to, message)",
    "broadcast(message)",
    "promote(epoch)",
    "follow(node)",
    "step_down()",
    "is_master()",
    "last_entry()",
    "save(key, value)",
    "load(key, default)",
    "print(value)",
    "compare(a, b)",
];

/// A call in progress.
pub struct Host {
    pub call: Call,
    pub memory: Memory,
    pub reply: Reply,
}

thread_local! {
    /// Empty between calls.
    pub static HOST: RefCell<Option<Host>> = const { RefCell::new(None) };
}

pub type Answer<T> = Result<T, Box<EvalAltResult>>;

fn throw<T>(error: Error) -> Answer<T> {
    Err(EvalAltResult::ErrorRuntime(Dynamic::from(error), Position::NONE).into())
}

fn with_host<T>(function: impl FnOnce(&mut Host) -> Result<T, Error>) -> Answer<T> {
    let outside = || {
        error!(
            "A constant can't depend on the node. Set a field of `this` in `on_start`.",
            "常量不能依赖节点。请在 `on_start` 中给 `this` 的字段赋值。"
        )
    };
    HOST.with_borrow_mut(|host| function(host.as_mut().ok_or_else(outside)?)).or_else(throw)
}

pub fn node_name(index: u8) -> Dynamic {
    ImmutableString::from(&*char::from(b'A' + index).encode_utf8(&mut [0; 4])).into()
}

/// Returns `me` or `peers`, if that is the name.
pub fn variable(name: &str) -> Answer<Option<Dynamic>> {
    match name {
        "me" => with_host(|host| Ok(Some(node_name(host.call.me)))),
        "peers" => with_host(|host| Ok(Some(Dynamic::from_array(host.peers().map(node_name).collect())))),
        _ => Ok(None),
    }
}

impl Host {
    pub fn is_question(&self) -> bool {
        matches!(self.call.handler, Handler::MayServe | Handler::MayAcknowledge(_))
    }

    fn peers(&self) -> impl Iterator<Item = u8> + use<> {
        let me = self.call.me;
        (0..self.call.nodes).filter(move |node| *node != me)
    }

    fn peer(&self, name: &Dynamic) -> Result<u8, Error> {
        let name = name.to_string();
        self.peers().find(|node| name.as_bytes() == [b'A' + node]).ok_or_else(|| {
            let (name, peers) =
                (ha_lab_typed::json::shorten(&name), Dynamic::from_array(self.peers().map(node_name).collect()));
            error!(
                "{name:?} is not one of this node's peers, which are {peers}.",
                "{name:?} 不是本节点的同伴。同伴是 {peers}。"
            )
        })
    }

    fn add(&mut self, effect: Effect) -> Result<(), Error> {
        if self.is_question() {
            return Err(only_answers());
        }
        if self.reply.effects.len() == EFFECTS_PER_CALL {
            return Err(error!(
                "More than {EFFECTS_PER_CALL} messages and other actions in one call.",
                "一次调用中的消息和其他动作超过 {EFFECTS_PER_CALL} 个。"
            ));
        }
        self.reply.effects.push(effect);
        Ok(())
    }

    fn change_role(&mut self, change: RoleChange, context: &NativeCallContext) -> Result<(), Error> {
        self.call.is_master = matches!(change, RoleChange::Promote(_));
        self.add(Effect::Role(change, context.call_position().line().unwrap_or(0) as u16))
    }

    fn random(&mut self, low: i64, high: i64) -> Result<i64, Error> {
        if low > high {
            return Err(error!(
                "`random({low}, {high})` needs the lower number first.",
                "`random({low}, {high})` 应把较小的数写在前面。"
            ));
        }
        let mut rng = Rng::keyed(self.volatile().seed, Domain::Step, 0, 0);
        self.call.seed = rng.word();
        Ok(low.saturating_add_unsigned(rng.below(high.abs_diff(low).saturating_add(1))))
    }

    /// Returns the call, for reading something that changes between calls.
    fn volatile(&mut self) -> &Call {
        self.reply.is_volatile = true;
        &self.call
    }

    fn save(&mut self, key: &str, value: Dynamic) -> Result<(), Error> {
        let mut all = to_map(&self.memory.saved);
        all.insert(key.into(), value);
        let all = Dynamic::from_map(all);
        crate::meter::charge(&all);
        let saved = to_fields(&all)?;
        if std::mem::replace(&mut self.memory.saved, Rc::clone(&saved)) == saved {
            Ok(())
        } else {
            self.add(Effect::Save)
        }
    }

    fn print(&mut self, text: &str) {
        let line: String = text.chars().take(OUTPUT_COLUMNS).map(|it| if it.is_control() { ' ' } else { it }).collect();
        if self.memory.output.len() == OUTPUT_LINES {
            self.memory.output.remove(0);
        }
        self.memory.output.push((self.call.now_ms, line.into()));
    }
}

pub(crate) fn only_answers() -> Error {
    error!(
        "This handler only answers true or false. Make changes in `on_tick` or `on_message`.",
        "这个函数只能回答 true 或 false。修改状态请放在 `on_tick` 或 `on_message` 中。"
    )
}

fn position(entry: &Map) -> Answer<[i64; 2]> {
    match ["epoch", "index"].map(|field| entry.get(field)?.as_int().ok()) {
        [Some(epoch), Some(index)] => Ok([epoch, index]),
        _ => throw(error!(
            "`compare` takes two results of `last_entry()`.",
            "`compare` 的参数应是两个 `last_entry()` 的结果。"
        )),
    }
}

pub fn register(engine: &mut Engine) {
    engine.register_fn("now", || with_host(|host| Ok(host.volatile().now_ms.cast_signed())));
    engine.register_fn("random", |low: i64, high: i64| with_host(|host| host.random(low, high)));
    engine.register_fn("is_master", || with_host(|host| Ok(host.call.is_master)));
    engine.register_fn("last_entry", || {
        with_host(|host| {
            let (epoch, index) = host.volatile().last_entry;
            Ok(Map::from(
                [("epoch", epoch), ("index", index)].map(|(name, number)| (name.into(), i64::from(number).into())),
            ))
        })
    });
    engine.register_fn("compare", |a: Map, b: Map| -> Answer<i64> { Ok(position(&a)?.cmp(&position(&b)?) as i64) });
    engine.register_fn("send", |to: Dynamic, message: Dynamic| {
        with_host(|host| host.add(Effect::Send(host.peer(&to)?, to_value(&message, MESSAGE_BYTES)?)))
    });
    engine.register_fn("broadcast", |message: Dynamic| {
        with_host(|host| {
            let message = to_value(&message, MESSAGE_BYTES)?;
            host.peers().try_for_each(|peer| host.add(Effect::Send(peer, message.clone())))
        })
    });
    engine.register_fn("promote", |at: NativeCallContext| {
        with_host(|host| host.change_role(RoleChange::Promote(None), &at))
    });
    engine.register_fn("promote", |at: NativeCallContext, epoch: i64| {
        with_host(|host| {
            let invalid = |_| {
                error!(
                    "An epoch is from 0 to 4294967295, not {epoch}.",
                    "任期号应在 0 到 4294967295 之间，不能是 {epoch}。"
                )
            };
            host.change_role(RoleChange::Promote(Some(epoch.try_into().map_err(invalid)?)), &at)
        })
    });
    engine.register_fn("follow", |at: NativeCallContext, node: Dynamic| {
        with_host(|host| host.change_role(RoleChange::Follow(host.peer(&node)?), &at))
    });
    engine.register_fn("step_down", |at: NativeCallContext| {
        with_host(|host| host.change_role(RoleChange::StepDown, &at))
    });
    engine.register_fn("save", |key: &str, value: Dynamic| with_host(|host| host.save(key, value)));
    engine.register_fn("load", |key: &str, default: Dynamic| {
        with_host(|host| {
            Ok(host
                .memory
                .saved
                .iter()
                .find(|(name, _)| **name == *key)
                .map_or(default, |(_, value)| to_dynamic(value)))
        })
    });
    engine.on_print(|text| HOST.with_borrow_mut(|host| host.iter_mut().for_each(|host| host.print(text))));
}
