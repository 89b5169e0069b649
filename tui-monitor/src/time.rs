//! Cluster time: its line in the `status` output, and the `correct-time` subcommand.

use lectern_frontend::session::{Result, Session};
use lectern_frontend::text;
use lectern_proto::v1::{ClusterTime, CorrectTimeRequest};
use serde_json::json;

use crate::orders::{call_leader, confirm, sentence};

/// The smallest difference between cluster time and the leader's clock that `status` reports.
const MIN_REPORTED_DRIFT_MS: u64 = 1_000;

/// Corrects the cluster time. Unless `yes` is set, first shows the leader's preview and asks the user to confirm.
pub async fn correct(false_since_ms: Option<i64>, yes: bool, session: &Session) -> Result<()> {
    let request = |only_ask| CorrectTimeRequest { only_ask, false_since_ms };
    if !yes {
        let consequence = call_leader(request(true), session).await?.text;
        confirm(&format!("Correct the cluster's time?\n{}", sentence(&text::clean(&consequence))))?;
    }
    let corrected = call_leader(request(false), session).await?;
    let value = json!({"text": corrected.text, "ahead_ms": corrected.ahead_ms, "done": true});
    session.show(value, || sentence(&text::clean(&corrected.text)))
}

/// Returns the `status` line about cluster time, or an empty string if nothing is wrong.
pub fn status_line(time: &ClusterTime) -> String {
    let amount = text::span(time.ahead_ms.unsigned_abs() / 1_000);
    let difference = match time.ahead_ms {
        _ if time.ahead_ms.unsigned_abs() < MIN_REPORTED_DRIFT_MS => String::new(),
        1.. => format!("{amount} ahead of the leader's clock"),
        _ => format!("{amount} behind the leader's clock"),
    };
    match (time.unconfirmed, difference.as_str()) {
        (false, "") => String::new(),
        (false, difference) => format!("\nCluster time is {difference}."),
        (true, "") => "\nCluster time is unconfirmed.".into(),
        (true, difference) => format!("\nCluster time is unconfirmed, and {difference}."),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn status_mentions_time_only_if_there_is_a_problem() {
        let line = |unconfirmed, ahead_ms| status_line(&ClusterTime { unconfirmed, ahead_ms });
        assert_eq!(line(false, 20), "");
        assert_eq!(line(true, 0), "\nCluster time is unconfirmed.");
        assert!(line(true, 7_200_000).ends_with("ahead of the leader's clock."));
        assert!(line(true, -7_200_000).ends_with("behind the leader's clock."));
    }
}
