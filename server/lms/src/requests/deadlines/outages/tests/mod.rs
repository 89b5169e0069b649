mod full_disks;
mod notices;
mod restores;

use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, sample};
use lectern_proto::internal::v1::Advance;
use lectern_proto::v1::{ExtendForOutageRequest, OverrideSettings, PlanOutageExtensionRequest};

const HOUR: u32 = 3_600;

/// Returns a class and the timestamp of 12:00. The class's cluster had no leader from 12:00 to 14:00. `hw1` was due at
/// 13:00, `hw2` at 15:00, and `hw3` is due two days later.
fn class() -> (Class, i64) {
    let mut class = Class::new();
    let noon = class.world.now_ms;
    let at = |hours: i64| Some(noon + hours * HOUR_MS);
    class.assignment("hw1", 10, |it| (it.due_at_ms, it.lock_at_ms) = (at(1), at(3)));
    class.assignment("hw2", 10, |it| (it.due_at_ms, it.lock_at_ms) = (at(3), at(3)));
    class.assignment("hw3", 10, |it| it.due_at_ms = at(48));
    fail(&mut class, noon, 7_200);
    (class, noon)
}

#[allow(clippy::unnecessary_wraps, reason = "the request field is an Option")]
fn extension(noon: i64, reach_hours: u32, extra_hours: u32) -> Option<OutageExtension> {
    Some(OutageExtension {
        ended_at_ms: None,
        course: "cs101".into(),
        started_at_ms: noon,
        reach_seconds: reach_hours * HOUR,
        extra_seconds: extra_hours * HOUR,
    })
}

fn plan(class: &Class, who: &str, extension: Option<OutageExtension>) -> RunResult<v1::PlanOutageExtensionResponse> {
    class.ask(who, &PlanOutageExtensionRequest { extension: extension.clone(), skip_brief: false })
}

fn extend(
    class: &mut Class,
    who: &str,
    extension: Option<OutageExtension>,
    digest: &str,
) -> RunResult<Vec<MovedDates>> {
    Ok(class.send(who, ExtendForOutageRequest { extension, digest: digest.into(), reason: "power cut".into() })?.moved)
}

/// Summarizes each change as (assignment, student or section, new due date, new closing date). Dates are in minutes
/// after noon.
fn moved(moved: &[MovedDates], noon: i64) -> Vec<(String, String, Option<i64>, Option<i64>)> {
    let minutes = |at_ms: Option<i64>| at_ms.map(|at_ms| (at_ms - noon) / 60_000);
    let target = |it: &MovedDates| it.student.as_ref().map_or(it.section.clone(), |student| student.username.clone());
    let summarize = |it: &MovedDates| {
        (it.assignment_slug.clone(), target(it), minutes(it.new_due_at_ms), minutes(it.new_lock_at_ms))
    };
    moved.iter().map(summarize).collect()
}

fn assignment_change(slug: &str, due: i64, lock: i64) -> (String, String, Option<i64>, Option<i64>) {
    (slug.into(), String::new(), Some(due), Some(lock))
}

#[test]
fn any_user_can_list_outages_newest_first() {
    let (mut class, noon) = class();
    let earlier = OutageRecord { started_at_ms: noon - 9 * HOUR_MS, ended_at_ms: noon - 8 * HOUR_MS, restored: false };
    class.put(Table::Outages, tables::Outages.key(earlier.started_at_ms), &earlier);
    let listed = class.ask("eve", &v1::ListOutagesRequest::default()).unwrap();
    let listed: Vec<i64> = listed.outages.iter().map(|outage| (outage.started_at_ms - noon) / HOUR_MS).collect();
    assert_eq!(listed, [0, -9]);
}

#[test]
fn extension_matches_plan_and_is_idempotent() {
    let (mut class, noon) = class();
    let asked = extension(noon, 24, 2);
    let planned = plan(&class, "ines", asked.clone()).unwrap();
    // A date that fell during the outage first moves to one minute after the outage ends. The two extra hours are added
    // to that time.
    let expected = [assignment_change("hw1", 241, 300), assignment_change("hw2", 300, 300)];
    assert_eq!(moved(&planned.moved, noon), expected);
    let done = extend(&mut class, "ines", asked.clone(), &planned.digest).unwrap();
    assert_eq!(done, planned.moved);
    assert_eq!(class.seen_by("ada", "hw1").mine.unwrap().due_at_ms, planned.moved[0].new_due_at_ms);
    assert_eq!(extend(&mut class, "ines", asked.clone(), "").unwrap(), []);
    assert_eq!(plan(&class, "ines", asked).unwrap().moved, []);
    // A longer extension counts from the original date, so the two extensions don't add up.
    let more = extend(&mut class, "ines", extension(noon, 24, 3), "").unwrap();
    assert_eq!(moved(&more, noon), [assignment_change("hw1", 301, 360), assignment_change("hw2", 360, 360)]);
    let audit = class.view_of("ines").audit().unwrap();
    let actions: Vec<String> = audit.into_iter().map(|entry| entry.action).take(3).collect();
    assert_eq!(actions, ["outage.extend", "assignment.dates", "assignment.dates"]);
}

