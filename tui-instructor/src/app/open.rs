//! Opens screens for the features that those screens depend on.

use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_tui_kit::list_screen::ListScreen;

use super::course_screen::{CourseScreen, Section};
use crate::app::Cx;
use crate::assignments::assignment::{self, batch};
use crate::assignments::builder::{BuilderScreen, Part};
use crate::assignments::{attendance, builder};
use crate::courses::course::screen::Courses;
use crate::people::student::screen::StudentScreen;
use crate::quizzes::bank::SelectedQuestions;
use crate::requests::screen::Filter;

/// Opens the administrator's list of all courses.
pub fn all_courses(cx: &mut Cx<'_>) {
    cx.push(ListScreen::new(Courses));
}

/// Opens the form for editing an assignment.
pub fn assignment_form(assignment: &v1::Assignment, cx: &mut Cx<'_>) {
    cx.push(assignment::form::edit(assignment, cx.model));
}

/// Opens a course at its audit log.
pub fn audit_log(course: &str, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::new(course, Section::Audit));
}

/// Opens the builder at a quiz's question or draw, whose position counts from 0.
pub fn builder_at_entry(hw: &AssignmentRef, position: usize, entry: &v1::QuizEntry, cx: &mut Cx<'_>) {
    cx.push(BuilderScreen::new(hw.clone(), Part::of_entry(position, entry)));
}

pub fn builder_at_new_question(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    cx.push(BuilderScreen::new(hw.clone(), Part::NewQuestion));
}

/// Opens the builder at a quiz's rules.
pub fn builder_at_rules(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    cx.push(BuilderScreen::new(hw.clone(), Part::Rules));
}

/// Opens a course at its assignments.
pub fn course(course: &str, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::new(course, Section::Assignments));
}

/// Offers to update the grades in Moodle, if the course is linked.
pub fn moodle_offer(course: &str, cx: &mut Cx<'_>) {
    crate::moodle::screen::offer_sync(course, cx);
}

/// Opens the form that gives several students more time.
pub fn more_time_form(hw: &AssignmentRef, students: Vec<v1::PersonRef>, cx: &mut Cx<'_>) {
    cx.push(batch::more_time(&hw.course, vec![hw.assignment.clone()], students));
}

pub fn new_quiz(course: &str, selected: &SelectedQuestions, cx: &mut Cx<'_>) {
    builder::new_quiz::open(course, selected, cx);
}

/// Opens a course at its requests.
pub fn requests(course: &str, filter: Filter, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::requests(course, filter));
}

/// Opens a student's page.
pub fn student(course: &str, student: &v1::PersonRef, cx: &mut Cx<'_>) {
    cx.push(StudentScreen::new(course, student));
}

/// Opens a course at its threads.
pub fn threads(course: &str, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::new(course, Section::Threads));
}

/// Opens the attendance of today's meeting.
pub fn todays_meeting(course: &str, assignments: &[v1::Assignment], cx: &mut Cx<'_>) {
    attendance::meeting::open(course, assignments, cx);
}

/// Opens a course at the threads that wait for an answer.
pub fn unanswered_threads(course: &str, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::open_threads(course));
}
