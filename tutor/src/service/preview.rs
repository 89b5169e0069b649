//! Lets a staff member ask as an imaginary student. The question takes the same path as a real one.

use lectern_client::{Client, v1};
use tonic::{Code, Status};

use super::asker::fetch_assignment;
use super::refusal::{from_cluster_error, status};

const MAX_QUESTION_BYTES: usize = 32 * 1024;

/// Adds the thread, the assignment and the level of the imaginary student to `prepared`.
pub(super) async fn imagine_student(
    client: &Client,
    question: &v1::PreviewQuestion,
    prepared: &mut v1::PrepareAnswerResponse,
) -> Result<(), Status> {
    if question.text.trim().is_empty() || question.text.len() > MAX_QUESTION_BYTES {
        return Err(status(Code::InvalidArgument, "INVALID_ARGUMENT", "write a question of at most 32 KiB"));
    }

    let course_slug = prepared.course.as_ref().map_or_default(|course| course.slug.clone());
    if !question.assignment.is_empty() {
        let assignment = fetch_assignment(client, &course_slug, &question.assignment).await;
        prepared.assignment = assignment.map_err(|error| from_cluster_error(&error))?;
    }

    let caller = client.call(v1::WhoAmIRequest {}).await.map_err(|error| from_cluster_error(&error))?;
    let author = caller.user.map(|user| v1::PersonRef { user_id: user.user_id, ..Default::default() });
    prepared.thread = Some(v1::GetThreadResponse {
        thread: Some(v1::Thread { course_slug, author, ..Default::default() }),
        messages: vec![v1::ThreadMessage { number: 1, body: question.text.clone(), ..Default::default() }],
        ..Default::default()
    });
    prepared.mastery = Some(v1::ListMasteryResponse { overall_style: question.style, ..Default::default() });
    // An instructor can try the tutor before turning it on.
    prepared.set_tutor_mode(v1::TutorMode::On);
    Ok(())
}
