//! Converts errors to gRPC statuses. Each status has a code, a machine-readable reason and a message that tells the
//! user what to do.

use std::collections::HashMap;

use lectern_client::{ClientError, Reason};
use tokio::sync::mpsc::UnboundedSender;
use tonic::{Code, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

use super::metrics;
use crate::answer::Denied;
use crate::answer::policy::Off;
use crate::model::queue::Refused;
use crate::passages::material_index::IndexingError;

/// The `ErrorInfo` domain. Cluster nodes use the same value.
const DOMAIN: &str = "lectern";

/// Builds a gRPC status that carries `reason` in its `ErrorInfo`.
pub(super) fn status(code: Code, reason: &str, message: impl Into<String>) -> Status {
    Status::with_error_details(code, message, ErrorDetails::with_error_info(reason, DOMAIN, HashMap::new()))
}

/// Counts a refusal and sends it to the caller.
pub(super) fn refuse<T>(out: &UnboundedSender<Result<T, Status>>, refused: Status) {
    metrics::count_refusal(&refused);
    // Sending fails if the caller has disconnected, which is fine.
    let _ = out.send(Err(refused));
}

/// Converts an error from a cluster call made on the user's behalf.
pub(super) fn from_cluster_error(error: &ClientError) -> Status {
    let code = match error {
        ClientError::Refused { code, .. } => *code,
        ClientError::NotSignedIn(_) => Code::Unauthenticated,
        ClientError::Unreachable { .. } | ClientError::OutcomeUnknown { .. } => Code::Unavailable,
        _ => Code::Internal,
    };
    status(code, error.reason(), error.to_string())
}

/// Converts an error from a cluster call made with the tutor's own account. Problems with that account become internal
/// errors, because the user didn't cause them.
pub(super) fn from_tutor_account_error(error: &ClientError) -> Status {
    match Reason::named(error.reason()) {
        Some(Reason::NotSignedIn | Reason::AccountInactive | Reason::WrongRole) => internal_error(error),
        _ => from_cluster_error(error),
    }
}

/// Converts a rejection by the queue or by a quota.
pub(super) fn denied(denied: Denied) -> Status {
    let (code, reason) = match denied {
        Denied::Queue(Refused::AlreadyQueued) => (Code::FailedPrecondition, "ALREADY_ASKING"),
        Denied::Queue(Refused::Full { .. }) => (Code::ResourceExhausted, "BUSY"),
        // `QUOTA_EXCEEDED` isn't used here because the cluster uses it for storage quotas.
        Denied::Quota(_) => (Code::ResourceExhausted, "ASKED_A_LOT"),
    };
    status(code, reason, denied.to_string())
}

/// Builds the `TUTOR_OFF` refusal, for questions that the tutor may not answer at the moment.
pub(super) fn off(off: Off) -> Status {
    status(Code::FailedPrecondition, "TUTOR_OFF", off.to_string())
}

/// Logs an internal error, and returns a generic status that hides the details from the user.
pub(super) fn internal_error(error: &dyn std::error::Error) -> Status {
    tracing::error!("a question could not be answered: {error}");
    status(Code::Internal, "INTERNAL", "the tutor has an internal error; ask your instructor, or try again later")
}

/// Converts a failure of the search index into a status.
pub(super) fn from_indexing_error(error: IndexingError) -> Status {
    match error {
        IndexingError::Cluster(error) => from_cluster_error(&error),
        error => internal_error(&error),
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::answer::quota::Exceeded;

    /// The client must not mistake this refusal for a storage quota error, or it would advise the user to submit less.
    #[test]
    fn quota_refusal_says_when_to_retry() {
        let refused = denied(Denied::Quota(Exceeded::Student(Duration::from_secs(90))));
        let reason = refused.get_details_error_info().expect("a reason").reason;
        let message = refused.message().into();
        let error =
            ClientError::Refused { code: refused.code(), reason, message, metadata: [].into(), rows: Vec::new() };
        assert_eq!(error.to_string(), "you have asked the tutor too many questions; ask again in 90 s");
        assert_eq!(error.advice(), "");
    }
}
