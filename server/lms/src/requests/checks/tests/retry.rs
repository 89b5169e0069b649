//! Tests which runner retries a check after a failed try.

use lectern_proto::v1;

use crate::requests::checks::fixture::{CheckFixture, failure, graded, report};
use crate::rules::checks::leases::{PROCESS_TIMEOUT_MS, REASSIGN_AFTER_MS};

#[test]
fn check_is_retried_after_all_runners_fail() {
    let mut checked = CheckFixture::with_submission();
    for runner in ["robin", "rita", "robin"] {
        let lease = checked.lease(runner, 1).pop().unwrap_or_else(|| panic!("{runner} gets no work"));
        assert!(checked.fail(runner, &lease));
    }
    assert_eq!(checked.counts(), [0, 0, 0, 1]);
}

#[test]
fn retry_does_not_wait_for_lost_runner() {
    let mut checked = CheckFixture::new(graded());
    checked.lease("rita", 0);
    checked.submit("ada", "7");
    let lease = checked.lease("robin", 1).remove(0);
    checked.fail("robin", &lease);
    assert!(checked.lease("robin", 1).is_empty(), "the retry is reserved for another runner");
    checked.class.advance(REASSIGN_AFTER_MS);
    assert_eq!(checked.lease("robin", 1).len(), 1);
}

#[test]
fn lease_expires_from_the_last_heartbeat() {
    let mut checked = CheckFixture::with_submission();
    checked.lease("robin", 1);
    checked.class.advance(10_000);
    checked.lease("robin", 0);

    checked.class.advance(REASSIGN_AFTER_MS - 1_000);
    assert_eq!(checked.counts(), [0, 1, 0, 0]);
    checked.class.advance(2_000);
    assert_eq!(checked.counts()[0], 1);
}

/// The end of a runner process can only be reported by the account that the process ran under.
#[test]
fn leases_of_ended_process_are_released_immediately() {
    let mut checked = CheckFixture::with_submission();
    let mut ask = |runner: &str, process: &str, ended: &[&str]| {
        let ended = ended.iter().map(|&it| it.to_owned()).collect();
        let request = v1::LeaseChecksRequest { process: process.into(), most: 1, ended, ..Default::default() };
        checked.class.send(runner, request).unwrap().leases.pop()
    };
    let lost = ask("robin", "first", &[]).unwrap();
    assert!(ask("rita", "other", &["first"]).is_none());
    let again = ask("robin", "second", &["first"]).unwrap();
    assert!(!checked.report("robin", &lost, report(1)) && checked.report("robin", &again, report(7)));
    assert_eq!(checked.checker("ines").runners, 2);
}

fn pause(checked: &mut CheckFixture, runner: &str) -> v1::LeaseChecksResponse {
    let pause = Some(v1::RunnerPause { reason: "no sandbox".into(), remaining_ms: 600_000, has_other_format: false });
    let request =
        v1::LeaseChecksRequest { process: format!("process of {runner}"), most: 1, pause, ..Default::default() };
    checked.class.send(runner, request).unwrap()
}

#[test]
fn staff_see_paused_runners() {
    let mut checked = CheckFixture::new(graded());
    pause(&mut checked, "rita");
    let shown = checked.checker("ines");
    let [paused] = &shown.paused_runners[..] else { panic!("{shown:?}") };
    assert_eq!((shown.runners, &*paused.name, &*paused.reason), (0, "rita", "no sandbox"));
    assert!(paused.until_ms >= shown.checker.as_ref().unwrap().set_at_ms + 600_000);
    assert!(checked.checker("ada").paused_runners.is_empty());

    checked.lease("rita", 1);
    assert!(checked.checker("ines").paused_runners.is_empty(), "the pause is over");
    pause(&mut checked, "rita");
    checked.class.advance(PROCESS_TIMEOUT_MS);
    assert!(checked.checker("ines").paused_runners.is_empty(), "the runner is gone");
}

#[test]
fn retries_do_not_wait_for_paused_runner() {
    let mut checked = CheckFixture::with_submission();
    assert!(pause(&mut checked, "rita").leases.is_empty());
    let lease = checked.lease("robin", 1).remove(0);
    checked.fail("robin", &lease);
    assert_eq!(checked.lease("robin", 1).len(), 1);
}

#[test]
fn faulty_runner_uses_no_try() {
    let mut checked = CheckFixture::new(graded());
    checked.submit("ada", "answer");

    for _ in 0..10 {
        let [lease] = &checked.lease("robin", 1)[..] else { panic!("the work no longer waits") };
        let outcome = v1::ReportCheckRequest { runner_is_faulty: true, ..failure("the disk is full") };
        assert!(checked.send_outcome("robin", lease, outcome));
    }
}
