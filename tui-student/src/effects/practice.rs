//! Effects for practice questions and topic mastery.

use lectern_proto::v1;
use lectern_session::Session;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::shared::call_with_key;

use super::{Effect, Message};
use crate::program::Student;

/// Runs a practice effect. Panics on any other effect.
pub async fn perform(session: &Session, effect: Effect, reply: &Reply<Student>) -> Message {
    match effect {
        Effect::Practise { key, course, topic } => {
            let asked = call_with_key(session, &key, v1::PractiseRequest { course, topic }, reply).await;
            Message::Practised(asked.map(|asked| asked.question.unwrap_or_default()))
        }
        Effect::AnswerPractice { key, course, number, answer } => {
            let request = v1::AnswerPracticeRequest { course, number, answer: Some(answer) };
            Message::PracticeAnswered(call_with_key(session, &key, request, reply).await)
        }
        Effect::SetStyle { key, course, style } => {
            let request = v1::SetExplanationStyleRequest { course, style: style.into() };
            Message::StyleSet(call_with_key(session, &key, request, reply).await.map(|set| set.style()))
        }
        other => unreachable!("{other:?} is not a practice effect"),
    }
}
