//! Drafts quiz questions for the staff, based on a course material.
//!
//! Questions are generated one at a time, through the same queue as students' questions.

use std::sync::Arc;

use lectern_client::v1::{ItemContent, ItemKind, ItemOption};
use lectern_client::{Secret, cited_pages, v1};
use lectern_proto::POINT;
use lectern_search::{Chunk, chunks};
use tokio::sync::mpsc;
use tonic::{Code, Status};

use super::question::{Shared, describe_end};
use super::refusal::{denied, from_cluster_error, internal_error, refuse, status};
use crate::answer::Requester;
use crate::answer::draft;
use crate::model::stream::End;
use crate::passages::{material_index, material_text};

/// The maximum number of questions per request.
const MAX_QUESTIONS: u32 = 20;
const MAX_PASSAGE_BYTES: usize = 8 << 10;
/// How many passages to try for each requested question.
const TRIES_PER_QUESTION: usize = 3;

/// Sends drafted questions, or an error, to the caller.
pub(super) type DraftSender = mpsc::UnboundedSender<Result<v1::DraftedItem, Status>>;

/// Handles a `DraftItems` call. Sends each question to `out` as soon as it is ready. Errors are sent to `out` too.
pub(super) async fn run(shared: Arc<Shared>, request: v1::DraftItemsRequest, token: Secret, out: DraftSender) {
    let drafted = tokio::select! {
        drafted = draft(&shared, &request, token, &out) => drafted,
        () = out.closed() => Ok(()),
    };
    if let Err(refused) = drafted {
        refuse(&out, refused);
    }
}

async fn draft(
    shared: &Shared,
    request: &v1::DraftItemsRequest,
    token: Secret,
    out: &DraftSender,
) -> Result<(), Status> {
    let client = shared.tutor_client.on_behalf_of(token);
    let refused = |error| from_cluster_error(&error);
    if !(1..=MAX_QUESTIONS).contains(&request.count) {
        let message = format!("ask for 1 to {MAX_QUESTIONS} questions");
        return Err(status(Code::InvalidArgument, "INVALID_ARGUMENT", message));
    }
    if request.passage.len() > MAX_PASSAGE_BYTES {
        let message = format!("a passage may have at most {MAX_PASSAGE_BYTES} bytes");
        return Err(status(Code::InvalidArgument, "INVALID_ARGUMENT", message));
    }
    let course = client.call(v1::GetCourseRequest { course: request.course.clone() }).await.map_err(refused)?;
    let course = course.course.unwrap_or_default();
    if !matches!(course.my_type(), v1::EnrollmentType::Ta | v1::EnrollmentType::Instructor) {
        return Err(status(Code::PermissionDenied, "WRONG_ROLE", "only a course's staff can have questions drafted"));
    }
    let user = client.call(v1::WhoAmIRequest {}).await.map_err(refused)?.user.unwrap_or_default();
    let get = v1::GetMaterialRequest { course: course.slug.clone(), material: request.material.clone() };
    let material = client.call(get).await.map_err(refused)?.material.unwrap_or_default();

    // One person's hourly quota is too small for a whole course, so it applies to each material.
    let requester = format!("{}/{}", user.user_id, material.material_id);
    let asking = Requester { course: &course.slug, student: &requester };

    if !request.passage.is_empty() {
        let item =
            draft_question(shared, asking, &material.title, &request.passage, request).await?.ok_or_else(no_draft)?;
        // Sending only fails if the caller has left.
        let _ = out.send(Ok(v1::DraftedItem { item: Some(item), on_passage: true }));
        return Ok(());
    }

    let pages = material_text::fetch_pages(&client, &course.slug, &material).await.map_err(refused)?;
    let passages = chunks(&material_index::to_search_material(&course.slug, &material, &pages));
    if passages.is_empty() {
        let message = format!("{} has no text for a question", material.slug);
        return Err(status(Code::FailedPrecondition, "WRONG_TYPE", message));
    }
    let (mut drafted, wanted) = (0, request.count as usize);
    for chunk in pick_evenly(&passages, wanted * TRIES_PER_QUESTION) {
        if drafted == wanted {
            break;
        }
        if let Some(mut item) = draft_question(shared, asking, &chunk.title, &chunk.text(), request).await? {
            let mut pages: Vec<u32> = chunk.parts.iter().map(|part| part.page).collect();
            pages.dedup();
            item.feedback = format!("{} ({}, {})", item.feedback, material.title, cited_pages(&pages));

            drafted += 1;
            if out.send(Ok(v1::DraftedItem { item: Some(item), on_passage: false })).is_err() {
                return Ok(());
            }
        }
    }
    if drafted > 0 {
        return Ok(());
    }
    Err(no_draft())
}

