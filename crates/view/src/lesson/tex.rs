//! Converts the subset of TeX in `docs/lesson-format.md` to `MathML`.
//!
//! The result is a tree with fixed tags, not markup, so nothing that an author writes can become HTML.
//! The workspace's `Cargo.toml` says why no library does this.

/// The deepest nesting.
const MAX_DEPTH: usize = 24;

/// Pairs of a command and its sign.
const LETTERS: &str = "alpha α beta β gamma γ delta δ epsilon ε varepsilon ε eta η theta θ lambda λ mu μ nu ν pi π rho ρ sigma σ tau τ \
    phi ϕ varphi φ omega ω Delta Δ Lambda Λ Sigma Σ Phi Φ Omega Ω infty ∞";
const OPERATORS: &str = "times × cdot ⋅ div ÷ pm ± le ≤ leq ≤ ge ≥ geq ≥ ne ≠ neq ≠ approx ≈ ll ≪ gg ≫ to → rightarrow → Rightarrow ⇒ \
    in ∈ cap ∩ cup ∪ dots … ldots … cdots ⋯ sum ∑ prod ∏ int ∫ lfloor ⌊ rfloor ⌋ lceil ⌈ rceil ⌉ { { } }";
const FUNCTIONS: [&str; 6] = ["exp", "ln", "log", "min", "max", "lim"];

/// An element of `MathML`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MathNode {
    /// A tag with its text.
    Token(&'static str, String),
    /// A tag with its children.
    Element(&'static str, Vec<Self>),
    /// A bracket that grows with what it encloses.
    Fence(String),
    /// A fraction without its line.
    Stack(Vec<Self>),
}

use MathNode::{Element, Fence, Stack, Token};

/// Parses a formula. The error is the command or the sign that is unknown, unmatched or incomplete.
pub fn parse(tex: &str) -> Result<MathNode, String> {
    let mut parser = Parser { rest: tex, depth: 0 };
    let row = parser.row()?;
    match parser.next() {
        "" => Ok(Element("mrow", row)),
        unmatched => Err(unmatched.to_owned()),
    }
}

#[derive(Clone)]
struct Parser<'a> {
    rest: &'a str,
    depth: usize,
}

fn lookup(table: &str, token: &str) -> Option<String> {
    let (name, words) = (token.strip_prefix('\\')?, table.split_whitespace().collect::<Vec<_>>());
    words.chunks(2).find(|pair| pair[0] == name).map(|pair| pair[1].to_owned())
}

