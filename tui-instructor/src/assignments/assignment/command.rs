//! Runs the `assignment` subcommands.

use std::path::{Path, PathBuf};

use jiff::tz::TimeZone;
use lectern_cli::courses::course;
use lectern_cli::coursework::{assignment, folder, transfer};
use lectern_proto::{POINT, v1};
use lectern_session::args::{AssignmentRef, CourseArg};
use lectern_session::{Result, Session, input, output};
use serde_json::json;

use super::{activity, duplicate};
use crate::assignments::assignment::args::{AssignmentCommand, SettingsArgs};
use crate::deadlines::extensions;
use crate::results::groups;
use crate::rule_change;
use crate::rule_change::args::ConsentArgs;
use crate::ui::dates;

pub async fn run(command: AssignmentCommand, session: &Session) -> Result<()> {
    if let AssignmentCommand::Create { settings, .. } | AssignmentCommand::Update { settings, .. } = &command {
        if settings.points_for_submitting == Some(true) {
            crate::rule_change::require_new_server("--points-for-submitting", session).await?;
        }
        require_audiences(settings, session).await?;
    }
    match command {
        AssignmentCommand::Create { assignment, settings, starter, attachments } => {
            create(&assignment, &settings, starter.as_deref(), &attachments, session).await
        }
        AssignmentCommand::Update {
            assignment,
            settings,
            starter,
            attachments,
            forget_starters,
            reason,
            scale,
            consent,
        } => {
            let files = (starter.as_deref(), &*attachments, forget_starters);
            update(&assignment, &settings, files, reason.reason, (consent, scale), session).await
        }
        AssignmentCommand::Duplicate { assignment, name, title, due, weeks, published } => {
            let choices = duplicate::Choices { name, title, due, weeks, published };
            Box::pin(duplicate::run(&assignment, choices, session)).await
        }
        AssignmentCommand::Activity { assignment } => activity::show(&assignment, session).await,
        AssignmentCommand::Remove { assignment, reason } => {
            let request = v1::DeleteAssignmentRequest {
                course: assignment.course.clone(),
                assignment: assignment.assignment.clone(),
                reason: reason.reason,
            };
            session.call(request).await?;
            session.show(json!({ "removed": assignment.to_string() }), || format!("Removed {assignment}."))
        }
        AssignmentCommand::Read(command) => assignment::read(&command, session).await,
    }
}

/// Fails if the options limit the assignment to some sections, and the server is too old to support that.
pub async fn require_audiences(args: &SettingsArgs, session: &Session) -> Result<()> {
    if args.sections.is_empty() { Ok(()) } else { lectern_cli::courses::section::require_audiences(session).await }
}

async fn create(
    assignment: &AssignmentRef,
    args: &SettingsArgs,
    starter: Option<&Path>,
    attachments: &[PathBuf],
    session: &Session,
) -> Result<()> {
    let course = course::get(&CourseArg::new(&assignment.course), session).await?;
    let settings = apply_args(args, default_settings(&assignment.assignment), &dates::zone(&course.time_zone)?)?;
    let in_group = settings.group.clone();
    let upload_id = upload_attachments(&assignment.course, starter, attachments, session).await?;
    let made = create_with_settings(assignment, settings, upload_id.unwrap_or_default(), session).await?;
    assignment::show_settings(&made, session).await?;
    groups::command::warn_if_uncounted(assignment, &in_group, session).await;
    Ok(())
}

/// Uploads the starter code and the attachments. Returns the upload's id, or `None` if there is nothing to upload.
async fn upload_attachments(
    course: &str,
    starter: Option<&Path>,
    attachments: &[PathBuf],
    session: &Session,
) -> Result<Option<String>> {
    if starter.is_none() && attachments.is_empty() {
        return Ok(None);
    }
    let (files, left_out) = folder::collect_attachments(starter, attachments)?;
    for note in left_out {
        output::note(&note);
    }
    transfer::upload_named(course, &files, session).await.map(Some)
}

/// Creates an assignment with these settings and attachments.
pub async fn create_with_settings(
    assignment: &AssignmentRef,
    settings: v1::AssignmentSettings,
    attachments_upload_id: String,
    session: &Session,
) -> Result<v1::Assignment> {
    let request = v1::CreateAssignmentRequest {
        course: assignment.course.clone(),
        slug: assignment.assignment.clone(),
        settings: Some(settings),
        attachments_upload_id,
    };
    Ok(session.call(request).await?.assignment.unwrap_or_default())
}

async fn update(
    assignment: &AssignmentRef,
    args: &SettingsArgs,
    (starter, attachments, forget_starters): (Option<&Path>, &[PathBuf], bool),
    reason: String,
    (consent, scale): (ConsentArgs, bool),
    session: &Session,
) -> Result<()> {
    let course = course::get(&CourseArg::new(&assignment.course), session).await?;
    let current = assignment::get(assignment, session).await?;
    let due_before = current.settings.as_ref().and_then(|settings| settings.due_at_ms);
    let settings = apply_args(args, current.settings.unwrap_or_default(), &dates::zone(&course.time_zone)?)?;
    let attachments_upload_id = if consent.dry_run {
        None
    } else {
        upload_attachments(&assignment.course, starter, attachments, session).await?
    };
    let request = v1::UpdateAssignmentRequest {
        course: assignment.course.clone(),
        assignment: assignment.assignment.clone(),
        settings: Some(settings),
        attachments_upload_id,
        reason,
        revision: current.revision,
        lower: false,
        forget_starters,
    };
    let Some(mut responses) = rule_change::command::apply_all(vec![request], consent, scale, session).await? else {
        return Ok(());
    };
    let changed = responses.pop().and_then(|response| response.assignment).unwrap_or_default();
    if changed.attachments != current.attachments {
        note_earlier_starters(assignment, session).await;
    }
    let due = changed.settings.as_ref().and_then(|settings| settings.due_at_ms);
    if due != due_before {
        extensions::command::warn_overtaken_overrides(assignment, due_before, due, session).await;
    }
    assignment::show_settings(&changed, session).await
}

