//! Format 11 corrected the calculation of course grades.
//!
//! A completed course keeps the old calculation. In any other course, a job records whose grade changes
//! (`rules/grade_review.rs`).

use prost::Message;

use crate::migrations::rows;
use crate::store::StoreResult;
use crate::store::overlay::Overlay;
use crate::store::tables::Table;

const COMPLETED: i32 = 3;
const DELETED: i32 = 4;

#[derive(Message)]
struct Course {
    #[prost(string, tag = "1")]
    course_id: String,
    #[prost(int32, tag = "8")]
    state: i32,
}

#[derive(Message)]
struct Policy {
    #[prost(bool, tag = "1481")]
    keeps_level_10: bool,
}

#[derive(Message)]
struct Job {
    #[prost(message, optional, tag = "1480")]
    grade_review: Option<GradeReview>,
}

#[derive(Message)]
struct GradeReview {
    #[prost(string, tag = "1")]
    course_id: String,
}

pub(super) fn run(store: &mut Overlay<'_>, format: u32) -> StoreResult<()> {
    if format >= 11 {
        return Ok(());
    }

    rows::each(store, Table::Courses, &[], |store, key, Course { course_id, state }| match state {
        COMPLETED => rows::update(store, Table::GradingPolicies, key, |it: &mut Policy| it.keeps_level_10 = true),
        DELETED => Ok(()),
        _ => {
            let job = Job { grade_review: Some(GradeReview { course_id }) };
            rows::schedule(store, &[b"review ", key].concat(), &job);
            Ok(())
        }
    })
}
