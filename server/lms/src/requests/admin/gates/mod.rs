//! Manages ssh gates and the sign-ins made through them. `access/gate.rs` defines the rights of these sign-ins.

use lectern_proto::internal::v1::{AddGate, GateConnection, GateRecord};
use lectern_proto::v1::{self, Gate};

use crate::access::prelude::*;
use crate::requests::admin::auth;
use crate::rules::audit::Entry;
use crate::store::refusal::Failure;
use crate::store::tables::Prefix;

/// Adds a gate. The response's `secret` is left empty, because only the API layer knows the secret.
pub(crate) fn add_gate(tx: &mut Tx<'_, '_>, request: &AddGate) -> Result<v1::AddGateResponse> {
    tx.actor.require_admin()?;
    validate::slug("name", &request.name)?;
    let gates = all_gates(tx.store)?;
    if gates.iter().any(|gate| gate.name == request.name) {
        return refuse(because::gate_name_taken(&request.name));
    }
    if gates.len() >= limits::GATES {
        return refuse(because::too_many_gates(&limits::GATES));
    }
    let gate = Gate { gate_id: tx.ids.next_id(), name: request.name.clone(), added_at_ms: tx.now_ms() };
    let record = GateRecord { gate: Some(gate.clone()), secret_hash: request.secret_hash.clone() };
    tx.put(tables::Gates, &gate.gate_id, &record);
    Entry::for_cluster("gate.add", &gate.name).write(tx);
    Ok(v1::AddGateResponse { gate: Some(gate), secret: String::new() })
}

/// Removes a gate and ends all sign-ins made through it.
pub(crate) fn remove_gate(tx: &mut Tx<'_, '_>, request: &v1::RemoveGateRequest) -> Result<v1::RemoveGateResponse> {
    tx.actor.require_admin()?;
    let gate = all_gates(tx.store)?.into_iter().find(|gate| gate.name == request.name);
    let gate = gate.ok_or_else(|| because::no_gate(&request.name))?;
    tx.delete(tables::Gates, &gate.gate_id);
    end_sign_ins(tx, &*gate.gate_id)?;
    Entry::for_cluster("gate.remove", &gate.name).write(tx);
    Ok(v1::RemoveGateResponse {})
}

/// Returns all gates. Only administrators can list them.
pub fn list_gates(view: &View<'_>, _request: &v1::ListGatesRequest) -> Result<v1::ListGatesResponse> {
    view.actor.require_admin()?;
    Ok(v1::ListGatesResponse { gates: all_gates(view.store)? })
}

fn all_gates(store: &dyn Store) -> StoreResult<Vec<Gate>> {
    let records = store.scan(tables::Gates, (), usize::MAX)?;
    Ok(records.into_iter().filter_map(|record| record.gate).collect())
}

/// Returns the gate if `is_valid` accepts the stored hash of the gate's secret. The refusal is the same for an unknown
/// gate and for a rejected hash.
pub fn authenticate(store: &dyn Store, gate_id: &str, is_valid: impl FnOnce(&[u8]) -> bool) -> Result<Gate> {
    let record = store.get(tables::Gates, gate_id)?;
    record.filter(|record| is_valid(&record.secret_hash)).and_then(|record| record.gate).ok_or_else(unknown_gate)
}

/// Returns the refusal for a secret or pass that doesn't belong to any gate.
pub fn unknown_gate() -> Failure {
    because::gate_unknown().into()
}

/// Refuses a gate's pass if it has expired.
pub fn require_unexpired(until_ms: i64, now_ms: i64) -> Result<()> {
    if now_ms < until_ms { Ok(()) } else { refuse(because::gate_pass_expired()) }
}

/// Returns true if a user is signed in on the given gate connection.
pub fn has_sign_ins(store: &dyn Store, connection: &GateConnection) -> StoreResult<bool> {
    let prefix = (&*connection.gate_id, &*connection.connection_id);
    store.contains_prefix(tables::TokensByGate, prefix)
}

/// Ends all sign-ins made on a gate connection.
pub(crate) fn end_gate_connection(
    tx: &mut Tx<'_, '_>,
    connection: &GateConnection,
) -> Result<v1::EndGateConnectionResponse> {
    end_sign_ins(tx, (&*connection.gate_id, &*connection.connection_id))?;
    Ok(v1::EndGateConnectionResponse {})
}

fn end_sign_ins(tx: &mut Tx<'_, '_>, prefix: impl Prefix<tables::TokensByGate>) -> StoreResult<()> {
    for key in tx.store.keys(tables::TokensByGate, prefix, usize::MAX)? {
        let (.., token_id) = tables::TokensByGate.parts(&key);
        if let Some(token) = tx.store.get(tables::Tokens, token_id)? {
            auth::drop_token(tx, &token);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests;
