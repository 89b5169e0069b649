//! The client's error type, with advice for the user and an exit code for each error.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use tonic::{Code, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

use crate::Reason;

/// The metadata key under which a refusal carries advice for the user.
const ADVICE_KEY: &str = "advice";

/// An invalid row in an imported file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadRow {
    /// The row's location in the file, such as `line 12`.
    pub location: String,
    /// Describes why the row is invalid.
    pub message: String,
}

/// Why tests can't run on this machine. The apps offer another way for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TestObstacle {
    /// `lectern-runner` isn't installed.
    NoRunner,
    /// All of the assignment's tests are hidden.
    NoPublicTests,
    /// Preparing the tests needs the network, and the user hasn't approved that.
    SetupNotApproved,
}

/// An error from the client. [`ClientError::advice`] tells the user what to do, and [`ClientError::exit_code`] gives
/// the process exit code.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// The cluster refused the request. Nothing was changed.
    #[error("{message}")]
    Refused {
        /// The canonical gRPC code.
        code: Code,
        /// The machine-readable reason, such as `PAST_LOCK_DATE`.
        reason: String,
        /// The human-readable message.
        message: String,
        /// Extra details, such as the limit that was exceeded.
        metadata: BTreeMap<String, String>,
        /// The invalid rows of an import. The list is cut short if they don't all fit in the error. The total number of
        /// invalid rows is in `metadata["rows_total"]`.
        rows: Vec<BadRow>,
    },
    /// The token is missing, unknown, expired or revoked.
    #[error("{0}")]
    NotSignedIn(String),
    /// No node could handle the request before the deadline. Either nothing was changed, or the request is safe to
    /// repeat.
    #[error("{}{message}", if reason == Reason::Unreachable.as_str() { "cannot reach the server: " } else { "" })]
    Unreachable {
        /// The server's reason, such as `NO_LEADER`, `NO_QUORUM` or `BUSY`. It is `UNREACHABLE` if no node responded,
        /// and `UNTRUSTED` if a certificate was rejected.
        reason: String,
        /// The last attempt's error message.
        message: String,
        /// Overrides the default advice for `reason`.
        advice: Option<String>,
    },
    /// A write was sent but no response arrived, so it may or may not have been applied.
    #[error("no answer came, so the change may or may not have been made: {message}")]
    OutcomeUnknown {
        /// The idempotency key. Resending the request with this key is safe and returns the outcome. `None` for writes
        /// without a key, such as a sign-in.
        key: Option<String>,
        /// The last attempt's error message.
        message: String,
        /// Overrides the default advice, which is to repeat the request.
        advice: Option<String>,
    },
    /// The cluster didn't respond, so the work was queued in the outbox. It is not submitted yet.
    #[error("{0}")]
    Queued(String),
    /// The assignment is closed. The cluster saved the work as a late-work request instead of a submission.
    #[error("{0}")]
    PastLockDate(String),
    /// The arguments are invalid.
    #[error("{0}")]
    Usage(String),
    /// A local file can't be used, for example because it is too large.
    #[error("{0}")]
    LocalFile(String),
    /// The client itself found that it can't go on. Unlike a refusal, this gets no standard advice, and never counts as
    /// the cluster's answer to a write.
    #[error("{message}")]
    Rejected {
        /// The machine-readable reason.
        reason: Reason,
        /// The human-readable message.
        message: String,
    },
    /// This machine lacks something, or another program on it failed, such as git or the sandbox.
    #[error("{0}")]
    Environment(String),
    /// An assignment's tests or their reference solution don't work.
    #[error("{0}")]
    Autograder(String),
    /// Tests couldn't be started on this machine. To scripts, asking for tests that aren't public is invalid usage, and
    /// the other obstacles are faults of the environment.
    #[error("{message}")]
    TestsNotRun {
        /// What is in the way.
        obstacle: TestObstacle,
        /// The human-readable message.
        message: String,
    },
    /// The user's connection ended, or a signal stopped the command.
    #[error("{0}")]
    Interrupted(String),
    /// A bug in Lectern, such as a task that panicked or a malformed response.
    #[error("{0}")]
    Internal(String),
    /// Reading or writing a local file failed.
    #[error("{}: {source}", path.display())]
    Io {
        /// The file's path.
        path: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// A file doesn't match its digest. The file either changed while being read or was corrupted in transit.
    #[error("{0}")]
    DigestMismatch(String),
}

