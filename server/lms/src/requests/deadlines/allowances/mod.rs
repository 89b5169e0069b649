//! Handles requests to list students' allowances, such as late days, and to give a student extra units.
//! `records/allowances.rs` calculates the balances.

use lectern_proto::internal::v1::EnrollmentRecord;
use lectern_proto::v1::{self, Allowance, EventKind, PersonRef};

use crate::access::prelude::*;
use crate::records::allowances::{self, Book};
use crate::records::late_settings::{self, MAX_UNITS};
use crate::records::policy;
use crate::rules::{audit, settle};

/// Lists the allowances of the students whom the caller can see.
pub fn list_allowances(view: &View<'_>, request: &v1::ListAllowancesRequest) -> Result<v1::ListAllowancesResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let (store, course_id) = (view.store, access.course.id());
    let book = Book::open(store, course_id, &policy::read(store, course_id)?.policy.unwrap_or_default())?;
    let book = if access.is_staff() { book } else { book.for_students() };
    let withheld = allowances::are_withheld(store, &access)?;
    let row = |student| {
        if withheld {
            Ok(v1::StudentAllowances { student: Some(student), allowances: Vec::new() })
        } else {
            balances(store, &book, student)
        }
    };
    let only = |student| -> Result<_> {
        Ok(v1::ListAllowancesResponse { students: vec![row(student)?], withheld, ..Default::default() })
    };
    if !access.is_staff() && request.user.is_empty() {
        return only(lookup::person(store, view.actor.user_id())?);
    }
    access.require_staff()?;
    if !request.user.is_empty() {
        return only(enrollment::require_student(store, &access, &request.user)?);
    }
    let (page, prefix) = (PageRequest::new(request.page_size, &request.page_token)?, course_id);
    let rows = (tables::Enrollments, prefix, Order::Ascending);
    let (students, next_page_token) = paging::scan(store, rows, &page, |record: EnrollmentRecord| {
        if !enrollment::is_graded_student(&record) || !access.sees(&record) {
            return Ok(None);
        }
        Ok(Some(row(lookup::person(store, record.user_id())?)?))
    })?;
    Ok(v1::ListAllowancesResponse { students, next_page_token, withheld })
}

/// Gives a student extra units of an allowance, such as late days. A negative number removes extra units given earlier.
pub(crate) fn give_units(tx: &mut Tx<'_, '_>, request: &v1::GiveUnitsRequest) -> Result<v1::GiveUnitsResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let (course_id, name) = (access.course.id(), &request.allowance);
    let reason = validate::optional_line("reason", &request.reason)?;
    let student = enrollment::require_student(&*tx.store, &access, &request.user)?;
    let policy = policy::read(&*tx.store, course_id)?.policy.unwrap_or_default();
    late_settings::require_allowance(&policy, name)?;

    let mut record = allowances::read(&*tx.store, course_id, student.user_id())?;
    let before = record.extra.iter().find(|extra| extra.name == *name).map_or(0, |extra| extra.units);
    let Some(after) = before.checked_add_signed(request.units) else {
        return refuse(because::too_few_extra_units(&student.username, name, &before));
    };
    if after == before || after > MAX_UNITS {
        return refuse(because::bad_units(&MAX_UNITS));
    }
    record.extra.retain(|extra| extra.name != *name);
    record.extra.extend((after > 0).then(|| Allowance { name: name.clone(), units: after }));
    tx.put(tables::StudentAllowances, (course_id, student.user_id()), &record);
    settle::late_rules_changed(tx, course_id, Some(&[student.user_id().to_owned()].into()))?;

    audit::Entry::new(course_id, "allowance.give", &format!("{} {} {name}", access.course.slug, student.username))
        .before(&format!("+{before}"))
        .after(&format!("+{after}"))
        .reason(&reason)
        .write(tx);
    tx.event(EventKind::Grading, course_id, course_id, Audience::UserAndStaff(student.user_id.clone()));
    let book = Book::open(&*tx.store, course_id, &policy)?;
    Ok(v1::GiveUnitsResponse { student: Some(balances(&*tx.store, &book, student)?) })
}

fn balances(store: &dyn Store, book: &Book, student: PersonRef) -> StoreResult<v1::StudentAllowances> {
    Ok(v1::StudentAllowances { allowances: book.account(store, student.user_id())?.balances(), student: Some(student) })
}

#[cfg(test)]
mod tests;
