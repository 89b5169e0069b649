//! The `outbox list`, `send` and `discard` subcommands, and automatic sending of queued work once the cluster is
//! reachable.

use lectern_client::outbox::{Outbox, Queued, is_cluster_unavailable};
use lectern_client::{Link, NewSubmission, Reason, SubmitOutcome};
use lectern_features::coursework::{submission, transfer};
use lectern_features::json;
use lectern_session::progress::Bar;
use lectern_session::{Error, Result, Session, output};
use lectern_text::table::{cut, keep, spare};
use lectern_text::{self as text, format};
use serde_json::{Value, json};

use super::args::OutboxCommand;
use super::open;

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
    match open(session).queue(work, &cause).await {
        Ok(item) => Error::Queued { message: queued_message(&cause, &item.id) },
        // Queueing failed too. Warn about that, but return the original error, which matters more.
        Err(queue_error) => {
            output::note(&format!("warning: your work could not be queued either: {queue_error}"));
            cause
        }
    }
}

fn queued_message(cause: &Error, id: &str) -> String {
    let reason = match cause {
        Error::OutcomeUnknown { .. } => {
            "no receipt came in time. If the server has this work after all, sending it again adds no attempt."
                .to_owned()
        }
        _ => cause.to_string(),
    };
    format!(
        "NOT submitted: {reason}\nYour work is queued on this machine as {id}. Your next command submits it if the \
         server answers. The submission time is when the server gets it, not now."
    )
}

/// Sends any older queued work for the same assignment as `work`. Call this before submitting `work`, so that the older
/// work doesn't become the latest attempt. If `work` itself is already queued, returns its outbox item.
///
/// Refused items are reported and stay queued. Fails only if the cluster is unreachable.
pub async fn send_earlier(work: &NewSubmission, session: &Session) -> Result<Option<Queued>> {
    let outbox = open(session);
    let already_queued = outbox.requeue_if_present(work).await.unwrap_or_else(|error| {
        output::note(&format!("warning: the queue can't be read, so queued work is not sent: {error}"));
        None
    });
    for item in outbox.ahead_of(work, already_queued.as_ref()) {
        match outbox.send_when_unlocked(session.client(), &item, &|_| {}).await {
            Err(error) if is_cluster_unavailable(&error) => return Err(error),
            sent => report_outcome(&item, &sent, session),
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

/// Sends queued work after a command has run, if the user is signed in and the command reached the cluster.
pub async fn send_if_connected(session: &Session) {
    if !session.client().has_token() || !matches!(*session.client().link().borrow(), Link::Up { .. }) {
        return;
    }
    let outbox = open(session);
    // Ignore a corrupt outbox, since the user's command has already finished. `outbox list` reports the error.
    for item in outbox.list().unwrap_or_default() {
        if outbox.can_auto_send(&item) {
            let sent = outbox.send(session.client(), &item, &|_| {}).await;
            report_outcome(&item, &sent, session);
            if sent.is_err_and(|error| is_cluster_unavailable(&error)) {
                return;
            }
        }
    }
}

/// Prints the outcome of sending an item as a note, separate from the command's output. Prints nothing in JSON mode.
fn report_outcome(item: &Queued, sent: &Result<Option<SubmitOutcome>>, session: &Session) {
    if session.is_json() {
        return;
    }
    match sent {
        Ok(None) => {}
        Ok(Some(outcome)) => output::note(&sent_message(item, outcome)),
        Err(error) => output::note(&format!("{} is still queued and NOT submitted: {error}", assignment_label(item))),
    }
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
    fn add(&mut self, item: &Queued, result: Result<Option<SubmitOutcome>>, is_one_of_several: bool) {
        let label = assignment_label(item);
        match result {
            Ok(Some(outcome)) => {
                self.lines.push(sent_message(item, &outcome));
                self.sent.push(sent_json(item, &outcome));
                if outcome.submission.is_none() {
                    self.failed = Some(Error::PastLockDate { message: format!("{label} is NOT submitted") });
                }
            }
            Ok(None) => self.lines.push(format!("Another program is submitting {label}.")),
            Err(error) => {
                if is_one_of_several {
                    self.lines.push(format!("{label} is still queued and NOT submitted: {error}"));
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
        let result = outbox.send(session.client(), item, &|_| {}).await;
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

fn sent_message(item: &Queued, outcome: &SubmitOutcome) -> String {
    let label = assignment_label(item);
    match (&outcome.submission, &outcome.extension_request) {
        (Some(submission), _) => {
            let (attempt, at) = (submission.attempt, text::time(submission.submitted_at_ms));
            let submitted = format!(
                "Submitted {label} from the queue: attempt {attempt}, at {at}. To get its receipt: receipt download \
                 {label} --attempt {attempt}"
            );
            match outcome.counted.filter(|counted| counted.attempt != attempt) {
                Some(counted) => {
                    format!("{submitted}\n{}", submission::explain_still_counts_with_hint(submission, &counted))
                }
                None => submitted,
            }
        }
        (None, request) => format!(
            "{label} from the queue arrived too late. It is NOT submitted. It is kept as late-work request {}.",
            request.as_ref().map(|request| text::clean(&request.request_id)).unwrap_or_default()
        ),
    }
}

fn sent_json(item: &Queued, outcome: &SubmitOutcome) -> Value {
    json!({
        "id": item.id, "submission": outcome.submission.as_ref().map(json::submission),
        "counted": json::counted(outcome.counted.as_ref()),
        "extension_request": outcome.extension_request.as_ref().map(json::extension_request),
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
