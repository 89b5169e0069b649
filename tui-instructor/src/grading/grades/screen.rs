//! The confirmation dialog of the screens that post grades.

use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::screen::Confirm;

use super::running_exams::StillWorking;
use crate::app::{Cx, Job};

/// Asks `question`, and starts `post` if the user accepts.
///
/// If `exams` names any assignments, first reads who is still working on them, and adds the warning to the dialog. The
/// returned ticket then belongs to that read.
pub fn confirm_posting(post: Job, question: Confirm, exams: StillWorking, cx: &mut Cx<'_>) -> Ticket<()> {
    if exams.assignments.is_empty() {
        return cx.start(post.confirm(question));
    }

    let check = Job::query(exams, move |warning: Option<String>, cx| {
        cx.start(post.confirm(with_warning(question, warning)));
    });
    cx.start(check.failing("Nothing was posted"))
}

/// Puts a warning, if there is one, before the question whether to post grades.
pub fn with_warning(mut question: Confirm, warning: Option<String>) -> Confirm {
    if let Some(warning) = warning {
        question.question = format!("{warning} {}", question.question);
        question.yes = "post anyway".into();
    }
    question
}
