//! Tests earning back points, together with the other features that change a score.

use lectern_grading::calendar::DAY_MS;
use lectern_proto::v1::{EarnBackObstacle, TestVisibility};

use super::*;
use crate::fixture::{late, sample};
use crate::requests::checks::fixture::{report_of, test};
use crate::requests::grading::rubrics::fixture::mark;

const WEEK_MS: i64 = 7 * DAY_MS;

/// Returns a policy that earns back 80%, and deducts 10% per day.
fn policy(options: &[(&str, &str)]) -> GradingPolicy {
    let rule = late::rule(&[&[("earn-back", "80%"), ("steps", "deduct=10,every=1d")], options].concat());
    let allowances = vec![v1::Allowance { name: "tokens".into(), units: 1 }];
    GradingPolicy { late_rule: Some(rule), allowances, ..Default::default() }
}

/// Returns a class in which Ada and Bob have a posted 90 for `hw1`, which has closed.
fn graded_class(options: &[(&str, &str)]) -> Class {
    let mut class = Class::new();
    class.set_policy(policy(options)).unwrap();
    add_graded_work(&mut class, "hw1");
    class
}

fn add_graded_work(class: &mut Class, slug: &str) {
    class.assignment(slug, 100, |it| it.lock_at_ms = it.due_at_ms);
    for user in ["ada", "bob"] {
        class.submit(user, slug, "first", "").unwrap();
        set_grade(class, slug, user, 1, 90, false);
    }

    class.advance(DAY_MS);
    post(class, slug);
}

fn offer(class: &Class, user: &str) -> Option<v1::EarnBackOffer> {
    class.seen_by(user, "hw1").late_terms?.earn_back
}

fn obstacle(class: &Class, user: &str) -> EarnBackObstacle {
    offer(class, user).unwrap().obstacle()
}

fn points(class: &Class, user: &str) -> i64 {
    score(class, "hw1", user).unwrap().0
}

/// Submits `hw1` again, and returns the attempt's number.
fn resubmit(class: &mut Class, user: &str) -> u32 {
    let submission = class.submit(user, "hw1", "better", "").unwrap().submission.unwrap();
    assert!(submission.resubmits_attempt > 0 && !submission.late, "{submission:?}");
    submission.attempt
}

/// Submits `hw1` again, grades that, and returns the student's score.
fn resubmit_for(class: &mut Class, user: &str, raw_score: i64) -> i64 {
    let attempt = resubmit(class, user);
    grade_as_assistant(class, user, attempt, raw_score, false);
    points(class, user)
}

fn grade_as_assistant(class: &mut Class, user: &str, attempt: u32, points: i64, is_final: bool) {
    let request =
        v1::SetGradeRequest { is_final, keep_curve: !is_final, ..class.grade_request("hw1", user, attempt, points) };
    class.send("tom", request).unwrap();
}

/// Submits work that needs the staff's approval, and returns the id of its late-work request.
fn request_approval(class: &mut Class, user: &str, slug: &str) -> String {
    class.submit(user, slug, "better", "").unwrap().extension_request.unwrap().request_id
}

#[test]
fn better_attempt_earns_a_share_and_worse_one_costs_nothing() {
    use ScoreStepKind::{Attempt, EarnedBack, Given, Result};
    let mut class = graded_class(&[]);
    let offered = offer(&class, "ada").unwrap();
    assert_eq!((offered.until_ms, offered.highest_score), (class.world.now_ms + WEEK_MS, 98 * POINT));

    assert_eq!(resubmit_for(&mut class, "ada", 100), 98);
    assert_eq!(steps(&class, "ada", "").unwrap(), [(Attempt, 0), (Given, 100), (EarnedBack, 98), (Result, 98)]);
    assert_eq!(resubmit_for(&mut class, "bob", 40), 90);
}

