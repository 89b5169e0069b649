//! Starts nodes on older copies of their disks. Each must stop, and say why.

use std::time::Duration;

use super::{ActiveFault, Nemesis, Undo, format_nodes, new_active_fault};
use crate::chaos::dice::Dice;
use crate::chaos::round::lock;
use crate::chaos::service::Service;

/// Nodes report their progress twice a second. A loss after the last report may go unnoticed.
const REPORT_WAIT: Duration = Duration::from_secs(3);

impl<S: Service> Nemesis<S> {
    pub(super) async fn restore_older_disks(&self, dice: &mut Dice) -> Result<ActiveFault, String> {
        let all = self.shuffled_nodes(dice);
        if all.len() < 3 || all.len() < self.nodes.count() as usize {
            return Err("it needs three or more nodes, all running".into());
        }
        let restored = all[..=dice.below_u32(self.nodes.count() - 1) as usize].to_vec();
        let result = self.start_on_copies(&restored, &all).await;
        restored.iter().try_for_each(|node| lock(&self.cluster).undo_roll_back(*node))?;
        result?;
        let description = format!("{} started on older disks", format_nodes(&restored));
        Ok(new_active_fault(description, restored.clone(), Undo::Start(restored)))
    }

    async fn start_on_copies(&self, restored: &[u32], all: &[u32]) -> Result<(), String> {
        for node in restored {
            lock(&self.cluster).kill(*node)?;
            lock(&self.cluster).copy_data(*node)?;
            lock(&self.cluster).start(*node)?;
            self.await_new_entry(all).await?;
        }
        tokio::time::sleep(REPORT_WAIT).await;
        restored.iter().try_for_each(|node| lock(&self.cluster).kill(*node))?;
        // One at a time, because a majority of older disks can serve old data until it meets another node.
        for node in restored {
            lock(&self.cluster).roll_back(*node)?;
            lock(&self.cluster).start(*node)?;
            let exit = self.poll_until(|cluster| cluster.poll_exit(*node)).await;
            let log = lock(&self.cluster).log_tail(*node);
            if exit.is_none() || !log.contains("it has lost its tail") {
                let why = format!("it did not stop because of its older disk; its log ends:\n{log}");
                self.world.report_violation(&format!("node {node}"), why);
            }
        }
        Ok(())
    }
}
