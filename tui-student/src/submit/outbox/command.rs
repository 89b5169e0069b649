//! The `outbox list`, `send` and `discard` subcommands, and automatic sending of queued work once the cluster is
//! reachable.

use lectern_client::outbox::{Outbox, Queued, is_cluster_unavailable, should_queue};
use lectern_client::{Code, NewSubmission, Reason, SubmitOutcome};
use lectern_frontend::features::coursework::{submission, transfer};
use lectern_frontend::features::deadlines::lateness;
use lectern_frontend::features::json;
use lectern_frontend::session::progress::Bar;
use lectern_frontend::session::{Error, Result, Session, output};
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_frontend::text::{self as text, format};
use serde_json::{Value, json};

use super::args::OutboxCommand;
use super::must_stop;
use super::open;
use crate::submit::delivered::{Attempt, Delivered};
use crate::ui::labels;

const HOW_IT_IS_SENT: &str = "To have it sent as soon as possible, open `lectern-student` and leave it open. Your next \
                              command also tries.";

pub async fn run(command: OutboxCommand, session: &Session) -> Result<()> {
    let outbox = open(session);
    match command {
        OutboxCommand::List => list(&outbox, session),
        OutboxCommand::Send { id } => {
            let items = match id {
                Some(id) => vec![outbox.requeue(&outbox.find(&id)?)?],
                None => outbox.list()?.into_iter().filter(|item| outbox.is_own(item)).collect(),
            };
            send(&outbox, &items, session).await
        }
        OutboxCommand::Discard { id } => {
            let item = outbox.find(&id)?;
            outbox.discard(&item)?;
            session
                .show(json!({ "discarded": id }), || format!("Deleted. {} was not submitted.", assignment_label(&item)))
        }
    }
}

/// Queues work that couldn't be submitted, and returns the error to show the user.
pub async fn queue(work: &NewSubmission, cause: Error, session: &Session) -> Error {
    let outbox = open(session);
    let queued = outbox.queue(work, &cause).await;
    if !session.is_json() && queued.as_ref().is_ok_and(|item| !outbox.ahead_of(work, Some(item)).is_empty()) {
        output::note(super::OLDER_VERSION_QUEUED);
    }

    match queued {
        // Scripts know this refusal by its reason and its exit code.
        Ok(item) if cause.is_refused_for(Reason::DisksFull) => {
            Error::refused(Code::ResourceExhausted, Reason::DisksFull, queued_message(&cause, &item.id))
        }
        Ok(item) => Error::Queued(queued_message(&cause, &item.id)),
        // Queueing failed too. Warn about that, but return the original error, which matters more.
        Err(queue_error) => {
            output::note(&format!("warning: your work could not be queued either: {queue_error}"));
            cause
        }
    }
}

fn queued_message(cause: &Error, id: &str) -> String {
    let time = if cause.is_refused_for(Reason::DisksFull) {
        "The time that counts is already set. It is kept for at least an hour."
    } else {
        "The time that counts is when the server gets it. If the server itself is down at your due date, that date moves \
         until a minute after it is back."
    };
    format!("NOT submitted: {}\nYour work is queued on this machine as {id}. {HOW_IT_IS_SENT}\n{time}", describe(cause))
}

/// Says why work isn't submitted. If it is sent again by itself, this leaves out the server's advice to try again.
fn describe(cause: &Error) -> String {
    match cause {
        Error::OutcomeUnknown { .. } => {
            "no receipt came in time. If the server has this work after all, sending it again adds no attempt.".into()
        }
        _ if should_queue(cause) && !cause.has_reason(Reason::Unreachable) => {
            format!("{}.", labels::obstacle(cause.reason()))
        }
        _ => cause.to_string(),
    }
}

/// Saves the receipt of an item that was sent. Like `sent`, it returns `None` if another program has the item.
async fn record(sent: Result<Option<SubmitOutcome>>, session: &Session) -> Result<Option<Delivered>> {
    let Some(outcome) = sent? else { return Ok(None) };
    Delivered::record(outcome, session).await.map(Some)
}

/// Sends any older queued work for the same assignment as `work`. Call this before submitting `work`, so that the older
/// work doesn't become the latest attempt. If `work` itself is already queued, returns its outbox item.
///
/// Refused items are reported and stay queued. Fails only if the cluster is unreachable, or the user must choose.
pub async fn send_earlier(work: &NewSubmission, session: &Session) -> Result<Option<Queued>> {
    let outbox = open(session);
    let already_queued = outbox.requeue_if_present(work).await.unwrap_or_else(|error| {
        output::note(&format!("warning: the queue can't be read, so queued work is not sent: {error}"));
        None
    });
    for item in outbox.ahead_of(work, already_queued.as_ref()) {
        match outbox.making_way_for(already_queued.as_ref()).send_when_unlocked(session.client(), &item, &|_| {}).await
        {
            Err(error) if must_stop(&error) => return Err(error),
            sent => report_outcome(&item, &record(sent, session).await, session),
        }
    }
    Ok(already_queued)
}

