//! Shows what a change of rules does to grades, and gets the user's consent before posted grades fall.
//!
//! Subcommands and screens share the steps in [`review`], and differ only in how they ask (see [`User`]). To preview
//! another write, add it to the list in `writes.rs`.

mod impact;
mod question;
mod writes;

use lectern_cli::args::AssignmentRef;
use lectern_cli::{Error, Result, Session, assignment, text};
use lectern_proto::v1::{self, change_grades_request::What, grade_rule::How, rule_change::Request};

pub use impact::{Impact, preview};
pub use question::{Answer, Prompt, Question, User};
pub use writes::{RuleWrite, course, in_change};

/// The feature level of version 0.3, which has previews, late rules, formulas and labels as final grades.
const GRADING_RULES_LEVEL: u32 = 10;

/// The consent that the user gave in advance, through command-line options.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Consent {
    /// Posted grades may fall.
    pub lower: bool,
    /// If an assignment's points change, the scores that graders typed are scaled to match.
    pub scale: bool,
}

/// How a change is to be made.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plan {
    /// Whether posted grades may fall.
    pub lower: bool,
    /// The write that scales typed scores. It is sent after the change.
    pub scaling: Option<v1::ChangeGradesRequest>,
    /// The assignment's previous points, if they change and the typed scores are not scaled to match.
    pub unscaled_from: Option<i64>,
    /// The effect on grades. `None` if there was no preview.
    pub impact: Option<Impact>,
    /// Whether the user has seen and confirmed the impact.
    pub is_confirmed: bool,
}

/// Previews the writes and asks the user. Returns `None` if the user cancels.
///
/// Asks nothing if no grade changes, or if the server is too old for previews.
pub async fn review(writes: &[Request], consent: Consent, user: &User<'_>, session: &Session) -> Result<Option<Plan>> {
    let mut plan = Plan { lower: consent.lower, ..Plan::default() };
    let Some(mut impact) = preview(writes, consent.lower, session).await? else { return Ok(Some(plan)) };
    let mut writes = writes.to_vec();

    if let Some((scaling, from, to)) = scaling(&writes, &impact, session).await? {
        let question = Question::scale(impact.typed_scores, from, to);
        match if consent.scale { Answer::Yes } else { user.ask(question).await? } {
            Answer::Cancel => return Ok(None),
            Answer::No => plan.unscaled_from = Some(from),
            Answer::Yes => {
                writes.push(Request::ChangeGrades(scaling.clone()));
                impact = preview(&writes, consent.lower, session).await?.unwrap_or(impact);
                plan.scaling = Some(scaling);
            }
        }
    }

    if user.is_present() && !impact.is_empty() {
        // Without consent, the preview only reports grades as frozen. Preview again with lowering allowed, to find out
        // which of them would fall.
        let lowered = if impact.frozen > 0 && !consent.lower { preview(&writes, true, session).await? } else { None };
        if let Some(lowered) = lowered.filter(|lowered| lowered.posted_down > impact.posted_down) {
            match user.ask(Question::lower(lowered.posted_down - impact.posted_down, lowered.clone())).await? {
                Answer::Cancel => return Ok(None),
                Answer::No => {}
                Answer::Yes => (plan.lower, impact) = (true, lowered),
            }
            plan.is_confirmed = true;
        } else if impact.changes_grades() {
            if user.ask(Question::save(impact.clone())).await? != Answer::Yes {
                return Ok(None);
            }
            plan.is_confirmed = true;
        }
    }
    Ok(Some(Plan { impact: Some(impact), ..plan }))
}

/// If the writes change the points of an assignment that has typed scores, returns the write that scales those scores,
/// the old points and the new points.
async fn scaling(
    writes: &[Request],
    impact: &Impact,
    session: &Session,
) -> Result<Option<(v1::ChangeGradesRequest, i64, i64)>> {
    let ([Request::UpdateAssignment(update)], 1..) = (writes, impact.typed_scores) else { return Ok(None) };
    let target = AssignmentRef { course: update.course.clone(), assignment: update.assignment.clone() };
    let from = assignment::get(&target, session).await?.settings.unwrap_or_default().points_possible;
    let to = update.settings.as_ref().map_or(0, |settings| settings.points_possible);
    let request = v1::ChangeGradesRequest {
        course: target.course,
        assignment: target.assignment,
        what: Some(What::Rule(v1::GradeRule { how: Some(How::ScaleFrom(from)), ..Default::default() })),
        reason: format!("the points changed from {} to {}", text::points(from), text::points(to)),
        ..Default::default()
    };
    Ok((from > 0 && to > 0 && from != to).then_some((request, from, to)))
}

/// Returns the writes that regrade quizzes by a question's corrected answer key.
pub fn regrades(update: &v1::UpdateItemRequest, response: &v1::UpdateItemResponse) -> Vec<v1::RegradeItemRequest> {
    let regrade = |quiz: &String| v1::RegradeItemRequest {
        course: update.course.clone(),
        assignment: quiz.clone(),
        regrade: Some(v1::ItemRegrade {
            item: update.number,
            rule: v1::RegradeRule::NewKey.into(),
            version: response.version,
            ..Default::default()
        }),
        reason: "the answer key was corrected".into(),
        ..Default::default()
    };
    response.old_key_quizzes.iter().map(regrade).collect()
}

/// Returns the error for a feature that needs a server of version 0.3.
pub fn old_server(feature: &str) -> Error {
    Error::usage(format!("{feature} needs a server of version 0.3; nothing was changed"))
}

/// Fails if the server is older than version 0.3. Such a server would silently ignore the fields that `feature` sets.
pub async fn require_new_server(feature: &str, session: &Session) -> Result<()> {
    if session.has_feature_level(GRADING_RULES_LEVEL).await? { Ok(()) } else { Err(old_server(feature)) }
}
