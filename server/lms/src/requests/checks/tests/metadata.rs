//! Tests of the submission metadata that runners receive (e.g. submitter and due date), and of long time limits.

use lectern_proto::POINT;
use lectern_proto::v1::{CheckLimits, CheckerSettings, RerunAction};

use crate::fixture::DAY_MS;
use crate::requests::checks::fixture::{CheckFixture, graded, report};

fn with_metadata() -> CheckFixture {
    let mut fixture = CheckFixture::new(CheckerSettings { reads_metadata: true, ..graded() });
    fixture.class.add_student("mia");
    fixture.class.add_student("noa");
    fixture
}

#[test]
fn runner_gets_no_submission_metadata_by_default() {
    let mut fixture = CheckFixture::new(graded());
    fixture.class.add_student("mia");
    fixture.submit("mia", "same");
    assert_eq!(fixture.lease("robin", 1)[0].metadata, None);
}

#[test]
fn identical_submissions_run_separately_if_tests_read_metadata() {
    let mut fixture = with_metadata();
    fixture.submit("mia", "same");
    fixture.submit("noa", "same");
    let facts: Vec<_> = fixture.lease("robin", 9).into_iter().filter_map(|lease| lease.metadata).collect();
    assert_eq!((facts.len(), facts[0].points), (2, 10 * POINT));
    assert_ne!(facts[0].submitters[0].email, facts[1].submitters[0].email);
}

#[test]
fn metadata_lists_earlier_attempts() {
    let mut fixture = with_metadata();
    for score in [3, 7] {
        fixture.submit("mia", "same");
        fixture.report_next(report(score));
    }
    fixture.submit("mia", "same");
    let earlier = fixture.lease("robin", 1).remove(0).metadata.unwrap().earlier;
    let found: Vec<_> = earlier.iter().map(|it| (it.score, it.report.is_some())).collect();
    assert_eq!(found, [(Some(3 * POINT), false), (Some(7 * POINT), true)]);
}

#[test]
fn time_limit_is_at_most_40_minutes() {
    let limited = |wall_seconds| CheckerSettings {
        limits: Some(CheckLimits { wall_seconds, ..CheckLimits::default() }),
        ..graded()
    };
    let mut fixture = CheckFixture::new(limited(2_400));
    assert!(fixture.set(limited(2_401)).is_err());
    fixture.class.add_student("mia");
    fixture.submit("mia", "slow");
    let set_at_ms = fixture.checker("ines").checker.unwrap().set_at_ms;
    assert!(fixture.lease("robin", 1)[0].ends_at_ms > set_at_ms + 2_400_000);
}

#[test]
fn anonymous_student_gets_pseudonym() {
    let mut fixture = with_metadata();
    fixture.class.change_settings("hw1", |it| (it.post_manually, it.anonymous_grading) = (true, true));
    let mut submitter = || {
        fixture.submit("mia", "work");
        fixture.lease("robin", 1).remove(0).metadata.unwrap().submitters.remove(0)
    };
    let (first, second) = (submitter(), submitter());
    assert_eq!((&first, first.name.starts_with("Student ")), (&second, true));
}

#[test]
fn rerun_after_extension_uses_new_due_date() {
    let mut fixture = with_metadata();
    fixture.submit("mia", "work");
    let lease = fixture.lease("robin", 1).remove(0);
    assert!(fixture.report("robin", &lease, report(3)));
    let due_at_ms = lease.ends_at_ms + DAY_MS;
    fixture.class.extend("hw1", "mia", due_at_ms);
    fixture.rerun(RerunAction::Start).unwrap();
    assert_eq!(fixture.lease("robin", 1).remove(0).metadata.unwrap().due_at_ms, Some(due_at_ms));
}
