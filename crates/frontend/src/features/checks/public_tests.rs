//! Runs an assignment's public tests on this machine, with the local runner. Tests that were fetched before also run
//! while the cluster is unreachable.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};
use std::time::Duration;

use lectern_base::platform::System;
use lectern_client::outbox::is_cluster_unavailable;
use lectern_client::{Link, LocalFile, Reason, TestObstacle};
use lectern_proto::{PUBLIC_TESTS, v1};
use prost::Message as _;
use serde_json::Value;

use crate::features::checks::{check, runner};
use crate::features::coursework::{assignment, offline, timed, transfer};
use crate::files::scratch::Scratch;
use crate::session::args::AssignmentRef;
use crate::session::{Error, Result, Session, output};

/// How long to wait for the cluster before using the saved tests.
const FETCH_TIMEOUT: Duration = Duration::from_secs(3);
/// How long a result waits for the staff's answers.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(1);
/// Answers are read for this many failed tests.
const MAX_ANSWERED_TESTS: usize = 100;
/// The `lectern-runner` flag that allows it to run the tests' `setup.sh` script.
const ALLOW_SETUP: &str = "--allow-setup";

/// A local run of the public tests, ready to start.
pub struct Run {
    command: Command,
    /// Holds the tests and the copies of the student's files.
    scratch: Scratch,
    /// The container image that the tests run in. Empty if they don't need one.
    image: String,
}

impl Run {
    /// Fetches the public tests, and copies them and the student's `files` into a temporary folder.
    pub async fn prepare(
        assignment: &AssignmentRef,
        files: Vec<LocalFile>,
        allow_setup: bool,
        session: &Session,
    ) -> Result<Self> {
        let (checker, public) = find(assignment, session).await?;
        let archive = archive(assignment, &public, session).await?;
        let scratch = Scratch::new()?;
        let (tests, work) = (scratch.path().join("tests.zip"), scratch.path().join("work"));
        let v1::CheckerSettings { limits, image, .. } = checker.settings.unwrap_or_default();
        let mut command = runner::command("try", limits);
        command.args((!image.is_empty()).then(|| format!("--image={image}")));
        command.arg("--as-student").args(allow_setup.then_some(ALLOW_SETUP)).arg(&tests).arg(&work);
        let copy = move || {
            write(&tests, &archive)?;
            files.iter().try_for_each(|file| {
                write(&work.join(&file.name), &fs::read(&file.path).map_err(|error| Error::io(&file.path, error))?)
            })
        };
        tokio::task::spawn_blocking(copy).await.map_err(|error| Error::internal(error.to_string()))??;
        Ok(Self { command, scratch, image })
    }

    /// Fails if the tests need a container image. An image can take gigabytes, so it is only downloaded if the student
    /// asks for it.
    pub fn require_no_image(&self) -> Result<()> {
        if self.image.is_empty() {
            return Ok(());
        }
        let image = &self.image;
        Err(Error::environment(format!("the tests need the image {image}; `test run --remote=false` downloads it")))
    }

    /// Runs the tests. The runner prints the result and prompts the user itself. Returns false if the tests couldn't
    /// run.
    pub async fn print(self, as_json: bool) -> Result<bool> {
        let Self { mut command, scratch: _scratch, .. } = self;
        command.args(as_json.then_some("--json"));
        runner::run(command).await
    }

    /// Runs the tests and returns their result, with traces of the failed ones. Dropping the future stops them.
    pub async fn result(self) -> Result<v1::Check> {
        let Self { mut command, scratch: _scratch, .. } = self;
        command.arg("--json").env(runner::TRACE_VARIABLE, "true");
        parse_output(&runner::capture(command).await?)
    }
}

/// Returns the assignment's checker and the file with its public tests. Fails if there are none.
pub async fn find(assignment: &AssignmentRef, session: &Session) -> Result<(v1::Checker, v1::FileRef)> {
    let checker = checker(assignment, session).await?;
    let checker = checker.ok_or_else(|| Error::usage(format!("{assignment} has no tests")))?;
    let Some(public) = checker.files.iter().find(|file| file.name == PUBLIC_TESTS).cloned() else {
        let details = Box::pin(assignment::get(assignment, session));
        if let Ok(Ok(found)) = tokio::time::timeout(FETCH_TIMEOUT, details).await {
            timed::require_started(assignment, &found)?;
        }
        let message = format!("{assignment} has no public tests now. Submit your work to have it tested");
        return Err(Error::tests_not_run(TestObstacle::NoPublicTests, message));
    };
    Ok((checker, public))
}

/// Adds the staff's answers to the failed tests of a run on this machine. The server does that for its own results.
///
/// Tests also run without a connection, so the answers are left out if they can't be read quickly.
pub async fn add_answers(found: &mut v1::Check, assignment: &AssignmentRef, session: &Session) {
    let Some(report) = &mut found.report else { return };
    let failed = report.tests.iter().filter(|test| !test.passed).take(MAX_ANSWERED_TESTS);
    let failed_tests: Vec<String> = failed.map(|test| test.name.clone()).collect();
    if failed_tests.is_empty() || is_down(session) {
        return;
    }

    let read = session.call(v1::ListTestAnswersRequest { failed_tests, ..assignment.request() });
    let Ok(Ok(mut listed)) = tokio::time::timeout(ANSWER_TIMEOUT, read).await else { return };

    // A saved run has the answers of its time.
    listed.answers.retain(|it| !report.tests.iter().any(|test| test.name == it.test && test.output.contains(&it.text)));
    lectern_proto::hint::add_answers(&mut report.tests, &listed.answers);
}

