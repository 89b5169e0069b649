use super::*;
use crate::fixture::late::daily;
use crate::fixture::{Class, DAY_MS, HOUR_MS, RunResult, cs101, on};
use lectern_proto::POINT;
use lectern_proto::v1;
use proptest::prelude::*;

fn submit(class: &mut Class) -> Counted {
    class.by("ada").submit("hw1", "my work").unwrap().counted.unwrap()
}

fn choose(class: &mut Class, who: &str, attempt: u32) -> RunResult<Counted> {
    class.by(who).choose_attempt("hw1", attempt).map(|chosen| chosen.counted.unwrap())
}

fn grade(class: &mut Class, attempt: u32, score: i64, base_revision: u64) -> v1::Grade {
    let request = v1::SetGradeRequest { user: "ada".into(), score: score * POINT, attempt, base_revision, ..on("hw1") };
    class.send("tom", request).unwrap().grade.unwrap()
}

fn cell(class: &Class) -> v1::GradebookCell {
    class.view_of("ines").gradebook().unwrap().rows[0].cells[0]
}

fn grader_view(class: &Class) -> v1::GetSubmissionResponse {
    class.view_of("tom").submission_of("hw1", "ada").unwrap()
}

/// Creates a class with one on-time attempt, then moves the clock to two hours after the due date.
fn class_past_due_date() -> Class {
    let mut class = Class::with_hw1();
    assert_eq!(submit(&mut class).because(), CountsBecause::Latest);
    class.world.now_ms += 3 * HOUR_MS;
    class
}

#[test]
fn late_attempt_does_not_replace_on_time_attempt() {
    let mut class = class_past_due_date();
    let counted = submit(&mut class);
    assert_eq!((counted.attempt, counted.because()), (1, CountsBecause::OnTime));
    assert_eq!((cell(&class).attempts, cell(&class).late), (2, false));
    let seen = grader_view(&class);
    assert_eq!((seen.submission.unwrap().attempt, seen.attempts), (1, 2));
    assert_eq!(seen.counted.unwrap(), counted);
    let mine = class.view_of("ada").my_grades().unwrap().grades;
    assert_eq!((mine[0].attempts, mine[0].late), (2, false));
}

fn takes_files(settings: &mut v1::AssignmentSettings) {
    settings.submission_types.push(v1::SubmissionType::Files.into());
}

#[test]
fn slow_upload_does_not_replace_newer_attempt() {
    let mut class = Class::new();
    class.assignment("hw1", 10, takes_files);
    class.world.now_ms += HOUR_MS / 2;
    let pledge_id = class.pledge_and_send("ada", "hw1");
    class.world.now_ms += 1_000;
    submit(&mut class);
    grade(&mut class, 1, 8, 0);
    // The deadline passes.
    class.world.now_ms += HOUR_MS * 3 / 4;
    let arrived = class.submit("ada", "hw1", "", &pledge_id).unwrap();
    assert!(!arrived.submission.unwrap().late);
    assert_eq!(arrived.counted.unwrap().attempt, 1);
    assert_eq!(grader_view(&class).counted, arrived.counted);
    assert_eq!((cell(&class).attempts, cell(&class).needs_grading), (2, false));
    assert_eq!(choose(&mut class, "ada", 2).unwrap().attempt, 2, "the student can still choose attempt 2");
    assert_eq!(choose(&mut class, "ada", 0).unwrap().attempt, 1);
}

#[test]
fn latest_counts_if_all_attempts_are_late() {
    let mut class = Class::new();
    class.assignment("hw1", 10, takes_files);
    class.world.now_ms += 2 * HOUR_MS;
    let pledge_id = class.pledge_and_send("ada", "hw1");
    class.world.now_ms += 1_000;
    submit(&mut class);
    let counted = class.submit("ada", "hw1", "", &pledge_id).unwrap().counted.unwrap();
    assert_eq!((counted.attempt, counted.because()), (1, CountsBecause::Latest));
    assert_eq!(grader_view(&class).counted.unwrap(), counted);
    assert_eq!(submit(&mut class).attempt, 3);
    assert_eq!(grader_view(&class).counted.unwrap().attempt, 3);
}

