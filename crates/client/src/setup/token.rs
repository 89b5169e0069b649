//! The text format of join tokens. A token contains a secret and identifies the cluster. A joining machine can therefore
//! check that it is sending the secret to the right cluster.
//!
//! The format is `lcj_SECRET.CLUSTER`, or `lcj_SECRET.CLUSTER.FINGERPRINT` if the cluster uses TLS. The cluster stores
//! only the BLAKE3 hash of the secret. The fingerprint identifies the certificate authority (CA), which nodes present
//! in their certificate chain. `lectern-monitor add` appends `@HOST:PORT,…`, the client addresses of some nodes.

use std::fmt;
use std::str::FromStr;

use crate::{ClusterAddress, Fingerprint};

/// A fixed prefix, so that secret scanners can recognize leaked tokens.
const PREFIX: &str = "lcj_";
const SECRET_BYTES: usize = 32;

/// A parsed join token. The `Debug` output omits the secret.
#[derive(Clone, PartialEq, Eq)]
pub struct JoinTokenText {
    secret: [u8; SECRET_BYTES],
    /// The cluster to join.
    pub cluster_id: String,
    /// The fingerprint of the cluster's CA, if the cluster uses TLS.
    pub authority: Option<Fingerprint>,
    /// The client addresses of nodes to call, as `HOST:PORT`. May be empty.
    pub contacts: Vec<String>,
}

/// The text is not a valid join token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("this is not a join token; a token is one long word that begins with `lcj_`, so copy all of it")]
pub struct InvalidJoinToken;

impl JoinTokenText {
    /// Generates a token with a random secret.
    pub fn new(cluster_id: &str, authority: Option<Fingerprint>) -> Result<Self, getrandom::Error> {
        let mut secret = [0; SECRET_BYTES];
        getrandom::fill(&mut secret)?;
        Ok(Self { secret, cluster_id: cluster_id.into(), authority, contacts: Vec::new() })
    }

    /// Returns the BLAKE3 hash of the secret, which the cluster uses as the token's id.
    pub fn id(&self) -> [u8; blake3::OUT_LEN] {
        *blake3::hash(&self.secret).as_bytes()
    }
}

impl fmt::Display for JoinTokenText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{PREFIX}{}.{}", hex::encode(self.secret), self.cluster_id)?;
        if let Some(authority) = &self.authority {
            write!(f, ".{}", authority.digits())?;
        }
        if self.contacts.is_empty() { Ok(()) } else { write!(f, "@{}", self.contacts.join(",")) }
    }
}

impl fmt::Debug for JoinTokenText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("JoinTokenText").field("cluster_id", &self.cluster_id).finish_non_exhaustive()
    }
}

impl FromStr for JoinTokenText {
    type Err = InvalidJoinToken;

    fn from_str(text: &str) -> Result<Self, InvalidJoinToken> {
        let text = text.trim().strip_prefix(PREFIX).ok_or(InvalidJoinToken)?;
        let (text, contacts) = match text.split_once('@') {
            Some((text, contacts)) => (text, contacts.split(',').map(parse_contact).collect::<Result<_, _>>()?),
            None => (text, Vec::new()),
        };
        let mut parts = text.split('.');
        let mut secret = [0; SECRET_BYTES];
        hex::decode_to_slice(parts.next().unwrap_or_default(), &mut secret).map_err(|_| InvalidJoinToken)?;
        let is_id = |id: &&str| ulid::Ulid::from_string(id).is_ok();
        let cluster_id = parts.next().filter(is_id).ok_or(InvalidJoinToken)?.to_owned();
        let authority = parts.next().map(str::parse).transpose().map_err(|_| InvalidJoinToken)?;
        if parts.next().is_some() {
            return Err(InvalidJoinToken);
        }
        Ok(Self { secret, cluster_id, authority, contacts })
    }
}

/// Accepts only a complete `HOST:PORT`, so that most truncated tokens are noticed.
fn parse_contact(text: &str) -> Result<String, InvalidJoinToken> {
    let endpoint = text.parse::<ClusterAddress>().map_err(|_| InvalidJoinToken)?.endpoint();
    if endpoint == text { Ok(endpoint) } else { Err(InvalidJoinToken) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn token_round_trips_and_its_debug_output_hides_secret() {
        let cluster = ulid::Ulid::generate().to_string();
        let authority = "ab".repeat(32).parse().unwrap();
        for authority in [None, Some(authority)] {
            let token = JoinTokenText::new(&cluster, authority).unwrap();
            let copied: JoinTokenText = format!(" {token}\n").parse().unwrap();
            assert_eq!((&copied, copied.id()), (&token, token.id()));
            assert!(!format!("{token:?}").contains(&hex::encode(token.secret)));
        }
        assert_ne!(JoinTokenText::new(&cluster, None).unwrap().id(), JoinTokenText::new(&cluster, None).unwrap().id());
    }

    #[test]
    fn contacts_round_trip() {
        let mut token = JoinTokenText::new(&ulid::Ulid::generate().to_string(), None).unwrap();
        token.contacts = vec!["n1.example.org:7600".into(), "[2001:db8::2]:7600".into()];
        assert_eq!(token.to_string().parse(), Ok(token));
    }

    #[test]
    fn rejects_truncated_or_malformed_tokens() {
        let cluster = ulid::Ulid::generate().to_string();
        let token = JoinTokenText::new(&cluster, Some("ab".repeat(32).parse().unwrap())).unwrap().to_string();
        for text in [
            "",
            "lcj_",
            "lct_00",
            &token[4..],
            &token[..60],
            &token[..75],
            &token[..token.len() - 1],
            &format!("{token}.x"),
            &format!("{token}@"),
            &format!("{token}@n1.example"),
        ] {
            assert_eq!(text.parse::<JoinTokenText>(), Err(InvalidJoinToken), "{text}");
        }
    }
}
