//! Shows the instructor what Lectern has taken for the tests, so that a wrong guess is seen before it grades.

use lectern_frontend::bundle::expected_tests::ExpectedTest;
use lectern_frontend::bundle::results::Results;
use lectern_frontend::text;
use lectern_runner::{Bundle, Report};

/// The length of each list. `test show` has the whole sheet.
const MAX_LISTED: usize = 30;
/// The number of lines that are shown of the solution's output.
const LAST_LINES: usize = 8;
const MAX_LINE_BYTES: usize = 200;

/// Describes the tests in the `report` of the solution's run.
pub fn describe(bundle: &Bundle, report: &Report) -> String {
    let plan = bundle.plan();
    let tests = plan.tests.map_or_default(|tests| tests.0);
    let sheet = bundle.describe_sheet(report).into_iter();

    let lines = match &plan.results {
        Results::Tool => shortened(sheet),
        Results::Scores(scores) => list(&format!("Your own scores count, from {}:", scores.describe_place()), sheet),
        Results::Lines { ignored } => {
            let mut lines = list("Counted:", tests.iter().map(passing_line));
            lines.extend(list("Not counted:", ignored.iter().cloned()));
            lines.extend(list("Points:", sheet));
            lines
        }
        Results::ExitCode { .. } => {
            let mut last: Vec<&str> =
                report.log.lines().rev().filter(|line| !line.trim().is_empty()).take(LAST_LINES).collect();
            last.reverse();
            let last = last.into_iter().map(|line| line[..line.floor_char_boundary(MAX_LINE_BYTES)].to_owned());

            let command = tests.first().map_or("", |test| &test.name);
            let mut lines = vec![format!("The only result is the exit code of `{command}`.")];
            lines.extend(list("The solution's output ends with:", last));
            lines
        }
    };
    lines.iter().map(|line| text::clean(&line.replace('\t', "  "))).collect::<Vec<_>>().join("\n")
}

fn passing_line(test: &ExpectedTest) -> String {
    if test.fails.is_empty() { test.passes.clone() } else { format!("{}  (fails as `{}`)", test.passes, test.fails) }
}

/// Returns a heading with its first items, or nothing if there are none.
fn list(heading: &str, items: impl ExactSizeIterator<Item = String>) -> Vec<String> {
    let items = shortened(items);
    let heading = (!items.is_empty()).then(|| heading.to_owned());
    heading.into_iter().chain(items.iter().map(|item| format!("  {item}"))).collect()
}

fn shortened(items: impl ExactSizeIterator<Item = String>) -> Vec<String> {
    let rest = items.len().saturating_sub(MAX_LISTED);
    items.take(MAX_LISTED).chain((rest > 0).then(|| format!("and {rest} more"))).collect()
}