#[test]
fn extension_skips_manually_edited_date() {
    let (mut class, noon) = class();
    extend(&mut class, "ines", extension(noon, 24, 1), "").unwrap();
    class.set_due_date("hw2", noon + 200 * 60_000);
    let more = extend(&mut class, "ines", extension(noon, 24, 2), "").unwrap();
    let due: Vec<_> = moved(&more, noon).into_iter().map(|(slug, _, due, _)| (slug, due)).collect();
    assert_eq!(due, [("hw1".to_owned(), Some(241)), ("hw2".to_owned(), None)], "only the lock date of hw2 moves");
}

#[test]
fn dates_of_overrides_are_moved_by_extension() {
    let (mut class, noon) = class();
    let own_date = sample::due_at(noon + 150 * 60_000);
    // Ada has her own due date and inherits the assignment's closing date. Bob is excused.
    class.set_override("hw2", "ada", own_date);
    class.set_override("hw2", "bob", OverrideSettings { excused: true, ..own_date });
    let done = extend(&mut class, "ines", extension(noon, 1, 4), "").unwrap();
    let ada_change = ("hw2".to_owned(), "ada".to_owned(), Some(390), None);
    assert_eq!(
        moved(&done, noon),
        [assignment_change("hw1", 361, 420), assignment_change("hw2", 420, 420), ada_change]
    );
    assert_eq!(extend(&mut class, "ines", extension(noon, 1, 4), "").unwrap(), []);
}

/// If an override's due date moves past its inherited closing date, the override gets its own closing date.
#[test]
fn closing_date_follows_extended_due_date() {
    let (mut class, noon) = class();
    class.extend("hw3", "ada", noon + HOUR_MS);
    class.change_settings("hw3", |settings| settings.lock_at_ms = Some(noon + 49 * HOUR_MS));
    let done = extend(&mut class, "ines", extension(noon, 0, 100), "").unwrap();
    let ada_change = moved(&done, noon).into_iter().find(|(slug, ..)| slug == "hw3").unwrap();
    assert_eq!(ada_change, ("hw3".to_owned(), "ada".to_owned(), Some(6_121), Some(6_121)));
}

/// An extension requires an instructor, a recorded outage, an up-to-date plan and an open course.
#[test]
fn rejects_invalid_outage_extensions() {
    let (mut class, noon) = class();
    let asked = extension(noon, 24, 2);
    for who in ["ada", "tom"] {
        assert_eq!(plan(&class, who, asked.clone()).unwrap_err(), "WRONG_ROLE");
        assert_eq!(extend(&mut class, who, asked.clone(), "").unwrap_err(), "WRONG_ROLE");
    }
    assert_eq!(plan(&class, "eve", asked.clone()).unwrap_err(), "NOT_FOUND");
    assert_eq!(extend(&mut class, "ines", extension(noon + 1, 24, 2), "").unwrap_err(), "NOT_FOUND");
    assert_eq!(extend(&mut class, "ines", extension(noon, 24, 0), "").unwrap_err(), "INVALID_ARGUMENT");
    let digest = plan(&class, "ines", asked.clone()).unwrap().digest;
    class.assignment("hw4", 10, |it| it.due_at_ms = Some(noon + HOUR_MS));
    assert_eq!(extend(&mut class, "ines", asked.clone(), &digest).unwrap_err(), "STALE_REVISION");
    class.set_course_state(v1::CourseState::Completed);
    assert_eq!(extend(&mut class, "ines", asked, "").unwrap_err(), "WRONG_STATE");
}

/// Records an outage that begins at `start_ms`, and returns that time.
fn fail(class: &mut Class, start_ms: i64, seconds: i64) -> i64 {
    class.world.now_ms = start_ms + seconds * 1000;
    class.end_outage(seconds * 1000);
    start_ms
}

