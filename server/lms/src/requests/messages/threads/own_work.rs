//! Collects a student's test results and feedback for the tutor.
//!
//! Both come from the queries that the student's own app uses, so the tutor can't see more than the student.

use std::cmp::Reverse;

use lectern_proto::v1;
use prost::Message as _;

use crate::access::prelude::*;
use crate::records::{assignment, grade};
use crate::requests::checks::get_check;

const MAX_ASSIGNMENTS: usize = 20;
const MAX_TOTAL_BYTES: usize = 512 * 1024;
/// How many of an attempt's failed tests keep their output.
const MAX_OUTPUTS: usize = 5;

/// Returns the caller's results in `assignments`. `current` comes first, then the latest submissions.
pub(crate) fn for_tutor(
    view: &View<'_>,
    access: &CourseAccess,
    assignments: &[v1::Assignment],
    current: Option<&v1::Assignment>,
) -> Result<Vec<v1::OwnWork>> {
    let has_work = |it: &&v1::Assignment| it.mine.is_some_and(|mine| mine.attempts_used > 0 || mine.score.is_some());
    let mut attempted: Vec<&v1::Assignment> = assignments.iter().filter(has_work).collect();
    attempted.sort_by_key(|it| {
        let is_current = current.is_some_and(|current| current.slug == it.slug);
        Reverse((is_current, it.mine.and_then(|mine| mine.submitted_at_ms)))
    });

    let mut found = Vec::new();
    let mut remaining_bytes = MAX_TOTAL_BYTES;
    for assignment in attempted.into_iter().take(MAX_ASSIGNMENTS) {
        let work = read(view, access, &assignment.slug)?;
        if let Some(rest) = remaining_bytes.checked_sub(work.encoded_len()) {
            remaining_bytes = rest;
            found.push(work);
        }
    }
    Ok(found)
}

fn read(view: &View<'_>, access: &CourseAccess, slug: &str) -> Result<v1::OwnWork> {
    let request =
        v1::GetCheckRequest { course: access.course.slug.clone(), assignment: slug.into(), ..Default::default() };
    let mut check = get_check(view, &request)?.check;
    if let Some(report) = check.as_mut().and_then(|check| check.report.as_mut()) {
        drop_needless_output(report);
    }

    let record = assignment::open(view.store, access, slug)?;
    let grade = grade::visible_grade(view, access, &record, view.actor.user_id())?.unwrap_or_default();
    Ok(v1::OwnWork {
        assignment_slug: slug.into(),
        check,
        feedback: grade.feedback,
        marks: grade.marks,
        // What a resubmission loses is no late penalty.
        points_deducted: if grade.is_resubmission { 0 } else { grade.points_deducted },
    })
}

fn drop_needless_output(report: &mut v1::CheckReport) {
    let mut failed = 0;
    for test in &mut report.tests {
        failed += usize::from(!test.passed);
        if test.passed || failed > MAX_OUTPUTS {
            test.output.clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{CheckerSettings, TestVisibility};

    use super::*;
    use crate::fixture::{cs101, on};
    use crate::requests::checks::fixture::{CheckFixture, report_of, test};

    #[test]
    fn tutor_gets_only_visible_tests_and_posted_feedback() {
        let mut checked = CheckFixture::new(CheckerSettings::default());
        checked.submit("ada", "my own code");
        let tests = vec![test("quokka", 0, TestVisibility::Visible), test("axolotl", 0, TestVisibility::Hidden)];
        checked.report_next(report_of(tests));
        let grade = v1::SetGradeRequest { user: "ada".into(), attempt: 1, feedback: "okapi".into(), ..on("hw1") };
        checked.class.change_settings("hw1", |settings| settings.post_manually = true);
        checked.class.send("ines", grade).unwrap();

        let asked_of = v1::AskedOf::Tutor.into();
        let question = v1::CreateThreadRequest { title: "Why?".into(), body: "Why?".into(), asked_of, ..cs101() };
        checked.class.send("ada", question).unwrap();
        let sent = |checked: &CheckFixture| {
            let prepared = checked.class.ask("ada", &v1::PrepareAnswerRequest { number: 1, ..cs101() }).unwrap();
            ["quokka", "axolotl", "okapi", "my own code"].map(|word| format!("{prepared:?}").contains(word))
        };
        assert_eq!(sent(&checked), [true, false, false, false]);

        checked.class.by("ines").post_grades("hw1").unwrap();
        assert_eq!(sent(&checked), [true, false, true, false]);
    }
}
