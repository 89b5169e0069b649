//! Finds a score that a project's command prints itself. It counts if it is clearly the total, and gets a warning
//! otherwise.

use std::sync::LazyLock;

use fancy_regex::Regex;
use lectern_frontend::bundle::expected_tests::ExpectedTest;
use lectern_frontend::bundle::results::{LINE, Results};
use lectern_frontend::bundle::scorer::MANUAL;
use lectern_grading::points;

use crate::contracts::bundle::Bundle;
use crate::contracts::project::own_scores::total_line::{self, BLANK};
use crate::contracts::project::own_scores::with_total_line;
use crate::outcome::results::Report;

const MAX_LINE_BYTES: usize = 200;
/// A number without a maximum is a score only this close to the end.
const LAST_LINES: usize = 5;
const NUMBER: &str = r"[0-9]+(?:\.[0-9]+)?";
/// What separates a label from its number. It may be a row of dots.
const GAP: &str = r"(?:[ \t:=]|\.{2,})+";
/// A remark after a label that doesn't limit it to a part, as in `Score (weighted)`.
const REMARK: &str = r"(?: ?\((?:weighted|scaled|total|overall|final|points|percent|percentage|%)\))?";

/// `Total: 3/3` or `Your score is 40 out of 40`; `5/5 tests passed`; `Final score: 100`; `Total ... 100pt`; and
/// `4 passed, 0 failed`.
static FORMS: LazyLock<[Regex; 5]> = LazyLock::new(|| {
    let fraction = format!(r"(?<earned>{NUMBER}) *(?:/|of|out of) *(?<possible>{NUMBER})");
    let gap = format!("{REMARK}(?: is| earned)?{GAP}");
    [
        format!(r"(?i)(?<label>total|score|grade|points|marks|passed|correct){gap}{fraction}"),
        format!(r"(?i){fraction} (?<unit>tests|test cases|checks|points|passed|correct)"),
        format!(r"(?i)(?<label>score|grade|total points|total marks){gap}(?<earned>{NUMBER})[ %.]*(?:points|pts?)?$"),
        format!(r"(?i)(?<label>total){gap}(?<earned>{NUMBER}) ?(?:points|pts?|marks)\.?$"),
        r"(?i)(?:^|(?<=[:,=] ))(?<earned>[0-9]+) (?<unit>passed|tests passed)".to_owned(),
    ]
    .map(|form| Regex::new(&form).expect("the regex is valid"))
});
/// A line that ends with a fraction after any word, as in `Puntaje: 10/10`.
static ANY_LABEL: LazyLock<Regex> = LazyLock::new(|| {
    let form = format!(r"(?<label>\p{{L}}+){GAP}(?<earned>{NUMBER}) */ *(?<possible>{NUMBER})(?=\W*$)");
    Regex::new(&form).expect("the regex is valid")
});
/// A test's own weight, as in `(5 points)`.
static WEIGHT: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"(?i)([0-9.]+) ?(?:points?|pts?|marks?)\b").expect("the regex is valid"));

/// A score in a line of the solution's output.
#[derive(Debug, PartialEq)]
struct Printed<'a> {
    text: &'a str,
    /// The word before the score, or the words after it.
    label: &'a str,
    unit: &'a str,
    earned: &'a str,
    /// What tells this line from others, with a blank for the score.
    line: String,
    /// The maximum, as it is printed, and whether it is.
    possible: &'a str,
    has_maximum: bool,
}

