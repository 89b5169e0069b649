//! Tests the register checkers with hand-written histories.

use lectern_tests::chaos::check::models::{
    Register, RegisterOp, RegisterValue, UNPARSABLE, Version, Versioned, VersionedOp, VersionedRet,
};
use lectern_tests::chaos::check::{Entry, Nanos, Verdict, check, shrink};

type RegisterEntry = Entry<RegisterOp, RegisterValue>;
type VersionedEntry = Entry<VersionedOp, VersionedRet>;

fn entry<O, R>(op: O, call: Nanos, end: Option<(Nanos, R)>) -> Entry<O, R> {
    Entry { client: 1, node: 1, op, call, end }
}

fn read(call: Nanos, end: Nanos, value: u64) -> RegisterEntry {
    entry(RegisterOp::Read, call, Some((end, RegisterValue(value))))
}

fn write(call: Nanos, end: Nanos, value: u64) -> RegisterEntry {
    entry(RegisterOp::Write(value), call, Some((end, RegisterValue(value))))
}

fn unanswered(call: Nanos, value: u64) -> RegisterEntry {
    entry(RegisterOp::Write(value), call, None)
}

fn verdict(history: &[RegisterEntry]) -> Verdict {
    check(&Register::default(), history)
}

#[test]
fn overlapping_writes_may_take_effect_in_either_order() {
    for last in [1, 2] {
        assert_eq!(verdict(&[write(0, 10, 1), write(5, 15, 2), read(20, 25, last)]), Verdict::Linearizable);
    }
}

#[test]
fn stale_read_is_a_violation() {
    assert_eq!(verdict(&[write(0, 10, 1), write(20, 30, 2), read(40, 50, 1)]), Verdict::Violation);
    assert_eq!(verdict(&[write(0, 10, 1), write(20, 30, 2), read(25, 50, 1)]), Verdict::Linearizable);
}

#[test]
fn lost_write_is_a_violation() {
    assert_eq!(verdict(&[write(0, 10, 1), read(20, 30, 0)]), Verdict::Violation);
}

#[test]
fn rejects_read_of_unwritten_value() {
    assert_eq!(verdict(&[write(0, 10, 1), read(20, 30, 7)]), Verdict::Violation);
    assert_eq!(verdict(&[read(20, 30, UNPARSABLE)]), Verdict::Violation);
}

#[test]
fn read_before_write_is_a_violation() {
    assert_eq!(verdict(&[read(0, 10, 1), write(20, 30, 1)]), Verdict::Violation);
}

#[test]
fn readers_must_agree_on_write_order() {
    let check_reads = |one: [u64; 2], other: [u64; 2]| {
        verdict(&[
            write(0, 100, 1),
            write(0, 100, 2),
            read(10, 20, one[0]),
            read(30, 40, one[1]),
            read(11, 21, other[0]),
            read(31, 41, other[1]),
        ])
    };
    assert_eq!(check_reads([1, 2], [1, 2]), Verdict::Linearizable);
    assert_eq!(check_reads([1, 2], [2, 1]), Verdict::Violation);
}

#[test]
fn unanswered_write_may_take_effect_later_or_never() {
    assert_eq!(verdict(&[unanswered(0, 1), read(10, 20, 0), read(30, 40, 0)]), Verdict::Linearizable);
    assert_eq!(verdict(&[unanswered(0, 1), read(10, 20, 0), read(30, 40, 1)]), Verdict::Linearizable);
    assert_eq!(verdict(&[unanswered(0, 1), read(10, 20, 1), read(30, 40, 0)]), Verdict::Violation);
    assert_eq!(verdict(&[read(10, 20, 1), unanswered(30, 1)]), Verdict::Violation);
}

#[test]
fn search_handles_many_unanswered_writes() {
    let mut history: Vec<RegisterEntry> = (1..=200).map(|value| unanswered(value, value)).collect();
    history.extend((1..=200).map(|step| read(1_000 + step * 10, 1_005 + step * 10, 200)));
    assert_eq!(verdict(&history), Verdict::Linearizable);
    history.push(read(9_000, 9_001, 0));
    assert_eq!(verdict(&history), Verdict::Violation);
}

