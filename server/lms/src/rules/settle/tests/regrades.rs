//! Typed scores, regrades, waivers and posted totals meet later marks and test results.

use lectern_proto::POINT;
use lectern_proto::v1;
use lectern_proto::v1::change_grades_request::What;

use super::clearing::{clear, points};
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on, sample};
use crate::requests::checks::fixture::{CheckFixture, graded};
use crate::requests::grading::rubrics::fixture::criterion;
use crate::rules::settle::fixture::{comment, daily, mark, new_rubric, post, rerun, send, set_grade};

/// Returns a class in which Ada has submitted work that a rubric with one criterion of 100 points scores.
fn with_rubric() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 100, |_| {});
    class.submit("ada", "hw1", "my work", "").unwrap();
    let request = new_rubric(&class, vec![criterion("works", 100, v1::Scoring::One, &[])]);
    send(&mut class, request);
    class
}

fn type_raw_score(class: &mut Class, score: i64) {
    let request = v1::SetGradeRequest { keep_curve: true, ..class.grade_request("hw1", "ada", 1, score) };
    class.send("ines", request).unwrap();
}

fn regrade(class: &mut Class, score: i64) {
    post(class, "hw1");
    class.send("ada", v1::RequestRegradeRequest { body: "See part 2.".into(), ..on("hw1") }).unwrap();

    let grant = sample::grant(class.stored_grade("hw1", "ada").unwrap().revision);
    let entered_score = Some(score * POINT);
    class.send("ines", v1::DecideRegradeRequest { entered_score, keep_curve: true, ..grant }).unwrap();
}

#[test]
fn marks_typed_score_and_curve_agree_in_any_order() {
    for order in ["mtc", "mct", "tmc", "tcm", "cmt", "ctm"] {
        let mut class = with_rubric();
        for step in order.chars() {
            match step {
                'm' => mark(&mut class, "hw1", "works", 70, ""),
                't' => type_raw_score(&mut class, 60),
                _ => drop(class.curve("hw1", 5)),
            }
        }
        assert_eq!(points(&class, "ada"), Some(65), "{order}");

        class.change_grades("hw1", clear("ada"));
        assert_eq!(points(&class, "ada"), Some(75), "{order}");
    }
}

#[test]
fn undone_import_shows_marks_given_beneath_it() {
    let mut class = with_rubric();
    mark(&mut class, "hw1", "works", 50, "");
    let import = class.change_grades("hw1", What::Csv("student,score\nada,0\n".into())).change_id;
    mark(&mut class, "hw1", "works", 70, "");
    assert_eq!(points(&class, "ada"), Some(0));

    class.change_grades("hw1", What::Undo(import));
    assert_eq!(points(&class, "ada"), Some(70));
}

#[test]
fn raising_regrade_is_a_minimum() {
    let mut class = with_rubric();
    mark(&mut class, "hw1", "works", 50, "");
    regrade(&mut class, 60);

    for (marked, expected) in [(60, 60), (80, 80), (40, 60)] {
        mark(&mut class, "hw1", "works", marked, "");
        assert_eq!(points(&class, "ada"), Some(expected), "{marked}");
    }
}

#[test]
fn other_regrades_are_exact() {
    for (typed, granted) in [(None, 40), (Some(0), 10)] {
        let mut class = with_rubric();
        mark(&mut class, "hw1", "works", 50, "");
        if let Some(typed) = typed {
            type_raw_score(&mut class, typed);
        }
        regrade(&mut class, granted);

        mark(&mut class, "hw1", "works", 80, "");
        assert_eq!(points(&class, "ada"), Some(granted));
    }
}

#[test]
fn rerun_passes_a_regrade_and_its_undo_stops_there() {
    let mut checked = CheckFixture::new(graded());
    checked.submit_and_check("ada", "5");
    regrade(&mut checked.class, 6);

    rerun(&mut checked, graded(), 9);
    assert_eq!(points(&checked.class, "ada"), Some(9));
    checked.rerun(v1::RerunAction::Undo).unwrap();
    assert_eq!(points(&checked.class, "ada"), Some(6));
}

