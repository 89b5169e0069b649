//! Opens a screen for a feature that may not import it.

use super::Cx;
use super::course_screen::{CourseScreen, Section};
use super::model::AssignmentRef;
use crate::assignments::attendance;
use crate::assignments::builder::{BuilderScreen, Part};
use crate::legacy::listing::screen_of;
use crate::results::formulas::admissions::Admissions;

pub fn admissions(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    cx.push(screen_of(Admissions { hw: hw.clone() }));
}

pub fn attendance(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    cx.push(attendance::screen::AttendanceScreen::new(hw.clone()));
}

pub fn builder(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    cx.push(BuilderScreen::new(hw.clone(), Part::Task));
}

pub fn builder_at_new_question(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    cx.push(BuilderScreen::new(hw.clone(), Part::NewQuestion));
}

pub fn builder_at_new_test(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    cx.push(BuilderScreen::new(hw.clone(), Part::NewTest));
}

pub fn course(slug: &str, cx: &mut Cx<'_>) {
    cx.push(CourseScreen::new(slug, Section::Assignments));
}

pub fn todays_meeting(course: &str, assignments: &[lectern_proto::v1::Assignment], cx: &mut Cx<'_>) {
    attendance::meeting::open(course, assignments, cx);
}
