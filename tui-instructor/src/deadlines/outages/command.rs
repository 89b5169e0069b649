//! The `outage` subcommands, which list server outages and extend the affected dates.

use lectern_features::json;
use lectern_proto::v1;
use lectern_session::args::CourseArg;
use lectern_session::{Error, Query as _, Result, Session, input, output};
use lectern_text as text;
use lectern_text::format::rfc3339;
use lectern_text::table::{cut, keep};
use serde_json::{Value, json};

use super::args::{OutageCommand, TimeArgs};
use super::{NOTHING_MOVES, Outages, Plan, default_extension_seconds, length_seconds, whose};
use crate::rule_change;

pub async fn run(command: OutageCommand, session: &Session) -> Result<()> {
    match command {
        OutageCommand::List => list(session).await,
        OutageCommand::Extend { course, time, dry_run, yes, reason } => {
            extend(&course, &time, dry_run, yes, reason.reason, session).await
        }
    }
}

async fn list(session: &Session) -> Result<()> {
    let outages = Outages.run(session).await?;
    let value = json::list("outages", outages.iter().map(outage_json).collect());
    session.show(value, || {
        let rows = outages.iter().map(|outage| {
            vec![rfc3339(outage.started_at_ms), text::time(outage.started_at_ms), text::span(length_seconds(outage))]
        });
        text::table(&[keep("began"), cut("here"), keep("took")], rows, "No outages.")
    })
}

async fn extend(
    course: &CourseArg,
    time: &TimeArgs,
    dry_run: bool,
    yes: bool,
    reason: String,
    session: &Session,
) -> Result<()> {
    let outage = find_outage(time.began.as_deref(), session).await?;
    let seconds = |time: std::time::Duration| u32::try_from(time.as_secs()).unwrap_or(u32::MAX);
    let extension = v1::OutageExtension {
        course: course.to_string(),
        started_at_ms: outage.started_at_ms,
        ended_at_ms: None,
        reach_seconds: seconds(time.reach),
        extra_seconds: time.extra.map_or_else(|| default_extension_seconds(&outage), seconds),
    };
    let plan = Plan(extension.clone()).run(session).await?;
    let request = super::extend(&extension, &plan, reason);
    if !plan.moved.is_empty() {
        rule_change::command::show_impact(&request, session).await?;
    }
    if dry_run || plan.moved.is_empty() {
        return show(&outage, &plan.moved, false, session);
    }
    if !yes {
        output::note(&table(&plan.moved));
        let extra_time = text::span(extension.extra_seconds.into());
        if !input::confirm(&format!("Extend these dates of {course} by {extra_time} for everyone?"))? {
            return Err(Error::usage("nothing was changed"));
        }
    }
    let moved = rule_change::send_as_is(request, session).await?.moved;
    show(&outage, &moved, true, session)
}

/// Returns the outage that started at `began` (an RFC 3339 time), or the latest outage if `began` is `None`.
async fn find_outage(began: Option<&str>, session: &Session) -> Result<v1::Outage> {
    let Some(began) = began else {
        let latest = session.call(v1::ListOutagesRequest { page_size: 1, ..Default::default() }).await?.outages.pop();
        return latest.ok_or_else(|| Error::usage("there was no outage, so there are no dates to extend"));
    };
    let outages = Outages.run(session).await?;
    outages.into_iter().find(|outage| rfc3339(outage.started_at_ms) == began).ok_or_else(|| {
        Error::usage(format!(
            "no outage began at `{began}`; `outage list` shows when each began, such as 2026-10-01T12:00:00Z"
        ))
    })
}

fn show(outage: &v1::Outage, moved: &[v1::MovedDates], applied: bool, session: &Session) -> Result<()> {
    let value = json!({
        "outage": outage_json(outage), "changed": applied, "moved": moved.iter().map(moved_json).collect::<Vec<_>>(),
    });
    session.show(value, || match (moved.is_empty(), applied) {
        (true, _) => NOTHING_MOVES.into(),
        (false, true) => format!("{}\nThese dates were moved.", table(moved)),
        (false, false) => format!("{}\nThese dates would move; nothing was changed.", table(moved)),
    })
}

fn table(moved: &[v1::MovedDates]) -> String {
    let date = |old: Option<i64>, new: Option<i64>| match (old, new) {
        (_, None) => String::new(),
        (None, Some(new)) => text::time(new),
        (Some(old), Some(new)) => format!("{} (was {})", text::time(new), text::time(old)),
    };
    let rows = moved.iter().map(|it| {
        vec![
            it.assignment_slug.clone(),
            whose(it, |student| student.username.clone()),
            date(it.due_at_ms, it.new_due_at_ms),
            date(it.lock_at_ms, it.new_lock_at_ms),
        ]
    });
    text::table(&["assignment", "for", "new due date", "new closing date"], rows, "")
}

fn outage_json(outage: &v1::Outage) -> Value {
    json!({"began_at": rfc3339(outage.started_at_ms), "ended_at": rfc3339(outage.ended_at_ms)})
}

fn moved_json(dates: &v1::MovedDates) -> Value {
    json!({
        "assignment": dates.assignment_slug, "student": json::person(dates.student.as_ref()),
        "section": if dates.section.is_empty() { Value::Null } else { dates.section.clone().into() },
        "due_at": json::time(dates.due_at_ms), "new_due_at": json::time(dates.new_due_at_ms),
        "lock_at": json::time(dates.lock_at_ms), "new_lock_at": json::time(dates.new_lock_at_ms),
    })
}
