//! Public runs, in which a student runs the public tests on a runner without submitting. Handles the requests of both
//! students and runners.

use lectern_proto::PUBLIC_TESTS;
use lectern_proto::internal::v1::{
    AssignmentRecord, CheckerRecord, FileRecord, FileUse, PublicRunRecord, UploadPurpose,
};
use lectern_proto::v1::{self, CheckLease, CheckState};

use crate::access::prelude::*;
use crate::records::checks::public_run::{self, QUOTA_WINDOW_MS};
use crate::records::checks::shown::Reader;
use crate::records::checks::{check, checker};
use crate::records::{assignment, file, upload};
use crate::requests::checks::{report, runners};
use crate::requests::coursework::uploads::{self, NewSession};
use crate::requests::messages::help_queue::answers;
use crate::rules::checks::public_runs;
use crate::rules::stored_files;

/// The maximum total size of a public run's files. These files don't count towards storage quotas, so they can't use up
/// the space that a student needs for submissions.
const MAX_BYTES: u64 = 10 << 20;
/// The error message shown if no runner finished a public run.
const ABANDONED: &str = "No runner finished the tests. This run does not count. Try again later.";

/// Creates a public run, and opens an upload session for the files to test.
pub(crate) fn begin_public_run(
    tx: &mut Tx<'_, '_>,
    request: &v1::BeginPublicRunRequest,
) -> Result<v1::BeginPublicRunResponse> {
    let access = CourseAccess::open(&*tx.store, &tx.actor, &request.course)?;
    access.require_open()?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    runs_left(&tx.view(), &access, &assignment)?;
    let bytes = request.files.iter().map(|file| file.size).fold(0, u64::saturating_add);
    if bytes > MAX_BYTES {
        return refuse(because::run_too_large(&bytes.div_ceil(1024), &(MAX_BYTES / 1024)));
    }
    require_runner(&tx.view())?;
    let session = uploads::open_session(
        tx,
        &NewSession {
            course: &access.course,
            purpose: UploadPurpose::PublicRun,
            assignment_id: AssignmentId::EMPTY,
            pledge_id: "",
            directory: true,
            files: &request.files,
        },
    )?;
    let run = PublicRunRecord {
        run_id: session.upload_id.clone(),
        course_id: assignment.course_id,
        assignment_id: assignment.assignment_id,
        user_id: tx.actor.user_id().into(),
        begun_at_ms: tx.now_ms(),
        since_ms: tx.now_ms(),
        ..PublicRunRecord::default()
    };
    public_runs::begin(tx, &run)?;
    let run = Some(to_proto(&tx.view(), &access, run)?);
    Ok(v1::BeginPublicRunResponse { upload: Some(upload::to_proto(&*tx.store, &session)?), run })
}

/// Returns how many more runs the caller can begin now. Refuses if they can't begin any.
pub(crate) fn runs_left(view: &View<'_>, access: &CourseAccess, assignment: &AssignmentRecord) -> Result<u32> {
    let (course_id, assignment_id, slug) = (assignment.course_id(), assignment.id(), &assignment.slug);
    let is_open = assignment::is_open_to(view, access, assignment)?;
    let Some(tests) = public_run::tests(view.store, course_id, assignment_id)?.filter(|_| is_open) else {
        let is_stopped = is_open && checker::of(view.store, assignment)?.is_some_and(|it| it.stopped);
        return refuse(if is_stopped { because::public_runs_off(&slug) } else { because::no_public_tests(&slug) });
    };
    let per_day = public_run::per_day(&tests.settings.unwrap_or_default());
    if per_day == 0 {
        return refuse(because::public_runs_off(&slug));
    }
    let now_ms = view.now_ms;
    let used = public_run::quota(view.store, (course_id, view.actor.user_id(), assignment_id), now_ms)?.begun_at_ms;
    if let Some(oldest) = used.len().checked_sub(per_day as usize) {
        let until_ms = used[oldest] + QUOTA_WINDOW_MS;
        let minutes = (until_ms - now_ms + 59_999) / 60_000;
        let refusal = because::no_runs_left(&per_day, &slug, &(minutes / 60), &(minutes % 60));
        return Err(refusal.with("limit", per_day).with("until_ms", until_ms).into());
    }
    Ok(per_day.saturating_sub(u32::try_from(used.len()).unwrap_or(u32::MAX)))
}

/// Refuses if no runner would take a run.
pub(crate) fn require_runner(view: &View<'_>) -> Result<()> {
    if runners::active_process_count(view)? == 0 {
        return refuse(because::no_runner_is_working());
    }
    Ok(())
}