/// Submits an outbox item with a progress bar. Used when the user submits work that is already queued.
pub async fn submit(item: &Queued, session: &Session) -> Result<SubmitOutcome> {
    let bar = Bar::new("Reading", session.is_json());
    let on_stage = transfer::progress_callback(&bar, session.is_json());
    let sent = open(session).send_when_unlocked(session.client(), item, &on_stage).await;
    bar.finish();
    sent?.ok_or_else(|| {
        let label = assignment_label(item);
        Error::rejected(Reason::WrongState, format!(
            "another program is submitting the same work, or has submitted it; `submission list {label}` shows your \
             submissions"
        ))
    })
}

/// Sends queued work after a command has reached the cluster.
pub async fn send_waiting(session: &Session) {
    let outbox = open(session);
    // Ignore a corrupt outbox, since the user's command has already finished. `outbox list` reports the error.
    for item in outbox.list().unwrap_or_default() {
        if outbox.can_auto_send(&item) {
            let sent = record(outbox.send(session.client(), &item, &|_| {}).await, session).await;
            report_outcome(&item, &sent, session);
            if sent.is_err_and(|error| is_cluster_unavailable(&error)) {
                return;
            }
        }
    }
}

/// Prints the outcome of sending an item as a note, separate from the command's output. Prints nothing in JSON mode.
fn report_outcome(item: &Queued, sent: &Result<Option<Delivered>>, session: &Session) {
    if session.is_json() {
        return;
    }
    match sent {
        Ok(None) => {}
        Ok(Some(outcome)) => output::note(&sent_message(item, outcome)),
        Err(error) => output::note(&still_queued_message(item, error)),
    }
}

fn still_queued_message(item: &Queued, error: &Error) -> String {
    if error.is_refused_for(Reason::OlderVersion) {
        return format!("{}: {error}.", assignment_label(item));
    }
    format!("{} is still queued and NOT submitted: {}", assignment_label(item), describe(error))
}

/// The results of `outbox send`.
#[derive(Default)]
struct SendReport {
    sent: Vec<Value>,
    lines: Vec<String>,
    /// The last failure, which determines the exit code.
    failed: Option<Error>,
}

impl SendReport {
    /// Adds the result of sending an item to the report. A failure gets its own line in the report only if several
    /// items are being sent.
    fn add(&mut self, item: &Queued, result: Result<Option<Delivered>>, is_one_of_several: bool) {
        let label = assignment_label(item);
        match result {
            Ok(Some(outcome)) => {
                self.lines.push(sent_message(item, &outcome));
                self.sent.push(sent_json(item, &outcome));
                if matches!(outcome, Delivered::LateWork(_)) {
                    self.failed = Some(Error::PastLockDate(format!("{label} is NOT submitted")));
                }
            }
            Ok(None) => self.lines.push(format!("Another program is submitting {label}.")),
            Err(error) if error.is_refused_for(Reason::OlderVersion) => {
                self.lines.push(still_queued_message(item, &error));
            }
            Err(error) => {
                if is_one_of_several {
                    self.lines.push(still_queued_message(item, &error));
                }
                self.failed = Some(error);
            }
        }
    }
}

async fn send(outbox: &Outbox, items: &[Queued], session: &Session) -> Result<()> {
    session.require_token()?;
    let mut report = SendReport::default();
    for item in items {
        let result = record(outbox.send(session.client(), item, &|_| {}).await, session).await;
        let unreachable = result.as_ref().is_err_and(is_cluster_unavailable);
        report.add(item, result, items.len() > 1);
        if unreachable {
            break;
        }
    }
    let SendReport { sent, mut lines, failed } = report;
    if lines.is_empty() && failed.is_none() {
        lines.push("You have no queued work. To see everything in the queue: outbox list".into());
    }
    session.show(json::list("sent", sent), || lines.join("\n"))?;
    failed.map_or(Ok(()), Err)
}

fn list(outbox: &Outbox, session: &Session) -> Result<()> {
    let items = outbox.list()?;
    session.show(json::list("queued", items.iter().map(|item| item_json(item, outbox)).collect()), || {
        let rows = items.iter().map(|item| {
            let contents = if item.files.is_empty() { "text".into() } else { item.files.join(", ") };
            let owner = if outbox.is_own(item) { "you".into() } else { item.owner.clone() };
            vec![
                item.id.clone(),
                assignment_label(item),
                contents,
                owner,
                text::time(item.queued_at_ms),
                status_text(item, outbox),
            ]
        });
        let columns = [keep("id"), keep("assignment"), cut("what"), cut("whose"), spare("queued"), keep("state")];
        let table = text::table(&columns, rows, "Nothing is queued.");
        if items.is_empty() { table } else { format!("{table}\nQueued work is NOT submitted.") }
    })
}

