//! `lectern-server join TOKEN`: sets up this machine as a new node of an existing cluster.

use lectern_client::setup::{Installer, JoinTokenText, Plan, files, read_token};
use serde_json::json;

use super::{Machine, Options, Stored, block_on};
use crate::join::{self, Invitation};
use crate::store::DataDir;
use crate::subcommand::{CliError, UsageError, print_line};

pub(crate) struct JoinMachine {
    token: JoinTokenText,
    host: String,
    options: Options,
}

impl JoinMachine {
    /// Parses the join token. The addresses in `contacts` are tried before the addresses listed in the token.
    pub(crate) fn new(token: &str, contacts: Vec<String>, host: String, options: Options) -> Result<Self, CliError> {
        let mut token = read_token(token)?;
        token.contacts.retain(|contact| !contacts.contains(contact));
        token.contacts.splice(..0, contacts);
        if token.contacts.is_empty() {
            return Err(
                UsageError("this token names no node; copy all of it, or add --contact HOST:PORT".into()).into()
            );
        }
        Ok(Self { token, host, options })
    }

    pub(crate) fn run(&self) -> Result<(), CliError> {
        lectern_client::setup::install(&self.options.install, self)
    }

    fn machine(&self) -> Machine<'_> {
        Machine::new(&self.host, &self.options)
    }

    fn require_cluster(&self, cluster_id: &str, node: u64) -> Result<(), CliError> {
        if cluster_id == self.token.cluster_id {
            return Ok(());
        }
        Err(format!(
            "this machine is node {node} of another cluster, {cluster_id}; to give that node up, stop it and run \
             `lectern-server set-aside --data {}`",
            self.machine().data_dir.display()
        )
        .into())
    }
}

impl Installer for JoinMachine {
    fn token(&self) -> Option<&JoinTokenText> {
        Some(&self.token)
    }

    fn plan(&self) -> Result<Plan, CliError> {
        self.machine().plan()
    }

    fn write(&self) -> Result<(), CliError> {
        let machine = self.machine();
        let identity = match machine.stored()? {
            Stored::Running => return machine.installed().and_then(|it| self.require_cluster(&it.cluster_id, it.node)),
            Stored::Stopped(identity) => {
                if DataDir::lock(&machine.data_dir)?.divergence_marker().exists() {
                    return Err(format!(
                        "this machine holds node {}, which can't run any more; first keep its data with \
                         `lectern-server set-aside --data {}`",
                        identity.node,
                        machine.data_dir.display()
                    )
                    .into());
                }
                identity
            }
            Stored::Nothing => {
                // Skip host names that no longer resolve, so that they don't prevent joining through the other nodes.
                let mut contacts = self.token.contacts.clone();
                contacts.retain(|contact| std::net::ToSocketAddrs::to_socket_addrs(contact).is_ok());
                if contacts.is_empty() {
                    contacts.clone_from(&self.token.contacts);
                }
                let (config, invitation) = (machine.config()?, Invitation { token: self.token.to_string(), contacts });
                let identity = block_on(async { Ok(join::join(&config, &invitation).await?) })?;
                files::step_done("log");
                identity
            }
        };
        self.require_cluster(&identity.cluster_id, identity.node)?;
        machine.configure(&identity)
    }

    fn finish(&self, is_started: bool) -> Result<(), CliError> {
        let node = self.machine().installed()?;
        if is_started && !node.wait_until(|status| status.leader_id != 0)? {
            return Err(format!(
                "node {} runs, but hears from no leader; check that the other nodes can reach {}, and see `journalctl \
                 -u lectern`",
                node.node,
                node.config.peer_address()
            )
            .into());
        }
        print_line(&if self.options.json {
            json!({"cluster_id": node.cluster_id, "node": node.node, "started": is_started}).to_string()
        } else {
            format!(
                "This is node {} of cluster {}.\n`sudo lectern-monitor members` shows when it votes.\n\
                 `sudo lectern-monitor address` prints the address for new users, with all nodes.",
                node.node, node.cluster_id
            )
        })
    }
}
