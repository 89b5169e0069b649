//! The connector for tonic channels, with optional TLS. The TLS configuration is fetched anew for each connection.

use std::fmt;
use std::future::Future;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use http::Uri;
use hyper_util::rt::TokioIo;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tower::Service;

use crate::{ClientStream, Problem};

/// The TLS server name sent when the host is not a valid server name. Servers ignore it.
const FALLBACK_SERVER_NAME: &str = "node.lectern.invalid";

type ConfigProvider = Arc<dyn Fn() -> Arc<ClientConfig> + Send + Sync>;

/// Opens a connection to the host and port of a URI.
#[derive(Clone)]
pub struct Connector {
    configure: Option<ConfigProvider>,
}

impl fmt::Debug for Connector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Connector").field("tls", &self.configure.is_some()).finish()
    }
}

impl Connector {
    /// Creates a connector that doesn't use TLS.
    pub fn plaintext() -> Self {
        Self { configure: None }
    }

    /// Creates a TLS connector. It calls `configure` for each connection, so renewed certificates take effect
    /// immediately.
    pub fn tls(configure: impl Fn() -> Arc<ClientConfig> + Send + Sync + 'static) -> Self {
        Self { configure: Some(Arc::new(configure)) }
    }

    /// Connects to a server. With TLS, this also waits for the server's first bytes, which confirm that the server
    /// accepted the client.
    pub async fn connect(&self, host: &str, port: u16) -> io::Result<ClientStream> {
        let tcp = TcpStream::connect((host, port)).await?;
        tcp.set_nodelay(true)?;
        let Some(configure) = &self.configure else { return Ok(ClientStream::new(tcp, false)) };
        let name = ServerName::try_from(host.to_owned())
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
        Box::pin(async move {
            let host = uri.host().unwrap_or_default().trim_start_matches('[').trim_end_matches(']');
            connector.connect(host, uri.port_u16().unwrap_or_default()).await.map(TokioIo::new)
        })
    }
}
