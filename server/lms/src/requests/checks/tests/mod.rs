mod approval;
mod corrected;
mod held_starter;
mod metadata;
mod privacy;
mod public;
mod public_run;
mod retry;
mod total;
mod waiting;
mod withheld;

use std::collections::BTreeMap;

use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{CheckRecord, CheckedAttemptRecord, CorrectTime, SubmissionRecord};
use lectern_proto::v1::{
    self, AccountRights, CheckScores, CheckState, CheckerSettings, CriterionTests, RerunAction, Scoring, TestVisibility,
};
use proptest::prelude::*;

use crate::fixture::files::submit_body;
use crate::fixture::{HOUR_MS, cs101, on, sample};
use crate::requests::checks;
use crate::requests::checks::fixture::{CheckFixture, graded, report, report_of, test};
use crate::requests::coursework::files;
use crate::requests::grading::rubrics::fixture::{criterion, mark};
use crate::store::prelude::*;

/// A duration after which a silent runner has lost its lease.
const LEASE_EXPIRY_MS: i64 = 13 * 60 * 1000;

#[test]
fn identical_submissions_share_one_check() {
    let mut checked = CheckFixture::new(graded());
    checked.submit("ada", "7");
    checked.submit("bob", "7");
    assert_eq!(checked.counts(), [2, 0, 0, 0]);
    let leases = checked.lease("robin", 9);
    assert_eq!(leases.len(), 1);
    assert_eq!((&*leases[0].text, leases[0].checker.as_ref().unwrap().files.len()), ("7", 1));
    assert_eq!(checked.counts(), [0, 2, 0, 0]);
    assert!(checked.report("robin", &leases[0], report(7)));
    assert_eq!([checked.score("ada"), checked.score("bob")], [Some((7, 1)); 2]);
    let grade = checked.grade("ada").unwrap();
    assert!(grade.posted && grade.grader_user_id.is_empty());
    let dora = checked.class.add_student("dora");
    checked.submit("dora", "7");
    checked.class.advance(0);
    assert_eq!((checked.score(&dora), checked.lease("robin", 9).len()), (Some((7, 1)), 0));
    assert_eq!(checked.counts(), [0, 0, 3, 0]);
    let seen = checked.check("dora", "").unwrap();
    assert_eq!((seen.state(), seen.report.unwrap().score), (CheckState::Checked, 7 * POINT));
}

#[test]
fn check_fails_after_three_tries() {
    let mut checked = CheckFixture::with_submission();
    let lost = checked.lease("robin", 1).remove(0);
    checked.class.advance(LEASE_EXPIRY_MS);
    assert_eq!(checked.counts(), [1, 0, 0, 0]);
    assert!(!checked.report("robin", &lost, report(10)), "its lease has ended");
    // Robin has already failed to run this check, so the check is left to Rita as long as Rita keeps polling.
    checked.lease("rita", 0);
    assert!(checked.lease("robin", 1).is_empty());
    let second = checked.lease("rita", 1).remove(0);
    assert!(checked.fail("rita", &second) && !checked.fail("rita", &second));
    checked.class.advance(LEASE_EXPIRY_MS);
    let third = checked.lease("robin", 1).remove(0);
    checked.class.advance(LEASE_EXPIRY_MS);
    assert_eq!((checked.counts(), checked.score("ada")), ([0, 0, 0, 1], None));
    assert!(!checked.report("robin", &third, report(10)));
    let seen = checked.check("ada", "").unwrap();
    assert_eq!((seen.state(), &*seen.failure), (CheckState::Failed, ""));
    assert_eq!(checked.check("ines", "ada").unwrap().failure, "the runner did not report in time");
    let request = v1::ListChecksRequest { state: CheckState::Failed.into(), ..on("hw1") };
    let failed = checked.class.ask("tom", &request).unwrap().checks;
    assert_eq!(failed.iter().map(|check| &*check.student.as_ref().unwrap().username).collect::<Vec<_>>(), ["ada"]);
    checked.submit_and_check("ada", "8");
    assert_eq!(checked.score("ada"), Some((8, 2)));
}

