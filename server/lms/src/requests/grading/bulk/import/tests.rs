use lectern_proto::POINT;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::{self, ChangeGradesRequest, GradeChange};

use crate::fixture::late::daily;
use crate::fixture::{Class, HOUR_MS, cs101, on};
use crate::requests::grading::bulk::preview_grades;

/// Builds an import as the instructor app sends it without options.
fn import(slug: &str, rows: &str) -> ChangeGradesRequest {
    let csv = format!("student,score\n{rows}\n");
    ChangeGradesRequest { what: Some(What::Csv(csv.into())), may_be_raw: true, keep_curve: true, ..on(slug) }
}

fn preview(class: &Class, request: &ChangeGradesRequest) -> Vec<GradeChange> {
    class.world.query("ines", |view| preview_grades(view, request)).unwrap().changes
}

/// Returns Ada's and Bob's scores for the only assignment.
fn scores(class: &Class) -> [Option<i64>; 2] {
    ["ada", "bob"].map(|user| class.view_of("ines").gradebook_row(user).cells[0].score.map(|score| score / POINT))
}

/// Ada loses 20 of 100 points for late work, and Bob is on time.
fn late_class() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 100, |_| {});
    class.set_policy(daily(20, 0)).unwrap();

    class.submit("bob", "hw1", "on time", "").unwrap();
    class.advance(3 * HOUR_MS);
    class.submit("ada", "hw1", "late", "").unwrap();
    class
}

#[test]
fn preview_marks_late_and_high_scores() {
    let rows = preview(&late_class(), &import("hw1", "ada,90\nbob,111"));
    let marks: Vec<_> = rows.iter().map(|row| (row.late_penalty, row.far_above_maximum)).collect();
    assert_eq!(marks, [(20 * POINT, false), (0, true)]);
}

#[test]
fn preview_marks_curved_scores() {
    let mut class = late_class();
    class.send("ines", import("hw1", "bob,70")).unwrap();
    class.curve("hw1", 8);

    let rows = preview(&class, &import("hw1", "bob,73"));
    assert_eq!((rows[0].after, rows[0].curve_points), (Some(81 * POINT), 8 * POINT));
}

/// A grader's sheet repeats the raw score, and another system's gradebook repeats the final one.
#[test]
fn repeated_raw_or_final_score_changes_nothing() {
    let mut class = late_class();
    class.send("ines", import("hw1", "ada,90")).unwrap();

    for rows in ["ada,90", "ada,70"] {
        assert_eq!(class.send("ines", import("hw1", rows)).unwrap().changed, 0);
        assert_eq!(scores(&class)[0], Some(70));
    }
}

#[test]
fn lone_row_gives_a_team_its_first_score() {
    let mut class = Class::with_team_work("lab");
    assert_eq!(preview(&class, &import("lab", "ada,7")).len(), 2);
    let change_id = class.send("ines", import("lab", "ada,7")).unwrap().change_id;
    assert_eq!(scores(&class), [Some(7); 2]);

    class.change_grades("lab", What::Undo(change_id));
    assert_eq!(scores(&class), [None; 2]);
}

#[test]
fn later_lone_row_is_an_individual_score() {
    let mut class = Class::with_team_work("lab");
    class.send("ines", import("lab", "ada,7")).unwrap();
    class.send("ines", import("lab", "bob,5")).unwrap();
    assert_eq!(scores(&class), [Some(7), Some(5)]);
}

#[test]
fn differing_rows_are_individual_scores() {
    let mut class = Class::with_team_work("lab");
    class.send("ines", import("lab", "ada,7\nbob,5")).unwrap();
    assert_eq!(scores(&class), [Some(7), Some(5)]);
}

#[test]
fn ta_scores_a_teammate_in_another_section_unseen() {
    let mut class = Class::with_team_work("lab");
    class.send("ines", v1::CreateSectionRequest { name: "A".into(), ..cs101() }).unwrap();
    class.put_in_toms_section("ada", "A");

    let request = import("lab", "ada,7");
    assert_eq!(class.world.query("tom", |view| preview_grades(view, &request)).unwrap().changes.len(), 1);
    class.send("tom", request).unwrap();
    assert_eq!(scores(&class), [Some(7); 2]);
}
