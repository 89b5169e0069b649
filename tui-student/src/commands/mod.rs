//! Implements the subcommands. `run` dispatches each one to its module.

mod assignment;
mod attend;
mod check;
mod check_run;
mod course;
mod draft;
mod extend;
mod grade;
mod last_run;
mod mirror;
pub mod outbox;
mod own_data;
mod piped;
mod practice;
mod quiz;
mod receipt;
mod regrade;
mod start;
mod submission;
mod submit;
mod team;
mod why;

use lectern_cli::account;
use lectern_cli::account::ssh;
use lectern_cli::courses::section::SectionArg;
use lectern_cli::courses::{calendar, home, material, search, watch};
use lectern_cli::messages::{notification, threads, tutor};
use lectern_session::{Error, Result, Session};
use lectern_tui_kit::guide;

use crate::actions::SCOPES;
use crate::cli::{Cli, Command, ExtensionCommand, MasteryCommand, ThreadCommand};

/// Runs one subcommand. If the subcommand reached the cluster, this then sends any work that is queued in the outbox.
/// The work is sent even if the subcommand failed.
pub async fn run(command: Command, session: Session) -> Result<()> {
    let result = dispatch(command, &session).await;
    if !matches!(result, Err(Error::NotSignedIn { .. })) {
        outbox::send_if_connected(&session).await;
    }
    result
}

async fn dispatch(command: Command, session: &Session) -> Result<()> {
    match command {
        Command::Shared(command) => account::run(command, session).await,
        Command::Guide(command) => guide::run::<Cli>(&command, SCOPES),
        Command::Next => home::next(session).await,
        Command::Status => home::status(session).await,
        Command::Calendar(command) => calendar::run(command, session).await,
        Command::Notification(command) => notification::run(command, session).await,
        Command::Search(args) => search::run(args, session).await,
        Command::Course(command) => course::run(command, session).await,
        Command::Material(command) => material::read(command, session).await,
        Command::Mirror(args) => mirror::run(args, session).await,
        Command::OwnData(args) => own_data::run(args, session).await,
        Command::Mail(command) => lectern_cli::account::mail::run(command, session).await,
        Command::Key(command) => ssh::key(command, session).await,
        Command::Assignment(command) => assignment::run(command, session).await,
        Command::Quiz(command) => quiz::run(command, session).await,
        Command::Team(command) => team::run(command, session).await,
        Command::Practice(command) => practice::run(command, session).await,
        Command::Mastery(MasteryCommand::Show { course }) => {
            lectern_cli::quizzes::practice::show_mastery(&course, "", session).await
        }
        Command::Mastery(MasteryCommand::Style { course, style }) => {
            lectern_cli::quizzes::practice::style(&course, style, session).await
        }
        Command::Draft(command) => draft::run(command, session).await,
        Command::Start(args) => start::run(args, session).await,
        Command::Submit(args) => submit::run(args, session).await,
        Command::Submission(command) => submission::run(command, session).await,
        Command::Check(command) => check::run(command, session).await,
        Command::Outbox(command) => outbox::run(command, session).await,
        Command::Receipt(command) => receipt::run(command, session).await,
        Command::Attend { code } => attend::run(code.concat(), session).await,
        Command::Extend(command) => extend::run(command, session).await,
        Command::Grade(command) => grade::run(command, session).await,
        Command::Regrade(command) => regrade::run(command, session).await,
        Command::Extension(ExtensionCommand::List { scope }) => {
            lectern_cli::deadlines::late_work::list(&scope, false, &SectionArg::default(), session).await
        }
        Command::Tutor(args) => tutor::ask(tutor::AskArgs { tutor: true, ..args }, session).await,
        Command::Ask(args) => tutor::ask(args, session).await,
        Command::Thread(ThreadCommand::Talk(command)) => threads::thread(command, session).await,
        Command::Thread(ThreadCommand::HandOver(command)) => tutor::hand_over(command, session).await,
        Command::Announcement(command) => threads::announcement(command, session).await,
        Command::Watch(args) => watch::run(&args, session).await,
    }
}
