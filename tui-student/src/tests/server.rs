//! A fake server for tests. It responds to each effect immediately, according to a `ServerMode`.

use std::collections::BTreeSet;

use lectern_proto::v1;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::{self, account, calendar, discussion, material, notifications, search};

use super::fixtures::{
    announcements, assignments, attempts, bare_settings, conversation, course, course_grade, dates, draft, grades,
    home, library, pages, picked_files, regrades, revisions, sample_notifications, search_results, submission, teams,
    threads, tokens, user,
};
use super::{NOW_MS, practice, quizzes, workbench};
use crate::effects::{AcceptedAttempt, Effect, Message, Queued, QueuedState, Read, SubmitResult};
use crate::model::AssignmentRef;

/// How the fake server responds.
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

/// All server modes.
pub const SERVER_MODES: [ServerMode; 4] =
    [ServerMode::Silent, ServerMode::Empty, ServerMode::Ready, ServerMode::Failing];

/// Returns the error for an unreachable cluster.
pub fn unreachable() -> Failure {
    Failure {
        message: "the cluster cannot be reached: 127.0.0.1:7600: connection refused".into(),
        advice: "check the address".into(),
        reason: "UNREACHABLE".into(),
        transient: true,
    }
}

/// Returns the messages that complete `effect`, or `None` if the effect stays pending.
pub fn respond(mode: ServerMode, effect: &Effect) -> Option<Vec<Message>> {
    // These effects don't depend on the server mode. For example, the local disk works even if the cluster is down.
    match effect {
        Effect::SaveLocalDraft(..) => return Some(vec![Message::Kept(Ok(()))]),
        Effect::WaitingAnswers { .. } => return Some(vec![Message::WaitingAnswers(Vec::new())]),
        Effect::LastHome { .. } => return Some(vec![Message::LastHome(None)]),
        Effect::SaveLocalAnswer { .. } | Effect::ForgetHome { .. } | Effect::Follow => return Some(Vec::new()),
        Effect::Pause { .. } | Effect::Read(Read::FolderChange(_, Some(_))) => return None,
        Effect::ScanFiles(_) => return Some(vec![Message::LookedAt(Ok(picked_files()))]),
        _ => {}
    }
    if mode == ServerMode::Silent {
        return None;
    }
    Some(messages(mode, effect))
}

/// Returns `full()`, an empty value or an error, depending on `mode`.
fn result_for<T: Default>(mode: ServerMode, full: impl FnOnce() -> T) -> Result<T, Failure> {
    match mode {
        ServerMode::Ready => Ok(full()),
        ServerMode::Empty => Ok(T::default()),
        ServerMode::Failing | ServerMode::Silent => Err(unreachable()),
    }
}

