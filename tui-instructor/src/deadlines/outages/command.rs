//! The `outage` subcommands, which list server outages and extend the affected dates.

use std::time::Duration;

use futures_util::future::try_join;
use jiff::tz::TimeZone;
use lectern_frontend::features::courses::course::get as get_course;
use lectern_frontend::features::json;
use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{Error, Query as _, Result, Session, input, output};
use lectern_frontend::text;
use lectern_frontend::text::format::rfc3339;
use lectern_frontend::text::table::{cut, keep};
use lectern_proto::v1;
use serde_json::{Value, json};

use super::args::{OutageCommand, TimeArgs};
use super::{
    NOTHING_MOVES, Outages, Plan, PlannedMoves, cause, default_extension_seconds, default_outage, describe_length,
    full_disks, length_seconds, merged, missed, whose,
};
use crate::rule_change;
use crate::ui::dates::{self, whole_seconds};

const STATE_A_PERIOD: &str = "To state a period yourself, use --from and --until";
/// Outages whose lengths differ by less than this count as equally long.
const NOTABLE_SECONDS: u64 = 90;

pub async fn run(command: OutageCommand, session: &Session) -> Result<()> {
    match command {
        OutageCommand::List => list(session).await,
        OutageCommand::Extend { course, time, dry_run, yes, reason } => {
            extend(&course, &time, dry_run, yes, reason.reason, session).await
        }
    }
}

