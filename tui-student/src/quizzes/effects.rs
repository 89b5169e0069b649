//! Effects for taking quizzes. Answers are stored locally until the server accepts or refuses them.

use std::path::PathBuf;

use lectern_frontend::session::Session;
use lectern_proto::v1;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::shared::call_with_key;

use crate::app::effects::{Effect, Env, Message, call_with_retries};
use crate::app::program::Student;
use crate::quizzes::answers;
use crate::quizzes::answers::{AnswerRequest, PendingAnswer};

/// Runs a quiz effect. Panics on any other effect.
pub async fn perform(env: &Env, effect: Effect, reply: &Reply<Student>) {
    let session = env.session();
    let message = match effect {
        Effect::StartQuiz { key, assignment_ref, access_code } => {
            let request = v1::StartQuizAttemptRequest {
                course: assignment_ref.course,
                assignment: assignment_ref.assignment,
                access_code,
                timed_assignment: false,
            };
            Message::QuizStarted(call_with_key(session, &key, request, reply).await)
        }
        Effect::WaitingAnswers { username, assignment_ref, attempt } => {
            Message::WaitingAnswers(answers::read(answers::file(session, &username, &assignment_ref, attempt)).await)
        }
        Effect::SaveLocalAnswer { username, assignment_ref, attempt, waiting } => {
            return answers::save(answers::file(session, &username, &assignment_ref, attempt), waiting).await;
        }
        Effect::SaveAnswer { key, username, assignment_ref, attempt, number, answer, base } => {
            let file = answers::file(session, &username, &assignment_ref, attempt);
            let request = v1::SaveAnswerRequest {
                course: assignment_ref.course,
                assignment: assignment_ref.assignment,
                attempt,
                number,
                answer: Some(answer.clone()),
                base_revision: base,
            };
            return save(session, file, AnswerRequest { key, number, answer, base }, request, reply).await;
        }
        Effect::FinishQuiz { key, assignment_ref, attempt } => {
            let request = v1::FinishQuizAttemptRequest {
                course: assignment_ref.course,
                assignment: assignment_ref.assignment,
                attempt,
            };
            let done = call_with_retries(session, &key, request, reply, Message::AnswerWaits).await;
            Message::QuizFinished(done.map(|done| done.attempt.unwrap_or_default()))
        }
        other => unreachable!("{other:?} is not a quiz effect"),
    };
    reply.send(message).await;
}

/// Sends an answer, and keeps a copy in `file` until the cluster accepts or refuses the answer. The request and the
/// disk write run concurrently, so a slow disk doesn't delay the request or the reply.
async fn save(
    session: &Session,
    file: PathBuf,
    sent: AnswerRequest,
    request: v1::SaveAnswerRequest,
    reply: &Reply<Student>,
) {
    let (key, last) = (sent.key.clone(), sent.answer.clone());
    let sending = async {
        let saved = call_with_retries(session, &key, request, reply, Message::AnswerWaits).await;
        reply.send(Message::AnswerSaved(saved.clone())).await;
        saved.map(|_| ())
    };
    let ((), decision) = tokio::join!(answers::save(file.clone(), PendingAnswer { sent, last }), sending);
    answers::record_response(file, key, decision).await;
}
