//! The forms for creating an assignment and editing its settings.

use std::path::PathBuf;

use lectern_cli::quizzes::quiz;
use lectern_proto::v1::{self, SubmissionType};
use lectern_text::format::{parse_points, points};
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use crate::app::effects::{Change, Made, Message, Read};
use crate::app::model::{AssignmentRef, Model};
use crate::assignments::assignment::command::default_settings;
use crate::assignments::builder::{BuilderScreen, Part};
use crate::assignments::rehearsal::page;
use crate::courses::course::form::{check_slug, zone_of};
use crate::courses::materials::command::slug_of;
use crate::legacy::form::{FieldError, FormScreen};
use crate::legacy::import::one_path;
use crate::ui::fields::{Choice, check_number, choice, chosen, earlier_date, number, reason, split_commas, toggle};

/// The common sets of submission types, as option name, label and types.
const SUBMISSION_TYPES: [Choice<&[SubmissionType]>; 6] = [
    ("text-files", "text or files", &[SubmissionType::Text, SubmissionType::Files]),
    ("files", "files", &[SubmissionType::Files]),
    ("directory", "a folder", &[SubmissionType::Directory]),
    ("text", "text", &[SubmissionType::Text]),
    ("paper", "on paper", &[SubmissionType::OnPaper]),
    ("none", "nothing", &[SubmissionType::None]),
];

/// The fields that are always visible, in order. The others appear when the user expands the form.
const MAIN_FIELDS: [&str; 9] =
    ["title", "due", "points", "group", "types", "published", "slug", "description", "reason"];

/// Creates an assignment.
pub fn create(course: &str, model: &Model) -> FormScreen {
    create_from(course, default_settings(""), model)
        .note("Rubric and tests come next. For a quiz, press Q in the list instead.")
}

/// Creates a quiz. It stays unpublished, because it has no questions yet.
pub fn create_quiz(course: &str, model: &Model) -> FormScreen {
    let defaults = v1::AssignmentSettings { allowed_attempts: 1, ..crate::quizzes::quiz::command::default_settings() };
    create_from(course, defaults, model).note("The questions come next. Students see the quiz once you publish it.")
}

fn is_quiz(settings: &v1::AssignmentSettings) -> bool {
    settings.submission_types().any(|kind| kind == SubmissionType::Quiz)
}

fn create_from(course: &str, defaults: v1::AssignmentSettings, model: &Model) -> FormScreen {
    let is_quiz = is_quiz(&defaults);
    let (title, unsaved) =
        if is_quiz { ("New quiz", "the new quiz") } else { ("New assignment", "the new assignment") };
    let slug_hint = "such as hw1; it never changes. Empty: made from the title";
    let mut fields = vec![Field::text("slug", "Short name").hint(slug_hint).check(check_slug)];
    fields.extend(settings_fields(&defaults, model, course));
    fields.extend([starter_field(), files_field(&[])]);
    let slug = course.to_owned();
    FormScreen::new(title, unsaved, Form::with_more(fields, &MAIN_FIELDS), move |form| {
        let request = v1::CreateAssignmentRequest {
            course: slug.clone(),
            slug: short_name(form)?,
            settings: Some(settings(form, is_quiz, Some(&defaults))?),
            attachments_upload_id: String::new(),
        };
        Ok(match (starter(form)?, form.paths("attachments")) {
            (None, files) if files.is_empty() => Change::CreateAssignment(request),
            (starter, files) => Change::AddAssignment { starter, files, request },
        }
        .into())
    })
    .file_fields(&["attachments", "starter"])
    .preview(|form, width, ctx| page::task(&form.text("description"), width, ctx))
    .zone(zone_of(course, model))
    .on_success(|made, cx| {
        if let Made::CreateAssignment(v1::CreateAssignmentResponse { assignment: Some(assignment) }) = made {
            cx.toast(Tone::Good, format!("Created {}.", assignment.slug));
            cx.push(BuilderScreen::new(super::screen::reference(assignment), Part::NewQuestion));
        }
    })
}

/// Builds the form for editing an assignment. If someone else changes the assignment meanwhile, the cluster refuses the
/// save, and the form is rebuilt from the changed assignment.
pub fn edit(assignment: &v1::Assignment, model: &Model) -> FormScreen {
    edit_fields(assignment, &MAIN_FIELDS, model)
}

