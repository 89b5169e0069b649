//! Resets cluster time to the nodes' clocks, after an operator has confirmed that those clocks are right.

use lectern_proto::internal::v1::{CorrectTime, command::Body};
use lectern_proto::v1::{CorrectTimeRequest, CorrectTimeResponse};
use tonic::{Code, Status};

use super::operator::Operator;
use crate::services::Api;
use crate::services::errors::{self, reasons};
use crate::services::metadata::Caller;

/// Clock differences below this are reported as a match.
const TOLERANCE_MS: u64 = 1_000;

impl Api {
    /// Sets cluster time to match the nodes' clocks. If `only_ask` is set, only describes the correction.
    pub(super) async fn correct_time_here(
        &self,
        operator: &Operator,
        request: &CorrectTimeRequest,
    ) -> Result<CorrectTimeResponse, Status> {
        if !self.node.clocks_agree() {
            let message =
                "no majority of the nodes' clocks agrees on the time; set them (NTP), and try again in a moment";
            return Err(errors::status(Code::FailedPrecondition, reasons::CLOCK_OFFSET, message));
        }
        let ahead_ms = self.node.time_ahead_ms();
        let text = describe_correction(ahead_ms, request.false_since_ms.is_some());
        if !request.only_ask {
            let body = Body::CorrectTime(CorrectTime {
                operator: operator.name.clone(),
                leaderless_since_ms: Some(self.node.leaderless_since_ms()),
                false_since_ms: request.false_since_ms,
            });
            let _done: () = self.propose(&Caller::with_token(Vec::new()), body).await?;
            tracing::warn!(operator = operator.name, ahead_ms, "an operator corrected the cluster's time");
        }
        Ok(CorrectTimeResponse { text, ahead_ms })
    }
}

fn describe_correction(ahead_ms: i64, marks_past_receipts: bool) -> String {
    let seconds = ahead_ms.unsigned_abs() / 1_000;
    let (hours, minutes, seconds) = (seconds / 3_600, seconds / 60 % 60, seconds % 60);
    let offset = format!("{hours}:{minutes:02}:{seconds:02}");
    match ahead_ms {
        _ if ahead_ms.unsigned_abs() < TOLERANCE_MS && marks_past_receipts => {
            "the cluster's time matches the nodes' clocks; receipts since then are marked".into()
        }
        _ if ahead_ms.unsigned_abs() < TOLERANCE_MS => "the cluster's time matches the nodes' clocks".into(),
        1.. => format!(
            "the cluster's time is {offset} ahead of the nodes' clocks, and goes back to theirs; receipts with a wrong \
             time are marked"
        ),
        _ => format!(
            "the cluster's time is {offset} behind the nodes' clocks, and jumps to theirs; the time between counts as an \
             outage"
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn describes_time_correction() {
        assert!(describe_correction(7_200_000, false).contains("2:00:00 ahead"));
        assert!(describe_correction(-90_500, false).contains("0:01:30 behind"));
        assert!(
            !describe_correction(20, false).contains("marked") && describe_correction(-20, true).contains("marked")
        );
    }
}