fn is_down(session: &Session) -> bool {
    matches!(*session.client().link().borrow(), Link::Retrying { .. } | Link::Down { .. })
}

/// Returns true if tests may be able to run locally. Their sandbox needs Linux, and isn't available on an SSH gate.
pub fn can_run_here() -> bool {
    System::CURRENT == System::Linux && !crate::session::guest::is_on()
}

/// Returns the assignment's checker, or its saved copy if the cluster doesn't answer.
async fn checker(assignment: &AssignmentRef, session: &Session) -> Result<Option<v1::Checker>> {
    let name = format!("checker {assignment}");
    let saved = offline::read(session, &name).await.and_then(|bytes| v1::GetCheckerResponse::decode(&*bytes).ok());
    let fetch = session.call(assignment.request::<v1::GetCheckerRequest>());
    let fetched = match saved {
        None => fetch.await?,
        Some(saved) => {
            match tokio::time::timeout(if is_down(session) { Duration::ZERO } else { FETCH_TIMEOUT }, fetch).await {
                Ok(Ok(fetched)) => fetched,
                Ok(Err(error)) if !is_cluster_unavailable(&error) => return Err(error),
                Ok(Err(_)) | Err(_) => {
                    output::note("Can't reach the server. Using the tests that were fetched earlier.");
                    return Ok(saved.checker);
                }
            }
        }
    };
    offline::save(session, &name, fetched.encode_to_vec()).await;
    Ok(fetched.checker)
}

/// Returns the zip archive of the public tests. Only downloads it if the offline copy is missing or out of date.
async fn archive(assignment: &AssignmentRef, file: &v1::FileRef, session: &Session) -> Result<Vec<u8>> {
    let name = format!("tests {assignment}");
    let saved = offline::read(session, &name).await;
    if let Some(saved) = saved.filter(|saved| blake3::hash(saved).as_bytes()[..] == file.digest[..]) {
        return Ok(saved);
    }
    let bytes = transfer::download_bytes(file, session).await?;
    offline::save(session, &name, bytes.clone()).await;
    Ok(bytes)
}

/// Writes a file in the same way as a test runner does. The cluster doesn't store permissions, so a file is made
/// executable if its content starts with `#!`.
fn write(path: &Path, content: &[u8]) -> Result<()> {
    let mut options =
        lectern_base::platform::fs::options_with_mode(if content.starts_with(b"#!") { 0o755 } else { 0o644 });
    options.write(true).create_new(true);
    let opened = path.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| options.open(path));
    opened.and_then(|mut file| std::io::Write::write_all(&mut file, content)).map_err(|error| Error::io(path, error))
}

/// Reads the result, or else the error, that `lectern-runner try --as-student --json` printed.
fn parse_output(output: &Output) -> Result<v1::Check> {
    let field = |printed: &[u8], name: &str| {
        let text = String::from_utf8_lossy(printed);
        text.lines().find_map(|line| serde_json::from_str::<Value>(line).ok()?.get(name).cloned())
    };
    if let Some(found) = field(&output.stdout, "check") {
        return Ok(check::from_json(&found));
    }

    let error = field(&output.stderr, "error").unwrap_or_default();
    let Some(message) = error["message"].as_str() else {
        return Err(Error::environment(format!("the runner stopped without a result ({})", output.status)));
    };
    // The runner is another program, which may be of any release. Each asks for approval by naming the flag.
    if error["reason"] == Reason::Usage.as_str() && message.contains(ALLOW_SETUP) {
        return Err(Error::tests_not_run(TestObstacle::SetupNotApproved, message));
    }
    Err(Error::environment(message))
}

#[cfg(test)]
mod tests {
    use std::process::ExitStatus;

    use super::*;

    fn parse_error(stderr: &str) -> Error {
        let output = Output { status: ExitStatus::default(), stdout: Vec::new(), stderr: stderr.into() };
        parse_output(&output).unwrap_err()
    }

    #[test]
    fn runner_error_is_read_from_stderr() {
        assert_eq!(parse_error("a warning\n{\"error\":{\"message\":\"no sandbox\"}}\n").to_string(), "no sandbox");
        assert!(parse_error("killed").to_string().contains("without a result"));
    }

    #[test]
    fn only_a_usage_error_asks_for_approval() {
        let asked = parse_error(r#"{"error":{"reason":"USAGE","message":"approve it with --allow-setup"}}"#);
        assert_eq!(asked.test_obstacle(), Some(TestObstacle::SetupNotApproved));

        let failed = parse_error(r#"{"error":{"reason":"LOCAL_FILE","message":"it failed despite --allow-setup"}}"#);
        assert_eq!(failed.test_obstacle(), None);
    }
}
