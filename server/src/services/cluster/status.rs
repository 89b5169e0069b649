//! The cluster service, which reports this node's view of the cluster. It works without sign-in, a leader or a quorum.

use std::time::Duration;

use lectern_proto::v1::{GetStatusRequest, GetStatusResponse, WatchStatusRequest};
use tonic::{Request, Response, Status};

use super::operator::Operator;
use crate::services::Api;
use crate::services::stream::{self, ResponseStream};

const MIN_UPDATE_INTERVAL: Duration = Duration::from_millis(100);
/// How long to wait for a status change before sending the unchanged status. The wait starts after
/// `MIN_UPDATE_INTERVAL` has passed.
const MAX_WAIT_FOR_CHANGE: Duration = Duration::from_millis(1_900);

impl Api {
    /// Returns this node's status, including the caller's name if the caller is an operator.
    fn status_for(&self, operator: Option<Operator>) -> GetStatusResponse {
        let mut status = self.node.status();
        if let Some(operator) = operator {
            return GetStatusResponse { operator: operator.name, ..status };
        }

        // Anybody may read the status, and a backup's error names folders, buckets and hosts.
        let nodes = status.nodes.iter_mut().chain(&mut status.self_);
        for failure in nodes.filter_map(|node| node.maintenance.as_mut()).flat_map(|it| &mut it.backup_failures) {
            failure.error.clear();
        }
        status
    }
}

/// The gRPC methods.
impl Api {
    #[expect(clippy::unused_async, reason = "the dispatch awaits every method")]
    pub(in crate::services) async fn get_status(
        &self,
        request: Request<GetStatusRequest>,
    ) -> Result<Response<GetStatusResponse>, Status> {
        let mut status = self.status_for(Operator::of(&request));

        let max_events = request.get_ref().max_events as usize;
        if max_events > 0 {
            status.events = self.node.witnessed_events(max_events);
            // A warning may name users, addresses and files.
            if self.require_operator(&request).is_ok() {
                status.warnings = crate::warnings::recent();
            }
        }
        Ok(Response::new(status))
    }

    pub(in crate::services) async fn watch_status(
        &self,
        request: Request<WatchStatusRequest>,
    ) -> Result<Response<ResponseStream<GetStatusResponse>>, Status> {
        let permit = self.status_watchers.enter().await?;
        let (api, operator) = (self.clone(), Operator::of(&request));
        Ok(stream::spawn(self.stopping(), permit, async move |out| {
            let mut changed = api.node.status_changed();
            loop {
                changed.mark_unchanged();
                out.send(api.status_for(operator.clone())).await?;
                tokio::time::sleep(MIN_UPDATE_INTERVAL).await;
                if let Ok(Err(_)) = tokio::time::timeout(MAX_WAIT_FOR_CHANGE, changed.changed()).await {
                    return Ok(());
                }
            }
        }))
    }
}
