//! Makes flags and form fields of the settings that [`lectern_course::settings`] declares. Both hand typed text to
//! the same parser, so they can't disagree.

pub mod fields;
pub mod flags;
#[cfg(test)]
mod tests;

use std::time::Duration;

use jiff::tz::TimeZone;
use lectern_course::settings::{Choice, Edge, Setting, Settings, Value};
use lectern_frontend::session::args::duration;
use lectern_frontend::text::format::{parse_percent, parse_points, percent_number, points};
use lectern_frontend::text::{dates, now_ms};

/// Formats a setting's value as it is typed: one text, a list's items, or nothing if it is empty.
fn get<T: Settings>(setting: &Setting<T>, settings: &T) -> Vec<String> {
    let it = &mut settings.clone();
    let name = |choices: &[Choice], number: i32| Some(choices.iter().find(|it| it.number == number)?.name.to_owned());
    let number = |text: String| Some(text).filter(|text| text != "0" || setting.empty.is_empty());
    let text = match setting.value {
        Value::List(at) => return at(it).clone(),
        Value::SomeOf(choices, at) => return at(it).iter().filter_map(|number| name(choices, *number)).collect(),
        Value::Custom { get, .. } => return get(it).into_iter().filter(|text| !text.is_empty()).collect(),
        Value::Text(at) | Value::Name(at) | Value::Markdown(at) => Some(at(it).clone()),
        Value::Formula(at) => Some(lectern_frontend::features::grading::course_grade::one_line(at(it))),
        Value::Switch(at) => Some(at(it).to_string()),
        Value::Count(at) | Value::TimeLimit(at) => number(at(it).to_string()),
        Value::OptionalCount(at) => at(it).map(|count| count.to_string()),
        Value::Bytes(at) => number(at(it).to_string()),
        Value::Points(at) => number(points(*at(it))),
        Value::Percent(at) => number(percent_number((*at(it)).into())),
        Value::OptionalPercent(at) => at(it).map(|percent| percent_number(percent.into())),
        Value::Date(_, at) => at(it).map(lectern_frontend::text::format::rfc3339),
        Value::OneOf(choices, at) => name(choices, *at(it)),
        Value::FolderOnly => None,
    };
    text.into_iter().filter(|text| !text.is_empty()).collect()
}

/// Parses and stores a setting's value. No text empties it. Dates are in `zone`.
fn set<T>(setting: &Setting<T>, it: &mut T, typed: &[String], zone: &TimeZone) -> Result<(), String> {
    if let Some(check) = setting.check {
        typed.iter().try_for_each(|text| check(text))?;
    }
    let text = typed.first().map(String::as_str);
    let number = text.unwrap_or("0");
    match setting.value {
        Value::Text(at) | Value::Name(at) | Value::Formula(at) | Value::Markdown(at) => {
            *at(it) = text.unwrap_or_default().into();
        }
        Value::List(at) => *at(it) = typed.to_vec(),
        Value::Switch(at) => *at(it) = text == Some("true"),
        Value::Count(at) => *at(it) = parse_count(number)?,
        Value::OptionalCount(at) => *at(it) = text.map(parse_count).transpose()?,
        Value::Bytes(at) => *at(it) = parse_count(number)?,
        Value::TimeLimit(at) => *at(it) = parse_time_limit(number)?,
        Value::Points(at) => *at(it) = parse_points(number)?,
        Value::Percent(at) => *at(it) = parse_percentage(number)?,
        Value::OptionalPercent(at) => *at(it) = text.map(parse_percentage).transpose()?,
        Value::Date(edge, at) => {
            let parse = if edge == Edge::Start { dates::parse_start } else { dates::parse };
            *at(it) = text.map(|text| parse(text, zone, now_ms())).transpose()?;
        }
        Value::OneOf(choices, at) => *at(it) = parse_choice(choices, text.unwrap_or_default())?,
        Value::SomeOf(choices, at) => {
            *at(it) = typed.iter().map(|text| parse_choice(choices, text)).collect::<Result<_, _>>()?;
        }
        Value::Custom { set, .. } => set(it, typed)?,
        Value::FolderOnly => return Err("only a course folder can set this".into()),
    }
    Ok(())
}

/// Checks typed text as far as that is possible without the other settings and the course's time zone.
fn check<T: Settings>(setting: &Setting<T>, typed: &[String]) -> Result<(), String> {
    match setting.value {
        Value::Date(..) | Value::Custom { .. } if setting.check.is_none() => Ok(()),
        _ => set(setting, &mut T::default(), typed, &TimeZone::UTC),
    }
}

fn parse_count<N: std::str::FromStr>(text: &str) -> Result<N, String> {
    text.parse().map_err(|_| "Type a whole number.".into())
}

/// Saturates on overflow, so that the server still refuses the value as too large.
fn parse_percentage(text: &str) -> Result<u32, String> {
    Ok(u32::try_from(parse_percent(text)?).unwrap_or(u32::MAX))
}

fn parse_time_limit(text: &str) -> Result<u32, String> {
    let length = Some(duration(text)?).filter(|it| *it <= Duration::from_mins(40) && it.subsec_nanos() == 0);
    length.and_then(|it| it.as_secs().try_into().ok()).ok_or_else(|| "write whole seconds, at most 40m".into())
}

fn parse_choice(choices: &[Choice], text: &str) -> Result<i32, String> {
    let found = choices.iter().find(|it| it.name == text.replace('-', "_") || it.aliases.contains(&text));
    found.map(|it| it.number).ok_or_else(|| format!("`{text}` is not one of the options"))
}
