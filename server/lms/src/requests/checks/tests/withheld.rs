//! Tests what becomes of work whose score a runner withholds, and which files students are told to submit.

use lectern_proto::v1::{self, CheckerSettings, RerunAction, Trial};

use crate::fixture::on;
use crate::requests::checks::fixture::{CheckFixture, failure, graded, report};

fn submit_untestable(checked: &mut CheckFixture, who: &str) {
    checked.submit(who, "renamed");
    for lease in checked.lease("robin", 1) {
        let outcome = v1::ReportCheckRequest { unreadable: true, ..failure("The tests use a.py.\nsecret") };
        checked.send_outcome("robin", &lease, outcome);
    }
    checked.class.advance(0);
}

/// Returns the students whose work is marked as unscored, and the length of the grading queue.
fn waiting(checked: &CheckFixture) -> (Vec<String>, usize) {
    let list = |needs_grading| {
        checked.class.ask("ines", &v1::ListSubmissionsRequest { needs_grading, ..on("hw1") }).unwrap().submissions
    };
    let unscored = list(false).into_iter().filter(|row| row.unscored);
    (unscored.map(|row| row.submitter.unwrap().username).collect(), list(true).len())
}

fn with_points_for_submitting() -> CheckFixture {
    let mut checked = CheckFixture::new(graded());
    checked.class.by("ines").update_assignment("hw1", |it| it.points_for_submitting = true).unwrap();
    checked.class.advance(0);
    checked
}

#[test]
fn work_waits_until_a_person_grades_it() {
    let mut checked = CheckFixture::new(graded());
    submit_untestable(&mut checked, "ada");

    let mine = checked.class.view_of("ada").assignment("hw1").unwrap().mine.unwrap();
    assert!(mine.test_summary().unwrap().unscored && mine.score.is_none());
    assert_eq!(mine.tests, None, "a script would read a score of 0");
    assert_eq!(checked.check("ada", "").unwrap().failure, "The tests use a.py.");
    assert_eq!(waiting(&checked), (vec!["ada".into()], 1));

    let grade = v1::SetGradeRequest { user: "ada".into(), attempt: 1, ..on("hw1") };
    checked.class.send("ines", grade).unwrap();
    assert_eq!(waiting(&checked), (vec![], 0));
}

#[test]
fn earlier_score_stays_until_a_later_attempt_has_one() {
    for best_counts in [false, true] {
        let mut checked = CheckFixture::new(CheckerSettings { best_counts, ..graded() });
        checked.submit_and_check("ada", "4");

        submit_untestable(&mut checked, "ada");
        assert_eq!(checked.score("ada"), Some((4, 1)));
        assert_eq!(waiting(&checked).0, ["ada"]);

        checked.submit_and_check("ada", "9");
        assert_eq!(checked.score("ada"), Some((9, 3)));
        assert_eq!(waiting(&checked), (vec![], 0));
    }
}

/// Bob's files equal Ada's, so his attempt shares a check that has already ended.
#[test]
fn points_for_submitting_are_taken_back() {
    let mut checked = with_points_for_submitting();
    submit_untestable(&mut checked, "ada");
    submit_untestable(&mut checked, "bob");

    assert_eq!([checked.score("ada"), checked.score("bob")], [None; 2]);
    assert_eq!(waiting(&checked), (vec!["ada".into(), "bob".into()], 2));

    checked.submit("ada", "7");
    assert_eq!(checked.score("ada"), Some((10, 2)));
}

#[test]
fn rerun_scores_withheld_work() {
    let mut checked = with_points_for_submitting();
    submit_untestable(&mut checked, "ada");

    checked.set(graded()).unwrap();
    checked.rerun(RerunAction::Start).unwrap();
    checked.report_next(report(8));
    checked.rerun(RerunAction::Apply).unwrap();
    assert_eq!(checked.score("ada"), Some((8, 1)));
    assert_eq!(waiting(&checked), (vec![], 0));

    checked.rerun(RerunAction::Undo).unwrap();
    assert_eq!(checked.score("ada"), None);
    assert_eq!(waiting(&checked), (vec!["ada".into()], 1));
}

#[test]
fn student_learns_only_file_names_that_the_task_has() {
    let mut checked = CheckFixture::new(graded());
    let task = "Write hours.py. Don't use my_secret.py.<!-- secret.py -->";
    checked.class.by("ines").update_assignment("hw1", |it| it.description = task.into()).unwrap();

    let lease = checked.lease_with_trials().unwrap();
    let trial = Trial { student_files: vec!["src/hours.py".into(), "secret.py".into()], ..Trial::default() };
    checked.report_trial(&lease, trial);

    assert_eq!(checked.class.view_of("ada").assignment("hw1").unwrap().expected_files, ["hours.py"]);
}

#[test]
fn student_learns_the_only_file_once_the_task_opens() {
    let mut checked = CheckFixture::new(graded());
    let lease = checked.lease_with_trials().unwrap();
    let trial = Trial { student_files: vec!["hours.py".into()], ..Trial::default() };
    checked.report_trial(&lease, trial);
    assert_eq!(checked.class.view_of("ada").assignment("hw1").unwrap().expected_files, ["hours.py"]);

    let next_year = checked.class.world.now_ms + 365 * 86_400_000;
    let open_later = |settings: &mut v1::AssignmentSettings| {
        settings.unlock_at_ms = Some(next_year);
        settings.due_at_ms = None;
        settings.lock_at_ms = None;
    };
    checked.class.by("ines").update_assignment("hw1", open_later).unwrap();
    assert!(checked.class.view_of("ada").assignment("hw1").unwrap().expected_files.is_empty());
}
