use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{self, LateInterval, LatePolicy, change_grades_request::What};
use proptest::prelude::*;

use crate::fixture::{Class, HOUR_MS};
use crate::requests::{attempts, audit};

use super::*;

const DAY_MS: i64 = 24 * HOUR_MS;

/// From now on so much is deducted for each day, and so many days are free.
fn set_policy(class: &mut Class, deduct: u32, late_days: u32) {
    let late = LatePolicy { deduct, interval: LateInterval::Day.into(), floor: 0 };
    class.set_policy(v1::GradingPolicy { late: Some(late), late_days, ..v1::GradingPolicy::default() }).unwrap();
}

/// `hw1` of 10 points is due in an hour. Each day of lateness costs one, after those that are free.
fn class(late_days: u32) -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 10, |_| {});
    set_policy(&mut class, 1_000, late_days);
    class
}

/// Ada hands in so many hours after the due date, and has 9 points for it, less what lateness costs.
fn late_by(class: &mut Class, hours: i64) {
    class.world.now_ms += (1 + hours) * HOUR_MS;
    class.submit("ada", "hw1", "my work", "").unwrap();
    grade(class, 1);
}

fn submission(class: &Class, who: &str, attempt: u32) -> v1::GetSubmissionResponse {
    let request =
        v1::GetSubmissionRequest { course: "cs101".into(), assignment: "hw1".into(), user: who.into(), attempt };
    class.world.ask("tom", |view| attempts::get_submission(view, &request)).unwrap()
}

fn grade_of_ada(class: &Class) -> v1::Grade {
    submission(class, "ada", 0).submission.unwrap().grade.unwrap()
}

fn grade(class: &mut Class, attempt: u32) {
    let before = submission(class, "ada", 0).submission.unwrap().grade;
    save_grade(class, attempt, before.map_or(0, |grade| grade.revision)).unwrap();
}

fn save_grade(class: &mut Class, attempt: u32, base_revision: u64) -> std::result::Result<(), String> {
    let request = v1::SetGradeRequest {
        course: "cs101".into(),
        assignment: "hw1".into(),
        user: "ada".into(),
        score: 9 * POINT,
        attempt,
        base_revision,
        ..v1::SetGradeRequest::default()
    };
    class.world.run::<v1::SetGradeResponse>("tom", Body::SetGrade(request)).map(drop)
}

fn choose(class: &mut Class, attempt: u32) {
    let request =
        v1::ChooseAttemptRequest { course: "cs101".into(), assignment: "hw1".into(), attempt, ..Default::default() };
    class.world.run::<v1::ChooseAttemptResponse>("ada", Body::ChooseAttempt(request)).unwrap();
}

fn cell(class: &Class) -> crate::records::gradebook_rows::Cell {
    Row::read(&class.world.store, &class.course_id, &class.ada).unwrap().cell(1)
}

/// Returns what the audit trail says of what was eased, newest first: what was done, before, after.
fn audited(class: &Class) -> Vec<[String; 3]> {
    let request = v1::ListAuditRequest { course: "cs101".into(), ..v1::ListAuditRequest::default() };
    let entries = class.world.ask("ines", |view| audit::list_audit(view, &request)).unwrap().entries;
    let eased = entries.into_iter().filter(|entry| entry.action.rsplit('.').next() == Some("ease"));
    eased.map(|entry| [entry.action, entry.before, entry.after]).collect()
}

#[test]
fn a_user_who_was_late_because_of_an_outage_is_not_once_everyone_has_more_time() {
    let mut class = class(1);
    let started_at_ms = class.world.now_ms;
    class.world.now_ms += 2 * HOUR_MS;
    class.end_outage(2 * HOUR_MS);
    // It was due in the outage, and so a minute after its end.
    late_by(&mut class, 25);
    assert_eq!((cell(&class).late_days, grade_of_ada(&class).points_deducted), (1, POINT), "one of two days is free");
    let extension =
        v1::OutageExtension { course: "cs101".into(), started_at_ms, reach_seconds: 0, extra_seconds: 30 * 60 * 60 };
    let request = v1::ExtendForOutageRequest { extension: Some(extension), ..Default::default() };
    class.world.run::<v1::ExtendForOutageResponse>("ines", Body::ExtendForOutage(request)).unwrap();
    class.advance(0);
    assert_eq!((cell(&class).late, cell(&class).late_days, cell(&class).score), (false, 0, Some(9 * POINT)));
    assert!(!submission(&class, "ada", 0).submission.unwrap().late);
    let counts = "attempt 1 counts: the latest";
    let expected = [
        ["submission.ease", &format!("{counts}; late by 26 hours, 1 late day"), &format!("{counts}; on time")],
        ["grade.ease", "8 for attempt 1, hidden", "9 for attempt 1, hidden"],
    ];
    assert_eq!(audited(&class), expected);
}

