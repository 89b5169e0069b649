//! Works out how far an upgrade to a new data format has come. Nodes of different formats don't talk to each other.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1::{GetStatusResponse, UpgradeStage};

/// The nodes that an upgrade concerns. Empty unless an upgrade is under way.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Upgrade {
    /// The upgraded nodes that don't serve yet, and what each one waits for.
    pub stages: BTreeMap<u64, UpgradeStage>,
    /// The nodes that answer, and whose release has an older format than a peer's.
    pub old_nodes: BTreeSet<u64>,
}

impl Upgrade {
    pub(super) fn of(views: &BTreeMap<u64, GetStatusResponse>) -> Self {
        let mut upgrade = Self::default();
        for (&number, view) in views {
            if stage(view) != UpgradeStage::Unspecified {
                upgrade.stages.insert(number, stage(view));
            }

            for peer in view.nodes.iter().filter(|peer| peer.has_other_format) {
                if views.get(&peer.node_id).is_some_and(|other| is_older(other, view)) {
                    upgrade.old_nodes.insert(peer.node_id);
                }
            }
        }
        upgrade
    }

    /// Returns the nodes that are at this stage.
    pub fn nodes_at(&self, stage: UpgradeStage) -> Vec<u64> {
        self.stages.iter().filter(|(_, at)| **at == stage).map(|(number, _)| *number).collect()
    }

    /// Returns true if only one of the two nodes has the old format, so that they are meant to refuse each other.
    pub fn separates(&self, one: u64, other: u64) -> bool {
        self.old_nodes.contains(&one) != self.old_nodes.contains(&other)
    }
}

/// Returns the stage of the node that answered.
pub(super) fn stage(view: &GetStatusResponse) -> UpgradeStage {
    view.self_.as_ref().map_or_default(lectern_proto::v1::NodeStatus::upgrade_stage)
}

/// Compares two nodes whose releases have different formats. A node reports the format of its stored data, which stays
/// the old one while the node waits.
fn is_older(view: &GetStatusResponse, other: &GetStatusResponse) -> bool {
    let progress = |view: &GetStatusResponse| (view.feature_level, stage(view) != UpgradeStage::Unspecified);
    progress(view) < progress(other)
}
