//! The changes, each made by one call, with the cluster's answers.

use std::path::PathBuf;
use std::pin::Pin;

use lectern_cli::Session;
use lectern_cli::bundle::Bundle;
use lectern_client::Call;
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
    ($($name:ident, $request:ident, $response:ident;)*) => {
        /// A change by one call.
        #[derive(Clone, Debug, PartialEq)]
        #[allow(clippy::enum_variant_names, reason = "they have the names of their requests")]
        #[allow(clippy::large_enum_variant, reason = "a few exist at a time")]
        #[allow(dead_code, reason = "the screens don't use every write of the contract")]
        pub enum Change {
            $($name(v1::$request),)*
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
        #[allow(clippy::large_enum_variant, reason = "it is made once for a change, and travels in a box")]
        pub enum Made {
            $($name(v1::$response),)*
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
                $(Change::$name(request) => Made::$name(boxed_call(session, key, request, reply).await?),)*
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

/// Calls a write. The future is boxed so that `make`, which has an arm for every write, needs little stack.
fn boxed_call<Q: Call>(
    session: &Session,
    key: &str,
    request: Q,
    reply: &Reply<Instructor>,
) -> Pin<Box<impl Future<Output = Result<Q::Response, Failure>>>> {
    Box::pin(call_with_key(session, key, request, reply))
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

// Every write with an idempotency key is a change. Writes of other kinds are listed here.
lectern_proto::keyed_writes!(changes, {
    IssueCodes, IssueCodesRequest, IssueCodesResponse;
    CreateJoinCode, CreateJoinCodeRequest, CreateJoinCodeResponse;
});
