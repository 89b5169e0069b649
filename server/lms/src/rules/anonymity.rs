//! Anonymous grading: assigns the numbers that replace students' names, and reveals the names afterwards.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{AssignmentRecord, ScheduledNumbering};
use lectern_proto::v1::EventKind;

use crate::access::prelude::*;
use crate::records::anonymous::{self, BATCH, SHORT_TRIES};
use crate::records::submission;
use crate::rules::{audit, schedule};
use crate::store::phrases::{self, Value};

/// Assigns an anonymous number to a submitter who doesn't have one yet. Does nothing unless the assignment is graded
/// anonymously.
pub(crate) fn assign_number(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<()> {
    let assignment_id = assignment.id();
    if !anonymous::is_active(assignment) || anonymous::number(&*tx.store, assignment_id, user_id)?.is_some() {
        return Ok(());
    }
    let number = draw_unused_number(tx, assignment_id)?;
    tx.put_raw(tables::AnonymousNumbers, (assignment_id, user_id), number.to_be_bytes().into());
    tx.put_raw(tables::AnonymousPeople, (assignment_id, number), user_id.as_bytes().into());
    Ok(())
}

/// Draws a pseudorandom number that isn't yet used in this assignment.
fn draw_unused_number(tx: &mut Tx<'_, '_>, assignment_id: &AssignmentId) -> StoreResult<u32> {
    let secret = anonymous::secret_hasher(&*tx.store, "lectern 2026 numbers of anonymous grading")?;
    let id = tx.ids.next_id();
    for attempt in 0_u32.. {
        let mut hasher = secret.clone();
        hasher.update(id.as_bytes()).update(&attempt.to_be_bytes());
        let bytes = hasher.finalize();
        let drawn = u32::from_le_bytes(bytes.as_bytes()[..4].try_into().expect("a digest has 32 bytes"));
        let number = if attempt < SHORT_TRIES { 1_000 + drawn % 9_000 } else { 10_000 + drawn % 9_990_000 };
        if !tx.store.contains(tables::AnonymousPeople, (assignment_id, number))? {
            return Ok(number);
        }
    }
    unreachable!("ran out of anonymous student numbers")
}

/// Assigns numbers to all students who submitted before anonymous grading was turned on. The first batch runs now, and
/// the rest run as scheduled jobs.
pub(crate) fn start_numbering(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord) -> StoreResult<()> {
    number_batch(tx, assignment, &[])?;
    Ok(())
}

/// Runs a scheduled job that numbers the next batch of submitters. Returns the number of attempts visited.
pub(crate) fn continue_numbering(tx: &mut Tx<'_, '_>, entry: &ScheduledNumbering) -> StoreResult<usize> {
    let key = (entry.course_id(), entry.assignment_id());
    let Some(assignment) = tx.store.get(tables::Assignments, key)? else { return Ok(0) };
    tx.event(EventKind::Assignment, entry.course_id(), &entry.assignment_id, Audience::Staff);
    number_batch(tx, &assignment, &entry.after_key)
}

fn number_batch(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, after_key: &[u8]) -> StoreResult<usize> {
    let after = Some(after_key).filter(|key| !key.is_empty());
    let rows = tx.store.records(tables::Submissions, assignment.id(), after, Order::Ascending, BATCH)?;
    for (_, submission) in &rows {
        assign_number(tx, assignment, submission::user_of(submission.submitter.as_ref()))?;
    }
    if let Some((last, _)) = rows.last().filter(|_| rows.len() == BATCH) {
        let next = ScheduledNumbering {
            course_id: assignment.course_id.clone(),
            assignment_id: assignment.assignment_id.clone(),
            after_key: last.clone(),
        };
        let id = [b"numbers ", &**last].concat();
        schedule::at(tx, tx.now_ms(), &id, What::Numbering(next));
    }
    Ok(rows.len())
}

/// Reveals the students' names. Called once all grades are posted.
pub(crate) fn show_names(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord) {
    let shown = AssignmentRecord { names_shown_at_ms: Some(tx.now_ms()), ..assignment.clone() };
    tx.put(tables::Assignments, (shown.course_id(), shown.id()), &shown);
    tx.event(EventKind::Assignment, shown.course_id(), &shown.assignment_id, Audience::Staff);
}

/// Writes an audit entry about one student's work. The entry's subject must end with the username.
///
/// Under anonymous grading, the student's number replaces the username. Readers of the audit trail only see who the
/// student was once the names are revealed.
pub(crate) fn write_audit(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    mut entry: audit::Entry<'_>,
) -> StoreResult<()> {
    if !anonymous::is_active(assignment) {
        entry.write(tx);
        return Ok(());
    }
    let number = anonymous::by_number(anonymous::number(&*tx.store, assignment.id(), user_id)?).username;
    let named = phrases::render(&entry.subject);
    let subject = format!("{} {number}", named.rsplit_once(' ').map_or(&*named, |(before, _)| before));
    entry.subject = subject.to_words();
    audit::write_with_hidden_student(tx, entry, assignment.id(), user_id);
    Ok(())
}
