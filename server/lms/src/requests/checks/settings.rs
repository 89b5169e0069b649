//! Requests that configure, stop and read an assignment's checker.

use std::collections::BTreeSet;

use lectern_proto::PUBLIC_TESTS;
use lectern_proto::internal::v1::{AssignmentRecord, CheckWalk, CheckerRecord, CheckerVersionRecord, FileUse, Words};
use lectern_proto::v1::{self, CheckScores, CheckerSettings, EventKind, SubmissionType};

use crate::access::prelude::*;
use crate::records::assignment_settings::accepts_type;
use crate::records::checks::{self, checker, pending, total};
use crate::records::section_view::SectionView;
use crate::records::{anonymous, assignment, file, rubric, starter};
use crate::requests::checks::{public_runs, reruns, runners};
use crate::requests::coursework::uploads;
use crate::rules::checks::leases::MAX_CHECK_SECONDS;
use crate::rules::checks::{approval, bundle, rerun, storage, totals, trials, walk};
use crate::rules::{audit, help_queue, stored_files, unknown_fields};
use crate::store::phrases::audit_messages;
use crate::store::refusal::check_revision;

/// The maximum number of tests (given by name, number or tag) that one rubric criterion can list.
const MAX_TESTS_PER_CRITERION: usize = 200;

/// Changes an assignment's checker: creates a new version, approves its `setup.sh`, or stops, starts or removes the
/// checker.
pub(crate) fn set_checker(tx: &mut Tx<'_, '_>, request: &v1::SetCheckerRequest) -> Result<v1::SetCheckerResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let before = checker::of(&*tx.store, &assignment)?;
    let slug = &assignment.slug;
    let former_version = before.as_ref().map(|before| checker::newest(&*tx.store, before)).transpose()?;
    let current = before.as_ref().filter(|before| !before.removed).map_or(0, |before| before.version);
    check_revision(u64::from(request.base_version), current.into(), || Ok(because::checker_changed(&slug, &current)))?;
    let (mut checker, change) = match (&request.settings, request.stopped) {
        (Some(_), Some(_)) => return refuse(because::stopping_changes_no_settings()),
        (Some(settings), None) => {
            let stored = checker::version(&*tx.store, assignment.id(), current)?.settings;
            let settings = unknown_fields::keep(tx, settings, stored.as_ref())?;
            save_settings(tx, &access, &assignment, before.as_ref(), &settings, request)?
        }
        (None, stopped) => {
            let Some(before) = before.filter(|before| !before.removed) else {
                return refuse(because::no_checker(&slug));
            };
            match stopped {
                Some(stopped) => {
                    let change =
                        if stopped { audit_messages::checker_stopped() } else { audit_messages::checker_started() };
                    (CheckerRecord { stopped, ..before }, change)
                }
                None => (CheckerRecord { removed: true, ..before }, audit_messages::checker_removed()),
            }
        }
    };
    let approves = access.admin && request.settings.as_ref().is_some_and(|settings| settings.setup_approved);
    if approves {
        checker.approved_public_digest = public_runs::digest(&*tx.store, &checker)?;
    }
    if request.stopped.is_none() {
        trials::restart(tx, &mut checker)?;
    }
    tx.put(tables::Checkers, assignment.id(), &checker);
    let assignment = set_checker_flag(tx, assignment);
    let former = audit_messages::version(&current);
    audit::Entry::new(access.course.id(), "checker.set", &format!("{}/{}", access.course.slug, assignment.slug))
        .before(if current == 0 { &"" } else { &former })
        .after(&change)
        .reason(&reason)
        .write(tx);
    for version in [current, checker.version] {
        let bundle = checker::version(&*tx.store, assignment.id(), version)?.bundle;
        bundle::delete_unused(tx, assignment.id(), bundle)?;
    }
    if let Some(former_version) = &former_version
        && needs_rerun(&*tx.store, &checker, former_version)?
    {
        rerun::start(tx, &assignment, rerun::Kind::Automatic)?;
    }
    if !checker.stopped && !checker.removed {
        // Resume any checks that were held back while the checker was stopped or was waiting for approval.
        walk::begin(tx, &assignment, CheckWalk::Resume, "")?;
    }
    let audience = if assignment::is_published(&assignment) { Audience::Course } else { Audience::Staff };
    tx.event(EventKind::Assignment, assignment.course_id(), &assignment.assignment_id, audience);
    let checker = to_proto(&tx.view(), &access, &assignment, &checker)?;
    Ok(v1::SetCheckerResponse { checker: (request.settings.is_some() || request.stopped.is_some()).then_some(checker) })
}

