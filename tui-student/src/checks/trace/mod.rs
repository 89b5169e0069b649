//! The trace of a failed test: what the student's Python code did, step by step.
//!
//! A run of the public tests brings its traces along. A submitted attempt has none, so its files run through the public
//! tests on this machine.

pub mod command;
pub mod screen;
#[cfg(test)]
pub mod tests;
mod view;

use std::time::Duration;

use lectern_client::{LocalFile, TestObstacle};
use lectern_diagnosis::trace::{End, Kind, NoTrace, Trace};
use lectern_diagnosis::{SourceFile, TestQuestion};
use lectern_frontend::features::checks::public_tests::{self, Run};
use lectern_frontend::features::coursework::{submission, transfer};
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;
use lectern_tui_kit::subject::FailedTest;

use super::TestedFiles;
use crate::ui::in_background;

/// How long a question waits for the trace of a submitted attempt.
pub const QUESTION_TIMEOUT: Duration = Duration::from_secs(5);
/// The maximum size of an attempt that is downloaded for a trace.
const MAX_ATTEMPT_BYTES: u64 = 10 << 20;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Untraced {
    /// The run has none for this test.
    #[error(transparent)]
    Missing(#[from] NoTrace),
    /// The test of a submitted attempt is not among the public ones.
    #[error("this test has no trace, because only public tests are traced")]
    NotPublic,
    /// The test of a submitted attempt doesn't fail again.
    #[error("this test has no trace, because it passes on this machine")]
    Passes,
    /// The public tests don't run on this machine.
    #[error("this attempt can't be traced on this machine: {0}. Run the public tests on the server to get a trace")]
    NotRun(String),
}

/// The files that a test failed on, and what they did.
#[derive(Clone, Debug, PartialEq)]
pub struct Traced {
    pub files: Vec<SourceFile>,
    pub trace: std::result::Result<Trace, Untraced>,
}

impl Traced {
    /// Builds the question about the test, with the trace's summary if there is one.
    pub fn question(&self, words: &str, test: &str, output: &str) -> TestQuestion {
        match &self.trace {
            Ok(trace) => TestQuestion::traced(words, test, output, &self.files, trace),
            Err(_) => TestQuestion::new(words, test, output, &self.files),
        }
    }
}

/// The files and the trace of a failed test.
#[derive(Clone, Debug, PartialEq)]
pub struct TracedTest {
    files: TestedFiles,
    test: v1::TestResult,
    report: v1::CheckReport,
    timeout: Duration,
}

impl TracedTest {
    /// Creates the query, which waits as long as the tests take.
    pub fn of(failed: &FailedTest) -> Self {
        let FailedTest { test, report, .. } = failed.clone();
        Self { files: TestedFiles::of(failed), test, report, timeout: Duration::MAX }
    }

    /// Creates the query for a question, which goes without a trace rather than wait for one.
    pub fn for_question(failed: &FailedTest) -> Self {
        Self { timeout: QUESTION_TIMEOUT, ..Self::of(failed) }
    }
}

impl Query for TracedTest {
    type Output = Traced;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Traced> {
        let TestedFiles { assignment_ref, attempt, folder } = &self.files;
        let files = self.files.run(session).await?;
        let trace = match folder {
            Some(_) => of_run(&self.test, &self.report),
            None => of_attempt(assignment_ref, *attempt, &self.test, &files, self.timeout, session).await,
        };
        Ok(Traced { files, trace })
    }
}

/// Returns the trace of a failed test in a run of the public tests.
pub fn of_run(test: &v1::TestResult, report: &v1::CheckReport) -> std::result::Result<Trace, Untraced> {
    if test.trace.is_empty() && report.tests.iter().any(|other| !other.trace.is_empty()) {
        return Err(NoTrace::TooManyFailures.into());
    }
    Ok(Trace::parse(&test.trace)?)
}

/// Traces a failed test of a submitted attempt. It sends nothing, and uses none of the student's runs on the server.
pub async fn of_attempt(
    assignment: &AssignmentRef,
    attempt: u32,
    test: &v1::TestResult,
    files: &[SourceFile],
    timeout: Duration,
    session: &Session,
) -> std::result::Result<Trace, Untraced> {
    if !files.iter().any(|file| file.name.rsplit_once('.').is_some_and(|(_, extension)| extension == "py")) {
        return Err(NoTrace::OtherLanguage.into());
    }

    let check = match tokio::time::timeout(timeout, Box::pin(test_attempt(assignment, attempt, session))).await {
        Ok(Ok(check)) => check,
        Ok(Err(Error::TestsNotRun { obstacle: TestObstacle::NoPublicTests, .. })) => return Err(Untraced::NotPublic),
        Ok(Err(error)) => return Err(Untraced::NotRun(error.to_string().trim_end_matches('.').into())),
        Err(_) => return Err(Untraced::NotRun("the tests take too long".into())),
    };
    let Some(report) = check.report else {
        return Err(Untraced::NotRun(check.failure.lines().next().unwrap_or_default().trim_end_matches('.').into()));
    };

    let namesakes = || report.tests.iter().filter(|public| public.name == test.name);
    match namesakes().find(|public| !public.passed) {
        Some(public) => of_run(public, &report),
        None if namesakes().next().is_some() => Err(Untraced::Passes),
        None => Err(Untraced::NotPublic),
    }
}

/// Runs the public tests on an attempt's files, on this machine.
async fn test_attempt(assignment: &AssignmentRef, attempt: u32, session: &Session) -> Result<v1::Check> {
    public_tests::find(assignment, session).await?;
    if !public_tests::can_run_here() {
        return Err(Error::environment("the tests need a Linux computer of your own"));
    }

    let submitted = submission::get(assignment, "", attempt, session).await?.files;
    if submitted.iter().map(|file| file.size).fold(0, u64::saturating_add) > MAX_ATTEMPT_BYTES {
        return Err(Error::environment(format!("it has more than {} MiB", MAX_ATTEMPT_BYTES >> 20)));
    }

    let scratch = Scratch::new()?;
    let mut files = Vec::new();
    for (index, file) in submitted.iter().enumerate() {
        // The name becomes a path on this machine.
        if !std::path::Path::new(&file.name).components().all(|part| matches!(part, std::path::Component::Normal(_))) {
            return Err(Error::local_file(format!("`{}` is no path within a folder", file.name)));
        }
        let path = scratch.path().join(index.to_string());
        files.push(LocalFile { path: path.clone(), name: file.name.clone() });
        let bytes = transfer::download_bytes(file, session).await?;
        in_background(move || std::fs::write(&path, bytes).map_err(|error| Error::io(&path, error))).await?;
    }

    let run = Run::prepare(assignment, files, false, session).await?;
    run.require_no_image()?;
    run.result().await
}

/// Says what is wrong at the trace's focus.
fn describe_focus(trace: &Trace) -> &'static str {
    let step = &trace.steps[trace.focus];
    match trace.end {
        End::Crashed => "Your code crashed here.",
        End::Stopped => "Your code ran too long or built a huge value, and was stopped here.",
        End::Finished if step.kind == Kind::Return => "The test failed after this result.",
        End::Finished if step.output.is_empty() => "Your code ended here, without the expected result.",
        End::Finished => "The wrong output appeared here.",
    }
}

/// Returns the text of one of the trace's files, safe to draw and with spaces for tabs.
fn file_text(trace: &Trace, index: usize, files: &[SourceFile]) -> String {
    let file = files.iter().find(|file| file.name == trace.files[index]);
    file.map_or_default(|file| lectern_frontend::text::clean_body(&file.text).replace('\t', "    "))
}

/// Writes the reason for a missing trace as a sentence.
pub fn sentence(reason: &Untraced) -> String {
    let reason = lectern_frontend::text::clean(&reason.to_string());
    let mut letters = reason.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).chain(['.']).collect()
}
