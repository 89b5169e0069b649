//! Finds a Makefile's comparisons that print no verdict. Beside named tests, they are worth almost nothing.

use lectern_frontend::text::count;

use crate::contracts::bundle::Bundle;
use crate::contracts::text_of;

/// The programs that compare a program's output with the expected one.
const COMPARERS: [&str; 2] = ["diff", "cmp"];
/// What a step may print when it passes, besides `ok`. A colour's escape code may touch these words.
const VERDICTS: [&str; 5] = ["pass", "correct", "success", "✓", "✔"];
/// Words in the names of targets that run tests.
const TEST_TARGETS: [&str; 3] = ["test", "check", "grade"];

/// Warns if work that fails every such comparison would lose only one test.
pub(crate) fn warning(bundle: &Bundle) -> Option<String> {
    let project = bundle.contract.project()?;
    let tests = bundle.expected_tests()?.0.len();
    if tests < 2 || !project.short_command().starts_with("make") {
        return None;
    }

    let makefiles = bundle.files.paths().filter(|path| project.is_manifest(path));
    let steps: usize = makefiles.map(|path| count_silent(&text_of(bundle.folder(), path))).sum();

    (steps > 0).then(|| {
        format!(
            "Warning: the Makefile has {} without a verdict, so work that fails there may still pass {} of {tests} tests. \
             To count a step, end it with `&& echo PASS: NAME || echo FAIL: NAME`.",
            count(steps, "`diff` or `cmp` step", "`diff` or `cmp` steps"),
            tests - 1
        )
    })
}

/// Counts the comparisons in test rules that no verdict follows. See "Rule Syntax" in GNU make's manual.
pub(crate) fn count_silent(makefile: &str) -> usize {
    let joined = makefile.replace("\r\n", "\n").replace("\\\n", " ");
    let mut lines = joined.lines().filter(|line| !line.trim().is_empty() && !line.trim().starts_with('#')).peekable();

    let mut is_test_rule = false;
    let mut silent = 0;
    while let Some(line) = lines.next() {
        if !line.starts_with('\t') {
            let targets = line.split_once(':').map_or("", |(targets, _)| targets);
            is_test_rule = TEST_TARGETS.iter().any(|name| targets.contains(name));
            continue;
        }

        let has_verdict = prints_verdict(line) || lines.peek().is_some_and(|next| prints_verdict(next));
        silent += usize::from(is_test_rule && compares(line) && !has_verdict);
    }
    silent
}

fn prints_verdict(line: &str) -> bool {
    let Some((_, printed)) = line.split_once("echo ").or_else(|| line.split_once("printf ")) else { return false };
    let printed = printed.to_lowercase();
    let has_ok = printed.split(|it: char| !it.is_alphabetic()).any(|word| word == "ok");
    line.starts_with('\t') && (has_ok || VERDICTS.iter().any(|verdict| printed.contains(verdict)))
}

/// Returns true if one of a line's commands is a comparison.
fn compares(line: &str) -> bool {
    let mut first_words = line.split(['|', ';', '&']).filter_map(|command| command.split_whitespace().next());
    first_words.any(|word| COMPARERS.contains(&word.trim_start_matches(['@', '-'])))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_comparisons_without_a_verdict() {
        for (makefile, expected) in [
            ("test: game\n\t./game >out\n\tdiff -q out right\n\n\t./game | cmp - right\n", 2),
            ("test:\n\tdiff out right\n\t@echo Running the token test\n", 1),
            ("check:\r\n\t@diff out right\r\n", 1),
            ("test:\n\tdiff out right \\\n\t  && echo PASS: game\n", 0),
            ("test:\n\tdiff out right\n\t@echo PASS: game\n", 0),
            ("test:\n\t./diff_test\nstyle:\n\tdiff a.c a.formatted\n", 0),
        ] {
            assert_eq!(count_silent(makefile), expected, "{makefile}");
        }
    }
}
