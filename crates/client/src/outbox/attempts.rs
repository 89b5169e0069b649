//! Decides which queued versions get an assignment's last attempts. The newest do, unless that would make the work late.

use lectern_proto::v1;
use serde::{Deserialize, Serialize};
use tonic::Code;

use super::Queued;
use crate::{Client, ClientError, Reason, now_ms};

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
pub(super) struct OtherVersions {
    /// The queued ones before the item, including those that are held back.
    pub(super) older: Vec<Queued>,
    /// How many will be sent after it.
    pub(super) newer: usize,
}

/// Fails if `item` would take an attempt that another version needs.
pub(super) async fn check(client: &Client, item: &Queued, others: &OtherVersions) -> Result<(), ClientError> {
    if others.older.is_empty() && others.newer == 0 {
        return Ok(());
    }

    let request = v1::GetAssignmentRequest { course: item.course.clone(), assignment: item.assignment.clone() };
    let response = match client.call(request).await {
        // Submitting the item will report the same error.
        Err(error) if !error.is_transient() => return Ok(()),
        response => response?,
    };
    let Some(mine) = response.assignment.and_then(|assignment| assignment.mine) else { return Ok(()) };

    match objection(item, others, &mine, response.now_ms, response.now_ms - now_ms()) {
        Some(message) => Err(ClientError::refused(Code::FailedPrecondition, Reason::NewerWork, message)),
        None => Ok(()),
    }
}

/// Says why `item` must wait for the student's decision. `clock_offset_ms` is the cluster's time minus this machine's.
fn objection(
    item: &Queued,
    others: &OtherVersions,
    mine: &v1::MySubmissionState,
    now_ms: i64,
    clock_offset_ms: i64,
) -> Option<String> {
    // Without a limit, every version is submitted. Without an attempt, the cluster refuses it.
    let left = mine.allowed_attempts.saturating_sub(mine.attempts_used) as usize;
    if left == 0 {
        return None;
    }

    if left <= others.newer {
        return Some("this older version leaves its attempt to your newer one".into());
    }

    let is_on_time = |version: &Queued| {
        let counts_at_ms = version.pledged_at_ms.map_or(now_ms, |pledged_ms| pledged_ms + clock_offset_ms);
        mine.due_at_ms.is_none_or(|due_ms| counts_at_ms <= due_ms)
    };
    if left > 1 || item.standing == Standing::Chosen || is_on_time(item) {
        return None;
    }

    let id = &item.id;
    let on_time = &others.older.iter().rfind(|version| is_on_time(version))?.id;
    Some(format!(
        "you have one attempt left, and this version is late; `outbox send {on_time}` submits your older version, \
         which is on time, and `outbox send {id}` submits this one"
    ))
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
            let others = OtherVersions { older: Vec::new(), newer };
            let objection = objection(&version("a", None), &others, &with_attempts(used, allowed), 0, 0);

            assert_eq!(objection.is_some(), is_held, "{used} of {allowed} used, {newer} newer");
        }
    }

    #[test]
    fn student_chooses_between_an_older_and_a_late_version() {
        let late = version("new", None);
        let ask = |item: &Queued, older_ms| {
            let others = OtherVersions { older: vec![version("old", older_ms)], newer: 0 };
            objection(item, &others, &with_attempts(0, 1), DUE_MS + 1, 0)
        };

        assert!(ask(&late, Some(DUE_MS)).unwrap().contains("`outbox send old`"));
        assert_eq!(ask(&late, None), None, "both are late");
        assert_eq!(ask(&Queued { standing: Standing::Chosen, ..late }, Some(DUE_MS)), None);
    }
}
