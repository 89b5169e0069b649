//! Renders superscripts and subscripts as plain text: `2¹⁰`, `H₂O`, `x^(n+1)`, `1st`.

use super::tree::Node;

/// Characters that have a Unicode superscript form, in the same order as `SUPERSCRIPTS` and `SUBSCRIPTS`.
const NORMAL: &str = "0123456789+-−=()n";
const SUPERSCRIPTS: &str = "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁼⁽⁾ⁿ";
/// The subscript forms. This omits `n`, whose subscript is not widely supported.
const SUBSCRIPTS: &str = "₀₁₂₃₄₅₆₇₈₉₊₋₋₌₍₎";
/// Ordinal suffixes, as in `1st`. They are written as normal text rather than as exponents. The suffixes `a` and
/// `e` are left out, because they are also common exponents.
const ORDINALS: [&str; 10] = ["st", "nd", "rd", "th", "er", "re", "ère", "ème", "o", "ª"];

/// Whether text is a superscript or a subscript.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Script {
    Super,
    Sub,
}

/// Appends `text` to `line` as a superscript or subscript. Falls back to `^` or `_` if there is no Unicode form.
pub(super) fn push(line: &mut String, script: Script, text: &str) {
    let text = text.trim();
    let small = if script == Script::Super { SUPERSCRIPTS } else { SUBSCRIPTS };
    let in_small = |c: char| NORMAL.chars().zip(small.chars()).find(|(normal, _)| *normal == c).map(|(_, small)| small);
    if let Some(small) = text.chars().map(in_small).collect::<Option<String>>() {
        *line += &small;
    } else if script == Script::Super && line.ends_with(|c: char| c.is_ascii_digit()) && ORDINALS.contains(&text) {
        *line += text;
    } else {
        line.push(if script == Script::Super { '^' } else { '_' });
        let is_single_term =
            text.chars().all(char::is_alphanumeric) && (script == Script::Sub || text.chars().count() == 1);
        if is_single_term {
            *line += text;
        } else {
            line.extend(["(", text, ")"]);
        }
    }
}

/// Returns true if `line` ends with a script like `^x`, which a following letter or digit would seem to continue.
pub(super) fn is_open(line: &str) -> bool {
    let line = line.trim_end_matches(['*', '_']);
    let is_full_size = |c: char| c.is_alphanumeric() && !SUPERSCRIPTS.contains(c) && !SUBSCRIPTS.contains(c);
    let before = line.trim_end_matches(is_full_size);
    before.len() < line.len() && before.ends_with(['^', '_'])
}

/// Appends a space if `nodes[at]` would seem to continue a script in the node before it.
pub(super) fn separate(line: &mut String, nodes: &[Node], at: usize) {
    if nodes[..at].last().is_some_and(ends_with_script) && starts_with_word(&nodes[at]) && is_open(line) {
        line.push(' ');
    }
}

fn ends_with_script(node: &Node) -> bool {
    let Node::Element(element) = node else { return false };
    matches!(&*element.name, "sup" | "sub") || element.children.last().is_some_and(ends_with_script)
}

fn starts_with_word(node: &Node) -> bool {
    match node {
        Node::Text(text) => text.starts_with(char::is_alphanumeric),
        Node::Element(element) => {
            !matches!(&*element.name, "sup" | "sub") && element.children.first().is_some_and(starts_with_word)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renders_superscripts_and_subscripts() {
        for (before, script, text, written) in [
            ("2", Script::Super, "10", "2¹⁰"),
            ("x", Script::Super, " -1 ", "x⁻¹"),
            ("x", Script::Super, "n+k", "x^(n+k)"),
            ("e", Script::Super, "x", "e^x"),
            ("2", Script::Super, "e", "2^e"),
            ("21", Script::Super, "st", "21st"),
            ("A", Script::Super, "T", "A^T"),
            ("H", Script::Sub, "2", "H₂"),
            ("x", Script::Sub, "i", "x_i"),
            ("x", Script::Sub, "i,j", "x_(i,j)"),
            ("x", Script::Super, "", "x"),
        ] {
            let mut line = before.to_owned();
            push(&mut line, script, text);
            assert_eq!(line, written);
        }
    }
}
