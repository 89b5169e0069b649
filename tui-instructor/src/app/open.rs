//! Opens screens for the features that those screens depend on.

use lectern_proto::v1;

use super::Cx;
use super::course_screen::{CourseScreen, Section};
use crate::people::student::screen::StudentScreen;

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
