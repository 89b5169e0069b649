//! Finds the results that a submission's own output has torn apart or hidden.
//!
//! This looks only for the tests of the solution's run, so it never changes which tests there are.

use std::collections::BTreeMap;

/// The names of the expected tests, each with the number of tests that have it.
pub(super) type Names<'a> = BTreeMap<&'a str, usize>;

const MAX_NAME_BYTES: usize = 500;

/// Returns at most the last `max_bytes` of a line. Output without a line break comes before a result.
pub(super) fn tail(line: &str, max_bytes: usize) -> &str {
    &line[line.ceil_char_boundary(line.len().saturating_sub(max_bytes))..]
}

/// Starts a new line at each expected TAP result that follows other output.
pub(super) fn separate_tap(output: &str, expected: &Names) -> String {
    let is_expected = |rest: &str| {
        let name = rest.trim_start_matches(|letter: char| letter.is_ascii_digit()).trim().trim_start_matches("- ");
        expected.contains_key(name) || expected.contains_key(format!("Test {rest}").as_str())
    };

    let mut separated = String::new();
    for line in output.lines() {
        let is_tap = ["#", "ok ", "not ok "].iter().any(|start| line.trim_start().starts_with(start));
        let end = if is_tap { "" } else { tail(line, MAX_NAME_BYTES) };
        let result = end.match_indices("ok ").find(|(at, word)| is_expected(&end[at + word.len()..]));

        let noise = result.map_or("", |(at, _)| &line[..line.len() - end.len() + at]);
        let noise = noise.strip_suffix("not ").unwrap_or(noise);
        if !noise.is_empty() {
            separated.extend([noise, "\n"]);
        }
        separated.extend([&line[noise.len()..], "\n"]);
    }
    separated
}
