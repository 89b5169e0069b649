//! Previews how changes to the grading rules would affect grades, one page of students at a time.
//!
//! For each page, the real commands run on a temporary overlay of the store, so nothing is saved. The grades of that
//! page's students are then recalculated, and their old and new gradebook rows are compared.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{CheckWalk, ScheduleRecord};
use lectern_proto::v1;
use lectern_proto::v1::rule_change::Request;

use super::comparison::Comparison;
use crate::access::prelude::*;
use crate::records::assignment;
use crate::requests::checks;
use crate::requests::course::courses;
use crate::requests::coursework::assignments;
use crate::requests::deadlines::{allowances, extension_requests, extensions, outages, postponing};
use crate::requests::grading::{bulk, rubrics};
use crate::requests::people::{enrollments, roster, sections, teams};
use crate::requests::quizzes::{self, regrade};
use crate::requests::results::{grading_policy, groups};
use crate::rules::checks::{outcome, walk};
use crate::rules::quizzes::closing;
use crate::rules::reach::Permit;
use crate::rules::rubrics::rescoring;
use crate::rules::settle::batches::{self, Consent};
use crate::rules::{deadline_sweep, preview};
use crate::store::decode;
use crate::store::hex::to_hex;

/// The number of enrolments per page. Callers can't choose it: with a very small page, the counts of changed scores
/// would reveal whose anonymously graded score changed.
const PAGE: usize = 500;
/// The maximum number of changes in one preview.
const MAX_CHANGES: usize = 1_000;

/// The range of user ids that one page covers.
#[derive(Clone, Copy)]
struct Page<'a> {
    /// The last id of the previous page, or empty on the first page.
    after: &'a UserId,
    last: &'a UserId,
}

impl Page<'_> {
    /// Advances a job's cursor to the start of the page. Returns false if the cursor is already past the page's end.
    fn seek(self, assignment_id: &str, cursor: &mut Vec<u8>) -> bool {
        // Quiz attempts, markings and checked attempts all have keys of this form.
        let end_of = |user_id| tables::QuizAttempts.key((AssignmentId::new(assignment_id), user_id, u32::MAX));

        let start = end_of(self.after);
        if !self.after.is_empty() && *cursor < start {
            *cursor = start;
        }
        *cursor < end_of(self.last)
    }
}

/// Returns how the requested changes would affect the grades of one page of students. Staff only.
pub fn preview_rule_changes(
    view: &View<'_>,
    request: &v1::PreviewRuleChangesRequest,
) -> Result<v1::PreviewRuleChangesResponse> {
    super::catch_up::before_preview(view, &request.course, |view| preview_page(view, request))
}

fn preview_page(view: &View<'_>, request: &v1::PreviewRuleChangesRequest) -> Result<v1::PreviewRuleChangesResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    if request.changes.len() > MAX_CHANGES {
        return refuse(because::too_many_rule_changes(&MAX_CHANGES));
    }

    let course_id = access.course.id();
    let after = PageRequest::new(0, &request.page_token)?.after.unwrap_or_default();
    let after = String::from_utf8(after).map_err(|_| because::bad_page_token())?;
    let students = batches::next_students(view.store, course_id, &[], UserId::new(&after), PAGE)?;
    let page = Page { after: UserId::new(&after), last: students.last().map_or(UserId::EMPTY, HasUserId::user_id) };

    preview::run(view, |tx| {
        for change in &request.changes {
            for step in steps(tx, &access, change)? {
                play(tx, &access, &step, page)?;
            }
        }

        let mut comparison = Comparison::new(view.store, &*tx.store, course_id, &request.changes)?;
        for student in students.iter().filter(|student| access.sees(student)) {
            let changed = enrollment::find(&*tx.store, course_id, student.user_id())?;
            if enrollment::is_graded_student(student) || changed.as_ref().is_some_and(enrollment::is_graded_student) {
                comparison.add(student)?;
            }
        }

        let mut response = comparison.into_response();
        if students.len() == PAGE {
            response.next_page_token = to_hex(page.last.as_bytes());
        }
        Ok(response)
    })
}

