//! The standard gRPC health service. It reports `SERVING` while a leader is known and this node isn't stalled. The status
//! is published under the empty service name, which stands for the whole server.
//!
//! Full disks don't count. They fill on all nodes together, and people must still be able to read and to delete.

use tokio::sync::watch::Receiver;
use tonic_health::ServingStatus;
use tonic_health::pb::health_server::{Health, HealthServer};

/// Returns the health service, and a future that keeps its status up to date until the node stops.
pub fn service(
    mut serving: Receiver<bool>,
    mut stopping: Receiver<bool>,
) -> (HealthServer<impl Health>, impl Future<Output = ()> + Send + 'static) {
    let (reporter, service) = tonic_health::server::health_reporter();
    let reporting = async move {
        loop {
            let is_serving = *serving.borrow_and_update();
            let is_stopping = *stopping.borrow_and_update();
            let status = if is_serving && !is_stopping { ServingStatus::Serving } else { ServingStatus::NotServing };
            reporter.set_service_status("", status).await;
            let is_running = tokio::select! {
                changed = serving.changed() => changed.is_ok(),
                stopped = stopping.changed() => stopped.is_ok(),
            };
            if !is_running {
                return;
            }
        }
    };
    (service, reporting)
}
