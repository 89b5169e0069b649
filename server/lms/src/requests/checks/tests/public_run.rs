//! Tests of public runs, in which a student runs the public tests on a runner without submitting.

use lectern_proto::PUBLIC_TESTS;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{self, CheckState, CheckerSettings, TestVisibility};

use crate::fixture::files::declare;
use crate::fixture::{HOUR_MS, MINUTE_MS, RunResult, on};
use crate::requests::checks::fixture::{CheckFixture, graded, report, report_of, test};
use crate::store::tables::{self, Table};

const WORK: &[(&str, &[u8])] = &[("src/main.py", b"work")];

/// Returns a class with public tests and an idle runner.
fn fixture(runs_per_day: Option<u32>) -> CheckFixture {
    let mut checked = CheckFixture::without_checker();
    let upload_id = checked.class.upload_directory("ines", &[("tests.zip", b"all"), (PUBLIC_TESTS, b"some")]);
    checked.change("ines", CheckerSettings { upload_id, runs_per_day, ..graded() }).unwrap();
    checked.lease("robin", 0);
    checked
}

fn begin(checked: &mut CheckFixture, who: &str) -> RunResult<v1::BeginPublicRunResponse> {
    let files = WORK.iter().map(|(name, data)| declare(name, data)).collect();
    checked.class.send(who, v1::BeginPublicRunRequest { files, ..on("hw1") })
}

fn queue(checked: &mut CheckFixture, who: &str) -> String {
    let upload = begin(checked, who).unwrap().upload.unwrap();
    checked.class.send_chunks(who, &upload, WORK);
    checked.class.send(who, v1::QueuePublicRunRequest { run_id: upload.upload_id.clone() }).unwrap();
    upload.upload_id
}

fn get(checked: &CheckFixture, who: &str) -> Option<v1::PublicRun> {
    checked.class.ask(who, &v1::GetPublicRunRequest { ..on("hw1") }).unwrap().run
}

fn state(checked: &CheckFixture, who: &str) -> (CheckState, u32) {
    let run = get(checked, who).unwrap();
    (run.check.unwrap().state(), run.runs_left)
}

fn rows(checked: &CheckFixture) -> [usize; 6] {
    [Table::PublicRuns, Table::PublicRunQueue, Table::RunQuotas, Table::Files, Table::Chunks, Table::Uploads]
        .map(|table| checked.class.world.store.len(table))
}

#[test]
fn public_run_gives_result_but_no_grade() {
    let mut checked = fixture(None);
    let before = rows(&checked);
    queue(&mut checked, "ada");
    let lease = checked.lease("robin", 1).remove(0);
    let opens = |who: &str, id: &str| checked.class.can_open(who, id);
    let tests = checked.checker("ines").checker.unwrap().files;
    let readable: Vec<&str> = tests.iter().filter(|it| opens("robin", &it.file_id)).map(|it| &*it.name).collect();
    assert_eq!(readable, [PUBLIC_TESTS]);
    assert_eq!(lease.checker.as_ref().unwrap().files.len(), 1);
    assert_eq!(
        ["robin", "rita", "ines", "bob"].map(|who| opens(who, &lease.files[0].file_id)),
        [true, false, false, false]
    );

    let result = report_of(vec![test("a", 7, TestVisibility::Visible), test("b", 9, TestVisibility::Hidden)]);
    assert!(!checked.report("rita", &lease, result.clone()));
    assert!(checked.report("robin", &lease, result.clone()) && checked.report("robin", &lease, result));
    let check = get(&checked, "ada").unwrap().check.unwrap();
    assert_eq!((check.report.unwrap().tests.len(), check.hidden_tests), (1, 1));
    assert_eq!((get(&checked, "bob"), checked.check("ada", ""), checked.counts()), (None, None, [0; 4]));
    assert_eq!(checked.score("ada"), None);
    assert_eq!(rows(&checked)[3..], before[3..], "the files are deleted at once");
    checked.class.advance(24 * HOUR_MS);
    assert_eq!(rows(&checked), before);
}

