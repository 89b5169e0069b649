//! `override …`.

use jiff::tz::TimeZone;
use lectern_cli::args::{AssignmentRef, CourseArg};
use lectern_cli::table::{cut, keep};
use lectern_cli::{Error, Result, Session, course, json, output, pages, text};
use lectern_client::Code;
use lectern_proto::v1;
use serde_json::json;

use super::dates;
use crate::cli::{OverrideArgs, OverrideCommand, WhomArgs};

pub async fn run(command: OverrideCommand, session: &Session) -> Result<()> {
    match command {
        OverrideCommand::List { assignment } => list(&assignment, session).await,
        OverrideCommand::Set { assignment, whom, settings, reason } => {
            let course = course::get(&CourseArg::new(&assignment.course), session).await?;
            let current = current(&assignment, &whom, session).await?;
            let before = current.as_ref().and_then(|current| current.settings).unwrap_or_default();
            let settings = changed(&settings, before, &dates::zone(&course.time_zone)?)?;
            set(&assignment, &whom, settings, current.as_ref(), reason.reason, session).await
        }
        OverrideCommand::End { assignment, whom, reason } => {
            let current = current(&assignment, &whom, session).await?;
            if current.is_none() {
                let message = format!("{assignment} has no such extension");
                return Err(Error::refused(Code::NotFound, "NOT_FOUND", message));
            }
            let nothing = v1::OverrideSettings::default();
            set(&assignment, &whom, nothing, current.as_ref(), reason.reason, session).await
        }
    }
}

async fn all(assignment: &AssignmentRef, session: &Session) -> Result<Vec<v1::Override>> {
    pages::all(session, |page_token| v1::ListOverridesRequest {
        course: assignment.course.clone(),
        assignment: assignment.assignment.clone(),
        page_token,
        ..Default::default()
    })
    .await
}

/// Returns what somebody has otherwise now.
pub async fn current(assignment: &AssignmentRef, whom: &WhomArgs, session: &Session) -> Result<Option<v1::Override>> {
    let all = all(assignment, session).await?;
    Ok(all.into_iter().find(|it| is_for(it, whom)))
}

fn is_for(it: &v1::Override, whom: &WhomArgs) -> bool {
    match (&it.student, &whom.student, &whom.section) {
        (Some(student), Some(name), _) => student.user_id == *name || student.username.eq_ignore_ascii_case(name),
        (None, _, Some(section)) => it.section == *section,
        _ => false,
    }
}

fn changed(args: &OverrideArgs, before: v1::OverrideSettings, zone: &TimeZone) -> Result<v1::OverrideSettings> {
    let date = |option: Option<&str>, read: dates::Read, current: Option<v1::OverriddenDate>| match option {
        None => Ok(current),
        Some("assignment") => Ok(None),
        Some("none") => Ok(Some(v1::OverriddenDate { at_ms: None })),
        Some(date) => read(date, zone).map(|ms| Some(v1::OverriddenDate { at_ms: Some(ms) })),
    };
    Ok(v1::OverrideSettings {
        unlock: date(args.unlock.as_deref(), dates::beginning, before.unlock)?,
        due: date(args.due.as_deref(), dates::parse, before.due)?,
        lock: date(args.lock.as_deref(), dates::parse, before.lock)?,
        extra_attempts: args.extra_attempts.unwrap_or(before.extra_attempts),
        excused: args.excused.unwrap_or(before.excused),
        // More than the cluster takes stays more than it takes.
        extra_seconds: args
            .extra_time
            .map_or(before.extra_seconds, |time| u32::try_from(time.as_secs()).unwrap_or(u32::MAX)),
    })
}

