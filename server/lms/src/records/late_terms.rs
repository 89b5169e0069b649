//! Checks that students have enough allowance units, such as late days, to pay for late work or a retake. Also tells a
//! student beforehand what submitting would cost (the *terms*).

use std::collections::BTreeMap;

use lectern_grading::late_quote::{self, Quote};
use lectern_grading::late_rule::{self, LATE_DAYS, Rule};
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord};
use lectern_proto::v1::{self, GradingPolicy, LatePayer, LateRule};

use crate::access::actor::CourseAccess;
use crate::access::context::View;
use crate::access::enrollment;
use crate::records::allowances::{Account, Book};
use crate::records::assignment::points_possible;
use crate::records::dates::{self, EffectiveDates};
use crate::records::{late_rules, policy, team, time_request};
use crate::store::refusal::{Result, refuse};
use crate::store::words::because;
use crate::store::{Store, StoreResult, levels, lookup};

/// Returns `user_id`, followed by the ids of their teammates who are still students in the course.
pub(crate) fn submitters(store: &dyn Store, assignment: &AssignmentRecord, user_id: &str) -> StoreResult<Vec<String>> {
    let mut ids = vec![user_id.to_owned()];
    for id in team::member_ids(store, &assignment.assignment_id, user_id)? {
        if id != user_id && team::enrollment_matches(store, &assignment.course_id, &id, enrollment::is_current_student)?
        {
            ids.push(id);
        }
    }
    Ok(ids)
}

/// Returns the units that each of these students can spend on an assignment.
pub(crate) fn payers(
    store: &dyn Store,
    book: &Book,
    assignment: &AssignmentRecord,
    rule: &LateRule,
    user_ids: &[String],
) -> StoreResult<Vec<LatePayer>> {
    let payer = |user_id: &String| {
        let account = book.account(store, user_id)?;
        let units = if store.feature_level()? >= levels::TRUE_BALANCES {
            account.left_for(assignment, &rule.allowance)
        } else {
            account.left(&rule.allowance, Some(assignment.number))
        };
        Ok(LatePayer { student: Some(lookup::person(store, user_id)?), units })
    };
    user_ids.iter().map(payer).collect()
}

/// Checks whether work submitted at `at_ms` must be refused because too little of an allowance, such as late days, is
/// left. If so, returns the name of that allowance.
pub(crate) fn unpaid_allowance(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &str,
    dates: &EffectiveDates,
    at_ms: i64,
) -> StoreResult<Option<String>> {
    let Some(due_ms) = dates.due_at_ms.filter(|_| dates.is_late(at_ms) && !dates.excused) else { return Ok(None) };
    let policy = policy::read(store, &course.course_id)?.policy.unwrap_or_default();
    let settings = late_rules::settings(store, &policy, assignment)?;
    if !settings.refuse_unpaid {
        return Ok(None);
    }
    let book = Book::open(store, &course.course_id, &policy)?;
    let payers = payers(store, &book, assignment, &settings, &submitters(store, assignment, user_id)?)?;
    let rule = Rule { settings, calendar: late_rules::calendar(course, &policy) };
    let Quote { refused, .. } =
        late_quote::quote(&rule, &payers, points_possible(assignment), rule.late_ms(due_ms, at_ms));
    Ok(refused.then_some(rule.settings.allowance))
}

/// Refuses work submitted at `at_ms` if the late rule requires allowance units for it, and too few are left.
pub(crate) fn require_lateness_paid(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &str,
    at_ms: i64,
) -> Result<()> {
    let dates = dates::effective(store, course, assignment, user_id)?;
    match unpaid_allowance(store, course, assignment, user_id, &dates, at_ms)? {
        Some(allowance) => refuse(because::lateness_unpaid(&assignment.slug, &allowance)),
        None => Ok(()),
    }
}

/// Refuses an attempt at a retake if the student or a teammate has too few allowance units left for it.
pub(crate) fn require_retake_paid(store: &dyn Store, assignment: &AssignmentRecord, user_id: &str) -> Result<()> {
    if retake(assignment).is_none() {
        return Ok(());
    }
    let ids = submitters(store, assignment, user_id)?;
    require_paid(store, &assignment.course_id, ids.iter().map(|id| (assignment, id.as_str())).collect())
}

