//! The `extend` subcommands (alias `override`), which manage extensions for a student or section. The API calls an
//! extension an override.

use std::time::Duration;

use jiff::tz::TimeZone;
use lectern_cli::courses::course;
use lectern_cli::courses::section::SectionArg;
use lectern_cli::deadlines::extension_request;
use lectern_cli::json;
use lectern_client::Code;
use lectern_proto::v1;
use lectern_session::args::{AssignmentRef, CourseArg};
use lectern_session::{Error, Result, Session, output, pages};
use lectern_text as text;
use lectern_text::table::{cut, keep};
use serde_json::json;

use crate::deadlines::extensions::args::{ExtensionArgs, ExtensionCommand, ExtensionTargetArgs, TimeRequestArgs};
use crate::rule_change;
use crate::rule_change::args::ConsentArgs;
use crate::ui::dates;

pub async fn run(command: ExtensionCommand, session: &Session) -> Result<()> {
    match command {
        ExtensionCommand::List { assignment, section } => list(&assignment, &section, session).await,
        ExtensionCommand::Requests { scope, all, section } => {
            extension_request::list(&scope, !all, &section, session).await
        }
        ExtensionCommand::Grant { request, by, preview } => {
            decide(request, true, by.unwrap_or(0), preview.into(), session).await
        }
        ExtensionCommand::Decline(request) => decide(request, false, 0, ConsentArgs::default(), session).await,
        ExtensionCommand::Set {
            assignment,
            whom,
            settings: ExtensionArgs { by: Some(seconds), also, .. },
            reason,
            consent,
        } => {
            let request = v1::PostponeDatesRequest {
                course: assignment.course,
                assignments: [assignment.assignment].into_iter().chain(also).collect(),
                user: whom.student.unwrap_or_default(),
                section: whom.section.unwrap_or_default(),
                seconds,
                reason: reason.reason,
            };
            postpone(request, consent, session).await
        }
        ExtensionCommand::Set { assignment, whom, settings, reason, consent } => {
            let course = course::get(&CourseArg::new(&assignment.course), session).await?;
            let current = current(&assignment, &whom, session).await?;
            let before = current.as_ref().and_then(|current| current.settings).unwrap_or_default();
            let after = apply_args(&settings, before, &dates::zone(&course.time_zone)?)?;
            let is_saved = set(&assignment, &whom, after, current.as_ref(), reason.reason, consent, session).await?;
            if let Some(note) = replaced_time_note(&settings, before.extra_seconds).filter(|_| is_saved) {
                output::note(&note);
            }
            if is_saved && after.extra_seconds > before.extra_seconds {
                crate::quizzes::proctoring::command::note_ended_attempts(&assignment, &whom, session).await;
            }
            Ok(())
        }
        ExtensionCommand::End { assignment, whom, reason, consent } => {
            let current = current(&assignment, &whom, session).await?;
            if current.is_none() {
                let message = format!("{assignment} has no such extension");
                return Err(Error::refused(Code::NotFound, "NOT_FOUND", message));
            }
            let cleared = v1::OverrideSettings::default();
            set(&assignment, &whom, cleared, current.as_ref(), reason.reason, consent, session).await.map(drop)
        }
    }
}

async fn postpone(request: v1::PostponeDatesRequest, consent: ConsentArgs, session: &Session) -> Result<()> {
    let course = request.course.clone();
    let Some(response) = rule_change::command::apply(request, consent, session).await? else { return Ok(()) };
    let all = response.overrides;
    let each: Vec<_> = all.iter().map(json::extension).collect();
    session.show(json!({ "override": each.first(), "overrides": each }), || {
        let line =
            |it: &v1::Override| format!("{course}/{} for {}: {}.", it.assignment_slug, target_name(it), describe(it));
        all.iter().map(line).collect::<Vec<_>>().join("\n")
    })
}

async fn decide(
    args: TimeRequestArgs,
    grant: bool,
    seconds: u32,
    consent: ConsentArgs,
    session: &Session,
) -> Result<()> {
    let TimeRequestArgs { assignment: AssignmentRef { course, assignment }, student: user, answer } = args;
    let request =
        v1::DecideTimeRequestRequest { course, assignment, user, grant, seconds, answer, requested_at_ms: None };
    let Some(decided) = rule_change::command::apply(request, consent, session).await? else { return Ok(()) };
    extension_request::show(&decided.request.unwrap_or_default(), session)
}

