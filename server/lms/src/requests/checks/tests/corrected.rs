//! Tests what happens to scored work when the tests change, and when staff test one attempt again.

use lectern_proto::POINT;
use lectern_proto::v1::{self, CheckerSettings, NotificationKind, OverrideSettings, RerunAction};

use crate::fixture::late::daily;
use crate::fixture::{HOUR_MS, RunResult, cs101, on};
use crate::records::grade;
use crate::requests::checks::fixture::{CheckFixture, graded, report};
use crate::store::tables;

impl CheckFixture {
    /// Ada has 5 points, and Bob has 8.
    fn with_two_scores(post_manually: bool) -> Self {
        let mut checked = Self::new(graded());
        checked.class.change_settings("hw1", |settings| settings.post_manually = post_manually);
        checked.submit("ada", "5");
        checked.submit_and_check("bob", "8");
        checked
    }

    fn correct_tests(&mut self) {
        let corrected = format!("after {}", self.checker("ines").checker.unwrap().version);
        let upload_id = self.class.upload("ines", &[("tests.zip", corrected.as_bytes())]);
        self.change("ines", CheckerSettings { upload_id, ..graded() }).unwrap();
        self.class.advance(0);
    }

    /// Completes the waiting checks. Work that had 5 points gets `for_five`, and any other gets `for_others`.
    fn finish_with(&mut self, for_five: i64, for_others: i64) {
        self.check_all_with(|text| if text == "5" { for_five } else { for_others });
    }

    /// Returns Ada's and Bob's scores after any penalty.
    fn scores(&self) -> [i64; 2] {
        [&self.class.ada, &self.class.bob].map(|user| grade::score(&self.grade(user).unwrap()) / POINT)
    }

    fn post(&mut self) -> (u32, u32) {
        let posted = self.class.by("ines").post_grades("hw1").unwrap();
        (posted.changed, posted.awaiting_tests)
    }

    fn retest(&mut self, who: &str, user: &str) -> RunResult<v1::RetestAttemptResponse> {
        self.class.send(who, v1::RetestAttemptRequest { user: user.into(), ..on("hw1") })
    }
}

#[test]
fn rise_applies_and_fall_waits_for_consent() {
    for (action, expected) in [(RerunAction::Apply, [10, 6]), (RerunAction::Drop, [10, 8])] {
        let mut checked = CheckFixture::with_two_scores(false);
        checked.correct_tests();
        checked.finish_with(10, 6);

        assert_eq!(checked.scores(), [10, 8]);
        assert_eq!(checked.checker("ines").rerun.unwrap().held, 1);
        assert!(checked.is_notified("ines", NotificationKind::RerunWaits));

        checked.rerun(action).unwrap();
        assert_eq!(checked.scores(), expected);
        assert!(!checked.is_notified("ines", NotificationKind::RerunWaits));
    }
}

#[test]
fn score_from_replaced_tests_is_not_posted() {
    let mut checked = CheckFixture::with_two_scores(true);
    checked.correct_tests();
    assert_eq!(checked.post(), (0, 2));
    assert_eq!(checked.class.by("ines").post_grades_of("hw1", &["ada"]).unwrap_err(), "WRONG_STATE");

    checked.finish_with(10, 6);
    assert_eq!(checked.post(), (1, 1));

    checked.rerun(RerunAction::Apply).unwrap();
    assert_eq!((checked.post(), checked.scores()), ((1, 0), [10, 6]));
}

#[test]
fn second_correction_replaces_the_falls_of_the_first() {
    let mut checked = CheckFixture::with_two_scores(false);
    checked.correct_tests();
    checked.finish_with(0, 0);
    checked.correct_tests();
    checked.finish_with(7, 8);

    assert_eq!(checked.scores(), [7, 8]);
    assert!(checked.checker("ines").rerun.unwrap().applied);
}

#[test]
fn new_submission_goes_before_the_rerun() {
    let mut checked = CheckFixture::with_two_scores(false);
    checked.correct_tests();
    checked.submit("bob", "9");

    assert_eq!(checked.lease("robin", 1)[0].text, "9");
}