/// Splits a change of points from its scaling. In between, the page's students must be recalculated, and the command
/// itself would recalculate the first students of the course instead.
fn steps(tx: &Tx<'_, '_>, access: &CourseAccess, change: &v1::RuleChange) -> Result<Vec<v1::RuleChange>> {
    let update = match &change.request {
        Some(Request::UpdateAssignment(update)) if update.scale_scores => update,
        _ => return Ok(vec![change.clone()]),
    };

    let before = assignment::open(&*tx.store, access, &update.assignment)?;
    let scaling = assignments::scaling::request(&*tx.store, &before, update)?;
    let update = v1::UpdateAssignmentRequest { scale_scores: false, ..update.clone() };

    let requests = [Some(Request::UpdateAssignment(update)), scaling.map(Request::ChangeGrades)];
    Ok(requests.into_iter().flatten().map(|request| v1::RuleChange { request: Some(request) }).collect())
}

/// Makes one change as a command of its own, with all that follows from it for the students on `page`.
fn play(tx: &mut Tx<'_, '_>, access: &CourseAccess, change: &v1::RuleChange, page: Page<'_>) -> Result<()> {
    let course_id = access.course.id();
    tx.context.index += 1;
    let consent = Permit::preview(tx, access, |tx| apply_change(tx, change))?;
    run_jobs(tx, page)?;

    // Read the enrolments again, because the change may have edited them.
    let students = batches::next_students(&*tx.store, course_id, &[], page.after, PAGE)?;

    // The second round covers what the first one's jobs have queued.
    for consent in [consent, Consent::Withheld] {
        for job in batches::take(tx, consent)? {
            if job.course_id() == course_id {
                batches::settle_students(tx, &job, &students, usize::MAX)?;
            }
        }
        run_jobs(tx, page)?;
    }
    Ok(())
}

/// Applies a rule change by calling its normal request handler. Returns whether the request allows lowering grades that
/// are already posted.
fn apply_change(tx: &mut Tx<'_, '_>, change: &v1::RuleChange) -> Result<Consent> {
    let Some(request) = &change.request else { return refuse(because::unknown_rule_change()) };

    let lower = match request {
        Request::UpdateAssignment(request) => assignments::preview_update(tx, request).map(|()| request.lower),
        Request::UpdateGradingPolicy(request) => {
            grading_policy::update_grading_policy(tx, request).map(|_| request.lower)
        }
        Request::UpdateAssignmentGroup(request) => groups::update_assignment_group(tx, request).map(|_| request.lower),
        Request::SetOverride(request) => extensions::set_override(tx, request).map(|_| request.lower),
        Request::PostponeDates(request) => postponing::postpone_dates(tx, request).map(|_| false),
        Request::UpdateEnrollment(request) => enrollments::update_enrollment(tx, request).map(|_| request.lower),
        Request::SetTeam(request) => teams::set_team(tx, request).map(|_| request.lower),
        Request::DeleteTeam(request) => teams::delete_team(tx, request).map(|_| false),
        Request::UpdateCourse(request) => courses::update_course(tx, request).map(|_| request.lower),
        Request::ImportTeams(request) => teams::import_teams(tx, request).map(|_| request.lower),
        Request::ImportRoster(request) => roster::import_roster(tx, request).map(|_| request.lower),
        Request::GiveUnits(request) => allowances::give_units(tx, request).map(|_| false),
        Request::DecideTimeRequest(request) => extension_requests::decide_time_request(tx, request).map(|_| false),
        Request::ExtendForOutage(request) => outages::extend_for_outage(tx, request).map(|_| false),
        Request::SetQuiz(request) => quizzes::set_quiz(tx, request).map(|_| request.lower),
        Request::SetChecker(request) => checks::set_checker(tx, request).map(|_| false),
        Request::CreateAssignment(request) => assignments::create_assignment(tx, request).map(|_| false),
        Request::DeleteAssignment(request) => assignments::delete_assignment(tx, request).map(|_| false),
        Request::CreateAssignmentGroup(request) => groups::create_assignment_group(tx, request).map(|_| false),
        Request::DeleteAssignmentGroup(request) => groups::delete_assignment_group(tx, request).map(|_| false),
        Request::CreateSection(request) => sections::create_section(tx, request).map(|_| false),
        Request::CreateTeamSet(request) => teams::create_team_set(tx, request).map(|_| false),
        Request::CreateItems(request) => quizzes::create_items(tx, request).map(|_| false),
        Request::ArchiveItem(request) => quizzes::archive_item(tx, request).map(|_| false),
        Request::SetRubric(request) => rubrics::set_rubric(tx, request).map(|_| request.lower),
        Request::UpdateItem(request) => quizzes::update_item(tx, request).map(|_| false),
        Request::RegradeItem(request) => regrade::regrade_item(tx, request).map(|_| request.lower),
        Request::RerunChecks(request) => checks::rerun_checks(tx, request).map(|_| false),
        Request::ChangeGrades(request) => bulk::change_grades(tx, request).map(|_| false),
        Request::RecalculateGrades(request) => super::recalculate_grades(tx, request).map(|_| request.lower),
    }?;
    Ok(Consent::of(lower))
}

