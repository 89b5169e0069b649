//! `lectern-server recover` and `set-aside`, which rebuild a cluster that has lost its majority.

use std::io::{self, IsTerminal as _, Write as _};
use std::path::PathBuf;

use clap::Args;

use super::usage_error;
use crate::former_cluster::FormerCluster;
use crate::recover::Survivor;
use crate::store::DataDir;
use crate::subcommand::{CliError, print_line};

#[derive(Debug, Args)]
pub(super) struct Recover {
    /// The stopped node's data directory
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// Don't ask for confirmation
    #[arg(long)]
    yes: bool,
}

#[derive(Debug, Args)]
pub(super) struct SetAside {
    /// The stopped node's data directory
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
}

impl Recover {
    fn confirm(&self, survivor: &Survivor) -> Result<(), CliError> {
        if !self.yes && !io::stdin().is_terminal() {
            return usage_error("this needs confirmation, so nothing was changed; --yes confirms it", "recover");
        }
        if !self.yes && !confirm_recovery(survivor.identity().node)? {
            return Err("nothing was changed".into());
        }
        Ok(())
    }

    pub(super) fn run(self) -> Result<(), CliError> {
        let survivor = Survivor::open(&self.data)?;
        if let Some(former) = FormerCluster::load(&self.data).filter(|former| former.has_yielded) {
            print_line(&format!(
                "This node stopped because the old cluster still had a quorum.\n\
                 Recovering it gives up what that cluster accepted after entry {}.",
                former.shared_index
            ))?;
            former.warn_if_running()?;
            self.confirm(&survivor)?;
            survivor.resume(former)?;
            return print_line("Run `lectern-server set-aside` on the old cluster's nodes, then start this one.");
        }

        match survivor.preview()? {
            None => print_line("Finished the interrupted recovery of this node.")?,
            Some(prospect) => {
                print_line(&prospect.warning())?;
                survivor.former_cluster(&prospect).warn_if_running()?;
                self.confirm(&survivor)?;
                print_line(&format!("A copy from before the recovery is in {}.", survivor.keep_copy()?.display()))?;
            }
        }
        let identity = survivor.recover()?;
        print_line(&format!(
            "Node {} is now the whole cluster, at epoch {}. Start it. Then run `lectern-server set-aside` on all other \
             nodes, and let each join again. To see how: `lectern-server join --help`",
            identity.node, identity.epoch
        ))
    }
}

impl SetAside {
    pub(super) fn run(self) -> Result<(), CliError> {
        if !DataDir::can_move_aside(&self.data) {
            return Err(format!("{} holds no node, so nothing was changed", self.data.display()).into());
        }
        let kept = DataDir::lock(&self.data)?.move_aside()?;
        print_line(&format!(
            "The node's data is now in {}.\nTo join again, run `lectern-monitor add node HOST` on a node of the cluster.",
            kept.display()
        ))
    }
}

/// Asks the operator to confirm the recovery by typing the node's number.
fn confirm_recovery(node: u64) -> io::Result<bool> {
    write!(io::stdout(), "Type {node} to recover node {node}, or anything else to change nothing: ")?;
    io::stdout().flush()?;
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    Ok(line.trim() == node.to_string())
}
