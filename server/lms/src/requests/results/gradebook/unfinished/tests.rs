use lectern_proto::v1::{self, OverrideSettings, Scoring, SubmissionType};

use super::*;
use crate::fixture::{Class, HOUR_MS, cs101, on, sample};
use crate::requests::grading::rubrics::fixture::{criterion, mark};

/// Returns what is unfinished for a student, such as `Ungraded hw1`.
fn unfinished(class: &Class, username: &str) -> Vec<String> {
    let book = class.ask("ines", &v1::GetGradebookRequest { with_unfinished: true, ..cs101() }).unwrap();
    let row = book.rows.iter().find(|row| row.student.as_ref().unwrap().username == username).unwrap();
    row.unfinished.iter().map(|it| format!("{:?} {}", it.kind(), it.slug)).collect()
}

fn set_score_formula(class: &mut Class, formula: &str) {
    let columns = vec![v1::CalculatedColumn { name: "score".into(), formula: formula.into() }];
    class.set_policy(v1::GradingPolicy { columns, ..Default::default() }).unwrap();
}

/// Adds an exam on paper that has taken place.
fn add_exam(class: &mut Class, slug: &str) {
    let past = class.world.now_ms - HOUR_MS;
    class.assignment(slug, 10, |settings| {
        settings.submission_types = vec![SubmissionType::OnPaper.into()];
        settings.due_at_ms = Some(past);
    });
}

#[test]
fn work_is_unfinished_until_graded_or_missing() {
    let mut class = Class::with_hw1();
    class.submit("ada", "hw1", "my work", "").unwrap();
    assert_eq!(unfinished(&class, "ada"), ["Ungraded hw1"]);
    assert_eq!(unfinished(&class, "bob"), ["NotDue hw1"]);

    class.by("ines").grade_attempt("hw1", "ada", 1, 7).unwrap();
    class.set_due_date("hw1", class.world.now_ms - HOUR_MS);
    assert!(unfinished(&class, "ada").is_empty() && unfinished(&class, "bob").is_empty());
}

#[test]
fn extension_reopens_a_zero() {
    let mut class = Class::new();
    let past = class.world.now_ms - HOUR_MS;
    class.assignment("hw1", 10, |settings| settings.due_at_ms = Some(past));
    class.by("ines").grade("hw1", "ada", 0).unwrap();

    class.set_override("hw1", "ada", sample::due_and_closed_at(past + 48 * HOUR_MS));
    assert_eq!(unfinished(&class, "ada"), ["NotDue hw1"]);
    assert!(unfinished(&class, "bob").is_empty());
}

#[test]
fn work_that_cannot_change_the_grade_is_ignored() {
    let mut class = Class::new();
    for slug in ["exam", "retake", "survey"] {
        class.assignment(slug, 10, |_| {});
    }
    set_score_formula(&mut class, "max(exam, retake)");
    class.by("ines").grade("exam", "ada", 10).unwrap();
    class.by("ines").grade("exam", "bob", 9).unwrap();

    assert!(unfinished(&class, "ada").is_empty());
    assert_eq!(unfinished(&class, "bob"), ["NotDue retake"]);
}

#[test]
fn grade_set_by_hand_and_completed_course_are_finished() {
    let mut class = Class::with_hw1();
    class.send("ines", v1::SetFinalGradeRequest { user: "ada".into(), label: "I".into(), ..cs101() }).unwrap();
    assert!(unfinished(&class, "ada").is_empty());
    assert_eq!(unfinished(&class, "bob"), ["NotDue hw1"]);

    class.set_course_state(CourseState::Completed);
    assert!(unfinished(&class, "bob").is_empty());
}

#[test]
fn exam_on_paper_needs_at_least_one_score() {
    let mut class = Class::new();
    add_exam(&mut class, "exam");
    assert_eq!(unfinished(&class, "bob"), ["NoScores exam"]);

    class.by("ines").grade("exam", "ada", 7).unwrap();
    assert!(unfinished(&class, "bob").is_empty(), "he didn't come");
}

#[test]
fn half_scored_rubric_on_paper_is_ungraded() {
    let mut class = Class::new();
    add_exam(&mut class, "talk");
    let criteria = ["argument", "sources"].map(|key| criterion(key, 5, Scoring::One, &[5])).to_vec();
    class.send("ines", v1::SetRubricRequest { criteria, ..on("talk") }).unwrap();
    class.by("ines").grade("talk", "bob", 7).unwrap();

    let marks = vec![mark("argument", 0, &["l5"])];
    class.send("ines", v1::SetMarksRequest { user: "ada".into(), marks, ..on("talk") }).unwrap();
    assert_eq!(unfinished(&class, "ada"), ["Ungraded talk"]);
    assert!(unfinished(&class, "bob").is_empty());
}

#[test]
fn anonymous_work_is_unfinished_for_everybody_alike() {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| (settings.anonymous_grading, settings.post_manually) = (true, true));
    class.submit("ada", "hw1", "my work", "").unwrap();
    assert_eq!(unfinished(&class, "ada"), ["Anonymous hw1"]);
    assert_eq!(unfinished(&class, "bob"), ["Anonymous hw1"]);
}

#[test]
fn weighted_group_needs_published_work() {
    let mut class = Class::new();
    class.create_group("exams", 100);
    assert_eq!(unfinished(&class, "ada"), ["Unpublished exams"]);
}

#[test]
fn assignment_in_a_formula_must_be_published() {
    let mut class = Class::new();
    class.create_work("ines", "exam", |settings| settings.published = false).unwrap();
    set_score_formula(&mut class, "exam");
    assert_eq!(unfinished(&class, "ada"), ["Unpublished exam"]);
}

#[test]
fn excuse_that_counts_as_zero_is_unfinished() {
    let mut class = Class::new();
    class.create_group("essays", 0);
    for slug in ["one", "two"] {
        class.create_work("ines", slug, |settings| settings.group = "essays".into()).unwrap();
        class.give_points(slug, "ada", 10);
    }
    set_score_formula(&mut class, "sum(essays * [0.4, 0.6])");
    class.set_override("two", "ada", OverrideSettings { excused: true, ..Default::default() });
    assert_eq!(unfinished(&class, "ada"), ["UnmetExcuse two"]);
}
