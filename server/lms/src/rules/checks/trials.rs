//! Trial runs. A runner tries each new checker version once, without a submission, and reports what it finds.
//! It also tests the assignment's attachments, which are held back if they pass (`records/starter.rs`).
//!
//! A trial takes its course's turn in the queue. Within the course, it runs before the checks of submissions, because it
//! prepares the tests and pins their container image. A trial may take an hour, so the runner gets a long lease on it.
//! The lease ends early if the runner process is gone.

use lectern_proto::PUBLIC_TESTS;
use lectern_proto::internal::v1::{AssignmentRecord, CheckLeaseRecord, CheckerRecord, FileRecord, FileUse};
use lectern_proto::v1::{CheckLease, CheckState, Checker, EventKind, ReportCheckRequest, Trial};

use crate::access::prelude::*;
use crate::records::checks::checker;
use crate::records::checks::queue::{self, Next};
use crate::records::{assignment, file};
use crate::rules::checks::{approval, leases};

/// The maximum number of queued trials. If the queue is full, the oldest trial is dropped.
const MAX_WAITING: usize = 200;
/// A trial fails after runners have leased it this many times without reporting a result.
const MAX_TRIES: u32 = 3;
/// How long a lease lasts if its runner process stays alive.
const LEASE_MS: i64 = 3 * 60 * 60 * 1000;
/// The maximum number of problems stored for a trial. Notes have the same limit.
const MAX_FINDINGS: usize = 20;
/// The maximum length of one problem or note in a trial's report.
const MAX_FINDING_BYTES: usize = 5_000;
/// The maximum length of a score sheet.
const MAX_SHEET_BYTES: usize = 64 * 1024;
/// The maximum number of students' files that a trial lists.
const MAX_STUDENT_FILES: usize = 50;

/// Queues a trial run of the checker's newest version, unless the checker was removed or still needs approval. The
/// caller must store the updated `record`.
pub(crate) fn restart(tx: &mut Tx<'_, '_>, record: &mut CheckerRecord) -> StoreResult<()> {
    dequeue(tx, record.assignment_id())?;
    (record.trial, record.trial_lease, record.trial_tries) = (None, None, 0);
    if record.removed || checker::needs_approval(&checker::settings(&checker::newest(&*tx.store, record)?)) {
        return Ok(());
    }
    record.trial = Some(Trial { state: CheckState::Waiting.into(), ..Trial::default() });
    leases::change_runner(tx, UserId::NONE, |all| {
        if all.trial_assignment_ids.len() >= MAX_WAITING {
            all.trial_assignment_ids.remove(0);
        }
        all.trial_assignment_ids.push(record.assignment_id.clone());
    })
}

/// Queues a trial run of an assignment's new attachments. Those that were held back stay so until it has a result.
pub(crate) fn try_new_starter(tx: &mut Tx<'_, '_>, assignment: &mut AssignmentRecord) -> StoreResult<()> {
    let mut is_tried = false;
    if let Some(mut record) = checker::of(&*tx.store, assignment)?.filter(|record| record.trial.is_some()) {
        restart(tx, &mut record)?;
        is_tried = record.trial.is_some();
        tx.put(tables::Checkers, assignment.id(), &record);
    }
    assignment.starter_is_solved &= is_tried && !assignment.attachment_file_ids.is_empty();
    Ok(())
}

fn assignment_of(store: &dyn Store, record: &CheckerRecord) -> StoreResult<AssignmentRecord> {
    Ok(lookup::assignment(store, record.course_id(), &record.assignment_id)?.unwrap_or_default())
}

/// Stores whether an assignment's attachments pass all tests.
fn record_starter(tx: &mut Tx<'_, '_>, record: &CheckerRecord, passes: bool) -> StoreResult<()> {
    let mut assignment = assignment_of(&*tx.store, record)?;
    let is_solved = passes && !assignment.attachment_file_ids.is_empty();
    if assignment.starter_is_solved == is_solved {
        return Ok(());
    }

    assignment.starter_is_solved = is_solved;
    tx.put(tables::Assignments, (assignment.course_id(), assignment.id()), &assignment);
    if assignment::is_published(&assignment) {
        tx.event(EventKind::Assignment, assignment.course_id(), &assignment.assignment_id, Audience::Course);
    }
    Ok(())
}