#[test]
fn first_result_is_kept_when_report_is_repeated() {
    let mut checked = CheckFixture::with_submission();
    let lease = checked.lease("robin", 1).remove(0);
    assert!(!checked.report("rita", &lease, report(1)), "robin holds the lease");
    assert!(checked.report("robin", &lease, report(7)) && checked.report("robin", &lease, report(9)));
    assert_eq!(checked.score("ada"), Some((7, 1)));
    assert_eq!(checked.check("ada", "").unwrap().report.unwrap().score, 7 * POINT);
}

#[test]
fn retried_lease_request_returns_same_leases() {
    let mut checked = CheckFixture::new(graded());
    checked.submit("ada", "my text");
    let asked = v1::LeaseChecksRequest { process: "one".into(), most: 1, ..Default::default() };
    let request = || Body::LeaseChecks(asked.clone());
    let first = checked.class.world.run_with_key("robin", "key", request());
    let again = checked.class.world.run_with_key("robin", "key", request());
    assert_eq!(first, again);
    let needs_write =
        |key: &str| checked.class.world.query("robin", |view| checks::lease_needs_write(view, &asked, key));
    assert_eq!((needs_write("key"), needs_write("other")), (Ok(true), Ok(false)));
}

/// Courses take turns. Each student holds one place in the queue, for their newest attempt. Older attempts go last.
#[test]
fn queue_is_fair_to_courses_and_students() {
    let mut checked = CheckFixture::new(CheckerSettings::default());
    checked.class.add_student("dora");
    for (who, text) in [("ada", "a1"), ("bob", "b1"), ("ada", "a2"), ("dora", "d1"), ("ada", "a3")] {
        checked.submit(who, text);
    }
    let before = |checked: &CheckFixture, who: &str| checked.check(who, "").unwrap().before;
    assert_eq!([before(&checked, "ada"), before(&checked, "bob"), before(&checked, "dora")], [0, 1, 2]);
    // Queue one check in another course. Courses take turns, so it is leased second.
    let one = all_checks(&checked).into_values().next().unwrap();
    let (check_id, course_id) = (checked.class.world.id(), checked.class.other_course_id.clone());
    let other_course_check = CheckRecord { check_id, course_id, lane: 0, since_ms: checked.class.world.now_ms, ..one };
    let key = crate::records::checks::queue::key(&other_course_check);
    checked.class.put(Table::Checks, tables::Checks.key(&other_course_check.check_id), &other_course_check);
    checked.class.put_raw(Table::CheckQueue, tables::CheckQueue.key(key), Vec::new());
    let order: Vec<String> = checked.lease("robin", 9).into_iter().map(|lease| lease.check_id).collect();
    assert_eq!(order.len(), 6);
    assert_eq!(order.iter().position(|id| *id == other_course_check.check_id), Some(1));
    let texts: Vec<String> = order
        .iter()
        .filter(|id| **id != other_course_check.check_id)
        .map(|id| {
            let check = crate::records::checks::check(&checked.class.world.store, id).unwrap().unwrap();
            crate::records::checks::work::of(&checked.class.world.store, &check).unwrap().text
        })
        .collect();
    assert_eq!(texts, ["a3", "b1", "d1", "a1", "a2"]);
}

/// Students see no results at all while the checker is stopped.
#[test]
fn visibility_of_each_test_is_respected_in_results() {
    let mut checked = CheckFixture::new(CheckerSettings::default());
    let lock = checked.class.world.now_ms + 2 * HOUR_MS;
    checked.class.change_settings("hw1", |settings| settings.lock_at_ms = Some(lock));
    // Give Bob an extension, so the assignment closes an hour later for him.
    let longer = v1::OverrideSettings {
        lock: Some(v1::OverriddenDate { at_ms: Some(lock + HOUR_MS) }),
        ..v1::OverrideSettings::default()
    };
    checked.class.set_override("hw1", "bob", longer);
    checked.submit("ada", "7");
    checked.report_next(report_of(vec![
        test("open", 5, TestVisibility::Visible),
        test("due", 5, TestVisibility::AfterDueDate),
        test("graded", 5, TestVisibility::AfterPublished),
        test("hidden", 5, TestVisibility::Hidden),
    ]));
    let names = |checked: &CheckFixture, who: &str, user: &str| {
        let report = checked.check(who, user).unwrap().report.unwrap();
        report.tests.into_iter().map(|test| test.name).collect::<Vec<_>>()
    };
    assert_eq!(names(&checked, "ada", ""), ["open"]);
    assert_eq!(checked.check("ada", "").unwrap().hidden_tests, 3);
    assert_eq!(names(&checked, "tom", "ada").len(), 4);
    checked.class.advance(2 * HOUR_MS + 1);
    assert_eq!(names(&checked, "ada", ""), ["open"], "Bob can still submit");
    checked.class.advance(HOUR_MS);
    assert_eq!(names(&checked, "ada", ""), ["open", "due"]);
    checked.set_stopped(true);
    assert_eq!(checked.check("ada", ""), None);
    assert_eq!(names(&checked, "tom", "ada").len(), 4);
    checked.set_stopped(false);
    assert_eq!(names(&checked, "ada", ""), ["open", "due"]);
}

