//! The form fields of declared settings.

use jiff::tz::TimeZone;
use lectern_course::settings::{Edge, Edited, Invalid, Separator, Setting, Settings, Value};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::widgets::form::{Field, Form};

use crate::ui::pairs;

/// The settings that flags write as `key=value`. A form shows them in words, and so has its own hint.
const SCHEME: &str = "scheme";
const CRITERIA: &str = "criteria";

/// Puts the message of an invalid setting beside its field.
fn field_error(Invalid { setting, message }: Invalid) -> FieldError {
    FieldError { field: setting, message }
}

/// Builds a field for each setting, with those named in `first` at the top. `adjust` gets each field with its name, to
/// add what depends on the situation.
pub fn build<T: Settings>(
    settings: &T,
    zone: &TimeZone,
    first: &[&str],
    mut adjust: impl FnMut(&'static str, Field) -> Field,
) -> Vec<Field> {
    let mut all: Vec<_> = with_field::<T>().collect();
    all.sort_by_key(|setting| first.iter().position(|name| *name == setting.name).unwrap_or(first.len()));
    all.into_iter().map(|setting| adjust(setting.name, field(setting, settings, zone))).collect()
}

pub fn edited<T: Settings>(form: &Form) -> Edited {
    Edited { names: with_field::<T>().map(|it| it.name).filter(|name| form.is_edited(name)).collect(), is_form: true }
}

/// Returns `before` with the user's edits. A field that wasn't edited changes nothing, even if it can't show its
/// value exactly.
pub fn read<T: Settings>(form: &Form, before: &T) -> Result<T, FieldError> {
    let edited = edited::<T>(form);
    let mut settings = before.clone();
    for setting in T::ALL.iter().filter(|setting| edited.has(setting.name)) {
        let field = setting.name;
        if let Value::Date(_, at) = setting.value {
            // The form has parsed it with the cluster's clock and the course's time zone.
            *at(&mut settings) = form.date(field);
        } else {
            let invalid = |message| FieldError { field, message };
            let typed = if form.is_picker(field) {
                form.picked(field)
            } else {
                split(setting, &form.text(field)).map_err(invalid)?
            };
            super::set(setting, &mut settings, &typed, &TimeZone::UTC).map_err(invalid)?;
        }
    }
    settings.finish(before, &edited).map_err(field_error)?;
    Ok(settings)
}

fn with_field<T: Settings>() -> impl Iterator<Item = &'static Setting<T>> {
    T::ALL.iter().filter(|setting| setting.no_field.is_none())
}

fn field<T: Settings>(setting: &'static Setting<T>, settings: &T, zone: &TimeZone) -> Field {
    let Setting { name, label, .. } = *setting;
    let value = shown_value(setting, settings);
    let field = match setting.value {
        Value::Date(Edge::Start, at) => Field::start_date(name, label).date_value(*at(&mut settings.clone()), zone),
        Value::Date(Edge::End, at) => Field::date(name, label).date_value(*at(&mut settings.clone()), zone),
        Value::Switch(_) => Field::toggle(name, label).value(&value),
        Value::OneOf(choices, _) => {
            Field::choice(name, label, choices.iter().map(|it| (it.name, it.label))).value(&value)
        }
        Value::Markdown(_) => Field::body(name, label).value(&value),
        Value::Points(_) => Field::points(name, label).value(&value),
        _ => Field::text(name, label).value(&value).usually(&shown_value(setting, &T::default())),
    };
    let field = field.check(move |typed| super::check(setting, &split(setting, typed)?));
    let field = match name {
        SCHEME => field.hint("such as: A 90, B 80, F 0, or A 900, B 800, F 0 points"),
        CRITERIA => field.hint("tests that fill the rubric, such as: style: pep8, names; right: hours"),
        _ if setting.hint.is_empty() => field,
        _ => field.hint(setting.hint),
    };
    if setting.is_required { field.required() } else { field }
}

fn shown_value<T: Settings>(setting: &Setting<T>, settings: &T) -> String {
    let in_words = |item: String| match setting.name {
        SCHEME => pairs::to_words(&item),
        CRITERIA => pairs::list_to_words(&item),
        _ => item,
    };
    let items: Vec<String> = super::get(setting, settings).into_iter().map(in_words).collect();
    items.join(match setting.separator {
        Some(Separator::Comma) => ", ",
        Some(Separator::Semicolon) => "; ",
        Some(Separator::Space) | None => " ",
    })
}

/// Splits typed text into the items that the setting's parser reads.
fn split<T>(setting: &Setting<T>, typed: &str) -> Result<Vec<String>, String> {
    let items: Vec<&str> = match setting.separator {
        None => vec![typed],
        Some(Separator::Space) => typed.split([' ', ',']).collect(),
        Some(Separator::Comma) => typed.split(',').map(str::trim).collect(),
        Some(Separator::Semicolon) => typed.split(';').map(str::trim).collect(),
    };
    let from_words = |item: &str| match setting.name {
        SCHEME => Ok(pairs::from_words(item)?),
        CRITERIA => Ok(pairs::list_from_words(item)),
        _ => Ok(item.to_owned()),
    };
    items.into_iter().filter(|item| !item.is_empty()).map(from_words).collect()
}
