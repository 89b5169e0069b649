//! Tests that check results reveal neither the scores of hidden tests nor the names of anonymously graded students.

use lectern_proto::POINT;
use lectern_proto::v1::{self, CheckReport, CheckerSettings, TestResult, TestVisibility};

use crate::fixture::on;
use crate::requests::checks::fixture::{CheckFixture, failure, report_of, test};
use crate::requests::checks::shorten;
use crate::store::limits::TESTS_PER_REPORT;

const TRACEBACK: &str = "File \"/autograder/submission/Ada_hw1.py\"";

/// Returns a class in which Ada has submitted work for anonymous grading.
fn anonymous() -> CheckFixture {
    let mut checked = CheckFixture::new(CheckerSettings::default());
    checked.class.change_settings("hw1", |it| (it.post_manually, it.anonymous_grading) = (true, true));
    checked.class.submit_files("ada", "hw1", &[("Ada_hw1.py", b"1 / 0")]).unwrap();
    checked
}

/// Fetches the class's only check as a staff member, in two ways: from the list of checks, and by the student's
/// anonymous number.
fn seen_by_staff(checked: &CheckFixture) -> [v1::Check; 2] {
    let listed = checked.class.ask("ines", &v1::ListChecksRequest { ..on("hw1") }).unwrap().checks.remove(0);
    let single = checked.check("ines", &listed.student.as_ref().unwrap().username).unwrap();
    [listed, single]
}

#[test]
fn report_omits_name_of_anonymous_student() {
    let mut checked = anonymous();
    let text = || TRACEBACK.to_owned();
    let visible = test("", 0, TestVisibility::Visible);
    let tests = vec![TestResult { name: text(), number: text(), tags: vec![text()], output: text(), ..visible }];
    checked.report_next(CheckReport { output: text(), log: text(), limit: text(), ..report_of(tests) });

    let seen = seen_by_staff(&checked);
    assert!(!format!("{seen:?}").contains("Ada"), "{seen:?}");
    assert!(seen.iter().all(|check| check.check_id.is_empty()));
    assert_eq!(seen[1].report.as_ref().unwrap().log, TRACEBACK.replace("Ada", "x"));
    assert_eq!(checked.check("ada", "").unwrap().report.unwrap().output, TRACEBACK);
}

#[test]
fn only_file_names_are_anonymized_in_test_labels() {
    let mut checked = anonymous();
    let labels = ["test_ada_syntax", "test_ada_hw1", "test_ada_syntax[Ada_hw1.py]"];
    let tests = labels.iter().map(|label| test(label, 0, TestVisibility::Visible)).collect();
    checked.report_next(report_of(tests));

    let [_, single] = seen_by_staff(&checked);
    let seen: Vec<String> = single.report.unwrap().tests.into_iter().map(|result| result.name).collect();
    assert_eq!(seen, ["test_ada_syntax", "test_x_hw1", "test_ada_syntax[x_hw1.py]"]);
}

#[test]
fn failure_message_omits_name_of_anonymous_student() {
    let mut checked = anonymous();
    for _ in 0..3 {
        let lease = checked.lease("robin", 1).remove(0);
        checked.send_outcome("robin", &lease, failure(TRACEBACK));
    }
    for check in seen_by_staff(&checked) {
        assert_eq!(check.failure, TRACEBACK.replace("Ada", "x"));
    }
}

#[test]
fn hidden_tests_stay_hidden_when_report_exceeds_test_limit() {
    let mut tests = vec![test("open", 1, TestVisibility::Visible); TESTS_PER_REPORT];
    tests.push(test("secret", 7, TestVisibility::Hidden));
    let mut request = v1::ReportCheckRequest { report: Some(report_of(tests)), ..Default::default() };
    let mut cut_by_old_release = request.report.clone().unwrap();
    cut_by_old_release.tests.truncate(TESTS_PER_REPORT);
    shorten(&mut request);

    for (report, hidden_tests) in [(request.report.unwrap(), 1), (cut_by_old_release, 0)] {
        let mut checked = CheckFixture::new(CheckerSettings::default());
        checked.submit("ada", "work");
        checked.report_next(report);
        let seen = checked.check("ada", "").unwrap();
        assert_eq!((seen.report.unwrap().score, seen.hidden_tests), (1_000 * POINT, hidden_tests));
        assert_eq!(checked.check("tom", "ada").unwrap().report.unwrap().score, 1_007 * POINT);
    }
}