/// Returns true if the newest version may score the same work differently from the `former` one.
fn needs_rerun(store: &dyn Store, record: &CheckerRecord, former: &CheckerVersionRecord) -> StoreResult<bool> {
    if record.version == former.version {
        return Ok(false);
    }
    // An open rerun must end with the newest version's results.
    if record.files_changed_in_version == record.version || pending::automatic_rerun(record).is_some() {
        return Ok(true);
    }

    let scoring = |version: &CheckerVersionRecord| {
        let CheckerSettings { limits, scores, criteria, history, image, .. } = checker::settings(version);
        (limits.unwrap_or_default(), scores, criteria, history, image, version.total, version.total_source)
    };
    Ok(scoring(&checker::newest(store, record)?) != scoring(former))
}

/// Sets the assignment's `checker` flag if it isn't set yet, and returns the updated assignment.
fn set_checker_flag(tx: &mut Tx<'_, '_>, assignment: AssignmentRecord) -> AssignmentRecord {
    if assignment.checker {
        return assignment;
    }
    let assignment = AssignmentRecord { checker: true, ..assignment };
    tx.put(tables::Assignments, (assignment.course_id(), assignment.id()), &assignment);
    assignment
}

/// Stores the settings as a new checker version, or updates the newest version if only the setup approval changes.
/// Returns the updated checker and the audit log text.
fn save_settings(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    before: Option<&CheckerRecord>,
    wanted: &CheckerSettings,
    request: &v1::SetCheckerRequest,
) -> Result<(CheckerRecord, Words)> {
    let assignment_id = assignment.id();
    let last = match before {
        Some(before) => checker::newest(&*tx.store, before)?,
        None => CheckerVersionRecord::default(),
    };
    let former_files = checker::file_ids(&*tx.store, assignment_id, &last)?;
    let file_ids = if wanted.upload_id.is_empty() {
        former_files.clone()
    } else {
        let session = uploads::course_session(tx, assignment.course_id(), &wanted.upload_id)?;
        let files = stored_files::finish_upload(tx, &session, FileUse::Checker, assignment_id)?;
        files.into_iter().map(|file| file.file_id).collect()
    };
    let tests = file_digests(&*tx.store, &file_ids)?;
    if tests.is_empty() {
        return refuse(because::no_checker_files(&assignment.slug));
    }
    let has_same_files = tests == file_digests(&*tx.store, &former_files)?;
    let mut settings = validate_settings(&*tx.store, assignment, wanted)?;
    // A library in the image might read the metadata.
    settings.reads_metadata |= !settings.image.is_empty();
    settings.has_setup |= has_setup(&*tx.store, &file_ids)?;
    let has_same_image = settings.image == checker::settings(&last).image;
    let is_approved =
        has_same_files && checker::settings(&last).setup_approved && (has_same_image || settings.image.is_empty());
    let has_new_files = !wanted.upload_id.is_empty();
    let can_inherit = has_new_files && has_same_image;
    let inheritable = if can_inherit { approval::inheritable(tx, assignment_id, &last, request)? } else { 0 };
    // Uploading the same files again must not turn an inherited approval into a direct one. The approval still belongs
    // to the earlier files.
    let has_own_approval = is_approved && checker::approved_file_ids(&*tx.store, assignment_id, &last)?.is_empty();
    let (approved, approved_bundle) = if access.course.trusted_checkers || (access.admin && wanted.setup_approved) {
        (true, 0)
    } else if has_new_files && (access.admin || !has_own_approval) {
        let former = checker::version(&*tx.store, assignment_id, last.bundle)?.approved_bundle;
        let kept = if is_approved && former != 0 { former } else { inheritable };
        (kept != 0, kept)
    } else if access.admin {
        (false, 0)
    } else if wanted.setup_approved && !is_approved && !has_new_files && has_same_image {
        return refuse(because::setup_needs_an_administrator());
    } else {
        (is_approved, 0)
    };
    settings.setup_approved = approved;
    let image = settings.image.clone();
    let with_old_approval = CheckerSettings { setup_approved: is_approved, ..settings.clone() };
    let mut checker_record = before.cloned().unwrap_or_else(|| CheckerRecord {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment_id.into(),
        ..CheckerRecord::default()
    });
    let previous = before.filter(|before| !before.removed).map(|_| &last);
    let totals::Total { points: total, source: total_source } =
        totals::for_version(tx, assignment, previous, request, has_same_files)?;
    let sets_total = request.total.or(request.solution_max_score).is_some();
    if wanted.upload_id.is_empty()
        && !sets_total
        && !checker_record.removed
        && settings.setup_approved != is_approved
        && last.settings.as_ref() == Some(&with_old_approval)
    {
        let change =
            if settings.setup_approved { audit_messages::setup_approved } else { audit_messages::setup_not_approved };
        let version = CheckerVersionRecord { settings: Some(settings), ..last };
        tx.put(tables::CheckerVersions, (assignment_id, version.version), &version);
        approval::set(tx, assignment_id, (version.bundle, &image), approved)?;
        return Ok((checker_record, change(&version.version)));
    }
    let version = last.version + 1;
    let has_digest = has_new_files && request.setup_digest.len() <= 64;
    let record = CheckerVersionRecord {
        version,
        settings: Some(settings),
        bundle: if has_new_files { version } else { last.bundle },
        file_ids: if has_new_files { file_ids } else { Vec::new() },
        open: 0,
        set_at_ms: tx.now_ms(),
        set_by_user_id: tx.actor.user_id().into(),
        total,
        total_source: total_source.into(),
        largest_max_score: has_new_files.then_some(0),
        pinned_image: if has_same_image { last.pinned_image.clone() } else { String::new() },
        setup_digest: if has_digest { request.setup_digest.clone() } else { Vec::new() },
        approved_bundle,
        sheet: String::new(),
    };
    tx.put(tables::CheckerVersions, (assignment_id, version), &record);
    if approved_bundle != 0 {
        bundle::hold(tx, assignment_id, approved_bundle)?;
    }
    approval::set(tx, assignment_id, (record.bundle, &image), approved)?;
    if !has_same_files {
        checker_record.files_changed_in_version = version;
        help_queue::hide_answers(tx, assignment)?;
    }
    Ok((
        CheckerRecord { version, removed: false, total_exceeded_at_ms: None, ..checker_record },
        audit_messages::version(&version),
    ))
}