/// Like `edit`, with the dates first.
pub fn edit_dates(assignment: &v1::Assignment, model: &Model) -> FormScreen {
    edit_fields(assignment, &["due", "unlock", "lock", "attempts", "regrades", "reason"], model)
}

fn edit_fields(assignment: &v1::Assignment, main: &'static [&'static str], model: &Model) -> FormScreen {
    let before = assignment.settings.clone().unwrap_or_default();
    // The settings hold the team set's id, but the form shows its name.
    let before = v1::AssignmentSettings { team_set: assignment.team_set.clone(), ..before };
    let mut fields = settings_fields(&before, model, &assignment.course_slug);
    fields.extend([starter_field(), files_field(&assignment.attachments)]);
    let has_files = !assignment.attachments.is_empty();
    if has_files {
        fields.push(toggle("forget", "Forget earlier files", false).hint("otherwise students get them with git clone"));
    }
    fields.push(reason());
    let (assignment, is_quiz) = (assignment.clone(), quiz::is_quiz(assignment));
    let hw = AssignmentRef { course: assignment.course_slug.clone(), assignment: assignment.slug.clone() };
    let title = format!("Settings of {}", assignment.slug);
    let zone = zone_of(&assignment.course_slug, model);
    FormScreen::new(title, "the changed settings", Form::with_more(fields, main), move |form| {
        let request = v1::UpdateAssignmentRequest {
            course: assignment.course_slug.clone(),
            assignment: assignment.slug.clone(),
            settings: Some(settings(form, is_quiz, assignment.settings.as_ref())?),
            attachments_upload_id: None,
            reason: form.text("reason"),
            revision: assignment.revision,
            lower: false,
            forget_starters: has_files && form.toggle("forget"),
        };
        Ok(match (starter(form)?, form.paths("attachments")) {
            (None, files) if files.is_empty() => Change::UpdateAssignment(request),
            (starter, files) => Change::ReplaceAttachments { starter, files, request },
        }
        .into())
    })
    .file_fields(&["attachments", "starter"])
    .on_conflict(Read::Assignment(hw), move |message, _, model| {
        let Message::Assignment(Ok(latest)) = message else { return None };
        Some(edit_fields(latest, main, model))
    })
    .zone(zone)
    .preview(|form, width, ctx| page::task(&form.text("description"), width, ctx))
    .confirm_if(move |form| earlier_date(form, "due", before.due_at_ms).filter(|_| form.text("due").starts_with('+')))
    .note("Students with an extension keep their own dates.")
    .on_success(|made, cx| {
        if let Made::UpdateAssignment(v1::UpdateAssignmentResponse { assignment: Some(assignment) }) = made {
            cx.toast(Tone::Good, format!("Settings of {} saved.", assignment.slug));
        }
    })
}

/// Returns the change that publishes or unpublishes an assignment.
pub fn publish(assignment: &v1::Assignment, published: bool) -> Change {
    update(assignment, String::new(), |settings| settings.published = published)
}

