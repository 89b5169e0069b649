//! Completes a command line that leaves out its course or assignment, such as `submit hw2` or `grade list`.
//!
//! The name comes from the working folder, or else from the student's only course. Only a command that would fail is
//! completed, so a working one never changes its meaning.

mod scope;
mod slot;

use std::ffi::OsString;
use std::path::Path;
use std::time::Duration;

use clap::{CommandFactory as _, Parser as _};
use lectern_client::Reason;
use lectern_client::outbox::is_cluster_unavailable;
use lectern_frontend::features::coursework::{assignment, offline, starter};
use lectern_frontend::session::args::{AssignmentRef, GlobalArgs};
use lectern_frontend::session::{Error, Result, Session, guest, output};
use lectern_proto::v1;
pub use scope::complete_scope;

use self::slot::{Kind, Slot};
use super::cli::{Cli, Command};
use crate::courses::args::CourseCommand;

/// How long to wait for the server if this machine has an answer too. A deadline may be close.
const SHORT_TIMEOUT: Duration = Duration::from_secs(1);
/// How long to wait for the server otherwise.
const TIMEOUT: Duration = Duration::from_secs(8);
/// The name of the offline copy of the student's current courses.
const COURSES: &str = "current courses";

/// The ways in which a command line can become valid.
#[derive(Clone, Copy)]
enum Gap {
    /// It lacks its first argument, as in `grade list`.
    Name,
    /// Its first argument lacks the course, as in `start hw2`.
    Course,
    /// Either may be meant, as in `test why loops` in a working folder.
    Either,
}

/// Returns the completed command line, or `None` if the usage error stands.
pub fn complete(arguments: &[OsString]) -> Option<Vec<OsString>> {
    let mut program = Cli::command();
    program.build();
    let slot = Slot::find(&program, arguments)?;
    let folder = assignment_of_folder(Path::new("."));
    let (mut gap, cli) = find_gap(&slot, folder.is_some())?;

    // An invitation is to a course that the student doesn't have yet.
    let is_invitation =
        matches!(cli.command, Some(Command::Course(CourseCommand::Accept { .. } | CourseCommand::Decline { .. })));
    if is_invitation || (guest::is_on() && super::guest::require_allowed(&cli).is_err()) {
        return None;
    }

    // A submission's time counts, so don't ask the server what the files can tell.
    if let (Some(Command::Submit(args)), Some(word)) = (&cli.command, slot.word()) {
        let is_folder_submitted = folder.is_some() || (args.paths.is_empty() && args.text.is_none() && !args.draft);
        if is_folder_submitted && let Some(course) = course_of_folder(word) {
            return slot.with_course(&course);
        }
        if matches!(gap, Gap::Either) && !Path::new(word).exists() {
            gap = Gap::Course;
        }
    }

    let global = GlobalArgs { timeout: cli.global.timeout.or(Some(TIMEOUT)), ..cli.global };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().ok()?;
    let completed = runtime.block_on(Box::pin(fill(&slot, gap, folder, &global)));
    runtime.shutdown_background();

    completed.unwrap_or_else(|error| {
        if !global.json {
            output::note(&format!("Name the course, because Lectern can't tell which one you mean: {error}\n"));
        }
        None
    })
}

/// Tries stand-in names. Also returns the command line that one of them makes valid.
fn find_gap(slot: &Slot<'_>, is_in_folder: bool) -> Option<(Gap, Cli)> {
    let stand_in = match slot.kind {
        Kind::Course => Some("course"),
        // A single word is more likely a name without its question, and must not be posted.
        Kind::Scope if slot.word().is_none_or(|word| word == "-" || word.contains([' ', '?'])) => Some("course"),
        Kind::Assignment if is_in_folder => Some("course/name"),
        _ => None,
    };
    let with_name = stand_in.and_then(|name| Cli::try_parse_from(slot.with_name(name)).ok());
    let with_course = slot.with_course("course").and_then(|arguments| Cli::try_parse_from(arguments).ok());

    match (with_name, with_course) {
        (Some(cli), Some(_)) => Some((Gap::Either, cli)),
        (Some(cli), None) => Some((Gap::Name, cli)),
        (None, Some(cli)) => Some((Gap::Course, cli)),
        (None, None) => None,
    }
}