/// Returns the names and digests of the files that runners receive, for comparing two sets of checker files.
fn file_digests(store: &dyn Store, file_ids: &[String]) -> StoreResult<BTreeSet<(String, Vec<u8>)>> {
    let files = file::file_refs(store, file_ids)?.into_iter().filter(|file| file.name != PUBLIC_TESTS);
    Ok(files.map(|file| (file.name, file.digest)).collect())
}

/// Returns true if one of the files is named `setup.sh`. Looking inside zip files is left to the clients.
fn has_setup(store: &dyn Store, file_ids: &[String]) -> StoreResult<bool> {
    let files = file::file_refs(store, file_ids)?;
    Ok(files.iter().any(|file| file.name.rsplit('/').next() == Some("setup.sh")))
}

/// Validates the requested settings, and returns them in the form in which they are stored.
fn validate_settings(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    wanted: &CheckerSettings,
) -> Result<CheckerSettings> {
    let slug = &assignment.slug;
    let checkable_types = [SubmissionType::Text, SubmissionType::Files, SubmissionType::Directory];
    let accepts = |kind| assignment.settings.as_ref().is_some_and(|settings| accepts_type(settings, kind));
    if !checkable_types.into_iter().any(accepts) {
        return refuse(because::nothing_to_check(&slug));
    }
    if wanted.limits.is_some_and(|limits| limits.wall_seconds > MAX_CHECK_SECONDS) {
        return refuse(because::check_takes_too_long(&MAX_CHECK_SECONDS));
    }
    if wanted.history && anonymous::is_active(assignment) {
        return refuse(because::anonymous_tests_read_history(&slug));
    }
    let scores = match CheckScores::try_from(wanted.scores) {
        Ok(CheckScores::Unspecified) => CheckScores::Shown,
        Ok(scores) => scores,
        Err(_) => return refuse(because::unknown_check_scores()),
    };
    if scores == CheckScores::Criteria {
        check_criteria(store, assignment, wanted)?;
    }
    let image = validate::optional_line("image", &wanted.image)?;
    let criteria = if scores == CheckScores::Criteria { wanted.criteria.clone() } else { Vec::new() };
    Ok(CheckerSettings { upload_id: String::new(), scores: scores.into(), criteria, image, ..wanted.clone() })
}

