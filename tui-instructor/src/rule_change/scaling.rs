//! Decides what becomes of typed scores when an assignment's points change.

use lectern_client::{Code, Reason};
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1::rule_change::Request;

use super::Impact;

/// What becomes of typed scores when their assignment's points change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Scaling {
    /// The user is asked. If nobody can answer, the change is refused.
    #[default]
    Undecided,
    /// 8 of 10 becomes 16 of 20.
    Scale,
    /// 8 of 10 becomes 8 of 20.
    KeepPoints,
}

impl Scaling {
    /// Converts the options `--scale` and `--keep-points`.
    pub fn of(scale: bool, keep_points: bool) -> Self {
        match (scale, keep_points) {
            (true, _) => Self::Scale,
            (_, true) => Self::KeepPoints,
            _ => Self::Undecided,
        }
    }

    /// Names the options that decide about `count` typed scores.
    pub fn options(count: u32) -> String {
        let scores = text::count(count, "typed score", "typed scores");
        format!("New points affect {scores}. {REMEDY}.")
    }

    /// Returns the error for new points over `count` typed scores without a decision.
    pub fn refusal(count: u32) -> Error {
        let scores = text::count(count, "typed score", "typed scores");
        let message = format!("new points affect {scores}, so nothing was changed. {REMEDY}");
        Error::refused(Code::FailedPrecondition, Reason::NeedsChoice, message)
    }
}

const REMEDY: &str = "Add --scale to keep the percentages, or --keep-points to keep the numbers";

/// Returns the old and the new points, if `writes` is a single change of points that leaves typed scores to scale.
pub(super) async fn new_points(writes: &[Request], impact: &Impact, session: &Session) -> Result<Option<(i64, i64)>> {
    let ([Request::UpdateAssignment(update)], 1..) = (writes, impact.typed_scores) else { return Ok(None) };

    let target = AssignmentRef::new(&update.course, &update.assignment);
    let from = assignment::get(&target, session).await?.settings.unwrap_or_default().points_possible;
    let to = update.settings.as_ref().map_or(0, |settings| settings.points_possible);
    Ok((from > 0 && to > 0 && from != to).then_some((from, to)))
}
