//! Helpers to build common form fields and to parse their values.

use lectern_tui_kit::screen::Confirm;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};

/// One option of a choice field, as (name, label, value).
pub type Choice<T> = (&'static str, &'static str, T);

/// Builds a choice field with `current` selected. If no option has that value, the first option is selected.
pub fn choice<T: Copy + PartialEq>(
    name: &'static str,
    label: &'static str,
    options: &[Choice<T>],
    current: T,
) -> Field {
    let selected = options.iter().find(|(.., it)| *it == current).map_or("", |(option, ..)| *option);
    Field::choice(name, label, options.iter().map(|(option, option_label, _)| (*option, *option_label))).value(selected)
}

/// Returns the value of the option selected in a choice field.
pub fn chosen<T: Copy>(form: &Form, field: &str, options: &[Choice<T>]) -> T {
    let chosen = form.choice(field);
    options.iter().find(|(option, ..)| *option == chosen).unwrap_or(&options[0]).2
}

/// Builds a yes/no field with the initial value `on`.
pub fn toggle(name: &'static str, label: &'static str, on: bool) -> Field {
    Field::toggle(name, label).value(if on { "true" } else { "false" })
}

/// Builds the field that asks for the reason for a change. The reason is recorded in the audit log.
pub fn reason() -> Field {
    Field::text("reason", "Reason").hint("why, for the audit log")
}

/// Builds a field that confirms a permanent deletion by making the user type `name`.
pub fn name_confirmation(label: &str, name: &str) -> Field {
    let expected = name.to_owned();
    Field::text("name", label)
        .required()
        .hint(format!("Type {name} to delete it."))
        .check(move |typed| if typed == expected { Ok(()) } else { Err(format!("Type {expected}.")) })
}

/// Returns the field's text if it differs from `before`. Sending only edited fields preserves other people's concurrent
/// changes to the other fields.
pub fn changed(form: &Form, field: &str, before: &str) -> Option<String> {
    Some(form.text(field)).filter(|typed| typed != before)
}

/// Returns the field's date if it differs from `before`. A cleared date is returned as 0, which tells the server to
/// remove the date.
pub fn changed_date(form: &Form, field: &str, before: Option<i64>) -> Option<i64> {
    Some(form.date(field)).filter(|date| *date != before).map(|date| date.unwrap_or(0))
}

/// Checks that the text is a non-negative integer.
pub fn check_number(typed: &str) -> Result<(), String> {
    typed.parse::<u32>().map(|_| ()).map_err(|_| "Type a whole number.".into())
}

/// Returns the integer in a field, or 0 if the field is empty.
pub fn number(form: &Form, field: &str) -> u32 {
    form.text(field).parse().unwrap_or(0)
}

/// Splits a comma-separated list into trimmed, non-empty items.
pub fn split_commas(typed: &str) -> Vec<String> {
    typed.split(',').map(str::trim).filter(|part| !part.is_empty()).map(str::to_owned).collect()
}

/// Splits a list of names separated by spaces or commas.
pub fn split_names(typed: &str) -> Vec<String> {
    typed.split([' ', ',']).filter(|name| !name.is_empty()).map(str::to_owned).collect()
}

/// Returns a question if the user typed a date into `field` that is earlier than `current`.
pub fn earlier_date(form: &Form, field: &str, current: Option<i64>) -> Option<Confirm> {
    let typed = form.date(field).filter(|typed| form.is_edited(field) && Some(*typed) < current)?;
    let lost = text::span(current?.abs_diff(typed) / 1_000);
    let why = if form.text(field).starts_with('+') { " A date with + counts from now." } else { "" };
    Some(Confirm {
        question: format!("Take away {lost}?"),
        consequence: format!("The new date is earlier than the current one.{why}"),
        yes: "take away".into(),
    })
}
