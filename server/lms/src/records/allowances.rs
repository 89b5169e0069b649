//! Calculates how much of each allowance a student has left. An allowance is a budget of units, such as late days.
//!
//! Retakes, resubmissions and automatic extensions are charged first, because they are refused if their allowance is empty. The
//! remaining units pay for late work, in the order of submission.

use crate::access::prelude::*;
use crate::records::gradebook_rows::{Cell, Row};
use crate::records::quizzes::{attempt, quiz};
use crate::records::{anonymous, assignment, audience, dates, group};
use lectern_grading::late_rule::{self, LATE_DAYS};
use lectern_proto::internal::v1::{AssignmentRecord, StudentAllowancesRecord};
use lectern_proto::v1::{AllowanceBalance, GradingPolicy};
use std::collections::{BTreeMap, BTreeSet};

/// Reads a student's allowance record: the extra units (such as late days) that staff granted, and the units spent on
/// extensions.
pub(crate) fn read(store: &dyn Store, course_id: &CourseId, user_id: &UserId) -> StoreResult<StudentAllowancesRecord> {
    Ok(store.get(tables::StudentAllowances, (course_id, user_id))?.unwrap_or_default())
}

/// Returns those of `students` who paid for an extension of the assignment. `None` stands for all students.
pub(crate) fn payers(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    students: Option<&BTreeSet<UserIdBuf>>,
) -> StoreResult<BTreeSet<UserIdBuf>> {
    let course_id = assignment.course_id();
    let (table, limit) = (tables::StudentAllowances, limits::STUDENTS_COUNTED);
    let mut rows = Vec::new();
    match students {
        Some(students) => {
            for user_id in students {
                rows.extend(store.records(table, (course_id, &**user_id), None, Order::Ascending, limit)?);
            }
        }
        None => rows = store.records(table, course_id, None, Order::Ascending, limit)?,
    }
    let mut payers = BTreeSet::new();
    for (key, record) in rows {
        if record.payments.iter().any(|it| it.assignment_id == assignment.assignment_id) {
            payers.insert(table.parts(&key).1.to_owned());
        }
    }
    Ok(payers)
}

/// Returns a course's assignments, except the deleted ones.
pub(crate) fn assignments(store: &dyn Store, course_id: &CourseId) -> StoreResult<Vec<AssignmentRecord>> {
    let limit = limits::ASSIGNMENTS_PER_COURSE;
    let rows = store.scan(tables::Assignments, course_id, limit)?;
    Ok(rows.into_iter().filter(|assignment| !assignment.deleted).collect())
}

/// Returns true if the caller may not see balances. During anonymous grading, a teaching assistant could work out who
/// wrote a late submission by seeing who has spent late days.
pub(crate) fn are_withheld(store: &dyn Store, access: &CourseAccess) -> StoreResult<bool> {
    let is_anonymous = |it: &AssignmentRecord| assignment::is_published(it) && anonymous::is_active(it);
    Ok(access.is_staff() && !access.is_instructor() && assignments(store, access.course.id())?.iter().any(is_anonymous))
}

/// A course's allowances (budgets such as late days), and the assignments that students can spend them on.
pub(crate) struct Book {
    course_id: CourseIdBuf,
    /// Each allowance's name, and the number of units that every student gets. Late days come first.
    sizes: Vec<(String, u32)>,
    /// Maps an assignment's number to the allowance that its late submissions are charged to. The default is late days.
    late_allowances: BTreeMap<u32, String>,
    retakes: Vec<AssignmentRecord>,
    /// Whether the balances are for students, who must not learn of hidden scores.
    is_for_students: bool,
}

impl Book {
    pub(crate) fn open(store: &dyn Store, course_id: &CourseId, policy: &GradingPolicy) -> StoreResult<Self> {
        let named = policy.allowances.iter().map(|allowance| (allowance.name.clone(), allowance.units));
        let sizes = [(LATE_DAYS.into(), policy.late_days)].into_iter().chain(named).collect();
        let mut book = Self {
            course_id: course_id.into(),
            sizes,
            late_allowances: BTreeMap::new(),
            retakes: Vec::new(),
            is_for_students: false,
        };
        // If late days are the only allowance, skip reading the assignments. There can be no retakes, because a retake
        // must be charged to some other allowance.
        if policy.allowances.is_empty() {
            return Ok(book);
        }
        let groups = group::list(store, course_id)?;
        for assignment in assignments(store, course_id)? {
            let group = groups.iter().find(|group| group.group_id == assignment::group_id(&assignment));
            let group = group.and_then(|group| group.settings.as_ref());
            let rule = late_rule::resolve(policy, group, assignment.settings.as_ref());
            book.late_allowances.insert(assignment.number, rule.allowance);
            if assignment.settings.as_ref().is_some_and(|settings| settings.retake.is_some()) {
                book.retakes.push(assignment);
            }
        }
        Ok(book)
    }

    /// Returns the book as students see it: a retake on paper is charged once its score is posted. If the allowance also
    /// pays for late work it is charged at once, because the student would otherwise count on units that are gone.
    pub(crate) fn for_students(self) -> Self {
        Self { is_for_students: true, ..self }
    }

    fn shown(&self, cell: Cell, allowance: &str) -> Cell {
        let is_hidden = self.is_for_students && !cell.posted && self.late_allowances.values().all(|it| it != allowance);
        Cell { score: cell.score.filter(|_| !is_hidden), ..cell }
    }

