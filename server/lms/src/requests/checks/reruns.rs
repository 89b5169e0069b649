//! Requests that test submitted work again with the newest checker version: the whole class, or one attempt.

use lectern_proto::internal::v1::{AssignmentRecord, CheckWalk, CheckerRecord, RerunRecord, Words};
use lectern_proto::v1::{self, EventKind, RerunAction};

use crate::access::prelude::*;
use crate::records::checks::{checker, pending};
use crate::records::{anonymous, assignment, effective_attempt};
use crate::rules::checks::{rerun, retest, storage, walk};
use crate::rules::{anonymity, audit};
use crate::store::phrases::audit_messages;

/// Starts, applies, drops or undoes a rerun.
pub(crate) fn rerun_checks(tx: &mut Tx<'_, '_>, request: &v1::RerunChecksRequest) -> Result<v1::RerunChecksResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let Some(record) = checker::of(&*tx.store, &assignment)?.filter(|checker| !checker.removed) else {
        return refuse(because::no_checker(&assignment.slug));
    };

    let is_automatically_applied = record.rerun.as_ref().is_some_and(|it| {
        it.rerun_id == request.rerun_id && it.is_automatic && it.applied && !it.undone && it.held == 0
    });
    match request.action() {
        RerunAction::Unspecified => return refuse(because::unknown_rerun_action()),
        RerunAction::Start if pending::automatic_rerun(&record).is_some() => {}
        RerunAction::Apply if is_automatically_applied => {}
        RerunAction::Start => {
            require_no_open_rerun(&assignment, &record)?;
            write_audit(tx, &access, &assignment, &audit_messages::rerun_started(&record.version), &reason);
            rerun::start(tx, &assignment, rerun::Kind::Manual)?;
        }
        action => {
            let (rerun, change, walk_kind) =
                apply_action(find_rerun(&assignment, &record, &request.rerun_id)?, action)?;
            storage::change_checker(tx, assignment.id(), |checker| checker.rerun = rerun)?;
            write_audit(tx, &access, &assignment, &change, &reason);
            if let Some(walk_kind) = walk_kind {
                walk::begin(tx, &assignment, walk_kind, &request.rerun_id)?;
            }
        }
    }

    tx.event(EventKind::Assignment, assignment.course_id(), &assignment.assignment_id, Audience::Staff);
    let rerun = checker::of(&*tx.store, &assignment)?.and_then(|checker| checker.rerun);
    Ok(v1::RerunChecksResponse { rerun: rerun.map(|rerun| to_proto(&*tx.store, &rerun)).transpose()? })
}

/// Tests one attempt again, for the student and the teammates who share it.
pub(crate) fn retest_attempt(
    tx: &mut Tx<'_, '_>,
    request: &v1::RetestAttemptRequest,
) -> Result<v1::RetestAttemptResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    let student = anonymous::student_by_name(&tx.view(), &access, &assignment, &request.user)?;
    let Some(record) = checker::of(&*tx.store, &assignment)?.filter(|it| !it.removed && !it.stopped) else {
        return refuse(because::no_running_tests(&assignment.slug));
    };

    let attempt = match request.attempt {
        0 => effective_attempt::attempt(&*tx.store, assignment.id(), student.user_id())?,
        attempt => attempt,
    };
    let Some(submission) = tx.store.get(tables::Submissions, (assignment.id(), student.user_id(), attempt))? else {
        return refuse(because::nothing_to_retest(&student.username));
    };
    retest::start(tx, &record, &submission)?;

    let subject = format!("{}/{} {}", access.course.slug, assignment.slug, student.username);
    let entry = audit::Entry::new(access.course.id(), "checker.rerun", &subject)
        .after(&audit_messages::rerun_started(&record.version));
    anonymity::write_audit(tx, &assignment, student.user_id(), entry)?;
    Ok(v1::RetestAttemptResponse {})
}

/// Refuses if the previous rerun is still busy, or is still waiting to be applied or dropped.
fn require_no_open_rerun(assignment: &AssignmentRecord, record: &CheckerRecord) -> Result<()> {
    match &record.rerun {
        Some(last) if last.busy => refuse(because::rerun_is_busy()),
        Some(last) if !last.applied => refuse(because::rerun_is_open(&assignment.slug)),
        _ => Ok(()),
    }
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
    audit::Entry::new(access.course.id(), "checker.rerun", &format!("{}/{}", access.course.slug, assignment.slug))
        .after(change)
        .reason(&reason)
        .write(tx);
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
        is_automatic: rerun.is_automatic,
        held: rerun.held,
    })
}