impl Printed<'_> {
    fn points(&self) -> i64 {
        total_line::to_points(self.possible).unwrap_or_default()
    }

    /// Returns the most that the solution has shown to be reachable. The rest may be graded by hand.
    fn reached(&self) -> i64 {
        total_line::to_points(self.earned).unwrap_or_default().min(self.points())
    }

    /// Returns true if the line speaks of points, and not only of passed tests.
    fn is_weighted(&self) -> bool {
        let words = format!("{} {}", self.label, self.unit).to_lowercase();
        ["total", "score", "grade", "points", "marks"].iter().any(|word| words.contains(word))
    }

    /// Returns true if the line only counts passed tests.
    fn is_count(&self) -> bool {
        let is_known = !self.unit.is_empty() || ["passed", "correct"].contains(&&*self.label.to_lowercase());
        is_known && !self.is_weighted()
    }

    /// Returns a `sed` command that turns this line into Gradescope's JSON.
    fn filter(&self) -> String {
        let start = if self.label.is_empty() { "(.*[^0-9./])?".into() } else { format!("(.*){}[^0-9-]*", self.label) };
        let maximum = if self.has_maximum { format!("[^0-9.]+{}", self.possible) } else { String::new() };
        let unit = if self.unit.is_empty() { String::new() } else { format!(" {}", self.unit) };
        let total = points::format(self.reached());
        format!(r#"sed -E "s|^{start}([0-9]+(\.[0-9]+)?){maximum}{unit}.*|{{\"score\": \2, \"max_score\": {total}}}|""#)
    }
}

/// Returns the `solution`'s report as graded by its printed total, if that says more than its hand-written `tests`.
/// `unsolved` is the starter code's output.
pub(super) fn by_total(solution: &Report, unsolved: &str, tests: &[ExpectedTest]) -> Option<Report> {
    let scores = scores(&solution.log);
    let total = total(&scores)?;
    if !tests.is_empty() && (total.is_count() || other_total(&solution.log, tests.len()).is_none()) {
        return None;
    }

    let can_fall = match total_line::read(&total.line, unsolved) {
        Some(score) => score < total.reached(),
        // If tests have failed and no total follows, only correct work may get one.
        None => !total.is_count() && tests.iter().all(|test| test.fails.is_empty()),
    };
    with_total_line(solution, &total.line, total.reached()).filter(|_| can_fall)
}

/// Warns if a printed total counts, but the solution doesn't reach its maximum.
fn shortfall_warning(log: &str) -> Option<String> {
    let scores = scores(log);
    let total = total(&scores).filter(|total| total.reached() < total.points())?;
    let Printed { text, earned, .. } = total;
    Some(format!(
        "Warning: your solution gets only `{text}`, so {earned} counts as full points, unless you set `--total`."
    ))
}

/// Warns if the solution's run has a total that isn't the number of its tests, or gives its tests different points.
pub(crate) fn warning(bundle: &Bundle, solution: &Report) -> Option<String> {
    bundle.contract.project()?;
    if let Some(scores) = bundle.plan.results.scores() {
        return shortfall_warning(&solution.log).filter(|_| scores.place.starts_with(LINE));
    }
    let tests = &bundle.expected_tests()?.0;
    let advice = adapter_advice(bundle, &solution.log);
    let advice = advice.unwrap_or_else(|| format!("To use your own points, see {MANUAL}."));

    if let Some(printed) = other_total(&solution.log, tests.len()) {
        let is_one_test = matches!(bundle.plan.results, Results::ExitCode { .. });
        let given = if is_one_test { "all points or none" } else { "one point for each test" };
        let all = scores(&solution.log);
        let quote = if all.len() > 1 && total(&all).is_none() { "for each part (such as " } else { "(" };
        return Some(format!(
            "Warning: the command prints its own score {quote}`{}`), but Lectern gives {given}. {advice}",
            printed.text
        ));
    }

    let mut weights =
        tests.iter().filter_map(|test| Some((WEIGHT.captures(&test.passes).ok()??.get(1)?.as_str(), test)));
    let (first, _) = weights.next()?;
    let (_, other) = weights.find(|(weight, _)| *weight != first)?;
    Some(format!(
        "Warning: the tests have their own points (`{}`), but Lectern gives one for each. {advice}",
        other.passes
    ))
}

