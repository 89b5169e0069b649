mod absence;
mod bulk;
mod class_curves;
mod clearing;
mod consent;
mod curves;
mod earn_back;
mod lateness;
mod order;
mod origin;
mod regrades;
mod team;
mod term;
mod totals;
mod typed_curves;
mod warnings;

use lectern_proto::POINT;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use lectern_proto::v1::rule_change::Request;
use lectern_proto::v1::{self, GradingPolicy, ItemKind, RerunAction, ScoreStepKind};

use super::fixture::{apply, caches, daily, new_policy, post, preview, recalculate, score, send, set_grade, update};
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on, sample};
use crate::records::{dates, recalculation};
use crate::requests::checks::fixture::{CheckFixture, graded, report};
use crate::requests::grading::rubrics::fixture::{RubricFixture, criteria, criterion};
use crate::requests::quizzes::fixture::{Exam, chosen, item};
use crate::store::prelude::*;

/// Returns a class in which Ada and Bob submitted `hw1` a day late, with a deduction of 20 % per day. Both have 90
/// points minus a deduction of 20. Only Ada's grade is posted.
pub(super) fn late_class() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 100, |_| {});
    class.set_policy(daily(20, 0)).unwrap();
    class.advance(3 * HOUR_MS);
    for user in ["bob", "ada"] {
        class.submit(user, "hw1", "late", "").unwrap();
    }
    set_grade(&mut class, "hw1", "ada", 1, 90, false);
    post(&mut class, "hw1");
    set_grade(&mut class, "hw1", "bob", 1, 90, false);
    class
}

pub(super) fn both(class: &Class) -> [(i64, bool); 2] {
    ["ada", "bob"].map(|user| score(class, "hw1", user).unwrap())
}

pub(super) fn rule(how: How) -> Request {
    Request::ChangeGrades(v1::ChangeGradesRequest { what: Some(sample::rule(how)), ..on("hw1") })
}

fn steps(class: &Class, who: &str, user: &str) -> RunResult<Vec<(ScoreStepKind, i64)>> {
    let scores = class.ask(who, &v1::ExplainScoresRequest { user: user.into(), ..cs101() })?.scores;
    Ok(scores.iter().flat_map(|score| &score.steps).map(|step| (step.kind(), step.points / POINT)).collect())
}

#[test]
fn milder_late_policy_raises_existing_grades() {
    let mut class = late_class();
    let level = |name: &str, from| v1::GradingLevel { name: name.into(), from };
    let levels = vec![level("B", 8_000), level("F", 0)];
    class.set_policy(GradingPolicy { levels: levels.clone(), ..daily(20, 0) }).unwrap();
    let preview = apply(&mut class, |class| new_policy(class, GradingPolicy { levels, ..daily(5, 0) }, false));
    assert_eq!((preview.up, preview.down, preview.letters), (2, 0, 2));
    assert_eq!(both(&class), [(85, false); 2]);
    assert!(!class.stored_grade("hw1", "bob").unwrap().posted);
}

#[test]
fn posted_grade_is_lowered_only_if_allowed() {
    for (lower, ada, counts) in [(false, (70, true), (1, 0, 1)), (true, (60, false), (2, 1, 0))] {
        let mut class = late_class();
        let preview = apply(&mut class, |class| new_policy(class, daily(30, 0), lower));
        assert_eq!((preview.down, preview.posted_down, preview.frozen), counts);
        assert_eq!(both(&class), [ada, (60, false)]);
    }
}

#[test]
fn only_some_changes_unfreeze_grade() {
    type Change = fn(&mut Class);
    let changes: [(Change, _); 6] = [
        (|class| set_grade(class, "hw1", "ada", 1, 91, false), (71, true)),
        (|class| drop(apply(class, |class| new_policy(class, daily(10, 0), false))), (80, false)),
        (|class| drop(apply(class, |_| recalculate(true))), (60, false)),
        (|class| drop(apply(class, |_| recalculate(false))), (70, true)),
        (|class| drop(apply(class, |class| new_policy(class, daily(40, 0), true))), (70, true)),
        (|class| drop(apply(class, |_| rule(How::Add(5 * POINT)))), (75, true)),
    ];
    for (at, (change, expected)) in changes.into_iter().enumerate() {
        let mut class = late_class();
        class.set_policy(daily(30, 0)).unwrap();
        change(&mut class);
        assert_eq!(both(&class)[0], expected, "change {at}");
    }
}