#[test]
fn checks_are_paused_while_checker_is_stopped() {
    let mut checked = CheckFixture::with_submission();
    let lease = checked.lease("robin", 1).remove(0);
    checked.submit("bob", "8");
    checked.set_stopped(true);
    assert!(checked.lease("robin", 9).is_empty());
    assert!(checked.report("robin", &lease, report(7)), "a running check can still report");
    assert_eq!(checked.score("ada"), None);
    checked.set_stopped(false);
    assert_eq!(checked.score("ada"), Some((7, 1)));
    checked.check_all();
    assert_eq!(checked.score("bob"), Some((8, 1)));
}

#[test]
fn results_over_daily_limit_are_delayed() {
    let mut checked = CheckFixture::new(CheckerSettings { results_per_day: 1, ..CheckerSettings::default() });
    for text in ["1", "2"] {
        checked.submit_and_check("ada", text);
    }
    let later = checked.check("ada", "").unwrap();
    assert_eq!((later.state(), later.report), (CheckState::Checked, None));
    let wait_ms = later.shown_at_ms.unwrap() - checked.class.world.now_ms;
    assert!((23 * HOUR_MS..=24 * HOUR_MS).contains(&wait_ms));
    assert!(checked.check("tom", "ada").unwrap().report.is_some());
    checked.class.advance(wait_ms);
    assert!(checked.check("ada", "").unwrap().report.is_some());
}

/// When a different attempt starts to count, a grade set by the checker is updated. A grade set by a grader is kept.
#[test]
fn checker_does_not_overwrite_manual_grade() {
    let mut checked = CheckFixture::new(graded());
    for text in ["7", "5"] {
        checked.submit("ada", text);
        checked.submit_and_check("bob", text);
    }
    assert_eq!(checked.score("ada"), Some((5, 2)));
    let grade = checked.class.grade_request("hw1", "bob", 2, 9);
    checked.class.send("tom", grade).unwrap();
    checked.submit_and_check("bob", "1");
    assert_eq!(checked.score("bob"), Some((9, 2)));
    assert!(checked.class.needs_grading("hw1", "bob"), "the new attempt needs manual grading");
    checked.class.send("tom", v1::ChooseAttemptRequest { attempt: 1, user: "ada".into(), ..on("hw1") }).unwrap();
    checked.class.advance(0);
    assert_eq!(checked.score("ada"), Some((7, 1)));
}

#[test]
fn checker_does_not_score_manually_scored_criteria() {
    let mut checked = CheckFixture::without_checker();
    let rubric = v1::SetRubricRequest {
        criteria: vec![criterion("tests", 6, Scoring::One, &[]), criterion("style", 4, Scoring::One, &[])],
        ..on("hw1")
    };
    checked.class.send("ines", rubric).unwrap();
    let filled = |criterion: &str| CheckerSettings {
        scores: CheckScores::Criteria.into(),
        criteria: vec![CriterionTests { criterion: criterion.into(), tests: vec!["one".into(), "slow".into()] }],
        ..CheckerSettings::default()
    };
    assert_eq!(checked.set(filled("speed")).unwrap_err(), "NOT_FOUND");
    checked.set_total(filled("tests"), Some(30), None).unwrap();
    let tests = |one: i64| {
        let mut two = test("two", 5, TestVisibility::Visible);
        two.tags = vec!["slow".into()];
        report_of(vec![test("one", one, TestVisibility::Visible), two, test("other", 0, TestVisibility::Visible)])
    };
    checked.submit("ada", "first");
    checked.report_next(tests(5));
    assert_eq!(checked.score("ada"), None, "the style is not marked");
    let points = v1::MarkChange { points: Some(4 * POINT), ..mark("style", 0, &[]) };
    let marks = |attempt: u32, change: v1::MarkChange| v1::SetMarksRequest {
        user: "ada".into(),
        attempt,
        marks: vec![change],
        ..on("hw1")
    };
    let marked = checked.class.send("tom", marks(1, points.clone())).unwrap();
    assert_eq!(marked.grade.unwrap().score, 7 * POINT, "half of 6, and 4");
    checked.submit("ada", "second");
    let by_hand = v1::MarkChange { points: Some(POINT), ..mark("tests", 0, &[]) };
    checked.class.send("tom", marks(2, by_hand)).unwrap();
    checked.report_next(tests(10));
    let marked = checked.class.send("tom", marks(2, points)).unwrap();
    assert_eq!(marked.grade.unwrap().score, 5 * POINT, "tom's own mark stays");
}