fn messages(mode: ServerMode, effect: &Effect) -> Vec<Message> {
    let message = match effect {
        Effect::Shared(effect) => return shared_messages(mode, effect),
        Effect::Home => {
            Message::Home(result_for(mode, home).map(|home| v1::GetHomeResponse { now_ms: NOW_MS, ..home }))
        }
        Effect::Read(Read::LatestAnnouncements(_)) => Message::LatestAnnouncements(result_for(mode, Vec::new)),
        Effect::Read(Read::Course(_)) => Message::Course(result_for(mode, course)),
        Effect::Read(Read::Assignments(_)) => Message::Assignments(result_for(mode, assignments)),
        Effect::Read(Read::Assignment(place)) => {
            let found = assignments().into_iter().find(|it| it.slug == place.assignment).unwrap_or_default();
            let bare = v1::Assignment { settings: Some(bare_settings()), attachments: Vec::new(), ..found.clone() };
            Message::Assignment(match mode {
                ServerMode::Empty => Ok((bare, NOW_MS)),
                mode => result_for(mode, || (found, NOW_MS)),
            })
        }
        Effect::Read(Read::Attempts(_)) => Message::Attempts(result_for(mode, attempts)),
        Effect::Read(Read::Explanation(_)) => Message::Explanation(result_for(mode, || None)),
        Effect::Read(Read::Check(..)) => Message::Check(result_for(mode, || None)),
        Effect::Read(Read::Source(file, comments)) => {
            Message::Source(result_for(mode, || workbench::source(file, comments)))
        }
        Effect::Read(Read::TestedFiles(..)) => Message::TestedFiles(result_for(mode, workbench::tested_files)),
        Effect::AskAboutTest { .. } => Message::AskedAboutTest(result_for(mode, Box::default)),
        Effect::Read(Read::LocalSource(_, comments)) => {
            Message::LocalSource(Ok(workbench::source(&super::fixtures::file("sort.py", 212), comments)))
        }
        Effect::Read(Read::Folder(_)) => Message::Folder(Ok(None)),
        Effect::StartFolder(_) => Message::FolderStarted(result_for(mode, workbench::folder)),
        Effect::Read(Read::FolderChange(..)) => Message::FolderChange(Ok(workbench::files(0))),
        Effect::Read(Read::FolderPaths(_, folder)) => Message::FolderPaths(Ok(vec![folder.join("sort.py")])),
        Effect::Read(Read::RemoteTests(..)) => Message::RemoteTests(result_for(mode, workbench::remote_run)),
        Effect::Read(Read::LocalTests(..)) => Message::LocalTests(result_for(mode, workbench::local_check)),
        Effect::Read(Read::Grades(_, scores)) => Message::Grades(result_for(mode, || grades_with(scores))),
        Effect::Read(Read::CourseGrade(_)) => Message::CourseGrade(result_for(mode, course_grade)),
        Effect::Read(Read::Regrades(_)) => Message::Regrades(result_for(mode, regrades)),
        Effect::OpenDraft { .. } => {
            return vec![Message::KeptDraft(Ok(None)), Message::ServerDraft(result_for(mode, || Some(draft())))];
        }
        Effect::Read(Read::DraftRevisions(_)) => Message::DraftRevisions(result_for(mode, revisions)),
        Effect::Read(Read::ServerDraft(_)) | Effect::OtherDraft(..) => {
            Message::ServerDraft(result_for(mode, || Some(draft())))
        }
        Effect::SaveDraft { text, base, .. } => Message::DraftSaved(saved(mode, text, *base)),
        Effect::Submit(offer) => {
            let outcome = result_for(mode, submission).map(|made| SubmitResult::Submission(Box::new(stored(made))));
            Message::HandedIn { place: offer.assignment_ref.clone(), outcome }
        }
        Effect::SendQueued { .. } => Message::Queued(Ok(BTreeSet::new())),
        Effect::Read(Read::Outbox(_)) => Message::Outbox(result_for(mode, queued)),
        Effect::SendFromOutbox { assignment_ref, .. } => {
            let outcome = result_for(mode, submission).map(|made| SubmitResult::Submission(Box::new(stored(made))));
            Message::HandedIn { place: assignment_ref.clone(), outcome }
        }
        Effect::DiscardQueued { .. } => {
            Message::QueuedWithdrawn(result_for(mode, || AssignmentRef::new("cs101", "hw2")))
        }
        Effect::Read(Read::SshKeys) => {
            Message::SshKeys(result_for(mode, || vec![v1::SshKey { name: "laptop".into(), ..Default::default() }]))
        }
        Effect::ChangeSshKeys { .. } => Message::SshKeysChanged(result_for(mode, || ())),
        Effect::CheckIn { .. } => Message::CheckedIn(result_for(mode, || {
            let (title, course_slug) = ("Lab 3".into(), "cs101".into());
            Box::new(v1::CheckInResponse { title, course_slug, ..Default::default() })
        })),
        Effect::RequestTime { request, .. } => Message::TimeRequested(result_for(mode, || {
            Box::new(v1::TimeRequest { due_at_ms: NOW_MS + i64::from(request.seconds) * 1000, ..Default::default() })
        })),
        Effect::ChooseAttempt { attempt, .. } => Message::Chosen(result_for(mode, || chosen(*attempt))),
        Effect::Read(Read::Quiz(_)) => Message::Quiz(result_for(mode, quizzes::quiz)),
        Effect::StartQuiz { .. } => Message::QuizStarted(result_for(mode, || quizzes::start_response(NOW_MS))),
        Effect::Read(Read::QuizAttempt(_, attempt)) => {
            Message::QuizAttempt(result_for(mode, || (quizzes::attempt(*attempt), NOW_MS)))
        }
        Effect::SaveAnswer { base, .. } => Message::AnswerSaved(result_for(mode, || quizzes::save_response(*base))),
        Effect::FinishQuiz { attempt, .. } => Message::QuizFinished(result_for(mode, || quizzes::attempt(*attempt))),
        Effect::Read(Read::Mastery(_)) => Message::Mastery(result_for(mode, practice::topics)),
        Effect::Read(Read::ChosenStyle(_)) => {
            Message::ChosenStyle(result_for(mode, || v1::ExplanationStyle::Unspecified))
        }
        Effect::SetStyle { style, .. } => Message::StyleSet(result_for(mode, || *style)),
        Effect::Read(Read::Passage(..)) => Message::Passage(result_for(mode, || Some(practice::passage()))),
        Effect::Practise { .. } => Message::Practised(result_for(mode, practice::question)),
        Effect::AnswerPractice { answer, .. } => {
            Message::PracticeAnswered(result_for(mode, || practice::answer_response(answer)))
        }
        Effect::SaveReceipt { .. } => Message::ReceiptKept(result_for(mode, || "/state/receipts/hw2-3.receipt".into())),
        Effect::Read(Read::Teams(..)) => Message::Teams(result_for(mode, teams)),
        Effect::SignUp { .. } => Message::SignedUp(result_for(mode, || ())),
        Effect::CancelUpload { .. } => Message::Withdrawn(result_for(mode, || ())),
        Effect::SaveLocalDraft(..)
        | Effect::WaitingAnswers { .. }
        | Effect::SaveLocalAnswer { .. }
        | Effect::LastHome { .. }
        | Effect::ForgetHome { .. }
        | Effect::Follow
        | Effect::Pause { .. }
        | Effect::ScanFiles(_) => return Vec::new(),
    };
    vec![message]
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
    Ok(v1::SaveDraftResponse { saved: Some(saved), conflicting_revision: None })
}

