//! Receipts: their content, and the keys that sign them.
//!
//! For each signing key, the state stores the public key and a salt. Nodes derive the private key from the salt and the
//! cluster secret. Data from the store, the log or a backup is therefore not enough to sign a receipt.
//!
//! Receipts are signed with the newest key. The leader creates the first key. The leader also creates a new key if the
//! state was restored from another cluster's backup, or if a node has left the cluster. That node's disk still holds
//! the cluster secret and the salt. Administrators can rotate the key.
//!
//! The salt must never leave the nodes, because other secrets are derived from it too.

use lectern_proto::internal::v1::{ReceiptKeyRecord, SetReceiptKey, SubmissionRecord};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::{anonymous, receipt_key};
use crate::requests::coursework::attempts;
use crate::rules::audit;
use crate::store::phrases::audit_messages;

/// The maximum number of stored keys. Clients that verify receipts download all of them.
const MAX_KEYS: usize = 500;
/// The length of both a salt and a public key.
const KEY_BYTES: usize = 32;

/// The data that a node needs to sign a receipt.
#[derive(Clone, Debug, PartialEq)]
pub struct ReceiptData {
    /// The cluster that issues the receipt.
    pub cluster_id: String,
    /// The stored submission.
    pub submission: v1::Submission,
    /// The current signing key.
    pub key: ReceiptKeyRecord,
}

/// Returns the current key's salt. If the previous key was retired after `since_ms`, its salt is returned second.
pub fn salts(store: &dyn Store, since_ms: i64) -> StoreResult<Vec<Vec<u8>>> {
    let latest = store.records(tables::ReceiptKeys, (), None, Order::Descending, 2)?;
    let is_valid = |key: &ReceiptKeyRecord| key.retired_at_ms.is_none_or(|retired_at_ms| retired_at_ms > since_ms);
    Ok(latest.into_iter().map(|(_, key)| key).filter(is_valid).map(|key| key.salt).collect())
}

/// Returns the data for an attempt's receipt. Available to the student who submitted it and to the course's staff.
pub fn get_receipt(view: &View<'_>, request: &v1::GetReceiptRequest) -> Result<ReceiptData> {
    let wanted = v1::GetSubmissionRequest {
        course: request.course.clone(),
        assignment: request.assignment.clone(),
        user: request.user.clone(),
        attempt: request.attempt,
    };
    let mut submission = attempts::get_submission(view, &wanted)?.submission.unwrap_or_default();
    anonymous::require_known_submitter(&submission)?;
    // A receipt must never change, so use the due date and lateness recorded at submission, even if the due date has
    // moved since.
    let student = submission.submitter.as_ref().map_or("", |student| &*student.user_id);
    let key = (submission.assignment_id(), UserId::new(student), submission.attempt);
    let record: SubmissionRecord = view.store.get(tables::Submissions, key)?.unwrap_or_default();
    (submission.due_at_ms, submission.late) = (record.due_at_ms, record.late);
    let key = receipt_key::current_key(view.store)?.ok_or_else(because::no_receipts_yet)?;
    Ok(ReceiptData { cluster_id: lookup::cluster(view.store)?.cluster_id, submission, key })
}

/// Returns all public keys. Anyone may call this.
pub fn list_receipt_keys(store: &dyn Store) -> Result<v1::ListReceiptKeysResponse> {
    let rows = store.scan(tables::ReceiptKeys, (), MAX_KEYS)?;
    let keys = rows.into_iter().map(to_proto).collect();
    Ok(v1::ListReceiptKeysResponse { cluster_id: lookup::cluster(store)?.cluster_id, keys })
}

/// Retires the current signing key and installs a new one.
pub(crate) fn set_receipt_key(tx: &mut Tx<'_, '_>, request: &SetReceiptKey) -> Result<v1::RotateReceiptKeyResponse> {
    tx.actor.require_admin()?;
    if request.salt.len() != KEY_BYTES || request.public_key.len() != KEY_BYTES || request.key_id.is_empty() {
        return refuse(because::bad_receipt_key());
    }
    let reason = validate::optional_line("reason", &request.reason)?;
    let keys = tx.store.range(Table::ReceiptKeys, &[], None, Order::Ascending, MAX_KEYS)?;
    if keys.len() == MAX_KEYS {
        tx.delete_row(tables::ReceiptKeys, keys[0].0.clone());
    }
    let before = receipt_key::last(&*tx.store)?;
    if let Some((row_key, key)) = &before {
        let retired = ReceiptKeyRecord { retired_at_ms: Some(tx.now_ms()), ..key.clone() };
        tx.put(tables::ReceiptKeys, tables::ReceiptKeys.parts(row_key), &retired);
    }
    let key = ReceiptKeyRecord {
        key_id: request.key_id.clone(),
        public_key: request.public_key.clone(),
        salt: request.salt.clone(),
        created_at_ms: tx.now_ms(),
        retired_at_ms: None,
        departed_nodes: request.departed_nodes,
    };
    tx.put(tables::ReceiptKeys, tx.context.index, &key);
    audit::Entry::for_cluster("receipt_key.set", &audit_messages::receipt_key())
        .before(&before.map_or_default(|(_, key)| key.key_id))
        .after(&key.key_id.clone())
        .reason(&reason)
        .write(tx);
    Ok(v1::RotateReceiptKeyResponse { key: Some(to_proto(key)) })
}

fn to_proto(key: ReceiptKeyRecord) -> v1::ReceiptKey {
    let ReceiptKeyRecord { key_id, public_key, created_at_ms, retired_at_ms, salt: _, departed_nodes: _ } = key;
    v1::ReceiptKey { key_id, public_key, created_at_ms, retired_at_ms }
}

#[cfg(test)]
mod tests;
