//! Forms for routine tasks on one or several students or assignments: duplicating an assignment, moving dates, granting
//! more time, excusing students and downloading submissions.

use jiff::Span;
use jiff::tz::TimeZone;
use lectern_course::settings::dates;
use lectern_frontend::session::Change;
use lectern_grading::late_text::parse_length;
use lectern_proto::v1;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::duplicate::{self, Copies};
use super::{Excuse, Several, due_at_ms, update};
use crate::app::model::AssignmentRef;
use crate::app::{FormScreen, Job, Model};
use crate::ui::course_fields::{check_slug, zone_of};
use crate::ui::fields::{check_number, number, reason, toggle};
use crate::ui::labels;

/// Returns the job that makes `changes`, and then says `done` or how far it got.
pub fn several<C: Change>(changes: impl IntoIterator<Item = C>, done: impl Into<String>) -> Job {
    save_in_steps(Several(changes.into_iter().collect()), done.into())
}

/// Returns the job for a change whose output is its problem, if it was only half done.
pub fn save_in_steps(change: impl Change<Output = Option<String>>, done: String) -> Job {
    Job::change(change, |problem, cx| match problem {
        Some(problem) => cx.toast(Tone::Bad, problem),
        None => cx.toast(Tone::Good, done),
    })
}

/// Returns the student's name if there is exactly one student, and otherwise a count such as `3 students`.
pub fn describe_students(students: &[v1::PersonRef]) -> String {
    match students {
        [student] => labels::name(Some(student)),
        _ => text::count(students.len() as u64, "student"),
    }
}

/// Lists the slugs if there are at most three, and otherwise returns a count such as `5 assignments`.
pub fn describe_assignments(slugs: &[String]) -> String {
    if slugs.len() <= 3 { slugs.join(", ") } else { text::count(slugs.len() as u64, "assignment") }
}

/// Builds the form for duplicating an assignment, once or weekly.
pub fn duplicate(source: &v1::Assignment, all: &[v1::Assignment], model: &Model) -> FormScreen {
    let zone = zone_of(&source.course_slug, model);
    let copies = Copies::suggest(source, all, &zone);
    let form = Form::new([
        Field::text("title", "Title").required().value(&copies.title),
        Field::date("due", "Due").date_value(copies.due_at_ms, &zone),
        Field::text("weeks", "Repeat weekly")
            .required()
            .value("1")
            .hint("the number of copies, numbered and a week apart")
            .check(check_number),
        Field::text("slug", "Short name").required().value(&copies.slug).check(check_slug),
        toggle("published", "Published", false),
    ]);
    FormScreen::new(format!("Duplicate {}", source.slug), "the copy", form, move |form| {
        let copies = Copies {
            source: copies.source.clone(),
            slug: form.text("slug"),
            title: form.text("title"),
            due_at_ms: form.date("due"),
            count: number(form, "weeks"),
            published: form.toggle("published"),
        };
        let published = copies.published;
        Ok(Job::change(copies, move |created, cx| cx.toast(Tone::Good, duplicate::describe(&created, published))))
    })
    .note("Copies the task, files, rubric, quiz and tests. All dates move with the due date.")
    .zone(zone)
}

/// Builds the form for moving all dates of some assignments by a number of days.
pub fn move_dates(course: &str, assignments: Vec<v1::Assignment>, model: &Model) -> FormScreen {
    let zone = zone_of(course, model);
    let names = describe_assignments(&assignments.iter().map(|it| it.slug.clone()).collect::<Vec<_>>());
    let first = assignments.iter().find_map(|it| Some((it.slug.clone(), due_at_ms(it)?)));
    let course_zone = zone.clone();
    let days = Field::text("days", "Days").required().hint("7 is a week later, -1 a day earlier").explain(
        move |typed, ctx| {
            let (slug, due) = first.as_ref()?;
            let after =
                lectern_frontend::text::dates::shift(*due, Span::new().days(typed.parse::<i16>().ok()?), &ctx.zone)?;
            Some(format!("{slug}: {} becomes {}", ctx.time(*due), ctx.time_and_zone(after)))
        },
    );
    // Moving an opening date can take away work that students have begun, so it has to be asked for.
    let form = Form::new([days, toggle("opens", "Opening date too", false), reason()]);
    FormScreen::new(format!("Move the dates of {names}"), "this", form, move |form| {
        let invalid = || FieldError { field: "days", message: "Type a number of days from -365 to 365.".into() };
        let days =
            form.text("days").parse::<i16>().ok().filter(|days| (-365..=365).contains(days)).ok_or_else(invalid)?;
        let shift = |assignment: &v1::Assignment| {
            update(assignment, form.text("reason"), |it| {
                let opens = it.unlock_at_ms;
                shift_dates(it, days, &zone);
                if !form.toggle("opens") {
                    it.unlock_at_ms = opens;
                }
            })
        };
        Ok(several(assignments.iter().map(shift), format!("Moved the dates of {names}.")))
    })
    .zone(course_zone)
    .note("Moves the due and closing dates. Students with an extension keep their own dates.")
}

