//! Tests the promise of `doctor` that the cluster survives the loss of a node, by killing one.

use std::time::Duration;

use lectern_frontend::features::cluster::Cluster;

use super::Nemesis;
use crate::chaos::dice::Dice;
use crate::chaos::plan::Kind;
use crate::chaos::round::lock;
use crate::chaos::service::Service;

/// How often the promise is tested.
const PERCENT: u64 = 20;
/// The time that a fault may take to show in the leader's status.
const DETECTION_TIME: Duration = Duration::from_secs(4);

/// Returns false for faults that `doctor` reports under another heading, or that strike at random. A link that drops
/// only large outgoing packets does no harm until its node leads.
pub(super) fn holds_under(kind: Kind) -> bool {
    !matches!(
        kind,
        Kind::Loss
            | Kind::SteadyLoss
            | Kind::LargePackets
            | Kind::LargePacketsToLeader
            | Kind::DiskFull
            | Kind::ClockJump
    )
}

impl<S: Service> Nemesis<S> {
    pub(super) async fn sometimes_test_promise(&mut self, dice: &mut Dice) {
        if dice.chance(PERCENT)
            && let Err(why) = self.test_promise(dice).await
        {
            self.world.report_violation("the promise to survive the loss of a node", why);
        }
    }

    async fn test_promise(&mut self, dice: &mut Dice) -> Result<(), String> {
        tokio::time::sleep(DETECTION_TIME).await;
        let mut nodes = self.shuffled_nodes(dice);
        let mut views = Vec::new();
        for node in &nodes {
            views.extend(self.nodes.status(*node).await);
        }
        // `doctor` makes its promise with the same code.
        let status = Cluster::from_views(&views);
        let leader_answered = status.membership.as_ref().is_some_and(|membership| membership.seen_by_leader);
        let health = status.health();
        if !health.can_submit() || !leader_answered || health.failure_tolerance == 0 {
            return Ok(());
        }
        nodes.retain(|node| health.is_up(self.addresses.member_id(*node).into()));
        let victim = nodes.pop().ok_or("no node replicates")?;
        self.log(&format!("doctor says that a node may fail: node {victim} killed"));
        *self.fault_counts.injected.entry("kill_as_promised").or_default() += 1;
        lock(&self.cluster).kill(victim)?;
        let survived = self.await_new_entry(&nodes).await;
        lock(&self.cluster).start(victim)?;
        survived
    }
}
