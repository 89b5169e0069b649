//! Reads a grader's total from the line that it printed for the solution, such as `Total: …/100`.

use fancy_regex::{Regex, escape};
use lectern_grading::points;

use crate::contracts::project::is_only_crash;

/// Stands for the score in a recorded line.
pub(crate) const BLANK: &str = "…";
const GAP: &str = r"(?:[ \t]|\.{2,})*";

/// Returns the score in `output`, unless the `line` is missing or has several different scores.
pub(crate) fn read(line: &str, output: &str) -> Option<i64> {
    let (before, after) = line.split_once(BLANK)?;
    let start = if before.starts_with(char::is_alphabetic) { r"\b" } else { "" };
    let gap = if after.is_empty() { "" } else { GAP };
    let form = format!(r"{start}{}{GAP}(-?[0-9]+(?:[.,][0-9]+)*){gap}{}([.,]?[0-9])?", loose(before), loose(after));
    let form = Regex::new(&form).ok()?;

    // Students' programs print `Score: 10` too. If a crash follows, the grader never got to its own line.
    let end = form.find_iter(output).flatten().last()?.end();
    if is_only_crash(&output[end..]) {
        return None;
    }

    // `…/100` is another line than `…/10`.
    let found = form.captures_iter(output).flatten().filter(|found| found.get(2).is_none());
    let mut scores = found.map(|found| to_points(&found[1]));
    let first = scores.next()??;
    scores.all(|other| other == Some(first)).then_some(first)
}

/// Returns a pattern for `text` with any spaces and rows of dots, because those often align the number.
fn loose(text: &str) -> String {
    let words = text.split_whitespace().flat_map(|word| word.split("..")).map(|word| word.trim_matches('.'));
    let words: Vec<_> = words.filter(|word| !word.is_empty()).map(escape).collect();
    words.join(GAP)
}

/// Reads a number with a decimal point or comma, and any number of decimals.
pub(crate) fn to_points(number: &str) -> Option<i64> {
    let number: f64 = number.replace(',', ".").parse().ok()?;
    let size = points::parse(&format!("{:.2}", number.abs())).ok()?;
    Some(if number < 0.0 { 0 } else { size })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_only_a_clear_total() {
        for (line, output, expected) in [
            ("Total: …/100", "x=1Subtotal: 3/100\n== Total:  85/100 ==", Some("85")),
            ("Score: …/10", "Score: 7,5/10\nScore: 70/100", Some("7.5")),
            ("Score: …/100.00", "Score: 66.66666666666667/100.00", Some("66.67")),
            ("TOTAL ..... …", "TOTAL ......  5pt\n1 failed", Some("5")),
            ("grade is …", "Your grade is 85%.", Some("85")),
            ("… of 20 points", "You get 13 of 20 points", Some("13")),
            ("Total: …/100", "Total: -5/100", Some("0")),
            ("Total: …/100", "Total: 100/100\nTotal: 40/100", None),
            ("Total: …/100", "Segmentation fault", None),
            ("Score: …", "High Score: 10\nTraceback (most recent call last):\nIndexError", None),
            ("Score: …", "Segmentation fault\nScore: 4", Some("4")),
            ("Score: …", "Score: 4\nTraceback (most recent call last):\nFAILED (errors=1)", Some("4")),
        ] {
            assert_eq!(read(line, output).map(points::format).as_deref(), expected, "{output}");
        }
    }
}
