//! Runs the `course` subcommands.

use jiff::tz::TimeZone;
use lectern_course::settings::update_course_request;
use lectern_frontend::features::courses::course;
use lectern_frontend::features::json;
use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{Change as _, Result, Session, input, output};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::json;

use super::{Create, SetState, retention, time_zone};
use crate::courses::course::args::{CourseCommand, CreateCourseArgs, DeleteCourseArgs, UpdateCourseArgs};
use crate::courses::folder;
use crate::courses::folder::convert;
use crate::results::final_grades;
use crate::rule_change;
use crate::ui::deleted_work;

pub async fn run(command: CourseCommand, session: &Session) -> Result<()> {
    match command {
        CourseCommand::Create(args) => create(args, session).await,
        CourseCommand::Update(args) => update(args, session).await,
        CourseCommand::Publish { course } => set_state(&course, v1::CourseState::Available, session).await,
        CourseCommand::Unpublish { course } => set_state(&course, v1::CourseState::Unpublished, session).await,
        CourseCommand::Complete { course } => {
            let report = final_grades::Report::settled(&course, session).await?;
            report.require_finished(|_| true)?;
            final_grades::command::warn(&report, &course);
            set_state(&course, v1::CourseState::Completed, session).await?;
            if !session.is_json() {
                output::note(&format!("To change or post grades, reopen it: course publish {course}"));
            }
            Ok(())
        }
        CourseCommand::Delete(args) => delete(args, session).await,
        CourseCommand::Convert(args) => convert::run(&args, session),
        CourseCommand::Retention(args) => retention::run(args, session).await,
        CourseCommand::List { all, term } => course::list(all, term, session).await,
        CourseCommand::Accept { course } => course::answer_invitation(&course, true, session).await,
        CourseCommand::Decline { course } => course::answer_invitation(&course, false, session).await,
        CourseCommand::Show { course } => course::show(&course, session).await,
        CourseCommand::Init { dir, assignments } => folder::init(&dir, assignments, session),
        CourseCommand::Check { dir } => Box::pin(folder::check(&dir, session)).await,
        CourseCommand::Plan(args) => Box::pin(folder::plan(&args, session)).await,
        CourseCommand::Apply(args) => Box::pin(folder::apply(&args, session)).await,
        CourseCommand::Pull(args) => Box::pin(folder::pull(&args, session)).await,
        CourseCommand::Load { dir } => Box::pin(folder::load(&dir, session)).await,
        CourseCommand::Export(args) => Box::pin(folder::export(&args, session)).await,
        CourseCommand::Import(args) => Box::pin(folder::import(&args, session)).await,
        CourseCommand::Copy(args) => Box::pin(folder::copy_command(&args, session)).await,
    }
}

async fn create(args: CreateCourseArgs, session: &Session) -> Result<()> {
    let request = v1::CreateCourseRequest {
        code: args.code,
        slug: args.slug,
        title: args.title,
        term: args.term,
        time_zone: args.time_zone,
        syllabus: args.syllabus.as_deref().map(input::read_text).transpose()?.unwrap_or_default(),
        instructor: args.instructor,
    };
    let created = Create(request).apply(session).await?;
    session.show(json::course(&created), || {
        let (slug, zone) = (&created.slug, text::clean(&created.time_zone));
        format!("Created {slug}. Its dates are in {zone}.\nTo show it to students: course publish {slug}")
    })
}

async fn update(args: UpdateCourseArgs, session: &Session) -> Result<()> {
    let unchanged = v1::Course { slug: args.course.to_string(), ..Default::default() };
    let request = update_course_request(args.settings.apply(&unchanged, &TimeZone::UTC)?, &args.settings.edited());
    let example = match (&request.time_zone, args.keep_times) {
        (Some(zone), None) if !session.is_json() => time_zone::Example::find(&args.course, zone, session).await?,
        _ => None,
    };
    let may_ask = input::is_interactive(session) && !args.consent.yes && !args.consent.dry_run;
    let keep_times = match &example {
        Some(example) if may_ask => example.ask()?,
        _ => args.keep_times.unwrap_or(false),
    };
    let request = v1::UpdateCourseRequest { keep_times, base_revision: args.base, ..request };
    let Some(response) = rule_change::apply(request, args.consent, session).await? else { return Ok(()) };
    let changed = response.course.unwrap_or_default();
    let mut value = json::course(&changed);
    if keep_times {
        value["moved_dates"] = response.moved_dates.into();
    }
    session.show(value, || course::describe(&changed))?;
    if keep_times && !session.is_json() {
        output::note(&time_zone::moved_message(response.moved_dates));
    } else if let Some(example) = example.filter(|_| !may_ask) {
        output::note(&example.advice(&args.course, &changed.time_zone));
    }
    Ok(())
}

/// Changes a course's state and prints the new state.
async fn set_state(course: &CourseArg, state: v1::CourseState, session: &Session) -> Result<()> {
    let changed = SetState { course: course.to_string(), state, with_work: false }.apply(session).await?;
    session.show(json::course(&changed), || {
        format!("{course} is {}.", json::enum_name(changed.state().as_str_name(), "COURSE_STATE"))
    })
}

/// Deletes a course. Deletion can't be undone, so the user must confirm by typing the course's short name, unless
/// `--yes` was given.
async fn delete(args: DeleteCourseArgs, session: &Session) -> Result<()> {
    let found = course::get(&args.course, session).await?;
    let (slug, title) = (found.slug, text::clean(&found.title));
    let mut question = format!("Delete {slug} ({title}) permanently, with its materials, assignments and threads?");
    if args.preview || args.with_work {
        let preview = session.call(v1::PreviewDeletionRequest::of(&slug)).await?;
        let work = retention::describe_course_work(&preview);
        if args.preview {
            let value = deleted_work::preview_json(&preview);
            return session.show(value, || format!("{slug} has {work}, and grades.\n{}", deleted_work::BACKUPS_NOTICE));
        }
        question = format!("Delete {slug} ({title}) permanently, with {work}, and all grades?");
    }
    if !args.yes && !input::confirm_name(&question, &slug)? {
        return session.show(json!({"deleted": false}), || "Nothing was changed.".into());
    }
    SetState { course: found.course_id, state: v1::CourseState::Deleted, with_work: args.with_work }
        .apply(session)
        .await?;
    session.show(json!({"deleted": true, "course": slug}), || format!("Deleted {slug}."))
}
