//! Tells the student that the staff have answered, whichever screen is open.

use lectern_client::WatchItem;
use lectern_frontend::features::coursework::timed;
use lectern_proto::v1::{self, EventKind};
use lectern_tui_kit::operation::Job;
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::screen::{Cx, Tone};

use super::{has_new_answer, query};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;
use crate::exam_questions::keys::ASK_STAFF;

/// Looks for new answers if `change` may concern one of the student's questions.
pub fn changed(change: &WatchItem, cx: &mut Cx<'_, Student>) {
    let mut exams = cx.model.answered_exams.clone();
    exams.extend(cx.model.asked_about.clone());

    // A forum post or a resync reaches the whole room, which must not all reload.
    match change {
        WatchItem::Event(event) if event.is_forum_post => return,
        WatchItem::Event(event) if event.kind() == EventKind::Thread => exams.extend(running_exams(cx.model)),
        _ => {}
    }

    for exam in exams {
        let is_answered = cx.model.answered_exams.contains(&exam);
        let kinds: &[_] = if is_answered { &[EventKind::Thread, EventKind::ReadState] } else { &[EventKind::Thread] };
        if concerns(change, cx.model.course_id(&exam.course), kinds) {
            cx.start_for_model(Job::query(query(&exam), move |threads, cx| note(exam, &threads, cx)).quiet());
        }
    }
}

/// Returns the quizzes and exams that are known to run. The student may have asked about them on the command line.
fn running_exams(model: &Model) -> impl Iterator<Item = AssignmentRef> {
    let under_way = model.home.iter().flat_map(|home| &home.due).filter(|it| it.under_way);
    let under_way = under_way.map(|it| AssignmentRef::new(&it.course_slug, &it.assignment_slug));
    let opened = model.opened.iter().filter(|(_, assignment)| timed::running_clock(assignment).is_some());
    under_way.chain(opened.map(|(name, _)| name.clone()))
}

fn note(exam: AssignmentRef, threads: &[v1::Thread], cx: &mut Cx<'_, Student>) {
    let is_answered = threads.iter().any(has_new_answer);
    if !is_answered {
        cx.model.answered_exams.remove(&exam);
    } else if cx.model.answered_exams.insert(exam) {
        cx.toast(Tone::Good, "The staff have answered your question.");
    }
}

/// Returns the notice for the title line. Unlike a toast, it outlasts the student's typing.
pub fn notice(model: &Model) -> String {
    if model.answered_exams.is_empty() { String::new() } else { format!("NEW ANSWER (press {ASK_STAFF})  ") }
}
