//! Turns a state that was restored from a backup into the state of a new cluster.
//!
//! Only two things change:
//!
//! * **The cluster id is replaced.** The old cluster's nodes and certificates don't belong to the new cluster. The
//!   users are unchanged, so the old id is stored next to the new one. This lets Lectern's programs find the data that
//!   they saved under the old id.
//! * **All tokens are revoked.** A token may have been revoked after the backup, for example because a laptop was lost,
//!   a person left or a password changed. The restore would make that token valid again, and there is no way to tell
//!   which tokens are affected. Users must sign in again, and scripts need new tokens. The secrets of ssh gates are
//!   revoked for the same reason.
//!
//! Passwords, ssh keys and one-time codes are kept, because nobody could sign in without them. Cluster time stays at
//! the time of the backup. The first leader therefore records an outage from then until now, which moves the
//! deadlines in that period to the next day. Everybody is notified of it.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{AuditRecord, ScheduleRecord};

use crate::store::lookup::{self, CLUSTER_KEY};
use crate::store::overlay::Overlay;
use crate::store::phrases::audit_messages;
use crate::store::prelude::*;
use crate::store::{StoreError, decode, encode, phrases};

/// The parameters of a restore.
#[derive(Clone, Copy, Debug)]
pub struct RestoreParams<'a> {
    /// The new cluster's id.
    pub cluster_id: &'a str,
    /// The id of the backup, for the audit trail.
    pub backup_id: &'a str,
    /// A fresh ULID for the restore's audit entry.
    pub audit_id: &'a str,
    /// The index of the last log entry applied to the restored state.
    pub index: u64,
}

/// The result of a restore.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RestoreSummary {
    /// The number of revoked tokens.
    pub tokens: usize,
}

/// Gives a restored state a new cluster id, and revokes all tokens and gate secrets.
///
/// The changes are written to the overlay's running layer. The caller must commit them.
pub fn start_new_cluster(store: &mut Overlay<'_>, params: RestoreParams<'_>) -> Result<RestoreSummary, StoreError> {
    let mut cluster = lookup::cluster(store)?;
    let (subject, subject_words) = phrases::to_stored(audit_messages::backup(&params.backup_id));
    let (before, before_words) = phrases::to_stored(audit_messages::cluster(&cluster.cluster_id));
    let (after, after_words) = phrases::to_stored(audit_messages::cluster(&params.cluster_id));
    let audit = AuditRecord {
        audit_id: params.audit_id.into(),
        at_ms: cluster.now_ms,
        action: "cluster.restore".into(),
        subject,
        before,
        after,
        subject_words,
        before_words,
        after_words,
        index: params.index,
        ..AuditRecord::default()
    };
    store.put(tables::Audit, tables::Audit.key((CourseId::NONE, params.audit_id)), encode(&audit));
    // The record of the backup's cluster stays, under its id.
    store.put(tables::Cluster, cluster.cluster_id.clone().into_bytes(), encode(&cluster));
    cluster.cluster_id = params.cluster_id.into();
    store.put(tables::Cluster, CLUSTER_KEY.into(), encode(&cluster));
    let tokens = store.range(Table::Tokens, &[], None, Order::Ascending, usize::MAX)?;
    for (key, _) in &tokens {
        store.delete(tables::Tokens, key.clone());
    }
    for table in [Table::TokensByUser, Table::TokensByGate, Table::Gates] {
        for (key, _) in store.range(table, &[], None, Order::Ascending, usize::MAX)? {
            store.delete(table, key);
        }
    }
    for (key, value) in store.prefix(tables::Schedule, (), None, Order::Ascending, usize::MAX)? {
        let entry: ScheduleRecord = decode(Table::Schedule, &value)?;
        if matches!(entry.what, Some(What::TokenId(_))) {
            store.delete(tables::Schedule, key);
        }
    }
    Ok(RestoreSummary { tokens: tokens.len() })
}

#[cfg(test)]
mod tests {
    use lectern_proto::internal::v1::{ClusterRecord, IssueToken};
    use lectern_proto::v1::AccountRights;

    use super::*;
    use crate::store::overlay::Change;
    use crate::testing::{World, token};

    fn restore(world: &mut World, params: RestoreParams<'_>) -> RestoreSummary {
        let mut overlay = Overlay::new(&world.store);
        let summary = start_new_cluster(&mut overlay, params).unwrap();
        overlay.keep();
        let changes = overlay.into_changes();
        world.store.commit(changes);
        summary
    }

    #[test]
    fn all_previous_cluster_ids_are_recorded_on_restore() {
        let mut world = World::new();
        let cluster = ClusterRecord { cluster_id: "A".into(), ..lookup::cluster(&world.store).unwrap() };
        let record = Change { table: Table::Cluster, key: CLUSTER_KEY.into(), value: Some(encode(&cluster)) };
        world.store.commit(vec![record]);
        assert_eq!(lookup::predecessors(&world.store).unwrap(), [""; 0]);
        for cluster_id in ["B", "C"] {
            let audit_id = world.id();
            restore(&mut world, RestoreParams { cluster_id, backup_id: "backup", audit_id: &audit_id, index: 9 });
        }
        assert_eq!(lookup::predecessors(&world.store).unwrap(), ["A", "B"]);
        assert_eq!(lookup::cluster(&world.store).unwrap().cluster_id, "C");
    }

    #[test]
    fn restoring_replaces_cluster_id_and_revokes_tokens() {
        let mut world = World::new();
        let root = world.person("root", AccountRights { admin: true, ..AccountRights::default() });
        let body = IssueToken {
            user_id: root,
            password_version: 1,
            new_token_id: vec![7; 32],
            name: String::new(),
            lifetime_ms: 60_000,
        };
        world.send("", body).unwrap();
        let (tables, users) = ([Table::Tokens, Table::TokensByUser, Table::Schedule], world.store.len(Table::Users));
        assert_eq!(tables.map(|table| world.store.len(table)), [2, 2, 1]);
        let id = world.id();
        let params = RestoreParams { cluster_id: "NEW", backup_id: "B", audit_id: &id, index: 9 };
        assert_eq!(restore(&mut world, params), RestoreSummary { tokens: 2 });
        assert_eq!(tables.map(|table| world.store.len(table)), [0, 0, 0]);
        assert_eq!(world.store.len(Table::Users), users);
        assert_eq!(lookup::cluster(&world.store).unwrap().cluster_id, "NEW");
        assert!(world.store.value(Table::Tokens, &token("root")).unwrap().is_none());
        let audit: AuditRecord = world.store.get(tables::Audit, (CourseId::NONE, &id)).unwrap().unwrap();
        let after = phrases::render_stored(audit.after, audit.after_words.as_ref());
        assert_eq!((audit.action.as_str(), &*after), ("cluster.restore", "cluster NEW"));
    }
}
