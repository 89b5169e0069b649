//! A fake server for tests. It answers each operation and effect immediately, according to a `ServerMode`.

use std::collections::BTreeSet;

use lectern_frontend::features::account::TokenList;
use lectern_frontend::features::courses::calendar::Dates;
use lectern_frontend::features::courses::material::{MaterialDetails, MaterialPages, Materials};
use lectern_frontend::features::courses::search::Search;
use lectern_frontend::features::coursework::sitting::announcements::{Announcements, LatestAnnouncements};
use lectern_frontend::features::coursework::sitting::{Sitting, SittingStatus, Status};
use lectern_frontend::features::coursework::starter_update::Report;
use lectern_frontend::features::messages::notification::{MarkAllRead, Notifications};
use lectern_frontend::features::messages::threads::{AnnouncementList, ThreadList, ThreadMessages};
use lectern_proto::v1;
use lectern_test_kit::screens::{FakeCall, FakeServer};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::{BestEffort, account, discussion, material};

use super::fixtures::{
    announcements, assignments, attempts, bare_settings, conversation, course, course_grade, dates, draft, grades,
    home, library, pages, picked_files, regrades, revisions, sample_notifications, search_results, submission, teams,
    threads, tokens, user,
};
use super::{NOW_MS, sample_assignment};
use crate::app::effects::{Effect, Message};
use crate::app::model::AssignmentRef;
use crate::app::program::Student;
use crate::checks::trace::{self, TracedTest};
use crate::checks::{TestResults, TestedFiles};
use crate::courses::{AssignmentDetails, AssignmentList, CourseDetails, SavedAssignment};
use crate::drafts::{DraftRevisions, DraftVersion};
use crate::grades::{CourseGrade, Explanation, Grades, MyGrades, Regrades};
use crate::home::HomeData;
use crate::practice::{NextQuestion, Passage, Plan, PracticeSettings, Topics, WeakestTopic};
use crate::quizzes::{QuizAttempt, QuizOverview};
use crate::ssh_keys::SshKeys;
use crate::submissions::lost::LostWork;
use crate::submissions::{MyAttempts, SaveReceipt};
use crate::submit::outbox::{Discard, OutboxItems, Queued, QueuedState};
use crate::submit::sending::{AcceptedAttempt, Progress, SubmitRequest, SubmitResult};
use crate::teams::TeamsOfSet;
use crate::ui::source::Document;
use crate::workbench::{FolderChange, FolderPaths, LocalTests, RemoteTests, StartFolder, UpdateStarter, WorkingFolder};
use crate::{practice, quizzes, workbench};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServerMode {
    /// Never responds, so requests stay pending.
    Silent,
    /// Responds with empty data.
    Empty,
    /// Responds with the sample course's data.
    Ready,
    /// Fails requests as if the cluster were unreachable.
    Failing,
}

pub const SERVER_MODES: [ServerMode; 4] =
    [ServerMode::Silent, ServerMode::Empty, ServerMode::Ready, ServerMode::Failing];

pub fn unreachable() -> Failure {
    Failure {
        message: "the cluster cannot be reached: 127.0.0.1:7600: connection refused".into(),
        advice: "check the address".into(),
        reason: "UNREACHABLE".into(),
        transient: true,
        test_obstacle: None,
    }
}

/// An operation that waits for an answer.
pub type Call<'a> = FakeCall<'a, Student>;

impl FakeServer<Student> for ServerMode {
    fn operation(&mut self, call: &mut Call<'_>) {
        // A watched folder stays the same.
        if *self == Self::Silent || call.operation.get().is_some_and(|it: &FolderChange| it.known.is_some()) {
            return;
        }
        local_answers(call);
        if *self == Self::Failing {
            return call.fail(unreachable());
        }
        student_answers(*self, call);
        crate::help_queue::tests::answer(call);
        shared_answers(*self, call);
    }

    fn effect(&mut self, effect: &Effect) -> Option<Vec<Message>> {
        respond(*self, effect)
    }
}