#[test]
fn earlier_score_counts_until_the_resubmission_is_graded() {
    use ScoreStepKind::{Given, Resubmitted, Result};

    let mut class = graded_class(&[]);
    resubmit(&mut class, "ada");
    assert_eq!(class.seen_by("ada", "hw1").mine.unwrap().score, Some(90 * POINT));
    assert_eq!(steps(&class, "ada", "").unwrap(), [(Resubmitted, 0), (Given, 90), (Result, 90)]);

    // A correction of the first attempt moves the starting point.
    grade_as_assistant(&mut class, "ada", 1, 50, false);
    grade_as_assistant(&mut class, "ada", 2, 100, false);
    assert_eq!(points(&class, "ada"), 90);
}

#[test]
fn best_of_several_resubmissions_counts_and_the_week_does_not_restart() {
    let mut class = graded_class(&[]);
    let until_ms = offer(&class, "ada").unwrap().until_ms;
    for (raw_score, expected) in [(95, 94), (60, 94), (100, 98)] {
        class.advance(DAY_MS);
        assert_eq!(resubmit_for(&mut class, "ada", raw_score), expected);
        assert_eq!(offer(&class, "ada").unwrap().until_ms, until_ms);
    }
}

#[test]
fn home_lists_the_offer_until_it_is_taken_or_ends() {
    let listed = |class: &Class, user| {
        let due = class.view_of(user).home().unwrap().due;
        due.iter().map(|item| item.earn_back_until_ms).collect::<Vec<_>>()
    };
    let mut class = graded_class(&[]);
    assert_eq!(listed(&class, "ada"), [Some(class.world.now_ms + WEEK_MS)]);

    resubmit(&mut class, "ada");
    assert_eq!(listed(&class, "ada"), []);

    for (raw_score, count) in [(100, 0), (0, 0), (50, 1)] {
        set_grade(&mut class, "hw1", "bob", 1, raw_score, false);
        assert_eq!(listed(&class, "bob").len(), count, "{raw_score}");
    }
    class.advance(WEEK_MS + 1);
    assert_eq!(listed(&class, "bob"), []);
}

#[test]
fn kept_feedback_names_its_attempt() {
    let comment = |class: &mut Class, user: &str, attempt, feedback: &str| {
        let request = class.grade_request("hw1", user, attempt, 95);
        let saved = class.send("tom", v1::SetGradeRequest { feedback: feedback.into(), ..request }).unwrap();
        saved.grade.unwrap().feedback_attempt
    };
    let mut class = graded_class(&[]);
    for user in ["ada", "bob"] {
        assert_eq!(comment(&mut class, user, 1, "Off by one."), None);
        resubmit(&mut class, user);
    }

    assert_eq!(comment(&mut class, "ada", 2, "Off by one."), Some(1));
    assert_eq!(comment(&mut class, "ada", 2, "Fixed."), None);

    let what = Some(What::Csv("student,score\nbob,100\n".into()));
    class.send("ines", v1::ChangeGradesRequest { what, raw_scores: true, ..on("hw1") }).unwrap();
    assert_eq!(comment(&mut class, "bob", 2, "Off by one."), Some(1));
}

#[test]
fn mastery_follows_the_best_attempt() {
    let mut class = graded_class(&[]);
    class.change_settings("hw1", |settings| settings.topics = vec!["loops".into()]);
    for (raw_score, expected) in [(40, 90), (95, 95), (60, 95)] {
        resubmit_for(&mut class, "ada", raw_score);
        let mastery = class.ask("ada", &v1::ListMasteryRequest { ..cs101() }).unwrap();
        assert_eq!(mastery.topics[0].coursework[0].percent, expected);
    }
}

#[test]
fn work_after_the_week_needs_approval() {
    let mut class = graded_class(&[]);
    class.advance(WEEK_MS);
    resubmit(&mut class, "bob");

    class.advance(1);
    assert_eq!(obstacle(&class, "ada"), EarnBackObstacle::Ended);
    let request_id = request_approval(&mut class, "ada", "hw1");
    class.by("ines").accept_late_work(request_id).unwrap();
    grade_as_assistant(&mut class, "ada", 2, 100, false);
    assert_eq!(points(&class, "ada"), 98);
}

