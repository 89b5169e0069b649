//! Hides tests from students. Bundles of every format name them in `visibility.toml`.

use lectern_frontend::features::checks::visibility;
use lectern_frontend::session::Result;
use lectern_grading::test_names;

use crate::outcome::results::{BUILD_TEST, Report, Test, Visibility};

/// When students see the tests that match each pattern.
#[derive(Clone, Debug, Default)]
pub(crate) struct HiddenTests(Vec<(String, Visibility)>);

impl HiddenTests {
    pub(crate) fn parse(text: &str) -> Result<Self> {
        visibility::parse(text).map(Self)
    }

    /// Adds the tests that a `@visibility` hides, each with its value.
    pub(crate) fn add_declared(&mut self, declared: Vec<(String, String)>) {
        let known = declared.into_iter().filter_map(|(name, value)| Some((name, Visibility::from_name(&value)?)));
        self.0.extend(known);
    }

    pub(crate) fn patterns(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(|(pattern, _)| pattern.as_str())
    }

    /// Hides tests, but never shows one that its script hides.
    pub(crate) fn apply(&self, report: &mut Report) {
        for test in report.tests.iter_mut().filter(|test| test.visibility == Visibility::Visible) {
            test.visibility = self.visibility_of(test);
            if test.visibility != Visibility::Visible {
                report.log_visibility = None;
            }
        }
    }

    /// Returns true if a student who sees the tests with the visibility `shown` may see no case of this test.
    pub(crate) fn is_hidden_from(&self, test: &Test, shown: Visibility) -> bool {
        let is_shown = |visibility: Visibility| visibility == Visibility::Visible || visibility == shown;
        let shows_case = |(pattern, visibility): &(String, Visibility)| {
            let function = pattern.split_once('[').map(|(function, _)| function);
            is_shown(*visibility) && function.is_some_and(|function| test_names::matches(function, &test.name))
        };
        !is_shown(self.visibility_of(test)) && !self.0.iter().any(shows_case)
    }

    /// A test's own name wins, then the longest pattern.
    fn visibility_of(&self, test: &Test) -> Visibility {
        // Students must learn that their work doesn't compile, even if `*` hides everything else.
        let is_build = test.name == BUILD_TEST && test.max_score == 0;
        let is_own_name = |pattern: &str| !pattern.contains('*') && test_names::matches(pattern, &test.name);
        let rules = self.0.iter().filter(|(it, _)| is_own_name(it) || (!is_build && test.matches(it)));
        let decisive = rules.max_by_key(|(it, _)| (is_own_name(it), it.len()));
        decisive.map_or(Visibility::Visible, |(_, visibility)| *visibility)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::outcome::results::Status;

    #[test]
    fn most_specific_pattern_decides() {
        let rules = HiddenTests::parse("'*' = 'hidden'\n'test_more.py' = 'after_due_date'\nb = 'visible'").unwrap();
        let test = |name: &str, file: &str| Test::new(name, 0, Status::Failed, "").with_tag(file);
        let tests = vec![test(BUILD_TEST, ""), test("a", "test_more.py"), test("b[1]", "test_more.py"), test("c", "")];
        let mut report = Report { log_visibility: Some(Visibility::Visible), ..Report::from_tests(tests) };
        rules.apply(&mut report);

        let found: Vec<_> = report.tests.iter().map(|test| test.visibility.name()).collect();
        assert_eq!(found, ["visible", "after_due_date", "visible", "hidden"]);
        assert_eq!(report.log_visibility, None);
    }

    #[test]
    fn function_with_a_visible_case_is_not_hidden() {
        let rules = HiddenTests::parse("'*' = 'after_due_date'\n'a[1]' = 'visible'").unwrap();
        let is_hidden = |name: &str, shown| rules.is_hidden_from(&Test::new(name, 1, Status::Failed, ""), shown);

        assert!(!is_hidden("a", Visibility::Visible) && !is_hidden("b", Visibility::AfterDueDate));
        assert!(is_hidden("b", Visibility::Visible) && is_hidden("b", Visibility::AfterPublished));
    }

    #[test]
    fn refuses_unknown_visibility() {
        assert!(HiddenTests::parse("a = 'later'").unwrap_err().to_string().contains("after_published"));
    }
}
