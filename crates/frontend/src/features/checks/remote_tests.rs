//! Runs an assignment's public tests on one of the cluster's runners, without submitting.

use std::time::Duration;

use lectern_client::{Code, LocalFile, Reason, declare, upload};
use lectern_proto::v1;

use crate::features::checks::check;
use crate::session::args::AssignmentRef;
use crate::session::{Error, Result, Session};

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How long to wait for the cluster to delete a cancelled test run. Giving up is safe, because runs also expire.
const CANCEL_TIMEOUT: Duration = Duration::from_secs(2);
/// Tells the student what happens to their files.
pub const PRIVACY: &str = "Your work is deleted there after the run, and your instructor can't see it.";

/// A test run whose files haven't been uploaded yet. It already counts towards the student's quota.
#[derive(Clone)]
pub struct RemoteRun {
    assignment: AssignmentRef,
    files: Vec<LocalFile>,
    upload: v1::Upload,
}

impl RemoteRun {
    /// Asks the cluster to create a test run for `files`, without uploading them yet.
    pub async fn begin(assignment: &AssignmentRef, files: Vec<LocalFile>, session: &Session) -> Result<Self> {
        let AssignmentRef { course, assignment: slug } = assignment.clone();
        let request = v1::BeginPublicRunRequest { course, assignment: slug, files: declare(&files, &|_| {}).await? };
        // Call the client directly, so that the session doesn't record this request for a later retry. Repeating the
        // command should start a new test run instead of resuming this one.
        let begun = session.client().call(request).await;
        let begun = begun.map_err(|error| error.with_advice("nothing was submitted; try again later"))?;
        Ok(Self { assignment: assignment.clone(), files, upload: begun.upload.unwrap_or_default() })
    }

    /// Uploads the files, and returns the run's id. The run starts once it is queued, or attached to a ticket.
    pub async fn upload(&self, session: &Session) -> Result<String> {
        upload(session.client(), self.upload.clone(), &self.files, &|_| {}).await?;
        Ok(self.upload.upload_id.clone())
    }

    /// Uploads the files and waits for the result, calling `on_wait` with each intermediate state. The cluster stops a
    /// run that takes too long.
    pub async fn finish(&self, session: &Session, on_wait: impl Fn(&v1::Check)) -> Result<v1::PublicRun> {
        let run_id = self.upload(session).await?;
        session.call(v1::QueuePublicRunRequest { run_id: run_id.clone() }).await?;
        loop {
            let latest = session.call(self.assignment.request::<v1::GetPublicRunRequest>()).await?.run;
            let Some(run) = latest.filter(|run| run.run_id == run_id) else {
                return Err(Error::refused(Code::Aborted, Reason::WrongState, "a newer run has replaced this one"));
            };
            match run.check.as_ref().filter(|found| check::is_pending(found)) {
                Some(pending) => on_wait(pending),
                None => return Ok(run),
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Asks the cluster to delete the test run and its files. Ignores errors, and gives up after `CANCEL_TIMEOUT`.
    pub async fn cancel(&self, session: &Session) {
        let request = v1::DeletePublicRunRequest { run_id: self.upload.upload_id.clone() };
        let _ = tokio::time::timeout(CANCEL_TIMEOUT, session.call(request)).await;
    }
}

/// Formats how many test runs the student has left, such as `19 of 20 runs a day left`.
pub fn runs_left(run: &v1::PublicRun) -> String {
    format!("{} of {} runs a day left", run.runs_left, run.runs_per_day)
}
