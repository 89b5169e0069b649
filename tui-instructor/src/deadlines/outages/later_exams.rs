//! Names the exams that an extension leaves alone, because they open only after the outage.

use lectern_features::quizzes::quiz::is_quiz;
use lectern_proto::{Release, v1};
use lectern_session::{Result, Session};

/// Returns a sentence about the exams whose dates are within the extension's reach, but stay.
pub(super) async fn note(
    extension: &v1::OutageExtension,
    ended_at_ms: i64,
    session: &Session,
) -> Result<Option<String>> {
    if !session.supports(Release::V0_7).await? {
        return Ok(None);
    }
    let reach_ends_ms = ended_at_ms + i64::from(extension.reach_seconds) * 1000;
    let request = v1::ListAssignmentsRequest { course: extension.course.clone(), ..Default::default() };

    let mut slugs = Vec::new();
    for assignment in session.list(request).await? {
        let Some(settings) = &assignment.settings else { continue };
        let opens_later = settings.unlock_at_ms.is_some_and(|at_ms| at_ms > ended_at_ms);
        let is_in_reach = settings.due_at_ms.or(settings.lock_at_ms).is_some_and(|at_ms| at_ms <= reach_ends_ms);
        if opens_later && is_in_reach && (settings.exam || is_exam_quiz(&assignment, session).await?) {
            slugs.push(assignment.slug);
        }
    }
    Ok((!slugs.is_empty()).then(|| format!("Exams that open after the outage keep their dates: {}.", slugs.join(", "))))
}

async fn is_exam_quiz(assignment: &v1::Assignment, session: &Session) -> Result<bool> {
    if !is_quiz(assignment) {
        return Ok(false);
    }
    let request = v1::GetQuizRequest { course: assignment.course_slug.clone(), assignment: assignment.slug.clone() };
    Ok(session.call(request).await?.quiz.and_then(|quiz| quiz.settings).is_some_and(|settings| settings.exam))
}
