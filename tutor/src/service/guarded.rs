//! Fetches digests of the correct answers that the tutor must not reveal. The digests are requested with the tutor's
//! own account, or with the staff member's token in a preview.

use std::time::Duration;

use lectern_client::{Client, Reason, v1};
use lectern_proto::fingerprint::Fingerprint;
use tonic::{Code, Status};

use super::refusal::{from_cluster_error, from_tutor_account_error, internal_error, status};
use crate::rules::context::QuestionContext;

/// How often the tutor checks whether the student has started an exam. The check only runs while the tutor is
/// answering.
const EXAM_POLL_INTERVAL: Duration = Duration::from_secs(2);

/// The data that the leak check needs for one question.
pub(super) struct GuardedAnswers {
    /// Digests of the right answers that students may not see yet.
    pub fingerprint: Fingerprint,
    /// The slugs of the assignments whose text the student quotes.
    pub quoted: Vec<String>,
}

impl GuardedAnswers {
    /// Fetches the data that the leak check needs for `question`, using the tutor's own account. If the fetch fails,
    /// the question must not be answered.
    pub async fn read(tutor_client: &Client, question: &QuestionContext) -> Result<GuardedAnswers, Status> {
        let key = new_key()?;
        let request = v1::GuardAnswerRequest { key: key.to_vec(), ..request_for(question) };
        let response = tutor_client.call(request).await.map_err(|error| from_tutor_account_error(&error))?;
        GuardedAnswers::from_proto(key, response)
    }

    /// Fetches the data for a preview, which has no thread. `client` acts for the staff member.
    pub async fn read_for_preview(client: &Client, question: &QuestionContext) -> Result<GuardedAnswers, Status> {
        let key = new_key()?;
        let request = v1::GuardAnswerRequest {
            key: key.to_vec(),
            preview_text: question.text.clone(),
            preview_assignment: question.assignment.as_ref().map_or_default(|it| it.slug.clone()),
            ..request_for(question)
        };
        let response = client.call(request).await.map_err(|error| from_cluster_error(&error))?;
        GuardedAnswers::from_proto(key, response)
    }

    fn from_proto(key: [u8; 32], response: v1::GuardAnswerResponse) -> Result<GuardedAnswers, Status> {
        let fingerprint = Fingerprint::from_proto(key, &response.fingerprint.unwrap_or_default());
        let fingerprint = fingerprint.ok_or_else(|| {
            let message = "the server and the tutor do not understand each other; ask your instructor";
            status(Code::Internal, "INTERNAL", message)
        })?;
        Ok(GuardedAnswers { fingerprint, quoted: response.quoted })
    }
}

fn new_key() -> Result<[u8; 32], Status> {
    let mut key = [0; 32];
    getrandom::fill(&mut key).map_err(|error| internal_error(&error))?;
    Ok(key)
}

fn request_for(question: &QuestionContext) -> v1::GuardAnswerRequest {
    v1::GuardAnswerRequest { course: question.course.clone(), number: question.number, ..Default::default() }
}

/// Polls the cluster until the student starts an exam. The cluster then refuses the request, and this function returns
/// that refusal. Other errors are ignored, because they don't justify interrupting an answer.
pub(super) async fn wait_for_exam_start(tutor_client: &Client, question: &QuestionContext) -> Status {
    let request = request_for(question);
    loop {
        tokio::time::sleep(EXAM_POLL_INTERVAL).await;
        if let Err(error) = tutor_client.call(request.clone()).await
            && error.is_refused_for(Reason::ExamRunning)
        {
            return from_tutor_account_error(&error);
        }
    }
}
