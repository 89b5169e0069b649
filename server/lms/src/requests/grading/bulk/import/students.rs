//! Finds the student that a row of a grade file is about.

use lectern_proto::internal::v1::{AssignmentRecord, Words};

use super::cells::without_quote;
use super::{Columns, IdKind, Reader, Student, anonymous_assignment};
use crate::access::prelude::*;
use crate::records::{account, anonymous};
use crate::requests::grading::bulk::Plan;
use crate::requests::people::sis::Line;
use crate::requests::people::sis_users::ok_or_record;
use crate::store::ids;
use crate::store::phrases::rows;

impl Reader<'_> {
    /// Identifies the row's student. On failure, adds an error to `errors` and returns `None`.
    pub(super) fn identify_student(
        &self,
        plan: &Plan,
        columns: &Columns,
        row: &Line,
        errors: &mut Vec<Words>,
    ) -> Result<Option<Student>> {
        if let Some(assignment) = anonymous_assignment(plan) {
            return self.identify_anonymous_student(plan, assignment, columns, row, errors);
        }

        let mut found: Option<(UserIdBuf, &str)> = None;
        for (column, id) in &columns.ids {
            let cell = row.cells.get(*column).map_or("", |cell| without_quote(cell));
            if cell.is_empty() {
                continue;
            }

            if let [assignment] = &plan.assignments[..]
                && let Some(user_id) = lookup::anonymous_user(self.view.store, assignment.id(), cell)?
            {
                found = Some((user_id, cell));
                break;
            }

            let account = match id {
                IdKind::Account if ids::is_id(cell) => lookup::user(self.view.store, cell)?,
                IdKind::Account => None,
                IdKind::Sis => account::by_sis_id(self.view.store, cell)?,
                IdKind::Username => account::by_username(self.view.store, cell)?,
                IdKind::Any => match lookup::user(self.view.store, cell)? {
                    Some(account) => Some(account),
                    None => account::by_sis_id(self.view.store, cell)?,
                },
            };

            // Ignore unknown ids, which may belong to another system such as Canvas.
            let Some(user) = account.and_then(|record| record.user) else { continue };
            match &found {
                Some((user_id, other)) if *user_id != user.user_id => {
                    errors.push(rows::two_people(other, &cell));
                    return Ok(None);
                }
                Some(_) => {}
                None => found = Some((user.id().into(), cell)),
            }
        }

        let Some((user_id, cell)) = found else {
            errors.push(rows::nobody_known());
            return Ok(None);
        };
        if !plan.access.sees_user(self.view.store, &user_id)? {
            errors.push(rows::outside_your_sections());
            return Ok(None);
        }

        let Some(person) = enrollment::find_student(self.view.store, &plan.access, &user_id)? else {
            errors.push(rows::no_student_here(&cell, &plan.access.course.slug));
            return Ok(None);
        };
        Ok(Some(Student { user_id, person }))
    }

    /// Identifies the row's student by anonymous number only, for anonymously graded assignments.
    fn identify_anonymous_student(
        &self,
        plan: &Plan,
        assignment: &AssignmentRecord,
        columns: &Columns,
        row: &Line,
        errors: &mut Vec<Words>,
    ) -> Result<Option<Student>> {
        let mut ids =
            columns.ids.iter().filter_map(|(column, _)| row.cells.get(*column)).map(|cell| without_quote(cell));
        let number = ids.find(|cell| anonymous::is_anonymous_username(cell)).unwrap_or_default();
        let student = ok_or_record(anonymous::student_by_name(self.view, &plan.access, assignment, number), errors)?;
        let Some(student) = student else { return Ok(None) };

        let person = anonymous::person(self.view, assignment, student.user_id())?;
        Ok(Some(Student { user_id: student.user_id().to_owned(), person }))
    }
}

/// Returns the row's first non-empty student id, for use in error messages.
pub(super) fn first_id(columns: &Columns, row: &Line) -> String {
    let cells = columns.ids.iter().filter_map(|(column, _)| row.cells.get(*column));
    cells.map(|cell| without_quote(cell)).find(|cell| !cell.is_empty()).unwrap_or_default().to_owned()
}
