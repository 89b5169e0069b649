//! Lets staff monitor a running quiz or exam, add time to attempts, and end or reopen them.
//!
//! Reopening never changes a submission or its receipt. It starts a *continuation*: a new attempt with the same
//! questions and answers. A continuation doesn't count towards the attempt limit. When it ends, its score replaces the
//! score of the reopened attempt. A timed assignment has no answers to copy, so its one clock just runs again.

mod sitting;

use lectern_proto::internal::v1::{
    AssignmentRecord, AttemptQuestionRecord, ContinuationRecord, EnrollmentRecord, QuizAttemptRecord, Words,
};
use lectern_proto::v1::{self, ExamineeSelection, ExamineeState, QuizAttemptState};

use crate::access::prelude::*;
use crate::records::quizzes::{attempt, quiz, results, score, time};
use crate::records::{anonymous, audience, dates, extension, grade, submission, timed};
use crate::rules::quizzes::{attempt_record, closing, completion};
use crate::rules::{audit, deadline_sweep};
use crate::store::phrases::audit_messages;
use crate::store::refusal::Refusal;

/// The maximum time that one command can give to an attempt (one week).
const MAX_SECONDS: u32 = 7 * 24 * 60 * 60;

/// Lists the students to whom a quiz is assigned, with the state of their latest attempt. Staff only.
pub fn list_examinees(view: &View<'_>, request: &v1::ListExamineesRequest) -> Result<v1::ListExamineesResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let quiz = open_to_proctor(view.store, &access, &request.assignment)?;
    let section_id = sections::resolve_optional(view.store, &access.course, &request.section)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let rows = (tables::Enrollments, access.course.id(), Order::Ascending);
    let (examinees, next_page_token) = paging::scan(view.store, rows, &page, |student: EnrollmentRecord| {
        let is_listed = enrollment::is_graded_student(&student)
            && access.sees(&student)
            && section_id.as_ref().is_none_or(|id| sections::contains(&student, id))
            && audience::includes(view.store, &quiz, student.user_id())?;
        is_listed.then(|| examinee(view, &access, &quiz, &student)).transpose()
    })?;
    Ok(v1::ListExamineesResponse { examinees, next_page_token, now_ms: view.now_ms })
}

/// Adds time to attempts in progress.
pub(crate) fn add_quiz_time(tx: &mut Tx<'_, '_>, request: &v1::AddQuizTimeRequest) -> Result<v1::AddQuizTimeResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let quiz = open_to_proctor(&*tx.store, &access, &request.assignment)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    if !(1..=MAX_SECONDS).contains(&request.seconds) {
        return refuse(because::bad_added_time());
    }
    let selected = Selected::read(&*tx.store, &access, request.selection.as_ref())?;
    let mut examinees = Vec::new();
    for student in &selected.students {
        let latest = attempt::latest(&*tx.store, quiz.assignment_id(), student.user_id())?;
        let Some(mut open) = latest.filter(attempt::is_in_progress) else {
            selected.skip(&*tx.store, student, |name| because::not_taking_quiz(&name, &quiz.slug))?;
            continue;
        };
        let ends_at_ms = time::ends_at(&*tx.store, &access.course, &quiz, &open)?;
        if ends_at_ms.is_none() {
            selected.skip(&*tx.store, student, |name| because::attempt_has_no_end(&name, &quiz.slug))?;
            continue;
        }
        open.added_seconds = open.added_seconds.saturating_add(request.seconds);
        attempt_record::put(tx, &open);
        closing::schedule_close(tx, &access.course, &quiz, &open)?;
        attempt_record::notify(tx, &open);
        examinees.push(examinee(&tx.view(), &access, &quiz, student)?);
    }
    if examinees.is_empty() {
        return refuse(because::nobody_taking_quiz(&quiz.slug));
    }
    let change = audit_messages::time_added(&request.seconds, &names(&*tx.store, &examinees)?);
    write_audit(tx, &access, &quiz, &examinees, ("quiz.add-time", &change), &reason);
    Ok(v1::AddQuizTimeResponse { examinees, now_ms: tx.now_ms() })
}

