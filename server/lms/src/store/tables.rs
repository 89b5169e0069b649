//! The schema: all tables, with their key parts and value types.
//!
//! Each table has two names. The marker type `tables::Grades` only accepts grade records, and keys that consist of an
//! assignment's id and a user's id. The enum variant [`Table::Grades`] identifies the table in the key space. It accepts
//! any record and any bytes as a key, and is for code that handles many tables alike, such as deletion and inspection.
//!
//! ```
//! # use lectern_lms::{Store, StoreExt, prelude::*, tables};
//! fn is_graded(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> bool {
//!     matches!(store.get(tables::Grades, (assignment_id, user_id)), Ok(Some(_)))
//! }
//! ```
//!
//! Swapped ids don't compile:
//!
//! ```compile_fail,E0308
//! # use lectern_lms::{Store, StoreExt, prelude::*, tables};
//! fn is_graded(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> bool {
//!     matches!(store.get(tables::Grades, (user_id, assignment_id)), Ok(Some(_)))
//! }
//! ```
//!
//! Key parts that are secrets, or hashes of secrets, are marked here. Secret record fields are marked in the `.proto`
//! files with `(lectern.v1.secret)`.
//!
//! A new table also needs a line in `tests/leaks/personal_data.rs`. That line says how the table's rows are erased,
//! deleted and exported.

use lectern_proto::internal::v1 as records;

use crate::store::keys::Parts;
use crate::store::shapes::KeyPart::{self, Digest, Id, Id as User, Secret, Subject, Text, Time, U32, U64};
use crate::store::shapes::{Shape, ValueShape};
use crate::store::typed_ids::{AssignmentId, CourseId, UserId};

/// The number of the last migration in `migrations/`. The rows of a new cluster need none.
pub const LAST_MIGRATION: u32 = 10;

/// A table, with the type of its keys.
pub trait Keyed: Into<Table> + Copy {
    /// The parts of a key: a tuple, or the only part.
    type Key<'a>: Parts<'a>;
}

/// The parts of a key of table `T`.
pub type Key<'a, T> = <T as Keyed>::Key<'a>;

/// The leading parts of a key of table `T`. `()` selects the whole table.
pub trait Prefix<T> {
    /// Encodes the parts.
    fn into_bytes(self) -> Vec<u8>;
}

/// Marks a table as storing records of type `M`.
///
/// [`Table`] implements this for every type, so callers that pass a `Table` must specify the record type themselves.
pub trait Holds<M>: Keyed {}

impl<T> Prefix<T> for () {
    fn into_bytes(self) -> Vec<u8> {
        Vec::new()
    }
}

impl Keyed for Table {
    type Key<'a> = &'a [u8];
}

impl<B: AsRef<[u8]> + ?Sized> Prefix<Table> for &B {
    fn into_bytes(self) -> Vec<u8> {
        self.as_ref().to_vec()
    }
}

impl<M> Holds<M> for Table {}

/// The Rust type of a key part, or of a tuple of parts.
macro_rules! parts {
    ($a:lifetime COURSE) => { &$a CourseId };
    ($a:lifetime ASSIGNMENT) => { &$a AssignmentId };
    ($a:lifetime USER) => { &$a UserId };
    ($a:lifetime User) => { &$a UserId };
    ($a:lifetime Id) => { &$a str };
    ($a:lifetime Text) => { &$a str };
    ($a:lifetime U32) => { u32 };
    ($a:lifetime U64) => { u64 };
    ($a:lifetime Time) => { i64 };
    ($a:lifetime Digest) => { &$a [u8] };
    ($a:lifetime Secret) => { &$a [u8] };
    ($a:lifetime Subject) => { &$a [u8] };
    ($a:lifetime $($part:ident)+) => { ($(parts!($a $part)),+) };
}

/// Implements [`Prefix`] for the first part of a table's key, for the first two parts, and so on.
macro_rules! prefixes {
    ($name:ident [$($all:ident)+]) => {};
    ($name:ident [$($first:ident)*] $next:ident $($rest:ident)*) => {
        impl Prefix<$name> for parts!('_ $($first)* $next) {
            fn into_bytes(self) -> Vec<u8> {
                self.encode()
            }
        }

        prefixes!($name [$($first)* $next] $($rest)*);
    };
}

