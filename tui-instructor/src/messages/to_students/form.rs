//! The form in which the staff write privately to students.

use lectern_proto::v1;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::describe_sent;
use crate::app::{FormScreen, Job};
use crate::ui::labels;

/// Builds the form. `about` is an assignment or a topic to suggest as the subject, or empty.
pub fn message(course: &str, about: &str, students: &[v1::PersonRef]) -> FormScreen {
    let (title, note) = match students {
        [student] => (labels::name(Some(student)), "Only this student and the staff can read it."),
        _ => (format!("{} students", students.len()), "Each gets a private thread, and doesn't see the others."),
    };
    let form = Form::new([
        Field::text("title", "Subject").required().value(about),
        Field::body("body", "Message").required().hint("Markdown").rows(4),
    ]);

    let course = course.to_owned();
    let students: Vec<String> = students.iter().map(|student| student.user_id.clone()).collect();
    FormScreen::new(format!("Message to {title}"), "this message", form, move |form| {
        let course = course.clone();
        let request = v1::MessageStudentsRequest {
            course: course.clone(),
            assignment: String::new(),
            students: students.clone(),
            title: form.text("title"),
            body: form.text("body"),
        };
        Ok(Job::change(request, move |sent, cx| cx.toast(Tone::Good, describe_sent(&course, &sent.thread_numbers))))
    })
    .verb("send")
    .note(note)
}
