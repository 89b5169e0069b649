//! The identities stored in certificates as `lectern://` URIs.

use std::fmt;

use rustls::pki_types::CertificateDer;
use webpki::EndEntityCert;

use crate::Untrusted;

const SCHEME: &str = "lectern://";
/// The maximum length of an operator, tutor or collector name. Names must fit in file names and log lines.
pub const MAX_NAME_LEN: usize = 40;

/// The identity that a certificate was issued for.
///
/// ```
/// use lectern_tls::Name;
/// let name: Name = "lectern://01K9/node/3".parse()?;
/// assert_eq!(name, Name::Node { cluster: "01K9".into(), node: 3 });
/// assert_eq!(name.to_string(), "lectern://01K9/node/3");
/// # Ok::<(), lectern_tls::Untrusted>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Name {
    /// A node of a cluster.
    Node {
        /// The cluster's id.
        cluster: String,
        /// The node's number.
        node: u64,
    },
    /// An operator of a cluster.
    Operator {
        /// The cluster's id.
        cluster: String,
        /// The operator's name.
        name: String,
    },
    /// A tutor of a cluster.
    Tutor {
        /// The cluster's id.
        cluster: String,
        /// The tutor's name.
        name: String,
    },
    /// A metrics collector, such as Prometheus.
    Collector {
        /// The cluster's id.
        cluster: String,
        /// The collector's name.
        name: String,
    },
}

impl Name {
    /// Returns the id of the cluster that this identity belongs to.
    pub fn cluster(&self) -> &str {
        match self {
            Self::Node { cluster, .. }
            | Self::Operator { cluster, .. }
            | Self::Tutor { cluster, .. }
            | Self::Collector { cluster, .. } => cluster,
        }
    }

    /// Describes the identity for messages, such as `node 3`, `operator ada` or `collector prometheus`.
    pub fn describe(&self) -> String {
        match self {
            Self::Node { node, .. } => format!("node {node}"),
            Self::Operator { name, .. } => format!("operator {name}"),
            Self::Tutor { name, .. } => format!("tutor {name}"),
            Self::Collector { name, .. } => format!("collector {name}"),
        }
    }

    /// Reads the name from a certificate. Fails unless the certificate has exactly one `lectern://` URI.
    pub fn of(certificate: &CertificateDer<'_>) -> Result<Self, Untrusted> {
        let parsed = EndEntityCert::try_from(certificate).map_err(|_| Untrusted::Unreadable)?;
        let mut uris = parsed.valid_uri_names().filter(|uri| uri.starts_with(SCHEME));
        match (uris.next(), uris.next()) {
            (Some(uri), None) => uri.parse(),
            _ => Err(Untrusted::Unnamed),
        }
    }
}

impl std::str::FromStr for Name {
    type Err = Untrusted;

    fn from_str(uri: &str) -> Result<Self, Untrusted> {
        let mut parts = uri.strip_prefix(SCHEME).ok_or(Untrusted::Unnamed)?.split('/');
        let (Some(cluster), Some(kind), Some(who), None) = (parts.next(), parts.next(), parts.next(), parts.next())
        else {
            return Err(Untrusted::Unnamed);
        };
        if !is_valid_cluster_id(cluster) {
            return Err(Untrusted::Unnamed);
        }
        let cluster = cluster.to_owned();
        match kind {
            // Accept only the canonical form (no sign or leading zero), so that each node has exactly one name.
            "node" => match who.parse::<u64>() {
                Ok(node) if node > 0 && who == node.to_string() => Ok(Self::Node { cluster, node }),
                _ => Err(Untrusted::Unnamed),
            },
            "operator" if is_operator_name(who) => Ok(Self::Operator { cluster, name: who.to_owned() }),
            "tutor" if is_operator_name(who) => Ok(Self::Tutor { cluster, name: who.to_owned() }),
            "collector" if is_operator_name(who) => Ok(Self::Collector { cluster, name: who.to_owned() }),
            _ => Err(Untrusted::Unnamed),
        }
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Node { cluster, node } => write!(f, "{SCHEME}{cluster}/node/{node}"),
            Self::Operator { cluster, name } => write!(f, "{SCHEME}{cluster}/operator/{name}"),
            Self::Tutor { cluster, name } => write!(f, "{SCHEME}{cluster}/tutor/{name}"),
            Self::Collector { cluster, name } => write!(f, "{SCHEME}{cluster}/collector/{name}"),
        }
    }
}

/// Returns whether `name` is valid for an operator, tutor or collector. A name has at most 40 characters, starts with a
/// letter or digit, and contains only ASCII letters, digits, `-`, `_` and `.`.
pub fn is_operator_name(name: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
    name.len() <= MAX_NAME_LEN
        && name.bytes().all(is_allowed)
        && name.bytes().next().is_some_and(|first| first.is_ascii_alphanumeric())
}

fn is_valid_cluster_id(id: &str) -> bool {
    (1..=64).contains(&id.len()) && id.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn name_round_trips_through_string() {
        let node = Name::Node { cluster: "01K9".into(), node: 12 };
        let operator = Name::Operator { cluster: "01K9".into(), name: "ada.l-2".into() };
        let tutor = Name::Tutor { cluster: "01K9".into(), name: "owl".into() };
        let collector = Name::Collector { cluster: "01K9".into(), name: "prometheus".into() };
        for name in [node, operator, tutor, collector] {
            assert_eq!(name.to_string().parse::<Name>().unwrap(), name);
        }
    }

    #[test]
    fn rejects_malformed_names() {
        for text in [
            "",
            "https://01K9/node/1",
            "lectern://01K9",
            "lectern://01K9/node",
            "lectern://01K9/node/0",
            "lectern://01K9/node/01",
            "lectern://01K9/node/+1",
            "lectern://01K9/node/1/",
            "lectern:///node/1",
            "lectern://01 K9/node/1",
            "lectern://01K9/client/1",
            "lectern://01K9/operator/",
            "lectern://01K9/operator/.a",
            "lectern://01K9/operator/a b",
            "lectern://01K9/operator/a\nb",
        ] {
            assert_eq!(text.parse::<Name>(), Err(Untrusted::Unnamed), "{text:?}");
        }
        assert!(!is_operator_name(&"a".repeat(41)));
    }
}