macro_rules! value {
    (Raw $value:ident) => {
        ValueShape::$value
    };
    (Raw Key $table:ident) => {
        ValueShape::Key(Table::$table)
    };
    ($record:ident) => {
        ValueShape::Record(stringify!($record))
    };
}

macro_rules! holds {
    ($name:ident Raw $($value:ident)+) => {};
    ($name:ident $record:ident) => {
        impl Holds<records::$record> for $name {}
    };
}

macro_rules! tables {
    ($(
        $(#[doc = $doc:literal])*
        $name:ident = $tag:literal: [$($part:ident $(($label:literal))?),+] => $value:ident $(($($raw:ident)+))?,
    )*) => {
        /// A table in the replicated state. Its number identifies it in the key space and must never be reused.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u8)]
        pub enum Table {
            $(
                #[doc = concat!("`", stringify!($value), "` by ", stringify!($($part $(($label))?),+), ".")]
                $(#[doc = $doc])*
                $name = $tag,
            )*
        }

        /// Every table, in order.
        pub const ALL_TABLES: &[Table] = &[$(Table::$name),*];

        impl Table {
            /// Returns the layout of the table's keys and values.
            pub fn shape(self) -> Shape {
                match self {
                    $(Self::$name => Shape { key: &[$($part $(($label))?),+], value: value!($value $($($raw)+)?) },)*
                }
            }
        }

        $(
            #[doc = concat!("The rows of [`Table::", stringify!($name), "`].")]
            #[derive(Clone, Copy, Debug)]
            pub struct $name;

            impl From<$name> for Table {
                fn from(_: $name) -> Self {
                    Self::$name
                }
            }

            impl Keyed for $name {
                type Key<'a> = parts!('a $($part)+);
            }

            impl $name {
                /// Encodes a key, e.g. to store it in an index.
                pub fn key(self, parts: Key<'_, Self>) -> Vec<u8> {
                    parts.encode()
                }

                /// Encodes the leading parts of a key, e.g. as the bound of a range.
                pub fn prefix(self, parts: impl Prefix<Self>) -> Vec<u8> {
                    parts.into_bytes()
                }

                /// Decodes a key that a scan returned.
                pub fn parts(self, key: &[u8]) -> Key<'_, Self> {
                    Parts::split(key, Table::$name.shape().key)
                }
            }

            prefixes!($name [] $($part)+);
            holds!($name $value $($($raw)+)?);
        )*
    };
}

const ASSIGNMENT: KeyPart = Id("assignment_id");
const COURSE: KeyPart = Id("course_id");
const USER: KeyPart = Id("user_id");