#[test]
fn only_on_time_resubmission_needs_regrading() {
    let mut class = class_past_due_date();
    assert!(grade(&mut class, 1, 8, 0).grade_matches_current_submission);
    submit(&mut class);
    assert!(!cell(&class).needs_grading);
    assert!(grader_view(&class).submission.unwrap().grade.unwrap().grade_matches_current_submission);
    let mut timely = Class::with_hw1();
    submit(&mut timely);
    grade(&mut timely, 1, 8, 0);
    assert_eq!(submit(&mut timely).attempt, 2);
    assert!(cell(&timely).needs_grading);
}

#[test]
fn gradebook_and_audit_reflect_the_chosen_attempt() {
    let mut class = class_past_due_date();
    submit(&mut class);
    grade(&mut class, 1, 8, 0);
    let chosen = choose(&mut class, "ada", 2).unwrap();
    assert_eq!((chosen.attempt, chosen.because(), chosen.chosen_at_ms.is_some()), (2, CountsBecause::Chosen, true));
    assert!(cell(&class).late && cell(&class).needs_grading);
    let seen = grader_view(&class);
    assert!(!seen.submission.unwrap().grade.unwrap().grade_matches_current_submission);
    submit(&mut class);
    assert_eq!(grader_view(&class).counted.unwrap().attempt, 2, "the chosen attempt still counts");
    assert!(grade(&mut class, 2, 9, 1).grade_matches_current_submission);
    assert!(!cell(&class).needs_grading);
    let back = choose(&mut class, "ada", 0).unwrap();
    assert_eq!((back.attempt, back.because()), (1, CountsBecause::OnTime));
    assert!(!cell(&class).needs_grading, "attempt 1 has its score back");
    assert_eq!(grader_view(&class).submission.unwrap().grade.unwrap().attempt, 1);
    choose(&mut class, "ada", 2).unwrap();
    assert!(!cell(&class).needs_grading, "attempt 2 is already graded");
    let audit = class.view_of("ines").audit().unwrap();
    let messages: Vec<_> = audit.iter().filter(|it| it.action == "submission.choose").map(|it| &*it.after).collect();
    assert_eq!(
        messages,
        ["attempt 2 counts: chosen", "attempt 1 counts: the latest on time", "attempt 2 counts: chosen"]
    );
}

#[test]
fn student_can_only_choose_own_existing_attempt() {
    let mut class = class_past_due_date();
    assert_eq!(choose(&mut class, "bob", 1).unwrap_err(), "NOT_FOUND", "bob has no submission");
    assert_eq!(choose(&mut class, "ada", 2).unwrap_err(), "NOT_FOUND");
    assert_eq!(choose(&mut class, "tom", 1).unwrap_err(), "WRONG_ROLE");
    assert_eq!(choose(&mut class, "eve", 1).unwrap_err(), "NOT_FOUND");
}

#[test]
fn only_counted_attempt_spends_late_days() {
    let mut class = class_past_due_date();
    class.set_policy(daily(10, 3)).unwrap();
    class.world.now_ms += DAY_MS;
    submit(&mut class);
    let spent = |class: &Class| class.stored_row("ada").cell(1).late_days;
    assert_eq!(spent(&class), 0);
    choose(&mut class, "ada", 2).unwrap();
    assert_eq!(spent(&class), 2);
    assert_eq!(grade(&mut class, 2, 8, 0).points_deducted, 0, "late days cover the delay");
    choose(&mut class, "ada", 1).unwrap();
    assert_eq!(spent(&class), 0);
}

#[test]
fn switching_attempts_cannot_spend_late_days_twice() {
    let mut class = class_past_due_date();
    class.set_policy(daily(10, 2)).unwrap();
    class.world.now_ms += DAY_MS;
    submit(&mut class);
    choose(&mut class, "ada", 2).unwrap();
    assert_eq!(grade(&mut class, 2, 8, 0).points_deducted, 0, "late days cover the delay");
    choose(&mut class, "ada", 1).unwrap();
    let due_at_ms = class.world.now_ms - 26 * HOUR_MS;
    class.assignment("hw2", 10, |settings| settings.due_at_ms = Some(due_at_ms));
    assert_eq!(class.submit("ada", "hw2", "as late", "").unwrap().submission.unwrap().late_days, 2);
    choose(&mut class, "ada", 2).unwrap();
    let again = grader_view(&class).submission.unwrap().grade.unwrap();
    assert_eq!((again.attempt, again.points_deducted), (2, 0), "the earlier submission gets the late days");
    let row = class.stored_row("ada");
    assert_eq!([1, 2].map(|number| row.cell(number).late_days), [2, 0]);
}

