use crate::fixture::late::daily;
use crate::fixture::{Class, DAY_MS, HOUR_MS, RunResult, on};
use crate::rules::settle::fixture::{apply, post};
use lectern_proto::POINT;
use lectern_proto::v1;
use lectern_proto::v1::change_grades_request::What;
use proptest::prelude::*;

/// Creates a class with `hw1`, worth 10 points and due in an hour. Each late day beyond the free `late_days` costs a
/// point.
fn class(late_days: u32) -> Class {
    let mut class = Class::with_hw1();
    class.set_policy(daily(10, late_days)).unwrap();
    class
}

/// Submits Ada's work `hours` after the due date, and gives it 9 points before the late deduction.
fn submit_late_and_grade(class: &mut Class, hours: i64) {
    class.world.now_ms += (1 + hours) * HOUR_MS;
    class.submit("ada", "hw1", "my work", "").unwrap();
    grade(class, 1);
}

fn submission(class: &Class, who: &str, attempt: u32) -> v1::GetSubmissionResponse {
    class.ask("tom", &v1::GetSubmissionRequest { user: who.into(), attempt, ..on("hw1") }).unwrap()
}

fn grade_of_ada(class: &Class) -> v1::Grade {
    submission(class, "ada", 0).submission.unwrap().grade.unwrap()
}

fn grade(class: &mut Class, attempt: u32) {
    class.send("tom", class.grade_request("hw1", "ada", attempt, 9)).unwrap();
}

fn save_grade(class: &mut Class, attempt: u32, base_revision: u64) -> RunResult<()> {
    let request = v1::SetGradeRequest { user: "ada".into(), score: 9 * POINT, attempt, base_revision, ..on("hw1") };
    class.send("tom", request).map(drop)
}

fn choose(class: &mut Class, attempt: u32) {
    class.by("ada").choose_attempt("hw1", attempt).unwrap();
}

fn cell(class: &Class) -> crate::records::gradebook_rows::Cell {
    class.stored_row("ada").cell(1)
}

/// Returns the action, old value and new value of each audit entry for reduced lateness, newest first.
fn audit_entries(class: &Class) -> Vec<[String; 3]> {
    let entries = class.view_of("ines").audit().unwrap();
    let eased = entries.into_iter().filter(|entry| entry.action.rsplit('.').next() == Some("ease"));
    eased.map(|entry| [entry.action, entry.before, entry.after]).collect()
}

#[test]
fn outage_extension_clears_lateness() {
    let mut class = class(1);
    let started_at_ms = class.world.now_ms;
    class.world.now_ms += 2 * HOUR_MS;
    class.end_outage(2 * HOUR_MS);
    // The due date fell within the outage, so it moved to a minute after the outage ended.
    submit_late_and_grade(&mut class, 25);
    assert_eq!(
        (cell(&class).late_days, grade_of_ada(&class).points_deducted),
        (1, POINT),
        "a late day covers one of the two days"
    );
    let extension = v1::OutageExtension {
        course: "cs101".into(),
        started_at_ms,
        reach_seconds: 0,
        extra_seconds: 30 * 60 * 60,
        ended_at_ms: None,
    };
    let request = v1::ExtendForOutageRequest { extension: Some(extension), ..Default::default() };
    assert_eq!(apply(&mut class, |_| v1::rule_change::Request::ExtendForOutage(request)).up, 1);
    assert_eq!((cell(&class).late, cell(&class).late_days, cell(&class).score), (false, 0, Some(9 * POINT)));
    assert!(!submission(&class, "ada", 0).submission.unwrap().late);
    let counts = "attempt 1 counts: the latest";
    let expected = [
        ["submission.ease", &format!("{counts}; late by 26 hours, 1 late day"), &format!("{counts}; on time")],
        ["grade.ease", "8 for attempt 1, hidden", "9 for attempt 1, hidden"],
    ];
    assert_eq!(audit_entries(&class), expected);
}

#[test]
fn lateness_never_exceeds_that_on_receipt() {
    let mut class = class(0);
    let begun_ms = class.world.now_ms;
    class.submit("bob", "hw1", "in time", "").unwrap();
    submit_late_and_grade(&mut class, 72);
    assert_eq!(grade_of_ada(&class).points_deducted, 3 * POINT);
    class.postpone("hw1", begun_ms + HOUR_MS + DAY_MS);
    assert_eq!(grade_of_ada(&class).points_deducted, 2 * POINT);
    assert!(cell(&class).late);
    class.postpone("hw1", begun_ms - DAY_MS);
    assert_eq!(grade_of_ada(&class).points_deducted, 3 * POINT);
    assert!(!submission(&class, "bob", 0).submission.unwrap().late);
}

#[test]
fn recalculation_keeps_grade_hidden() {
    let mut class = class(0);
    submit_late_and_grade(&mut class, 30);
    class.change_settings("hw1", |settings| settings.post_manually = false);
    class.postpone("hw1", class.world.now_ms);
    assert_eq!((grade_of_ada(&class).points_deducted, grade_of_ada(&class).posted), (0, false));
}