/// A server that answers operations in a mode, and effects with a function.
pub struct WithEffects<F>(pub ServerMode, pub F);

impl<F: FnMut(&Effect) -> Option<Vec<Message>>> FakeServer<Student> for WithEffects<F> {
    fn operation(&mut self, call: &mut Call<'_>) {
        self.0.operation(call);
    }

    fn effect(&mut self, effect: &Effect) -> Option<Vec<Message>> {
        self.1(effect)
    }
}

/// Returns `full()`, or an empty value.
fn sample<T: Default>(mode: ServerMode, full: impl FnOnce() -> T) -> T {
    result_for(mode, full).unwrap_or_default()
}

/// Answers the operations that don't fail with the cluster.
fn local_answers(call: &mut Call<'_>) {
    call.accept::<BestEffort<v1::MarkReadRequest>>();
    call.accept::<BestEffort<v1::MarkOpenedRequest>>();
    call.query(|_: &discussion::MarkSeen| ());
    call.query(|_: &SavedAssignment| None);
    call.query(|_: &WorkingFolder| None);
    call.query(|_: &FolderChange| workbench::tests::files(0));
    call.query(|FolderPaths(_, folder): &FolderPaths| workbench::FolderWork {
        paths: vec![folder.join("sort.py")],
        left_out: vec![".vscode/".into()],
    });
    if let Some(Document::Local(_, _, comments)) = call.operation.get() {
        call.query(|_: &Document| workbench::tests::source(&super::fixtures::file("sort.py", 212), comments));
    }
}

fn student_answers(mode: ServerMode, call: &mut Call<'_>) {
    call.query(|_: &HomeData| v1::GetHomeResponse { now_ms: NOW_MS, ..sample(mode, home) });
    call.query(|_: &CourseDetails| sample(mode, course));
    call.query(|_: &AssignmentList| sample(mode, assignments));
    call.query(|AssignmentDetails(place): &AssignmentDetails| {
        let found = assignments().into_iter().find(|it| it.slug == place.assignment).unwrap_or_default();
        let bare = v1::Assignment { settings: Some(bare_settings()), attachments: Vec::new(), ..found.clone() };
        (if mode == ServerMode::Empty { bare } else { found }, NOW_MS)
    });
    call.query(|_: &MyAttempts| sample(mode, attempts));
    call.change(|it: &v1::ChooseAttemptRequest| v1::ChooseAttemptResponse { counted: Some(chosen(it.attempt)) });
    call.accept::<v1::WithdrawPledgeRequest>();
    call.query(|_: &SaveReceipt| "/state/receipts/hw2-3.receipt".into());
    call.query(|_: &LostWork| Vec::new());
    call.query(|_: &OutboxItems| sample(mode, queued));
    call.change(|_: &Discard| AssignmentRef::new("cs101", "hw2"));
    call.query(|_: &DraftRevisions| sample(mode, revisions));
    call.query(|_: &DraftVersion| sample(mode, || Some(draft())));
    if let Some(Document::File(file, comments)) = call.operation.get() {
        call.query(|_: &Document| sample(mode, || workbench::tests::source(file, comments)));
    }
    call.query(|_: &TestResults| None);
    call.query(|_: &TestedFiles| sample(mode, workbench::tests::tested_files));
    call.query(|_: &TracedTest| trace::tests::traced());
    call.accept::<v1::CreateThreadRequest>();
    call.query(|_: &UpdateStarter| Report::default());
    call.change(|_: &StartFolder| workbench::tests::folder());
    call.query(|_: &LocalTests| sample(mode, workbench::tests::local_check));
    call.query(|_: &RemoteTests| sample(mode, workbench::tests::remote_run));
    call.query(|it: &MyGrades| sample(mode, || grades_with(&it.scores)));
    call.query(|_: &CourseGrade| sample(mode, course_grade));
    call.query(|_: &Explanation| None);
    call.query(|_: &Regrades| sample(mode, regrades));
    call.query(|_: &QuizOverview| sample(mode, quizzes::tests::quiz));
    call.query(|it: &QuizAttempt| sample(mode, || (quizzes::tests::attempt(it.1), NOW_MS)));
    call.query(|_: &LatestAnnouncements| Announcements::default());
    call.query(|SittingStatus(name): &SittingStatus| {
        let assignment = assignments().into_iter().find(|it| it.slug == name.assignment).unwrap_or_default();
        let sitting = Sitting::of_attempt(name, &quizzes::tests::attempt(2), true);
        let sitting = sitting.filter(|_| mode == ServerMode::Ready && *name == quizzes::tests::place());
        Status { assignment, sitting, timed_out: false, now_ms: NOW_MS }
    });
    call.query(|_: &PracticeSettings| v1::ListMasteryResponse::default());
    call.query(|_: &WeakestTopic| None);
    call.query(|_: &Plan| sample(mode, practice::tests::plan));
    call.query(|_: &Topics| sample(mode, practice::tests::topics));
    call.change(|it: &v1::SetExplanationStyleRequest| v1::SetExplanationStyleResponse { style: it.style });
    call.query(|_: &NextQuestion| sample(mode, practice::tests::question));
    call.query(|_: &Passage| sample(mode, || Some(practice::tests::passage())));
    call.change(|it: &v1::AnswerPracticeRequest| {
        sample(mode, || practice::tests::answer_response(&it.answer.clone().unwrap_or_default()))
    });
    call.query(|_: &TeamsOfSet| sample(mode, teams));
    call.query(|_: &SshKeys| sample(mode, || vec![v1::SshKey { name: "laptop".into(), ..Default::default() }]));
    call.change(|_: &v1::CheckInRequest| v1::CheckInResponse {
        title: "Lab 3".into(),
        course_slug: "cs101".into(),
        ..Default::default()
    });
    call.change(|it: &v1::RequestTimeRequest| {
        let request = v1::TimeRequest { due_at_ms: NOW_MS + i64::from(it.seconds) * 1000, ..Default::default() };
        v1::RequestTimeResponse { request: Some(request) }
    });
}

