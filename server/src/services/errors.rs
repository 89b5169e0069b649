//! Converts refusals and errors to gRPC statuses. Each status has a canonical code, a `google.rpc.ErrorInfo` with a
//! stable reason, and a message that says what happened and what to do.
//!
//! Error details are sent in a header, and HTTP/2 peers accept about 16 KiB of headers. So long lists of invalid rows
//! are truncated, and `rows_total` in the metadata gives the full count. An import preview returns all invalid rows in
//! its body.

use std::collections::HashMap;
use std::time::Duration;

use lectern_lms::{Failure, Reason, StoreError, Table, phrases};
use lectern_proto::internal::v1 as internal;
use tonic::{Code, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

use super::metadata;
use crate::limits::QuotaExceeded;
use crate::node::NodeError;

/// The `domain` field of every `ErrorInfo`.
pub const DOMAIN: &str = "lectern";

/// The API layer's own error reasons, in addition to those in `lectern_lms`.
pub mod reasons {
    /// A write's idempotency key is missing or invalid.
    pub const KEY_REQUIRED: &str = "KEY_REQUIRED";
    /// No leader is known.
    pub const NO_LEADER: &str = "NO_LEADER";
    /// A majority cannot be reached.
    pub const NO_QUORUM: &str = "NO_QUORUM";
    /// The node is overloaded.
    pub const BUSY: &str = "BUSY";
    /// A file was refused because the cluster's disks are nearly full.
    pub const DISKS_FULL: &str = "DISKS_FULL";
    /// Two clocks differ by too much.
    pub const CLOCK_OFFSET: &str = "CLOCK_OFFSET";
    /// The change may or may not have happened.
    pub const OUTCOME_UNKNOWN: &str = "OUTCOME_UNKNOWN";
    /// The change doesn't fit in one log entry.
    pub const TOO_LARGE: &str = "TOO_LARGE";
    /// The node is shutting down.
    pub const STOPPING: &str = "STOPPING";
    /// Too many wrong passwords or codes.
    pub const TOO_MANY_ATTEMPTS: &str = "TOO_MANY_ATTEMPTS";
    /// The institution's identity provider is unreachable or misbehaving.
    pub const PROVIDER_UNREACHABLE: &str = "PROVIDER_UNREACHABLE";
    /// A browser sign-in has expired, or the provider refused it.
    pub const SIGN_IN_ENDED: &str = "SIGN_IN_ENDED";
    /// The node had an internal error.
    pub const INTERNAL: &str = "INTERNAL";
    /// A membership change isn't possible, either temporarily or permanently.
    pub const MEMBERSHIP: &str = "MEMBERSHIP";
    /// The join token is invalid.
    pub const JOIN_TOKEN: &str = "JOIN_TOKEN";
    /// Only operators may make this call.
    pub const NOT_AN_OPERATOR: &str = "NOT_AN_OPERATOR";
    /// Text can't be extracted from the file.
    pub const UNREADABLE_FILE: &str = "UNREADABLE_FILE";
    /// The node has no search index, or the index is temporarily unavailable.
    pub const NO_SEARCH_INDEX: &str = "NO_SEARCH_INDEX";
}

/// The `ErrorInfo` metadata key for the advice that ends an error message. Clients use this copy to show the advice
/// separately.
const ADVICE_KEY: &str = "advice";
/// The maximum total size of the row descriptions in a status.
const MAX_ROW_DETAIL_BYTES: usize = 4 * 1024;
/// Status messages are truncated to this size.
const MAX_MESSAGE_BYTES: usize = 1024;

/// Creates a status with the given reason in its `ErrorInfo`.
pub fn status(code: Code, reason: &str, message: impl Into<String>) -> Status {
    with_details(code, message.into(), ErrorDetails::with_error_info(reason, DOMAIN, HashMap::new()))
}

fn with_details(code: Code, mut message: String, details: ErrorDetails) -> Status {
    if message.len() > MAX_MESSAGE_BYTES {
        message.truncate(message.floor_char_boundary(MAX_MESSAGE_BYTES));
        message.push('…');
    }
    Status::with_error_details(code, message, details)
}

/// Returns the status for an invalid request.
pub fn invalid(reason: &str, message: impl Into<String>) -> Status {
    status(Code::InvalidArgument, reason, message)
}

/// Returns the status for a missing or invalid token.
pub fn not_signed_in(message: impl Into<String>) -> Status {
    status(Code::Unauthenticated, Reason::NotSignedIn.as_str(), message)
}

/// Returns the status for an overloaded node, with a hint to retry shortly.
pub fn busy(message: impl Into<String>) -> Status {
    let mut details = ErrorDetails::with_error_info(reasons::BUSY, DOMAIN, HashMap::new());
    details.set_retry_info(Some(Duration::from_millis(200)));
    with_details(Code::ResourceExhausted, message.into(), details)
}

/// Returns the status for a call that must wait for more important ones.
pub fn shed(retry_after: Duration) -> Status {
    retry_later("the server is busy, and takes submissions first", retry_after)
}

/// Returns the status for a password check whose turn comes after about `wait`.
pub fn sign_in_queued(wait: Duration) -> Status {
    retry_later("too many people are signing in at once, so nothing was changed", wait)
}

fn retry_later(message: &str, retry_after: Duration) -> Status {
    let info_metadata = HashMap::from([(lectern_rpc::SHED_KEY.to_owned(), "true".to_owned())]);
    let mut details = ErrorDetails::with_error_info(reasons::BUSY, DOMAIN, info_metadata);
    details.set_retry_info(Some(retry_after));
    with_details(Code::ResourceExhausted, message.into(), details)
}

impl From<QuotaExceeded> for Status {
    fn from(error: QuotaExceeded) -> Self {
        busy(error.to_string())
    }
}

/// Returns the status for a call that needs a leader when none is available.
pub fn no_leader() -> Status {
    status(
        Code::Unavailable,
        reasons::NO_LEADER,
        "the server has no leader at the moment, so nothing was changed; try again in a moment",
    )
}

/// Returns the status for a write on a node that can't forward it.
pub fn leader_unreachable() -> Status {
    status(
        Code::Unavailable,
        reasons::NO_LEADER,
        "this node can't reach the leader, so nothing was changed; try again in a moment",
    )
}

/// Returns the status for a write that may or may not have been applied.
pub fn outcome_unknown() -> Status {
    status(
        Code::Unavailable,
        reasons::OUTCOME_UNKNOWN,
        "the answer was lost, so the change may or may not have been made; repeat it with the same key, and it is made \
         only once",
    )
}

/// Logs an internal error and returns a generic status that hides the details from the client.
pub fn internal(what: &str) -> Status {
    tracing::error!(what, "a call failed because of an error in this node");
    status(
        Code::Internal,
        reasons::INTERNAL,
        "the server has an internal error; try again, and if it happens again, tell the operator",
    )
}

/// Returns the status for too many wrong guesses, including how long to wait.
pub fn too_many_attempts(wait: Duration) -> Status {
    let seconds = wait.as_millis().div_ceil(1000).max(1);
    let info_metadata = HashMap::from([("retry_after_seconds".to_owned(), seconds.to_string())]);
    let mut details = ErrorDetails::with_error_info(reasons::TOO_MANY_ATTEMPTS, DOMAIN, info_metadata);
    details.set_retry_info(Some(wait));
    let message = format!("too many wrong passwords or codes from here; try again in {seconds} s");
    let mut status = with_details(Code::ResourceExhausted, message, details);
    if let Some(value) = metadata::value(&seconds.to_string()) {
        status.metadata_mut().insert(metadata::RETRY_AFTER, value);
    }
    status
}

/// Converts a refusal from the state machine to a status. The message text is rendered here, on this node.
pub fn from_refusal(refusal: internal::Refusal) -> Status {
    let phrases::Sentence { message, advice } = phrases::sentence(&refusal);
    let mut info_metadata: HashMap<String, String> = refusal.metadata.into_iter().collect();
    if !advice.is_empty() {
        info_metadata.insert(ADVICE_KEY.into(), advice);
    }
    let shown = rows_that_fit(&refusal.rows);
    if !refusal.rows.is_empty() {
        info_metadata.insert("rows_total".into(), refusal.rows.len().to_string());
        info_metadata.insert("rows_shown".into(), shown.len().to_string());
    }
    let mut details = ErrorDetails::with_error_info(refusal.reason, DOMAIN, info_metadata);
    for (location, description) in shown {
        details.add_bad_request_violation(location, description);
    }
    with_details(Code::from_i32(refusal.code), message, details)
}

/// Returns the location and description of the first invalid rows, up to `MAX_ROW_DETAIL_BYTES`.
fn rows_that_fit(rows: &[internal::RowProblem]) -> Vec<(String, String)> {
    const OVERHEAD: usize = 22;
    let describe = |row: &internal::RowProblem| {
        let problem = phrases::row_message(row);
        let description = if row.subject.is_empty() { problem } else { format!("{}: {problem}", row.subject) };
        (format!("line {}", row.line), description)
    };
    let mut bytes = 0;
    let fits = |(_, description): &(String, String)| {
        bytes += description.len() + OVERHEAD;
        bytes <= MAX_ROW_DETAIL_BYTES
    };
    rows.iter().map(describe).take_while(fits).collect()
}

/// Converts a failed query to a status.
pub fn from_failure(failure: Failure) -> Status {
    match failure {
        Failure::Refused(refusal) => from_refusal(refusal.to_proto()),
        Failure::Store(error) => from_store(&error),
    }
}

/// Converts a storage error to an internal error status.
pub fn from_store(error: &StoreError) -> Status {
    let logged = internal(&error.to_string());
    if !matches!(error, StoreError::Damaged { table: Table::Chunks, .. }) {
        return logged;
    }
    status(Code::Internal, reasons::INTERNAL, "the server's copy of this file is damaged; tell the operator")
}

/// Returns the status for a refusal that comes from the API layer rather than the state machine. `reason` is one of the
/// reasons defined in `lectern_lms`.
pub fn refused(reason: Reason, message: impl Into<String>) -> Status {
    from_refusal(lectern_lms::Refusal::new(reason, message).to_proto())
}

/// Converts a node error to a status.
pub fn from_node(error: &NodeError) -> Status {
    match error {
        NodeError::NotLeader { .. } | NodeError::NoLeader => no_leader(),
        NodeError::NoQuorum => status(
            Code::Unavailable,
            reasons::NO_QUORUM,
            "a majority of the server's nodes does not answer, so nothing was changed; try again later",
        ),
        NodeError::Busy => busy("the server is busy, so nothing was changed; try again in a moment"),
        NodeError::DisksFull => status(
            Code::ResourceExhausted,
            reasons::DISKS_FULL,
            "the server's disks are nearly full, so it accepts no files at the moment; texts, grades and deletions \
             still work. Tell the operator, and try again later",
        ),
        NodeError::Clock => status(
            Code::Unavailable,
            reasons::CLOCK_OFFSET,
            "the server's clocks disagree, so nothing was changed; try again, and tell the operator",
        ),
        NodeError::OutcomeUnknown => outcome_unknown(),
        NodeError::Panicked => internal(&error.to_string()),
        NodeError::TooLarge => {
            invalid(reasons::TOO_LARGE, "this is too large for one change; send less at once, or upload it as a file")
        }
        NodeError::Stopping => status(
            Code::Unavailable,
            reasons::STOPPING,
            "this node is shutting down, so nothing was changed; try again",
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn info(status: &Status) -> (String, HashMap<String, String>) {
        let info = status.get_details_error_info().expect("every refusal has an ErrorInfo");
        assert_eq!(info.domain, DOMAIN);
        (info.reason, info.metadata)
    }

    #[test]
    fn refusal_keeps_code_reason_and_metadata() {
        let refusal = lectern_lms::Refusal::new(Reason::QuotaExceeded, "full").with("limit", 7);
        let status = from_failure(refusal.into());
        assert_eq!((status.code(), status.message()), (Code::ResourceExhausted, "full"));
        assert_eq!(info(&status), ("QUOTA_EXCEEDED".into(), HashMap::from([("limit".into(), "7".into())])));
    }

    #[test]
    fn refusal_advice_is_copied_to_metadata() {
        let Err(Failure::Refused(refusal)) = lectern_lms::validate::body("the comment", "too long", 3) else {
            panic!()
        };
        let status = from_refusal(refusal.to_proto());
        assert_eq!(status.message(), "the comment has 8 bytes; shorten it to at most 3");
        assert_eq!(info(&status).1["advice"], "shorten it to at most 3");
    }

    #[test]
    fn store_error_details_are_hidden() {
        let status = from_store(&StoreError::Disk("/var/secret is full".into()));
        assert_eq!(status.code(), Code::Internal);
        assert!(!status.message().contains("secret"));
    }

    #[test]
    fn maps_node_errors_to_reasons() {
        let cases = [
            (NodeError::NoLeader, Code::Unavailable, "NO_LEADER"),
            (NodeError::NotLeader { leader: None }, Code::Unavailable, "NO_LEADER"),
            (NodeError::NoQuorum, Code::Unavailable, "NO_QUORUM"),
            (NodeError::Busy, Code::ResourceExhausted, "BUSY"),
            (NodeError::DisksFull, Code::ResourceExhausted, "DISKS_FULL"),
            (NodeError::Clock, Code::Unavailable, "CLOCK_OFFSET"),
            (NodeError::OutcomeUnknown, Code::Unavailable, "OUTCOME_UNKNOWN"),
            (NodeError::TooLarge, Code::InvalidArgument, "TOO_LARGE"),
            (NodeError::Stopping, Code::Unavailable, "STOPPING"),
        ];
        for (error, code, reason) in cases {
            let status = from_node(&error);
            assert_eq!((status.code(), &*info(&status).0), (code, reason));
        }
    }

    #[test]
    fn list_of_bad_rows_is_truncated_to_fit_header() {
        let row =
            |line| internal::RowProblem { line, subject: "ada".into(), message: "no such section".into(), words: None };
        let refusal = internal::Refusal {
            code: 3,
            reason: "BAD_ROWS".into(),
            message: "x".repeat(5000),
            rows: (2..20_002).map(row).collect(),
            ..internal::Refusal::default()
        };
        let status = from_refusal(refusal);
        assert!(status.details().len() < 10 * 1024, "{}", status.details().len());
        assert!(status.message().len() < 1100);
        let (_, info_metadata) = info(&status);
        assert_eq!(info_metadata["rows_total"], "20000");
        let shown = status.get_details_bad_request().unwrap().field_violations;
        assert_eq!(info_metadata["rows_shown"], shown.len().to_string());
        assert_eq!((&*shown[0].field, &*shown[0].description), ("line 2", "ada: no such section"));
    }

    #[test]
    fn retry_after_is_set_when_there_are_too_many_attempts() {
        let status = too_many_attempts(Duration::from_millis(1500));
        assert_eq!(status.metadata().get(metadata::RETRY_AFTER).unwrap(), "2");
        assert_eq!(info(&status).0, "TOO_MANY_ATTEMPTS");
    }
}
