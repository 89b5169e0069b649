//! Certificate chain verification, for both clients and servers.

use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, TrustAnchor, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{DigitallySignedStruct, DistinguishedName, PeerIncompatible, SignatureScheme};
use webpki::{EndEntityCert, KeyUsage, anchor_from_trusted_cert};

use crate::certificate::Validity;
use crate::{Accepts, Chain, Fingerprint, Name, Trust, Untrusted};

/// The role in which a certificate is presented.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// The certificate's holder accepts the connection.
    Server,
    /// The certificate's holder opens the connection.
    Client,
}

/// Verifies a certificate and returns its name. Checks the validity period, the key usage, and the signatures up to one
/// of `authorities`.
pub(crate) fn verify_chain(
    certificate: &CertificateDer<'_>,
    intermediates: &[CertificateDer<'_>],
    authorities: &[CertificateDer<'_>],
    usage: Role,
    now: UnixTime,
) -> Result<Name, Untrusted> {
    let now_seconds = i64::try_from(now.as_secs()).unwrap_or(i64::MAX);
    // Check the validity period before the chain, so that the error includes the date.
    Validity::of(certificate)?.check(now_seconds)?;
    let parsed = EndEntityCert::try_from(certificate).map_err(|_| Untrusted::Unreadable)?;
    // webpki doesn't check whether a trust anchor has expired, so skip CAs that are not currently valid.
    let is_valid = |authority: &&CertificateDer<'_>| {
        Validity::of(authority).and_then(|validity| validity.check(now_seconds)).is_ok()
    };
    let anchors: Vec<TrustAnchor<'_>> =
        authorities.iter().filter(is_valid).filter_map(|authority| anchor_from_trusted_cert(authority).ok()).collect();
    let usage = match usage {
        Role::Server => KeyUsage::server_auth(),
        Role::Client => KeyUsage::client_auth(),
    };
    let algorithms = crate::provider().signature_verification_algorithms.all;
    parsed
        .verify_for_usage(algorithms, &anchors, intermediates, now, usage, None, None)
        .map_err(|error| classify_webpki_error(&error))?;
    Name::of(certificate)
}

fn classify_webpki_error(error: &webpki::Error) -> Untrusted {
    match error {
        // An invalid signature means that the certificate's issuer has the same name as a trusted CA, but is a
        // different CA.
        webpki::Error::UnknownIssuer | webpki::Error::InvalidSignatureForPublicKey => Untrusted::UnknownAuthority,
        webpki::Error::CertExpired { .. } => {
            Untrusted::Other("a certificate authority in its chain has expired".into())
        }
        webpki::Error::RequiredEkuNotFoundContext(_) => Untrusted::WrongUsage,
        other => Untrusted::Other(format!("it is not valid: {other}")),
    }
}

/// The identity that a client requires of the server.
#[derive(Debug)]
pub(crate) enum ExpectedServer {
    /// Any node whose certificate was signed by a trusted CA. Used by client programs.
    AnyNode(Trust),
    /// Any tutor whose certificate was signed by a trusted CA. Used when the cluster refers a client program to a
    /// tutor.
    AnyTutor(Trust),
    /// A specific node of a specific cluster. Used for connections between nodes.
    Node {
        /// The trusted CAs.
        authorities: Chain,
        cluster: String,
        /// The node's number.
        node: u64,
    },
}

impl ExpectedServer {
    fn check(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<(), Untrusted> {
        let found = match self {
            Self::AnyNode(Trust::Loopback) | Self::AnyTutor(Trust::Loopback) => {
                return Err(Untrusted::UnknownAuthority);
            }
            Self::AnyNode(Trust::Fingerprint(expected)) | Self::AnyTutor(Trust::Fingerprint(expected)) => {
                let pinned = intermediates.iter().find(|ca| Fingerprint::of(ca) == *expected);
                let pinned = pinned.ok_or_else(|| fingerprint_mismatch(*expected, intermediates))?;
                verify_chain(certificate, intermediates, std::slice::from_ref(pinned), Role::Server, now)?
            }
            Self::AnyNode(Trust::Authorities(authorities))
            | Self::AnyTutor(Trust::Authorities(authorities))
            | Self::Node { authorities, .. } => {
                verify_chain(certificate, intermediates, authorities, Role::Server, now)?
            }
        };
        match (self, &found) {
            (Self::AnyTutor(_), Name::Tutor { .. }) => Ok(()),
            (Self::AnyTutor(_), _) => Err(Untrusted::NotATutor { found }),
            (_, Name::Operator { .. } | Name::Tutor { .. } | Name::Collector { .. }) => {
                Err(Untrusted::NotANode { found })
            }
            (Self::Node { cluster, .. }, found) if found.cluster() != cluster => {
                Err(Untrusted::WrongCluster { found: found.clone() })
            }
            (Self::Node { node: expected, .. }, Name::Node { node, .. }) if node != expected => {
                Err(Untrusted::WrongNode { found, expected: *expected })
            }
            _ => Ok(()),
        }
    }
}

/// Builds the error for a chain that lacks the CA with the `expected` fingerprint. The error lists the chain's
/// self-signed certificates, since one of them may be the CA that the user meant.
fn fingerprint_mismatch(expected: Fingerprint, intermediates: &[CertificateDer<'_>]) -> Untrusted {
    let is_self_signed = |certificate: &&CertificateDer<'_>| {
        EndEntityCert::try_from(*certificate).is_ok_and(|parsed| parsed.issuer() == parsed.subject())
    };
    Untrusted::FingerprintMismatch {
        expected,
        found: intermediates.iter().filter(is_self_signed).map(Fingerprint::of).collect(),
    }
}

#[derive(Debug)]
pub(crate) struct ServerVerifier {
    expected: ExpectedServer,
    provider: Arc<CryptoProvider>,
}

impl ServerVerifier {
    pub(crate) fn new(expected: ExpectedServer) -> Arc<Self> {
        Arc::new(Self { expected, provider: crate::provider() })
    }
}

impl ServerCertVerifier for ServerVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        self.expected.check(end_entity, intermediates, now)?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _message: &[u8],
        _certificate: &CertificateDer<'_>,
        _signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Err(PeerIncompatible::Tls12NotOfferedOrEnabled.into())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(message, certificate, signed, &self.provider.signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}

#[derive(Debug)]
pub(crate) struct ClientVerifier {
    accepts: Accepts,
    authorities: Chain,
    cluster: String,
    provider: Arc<CryptoProvider>,
}

impl ClientVerifier {
    pub(crate) fn new(accepts: Accepts, authorities: Chain, cluster: String) -> Arc<Self> {
        Arc::new(Self { accepts, authorities, cluster, provider: crate::provider() })
    }

    fn check(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<(), Untrusted> {
        let found = verify_chain(certificate, intermediates, &self.authorities, Role::Client, now)?;
        if found.cluster() != self.cluster {
            return Err(Untrusted::WrongCluster { found });
        }
        match (self.accepts, &found) {
            (Accepts::Everybody | Accepts::Collectors, _) | (Accepts::Nodes, Name::Node { .. }) => Ok(()),
            (Accepts::Nodes, _) => Err(Untrusted::NotANode { found }),
        }
    }
}

impl ClientCertVerifier for ClientVerifier {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        // Send no hints about accepted CAs, because a client has only one certificate to choose from.
        &[]
    }

    fn client_auth_mandatory(&self) -> bool {
        self.accepts != Accepts::Everybody
    }

    fn verify_client_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, rustls::Error> {
        self.check(end_entity, intermediates, now)?;
        Ok(ClientCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _message: &[u8],
        _certificate: &CertificateDer<'_>,
        _signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Err(PeerIncompatible::Tls12NotOfferedOrEnabled.into())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(message, certificate, signed, &self.provider.signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}