/// Returns the change that saves an assignment's settings after `edit` has changed them.
pub fn update(assignment: &v1::Assignment, reason: String, edit: impl FnOnce(&mut v1::AssignmentSettings)) -> Change {
    let mut settings = assignment.settings.clone().unwrap_or_default();
    edit(&mut settings);
    Change::UpdateAssignment(v1::UpdateAssignmentRequest {
        course: assignment.course_slug.clone(),
        assignment: assignment.slug.clone(),
        settings: Some(settings),
        reason,
        revision: assignment.revision,
        ..Default::default()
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
    let current: Vec<SubmissionType> = settings.submission_types().collect();
    let is_current =
        |types: &[SubmissionType]| types.len() == current.len() && types.iter().all(|it| current.contains(it));
    let selected = SUBMISSION_TYPES.iter().find(|(.., types)| is_current(types)).map(|(name, ..)| *name);
    let mut options: Vec<(&str, String)> =
        SUBMISSION_TYPES.iter().map(|(name, label, _)| (*name, (*label).into())).collect();
    if selected.is_none() {
        options.push(("other", lectern_cli::json::submission_types(settings).join(" or ").replace('_', " ")));
    }
    Field::choice("types", "Students submit", options).value(selected.unwrap_or("other"))
}

fn settings_fields(settings: &v1::AssignmentSettings, model: &Model, course: &str) -> Vec<Field> {
    let zone = zone_of(course, model);
    let is_quiz = is_quiz(settings);
    let is_new = settings.title.is_empty();
    let mut fields = vec![
        Field::text("title", "Title").required().value(&settings.title),
        Field::points("points", "Points")
            .required()
            .value(&points(settings.points_possible))
            .shown_if(move |_| !is_quiz),
        group_field(&settings.group, model, course),
        Field::text("teams", "Teams").value(&settings.team_set).hint("a set of teams; empty: individual work"),
        Field::list("topics", "Topics").value(&settings.topics.join(", ")).hint("such as: loops, recursion"),
        Field::start_date("unlock", "Opens").date_value(settings.unlock_at_ms, &zone),
        Field::date("due", "Due").date_value(settings.due_at_ms, &zone),
        Field::date("lock", "Closes").date_value(settings.lock_at_ms, &zone),
        Field::date("regrades", "Regrades until").date_value(settings.regrades_until_ms, &zone),
        toggle("published", "Published", settings.published)
            .hint(if is_new { "if yes, students see it as soon as you save" } else { "" })
            .shown_if(move |_| !(is_quiz && is_new)),
        toggle("manually", "Post grades manually", settings.post_manually),
        toggle("anonymous", "Anonymous grading", settings.anonymous_grading),
    ];
    if !is_quiz {
        fields.push(types_field(settings));
        fields.push(toggle("for-submitting", "Points for submitting", settings.points_for_submitting));
    }
    fields.extend([
        Field::text("attempts", "Attempts")
            .value(&blank_if_zero(settings.allowed_attempts.into()))
            .hint("empty: any number")
            .check(check_number),
        Field::list("extensions", "File extensions")
            .value(&settings.allowed_extensions.join(" "))
            .hint("such as: py txt; empty: any"),
        Field::text("file-bytes", "Largest file")
            .value(&blank_if_zero(settings.max_file_bytes))
            .hint("in bytes; empty: the server's limit")
            .check(check_number),
        Field::text("text-bytes", "Longest text")
            .value(&blank_if_zero(settings.max_text_bytes))
            .hint("in bytes; empty: 1 MiB")
            .check(check_number),
        Field::list("sections", "Only for sections")
            .value(&settings.sections.join("; "))
            .hint("such as: Lab 101; Lab 102. Empty: everyone"),
        Field::list("prerequisite", "Prerequisite")
            .value(&lectern_cli::grading::course_grade::one_line(&settings.prerequisite))
            .hint("such as: percent(homework) >= 50"),
        choice("tutor", "Tutor", &TUTOR_CEILINGS, settings.tutor_ceiling()),
        Field::body("description", "Instructions").value(&settings.description).hint("Markdown"),
    ]);
    fields
}

/// Builds the attachments field. Any files entered replace the current attachments.
fn files_field(attached: &[v1::FileRef]) -> Field {
    let names: Vec<&str> = attached.iter().map(|file| &*file.name).collect();
    let hint = if names.is_empty() {
        "to attach, separated by spaces".into()
    } else {
        format!("replace {}; empty: keep them", names.join(", "))
    };
    Field::paths("attachments", "Files").hint(hint)
}

fn starter_field() -> Field {
    Field::paths("starter", "Starter folder").hint("students start with its files; they replace all attachments")
}

/// Returns the folder with the starter code, if the user entered one.
fn starter(form: &Form) -> Result<Option<PathBuf>, FieldError> {
    if form.paths("starter").is_empty() { Ok(None) } else { one_path(form, "starter").map(Some) }
}

/// Returns true if a course has weighted assignment groups. In such a course, assignments without a group don't count
/// towards the course grade.
pub fn is_weighted(model: &Model, course: &str) -> bool {
    let groups = model.cache.policies.get(course).map(|policy| policy.groups.as_slice()).unwrap_or_default();
    groups.iter().any(|group| group.settings.as_ref().is_some_and(|it| it.weight > 0))
}

/// Builds the field for choosing an assignment group by id. The current group is always offered, even if it isn't in
/// the cached policy.
pub fn group_field(current: &str, model: &Model, course: &str) -> Field {
    let groups = model.cache.policies.get(course).map(|policy| policy.groups.as_slice()).unwrap_or_default();
    let mut options = vec![(String::new(), "none".to_owned())];
    options.extend(groups.iter().map(|group| (group.group_id.clone(), group.slug.clone())));
    if options.iter().all(|(id, _)| id != current) {
        options.push((current.to_owned(), current.to_owned()));
    }
    let hint = if is_weighted(model, course) {
        "work without a group doesn't count; add groups in the gradebook"
    } else {
        "add groups in the gradebook, with w"
    };
    Field::choice("group", "Group", options).value(current).hint(hint)
}

/// The choices for the highest level of help that the tutor may give before the assignment is over.
const TUTOR_CEILINGS: [Choice<v1::TutorCeiling>; 6] = [
    ("default", "the tutor's default", v1::TutorCeiling::Unspecified),
    ("off", "off while students can submit", v1::TutorCeiling::Off),
    ("hint", "hints only", v1::TutorCeiling::Hint),
    ("question", "up to guiding questions", v1::TutorCeiling::GuidingQuestion),
    ("concept", "up to the concept", v1::TutorCeiling::Concept),
    ("example", "up to a similar example", v1::TutorCeiling::AnalogousExample),
];

fn blank_if_zero(number: u64) -> String {
    if number == 0 { String::new() } else { number.to_string() }
}

/// Reads the form's opening, due and closing dates, and checks that they are in that order.
pub fn dates(form: &Form) -> Result<[Option<i64>; 3], FieldError> {
    let (unlock, due, lock) = (form.date("unlock"), form.date("due"), form.date("lock"));
    let refusal = |field, why: &str| Err(FieldError { field, message: why.into() });
    if due.zip(lock).is_some_and(|(due, lock)| lock < due) {
        return refusal("lock", "It cannot close before it is due.");
    }
    if unlock.zip(due.or(lock)).is_some_and(|(unlock, due)| due < unlock) {
        return refusal("due", "It cannot be due before it opens.");
    }
    Ok([unlock, due, lock])
}

/// Reads the assignment settings from the form. A quiz keeps its submission type, since its form has no
/// such field. Settings that the form doesn't show come from `before`.
fn settings(
    form: &Form,
    is_quiz: bool,
    before: Option<&v1::AssignmentSettings>,
) -> Result<v1::AssignmentSettings, FieldError> {
    let [unlock_at_ms, due_at_ms, lock_at_ms] = dates(form)?;
    let common = SUBMISSION_TYPES.iter().find(|(name, ..)| !is_quiz && *name == form.choice("types"));
    let types: Vec<i32> = match common {
        Some((.., types)) => types.iter().map(|kind| i32::from(*kind)).collect(),
        None => before.map(|before| before.submission_types.clone()).unwrap_or_default(),
    };
    let extensions = form.text("extensions");
    let extensions = extensions.split([' ', ',']).map(|extension| extension.trim_start_matches('.').to_lowercase());
    Ok(v1::AssignmentSettings {
        title: form.text("title"),
        description: form.text("description"),
        points_possible: parse_points(&form.text("points"))
            .map_err(|message| FieldError { field: "points", message })?,
        unlock_at_ms,
        due_at_ms,
        lock_at_ms,
        submission_types: types,
        allowed_extensions: extensions.filter(|extension| !extension.is_empty()).collect(),
        max_file_bytes: number(form, "file-bytes").into(),
        allowed_attempts: number(form, "attempts"),
        post_manually: form.toggle("manually"),
        published: form.toggle("published"),
        max_text_bytes: number(form, "text-bytes").into(),
        group: form.choice("group").to_owned(),
        team_set: form.text("teams"),
        topics: split_commas(&form.text("topics")),
        anonymous_grading: form.toggle("anonymous"),
        points_for_submitting: !is_quiz && form.toggle("for-submitting"),
        regrades_until_ms: form.date("regrades"),
        sections: section_names(&form.text("sections"), before),
        prerequisite: form.text("prerequisite"),
        tutor_ceiling: chosen(form, "tutor", &TUTOR_CEILINGS).into(),
        ..before.cloned().unwrap_or_default()
    })
}

/// Splits the typed text into section names at semicolons. If the text wasn't edited, returns the previous names
/// instead, because a name may itself contain a semicolon.
fn section_names(typed: &str, before: Option<&v1::AssignmentSettings>) -> Vec<String> {
    match before.filter(|before| before.sections.join("; ") == typed) {
        Some(before) => before.sections.clone(),
        None => typed.split(';').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect(),
    }
}