#[test]
fn rerun_can_be_previewed_applied_and_undone() {
    let mut checked = CheckFixture::without_checker();
    // Bob submits before the checker exists, so only the rerun checks his work.
    checked.submit("bob", "4");
    checked.set(graded()).unwrap();
    checked.submit_and_check("ada", "7");
    assert_eq!([checked.score("ada"), checked.score("bob")], [Some((7, 1)), None]);
    checked.set(graded()).unwrap();
    let started = checked.rerun(RerunAction::Start).unwrap();
    assert_eq!((started.version, started.total, started.done), (2, 2, 0));
    assert_eq!(checked.rerun(RerunAction::Apply).unwrap_err(), "WRONG_STATE");
    for lease in checked.lease("robin", 9) {
        let score = if lease.text == "7" { 6 } else { 5 };
        checked.report("robin", &lease, report(score));
    }
    let counted = checked.checker("ines").rerun.unwrap();
    assert_eq!([counted.done, counted.up, counted.down, counted.same, counted.failed], [2, 1, 1, 0, 0]);
    assert_eq!(checked.score("ada"), Some((7, 1)), "the new results are not applied yet");
    assert_eq!(checked.check("ada", "").unwrap().version, 1);
    checked.rerun(RerunAction::Apply).unwrap();
    assert_eq!([checked.score("ada"), checked.score("bob")], [Some((6, 1)), Some((5, 1))]);
    assert_eq!((checked.check("ada", "").unwrap().version, checked.counts()), (2, [0, 0, 2, 0]));
    let undone = checked.rerun(RerunAction::Undo).unwrap();
    assert!(undone.undone);
    assert_eq!([checked.score("ada"), checked.score("bob")], [Some((7, 1)), None]);
    assert_eq!((checked.check("bob", ""), checked.counts()), (None, [0, 0, 1, 0]));
    // This version's results are already stored, so a second rerun finishes immediately.
    let again = checked.rerun(RerunAction::Start).unwrap();
    assert_eq!((again.total, again.done), (2, 2));
    checked.rerun(RerunAction::Drop).unwrap();
    assert_eq!(checked.checker("ines").rerun, None);
}

#[test]
fn best_result_is_used_unless_an_attempt_is_chosen() {
    let mut checked = CheckFixture::new(CheckerSettings { best_counts: true, ..graded() });
    for (text, counts) in [("5", (5, 1)), ("8", (8, 2)), ("3", (8, 2))] {
        checked.submit_and_check("ada", text);
        assert_eq!(checked.score("ada"), Some(counts));
    }
    let waiting = checked.class.submit("ada", "hw1", "9", "").unwrap().counted.unwrap();
    assert_eq!((waiting.attempt, waiting.because()), (2, v1::CountsBecause::Kept));
    checked.check_all();
    assert_eq!(checked.score("ada"), Some((9, 4)));
    let choose = |attempt| v1::ChooseAttemptRequest { attempt, user: "ada".into(), ..on("hw1") };
    for (attempt, score) in [(1, (5, 1)), (0, (9, 4))] {
        checked.class.send("tom", choose(attempt)).unwrap();
        checked.class.advance(0);
        assert_eq!(checked.score("ada"), Some(score));
    }
}

