//! Reruns: checking each student's counted attempt again with the newest checker version. Students keep seeing their
//! old results until an instructor applies the rerun.

use lectern_proto::internal::v1::{AssignmentRecord, CheckWalk, CheckerRecord, RerunRecord, Words};
use lectern_proto::v1::{self, EventKind, RerunAction};

use crate::access::actor::{CourseAccess, Role};
use crate::access::context::{Audience, Tx};
use crate::records::assignment;
use crate::records::checks::checker;
use crate::rules::audit;
use crate::rules::checks::{storage, walk};
use crate::store::phrases::{audit_messages, because};
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};
use crate::store::{Store, StoreResult, lookup, validate};

/// Starts, applies, drops or undoes a rerun.
pub(crate) fn rerun_checks(tx: &mut Tx<'_, '_>, request: &v1::RerunChecksRequest) -> Result<v1::RerunChecksResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let Some(record) = checker::of(&*tx.store, &assignment)?.filter(|checker| !checker.removed) else {
        return refuse(because::no_checker(&assignment.slug));
    };
    let (rerun, change, walk_kind) = match request.action() {
        RerunAction::Unspecified => return refuse(because::unknown_rerun_action()),
        RerunAction::Start => {
            let rerun = new_rerun(tx, &assignment, &record)?;
            let change = audit_messages::rerun_started(&rerun.version);
            (Some(rerun), change, Some(CheckWalk::Rerun))
        }
        action => apply_action(find_rerun(&assignment, &record, &request.rerun_id)?, action)?,
    };
    let rerun_id = rerun.as_ref().map_or_default(|rerun| rerun.rerun_id.clone());
    storage::change_checker(tx, assignment.id(), |checker| checker.rerun = rerun)?;
    write_audit(tx, &access, &assignment, &change, &reason);
    if let Some(walk_kind) = walk_kind {
        walk::begin(tx, &assignment, walk_kind, &rerun_id)?;
    }
    tx.event(EventKind::Assignment, assignment.course_id(), &assignment.assignment_id, Audience::Staff);
    let rerun = checker::of(&*tx.store, &assignment)?.and_then(|checker| checker.rerun);
    Ok(v1::RerunChecksResponse { rerun: rerun.map(|rerun| to_proto(&*tx.store, &rerun)).transpose()? })
}

/// Builds the record for a new rerun. Refuses if the previous rerun is still busy, or is still waiting to be applied or
/// dropped.
fn new_rerun(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, record: &CheckerRecord) -> Result<RerunRecord> {
    match &record.rerun {
        Some(last) if last.busy => return refuse(because::rerun_is_busy()),
        Some(last) if !last.applied => return refuse(because::rerun_is_open(&assignment.slug)),
        _ => {}
    }
    Ok(RerunRecord {
        rerun_id: tx.ids.next_id(),
        version: record.version,
        started_at_ms: tx.now_ms(),
        started_by_user_id: tx.actor.user_id().into(),
        busy: true,
        ..RerunRecord::default()
    })
}

fn find_rerun(assignment: &AssignmentRecord, record: &CheckerRecord, rerun_id: &str) -> Result<RerunRecord> {
    let found = record.rerun.clone().filter(|rerun| rerun.rerun_id == rerun_id);
    Ok(found.ok_or_else(|| because::no_rerun(&assignment.slug))?)
}

/// Performs `action` on a rerun. Returns the updated rerun (`None` if dropped), the audit log text, and an optional
/// `CheckWalk`. The caller must start that walk, which processes the attempts in the background.
fn apply_action(rerun: RerunRecord, action: RerunAction) -> Result<(Option<RerunRecord>, Words, Option<CheckWalk>)> {
    if rerun.busy {
        return refuse(because::rerun_is_busy());
    }
    match action {
        RerunAction::Undo if !rerun.applied || rerun.undone => refuse(because::rerun_not_applied()),
        RerunAction::Undo => {
            let undone = RerunRecord { undone: true, busy: true, ..rerun };
            Ok((Some(undone), audit_messages::rerun_undone(), Some(CheckWalk::Undo)))
        }
        _ if rerun.applied => refuse(because::rerun_was_applied()),
        RerunAction::Apply if rerun.done < rerun.total => refuse(because::rerun_goes_on(&rerun.done, &rerun.total)),
        RerunAction::Apply => {
            let change = audit_messages::rerun_applied(&rerun.up, &rerun.down);
            Ok((Some(RerunRecord { applied: true, busy: true, ..rerun }), change, Some(CheckWalk::Apply)))
        }
        _ => Ok((None, audit_messages::rerun_dropped(), None)),
    }
}

fn write_audit(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    change: &Words,
    reason: &str,
) {
    let entry = audit::Entry {
        course_id: access.course.id(),
        action: "checker.rerun",
        subject: &format!("{}/{}", access.course.slug, assignment.slug),
        after: change,
        reason: &reason,
        ..audit::Entry::default()
    };
    audit::write(tx, entry);
}

pub(crate) fn to_proto(store: &dyn Store, rerun: &RerunRecord) -> StoreResult<v1::Rerun> {
    Ok(v1::Rerun {
        rerun_id: rerun.rerun_id.clone(),
        version: rerun.version,
        total: rerun.total,
        done: rerun.done,
        failed: rerun.failed,
        up: rerun.up,
        down: rerun.down,
        same: rerun.same,
        applied: rerun.applied,
        undone: rerun.undone,
        started_at_ms: rerun.started_at_ms,
        started_by: Some(lookup::person(store, rerun.started_by_user_id())?),
        busy: rerun.busy,
    })
}
