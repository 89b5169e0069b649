use lectern_proto::POINT;
use lectern_proto::v1::{self, EnrollmentState, RegradeState, ThreadState};

use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on, sample};
use crate::records::{dates, grade};

/// Returns a class in which tom has given ada and bob 7 points each for hw1. The grades are posted.
fn class() -> Class {
    let mut class = Class::with_hw1();
    for user in ["ada", "bob"] {
        set_grade(&mut class, "tom", user, 7, 0);
    }
    post(&mut class, false);
    class
}

fn set_grade(class: &mut Class, who: &str, user: &str, points: i64, base_revision: u64) {
    let request =
        v1::SetGradeRequest { feedback: "See line 3.".into(), base_revision, ..sample::score("hw1", user, 0, points) };
    class.send(who, request).unwrap();
}

fn post(class: &mut Class, hide: bool) {
    class.send("ines", v1::PostGradesRequest { hide, ..on("hw1") }).unwrap();
}

fn ask_for_regrade(class: &mut Class, who: &str, criterion: &str) -> RunResult<v1::Thread> {
    let request =
        v1::RequestRegradeRequest { criterion: criterion.into(), body: "Line 3 is right.".into(), ..on("hw1") };
    Ok(class.send(who, request)?.thread.unwrap())
}

fn decide(class: &mut Class, who: &str, score: Option<i64>) -> RunResult<v1::Regrade> {
    decide_with(class, who, score.is_some(), score, 1)
}

fn decide_with(
    class: &mut Class,
    who: &str,
    grant: bool,
    score: Option<i64>,
    grade_revision: u64,
) -> RunResult<v1::Regrade> {
    let request = v1::DecideRegradeRequest {
        number: 1,
        grant,
        body: "I looked again.".into(),
        score: score.map(|score| score * POINT),
        grade_revision,
        ..cs101()
    };
    Ok(class.send(who, request)?.thread.unwrap().regrade.unwrap())
}

fn route(class: &mut Class, who: &str, to: &str) -> RunResult<v1::Regrade> {
    let response = class.send(who, v1::RouteRegradeRequest { number: 1, user: to.into(), ..cs101() })?;
    Ok(response.thread.unwrap().regrade.unwrap())
}

/// Returns how many open requests the user sees, and how many of those are assigned to the user. Asserts that the home
/// screen and the list of requests show the same counts.
fn open_counts(class: &Class, who: &str) -> (u32, u32) {
    let home = class.view_of(who).home().unwrap();
    let listed = class.ask(who, &v1::ListRegradesRequest { mine: true, ..cs101() }).unwrap();
    let course = &home.courses[0];
    assert_eq!((listed.open, listed.mine), (course.open_regrades, course.my_regrades));
    assert_eq!(listed.regrades.len(), listed.mine as usize);
    (listed.open, listed.mine)
}

/// Returns the user's number of unread thread messages. Grade notifications don't count.
fn unread(class: &Class, who: &str) -> u32 {
    let home = class.view_of(who).home().unwrap();
    home.unread.iter().filter(|item| item.thread_number > 0).map(|item| item.count).sum()
}

fn regrade_seen_by(class: &Class, who: &str) -> v1::Regrade {
    class.view_of(who).thread(1).unwrap().thread.unwrap().regrade.unwrap()
}

#[test]
fn grader_receives_a_request_and_grants_it() {
    let mut class = class();
    let asked = ask_for_regrade(&mut class, "ada", "").unwrap();
    assert_eq!((&*asked.title, asked.regrade.as_ref().unwrap().routed_to.as_ref()), ("Regrade of hw1", None));
    assert_eq!((open_counts(&class, "tom"), open_counts(&class, "ines")), ((1, 1), (1, 0)));
    assert_eq!(unread(&class, "tom"), 1);
    let decided = decide(&mut class, "tom", Some(9)).unwrap();
    assert_eq!((decided.state(), decided.outcome()), (RegradeState::Resolved, RegradeOutcome::Granted));
    let ada = regrade_seen_by(&class, "ada");
    assert_eq!((ada.score_before, ada.score_after), (Some(7 * POINT), Some(9 * POINT)));
    assert_eq!(ada.decided_by.unwrap().username, "tom");
    assert_eq!(open_counts(&class, "tom"), (0, 0));
    let grade = class.stored_grade("hw1", "ada").unwrap();
    assert_eq!((grade.entered_score, &*grade.feedback), (9 * POINT, "See line 3."), "the feedback stays");
    assert_eq!(decide(&mut class, "tom", None).unwrap_err(), "WRONG_STATE", "a decision is final");
}

