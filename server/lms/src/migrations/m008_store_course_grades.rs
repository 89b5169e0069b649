//! Format 16 changed the calculation of course grades, and stores those of completed courses.
//!
//! A job (`rules/grade_review.rs`) stores the grades that a completed course had. Until it has finished, a flag keeps
//! the earlier calculation, so that no reader sees another grade. In any other course, the job records whose grade
//! changes.

use prost::Message;

use crate::migrations::rows;
use crate::store::overlay::Overlay;
use crate::store::tables::Table;
use crate::store::{Store, StoreResult};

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
    #[prost(bool, tag = "2620")]
    keeps_level_15: bool,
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
    #[prost(bool, tag = "2620")]
    from_level_15: bool,
    #[prost(bool, tag = "2621")]
    stores: bool,
}

pub(super) fn run(store: &mut Overlay<'_>, _format: u32) -> StoreResult<()> {
    rows::each(store, Table::Courses, &[], |store, key, Course { course_id, state }| {
        if state == DELETED {
            return Ok(());
        }

        // A course that was completed under format 10 has kept that calculation even if it was reopened.
        let mut stores = false;
        rows::update(store, Table::GradingPolicies, key, |policy: &mut Policy| {
            policy.keeps_level_15 = state == COMPLETED && !policy.keeps_level_10;
            stores = policy.keeps_level_10 || policy.keeps_level_15;
        })?;

        // A comparison with format 10 that is still waiting covers this change too.
        let subject = [if stores { b"store ".as_slice() } else { b"review " }, key].concat();
        let no_due_time = 0_u64.to_be_bytes();
        if stores || store.value(Table::Schedule, &[no_due_time.as_slice(), &subject].concat())?.is_none() {
            let job = Job { grade_review: Some(GradeReview { course_id, from_level_15: !stores, stores }) };
            rows::schedule(store, &subject, &job);
        }
        Ok(())
    })
}
