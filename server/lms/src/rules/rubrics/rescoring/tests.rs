use lectern_proto::POINT;
use lectern_proto::internal::v1::Advance;
use lectern_proto::v1::{self, Scoring};

use super::*;
use crate::fixture::{HOUR_MS, cs101, on};
use crate::requests::grading::rubrics::fixture::{RubricFixture, criteria, criterion, mark};

#[test]
fn rubric_change_recalculates_and_audits_grades() {
    let mut fixture = RubricFixture::marked();
    fixture.mark("tom", "bob", &[mark("right", 0, &["l3"]), mark("tests", 0, &[]), mark("style", 0, &["l2"])]).unwrap();
    assert_eq!((fixture.score("ada"), fixture.score("bob")), (Some(10), Some(3)));
    let mut changed = criteria();
    changed[0].levels[1].points = 4 * POINT;
    changed[2].levels[1].points = POINT;
    let answer = fixture.set("ines", changed, 1).unwrap();
    assert_eq!((answer.changed, answer.more), (1, false));
    assert_eq!((fixture.score("ada"), fixture.score("bob")), (Some(10), Some(5)));
    let entries = fixture.audit("grade.rubric");
    assert_eq!(entries.len(), 1);
    assert_eq!((&*entries[0].subject, &*entries[0].reason), ("cs101/hw1 bob", "ines changed the rubric: as we agreed"));
    assert_eq!((&*entries[0].before, &*entries[0].after), ("3 for attempt 1, hidden", "5 for attempt 1, hidden"));
    let tom = fixture.class.world.user_id("tom");
    assert_eq!(fixture.grade("bob").unwrap().grader_user_id, tom, "the original grader is kept");
}

fn add_criterion(fixture: &mut RubricFixture, lower: bool) {
    let mut criteria = criteria();
    criteria.push(criterion("proof", 4, Scoring::One, &[]));
    fixture.class.send("ines", v1::SetRubricRequest { criteria, base_revision: 1, lower, ..on("hw1") }).unwrap();
}

#[test]
fn posted_total_stays_without_consent() {
    for lower in [false, true] {
        let mut fixture = RubricFixture::marked();
        fixture.class.by("ines").post_grades("hw1").unwrap();

        add_criterion(&mut fixture, lower);
        assert_eq!(fixture.grade("ada").map(|grade| grade.posted), (!lower).then_some(true));
    }
}

#[test]
fn half_scored_total_is_not_posted_again() {
    let mut fixture = RubricFixture::marked();
    fixture.class.by("ines").post_grades("hw1").unwrap();
    add_criterion(&mut fixture, false);
    fixture.class.by("ines").hide_grades("hw1").unwrap();

    assert_eq!(fixture.class.by("ines").post_grades("hw1").unwrap().changed, 0);
    assert_eq!(fixture.class.by("ines").post_grades_of("hw1", &["ada"]).unwrap_err(), "WRONG_STATE");
}

/// The work has no total until the new criterion is scored.
#[test]
fn added_criterion_returns_work_to_grading_queue() {
    let mut fixture = RubricFixture::marked();
    assert!(!fixture.needs_grading("ada"));
    add_criterion(&mut fixture, false);
    assert_eq!((fixture.score("ada"), fixture.needs_grading("ada")), (None, true));
    let proof = v1::MarkChange { points: Some(3 * POINT), ..mark("proof", 0, &[]) };
    fixture.mark("tom", "ada", &[proof]).unwrap();
    assert_eq!((fixture.score("ada"), fixture.needs_grading("ada")), (Some(13), false));
}

/// Sets the daily late deduction, in hundredths of a percent. Deductions stop at half of the possible points.
fn deduct(fixture: &mut RubricFixture, deduct: u32) {
    let late = v1::LatePolicy { deduct, interval: v1::LateInterval::Day.into(), floor: 5_000 };
    fixture.class.set_policy(v1::GradingPolicy { late: Some(late), ..v1::GradingPolicy::default() }).unwrap();
}

