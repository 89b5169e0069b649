//! The messages that effects send back.

use std::collections::BTreeSet;

use lectern_proto::v1;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared;

use crate::app::model::AssignmentRef;
use crate::drafts::LocalDraft;
use crate::quizzes::answers::PendingAnswer;
use crate::submit::sending::{PickedFiles, Progress, SubmitResult};

/// The results of the effects.
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "only a few messages exist at a time")]
pub enum Message {
    /// A message for the shared screens.
    Shared(shared::Message),
    /// The delay of an `Effect::Pause` has elapsed.
    Paused,
    /// The home screen's data from this machine's cache, if any.
    LastHome(Option<Box<v1::GetHomeResponse>>),
    /// The draft stored on this machine, if any.
    KeptDraft(Result<Option<LocalDraft>, Failure>),
    /// The server's draft, if there is one.
    ServerDraft(Result<Option<v1::DraftRevision>, Failure>),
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
    /// The progress of a submission.
    Progress(Progress),
    /// A submission has succeeded or failed.
    HandedIn {
        /// The assignment that the work was for.
        place: AssignmentRef,
        outcome: Result<SubmitResult, Failure>,
    },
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
}
