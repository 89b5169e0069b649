//! Runs a cluster of one node, with its public API, inside the test process.

use lectern_server::config::Config;
use lectern_server::init::{self, Genesis, GenesisMember};
use lectern_server::node::{self, Running};
use lectern_server::services::{self, ServeOptions};
use tempfile::TempDir;
use tokio::net::TcpListener;
use tokio::runtime::Handle;

/// A temporary directory and the node that runs in it until the test ends.
pub struct TestNode {
    /// The URL of the public API.
    pub address: String,
    /// The activation code for `admin`.
    pub code: String,
    running: Option<Running>,
    _dir: TempDir,
}

impl TestNode {
    pub async fn start() -> Self {
        Self::start_with(|defaults| defaults).await
    }

    pub async fn start_with(change: impl FnOnce(ServeOptions) -> ServeOptions) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let options = change(ServeOptions::new(dir.path().join("scratch")));
        let data_dir = dir.path().join("data");
        let client = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let peer = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let client_address = client.local_addr().unwrap().to_string();
        let peer_address = peer.local_addr().unwrap().to_string();
        let member =
            GenesisMember { node: 1, peer_address: peer_address.clone(), client_address: client_address.clone() };
        let (genesis, code) = Genesis::new(vec![member], "admin").unwrap();
        init::bootstrap_node(&genesis, 1, &data_dir).unwrap();
        let config: Config = toml::from_str(&format!(
            "data_dir = \"{}\"\nclient_listen = \"{client_address}\"\npeer_listen = \"{peer_address}\"",
            data_dir.display()
        ))
        .unwrap();
        let running = node::start(&config, peer).unwrap();
        tokio::spawn(services::serve(running.node(), options, client, std::future::pending()));
        Self { address: format!("http://{client_address}"), code, running: Some(running), _dir: dir }
    }

    pub fn node(&self) -> node::Node {
        self.running.as_ref().unwrap().node()
    }
}

impl Drop for TestNode {
    /// Stops the node before its data directory is deleted. Otherwise the node would report a damaged disk.
    fn drop(&mut self) {
        let Some(running) = self.running.take() else { return };
        let stopped = tokio::task::block_in_place(|| Handle::current().block_on(running.shutdown()));
        assert!(stopped.is_ok() || std::thread::panicking(), "{stopped:?}");
    }
}
