//! Loads a node's TLS material: its certificate, its private key and the CAs that it trusts.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustls::client::{ResolvesClientCert, Resumption};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{PrivateKeyDer, UnixTime};
use rustls::server::{ClientHello, NoServerSessionStorage, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use rustls::version::TLS13;
use rustls::{ClientConfig, ServerConfig, SignatureScheme};

use crate::certificate::{Validity, describe_pem_error};
use crate::verify::{ClientVerifier, ExpectedServer, Role, ServerVerifier, verify_chain};
use crate::{ALPN, CertificateDer, Chain, Fingerprint, Name, Untrusted, provider, read_certificates};

/// The paths of the PEM files that hold the TLS material.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Paths {
    /// The certificate, followed by its chain up to the CA.
    pub certificate: PathBuf,
    /// The certificate's private key.
    pub key: PathBuf,
    /// The trusted CAs. During a CA rotation, this includes both the old and the new CA.
    pub authorities: Vec<PathBuf>,
}

/// An error loading TLS material. The message names the file, the cause and, where possible, the fix.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MaterialError {
    /// A file is unreadable or has the wrong contents.
    #[error("{} cannot be used: {problem}", path.display())]
    File {
        /// The file's path.
        path: PathBuf,
        /// A description of the problem.
        problem: String,
    },
    /// The private key doesn't match the certificate.
    #[error(
        "the key in {} does not belong to the certificate in {}; use a certificate and a key that were created \
         together",
        key.display(), certificate.display()
    )]
    KeyMismatch {
        /// The path of the key file.
        key: PathBuf,
        /// The path of the certificate file.
        certificate: PathBuf,
    },
    /// Peers would reject the certificate.
    #[error("no one would accept the certificate in {}: {reason}; create another with `lectern-server certs`", path.display())]
    Unacceptable {
        /// The path of the certificate file.
        path: PathBuf,
        /// The reason why peers would reject the certificate.
        reason: Untrusted,
    },
    /// The certificate was issued for a different identity.
    #[error("the certificate in {} is for {}, but this is {own}; create one with `lectern-server certs node`", path.display(), found.describe())]
    WrongName {
        /// The path of the certificate file.
        path: PathBuf,
        /// The name in the certificate.
        found: Name,
        /// The expected name.
        own: String,
    },
}

/// Selects which clients a listener accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Accepts {
    /// Any client. A client certificate is optional. If the client presents one, the certificate must belong to this
    /// cluster.
    Everybody,
    /// Only clients that present a node certificate from this cluster.
    Nodes,
    /// Metrics collectors, which use HTTP/1.1. They must present a certificate from this cluster. Any kind of
    /// certificate is accepted.
    Collectors,
}

impl Accepts {
    /// Returns the ALPN protocol that the listener offers.
    fn protocol(self) -> &'static [u8] {
        match self {
            Self::Everybody | Self::Nodes => ALPN,
            Self::Collectors => b"http/1.1",
        }
    }
}

/// A certificate chain and its private key. The `Debug` output omits the key.
#[derive(Clone)]
pub(crate) struct Signer(Arc<CertifiedKey>);

impl Signer {
    pub(crate) fn load(certificate: &Path, key: &Path) -> Result<Self, MaterialError> {
        let chain = read_certificates(certificate)?;
        let unusable = |problem: String| MaterialError::File { path: key.to_owned(), problem };
        let secret = PrivateKeyDer::from_pem_file(key).map_err(|error| unusable(describe_pem_error(&error)))?;
        let signing = provider().key_provider.load_private_key(secret);
        let signing = signing.map_err(|_| unusable("it contains no key of a known kind".into()))?;
        let certified = CertifiedKey::new(chain, signing);
        certified
            .keys_match()
            .map_err(|_| MaterialError::KeyMismatch { key: key.to_owned(), certificate: certificate.to_owned() })?;
        Ok(Self(Arc::new(certified)))
    }

    /// Returns an error if the certificate has expired or is not valid yet.
    pub(crate) fn check(&self) -> Result<(), Untrusted> {
        Validity::of(&self.0.cert[0])?.check(now())
    }
}

impl fmt::Debug for Signer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Signer")
    }
}

impl ResolvesServerCert for Signer {
    fn resolve(&self, _hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.0.clone())
    }
}

impl ResolvesClientCert for Signer {
    fn resolve(&self, _hints: &[&[u8]], _schemes: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        Some(self.0.clone())
    }

    fn has_certs(&self) -> bool {
        true
    }
}

/// The validated TLS material of a node or tutor: its certificate, its private key and the trusted CAs.
#[derive(Clone, Debug)]
pub struct Material {
    signer: Signer,
    authorities: Chain,
    name: Name,
    expiries: Vec<(PathBuf, i64)>,
}

impl Material {
    /// Loads a node's TLS material.
    ///
    /// Fails if other nodes would reject the certificate. To be accepted, the certificate must be a currently valid
    /// node certificate, be signed by a trusted CA, and match the private key.
    pub fn load(paths: &Paths) -> Result<Self, MaterialError> {
        let material = Self::read(paths)?;
        match material.name {
            Name::Node { .. } => Ok(material),
            _ => Err(unacceptable(paths, Untrusted::NotANode { found: material.name })),
        }
    }

