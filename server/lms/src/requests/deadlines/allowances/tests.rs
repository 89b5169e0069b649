use lectern_grading::calendar::DAY_MS;
use lectern_grading::late_rule::{self, LATE_DAYS};
use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;

use super::*;
use crate::fixture::late::rule;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101};
use crate::records::late_terms;
use crate::requests::quizzes::fixture::Exam;

fn give(class: &mut Class, who: &str, allowance: &str, units: i32) -> RunResult<v1::GiveUnitsResponse> {
    class.send(who, v1::GiveUnitsRequest { user: "ada".into(), allowance: allowance.into(), units, ..cs101() })
}

fn left(class: &Class, who: &str) -> Vec<u32> {
    let page = class.ask(who, &v1::ListAllowancesRequest { ..cs101() }).unwrap();
    page.students.iter().flat_map(|student| &student.allowances).map(|balance| balance.left).collect()
}

/// Submits as Ada. Returns true if the work is accepted, and false if it is too late and needs the staff's approval.
fn is_accepted(class: &mut Class, slug: &str) -> bool {
    class.submit("ada", slug, "work", "").unwrap().submission.is_some()
}

fn grade(class: &mut Class, slug: &str, attempt: u32, points: i64) -> RunResult<i64> {
    class.by("tom").grade_attempt(slug, "ada", attempt, points).map(|it| it.grade.unwrap().score / POINT)
}

fn retake() -> v1::Retake {
    v1::Retake { allowance: "retakes".into(), units: 1 }
}

