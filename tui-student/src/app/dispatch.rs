//! Implements the subcommands. `run` dispatches each one to its module.

use lectern_client::{Link, Reason};
use lectern_frontend::features::account;
use lectern_frontend::features::account::ssh;
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::courses::{calendar, home, material, search, watch};
use lectern_frontend::features::messages::{notification, threads, tutor};
use lectern_frontend::session::{Error, Result, Session};
use lectern_tui_kit::guide;

use crate::app::cli::{Cli, Command, ThreadCommand};
use crate::app::keys::SCOPES;
use crate::app::shorthand::complete_scope;
use crate::extensions::args::ExtensionCommand;
use crate::grades::regrade_command;
use crate::practice::args::MasteryCommand;
use crate::submissions::receipt_command;
use crate::submit::outbox;
use crate::{
    assignments, attendance, checks, courses, drafts, extensions, grades, help_queue, mirror, own_data, practice,
    quizzes, submissions, submit, teams, workbench,
};

/// Runs one subcommand. If the subcommand reached the cluster, this then sends any work that is queued in the outbox.
/// The work is sent even if the subcommand failed. After a restore, it also says once which work was lost.
pub async fn run(command: Command, session: &Session) -> Result<()> {
    let result = Box::pin(dispatch(command, session)).await;
    if !result.as_ref().is_err_and(blocks_queued_work) && is_connected(session) {
        outbox::command::send_waiting(session).await;
        Box::pin(submissions::lost::command::tell_once(session)).await;
    }
    result
}

/// Returns true if queued work would meet the same error.
fn blocks_queued_work(error: &Error) -> bool {
    matches!(error, Error::NotSignedIn(_)) || error.is_refused_for(Reason::DisksFull)
}

/// Returns true if the user is signed in, and the subcommand reached the cluster.
fn is_connected(session: &Session) -> bool {
    session.client().has_token() && matches!(*session.client().link().borrow(), Link::Up { .. })
}

async fn dispatch(mut command: Command, session: &Session) -> Result<()> {
    Box::pin(complete_scope(&mut command, session)).await?;

    match command {
        Command::Shared(command) => account::run(command, session).await,
        Command::Guide(command) => guide::run::<Cli>(&command, SCOPES),
        Command::Next => home::next(session).await,
        Command::Status => home::status(session).await,
        Command::Calendar(command) => calendar::run(command, session).await,
        Command::Notification(command) => notification::run(command, session).await,
        Command::Search(args) => search::run(args, session).await,
        Command::Course(command) => courses::command::run(command, session).await,
        Command::Material(command) => material::read(command, session).await,
        Command::Mirror(args) => mirror::command::run(args, session).await,
        Command::OwnData(args) => own_data::command::run(args, session).await,
        Command::Mail(command) => lectern_frontend::features::account::mail::run(command, session).await,
        Command::Key(command) => ssh::key(command, session).await,
        Command::Assignment(command) => assignments::command::run(command, session).await,
        Command::Quiz(command) => quizzes::command::run(command, session).await,
        Command::Team(command) => teams::command::run(command, session).await,
        Command::Practice(command) => practice::command::run(command, session).await,
        Command::Mastery(MasteryCommand::Show { course }) => {
            lectern_frontend::features::quizzes::practice::show_mastery(&course, "", session).await
        }
        Command::Mastery(MasteryCommand::Style { course, style }) => {
            lectern_frontend::features::quizzes::practice::style(&course, style, session).await
        }
        Command::Draft(command) => drafts::command::run(command, session).await,
        Command::Start(args) => workbench::command::run(args, session).await,
        Command::Submit(args) => Box::pin(submit::command::run(args, session)).await,
        Command::Submission(command) => submissions::command::run(command, session).await,
        Command::Check(command) => checks::command::run(command, session).await,
        Command::Outbox(command) => outbox::command::run(command, session).await,
        Command::Receipt(command) => receipt_command::run(command, session).await,
        Command::Attend { code } => attendance::command::run(code.concat(), session).await,
        Command::Extend(command) => extensions::command::run(command, session).await,
        Command::Grade(command) => grades::command::run(command, session).await,
        Command::Regrade(command) => regrade_command::run(command, session).await,
        Command::Extension(ExtensionCommand::List { scope }) => {
            lectern_frontend::features::deadlines::late_work::list(&scope, false, &SectionArg::default(), session).await
        }
        Command::Tutor(args) => tutor::ask(tutor::AskArgs { tutor: true, ..args }, session).await,
        Command::Ask(args) => tutor::ask(args, session).await,
        Command::Queue(command) => Box::pin(help_queue::command::run(command, session)).await,
        Command::Thread(ThreadCommand::Talk(command)) => threads::thread(command, session).await,
        Command::Thread(ThreadCommand::HandOver(command)) => tutor::hand_over(command, session).await,
        Command::Announcement(command) => threads::announcement(command, session).await,
        Command::Watch(args) => watch::run(&args, session).await,
    }
}
