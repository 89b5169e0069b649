use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{MarkChange, OverallChange};

use super::*;
use crate::fixture::{cs101, on, sample};
use crate::requests::grading::rubrics::fixture::{RubricFixture, mark};

fn overall(base_revision: u64, adjustment: i64, feedback: &str) -> v1::SetMarksRequest {
    let adjustment = adjustment * POINT;
    let overall = OverallChange { base_revision, adjustment, feedback: feedback.into(), waive_late: false };
    v1::SetMarksRequest { overall: Some(overall), ..RubricFixture::request("ada", &[]) }
}

#[test]
fn complete_marks_become_a_grade() {
    let mut fixture = RubricFixture::new();
    let first = fixture.mark("tom", "ada", &[mark("right", 0, &["l3"])]).unwrap();
    assert_eq!((first.grade, first.marking.unwrap().complete), (None, false));
    assert!(fixture.needs_grading("ada") && fixture.grade("ada").is_none());
    fixture.mark("ines", "ada", &[mark("style", 0, &["l1"])]).unwrap();
    let last = fixture.mark("tom", "ada", &[mark("tests", 0, &[])]).unwrap();
    let grade = last.grade.unwrap();
    assert_eq!((grade.score, grade.attempt, grade.revision), (4 * POINT, 1, 1));
    let marks: Vec<_> = grade.marks.iter().map(|mark| (&*mark.criterion, mark.points / POINT)).collect();
    assert_eq!(marks, [("right", 3), ("tests", 0), ("style", 1)], "in the order of the rubric");
    assert!(!fixture.needs_grading("ada"));
    let record = fixture.grade("ada").unwrap();
    let grader_of = |criterion| criterion_grader(&fixture.class.world.store, &record, criterion).unwrap().unwrap();
    assert_eq!(lookup::person(&fixture.class.world.store, &grader_of("style")).unwrap().username, "ines");
    assert_eq!(lookup::person(&fixture.class.world.store, &grader_of("tests")).unwrap().username, "tom");
}

#[test]
fn graders_can_conflict_only_on_the_same_criterion() {
    let mut fixture = RubricFixture::new();
    fixture.mark("tom", "ada", &[mark("right", 0, &["l3"])]).unwrap();
    fixture.mark("ines", "ada", &[mark("tests", 0, &["l1"])]).unwrap();
    let second = Body::SetMarks(RubricFixture::request("ada", &[mark("style", 0, &[]), mark("right", 0, &["l5"])]));
    let message = fixture.refused("ines", second);
    assert!(message.contains("Name of tom (tom) has given 3 for `Title of right`"), "{message}");
    // The refused request changed nothing. A mark based on the current revision is accepted.
    let marks = fixture.mark("ines", "ada", &[mark("right", 1, &["l5"])]).unwrap().marking.unwrap();
    let revisions: Vec<_> = marks.marks.iter().map(|mark| (&*mark.criterion, mark.revision)).collect();
    assert_eq!(revisions, [("right", 2), ("tests", 1)]);
}

#[test]
fn clearing_mark_increments_its_revision() {
    let mut fixture = RubricFixture::marked();
    let clear = MarkChange { clear: true, ..mark("tests", 1, &[]) };
    let marking = fixture.mark("tom", "ada", &[clear]).unwrap().marking.unwrap();
    assert!(!marking.complete && marking.marks[1].cleared);
    assert_eq!((fixture.score("ada"), fixture.needs_grading("ada")), (None, true));
    assert_eq!(fixture.mark("ines", "ada", &[mark("tests", 0, &["l1"])]).unwrap_err(), "STALE_REVISION");
    fixture.mark("ines", "ada", &[mark("tests", 2, &["l1"])]).unwrap();
    assert_eq!(fixture.score("ada"), Some(8));
}

#[test]
fn feedback_and_adjustment_carry_over_to_grade() {
    let mut fixture = RubricFixture::new();
    let run = |fixture: &mut RubricFixture, request| fixture.class.send("tom", request);
    let first = run(&mut fixture, overall(0, -1, "Well argued.")).unwrap().marking.unwrap();
    assert_eq!((&*first.feedback, first.overall_revision), ("Well argued.", 1));
    let grade = fixture.mark_all("ada");
    assert_eq!((grade.score, grade.adjustment, &*grade.feedback), (9 * POINT, -POINT, "Well argued."));
    assert_eq!(run(&mut fixture, overall(0, 0, "Mine.")).unwrap_err(), "STALE_REVISION");
    run(&mut fixture, overall(1, 1, "Very well argued.")).unwrap();
    assert_eq!((fixture.score("ada"), &*fixture.grade("ada").unwrap().feedback), (Some(11), "Very well argued."));
    assert_eq!(run(&mut fixture, overall(2, -11, "")).unwrap_err(), "INVALID_ARGUMENT");
}