#[test]
fn stricter_policy_never_increases_posted_deduction() {
    let mut class = class(0);
    submit_late_and_grade(&mut class, 72);
    post(&mut class, "hw1");
    class.set_policy(daily(50, 0)).unwrap();
    class.postpone("hw1", class.world.now_ms - 2 * DAY_MS);
    assert_eq!(grade_of_ada(&class).points_deducted, 3 * POINT);
}

/// A late attempt starts to count once an extension makes it on time, unless the student has chosen another attempt.
#[test]
fn attempt_counts_once_it_is_no_longer_late() {
    for chosen in [false, true] {
        let mut class = class(0);
        class.submit("ada", "hw1", "first", "").unwrap();
        grade(&mut class, 1);
        class.world.now_ms += 3 * HOUR_MS;
        class.submit("ada", "hw1", "second", "").unwrap();
        assert_eq!(submission(&class, "ada", 0).counted.unwrap().attempt, 1, "the on-time attempt still counts");
        if chosen {
            choose(&mut class, 1);
        }
        class.postpone("hw1", class.world.now_ms + HOUR_MS);
        let counted = submission(&class, "ada", 0).counted.unwrap().attempt;
        assert_eq!((counted, cell(&class).needs_grading), if chosen { (1, false) } else { (2, true) });
    }
}

#[test]
fn extension_does_not_revive_replaced_attempt() {
    let mut class = class(0);
    let due_ms = class.world.now_ms + 3 * HOUR_MS;
    submit_late_and_grade(&mut class, 1);
    class.world.now_ms += DAY_MS;
    class.submit("ada", "hw1", "better", "").unwrap();
    grade(&mut class, 2);
    class.postpone("hw1", due_ms);
    let is_late = [1, 2].map(|attempt| submission(&class, "ada", attempt).submission.unwrap().late);
    assert_eq!(is_late, [false, true]);
    assert_eq!((submission(&class, "ada", 0).counted.unwrap().attempt, cell(&class).needs_grading), (2, false));
    choose(&mut class, 1);
    assert_eq!(submission(&class, "ada", 0).counted.unwrap().attempt, 1, "the student can still choose attempt 1");
}

#[test]
fn reactivated_student_gets_new_due_date() {
    let mut class = class(0);
    submit_late_and_grade(&mut class, 30);
    class.by("ines").set_enrollment_state("ada", v1::EnrollmentState::Inactive).unwrap();
    class.postpone("hw1", class.world.now_ms);
    class.by("ines").set_enrollment_state("ada", v1::EnrollmentState::Active).unwrap();
    class.advance(0);
    assert_eq!((cell(&class).late, grade_of_ada(&class).points_deducted), (false, 0));
}

#[test]
fn undoing_import_does_not_reapply_refunded_deduction() {
    let mut class = class(0);
    submit_late_and_grade(&mut class, 30);
    let imported = class.change_grades("hw1", What::Csv(b"student,hw1\nada,5\n".to_vec())).change_id;
    class.postpone("hw1", class.world.now_ms);
    assert_eq!(grade_of_ada(&class).score, 5 * POINT, "an imported score has no deduction to refund");
    class.change_grades("hw1", What::Undo(imported));
    assert_eq!(grade_of_ada(&class).score, 9 * POINT);
}

#[test]
fn can_undo_curve_after_lateness_is_reduced() {
    let mut class = class(0);
    submit_late_and_grade(&mut class, 30);
    let curved = class.curve("hw1", 1);
    assert_eq!(grade_of_ada(&class).score, 8 * POINT);
    class.postpone("hw1", class.world.now_ms);
    assert_eq!(grade_of_ada(&class).score, 10 * POINT);
    class.change_grades("hw1", What::Undo(curved));
    assert_eq!(grade_of_ada(&class).score, 9 * POINT);
}

#[test]
fn undoing_curves_keeps_late_day_applied() {
    let mut class = class(1);
    class.assignment("hw2", 10, |_| {});
    class.submit("ada", "hw1", "first", "").unwrap();
    class.world.now_ms += 3 * HOUR_MS;
    class.submit("ada", "hw2", "late", "").unwrap();
    class.world.now_ms += 1;
    class.submit("ada", "hw1", "second", "").unwrap();
    choose(&mut class, 2);
    grade(&mut class, 2);
    assert_eq!(grade_of_ada(&class).score, 8 * POINT, "the late day is spent on hw2");
    let curves = [class.curve("hw1", 1), class.curve("hw1", 2)];
    class.set_override("hw2", "ada", v1::OverrideSettings { excused: true, ..Default::default() });
    choose(&mut class, 1);
    choose(&mut class, 2);
    let mut scores = vec![grade_of_ada(&class).score / POINT];
    for curve in curves.into_iter().rev() {
        class.change_grades("hw1", What::Undo(curve));
        scores.push(grade_of_ada(&class).score / POINT);
    }
    assert_eq!(scores, [12, 10, 9]);
}