/// Ends students' attempts in progress, with the same effect as if they had finished. It can also bar new attempts.
pub(crate) fn end_quiz_attempts(
    tx: &mut Tx<'_, '_>,
    request: &v1::EndQuizAttemptsRequest,
) -> Result<v1::EndQuizAttemptsResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let quiz = open_to_proctor(&*tx.store, &access, &request.assignment)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let selected = Selected::named(&*tx.store, &access, &request.users)?;
    // A timed assignment has only one clock, so there is nothing to bar.
    let bars = request.no_more_attempts && !timed::is_timed(&quiz);

    let mut examinees = Vec::new();
    for student in &selected.students {
        let latest = attempt::latest(&*tx.store, quiz.assignment_id(), student.user_id())?;
        let Some(mut latest) = latest.filter(|it| request.no_more_attempts || attempt::is_in_progress(it)) else {
            let username = lookup::person(&*tx.store, student.user_id())?.username;
            return refuse(because::no_attempt_to_end(&username, &quiz.slug));
        };

        latest.bars_attempts = bars;
        if attempt::is_in_progress(&latest) {
            let ends_at_ms = time::ends_at(&*tx.store, &access.course, &quiz, &latest)?;
            completion::complete(tx, &access.course, &quiz, latest, ends_at_ms)?;
        } else {
            attempt_record::put(tx, &latest);
            attempt_record::notify(tx, &latest);
        }
        examinees.push(examinee(&tx.view(), &access, &quiz, student)?);
    }

    let names = names(&*tx.store, &examinees)?;
    let change =
        if bars { audit_messages::attempts_ended_and_barred(&names) } else { audit_messages::attempts_ended(&names) };
    write_audit(tx, &access, &quiz, &examinees, ("quiz.end", &change), &reason);
    Ok(v1::EndQuizAttemptsResponse { examinees, now_ms: tx.now_ms() })
}