/// Returns the start of the default outage.
fn chosen(class: &Class, reach_hours: u32) -> i64 {
    let latest = class.ask("ines", &v1::ListOutagesRequest::default()).unwrap().outages[0].started_at_ms;
    let request = PlanOutageExtensionRequest { extension: extension(latest, reach_hours, 1), skip_brief: true };
    class.ask("ines", &request).unwrap().outage.unwrap().started_at_ms
}

#[test]
fn restarts_after_a_missed_date_are_skipped() {
    let (mut class, noon) = class();
    fail(&mut class, noon + 3 * HOUR_MS, 1);
    let restart = fail(&mut class, noon + 5 * HOUR_MS, 70);
    assert_eq!(chosen(&class, 24), noon);
    assert_eq!(chosen(&class, 1), restart, "the restart is out of reach");

    extend(&mut class, "ines", extension(noon, 24, 4), "").unwrap();
    assert_eq!(chosen(&class, 24), noon, "the original dates still count");
}

#[test]
fn long_outage_is_never_skipped() {
    let (mut class, noon) = class();
    let second = fail(&mut class, noon + 5 * HOUR_MS, 600);
    assert_eq!(chosen(&class, 24), second);

    fail(&mut class, noon + 6 * HOUR_MS, 1);
    assert_eq!(chosen(&class, 24), second);
}

#[test]
fn restart_is_skipped_only_for_an_outage_with_a_date() {
    let (mut class, noon) = class();
    let outage = fail(&mut class, noon + 60 * HOUR_MS, 600);
    let restart = fail(&mut class, noon + 61 * HOUR_MS, 1);
    assert_eq!(chosen(&class, 24), restart);

    class.extend("hw3", "ada", outage + 1_000);
    assert_eq!(chosen(&class, 24), outage);
}

#[test]
fn restart_over_an_extended_date_is_skipped() {
    let (mut class, noon) = class();
    let outage = fail(&mut class, noon + 48 * HOUR_MS, 30);
    let done = extend(&mut class, "ines", extension(outage, 24, 1), "").unwrap();

    fail(&mut class, done[0].new_due_at_ms.unwrap(), 5);
    assert_eq!(chosen(&class, 24), outage);
}

/// Gives two more hours for a period, whose times are in hours after noon.
fn stated(noon: i64, from: i64, until: i64) -> Option<OutageExtension> {
    let ended_at_ms = Some(noon + until * HOUR_MS);
    Some(OutageExtension { ended_at_ms, ..extension(noon + from * HOUR_MS, 24, 2)? })
}

#[test]
fn stated_period_moves_dates_once() {
    let (mut class, noon) = class();
    class.world.now_ms = noon + 50 * HOUR_MS;
    let outages = class.ask("ines", &v1::ListOutagesRequest::default()).unwrap();

    let done = extend(&mut class, "ines", stated(noon, 47, 49), "").unwrap();
    assert_eq!(moved(&done, noon), [("hw3".into(), String::new(), Some(51 * 60 + 1), None)]);
    assert_eq!(extend(&mut class, "ines", stated(noon, 47, 49), "").unwrap(), []);
    assert_eq!(extend(&mut class, "ines", stated(noon, 46, 49), "").unwrap(), [], "only its start was corrected");

    let audit = class.ask("ines", &v1::ListAuditRequest { ..cs101() }).unwrap();
    assert!(audit.entries[0].before.starts_with("stated outage from"), "{audit:?}");
    assert_eq!(class.ask("ines", &v1::ListOutagesRequest::default()).unwrap(), outages, "other courses see nothing");
}

#[test]
fn stated_and_recorded_outage_do_not_add_up() {
    for is_stated_first in [false, true] {
        let (mut class, noon) = class();
        let mut both = [extension(noon, 24, 2), stated(noon, -1, 2)];
        both.rotate_left(usize::from(is_stated_first));

        assert_eq!(both.map(|asked| extend(&mut class, "ines", asked, "").unwrap().len()), [2, 0]);
    }
}

#[test]
fn rejects_invalid_periods() {
    let (mut class, noon) = class();
    for (from, until) in [(1, 1), (2, 1), (1, 3), (-700, 1)] {
        assert_eq!(extend(&mut class, "ines", stated(noon, from, until), "").unwrap_err(), "INVALID_ARGUMENT");
    }
    assert_eq!(extend(&mut class, "tom", stated(noon, 0, 1), "").unwrap_err(), "WRONG_ROLE");
}
