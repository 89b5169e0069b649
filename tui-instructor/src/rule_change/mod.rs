//! Shows how a change to the grading rules affects grades. Asks the user before lowering posted grades, which students
//! can already see.
//!
//! The session passes every request to [`intercept`], which reviews the kinds that `writes.rs` lists. A subcommand with
//! options such as `--lower` calls [`apply`] instead. Both use [`review`], where subcommands and screens differ only in
//! how they prompt the user (see [`User`]).
//! Writes that give scores take the same way, and `scores/` reviews them.

pub mod args;
pub mod command;
mod impact;
mod intercept;
pub mod keys;
mod question;
mod review;
mod scaling;
mod scores;
pub mod screen;
mod undo;
mod writes;

pub use args::{ConsentArgs, ImportArgs};
pub use command::{apply, apply_all, cancelled, confirm_import, send_as_is, user};
pub use impact::{Impact, preview};
pub use intercept::intercept;
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1::rule_change::Request;
pub use question::{Answer, Prompt, Question, User};
pub use scaling::Scaling;
pub use scores::ScoreReview;
pub use writes::{RuleWrite, course};

/// The effects on grades that the user approved in advance, through command-line options.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Consent {
    /// Whether the change may lower grades that students can already see.
    pub lower: bool,
    /// What becomes of typed scores if an assignment's points change.
    pub scaling: Scaling,
}

/// The user's decisions on how to apply a change to the grading rules.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plan {
    /// Whether the change may lower grades that students can already see.
    pub lower: bool,
    /// What becomes of typed scores. `None` unless an assignment that has some gets new points.
    pub scaling: Option<Scaling>,
    /// The effect on grades. `None` if there was no preview.
    pub impact: Option<Impact>,
    /// Whether the user has seen and confirmed the effect on grades.
    pub is_confirmed: bool,
    /// How to bring back the scores that fall or stop counting.
    pub undo: Vec<String>,
}

impl Plan {
    /// Returns the writes with the user's decisions filled in.
    fn complete(&self, writes: &[Request]) -> Vec<Request> {
        let mut completed: Vec<Request> = writes.iter().map(|write| writes::with_lower(write, self.lower)).collect();
        if let [Request::UpdateAssignment(update)] = &mut completed[..] {
            update.scale_scores |= self.scaling == Some(Scaling::Scale);
        }
        completed
    }
}

/// Previews how the writes affect grades, and asks the user to confirm them. Returns `None` if the user cancels.
///
/// Asks nothing if no grade changes.
pub async fn review(writes: &[Request], consent: Consent, user: &User<'_>, session: &Session) -> Result<Option<Plan>> {
    let mut plan = Plan { lower: consent.lower, ..Plan::default() };
    let mut impact = preview(writes, consent.lower, session).await?;
    let mut writes = writes.to_vec();

    if let Some((from, to)) = scaling::new_points(&writes, &impact, session).await? {
        plan.scaling = Some(consent.scaling);
        if consent.scaling == Scaling::Undecided && user.is_present() {
            plan.scaling = match user.ask(Question::scale(impact.typed_scores, from, to)).await? {
                Answer::Cancel => return Ok(None),
                Answer::No => Some(Scaling::KeepPoints),
                Answer::Yes => Some(Scaling::Scale),
            };
        }
        if plan.scaling == Some(Scaling::Scale) {
            writes = plan.complete(&writes);
            impact = preview(&writes, consent.lower, session).await?;
        }
    }

    if user.is_present() && !impact.is_empty() {
        // Unless lowering is allowed, a posted grade keeps its score and the preview only reports it as frozen. Preview
        // again with lowering allowed, to find out which of the frozen grades would fall.
        let lowered =
            if impact.frozen > 0 && !consent.lower { Some(preview(&writes, true, session).await?) } else { None };
        if let Some(lowered) = lowered.filter(|lowered| lowered.posted_down > impact.posted_down) {
            match user.ask(Question::lower(lowered.posted_down - impact.posted_down, lowered.clone())).await? {
                Answer::Cancel => return Ok(None),
                Answer::No => {}
                Answer::Yes => (plan.lower, impact) = (true, lowered),
            }
            plan.is_confirmed = true;
        } else if needs_confirmation(&impact, &writes, user) {
            if user.ask(Question::save(impact.clone())).await? != Answer::Yes {
                return Ok(None);
            }
            plan.is_confirmed = true;
        }
    }
    Ok(Some(Plan { impact: Some(impact), ..plan }))
}

/// Returns true if `user` must confirm writes that lower no posted score.
fn needs_confirmation(impact: &Impact, writes: &[Request], user: &User<'_>) -> bool {
    // Scripts run at terminals too, and a change of percentages alone must not stop them.
    let counts_percentages = matches!(user, User::Screen(_));
    let hides_scores = counts_percentages && !impact.warnings.is_empty();
    hides_scores || impact.is_caused_by(writes) && (counts_percentages || impact.changes_scores() || impact.letters > 0)
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1;
    use lectern_tui_kit::program::{Feed, Reply};
    use lectern_tui_kit::remote::RequestId;

    use super::*;

    #[test]
    fn only_a_screen_asks_about_percentages_alone() {
        let total = v1::TotalChange { before: Some(8750), ..Default::default() };
        let impact = Impact { total_changes: vec![total], ..Impact::default() };
        let writes = [v1::CreateAssignmentGroupRequest::default().to_request()];
        let reply = Reply::new(None, RequestId::default(), Feed::new().0);

        assert!(needs_confirmation(&impact, &writes, &User::Screen(&reply)));
        assert!(!needs_confirmation(&impact, &writes, &User::Terminal));
        assert!(!needs_confirmation(&Impact::default(), &writes, &User::Screen(&reply)));
    }
}