fn queued(store: &dyn Store) -> StoreResult<Vec<String>> {
    Ok(store.get(tables::CheckRunners, UserId::NONE)?.unwrap_or_default().trial_assignment_ids)
}

/// Removes an assignment's trial from the queue.
pub(crate) fn dequeue(tx: &mut Tx<'_, '_>, assignment_id: &AssignmentId) -> StoreResult<()> {
    if !queued(&*tx.store)?.iter().any(|id| id == assignment_id) {
        return Ok(());
    }
    leases::change_runner(tx, UserId::NONE, |all| all.trial_assignment_ids.retain(|id| id != assignment_id))
}

/// Returns the checkers that need a trial run, oldest first. Skips trials that are still leased to a live runner
/// process, i.e. one listed in `alive`.
pub(crate) fn waiting(store: &dyn Store, alive: &[String], now_ms: i64) -> StoreResult<Vec<CheckerRecord>> {
    let is_held = |lease: &CheckLeaseRecord| alive.contains(&lease.process) && lease.ends_at_ms > now_ms;
    let mut waiting = Vec::new();
    for assignment_id in queued(store)? {
        let record = store.get(tables::Checkers, AssignmentId::new(&assignment_id))?;
        waiting.extend(record.filter(|record| !record.trial_lease.as_ref().is_some_and(is_held)));
    }
    Ok(waiting)
}

/// Removes a trial from `waiting` and returns it, if its turn comes before that of the queue's `next` check. The trial's
/// course has then had its turn.
pub(crate) fn take_turn(
    tx: &mut Tx<'_, '_>,
    waiting: &mut Vec<CheckerRecord>,
    next: Option<&Next>,
) -> StoreResult<Option<CheckerRecord>> {
    let last = queue::last_course_id(&*tx.store)?;
    let turn = |course_id: &CourseId| queue::turn(course_id.as_bytes(), &last);
    let Some(first) = (0..waiting.len()).min_by_key(|at| turn(waiting[*at].course_id())) else { return Ok(None) };

    if let Some(Next::Ready(check) | Next::HeldBack(check)) = next
        && !check.rerun
        && turn(check.course_id()) < turn(waiting[first].course_id())
    {
        return Ok(None);
    }

    let record = waiting.remove(first);
    leases::change_runner(tx, UserId::NONE, |all| all.last_course_id.clone_from(&record.course_id))?;
    Ok(Some(record))
}

/// Leases a checker's trial to `process`, which is one of the calling runner's processes.
pub(crate) fn lease(tx: &mut Tx<'_, '_>, mut record: CheckerRecord, process: &str) -> StoreResult<Option<CheckLease>> {
    if record.trial_tries >= MAX_TRIES {
        let problems = vec!["No runner finished the trial run. Ask an administrator to read their logs.".into()];
        finish(tx, record, &Trial { problems, ..Trial::default() })?;
        return Ok(None);
    }
    let tests = tests(&*tx.store, &record)?;
    let lease = CheckLease {
        check_id: record.assignment_id.clone(),
        lease: tx.ids.next_id(),
        ends_at_ms: tx.now_ms() + LEASE_MS,
        checker: Some(tests),
        trial: true,
        files: file::file_refs(&*tx.store, &assignment_of(&*tx.store, &record)?.attachment_file_ids)?,
        ..CheckLease::default()
    };
    record.trial_tries += 1;
    record.trial.get_or_insert_default().set_state(CheckState::Running);
    record.trial_lease = Some(CheckLeaseRecord {
        lease_id: lease.lease.clone(),
        runner_user_id: tx.actor.user_id().into(),
        process: process.into(),
        ends_at_ms: lease.ends_at_ms,
    });
    tx.put(tables::Checkers, record.assignment_id(), &record);
    Ok(Some(lease))
}

