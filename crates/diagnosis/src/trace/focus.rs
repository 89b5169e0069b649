//! Finds the step at which a test's wrong result appeared.

use super::{End, Kind, Step, Trace};
use crate::Comparison;
use crate::comparison::leading_lines;

impl Trace {
    /// Sets the focus: the crash, the endless loop, the first wrong output, or the last result that the test got.
    /// `test_output` is the failed test's message.
    pub fn find_focus(&mut self, test_output: &str) {
        let found = match self.end {
            End::Crashed => self.steps.iter().rposition(|step| step.kind == Kind::Error),
            End::Stopped => None,
            End::Finished => self.last_result().or_else(|| self.first_wrong_output(test_output)),
        };
        self.focus = found.unwrap_or(self.steps.len().saturating_sub(1));
    }

    /// If a test called the student's functions, returns the end of the last call. A test ends at its first failure.
    fn last_result(&self) -> Option<usize> {
        let is_test_call = |step: &Step| step.kind == Kind::Call && step.depth == 1 && !step.name.is_empty();
        self.steps.iter().any(is_test_call).then(|| self.steps.len() - 1)
    }

    /// Returns the step that printed the first word that the test doesn't expect. Returns `None` if output is missing.
    fn first_wrong_output(&self, test_output: &str) -> Option<usize> {
        let printing: Vec<usize> = (0..self.steps.len()).filter(|at| !self.steps[*at].output.is_empty()).collect();
        let comparison = Comparison::parse(test_output);
        let Some(expected) = comparison.and_then(|comparison| comparison.expected_text(comparison.actual)) else {
            return printing.last().copied();
        };

        // Many tests ignore prompts and greetings.
        let outputs: Vec<&str> = printing.iter().map(|at| &*self.steps[*at].output).collect();
        let first_lines: Vec<&str> = outputs.iter().map(|output| output.lines().next().unwrap_or_default()).collect();
        let is_from_start = outputs.first().is_some_and(|first| expected.starts_with(first.trim()));
        let start = if is_from_start { 0 } else { leading_lines(&first_lines, expected.lines().next()?) };

        let mut rest = expected.as_str();
        for (at, output) in printing.iter().zip(outputs).skip(start) {
            for word in output.split_whitespace() {
                match rest.trim_start().strip_prefix(word) {
                    // A `1` is not the start of an expected `15`.
                    Some(after) if !(output.ends_with('\n') && after.starts_with(char::is_alphanumeric)) => {
                        rest = after;
                    }
                    _ => return Some(*at),
                }
            }
        }

        // If all words are there, the spacing is wrong.
        if rest.trim().is_empty() { printing.get(start).copied() } else { None }
    }
}
