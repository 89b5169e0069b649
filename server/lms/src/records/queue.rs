//! The grading queue: submissions that are waiting for a grade. A course's queue is grouped by assignment, with the
//! oldest assignment first.

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::SubmissionSummary;
use prost::Message;

use crate::access::prelude::*;
use crate::records::{anonymous, assignment, submission, team};
use crate::store::hex::to_hex;
use crate::store::paging::PAGE_BYTES;

/// Returns a page of an assignment's grading queue, and the next page token.
pub(crate) fn of_assignment(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    page: &PageRequest,
) -> Result<(Vec<SubmissionSummary>, String)> {
    if anonymous::is_active(assignment) {
        return anonymous::submissions(view, access, assignment, true, page);
    }
    paging::collect(view.store, tables::NeedsGrading, assignment.id(), Order::Ascending, page, |key, _| {
        let (_, user_id) = tables::NeedsGrading.parts(key);
        let Some(student) = enrollment::find(view.store, access.course.id(), user_id)? else { return Ok(None) };
        if team::is_represented_by_teammate(view, access, assignment, user_id)? {
            return Ok(None);
        }
        submission::summary(view, access, assignment, &student)
    })
}

/// Returns a page of the combined grading queue of a course's published assignments, and the next page token.
pub(crate) fn of_course(
    view: &View<'_>,
    access: &CourseAccess,
    page: &PageRequest,
) -> Result<(Vec<SubmissionSummary>, String)> {
    let (mut waiting, mut bytes): (Vec<SubmissionSummary>, usize) = (Vec::new(), 0);
    for assignment in assignment::published_assignments(view.store, access.course.id())? {
        let prefix = assignment.id();
        // A page token is a table key, which starts with the assignment id.
        let after = page.after.as_ref().filter(|after| after.as_slice() >= prefix.as_bytes());
        if after.is_some_and(|after| !after.starts_with(prefix.as_bytes())) {
            continue;
        }
        if let Some(last) = waiting.last()
            && (waiting.len() >= page.rows || bytes >= PAGE_BYTES)
        {
            let more = view.store.prefix(tables::NeedsGrading, prefix, None, Order::Ascending, 1)?;
            if more.is_empty() {
                continue;
            }
            let token = to_hex(anonymous::row_key(last));
            return Ok((waiting, token));
        }
        let rest = PageRequest { after: after.cloned(), rows: page.rows - waiting.len() };
        let (rows, token) = of_assignment(view, access, &assignment, &rest)?;
        bytes += rows.iter().map(Message::encoded_len).sum::<usize>();
        waiting.extend(rows);
        if !token.is_empty() {
            return Ok((waiting, token));
        }
    }
    Ok((waiting, String::new()))
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{self, EnrollmentState};

    use crate::access::enrollment;
    use crate::fixture::{Class, RunResult, cs101, on};
    use crate::store::phrases;

    fn page(
        class: &Class,
        who: &str,
        assignment: &str,
        page_size: u32,
        page_token: &str,
    ) -> RunResult<(Vec<String>, String)> {
        let request = v1::ListSubmissionsRequest {
            needs_grading: true,
            page_size,
            page_token: page_token.into(),
            ..on(assignment)
        };
        let page = class.ask(who, &request)?;
        let named = page.submissions.into_iter().map(|row| {
            assert_eq!(row.assignment_title, format!("Title of {}", row.assignment_slug));
            format!("{} {}", row.assignment_slug, row.submitter.unwrap().username)
        });
        Ok((named.collect(), page.next_page_token))
    }

    fn class() -> Class {
        let mut class = Class::new();
        let (ada, bob) = (class.ada.clone(), class.bob.clone());
        for (slug, who) in [("hw1", vec![&ada, &bob]), ("hw2", vec![]), ("hw3", vec![&bob]), ("hw4", vec![&ada])] {
            let id = class.assignment(slug, 10, |_| {});
            for user_id in who {
                class.submission(&id, user_id, 1, false);
            }
        }
        class
    }

    #[test]
    fn course_queue_is_complete_at_any_page_size() {
        let class = class();
        let expected = ["hw1 ada", "hw1 bob", "hw3 bob", "hw4 ada"];
        for page_size in 1..=5 {
            let (mut token, mut all) = (String::new(), Vec::new());
            loop {
                let (rows, next) = page(&class, "tom", "", page_size, &token).unwrap();
                assert!(!rows.is_empty() && rows.len() <= page_size as usize);
                all.extend(rows);
                if next.is_empty() {
                    break;
                }
                token = next;
            }
            assert_eq!(all, expected, "{page_size}");
        }
    }

    /// Returns the grading queue for `hw1` and two counts of its entries: one from the assignment and one from the home
    /// page.
    fn queue_and_counts(class: &Class) -> (String, u32, u32) {
        let hw1 = class.view_of("ines").assignment("hw1").unwrap();
        let home = class.view_of("ines").home().unwrap();
        let counted = hw1.counts.unwrap().needs_grading;
        (page(class, "ines", "hw1", 0, "").unwrap().0.join(", "), counted, home.courses[0].needs_grading)
    }

    /// Work leaves the queue when its student becomes inactive or is removed, and returns when the student is enrolled
    /// again. Work stays in the queue when the student completes the course.
    #[test]
    fn queue_follows_enrollment_changes() {
        let mut class = Class::with_hw1();
        for who in ["ada", "bob"] {
            class.submit(who, "hw1", "my work", "").unwrap();
        }
        let (both, ada) = (("hw1 ada, hw1 bob", 2, 2), ("hw1 ada", 1, 1));
        for (by_import, state, expected) in [
            (false, EnrollmentState::Completed, both),
            (false, EnrollmentState::Inactive, ada),
            (false, EnrollmentState::Active, both),
            (true, EnrollmentState::Deleted, ada),
            (true, EnrollmentState::Active, both),
        ] {
            if by_import {
                let status = phrases::render(&enrollment::enrollment_state_label(state));
                let enrollments_csv = format!("user_id,role,status\nbob,student,{status}\n").into_bytes();
                class.send("ines", v1::ImportRosterRequest { enrollments_csv, ..cs101() }).unwrap();
            } else {
                let (user, state) = ("bob".into(), Some(state.into()));
                class.send("ines", v1::UpdateEnrollmentRequest { user, state, ..cs101() }).unwrap();
            }
            let (queue, counted, at_home) = queue_and_counts(&class);
            assert_eq!((&*queue, counted, at_home), expected, "{state:?}");
        }
    }

    #[test]
    fn queue_keeps_work_of_completed_students_but_not_of_inactive_ones() {
        let mut class = class();
        for (who, state) in [("ada", EnrollmentState::Completed), ("bob", EnrollmentState::Inactive)] {
            let (user, state) = (who.into(), Some(state.into()));
            class.send("ines", v1::UpdateEnrollmentRequest { user, state, ..cs101() }).unwrap();
        }
        assert_eq!(page(&class, "tom", "", 0, "").unwrap().0, ["hw1 ada", "hw4 ada"]);
        let home = class.view_of("tom").home().unwrap();
        assert_eq!(home.courses[0].needs_grading, 2);
    }

    #[test]
    fn queue_is_filtered_by_assignment_and_requires_staff() {
        let class = class();
        assert_eq!(page(&class, "tom", "hw3", 0, "").unwrap().0, ["hw3 bob"]);
        for (who, refused) in [("ada", "WRONG_ROLE"), ("eve", "NOT_FOUND")] {
            assert_eq!(page(&class, who, "", 0, "").unwrap_err(), refused);
            assert_eq!(page(&class, who, "hw1", 0, "").unwrap_err(), refused);
        }
    }
}