/// Excuses students from an assignment. What else is theirs there stays as it is.
pub async fn excuse(assignment: &AssignmentRef, users: &[&str], reason: &str, session: &Session) -> Result<()> {
    let all = all(assignment, session).await?;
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

async fn set(
    assignment: &AssignmentRef,
    whom: &WhomArgs,
    settings: v1::OverrideSettings,
    current: Option<&v1::Override>,
    reason: String,
    session: &Session,
) -> Result<()> {
    let set = put(assignment, whom, settings, current, reason, session).await?;
    if let Some(due_at_ms) = settings.due.and_then(|due| due.at_ms) {
        tell_if_earlier(assignment, due_at_ms, session).await;
    }
    session.show(json!({ "override": json::overridden(&set) }), || {
        format!("{assignment} for {}: {}.", name(&set), describe(&set))
    })
}

/// Sets an override in the place of the `current` one.
pub async fn put(
    assignment: &AssignmentRef,
    whom: &WhomArgs,
    settings: v1::OverrideSettings,
    current: Option<&v1::Override>,
    reason: String,
    session: &Session,
) -> Result<v1::Override> {
    let request = v1::SetOverrideRequest {
        course: assignment.course.clone(),
        assignment: assignment.assignment.clone(),
        user: whom.student.clone().unwrap_or_default(),
        section: whom.section.clone().unwrap_or_default(),
        settings: Some(settings),
        base_revision: current.map_or(0, |current| current.revision),
        reason,
    };
    Ok(session.call(request).await?.r#override.unwrap_or_default())
}

async fn list(assignment: &AssignmentRef, session: &Session) -> Result<()> {
    let all = all(assignment, session).await?;
    let value = json::list("overrides", all.iter().map(json::overridden).collect());
    session.show(value, || {
        let rows = all.iter().map(|it| vec![name(it), describe(it)]);
        text::table(&[keep("for"), cut("instead")], rows, "No extensions yet.")
    })
}

/// Warns if somebody's own due date is earlier than everyone else's: `+3d` counts from now.
async fn tell_if_earlier(assignment: &AssignmentRef, own_due_ms: i64, session: &Session) {
    // The date is set also if the assignment cannot be read now.
    let read = lectern_cli::assignment::get(assignment, session).await.unwrap_or_default();
    if let Some(due_ms) = read.settings.and_then(|settings| settings.due_at_ms).filter(|due_ms| own_due_ms < *due_ms) {
        output::note(&format!("This is earlier than everyone else's due date, {}.", text::time(due_ms)));
    }
}

/// Tells who has less time than everyone else, now that everyone's due date has moved.
pub async fn tell_who_has_less(assignment: &AssignmentRef, before: Option<i64>, now: Option<i64>, session: &Session) {
    // That it moved is no less true where the list is not for the caller.
    let all = all(assignment, session).await.unwrap_or_default();
    if let Some(words) = who_has_less(&all, before, now) {
        output::note(&words);
    }
}

/// Those whose own due date was no earlier than everyone's `before`, and is earlier `now`.
fn who_has_less(all: &[v1::Override], before: Option<i64>, now: Option<i64>) -> Option<String> {
    let is_overtaken = |due: i64| before.is_some_and(|before| before <= due) && now.is_none_or(|now| due < now);
    let own_due = |it: &v1::Override| it.settings?.due?.at_ms;
    let names: Vec<String> = all.iter().filter(|it| own_due(it).is_some_and(is_overtaken)).map(name).collect();
    (!names.is_empty()).then(|| {
        format!(
            "These have less time than everyone else: {}. Their own due date is now earlier than the assignment's. To \
             change it, use `extend set`.",
            names.join(", ")
        )
    })
}

/// After the time limit of a quiz changed: who has a fixed time more, which is another share of it now.
pub async fn tell_of_extra_time(quiz: &AssignmentRef, session: &Session) {
    // The limit is what it is also where the list is not for the caller.
    let all = all(quiz, session).await.unwrap_or_default();
    if let Some(words) = extra_time(quiz, &all) {
        output::note(&words);
    }
}

fn extra_time(quiz: &AssignmentRef, all: &[v1::Override]) -> Option<String> {
    let seconds = |it: &v1::Override| it.settings.map_or(0, |settings| settings.extra_seconds);
    let more = all.iter().filter(|it| seconds(it) > 0);
    let names: Vec<String> = more.map(|it| format!("{} ({} more)", name(it), text::span(seconds(it).into()))).collect();
    (!names.is_empty()).then(|| {
        format!(
            "Extra time did not change with the time limit: {}. Change it with `extend set {quiz} --extra-time`. \
             `roster extra-time {} STUDENT 50` adds a share of each quiz's time on top of it.",
            names.join(", "),
            quiz.course
        )
    })
}

fn name(it: &v1::Override) -> String {
    match &it.student {
        Some(student) => text::clean(&student.username),
        None => format!("all of {}", text::clean(&it.section)),
    }
}

/// Describes an extension. With extra time, it includes the student's whole time limit.
fn describe(it: &v1::Override) -> String {
    let settings = it.settings.unwrap_or_default();
    if settings.extra_seconds == 0 || it.time_limit_seconds == 0 {
        return in_words(&settings);
    }
    format!("{} (time limit: {} in total)", in_words(&settings), text::span(it.time_limit_seconds.into()))
}

/// Such as `due 2026-10-01 23:59, 1 more attempt`.
fn in_words(settings: &v1::OverrideSettings) -> String {
    let dates = [("opens", settings.unlock), ("due", settings.due), ("closes", settings.lock)];
    let mut words: Vec<String> = dates
        .into_iter()
        .filter_map(|(name, date)| Some(format!("{name} {}", date?.at_ms.map_or_else(|| "never".into(), text::time))))
        .collect();
    if settings.extra_attempts > 0 {
        words.push(text::count(settings.extra_attempts, "extra attempt", "extra attempts"));
    }
    if settings.extra_seconds > 0 {
        words.push(format!("{} extra in a quiz", text::span(settings.extra_seconds.into())));
    }
    if settings.excused {
        words.push("excused".into());
    }
    if words.is_empty() { "same as everyone".into() } else { words.join(", ") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_are_left_cleared_changed_or_given_back_one_by_one() {
        let before = v1::OverrideSettings {
            due: Some(v1::OverriddenDate { at_ms: Some(7) }),
            lock: Some(v1::OverriddenDate { at_ms: Some(9) }),
            extra_attempts: 1,
            ..Default::default()
        };
        let args = OverrideArgs {
            due: Some("none".into()),
            lock: Some("assignment".into()),
            excused: Some(true),
            ..OverrideArgs::default()
        };
        let after = changed(&args, before, &TimeZone::UTC).unwrap();
        assert_eq!((after.due, after.lock), (Some(v1::OverriddenDate { at_ms: None }), None));
        assert_eq!(in_words(&after), "due never, 1 extra attempt, excused");
    }

    #[test]
    fn a_user_who_had_more_time_and_has_less_since_the_date_moved_is_named() {
        let of = |section: &str, at_ms| {
            let due = Some(v1::OverriddenDate { at_ms });
            let settings = Some(v1::OverrideSettings { due, ..Default::default() });
            v1::Override { section: section.into(), settings, ..Default::default() }
        };
        let all = [of("early", Some(5)), of("longer", Some(15)), of("longest", Some(30)), of("never", None)];
        let words = who_has_less(&all, Some(10), Some(20)).unwrap();
        assert!(words.starts_with("These have less time than everyone else: all of longer. "), "{words}");
        assert_eq!(who_has_less(&all, Some(20), Some(10)), None);
    }
}
