//! Opens screens for the features that those screens depend on.

use lectern_proto::v1;

use super::Cx;
use super::model::AssignmentRef;
use crate::assignments::assignment::{self, batch};
use crate::assignments::builder::{BuilderScreen, Part};
use crate::grading::{offline, similar};
use crate::people::student::screen::StudentScreen;

/// Opens the form for editing an assignment.
pub fn assignment_form(assignment: &v1::Assignment, cx: &mut Cx<'_>) {
    cx.push(assignment::form::edit(assignment, cx.model));
}

/// Opens the builder at an assignment's task.
pub fn builder(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    cx.push(BuilderScreen::new(hw.clone(), Part::Task));
}

/// Opens the form for saving everybody's work to a folder.
pub fn download_form(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    cx.push(offline::form::download(hw));
}

/// Opens the form that gives several students more time.
pub fn more_time_form(hw: &AssignmentRef, students: Vec<v1::PersonRef>, cx: &mut Cx<'_>) {
    cx.push(batch::more_time(&hw.course, vec![hw.assignment.clone()], students));
}

/// Opens the form that compares an assignment's submissions.
pub fn similar_form(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    cx.push(similar::screen::form(hw));
}

/// Opens a student's page.
pub fn student(course: &str, student: &v1::PersonRef, cx: &mut Cx<'_>) {
    cx.push(StudentScreen::new(course, student));
}