#[test]
fn typed_zero_earns_nothing_back_unless_the_staff_allow_it() {
    let mut class = graded_class(&[]);
    set_grade(&mut class, "hw1", "ada", 1, 0, false);
    assert_eq!(obstacle(&class, "ada"), EarnBackObstacle::Typed);

    let request_id = request_approval(&mut class, "ada", "hw1");
    class.by("ines").accept_late_work(request_id).unwrap();
    grade_as_assistant(&mut class, "ada", 2, 100, false);
    assert_eq!(points(&class, "ada"), 80);

    // Bob's copying is only found after his resubmission.
    resubmit(&mut class, "bob");
    set_grade(&mut class, "hw1", "bob", 1, 0, false);
    grade_as_assistant(&mut class, "bob", 2, 100, false);
    assert_eq!(points(&class, "bob"), 0);
}

#[test]
fn final_score_of_a_resubmission_replaces_the_earlier_one() {
    let mut class = graded_class(&[]);
    resubmit(&mut class, "ada");
    grade_as_assistant(&mut class, "ada", 2, 0, true);
    assert_eq!(points(&class, "ada"), 0);
    assert_eq!(obstacle(&class, "ada"), EarnBackObstacle::Typed);
}

#[test]
fn allowance_pays_once_for_each_assignment() {
    let mut class = graded_class(&[("earn-back-allowance", "tokens")]);
    add_graded_work(&mut class, "hw2");
    assert_eq!(offer(&class, "ada").unwrap().units_left, Some(1));

    resubmit(&mut class, "ada");
    resubmit(&mut class, "ada");
    let second = class.seen_by("ada", "hw2").late_terms.unwrap().earn_back.unwrap();
    assert_eq!(second.obstacle(), EarnBackObstacle::Unpaid);
    request_approval(&mut class, "ada", "hw2");
}

#[test]
fn attempt_limit_allows_one_resubmission() {
    let mut class = graded_class(&[]);
    class.change_settings("hw1", |it| it.allowed_attempts = 1);
    resubmit(&mut class, "ada");
    assert!(class.submit("ada", "hw1", "again", "").is_err());
}

#[test]
fn late_work_keeps_its_penalty_or_its_waiver() {
    let mut class = Class::new();
    class.set_policy(policy(&[])).unwrap();
    class.assignment("hw1", 100, |_| {});
    class.advance(DAY_MS);
    for (user, is_waived) in [("ada", false), ("bob", true)] {
        class.submit(user, "hw1", "late", "").unwrap();
        set_grade(&mut class, "hw1", user, 1, 90, is_waived);
    }
    post(&mut class, "hw1");

    class.advance(5 * DAY_MS);
    for (user, expected) in [("ada", 88), ("bob", 98)] {
        assert_eq!(offer(&class, user).unwrap().highest_score, expected * POINT);
        assert_eq!(resubmit_for(&mut class, user, 100), expected);
    }
    assert!(class.seen_by("ada", "hw1").mine.unwrap().late);
}

#[test]
fn week_begins_at_the_students_own_deadline() {
    let mut class = graded_class(&[]);
    let due_ms = class.world.now_ms + 3 * DAY_MS;
    let dates = sample::due_and_closed_at(due_ms);
    class.set_override("hw1", "ada", dates);
    class.add_section("Evening", "hw1", dates);
    class.move_to("bob", "Evening");
    assert_eq!([offer(&class, "ada"), offer(&class, "bob")], [None, None]);

    class.advance(4 * DAY_MS);
    for user in ["ada", "bob"] {
        assert_eq!(offer(&class, user).unwrap().until_ms, due_ms + WEEK_MS);
    }
}

#[test]
fn curve_applies_to_what_was_earned_back() {
    let mut class = graded_class(&[]);
    class.curve("hw1", 1);
    assert_eq!(offer(&class, "ada").unwrap().highest_score, 99 * POINT);
    assert_eq!(resubmit_for(&mut class, "ada", 100), 99);
    assert_eq!(resubmit_for(&mut class, "bob", 40), 91);
}

#[test]
fn posting_again_restarts_only_a_week_that_had_not_ended() {
    for (days, expected) in [(3, EarnBackObstacle::Unspecified), (8, EarnBackObstacle::Ended)] {
        let mut class = graded_class(&[]);
        class.advance(days * DAY_MS);
        class.by("ines").hide_grades("hw1").unwrap();
        assert_eq!(offer(&class, "ada"), None);

        class.advance(2 * WEEK_MS);
        post(&mut class, "hw1");
        assert_eq!(obstacle(&class, "ada"), expected);
    }
}

