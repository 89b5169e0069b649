//! Finds values that hand-written tests print for a reader, without a verdict.

use std::collections::{HashMap, HashSet, VecDeque};

use super::masks::{split, without_numbers};
use super::summaries::counts_tests;
use super::words::{Word, words};

/// A value this many lines from a failure probably explains it.
const NEARBY_LINES: usize = 3;
/// A single line that differs is probably a total or a random seed.
const MIN_CHANGES: usize = 2;

/// Returns a line of the `solution`'s output, and the same line with other numbers in the `starter`'s. No failure is
/// reported near it.
pub(crate) fn unchecked_change(solution: &str, starter: &str) -> Option<(String, String)> {
    let solution = split(solution);
    let starter = split(starter);
    let in_solution: HashSet<&String> = solution.iter().collect();
    let in_starter: HashSet<&String> = starter.iter().collect();

    let lost = solution.iter().filter(|line| !in_starter.contains(line) && is_value(line));
    let mut shapes: HashMap<String, VecDeque<&String>> = HashMap::new();
    for line in lost {
        shapes.entry(shape(line)).or_default().push_back(line);
    }

    let mut changes = Vec::new();
    for (at, line) in starter.iter().enumerate().filter(|(_, line)| !in_solution.contains(line)) {
        let Some(right) = shapes.get_mut(&shape(line)).and_then(VecDeque::pop_front) else { continue };
        let nearby = &starter[at.saturating_sub(NEARBY_LINES)..starter.len().min(at + NEARBY_LINES + 1)];
        if !nearby.iter().any(|line| words(line).any(Word::says_failed)) {
            changes.push((right.clone(), line.clone()));
        }
    }
    (changes.len() >= MIN_CHANGES).then(|| changes.swap_remove(0))
}

fn is_value(line: &str) -> bool {
    !counts_tests(line) && !words(line).any(Word::says_passed)
}

/// Returns a line without its numbers and their signs.
fn shape(line: &str) -> String {
    without_numbers(line).replace('-', "")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_values_without_a_verdict() {
        let solution = "size is 3\nposition is -1\npush: OK";
        let change = unchecked_change(solution, "size is 0\nposition is 0\npush: OK");
        assert_eq!(change, Some(("size is 3".into(), "size is 0".into())));

        for starter in ["size is 0\nposition is 0\npush: FAIL", "size is 0\nposition is -1", solution] {
            assert_eq!(unchecked_change(solution, starter), None, "{starter}");
        }
    }
}