/// Only recent attempts are scanned. An older on-time attempt can therefore count only if it was already selected.
#[test]
fn only_recent_attempts_are_considered_for_selection() {
    let mut class = class_past_due_date();
    for _ in 0..=limits::ATTEMPTS_SCANNED {
        submit(&mut class);
    }
    assert_eq!(choose(&mut class, "ada", 0).unwrap().attempt, 1);
    choose(&mut class, "ada", 2).unwrap();
    assert_eq!(choose(&mut class, "ada", 0).unwrap().attempt, 202, "the on-time attempt is beyond the scan limit");
}

/// A simple reference implementation that returns the attempt that counts after the given actions.
fn reference_attempt(acts: &[Action]) -> u32 {
    // For each attempt: whether it was on time, and when it was submitted.
    let mut attempts: Vec<(bool, usize)> = Vec::new();
    let (mut pledged, mut choice) = (None::<usize>, None::<(usize, usize)>);
    for (now, act) in acts.iter().enumerate() {
        match act {
            Action::Pledge => pledged = pledged.or(Some(now)),
            Action::Submit { late, by_pledge } => {
                let at = pledged.take_if(|_| *by_pledge).unwrap_or(now);
                attempts.push((!late, at));
                choice = choice.filter(|(_, chosen_at)| *late || at < *chosen_at);
            }
            Action::Choose(attempt) if (1..=attempts.len()).contains(attempt) => choice = Some((*attempt, now)),
            Action::Choose(_) => {}
            Action::ClearChoice => choice = None,
        }
    }
    let last = (1..).zip(&attempts).max_by_key(|(_, attempt)| **attempt).map(|(number, _)| number);
    u32::try_from(choice.map(|(number, _)| number).or(last).unwrap_or(0)).unwrap()
}

#[derive(Clone, Debug)]
enum Action {
    /// Declares an upload, unless one is already pending.
    Pledge,
    /// Submits the pending upload if there is one and `by_pledge` is set. Otherwise submits text.
    Submit {
        late: bool,
        by_pledge: bool,
    },
    Choose(usize),
    ClearChoice,
}

fn act() -> impl Strategy<Value = Action> {
    prop_oneof![
        2 => Just(Action::Pledge),
        4 => any::<(bool, bool)>().prop_map(|(late, by_pledge)| Action::Submit { late, by_pledge }),
        1 => (1_usize..8).prop_map(Action::Choose),
        1 => Just(Action::ClearChoice),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 128, ..ProptestConfig::default() })]

    #[test]
    fn counted_attempt_matches_reference_implementation(acts in prop::collection::vec(act(), 1..16)) {
        let mut class = Class::new();
        let id = class.assignment("hw1", 10, takes_files);
        let begun_ms = class.world.now_ms;
        let mut pledged = None;
        for act in &acts {
            // The clock can't go backwards, so move the due date to make an attempt late or on time.
            class.world.now_ms += 1_000;
            let late = matches!(act, Action::Submit { late: true, .. });
            class.set_due_date(&id, if late { begun_ms - HOUR_MS } else { begun_ms + DAY_MS });
            match act {
                Action::Pledge => pledged = pledged.or_else(|| Some(class.pledge_and_send("ada", "hw1"))),
                Action::Submit { by_pledge, .. } => match pledged.take_if(|_| *by_pledge) {
                    Some(pledge_id) => drop(class.submit("ada", "hw1", "", &pledge_id).unwrap()),
                    None => drop(submit(&mut class)),
                },
                Action::Choose(attempt) => drop(choose(&mut class, "ada", u32::try_from(*attempt).unwrap())),
                Action::ClearChoice => drop(choose(&mut class, "ada", 0)),
            }
        }
        // Use the early due date, so that recalculating can't make a late attempt on time. Each attempt then keeps the
        // status on its receipt.
        class.set_due_date(&id, begun_ms - HOUR_MS);
        class.send("ines", v1::RecalculateGradesRequest { ..cs101() }).unwrap();
        let effective = of(&class.world.store, AssignmentId::new(&id), UserId::new(&class.ada)).unwrap();
        prop_assert_eq!(effective.counted.attempt, reference_attempt(&acts));
        let row = class.stored_row("ada");
        prop_assert_eq!(row.cell(1).late, effective.submission.is_some_and(|submission| submission.late));
    }
}
