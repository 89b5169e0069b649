//! The form that sends a correction to the students who take a quiz or an exam.

use lectern_proto::v1::EventKind;
use lectern_proto::{Release, v1};
use lectern_session::args::AssignmentRef;
use lectern_session::{Query, Result, Session};
use lectern_tui_kit::widgets::form::{Field, Form};

use crate::app::{Cx, Job, Model};
use crate::ui::form::FormScreen;

/// Whether the server has corrections. An older one can only announce to the course.
#[derive(Clone, Debug, PartialEq)]
pub struct HasCorrections;

impl Query for HasCorrections {
    type Output = bool;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<bool> {
        session.supports(Release::V0_6).await
    }
}

/// Opens the form, once it is known who will be able to read the message.
pub fn open(hw: AssignmentRef, section: Option<String>, cx: &mut Cx<'_>) {
    cx.start(Job::query(HasCorrections, move |has_corrections, cx| {
        cx.push(form(hw, section, has_corrections, cx.model));
    }));
}

/// Builds the form for one line of text. The quiz's title becomes the correction's.
fn form(hw: AssignmentRef, section: Option<String>, has_corrections: bool, model: &Model) -> FormScreen {
    let assignments = model.cache.assignments.get(&hw.course).into_iter().flatten();
    let settings = assignments.filter(|it| it.slug == hw.assignment).find_map(|it| it.settings.as_ref());
    let title = settings.map_or(&hw.assignment, |it| &it.title).clone();

    let note = match (&section, has_corrections) {
        (None, true) => "Only students who have started see it. Later sittings see it when they start.".into(),
        (Some(name), true) => format!("Only students of the section {name} see it, once they have started."),
        (None, false) => "This server is older than version 0.6, so the whole course can read it.".into(),
        (Some(name), false) => format!("This server is older than version 0.6, so the section {name} can read it."),
    };
    let heading = format!("Tell those taking {title}");
    let request = v1::CreateAnnouncementRequest {
        course: hw.course,
        assignment: if has_corrections { hw.assignment } else { String::new() },
        title,
        body: String::new(),
        sections: section.into_iter().collect(),
    };

    let fields = Form::new([Field::text("body", "Message").required()]);
    FormScreen::new(heading, "the message", fields, move |form| {
        let request = v1::CreateAnnouncementRequest { body: form.text("body"), ..request.clone() };
        Ok(Job::save(request).saying("Sent. Students who have started see it now."))
    })
    .note(note)
}
