//! Exports final grades as CSV for the registrar's student information system (SIS). Each row is one student,
//! identified by their SIS id. Instructors only.

use lectern_grading::contract;
use lectern_proto::v1::{self, GradebookRow};

use crate::access::prelude::*;
use crate::records::recalculation;
use crate::requests::results::gradebook::{Gradebook, final_cells, section_names, text_cell, to_csv};
use crate::store::hex::from_hex;

/// The maximum number of usernames listed in an error.
const MAX_LISTED_STUDENTS: usize = 10;
const HEADER: [&str; 6] = ["sis_user_id", "login_id", "full_name", "section", "final_score", "final_grade"];

/// Returns the final grades, or `None` while grades are still being recalculated after a rule change.
pub fn settled_final_grades(
    view: &View<'_>,
    request: &v1::GetFinalGradesRequest,
) -> Result<Option<v1::GetFinalGradesResponse>> {
    let access = view.course(&request.course, Role::Instructor)?;
    if recalculation::is_pending(view.store, access.course.id(), view.now_ms)? {
        return Ok(None);
    }
    get_final_grades(view, request).map(Some)
}

/// Returns the final grades as CSV.
///
/// Fails if anonymous grading hides any scores from the caller. Also fails if a student has no SIS id, unless
/// `without_others` is set. With that option, such students are left out. Also fails if a grade cannot be calculated.
pub fn get_final_grades(view: &View<'_>, request: &v1::GetFinalGradesRequest) -> Result<v1::GetFinalGradesResponse> {
    view.course(&request.course, Role::Instructor)?;
    let mut sheet = Gradebook::open(view, &request.course)?;
    let hidden = sheet.anonymous_slugs()?;
    if !hidden.is_empty() {
        // The totals would be wrong without these scores.
        return refuse(because::anonymous_totals(&hidden.join(", ")));
    }

    let mut rows = vec![HEADER.map(String::from).to_vec()];
    let (mut missing_sis_id, mut not_calculable, mut after) = (Vec::new(), Vec::new(), None);
    loop {
        let (page, next) = sheet.page(&PageRequest { after, rows: limits::MAX_PAGE_ROWS })?;
        for row in page {
            if row.sis_user_id.is_empty() {
                missing_sis_id.push(row.student.unwrap_or_default().username);
            } else if row.total.as_ref().is_some_and(contract::is_not_calculable) {
                not_calculable.push(row.student.unwrap_or_default().username);
            } else {
                rows.push(to_row(row));
            }
        }
        after = from_hex(&next).filter(|key| !key.is_empty());
        if after.is_none() {
            break;
        }
    }
    if !missing_sis_id.is_empty() && !request.without_others {
        let refusal = because::students_without_sis_id(&missing_sis_id.len(), &list_usernames(&missing_sis_id));
        return refuse(refusal.with("students", missing_sis_id.len()));
    }
    if !not_calculable.is_empty() {
        return refuse(because::grades_not_calculable(&list_usernames(&not_calculable)));
    }
    let count = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
    Ok(v1::GetFinalGradesResponse {
        csv: to_csv(&rows),
        students: count(rows.len() - 1),
        others: count(missing_sis_id.len()),
    })
}

fn list_usernames(usernames: &[String]) -> String {
    let named = usernames.iter().take(MAX_LISTED_STUDENTS).map(String::as_str).collect::<Vec<_>>().join(", ");
    let more = if usernames.len() > MAX_LISTED_STUDENTS { ", …" } else { "" };
    format!("{named}{more}")
}

fn to_row(row: GradebookRow) -> Vec<String> {
    let student = row.student.clone().unwrap_or_default();
    let mut cells: Vec<String> =
        [&row.sis_user_id, &student.username, &student.name, &section_names(&row)].map(|cell| text_cell(cell)).into();
    cells.extend(final_cells(&row.total.unwrap_or_default()));
    cells
}

#[cfg(test)]
mod tests;