/// Returns the command that makes the last score in the solution's `log` count, if that is the total.
pub(crate) fn adapter_advice(bundle: &Bundle, log: &str) -> Option<String> {
    let project = bundle.contract.project()?;
    let scores = scores(log);
    let total = total(&scores)?;
    let filter = total.filter();

    let mut command = project.short_command().to_owned();
    if !project.folder.is_empty() {
        command = format!("cd {} && {command}", project.folder);
    }
    if command.contains([';', '&', '|', '\n']) {
        command = format!("({command})");
    }
    let adapted = shell_words::quote(&format!("{command} 2>&1 | {filter}")).into_owned();
    let maximum = if total.reached() < total.points() {
        format!(", with your solution's {} as full points", points::format(total.reached()))
    } else {
        String::new()
    };
    Some(format!("To use that score{maximum}, add --run {adapted}"))
}

fn scores(log: &str) -> Vec<Printed<'_>> {
    let lines: Vec<&str> = log.lines().map(str::trim).filter(|line| line.contains(char::is_alphanumeric)).collect();
    let first_late = lines.len().saturating_sub(LAST_LINES);
    let short = lines.into_iter().enumerate().filter(|(_, line)| line.len() <= MAX_LINE_BYTES);
    let known = |(index, line)| parse(&*FORMS, line).filter(|it| it.has_maximum || index >= first_late);
    let scores = short.clone().filter_map(known);

    // Points say more than a number of passed tests.
    let (weighted, counts): (Vec<_>, Vec<_>) = scores.partition(Printed::is_weighted);
    if !weighted.is_empty() {
        return weighted;
    }
    if !counts.is_empty() {
        return counts;
    }
    Vec::from_iter(total_with_any_label(short, first_late))
}

/// Returns a total in unknown words. Only its numbers can show that it is one: it is full, near the end, and the sum of
/// all other fractions.
fn total_with_any_label<'a>(lines: impl Iterator<Item = (usize, &'a str)>, first_late: usize) -> Option<Printed<'a>> {
    let mut fractions: Vec<_> =
        lines.filter_map(|(index, line)| Some((index, parse(std::slice::from_ref(&*ANY_LABEL), line)?))).collect();
    let (index, last) = fractions.pop()?;

    let sum = fractions.iter().map(|(_, part)| part.points()).fold(0, i64::saturating_add);
    let is_sum = fractions.is_empty() || (fractions.len() > 1 && sum == last.points());
    (index >= first_late && is_sum && last.reached() == last.points()).then_some(last)
}

/// Returns the last score, unless it is only that of the last of several programs.
fn total<'a, 'b>(scores: &'a [Printed<'b>]) -> Option<&'a Printed<'b>> {
    let (last, earlier) = scores.split_last()?;
    let is_alike = |other: &Printed| (other.label, other.unit) == (last.label, last.unit);
    let sum = earlier.iter().filter(|other| is_alike(other)).map(Printed::points).fold(0, i64::saturating_add);
    let is_largest = earlier.iter().all(|other| other.points() <= last.points());
    let is_sum = sum == last.points() && earlier.len() > 1;
    (last.reached() > 0 && is_largest && (sum == 0 || is_sum)).then_some(last)
}

/// Returns the last score in `log`, unless it counts the tests, alone or with the other programs' scores.
fn other_total(log: &str, tests: usize) -> Option<Printed<'_>> {
    let mut scores = scores(log);
    let sum = scores.iter().map(Printed::points).fold(0, i64::saturating_add);
    let count = i64::try_from(tests).ok()?.saturating_mul(points::POINT);

    let last = scores.pop()?;
    (last.points() != count && sum != count).then_some(last)
}

