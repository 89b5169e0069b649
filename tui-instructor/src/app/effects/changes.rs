//! The changes that the screens can make on the cluster, and their results.

use std::path::PathBuf;
use std::pin::Pin;

use lectern_bundle::Bundle;
use lectern_client::Call;
use lectern_files::scratch::Scratch;
use lectern_proto::v1;
use lectern_session::Session;
use lectern_sis::Excuse;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::{call_with_key, check_auth};

use super::{Env, TypedScore, daily};
use crate::app::model::AssignmentRef;
use crate::app::program::Instructor;
use crate::assignments::builder::io_tests;
use crate::assignments::builder::io_tests::IoTest;
use crate::assignments::builder::quiz::add_question;
use crate::grading::bulk::grade_file;
use crate::grading::rubrics::criteria;
use crate::grading::rubrics::criteria::CriteriaImport;
use crate::people::roster::registrar;
use crate::quizzes::quiz;
use crate::results::final_grades;
use crate::results::final_grades::Posted;

/// Declares the `Change` and `Made` enums and the `make` function. Each entry maps a variant to its request and
/// response types. Changes that need an upload or several calls are written by hand in the macro's body.
macro_rules! changes {
    ($($name:ident, $request:ident, $response:ident;)*) => {
        /// A change to make on the cluster.
        #[derive(Clone, Debug, PartialEq)]
        #[allow(clippy::enum_variant_names, reason = "variants are named after their requests")]
        #[allow(clippy::large_enum_variant, reason = "only a few changes exist at a time")]
        #[allow(dead_code, reason = "the screens don't use every write RPC")]
        pub enum Change {
            $($name(v1::$request),)*
            /// Uploads a file and creates a material from it.
            AddMaterial {
                /// The file to upload.
                path: PathBuf,
                /// The request. Its upload id is filled in after the upload, and an empty title from the file.
                request: v1::CreateMaterialRequest,
            },
            /// Uploads a file and replaces a material's file with it.
            ReplaceMaterial {
                /// The file to upload.
                path: PathBuf,
                /// The request. Its upload id is filled in after the upload.
                request: v1::UpdateMaterialRequest,
            },
            /// Uploads files and creates an assignment with them as attachments.
            AddAssignment {
                /// The folder of starter code.
                starter: Option<PathBuf>,
                /// The files to upload.
                files: Vec<PathBuf>,
                /// The request. Its upload id is filled in after the upload.
                request: v1::CreateAssignmentRequest,
            },
            /// Uploads files and replaces an assignment's attachments with them.
            ReplaceAttachments {
                /// The folder of starter code.
                starter: Option<PathBuf>,
                /// The files to upload.
                files: Vec<PathBuf>,
                /// The request. Its upload id is filled in after the upload.
                request: v1::UpdateAssignmentRequest,
            },
            /// Uploads files or one directory, and submits them for a student.
            SubmitFiles {
                /// The files, or the directory.
                paths: Vec<PathBuf>,
                /// The request. Its upload id is filled in after the upload.
                request: v1::SubmitForStudentRequest,
            },
            /// Creates a quiz from questions in the question bank.
            CreateQuiz {
                /// The course and slug of the new quiz.
                hw: AssignmentRef,
                /// The settings of the quiz's assignment.
                settings: v1::AssignmentSettings,
                /// The quiz's questions and settings.
                asked: v1::QuizSettings,
            },
            /// Packs and uploads tests, and sets them as an assignment's checker.
            SetTests {
                /// A zip file or folder with the tests.
                tests: PathBuf,
                /// The request. Its upload id is filled in after the upload.
                request: v1::SetCheckerRequest,
            },
            /// Sets an assignment's checker to tests that were written in forms.
            WriteTests {
                /// All of the assignment's tests.
                tests: Vec<IoTest>,
                /// The request. Its upload id is filled in after the upload.
                request: v1::SetCheckerRequest,
            },
            /// Adds a new question to the question bank and to a quiz.
            AddQuestion(AssignmentRef, v1::ItemContent),
            /// Makes several changes in order, and stops at the first refusal. The list must not be nested.
            Several(Vec<Change>),
            /// Saves a score that was typed into the gradebook.
            SetScore(TypedScore),
            /// Excuses students from an assignment.
            Excuse {
                /// The assignment.
                hw: AssignmentRef,
                /// The students' ids.
                users: Vec<String>,
                /// The reason, for the audit trail.
                reason: String,
            },
            /// Saves an assignment's submissions to a local folder.
            FetchWork(AssignmentRef, PathBuf),
            /// Posts the hidden grades of all assignments in the course with this slug.
            PostAll(String),
            /// Writes a new local file, after its preview.
            SaveFile {
                /// The file to create.
                path: PathBuf,
                /// The file's contents.
                bytes: Vec<u8>,
            },
            /// Imports the rosters of several courses.
            ImportRosters(Vec<v1::ImportRosterRequest>),
            /// Imports grades from a file that may also excuse students.
            ImportGrades {
                /// The request that sets the scores. Its `what` field is `None` if the file has no scores.
                request: v1::ChangeGradesRequest,
                /// The students to excuse.
                excuses: Vec<Excuse>,
                /// The scores by criterion.
                criteria: CriteriaImport,
            },
        }

        /// The result of a successful change.
        #[derive(Clone, Debug, PartialEq)]
        #[allow(clippy::large_enum_variant, reason = "created once per change and passed in a Box")]
        pub enum Made {
            $($name(v1::$response),)*
            /// The tests were set. Contains warnings for the instructor.
            SetTests(Vec<String>),
            /// Several changes were made. If a later one was refused, holds a message that says how many were saved and
            /// why the next one wasn't.
            Several(Option<String>),
            /// A change of several steps was made. Contains a summary for the user.
            Summary(String),
            /// A local file was written.
            SaveFile(PathBuf),
            /// A course's hidden grades were posted.
            PostAll(Posted),
        }

        /// Makes a change on the cluster, after uploading any local files that the change needs.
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
                    if request.title.is_empty() {
                        request.title = crate::courses::materials::command::title_of(&path);
                    }
                    request.upload_id = env.upload(key, &request.course, None, &[path], reply).await?;
                    Made::CreateMaterial(call_with_key(session, key, request, reply).await?)
                }
                Change::ReplaceMaterial { path, mut request } => {
                    let material = lectern_session::args::AssignmentRef::new(&request.course, &request.material);
                    let file = async { Ok(vec![lectern_cli::courses::material::replacement(&material, &path, session).await?]) };
                    request.upload_id = Some(env.upload_listed(key, &request.course, file, reply).await?);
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
                Change::SubmitFiles { paths, mut request } => {
                    request.directory = matches!(&paths[..], [path] if path.is_dir());
                    let (folder, files) = if request.directory { (Some(&*paths[0]), &[][..]) } else { (None, &paths[..]) };
                    request.upload_id = env.upload(key, &request.course, folder, files, reply).await?;
                    Made::SubmitForStudent(boxed_call(session, key, request, reply).await?)
                }
                Change::CreateQuiz { hw, settings, asked } => {
                    let made = quiz::command::create_or_resume(&hw, settings, asked, session).await;
                    Made::SetQuiz(check_auth(made, reply).await?)
                }
                Change::SetTests { tests, request } => {
                    let packed = tokio::task::spawn_blocking(move || Bundle::open(&tests)).await;
                    let bundle = packed.map_err(|error| Failure::local(error.to_string()))??;
                    Made::SetTests(set_tests(env, key, &bundle, None, request, reply).await?)
                }
                Change::WriteTests { tests, request } => {
                    Made::SetTests(Box::pin(write_tests(env, key, &tests, request, reply)).await?)
                }
                Change::AddQuestion(hw, content) => Box::pin(add_question(&hw, content, key, session, reply)).await?,
                Change::Several(_) => return Err(Failure::local("a list of changes cannot contain another list")),
                Change::SetScore(typed) => Made::SetGrade(Box::pin(daily::set_score(session, key, typed, reply)).await?),
                Change::Excuse { hw, users, reason } => {
                    Made::Summary(check_auth(Box::pin(daily::excuse(&hw, &users, &reason, session)).await, reply).await?)
                }
                Change::FetchWork(hw, dir) => {
                    Made::Summary(check_auth(Box::pin(daily::fetch_work(&hw, &dir, session)).await, reply).await?)
                }
                Change::ImportGrades { request, excuses, criteria } => {
                    let (course, reason) = (request.course.clone(), request.reason.clone());
                    let excuses = if request.excuses.is_empty() { excuses } else { Vec::new() };
                    let mut changed = match request.what {
                        Some(_) => call_with_key(session, key, request, reply).await?,
                        None => v1::ChangeGradesResponse::default(),
                    };
                    check_auth(grade_file::excuse(&course, &excuses, session).await, reply).await?;
                    check_auth(criteria::apply(&criteria, &reason, session).await, reply).await?;
                    criteria.add_to(&mut changed);
                    Made::ChangeGrades(changed)
                }
                Change::PostAll(course) => {
                    Made::PostAll(check_auth(final_grades::post_all(&course, session).await, reply).await?)
                }
                Change::SaveFile { path, bytes } => {
                    crate::ui::private_files::write(&path, &bytes)?;
                    Made::SaveFile(path)
                }
                Change::ImportRosters(rosters) => {
                    Made::ImportRoster(check_auth(registrar::import(rosters, session).await, reply).await?)
                }
            })
        }
    };
}

