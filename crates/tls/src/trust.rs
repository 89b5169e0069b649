//! TLS settings for client programs: which CAs to trust, and an optional client certificate.

use std::path::Path;
use std::sync::Arc;

use rustls::ClientConfig;

use crate::material::{Signer, client_config};
use crate::verify::ExpectedServer;
use crate::{Chain, Connector, Fingerprint, MaterialError, read_certificates};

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

    /// Builds the configuration for connecting to nodes. `identity` is an optional operator certificate. Returns `None`
    /// for [`Trust::Loopback`].
    pub fn node_config(&self, identity: Option<&OwnCertificate>) -> Option<Arc<ClientConfig>> {
        let signer = identity.map(|identity| identity.0.clone());
        self.is_secure().then(|| client_config(ExpectedServer::AnyNode(self.clone()), signer))
    }

    /// Returns a connector to nodes, which uses TLS unless this is [`Trust::Loopback`].
    pub fn node_connector(&self, identity: Option<&OwnCertificate>) -> Connector {
        self.node_config(identity).map_or_else(Connector::plaintext, |config| Connector::tls(move || config.clone()))
    }

    /// Returns a connector that only accepts tutors as servers, or `None` for [`Trust::Loopback`].
    pub fn tutor_connector(&self) -> Option<Connector> {
        let config = self.is_secure().then(|| client_config(ExpectedServer::AnyTutor(self.clone()), None))?;
        Some(Connector::tls(move || config.clone()))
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
