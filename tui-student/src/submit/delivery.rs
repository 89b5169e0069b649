//! Gets a student's work to the cluster: directly if possible, and otherwise through the outbox.

use std::time::Duration;

use lectern_client::outbox::{Outbox, Queued, is_cluster_unavailable};
use lectern_client::{Client, Link, NewSubmission, OnStage, Reason, SubmitOutcome, submit_work};
use lectern_session::{Error, Session, guest};
use lectern_tui_kit::program::{RETRY_DELAY, Reply};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::check_auth;

use super::outbox;
use super::sending::{Progress, SubmitResult, finish_submission};
use crate::app::effects::Message;
use crate::app::program::Student;

/// How long a try may fail before the work is also put into the outbox. An ordinary election is shorter.
const QUEUE_AFTER: Duration = Duration::from_secs(1);

/// Work on its way to the cluster.
pub(super) struct Delivery<'a> {
    pub(super) session: &'a Session,
    pub(super) reply: &'a Reply<Student>,
    pub(super) owner: String,
    pub(super) outbox: Outbox,
    pub(super) work: NewSubmission,
    pub(super) on_stage: OnStage<'a>,
}

impl Delivery<'_> {
    /// Tries until the cluster accepts or refuses the work.
    pub(super) async fn run(&self) -> Result<SubmitResult, Failure> {
        // An unreadable outbox must not prevent submitting.
        let mut item = self.outbox.requeue_if_present(&self.work).await.unwrap_or_default();
        loop {
            let sent = match &item {
                Some(item) => self.try_queued(item).await,
                None => self.try_directly(&mut item).await,
            };

            match check_auth(sent, self.reply).await {
                Ok(Some(response)) => return finish_submission(response, self.session).await,
                Ok(None) if item.as_ref().is_some_and(|item| !self.outbox.contains(item)) => {
                    return Err(Failure::local("it was sent or discarded from another window"));
                }
                Ok(None) => {}
                Err(failure) if failure.transient => self.report_waiting(failure, item.is_some()),
                // The work stays in the outbox and is sent once its owner signs in again.
                Err(failure) if item.is_some() && failure.has_reason(Reason::NotSignedIn) => {
                    return Err(Failure { reason: Reason::Queued.as_str().into(), ..failure });
                }
                Err(failure) => return Err(failure),
            }
            tokio::time::sleep(RETRY_DELAY).await;
        }
    }

    /// Sends the work at once, whatever the state of the connection, and sets `item` if the work had to be queued.
    ///
    /// A try can take half a minute, and a user who quit meanwhile would lose the work. So a try that stalls goes on,
    /// while a copy is queued. Both have the same idempotency keys.
    async fn try_directly(&self, item: &mut Option<Queued>) -> Result<Option<SubmitOutcome>, Error> {
        let client = self.session.client();
        let mut sending = Box::pin(async {
            outbox::send_earlier(self.session, &self.outbox, &self.work, None).await?;
            submit_work(client, self.session.profiles().dirs(), &self.owner, &self.work, self.on_stage).await
        });

        let sent = tokio::select! {
            sent = &mut sending => sent,
            problem = stalled(client) => {
                let queueing = async {
                    // The request may have arrived without its answer.
                    *item = self.queue(&Error::outcome_unknown(None, &*problem)).await;
                    self.report_waiting(Error::unavailable(Reason::Unreachable, &*problem).into(), item.is_some());
                    item.as_ref().and_then(|copy| self.outbox.lock(copy))
                };
                let (sent, _lock) = tokio::join!(sending, queueing);
                sent
            }
        };

        match (sent, &*item) {
            (Ok(outcome), Some(copy)) => {
                // If another window is sending the copy, that window removes it.
                let _ = self.outbox.discard(copy);
                outbox::notify_queued(self.session, self.reply).await;
                Ok(Some(outcome))
            }
            // The user was told that the copy is safe, and may have changed the files since.
            (Err(error), Some(copy)) if !is_cluster_unavailable(&error) => self.try_queued(copy).await,
            (Err(error), None) if is_cluster_unavailable(&error) => {
                *item = self.queue(&error).await;
                Err(error)
            }
            (sent, _) => sent.map(Some),
        }
    }

    /// Sends the work from the outbox. Returns `None` if it is gone, or if another window is sending it.
    async fn try_queued(&self, item: &Queued) -> Result<Option<SubmitOutcome>, Error> {
        let client = self.session.client();
        let mut sending = Box::pin(async {
            outbox::send_earlier(self.session, &self.outbox, &self.work, Some(item)).await?;
            self.outbox.send(client, item, self.on_stage).await
        });

        tokio::select! {
            sent = &mut sending => sent,
            problem = stalled(client) => {
                self.report_waiting(Error::unavailable(Reason::Unreachable, problem).into(), true);
                sending.await
            }
        }
    }

    /// Puts a copy of the work into the outbox. Returns `None` over ssh, where nothing outlasts the connection.
    async fn queue(&self, cause: &Error) -> Option<Queued> {
        if guest::is_on() {
            return None;
        }
        match self.outbox.queue(&self.work, cause).await {
            Ok(item) => {
                outbox::notify_queued(self.session, self.reply).await;
                Some(item)
            }
            Err(problem) => {
                self.reply.send(Message::Progress(Progress::LocalSaveFailed(problem.into()))).await;
                None
            }
        }
    }

    fn report_waiting(&self, failure: Failure, queued: bool) {
        self.reply.send_lossy(Message::Progress(Progress::Waiting { failure, queued }));
    }
}

/// Waits until calls have been failing for [`QUEUE_AFTER`], and returns the last one's message.
async fn stalled(client: &Client) -> String {
    let problem = |link: &Link| match link {
        Link::Retrying { reason, .. } | Link::Down { reason } => Some(reason.clone()),
        Link::Connecting | Link::Up { .. } | Link::Busy { .. } => None,
    };

    let mut link = client.link();
    loop {
        let _ = link.wait_for(|link| problem(link).is_some()).await.is_ok();
        tokio::time::sleep(QUEUE_AFTER).await;
        if let Some(problem) = problem(&link.borrow()) {
            return problem;
        }
    }
}
