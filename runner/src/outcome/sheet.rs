//! Gives a report's tests their points from the score sheet, and shows that sheet to the instructor.

use std::collections::{BTreeMap, BTreeSet};

use lectern_frontend::bundle::sheet::{Row, Sheet, function, shares};
use lectern_frontend::text;
use lectern_grading::points;

use crate::outcome::results::{BUILD_TEST, Report, Status, Test, Visibility};

const ALL_OR_NOTHING: &str = "This test passed, but earns its points only if every test of its group does.";
/// Longer names don't widen the column.
const MAX_NAME_WIDTH: usize = 50;

/// A test function's suite and name.
type Key<'a> = (&'a str, &'a str);

/// Returns the row of each test, if it has one. If a function has other cases than on the sheet, they share its points.
fn rows_of(tests: &[Test], sheet: &Sheet) -> Vec<Option<Row>> {
    let mut listed: BTreeMap<Key, Vec<&Row>> = BTreeMap::new();
    for row in &sheet.0 {
        listed.entry((&row.suite, function(&row.name))).or_default().push(row);
    }
    let mut reported: BTreeMap<Key, Vec<usize>> = BTreeMap::new();
    for (index, test) in tests.iter().enumerate().filter(|(_, test)| !is_build(test)) {
        reported.entry((&test.suite, function(&test.name))).or_default().push(index);
    }

    let mut found = vec![None; tests.len()];
    for (key, indices) in reported {
        let Some(rows) = listed.get(&key) else { continue };
        let shared = shares(rows.iter().map(|row| row.points).sum(), indices.len());
        for (at, &index) in indices.iter().enumerate() {
            let row = if rows.len() == indices.len() {
                rows[at].clone()
            } else {
                Row { points: shared[at], ..rows[0].clone() }
            };
            found[index] = Some(row);
        }
    }
    found
}

fn is_build(test: &Test) -> bool {
    test.name == BUILD_TEST && test.max_score == 0
}

/// Replaces the points of a report whose tests have only passed or failed.
pub(crate) fn score(report: &mut Report, sheet: &Sheet) {
    let rows = rows_of(&report.tests, sheet);
    let failed = report.tests.iter().zip(&rows).filter(|(test, _)| test.status == Status::Failed);
    let failed_groups: BTreeSet<&String> = failed.filter_map(|(_, row)| row.as_ref()?.group.as_ref()).collect();

    for (test, row) in report.tests.iter_mut().zip(&rows) {
        let Some(row) = row else {
            (test.score, test.max_score) = (0, 0);
            continue;
        };

        // One result may stand for many cases, of which some have passed.
        test.score = points::share(test.score, test.max_score, row.points).unwrap_or(0);
        test.max_score = if row.is_extra { 0 } else { row.points };
        if row.group.as_ref().is_some_and(|group| failed_groups.contains(group)) {
            test.score = 0;
            if test.status == Status::Passed {
                test.output = ALL_OR_NOTHING.into();
            }
        }
    }

    report.score = report.tests.iter().map(|test| test.score).sum();
    report.max_score = sheet.total();
}

/// One line of the sheet: a test, or all cases of a function that are treated alike.
struct Entry<'a> {
    suite: &'a str,
    name: &'a str,
    count: usize,
    points: i64,
    is_extra: bool,
    group: Option<String>,
    visibility: Visibility,
}

impl Entry<'_> {
    fn key(&self) -> (Key<'_>, bool, &Option<String>, Visibility) {
        ((self.suite, function(self.name)), self.is_extra, &self.group, self.visibility)
    }

    fn name(&self) -> String {
        text::clean(&if self.count > 1 { format!("{}[…]", function(self.name)) } else { self.name.into() })
    }

    fn describe(&self) -> String {
        let mut parts = vec![text::with_points(self.points)];
        parts.extend((self.count > 1).then(|| format!("shared by {} cases", self.count)));
        parts.extend(self.is_extra.then(|| "extra credit".into()));
        parts.extend(self.group.iter().map(|group| format!("only if all of `{}` pass", text::clean(group))));
        parts.extend(match self.visibility {
            Visibility::Visible => None,
            Visibility::AfterDueDate => Some("shown after the due date".into()),
            Visibility::AfterPublished => Some("shown with the grade".into()),
            Visibility::Hidden => Some("hidden".into()),
        });
        parts.join(", ")
    }
}

