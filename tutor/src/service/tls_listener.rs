//! Accepts the tutor's connections. They use TLS if the tutor has a certificate, and are otherwise unencrypted and
//! limited to loopback.
//!
//! The certificate identifies a tutor, so it can't be used to impersonate a cluster node. The certificate is reloaded
//! periodically, so a renewal takes effect without a restart. If reloading fails, the previous certificate stays in
//! use.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use lectern_tls::{Accepts, Io, Material, MaterialError, Paths, ServerConfig};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use tokio_rustls::TlsAcceptor;
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::server::Connected;

/// Clients that don't finish the handshake in this time are disconnected.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
/// The maximum number of open connections, chosen to fit a process's default limits. Each answer holds a connection
/// until it is complete.
pub(super) const MAX_CONNECTIONS: usize = 512;
/// The maximum number of concurrent handshakes.
const MAX_HANDSHAKES: usize = 128;
/// The maximum number of established connections queued for tonic.
const READY_QUEUE_CAPACITY: usize = 16;
/// How often the certificate files are reloaded.
const RELOAD_INTERVAL: Duration = Duration::from_mins(1);
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(100);

/// The tutor's current certificate, which can be reloaded from disk.
#[derive(Debug)]
pub(super) struct Certificate {
    paths: Paths,
    accepts: Accepts,
    current: Arc<ServerConfig>,
}

impl Certificate {
    /// Loads the certificate files. `accepts` determines which clients may connect.
    pub fn load(paths: Paths, accepts: Accepts) -> Result<Certificate, MaterialError> {
        let current = load_config(&paths, accepts)?;
        Ok(Certificate { paths, accepts, current })
    }

    fn reload(&mut self) {
        match load_config(&self.paths, self.accepts) {
            Ok(fresh) => self.current = fresh,
            Err(error) => tracing::warn!("the earlier certificate stays in use: {error}"),
        }
    }
}

#[allow(clippy::cast_precision_loss)] // Unix time in seconds fits in an f64.
fn load_config(paths: &Paths, accepts: Accepts) -> Result<Arc<ServerConfig>, MaterialError> {
    let material = Material::load_tutor(paths)?;
    for (file, not_after) in material.expiries() {
        let file = file.display().to_string();
        metrics::gauge!("lectern_tls_certificate_expiry_seconds", "file" => file).set(*not_after as f64);
    }
    Ok(material.server_config(accepts))
}

/// Returns a stream of connections for tonic, with at most `max_connections` open at once. Stops accepting when the
/// stream is dropped.
pub(super) fn incoming(
    listener: TcpListener,
    certificate: Option<Certificate>,
    max_connections: usize,
) -> ReceiverStream<io::Result<Connection>> {
    let (ready, stream) = mpsc::channel(READY_QUEUE_CAPACITY);
    tokio::spawn(accept_all(listener, certificate, Arc::new(Semaphore::new(max_connections)), ready));
    ReceiverStream::new(stream)
}

async fn accept_all(
    listener: TcpListener,
    mut certificate: Option<Certificate>,
    permits: Arc<Semaphore>,
    ready: mpsc::Sender<io::Result<Connection>>,
) {
    let handshakes = Arc::new(Semaphore::new(MAX_HANDSHAKES));
    let mut reload_timer = tokio::time::interval(RELOAD_INTERVAL);
    reload_timer.reset();
    loop {
        let accepted = tokio::select! {
            accepted = listener.accept() => accepted,
            _ = reload_timer.tick() => {
                if let Some(certificate) = &mut certificate {
                    certificate.reload();
                }
                continue;
            }
            () = ready.closed() => return,
        };
        let (tcp, from) = match accepted {
            Ok(accepted) => accepted,
            Err(error) => {
                tracing::warn!("cannot accept connections: {error}");
                tokio::time::sleep(ACCEPT_RETRY_DELAY).await;
                continue;
            }
        };
        let Ok(permit) = Arc::clone(&permits).try_acquire_owned() else {
            tracing::warn!("refused {from}: all connections are in use");
            continue;
        };
        let Ok(handshake) = Arc::clone(&handshakes).try_acquire_owned() else {
            tracing::warn!("refused {from}: {MAX_HANDSHAKES} other handshakes are in progress");
            continue;
        };
        let tls = certificate.as_ref().map(|it| TlsAcceptor::from(Arc::clone(&it.current)));
        let ready = ready.clone();
        tokio::spawn(async move {
            let _handshake = handshake;
            match tokio::time::timeout(HANDSHAKE_TIMEOUT, perform_handshake(tcp, tls, permit)).await {
                // Sending only fails while the tutor is shutting down.
                Ok(Ok(connection)) => drop(ready.send(Ok(connection)).await),
                Ok(Err(error)) => tracing::info!("refused {from}: {error}"),
                Err(_) => tracing::info!("refused {from}: no handshake within {HANDSHAKE_TIMEOUT:?}"),
            }
        });
    }
}

