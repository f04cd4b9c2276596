//! The formula of a block diagram: one line per group, innermost first.

use ha_lab_text::calculator::digits;
use ha_lab_theory::blocks::{Answer, Block, Kind};
use ha_lab_theory::explore::Symbol;

use crate::calculator::formula::{Line, Math};

/// Maximum number of factors that are written out. Longer products get an ellipsis.
const MAX_FACTORS: usize = 5;

fn row(parts: impl IntoIterator<Item = Math>) -> Math {
    Math::Row(parts.into_iter().collect())
}

/// Returns the formula: the unavailability of a part, then of each group, and finally of the whole diagram.
pub fn formula(root: &Block, answer: &Answer) -> Vec<Line> {
    let symbol_of = |symbol| Math::Symbol(symbol);
    let cycle = row([symbol_of(Symbol::Mttf), Math::Op("+"), symbol_of(Symbol::Mttr)]);
    let part = Math::Over(Box::new([symbol_of(Symbol::Mttr), cycle]));
    let left = Math::Numbered(Symbol::U, "i");
    let mut lines = vec![Line { left, near: false, symbols: part, numbers: None, result: None }];
    push_groups(root, answer, &mut Vec::new(), &mut lines);
    lines
}

fn push_groups(block: &Block, answer: &Answer, path: &mut Vec<usize>, lines: &mut Vec<Line>) {
    for (index, child) in block.blocks().iter().enumerate() {
        path.push(index);
        push_groups(child, answer, path, lines);
        path.pop();
    }
    let Some(index_in_answer) = answer.place(path).filter(|_| block.is_group()) else { return };
    let left = if path.is_empty() { Math::Symbol(Symbol::U) } else { Math::Of(Symbol::U, subscript(block, path)) };
    let inside: Vec<(Math, Math)> = block
        .blocks()
        .iter()
        .enumerate()
        .filter_map(|(index, child)| {
            let at: Vec<usize> = path.iter().copied().chain([index]).collect();
            let down = answer.blocks[answer.place(&at)?].availability.down;
            Some((Math::Of(Symbol::U, subscript(child, &at)), Math::Number(digits(down, 4))))
        })
        .collect();
    let (symbols, numbers): (Vec<_>, Vec<_>) = inside.into_iter().unzip();
    let (needed, n) = (block.needed(), block.blocks().len());
    let are_identical = block.blocks().windows(2).all(|pair| pair[0].kind == pair[1].kind);
    let (symbols, numbers) = match &block.kind {
        _ if needed == n => (series(symbols), Some(series(numbers))),
        Kind::Parallel { .. } if needed == 1 => (product(symbols), Some(product(numbers))),
        _ if are_identical => {
            let down = numbers.into_iter().next().unwrap_or(Math::Op(""));
            let name = symbols.into_iter().next().unwrap_or(Math::Op(""));
            (binomial(&name, needed, n), Some(binomial(&down, needed, n)))
        }
        _ => (k_of_n(needed, n), None),
    };
    let result = Some(answer.blocks[index_in_answer].availability.down);
    lines.push(Line { left, near: false, symbols, numbers, result });
}

/// Returns a block's subscript: its name, or its position if it has none.
fn subscript(block: &Block, path: &[usize]) -> String {
    if block.name.is_empty() {
        path.iter().map(|index| (index + 1).to_string()).collect::<Vec<_>>().join(".")
    } else {
        block.name.clone()
    }
}

/// Builds a product, with an ellipsis if it has more than `MAX_FACTORS` factors.
fn product(mut factors: Vec<Math>) -> Math {
    if factors.len() > MAX_FACTORS {
        let last = factors.pop();
        factors.truncate(MAX_FACTORS - 2);
        factors.push(Math::Op("…"));
        factors.extend(last);
    }
    let mut parts = Vec::new();
    for factor in factors {
        if !parts.is_empty() {
            parts.push(Math::Op("·"));
        }
        parts.push(factor);
    }
    row(parts)
}

/// Builds the unavailability of a series: one minus the product of the availabilities.
fn series(downs: Vec<Math>) -> Math {
    if let [only] = downs.as_slice() {
        return only.clone();
    }
    let one = || Math::Number("1".into());
    let up = |down: Math| row([Math::Op("("), one(), Math::Op("−"), down, Math::Op(")")]);
    row([one(), Math::Op("−"), product(downs.into_iter().map(up).collect())])
}

/// Builds the probability that more than n − k of n identical blocks are down.
fn binomial(down: &Math, needed: usize, n: usize) -> Math {
    let number = |value: usize| Math::Number(value.to_string());
    let j = || Math::Symbol(Symbol::J);
    let from = row([j(), Math::Op("="), number(n - needed + 1)]);
    let choose = Math::Choose(Box::new([number(n), j()]));
    let up = row([Math::Op("("), number(1), Math::Op("−"), down.clone(), Math::Op(")")]);
    let rest = row([number(n), Math::Op("−"), j()]);
    row([
        Math::Big("∑", Box::new([from, number(n)])),
        choose,
        Math::Power(Box::new([down.clone(), j()])),
        Math::Power(Box::new([up, rest])),
    ])
}

/// Builds the probability that fewer than k of n different blocks are up.
fn k_of_n(needed: usize, n: usize) -> Math {
    let number = |value: usize| Math::Number(value.to_string());
    let event =
        row([Math::Symbol(Symbol::N), Math::Op("−"), Math::Symbol(Symbol::J), Math::Op("<"), Math::Symbol(Symbol::K)]);
    row([
        Math::Op("P"),
        Math::Op("("),
        event,
        Math::Op(")"),
        Math::Op(","),
        Math::Symbol(Symbol::K),
        Math::Op("="),
        number(needed),
        Math::Op(","),
        Math::Symbol(Symbol::N),
        Math::Op("="),
        number(n),
    ])
}

#[cfg(test)]
mod tests {
    use ha_lab_text::Lang;

    use super::*;
    use crate::calculator::blocks::example;

    #[test]
    fn the_formula_lists_inner_groups_first() {
        let root = example(Lang::En);
        let lines = formula(&root, &root.answer().expect("valid"));
        let texts: Vec<_> =
            lines.iter().map(|line| format!("{} = {}", line.left.text(), line.symbols.text())).collect();
        assert_eq!(texts[1], "U[Load balancers] = U[Load balancer 1] · U[Load balancer 2]");
        assert!(texts[2].starts_with("U[Application] = ∑(j = 2…3) C(3, j)"), "{}", texts[2]);
        assert!(texts[3].starts_with("U = 1 − (1 − U[Load balancers]) · (1 − U[Application])"), "{}", texts[3]);
        assert_eq!(lines[3].result, Some(root.answer().expect("valid").availability.down));
        let many = Block::series("", vec![Block::part("", 10.0, 1.0); 9]);
        let lines = formula(&many, &many.answer().expect("valid"));
        assert_eq!(lines[1].symbols.text(), "1 − (1 − U[1]) · (1 − U[2]) · (1 − U[3]) ·  …  · (1 − U[9])");
    }
}
