//! Opens a regrade request for a student.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, RegradeRecord, RegradedMember, ThreadRecord};
use lectern_proto::v1::{self, AskedOf, ThreadState, ThreadVisibility};

use super::{affected_students, is_active, put_open};
use crate::access::prelude::*;
use crate::records::{assignment, dates, grade, team};
use crate::requests::grading::rubrics;
use crate::requests::messages::threads;
use crate::rules::quizzes::exams;

/// The maximum number of regrade requests per student and assignment. A team's request counts for each member.
pub(super) const MAX_REQUESTS: usize = 10;
/// The length at which the title of a request's thread is cut off.
const MAX_TITLE_CHARS: usize = 100;

/// Requests a regrade of the caller's own posted grade.
pub(crate) fn request_regrade(
    tx: &mut Tx<'_, '_>,
    request: &v1::RequestRegradeRequest,
) -> Result<v1::RequestRegradeResponse> {
    let mut access = CourseAccess::open(&*tx.store, &tx.actor, &request.course)?;
    access.require_student()?;
    access.require_open()?;
    exams::require_no_running_exam(&*tx.store, tx.actor.user_id())?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    require_before_deadline(&*tx.store, &assignment, tx.now_ms())?;

    let user_id = tx.actor.user_id().to_owned();
    let posted_grade = grade::grade(&*tx.store, assignment.id(), &user_id)?.filter(|grade| grade.posted);
    let Some(grade) = posted_grade else {
        return refuse(because::no_grade_to_question(&assignment.slug));
    };

    let regrade = new_regrade(&*tx.store, &assignment, &grade, &request.criterion)?;
    require_can_request(tx, &access, &assignment, &regrade.criterion)?;
    threads::check_message(&request.body)?;

    access.course.last_thread_number += 1;
    let number = access.course.last_thread_number;
    let thread = ThreadRecord {
        thread_id: tx.ids.next_id(),
        course_id: access.course.course_id.clone(),
        number,
        assignment_id: assignment.assignment_id.clone(),
        title: title(&assignment.slug, &regrade.criterion),
        visibility: ThreadVisibility::Private.into(),
        state: ThreadState::Open.into(),
        author_user_id: user_id.to_string(),
        created_at_ms: tx.now_ms(),
        updated_at_ms: tx.now_ms(),
        asked_of: AskedOf::Instructor.into(),
        regrade: Some(regrade),
        ..ThreadRecord::default()
    };

    put_open(tx, &thread);
    for user_id in affected_students(&thread) {
        tx.put_raw(tables::RegradesByStudent, (assignment.id(), user_id, number), Vec::new());
    }

    let thread = threads::start_thread(tx, &access, thread, &request.body)?;
    Ok(v1::RequestRegradeResponse { thread: Some(threads::to_proto(&tx.view(), &access, &thread)?) })
}

/// Returns a request about `grade`, assigned to whoever graded `criterion`, or else to whoever gave the grade.
fn new_regrade(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    grade: &GradeRecord,
    criterion: &str,
) -> Result<RegradeRecord> {
    let mut regrade = RegradeRecord {
        criterion: validate::optional_line("criterion", criterion)?,
        routed_to_user_id: grade.grader_user_id.clone(),
        score_before: grade::score(grade),
        ..RegradeRecord::default()
    };

    if let Some(criterion) = rubrics::find_criterion(store, assignment, &regrade.criterion)? {
        if let Some(grader) = rubrics::criterion_grader(store, grade, &criterion.key)? {
            regrade.routed_to_user_id = grader.into();
        }
        regrade.criterion = criterion.title;
    }

    regrade.team = teammates_sharing(store, grade)?;
    Ok(regrade)
}

fn title(slug: &str, criterion: &str) -> String {
    let title =
        if criterion.is_empty() { format!("Regrade of {slug}") } else { format!("Regrade of {slug}: {criterion}") };
    title.chars().take(MAX_TITLE_CHARS).collect()
}

/// Returns the teammates who share `grade`. Omits teammates whose grade isn't posted.
fn teammates_sharing(store: &dyn Store, grade: &GradeRecord) -> Result<Vec<RegradedMember>> {
    let mut teammates = Vec::new();
    for shared in team::shared_grades(store, grade)? {
        if shared.posted {
            let score_before = grade::score(&shared);
            teammates.push(RegradedMember { user_id: shared.user_id, score_before, ..RegradedMember::default() });
        }
    }
    Ok(teammates)
}

fn require_before_deadline(store: &dyn Store, assignment: &AssignmentRecord, now_ms: i64) -> Result<()> {
    let Some(until_ms) = assignment.settings.as_ref().and_then(|settings| settings.regrades_until_ms) else {
        return Ok(());
    };

    let until_ms = dates::deadline_after_outages(store, until_ms)?;
    if now_ms > until_ms {
        let refusal = because::too_late_for_regrade(&assignment.slug, &dates::rfc3339(until_ms));
        return refuse(refusal.with("regrades_until_ms", until_ms));
    }
    Ok(())
}

/// Refuses a new request if the caller has reached `MAX_REQUESTS` for the assignment, or already has an active request
/// for this criterion.
fn require_can_request(
    tx: &Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    criterion: &str,
) -> Result<()> {
    let prefix = (assignment.id(), tx.actor.user_id());
    let existing = tx.store.keys(tables::RegradesByStudent, prefix, MAX_REQUESTS)?;
    if existing.len() == MAX_REQUESTS {
        return refuse(because::too_many_regrades(&MAX_REQUESTS));
    }

    for key in existing {
        let (.., number) = tables::RegradesByStudent.parts(&key);
        let Some(thread) = tx.store.get(tables::Threads, (access.course.id(), number))? else { continue };
        let regrade = thread.regrade.unwrap_or_default();
        if !is_active(&regrade) || regrade.criterion != criterion {
            continue;
        }

        let refusal = if thread.author_user_id == tx.actor.user_id() {
            because::you_asked_already(&access.course.slug, &number)
        } else {
            because::team_asked_already(&access.course.slug, &number)
        };
        return refuse(refusal.with("number", number));
    }
    Ok(())
}
