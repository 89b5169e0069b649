//! Every route that takes a score treats the grade's curves in the same way.

use lectern_proto::POINT;
use lectern_proto::v1;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;

use super::clearing::{clear, notes, points};
use super::{both, late_class, rule};
use crate::fixture::{Class, cs101, on, sample};
use crate::records::origin::Origin;
use crate::requests::checks::fixture::{CheckFixture, graded};
use crate::requests::grading::bulk::preview_grades;
use crate::rules::settle::fixture::{send, set_grade, update};

#[derive(Clone, Copy, Debug, PartialEq)]
enum Route {
    Set,
    Upload,
    Import,
    RawImport,
    ExportedImport,
}

const ROUTES: [Route; 5] = [Route::Set, Route::Upload, Route::Import, Route::RawImport, Route::ExportedImport];

/// Returns a class in which Ada has a posted raw score of 70, curved by 8.
fn curved_class() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 100, |settings| settings.post_manually = false);
    class.submit("ada", "hw1", "my work", "").unwrap();
    set_grade(&mut class, "hw1", "ada", 1, 70, false);
    class.curve("hw1", 8);
    class
}

fn set_request(class: &Class, points: i64, keep_curve: bool) -> v1::SetGradeRequest {
    v1::SetGradeRequest { keep_curve, ..class.grade_request("hw1", "ada", 1, points) }
}

fn import_request(csv: &str, keep_curve: bool) -> v1::ChangeGradesRequest {
    v1::ChangeGradesRequest { what: Some(What::Csv(csv.into())), keep_curve, ..on("hw1") }
}

/// As a TA, gives Ada a score.
fn give(class: &mut Class, route: Route, points: i64, keep_curve: bool) {
    let set = set_request(class, points, keep_curve);
    match route {
        Route::Set => drop(class.send("tom", set).unwrap()),
        Route::Upload => {
            let v1::SetGradeRequest { user, score, attempt, base_revision, .. } = set;
            let row = v1::StudentFeedback { user, score: Some(score), attempt, base_revision, ..Default::default() };
            class.send("tom", v1::GiveFeedbackRequest { students: vec![row], keep_curve, ..on("hw1") }).unwrap();
        }
        Route::Import | Route::RawImport => {
            let request = import_request(&format!("student,score\nada,{points}\n"), keep_curve);
            class.send("tom", v1::ChangeGradesRequest { raw_scores: route == Route::RawImport, ..request }).unwrap();
        }
        Route::ExportedImport => {
            let csv = format!("student,score,late deduction (read only)\nada,{points},\n");
            class.send("tom", import_request(&csv, keep_curve)).unwrap();
        }
    }
}

#[test]
fn all_routes_agree() {
    for route in ROUTES {
        for (typed, keep_curve, expected) in [(70, false, 78), (70, true, 78), (73, false, 73), (73, true, 81)] {
            let mut class = curved_class();
            give(&mut class, route, typed, keep_curve);
            assert_eq!(points(&class, "ada"), Some(expected), "{route:?} {typed} {keep_curve}");
        }
    }
}

/// Exports hold curved scores, so an import doesn't curve that number again.
#[test]
fn unedited_export_is_not_curved_twice() {
    for route in ROUTES {
        let mut class = curved_class();
        give(&mut class, route, 78, true);

        let expected = if matches!(route, Route::Set | Route::Upload) { 86 } else { 78 };
        assert_eq!(points(&class, "ada"), Some(expected), "{route:?}");
    }
}

#[test]
fn only_scaling_the_scores_scales_a_curve() {
    let mut class = curved_class();
    let halve = update(&class, "hw1", true, |settings| settings.points_possible = 50 * POINT);
    send(&mut class, halve);
    give(&mut class, Route::Set, 71, true);
    assert_eq!(points(&class, "ada"), Some(79));

    give(&mut class, Route::Set, 72, false);
    let scaling = class.change_grades("hw1", sample::rule(How::ScaleFrom(100 * POINT))).change_id;
    give(&mut class, Route::Set, 36, true);
    assert_eq!(points(&class, "ada"), Some(40), "the skipped curve was scaled too");

    class.change_grades("hw1", What::Undo(scaling));
    assert_eq!(points(&class, "ada"), Some(44));
}

