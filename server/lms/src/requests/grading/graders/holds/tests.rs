use super::*;
use crate::fixture::{Class, RunResult, on};

fn hold(class: &mut Class, who: &str, user: &str) -> RunResult<Vec<String>> {
    class.send(who, v1::HoldGradingRequest { user: user.into(), ..on("hw1") }).map(|it| describe(it.holds))
}

fn describe(holds: Vec<v1::GradingHold>) -> Vec<String> {
    let name = |person: Option<v1::PersonRef>| person.unwrap().username;
    holds.into_iter().map(|hold| format!("{} reads {}", name(hold.grader), name(hold.student))).collect()
}

fn list_holds(class: &Class, who: &str) -> RunResult<Vec<String>> {
    class.ask(who, &v1::ListGradingHoldsRequest { ..on("hw1") }).map(|it| describe(it.holds))
}

#[test]
fn hold_is_visible_until_replaced_or_released() {
    let mut class = Class::with_hw1();
    assert_eq!(hold(&mut class, "tom", "ada").unwrap(), Vec::<String>::new());
    let event = &class.world.events[0];
    assert_eq!((event.kind, &event.audience), (EventKind::GradingHold, &Audience::Staff));
    assert_eq!(hold(&mut class, "ines", "ada").unwrap(), ["tom reads ada"]);
    hold(&mut class, "tom", "bob").unwrap();
    assert_eq!(list_holds(&class, "ines").unwrap().len(), 2);
    hold(&mut class, "ines", "").unwrap();
    assert_eq!(list_holds(&class, "ines").unwrap(), ["tom reads bob"]);
}

#[test]
fn hold_expires_unless_renewed() {
    let mut class = Class::with_hw1();
    hold(&mut class, "tom", "ada").unwrap();
    class.world.now_ms += HOLD_MS - 1;
    assert_eq!(list_holds(&class, "tom").unwrap(), ["tom reads ada"]);
    class.world.now_ms += 1;
    assert!(list_holds(&class, "tom").unwrap().is_empty());
}

#[test]
fn students_cannot_create_or_list_holds() {
    let mut class = Class::with_hw1();
    assert_eq!(hold(&mut class, "ada", "bob").unwrap_err(), "WRONG_ROLE");
    assert_eq!(list_holds(&class, "ada").unwrap_err(), "WRONG_ROLE");
}
