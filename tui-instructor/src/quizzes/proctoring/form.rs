//! The forms for a running quiz that change its attempts.

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::text::span;
use lectern_proto::v1::ExamineeSelection;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::{describe_reopening, left_ms, parse_minutes};
use crate::app::{FormScreen, Job};
use crate::ui::fields::{reason, toggle};
use crate::ui::labels;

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

pub(super) fn end(hw: &AssignmentRef, users: Vec<String>, name: String, is_quiz: bool) -> FormScreen {
    let mut fields = vec![reason()];
    if is_quiz {
        fields.push(toggle("bar", "No more attempts", true).hint("until you reopen it"));
    }

    let hw = hw.clone();
    FormScreen::new(format!("End {} for {name}", hw.assignment), "this", Form::new(fields), move |form| {
        let bars = is_quiz && form.toggle("bar");
        let change = super::end(&hw, users.clone(), bars, form.text("reason"));
        let name = name.clone();
        Ok(Job::change(change, move |done, cx| {
            let (tone, outlook) = match done.examinees.first() {
                Some(it) if it.barred => (Tone::Good, ", with no more attempts"),
                Some(it) if it.can_start_again => (Tone::Plain, ", who can start again"),
                _ => (Tone::Good, ""),
            };
            cx.toast(tone, format!("Ended for {name}{outlook}."));
        }))
    })
    .verb("end")
    .note("The clock stops now. Saved answers and submissions count, but work that was not submitted doesn't.")
}

pub(super) fn reopen(hw: &AssignmentRef, selection: ExamineeSelection, name: &str, sees_results: bool) -> FormScreen {
    /// A message at the bottom of the screen has room for this many usernames.
    const MAX_NAMES: usize = 5;

    let is_for_room = selection.users.is_empty();
    let hint = if is_for_room { "from now, such as 10" } else { "from now; empty: the time that was left" };
    let mut fields = vec![Field::text("time", "Minutes").hint(hint)];
    if is_for_room {
        fields.push(Field::toggle("finished", "Include finished").hint("students who finished may have left the room"));
        fields.push(Field::toggle("earlier", "Include earlier sittings"));
    }
    fields.push(reason());

    let hw = hw.clone();
    FormScreen::new(format!("Reopen for {name}"), "this", Form::new(fields), move |form| {
        let leave_out = super::LeaveOut {
            finished: is_for_room && !form.toggle("finished"),
            earlier_sittings: is_for_room && !form.toggle("earlier"),
        };
        let seconds = match &*form.text("time") {
            "" if leave_out.finished => Err("Type the minutes, or include those who finished.".to_owned()),
            "" => Ok(0),
            typed => parse_minutes(typed),
        };
        let seconds = seconds.map_err(|message| FieldError { field: "time", message })?;

        let change = super::reopen(&hw, selection.clone(), seconds, leave_out, form.text("reason"));
        Ok(Job::change(change, |done, cx| cx.toast(Tone::Good, describe_reopening(&done, MAX_NAMES).join(" "))))
    })
    .note("Answers and submissions stay. The new work replaces the earlier score.")
    .warning(sees_results.then(|| "Results are already visible, so the correct answers may be known.".into()))
}