#[test]
fn final_score_is_what_the_student_gets() {
    for score in [70, 73, 78] {
        let mut class = curved_class();
        let request = v1::SetGradeRequest { is_final: true, ..set_request(&class, score, false) };
        class.send("ines", request).unwrap();
        assert_eq!(points(&class, "ada"), Some(score));
    }
}

#[test]
fn cap_follows_the_points() {
    let mut class = Class::new();
    class.assignment("hw1", 50, |_| {});
    class.submit("ada", "hw1", "my work", "").unwrap();
    set_grade(&mut class, "hw1", "ada", 1, 40, false);
    let capped = v1::GradeRule { how: Some(How::Add(5 * POINT)), within_possible: true, ..Default::default() };
    class.change_grades("hw1", What::Rule(capped));

    let double = update(&class, "hw1", true, |settings| settings.points_possible = 100 * POINT);
    send(&mut class, double);
    for (raw_score, expected) in [(80, 85), (98, 100)] {
        give(&mut class, Route::Set, raw_score, true);
        assert_eq!(points(&class, "ada"), Some(expected));
    }
}

/// Either undo would put a score out of 100 into an assignment of 50 points.
#[test]
fn undo_brings_back_no_score_out_of_other_points() {
    let mut class = curved_class();
    set_grade(&mut class, "hw1", "bob", 0, 60, false);
    let clearing = class.change_grades("hw1", clear("bob")).change_id;

    let mut halve = update(&class, "hw1", true, |settings| settings.points_possible = 50 * POINT);
    if let v1::rule_change::Request::UpdateAssignment(update) = &mut halve {
        update.scale_scores = true;
    }
    send(&mut class, halve);

    let scaling = class.ask("ines", &v1::ListGradeChangesRequest { ..cs101() }).unwrap().changes.remove(0).change_id;
    let undo = v1::ChangeGradesRequest { what: Some(What::Undo(scaling)), ..on("hw1") };
    assert_eq!(class.send("ines", undo).unwrap_err(), "WRONG_STATE");

    class.change_grades("hw1", What::Undo(clearing));
    assert_eq!(["ada", "bob"].map(|user| points(&class, user)), [Some(39), None]);
}

#[test]
fn forgotten_flag_brings_curve_back() {
    let mut class = curved_class();
    give(&mut class, Route::Set, 73, false);
    give(&mut class, Route::Set, 73, false);
    give(&mut class, Route::Import, 73, true);
    assert_eq!(points(&class, "ada"), Some(73));

    give(&mut class, Route::Set, 73, true);
    assert_eq!(points(&class, "ada"), Some(81));
    assert!(notes(&class, "hw1", "ada").is_empty());
}

#[test]
fn kept_curve_can_be_undone_and_is_cleared_once() {
    let mut checked = CheckFixture::new(graded());
    checked.submit_and_check("ada", "5");
    let class = &mut checked.class;
    let first = class.curve("hw1", 1);
    class.curve("hw1", 2);

    give(class, Route::Import, 3, true);
    class.change_grades("hw1", What::Undo(first));
    assert_eq!(points(class, "ada"), Some(5));

    class.change_grades("hw1", clear("ada"));
    assert_eq!(points(class, "ada"), Some(7));
}

#[test]
fn feedback_with_raw_score_leaves_it_automatic() {
    let mut checked = CheckFixture::new(graded());
    checked.submit_and_check("ada", "5");
    let class = &mut checked.class;
    class.curve("hw1", 1);

    let request = v1::SetGradeRequest { feedback: "Good.".into(), ..set_request(class, 5, false) };
    let grade = class.send("ines", request).unwrap().grade.unwrap();

    assert_eq!((grade.score, grade.raw_score), (6 * POINT, Some(5 * POINT)));
    assert_eq!(Origin::of(&class.stored_grade("hw1", "ada").unwrap()), Origin::Tests);
}

#[test]
fn same_number_for_another_attempt_is_a_new_score() {
    let mut class = curved_class();
    class.submit("ada", "hw1", "better work", "").unwrap();

    set_grade(&mut class, "hw1", "ada", 2, 70, false);
    assert_eq!(points(&class, "ada"), Some(70));
}

