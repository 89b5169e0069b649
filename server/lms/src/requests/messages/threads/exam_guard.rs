//! Keeps threads from giving an exam away. An exam here is a timed assignment, or a quiz with `exam` set.
//!
//! * A thread about an exam is private until the exam has closed for everybody. Until the course is completed, it then
//!   stays hidden from students who never started, because they may still get a make-up date.
//! * While a student's own exam runs, the forums of all their courses are closed to them. They can only ask the staff
//!   privately about that exam, and read the answers.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, ThreadRecord};
use lectern_proto::v1::{self, AskedOf, CourseState, ThreadVisibility};

use crate::access::prelude::*;
use crate::records::quizzes::{attempt, quiz};
use crate::records::{assignment, timed};
use crate::rules::quizzes::exams::{self, RunningExam};
use crate::store::memo::{self, Memo};

/// What exams hide from one caller in one course. They hide nothing from its staff.
#[derive(Default)]
pub(super) struct ExamGuard {
    /// The exams that the caller is taking, each with the time when they first started it.
    running: Vec<(RunningExam, i64)>,
    /// The ids of the exams that haven't closed for everybody.
    unfinished: BTreeSet<String>,
    /// The ids of the exams whose threads are hidden from the caller.
    hidden: BTreeSet<String>,
}

impl ExamGuard {
    /// Reads the guard for all threads of a course.
    pub(super) fn for_course(view: &View<'_>, access: &CourseAccess) -> Result<Self> {
        let course_id = access.course.id();
        let known = memo::remember(view.store, course_id.as_bytes(), |_| true, |it| CourseExams::read(it, course_id))?;
        Self::new(view, access, &known.0)
    }

    /// Reads the guard for one thread, without reading the course's other assignments.
    pub(super) fn for_thread(view: &View<'_>, access: &CourseAccess, thread: &ThreadRecord) -> Result<Self> {
        let mut exam = None;
        if thread.visibility() == ThreadVisibility::Course
            && !thread.assignment_id.is_empty()
            && let Some(assignment) = lookup::assignment(view.store, access.course.id(), &thread.assignment_id)?
        {
            exam = Exam::read(view.store, &access.course, &assignment)?;
        }
        Self::new(view, access, exam.as_slice())
    }

    fn new(view: &View<'_>, access: &CourseAccess, course_exams: &[Exam]) -> Result<Self> {
        let user_id = view.actor.user_id();
        let mut guard = Self::default();
        if !access.is_staff() {
            for exam in exams::running(view.store, user_id)? {
                let first = attempt::first(view.store, AssignmentId::new(&exam.assignment_id), user_id)?;
                guard.running.push((exam, first.map_or(0, |attempt| attempt.started_at_ms)));
            }
        }
        if access.course.state() == CourseState::Completed {
            return Ok(guard);
        }

        for exam in course_exams {
            let id = AssignmentId::new(&exam.assignment_id);
            let is_over = view.now_ms > exam.last_closes_at_ms && attempt::has_no_open_attempts(view.store, id)?;
            if !is_over {
                guard.unfinished.insert(exam.assignment_id.clone());
            }

            let may_read =
                access.is_staff() || (is_over && view.store.contains_prefix(tables::QuizAttempts, (id, user_id))?);
            if !may_read {
                guard.hidden.insert(exam.assignment_id.clone());
            }
        }
        Ok(guard)
    }

    /// Returns the name of the exam that closes the forum to the caller, or an empty string.
    pub(super) fn running_exam(&self) -> String {
        self.running.first().map_or_default(|(exam, _)| exam.name())
    }

    /// Returns true if the thread is meant for the whole course, but stays private until its exam is over.
    pub(super) fn awaits_exam_end(&self, thread: &ThreadRecord) -> bool {
        thread.visibility() == ThreadVisibility::Course && self.unfinished.contains(&thread.assignment_id)
    }

    /// Returns true if the thread is for the whole course, and no exam hides it from the caller.
    pub(super) fn is_public(&self, thread: &ThreadRecord) -> bool {
        thread.visibility() == ThreadVisibility::Course && !self.hidden.contains(&thread.assignment_id)
    }

