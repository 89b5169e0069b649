//! The `test why` subcommand, which explains a failed test.

use std::time::Duration;

use lectern_client::outbox::is_cluster_unavailable;
use lectern_diagnosis::trace::Trace;
use lectern_diagnosis::{Diagnosis, SourceFile, TestQuestion, diagnose_run, split_hint};
use lectern_frontend::features::checks::{check, public_tests};
use lectern_frontend::features::messages::tutor;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Result, Session, output};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::{Value, json};

use super::args::{FailedTestArgs, WhyArgs};
use super::last_run;
use super::trace::{self, QUESTION_TIMEOUT, Traced};
use crate::checks::failed_test;

/// The maximum number of test names in a message.
const MAX_NAMES: usize = 5;
const LAST_RUN: &str = "your last `test run`";

/// A failed test of an attempt or of the last `test run`, with the files that were tested.
pub struct FailedResult {
    /// The attempt's number, or 0 for a `test run`.
    pub attempt: u32,
    pub test: v1::TestResult,
    report: v1::CheckReport,
    files: Vec<SourceFile>,
}

impl FailedResult {
    /// Finds the named test, or else the first failed one. If none failed, says so and returns `None`. The JSON then has
    /// a null in the field `subject`.
    pub async fn find(args: &FailedTestArgs, subject: &str, session: &Session) -> Result<Option<Self>> {
        let (found, files_of_run) = find_result(&args.assignment, args.attempt, session).await?;
        let origin = if files_of_run.is_some() { LAST_RUN.into() } else { format!("attempt {}", found.attempt) };
        let Some(report) = &found.report else {
            let status = check::status_text(&found);
            let state = if found.unreadable { status } else { format!("no result: {status}") };
            let message = format!("{origin} has {state}\n{}", check::describe(&found, false));
            return Err(Error::usage(message.trim_end()));
        };

        let Some(test) = choose(report, args.test.as_deref())? else {
            let hidden = if found.hidden_tests > 0 { " Hidden tests are not explained." } else { "" };
            session.show(json!({"attempt": found.attempt, "test": null, subject: null}), || {
                format!("No test that you can see failed in {origin}.{hidden}")
            })?;
            return Ok(None);
        };

        let files = match files_of_run {
            Some(files) => files,
            None => failed_test::submitted_files(&args.assignment, found.attempt, session).await?,
        };
        Ok(Some(Self { attempt: found.attempt, test: test.clone(), report: report.clone(), files }))
    }

    /// Returns the line that names the test.
    pub fn heading(&self) -> String {
        let origin = if self.attempt == 0 { format!(" (in {LAST_RUN})") } else { String::new() };
        format!("✗ {}{origin}", text::clean(&self.test.name))
    }

    /// Returns the test's trace without running anything. An attempt has that of the last `test run` on the same files.
    async fn recorded_trace(&self, assignment: &AssignmentRef, session: &Session) -> Option<Trace> {
        if self.attempt == 0 {
            return Trace::parse(&self.test.trace).ok();
        }

        let (run, files) = last_run::read(assignment, session).await?;
        if !files.iter().all(|file| self.files.contains(file)) {
            return None;
        }
        // A graded test can have a public test's name, but other values.
        let is_same = |it: &v1::TestResult| {
            it.name == self.test.name && split_hint(&it.output).1 == split_hint(&self.test.output).1
        };
        Trace::parse(&run.report?.tests.into_iter().find(is_same)?.trace).ok()
    }

    /// Returns the files with the test's trace. An attempt is traced now, for at most `timeout`.
    pub async fn trace(&self, assignment: &AssignmentRef, timeout: Duration, session: &Session) -> Traced {
        let trace = match self.attempt {
            0 => trace::of_run(&self.test, &self.report),
            attempt => trace::of_attempt(assignment, attempt, &self.test, &self.files, timeout, session).await,
        };
        Traced { files: self.files.clone(), trace }
    }
}

pub async fn run(args: WhyArgs, session: &Session) -> Result<()> {
    let assignment = &args.failed.assignment;
    let Some(found) = FailedResult::find(&args.failed, "diagnosis", session).await? else { return Ok(()) };
    let FailedResult { test, report, files, .. } = &found;

    let visible = failed_test::visible_output(test, report);
    if args.tutor {
        let traced = found.trace(assignment, QUESTION_TIMEOUT, session).await;
        let question = traced.question(args.question.as_deref().unwrap_or_default(), &test.name, &visible);
        return ask_tutor(assignment, &question, session).await;
    }

    let recorded = found.recorded_trace(assignment, session).await;
    let diagnosis = diagnose_run(&visible, files, recorded.as_ref());
    let failed: Vec<&v1::TestResult> = report.tests.iter().filter(|test| !test.passed).collect();
    let names: Vec<&str> = failed.iter().map(|it| &*it.name).collect();
    let value =
        json!({"attempt": found.attempt, "test": test.name, "failed_tests": names, "diagnosis": to_json(&diagnosis)});
    session.show(value, || format!("{}\n\n{}", found.heading(), diagnosis))?;
    if !session.is_json() {
        let others = list(failed.iter().copied().filter(|it| it.name != test.name));
        let others =
            if others.is_empty() { others } else { format!("Also failed: {others}. Add a name to explain one.\n") };
        output::note(&format!("\n{others}Nothing was sent. To ask the tutor about your code, add --tutor."));
    }
    Ok(())
}

