//! Submits work that isn't queued, while the outbox may hold a copy of it in case the user quits.
//!
//! The work and its copy share a journal, and so their idempotency keys. The journal must outlast the copy, which would
//! otherwise be submitted again.

use std::fs::File;
use std::path::PathBuf;

use super::{Outbox, Queued, try_lock_item};
use crate::submit::{NewSubmission, OnStage, SubmitOutcome, delete_journal, submit_keeping_journal};
use crate::{Client, ClientError};

/// Work that the cluster has accepted. Pass it to [`Outbox::finish`].
#[derive(Debug)]
pub struct Sent {
    outcome: SubmitOutcome,
    journal: PathBuf,
}

/// A queued copy of work that is being sent.
#[derive(Debug)]
pub struct SafetyCopy {
    item: Queued,
    /// Keeps others from sending or deleting the copy. `None` if another process was quicker.
    lock: Option<File>,
}

impl SafetyCopy {
    /// Turns the copy into an ordinary item, which anybody can send.
    pub fn release(self) -> Queued {
        self.item
    }
}

impl Outbox {
    /// Submits `work` from its own files.
    pub async fn send_directly(
        &self,
        client: &Client,
        work: &NewSubmission,
        on_stage: OnStage<'_>,
    ) -> Result<Sent, ClientError> {
        let (outcome, journal) = submit_keeping_journal(client, &self.dirs, &self.owner, work, on_stage).await?;
        Ok(Sent { outcome, journal })
    }

    /// Queues a copy of `work` while [`Outbox::send_directly`] goes on.
    pub async fn queue_safety_copy(&self, work: &NewSubmission) -> Result<SafetyCopy, ClientError> {
        // The work may have arrived without its answer.
        let item = self.queue(work, &ClientError::outcome_unknown(None, "the work is being sent")).await?;
        let lock = try_lock_item(&item.place).ok().flatten();
        Ok(SafetyCopy { item, lock })
    }

    /// Removes the copy of submitted work, and then its journal. If the copy stays, so does the journal.
    pub fn finish(&self, sent: Sent, copy: Option<SafetyCopy>) -> SubmitOutcome {
        let is_gone = |copy: SafetyCopy| copy.lock.is_some() && self.remove(&copy.item).is_ok();
        if copy.is_none_or(is_gone) {
            delete_journal(&sent.journal);
        }
        sent.outcome
    }
}