#[test]
fn refunded_late_days_apply_to_other_work() {
    let mut class = Class::new();
    for (slug, points) in [("survey", 0), ("hw1", 10), ("hw2", 10)] {
        class.assignment(slug, points, |_| {});
    }
    class.set_policy(daily(10, 1)).unwrap();
    for slug in ["survey", "hw1", "hw2"] {
        class.advance(2 * HOUR_MS);
        class.submit("ada", slug, "late", "").unwrap();
    }
    set_grade(&mut class, "hw2", "ada", 1, 10, false);
    set_grade(&mut class, "hw1", "ada", 1, 10, false);
    assert_eq!(["hw1", "hw2"].map(|slug| score(&class, slug, "ada").unwrap().0), [10, 9]);
    set_grade(&mut class, "hw1", "ada", 1, 10, true);
    assert_eq!(score(&class, "hw2", "ada"), Some((10, false)));

    // Without its waiver, hw1 gets the late day again. The posted grade of hw2 keeps its score.
    post(&mut class, "hw2");
    set_grade(&mut class, "hw1", "ada", 1, 10, false);
    assert_eq!(["hw1", "hw2"].map(|slug| score(&class, slug, "ada").unwrap()), [(10, false), (10, true)]);
}

#[test]
fn manually_entered_scores_can_be_scaled() {
    let mut class = late_class();
    let points = update(&class, "hw1", false, |it| it.points_possible = 1_000 * POINT);
    let alone = preview(&class, std::slice::from_ref(&points));
    assert_eq!((alone.typed_scores, alone.down), (2, 2));
    let scaled = preview(&class, &[points.clone(), rule(How::ScaleFrom(100 * POINT))]);
    assert_eq!((scaled.up, scaled.down, scaled.frozen), (0, 0, 0));

    send(&mut class, points);
    let unscaled = both(&class);
    let change_id = class.change_grades("hw1", sample::rule(How::ScaleFrom(100 * POINT))).change_id;
    assert_eq!(both(&class), [(700, false); 2]);
    class.change_grades("hw1", What::Undo(change_id));
    assert_eq!(both(&class), unscaled);
}

#[test]
fn points_and_scaling_are_one_command() {
    for (points, scaled) in [(1_000, 700), (10, 7)] {
        let mut class = late_class();
        let Request::UpdateAssignment(edit) = update(&class, "hw1", false, |it| it.points_possible = points * POINT)
        else {
            unreachable!()
        };
        let edit = v1::UpdateAssignmentRequest { scale_scores: true, ..edit };

        // A TA can't scale, and so changes no points either.
        assert_eq!(class.send("tom", edit.clone()).unwrap_err(), "WRONG_ROLE");

        let previewed = apply(&mut class, |_| Request::UpdateAssignment(edit));
        assert_eq!((previewed.up, previewed.down, previewed.frozen), (0, 0, 0));
        assert_eq!(both(&class), [(scaled, false); 2]);
    }
}

/// If the late policy has a minimum score, the size of the deduction depends on the entered score.
#[test]
fn curving_late_work_gives_the_previewed_score() {
    let mut class = late_class();
    let mut policy = daily(50, 0);
    policy.late.as_mut().unwrap().floor = 6_000;
    apply(&mut class, |class| new_policy(class, policy, true));
    assert_eq!(both(&class), [(60, false); 2]);
    apply(&mut class, |_| rule(How::Add(5 * POINT)));
    apply(&mut class, |_| recalculate(true));
    assert_eq!(both(&class), [(65, false); 2]);
}

