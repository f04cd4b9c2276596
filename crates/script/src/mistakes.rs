//! Recognizes common mistakes: the syntax of other languages, full-width punctuation, and code that would never run.

use ha_lab_engine::scenario::closest;
use ha_lab_systems::ha::script::Error;
use ha_lab_typed::half_width;
use rhai::AST;

use crate::program::HANDLERS;
use crate::tokens::{Kind, Token, code};

/// Words of Python and JavaScript, and how Rhai says the same.
const FOREIGN: [(&str, &str); 23] = [
    ("def", "fn name() { … }"),
    ("function", "fn"),
    ("elif", "else if"),
    ("and", "&&"),
    ("or", "||"),
    ("not", "!"),
    ("is", "=="),
    ("True", "true"),
    ("False", "false"),
    ("None", "()"),
    ("null", "()"),
    ("self", "this"),
    ("var", "let"),
    ("pass", "{}"),
    ("append", "push"),
    ("length", "len()"),
    ("includes", "contains"),
    ("indexOf", "index_of"),
    ("startsWith", "starts_with"),
    ("startswith", "starts_with"),
    ("parseInt", "parse_int"),
    ("toString", "to_string"),
    ("str", "to_string"),
];

fn instead(found: &str, wanted: &str) -> Error {
    error!("This is Rhai: write `{wanted}` instead of `{found}`.", "这里用的是 Rhai：请把 `{found}` 写成 `{wanted}`。")
}

pub(crate) fn foreign_word(word: &str) -> Option<Error> {
    FOREIGN.iter().find(|(foreign, _)| *foreign == word).map(|(found, wanted)| instead(found, wanted))
}

/// Returns a hint about the line at which Rhai has found a syntax error.
pub(crate) fn on_line(source: &str, line: u16) -> Option<Error> {
    let texts: Vec<&str> = code(source).filter(|token| token.line == line).map(|token| token.text).collect();
    (0..texts.len()).find_map(|start| {
        Some(match texts[start..] {
            ["#", "{", ..] | [] => return None,
            ["#", ..] => instead("# …", "// …"),
            [":"] => instead(":", "{ … }"),
            [first @ ("=" | "!"), "=", "=", ..] => instead(&format!("{first}=="), &format!("{first}=")),
            ["?", ref rest @ ..] if rest.contains(&":") => instead("a ? b : c", "if a { b } else { c }"),
            ["+", "+", ..] => instead("++", "+= 1"),
            ["let", "mut", ..] => instead("let mut", "let"),
            ["(" | "," | "=", "{", _, ":", ..] => instead("{ name: … }", "#{ name: … }"),
            [whole, ".", part, ..] if whole.parse::<u64>().and(part.parse::<u64>()).is_ok() => {
                error!("Numbers are whole. Times are in milliseconds.", "只能使用整数。时间的单位是毫秒。")
            }
            [text, ..] if text.starts_with('\'') && text.chars().count() > 3 => instead("'…'", "\"…\""),
            [text, ..] => foreign_word(text).or_else(|| full_width(text.chars().next()?))?,
        })
    })
}

fn full_width(found: char) -> Option<Error> {
    let wanted = match found {
        _ if found.is_ascii() => return None,
        _ if found.is_whitespace() => {
            return Some(error!(
                "This line has a full-width or non-breaking space. Type an ordinary one.",
                "这一行有全角空格或不换行空格，请改成普通空格。"
            ));
        }
        '“' | '”' | '‘' | '’' => '"',
        '。' => '.',
        '、' => ',',
        '【' => '[',
        '】' => ']',
        '《' => '<',
        '》' => '>',
        _ => half_width(found),
    };
    Some(if wanted.is_ascii() {
        error!(
            "`{found}` is full-width punctuation. Type `{wanted}`.",
            "`{found}` 是全角符号，请切换到英文输入，改成 `{wanted}`。"
        )
    } else {
        error!("`{found}` can only be in a string or a comment.", "`{found}` 只能出现在字符串或注释中。")
    })
}

/// Refuses what is valid in Rhai, but would silently do nothing here.
pub(crate) fn check_outline(source: &str, ast: &AST) -> Result<(), Error> {
    let tokens: Vec<Token> = code(source).collect();
    let at = |token: &Token, error| Err(Error { line: Some(token.line), ..error });
    let (mut depth, mut item) = (0, None);
    for token in &tokens {
        if !matches!(*item.get_or_insert(token.text), "fn" | "const" | ";") {
            return at(
                token,
                error!(
                    "Only `fn` and `const` can be outside a function. Keep variables in `this`, as in `this.count = 0;`.",
                    "函数之外只能写 `fn` 和 `const`。变量请放在 `this` 中，如 `this.count = 0;`。"
                ),
            );
        }
        depth += i32::from(token.text == "{") - i32::from(token.text == "}");
        item.take_if(|item| depth == 0 && token.text == if *item == "fn" { "}" } else { ";" });
    }
    for [_, token] in tokens.array_windows().filter(|[first, second]| first.text == "fn" && second.kind == Kind::Name) {
        let (name, names) = (token.text, HANDLERS.map(|(name, _)| name));
        if let Some((_, parameters)) = HANDLERS.iter().find(|(handler, _)| *handler == name) {
            if ast.iter_functions().any(|function| function.name == name && function.params.len() != parameters.len()) {
                let parameters = parameters.join(", ");
                return at(token, error!("Write `fn {name}({parameters})`.", "请写成 `fn {name}({parameters})`。"));
            }
        } else if tokens.iter().filter(|other| other.text == name).count() == 1
            && (closest(name, &names).is_some() || name.starts_with("on_") || name.starts_with("may_"))
        {
            let names = names.join(", ");
            return at(
                token,
                error!(
                    "Nothing calls `{name}`. The lab calls {names}.",
                    "没有地方调用 `{name}`。实验室只调用 {names}。"
                ),
            );
        }
    }
    Ok(())
}