/// Tells the instructor if students can still get replaced attachments through git.
async fn note_earlier_starters(assignment: &AssignmentRef, session: &Session) {
    let AssignmentRef { course, assignment: slug } = assignment.clone();
    let history = session.call(v1::GetHistoryRequest { course, assignment: slug, ..Default::default() }).await;
    // Ignore errors. An older cluster refuses this call, but it doesn't keep replaced attachments either.
    if history.is_ok_and(|history| history.starters.len() > 1) {
        output::note(&format!(
            "note: The earlier files stay in the students' git history. If they contain the solution, run: \
             assignment edit {assignment} --forget-starters"
        ));
    }
}

/// Returns the default settings of a new assignment. The assignment is published, is worth 100 points, and accepts text
/// or files. Its grades are hidden until they are posted.
pub fn default_settings(slug: &str) -> v1::AssignmentSettings {
    v1::AssignmentSettings {
        title: slug.to_owned(),
        points_possible: 100 * POINT,
        submission_types: vec![v1::SubmissionType::Text.into(), v1::SubmissionType::Files.into()],
        post_manually: true,
        published: true,
        ..Default::default()
    }
}

/// Applies the command-line options to `settings`. Dates are parsed in `zone`.
pub fn apply_args(
    args: &SettingsArgs,
    mut settings: v1::AssignmentSettings,
    zone: &TimeZone,
) -> Result<v1::AssignmentSettings> {
    if let Some(title) = &args.title {
        settings.title.clone_from(title);
    }
    if let Some(description) = &args.description {
        settings.description = input::text_or_stdin(description)?;
    }
    if let Some(file) = &args.description_file {
        settings.description = input::read_text(file)?;
    }
    if !args.types.is_empty() {
        let was_quiz = settings.submission_types().any(|kind| kind == v1::SubmissionType::Quiz);
        settings.submission_types = args.types.iter().map(|kind| v1::SubmissionType::from(*kind).into()).collect();
        if !was_quiz && settings.submission_types().any(|kind| kind == v1::SubmissionType::Quiz) {
            // A quiz is worth the sum of its questions' points, and a new quiz has no questions.
            settings.points_possible = 0;
        }
    }
    settings.points_possible = args.points.unwrap_or(settings.points_possible);
    settings.unlock_at_ms =
        dates::apply_option(args.unlock.as_deref(), dates::parse_start, zone, settings.unlock_at_ms)?;
    settings.due_at_ms = dates::apply_option(args.due.as_deref(), dates::parse, zone, settings.due_at_ms)?;
    settings.lock_at_ms = dates::apply_option(args.lock.as_deref(), dates::parse, zone, settings.lock_at_ms)?;
    settings.regrades_until_ms =
        dates::apply_option(args.regrades.as_deref(), dates::parse, zone, settings.regrades_until_ms)?;
    if !args.extensions.is_empty() {
        settings.allowed_extensions.clone_from(&args.extensions);
    }
    settings.allowed_attempts = args.attempts.unwrap_or(settings.allowed_attempts);
    settings.max_file_bytes = args.max_file_bytes.unwrap_or(settings.max_file_bytes);
    settings.max_text_bytes = args.max_text_bytes.unwrap_or(settings.max_text_bytes);
    settings.post_manually = args.post_at_once.map_or(settings.post_manually, |at_once| !at_once);
    settings.anonymous_grading = args.anonymous.unwrap_or(settings.anonymous_grading);
    settings.points_for_submitting = args.points_for_submitting.unwrap_or(settings.points_for_submitting);
    if let Some(group) = &args.group {
        settings.group = if group == "none" { String::new() } else { group.clone() };
    }
    if let Some(formula) = &args.prerequisite {
        settings.prerequisite = if formula == "none" { String::new() } else { formula.clone() };
    }
    if let Some(teams) = &args.teams {
        settings.team_set = if teams == "none" { String::new() } else { teams.clone() };
    }
    if !args.sections.is_empty() {
        settings.sections = if args.sections == ["all"] { Vec::new() } else { args.sections.clone() };
    }
    if !args.topics.is_empty() {
        settings.topics.clone_from(&args.topics);
    }
    if let Some(ceiling) = args.tutor {
        settings.set_tutor_ceiling(ceiling.into());
    }
    settings.published = args.published.unwrap_or(settings.published);
    Ok(settings)
}

#[cfg(test)]
mod tests {
    use lectern_text::format;

    use super::*;

    /// An opening date without a time means the start of that day. A due date without a time means the end of that day.
    #[test]
    fn dates_without_time_cover_whole_day() {
        let (unlock, due) = (Some("2026-10-01".to_owned()), Some("2026-10-08".to_owned()));
        let args = SettingsArgs { unlock, due, ..SettingsArgs::default() };
        let settings = apply_args(&args, default_settings("hw1"), &TimeZone::UTC).unwrap();
        let dates = [settings.unlock_at_ms, settings.due_at_ms].map(|date| date.map(format::rfc3339));
        assert_eq!(dates, ["2026-10-01T00:00:00Z", "2026-10-08T23:59:59Z"].map(|date| Some(date.to_owned())));
    }
}
