//! Restricts the commands available to guests, meaning users who run the program over ssh. Guests can't use local files
//! or the outbox, and can't connect to another server.

use std::path::Path;

use lectern_frontend::features::account::SharedCommand;
use lectern_frontend::features::courses::calendar::CalendarCommand;
use lectern_frontend::features::courses::material::ReadCommand;
use lectern_frontend::session::{Error, Result, guest};
use lectern_tui_kit::guide::GuideCommand;

use crate::app::cli::{Cli, Command};
use crate::assignments::args::AssignmentCommand;
use crate::checks::args::CheckCommand;
use crate::grades::args::GradeCommand;
use crate::help_queue::args::QueueCommand;
use crate::submissions::args::{ReceiptCommand, SubmissionCommand};
use crate::workbench::command::NO_FOLDER_OVER_SSH;

/// Returns an error if a guest isn't allowed to run this command line.
pub fn require_allowed(cli: &Cli) -> Result<()> {
    let global = &cli.global;
    if !global.endpoints.is_empty() || global.profile.is_some() || global.token_file.is_some() || global.ca.is_some() {
        return Err(Error::usage("--endpoint, --profile, --token-file and --ca can't be used over ssh"));
    }
    cli.command.as_ref().map_or(Ok(()), require_allowed_command)
}

fn require_allowed_command(command: &Command) -> Result<()> {
    let refuse = |message: &str| Err(Error::invalid_input(message));
    let require_stdout =
        |path: Option<&Path>| if path == Some(Path::new("-")) { Ok(()) } else { Err(guest::no_file_access_error()) };
    match command {
        Command::Submit(args) if args.receipt.is_some() => refuse("the receipt is printed; save it with `> FILE`"),
        Command::Submit(args) if args.paths.iter().any(|path| path != Path::new("-")) => {
            refuse("the server can't read your files; send one as input: submit ASSIGNMENT --name FILE < FILE")
        }
        Command::Material(ReadCommand::Save { output, .. }) => require_stdout(output.as_deref()),
        Command::Calendar(CalendarCommand::Export { file, .. }) => require_stdout(Some(file)),
        Command::Assignment(AssignmentCommand::Fetch { .. }) => refuse(NO_FOLDER_OVER_SSH),
        Command::Check(CheckCommand::Run(args)) if args.remote == Some(false) => {
            refuse("over ssh, tests can only run on the server; leave out --remote")
        }
        Command::Check(CheckCommand::Run(args)) if args.paths.iter().any(|path| path != Path::new("-")) => {
            refuse("the server can't read your files; send one as input: test run ASSIGNMENT --name FILE < FILE")
        }
        Command::Queue(QueueCommand::Join(args)) if !args.paths.is_empty() => {
            refuse("the server can't read your files; submit them, and then join without files")
        }
        Command::Outbox(_) => refuse("there is no outbox over ssh: work is submitted at once, or refused"),
        Command::Shared(SharedCommand::WhoAmI | SharedCommand::TimeZone { .. } | SharedCommand::Password(_))
        | Command::Guide(GuideCommand::Keys)
        | Command::Receipt(ReceiptCommand::Shared(_)) => Ok(()),
        Command::Receipt(_) => refuse("receipts are not kept over ssh; print one with: receipt show ASSIGNMENT"),
        Command::Shared(_)
        | Command::Guide(_)
        | Command::Mirror(_)
        | Command::OwnData(_)
        | Command::Submission(SubmissionCommand::Fetch { .. })
        | Command::Grade(GradeCommand::Fetch { .. }) => {
            refuse("this command can't be used over ssh; install Lectern on your own machine")
        }
        // Some of these commands have options that read a file. For guests, `input::read_bytes` refuses to read such
        // files.
        Command::Next
        | Command::Status
        | Command::Calendar(_)
        | Command::Search(_)
        | Command::Notification(_)
        | Command::Course(_)
        | Command::Material(_)
        | Command::Assignment(_)
        | Command::Quiz(_)
        | Command::Start(_)
        | Command::Attend { .. }
        | Command::Team(_)
        | Command::Practice(_)
        | Command::Mastery(_)
        | Command::Draft(_)
        | Command::Submit(_)
        | Command::Submission(_)
        | Command::Check(_)
        | Command::Grade(_)
        | Command::Regrade(_)
        | Command::Extend(_)
        | Command::Extension(_)
        | Command::Ask(_)
        | Command::Tutor(_)
        | Command::Queue(_)
        | Command::Thread(_)
        | Command::Announcement(_)
        | Command::Mail(_)
        | Command::Key(_)
        | Command::Watch(_) => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;

    fn is_allowed(line: &str) -> bool {
        require_allowed(&Cli::parse_from(["lectern-student"].into_iter().chain(line.split_whitespace()))).is_ok()
    }

    #[test]
    fn rejects_local_files_and_other_servers() {
        for line in [
            "",
            "--plain",
            "next --json",
            "submit a/b",
            "check run a/b",
            "submit a/b - --name c",
            "material save a/b -o -",
        ] {
            assert!(is_allowed(line), "{line}");
        }
        for line in [
            "next --endpoint 127.0.0.1:1",
            "--token-file t",
            "connect 127.0.0.1:1",
            "token create script",
            "submit a/b essay.txt",
            "submit a/b --receipt r",
            "material save a/b",
            "calendar export dates.ics",
            "receipt verify r",
            "submission fetch a/b",
            "check run a/b --remote=false",
            "check run a/b work --allow-setup",
            "outbox list",
            "queue join a/b why work.py --yes",
            "own-data here",
            "man --dir here",
        ] {
            assert!(!is_allowed(line), "{line}");
        }
    }
}
