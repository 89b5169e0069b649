//! Tunnels connections through the HTTP proxy in `HTTPS_PROXY` or `ALL_PROXY`, except for the hosts in `NO_PROXY`.

use std::io;
use std::net::IpAddr;
use std::sync::LazyLock;

use http::Uri;
use hyper_util::client::legacy::connect::proxy::Tunnel;
use hyper_util::client::proxy::matcher::{Intercept, Matcher};
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;
use tower::{Service as _, service_fn};

use crate::connector::host_of;
use crate::race::connect_tcp;

static SETTINGS: LazyLock<Matcher> = LazyLock::new(Matcher::from_env);

/// The way to one server through a proxy.
pub(crate) struct Proxy {
    intercept: Intercept,
    target: Uri,
}

impl Proxy {
    /// Returns the proxy that the environment names for this server. This machine is never reached through a proxy.
    pub(crate) fn find(host: &str, port: u16) -> Option<Self> {
        Self::find_in(&SETTINGS, host, port)
    }

    fn find_in(settings: &Matcher, host: &str, port: u16) -> Option<Self> {
        if host.eq_ignore_ascii_case("localhost") || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback()) {
            return None;
        }
        let target =
            if host.contains(':') { format!("https://[{host}]:{port}") } else { format!("https://{host}:{port}") };
        let target = target.parse().ok()?;
        let intercept = settings.intercept(&target).filter(|proxy| proxy.uri().scheme_str() == Some("http"))?;
        Some(Self { intercept, target })
    }

    pub(crate) fn host(&self) -> &str {
        host_of(self.intercept.uri())
    }

    /// Opens a tunnel with CONNECT. The proxy looks up the server's name.
    pub(crate) async fn connect(&self) -> io::Result<TcpStream> {
        let tcp = service_fn(|proxy: Uri| async move {
            connect_tcp(host_of(&proxy), proxy.port_u16().unwrap_or(80), None).await.map(TokioIo::new)
        });
        let mut tunnel = Tunnel::new(self.intercept.uri().clone(), tcp);
        if let Some(credentials) = self.intercept.basic_auth() {
            tunnel = tunnel.with_auth(credentials.clone());
        }
        let opened = tunnel.call(self.target.clone()).await;
        opened
            .map(TokioIo::into_inner)
            .map_err(|error| io::Error::other(format!("the proxy {} did not connect ({error})", self.host())))
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

    use super::*;

    #[tokio::test]
    async fn tunnels_with_credentials() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://ada:secret@{}", listener.local_addr().unwrap());
        let settings = Matcher::builder().https(url).no(".campus.test").build_strict().unwrap();
        for direct in ["localhost", "::1", "n1.campus.test"] {
            assert!(Proxy::find_in(&settings, direct, 443).is_none(), "{direct}");
        }
        let proxy = Proxy::find_in(&settings, "n1.test", 443).unwrap();
        for status in ["200 OK", "403 Forbidden"] {
            let serve = async {
                let (mut stream, _) = listener.accept().await.unwrap();
                let mut request = String::new();
                while !request.ends_with("\r\n\r\n") {
                    request.push(stream.read_u8().await.unwrap().into());
                }
                stream.write_all(format!("HTTP/1.1 {status}\r\n\r\n").as_bytes()).await.unwrap();
                request
            };
            let (request, opened) = tokio::join!(serve, proxy.connect());
            assert!(request.starts_with("CONNECT n1.test:443 ") && request.contains("YWRhOnNlY3JldA=="), "{request}");
            assert_eq!(opened.is_ok(), status == "200 OK");
        }
    }
}