    /// Returns how many units of each allowance a student has for all of their late work in the course, after
    /// subtracting retakes and extensions.
    pub(crate) fn for_late_work(&self, store: &dyn Store, user_id: &UserId) -> StoreResult<BTreeMap<String, u32>> {
        Ok(self.account(store, user_id)?.balances.into_iter().map(|balance| (balance.name, balance.left)).collect())
    }

    /// Returns true if a student gets back what they paid to extend an assignment, because it was deleted or they are
    /// excused from it.
    fn is_refunded(
        &self,
        store: &dyn Store,
        assignment_id: &AssignmentId,
        user_id: &UserId,
        row: &Row,
    ) -> StoreResult<bool> {
        let Some(extended) = store.get(tables::Assignments, (&self.course_id, assignment_id))? else {
            return Ok(false);
        };
        Ok(extended.deleted
            || row.cell(extended.number).excused
            || audience::status_of(store, &extended, user_id)? == audience::Status::Excused)
    }

    /// Reads a student's allowances.
    pub(crate) fn account(&self, store: &dyn Store, user_id: &UserId) -> StoreResult<Account> {
        let (record, row) = (read(store, &self.course_id, user_id)?, Row::read(store, &self.course_id, user_id)?);
        let mut payments: Vec<(&str, u32)> = Vec::new();
        for payment in &record.payments {
            if !self.is_refunded(store, payment.assignment_id(), user_id, &row)? {
                payments.push((&payment.allowance, payment.units));
            }
        }
        let mut taken = Vec::new();
        for assignment in &self.retakes {
            if let Some(retake) = assignment.settings.as_ref().and_then(|settings| settings.retake.as_ref())
                && is_taken(store, assignment, user_id, self.shown(row.cell(assignment.number), &retake.allowance))?
            {
                payments.push((&retake.allowance, retake.units));
                taken.push(assignment.number);
            }
        }
        let balance = |(name, size): &(String, u32)| {
            let extra = record.extra.iter().find(|extra| extra.name == *name).map_or(0, |extra| extra.units);
            let paid: u32 = payments.iter().filter(|(from, _)| from == name).map(|(_, units)| units).sum();
            let units = size.saturating_add(extra);
            AllowanceBalance { name: name.clone(), units, extra, left: units.saturating_sub(paid) }
        };
        let late = row.cells().filter(|(_, cell)| cell.spends_late_days()).map(|(number, cell)| {
            (number, self.late_allowances.get(&number).map_or(LATE_DAYS, String::as_str).to_owned(), cell.late_days)
        });
        Ok(Account { balances: self.sizes.iter().map(balance).collect(), late: late.collect(), taken })
    }
}

/// Returns true if a student has begun a retake, and so must be charged for it. A retake that takes no submissions,
/// such as a paper exam, counts as begun once it is graded.
fn is_taken(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId, cell: Cell) -> StoreResult<bool> {
    Ok(if cell.excused || audience::is_exempt(store, assignment, user_id)? {
        false
    } else if !assignment.settings.as_ref().is_some_and(dates::takes_submissions) {
        cell.score.is_some()
    } else {
        cell.attempts > 0 || (quiz::is_quiz(assignment) && attempt::has_open_attempt(store, assignment.id(), user_id)?)
    })
}

/// One student's allowances.
pub(crate) struct Account {
    /// The balance of each allowance after subtracting retakes and extensions, but not late work.
    balances: Vec<AllowanceBalance>,
    /// The units spent on late work, as `(assignment number, allowance name, units)`.
    late: Vec<(u32, String, u32)>,
    /// The assignment numbers of the retakes that the student has been charged for.
    taken: Vec<u32>,
}

impl Account {
    /// Returns the current balance of each allowance. Omits allowances in which the student was given no units.
    pub(crate) fn balances(&self) -> Vec<AllowanceBalance> {
        let current = |it: &AllowanceBalance| Some(AllowanceBalance { left: self.left(&it.name, None)?, ..it.clone() });
        self.balances.iter().filter_map(current).collect()
    }

    /// Returns the units left in an allowance, or `None` if the student never had any. Ignores units spent on late work
    /// for the assignment whose number is `except`.
    pub(crate) fn left(&self, name: &str, except: Option<u32>) -> Option<u32> {
        let balance = self.balances.iter().find(|balance| balance.name == name && balance.units > 0)?;
        let late = self.late.iter().filter(|(number, from, _)| from == name && Some(*number) != except);
        Some(balance.left.saturating_sub(late.map(|(.., units)| units).sum()))
    }

    /// Returns the units of an allowance that beginning an assignment would cost, if it is a retake.
    pub(crate) fn retake_cost(&self, assignment: &AssignmentRecord, allowance: &str) -> u32 {
        let retake = assignment.settings.as_ref().and_then(|settings| settings.retake.as_ref());
        retake.filter(|it| it.allowance == allowance && !self.has_taken(assignment)).map_or(0, |it| it.units)
    }

    /// Returns the units that can pay for lateness on an assignment. A retake pays for itself first.
    pub(crate) fn left_for(&self, assignment: &AssignmentRecord, allowance: &str) -> Option<u32> {
        let left = self.left(allowance, Some(assignment.number))?;
        Some(left.saturating_sub(self.retake_cost(assignment, allowance)))
    }

    /// Returns true if this retake has already been charged to the student's allowance.
    pub(crate) fn has_taken(&self, retake: &AssignmentRecord) -> bool {
        self.taken.contains(&retake.number)
    }
}
