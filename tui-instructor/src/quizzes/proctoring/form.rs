//! The forms for a running quiz: an announcement, more time, and reopening attempts.

use lectern_proto::v1;
use lectern_proto::v1::ExamineeSelection;
use lectern_session::args::AssignmentRef;
use lectern_text::span;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::{describe_reopening, left_ms, parse_minutes};
use crate::app::{Job, Model};
use crate::ui::fields::reason;
use crate::ui::form::{FieldError, FormScreen};
use crate::ui::labels;

/// Builds the form that sends one line to the students who are taking a quiz. The quiz's title becomes the
/// announcement's.
pub fn announcement(hw: &AssignmentRef, section: Option<String>, model: &Model) -> FormScreen {
    let assignments = model.cache.assignments.get(&hw.course).into_iter().flatten();
    let settings = assignments.filter(|it| it.slug == hw.assignment).find_map(|it| it.settings.as_ref());
    let title = settings.map_or(&hw.assignment, |it| &it.title).clone();
    let readers = section.as_ref().map_or_else(|| "the whole course".into(), |name| format!("the section {name}"));
    let note = format!("Running attempts show it at once. It is an announcement, so {readers} can read it.");
    let (course, fields) = (hw.course.clone(), Form::new([Field::text("body", "Message").required()]));
    FormScreen::new(format!("Tell those taking {title}"), "the message", fields, move |form| {
        let (course, title, sections) = (course.clone(), title.clone(), section.iter().cloned().collect());
        let request =
            v1::CreateAnnouncementRequest { course, title, body: form.text("body"), sections, ..Default::default() };
        Ok(Job::save(request).saying("Sent. Students who have started see it now."))
    })
    .note(note)
}

pub(super) fn add_time(hw: &AssignmentRef, selection: ExamineeSelection, name: &str) -> FormScreen {
    let minutes = Field::text("time", "Minutes").required().hint("such as 10");
    let hw = hw.clone();
    FormScreen::new(format!("More time for {name}"), "this", Form::new([minutes, reason()]), move |form| {
        let seconds = parse_minutes(&form.text("time")).map_err(|message| FieldError { field: "time", message })?;
        Ok(Job::change(super::add_time(&hw, selection.clone(), seconds, form.text("reason")), |done, cx| {
            let message = match &done.examinees[..] {
                [only] => {
                    let left = u64::try_from(left_ms(only, done.now_ms).unwrap_or(0) / 1000).unwrap_or(0);
                    format!("{} has {} left.", labels::name(only.student.as_ref()), span(left))
                }
                all => format!("{} got more time.", text::count(all.len() as u64, "student")),
            };
            cx.toast(Tone::Good, message);
        }))
    })
    .note("Attempts in progress get this time, even beyond the closing date.")
}

pub(super) fn reopen(hw: &AssignmentRef, selection: ExamineeSelection, name: &str, sees_results: bool) -> FormScreen {
    let minutes = Field::text("time", "Minutes").hint("from now; empty: the time that was left");
    let hw = hw.clone();
    FormScreen::new(format!("Reopen for {name}"), "this", Form::new([minutes, reason()]), move |form| {
        let typed = form.text("time");
        let seconds = if typed.is_empty() { Ok(0) } else { parse_minutes(&typed) };
        let seconds = seconds.map_err(|message| FieldError { field: "time", message })?;
        let request = super::reopen(&hw, selection.clone(), seconds, form.text("reason"));
        Ok(Job::change(request, |done, cx| cx.toast(Tone::Good, describe_reopening(&done.examinees))))
    })
    .note("Answers and submissions stay. The new work replaces the earlier score.")
    .warning(sees_results.then(|| "Results are already visible, so the correct answers may be known.".into()))
}
