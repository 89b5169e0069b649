//! What forms need to know about a course: its short names, time zone and assignment groups.

use jiff::tz::TimeZone;
use lectern_frontend::text::zone;
use lectern_tui_kit::widgets::form::{Field, Kind};

use crate::app::Model;
use crate::app::distant_keys::GROUPS_IN_GRADEBOOK;

/// Returns the default time zone for a new course. This is the account's last known zone, falling back to this
/// computer's zone and then to UTC.
pub fn default_zone() -> String {
    zone::current().iana_name().filter(|name| *name != "Etc/UTC").unwrap_or("UTC").to_owned()
}

/// Checks a short name (slug) against the server's rules.
pub fn check_slug(typed: &str) -> Result<(), String> {
    let is_valid = typed.len() <= 40
        && typed.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-')
        && !typed.starts_with('-');
    if is_valid { Ok(()) } else { Err("Up to 40 of a-z, 0-9 and -, beginning with a letter or digit.".into()) }
}

/// Returns the course's time zone, or the user's time zone if the course has none. Returns a `TimeZone` marked as
/// unknown if this machine doesn't recognize the zone's name.
pub fn zone_of(course: &str, model: &Model) -> TimeZone {
    match model.time_zone(course) {
        "" => zone::current(),
        name => TimeZone::get(name).unwrap_or_else(|_| TimeZone::unknown()),
    }
}

/// Returns true if a course has weighted assignment groups. In such a course, assignments without a group don't count
/// towards the course grade.
pub fn is_weighted(model: &Model, course: &str) -> bool {
    let groups = model.cache.policies.get(course).map_or_default(|policy| policy.groups.as_slice());
    groups.iter().any(|group| group.settings.as_ref().is_some_and(|it| it.weight > 0))
}

/// Builds the field that picks an assignment group. `current` is a group's id, or empty.
pub fn group_field(current: &str, model: &Model, course: &str) -> Field {
    // Until the picker's list arrives, a short name reads better than an id.
    let mut groups = model.cache.policies.get(course).into_iter().flat_map(|policy| &policy.groups);
    let current = groups.find(|group| group.group_id == current).map_or(current, |group| &group.slug);

    let hint = if is_weighted(model, course) {
        "work without a group doesn't count; add groups in the gradebook"
    } else {
        &format!("add groups in the gradebook, with {GROUPS_IN_GRADEBOOK}")
    };
    Field::picker("group", "Group", Kind::Groups.of(course)).value(current).hint(hint)
}
