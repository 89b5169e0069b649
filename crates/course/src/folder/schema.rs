//! Defines the TOML settings of each kind of course part (module, assignment, etc.): their names and value formats.
//!
//! These definitions are used to read a folder, to write one, and to show planned changes to the user. Questions,
//! quizzes and rubrics use the formats defined in `crate::questions` instead. The keys that also have flags and form
//! fields come from [`crate::settings`].

use jiff::Timestamp;
use jiff::civil::{Date, DateTime, Time};
use jiff::tz::TimeZone;
use lectern_grading::{Percent, late_text, points};
use lectern_proto::v1::{self, LateRule};
use serde_json::{Value, json};

use super::document::{self, as_date};
use crate::NEVER;
use crate::parts::{Fields, Kind, NEW_ACCESS_CODE};
use crate::settings::keys;

/// What [`describe_value`] returns for a setting that is absent.
pub const NO_VALUE: &str = "none";

/// Describes a setting as (TOML name, struct field, type). For example, `due` is stored in the field `due_at`.
pub(crate) type Key = (&'static str, &'static str, Type);

/// Whether a date without a time means the start or the end of that day.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Edge {
    /// 00:00:00.
    Start,
    /// 23:59:59.
    End,
}

#[derive(Clone, Copy)]
pub(crate) enum Type {
    Text,
    Texts,
    Flag,
    Count,
    Bytes,
    Points,
    Percentage,
    /// A time limit, such as `"90m"`, which is stored in seconds.
    Span,
    /// `true` if there is an access code. A folder never holds the code itself.
    AccessCode,
    Moment(Edge),
    /// A date that overrides an assignment's date for one section. The value `"none"` removes the date.
    Moved(Edge),
    /// The options of a rule for late work. The string is the default for its `allowance` option, such as `late-days`.
    Late(&'static str),
    Scheme,
    Weekdays,
    Days,
    /// A table whose values are lists of texts.
    Lists,
    Table(&'static [Key]),
    Tables(&'static [Key]),
}

impl Type {
    /// Returns the type's name in the reference.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Text | Self::Span => "text",
            Self::Texts | Self::Weekdays | Self::Days => "list",
            Self::Flag | Self::AccessCode => "boolean",
            Self::Count | Self::Bytes | Self::Points => "number",
            Self::Percentage => "percentage",
            Self::Moment(_) | Self::Moved(_) => "date",
            Self::Late(_) | Self::Scheme | Self::Lists | Self::Table(_) => "table",
            Self::Tables(_) => "list of tables",
        }
    }
}

const ALLOWANCE: &[Key] = &[("units", "units", Type::Count)];
const TEAM_SET: &[Key] = &[("max_size", "max_size", Type::Count), ("sign_up", "sign_up", Type::Flag)];
const MODULE: &[Key] = &[("name", "name", Type::Text), ("release", "release_at", Type::Moment(Edge::Start))];
const MATERIAL: &[Key] = &[("title", "title", Type::Text), ("release", "release_at", Type::Moment(Edge::Start))];
const OVERRIDE: &[Key] = &[
    ("opens", "unlock", Type::Moved(Edge::Start)),
    ("due", "due", Type::Moved(Edge::End)),
    ("closes", "lock", Type::Moved(Edge::End)),
    ("extra_attempts", "extra_attempts", Type::Count),
    ("extra_seconds", "extra_seconds", Type::Count),
    ("admitted", "admitted", Type::Flag),
    ("excused", "excused", Type::Flag),
];
const ANNOUNCEMENT: &[Key] = &[
    ("title", "title", Type::Text),
    ("sections", "sections", Type::Texts),
    ("posted", "posted_at", Type::Moment(Edge::Start)),
];
const WEEKDAYS: [&str; 7] = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];

fn settings(kind: Kind) -> Vec<Key> {
    match kind {
        Kind::Course => keys::<v1::Course>(),
        Kind::Policy => keys::<v1::GradingPolicy>(),
        Kind::Allowance => ALLOWANCE.to_vec(),
        Kind::TeamSet => TEAM_SET.to_vec(),
        Kind::Group => keys::<v1::AssignmentGroupSettings>(),
        Kind::Module => MODULE.to_vec(),
        Kind::Material => MATERIAL.to_vec(),
        Kind::Assignment => keys::<v1::AssignmentSettings>(),
        Kind::Checker => keys::<v1::Checker>(),
        Kind::Override => OVERRIDE.to_vec(),
        Kind::Announcement => ANNOUNCEMENT.to_vec(),
        Kind::Section | Kind::Question | Kind::Rubric | Kind::Quiz | Kind::Comment => Vec::new(),
    }
}

