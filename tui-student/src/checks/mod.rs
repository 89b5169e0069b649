//! An assignment's automatic tests: their results, and why one failed.

pub mod args;
pub mod command;
pub mod diagnosis;
pub mod failed_test;
pub mod keys;
pub mod last_run;
pub mod poller;
pub mod run;
pub mod trace;
pub mod waiting;
pub mod why;

use std::path::PathBuf;

use lectern_diagnosis::SourceFile;
use lectern_frontend::features::checks::check;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;
use lectern_tui_kit::subject::FailedTest;

use crate::app::model::AssignmentRef;
use crate::ui::in_background;

/// The results of the latest attempt's automatic tests, if there are any. Its screens decide when to reload it.
#[derive(Clone, Debug, PartialEq)]
pub struct TestResults(pub AssignmentRef);

impl Query for TestResults {
    type Output = Option<v1::Check>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        check::get(&self.0, "", 0, session).await
    }
}

/// The files that were tested: those in a working folder, or else those of an attempt.
#[derive(Clone, Debug, PartialEq)]
pub struct TestedFiles {
    pub assignment_ref: AssignmentRef,
    pub attempt: u32,
    /// The working folder, if the tests ran on it.
    pub folder: Option<PathBuf>,
}

impl Query for TestedFiles {
    type Output = Vec<SourceFile>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        match self.folder.clone() {
            Some(path) => in_background(move || failed_test::local_files(&path)).await,
            None => failed_test::submitted_files(&self.assignment_ref, self.attempt, session).await,
        }
    }
}

impl TestedFiles {
    /// Creates the query for the files on which this test failed.
    pub fn of(failed: &FailedTest) -> Self {
        Self { assignment_ref: failed.assignment_ref.clone(), attempt: failed.attempt, folder: failed.folder.clone() }
    }
}

fn has_failed_test(found: &v1::Check) -> bool {
    found.report.iter().flat_map(|report| &report.tests).any(|test| !test.passed)
}
