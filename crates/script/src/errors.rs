//! Words Rhai's errors in English and Chinese.

use ha_lab_engine::scenario::closest;
use ha_lab_systems::ha::script::Error;
use ha_lab_typed::json::shorten;
use rhai::{EvalAltResult, ParseError, ParseErrorType};

use crate::host::SIGNATURES;
use crate::limits::{CALL_DEPTH, OPERATIONS_PER_CALL, OUTPUT_COLUMNS, STATE_BYTES, VALUE_ITEMS};
use crate::mistakes::{foreign_word, on_line};
use crate::tokens::{Kind, code};

pub(crate) fn of_syntax(ParseError(kind, position): &ParseError, source: &str) -> Error {
    let mut line = position.line().map(|line| line.min(source.lines().count().max(1)) as u16);
    let error = line.and_then(|line| on_line(source, line)).unwrap_or_else(|| match &**kind {
        ParseErrorType::VariableUndefined(name) => unknown_variable(name),
        ParseErrorType::MissingToken(token, _) => {
            // Rhai notices a missing semicolon at the next statement.
            let text = line.and_then(|line| source.lines().nth(usize::from(line) - 1)).unwrap_or_default();
            if token == ";" && position.position() == Some(text.len() - text.trim_start().len() + 1) {
                line = code(source)
                    .map(|token| Some(token.line))
                    .take_while(|earlier| *earlier < line)
                    .last()
                    .unwrap_or(line);
            }
            error!("`{token}` is missing.", "缺少 `{token}`。")
        }
        ParseErrorType::WrongFnDefinition => error!(
            "A function can't be inside another. Is a `}}` missing above?",
            "函数不能写在另一个函数里。上面是不是少了 `}}`？"
        ),
        ParseErrorType::FnDuplicatedDefinition(name, _) => {
            error!("`{name}` is defined twice. Merge the two.", "`{name}` 定义了两次，请合并成一个。")
        }
        ParseErrorType::Reserved(word) => {
            error!("`{word}` is reserved, so you can't use it.", "`{word}` 是保留字，不能使用。")
        }
        other => {
            let text = printable(other);
            error!("Syntax error: {text}", "语法错误：{text}")
        }
    });
    Error { line, ..error }
}

pub(crate) fn of_call(outer: &EvalAltResult, source: &str) -> Error {
    let error = match outer {
        EvalAltResult::ErrorInFunctionCall(name, _, inner, _)
            if matches!(**inner, EvalAltResult::ErrorUnboundThis(_)) =>
        {
            error!(
                "`{name}` uses `this`, so call it as `this.{name}()`.",
                "`{name}` 用到了 `this`，调用时要写成 `this.{name}()`。"
            )
        }
        EvalAltResult::ErrorInFunctionCall(.., inner, _) => of_call(inner, source),
        EvalAltResult::ErrorRuntime(value, _) => value.clone().try_cast().unwrap_or_else(|| {
            let text = printable(value);
            error!("The program has thrown: {text}", "程序抛出错误：{text}")
        }),
        EvalAltResult::ErrorVariableNotFound(name, _) => unknown_variable(name),
        EvalAltResult::ErrorFunctionNotFound(call, _) => unknown_function(&printable(call), source),
        EvalAltResult::ErrorPropertyNotFound(name, _) => {
            let name = printable(name);
            let line = outer.position().line().and_then(|line| source.lines().nth(line - 1)).unwrap_or_default();
            if line.contains(&format!("this.{name}")) && line.matches(&format!(".{name}")).count() == 1 {
                error!(
                    "There is no field `{name}` yet. Set `this.{name}` in `on_start`.",
                    "还没有字段 `{name}`。请在 `on_start` 中给 `this.{name}` 赋初值。"
                )
            } else {
                error!(
                    "There is no field `{name}`. Does every kind of message have it? Is it set in `on_start`?",
                    "没有字段 `{name}`。每种消息都带有它吗？在 `on_start` 中赋过值吗？"
                )
            }
        }
        EvalAltResult::ErrorDotExpr(text, _) => text.split('\'').find_map(foreign_word).unwrap_or_else(|| {
            error!(
                "Only a map has fields. Is one of your messages still a string?",
                "只有映射才有字段。是不是还有消息仍是字符串？"
            )
        }),
        EvalAltResult::ErrorTerminated(..) => error!(
            "More than {OPERATIONS_PER_CALL} operations in one call. Is there an infinite loop, or a long one over a large value?",
            "一次调用的运算超过 {OPERATIONS_PER_CALL} 次。是不是有死循环，或者在循环中反复使用很大的值？"
        ),
        EvalAltResult::ErrorStackOverflow(_) => {
            error!("Calls are nested more than {CALL_DEPTH} deep.", "函数调用嵌套超过 {CALL_DEPTH} 层。")
        }
        EvalAltResult::ErrorDataTooLarge(..) => error!(
            "A value has more than {VALUE_ITEMS} items, or {STATE_BYTES} bytes of text. Does it keep growing?",
            "值的元素超过 {VALUE_ITEMS} 个，或文本超过 {STATE_BYTES} 字节。它是不是一直在增长？"
        ),
        EvalAltResult::ErrorMismatchDataType(wanted, found, _) => {
            error!("Expected {wanted}, but found {found}.", "这里需要 {wanted}，实际是 {found}。")
        }
        other => {
            let text = printable(other);
            let text = text.split(" (line ").next().unwrap_or_default();
            error!("{text}", "运行出错：{text}")
        }
    };
    // Rhai moves an error at a limit to the call of each function that it leaves.
    let at_limit = crate::meter::LINES.with_borrow(|lines| lines.last).filter(|_| outer.is_system_exception());
    Error { line: error.line.or(at_limit).or(outer.position().line().map(|line| line as u16)), ..error }
}