async fn fetch_all(assignment: &AssignmentRef, session: &Session) -> Result<Vec<v1::Override>> {
    pages::all(session, |page_token| v1::ListOverridesRequest {
        course: assignment.course.clone(),
        assignment: assignment.assignment.clone(),
        page_token,
        ..Default::default()
    })
    .await
}

/// Returns the current override for a student or section, if there is one.
pub async fn current(
    assignment: &AssignmentRef,
    target: &ExtensionTargetArgs,
    session: &Session,
) -> Result<Option<v1::Override>> {
    let all = fetch_all(assignment, session).await?;
    Ok(all.into_iter().find(|it| applies_to(it, target)))
}

fn applies_to(it: &v1::Override, target: &ExtensionTargetArgs) -> bool {
    match (&it.student, &target.student, &target.section) {
        (Some(student), Some(name), _) => student.user_id == *name || student.username.eq_ignore_ascii_case(name),
        (None, _, Some(section)) => it.section == *section,
        _ => false,
    }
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

/// Converts a duration to seconds. Saturates on overflow, so that the cluster still refuses the duration as too long.
fn whole_seconds(time: Duration) -> u32 {
    u32::try_from(time.as_secs()).unwrap_or(u32::MAX)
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

/// Excuses students, given by user id, from an assignment. Their other override settings are unchanged.
pub async fn excuse(assignment: &AssignmentRef, users: &[&str], reason: &str, session: &Session) -> Result<()> {
    let all = fetch_all(assignment, session).await?;
    for user in users {
        let current = all.iter().find(|it| it.student.as_ref().is_some_and(|student| student.user_id == *user));
        let before = current.and_then(|current| current.settings).unwrap_or_default();
        let request = v1::SetOverrideRequest {
            course: assignment.course.clone(),
            assignment: assignment.assignment.clone(),
            user: (*user).to_owned(),
            settings: Some(v1::OverrideSettings { excused: true, ..before }),
            base_revision: current.map_or(0, |current| current.revision),
            reason: reason.to_owned(),
            ..Default::default()
        };
        session.call(request).await?;
    }
    Ok(())
}

/// Saves an override that replaces `current`, and prints it. Returns false after a dry run, or if the user cancels.
async fn set(
    assignment: &AssignmentRef,
    target: &ExtensionTargetArgs,
    settings: v1::OverrideSettings,
    current: Option<&v1::Override>,
    reason: String,
    consent: ConsentArgs,
    session: &Session,
) -> Result<bool> {
    let request = v1::SetOverrideRequest {
        course: assignment.course.clone(),
        assignment: assignment.assignment.clone(),
        user: target.student.clone().unwrap_or_default(),
        section: target.section.clone().unwrap_or_default(),
        settings: Some(settings),
        base_revision: current.map_or(0, |current| current.revision),
        reason,
        lower: false,
    };
    let Some(response) = rule_change::command::apply(request, consent, session).await? else { return Ok(false) };
    let set = response.r#override.unwrap_or_default();
    if let Some(due_at_ms) = settings.due.and_then(|due| due.at_ms) {
        warn_if_earlier(assignment, due_at_ms, session).await;
    }
    session.show(json!({ "override": json::extension(&set) }), || {
        format!("{assignment} for {}: {}.", target_name(&set), describe(&set))
    })?;
    Ok(true)
}

async fn list(assignment: &AssignmentRef, section: &SectionArg, session: &Session) -> Result<()> {
    let all = fetch_all(assignment, session).await?;
    let all = section.filter(&assignment.course, all, session).await?;
    let value = json::list("overrides", all.iter().map(json::extension).collect());
    session.show(value, || {
        let rows = all.iter().map(|it| vec![target_name(it), describe(it)]);
        text::table(&[keep("for"), cut("instead")], rows, "No extensions yet.")
    })
}

/// Warns if an override's due date is earlier than the assignment's. This can happen because a relative date such as
/// `+3d` counts from now, not from the assignment's due date.
async fn warn_if_earlier(assignment: &AssignmentRef, own_due_ms: i64, session: &Session) {
    // Ignore read errors: the override has already been saved.
    let read = lectern_cli::coursework::assignment::get(assignment, session).await.unwrap_or_default();
    if let Some(due_ms) = read.settings.and_then(|settings| settings.due_at_ms).filter(|due_ms| own_due_ms < *due_ms) {
        output::note(&format!(
            "This is earlier than everyone else's due date, {}. To give more time, use `--by 7d`.",
            text::time(due_ms)
        ));
    }
}

/// Warns about overrides that now give less time than the assignment itself. Call this after the assignment's due date
/// moves from `old_due` to `new_due`.
pub async fn warn_overtaken_overrides(
    assignment: &AssignmentRef,
    old_due: Option<i64>,
    new_due: Option<i64>,
    session: &Session,
) {
    // Ignore errors: the due date has already moved, and the caller may not be allowed to list overrides.
    let all = fetch_all(assignment, session).await.unwrap_or_default();
    if let Some(warning) = overtaken_warning(&all, old_due, new_due) {
        output::note(&warning);
    }
}

/// Returns a warning that names each override whose due date is at or after `old_due`, but before `new_due`. Returns
/// `None` if there are no such overrides.
fn overtaken_warning(all: &[v1::Override], old_due: Option<i64>, new_due: Option<i64>) -> Option<String> {
    let is_overtaken =
        |due: i64| old_due.is_some_and(|old_due| old_due <= due) && new_due.is_none_or(|new_due| due < new_due);
    // Skip extensions that postponed the due date. If the assignment's date moves past such an extension, the
    // assignment's date applies automatically.
    let own_due = |it: &v1::Override| it.settings?.due?.at_ms.filter(|_| !it.gives_more_time);
    let names: Vec<String> = all.iter().filter(|it| own_due(it).is_some_and(is_overtaken)).map(target_name).collect();
    (!names.is_empty()).then(|| {
        format!(
            "These have less time than everyone else: {}. Their own due date is now earlier than the assignment's. To \
             change it, use `extend set`.",
            names.join(", ")
        )
    })
}

/// Warns that fixed amounts of extra time don't scale with a quiz's time limit. Call this after the limit changes.
pub async fn warn_fixed_extra_time(quiz: &AssignmentRef, session: &Session) {
    // Ignore errors: the limit has already changed, and the caller may not be allowed to list overrides.
    let all = fetch_all(quiz, session).await.unwrap_or_default();
    if let Some(warning) = extra_time_warning(quiz, &all) {
        output::note(&warning);
    }
}

fn extra_time_warning(quiz: &AssignmentRef, all: &[v1::Override]) -> Option<String> {
    let seconds = |it: &v1::Override| it.settings.map_or(0, |settings| settings.extra_seconds);
    let with_extra_time = all.iter().filter(|it| seconds(it) > 0);
    let names: Vec<String> =
        with_extra_time.map(|it| format!("{} ({} more)", target_name(it), text::span(seconds(it).into()))).collect();
    (!names.is_empty()).then(|| {
        format!(
            "Extra time did not change with the time limit: {}. Change it with `extend set {quiz} --extra-time`. \
             `roster extra-time {} STUDENT 50` adds a share of each quiz's time on top of it.",
            names.join(", "),
            quiz.course
        )
    })
}

fn target_name(it: &v1::Override) -> String {
    match &it.student {
        Some(student) => text::clean(&student.username),
        None => format!("all of {}", text::clean(&it.section)),
    }
}

/// Describes an extension. If the extension gives extra time, the description includes the student's total time limit.
fn describe(it: &v1::Override) -> String {
    let settings = it.settings.unwrap_or_default();
    if settings.extra_seconds == 0 || it.time_limit_seconds == 0 {
        return in_words(&settings);
    }
    format!("{} (time limit: {} in total)", in_words(&settings), text::span(it.time_limit_seconds.into()))
}

/// Describes an override's settings, such as `due 2026-10-01 23:59, 1 extra attempt`.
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
        parts.push(format!("{} extra in a quiz", text::span(settings.extra_seconds.into())));
    }
    if settings.excused {
        parts.push("excused".into());
    }
    if settings.admitted {
        parts.push("admitted".into());
    }
    if parts.is_empty() { "same as everyone".into() } else { parts.join(", ") }
}

#[cfg(test)]
mod tests {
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

    #[test]
    fn warns_when_due_date_moves_past_extension() {
        let section_override = |section: &str, at_ms| {
            let due = Some(v1::OverriddenDate { at_ms });
            let settings = Some(v1::OverrideSettings { due, ..Default::default() });
            v1::Override { section: section.into(), settings, ..Default::default() }
        };
        let all = [
            section_override("early", Some(5)),
            section_override("longer", Some(15)),
            section_override("longest", Some(30)),
            section_override("never", None),
        ];
        let warning = overtaken_warning(&all, Some(10), Some(20)).unwrap();
        assert!(warning.starts_with("These have less time than everyone else: all of longer. "), "{warning}");
        assert_eq!(overtaken_warning(&all, Some(20), Some(10)), None);
    }
}
