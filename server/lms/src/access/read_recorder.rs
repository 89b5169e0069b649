//! Records which students' work a query showed to staff, so that the access can be reviewed later.

use std::cell::RefCell;
use std::collections::BTreeSet;

use crate::access::prelude::*;

/// Collects the reads of student work made by one query.
#[derive(Debug, Default)]
pub struct ReadRecorder(RefCell<BTreeSet<WorkRead>>);

/// Records that a staff member read a student's work on an assignment.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct WorkRead {
    /// The course that the assignment belongs to.
    pub course_id: String,
    /// The assignment that the work was for.
    pub assignment_id: String,
    /// The student whose work was read.
    pub student_id: String,
    /// The staff member who read the work.
    pub reader_id: String,
}

impl ReadRecorder {
    /// Consumes the recorder and returns the recorded reads.
    pub fn into_reads(self) -> BTreeSet<WorkRead> {
        self.0.into_inner()
    }
}

impl View<'_> {
    /// Records that the response contains a student's work. Does nothing unless the reader is staff and the work is
    /// someone else's.
    pub(crate) fn record_read(&self, access: &CourseAccess, assignment_id: &AssignmentId, student_id: &UserId) {
        let reader_id = self.actor.user_id();
        if let Some(ReadRecorder(reads)) = self.recorder
            && access.is_staff()
            && reader_id != student_id
            && !student_id.is_empty()
        {
            reads.borrow_mut().insert(WorkRead {
                course_id: access.course.course_id.clone(),
                assignment_id: assignment_id.into(),
                student_id: student_id.into(),
                reader_id: reader_id.into(),
            });
        }
    }
}
