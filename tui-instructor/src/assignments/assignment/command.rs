//! Runs the `assignment` subcommands.

use jiff::tz::TimeZone;
use lectern_features::coursework::assignment;
use lectern_features::json;
use lectern_proto::v1;
use lectern_session::args::AssignmentRef;
use lectern_session::{Change as _, Query as _, Result, Session, output};
use serde_json::json;

use super::args::{AssignmentCommand, SettingsArgs};
use super::duplicate::{self, Copies};
use super::{
    Assignments, Attachments, Create, Update, activity, course_zone, default_settings, delete, due_at_ms, update,
};
use crate::deadlines::extensions;
use crate::messages::reminders;
use crate::results::groups;
use crate::ui::dates;

pub async fn run(command: AssignmentCommand, session: &Session) -> Result<()> {
    if let AssignmentCommand::Create { settings, .. } | AssignmentCommand::Update { settings, .. } = &command {
        require_audiences(settings, session).await?;
    }
    match command {
        AssignmentCommand::Create { assignment: hw, settings, starter, attachments } => {
            let zone = course_zone(&hw.course, session).await?;
            let settings = apply_args(&settings, default_settings(&hw.assignment), &zone)?;
            let group = settings.group.clone();
            let attachments = Attachments { starter, files: attachments };
            let created = Create { hw: hw.clone(), settings, attachments }.apply(session).await?;
            assignment::show_settings(&created, session).await?;
            groups::warn_if_uncounted(&hw, &group, session).await;
            Ok(())
        }
        AssignmentCommand::Update {
            assignment: hw,
            settings,
            starter,
            attachments,
            forget_starters,
            reason,
            scale,
            consent,
        } => {
            let zone = course_zone(&hw.course, session).await?;
            let current = assignment::get(&hw, session).await?;
            let settings = apply_args(&settings, current.settings.clone().unwrap_or_default(), &zone)?;
            let request =
                v1::UpdateAssignmentRequest { forget_starters, ..update(&current, reason.reason, |it| *it = settings) };
            let update = Update { request, attachments: Attachments { starter, files: attachments } };
            let Some(changed) = update.send(consent, scale, session).await? else { return Ok(()) };
            warn_about_changes(&hw, &current, &changed, session).await;
            assignment::show_settings(&changed, session).await
        }
        AssignmentCommand::Duplicate { assignment, name, title, due, weeks, published } => {
            let zone = course_zone(&assignment.course, session).await?;
            let all = Assignments { course: assignment.course.clone() }.run(session).await?;
            let suggested = Copies::suggest(&assignment::get(&assignment, session).await?, &all, &zone);
            let copies = Copies {
                slug: name.unwrap_or(suggested.slug),
                title: title.unwrap_or(suggested.title),
                due_at_ms: dates::apply_option(due.as_deref(), dates::parse, &zone, suggested.due_at_ms)?,
                count: weeks,
                published,
                source: suggested.source,
            };
            let created = copies.apply(session).await?;
            let value = json::list("assignments", created.iter().map(json::assignment).collect());
            session.show(value, || duplicate::describe(&created, published))
        }
        AssignmentCommand::Activity { assignment } => activity::show(&assignment, session).await,
        AssignmentCommand::Remind { assignment, section } => {
            reminders::command::run(&assignment, section.as_deref(), session).await
        }
        AssignmentCommand::Remove { assignment, reason } => {
            session.call(delete(&assignment, reason.reason)).await?;
            session.show(json!({ "removed": assignment.to_string() }), || format!("Deleted {assignment}."))
        }
        AssignmentCommand::Read(command) => assignment::read(&command, session).await,
    }
}

/// Fails if the options limit the assignment to some sections, and the server is too old to support that.
pub async fn require_audiences(args: &SettingsArgs, session: &Session) -> Result<()> {
    if args.edited().has("sections") {
        lectern_features::courses::section::require_audiences(session).await
    } else {
        Ok(())
    }
}

async fn warn_about_changes(hw: &AssignmentRef, before: &v1::Assignment, after: &v1::Assignment, session: &Session) {
    if after.attachments != before.attachments {
        note_earlier_starters(hw, session).await;
    }
    if due_at_ms(after) != due_at_ms(before) {
        extensions::warn_overtaken_extensions(hw, due_at_ms(before), due_at_ms(after), session).await;
    }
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

/// Applies the command-line options to `settings`. Dates are parsed in `zone`.
#[expect(clippy::needless_pass_by_value, reason = "callers have no further use for the old settings")]
pub fn apply_args(
    args: &SettingsArgs,
    settings: v1::AssignmentSettings,
    zone: &TimeZone,
) -> Result<v1::AssignmentSettings> {
    args.apply(&settings, zone)
}
