//! TCP proxies between the nodes, one for each ordered pair of nodes. The proxies add delays and hold back large
//! packets. They also implement partitions if namespaces are unavailable.

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

use super::{Addresses, Cuts, PEER_PORT};
use crate::chaos::dice::Dice;

/// The maximum number of bytes per read.
const CHUNK_BYTES: usize = 64 * 1024;
/// The maximum number of chunks queued in one direction. Further data waits in the sender's buffers.
const MAX_QUEUED_CHUNKS: usize = 64;

/// The most bytes that fit into one packet on a link that drops large ones.
const MAX_SMALL_BYTES: usize = 1_400;

/// The range from which each chunk's delay is drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DelayRange {
    /// The minimum delay.
    pub min: Duration,
    /// The maximum delay. Chunks are never reordered, even if their delays differ.
    pub max: Duration,
}

/// The faults on one direction of the link between two nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct LinkState {
    blocked: bool,
    drops_large: bool,
    delay: DelayRange,
}

/// Controls the proxies of a run. The proxies keep running until the Tokio runtime shuts down.
#[derive(Debug)]
pub struct Proxies {
    links: BTreeMap<(u32, u32), watch::Sender<LinkState>>,
}

impl Proxies {
    /// Starts a proxy for every ordered pair of slots.
    pub async fn open(addresses: &Addresses) -> io::Result<Self> {
        let links: BTreeMap<_, _> =
            addresses.pairs().into_iter().map(|pair| (pair, watch::Sender::new(LinkState::default()))).collect();
        for (from, to) in addresses.pairs() {
            let listen = parse(&addresses.pair(from, to))?;
            let listener = TcpListener::bind(listen)
                .await
                .map_err(|error| io::Error::new(error.kind(), format!("a proxy cannot listen on {listen}: {error}")))?;
            let target = parse(&addresses.peer(to))?;
            let source = parse(&format!("{}:0", addresses.pair_host(to, from)))?;
            let (forward, backward) = (links[&(from, to)].subscribe(), links[&(to, from)].subscribe());
            tokio::spawn(serve(listener, source, target, forward, backward));
        }
        Ok(Self { links })
    }

    /// Blocks exactly the directions in `cuts`, and unblocks all others.
    pub fn cut(&self, cuts: &Cuts) {
        for (pair, link) in &self.links {
            let blocked = cuts.contains(pair);
            link.send_if_modified(|link| std::mem::replace(&mut link.blocked, blocked) != blocked);
        }
    }

    /// Selects the directions that drop large packets. TCP repeats such a packet until the link is repaired, and delivers
    /// nothing that follows it on the same connection.
    pub fn drop_large(&self, is_faulty: impl Fn(u32, u32) -> bool) {
        for ((from, to), link) in &self.links {
            link.send_modify(|link| link.drops_large = is_faulty(*from, *to));
        }
    }

    /// Sets the delay of every direction to `delay_for(from, to)`.
    pub fn set_delays(&self, delay_for: impl Fn(u32, u32) -> DelayRange) {
        for ((from, to), link) in &self.links {
            let delay = delay_for(*from, *to);
            link.send_if_modified(|link| std::mem::replace(&mut link.delay, delay) != delay);
        }
    }
}

fn parse(address: &str) -> io::Result<SocketAddr> {
    address.parse().map_err(|_| io::Error::new(io::ErrorKind::InvalidInput, format!("`{address}` is no address")))
}

async fn serve(
    listener: TcpListener,
    source: SocketAddr,
    target: SocketAddr,
    forward: watch::Receiver<LinkState>,
    backward: watch::Receiver<LinkState>,
) {
    debug_assert_eq!(target.port(), PEER_PORT);
    loop {
        match listener.accept().await {
            Ok((inbound, _)) => {
                tokio::spawn(proxy_connection(inbound, source, target, forward.clone(), backward.clone()));
            }
            // Either we ran out of file descriptors or the connection was aborted. The next accept may succeed.
            Err(_) => tokio::time::sleep(Duration::from_millis(50)).await,
        }
    }
}

/// Proxies one connection. If the target is unreachable, closes the incoming connection, since a direct connection
/// would have failed too.
async fn proxy_connection(
    inbound: TcpStream,
    source: SocketAddr,
    target: SocketAddr,
    mut forward: watch::Receiver<LinkState>,
    backward: watch::Receiver<LinkState>,
) {
    if await_unblocked(&mut forward).await.is_none() {
        return;
    }
    let Ok(outbound) = dial(source, target).await else { return };
    // Disable Nagle's algorithm, so that small messages aren't held back.
    if inbound.set_nodelay(true).and_then(|()| outbound.set_nodelay(true)).is_err() {
        return;
    }
    let (inbound_read, inbound_write) = inbound.into_split();
    let (outbound_read, outbound_write) = outbound.into_split();
    tokio::join!(pump(inbound_read, outbound_write, forward), pump(outbound_read, inbound_write, backward));
}

