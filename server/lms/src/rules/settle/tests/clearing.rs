//! Taking back a typed or imported score.

use lectern_proto::POINT;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::{self, GradingPolicy, ScoreNoteKind};

use super::{late_class, rubric_by_tests};
use crate::fixture::{Class, HOUR_MS, on, sample};
use crate::requests::checks::fixture::{CheckFixture, graded};
use crate::requests::grading::rubrics::fixture::{RubricFixture, criterion};
use crate::requests::quizzes::fixture::{Exam, chosen, settings, single};
use crate::rules::settle::fixture::{
    apply, comment, daily, mark, new_policy, new_rubric, rerun, score, send, set_grade,
};

pub(super) fn clear(user: &str) -> What {
    What::Clear(v1::ClearScores { users: vec![user.into()], base_revision: None })
}

pub(super) fn points(class: &Class, user: &str) -> Option<i64> {
    score(class, "hw1", user).map(|(points, _)| points)
}

/// Returns each note's kind and calculated score.
pub(super) fn notes(class: &Class, slug: &str, user: &str) -> Vec<(ScoreNoteKind, i64)> {
    let notes = class.ask("ines", &v1::ListScoreNotesRequest { user: user.into(), ..on(slug) }).unwrap().notes;
    notes.iter().map(|note| (note.kind(), note.calculated / POINT)).collect()
}

#[test]
fn undo_restores_score_and_feedback() {
    for missing_percent in [None, Some(0)] {
        let mut class = Class::with_hw1();
        class.set_policy(GradingPolicy { missing_percent, ..Default::default() }).unwrap();
        class.advance(3 * HOUR_MS);
        set_grade(&mut class, "hw1", "ada", 0, 7, false);
        comment(&mut class, "hw1", "ada", "Good.");

        let change_id = class.change_grades("hw1", clear("ada")).change_id;
        assert_eq!(points(&class, "ada"), missing_percent.map(i64::from));

        class.change_grades("hw1", What::Undo(change_id));
        assert_eq!(points(&class, "ada"), Some(7));
        assert_eq!(class.stored_grade("hw1", "ada").unwrap().feedback, "Good.");
    }
}

#[test]
fn undo_replaces_later_score_unless_typed() {
    for (typed_later, expected) in [(None, 6), (Some(9), 9)] {
        let mut checked = CheckFixture::new(graded());
        checked.submit_and_check("ada", "5");
        set_grade(&mut checked.class, "hw1", "ada", 1, 6, false);
        let change_id = checked.class.change_grades("hw1", clear("ada")).change_id;

        rerun(&mut checked, graded(), 8);
        if let Some(typed) = typed_later {
            set_grade(&mut checked.class, "hw1", "ada", 1, typed, false);
        }

        checked.class.change_grades("hw1", What::Undo(change_id));
        assert_eq!(points(&checked.class, "ada"), Some(expected));
    }
}

#[test]
fn undo_scales_frozen_score_to_new_rubric() {
    let mut class = late_class();
    apply(&mut class, |class| new_policy(class, daily(40, 0), false));
    assert_eq!(score(&class, "hw1", "ada"), Some((70, true)));
    let change_id = class.change_grades("hw1", clear("ada")).change_id;

    let doubled = new_rubric(&class, vec![criterion("works", 200, v1::Scoring::One, &[])]);
    send(&mut class, doubled);
    class.advance(0);

    class.change_grades("hw1", What::Undo(change_id));
    assert_eq!(score(&class, "hw1", "ada"), Some((140, true)));
}

#[test]
fn latest_test_result_returns() {
    for (mut checked, settings) in [(CheckFixture::new(graded()), graded()), rubric_by_tests()] {
        checked.submit_and_check("ada", "5");
        set_grade(&mut checked.class, "hw1", "ada", 1, 6, false);
        rerun(&mut checked, settings.clone(), 8);

        checked.class.change_grades("hw1", clear("ada"));
        assert_eq!(points(&checked.class, "ada"), Some(8));

        rerun(&mut checked, settings, 9);
        assert_eq!(points(&checked.class, "ada"), Some(9));
    }
}

