use lectern_proto::v1::ListDatesRequest;

use super::*;
use crate::fixture::{Class, HOUR_MS, all_pages, cs101, on, sample};

/// Returns the calendar as (assignment slug, date kind, hours from now) tuples.
fn dates(class: &Class, who: &str, request: &ListDatesRequest) -> Vec<(String, DateKind, i64)> {
    let now_ms = class.world.now_ms;
    let short = |date: CalendarDate| (date.assignment_slug.clone(), date.kind(), (date.at_ms - now_ms) / HOUR_MS);
    class.ask(who, request).unwrap().dates.into_iter().map(short).collect()
}

/// Creates a class with the assignments `past`, `soon`, `exam` (no due date) and `hidden` (unpublished).
fn class() -> Class {
    let mut class = Class::new();
    let now_ms = class.world.now_ms;
    let at = |hours: i64| Some(now_ms + hours * HOUR_MS);
    class.assignment("exam", 10, |it| (it.due_at_ms, it.unlock_at_ms, it.lock_at_ms) = (None, at(4), at(5)));
    class.assignment("soon", 10, |it| (it.due_at_ms, it.lock_at_ms) = (at(2), at(2)));
    class.assignment("past", 10, |it| it.due_at_ms = at(-2));
    class.assignment("hidden", 10, |it| (it.due_at_ms, it.published) = (at(1), false));
    class
}

/// Past dates and other kinds of date are only listed on request.
#[test]
fn lists_upcoming_dates_in_order() {
    let class = class();
    let upcoming = [("soon".to_owned(), DateKind::Due, 2), ("exam".to_owned(), DateKind::Closes, 5)];
    for who in ["ada", "tom", "ines"] {
        assert_eq!(dates(&class, who, &ListDatesRequest::default()), upcoming, "{who}");
    }
    let all = ListDatesRequest { from_ms: Some(0), all_kinds: true, ..Default::default() };
    let all: Vec<_> = dates(&class, "ada", &all).into_iter().map(|(slug, kind, _)| (slug, kind)).collect();
    let expected =
        [("past", DateKind::Due), ("soon", DateKind::Due), ("exam", DateKind::Opens), ("exam", DateKind::Closes)];
    assert_eq!(all, expected.map(|(slug, kind)| (slug.to_owned(), kind)));
    assert_eq!(dates(&class, "eve", &ListDatesRequest::default()), []);
    assert_eq!(dates(&class, "root", &ListDatesRequest::default()), [], "the admin is not enrolled in any course");
    let named = ListDatesRequest { ..cs101() };
    assert_eq!(class.ask("eve", &named).unwrap_err(), "NOT_FOUND");
    assert_eq!(dates(&class, "root", &named), upcoming);
}

/// Dates of deleted assignments are only listed on request.
#[test]
fn calendar_reflects_extensions_and_deletions() {
    let mut class = class();
    class.set_override("soon", "ada", sample::due_and_closed_at(class.world.now_ms + 9 * HOUR_MS));
    let own = ("soon".to_owned(), DateKind::Due, 9);
    assert_eq!(dates(&class, "ada", &ListDatesRequest::default()).last(), Some(&own));
    assert_eq!(dates(&class, "bob", &ListDatesRequest::default())[0].2, 2);
    class.send("ines", v1::DeleteAssignmentRequest { ..on("exam") }).unwrap();
    assert_eq!(dates(&class, "ada", &ListDatesRequest::default()), [own]);
    let with_cancelled = ListDatesRequest { cancelled: true, ..Default::default() };
    let listed = class.ask("ada", &with_cancelled).unwrap().dates;
    let listed: Vec<_> = listed.iter().map(|date| (&*date.assignment_slug, date.cancelled)).collect();
    assert_eq!(listed, [("exam", true), ("soon", false)]);
}

#[test]
fn hides_excused_assignments() {
    let mut class = class();
    class.set_override("soon", "ada", OverrideSettings { excused: true, ..OverrideSettings::default() });
    assert_eq!(dates(&class, "ada", &ListDatesRequest::default()).len(), 1);
    let listed = class.ask("ada", &ListDatesRequest { cancelled: true, ..Default::default() }).unwrap().dates;
    assert_eq!((&*listed[0].assignment_slug, listed[0].cancelled), ("soon", true));
}

#[test]
fn pagination_returns_every_date() {
    let mut class = class();
    for number in 0..7 {
        class.assignment(&format!("hw{number}"), 1, |_| {});
    }
    let whole = dates(&class, "ada", &ListDatesRequest::default());
    let paged = all_pages(|page_token| {
        let request = ListDatesRequest { page_size: 4, page_token, ..Default::default() };
        (dates(&class, "ada", &request), class.ask("ada", &request).unwrap().next_page_token)
    });
    assert_eq!((paged.len(), paged), (9, whole));
}
