//! Converts `MathML` to a line of text. Uses the TeX annotation if there is one, and plain notation such as `(a + b)/2`
//! or `√(x)` otherwise.

use super::page::single_line;
use super::scripts::{self, Script};
use super::tree::{Element, Node};

pub(super) fn to_text(math: &Element) -> String {
    if let Some(tex) = tex(math) {
        return format!("${tex}$");
    }
    single_line(&math.elements().map(render_element).collect::<String>())
}

fn tex(element: &Element) -> Option<String> {
    if element.name == "annotation" && element.attribute("encoding").contains("tex") {
        let text = text_content(element);
        return (!text.is_empty()).then_some(text);
    }
    element.elements().find_map(tex)
}

fn text_content(element: &Element) -> String {
    let text = element.children.iter().filter_map(|child| match child {
        Node::Text(text) => Some(&**text),
        Node::Element(_) => None,
    });
    text.collect::<String>().trim().to_owned()
}

fn render_element(element: &Element) -> String {
    let parts: Vec<String> = element.elements().map(render_element).collect();
    match (&*element.name, &*parts) {
        ("mi" | "mn" | "mtext" | "ms", _) => text_content(element),
        ("mo", _) => operator(&text_content(element)),
        ("annotation" | "annotation-xml", _) => String::new(),
        ("mfrac", [above, below]) => format!("{}/{}", parenthesise(above), parenthesise(below)),
        ("msqrt", _) => format!("√({})", parts.concat().trim()),
        ("mroot", [of, degree]) => {
            with_scripts(String::new(), &[(Script::Super, degree)]) + &format!("√({})", of.trim())
        }
        ("msup" | "mover", [base, above]) => with_scripts(parenthesise(base), &[(Script::Super, above)]),
        ("msub" | "munder", [base, below]) => with_scripts(parenthesise(base), &[(Script::Sub, below)]),
        ("msubsup" | "munderover", [base, below, above]) => {
            with_scripts(parenthesise(base), &[(Script::Sub, below), (Script::Super, above)])
        }
        ("mfenced", _) => format!("({})", parts.join(", ")),
        ("mtr", _) => parts.join(", "),
        ("mtable", _) => format!("[{}]", parts.join("; ")),
        _ => parts.concat(),
    }
}

fn with_scripts(mut base: String, scripts: &[(Script, &String)]) -> String {
    for (script, text) in scripts {
        scripts::push(&mut base, *script, text);
    }
    if scripts::is_open(&base) {
        base.push(' ');
    }
    base
}

/// Formats an operator. Adds spaces around relations and `+`, and drops invisible operators such as implied
/// multiplication.
fn operator(text: &str) -> String {
    match text {
        "\u{2061}" | "\u{2062}" | "\u{2063}" | "\u{2064}" => String::new(),
        "=" | "<" | ">" | "≤" | "≥" | "≠" | "≈" | "→" | "+" | "∈" => format!(" {text} "),
        _ => text.to_owned(),
    }
}

/// Wraps the text in parentheses, unless it is a single number, name or symbol.
fn parenthesise(text: &str) -> String {
    let text = text.trim();
    let is_single_term = text.chars().all(|c| c.is_alphanumeric() || c == '.') || text.chars().count() == 1;
    if is_single_term { text.to_owned() } else { format!("({text})") }
}
