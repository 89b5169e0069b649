//! TCP proxies that make nodes seem far away, and count what programs send.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

/// The network between the programs and all nodes. It has no delay at first.
#[derive(Clone, Default)]
pub struct Distance {
    one_way: watch::Sender<Duration>,
    bytes_sent: Arc<AtomicU64>,
}

impl Distance {
    pub fn set_round_trip(&self, round_trip: Duration) {
        self.one_way.send_replace(round_trip / 2);
    }

    /// Returns the bytes that went towards the nodes so far.
    pub fn bytes_sent(&self) -> u64 {
        self.bytes_sent.load(Ordering::Relaxed)
    }

    /// Starts a proxy for the node at `target`, and returns the proxy's address.
    pub async fn proxy(&self, target: String) -> io::Result<String> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let address = listener.local_addr()?.to_string();
        let distance = self.clone();
        tokio::spawn(async move {
            while let Ok((program, _)) = listener.accept().await {
                tokio::spawn(distance.clone().connect(program, target.clone()));
            }
        });
        Ok(address)
    }

    async fn connect(self, program: TcpStream, target: String) -> io::Result<()> {
        let node = TcpStream::connect(target).await?;
        program.set_nodelay(true)?;
        node.set_nodelay(true)?;
        let (from_program, to_program) = program.into_split();
        let (from_node, to_node) = node.into_split();
        let received = AtomicU64::default();
        tokio::try_join!(
            self.carry(from_program, to_node, &self.bytes_sent),
            self.carry(from_node, to_program, &received)
        )?;
        Ok(())
    }

    /// Forwards bytes with a delay. Reading goes on meanwhile, so the delay doesn't limit the bandwidth.
    async fn carry(&self, mut from: OwnedReadHalf, mut to: OwnedWriteHalf, count: &AtomicU64) -> io::Result<()> {
        let (sender, mut in_transit) = mpsc::unbounded_channel();
        let read = async move {
            let mut buffer = vec![0; 64 << 10];
            while let Ok(length @ 1..) = from.read(&mut buffer).await {
                count.fetch_add(length as u64, Ordering::Relaxed);
                let arrives_at = Instant::now() + *self.one_way.borrow();
                // If writing has failed, this future is about to be dropped.
                let _ = sender.send((arrives_at, buffer[..length].to_vec()));
            }
            Ok(())
        };
        let write = async move {
            while let Some((arrives_at, bytes)) = in_transit.recv().await {
                tokio::time::sleep_until(arrives_at).await;
                to.write_all(&bytes).await?;
            }
            to.shutdown().await
        };
        tokio::try_join!(read, write).map(drop)
    }
}
