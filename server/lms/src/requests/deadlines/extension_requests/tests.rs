use lectern_grading::calendar::DAY_MS;
use lectern_proto::v1::NotificationKind;
use lectern_proto::v1::TimeRequestState::{Declined, Granted, Pending, Withdrawn};

use super::*;
use crate::fixture::late::rule;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};

fn ask(class: &mut Class, who: &str, slug: &str, hours: u32, reason: &str) -> RunResult<v1::TimeRequest> {
    let request = v1::RequestTimeRequest { seconds: hours * 3_600, reason: reason.into(), ..on(slug) };
    class.send(who, request).map(|it| it.request.unwrap())
}

fn decision(grant: bool) -> v1::DecideTimeRequestRequest {
    v1::DecideTimeRequestRequest { user: "ada".into(), grant, ..on("hw1") }
}

fn decide(class: &mut Class, who: &str, request: v1::DecideTimeRequestRequest) -> RunResult<TimeRequestState> {
    Ok(class.send(who, request)?.request.unwrap().state())
}

fn postpone(class: &mut Class, slugs: &[&str], days: u32) -> RunResult<v1::PostponeDatesResponse> {
    let request = v1::PostponeDatesRequest {
        assignments: slugs.iter().map(|slug| (*slug).into()).collect(),
        user: "ada".into(),
        seconds: days * DAY_SECONDS,
        ..cs101()
    };
    class.send("ines", request)
}

fn count(class: &Class, who: &str) -> RunResult<usize> {
    class.ask(who, &v1::ListTimeRequestsRequest { ..cs101() }).map(|page| page.requests.len())
}

fn due_ms(class: &Class, who: &str) -> i64 {
    class.seen_by(who, "hw1").mine.unwrap().due_at_ms.unwrap()
}

fn class_with(options: &[(&str, &str)]) -> Class {
    let mut class = Class::new();
    class.set_allowance("permits", 1).unwrap();
    class.assignment("hw1", 10, |settings| settings.late_rule = Some(rule(options)));
    class
}

