//! Defines the requests that read data, and the messages that effects send back.

use std::collections::BTreeSet;
use std::path::PathBuf;

use lectern_cli::coursework::source::Source;
use lectern_cli::coursework::{offline, starter};
use lectern_cli::grading::what_if;
use lectern_cli::quizzes::practice::sort_weakest_first;
use lectern_proto::v1;
use lectern_session::{Error, Session, pages};
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::{self, call, check_auth, list_all};

use super::{OtherVersion, PickedFiles, Progress, Queued, SubmitResult, Teams, WorkFile, folder, queued};
use crate::answers::PendingAnswer;
use crate::drafts::LocalDraft;
use crate::model::{AssignmentRef, Attempts, Grades};
use crate::program::Student;

/// Declares each read request with its arguments, result type and implementation. Generates a [`Read`] variant and a
/// [`Message`] variant, both named after the request.
macro_rules! reads {
    ($session:ident, $reply:ident; $(
        $(#[$doc:meta])*
        $name:ident $(($($arg:ident: $type:ty),+))? => $answer:ty $ask:block
    )*) => {
        /// A request to read data.
        #[derive(Clone, Debug, PartialEq)]
        pub enum Read {
            $($(#[$doc])* $name $(($($type),+))?,)*
        }

        /// The results of the effects.
        #[derive(Clone, Debug, PartialEq)]
        #[allow(clippy::large_enum_variant, reason = "only a few messages exist at a time")]
        pub enum Message {
            $($(#[$doc])* $name(Result<$answer, Failure>),)*
            /// A message for the shared screens.
            Shared(shared::Message),
            /// The delay of an `Effect::Pause` has elapsed.
            Paused,
            /// The home screen's data, loaded from the server.
            Home(Result<v1::GetHomeResponse, Failure>),
            /// The home screen's data from this machine's cache, if any.
            LastHome(Option<Box<v1::GetHomeResponse>>),
            /// The locally cached copy of an assignment. This message arrives before the server's response.
            SavedAssignment(Box<v1::Assignment>),
            /// The result of creating a working folder.
            FolderStarted(Result<PathBuf, Failure>),
            /// The draft stored on this machine, if any.
            KeptDraft(Result<Option<LocalDraft>, Failure>),
            /// The result of saving a draft on this machine.
            Kept(Result<(), Failure>),
            /// Saving the draft on the server failed temporarily and is being retried.
            DraftWaits(Failure),
            /// The result of saving a draft on the server.
            DraftSaved(Result<v1::SaveDraftResponse, Failure>),
            /// The files found by `Effect::ScanFiles`.
            LookedAt(Result<PickedFiles, Failure>),
            /// The assignments that have unsubmitted work queued on this machine.
            Queued(Result<BTreeSet<AssignmentRef>, Failure>),
            /// The result of adding or removing an ssh key.
            SshKeysChanged(Result<(), Failure>),
            /// The result of deleting an outbox item. On success, holds the item's assignment.
            QueuedWithdrawn(Result<AssignmentRef, Failure>),
            /// The progress of a submission.
            Progress(Progress),
            /// A submission has succeeded or failed.
            HandedIn {
                /// The assignment that the work was for.
                place: AssignmentRef,
                /// The result of the submission.
                outcome: Result<SubmitResult, Failure>,
            },
            /// The result of asking for an extension.
            TimeRequested(Result<Box<v1::TimeRequest>, Failure>),
            /// The result of checking in with a room code.
            CheckedIn(Result<Box<v1::CheckInResponse>, Failure>),
            /// The result of posting a question about a failed test.
            AskedAboutTest(Result<Box<v1::Thread>, Failure>),
            /// The result of choosing which attempt counts.
            Chosen(Result<v1::Counted, Failure>),
            /// The result of starting or resuming a quiz attempt.
            QuizStarted(Result<v1::StartQuizAttemptResponse, Failure>),
            /// The locally saved answers that the cluster hasn't accepted or refused yet.
            WaitingAnswers(Vec<PendingAnswer>),
            /// Saving an answer or submitting the quiz failed temporarily and is being retried.
            AnswerWaits(Failure),
            /// The result of saving an answer on the server.
            AnswerSaved(Result<v1::SaveAnswerResponse, Failure>),
            /// The result of submitting a quiz attempt.
            QuizFinished(Result<v1::QuizAttempt, Failure>),
            /// The next practice question.
            Practised(Result<v1::PracticeQuestion, Failure>),
            /// The result of answering a practice question.
            PracticeAnswered(Result<v1::AnswerPracticeResponse, Failure>),
            /// The result of choosing the style of the tutor's answers.
            StyleSet(Result<v1::ExplanationStyle, Failure>),
            /// The path of a saved receipt.
            ReceiptKept(Result<PathBuf, Failure>),
            /// The result of joining or leaving a team.
            SignedUp(Result<(), Failure>),
            /// The result of cancelling an upload.
            Withdrawn(Result<(), Failure>),
        }

        /// Runs a read request and returns its result as a message.
        pub(super) async fn answer($session: &Session, read: Read, $reply: &Reply<Student>) -> Message {
            match read {
                $(Read::$name $(($($arg),+))? => Message::$name(async { Ok::<$answer, Failure>($ask) }.await),)*
            }
        }
    };
}

reads! {
    session, reply;
    /// A course with its syllabus.
    Course(course: String) => v1::Course {
        call(session, v1::GetCourseRequest { course }, reply).await?.course.unwrap_or_default()
    }
    /// The newest announcements of a course, newest first.
    LatestAnnouncements(course: String) => Vec<v1::Announcement> {
        let request = v1::ListAnnouncementsRequest { course, page_size: 20, ..Default::default() };
        call(session, request, reply).await?.announcements
    }
    /// The assignments of a course.
    Assignments(course: String) => Vec<v1::Assignment> {
        let request =
            |page_token| v1::ListAssignmentsRequest { course: course.clone(), page_token, ..Default::default() };
        let assignments = list_all(session, request, reply).await?;
        offline::save_assignments(session, &course, &assignments).await;
        assignments
    }
    /// An assignment, and the cluster time.
    Assignment(place: AssignmentRef) => (v1::Assignment, i64) {
        if let Some(saved) = offline::assignment(session, &place).await {
            reply.send(Message::SavedAssignment(Box::new(saved))).await;
        }
        let request = v1::GetAssignmentRequest { course: place.course, assignment: place.assignment };
        let response = call(session, request, reply).await?;
        let assignment = response.assignment.unwrap_or_default();
        offline::save_assignment(session, &assignment).await;
        (assignment, response.now_ms)
    }
    /// A file from the server, annotated with the given line comments.
    Source(file: v1::FileRef, comments: Vec<v1::LineComment>) => Source {
        check_auth(Source::fetch(&file, comments, session).await, reply).await?
    }
    /// A file on this machine, annotated with the given line comments.
    LocalSource(path: PathBuf, comments: Vec<v1::LineComment>) => Source {
        folder::read(path, comments).await?
    }
    /// The assignment's working folder on this machine, if there is one.
    Folder(place: AssignmentRef) => Option<PathBuf> {
        starter::locate(&place, session).await
    }
    /// The files of a working folder, as soon as they differ from the known ones.
    FolderChange(path: PathBuf, known: Option<Vec<WorkFile>>) => Vec<WorkFile> {
        folder::watch(&path, known).await?
    }
    /// The paths to submit for a working folder.
    FolderPaths(place: AssignmentRef, path: PathBuf) => Vec<PathBuf> {
        folder::paths_to_submit(path, &place).await?
    }
    /// The result of the public tests on a working folder.
    LocalTests(place: AssignmentRef, path: PathBuf, allow_setup: bool) => v1::Check {
        check_auth(folder::test(&path, &place, allow_setup, session).await, reply).await?
    }
    /// The result of the public tests on a working folder, from a runner.
    RemoteTests(place: AssignmentRef, path: PathBuf) => v1::PublicRun {
        check_auth(folder::test_remotely(&path, &place, session).await, reply).await?
    }
    /// The student's attempts, uploads and late-work requests.
    Attempts(place: AssignmentRef) => Attempts {
        check_auth(attempts(session, place).await, reply).await?
    }
    /// The results of an attempt's automatic tests, if there are any. An `attempt` of 0 means the latest attempt.
    Check(place: AssignmentRef, attempt: u32) => Option<v1::Check> {
        let AssignmentRef { course, assignment } = place;
        call(session, v1::GetCheckRequest { course, assignment, user: String::new(), attempt }, reply).await?.check
    }
    /// The files that were tested: those in a working folder, or else those of an attempt.
    TestedFiles(place: AssignmentRef, attempt: u32, path: Option<PathBuf>) => Vec<lectern_diagnosis::SourceFile> {
        match path {
            Some(path) => folder::in_background(move || crate::failed_test::local_files(&path)).await?,
            None => check_auth(crate::failed_test::submitted_files(&place, attempt, session).await, reply).await?,
        }
    }
    /// The student's grades in a course, and the result of any what-if scores.
    Grades(course: String, scores: what_if::Scores) => Grades {
        check_auth(grades(session, course, scores).await, reply).await?
    }
    /// An explanation of how the student's course grade was calculated.
    CourseGrade(course: String) => Box<v1::ExplainCourseGradeResponse> {
        Box::new(call(session, v1::ExplainCourseGradeRequest { course, ..Default::default() }, reply).await?)
    }
    /// An explanation of the student's score in an assignment, if the server provides one.
    Explanation(place: AssignmentRef) => Option<v1::ScoreExplanation> {
        lectern_cli::grading::explanation::try_fetch(&place, "", session).await
    }
    /// The student's regrade requests in a course.
    Regrades(course: String) => Vec<v1::Thread> {
        let request = |page_token| v1::ListRegradesRequest { course: course.clone(), page_token, ..Default::default() };
        list_all(session, request, reply).await?
    }
    /// The server's draft, if there is one.
    ServerDraft(place: AssignmentRef) => Option<v1::DraftRevision> {
        draft(session, place, None, reply).await?
    }
    /// The revisions of a draft, latest first.
    DraftRevisions(place: AssignmentRef) => Vec<v1::DraftRevision> {
        let request = |page_token| v1::ListDraftRevisionsRequest {
            course: place.course.clone(),
            assignment: place.assignment.clone(),
            page_token,
            ..Default::default()
        };
        list_all(session, request, reply).await?
    }
    /// Loads a quiz and the student's attempts.
    Quiz(place: AssignmentRef) => v1::GetQuizResponse {
        call(session, v1::GetQuizRequest { course: place.course, assignment: place.assignment }, reply).await?
    }
    /// A quiz attempt with its questions, and the cluster time.
    QuizAttempt(place: AssignmentRef, attempt: u32) => (v1::QuizAttempt, i64) {
        let AssignmentRef { course, assignment } = place;
        let request = v1::GetQuizAttemptRequest { course, assignment, attempt, ..Default::default() };
        let response = call(session, request, reply).await?;
        (response.attempt.unwrap_or_default(), response.now_ms)
    }
    /// The student's mastery of each topic of a course, weakest first.
    Mastery(course: String) => Vec<v1::TopicMastery> {
        let request = |page_token| v1::ListMasteryRequest { course: course.clone(), page_token, ..Default::default() };
        let mut topics = list_all(session, request, reply).await?;
        sort_weakest_first(&mut topics);
        topics
    }
    /// The style that the student chose for the tutor's answers in a course.
    ChosenStyle(course: String) => v1::ExplanationStyle {
        call(session, v1::ListMasteryRequest { course, page_size: 1, ..Default::default() }, reply).await?.chosen_style()
    }
    /// The passage that explains a missed practice question.
    Passage(course: String, query: String, topic: String) => Option<v1::Excerpt> {
        lectern_cli::quizzes::practice::find_passage(session, &course, &query, &topic).await
    }
    /// A team set and its teams.
    Teams(course: String, set: String) => Teams {
        check_auth(teams(session, course, set).await, reply).await?
    }
    /// The student's ssh keys.
    SshKeys => Vec<v1::SshKey> {
        call(session, v1::ListSshKeysRequest {}, reply).await?.keys
    }
    /// The submissions that are queued on this machine.
    Outbox(username: String) => Vec<Queued> {
        queued::list(session, &username)?
    }
}

/// Fetches the student's attempts, unfinished uploads and late-work requests.
async fn attempts(session: &Session, assignment_ref: AssignmentRef) -> Result<Attempts, Error> {
    let AssignmentRef { course, assignment } = assignment_ref;
    let requests = pages::all(session, |page_token| v1::ListExtensionRequestsRequest {
        course: course.clone(),
        assignment: assignment.clone(),
        page_token,
        ..Default::default()
    });
    let attempts = async {
        let mut all = Attempts::default();
        let mut page_token = String::new();
        loop {
            let request = v1::ListAttemptsRequest {
                course: course.clone(),
                assignment: assignment.clone(),
                page_token,
                ..Default::default()
            };
            let mut page = session.call(request).await?;
            all.attempts.append(&mut page.attempts);
            if !page.pledges.is_empty() {
                all.pledges = page.pledges;
            }
            all.counted = page.counted.unwrap_or_default();
            if page.next_page_token.is_empty() {
                return Ok(all);
            }
            page_token = page.next_page_token;
        }
    };
    let (attempts, requests) = tokio::try_join!(attempts, requests)?;
    Ok(Attempts { requests, ..attempts })
}

/// Fetches a team set and its teams.
async fn teams(session: &Session, course: String, set: String) -> Result<Teams, Error> {
    let sets = session.call(v1::ListTeamSetsRequest { course: course.clone() }).await?.team_sets;
    let found = sets.into_iter().find(|known| known.name == set).unwrap_or_default();
    let request = |page_token| v1::ListTeamsRequest {
        course: course.clone(),
        team_set: set.clone(),
        page_token,
        ..Default::default()
    };
    Ok(Teams { set: found, teams: pages::all(session, request).await? })
}

/// Fetches the student's grades and totals for a course.
async fn grades(session: &Session, course: String, scores: what_if::Scores) -> Result<Grades, Error> {
    let mut grades = Grades::default();
    let mut page_token = String::new();
    loop {
        let request = v1::ListMyGradesRequest {
            course: course.clone(),
            page_token,
            what_if: what_if::to_request(&scores),
            ..Default::default()
        };
        let mut page = session.call(request).await?;
        grades.rows.append(&mut page.grades);
        if page.next_page_token.is_empty() {
            let projection = (!scores.is_empty()).then(|| what_if::projection(&grades.rows, &page, &scores));
            return Ok(Grades {
                groups: page.groups,
                group_totals: page.group_totals,
                total: page.total.unwrap_or_default(),
                policy: page.policy.unwrap_or_default(),
                late_days_left: page.late_days_left,
                allowances: page.allowances,
                what_if: projection.map(|projection| (scores, projection)),
                ..grades
            });
        }
        page_token = page.next_page_token;
    }
}

/// Fetches the draft version given by `other` from the server, or the latest version if `other` is `None`. Returns
/// `None` if that version doesn't exist.
pub(super) async fn draft(
    session: &Session,
    assignment_ref: AssignmentRef,
    other: Option<OtherVersion>,
    reply: &Reply<Student>,
) -> Result<Option<v1::DraftRevision>, Failure> {
    let revision = if let Some(OtherVersion::Revision(revision)) = other { revision } else { 0 };
    let (course, assignment, own) =
        (assignment_ref.course, assignment_ref.assignment, other == Some(OtherVersion::BeforeTeam));
    let request = v1::GetDraftRequest { course, assignment, revision, own };
    match call(session, request, reply).await {
        Ok(response) => Ok(response.draft),
        Err(failure) if failure.has_reason("NOT_FOUND") => Ok(None),
        Err(failure) => Err(failure),
    }
}
