//! Forms to create, copy, edit and delete a course.

use jiff::civil::Date;
use jiff::tz::TimeZone;
use lectern_cli::courses::course::describe_storage;
use lectern_proto::v1;
use lectern_text::zone;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use crate::app::course_screen::{CourseScreen, Section};
use crate::app::effects::{Change, ImportFiles, Made, Message, Read};
use crate::app::model::Model;
use crate::app::program::Cx;
use crate::courses::course::time_zone;
use crate::courses::folder::CopyOptions;
use crate::legacy::form::{FieldError, FormAction, FormScreen};
use crate::results::final_grades::screen::FinalGradesScreen;
use crate::ui::fields::{Choice, changed, choice, chosen, name_confirmation};

/// The options for the tutor mode.
const TUTOR_MODES: [Choice<v1::TutorMode>; 3] = [
    ("on", "answers students", v1::TutorMode::On),
    ("review", "answers wait for your approval", v1::TutorMode::Review),
    ("off", "is off", v1::TutorMode::Off),
];

/// The options for the course state. The state controls who can see and change the course.
const STATES: [Choice<v1::CourseState>; 3] = [
    ("unpublished", "hidden from students", v1::CourseState::Unpublished),
    ("available", "available", v1::CourseState::Available),
    ("completed", "completed: read only", v1::CourseState::Completed),
];

/// The options for the dates when the time zone changes.
const ZONE_CHANGES: [Choice<bool>; 2] =
    [("times", "dates keep their times of day", true), ("moments", "dates stay at the same moments", false)];

/// Builds the form for a new course. The current user is its instructor by default.
pub fn create() -> FormScreen {
    let form = Form::new([
        Field::text("slug", "Short name")
            .required()
            .hint("such as cs101: letters, digits and hyphens")
            .check(check_slug),
        Field::text("title", "Title").required(),
        Field::text("code", "Code").hint("as printed, such as CS 101"),
        Field::text("term", "Term").hint("such as Autumn 2026"),
        zone_field("").hint("of its dates, such as Europe/Berlin; empty: your own"),
        Field::text("instructor", "Instructor").hint("a username; you, when left empty"),
        Field::body("syllabus", "Syllabus").hint("Markdown"),
    ]);
    FormScreen::new("New course", "the new course", form, |form| {
        let request = v1::CreateCourseRequest {
            slug: form.text("slug"),
            code: Some(form.text("code")).filter(|code| !code.is_empty()).unwrap_or_else(|| form.text("slug")),
            title: form.text("title"),
            term: form.text("term"),
            time_zone: Some(form.text("zone")).filter(|zone| !zone.is_empty()).unwrap_or_else(time_zone::default_zone),
            syllabus: form.text("syllabus"),
            instructor: form.text("instructor"),
        };
        Ok(Change::CreateCourse(request).into())
    })
    .note("Students do not see it until it is published in its settings.")
    .on_success(|made, cx| {
        if let Made::CreateCourse(v1::CreateCourseResponse { course: Some(course) }) = made {
            cx.toast(Tone::Good, format!("Created {}. Its dates are in {}.", course.slug, course.time_zone));
            cx.push(CourseScreen::new(&course.slug, Section::Assignments));
        }
    })
}

/// Builds the form that copies a course to another term. The user sees a preview before the copy is made.
pub fn copy(from: &str, title: &str) -> FormScreen {
    let form = Form::new([
        Field::text("slug", "Short name").required().hint(format!("such as {from}-s27")).check(check_slug),
        Field::text("start", "First date")
            .required()
            .hint("of any kind, not of the term: 2027-04-12")
            .check(check_date),
        Field::text("term", "Term").hint("such as Spring 2027"),
        Field::text("title", "Title").required().value(title),
        Field::toggle("announcements", "Announce again"),
    ]);
    let from = from.to_owned();
    FormScreen::new(format!("Copy of {from}"), "the copy", form, move |form| {
        Ok(FormAction::Preview(ImportFiles::Copy(CopyOptions {
            from: from.clone(),
            to: form.text("slug"),
            start: Some(form.text("start")),
            term: form.text("term"),
            title: Some(form.text("title")),
            announcements: form.toggle("announcements"),
            ..CopyOptions::default()
        })))
    })
    .note("The earliest date of the course moves to the first date, and all others with it. Often it is when homework 1 opens.")
    .note("You see the new dates before the copy is made. People and their work are not copied.")
}

/// Reports that a course was copied, and opens the copy.
pub fn on_copied(slug: &str, cx: &mut Cx<'_>) {
    cx.toast(Tone::Good, format!("{slug} created. Students see it once you publish it in its settings."));
    cx.push(CourseScreen::new(slug, Section::Assignments));
}

fn check_date(typed: &str) -> Result<(), String> {
    typed.parse::<Date>().map(|_| ()).map_err(|_| "Type a date, such as 2027-04-12.".into())
}

