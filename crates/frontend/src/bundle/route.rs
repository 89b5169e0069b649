//! Decides how to run a bundle whose files go beside the submission. Runners and the instructor app share this.

use crate::bundle::discovery::{Framework, UnitTests};
use crate::bundle::plan::TestPlan;
use crate::bundle::project::Project;
use crate::bundle::test_files::{TestFiles, file_name, name_some};
use crate::session::Result;

/// How a bundle's tests are run.
#[derive(Clone, Debug, PartialEq)]
pub enum Route {
    /// Lectern runs each test itself.
    UnitTests {
        /// What runs the tests.
        framework: Framework,
        /// The tests in the instructor's files.
        tests: UnitTests,
        /// The names with examples in their docstrings, for each of the students' Python files.
        doctests: UnitTests,
    },
    /// The project's own command runs the tests.
    Project(Project),
}

impl Route {
    /// Returns `None` if the bundle has no tests, or has the entry point of another system's format.
    ///
    /// Entry points and unit tests come first, unless the instructor has given a command.
    pub fn find(files: &TestFiles, plan: &TestPlan, has_entry_point: bool) -> Result<Option<Self>> {
        if plan.run.is_some() || plan.build.is_some() {
            return Ok(Project::find(files, plan)?.map(Self::Project));
        }
        if has_entry_point {
            return Ok(None);
        }

        if let Some((framework, tests)) = files.discovery.tests() {
            let has_doctests = plan.doctests && framework == Framework::Pytest;
            let doctests = if has_doctests { files.doctests() } else { UnitTests::new() };
            return Ok(Some(Self::UnitTests { framework, tests, doctests }));
        }

        // A makefile would run the docstrings of the submission, which students can edit.
        let project = Project::find(files, plan)?;
        let doctests = files.doctests();
        let is_make = |project: &Project| project.short_command().starts_with("make ");
        if !doctests.is_empty() && project.as_ref().is_none_or(is_make) {
            return Ok(Some(Self::UnitTests { framework: Framework::Pytest, tests: UnitTests::new(), doctests }));
        }
        Ok(project.map(Self::Project))
    }

    /// Returns the project, if its own command runs the tests.
    pub fn project(&self) -> Option<&Project> {
        if let Self::Project(project) = self { Some(project) } else { None }
    }
}

/// Explains what a bundle without tests lacks. It is meant to follow the bundle's name.
pub fn explain_no_tests(paths: &[String], files: &TestFiles) -> String {
    for (path, text) in files.manifests.iter().filter(|(path, _)| file_name(path) == "package.json") {
        if let Err(error) = serde_json::from_str::<serde_json::Value>(text) {
            return format!("has a {} that is not JSON: {error}", crate::text::clean(path));
        }
    }
    let skipped = files.discovery.skipped();
    if !skipped.is_empty() {
        return format!("has only tests that are skipped: {}. Enable them in this copy", name_some(&skipped));
    }

    if let Some(advice) = crate::bundle::scorer::advice(files, &TestPlan::default(), None) {
        return format!("has no tests that Lectern knows. {advice}");
    }

    format!(
        "has no tests that Lectern knows. If a command runs them, give it with --run. Without that, the folder needs a \
         package.json with a test script, a Cargo.toml, a go.mod, a CMakeLists.txt, a Makefile with the target `test`, \
         doctests, unit tests in Python, Java or C, or a run_autograder, autograding.json, classroom.yml or \
         autograde-Makefile. To make tests from a solution and inputs, run `test new`{}",
        crate::bundle::discovery::advice_for_c(paths)
    )
}