#[test]
fn typed_score_shows_its_marks_once_they_are_complete() {
    let mut fixture = RubricFixture::new();
    let set_total = |user: &str, score: i64, base_revision| v1::SetGradeRequest {
        feedback: "As a whole.".into(),
        base_revision,
        ..sample::score("hw1", user, 1, score)
    };
    fixture.mark_all("ada");
    let grade = fixture.class.send("ines", set_total("ada", 7, 1)).unwrap().grade.unwrap();
    assert_eq!((grade.score, grade.adjustment, grade.marks.len()), (7 * POINT, -3 * POINT, 3));

    let grade = fixture.class.send("ines", set_total("bob", 7, 0)).unwrap().grade.unwrap();
    assert_eq!((grade.score, grade.adjustment, grade.marks.len()), (7 * POINT, 0, 0));
    let grade = fixture.mark_all("bob");
    assert_eq!((grade.score, grade.marks.len(), &*grade.feedback), (7 * POINT, 3, "As a whole."));
}

#[test]
fn each_attempt_has_its_own_marks() {
    let mut fixture = RubricFixture::marked();
    fixture.class.submission("hw1", "ada", 2, false);
    let second = v1::SetMarksRequest { attempt: 2, ..RubricFixture::request("ada", &[mark("right", 0, &["l0"])]) };
    fixture.class.send("tom", second).unwrap();
    assert_eq!(fixture.grade("ada").unwrap().attempt, 1, "attempt 1 keeps the grade until attempt 2 is marked");
    assert!(fixture.needs_grading("ada"));
    let request = v1::GetMarkingRequest { user: "ada".into(), attempt: 0, ..on("hw1") };
    let marking = fixture.class.ask("tom", &request).unwrap().marking.unwrap();
    assert_eq!((marking.attempt, marking.marks.len()), (2, 1));
    assert_eq!(fixture.class.ask("ada", &request).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn marking_earlier_attempt_keeps_current_grade() {
    let mut fixture = RubricFixture::new();
    fixture.mark("ines", "ada", &[mark("right", 0, &["l0"]), mark("tests", 0, &[])]).unwrap();
    fixture.class.submission("hw1", "ada", 2, false);
    let all = [mark("right", 0, &["l5"]), mark("tests", 0, &["l1", "l2"]), mark("style", 0, &[])];
    let second = v1::SetMarksRequest { attempt: 2, ..RubricFixture::request("ada", &all) };
    fixture.class.send("tom", second).unwrap();
    // Ines still has the first attempt on her screen, and finishes marking it.
    let marking = fixture.mark("ines", "ada", &[mark("style", 0, &[])]).unwrap().marking.unwrap();
    assert_eq!((marking.attempt, marking.complete), (1, true));
    let grade = fixture.grade("ada").unwrap();
    assert_eq!((grade.attempt, grade.entered_score), (2, 10 * POINT));
}

#[test]
fn rejects_invalid_marks_with_explanation() {
    let mut fixture = RubricFixture::new();
    let points = |points: i64| MarkChange { points: Some(points * POINT), ..mark("right", 0, &[]) };
    for (change, expected) in [
        (mark("spelling", 0, &[]), "no criterion `spelling`; it has right, tests, style"),
        (mark("right", 0, &["l9"]), "`right` has no level `l9`"),
        (mark("right", 0, &["l5", "l3"]), "`right` takes one level, not 2"),
        (mark("right", 0, &[]), "`right` has neither a level nor points"),
        (points(6), "`right` gives from 0 to 5 points, not 6"),
        (mark("right", 3, &["l5"]), "set it with revision 0"),
    ] {
        let refusal = fixture.refused("tom", Body::SetMarks(RubricFixture::request("ada", &[change])));
        assert!(refusal.contains(expected), "{refusal}");
    }
    assert_eq!(fixture.mark("bob", "bob", &[points(5)]).unwrap_err(), "WRONG_ROLE");
    assert_eq!(fixture.mark("tom", "ada", &[]).unwrap_err(), "INVALID_ARGUMENT");
}

#[test]
fn validates_request_before_student_lookup() {
    let mut fixture = RubricFixture::new();
    assert_eq!(fixture.mark("tom", "nobody", &[]).unwrap_err(), "INVALID_ARGUMENT");
    fixture.class.assignment("essay", 10, |_| {});
    let request = v1::SetMarksRequest {
        assignment: "essay".into(),
        ..RubricFixture::request("nobody", &[mark("right", 0, &[])])
    };
    let refusal = fixture.refused("tom", Body::SetMarks(request));
    assert!(refusal.starts_with("`essay` has no rubric"), "{refusal}");
}

#[test]
fn changes_to_marks_are_audited() {
    let mut fixture = RubricFixture::new();
    fixture.mark("tom", "ada", &[mark("right", 0, &["l3"])]).unwrap();
    fixture.mark("ines", "ada", &[mark("right", 1, &["l5"]), mark("style", 0, &[])]).unwrap();
    let entries = fixture.audit("grade.mark");
    let last = entries.last().unwrap();
    assert_eq!((&*last.subject, &*last.before), ("cs101/hw1 ada", "right 3 (l3)"));
    assert_eq!(last.after, "right 5 (l5); style 2");
}

/// Returns a student's score and adjustment in whole points, and the number of marks in the grade.
fn grade_summary(fixture: &RubricFixture, user: &str) -> (i64, i64, usize) {
    let response = fixture.class.ask("tom", &v1::GetMarkingRequest { user: user.into(), ..on("hw1") }).unwrap();
    let grade = response.grade.unwrap();
    (grade.score / POINT, grade.adjustment / POINT, grade.marks.len())
}

/// A curve and an import lie on top of the marks, so an undo finds the marks intact.
#[test]
fn marks_are_preserved_by_bulk_changes() {
    use v1::change_grades_request::What;
    let mut fixture = RubricFixture::marked();
    fixture.mark("tom", "bob", &[mark("right", 0, &["l3"])]).unwrap();
    let curved = fixture.class.change_grades("hw1", sample::rule(v1::grade_rule::How::Add(-2 * POINT)));
    assert_eq!((curved.changed, grade_summary(&fixture, "ada")), (1, (8, 0, 3)));
    fixture.class.change_grades("hw1", What::Undo(curved.change_id));
    assert_eq!(grade_summary(&fixture, "ada"), (10, 0, 3));
    let imported = fixture.class.change_grades("hw1", What::Csv(b"username,hw1\nada,7\nbob,6\n".to_vec()));
    assert_eq!((grade_summary(&fixture, "ada"), grade_summary(&fixture, "bob")), ((7, -3, 3), (6, 0, 0)));
    // The imported scores stand, whatever the marks give.
    fixture.mark("tom", "ada", &[mark("style", 1, &["l1"])]).unwrap();
    fixture.mark("tom", "bob", &[mark("tests", 0, &["l1"]), mark("style", 0, &[])]).unwrap();
    assert_eq!((grade_summary(&fixture, "ada"), grade_summary(&fixture, "bob")), ((7, -2, 3), (6, 0, 3)));
    fixture.class.change_grades("hw1", What::Undo(imported.change_id));
    assert_eq!((grade_summary(&fixture, "ada"), grade_summary(&fixture, "bob")), ((9, 0, 3), (6, 0, 3)));
}

/// Also checks that the granted score is stored as an adjustment to the marks.
#[test]
fn regrade_request_is_sent_to_grader_of_criterion() {
    let mut fixture = RubricFixture::marked();
    fixture.mark("ines", "ada", &[mark("style", 1, &["l1"])]).unwrap();
    fixture.mark("tom", "ada", &[mark("right", 1, &["l3"])]).unwrap();
    fixture.class.by("ines").post_grades("hw1").unwrap();
    let ask = |criterion: &str| v1::RequestRegradeRequest {
        criterion: criterion.into(),
        body: "Look again.".into(),
        ..on("hw1")
    };
    assert!(fixture.refused("ada", Body::RequestRegrade(ask("speed"))).contains("right, tests, style"));
    let asked = fixture.class.send("ada", ask("title of STYLE")).unwrap();
    let thread = asked.thread.unwrap();
    assert_eq!(thread.title, "Regrade of hw1: Title of style");
    assert_eq!(fixture.class.send("ada", ask("style")).unwrap_err(), "WRONG_STATE", "it has an open request");
    let mine = v1::ListRegradesRequest { mine: true, ..cs101() };
    let listed = |who| fixture.class.ask(who, &mine).unwrap().mine;
    assert_eq!((listed("ines"), listed("tom")), (1, 0));
    fixture.class.send("ines", v1::DecideRegradeRequest { score: Some(8 * POINT), ..sample::grant(3) }).unwrap();
    assert_eq!(grade_summary(&fixture, "ada"), (8, 1, 3));
}
