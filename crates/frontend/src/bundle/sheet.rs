//! The score sheet: which tests count, and what each is worth.
//!
//! The tests are those of the solution's run. Unit tests need no solution, because their source lists them too.
//! [`Weights`] then change the points.

use std::collections::{BTreeMap, BTreeSet};

use lectern_grading::points::POINT;
use lectern_grading::test_names::{matches, selects};

use crate::bundle::discovery::{Discovery, UnitTests, test_name};
use crate::bundle::expected_tests::{ExpectedTest, ExpectedTests};
use crate::bundle::test_files::{file_name, list_some};
use crate::bundle::weights::{POINTS_FILE, Rule, Weights, Worth};
use crate::session::{Error, Result};

/// One test, or one case of a parameterised test.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    /// The test's file, class or suite. It may be empty.
    pub suite: String,
    /// The name in a result.
    pub name: String,
    /// What passing it earns.
    pub points: i64,
    /// True if the points come on top of the total.
    pub is_extra: bool,
    /// The pattern of the tests that earn their points only if they all pass.
    pub group: Option<String>,
}

impl Row {
    fn new(suite: &str, name: &str, points: i64) -> Self {
        Self { suite: suite.into(), name: name.into(), points, ..Self::default() }
    }

    fn is_selected_by(&self, rule: &Rule) -> bool {
        selects(&rule.pattern, &self.name, [file_name(&self.suite)])
    }

    /// Returns the index of the rule that decides among those that `have` a setting. The test's own name wins, and then
    /// the longest pattern.
    fn deciding_rule(&self, weights: &Weights, have: fn(&Rule) -> bool) -> Option<usize> {
        let is_own_name = |rule: &Rule| !rule.pattern.contains('*') && matches(&rule.pattern, &self.name);
        let matching = weights.0.iter().enumerate().filter(|(_, rule)| have(rule) && self.is_selected_by(rule));
        matching.max_by_key(|(_, rule)| (is_own_name(rule), rule.pattern.len())).map(|(index, _)| index)
    }
}

/// The tests that count, in the order in which they are shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sheet(pub Vec<Row>);

impl Sheet {
    /// Returns the sheet of a project or a script.
    pub fn of_run(tests: &ExpectedTests, weights: &Weights) -> Result<Self> {
        let finished = tests.0.iter().filter(|test| !test.is_todo);
        Self(finished.map(|test| Row::new(&test.suite, &test.name, POINT)).collect()).weighted(weights)
    }

    /// Returns the sheet of unit tests and doctests. `recorded` adds the cases of the solution's run.
    pub fn of_unit_tests(
        lists: [&UnitTests; 2],
        discovery: &Discovery,
        recorded: Option<&ExpectedTests>,
        weights: &Weights,
    ) -> Result<Self> {
        let mut cases: BTreeMap<(&str, &str), Vec<&ExpectedTest>> = BTreeMap::new();
        for test in recorded.iter().flat_map(|tests| &tests.0) {
            cases.entry((&test.suite, function(&test.name))).or_default().push(test);
        }
        let declared = discovery.declared_weights()?;

        let mut rows = Vec::new();
        for (file, ids) in lists.into_iter().flatten() {
            for id in ids {
                // On Gradescope, a test without `@weight` earns nothing.
                let default = if declared.is_empty() { POINT } else { 0 };
                let points = declared.get(&(file.clone(), id.clone())).copied().unwrap_or(default);

                let name = test_name(id);
                let names = match cases.get(&(file.as_str(), name.as_str())) {
                    Some(cases) => cases.iter().map(|case| case.name.as_str()).collect(),
                    None => vec![name.as_str()],
                };
                let shares = shares(points, names.len());
                rows.extend(names.into_iter().zip(shares).map(|(name, share)| Row::new(file, name, share)));
            }
        }
        Self(rows).weighted(weights)
    }

    /// Returns the score for passing every test that isn't extra credit.
    pub fn total(&self) -> i64 {
        self.0.iter().filter(|row| !row.is_extra).map(|row| row.points).sum()
    }

    /// Returns the sheet with another total. Each test keeps its share.
    #[must_use]
    pub fn scaled_to(mut self, total: i64) -> Self {
        let own_total = i128::from(self.total().max(1));
        let scale = |points: i64| i64::try_from(i128::from(points) * i128::from(total) / own_total).unwrap_or(i64::MAX);

        // Rounding the running sum keeps the total exact.
        let mut sums = [0, 0];
        for row in &mut self.0 {
            let sum = &mut sums[usize::from(row.is_extra)];
            let before = *sum;
            *sum += row.points;
            row.points = scale(*sum) - scale(before);
        }
        self
    }

