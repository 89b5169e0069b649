//! The `course` subcommands.

use lectern_frontend::features::courses::course;
use lectern_frontend::session::{Result, Session};

use super::args::CourseCommand;

pub async fn run(command: CourseCommand, session: &Session) -> Result<()> {
    match command {
        CourseCommand::List { term } => course::list(false, term, session).await,
        CourseCommand::Join { code } => course::join(code, session).await,
        CourseCommand::Accept { course } => course::answer_invitation(&course, true, session).await,
        CourseCommand::Decline { course } => course::answer_invitation(&course, false, session).await,
        CourseCommand::Show { course } => course::show(&course, session).await,
    }
}
