//! Makes commands take effect exactly once.
//!
//! A command's outcome is stored under its user and idempotency key, in the same batch as its changes. Long texts are
//! left out, because a retry carries them again (`recorded_texts/`).

use lectern_proto::internal::v1::{Command, IdempotencyRecord, Outcome, outcome};
use prost::Message;

use crate::access::actor::Actor;
use crate::access::context::{Context, Event};
use crate::rules::recorded_texts;
use crate::store::limits::{IDEMPOTENCY_KEY_CHARS, IDEMPOTENCY_MS};
use crate::store::overlay::Overlay;
use crate::store::prelude::*;
use crate::store::refusal;
use crate::store::{StoreError, decode, encode};

/// The number of log entries between two sweeps for expired records.
const SWEEP_EVERY: u64 = 64;
/// The number of records that one sweep scans. This is several times as many records as are created between two sweeps.
const SWEEP_BATCH: usize = 256;
/// The key of the only record in [`Table::OutcomeRounds`].
const ROUND_KEY: &str = "round";

/// Returns the outcome of an earlier command with this user and idempotency key, if any. Refuses the command if the key
/// was used for a different request.
pub fn recorded(store: &dyn Store, actor: &Actor, command: &Command) -> refusal::Result<Option<Outcome>> {
    let key = &command.idempotency_key;
    if key.is_empty() || actor.user_id().is_empty() {
        return Ok(None);
    }
    if key.chars().count() > IDEMPOTENCY_KEY_CHARS {
        return refuse(because::idempotency_key_too_long(&IDEMPOTENCY_KEY_CHARS));
    }
    let record = store.get(tables::Idempotency, (actor.user_id(), key.as_bytes()))?;
    match record {
        None => Ok(None),
        Some(record) if record.request_hash != command.request_hash => refuse(because::key_reused()),
        Some(record) => {
            let outcome = Outcome::decode(&*record.outcome)
                .map_err(|problem| StoreError::Damaged { table: Table::Idempotency, problem: problem.to_string() })?;
            match &command.body {
                Some(body) => Ok(Some(recorded_texts::restore_outcome(store, body, outcome)?)),
                None => Ok(Some(outcome)),
            }
        }
    }
}

/// Stores a command's outcome under its idempotency key. If `short_response` is given, it is stored instead of the full
/// response.
///
/// Also deletes expired records, every `SWEEP_EVERY` log entries.
pub fn record(
    store: &mut Overlay<'_>,
    context: &Context,
    actor: &Actor,
    command: &Command,
    outcome: &Outcome,
    short_response: Option<Vec<u8>>,
    events: &[Event],
) -> StoreResult<()> {
    let key = &command.idempotency_key;
    if key.is_empty() || actor.user_id().is_empty() {
        return Ok(());
    }
    let outcome = match short_response {
        Some(response) => {
            Outcome { result: Some(outcome::Result::Response(response)), rows: Vec::new() }.encode_to_vec()
        }
        None => outcome.encode_to_vec(),
    };
    let course_id = events.iter().map(|event| &event.course_id).find(|id| !id.is_empty());
    let record = IdempotencyRecord {
        course_id: course_id.cloned().unwrap_or_default(),
        request_hash: command.request_hash.clone(),
        index: context.index,
        at_ms: context.now_ms,
        outcome,
    };
    store.put(tables::Idempotency, tables::Idempotency.key((actor.user_id(), key.as_bytes())), encode(&record));
    // Scanning costs more than deleting, so only sweep occasionally.
    if context.index.is_multiple_of(SWEEP_EVERY) {
        delete_expired(store, context.now_ms)?;
    }
    Ok(())
}

/// Scans the next batch of records and deletes those older than [`IDEMPOTENCY_MS`].
///
/// A round scans the table from the first key to the last. Rounds are separated by a pause of half of `IDEMPOTENCY_MS`.
/// Scanning each record a few times is cheaper than maintaining an index by time.
pub fn delete_expired(store: &mut Overlay<'_>, now_ms: i64) -> StoreResult<()> {
    let mut round = store.get(tables::OutcomeRounds, ROUND_KEY)?.unwrap_or_default();
    let is_between_rounds = round.after.is_empty();
    if is_between_rounds && now_ms < round.next_at_ms {
        return Ok(());
    }
    let after = (!is_between_rounds).then_some(&*round.after);
    let rows = store.prefix(tables::Idempotency, (), after, Order::Ascending, SWEEP_BATCH)?;
    if rows.len() < SWEEP_BATCH {
        round.after.clear();
        round.next_at_ms = now_ms + IDEMPOTENCY_MS / 2;
    } else if let Some((last, _)) = rows.last() {
        round.after.clone_from(last);
    }
    for (key, record) in rows {
        let IdempotencyRecord { at_ms, .. } = decode(Table::Idempotency, &record)?;
        if at_ms < now_ms - IDEMPOTENCY_MS {
            store.delete(tables::Idempotency, key);
        }
    }
    store.put(tables::OutcomeRounds, tables::OutcomeRounds.key(ROUND_KEY), encode(&round));
    Ok(())
}

#[cfg(test)]
mod tests;
