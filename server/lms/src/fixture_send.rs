//! Lets a test send any request by value. The request's type selects the command or query, and the response's type.

use std::sync::LazyLock;

use lectern_proto::internal::v1 as internal;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1;
use prost::Message;
use prost_reflect::{DescriptorPool, DynamicMessage, Value};

use crate::access::context::View;
use crate::fixture::{Class, RunResult};
use crate::handlers;
use crate::store::refusal;
use crate::testing::World;

/// A message that is applied as a command.
pub(crate) trait Command {
    type Response: Message + Default;

    fn into_body(self) -> Body;
}

/// A request that only reads.
pub(crate) trait Query {
    type Response;

    fn answer(&self, view: &View<'_>) -> refusal::Result<Self::Response>;
}

impl World {
    /// Applies a command as `who`.
    pub(crate) fn send<C: Command>(&mut self, who: &str, command: C) -> RunResult<C::Response> {
        self.run(who, command.into_body())
    }

    /// Runs a query as `who`.
    pub(crate) fn ask<Q: Query>(&self, who: &str, query: &Q) -> RunResult<Q::Response> {
        self.query(who, |view| query.answer(view))
    }
}

impl Class {
    /// Applies a command as `who`.
    pub(crate) fn send<C: Command>(&mut self, who: &str, command: C) -> RunResult<C::Response> {
        self.world.send(who, command)
    }

