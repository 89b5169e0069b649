//! Opens the screens of later features for earlier ones, which can't import them without a cycle.

use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::subject::Subject;

use super::course_screen::Course;
use super::model::AssignmentRef;
use super::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::help_queue::{self, Topic};
use crate::practice::screen::Mastery;
use crate::submit::screen::SubmitScreen;

pub fn announcements(course: &str, cx: &mut Cx<'_, Student>) {
    cx.push(Course::on_tab(course, "Announcements"));
}

pub fn assignment(assignment_ref: AssignmentRef, cx: &mut Cx<'_, Student>) {
    cx.push(AssignmentScreen::new(assignment_ref));
}

pub fn course(course: &str, cx: &mut Cx<'_, Student>) {
    cx.push(Course::new(course));
}

/// Opens the help queue, to ask about `subject`.
pub fn help_queue(subject: Subject, cx: &mut Cx<'_, Student>) {
    let Subject { course, assignment, failed_test, .. } = subject;
    let test = failed_test.map_or_default(|failed| failed.test.name);
    help_queue::screen::open(Topic { course, assignment, test }, cx);
    cx.leave_dock();
}

pub fn materials(course: &str, cx: &mut Cx<'_, Student>) {
    cx.push(Course::on_tab(course, "Materials"));
}

/// Opens a course's practice topics.
pub fn practice(course: &str, cx: &mut Cx<'_, Student>) {
    cx.push(ListScreen::new(Mastery::new(course)));
}

/// Opens the review of a text before it is submitted.
pub fn review(assignment_ref: AssignmentRef, text: String, cx: &mut Cx<'_, Student>) {
    cx.push(SubmitScreen::new(assignment_ref, text, Vec::new()));
}
