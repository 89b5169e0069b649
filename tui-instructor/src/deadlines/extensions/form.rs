//! The form for an extension. It gives a student or section other dates, more attempts or more quiz time, or excuses
//! them from the assignment.

use jiff::tz::TimeZone;
use jiff::{Span, Timestamp};
use lectern_course::questions::{format_span, parse_span};
use lectern_frontend::session::Change;
use lectern_frontend::session::args::AssignmentRef;
use lectern_grading::late_text::parse_length;
use lectern_proto::v1;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};

use super::started::{self, NewDates};
use super::{Extensions, Target};
use crate::app::{Cx, FormScreen, Job, Model};
use crate::ui::course_fields::zone_of;
use crate::ui::fields::{check_number, earlier_date, number, reason, toggle};
use crate::ui::labels;

/// Opens the form for one student, after loading any extension that the student already has.
pub fn open(hw: AssignmentRef, student: v1::PersonRef, cx: &mut Cx<'_>) {
    cx.start(Job::query(hw.request::<Extensions>(), move |all, cx| {
        let existing = Target { user: student.user_id.clone(), ..Target::default() }.find(&all).cloned();
        // The calling screen has already told apart students with the same name.
        cx.push(edit(&hw, &v1::Override { student: Some(student), ..existing.unwrap_or_default() }, cx.model));
    }));
}