/// A grader who loaded the grade before the recalculation can still save it.
#[test]
fn recalculation_does_not_cause_revision_conflict() {
    let mut class = class(0);
    submit_late_and_grade(&mut class, 30);
    let seen = grade_of_ada(&class).revision;
    class.postpone("hw1", class.world.now_ms);
    assert!(grade_of_ada(&class).revision > seen);
    save_grade(&mut class, 1, seen).unwrap();
    assert_eq!(save_grade(&mut class, 1, seen).unwrap_err(), "STALE_REVISION");
}

/// A simple reference model of an attempt. It holds the submission time, the receipt's due date and the due date
/// that applies.
#[expect(clippy::struct_field_names, reason = "the suffix is the unit")]
struct ModelAttempt {
    at_ms: i64,
    receipt_ms: i64,
    due_ms: i64,
}

impl ModelAttempt {
    fn is_late(&self) -> bool {
        self.at_ms > self.due_ms + 60_000
    }

    /// Returns the late deduction: one point for each day or part of a day. It is capped at the 9 points that the work
    /// earned.
    fn deduction(&self) -> i64 {
        let (mut days, mut begins_ms) = (0, self.due_ms);
        while self.is_late() && begins_ms < self.at_ms {
            days += 1;
            begins_ms = self.due_ms + days * DAY_MS;
        }
        days.min(9) * POINT
    }
}

/// Returns the number of the attempt that counts if the student hasn't chosen one: the latest on-time attempt, or else
/// the latest attempt. Attempts before `by_receipts` were replaced, and are ignored.
fn expected_counted(model: &[ModelAttempt], by_receipts: usize) -> usize {
    (by_receipts.max(1)..=model.len()).rfind(|number| !model[*number - 1].is_late()).unwrap_or(by_receipts)
}

#[derive(Clone, Debug)]
enum Action {
    Submit,
    /// Moves the due date to this many hours from now.
    Due(i64),
    Choose(usize),
    Grade,
}

fn any_action() -> impl Strategy<Value = Action> {
    prop_oneof![
        3 => Just(Action::Submit),
        3 => (-100_i64..50).prop_map(Action::Due),
        1 => (1_usize..6).prop_map(Action::Choose),
        2 => Just(Action::Grade),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 96, ..ProptestConfig::default() })]

    #[test]
    #[ignore = "slow"]
    fn lateness_matches_reference_model(acts in prop::collection::vec(any_action(), 1..20)) {
        let mut class = class(0);
        let mut due_ms = class.world.now_ms + HOUR_MS;
        let (mut model, mut choice, mut graded): (Vec<ModelAttempt>, Option<usize>, Option<usize>) = (Vec::new(), None, None);
        let (mut counted, mut by_receipts) = (0, 0);
        for act in acts {
            class.world.now_ms += 5 * HOUR_MS;
            let at_ms = class.world.now_ms;
            match act {
                Action::Submit => {
                    class.submit("ada", "hw1", "my work", "").unwrap();
                    let attempt = ModelAttempt { at_ms, receipt_ms: due_ms, due_ms };
                    choice = choice.filter(|_| attempt.is_late());
                    if by_receipts == 0 || !attempt.is_late() || model[by_receipts - 1].is_late() {
                        by_receipts = model.len() + 1;
                    }
                    model.push(attempt);
                }
                Action::Due(hours) => {
                    due_ms = at_ms + hours * HOUR_MS;
                    class.postpone("hw1", due_ms);
                    for attempt in &mut model {
                        attempt.due_ms = attempt.receipt_ms.max(due_ms);
                    }
                }
                Action::Choose(attempt) if attempt <= model.len() => {
                    choose(&mut class, u32::try_from(attempt).unwrap());
                    choice = Some(attempt);
                }
                Action::Grade if !model.is_empty() => {
                    grade(&mut class, u32::try_from(counted).unwrap());
                    graded = Some(counted);
                }
                Action::Choose(_) | Action::Grade => {}
            }
            counted = choice.unwrap_or_else(|| expected_counted(&model, by_receipts));
        }
        for (number, attempt) in (1..).zip(&model) {
            let late = submission(&class, "ada", number).submission.unwrap().late;
            prop_assert_eq!(late, attempt.is_late(), "attempt {}", number);
        }
        if !model.is_empty() {
            prop_assert_eq!(submission(&class, "ada", 0).counted.unwrap().attempt as usize, counted);
            let cell = cell(&class);
            prop_assert_eq!((cell.late, cell.needs_grading), (model[counted - 1].is_late(), graded != Some(counted)));
        }
        if let Some(graded) = graded {
            prop_assert_eq!(grade_of_ada(&class).points_deducted, model[graded - 1].deduction());
        }
    }
}