#[test]
fn every_reply_and_decision_causes_a_notification() {
    let mut class = class();
    ask_for_regrade(&mut class, "ada", "").unwrap();
    assert_eq!((unread(&class, "ada"), unread(&class, "tom"), unread(&class, "ines")), (0, 1, 1));
    class.by("tom").reply(1, "Which line?").unwrap();
    assert_eq!(unread(&class, "ada"), 1);
    class.by("ada").reply(1, "The third.").unwrap();
    assert_eq!(unread(&class, "tom"), 1);
    decide(&mut class, "tom", None).unwrap();
    assert_eq!(unread(&class, "ada"), 1, "ada is notified of the decision");
    class.by("ada").reply(1, "Thank you.").unwrap();
    assert_eq!(unread(&class, "tom"), 1, "replies still notify after the decision");
    assert_eq!(regrade_seen_by(&class, "ada").outcome(), RegradeOutcome::Denied, "which stands");
}

#[test]
fn instructors_get_request_when_grader_leaves() {
    let mut class = class();
    ask_for_regrade(&mut class, "bob", "").unwrap();
    assert_eq!(decide(&mut class, "tom", None).map(|it| it.outcome()), Ok(RegradeOutcome::Denied));
    ask_for_regrade(&mut class, "ada", "").unwrap();
    assert_eq!(open_counts(&class, "ines"), (1, 0));
    class.by("ines").set_enrollment_state("tom", EnrollmentState::Inactive).unwrap();
    assert_eq!(open_counts(&class, "ines"), (1, 1));
}

#[test]
fn request_is_assigned_to_original_grader_after_curve() {
    let mut class = class();
    class.curve("hw1", 1);
    ask_for_regrade(&mut class, "ada", "").unwrap();
    assert_eq!((open_counts(&class, "tom"), open_counts(&class, "ines")), ((1, 1), (1, 0)));
}

#[test]
fn only_assignee_or_instructor_can_reassign() {
    let mut class = class();
    ask_for_regrade(&mut class, "ada", "").unwrap();
    assert_eq!(route(&mut class, "tom", "bob").unwrap_err(), "NOT_FOUND", "bob is not a grader");
    assert_eq!(route(&mut class, "tom", "ines").unwrap().routed_to.unwrap().username, "ines");
    assert_eq!((open_counts(&class, "tom"), open_counts(&class, "ines")), ((1, 0), (1, 1)));
    assert_eq!(route(&mut class, "tom", "tom").unwrap_err(), "WRONG_ROLE", "the request is no longer assigned to tom");
    assert_eq!(decide(&mut class, "tom", None).unwrap_err(), "WRONG_ROLE");
    assert_eq!(route(&mut class, "ines", "").unwrap().routed_to, None);
    assert_eq!(open_counts(&class, "ines"), (1, 1));
}

/// A request needs a posted grade, must not duplicate an active request, and must arrive before the regrade deadline.
#[test]
fn rejects_request_if_duplicate_or_late_or_grade_is_unposted() {
    let mut class = class();
    ask_for_regrade(&mut class, "ada", "").unwrap();
    assert_eq!(ask_for_regrade(&mut class, "ada", "").unwrap_err(), "WRONG_STATE", "one request is open already");
    ask_for_regrade(&mut class, "ada", "Proof").unwrap();
    post(&mut class, true);
    assert_eq!(ask_for_regrade(&mut class, "bob", "").unwrap_err(), "WRONG_STATE", "bob has no posted grade");
    post(&mut class, false);
    for (who, reason) in [("tom", "WRONG_ROLE"), ("eve", "NOT_FOUND")] {
        assert_eq!(ask_for_regrade(&mut class, who, "").unwrap_err(), reason);
    }
    let until = class.world.now_ms;
    class.change_settings("hw1", |settings| settings.regrades_until_ms = Some(until));
    assert!(ask_for_regrade(&mut class, "bob", "").is_ok());
    class.world.now_ms += HOUR_MS;
    assert_eq!(ask_for_regrade(&mut class, "bob", "Style").unwrap_err(), "WRONG_STATE", "too late");
}

