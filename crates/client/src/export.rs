//! Exports a gradebook as a single CSV file.

use lectern_proto::v1;
use lectern_rpc::v1::grade_service_client::GradeServiceClient;
use tokio::time::{Instant, timeout};
use tonic::{Request, Status};

use crate::backoff::Backoff;
use crate::diagnosis::diagnose_unreachable;
use crate::error::{FailureKind, classify_failure, final_error, server_reason};
use crate::failure::timeout_message;
use crate::node::Node;
use crate::{Client, ClientError, Reason};

impl Client {
    /// Exports a course's whole gradebook as CSV, using Canvas's columns.
    ///
    /// The export restarts if a node fails or the columns change partway through. Without the restart, a score could
    /// end up in the wrong assignment's column.
    pub async fn export_gradebook(&self, course: &str) -> Result<Vec<u8>, ClientError> {
        let deadline = Instant::now() + self.options().call_deadline;
        let mut backoff = Backoff::new(self.options().max_backoff);
        let mut avoid = Vec::new();
        loop {
            self.discover();
            let node = self.nodes().pick(false, &avoid);
            let status = match export_once(self, &node, course).await {
                Ok(csv) => return Ok(csv),
                Err(status) if is_permanent_failure(&status) => return Err(final_error(&status)),
                Err(status) => status,
            };
            let pause = backoff.next_pause();
            if Instant::now() + pause >= deadline {
                return Err(diagnose_unreachable(self, server_reason(&status), status.message()).await);
            }
            if avoid.len() + 1 >= self.addresses().len() {
                avoid.clear();
            }
            avoid.push(node.address.clone());
            tokio::time::sleep(pause).await;
        }
    }
}

async fn export_once(client: &Client, node: &Node, course: &str) -> Result<Vec<u8>, Status> {
    let connection = node.connect_for_stream().await?;
    let time_limit = client.options().call_deadline;
    let timed_out = |_| Status::unavailable(format!("{}: {}", node.address, timeout_message(time_limit)));
    let start = async {
        let mut request = Request::new(v1::ExportGradebookRequest { course: course.into() });
        client.authorise(node, &connection, request.metadata_mut()).await?;
        GradeServiceClient::new(connection.channel()).export_gradebook(request).await
    };
    let mut stream = timeout(time_limit, start).await.map_err(timed_out)??.into_inner();
    let mut csv = Vec::new();
    while let Some(chunk) = timeout(time_limit, stream.message()).await.map_err(timed_out)?? {
        csv.extend_from_slice(&chunk.csv);
    }
    Ok(csv)
}

/// Returns true if retrying the export would fail too. `STALE_REVISION` isn't permanent, because it only means that the
/// columns changed.
fn is_permanent_failure(status: &Status) -> bool {
    classify_failure(status) == FailureKind::Final
        && server_reason(status).as_deref() != Some(Reason::StaleRevision.as_str())
}

#[cfg(test)]
mod tests {
    use tonic::Code;

    use super::*;
    use crate::error::status_with_reason;

    #[test]
    fn export_is_retried_unless_permanently_refused() {
        assert!(!is_permanent_failure(&status_with_reason(Code::Aborted, Reason::StaleRevision, "")));
        assert!(!is_permanent_failure(&Status::unavailable("gone")));
        assert!(is_permanent_failure(&status_with_reason(Code::PermissionDenied, Reason::WrongRole, "")));
    }
}