fn parse<'a>(forms: &[Regex], line: &'a str) -> Option<Printed<'a>> {
    let score = forms.iter().find_map(|form| form.captures(line).ok().flatten())?;
    let part = |name: &str| score.name(name).map(|group| group.as_str());
    let (whole, earned) = (score.get(0)?, score.name("earned")?);
    // After a label, the unit may vary, as in `1 point`.
    let end = if part("label").is_some() { score.name("possible").unwrap_or(earned).end() } else { whole.end() };
    Some(Printed {
        line: format!("{}{BLANK}{}", &line[whole.start()..earned.start()], &line[earned.end()..end]).replace('\t', " "),
        text: score.get(0)?.as_str(),
        label: part("label").unwrap_or_default(),
        unit: part("unit").unwrap_or_default(),
        earned: part("earned")?,
        possible: part("possible").or(part("earned"))?,
        has_maximum: part("possible").is_some(),
    })
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use proptest::prelude::*;

    use super::*;

    #[test]
    fn finds_only_totals_that_differ() {
        for (log, expected) in [
            ("Question q1: 1/1\nTotal: 3/3\nDone.", Some("Total: 3/3")),
            ("Your score is 40.0 out of 40\r\n", Some("score is 40.0 out of 40")),
            ("---\tTOTAL\t\t100/100", Some("TOTAL\t\t100/100")),
            ("9 of 9 tests passed\nFinal grade: 100%", Some("grade: 100%")),
            ("12 passed, 0 failed", Some("12 passed")),
            ("TOTAL ...... 100pt\n[NOTA]", Some("TOTAL ...... 100pt")),
            ("Overall Test Results: 102/100", Some("Results: 102/100")),
            ("Puntaje: 10/10\nPuntaje: 10/10\n== Puntaje: 20.0/20 ==", Some("Puntaje: 20.0/20")),
            ("A: PASSED 7/7\nALL SCORE (weighted) = 100.000000%", Some("SCORE (weighted) = 100.000000%")),
            ("Total: 20/20\nScore (style): 5", Some("Total: 20/20")),
            ("push: 2/2\npop: 5/5", None),
            ("half of a third: 1/6", None),
            ("Total: 12", None),
            ("Score: 4/4\nTotal: 9/9", None),
            ("Score: 4/4\nScore: 5/5", None),
            ("PASS: total of 1/2 and 1/3", None),
        ] {
            assert_eq!(other_total(log, 9).map(|printed| printed.text), expected, "{log}");
        }
    }

    #[test]
    fn score_of_one_program_is_no_total() {
        assert!(total(&scores("Score: 4/4\nScore: 5/5")).is_none());
        assert!(total(&scores("Score: 4/4\nScore: 5/5\nScore: 9/9")).is_some());
    }

    #[test]
    fn suggested_filter_reads_wrong_work() {
        for (solution, wrong, expected) in [
            ("Total: 9/9", "Total: 6.5/9", r#"{"score": 6.5, "max_score": 9}"#),
            ("  TOTAL = 100.00 / 100  ", "  TOTAL = 7.50   / 100 ", r#"{"score": 7.50, "max_score": 100}"#),
            ("Done: 20/20 tests", "Done: 13/20 tests", r#"{"score": 13, "max_score": 20}"#),
            ("14 passed, 0 failed", "11 passed, 3 failed", r#"{"score": 11, "max_score": 14}"#),
            ("TOTAL ...... 100pt", "TOTAL ......  85pt", r#"{"score": 85, "max_score": 100}"#),
            ("Test Results: 102/100", "Test Results: 90/100", r#"{"score": 90, "max_score": 100}"#),
            ("=> Total: 20.0/100 <=", "=> Total: 5.0/100 <=", r#"{"score": 5.0, "max_score": 20}"#),
            ("Your grade is 100.", "Your grade is 85.", r#"{"score": 85, "max_score": 100}"#),
        ] {
            let script = format!("echo '{wrong}' | {}", total(&scores(solution)).unwrap().filter());
            let output = Command::new("sh").args(["-c", &script]).output().unwrap();
            assert_eq!(String::from_utf8_lossy(&output.stdout).trim(), expected, "{script}");
        }
    }

    proptest! {
        #[test]
        fn quotes_no_escape_code(log in "(Total|of|[9٣]{1,25}|[é:/. \n\u{1b}]){0,12}") {
            prop_assert!(other_total(&log, 9).is_none_or(|printed| !printed.text.contains('\x1b')));
        }
    }
}