/// Uploading different checker files revokes the approval.
#[test]
fn setup_script_needs_admin_approval() {
    let mut checked = CheckFixture::new(CheckerSettings { has_setup: true, ..graded() });
    checked.submit("ada", "7");
    assert!(checked.lease("robin", 1).is_empty());
    let approved = CheckerSettings { has_setup: true, setup_approved: true, ..graded() };
    assert_eq!(checked.change("ines", approved.clone()).unwrap_err(), "WRONG_ROLE");
    let set = checked.change("root", approved.clone()).unwrap();
    assert_eq!((set.version, set.settings.unwrap().setup_approved), (1, true), "approving doesn't create a version");
    assert_eq!(checked.lease("robin", 1).len(), 1);
    let kept =
        checked.change("ines", CheckerSettings { results_per_day: 3, setup_approved: false, ..approved.clone() });
    assert!(kept.unwrap().settings.unwrap().setup_approved, "the files are the same");
    let upload_id = checked.class.upload("ines", &[("tests.zip", b"other tests")]);
    let lost = checked.change("ines", CheckerSettings { upload_id, ..approved }).unwrap();
    assert!(!lost.settings.unwrap().setup_approved);
}

#[test]
fn checker_files_are_kept_while_needed() {
    let mut checked = CheckFixture::new(graded());
    let file_count = |checked: &CheckFixture| checked.class.world.store.len(Table::Files);
    checked.submit("ada", "7");
    let upload_id = checked.class.upload("ines", &[("tests.zip", b"new tests")]);
    checked.change("ines", CheckerSettings { upload_id, ..graded() }).unwrap();
    checked.class.advance(0);
    assert_eq!(file_count(&checked), 1, "ada's pending check has moved to the new files");
    checked.check_all();
    let remove = v1::SetCheckerRequest { base_version: 2, ..on("hw1") };
    checked.class.send("ines", remove).unwrap();
    assert_eq!((file_count(&checked), checked.checker("ines").checker), (0, None));
    checked.submit("ada", "8");
    assert_eq!(checked.check("ada", ""), None);
    assert_eq!(checked.change("ines", graded()).unwrap_err(), "INVALID_ARGUMENT", "its files are gone");
}

#[test]
fn deleting_assignment_or_course_deletes_checker_files() {
    let delete = v1::DeleteAssignmentRequest { ..on("hw1") };
    let delete_course = v1::UpdateCourseRequest { state: Some(v1::CourseState::Deleted.into()), ..cs101() };
    for body in [Body::DeleteAssignment(delete), Body::UpdateCourse(delete_course)] {
        let mut checked = CheckFixture::new(graded());
        checked.class.world.run::<()>("root", body).unwrap();
        checked.class.advance(0);
        assert_eq!(checked.class.world.store.len(Table::Files), 0);
    }
}

#[test]
fn check_is_deleted_with_its_last_submission() {
    let mut checked = CheckFixture::new(graded());
    for (who, text) in [("ada", "7"), ("bob", "7"), ("ada", "8")] {
        checked.submit(who, text);
    }
    let leased = checked.lease("robin", 2);
    assert_eq!(leased.len(), 2);
    let shared = leased.iter().find(|lease| lease.text == "7").unwrap().clone();
    let alone = leased.into_iter().find(|lease| lease.text == "8").unwrap();
    let request = v1::EraseUserRequest { user: "ada".into(), reason: "asked for it".into(), with_work: true };
    checked.class.world.person("dean", AccountRights { admin: true, ..AccountRights::default() });
    checked.class.send("dean", request).unwrap();
    for _ in 0..10 {
        checked.class.advance(0);
    }
    assert!(!checked.report("robin", &alone, report(8)), "the check was deleted with its submission");
    assert!(checked.report("robin", &shared, report(7)));
    assert_eq!(all_checks(&checked).len(), 1);
    assert_eq!(checked.counts(), [0, 0, 1, 0]);
    assert_eq!(checked.check("bob", "").unwrap().report.unwrap().score, 7 * POINT);
}

/// The lease is granted while the cluster time is wrong and far in the future.
#[test]
fn lease_expires_after_time_correction() {
    let mut checked = CheckFixture::with_submission();
    checked.lease("robin", 1);
    checked.class.world.now_ms -= 1_000 * HOUR_MS;
    checked.class.send("", CorrectTime::default()).unwrap();
    checked.class.advance(LEASE_EXPIRY_MS);
    assert_eq!(checked.counts(), [1, 0, 0, 0]);
}

