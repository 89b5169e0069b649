//! Tracks each answer that the student enters in a quiz attempt until the cluster has saved that answer.

use std::collections::BTreeMap;

use lectern_client::Reason;
use lectern_proto::v1::{self, Answer, QuizAttemptState};
use lectern_tui_kit::mutation::Mutation;
pub use lectern_tui_kit::quiz::{is_answered, is_complete, is_typed, pick_option};
use lectern_tui_kit::remote::{Failure, RequestId};

use crate::quizzes::answers::{AnswerRequest, PendingAnswer};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SaveState {
    Unanswered,
    /// The cluster has saved the answer.
    Saved,
    /// The answer is being sent to the cluster.
    Saving,
    /// The request to save the answer failed.
    Refused,
}

/// An answer that the student has entered but the cluster hasn't saved yet.
#[derive(Default)]
struct Given {
    answer: Answer,
    /// The save request. It holds the answer being sent and the revision that the answer replaces.
    sending: Mutation<(Answer, u64)>,
    sent: Option<Answer>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum SaveOutcome {
    /// The response doesn't belong to any pending request.
    Ignored,
    Saved,
    /// An answer was saved, but the student has changed it since. Holds the number of the question whose newer answer
    /// must be sent.
    NewerPending(u32),
    /// Another window answered the question first. Holds the question's number and the discarded local answer as text.
    Conflict(u32, String),
    /// The answer was not saved.
    Refused(Failure),
}

/// The answer sheet of a quiz attempt. Tracks unsaved answers, and sends at most one answer per question at a time.
#[derive(Default)]
pub struct Sheet {
    pending: BTreeMap<u32, Given>,
}

impl Sheet {
    /// Returns the answer to display: the unsaved answer if there is one, otherwise the saved answer.
    pub fn answer<'a>(&'a self, question: &'a v1::Question) -> Option<&'a Answer> {
        self.pending.get(&question.number).map(|pending| &pending.answer).or(question.answer.as_ref())
    }

    pub fn save_state(&self, question: &v1::Question) -> SaveState {
        match self.pending.get(&question.number) {
            Some(pending) if pending.sending.failure().is_some() && !pending.sending.is_under_way() => {
                SaveState::Refused
            }
            Some(_) => SaveState::Saving,
            None if is_answered(question.answer.as_ref()) => SaveState::Saved,
            None => SaveState::Unanswered,
        }
    }

    pub fn all_saved(&self) -> bool {
        self.pending.is_empty()
    }

    /// Records an answer and returns the save request to send. Returns `None` if the answer is unchanged, or if a
    /// request for this question is already in flight.
    pub fn set_answer(&mut self, question: &v1::Question, answer: Answer) -> Option<AnswerRequest> {
        if !self.pending.contains_key(&question.number) && question.answer.clone().unwrap_or_default() == answer {
            return None;
        }
        self.pending.entry(question.number).or_default().answer = answer;
        self.next_to_send(question)
    }

    /// Returns the save request for the question's unsaved answer. Returns `None` if there is no such answer, or if a
    /// request is already in flight.
    pub fn next_to_send(&mut self, question: &v1::Question) -> Option<AnswerRequest> {
        let pending = self.pending.get_mut(&question.number)?;
        if pending.sending.is_under_way() {
            return None;
        }
        let (answer, base) = (pending.answer.clone(), question.revision);
        let key = pending.sending.key(&(answer.clone(), base));
        pending.sent = Some(answer.clone());
        Some(AnswerRequest { key, number: question.number, answer, base })
    }

    /// Returns the answers that are waiting for an earlier answer to the same question to be saved. Each item holds the
    /// earlier answer's request id, the question's number and the waiting answer.
    pub fn queued_answers(&self) -> impl Iterator<Item = (RequestId, u32, &Answer)> {
        let waiting = self.pending.iter().filter(|(_, pending)| pending.sent.as_ref() != Some(&pending.answer));
        waiting.filter_map(|(number, pending)| Some((pending.sending.awaited()?, *number, &pending.answer)))
    }