impl ClientError {
    /// Creates an error for an invalid argument.
    pub fn usage(message: impl Into<String>) -> Self {
        Self::Usage(message.into())
    }

    /// Creates an error for a local file that can't be used.
    pub fn local_file(message: impl Into<String>) -> Self {
        Self::LocalFile(message.into())
    }

    /// Creates an error for a missing or failing program, or another fault of this machine.
    pub fn environment(message: impl Into<String>) -> Self {
        Self::Environment(message.into())
    }

    /// Creates an error for tests or a reference solution that don't work.
    pub fn autograder(message: impl Into<String>) -> Self {
        Self::Autograder(message.into())
    }

    /// Creates an error for tests that couldn't be started on this machine.
    pub fn tests_not_run(obstacle: TestObstacle, message: impl Into<String>) -> Self {
        Self::TestsNotRun { obstacle, message: message.into() }
    }

    /// Creates an error for a command that was stopped before it finished.
    pub fn interrupted(message: impl Into<String>) -> Self {
        Self::Interrupted(message.into())
    }

    /// Creates an error for something that only a bug can cause.
    pub fn internal(message: impl Into<String>) -> Self {
        Self::Internal(message.into())
    }

    /// Creates an error for a check that failed in the client. The message must say what to do.
    pub fn rejected(reason: Reason, message: impl Into<String>) -> Self {
        Self::Rejected { reason, message: message.into() }
    }

    /// Creates an error for invalid input that `--help` doesn't explain, such as an answer to a prompt.
    pub fn invalid_input(message: impl Into<String>) -> Self {
        Self::rejected(Reason::InvalidArgument, message)
    }

    /// Creates a refusal locally, without calling the cluster. Use the code and reason that the cluster would return.
    pub fn refused(code: Code, reason: Reason, message: impl Into<String>) -> Self {
        let (reason, message) = (reason.as_str().to_owned(), message.into());
        Self::Refused { code, reason, message, metadata: BTreeMap::new(), rows: Vec::new() }
    }

    /// Creates an error for a request that no node responded to.
    pub fn unreachable(message: impl Into<String>) -> Self {
        Self::unavailable(Reason::Unreachable, message)
    }

    /// Creates an `Unreachable` error with the given reason, for a request that no node could handle in time.
    pub fn unavailable(reason: Reason, message: impl Into<String>) -> Self {
        Self::Unreachable { reason: reason.as_str().into(), message: message.into(), advice: None }
    }

    /// Creates an error for a write whose response was lost. `key` is the write's idempotency key.
    pub fn outcome_unknown(key: Option<String>, message: impl Into<String>) -> Self {
        // A node that says that nothing was changed only knows about the last attempt.
        let mut message: String = message.into();
        if let Some((cause, _)) = message.split_once("nothing was changed") {
            message.truncate(cause.trim_end_matches(" so ").trim_end_matches([',', ';', ' ']).len());
        }
        Self::OutcomeUnknown { key, message, advice: None }
    }

    /// Sets the advice on an `Unreachable` or `OutcomeUnknown` error. Other errors are returned unchanged.
    #[must_use]
    pub fn with_advice(mut self, text: impl Into<String>) -> Self {
        if let Self::Unreachable { advice, .. } | Self::OutcomeUnknown { advice, .. } = &mut self {
            *advice = Some(text.into());
        }
        self
    }

    /// Replaces the advice of a refusal. Other errors are returned unchanged.
    #[must_use]
    pub fn if_refused(mut self, advice: impl Into<String>) -> Self {
        if let Self::Refused { metadata, .. } = &mut self {
            metadata.insert(ADVICE_KEY.into(), advice.into());
        }
        self
    }