    /// Returns false if the caller's running exam closes the thread to them.
    pub(super) fn allows(&self, thread: &ThreadRecord) -> bool {
        if self.running.is_empty() {
            return true;
        }
        if let Some(regrade) = &thread.regrade {
            // Teammates can write in a team's request.
            return regrade.team.is_empty();
        }

        // An older thread could hold notes for the exam. It opens only if the staff answer it meanwhile.
        let is_about = |(exam, started_at_ms): &(RunningExam, i64)| {
            exam.assignment_id == thread.assignment_id && thread.updated_at_ms >= *started_at_ms
        };
        thread.visibility() == ThreadVisibility::Private
            && thread.asked_of() != AskedOf::Tutor
            && self.running.iter().any(is_about)
    }

    /// Refuses if the caller is taking an exam.
    pub(super) fn require_open_forum(&self) -> Result<()> {
        self.running.first().map_or(Ok(()), |(exam, _)| refuse_closed_forum(exam))
    }
}

struct Exam {
    assignment_id: String,
    /// The latest closing date of any student, or `i64::MAX` if somebody has none.
    last_closes_at_ms: i64,
}

impl Exam {
    /// Returns `None` if the assignment is no exam.
    fn read(store: &dyn Store, course: &CourseRecord, assignment: &AssignmentRecord) -> Result<Option<Self>> {
        let is_exam = if quiz::is_quiz(assignment) {
            quiz::read(store, assignment)?.and_then(|quiz| quiz.settings).is_some_and(|settings| settings.exam)
        } else {
            timed::is_timed(assignment)
        };
        if !is_exam || assignment.deleted {
            return Ok(None);
        }

        let last_closes_at_ms = quiz::last_closes_at_ms(store, course, assignment)?;
        Ok(Some(Self { assignment_id: assignment.assignment_id.clone(), last_closes_at_ms }))
    }
}

/// A course's exams. A node remembers them, because every home needs them.
struct CourseExams(Vec<Exam>);

impl Memo for CourseExams {
    fn bytes(&self) -> usize {
        self.0.iter().map(|exam| size_of::<Exam>() + exam.assignment_id.len()).sum()
    }
}

impl CourseExams {
    fn read(store: &dyn Store, course_id: &CourseId) -> Result<Self> {
        let course = store.get(tables::Courses, course_id)?.unwrap_or_default();

        let mut found = Vec::new();
        for it in store.scan(tables::Assignments, course_id, assignment::MAX_ASSIGNMENTS)? {
            found.extend(Exam::read(store, &course, &it)?);
        }
        Ok(Self(found))
    }
}

/// Checks a new thread against the caller's running exams. Returns the name of the thread's assignment.
///
/// During an exam, a private question that names no assignment is about that exam.
pub(super) fn check_question(
    tx: &Tx<'_, '_>,
    access: &CourseAccess,
    request: &v1::CreateThreadRequest,
) -> Result<String> {
    let user_id = tx.actor.user_id();
    if access.is_staff() || request.asked_of() == AskedOf::Tutor {
        exams::require_no_running_exam(&*tx.store, user_id)?;
        return Ok(request.assignment.clone());
    }

    let running = exams::running(&*tx.store, user_id)?;
    let Some(first) = running.first() else { return Ok(request.assignment.clone()) };
    let is_subject = |exam: &&RunningExam| {
        let names = ["", exam.slug.as_str(), exam.assignment_id.as_str()];
        exam.course_id == access.course.course_id && names.contains(&request.assignment.as_str())
    };
    match running.iter().find(is_subject) {
        Some(exam) if request.visibility() != ThreadVisibility::Course => Ok(exam.assignment_id.clone()),
        exam => refuse_closed_forum(exam.unwrap_or(first)),
    }
}

/// Refuses a reply during the caller's exam, unless an [`ExamGuard`] already limits the threads that they can open.
pub(super) fn check_reply(tx: &Tx<'_, '_>, access: &CourseAccess) -> Result<()> {
    if access.is_staff() {
        exams::require_no_running_exam(&*tx.store, tx.actor.user_id())?;
    }
    Ok(())
}

fn refuse_closed_forum<T>(exam: &RunningExam) -> Result<T> {
    refuse(because::forum_is_closed(&exam.course_slug, &exam.slug).with("exam", exam.name()))
}
