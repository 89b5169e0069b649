//! Private questions to the staff during a quiz or an exam.

pub mod answers;
pub mod keys;
pub mod screen;
#[cfg(test)]
mod tests;

use lectern_frontend::features::messages::threads::ExamQuestions;
use lectern_proto::v1;

use crate::app::model::AssignmentRef;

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
