//! The `extend` subcommands (alias `override`), which manage extensions for a student or section.

use futures_util::future::try_join;
use jiff::tz::TimeZone;
use lectern_client::{Code, Reason};
use lectern_frontend::features::courses::course;
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::features::deadlines::extension_request;
use lectern_frontend::features::json;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Error, OptionalRead as _, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep};
use lectern_grading::timed::is_timed;
use lectern_proto::v1;
use serde_json::json;

use super::args::{ExtensionArgs, ExtensionCommand, ExtensionTargetArgs, TimeRequestArgs};
use super::{Extensions, Target, after_outages, started, target_name, warnings};
use crate::deadlines::outages::Outages;
use crate::rule_change;
use crate::rule_change::ConsentArgs;
use crate::ui::dates::{self, whole_seconds};

pub async fn run(command: ExtensionCommand, session: &Session) -> Result<()> {
    match command {
        ExtensionCommand::List { assignment, section } => list(&assignment, &section, session).await,
        ExtensionCommand::Requests { scope, all, section } => {
            extension_request::list(&scope, !all, &section, session).await
        }
        ExtensionCommand::Grant { request, by, preview } => {
            decide(request, Some(by.unwrap_or(0)), preview.into(), session).await
        }
        ExtensionCommand::Decline(request) => decide(request, None, ConsentArgs::default(), session).await,
        ExtensionCommand::Set {
            assignment,
            whom,
            settings: ExtensionArgs { by: Some(seconds), also, .. },
            reason,
            consent,
        } => {
            let assignments = [assignment.assignment].into_iter().chain(also).collect();
            postpone(target(whom).postpone(&assignment.course, assignments, seconds, reason.reason), consent, session)
                .await
        }
        ExtensionCommand::Set { assignment, whom, settings, reason, consent } => {
            let (course, all) = try_join(
                course::get(&CourseArg::new(&assignment.course), session),
                assignment.request::<Extensions>().run(session),
            )
            .await?;
            let target = target(whom);
            let current = target.find(&all).cloned().unwrap_or_default();
            let before = current.settings.unwrap_or_default();
            let mut after = apply_args(&settings, before, &dates::zone(&course.time_zone)?)?;
            if settings.due.is_some() != settings.lock.is_some() {
                let own = assignment::get(&assignment, session).await?.settings.unwrap_or_default();
                if is_timed(&own) {
                    after = super::join_dates(after, &before);
                } else if started::has_clock(&own) && settings.due.is_none() {
                    after = super::fit_sitting(after, &own);
                }
            }
            if !set(target.clone().set(&assignment, after, current.revision, reason.reason), consent, session).await? {
                return Ok(());
            }
            if let Some(note) = replaced_time_note(&settings, before.extra_seconds) {
                session.note(&note);
            }
            let has_new_dates = settings.unlock.is_some() || settings.lock.is_some() || after.lock != before.lock;
            if has_new_dates || after.extra_attempts > before.extra_attempts {
                note_started(&assignment, &target, session).await;
            }
            if after.extra_seconds > before.extra_seconds {
                warnings::note_ended_attempts(&assignment, &target, session).await;
            }
            Ok(())
        }
        ExtensionCommand::End { assignment, whom, reason, consent } => {
            let target = target(whom);
            let Some(old) = target.find(&assignment.request::<Extensions>().run(session).await?).cloned() else {
                return Err(Error::refused(
                    Code::NotFound,
                    Reason::NotFound,
                    format!("{assignment} has no such extension"),
                ));
            };

            let request = target.set(&assignment, v1::OverrideSettings::default(), old.revision, reason.reason);
            if set(request, consent, session).await? && !session.is_json() {
                session.note(&format!("Removed: {}.", in_words(&old.settings.unwrap_or_default())));
            }
            Ok(())
        }
    }
}

fn target(args: ExtensionTargetArgs) -> Target {
    Target { user: args.student.unwrap_or_default(), section: args.section.unwrap_or_default() }
}