async fn perform_handshake(
    tcp: TcpStream,
    tls: Option<TlsAcceptor>,
    permit: OwnedSemaphorePermit,
) -> io::Result<Connection> {
    tcp.set_nodelay(true)?;
    let io: Box<dyn Io> = match tls {
        None => Box::new(tcp),
        Some(tls) => Box::new(tls.accept(tcp).await?),
    };
    Ok(Connection { io, _permit: permit })
}

/// A TLS or plain connection. It counts towards the connection limit until it is dropped.
pub(super) struct Connection {
    io: Box<dyn Io>,
    _permit: OwnedSemaphorePermit,
}

impl Connected for Connection {
    type ConnectInfo = ();

    fn connect_info(&self) {}
}

impl AsyncRead for Connection {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.io).poll_read(cx, buffer)
    }
}

impl AsyncWrite for Connection {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.io).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.io).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.io).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use lectern_tls::certs::{Authority, ValidityPeriod};
    use lectern_tls::{Connector, Fingerprint, Problem, Trust, Untrusted};
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio_stream::StreamExt as _;

    use super::*;

    /// Listens with this certificate, greets every accepted client, and returns the port.
    async fn greet(certificate: Certificate) -> u16 {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let port = listener.local_addr().expect("an address").port();
        tokio::spawn(async move {
            let mut connections = incoming(listener, Some(certificate), MAX_CONNECTIONS);
            while let Some(Ok(mut connection)) = connections.next().await {
                connection.write_all(b"hello").await.expect("written");
                connection.shutdown().await.expect("shut");
            }
        });
        port
    }

    async fn call(port: u16, connector: Connector) -> io::Result<String> {
        let mut stream = connector.connect("127.0.0.1", port).await?;
        let mut greeting = String::new();
        stream.read_to_string(&mut greeting).await?;
        Ok(greeting)
    }

    #[tokio::test]
    async fn rejects_connections_over_the_limit() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("an address");
        let mut connections = incoming(listener, None, 1);
        let _first = TcpStream::connect(address).await.expect("in");
        let held = connections.next().await.expect("one").expect("sound");
        let mut second = TcpStream::connect(address).await.expect("the TCP connection succeeds");
        // The server closes the connection. Depending on the OS, the client sees EOF or an error.
        assert!(matches!(second.read(&mut [0]).await, Ok(0) | Err(_)));
        drop(held);
        let _third = TcpStream::connect(address).await.expect("in");
        assert!(connections.next().await.expect("one").is_ok());
    }

    #[tokio::test]
    async fn tutor_and_node_certificates_are_not_interchangeable() {
        let folder = tempfile::tempdir().expect("a folder");
        let authority = Authority::create(folder.path(), "C1", ValidityPeriod::days(2)).expect("an authority");
        let issued = authority.issue_tutor("owl", &[], ValidityPeriod::days(1), false).expect("a certificate");
        let authorities = vec![folder.path().join("ca.pem")];
        let paths = Paths { certificate: issued.certificate, key: issued.key, authorities: authorities.clone() };
        let port = greet(Certificate::load(paths, Accepts::Everybody).expect("the certificate loads")).await;
        let fingerprint: Fingerprint = authority.fingerprint();
        let trust = Trust::Fingerprint(fingerprint);
        assert_eq!(call(port, trust.tutor_connector().expect("TLS")).await.expect("in"), "hello");
        let as_node =
            call(port, trust.node_connector(None)).await.expect_err("a tutor certificate is not valid for a node");
        let Some(Problem::Untrusted(Untrusted::NotANode { found })) = Problem::from_io_error(&as_node) else {
            panic!("{as_node}")
        };
        assert_eq!(found.describe(), "tutor owl");
        let node = authority.issue_node(1, &[], ValidityPeriod::days(1), false).expect("a certificate");
        let paths = Paths { certificate: node.certificate, key: node.key, authorities };
        assert!(Certificate::load(paths, Accepts::Everybody).is_err(), "a node's certificate is not for tutors");
    }
}
