//! The final verification after all faults have ended. The check queue must drain, and every node must return an
//! outcome for every submission.

use std::time::{Duration, Instant};

use lectern_client::v1;

use super::{CheckStats, CheckWorkload};
use crate::chaos::round::lock;

const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The queue counts as stuck after this long without a new outcome. The lease of an unresponsive runner expires within
/// this time, even after an outage.
const STUCK_TIMEOUT: Duration = Duration::from_mins(4);
/// How long to wait for a node to return an outcome.
const OUTCOME_TIMEOUT: Duration = Duration::from_secs(30);

impl CheckWorkload {
    /// Waits for the runners to finish, then reads every check through every node. Returns the statistics.
    pub async fn finish(&self) -> CheckStats {
        let healed = lock(&self.runners).start_all();
        let drained = match healed {
            Ok(()) => self.drain().await,
            Err(why) => Err(why),
        };
        let versions = match drained {
            Ok(checkers) => {
                self.compare_counts(&checkers);
                self.verify_all_checks().await;
                checkers.iter().filter_map(|it| it.checker.as_ref()).map(|checker| checker.version).sum()
            }
            Err(why) => {
                self.world.report_violation("the queue of checks", why);
                0
            }
        };
        self.report_runner_exits();
        let (results, failed) = lock(&self.outcomes).counts();
        let (runners, submissions) = (lock(&self.runners).count(), lock(&self.submitted).len());
        CheckStats { runners, submissions, versions, results, failed, faults: lock(&self.faults).clone() }
    }

    /// Waits until no check is queued or running. Returns the checkers of all assignments.
    async fn drain(&self) -> Result<Vec<v1::GetCheckerResponse>, String> {
        let (mut min_remaining, mut last_progress) = (u32::MAX, Instant::now());
        loop {
            let mut checkers = Vec::new();
            for assignment in 0..self.course.assignments() {
                checkers.push(self.course.checker(assignment).await.map_err(|error| error.to_string())?);
            }
            let remaining = checkers.iter().map(pending_count).sum();
            if remaining == 0 {
                return Ok(checkers);
            }
            if remaining < min_remaining {
                (min_remaining, last_progress) = (remaining, Instant::now());
            } else if last_progress.elapsed() > STUCK_TIMEOUT {
                let counts: Vec<_> =
                    checkers.iter().filter(|it| pending_count(it) > 0).filter_map(|it| it.counts).collect();
                return Err(format!(
                    "{remaining} checks got no outcome in {STUCK_TIMEOUT:?} without faults: {counts:?}"
                ));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Verifies that each assignment has as many outcomes as acknowledged submissions.
    fn compare_counts(&self, checkers: &[v1::GetCheckerResponse]) {
        for (assignment, checker) in (0..).zip(checkers) {
            let counts = checker.counts.unwrap_or_default();
            let counted = (counts.checked + counts.failed) as usize;
            let submitted = lock(&self.submitted).iter().filter(|it| it.work.assignment == assignment).count();
            if counted != submitted {
                let message = format!("it counts {counted} outcomes for {submitted} submissions");
                self.world.report_violation(&format!("the checker of assignment {assignment}"), message);
            }
        }
    }

    async fn verify_all_checks(&self) {
        let all = lock(&self.submitted).clone();
        for submitted in all {
            for node in 1..=self.nodes.count() {
                let begun = Instant::now();
                while !self.verify_check(submitted, node).await {
                    if begun.elapsed() > OUTCOME_TIMEOUT {
                        let why = format!("node {node} shows no outcome");
                        return self.world.report_violation(&submitted.to_string(), why);
                    }
                    tokio::time::sleep(POLL_INTERVAL).await;
                }
            }
        }
    }
}

/// Counts a checker's unfinished checks, including those of a rerun.
fn pending_count(checker: &v1::GetCheckerResponse) -> u32 {
    let counts = checker.counts.unwrap_or_default();
    let rerun =
        checker.rerun.as_ref().map_or(0, |rerun| rerun.total.saturating_sub(rerun.done) + u32::from(rerun.busy));
    counts.waiting + counts.running + rerun
}
