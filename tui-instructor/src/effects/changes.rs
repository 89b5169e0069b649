//! The changes, each made by one call, with the cluster's answers.

use std::path::PathBuf;

use lectern_cli::bundle::Bundle;
use lectern_proto::v1;
use lectern_sis::Excuse;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::{call_with_key, told};

use super::{Env, Message};
use crate::commands::whole_course::{self, Copy};
use crate::commands::{grade_file, quiz, registrar};
use crate::model::AssignmentRef;
use crate::program::Instructor;

/// Declares the changes: a variant for each request, its answer, and how it is called.
macro_rules! changes {
    ($($(#[$doc:meta])* $name:ident: $request:ident => $response:ident,)*) => {
        /// A change by one call.
        #[derive(Clone, Debug, PartialEq)]
        #[expect(clippy::enum_variant_names, reason = "they have the names of their requests")]
        pub enum Change {
            $($(#[$doc])* $name(v1::$request),)*
            /// A file is uploaded and becomes a material.
            AddMaterial {
                /// The file.
                path: PathBuf,
                /// The material, without the upload.
                request: v1::CreateMaterialRequest,
            },
            /// A file is uploaded and replaces a material's.
            ReplaceMaterial {
                /// The file.
                path: PathBuf,
                /// The material, without the upload.
                request: v1::UpdateMaterialRequest,
            },
            /// Files are uploaded and belong to a new assignment.
            AddAssignment {
                /// The folder of starter code.
                starter: Option<PathBuf>,
                /// The files.
                files: Vec<PathBuf>,
                /// The assignment, without the upload.
                request: v1::CreateAssignmentRequest,
            },
            /// Files are uploaded and replace an assignment's.
            ReplaceAttachments {
                /// The folder of starter code.
                starter: Option<PathBuf>,
                /// The files.
                files: Vec<PathBuf>,
                /// The assignment, without the upload.
                request: v1::UpdateAssignmentRequest,
            },
            /// A quiz is made of items of the bank.
            CreateQuiz {
                /// Its place.
                hw: AssignmentRef,
                /// The assignment.
                settings: v1::AssignmentSettings,
                /// The questions and settings.
                asked: v1::QuizSettings,
            },
            /// Tests are packed, uploaded, and check an assignment once you start.
            SetTests {
                /// A zip or a folder.
                tests: PathBuf,
                /// The settings, without the upload.
                request: v1::SetCheckerRequest,
            },
            /// A course for another term is made like this one.
            CopyCourse(Copy),
            /// Rosters of many courses are imported.
            ImportRosters(Vec<v1::ImportRosterRequest>),
            /// Grades are imported from a file that excuses students, too.
            ImportGrades {
                /// The scores; nothing where the file has none.
                request: v1::ChangeGradesRequest,
                /// Whom it excuses.
                excuses: Vec<Excuse>,
            },
        }

        /// The result of a change.
        #[derive(Clone, Debug, PartialEq)]
        #[expect(clippy::large_enum_variant, reason = "it is made once for a change, and travels in a box")]
        pub enum Made {
            $($(#[$doc])* $name(v1::$response),)*
            /// A new material.
            CreateMaterial(v1::CreateMaterialResponse),
            /// New tests, and what the instructor should know of them.
            SetTests(Vec<&'static str>),
            /// A course like another one: its short name.
            CopyCourse(String),
        }

        /// Makes a change; what it needs of this machine is uploaded first.
        pub(super) async fn make(
            env: &Env,
            key: &str,
            change: Change,
            reply: &Reply<Instructor>,
        ) -> Result<Made, Failure> {
            let session = &env.session;
            Ok(match change {
                $(Change::$name(request) => Made::$name(call_with_key(session, key, request, reply).await?),)*
                Change::AddMaterial { path, mut request } => {
                    request.upload_id = env.upload(key, &request.course, None, &[path], reply).await?;
                    Made::CreateMaterial(call_with_key(session, key, request, reply).await?)
                }
                Change::ReplaceMaterial { path, mut request } => {
                    request.upload_id = Some(env.upload(key, &request.course, None, &[path], reply).await?);
                    Made::UpdateMaterial(call_with_key(session, key, request, reply).await?)
                }
                Change::AddAssignment { starter, files, mut request } => {
                    request.attachments_upload_id = env.upload(key, &request.course, starter.as_deref(), &files, reply).await?;
                    Made::CreateAssignment(call_with_key(session, key, request, reply).await?)
                }
                Change::ReplaceAttachments { starter, files, mut request } => {
                    request.attachments_upload_id = Some(env.upload(key, &request.course, starter.as_deref(), &files, reply).await?);
                    Made::UpdateAssignment(call_with_key(session, key, request, reply).await?)
                }
                Change::CreateQuiz { hw, settings, asked } => {
                    let made = quiz::make(&hw, settings, asked, session).await;
                    Made::SetQuiz(told(made, reply).await?)
                }
                Change::SetTests { tests, request } => {
                    Made::SetTests(set_tests(env, key, tests, request, reply).await?)
                }
                Change::CopyCourse(wanted) => {
                    let on_progress = |progress| reply.send_newest(Message::Progress(progress));
                    told(whole_course::copy(&wanted, &on_progress, session).await, reply).await?;
                    Made::CopyCourse(wanted.to)
                }
                Change::ImportGrades { request, excuses } => {
                    let course = request.course.clone();
                    let changed = match request.what {
                        Some(_) => call_with_key(session, key, request, reply).await?,
                        None => v1::ChangeGradesResponse::default(),
                    };
                    told(grade_file::excuse(&course, &excuses, session).await, reply).await?;
                    Made::ChangeGrades(changed)
                }
                Change::ImportRosters(rosters) => {
                    Made::ImportRoster(told(registrar::import(rosters, session).await, reply).await?)
                }
            })
        }
    };
}

/// Packs and uploads tests, and sets them. Returns what the instructor should know.
async fn set_tests(
    env: &Env,
    key: &str,
    tests: PathBuf,
    mut request: v1::SetCheckerRequest,
    reply: &Reply<Instructor>,
) -> Result<Vec<&'static str>, Failure> {
    let packed = tokio::task::spawn_blocking(move || Bundle::open(&tests)).await;
    let bundle = packed.map_err(|error| Failure::local(error.to_string()))??;
    let upload_id = env.upload(key, &request.course, None, &[bundle.file()?.path], reply).await?;
    if let Some(settings) = &mut request.settings {
        settings.upload_id = upload_id;
        settings.has_setup = bundle.has_setup;
        settings.setup_approved &= bundle.has_setup;
    }
    let is_approved = request.settings.as_ref().is_some_and(|settings| settings.setup_approved);
    call_with_key(&env.session, key, request, reply).await?;
    Ok(bundle.warnings(is_approved))
}

changes! {
    /// A new course.
    CreateCourse: CreateCourseRequest => CreateCourseResponse,
    /// A course is changed.
    UpdateCourse: UpdateCourseRequest => UpdateCourseResponse,
    /// Somebody joins a course.
    Enroll: EnrollRequest => EnrollResponse,
    /// A role or its state is changed.
    UpdateEnrollment: UpdateEnrollmentRequest => UpdateEnrollmentResponse,
    /// A roster is imported, or looked at.
    ImportRoster: ImportRosterRequest => ImportRosterResponse,
    /// One-time codes are made.
    IssueCodes: IssueCodesRequest => IssueCodesResponse,
    /// A new code to join with.
    CreateJoinCode: CreateJoinCodeRequest => CreateJoinCodeResponse,
    /// It stops working.
    RevokeJoinCode: RevokeJoinCodeRequest => RevokeJoinCodeResponse,
    /// A new set of teams.
    CreateTeamSet: CreateTeamSetRequest => CreateTeamSetResponse,
    /// A set is changed.
    UpdateTeamSet: UpdateTeamSetRequest => UpdateTeamSetResponse,
    /// A set goes.
    DeleteTeamSet: DeleteTeamSetRequest => DeleteTeamSetResponse,
    /// Sets the members of a team.
    SetTeam: SetTeamRequest => SetTeamResponse,
    /// A team goes.
    DeleteTeam: DeleteTeamRequest => DeleteTeamResponse,
    /// Teams are drawn.
    DrawTeams: DrawTeamsRequest => DrawTeamsResponse,
    /// Teams are imported, or looked at.
    ImportTeams: ImportTeamsRequest => ImportTeamsResponse,
    /// A new term.
    CreateTerm: CreateTermRequest => CreateTermResponse,
    /// A term is changed.
    UpdateTerm: UpdateTermRequest => UpdateTermResponse,
    /// A term goes.
    DeleteTerm: DeleteTermRequest => DeleteTermResponse,
    /// A new module.
    CreateModule: CreateModuleRequest => CreateModuleResponse,
    /// A module is changed.
    UpdateModule: UpdateModuleRequest => UpdateModuleResponse,
    /// An empty module goes.
    DeleteModule: DeleteModuleRequest => DeleteModuleResponse,
    /// A material is changed.
    UpdateMaterial: UpdateMaterialRequest => UpdateMaterialResponse,
    /// A material goes.
    DeleteMaterial: DeleteMaterialRequest => DeleteMaterialResponse,
    /// A new assignment.
    CreateAssignment: CreateAssignmentRequest => CreateAssignmentResponse,
    /// An assignment is changed.
    UpdateAssignment: UpdateAssignmentRequest => UpdateAssignmentResponse,
    /// An assignment goes.
    DeleteAssignment: DeleteAssignmentRequest => DeleteAssignmentResponse,
    /// Grades are posted or hidden.
    PostGrades: PostGradesRequest => PostGradesResponse,
    /// Many grades at once.
    ChangeGrades: ChangeGradesRequest => ChangeGradesResponse,
    /// A new group.
    CreateGroup: CreateAssignmentGroupRequest => CreateAssignmentGroupResponse,
    /// A group is changed.
    UpdateGroup: UpdateAssignmentGroupRequest => UpdateAssignmentGroupResponse,
    /// A group goes.
    DeleteGroup: DeleteAssignmentGroupRequest => DeleteAssignmentGroupResponse,
    /// The policy is changed.
    UpdatePolicy: UpdateGradingPolicyRequest => UpdateGradingPolicyResponse,
    /// Students are shared out among graders.
    AssignGraders: AssignGradersRequest => AssignGradersResponse,
    /// A comment is kept to be used again.
    SaveComment: SaveCommentRequest => SaveCommentResponse,
    /// Such a comment goes.
    DeleteComment: DeleteCommentRequest => DeleteCommentResponse,
    /// Sets how an assignment is checked, stops its tests or removes them.
    SetChecker: SetCheckerRequest => SetCheckerResponse,
    /// Sets the rubric of an assignment.
    SetRubric: SetRubricRequest => SetRubricResponse,
    /// Other dates, or an excuse.
    SetOverride: SetOverrideRequest => SetOverrideResponse,
    /// A final grade is set.
    SetFinalGrade: SetFinalGradeRequest => SetFinalGradeResponse,
    /// Late work is accepted or declined.
    DecideExtension: DecideExtensionRequestRequest => DecideExtensionRequestResponse,
    /// A regrade request is granted or denied.
    DecideRegrade: DecideRegradeRequest => DecideRegradeResponse,
    /// A regrade request goes to somebody else.
    RouteRegrade: RouteRegradeRequest => RouteRegradeResponse,
    /// New items.
    CreateItems: CreateItemsRequest => CreateItemsResponse,
    /// An item is changed.
    UpdateItem: UpdateItemRequest => UpdateItemResponse,
    /// An item is archived, or taken out.
    ArchiveItem: ArchiveItemRequest => ArchiveItemResponse,
    /// Items may be practised, or no longer.
    ReleaseItems: ReleaseItemsRequest => ReleaseItemsResponse,
    /// Sets the questions of a quiz.
    SetQuiz: SetQuizRequest => SetQuizResponse,
    /// An item of a quiz is scored otherwise.
    RegradeItem: RegradeItemRequest => RegradeItemResponse,
    /// More time because of an outage.
    ExtendForOutage: ExtendForOutageRequest => ExtendForOutageResponse,
    /// A new account.
    CreateUser: CreateUserRequest => CreateUserResponse,
    /// An account is changed.
    UpdateUser: UpdateUserRequest => UpdateUserResponse,
    /// An account goes for good.
    EraseUser: EraseUserRequest => EraseUserResponse,
    /// Links an account to a person at an identity provider.
    LinkAccount: LinkAccountRequest => LinkAccountResponse,
    /// Removes an account's link.
    UnlinkAccount: UnlinkAccountRequest => UnlinkAccountResponse,
    /// Accounts are imported, or looked at.
    ImportUsers: ImportUsersRequest => ImportUsersResponse,
}