/// Builds the form for editing an extension. For a new extension, the form also asks for the student or section.
pub fn edit(hw: &AssignmentRef, extension: &v1::Override, model: &Model) -> FormScreen {
    let zone = zone_of(&hw.course, model);
    let mut fields = Vec::new();
    if is_new(extension) {
        fields.extend([
            Field::choice("kind", "For", [("student", "a student"), ("section", "a section")]),
            Field::picker("name", "Student", Kind::Students.of(&hw.course))
                .required()
                .shown_if(|form| form.choice("kind") == "student"),
            Field::picker("section", "Section", Kind::Sections.of(&hw.course))
                .required()
                .shown_if(|form| form.choice("kind") == "section"),
        ]);
    }
    let cached = model.assignment(&Selection::of_assignment(hw));
    let defaults = cached.and_then(|it| it.settings.clone()).unwrap_or_default();
    let own = extension.settings.unwrap_or_default();
    fields.extend(settings_fields(&own, &defaults, &zone));
    let name = if is_new(extension) { String::new() } else { format!(" for {}", target_label(extension)) };
    let title = format!("Extension{name} in {}", hw.assignment);
    let due = own.due.map_or(defaults.due_at_ms, |date| date.at_ms);
    let closes = own.lock.map_or(defaults.lock_at_ms, |date| date.at_ms);
    let (rebuild_hw, before) = (hw.clone(), extension.clone());
    let (hw, extension) = (hw.clone(), extension.clone());
    let is_timed = lectern_grading::timed::is_timed(&defaults);
    let has_clock = started::has_clock(&defaults);
    let course_zone = zone.clone();

    let mut form = Form::with_more(fields, &main_fields(&own, &defaults));
    if is_new(&extension) {
        form.focus("name");
    }

    FormScreen::new(title, "this extension", form, move |form| {
        let zone = course_zone.clone();
        let target = target(&extension, form);
        let mut settings = settings(form)?;
        if is_timed {
            settings = super::join_dates(settings, &own);
        } else if has_clock && settings.due == own.due && settings.lock != own.lock {
            settings = super::fit_sitting(settings, &defaults);
        }
        if let Ok(seconds) = parse_length(&form.text("by")) {
            if settings != own {
                return Err(FieldError {
                    field: "by",
                    message: "Save this and the other changes one at a time.".into(),
                });
            }
            let request =
                target.clone().postpone(&hw.course, vec![hw.assignment.clone()], seconds, form.text("reason"));
            if has_clock {
                return Ok(save_new_dates(request, &hw, target));
            }
            return Ok(Job::change(request, move |moved, cx| {
                let extension = moved.overrides.into_iter().next().unwrap_or_default();
                cx.toast(Tone::Good, describe_saved(&extension, &zone, cx.now_ms));
            }));
        }
        if settings == own && own == v1::OverrideSettings::default() {
            return Err(FieldError { field: "by", message: "Type how much more time, such as 2 days.".into() });
        }
        let request = target.clone().set(&hw, settings, extension.revision, form.text("reason"));
        let has_new_dates = (settings.unlock, settings.lock) != (own.unlock, own.lock);
        if has_clock && (has_new_dates || settings.extra_attempts > own.extra_attempts) {
            return Ok(save_new_dates(request, &hw, target));
        }
        Ok(Job::change(request, move |set, cx| {
            cx.toast(Tone::Good, describe_saved(&set.r#override.unwrap_or_default(), &zone, cx.now_ms));
        }))
    })
    .on_conflict(rebuild_hw.request::<Extensions>(), move |all, typed, model| {
        // If someone else ended the extension in the meantime, saving creates it again.
        let ended = || v1::Override { settings: None, revision: 0, ..before.clone() };
        let latest = target(&before, typed).find(&all).cloned().unwrap_or_else(ended);
        let student = before.student.clone().or(latest.student);
        Some(edit(&rebuild_hw, &v1::Override { student, ..latest }, model))
    })
    .zone(zone)
    .confirm_if(move |form| earlier_date(form, "due", due).or_else(|| earlier_date(form, "lock", closes)))
}

/// Saves new dates for a quiz or exam, and warns if a student has already started it.
fn save_new_dates(change: impl Change, hw: &AssignmentRef, target: Target) -> Job {
    Job::change(NewDates { change, hw: hw.clone(), target }, |note, cx| match note {
        Some(note) => cx.toast(Tone::Plain, format!("Saved. {note}")),
        None => cx.toast(Tone::Good, "Extension saved."),
    })
}

/// Returns the fields that aren't folded away: the usual ones, and whatever the extension already changes.
fn main_fields(own: &v1::OverrideSettings, defaults: &v1::AssignmentSettings) -> Vec<&'static str> {
    let is_quiz = defaults.submission_types().any(|kind| kind == v1::SubmissionType::Quiz);
    let mut names = vec!["kind", "name", "section", "by"];

    let dates = [(own.due, "due", "no-due"), (own.lock, "lock", "no-lock"), (own.unlock, "unlock", "no-unlock")];
    for (date, name, never) in dates {
        names.extend(date.map(|date| if date.at_ms.is_some() { name } else { never }));
    }
    names.extend((is_quiz || defaults.time_limit_seconds > 0 || own.extra_seconds > 0).then_some("time"));
    names.extend((is_quiz || own.extra_attempts > 0).then_some("attempts"));
    names.extend(own.excused.then_some("excused"));
    names.extend(own.admitted.then_some("admitted"));

    names.push("reason");
    names
}

/// Says how `typed` moves each of the named dates, with a line for each.
fn describe_move(typed: &str, dates: [(&str, Option<i64>); 2], ctx: &RenderContext) -> Option<String> {
    let seconds = parse_length(typed).ok()?;
    let describe = |(name, before): (&str, Option<i64>)| {
        let span = Span::new().days(seconds / 86_400).seconds(seconds % 86_400);
        let after = lectern_frontend::text::dates::shift(before?, span, &ctx.zone)?;
        Some(format!("{name} {} → {}", ctx.time(before?), ctx.time_and_zone(after)))
    };
    dates.into_iter().filter_map(describe).reduce(|due, closes| format!("{due}\n{closes}"))
}

fn describe_saved(extension: &v1::Override, zone: &TimeZone, now_ms: i64) -> String {
    let settings = extension.settings.unwrap_or_default();
    let target = target_label(extension);
    if settings.excused {
        format!("Excused: this work doesn't count for {target}.")
    } else if let Some(due) = settings.due.and_then(|date| date.at_ms) {
        format!("Extension saved for {target}. Due {} {}.", text::time(due, now_ms, zone), text::zone_name(due, zone))
    } else {
        format!("Extension saved for {target}.")
    }
}

fn is_new(extension: &v1::Override) -> bool {
    extension.student.is_none() && extension.section.is_empty()
}

/// Returns who the extension is for. For a new extension, that is read from the form.
fn target(extension: &v1::Override, form: &Form) -> Target {
    if !is_new(extension) {
        return Target::of(extension);
    }
    if form.choice("kind") == "section" {
        return Target { section: form.text("section"), ..Target::default() };
    }
    Target { user: form.text("name"), ..Target::default() }
}

fn settings_fields(settings: &v1::OverrideSettings, defaults: &v1::AssignmentSettings, zone: &TimeZone) -> [Field; 12] {
    let date = |field: Field, date: Option<v1::OverriddenDate>, default_ms: Option<i64>| {
        let default_label = default_ms.and_then(|ms| Timestamp::from_millisecond(ms).ok()).map_or_else(
            || "the assignment's own".into(),
            |time| time.to_zoned_datetime(zone.clone()).strftime("%Y-%m-%d %H:%M %Z").to_string(),
        );
        field
            .date_value(date.and_then(|date| date.at_ms), zone)
            .current_date(date.map_or(default_ms, |date| date.at_ms))
            .hint(format!("+3d counts from now; empty: {default_label}"))
    };
    let due = settings.due.map_or(defaults.due_at_ms, |date| date.at_ms);
    let closes = settings.lock.map_or(defaults.lock_at_ms, |date| date.at_ms);
    let never = |date: Option<v1::OverriddenDate>| date.is_some_and(|date| date.at_ms.is_none());
    let time = Some(settings.extra_seconds).filter(|seconds| *seconds > 0).map_or_default(format_span);
    [
        Field::text("by", "More time")
            .hint("such as a week or 2d; moves the due and closing dates")
            .check(|typed| parse_length(typed).map(|_| ()))
            .explain(move |typed, ctx| describe_move(typed, [("due", due), ("closes", closes)], ctx)),
        date(Field::date("due", "Due"), settings.due, defaults.due_at_ms),
        toggle("excused", "Excused", settings.excused).hint("excused work doesn't count"),
        toggle("no-due", "No due date at all", never(settings.due)),
        date(Field::date("lock", "Closes"), settings.lock, defaults.lock_at_ms),
        toggle("no-lock", "Never closes", never(settings.lock)),
        date(Field::start_date("unlock", "Opens"), settings.unlock, defaults.unlock_at_ms),
        toggle("no-unlock", "Open immediately", never(settings.unlock)),
        Field::text("attempts", "More attempts")
            .value(&settings.extra_attempts.to_string())
            .usually("0")
            .check(check_number),
        Field::text("time", "Add to time limit")
            .value(&time)
            .hint("such as 15m; extends a running attempt, too")
            .check(|typed| parse_span(typed).map(|_| ())),
        toggle("admitted", "Waive prerequisite", settings.admitted),
        reason().required(),
    ]
}

fn settings(form: &Form) -> Result<v1::OverrideSettings, FieldError> {
    let date = |name: &str, never: &str| match (form.toggle(never), form.date(name)) {
        (true, _) => Some(v1::OverriddenDate { at_ms: None }),
        (false, None) => None,
        (false, date) => Some(v1::OverriddenDate { at_ms: date }),
    };
    let extra_seconds = match &*form.text("time") {
        "" => 0,
        typed => parse_span(typed).map_err(|message| FieldError { field: "time", message })?,
    };
    Ok(v1::OverrideSettings {
        unlock: date("unlock", "no-unlock"),
        due: date("due", "no-due"),
        lock: date("lock", "no-lock"),
        extra_attempts: number(form, "attempts"),
        excused: form.toggle("excused"),
        admitted: form.toggle("admitted"),
        extra_seconds,
    })
}

/// Returns the name of the student or section that an extension applies to.
pub fn target_label(extension: &v1::Override) -> String {
    match &extension.student {
        Some(student) => labels::name(Some(student)),
        None => format!("all of {}", extension.section),
    }
}