    /// Runs a query as `who`.
    pub(crate) fn ask<Q: Query>(&self, who: &str, query: &Q) -> RunResult<Q::Response> {
        self.world.ask(who, query)
    }
}

/// Returns a request that only names the course `cs101`, as in `GetThreadRequest { number: 1, ..cs101() }`.
pub(crate) fn cs101<R: Message + Default>() -> R {
    request_with(&[("course", "cs101")])
}

/// Returns a request that only names an assignment of `cs101`, as in `SubmitRequest { text, ..on("hw1") }`.
pub(crate) fn on<R: Message + Default>(assignment: &str) -> R {
    request_with(&[("course", "cs101"), ("assignment", assignment)])
}

/// Builds a request with the given text fields. Panics if the request lacks one of them.
fn request_with<R: Message + Default>(fields: &[(&str, &str)]) -> R {
    static POOL: LazyLock<DescriptorPool> =
        LazyLock::new(|| DescriptorPool::decode(lectern_proto::DESCRIPTORS).unwrap());

    let name = format!("lectern.v1.{}", std::any::type_name::<R>().rsplit("::").next().unwrap());
    let descriptor = POOL.get_message_by_name(&name).unwrap_or_else(|| panic!("there is no message {name}"));
    let mut request = DynamicMessage::new(descriptor);
    for &(field, text) in fields {
        let is_set = request.try_set_field_by_name(field, Value::String(text.into())).is_ok();
        assert!(is_set, "{name} has no text field `{field}`");
    }
    request.transcode_to().unwrap()
}

/// The request of a unary method.
pub(crate) trait Method {
    type Response;
}

macro_rules! methods {
    ($($service:ident, $method:ident, $request:ident, $response:ident, $kind:ident, $additive:tt;)*) => {
        $(impl Method for v1::$request {
            type Response = v1::$response;
        })*
    };
}

macro_rules! commands {
    ($($message:ty as $variant:ident => $response:ty;)*) => {
        $(impl Command for $message {
            type Response = $response;

            fn into_body(self) -> Body {
                Body::$variant(self)
            }
        })*
    };
}

macro_rules! service {
    (
        $module:ident::$service:ident
        reads { $($read:ident, $query:ident;)* }
        writes { $($write:ident, $request:ident, $variant:ident;)* }
    ) => {
        $(impl Query for v1::$query {
            type Response = <Self as Method>::Response;

            fn answer(&self, view: &View<'_>) -> refusal::Result<Self::Response> {
                handlers::$read(view, self)
            }
        })*
        commands! { $(v1::$request as $variant => <Self as Method>::Response;)* }
    };
}

macro_rules! services {
    ($($service:ident),*) => {
        $(lectern_proto::service_methods!($service, service, {});)*
    };
}

lectern_proto::unary_methods!(methods, {});

services! {
    AccountService, AnnouncementService, AssignmentService, AttendanceService, AuditService, AuthService,
    BulkGradeService, CalendarService, CheckService, ClusterService, CommentService, CourseService, FeedbackService,
    FileService, GradeService, GraderService, GradingService, HelpQueueService, HomeService, LatenessService, MailService,
    MaterialService, MembershipService, PracticeService, ProctoringService, QuizService, ReceiptService, RegradeService,
    RetentionService, RubricService, SearchService, SingleSignOnService, SshService, SubmissionService, TeamService,
    ThreadService, TutorDirectoryService
}

// The services' tables leave out internal commands, and methods that are marked `custom`.
commands! {
    internal::ActivateAccount as ActivateAccount => v1::SignInResponse;
    internal::AddGate as AddGate => v1::AddGateResponse;
    internal::AdmitWorker as AdmitWorker => v1::JoinWorkerResponse;
    internal::Advance as Advance => ();
    internal::CorrectTime as CorrectTime => ();
    internal::FoundCluster as FoundCluster => ();
    internal::IssueToken as IssueToken => v1::SignInResponse;
    internal::JoinByCode as JoinByCode => v1::JoinCourseResponse;
    internal::NoteMail as NoteMail => ();
    internal::PurgeDisks as PurgeDisks => v1::PurgeDisksResponse;
    internal::SetAdminCode as SetAdminCode => v1::IssueAdminCodeResponse;
    internal::SetCodes as SetCodes => v1::IssueCodesResponse;
    internal::SetJoinCode as SetJoinCode => v1::CreateJoinCodeResponse;
    internal::SetPassword as SetPassword => v1::ChangePasswordResponse;
    internal::SetReceiptKey as SetReceiptKey => v1::RotateReceiptKeyResponse;
    internal::SignInWithClaims as SignInWithClaims => v1::SignInResponse;
    internal::SignInWithSshKey as SignInWithSshKey => v1::SignInResponse;
    internal::TouchToken as TouchToken => ();
    internal::GateConnection as EndGateConnection => v1::EndGateConnectionResponse;
    v1::AddSshKeyRequest as AddSshKey => v1::AddSshKeyResponse;
    v1::ChangeGradesRequest as ChangeGrades => v1::ChangeGradesResponse;
    v1::CheckInRequest as CheckIn => v1::CheckInResponse;
    v1::CreateCourseRequest as CreateCourse => v1::CreateCourseResponse;
    v1::CreateThreadRequest as CreateThread => v1::CreateThreadResponse;
    v1::CreateUserRequest as CreateUser => v1::CreateUserResponse;
    v1::ImportRosterRequest as ImportRoster => v1::ImportRosterResponse;
    v1::ImportTeamsRequest as ImportTeams => v1::ImportTeamsResponse;
    v1::ImportUsersRequest as ImportUsers => v1::ImportUsersResponse;
    v1::LeaseChecksRequest as LeaseChecks => v1::LeaseChecksResponse;
    v1::LinkAccountRequest as LinkAccount => v1::LinkAccountResponse;
    v1::LinkProviderRequest as LinkProvider => v1::LinkProviderResponse;
    v1::NoteAccessesRequest as NoteAccesses => v1::NoteAccessesResponse;
    v1::PledgeRequest as Pledge => v1::PledgeResponse;
    v1::PutChunkRequest as PutChunk => v1::PutChunkResponse;
    v1::ReportCheckRequest as ReportCheck => v1::ReportCheckResponse;
    v1::SaveDraftRequest as SaveDraft => v1::SaveDraftResponse;
    v1::StartQuizAttemptRequest as StartQuizAttempt => v1::StartQuizAttemptResponse;
    v1::UnlinkAccountRequest as UnlinkAccount => v1::UnlinkAccountResponse;
    v1::UnlinkProviderRequest as UnlinkProvider => v1::UnlinkProviderResponse;
    v1::UpdateCourseRequest as UpdateCourse => v1::UpdateCourseResponse;
    v1::UpdateUserRequest as UpdateUser => v1::UpdateUserResponse;
}