/// Returns a line for each test of a report: its points, and when students see it. Without a `sheet`, the tests have
/// points of their own.
pub(crate) fn describe(report: &Report, sheet: Option<&Sheet>) -> Vec<String> {
    let rows = sheet.map_or_else(|| vec![None; report.tests.len()], |sheet| rows_of(&report.tests, sheet));

    let mut entries: Vec<Entry> = Vec::new();
    for (test, row) in report.tests.iter().zip(rows).filter(|(test, _)| !is_build(test)) {
        let is_bonus = test.max_score == 0 && test.score > 0 && report.max_score > 0;
        let own = Row { points: test.max_score.max(test.score), is_extra: is_bonus, ..Row::default() };
        let Row { points, is_extra, group, .. } = row.unwrap_or(own);
        let entry = Entry {
            suite: &test.suite,
            name: &test.name,
            count: 1,
            points,
            is_extra,
            group,
            visibility: test.visibility,
        };

        match entries.last_mut() {
            Some(last) if last.key() == entry.key() && function(entry.name) != entry.name => {
                last.count += 1;
                last.points += points;
            }
            _ => entries.push(entry),
        }
    }

    let width = entries.iter().map(|entry| entry.name().chars().count()).max().unwrap_or(0).min(MAX_NAME_WIDTH);
    entries.iter().map(|entry| format!("{:width$}  {}", entry.name(), entry.describe())).collect()
}

#[cfg(test)]
mod tests {
    use lectern_frontend::bundle::weights::Weights;
    use lectern_grading::points::POINT;
    use proptest::prelude::*;

    use super::*;
    use crate::contracts::expected::list;

    /// Reads results such as `a+ b-`.
    fn report(results: &str) -> Report {
        let test = |word: &str| {
            let status = if word.ends_with('+') { Status::Passed } else { Status::Failed };
            Test::new(&word[..word.len() - 1], POINT, status, "")
        };
        Report::from_tests(results.split_whitespace().map(test).collect())
    }

    fn sheet(weights: &str) -> Sheet {
        let solution = report("a+ b[1]+ b[2]+ bonus+");
        Sheet::of_run(&list(&solution.tests), &Weights::parse(weights).unwrap()).unwrap()
    }

    #[test]
    fn sheet_decides_the_points() {
        let bonus = "b = 4\nbonus = { extra_credit = true }";
        for (weights, results, expected) in [
            ("", "a+ b[1]+ b[2]- bonus-", "2 of 4"),
            (bonus, "a+ b[1]+ b[2]+ bonus+", "6 of 5"),
            (bonus, "a+ b[1]+ b[2]- b[3]- b[4]- bonus-", "2 of 5"),
            (bonus, "a- b+ bonus- mine+", "4 of 5"),
            ("b = { all_or_nothing = true }", "a+ b[1]+ b[2]- bonus+", "2 of 4"),
        ] {
            let mut report = report(results);
            score(&mut report, &sheet(weights));

            let found = format!("{} of {}", points::format(report.score), points::format(report.max_score));
            assert_eq!(found, expected, "{weights}: {results}");
        }
    }

    #[test]
    fn description_has_points_and_visibility() {
        let mut report = report("a+ b[1]+ b[2]+ bonus-");
        report.tests[0].visibility = Visibility::Hidden;
        let sheet = sheet("b = { points = 4, all_or_nothing = true }\nbonus = { extra_credit = true }");

        assert_eq!(
            describe(&report, Some(&sheet)),
            [
                "a      1 point, hidden",
                "b[…]   4 points, shared by 2 cases, only if all of `b` pass",
                "bonus  1 point, extra credit"
            ]
        );
    }

    proptest! {
        #[test]
        fn report_cannot_change_the_maximum(results in r"((a|b|b\[[1-3]\]|bonus|é)[+-] ){0,9}", total in 1..1_000_000_i64) {
            let mut report = report(&results);
            score(&mut report, &sheet("b = 3").scaled_to(total));

            prop_assert!(report.max_score == total && report.score <= total);
        }
    }
}
