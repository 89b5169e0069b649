//! Checks append-only lists, such as one student's attempts at an assignment.
//!
//! No search is needed, because every response reveals a position in the list. An acknowledged append returns its
//! position, and a read returns the list's length. The history is linearizable if and only if the order of the
//! positions agrees with real time. That is, an operation that finished before another started must come first.

use std::collections::BTreeMap;

use super::finding::{Finding, Row};
use super::history::Nanos;

/// A request to append a value.
#[derive(Clone, Debug)]
pub struct Add {
    /// The client that sent the request.
    pub client: u32,
    /// The last node that the request was sent to.
    pub node: u32,
    /// The value to append. No other request appends the same value.
    pub value: u64,
    /// When the request was first sent.
    pub call: Nanos,
    /// The time of the acknowledgement and the value's position, counted from 1. `None` if there was no response.
    pub end: Option<(Nanos, u64)>,
}

/// A successful read of the whole list.
#[derive(Clone, Debug)]
pub struct ListRead {
    /// The client that sent the request.
    pub client: u32,
    /// The node that answered.
    pub node: u32,
    /// When the request was sent.
    pub call: Nanos,
    /// When the response arrived.
    pub end: Nanos,
    /// The list's values, in order.
    pub values: Vec<u64>,
}

/// All operations on one list.
#[derive(Clone, Debug, Default)]
pub struct ListHistory {
    /// The appends that were acknowledged or got no response.
    pub adds: Vec<Add>,
    /// The successful reads.
    pub reads: Vec<ListRead>,
    /// The calls made for each value. If the list contains a value that should be absent, the report shows that value's
    /// calls.
    pub calls_by_value: BTreeMap<u64, Vec<Row>>,
}

/// Checks a list's history and returns the violations, if any. Values lost from the end of the list are only detected
/// if the list is read after the loss.
pub fn check_list(key: &str, history: &ListHistory) -> Vec<Finding> {
    let longest = history.reads.iter().max_by_key(|read| read.values.len());
    let values: &[u64] = longest.map_or(&[], |read| &read.values);
    let mut findings = Vec::new();
    let mut report = |message: String, rows: Vec<Row>| findings.push(Finding::new(key, message, rows));
    let adds: BTreeMap<u64, &Add> = history.adds.iter().map(|add| (add.value, add)).collect();
    for read in &history.reads {
        if !values.starts_with(&read.values) {
            let longest = longest.map(read_row);
            report(
                "two readings of one growing list differ".into(),
                longest.into_iter().chain([read_row(read)]).collect(),
            );
        }
    }
    let mut indexes: BTreeMap<u64, usize> = BTreeMap::new();
    for (index, value) in values.iter().enumerate() {
        if let Some(first) = indexes.insert(*value, index) {
            let rows = adds.get(value).map(|add| add_row(add)).into_iter().chain(longest.map(read_row)).collect();
            report(format!("{value} is there twice, at {} and {}", first + 1, index + 1), rows);
        } else if !adds.contains_key(value) {
            let calls = history.calls_by_value.get(value).cloned().unwrap_or_default();
            report(
                format!("{value} is there and was never acknowledged or left unanswered"),
                calls.into_iter().chain(longest.map(read_row)).collect(),
            );
        }
    }
    for add in &history.adds {
        let Some((_, position)) = add.end else { continue };
        if position == 0 {
            report(format!("{} was acknowledged at 0, and places are counted from 1", add.value), vec![add_row(add)]);
            continue;
        }
        let Some(longest) = longest else { continue };
        let index = usize::try_from(position).unwrap_or(usize::MAX).wrapping_sub(1);
        if values.get(index).is_some_and(|value| *value != add.value) {
            report(
                format!("{} was acknowledged at {position}, where another one is", add.value),
                vec![add_row(add), read_row(longest)],
            );
        }
    }
    findings.extend(out_of_order(key, history, &indexes));
    findings
}

/// An operation and its position in the linearization. The list's contents determine that position.
struct OrderedOp {
    position: u64,
    call: Nanos,
    end: Nanos,
    row: Row,
}

/// Returns a finding for the first pair of operations whose positions contradict their real-time order.
fn out_of_order(key: &str, history: &ListHistory, indexes: &BTreeMap<u64, usize>) -> Option<Finding> {
    let added = history.adds.iter().filter_map(|add| {
        let seen = indexes.get(&add.value).map(|at| u64::try_from(*at).unwrap_or(u64::MAX).saturating_add(1));
        let position = add.end.map(|(_, position)| position).or(seen)?;
        let end = add.end.map_or(Nanos::MAX, |(at, _)| at);
        Some(OrderedOp { position: position.saturating_mul(2), call: add.call, end, row: add_row(add) })
    });
    let reads = history.reads.iter().map(|read| {
        let length = u64::try_from(read.values.len()).unwrap_or(u64::MAX);
        OrderedOp {
            position: length.saturating_mul(2).saturating_add(1),
            call: read.call,
            end: read.end,
            row: read_row(read),
        }
    });
    let mut all: Vec<OrderedOp> = added.chain(reads).collect();
    all.sort_by_key(|op| (op.position, op.call));
    let mut latest: Option<&OrderedOp> = None;
    for op in &all {
        if let Some(before) = latest
            && before.position < op.position
            && op.end < before.call
        {
            return Some(Finding::new(
                key,
                "the one that was asked after the other was answered comes before it in the list",
                vec![before.row.clone(), op.row.clone()],
            ));
        }
        if latest.is_none_or(|latest| latest.call < op.call) {
            latest = Some(op);
        }
    }
    None
}

fn add_row(add: &Add) -> Row {
    Row {
        client: add.client,
        node: add.node,
        call: add.call,
        end: add.end.map(|(at, _)| at),
        op: format!("add {}", add.value),
        answer: add.end.map_or_else(|| "no answer".into(), |(_, position)| format!("at {position}")),
    }
}

fn read_row(read: &ListRead) -> Row {
    let count = read.values.len();
    let shown: Vec<String> = read.values.iter().rev().take(8).rev().map(ToString::to_string).collect();
    let dots = if count > shown.len() { "… " } else { "" };
    Row {
        client: read.client,
        node: read.node,
        call: read.call,
        end: Some(read.end),
        op: "list".into(),
        answer: format!("{count}: {dots}{}", shown.join(" ")),
    }
}
