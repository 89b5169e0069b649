//! Tells the instructor what they should know about a bundle.

use lectern_grading::test_names;
use lectern_proto::v1::{self, CheckerSettings};

use crate::bundle::discovery::{CLibrary, Framework, UnitTests, test_name};
use crate::bundle::plan::TestPlan;
use crate::bundle::project::{Project, inline_tests};
use crate::bundle::route::Route;
use crate::bundle::test_files::{LIST_FILE, Layout, file_name, name_some};
use crate::bundle::{Bundle, SETUP, scorer};
use crate::text;

impl Bundle {
    /// Returns warnings for the instructor about unprotected tests, an unapproved setup script, or a missing git history.
    pub fn warnings(&self, settings: &CheckerSettings) -> Vec<String> {
        let mut warnings = Vec::new();
        if !self.best_protection.is_enforced() {
            warnings.push(self.best_protection.describe());
        }
        if self.has_setup && !settings.setup_approved {
            warnings.push(self.approval_note());
        }
        if self.contents.reads_history && !settings.history && self.project().is_none() {
            warnings.push(
                "The tests seem to run git, but they get no git history. To give it to them: `test set \
                 COURSE/ASSIGNMENT --history`."
                    .into(),
            );
        }
        if self.contents.has_leaderboard && self.project().is_none() {
            warnings
                .push("The tests seem to report values for a leaderboard. Lectern has none, and drops them.".into());
        }

        warnings.extend(self.counting_note());
        warnings.extend(self.scorer_note());
        warnings.extend(self.file_notes());
        warnings.extend(settings.criteria.iter().flat_map(|criterion| self.unmatched(criterion)));
        warnings
    }

    fn approval_note(&self) -> String {
        let reason = match &self.route {
            Some(Route::UnitTests { framework: Framework::Junit, .. }) => "Maven must download the tests' libraries",
            _ if self.contents.has(SETUP) => {
                return "The tests have a setup.sh, which runs with network. Nothing is tested until an administrator \
                        reads it with `test review COURSE/ASSIGNMENT`, and approves it with `test approve`."
                    .into();
            }
            _ => "The runners must download the tests' packages",
        };
        format!(
            "{reason}. Nothing is tested until an administrator reads the tests with `test review COURSE/ASSIGNMENT`, \
             and approves them with `test approve`."
        )
    }

    /// Says which tests in a report count.
    pub(crate) fn counting_note(&self) -> Option<String> {
        let script = self.contents.script().filter(|_| self.route.is_none());
        if let Some(scores) = self.plan().results.scores() {
            return Some(format!(
                "Scores come from {}. The tests' names, points and visibility are those of the solution's run, so use \
                 `test set --solution` again after you change them.",
                scores.describe_place()
            ));
        }

        match &self.plan().tests {
            _ if matches!(self.route, Some(Route::UnitTests { .. })) => None,
            Some(_) if script.is_none() && self.project().is_none() => None,
            Some(expected) if expected.0.len() == 1 && self.project().is_some() => Some(
                "The command reports only one test, so a submission gets all points or none. Code that exits early \
                 can pass it, unless your tests end by printing a fixed line. For partial credit, see \
                 \"Scores of a project\" in the manual."
                    .into(),
            ),
            Some(expected) => Some(format!(
                "Points come only from the {} of the solution's run. After you add or rename a test, use `test set \
                 --solution` again.",
                text::count(expected.0.len(), "test", "tests")
            )),
            None if script.is_some_and(names_report) => Some(
                "Every test in the script's report earns a point, including tests that students add. To count only \
                 yours, use `test set --solution`."
                    .into(),
            ),
            None => None,
        }
    }

    /// Says how to use the course's own grading program. Another system's entry point starts it already.
    fn scorer_note(&self) -> Option<String> {
        self.route.as_ref()?;
        scorer::advice(&self.contents.files, self.plan(), self.project())
    }

    /// Says how the tests are run, and which files replace a student's copies.
    pub fn file_notes(&self) -> Vec<String> {
        let mut notes = match (self.project(), self.layout) {
            (Some(project), _) => self.describe_project(project),
            (None, Some(layout)) => self.contents.files.describe(layout),
            _ => Vec::new(),
        };

        if let Some(Route::UnitTests { doctests, .. }) = &self.route
            && !doctests.is_empty()
        {
            let files = name_some(&doctests.keys().collect::<Vec<_>>());
            notes.push(format!("The examples in your docstrings test a student's {files}."));
        }
        if let [first, ..] = &self.comparison.changed_tests[..] {
            notes.push(format!(
                "Your solution has other versions of these files, which aren't used: {}. If students must edit one, \
                 add a line such as `!{}` to {LIST_FILE}.",
                name_some(&self.comparison.changed_tests),
                text::clean(first)
            ));
        }

        if !self.contents.files.untested.is_empty() {
            notes
                .push(format!("Neither tested nor taken from students: {}.", name_some(&self.contents.files.untested)));
        }
        if !self.left_out().is_empty() {
            notes.push(format!("Left out, because they seem to be solutions: {}.", name_some(self.left_out())));
        }

        notes.extend(self.unused_command_note());
        notes.extend(self.whole_program_note());
        notes
    }