/// Runs what follows from a previewed score write, such as the test result of an attempt that now counts.
pub(super) fn finish_score_write(tx: &mut Tx<'_, '_>) -> Result<()> {
    // Only the jobs of rule changes go by pages.
    let page = Page { after: UserId::EMPTY, last: UserId::EMPTY };

    // The second round covers what the first one's jobs have queued.
    for _ in 0..2 {
        preview::recalculate(tx)?;
        run_jobs(tx, page)?;
    }
    Ok(())
}

/// Runs the jobs that the previewed changes have scheduled, and those that they schedule in turn.
fn run_jobs(tx: &mut Tx<'_, '_>, page: Page<'_>) -> Result<()> {
    loop {
        let mut scheduled = Vec::new();
        for (key, value) in tx.store.changes(Table::Schedule, &[], None, Order::Ascending) {
            // A change without a value is a deleted job.
            if let Some(bytes) = value {
                let job: ScheduleRecord = decode(Table::Schedule, bytes)?;
                scheduled.push((key.to_vec(), job));
            }
        }
        if scheduled.is_empty() {
            return Ok(());
        }

        for (key, job) in scheduled {
            run_job(tx, key, job, page)?;
        }
    }
}

/// Takes a job off the schedule, and runs it if it can change a grade now. Skips batches outside `page`.
fn run_job(tx: &mut Tx<'_, '_>, key: Vec<u8>, job: ScheduleRecord, page: Page<'_>) -> Result<()> {
    let is_due = key < tables::Schedule.prefix(tx.now_ms().saturating_add(1));
    tx.delete_row(tables::Schedule, key);

    match job.what {
        Some(What::Regrade(mut job)) => {
            if page.seek(&job.assignment_id, &mut job.after_key) {
                regrade::run(tx, &job)?;
            }
        }
        Some(What::Rescore(mut job)) => {
            if page.seek(&job.assignment_id, &mut job.after_key) {
                rescoring::run(tx, &job)?;
            }
        }
        Some(What::CheckWalk(mut job)) if job.walk() != CheckWalk::Rerun => {
            if page.seek(&job.assignment_id, &mut job.after_key) {
                walk::run_batch(tx, &job)?;
            }
        }
        Some(What::CheckOutcome(job)) => {
            outcome::run_batch(tx, &job)?;
        }
        Some(What::Recheck(job)) if is_due => batches::queue(tx, deadline_sweep::recalculation(&job), None)?,
        Some(What::QuizWatch(job)) if is_due => {
            closing::reschedule_batch(tx, &job)?;
        }
        Some(What::QuizEnd(job)) if is_due => closing::run(tx, &job)?,
        _ => {}
    }
    Ok(())
}
