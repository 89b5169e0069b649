//! The forms for opening a queue, and for answering a test.

use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::{set_answer, wording};
use crate::app::{FormScreen, Job};
use crate::quizzes::proctoring::parse_minutes;

/// Returns the form that opens a queue. `place` is that of an existing queue, or empty.
pub fn open(course: &str, place: &str, now_ms: i64) -> FormScreen {
    let form = Form::new([
        Field::text("place", "Place").required().value(place).hint("where you are, such as: Lab C"),
        Field::text("length", "Open for")
            .required()
            .value("2h")
            .hint("such as 90m or 3h")
            .check(|typed| parse_minutes(typed).map(drop)),
    ]);
    let course = course.to_owned();
    FormScreen::new("Open a help queue", "the new queue", form, move |form| {
        let seconds = parse_minutes(&form.text("length")).map_err(|message| FieldError { field: "length", message })?;
        let closes_at_ms = now_ms + i64::from(seconds) * 1_000;
        let request = v1::OpenHelpQueueRequest { course: course.clone(), place: form.text("place"), closes_at_ms };
        Ok(Job::save(request).saying("The queue is open. Students see it on their home screen."))
    })
    .verb("open")
    .note("If this place already has a queue, only its closing time changes.")
}

/// Returns the form for a test's answer, which is `current` so far.
pub fn answer(hw: AssignmentRef, test: &str, current: &str) -> FormScreen {
    let field = Field::body("text", "Answer").rows(4).value(current);
    let field = if current.is_empty() { field.required() } else { field.hint("empty: delete the answer") };

    let test = test.to_owned();
    let title = format!("Answer \"{test}\"");
    FormScreen::new(title, "the answer", Form::new([field]), move |form| {
        let answer = form.text("text").trim().to_owned();
        let done = if answer.is_empty() { "Answer deleted.".into() } else { wording::answered(&test) };
        Ok(Job::save(set_answer(&hw, &test, answer)).saying(done))
    })
    .note("Every student who fails this test sees your answer beside the failure, and before they join the queue.")
}
