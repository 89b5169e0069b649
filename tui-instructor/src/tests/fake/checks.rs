//! Sample data for test results, a rerun of the tests, and a similarity comparison of submissions.

use lectern_proto::{POINT, v1};

use super::person;
use crate::autograding::reruns::RerunStatus;
use crate::rule_change::Impact;

/// Returns test results for two attempts by one student, and for another student whose tests couldn't be run.
pub fn results() -> Vec<v1::Check> {
    let checked = |attempt: u32, score: i64| v1::Check {
        state: v1::CheckState::Checked.into(),
        student: Some(person(0)),
        attempt,
        report: Some(v1::CheckReport { score: score * POINT, max_score: 10 * POINT, ..Default::default() }),
        ..Default::default()
    };
    let failed = v1::Check {
        state: v1::CheckState::Failed.into(),
        student: Some(person(1)),
        attempt: 1,
        failure: "no python3".into(),
        ..Default::default()
    };
    vec![checked(1, 3), checked(2, 10), failed]
}

/// Returns a finished rerun of the automatic tests, whose new scores haven't been applied yet.
pub fn rerun() -> RerunStatus {
    let rerun = v1::Rerun { version: 2, total: 14, done: 14, up: 2, down: 1, same: 11, ..Default::default() };
    let impact = Impact { down: 1, scores: vec![lowered_score()], ..Impact::default() };
    RerunStatus { version: 2, runners: 1, rerun: Some(rerun), impact: Some(impact), left_alone: None }
}

/// Returns the change of a posted score from 9 to 7.
pub fn lowered_score() -> v1::ScoreChange {
    v1::ScoreChange {
        student: Some(person(0)),
        assignment_slug: "hw1".into(),
        before: Some(9 * POINT),
        after: Some(7 * POINT),
        posted: true,
        ..Default::default()
    }
}
