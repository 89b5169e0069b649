//! Keeps a change of teams from making open work overdue.
//!
//! A member's extension covers the whole team. If the team changes while it runs, those who relied on it get the same
//! dates as an extension of their own. A student who was already overdue when that member became a teammate doesn't.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord};
use lectern_proto::v1::OverrideSettings;

use crate::access::prelude::*;
use crate::records::{assignment, dates, lateness, team_dates};
use crate::requests::deadlines::extensions;

/// The work that is not due yet before a change of teams, and the students' dates for it.
pub(super) struct OpenWork(Vec<(AssignmentRecord, Vec<(UserIdBuf, OverrideSettings)>)>);

impl OpenWork {
    /// Reads the students' open work on the assignments that match `filter`. Call it before the teams change.
    pub(super) fn read(
        tx: &Tx<'_, '_>,
        course: &CourseRecord,
        user_ids: &BTreeSet<UserIdBuf>,
        filter: impl Fn(&AssignmentRecord) -> bool,
    ) -> Result<Self> {
        let store: &dyn Store = &*tx.store;
        let mut all = Vec::new();
        let takes_work = |it: &AssignmentRecord| it.settings.as_ref().is_some_and(dates::takes_submissions);
        for assignment in assignment::published_assignments(store, course.id())? {
            if !filter(&assignment) || !takes_work(&assignment) {
                continue;
            }
            let mut students = Vec::new();
            for user_id in user_ids {
                let settings = open_dates(store, course, &assignment, user_id, tx.now_ms())?;
                students.extend(settings.map(|settings| (user_id.clone(), settings)));
            }
            all.push((assignment, students));
        }
        Ok(Self(all))
    }

    /// Gives the students whose work has become overdue their earlier dates. Refuses if a student changed the teams,
    /// who could otherwise pass an extension from team to team.
    pub(super) fn keep_open(self, tx: &mut Tx<'_, '_>, access: &CourseAccess) -> Result<()> {
        for (assignment, students) in self.0 {
            let mut overdue = Vec::new();
            for (user_id, settings) in students {
                if dates::effective(&*tx.store, &access.course, &assignment, &user_id)?.is_late(tx.now_ms()) {
                    overdue.push((lookup::person(&*tx.store, &user_id)?, settings));
                }
            }
            if !overdue.is_empty() && !access.is_staff() {
                return refuse(because::team_shares_extension());
            }
            for (student, settings) in overdue {
                extensions::keep_dates(tx, access, assignment.id(), student, settings)?;
            }
        }
        Ok(())
    }
}

/// Returns the extension that a student has relied on, if the work is not due yet.
///
/// Returns `None` if the student submitted under other dates. They finished before they had this extension, and keeping
/// it would forgive that work's lateness.
fn open_dates(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    now_ms: i64,
) -> StoreResult<Option<OverrideSettings>> {
    let settings = team_dates::relied_on(store, course, assignment, user_id)?;
    let dates = dates::with_override(store, course, assignment, &settings)?;
    if dates.is_late(now_ms) || enrollment::find(store, course.id(), user_id)?.is_none() {
        return Ok(None);
    }
    let prefix = (assignment.id(), user_id);
    let attempts = store.records(tables::Submissions, prefix, None, Order::Descending, limits::ATTEMPTS_SCANNED)?;
    let own = team_dates::Dates::of(store, course, assignment, user_id)?;
    for (at, (_, attempt)) in attempts.iter().enumerate() {
        // An extension that one of its authors got later also covers the submission.
        let of_authors = own.for_authors(store, course, assignment, &attempt.team_id, &attempt.member_user_ids)?;
        let has_other_dates = ![attempt.due_at_ms, of_authors.due_at_ms].contains(&dates.due_at_ms);
        if has_other_dates && (at == 0 || lateness::is_late(attempt)) {
            return Ok(None);
        }
    }
    Ok(Some(settings))
}
