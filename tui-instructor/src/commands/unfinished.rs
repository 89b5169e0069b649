//! Warns about ungraded work, unposted grades and undecided requests before a course's grades become final.

use lectern_cli::args::CourseArg;
use lectern_cli::{Result, Session, output, pages, text};
use lectern_proto::v1;

/// Prints a warning alongside the command's output if the course has unfinished work.
pub async fn warn(course: &CourseArg, session: &Session) -> Result<()> {
    let request =
        |page_token| v1::ListAssignmentsRequest { course: course.to_string(), page_token, ..Default::default() };
    let assignments = pages::all(session, request).await?;
    let (home, name) = (session.call(v1::GetHomeRequest {}).await?, course.to_string());
    let course = home.courses.iter().find(|it| it.slug == name || it.course_id == name);
    if let Some(warning) = summary(&assignments, course) {
        output::note(&warning);
    }
    Ok(())
}

/// Describes a course's unfinished work, or returns `None` if everything is graded, posted and decided.
///
/// `course` is the course's entry on the home screen, if there is one. The entry supplies the counts of open requests.
pub fn summary(assignments: &[v1::Assignment], course: Option<&v1::HomeCourse>) -> Option<String> {
    let unfinished: Vec<String> = assignments.iter().filter_map(describe_unfinished).collect();
    let grades = (!unfinished.is_empty()).then(|| format!("Not graded or not posted yet: {}.", unfinished.join(", ")));
    let sentences: Vec<String> = grades.into_iter().chain(course.and_then(describe_open_requests)).collect();
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

/// Describes the open regrade and late-work requests. Once the course is completed, these requests can no longer be
/// decided.
fn describe_open_requests(course: &v1::HomeCourse) -> Option<String> {
    let requests = [
        (course.open_regrades, "regrade request", "regrade requests"),
        (course.pending_extension_requests, "late-work request", "late-work requests"),
    ];
    let open = requests.into_iter().filter(|(count, ..)| *count > 0);
    let open: Vec<String> = open.map(|(count, one, many)| text::count(count, one, many)).collect();
    (!open.is_empty()).then(|| format!("Not decided yet: {}.", open.join(", ")))
}

fn describe_unfinished(assignment: &v1::Assignment) -> Option<String> {
    let counts = assignment.counts.unwrap_or_default();
    let hidden = counts.graded.saturating_sub(counts.posted);
    let parts = [
        (counts.needs_grading, "to grade"),
        (ungraded_outside_queue(assignment), "without a grade"),
        (hidden, "hidden"),
    ];
    let parts = parts.into_iter().filter(|(count, _)| *count > 0).map(|(count, label)| format!("{count} {label}"));
    let parts = parts.collect::<Vec<_>>().join(", ");
    (!parts.is_empty()).then(|| format!("{} ({parts})", assignment.slug))
}

/// Counts the students who would get 0 points because they have no grade and aren't in the grading queue.
///
/// Such students exist in assignments without online submissions, such as a paper exam or a plain gradebook column.
/// They also exist in assignments where nobody has a grade, such as a quiz that nobody took.
fn ungraded_outside_queue(assignment: &v1::Assignment) -> u32 {
    let counts = assignment.counts.unwrap_or_default();
    let on_paper = |kind| matches!(kind, v1::SubmissionType::OnPaper | v1::SubmissionType::None);
    let nothing_graded_or_queued = counts.graded == 0 && counts.needs_grading == 0;
    let bypasses_queue = assignment.settings.as_ref().is_some_and(|it| {
        it.published && it.points_possible > 0 && (nothing_graded_or_queued || it.submission_types().any(on_paper))
    });
    if bypasses_queue { counts.students.saturating_sub(counts.graded) } else { 0 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summary_lists_only_unfinished_assignments() {
        let assignment = |slug: &str, needs_grading, graded, posted| v1::Assignment {
            slug: slug.into(),
            counts: Some(v1::AssignmentCounts { needs_grading, graded, posted, ..Default::default() }),
            ..Default::default()
        };
        let all = [assignment("hw1", 3, 9, 7), assignment("hw2", 0, 9, 9), assignment("exam", 0, 9, 0)];
        let expected = "Not graded or not posted yet: hw1 (3 to grade, 2 hidden), exam (9 hidden).";
        assert_eq!((summary(&all, None).as_deref(), summary(&all[1..2], None)), (Some(expected), None));
    }

    #[test]
    fn summary_lists_undecided_requests() {
        let course = |open_regrades, pending_extension_requests| v1::HomeCourse {
            open_regrades,
            pending_extension_requests,
            ..Default::default()
        };
        let expected = "Not decided yet: 2 regrade requests, 1 late-work request.";
        assert_eq!(summary(&[], Some(&course(2, 1))).as_deref(), Some(expected));
        assert_eq!(summary(&[], Some(&course(0, 0))), None);
    }

    #[test]
    fn counts_ungraded_students_outside_grading_queue() {
        let summary_for = |kind: v1::SubmissionType, published, graded| {
            let assignment = v1::Assignment {
                slug: "exam".into(),
                settings: Some(v1::AssignmentSettings {
                    published,
                    points_possible: 100,
                    submission_types: vec![kind.into()],
                    ..Default::default()
                }),
                counts: Some(v1::AssignmentCounts { students: 30, graded, posted: graded, ..Default::default() }),
                ..Default::default()
            };
            summary(&[assignment], None)
        };
        let expected = |count| Some(format!("Not graded or not posted yet: exam ({count} without a grade)."));
        assert_eq!(summary_for(v1::SubmissionType::OnPaper, true, 29), expected(1));
        assert_eq!(summary_for(v1::SubmissionType::Text, true, 29), None, "nothing was handed in");
        assert_eq!(summary_for(v1::SubmissionType::Quiz, true, 0), expected(30), "nobody took it");
        assert_eq!(summary_for(v1::SubmissionType::Quiz, false, 0), None, "it is in no gradebook");
    }
}