/// Builds the course settings form. If someone else changes the settings in the meantime, the form merges in that
/// person's changes rather than overwriting them.
pub fn edit(course: &v1::Course) -> FormScreen {
    let form = Form::new([
        choice("state", "State", &STATES, course.state()),
        Field::text("title", "Title").required().value(&course.title),
        Field::text("code", "Code").value(&course.code),
        Field::text("term", "Term").value(&course.term),
        zone_field(&course.time_zone),
        choice("keep", "In a new zone", &ZONE_CHANGES, true),
        Field::text("grace", "Grace (s)")
            .value(&course.grace_seconds.to_string())
            .hint("seconds after a due date that are not late yet")
            .check(|typed| typed.parse::<u32>().map(|_| ()).map_err(|_| "Type a number of seconds.".into())),
        choice("tutor", "Tutor", &TUTOR_MODES, course.tutor_mode()),
        Field::body("syllabus", "Syllabus").value(&course.syllabus).hint("Markdown"),
    ]);
    let (state, tutor) = (chosen(&form, "state", &STATES), chosen(&form, "tutor", &TUTOR_MODES));
    let before = course.clone();
    let screen = FormScreen::new(format!("Settings of {}", course.slug), "the changed settings", form, move |form| {
        let grace: u32 = form
            .text("grace")
            .parse()
            .map_err(|_| FieldError { field: "grace", message: "Type a number of seconds.".into() })?;
        let request = v1::UpdateCourseRequest {
            course: before.slug.clone(),
            code: changed(form, "code", &before.code),
            title: changed(form, "title", &before.title),
            term: changed(form, "term", &before.term),
            time_zone: changed(form, "zone", &before.time_zone),
            keep_times: form.text("zone") != before.time_zone && chosen(form, "keep", &ZONE_CHANGES),
            syllabus: changed(form, "syllabus", &before.syllabus),
            state: Some(chosen(form, "state", &STATES)).filter(|selected| *selected != state).map(Into::into),
            grace_seconds: Some(grace).filter(|grace| *grace != before.grace_seconds),
            tutor_mode: Some(chosen(form, "tutor", &TUTOR_MODES)).filter(|selected| *selected != tutor).map(Into::into),
            base_revision: Some(before.revision),
            ..Default::default()
        };
        Ok(Change::UpdateCourse(request).into())
    })
    .on_conflict(Read::Course(course.slug.clone()), |message, _, _| {
        let Message::Course(Ok(latest)) = message else { return None };
        Some(edit(latest))
    })
    .on_success(move |made, cx| {
        if let Made::UpdateCourse(v1::UpdateCourseResponse { course: Some(course), moved_dates }) = made {
            cx.model.cache.courses.insert(course.slug.clone(), course.clone());
            let moved = (*moved_dates > 0).then(|| format!(" {}", time_zone::moved_message(*moved_dates)));
            cx.toast(Tone::Good, format!("The settings of {} are saved.{}", course.slug, moved.unwrap_or_default()));
            if course.state() == v1::CourseState::Completed && state != v1::CourseState::Completed {
                cx.push(FinalGradesScreen::new(&course.slug));
            }
        }
    });
    match describe_storage(course) {
        Some(storage_note) => screen.note(storage_note),
        None => screen,
    }
}

/// Builds the form that deletes a course. The user confirms by typing the course's short name.
pub fn deletion(slug: &str, title: &str) -> FormScreen {
    let (course, deleted) = (slug.to_owned(), slug.to_owned());
    FormScreen::new(
        format!("Delete {slug} ({title})"),
        "this",
        Form::new([name_confirmation("Short name", slug)]),
        move |_| {
            let state = Some(v1::CourseState::Deleted.into());
            Ok(Change::UpdateCourse(v1::UpdateCourseRequest { course: course.clone(), state, ..Default::default() })
                .into())
        },
    )
    .note("This deletes the course with its materials, assignments and threads. It cannot be undone.")
    .note("A course with submissions or grades cannot be deleted. Complete it instead.")
    .on_success(move |_, cx| cx.toast(Tone::Good, format!("{deleted} deleted.")))
}

/// Checks a short name (slug) against the server's rules.
pub fn check_slug(typed: &str) -> Result<(), String> {
    let is_valid = typed.len() <= 40
        && typed.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-')
        && !typed.starts_with('-');
    if is_valid { Ok(()) } else { Err("Up to 40 of a-z, 0-9 and -, beginning with a letter or digit.".into()) }
}

fn zone_field(zone: &str) -> Field {
    Field::text("zone", "Time zone").value(zone).hint("of its dates, such as Europe/Berlin").check(|typed| {
        TimeZone::get(typed).map(|_| ()).map_err(|_| format!("This computer does not know the time zone {typed}."))
    })
}

/// Returns the course's time zone, or the user's time zone if the course has none. Returns a `TimeZone` marked as
/// unknown if this machine doesn't recognize the zone's name.
pub fn zone_of(course: &str, model: &Model) -> TimeZone {
    match model.time_zone(course) {
        "" => zone::current(),
        name => TimeZone::get(name).unwrap_or_else(|_| TimeZone::unknown()),
    }
}
