//! Keeps calls away from a server of an older format, which would silently ignore newer fields.
//!
//! The client reads a node's status before its first call there. A finished upgrade is never undone, so it stops
//! asking once any node has the current format. Both errors count as outages, which keeps queued work in the outbox.

use std::time::Duration;

use lectern_proto::FORMAT;
use lectern_proto::v1::{GetStatusResponse, UpgradeStage};
use tonic::{Code, Status};

use crate::connection::Connection;
use crate::error::status_with_reason;
use crate::node::Node;
use crate::{Client, Reason};

/// How long to wait for the other nodes' statuses.
const STATUS_TIMEOUT: Duration = Duration::from_secs(1);

/// A node's release, compared with this program's.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NodeRelease {
    /// The node has just joined, and has no state yet.
    Unknown,
    Older,
    /// The node was upgraded, and waits for converted data. It answers calls as in any outage.
    Upgrading,
    Current,
}

impl NodeRelease {
    fn of(status: &GetStatusResponse) -> Self {
        if status.self_.as_ref().is_some_and(|node| node.upgrade_stage() != UpgradeStage::Unspecified) {
            return Self::Upgrading;
        }
        match status.feature_level {
            0 => Self::Unknown,
            FORMAT.. => Self::Current,
            _ => Self::Older,
        }
    }
}

impl Client {
    /// Fails if `node` runs an older release, and this client [refuses](crate::ClientOptions::refuses_older_server) it.
    pub(crate) async fn check_release(&self, node: &Node, connection: &Connection) -> Result<(), Status> {
        if !self.options().refuses_older_server || self.nodes().has_current_format() {
            return Ok(());
        }

        // The call that follows fails in the same way, and explains the failure better.
        let Ok(status) = connection.first_status().await else { return Ok(()) };

        match NodeRelease::of(status) {
            NodeRelease::Unknown | NodeRelease::Upgrading => Ok(()),
            NodeRelease::Current => {
                self.nodes().record_current_format();
                Ok(())
            }
            NodeRelease::Older => {
                // A new connection asks again, and so notices the node's upgrade.
                node.drop_connection(connection);
                self.learn(status);
                Err(self.older_node_error(status).await)
            }
        }
    }

    /// Returns the error for an older node. If another node is upgraded already, the call is worth retrying.
    async fn older_node_error(&self, status: &GetStatusResponse) -> Status {
        let statuses = self.statuses_within(STATUS_TIMEOUT).await;
        let mut releases = statuses.iter().filter_map(|(_, status)| status.as_ref().ok()).map(NodeRelease::of);
        if releases.any(|release| matches!(release, NodeRelease::Upgrading | NodeRelease::Current)) {
            let message = "the server is being upgraded, so nothing was changed";
            return status_with_reason(Code::Unavailable, Reason::NoLeader, message);
        }

        let version = status.self_.as_ref().map_or("", |node| &node.version);
        let own_version = env!("CARGO_PKG_VERSION");
        let message = format!("the server runs Lectern {version}, which is too old for this program ({own_version})");
        status_with_reason(Code::Unavailable, Reason::ServerTooOld, message)
    }
}