#[test]
fn smaller_share_lowers_a_posted_score_only_with_consent() {
    let mut class = graded_class(&[]);
    resubmit_for(&mut class, "ada", 100);
    for (share, expected) in [("100%", (100, false)), ("50%", (100, true))] {
        apply(&mut class, |class| new_policy(class, policy(&[("earn-back", share)]), false));
        assert_eq!(score(&class, "hw1", "ada"), Some(expected));
    }

    apply(&mut class, |_| recalculate(true));
    assert_eq!(score(&class, "hw1", "ada"), Some((95, false)));
}

#[test]
fn frozen_score_survives_a_resubmission() {
    let mut class = graded_class(&[]);
    resubmit_for(&mut class, "ada", 100);
    class.set_policy(policy(&[("earn-back", "50%")])).unwrap();

    assert_eq!(resubmit_for(&mut class, "ada", 60), 98);
    assert_eq!(class.stored_grade("hw1", "ada").unwrap().entered_score, 60 * POINT);
}

#[test]
fn new_points_scale_both_scores() {
    let mut class = graded_class(&[]);
    resubmit_for(&mut class, "ada", 100);
    let Request::UpdateAssignment(edit) = update(&class, "hw1", false, |it| it.points_possible = 50 * POINT) else {
        unreachable!()
    };
    assert_eq!(preview(&class, &[Request::UpdateAssignment(edit.clone())]).typed_scores, 2);
    assert_eq!(class.send("ines", edit.clone()).unwrap_err(), "WRONG_STATE");

    apply(&mut class, |_| Request::UpdateAssignment(v1::UpdateAssignmentRequest { scale_scores: true, ..edit }));
    assert_eq!(both(&class), [(49, false), (45, false)]);
}

#[test]
fn imported_raw_score_earns_its_share_and_can_be_undone() {
    let mut class = graded_class(&[]);
    resubmit(&mut class, "ada");
    let what = Some(What::Csv("student,score\nada,100\n".into()));
    let imported = class.send("ines", v1::ChangeGradesRequest { what, raw_scores: true, ..on("hw1") }).unwrap();
    assert_eq!(points(&class, "ada"), 98);

    class.change_grades("hw1", What::Undo(imported.change_id));
    assert_eq!(points(&class, "ada"), 90);
}

/// Returns a class in which the team of Ada and Bob has 5 of 10 points.
fn graded_team() -> Class {
    let mut class = Class::new();
    class.set_policy(policy(&[("earn-back-allowance", "tokens")])).unwrap();
    class.team_up();
    class.submit_as_team("hw1");
    class.advance(DAY_MS);
    set_grade(&mut class, "hw1", "ada", 1, 5, false);
    class
}

#[test]
fn team_earns_back_together_and_each_member_pays() {
    let mut class = graded_team();
    resubmit_for(&mut class, "bob", 10);
    assert_eq!(both(&class), [(9, false); 2]);
    for user in ["ada", "bob"] {
        let balances = class.view_of(user).my_grades().unwrap().allowances;
        assert_eq!(balances.iter().find(|it| it.name == "tokens").unwrap().left, 0);
    }
}

#[test]
fn team_cannot_lift_a_members_individual_score() {
    let mut class = graded_team();
    let zero = v1::SetGradeRequest { only_this_student: true, ..class.grade_request("hw1", "bob", 1, 0) };
    class.send("ines", zero).unwrap();

    resubmit_for(&mut class, "ada", 10);
    assert_eq!(both(&class), [(9, false), (0, false)]);
}

