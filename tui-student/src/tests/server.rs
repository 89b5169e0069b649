//! A server for tests: it answers each effect at once, in one of four moods.

use std::collections::BTreeSet;

use lectern_proto::v1;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::{self, account, calendar, material, notifications, search, talk};

use super::world::{
    announcements, assignments, attempts, bare_settings, conversation, course, dates, draft, found, grades, happened,
    home, library, look, pages, regrades, revisions, submission, teams, threads, tokens, user,
};
use super::{NOW_MS, practice, quizzes};
use crate::effects::{Effect, HandedIn, Message, Queued, QueuedState, Read, Stored};
use crate::model::AssignmentRef;

/// The way in which it answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mood {
    /// Not at all.
    Silent,
    /// That there is nothing yet.
    Empty,
    /// With a course in full swing.
    Ready,
    /// That it cannot be reached.
    Failing,
}

/// All of them.
pub const MOODS: [Mood; 4] = [Mood::Silent, Mood::Empty, Mood::Ready, Mood::Failing];

/// Returns what an unreachable cluster leads to.
pub fn unreachable() -> Failure {
    Failure {
        message: "the cluster cannot be reached: 127.0.0.1:7600: connection refused".into(),
        advice: "check the address".into(),
        reason: "UNREACHABLE".into(),
        transient: true,
    }
}

/// Its messages to an effect; none where it stays under way.
pub fn answer(mood: Mood, effect: &Effect) -> Option<Vec<Message>> {
    // The disk of this machine works whatever the cluster does.
    match effect {
        Effect::KeepDraft(..) => return Some(vec![Message::Kept(Ok(()))]),
        Effect::WaitingAnswers { .. } => return Some(vec![Message::WaitingAnswers(Vec::new())]),
        Effect::LastHome { .. } => return Some(vec![Message::LastHome(None)]),
        Effect::KeepAnswer { .. } | Effect::ForgetHome { .. } | Effect::Follow => return Some(Vec::new()),
        Effect::Pause { .. } => return None,
        Effect::LookAt(_) => return Some(vec![Message::LookedAt(Ok(look()))]),
        _ => {}
    }
    if mood == Mood::Silent {
        return None;
    }
    Some(messages(mood, effect))
}

/// A value in a mood.
fn value<T: Default>(mood: Mood, full: impl FnOnce() -> T) -> Result<T, Failure> {
    match mood {
        Mood::Ready => Ok(full()),
        Mood::Empty => Ok(T::default()),
        Mood::Failing | Mood::Silent => Err(unreachable()),
    }
}

