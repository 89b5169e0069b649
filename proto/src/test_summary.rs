//! Joins the two fields that describe a student's test results.
//!
//! In the API, a summary always has a score. Work without one has no summary, but a flag beside it.

use crate::v1::{DueItem, MySubmissionState, TestSummary};

impl DueItem {
    /// Returns the result of the tests, including that they gave no score.
    pub fn test_summary(&self) -> Option<TestSummary> {
        joined(self.tests, self.tests_unscored)
    }
}

impl MySubmissionState {
    /// Returns the result of the tests, including that they gave no score.
    pub fn test_summary(&self) -> Option<TestSummary> {
        joined(self.tests, self.tests_unscored)
    }
}

impl TestSummary {
    /// Returns the values of the fields `tests` and `tests_unscored` for a summary.
    pub fn split(summary: Option<Self>) -> (Option<Self>, bool) {
        match summary {
            Some(summary) if summary.unscored => (None, true),
            scored => (scored, false),
        }
    }
}

fn joined(tests: Option<TestSummary>, is_unscored: bool) -> Option<TestSummary> {
    if is_unscored { Some(TestSummary { unscored: true, ..TestSummary::default() }) } else { tests }
}