/// Returns the tests that a checker's trial runs.
pub(crate) fn tests(store: &dyn Store, record: &CheckerRecord) -> StoreResult<Checker> {
    let course = store.get(tables::Courses, record.course_id())?.unwrap_or_default();
    let assignment = assignment_of(store, record)?;
    let mut tests = checker::to_runner(store, &course.slug, &assignment, &checker::newest(store, record)?)?;
    tests.files.retain(|file| file.name != PUBLIC_TESTS);
    Ok(tests)
}

/// Records a runner's report on a trial. If the report has no result, the trial is requeued. Returns false if the
/// runner doesn't hold the lease.
pub(crate) fn report(tx: &mut Tx<'_, '_>, request: &ReportCheckRequest) -> StoreResult<bool> {
    let Some(mut record) = tx.store.get(tables::Checkers, AssignmentId::new(&request.check_id))? else {
        return Ok(false);
    };
    let lease = record.trial_lease.take();
    if !lease.is_some_and(|lease| lease.lease_id == request.lease && lease.runner_user_id == tx.actor.user_id()) {
        return Ok(false);
    }
    if let Some(result) = &request.trial {
        finish(tx, record, result)?;
    } else {
        record.trial.get_or_insert_default().set_state(CheckState::Waiting);
        tx.put(tables::Checkers, AssignmentId::new(&request.check_id), &record);
    }
    Ok(true)
}

fn finish(tx: &mut Tx<'_, '_>, mut record: CheckerRecord, result: &Trial) -> StoreResult<()> {
    let assignment_id = record.assignment_id().to_owned();
    let limit = |text: &String| text[..text.floor_char_boundary(MAX_FINDING_BYTES)].to_owned();
    let mut version = checker::newest(&*tx.store, &record)?;
    if version.pinned_image.is_empty() && !checker::settings(&version).image.is_empty() {
        version.pinned_image = limit(&result.pinned_image);
    }
    result.sheet[..result.sheet.floor_char_boundary(MAX_SHEET_BYTES)].clone_into(&mut version.sheet);
    tx.put(tables::CheckerVersions, (&assignment_id, version.version), &version);

    let state = if result.problems.is_empty() { CheckState::Checked } else { CheckState::Failed };
    record.trial_lease = None;
    record.trial = Some(Trial {
        student_files: result.student_files.iter().take(MAX_STUDENT_FILES).map(limit).collect(),
        state: state.into(),
        problems: result.problems.iter().take(MAX_FINDINGS).map(limit).collect(),
        notes: result.notes.iter().take(MAX_FINDINGS).map(limit).collect(),
        needs_approval: result.needs_approval,
        pinned_image: version.pinned_image.clone(),
        starter_passes: result.starter_passes,
        sheet: String::new(),
    });
    if let Some(passes) = result.starter_passes {
        record_starter(tx, &record, passes)?;
    }
    dequeue(tx, &assignment_id)?;
    if result.needs_approval {
        let course = tx.store.get(tables::Courses, record.course_id())?.unwrap_or_default();
        approval::require(tx, &assignment_id, version, course.trusted_checkers)?;
        if course.trusted_checkers {
            restart(tx, &mut record)?;
        }
    }
    tx.put(tables::Checkers, &assignment_id, &record);
    tx.event(EventKind::Assignment, record.course_id(), &assignment_id, Audience::Staff);
    Ok(())
}

/// Returns true if the calling runner has leased a trial that needs the file.
pub(crate) fn needs_file(view: &View<'_>, file: &FileRecord) -> StoreResult<bool> {
    if !matches!(file.r#use(), FileUse::Checker | FileUse::Attachment) {
        return Ok(false);
    }
    let record = view.store.get(tables::Checkers, AssignmentId::new(&file.used_by_id))?.unwrap_or_default();
    if record.trial_lease.as_ref().is_none_or(|lease| lease.runner_user_id != view.actor.user_id()) {
        return Ok(false);
    }
    if file.r#use() == FileUse::Attachment {
        return Ok(assignment_of(view.store, &record)?.attachment_file_ids.contains(&file.file_id));
    }
    let version = checker::newest(view.store, &record)?;
    Ok(checker::runner_file_ids(view.store, record.assignment_id(), &version)?.contains(&file.file_id))
}
