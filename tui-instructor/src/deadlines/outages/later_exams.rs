//! Warns about exams that open only after the outage. Nobody has lost any of their time, and a longer sitting lets
//! questions spread.

use lectern_features::quizzes::quiz::is_quiz;
use lectern_proto::v1;
use lectern_session::{Result, Session};

/// Names the later exams that a plan would keep open for longer.
pub(super) async fn warning(
    course: &str,
    plan: &v1::PlanOutageExtensionResponse,
    session: &Session,
) -> Result<Option<String>> {
    let ended_at_ms = plan.outage.unwrap_or_default().ended_at_ms;
    let request = v1::ListAssignmentsRequest { course: course.into(), ..Default::default() };

    let mut slugs = Vec::new();
    for assignment in session.list(request).await? {
        let Some(settings) = &assignment.settings else { continue };
        let opens_later = settings.unlock_at_ms.is_some_and(|at_ms| at_ms > ended_at_ms);
        let moves = plan.moved.iter().any(|dates| dates.assignment_slug == assignment.slug);
        if opens_later && moves && (settings.exam || is_exam_quiz(&assignment, session).await?) {
            slugs.push(assignment.slug);
        }
    }

    if slugs.is_empty() {
        return Ok(None);
    }
    let exams = slugs.join(", ");
    Ok(Some(format!("This also extends exams that open after the outage: {exams}. A shorter reach leaves them out.")))
}

async fn is_exam_quiz(assignment: &v1::Assignment, session: &Session) -> Result<bool> {
    if !is_quiz(assignment) {
        return Ok(false);
    }
    let request = v1::GetQuizRequest { course: assignment.course_slug.clone(), assignment: assignment.slug.clone() };
    Ok(session.call(request).await?.quiz.and_then(|quiz| quiz.settings).is_some_and(|settings| settings.exam))
}
