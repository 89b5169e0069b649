//! Answers that staff attach to tests. An answer reaches a student in the hint of a test that they see fail.

use lectern_proto::hint;
use lectern_proto::internal::v1::{AssignmentRecord, TestAnswerRecord};
use lectern_proto::v1::{self, CheckReport, EventKind, TestVisibility};

use crate::access::prelude::*;
use crate::records::assignment;
use crate::records::checks::{self, public_run};
use crate::records::help_queue::answers::{self, MAX_ANSWERS};
use crate::records::help_queue::{self, Line, work};
use crate::rules::help_queue as changes;
use crate::rules::quizzes::exams;

/// The same limit as for a hint in `hints.toml`.
const MAX_ANSWER_CHARS: usize = 1_000;
const MAX_TEST_NAME_BYTES: usize = 1_000;
/// How many tickets, and how many submissions, are searched for a test's name.
const MAX_SEARCHED: usize = 50;

/// Checks a test's name without normalising it, because it must equal the name in a result.
pub(super) fn check_test_name(name: &str) -> Result<()> {
    validate::body("test", name, MAX_TEST_NAME_BYTES)
}

pub(crate) fn set_test_answer(
    tx: &mut Tx<'_, '_>,
    request: &v1::SetTestAnswerRequest,
) -> Result<v1::SetTestAnswerResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    check_test_name(&request.test)?;
    if request.test.is_empty() {
        return refuse(because::empty(&"test"));
    }
    validate::body("text", &request.text, limits::BODY_BYTES)?;
    let text = request.text.split_whitespace().collect::<Vec<_>>().join(" ");
    if text.chars().count() > MAX_ANSWER_CHARS {
        return refuse(because::test_answer_too_long(&MAX_ANSWER_CHARS));
    }

    let key = (assignment.course_id(), assignment.id(), request.test.as_str());
    let line = Line::with_results(&*tx.store, assignment.course_id(), tx.now_ms())?;
    let mut response = v1::SetTestAnswerResponse::default();
    if !text.is_empty() {
        let answer = new_answer(tx, &assignment, &line, request, text)?;
        tx.put(tables::TestAnswers, key, &answer);
        response.answer = Some(answers::to_proto(&*tx.store, answer)?);
    } else if tx.store.contains(tables::TestAnswers, key)? {
        tx.delete(tables::TestAnswers, key);
    } else {
        return refuse(because::no_test_answer(&request.test, &assignment.slug));
    }

    for ticket in line.tickets.iter().filter(|it| it.assignment_id == assignment.assignment_id) {
        if ticket.test == request.test {
            changes::tell_students(tx, EventKind::HelpQueue, ticket);
        }
    }
    tx.event(EventKind::HelpQueue, assignment.course_id(), "", Audience::Staff);
    Ok(response)
}

fn new_answer(
    tx: &Tx<'_, '_>,
    assignment: &AssignmentRecord,
    line: &Line,
    request: &v1::SetTestAnswerRequest,
    text: String,
) -> Result<TestAnswerRecord> {
    let all = answers::all(&*tx.store, assignment.course_id(), assignment.id())?;
    let earlier = all.iter().find(|answer| answer.test == request.test);
    if earlier.is_none() && all.len() >= MAX_ANSWERS {
        return refuse(because::too_many_test_answers(&MAX_ANSWERS, &assignment.slug));
    }

    let known = request.always_visible.or(earlier.map(|it| it.always_visible));
    let always_visible = match (find_test(&tx.view(), assignment, line, &request.test)?, known) {
        (Found::Current(visibility), _) => visibility == TestVisibility::Visible,
        (_, Some(known)) => known,
        (Found::Outdated, None) => false,
        (Found::Nowhere, None) => return refuse(because::no_test_in_results(&request.test, &assignment.slug)),
    };
    Ok(TestAnswerRecord {
        test: request.test.clone(),
        text,
        author_user_id: tx.actor.user_id().into(),
        written_at_ms: tx.now_ms(),
        always_visible,
    })
}

/// Which results have a test.
enum Found {
    Current(TestVisibility),
    /// Only results of earlier test files.
    Outdated,
    Nowhere,
}