#[test]
fn checker_scores_scale_with_points_possible() {
    let mut checked = CheckFixture::new(graded());
    checked.submit_and_check("ada", "7");
    for points in [100, 20] {
        let preview =
            apply(&mut checked.class, |it| update(it, "hw1", false, |it| it.points_possible = points * POINT));
        assert_eq!((preview.up, preview.down, preview.typed_scores), (0, 0, 0));
        assert_eq!(score(&checked.class, "hw1", "ada"), Some((points * 7 / 10, false)));
    }
}

/// An extension makes a later attempt count. That attempt has worse test results.
#[test]
fn switching_attempt_lowers_grade_only_if_allowed() {
    for (lower, expected) in [(false, (9, true)), (true, (4, false))] {
        let mut checked = CheckFixture::new(graded());
        checked.submit("ada", "9");
        checked.class.advance(3 * HOUR_MS);
        checked.submit_and_check("ada", "4");
        let due_at_ms = Some(checked.class.world.now_ms);
        apply(&mut checked.class, |it| update(it, "hw1", lower, |it| it.due_at_ms = due_at_ms));
        assert_eq!(score(&checked.class, "hw1", "ada"), Some(expected));
    }
}

/// Returns a fixture in which automated tests score the whole rubric of `hw1`, along with the checker's settings.
pub(super) fn rubric_by_tests() -> (CheckFixture, v1::CheckerSettings) {
    let mut checked = CheckFixture::without_checker();
    let rubric = v1::SetRubricRequest { criteria: vec![criterion("tests", 10, v1::Scoring::One, &[])], ..on("hw1") };
    checked.class.send("ines", rubric).unwrap();
    let settings = v1::CheckerSettings {
        scores: v1::CheckScores::Criteria.into(),
        criteria: vec![v1::CriterionTests { criterion: "tests".into(), tests: vec!["all".into()] }],
        ..Default::default()
    };
    checked.set(settings.clone()).unwrap();
    (checked, settings)
}

/// An extension makes a later attempt count. That attempt has worse test results.
#[test]
fn switching_attempt_lowers_rubric_grade_only_if_allowed() {
    let (mut checked, _) = rubric_by_tests();
    checked.submit("ada", "9");
    checked.class.advance(3 * HOUR_MS);
    checked.submit_and_check("ada", "4");
    let due_at_ms = Some(checked.class.world.now_ms);
    apply(&mut checked.class, |it| update(it, "hw1", false, |it| it.due_at_ms = due_at_ms));
    assert_eq!(score(&checked.class, "hw1", "ada"), Some((9, true)));
    apply(&mut checked.class, |_| recalculate(true));
    assert_eq!(score(&checked.class, "hw1", "ada"), Some((4, false)));
}

/// Ada's late attempt scores 9 and her on-time attempt 4. A higher late deduction makes the on-time attempt the best.
#[test]
fn new_best_attempt_lowers_grade_only_if_allowed() {
    let (mut checked, settings) = rubric_by_tests();
    checked.change("ines", v1::CheckerSettings { best_counts: true, ..settings }).unwrap();
    checked.submit("ada", "4");
    checked.class.advance(3 * HOUR_MS);
    checked.submit_and_check("ada", "9");
    assert_eq!(score(&checked.class, "hw1", "ada"), Some((9, false)));
    apply(&mut checked.class, |it| new_policy(it, daily(80, 0), false));
    assert_eq!(score(&checked.class, "hw1", "ada"), Some((9, true)));
    apply(&mut checked.class, |_| recalculate(true));
    assert_eq!(score(&checked.class, "hw1", "ada"), Some((4, false)));
}

