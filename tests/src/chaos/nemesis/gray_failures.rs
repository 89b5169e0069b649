//! Faults of the leader under which its heartbeats still arrive. The other nodes are a healthy majority, so writes must
//! resume while the fault lasts.

use std::time::{Duration, Instant};

use super::{ActiveFault, Nemesis, POLL_INTERVAL, Undo, new_active_fault};
use crate::chaos::round::lock;
use crate::chaos::service::Service;

/// The longest time without an acknowledged write. It allows for a busy machine, and for a leader that already gave way
/// in the previous episode.
const MAX_PAUSE: Duration = Duration::from_secs(25);
/// How long a fault lasts at least. By then, the former leader may start elections again.
const MIN_DURATION: Duration = Duration::from_secs(18);

impl<S: Service> Nemesis<S> {
    /// Drops the large packets that the leader sends to its peers. If `both_ways` is true, also drops those sent to it.
    pub(super) async fn drop_large_packets(&self, both_ways: bool) -> Result<ActiveFault, String> {
        let leader = self.leader_of_healthy_cluster().await?;
        self.network.drop_large(leader, both_ways);

        let direction = if both_ways { "from and to" } else { "from" };
        let fault = format!("large packets {direction} node {leader} are lost");
        let (description, ()) = tokio::join!(self.require_progress(fault), self.world.service.write_ballast(leader));
        Ok(new_active_fault(description, [leader], Undo::PassLarge))
    }

    pub(super) async fn hang_disk(&self) -> Result<ActiveFault, String> {
        let leader = self.leader_of_healthy_cluster().await?;
        lock(&self.cluster).hang_disk(leader, true)?;

        let description = self.require_progress(format!("the disk of node {leader} hangs")).await;
        Ok(new_active_fault(description, [leader], Undo::ResumeDisk(leader)))
    }

    /// Waits until all nodes have recovered from earlier faults, and returns the leader.
    pub(super) async fn leader_of_healthy_cluster(&self) -> Result<u32, String> {
        let nodes: Vec<u32> = (1..=self.nodes.count()).collect();
        self.await_new_entry(&nodes).await?;
        self.leader().await
    }

    /// Watches the clients' writes, and reports a violation if they pause for too long. Returns a line for the log.
    pub(super) async fn require_progress(&self, fault: String) -> String {
        let begun = Instant::now();
        let mut acknowledged = self.world.pulse.acknowledged();
        let mut progressed_at = begun;
        let mut longest = Duration::ZERO;

        while progressed_at < begun + MIN_DURATION {
            tokio::time::sleep(POLL_INTERVAL).await;
            longest = longest.max(progressed_at.elapsed());
            if longest > MAX_PAUSE {
                let why = format!("{fault}; the others are healthy, but no write succeeded for {MAX_PAUSE:?}");
                self.world.report_violation("progress", why);
                return fault;
            }

            let latest = self.world.pulse.acknowledged();
            if latest > acknowledged {
                acknowledged = latest;
                progressed_at = Instant::now();
            }
        }
        format!("{fault}; writes paused for {longest:.1?}")
    }
}