fn no_draft() -> Status {
    let message = "the model wrote no usable question on this material; try again, or use a larger model";
    status(Code::Unavailable, "NO_DRAFT", message)
}

/// Picks up to `count` distinct passages, evenly spaced over the material.
fn pick_evenly(passages: &[Chunk], count: usize) -> Vec<&Chunk> {
    let count = count.min(passages.len());
    // Return every third picked passage first, then the picked passages in between. That way the questions cover the
    // whole material even if the caller stops early.
    let indexes: Vec<usize> = (0..count).map(|at| at * passages.len() / count).collect();
    let interleaved =
        (0..TRIES_PER_QUESTION).flat_map(|offset| indexes.iter().skip(offset).step_by(TRIES_PER_QUESTION));
    interleaved.map(|index| &passages[*index]).collect()
}

/// Asks the model for a question about one passage. Returns `None` if the model's reply is unusable.
async fn draft_question(
    shared: &Shared,
    asking: Requester<'_>,
    title: &str,
    text: &str,
    request: &v1::DraftItemsRequest,
) -> Result<Option<ItemContent>, Status> {
    let mut random = [0];
    getrandom::fill(&mut random).map_err(|error| internal_error(&error))?;
    let body = |model: &_| draft::request(model, title, text, request.difficulty);
    let no_model = |message: &str| status(Code::Unavailable, "NO_MODEL", message);
    let reply = match shared.tutor.generate(asking, body).await.map_err(denied)? {
        Ok(reply) => reply,
        // A small model may ramble about one passage, or reject that passage as too long, but still succeed with the
        // next one.
        Err(end @ (End::Length(_) | End::Refused(_))) => {
            tracing::info!("left out a drafted question: {}", describe_end(&end));
            return Ok(None);
        }
        Err(End::Busy(_)) => return Err(no_model("the language model is busy; try again in a few minutes")),
        Err(end) => {
            tracing::warn!("no question was drafted: {end:?}");
            return Err(no_model("the language model does not answer; is Ollama running?"));
        }
    };
    let draft = match draft::parse_reply(&reply, text) {
        Ok(draft) => draft,
        Err(unusable) => {
            tracing::info!("left out a drafted question: {unusable}");
            return Ok(None);
        }
    };
    Ok(Some(ItemContent {
        kind: ItemKind::Choice.into(),
        prompt: draft.question,
        options: options(draft.right, draft.wrong, usize::from(random[0])),
        topics: Some(request.topic.clone()).filter(|topic| !topic.is_empty()).into_iter().collect(),
        difficulty: if request.difficulty == 0 { 3 } else { request.difficulty },
        points: POINT,
        feedback: draft.why,
        ..ItemContent::default()
    }))
}

/// Builds the options, inserting the correct option at a position derived from `seed`. The position must vary, because
/// most quizzes show options in their stored order.
fn options(right: String, wrong: Vec<String>, seed: usize) -> Vec<ItemOption> {
    let option = |text, right| ItemOption { text, right, ..ItemOption::default() };
    let mut options: Vec<ItemOption> = wrong.into_iter().map(|text| option(text, false)).collect();
    options.insert(seed % (options.len() + 1), option(right, true));
    options
}

#[cfg(test)]
mod tests {
    use super::*;

    fn passages(count: u32) -> Vec<Chunk> {
        (0..count).map(|ordinal| Chunk { ordinal, section: 0, title: String::new(), parts: Vec::new() }).collect()
    }

    #[test]
    fn position_of_correct_option_varies() {
        let position = |position| {
            let options = options("yes".into(), ["no", "never", "not yet"].map(String::from).to_vec(), position);
            options.iter().position(|option| option.right)
        };
        assert_eq!([0, 1, 2, 3, 4].map(position), [Some(0), Some(1), Some(2), Some(3), Some(0)]);
    }

    #[test]
    fn picks_distinct_evenly_spaced_passages() {
        let all = passages(90);
        let mut taken: Vec<u32> = pick_evenly(&all, 9).into_iter().map(|chunk| chunk.ordinal).collect();
        assert_eq!(taken[..3], [0, 30, 60]);
        taken.sort_unstable();
        taken.dedup();
        assert_eq!(taken.len(), 9);
        assert_eq!(pick_evenly(&passages(2), 9).len(), 2);
    }
}