async fn postpone(request: v1::PostponeDatesRequest, consent: ConsentArgs, session: &Session) -> Result<()> {
    let course = request.course.clone();
    let Some(response) = rule_change::apply(request, consent, session).await? else { return Ok(()) };
    let all = response.overrides;
    let each: Vec<_> = all.iter().map(json::extension).collect();
    session.show(json!({ "override": each.first(), "overrides": each }), || {
        let line =
            |it: &v1::Override| format!("{course}/{} for {}: {}.", it.assignment_slug, target_name(it), describe(it));
        all.iter().map(line).collect::<Vec<_>>().join("\n")
    })?;

    for extension in &all {
        note_started(&AssignmentRef::new(&course, &extension.assignment_slug), &Target::of(extension), session).await;
    }
    Ok(())
}

async fn note_started(hw: &AssignmentRef, target: &Target, session: &Session) {
    if let Some(note) = started::note(hw, target, session).await {
        session.note(&note);
    }
}

async fn decide(args: TimeRequestArgs, seconds: Option<u32>, consent: ConsentArgs, session: &Session) -> Result<()> {
    let request = super::decide(args.assignment, args.student, seconds, args.answer);
    let Some(decided) = rule_change::apply(request, consent, session).await? else { return Ok(()) };
    extension_request::show(&decided.request.unwrap_or_default(), session)
}

fn apply_args(args: &ExtensionArgs, before: v1::OverrideSettings, zone: &TimeZone) -> Result<v1::OverrideSettings> {
    let date = |option: Option<&str>, parse: dates::DateParser, current: Option<v1::OverriddenDate>| match option {
        None => Ok(current),
        Some("assignment") => Ok(None),
        Some("none") => Ok(Some(v1::OverriddenDate { at_ms: None })),
        Some(date) => parse(date, zone).map(|ms| Some(v1::OverriddenDate { at_ms: Some(ms) })),
    };
    Ok(v1::OverrideSettings {
        unlock: date(args.unlock.as_deref(), dates::parse_start, before.unlock)?,
        due: date(args.due.as_deref(), dates::parse, before.due)?,
        lock: date(args.lock.as_deref(), dates::parse, before.lock)?,
        extra_attempts: args.extra_attempts.unwrap_or(before.extra_attempts),
        excused: args.excused.unwrap_or(before.excused),
        admitted: args.admitted.unwrap_or(before.admitted),
        extra_seconds: args
            .extra_time
            .map_or(before.extra_seconds, whole_seconds)
            .saturating_add(args.add_time.map_or(0, whole_seconds)),
    })
}

/// Returns a warning if `--extra-time` replaced existing extra time, because the replaced time may have been an
/// accommodation for the student.
fn replaced_time_note(args: &ExtensionArgs, old_seconds: u32) -> Option<String> {
    let (old, new) = (u64::from(old_seconds), u64::from(whole_seconds(args.extra_time?)));
    if old == 0 || new == 0 || old == new {
        return None;
    }
    let total = old + new;
    let total = if total.is_multiple_of(60) { format!("{}m", total / 60) } else { format!("{total}s") };
    Some(format!(
        "This replaced {} of extra time. To give both, use `--extra-time {total}`. Next time, `--add-time` adds instead.",
        text::span(old)
    ))
}

/// Saves an extension, and prints it. Returns false after a dry run, or if the user cancels.
async fn set(request: v1::SetOverrideRequest, consent: ConsentArgs, session: &Session) -> Result<bool> {
    let assignment = &AssignmentRef::new(&request.course, &request.assignment);
    let settings = request.settings.unwrap_or_default();
    let Some(response) = rule_change::apply(request, consent, session).await? else { return Ok(false) };
    let set = response.r#override.unwrap_or_default();
    if let Some(due_at_ms) = settings.due.and_then(|due| due.at_ms) {
        warnings::warn_if_earlier(assignment, due_at_ms, session).await;
    }
    session.show(json!({ "override": json::extension(&set) }), || {
        format!("{assignment} for {}: {}.", target_name(&set), describe(&set))
    })?;
    Ok(true)
}