#[test]
fn waiver_leaves_the_score_to_the_tests() {
    let mut checked = CheckFixture::new(graded());
    checked.class.set_policy(daily(10, 0)).unwrap();
    checked.class.advance(3 * HOUR_MS);
    checked.submit_and_check("ada", "5");
    assert_eq!(points(&checked.class, "ada"), Some(4));

    set_grade(&mut checked.class, "hw1", "ada", 1, 5, true);
    rerun(&mut checked, graded(), 10);
    assert_eq!(points(&checked.class, "ada"), Some(10));
}

#[test]
fn old_sheet_leaves_a_regrade_alone() {
    let mut class = with_rubric();
    let sheet = |score| What::Csv(format!("student,score\nada,{score}\n").into());
    class.change_grades("hw1", sheet(20));
    regrade(&mut class, 90);

    class.change_grades("hw1", sheet(20));
    assert_eq!(points(&class, "ada"), Some(90));
    class.change_grades("hw1", sheet(95));
    assert_eq!(points(&class, "ada"), Some(95));
}

#[test]
fn half_scored_rubric_never_gives_a_partial_total() {
    let mut class = with_rubric();
    mark(&mut class, "hw1", "works", 90, "");
    post(&mut class, "hw1");
    let criteria = ["works", "style", "proof"].map(|key| criterion(key, 100, v1::Scoring::One, &[]));
    let request = new_rubric(&class, criteria.into());
    send(&mut class, request);

    mark(&mut class, "hw1", "style", 10, "");
    assert_eq!(points(&class, "ada"), Some(270), "the posted share stays");

    class.send("ines", v1::RecalculateGradesRequest { lower: true, ..cs101() }).unwrap();
    assert_eq!(points(&class, "ada"), None);

    mark(&mut class, "hw1", "proof", 20, "");
    assert_eq!(points(&class, "ada"), Some(120));
}

/// Grants Ada's request with new points for the rubric's criterion.
fn regrade_criterion(class: &mut Class, points: i64) -> RunResult<v1::DecideRegradeResponse> {
    post(class, "hw1");
    class.send("ada", v1::RequestRegradeRequest { body: "See part 2.".into(), ..on("hw1") }).unwrap();

    let points = Some(points * POINT);
    let marks = vec![v1::MarkChange { criterion: "works".into(), points, base_revision: 1, ..Default::default() }];
    class.send("ines", v1::DecideRegradeRequest { number: 1, grant: true, body: "Agreed.".into(), marks, ..cs101() })
}

#[test]
fn regrade_of_one_criterion_sets_no_minimum() {
    let mut class = with_rubric();
    mark(&mut class, "hw1", "works", 50, "");
    regrade_criterion(&mut class, 60).unwrap();
    assert_eq!(points(&class, "ada"), Some(60));

    mark(&mut class, "hw1", "works", 55, "");
    assert_eq!(points(&class, "ada"), Some(55));
}

#[test]
fn regrade_of_one_criterion_is_refused_beneath_a_typed_total() {
    let mut class = with_rubric();
    mark(&mut class, "hw1", "works", 50, "");
    type_raw_score(&mut class, 0);
    assert!(regrade_criterion(&mut class, 60).is_err());

    class.change_grades("hw1", clear("ada"));
    assert_eq!(points(&class, "ada"), Some(50));
}

/// Chooses one of Ada's attempts, and returns her score and her feedback.
fn choose(class: &mut Class, attempt: u32) -> (Option<i64>, String) {
    let request = v1::ChooseAttemptRequest { user: "ada".into(), attempt, reason: "wrong file".into(), ..on("hw1") };
    class.send("ines", request).unwrap();
    (points(class, "ada"), class.stored_grade("hw1", "ada").unwrap().feedback)
}

#[test]
fn chosen_attempt_gets_its_own_score_back() {
    for is_typed in [true, false] {
        let mut class = with_rubric();
        if is_typed {
            type_raw_score(&mut class, 80);
        } else {
            mark(&mut class, "hw1", "works", 80, "");
        }
        comment(&mut class, "hw1", "ada", "Clear.");

        class.submit("ada", "hw1", "a second try", "").unwrap();
        set_grade(&mut class, "hw1", "ada", 2, 50, false);
        comment(&mut class, "hw1", "ada", "Muddled.");
        class.curve("hw1", 5);

        for _ in 0..2 {
            assert_eq!(choose(&mut class, 1), (Some(85), "Clear.".into()), "{is_typed}");
            assert_eq!(choose(&mut class, 2), (Some(55), "Muddled.".into()), "{is_typed}");
        }
    }
}