/// Rewording a rubric must not apply a late policy that has become stricter since the grade was posted.
#[test]
fn rewording_rubric_keeps_curve_and_late_deduction() {
    let mut fixture = RubricFixture::new();
    let carl = fixture.class.add_student("carl");
    deduct(&mut fixture, 1_000);
    fixture.class.world.now_ms += 73 * HOUR_MS;
    fixture.class.submit("carl", "hw1", "three days late", "").unwrap();
    let marks = [mark("right", 0, &["l3"]), mark("tests", 0, &["l1"]), mark("style", 0, &[])];
    fixture.mark("tom", "carl", &marks).unwrap();
    fixture.class.curve("hw1", 2);
    let final_score = |fixture: &RubricFixture| grade::score(&fixture.grade(&carl).unwrap()) / POINT;
    assert_eq!(final_score(&fixture), 7, "6 points, minus 1 for lateness, plus 2 from the curve");
    fixture.class.by("ines").post_grades("hw1").unwrap();
    let mut reworded = criteria();
    for (revision, policy) in [(1, 1_000), (2, 9_000)] {
        deduct(&mut fixture, policy);
        reworded[0].title = format!("Wording {revision}");
        assert_eq!(fixture.set("ines", reworded.clone(), revision).unwrap().changed, 0);
        assert_eq!(final_score(&fixture), 7);
    }
}

#[test]
fn preview_of_undo_shows_who_changed_rubric() {
    let mut fixture = RubricFixture::marked();
    let file = v1::change_grades_request::What::Csv("student,score\nada,1\n".into());
    let imported = fixture.class.change_grades("hw1", file).change_id;
    fixture.set("root", criteria()[..2].to_vec(), 1).unwrap();
    let undo = v1::ChangeGradesRequest { what: Some(v1::change_grades_request::What::Undo(imported)), ..cs101() };
    let preview =
        fixture.class.world.query("ines", |view| crate::requests::grading::bulk::preview_grades(view, &undo)).unwrap();
    let change = &preview.changes[0];
    assert_eq!((&*change.student.as_ref().unwrap().username, &*change.kept), ("ada", "changed since then by root"));
}

/// If a selected level is removed from the rubric, the work keeps the points for that level. If a criterion is removed,
/// the work loses the points for that criterion until the criterion is restored.
#[test]
fn rescores_after_removing_level_or_criterion() {
    let mut fixture = RubricFixture::marked();
    let mut fewer = criteria();
    fewer[0].levels.remove(0);
    fixture.set("ines", fewer, 1).unwrap();
    assert_eq!(fixture.score("ada"), Some(10));
    fixture.set("ines", criteria()[..2].to_vec(), 2).unwrap();
    assert_eq!(fixture.score("ada"), Some(8));
    fixture.set("ines", criteria(), 3).unwrap();
    assert_eq!(fixture.score("ada"), Some(10));
}

#[test]
fn removing_last_unscored_criterion_sets_grade() {
    let mut fixture = RubricFixture::new();
    fixture.mark("tom", "ada", &[mark("right", 0, &["l3"]), mark("tests", 0, &["l1"])]).unwrap();
    assert_eq!((fixture.score("ada"), fixture.needs_grading("ada")), (None, true));
    assert_eq!(fixture.set("ines", criteria()[..2].to_vec(), 1).unwrap().changed, 1);
    assert_eq!((fixture.score("ada"), fixture.needs_grading("ada")), (Some(4), false));
}

/// Removing the last unscored criterion completes the marking. Its total then replaces an earlier attempt's grade or
/// the score for missing work.
#[test]
fn completed_marking_replaces_outdated_grade() {
    let mut fixture = RubricFixture::new();
    let bob = fixture.class.bob.clone();
    fixture.mark_all("ada");
    fixture.class.submission(&fixture.assignment_id, "ada", 2, false);
    let missing = GradeRecord { user_id: bob.clone(), automatic: true, revision: 1, ..GradeRecord::default() };
    let key = tables::Grades.key((AssignmentId::new(&fixture.assignment_id), UserId::new(&bob)));
    fixture.class.put(Table::Grades, key, &missing);
    let marks = [mark("right", 0, &["l3"]), mark("tests", 0, &["l1"])];
    let second = v1::SetMarksRequest { attempt: 2, ..RubricFixture::request("ada", &marks) };
    fixture.class.send("tom", second).unwrap();
    fixture.mark("tom", "bob", &marks).unwrap();
    fixture.class.world.now_ms += 1;
    fixture.class.curve("hw1", 1);
    fixture.set("ines", criteria()[..2].to_vec(), 1).unwrap();
    for (user, attempt) in [("ada", 2), ("bob", 1)] {
        let grade = fixture.grade(user).unwrap();
        let raw_score = crate::records::curves::shown_raw_score(&grade);
        assert_eq!((raw_score, grade.attempt, fixture.needs_grading(user)), (4 * POINT, attempt, false));
    }
}

