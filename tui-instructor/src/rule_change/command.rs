//! Shows how a change to the grading rules affects grades, and then sends the change. Also runs `grade recalculate`.
//!
//! Confirmation is only requested if the user is at a terminal. Notes go to standard error, so a subcommand's own
//! output stays the same.

use std::io::IsTerminal as _;

use lectern_client::{Call, Code, EncodedCall, Reason};
use lectern_frontend::session::args::ScopeArg;
use lectern_frontend::session::{Error, Result, Session, input, output};
use lectern_frontend::text;
use lectern_proto::v1;
use lectern_proto::v1::rule_change::Request;
use lectern_tui_kit::program::Reply;
use serde_json::json;

use crate::rule_change::args::{ConsentArgs, ImportArgs};
use crate::rule_change::{self, Consent, Impact, Plan, RuleWrite, Scaling, User, scaling, undo, writes};
use crate::ui::records;

/// Returns the error for a change that the user declined.
pub fn cancelled() -> Error {
    Error::refused(Code::Cancelled, Reason::Cancelled, "you cancelled the change")
}

/// Previews how a rule change affects grades, asks for confirmation if needed, and sends the request. Returns `None`
/// after a dry run or if the user cancels. In both cases, the outcome has already been printed. For a screen,
/// cancelling is an error.
pub async fn apply<Q: Call + RuleWrite>(
    request: Q,
    args: ConsentArgs,
    session: &Session,
) -> Result<Option<Q::Response>> {
    Ok(apply_all(vec![request], args, Scaling::Undecided, session).await?.and_then(|mut responses| responses.pop()))
}

/// Like [`apply`], for several writes to one course.
pub async fn apply_all<Q: Call + RuleWrite>(
    requests: Vec<Q>,
    args: ConsentArgs,
    scaling: Scaling,
    session: &Session,
) -> Result<Option<Vec<Q::Response>>> {
    let writes: Vec<Request> = requests.iter().map(RuleWrite::to_request).collect();
    let Some(plan) = Box::pin(confirm(&writes, args, scaling, session)).await? else { return Ok(None) };
    let mut responses = Vec::new();
    for write in plan.complete(&writes) {
        responses.push(session.call_unreviewed(&writes::encode(&write)).await?.into_message::<Q>());
    }
    finish(&writes, &plan, session);
    Ok(Some(responses))
}

/// Sends a write without the review that [`Session::call`] gives it. Its effect must have been shown already.
pub async fn send_as_is<Q: Call>(request: Q, session: &Session) -> Result<Q::Response> {
    Ok(session.call_unreviewed(&EncodedCall::new(&request)).await?.into_message::<Q>())
}

/// Prints the effect of the writes, which have been sent.
pub(super) fn finish(writes: &[Request], plan: &Plan, session: &Session) {
    if !session.is_json() || plan.impact.as_ref().is_some_and(Impact::needs_warning) {
        for note in notes(writes, plan) {
            session.note(&note);
        }
    }
}

/// Previews how an import affects grades, and asks for confirmation if needed. Records in `request` whether grades may
/// be lowered. Returns false if the user cancels.
pub async fn confirm_import(request: &mut impl RuleWrite, args: ImportArgs, session: &Session) -> Result<bool> {
    let writes = [request.to_request()];
    let consent = ConsentArgs { dry_run: false, lower: args.lower, yes: args.yes || args.preview };
    let Some(plan) = Box::pin(confirm(&writes, consent, Scaling::Undecided, session)).await? else { return Ok(false) };
    request.set_lower(plan.lower);
    if args.preview {
        note_impact(&writes[0], plan.impact, session);
    } else {
        for note in notes(&writes, &plan) {
            session.note(&note);
        }
    }
    Ok(true)
}

/// Shows how a write would affect grades, without asking for confirmation. For subcommands that have their own
/// confirmation prompt.
pub async fn show_impact(request: &impl RuleWrite, session: &Session) -> Result<()> {
    if !session.is_json() {
        let writes = [request.to_request()];
        note_impact(&writes[0], Some(rule_change::preview(&writes, false, session).await?), session);
    }
    Ok(())
}

fn note_impact(write: &Request, impact: Option<Impact>, session: &Session) {
    if let Some(impact) = impact.filter(|impact| !impact.is_empty()) {
        session.note(&format!("Grades in {}:\n{}", rule_change::course(write), impact.describe(usize::MAX)));
    }
}

/// Returns who answers the questions about a change.
pub fn user(args: ConsentArgs, session: &Session) -> User<'_> {
    if let Some(reply) = Reply::of(session) {
        return User::Screen(reply);
    }
    let is_terminal = input::is_interactive(session) && std::io::stdout().is_terminal() && output::stderr_is_terminal();
    if is_terminal && !(args.yes || args.lower || args.dry_run) { User::Terminal } else { User::Absent }
}

