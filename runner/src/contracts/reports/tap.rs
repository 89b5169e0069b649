//! Parses reports in the Test Anything Protocol (TAP), with their indented subtests and YAML diagnostics.

use super::{Counting, POINT, clip, status};
use crate::contracts::size::check_tests;
use crate::outcome::results::{Status, Test};

/// A line that is indented further is no subtest.
const MAX_INDENT: usize = 32;
/// The fields of a diagnostic that don't help a student.
const NOISE: [&str; 11] = [
    "code",
    "duration_ms",
    "exitCode",
    "failureType",
    "location",
    "name",
    "operator",
    "severity",
    "signal",
    "tapError",
    "type",
];

/// Parses a TAP report. Tests that are planned but missing from the report count as failed.
pub fn tap(report: &str) -> Result<Vec<Test>, String> {
    tap_with(report, Counting::Subtests).map(|(tests, _)| tests)
}

/// Returns a report's tests, and the lines that belong to none of them, such as a compiler's errors.
pub(super) fn tap_with(report: &str, counting: Counting) -> Result<(Vec<Test>, String), String> {
    let mut parser = Parser { counting, plans: vec![None; MAX_INDENT + 1], ..Parser::default() };
    let mut titles: Vec<(usize, &str)> = Vec::new();
    let mut results = 0;
    let mut has_ended = false;

    let mut lines = report.lines().peekable();
    while let Some(line) = lines.next() {
        let (indent, text) = split_indent(line);
        if let Some(point) = Point::parse(text).filter(|it| indent == 0 || (it.has_number && indent <= MAX_INDENT)) {
            let mut diagnostic = Vec::new();
            let is_inside = |line: &&str| line.trim().is_empty() || split_indent(line).0 > indent;
            if lines.next_if(|line| is_inside(line) && line.trim() == "---").is_some() {
                diagnostic.extend(std::iter::from_fn(|| lines.next_if(is_inside)).take_while(|it| it.trim() != "..."));
            }

            results += 1;
            check_tests(if indent == 0 { parser.top.count + 1 } else { results })?;
            titles.retain(|(own, _)| *own < indent);
            has_ended = false;
            parser.add(indent, &point, &diagnostic);
        } else if let Some(count) = text.strip_prefix("1..") {
            if let Some(plan) = parser.plans.get_mut(indent) {
                *plan = count.split_whitespace().next().and_then(|count| count.parse().ok());
            }
            // What follows the plan at the end is a summary.
            has_ended = parser.top.count > 0 || !parser.nested.is_empty();
        } else if let Some(title) = text.strip_prefix("# Subtest: ").filter(|_| indent <= MAX_INDENT) {
            titles.retain(|(own, _)| *own < indent);
            titles.push((indent, title));
        } else if let (Some(comment), Some(test)) = (text.strip_prefix("# "), parser.last_test().filter(|_| !has_ended))
        {
            test.output.push_str(comment);
            test.output.push('\n');
        } else if !line.starts_with("TAP version") {
            parser.stray.push_str(line.strip_prefix("# ").unwrap_or(line));
            parser.stray.push('\n');
        }
    }

    parser.finish(&titles)
}

fn split_indent(line: &str) -> (usize, &str) {
    let text = line.trim_start_matches([' ', '\t']);
    (line.len() - text.len(), text)
}

/// A line with a result, such as `not ok 2 - divides # TODO`.
#[allow(clippy::struct_excessive_bools, reason = "they are separate parts of the line")]
struct Point<'a> {
    is_passed: bool,
    is_skipped: bool,
    is_todo: bool,
    /// An indented `ok` without a number is more likely something that the student's program printed.
    has_number: bool,
    name: &'a str,
}

impl<'a> Point<'a> {
    fn parse(text: &'a str) -> Option<Self> {
        let rest = text.strip_prefix("not ").unwrap_or(text).strip_prefix("ok")?;
        if !rest.is_empty() && !rest.starts_with(' ') {
            return None;
        }

        let (name, directive) = rest.split_once(" # ").unwrap_or((rest, ""));
        let directive = directive.to_ascii_uppercase();
        Some(Self {
            is_passed: text.starts_with("ok") && !directive.starts_with("SKIP"),
            is_skipped: directive.starts_with("SKIP"),
            is_todo: directive.starts_with("TODO"),
            has_number: name.trim_start().starts_with(|c: char| c.is_ascii_digit()),
            name: name.trim().trim_start_matches(|c: char| c.is_ascii_digit()).trim().trim_start_matches("- "),
        })
    }
}