#[test]
fn removing_rubric_dequeues_graded_work() {
    let mut fixture = RubricFixture::marked();
    fixture.mark("tom", "bob", &[mark("right", 0, &["l3"])]).unwrap();
    fixture.class.by("ines").post_grades("hw1").unwrap();
    add_criterion(&mut fixture, false);
    assert!(fixture.needs_grading("ada"));
    fixture.set("ines", Vec::new(), 2).unwrap();
    assert_eq!(
        (fixture.score("ada").is_some(), fixture.needs_grading("ada"), fixture.needs_grading("bob")),
        (true, false, true)
    );
}

#[test]
fn rewording_rubric_keeps_grade_for_earlier_attempt() {
    let mut fixture = RubricFixture::new();
    fixture.class.submission(&fixture.assignment_id, "ada", 2, false);
    let all = [mark("right", 0, &["l3"]), mark("tests", 0, &["l1"]), mark("style", 0, &[])];
    let second = v1::SetMarksRequest { attempt: 2, ..RubricFixture::request("ada", &all) };
    fixture.class.send("tom", second).unwrap();
    fixture.class.world.now_ms += 1;
    let first = v1::SetGradeRequest { user: "ada".into(), score: 9 * POINT, attempt: 1, base_revision: 1, ..on("hw1") };
    fixture.class.send("ines", first).unwrap();
    let mut reworded = criteria();
    reworded[0].title = "Another title".into();
    fixture.set("ines", reworded, 1).unwrap();
    assert_eq!((fixture.score("ada"), fixture.grade("ada").unwrap().attempt), (Some(9), 1));
}

/// Adds students whose work has full marks, and returns their usernames.
fn add_marked_students(fixture: &mut RubricFixture, count: usize) -> Vec<String> {
    let names: Vec<_> = (0..count).map(|at| format!("s{at}")).collect();
    for name in &names {
        fixture.class.add_student(name);
        fixture.class.submission("hw1", name, 1, false);
        fixture.mark_all(name);
    }
    names
}

/// Audit entries in roster order would reveal which student each entry is about.
#[test]
fn anonymous_rescoring_shuffles_audit_entries() {
    let mut fixture = RubricFixture::new();
    add_marked_students(&mut fixture, 12);
    fixture.class.change_settings("hw1", |settings| settings.anonymous_grading = true);
    fixture.set("ines", criteria()[..2].to_vec(), 1).unwrap();
    let user_ids: Vec<String> = fixture.audit("grade.rubric").into_iter().map(|entry| entry.hidden_user_id).collect();
    assert!(user_ids.len() == 12 && !user_ids.is_sorted(), "{user_ids:?}");
}

#[test]
fn pending_batches_finish_before_rubric_changes_again() {
    let mut fixture = RubricFixture::new();
    let students = add_marked_students(&mut fixture, BATCH + 20);
    let criteria_worth = |points: i64| {
        let mut changed = criteria();
        changed[0].levels[0].points = points * POINT;
        changed
    };
    let count_with_score =
        |fixture: &RubricFixture, score| students.iter().filter(|it| fixture.score(it) == Some(score)).count();
    let answer = fixture.set("ines", criteria_worth(4), 1).unwrap();
    assert_eq!((answer.changed as usize, answer.more), (BATCH, true));
    assert_eq!((count_with_score(&fixture, 9), count_with_score(&fixture, 10)), (BATCH, 20));
    fixture.set("ines", criteria_worth(3), 2).unwrap();
    fixture.class.send("", Advance::default()).unwrap();
    assert_eq!(count_with_score(&fixture, 8), BATCH + 20);
    assert_eq!(fixture.audit("grade.rubric").len(), 2 * (BATCH + 20), "both changes reach every student");
}