#[test]
fn instructor_can_grant_extension_request() {
    let mut class = class_with(&[]);
    let due = due_ms(&class, "ada");
    assert_eq!(ask(&mut class, "ada", "hw1", 48, " ").unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(ask(&mut class, "ada", "hw1", 48, "flu").unwrap().state(), Pending);
    assert_eq!(due_ms(&class, "ada"), due);
    assert!(class.view_of("ines").has_notification(NotificationKind::TimeRequested));

    // The decision can come after the deadline.
    class.world.now_ms += 5 * HOUR_MS;
    assert!(decide(&mut class, "tom", decision(true)).is_err());
    let shorter = v1::DecideTimeRequestRequest { seconds: DAY_SECONDS, ..decision(true) };
    assert_eq!(decide(&mut class, "ines", shorter), Ok(Granted));
    assert_eq!([due_ms(&class, "ada"), due_ms(&class, "bob")], [due + DAY_MS, due]);
    assert!(class.view_of("ada").has_notification(NotificationKind::Dates));
    assert!(!class.view_of("ines").has_notification(NotificationKind::TimeRequested));
    assert_eq!(decide(&mut class, "ines", decision(true)).unwrap_err(), "NOT_FOUND");
}

#[test]
fn student_is_notified_of_declined_request() {
    let mut class = class_with(&[]);
    ask(&mut class, "ada", "hw1", 48, "holiday").unwrap();
    assert_eq!(decide(&mut class, "ines", decision(false)), Ok(Declined));
    assert!(class.view_of("ada").has_notification(NotificationKind::TimeDeclined));
    assert_eq!(class.seen_by("ada", "hw1").late_terms.unwrap().request.unwrap().state(), Declined);
}

#[test]
fn decision_on_outdated_request_is_refused() {
    let mut class = class_with(&[]);
    let seen = ask(&mut class, "ada", "hw1", 1, "flu").unwrap();
    class.world.now_ms += 1;
    ask(&mut class, "ada", "hw1", 500, "flu").unwrap();
    let stale = v1::DecideTimeRequestRequest { requested_at_ms: Some(seen.requested_at_ms), ..decision(true) };
    assert_eq!(decide(&mut class, "ines", stale).unwrap_err(), "STALE_REVISION");
    assert_eq!(ask(&mut class, "ada", "hw1", 0, "").unwrap().state(), Withdrawn);
    assert!(decide(&mut class, "ines", decision(true)).is_err());
}

#[test]
fn extension_requests_are_hidden_from_classmates_and_tas() {
    let mut class = class_with(&[]);
    ask(&mut class, "ada", "hw1", 48, "flu").unwrap();
    assert_eq!(["ada", "bob", "ines"].map(|who| count(&class, who)), [Ok(1), Ok(0), Ok(1)]);
    assert!(count(&class, "tom").is_err());
}

#[test]
fn erasing_user_deletes_their_extension_requests() {
    let mut class = class_with(&[]);
    for who in ["ada", "bob"] {
        ask(&mut class, who, "hw1", 48, "flu").unwrap();
    }
    class.erase_with_work("ada");
    class.advance(0);
    assert_eq!([Table::TimeRequests, Table::PendingTimeRequests].map(|table| class.world.store.len(table)), [1, 1]);
}

#[test]
fn repeated_automatic_extensions_cannot_exceed_limit() {
    let mut class = class_with(&[("auto-extend", "24h")]);
    let due = due_ms(&class, "ada");
    let states = [12, 12, 1].map(|hours| ask(&mut class, "ada", "hw1", hours, "busy").unwrap().state());
    assert_eq!(states, [Granted, Granted, Pending]);
    assert_eq!(due_ms(&class, "ada"), due + DAY_MS);
}

#[test]
fn request_stays_pending_if_allowance_is_insufficient() {
    let mut class = class_with(&[("auto-extend", "7d"), ("auto-allowance", "permits")]);
    assert_eq!(ask(&mut class, "ada", "hw1", 48, "").unwrap().paid.unwrap().units, 1);
    assert_eq!(ask(&mut class, "ada", "hw1", 1, "again").unwrap().state(), Pending);

    let mut class = class_with(&[("auto-extend", "7d"), ("auto-allowance", "permits"), ("auto-cost", "day")]);
    assert_eq!(ask(&mut class, "ada", "hw1", 25, "two days").unwrap().state(), Pending);
}

#[test]
fn refuses_disabled_excessive_or_late_requests() {
    let mut class = class_with(&[("requests", "false")]);
    assert_eq!(ask(&mut class, "ada", "hw1", 1, "flu").unwrap_err(), "WRONG_STATE");
    class.assignment("hw2", 10, |_| {});
    assert_eq!(ask(&mut class, "ada", "hw2", 9_000, "flu").unwrap_err(), "INVALID_ARGUMENT");
    class.world.now_ms += 2 * HOUR_MS;
    assert_eq!(ask(&mut class, "ada", "hw2", 24, "flu").unwrap_err(), "WRONG_STATE");
}

#[test]
fn postponing_moves_due_and_closing_dates() {
    let mut class = class_with(&[("closes", "2d")]);
    let due = due_ms(&class, "ada");
    class.assignment("hw2", 10, |settings| settings.lock_at_ms = Some(due + HOUR_MS));
    postpone(&mut class, &["hw1", "hw2", "hw1"], 7).unwrap();
    postpone(&mut class, &["hw2"], 1).unwrap();
    let dates = |slug| {
        let mine = class.seen_by("ada", slug).mine.unwrap();
        (mine.due_at_ms.unwrap() - due, mine.lock_at_ms.unwrap() - due)
    };
    assert_eq!([dates("hw1"), dates("hw2")], [(7 * DAY_MS, 9 * DAY_MS), (8 * DAY_MS, 8 * DAY_MS + HOUR_MS)]);
}

#[test]
fn postponing_is_all_or_nothing() {
    let mut class = class_with(&[]);
    let due = due_ms(&class, "ada");
    class.assignment("essay", 10, |settings| settings.due_at_ms = None);
    assert_eq!(postpone(&mut class, &["hw1", "essay"], 7).unwrap_err(), "WRONG_STATE");
    assert_eq!(due_ms(&class, "ada"), due);
}

/// Otherwise a team could take turns, and get each member's units.
#[test]
fn every_member_pays_for_automatic_extension() {
    let mut class = Class::new();
    class.set_allowance("tokens", 1).unwrap();
    let late_rule = Some(rule(&[("auto-extend", "24h"), ("auto-allowance", "tokens")]));
    class.change_policy(|policy| policy.late_rule = late_rule).unwrap();
    class.team_up();
    for (who, slug, expected) in [("ada", "lab1", Granted), ("bob", "lab2", Pending)] {
        class.submit_as_team(slug);
        assert_eq!(ask(&mut class, who, slug, 24, "busy").unwrap().state(), expected);
    }
}
