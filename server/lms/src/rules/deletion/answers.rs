//! Redacts recorded answers after an erasure or the deletion of a course.
//!
//! The answer to each keyed command is recorded for some days (`idempotency.rs`), and can quote names and work. Redaction
//! replaces the answer with a refusal. The key stays, so a repeated request is still not executed twice.
//!
//! Retention needs no redaction: it deletes work at least four weeks after the course's last change.

use lectern_proto::internal::v1::{
    IdempotencyRecord, Outcome, ScheduleRecord, ScheduledRedaction, outcome, schedule_record::What,
};
use lectern_proto::v1::EnrollmentType;
use prost::Message as _;

use crate::access::context::Tx;
use crate::access::enrollment;
use crate::rules::deletion::is_complete;
use crate::rules::schedule;
use crate::store::keys::{ID_BYTES, key1, key3};
use crate::store::words::because;
use crate::store::{Order, Store, StoreExt, StoreResult, tables};

/// Records that one step reads.
const BATCH: usize = 1_000;

/// Starts redacting the answers about a person in their courses. Without a person, redacts those about the courses.
pub(crate) fn begin(tx: &mut Tx<'_, '_>, user_id: &str, course_ids: Vec<String>) {
    if is_complete(tx) {
        let before_index = tx.context.index;
        reschedule(tx, ScheduledRedaction { user_id: user_id.into(), course_ids, before_index, after_key: Vec::new() });
    }
}

fn reschedule(tx: &mut Tx<'_, '_>, job: ScheduledRedaction) {
    let id = key3("answers ", &job.user_id, job.course_ids.first().map_or("", String::as_str));
    schedule::at(tx, schedule::LOW_PRIORITY, &id, ScheduleRecord { what: Some(What::Redaction(job)) });
}

/// Redacts the next batch of answers. Returns the work.
pub(crate) fn run(tx: &mut Tx<'_, '_>, job: ScheduledRedaction) -> StoreResult<usize> {
    let after = Some(&*job.after_key).filter(|key| !key.is_empty());
    let rows = tx.store.records(tables::Idempotency, &[], after, Order::Ascending, BATCH)?;
    let (count, last) = (rows.len(), rows.last().map(|(key, _)| key.clone()));
    let refusal = because::answer_deleted().to_record(tx.context.feature_level);
    let redacted = Outcome { result: Some(outcome::Result::Refusal(refusal)), rows: Vec::new() }.encode_to_vec();
    for (key, record) in rows {
        let caller_id = String::from_utf8_lossy(&key[..ID_BYTES]).into_owned();
        if record.index < job.before_index && may_quote(&*tx.store, &job, &caller_id, &record)? {
            tx.put(tables::Idempotency, key, &IdempotencyRecord { outcome: redacted.clone(), ..record });
        }
    }
    if let Some(after_key) = last.filter(|_| count == BATCH) {
        reschedule(tx, ScheduledRedaction { after_key, ..job });
    }
    Ok(count)
}

/// Returns true if an answer may quote the erased person or the deleted course.
///
/// Answers to classmates are spared where possible: their programs may still repeat a submission to get its receipt.
fn may_quote(
    store: &dyn Store,
    job: &ScheduledRedaction,
    caller_id: &str,
    record: &IdempotencyRecord,
) -> StoreResult<bool> {
    let is_erasure = !job.user_id.is_empty();
    let names_person = || record.outcome.windows(ID_BYTES).any(|window| window == job.user_id.as_bytes());
    if is_erasure && (caller_id == job.user_id || names_person()) {
        return Ok(true);
    }
    if !record.course_id.is_empty() {
        let is_in_course = job.course_ids.contains(&record.course_id);
        if !is_in_course || !is_erasure {
            return Ok(is_in_course);
        }
    }
    // Answers to the staff can hold a student's work without their id, as in anonymous grading and imports.
    let caller = store.record(tables::Users, &key1(caller_id))?.and_then(|record| record.user);
    let rights = caller.and_then(|user| user.rights).unwrap_or_default();
    if rights.admin || rights.tutor {
        return Ok(true);
    }
    for course_id in &job.course_ids {
        let enrollment = enrollment::find(store, course_id, caller_id)?;
        if enrollment.is_some_and(|it| !is_erasure || it.r#type() != EnrollmentType::Student) {
            return Ok(true);
        }
    }
    Ok(false)
}
