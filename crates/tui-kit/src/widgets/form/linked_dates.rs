//! Dates that move with another date of the form, as a closing date does with its due date.

use jiff::Span;
use jiff::tz::TimeZone;
use lectern_frontend::text::dates;

use super::field::format_date_input;
use super::{Field, Form};
use crate::render_context::RenderContext;

const DAY_SECONDS: i64 = 86_400;

/// Ties a date field to the field that it moves with.
pub(super) struct DateLink {
    leader: &'static str,
    /// What the form last put into the field. Any other text was typed by the user.
    text: String,
}

impl Field {
    /// Keeps this date's distance from the date in the field `leader`, until the user edits it. Call this after
    /// [`Self::date_value`].
    #[must_use]
    pub fn moves_with(mut self, leader: &'static str) -> Self {
        self.link = Some(DateLink { leader, text: self.raw() });
        self
    }

    /// Returns the name of the field that this one still moves with.
    pub(super) fn leader(&self) -> Option<&'static str> {
        self.link.as_ref().filter(|link| link.text == self.raw()).map(|link| link.leader)
    }
}

impl Form {
    /// Updates the dates that [move with](Field::moves_with) another. Call this after each edit.
    pub fn move_linked_dates(&mut self, ctx: &RenderContext) {
        for at in 0..self.fields.len() {
            let Some(leader) = self.fields[at].leader() else { continue };
            let moved = moved_date(&self.fields[at], self.field(leader), ctx);

            let field = &mut self.fields[at];
            let text = moved.map_or_else(|| field.initial.clone(), |ms| format_date_input(ms, &ctx.zone));
            if text != field.raw() {
                field.set(&text);
                field.is_selected = true;
                field.link = Some(DateLink { leader, text });
            }
        }
    }
}

/// Returns the follower's new date, or `None` if it stays.
fn moved_date(follower: &Field, leader: &Field, ctx: &RenderContext) -> Option<i64> {
    if !leader.is_dirty() {
        return None;
    }
    let from = wall_clock_seconds(leader.current_date?, &ctx.zone)?;
    let gap = wall_clock_seconds(follower.current_date?, &ctx.zone)? - from;
    dates::shift(leader.parsed_date(ctx)?, Span::new().days(gap / DAY_SECONDS).seconds(gap % DAY_SECONDS), &ctx.zone)
}

/// Counts seconds as if each day had 24 hours, so that 23:59 stays 23:59 when the clocks change.
fn wall_clock_seconds(ms: i64, zone: &TimeZone) -> Option<i64> {
    let in_utc = dates::to_local(ms, zone).to_zoned_datetime(TimeZone::UTC).ok()?;
    Some(in_utc.timestamp().as_millisecond() / 1_000)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::theme::ThemeName;

    /// Returns the closing date after these edits. Berlin's clocks change between the two initial dates.
    fn closes_after(edits: &[(&str, &str)]) -> String {
        let zone = TimeZone::get("Europe/Berlin").unwrap();
        let ctx = RenderContext { zone: zone.clone(), ..RenderContext::new(ThemeName::Mono, false) };
        let date = |name: &str, day: &str| Field::date(name, name).date_value(dates::parse(day, &zone, 0).ok(), &zone);
        let mut form = Form::new([date("due", "2026-10-23"), date("closes", "2026-10-26").moves_with("due")]);
        for (field, text) in edits {
            form.set(field, text);
            form.move_linked_dates(&ctx);
        }
        form.text("closes")
    }

    #[test]
    fn keeps_distance_and_time_of_day() {
        assert_eq!(closes_after(&[("due", "2026-10-30")]), "2026-11-02 23:59");
        assert_eq!(closes_after(&[("due", "2026-10-30"), ("due", "2026-10-01 12:00")]), "2026-10-04 12:00");
    }

    #[test]
    fn returns_when_leader_is_cleared() {
        assert_eq!(closes_after(&[("due", "2026-10-30"), ("due", "")]), "2026-10-26 23:59");
    }

    #[test]
    fn typed_date_stays() {
        let edits = [("due", "2026-10-24"), ("closes", "2026-10-26 23:59"), ("due", "2026-10-25")];
        assert_eq!(closes_after(&edits), "2026-10-26 23:59");
    }
}