fn messages(mood: Mood, effect: &Effect) -> Vec<Message> {
    let message = match effect {
        Effect::Shared(effect) => return shared_messages(mood, effect),
        Effect::Home => Message::Home(value(mood, home).map(|home| v1::GetHomeResponse { now_ms: NOW_MS, ..home })),
        Effect::Read(Read::Course(_)) => Message::Course(value(mood, course)),
        Effect::Read(Read::Assignments(_)) => Message::Assignments(value(mood, assignments)),
        Effect::Read(Read::Assignment(place)) => {
            let found = assignments().into_iter().find(|it| it.slug == place.assignment).unwrap_or_default();
            let bare = v1::Assignment { settings: Some(bare_settings()), attachments: Vec::new(), ..found.clone() };
            let answer = match mood {
                Mood::Empty => Ok((bare, NOW_MS)),
                mood => value(mood, || (found, NOW_MS)),
            };
            Message::Assignment(answer)
        }
        Effect::Read(Read::Attempts(_)) => Message::Attempts(value(mood, attempts)),
        Effect::Read(Read::Check(..)) => Message::Check(value(mood, || None)),
        Effect::Read(Read::Grades(_)) => Message::Grades(value(mood, grades)),
        Effect::Read(Read::Regrades(_)) => Message::Regrades(value(mood, regrades)),
        Effect::OpenDraft { .. } => {
            return vec![Message::KeptDraft(Ok(None)), Message::ServerDraft(value(mood, || Some(draft())))];
        }
        Effect::Read(Read::DraftRevisions(_)) => Message::DraftRevisions(value(mood, revisions)),
        Effect::Read(Read::ServerDraft(_)) | Effect::OtherDraft(..) => {
            Message::ServerDraft(value(mood, || Some(draft())))
        }
        Effect::SaveDraft { text, base, .. } => Message::DraftSaved(saved(mood, text, *base)),
        Effect::HandIn(offer) => {
            let outcome = value(mood, submission).map(|made| HandedIn::Submission(Box::new(stored(made))));
            Message::HandedIn { place: offer.place.clone(), outcome }
        }
        Effect::SendQueued { .. } => Message::Queued(Ok(BTreeSet::new())),
        Effect::Read(Read::Outbox(_)) => Message::Outbox(value(mood, queued)),
        Effect::SendFromOutbox { place, .. } => {
            let outcome = value(mood, submission).map(|made| HandedIn::Submission(Box::new(stored(made))));
            Message::HandedIn { place: place.clone(), outcome }
        }
        Effect::WithdrawQueued { .. } => Message::QueuedWithdrawn(value(mood, || AssignmentRef::new("cs101", "hw2"))),
        Effect::Read(Read::SshKeys) => {
            Message::SshKeys(value(mood, || vec![v1::SshKey { name: "laptop".into(), ..Default::default() }]))
        }
        Effect::ChangeSshKeys { .. } => Message::SshKeysChanged(value(mood, || ())),
        Effect::Choose { attempt, .. } => Message::Chosen(value(mood, || chosen(*attempt))),
        Effect::Read(Read::Quiz(_)) => Message::Quiz(value(mood, quizzes::quiz)),
        Effect::StartQuiz { .. } => Message::QuizStarted(value(mood, || quizzes::begun(NOW_MS))),
        Effect::Read(Read::QuizAttempt(_, attempt)) => {
            Message::QuizAttempt(value(mood, || (quizzes::attempt(*attempt), NOW_MS)))
        }
        Effect::SaveAnswer { base, .. } => Message::AnswerSaved(value(mood, || quizzes::saved(*base))),
        Effect::FinishQuiz { attempt, .. } => Message::QuizFinished(value(mood, || quizzes::attempt(*attempt))),
        Effect::Read(Read::Mastery(_)) => Message::Mastery(value(mood, practice::topics)),
        Effect::Practise { .. } => Message::Practised(value(mood, practice::question)),
        Effect::AnswerPractice { answer, .. } => Message::PracticeAnswered(value(mood, || practice::answered(answer))),
        Effect::KeepReceipt { .. } => Message::ReceiptKept(value(mood, || "/state/receipts/hw2-3.receipt".into())),
        Effect::Read(Read::Teams(..)) => Message::Teams(value(mood, teams)),
        Effect::SignUp { .. } => Message::SignedUp(value(mood, || ())),
        Effect::Withdraw { .. } => Message::Withdrawn(value(mood, || ())),
        Effect::KeepDraft(..)
        | Effect::WaitingAnswers { .. }
        | Effect::KeepAnswer { .. }
        | Effect::LastHome { .. }
        | Effect::ForgetHome { .. }
        | Effect::Follow
        | Effect::Pause { .. }
        | Effect::LookAt(_) => return Vec::new(),
    };
    vec![message]
}

/// Returns what is stored of a submission, with its receipt.
pub fn stored(submission: v1::Submission) -> Stored {
    let counted = v1::Counted {
        attempt: submission.attempt,
        because: v1::CountsBecause::Latest.into(),
        ..v1::Counted::default()
    };
    Stored { submission, counted, receipt: Ok("/state/receipts/hw2-3.receipt".into()) }
}

/// Work that waits, and work that the server did not take.
fn queued() -> Vec<Queued> {
    let work = |id: &str, assignment: &str, standing| Queued {
        id: id.into(),
        place: AssignmentRef::new("cs101", assignment),
        contents: vec!["sort.py".into()],
        since_ms: NOW_MS,
        standing,
    };
    let refused = QueuedState::Refused("`hw1` closed on Monday".into());
    vec![work("a1", "hw2", QueuedState::Waits), work("b2", "hw1", refused), work("c3", "hw3", QueuedState::Others)]
}

fn chosen(attempt: u32) -> v1::Counted {
    v1::Counted { attempt, because: v1::CountsBecause::Chosen.into(), chosen_at_ms: Some(NOW_MS), ..Default::default() }
}

fn saved(mood: Mood, text: &str, base: u64) -> Result<v1::SaveDraftResponse, Failure> {
    if mood == Mood::Failing {
        return Err(Failure { reason: "WRONG_STATE".into(), ..Failure::local("the course is completed") });
    }
    let saved = v1::DraftRevision { revision: base + 1, text_bytes: text.len() as u64, ..Default::default() };
    Ok(v1::SaveDraftResponse { saved: Some(saved), conflicting_revision: None })
}

