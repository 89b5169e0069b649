//! Quizzes: calls, and answers that wait for one.

use std::path::PathBuf;

use lectern_cli::Session;
use lectern_proto::v1;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::shared::call_with_key;

use super::{Effect, Env, Message, until_taken};
use crate::answers::{self, ToSend, Waiting};
use crate::program::Student;

/// Does what is about quizzes.
pub async fn perform(env: &Env, effect: Effect, reply: &Reply<Student>) {
    let session = env.session();
    let message = match effect {
        Effect::StartQuiz { key, place, access_code } => {
            let request =
                v1::StartQuizAttemptRequest { course: place.course, assignment: place.assignment, access_code };
            Message::QuizStarted(call_with_key(session, &key, request, reply).await)
        }
        Effect::WaitingAnswers { username, place, attempt } => {
            Message::WaitingAnswers(answers::read(answers::file(session, &username, &place, attempt)).await)
        }
        Effect::KeepAnswer { username, place, attempt, waiting } => {
            return answers::keep(answers::file(session, &username, &place, attempt), waiting).await;
        }
        Effect::SaveAnswer { key, username, place, attempt, number, answer, base } => {
            let file = answers::file(session, &username, &place, attempt);
            let request = v1::SaveAnswerRequest {
                course: place.course,
                assignment: place.assignment,
                attempt,
                number,
                answer: Some(answer.clone()),
                base_revision: base,
            };
            return save(session, file, ToSend { key, number, answer, base }, request, reply).await;
        }
        Effect::FinishQuiz { key, place, attempt } => {
            let request = v1::FinishQuizAttemptRequest { course: place.course, assignment: place.assignment, attempt };
            let done = until_taken(session, &key, request, reply, Message::AnswerWaits).await;
            Message::QuizFinished(done.map(|done| done.attempt.unwrap_or_default()))
        }
        other => unreachable!("{other:?} is not about quizzes"),
    };
    reply.send(message).await;
}

/// Sends an answer, and keeps it in a file until the cluster has decided. A slow disk holds neither up.
async fn save(session: &Session, file: PathBuf, sent: ToSend, request: v1::SaveAnswerRequest, reply: &Reply<Student>) {
    let (key, last) = (sent.key.clone(), sent.answer.clone());
    let sending = async {
        let saved = until_taken(session, &key, request, reply, Message::AnswerWaits).await;
        reply.send(Message::AnswerSaved(saved.clone())).await;
        saved.map(|_| ())
    };
    let ((), decision) = tokio::join!(answers::keep(file.clone(), Waiting { sent, last }), sending);
    answers::decided(file, key, decision).await;
}