/// Looks for a test's visibility. The server knows tests only from their results, so this searches those of the
/// tickets that name the test, and then those of other submissions.
fn find_test(view: &View<'_>, assignment: &AssignmentRecord, line: &Line, name: &str) -> StoreResult<Found> {
    let store = view.store;
    let visibility_in =
        |report: Option<CheckReport>| Some(report?.tests.iter().find(|it| it.name == name)?.visibility());

    let ended = help_queue::ended_recently(store, assignment.course_id(), view.now_ms)?;
    let tickets = line.tickets.iter().chain(&ended);
    let naming = tickets.filter(|ticket| ticket.assignment_id == assignment.assignment_id && ticket.test == name);
    let mut attempts = Vec::new();
    for ticket in naming.take(MAX_SEARCHED) {
        if let Some(visibility) = visibility_in(public_run::find(store, &ticket.run_id)?.and_then(|run| run.report)) {
            return Ok(Found::Current(visibility));
        }
        attempts.extend(store.get(tables::CheckedAttempts, (assignment.id(), ticket.user_id(), ticket.attempt))?);
    }

    let others = store.records(tables::CheckedAttempts, assignment.id(), None, Order::Descending, MAX_SEARCHED)?;
    let mut found = Found::Nowhere;
    for attempt in attempts.into_iter().chain(others.into_iter().map(|(_, attempt)| attempt)) {
        let Some(visibility) = visibility_in(report_of(store, &attempt.check_id)?) else { continue };
        let version = checks::check(store, &attempt.check_id)?.unwrap_or_default().version;
        if answers::has_current_tests(store, assignment.id(), version)? {
            return Ok(Found::Current(visibility));
        }
        found = Found::Outdated;
    }
    Ok(found)
}

fn report_of(store: &dyn Store, check_id: &str) -> StoreResult<Option<CheckReport>> {
    Ok(store.get(tables::CheckReports, check_id)?.and_then(|stored| stored.report))
}

/// Lists an assignment's answers. A student gets only those for the tests that failed on their own machine.
pub fn list_test_answers(view: &View<'_>, request: &v1::ListTestAnswersRequest) -> Result<v1::ListTestAnswersResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    if !access.is_staff() {
        let answers = for_student(view, &access, &assignment, &v1::Check::default(), &request.failed_tests)?;
        return Ok(v1::ListTestAnswersResponse { answers });
    }

    let all = answers::all(view.store, assignment.course_id(), assignment.id())?;
    Ok(v1::ListTestAnswersResponse { answers: to_protos(view.store, all)? })
}

/// Returns the answers to the tests that fail in a result that the calling student has `seen`, and to those that they
/// have `named`. Naming a hidden test reveals nothing.
pub(super) fn for_student(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    seen: &v1::Check,
    named: &[String],
) -> Result<Vec<v1::TestAnswer>> {
    if !assignment::is_open_to(view, access, assignment)? {
        return Ok(Vec::new());
    }

    let failing = work::failing_tests(seen);
    let is_current = answers::has_current_tests(view.store, assignment.id(), seen.version)?;
    let mut found = outside_exam(view, assignment.course_id(), assignment.id())?;
    found.retain(|it| {
        if failing.contains(&it.test) {
            it.always_visible || is_current
        } else {
            it.always_visible && named.contains(&it.test)
        }
    });
    to_protos(view.store, found)
}

/// Adds the answers to the hints of a report's failed tests. The report must have only what its student may see.
///
/// Unless the report is known to come from the current tests, it gets only the answers to always visible tests.
pub(crate) fn add_to_report(
    view: &View<'_>,
    course_id: &CourseId,
    assignment_id: &AssignmentId,
    report: &mut CheckReport,
    is_current: bool,
) -> Result<()> {
    if report.tests.iter().any(|test| !test.passed) {
        let mut found = outside_exam(view, course_id, assignment_id)?;
        found.retain(|answer| is_current || answer.always_visible);
        hint::add_answers(&mut report.tests, &to_protos(view.store, found)?);
    }
    Ok(())
}

/// Returns an assignment's answers, or none while the caller takes an exam.
fn outside_exam(view: &View<'_>, course_id: &CourseId, assignment_id: &AssignmentId) -> Result<Vec<TestAnswerRecord>> {
    let all = answers::all(view.store, course_id, assignment_id)?;
    if !all.is_empty() && !exams::running(view.store, view.actor.user_id())?.is_empty() {
        return Ok(Vec::new());
    }
    Ok(all)
}

fn to_protos(store: &dyn Store, records: Vec<TestAnswerRecord>) -> Result<Vec<v1::TestAnswer>> {
    records.into_iter().map(|answer| Ok(answers::to_proto(store, answer)?)).collect()
}
