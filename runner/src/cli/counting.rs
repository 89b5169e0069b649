//! Shows the instructor what Lectern has taken for a project's tests, so that a wrong guess is seen before it grades.

use lectern_bundle::expected_tests::{ExpectedTest, ExpectedTests};
use lectern_bundle::results::{Results, Scores};
use lectern_bundle::test_files::name_some;
use lectern_text as text;

/// The number of names for a test tool, whose report leaves no doubt.
const MAX_NAMED: usize = 4;
/// The length of each list, for tests that Lectern had to find itself.
const MAX_LISTED: usize = 30;
/// The number of lines that are shown of the solution's output.
const LAST_LINES: usize = 8;
const MAX_LINE_BYTES: usize = 200;

/// Describes the tests of the solution's run, whose output is `log`.
pub fn describe(tests: &ExpectedTests, results: &Results, log: &str) -> String {
    let lines = match results {
        Results::Tool => vec![names(tests)],
        Results::Scores(scores) => own_scores(tests, scores),
        Results::Lines { ignored } => {
            let mut lines = list("Counted, for one point each:", tests.0.iter().map(passing_line));
            lines.extend(list("Not counted:", ignored.iter().cloned()));
            lines
        }
        Results::ExitCode { .. } => {
            let mut last: Vec<&str> =
                log.lines().rev().filter(|line| !line.trim().is_empty()).take(LAST_LINES).collect();
            last.reverse();
            let shortened = last.into_iter().map(|line| line[..line.floor_char_boundary(MAX_LINE_BYTES)].to_owned());

            let mut lines = vec![format!("The only result is the exit code of `{}`.", names(tests))];
            lines.extend(list("The solution's output ends with:", shortened));
            lines
        }
    };
    lines.iter().map(|line| text::clean(&line.replace('\t', "  "))).collect::<Vec<_>>().join("\n")
}

fn names(tests: &ExpectedTests) -> String {
    let names: Vec<&str> = tests.0.iter().take(MAX_NAMED).map(|test| test.name.as_str()).collect();
    let more = if tests.0.len() > MAX_NAMED { ", …" } else { "" };
    format!("{}{more}", names.join(", "))
}

fn passing_line(test: &ExpectedTest) -> String {
    if test.fails.is_empty() { test.passes.clone() } else { format!("{}  (fails as `{}`)", test.passes, test.fails) }
}

fn own_scores(tests: &ExpectedTests, scores: &Scores) -> Vec<String> {
    let describe = |test: &ExpectedTest| {
        let hiding = if test.visibility.is_empty() { String::new() } else { format!(", {}", test.visibility) };
        format!("{}: {}{hiding}", test.name, text::with_points(test.points()))
    };
    let mut lines =
        list(&format!("Your own scores count, from {}:", scores.describe_place()), tests.0.iter().map(describe));

    let unweighted: Vec<&str> = tests.0.iter().filter(|test| test.points() == 0).map(|test| &*test.name).collect();
    if !unweighted.is_empty() && unweighted.len() < tests.0.len() {
        lines.push(format!("Any points for these are extra credit: {}.", name_some(&unweighted)));
    }
    lines
}

/// Returns a heading with its first items, or nothing if there are none.
fn list(heading: &str, items: impl ExactSizeIterator<Item = String>) -> Vec<String> {
    let count = items.len();
    let mut lines: Vec<String> = items.take(MAX_LISTED).map(|item| format!("  {item}")).collect();
    if count > MAX_LISTED {
        lines.push(format!("  and {} more", count - MAX_LISTED));
    }
    if count > 0 {
        lines.insert(0, heading.into());
    }
    lines
}