    /// Names the test programs in C that count as one test, however many checks they have.
    fn whole_program_note(&self) -> Option<String> {
        let Some(Route::UnitTests { framework: Framework::C, tests, .. }) = &self.route else { return None };
        let discovery = &self.contents.files.discovery;
        let is_whole = |path: &str| matches!(discovery.c_library(path), CLibrary::Check | CLibrary::Plain);
        let programs: Vec<&str> = tests.keys().map(String::as_str).filter(|path| is_whole(path)).collect();
        if programs.is_empty() {
            return None;
        }
        Some(format!(
            "No partial credit within {}: each program is one test, which passes or fails as a whole. If it prints a \
             result for each of its checks, give its command with --run to count those.",
            name_some(&programs)
        ))
    }

    /// Says how to use the project's own command, if other tests take precedence over it.
    fn unused_command_note(&self) -> Option<String> {
        let used = match &self.route {
            Some(Route::UnitTests { framework: Framework::Pytest | Framework::C, tests, .. }) if !tests.is_empty() => {
                let names: Vec<String> = tests.values().flatten().map(|id| test_name(id)).collect();
                format!("Lectern runs these unit tests itself: {}.", name_some(&names))
            }
            None if self.layout == Some(Layout::Repository) => {
                "Lectern runs the tests that this repository has for GitHub Classroom.".into()
            }
            _ => return None,
        };

        let is_in_c = matches!(self.route, Some(Route::UnitTests { framework: Framework::C, .. }));
        let project = Project::find(&self.contents.files, &TestPlan::default()).ok().flatten();
        match project.as_ref().map(Project::short_command) {
            Some(command) => Some(format!("{used} To use the project's own command instead, add --run '{command}'.")),
            None if is_in_c && !self.contents.files.manifests.is_empty() => {
                Some(format!("{used} To use your build files instead, give the test command with --run."))
            }
            None => None,
        }
    }

    fn describe_project(&self, project: &Project) -> Vec<String> {
        let mut notes = vec![project.describe()];
        let restored: Vec<&str> = project.restored.iter().map(String::as_str).collect();
        if !restored.is_empty() {
            notes.push(format!("These files replace a student's copies: {}.", name_some(&restored)));
        }

        let given = self.contents.files.paths().filter(|path| !project.restored.contains(*path));
        let mut students: Vec<&str> = given.chain(project.solved.iter().map(String::as_str)).collect();
        students.retain(|path| !crate::bundle::project::names::is_documentation(path));
        let taken = if students.is_empty() { "the files that they add".into() } else { name_some(&students) };
        notes.push(format!(
            "Taken from students: {taken}. To let them edit another file, write its path after a `!` in {LIST_FILE}."
        ));

        if !project.solved.is_empty() {
            notes.push(format!(
                "If your tests need one of those files, a student could pass by editing it, or fail by leaving it out. \
                 Then add --starter, or list all your files in {LIST_FILE}."
            ));
        }

        let shared = self.contents.with_inline_tests.iter().filter(|(path, _)| !project.restored.contains(*path));
        let with = |has: fn(&str) -> bool| shared.clone().filter(|it| has(it.1)).map(|it| it.0).collect::<Vec<_>>();
        let inline = with(inline_tests::has_tests);
        if !inline.is_empty() {
            notes.push(format!("Your tests in {} replace a student's too.", name_some(&inline)));
        }
        let nested = with(inline_tests::has_nested_tests);
        if !nested.is_empty() {
            notes.push(format!(
                "Students can edit the tests inside the modules of {}. Move them to the top level or to tests/.",
                name_some(&nested)
            ));
        }
        notes
    }

    /// Warns about each of a criterion's patterns that matches no unit test. A trial run checks other kinds of tests.
    pub(crate) fn unmatched(&self, criterion: &v1::CriterionTests) -> Vec<String> {
        let Some(Route::UnitTests { tests, doctests, .. }) = &self.route else { return Vec::new() };
        let has_match = |pattern: &str, tests: &UnitTests| {
            let mut tests = tests.iter().flat_map(|(file, ids)| ids.iter().map(move |id| (file, id)));
            tests.any(|(file, id)| test_names::selects(pattern, &test_name(id), [file_name(file)]))
        };

        let known = criterion.tests.iter().filter(|it| !it.contains('[') && *it != "compiles");
        let key = &criterion.criterion;
        known
            .filter(|it| !has_match(it, tests) && !has_match(it, doctests))
            .map(|it| format!("`{it}` matches no test, so `{key}` gets no score."))
            .collect()
    }
}

/// Returns true if a script seems to write TAP or XML instead of its own scores.
fn names_report(script: &str) -> bool {
    !script.contains("results.json") && [".tap", "xml"].iter().any(|sign| script.contains(sign))
}
