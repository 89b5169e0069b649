//! The last step of every submission, whether it was sent at once or from the outbox: saving its receipt.

use std::path::PathBuf;

use lectern_client::SubmitOutcome;
use lectern_client::receipt::SignedReceipt;
use lectern_frontend::features::coursework::receipt;
use lectern_frontend::session::{Error, Result, Session};
use lectern_proto::v1;
use serde_json::{Value, json};

/// Work that the cluster has stored.
pub(super) enum Delivered {
    /// The work became an attempt.
    Attempt(Box<Attempt>),
    /// The work arrived after the assignment closed.
    LateWork(Box<v1::ExtensionRequest>),
}

/// An attempt that the cluster has accepted.
pub(super) struct Attempt {
    pub(super) submission: v1::Submission,
    /// The attempt that now counts.
    pub(super) counted: Option<v1::Counted>,
    /// The receipt and the file that holds it. The work is submitted even if this is an error.
    pub(super) receipt: Result<(SignedReceipt, PathBuf)>,
}

impl Delivered {
    /// Reads the cluster's answer, and saves the receipt of an attempt.
    pub(super) async fn record(outcome: SubmitOutcome, session: &Session) -> Result<Self> {
        match (outcome.submission, outcome.extension_request) {
            (Some(submission), _) => {
                let receipt = receipt::save_for_submission(&submission, session).await;
                Ok(Self::Attempt(Box::new(Attempt { submission, counted: outcome.counted, receipt })))
            }
            (None, Some(request)) => Ok(Self::LateWork(Box::new(request))),
            (None, None) => Err(Error::internal("the server answered with neither a submission nor a request")),
        }
    }
}

impl Attempt {
    /// Converts the receipt to JSON. A guest's has no path, because their files are deleted with the connection.
    pub(super) fn receipt_json(&self) -> Value {
        let Ok((signed, path)) = &self.receipt else { return Value::Null };
        let path = (!lectern_frontend::session::guest::is_on()).then(|| path.display().to_string());
        json!({ "text": signed.text, "key_id": signed.receipt.key_id(), "path": path })
    }
}