fn check_criteria(store: &dyn Store, assignment: &AssignmentRecord, wanted: &CheckerSettings) -> Result<()> {
    let rubric = rubric::record(store, assignment)?;
    if rubric.criteria.is_empty() || wanted.criteria.is_empty() {
        return refuse(because::no_rubric_for_tests(&assignment.slug));
    }
    let known: Vec<&str> = rubric.criteria.iter().map(|criterion| &*criterion.key).collect();
    let mut filled = BTreeSet::new();
    for v1::CriterionTests { criterion, tests } in &wanted.criteria {
        if !known.contains(&&**criterion) {
            return refuse(because::no_criterion_among(&criterion, &known.join(", ")));
        }
        if !filled.insert(criterion) {
            return refuse(because::criterion_filled_twice(&criterion));
        }
        if tests.len() > MAX_TESTS_PER_CRITERION {
            return refuse(because::too_many_tests_named(&MAX_TESTS_PER_CRITERION));
        }
        if tests.is_empty() {
            return refuse(because::criterion_without_tests(&criterion));
        }
        for test in tests {
            validate::line("the name of a test", test)?;
        }
    }
    Ok(())
}

/// Returns an assignment's checker. A student sees only that the checker exists, its public tests, and the settings
/// that affect students.
pub fn get_checker(view: &View<'_>, request: &v1::GetCheckerRequest) -> Result<v1::GetCheckerResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    let has_trials = access.is_staff();
    let Some(record) = checker::of(view.store, &assignment)?.filter(|checker| !checker.removed) else {
        return Ok(v1::GetCheckerResponse { has_trials, ..v1::GetCheckerResponse::default() });
    };
    let checker = Some(to_proto(view, &access, &assignment, &record)?);
    if !access.is_staff() {
        return Ok(v1::GetCheckerResponse { checker, ..v1::GetCheckerResponse::default() });
    }
    let rerun = record.rerun.as_ref().filter(|_| access.is_instructor());
    let of_sections = section_counts(view.store, &access, &assignment)?;
    // The whole queue would show a limited teaching assistant when other sections submit.
    let queue = if of_sections.is_some() { None } else { Some(checks::queue::status(view.store, view.now_ms)?) };
    let sheet = checker::newest(view.store, &record)?.sheet;
    Ok(v1::GetCheckerResponse {
        checker,
        counts: Some(of_sections.or(record.counts).unwrap_or_default()),
        rerun: rerun.map(|rerun| reruns::to_proto(view.store, rerun)).transpose()?,
        runners: runners::active_process_count(view)?,
        paused_runners: runners::paused(view)?,
        trial: record.trial.clone().map(|trial| v1::Trial { sheet, ..trial }),
        has_trials,
        queue,
    })
}

/// Counts the checks of a limited teaching assistant's students. Returns `None` if the caller sees all students.
fn section_counts(
    store: &dyn Store,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
) -> Result<Option<v1::CheckCounts>> {
    let Some(sections) = SectionView::for_caller(store, access)? else { return Ok(None) };
    let mut counts = v1::CheckCounts::default();
    for user_id in sections.user_ids() {
        paging::each(store, tables::CheckedAttempts, (assignment.id(), &**user_id), usize::MAX, |attempt| {
            let state = checks::check(store, &attempt.check_id)?.unwrap_or_default().state();
            if let Some(count) = storage::counter_for(&mut counts, state) {
                *count += 1;
            }
            Ok(())
        })?;
    }
    Ok(Some(counts))
}

pub(super) fn to_proto(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    record: &CheckerRecord,
) -> StoreResult<v1::Checker> {
    let store = view.store;
    let newest = checker::newest(store, record)?;
    let full = checker::to_runner(store, &access.course.slug, assignment, &newest)?;
    if access.is_staff() {
        let set_by = Some(lookup::person(store, newest.set_by_user_id())?);
        let mut checker = v1::Checker { stopped: record.stopped, set_at_ms: newest.set_at_ms, set_by, ..full };
        checker.largest_max_score = total::largest_max_score(store, assignment.id(), &newest)?;
        checker.total = total::of_version(&newest, checker.largest_max_score);
        checker.set_total_source(total::source(&newest));
        checker.blocked_by_rubric = assignment.rubric && checker::settings(&newest).scores() == CheckScores::Grade;
        return Ok(checker);
    }
    let CheckerSettings { limits, results_per_day, best_counts, history, runs_per_day, image, .. } =
        full.settings.unwrap_or_default();
    let settings = CheckerSettings {
        limits,
        results_per_day,
        best_counts,
        history,
        runs_per_day,
        image,
        ..CheckerSettings::default()
    };
    // The public tests of a project include its starter code.
    let is_open = assignment::is_open_to(view, access, assignment)?
        && !starter::is_held_from(store, assignment, view.actor.user_id())?;
    let files = full.files.into_iter().filter(|file| is_open && file.name == PUBLIC_TESTS).collect();
    Ok(v1::Checker {
        stopped: record.stopped,
        settings: Some(settings),
        files,
        total: 0,
        pinned_image: String::new(),
        samples: None,
        approved_files: Vec::new(),
        total_source: 0,
        ..full
    })
}