#[test]
fn checker_settings_never_lower_posted_grades() {
    let mut checked = CheckFixture::new(v1::CheckerSettings { best_counts: true, ..graded() });
    for text in ["9", "4"] {
        checked.submit_and_check("ada", text);
    }
    let request = v1::SetCheckerRequest { settings: Some(graded()), base_version: 1, ..on("hw1") };
    assert_eq!(apply(&mut checked.class, |_| Request::SetChecker(request)).frozen, 1);
    assert_eq!(score(&checked.class, "hw1", "ada"), Some((9, true)));
    apply(&mut checked.class, |_| recalculate(true));
    assert_eq!(score(&checked.class, "hw1", "ada"), Some((4, false)));
}

#[test]
fn switching_quiz_to_average_score_recalculates_grade() {
    for (lower, expected) in [(false, (2, true)), (true, (1, false))] {
        let mut exam = Exam::new();
        exam.take("ada", &[chosen(&[2])]);
        exam.take("ada", &[chosen(&[1])]);
        let quiz = exam.quiz("ines");
        let request = v1::SetQuizRequest {
            settings: Some(v1::QuizSettings { keep: v1::KeepScore::Average.into(), ..quiz.settings.unwrap() }),
            base_revision: quiz.revision,
            lower,
            ..on("q1")
        };
        apply(&mut exam.class, |_| Request::SetQuiz(request));
        assert_eq!(score(&exam.class, "q1", "ada"), Some(expected));
    }
}

#[test]
fn granting_late_day_raises_grade_as_previewed() {
    let mut class = late_class();
    let request = v1::GiveUnitsRequest {
        user: "ada".into(),
        allowance: lectern_grading::late_rule::LATE_DAYS.into(),
        units: 1,
        ..cs101()
    };
    assert_eq!(apply(&mut class, |_| Request::GiveUnits(request)).up, 1);
    assert_eq!(both(&class), [(90, false), (70, false)]);
}

#[test]
fn importing_section_change_raises_grade_as_previewed() {
    let mut class = late_class();
    class.add_section("Evening", "hw1", sample::due_at(class.world.now_ms + HOUR_MS));
    let enrollments_csv = b"course_id,user_id,role,section_id,status\ncs101,sis-ada,student,Evening,active\n".to_vec();
    let request = v1::ImportRosterRequest { enrollments_csv, ..cs101() };
    assert_eq!(apply(&mut class, |_| Request::ImportRoster(request)).up, 1);
    assert_eq!(both(&class), [(90, false), (70, false)]);
}

#[test]
fn rerunning_checks_lowers_grade_as_previewed() {
    let mut checked = CheckFixture::new(graded());
    checked.submit_and_check("ada", "7");
    checked.set(graded()).unwrap();
    let rerun_id = checked.rerun(RerunAction::Start).unwrap().rerun_id;
    let lease = checked.lease("robin", 1).remove(0);
    checked.report("robin", &lease, report(6));
    let request = v1::RerunChecksRequest { action: RerunAction::Apply.into(), rerun_id, ..on("hw1") };
    assert_eq!(apply(&mut checked.class, |_| Request::RerunChecks(request)).posted_down, 1);
}

#[test]
fn rubric_change_freezes_posted_grade() {
    let mut rubric = RubricFixture::new();
    rubric.mark_all("ada");
    post(&mut rubric.class, "hw1");
    rubric.mark_all("bob");
    let mut criteria = criteria();
    criteria[0].levels[0].points = 4 * POINT;
    let request = v1::SetRubricRequest { criteria, base_revision: 1, ..on("hw1") };
    apply(&mut rubric.class, |_| Request::SetRubric(request));
    assert_eq!(both(&rubric.class), [(10, true), (9, false)]);
    apply(&mut rubric.class, |_| recalculate(true));
    assert_eq!(both(&rubric.class), [(9, false); 2]);
}

