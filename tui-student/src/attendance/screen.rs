//! The form in which a student records their attendance at a lecture or lab, by entering the code shown in the room.

use lectern_frontend::features::coursework::attendance;
use lectern_tui_kit::form_screen::{FieldError, FormScreen};
use lectern_tui_kit::operation::Job;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::keys::ATTEND_SCOPE;
use crate::app::program::Student;

/// Asks for the room code.
pub fn form() -> FormScreen<Student> {
    let code = Field::text("code", "Room code").required().hint("the six digits that the staff show");
    let screen = FormScreen::new("Check in to a lecture or lab", "the room code", Form::new([code]), check_in);
    screen.sending(&ATTEND_SCOPE, "attend", "NOT checked in")
}

fn check_in(form: &Form) -> Result<Job<Student>, FieldError> {
    let code: String = form.text("code").chars().filter(char::is_ascii_digit).collect();
    // The server rate-limits wrong codes, so don't waste a try on a code of the wrong length.
    if code.len() != 6 {
        return Err(FieldError { field: "code", message: "A room code has six digits.".into() });
    }

    Ok(Job::change(super::check_in(code), |done, cx| cx.toast(Tone::Good, attendance::describe_check_in(&done))))
}
