//! The `test run` subcommand. It runs the public tests on this machine, or on the server if they can't run here.

use std::io::IsTerminal as _;
use std::path::{Path, PathBuf};

use lectern_client::{Code, LocalFile, Reason, TestObstacle};
use lectern_diagnosis::{SourceFile, diagnose_run};
use lectern_frontend::features::checks::public_tests::Run;
use lectern_frontend::features::checks::remote_tests::RemoteRun;
use lectern_frontend::features::checks::{check, public_tests, remote_tests};
use lectern_frontend::features::coursework::folder::FolderArgs;
use lectern_frontend::features::coursework::{assignment, folder, starter};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::progress::Spinner;
use lectern_frontend::session::{Error, Result, Session, guest, output};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::{Value, json};

use super::args::RunArgs;
use super::{last_run, trace};
use crate::checks::failed_test;
use crate::ui::piped::{Content, Piped, content_root};

/// The work that a run tests.
struct Tested<'a> {
    assignment: &'a AssignmentRef,
    sources: Vec<SourceFile>,
    args: &'a RunArgs,
}

pub async fn run(args: RunArgs, session: &Session) -> Result<()> {
    let is_piped = args.name.is_some() || guest::is_on() || args.paths == [Path::new("-")];
    let (assignment, files, _input) = if is_piped {
        let (assignment, files, input) = read_work(&args, session).await?;
        (assignment, files, Some(input))
    } else {
        let (assignment, files) = find_work(args.assignment.clone(), &args.paths, &args.folder, session)?;
        (assignment, files, None)
    };
    let tested = Tested { assignment: &assignment, sources: failed_test::read_files(&files), args: &args };
    if args.remote.unwrap_or_else(|| !public_tests::can_run_here()) {
        public_tests::find(&assignment, session).await?;
        let remote = RemoteRun::begin(&assignment, files.clone(), session).await?;
        return run_remotely(&remote, &tested, session).await;
    }
    let prepare = || Run::prepare(&assignment, files.clone(), args.allow_setup, session);
    let run = prepare().await?;
    let local = match run.require_no_image() {
        Err(error) if args.remote.is_none() => Err(error),
        _ => run.result().await,
    };
    let problem = match &local {
        Ok(found) if found.report.is_some() => None,
        Ok(found) => Some(found.failure.lines().next().unwrap_or_default().to_owned()),
        Err(error) => Some(error.to_string()),
    };
    let obstacle = local.as_ref().err().and_then(Error::test_obstacle);
    if let Some(problem) = problem.filter(|_| args.remote.is_none()) {
        match RemoteRun::begin(&assignment, files.clone(), session).await {
            Ok(remote) => {
                note(&format!("Not run on this machine: {}.", problem.trim_end_matches('.')), session);
                return run_remotely(&remote, &tested, session).await;
            }
            // The tests can't run on the server or locally. The local error only says that `lectern-runner` isn't
            // installed, so return the server's error, which is more useful to the student.
            Err(error) if obstacle == Some(TestObstacle::NoRunner) => return Err(error),
            Err(error) => note(&format!("The tests can't run on the server: {error}."), session),
        }
    }
    match local {
        // The tests' setup script needs approval. Run again and let the runner show the script and ask for consent.
        Err(Error::TestsNotRun { obstacle: TestObstacle::SetupNotApproved, .. }) if !args.exit_code => {
            if !prepare().await?.print(session.is_json()).await? {
                return Err(not_run());
            }
            note("Nothing was submitted.", session);
            Ok(())
        }
        local => {
            let mut found = local?;
            public_tests::add_answers(&mut found, &assignment, session).await;
            show(&found, Value::Null, "Nothing was submitted.", &tested, session).await
        }
    }
}

/// Sends the files to the server for testing and prints the result. Ctrl-C cancels the run and deletes it.
async fn run_remotely(remote: &RemoteRun, tested: &Tested<'_>, session: &Session) -> Result<()> {
    let files = text::count(tested.sources.len(), "file", "files");
    note(&format!("Sending {files} to the server for testing.\n{}", remote_tests::PRIVACY), session);
    let line = Spinner::new(session.is_json());
    let on_wait = |found: &v1::Check| line.set_message(&format!("Autograder: {}", check::status_text(found)));
    let finished = tokio::select! {
        finished = remote.finish(session, on_wait) => finished,
        Ok(()) = tokio::signal::ctrl_c() => {
            Err(Error::refused(Code::Cancelled, Reason::Cancelled, "the run was cancelled, and nothing was submitted"))
        }
    };
    line.finish();
    if finished.is_err() {
        remote.cancel(session).await;
    }
    let run = finished.map_err(|error| error.with_advice("nothing was submitted; try again later"))?;
    let quota = json!({ "runs_left": run.runs_left, "runs_per_day": run.runs_per_day });
    let closing = format!("Nothing was submitted. You have {}.", remote_tests::runs_left(&run));
    show(&run.check.unwrap_or_default(), quota, &closing, tested, session).await
}

