//! Tests the checkers for append-only lists and idempotency keys with hand-written histories.

use lectern_tests::chaos::check::Nanos;
use lectern_tests::chaos::check::key::{self, KeyAnswer, KeyCall, KeyHistory};
use lectern_tests::chaos::check::list::{self, Add, ListHistory, ListRead};

fn add(call: Nanos, end: Nanos, value: u64, position: u64) -> Add {
    Add { client: 1, node: 1, value, call, end: Some((end, position)) }
}

fn unanswered_add(call: Nanos, value: u64) -> Add {
    Add { client: 1, node: 1, value, call, end: None }
}

fn read(call: Nanos, end: Nanos, values: &[u64]) -> ListRead {
    ListRead { client: 2, node: 2, call, end, values: values.to_vec() }
}

fn list_violations(adds: Vec<Add>, reads: Vec<ListRead>) -> String {
    let findings = list::check_list("a list", &ListHistory { adds, reads, ..ListHistory::default() });
    findings.iter().map(|finding| finding.message.clone()).collect::<Vec<_>>().join("; ")
}

#[test]
fn accepts_valid_list_history() {
    let adds = vec![add(0, 10, 1, 1), add(5, 15, 2, 2), unanswered_add(20, 3), unanswered_add(20, 4)];
    let reads = vec![read(0, 2, &[]), read(12, 14, &[1]), read(20, 30, &[1, 2, 4]), read(99, 100, &[1, 2, 4])];
    assert_eq!(list_violations(adds, reads), "");
}

#[test]
fn lost_append_is_a_violation() {
    let found = list_violations(vec![add(0, 10, 1, 1), add(20, 30, 2, 2)], vec![read(40, 50, &[1])]);
    assert!(found.contains("asked after the other was answered"), "{found}");
    let found = list_violations(vec![add(0, 10, 1, 1), add(20, 30, 2, 2)], vec![read(40, 50, &[2])]);
    assert!(found.contains("acknowledged at 1, where another one is"), "{found}");
}

#[test]
fn stale_list_read_is_a_violation() {
    let adds = || vec![add(0, 10, 1, 1), add(20, 30, 2, 2)];
    let found = list_violations(adds(), vec![read(40, 50, &[1, 2]), read(60, 70, &[1])]);
    assert!(found.contains("asked after the other was answered"), "{found}");
    assert_eq!(list_violations(adds(), vec![read(40, 50, &[1, 2]), read(25, 70, &[1])]), "");
}

#[test]
fn rejects_duplicate_or_unknown_values() {
    let found = list_violations(vec![add(0, 10, 1, 1)], vec![read(20, 30, &[1, 1])]);
    assert!(found.contains("1 is there twice, at 1 and 2"), "{found}");
    let found = list_violations(vec![add(0, 10, 1, 1)], vec![read(20, 30, &[1, 7])]);
    assert!(found.contains("7 is there and was never"), "{found}");
    let found = list_violations(vec![add(0, 10, 1, 1), unanswered_add(50, 7)], vec![read(20, 30, &[1, 7])]);
    assert!(found.contains("asked after the other was answered"), "a value was read before it was appended: {found}");
}

#[test]
fn reads_must_agree_on_order() {
    let adds = vec![unanswered_add(0, 1), unanswered_add(0, 2)];
    let found = list_violations(adds, vec![read(10, 20, &[1, 2]), read(30, 40, &[2, 1])]);
    assert!(found.contains("two readings of one growing list differ"), "{found}");
}

#[test]
fn appends_must_follow_real_time_order() {
    let found = list_violations(vec![add(0, 10, 1, 2), add(20, 30, 2, 1)], vec![read(40, 50, &[2, 1])]);
    assert!(found.contains("asked after the other was answered"), "{found}");
}

#[test]
fn rejects_append_at_position_zero() {
    let found = list_violations(vec![add(0, 10, 1, 0)], vec![read(20, 30, &[1])]);
    assert!(found.contains("1 was acknowledged at 0, and places are counted from 1"), "{found}");
    assert!(
        list_violations(vec![add(0, 10, 1, 0)], Vec::new()).contains("acknowledged at 0"),
        "the violation is found without any reads"
    );
}

fn done(value: u64, position: u64) -> KeyAnswer {
    KeyAnswer::Done { value, place: position, answer: format!("{value} at {position}").into_bytes() }
}

fn call(value: u64, call: Nanos, end: Option<(Nanos, KeyAnswer)>) -> KeyCall {
    KeyCall { client: 1, node: 1, value, call, end }
}

fn key_violation(calls: Vec<KeyCall>) -> String {
    key::check_key("a key", &KeyHistory { calls }).map_or_default(|finding| finding.message)
}

#[test]
fn accepts_repeated_request_that_took_effect_once() {
    assert_eq!(
        key_violation(vec![call(1, 0, None), call(1, 5, Some((9, done(1, 4)))), call(1, 50, Some((60, done(1, 4))))]),
        ""
    );
    assert_eq!(key_violation(vec![call(1, 0, Some((9, done(1, 4)))), call(2, 20, Some((30, KeyAnswer::Taken)))]), "");
    assert_eq!(key_violation(vec![call(1, 0, None), call(2, 2, Some((9, KeyAnswer::Taken)))]), "");
}

#[test]
fn rejects_inconsistent_responses_for_key() {
    let found = key_violation(vec![call(1, 0, Some((9, done(1, 4)))), call(1, 10, Some((19, done(1, 5))))]);
    assert!(found.contains("answered differently"), "{found}");
    let found = key_violation(vec![call(1, 0, Some((9, done(1, 4)))), call(2, 10, Some((19, done(2, 5))))]);
    assert!(found.contains("two requests had an effect"), "{found}");
    let found = key_violation(vec![call(1, 0, Some((9, done(2, 4))))]);
    assert!(found.contains("what it did not ask for"), "{found}");
}

#[test]
fn detects_false_key_reused_error() {
    let found = key_violation(vec![call(1, 0, Some((9, KeyAnswer::Taken)))]);
    assert!(found.contains("before anybody else"), "{found}");
    let found = key_violation(vec![call(1, 0, Some((9, KeyAnswer::Taken))), call(2, 20, Some((30, done(2, 1))))]);
    assert!(found.contains("before anybody else"), "{found}");
    let found = key_violation(vec![call(1, 0, Some((9, KeyAnswer::Taken))), call(2, 5, Some((30, KeyAnswer::Taken)))]);
    assert!(found.contains("before anybody else"), "{found}");
    let found = key_violation(vec![call(1, 0, Some((9, done(1, 1)))), call(1, 20, Some((30, KeyAnswer::Taken)))]);
    assert!(found.contains("and was done"), "{found}");
}

#[test]
fn request_is_preempted_if_its_key_was_taken() {
    let history = KeyHistory { calls: vec![call(1, 0, None), call(2, 2, Some((9, KeyAnswer::Taken)))] };
    assert!(history.is_preempted(2) && !history.is_preempted(1));
    assert_eq!((history.winner(), history.first_call(1)), (None, Some(0)));
    let history = KeyHistory { calls: vec![call(1, 0, None), call(2, 2, Some((9, done(2, 1))))] };
    assert!(history.is_preempted(1) && !history.is_preempted(2));
    assert!(!history.is_preempted(3), "value 3 was never sent with this key");
    assert_eq!(history.winner(), Some(2));
}
