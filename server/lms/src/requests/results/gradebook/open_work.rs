//! Finds unsubmitted work that isn't due yet or has an extension.

use lectern_proto::internal::v1::EnrollmentRecord;
use lectern_proto::v1::OpenExtension;

use super::Gradebook;
use crate::records::anonymous;
use crate::records::dates::{self, EffectiveDates};
use crate::records::gradebook_rows::Row;
use crate::store::refusal::Result;

/// A student's unsubmitted work that isn't due yet or has an extension.
#[derive(Default)]
pub(super) struct OpenWork {
    /// The indexes of the columns whose work is not due yet.
    pub not_due: Vec<u32>,
    pub extensions: Vec<OpenExtension>,
}

impl Gradebook<'_> {
    /// Returns the work that a student still has time to do. Leaves out submitted and excused work.
    pub(super) fn open_work(&self, enrollment: &EnrollmentRecord, row: &Row) -> Result<OpenWork> {
        let mut open = OpenWork::default();
        for (index, (column, assignment)) in (0..).zip(self.columns.iter().zip(&self.ledger.assignments)) {
            let cell = row.cell(assignment.number);
            // Under anonymous grading, ignore submissions and scores, so that the row doesn't reveal who has submitted.
            let is_anonymous = anonymous::is_active(assignment);
            let (is_submitted, is_graded) = (!is_anonymous && cell.attempts > 0, !is_anonymous && cell.score.is_some());
            // Don't skip an assignment just because it has a score. The score may have been given for missing work, and
            // a submission would replace it.
            let takes_submissions = || assignment.settings.as_ref().is_some_and(dates::takes_submissions);
            if cell.excused || is_submitted || (is_graded && !takes_submissions()) {
                continue;
            }
            let own = self.dates(column, assignment, enrollment)?;
            let extension = open_extension(index, &own, &column.dates, self.view.now_ms);
            let is_ahead = own.due_at_ms.is_some() && !own.is_late(self.view.now_ms);
            if !is_graded && (is_ahead || extension.is_some()) {
                open.not_due.push(index);
            }
            open.extensions.extend(extension);
        }
        Ok(open)
    }
}

/// Returns the student's extension if it is still running: their due or closing date is later than that of the class,
/// and hasn't passed.
fn open_extension(column: u32, own: &EffectiveDates, class: &EffectiveDates, now_ms: i64) -> Option<OpenExtension> {
    let is_open = |own: Option<i64>, class: Option<i64>| {
        class.is_some_and(|class| own.is_none_or(|own| own > class && own >= now_ms))
    };
    [(own.due_at_ms, class.due_at_ms), (own.lock_at_ms, class.lock_at_ms)]
        .into_iter()
        .find(|(own, class)| is_open(*own, *class))
        .map(|(until_ms, _)| OpenExtension { column, until_ms })
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{self, CourseState, OverriddenDate, OverrideSettings};

    use crate::fixture::{Class, HOUR_MS};

    /// Returns the rows of ada and bob.
    fn rows(class: &Class) -> [v1::GradebookRow; 2] {
        class.view_of("ines").gradebook().unwrap().rows.try_into().unwrap()
    }

    #[test]
    fn course_grade_is_final_once_nothing_is_due() {
        let mut class = Class::new();
        class.assignment("undated", 10, |settings| settings.due_at_ms = None);
        class.assignment("hw1", 10, |_| {});
        class.submit("bob", "hw1", "my work", "").unwrap();
        let [ada, bob] = rows(&class);
        assert_eq!((ada.not_due, ada.is_final, bob.is_final), (vec![1], false, true));
        class.set_due_date("hw1", class.world.now_ms - HOUR_MS);
        assert!(rows(&class)[0].is_final);
    }

    #[test]
    fn grades_are_final_in_completed_course() {
        let mut class = Class::with_hw1();
        class.set_course_state(CourseState::Completed);
        assert!(rows(&class)[0].is_final);
    }

    #[test]
    fn gradebook_row_lists_unexpired_extensions() {
        let mut class = Class::new();
        let (past, ahead) = (class.world.now_ms - 2 * HOUR_MS, class.world.now_ms + HOUR_MS);
        class.assignment("hw1", 10, |settings| (settings.due_at_ms, settings.lock_at_ms) = (Some(past), Some(past)));
        let date = |at_ms| Some(OverriddenDate { at_ms });
        let settings = |due, lock| OverrideSettings { due: date(due), lock: date(lock), ..Default::default() };
        for (extension, expected) in [
            (settings(Some(ahead), Some(ahead + 1)), Some(Some(ahead))),
            (settings(Some(past), Some(ahead)), Some(Some(ahead))),
            (settings(None, None), Some(None)),
            (settings(Some(past + 1), Some(past + 1)), None),
            (OverrideSettings { excused: true, ..settings(Some(ahead), Some(ahead)) }, None),
        ] {
            class.set_override("hw1", "ada", extension);
            let [ada, bob] = rows(&class);
            assert_eq!(ada.open_extensions.first().map(|open| open.until_ms), expected, "{extension:?}");
            assert_eq!((ada.is_final, bob.open_extensions), (expected.is_none(), Vec::new()));
        }
    }
}
