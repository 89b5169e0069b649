//! The form that links a course to a tool in Moodle.

use lectern_frontend::lti::{Address, AddressError};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::link::{LAST_STEP, Link, Tool};
use crate::app::{FormScreen, Job};
use crate::ui::import::one_path;

/// Returns the form. An empty field keeps the value of the `current` tool.
pub fn link(course: &str, current: Option<Tool>) -> FormScreen {
    let field = |name, label, hint: &str| match current {
        Some(_) => Field::text(name, label).hint(format!("{hint}; empty: as it is")),
        None => Field::text(name, label).hint(hint).required(),
    };
    let form = Form::new([
        field("address", "Address", "of the tool's edit page"),
        field("client", "Client ID", "from that page"),
        Field::paths("ca", "CA certificate").hint("only if your campus has its own certificate authority"),
    ]);

    let title = format!("Link {course} to Moodle");
    let course = course.to_owned();
    FormScreen::new(title, "the link", form, move |form| {
        let link = read(&course, form, current.as_ref())?;
        Ok(Job::change(link, |linked, cx| match linked.warning {
            Some(warning) => cx.toast(Tone::Bad, format!("{} {warning}", linked.describe())),
            None => cx.toast(Tone::Good, linked.describe()),
        }))
    })
    .file_fields(&["ca"])
    .verb("link")
    .note(LAST_STEP)
}

fn read(course: &str, form: &Form, current: Option<&Tool>) -> Result<Link, FieldError> {
    let address: Address = match (form.text("address"), current) {
        (typed, Some(tool)) if typed.is_empty() => tool.address.clone(),
        (typed, _) => typed.parse().map_err(address_error)?,
    };
    let client_id = match (form.text("client"), current) {
        (typed, Some(tool)) if typed.is_empty() => tool.client_id.clone(),
        (typed, _) => typed,
    };
    let ca_file = if form.paths("ca").is_empty() { None } else { Some(one_path(form, "ca")?) };
    Ok(Link { course: course.to_owned(), address, client_id, ca_file })
}

fn address_error(error: AddressError) -> FieldError {
    FieldError { field: "address", message: lectern_tui_kit::remote::Failure::local(error.to_string()).sentence() }
}