/// Ada has a raw score of 90 and a late penalty of 20. The curve multiplies by 1.1.
#[test]
fn curve_applies_after_late_penalty_or_waiver() {
    let late = || {
        let mut class = late_class();
        send(&mut class, rule(How::Highest(77 * POINT)));
        class
    };

    let mut class = late();
    set_grade(&mut class, "hw1", "ada", 1, 90, true);
    assert_eq!(both(&class), [(99, false), (77, false)]);

    // A final score waives the penalty, unless it is what the student had before the curve.
    for (route, typed, keep_curve, expected) in [
        (Route::Set, 100, true, 88),
        (Route::RawImport, 100, true, 88),
        (Route::Import, 80, true, 88),
        (Route::Import, 90, false, 99),
        (Route::Import, 70, false, 77),
    ] {
        let mut class = late();
        give(&mut class, route, typed, keep_curve);
        assert_eq!(points(&class, "ada"), Some(expected), "{route:?} {typed}");
    }
}

#[test]
fn teammates_keep_their_curves() {
    for (typed, keep_curve, expected) in [(6, false, 9), (7, true, 10), (5, true, 8), (7, false, 7)] {
        let mut class = Class::with_team_work("hw1");
        set_grade(&mut class, "hw1", "ada", 1, 6, false);
        class.curve("hw1", 3);

        give(&mut class, Route::Set, typed, keep_curve);
        assert_eq!(both(&class), [(expected, false); 2], "{typed} {keep_curve}");
    }
}

#[test]
fn feedback_with_flag_curves_no_teammate_twice() {
    let mut class = Class::with_team_work("hw1");
    set_grade(&mut class, "hw1", "ada", 1, 6, false);
    class.curve("hw1", 3);

    let request = v1::SetGradeRequest { feedback: "Good.".into(), ..set_request(&class, 6, true) };
    class.send("ines", request).unwrap();

    assert_eq!(both(&class), [(9, false); 2]);
    assert_eq!(class.stored_grade("hw1", "bob").unwrap().feedback, "Good.");
}

/// Lets Ada request a regrade of her curved score, and returns the class with a grant that has no score yet.
fn disputed() -> (Class, v1::DecideRegradeRequest) {
    let mut class = curved_class();
    class.send("ada", v1::RequestRegradeRequest { body: "See part 2.".into(), ..on("hw1") }).unwrap();

    let grant = sample::grant(2);
    (class, grant)
}

#[test]
fn regrade_keeps_curve_unless_score_beats_it() {
    let cases = [(73, false, 81), (78, false, 86), (80, false, 80), (80, true, 88), (65, false, 65)];
    for (given, keep_curve, expected) in cases {
        let (mut class, grant) = disputed();
        let entered_score = Some(given * POINT);

        class.send("ines", v1::DecideRegradeRequest { entered_score, keep_curve, ..grant }).unwrap();
        assert_eq!(points(&class, "ada"), Some(expected), "{given} {keep_curve}");
    }
}

#[test]
fn regrade_to_final_score_gives_exactly_that() {
    let (mut class, grant) = disputed();
    let grant = v1::DecideRegradeRequest { score: Some(70 * POINT), ..grant };
    assert!(class.send("ines", v1::DecideRegradeRequest { keep_curve: true, ..grant.clone() }).is_err());

    class.send("ines", grant).unwrap();
    assert_eq!(points(&class, "ada"), Some(70));
}

#[test]
fn import_preview_says_what_happens_to_curves() {
    let class = curved_class();
    let previewed = |points, keep_curve| {
        let request = import_request(&format!("student,score\nada,{points}\n"), keep_curve);
        let response = class.world.query("ines", |view| preview_grades(view, &request)).unwrap();
        (response.curves_removed, response.changes[0].clone())
    };

    let (removed, row) = previewed(73, false);
    assert_eq!((removed, &*row.note, row.after), (1, "final, so not curved", Some(73 * POINT)));

    let (removed, row) = previewed(73, true);
    assert_eq!((removed, &*row.note, row.after), (0, "raw score 73, curved", Some(81 * POINT)));

    let (_, row) = previewed(78, true);
    assert!(row.kept.starts_with("same as the curved score"), "{row:?}");
}