/// Sends a write request. The future is boxed to save stack space in `make`, which has a match arm for every kind of
/// write.
fn boxed_call<Q: Call>(
    session: &Session,
    key: &str,
    request: Q,
    reply: &Reply<Instructor>,
) -> Pin<Box<impl Future<Output = Result<Q::Response, Failure>>>> {
    Box::pin(call_with_key(session, key, request, reply))
}

async fn write_tests(
    env: &Env,
    key: &str,
    tests: &[IoTest],
    request: v1::SetCheckerRequest,
    reply: &Reply<Instructor>,
) -> Result<Vec<String>, Failure> {
    let scratch = Scratch::new()?;
    let bundle = io_tests::pack(tests.iter(), &scratch.path().join("all"))?;
    let public: Vec<&IoTest> = tests.iter().filter(|test| test.is_public).collect();
    let public = if public.is_empty() {
        None
    } else {
        Some(io_tests::pack(public.into_iter(), &scratch.path().join("public"))?)
    };
    set_tests(env, key, &bundle, public.as_ref(), request, reply).await
}

/// Uploads tests, and sets them as the assignment's checker. Returns warnings for the instructor.
async fn set_tests(
    env: &Env,
    key: &str,
    bundle: &Bundle,
    public: Option<&Bundle>,
    mut request: v1::SetCheckerRequest,
    reply: &Reply<Instructor>,
) -> Result<Vec<String>, Failure> {
    let files = async { Ok([bundle.file()?].into_iter().chain(public.map(Bundle::public_file)).collect()) };
    let upload_id = env.upload_listed(key, &request.course, files, reply).await?;
    if let Some(settings) = &mut request.settings {
        settings.upload_id = upload_id;
        settings.has_setup = bundle.has_setup;
        settings.reads_metadata = bundle.reads_metadata;
    }
    request.setup_digest.clone_from(&bundle.setup_digest);
    let about_total = bundle.propose_total(&mut request, &env.session).await?;
    let set = call_with_key(&env.session, key, request, reply).await?;
    let warnings = bundle.warnings(&set.checker.and_then(|checker| checker.settings).unwrap_or_default());
    Ok(about_total.into_iter().chain(warnings).collect())
}

// Every write request with an idempotency key automatically gets a `Change` variant. Write requests without such a key
// are listed here.
lectern_proto::keyed_writes!(changes, {
    IssueCodes, IssueCodesRequest, IssueCodesResponse;
    CreateJoinCode, CreateJoinCodeRequest, CreateJoinCodeResponse;
});
