//! Relays the traffic between nodes, so that the launcher can cut the network without being root.

use std::net::SocketAddr;

use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

use crate::error::{Result, fail};
use crate::network::Network;
use crate::wait::{POLL_INTERVAL, RUNTIME, block_on};

/// The links between the nodes of a cluster.
#[derive(Default)]
pub struct Links {
    /// The nodes whose links are cut.
    isolated: watch::Sender<Vec<u64>>,
}

impl Links {
    /// Opens a link from `node` to each other node. Returns their addresses, as the `[peers]` table of its `server.toml`.
    pub fn open(&self, network: &Network, node: u64, nodes: &[u64]) -> Result<toml::Table> {
        let mut peers = toml::Table::new();
        for &peer in nodes.iter().filter(|peer| **peer != node) {
            peers.insert(
                peer.to_string(),
                self.open_one(network, node, peer, 0, network.peer(peer))?.to_string().into(),
            );
        }
        Ok(peers)
    }

    /// Opens the link from `node` to `peer`, on a port of the peer's host. Port 0 stands for any free one.
    /// `target` is the address on which the peer listens.
    pub fn open_one(&self, network: &Network, node: u64, peer: u64, port: u16, target: String) -> Result<SocketAddr> {
        let (address, listener) = block_on(TcpListener::bind((network.host(peer), port)))
            .and_then(|listener| Ok((listener.local_addr()?, listener)))
            .or_else(|error| fail(format!("cannot listen on {}:{port}: {error}", network.host(peer))))?;
        let link = Link { ends: [node, peer], target, isolated: self.isolated.subscribe() };
        RUNTIME.spawn(link.serve(listener, address));
        Ok(address)
    }

    /// Stops all traffic between each of `nodes` and any other node. All other links work again.
    pub fn isolate(&self, nodes: Vec<u64>) {
        // A change wakes every connection.
        if *self.isolated.borrow() != nodes {
            self.isolated.send_replace(nodes);
        }
    }
}

#[derive(Clone)]
struct Link {
    ends: [u64; 2],
    target: String,
    isolated: watch::Receiver<Vec<u64>>,
}

impl Link {
    /// Relays connections while the target accepts them, and refuses them while it doesn't. A refusal tells a follower
    /// that its leader has crashed, so that it needn't wait for the election timeout.
    async fn serve(self, mut listener: TcpListener, address: SocketAddr) {
        while let Ok((incoming, _)) = listener.accept().await {
            if let Ok(outgoing) = TcpStream::connect(&self.target).await {
                tokio::spawn(self.clone().relay(incoming, outgoing));
                continue;
            }

            drop(listener);
            drop(incoming);
            listener = self.reopen(address).await;
        }
    }

    /// Listens on `address` once the target is back.
    async fn reopen(&self, address: SocketAddr) -> TcpListener {
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            if TcpStream::connect(&self.target).await.is_ok()
                && let Ok(listener) = TcpListener::bind(address).await
            {
                return listener;
            }
        }
    }

    /// Relays one connection. A cut link stays open and silent, like a pulled cable, and closes when it is healed.
    async fn relay(mut self, mut incoming: TcpStream, mut outgoing: TcpStream) -> std::io::Result<()> {
        incoming.set_nodelay(true)?;
        outgoing.set_nodelay(true)?;
        tokio::select! {
            biased;
            () = self.wait_until_cut_is(true) => self.wait_until_cut_is(false).await,
            _ = tokio::io::copy_bidirectional(&mut incoming, &mut outgoing) => {}
        }
        Ok(())
    }

    async fn wait_until_cut_is(&mut self, wanted: bool) {
        // This fails only when the links were dropped.
        let _ = self.isolated.wait_for(|nodes| nodes.iter().any(|node| self.ends.contains(node)) == wanted).await;
    }
}

#[cfg(test)]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use super::{Links, Network};
    use crate::wait;

    #[test]
    fn refuses_connections_while_the_peer_is_down() {
        let dir = tempfile::tempdir().unwrap();
        let network = Network::for_dir(dir.path());
        let links = Links::default();
        let address = links.open_one(&network, 2, 1, 0, network.peer(1)).unwrap();
        wait::until("a refusal", || Ok(TcpStream::connect(address).err())).unwrap();

        let _peer = TcpListener::bind(network.peer(1)).unwrap();
        wait::until("a connection", || Ok(TcpStream::connect(address).ok())).unwrap();
    }
}
