//! Previews a command by running it on a temporary overlay that is then discarded. The preview therefore can't differ
//! from the real command.

use lectern_proto::v1::GradeChange;

use crate::access::context::Context;
use crate::access::prelude::*;
use crate::records::{anonymous, grade};
use crate::rules::settle::batches::{self, Consent};
use crate::store::ids::{self, IdSource};
use crate::store::overlay::Overlay;

/// The log index of a previewed command, which is newer than every real entry.
const INDEX: u64 = u64::MAX / 2;

/// Returns the result that `command` would have for the caller.
pub(crate) fn run<T>(view: &View<'_>, command: impl FnOnce(&mut Tx<'_, '_>) -> Result<T>) -> Result<T> {
    let mut tables = Overlay::new(view.store);
    let context = Context { index: INDEX, term: 0, now_ms: view.now_ms, unconfirmed_at_ms: None };

    // New records must sort last, as real ones do. The order of assignments breaks ties between dropped scores.
    let seed = ids::first_after(view.now_ms);
    let Some(ids) = IdSource::new(&seed) else { unreachable!("the seed is a ULID") };

    command(&mut Tx {
        opened_course: None,
        context,
        actor: view.actor.clone(),
        idempotency_key: String::new(),
        ids,
        events: Vec::new(),
        rows: Vec::new(),
        chunk_is_checked: false,
        gate: None,
        unknown_fields: Vec::new(),
        recalculations: Vec::new(),
        store: &mut tables,
    })
}

/// Runs the recalculations that the previewed command has queued, without consent.
pub(crate) fn recalculate(tx: &mut Tx<'_, '_>) -> Result<()> {
    for job in batches::take(tx, Consent::Withheld)? {
        let students = batches::next_students(&*tx.store, job.course_id(), &job.user_ids, UserId::EMPTY, usize::MAX)?;
        batches::settle_students(tx, &job, &students, usize::MAX)?;
    }
    Ok(())
}

/// Returns the scores that the previewed command has changed, apart from the grades whose keys are in `listed`. Omits
/// anonymous work, and students whom the caller may not see.
pub(crate) fn other_changes(
    view: &View<'_>,
    tx: &Tx<'_, '_>,
    access: &CourseAccess,
    mut listed: Vec<Vec<u8>>,
) -> Result<Vec<GradeChange>> {
    listed.sort();

    let mut changes = Vec::new();
    for (key, _) in tx.store.changes(Table::Grades, &[], None, Order::Ascending) {
        if listed.binary_search(&key.to_vec()).is_ok() {
            continue;
        }
        let (assignment_id, user_id) = tables::Grades.parts(key);
        let Some(assignment) = lookup::assignment(view.store, access.course.id(), assignment_id)? else {
            continue;
        };

        let before = score(view.store, key)?;
        let after = score(&*tx.store, key)?;
        if before == after || anonymous::is_active(&assignment) || !access.sees_user(view.store, user_id)? {
            continue;
        }

        changes.push(GradeChange {
            student: Some(lookup::person(view.store, user_id)?),
            assignment_slug: assignment.slug,
            before,
            after,
            ..GradeChange::default()
        });
    }
    Ok(changes)
}

/// Returns the score of the grade with this key.
pub(crate) fn score(store: &dyn Store, key: &[u8]) -> StoreResult<Option<i64>> {
    let grade = store.get(tables::Grades, tables::Grades.parts(key))?;
    Ok(grade.as_ref().map(grade::score))
}