#[test]
fn only_own_visible_public_tests_have_traces() {
    let mut checked = fixture(None);
    let failed = |name, visibility| v1::TestResult { trace: format!("trace {name}"), ..test(name, 0, visibility) };
    let result = report_of(vec![failed("a", TestVisibility::Visible), failed("b", TestVisibility::Hidden)]);
    let traces = |check: v1::Check| check.report.unwrap().tests.into_iter().map(|it| it.trace).collect::<Vec<_>>();

    queue(&mut checked, "ada");
    let lease = checked.lease("robin", 1).remove(0);
    assert!(lease.wants_traces && checked.report("robin", &lease, result.clone()));
    let run = get(&checked, "ada").unwrap();
    assert_eq!(run.runs_left, run.runs_per_day - 1);
    assert_eq!(traces(run.check.unwrap()), ["trace a"]);
    assert_eq!(get(&checked, "ines"), None);

    checked.submit("bob", "7");
    let lease = checked.lease("robin", 1).remove(0);
    assert!(!lease.wants_traces && checked.report("robin", &lease, result));
    assert_eq!(traces(checked.check("ines", "bob").unwrap()), ["", ""]);
}

#[test]
fn submissions_have_priority_over_public_runs() {
    let mut checked = fixture(None);
    let first = queue(&mut checked, "ada");
    checked.submit("bob", "7");
    queue(&mut checked, "bob");
    let submission = checked.lease("robin", 2).remove(0);
    assert_eq!(submission.text, "7");
    assert!(checked.lease("robin", 1).is_empty(), "the last slot stays free");
    checked.report("robin", &submission, report(7));
    let leased: Vec<String> = checked.lease("robin", 2).into_iter().map(|lease| lease.check_id).collect();
    assert_eq!(leased, [first]);
}

/// Leases to one free slot at a time. Returns each submission's text, or `run` for a public run.
fn lease_in_turn(checked: &mut CheckFixture) -> Vec<String> {
    let leases = std::iter::from_fn(|| checked.lease("robin", 1).pop());
    leases.map(|lease| if lease.wants_traces { "run".into() } else { lease.text }).collect()
}

#[test]
fn public_run_overtakes_superseded_attempts() {
    let mut checked = fixture(None);
    checked.submit("bob", "old");
    checked.submit("bob", "new");
    queue(&mut checked, "ada");

    assert_eq!(get(&checked, "ada").unwrap().check.unwrap().before, 1);
    assert_eq!(checked.checker("ines").queue.unwrap().length, 3);
    assert_eq!(lease_in_turn(&mut checked), ["new", "run", "old"]);
}

#[test]
fn superseded_attempts_keep_half_of_the_slots() {
    let mut checked = fixture(None);
    checked.submit("bob", "old");
    checked.submit("bob", "new");
    checked.lease("rita", 1);
    queue(&mut checked, "ada");
    queue(&mut checked, "bob");

    assert_eq!(lease_in_turn(&mut checked), ["run", "old"]);
}

#[test]
fn public_run_waits_for_newest_attempts_of_other_courses() {
    let mut checked = fixture(None);
    checked.submit("bob", "old");
    checked.submit("bob", "new");
    let newest = super::all_checks(&checked).into_values().find(|check| check.lane == 0).unwrap();
    for _ in 0..3 {
        let mut other = newest.clone();
        other.check_id = checked.class.world.id();
        other.course_id.clone_from(&checked.class.other_course_id);
        let key = tables::CheckQueue.key(crate::records::checks::queue::key(&other));
        checked.class.put(Table::Checks, tables::Checks.key(&other.check_id), &other);
        checked.class.put_raw(Table::CheckQueue, key, Vec::new());
    }
    queue(&mut checked, "ada");

    assert_eq!(get(&checked, "ada").unwrap().check.unwrap().before, 4);
    assert_eq!(lease_in_turn(&mut checked), ["new", "new", "new", "new", "run", "old"]);
}