    /// Sets the advice on a `NOT_FOUND` refusal that has none. Other errors are returned unchanged.
    #[must_use]
    pub fn if_not_found(mut self, advice: impl Into<String>) -> Self {
        if let Self::Refused { code: Code::NotFound, metadata, .. } = &mut self {
            metadata.entry(ADVICE_KEY.into()).or_insert_with(|| advice.into());
        }
        self
    }

    /// Creates an error for failed I/O on the local file at `path`.
    pub fn io(path: impl AsRef<Path>, source: io::Error) -> Self {
        Self::Io { path: path.as_ref().into(), source }
    }

    /// Returns the process exit code for this error:
    ///
    /// - 1: refused, or a problem on this machine
    /// - 2: invalid usage
    /// - 3: not signed in
    /// - 4: cluster unreachable, or no quorum
    /// - 5: work saved but not submitted
    /// - 6: outcome unknown
    pub fn exit_code(&self) -> u8 {
        match self {
            Self::Refused { reason, .. } if reason == Reason::OtherCluster.as_str() => 3,
            Self::Usage(_) | Self::TestsNotRun { obstacle: TestObstacle::NoPublicTests, .. } => 2,
            Self::Refused { .. }
            | Self::Io { .. }
            | Self::LocalFile(_)
            | Self::Rejected { .. }
            | Self::Environment(_)
            | Self::Autograder(_)
            | Self::TestsNotRun { .. }
            | Self::Interrupted(_)
            | Self::Internal(_)
            | Self::DigestMismatch(_) => 1,
            Self::NotSignedIn(_) => 3,
            Self::Unreachable { .. } => 4,
            Self::Queued(_) | Self::PastLockDate(_) => 5,
            Self::OutcomeUnknown { .. } => 6,
        }
    }

    /// Returns the machine-readable reason. `docs/reference/errors.md` lists the reasons.
    pub fn reason(&self) -> &str {
        match self {
            Self::Refused { reason, .. } | Self::Unreachable { reason, .. } => reason,
            Self::NotSignedIn(_) => Reason::NotSignedIn.as_str(),
            Self::Queued(_) => Reason::Queued.as_str(),
            Self::PastLockDate(_) => Reason::PastLockDate.as_str(),
            Self::OutcomeUnknown { .. } => Reason::OutcomeUnknown.as_str(),
            Self::Usage(_) | Self::TestsNotRun { obstacle: TestObstacle::NoPublicTests, .. } => Reason::Usage.as_str(),
            // Scripts know one reason for all files and programs on this machine.
            Self::Io { .. }
            | Self::LocalFile(_)
            | Self::Environment(_)
            | Self::Autograder(_)
            | Self::TestsNotRun { .. } => Reason::LocalFile.as_str(),
            Self::Rejected { reason, .. } => reason.as_str(),
            Self::Interrupted(_) => Reason::Cancelled.as_str(),
            Self::Internal(_) => Reason::Internal.as_str(),
            Self::DigestMismatch(_) => Reason::DigestMismatch.as_str(),
        }
    }

    /// Returns true if this error is a refusal with the given reason.
    pub fn is_refused_for(&self, reason: Reason) -> bool {
        matches!(self, Self::Refused { .. }) && self.has_reason(reason)
    }

    /// Returns true if this error, of whatever kind, has the given reason.
    pub fn has_reason(&self, reason: Reason) -> bool {
        self.reason() == reason.as_str()
    }

    /// Returns what kept tests from starting, if that is the error.
    pub fn test_obstacle(&self) -> Option<TestObstacle> {
        match self {
            Self::TestsNotRun { obstacle, .. } => Some(*obstacle),
            _ => None,
        }
    }

