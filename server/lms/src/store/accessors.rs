//! Typed accessors for the ids in records. Protobuf declares those fields as strings.

use lectern_proto::internal::v1 as records;
use lectern_proto::v1;

use crate::store::typed_ids::{AssignmentId, CourseId, UserId};

/// A course, an assignment or an account.
pub trait HasId {
    /// The type of the id.
    type Id: ?Sized;

    /// Returns the record's own id. This is short for `course.course_id()`, for example.
    fn id(&self) -> &Self::Id;
}

impl HasId for records::CourseRecord {
    type Id = CourseId;

    fn id(&self) -> &CourseId {
        CourseId::new(&self.course_id)
    }
}

impl HasId for records::AssignmentRecord {
    type Id = AssignmentId;

    fn id(&self) -> &AssignmentId {
        AssignmentId::new(&self.assignment_id)
    }
}

impl HasId for v1::User {
    type Id = UserId;

    fn id(&self) -> &UserId {
        UserId::new(&self.user_id)
    }
}

/// Declares a trait for each field, with a method of the field's name. The brackets list the internal messages and then
/// the public messages that have the field.
macro_rules! accessors {
    ($($name:ident::$field:ident -> $id:ident for [$($record:ident),*] $([$($public:ident),*])?;)*) => {$(
        #[doc = concat!("A record with the field `", stringify!($field), "`.")]
        pub trait $name {
            /// Returns the field as a typed id.
            fn $field(&self) -> &$id;
        }

        $(accessors!(@impl $name $field $id records::$record);)*
        $($(accessors!(@impl $name $field $id v1::$public);)*)?
    )*};
    (@impl $name:ident $field:ident $id:ident $record:path) => {
        impl $name for $record {
            fn $field(&self) -> &$id {
                $id::new(&self.$field)
            }
        }
    };
}

accessors! {
    HasAssignmentId::assignment_id -> AssignmentId for [AssignmentRecord, CheckRecord, CheckerRecord,
        ExtensionPaymentRecord, ExtensionRequestRecord, GradeRecord, LessonRecord, MarkingRecord, OverrideRecord,
        PledgeRecord, PublicRunRecord, QuizAttemptRecord, QuizRecord, RoomCodeRecord, RubricRecord, ScheduledCheckWalk,
        ScheduledDeletion, ScheduledNumbering, ScheduledQuizEnd, ScheduledQuizWatch, ScheduledRecheck, ScheduledRegrade,
        ScheduledRescore, SubmissionRecord, ThreadRecord, TicketRecord, TimeRequestRecord, UploadRecord] [MovedDates,
        Submission, SubmissionSummary];
    HasCourseId::course_id -> CourseId for [AnnouncementRecord, AssignmentGroupRecord, AssignmentRecord, AuditRecord,
        CheckRecord, CheckerRecord, CourseRecord, DoneMailMark, EnrollmentRecord, ExtensionRequestRecord, FileRecord,
        GradeRecord, IdempotencyRecord, ItemRecord, JoinCodeRecord, LessonRecord, MarkingRecord, MaterialRecord,
        ModuleRecord, OverrideRecord, PledgeRecord, PublicRunRecord, QuizAttemptRecord, QuizRecord, RubricRecord,
        ScheduledCheckWalk, ScheduledDeletion, ScheduledGradeReview, ScheduledNumbering, ScheduledPurge,
        ScheduledQuizEnd, ScheduledQuizWatch, ScheduledRecalculation, ScheduledRecheck, ScheduledRegrade,
        ScheduledRelease, ScheduledRescore, ScheduledRetention, SectionRecord, SubmissionRecord, TeamSetRecord,
        ThreadRecord, UploadRecord, HelpQueueRecord, ScheduledHelp, TicketRecord];
    HasUserId::user_id -> UserId for [CheckRecord, EnrollmentRecord, GradeRecord, GradingHoldRecord, MarkingRecord,
        OverrideRecord, PublicRunRecord, QuizAttemptRecord, RegradedMember, ScheduledDeletion, ScheduledErasure,
        ScheduledOutcome, ScheduledQuizEnd, SentMail, SshKeyRecord, StaffSubmissionRecord, TimeRequestRecord,
        TicketRecord, TokenRecord, TutorRecord, UploadRecord] [PersonRef, User];
    HasActorUserId::actor_user_id -> UserId for [AuditRecord, BulkChangeRecord, ScheduledRegrade, ScheduledRescore];
    HasAfterUserId::after_user_id -> UserId for [ScheduledGradeReview, ScheduledQuizWatch, ScheduledRecalculation,
        ScheduledRecheck];
    HasAuthorUserId::author_user_id -> UserId for [AnnouncementRecord, LineCommentRecord, SavedCommentRecord,
        TestAnswerRecord, ThreadMessageRecord, ThreadRecord];
    HasCorrectedByUserId::corrected_by_user_id -> UserId for [ThreadMessageRecord];
    HasCreatedByUserId::created_by_user_id -> UserId for [JoinCodeRecord];
    HasDecidedByUserId::decided_by_user_id -> UserId for [ExtensionRequestRecord, RegradeRecord, TimeRequestRecord];
    HasEditedByUserId::edited_by_user_id -> UserId for [AnnouncementRecord];
    HasEndorsedByUserId::endorsed_by_user_id -> UserId for [ThreadMessageRecord];
    HasGraderUserId::grader_user_id -> UserId for [GradeRecord, MarkRecord];
    HasHiddenByUserId::hidden_by_user_id -> UserId for [ThreadMessageRecord];
    HasHiddenUserId::hidden_user_id -> UserId for [AuditRecord];
    HasLastCourseId::last_course_id -> CourseId for [CheckRunnerRecord];
    HasOwnerUserId::owner_user_id -> UserId for [FileRecord];
    HasRoutedToUserId::routed_to_user_id -> UserId for [OpenRegradeRecord, RegradeRecord];
    HasRunnerUserId::runner_user_id -> UserId for [CheckLeaseRecord, RunnerPauseRecord];
    HasSetByUserId::set_by_user_id -> UserId for [CheckerVersionRecord];
    HasStartedByUserId::started_by_user_id -> UserId for [RerunRecord];
    HasStudentUserId::student_user_id -> UserId for [OpenRegradeRecord];
    HasWordsOfUserId::words_of_user_id -> UserId for [SubmissionRecord];
    HasWriterUserId::writer_user_id -> UserId for [DraftRevisionRecord];
}

/// A record of a team, or of a team's work.
pub trait HasMembers {
    /// Returns the field `member_user_ids` as typed ids.
    fn member_user_ids(&self) -> impl Iterator<Item = &UserId>;
}

macro_rules! members {
    ($($record:ident),*) => {$(
        impl HasMembers for records::$record {
            fn member_user_ids(&self) -> impl Iterator<Item = &UserId> {
                self.member_user_ids.iter().map(|id| UserId::new(id))
            }
        }
    )*};
}

members!(ExtensionRequestRecord, GradeRecord, MarkingRecord, SubmissionRecord, TeamRecord);