fn status_text(item: &Queued, outbox: &Outbox) -> String {
    match &item.problem {
        Some(problem) => format!("NOT submitted: {}", text::clean(problem)),
        None if outbox.can_auto_send(item) => "NOT submitted: sent when the server is back".into(),
        None if outbox.is_own(item) => {
            "may be submitted already: check `submission list`, then send or discard it".into()
        }
        None => "NOT submitted: queued with another account. `outbox send ID` submits it with yours".into(),
    }
}

fn assignment_label(item: &Queued) -> String {
    format!("{}/{}", item.course, item.assignment)
}

fn sent_message(item: &Queued, delivered: &Delivered) -> String {
    let label = assignment_label(item);
    match delivered {
        Delivered::Attempt(attempt) => attempt_message(&label, attempt),
        Delivered::LateWork(request) => format!(
            "{label} from the queue arrived too late. It is NOT submitted. It is kept as late-work request {}.",
            text::clean(&request.request_id)
        ),
    }
}

fn attempt_message(label: &str, attempt: &Attempt) -> String {
    let submission = &attempt.submission;
    let number = submission.attempt;
    let at = text::time(submission.submitted_at_ms);
    let mut lines = vec![format!(
        "Submitted {label} from the queue: attempt {number}, at {at}, {}.",
        lateness::timeliness(submission)
    )];

    if let Some(counted) = attempt.counted.filter(|counted| counted.attempt != number) {
        lines.push(submission::explain_still_counts_with_hint(submission, &counted));
    }
    lines.push(match &attempt.receipt {
        Ok((_, path)) => format!("The receipt is saved as {}.", path.display()),
        Err(error) => {
            format!("Its receipt did not arrive: {error}\nTo get it: receipt download {label} --attempt {number}")
        }
    });
    lines.join("\n")
}

fn sent_json(item: &Queued, delivered: &Delivered) -> Value {
    let (attempt, request) = match delivered {
        Delivered::Attempt(attempt) => (Some(&**attempt), None),
        Delivered::LateWork(request) => (None, Some(&**request)),
    };
    json!({
        "id": item.id, "submission": attempt.map(|it| json::submission(&it.submission)),
        "counted": json::counted(attempt.and_then(|it| it.counted.as_ref())),
        "extension_request": request.map(json::extension_request), "receipt": attempt.map(Attempt::receipt_json),
    })
}

fn item_json(item: &Queued, outbox: &Outbox) -> Value {
    json!({
        "id": item.id, "course": item.course, "assignment": item.assignment, "files": item.files, "text": item.text,
        "comment": item.comment, "directory": item.directory, "queued_at": format::rfc3339(item.queued_at_ms),
        "submitted": false, "problem": item.problem, "whose": item.owner, "goes_by_itself": outbox.can_auto_send(item),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lost_answer_gets_one_verdict() {
        let lost = Error::OutcomeUnknown { key: None, message: "it is busy".into(), advice: None };
        let message = queued_message(&lost, "9649");
        assert!(message.starts_with("NOT submitted: no receipt came") && !message.contains("may not"), "{message}");
    }

    #[test]
    fn queued_work_gets_no_advice_to_try_again() {
        let down = Error::unavailable(Reason::NoQuorum, "no majority, so nothing was changed; try again later");
        let full = Error::refused(Code::ResourceExhausted, Reason::DisksFull, "nearly full; try again later");
        let [down, full] = [down, full].map(|cause| queued_message(&cause, "9649"));

        assert!(!down.contains("try again") && down.contains("when the server gets it"), "{down}");
        assert!(!full.contains("try again") && full.contains("already set"), "{full}");
    }

    #[test]
    fn reports_every_refused_item() {
        let mut report = SendReport::default();
        for (assignment, reason) in [("hw1", "no attempts left"), ("hw2", "too large")] {
            let item = json!({
                "id": assignment, "scope": "ada", "course": "cs101", "assignment": assignment, "text": "",
                "comment": "", "files": [], "directory": false, "queued_at_ms": 0,
            });
            report.add(&serde_json::from_value(item).unwrap(), Err(Error::usage(reason)), true);
        }
        assert_eq!(
            report.lines,
            [
                "cs101/hw1 is still queued and NOT submitted: no attempts left",
                "cs101/hw2 is still queued and NOT submitted: too large",
            ]
        );
        assert!(report.failed.is_some());
    }
}
