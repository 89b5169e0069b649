//! Finds and evaluates calculations in a question, such as `85-77`, "the product of 9 and 8" or "how many times 4 goes
//! into 6".

use lectern_proto::fingerprint::{Number, format_number, numbers};

/// An operation on two numbers, written with words or symbols.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Operation {
    Plus,
    Minus,
    Times,
    Divide,
    /// The second number divided by the first: "4 goes into 6".
    GoesInto,
    /// The larger number minus the smaller.
    Difference,
    /// The second number minus the first: "subtract 25 from 31".
    SubtractFrom,
    /// The second number divided by the first: "what times 3 is 24".
    MissingFactor,
}

/// Returns the distinct results of all calculations in a text.
pub(super) fn results(text: &str) -> Vec<String> {
    let found = numbers(text);
    let mut results = Vec::new();
    for pair in found.windows(2) {
        let [first, second] = pair else { continue };
        let (Ok(a), Ok(b)) = (first.value.parse::<f64>(), second.value.parse::<f64>()) else { continue };
        let Some(operation) = parse_operation(text, first, second) else { continue };
        for value in compute(operation, a, b) {
            let value = format_number(value);
            if !results.contains(&value) {
                results.push(value);
            }
        }
    }
    results
}

fn compute(operation: Operation, a: f64, b: f64) -> Vec<f64> {
    // For a division, the whole-number quotient also counts as a result.
    let ratio = |a: f64, b: f64| if b == 0.0 { Vec::new() } else { vec![a / b, (a / b).floor()] };
    match operation {
        Operation::Plus => vec![a + b],
        Operation::Minus => vec![a - b],
        Operation::Times => vec![a * b],
        Operation::Divide => ratio(a, b),
        Operation::GoesInto => ratio(b, a),
        Operation::Difference => vec![(a - b).abs()],
        Operation::SubtractFrom => vec![b - a],
        Operation::MissingFactor => ratio(b, a).into_iter().take(1).collect(),
    }
}

fn parse_operation(text: &str, first: &Number, second: &Number) -> Option<Operation> {
    let between: String = text[first.end..second.start].trim().trim_end_matches('$').trim().to_lowercase();
    let before = text[..first.start].trim_end().trim_end_matches('$').trim_end().to_lowercase();
    match without_unit(&between) {
        "+" | "plus" | "added to" => return Some(Operation::Plus),
        "-" | "–" | "−" | "minus" => return Some(Operation::Minus),
        "*" | "x" | "×" | "times" | "multiplied by" | "multiply by" => return Some(Operation::Times),
        "/" | "÷" | "divided by" | "divide by" => return Some(Operation::Divide),
        "is" | "equals" | "makes" if before.ends_with("what times") => return Some(Operation::MissingFactor),
        _ => {}
    }
    let joined = matches!(between.as_str(), "and" | "to");
    let preceded_by = |words: &[&str]| joined && words.iter().any(|word| before.ends_with(word));
    if preceded_by(&["sum of", "add", "adding"]) {
        Some(Operation::Plus)
    } else if preceded_by(&["product of"]) {
        Some(Operation::Times)
    } else if preceded_by(&["difference between", "difference of"]) {
        Some(Operation::Difference)
    } else if between == "from" && before.ends_with("subtract") {
        Some(Operation::SubtractFrom)
    } else if between.contains("go") && between.split_whitespace().any(|word| matches!(word, "in" | "into")) {
        Some(Operation::GoesInto)
    } else {
        None
    }
}

/// Strips the first number's unit from the text between two numbers: `centimetres -` becomes `-`.
fn without_unit(between: &str) -> &str {
    let Some((unit, sign)) = between.split_once(char::is_whitespace) else { return between };
    let sign = sign.trim();
    let is_sign = !sign.is_empty() && sign.chars().all(|c| "+-–−*×/÷".contains(c));
    if is_sign && unit.chars().all(char::is_alphabetic) { sign } else { between }
}
