//! The forms for creating an assignment and editing its settings.

use lectern_course::questions::parse_span;
use lectern_course::settings::check_date_order;
use lectern_proto::v1::{self, SubmissionType};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};
use ratatui::text::Line;

use super::{Assignment, Attachments, Create, Update, default_settings, is_published, reference, update};
use crate::app::distant_keys::{QUIZ_IN_ASSIGNMENTS, TEAM_SETS_IN_PEOPLE};
use crate::app::model::AssignmentRef;
use crate::app::{FormScreen, Job, Model, open};
use crate::assignments::rehearsal::page;
use crate::courses::materials::slug_of;
use crate::ui::course_fields::{check_slug, group_field, zone_of};
use crate::ui::fields::{earlier_date, reason, toggle};
use crate::ui::import::one_path;
use crate::ui::keys::PUBLISH;
use crate::ui::roles;
use crate::ui::settings::fields;

/// The common sets of submission types, with their labels.
const SUBMISSION_TYPES: [(&str, &str); 6] = [
    ("text files", "text or files"),
    ("files", "files"),
    ("directory", "a folder"),
    ("text", "text"),
    ("on_paper", "on paper"),
    ("none", "nothing"),
];

/// The fields that come first, in order. The form opens with six of them.
const MAIN_FIELDS: [&str; 9] =
    ["title", "due", "points", "group", "types", "published", "slug", "description", "reason"];

/// The fields that come first for a new assignment, which has no instructions yet.
const NEW_FIELDS: [&str; 8] = ["title", "due", "points", "group", "published", "description", "types", "slug"];

/// The fields that come first for a new programming exam.
const EXAM_FIELDS: [&str; 9] =
    ["title", "opens", "due", "time_limit", "access_code", "points", "starter", "description", "published"];

/// The time limit that the form for a new exam suggests.
const EXAM_SECONDS: u32 = 3600;

/// Creates an assignment. It starts as a draft, because it has no rubric or tests yet.
pub fn create(course: &str, model: &Model) -> FormScreen {
    let defaults = v1::AssignmentSettings { published: false, ..default_settings("") };
    create_from(course, defaults, model)
        .note(format!("Rubric and tests come next. For a quiz, press {QUIZ_IN_ASSIGNMENTS} in the list instead."))
}

/// Creates a programming exam, which is an assignment with a time limit.
pub fn create_exam(course: &str, model: &Model) -> FormScreen {
    let defaults = v1::AssignmentSettings {
        published: false,
        submission_types: vec![SubmissionType::Files.into()],
        time_limit_seconds: EXAM_SECONDS,
        exam: true,
        ..default_settings("")
    };
    create_from(course, defaults, model).note("Each student's time begins when they start. Rubric and tests come next.")
}

/// Creates a quiz. It stays unpublished, because it has no questions yet.
pub fn create_quiz(course: &str, model: &Model) -> FormScreen {
    let defaults = v1::AssignmentSettings { allowed_attempts: 1, ..crate::quizzes::quiz::default_settings() };
    create_from(course, defaults, model).note("The questions come next. Students see the quiz once you publish it.")
}

fn is_quiz(settings: &v1::AssignmentSettings) -> bool {
    settings.submission_types().any(|kind| kind == SubmissionType::Quiz)
}

fn create_from(course: &str, defaults: v1::AssignmentSettings, model: &Model) -> FormScreen {
    let is_quiz = is_quiz(&defaults);
    let (title, unsaved) = if is_quiz {
        ("New quiz", "the new quiz")
    } else if defaults.exam {
        ("New programming exam", "the new exam")
    } else {
        ("New assignment", "the new assignment")
    };
    let main: &[&str] = if defaults.exam {
        &EXAM_FIELDS
    } else if is_quiz {
        &MAIN_FIELDS
    } else {
        &NEW_FIELDS
    };

    let slug_hint = "such as hw1; it never changes. Empty: made from the title";
    let mut fields = vec![Field::text("slug", "Short name").hint(slug_hint).check(check_slug)];
    fields.extend(settings_fields(&defaults, model, course));
    fields.extend([starter_field(), files_field(&[])]);
    let slug = course.to_owned();
    FormScreen::new(title, unsaved, Form::with_more(fields, main), move |form| {
        let create = Create {
            hw: AssignmentRef::new(&slug, &short_name(form)?),
            settings: read_settings(form, &defaults)?,
            attachments: attachments(form)?,
        };
        Ok(Job::change(create, |assignment, cx| {
            let next = if is_published(&assignment) {
                ""
            } else {
                &format!(" as a draft. Press {PUBLISH} when students should see it")
            };
            let withheld = withheld_note(&assignment).unwrap_or_default();
            cx.toast(Tone::Good, format!("Created {}{next}.{withheld}", assignment.slug));
            open::builder_at_new_question(&reference(&assignment), cx);
        }))
    })
    .file_fields(&["attachments", "starter"])
    .preview(move |form, width, ctx| student_view(form, is_quiz, width, ctx))
    .zone(zone_of(course, model))
}