fn shared_answers(mode: ServerMode, call: &mut Call<'_>) {
    call.query(|_: &TokenList| sample(mode, tokens));
    call.accept::<v1::RevokeTokenRequest>();
    call.query(|_: &Materials| sample(mode, library));
    call.query(|_: &MaterialDetails| sample(mode, || library().materials.remove(0)));
    call.query(|it: &MaterialPages| sample(mode, || pages(it.first_page, it.page_count)));
    call.refuse::<material::PictureRequest>(Failure::local("the page is damaged"));
    call.query(|it: &Dates| sample(mode, || dates(it.0.all)));
    call.query(|_: &Notifications| sample(mode, sample_notifications));
    call.accept::<v1::MarkReadRequest>();
    call.accept::<MarkAllRead>();
    call.query(|_: &Search| sample(mode, search_results));
    call.query(|_: &lectern_frontend::features::messages::threads::ExamQuestions| Vec::new());
    call.query(|_: &ThreadList| sample(mode, threads));
    call.query(|_: &ThreadMessages| sample(mode, conversation));
    call.query(|_: &AnnouncementList| sample(mode, announcements));
    call.query(|_: &discussion::AnnouncementDetails| sample(mode, || announcements().remove(0)));
}

/// Returns the messages that complete `effect`, or `None` if the effect stays pending.
pub fn respond(mode: ServerMode, effect: &Effect) -> Option<Vec<Message>> {
    let message = match effect {
        // These effects don't depend on the server mode. For example, the local disk works even if the cluster is down.
        Effect::SaveLocalDraft(..) => Message::Kept(Ok(())),
        Effect::WaitingAnswers(_) => Message::WaitingAnswers(Vec::new()),
        Effect::LastHome { .. } => Message::LastHome(None),
        Effect::ScanFiles(_) => Message::LookedAt(Ok(picked_files())),
        Effect::SaveLocalAnswer(..) | Effect::SaveHome(_) | Effect::ForgetHome { .. } | Effect::Follow => {
            return Some(Vec::new());
        }
        Effect::Pause { .. } => return None,

        _ if mode == ServerMode::Silent => return None,
        Effect::Shared(effect) => return Some(shared_messages(mode, effect)),
        Effect::OpenDraft { .. } => {
            return Some(vec![Message::KeptDraft(Ok(None)), Message::ServerDraft(result_for(mode, || Some(draft())))]);
        }
        Effect::ReloadDraft(_) => Message::ServerDraft(result_for(mode, || Some(draft()))),
        Effect::SaveDraft { text, base, .. } => Message::DraftSaved(saved(mode, text, *base)),
        Effect::SendQueued { .. } => Message::Queued(Ok(BTreeSet::new())),
        Effect::Submit(SubmitRequest { assignment_ref, .. }) | Effect::SendFromOutbox { assignment_ref, .. } => {
            let outcome = result_for(mode, submission).map(|made| SubmitResult::Submission(Box::new(stored(made))));
            Message::HandedIn { place: assignment_ref.clone(), outcome }
        }
        Effect::StartQuiz { .. } => Message::QuizStarted(result_for(mode, || quizzes::tests::start_response(NOW_MS))),
        Effect::SaveAnswer(_, sent) => {
            Message::AnswerSaved(result_for(mode, || quizzes::tests::save_response(sent.base)))
        }
        Effect::FinishQuiz { attempt, .. } => {
            Message::QuizFinished(result_for(mode, || quizzes::tests::attempt(*attempt)))
        }
    };
    Some(vec![message])
}

