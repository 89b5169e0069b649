use lectern_proto::v1;
use lectern_walk::class;

use super::{fill, staff};

#[test]
fn event_is_added_from_the_calendar() {
    let server = class();
    let mut ines = staff(&server, "ines", "c");
    ines.assert_shows("a add event");
    ines.press("a");
    fill(&mut ines, "Title", "Guest lecture");
    fill(&mut ines, "When", "2026-10-20 12:00");
    ines.press("ctrl-s");
    ines.assert_shows("The event is in the calendar.");

    let dates = server.call("ada", &v1::ListDatesRequest::default()).unwrap().dates;
    let event = dates.iter().find(|date| date.title == "Guest lecture").unwrap();
    assert_eq!((&*event.assignment_slug, event.points_possible), ("guest-lecture-oct20", 0));
}

#[test]
fn limited_ta_is_offered_no_event() {
    staff(&class(), "lena", "c").assert_hides("add event");
}
