//! Tells a student beforehand what submitting late would cost (the *terms*), and refuses late work that the allowance
//! must cover and doesn't.

use lectern_grading::late_rule::{self, LATE_DAYS, Rule};
use lectern_grading::{earn_back, late_quote};
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord};
use lectern_proto::v1::{self, GradingPolicy, LatePayer, LateRule};

use crate::access::prelude::*;
use crate::records::allowances::{Account, Book};
use crate::records::assignment::points_possible;
use crate::records::dates::{self, EffectiveDates};
use crate::records::late_terms::{payers, submitters};
use crate::records::{late_rules, policy, team_dates, time_request};
use crate::rules::{resubmissions, settle};

/// Corrects the units of the payers whose grade has a waiver, because a new attempt ends it.
fn correct_units(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    payers: &mut [LatePayer],
) -> Result<()> {
    for payer in payers {
        if let Some(student) = &payer.student
            && payer.units.is_some()
            && let Some(units) = settle::units_for_new_attempt(view, course, assignment, student.user_id())?
        {
            payer.units = Some(units);
        }
    }
    Ok(())
}

/// Checks whether work submitted at `at_ms` must be refused because too little of an allowance, such as late days, is
/// left. If so, returns the name of that allowance.
pub(crate) fn unpaid_allowance(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    dates: &EffectiveDates,
    at_ms: i64,
) -> Result<Option<String>> {
    let Some(due_ms) = dates.due_at_ms else { return Ok(None) };
    if !dates.is_late(at_ms) {
        return Ok(None);
    }

    let store = view.store;
    let policy = policy::read(store, course.id())?.policy.unwrap_or_default();
    let settings = late_rules::settings(store, &policy, assignment)?;
    if !settings.refuse_unpaid {
        return Ok(None);
    }

    // An excused member must not get a team's late work past the rule.
    let members = submitters(store, assignment, user_id)?;
    let user_ids = team_dates::without_finished(store, course, assignment, user_id, members, at_ms)?;
    if dates.excused && user_ids.len() == 1 {
        return Ok(None);
    }

    let book = Book::open(store, course.id(), &policy)?;
    let mut payers = payers(store, &book, assignment, &settings, &user_ids)?;
    correct_units(view, course, assignment, &mut payers)?;

    let rule = Rule { settings, calendar: late_rules::calendar(course, &policy) };
    let late_ms = rule.late_ms(due_ms, at_ms);
    let quote = late_quote::quote(&rule, &payers, points_possible(assignment), late_ms);
    if quote.refused { Ok(Some(rule.settings.allowance)) } else { Ok(None) }
}

/// Refuses work submitted at `at_ms` if the late rule requires allowance units for it, and too few are left.
pub(crate) fn require_lateness_paid(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    at_ms: i64,
) -> Result<()> {
    let dates = dates::effective(view.store, course, assignment, user_id)?;
    match unpaid_allowance(view, course, assignment, user_id, &dates, at_ms)? {
        Some(allowance) => refuse(because::lateness_unpaid(&assignment.slug, &allowance)),
        None => Ok(()),
    }
}

/// The data needed to show the calling student what late work and retakes cost in a course.
pub(crate) struct Terms {
    policy: GradingPolicy,
    book: Book,
    account: Account,
}

impl Terms {
    /// Reads the course's grading policy and the calling student's allowances. Returns `None` for others.
    pub(crate) fn of_caller(view: &View<'_>, access: &CourseAccess) -> StoreResult<Option<Self>> {
        if !access.is_student() {
            return Ok(None);
        }

        let policy = policy::read(view.store, access.course.id())?.policy.unwrap_or_default();
        let book = Book::open(view.store, access.course.id(), &policy)?.for_students();
        let account = book.account(view.store, view.actor.user_id())?;
        Ok(Some(Self { policy, book, account }))
    }

    /// Fills in the student's remaining late days and other allowances in a `ListMyGrades` response.
    pub(crate) fn add_to_grades(&self, grades: &mut v1::ListMyGradesResponse) {
        grades.late_days_left = self.account.left(LATE_DAYS, None);
        grades.allowances = self.account.balances();
    }

    /// Fills in `assignment.late_terms`, which tells the student what submitting late or taking a retake would cost.
    pub(crate) fn add_to_assignment(
        &self,
        view: &View<'_>,
        access: &CourseAccess,
        record: &AssignmentRecord,
        assignment: &mut v1::Assignment,
    ) -> Result<()> {
        let Some(mine) = &mut assignment.mine else { return Ok(()) };
        let Some(settings) = &record.settings else { return Ok(()) };
        let course = &access.course;
        let rule = late_rules::settings(view.store, &self.policy, record)?;
        let mut terms = v1::LateTerms {
            time_zone: course.time_zone.clone(),
            grace_seconds: dates::grace_seconds(course, record),
            ..v1::LateTerms::default()
        };

        if let Some(due_ms) = mine.due_at_ms
            && !mine.excused
            && dates::takes_submissions(settings)
        {
            // These two fields sum up the terms for simple clients.
            mine.late_policy = late_rule::simple_policy(&rule.steps);
            mine.late_days_left = self.account.left(&rule.allowance, None);

            terms.payers = self.late_payers(view, course, record, &rule, due_ms)?;
            correct_units(view, course, record, &mut terms.payers)?;
        }
        if rule.working_days {
            terms.days_off.clone_from(&self.policy.days_off);
        }
        if earn_back::of(&rule).is_some() {
            terms.earn_back = resubmissions::offer(view, course, record)?;
        }
        terms.rule = Some(rule);

        if let Some(retake) = &settings.retake
            && !self.account.has_taken(record)
        {
            terms.retake_units_left = Some(self.account.left(&retake.allowance, None).unwrap_or(0));
        }
        if let Some(request) = time_request::read(view.store, record, view.actor.user_id())? {
            terms.request = Some(time_request::to_proto(view.store, course, record, request)?);
        }

        assignment.late_terms = Some(terms);
        Ok(())
    }

    /// Returns the students who would pay for the caller's late submission, starting with the caller.
    fn late_payers(
        &self,
        view: &View<'_>,
        course: &CourseRecord,
        assignment: &AssignmentRecord,
        rule: &LateRule,
        due_ms: i64,
    ) -> Result<Vec<LatePayer>> {
        let store = view.store;
        let user_id = view.actor.user_id();
        let caller = LatePayer {
            student: Some(lookup::person(store, user_id)?),
            units: self.account.left_for(assignment, &rule.allowance),
        };

        // The terms are for late work, so they name the members who would share a submission after the due date.
        let first_late_ms = due_ms + i64::from(course.grace_seconds) * 1000 + 1;
        let submitted_ms = first_late_ms.max(view.now_ms);
        let members = submitters(store, assignment, user_id)?;
        let members = team_dates::without_finished(store, course, assignment, user_id, members, submitted_ms)?;
        let teammates = &members[1..];

        let mut all = vec![caller];
        all.extend(payers(store, &self.book, assignment, rule, teammates)?);
        Ok(all)
    }
}
