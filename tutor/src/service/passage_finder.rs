//! Finds the passage that explains a practice question.

use std::time::Instant;

use lectern_client::{ClientError, Secret, v1};
use lectern_frontend::session::pages::PAGE_SIZE;
use tokio::sync::Semaphore;
use tonic::{Code, Status};

use super::compose;
use super::question::Shared;
use super::quoting::best_extract;
use super::refusal::{from_cluster_error, from_indexing_error, off, status};
use crate::answer::policy::Off;
use crate::model::budget::truncate;
use crate::passages::material_index::{Assignments, CourseListing};

const MAX_TEXT_BYTES: usize = 2_000;
/// Limits how many `FindPassage` searches run at once. Unlike questions to the tutor, they aren't queued and don't
/// count against a quota.
static SEARCHES: Semaphore = Semaphore::const_new(16);

/// Handles a `FindPassage` call. Searches only the materials, and only those that the caller may read.
pub(super) async fn run(
    shared: &Shared,
    request: v1::FindPassageRequest,
    token: Secret,
) -> Result<v1::FindPassageResponse, Status> {
    let client = shared.tutor_client.on_behalf_of(token);
    let refused = |error: ClientError| from_cluster_error(&error);
    let course = client.call(v1::GetCourseRequest { course: request.course }).await.map_err(refused)?;
    let course = course.course.unwrap_or_default();
    // Only students may search. The search index is updated from the materials that the caller can see, so a call by a
    // staff member would add unreleased materials to it.
    if course.my_type() != v1::EnrollmentType::Student {
        return Err(status(Code::PermissionDenied, "WRONG_ROLE", "only a course's students can search with the tutor"));
    }
    if course.tutor_mode() == v1::TutorMode::Off || shared.config.off.contains(&course.slug) {
        return Err(off(Off::ForCourse));
    }
    let _permit =
        SEARCHES.try_acquire().map_err(|_| status(Code::ResourceExhausted, "BUSY", "the tutor is busy; try again"))?;
    let started = Instant::now();
    let list = v1::ListMaterialsRequest { course: course.slug.clone(), page_size: PAGE_SIZE, ..Default::default() };
    let first = client.call(list).await.map_err(refused)?;
    let listing = CourseListing::read(&client, &course.slug, started, first, Vec::new()).await.map_err(refused)?;
    let searchable = shared.material_index.sync(&client, &course.slug, listing).await.map_err(from_indexing_error)?;
    let questions = vec![truncate(&request.text, MAX_TEXT_BYTES).0.to_owned()];
    let found = searchable.search(questions, Assignments::Excluded).await.map_err(from_indexing_error)?;
    let excerpt = best_extract(&found)
        .map(|text| v1::Excerpt { text, ..compose::excerpt(&found.ranking.passages[0], &found.materials) });
    Ok(v1::FindPassageResponse { excerpt })
}
