//! The form that sends a correction to the students who take a quiz or an exam.

use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_tui_kit::widgets::form::{Field, Form};

use crate::app::{Cx, FormScreen, Job};

/// Opens the form for one line of text. The quiz's title becomes the correction's.
pub fn open(hw: AssignmentRef, section: Option<String>, cx: &mut Cx<'_>) {
    let assignments = cx.model.cache.assignments.get(&hw.course).into_iter().flatten();
    let settings = assignments.filter(|it| it.slug == hw.assignment).find_map(|it| it.settings.as_ref());
    let title = settings.map_or(&hw.assignment, |it| &it.title).clone();

    let note = match &section {
        None => "Only students who have started see it. Later sittings see it when they start.".into(),
        Some(name) => format!("Only students of the section {name} see it, once they have started."),
    };
    let heading = format!("Tell those taking {title}");
    let request = v1::CreateAnnouncementRequest {
        course: hw.course,
        assignment: hw.assignment,
        title,
        body: String::new(),
        sections: section.into_iter().collect(),
    };

    let fields = Form::new([Field::text("body", "Message").required()]);
    let screen = FormScreen::new(heading, "the message", fields, move |form| {
        let request = v1::CreateAnnouncementRequest { body: form.text("body"), ..request.clone() };
        Ok(Job::save(request).saying("Sent. Students who have started see it now."))
    });
    cx.push(screen.note(note));
}