#[test]
fn a_later_date_makes_less_late_and_an_earlier_one_nobody_later() {
    let mut class = class(0);
    let begun_ms = class.world.now_ms;
    class.submit("bob", "hw1", "in time", "").unwrap();
    late_by(&mut class, 72);
    assert_eq!(grade_of_ada(&class).points_deducted, 3 * POINT);
    class.postpone("hw1", begun_ms + HOUR_MS + DAY_MS);
    assert_eq!(grade_of_ada(&class).points_deducted, 2 * POINT);
    assert!(cell(&class).late);
    class.postpone("hw1", begun_ms - DAY_MS);
    assert_eq!(grade_of_ada(&class).points_deducted, 2 * POINT);
    assert!(!submission(&class, "bob", 0).submission.unwrap().late);
}

#[test]
fn a_grade_that_is_hidden_stays_so() {
    let mut class = class(0);
    late_by(&mut class, 30);
    class.change_settings("hw1", |settings| settings.post_manually = false);
    let due_ms = class.world.now_ms;
    class.postpone("hw1", due_ms);
    assert_eq!((grade_of_ada(&class).points_deducted, grade_of_ada(&class).posted), (0, false));
}

#[test]
fn a_policy_that_is_harder_by_now_deducts_no_more_than_there_was() {
    let mut class = class(0);
    late_by(&mut class, 72);
    set_policy(&mut class, 5_000, 0);
    let due_ms = class.world.now_ms - 2 * DAY_MS;
    class.postpone("hw1", due_ms);
    assert_eq!(grade_of_ada(&class).points_deducted, 3 * POINT);
}

#[test]
fn work_that_is_in_time_after_all_counts_unless_the_student_chose_another() {
    for chosen in [false, true] {
        let mut class = class(0);
        class.submit("ada", "hw1", "first", "").unwrap();
        grade(&mut class, 1);
        class.world.now_ms += 3 * HOUR_MS;
        class.submit("ada", "hw1", "second", "").unwrap();
        assert_eq!(submission(&class, "ada", 0).counted.unwrap().attempt, 1, "a late one replaces nothing");
        if chosen {
            choose(&mut class, 1);
        }
        let due_ms = class.world.now_ms + HOUR_MS;
        class.postpone("hw1", due_ms);
        let counted = submission(&class, "ada", 0).counted.unwrap().attempt;
        assert_eq!((counted, cell(&class).needs_grading), if chosen { (1, false) } else { (2, true) });
    }
}

#[test]
fn more_time_brings_no_draft_back_that_was_replaced() {
    let mut class = class(0);
    let due_ms = class.world.now_ms + 3 * HOUR_MS;
    late_by(&mut class, 1);
    class.world.now_ms += DAY_MS;
    class.submit("ada", "hw1", "better", "").unwrap();
    grade(&mut class, 2);
    class.postpone("hw1", due_ms);
    let is_late = [1, 2].map(|attempt| submission(&class, "ada", attempt).submission.unwrap().late);
    assert_eq!(is_late, [false, true]);
    assert_eq!((submission(&class, "ada", 0).counted.unwrap().attempt, cell(&class).needs_grading), (2, false));
    choose(&mut class, 0);
    assert_eq!(submission(&class, "ada", 0).counted.unwrap().attempt, 1, "the student may still want it");
}

#[test]
fn a_user_who_was_away_when_the_date_moved_is_judged_by_it_when_they_are_back() {
    let mut class = class(0);
    late_by(&mut class, 30);
    let due_ms = class.world.now_ms;
    for state in [v1::EnrollmentState::Inactive, v1::EnrollmentState::Active] {
        let request = v1::UpdateEnrollmentRequest {
            course: "cs101".into(),
            user: "ada".into(),
            state: Some(state.into()),
            ..v1::UpdateEnrollmentRequest::default()
        };
        class.world.run::<v1::UpdateEnrollmentResponse>("ines", Body::UpdateEnrollment(request)).unwrap();
        if state == v1::EnrollmentState::Inactive {
            class.postpone("hw1", due_ms);
        }
    }
    class.advance(0);
    assert_eq!((cell(&class).late, grade_of_ada(&class).points_deducted), (false, 0));
}

#[test]
fn what_is_undone_brings_no_deduction_back_that_has_gone_since() {
    let mut class = class(0);
    late_by(&mut class, 30);
    let imported = class.change_grades("hw1", What::Csv(b"student,hw1\nada,5\n".to_vec())).change_id;
    let due_ms = class.world.now_ms;
    class.postpone("hw1", due_ms);
    assert_eq!(grade_of_ada(&class).score, 5 * POINT, "nothing was deducted of what a file says");
    class.change_grades("hw1", What::Undo(imported));
    assert_eq!(grade_of_ada(&class).score, 9 * POINT);
}

#[test]
fn a_curve_is_undone_though_late_work_was_eased_since() {
    let mut class = class(0);
    late_by(&mut class, 30);
    let curved = class.curve("hw1", 1);
    assert_eq!(grade_of_ada(&class).score, 8 * POINT);
    let due_ms = class.world.now_ms;
    class.postpone("hw1", due_ms);
    assert_eq!(grade_of_ada(&class).score, 10 * POINT);
    class.change_grades("hw1", What::Undo(curved));
    assert_eq!(grade_of_ada(&class).score, 9 * POINT);
}

