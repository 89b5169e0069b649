//! The cluster's time: what `status` says of it, and how an operator corrects it.

use lectern_cli::{Result, Session, text};
use lectern_proto::v1::{ClusterTime, CorrectTimeRequest};
use serde_json::json;

use crate::orders::{agree, sentence, told};

/// A difference that is worth a line.
const SHOWN_MS: u64 = 1_000;

/// Asks the leader what a correction would do, then the person, and then for the correction.
pub async fn correct(false_since_ms: Option<i64>, yes: bool, session: &Session) -> Result<()> {
    let request = |only_ask| CorrectTimeRequest { only_ask, false_since_ms };
    if !yes {
        let consequence = told(session.client().call(request(true)).await, session).await?.text;
        agree(&format!("Correct the cluster's time?\n{}", sentence(&text::clean(&consequence))))?;
    }
    let corrected = told(session.client().call(request(false)).await, session).await?;
    let value = json!({"text": corrected.text, "ahead_ms": corrected.ahead_ms, "done": true});
    session.show(value, || sentence(&text::clean(&corrected.text)))
}

/// A line of `status`; empty while all is well.
pub fn shown(time: &ClusterTime) -> String {
    let by = text::span(time.ahead_ms.unsigned_abs() / 1_000);
    let difference = match time.ahead_ms {
        _ if time.ahead_ms.unsigned_abs() < SHOWN_MS => String::new(),
        1.. => format!("{by} ahead of the leader's clock"),
        _ => format!("{by} behind the leader's clock"),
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
    fn status_tells_of_time_only_where_something_is_wrong_with_it() {
        let line = |unconfirmed, ahead_ms| shown(&ClusterTime { unconfirmed, ahead_ms });
        assert_eq!(line(false, 20), "");
        assert_eq!(line(true, 0), "\nCluster time is unconfirmed.");
        assert!(line(true, 7_200_000).ends_with("ahead of the leader's clock."));
        assert!(line(true, -7_200_000).ends_with("behind the leader's clock."));
    }
}