    /// Loads and validates a tutor's TLS material. A tutor certificate lets its holder serve client programs, but not
    /// act as a node.
    pub fn load_tutor(paths: &Paths) -> Result<Self, MaterialError> {
        let material = Self::read(paths)?;
        match material.name {
            Name::Tutor { .. } => Ok(material),
            _ => Err(unacceptable(paths, Untrusted::NotATutor { found: material.name })),
        }
    }

    fn read(paths: &Paths) -> Result<Self, MaterialError> {
        let signer = Signer::load(&paths.certificate, &paths.key)?;
        let mut authorities = Chain::new();
        let mut expiries = Vec::new();
        for path in &paths.authorities {
            let found = read_certificates(path)?;
            expiries.push((path.clone(), earliest_expiry(&found, path)?));
            authorities.extend(found);
        }
        let (certificate, intermediates) =
            signer.0.cert.split_first().expect("a loaded certificate chain is not empty");
        let name = verify_chain(certificate, intermediates, &authorities, Role::Server, UnixTime::now());
        let name = name.map_err(|reason| unacceptable(paths, reason))?;
        expiries.insert(0, (paths.certificate.clone(), earliest_expiry(&signer.0.cert[..1], &paths.certificate)?));
        Ok(Self { signer, authorities, name, expiries })
    }

    /// Returns the identity that the certificate was issued for.
    pub fn name(&self) -> &Name {
        &self.name
    }

    /// Returns the fingerprint that clients and joining nodes should use to recognise the cluster.
    ///
    /// Prefers the oldest CA in the certificate chain that is still trusted and valid. Nodes that haven't renewed their
    /// certificates yet also present that CA, so its fingerprint works for them too.
    pub fn authority(&self) -> Option<Fingerprint> {
        let now = now();
        let is_valid = |ca: &CertificateDer<'_>| Validity::of(ca).and_then(|validity| validity.check(now)).is_ok();
        let issuers = &self.signer.0.cert[1..];
        let trusted = issuers.iter().rev().find(|ca| self.authorities.contains(ca) && is_valid(ca));
        trusted.or(issuers.last()).or(self.authorities.first()).map(Fingerprint::of)
    }

    /// Returns each certificate file with its expiry time in Unix seconds. The node's own certificate comes first, then
    /// the CA files. For a file with several CAs, the earliest expiry is used.
    pub fn expiries(&self) -> &[(PathBuf, i64)] {
        &self.expiries
    }

    /// Builds the TLS configuration for a listener.
    pub fn server_config(&self, accepts: Accepts) -> Arc<ServerConfig> {
        let verifier = ClientVerifier::new(accepts, self.authorities.clone(), self.name.cluster().to_owned());
        let mut config = ServerConfig::builder_with_provider(provider())
            .with_protocol_versions(&[&TLS13])
            .expect("ring supports TLS 1.3")
            .with_client_cert_verifier(verifier)
            .with_cert_resolver(Arc::new(self.signer.clone()));
        config.alpn_protocols = vec![accepts.protocol().to_vec()];
        // A resumed connection would not verify the caller's certificate again.
        config.session_storage = Arc::new(NoServerSessionStorage {});
        config.send_tls13_tickets = 0;
        Arc::new(config)
    }

    /// Builds the TLS configuration for connecting to the given node in this cluster.
    pub fn client_config(&self, node: u64) -> Arc<ClientConfig> {
        let cluster = self.name.cluster().to_owned();
        let expected = ExpectedServer::Node { authorities: self.authorities.clone(), cluster, node };
        client_config(expected, Some(self.signer.clone()))
    }
}

fn unacceptable(paths: &Paths, reason: Untrusted) -> MaterialError {
    MaterialError::Unacceptable { path: paths.certificate.clone(), reason }
}

pub(crate) fn client_config(expected: ExpectedServer, signer: Option<Signer>) -> Arc<ClientConfig> {
    let builder = ClientConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&TLS13])
        .expect("ring supports TLS 1.3")
        .dangerous()
        .with_custom_certificate_verifier(ServerVerifier::new(expected));
    let mut config = match signer {
        Some(signer) => builder.with_client_cert_resolver(Arc::new(signer)),
        None => builder.with_no_client_auth(),
    };
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.resumption = Resumption::disabled();
    Arc::new(config)
}

/// Returns the current time in Unix seconds.
fn now() -> i64 {
    i64::try_from(UnixTime::now().as_secs()).unwrap_or(i64::MAX)
}

fn earliest_expiry(certificates: &[CertificateDer<'_>], path: &Path) -> Result<i64, MaterialError> {
    let damaged = |reason: Untrusted| MaterialError::File { path: path.to_owned(), problem: reason.to_string() };
    let validities = certificates.iter().map(Validity::of).collect::<Result<Vec<_>, _>>().map_err(damaged)?;
    Ok(validities.iter().map(|validity| validity.not_after).min().unwrap_or(i64::MAX))
}
