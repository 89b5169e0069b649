//! The schema: every table with the parts of its keys and what its values are.
//!
//! `tables::Grades` reads and writes grades, and nothing else; [`Table::Grades`] is the table's place in the key space.
//! A part of a key that is a secret, or the hash of one, says so here; fields of records say it in the contract
//! (`(lectern.v1.secret)`).
//!
//! A new table also needs a line in `leaks_tests/personal_data.rs`, which says how it is erased, deleted and exported.

use lectern_proto::internal::v1 as records;

use crate::store::shapes::KeyPart::{self, Digest, Id, Secret, Subject, Text, Time, U32, U64};
use crate::store::shapes::{Shape, ValueShape};

/// Names the type of a table's records. [`Table`] itself holds any type, so its callers must name the type, too.
pub trait Holds<M>: Into<Table> {}

impl<M> Holds<M> for Table {}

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
    ($($(#[doc = $doc:literal])* $name:ident = $tag:literal: [$($part:expr),+] => $value:ident $(($($raw:ident)+))?,)*) => {
        /// A table of the state. The number is its place in the key space and is never reused.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u8)]
        pub enum Table {
            $(
                #[doc = concat!("`", stringify!($value), "` by ", stringify!($($part),+), ".")]
                $(#[doc = $doc])*
                $name = $tag,
            )*
        }

        /// Every table, in order.
        pub const ALL_TABLES: &[Table] = &[$(Table::$name),*];

        impl Table {
            /// Returns how its rows are made.
            pub fn shape(self) -> Shape {
                match self {
                    $(Self::$name => Shape { key: &[$($part),+], value: value!($value $($($raw)+)?) },)*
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

            holds!($name $value $($($raw)+)?);
        )*
    };
}

const ASSIGNMENT: KeyPart = Id("assignment_id");
const COURSE: KeyPart = Id("course_id");
const USER: KeyPart = Id("user_id");

tables! {
    /// Under `cluster` that of this cluster; under their ids those of the clusters that it was restored from.
    Cluster = 1: [Text("key")] => ClusterRecord,
    Users = 2: [USER] => UserRecord,
    /// In lower case.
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
    /// When it was first opened.
    MaterialsOpened = 15: [COURSE, Id("material_id"), USER] => Raw(Time),
    Assignments = 16: [COURSE, ASSIGNMENT] => AssignmentRecord,
    AssignmentsBySlug = 17: [COURSE, Text("slug")] => Raw(Text),
    Uploads = 18: [Id("upload_id")] => UploadRecord,
    UploadChunks = 19: [Id("upload_id"), U32("file"), U32("chunk")] => UploadChunkRecord,
    ChunkHolds = 20: [Digest("chunk"), Id("held_by")] => Raw(Nothing),
    /// Without a format byte, and kept apart, in blob files.
    Chunks = 21: [Digest("chunk")] => Raw(Content),
    Files = 22: [Id("file_id")] => FileRecord,
    Pledges = 23: [ASSIGNMENT, USER, Id("pledge_id")] => PledgeRecord,
    PledgesById = 24: [Id("pledge_id")] => Raw(Key Pledges),
    Submissions = 25: [ASSIGNMENT, Id("submitter_id"), U32("attempt")] => SubmissionRecord,
    Drafts = 26: [ASSIGNMENT, USER] => DraftHeadRecord,
    DraftRevisions = 27: [ASSIGNMENT, USER, U64("revision")] => DraftRevisionRecord,
    Grades = 28: [ASSIGNMENT, USER] => GradeRecord,
    ExtensionRequests = 29: [COURSE, Id("request_id")] => ExtensionRequestRecord,
    Threads = 30: [COURSE, U64("number")] => ThreadRecord,
    ThreadMessages = 31: [Id("thread_id"), U32("number")] => ThreadMessageRecord,
    /// The number of the last message read.
    ThreadReads = 32: [USER, Id("thread_id")] => Raw(U32),
    Announcements = 33: [COURSE, Id("announcement_id")] => AnnouncementRecord,
    AnnouncementReads = 34: [USER, Id("announcement_id")] => Raw(Nothing),
    /// For the installation under a course id of 26 zeros.
    Audit = 35: [COURSE, Id("audit_id")] => AuditRecord,
    Idempotency = 36: [USER, Secret("idempotency_key")] => IdempotencyRecord,
    /// Of outcomes from the first entries of an early release.
    IdempotencyByTime = 37: [Time("at_ms"), USER, Secret("idempotency_key")] => Raw(Nothing),
    /// The time is 0 for what can wait.
    Schedule = 38: [Time("at_ms"), Subject("subject")] => ScheduleRecord,
    /// For the whole course under a user id of 26 zeros.
    Usage = 39: [COURSE, USER] => UsageRecord,
    Outages = 40: [Time("started_at_ms")] => OutageRecord,
    /// Attempts that wait for a grade.
    NeedsGrading = 41: [ASSIGNMENT, USER] => Raw(Nothing),
    /// The value is the assignment id.
    ExtensionRequestsByUser = 42: [COURSE, USER, Id("request_id")] => Raw(Text),
    /// Requests that nobody has decided.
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
    Items = 60: [COURSE, U32("number")] => ItemRecord,
    ItemVersions = 61: [Id("item_id"), U32("version")] => ItemVersionRecord,
    Quizzes = 62: [COURSE, ASSIGNMENT] => QuizRecord,
    QuizAttempts = 63: [ASSIGNMENT, USER, U32("attempt")] => QuizAttemptRecord,
    /// The attempt under way.
    OpenQuizAttempts = 64: [ASSIGNMENT, USER] => Raw(U32),
    /// Attempts at exams under way; the value is the course id.
    RunningExams = 65: [USER, ASSIGNMENT] => Raw(Text),
    JoinCodes = 150: [COURSE, U32("number")] => JoinCodeRecord,
    JoinCodesByHash = 151: [Secret("code_hash")] => Raw(Key JoinCodes),
    Terms = 152: [Id("term_id")] => TermRecord,
    /// In lower case; former names, too.
    TermsByName = 153: [Text("name")] => Raw(Text),
    TeamSets = 154: [COURSE, Id("set_id")] => TeamSetRecord,
    Teams = 159: [Id("set_id"), Id("team_id")] => TeamRecord,
    /// In lower case.
    TeamsByName = 156: [Id("set_id"), Text("name")] => Raw(Text),
    TeamsByMember = 157: [Id("set_id"), USER] => Raw(Text),
    /// The set whose teams work on it.
    TeamAssignments = 158: [ASSIGNMENT] => Raw(Text),
    /// The numbers of anonymous grading.
    AnonymousNumbers = 170: [ASSIGNMENT, USER] => Raw(U32),
    /// The people behind the numbers.
    AnonymousPeople = 171: [ASSIGNMENT, U32("number")] => Raw(Text),
    BulkChanges = 172: [COURSE, Id("change_id")] => BulkChangeRecord,
    /// The grades before the change.
    BulkGrades = 173: [Id("change_id"), ASSIGNMENT, USER] => BulkGradeRecord,
    /// The last revision of a grade that was taken away.
    RemovedGrades = 174: [ASSIGNMENT, USER] => Raw(U64),
    OpenRegrades = 175: [COURSE, U64("number")] => OpenRegradeRecord,
    /// The student is whom the request is about.
    RegradesByStudent = 176: [ASSIGNMENT, USER, U64("number")] => Raw(Nothing),
    GraderShares = 177: [COURSE, Id("grader_id"), ASSIGNMENT] => GraderShareRecord,
    /// One record, under `round`.
    OutcomeRounds = 178: [Text("key")] => OutcomeRoundRecord,
    /// For everyone under an id of 26 zeros.
    OutageExtensions = 120: [COURSE, Time("outage"), ASSIGNMENT, Id("user_or_section_id")] => OutageExtensionRecord,
    /// When it was read.
    NotificationReads = 121: [USER, Text("notification_id")] => Raw(Time),
    Rubrics = 144: [ASSIGNMENT] => RubricRecord,
    Markings = 145: [ASSIGNMENT, USER, U32("attempt")] => MarkingRecord,
    GradingHolds = 146: [ASSIGNMENT, Id("grader_id")] => GradingHoldRecord,
    GradersOf = 147: [ASSIGNMENT, USER] => Raw(Text),
    /// For all graders under an id of 26 zeros.
    SavedComments = 148: [COURSE, Id("grader_id"), Id("comment_id")] => SavedCommentRecord,
    LineComments = 149: [ASSIGNMENT, USER, U32("attempt"), Id("comment_id")] => LineCommentRecord,
    Accesses = 155: [COURSE, Time("day"), Id("reader_id"), Id("student_id"), ASSIGNMENT] => AccessRecord,
    Learners = 160: [COURSE, USER] => LearnerRecord,
    Skills = 161: [COURSE, USER, Text("topic")] => SkillRecord,
    Topics = 162: [COURSE, Text("topic")] => TopicRecord,
    ItemBeliefs = 163: [Id("item_id")] => ItemBeliefRecord,
    /// When they answered it last, or were shown its answer.
    ItemsSeen = 164: [USER, Id("item_id")] => Raw(Time),
    Lessons = 165: [USER, ASSIGNMENT, U32("attempt")] => LessonRecord,
    /// Items that may be practised.
    PracticeItems = 166: [COURSE, U32("number")] => Raw(Nothing),
    Practice = 167: [COURSE, USER] => PracticeRecord,
    Checkers = 180: [ASSIGNMENT] => CheckerRecord,
    CheckerVersions = 181: [ASSIGNMENT, U32("version")] => CheckerVersionRecord,
    Checks = 182: [Id("check_id")] => CheckRecord,
    CheckReports = 183: [Id("check_id")] => CheckReportRecord,
    CheckedAttempts = 184: [ASSIGNMENT, USER, U32("attempt")] => CheckedAttemptRecord,
    /// The attempts with the same work.
    CheckSharers = 185: [Id("check_id"), USER, U32("attempt")] => Raw(Nothing),
    /// Checks that wait for a runner. The class is 0, and 1 for reruns.
    CheckQueue = 186: [U32("class"), COURSE, U32("lane"), Time("since"), Id("check_id")] => Raw(Nothing),
    /// Under an id of 26 zeros: the course whose turn it was last.
    CheckRunners = 187: [USER] => CheckRunnerRecord,
    /// One record, under `rule`.
    Retention = 200: [Text("key")] => RetentionRecord,
    /// One record, under `purge`; none before the first disk purge.
    DiskPurge = 235: [Text("key")] => DiskPurgeRecord,
    /// Events that people may get mail about, by `grade-` or `thread-` and an id.
    MailMarks = 201: [COURSE, Text("subject")] => MailMarkRecord,
    /// Events that people got mail about, with their times.
    MailSent = 202: [USER, Text("mail_id")] => Raw(Time),
    MailPeople = 203: [USER] => MailPersonRecord,
    /// One record, under `mailing`; none while the cluster sends no mail.
    Mailing = 204: [Text("key")] => MailingRecord,
    SshKeys = 210: [Text("fingerprint")] => SshKeyRecord,
    SshKeysByUser = 211: [USER, Text("fingerprint")] => Raw(Nothing),
    Gates = 212: [Id("gate_id")] => GateRecord,
    /// Sign-ins through ssh gates.
    TokensByGate = 213: [Id("gate_id"), Id("connection_id"), Secret("token_id")] => Raw(Nothing),
    /// The ids of accounts whose links wait for the person with this username at the provider.
    PendingLinks = 220: [Digest("provider_and_username")] => Raw(Text),
    /// By what identity providers call their owners.
    UsersByIdentity = 195: [Digest("provider_and_subject")] => Raw(Text),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_part_of_a_key_has_no_length_of_its_own() {
        for table in ALL_TABLES {
            let (last, before) = table.shape().key.split_last().unwrap();
            assert!(before.iter().all(|part| part.length().is_some()), "{table:?}");
            assert!(!last.name().is_empty(), "{table:?}");
        }
    }
}
