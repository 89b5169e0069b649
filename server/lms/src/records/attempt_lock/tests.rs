use lectern_proto::v1::{self, CheckerSettings, ChosenBy, OverrideSettings, TestVisibility};

use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, on, sample};
use crate::requests::checks::fixture::{CheckFixture, graded, report_of, test};

/// Chooses an attempt of `hw1` as `who`. If `who` is staff, `user` is the student to choose for.
fn choose(class: &mut Class, who: &str, user: &str, attempt: u32) -> RunResult<Counted> {
    let response = class.send(who, v1::ChooseAttemptRequest { attempt, user: user.into(), ..on("hw1") })?;
    class.advance(0);
    Ok(response.counted.unwrap())
}

fn counted(class: &Class, who: &str) -> Counted {
    class.view_of(who).attempts("hw1").unwrap().counted.unwrap()
}

fn post(class: &mut Class, users: &[&str], hide: bool) {
    let users = users.iter().map(|&user| user.to_owned()).collect();
    class.send("ines", v1::PostGradesRequest { users, hide, ..on("hw1") }).unwrap();
    class.advance(1);
}

fn close_in(class: &mut Class, ms: i64) {
    let at_ms = Some(class.world.now_ms + ms);
    class.change_settings("hw1", |settings| (settings.due_at_ms, settings.lock_at_ms) = (at_ms, at_ms));
}

fn extend(class: &mut Class, user: &str) {
    class.set_override("hw1", user, sample::due_and_closed_at(class.world.now_ms + 9 * HOUR_MS));
}

/// Ada has two attempts, worth 10 and 4 points. Grades are posted by hand.
fn two_attempts(settings: CheckerSettings) -> CheckFixture {
    let mut checked = CheckFixture::new(settings);
    checked.class.change_settings("hw1", |settings| settings.post_manually = true);
    for text in ["10", "4"] {
        checked.submit_and_check("ada", text);
    }
    checked
}

fn resubmit(checked: &mut CheckFixture, text: &str) -> Option<(i64, u32)> {
    checked.submit_and_check("ada", text);
    checked.class.advance(0);
    checked.score("ada")
}

#[test]
fn student_cannot_choose_attempt_after_closing() {
    let CheckFixture { mut class } = two_attempts(graded());
    close_in(&mut class, HOUR_MS);
    class.advance(HOUR_MS);
    assert!(!choose(&mut class, "ada", "", 1).unwrap().locked);
    class.advance(1);
    for attempt in [0, 2] {
        assert_eq!(choose(&mut class, "ada", "", attempt).unwrap_err(), "WRONG_STATE");
    }
    assert!(counted(&class, "ada").locked);
    extend(&mut class, "ada");
    assert_eq!(choose(&mut class, "ada", "", 2).unwrap().attempt, 2);
}

#[test]
fn student_cannot_choose_attempt_after_posting() {
    let mut checked = two_attempts(graded());
    extend(&mut checked.class, "ada");
    post(&mut checked.class, &[], false);
    assert_eq!(choose(&mut checked.class, "ada", "", 1).unwrap_err(), "WRONG_STATE");
    assert_eq!(choose(&mut checked.class, "ada", "ada", 1).unwrap_err(), "WRONG_ROLE");
    assert_eq!(checked.score("ada"), Some((4, 2)));
    post(&mut checked.class, &[], true);
    choose(&mut checked.class, "ada", "", 1).unwrap();
}

#[test]
fn staff_can_choose_attempt_after_posting() {
    let mut checked = two_attempts(graded());
    post(&mut checked.class, &[], false);
    assert_eq!(choose(&mut checked.class, "tom", "ada", 3).unwrap_err(), "NOT_FOUND");
    let counted = choose(&mut checked.class, "tom", "ada", 1).unwrap();
    assert_eq!((counted.attempt, counted.chosen_by()), (1, ChosenBy::Staff));
    assert_eq!(resubmit(&mut checked, "7"), Some((10, 1)));

    checked.class.put_in_toms_section("bob", "B");
    assert_eq!(choose(&mut checked.class, "tom", "ada", 2).unwrap_err(), "NOT_FOUND");
}

#[test]
fn resubmitting_does_not_change_posted_checker_grade() {
    let mut checked = two_attempts(graded());
    post(&mut checked.class, &[], false);
    let shown = checked.class.view_of("ada").assignment("hw1").unwrap();
    assert!(shown.mine.unwrap().resubmission_needs_staff);
    assert_eq!(resubmit(&mut checked, "10"), Some((4, 2)));
    assert_eq!(resubmit(&mut checked, "9"), Some((4, 2)));
    assert_eq!(counted(&checked.class, "ada").chosen_by(), ChosenBy::Posting);

    extend(&mut checked.class, "ada");
    assert_eq!(resubmit(&mut checked, "8"), Some((8, 5)));
}

#[test]
fn resubmission_counts_only_after_due_date_is_postponed() {
    let mut checked = two_attempts(graded());
    post(&mut checked.class, &[], false);
    let now_ms = checked.class.world.now_ms;
    checked.class.postpone("hw1", now_ms + HOUR_MS / 2);
    assert_eq!(resubmit(&mut checked, "10"), Some((4, 2)));
    checked.class.postpone("hw1", now_ms + 2 * HOUR_MS);
    assert_eq!(resubmit(&mut checked, "8"), Some((8, 4)));
}

