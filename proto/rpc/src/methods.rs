//! Every unary method of the public contract, by its request: path, response, and how it may be repeated. The client calls
//! by it, and a node that does not lead forwards by it.

use lectern_proto::v1;

/// The way in which a call may be repeated after its reply was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Changes nothing.
    Read,
    /// A change that carries an idempotency key: the same key gives the same answer.
    Keyed,
    /// A change that comes to the same when done twice; takes no key.
    Repeatable,
    /// A change that makes or checks a secret, of which nothing is recorded; takes no key. Doing it twice is harmless, and
    /// the second answer is the one that counts.
    Secret,
    /// A change that takes a code, of which guesses are counted, and that comes to the same when done twice; takes no key.
    Code,
}

/// A request of a unary method.
pub trait Call: prost::Message + Default + Clone + 'static {
    /// Its response.
    type Response: prost::Message + Default + Clone + 'static;
    /// `/lectern.v1.Service/Method`.
    const PATH: &'static str;
    /// The way in which it may be repeated.
    const KIND: Kind;
}

macro_rules! methods {
    ($($service:ident, $method:ident, $request:ident, $response:ident, $kind:ident;)*) => {
        $(impl Call for v1::$request {
            type Response = v1::$response;
            const PATH: &'static str =
                concat!("/lectern.v1.", stringify!($service), "/", stringify!($method));
            const KIND: Kind = Kind::$kind;
        })*

        /// Paths of all unary methods, for tests that walk them.
        pub const PATHS: &[(&str, Kind)] = &[$((<v1::$request as Call>::PATH, Kind::$kind)),*];
    };
}

