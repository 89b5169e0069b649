//! The connector for tonic channels, with optional TLS. The TLS configuration is fetched anew for each connection.

use std::fmt;
use std::future::Future;
use std::io;
use std::net::IpAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use http::Uri;
use hyper_util::rt::TokioIo;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use tokio_rustls::TlsConnector;
use tower::Service;

use crate::proxy::Proxy;
use crate::race::{connect_tcp, first_success};
use crate::{ClientStream, Problem, resolver};

/// How long a proxy may take before the server is also tried directly.
const PROXY_HEAD_START: Duration = Duration::from_millis(750);

/// The TLS server name sent when the host is not a valid server name. Servers ignore it.
const FALLBACK_SERVER_NAME: &str = "node.lectern.invalid";

type ConfigProvider = Arc<dyn Fn() -> Arc<ClientConfig> + Send + Sync>;

/// Opens a connection to the host and port of a URI.
#[derive(Clone)]
pub struct Connector {
    configure: Option<ConfigProvider>,
    uses_proxy: bool,
    source: Option<IpAddr>,
    /// Shared by all clones.
    found_listener: Arc<AtomicBool>,
}

impl fmt::Debug for Connector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Connector")
            .field("tls", &self.configure.is_some())
            .field("uses_proxy", &self.uses_proxy)
            .field("source", &self.source)
            .field("found_listener", &self.found_listener)
            .finish()
    }
}

impl Connector {
    /// Creates a connector that doesn't use TLS.
    pub fn plaintext() -> Self {
        Self { configure: None, uses_proxy: false, source: None, found_listener: Arc::default() }
    }

    /// Creates a TLS connector. It calls `configure` for each connection, so renewed certificates take effect
    /// immediately.
    pub fn tls(configure: impl Fn() -> Arc<ClientConfig> + Send + Sync + 'static) -> Self {
        Self { configure: Some(Arc::new(configure)), uses_proxy: true, source: None, found_listener: Arc::default() }
    }

    /// Ignores the proxy in the environment, which a TLS connector otherwise uses.
    #[must_use]
    pub fn without_proxy(self) -> Self {
        Self { uses_proxy: false, ..self }
    }

    /// Sets the local address of direct connections. With `None`, the system picks one.
    #[must_use]
    pub fn with_source(self, source: Option<IpAddr>) -> Self {
        Self { source, ..self }
    }

    /// Waits for the name lookup that connecting to `address` (`HOST:PORT`) needs. Call this before a timeout for
    /// connecting starts. It takes time only once for each name, and leaves errors to [`Connector::connect`].
    pub async fn resolve(&self, address: &str) {
        let Ok(uri) = address.parse::<Uri>() else { return };
        let proxy = self.proxy(host_of(&uri), uri.port_u16().unwrap_or_default());
        resolver::SYSTEM.prepare(proxy.as_ref().map_or(host_of(&uri), Proxy::host)).await;
    }

    /// Returns true once a TCP connection was accepted, even if its TLS handshake never finished.
    pub fn has_found_listener(&self) -> bool {
        self.found_listener.load(Ordering::Relaxed)
    }

    fn proxy(&self, host: &str, port: u16) -> Option<Proxy> {
        if self.uses_proxy { Proxy::find(host, port) } else { None }
    }

    /// Connects to a server. With TLS, this also waits for the server's first bytes, which confirm that the server
    /// accepted the client.
    pub async fn connect(&self, host: &str, port: u16) -> io::Result<ClientStream> {
        let attempt = |proxy| self.clone().connect_via(proxy, host.to_owned(), port);
        let Some(proxy) = self.proxy(host, port) else { return attempt(None).await };
        // Many proxies only allow port 443, on networks where a direct connection works.
        let attempts = vec![attempt(Some(proxy)), attempt(None)];
        first_success(attempts, PROXY_HEAD_START, |error| Problem::from_io_error(error).is_some()).await
    }

    async fn connect_via(self, proxy: Option<Proxy>, host: String, port: u16) -> io::Result<ClientStream> {
        let tcp = match proxy {
            Some(proxy) => proxy.connect().await?,
            None => connect_tcp(&host, port, self.source).await?,
        };
        self.found_listener.store(true, Ordering::Relaxed);

        let Some(configure) = &self.configure else { return Ok(ClientStream::new(tcp, false)) };
        let name = ServerName::try_from(host)
            .unwrap_or_else(|_| ServerName::try_from(FALLBACK_SERVER_NAME).expect("the fallback server name is valid"));
        match TlsConnector::from(configure()).connect(name, tcp).await {
            Ok(tls) => ClientStream::new(tls, true).wait_until_accepted().await,
            Err(error) => Err(Problem::from_io_error(&error).map_or(error, io::Error::other)),
        }
    }
}

impl Service<Uri> for Connector {
    type Response = TokioIo<ClientStream>;
    type Error = io::Error;
    type Future = Pin<Box<dyn Future<Output = io::Result<TokioIo<ClientStream>>> + Send>>;

    fn poll_ready(&mut self, _cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, uri: Uri) -> Self::Future {
        let connector = self.clone();
        Box::pin(
            async move { connector.connect(host_of(&uri), uri.port_u16().unwrap_or_default()).await.map(TokioIo::new) },
        )
    }
}

/// Returns the host of a URI, without the brackets of an IPv6 address.
pub(crate) fn host_of(uri: &Uri) -> &str {
    uri.host().unwrap_or_default().trim_matches(['[', ']'])
}