impl<'a> Parser<'a> {
    /// Takes a command or a character. It is empty at the end.
    fn next(&mut self) -> &'a str {
        let first = |text: &str| text.chars().next().map_or(0, char::len_utf8);
        let text = self.rest.trim_start();
        let length = match text.strip_prefix('\\') {
            Some(name) => 1 + name.bytes().take_while(u8::is_ascii_alphabetic).count().max(first(name)),
            None => first(text),
        };
        self.rest = &text[length..];
        &text[..length]
    }

    fn peek(&self) -> &'a str {
        self.clone().next()
    }

    fn row(&mut self) -> Result<Vec<MathNode>, String> {
        let mut row = Vec::new();
        while !matches!(self.peek(), "" | "}" | "\\right") {
            let text = self.rest.trim_start();
            let (number, rest) =
                text.split_at(text.bytes().take_while(|byte| byte.is_ascii_digit() || *byte == b'.').count());
            self.rest = rest;
            let base = if number.is_empty() { self.argument("")? } else { Token("mn", number.to_owned()) };
            row.push(self.scripts(base)?);
        }
        Ok(row)
    }

    fn scripts(&mut self, base: MathNode) -> Result<MathNode, String> {
        let (mut below, mut above) = (None, None);
        while let sign @ ("_" | "^") = self.peek() {
            self.next();
            let script = if sign == "_" { &mut below } else { &mut above };
            if script.replace(self.argument(sign)?).is_some() {
                return Err(sign.to_owned());
            }
        }
        let has_limits = matches!(&base, Token("mo", sign) if ["∑", "∏", "lim"].contains(&sign.as_str()));
        let [lower, upper, both] =
            if has_limits { ["munder", "mover", "munderover"] } else { ["msub", "msup", "msubsup"] };
        Ok(match (below, above) {
            (None, None) => base,
            (Some(below), None) => Element(lower, vec![base, below]),
            (None, Some(above)) => Element(upper, vec![base, above]),
            (Some(below), Some(above)) => Element(both, vec![base, below, above]),
        })
    }

    /// Reads one character, command or group, which the command `of` needs.
    fn argument(&mut self, of: &str) -> Result<MathNode, String> {
        self.depth += 1;
        let node = match self.next() {
            "" | "}" => Err(of.to_owned()),
            token if self.depth > MAX_DEPTH => Err(token.to_owned()),
            token => self.node(token),
        };
        self.depth -= 1;
        node
    }

    fn node(&mut self, token: &str) -> Result<MathNode, String> {
        Ok(match token {
            "{" => Element("mrow", self.until("}", token)?),
            "\\frac" | "\\dfrac" => Element("mfrac", vec![self.argument(token)?, self.argument(token)?]),
            "\\binom" => Element(
                "mrow",
                vec![Fence("(".into()), Stack(vec![self.argument(token)?, self.argument(token)?]), Fence(")".into())],
            ),
            "\\sqrt" if self.peek() == "[" => return Err("\\sqrt[".to_owned()),
            "\\sqrt" => Element("msqrt", vec![self.argument(token)?]),
            "\\left" => Element(
                "mrow",
                [vec![self.fence(token)?], self.until("\\right", token)?, vec![self.fence(token)?]].concat(),
            ),
            "\\text" | "\\mathrm" => {
                let group = self.rest.trim_start().strip_prefix('{').and_then(|rest| rest.split_once('}'));
                let (text, rest) = group.filter(|(text, _)| !text.contains(['\\', '{'])).ok_or(token)?;
                self.rest = rest;
                Token("mtext", text.replace(' ', "\u{a0}"))
            }
            "\\," => Token("mtext", "\u{2009}".into()),
            "\\ " | "\\;" | "~" => Token("mtext", "\u{a0}".into()),
            "\\quad" => Token("mtext", "\u{2003}".into()),
            "\\%" | "%" | "\\_" => Token("mtext", token.replace('\\', "")),
            "-" => Token("mo", "−".into()),
            _ if let Some(letter) = lookup(LETTERS, token) => Token("mi", letter),
            _ if let Some(sign) = lookup(OPERATORS, token) => Token("mo", sign),
            _ if let Some(name) = token.strip_prefix('\\').filter(|name| FUNCTIONS.contains(name)) => {
                Token("mo", name.into())
            }
            _ if token.starts_with(['\\', '_', '^', '&']) => return Err(token.to_owned()),
            _ if token.starts_with(char::is_numeric) => Token("mn", token.into()),
            _ => Token(if token.starts_with(char::is_alphabetic) { "mi" } else { "mo" }, token.into()),
        })
    }

    fn until(&mut self, end: &str, start: &str) -> Result<Vec<MathNode>, String> {
        let row = self.row()?;
        if self.next() == end { Ok(row) } else { Err(start.to_owned()) }
    }

    fn fence(&mut self, of: &str) -> Result<MathNode, String> {
        match self.argument(of)? {
            Token("mo", sign) => Ok(Fence(sign.replace('.', ""))),
            _ => Err(of.to_owned()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outline(node: &MathNode) -> String {
        let all = |nodes: &[MathNode]| nodes.iter().map(outline).collect::<Vec<_>>().join(" ");
        match node {
            Token(_, text) | Fence(text) => text.clone(),
            Element("mrow", nodes) => all(nodes),
            Element(tag, nodes) => format!("{tag}[{}]", all(nodes)),
            Stack(nodes) => format!("stack[{}]", all(nodes)),
        }
    }

    #[test]
    fn formulas_are_read_as_in_tex() {
        for (tex, expected) in [
            (r"\frac{\text{MTTF}}{\mu+1.5}", "mfrac[MTTF μ + 1.5]"),
            (r"\frac12 x^23", "mfrac[1 2] msup[x 2] 3"),
            (r"\sum^n_{i=k}\binom n i", "munderover[∑ i = k n] ( stack[n i] )"),
            (r"\left(1-A\right)^2 \le 1\%", "msup[( 1 − A ) 2] ≤ 1 %"),
        ] {
            assert_eq!(outline(&parse(tex).unwrap()), expected);
        }
    }

    #[test]
    fn a_mistake_names_its_command() {
        let deep = "{".repeat(4_000);
        for (tex, cause) in [
            (r"\href{a}{b}", r"\href"),
            (r"\frac{a}", r"\frac"),
            ("a}", "}"),
            ("a^b^c", "^"),
            ("\\", "\\"),
            (&deep, "{"),
        ] {
            assert_eq!(parse(tex), Err(cause.to_owned()));
        }
    }

    #[test]
    fn the_manual_lists_every_sign() {
        let manual = include_str!("../../../../docs/lesson-format.md");
        for name in [LETTERS, OPERATORS].iter().flat_map(|table| table.split_whitespace().step_by(2)).chain(FUNCTIONS) {
            assert!(manual.contains(&format!("\\{name}")), "{name}");
        }
    }
}
