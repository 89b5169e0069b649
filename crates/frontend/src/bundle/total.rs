//! Proposes the total of a checker from the points of its tests.

use lectern_proto::v1::{self, TotalSource};

use crate::bundle::Bundle;
use crate::session::{Result, Session};
use crate::text;

impl Bundle {
    /// Makes the declared points the total of the checker that `request` sets. An existing checker keeps a total that
    /// didn't come from its tests. Returns a warning if the total may then be wrong.
    pub async fn propose_total(
        &self,
        request: &mut v1::SetCheckerRequest,
        session: &Session,
    ) -> Result<Option<String>> {
        let get = v1::GetCheckerRequest { course: request.course.clone(), assignment: request.assignment.clone() };
        let before = if request.base_version == 0 { None } else { session.call(get).await?.checker };
        let advice = "To change it, use `test set --total`.";

        // A total that this request changes is deliberate, even if the tests are worth more.
        if let Some(kept) = &before
            && kept.total_source() == TotalSource::Instructor
            && request.total.is_none_or(|total| total == kept.total)
            && let Some(maximum) = request.solution_max_score.or(self.declared_total)
            && maximum > kept.total
        {
            let maximum = text::with_points(maximum);
            let total = text::points(kept.total);
            return Ok(Some(format!(
                "The tests have {maximum}, but the total stays {total}, so correct work gets extra credit. {advice}"
            )));
        }
        if request.total.or(request.solution_max_score).is_some() {
            return Ok(None);
        }

        Ok(match (before.map(|it| (it.total_source(), it.total)), self.declared_total) {
            (None, declared) | (Some((TotalSource::Solution, _)), declared @ Some(_)) => {
                request.solution_max_score = declared;
                None
            }
            (Some((TotalSource::Solution, total)), None) => {
                Some(format!("The total stays {}, the maximum of the earlier tests. {advice}", text::points(total)))
            }
            (Some((TotalSource::Assignment, total)), Some(declared)) if declared != total => Some(format!(
                "The tests have {}, but the total is the assignment's points. {advice}",
                text::with_points(declared)
            )),
            _ => None,
        })
    }
}