#[test]
fn later_quiz_attempt_returns() {
    let mut exam = Exam::new();
    exam.set(settings(vec![single(1)])).unwrap();
    exam.take("ada", &[chosen(&[1])]);
    set_grade(&mut exam.class, "q1", "ada", 1, 1, false);
    exam.take("ada", &[chosen(&[2])]);

    exam.class.change_grades("q1", clear("ada"));
    assert_eq!(score(&exam.class, "q1", "ada"), Some((2, false)));
}

#[test]
fn rubric_returns_with_adjustment_and_late_penalty() {
    let (mut checked, _) = rubric_by_tests();
    checked.class.set_policy(daily(20, 0)).unwrap();
    checked.class.advance(3 * HOUR_MS);
    checked.submit("ada", "0");
    let class = &mut checked.class;
    mark(class, "hw1", "tests", 8, "");
    let overall = Some(v1::OverallChange { adjustment: -POINT, ..Default::default() });
    class.send("ines", v1::SetMarksRequest { user: "ada".into(), attempt: 1, overall, ..on("hw1") }).unwrap();
    class.change_grades("hw1", What::Csv("student,score\nada,10\n".into()));

    class.change_grades("hw1", clear("ada"));
    assert_eq!(points(class, "ada"), Some(5));

    mark(class, "hw1", "tests", 9, "");
    assert_eq!(points(class, "ada"), Some(6));

    // A grader's waiver outlasts the score that it came with.
    set_grade(class, "hw1", "ada", 1, 9, true);
    class.change_grades("hw1", clear("ada"));
    assert_eq!(points(class, "ada"), Some(8));
}

#[test]
fn clearing_every_criterion_leaves_no_grade() {
    let (mut checked, _) = rubric_by_tests();
    checked.submit("ada", "0");
    let class = &mut checked.class;
    mark(class, "hw1", "tests", 8, "");

    let marks = vec![v1::MarkChange { criterion: "tests".into(), clear: true, base_revision: 1, ..Default::default() }];
    class.send("ines", v1::SetMarksRequest { user: "ada".into(), attempt: 1, marks, ..on("hw1") }).unwrap();
    assert_eq!(points(class, "ada"), None);
}

#[test]
fn member_rejoins_team_and_is_cleared_with_it() {
    let mut class = Class::with_team_work("hw1");
    set_grade(&mut class, "hw1", "ada", 1, 8, false);
    let individual =
        v1::SetGradeRequest { base_revision: 1, only_this_student: true, ..sample::score("hw1", "bob", 1, 1) };
    class.send("ines", individual).unwrap();
    assert_eq!(notes(&class, "hw1", "ada"), [(ScoreNoteKind::Individual, 0)]);

    class.change_grades("hw1", clear("bob"));
    assert_eq!(points(&class, "bob"), Some(8));

    class.change_grades("hw1", clear("ada"));
    assert_eq!(points(&class, "bob"), None);
}

#[test]
fn refuses_calculated_absent_and_stale_scores() {
    let mut fixture = RubricFixture::marked();
    let stale = What::Clear(v1::ClearScores { users: vec!["ada".into()], base_revision: Some(99) });
    for (what, reason) in [(clear("ada"), "INVALID_ARGUMENT"), (clear("bob"), "NOT_FOUND"), (stale, "STALE_REVISION")] {
        let request = v1::ChangeGradesRequest { what: Some(what), ..on("hw1") };
        assert_eq!(fixture.class.send("ines", request).unwrap_err(), reason);
    }
}

#[test]
fn raw_import_ends_only_an_imports_waiver() {
    let mut class = late_class();
    set_grade(&mut class, "hw1", "bob", 1, 90, true);
    let file = What::Csv("student,score\nada,80\nbob,80\n".into());
    class.change_grades("hw1", file.clone());
    assert_eq!(points(&class, "ada"), Some(80));

    class.send("ines", v1::ChangeGradesRequest { what: Some(file), raw_scores: true, ..on("hw1") }).unwrap();
    assert_eq!([points(&class, "ada"), points(&class, "bob")], [Some(60), Some(80)]);
}