methods! {
    AccountService, CreateUser, CreateUserRequest, CreateUserResponse, Keyed;
    AccountService, GetUser, GetUserRequest, GetUserResponse, Read;
    AccountService, ListUsers, ListUsersRequest, ListUsersResponse, Read;
    AccountService, UpdateUser, UpdateUserRequest, UpdateUserResponse, Keyed;
    AccountService, EraseUser, EraseUserRequest, EraseUserResponse, Keyed;
    AccountService, ImportUsers, ImportUsersRequest, ImportUsersResponse, Keyed;
    AccountService, IssueCodes, IssueCodesRequest, IssueCodesResponse, Secret;
    AccountService, IssueAdminCode, IssueAdminCodeRequest, IssueAdminCodeResponse, Secret;
    AccountService, ListLinks, ListLinksRequest, ListLinksResponse, Read;
    AccountService, LinkAccount, LinkAccountRequest, LinkAccountResponse, Keyed;
    AccountService, UnlinkAccount, UnlinkAccountRequest, UnlinkAccountResponse, Keyed;
    AccountService, LinkProvider, LinkProviderRequest, LinkProviderResponse, Keyed;
    AccountService, UnlinkProvider, UnlinkProviderRequest, UnlinkProviderResponse, Keyed;
    AccountService, SignOutAccounts, SignOutAccountsRequest, SignOutAccountsResponse, Keyed;
    AssignmentService, CreateAssignment, CreateAssignmentRequest, CreateAssignmentResponse, Keyed;
    AssignmentService, UpdateAssignment, UpdateAssignmentRequest, UpdateAssignmentResponse, Keyed;
    AssignmentService, DeleteAssignment, DeleteAssignmentRequest, DeleteAssignmentResponse, Keyed;
    AssignmentService, GetAssignment, GetAssignmentRequest, GetAssignmentResponse, Read;
    AssignmentService, ListAssignments, ListAssignmentsRequest, ListAssignmentsResponse, Read;
    AuditService, ListAudit, ListAuditRequest, ListAuditResponse, Read;
    AuditService, ListAccesses, ListAccessesRequest, ListAccessesResponse, Read;
    AuditService, NoteAccesses, NoteAccessesRequest, NoteAccessesResponse, Repeatable;
    AuthService, SignIn, SignInRequest, SignInResponse, Secret;
    AuthService, Activate, ActivateRequest, SignInResponse, Secret;
    AuthService, SignOut, SignOutRequest, SignOutResponse, Keyed;
    AuthService, WhoAmI, WhoAmIRequest, WhoAmIResponse, Read;
    AuthService, ChangePassword, ChangePasswordRequest, ChangePasswordResponse, Secret;
    AuthService, CreateToken, CreateTokenRequest, CreateTokenResponse, Secret;
    AuthService, ListTokens, ListTokensRequest, ListTokensResponse, Read;
    AuthService, RevokeToken, RevokeTokenRequest, RevokeTokenResponse, Keyed;
    CheckService, SetChecker, SetCheckerRequest, SetCheckerResponse, Keyed;
    CheckService, GetChecker, GetCheckerRequest, GetCheckerResponse, Read;
    CheckService, GetCheck, GetCheckRequest, GetCheckResponse, Read;
    CheckService, ListChecks, ListChecksRequest, ListChecksResponse, Read;
    CheckService, RerunChecks, RerunChecksRequest, RerunChecksResponse, Keyed;
    CheckService, LeaseChecks, LeaseChecksRequest, LeaseChecksResponse, Keyed;
    CheckService, ReportCheck, ReportCheckRequest, ReportCheckResponse, Repeatable;
    CommentService, SaveComment, SaveCommentRequest, SaveCommentResponse, Keyed;
    CommentService, DeleteComment, DeleteCommentRequest, DeleteCommentResponse, Keyed;
    CommentService, ListComments, ListCommentsRequest, ListCommentsResponse, Read;
    CommentService, CommentOnLine, CommentOnLineRequest, CommentOnLineResponse, Keyed;
    CourseService, CreateCourse, CreateCourseRequest, CreateCourseResponse, Keyed;
    CourseService, CheckCourse, CheckCourseRequest, CheckCourseResponse, Read;
    CourseService, UpdateCourse, UpdateCourseRequest, UpdateCourseResponse, Keyed;
    CourseService, GetCourse, GetCourseRequest, GetCourseResponse, Read;
    CourseService, ListCourses, ListCoursesRequest, ListCoursesResponse, Read;
    CourseService, ListEnrollments, ListEnrollmentsRequest, ListEnrollmentsResponse, Read;
    CourseService, ListSections, ListSectionsRequest, ListSectionsResponse, Read;
    CourseService, CreateSection, CreateSectionRequest, CreateSectionResponse, Keyed;
    CourseService, DeleteSection, DeleteSectionRequest, DeleteSectionResponse, Keyed;
    CourseService, Enroll, EnrollRequest, EnrollResponse, Keyed;
    CourseService, UpdateEnrollment, UpdateEnrollmentRequest, UpdateEnrollmentResponse, Keyed;
    CourseService, ImportRoster, ImportRosterRequest, ImportRosterResponse, Keyed;
    CourseService, CreateJoinCode, CreateJoinCodeRequest, CreateJoinCodeResponse, Secret;
    CourseService, ListJoinCodes, ListJoinCodesRequest, ListJoinCodesResponse, Read;
    CourseService, RevokeJoinCode, RevokeJoinCodeRequest, RevokeJoinCodeResponse, Keyed;
    CourseService, JoinCourse, JoinCourseRequest, JoinCourseResponse, Code;
    CourseService, AnswerInvitation, AnswerInvitationRequest, AnswerInvitationResponse, Keyed;
    CourseService, CreateTerm, CreateTermRequest, CreateTermResponse, Keyed;
    CourseService, UpdateTerm, UpdateTermRequest, UpdateTermResponse, Keyed;
    CourseService, DeleteTerm, DeleteTermRequest, DeleteTermResponse, Keyed;
    CourseService, ListTerms, ListTermsRequest, ListTermsResponse, Read;
    FeedbackService, PreviewFeedback, PreviewFeedbackRequest, GiveFeedbackResponse, Read;
    FeedbackService, GiveFeedback, GiveFeedbackRequest, GiveFeedbackResponse, Keyed;
    FileService, BeginUpload, BeginUploadRequest, BeginUploadResponse, Keyed;
    FileService, GetUpload, GetUploadRequest, GetUploadResponse, Read;
    FileService, PutChunk, PutChunkRequest, PutChunkResponse, Repeatable;
    FileService, ReadFilePages, ReadFilePagesRequest, ReadPagesResponse, Read;
    GradeService, SetGrade, SetGradeRequest, SetGradeResponse, Keyed;
    GradeService, PostGrades, PostGradesRequest, PostGradesResponse, Keyed;
    GradeService, GetGradebook, GetGradebookRequest, GetGradebookResponse, Read;
    GradeService, ListMyGrades, ListMyGradesRequest, ListMyGradesResponse, Read;
    GraderService, AssignGraders, AssignGradersRequest, AssignGradersResponse, Keyed;
    GraderService, GetGradingProgress, GetGradingProgressRequest, GetGradingProgressResponse, Read;
    GraderService, HoldGrading, HoldGradingRequest, HoldGradingResponse, Repeatable;
    GraderService, ListGradingHolds, ListGradingHoldsRequest, ListGradingHoldsResponse, Read;
    GradingService, CreateAssignmentGroup, CreateAssignmentGroupRequest, CreateAssignmentGroupResponse, Keyed;
    GradingService, UpdateAssignmentGroup, UpdateAssignmentGroupRequest, UpdateAssignmentGroupResponse, Keyed;
    GradingService, DeleteAssignmentGroup, DeleteAssignmentGroupRequest, DeleteAssignmentGroupResponse, Keyed;
    GradingService, GetGradingPolicy, GetGradingPolicyRequest, GetGradingPolicyResponse, Read;
    GradingService, UpdateGradingPolicy, UpdateGradingPolicyRequest, UpdateGradingPolicyResponse, Keyed;
    GradingService, SetOverride, SetOverrideRequest, SetOverrideResponse, Keyed;
    GradingService, ListOverrides, ListOverridesRequest, ListOverridesResponse, Read;
    GradingService, SetFinalGrade, SetFinalGradeRequest, SetFinalGradeResponse, Keyed;
    GradingService, GetStatistics, GetStatisticsRequest, GetStatisticsResponse, Read;
    MailService, GetMailSettings, GetMailSettingsRequest, GetMailSettingsResponse, Read;
    MailService, SetMailSettings, SetMailSettingsRequest, SetMailSettingsResponse, Keyed;
    MailService, ListRefusedAddresses, ListRefusedAddressesRequest, ListRefusedAddressesResponse, Read;
    MaterialService, CreateModule, CreateModuleRequest, CreateModuleResponse, Keyed;
    MaterialService, UpdateModule, UpdateModuleRequest, UpdateModuleResponse, Keyed;
    MaterialService, ListModules, ListModulesRequest, ListModulesResponse, Read;
    MaterialService, CreateMaterial, CreateMaterialRequest, CreateMaterialResponse, Keyed;
    MaterialService, UpdateMaterial, UpdateMaterialRequest, UpdateMaterialResponse, Keyed;
    MaterialService, DeleteModule, DeleteModuleRequest, DeleteModuleResponse, Keyed;
    MaterialService, DeleteMaterial, DeleteMaterialRequest, DeleteMaterialResponse, Keyed;
    MaterialService, GetMaterial, GetMaterialRequest, GetMaterialResponse, Read;
    MaterialService, ListMaterials, ListMaterialsRequest, ListMaterialsResponse, Read;
    MaterialService, ReadPages, ReadPagesRequest, ReadPagesResponse, Read;
    MaterialService, MarkOpened, MarkOpenedRequest, MarkOpenedResponse, Repeatable;
    MaterialService, ListOpenings, ListOpeningsRequest, ListOpeningsResponse, Read;
    MembershipService, Join, JoinRequest, JoinResponse, Secret;
    MembershipService, CreateJoinToken, CreateJoinTokenRequest, CreateJoinTokenResponse, Secret;
    MembershipService, ListJoinTokens, ListJoinTokensRequest, ListJoinTokensResponse, Read;
    MembershipService, RevokeJoinToken, RevokeJoinTokenRequest, RevokeJoinTokenResponse, Repeatable;
    MembershipService, DrainNode, DrainNodeRequest, DrainNodeResponse, Repeatable;
    MembershipService, RestoreNode, RestoreNodeRequest, RestoreNodeResponse, Repeatable;
    MembershipService, RemoveNode, RemoveNodeRequest, RemoveNodeResponse, Repeatable;
    MembershipService, TransferLeader, TransferLeaderRequest, TransferLeaderResponse, Repeatable;
    MembershipService, ListMembershipEvents, ListMembershipEventsRequest, ListMembershipEventsResponse, Read;
    MembershipService, CorrectTime, CorrectTimeRequest, CorrectTimeResponse, Repeatable;
    MembershipService, PurgeDisks, PurgeDisksRequest, PurgeDisksResponse, Repeatable;
    BulkGradeService, ChangeGrades, ChangeGradesRequest, ChangeGradesResponse, Keyed;
    BulkGradeService, ListGradeChanges, ListGradeChangesRequest, ListGradeChangesResponse, Read;
    BulkGradeService, GetFinalGrades, GetFinalGradesRequest, GetFinalGradesResponse, Read;
    RegradeService, RequestRegrade, RequestRegradeRequest, RequestRegradeResponse, Keyed;
    RegradeService, DecideRegrade, DecideRegradeRequest, DecideRegradeResponse, Keyed;
    RegradeService, RouteRegrade, RouteRegradeRequest, RouteRegradeResponse, Keyed;
    RegradeService, ListRegrades, ListRegradesRequest, ListRegradesResponse, Read;
    QuizService, CreateItems, CreateItemsRequest, CreateItemsResponse, Keyed;
    QuizService, CheckItems, CheckItemsRequest, CheckItemsResponse, Read;
    QuizService, UpdateItem, UpdateItemRequest, UpdateItemResponse, Keyed;
    QuizService, ArchiveItem, ArchiveItemRequest, ArchiveItemResponse, Keyed;
    QuizService, GetItem, GetItemRequest, GetItemResponse, Read;
    QuizService, ListItems, ListItemsRequest, ListItemsResponse, Read;
    QuizService, SetQuiz, SetQuizRequest, SetQuizResponse, Keyed;
    QuizService, GetQuiz, GetQuizRequest, GetQuizResponse, Read;
    QuizService, StartQuizAttempt, StartQuizAttemptRequest, StartQuizAttemptResponse, Keyed;
    QuizService, SaveAnswer, SaveAnswerRequest, SaveAnswerResponse, Keyed;
    QuizService, FinishQuizAttempt, FinishQuizAttemptRequest, FinishQuizAttemptResponse, Keyed;
    QuizService, GetQuizAttempt, GetQuizAttemptRequest, GetQuizAttemptResponse, Read;
    QuizService, ListQuizAttempts, ListQuizAttemptsRequest, ListQuizAttemptsResponse, Read;
    QuizService, RegradeItem, RegradeItemRequest, RegradeItemResponse, Keyed;
    QuizService, GetItemStatistics, GetItemStatisticsRequest, GetItemStatisticsResponse, Read;
    CalendarService, ListDates, ListDatesRequest, ListDatesResponse, Read;
    CalendarService, ListOutages, ListOutagesRequest, ListOutagesResponse, Read;
    CalendarService, PlanOutageExtension, PlanOutageExtensionRequest, PlanOutageExtensionResponse, Read;
    CalendarService, ExtendForOutage, ExtendForOutageRequest, ExtendForOutageResponse, Keyed;
    PracticeService, Practise, PractiseRequest, PractiseResponse, Keyed;
    PracticeService, AnswerPractice, AnswerPracticeRequest, AnswerPracticeResponse, Keyed;
    PracticeService, ListMastery, ListMasteryRequest, ListMasteryResponse, Read;
    PracticeService, GetTopicMap, GetTopicMapRequest, GetTopicMapResponse, Read;
    PracticeService, ReleaseItems, ReleaseItemsRequest, ReleaseItemsResponse, Keyed;
    ReceiptService, GetReceipt, GetReceiptRequest, GetReceiptResponse, Read;
    ReceiptService, ListReceiptKeys, ListReceiptKeysRequest, ListReceiptKeysResponse, Read;
    ReceiptService, RotateReceiptKey, RotateReceiptKeyRequest, RotateReceiptKeyResponse, Keyed;
    RetentionService, GetRetention, GetRetentionRequest, GetRetentionResponse, Read;
    RetentionService, SetRetention, SetRetentionRequest, SetRetentionResponse, Keyed;
    RetentionService, PreviewDeletion, PreviewDeletionRequest, PreviewDeletionResponse, Read;
    RetentionService, ListOwnRecords, ListOwnRecordsRequest, ListOwnRecordsResponse, Read;
    RubricService, SetRubric, SetRubricRequest, SetRubricResponse, Keyed;
    RubricService, GetRubric, GetRubricRequest, GetRubricResponse, Read;
    RubricService, SetMarks, SetMarksRequest, SetMarksResponse, Keyed;
    RubricService, GetMarking, GetMarkingRequest, GetMarkingResponse, Read;
    SearchService, Search, SearchRequest, SearchResponse, Read;
    SingleSignOnService, BeginSingleSignOn, BeginSingleSignOnRequest, BeginSingleSignOnResponse, Secret;
    SingleSignOnService, FinishSingleSignOn, FinishSingleSignOnRequest, FinishSingleSignOnResponse, Secret;
    SshService, AddSshKey, AddSshKeyRequest, AddSshKeyResponse, Keyed;
    SshService, ListSshKeys, ListSshKeysRequest, ListSshKeysResponse, Read;
    SshService, RemoveSshKey, RemoveSshKeyRequest, RemoveSshKeyResponse, Keyed;
    SshService, AddGate, AddGateRequest, AddGateResponse, Secret;
    SshService, ListGates, ListGatesRequest, ListGatesResponse, Read;
    SshService, RemoveGate, RemoveGateRequest, RemoveGateResponse, Keyed;
    SshService, CheckGate, CheckGateRequest, CheckGateResponse, Read;
    SshService, SignInWithSshKey, SignInWithSshKeyRequest, SignInResponse, Secret;
    SshService, EndGateConnection, EndGateConnectionRequest, EndGateConnectionResponse, Repeatable;
    SubmissionService, Pledge, PledgeRequest, PledgeResponse, Keyed;
    SubmissionService, Submit, SubmitRequest, SubmitResponse, Keyed;
    SubmissionService, WithdrawPledge, WithdrawPledgeRequest, WithdrawPledgeResponse, Keyed;
    SubmissionService, GetSubmission, GetSubmissionRequest, GetSubmissionResponse, Read;
    SubmissionService, ListAttempts, ListAttemptsRequest, ListAttemptsResponse, Read;
    SubmissionService, ListSubmissions, ListSubmissionsRequest, ListSubmissionsResponse, Read;
    SubmissionService, ChooseAttempt, ChooseAttemptRequest, ChooseAttemptResponse, Keyed;
    SubmissionService, SaveDraft, SaveDraftRequest, SaveDraftResponse, Keyed;
    SubmissionService, GetDraft, GetDraftRequest, GetDraftResponse, Read;
    SubmissionService, ListDraftRevisions, ListDraftRevisionsRequest, ListDraftRevisionsResponse, Read;
    SubmissionService, ListExtensionRequests, ListExtensionRequestsRequest, ListExtensionRequestsResponse, Read;
    SubmissionService, DecideExtensionRequest, DecideExtensionRequestRequest, DecideExtensionRequestResponse, Keyed;
    TeamService, CreateTeamSet, CreateTeamSetRequest, CreateTeamSetResponse, Keyed;
    TeamService, UpdateTeamSet, UpdateTeamSetRequest, UpdateTeamSetResponse, Keyed;
    TeamService, DeleteTeamSet, DeleteTeamSetRequest, DeleteTeamSetResponse, Keyed;
    TeamService, ListTeamSets, ListTeamSetsRequest, ListTeamSetsResponse, Read;
    TeamService, SetTeam, SetTeamRequest, SetTeamResponse, Keyed;
    TeamService, DeleteTeam, DeleteTeamRequest, DeleteTeamResponse, Keyed;
    TeamService, ListTeams, ListTeamsRequest, ListTeamsResponse, Read;
    TeamService, DrawTeams, DrawTeamsRequest, DrawTeamsResponse, Keyed;
    TeamService, ImportTeams, ImportTeamsRequest, ImportTeamsResponse, Keyed;
    TeamService, JoinTeam, JoinTeamRequest, JoinTeamResponse, Keyed;
    TeamService, LeaveTeam, LeaveTeamRequest, LeaveTeamResponse, Keyed;
    ThreadService, CreateThread, CreateThreadRequest, CreateThreadResponse, Keyed;
    ThreadService, ReplyThread, ReplyThreadRequest, ReplyThreadResponse, Keyed;
    ThreadService, SetThreadState, SetThreadStateRequest, SetThreadStateResponse, Keyed;
    ThreadService, GetThread, GetThreadRequest, GetThreadResponse, Read;
    ThreadService, ListThreads, ListThreadsRequest, ListThreadsResponse, Read;
    ThreadService, AskInstructor, AskInstructorRequest, AskInstructorResponse, Keyed;
    ThreadService, EndorseAnswer, EndorseAnswerRequest, EndorseAnswerResponse, Keyed;
    ThreadService, HideMessage, HideMessageRequest, HideMessageResponse, Keyed;
    ThreadService, MakeThreadPrivate, MakeThreadPrivateRequest, MakeThreadPrivateResponse, Keyed;
    ThreadService, AnswerAsTutor, AnswerAsTutorRequest, AnswerAsTutorResponse, Keyed;
    ThreadService, GuardAnswer, GuardAnswerRequest, GuardAnswerResponse, Read;
    TutorDirectoryService, RegisterTutor, RegisterTutorRequest, RegisterTutorResponse, Repeatable;
    TutorDirectoryService, LeaveTutor, LeaveTutorRequest, LeaveTutorResponse, Repeatable;
    TutorDirectoryService, ListTutors, ListTutorsRequest, ListTutorsResponse, Read;
    TutorDirectoryService, PrepareAnswer, PrepareAnswerRequest, PrepareAnswerResponse, Read;
    AnnouncementService, CreateAnnouncement, CreateAnnouncementRequest, CreateAnnouncementResponse, Keyed;
    AnnouncementService, UpdateAnnouncement, UpdateAnnouncementRequest, UpdateAnnouncementResponse, Keyed;
    AnnouncementService, DeleteAnnouncement, DeleteAnnouncementRequest, DeleteAnnouncementResponse, Keyed;
    AnnouncementService, ListAnnouncements, ListAnnouncementsRequest, ListAnnouncementsResponse, Read;
    HomeService, GetHome, GetHomeRequest, GetHomeResponse, Read;
    HomeService, MarkRead, MarkReadRequest, MarkReadResponse, Repeatable;
    HomeService, ListNotifications, ListNotificationsRequest, ListNotificationsResponse, Read;
}