/// Returns the name under which a part's field appears in the folder's files.
pub fn setting_name(kind: Kind, field: &str) -> &str {
    match (settings(kind).into_iter().find(|setting| setting.1 == field), field) {
        (Some(setting), _) => setting.0,
        (None, "description" | "body") => "text",
        (None, "attachments") => "starter",
        (None, other) => other,
    }
}

/// Formats a field's value on one line, in the syntax of the folder's files.
pub fn describe_value(kind: Kind, field: &str, value: &Value, zone: &TimeZone) -> String {
    let written = match settings(kind).into_iter().find(|setting| setting.1 == field) {
        Some((.., Type::Flag | Type::AccessCode)) if value.is_null() => Value::Bool(false),
        Some((.., kind)) if !value.is_null() => write_value(kind, value, zone),
        None if field == "access_code" => Value::Bool(!value.is_null()),
        _ => value.clone(),
    };
    if written.is_null() {
        return NO_VALUE.into();
    }
    document::to_value(&written).to_string().split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Returns the default field values for a kind of part. `variant` selects between two sets of defaults: pass true for
/// an assignment that has a `quiz.toml`, or for a checker that has `criteria`.
pub(super) fn defaults(kind: Kind, variant: bool) -> Fields {
    let defaults = match (kind, variant) {
        (Kind::Assignment, true) => json!({"published": true, "submission_types": ["quiz"]}),
        (Kind::Assignment, false) => {
            json!({"published": true, "submission_types": ["text", "files"], "post_manually": true})
        }
        (Kind::Checker, true) => json!({"scores": "criteria"}),
        (Kind::Checker, false) => json!({"scores": "grade"}),
        _ => json!({}),
    };
    defaults.as_object().cloned().unwrap_or_default()
}

/// Returns the default field values of an assignment that has a `source`.
pub(super) fn source_defaults() -> Fields {
    let mut fields = defaults(Kind::Assignment, false);
    fields.insert("submission_types".into(), json!(["files", "directory"]));
    fields
}

/// Returns the (setting name, field name) of each date that can also be given relative to today. For example, `due` can
/// be given as `due_in_days`.
pub(super) fn dates(kind: Kind) -> impl Iterator<Item = (&'static str, &'static str)> {
    settings(kind)
        .into_iter()
        .filter(|setting| matches!(setting.2, Type::Moment(_)))
        .map(|setting| (setting.0, setting.1))
}

/// Converts a part's settings to its fields. Skips the settings named in `others`, which the caller reads itself. On
/// failure, returns the invalid setting's name and a message.
pub(super) fn read(kind: Kind, table: &Fields, others: &[&str], zone: &TimeZone) -> Result<Fields, (String, String)> {
    read_table(&settings(kind), table, others, zone)
}

fn read_table(settings: &[Key], table: &Fields, others: &[&str], zone: &TimeZone) -> Result<Fields, (String, String)> {
    let mut fields = Fields::new();
    for (name, value) in table.iter().filter(|(name, _)| !others.contains(&name.as_str())) {
        let Some((_, field, kind)) = settings.iter().find(|setting| setting.0 == name.as_str()) else {
            let known: Vec<&str> = settings.iter().map(|setting| setting.0).chain(others.iter().copied()).collect();
            return Err((name.clone(), format!("there is no setting `{name}` here; use {}", known.join(", "))));
        };
        let value = read_value(*kind, value, zone).map_err(|message| (name.clone(), format!("`{name}`: {message}")))?;
        fields.insert((*field).into(), value);
    }
    Ok(fields)
}

fn read_value(kind: Type, value: &Value, zone: &TimeZone) -> Result<Value, String> {
    let expect =
        |is_right: bool, wanted: &str| if is_right { Ok(value.clone()) } else { Err(format!("write {wanted}")) };
    let is_texts = |value: &Value| value.as_array().is_some_and(|values| values.iter().all(Value::is_string));
    let table = || value.as_object().filter(|_| as_date(value).is_none()).ok_or("write a table, such as { a = 1 }");
    let list = || value.as_array().ok_or("write a list in square brackets");
    match kind {
        Type::Text => expect(value.is_string(), "a string in quotes"),
        Type::Texts => expect(is_texts(value), "a list of strings, such as [\"a\", \"b\"]"),
        Type::Flag => expect(value.is_boolean(), "true or false"),
        Type::Count => expect(value.as_u64().is_some_and(|count| u32::try_from(count).is_ok()), "a whole number"),
        Type::Bytes => expect(value.is_u64(), "a number of bytes"),
        Type::Lists => expect(table()?.values().all(is_texts), "a list of tests for each criterion"),
        Type::Points => Ok(points::format(points::parse(&plain(value)).map_err(|error| error.to_string())?).into()),
        Type::Percentage => Ok(read_percentage(value)?.to_string().into()),
        Type::Span => Ok(crate::questions::parse_span(&plain(value))?.into()),
        Type::AccessCode => match value.as_bool() {
            Some(true) => Ok(NEW_ACCESS_CODE.into()),
            Some(false) => Ok("".into()),
            None => Err("a folder holds no access codes; write `true`, and Lectern generates one".into()),
        },
        Type::Moment(edge) => read_moment(value, edge, zone),
        Type::Moved(_) if value.as_str() == Some("none") => Ok(json!({"at": null})),
        Type::Moved(edge) => Ok(json!({"at": read_moment(value, edge, zone)?})),
        Type::Late(allowance) => {
            let mut options: Fields =
                table()?.iter().map(|(name, value)| (name.clone(), plain(value).into())).collect();
            options.entry("allowance").or_insert(allowance.into());
            for (name, value) in &options {
                if !late_text::OPTIONS.contains(&name.as_str()) {
                    return Err(format!("a late rule has no option `{name}`; use {}", late_text::OPTIONS.join(", ")));
                }
                late_text::set_option(&mut LateRule::default(), name, &plain(value))?;
            }
            Ok(Value::Object(options))
        }
        Type::Scheme => {
            let mut levels = Vec::new();
            for (name, from) in table().map_err(|_| "write a table, such as { A = 90, B = 80, F = 0 }")? {
                levels.push((read_percentage(from)?, name));
            }
            levels.sort_by_key(|(from, _)| std::cmp::Reverse(from.0));
            Ok(levels.into_iter().map(|(from, name)| json!({"name": name, "from": from.to_string()})).collect())
        }
        Type::Weekdays => list()?.iter().map(read_weekday).collect(),
        Type::Days => list()?.iter().map(read_day).collect(),
        Type::Table(settings) => read_table(settings, table()?, &[], zone).map(Value::Object).map_err(|error| error.1),
        Type::Tables(settings) => list()?.iter().map(|value| read_value(Type::Table(settings), value, zone)).collect(),
    }
}

/// Returns a scalar as text, so that `10` and `"10"` are the same.
pub(super) fn plain(value: &Value) -> String {
    value.as_str().or_else(|| as_date(value)).map_or_else(|| value.to_string(), str::to_owned)
}

fn read_percentage(value: &Value) -> Result<Percent, String> {
    let percent = Percent::parse(&plain(value)).ok().filter(|percent| u32::try_from(percent.0).is_ok());
    percent.ok_or_else(|| "write a percentage with at most two decimals, such as 40 or 12.5".into())
}

fn read_weekday(value: &Value) -> Result<Value, String> {
    let name = plain(value).to_lowercase();
    let index = WEEKDAYS.iter().position(|day| *day == name);
    index.map(|index| Value::from(index + 1)).ok_or_else(|| format!("`{name}` is not a day, such as \"saturday\""))
}

fn read_day(value: &Value) -> Result<Value, String> {
    let text = plain(value);
    let day = text.parse::<Date>().map_err(|_| format!("`{text}` is not a day; write it as 2027-01-26"))?;
    Ok(day.to_string().into())
}

pub(super) fn read_moment(value: &Value, edge: Edge, zone: &TimeZone) -> Result<Value, String> {
    let text = plain(value);
    let time = if text == "never" && edge == Edge::Start {
        Timestamp::from_millisecond(NEVER).ok()
    } else if let Ok(time) = text.parse::<Timestamp>() {
        Some(time)
    } else if text.contains(':') {
        text.parse::<DateTime>().ok().and_then(|local| in_zone(local, zone))
    } else {
        text.parse::<Date>().ok().and_then(|day| on_day(day, edge, zone))
    };
    let time = time.filter(|time| time.as_millisecond() > 0);
    let time = time.ok_or_else(|| format!("`{text}` is not a date; write it as 2027-01-26 or 2027-01-26T18:00:00"))?;
    Ok(time.to_string().into())
}

/// Returns the start or the last second of a day.
pub(super) fn on_day(day: Date, edge: Edge, zone: &TimeZone) -> Option<Timestamp> {
    let time = if edge == Edge::Start { Time::midnight() } else { Time::constant(23, 59, 59, 0) };
    in_zone(day.to_datetime(time), zone)
}

fn in_zone(local: DateTime, zone: &TimeZone) -> Option<Timestamp> {
    Some(zone.to_ambiguous_zoned_datetime(local).compatible().ok()?.timestamp())
}

/// Converts a part's fields to TOML settings. Omits each field whose value equals its default in `defaults`.
pub(super) fn write(kind: Kind, fields: &Fields, defaults: &Fields, zone: &TimeZone) -> Fields {
    write_table(&settings(kind), fields, defaults, zone)
}

fn write_table(settings: &[Key], fields: &Fields, defaults: &Fields, zone: &TimeZone) -> Fields {
    let mut table = Fields::new();
    for (name, field, kind) in settings {
        match (fields.get(*field), defaults.get(*field)) {
            (value, default) if value == default => {}
            (Some(value), _) => drop(table.insert((*name).into(), write_value(*kind, value, zone))),
            // A flag missing from `fields` is false. This flag defaults to true, so write `false` explicitly.
            (None, _) if matches!(kind, Type::Flag) => drop(table.insert((*name).into(), false.into())),
            (None, _) => {}
        }
    }
    table
}

fn write_value(kind: Type, value: &Value, zone: &TimeZone) -> Value {
    let (list, table) = (value.as_array().into_iter().flatten(), value.as_object().cloned().unwrap_or_default());
    match kind {
        Type::Text | Type::Texts | Type::Flag | Type::Count | Type::Bytes | Type::Lists => value.clone(),
        Type::Points | Type::Percentage => write_number(value),
        Type::Span => {
            let seconds = value.as_u64().and_then(|seconds| u32::try_from(seconds).ok());
            crate::questions::format_span(seconds.unwrap_or(0)).into()
        }
        Type::AccessCode => Value::Bool(value.as_str() != Some("")),
        Type::Moment(edge) => write_moment(value, edge, zone),
        Type::Moved(_) if value["at"].is_null() => "none".into(),
        Type::Moved(edge) => write_moment(&value["at"], edge, zone),
        Type::Late(allowance) => {
            let mut options = Fields::new();
            for name in late_text::OPTIONS {
                let written = match table.get(name).map(plain) {
                    None if name == "allowance" && !allowance.is_empty() => Value::from("none"),
                    Some(text) if name != "allowance" => serde_json::from_str(&text).unwrap_or(Value::String(text)),
                    Some(text) if text != allowance => Value::String(text),
                    _ => continue,
                };
                options.insert(name.into(), written);
            }
            Value::Object(options)
        }
        Type::Scheme => {
            Value::Object(list.map(|level| (plain(&level["name"]), write_number(&level["from"]))).collect())
        }
        Type::Weekdays => {
            list.filter_map(|day| WEEKDAYS.get(usize::try_from(day.as_u64()?).ok()?.checked_sub(1)?).copied()).collect()
        }
        Type::Days => list.map(|day| document::date(&plain(day))).collect(),
        Type::Table(settings) => Value::Object(write_table(settings, &table, &Fields::new(), zone)),
        Type::Tables(settings) => list.map(|value| write_value(Type::Table(settings), value, zone)).collect(),
    }
}

/// Converts a decimal string to a number, such as `"60.00"` to `60`.
fn write_number(value: &Value) -> Value {
    let text = plain(value);
    let short = if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.') } else { text.as_str() };
    serde_json::from_str(short).unwrap_or_else(|_| value.clone())
}

/// Formats a timestamp in the shortest form that reads back as the same instant: `"never"`, a date, a local date and
/// time, or a UTC time.
fn write_moment(value: &Value, edge: Edge, zone: &TimeZone) -> Value {
    let Ok(time) = plain(value).parse::<Timestamp>() else { return value.clone() };
    let local = time.to_zoned_datetime(zone.clone()).datetime();
    if time.as_millisecond() == NEVER && edge == Edge::Start {
        "never".into()
    } else if on_day(local.date(), edge, zone) == Some(time) {
        document::date(&local.date().to_string())
    } else if in_zone(local, zone) == Some(time) {
        document::date(&local.to_string())
    } else {
        // This local time occurs twice because daylight saving time ends, so write it in UTC.
        document::date(&time.to_string())
    }
}