/// The results that share an indentation and a parent.
#[derive(Default)]
struct Level {
    indent: usize,
    /// The number of results. One of them may stand for several `tests`.
    count: usize,
    tests: Vec<Test>,
}

#[derive(Default)]
struct Parser {
    counting: Counting,
    top: Level,
    /// The subtests whose parents are still to come, outermost first.
    nested: Vec<Level>,
    /// The number of results that are planned at each indentation.
    plans: Vec<Option<usize>>,
    stray: String,
}

impl Parser {
    fn last_test(&mut self) -> Option<&mut Test> {
        self.nested.last_mut().unwrap_or(&mut self.top).tests.last_mut()
    }

    /// Adds a result. It is the parent of the deeper results before it.
    fn add(&mut self, indent: usize, point: &Point, diagnostic: &[&str]) {
        let deeper = self.nested.partition_point(|level| level.indent <= indent);
        let has_all = |level: &Level| self.plans[level.indent].is_some_and(|planned| planned <= level.count);
        let is_complete = self.nested.get(deeper).is_some_and(has_all);
        self.plans[indent + 1..].fill(None);

        let subtests: Vec<Test> = self.nested.drain(deeper..).flat_map(|level| level.tests).collect();
        if self.nested.last().map_or(0, |level| level.indent) < indent {
            self.nested.push(Level { indent, ..Level::default() });
        }
        let level = self.nested.last_mut().unwrap_or(&mut self.top);
        level.count += 1;

        let name = match self.counting {
            _ if point.name.is_empty() => format!("Test {}", level.count),
            Counting::TopLevel => point.name.to_owned(),
            Counting::Subtests => unescape(point.name),
        };
        let points = if point.is_todo { 0 } else { POINT };
        let output = if point.is_passed { String::new() } else { describe(diagnostic) };
        let test = Test { is_skipped: point.is_skipped, ..Test::new(name, points, status(point.is_passed), output) };

        if subtests.is_empty() {
            level.tests.push(test);
        } else if self.counting == Counting::Subtests {
            level.tests.extend(replace_parent(&test, subtests, is_complete));
        } else {
            level.tests.push(merge_into_parent(test, &subtests));
        }
    }

    /// Returns the tests and the stray lines. `titles` has the parents that were announced, but got no result.
    fn finish(mut self, titles: &[(usize, &str)]) -> Result<(Vec<Test>, String), String> {
        let planned = self.plans[0].unwrap_or_default();
        let mut tests = self.top.tests;
        if self.counting == Counting::TopLevel {
            self.nested.clear();
        }

        // A crash must not cost the subtests that had finished.
        for level in self.nested {
            let parents = titles.iter().filter(|(indent, _)| *indent < level.indent);
            let prefix: Vec<String> = parents.map(|(_, title)| prefix_of(&unescape(title))).collect();
            let prefix = prefix.concat();
            tests.extend(level.tests.into_iter().map(|test| Test { name: format!("{prefix}{}", test.name), ..test }));
        }

        check_tests(planned)?;
        for number in self.top.count + 1..=planned {
            tests.push(Test::new(format!("Test {number}"), POINT, Status::Failed, "The run ended before this test."));
        }
        Ok((tests, self.stray))
    }
}

fn unescape(name: &str) -> String {
    name.replace("\\#", "#").replace("\\\\", "\\")
}

fn prefix_of(parent: &str) -> String {
    format!("{}::", clip(parent))
}

/// Names subtests after their parent. If the parent fails although all planned subtests pass, they fail with it. If
/// they aren't complete, the failure is a crash, which costs only the rest.
fn replace_parent(parent: &Test, mut subtests: Vec<Test>, is_complete: bool) -> Vec<Test> {
    let is_explained = subtests.iter().any(|test| test.status == Status::Failed && test.max_score > 0);
    let fails_all = parent.status == Status::Failed && is_complete && !is_explained;
    let prefix = prefix_of(&parent.name);

    for test in &mut subtests {
        test.name.insert_str(0, &prefix);
        test.max_score = test.max_score.min(parent.max_score);
        test.score = test.score.min(test.max_score);
        if fails_all {
            test.score = 0;
            test.status = Status::Failed;
            test.output = format!("`{}` failed as a whole.\n{}", clip(&parent.name), clip(&parent.output));
        }
    }
    subtests
}

/// Explains a failed parent with its failed subtests.
fn merge_into_parent(mut parent: Test, subtests: &[Test]) -> Test {
    if parent.status == Status::Failed {
        for test in subtests.iter().filter(|test| test.status == Status::Failed) {
            parent.output.extend([test.name.as_str(), " failed:\n", test.output.as_str()]);
        }
    }
    parent
}

