//! The form that adds an event to a course's calendar.

use jiff::tz::TimeZone;
use lectern_proto::v1;
use lectern_text::dates::to_local;
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::form::{Field, Form};

use crate::app::{Job, Model};
use crate::courses::materials::slug_of;
use crate::ui::course_fields::check_slug;
use crate::ui::form::FormScreen;

/// How much of the title goes into the short name.
const MAX_STEM_CHARS: usize = 24;

/// Returns the slugs of the courses in which the user may create an assignment for everybody.
fn courses(model: &Model) -> Vec<&str> {
    let is_staff = |course: &v1::HomeCourse| {
        [v1::EnrollmentType::Instructor, v1::EnrollmentType::Ta].iter().any(|role| *role as u32 == course.my_type)
    };
    let is_running = |course: &v1::HomeCourse| course.state() != v1::CourseState::Completed && !course.done;

    let own = model.cache.home.iter().flat_map(|home| &home.courses);
    own.filter(|it| is_staff(it) && is_running(it) && !it.limited).map(|it| &*it.slug).collect()
}

/// Returns the reason why the user can add no event, if they can't.
pub fn organisers(_selection: &Selection, model: &Model) -> Option<String> {
    courses(model).is_empty().then(|| "Only the staff of a whole course can add an event.".into())
}

/// Returns the form. Its course isn't known in advance, so its date is in the user's own time zone.
pub fn add(model: &Model) -> FormScreen {
    let fields = [
        Field::text("title", "Title").required().hint("such as: Guest lecture, room B 204"),
        Field::date("when", "When").required(),
        Field::choice("course", "Course", courses(model).into_iter().map(|slug| (slug, slug))),
        Field::body("details", "Details").rows(3),
        Field::text("slug", "Short name").hint("empty: made from the title and the day").check(check_slug),
    ];
    let zone = lectern_text::zone::current();

    let form = Form::with_more(fields, &["title", "when", "course"]);
    FormScreen::new("New event", "the new event", form, {
        let zone = zone.clone();
        move |form| Ok(Job::save(request(form, &zone)).saying("The event is in the calendar."))
    })
    .zone(zone)
    .note("An event is an assignment with no points and nothing to submit. Students also see it among their work.")
}

fn request(form: &Form, zone: &TimeZone) -> v1::CreateAssignmentRequest {
    let title = form.text("title");
    let at_ms = form.date("when");
    let slug = match form.text("slug") {
        typed if typed.is_empty() => short_name(&title, at_ms.unwrap_or_default(), zone),
        typed => typed,
    };

    let settings = v1::AssignmentSettings {
        title,
        description: form.text("details"),
        due_at_ms: at_ms,
        submission_types: vec![v1::SubmissionType::None.into()],
        published: true,
        ..Default::default()
    };
    v1::CreateAssignmentRequest { course: form.text("course"), slug, settings: Some(settings), ..Default::default() }
}

/// Returns a name such as `guest-lecture-jan19`. The day keeps the events of a series apart.
fn short_name(title: &str, at_ms: i64, zone: &TimeZone) -> String {
    let has_ascii_word = title.contains(|c: char| c.is_ascii_alphanumeric());
    let stem: String = slug_of(if has_ascii_word { title } else { "event" }).chars().take(MAX_STEM_CHARS).collect();
    let day = to_local(at_ms, zone).strftime("%b%-d").to_string().to_lowercase();
    format!("{}-{day}", stem.trim_end_matches('-'))
}