/// Queues a run whose files are uploaded. Repeating the request changes nothing.
pub(crate) fn queue_public_run(
    tx: &mut Tx<'_, '_>,
    request: &v1::QueuePublicRunRequest,
) -> Result<v1::QueuePublicRunResponse> {
    let Some(run) = find_own(tx, &request.run_id)? else { return refuse(because::no_public_run()) };
    if run.state() == CheckState::Unspecified {
        finish_upload(tx, run)?;
    }
    Ok(v1::QueuePublicRunResponse {})
}

/// Stores the uploaded files of the caller's run, which then waits for a runner.
pub(crate) fn finish_upload(tx: &mut Tx<'_, '_>, mut run: PublicRunRecord) -> Result<()> {
    let session = uploads::own_session(tx, &run.run_id)?;
    let files = stored_files::finish_upload(tx, &session, FileUse::PublicRun, &run.run_id)?;
    run.file_ids = files.into_iter().map(|file| file.file_id).collect();
    Ok(public_runs::set_state(tx, run, CheckState::Waiting)?)
}

/// Deletes one of the caller's runs, if it still exists.
pub(crate) fn delete_public_run(
    tx: &mut Tx<'_, '_>,
    request: &v1::DeletePublicRunRequest,
) -> Result<v1::DeletePublicRunResponse> {
    if find_own(tx, &request.run_id)?.is_some() {
        public_runs::delete(tx, &request.run_id)?;
    }
    Ok(v1::DeletePublicRunResponse {})
}

fn find_own(tx: &Tx<'_, '_>, run_id: &str) -> Result<Option<PublicRunRecord>> {
    let user_id = tx.actor.user()?.id();
    Ok(public_run::find(&*tx.store, run_id)?.filter(|run| run.user_id == *user_id))
}

/// Returns the caller's latest run for an assignment.
pub fn get_public_run(view: &View<'_>, request: &v1::GetPublicRunRequest) -> Result<v1::GetPublicRunResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    let key = (assignment.course_id(), view.actor.user_id(), assignment.id());
    let run = public_run::find(view.store, &public_run::quota(view.store, key, view.now_ms)?.run_id)?;
    Ok(v1::GetPublicRunResponse { run: run.map(|run| to_proto(view, &access, run)).transpose()? })
}

fn to_proto(view: &View<'_>, access: &CourseAccess, mut run: PublicRunRecord) -> Result<v1::PublicRun> {
    let record = view.store.get(tables::Checkers, run.assignment_id())?.unwrap_or_default();
    let runs_per_day = public_run::per_day(&checker::settings(&checker::newest(view.store, &record)?));
    let used = public_run::quota(view.store, public_run::quota_key(&run), view.now_ms)?.begun_at_ms.len();
    let mut check = v1::Check { state: run.state, ..v1::Check::default() };
    match run.state() {
        CheckState::Waiting => check.before = public_run::count_ahead(view.store, &run)?,
        CheckState::Failed if run.failure.is_empty() => check.failure = ABANDONED.into(),
        CheckState::Failed => check.failure = run.failure,
        CheckState::Checked => {
            // Show only the always-visible tests, regardless of the caller's role or the date. This matches a run on
            // the student's own machine.
            let reader = Reader { is_grader: false, is_closed: false, is_graded: false };
            let mut report = run.report.take().unwrap_or_default();
            let max_score = report.max_score;
            check.hidden_tests = reader.redact(&mut report, max_score);
            answers::add_to_report(view, run.course_id(), run.assignment_id(), &mut report, true)?;
            check.report = Some(report);
        }
        CheckState::Running | CheckState::Unspecified => {}
    }
    Ok(v1::PublicRun {
        run_id: run.run_id,
        course_slug: access.course.slug.clone(),
        check: Some(check),
        runs_left: runs_per_day.saturating_sub(u32::try_from(used).unwrap_or(u32::MAX)),
        runs_per_day,
    })
}

/// Returns the digest of the checker's newest public tests, or nothing if it has none.
pub(super) fn digest(store: &dyn Store, record: &CheckerRecord) -> StoreResult<Vec<u8>> {
    let file_ids = checker::file_ids(store, record.assignment_id(), &checker::newest(store, record)?)?;
    let public = file::file_refs(store, &file_ids)?.into_iter().find(|file| file.name == PUBLIC_TESTS);
    Ok(public.map_or_default(|file| file.digest))
}

/// Returns the runs that a runner's account has leased.
fn leased(store: &dyn Store, runner_id: &UserId) -> StoreResult<Vec<PublicRunRecord>> {
    let runner = store.get(tables::CheckRunners, runner_id)?.unwrap_or_default();
    runner.run_ids.iter().filter_map(|id| public_run::find(store, id).transpose()).collect()
}

