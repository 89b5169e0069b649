//! The `test why` subcommand, which explains a failed test.

use lectern_client::outbox::is_cluster_unavailable;
use lectern_diagnosis::{Diagnosis, SourceFile, TestQuestion, diagnose};
use lectern_features::checks::check;
use lectern_features::messages::tutor;
use lectern_proto::v1;
use lectern_session::args::AssignmentRef;
use lectern_session::{Error, Result, Session, output};
use lectern_text as text;
use serde_json::{Value, json};

use super::args::WhyArgs;
use super::last_run;
use crate::checks::failed_test;

/// The maximum number of test names in a message.
const MAX_NAMES: usize = 5;

pub async fn run(args: WhyArgs, session: &Session) -> Result<()> {
    let assignment = &args.assignment;
    let (found, files_of_run) = find_result(&args, session).await?;
    let subject =
        if files_of_run.is_some() { "your last `test run`".into() } else { format!("attempt {}", found.attempt) };
    let Some(report) = &found.report else {
        let errors = text::clean_body(&found.compiler_errors);
        let message = format!("attempt {} has no result: {}\n{errors}", found.attempt, check::status_text(&found));
        return Err(Error::usage(message.trim_end()));
    };
    let failed: Vec<&v1::TestResult> = report.tests.iter().filter(|test| !test.passed).collect();
    let Some(test) = choose(report, args.test.as_deref())? else {
        let hidden = if found.hidden_tests > 0 { " Hidden tests are not explained." } else { "" };
        return session.show(json!({"attempt": found.attempt, "test": null, "diagnosis": null}), || {
            format!("No test that you can see failed in {subject}.{hidden}")
        });
    };
    let files = match files_of_run {
        Some(files) => files,
        None => failed_test::submitted_files(assignment, found.attempt, session).await?,
    };
    let visible = failed_test::visible_output(test, report);
    if args.tutor {
        let question = TestQuestion::new(args.question.as_deref().unwrap_or_default(), &test.name, &visible, &files);
        return ask_tutor(assignment, &question, session).await;
    }
    let diagnosis = diagnose(&visible, &files);
    let names: Vec<&str> = failed.iter().map(|it| &*it.name).collect();
    let value =
        json!({"attempt": found.attempt, "test": test.name, "failed_tests": names, "diagnosis": to_json(&diagnosis)});
    let origin = if found.attempt == 0 { format!(" (in {subject})") } else { String::new() };
    session.show(value, || {
        format!("✗ {}{origin}\n\n{}", text::clean(&test.name), text::clean_body(&diagnosis.to_string()))
    })?;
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
async fn find_result(args: &WhyArgs, session: &Session) -> Result<(v1::Check, Option<Vec<SourceFile>>)> {
    let assignment = &args.assignment;
    let run = last_run::read(assignment, session).await.filter(|_| args.attempt == 0);
    let submitted = match check::get(assignment, "", args.attempt, session).await {
        Err(error) if run.is_some() && is_cluster_unavailable(&error) => None,
        other => other?,
    };
    match (submitted, run) {
        (Some(submitted), Some((run, _))) if submitted.queued_at_ms >= run.queued_at_ms => Ok((submitted, None)),
        (_, Some((run, files))) => Ok((run, Some(files))),
        (Some(submitted), None) => Ok((submitted, None)),
        (None, None) if args.attempt > 0 => {
            Err(Error::usage(format!("you have no tested attempt {} at {assignment}", args.attempt)))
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