    /// Returns the question's in-flight answer and its latest answer, so that both can be stored on disk. Returns
    /// `None` if no request is in flight.
    pub fn waiting(&self, number: u32) -> Option<PendingAnswer> {
        let pending = self.pending.get(&number).filter(|pending| pending.sending.is_under_way())?;
        let (key, (answer, base)) = pending.sending.sent()?.clone();
        Some(PendingAnswer { sent: AnswerRequest { key, number, answer, base }, last: pending.answer.clone() })
    }

    /// Restores an unsaved answer from disk, unless the student has answered the question again.
    ///
    /// Returns the save request to send. This request is identical to the original one, because the cluster may already
    /// have applied the original.
    pub fn restore(&mut self, stored: PendingAnswer) -> Option<AnswerRequest> {
        let PendingAnswer { sent, last } = stored;
        if self.pending.contains_key(&sent.number) {
            return None;
        }
        let mut pending = Given { answer: last, sent: Some(sent.answer.clone()), ..Given::default() };
        pending.sending.resume(sent.key.clone(), (sent.answer.clone(), sent.base));
        self.pending.insert(sent.number, pending);
        Some(sent)
    }

    pub fn retry_refused(&mut self, questions: &[v1::Question]) -> Vec<AnswerRequest> {
        let refused: Vec<_> =
            questions.iter().filter(|question| self.save_state(question) == SaveState::Refused).collect();
        refused.into_iter().filter_map(|question| self.next_to_send(question)).collect()
    }

    /// Records that `request` is saving the answer to question `number`.
    pub fn mark_sent(&mut self, number: u32, request: RequestId) {
        if let Some(pending) = self.pending.get_mut(&number) {
            pending.sending.start(request);
        }
    }

    /// Handles the response to a save request. On success, writes the saved answer into `questions`.
    pub fn finish(
        &mut self,
        request: RequestId,
        result: Result<v1::SaveAnswerResponse, Failure>,
        questions: &mut [v1::Question],
    ) -> SaveOutcome {
        let Some((number, pending)) = self.pending.iter_mut().find(|(_, pending)| pending.sending.awaits(request))
        else {
            return SaveOutcome::Ignored;
        };
        let number = *number;
        let Some(saved) = pending.sending.finish(request, result) else {
            let failure = pending.sending.failure().cloned().unwrap_or_else(|| Failure::local("not kept"));
            if failure.has_reason(Reason::StaleRevision) {
                let local_answer = format_answer(&pending.answer);
                self.pending.remove(&number);
                return SaveOutcome::Conflict(number, local_answer);
            }
            return SaveOutcome::Refused(failure);
        };
        let is_latest = pending.sent.as_ref() == Some(&pending.answer);
        if let Some(question) = questions.iter_mut().find(|question| question.number == number) {
            if question.revision > saved.revision {
                // The cluster had already saved this answer, and another window has since replaced it.
                let local_answer = format_answer(&pending.answer);
                self.pending.remove(&number);
                return if is_latest { SaveOutcome::Saved } else { SaveOutcome::Conflict(number, local_answer) };
            }
            question.answer.clone_from(&pending.sent);
            question.revision = saved.revision;
            question.saved_at_ms = Some(saved.saved_at_ms);
        }
        if is_latest {
            self.pending.remove(&number);
            return SaveOutcome::Saved;
        }
        SaveOutcome::NewerPending(number)
    }

