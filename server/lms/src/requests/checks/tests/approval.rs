//! Tests of checker approval by administrators, custom container images, and trial runs of new checkers.

use lectern_proto::v1::{self, CheckState, CheckerSettings, Trial};

use crate::fixture::files::declare;
use crate::fixture::{cs101, on};
use crate::requests::checks::fixture::{CheckFixture, graded};
use crate::store::tables::Table;

/// Uploads tests with a setup script. Returns true if they are approved.
fn upload(checked: &mut CheckFixture, who: &str, tests: &[u8], setup_digest: &[u8]) -> bool {
    let upload_id = checked.class.upload(who, &[("tests.zip", tests)]);
    let request = v1::SetCheckerRequest {
        settings: Some(CheckerSettings { upload_id, has_setup: true, setup_approved: true, ..graded() }),
        base_version: checked.checker("ines").checker.map_or(0, |checker| checker.version),
        setup_digest: setup_digest.to_vec(),
        ..on("hw1")
    };
    checked.class.send(who, request).unwrap().checker.unwrap().settings.unwrap().setup_approved
}

fn waiting(checked: &CheckFixture) -> usize {
    checked.class.ask("root", &v1::ListApprovalsRequest {}).unwrap().waiting.len()
}

#[test]
fn new_tests_inherit_approval_if_setup_is_unchanged() {
    let mut checked = CheckFixture::without_checker();
    assert!(upload(&mut checked, "root", b"first", b"setup"));
    let approved = checked.checker("ines").checker.unwrap().files;
    // Each later upload inherits its approval from the first one. `third` is uploaded twice, to check that repeating an
    // upload doesn't turn an inherited approval into an approval of the new files themselves.
    for tests in [b"other", b"third", b"third"] {
        assert!(upload(&mut checked, "ines", tests, b"setup"));
        assert_eq!(checked.checker("ines").checker.unwrap().approved_files, approved);
    }
    assert!(checked.checker("ada").checker.unwrap().approved_files.is_empty());
    assert!(!upload(&mut checked, "ines", b"fourth", b"new setup"));
    assert_eq!((waiting(&checked), checked.class.world.store.len(Table::Files)), (1, 1));
}

#[test]
fn runner_may_read_the_files_of_an_inherited_approval() {
    let mut checked = CheckFixture::without_checker();
    upload(&mut checked, "root", b"first", b"setup");
    upload(&mut checked, "ines", b"second", b"setup");
    checked.submit("ada", "7");
    assert!(checked.lease_with_trials().unwrap().trial);
    let tests = checked.lease_with_trials().unwrap().checker.unwrap();
    assert!(checked.class.can_open("robin", &tests.approved_files[0].file_id));
}

#[test]
fn checks_wait_if_trial_run_asks_for_approval() {
    let mut checked = CheckFixture::new(graded());
    let trial = checked.lease_with_trials().unwrap();
    assert!(checked.lease_with_trials().is_none());
    checked.report_trial(&trial, Trial { needs_approval: true, problems: vec!["npm".into()], ..Trial::default() });
    assert_eq!(checked.checker("ines").trial.unwrap().state(), CheckState::Failed);
    assert_eq!(checked.checker("ada").trial, None);
    checked.submit("ada", "7");
    assert!(checked.lease_with_trials().is_none());
    assert_eq!(waiting(&checked), 1);
}

/// A submission waits for one trial of another course at most, however many that course has queued.
#[test]
fn trials_take_their_courses_turn() {
    let mut checked = CheckFixture::new(graded());
    let first_trial = checked.lease_with_trials().unwrap();
    checked.report_trial(&first_trial, Trial::default());

    let class = &mut checked.class;
    let cs101_id = std::mem::replace(&mut class.course_id, class.other_course_id.clone());
    for slug in ["a", "b", "c"] {
        class.assignment(slug, 10, |_| {});
        let begin = v1::BeginUploadRequest { course: "hist1".into(), files: vec![declare("t.zip", b"t")], ..cs101() };
        let upload = class.send("root", begin).unwrap().upload.unwrap();
        class.send_chunks("root", &upload, &[("t.zip", b"t")]);
        let settings = Some(CheckerSettings { upload_id: upload.upload_id, ..graded() });
        class.send("root", v1::SetCheckerRequest { course: "hist1".into(), settings, ..on(slug) }).unwrap();
    }
    class.course_id = cs101_id;
    checked.submit("ada", "7");
    checked.submit("bob", "8");

    let are_trials: Vec<bool> = std::iter::from_fn(|| checked.lease_with_trials()).map(|it| it.trial).collect();
    assert_eq!(are_trials, [true, false, true, false, true]);
}

#[test]
fn container_image_is_approved_then_pinned_to_digest() {
    let settings = |image: &str, setup_approved| CheckerSettings { image: image.into(), setup_approved, ..graded() };
    let mut checked = CheckFixture::new(settings("grader:1", false));
    assert!(checked.lease_with_trials().is_none());
    checked.change("root", settings("grader:1", true)).unwrap();
    let trial = checked.lease_with_trials().unwrap();
    checked.report_trial(&trial, Trial { pinned_image: "grader@sha256:1".into(), ..Trial::default() });
    assert_eq!(checked.change("ines", settings("grader:1", true)).unwrap().pinned_image, "grader@sha256:1");
    let other = checked.change("ines", settings("grader:2", true)).unwrap();
    assert!(other.pinned_image.is_empty() && !other.settings.unwrap().setup_approved);
}

#[test]
fn checker_with_custom_image_gets_submission_metadata() {
    let checked = CheckFixture::new(CheckerSettings { image: "grader:1".into(), ..graded() });
    assert!(checked.checker("ines").checker.unwrap().settings.unwrap().reads_metadata);
}

#[test]
fn trusted_course_needs_no_approval() {
    let mut checked = CheckFixture::without_checker();
    let trust = |checked: &mut CheckFixture, who: &str, trusted| {
        checked.class.send(who, v1::TrustCheckersRequest { trusted, ..cs101() }).is_ok()
    };
    assert!(!upload(&mut checked, "ines", b"first", b"a"));
    assert!(!trust(&mut checked, "ines", true) && trust(&mut checked, "root", true));
    assert_eq!(waiting(&checked), 0);
    assert!(upload(&mut checked, "ines", b"second", b"b"));
    trust(&mut checked, "root", false);
    assert!(!upload(&mut checked, "ines", b"third", b"c"));
}
