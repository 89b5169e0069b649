//! Work that is queued on this machine: listing, sending and deleting it.

pub mod args;
pub mod command;
pub mod screen;

use std::time::Duration;

use lectern_client::outbox::{self as work, Outbox, is_cluster_unavailable};
use lectern_client::{NewSubmission, Reason, SubmitOutcome};
use lectern_frontend::session::{Change, Error, Query, Session};
use lectern_proto::v1::EventKind;
use lectern_tui_kit::program::{RETRY_DELAY, Reply};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::check_auth;

use super::sending::{SubmitResult, finish_submission};
use crate::app::effects::Message;
use crate::app::model::AssignmentRef;
use crate::app::program::Student;

/// The extra pause between tries while the server's disks are full. Each try sends a part of the files in vain.
pub const FULL_DISKS_DELAY: Duration = Duration::from_secs(5);

/// An outbox item, as shown on the outbox screen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Queued {
    pub id: String,
    pub assignment_ref: AssignmentRef,
    /// The file names, followed by the text if there is any.
    pub contents: Vec<String>,
    /// When the work was queued, in milliseconds by this machine's clock.
    pub added_at_ms: i64,
    /// Why the work is still queued.
    pub state: QueuedState,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QueuedState {
    /// The work is sent automatically once the server is reachable.
    Pending,
    /// The server refused the work for this reason.
    Refused(String),
    /// The work may already be submitted. Its idempotency keys have expired, so resending it could create a duplicate.
    Uncertain,
    OtherAccount,
}

fn outbox_of(session: &Session, username: &str) -> Outbox {
    Outbox::new(session.profiles().dirs(), &session.owner_of(username))
}

/// Returns the outbox of the signed-in user.
pub fn open(session: &Session) -> Outbox {
    Outbox::new(session.profiles().dirs(), &session.owner())
}

/// All outbox items, each with its state for the user with this name.
#[derive(Clone, Debug, PartialEq)]
pub struct OutboxItems(pub String);

impl Query for OutboxItems {
    type Output = Vec<Queued>;
    const EVENTS: &[EventKind] = &[EventKind::Submission];

    async fn run(&self, session: &Session) -> Result<Self::Output, Error> {
        let outbox = outbox_of(session, &self.0);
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
        Ok(outbox.list()?.into_iter().map(row).collect())
    }
}

/// Deletes an outbox item, and returns the assignment that it was for.
#[derive(Clone, Debug, PartialEq)]
pub struct Discard {
    /// The signed-in user.
    pub username: String,
    pub id: String,
}

impl Change for Discard {
    type Output = AssignmentRef;

    async fn apply(self, session: &Session) -> Result<Self::Output, Error> {
        let outbox = outbox_of(session, &self.username);
        let discarded = outbox.find(&self.id).and_then(|item| outbox.discard(&item).map(|()| assignment_of(&item)));
        if let Some(reply) = Reply::of(session) {
            notify_queued(session, reply).await;
        }
        discarded
    }
}

/// Tries once to send an outbox item, after any earlier items for the same assignment.
pub async fn send_one(
    session: &Session,
    username: &str,
    id: &str,
    reply: &Reply<Student>,
) -> Result<SubmitResult, Failure> {
    let outbox = outbox_of(session, username);
    let item = outbox.find(id).and_then(|item| outbox.requeue(&item)).map_err(Failure::from)?;
    match check_auth(send_in_order(session, &outbox, &item).await, reply).await? {
        Some(response) => finish_submission(response, session).await,
        None => Err(Failure::local("it is being sent from another window")),
    }
}

async fn send_in_order(
    session: &Session,
    outbox: &Outbox,
    item: &work::Queued,
) -> Result<Option<SubmitOutcome>, Error> {
    send_earlier(session, outbox, &item.to_submission(), Some(item)).await?;
    outbox.send(session.client(), item, &|_| {}).await
}

fn assignment_of(item: &work::Queued) -> AssignmentRef {
    AssignmentRef::new(&item.course, &item.assignment)
}

/// What a student reads when they queue a second version of some work.
pub const OLDER_VERSION_QUEUED: &str =
    "An older version is queued too. If you have too few attempts for both, this one is submitted.";

/// Tells the screens which assignments have queued work, from any account.
pub async fn notify_queued(session: &Session, reply: &Reply<Student>) {
    let assignments = open(session).list().map(|items| items.iter().map(assignment_of).collect());
    reply.send(Message::Queued(assignments.map_err(Failure::from))).await;
}

/// Returns true if this failure of an older version also keeps the newer one from being sent.
fn must_stop(error: &Error) -> bool {
    is_cluster_unavailable(error) || error.is_refused_for(Reason::NeedsChoice)
}

/// Sends the queued work that must be submitted before `submission`. If `submission` is itself queued, `item` is its
/// outbox item.
///
/// Refused items stay queued and are shown as such. Fails only if the cluster is unreachable, or the user must choose.
pub async fn send_earlier(
    session: &Session,
    outbox: &Outbox,
    submission: &NewSubmission,
    item: Option<&work::Queued>,
) -> Result<(), Error> {
    for earlier in outbox.ahead_of(submission, item) {
        match outbox.making_way_for(item).send_when_unlocked(session.client(), &earlier, &|_| {}).await {
            Err(error) if must_stop(&error) => return Err(error),
            Ok(None) | Err(_) => {}
            // Save the receipt, as for any other submission.
            Ok(Some(response)) => drop(finish_submission(response, session).await),
        }
    }
    Ok(())
}

/// Sends the user's queued work in order, retrying each item until the cluster accepts or refuses it.
pub async fn send_all(session: &Session, username: &str, reply: &Reply<Student>) {
    let outbox = outbox_of(session, username);
    notify_queued(session, reply).await;
    let mut items = outbox.list().unwrap_or_default();
    items.retain(|item| outbox.can_auto_send(item));

    // Full disks must not hold up the later items, because trying an item is what sets its submission time.
    loop {
        let mut waiting = Vec::new();
        for item in items {
            match send_until_answered(session, &outbox, &item, reply).await {
                Some(Err(failure)) if failure.has_reason(Reason::DisksFull) => {
                    waiting.push(item);
                    continue;
                }
                Some(Err(failure)) if failure.has_reason(Reason::OlderVersion) => {}
                Some(outcome) => reply.send(Message::HandedIn { place: assignment_of(&item), outcome }).await,
                None => {}
            }
            notify_queued(session, reply).await;
        }

        if waiting.is_empty() {
            return;
        }
        items = waiting;
        tokio::time::sleep(FULL_DISKS_DELAY).await;
    }
}

/// Returns the cluster's answer to an item, or `None` if the item was removed or another process is sending it.
async fn send_until_answered(
    session: &Session,
    outbox: &Outbox,
    item: &work::Queued,
    reply: &Reply<Student>,
) -> Option<Result<SubmitResult, Failure>> {
    loop {
        // If the user resubmitted this item in the meantime, it has moved to the end of the queue. First send the items
        // that are now ahead of it.
        match check_auth(send_in_order(session, outbox, item).await, reply).await {
            Ok(response) => return Some(finish_submission(response?, session).await),
            Err(failure) if failure.transient => tokio::time::sleep(RETRY_DELAY).await,
            Err(failure) => return Some(Err(failure)),
        }
    }
}
