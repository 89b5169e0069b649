//! The reasons for rejecting a certificate.

use rustls::CertificateError;

use crate::certificate::format_timestamp;
use crate::{Fingerprint, Name};

/// The reason why a peer's certificate was rejected. Each message is worded to follow the prefix “its certificate is
/// not accepted:”.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Untrusted {
    /// The certificate can't be parsed.
    #[error("it is damaged")]
    Unreadable,
    /// The certificate has expired.
    #[error("it expired on {}", format_timestamp(*not_after))]
    Expired {
        /// The expiry time, in Unix seconds.
        not_after: i64,
    },
    /// The certificate is not valid yet.
    #[error("it is not valid before {}; compare the clocks of both machines", format_timestamp(*not_before))]
    NotYetValid {
        /// The start of the validity period, in Unix seconds.
        not_before: i64,
    },
    /// The certificate was not signed by a trusted CA.
    #[error("no trusted certificate authority signed it")]
    UnknownAuthority,
    /// The peer's chain doesn't contain the CA with the pinned fingerprint.
    #[error(
        "the address names the certificate authority {expected}, but this one {}; ask the operator for the server's \
         address",
        shown(found)
    )]
    FingerprintMismatch {
        /// The fingerprint given in the server's address.
        expected: Fingerprint,
        /// The fingerprints of the root CAs in the peer's chain.
        found: Vec<Fingerprint>,
    },
    /// The certificate doesn't have exactly one valid `lectern://` name.
    #[error("it has no name of a node, an operator, a tutor or a collector")]
    Unnamed,
    /// A node certificate is required, but the peer presented another kind.
    #[error("it belongs to {}, but only a node's is accepted here", found.describe())]
    NotANode {
        /// The name in the certificate.
        found: Name,
    },
    /// A tutor certificate is required, but the peer presented another kind.
    #[error("it belongs to {}, but only a tutor's is accepted here", found.describe())]
    NotATutor {
        /// The name in the certificate.
        found: Name,
    },
    /// The certificate doesn't belong to the node that we dialled.
    #[error("it belongs to {}, but node {expected} was called", found.describe())]
    WrongNode {
        /// The name in the certificate.
        found: Name,
        /// The number of the node we dialled.
        expected: u64,
    },
    /// The certificate belongs to a different cluster.
    #[error("it belongs to {} of another cluster, {}", found.describe(), found.cluster())]
    WrongCluster {
        /// The name in the certificate.
        found: Name,
    },
    /// The certificate's extended key usage doesn't allow this role (client or server).
    #[error("it is for another use")]
    WrongUsage,
    /// Any other verification failure.
    #[error("{0}")]
    Other(String),
}

impl Untrusted {
    /// All values that [`Untrusted::label`] can return.
    pub const LABELS: [&'static str; 10] = [
        "damaged",
        "expired",
        "not_yet_valid",
        "unknown_authority",
        "unnamed",
        "not_a_node",
        "not_a_tutor",
        "other_node",
        "other_cluster",
        "other_use",
    ];

    /// Returns the metrics label for this reason.
    pub fn label(&self) -> &'static str {
        match self {
            Self::Unreadable | Self::Other(_) => "damaged",
            Self::Expired { .. } => "expired",
            Self::NotYetValid { .. } => "not_yet_valid",
            Self::UnknownAuthority | Self::FingerprintMismatch { .. } => "unknown_authority",
            Self::Unnamed => "unnamed",
            Self::NotANode { .. } => "not_a_node",
            Self::NotATutor { .. } => "not_a_tutor",
            Self::WrongNode { .. } => "other_node",
            Self::WrongCluster { .. } => "other_cluster",
            Self::WrongUsage => "other_use",
        }
    }
}

/// Describes the CAs that a peer presented, for the `FingerprintMismatch` message.
fn shown(found: &[Fingerprint]) -> String {
    let list: Vec<String> = found.iter().map(ToString::to_string).collect();
    if list.is_empty() { "shows none".into() } else { format!("shows {}", list.join(", ")) }
}

impl From<Untrusted> for rustls::Error {
    /// Wraps the rejection reason in a rustls error, so that local code can recover the reason by downcasting. The peer
    /// only learns that its certificate was rejected.
    fn from(untrusted: Untrusted) -> Self {
        Self::InvalidCertificate(CertificateError::Other(rustls::OtherError(std::sync::Arc::new(untrusted))))
    }
}
