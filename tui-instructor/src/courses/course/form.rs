//! Forms to create, copy, edit and delete a course.

use jiff::civil::Date;
use jiff::tz::TimeZone;
use lectern_course::settings::update_course_request;
use lectern_frontend::features::courses::course::describe_storage;
use lectern_frontend::session::args::CourseArg;
use lectern_proto::v1;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};

use super::{Course, Create, SetState, time_zone};
use crate::app::{Cx, FormScreen, Job, open};
use crate::courses::folder::{CopyOptions, PreviewCopy};
use crate::results::final_grades::Complete;
use crate::results::final_grades::screen::FinalGradesScreen;
use crate::ui::course_fields::check_slug;
use crate::ui::fields::{Choice, choice, chosen, name_confirmation};
use crate::ui::import::{self, Import};
use crate::ui::settings::fields;

/// The options for the dates when the time zone changes.
const ZONE_CHANGES: [Choice<bool>; 2] =
    [("times", "dates keep their times of day", true), ("moments", "dates stay at the same moments", false)];

/// The states by their stored names, in the words of the subcommands that set them.
const STATES: [(&str, &str); 3] =
    [("unpublished", "not published"), ("available", "published"), ("completed", "completed: read only")];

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
        Field::text("zone", "Time zone").hint("of its dates, such as Europe/Berlin; empty: your own").check(check_zone),
        Field::picker("instructor", "Instructor", Kind::Accounts.of("")).or_new().hint("empty: you"),
        Field::body("syllabus", "Syllabus").hint("Markdown"),
    ]);
    FormScreen::new("New course", "the new course", form, |form| {
        let request = v1::CreateCourseRequest {
            slug: form.text("slug"),
            code: form.text("code"),
            title: form.text("title"),
            term: form.text("term"),
            time_zone: form.text("zone"),
            syllabus: form.text("syllabus"),
            instructor: form.text("instructor"),
        };
        Ok(Job::change(Create(request), |course, cx| {
            cx.toast(Tone::Good, format!("Created {}. Its dates are in {}.", course.slug, course.time_zone));
            open::course(&course.slug, cx);
        }))
    })
    .note("Students do not see it until it is published in its settings.")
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
    let from = CourseArg::new(from);
    FormScreen::new(format!("Copy of {from}"), "the copy", form, move |form| {
        Ok(import::preview(PreviewCopy(CopyOptions {
            from: from.clone(),
            to: form.text("slug"),
            start: Some(form.text("start")),
            term: form.text("term"),
            title: Some(form.text("title")),
            announcements: form.toggle("announcements"),
            shift: None,
            instructor: String::new(),
            add: false,
        })))
    })
    .note("The earliest date of the course moves to the first date, and all others with it. Often it is when homework 1 opens.")
    .note("You see the new dates before the copy is made. People and their work are not copied.")
}

impl Import for CopyOptions {
    fn finished(slug: String, cx: &mut Cx<'_>) {
        cx.toast(Tone::Good, format!("{slug} created. Students see it once you publish it in its settings."));
        open::course(&slug, cx);
    }
}

fn state_name(state: v1::CourseState) -> &'static str {
    match state {
        v1::CourseState::Available => "available",
        v1::CourseState::Completed => "completed",
        _ => "unpublished",
    }
}

fn check_zone(typed: &str) -> Result<(), String> {
    TimeZone::get(typed).map(drop).map_err(|_| format!("This computer does not know the time zone {typed}."))
}

fn check_date(typed: &str) -> Result<(), String> {
    typed.parse::<Date>().map(|_| ()).map_err(|_| "Type a date, such as 2027-04-12.".into())
}

/// Builds the course settings form. If someone else changes the settings in the meantime, the form merges in that
/// person's changes rather than overwriting them.
pub fn edit(course: &v1::Course) -> FormScreen {
    let first = ["state", "title", "code", "term", "time_zone"];
    let mut fields = fields::build(course, &TimeZone::UTC, &first, |name, field| match name {
        "state" => Field::choice(name, "State", STATES).value(state_name(course.state())),
        "time_zone" => field.check(check_zone),
        "tutor_notes" => field.rows(2),
        _ => field,
    });
    fields.insert(
        first.len(),
        choice("keep", "In the new zone", &ZONE_CHANGES, true).shown_if(|form| form.is_edited("time_zone")),
    );
    let before = course.clone();
    let title = format!("Settings of {}", course.slug);
    let screen = FormScreen::new(title, "the changed settings", Form::new(fields), move |form| {
        let edited = fields::edited::<v1::Course>(form);
        let request = v1::UpdateCourseRequest {
            keep_times: edited.has("time_zone") && chosen(form, "keep", &ZONE_CHANGES),
            base_revision: Some(before.revision),
            ..update_course_request(fields::read(form, &before)?, &edited)
        };
        let completes = request.state() == v1::CourseState::Completed;
        let then = move |saved: v1::UpdateCourseResponse, cx: &mut Cx<'_>| {
            let Some(course) = saved.course else { return };
            let moved = (saved.moved_dates > 0).then(|| format!(" {}", time_zone::moved_message(saved.moved_dates)));
            cx.toast(Tone::Good, format!("The settings of {} are saved.{}", course.slug, moved.unwrap_or_default()));
            if completes {
                cx.push(FinalGradesScreen::new(&course.slug));
            }
            cx.model.cache.courses.insert(course.slug.clone(), course);
        };
        Ok(if completes { Job::change(Complete(request), then) } else { Job::change(request, then) })
    })
    .on_conflict(Course::of(&course.slug), |latest, _, _| Some(edit(&latest)));
    match describe_storage(course) {
        Some(storage_note) => screen.note(storage_note),
        None => screen,
    }
}

/// Builds the form that deletes a course. The user confirms by typing the course's short name.
pub fn deletion(slug: &str, title: &str) -> FormScreen {
    let form = Form::new([name_confirmation("Short name", slug)]);
    let delete = SetState { course: slug.to_owned(), state: v1::CourseState::Deleted, with_work: false };
    FormScreen::new(format!("Delete {slug} ({title})"), "this", form, move |_| {
        Ok(Job::save(delete.clone()).saying(format!("{} deleted.", delete.course)))
    })
    .verb("delete")
    .note("This deletes the course with its materials, assignments and threads. It cannot be undone.")
    .note("A course with submissions or grades cannot be deleted. Complete it instead.")
}
