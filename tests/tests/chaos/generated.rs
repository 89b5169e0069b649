//! Property tests for the linearizability checkers. Valid histories must pass and corrupted ones must fail. On small
//! histories, the checkers must agree with a brute-force search.

use lectern_tests::chaos::check::list::{self, Add, ListHistory, ListRead};
use lectern_tests::chaos::check::models::{
    Register, RegisterOp, RegisterValue, Version, Versioned, VersionedOp, VersionedRet,
};
use lectern_tests::chaos::check::{Entry, Model, Nanos, Verdict, check};
use proptest::prelude::*;

/// The time between the linearization points of consecutive operations.
const STEP: Nanos = 10;

/// The random parameters of one operation. `before` is the time from the call's start to its linearization point, and
/// `after` is the time from that point to the response.
#[derive(Clone, Debug)]
struct OpSpec {
    kind: u8,
    /// Determines how far a write's base revision lags behind the current one.
    revision_lag: u64,
    before: Nanos,
    after: Nanos,
    unanswered: bool,
}

fn op_specs(count: std::ops::Range<usize>) -> impl Strategy<Value = Vec<OpSpec>> {
    let spec = (0..6_u8, 0..4_u64, 0..60_u64, 1..60_u64, 0..10_u8).prop_map(
        |(kind, revision_lag, before, after, unanswered)| OpSpec {
            kind,
            revision_lag,
            before,
            after,
            unanswered: unanswered == 0,
        },
    );
    prop::collection::vec(spec, count)
}

/// Builds a linearizable history by applying the operations in order. The history only records when each call started
/// and returned.
fn valid_history<M: Model>(
    model: &M,
    specs: &[OpSpec],
    op: impl Fn(u64, &OpSpec, &M::State) -> M::Op,
    answer: impl Fn(&M::State, &M::State, &M::Op) -> M::Ret,
    apply: impl Fn(&M::State, &M::Op) -> M::State,
) -> Vec<Entry<M::Op, M::Ret>> {
    let mut state = model.initial();
    let mut history = Vec::new();
    for (number, spec) in (1_u64..).zip(specs) {
        let moment = 100 + number * STEP;
        let op = op(number, spec, &state);
        let next = apply(&state, &op);
        let end = (!spec.unanswered).then(|| (moment + spec.after, answer(&state, &next, &op)));
        history.push(Entry { client: 0, node: 1, op, call: moment - spec.before, end });
        state = next;
    }
    history
}

fn register_history(specs: &[OpSpec]) -> Vec<Entry<RegisterOp, RegisterValue>> {
    valid_history(
        &Register::default(),
        specs,
        |number, spec, _| if spec.kind < 3 { RegisterOp::Read } else { RegisterOp::Write(number) },
        |_, next, _| RegisterValue(*next),
        |state, op| match op {
            RegisterOp::Read => *state,
            RegisterOp::Write(value) => *value,
        },
    )
}

fn versioned_history(specs: &[OpSpec]) -> Vec<Entry<VersionedOp, VersionedRet>> {
    valid_history(
        &Versioned::default(),
        specs,
        |value, spec, state: &Version| match spec.kind {
            0 | 1 => VersionedOp::Read,
            2 | 3 => VersionedOp::Swap { expected: state.revision.saturating_sub(spec.revision_lag / 2), value },
            _ => VersionedOp::Save { base: state.revision.saturating_sub(spec.revision_lag), value },
        },
        |state, next, op| match op {
            VersionedOp::Read if state.revision == 0 => VersionedRet::Absent,
            VersionedOp::Swap { expected, .. } if *expected != state.revision => VersionedRet::Stale,
            VersionedOp::Read | VersionedOp::Swap { .. } => VersionedRet::At(*next),
            VersionedOp::Save { base, .. } => VersionedRet::Saved {
                revision: next.revision,
                conflict: (*base != state.revision).then_some(state.revision),
            },
        },
        |state, op| match *op {
            VersionedOp::Swap { expected, value } if expected == state.revision => {
                Version { revision: state.revision + 1, value }
            }
            VersionedOp::Save { value, .. } => Version { revision: state.revision + 1, value },
            VersionedOp::Read | VersionedOp::Swap { .. } => *state,
        },
    )
}

/// A model of an append-only list. It lets the generic search serve as a reference for the specialized list checker.
#[derive(Clone)]
struct AppendOnlyList;

