//! Parses node addresses (`HOST:PORT`) and cluster addresses (`lectern://HOST[:PORT][,…][#sha256:FINGERPRINT]`).
//!
//! The client uses TLS if it has the cluster's fingerprint or a CA file. Without TLS, the client only connects to
//! loopback addresses, so that tokens never cross a network in clear text.

use std::fmt;
use std::net::IpAddr;
use std::str::FromStr;

use lectern_tls::{Fingerprint, Trust};

use crate::ClientError;

/// The port used when an address doesn't include one.
pub const DEFAULT_PORT: u16 = 7600;

/// A cluster address, parsed from the form that users type.
///
/// ```
/// let address: lectern_client::ClusterAddress = "lectern://localhost:7401".parse()?;
/// assert_eq!(address.endpoint(), "localhost:7401");
/// # Ok::<(), lectern_client::ClientError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterAddress {
    /// A host name or IP address. IPv6 addresses are stored without brackets.
    pub host: String,
    /// The port for clients.
    pub port: u16,
    /// More nodes, as `HOST:PORT`. They are tried if the first one is down.
    pub others: Vec<String>,
    /// The fingerprint of the cluster's certificate authority.
    pub fingerprint: Option<Fingerprint>,
}

impl ClusterAddress {
    /// Returns `HOST:PORT`.
    pub fn endpoint(&self) -> String {
        host_and_port(&self.host, self.port)
    }

    /// Returns `HOST:PORT` for each node.
    pub fn endpoints(&self) -> Vec<String> {
        std::iter::once(self.endpoint()).chain(self.others.iter().cloned()).collect()
    }

    /// Returns an error if connecting to this address would send a token over the network in clear text.
    pub fn check_secure_transport(&self, trust: &Trust) -> Result<(), ClientError> {
        if trust.is_secure() || is_loopback(&self.host) {
            return Ok(());
        }
        Err(ClientError::usage(format!(
            "{} is another machine, and tokens do not cross a network in clear text; give the server's fingerprint \
             (lectern://HOST:PORT#sha256:…), or --ca with the file of its certificate authority",
            self.endpoint()
        )))
    }
}

impl FromStr for ClusterAddress {
    type Err = ClientError;

    fn from_str(text: &str) -> Result<Self, ClientError> {
        let bare = text.strip_prefix("lectern://").unwrap_or(text);
        let (host_port, fingerprint) = match bare.split_once('#') {
            Some((host_port, fragment)) => (host_port, Some(parse_fingerprint(text, fragment)?)),
            None => (bare, None),
        };
        let invalid = || ClientError::usage(format!("{text:?} is not an address: write lectern://HOST:PORT"));
        let mut nodes = host_port.trim_end_matches('/').split(',').map(split_host_port);
        let (host, port) = nodes.next().flatten().ok_or_else(invalid)?;
        let others: Option<_> = nodes.map(|node| node.map(|(host, port)| host_and_port(&host, port))).collect();
        Ok(Self { host, port, others: others.ok_or_else(invalid)?, fingerprint })
    }
}

impl fmt::Display for ClusterAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "lectern://{}", self.endpoints().join(","))?;
        self.fingerprint.as_ref().map_or(Ok(()), |fingerprint| write!(f, "#{fingerprint}"))
    }
}

fn parse_fingerprint(text: &str, fragment: &str) -> Result<Fingerprint, ClientError> {
    let parsed = fragment.starts_with("sha256:").then(|| fragment.parse().ok()).flatten();
    parsed.ok_or_else(|| {
        ClientError::usage(format!("the fingerprint in {text:?} is not `sha256:` and 64 hexadecimal digits"))
    })
}

/// Parses `HOST`, `HOST:PORT`, `[IPV6]` or `[IPV6]:PORT`. Returns `None` if the host or port is invalid.
fn split_host_port(host_port: &str) -> Option<(String, u16)> {
    let (host, port) = if let Some(rest) = host_port.strip_prefix('[') {
        let (host, rest) = rest.split_once(']')?;
        host.parse::<std::net::Ipv6Addr>().ok()?;
        (host, if rest.is_empty() { None } else { Some(rest.strip_prefix(':')?) })
    } else {
        match host_port.split_once(':') {
            Some((host, port)) => (host, Some(port)),
            None => (host_port, None),
        }
    };
    let is_host_char = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-' | b'_' | b':' | b'%');
    if host.is_empty() || !host.bytes().all(is_host_char) {
        return None;
    }
    let port = port.map_or(Some(DEFAULT_PORT), |port| port.parse().ok().filter(|port| *port != 0))?;
    Some((host.to_owned(), port))
}