fn printable(text: &dyn std::fmt::Display) -> String {
    text.to_string().chars().filter(|it| !it.is_control()).take(OUTPUT_COLUMNS).collect()
}

fn unknown_variable(name: &str) -> Error {
    let name = shorten(name);
    if SIGNATURES.contains(&format!("{name}()").as_str()) {
        return error!("`{name}` is a function. Write `{name}()`.", "`{name}` 是函数，请写成 `{name}()`。");
    }
    error!(
        "There is no variable `{name}`. Did you mean `this.{name}`, or the string `\"{name}\"`?",
        "没有变量 `{name}`。是不是想写 `this.{name}`，或者字符串 `\"{name}\"`？"
    )
}

/// `call` is a name and the types of the arguments.
fn unknown_function(call: &str, source: &str) -> Error {
    let (name, types) = call.split_once(' ').unwrap_or((call, ""));
    let types = types.replace("&str | ImmutableString | String", "string").replace("i64", "number");
    let names = SIGNATURES.map(|signature| signature.split('(').next().unwrap_or_default());
    if let Some(signature) = names.iter().position(|known| *known == name).map(|index| SIGNATURES[index]) {
        return error!(
            "`{name}` can't take {types}. Write `{signature}`.",
            "`{name}` 不接受参数 {types}，应写成 `{signature}`。"
        );
    }
    if types.starts_with("(()") {
        return error!(
            "`{name}` is used on something without a value. Set the fields of `this` in `on_start`.",
            "`{name}` 的操作对象还没有值。`this` 的字段要先在 `on_start` 中赋值。"
        );
    }
    let own = code(source)
        .zip(code(source).skip(1))
        .filter(|(first, second)| first.text == "fn" && second.kind == Kind::Name);
    let known: Vec<&str> = own.map(|(_, token)| token.text).chain(names).collect();
    foreign_word(name).unwrap_or_else(|| match closest(name, &known).filter(|meant| *meant != name) {
        Some(meant) => error!(
            "There is no function `{name}`. Did you mean `{meant}`?",
            "没有函数 `{name}`。是不是想写 `{meant}`？"
        ),
        None => error!("There is no `{name}` for {types}.", "没有适用于 {types} 的 `{name}`。"),
    })
}