/// Prints the test results. Returns an error if the tests didn't run, or if a test failed and `--exit-code` was given.
async fn show(found: &v1::Check, quota: Value, closing: &str, tested: &Tested<'_>, session: &Session) -> Result<()> {
    let to_json = if tested.args.trace { check::to_json_with_traces } else { check::to_json };
    let mut value = json!({ "check": to_json(found) });
    if !quota.is_null() {
        value["remote"] = quota;
    }
    session.show(value, || format!("Autograder: {}\n{}", check::status_text(found), check::describe(found, false)))?;
    note(closing, session);
    let report = found.report.as_ref().ok_or_else(not_run)?;
    last_run::save(tested.assignment, found, &tested.sources, session).await;
    if let Some(test) = report.tests.iter().find(|test| !test.passed) {
        let traced = trace::of_run(test, report);
        if tested.args.trace && !session.is_json() {
            let steps = traced.as_ref().map_or_else(trace::sentence, |it| trace::command::format(it, &tested.sources));
            output::show(false, json!({}), || format!("\n✗ {}\n\n{steps}", text::clean(&test.name)));
        }

        // An ssh gate keeps nothing for a later `test why`.
        if guest::is_on() {
            let diagnosis =
                diagnose_run(&failed_test::visible_output(test, report), &tested.sources, traced.as_ref().ok());
            note(&text::clean_body(&format!("\nWhy \"{}\" failed:\n\n{diagnosis}", test.name)), session);
        } else {
            note(&format!("To find the cause: test why {}", tested.assignment), session);
            if traced.is_ok() && !tested.args.trace {
                note(&format!("To see what your code did: test trace {}", tested.assignment), session);
            }
        }
    }
    if tested.args.exit_code && check::is_failing(&check::summarise(report)) {
        return Err(Error::refused(Code::FailedPrecondition, Reason::TestsFailed, "some tests failed"));
    }
    Ok(())
}

fn not_run() -> Error {
    Error::environment("the public tests could not be run. This doesn't mean that your work is wrong")
}

fn note(message: &str, session: &Session) {
    if !session.is_json() {
        output::note(message);
    }
}

/// Reads the student's work from standard input, as `submit` does. The work is stored in temporary files, which exist
/// until the returned `Piped` is dropped.
async fn read_work(args: &RunArgs, session: &Session) -> Result<(AssignmentRef, Vec<LocalFile>, Piped)> {
    let named = args.assignment.clone().ok_or_else(|| Error::usage("name the assignment, such as cs101/hw3"))?;
    if std::io::stdin().is_terminal() {
        return Err(Error::usage(format!("send your work as input: test run {named} --name FILE < FILE")));
    }
    let input = Piped::read("test run", &named)?;
    let found = assignment::get(&named, session).await?;
    let settings = found.settings.clone().unwrap_or_default();
    let content = match input.content(args.name.as_deref(), &found.slug, &settings)? {
        Content::Text(_) => input.content(Some(failed_test::TEXT_FILE), &found.slug, &settings)?,
        other => other,
    };
    let files = match content {
        Content::File(file) => vec![file],
        Content::Folder(path) => folder::collect_directory(&content_root(&path)?, &[], &args.folder, session)?,
        Content::Text(_) => Vec::new(),
    };
    Ok((named, files, input))
}

/// Finds the assignment, and the files that `submit` would send.
pub fn find_work(
    named: Option<AssignmentRef>,
    paths: &[PathBuf],
    args: &FolderArgs,
    session: &Session,
) -> Result<(AssignmentRef, Vec<LocalFile>)> {
    let here = std::env::current_dir().map_err(|error| Error::io(".", error))?;
    let started = match (&named, paths) {
        (_, []) => starter::find(&here)?,
        (Some(named), [path]) => starter::at(path, named)?,
        _ => None,
    };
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