/// Returns the named attempt's result, or else the newer of the latest attempt and the last `test run`. A run comes
/// with its files, and has the attempt number 0.
async fn find_result(
    assignment: &AssignmentRef,
    attempt: u32,
    session: &Session,
) -> Result<(v1::Check, Option<Vec<SourceFile>>)> {
    let run = last_run::read(assignment, session).await.filter(|_| attempt == 0);
    let submitted = match check::get(assignment, "", attempt, session).await {
        Err(error) if run.is_some() && is_cluster_unavailable(&error) => None,
        other => other?,
    };
    match (submitted, run) {
        (Some(submitted), Some((run, _))) if submitted.queued_at_ms >= run.queued_at_ms => Ok((submitted, None)),
        (_, Some((mut run, files))) => {
            public_tests::add_answers(&mut run, assignment, session).await;
            Ok((run, Some(files)))
        }
        (Some(submitted), None) => Ok((submitted, None)),
        (None, None) if attempt > 0 => {
            Err(Error::usage(format!("you have no tested attempt {attempt} at {assignment}")))
        }
        (None, None) => Err(Error::usage(format!(
            "you have no test result for {assignment}. If it has tests, use `test run` or submit first"
        ))),
    }
}

/// Returns the failed test that matches `name`. Without a name, returns the first failed test, if any.
fn choose<'a>(report: &'a v1::CheckReport, name: Option<&str>) -> Result<Option<&'a v1::TestResult>> {
    let failed = || report.tests.iter().filter(|test| !test.passed);
    let Some(name) = name else { return Ok(failed().next()) };
    let lower = name.to_lowercase();
    let matches = |test: &&v1::TestResult| test.name.to_lowercase().contains(&lower);
    let exact = report.tests.iter().find(|test| test.name == name);
    match exact.or_else(|| failed().find(matches)).or_else(|| report.tests.iter().find(matches)) {
        Some(test) if test.passed => Err(Error::usage(format!("the test \"{}\" passed", text::clean(&test.name)))),
        Some(test) => Ok(Some(test)),
        None if failed().next().is_none() => {
            Err(Error::usage(format!("you can see no test \"{name}\", and none failed")))
        }
        None => Err(Error::usage(format!("you can see no test \"{name}\"; these failed: {}", list(failed())))),
    }
}

fn list<'a>(tests: impl Iterator<Item = &'a v1::TestResult>) -> String {
    let names: Vec<String> = tests.map(|test| format!("\"{}\"", text::clean(&test.name))).collect();
    match names.len().saturating_sub(MAX_NAMES) {
        0 => names.join(", "),
        more => format!("{} and {more} more", names[..MAX_NAMES].join(", ")),
    }
}

async fn ask_tutor(assignment: &AssignmentRef, question: &TestQuestion, session: &Session) -> Result<()> {
    output::note(&failed_test::describe_sending(question, v1::AskedOf::Tutor));
    let request = failed_test::to_request(assignment, question, v1::AskedOf::Tutor);
    let number = session.call(request).await?.thread.unwrap_or_default().number;
    let answered = tutor::stream_answer(&assignment.course, number, session).await;
    if answered.is_err() || !session.is_json() {
        output::note(&format!("To continue: lectern-student ask {assignment} --tutor --thread {number} QUESTION"));
    }
    answered
}

fn to_json(diagnosis: &Diagnosis) -> Value {
    let lines: Vec<Value> =
        diagnosis.lines.iter().map(|line| json!({"file": line.file, "line": line.number, "text": line.text})).collect();
    json!({
        "cause": diagnosis.cause.name(), "summary": diagnosis.summary, "evidence": diagnosis.evidence,
        "explanation": diagnosis.explanation, "lines": lines, "question": diagnosis.question, "hint": diagnosis.hint,
        "trace": diagnosis.trace.lines().collect::<Vec<_>>(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failed_test_can_be_chosen_by_partial_name() {
        let test = |name: &str, passed| v1::TestResult { name: name.into(), passed, ..Default::default() };
        let tests = vec![test("change: one", true), test("minutes", false), test("change: two", false)];
        let report = v1::CheckReport { tests, ..Default::default() };
        let chosen = |name| choose(&report, name).map(|test| test.unwrap().name.clone()).map_err(|it| it.to_string());
        assert_eq!([chosen(None).unwrap(), chosen(Some("CHANGE")).unwrap()], ["minutes", "change: two"]);
        assert!(chosen(Some("change: one")).unwrap_err().contains("passed"));
        assert!(chosen(Some("secret")).unwrap_err().contains("these failed: \"minutes\", \"change: two\""));
    }
}