#[test]
fn outage_extends_regrade_deadline() {
    let mut class = class();
    let until = class.world.now_ms + HOUR_MS;
    class.change_settings("hw1", |settings| settings.regrades_until_ms = Some(until));
    class.world.now_ms = until + HOUR_MS;
    class.end_outage(2 * HOUR_MS);
    assert!(ask_for_regrade(&mut class, "ada", "").is_ok());
    class.world.now_ms += dates::OUTAGE_CREDIT_MS + 1;
    assert_eq!(ask_for_regrade(&mut class, "bob", "").unwrap_err(), "WRONG_STATE", "too late");
}

#[test]
fn granting_requires_new_score_and_current_revision() {
    let mut class = class();
    ask_for_regrade(&mut class, "ada", "").unwrap();
    assert_eq!(decide_with(&mut class, "tom", true, None, 0).unwrap_err(), "INVALID_ARGUMENT", "nothing changed");
    assert_eq!(decide_with(&mut class, "tom", false, Some(9), 1).unwrap_err(), "INVALID_ARGUMENT");
    set_grade(&mut class, "ines", "ada", 8, 1);
    assert_eq!(decide_with(&mut class, "tom", true, Some(9), 1).unwrap_err(), "STALE_REVISION");
    assert_eq!(open_counts(&class, "tom"), (1, 1), "the request is still open");
    let granted = decide_with(&mut class, "tom", true, None, 0).unwrap();
    assert_eq!((granted.score_before, granted.score_after), (Some(7 * POINT), Some(8 * POINT)));
}

#[test]
fn granted_score_gets_no_second_late_deduction() {
    for (days, floor, before) in [(3, 0, 6), (3, 8_000, 8), (30, 5_000, 5)] {
        let mut class = Class::with_hw1();
        let late = v1::LatePolicy { deduct: 1_000, interval: v1::LateInterval::Day.into(), floor };
        class.set_policy(v1::GradingPolicy { late: Some(late), ..Default::default() }).unwrap();
        class.world.now_ms += (24 * days + 1) * HOUR_MS;
        class.submit("ada", "hw1", "late", "").unwrap();
        class.by("tom").grade_attempt("hw1", "ada", 1, 9).unwrap();
        post(&mut class, false);
        ask_for_regrade(&mut class, "ada", "").unwrap();
        let granted = decide(&mut class, "tom", Some(before + 1)).unwrap();
        let scores = (granted.score_before, granted.score_after);
        assert_eq!(scores, (Some(before * POINT), Some((before + 1) * POINT)));
    }
}

/// Also checks that students can't list each other's requests.
#[test]
fn student_can_withdraw_own_request() {
    let mut class = class();
    ask_for_regrade(&mut class, "ada", "").unwrap();
    let list = v1::ListRegradesRequest { ..cs101() };
    let listed = |class: &Class, who: &str| class.ask(who, &list).unwrap();
    assert_eq!(listed(&class, "ada").regrades.len(), 1);
    assert_eq!(listed(&class, "bob"), v1::ListRegradesResponse::default());
    let resolve = |state: ThreadState| v1::SetThreadStateRequest { number: 1, state: state.into(), ..cs101() };
    let set = |class: &mut Class, who: &str, state| class.send(who, resolve(state)).map(|_| ());
    assert_eq!(set(&mut class, "tom", ThreadState::Resolved).unwrap_err(), "WRONG_ROLE", "a grader must decide");
    set(&mut class, "ada", ThreadState::Resolved).unwrap();
    assert_eq!(regrade_seen_by(&class, "ada").outcome(), RegradeOutcome::Withdrawn);
    assert_eq!(open_counts(&class, "tom"), (0, 0));
    assert_eq!(set(&mut class, "ada", ThreadState::Open).unwrap_err(), "WRONG_STATE");
}

