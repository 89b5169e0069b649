//! Opens the screens of features that the caller may not import, because they depend on it.

use lectern_session::args::AssignmentRef;

use crate::app::Cx;
use crate::assignments::builder;
use crate::assignments::builder::{BuilderScreen, Part};
use crate::quizzes::bank::SelectedQuestions;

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
