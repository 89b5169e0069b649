//! Finds what lateness will take from scores that are still to come. The outlook and what-if grades both use this.

use std::collections::BTreeMap;

use lectern_grading::late_quote;
use lectern_grading::results::OpenWork;

use crate::access::prelude::*;
use crate::records::allowances::Book;
use crate::records::assignment::points_possible;
use crate::records::course_totals::Ledger;
use crate::records::gradebook_rows::{Cell, Row};
use crate::records::quizzes::{attempt, time};
use crate::records::{anonymous, dates, earn_back, effective_attempt, late_rules, late_terms, lateness, team_dates};

/// Prices a student's work on the assignments at `indexes` in the ledger. Overdue work counts as if it were submitted
/// now, in that order.
pub(crate) fn open_work(
    view: &View<'_>,
    access: &CourseAccess,
    ledger: &Ledger,
    user_id: &UserId,
    indexes: &[usize],
) -> Result<Vec<OpenWork>> {
    let course = &access.course;
    let row = Row::read(view.store, course.id(), user_id)?;
    let book = Book::open(view.store, course.id(), &ledger.policy)?;
    // The units that the overdue work so far would spend, by allowance and student.
    let mut spent: BTreeMap<(String, String), u32> = BTreeMap::new();
    let mut open = Vec::new();
    for &index in indexes {
        let assignment = &ledger.assignments[index];
        let cell = row.cell(assignment.number);
        let submission = effective_attempt::visible(view, access, assignment, user_id)?.submission;
        let is_graded = submission.as_ref().is_some_and(|it| it.attempt == cell.graded_attempt);
        let submission = submission.map(|it| earn_back::first_of(view.store, it)).transpose()?;
        let overdue = if access.is_staff() && anonymous::is_active(assignment) {
            None
        } else if let Some(submission) = &submission {
            let status = lateness::status(submission);
            status.due_at_ms.filter(|_| status.late).map(|due_ms| (due_ms, submission.submitted_at_ms))
        } else if is_done_on_paper(cell) {
            None
        } else {
            let dates = match attempt::latest(view.store, assignment.id(), user_id)?.filter(attempt::is_in_progress) {
                Some(running) => time::dates_for_lateness(view.store, course, assignment, &running, view.now_ms)?,
                None => dates::effective(view.store, course, assignment, user_id)?,
            };
            let can_submit =
                assignment.settings.as_ref().is_some_and(dates::takes_submissions) && !dates.is_past_lock(view.now_ms);
            dates.due_at_ms.filter(|_| can_submit && dates.is_late(view.now_ms)).map(|due_ms| (due_ms, view.now_ms))
        };
        let Some((due_ms, submitted_ms)) = overdue else {
            open.push(OpenWork::on_time(index));
            continue;
        };
        let rule = late_rules::of(view.store, course, &ledger.policy, assignment)?;
        let late_ms = rule.late_ms(due_ms, submitted_ms);
        let is_waived = cell.late_waived && cell.posted && is_graded;
        let mut units = cell.late_days;
        if submission.is_none() || (cell.late_waived && !cell.posted) {
            let user_ids = if let Some(submission) = &submission {
                let others = submission.member_user_ids().filter(|other| *other != user_id);
                [user_id].into_iter().chain(others).map(UserId::to_owned).collect()
            } else {
                let members = late_terms::submitters(view.store, assignment, user_id)?;
                team_dates::without_finished(view.store, course, assignment, user_id, members, submitted_ms)?
            };
            let mut payers = late_terms::payers(view.store, &book, assignment, &rule.settings, &user_ids)?;
            let key = |user_id: &UserId| (rule.settings.allowance.clone(), user_id.to_string());
            for (payer, user_id) in payers.iter_mut().zip(&user_ids) {
                payer.units =
                    payer.units.map(|left| left.saturating_sub(spent.get(&key(user_id)).copied().unwrap_or(0)));
            }
            let account = book.account(view.store, user_id)?;
            let earlier = indexes.iter().take_while(|other| **other != index).map(|other| &ledger.assignments[*other]);
            let earlier = earlier.filter(|other| !is_done_on_paper(row.cell(other.number)));
            let for_retakes: u32 = earlier.map(|other| account.retake_cost(other, &rule.settings.allowance)).sum();
            payers[0].units = payers[0].units.map(|left| left.saturating_sub(for_retakes));
            let shares = late_quote::quote(&rule, &payers, points_possible(assignment), late_ms).shares;
            for (share, user_id) in shares.iter().zip(&user_ids) {
                *spent.entry(key(user_id)).or_default() += share.units;
            }
            units = shares[0].units;
        }
        let late = !rule.is_on_time(late_ms, units);
        open.push(OpenWork { index, rule, late_ms: if is_waived { 0 } else { late_ms }, units, late });
    }
    Ok(open)
}

/// Returns true if the staff scored the work without a submission, so that none is expected.
fn is_done_on_paper(cell: Cell) -> bool {
    cell.attempts == 0 && cell.posted && !cell.missing && cell.score > Some(0)
}
