//! Sends one HTTP request, and waits for the whole response.

use std::pin::Pin;
use std::time::Duration;

use lectern_tls::{NoAuthority, certificate_error, root_cause, web_client};
use reqwest::Client;

use crate::lti::{Address, Certificates, Error};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// Moodle rescales a whole column within one request.
const REQUEST_TIMEOUT: Duration = Duration::from_mins(2);
/// A column of 10,000 students with long comments fits.
const MAX_BODY_BYTES: usize = 64 << 20;

/// A request with its whole body.
pub type Request = http::Request<String>;
/// A response with its whole body.
pub type Response = http::Response<Vec<u8>>;
/// A response that is on its way.
pub type Reply<'a> = Pin<Box<dyn Future<Output = Result<Response, Error>> + 'a>>;

/// The way to a Moodle site.
pub trait Transport: Send + Sync {
    /// Sends a request once.
    fn send(&self, request: Request) -> Reply<'_>;
}

/// Reaches a site over the network, through the proxy in `HTTPS_PROXY` if there is one.
pub struct Network {
    client: Client,
    host: String,
}

impl Network {
    /// Trusts `certificates`, or else the system's CAs.
    pub fn new(address: &Address, certificates: Option<&Certificates>) -> Result<Self, Error> {
        let host = address.host().to_owned();
        let bundle = certificates.map(|Certificates(bundle)| bundle.clone());
        let builder = web_client(&address.token(), bundle).map_err(|error| match error {
            NoAuthority::InBundle => Error::NoCertificate,
            NoAuthority::InSystem => Error::Untrusted { host: host.clone(), cause: error.to_string() },
        })?;

        let client = builder
            .user_agent(concat!("lectern/", env!("CARGO_PKG_VERSION")))
            .connect_timeout(CONNECT_TIMEOUT)
            .timeout(REQUEST_TIMEOUT)
            .build();
        Ok(Self { client: client.map_err(|error| explain(&host, &error))?, host })
    }

    async fn exchange(&self, request: Request) -> Result<Response, Error> {
        let failed = |error: reqwest::Error| explain(&self.host, &error);
        let mut reply = self.client.execute(request.try_into().map_err(failed)?).await.map_err(failed)?;

        let mut response = Response::default();
        *response.status_mut() = reply.status();
        *response.headers_mut() = reply.headers().clone();
        while let Some(chunk) = reply.chunk().await.map_err(failed)? {
            if response.body().len() + chunk.len() > MAX_BODY_BYTES {
                return Err(Error::Malformed("it is too long".into()));
            }
            response.body_mut().extend_from_slice(&chunk);
        }
        Ok(response)
    }
}

impl Transport for Network {
    fn send(&self, request: Request) -> Reply<'_> {
        Box::pin(self.exchange(request))
    }
}

fn explain(host: &str, error: &reqwest::Error) -> Error {
    let host = host.to_owned();
    if let Some(problem) = certificate_error(error) {
        return Error::Untrusted { host, cause: problem.to_string() };
    }

    let cause = if error.is_timeout() { "timed out".into() } else { root_cause(error).to_string() };
    if error.is_connect() || error.is_builder() {
        Error::Unreachable { host, cause }
    } else {
        Error::NoReply { host, cause }
    }
}

#[cfg(test)]
mod tests {
    use std::io::{Read as _, Write as _};
    use std::net::TcpListener;
    use std::sync::Arc;

    use rustls::pki_types::PrivatePkcs8KeyDer;
    use rustls::{ServerConfig, ServerConnection, Stream};

    use super::*;

    /// Starts a server with a certificate that no public CA has signed. Returns its origin and that certificate.
    fn campus_server() -> (String, Certificates) {
        let key = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
        let certificate = key.cert.der().clone();
        let private = PrivatePkcs8KeyDer::from(key.signing_key.serialize_der());
        let config = ServerConfig::builder_with_provider(lectern_tls::provider());
        let config = config.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
        let config = Arc::new(config.with_single_cert(vec![certificate.clone()], private.into()).unwrap());

        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let origin = format!("https://{}", listener.local_addr().unwrap());
        std::thread::spawn(move || {
            for mut socket in listener.incoming().flatten() {
                let mut connection = ServerConnection::new(Arc::clone(&config)).unwrap();
                let mut stream = Stream::new(&mut connection, &mut socket);
                if stream.read(&mut [0; 4096]).is_ok() {
                    stream.write_all(b"HTTP/1.0 200 OK\r\ncontent-length: 2\r\n\r\nhi").unwrap();
                }
            }
        });
        (origin, Certificates(vec![certificate]))
    }

    #[tokio::test]
    async fn trusts_a_campus_only_by_its_certificate() {
        let (origin, own) = campus_server();
        let (_, other) = campus_server();
        let address = format!("{origin}/mod/lti/coursetooledit.php?course=2&typeid=1").parse().unwrap();
        let get = async |certificates| {
            let request = http::Request::get(&origin).body(String::new()).unwrap();
            Network::new(&address, certificates).unwrap().exchange(request).await
        };

        assert_eq!(get(Some(&own)).await.unwrap().body(), b"hi");
        assert!(matches!(get(None).await, Err(Error::Untrusted { .. })));
        assert!(matches!(get(Some(&other)).await, Err(Error::Untrusted { .. })));
    }
}
