//! The preview of a score write shows only what its caller may see. The term simulator checks that it misses nothing.

use lectern_proto::POINT;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::score_write::Request;
use lectern_proto::v1::{self, ScoreWarningKind as Kind};

use super::class_curves::exam;
use super::clearing::{notes, points};
use super::rubric_by_tests;
use crate::fixture::{Class, RunResult, cs101, on, sample};
use crate::rules::settle::fixture::{mark, post, set_grade};

/// Previews a 4 for Ada. Returns each warning's kind, and whether it is about her.
fn preview(class: &Class, who: &str) -> RunResult<Vec<(Kind, bool)>> {
    let request = v1::SetGradeRequest { base_revision: 1, ..sample::score("hw1", "ada", 1, 4) };
    let write = Some(v1::ScoreWrite { request: Some(Request::SetGrade(request)) });

    let warnings = class.ask(who, &v1::PreviewScoreWriteRequest { course: "cs101".into(), write })?.warnings;
    Ok(warnings.iter().map(|it| (it.kind(), it.is_named)).collect())
}

#[test]
fn teammate_is_listed_only_within_the_callers_sections() {
    let mut class = Class::with_team_work("hw1");
    set_grade(&mut class, "hw1", "ada", 1, 6, false);
    class.send("ines", v1::CreateSectionRequest { name: "A".into(), ..cs101() }).unwrap();
    class.put_in_toms_section("ada", "A");

    assert_eq!(preview(&class, "ines").unwrap(), [(Kind::ReplacesTyped, true), (Kind::ReplacesTyped, false)]);
    assert_eq!(preview(&class, "tom").unwrap(), [(Kind::ReplacesTyped, true)]);
    assert!(preview(&class, "ada").is_err());
    assert_eq!(points(&class, "ada"), Some(6));
}

#[test]
fn mark_beneath_a_typed_score_warns() {
    for typed in [0, 5] {
        let (mut checked, _) = rubric_by_tests();
        checked.submit("ada", "0");
        let class = &mut checked.class;
        mark(class, "hw1", "tests", 8, "");
        set_grade(class, "hw1", "ada", 1, typed, false);

        let change = v1::MarkChange {
            criterion: "tests".into(),
            points: Some(9 * POINT),
            base_revision: 1,
            ..Default::default()
        };
        let request = v1::SetMarksRequest { user: "ada".into(), attempt: 1, marks: vec![change], ..on("hw1") };
        let warnings = review(class, Request::SetMarks(request)).warnings;

        let kinds: Vec<Kind> = warnings.iter().map(v1::ScoreWarning::kind).collect();
        assert_eq!(kinds, [Kind::MarksUnused], "{typed}");
        assert!(warnings.iter().all(|it| it.was_typed && it.former_marks.is_empty()));
    }
}

fn review(class: &Class, request: Request) -> v1::PreviewScoreWriteResponse {
    let write = Some(v1::ScoreWrite { request: Some(request) });
    class.ask("ines", &v1::PreviewScoreWriteRequest { course: "cs101".into(), write }).unwrap()
}

fn import(rows: &str) -> v1::ChangeGradesRequest {
    let csv = format!("student,score\n{rows}\n");
    v1::ChangeGradesRequest { what: Some(What::Csv(csv.into())), keep_curve: true, ..on("hw1") }
}

#[test]
fn correction_is_expected_unless_a_posted_score_falls() {
    let mut class = Class::with_team_work("hw1");
    class.change_settings("hw1", |settings| settings.post_manually = true);
    set_grade(&mut class, "hw1", "ada", 1, 6, false);

    let expected = |class: &Class, points: i64| {
        let warnings = review(class, Request::SetGrade(class.grade_request("hw1", "ada", 1, points))).warnings;
        assert!(warnings.iter().all(|it| !it.team.is_empty()));
        warnings.iter().map(|it| it.is_expected).collect::<Vec<_>>()
    };
    assert_eq!(expected(&class, 4), [true, true]);

    post(&mut class, "hw1");
    assert_eq!(expected(&class, 8), [true, true]);
    assert_eq!(expected(&class, 4), [false, false]);
}

#[test]
fn import_warns_of_any_fall_and_of_percentages() {
    let mut class = Class::new();
    class.assignment("hw1", 50, |settings| settings.post_manually = true);
    class.send("ines", import("ada,40\nbob,40")).unwrap();

    let found = review(&class, Request::ChangeGrades(import("ada,55\nbob,39")));
    assert_eq!(found.warnings.iter().map(|it| it.is_expected).collect::<Vec<_>>(), [true, false]);
    assert_eq!(found.high_scores, []);

    let found = review(&class, Request::ChangeGrades(import("ada,96\nbob,45"))).high_scores;
    assert_eq!(found.iter().map(|it| (it.count, it.changed, it.highest)).collect::<Vec<_>>(), [(1, 2, 96 * POINT)]);
}

/// The curve keeps the score above the granted one, so only the raw score shows the loss.
#[test]
fn lost_regrade_is_named_beneath_a_curve() {
    let mut class = exam();
    set_grade(&mut class, "hw1", "ada", 0, 60, false);
    class.send("ada", v1::RequestRegradeRequest { body: "See part 2.".into(), ..on("hw1") }).unwrap();
    let grant = v1::DecideRegradeRequest { entered_score: Some(65 * POINT), ..sample::grant(1) };
    class.send("ines", grant).unwrap();

    class.advance(1);
    class.curve("hw1", 10);
    assert_eq!(notes(&class, "hw1", ""), []);

    let warnings = review(&class, Request::ChangeGrades(import("ada,60"))).warnings;
    assert_eq!((warnings[0].lost_regrade, warnings[0].is_expected), (1, false));
    class.send("ines", import("ada,60")).unwrap();
    assert_eq!(notes(&class, "hw1", ""), [(v1::ScoreNoteKind::LostRegrade, 65)]);
}

/// The file holds the curved 65, which is above the granted raw score of 63.
#[test]
fn outdated_curved_score_loses_the_regrade() {
    let mut class = exam();
    set_grade(&mut class, "hw1", "ada", 0, 60, false);
    class.curve("hw1", 5);
    class.send("ada", v1::RequestRegradeRequest { body: "See part 2.".into(), ..on("hw1") }).unwrap();
    let grant = sample::grant(class.stored_grade("hw1", "ada").unwrap().revision);
    class
        .send("ines", v1::DecideRegradeRequest { entered_score: Some(63 * POINT), keep_curve: true, ..grant })
        .unwrap();
    class.advance(1);

    let outdated = v1::ChangeGradesRequest { keep_curve: false, ..import("ada,65") };
    assert_eq!(review(&class, Request::ChangeGrades(outdated.clone())).warnings[0].lost_regrade, 1);

    class.send("ines", outdated).unwrap();
    assert!(notes(&class, "hw1", "").contains(&(v1::ScoreNoteKind::LostRegrade, 68)));
}
