//! Tests of starter code that a trial run finds to be solved.

use lectern_proto::PUBLIC_TESTS;
use lectern_proto::v1::{self, CheckerSettings, Trial};

use crate::fixture::on;
use crate::requests::checks::fixture::{CheckFixture, graded};

fn edit(checked: &mut CheckFixture, starter: Option<&[u8]>, starter_passes: bool) {
    let before = checked.class.view_of("ines").assignment("hw1").unwrap();
    let request = v1::UpdateAssignmentRequest {
        settings: Some(v1::AssignmentSettings { starter_passes, ..before.settings.unwrap() }),
        attachments_upload_id: starter.map(|content| checked.class.upload("ines", &[("main.py", content)])),
        revision: before.revision,
        ..on("hw1")
    };
    checked.class.send("ines", request).unwrap();
}

/// Runs the waiting trial, and returns the id of the starter file that the runner got.
fn try_starter(checked: &mut CheckFixture, starter_passes: Option<bool>) -> String {
    let mut lease = checked.lease_with_trials().unwrap();
    let file_id = lease.files.remove(0).file_id;
    assert!(checked.class.can_open("robin", &file_id) && !checked.class.can_open("rita", &file_id));

    checked.report_trial(&lease, Trial { starter_passes, ..Trial::default() });
    file_id
}

/// Returns how many attachments and how many zip files of tests `who` gets.
fn files_of(checked: &CheckFixture, who: &str) -> [usize; 2] {
    let attachments = checked.class.view_of(who).assignment("hw1").unwrap().attachments;
    [attachments.len(), checked.checker(who).checker.unwrap().files.len()]
}

fn with_starter() -> CheckFixture {
    let mut checked = CheckFixture::without_checker();
    let upload_id = checked.class.upload_directory("ines", &[("tests.zip", b"tests"), (PUBLIC_TESTS, b"public")]);
    checked.change("ines", CheckerSettings { upload_id, ..graded() }).unwrap();
    edit(&mut checked, Some(b"solved"), false);
    checked
}

#[test]
fn solved_starter_waits_for_consent() {
    let mut checked = with_starter();
    assert_eq!(files_of(&checked, "ada"), [1, 1], "nothing is held before a run");
    checked.class.send("bob", v1::MarkStarterFetchedRequest { ..on("hw1") }).unwrap();

    let file_id = try_starter(&mut checked, Some(true));
    checked.class.send("ada", v1::MarkStarterFetchedRequest { ..on("hw1") }).unwrap();
    let people = ["ada", "bob", "tom"];
    assert_eq!(people.map(|who| files_of(&checked, who)), [[0, 0], [1, 1], [1, 2]]);
    assert_eq!(people.map(|who| checked.class.can_open(who, &file_id)), [false, true, true]);
    let history = checked.class.ask("ada", &v1::GetHistoryRequest { ..on("hw1") }).unwrap();
    assert!(history.starters.iter().all(|version| version.files.is_empty()));

    edit(&mut checked, None, true);
    assert_eq!(files_of(&checked, "ada"), [1, 1]);
}

#[test]
fn new_starter_stays_held_until_a_run_clears_it() {
    let mut checked = with_starter();
    try_starter(&mut checked, Some(true));

    edit(&mut checked, Some(b"still solved"), false);
    try_starter(&mut checked, None);
    assert_eq!(files_of(&checked, "ada"), [0, 0]);

    edit(&mut checked, Some(b"unsolved"), false);
    try_starter(&mut checked, Some(false));
    assert_eq!(files_of(&checked, "ada"), [1, 1]);
}