/// Builds the form for editing an assignment. If someone else changes the assignment meanwhile, the cluster refuses the
/// save, and the form is rebuilt from the changed assignment.
pub fn edit(assignment: &v1::Assignment, model: &Model) -> FormScreen {
    edit_fields(assignment, &MAIN_FIELDS, model)
}

/// Like `edit`, with the dates first.
pub fn edit_dates(assignment: &v1::Assignment, model: &Model) -> FormScreen {
    edit_fields(assignment, &["due", "opens", "closes", "attempts", "regrades_until", "reason"], model)
}

fn edit_fields(assignment: &v1::Assignment, main: &'static [&'static str], model: &Model) -> FormScreen {
    let before = assignment.settings.clone().unwrap_or_default();
    // The settings hold the team set's id, but the form shows its name.
    let before = v1::AssignmentSettings { team_set: assignment.team_set.clone(), ..before };
    let mut fields = settings_fields(&before, model, &assignment.course_slug);
    fields.extend([starter_field(), files_field(&assignment.attachments)]);
    let has_files = !assignment.attachments.is_empty();
    if has_files {
        fields.push(toggle("forget", "Forget earlier files", false).hint("also for students who fetched them"));
    }
    fields.push(reason());
    let due_at_ms = before.due_at_ms;
    let is_quiz = is_quiz(&before);
    let current = assignment.clone();
    let title = format!("Settings of {}", assignment.slug);

    // The closing date moves with the due date, which must not happen out of sight.
    let mut shown = main.to_vec();
    if before.lock_at_ms.is_some()
        && let Some(due) = main.iter().position(|name| *name == "due")
    {
        shown.insert(due + 1, "closes");
    }

    FormScreen::new(title, "the changed settings", Form::with_more(fields, &shown), move |form| {
        let settings = read_settings(form, &before)?;
        let request = v1::UpdateAssignmentRequest {
            forget_starters: has_files && form.toggle("forget"),
            ..update(&current, form.text("reason"), |it| *it = settings)
        };
        let current = current.clone();
        Ok(Job::change(Update { request, attachments: attachments(form)? }, move |changed, cx| {
            let changed = changed.unwrap_or_else(|| current.clone());
            let removed = super::removed_files(&current, &changed).map(|names| format!(" Removed {names}."));
            let withheld = withheld_note(&changed).filter(|_| changed.attachments != current.attachments);
            let notes: String = removed.into_iter().chain(withheld).collect();
            let tone = if notes.is_empty() { Tone::Good } else { Tone::Plain };
            cx.toast(tone, format!("Settings of {} saved.{notes}", current.slug));
        }))
    })
    .file_fields(&["attachments", "starter"])
    .on_conflict(Assignment::of(&reference(assignment)), move |latest, _, model| {
        Some(edit_fields(&latest, main, model))
    })
    .zone(zone_of(&assignment.course_slug, model))
    .preview(move |form, width, ctx| student_view(form, is_quiz, width, ctx))
    .confirm_if(move |form| earlier_date(form, "due", due_at_ms).filter(|_| form.text("due").starts_with('+')))
    .note("Students with an extension keep their own dates.")
}

/// Renders the start of the assignment's page from what is typed so far. A quiz gets its points from its questions.
fn student_view(form: &Form, is_quiz: bool, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let theme = ctx.theme;
    let mut lines: Vec<Line<'static>> = match text::clean(&form.text("title")).as_str() {
        "" => vec![Line::styled("No title yet", theme.dim)],
        title => text::wrapped(title, width, theme.title).collect(),
    };

    let points = if is_quiz { None } else { form.points("points").map(lectern_frontend::text::with_points) };
    let due =
        form.typed_date("due", ctx).map_or_else(|| "no due date".into(), |ms| format!("due {}", ctx.time_and_zone(ms)));
    lines.extend(ctx.facts(points.into_iter().chain([due]), width));
    lines.push(Line::default());

    match form.text("description").as_str() {
        "" => lines.extend(text::wrapped("The instructions appear here as you type them.", width, theme.dim)),
        description => lines.extend(page::task(description, width, ctx)),
    }
    lines
}

/// Returns a sentence about the files that were withheld from students, with a space before it.
fn withheld_note(assignment: &v1::Assignment) -> Option<String> {
    let withheld = &assignment.attachment_notes.as_ref()?.withheld;
    let first = withheld.first()?;
    let more = if withheld.len() > 1 { format!(" and {} more", withheld.len() - 1) } else { String::new() };
    Some(format!(" Withheld {} ({}){more}.", first.name, first.reason))
}

