//! Private questions to the staff during a quiz or an exam.

pub mod answers;
pub mod keys;
pub mod screen;
#[cfg(test)]
mod tests;

use lectern_features::messages::threads::ExamQuestions;
use lectern_proto::{Release, v1};
use lectern_session::{Query, Result, Session};

use crate::app::model::AssignmentRef;

/// The threads about a quiz or an exam, or `None` if the server is too old to take questions during an exam.
#[derive(Clone, Debug, PartialEq)]
pub struct QuestionsIfAllowed(pub AssignmentRef);

impl Query for QuestionsIfAllowed {
    type Output = Option<Vec<v1::Thread>>;
    const EVENTS: &[v1::EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        if !session.supports(Release::V0_6).await? {
            return Ok(None);
        }
        query(&self.0).run(session).await.map(Some)
    }
}

fn query(exam: &AssignmentRef) -> ExamQuestions {
    ExamQuestions { exam: exam.clone(), open_only: false }
}

/// Returns true for the student's own question to the staff. Outside an exam, the list also has other threads.
fn is_own_question(thread: &v1::Thread) -> bool {
    thread.visibility() == v1::ThreadVisibility::Private
        && thread.asked_of() != v1::AskedOf::Tutor
        && thread.regrade.is_none()
}

fn has_new_answer(thread: &v1::Thread) -> bool {
    is_own_question(thread) && thread.unread_count > 0
}
