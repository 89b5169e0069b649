//! Separates TAP results from what Perl's `prove --verbose` says about them. See <https://perldoc.perl.org/prove>.

/// Returns true if `output` has the summary of `prove`.
fn has_summary(output: &str) -> bool {
    output.contains("\nFiles=") && output.contains("\nResult: ")
}

/// Removes the `ok` after each file that passes. It would count as one more test.
pub(crate) fn without_file_verdicts(output: &str) -> String {
    if has_summary(output) { output.replace("\nok\n", "\n") } else { output.to_owned() }
}

/// Returns true if every program succeeded, but other output kept `prove` from finding their results.
pub(crate) fn has_only_parse_errors(output: &str) -> bool {
    has_summary(output) && output.contains("\n  Parse errors: ") && !output.contains("\n  Non-zero ")
}

#[cfg(test)]
mod tests {
    use super::*;

    const SUMMARY: &str = "\nFiles=1, Tests=1\nResult: FAIL";

    #[test]
    fn verdict_on_a_file_is_no_test() {
        assert_eq!(without_file_verdicts(&format!("ok 1\n1..1\nok{SUMMARY}")), format!("ok 1\n1..1{SUMMARY}"));
        assert_eq!(without_file_verdicts("ok 1\nok\n"), "ok 1\nok\n");
    }

    #[test]
    fn crash_is_more_than_a_parse_error() {
        let garbled = format!("x=1ok 1\n  Parse errors: Bad plan.{SUMMARY}");

        assert!(has_only_parse_errors(&garbled));
        assert!(!has_only_parse_errors(&format!("\n  Non-zero exit status: 1\n{garbled}")));
    }
}
