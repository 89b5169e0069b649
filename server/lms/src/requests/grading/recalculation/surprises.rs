//! Tells the effects that a score write asks for from those that would surprise its sender.
//!
//! Only a surprise is worth a warning. A warning that repeats the command teaches people to skip warnings.

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::score_write::Request;
use lectern_proto::v1::{self, ScoreWarningKind as Kind};

use crate::records::assignment::points_possible;
use crate::records::{curves, grade};
use crate::store::prelude::*;

/// Returns true if the scores come from a file, in which nobody has looked at each row.
pub(super) fn is_import(write: &Request) -> bool {
    match write {
        Request::ChangeGrades(change) => matches!(change.what, Some(What::Csv(_)) | None),
        Request::GiveFeedback(feedback) => feedback.students.iter().any(|row| row.score.is_some()),
        _ => false,
    }
}

/// Returns true if an effect on a student whom the write is about is still a surprise.
pub(super) fn is_surprise(write: &Request, warning: &v1::ScoreWarning) -> bool {
    let before = warning.before.as_ref();
    let falls = warning.after.as_ref().map(|grade| grade.score) < before.map(|grade| grade.score);
    if warning.lost_regrade > 0 || (falls && (before.is_some_and(|grade| grade.posted) || is_import(write))) {
        return true;
    }

    match warning.kind() {
        Kind::MarksUnused | Kind::Excused => true,
        // Whoever scores one criterion or chooses an attempt may not know of a typed score, such as a 0 for copying.
        Kind::ReplacesTyped => !gives_whole_scores(write),
        Kind::Lowered | Kind::HidesCalculated | Kind::CurveRemoved | Kind::CurvedDifferently | Kind::Unspecified => {
            false
        }
    }
}

fn gives_whole_scores(write: &Request) -> bool {
    matches!(
        write,
        Request::ChangeGrades(_)
            | Request::DecideRegrade(_)
            | Request::GiveFeedback(_)
            | Request::MarkAttendance(_)
            | Request::SetGrade(_)
    )
}

/// Counts the students' new raw scores that are far above the assignment's points. Returns `None` if there are none.
pub(super) fn high_scores(
    before: &dyn Store,
    after: &dyn Store,
    assignment: &AssignmentRecord,
    user_ids: &[&UserId],
) -> Result<Option<v1::HighScores>> {
    let mut found = v1::HighScores {
        assignment_slug: assignment.slug.clone(),
        points_possible: points_possible(assignment),
        ..v1::HighScores::default()
    };

    for &user_id in user_ids {
        let Some(new) = grade::grade(after, assignment.id(), user_id)? else { continue };
        let raw_score = curves::shown_raw_score(&new);
        if grade::grade(before, assignment.id(), user_id)?.is_some_and(|old| curves::shown_raw_score(&old) == raw_score)
        {
            continue;
        }

        found.changed += 1;
        found.count += u32::from(grade::is_far_above_maximum(assignment, &new));
        found.highest = found.highest.max(raw_score);
    }
    Ok((found.count > 0).then_some(found))
}
