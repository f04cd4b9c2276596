//! The formula of each architecture as an expression tree, with symbols and with the current values. The page renders
//! the trees as `MathML`.
//!
//! ```
//! use ha_lab_theory::explore::{Architecture, Inputs};
//! use ha_lab_view::calculator::formula::{formula, symbols};
//!
//! let inputs = Inputs::of(Architecture::Single);
//! let lines = formula(&inputs, &inputs.answer().unwrap());
//! assert_eq!(lines[0].symbols.text(), "MTTF/(MTTF + MTTR)");
//! assert_eq!(lines[0].numbers.as_ref().unwrap().text(), "1000/(1000 + 10)");
//! assert_eq!(symbols(&lines).len(), 3, "A, MTTF and MTTR are explained");
//! ```

use ha_lab_text::calculator::digits;
use ha_lab_theory::explore::{Answer, Architecture, Input, Inputs, Symbol};

/// A node of an expression tree.
#[derive(Clone, Debug, PartialEq)]
pub enum Math {
    /// A symbol.
    Symbol(Symbol),
    /// A symbol with an index.
    Numbered(Symbol, &'static str),
    /// A symbol with a name as its subscript.
    Of(Symbol, String),
    /// A number.
    Number(String),
    /// An operator or a bracket.
    Op(&'static str),
    /// A sequence of expressions.
    Row(Vec<Math>),
    /// A fraction.
    Over(Box<[Math; 2]>),
    /// A power.
    Power(Box<[Math; 2]>),
    /// A sum or product: the operator, and its lower and upper bound.
    Big(&'static str, Box<[Math; 2]>),
    /// A binomial coefficient.
    Choose(Box<[Math; 2]>),
}

/// One equation: left = symbols = numbers = result.
#[derive(Clone, Debug, PartialEq)]
pub struct Line {
    /// The left-hand side.
    pub left: Math,
    /// Whether the equation is an approximation.
    pub near: bool,
    /// The right-hand side, with symbols.
    pub symbols: Math,
    /// The right-hand side with values substituted, if that adds information.
    pub numbers: Option<Math>,
    /// The value. `None` for a general rule, such as a recurrence.
    pub result: Option<f64>,
}

/// Renders a symbol, either as itself or as its value.
type Leaf<'a> = dyn Fn(Symbol) -> Math + 'a;
/// Builds an expression, using a `Leaf` for its symbols.
type Build<'a> = dyn Fn(&Leaf) -> Math + 'a;

fn over(a: Math, b: Math) -> Math {
    Math::Over(Box::new([a, b]))
}

fn power(a: Math, b: Math) -> Math {
    Math::Power(Box::new([a, b]))
}

fn row(parts: impl IntoIterator<Item = Math>) -> Math {
    Math::Row(parts.into_iter().collect())
}

fn plus(a: Math, b: Math) -> Math {
    row([a, Math::Op("+"), b])
}

fn times(a: Math, b: Math) -> Math {
    row([a, Math::Op("·"), b])
}

fn brackets(a: Math) -> Math {
    row([Math::Op("("), a, Math::Op(")")])
}

fn number(text: &str) -> Math {
    Math::Number(text.to_owned())
}

fn minus(a: Math, b: Math) -> Math {
    row([a, Math::Op("−"), b])
}

impl Math {
    /// Returns the expression as plain text, for screen readers and tests.
    pub fn text(&self) -> String {
        match self {
            Self::Symbol(symbol) => name(*symbol).concat(),
            Self::Numbered(symbol, index) => format!("{}{index}", name(*symbol).concat()),
            Self::Of(symbol, subscript) => format!("{}[{subscript}]", name(*symbol).concat()),
            Self::Number(text) => text.clone(),
            Self::Op(op) if matches!(*op, "(" | ")") => (*op).to_owned(),
            Self::Op(op) => format!(" {op} "),
            Self::Row(parts) => parts.iter().map(Self::text).collect(),
            Self::Over(operands) => format!("{}/{}", operands[0].grouped(), operands[1].grouped()),
            Self::Power(operands) => format!("{}^{}", operands[0].grouped(), operands[1].grouped()),
            Self::Big(op, ends) => format!("{op}({}…{}) ", ends[0].text(), ends[1].text()),
            Self::Choose(operands) => format!("C({}, {})", operands[0].text(), operands[1].text()),
        }
    }

    fn grouped(&self) -> String {
        if matches!(self, Self::Row(_)) { format!("({})", self.text()) } else { self.text() }
    }

    fn collect(&self, found: &mut Vec<Symbol>) {
        match self {
            Self::Symbol(symbol) | Self::Numbered(symbol, _) if !found.contains(symbol) => found.push(*symbol),
            Self::Row(parts) => parts.iter().for_each(|part| part.collect(found)),
            Self::Over(operands) | Self::Power(operands) | Self::Big(_, operands) | Self::Choose(operands) => {
                operands.iter().for_each(|part| part.collect(found));
            }
            _ => {}
        }
    }
}

/// Returns a symbol's letters and subscript.
pub fn name(symbol: Symbol) -> [&'static str; 2] {
    match symbol {
        Symbol::A => ["A", ""],
        Symbol::U => ["U", ""],
        Symbol::UPair => ["U", "2"],
        Symbol::UMajority => ["U", "k"],
        Symbol::UOwn => ["U", "0"],
        Symbol::Mttf => ["MTTF", ""],
        Symbol::MttfOwn => ["MTTF", "0"],
        Symbol::Mttr => ["MTTR", ""],
        Symbol::R => ["r", ""],
        Symbol::Alpha => ["α", ""],
        Symbol::M => ["m", ""],
        Symbol::Tf => ["T", "f"],
        Symbol::Tm => ["T", "h"],
        Symbol::Tt => ["T", "t"],
        Symbol::Tb => ["T", "b"],
        Symbol::Te => ["T", "e"],
        Symbol::Tl => ["T", "l"],
        Symbol::Tp => ["T", "p"],
        Symbol::Ta => ["T", "a"],
        Symbol::Q => ["q", ""],
        Symbol::C => ["c", ""],
        Symbol::N => ["n", ""],
        Symbol::K => ["k", ""],
        Symbol::P => ["p", "j"],
        Symbol::J => ["j", ""],
        Symbol::Gamma => ["γ", ""],
        Symbol::Beta => ["β", ""],
    }
}

/// Returns the distinct symbols in `lines`, in order of appearance.
pub fn symbols(lines: &[Line]) -> Vec<Symbol> {
    let mut found = Vec::new();
    for line in lines {
        line.left.collect(&mut found);
        line.symbols.collect(&mut found);
    }
    found
}

/// Returns the equations for an architecture.
pub fn formula(inputs: &Inputs, answer: &Answer) -> Vec<Line> {
    use Symbol as S;
    let beta = inputs.common_cause() > 0.0;
    let (up, u) = if beta { (S::MttfOwn, S::UOwn) } else { (S::Mttf, S::U) };
    let value = |symbol: S| symbol.value(inputs, answer);
    let substitute = |symbol: S| value(symbol).map_or(Math::Symbol(symbol), |value| Math::Number(digits(value, 4)));
    let line = |left: S, approximate: bool, build: &Build, result: Option<f64>| {
        let (symbols, numbers) = (build(&Math::Symbol), build(&substitute));
        let numbers = (symbols != numbers && result.is_some()).then_some(numbers);
        Line { left: Math::Symbol(left), near: approximate, symbols, numbers, result }
    };
    let single_node = |leaf: &Leaf| over(leaf(S::Mttf), plus(leaf(S::Mttf), leaf(S::Mttr)));
    let parts = &answer.parts;
    let mut lines = Vec::new();
    if beta {
        let own = |leaf: &Leaf| over(leaf(S::Mttf), minus(number("1"), leaf(S::Beta)));
        lines.push(line(S::MttfOwn, false, &own, Some(parts.own_up_hours)));
    }
    let ratio = line(S::R, false, &|leaf| over(leaf(S::Mttr), leaf(up)), Some(parts.ratio));
    let cycle = |leaf: &Leaf| plus(leaf(up), leaf(S::Mttr));
    // π₂ of the Markov chain over the number of failed nodes. The states have the weights 1, (1 + α)·r and (1 +
    // α)·r²/m, all multiplied by m here.
    let pair = |leaf: &Leaf| {
        let failing = || brackets(plus(number("1"), leaf(S::Alpha)));
        let both_down = times(failing(), power(leaf(S::R), number("2")));
        let others = plus(number("1"), times(failing(), leaf(S::R)));
        over(both_down.clone(), plus(times(leaf(S::M), brackets(others)), both_down))
    };
    let both = line(S::UPair, false, &pair, parts.both);
    let approximate = |lines: &mut Vec<Line>, build: &Build| {
        lines.push(line(u, true, build, parts.classroom));
    };
    match inputs.architecture {
        Architecture::Single => lines.push(line(S::A, false, &single_node, Some(answer.availability.up))),
        Architecture::Series => lines.push(series(inputs, answer)),
        Architecture::Pair => lines.extend([ratio, line(u, false, &pair, Some(parts.own))]),
        Architecture::Failover => {
            lines.extend([ratio, both]);
            approximate(&mut lines, &|leaf| plus(over(leaf(S::Tf), cycle(leaf)), leaf(S::UPair)));
        }
        Architecture::Coverage => {
            lines.extend([ratio, both]);
            approximate(&mut lines, &|leaf| {
                let rest = brackets(minus(number("1"), leaf(S::C)));
                plus(over(plus(times(leaf(S::C), leaf(S::Tf)), times(rest, leaf(S::Tm))), cycle(leaf)), leaf(S::UPair))
            });
        }
        Architecture::Latent => {
            lines.extend([ratio, both]);
            approximate(&mut lines, &|leaf| {
                let unseen = over(leaf(S::Tt), plus(leaf(up), times(number("2"), leaf(S::Tt))));
                let sum = plus(over(leaf(S::Tf), cycle(leaf)), leaf(S::UPair));
                plus(sum, times(unseen, over(leaf(S::R), leaf(S::M))))
            });
        }
        Architecture::Failback => {
            lines.extend([ratio, both]);
            approximate(&mut lines, &|leaf| plus(over(plus(leaf(S::Tf), leaf(S::Tb)), cycle(leaf)), leaf(S::UPair)));
        }
        Architecture::KOfN if inputs.crews() == inputs.nodes() => {
            lines.extend([ratio, binomial(u, S::N, parts.ratio, substitute, Some(parts.own))]);
        }
        Architecture::KOfN => lines.extend([ratio, birth_death_ratio(None), tail(u, substitute, Some(parts.own))]),
        Architecture::Quorum => {
            lines.extend([ratio, birth_death_ratio(None), tail(S::UMajority, substitute, parts.majority)]);
            approximate(&mut lines, &|leaf| plus(over(leaf(S::Te), leaf(up)), leaf(S::UMajority)));
        }
        Architecture::Managed => {
            let manager_down = |leaf: &Leaf| {
                over(leaf(S::Mttr), row([leaf(S::Q), Math::Op("−"), leaf(S::K), Math::Op("+"), number("1")]))
            };
            lines.extend([ratio, binomial(S::UMajority, S::Q, parts.ratio, substitute, parts.majority)]);
            lines.push(line(S::Ta, false, &manager_down, parts.away_hours));
            approximate(&mut lines, &|leaf| {
                let takeovers = over(plus(leaf(S::Tl), leaf(S::Tp)), cycle(leaf));
                let all = power(brackets(over(leaf(S::R), plus(number("1"), leaf(S::R)))), leaf(S::N));
                let outlasts = over(leaf(S::Ta), plus(leaf(S::Ta), leaf(S::Tl)));
                plus(plus(takeovers, all), times(leaf(S::UMajority), outlasts))
            });
        }
        Architecture::Pool => {
            let last = Math::Numbered(S::P, "n");
            lines.extend([ratio, birth_death_ratio(Some(S::Gamma))]);
            let left = Math::Symbol(u);
            lines.push(Line { left, near: false, symbols: last, numbers: None, result: Some(parts.own) });
        }
    }
    if beta {
        let total = |leaf: &Leaf| {
            let common = times(leaf(S::Beta), leaf(S::Mttr));
            let common = over(common.clone(), plus(leaf(S::Mttf), common));
            plus(leaf(S::UOwn), times(brackets(minus(number("1"), leaf(S::UOwn))), common))
        };
        let result = parts.approximation().unwrap_or(answer.availability.down);
        lines.push(line(S::U, parts.classroom.is_some(), &total, Some(result)));
    }
    lines
}

/// Builds the availability of a series: the product of its parts' availabilities.
fn series(inputs: &Inputs, answer: &Answer) -> Line {
    let part = |up: Math, down: Math| over(up.clone(), plus(up, down));
    let input_pairs = [(Input::Mttf, Input::Mttr), (Input::Mttf2, Input::Mttr2), (Input::Mttf3, Input::Mttr3)];
    let mut numbers = Vec::new();
    for (up, down) in input_pairs {
        if !numbers.is_empty() {
            numbers.push(Math::Op("·"));
        }
        let [up, down] = [inputs.up_hours(up), inputs.hours(down)].map(|hours| Math::Number(digits(hours, 4)));
        numbers.push(part(up, down));
    }
    let ends = Box::new([row([Math::Op("i"), Math::Op("="), number("1")]), number("3")]);
    let [up, down] = [Symbol::Mttf, Symbol::Mttr].map(|symbol| Math::Numbered(symbol, "i"));
    Line {
        left: Math::Symbol(Symbol::A),
        near: false,
        symbols: row([Math::Big("∏", ends), part(up, down)]),
        numbers: Some(row(numbers)),
        result: Some(answer.availability.up),
    }
}

/// Builds the birth-death recurrence: the ratio of the probabilities that j and j − 1 nodes are down.
fn birth_death_ratio(gamma: Option<Symbol>) -> Line {
    use Symbol as S;
    let up = || plus(minus(Math::Symbol(S::N), Math::Symbol(S::J)), number("1"));
    let stress = gamma.map(|gamma| power(brackets(over(Math::Symbol(S::N), up())), Math::Symbol(gamma)));
    let rate = times(brackets(up()), Math::Symbol(S::R));
    let rate = stress.into_iter().fold(rate, times);
    let crews = row([Math::Op("min"), brackets(row([Math::Symbol(S::J), Math::Op(","), Math::Symbol(S::M)]))]);
    let left = over(Math::Symbol(S::P), Math::Numbered(S::P, "j−1"));
    Line { left, near: false, symbols: over(rate, crews), numbers: None, result: None }
}

/// Builds the probability that fewer than k nodes are up.
fn tail(left: Symbol, substitute: impl Fn(Symbol) -> Math, result: Option<f64>) -> Line {
    use Symbol as S;
    let sum = |leaf: &Leaf| {
        let from =
            row([Math::Symbol(S::J), Math::Op("="), leaf(S::N), Math::Op("−"), leaf(S::K), Math::Op("+"), number("1")]);
        row([Math::Big("∑", Box::new([from, leaf(S::N)])), Math::Symbol(S::P)])
    };
    Line { left: Math::Symbol(left), near: false, symbols: sum(&Math::Symbol), numbers: Some(sum(&substitute)), result }
}

/// Builds the probability that fewer than k independent machines are up. Each is down r/(1 + r) of the time.
fn binomial(left: Symbol, count: Symbol, ratio: f64, substitute: impl Fn(Symbol) -> Math, result: Option<f64>) -> Line {
    use Symbol as S;
    let sum = |n: Math, k: Math, r: Math| {
        let from = row([Math::Symbol(S::J), Math::Op("="), n.clone(), Math::Op("−"), k, Math::Op("+"), number("1")]);
        let choose = Math::Choose(Box::new([n.clone(), Math::Symbol(S::J)]));
        let each = over(power(r.clone(), Math::Symbol(S::J)), power(brackets(plus(number("1"), r)), n.clone()));
        row([Math::Big("∑", Box::new([from, n])), choose, each])
    };
    let r = Math::Number(digits(ratio, 4));
    let symbols = sum(Math::Symbol(count), Math::Symbol(S::K), Math::Symbol(S::R));
    Line {
        left: Math::Symbol(left),
        near: false,
        symbols,
        numbers: Some(sum(substitute(count), substitute(S::K), r)),
        result,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_architecture_has_a_formula_with_numbers() {
        for architecture in Architecture::ALL {
            for (beta, crews) in [(0.0, 1.0), (0.1, 2.0), (0.0, 3.0)] {
                let mut inputs = Inputs::of(architecture);
                inputs.set(Input::CommonCause, beta);
                inputs.set(Input::Crews, crews);
                let answer = inputs.answer().expect("valid");
                let lines = formula(&inputs, &answer);
                let last = lines.last().expect("a line");
                let is_total = matches!(last.left, Math::Symbol(Symbol::A | Symbol::U));
                assert!(is_total, "{architecture:?}: {}", last.left.text());
                let (result, a) = (last.result.expect("a result"), answer.availability);
                let exact = if last.left == Math::Symbol(Symbol::A) { a.up } else { a.down };
                assert!(
                    (result / exact - 1.0).abs() < if last.near { 0.05 } else { 1e-9 },
                    "{architecture:?}: {result}"
                );
                for symbol in symbols(&lines) {
                    let runs = matches!(symbol, Symbol::P | Symbol::J);
                    assert!(runs || symbol.value(&inputs, &answer).is_some(), "{architecture:?}: {symbol:?}");
                }
            }
        }
    }

    #[test]
    fn a_formula_has_a_plain_text_form() {
        let inputs = Inputs::of(Architecture::Failover);
        let lines = formula(&inputs, &inputs.answer().expect("valid"));
        assert_eq!(lines[0].symbols.text(), "MTTR/MTTF");
        assert_eq!(lines[2].symbols.text(), "Tf/(MTTF + MTTR) + U2");
    }
}
