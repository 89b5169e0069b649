//! Recognises the states that can't be converted.
//!
//! Release 0.1.0 founded a cluster at level 1, and raised it to 8 as soon as its nodes had contacted each other. Below
//! that level, only accounts and empty courses have the rows that the migrations expect.

use prost::Message;

use crate::store::tables::Table;
use crate::store::{Store, StoreExt, StoreResult, lookup};

/// The format of release 0.1.0.
const FIRST_FORMAT: u32 = 8;

const UNPUBLISHED: i32 = 1;
const INSTRUCTOR: i32 = 3;
const ACTIVE: i32 = 2;

#[derive(Message)]
struct Course {
    #[prost(int32, tag = "8")]
    state: i32,
}

#[derive(Message)]
struct Enrollment {
    #[prost(int32, tag = "3")]
    role: i32,
    #[prost(int32, tag = "4")]
    state: i32,
}

/// The state has a course in use, but never reached the format of release 0.1.0.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "this state is at feature level {level}, and this release begins at {FIRST_FORMAT}: start lectern-server 0.1 on this data \
     directory until `lectern-monitor status` shows level {FIRST_FORMAT}, stop it, and start this release; nothing was changed here"
)]
pub struct TooOld {
    level: u32,
}

/// Checks that the state can be converted. The inner error tells the operator what to do.
pub fn check_age(store: &dyn Store) -> StoreResult<Result<(), TooOld>> {
    let level = lookup::cluster(store)?.feature_level;
    if (1..FIRST_FORMAT).contains(&level) && has_course_in_use(store)? {
        return Ok(Err(TooOld { level }));
    }
    Ok(Ok(()))
}

/// Returns true if a course has been published, has assignments, or has members other than active instructors.
fn has_course_in_use(store: &dyn Store) -> StoreResult<bool> {
    let courses: Vec<Course> = store.scan(Table::Courses, (), usize::MAX)?;
    let enrollments: Vec<Enrollment> = store.scan(Table::Enrollments, (), usize::MAX)?;
    Ok(courses.iter().any(|course| course.state != UNPUBLISHED)
        || enrollments.iter().any(|member| member.role != INSTRUCTOR || member.state != ACTIVE)
        || store.contains_prefix(Table::Assignments, ())?)
}