/// A runner account also can't submit, be enrolled or be an administrator.
#[test]
fn runner_can_only_read_leased_files() {
    let mut checked = CheckFixture::new(graded());
    let submitted = checked.class.submit_files("ada", "hw1", &[("main.py", b"print(1)")]).unwrap();
    let work = submitted.submission.unwrap().files.remove(0).file_id;
    let reads = |checked: &CheckFixture, who: &str, id: &str| {
        checked.class.world.query(who, |view| files::open_file(view, id)).map(|file| file.name)
    };
    assert_eq!(reads(&checked, "robin", &work).unwrap_err(), "NOT_FOUND");
    let lease = checked.lease("robin", 1).remove(0);
    let tests = lease.checker.as_ref().unwrap().files[0].file_id.clone();
    assert_eq!(
        (reads(&checked, "robin", &work), reads(&checked, "robin", &tests)),
        (Ok("main.py".into()), Ok("tests.zip".into()))
    );
    assert_eq!(reads(&checked, "rita", &work).unwrap_err(), "NOT_FOUND");
    assert_eq!(reads(&checked, "ada", &tests).unwrap_err(), "NOT_FOUND");
    checked.report("robin", &lease, report(3));
    assert_eq!(reads(&checked, "robin", &work).unwrap_err(), "NOT_FOUND");
    let world = &mut checked.class.world;
    assert_eq!(world.run::<v1::SubmitResponse>("robin", submit_body("hw1", "1", "")).unwrap_err(), "WRONG_ROLE");
    let ask = v1::LeaseChecksRequest { process: "p".into(), most: 1, ..Default::default() };
    assert_eq!(world.send("ines", ask).unwrap_err(), "WRONG_ROLE");
    assert_eq!(world.send("ines", sample::student("robin")).unwrap_err(), "INVALID_ARGUMENT");
    let rights = |runner, admin| Some(AccountRights { runner, admin, ..AccountRights::default() });
    let create = v1::CreateUserRequest { rights: rights(true, true), ..sample::user("both", "Both") };
    assert_eq!(world.send("root", create).unwrap_err(), "INVALID_ARGUMENT");
    let update = v1::UpdateUserRequest { user: "ada".into(), rights: rights(true, false), ..Default::default() };
    assert_eq!(world.send("root", update).unwrap_err(), "INVALID_ARGUMENT");
}

#[test]
fn team_work_and_accepted_late_work_are_checked() {
    let mut checked = CheckFixture::without_checker();
    checked.class.team_up();
    checked.class.submit_as_team("lab");
    let set = |assignment: &str, upload_id: String| v1::SetCheckerRequest {
        settings: Some(CheckerSettings { upload_id, ..graded() }),
        ..on(assignment)
    };
    let upload_id = checked.class.upload("ines", &[("tests.zip", b"tests")]);
    checked.class.send("ines", set("lab", upload_id)).unwrap();
    checked.class.submit("bob", "lab", "6", "").unwrap();
    let lease = checked.lease("robin", 9);
    assert_eq!(lease.iter().map(|lease| &*lease.text).collect::<Vec<_>>(), ["6"]);
    checked.report("robin", &lease[0], report(6));
    let grades = checked.class.world.records(tables::Grades);
    assert_eq!(grades.iter().map(|grade| grade.entered_score / POINT).collect::<Vec<_>>(), [6, 6]);

    let now_ms = checked.class.world.now_ms;
    checked.class.change_settings("hw1", |settings| {
        (settings.due_at_ms, settings.lock_at_ms) = (Some(now_ms - HOUR_MS), Some(now_ms - HOUR_MS));
    });
    checked.set(graded()).unwrap();
    let offered = checked.class.submit("ada", "hw1", "5", "").unwrap().extension_request.unwrap();
    assert!(checked.lease("robin", 9).is_empty());
    checked.class.by("ines").accept_late_work(offered.request_id).unwrap();
    assert_eq!(checked.lease("robin", 9).len(), 1);
}

