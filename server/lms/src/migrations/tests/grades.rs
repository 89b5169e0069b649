//! Tests that a conversion changes no score, and no grade of a completed course.

use lectern_grading::Percent;
use lectern_proto::POINT;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::{self, CourseState, GradingPolicy, NotificationKind};

use crate::fixture::late::daily;
use crate::fixture::{Class, HOUR_MS, cs101, on};
use crate::store::{StoreExt, tables};

/// Returns a class in which Ada has 70% of the regular points, and twice the points of a bonus group that weighs 10%.
fn class_with_bonus() -> Class {
    let mut class = Class::new();
    class.create_group("exams", 100);
    let bonus = v1::AssignmentGroupSettings { name: "Extra".into(), weight: 1_000, bonus: true, ..Default::default() };
    let request = v1::CreateAssignmentGroupRequest { slug: "extra".into(), settings: Some(bonus), ..cs101() };
    class.send("ines", request).unwrap();

    for (slug, group, points) in [("exam", "exams", 70), ("puzzle", "extra", 200)] {
        class.create_work("ines", slug, |settings| settings.group = group.into()).unwrap();
        class.give_points(slug, "ada", points);
    }
    class
}

fn adas_row(class: &Class) -> v1::GradebookRow {
    class.view_of("ines").gradebook().unwrap().rows.remove(0)
}

fn is_told_of_corrections(class: &Class) -> bool {
    class.view_of("ines").has_notification(NotificationKind::GradesCorrected)
}

