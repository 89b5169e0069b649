//! Course statistics for a TA who is limited to some sections.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AssignmentCountsRecord, AssignmentRecord, MaterialRecord};

use crate::access::prelude::*;
use crate::records::gradebook_rows::Row;

/// The students that a section-limited TA can see, with counts of their work.
pub(crate) struct SectionView {
    user_ids: Vec<UserIdBuf>,
    /// The number of enrolled students, excluding those who have completed the course.
    students: u32,
    /// Submission and grade counts, keyed by assignment number.
    counts: BTreeMap<u32, AssignmentCountsRecord>,
}

impl SectionView {
    /// Builds the view for the caller. Returns `None` if the caller sees all students, in which case the course-wide
    /// counts apply.
    pub(crate) fn for_caller(store: &dyn Store, access: &CourseAccess) -> Result<Option<Self>> {
        if !access.is_limited() {
            return Ok(None);
        }
        let course_id = access.course.id();
        let mut section_view = Self { user_ids: Vec::new(), students: 0, counts: BTreeMap::new() };
        paging::each(store, tables::Enrollments, course_id, usize::MAX, |member| {
            if enrollment::is_graded_student(&member) && access.sees(&member) {
                section_view.students += u32::from(enrollment::is_current_student(&member));
                section_view.add_row(&Row::read(store, course_id, member.user_id())?);
                section_view.user_ids.push(member.user_id().to_owned());
            }
            Ok(())
        })?;
        Ok(Some(section_view))
    }

    fn add_row(&mut self, row: &Row) {
        for (number, cell) in row.cells() {
            let counts = self.counts.entry(number).or_default();
            counts.submitted += u32::from(cell.attempts > 0);
            counts.graded += u32::from(cell.score.is_some());
            counts.posted += u32::from(cell.posted);
            counts.needs_grading += u32::from(cell.needs_grading);
        }
    }

    /// Returns the ids of the visible students.
    pub(crate) fn user_ids(&self) -> &[UserIdBuf] {
        &self.user_ids
    }

    /// Returns how many of the visible students are currently enrolled.
    pub(crate) fn students(&self) -> u32 {
        self.students
    }

    /// Returns the visible students' submission and grade counts for the given assignment number.
    pub(crate) fn counts(&self, number: u32) -> AssignmentCountsRecord {
        self.counts.get(&number).copied().unwrap_or_default()
    }

    /// Counts the submissions to the given assignments that need grading. Only students whom the caller can see are
    /// included.
    pub(crate) fn needs_grading(&self, assignments: &[AssignmentRecord]) -> u32 {
        assignments.iter().map(|assignment| self.counts(assignment.number).needs_grading).sum()
    }

    /// Returns how many of the visible students have opened a course material.
    pub(crate) fn opened(&self, store: &dyn Store, material: &MaterialRecord) -> StoreResult<u32> {
        let mut opened = 0;
        for user_id in &self.user_ids {
            let key = (material.course_id(), &*material.material_id, &**user_id);
            opened += u32::from(store.contains(tables::MaterialsOpened, key)?);
        }
        Ok(opened)
    }
}