/// Returns `full()`, an empty value or an error, depending on `mode`.
fn result_for<T: Default>(mode: ServerMode, full: impl FnOnce() -> T) -> Result<T, Failure> {
    match mode {
        ServerMode::Ready => Ok(full()),
        ServerMode::Empty => Ok(T::default()),
        ServerMode::Failing | ServerMode::Silent => Err(unreachable()),
    }
}

/// Returns an `AcceptedAttempt` for `submission`. It has a receipt and is the attempt that counts.
pub fn stored(submission: v1::Submission) -> AcceptedAttempt {
    let counted = v1::Counted {
        attempt: submission.attempt,
        because: v1::CountsBecause::Latest.into(),
        ..v1::Counted::default()
    };
    AcceptedAttempt { submission, counted, receipt: Ok("/state/receipts/hw2-3.receipt".into()) }
}

/// Returns what a submission reports when it is queued, because the server can't be reached.
pub fn queued_in_outage() -> Vec<Message> {
    let waiting =
        Progress::Waiting { failure: unreachable(), queued: true, pledged_at_ms: None, has_older_version: false };
    vec![Message::Queued(Ok([sample_assignment()].into())), Message::Progress(waiting)]
}

/// Returns an outbox with one waiting item, one refused item, and one queued by another account.
fn queued() -> Vec<Queued> {
    let work = |id: &str, assignment: &str, status| Queued {
        id: id.into(),
        assignment_ref: AssignmentRef::new("cs101", assignment),
        contents: vec!["sort.py".into()],
        added_at_ms: NOW_MS,
        state: status,
    };
    let refused = QueuedState::Refused("`hw1` closed on Monday".into());
    vec![
        work("a1", "hw2", QueuedState::Pending),
        work("b2", "hw1", refused),
        work("c3", "hw3", QueuedState::OtherAccount),
    ]
}

fn chosen(attempt: u32) -> v1::Counted {
    v1::Counted { attempt, because: v1::CountsBecause::Chosen.into(), chosen_at_ms: Some(NOW_MS), ..Default::default() }
}

