//! Changes to many grades at once: imports and curves, and undoing them.

pub mod args;
mod choices;
pub mod command;
pub mod criteria;
pub mod grade_file;
pub mod keys;
mod preview;
pub mod screen;
#[cfg(test)]
pub mod tests;

use choices::Controls;
use grade_file::GradeImport;
use lectern_frontend::session::{All, Change, Error, Query, Result, Session};
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use lectern_proto::v1::score_write::Request;
use lectern_proto::v1::{self};
pub use preview::PreviewChange;

use crate::rule_change::ScoreReview;

/// A course's latest imports and curves, newest first.
pub type PastChanges = All<v1::ListGradeChangesRequest>;

/// An import, a curve or an undo. An undo without an id undoes the latest change.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct BulkChange {
    pub course: String,
    /// The assignment's slug, or empty for the whole course.
    pub assignment: String,
    /// The reason, for the audit trail.
    pub reason: String,
    /// What changes.
    pub import: GradeImport,
    /// The request that makes exactly the previewed changes. The server refuses it if the grades have changed since.
    pub planned: Option<v1::ChangeGradesRequest>,
}

impl BulkChange {
    /// Builds the request without a plan. Its `what` is `None` if there is nothing for it to change.
    fn request(&self) -> v1::ChangeGradesRequest {
        let mut request = v1::ChangeGradesRequest {
            course: self.course.clone(),
            assignment: self.assignment.clone(),
            what: self.import.what.clone(),
            reason: self.reason.clone(),
            ..Default::default()
        };
        if matches!(request.what, Some(What::Csv(_))) {
            self.import.choices.add_to(&mut request);
        }
        grade_file::add_excuses(&mut request, &self.import.excuses);
        request
    }

    /// Returns the request for [`BulkChange::planned`], and what would change.
    async fn plan(&self, session: &Session) -> Result<(v1::ChangeGradesRequest, v1::ChangeGradesResponse)> {
        let (request, response) = self.preview(session).await?;
        Ok((request, self.with_other_changes(response)))
    }

    /// Previews the request. Fails if an import needs a choice that the user hasn't made.
    async fn preview(&self, session: &Session) -> Result<(v1::ChangeGradesRequest, v1::ChangeGradesResponse)> {
        let (request, response) = plan_request(self.request(), session).await?;
        let controls = if session.screen().is_some() { Controls::Form } else { Controls::Options };
        self.import.choices.require_made(self.import.layout, &response.changes, controls)?;
        Ok((request, response))
    }

    /// Makes the change without a preview for the user. The response lists each changed grade.
    async fn plan_and_apply(&self, session: &Session) -> Result<v1::ChangeGradesResponse> {
        let request = self.request();
        let mut response = v1::ChangeGradesResponse::default();
        if request.what.is_some() {
            let mut previewed = None;
            let mut review = None;
            let prepare = async || {
                let (planned, preview) = self.preview(session).await?;
                previewed = Some(preview);
                // A subcommand's `call_once` goes past the session's reviewer.
                if session.screen().is_none() {
                    review = Some(ScoreReview::of(Request::ChangeGrades(planned.clone()), session).await?);
                }
                Ok(planned)
            };
            let done = session.call_once(&request, prepare).await?;
            let change_id = done.change_id.clone();
            if let Some(review) = review {
                review.warn(&change_id, session);
            }
            // If an earlier try already made the change, no preview was fetched, so use the final response.
            response = v1::ChangeGradesResponse { change_id, ..previewed.unwrap_or(done) };
        }
        criteria::apply(&self.import.criteria, &self.reason, session).await?;
        Ok(self.with_other_changes(response))
    }

    fn with_other_changes(&self, mut response: v1::ChangeGradesResponse) -> v1::ChangeGradesResponse {
        response.unchanged += self.import.unchanged;
        self.import.criteria.add_to(&mut response);
        response
    }
}

impl Change for BulkChange {
    type Output = v1::ChangeGradesResponse;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let Some(request) = &self.planned else { return self.plan_and_apply(session).await };
        ScoreReview::confirm_rows(&self.import.criteria.requests, &self.reason, session).await?;

        let response = match request.what {
            Some(_) => session.call(request.clone()).await?,
            None => v1::ChangeGradesResponse::default(),
        };
        criteria::apply(&self.import.criteria, &self.reason, session).await?;
        Ok(self.with_other_changes(response))
    }
}

/// Returns true if a rule leaves a score of 0 alone by default. A 0 usually marks a no-show or copying.
fn skips_zeros(how: Option<How>) -> bool {
    matches!(how, Some(How::Add(_) | How::Highest(_) | How::Mean(_)))
}

/// Previews a request, and returns it with the preview's plan.
async fn plan_request(
    mut request: v1::ChangeGradesRequest,
    session: &Session,
) -> Result<(v1::ChangeGradesRequest, v1::ChangeGradesResponse)> {
    match &mut request.what {
        None => return Ok((request, v1::ChangeGradesResponse::default())),
        Some(What::Undo(id)) if id.is_empty() => *id = latest_undoable_change(&request.course, session).await?,
        Some(_) => {}
    }
    let response = session.call(v1::ChangeGradesRequest { preview: true, ..request.clone() }).await?;
    request.plan.clone_from(&response.plan);
    Ok((request, response))
}

/// Returns the id of the latest change that hasn't been undone and isn't itself an undo.
async fn latest_undoable_change(course: &str, session: &Session) -> Result<String> {
    let changes = PastChanges::of(course).run(session).await?;
    let undoable =
        changes.into_iter().find(|change| change.undone_at_ms.is_none() && !change.what.starts_with("undone"));
    undoable
        .map(|change| change.change_id)
        .ok_or_else(|| Error::usage(format!("{course} has no import or curve to undo")))
}
