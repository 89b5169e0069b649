//! The `quiz` subcommands, which let a student take a quiz from the command line, one answer per command.

use lectern_client::{Code, Reason};
use lectern_frontend::features::coursework::{assignment, timed};
use lectern_frontend::features::deadlines::late_rule;
use lectern_frontend::features::json;
use lectern_frontend::features::quizzes::{quiz, quiz_json};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change as _, Error, Result, Session, input, output};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::json;

use super::args::QuizCommand;

pub async fn run(command: QuizCommand, session: &Session) -> Result<()> {
    match command {
        QuizCommand::Read(command) => quiz::read(&command, session).await,
        QuizCommand::Start { quiz, code, yes } => {
            if let Some(warning) = cost_warning(&quiz, session).await? {
                if yes || !input::is_interactive(session) {
                    output::note(&warning);
                } else if !input::confirm(&warning)? {
                    return session.show(json!({ "started": false }), || "No attempt was started.".into());
                }
            }
            start(&quiz, code, session).await
        }
        QuizCommand::Attempt { quiz, attempt } => {
            let (found, now_ms) = quiz::attempt(&quiz, attempt, "", session).await?;
            session.show(quiz_json::attempt(&found), || quiz::describe_attempt(&found, now_ms))
        }
        QuizCommand::Answer { quiz, number, answer, file, base } => {
            let typed = match file {
                Some(file) => input::read_text(&file)?.trim_end().to_owned(),
                None => answer.join(" "),
            };
            save(&quiz, number, &typed, base, session).await
        }
        QuizCommand::Finish { quiz, yes } => finish(&quiz, yes, session).await,
    }
}

/// Returns a warning if starting an attempt has a cost, such as a late penalty. Returns `None` if an attempt is in
/// progress, since resuming it is free.
async fn cost_warning(quiz: &AssignmentRef, session: &Session) -> Result<Option<String>> {
    let found = quiz::get_with_assignment(quiz, session).await?;
    let rules = found.quiz.unwrap_or_default();
    let assignment = found.assignment.filter(|assignment| assignment.mine.is_some_and(|mine| !mine.under_way));
    Ok(assignment.and_then(|assignment| late_rule::quiz_warning(&assignment, &rules, found.now_ms)))
}

async fn start(quiz: &AssignmentRef, code: Option<String>, session: &Session) -> Result<()> {
    let access_code = code.as_deref().map(input::text_or_stdin).transpose()?.unwrap_or_default().trim().to_owned();
    let started = session.call(v1::StartQuizAttemptRequest { access_code, ..quiz.request() }).await?;
    let value = json!({
        "attempt": started.attempt, "resumed": started.resumed, "ends_at": json::time(started.ends_at_ms),
        "now": json::time(Some(started.now_ms)),
    });
    session.show(value, || {
        let how = if started.resumed { "continues" } else { "has started" };
        let ends = started.ends_at_ms.map_or_else(
            || "it has no time limit".into(),
            |end| format!("it ends at {}, {}", text::time_to_the_second(end), text::relative_time(end, started.now_ms)),
        );
        format!("Attempt {} at {quiz} {how}; {ends}.\nTo see the questions: quiz attempt {quiz}", started.attempt)
    })
}

/// Returns the attempt in progress, or an error if there is none.
async fn current_attempt(quiz: &AssignmentRef, session: &Session) -> Result<v1::QuizAttempt> {
    let (latest, _) = quiz::attempt(quiz, 0, "", session).await?;
    if latest.state() == v1::QuizAttemptState::InProgress {
        return Ok(latest);
    }
    let message = format!("you have no current attempt at {quiz}; start one with `quiz start {quiz}`");
    Err(Error::refused(Code::FailedPrecondition, Reason::AttemptOver, message))
}

async fn save(quiz: &AssignmentRef, number: u32, typed: &str, base: Option<u64>, session: &Session) -> Result<()> {
    let attempt = current_attempt(quiz, session).await?;
    let Some(question) = attempt.questions.iter().find(|question| question.number == number) else {
        let message = format!("attempt {} at {quiz} has no question {number}", attempt.attempt);
        return Err(Error::refused(Code::NotFound, Reason::NotFound, message));
    };
    let answer = quiz::parse_answer(question.kind(), typed).map_err(Error::usage)?;
    if let Some(remark) = quiz::non_numeric_warning(question.kind(), typed) {
        output::note(remark);
    }
    let request = v1::SaveAnswerRequest {
        attempt: attempt.attempt,
        number,
        answer: Some(answer),
        base_revision: base.unwrap_or(question.revision),
        ..quiz.request()
    };
    let saved = session.call(request).await?;
    let value = json!({
        "attempt": attempt.attempt, "number": number, "revision": saved.revision,
        "saved_at": json::time(Some(saved.saved_at_ms)), "ends_at": json::time(saved.ends_at_ms),
    });
    session.show(value, || format!("Saved your answer to question {number} (revision {}).", saved.revision))
}

/// Stops the clock of a timed assignment.
async fn finish_timed(
    name: &AssignmentRef,
    found: &v1::Assignment,
    now_ms: i64,
    yes: bool,
    session: &Session,
) -> Result<()> {
    if timed::running_clock(found).is_none() {
        let message = format!("your time for {name} is not running");
        return Err(Error::refused(Code::FailedPrecondition, Reason::AttemptOver, message));
    }
    let warning = timed::finish_warning(found, now_ms);
    if !yes && !input::confirm_with(&warning, "Finish now?")? {
        return session.show(json!({ "finished": false }), || "Your time continues.".into());
    }

    let done = timed::Finish::new(name, found).apply(session).await?;
    session.show(quiz_json::attempt(&done), || format!("You have finished {name}."))
}

async fn finish(quiz: &AssignmentRef, yes: bool, session: &Session) -> Result<()> {
    let (details, attempt) = tokio::join!(assignment::fetch(quiz, session), current_attempt(quiz, session));
    let details = details?;
    if let Some(found) = details.assignment.filter(|it| timed::clock(it).is_some()) {
        return finish_timed(quiz, &found, details.now_ms, yes, session).await;
    }

    let attempt = attempt?;
    let not_numbers = super::not_numbers(&attempt.questions, |question| question.answer.as_ref());
    let question = format!(
        "Submit attempt {} at {quiz}? {not_numbers}You answered {} of {} questions. You can't change it afterwards.",
        attempt.attempt, attempt.questions_answered, attempt.questions_total
    );
    if !yes && !input::confirm(&question)? {
        return session.show(json!({ "finished": false }), || "Nothing was submitted. Your attempt continues.".into());
    }
    let request = v1::FinishQuizAttemptRequest { attempt: attempt.attempt, ..quiz.request() };
    let done = session.call(request).await?.attempt.unwrap_or_default();
    session.show(quiz_json::attempt(&done), || quiz::attempt_status(&done, text::now_ms()))
}
