//! The `address` subcommand, which prints the address that people connect to.

use lectern_client::{ClusterAddress, Fingerprint, Trust};
use lectern_frontend::features::cluster::Cluster;
use lectern_frontend::session::{Result, Session, output};
use serde_json::json;

pub async fn run(session: &Session) -> Result<()> {
    let cluster = Cluster::fetch(session.client()).await?;
    let mut nodes: Vec<_> = cluster.nodes.values().filter(|node| !node.status.client_address.is_empty()).collect();
    nodes.sort_by_key(|node| !node.reachable);
    let endpoints: Vec<&str> = nodes.iter().map(|node| node.status.client_address.as_str()).collect();
    let fingerprint = match session.client().trust() {
        Trust::Loopback => None,
        Trust::Fingerprint(fingerprint) => Some(fingerprint),
        // The current CA comes first in its file.
        Trust::Authorities(authorities) => authorities.first().map(Fingerprint::of),
    };
    let address = ClusterAddress { fingerprint, ..endpoints.join(",").parse()? }.to_string();
    if session.is_json() {
        return session.show(json!({"address": address}), String::new);
    }
    output::verbatim(&address);
    Ok(())
}