fn swap(call: Nanos, end: Nanos, expected: u64, value: u64) -> VersionedEntry {
    let version = Version { revision: expected + 1, value };
    entry(VersionedOp::Swap { expected, value }, call, Some((end, VersionedRet::At(version))))
}

fn stale(call: Nanos, end: Nanos, expected: u64, value: u64) -> VersionedEntry {
    entry(VersionedOp::Swap { expected, value }, call, Some((end, VersionedRet::Stale)))
}

fn save(call: Nanos, end: Nanos, base: u64, value: u64, revision: u64) -> VersionedEntry {
    let conflict = (revision - 1 != base).then_some(revision - 1);
    entry(VersionedOp::Save { base, value }, call, Some((end, VersionedRet::Saved { revision, conflict })))
}

fn unanswered_save(call: Nanos, base: u64, value: u64) -> VersionedEntry {
    entry(VersionedOp::Save { base, value }, call, None)
}

fn latest(call: Nanos, end: Nanos, revision: u64, value: u64) -> VersionedEntry {
    entry(VersionedOp::Read, call, Some((end, VersionedRet::At(Version { revision, value }))))
}

fn absent(call: Nanos, end: Nanos) -> VersionedEntry {
    entry(VersionedOp::Read, call, Some((end, VersionedRet::Absent)))
}

fn versioned_verdict(history: &[VersionedEntry]) -> Verdict {
    check(&Versioned::default(), history)
}

#[test]
fn exactly_one_competing_swap_succeeds() {
    assert_eq!(
        versioned_verdict(&[swap(0, 10, 0, 1), stale(5, 15, 0, 2), latest(20, 25, 1, 1)]),
        Verdict::Linearizable
    );
    assert_eq!(versioned_verdict(&[swap(0, 10, 0, 1), swap(5, 15, 0, 2)]), Verdict::Violation, "a lost update");
    assert_eq!(versioned_verdict(&[stale(0, 10, 0, 1)]), Verdict::Violation, "a swap was rejected without a conflict");
}

#[test]
fn write_applied_twice_is_a_violation() {
    let twice = [save(0, 10, 0, 1, 1), latest(20, 30, 2, 1)];
    assert_eq!(versioned_verdict(&twice), Verdict::Violation);
    let counted_twice = [save(0, 10, 0, 1, 1), save(20, 30, 1, 2, 3), latest(40, 50, 3, 2)];
    assert_eq!(versioned_verdict(&counted_twice), Verdict::Violation);
}

#[test]
fn gap_in_revisions_is_explained_by_an_unanswered_write() {
    let gap = |first: VersionedEntry| versioned_verdict(&[first, save(20, 30, 0, 2, 2), latest(40, 50, 2, 2)]);
    assert_eq!(gap(unanswered_save(0, 0, 1)), Verdict::Linearizable);
    assert_eq!(gap(unanswered_save(35, 0, 1)), Verdict::Violation);
}

#[test]
fn lost_draft_is_a_violation() {
    assert_eq!(versioned_verdict(&[absent(0, 5), save(10, 20, 0, 1, 1), latest(30, 40, 1, 1)]), Verdict::Linearizable);
    assert_eq!(versioned_verdict(&[save(10, 20, 0, 1, 1), absent(30, 40)]), Verdict::Violation);
}

#[test]
fn violation_shrinks_to_minimal_history() {
    let mut history: Vec<RegisterEntry> = (1..=60).map(|value| write(value * 100, value * 100 + 50, value)).collect();
    history.extend((1..=60).map(|value| read(value * 100 + 60, value * 100 + 70, value)));
    history.push(read(3_080, 3_090, 12));
    let shown = shrink::smallest(&Register::default(), &history);
    assert_eq!(verdict(&shown), Verdict::Violation);
    // Three operations remain: the stale read, the write whose value that read returned, and one later write.
    assert_eq!(shown.len(), 3, "{shown:?}");
    let (finding, undecided) = shrink::check_and_shrink("name 1", &Register::default(), &history);
    let finding = finding.expect("a violation is found").to_string();
    assert!(!undecided);
    for part in ["name 1: no order", "write 12", "client  node", "read"] {
        assert!(finding.contains(part), "{part}: {finding}");
    }
}
