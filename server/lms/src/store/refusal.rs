//! Refusals: responses that reject a request without changing anything. Each has a stable reason for programs to match
//! on.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{self as internal, RowProblem, Words};

use crate::store::phrases::Value;
use crate::store::{StoreError, phrases};

macro_rules! reasons {
    ($($(#[doc = $doc:literal])* $name:ident = $text:literal, $code:expr;)*) => {
        /// Why a request was refused. Each variant has a `reason` string for `google.rpc.ErrorInfo` and a gRPC status
        /// code.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Reason {
            $($(#[doc = $doc])* $name,)*
        }

        impl Reason {
            /// Returns the stable name that clients see, such as `NOT_FOUND`.
            pub fn as_str(self) -> &'static str {
                match self { $(Self::$name => $text,)* }
            }

            /// Returns the canonical gRPC code.
            pub fn code(self) -> i32 {
                match self { $(Self::$name => $code,)* }
            }
        }
    };
}

const INVALID_ARGUMENT: i32 = 3;
const NOT_FOUND: i32 = 5;
const ALREADY_EXISTS: i32 = 6;
const PERMISSION_DENIED: i32 = 7;
const RESOURCE_EXHAUSTED: i32 = 8;
const FAILED_PRECONDITION: i32 = 9;
const ABORTED: i32 = 10;
const UNAUTHENTICATED: i32 = 16;

reasons! {
    /// The token is missing, unknown, expired or revoked.
    NotSignedIn = "NOT_SIGNED_IN", UNAUTHENTICATED;
    /// The username, password or code is wrong.
    BadCredentials = "BAD_CREDENTIALS", UNAUTHENTICATED;
    /// The account is suspended or deleted.
    AccountInactive = "ACCOUNT_INACTIVE", PERMISSION_DENIED;
    /// The caller's role does not allow this.
    WrongRole = "WRONG_ROLE", PERMISSION_DENIED;
    /// The resource doesn't exist, or the caller may not see it.
    NotFound = "NOT_FOUND", NOT_FOUND;
    /// The name is already in use.
    DuplicateName = "DUPLICATE_NAME", ALREADY_EXISTS;
    /// A field is missing, malformed, or contradicts another.
    InvalidArgument = "INVALID_ARGUMENT", INVALID_ARGUMENT;
    /// A text exceeds its length limit.
    TooLong = "TOO_LONG", INVALID_ARGUMENT;
    /// The input is not valid UTF-8.
    BadUtf8 = "BAD_UTF8", INVALID_ARGUMENT;
    /// A password is too short or too common.
    WeakPassword = "WEAK_PASSWORD", INVALID_ARGUMENT;
    /// An import has invalid rows. The error details list all of them.
    BadRows = "BAD_ROWS", INVALID_ARGUMENT;
    /// The idempotency key was already used for a different request.
    KeyReused = "KEY_REUSED", INVALID_ARGUMENT;
    /// The assignment is not open yet.
    NotUnlocked = "NOT_UNLOCKED", FAILED_PRECONDITION;
    /// The student doesn't meet the assignment's prerequisite.
    NotAdmitted = "NOT_ADMITTED", FAILED_PRECONDITION;
    /// The assignment has closed.
    PastLockDate = "PAST_LOCK_DATE", FAILED_PRECONDITION;
    /// The student has used all allowed attempts.
    NoAttemptsLeft = "NO_ATTEMPTS_LEFT", FAILED_PRECONDITION;
    /// The assignment doesn't accept this submission type or file extension.
    WrongType = "WRONG_TYPE", FAILED_PRECONDITION;
    /// A file exceeds the assignment's or the server's size limit.
    TooLarge = "TOO_LARGE", FAILED_PRECONDITION;
    /// The student's or the course's storage quota would be exceeded.
    QuotaExceeded = "QUOTA_EXCEEDED", RESOURCE_EXHAUSTED;
    /// A limit on the number of items was reached, such as the limit on open uploads.
    TooMany = "TOO_MANY", RESOURCE_EXHAUSTED;
    /// Some chunks of the upload have not arrived yet.
    ChunksMissing = "CHUNKS_MISSING", FAILED_PRECONDITION;
    /// The uploaded bytes don't match their digest or the file's declaration.
    DigestMismatch = "DIGEST_MISMATCH", INVALID_ARGUMENT;
    /// The upload session has expired.
    UploadExpired = "UPLOAD_EXPIRED", FAILED_PRECONDITION;
    /// The resource's current state doesn't allow this operation.
    WrongState = "WRONG_STATE", FAILED_PRECONDITION;
    /// The student has submitted work, but the grading request doesn't say which attempt is being graded.
    AttemptRequired = "ATTEMPT_REQUIRED", FAILED_PRECONDITION;
    /// The quiz attempt has already been submitted or has run out of time.
    AttemptOver = "ATTEMPT_OVER", FAILED_PRECONDITION;
    /// The access code for the quiz is wrong.
    WrongAccessCode = "WRONG_ACCESS_CODE", PERMISSION_DENIED;
    /// The operation is not allowed while the caller is taking an exam.
    ExamRunning = "EXAM_RUNNING", FAILED_PRECONDITION;
    /// No questions are released for practice, or all of them are reserved for a quiz.
    NothingToPractise = "NOTHING_TO_PRACTISE", FAILED_PRECONDITION;
    /// The tutor is disabled for this course.
    TutorOff = "TUTOR_OFF", FAILED_PRECONDITION;
    /// The resource has changed since the caller read it. The caller must read it again.
    StaleRevision = "STALE_REVISION", ABORTED;
}

/// Size limits for metadata values and for values inserted into messages. Both kinds of value can quote user input, and
/// are sent in headers.
const MAX_METADATA_BYTES: usize = 200;
const MAX_VALUE_BYTES: usize = 500;

/// The rejection of a request. A refused request changes nothing.
#[derive(Clone, Debug, PartialEq)]
pub struct Refusal {
    /// The machine-readable reason.
    pub reason: Reason,
    /// The human-readable message: what happened and what to do about it.
    pub words: Words,
    /// Machine-readable details, such as the limit that was exceeded.
    pub metadata: BTreeMap<String, String>,
    /// The invalid rows, if an import was refused.
    pub rows: Vec<RowProblem>,
}

impl Refusal {
    /// Creates a refusal with a free-form message.
    ///
    /// Use this only for refusals that are never stored in the state. Commands must use the predefined refusals in
    /// `store/phrases/because/`.
    pub fn new(reason: Reason, message: impl Into<String>) -> Self {
        Self::because(reason, message.into().to_words())
    }

    /// Creates a refusal from a predefined message, without metadata.
    pub(crate) fn because(reason: Reason, words: Words) -> Self {
        Self { reason, words, metadata: BTreeMap::new(), rows: Vec::new() }
    }

    /// Renders the human-readable message.
    pub fn message(&self) -> String {
        phrases::render(&self.words)
    }

    /// Adds a metadata entry, truncating the value if it is too long.
    #[must_use]
    pub fn with(mut self, key: &str, value: impl ToString) -> Self {
        let mut value = value.to_string();
        value.truncate(value.floor_char_boundary(MAX_METADATA_BYTES));
        self.metadata.insert(key.into(), value);
        self
    }

    /// Converts the refusal to its Protobuf form, which queries return and idempotency records store.
    pub fn to_proto(&self) -> internal::Refusal {
        let rows = self.rows.iter().cloned();
        internal::Refusal {
            code: self.reason.code(),
            reason: self.reason.as_str().into(),
            message: String::new(),
            metadata: self.metadata.clone(),
            rows: rows.map(|row| RowProblem { words: row.words.map(truncate_values), ..row }).collect(),
            words: Some(truncate_values(self.words.clone())),
        }
    }
}

/// Truncates every text in `words` to `MAX_VALUE_BYTES`, including nested values.
pub(crate) fn truncate_values(mut words: Words) -> Words {
    words.text.truncate(words.text.floor_char_boundary(MAX_VALUE_BYTES));
    words.values = words.values.into_iter().map(truncate_values).collect();
    words
}

/// Describes an invalid row in an imported file. `subject` identifies the row, for example by its username.
pub(crate) fn bad_row(line: u64, subject: impl Into<String>, words: Words) -> RowProblem {
    RowProblem { line, subject: subject.into(), message: String::new(), words: Some(words) }
}

/// The error type of command handlers and queries.
#[derive(Clone, Debug, PartialEq)]
pub enum Failure {
    /// The request was refused, and nothing changed. The refusal is returned to the caller.
    Refused(Box<Refusal>),
    /// The store failed, so the node must stop.
    Store(StoreError),
}

impl From<Refusal> for Failure {
    fn from(refusal: Refusal) -> Self {
        Self::Refused(Box::new(refusal))
    }
}

impl From<StoreError> for Failure {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

/// The result of handlers and queries.
pub type Result<T, E = Failure> = std::result::Result<T, E>;

/// Refuses a change that is based on a stale revision. Skips the check if `expected` is `None`.
pub(crate) fn check_revision(
    expected: impl Into<Option<u64>>,
    current: u64,
    refusal: impl FnOnce() -> Result<Refusal>,
) -> Result<()> {
    if expected.into().is_none_or(|expected| expected == current) {
        return Ok(());
    }
    Err(refusal()?.with("revision", current).into())
}

/// Returns `Err` with this refusal.
pub fn refuse<T>(refusal: Refusal) -> Result<T> {
    Err(refusal.into())
}
