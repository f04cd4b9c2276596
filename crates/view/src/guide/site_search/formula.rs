//! Writes a lesson's formula on one line of plain text.

use crate::lesson::tex::MathNode::{self, Element, Fence, Stack, Token};
use crate::lesson::tex::parse;

/// Returns a formula such as "MTTF / (MTTF + MTTR)", or its source if that is invalid.
pub(super) fn plain(tex: &str) -> String {
    parse(tex).map_or_else(|_| tex.to_owned(), |node| line(&node))
}

fn line(node: &MathNode) -> String {
    match node {
        Token("mo", sign) if !"()[]{},!".contains(sign.as_str()) => format!(" {sign} "),
        Token(_, text) | Fence(text) => text.clone(),
        Stack(parts) => parts.iter().map(line).collect::<Vec<_>>().join(", "),
        Element("msqrt", parts) => format!("√{}", operand(&parts[0])),
        Element(tag, parts) => {
            let signs: &[&str] = match *tag {
                "mfrac" => &["", " / "],
                "msup" | "mover" => &["", "^"],
                "msub" | "munder" | "msubsup" | "munderover" => &["", "_", "^"],
                _ => return parts.iter().map(line).collect(),
            };
            signs.iter().zip(parts).flat_map(|(sign, part)| [(*sign).to_owned(), operand(part)]).collect()
        }
    }
}

/// Puts brackets around a part of a fraction or a power, if it needs them.
fn operand(node: &MathNode) -> String {
    let text = line(node);
    let has_brackets = matches!(node, Element(_, parts) if matches!(parts[..], [Fence(_), .., Fence(_)]));
    if text.trim().contains(' ') && !has_brackets { format!("({text})") } else { text }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fractions_and_powers_keep_their_meaning() {
        assert_eq!(plain(r"\frac{\text{MTTF}}{\text{MTTF} + \text{MTTR}}"), "MTTF / (MTTF + MTTR)");
        assert_eq!(plain(r"A = 1 - \left(\frac{r}{f_1 + r}\right)^2"), "A = 1 − (r / (f_1 + r))^2");
        assert_eq!(plain(r"15 \times 2 = 30"), "15 × 2 = 30");
    }
}