#[derive(Clone, Debug)]
enum ListOp {
    Add(u64),
    Read,
}

#[derive(Clone, Debug)]
enum ListRet {
    Position(u64),
    Values(Vec<u64>),
}

impl std::fmt::Display for ListOp {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{self:?}")
    }
}

impl std::fmt::Display for ListRet {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{self:?}")
    }
}

impl Model for AppendOnlyList {
    type State = Vec<u64>;
    type Op = ListOp;
    type Ret = ListRet;

    fn initial(&self) -> Vec<u64> {
        Vec::new()
    }

    fn step(&self, state: &Vec<u64>, op: &ListOp, ret: Option<&ListRet>) -> Option<Vec<u64>> {
        let mut next = state.clone();
        if let ListOp::Add(value) = op {
            next.push(*value);
        }
        let fits = match ret {
            None => true,
            Some(ListRet::Position(place)) => u64::try_from(next.len()) == Ok(*place),
            Some(ListRet::Values(values)) => *values == next,
        };
        fits.then_some(next)
    }

    fn is_read(op: &ListOp) -> bool {
        matches!(op, ListOp::Read)
    }
}

/// Returns true if some order of the operations explains all responses. Unanswered operations may be left out.
fn try_every_order<M: Model>(model: &M, state: &M::State, remaining: &[Entry<M::Op, M::Ret>]) -> bool {
    if remaining.iter().all(|entry| entry.end.is_none()) {
        return true;
    }
    let earliest = remaining.iter().map(Entry::deadline).min().unwrap_or(Nanos::MAX);
    remaining.iter().enumerate().filter(|(_, entry)| entry.call <= earliest).any(|(at, entry)| {
        model.step(state, &entry.op, entry.ret()).is_some_and(|next| {
            let mut rest = remaining.to_vec();
            rest.remove(at);
            try_every_order(model, &next, &rest)
        })
    })
}