/// A randomly chosen action in the property test below.
#[derive(Clone, Copy, Debug)]
enum Step {
    Submit(u8, u8),
    Lease(u8),
    Report(u8, u8),
    Fail(u8),
    Lose,
    Set,
    Stop(bool),
    Rerun(u8),
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        4 => (0..2_u8, 0..5_u8).prop_map(|(who, text)| Step::Submit(who, text)),
        4 => (0..2_u8).prop_map(Step::Lease),
        4 => (0..9_u8, 0..10_u8).prop_map(|(lease, score)| Step::Report(lease, score)),
        1 => (0..9_u8).prop_map(Step::Fail),
        1 => Just(Step::Lose),
        1 => Just(Step::Set),
        1 => any::<bool>().prop_map(Step::Stop),
        1 => (1..5_u8).prop_map(Step::Rerun),
    ];
    proptest::collection::vec(step, 1..40)
}

/// Returns all check records, keyed by check id.
fn all_checks(checked: &CheckFixture) -> BTreeMap<String, CheckRecord> {
    checked.class.world.records(tables::Checks).into_iter().map(|check| (check.check_id.clone(), check)).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn each_submission_gets_exactly_one_outcome(steps in steps()) {
        const STUDENTS: [&str; 2] = ["ada", "bob"];
        const RUNNERS: [&str; 2] = ["robin", "rita"];
        let mut checked = CheckFixture::new(graded());
        let (mut leases, mut accepted) = (Vec::new(), BTreeMap::new());
        let mut ended: BTreeMap<String, CheckRecord> = BTreeMap::new();
        for step in steps {
            match step {
                Step::Submit(who, text) => checked.submit(STUDENTS[usize::from(who)], &text.to_string()),
                Step::Lease(who) => {
                    let runner = RUNNERS[usize::from(who)];
                    leases.extend(checked.lease(runner, 2).into_iter().map(|lease| (runner, lease)));
                }
                Step::Report(at, score) if !leases.is_empty() => {
                    let (runner, lease) = &leases[usize::from(at) % leases.len()];
                    if checked.report(runner, lease, report(score.into())) {
                        let by: &mut String = accepted.entry(lease.check_id.clone()).or_default();
                        prop_assert!(by.is_empty() || *by == lease.lease, "two leases brought an outcome");
                        by.clone_from(&lease.lease);
                    }
                }
                Step::Fail(at) if !leases.is_empty() => {
                    let (runner, lease) = &leases[usize::from(at) % leases.len()];
                    checked.fail(runner, lease);
                }
                Step::Lose => checked.class.advance(LEASE_EXPIRY_MS),
                Step::Set => drop(checked.set(graded()).unwrap()),
                Step::Stop(stopped) => checked.set_stopped(stopped),
                Step::Rerun(action) => drop(checked.rerun(RerunAction::try_from(i32::from(action)).unwrap())),
                Step::Report(..) | Step::Fail(_) => {}
            }
            for (check_id, check) in all_checks(&checked) {
                if let Some(before) = ended.get(&check_id) {
                    let outcome = |it: &CheckRecord| (it.state, it.score, it.ended_at_ms, it.ended_by_lease_id.clone());
                    prop_assert_eq!(outcome(before), outcome(&check), "an outcome stays");
                } else if crate::records::checks::has_ended(&check) {
                    ended.insert(check_id, check);
                }
            }
        }
        // Let a runner drain the queue.
        checked.set_stopped(false);
        checked.class.advance(LEASE_EXPIRY_MS);
        while let Some(lease) = checked.lease("robin", 1).pop() {
            checked.report("robin", &lease, report(1));
        }
        let store = &checked.class.world.store;
        prop_assert!(store.prefix(tables::CheckQueue, (), None, Order::Ascending, 1).unwrap().is_empty());
        let checks = all_checks(&checked);
        prop_assert!(checks.values().all(crate::records::checks::has_ended));
        let submissions: Vec<(Vec<u8>, SubmissionRecord)> =
            store.records(tables::Submissions, (), None, Order::Ascending, 1_000).unwrap();
        for (key, _) in &submissions {
            let row: CheckedAttemptRecord = store.get(Table::CheckedAttempts, key).unwrap().expect("the attempt has a check");
            prop_assert!(checks.contains_key(&row.check_id));
        }
        let [waiting, running, done, failed] = checked.counts();
        prop_assert_eq!((waiting + running, (done + failed) as usize), (0, submissions.len()));
    }
}