async fn fill(
    slot: &Slot<'_>,
    gap: Gap,
    folder: Option<AssignmentRef>,
    global: &GlobalArgs,
) -> Result<Option<Vec<OsString>>> {
    let word = slot.word().unwrap_or_default();
    let course = match &folder {
        Some(folder) => folder.course.clone(),
        None => only_course(word, &Session::open(global)?).await?,
    };

    // The course is there already, so something else is missing.
    if word.split('/').next() == Some(course.as_str()) {
        return Ok(None);
    }

    let lacks_course = match gap {
        Gap::Name => false,
        Gap::Course => true,
        Gap::Either if folder.as_ref().is_some_and(|folder| folder.assignment == word) => true,
        // The student may mean a file of this work. Never send it to another assignment.
        Gap::Either if Path::new(word).is_file() => false,
        Gap::Either => exists(&AssignmentRef::new(&course, word), &Session::open(global)?).await?,
    };
    Ok(match folder {
        _ if lacks_course => slot.with_course(&course),
        Some(folder) if slot.kind != Kind::Course => Some(slot.with_name(&folder.to_string())),
        _ => Some(slot.with_name(&course)),
    })
}

/// Returns the assignment of the working folder that `path` is in.
fn assignment_of_folder(path: &Path) -> Option<AssignmentRef> {
    if guest::is_on() {
        return None;
    }
    let folder = starter::find(&std::path::absolute(path).ok()?).ok()??;
    Some(folder.assignment)
}

/// Returns the course of the working folder `./SLUG`, if it belongs to the assignment with this slug.
fn course_of_folder(slug: &str) -> Option<String> {
    assignment_of_folder(Path::new(slug)).filter(|it| it.assignment == slug).map(|it| it.course)
}

/// Returns the student's only course. If the server is slow or down, its last answer decides, or else the working
/// folder called `word`.
async fn only_course(word: &str, session: &Session) -> Result<String> {
    let known = match offline::read(session, COURSES).await.filter(|saved| !saved.is_empty()) {
        Some(saved) => Some(String::from_utf8_lossy(&saved).lines().map(str::to_owned).collect()),
        None => course_of_folder(word).map(|course| vec![course]),
    };
    let courses: Vec<String> = match known {
        Some(known) => match tokio::time::timeout(SHORT_TIMEOUT, current_courses(session)).await {
            Ok(answer) if !answer.as_ref().is_err_and(is_cluster_unavailable) => answer?,
            _ => known,
        },
        None => current_courses(session).await?,
    };

    match &*courses {
        [only] => Ok(only.clone()),
        [] => Err(Error::usage("you are in no course")),
        several => Err(Error::usage(format!("you are in {}", several.join(", ")))),
    }
}

/// Returns the student's courses. Concluded ones count only if there are no others.
async fn current_courses(session: &Session) -> Result<Vec<String>> {
    let mut courses = session.list(v1::ListCoursesRequest::default()).await?;
    let is_current = |course: &v1::Course| course.state() != v1::CourseState::Completed;
    if courses.iter().any(is_current) {
        courses.retain(is_current);
    }

    let slugs: Vec<String> = courses.into_iter().map(|course| course.slug).collect();
    offline::save(session, COURSES, slugs.join("\n").into_bytes()).await;
    Ok(slugs)
}

async fn exists(name: &AssignmentRef, session: &Session) -> Result<bool> {
    match assignment::fetch(name, session).await {
        Ok(_) => Ok(true),
        Err(error) if error.is_refused_for(Reason::NotFound) => Ok(false),
        Err(error) if is_cluster_unavailable(&error) => Ok(offline::assignment(session, name).await.is_some()),
        Err(error) => Err(error),
    }
}