#[test]
fn shortening_an_extension_does_not_make_resubmission_count() {
    let mut checked = two_attempts(graded());
    extend(&mut checked.class, "ada");
    post(&mut checked.class, &[], false);
    checked.class.set_override("hw1", "ada", sample::due_and_closed_at(checked.class.world.now_ms + 2 * HOUR_MS));
    assert_eq!(resubmit(&mut checked, "10"), Some((4, 2)));
}

#[test]
fn extra_attempt_counts_only_if_granted_after_posting() {
    let mut checked = two_attempts(graded());
    checked.class.set_override("hw1", "ada", OverrideSettings { extra_attempts: 1, ..Default::default() });
    post(&mut checked.class, &[], false);
    assert_eq!(resubmit(&mut checked, "10"), Some((4, 2)));
    checked.class.set_override("hw1", "ada", OverrideSettings { extra_attempts: 2, ..Default::default() });
    assert_eq!(resubmit(&mut checked, "8"), Some((8, 4)));
}

#[test]
fn only_removed_or_later_future_deadline_is_postponement() {
    for (lock_before, lock_after, expected) in [
        (None, Some(30), false),
        (Some(30), Some(20), false),
        (Some(5), Some(8), false),
        (Some(5), Some(20), true),
        (Some(20), None, true),
    ] {
        let found = is_postponed((None, lock_before), (None, lock_after), 10);
        assert_eq!(found, expected, "{lock_before:?} {lock_after:?}");
    }
}

#[test]
fn better_result_does_not_change_posted_grade() {
    let mut checked = two_attempts(CheckerSettings { best_counts: true, ..graded() });
    post(&mut checked.class, &[], false);
    assert_eq!(resubmit(&mut checked, "010"), Some((10, 1)));
}

/// After the grade is posted, new work still counts, since a grader decides its score. But resubmitting an earlier
/// attempt's files, even under other names, must not count. Otherwise the student could use that to choose an attempt.
#[test]
fn resubmitting_earlier_files_after_posting_does_not_count() {
    let CheckFixture { mut class } = CheckFixture::without_checker();
    class.change_settings("hw1", |settings| settings.post_manually = true);
    let submit = |class: &mut Class, name: &str, content: &[u8]| {
        class.submit_files("ada", "hw1", &[(name, content)]).unwrap().counted.unwrap().attempt
    };
    submit(&mut class, "a.py", b"first");
    submit(&mut class, "a.py", b"second");
    class.by("ines").grade_attempt("hw1", "ada", 2, 4).unwrap();
    post(&mut class, &[], false);
    assert_eq!(submit(&mut class, "b.py", b"first"), 2);
    assert_eq!(submit(&mut class, "a.py", b"third"), 4);
}

#[test]
fn posting_grade_of_one_member_locks_whole_team() {
    let mut class = Class::with_team_work("hw1");
    class.change_settings("hw1", |settings| settings.post_manually = true);
    class.submit("bob", "hw1", "other words", "").unwrap();
    class.by("ines").grade_attempt("hw1", "ada", 2, 4).unwrap();
    post(&mut class, &["ada"], false);
    assert_eq!(choose(&mut class, "bob", "", 1).unwrap_err(), "WRONG_STATE");
    class.submit("bob", "hw1", "our words", "").unwrap();
    assert_eq!(["ada", "bob"].map(|who| counted(&class, who).attempt), [2, 2]);
    choose(&mut class, "ines", "bob", 1).unwrap();
    assert_eq!(["ada", "bob"].map(|who| counted(&class, who).attempt), [1, 1]);
}

/// Hidden test results stay hidden after the deadline while the student has an unfinished upload. Otherwise the student
/// could read them before deciding whether to finish or withdraw the upload.
#[test]
fn results_stay_hidden_while_upload_is_open() {
    let mut checked = CheckFixture::new(graded());
    checked.submit("ada", "4");
    let lease = checked.lease("robin", 1).remove(0);
    checked.report("robin", &lease, report_of(vec![test("hidden", 4, TestVisibility::AfterDueDate)]));
    close_in(&mut checked.class, 1_000);
    let pledge_id = checked.class.pledge_and_send("ada", "hw1");
    checked.class.advance(HOUR_MS / 2);
    assert_eq!(checked.check("ada", "").unwrap().hidden_tests, 1);
    checked.class.send("ada", v1::WithdrawPledgeRequest { pledge_id }).unwrap();
    assert_eq!(checked.check("ada", "").unwrap().hidden_tests, 0);
}

#[test]
fn staff_learn_what_posting_would_hold() {
    let can_improve = |class: &Class| {
        let rows = class.ask("ines", &v1::ListSubmissionsRequest { ..on("hw1") }).unwrap().submissions;
        rows.iter().filter(|row| row.can_improve).count()
    };
    let is_settled = |class: &Class| class.ask("ada", &v1::GetHomeRequest {}).unwrap().due[0].is_settled;

    let mut checked = two_attempts(graded());
    let class = &mut checked.class;
    close_in(class, HOUR_MS);
    assert_eq!((can_improve(class), is_settled(class)), (1, false));

    post(class, &[], false);
    assert_eq!((can_improve(class), is_settled(class)), (0, true));

    post(class, &[], true);
    class.advance(2 * HOUR_MS);
    assert_eq!(can_improve(class), 0);
    extend(class, "ada");
    assert_eq!(can_improve(class), 1);

    class.change_settings("hw1", |settings| settings.allowed_attempts = 2);
    assert_eq!((can_improve(class), is_settled(class)), (0, true));
}
