//! Leaves former students out of a course's counts, such as the number of submissions. Their work is still stored.
//!
//! Stored counts include former students, so the counts need no update when a student leaves or returns. Queries
//! subtract the former students instead.

use lectern_proto::internal::v1::{AssignmentCountsRecord, MaterialRecord};

use crate::access::prelude::*;
use crate::records::gradebook_rows::Row;

/// The course members whose work isn't counted: removed students, inactive students and staff. Staff are included
/// because they may have been students in the course earlier.
#[derive(Default)]
pub(crate) struct FormerStudents {
    /// Each person's user id and gradebook row.
    people: Vec<(String, Row)>,
}

impl FormerStudents {
    /// Reads the course's former students. The result is empty for students and section-limited TAs, who don't see the
    /// course-wide counts.
    pub(crate) fn for_caller(store: &dyn Store, access: &CourseAccess) -> Result<Self> {
        let mut people = Vec::new();
        if access.is_staff() && !access.is_limited() {
            let course_id = access.course.id();
            paging::each(store, tables::Enrollments, course_id, usize::MAX, |member| {
                if !enrollment::is_graded_student(&member) {
                    people.push((member.user_id.clone(), Row::read(store, course_id, member.user_id())?));
                }
                Ok(())
            })?;
        }
        Ok(Self { people })
    }

    pub(crate) fn user_ids(&self) -> impl Iterator<Item = &UserId> {
        self.people.iter().map(|(user_id, _)| UserId::new(user_id))
    }

    /// Subtracts the former students' work from the stored counts of the assignment with this number.
    pub(crate) fn subtract(&self, mut counts: AssignmentCountsRecord, number: u32) -> AssignmentCountsRecord {
        for (_, row) in &self.people {
            let cell = row.cell(number);
            counts.submitted = counts.submitted.saturating_sub(u32::from(cell.attempts > 0));
            counts.graded = counts.graded.saturating_sub(u32::from(cell.score.is_some()));
            counts.posted = counts.posted.saturating_sub(u32::from(cell.posted));
        }
        counts
    }

    /// Returns how many of the course's remaining students have opened a material.
    pub(crate) fn others_opened(&self, store: &dyn Store, material: &MaterialRecord) -> StoreResult<u32> {
        let mut opened = material.opened_count;
        for user_id in self.user_ids() {
            let key = (material.course_id(), &*material.material_id, user_id);
            opened = opened.saturating_sub(u32::from(store.contains(tables::MaterialsOpened, key)?));
        }
        Ok(opened)
    }
}

/// Returns true unless the user is currently enrolled in the course as a student who gets grades.
pub(crate) fn is_former(store: &dyn Store, course_id: &CourseId, user_id: &UserId) -> StoreResult<bool> {
    Ok(!enrollment::find(store, course_id, user_id)?.as_ref().is_some_and(enrollment::is_graded_student))
}