    /// Discards all unsaved answers. Called when the attempt is over and they can no longer be saved.
    pub fn clear(&mut self) {
        self.pending.clear();
    }
}

/// Copies newer answers from `known` into a freshly loaded attempt. This is needed because an answer may have been
/// saved while the attempt was loading.
pub fn with_newer_answers(mut attempt: v1::QuizAttempt, known: &[v1::Question]) -> v1::QuizAttempt {
    for question in &mut attempt.questions {
        if let Some(newer) = known.iter().find(|it| it.number == question.number && it.revision > question.revision) {
            question.answer.clone_from(&newer.answer);
            (question.revision, question.saved_at_ms) = (newer.revision, newer.saved_at_ms);
        }
    }
    attempt
}

/// Returns true if the attempt is in progress and accepts answers.
pub fn is_open(attempt: &v1::QuizAttempt) -> bool {
    attempt.state() == QuizAttemptState::InProgress
}

pub fn format_answer(answer: &Answer) -> String {
    if answer.chosen.is_empty() {
        return if answer.text.is_empty() { "nothing".into() } else { answer.text.clone() };
    }
    answer.chosen.iter().map(u32::to_string).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::ItemKind;

    use super::*;

    fn question(kind: ItemKind) -> v1::Question {
        v1::Question { number: 1, kind: kind.into(), options: vec!["a".into(); 3], ..Default::default() }
    }

    fn chosen(numbers: &[u32]) -> Answer {
        Answer { chosen: numbers.to_vec(), text: String::new() }
    }

    fn saved(revision: u64) -> v1::SaveAnswerResponse {
        v1::SaveAnswerResponse { revision, saved_at_ms: 7, ..Default::default() }
    }

    #[test]
    fn effect_of_picking_an_option_depends_on_question_kind() {
        let (one, several, order) =
            (question(ItemKind::Choice), question(ItemKind::Choices), question(ItemKind::Ordering));
        assert_eq!(pick_option(&one, Some(&chosen(&[1])), 2), chosen(&[2]));
        assert_eq!(pick_option(&several, Some(&chosen(&[3])), 1), chosen(&[1, 3]));
        assert_eq!(pick_option(&several, Some(&chosen(&[1, 3])), 1), chosen(&[3]));
        assert_eq!(pick_option(&order, Some(&chosen(&[2])), 1), chosen(&[2, 1]));
        assert_eq!(pick_option(&order, Some(&chosen(&[2, 1, 3])), 1), chosen(&[2]));
        assert!(!is_complete(&order, &chosen(&[2])) && is_complete(&order, &chosen(&[2, 1, 3])));
    }

    #[test]
    fn new_answer_is_not_sent_until_earlier_save_finishes() {
        let mut questions = [question(ItemKind::Choice)];
        let mut sheet = Sheet::default();
        let first = sheet.set_answer(&questions[0], chosen(&[1])).unwrap();
        assert_eq!((first.base, sheet.save_state(&questions[0])), (0, SaveState::Saving));
        sheet.mark_sent(1, RequestId(1));
        assert_eq!(sheet.set_answer(&questions[0], chosen(&[2])), None);
        assert_eq!(sheet.finish(RequestId(1), Ok(saved(1)), &mut questions), SaveOutcome::NewerPending(1));
        let second = sheet.next_to_send(&questions[0]).unwrap();
        assert_eq!((second.base, &second.answer), (1, &chosen(&[2])));
        assert_ne!(second.key, first.key);
        sheet.mark_sent(1, RequestId(2));
        assert_eq!(sheet.finish(RequestId(2), Ok(saved(2)), &mut questions), SaveOutcome::Saved);
        assert_eq!((sheet.save_state(&questions[0]), sheet.all_saved()), (SaveState::Saved, true));
        assert_eq!(sheet.set_answer(&questions[0], chosen(&[2])), None, "nothing changed");
    }

    #[test]
    fn conflicting_answer_is_not_resent() {
        let mut questions = [question(ItemKind::Choice)];
        let mut sheet = Sheet::default();
        sheet.set_answer(&questions[0], chosen(&[1])).unwrap();
        sheet.mark_sent(1, RequestId(1));
        let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local("another window") };
        assert_eq!(sheet.finish(RequestId(1), Err(stale), &mut questions), SaveOutcome::Conflict(1, "1".into()));
        assert!(sheet.all_saved());
    }

    #[test]
    fn resent_answer_does_not_replace_newer_one() {
        for (last, outcome) in
            [(chosen(&[1]), SaveOutcome::Saved), (chosen(&[2]), SaveOutcome::Conflict(1, "2".into()))]
        {
            let mut questions =
                [v1::Question { answer: Some(chosen(&[3])), revision: 2, ..question(ItemKind::Choice) }];
            let mut sheet = Sheet::default();
            let sent = AnswerRequest { key: "01A".into(), number: 1, answer: chosen(&[1]), base: 0 };
            assert_eq!(sheet.restore(PendingAnswer { sent: sent.clone(), last }), Some(sent));
            sheet.mark_sent(1, RequestId(1));
            assert_eq!(sheet.finish(RequestId(1), Ok(saved(1)), &mut questions), outcome);
            assert_eq!((sheet.all_saved(), sheet.answer(&questions[0])), (true, Some(&chosen(&[3]))));
        }
    }
}