fn shift_dates(settings: &mut v1::AssignmentSettings, days: i16, zone: &TimeZone) {
    for place in dates::<v1::AssignmentSettings>() {
        if let Some(ms) = place(settings) {
            *ms = lectern_frontend::text::dates::shift(*ms, Span::new().days(days), zone).unwrap_or(*ms);
        }
    }
}

/// Builds the form for giving each of the students more time in each of the assignments.
pub fn more_time(course: &str, slugs: Vec<String>, students: Vec<v1::PersonRef>) -> FormScreen {
    let title = format!("Extension for {} in {}", describe_students(&students), describe_assignments(&slugs));
    let form = Form::new([
        Field::text("by", "More time").required().hint("such as 2d or a week; moves the due and closing dates"),
        reason().required(),
    ]);
    let course = course.to_owned();
    FormScreen::new(title, "this", form, move |form| {
        let seconds = parse_length(&form.text("by")).map_err(|message| FieldError { field: "by", message })?;
        let postpone = |student: &v1::PersonRef| v1::PostponeDatesRequest {
            course: course.clone(),
            assignments: slugs.clone(),
            user: student.user_id.clone(),
            seconds,
            reason: form.text("reason"),
            ..Default::default()
        };
        Ok(several(students.iter().map(postpone), "Extensions saved."))
    })
}

/// Builds the form for excusing each of the students from each of the assignments.
pub fn excuse(course: &str, slugs: Vec<String>, students: &[v1::PersonRef], why: &str) -> FormScreen {
    let subject = format!("{} from {}", describe_students(students), describe_assignments(&slugs));
    let note = format!("Excused work doesn't count towards the grade: {}.", slugs.join(", "));
    let users: Vec<String> = students.iter().map(|student| student.user_id.clone()).collect();
    let course = course.to_owned();
    FormScreen::new(format!("Excuse {subject}"), "this", Form::new([reason().required().value(why)]), move |form| {
        let excuse = |slug: &String| Excuse {
            hw: AssignmentRef { course: course.clone(), assignment: slug.clone() },
            users: users.clone(),
            reason: form.text("reason"),
        };
        Ok(several(slugs.iter().map(excuse), format!("Excused {subject}.")))
    })
    .note(note)
}

/// Builds the form for a student's extra time in all quizzes.
pub fn extra_time(course: &str, enrollment: &v1::Enrollment) -> FormScreen {
    let percent = Field::text("percent", "Extra time (%)")
        .required()
        .value(&Some(enrollment.extra_time_percent).filter(|it| *it > 0).map_or_default(|it| it.to_string()))
        .hint("50 turns 60 minutes into 90; 0 removes the extra time")
        .check(check_number);
    let title = format!("Extra time for {}", labels::name(enrollment.person.as_ref()));
    let (course, user) = (course.to_owned(), labels::username(enrollment.person.as_ref()));
    FormScreen::new(title, "this", Form::new([percent, reason()]), move |form| {
        let request = v1::UpdateEnrollmentRequest {
            course: course.clone(),
            user: user.clone(),
            extra_time_percent: Some(number(form, "percent")),
            reason: form.text("reason"),
            ..Default::default()
        };
        Ok(Job::save(request).saying("Extra time saved."))
    })
    .note("Applies to all quizzes of the course, including a running attempt.")
}

#[cfg(test)]
mod tests {
    use lectern_course::{Assignment, Course, Shift};

    use super::*;

    const DAY_MS: i64 = 86_400_000;

    fn days(mut settings: v1::AssignmentSettings) -> Vec<i64> {
        dates::<v1::AssignmentSettings>().map(|place| place(&mut settings).unwrap() / DAY_MS).collect()
    }

    /// The fourth route is a change of the time zone, which the server tests in `zone_change.rs`.
    #[test]
    fn each_route_moves_every_declared_date() {
        let zone = TimeZone::UTC;
        let mut settings = v1::AssignmentSettings::default();
        for (place, day) in dates::<v1::AssignmentSettings>().zip(20_000..) {
            *place(&mut settings) = Some(day * DAY_MS);
        }
        assert!(!format!("{settings:?}").contains("_ms: None"), "a date is not declared: {settings:?}");
        let week_later: Vec<i64> = days(settings.clone()).iter().map(|day| day + 7).collect();
        let source = v1::Assignment { slug: "hw1".into(), settings: Some(settings.clone()), ..Default::default() };

        let copy = Copies::suggest(&source, &[], &zone).settings(&settings, 0, &zone);
        assert_eq!(days(copy), week_later, "duplicating the assignment");

        shift_dates(&mut settings, 7, &zone);
        assert_eq!(days(settings), week_later, "moving its dates");

        let mut course = Course { assignments: vec![Assignment::new(&source, None)], ..Default::default() };
        Shift { days: 7, zone }.course(&mut course).unwrap();
        assert_eq!(days(course.assignments[0].settings().unwrap()), week_later, "copying the course");
    }
}