#[test]
fn same_files_and_harmless_settings_start_no_rerun() {
    let mut checked = CheckFixture::with_two_scores(false);
    checked.change("ines", CheckerSettings { results_per_day: 3, ..graded() }).unwrap();
    checked.set(graded()).unwrap();
    checked.class.advance(0);

    assert_eq!((checked.checker("ines").rerun, checked.lease("robin", 9)), (None, Vec::new()));
}

#[test]
fn late_work_in_another_section_keeps_its_penalty() {
    let mut checked = CheckFixture::new(graded());
    checked.class.set_policy(daily(20, 0)).unwrap();
    let due = Some(v1::OverriddenDate { at_ms: Some(checked.class.world.now_ms + HOUR_MS) });
    checked.class.postpone("hw1", checked.class.world.now_ms + 9 * HOUR_MS);
    checked.class.add_section("early", "hw1", OverrideSettings { due, ..Default::default() });
    checked.class.move_to("ada", "early");

    checked.class.advance(2 * HOUR_MS);
    checked.submit("ada", "5");
    checked.submit("bob", "8");
    checked.check_all();
    assert_eq!(checked.scores(), [3, 8]);

    checked.correct_tests();
    checked.finish_with(10, 10);
    assert_eq!(checked.scores(), [8, 10]);
}

#[test]
fn teammates_share_one_new_result() {
    let mut checked = CheckFixture::without_checker();
    checked.class.team_up();
    checked.class.submit_as_team("lab");
    let set_tests = |checked: &mut CheckFixture, base_version: u32| {
        let upload_id = checked.class.upload("ines", &[("tests.zip", &base_version.to_le_bytes())]);
        let settings = Some(CheckerSettings { upload_id, ..graded() });
        checked.class.send("ines", v1::SetCheckerRequest { settings, base_version, ..on("lab") }).unwrap();
        checked.class.advance(0);
    };
    let finish = |checked: &mut CheckFixture, score| {
        let leases = checked.lease("robin", 9);
        assert_eq!(leases.len(), 1);
        checked.report("robin", &leases[0], report(score));

        let grades = checked.class.world.records(tables::Grades);
        assert_eq!(grades.iter().map(|it| grade::score(it) / POINT).collect::<Vec<_>>(), [score; 2]);
    };
    set_tests(&mut checked, 0);
    checked.class.submit("bob", "lab", "work", "").unwrap();
    finish(&mut checked, 4);

    set_tests(&mut checked, 1);
    finish(&mut checked, 7);

    checked.class.send("tom", v1::RetestAttemptRequest { user: "ada".into(), ..on("lab") }).unwrap();
    finish(&mut checked, 9);
}

#[test]
fn assistant_tests_one_attempt_again() {
    let mut checked = CheckFixture::with_two_scores(false);
    assert_eq!(checked.retest("ada", "ada").unwrap_err(), "WRONG_ROLE");

    for score in [7, 9] {
        checked.retest("tom", "ada").unwrap();
        assert_eq!(checked.retest("tom", "ada").unwrap_err(), "WRONG_STATE");
        checked.finish_with(score, 0);
        assert_eq!(checked.scores(), [score, 8]);
    }
    assert_eq!(checked.counts(), [0, 0, 2, 0]);
}

#[test]
fn retest_lowers_no_posted_grade() {
    for (post_manually, expected) in [(true, 2), (false, 5)] {
        let mut checked = CheckFixture::with_two_scores(post_manually);
        checked.retest("tom", "ada").unwrap();
        checked.finish_with(2, 0);

        assert_eq!(checked.scores(), [expected, 8]);
    }
}

#[test]
fn assistant_retests_only_their_own_sections() {
    let mut checked = CheckFixture::with_two_scores(false);
    checked.class.send("ines", v1::CreateSectionRequest { name: "early".into(), ..cs101() }).unwrap();
    checked.class.put_in_toms_section("ada", "early");

    assert!(checked.retest("tom", "bob").is_err());
    checked.retest("tom", "ada").unwrap();
}
