//! The warning before grades are posted that the autograder scored above the assignment's points. Such a score may be
//! extra credit, but it may also come from a wrong total, or from tests that the student added.

use lectern_frontend::text;
use lectern_proto::v1;

use crate::ui::names::is_among;

/// The number of students that are named for one assignment.
const MAX_NAMED: usize = 3;

/// Returns the warning about an assignment's hidden grades. If `users` isn't empty, only their grades count.
pub fn warning(slug: &str, rows: &[v1::SubmissionSummary], users: &[String]) -> Option<String> {
    let mut found = Vec::new();
    for row in rows {
        let (Some(student), Some(grade)) = (&row.submitter, &row.grade) else { continue };
        let is_automatic = grade.by_checker || grade.marks.iter().any(|mark| mark.grader.is_none());
        let raw_score = grade.entered_score - grade.curve_points;
        let is_to_post = !grade.posted && is_among(student, users);

        if is_to_post && is_automatic && raw_score > grade.points_possible {
            let score = text::points(raw_score);
            let possible = text::points(grade.points_possible);
            found.push(format!("{} has {score} of {possible}", student.username));
        }
    }
    if found.is_empty() {
        return None;
    }

    let count = text::count(found.len(), "score", "scores");
    let more = if found.len() > MAX_NAMED { ", and others" } else { "" };
    found.truncate(MAX_NAMED);
    Some(format!("The autograder gave {count} above the maximum in {slug}: {}{more}.", found.join(", ")))
}

#[cfg(test)]
pub(super) mod tests {
    use lectern_proto::POINT;

    use super::*;

    /// Returns a hidden grade of 15 of 10 points from the autograder, after `edit` has changed it.
    pub fn row(username: &str, edit: fn(&mut v1::Grade)) -> v1::SubmissionSummary {
        let mut grade = v1::Grade {
            entered_score: 15 * POINT,
            points_possible: 10 * POINT,
            by_checker: true,
            ..Default::default()
        };
        edit(&mut grade);

        let submitter = Some(v1::PersonRef { username: username.into(), ..Default::default() });
        v1::SubmissionSummary { submitter, grade: Some(grade), ..Default::default() }
    }

    #[test]
    fn names_only_hidden_automatic_scores() {
        let rows = [
            row("late", |grade| grade.points_deducted = 9 * POINT),
            row("posted", |grade| grade.posted = true),
            row("typed", |grade| grade.by_checker = false),
            row("curved", |grade| grade.curve_points = 5 * POINT),
            row("rubric", |grade| {
                grade.by_checker = false;
                grade.marks.push(v1::CriterionMark::default());
            }),
        ];

        assert_eq!(
            warning("hw1", &rows, &[]).unwrap(),
            "The autograder gave 2 scores above the maximum in hw1: late has 15 of 10, rubric has 15 of 10."
        );
        assert!(warning("hw1", &rows, &["LATE".into()]).unwrap().contains("1 score above"));
        assert_eq!(warning("hw1", &rows, &["curved".into()]), None);
    }
}
