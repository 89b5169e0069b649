//! Shrinks a non-linearizable history to a minimal part that still shows the violation.

use super::finding::{Finding, Row};
use super::history::{Entry, Nanos};
use super::linear::{History, Model, Verdict, check};

/// Checks the history of one key, and returns two values. The first is a finding with the shrunk history, if the
/// history is not linearizable. The second is true if the search gave up.
pub fn check_and_shrink<M: Model>(key: &str, model: &M, history: &[Entry<M::Op, M::Ret>]) -> (Option<Finding>, bool) {
    match check(model, history) {
        Verdict::Linearizable => (None, false),
        Verdict::Undecided => (None, true),
        Verdict::Violation => {
            let rows = smallest(model, history).iter().map(Row::from).collect();
            (Some(Finding::new(key, "no order of these operations explains their answers", rows)), false)
        }
    }
}

/// Shrinks a non-linearizable history by removing operations for as long as the violation remains.
pub fn smallest<M: Model>(model: &M, history: &[Entry<M::Op, M::Ret>]) -> History<M> {
    let mut part = shortest_prefix(model, history);
    // No other operation depends on a read, so reads can be removed one by one.
    for index in (0..part.len()).rev() {
        if M::is_read(&part[index].op) {
            let mut fewer = part.clone();
            fewer.remove(index);
            if check(model, &fewer) == Verdict::Violation {
                part = fewer;
            }
        }
    }
    let mut index = part.len();
    while index > 0 {
        index = (index - 1).min(part.len().saturating_sub(1));
        if let Some(fewer) = part.get(index).and_then(|_| M::without(&part, index))
            && check(model, &fewer) == Verdict::Violation
        {
            part = fewer;
        }
    }
    part
}

/// Returns the shortest prefix of the history that is not linearizable. Binary search works because every prefix of a
/// linearizable history is linearizable.
fn shortest_prefix<M: Model>(model: &M, history: &[Entry<M::Op, M::Ret>]) -> History<M> {
    let mut moments: Vec<Nanos> = history.iter().filter_map(|entry| entry.end.as_ref().map(|(at, _)| *at)).collect();
    moments.sort_unstable();
    let first =
        moments.partition_point(|moment| check(model, &prefix_until::<M>(history, *moment)) != Verdict::Violation);
    moments.get(first).map_or_else(|| history.to_vec(), |moment| prefix_until::<M>(history, *moment))
}

/// Returns the history as it was known at `moment`, without later requests and responses.
fn prefix_until<M: Model>(history: &[Entry<M::Op, M::Ret>], moment: Nanos) -> History<M> {
    let started = history.iter().filter(|entry| entry.call <= moment).cloned();
    started
        .filter_map(|mut entry| {
            if entry.deadline() > moment {
                entry.end = None;
            }
            (entry.end.is_some() || !M::is_read(&entry.op)).then_some(entry)
        })
        .collect()
}
