use jiff::tz::{TimeZone, offset};
use lectern_proto::v1;
use lectern_test_kit::screens::Harness;

use super::command::{full_disks_warning, longer_outage_warning, stated_period};
use super::keys::{EXTEND, MORE_TIME};
use super::{CourseOutages, HOUR, OutageList, Plan, PlannedMoves, default_extension_seconds};
use crate::tests::fake::{Call, Fake, NOW, Scenario, data, dates};
use crate::tests::{keys, signed_in, start_on};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &CourseOutages| OutageList { outages: fake.if_busy(dates::outages), suggested: None });
    call.query(|_: &Plan| {
        let plan = fake.if_busy(dates::outage_plan);
        PlannedMoves { moved: plan.moved, missed: plan.missed, digest: plan.digest, warning: None }
    });
}

fn outage(started_at_ms: i64, ended_at_ms: i64) -> v1::Outage {
    v1::Outage { started_at_ms, ended_at_ms, ..Default::default() }
}

#[test]
fn default_extension_rounds_up_to_hours() {
    let extension_for = |seconds: i64| default_extension_seconds(&outage(0, seconds * 1000));
    assert_eq!(
        [extension_for(1), extension_for(3_600), extension_for(3_601), extension_for(i64::from(u32::MAX))],
        [HOUR, HOUR, 2 * HOUR, 28 * 24 * HOUR]
    );
}

#[test]
fn extends_by_the_shown_plan_and_plans_again_after_a_conflict() {
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = start_on(super::screen::list("cs101"), &mut fake);
    keys(&mut program, &mut fake, &format!("enter {} {}", MORE_TIME.keys[0], EXTEND.keys[0]));
    program.keys("y");
    let request = program.last::<v1::ExtendForOutageRequest>();
    assert_eq!((request.extension.unwrap().extra_seconds, &*request.digest), (5 * HOUR, "d"));

    let plans = program.sent::<Plan>().len();
    program.answer_change::<v1::ExtendForOutageRequest>(Err(data::stale_with("changed")));
    assert_eq!(program.sent::<Plan>().len(), plans + 1);
}

#[test]
fn list_starts_on_the_suggested_outage() {
    let outages = dates::outages();
    let earlier = outages[1];
    let mut program = Harness::new(signed_in(), super::screen::list("cs101"), NOW);
    program.answer_query::<CourseOutages>(Ok(OutageList { outages, suggested: Some(earlier) }));

    program.keys("enter");
    assert_eq!(program.last::<Plan>().0.started_at_ms, earlier.started_at_ms);
}

#[test]
fn brief_default_points_to_a_longer_outage() {
    let failure = outage(0, 300_000);
    let election = outage(900_000, 900_050);
    let warning =
        |chosen, minutes| longer_outage_warning(chosen, &[election, failure], std::time::Duration::from_mins(minutes));

    assert!(warning(&election, 30).unwrap().ends_with("--began 1970-01-01T00:00:00Z"));
    assert_eq!(warning(&election, 5), None);
    assert_eq!(warning(&failure, 30), None);
}

#[test]
fn default_points_to_recent_full_disks() {
    let full = v1::Outage { started_at_ms: 0, ended_at_ms: 300_000, disks_full: true, restored: false };
    let election = outage(900_000, 900_050);
    let warning = |minutes| full_disks_warning(&[full], &[election], std::time::Duration::from_mins(minutes));

    assert!(warning(30).unwrap().ends_with("--began 1970-01-01T00:00:00Z"));
    assert_eq!(warning(5), None);
}

#[test]
fn stated_period_is_in_the_course_time_zone() {
    let hour_ms = i64::from(HOUR) * 1000;
    let zone = TimeZone::fixed(offset(1));

    let period = stated_period("yesterday 22:00", "today 1:00", &zone, 36 * hour_ms).unwrap();
    assert_eq!(period, outage(21 * hour_ms, 24 * hour_ms));
}
