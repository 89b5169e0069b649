//! `lectern-server init`, which creates a cluster or one of its first nodes.

use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::PathBuf;

use clap::Args;

use super::usage_error;
use crate::init::{self, Genesis, GenesisMember};
use crate::subcommand::{CliError, print_line};

#[derive(Debug, Args)]
pub(super) struct Init {
    /// Create a node in this data directory
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// The node's number
    #[arg(long, value_name = "N")]
    node: Option<u64>,
    /// An initial member's number, peer address and client address; repeat for each member
    #[arg(long, value_name = "N=HOST:PEERPORT,HOST:CLIENTPORT", value_parser = init::parse_member)]
    member: Vec<GenesisMember>,
    /// Username of the first admin
    #[arg(long, value_name = "NAME", default_value = "admin")]
    admin: String,
    /// Write the genesis to this new file
    #[arg(long, value_name = "FILE", conflicts_with = "from")]
    genesis: Option<PathBuf>,
    /// Create a node from this existing genesis file
    #[arg(long, value_name = "FILE", requires = "data", requires = "node", conflicts_with = "member")]
    from: Option<PathBuf>,
    /// Print only the first admin's one-time code
    #[arg(long, conflicts_with = "from")]
    print_code_only: bool,
}

impl Init {
    pub(super) fn run(self) -> Result<(), CliError> {
        if let (Some(from), Some(data), Some(node)) = (&self.from, &self.data, self.node) {
            let genesis = Genesis::load(from)?;
            init::bootstrap_node(&genesis, node, data)?;
            return print_line(&format!(
                "Created node {node} of cluster {} in {}.",
                genesis.cluster_id,
                data.display()
            ));
        }
        if self.data.is_none() && self.genesis.is_none() {
            return usage_error(
                "give --data DIR to create a node, or --genesis FILE to write a genesis for several nodes",
                "init",
            );
        }
        let members = match self.member.is_empty() {
            true if self.genesis.is_some() => return usage_error("name each first member with --member", "init"),
            true => vec![init::parse_member(init::DEFAULT_MEMBER)?],
            false => self.member.clone(),
        };
        let (genesis, code) = Genesis::new(members, &self.admin)?;
        if let Some(path) = &self.genesis {
            let mut file = std::fs::OpenOptions::new()
                .write(true)
                .create_new(true)
                .mode(0o600)
                .open(path)
                .map_err(|error| format!("cannot write the genesis file {}: {error}", path.display()))?;
            file.write_all(genesis.to_json().as_bytes()).and_then(|()| file.sync_all())?;
        }
        if let Some(data) = &self.data {
            let first = genesis.members[0].node;
            init::bootstrap_node(&genesis, self.node.unwrap_or(first), data)?;
        }
        if self.print_code_only {
            return print_line(&code);
        }
        print_line(&format!(
            "Created cluster {}.\nOne-time code of the first admin, `{}`: {code}\nThis code is shown only once.",
            genesis.cluster_id, genesis.admin_username
        ))
    }
}
