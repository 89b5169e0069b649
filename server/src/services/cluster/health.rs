//! The standard gRPC health service. It reports `SERVING` while a leader is known. The status is published under the
//! empty service name, which stands for the whole server.

use tokio::sync::watch::Receiver;
use tonic_health::ServingStatus;
use tonic_health::pb::health_server::{Health, HealthServer};

use crate::node::Leadership;

/// Returns the health service, and a future that keeps its status up to date until the node stops.
pub fn service(
    mut leadership: Receiver<Leadership>,
    mut stopping: Receiver<bool>,
) -> (HealthServer<impl Health>, impl Future<Output = ()> + Send + 'static) {
    let (reporter, service) = tonic_health::server::health_reporter();
    let reporting = async move {
        loop {
            let leader_known = leadership.borrow_and_update().has_leader();
            let is_stopping = *stopping.borrow_and_update();
            let status = if leader_known && !is_stopping { ServingStatus::Serving } else { ServingStatus::NotServing };
            reporter.set_service_status("", status).await;
            let is_running = tokio::select! {
                changed = leadership.changed() => changed.is_ok(),
                stopped = stopping.changed() => stopped.is_ok(),
            };
            if !is_running {
                return;
            }
        }
    };
    (service, reporting)
}