fn shared_messages(mode: ServerMode, effect: &shared::Effect) -> Vec<Message> {
    let message = match effect {
        shared::Effect::Account(effect) => shared::Message::Account(match effect {
            account::Effect::Connect { .. } => account::Message::Connected(result_for(mode, || ())),
            account::Effect::ChangePassword { .. } => account::Message::PasswordChanged(result_for(mode, || ())),
            account::Effect::ChooseTimeZone { zone } => {
                account::Message::TimeZoneChosen(result_for(mode, || zone.clone()))
            }
            account::Effect::SignOut => account::Message::SignOutFinished(result_for(mode, || ())),
            account::Effect::Tokens => account::Message::Tokens(result_for(mode, tokens)),
            account::Effect::RevokeToken { .. } => account::Message::Revoked(result_for(mode, || ())),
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
        shared::Effect::Material(effect) => shared::Message::Material(match effect {
            material::Effect::List { .. } => material::Message::Listed(result_for(mode, library)),
            material::Effect::Pages { first, count, .. } => {
                material::Message::Pages(result_for(mode, || pages(*first, *count)))
            }
            material::Effect::Picture(_) => material::Message::Picture(Err(Failure::local("the page is damaged"))),
            material::Effect::MarkOpened { .. } => material::Message::Opened(result_for(mode, || ())),
            material::Effect::Save { .. } => {
                material::Message::Saved(result_for(mode, || "/home/zoe/notes.pdf".into()))
            }
        }),
        shared::Effect::Calendar(effect) => shared::Message::Calendar(match effect {
            calendar::Effect::Dates { all } => calendar::Message::Dates(result_for(mode, || dates(*all))),
            calendar::Effect::Export { path, .. } => {
                calendar::Message::Exported(result_for(mode, || (path.clone(), 3)))
            }
        }),
        shared::Effect::Notifications(effect) => shared::Message::Notifications(match effect {
            notifications::Effect::List => notifications::Message::Listed(result_for(mode, sample_notifications)),
            notifications::Effect::Read { .. } | notifications::Effect::ReadAll => {
                notifications::Message::Marked(result_for(mode, || ()))
            }
        }),
        shared::Effect::Search(effect) => shared::Message::Search(match effect {
            search::Effect::Find { .. } => search::Message::Found(result_for(mode, search_results)),
            search::Effect::Material { course, page, .. } => search::Message::Material(result_for(mode, || {
                let material = library().materials.remove(0);
                Box::new(search::MaterialAtPage { course: course.clone(), material, page: *page })
            })),
        }),
        shared::Effect::Discussion(effect) => shared::Message::Discussion(match effect {
            discussion::Effect::Threads { .. } => discussion::Message::Threads(result_for(mode, threads)),
            discussion::Effect::Announcements { .. } => {
                discussion::Message::Announcements(result_for(mode, announcements))
            }
            discussion::Effect::Sections { .. } => discussion::Message::Sections(Ok(Vec::new())),
            discussion::Effect::Announcement { .. } => {
                discussion::Message::Announcement(result_for(mode, || announcements().remove(0)))
            }
            discussion::Effect::Thread { .. } => discussion::Message::Thread(result_for(mode, conversation)),
            discussion::Effect::Cited { .. } => discussion::Message::Cited(Err(Failure::local("it is gone"))),
            discussion::Effect::AskTutor { .. } => {
                discussion::Message::Tutor(discussion::TutorUpdate::Failed(Failure::local("no tutor is running")))
            }
            discussion::Effect::LoadDraft { .. }
            | discussion::Effect::SaveDraft { .. }
            | discussion::Effect::DeleteDraft { .. } => discussion::Message::DraftLoaded(None),
            discussion::Effect::MarkRead(_) => discussion::Message::Marked(result_for(mode, || ())),
            discussion::Effect::Change { .. } => {
                discussion::Message::Changed(result_for(mode, || ()).map(|()| discussion::ChangeResult::Deleted))
            }
        }),
    };
    vec![Message::Shared(message)]
}

/// Returns the response that starts a browser sign-in. Its URL has a realistic length.
pub fn browser_sign_in_response() -> v1::BeginSingleSignOnResponse {
    let url = format!("https://login.example.edu/authorize?client_id=lectern&state={}", "Zm9v".repeat(60));
    v1::BeginSingleSignOnResponse { url, provider_name: "Example University".into(), ..Default::default() }
}

/// Returns the grades, with the result of what-if scores.
fn grades_with(scores: &lectern_cli::grading::what_if::Scores) -> crate::model::Grades {
    let grades = grades();
    let projection = lectern_cli::grading::what_if::calculate(&grades.rows, &grades.groups, &grades.policy, scores);
    crate::model::Grades { what_if: Some((scores.clone(), projection)), ..grades }
}
