//! Opens the help queue from the home screen.

use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::subject::Subject;

use crate::app::model::Model;
use crate::app::open;
use crate::app::program::Student;
use crate::help_queue::turn;

/// Returns the course in whose queue the student waits, or else one with an open queue, if possible `selected`.
pub(super) fn course<'a>(model: &'a Model, selected: &str) -> Option<&'a str> {
    if let Some((course, _)) = turn::ticket(model) {
        return Some(course);
    }
    model.current_courses().filter(|course| model.no_help_queue(course).is_none()).min_by_key(|it| *it != selected)
}

/// Opens the queue. If an assignment of its course is selected, the student's question starts out about that.
pub(super) fn open(selection: &Selection, cx: &mut Cx<'_, Student>) {
    let Some(course) = course(cx.model, &selection.course) else { return };
    let subject =
        if course == selection.course { Subject::assignment(&selection.hw()) } else { Subject::course(course) };
    open::help_queue(subject, cx);
}
