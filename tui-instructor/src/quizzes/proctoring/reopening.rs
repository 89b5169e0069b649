//! Reopens attempts. For a section or the whole class, it leaves out students who may have gone home.

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::text;
use lectern_proto::v1;

use super::usernames;

/// The students to leave out of a section or the whole class.
#[derive(Clone, Copy)]
pub(super) struct LeaveOut {
    pub(super) finished: bool,
    pub(super) earlier_sittings: bool,
}

/// Builds the request that lets students continue their latest attempt. With 0 seconds, each student gets the time
/// that they had left.
pub(super) fn reopen(
    quiz: &AssignmentRef,
    whom: v1::ExamineeSelection,
    seconds: u32,
    leave_out: LeaveOut,
    reason: String,
) -> v1::ReopenQuizAttemptsRequest {
    let is_for_room = whom.users.is_empty();
    v1::ReopenQuizAttemptsRequest {
        selection: Some(whom),
        seconds,
        reason,
        skip_finished: is_for_room && leave_out.finished,
        skip_earlier_sittings: is_for_room && leave_out.earlier_sittings,
        ..quiz.request()
    }
}

/// Returns the sentences to show after reopening. They warn if students may have seen their results, and name up to
/// `max_names` students for each reason why some were left out.
pub(super) fn describe_reopening(done: &v1::ReopenQuizAttemptsResponse, max_names: usize) -> Vec<String> {
    let attempts = text::count(done.examinees.len(), "attempt", "attempts");
    let mut sentences = vec![format!("Reopened {attempts}. The time is running.")];

    let saw_results = done.examinees.iter().filter(|it| it.sees_results).count();
    if saw_results > 0 {
        sentences.push(format!("{} could see their results.", text::count(saw_results, "student", "students")));
    }

    for (left_out, why) in [(&done.finished, "finished"), (&done.earlier_sittings, "were in an earlier sitting")] {
        if !left_out.is_empty() {
            sentences.push(format!("Left out because they {why}: {}.", list_names(left_out, max_names)));
        }
    }
    sentences
}

fn list_names(examinees: &[v1::Examinee], max_names: usize) -> String {
    let mut names = usernames(examinees);
    names.sort_unstable();

    let more = names.len().saturating_sub(max_names);
    names.truncate(max_names);
    if more == 0 { names.join(", ") } else { format!("{} and {more} more", names.join(", ")) }
}
