//! Writes and edits the nodes' `server.toml`. The user's own settings and comments are kept.

use std::path::{Path, PathBuf};

use toml_edit::{DocumentMut, Item, value};

use super::Cluster;
use crate::error::{At as _, Result};
use crate::files;
use crate::network::Network;

pub const FILE: &str = "server.toml";

/// Returns the configuration of one of a new cluster's nodes.
pub fn initial(network: &Network, node: u64, tls: bool) -> String {
    let certificates = format!(
        "\n[tls]\ncert = \"../certs/node-{node}.pem\"\nkey = \"../certs/node-{node}.key\"\nca = \"../certs/ca.pem\"\n"
    );
    format!("data_dir = \"data\"\n{}{}", network.config(node), if tls { &certificates } else { "" })
}

impl Cluster {
    pub fn config_path(&self, node: u64) -> PathBuf {
        self.node(node).dir.join(FILE)
    }

    pub(super) fn config(&self, node: u64) -> Result<DocumentMut> {
        let path = self.config_path(node);
        files::read(&path)?.parse::<DocumentMut>().at(path)
    }

    /// Returns the address on which a node serves clients. A broken file doesn't hide the rest of the cluster.
    pub(super) fn client_address(&self, node: u64) -> Result<String> {
        let configured = || Some(self.config(node).ok()?.get("client_listen")?.as_str()?.to_owned());
        configured().map_or_else(|| Ok(self.network()?.client(node)), Ok)
    }

    /// Returns the configuration of `model`, with the addresses and files of the new node `node`.
    pub(super) fn config_like(&self, model: u64, node: u64) -> Result<String> {
        let mut config = self.config(model)?;
        let host = self.network()?.host(node);
        config["data_dir"] = value("data");
        for key in ["client_listen", "peer_listen", "metrics_listen"] {
            edit(config.get_mut(key), |address| Some(format!("{host}:{}", address.rsplit_once(':')?.1)));
        }
        if let Some(tls) = config.get_mut("tls") {
            tls["cert"] = value(format!("../certs/node-{node}.pem"));
            tls["key"] = value(format!("../certs/node-{node}.key"));
        }
        Ok(config.to_string())
    }

    /// Makes a node's paths relative, so that a copy of the folder runs on its own data.
    pub(super) fn make_paths_relative(&self, node: u64) -> Result {
        let mut config = self.config(node)?;
        let before = config.to_string();
        let has_data = self.node(node).dir.join("data").is_dir();
        edit(config.get_mut("data_dir"), |path| {
            (has_data && path.ends_with(&format!("/node{node}/data"))).then(|| "data".into())
        });
        if let Some(tls) = config.get_mut("tls").and_then(Item::as_table_like_mut).filter(|_| self.ca().is_some()) {
            for key in ["cert", "key", "ca"] {
                edit(tls.get_mut(key), |path| {
                    let (_, name) = path.rsplit_once("/certs/").filter(|_| Path::new(path).is_absolute())?;
                    Some(format!("../certs/{name}"))
                });
            }
        }
        let after = config.to_string();
        if after == before { Ok(()) } else { files::write(&self.config_path(node), &after) }
    }
}

/// Replaces a text setting if it exists and `change` returns a new value.
fn edit(setting: Option<&mut Item>, change: impl FnOnce(&str) -> Option<String>) {
    if let Some(setting) = setting
        && let Some(changed) = setting.as_str().and_then(change)
    {
        *setting = value(changed);
    }
}