/// Lets students continue their latest attempt, even after the closing date.
pub(crate) fn reopen_quiz_attempts(
    tx: &mut Tx<'_, '_>,
    request: &v1::ReopenQuizAttemptsRequest,
) -> Result<v1::ReopenQuizAttemptsResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let quiz = AssignmentRecord { has_reopened: true, ..open_to_proctor(&*tx.store, &access, &request.assignment)? };
    let reason = validate::optional_line("reason", &request.reason)?;
    if request.seconds > MAX_SECONDS {
        return refuse(because::bad_added_time());
    }
    tx.put(tables::Assignments, (quiz.course_id(), quiz.id()), &quiz);
    let selected = Selected::read(&*tx.store, &access, request.selection.as_ref())?;
    let skips_finished = request.skip_finished && !selected.is_named;
    let sitting_began_ms = if request.skip_earlier_sittings && !selected.is_named {
        sitting::latest_began_ms(&tx.view(), &access.course, &quiz, &selected.students)?
    } else {
        None
    };

    let mut examinees = Vec::new();
    let mut finished = Vec::new();
    let mut earlier_sittings = Vec::new();
    for student in &selected.students {
        let Some(mut ended) = attempt::latest(&*tx.store, quiz.assignment_id(), student.user_id())? else {
            selected.skip(&*tx.store, student, |name| because::nothing_to_reopen(&name, &quiz.slug))?;
            continue;
        };
        if attempt::is_in_progress(&ended) {
            let ends_at_ms = time::ends_at(&*tx.store, &access.course, &quiz, &ended)?;
            if !time::is_over(ends_at_ms, tx.now_ms()) {
                selected.skip(&*tx.store, student, |name| because::attempt_still_open(&name, &quiz.slug))?;
                continue;
            }
            ended = completion::complete(tx, &access.course, &quiz, ended, ends_at_ms)?;
        }

        if sitting_began_ms.is_some_and(|began_ms| sitting::is_before(&ended, began_ms)) {
            earlier_sittings.push(examinee(&tx.view(), &access, &quiz, student)?);
            continue;
        }
        if skips_finished && !ended.timed_out {
            finished.push(examinee(&tx.view(), &access, &quiz, student)?);
            continue;
        }

        let sees_results = can_see_results(&tx.view(), &access, &quiz, student.user_id())?;
        continue_attempt(tx, &access, &quiz, ended, request.seconds)?;
        examinees.push(v1::Examinee { sees_results, ..examinee(&tx.view(), &access, &quiz, student)? });
    }

    if examinees.is_empty() {
        return refuse(if !finished.is_empty() {
            because::only_finished_attempts(&quiz.slug, &names(&*tx.store, &finished)?)
        } else if !earlier_sittings.is_empty() {
            because::only_earlier_sittings(&quiz.slug, &names(&*tx.store, &earlier_sittings)?)
        } else {
            because::no_attempts_to_reopen(&quiz.slug)
        });
    }
    if timed::is_timed(&quiz) {
        // These students have a new due date, so their work is no longer missing.
        let students =
            examinees.iter().filter_map(|it| it.student.as_ref()).map(|it| it.user_id().to_owned()).collect();
        deadline_sweep::sweep_assignment(tx, &quiz, Some(&students))?;
    }
    let names = names(&*tx.store, &examinees)?;
    let change = match request.seconds {
        0 => audit_messages::attempts_reopened(&names),
        seconds => audit_messages::attempts_reopened_for(&seconds, &names),
    };
    write_audit(tx, &access, &quiz, &examinees, ("quiz.reopen", &change), &reason);
    Ok(v1::ReopenQuizAttemptsResponse { examinees, now_ms: tx.now_ms(), finished, earlier_sittings })
}

/// Starts a new attempt that continues a finished attempt. If `seconds` is 0, the student gets the time that was left
/// when the earlier attempt ended.
fn continue_attempt(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    quiz: &AssignmentRecord,
    ended: QuizAttemptRecord,
    seconds: u32,
) -> Result<()> {
    let (store, user_id, now_ms) = (&*tx.store, ended.user_id(), tx.now_ms());
    let username = lookup::person(store, user_id)?.username;
    if ended.attempt as usize >= limits::QUIZ_ATTEMPTS {
        return refuse(because::too_many_attempts_to_reopen(&username, &limits::QUIZ_ATTEMPTS));
    }
    let ended_ms = ended.completed_at_ms.unwrap_or(now_ms);
    let duration_ms = match seconds {
        0 => time::ends_at(store, &access.course, quiz, &ended)?.map(|end_ms| end_ms - ended_ms),
        seconds => Some(i64::from(seconds) * 1000),
    };
    if duration_ms.is_some_and(|duration_ms| duration_ms <= 0) {
        return refuse(because::no_time_was_left(&username));
    }
    let extra_seconds = extension::in_effect(store, quiz, user_id)?.extra_seconds;
    let mut continuation = ContinuationRecord { reopened_at_ms: now_ms, duration_ms, extra_seconds, overdue_ms: None };

    if timed::is_timed(quiz) {
        let clock = QuizAttemptRecord {
            state: QuizAttemptState::InProgress.into(),
            completed_at_ms: None,
            timed_out: false,
            added_seconds: 0,
            continuation: Some(continuation),
            ..ended
        };
        closing::start_clock(tx, &access.course, quiz, &clock)?;
        return Ok(());
    }

    let submission = store.get(tables::Submissions, (quiz.id(), user_id, ended.attempt))?;
    // An attempt that was left open can count as submitted before it ended.
    let submitted_ms = if let Some(submission) = &submission { submission.submitted_at_ms } else { ended_ms };
    let due_at_ms = submission.and_then(|it| it.eased.map_or(it.due_at_ms, |eased| eased.due_at_ms));
    continuation.overdue_ms = due_at_ms.map(|due_ms| submitted_ms - due_ms);

    let unscored = |question: &AttemptQuestionRecord| AttemptQuestionRecord {
        score: 0,
        right: false,
        dropped: false,
        written: false,
        waits: false,
        ..question.clone()
    };
    let next = QuizAttemptRecord {
        attempt: ended.attempt + 1,
        state: QuizAttemptState::InProgress.into(),
        started_at_ms: now_ms,
        completed_at_ms: None,
        timed_out: false,
        score: 0,
        questions: ended.questions.iter().map(unscored).collect(),
        added_seconds: 0,
        continuation: Some(continuation),
        continuations: ended.continuations + 1,
        bars_attempts: false,
        ..ended.clone()
    };
    attempt_record::put(tx, &QuizAttemptRecord { reopened: true, ..ended });
    closing::start_clock(tx, &access.course, quiz, &next)?;
    Ok(())
}

