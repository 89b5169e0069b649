//! Decides which queued versions get an assignment's last attempts. The newest do, unless that would make the work late.

use lectern_proto::v1;
use serde::{Deserialize, Serialize};
use tonic::Code;

use super::{Outbox, Queued, conflicts, write};
use crate::submit::NewSubmission;
use crate::{Client, ClientError, Reason, now_ms, private_file};

/// How a queued version stands beside the others.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Standing {
    #[default]
    Queued,
    /// The user has asked again for this very version.
    Chosen,
    /// It was held back to leave an attempt to another version, and is deleted once that is submitted.
    GaveWay,
}

/// The other versions of an item's work that haven't been submitted.
#[derive(Default)]
struct OtherVersions {
    /// The queued ones before the item, including those that are held back.
    older: Vec<Queued>,
    /// How many queued ones will be sent after it.
    newer: usize,
    /// True if the user is submitting one more right now.
    has_unqueued: bool,
}

impl Outbox {
    /// Returns this outbox for sending the items [ahead of](Self::ahead_of) a submission. If that isn't queued itself as
    /// `item`, they leave it an attempt.
    #[must_use]
    pub fn making_way_for(&self, item: Option<&Queued>) -> Self {
        Self { has_unqueued_work: item.is_none(), ..self.clone() }
    }

    /// Fails if `item` would take an attempt that another version needs.
    pub(super) async fn check_attempts(&self, client: &Client, item: &Queued) -> Result<(), ClientError> {
        let Some((item, others)) = self.with_other_versions(item) else { return Ok(()) };
        if others.older.is_empty() && others.newer == 0 && !others.has_unqueued {
            return Ok(());
        }
        // Sending it again only repeats a lost answer.
        if item.uncertain && conflicts::is_submitted(client, &item).await? {
            return Ok(());
        }

        let request = v1::GetAssignmentRequest { course: item.course.clone(), assignment: item.assignment.clone() };
        let response = match client.call(request).await {
            // Submitting the item will report the same error.
            Err(error) if !error.is_transient() => return Ok(()),
            response => response?,
        };
        let Some(mine) = response.assignment.and_then(|assignment| assignment.mine) else { return Ok(()) };
        let clock_offset_ms = response.now_ms - now_ms();
        let Some((reason, message)) = objection(&item, &others, &mine, response.now_ms, clock_offset_ms) else {
            return Ok(());
        };

        let held = Queued { standing: Standing::GaveWay, ..item };
        private_file::while_locked(&self.root, || write(&held.place, &held))?;
        Err(ClientError::refused(Code::FailedPrecondition, reason, message))
    }

    /// Reads `item` again, with the other versions of its work.
    fn with_other_versions(&self, item: &Queued) -> Option<(Queued, OtherVersions)> {
        let submission = item.to_submission();
        let mut older = self.list().ok()?;
        older.retain(|other| other.owner == item.owner && other.has_same_assignment(&submission));

        let at = older.iter().position(|other| other.id == item.id)?;
        let newer = older.split_off(at + 1).iter().filter(|other| self.can_auto_send(other)).count();
        let item = older.pop()?;
        Some((item, OtherVersions { older, newer, has_unqueued: self.has_unqueued_work }))
    }

    /// Deletes the versions that left their attempt to `submitted`. Otherwise the work would still look unsubmitted.
    pub(crate) fn drop_replaced_by(&self, submitted: &NewSubmission) {
        for item in self.list().unwrap_or_default() {
            if item.standing == Standing::GaveWay && self.is_own(&item) && item.has_same_assignment(submitted) {
                // If this fails, the item stays in the list, where the user can delete it.
                let _ = self.discard(&item);
            }
        }
    }
}

