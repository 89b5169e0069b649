//! Warns about the exams and quizzes for which more time may do harm.
//!
//! Nobody has lost time in an exam that opens after the outage, and a longer sitting lets its questions spread. A quiz
//! that has closed may have shown its right answers.

use lectern_frontend::features::quizzes::quiz::is_quiz;
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1;

/// Names the later exams that a plan would keep open for longer, and the quizzes that it would reopen.
pub(super) async fn about(
    course: &str,
    plan: &v1::PlanOutageExtensionResponse,
    session: &Session,
) -> Result<Option<String>> {
    let ended_at_ms = plan.outage.unwrap_or_default().ended_at_ms;
    let request = v1::ListAssignmentsRequest::of(course);

    let mut exams = Vec::new();
    let mut reopened = Vec::new();
    for assignment in session.list(request).await? {
        let Some(settings) = &assignment.settings else { continue };
        if plan.moved.iter().all(|dates| dates.assignment_slug != assignment.slug) {
            continue;
        }

        let rules = quiz_rules(&assignment, session).await?;
        let opens_later = settings.unlock_at_ms.is_some_and(|at_ms| at_ms > ended_at_ms);
        if opens_later && (settings.exam || rules.exam) {
            exams.push(assignment.slug.clone());
        }
        if may_have_shown_answers(settings, &rules, lectern_frontend::text::now_ms()) {
            reopened.push(assignment.slug.clone());
        }
    }

    let mut sentences = Vec::new();
    if !reopened.is_empty() {
        let quizzes = reopened.join(", ");
        sentences.push(format!("This reopens quizzes whose right answers students may have seen: {quizzes}."));
    }
    if !exams.is_empty() {
        let exams = exams.join(", ");
        sentences.push(format!(
            "This also extends exams that open after the outage: {exams}. A shorter reach leaves them out."
        ));
    }
    Ok((!sentences.is_empty()).then(|| sentences.join(" ")))
}

/// Without a closing date, a late rule may have closed the quiz at any time after its due date.
fn may_have_shown_answers(settings: &v1::AssignmentSettings, rules: &v1::QuizSettings, now_ms: i64) -> bool {
    let closes_at_ms = settings.lock_at_ms.or(settings.due_at_ms);
    rules.answers() == v1::ResultsWhen::AfterClose && closes_at_ms.is_some_and(|at_ms| at_ms <= now_ms)
}

/// Returns empty rules unless the assignment is a quiz.
async fn quiz_rules(assignment: &v1::Assignment, session: &Session) -> Result<v1::QuizSettings> {
    if !is_quiz(assignment) {
        return Ok(v1::QuizSettings::default());
    }
    let request = v1::GetQuizRequest {
        course: assignment.course_slug.clone(),
        assignment: assignment.slug.clone(),
        with_assignment: false,
    };
    Ok(session.call(request).await?.quiz.and_then(|quiz| quiz.settings).unwrap_or_default())
}
