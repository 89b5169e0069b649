//! Saves quiz answers on this machine until the cluster confirms them. There is one file per attempt.

use std::collections::BTreeMap;
use std::path::PathBuf;

use lectern_client::{Reason, new_key};
use lectern_frontend::features::coursework::local_drafts;
use lectern_frontend::session::Session;
use lectern_proto::v1::Answer;
use lectern_tui_kit::remote::Failure;
use serde::{Deserialize, Serialize};

use crate::app::model::AssignmentRef;

/// One user's attempt at a quiz.
#[derive(Clone, Debug, PartialEq)]
pub struct AttemptRef {
    pub username: String,
    pub quiz: AssignmentRef,
    pub number: u32,
}

/// A request to save one quiz answer on the cluster.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AnswerRequest {
    /// The idempotency key, which retries reuse.
    pub key: String,
    pub number: u32,
    #[serde(with = "written")]
    pub answer: Answer,
    /// The revision of the stored answer that this one replaces.
    pub base: u64,
}

/// The unconfirmed answers to one question.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PendingAnswer {
    /// The request in flight. The cluster may already have applied it.
    pub sent: AnswerRequest,
    /// The student's latest answer. If this answer differs from the one in `sent`, this answer is sent next.
    #[serde(with = "written")]
    pub last: Answer,
}

/// Serializes an `Answer` as a `(chosen, text)` tuple.
mod written {
    use lectern_proto::v1::Answer;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    pub fn serialize<S: Serializer>(answer: &Answer, to: S) -> Result<S::Ok, S::Error> {
        (&answer.chosen, &answer.text).serialize(to)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Answer, D::Error> {
        let (chosen, text) = <(Vec<u32>, String)>::deserialize(from)?;
        Ok(Answer { chosen, text })
    }
}

/// Pending answers by question number.
type LocalAnswers = BTreeMap<u32, PendingAnswer>;

/// Returns the path of the file that holds an attempt's pending answers.
pub fn file(session: &Session, attempt: &AttemptRef) -> PathBuf {
    let AttemptRef { username, quiz, number } = attempt;
    local_drafts::file(session, username, "answers", &format!("{}\n{}\n{number}", quiz.course, quiz.assignment))
}

/// Returns the pending answers saved in `file`.
pub async fn read(file: PathBuf) -> Vec<PendingAnswer> {
    let saved: LocalAnswers = local_drafts::read(file).await;
    saved.into_values().collect()
}

/// Saves a pending answer, replacing any earlier one for the same question.
pub async fn save(file: PathBuf, pending: PendingAnswer) {
    // If the disk is full, this write fails, and an unconfirmed answer is lost when the program exits. The student
    // isn't misled, because the screen shows an answer as saved only once the cluster has confirmed it.
    local_drafts::change(file, move |saved: &mut LocalAnswers| drop(saved.insert(pending.sent.number, pending))).await;
}

/// Records the cluster's response to the request with this key.
///
/// Removes the pending answer, unless a retry could still succeed or a newer answer remains to be sent.
pub async fn record_response(file: PathBuf, key: String, response: Result<(), Failure>) {
    let is_final =
        |failure: &Failure| failure.has_reason(Reason::StaleRevision) || failure.has_reason(Reason::AttemptOver);
    let change = move |saved: &mut LocalAnswers| match response {
        Ok(()) => saved.retain(|_, it| it.sent.key != key || it.last != it.sent.answer),
        Err(failure) if is_final(&failure) => saved.retain(|_, it| it.sent.key != key),
        // The cluster would repeat its refusal for the same key, so the retry needs a new key.
        Err(_) => {
            for refused in saved.values_mut().filter(|it| it.sent.key == key) {
                refused.sent.key = new_key();
            }
        }
    };
    local_drafts::change(file, change).await;
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chosen(option: u32) -> Answer {
        Answer { chosen: vec![option], text: String::new() }
    }

    /// Builds a pending answer with option `sent` in flight and option `last` as the latest choice.
    fn pending(key: &str, sent: u32, last: u32) -> PendingAnswer {
        PendingAnswer {
            sent: AnswerRequest { key: key.into(), number: 1, answer: chosen(sent), base: 0 },
            last: chosen(last),
        }
    }

    fn refusal(reason: &str) -> Result<(), Failure> {
        Err(Failure { reason: reason.into(), ..Failure::local("no") })
    }

    #[tokio::test]
    async fn answer_stays_pending_until_latest_is_confirmed() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("attempt.json");
        for it in [pending("A", 1, 1), pending("A", 1, 2)] {
            save(file.clone(), it.clone()).await;
            assert_eq!(read(file.clone()).await, [it], "the answer is persisted");
        }
        record_response(file.clone(), "A".into(), Ok(())).await;
        assert_eq!(read(file.clone()).await, [pending("A", 1, 2)], "the newer answer is still pending");
        save(file.clone(), pending("B", 2, 2)).await;
        record_response(file.clone(), "A".into(), Ok(())).await;
        assert_eq!(read(file.clone()).await, [pending("B", 2, 2)]);
        record_response(file.clone(), "B".into(), Ok(())).await;
        assert!(!file.exists());
    }

    #[tokio::test]
    async fn refused_answer_stays_pending_while_retryable() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("attempt.json");
        save(file.clone(), pending("A", 1, 2)).await;
        record_response(file.clone(), "A".into(), refusal("NOT_SIGNED_IN")).await;
        let saved = read(file.clone()).await;
        assert_eq!((saved.len(), &saved[0].last), (1, &chosen(2)));
        let key = saved[0].sent.key.clone();
        assert_ne!(key, "A", "the answer gets a new idempotency key");
        record_response(file.clone(), key, refusal("STALE_REVISION")).await;
        assert!(!file.exists());
    }
}