    /// Returns true if this error is a permanent refusal. `DISKS_FULL` and `OTHER_CLUSTER` are not permanent, because
    /// the same request may succeed later.
    pub fn is_permanent_refusal(&self) -> bool {
        matches!(self, Self::Refused { .. })
            && !self.has_reason(Reason::DisksFull)
            && !self.has_reason(Reason::OtherCluster)
    }

    /// Returns true if the server couldn't answer, so that retrying the same request later may succeed.
    pub fn is_transient(&self) -> bool {
        matches!(self, Self::Unreachable { .. } | Self::OutcomeUnknown { .. })
    }

    /// Returns advice for the user, or an empty string if there is nothing to add to the message.
    pub fn advice(&self) -> String {
        match self {
            Self::Refused { reason, metadata, .. } => {
                metadata.get(ADVICE_KEY).cloned().unwrap_or_else(|| refusal_advice(reason).into())
            }
            Self::NotSignedIn(_) => "sign in with `sign-in USERNAME`".into(),
            Self::Unreachable { advice: Some(advice), .. } | Self::OutcomeUnknown { advice: Some(advice), .. } => {
                advice.clone()
            }
            Self::Unreachable { reason, .. } => unreachable_advice(reason).into(),
            Self::OutcomeUnknown { key: Some(_), .. } => {
                "repeat it: that continues this attempt, and nothing is done twice".into()
            }
            Self::OutcomeUnknown { key: None, .. } => "repeat it: only the new answer counts".into(),
            Self::Queued(_) => {
                "`outbox list` shows the queued work, `outbox send` submits it, `outbox delete` deletes it".into()
            }
            Self::PastLockDate(_) => "`late-work list COURSE` shows your instructor's decision".into(),
            Self::Usage(_) => "see --help".into(),
            Self::LocalFile(_)
            | Self::Rejected { .. }
            | Self::Environment(_)
            | Self::Autograder(_)
            | Self::TestsNotRun { .. }
            | Self::Interrupted(_)
            | Self::Internal(_) => String::new(),
            Self::Io { source, .. } => io_advice(source.kind()).into(),
            Self::DigestMismatch(_) => "try again, and do not change the files while it runs".into(),
        }
    }
}

fn io_advice(kind: io::ErrorKind) -> &'static str {
    match kind {
        io::ErrorKind::NotFound => "check the path",
        io::ErrorKind::PermissionDenied => "check the path and its permissions",
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => "free some space on the disk, then try again",
        _ => "check the path, its permissions and the space on the disk",
    }
}

fn refusal_advice(reason: &str) -> &'static str {
    match Reason::named(reason) {
        Some(Reason::AccountInactive) => "ask an administrator to reactivate the account",
        Some(Reason::WrongRole) => "ask the course's instructor or an administrator for access",
        Some(Reason::NotFound) => "check the name",
        Some(Reason::DuplicateName) => "choose another name",
        Some(Reason::StaleRevision) => "somebody else changed it: reload it, then repeat your change",
        Some(Reason::KeyReused) => "use a new idempotency key for each change",
        Some(Reason::BadRows) => "correct the rows and import again",
        Some(Reason::ChunksMissing) => "repeat the command: the upload continues where it stopped",
        Some(Reason::UploadExpired) => "repeat the command: a new upload starts",
        Some(Reason::ReceiptKeyUnknown) => {
            "`receipt keys` gets the keys from the server; --key takes one that somebody you trust gave you"
        }
        Some(Reason::ReceiptChanged) => "`receipt download` gets a new one while the server still has the submission",
        Some(Reason::QuotaExceeded) => "submit less, or ask your instructor for more space",
        Some(Reason::Internal) => "try again; if it happens again, tell the operator",
        Some(Reason::NotAnOperator) => {
            "identify yourself: with TLS by --cert FILE --key FILE, without TLS by --operator-key DIR, a node's data directory"
        }
        Some(Reason::OtherCluster) => {
            "to use this server as well, save it under a name of its own: `--profile NAME connect ADDRESS`; otherwise check \
             --endpoint and LECTERN_ENDPOINTS"
        }
        _ => "",
    }
}