/// Formats the lines of a YAML diagnostic: the message, the compared values and the stack trace.
fn describe(diagnostic: &[&str]) -> String {
    let margin = diagnostic.first().map_or(0, |line| split_indent(line).0);
    let mut lines = Vec::new();
    let mut field = "";
    for line in diagnostic {
        let (indent, mut text) = split_indent(line);
        let mut depth = indent.saturating_sub(margin + 2);
        if let Some((name, value)) = text.split_once(':').filter(|_| indent <= margin) {
            field = name;
            depth = 0;
            let value = value.trim();
            if matches!(field, "error" | "message" | "stack") {
                text = if value.starts_with(['|', '>']) { "" } else { unquote(value) };
            }
        }

        if NOISE.contains(&field) || text.is_empty() {
            continue;
        }
        let is_bare_frame = field == "stack" && !text.starts_with("at ");
        lines.push(if is_bare_frame { format!("    at {text}\n") } else { format!("{}{text}\n", " ".repeat(depth)) });
    }
    lines.concat()
}

fn unquote(value: &str) -> &str {
    let between = |quote: char| value.strip_prefix(quote)?.strip_suffix(quote);
    between('\'').or_else(|| between('"')).unwrap_or(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A report of `node --test`, without the frames of Node.js itself.
    const NESTED: &str = r"TAP version 13
# Subtest: square
    # Subtest: two
    ok 1 - two
      ---
      duration_ms: 9.5
      ...
    # Subtest: three \#3
    not ok 2 - three \#3
      ---
      duration_ms: 1.6
      error: '6 == 9'
      code: 'ERR_ASSERTION'
      expected: 9
      stack: |-
        TestContext.<anonymous> (/w/sq.test.js:2:85)
      ...
    1..2
not ok 1 - square
  ---
  error: '1 subtest failed'
  ...
# Subtest: alone
ok 2 - alone
1..2
# tests 3
";
    const FAILURE: &str = "6 == 9\nexpected: 9\n    at TestContext.<anonymous> (/w/sq.test.js:2:85)\n";

    fn scores(tests: &[Test]) -> Vec<(&str, i64)> {
        tests.iter().map(|test| (test.name.as_str(), test.score / POINT)).collect()
    }

    #[test]
    fn subtests_replace_their_parent() {
        let tests = tap(NESTED).unwrap();

        assert_eq!(scores(&tests), [("square::two", 1), ("square::three #3", 0), ("alone", 1)]);
        assert_eq!((&*tests[1].output, &*tests[2].output), (FAILURE, ""));
    }

    /// A stored total counts only the top level.
    #[test]
    fn top_level_shows_failed_subtests() {
        let (tests, _) = tap_with(NESTED, Counting::TopLevel).unwrap();

        assert_eq!(scores(&tests), [("square", 0), ("alone", 1)]);
        assert_eq!(tests[0].output, format!("1 subtest failed\nthree \\#3 failed:\n{FAILURE}"));
    }

    #[test]
    fn crash_keeps_finished_subtests() {
        let (finished, _) = NESTED.split_once("    not ok").unwrap();

        assert_eq!(scores(&tap(finished).unwrap()), [("square::two", 1)]);
        assert_eq!(scores(&tap(&format!("{finished}not ok 1 - square")).unwrap()), [("square::two", 1)]);
    }

    #[test]
    fn failed_parent_fails_passing_subtests() {
        let tests = tap("        ok 1 - c\n    ok 1 - b\n    1..1\nnot ok 1 - a\n    ok 1\nok 2 - d").unwrap();

        assert_eq!(scores(&tests), [("a::b::c", 0), ("d::Test 1", 1)]);
    }

    #[test]
    fn diagnostic_holds_no_results() {
        let tests =
            tap("not ok 1 - a\n  ---\n  error: |-\n    ok 2 - quoted\n  ...\nok 2 - b\n  ---\nok 3 - c").unwrap();

        assert_eq!(scores(&tests), [("a", 0), ("b", 1), ("c", 1)]);
    }

    #[test]
    fn other_lines_are_kept_apart() {
        let (tests, stray) = tap_with("# SyntaxError: no\nokay\n  ok\nnot ok 1 - a.js", Counting::Subtests).unwrap();

        assert_eq!((tests.len(), &*stray), (1, "SyntaxError: no\nokay\n  ok\n"));
    }
}
