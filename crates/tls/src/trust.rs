//! TLS settings for client programs: which CAs to trust, and an optional client certificate.

use std::path::Path;
use std::sync::Arc;

use rustls::ClientConfig;

use crate::material::{Signer, client_config};
use crate::verify::ExpectedServer;
use crate::{Chain, Fingerprint, MaterialError, read_certificates};

/// How a client program verifies that a server belongs to its cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Trust {
    /// No TLS. The program only connects to the local machine.
    #[default]
    Loopback,
    /// Trusts the CA with this fingerprint. Nodes include the CA's certificate in their chain.
    Fingerprint(Fingerprint),
    /// Trusts these CA certificates.
    Authorities(Chain),
}

impl Trust {
    /// Trusts the CAs in the given PEM file.
    pub fn from_file(path: &Path) -> Result<Self, MaterialError> {
        read_certificates(path).map(Self::Authorities)
    }

    /// Returns whether `self` and `other` refer to the same cluster, meaning that they have a CA in common. The CA may
    /// be given as a fingerprint or as a certificate.
    pub fn agrees_with(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Fingerprint(named), Self::Authorities(known))
            | (Self::Authorities(known), Self::Fingerprint(named)) => {
                known.iter().any(|authority| Fingerprint::of(authority) == *named)
            }
            (Self::Authorities(ours), Self::Authorities(theirs)) => {
                ours.iter().any(|authority| theirs.contains(authority))
            }
            _ => self == other,
        }
    }

    /// Returns whether connections use TLS, which is required for connecting to other machines.
    pub fn is_secure(&self) -> bool {
        *self != Self::Loopback
    }
}

/// A client program's TLS configuration: the CAs that it trusts, and its client certificate, if any.
#[derive(Clone, Debug)]
pub struct ProgramTls {
    config: Arc<ClientConfig>,
}

impl ProgramTls {
    /// Builds the configuration for connecting to nodes. `identity` is an optional operator certificate. Returns `None`
    /// for [`Trust::Loopback`].
    pub fn new(trust: &Trust, identity: Option<&OwnCertificate>) -> Option<Self> {
        let signer = identity.map(|identity| identity.0.clone());
        trust.is_secure().then(|| Self { config: client_config(ExpectedServer::AnyNode(trust.clone()), signer) })
    }

    /// Builds a configuration that only accepts tutors as servers. Returns `None` for [`Trust::Loopback`].
    pub fn for_tutors(trust: &Trust) -> Option<Self> {
        trust.is_secure().then(|| Self { config: client_config(ExpectedServer::AnyTutor(trust.clone()), None) })
    }

    /// Returns the rustls configuration to connect with.
    pub fn config(&self) -> Arc<ClientConfig> {
        self.config.clone()
    }
}

/// An operator's client certificate and private key. The `Debug` output omits the key.
#[derive(Clone, Debug)]
pub struct OwnCertificate(Signer);

impl OwnCertificate {
    /// Loads the certificate and key from PEM files, without checking the validity period.
    pub fn load(certificate: &Path, key: &Path) -> Result<Self, MaterialError> {
        Signer::load(certificate, key).map(Self)
    }

    /// Loads the certificate and key, and fails if the certificate is not currently valid. Nodes would reject such a
    /// certificate anyway, but they wouldn't tell the user why.
    pub fn load_valid(certificate: &Path, key: &Path) -> Result<Self, MaterialError> {
        let own = Self::load(certificate, key)?;
        let refused = |reason| MaterialError::Unacceptable { path: certificate.to_owned(), reason };
        own.0.check().map_err(refused)?;
        Ok(own)
    }
}
