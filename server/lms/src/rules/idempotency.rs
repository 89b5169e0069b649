//! Exactly once: the outcome of a command is kept under its user and key, in the same batch as its effect; without the
//! long texts that the request carries anyway (`recorded_texts.rs`).

use lectern_proto::internal::v1::{Command, IdempotencyRecord, Outcome, OutcomeRoundRecord, outcome};
use prost::Message;

use crate::access::actor::Actor;
use crate::access::context::{Context, Event};
use crate::rules::recorded_texts;
use crate::store::keys::{key2, key3};
use crate::store::limits::{IDEMPOTENCY_KEY_CHARS, IDEMPOTENCY_MS};
use crate::store::overlay::Overlay;
use crate::store::refusal::{self, refuse};
use crate::store::tables::{self, Table};
use crate::store::words::because;
use crate::store::{Order, Store, StoreError, StoreExt, decode, encode, levels};

/// Entries from one sweep to the next.
const SWEEP_EVERY: u64 = 64;
/// Records that a sweep looks at in a round: a few times as many as are made from one to the next.
const LOOKED_AT: usize = 256;
/// The key of the one record in [`Table::OutcomeRounds`].
const ROUND: &[u8] = b"round";

/// Returns the outcome of an earlier command with the same user and key. Refused when that was another request.
pub fn recorded(store: &dyn Store, actor: &Actor, command: &Command) -> refusal::Result<Option<Outcome>> {
    let key = &command.idempotency_key;
    if key.is_empty() || actor.user_id().is_empty() {
        return Ok(None);
    }
    if key.chars().count() > IDEMPOTENCY_KEY_CHARS {
        return refuse(because::idempotency_key_too_long(&IDEMPOTENCY_KEY_CHARS));
    }
    let record = store.record(tables::Idempotency, &key2(actor.user_id(), key))?;
    match record {
        None => Ok(None),
        Some(record) if record.request_hash != command.request_hash => refuse(because::key_reused()),
        Some(record) => {
            let outcome = Outcome::decode(&*record.outcome)
                .map_err(|problem| StoreError::Damaged { table: Table::Idempotency, problem: problem.to_string() })?;
            match &command.body {
                Some(body) => Ok(Some(recorded_texts::restored(store, body, outcome)?)),
                None => Ok(Some(outcome)),
            }
        }
    }
}

/// Keeps the outcome under the command's key, with the response that is `recorded` instead if there is one, and with every so many entries forgets records whose time has passed.
pub fn record(
    store: &mut Overlay<'_>,
    context: &Context,
    actor: &Actor,
    command: &Command,
    outcome: &Outcome,
    recorded: Option<Vec<u8>>,
    events: &[Event],
) -> Result<(), StoreError> {
    let key = &command.idempotency_key;
    if key.is_empty() || actor.user_id().is_empty() {
        return Ok(());
    }
    let outcome = match recorded {
        Some(response) => {
            Outcome { result: Some(outcome::Result::Response(response)), rows: Vec::new() }.encode_to_vec()
        }
        None => outcome.encode_to_vec(),
    };
    let mut course_ids = events.iter().map(|event| &event.course_id);
    let course_id = course_ids.find(|id| !id.is_empty()).filter(|_| context.feature_level >= levels::COMPLETE_DELETION);
    let record = IdempotencyRecord {
        course_id: course_id.cloned().unwrap_or_default(),
        request_hash: command.request_hash.clone(),
        index: context.index,
        at_ms: context.now_ms,
        outcome,
    };
    store.put(tables::Idempotency, key2(actor.user_id(), key), encode(&record));
    if levels::is_below_floor(context.feature_level) {
        // The first release listed them by their times until it had raised a new cluster's level.
        store.put(tables::IdempotencyByTime, key3(context.now_ms, actor.user_id(), key), Vec::new());
    }
    // To look takes longer than to forget.
    if context.index.is_multiple_of(SWEEP_EVERY) {
        forget_expired(store, context.now_ms)?;
    }
    Ok(())
}

/// Forgets records older than [`IDEMPOTENCY_MS`] among the next ones of a round, which goes from the first key to the last. Half of
/// that time after its end the next one begins: to look at each record a few times takes less than to list it by its time.
pub fn forget_expired(store: &mut Overlay<'_>, now_ms: i64) -> Result<(), StoreError> {
    // The first release began its rounds at this level.
    if levels::is_below_floor(store.feature_level()?) {
        return Ok(());
    }
    let round = store.record(tables::OutcomeRounds, ROUND)?;
    let mut round =
        round.unwrap_or_else(|| OutcomeRoundRecord { listed_until_ms: now_ms, ..OutcomeRoundRecord::default() });
    let is_between = round.after.is_empty();
    if is_between && now_ms < round.next_at_ms {
        return Ok(());
    }
    let after = (!is_between).then_some(&*round.after);
    let rows = store.prefix(tables::Idempotency, &[], after, Order::Ascending, LOOKED_AT)?;
    if rows.len() < LOOKED_AT {
        round.after.clear();
        round.next_at_ms = now_ms + IDEMPOTENCY_MS / 2;
    } else if let Some((last, _)) = rows.last() {
        round.after.clone_from(last);
    }
    for (key, record) in rows {
        let IdempotencyRecord { at_ms, .. } = decode(Table::Idempotency, &record)?;
        if at_ms >= now_ms - IDEMPOTENCY_MS {
            continue;
        }
        if at_ms <= round.listed_until_ms {
            store.delete(tables::IdempotencyByTime, key2(at_ms, &*key));
        }
        store.delete(tables::Idempotency, key);
    }
    store.put(tables::OutcomeRounds, ROUND.to_vec(), encode(&round));
    Ok(())
}

#[cfg(test)]
#[path = "idempotency_tests.rs"]
mod tests;