fn saved(mode: ServerMode, text: &str, base: u64) -> Result<v1::SaveDraftResponse, Failure> {
    if mode == ServerMode::Failing {
        return Err(Failure { reason: "WRONG_STATE".into(), ..Failure::local("the course is completed") });
    }
    let saved = v1::DraftRevision { revision: base + 1, text_bytes: text.len() as u64, ..Default::default() };
    Ok(v1::SaveDraftResponse { saved: Some(saved), ..Default::default() })
}

fn shared_messages(mode: ServerMode, effect: &shared::Effect) -> Vec<Message> {
    let message = match effect {
        shared::Effect::Account(effect) => shared::Message::Account(match effect {
            account::Effect::Connect { .. } => account::Message::Connected(result_for(mode, || ())),
            account::Effect::ChangePassword { .. } => account::Message::PasswordChanged(result_for(mode, || ())),
            account::Effect::ChooseTimeZone { zone } => {
                account::Message::TimeZoneChosen(result_for(mode, || zone.clone()))
            }
            account::Effect::SignOut => {
                account::Message::SignOutFinished(result_for(mode, || ()).map(|()| account::SignedOut::Confirmed))
            }
            account::Effect::Join { .. } => account::Message::Joined(result_for(mode, || v1::JoinCourseResponse {
                course_slug: "ph110".into(),
                course_title: "Mechanics".into(),
                course_state: v1::CourseState::Available.into(),
                section: String::new(),
            })),
            account::Effect::AnswerInvitation { accept, .. } => {
                let state = if *accept { v1::EnrollmentState::Active } else { v1::EnrollmentState::Deleted };
                account::Message::InvitationAnswered(result_for(mode, || ()).map(|()| state))
            }
            account::Effect::BeginInBrowser => match result_for(mode, browser_sign_in_response) {
                Ok(begun) => account::Message::BrowserSignInStarted(begun),
                Err(failure) => account::Message::SignedIn(Err(failure)),
            },
            account::Effect::SignIn { .. }
            | account::Effect::FinishInBrowser { .. }
            | account::Effect::Activate { .. } => account::Message::SignedIn(
                result_for(mode, user).map(|user| account::SignedIn { user, save_error: None }),
            ),
        }),
        shared::Effect::Material(_) => {
            shared::Message::Material(material::Message::Saved(result_for(mode, || "/home/zoe/notes.pdf".into())))
        }
        shared::Effect::Discussion(effect) => shared::Message::Discussion(match effect {
            discussion::Effect::AskTutor { .. } => {
                discussion::Message::Tutor(discussion::TutorUpdate::Failed(Failure::local("no tutor is running")))
            }
            discussion::Effect::LoadDraft { .. }
            | discussion::Effect::SaveDraft { .. }
            | discussion::Effect::DeleteDraft { .. } => discussion::Message::DraftLoaded(None),
            discussion::Effect::Change { .. } => discussion::Message::Changed(
                result_for(mode, v1::Announcement::default).map(discussion::ChangeResult::Announcement),
            ),
        }),
    };
    vec![Message::Shared(message)]
}

/// Returns the response that starts a browser sign-in. Its URL has a realistic length.
pub fn browser_sign_in_response() -> v1::BeginSingleSignOnResponse {
    let url = format!("https://login.example.edu/authorize?client_id=lectern&state={}", "Zm9v".repeat(60));
    v1::BeginSingleSignOnResponse { url, provider_name: "Example University".into(), ..Default::default() }
}

/// Returns the grades, with the result of what-if scores. The lowest score is dropped, which is a lone what-if score.
/// Of two, the better one counts beside the real 9.5.
fn grades_with(scores: &lectern_frontend::features::grading::what_if::Scores) -> Grades {
    let grades = grades();
    let mut total = grades.total.clone();
    if let Some(Some(best)) = scores.values().max().filter(|_| scores.len() > 1) {
        total.current = Some((19 * lectern_proto::POINT / 2 + best) * 500 / lectern_proto::POINT);
    }

    let group_totals = grades.group_totals.clone();
    let projection = v1::GradeProjection { total: Some(total), group_totals, ..Default::default() };
    Grades { what_if: Some((scores.clone(), projection)), ..grades }
}