/// Joins a host and a port. An IPv6 address gets brackets.
pub fn host_and_port(host: &str, port: u16) -> String {
    if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
}

pub(crate) fn is_loopback(host: &str) -> bool {
    host.eq_ignore_ascii_case("localhost") || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
}

/// Converts an address to the canonical `HOST:PORT` form used for comparisons. Fails if the address is invalid, or if
/// connecting to it would send clear text over a network.
pub(crate) fn normalise_endpoint(text: &str, trust: &Trust) -> Result<String, ClientError> {
    let address: ClusterAddress = text.trim().parse()?;
    address.check_secure_transport(trust)?;
    Ok(address.endpoint())
}

/// Decides how to verify the cluster's identity. Uses the fingerprint in `endpoints` if there is one, and `fallback`
/// otherwise. Fails if the endpoints have different fingerprints.
pub(crate) fn resolve_trust(endpoints: &[String], fallback: &Trust) -> Result<Trust, ClientError> {
    let mut pinned = None;
    for text in endpoints {
        let address: ClusterAddress = text.trim().parse()?;
        match (pinned, address.fingerprint) {
            (Some(first), Some(other)) if first != other => {
                return Err(ClientError::usage(format!(
                    "the addresses have two fingerprints, {first} and {other}; use addresses of one cluster"
                )));
            }
            (_, found) => pinned = pinned.or(found),
        }
    }
    Ok(pinned.map_or_else(|| fallback.clone(), Trust::Fingerprint))
}

#[cfg(test)]
mod tests {
    use super::*;

    const DIGITS: &str = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff";

    #[test]
    fn parses_optional_port_and_fingerprint() {
        let cases = [
            ("lectern://localhost", "localhost:7600"),
            ("lectern://127.0.0.1:7401", "127.0.0.1:7401"),
            ("127.0.0.1:7401", "127.0.0.1:7401"),
            ("lectern://[::1]:9", "[::1]:9"),
            ("[::1]", "[::1]:7600"),
            ("lectern://host.example/", "host.example:7600"),
        ];
        for (text, endpoint) in cases {
            assert_eq!(text.parse::<ClusterAddress>().unwrap().endpoint(), endpoint, "{text}");
        }
        let text = format!("lectern://host:1#sha256:{DIGITS}");
        let address: ClusterAddress = text.parse().unwrap();
        assert_eq!(address.fingerprint.map(|it| it.digits()).as_deref(), Some(DIGITS));
        assert_eq!(address.to_string(), text);
    }

    #[test]
    fn rejects_invalid_addresses() {
        for text in
            ["", "lectern://", "host:0", "host:70000", "host:1:2", "a b", "[::1", "[zz]:1", "h#sha1:aa", "h#sha256:aa"]
        {
            assert!(text.parse::<ClusterAddress>().is_err(), "{text}");
        }
    }

    #[test]
    fn allows_clear_text_only_on_loopback() {
        for text in ["127.3.4.5:1", "localhost:1", "[::1]:1"] {
            assert!(normalise_endpoint(text, &Trust::Loopback).is_ok(), "{text}");
        }
        for text in ["10.0.0.1:1", "example.org", "localhost.example.org:1"] {
            let error = normalise_endpoint(text, &Trust::Loopback).unwrap_err();
            assert_eq!(error.exit_code(), 2, "{text}");
            let known = Trust::Fingerprint(DIGITS.parse().unwrap());
            assert!(normalise_endpoint(text, &known).is_ok(), "{text}");
        }
    }

    /// Only one endpoint needs to have a fingerprint. Two different fingerprints are an error.
    #[test]
    fn endpoint_fingerprints_must_agree() {
        let pinned = format!("h:1#sha256:{DIGITS}");
        let known = Trust::Fingerprint(DIGITS.parse().unwrap());
        assert_eq!(resolve_trust(&["h:2".into(), pinned.clone()], &Trust::Loopback).unwrap(), known);
        assert_eq!(resolve_trust(&["h:2".into()], &known).unwrap(), known);
        let other = format!("h:3#sha256:{}", "0".repeat(64));
        assert_eq!(resolve_trust(&[pinned, other], &Trust::Loopback).unwrap_err().exit_code(), 2);
    }

    #[test]
    fn address_can_name_several_nodes() {
        let address: ClusterAddress = "lectern://a,b:443,[::1]".parse().unwrap();
        assert_eq!(address.to_string(), "lectern://a:7600,b:443,[::1]:7600");
        assert!("a,,b".parse::<ClusterAddress>().is_err());
        assert!(crate::Client::connect(crate::ClientOptions::new(["localhost,b"])).is_err(), "b needs TLS");
    }
}