fn unreachable_advice(reason: &str) -> &'static str {
    match Reason::named(reason) {
        Some(Reason::NoQuorum) => "try again later, and tell the operator; what was saved is safe",
        Some(Reason::NoLeader) => "the server is electing a leader or being upgraded; try again in a moment",
        Some(Reason::NotYet) => "it continues automatically; `lectern-monitor members` shows the progress",
        Some(Reason::NotKnown) => "ask again in a moment",
        Some(Reason::Busy) => "the server is busy; try again in a moment",
        Some(Reason::ServerTooOld) => "ask the operator to upgrade the server, or install the same release as it has",
        Some(Reason::TutorAway) => "your question is saved; ask again in a moment, or send it to your instructor",
        Some(Reason::Untrusted) => {
            "nothing was sent; run `connect` with the whole address that the operator gave you, fingerprint included, or \
             give --ca ca.pem"
        }
        _ => {
            "check that the server is running, and its address: --endpoint, LECTERN_ENDPOINTS, or what `connect` saved"
        }
    }
}

/// Classifies a failed attempt, to decide whether and how to retry it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FailureKind {
    /// The request wasn't applied. It is safe to retry.
    NotApplied,
    /// The write may have been applied. Retry with the same idempotency key.
    MaybeApplied,
    /// The node failed, and the write may have been applied. The call should be retried on a few other nodes.
    NodeFailed,
    Final,
}

/// An `UNAVAILABLE` status with one of these reasons guarantees that the request wasn't applied.
const NOT_APPLIED_REASONS: [Reason; 5] =
    [Reason::NoLeader, Reason::NoQuorum, Reason::ClockOffset, Reason::Stopping, Reason::ServerTooOld];

/// Returns the reason that a node attached to `status`, or `None` if the status came from the transport layer.
pub(crate) fn server_reason(status: &Status) -> Option<String> {
    status.get_details_error_info().map(|info| info.reason).filter(|reason| !reason.is_empty())
}

/// Creates a status that carries its reason, as a node's does.
pub(crate) fn status_with_reason(code: Code, reason: Reason, message: impl Into<String>) -> Status {
    Status::with_error_details(code, message, ErrorDetails::with_error_info(reason.as_str(), "lectern", []))
}

pub(crate) fn classify_failure(status: &Status) -> FailureKind {
    let reason = server_reason(status);
    match (status.code(), reason.as_deref().and_then(Reason::named)) {
        (Code::Unavailable, Some(reason)) if NOT_APPLIED_REASONS.contains(&reason) => FailureKind::NotApplied,
        (Code::ResourceExhausted, Some(Reason::Busy)) => FailureKind::NotApplied,
        (Code::Unavailable | Code::DeadlineExceeded | Code::Cancelled, _) => FailureKind::MaybeApplied,
        // `NO_SEARCH_INDEX` counts as a node failure, because another node may have an index.
        (Code::Internal, _) | (Code::FailedPrecondition, Some(Reason::NoSearchIndex)) => FailureKind::NodeFailed,
        (Code::Unknown | Code::ResourceExhausted, _) if reason.is_none() => FailureKind::NodeFailed,
        _ => FailureKind::Final,
    }
}

/// Converts a status that won't be retried into a `ClientError`.
pub(crate) fn final_error(status: &Status) -> ClientError {
    let info = status.get_details_error_info();
    let (reason, metadata): (String, BTreeMap<String, String>) = match info {
        Some(info) => (info.reason, info.metadata.into_iter().collect()),
        None => (code_name(status.code()).to_owned(), BTreeMap::new()),
    };
    // The server sends the advice in the metadata. It also appends the advice to the message, for clients that don't
    // read the metadata. Strip that copy from the message.
    let advice = metadata.get(ADVICE_KEY).map_or("", String::as_str);
    let message = status.message().strip_suffix(advice).and_then(|message| message.strip_suffix("; "));
    let message = message.unwrap_or(status.message()).to_owned();
    if status.code() == Code::Unauthenticated
        && matches!(Reason::named(&reason), Some(Reason::NotSignedIn | Reason::Unauthenticated))
    {
        return ClientError::NotSignedIn(message);
    }
    let rows = status.get_details_bad_request().map_or_default(|bad| bad.field_violations);
    let rows = rows.into_iter().map(|row| BadRow { location: row.field, message: row.description }).collect();
    ClientError::Refused { code: status.code(), reason, message, metadata, rows }
}

