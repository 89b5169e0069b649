//! TLS for Lectern: the identities in certificates, the trusted certificate authorities (CAs), and connections that
//! verify both.
//!
//! Start with `Name` for identities, `Material` for a node's certificate and key, and `Trust` and `Connector` for
//! clients. [`web_client`] reaches servers outside the cluster.
//!
//! Each cluster has its own CA. It signs four kinds of certificates, distinguished by a URI in the subject alternative
//! names:
//!
//! | URI | holder | allows |
//! |---|---|---|
//! | `lectern://CLUSTER/node/N` | node N | serving clients, and connecting to other nodes as node N |
//! | `lectern://CLUSTER/operator/NAME` | an operator | calling the cluster's services as that operator |
//! | `lectern://CLUSTER/tutor/NAME` | a tutor | only serving the clients that the cluster refers to it |
//! | `lectern://CLUSTER/collector/NAME` | a metrics collector, such as Prometheus | only reading metrics |
//!
//! | verifier | requires from the other side |
//! |---|---|
//! | a client calling a node | a chain to the configured CA (a fingerprint or a file), and a node name |
//! | a client calling a tutor | a chain to the configured CA, and a tutor name |
//! | a node dialing node N | a chain to one of its own CAs, and the exact name of node N in its cluster |
//! | a node's peer listener | a valid chain, and a node name in its cluster that matches the peer's `Hello` |
//! | a node's client listener | either no certificate, or a valid chain and a name in its cluster |
//! | a node or tutor serving metrics to other machines | a valid chain and a name in its cluster |
//!
//! Host names are not verified. A CA only signs certificates for one cluster, and the name in a node's certificate
//! identifies the node better than an address does. Ignoring host names also lets clients reach a node through a
//! tunnel, or after the node has moved. Certificates still include host names for third-party clients.
//!
//! Invariants:
//! * Connections to a cluster use only TLS 1.3, the ring provider, and ALPN `h2` (`http/1.1` for metrics).
//! * Session resumption is disabled, so every connection is verified.
//! * A certificate with two Lectern names is treated as having no name.
//! * Private keys never appear in messages or `Debug` output.

mod bundle;
mod certificate;
pub mod certs;
mod connector;
mod fingerprint;
mod material;
mod name;
mod proxy;
mod race;
mod resolver;
mod stream;
mod trust;
mod untrusted;
mod verify;
mod web;

pub use certificate::{CertificateDer, Chain, Validity, lacks_host, read_certificates};
pub use connector::Connector;
pub use fingerprint::Fingerprint;
pub use material::{Accepts, Material, MaterialError, Paths};
pub use name::{MAX_NAME_LEN, Name, is_operator_name};
pub use rustls::{ClientConfig, ServerConfig};
pub use stream::{ClientStream, Io, Problem};
pub use trust::{OwnCertificate, Trust};
pub use untrusted::Untrusted;
pub use web::{NoAuthority, certificate_error, is_loopback, root_cause, web_client, web_client_config};

use std::sync::Arc;

use rustls::crypto::CryptoProvider;

/// The ALPN identifier of HTTP/2, which runs inside the TLS connection.
pub(crate) const ALPN: &[u8] = b"h2";

/// Returns the cryptography provider for all TLS connections.
#[expect(deprecated, reason = "ring has no post-quantum key exchange; see docs/decisions/0010-tls.md")]
pub fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}
