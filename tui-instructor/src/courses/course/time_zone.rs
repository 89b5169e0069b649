//! Chooses the time zone of a new course. When a course's zone changes, asks the user whether to move its dates.

use jiff::tz::TimeZone;
use lectern_frontend::features::courses::course;
use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{Result, Session, input};
use lectern_frontend::text;
use lectern_proto::v1;

use crate::ui::course_fields::default_zone;
use crate::ui::dates;

const TIME_FORMAT: &str = "%Y-%m-%d %H:%M";

/// Like [`default_zone`], but asks the server for the account's zone first.
pub async fn current_default_zone(session: &Session) -> Result<String> {
    session.require_token()?;
    session.use_time_zone_of(&session.call(v1::WhoAmIRequest {}).await?.user.unwrap_or_default());
    Ok(default_zone())
}

/// An example that shows the user the effect of changing a course's time zone. It holds one due date, formatted in both
/// the old and the new zone.
pub struct Example {
    assignment: String,
    old_zone: String,
    before: String,
    after: String,
}

impl Example {
    /// Finds a due date whose local time would be different in `new_zone`. Prefers the next upcoming due date.
    pub async fn find(slug: &CourseArg, new_zone: &str, session: &Session) -> Result<Option<Self>> {
        let old_zone = course::get(slug, session).await?.time_zone;
        let load = |name: &str| dates::zone(if name.is_empty() { "UTC" } else { name });
        // If a zone is unknown, give no example and leave it to the server to report the error.
        let (Ok(old), Ok(new)) = (load(&old_zone), load(new_zone)) else { return Ok(None) };
        let assignments = session.list(v1::ListAssignmentsRequest::of(slug)).await?;
        let mut dues: Vec<(i64, String)> =
            assignments.into_iter().filter_map(|it| Some((it.settings?.due_at_ms?, it.slug))).collect();
        let now_ms = text::now_ms();
        dues.sort_by_key(|(due, _)| (*due < now_ms, due.abs_diff(now_ms)));
        let local = |ms: i64, zone: &TimeZone| text::in_zone(ms, TIME_FORMAT, zone.clone());
        let example = |(due, assignment): (i64, String)| Self {
            assignment,
            old_zone: old_zone.clone(),
            before: local(due, &old),
            after: local(due, &new),
        };
        Ok(dues.into_iter().map(example).find(|example| example.before != example.after))
    }

    /// Asks whether to move the course's dates so that, for example, 23:59 in the old zone becomes 23:59 in the new
    /// one.
    pub fn ask(&self) -> Result<bool> {
        let Self { assignment, before, after, .. } = self;
        let facts = format!("{assignment} is due {before}. In the new time zone, that moment is {after}.");
        input::confirm_default_yes(&facts, "Move all dates so that they keep their times of day?")
    }

    /// Explains how to restore the original times of day, after the time zone was changed without moving the dates.
    pub fn advice(&self, slug: &CourseArg, new_zone: &str) -> String {
        let Self { assignment, old_zone, before, after } = self;
        format!(
            "No date moved, so {assignment} is now due {after} instead of {before}. To keep the times of day:\n  \
             course edit {slug} --time-zone {old_zone} --keep-times false\n  \
             course edit {slug} --time-zone {new_zone} --keep-times"
        )
    }
}

/// Returns a message that says how many dates were moved to keep their local time in the new time zone.
pub fn moved_message(moved: u32) -> String {
    format!("{} to keep the times of day.", text::count(moved, "date moved", "dates moved"))
}