#[test]
fn grader_starts_from_the_earlier_marks() {
    let mut rubric = RubricFixture::new();
    rubric.class.set_policy(policy(&[])).unwrap();
    let marks = [mark("right", 0, &["l0"]), mark("tests", 0, &["l1", "l2"]), mark("style", 0, &[])];
    rubric.mark("tom", "ada", &marks).unwrap();
    rubric.class.advance(DAY_MS);
    post(&mut rubric.class, "hw1");
    resubmit(&mut rubric.class, "ada");

    let request = v1::GetMarkingRequest { user: "ada".into(), attempt: 2, ..on("hw1") };
    let marking = rubric.class.ask("tom", &request).unwrap().marking.unwrap();
    let total: i64 = marking.marks.iter().map(|mark| mark.points).sum();
    assert_eq!((marking.starts_from_attempt, total), (1, 5 * POINT));
    assert!(rubric.needs_grading(&rubric.class.ada));

    let one_mark = v1::SetMarksRequest { attempt: 2, ..RubricFixture::request("ada", &[mark("right", 0, &["l5"])]) };
    rubric.class.send("tom", one_mark).unwrap();
    assert_eq!(points(&rubric.class, "ada"), 9);
    assert!(!rubric.needs_grading(&rubric.class.ada));
}

#[test]
fn tests_score_resubmissions() {
    for best_counts in [false, true] {
        let mut checked = CheckFixture::new(v1::CheckerSettings { best_counts, ..graded() });
        checked.class.set_policy(policy(&[])).unwrap();
        checked.submit_and_check("ada", "5");
        checked.class.advance(DAY_MS);

        for (text, expected) in [("2", 5), ("10", 9), ("7", 9)] {
            checked.submit_and_check("ada", text);
            assert_eq!(score(&checked.class, "hw1", "ada"), Some((expected, false)), "{text}, {best_counts}");
        }
    }
}

#[test]
fn hidden_tests_wait_for_the_last_students_week() {
    let mut checked = CheckFixture::new(graded());
    checked.class.set_policy(policy(&[])).unwrap();
    checked.class.change_settings("hw1", |it| {
        it.lock_at_ms = it.due_at_ms;
        it.post_manually = true;
    });
    for user in ["ada", "bob"] {
        checked.submit(user, user);
        let lease = checked.lease("robin", 1).remove(0);
        let hidden = [TestVisibility::AfterDueDate, TestVisibility::AfterPublished];
        let tests = hidden.map(|it| v1::TestResult { max_score: 5 * POINT, ..test(it.as_str_name(), 3, it) });
        checked.report("robin", &lease, report_of(tests.into()));
    }

    let shown = |checked: &CheckFixture| {
        let tests = checked.check("ada", "").unwrap().report.unwrap_or_default().tests;
        (tests.len(), checked.class.seen_by("ada", "hw1").mine.unwrap().over)
    };
    for user in ["ada", "bob"] {
        checked.class.advance(DAY_MS);
        checked.class.by("ines").post_grades_of("hw1", &[user]).unwrap();
        checked.class.advance(WEEK_MS);
        assert_eq!(shown(&checked), (0, false), "{user}");
    }

    checked.class.advance(1);
    assert_eq!(shown(&checked), (2, true));
}

#[test]
fn absurd_rules_are_refused() {
    let mut class = graded_class(&[]);
    assert_eq!(class.set_policy(policy(&[("earn-back", "120%")])).unwrap_err(), "INVALID_ARGUMENT");
    assert!(class.set_policy(policy(&[("earn-back-allowance", "nothing")])).is_err());
    let without_share = policy(&[("earn-back", "none"), ("earn-back-within", "3d")]);
    assert_eq!(class.set_policy(without_share).unwrap_err(), "INVALID_ARGUMENT");
    class.set_policy(policy(&[("earn-back-within", "3d"), ("earn-back", "none")])).unwrap();
    let empty = v1::LateRule { earn_back: Some(v1::EarnBackRule::default()), ..Default::default() };
    class.set_policy(GradingPolicy { late_rule: Some(empty), ..Default::default() }).unwrap();

    let mut exam = Exam::new();
    let own_rule = exam.class.by("ines").update_assignment("q1", |it| it.late_rule = policy(&[]).late_rule);
    assert_eq!(own_rule.unwrap_err(), "INVALID_ARGUMENT");

    // A quiz ignores this part of the course's rule.
    exam.class.set_policy(policy(&[])).unwrap();
    assert_eq!(exam.class.seen_by("ada", "q1").late_terms.unwrap().rule.unwrap().earn_back, None);
}
