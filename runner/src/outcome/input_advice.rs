//! Explains why Python's `input()` fails in a test that imports the student's file.

/// pytest's error, whose advice only suits the person who starts pytest.
const PYTEST_ERROR: &str = "pytest: reading from stdin while output is captured!  Consider using `-s`.";
const END_OF_INPUT: &str = "EOFError: EOF when reading a line";
const NO_INPUT: &str = "input() was called, but this test types nothing.";
const AT_IMPORT: &str = "Your file calls input() as soon as the tests import it. Move the code that starts your \
                         program under this line:\n    if __name__ == \"__main__\":";

/// Returns a failure's output, with advice if the student's code waited for input.
pub(crate) fn add_to(output: &str) -> String {
    // A program that is started directly has one such frame. One that a test imports has the test's too.
    let top_level_frames = output.matches("in <module>").count();
    let is_at_import = if output.contains(PYTEST_ERROR) {
        top_level_frames > 0
    } else {
        top_level_frames > 1 && output.contains(END_OF_INPUT)
    };

    let output = output.replace(PYTEST_ERROR, NO_INPUT);
    if is_at_import { format!("{}\n{AT_IMPORT}", output.trim_end()) } else { output }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn advises_main_guard_only_for_imports() {
        for (frames, error, is_advised) in [
            ("hw.py:4: in <module>", PYTEST_ERROR, true),
            ("hw.py:2: in add", PYTEST_ERROR, false),
            ("\"test_hw.py\", line 1, in <module>\n\"hw.py\", line 4, in <module>", END_OF_INPUT, true),
            ("\"hw.py\", line 4, in <module>", END_OF_INPUT, false),
        ] {
            let shown = add_to(&format!("{frames}\n{error}"));

            assert_eq!(shown.contains("__main__"), is_advised, "{shown}");
            assert!(!shown.contains("`-s`"), "{shown}");
        }
    }
}