/// Returns the next public run for a runner process that has `free` idle slots and no submission to check.
///
/// To leave room for submissions, public runs fill at most half of a process's slots. They never take the last idle
/// slot, unless the process has only one slot in total.
pub(super) fn next_for(view: &View<'_>, process: &str, free: usize) -> StoreResult<Option<PublicRunRecord>> {
    let Some(next) = public_run::next(view.store)? else { return Ok(None) };
    let has_room = free > count_runs(view, process)? && (free > 1 || count_checks(view, process)? == 0);
    Ok(has_room.then_some(next))
}

/// Returns the public run that takes a slot from a superseded attempt or a rerun.
///
/// It may take the last of the `free` slots, which wouldn't stay idle anyway. Public runs still stop at half of the
/// process's slots, because a superseded attempt may be the one that counts.
pub(super) fn next_overtaking(view: &View<'_>, process: &str, free: usize) -> StoreResult<Option<PublicRunRecord>> {
    let Some(next) = public_run::next(view.store)? else { return Ok(None) };
    let has_room = free + count_checks(view, process)? > count_runs(view, process)?;
    Ok(has_room.then_some(next))
}

/// Counts the public runs that a process of the calling runner has leased.
fn count_runs(view: &View<'_>, process: &str) -> StoreResult<usize> {
    let leases = leased(view.store, view.actor.user_id())?.into_iter().filter_map(|run| run.lease);
    Ok(leases.filter(|lease| lease.process == process).count())
}

/// Counts the checks that a process of the calling runner has leased.
fn count_checks(view: &View<'_>, process: &str) -> StoreResult<usize> {
    let mut count = 0;
    for check_id in view.store.get(tables::CheckRunners, view.actor.user_id())?.unwrap_or_default().check_ids {
        let lease = check(view.store, &check_id)?.and_then(|check| check.lease);
        count += usize::from(lease.is_some_and(|lease| lease.process == process));
    }
    Ok(count)
}

/// Leases waiting public runs to a runner process that has `free` idle slots.
pub(super) fn lease(tx: &mut Tx<'_, '_>, process: &str, free: usize) -> StoreResult<Vec<CheckLease>> {
    let mut granted = Vec::new();
    for _ in 0..free {
        let Some(run) = next_for(&tx.view(), process, free - granted.len())? else { break };
        granted.extend(public_runs::grant(tx, run, process)?);
    }
    Ok(granted)
}

/// Ends the leases on public runs that the calling runner's exited processes (`ended`) still hold.
pub(super) fn forget_processes(tx: &mut Tx<'_, '_>, ended: &[String]) -> StoreResult<()> {
    for run in leased(&*tx.store, tx.actor.user_id())? {
        if run.lease.as_ref().is_some_and(|lease| ended.contains(&lease.process)) {
            public_runs::end_lease(tx, run, None, "")?;
        }
    }
    Ok(())
}

/// Stores the result that a runner reports for a public run. Returns false if the report doesn't belong to the run's
/// most recent lease, or if that lease has already ended without a result.
pub(super) fn record_report(tx: &mut Tx<'_, '_>, request: &v1::ReportCheckRequest) -> StoreResult<bool> {
    let Some(run) = public_run::find(&*tx.store, &request.check_id)? else { return Ok(false) };
    if run.lease.as_ref().is_none_or(|it| it.lease_id != request.lease || it.runner_user_id != tx.actor.user_id()) {
        return Ok(false);
    }
    if run.state() != CheckState::Running {
        return Ok(run.state() == CheckState::Checked);
    }

    let failure = report::truncate_reason(&request.failure);
    if request.unreadable && request.report.is_none() {
        public_runs::end_unreadable(tx, run, failure)?;
    } else if request.runner_is_faulty && request.report.is_none() {
        public_runs::give_back(tx, run)?;
    } else {
        public_runs::end_lease(tx, run, request.report.as_ref(), failure)?;
    }
    Ok(true)
}

/// Returns true if the calling runner needs the file for a run that it has leased.
pub(super) fn needs_file(view: &View<'_>, file: &FileRecord) -> StoreResult<bool> {
    let is_public = file.r#use() == FileUse::Checker && file.name == PUBLIC_TESTS;
    let needs = |run: &PublicRunRecord| {
        run.file_ids.contains(&file.file_id) || (is_public && run.assignment_id == file.used_by_id)
    };
    Ok(leased(view.store, view.actor.user_id())?.iter().any(needs))
}