#[test]
fn regrade_uses_corrected_answer_key() {
    for (lower, bob) in [(false, (2, true)), (true, (0, false))] {
        let mut exam = Exam::new();
        exam.take("ada", &[chosen(&[1])]);
        exam.take("bob", &[chosen(&[2])]);
        // Correct the answer key: mark the first option as right, and also move it to the end of the list.
        let mut content = item(ItemKind::Choice);
        (content.options[0].right, content.options[1].right) = (true, false);
        content.options.rotate_left(1);
        let edit = v1::UpdateItemRequest { number: 1, content: Some(content), version: 1, ..cs101() };
        let edited = exam.class.send("ines", edit).unwrap();
        assert_eq!(edited.old_key_quizzes, ["q1"]);

        let regrade = Some(v1::ItemRegrade { item: 1, rule: v1::RegradeRule::NewKey.into(), ..Default::default() });
        apply(&mut exam.class, |_| {
            Request::RegradeItem(v1::RegradeItemRequest { regrade, reason: "wrong key".into(), lower, ..on("q1") })
        });
        assert_eq!(["ada", "bob"].map(|user| score(&exam.class, "q1", user).unwrap()), [(2, false), bob]);
        let shown = exam.attempt("ada", "", 1).unwrap().questions.remove(0);
        assert_eq!(shown.result.unwrap().right_options, [1]);
    }
}

#[test]
fn regrade_accepts_score_before_or_after_deduction() {
    // The team is a day late, and only Bob has a late day left.
    for (score, entered_score, expected) in [(Some(7), None, [7, 9]), (Some(9), None, [9, 10]), (None, Some(9), [7, 9])]
    {
        let mut class = Class::with_team_work("hw1");
        class.set_policy(daily(20, 1)).unwrap();
        class.assignment("first", 10, |_| {});
        class.advance(3 * HOUR_MS);
        class.submit("ada", "first", "takes her late day", "").unwrap();
        class.advance(HOUR_MS);
        class.submit("ada", "hw1", "late", "").unwrap();
        class.by("ada").choose_attempt("hw1", 2).unwrap();
        set_grade(&mut class, "hw1", "ada", 2, 8, false);
        assert_eq!(both(&class), [(6, false), (8, false)]);

        class.send("ada", v1::RequestRegradeRequest { body: "See part 2.".into(), ..on("hw1") }).unwrap();
        let [score, entered_score] = [score, entered_score].map(|points: Option<i64>| points.map(|it| it * POINT));
        class.send("ines", v1::DecideRegradeRequest { score, entered_score, ..sample::grant(1) }).unwrap();
        assert_eq!(both(&class).map(|(points, _)| points), expected);
    }
}

fn due_of_ada(class: &Class) -> Option<i64> {
    let course = lookup::course(&class.world.store, "cs101").unwrap().unwrap();
    dates::effective(&class.world.store, &course, &class.assignment_record("hw1"), UserId::new(&class.ada))
        .unwrap()
        .due_at_ms
}

#[test]
fn later_class_due_date_supersedes_extension() {
    // An override that was earlier than the original due date, e.g. for an early exam sitting, still applies.
    for (own_hours, expected_hours) in [(2, 5), (9, 9), (0, 0)] {
        let mut class = Class::with_hw1();
        let now_ms = class.world.now_ms;
        class.extend("hw1", "ada", now_ms + own_hours * HOUR_MS);
        class.postpone("hw1", now_ms + 5 * HOUR_MS);
        assert_eq!(due_of_ada(&class), Some(now_ms + expected_hours * HOUR_MS));
    }
}

#[test]
fn changing_section_does_not_make_work_overdue() {
    let mut class = Class::with_hw1();
    class.set_policy(GradingPolicy { missing_percent: Some(0), ..Default::default() }).unwrap();
    let now_ms = class.world.now_ms;
    class.add_section("Early", "hw1", sample::due_at(now_ms - HOUR_MS));
    class.move_to("ada", "Early");
    class.advance(0);
    assert_eq!((due_of_ada(&class), score(&class, "hw1", "ada")), (Some(now_ms + HOUR_MS), None));
    class.advance(2 * HOUR_MS);
    assert_eq!(score(&class, "hw1", "ada"), Some((0, false)));
}