/// Previews how `writes` affect grades, asks for confirmation if needed, and returns the plan for sending them. After a
/// dry run, or if the user cancels, prints the outcome and returns `None`.
pub(super) async fn confirm(
    writes: &[Request],
    args: ConsentArgs,
    scaling: Scaling,
    session: &Session,
) -> Result<Option<Plan>> {
    if session.is_json() && !args.dry_run && scaling != Scaling::Scale {
        let impact = preview_for_warning(writes, args.lower, session).await?;
        if scaling == Scaling::Undecided
            && let Some(impact) = &impact
            && scaling::new_points(writes, impact, session).await?.is_some()
        {
            return Err(Scaling::refusal(impact.typed_scores));
        }

        let impact = impact.filter(Impact::needs_warning);
        let undo = undo::advice(writes, impact.as_ref(), session).await;
        return Ok(Some(Plan { lower: args.lower, impact, undo, ..Plan::default() }));
    }
    let consent = Consent { lower: args.lower, scaling };
    let user = user(args, session);
    let review = async {
        let plan = rule_change::review(writes, consent, &user, session).await?;
        if plan.is_none() && session.screen().is_some() { Err(cancelled()) } else { Ok(plan) }
    };
    // If the first try was applied after all, the server would refuse a second preview.
    let Some(plan) = session.once(format!("review {writes:?}"), review).await? else {
        return session.show(json!({}), || "Nothing was changed.".into()).map(|()| None);
    };
    match &plan.impact {
        Some(impact) if args.dry_run => {
            let mut lowered = None;
            if impact.frozen > 0 && !args.lower {
                let consent = Consent { lower: true, scaling };
                lowered =
                    rule_change::review(writes, consent, &User::Absent, session).await?.and_then(|plan| plan.impact);
            }
            let value = json!({"dry_run": true, "impact": impact.to_json(), "with_lower": lowered.as_ref().map(Impact::to_json)});
            session.show(value, || {
                let mut lines = vec![impact.describe(usize::MAX)];
                lines.extend(lowered.map(|lowered| format!("With --lower: {}.", lowered.summary())));
                if plan.scaling == Some(Scaling::Undecided) {
                    lines.push(Scaling::options(impact.typed_scores));
                }
                lines.push("Nothing was changed.".into());
                lines.join("\n")
            })?;
            Ok(None)
        }
        Some(impact) if plan.scaling == Some(Scaling::Undecided) => Err(Scaling::refusal(impact.typed_scores)),
        impact => {
            let undo = undo::advice(&plan.complete(writes), impact.as_ref(), session).await;
            Ok(Some(Plan { undo, ..plan }))
        }
    }
}

/// Previews writes that are sent without a question.
pub(super) async fn preview_for_warning(writes: &[Request], lower: bool, session: &Session) -> Result<Option<Impact>> {
    match rule_change::preview(writes, lower, session).await {
        Ok(impact) => Ok(Some(impact)),
        Err(error @ Error::Unreachable { .. }) => Err(error),
        // The write decides the outcome. It may resume an earlier attempt, after which its preview is refused.
        Err(_) => Ok(None),
    }
}

/// Returns the notes to print after a rule change: its effect on grades, and any follow-up commands.
fn notes(writes: &[Request], plan: &Plan) -> Vec<String> {
    let (Some(impact), Some(first)) = (&plan.impact, writes.first()) else { return Vec::new() };
    let course = rule_change::course(first);
    let mut notes = Vec::new();
    if !impact.is_empty() && !plan.is_confirmed {
        notes.push(impact.report());
    }
    if plan.scaling == Some(Scaling::Scale) {
        notes.push(format!("Scaled {}.", text::count(impact.typed_scores, "typed score", "typed scores")));
    }
    notes.extend_from_slice(&plan.undo);
    if impact.frozen > 0 {
        let frozen = text::count(impact.frozen, "grade is", "grades are");
        notes.push(format!(
            "{frozen} frozen above what the rules give.\nTo apply the rules: grade recalculate {course} --lower"
        ));
    }
    notes
}

/// Runs `grade recalculate`, and waits for the server to finish. This applies the current rules to frozen grades, which
/// are posted grades that an earlier rule change wasn't allowed to lower.
pub async fn recalculate(
    scope: ScopeArg,
    users: Vec<String>,
    args: ConsentArgs,
    reason: String,
    session: &Session,
) -> Result<()> {
    let ScopeArg { course, assignment } = scope;
    let mut request = v1::RecalculateGradesRequest { course: course.clone(), assignment, users, reason, lower: false };
    let writes = [request.to_request()];
    let plan = if args.dry_run || !session.is_json() {
        confirm(&writes, args, Scaling::Undecided, session).await?
    } else {
        rule_change::review(&writes, Consent { lower: args.lower, ..Consent::default() }, &User::Absent, session)
            .await?
    };
    let Some(plan) = plan else { return Ok(()) };
    let impact = plan.impact.unwrap_or_default();
    request.lower = plan.lower;
    send_as_is(request, session).await?;
    records::wait_for_recalculation(&lectern_frontend::session::args::CourseArg::new(&course), session).await?;
    if impact.down > 0 && !plan.is_confirmed {
        session.note(&format!("{}\n{}", impact.report(), undo::without_command(&writes[0])));
    }
    session.show(json!({ "impact": impact.to_json() }), || match impact.frozen {
        0 => format!("Recalculated: {}.", impact.summary()),
        _ => format!("Recalculated: {}. To lower the frozen grades, add --lower.", impact.summary()),
    })
}
