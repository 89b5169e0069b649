//! The forms for creating an assignment and editing its settings.

use std::path::PathBuf;

use lectern_cli::format::{parse_points, points};
use lectern_cli::quiz;
use lectern_proto::v1;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::course_form::{check_slug, zone_of};
use super::fields::{Choice, check_number, choice, chosen, number, reason, split_commas, toggle};
use super::form::{FieldError, FormScreen};
use super::import::one_path;
use crate::commands::assignment::default_settings;
use crate::effects::{Change, Made, Message, Read};
use crate::model::{AssignmentRef, Model};

/// The toggles for submission types, as field name, label and type.
const SUBMISSION_TYPES: [Choice<v1::SubmissionType>; 4] = [
    ("text", "Takes text", v1::SubmissionType::Text),
    ("files", "Takes files", v1::SubmissionType::Files),
    ("directory", "Takes a directory", v1::SubmissionType::Directory),
    ("paper", "Submitted on paper", v1::SubmissionType::OnPaper),
];

/// Creates an assignment.
pub fn create(course: &str, model: &Model) -> FormScreen {
    let mut fields =
        vec![Field::text("slug", "Short name").required().hint("such as hw1; it never changes").check(check_slug)];
    fields.extend(settings_fields(&default_settings(""), model, course));
    fields.extend([starter_field(), files_field(&[])]);
    let slug = course.to_owned();
    FormScreen::new("New assignment", "the new assignment", Form::new(fields), move |form| {
        let request = v1::CreateAssignmentRequest {
            course: slug.clone(),
            slug: form.text("slug"),
            settings: Some(settings(form, false, None)?),
            attachments_upload_id: String::new(),
        };
        Ok(match (starter(form)?, form.paths("attachments")) {
            (None, files) if files.is_empty() => Change::CreateAssignment(request),
            (starter, files) => Change::AddAssignment { starter, files, request },
        }
        .into())
    })
    .file_fields(&["attachments", "starter"])
    .note("To make a quiz, press b for the question bank, select questions with m, then press z.")
    .zone(zone_of(course, model))
    .on_success(|made, cx| {
        if let Made::CreateAssignment(v1::CreateAssignmentResponse { assignment: Some(assignment) }) = made {
            cx.toast(Tone::Good, format!("{} is there.", assignment.slug));
        }
    })
}