#[test]
fn points_for_submitting_are_awarded_automatically() {
    let mut class = Class::new();
    class.assignment("hw1", 10, |it| it.post_manually = false);
    class.set_policy(daily(10, 0)).unwrap();
    class.submit("ada", "hw1", "on time", "").unwrap();
    assert_eq!(apply(&mut class, |class| update(class, "hw1", false, |it| it.points_for_submitting = true)).up, 1);
    class.advance(3 * HOUR_MS);
    class.submit("bob", "hw1", "late", "").unwrap();
    assert_eq!(both(&class), [(10, false), (9, false)]);
    assert!(caches(&class)[4].is_empty(), "nothing needs grading");

    set_grade(&mut class, "hw1", "bob", 1, 5, false);
    apply(&mut class, |class| update(class, "hw1", false, |it| it.points_for_submitting = false));
    assert_eq!(both(&class), [(10, true), (4, false)]);
}

/// Returns `late_class` with `more` students. Each has a posted grade of 90 points minus a deduction of 20.
pub(super) fn large_class(more: usize) -> Class {
    let mut class = late_class();
    for at in 0..more {
        let name = format!("s{at}");
        class.add_student(&name);
        class.submit(&name, "hw1", "late", "").unwrap();
        set_grade(&mut class, "hw1", &name, 1, 90, false);
    }
    post(&mut class, "hw1");
    class
}

#[test]
#[ignore = "slow"]
fn large_course_is_recalculated_in_batches() {
    let mut class = large_class(600);
    let is_pending = |it: &Class| recalculation::is_pending(&it.world.store, it.course_id(), it.world.now_ms).unwrap();
    let request = new_policy(&class, daily(30, 0), true);
    assert_eq!(preview(&class, std::slice::from_ref(&request)).down, 602);
    send(&mut class, request);
    assert_eq!((is_pending(&class), score(&class, "hw1", "s599")), (true, Some((70, false))));

    // Submitting freezes this student's grade before the recalculation reaches it. The recalculation is still allowed
    // to lower the grade.
    class.submit("s599", "hw1", "again", "").unwrap();
    class.advance(0);
    assert_eq!((is_pending(&class), score(&class, "hw1", "s599")), (false, Some((60, false))));

    // The first policy change may lower posted grades, so its recalculation ends before a second one that may not.
    let request = new_policy(&class, daily(31, 0), true);
    send(&mut class, request);
    class.set_policy(daily(90, 0)).unwrap();
    class.advance(0);
    assert_eq!(score(&class, "hw1", "s599"), Some((59, true)));
}

#[test]
fn students_get_explanations_only_for_own_posted_scores() {
    use ScoreStepKind::{Deducted, Frozen, Given, Late, Result};
    let mut class = late_class();
    class.set_policy(daily(30, 0)).unwrap();
    assert_eq!(steps(&class, "ada", "").unwrap(), [(Given, 90), (Late, 0), (Deducted, 20), (Frozen, 60), (Result, 70)]);
    assert_eq!(steps(&class, "tom", "bob").unwrap(), [(Given, 90), (Late, 0), (Deducted, 30), (Result, 60)]);
    assert_eq!(steps(&class, "bob", "").unwrap(), []);
    assert!(steps(&class, "bob", "ada").is_err());
}

#[test]
fn anonymous_grading_hides_individual_scores_in_preview() {
    let mut class = late_class();
    class.change_settings("hw1", |it| it.anonymous_grading = true);
    let preview = preview(&class, &[new_policy(&class, daily(5, 0), false)]);
    assert_eq!((preview.up, preview.scores, preview.letters), (2, Vec::new(), 0));
    assert_eq!(preview.total_changes, []);
}

#[test]
fn students_and_assistants_cannot_preview_rule_changes() {
    let class = late_class();
    let changes = vec![v1::RuleChange { request: Some(recalculate(true)) }];
    let request = v1::PreviewRuleChangesRequest { changes, ..cs101() };
    for who in ["ada", "tom"] {
        assert!(class.ask(who, &request).is_err(), "{who}");
    }
}
