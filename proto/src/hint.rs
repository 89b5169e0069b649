//! Shows the staff's answer to a test as a part of that test's hint.

use crate::v1::{TestAnswer, TestResult};

/// Starts the first line of a failed test's output, if the test has a hint. Runners write the same prefix.
pub const PREFIX: &str = "Hint from your instructor: ";

/// Adds each answer to the hint of its test, if that test failed.
pub fn add_answers(tests: &mut [TestResult], answers: &[TestAnswer]) {
    for test in tests.iter_mut().filter(|test| !test.passed) {
        if let Some(answer) = answers.iter().find(|answer| answer.test == test.name) {
            test.output = with_answer(&test.output, &answer.text);
        }
    }
}

/// Returns a failed test's output with `answer` at the end of its hint.
pub fn with_answer(output: &str, answer: &str) -> String {
    if !output.starts_with(PREFIX) {
        return format!("{PREFIX}{answer}\n{output}");
    }

    let (hint, rest) = output.split_once('\n').unwrap_or((output, ""));
    format!("{hint} From office hours: {answer}\n{rest}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answer_joins_hint_of_failed_test() {
        let test = |name: &str, passed, output: &str| TestResult {
            name: name.into(),
            passed,
            output: output.into(),
            ..TestResult::default()
        };
        let answer = |test: &str| TestAnswer { test: test.into(), text: "Use //.".into(), ..TestAnswer::default() };
        let hinted = format!("{PREFIX}Divide.\nwrong");
        let mut tests =
            [test("a", false, "wrong"), test("b", false, &hinted), test("c", true, ""), test("d", false, "")];

        add_answers(&mut tests, &["a", "b", "c"].map(answer));

        let first = format!("{PREFIX}Use //.\nwrong");
        let second = format!("{PREFIX}Divide. From office hours: Use //.\nwrong");
        assert_eq!(tests.map(|test| test.output), [first, second, String::new(), String::new()]);
    }
}