#[test]
fn what_late_days_pay_for_since_stays_paid_when_several_curves_are_undone() {
    let mut class = class(1);
    class.assignment("hw2", 10, |_| {});
    class.submit("ada", "hw1", "first", "").unwrap();
    class.world.now_ms += 3 * HOUR_MS;
    class.submit("ada", "hw2", "late", "").unwrap();
    class.submit("ada", "hw1", "second", "").unwrap();
    choose(&mut class, 2);
    grade(&mut class, 2);
    assert_eq!(grade_of_ada(&class).score, 8 * POINT, "the late day is spent on hw2");
    let curves = [class.curve("hw1", 1), class.curve("hw1", 1)];
    class.set_override("hw2", "ada", v1::OverrideSettings { excused: true, ..Default::default() });
    choose(&mut class, 1);
    choose(&mut class, 2);
    let mut scores = vec![grade_of_ada(&class).score / POINT];
    for curve in curves.into_iter().rev() {
        class.change_grades("hw1", What::Undo(curve));
        scores.push(grade_of_ada(&class).score / POINT);
    }
    assert_eq!(scores, [11, 10, 9]);
}

#[test]
fn a_user_who_has_a_grade_open_saves_it_though_it_was_eased_since() {
    let mut class = class(0);
    late_by(&mut class, 30);
    let seen = grade_of_ada(&class).revision;
    let due_ms = class.world.now_ms;
    class.postpone("hw1", due_ms);
    assert!(grade_of_ada(&class).revision > seen);
    save_grade(&mut class, 1, seen).unwrap();
    assert_eq!(save_grade(&mut class, 1, seen).unwrap_err(), "STALE_REVISION");
}

/// An attempt told slowly: when it came, and the latest due date that there was once you start.
struct Told {
    at_ms: i64,
    due_ms: i64,
}

impl Told {
    fn is_late(&self) -> bool {
        self.at_ms > self.due_ms + 60_000
    }

    /// A point for each day that has begun, of the 9 that are given.
    fn costs(&self) -> i64 {
        let (mut days, mut begins_ms) = (0, self.due_ms);
        while self.is_late() && begins_ms < self.at_ms {
            days += 1;
            begins_ms = self.due_ms + days * DAY_MS + HOUR_MS;
        }
        days.min(9) * POINT
    }
}

/// The attempt that counts where none is chosen: the latest in time, or the latest, and none from `before` what counted.
fn counts(told: &[Told], before: usize) -> usize {
    (before.max(1)..=told.len()).rfind(|number| !told[*number - 1].is_late()).unwrap_or(told.len())
}

#[derive(Clone, Debug)]
enum Act {
    Submit,
    /// It is due so many hours from now.
    Due(i64),
    Choose(usize),
    Grade,
}

fn act() -> impl Strategy<Value = Act> {
    prop_oneof![
        3 => Just(Act::Submit),
        3 => (-100_i64..50).prop_map(Act::Due),
        1 => (1_usize..6).prop_map(Act::Choose),
        2 => Just(Act::Grade),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 96, ..ProptestConfig::default() })]

    #[test]
    fn work_is_judged_by_the_latest_due_date_that_there_was_since(acts in prop::collection::vec(act(), 1..20)) {
        let mut class = class(0);
        let mut due_ms = class.world.now_ms + HOUR_MS;
        let (mut told, mut choice, mut graded): (Vec<Told>, Option<usize>, Option<usize>) = (Vec::new(), None, None);
        let mut counted = 0;
        for act in acts {
            class.world.now_ms += 5 * HOUR_MS;
            let at_ms = class.world.now_ms;
            match act {
                Act::Submit => {
                    class.submit("ada", "hw1", "my work", "").unwrap();
                    let attempt = Told { at_ms, due_ms };
                    choice = choice.filter(|_| attempt.is_late());
                    told.push(attempt);
                }
                Act::Due(hours) => {
                    due_ms = at_ms + hours * HOUR_MS;
                    class.postpone("hw1", due_ms);
                    for attempt in &mut told {
                        attempt.due_ms = attempt.due_ms.max(due_ms);
                    }
                }
                Act::Choose(attempt) if attempt <= told.len() => {
                    choose(&mut class, u32::try_from(attempt).unwrap());
                    choice = Some(attempt);
                }
                Act::Grade if !told.is_empty() => {
                    grade(&mut class, u32::try_from(counted).unwrap());
                    graded = Some(counted);
                }
                Act::Choose(_) | Act::Grade => {}
            }
            counted = choice.unwrap_or_else(|| counts(&told, counted));
        }
        for (number, attempt) in (1..).zip(&told) {
            let late = submission(&class, "ada", number).submission.unwrap().late;
            prop_assert_eq!(late, attempt.is_late(), "attempt {}", number);
        }
        if !told.is_empty() {
            prop_assert_eq!(submission(&class, "ada", 0).counted.unwrap().attempt as usize, counted);
            let cell = cell(&class);
            prop_assert_eq!((cell.late, cell.needs_grading), (told[counted - 1].is_late(), graded != Some(counted)));
        }
        if let Some(graded) = graded {
            prop_assert_eq!(grade_of_ada(&class).points_deducted, told[graded - 1].costs());
        }
    }
}
