//! Reviews every request that can change grades, whichever screen or subcommand sends it.

use std::any::Any;

use lectern_client::AnyResponse;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::{Error, Result, Review, Session};
use lectern_proto::v1::rule_change::Request;
use lectern_proto::v1::{self, RerunAction};

use super::command::{cancelled, confirm, finish, preview_for_warning};
use super::{ConsentArgs, Plan, Scaling, scores, undo, writes};

/// Takes over the call if `request` can change grades. This is the [reviewer](lectern_frontend::session::Reviewer) of all the
/// program's sessions.
pub fn intercept<'a>(request: &dyn Any, session: &'a Session) -> Option<Review<'a>> {
    if let Some(write) = scores::recognize(request) {
        return Some(Box::pin(scores::review_and_send(write, session)));
    }
    // The screen of a rerun lists its effects itself, and so does the subcommand that applies one.
    if let Some(rerun) = request.downcast_ref::<v1::RerunChecksRequest>()
        && rerun.action() == RerunAction::Undo
        && session.screen().is_none()
    {
        return Some(Box::pin(review_and_send(Request::RerunChecks(rerun.clone()), session)));
    }

    let write = writes::recognize(request)?;
    Some(Box::pin(review_and_send(write, session)))
}

async fn review_and_send(write: Request, session: &Session) -> Result<AnyResponse> {
    let plan = if session.screen().is_some() { ask(&write, session).await? } else { warning(&write, session).await? };

    let completed = plan.complete(&[write]);
    let response = session.call_unreviewed(&writes::encode(&completed[0])).await?;

    finish(&completed, &plan, session);
    Ok(response)
}

/// Asks the user of a screen to confirm the write, if it changes grades.
async fn ask(write: &Request, session: &Session) -> Result<Plan> {
    let lower = writes::may_lower(write);
    if is_for_draft(write, session).await? {
        return Ok(Plan { lower, ..Plan::default() });
    }

    let consent = ConsentArgs { lower, ..ConsentArgs::default() };
    confirm(std::slice::from_ref(write), consent, Scaling::Undecided, session).await?.ok_or_else(cancelled)
}

/// Finds the effect that a subcommand warns about. It doesn't ask, because it has no `--yes` for scripts.
async fn warning(write: &Request, session: &Session) -> Result<Plan> {
    let plan = Plan { lower: writes::may_lower(write), ..Plan::default() };
    if is_for_draft(write, session).await? {
        return Ok(plan);
    }

    let writes = std::slice::from_ref(write);
    let impact = preview_for_warning(writes, plan.lower, session).await?;
    let undo = undo::advice(writes, impact.as_ref(), session).await;
    Ok(Plan { impact: impact.filter(|it| it.needs_warning() || it.is_caused_by(writes)), undo, ..plan })
}

/// Returns true if the write concerns only an unpublished assignment. Copying assignments takes many such writes, and
/// each preview would read every student's grades.
async fn is_for_draft(write: &Request, session: &Session) -> Result<bool> {
    let Some(target) = writes::published_only(write) else { return Ok(false) };
    let is_draft = async {
        match assignment::get(&target, session).await {
            Ok(found) => Ok(found.settings.is_some_and(|settings| !settings.published)),
            Err(error @ Error::Unreachable { .. }) => Err(error),
            // The preview or the write reports the refusal.
            Err(_) => Ok(false),
        }
    };
    session.once(format!("is a draft {write:?}"), is_draft).await
}