#[test]
fn instructor_can_give_one_student_extra_late_days() {
    let mut class = Class::new();
    assert!(give(&mut class, "tom", LATE_DAYS, 2).is_err());
    assert_eq!(give(&mut class, "ines", "tokens", 2).unwrap_err(), "NOT_FOUND");
    give(&mut class, "ines", LATE_DAYS, 3).unwrap();
    give(&mut class, "ines", LATE_DAYS, -1).unwrap();
    assert_eq!(give(&mut class, "ines", LATE_DAYS, -3).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!([left(&class, "ada"), left(&class, "bob"), left(&class, "tom")], [vec![2], vec![], vec![2]]);
}

#[test]
fn late_rule_closes_assignment_after_due_date() {
    let mut class = Class::new();
    class.change_policy(|policy| policy.late_rule = Some(rule(&[("closes", "2d")]))).unwrap();
    let due = class.world.now_ms + HOUR_MS;
    class.assignment("hw1", 10, |_| {});
    class.assignment("own-date", 10, |settings| settings.lock_at_ms = Some(due + 3 * DAY_MS));
    class.assignment("own-rule", 10, |settings| settings.late_rule = Some(rule(&[])));
    class.world.now_ms = due + 2 * DAY_MS;
    assert!(is_accepted(&mut class, "hw1"));
    class.world.now_ms += 1;
    assert_eq!(["hw1", "own-date", "own-rule"].map(|slug| is_accepted(&mut class, slug)), [false, true, true]);
}

#[test]
fn late_rule_sets_end_of_quiz_attempt() {
    let mut exam = Exam::new();
    let due = exam.class.world.now_ms + 60_000;
    exam.change_assignment(|settings| {
        (settings.due_at_ms, settings.lock_at_ms, settings.late_rule) =
            (Some(due), None, Some(rule(&[("closes", "1m")])));
    });
    assert_eq!(exam.start("ada").unwrap().ends_at_ms, Some(due + 60_000));
}

#[test]
fn work_needs_approval_when_late_days_run_out() {
    let mut class = Class::new();
    let strict = rule(&[("when-empty", "refuse")]);
    class.change_policy(|policy| (policy.late_days, policy.late_rule) = (3, Some(strict))).unwrap();
    class.assignment("hw1", 10, |_| {});
    class.assignment("hw2", 10, |_| {});
    class.world.now_ms += 30 * HOUR_MS;
    assert_eq!(["hw1", "hw1", "hw2"].map(|slug| is_accepted(&mut class, slug)), [true, true, false]);
    assert_eq!(left(&class, "ada"), [1]);
    give(&mut class, "ines", LATE_DAYS, 1).unwrap();
    assert!(is_accepted(&mut class, "hw2"));
}

#[test]
fn late_submission_needs_late_days_from_every_teammate() {
    let mut class = Class::new();
    class.change_policy(|policy| policy.late_rule = Some(rule(&[("when-empty", "refuse"), ("team", "all")]))).unwrap();
    class.team_up();
    class.submit_as_team("lab");
    give(&mut class, "ines", LATE_DAYS, 1).unwrap();
    class.world.now_ms += 2 * HOUR_MS;
    let payers = class.seen_by("ada", "lab").late_terms.unwrap().payers;
    assert_eq!(payers.iter().map(|payer| payer.units).collect::<Vec<_>>(), [Some(1), None]);
    assert!(!is_accepted(&mut class, "lab"));
}

#[test]
fn retake_is_refused_when_allowance_is_used_up() {
    let mut class = Class::new();
    class.set_allowance("retakes", 2).unwrap();
    for slug in ["redo1", "redo2"] {
        class.assignment(slug, 10, |settings| settings.retake = Some(retake()));
    }
    for slug in ["paper1", "paper2"] {
        let submission_types = vec![v1::SubmissionType::OnPaper.into()];
        class.assignment(slug, 10, |it| (it.retake, it.submission_types) = (Some(retake()), submission_types));
    }
    assert!(is_accepted(&mut class, "redo1") && is_accepted(&mut class, "redo1"), "the allowance is charged only once");
    assert_eq!(grade(&mut class, "paper1", 0, 7), Ok(7));
    assert_eq!(class.submit("ada", "redo2", "work", "").unwrap_err(), "WRONG_STATE");
    assert_eq!(grade(&mut class, "paper2", 0, 7).unwrap_err(), "WRONG_STATE");

    class.set_override("redo1", "ada", v1::OverrideSettings { excused: true, ..Default::default() });
    assert!(is_accepted(&mut class, "redo2"), "excused work is free");
}

#[test]
fn importing_grades_cannot_exceed_retake_allowance() {
    let mut class = Class::new();
    class.set_allowance("retakes", 1).unwrap();
    let papers = ["paper1", "paper2"].map(|slug| {
        let submission_types = vec![v1::SubmissionType::OnPaper.into()];
        class.assignment(slug, 10, |it| (it.retake, it.submission_types) = (Some(retake()), submission_types));
        class.assignment_record(slug)
    });
    let is_paid = |count: usize| {
        let grades = papers[..count].iter().map(|paper| (paper, UserId::new(&class.ada)));
        late_terms::require_graded_retakes_paid(&class.world.store, class.course_id(), grades).is_ok()
    };
    assert_eq!([is_paid(1), is_paid(2)], [true, false]);
}

#[test]
fn starting_quiz_retake_spends_retake_allowance() {
    let mut exam = Exam::new();
    exam.class.set_allowance("retakes", 1).unwrap();
    exam.change_assignment(|settings| settings.retake = Some(retake()));
    exam.start("ada").unwrap();
    assert_eq!(left(&exam.class, "ada"), [0]);
}

#[test]
fn invalid_late_settings_are_refused() {
    let mut class = Class::new();
    for (options, cause) in [
        (&[("steps", "deduct=101")][..], "at most 100%"),
        (&[("steps", "deduct=1; deduct=2")], "must begin later"),
        (&[("closes", "400d")], "at most 366 days"),
        (&[("allowance", "tokens")], "no allowance `tokens`"),
        (&[("allowance", "none"), ("when-empty", "refuse")], "has no allowance"),
    ] {
        let policy = Some(v1::GradingPolicy { late_rule: Some(rule(options)), ..Default::default() });
        let request = v1::UpdateGradingPolicyRequest { policy, ..cs101() };
        let error = class.world.expect_refusal("ines", Body::UpdateGradingPolicy(request)).message;
        assert!(error.contains(cause), "{error}");
    }
    let days_off = Some(v1::DaysOff { holidays: vec!["2026-02-30".into()], weekend: vec![] });
    assert_eq!(class.change_policy(|policy| policy.days_off = days_off).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(class.set_allowance(LATE_DAYS, 1).unwrap_err(), "INVALID_ARGUMENT");
}

#[test]
fn allowance_in_use_cannot_be_removed() {
    let mut class = Class::new();
    class.set_allowance("retakes", 2).unwrap();
    class.assignment("redo", 10, |settings| settings.retake = Some(retake()));
    assert_eq!(class.change_policy(|policy| policy.allowances.clear()).unwrap_err(), "WRONG_STATE");
}

/// `policy set --late-percent` changes only the simple `late` field, so the server must update `late_rule` to match.
#[test]
fn changing_simple_policy_updates_late_rule() {
    let mut class = Class::new();
    let hourly = rule(&[("steps", "deduct=1,every=1h"), ("closes", "2d")]);
    let policy = class.change_policy(|policy| policy.late_rule = Some(hourly.clone())).unwrap();
    assert_eq!(policy.late, late_rule::simple_policy(&hourly.steps));
    let policy = class.change_policy(|policy| policy.late.as_mut().unwrap().deduct = 200).unwrap();
    assert_eq!(policy.late_rule, Some(rule(&[("steps", "deduct=2,every=1h"), ("closes", "2d")])));

    let capped = Some(rule(&[("steps", "cap=40")]));
    class.change_policy(|policy| policy.late_rule.clone_from(&capped)).unwrap();
    let policy = class.change_policy(|policy| policy.late_days = 1).unwrap();
    assert_eq!((policy.late, policy.late_rule), (None, capped));
}

#[test]
fn only_instructors_can_set_late_rules() {
    let mut class = Class::with_hw1();
    let mut set_rule = |who: &str| class.by(who).update_assignment("hw1", |it| it.late_rule = Some(rule(&[])));
    assert!(set_rule("tom").is_err());
    set_rule("ines").unwrap();
}

/// Each student has four late days. They may spend at most two on any one assignment, and none on the assignment
/// `report`.
#[test]
fn late_days_can_be_limited_per_assignment() {
    let mut class = Class::new();
    let steps = ("steps", "deduct=25,every=1d");
    let capped = rule(&[steps, ("max-units", "2")]);
    class.change_policy(|policy| (policy.late_days, policy.late_rule) = (4, Some(capped))).unwrap();
    class.assignment("hw1", 100, |_| {});
    class.assignment("report", 100, |settings| settings.late_rule = Some(rule(&[steps, ("allowance", "none")])));
    class.world.now_ms += 2 * HOUR_MS;
    assert!(is_accepted(&mut class, "report"));
    class.world.now_ms += 2 * DAY_MS;
    assert!(is_accepted(&mut class, "hw1"));
    assert_eq!(["hw1", "report"].map(|slug| grade(&mut class, slug, 1, 100)), [Ok(75), Ok(75)]);
    assert_eq!(left(&class, "ada"), [2]);
}

#[test]
fn added_late_days_reduce_existing_deduction() {
    let mut class = Class::new();
    class.change_policy(|policy| policy.late_rule = Some(rule(&[("steps", "deduct=25,every=1d")]))).unwrap();
    class.assignment("hw1", 100, |settings| settings.post_manually = false);
    class.world.now_ms += HOUR_MS + DAY_MS + HOUR_MS / 2;
    assert!(is_accepted(&mut class, "hw1"));
    assert_eq!(grade(&mut class, "hw1", 1, 100), Ok(50), "24.5 hours are two days");
    give(&mut class, "ines", LATE_DAYS, 1).unwrap();
    class.advance(0);
    assert_eq!(class.seen_by("ada", "hw1").mine.unwrap().score, Some(75 * POINT));
}

#[test]
fn late_rule_decides_whether_teammates_are_penalised_together() {
    for (team, expected) in [("each", [10, 8]), ("all", [8, 8])] {
        let mut class = Class::new();
        let rule = rule(&[("steps", "deduct=20,every=1d"), ("team", team), ("latest-counts", "true")]);
        class.change_policy(|policy| policy.late_rule = Some(rule)).unwrap();
        class.team_up();
        class.submit_as_team("lab");
        give(&mut class, "ines", LATE_DAYS, 1).unwrap();
        class.world.now_ms += 2 * HOUR_MS;
        assert!(is_accepted(&mut class, "lab"));
        grade(&mut class, "lab", 2, 10).unwrap();
        let scores =
            |class: &Class| ["ada", "bob"].map(|who| class.seen_by(who, "lab").mine.unwrap().score.unwrap() / POINT);
        assert_eq!(scores(&class), expected, "{team}");

        let request = v1::GiveUnitsRequest { user: "bob".into(), allowance: LATE_DAYS.into(), units: 1, ..cs101() };
        class.send("ines", request).unwrap();
        class.advance(0);
        assert_eq!(scores(&class), [10, 10], "{team}");
    }
}

#[test]
fn lateness_and_retakes_share_an_allowance() {
    let mut class = Class::new();
    class.set_allowance("retakes", 2).unwrap();
    let paid = rule(&[("steps", "deduct=10,every=1d"), ("allowance", "retakes")]);
    class.assignment("hw1", 100, |settings| settings.late_rule = Some(paid));
    class.assignment("redo", 10, |settings| settings.retake = Some(retake()));
    assert!(is_accepted(&mut class, "redo"));
    class.world.now_ms += 30 * HOUR_MS;
    assert!(is_accepted(&mut class, "hw1"));
    assert_eq!(grade(&mut class, "hw1", 1, 100), Ok(90));
    assert_eq!(left(&class, "ada"), [0]);
}