fn assert_matches_brute_force<M: Model>(model: &M, history: &[Entry<M::Op, M::Ret>]) -> Result<Verdict, TestCaseError> {
    let verdict = check(model, history);
    let explained = try_every_order(model, &model.initial(), history);
    let expected = if explained { Verdict::Linearizable } else { Verdict::Violation };
    prop_assert_eq!(verdict, expected);
    Ok(verdict)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(400))]

    #[test]
    fn accepts_valid_register_history(specs in op_specs(1..120)) {
        prop_assert_eq!(check(&Register::default(), &register_history(&specs)), Verdict::Linearizable);
    }

    #[test]
    fn accepts_valid_versioned_history(specs in op_specs(1..120)) {
        prop_assert_eq!(check(&Versioned::default(), &versioned_history(&specs)), Verdict::Linearizable);
    }

    #[test]
    fn rejects_read_of_unwritten_value(specs in op_specs(1..80), which in any::<prop::sample::Index>()) {
        let mut history = register_history(&specs);
        let mut reads: Vec<_> = history.iter_mut().filter(|entry| entry.op == RegisterOp::Read && entry.end.is_some()).collect();
        prop_assume!(!reads.is_empty());
        let at = which.index(reads.len());
        if let Some((_, ret)) = &mut reads[at].end {
            *ret = RegisterValue(1_000_000);
        }
        prop_assert_eq!(check(&Register::default(), &history), Verdict::Violation);
    }

    #[test]
    #[ignore = "slow"]
    fn rejects_read_of_overwritten_value(specs in op_specs(10..80)) {
        let mut history = register_history(&specs);
        let written: Vec<(u64, Nanos, Nanos)> = history
            .iter()
            .filter_map(|entry| match (&entry.op, &entry.end) {
                (RegisterOp::Write(value), Some((end, _))) => Some((*value, entry.call, *end)),
                _ => None,
            })
            .collect();
        let stale = |call: Nanos| {
            written.iter().find(|(_, _, end)| {
                written.iter().any(|(_, later, over)| end < later && *over < call)
            })
        };
        let read = history.iter_mut().rev().find(|entry| entry.op == RegisterOp::Read && entry.end.is_some());
        let Some(read) = read else { return Ok(()) };
        let Some((value, ..)) = stale(read.call) else { return Ok(()) };
        read.end = Some((read.deadline(), RegisterValue(*value)));
        prop_assert_eq!(check(&Register::default(), &history), Verdict::Violation);
    }

    #[test]
    fn rejects_write_counted_twice(mut specs in op_specs(4..80), which in any::<prop::sample::Index>()) {
        for spec in &mut specs {
            spec.unanswered = false;
        }
        let mut history = versioned_history(&specs);
        let mut writes: Vec<_> = history
            .iter_mut()
            .filter_map(|entry| match &mut entry.end {
                Some((_, VersionedRet::Saved { revision, .. })) => Some(revision),
                _ => None,
            })
            .collect();
        prop_assume!(!writes.is_empty());
        let at = which.index(writes.len());
        *writes[at] += 1;
        prop_assert_eq!(check(&Versioned::default(), &history), Verdict::Violation);
    }

    #[test]
    fn register_checker_matches_brute_force(
        specs in op_specs(1..8),
        changes in prop::collection::vec((any::<prop::sample::Index>(), 0..8_u64), 0..3),
    ) {
        let mut history = register_history(&specs);
        for (which, value) in changes {
            let at = which.index(history.len());
            let entry = &mut history[at];
            if let (RegisterOp::Read, Some((_, ret))) = (&entry.op, &mut entry.end) {
                *ret = RegisterValue(value);
            }
        }
        assert_matches_brute_force(&Register::default(), &history)?;
    }

    #[test]
    fn versioned_checker_matches_brute_force(
        specs in op_specs(1..8),
        changes in prop::collection::vec((any::<prop::sample::Index>(), 0..5_u64, 0..8_u64), 0..3),
    ) {
        let mut history = versioned_history(&specs);
        for (which, number, value) in changes {
            let at = which.index(history.len());
            match &mut history[at].end {
                Some((_, VersionedRet::At(version))) => *version = Version { revision: number, value },
                Some((_, VersionedRet::Saved { revision, .. })) => *revision = number,
                Some((_, VersionedRet::Absent | VersionedRet::Stale)) | None => {}
            }
        }
        assert_matches_brute_force(&Versioned::default(), &history)?;
    }

    #[test]
    fn list_checker_matches_brute_force(
        specs in op_specs(1..7),
        changes in prop::collection::vec((any::<prop::sample::Index>(), 0..6_u64), 0..2),
    ) {
        let mut history = valid_history(
            &AppendOnlyList,
            &specs,
            |number, spec, _| if spec.kind < 2 { ListOp::Read } else { ListOp::Add(number) },
            |_, next, op| match op {
                ListOp::Add(_) => ListRet::Position(u64::try_from(next.len()).unwrap_or(0)),
                ListOp::Read => ListRet::Values(next.clone()),
            },
            |state, op| match op {
                ListOp::Add(value) => [&state[..], &[*value]].concat(),
                ListOp::Read => state.clone(),
            },
        );
        for (which, number) in changes {
            let at = which.index(history.len());
            match &mut history[at].end {
                Some((_, ListRet::Position(place))) => *place = number + 1,
                Some((_, ListRet::Values(values))) => values.truncate(usize::try_from(number).unwrap_or(0)),
                None => {}
            }
        }
        // Read the whole list at the end, as a real run does.
        let all = specs.iter().zip(1..).filter(|(spec, _)| spec.kind >= 2).map(|(_, number)| number).collect();
        history.push(Entry { client: 0, node: 1, op: ListOp::Read, call: 9_000, end: Some((9_001, ListRet::Values(all))) });
        let verdict = assert_matches_brute_force(&AppendOnlyList, &history)?;
        let findings = list::check_list("a list", &as_list(&history));
        prop_assert_eq!(findings.is_empty(), verdict == Verdict::Linearizable, "{:?}", findings);
    }
}

fn as_list(history: &[Entry<ListOp, ListRet>]) -> ListHistory {
    let mut list = ListHistory::default();
    for Entry { client, node, op, call, end } in history.iter().cloned() {
        match (op, end) {
            (ListOp::Add(value), end) => {
                let end = end.map(|(at, ret)| match ret {
                    ListRet::Position(place) => (at, place),
                    ListRet::Values(_) => unreachable!("an append returns its position"),
                });
                list.adds.push(Add { client, node, value, call, end });
            }
            (ListOp::Read, Some((end, ListRet::Values(values)))) => {
                list.reads.push(ListRead { client, node, call, end, values });
            }
            (ListOp::Read, _) => {}
        }
    }
    list
}
