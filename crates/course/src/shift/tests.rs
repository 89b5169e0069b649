use jiff::ToSpan;
use jiff::civil::date;
use proptest::prelude::*;

use super::*;
use crate::kinds::{Assignment, Module};

const DAY_MS: i64 = 86_400_000;

fn ms(text: &str) -> i64 {
    text.parse::<Timestamp>().unwrap().as_millisecond()
}

fn berlin() -> TimeZone {
    TimeZone::get("Europe/Berlin").unwrap()
}

#[test]
fn keeps_local_time_across_daylight_saving() {
    let shift = Shift { days: 182, zone: berlin() };
    let (before, after) = ("2026-10-12T21:59:59Z", "2027-04-12T21:59:59Z");
    assert_eq!(shift.date(ms(before)).unwrap(), ms(after), "summer to summer");
    assert_eq!(shift.date(ms("2026-11-30T22:59:59Z")).unwrap(), ms("2027-05-31T21:59:59Z"), "winter to summer");
    let skipped = Shift { days: 7, zone: berlin() }.date(ms("2027-03-21T01:30:00Z")).unwrap();
    assert_eq!(skipped, ms("2027-03-28T01:30:00Z"), "02:30 does not exist on that day, 03:30 does");
}

#[test]
fn shifts_course_to_new_start_date() {
    let assignment = Assignment { due_at: Some(ms("2026-10-12T21:59:59Z")), ..Assignment::default() };
    let module = Module { release_at: Some(ms("2026-10-04T22:00:00Z")), ..Module::default() };
    let mut course = Course { assignments: vec![assignment], modules: vec![module], ..Course::default() };
    let first = first_date(&course, &berlin()).unwrap();
    assert_eq!(first, date(2026, 10, 5));
    Shift::between(first, date(2027, 4, 5), berlin()).course(&mut course).unwrap();
    assert_eq!(first_date(&course, &berlin()), Some(date(2027, 4, 5)));
    assert_eq!(course.assignments[0].due_at, Some(ms("2027-04-12T21:59:59Z")));
    assert_eq!(first_date(&Course::default(), &berlin()), None);
}

#[test]
fn rejects_huge_shift() {
    for days in [99_999_999, i64::MAX, i64::MIN] {
        assert!(Shift { days, zone: berlin() }.date(0).is_err(), "{days}");
    }
}

proptest! {
    #[test]
    fn keeps_local_time_unless_hour_is_skipped(at in 0_i64..3_000_000_000, days in -4_000_i64..4_000) {
        let zone = berlin();
        let local = |ms| Timestamp::from_millisecond(ms).unwrap().to_zoned_datetime(zone.clone()).datetime();
        let at = at * 1_000 + 10_000 * DAY_MS;
        let moved = Shift { days, zone: zone.clone() }.date(at).unwrap();
        let expected = local(at).checked_add(days.days()).unwrap();
        let exists = !matches!(zone.to_ambiguous_timestamp(expected).offset(), jiff::tz::AmbiguousOffset::Gap { .. });
        prop_assert_eq!(exists, local(moved) == expected);
    }
}