tables! {
    /// This cluster's record is under the key `cluster`. If the cluster was restored from a backup, the records of the
    /// earlier clusters are under their cluster ids.
    Cluster = 1: [Text("key")] => ClusterRecord,
    Users = 2: [USER] => UserRecord,
    /// Usernames are stored in lower case.
    UsersByName = 3: [Text("username")] => Raw(Text),
    UsersBySis = 4: [Text("sis_user_id")] => Raw(Text),
    Tokens = 5: [Secret("token_id")] => TokenRecord,
    TokensByUser = 6: [USER, Secret("token_id")] => Raw(Nothing),
    Courses = 7: [COURSE] => CourseRecord,
    CoursesBySlug = 8: [Text("slug")] => Raw(Text),
    Sections = 9: [COURSE, Id("section_id")] => SectionRecord,
    Enrollments = 10: [COURSE, USER] => EnrollmentRecord,
    EnrollmentsByUser = 11: [USER, COURSE] => Raw(Nothing),
    Modules = 12: [COURSE, Id("module_id")] => ModuleRecord,
    Materials = 13: [COURSE, Id("material_id")] => MaterialRecord,
    MaterialsBySlug = 14: [COURSE, Text("slug")] => Raw(Text),
    /// When the user first opened the material.
    MaterialsOpened = 15: [COURSE, Id("material_id"), USER] => Raw(Time),
    Assignments = 16: [COURSE, ASSIGNMENT] => AssignmentRecord,
    AssignmentsBySlug = 17: [COURSE, Text("slug")] => Raw(Text),
    Uploads = 18: [Id("upload_id")] => UploadRecord,
    UploadChunks = 19: [Id("upload_id"), U32("file"), U32("chunk")] => UploadChunkRecord,
    ChunkHolds = 20: [Digest("chunk"), Id("held_by")] => Raw(Nothing),
    /// Chunks have no format byte, and are stored separately in blob files.
    Chunks = 21: [Digest("chunk")] => Raw(Content),
    Files = 22: [Id("file_id")] => FileRecord,
    Pledges = 23: [ASSIGNMENT, USER, Id("pledge_id")] => PledgeRecord,
    PledgesById = 24: [Id("pledge_id")] => Raw(Key Pledges),
    Submissions = 25: [ASSIGNMENT, User("submitter_id"), U32("attempt")] => SubmissionRecord,
    Drafts = 26: [ASSIGNMENT, USER] => DraftHeadRecord,
    DraftRevisions = 27: [ASSIGNMENT, USER, U64("revision")] => DraftRevisionRecord,
    Grades = 28: [ASSIGNMENT, USER] => GradeRecord,
    ExtensionRequests = 29: [COURSE, Id("request_id")] => ExtensionRequestRecord,
    Threads = 30: [COURSE, U64("number")] => ThreadRecord,
    ThreadMessages = 31: [Id("thread_id"), U32("number")] => ThreadMessageRecord,
    /// The number of the last message that the user has read in the thread.
    ThreadReads = 32: [USER, Id("thread_id")] => Raw(U32),
    Announcements = 33: [COURSE, Id("announcement_id")] => AnnouncementRecord,
    AnnouncementReads = 34: [USER, Id("announcement_id")] => Raw(Nothing),
    /// Cluster-wide entries use `NO_ID` as the course id.
    Audit = 35: [COURSE, Id("audit_id")] => AuditRecord,
    Idempotency = 36: [USER, Secret("idempotency_key")] => IdempotencyRecord,
    /// Always empty. It is declared so that a migration can delete its rows.
    IdempotencyByTime = 37: [Time("at_ms"), USER, Secret("idempotency_key")] => Raw(Nothing),
    /// Low-priority entries have the time 0.
    Schedule = 38: [Time("at_ms"), Subject("subject")] => ScheduleRecord,
    /// The course's total uses `NO_ID` as the user id.
    Usage = 39: [COURSE, USER] => UsageRecord,
    Outages = 40: [Time("started_at_ms")] => OutageRecord,
    /// The grading queue: work that still needs a grade.
    NeedsGrading = 41: [ASSIGNMENT, USER] => Raw(Nothing),
    /// The value is the assignment id.
    ExtensionRequestsByUser = 42: [COURSE, USER, Id("request_id")] => Raw(Text),
    /// Late-work requests that have not been decided yet.
    PendingExtensionRequests = 43: [COURSE, Id("request_id")] => Raw(Nothing),
    AssignmentCounts = 44: [ASSIGNMENT] => AssignmentCountsRecord,
    AssignmentGroups = 45: [COURSE, Id("group_id")] => AssignmentGroupRecord,
    GradingPolicies = 46: [COURSE] => GradingPolicyRecord,
    Overrides = 47: [ASSIGNMENT, Id("user_or_section_id")] => OverrideRecord,
    FinalGrades = 48: [COURSE, USER] => FinalGradeRecord,
    GradebookRows = 49: [COURSE, USER] => GradebookRowRecord,
    ReceiptKeys = 50: [U64("index")] => ReceiptKeyRecord,
    Counted = 51: [ASSIGNMENT, USER] => CountedRecord,
    Tutors = 52: [USER] => TutorRecord,
    PublicRuns = 53: [Id("run_id")] => PublicRunRecord,
    /// Runs of public tests that wait for a runner.
    PublicRunQueue = 54: [Time("since"), Id("run_id")] => Raw(Nothing),
    RunQuotas = 55: [COURSE, USER, ASSIGNMENT] => RunQuotaRecord,
    Items = 60: [COURSE, U32("number")] => ItemRecord,
    ItemVersions = 61: [Id("item_id"), U32("version")] => ItemVersionRecord,
    Quizzes = 62: [COURSE, ASSIGNMENT] => QuizRecord,
    QuizAttempts = 63: [ASSIGNMENT, USER, U32("attempt")] => QuizAttemptRecord,
    /// The number of the attempt in progress.
    OpenQuizAttempts = 64: [ASSIGNMENT, USER] => Raw(U32),
    /// Exam attempts in progress. The value is the course id.
    RunningExams = 65: [USER, ASSIGNMENT] => Raw(Text),
    /// A code for the whole course uses `NO_ID` as the section id. A course's expired codes are deleted when it gets a
    /// new code.
    RoomCodes = 112: [COURSE, ASSIGNMENT, Id("section_id")] => RoomCodeRecord,
    HelpQueues = 113: [COURSE, U64("number")] => HelpQueueRecord,
    /// Tickets that wait, are paused or are taken. The number is that of the ticket's thread.
    LiveTickets = 114: [COURSE, U64("number")] => TicketRecord,
    EndedTickets = 115: [COURSE, U64("number")] => TicketRecord,
    TestAnswers = 116: [COURSE, ASSIGNMENT, Text("test")] => TestAnswerRecord,
    StudentAllowances = 70: [COURSE, USER] => StudentAllowancesRecord,
    /// Requests for an extension.
    TimeRequests = 71: [COURSE, USER, ASSIGNMENT] => TimeRequestRecord,
    PendingTimeRequests = 72: [COURSE, USER, ASSIGNMENT] => Raw(Nothing),
    /// Recalculations that have batches left.
    Recalculations = 66: [COURSE, Id("recalculation_id")] => RecalculationRecord,
    /// Replaced versions of the attachments, numbered from 0.
    StarterVersions = 88: [ASSIGNMENT, U32("version")] => StarterVersionRecord,
    /// When the student first fetched a version of the starter files.
    StarterFetches = 89: [COURSE, USER, ASSIGNMENT, U64("revision")] => Raw(Time),
    JoinCodes = 150: [COURSE, U32("number")] => JoinCodeRecord,
    JoinCodesByHash = 151: [Secret("code_hash")] => Raw(Key JoinCodes),
    Terms = 152: [Id("term_id")] => TermRecord,
    /// Names are stored in lower case. Includes a term's former names.
    TermsByName = 153: [Text("name")] => Raw(Text),
    TeamSets = 154: [COURSE, Id("set_id")] => TeamSetRecord,
    Teams = 159: [Id("set_id"), Id("team_id")] => TeamRecord,
    /// Names are stored in lower case.
    TeamsByName = 156: [Id("set_id"), Text("name")] => Raw(Text),
    TeamsByMember = 157: [Id("set_id"), USER] => Raw(Text),
    /// The id of the team set that the assignment uses.
    TeamAssignments = 158: [ASSIGNMENT] => Raw(Text),
    /// The number that replaces the student's name in anonymous grading.
    AnonymousNumbers = 170: [ASSIGNMENT, USER] => Raw(U32),
    /// Maps an anonymous number back to the student's user id.
    AnonymousPeople = 171: [ASSIGNMENT, U32("number")] => Raw(Text),
    BulkChanges = 172: [COURSE, Id("change_id")] => BulkChangeRecord,
    /// The grades as they were before the bulk change.
    BulkGrades = 173: [Id("change_id"), ASSIGNMENT, USER] => BulkGradeRecord,
    Curves = 240: [COURSE, ASSIGNMENT] => CurvesRecord,
    /// The last revision of a grade that was removed.
    RemovedGrades = 174: [ASSIGNMENT, USER] => Raw(U64),
    OpenRegrades = 175: [COURSE, U64("number")] => OpenRegradeRecord,
    /// The user id identifies the student whose grade the request concerns.
    RegradesByStudent = 176: [ASSIGNMENT, USER, U64("number")] => Raw(Nothing),
    GraderShares = 177: [COURSE, User("grader_id"), ASSIGNMENT] => GraderShareRecord,
    /// A single record, under the key `round`.
    OutcomeRounds = 178: [Text("key")] => OutcomeRoundRecord,
    /// An extension for all students uses `NO_ID` as the user or section id.
    OutageExtensions = 120: [COURSE, Time("outage"), ASSIGNMENT, Id("user_or_section_id")] => OutageExtensionRecord,
    /// Kept apart from `Outages`, whose rows move dates and stop clocks.
    FullDisks = 122: [Time("started_at_ms")] => FullDisksRecord,
    /// When the user read the notification.
    NotificationReads = 121: [USER, Text("notification_id")] => Raw(Time),
    Rubrics = 144: [ASSIGNMENT] => RubricRecord,
    Markings = 145: [ASSIGNMENT, USER, U32("attempt")] => MarkingRecord,
    GradingHolds = 146: [ASSIGNMENT, User("grader_id")] => GradingHoldRecord,
    GradersOf = 147: [ASSIGNMENT, USER] => Raw(Text),
    /// The merge base for syncing a course with its folder.
    CourseBase = 106: [COURSE, Text("name")] => CourseBaseRecord,
    /// Comments shared by all graders use `NO_ID` as the grader id.
    SavedComments = 148: [COURSE, User("grader_id"), Id("comment_id")] => SavedCommentRecord,
    LineComments = 149: [ASSIGNMENT, USER, U32("attempt"), Id("comment_id")] => LineCommentRecord,
    Accesses = 155: [COURSE, Time("day"), User("reader_id"), User("student_id"), ASSIGNMENT] => AccessRecord,
    Learners = 160: [COURSE, USER] => LearnerRecord,
    Skills = 161: [COURSE, USER, Text("topic")] => SkillRecord,
    Topics = 162: [COURSE, Text("topic")] => TopicRecord,
    ItemBeliefs = 163: [Id("item_id")] => ItemBeliefRecord,
    /// When the student last answered the question or was shown its answer.
    ItemsSeen = 164: [USER, Id("item_id")] => Raw(Time),
    Lessons = 165: [USER, ASSIGNMENT, U32("attempt")] => LessonRecord,
    /// Questions that are released for practice, without their variants.
    PracticeItems = 166: [COURSE, U32("number")] => Raw(Nothing),
    Practice = 167: [COURSE, USER] => PracticeRecord,
    TopicPractice = 168: [COURSE, USER, Text("topic")] => TopicPracticeRecord,
    Checkers = 180: [ASSIGNMENT] => CheckerRecord,
    CheckerVersions = 181: [ASSIGNMENT, U32("version")] => CheckerVersionRecord,
    Checks = 182: [Id("check_id")] => CheckRecord,
    CheckReports = 183: [Id("check_id")] => CheckReportRecord,
    CheckedAttempts = 184: [ASSIGNMENT, USER, U32("attempt")] => CheckedAttemptRecord,
    /// The attempts that share a check because they contain the same work.
    CheckSharers = 185: [Id("check_id"), USER, U32("attempt")] => Raw(Nothing),
    /// Checks waiting for a runner. The class is 1 for reruns and 0 otherwise.
    CheckQueue = 186: [U32("class"), COURSE, U32("lane"), Time("since"), Id("check_id")] => Raw(Nothing),
    /// The record under `NO_ID` stores the course that most recently had a check assigned to a runner.
    CheckRunners = 187: [USER] => CheckRunnerRecord,
    /// A single record, under the key `rule`.
    Retention = 200: [Text("key")] => RetentionRecord,
    /// A single record, under the key `purge`. It is absent until the first disk purge.
    DiskPurge = 235: [Text("key")] => DiskPurgeRecord,
    /// The commands from the old log that the latest conversion refused, by their log index.
    RefusedCommands = 236: [U64("index")] => RefusedCommandRecord,
    /// Events that may trigger an email. The subject is `grade-` or `thread-` followed by an id.
    MailMarks = 201: [COURSE, Text("subject")] => MailMarkRecord,
    /// The events that each user has been emailed about, with their times.
    MailSent = 202: [USER, Text("mail_id")] => Raw(Time),
    MailPeople = 203: [USER] => MailPersonRecord,
    /// A single record, under the key `mailing`. It is absent if the cluster doesn't send email.
    Mailing = 204: [Text("key")] => MailingRecord,
    SshKeys = 210: [Text("fingerprint")] => SshKeyRecord,
    SshKeysByUser = 211: [USER, Text("fingerprint")] => Raw(Nothing),
    Gates = 212: [Id("gate_id")] => GateRecord,
    /// Tokens issued through ssh gates.
    TokensByGate = 213: [Id("gate_id"), Id("connection_id"), Secret("token_id")] => Raw(Nothing),
    /// Maps a person's username at an identity provider to the Lectern account that will be linked when the person
    /// signs in.
    PendingLinks = 220: [Digest("provider_and_username")] => Raw(Text),
    /// Finds a user by their identifier at an identity provider.
    UsersByIdentity = 195: [Digest("provider_and_subject")] => Raw(Text),
}