fn shared_messages(mood: Mood, effect: &shared::Effect) -> Vec<Message> {
    let message = match effect {
        shared::Effect::Account(effect) => shared::Message::Account(match effect {
            account::Effect::Connect { .. } => account::Message::Connected(value(mood, || ())),
            account::Effect::ChangePassword { .. } => account::Message::PasswordChanged(value(mood, || ())),
            account::Effect::ChooseTimeZone { zone } => account::Message::TimeZoneChosen(value(mood, || zone.clone())),
            account::Effect::SignOut => account::Message::Left(value(mood, || ())),
            account::Effect::Tokens => account::Message::Tokens(value(mood, tokens)),
            account::Effect::RevokeToken { .. } => account::Message::Revoked(value(mood, || ())),
            account::Effect::Join { .. } => account::Message::Joined(value(mood, || v1::JoinCourseResponse {
                course_slug: "ph110".into(),
                course_title: "Mechanics".into(),
                course_state: v1::CourseState::Available.into(),
                section: String::new(),
            })),
            account::Effect::Answer { accept, .. } => {
                let state = if *accept { v1::EnrollmentState::Active } else { v1::EnrollmentState::Deleted };
                account::Message::Answered(value(mood, || ()).map(|()| state))
            }
            account::Effect::BeginInBrowser => match value(mood, begun_in_browser) {
                Ok(begun) => account::Message::BegunInBrowser(begun),
                Err(failure) => account::Message::SignedIn(Err(failure)),
            },
            account::Effect::SignIn { .. }
            | account::Effect::FinishInBrowser { .. }
            | account::Effect::Activate { .. } => {
                account::Message::SignedIn(value(mood, user).map(|user| account::SignedIn { user, not_kept: None }))
            }
        }),
        shared::Effect::Material(effect) => shared::Message::Material(match effect {
            material::Effect::List { .. } => material::Message::Listed(value(mood, library)),
            material::Effect::Pages { first, count, .. } => {
                material::Message::Pages(value(mood, || pages(*first, *count)))
            }
            material::Effect::MarkOpened { .. } => material::Message::Opened(value(mood, || ())),
            material::Effect::Save { .. } => material::Message::Saved(value(mood, || "/home/zoe/notes.pdf".into())),
        }),
        shared::Effect::Calendar(effect) => shared::Message::Calendar(match effect {
            calendar::Effect::Dates { all } => calendar::Message::Dates(value(mood, || dates(*all))),
            calendar::Effect::Export { path, .. } => calendar::Message::Exported(value(mood, || (path.clone(), 3))),
        }),
        shared::Effect::News(effect) => shared::Message::News(match effect {
            notifications::Effect::List => notifications::Message::Listed(value(mood, happened)),
            notifications::Effect::Read { .. } | notifications::Effect::ReadAll => {
                notifications::Message::Marked(value(mood, || ()))
            }
        }),
        shared::Effect::Search(effect) => shared::Message::Search(match effect {
            search::Effect::Find { .. } => search::Message::Found(value(mood, found)),
            search::Effect::Material { course, page, .. } => search::Message::Material(value(mood, || {
                let material = library().materials.remove(0);
                Box::new(search::Opened { course: course.clone(), material, page: *page })
            })),
        }),
        shared::Effect::Talk(effect) => shared::Message::Talk(match effect {
            talk::Effect::Threads { .. } => talk::Message::Threads(value(mood, threads)),
            talk::Effect::Announcements { .. } => talk::Message::Announcements(value(mood, announcements)),
            talk::Effect::Announcement { .. } => talk::Message::Announcement(value(mood, || announcements().remove(0))),
            talk::Effect::Thread { .. } => talk::Message::Thread(value(mood, conversation)),
            talk::Effect::Cited { .. } => talk::Message::Cited(Err(Failure::local("it is gone"))),
            talk::Effect::AskTutor { .. } => {
                talk::Message::Tutor(talk::News::Failed(Failure::local("no tutor is running")))
            }
            talk::Effect::Recall { .. } | talk::Effect::Keep { .. } | talk::Effect::Forget { .. } => {
                talk::Message::Recalled(None)
            }
            talk::Effect::MarkRead(_) => talk::Message::Marked(value(mood, || ())),
            talk::Effect::Change { .. } => talk::Message::Changed(value(mood, || ()).map(|()| talk::Made::Deleted)),
        }),
    };
    vec![Message::Shared(message)]
}

/// Returns a sign-in with a link of the usual length.
pub fn begun_in_browser() -> v1::BeginSingleSignOnResponse {
    let url = format!("https://login.example.edu/authorize?client_id=lectern&state={}", "Zm9v".repeat(60));
    v1::BeginSingleSignOnResponse { url, provider_name: "Example University".into(), ..Default::default() }
}