/// Reads the settings. If a time limit lacks its closing date, the error is shown where that date is typed.
fn read_settings(form: &Form, before: &v1::AssignmentSettings) -> Result<v1::AssignmentSettings, FieldError> {
    fields::read(form, before).map_err(|error| {
        let closes_when_due = before.due_at_ms == before.lock_at_ms;
        let field = if closes_when_due { "due" } else { "closes" };
        let is_timed = parse_span(&form.text("time_limit")).is_ok_and(|seconds| seconds > 0);
        if is_timed && form.date("closes").is_none() && form.date(field).is_none() {
            return FieldError { field, message: "Work with a time limit needs this date.".into() };
        }
        error
    })
}

/// Returns the typed short name, or else makes one from the title's first part: `Lab 3: Lists` gives `lab-3`.
fn short_name(form: &Form) -> Result<String, FieldError> {
    let (typed, title) = (form.text("slug"), form.text("title"));
    let stem = title.split(':').next().unwrap_or_default();
    match &*typed {
        "" if stem.is_ascii() && stem.contains(char::is_alphanumeric) => Ok(slug_of(stem).trim_end_matches('-').into()),
        "" => Err(FieldError { field: "slug", message: "Type a short name, such as hw1.".into() }),
        _ => Ok(typed),
    }
}

/// Builds the choice of what students submit. An uncommon set of types is offered as an extra option.
fn types_field(settings: &v1::AssignmentSettings) -> Field {
    let current = lectern_frontend::features::json::submission_types(settings);
    let is_current = |types: &str| {
        types.split(' ').count() == current.len() && current.iter().all(|kind| types.split(' ').any(|it| it == kind))
    };
    let mut options = Vec::from(SUBMISSION_TYPES.map(|(types, label)| (types.to_owned(), label.to_owned())));
    let selected = options.iter().map(|(types, _)| types.clone()).find(|types| is_current(types));
    if selected.is_none() {
        options.push((current.join(" "), current.join(" or ").replace('_', " ")));
    }
    Field::choice("types", "Students submit", options).value(&selected.unwrap_or_else(|| current.join(" ")))
}

fn settings_fields(settings: &v1::AssignmentSettings, model: &Model, course: &str) -> Vec<Field> {
    let is_quiz = is_quiz(settings);
    let is_new = settings.title.is_empty();
    let is_instructor = roles::is_instructor(course, model);
    let may_set = |name: &str| match name {
        "sections" | "anonymous" | "prerequisite" | "check_off" => is_instructor,
        "group" | "post_manually" => is_instructor || is_new,
        _ => true,
    };

    fields::build(
        settings,
        &zone_of(course, model),
        &["opens", "closes", "attempts", "sections", "teams"],
        |name, field| {
            let field = match name {
                "points"
                | "points_for_submitting"
                | "starter_passes"
                | "check_off"
                | "time_limit"
                | "access_code"
                | "exam" => field.shown_if(move |_| !is_quiz),
                "types" => types_field(settings).shown_if(move |_| !is_quiz),
                "teams" => Field::picker(name, "Teams", Kind::TeamSets.of(course))
                    .value(&settings.team_set)
                    .hint(format!("add team sets in People ({TEAM_SETS_IN_PEOPLE}); empty: individual work")),
                "sections" => Field::picker(name, "Only for sections", Kind::Sections.of(course))
                    .several(&settings.sections)
                    .hint("empty: everyone"),
                "post_manually" => field.usually(&(!is_quiz).to_string()),
                "closes" => field.moves_with("due"),
                "group" => group_field(&settings.group, model, course),
                "published" if is_new => {
                    field.hint("if yes, students see it as soon as you save").shown_if(move |_| !is_quiz)
                }
                _ => field,
            };
            let field = if may_set(name) { field } else { field.shown_if(|_| false) };
            if is_new { field.suggested() } else { field }
        },
    )
}

fn attachments(form: &Form) -> Result<Attachments, FieldError> {
    let starter = if form.paths("starter").is_empty() { None } else { Some(one_path(form, "starter")?) };
    Ok(Attachments { starter, files: form.paths("attachments") })
}

fn files_field(attached: &[v1::FileRef]) -> Field {
    let hint = if attached.is_empty() { "to attach, separated by spaces" } else { "to add or replace; others stay" };
    Field::paths("attachments", "Files").hint(hint)
}

fn starter_field() -> Field {
    Field::paths("starter", "Starter folder").hint("students start with its files, except solutions and hidden tests")
}

/// Reads a form's fields `unlock`, `due` and `lock`, and checks that the dates are in that order.
pub fn dates(form: &Form) -> Result<[Option<i64>; 3], FieldError> {
    let [opens, due, closes] = ["unlock", "due", "lock"].map(|field| form.date(field));
    check_date_order(opens, due, closes).map_err(|invalid| FieldError {
        field: if invalid.setting == "closes" { "lock" } else { invalid.setting },
        message: invalid.message,
    })?;
    Ok([opens, due, closes])
}