/// Refuses to grade a retake if the student has too few units left for it. Only checks retakes that take no
/// submissions, such as paper exams. Other retakes are charged when the student submits.
pub(crate) fn require_graded_retakes_paid<'a>(
    store: &dyn Store,
    course_id: &str,
    grades: impl Iterator<Item = (&'a AssignmentRecord, &'a str)>,
) -> Result<()> {
    let is_paid_by_grade =
        |it: &AssignmentRecord| retake(it).is_some() && !it.settings.as_ref().is_some_and(dates::takes_submissions);
    require_paid(store, course_id, grades.filter(|(assignment, _)| is_paid_by_grade(assignment)).collect())
}

/// Refuses unless each student has enough allowance units for all of their retakes in `taken`, which lists
/// `(retake, user id)` pairs.
fn require_paid(store: &dyn Store, course_id: &str, taken: Vec<(&AssignmentRecord, &str)>) -> Result<()> {
    if taken.is_empty() {
        return Ok(());
    }
    let book = Book::open(store, course_id, &policy::read(store, course_id)?.policy.unwrap_or_default())?;
    let mut spent: BTreeMap<(&str, &str), u32> = BTreeMap::new();
    for (assignment, user_id) in taken {
        let account = book.account(store, user_id)?;
        let Some(retake) = retake(assignment).filter(|_| !account.has_taken(assignment)) else { continue };
        let spent = spent.entry((user_id, retake.allowance.as_str())).or_default();
        let left = account.left(&retake.allowance, None).unwrap_or(0).saturating_sub(*spent);
        if left < retake.units {
            let name = lookup::person(store, user_id)?.username;
            return refuse(because::retake_unpaid(&assignment.slug, &retake.units, &retake.allowance, &name, &left));
        }
        *spent += retake.units;
    }
    Ok(())
}

fn retake(assignment: &AssignmentRecord) -> Option<&v1::Retake> {
    assignment.settings.as_ref()?.retake.as_ref()
}

/// The data needed to show the calling student what late work and retakes cost in a course.
pub(crate) struct Terms {
    policy: GradingPolicy,
    book: Book,
    account: Account,
}

impl Terms {
    /// Reads the course's grading policy and the calling student's allowances. Returns `None` for staff, or if the
    /// cluster's feature level doesn't support late rules.
    pub(crate) fn of_caller(view: &View<'_>, access: &CourseAccess) -> StoreResult<Option<Self>> {
        if access.is_staff() || view.store.feature_level()? < levels::LATE_RULES {
            return Ok(None);
        }
        let policy = policy::read(view.store, &access.course.course_id)?.policy.unwrap_or_default();
        let book = Book::open(view.store, &access.course.course_id, &policy)?.for_students();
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
    ) -> StoreResult<()> {
        let (store, user_id, course) = (view.store, view.actor.user_id(), &access.course);
        let (Some(mine), Some(settings)) = (&mut assignment.mine, &record.settings) else { return Ok(()) };
        let rule = late_rules::settings(store, &self.policy, record)?;
        let mut all = Vec::new();
        if mine.due_at_ms.is_some() && !mine.excused && dates::takes_submissions(settings) {
            // Older clients don't know `late_terms`, and read only these two fields.
            mine.late_policy = late_rule::simple_policy(&rule.steps);
            mine.late_days_left = self.account.left(&rule.allowance, None);
            let units = self.account.left_for(record, &rule.allowance);
            all.push(LatePayer { student: Some(lookup::person(store, user_id)?), units });
            all.extend(payers(store, &self.book, record, &rule, &submitters(store, record, user_id)?[1..])?);
        }
        let retake = settings.retake.as_ref().filter(|_| !self.account.has_taken(record));
        let request = time_request::read(store, record, user_id)?;
        assignment.late_terms = Some(v1::LateTerms {
            time_zone: course.time_zone.clone(),
            days_off: self.policy.days_off.clone().filter(|_| rule.working_days),
            grace_seconds: course.grace_seconds,
            payers: all,
            retake_units_left: retake.map(|retake| self.account.left(&retake.allowance, None).unwrap_or(0)),
            request: request.map(|request| time_request::to_proto(store, course, record, request)).transpose()?,
            rule: Some(rule),
        });
        Ok(())
    }
}
