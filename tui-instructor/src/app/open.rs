//! Opens screens for the features that those screens depend on.

use crate::app::{Cx};
use crate::assignments::{builder};
use crate::assignments::builder::{BuilderScreen, Part};
use crate::people::student::screen::{StudentScreen};
use crate::quizzes::bank::{SelectedQuestions};
use lectern_proto::{v1};
use lectern_session::args::{AssignmentRef};
use super::{Cx};
use super::course_screen::{CourseScreen, Section};

/// Opens a course at its assignments.
pub fn course(course: &str, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::new(course, Section::Assignments));
}

/// Opens a course at its late-work requests.
pub fn late_work_requests(course: &str, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::new(course, Section::Requests));
}

/// Opens a student's page.
pub fn student(course: &str, student: &v1::PersonRef, cx: &mut Cx<'_>) {
    cx.push(StudentScreen::new(course, student));
}

/// Opens a course at its threads.
pub fn threads(course: &str, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::new(course, Section::Threads));
}

/// Opens a course at the threads that wait for an answer.
pub fn unanswered_threads(course: &str, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::open_threads(course));
}


/// Opens the builder at an assignment's rubric.
pub fn builder_at_rubric(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    cx.push(BuilderScreen::new(hw.clone(), Part::NewCriterion));
}

/// Opens the builder at a quiz's rules.
pub fn builder_at_rules(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    cx.push(BuilderScreen::new(hw.clone(), Part::Rules));
}

/// Opens the form for a new quiz.
pub fn new_quiz(course: &str, selected: &SelectedQuestions, cx: &mut Cx<'_>) {
    builder::new_quiz::open(course, selected, cx);
}

/// Opens a course's regrade requests.
pub fn regrades(course: &str, cx: &mut Cx<'_>) {
    cx.push(crate::legacy::listing::screen_of(crate::grading::regrades::screen::Regrades::new(course)));
}
