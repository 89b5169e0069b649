//! The reasons for errors that programs test for or report themselves.

macro_rules! reasons {
    ($($variant:ident = $name:literal,)*) => {
        /// Why a call failed. A newer server may give other reasons, so an error keeps the name that it received.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Reason {
            $(#[doc = concat!("`", $name, "`")] $variant,)*
        }

        impl Reason {
            /// Returns the name that the API and JSON output use.
            pub const fn as_str(self) -> &'static str {
                match self { $(Self::$variant => $name,)* }
            }

            /// Returns the reason with this name, if there is one.
            pub fn named(name: &str) -> Option<Self> {
                match name { $($name => Some(Self::$variant),)* _ => None }
            }
        }
    };
}

reasons! {
    AccountInactive = "ACCOUNT_INACTIVE",
    AttemptOver = "ATTEMPT_OVER",
    AttemptRequired = "ATTEMPT_REQUIRED",
    BadCredentials = "BAD_CREDENTIALS",
    BadRows = "BAD_ROWS",
    Busy = "BUSY",
    Cancelled = "CANCELLED",
    ChunksMissing = "CHUNKS_MISSING",
    ClockOffset = "CLOCK_OFFSET",
    Conflict = "CONFLICT",
    Declined = "DECLINED",
    DigestMismatch = "DIGEST_MISMATCH",
    DisksFull = "DISKS_FULL",
    DuplicateName = "DUPLICATE_NAME",
    ExamRunning = "EXAM_RUNNING",
    Internal = "INTERNAL",
    InvalidArgument = "INVALID_ARGUMENT",
    KeyReused = "KEY_REUSED",
    LikelyRename = "LIKELY_RENAME",
    LocalFile = "LOCAL_FILE",
    LowersGrades = "LOWERS_GRADES",
    Membership = "MEMBERSHIP",
    MoodleIncomplete = "MOODLE_INCOMPLETE",
    MoodleRefused = "MOODLE_REFUSED",
    MoodleUnreachable = "MOODLE_UNREACHABLE",
    NeedsChoice = "NEEDS_CHOICE",
    NewerWork = "NEWER_WORK",
    NoAttemptsLeft = "NO_ATTEMPTS_LEFT",
    NoDates = "NO_DATES",
    NoLeader = "NO_LEADER",
    NoQuorum = "NO_QUORUM",
    NoSearchIndex = "NO_SEARCH_INDEX",
    NoSuccessor = "NO_SUCCESSOR",
    NotAnOperator = "NOT_AN_OPERATOR",
    NotAReceipt = "NOT_A_RECEIPT",
    NotFound = "NOT_FOUND",
    NotKnown = "NOT_KNOWN",
    NotLinked = "NOT_LINKED",
    NotSignedIn = "NOT_SIGNED_IN",
    NotUnlocked = "NOT_UNLOCKED",
    NoTutor = "NO_TUTOR",
    NotYet = "NOT_YET",
    OlderVersion = "OLDER_VERSION",
    OldCheckout = "OLD_CHECKOUT",
    OtherCluster = "OTHER_CLUSTER",
    OutcomeUnknown = "OUTCOME_UNKNOWN",
    PastLockDate = "PAST_LOCK_DATE",
    ProviderUnreachable = "PROVIDER_UNREACHABLE",
    Queued = "QUEUED",
    QuotaExceeded = "QUOTA_EXCEEDED",
    ReceiptChanged = "RECEIPT_CHANGED",
    ReceiptDiffers = "RECEIPT_DIFFERS",
    ReceiptKeyUnknown = "RECEIPT_KEY_UNKNOWN",
    ServerTooOld = "SERVER_TOO_OLD",
    SignInEnded = "SIGN_IN_ENDED",
    StaleRevision = "STALE_REVISION",
    Stopping = "STOPPING",
    TestsFailed = "TESTS_FAILED",
    TooLarge = "TOO_LARGE",
    TooMany = "TOO_MANY",
    TutorAway = "TUTOR_AWAY",
    Unauthenticated = "UNAUTHENTICATED",
    Unhealthy = "UNHEALTHY",
    Unimplemented = "UNIMPLEMENTED",
    Unreachable = "UNREACHABLE",
    UnreadableFile = "UNREADABLE_FILE",
    Untrusted = "UNTRUSTED",
    UploadExpired = "UPLOAD_EXPIRED",
    Usage = "USAGE",
    WeakPassword = "WEAK_PASSWORD",
    WrongRole = "WRONG_ROLE",
    WrongState = "WRONG_STATE",
    WrongType = "WRONG_TYPE",
}