async fn list(assignment: &AssignmentRef, section: &SectionArg, session: &Session) -> Result<()> {
    let all = assignment.request::<Extensions>().run(session).await?;
    let all = section.filter(&assignment.course, all, session).await?;
    let value = json::list("overrides", all.iter().map(json::extension).collect());
    let outages = Outages::default().run(session).await.if_available()?.unwrap_or_default();
    session.show(value, || {
        let rows = all.iter().map(|it| vec![target_name(it), describe_after(it, &outages)]);
        text::table(&[keep("for"), cut("instead")], rows, "No extensions yet.")
    })
}

/// Describes an extension with the dates that apply after `outages`.
fn describe_after(extension: &v1::Override, outages: &[v1::Outage]) -> String {
    let settings = extension.settings.map(|configured| after_outages::apply(configured, outages));
    let remark = if settings == extension.settings { "" } else { " (moved by an outage)" };
    format!("{}{remark}", describe(&v1::Override { settings, ..extension.clone() }))
}

/// Describes an extension. If the extension gives extra time, the description includes the student's total time limit.
fn describe(it: &v1::Override) -> String {
    let settings = it.settings.unwrap_or_default();
    if settings.extra_seconds == 0 || it.time_limit_seconds == 0 {
        return in_words(&settings);
    }
    format!("{} (time limit: {} in total)", in_words(&settings), text::span(it.time_limit_seconds.into()))
}

/// Describes an extension's settings, such as `due 2026-10-01 23:59, 1 extra attempt`.
fn in_words(settings: &v1::OverrideSettings) -> String {
    let dates = [("opens", settings.unlock), ("due", settings.due), ("closes", settings.lock)];
    let mut parts: Vec<String> = dates
        .into_iter()
        .filter_map(|(name, date)| Some(format!("{name} {}", date?.at_ms.map_or_else(|| "never".into(), text::time))))
        .collect();
    if settings.extra_attempts > 0 {
        parts.push(text::count(settings.extra_attempts, "extra attempt", "extra attempts"));
    }
    if settings.extra_seconds > 0 {
        parts.push(format!("{} of extra time", text::span(settings.extra_seconds.into())));
    }
    if settings.excused {
        parts.push("excused".into());
    }
    if settings.admitted {
        parts.push("admitted".into());
    }
    if parts.is_empty() { "no extension".into() } else { parts.join(", ") }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    /// `none` removes a date, and `assignment` restores the assignment's own date.
    #[test]
    fn each_date_can_be_changed_independently() {
        let before = v1::OverrideSettings {
            due: Some(v1::OverriddenDate { at_ms: Some(7) }),
            lock: Some(v1::OverriddenDate { at_ms: Some(9) }),
            extra_attempts: 1,
            ..Default::default()
        };
        let args = ExtensionArgs {
            due: Some("none".into()),
            lock: Some("assignment".into()),
            excused: Some(true),
            ..ExtensionArgs::default()
        };
        let after = apply_args(&args, before, &TimeZone::UTC).unwrap();
        assert_eq!((after.due, after.lock), (Some(v1::OverriddenDate { at_ms: None }), None));
        assert_eq!(in_words(&after), "due never, 1 extra attempt, excused");
    }

    #[test]
    fn extra_time_can_be_replaced_or_increased() {
        let before = v1::OverrideSettings { extra_seconds: 1_800, ..Default::default() };
        let time = Some(Duration::from_mins(10));

        let replace = ExtensionArgs { extra_time: time, ..ExtensionArgs::default() };
        assert_eq!(apply_args(&replace, before, &TimeZone::UTC).unwrap().extra_seconds, 600);
        let note = replaced_time_note(&replace, 1_800).unwrap();
        assert!(note.contains("replaced 30 minutes") && note.contains("`--extra-time 40m`"), "{note}");
        assert_eq!(replaced_time_note(&replace, 0), None);

        let add = ExtensionArgs { add_time: time, ..ExtensionArgs::default() };
        assert_eq!(apply_args(&add, before, &TimeZone::UTC).unwrap().extra_seconds, 2_400);
        assert_eq!(replaced_time_note(&add, 1_800), None);
    }
}
