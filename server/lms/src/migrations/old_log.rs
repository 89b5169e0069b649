//! Applies the commands that an older format logged, but that the converted state didn't include yet.
//!
//! They are applied under today's rules, which may refuse one. The log doesn't say whether the old release accepted
//! it, so the operator is told about every refusal.

use lectern_proto::COMMAND_VERSION;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{AuditRecord, Command, Outcome, Refusal, RefusedCommandRecord, outcome};
use prost::Message;

use crate::apply::{Applied, ApplyError, apply_decoded};
use crate::migrations::rows;
use crate::store::overlay::Overlay;
use crate::store::phrases::{self, audit_messages};
use crate::store::prelude::*;
use crate::store::{encode, ids};

/// The most commands that [`refused_commands`] returns. The audit log has all of them.
const MAX_LISTED: usize = 20;
/// How long refused commands are listed after the upgrade: 30 days.
const LISTED_MS: i64 = 30 * 24 * 60 * 60 * 1000;

/// Applies a command that an older format logged, like [`apply`](crate::apply). Only a store error fails it.
///
/// A command that no longer exists is skipped. A refused command is recorded for [`refused_commands`].
pub fn replay(index: u64, term: u64, command: &[u8], store: &mut Overlay<'_>) -> Result<Applied, ApplyError> {
    let command = Command::decode(command).unwrap_or_default();
    let (Some(body), COMMAND_VERSION) = (&command.body, command.version) else { return skip(store) };

    let mut applied = apply_decoded(index, term, &command, store)?;
    // A refused test result needs no operator: its lease ends, and the work is tested again.
    if let Some(outcome::Result::Refusal(refusal)) = &applied.outcome.result
        && !matches!(body, Body::ReportCheck(_))
    {
        record_refusal(store, index, &command, name(body), refusal)?;
        let digests = [applied.changes_digest, store.keep()];
        applied.changes_digest = blake3::hash(digests.as_flattened()).into();
    }
    Ok(applied)
}

fn skip(store: &mut Overlay<'_>) -> Result<Applied, ApplyError> {
    let outcome = Outcome { result: Some(outcome::Result::Response(Vec::new())), rows: Vec::new() };
    Ok(Applied { outcome, events: Vec::new(), changes_digest: store.keep(), now_ms: store.now_ms()? })
}

/// Lists a refused command, and writes its audit entry. The refusal's message is left out, because it can name students.
fn record_refusal(
    store: &mut Overlay<'_>,
    index: u64,
    command: &Command,
    name: &str,
    refusal: &Refusal,
) -> StoreResult<()> {
    let at_ms = store.now_ms()?;
    let record = RefusedCommandRecord { name: name.into(), at_ms };
    store.put(tables::RefusedCommands, tables::RefusedCommands.key(index), encode(&record));

    // A refused command has used none of its ids.
    let audit_id = if ids::is_id(&command.id_seed) { command.id_seed.clone() } else { ids::first_after(at_ms) };
    let token = store.get(tables::Tokens, &command.token_id)?;
    let entry = AuditRecord {
        audit_id,
        at_ms,
        actor_user_id: token.map_or_default(|token| token.user_id),
        action: "upgrade.refuse".into(),
        subject_words: Some(audit_messages::log_entry(&index, &name)),
        reason_words: Some(audit_messages::refused_in_upgrade(&refusal.reason)),
        index,
        ..AuditRecord::default()
    };
    store.put(tables::Audit, tables::Audit.key((CourseId::NONE, &entry.audit_id)), encode(&entry));
    Ok(())
}

/// Returns the first commands that [`replay`] refused in the latest upgrade, such as `entry 372 (SetGrade)`. Returns
/// none once that upgrade is 30 days old.
pub fn refused_commands(store: &dyn Store) -> StoreResult<Vec<String>> {
    let refused = store.records(tables::RefusedCommands, (), None, Order::Ascending, MAX_LISTED)?;
    let Some((_, last)) = refused.last() else { return Ok(Vec::new()) };
    if lookup::cluster(store)?.now_ms > upgraded_at_ms(store, last)? + LISTED_MS {
        return Ok(Vec::new());
    }

    let describe = |(key, record): &(Vec<u8>, RefusedCommandRecord)| {
        phrases::render(&audit_messages::log_entry(&tables::RefusedCommands.parts(key), &record.name))
    };
    Ok(refused.iter().map(describe).collect())
}

/// Returns when the first outage after a refused command ended. The cluster may have been stopped for weeks before it
/// was upgraded.
fn upgraded_at_ms(store: &dyn Store, refused: &RefusedCommandRecord) -> StoreResult<i64> {
    let after = tables::Outages.key(refused.at_ms - 1);
    let outages = store.records(tables::Outages, (), Some(&after), Order::Ascending, 1)?;
    Ok(outages.first().map_or(refused.at_ms, |(_, outage)| outage.ended_at_ms))
}

/// Forgets the commands that the previous conversion refused.
pub(super) fn forget_refused_commands(store: &mut Overlay<'_>) -> StoreResult<()> {
    rows::clear(store, Table::RefusedCommands)
}

macro_rules! names {
    ($($variant:ident, $handler:ident;)*) => {
        /// Returns the name of a command, such as `SetGrade`.
        fn name(body: &Body) -> &'static str {
            match body {
                $(Body::$variant(_) => stringify!($variant),)*
            }
        }
    };
}

lectern_proto::commands!(names, {});