/// Says why `item` isn't sent. `clock_offset_ms` is the cluster's time minus this machine's.
fn objection(
    item: &Queued,
    others: &OtherVersions,
    mine: &v1::MySubmissionState,
    now_ms: i64,
    clock_offset_ms: i64,
) -> Option<(Reason, String)> {
    // Without a limit, every version is submitted. Without an attempt, the cluster refuses it.
    let left = mine.allowed_attempts.saturating_sub(mine.attempts_used) as usize;
    if left == 0 {
        return None;
    }

    let is_late = |time_ms: i64| mine.due_at_ms.is_some_and(|due_ms| time_ms > due_ms);
    let is_on_time = |version: &Queued| !is_late(version.pledged_at_ms.map_or(now_ms, |ms| ms + clock_offset_ms));
    let id = &item.id;

    if left == 1 && others.has_unqueued && is_late(now_ms) && is_on_time(item) {
        let message = format!(
            "you have one attempt left, and this version would be late; `outbox send {id}` submits your queued version, \
             which is on time, or submit again to send this one instead"
        );
        return Some((Reason::NeedsChoice, message));
    }
    if left <= others.newer + usize::from(others.has_unqueued) {
        return Some((
            Reason::OlderVersion,
            "an older version was skipped, to leave the attempt to your newer one".into(),
        ));
    }
    if left > 1 || item.standing == Standing::Chosen || is_on_time(item) {
        return None;
    }

    let on_time = &others.older.iter().rfind(|version| is_on_time(version))?.id;
    let message = format!(
        "you have one attempt left, and this version is late; `outbox send {on_time}` submits your older version, which \
         is on time, and `outbox send {id}` submits this one"
    );
    Some((Reason::NeedsChoice, message))
}

#[cfg(test)]
mod tests {
    use super::*;

    const DUE_MS: i64 = 1_000;

    fn version(id: &str, pledged_at_ms: Option<i64>) -> Queued {
        Queued { id: id.into(), pledged_at_ms, ..Queued::default() }
    }

    fn with_attempts(attempts_used: u32, allowed_attempts: u32) -> v1::MySubmissionState {
        v1::MySubmissionState { attempts_used, allowed_attempts, due_at_ms: Some(DUE_MS), ..Default::default() }
    }

    #[test]
    fn newest_versions_get_the_attempts() {
        for (used, allowed, newer, is_held) in
            [(0, 1, 1, true), (0, 2, 1, false), (0, 2, 2, true), (1, 2, 1, true), (0, 1, 0, false), (5, 0, 9, false)]
        {
            let others = OtherVersions { newer, ..OtherVersions::default() };
            let objection = objection(&version("a", None), &others, &with_attempts(used, allowed), 0, 0);

            assert_eq!(objection.is_some(), is_held, "{used} of {allowed} used, {newer} newer");
        }
    }

    #[test]
    fn student_chooses_between_an_older_and_a_late_version() {
        let late = version("new", None);
        let ask = |item: &Queued, older_ms| {
            let others = OtherVersions { older: vec![version("old", older_ms)], ..OtherVersions::default() };
            objection(item, &others, &with_attempts(0, 1), DUE_MS + 1, 0)
        };

        assert!(ask(&late, Some(DUE_MS)).unwrap().1.contains("`outbox send old`"));
        assert_eq!(ask(&late, None), None, "both are late");
        assert_eq!(ask(&Queued { standing: Standing::Chosen, ..late }, Some(DUE_MS)), None);
    }

    #[test]
    fn late_submission_does_not_silently_replace_a_queued_one() {
        let others = OtherVersions { has_unqueued: true, ..OtherVersions::default() };
        let reason = |pledged_at_ms, now_ms| {
            objection(&version("old", pledged_at_ms), &others, &with_attempts(0, 1), now_ms, 0)
                .map(|(reason, _)| reason)
        };

        assert_eq!(reason(Some(DUE_MS), DUE_MS + 1), Some(Reason::NeedsChoice));
        assert_eq!(reason(Some(DUE_MS - 1), DUE_MS), Some(Reason::OlderVersion), "both are on time");
        assert_eq!(reason(None, DUE_MS + 1), Some(Reason::OlderVersion), "both are late");
    }
}
