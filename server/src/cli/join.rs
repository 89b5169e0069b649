//! `lectern-server join`, which makes a machine or an empty data directory a further node.

use std::path::PathBuf;

use clap::Args;

use super::run::Run;
use crate::join::{self, Invitation};
use crate::logging;
use crate::setup::{self, JoinMachine};
use crate::subcommand::{CliError, print_line};

/// A heading in `join --help`. It groups the options for operators who provide their own configuration and
/// certificates.
const OWN_CONFIG: &str = "With your own server.toml";

#[derive(Debug, Args)]
pub(super) struct Join {
    /// The token from `lectern-monitor add node` (@FILE reads it from a file)
    #[arg(
        value_name = "TOKEN",
        requires = "host",
        required_unless_present = "token",
        conflicts_with_all = ["token", "config", "data", "client_listen", "peer_listen"]
    )]
    machine_token: Option<String>,
    /// This machine's host name or IP address, at which people and other nodes reach it
    #[arg(long, value_name = "NAME", value_parser = setup::parse_host)]
    host: Option<String>,
    #[command(flatten)]
    options: setup::Options,
    /// The join token from an operator (@FILE reads it from a file)
    #[arg(
        long,
        value_name = "TOKEN",
        requires = "contact",
        conflicts_with_all = ["host", "peer_host", "listen", "port", "trust_clock", "json", "dry_run", "no_start", "root"],
        help_heading = OWN_CONFIG
    )]
    token: Option<String>,
    /// The client address of a node in the cluster; can be repeated
    #[arg(long, value_name = "HOST:PORT", help_heading = OWN_CONFIG)]
    contact: Vec<String>,
    /// The node's server.toml
    #[arg(long, help_heading = OWN_CONFIG, value_name = "FILE", required_unless_present = "machine_token", required_unless_present_all = ["data", "client_listen", "peer_listen"])]
    config: Option<PathBuf>,
    /// Overrides `data_dir`
    #[arg(long, help_heading = OWN_CONFIG, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Overrides `client_listen`
    #[arg(long, help_heading = OWN_CONFIG, value_name = "HOST:PORT")]
    client_listen: Option<String>,
    /// Overrides `peer_listen`
    #[arg(long, help_heading = OWN_CONFIG, value_name = "HOST:PORT")]
    peer_listen: Option<String>,
}

impl Join {
    pub(super) fn run(self) -> Result<(), CliError> {
        let Self { machine_token, host, options, token, contact, config, data, client_listen, peer_listen } = self;
        if let Some((token, host)) = machine_token.zip(host) {
            return JoinMachine::new(&token, contact, host, options)?.run();
        }
        let invitation = Invitation { token: token.unwrap_or_default(), contacts: contact };
        let run =
            Run { config, data, client_listen, peer_listen, metrics_listen: None, join: None, contact: Vec::new() };
        let config = run.config()?;
        config.check()?;
        if let Some(existing) = join::stored_identity(&config.data_dir)? {
            let (node, cluster) = (existing.node, existing.cluster_id);
            return Err(format!("this directory belongs to node {node} of cluster {cluster} already; start it").into());
        }
        logging::start(&config.log)?;
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let identity = runtime.block_on(join::join(&config, &invitation))?;
        join::require_certificate(&config, &identity)?;
        print_line(&format!("This is now node {} of cluster {}. Start it.", identity.node, identity.cluster_id))
    }
}