#[test]
fn public_run_quota_resets_after_a_day() {
    let mut checked = fixture(Some(2));
    assert_eq!([(); 2].map(|()| begin(&mut checked, "ada").unwrap().run.unwrap().runs_left), [1, 0]);
    assert_eq!(begin(&mut checked, "ada").unwrap_err(), "TOO_MANY");
    assert_eq!(rows(&checked)[0], 1, "a run replaces the one before");
    begin(&mut checked, "bob").unwrap();
    checked.class.advance(24 * HOUR_MS);
    assert_eq!(begin(&mut checked, "ada").unwrap_err(), "WRONG_STATE", "the runner is gone");
    checked.lease("robin", 0);
    begin(&mut checked, "ada").unwrap();
}

#[test]
fn public_run_is_refused_if_tests_are_unavailable() {
    assert_eq!(begin(&mut fixture(Some(0)), "ada").unwrap_err(), "WRONG_STATE");
    let mut checked = fixture(None);
    checked.set_stopped(true);
    assert_eq!(begin(&mut checked, "ada").unwrap_err(), "WRONG_STATE");
    checked.set_stopped(false);
    let later_ms = checked.class.world.now_ms + HOUR_MS;
    checked.class.change_settings("hw1", |settings| settings.unlock_at_ms = Some(later_ms));
    assert_eq!(begin(&mut checked, "ada").unwrap_err(), "NOT_FOUND");
}

#[test]
fn unfinished_run_is_retried_then_refunded_to_quota() {
    let mut checked = fixture(Some(1));
    queue(&mut checked, "ada");
    let lost = checked.lease("robin", 1).remove(0);
    checked.class.advance(3 * MINUTE_MS);
    assert_eq!(state(&checked, "ada"), (CheckState::Waiting, 0));
    assert_eq!(checked.lease("rita", 1).len(), 1);
    assert!(!checked.report("robin", &lost, report(7)));
    checked.class.advance(3 * MINUTE_MS);
    assert_eq!(state(&checked, "ada"), (CheckState::Failed, 1));
}

#[test]
fn only_owner_can_delete_public_run() {
    let mut checked = fixture(None);
    let run_id = queue(&mut checked, "ada");
    for (who, left) in [("bob", [1, 1]), ("ada", [0, 0])] {
        checked.class.send(who, v1::DeletePublicRunRequest { run_id: run_id.clone() }).unwrap();
        assert_eq!(rows(&checked)[..2], left);
    }
}

#[test]
fn erasing_user_deletes_their_public_runs() {
    let mut checked = fixture(None);
    let before = rows(&checked);
    queue(&mut checked, "ada");
    begin(&mut checked, "bob").unwrap();
    for user in ["ada", "bob"] {
        checked.class.erase_with_work(user);
    }
    checked.class.advance(0);
    assert_eq!(rows(&checked), before);
}

/// An approval gives the tests' setup script network access. If it carried over to new public tests, an instructor
/// could give any script network access.
#[test]
fn new_public_tests_need_new_approval() {
    let mut checked = fixture(None);
    let is_approved = |checked: &mut CheckFixture| {
        queue(checked, "ada");
        checked.lease("robin", 1).remove(0).checker.unwrap().settings.unwrap().setup_approved
    };
    let approved = CheckerSettings { setup_approved: true, ..graded() };
    checked.change("root", approved.clone()).unwrap();
    assert!(is_approved(&mut checked));
    let upload_id = checked.class.upload_directory("ines", &[("tests.zip", b"all"), (PUBLIC_TESTS, b"other")]);
    checked.change("ines", CheckerSettings { upload_id, ..approved }).unwrap();
    assert!(!is_approved(&mut checked));
}

/// A runner repeats its request if the response was lost.
#[test]
fn retried_lease_request_returns_same_files() {
    let mut checked = fixture(None);
    queue(&mut checked, "ada");
    // The first request leases the new checker's trial run. The second leases Ada's public run.
    for key in ["trial", "run"] {
        let request = v1::LeaseChecksRequest { process: key.into(), most: 1, prepares: true, ..Default::default() };
        let mut ask = || checked.class.world.run_with_key("rita", key, Body::LeaseChecks(request.clone()));
        assert_eq!(ask(), ask());
    }
    assert_eq!(state(&checked, "ada").0, CheckState::Running);
}