async fn dial(source: SocketAddr, target: SocketAddr) -> io::Result<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    socket.bind(source)?;
    socket.connect(target).await
}

/// Waits until the link is unblocked and returns its state. Returns `None` if the run is over.
async fn await_unblocked(link: &mut watch::Receiver<LinkState>) -> Option<LinkState> {
    link.wait_for(|link| !link.blocked).await.ok().map(|link| *link)
}

/// Forwards one direction of a connection until either end closes.
async fn pump(mut from: OwnedReadHalf, to: OwnedWriteHalf, mut link: watch::Receiver<LinkState>) {
    let (sender, receiver) = mpsc::channel(MAX_QUEUED_CHUNKS);
    let writer = tokio::spawn(deliver(receiver, to, link.clone()));
    let mut dice = Dice::new(0, 0);
    let mut due = Instant::now();
    loop {
        let mut chunk = vec![0; CHUNK_BYTES];
        let count = match from.read(&mut chunk).await {
            Ok(0) | Err(_) => break,
            Ok(count) => count,
        };
        chunk.truncate(count);
        let Some(LinkState { delay, .. }) = await_unblocked(&mut link).await else { break };
        let span = u64::try_from(delay.max.saturating_sub(delay.min).as_millis()).unwrap_or(0);
        let latency = delay.min + Duration::from_millis(dice.below(span + 1));
        due = due.max(Instant::now() + latency);
        if sender.send((due, chunk)).await.is_err() {
            break;
        }
    }
    drop(sender);
    // Wait until the bytes read so far are delivered. A failed delivery is noticed by the code that handles the other
    // direction of the connection.
    let _ = writer.await;
}

async fn deliver(
    mut chunks: mpsc::Receiver<(Instant, Vec<u8>)>,
    mut to: OwnedWriteHalf,
    mut link: watch::Receiver<LinkState>,
) {
    while let Some((due, chunk)) = chunks.recv().await {
        tokio::time::sleep_until(due).await;
        let is_small = chunk.len() <= MAX_SMALL_BYTES;
        let is_over = link.wait_for(|link| !link.blocked && (is_small || !link.drops_large)).await.is_err();
        if is_over || to.write_all(&chunk).await.is_err() {
            break;
        }
    }
    // Ignore errors, since the other end may have closed already.
    let _ = to.shutdown().await;
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Starts an echo server in slot 2 and connects to it through slot 1's proxy. Each test must use a different `net`.
    async fn connect_to_echo_server(net: &str) -> (Proxies, TcpStream) {
        let addresses = Addresses::new(net, 1);
        let listener = TcpListener::bind(addresses.peer(2)).await.unwrap();
        tokio::spawn(async move {
            while let Ok((mut stream, from)) = listener.accept().await {
                assert!(
                    from.ip().to_string().ends_with(".121"),
                    "expected the source address of the link from 1 to 2, got {from}"
                );
                tokio::spawn(async move {
                    let (mut read, mut write) = stream.split();
                    tokio::io::copy(&mut read, &mut write).await
                });
            }
        });
        let proxies = Proxies::open(&addresses).await.unwrap();
        let stream = TcpStream::connect(addresses.pair(1, 2)).await.unwrap();
        (proxies, stream)
    }

    async fn echo(stream: &mut TcpStream) -> Duration {
        let begun = Instant::now();
        stream.write_all(b"ping").await.unwrap();
        let mut answer = [0; 4];
        stream.read_exact(&mut answer).await.unwrap();
        assert_eq!(&answer, b"ping");
        begun.elapsed()
    }

    #[tokio::test]
    async fn delayed_data_arrives_late_but_intact() {
        let (proxies, mut stream) = connect_to_echo_server("127.78.1").await;
        echo(&mut stream).await;
        let (min, max) = (Duration::from_millis(50), Duration::from_millis(60));
        proxies.set_delays(|from, _| if from == 1 { DelayRange { min, max } } else { DelayRange::default() });
        assert!(echo(&mut stream).await >= min);
    }

    #[tokio::test]
    async fn blocked_data_arrives_after_partition_heals() {
        let (proxies, mut stream) = connect_to_echo_server("127.78.2").await;
        echo(&mut stream).await;
        // Block traffic from slot 2 to slot 1, which holds back the echo.
        proxies.cut(&Cuts::from([(2, 1)]));
        stream.write_all(b"ping").await.unwrap();
        let mut answer = [0; 4];
        let early = tokio::time::timeout(Duration::from_millis(100), stream.read_exact(&mut answer)).await;
        assert!(early.is_err(), "data crossed the partition");
        proxies.cut(&Cuts::new());
        stream.read_exact(&mut answer).await.unwrap();
        assert_eq!(&answer, b"ping");
    }
}
