//! Connects to whichever of a host's addresses answers first (RFC 8305).
//!
//! hyper-util's `HttpConnector` only races IPv6 against IPv4. A cluster's name may list one IPv4 address for each node,
//! and must work while the first of them is down.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use tokio::net::{TcpSocket, TcpStream};
use tokio::task::JoinSet;

use crate::resolver;

/// The head start of each address over the next one.
const ATTEMPT_DELAY: Duration = Duration::from_millis(250);

/// Connects from the address `source`, or from the one that the system picks.
pub(crate) async fn connect_tcp(host: &str, port: u16, source: Option<IpAddr>) -> io::Result<TcpStream> {
    let mut addresses = resolver::SYSTEM.addresses(host).await?;
    // Try the other family second, because a whole family may be blocked.
    if let Some(other) = addresses.iter().position(|address| address.is_ipv4() != addresses[0].is_ipv4()) {
        addresses[1..=other].rotate_right(1);
    }
    let attempts = addresses.into_iter().map(|mut address| {
        address.set_port(port);
        connect_from(source, address)
    });
    // A refusal shows that the machine is up, so it says more than another family's missing route.
    let tcp =
        first_success(attempts.collect(), ATTEMPT_DELAY, |error| error.kind() == io::ErrorKind::ConnectionRefused)
            .await?;
    tcp.set_nodelay(true)?;
    Ok(tcp)
}

async fn connect_from(source: Option<IpAddr>, address: SocketAddr) -> io::Result<TcpStream> {
    let Some(source) = source else { return TcpStream::connect(address).await };
    let socket = if source.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    socket.bind(SocketAddr::new(source, 0))?;
    socket.connect(address).await
}

/// Starts each attempt after `delay`, or as soon as another has failed. Returns the first success. If all fail, returns
/// the first error, unless a later one `is_telling`.
pub(crate) async fn first_success<T: Send + 'static>(
    attempts: Vec<impl Future<Output = io::Result<T>> + Send + 'static>,
    delay: Duration,
    is_telling: fn(&io::Error) -> bool,
) -> io::Result<T> {
    let mut waiting = attempts.into_iter();
    let mut running = JoinSet::new();
    let mut failure = None;
    loop {
        if let Some(attempt) = waiting.next() {
            running.spawn(attempt);
        }
        let Ok(ended) = tokio::time::timeout(delay, running.join_next()).await else { continue };
        match ended.transpose()? {
            Some(Ok(value)) => return Ok(value),
            Some(Err(error)) if failure.is_none() || is_telling(&error) => failure = Some(error),
            Some(Err(_)) => {}
            None => return Err(failure.unwrap_or_else(|| io::ErrorKind::AddrNotAvailable.into())),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn race(outcomes: [&'static str; 3]) -> io::Result<()> {
        let attempt = |outcome| async move {
            match outcome {
                "silent" => std::future::pending().await,
                "ok" => Ok(()),
                error => Err(io::Error::other(error)),
            }
        };
        first_success(outcomes.map(attempt).into(), Duration::from_millis(1), |error| error.to_string() == "refused")
            .await
    }

    #[tokio::test]
    async fn silent_address_does_not_block_the_next() {
        race(["silent", "refused", "ok"]).await.unwrap();
    }

    #[tokio::test]
    #[cfg_attr(not(target_os = "linux"), ignore = "needs a second loopback address")]
    async fn connects_from_given_address() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let source = IpAddr::from([127, 0, 0, 9]);
        let _tcp = connect_tcp("127.0.0.1", listener.local_addr().unwrap().port(), Some(source)).await.unwrap();
        assert_eq!(listener.accept().await.unwrap().1.ip(), source);
    }

    #[tokio::test]
    async fn reports_the_telling_error() {
        assert_eq!(race(["no route", "refused", "no route"]).await.unwrap_err().to_string(), "refused");
    }
}
