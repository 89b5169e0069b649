//! What a screen is about, for the docked screen beside it.

use std::path::PathBuf;

use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;

/// The course, task, page or test that a screen shows.
#[derive(Clone, Debug, Default)]
pub struct Subject {
    /// The course's slug.
    pub course: String,
    /// The assignment's slug, or empty.
    pub assignment: String,
    /// The title of the open material, and the page in view.
    pub reading: Option<(String, v1::OpenPage)>,
    /// The selected test, if it failed.
    pub failed_test: Option<FailedTest>,
}

impl Subject {
    /// Returns the subject of a screen about a whole course.
    pub fn course(slug: &str) -> Self {
        Self { course: slug.into(), ..Self::default() }
    }

    /// Returns the subject of a screen about an assignment.
    pub fn assignment(assignment: &AssignmentRef) -> Self {
        Self { assignment: assignment.assignment.clone(), ..Self::course(&assignment.course) }
    }
}

/// A failed test that the student asks about.
#[derive(Clone, Debug)]
pub struct FailedTest {
    /// The assignment that the test belongs to.
    pub assignment_ref: AssignmentRef,
    /// The number of the tested attempt, or 0 if the tests ran on the working folder.
    pub attempt: u32,
    /// The working folder that was tested, or `None` if a submitted attempt was tested.
    pub folder: Option<PathBuf>,
    /// The test that failed.
    pub test: v1::TestResult,
    /// All visible results of the run.
    pub report: v1::CheckReport,
}