#[cfg(test)]
mod tests {
    use super::*;

    const COURSE_ID: &CourseId = CourseId::new("01ARZ3NDEKTSV4RRFFQ69G5FAC");
    const ASSIGNMENT_ID: &AssignmentId = AssignmentId::new("01ARZ3NDEKTSV4RRFFQ69G5FAA");
    const USER_ID: &UserId = UserId::new("01ARZ3NDEKTSV4RRFFQ69G5FAV");

    /// Every release stores these bytes, and they feed the hash chain.
    #[test]
    fn keys_encode_to_released_bytes() {
        assert_eq!(Users.key(USER_ID), b"01ARZ3NDEKTSV4RRFFQ69G5FAV");
        assert_eq!(Grades.key((ASSIGNMENT_ID, USER_ID)), b"01ARZ3NDEKTSV4RRFFQ69G5FAA01ARZ3NDEKTSV4RRFFQ69G5FAV");
        assert_eq!(
            Submissions.key((ASSIGNMENT_ID, USER_ID, 258)),
            b"01ARZ3NDEKTSV4RRFFQ69G5FAA01ARZ3NDEKTSV4RRFFQ69G5FAV\0\0\x01\x02"
        );
        assert_eq!(Threads.key((COURSE_ID, 258)), b"01ARZ3NDEKTSV4RRFFQ69G5FAC\0\0\0\0\0\0\x01\x02");
        assert_eq!(Topics.key((COURSE_ID, "é")), b"01ARZ3NDEKTSV4RRFFQ69G5FAC\xc3\xa9");
        assert_eq!(Schedule.key((258, b"\xff")), b"\0\0\0\0\0\0\x01\x02\xff");
        assert_eq!(Outages.key(-1), [0; 8]);
        assert_eq!(Usage.key((COURSE_ID, UserId::NONE)), b"01ARZ3NDEKTSV4RRFFQ69G5FAC00000000000000000000000000");
        assert_eq!(CheckQueue.prefix((1, COURSE_ID)), b"\0\0\0\x0101ARZ3NDEKTSV4RRFFQ69G5FAC");
        assert_eq!(Grades.prefix(()), b"");
    }

    #[test]
    fn keys_decode_to_their_parts() {
        let access = (COURSE_ID, 86_400_000, USER_ID, UserId::NONE, ASSIGNMENT_ID);
        assert_eq!(Accesses.parts(&Accesses.key(access)), access);
        let skill = (COURSE_ID, USER_ID, "a topic with a name that is longer than an id");
        assert_eq!(Skills.parts(&Skills.key(skill)), skill);
        assert_eq!(Submissions.parts(ASSIGNMENT_ID.as_bytes()), (ASSIGNMENT_ID, UserId::EMPTY, 0));
    }

    #[test]
    fn only_last_key_part_has_variable_length() {
        for table in ALL_TABLES {
            let (last, before) = table.shape().key.split_last().unwrap();
            assert!(before.iter().all(|part| part.length().is_some()), "{table:?}");
            assert!(!last.name().is_empty(), "{table:?}");
        }
    }
}