#[test]
fn scores_in_request_are_hidden_when_grade_is_hidden() {
    let mut class = class();
    ask_for_regrade(&mut class, "ada", "").unwrap();
    decide(&mut class, "tom", Some(9)).unwrap();
    post(&mut class, true);
    let ada = regrade_seen_by(&class, "ada");
    assert_eq!((ada.score_before, ada.score_after), (None, None));
    assert_eq!(regrade_seen_by(&class, "tom").score_after, Some(9 * POINT));
}

/// Returns a class in which ada and bob submitted as a team and got 7 points from tom. Carl isn't on the team.
fn class_with_team() -> Class {
    let mut class = Class::with_team_work("hw1");
    class.add_student("carl");
    class.by("tom").grade_attempt("hw1", "ada", 1, 7).unwrap();
    class
}

fn points_of(class: &Class, user: &str) -> i64 {
    grade::score(&class.stored_grade("hw1", user).unwrap()) / POINT
}

#[test]
fn regrade_applies_to_whole_team() {
    let mut class = class_with_team();
    let asked = ask_for_regrade(&mut class, "bob", "").unwrap().regrade.unwrap();
    assert_eq!(asked.team.into_iter().map(|person| person.username).collect::<Vec<_>>(), ["ada"]);
    assert_eq!((unread(&class, "ada"), unread(&class, "carl")), (1, 0), "only the teammate is notified");
    assert_eq!(class.view_of("carl").thread(1).unwrap_err(), "NOT_FOUND");
    assert_eq!(ask_for_regrade(&mut class, "ada", "").unwrap_err(), "WRONG_STATE", "her team has asked already");
    class.by("ada").reply(1, "Line 4, too.").unwrap();
    let withdraw = v1::SetThreadStateRequest { number: 1, state: ThreadState::Resolved.into(), ..cs101() };
    let withdrawn = class.send("ada", withdraw);
    assert_eq!(withdrawn.unwrap_err(), "WRONG_ROLE", "only the requester can withdraw");
    decide(&mut class, "tom", Some(9)).unwrap();
    for who in ["ada", "bob"] {
        let regrade = regrade_seen_by(&class, who);
        assert_eq!((regrade.score_before, regrade.score_after), (Some(7 * POINT), Some(9 * POINT)), "{who}");
        assert_eq!(points_of(&class, who), 9, "{who}");
    }
}

#[test]
fn assignee_must_see_whole_team() {
    let mut class = class_with_team();
    ask_for_regrade(&mut class, "ada", "").unwrap();
    assert_eq!((open_counts(&class, "tom"), open_counts(&class, "ines")), ((1, 1), (1, 0)));
    class.put_in_toms_section("ada", "A");
    assert_eq!((open_counts(&class, "tom"), open_counts(&class, "ines")), ((1, 0), (1, 1)));
    assert_eq!(decide(&mut class, "tom", Some(9)).unwrap_err(), "WRONG_ROLE", "bob would keep his 7 points");
    assert_eq!(route(&mut class, "ines", "tom").unwrap_err(), "NOT_FOUND");
    decide(&mut class, "ines", Some(9)).unwrap();
    assert_eq!((points_of(&class, "ada"), points_of(&class, "bob")), (9, 9));
}

#[test]
fn individual_grade_is_regraded_without_team() {
    let mut class = class_with_team();
    let own = v1::SetGradeRequest { base_revision: 1, only_this_student: true, ..sample::score("hw1", "bob", 1, 5) };
    class.send("tom", own).unwrap();
    assert_eq!(ask_for_regrade(&mut class, "bob", "").unwrap().regrade.unwrap().team, []);
    assert_eq!(unread(&class, "ada"), 0);
    decide_with(&mut class, "tom", true, Some(6), 2).unwrap();
    assert_eq!((points_of(&class, "ada"), points_of(&class, "bob")), (7, 6));
    assert_eq!(ask_for_regrade(&mut class, "ada", "").unwrap().regrade.unwrap().team, [], "ada's request excludes bob");
}