/// Builds the form for editing an assignment. If someone else changes the assignment meanwhile, the cluster refuses the
/// save, and the form is rebuilt from the changed assignment.
pub fn edit(assignment: &v1::Assignment, model: &Model) -> FormScreen {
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
    FormScreen::new(title, "the changed settings", Form::new(fields), move |form| {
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
    .on_conflict(Read::Assignment(hw), |message, _, model| {
        let Message::Assignment(Ok(latest)) = message else { return None };
        Some(edit(latest, model))
    })
    .zone(zone)
    .note("Students with an extension keep their own dates.")
    .on_success(|made, cx| {
        if let Made::UpdateAssignment(v1::UpdateAssignmentResponse { assignment: Some(assignment) }) = made {
            cx.toast(Tone::Good, format!("Settings of {} saved.", assignment.slug));
        }
    })
}

/// Returns the change that publishes or unpublishes an assignment.
pub fn publish(assignment: &v1::Assignment, published: bool) -> Change {
    let settings = v1::AssignmentSettings { published, ..assignment.settings.clone().unwrap_or_default() };
    Change::UpdateAssignment(v1::UpdateAssignmentRequest {
        course: assignment.course_slug.clone(),
        assignment: assignment.slug.clone(),
        settings: Some(settings),
        attachments_upload_id: None,
        reason: String::new(),
        revision: assignment.revision,
        lower: false,
        forget_starters: false,
    })
}

fn settings_fields(settings: &v1::AssignmentSettings, model: &Model, course: &str) -> Vec<Field> {
    let zone = zone_of(course, model);
    let accepts = |kind: v1::SubmissionType| settings.submission_types.contains(&kind.into());
    let mut fields = vec![
        Field::text("title", "Title").required().value(&settings.title),
        Field::points("points", "Points").required().value(&points(settings.points_possible)),
        group_field(&settings.group, model, course),
        Field::text("teams", "Teams")
            .value(&settings.team_set)
            .hint("the set whose teams submit together; empty: alone"),
        Field::text("topics", "Topics").value(&settings.topics.join(", ")).hint("such as: loops, recursion"),
        Field::start_date("unlock", "Opens").date_value(settings.unlock_at_ms, &zone),
        Field::date("due", "Due").date_value(settings.due_at_ms, &zone),
        Field::date("lock", "Closes").date_value(settings.lock_at_ms, &zone),
        Field::date("regrades", "Regrades until").date_value(settings.regrades_until_ms, &zone),
        toggle("published", "Published", settings.published),
        toggle("manually", "Grades posted by hand", settings.post_manually),
        toggle("anonymous", "Graded anonymously", settings.anonymous_grading),
    ];
    if !accepts(v1::SubmissionType::Quiz) {
        fields.extend(SUBMISSION_TYPES.map(|(name, label, kind)| toggle(name, label, accepts(kind))));
        fields.push(toggle("for-submitting", "Points for submitting", settings.points_for_submitting));
    }
    fields.extend([
        Field::text("attempts", "Attempts")
            .value(&blank_if_zero(settings.allowed_attempts.into()))
            .hint("empty: any number")
            .check(check_number),
        Field::text("extensions", "File endings")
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
        Field::text("prerequisite", "Prerequisite")
            .value(&lectern_cli::course_grade::one_line(&settings.prerequisite))
            .hint("such as: percent(homework) >= 50"),
        choice("tutor", "Tutor", &TUTOR_CEILINGS, settings.tutor_ceiling()),
        Field::body("description", "What to do").value(&settings.description).hint("Markdown").rows(6),
    ]);
    fields
}

/// Builds the attachments field. Any files entered replace the current attachments.
fn files_field(attached: &[v1::FileRef]) -> Field {
    let names: Vec<&str> = attached.iter().map(|file| &*file.name).collect();
    let hint = if names.is_empty() {
        "that belong to it, with spaces between them".into()
    } else {
        format!("in the place of {}; empty: they stay", names.join(", "))
    };
    Field::paths("attachments", "Files").hint(hint)
}

fn starter_field() -> Field {
    Field::paths("starter", "Starter folder").hint("its files go to the top, and replace all attached files")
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
        "without one it does not count; made in the gradebook, with w"
    } else {
        "made in the gradebook, with w"
    };
    Field::choice("group", "Group", options).value(current).hint(hint)
}

/// The choices for the highest level of help that the tutor may give before the assignment is over.
const TUTOR_CEILINGS: [Choice<v1::TutorCeiling>; 6] = [
    ("default", "as it is configured", v1::TutorCeiling::Unspecified),
    ("off", "off until it is over", v1::TutorCeiling::Off),
    ("hint", "hints until it is over", v1::TutorCeiling::Hint),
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

/// Reads the assignment settings from the form. A quiz keeps its submission type, since the form for a quiz has no
/// submission type toggles. Settings that the form doesn't show come from `before`.
fn settings(
    form: &Form,
    is_quiz: bool,
    before: Option<&v1::AssignmentSettings>,
) -> Result<v1::AssignmentSettings, FieldError> {
    let [unlock_at_ms, due_at_ms, lock_at_ms] = dates(form)?;
    let mut types: Vec<i32> = if is_quiz {
        vec![v1::SubmissionType::Quiz.into()]
    } else {
        SUBMISSION_TYPES.iter().filter(|(name, ..)| form.toggle(name)).map(|(.., kind)| i32::from(*kind)).collect()
    };
    if types.is_empty() {
        types.push(v1::SubmissionType::None.into());
    }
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
        prerequisite: form.text("prerequisite"),
        tutor_ceiling: chosen(form, "tutor", &TUTOR_CEILINGS).into(),
        ..before.cloned().unwrap_or_default()
    })
}