fn code_name(code: Code) -> &'static str {
    match code {
        Code::Unauthenticated => Reason::Unauthenticated.as_str(),
        Code::Unimplemented => Reason::Unimplemented.as_str(),
        Code::Internal => Reason::Internal.as_str(),
        Code::InvalidArgument => Reason::InvalidArgument.as_str(),
        Code::NotFound => Reason::NotFound.as_str(),
        Code::PermissionDenied => Reason::WrongRole.as_str(),
        _ => "REFUSED",
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use super::*;

    fn refusal(message: &str, metadata: &[(&str, &str)]) -> ClientError {
        let metadata: HashMap<_, _> =
            metadata.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        let details = ErrorDetails::with_error_info("NOT_FOUND", "lectern", metadata);
        final_error(&Status::with_error_details(Code::NotFound, message, details))
    }

    #[test]
    fn unknown_outcome_never_denies_the_change() {
        for last in ["it is busy, so nothing was changed; try again", "it is busy; nothing was changed", "it is busy"] {
            let message = ClientError::outcome_unknown(None, last).to_string();
            assert_eq!(message, "no answer came, so the change may or may not have been made: it is busy");
        }
    }

    #[test]
    fn server_advice_is_stripped_from_message() {
        let advised = refusal("no group `a; b`; create it first", &[("advice", "create it first")]);
        assert_eq!((&*advised.to_string(), &*advised.advice()), ("no group `a; b`", "create it first"));
        // A long message may be truncated before the advice.
        let truncated = refusal("no group `aaa…", &[("advice", "create it first")]);
        assert_eq!((&*truncated.to_string(), &*truncated.advice()), ("no group `aaa…", "create it first"));
    }

    #[test]
    fn default_advice_is_used_when_server_gives_none() {
        let plain = refusal("no module `labs`; sorry", &[]);
        assert_eq!(plain.to_string(), "no module `labs`; sorry");
        assert_eq!(plain.advice(), "check the name");
    }

    #[test]
    fn test_obstacles_keep_their_released_codes() {
        for (obstacle, exit_code, reason) in [
            (TestObstacle::NoRunner, 1, "LOCAL_FILE"),
            (TestObstacle::SetupNotApproved, 1, "LOCAL_FILE"),
            (TestObstacle::NoPublicTests, 2, "USAGE"),
        ] {
            let error = ClientError::tests_not_run(obstacle, "no");
            assert_eq!((error.exit_code(), error.reason()), (exit_code, reason), "{obstacle:?}");
        }
    }

    #[test]
    fn client_errors_exit_with_1_and_have_documented_reasons() {
        let reference = include_str!("../../../docs/reference/errors.md");
        for (error, reason) in [
            (ClientError::environment("no git"), "LOCAL_FILE"),
            (ClientError::autograder("setup.sh failed"), "LOCAL_FILE"),
            (ClientError::invalid_input("the passwords differ"), "INVALID_ARGUMENT"),
            (ClientError::interrupted("the connection broke"), "CANCELLED"),
            (ClientError::internal("a task panicked"), "INTERNAL"),
            (ClientError::rejected(Reason::WeakPassword, "too short"), "WEAK_PASSWORD"),
        ] {
            assert_eq!((error.exit_code(), error.reason()), (1, reason));
            assert!(reference.contains(&format!("`{reason}`")), "{reason}");
            assert!(!error.is_permanent_refusal() && !error.is_transient(), "{error}");
        }
    }
}
