//! Checks the guarantees of idempotency keys.
//!
//! A request repeated with the same key must take effect once and always get the same response, regardless of client
//! and node. A different request with that key must be refused, because the key is already in use.

use super::finding::{Finding, Row};
use super::history::Nanos;

/// All calls made with one idempotency key. The calls may repeat one request or carry different requests.
#[derive(Clone, Debug, Default)]
pub struct KeyHistory {
    /// The calls, including retries.
    pub calls: Vec<KeyCall>,
}

/// One call made with an idempotency key.
#[derive(Clone, Debug)]
pub struct KeyCall {
    /// The client that made the call.
    pub client: u32,
    /// The node that was called.
    pub node: u32,
    /// The value to append, which also identifies the request.
    pub value: u64,
    /// When the request was sent.
    pub call: Nanos,
    /// The time and content of the response, if there was one.
    pub end: Option<(Nanos, KeyAnswer)>,
}

/// The response to a call with an idempotency key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KeyAnswer {
    /// The request took effect.
    Done {
        /// The value that was appended.
        value: u64,
        /// The value's position in the list, counted from 1.
        place: u64,
        /// The complete encoded response.
        answer: Vec<u8>,
    },
    /// The key was already used for a different request.
    Taken,
    /// The call failed for the given reason and had no effect.
    NotDone(String),
}

impl KeyCall {
    fn is_not_done(&self) -> bool {
        matches!(self.end, Some((_, KeyAnswer::NotDone(_))))
    }
}

impl KeyHistory {
    /// Returns the value of the request that took effect, if known.
    pub fn winner(&self) -> Option<u64> {
        self.calls.iter().find(|call| matches!(call.end, Some((_, KeyAnswer::Done { .. })))).map(|call| call.value)
    }

    /// Returns when the request for `value` was first sent, ignoring calls that certainly had no effect.
    pub fn first_call(&self, value: u64) -> Option<Nanos> {
        let calls = self.calls.iter().filter(|call| call.value == value && !call.is_not_done());
        calls.map(|call| call.call).min()
    }

    /// Returns a report row for each call.
    pub fn rows(&self) -> Vec<Row> {
        self.calls.iter().map(row).collect()
    }

    /// Returns true if a different request used the key first, so that the request for `value` can never take effect.
    pub fn is_preempted(&self, value: u64) -> bool {
        let asked = self.calls.iter().any(|call| call.value == value);
        asked
            && self.calls.iter().any(|call| {
                let other = call.value != value;
                match &call.end {
                    Some((_, KeyAnswer::Done { .. })) => other,
                    Some((_, KeyAnswer::Taken)) => !other,
                    Some((_, KeyAnswer::NotDone(_))) | None => false,
                }
            })
    }
}

/// Checks the responses for one key. They must be consistent with a single request that took effect once. Returns a
/// finding if they aren't.
pub fn check_key(key: &str, history: &KeyHistory) -> Option<Finding> {
    let message = find_violation(history)?;
    Some(Finding::new(key, message, history.rows()))
}

fn find_violation(history: &KeyHistory) -> Option<String> {
    let done: Vec<(&KeyCall, &KeyAnswer)> = history
        .calls
        .iter()
        .filter_map(|call| call.end.as_ref().map(|(_, answer)| (call, answer)))
        .filter(|(_, answer)| matches!(answer, KeyAnswer::Done { .. }))
        .collect();
    for (call, answer) in &done {
        if let KeyAnswer::Done { value, .. } = answer
            && *value != call.value
        {
            return Some("a request was answered with what it did not ask for".into());
        }
    }
    if done.windows(2).any(|pair| pair[0].0.value != pair[1].0.value) {
        return Some("two requests had an effect under one key".into());
    }
    if done.windows(2).any(|pair| pair[0].1 != pair[1].1) {
        return Some("the same request was answered differently under one key".into());
    }
    for call in &history.calls {
        let Some((at, KeyAnswer::Taken)) = &call.end else { continue };
        if done.iter().any(|(winner, _)| winner.value == call.value) {
            return Some("a request was told that its key is taken, and was done".into());
        }
        let others = history.calls.iter().filter(|other| other.value != call.value);
        if !others.into_iter().any(|other| other.call < *at && !got_key_taken(other) && !other.is_not_done()) {
            return Some("a key was called taken before anybody else had asked for anything under it".into());
        }
    }
    None
}

fn got_key_taken(call: &KeyCall) -> bool {
    matches!(call.end, Some((_, KeyAnswer::Taken)))
}

fn row(call: &KeyCall) -> Row {
    let answer = match &call.end {
        None => "no answer".into(),
        Some((_, KeyAnswer::NotDone(why))) => format!("not done: {why}"),
        Some((_, KeyAnswer::Taken)) => "the key is taken".into(),
        Some((_, KeyAnswer::Done { value, place, answer })) => format!("{value} at {place}, {} bytes", answer.len()),
    };
    Row {
        client: call.client,
        node: call.node,
        call: call.call,
        end: call.end.as_ref().map(|(at, _)| *at),
        op: format!("add {}", call.value),
        answer,
    }
}