    /// Applies the weights. Fails if a pattern matches nothing, or no points are left to earn.
    fn weighted(mut self, weights: &Weights) -> Result<Self> {
        if let Some(unused) = weights.0.iter().find(|rule| !self.0.iter().any(|row| row.is_selected_by(rule))) {
            return Err(self.unmatched(&unused.pattern));
        }

        // The indices of the rows that share some points, for each rule.
        let mut sharing: BTreeMap<usize, BTreeMap<(&str, &str), Vec<usize>>> = BTreeMap::new();
        let listed = self.0.clone();
        for (index, row) in listed.iter().enumerate() {
            if let Some(rule) = row.deciding_rule(weights, |it| it.worth.is_some()) {
                let is_for_cases = weights.0[rule].pattern.contains('[');
                let name = if is_for_cases { &row.name } else { function(&row.name) };
                sharing.entry(rule).or_default().entry((&row.suite, name)).or_default().push(index);
            }

            let extra = row.deciding_rule(weights, |it| it.extra_credit.is_some()).map(|at| &weights.0[at]);
            self.0[index].is_extra = extra.is_some_and(|rule| rule.extra_credit == Some(true));
            let group = row.deciding_rule(weights, |it| it.all_or_nothing.is_some()).map(|at| &weights.0[at]);
            self.0[index].group = group.filter(|it| it.all_or_nothing == Some(true)).map(|it| it.pattern.clone());
        }

        for (rule, functions) in sharing {
            let worths = match weights.0[rule].worth {
                Some(Worth::Together(total)) => shares(total, functions.len()),
                Some(Worth::Each(points)) => vec![points; functions.len()],
                None => continue,
            };
            for (cases, worth) in functions.into_values().zip(worths) {
                for (index, share) in cases.iter().zip(shares(worth, cases.len())) {
                    self.0[*index].points = share;
                }
            }
        }

        if self.total() == 0 && !weights.is_empty() {
            return Err(Error::local_file(format!("{POINTS_FILE} leaves no points apart from extra credit")));
        }
        Ok(self)
    }

    fn unmatched(&self, pattern: &str) -> Error {
        let names: Vec<&str> = self.0.iter().map(|row| row.name.as_str()).collect();
        let has_cases = names.iter().any(|name| function(name) != *name);
        let advice = if pattern.contains('[') && !has_cases { ". Only a solution's run shows their cases" } else { "" };
        Error::local_file(format!(
            "`{}` in {POINTS_FILE} matches no test. The tests are: {}{advice}",
            crate::text::clean(pattern),
            list_some(&names)
        ))
    }
}

/// Gives each file of pytest's `tests` the functions that the solution's run has found in it.
pub fn adopt_functions(tests: &mut UnitTests, recorded: &ExpectedTests) {
    let mut found = UnitTests::new();
    let mut seen = BTreeSet::new();
    for test in recorded.0.iter().filter(|test| tests.contains_key(&test.suite)) {
        let id = function(&test.name);
        if seen.insert((&test.suite, id)) {
            found.entry(test.suite.clone()).or_default().push(id.into());
        }
    }
    tests.extend(found);
}

/// Returns a test's name without its parameters. A title such as `adds [20 points]` has none.
pub fn function(name: &str) -> &str {
    let function = name.split_once('[').filter(|_| name.ends_with(']')).map(|(function, _)| function);
    function.filter(|it| !it.is_empty() && !it.ends_with(' ')).unwrap_or(name)
}

/// Splits `points` into `count` nearly equal shares that add up exactly.
pub fn shares(points: i64, count: usize) -> Vec<i64> {
    let count = i64::try_from(count).unwrap_or(i64::MAX);
    let cumulative = |index: i64| points / count * index + points % count * index / count;
    (0..count).map(|index| cumulative(index + 1) - cumulative(index)).collect()
}

#[cfg(test)]
mod tests {
    use lectern_grading::points;

    use super::*;

    fn sheet(weights: &str) -> Result<Sheet> {
        let test =
            |name: &str| ExpectedTest { name: name.into(), suite: "a_test.go".into(), ..ExpectedTest::default() };
        let tests = ExpectedTests(["add", "sort[1]", "sort[2]", "bonus"].map(test).into());
        Sheet::of_run(&tests, &Weights::parse(weights)?)
    }

    fn worths(sheet: &Sheet) -> String {
        let worth = |row: &Row| format!("{}{}", if row.is_extra { "+" } else { "" }, points::format(row.points));
        sheet.0.iter().map(worth).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn most_specific_line_decides() {
        for (weights, expected) in [
            ("", "1 1 1 1"),
            ("'*' = 3\nadd = 4", "4 1.5 1.5 3"),
            ("'sort[*]' = 2", "1 2 2 1"),
            ("'a_test.go' = { total = 9 }", "3 1.5 1.5 3"),
            ("'*' = 2\nbonus = { extra_credit = true }", "2 1 1 +2"),
        ] {
            assert_eq!(worths(&sheet(weights).unwrap()), expected, "{weights}");
        }
    }

    #[test]
    fn own_weight_keeps_a_test_in_its_group() {
        let sheet = sheet("'*' = { all_or_nothing = true }\nadd = 4\nbonus = { all_or_nothing = false }").unwrap();
        let groups: Vec<_> = sheet.0.iter().map(|row| row.group.as_deref()).collect();

        assert_eq!(groups, [Some("*"), Some("*"), Some("*"), None]);
    }

    #[test]
    fn scaling_keeps_the_total_exact() {
        let scaled = sheet("bonus = { extra_credit = true }").unwrap().scaled_to(10 * POINT);

        assert_eq!((worths(&scaled).as_str(), scaled.total()), ("3.3333 3.3333 3.3334 +3.3333", 10 * POINT));
    }

    #[test]
    fn useless_weights_are_refused() {
        for (weights, cause) in [("'sub*' = 2", "`sub*` in points.toml matches no test"), ("'*' = 0", "no points")] {
            let error = sheet(weights).unwrap_err().to_string();
            assert!(error.contains(cause), "{error}");
        }
    }
}