/// Looks up a quiz or timed assignment for a member of the staff.
fn open_to_proctor(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<AssignmentRecord> {
    let assignment = quiz::open_with_clock(store, access, name)?;
    if timed::is_timed(&assignment) && anonymous::is_active(&assignment) {
        // A student's times would tell a grader which anonymous submission is theirs.
        access.require_instructor()?;
    }
    Ok(assignment)
}

/// Returns true if a student whose attempt has ended can see its score.
fn can_see_results(view: &View<'_>, access: &CourseAccess, quiz: &AssignmentRecord, user_id: &UserId) -> Result<bool> {
    if timed::is_timed(quiz) {
        return Ok(grade::grade(view.store, quiz.id(), user_id)?.is_some_and(|grade| grade.posted && grade.attempt > 0));
    }
    results::are_scores_shown(view, &access.course, quiz, user_id)
}

/// Returns true if the quiz's dates and limit allow another attempt after `ended`.
fn can_start_again(
    view: &View<'_>,
    access: &CourseAccess,
    quiz: &AssignmentRecord,
    ended: &QuizAttemptRecord,
) -> Result<bool> {
    if timed::is_timed(quiz) || ended.bars_attempts {
        return Ok(false);
    }

    let dates = dates::effective(view.store, &access.course, quiz, ended.user_id())?;
    let allowed = quiz.settings.as_ref().map_or(0, |settings| dates.allowed_attempts(settings));
    Ok(!dates.is_past_lock(view.now_ms) && (allowed == 0 || ended.attempt < allowed))
}

/// The students that a proctor's command is for.
struct Selected {
    students: Vec<EnrollmentRecord>,
    /// Whether the request lists the students by name.
    is_named: bool,
}

impl Selected {
    fn read(store: &dyn Store, access: &CourseAccess, selection: Option<&ExamineeSelection>) -> Result<Self> {
        let Some(ExamineeSelection { users, section, everyone }) = selection else {
            return refuse(because::select_examinees());
        };
        if [!users.is_empty(), !section.is_empty(), *everyone].into_iter().filter(|is_set| *is_set).count() != 1 {
            return refuse(because::select_examinees());
        }
        if !users.is_empty() {
            return Self::named(store, access, users);
        }

        let section_id = sections::resolve_optional(store, &access.course, section)?;
        let mut students = enrollment::of_course(store, access.course.id())?;
        students.retain(|it| {
            enrollment::is_current_student(it)
                && access.sees(it)
                && section_id.as_ref().is_none_or(|id| sections::contains(it, id))
        });
        Ok(Self { students, is_named: false })
    }

    fn named(store: &dyn Store, access: &CourseAccess, users: &[String]) -> Result<Self> {
        if !(1..=limits::MAX_PAGE_ROWS).contains(&users.len()) {
            return refuse(because::name_some_students(&limits::MAX_PAGE_ROWS));
        }

        let mut students: Vec<EnrollmentRecord> = Vec::new();
        for name in users {
            let user_id = enrollment::require_student(store, access, name)?.user_id().to_owned();
            if students.iter().all(|student| student.user_id != user_id) {
                students.extend(enrollment::find(store, access.course.id(), &user_id)?);
            }
        }
        Ok(Self { students, is_named: true })
    }

    /// Handles a student to whom the command doesn't apply. If the request lists students by name, fails with the error
    /// from `why`. Otherwise returns `Ok`, so that the student can be skipped.
    fn skip(&self, store: &dyn Store, student: &EnrollmentRecord, why: impl FnOnce(String) -> Refusal) -> Result<()> {
        if self.is_named { refuse(why(lookup::person(store, student.user_id())?.username)) } else { Ok(()) }
    }
}

fn examinee(
    view: &View<'_>,
    access: &CourseAccess,
    quiz: &AssignmentRecord,
    student: &EnrollmentRecord,
) -> Result<v1::Examinee> {
    let (store, user_id) = (view.store, student.user_id());
    let mut shown = v1::Examinee {
        student: Some(lookup::person(store, user_id)?),
        sections: sections::names(store, student.course_id(), sections::ids(student))?,
        ..v1::Examinee::default()
    };
    if timed::is_timed(quiz) {
        let last = submission::latest(store, quiz.id(), user_id)?;
        shown.submissions = Some(last.as_ref().map_or(0, |last| last.attempt));
        shown.last_submitted_at_ms = last.map(|last| last.submitted_at_ms);
    }

    let Some(latest) = attempt::latest(store, quiz.assignment_id(), user_id)? else {
        let is_excused = extension::in_effect(store, quiz, user_id)?.excused;
        shown.set_state(if is_excused { ExamineeState::Excused } else { ExamineeState::NotStarted });
        return Ok(shown);
    };
    if attempt::is_in_progress(&latest) {
        shown.set_state(ExamineeState::InProgress);
        shown.ends_at_ms = time::ends_at(store, &access.course, quiz, &latest)?;
    } else {
        shown.set_state(if latest.timed_out { ExamineeState::TimedOut } else { ExamineeState::Submitted });
        shown.ends_at_ms = latest.completed_at_ms;
        shown.sees_results = can_see_results(view, access, quiz, user_id)?;
        shown.can_start_again = can_start_again(view, access, quiz, &latest)?;
    }
    let count = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
    Ok(v1::Examinee {
        attempt: latest.attempt,
        started_at_ms: Some(latest.started_at_ms),
        questions_answered: count(latest.questions.iter().filter(|it| score::is_answered(it.answer.as_ref())).count()),
        questions_total: count(latest.questions.len()),
        last_saved_at_ms: latest.questions.iter().filter_map(|question| question.saved_at_ms).max(),
        added_seconds: latest.added_seconds,
        reopened: latest.continuation.is_some(),
        barred: latest.bars_attempts,
        ..shown
    })
}

fn names(store: &dyn Store, examinees: &[v1::Examinee]) -> Result<Words> {
    let ids: Vec<&String> = examinees.iter().filter_map(|it| it.student.as_ref()).map(|it| &it.user_id).collect();
    grade::names_for_audit(store, ids.into_iter())
}

/// Writes a single audit entry for all affected students. If there is only one student, the entry's subject includes
/// the username.
fn write_audit(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    quiz: &AssignmentRecord,
    examinees: &[v1::Examinee],
    (action, change): (&str, &Words),
    reason: &str,
) {
    let subject = match examinees {
        [v1::Examinee { student: Some(only), .. }] => format!("{}/{} {}", access.course.slug, quiz.slug, only.username),
        _ => format!("{}/{}", access.course.slug, quiz.slug),
    };
    let course_id = quiz.course_id();
    audit::Entry::new(course_id, action, &subject).after(change).reason(&reason).write(tx);
}

#[cfg(test)]
mod tests;
