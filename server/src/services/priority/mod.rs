//! Gives each call its priority, and admits or sheds it (`limits/admission.rs`).

use std::time::Instant;

use lectern_proto::v1;
use lectern_rpc::{Call as _, Kind, Method, gate};
use tonic::Status;
use tonic::metadata::MetadataMap;

use super::{Api, errors};
use crate::limits::{Priority, Ticket};

/// A follower whose state is older than this can't answer reads before they time out.
const MAX_LAG_MS: u64 = 3_000;

/// The reads that a student waits for while submitting or taking an exam.
const URGENT_READS: &[&str] = &[
    v1::GetAssignmentRequest::PATH,
    v1::GetCheckerRequest::PATH,
    v1::GetDraftRequest::PATH,
    v1::GetHistoryRequest::PATH,
    v1::GetQuizAttemptRequest::PATH,
    v1::GetQuizRequest::PATH,
    v1::GetReceiptRequest::PATH,
    v1::GetSubmissionRequest::PATH,
    v1::GetUploadRequest::PATH,
    v1::ListAnnouncementsRequest::PATH,
    v1::ListAttemptsRequest::PATH,
    v1::ListExamineesRequest::PATH,
    v1::ListExtensionRequestsRequest::PATH,
    v1::ListQuizAttemptsRequest::PATH,
    v1::ListReceiptKeysRequest::PATH,
    v1::ReadFilesRequest::PATH,
    v1::WhoAmIRequest::PATH,
];

/// The custom methods that count as load. The others can be slow on an idle node, such as hashing a password or
/// drawing a page, and those have limits of their own.
pub(super) const COUNTED_CUSTOM_METHODS: [Method; 2] = [v1::PledgeRequest::METHOD, v1::SaveDraftRequest::METHOD];

pub(super) fn of(method: Method, metadata: &MetadataMap) -> Priority {
    if method.kind == Kind::Read && !URGENT_READS.contains(&method.path) {
        Priority::Reload
    } else if method == v1::SaveDraftRequest::METHOD && !metadata.contains_key(gate::PASS) {
        Priority::Autosave
    } else {
        Priority::Urgent
    }
}

impl Api {
    /// Admits a call, which must hold the ticket until it is answered.
    pub(super) fn admit_call(&self, priority: Priority) -> Result<Ticket<'_>, Status> {
        self.admission.enter(priority, Instant::now()).map_err(|shed| {
            // Calls also pile up on a node that is cut off or catching up. Its clients must move on instead of waiting.
            let is_behind = !self.node.leads() && self.node.state_age_ms().is_some_and(|age| age > MAX_LAG_MS);
            if is_behind || !self.node.expects_leader() {
                return errors::no_leader();
            }
            metrics::counter!("lectern_shed_calls_total").increment(1);
            errors::shed(shed.retry_after)
        })
    }
}

#[cfg(test)]
mod tests;
