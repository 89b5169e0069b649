//! Runs the `assignment` subcommands.

use futures_util::future::try_join;
use jiff::tz::TimeZone;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::features::json;
use lectern_frontend::features::quizzes::quiz;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change as _, Error, Query as _, Result, Session};
use lectern_proto::v1;
use serde_json::json;

use super::args::{AssignmentCommand, SettingsArgs};
use super::duplicate::{self, Copies};
use super::{
    Assignments, Attachments, Create, Update, activity, course_zone, default_settings, delete, due_at_ms, reference,
    update,
};
use crate::autograding::trial;
use crate::deadlines::extensions;
use crate::messages::reminders;
use crate::quizzes::quiz::{exam, set};
use crate::results::groups;
use crate::rule_change::Scaling;
use crate::ui::dates;

pub async fn run(command: AssignmentCommand, session: &Session) -> Result<()> {
    match command {
        AssignmentCommand::Create { assignment: hw, settings, starter, attachments } => {
            let zone = course_zone(&hw.course, session).await?;
            let settings = settings.apply(&default_settings(&hw.assignment), &zone)?;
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
            keep_points,
            consent,
        } => {
            let (current, zone) = try_join(assignment::get(&hw, session), course_zone(&hw.course, session)).await?;
            let (settings, quiz) = edited_settings(&hw, &current, &settings, &zone, session).await?;
            let request = update(&current, reason.reason.clone(), |it| *it = settings);
            let request = v1::UpdateAssignmentRequest { forget_starters, ..request };
            let update = Update { request, attachments: Attachments { starter, files: attachments } };

            let scaling = Scaling::of(scale, keep_points);
            let Some(mut changed) = update.send(consent, scaling, session).await? else { return Ok(()) };
            warn_about_changes(&hw, &current, &changed, session).await;
            if changed.attachments != current.attachments {
                changed.starter_held = trial::note_if_held(&hw, session).await;
            }
            if let Some(quiz) = quiz {
                save_quiz(&changed, quiz, reason.reason, session).await?;
            }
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
        AssignmentCommand::Files { assignment } => super::student_files::show(assignment, session).await,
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

/// The settings of a quiz, before and after the flags of `assignment edit`.
struct QuizEdit {
    before: v1::QuizSettings,
    after: v1::QuizSettings,
    revision: u64,
}

/// Applies the flags to an assignment's settings, and to those of its quiz if it is one.
async fn edited_settings(
    hw: &AssignmentRef,
    current: &v1::Assignment,
    args: &SettingsArgs,
    zone: &TimeZone,
    session: &Session,
) -> Result<(v1::AssignmentSettings, Option<QuizEdit>)> {
    let settings = current.settings.clone().unwrap_or_default();
    if !quiz::is_quiz(current) {
        return Ok((args.apply(&settings, zone)?, None));
    }

    let found = quiz::get(hw, session).await?.quiz.unwrap_or_default();
    let before = found.settings.unwrap_or_default();
    let mut after = before.clone();
    let settings = exam::apply_flags(args, &settings, &mut after, before.exam, zone)?;
    if after != before && found.revision == 0 {
        return Err(Error::usage(format!("{hw} has no questions yet; add them first, with `quiz edit {hw}`")));
    }
    Ok((settings, Some(QuizEdit { before, after, revision: found.revision })))
}

async fn save_quiz(assignment: &v1::Assignment, edit: QuizEdit, reason: String, session: &Session) -> Result<()> {
    let hw = reference(assignment);
    let QuizEdit { before, after, revision } = edit;
    if after != before {
        session.call(set(&hw, after.clone(), revision, reason)).await?;
    }

    if after.time_limit_seconds != before.time_limit_seconds {
        extensions::warn_fixed_extra_time(&hw, session).await;
    }
    exam::warn(&hw, &assignment.settings.clone().unwrap_or_default(), &after, session);
    Ok(())
}

async fn warn_about_changes(hw: &AssignmentRef, before: &v1::Assignment, after: &v1::Assignment, session: &Session) {
    if let Some(names) = super::removed_files(before, after) {
        session.note(&format!("Removed {names}."));
    }
    if due_at_ms(after) != due_at_ms(before) {
        extensions::warn_overtaken_extensions(hw, due_at_ms(before), due_at_ms(after), session).await;
    }
}
