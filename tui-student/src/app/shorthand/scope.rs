//! Reads the `hw2` of `ask hw2 'Why?'` as an assignment, if the student has no such course.

use std::path::Path;

use lectern_client::Reason;
use lectern_client::outbox::is_cluster_unavailable;
use lectern_frontend::features::courses::course;
use lectern_frontend::features::messages::threads;
use lectern_frontend::session::args::{AssignmentRef, CourseArg, ScopeArg};
use lectern_frontend::session::{Result, Session};

use super::{assignment_of_folder, current_courses, exists};
use crate::app::cli::{Command, ThreadCommand};
use crate::extensions::args::{ExtendCommand, ExtensionCommand};
use crate::help_queue::args::QueueCommand;

/// Completes an argument that may be a course or an assignment. If it is neither, the command reports that.
pub async fn complete_scope(command: &mut Command, session: &Session) -> Result<()> {
    let Some(scope) = scope_of(command).filter(|scope| scope.assignment.is_empty()) else { return Ok(()) };
    match course::get(&CourseArg::new(&scope.course), session).await {
        Err(error) if error.is_refused_for(Reason::NotFound) => {}
        // The command would wait for the server all over again.
        Err(error) if is_cluster_unavailable(&error) => return Err(error),
        _ => return Ok(()),
    }

    let courses = match assignment_of_folder(Path::new(".")) {
        Some(folder) => vec![folder.course],
        None => current_courses(session).await?,
    };
    let [course] = &*courses else { return Ok(()) };

    let name = AssignmentRef::new(course, &scope.course);
    if exists(&name, session).await? {
        *scope = ScopeArg { course: name.course, assignment: name.assignment };
    }
    Ok(())
}

fn scope_of(command: &mut Command) -> Option<&mut ScopeArg> {
    match command {
        Command::Ask(args) | Command::Tutor(args) => Some(&mut args.scope),
        Command::Queue(QueueCommand::Join(args)) => Some(&mut args.scope),
        Command::Thread(ThreadCommand::Talk(threads::ThreadCommand::Ask { scope, .. }))
        | Command::Extend(ExtendCommand::List { scope })
        | Command::Extension(ExtensionCommand::List { scope }) => Some(scope),
        _ => None,
    }
}