async fn list(session: &Session) -> Result<()> {
    let (outages, periods) = try_join(Outages::default().run(session), full_disks(session)).await?;

    let mut value = json::list("outages", outages.iter().map(outage_json).collect());
    value["full_disks"] = periods.iter().map(outage_json).collect();
    session.show(value, || {
        let rows = merged(&outages, &periods).into_iter().map(|outage| {
            vec![rfc3339(outage.started_at_ms), text::time(outage.started_at_ms), describe_length(&outage)]
        });
        text::table(&[keep("began"), cut("local time"), keep("took")], rows, "No outages.")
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
    if let Some(extra @ 1..60) = time.extra.map(whole_seconds) {
        output::note(&format!("warning: --extra is only {}. For hours, write {extra}h", text::span(extra.into())));
    }

    let choice = choose(course, time, session).await?;
    let outage = choice.outage;
    let extension = v1::OutageExtension {
        course: course.to_string(),
        started_at_ms: outage.started_at_ms,
        ended_at_ms: (choice.is_stated || outage.disks_full).then_some(outage.ended_at_ms),
        reach_seconds: whole_seconds(time.reach),
        extra_seconds: time.extra.map_or_else(|| default_extension_seconds(&outage), whole_seconds),
    };
    let plan = Plan(extension.clone()).run(session).await?;
    if let Some(warning) = &plan.warning {
        output::note(&format!("warning: {warning}"));
    }
    let request = super::extend(&extension, &plan, reason);
    if !plan.moved.is_empty() {
        rule_change::command::show_impact(&request, session).await?;
    }
    if dry_run || plan.moved.is_empty() {
        return show(&choice, &plan, false, session);
    }
    if !yes {
        output::note(&choice.describe());
        output::note(&describe_plan(&plan));
        let extra_time = text::span(extension.extra_seconds.into());
        if !input::confirm(&format!("Extend these dates of {course} by {extra_time} for everyone?"))? {
            return Err(Error::usage("nothing was changed"));
        }
    }
    let moved = rule_change::send_as_is(request, session).await?.moved;
    show(&choice, &PlannedMoves { moved, ..plan }, true, session)
}

/// The outage to extend for.
struct Choice {
    outage: v1::Outage,
    is_stated: bool,
    /// True if later, brief outages were skipped.
    skips_later: bool,
}

impl Choice {
    fn describe(&self) -> String {
        let kind = if self.is_stated { "Stated outage" } else { cause(&self.outage) };
        let from = text::time(self.outage.started_at_ms);
        let until = text::time(self.outage.ended_at_ms);
        let length = text::span(length_seconds(&self.outage));
        let note = if self.skips_later {
            "\nLater restarts and elections were skipped. To choose one, use --began."
        } else {
            ""
        };
        format!("{kind}: {from} to {until} ({length}){note}")
    }
}

/// Returns the stated period, the outage that began at `--began`, or else the course's default outage.
async fn choose(course: &CourseArg, time: &TimeArgs, session: &Session) -> Result<Choice> {
    if let (Some(from), Some(until)) = (&time.from, &time.until) {
        let zone = dates::zone(&get_course(course, session).await?.time_zone)?;
        let outage = stated_period(from, until, &zone, text::now_ms())?;
        return Ok(Choice { outage, is_stated: true, skips_later: false });
    }

    if let Some(began) = &time.began {
        let outages = merged(&Outages::default().run(session).await?, &full_disks(session).await?);
        let outage = outages.into_iter().find(|outage| rfc3339(outage.started_at_ms) == *began).ok_or_else(|| {
            Error::usage(format!(
                "no outage began at `{began}`; `outage list` shows when each began, such as 2026-10-01T12:00:00Z. {STATE_A_PERIOD}"
            ))
        })?;
        return Ok(Choice { outage, is_stated: false, skips_later: false });
    }

    let recent = session.call(v1::ListOutagesRequest::default()).await?.outages;
    if let Some(warning) = full_disks_warning(&full_disks(session).await?, &recent, time.reach) {
        output::note(&warning);
    }
    let latest =
        *recent.first().ok_or_else(|| Error::usage(format!("the servers recorded no outage. {STATE_A_PERIOD}")))?;
    let course = course.to_string();
    let outage = default_outage(&course, latest, whole_seconds(time.reach), session).await?;
    if let Some(warning) = longer_outage_warning(&outage, &recent, time.reach) {
        output::note(&warning);
    }
    Ok(Choice { outage, is_stated: false, skips_later: outage != latest })
}

/// Parses `--from` and `--until`. `zone` is the course's time zone, in which its due dates are typed too.
pub(super) fn stated_period(from: &str, until: &str, zone: &TimeZone, now_ms: i64) -> Result<v1::Outage> {
    let started_at_ms = text::dates::parse_past(from, zone, now_ms, true).map_err(Error::usage)?;
    let ended_at_ms = text::dates::parse_past(until, zone, now_ms, false).map_err(Error::usage)?;
    Ok(v1::Outage { started_at_ms, ended_at_ms, disks_full: false, restored: false })
}

/// Names a longer outage within `reach` before the chosen one, because the instructor may mean that.
pub(super) fn longer_outage_warning(chosen: &v1::Outage, recent: &[v1::Outage], reach: Duration) -> Option<String> {
    let reached = chosen.started_at_ms - i64::from(whole_seconds(reach)) * 1000..=chosen.started_at_ms;
    let longest = recent.iter().copied().filter(|it| reached.contains(&it.ended_at_ms)).max_by_key(length_seconds)?;
    if length_seconds(&longest) < length_seconds(chosen) + NOTABLE_SECONDS {
        return None;
    }

    let length = text::span(length_seconds(&longest));
    let began = rfc3339(longest.started_at_ms);
    Some(format!("warning: an earlier outage lasted {length}. To choose it, use --began {began}"))
}

/// Names the latest period with full disks, unless it ended more than `reach` before the latest outage.
pub(super) fn full_disks_warning(periods: &[v1::Outage], outages: &[v1::Outage], reach: Duration) -> Option<String> {
    let period = periods.first()?;
    let reached_ms = period.ended_at_ms + i64::from(whole_seconds(reach)) * 1000;
    if outages.first().is_some_and(|latest| latest.started_at_ms > reached_ms) {
        return None;
    }

    let length = text::span(length_seconds(period));
    let began = rfc3339(period.started_at_ms);
    Some(format!("warning: the disks were full for {length}. To choose that period, use --began {began}"))
}

fn show(choice: &Choice, plan: &PlannedMoves, applied: bool, session: &Session) -> Result<()> {
    let moved = &plan.moved;
    let value = json!({
        "outage": outage_json(&choice.outage), "stated": choice.is_stated, "skipped_later": choice.skips_later,
        "changed": applied, "moved": moved.iter().map(moved_json).collect::<Vec<_>>(),
        "disks_full": choice.outage.disks_full, "missed": plan.missed.iter().map(missed_json).collect::<Vec<_>>(),
    });
    let heading = choice.describe();
    session.show(value, || match (moved.is_empty(), applied) {
        (true, _) => format!("{heading}\n{NOTHING_MOVES}"),
        (false, true) => format!("{heading}\n{}\nThese dates were moved.", describe_plan(plan)),
        (false, false) => format!("{heading}\n{}\nThese dates would move; nothing was changed.", describe_plan(plan)),
    })
}

/// Lists the dates that move, after the students who missed them.
fn describe_plan(plan: &PlannedMoves) -> String {
    let Some(summary) = missed::summary(&plan.missed) else { return table(&plan.moved) };

    let rows = plan.missed.iter().map(|it| {
        vec![
            it.assignment_slug.clone(),
            it.student.as_ref().map_or(missed::NAME_HIDDEN, |student| &student.username).to_owned(),
            it.submitted_at_ms.map_or_default(text::time),
            missed::label(it.kind()).to_owned(),
        ]
    });
    let students = text::table(&["assignment", "student", "submitted", "state"], rows, "");
    let requests = missed::requests_note(&plan.missed).map_or_default(|note| format!("\n{note}"));
    format!("{summary}:\n{students}{requests}\n\n{}", table(&plan.moved))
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

fn missed_json(missed: &v1::MissedDate) -> Value {
    json!({
        "assignment": missed.assignment_slug, "student": json::person(missed.student.as_ref()),
        "submitted_at": json::time(missed.submitted_at_ms),
        "state": json::enum_name(missed.kind().as_str_name(), "MISSED_DATE_KIND"),
    })
}
