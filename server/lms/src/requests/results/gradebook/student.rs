//! One student's row of the gradebook, with the student's dates and extensions.

use lectern_proto::v1;

use super::Gradebook;
use crate::access::prelude::*;
use crate::records::anonymous;
use crate::records::gradebook_rows::Row;
use crate::requests::people::enrollments;

/// Returns a student's enrolment, gradebook row and dates. Hides anonymous work, as the gradebook does.
pub fn get_student(view: &View<'_>, request: &v1::GetStudentRequest) -> Result<v1::GetStudentResponse> {
    let mut book = Gradebook::open(view, &request.course)?;
    let course_id = book.access.course.id().to_owned();
    let student = enrollment::require_student(view.store, &book.access, &request.user)?;
    let member = enrollment::find(view.store, &course_id, student.user_id())?.unwrap_or_default();
    let stored = Row::read(view.store, &course_id, student.user_id())?;
    // The days that other work got show how many the anonymous work has taken.
    let is_withheld = !book.access.is_instructor() && book.ledger.assignments.iter().any(anonymous::is_active);
    let mut dates = Vec::with_capacity(book.columns.len());
    for (column, assignment) in book.columns.iter().zip(&book.ledger.assignments) {
        dates.push(v1::StudentDates {
            due_at_ms: book.dates(column, assignment, &member)?.due_at_ms,
            extension: column.overrides.get(&student.user_id).copied(),
            late_days: if is_withheld || anonymous::is_active(assignment) {
                0
            } else {
                stored.cell(assignment.number).late_days
            },
        });
    }
    let rows = vec![book.row(&member)?];
    let gradebook = v1::GetGradebookResponse {
        columns: book.columns(),
        rows,
        calculated_columns: book.ledger.rules.column_names(),
        groups: book.ledger.groups.clone(),
        ..Default::default()
    };
    let enrollment = Some(enrollments::to_proto(view.store, &member, true)?);
    Ok(v1::GetStudentResponse { enrollment, gradebook: Some(gradebook), dates })
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{OverriddenDate, OverrideSettings};

    use super::*;
    use crate::fixture::{Class, HOUR_MS, RunResult, cs101};

    fn ask(class: &Class, who: &str, user: &str) -> RunResult<v1::GetStudentResponse> {
        class.ask(who, &v1::GetStudentRequest { user: user.into(), ..cs101() })
    }

    #[test]
    fn response_has_row_and_extension_of_requested_student() {
        let mut class = Class::with_hw1();
        class.submit("ada", "hw1", "my work", "").unwrap();
        let at_ms = Some(class.world.now_ms + 500 * HOUR_MS);
        let date = Some(OverriddenDate { at_ms });
        class.set_override("hw1", "ada", OverrideSettings { due: date, lock: date, ..Default::default() });

        let ada = ask(&class, "tom", "ada").unwrap();
        assert_eq!((ada.dates[0].due_at_ms, ada.dates[0].extension.is_some()), (at_ms, true));
        let rows = ada.gradebook.unwrap().rows;
        assert_eq!((rows.len(), rows[0].cells[0].attempts), (1, 1));
        assert_eq!(ask(&class, "tom", "bob").unwrap().dates[0].extension, None);
    }

    #[test]
    fn student_row_hides_anonymously_graded_work() {
        let mut class = Class::new();
        class.assignment("hw1", 10, |settings| (settings.anonymous_grading, settings.post_manually) = (true, true));
        let before = ask(&class, "ines", "ada").unwrap();
        class.submit("ada", "hw1", "my work", "").unwrap();
        assert_eq!(ask(&class, "ines", "ada").unwrap(), before);
    }

    #[test]
    fn students_and_tas_of_other_sections_are_refused() {
        let mut class = Class::new();
        class.put_in_toms_section("ada", "Lab A");
        assert!(ask(&class, "tom", "ada").is_ok());
        assert!(ask(&class, "tom", "bob").is_err());
        assert_eq!(ask(&class, "ada", "ada").unwrap_err(), "WRONG_ROLE");
    }
}
