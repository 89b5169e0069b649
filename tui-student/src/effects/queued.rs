//! Outbox effects for the full-screen program: listing, sending and deleting queued work.

use lectern_client::NewSubmission;
use lectern_client::outbox::{self as work, Outbox, is_cluster_unavailable};
use lectern_session::{Error, Session};
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::check_auth;

use super::submit::{SubmitResult, finish_submission};
use super::{Message, RETRY_DELAY};
use crate::commands::outbox;
use crate::model::AssignmentRef;
use crate::program::Student;

/// An outbox item, as shown on the outbox screen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Queued {
    /// The item's id in the outbox.
    pub id: String,
    /// The assignment that the work is for.
    pub assignment_ref: AssignmentRef,
    /// The file names, followed by the text if there is any.
    pub contents: Vec<String>,
    /// When the work was queued, in milliseconds by this machine's clock.
    pub added_at_ms: i64,
    /// Why the work is still queued.
    pub state: QueuedState,
}

/// The state of queued work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QueuedState {
    /// The work is sent automatically once the server is reachable.
    Pending,
    /// The server refused the work for this reason.
    Refused(String),
    /// The work may already be submitted. Its idempotency keys have expired, so resending it could create a duplicate.
    Uncertain,
    /// Another account queued the work.
    OtherAccount,
}

fn outbox_of(session: &Session, username: &str) -> Outbox {
    Outbox::new(session.profiles().dirs(), &session.owner_of(username))
}

/// Lists all outbox items, each with its state for the given user.
pub(super) fn list(session: &Session, username: &str) -> Result<Vec<Queued>, Failure> {
    let outbox = outbox_of(session, username);
    let row = |item: work::Queued| {
        let state = match &item.problem {
            _ if !outbox.is_own(&item) => QueuedState::OtherAccount,
            Some(why) => QueuedState::Refused(why.clone()),
            None if outbox.can_auto_send(&item) => QueuedState::Pending,
            None => QueuedState::Uncertain,
        };
        let text = Some(item.text.clone()).filter(|text| !text.is_empty());
        Queued {
            assignment_ref: assignment_of(&item),
            contents: item.files.iter().cloned().chain(text).collect(),
            added_at_ms: item.queued_at_ms,
            id: item.id,
            state,
        }
    };
    Ok(outbox.list().map_err(Failure::from)?.into_iter().map(row).collect())
}

/// Deletes an outbox item and returns the assignment it was for.
pub(super) fn discard(session: &Session, username: &str, id: &str) -> Result<AssignmentRef, Failure> {
    let outbox = outbox_of(session, username);
    let item = outbox.find(id).map_err(Failure::from)?;
    outbox.discard(&item).map_err(Failure::from)?;
    Ok(assignment_of(&item))
}

/// Tries once to send an outbox item, after any earlier items for the same assignment.
pub(super) async fn send_one(
    session: &Session,
    username: &str,
    id: &str,
    reply: &Reply<Student>,
) -> Result<SubmitResult, Failure> {
    let outbox = outbox_of(session, username);
    let item = outbox.find(id).and_then(|item| outbox.requeue(&item)).map_err(Failure::from)?;
    let sent = match send_earlier(session, &outbox, &item.to_submission(), Some(&item)).await {
        Ok(()) => outbox.send(session.client(), &item, &|_| {}).await,
        Err(error) => Err(error),
    };
    match check_auth(sent, reply).await? {
        Some(response) => finish_submission(response, session).await,
        None => Err(Failure::local("it is being sent from another window")),
    }
}

fn assignment_of(item: &work::Queued) -> AssignmentRef {
    AssignmentRef::new(&item.course, &item.assignment)
}

/// Tells the screens which assignments have queued work, from any account.
pub(super) async fn notify_queued(session: &Session, reply: &Reply<Student>) {
    let assignments = outbox::open(session).list().map(|items| items.iter().map(assignment_of).collect());
    reply.send(Message::Queued(assignments.map_err(Failure::from))).await;
}

/// Sends the queued work that must be submitted before `submission`. If `submission` is itself queued, `item` is its
/// outbox item.
///
/// Refused items stay queued and are shown as such. Fails only if the cluster is unreachable.
pub(super) async fn send_earlier(
    session: &Session,
    outbox: &Outbox,
    submission: &NewSubmission,
    item: Option<&work::Queued>,
) -> Result<(), Error> {
    for earlier in outbox.ahead_of(submission, item) {
        match outbox.send_when_unlocked(session.client(), &earlier, &|_| {}).await {
            Err(error) if is_cluster_unavailable(&error) => return Err(error),
            Ok(None) | Err(_) => {}
            // Save the receipt, as for any other submission.
            Ok(Some(response)) => drop(finish_submission(response, session).await),
        }
    }
    Ok(())
}

/// Sends the user's queued work in order, retrying each item until the cluster accepts or refuses it.
pub(super) async fn send_all(session: &Session, username: &str, reply: &Reply<Student>) {
    let outbox = outbox_of(session, username);
    notify_queued(session, reply).await;
    let items = outbox.list().unwrap_or_default();
    for item in items.iter().filter(|item| outbox.can_auto_send(item)) {
        loop {
            // If the user resubmitted this item in the meantime, it has moved to the end of the queue. First send the
            // items that are now ahead of it.
            let sent = match send_earlier(session, &outbox, &item.to_submission(), Some(item)).await {
                Ok(()) => outbox.send(session.client(), item, &|_| {}).await,
                Err(error) => Err(error),
            };
            match check_auth(sent, reply).await {
                Err(failure) if failure.transient => tokio::time::sleep(RETRY_DELAY).await,
                // The item was removed, or another process is sending it.
                Ok(None) => break,
                Ok(Some(response)) => {
                    let outcome = finish_submission(response, session).await;
                    reply.send(Message::HandedIn { place: assignment_of(item), outcome }).await;
                    break;
                }
                Err(failure) => {
                    reply.send(Message::HandedIn { place: assignment_of(item), outcome: Err(failure) }).await;
                    break;
                }
            }
        }
        notify_queued(session, reply).await;
    }
}