/// In release 0.3.0, a bonus group could add more than its weight.
#[test]
fn completed_course_keeps_its_course_grades() {
    for (format, percent) in [(10, 9_000), (11, 8_000)] {
        let mut class = class_with_bonus();
        class.set_course_state(CourseState::Completed);

        class.world.convert_from(format);
        class.advance(0);
        assert_eq!(adas_row(&class).total.unwrap().r#final, Some(percent), "format {format}");
        assert!(!is_told_of_corrections(&class));
    }
}

#[test]
fn running_course_is_told_of_corrected_course_grades() {
    let mut class = class_with_bonus();

    class.world.convert_from(10);
    class.advance(0);
    let row = adas_row(&class);
    assert_eq!(row.total.unwrap().r#final, Some(8_000));
    assert!(row.correction.starts_with("90.00") && row.correction.contains("to 80.00"), "{}", row.correction);
    assert!(is_told_of_corrections(&class));
}

/// Returns a class in which Ada has 67.5%. Release 0.8.0 dropped her 85 of 100 instead of her 9 of 10, and gave 53.64%.
fn class_with_drop() -> Class {
    let mut class = Class::new();
    let homework = v1::AssignmentGroupSettings { name: "Homework".into(), drop_lowest: 1, ..Default::default() };
    let request = v1::CreateAssignmentGroupRequest { slug: "hw".into(), settings: Some(homework), ..cs101() };
    class.send("ines", request).unwrap();

    for (slug, group, possible, points) in [("small", "hw", 10, 9), ("big", "hw", 100, 85), ("exam", "", 100, 50)] {
        let created = class.create_work("ines", slug, |settings| {
            settings.group = group.into();
            settings.points_possible = possible * POINT;
        });
        created.unwrap();
        class.give_points(slug, "ada", points);
    }
    class
}

/// Completes a course as release 0.8.0 did, which stored no grades. Converts it.
fn complete_and_convert(class: &mut Class) {
    class.set_course_state(CourseState::Completed);
    class.world.convert_from(15);
}

/// Checks that every reader gives Ada this final percentage.
#[track_caller]
fn assert_final_grade(class: &Class, percent: i64) {
    assert_eq!(adas_row(class).total.unwrap().r#final, Some(percent), "gradebook");

    let own = class.ask("ada", &v1::ListMyGradesRequest { ..cs101() }).unwrap();
    assert_eq!(own.total.unwrap().r#final, Some(percent), "her grades");

    let explained = class.ask("ada", &v1::ExplainCourseGradeRequest { ..cs101() }).unwrap();
    assert_eq!(explained.total.unwrap().r#final, Some(percent), "her explanation");

    let csv = class.world.gradebook_csv();
    assert!(csv.contains(&format!(",{0},{0},", Percent(percent))), "{csv}");
}

#[test]
fn completed_course_stores_the_grades_of_the_earlier_release() {
    let mut class = class_with_drop();
    complete_and_convert(&mut class);
    assert_final_grade(&class, 5_364);

    class.advance(0);
    let policy = class.world.store.scan(tables::GradingPolicies, (), 1).unwrap().remove(0);
    assert!(!policy.keeps_level_15);
    assert_final_grade(&class, 5_364);

    let row = adas_row(&class);
    assert_eq!(row.cells.iter().map(|cell| cell.dropped_in_final).collect::<Vec<_>>(), [false, true, false]);
    assert_eq!((row.final_score, row.final_possible), (59 * POINT, 110 * POINT));
    assert!(!is_told_of_corrections(&class));

    let explained = class.ask("ada", &v1::ExplainCourseGradeRequest { ..cs101() }).unwrap();
    assert!(explained.from_earlier_release && explained.groups.is_empty());
}

#[test]
fn reopened_course_keeps_a_grade_until_its_scores_change() {
    let mut class = class_with_drop();
    complete_and_convert(&mut class);
    class.advance(0);

    class.by("ines").set_course_state(CourseState::Available).unwrap();
    class.give_points("exam", "bob", 70);
    assert_final_grade(&class, 5_364);

    class.by("ines").set_course_state(CourseState::Completed).unwrap();
    class.advance(0);
    assert_final_grade(&class, 5_364);

    class.by("ines").set_course_state(CourseState::Available).unwrap();
    let base_revision = adas_row(&class).cells[2].grade_revision;
    let request = v1::SetGradeRequest { user: "ada".into(), score: 55 * POINT, base_revision, ..on("exam") };
    class.send("ines", request).unwrap();
    assert_final_grade(&class, 7_000);
}

#[test]
fn reopened_course_keeps_its_grades_until_the_rules_change() {
    let mut class = class_with_drop();
    complete_and_convert(&mut class);
    class.advance(0);
    class.by("ines").set_course_state(CourseState::Available).unwrap();

    class.set_policy(daily(10, 0)).unwrap();
    assert_final_grade(&class, 5_364);

    let levels = vec![v1::GradingLevel { name: "P".into(), from: 0 }];
    class.set_policy(GradingPolicy { levels, ..GradingPolicy::default() }).unwrap();
    assert_final_grade(&class, 6_750);
}

/// Editing the stored grades stands in for a later release that calculates them differently.
#[test]
fn completing_a_course_stores_its_grades() {
    let mut class = class_with_drop();
    let request = v1::SetFinalGradeRequest { user: "ada".into(), label: "I".into(), ..cs101() };
    class.send("ines", request).unwrap();
    class.by("ines").set_course_state(CourseState::Completed).unwrap();
    class.advance(0);

    class.world.edit_all(tables::FinalGrades, |record| {
        for grade in &mut record.stored {
            grade.total.as_mut().unwrap().r#final = Some(1_234);
        }
    });
    let total = adas_row(&class).total.unwrap();
    assert_eq!((total.r#final, &*total.final_level, total.override_revision), (Some(1_234), "I", 1));
}

#[test]
fn running_course_is_told_of_other_drops() {
    let mut class = class_with_drop();

    class.world.convert_from(15);
    class.advance(0);
    assert_final_grade(&class, 6_750);
    let rows = class.view_of("ines").gradebook().unwrap().rows;
    let corrections: Vec<&str> = rows.iter().map(|row| &*row.correction).filter(|it| !it.is_empty()).collect();
    assert_eq!(corrections, ["53.64 to 67.50"]);
    assert!(is_told_of_corrections(&class));
}

/// Returns a class in which Ada got 90 points for work that was a day late, and lost 20 of them.
fn class_with_late_work() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 100, |settings| settings.post_manually = false);
    class.set_policy(daily(20, 0)).unwrap();
    class.advance(2 * HOUR_MS);
    class.submit("ada", "hw1", "late", "").unwrap();
    class.by("ines").grade_attempt("hw1", "ada", 1, 90).unwrap();
    class
}

/// Gives the grades the shape of release 0.2.0, in which a new late policy only applied to new grades. Converts them.
fn convert_old_grades(class: &mut Class, percent_per_day: u32) {
    class.world.edit_all(tables::GradingPolicies, |record| record.policy = Some(daily(percent_per_day, 0)));
    class.world.edit_all(tables::Grades, |grade| grade.points_possible = 0);
    class.world.edit_all(tables::BulkGrades, |saved| saved.before.as_mut().unwrap().points_possible = 0);
    class.world.convert_from(9);
    class.advance(0);
}

/// Returns Ada's score in whole points, and whether it is shown as frozen.
fn adas_score(class: &Class) -> (i64, bool) {
    let cell = adas_row(class).cells.remove(0);
    (cell.score.unwrap() / POINT, cell.frozen)
}

#[test]
fn old_grade_stays_until_the_instructor_recalculates() {
    for (percent_per_day, recalculated) in [(5, 85), (30, 60)] {
        let mut class = class_with_late_work();
        convert_old_grades(&mut class, percent_per_day);
        assert_eq!(adas_score(&class), (70, true));
        assert_eq!(adas_row(&class).correction, format!("hw1 stays 70 instead of {recalculated}"));
        assert!(is_told_of_corrections(&class));

        class.submit("ada", "hw1", "again", "").unwrap();
        class.advance(HOUR_MS);
        assert_eq!(adas_score(&class), (70, true));

        class.send("ines", v1::RecalculateGradesRequest { lower: true, ..cs101() }).unwrap();
        assert_eq!(adas_score(&class), (recalculated, false));
    }
}

#[test]
fn hidden_old_grade_stays_too() {
    let mut class = class_with_late_work();
    class.by("ines").hide_grades("hw1").unwrap();
    convert_old_grades(&mut class, 30);
    assert_eq!(adas_score(&class), (70, true));

    class.set_policy(daily(40, 0)).unwrap();
    assert_eq!(adas_score(&class), (70, true));
    class.set_policy(daily(10, 0)).unwrap();
    assert_eq!(adas_score(&class), (80, false));
}

#[test]
fn old_grade_that_the_rules_give_is_not_frozen() {
    let mut class = class_with_late_work();
    convert_old_grades(&mut class, 20);
    assert_eq!(adas_score(&class), (70, false));
    assert!(!is_told_of_corrections(&class));
}

#[test]
fn old_bulk_change_can_be_undone() {
    let mut class = class_with_late_work();
    let csv = "student,score,late deduction (read only)\nada,95,\n";
    let change_id = class.change_grades("hw1", What::Csv(csv.into())).change_id;
    convert_old_grades(&mut class, 20);
    assert_eq!(adas_score(&class), (75, false));

    class.change_grades("hw1", What::Undo(change_id));
    assert_eq!(adas_score(&class), (70, false));
}

#[test]
fn accepted_late_work_removes_an_old_score_for_missing_work() {
    let mut class = Class::new();
    let lock_at_ms = Some(class.world.now_ms + HOUR_MS);
    class.assignment("hw1", 10, |settings| settings.lock_at_ms = lock_at_ms);
    class.set_policy(GradingPolicy { missing_percent: Some(0), ..GradingPolicy::default() }).unwrap();
    class.advance(2 * HOUR_MS);
    class.world.edit_all(tables::Grades, |grade| grade.points_possible = 0);
    class.world.convert_from(9);
    assert_eq!(adas_score(&class), (0, false));

    let request = class.submit("ada", "hw1", "was ill", "").unwrap().extension_request.unwrap();
    class.by("ines").accept_late_work(request.request_id).unwrap();
    assert_eq!(adas_row(&class).cells[0].score, None);
}
