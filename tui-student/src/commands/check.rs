//! The `check show` and `check run` subcommands, and the test result that is printed after `submit`.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use lectern_cli::args::AssignmentRef;
use lectern_cli::folder::{self, FolderArgs};
use lectern_cli::progress::Spinner;
use lectern_cli::scratch::Scratch;
use lectern_cli::{Error, Result, Session, check, output, runner, starter, transfer};
use lectern_client::LocalFile;
use lectern_proto::{PUBLIC_TESTS, v1};

use crate::cli::CheckCommand;

/// How often to poll for a check's result.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How long to wait for a check's result after submitting from a terminal.
const RESULT_TIMEOUT: Duration = Duration::from_secs(10);

pub async fn run(command: CheckCommand, session: &Session) -> Result<()> {
    match command {
        CheckCommand::Show { assignment, attempt } => {
            let found = check::get(&assignment, "", attempt, session).await?;
            check::show(&assignment, found.as_ref(), false, session)
        }
        CheckCommand::Run { assignment, paths, folder, allow_setup } => {
            let (assignment_ref, files) = find_work(assignment, &paths, &folder, session)?;
            run_public_tests(&assignment_ref, &files, allow_setup, session).await
        }
    }
}

/// Finds the assignment, and the files that `submit` would send.
fn find_work(
    named: Option<AssignmentRef>,
    paths: &[PathBuf],
    args: &FolderArgs,
    session: &Session,
) -> Result<(AssignmentRef, Vec<LocalFile>)> {
    let here = std::env::current_dir().map_err(|error| Error::io(".", error))?;
    let started = if paths.is_empty() { starter::find(&here)? } else { None };
    match (named, started) {
        (named, Some(started)) if named.as_ref().is_none_or(|named| *named == started.assignment) => {
            Ok((started.assignment.clone(), started.files_to_submit(args, session)?.0))
        }
        (Some(named), _) if paths.is_empty() => Ok((named, folder::collect_directory(&here, &[], args, session)?)),
        (Some(named), _) => Ok((named, folder::collect(paths, args, session)?.0)),
        (None, _) => Err(Error::usage(
            "name the assignment, such as cs101/hw3; you can leave it out only in a folder that `start` created",
        )),
    }
}

/// Downloads the public tests, and runs them on copies of the files with the local runner.
async fn run_public_tests(
    assignment_ref: &AssignmentRef,
    files: &[LocalFile],
    allow_setup: bool,
    session: &Session,
) -> Result<()> {
    let AssignmentRef { course, assignment } = assignment_ref.clone();
    let checker = session.call(v1::GetCheckerRequest { course, assignment }).await?.checker;
    let checker = checker.ok_or_else(|| Error::usage(format!("{assignment_ref} has no automatic tests")))?;
    let Some(public) = checker.files.iter().find(|file| file.name == PUBLIC_TESTS) else {
        return Err(Error::usage(format!(
            "{assignment_ref} has no public tests now. Submit your work to have it tested"
        )));
    };
    let scratch = Scratch::new()?;
    let (tests, work) = (scratch.path().join("tests.zip"), scratch.path().join("work"));
    write(&tests, &transfer::download_bytes(public, session).await?)?;
    for file in files {
        write(&work.join(&file.name), &fs::read(&file.path).map_err(|error| Error::io(&file.path, error))?)?;
    }
    let mut command = runner::command("try", checker.settings.and_then(|settings| settings.limits));
    command.arg("--as-student").args(allow_setup.then_some("--allow-setup"));
    command.args(session.is_json().then_some("--json")).arg(tests).arg(work);
    if !runner::run(command).await? {
        return Err(Error::local_file("the public tests could not be run. This says nothing about your work"));
    }
    if !session.is_json() {
        output::note("Nothing was submitted.");
    }
    Ok(())
}

/// Writes a file in the same way as a test runner does. The cluster doesn't store permissions, so a file is made
/// executable if its content starts with `#!`.
fn write(path: &Path, content: &[u8]) -> Result<()> {
    let mut options = fs::File::options();
    options.write(true).create_new(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, if content.starts_with(b"#!") { 0o755 } else { 0o644 });
    let opened = path.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| options.open(path));
    opened.and_then(|mut file| std::io::Write::write_all(&mut file, content)).map_err(|error| Error::io(path, error))
}

/// Waits a few seconds for the test result of a new submission and prints it. Does nothing unless a user is watching
/// the terminal.
///
/// Errors are ignored, because the submission itself has already succeeded.
pub async fn wait_for_result(submission: &v1::Submission, session: &Session) {
    if session.is_json() || !output::stderr_is_terminal() {
        return;
    }
    let assignment_ref = AssignmentRef::new(&submission.course_slug, &submission.assignment_slug);
    let (line, began) = (Spinner::new(false), Instant::now());
    let found = loop {
        let Ok(Some(found)) = check::get(&assignment_ref, "", submission.attempt, session).await else { break None };
        if !check::is_pending(&found) || began.elapsed() > RESULT_TIMEOUT {
            break Some(found);
        }
        line.set_message(&format!("Automatic tests: {}", check::status_text(&found)));
        tokio::time::sleep(POLL_INTERVAL).await;
    };
    line.finish();
    if let Some(found) = found {
        output::note(&format_result(&assignment_ref, &found));
    }
}

fn format_result(assignment_ref: &AssignmentRef, found: &v1::Check) -> String {
    let status = check::status_text(found);
    if check::is_pending(found) {
        return format!("\nAutomatic tests: {status}. Look later with: check show {assignment_ref}");
    }
    format!("\nAutomatic tests: {status}\n{}", check::describe(found, false)).trim_end().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn message_for_pending_check_suggests_the_show_command() {
        let assignment_ref = AssignmentRef::new("cs101", "hw1");
        let waiting = v1::Check { state: v1::CheckState::Waiting.into(), before: 2, ..Default::default() };
        let message = format_result(&assignment_ref, &waiting);
        assert!(message.contains("2 before it") && message.ends_with("check show cs101/hw1"), "{message}");
    }
}
