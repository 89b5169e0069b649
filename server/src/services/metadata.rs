//! gRPC metadata keys, and parsing of the caller's details from a request's metadata.

use std::net::IpAddr;

use lectern_proto::contract;
use lectern_proto::internal::v1::GateConnection;
use lectern_raft::NodeId;
use lectern_rpc::{Call, Kind, Method, encode};
use lectern_tls::Name;
use tonic::codegen::http::{HeaderMap, HeaderValue};
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use tonic::{Request, Status};

use super::client_address::{ForwardingKey, SignedAddress};
use super::errors::{self, reasons};
use super::sign_in::delegation_tokens::DelegationToken;
use super::sign_in::secrets;
use crate::listener::Origin;

/// Carries the caller's token, as `Bearer TOKEN`.
pub const AUTHORIZATION: &str = "authorization";
/// Identifies a write. A retry with the same key gets the original response.
pub const IDEMPOTENCY_KEY: &str = "idempotency-key";
/// Set to `1` when a node forwards a call to the leader.
pub const FORWARDED: &str = "lectern-forwarded";
/// The original client's address on a forwarded call. The forwarding node sends its signature of the address in
/// `CLIENT_ADDRESS_PROOF`.
pub const CLIENT_ADDRESS: &str = "lectern-client-address";
pub const CLIENT_ADDRESS_PROOF: &str = "lectern-client-address-proof";
/// The leader's client address as `HOST:PORT`. Set in responses.
pub const LEADER: &str = "lectern-leader";
/// Set to `stale` if the client accepts outdated data.
pub const CONSISTENCY: &str = "lectern-consistency";
/// The maximum age of a stale read's data, in milliseconds. Set in responses.
pub const STALE_MS: &str = "lectern-stale-ms";
/// The number of seconds to wait. Set in `TOO_MANY_ATTEMPTS` errors.
pub const RETRY_AFTER: &str = "retry-after";

/// The caller's details from the request metadata. Holds the token's ID, but never the token itself.
#[derive(Clone, Debug, Default)]
pub struct Caller {
    /// The BLAKE3 hash of the token's secret, or empty if there is no token. For a delegation token, this is the ID of
    /// the user's own token.
    pub token_id: Vec<u8>,
    /// The delegation token, if the caller sent one instead of a regular token. Only read calls accept a delegation
    /// token, and they verify it first.
    pub delegation_token: Option<Box<DelegationToken>>,
    /// The idempotency key, or empty if none was sent.
    pub idempotency_key: String,
    /// True if another node forwarded this call.
    pub forwarded: bool,
    /// The client's address. This is the connection's remote address, unless a forwarding node sent a signed address.
    pub address: Option<IpAddr>,
    /// The ssh connection that the call came through. Set after the call's gate pass is verified, and only for calls
    /// that carry a secret or a code.
    pub gate: Option<GateConnection>,
    /// True if the client accepts a stale read.
    pub stale: bool,
    /// The request fields that the client's version of the contract doesn't have. Only set for writes.
    pub unknown_fields: Vec<String>,
}

impl Caller {
    /// Creates a caller for a call that the node makes itself, on behalf of the token's owner.
    pub fn with_token(token_id: Vec<u8>) -> Self {
        Self { token_id, ..Self::default() }
    }

    /// Parses the caller from a request's metadata.
    pub fn of<Q>(request: &Request<Q>) -> Result<Self, Status> {
        let metadata = request.metadata();
        let headers: &HeaderMap = metadata.as_ref();
        let delegation_token = request.extensions().get::<DelegationToken>().cloned().map(Box::new);
        Ok(Self {
            token_id: match &delegation_token {
                Some(delegation_token) => delegation_token.token_id.clone(),
                None => token_id(headers.get(AUTHORIZATION))?,
            },
            delegation_token,
            idempotency_key: idempotency_key(metadata)?,
            forwarded: metadata.contains_key(FORWARDED),
            address: Origin::of(request).address.map(|address| address.ip()),
            gate: None,
            stale: text(metadata, CONSISTENCY) == Some("stale"),
            unknown_fields: Vec::new(),
        })
    }

    /// Refuses the call if its kind requires an idempotency key and none was sent.
    pub fn require_key(&self, kind: Kind) -> Result<(), Status> {
        if kind == Kind::Keyed && self.idempotency_key.is_empty() {
            return Err(errors::invalid(
                reasons::KEY_REQUIRED,
                "this call changes something and needs an idempotency key: send the metadata `idempotency-key` with a \
                 new ULID or UUID, and the same one if you repeat the call",
            ));
        }
        Ok(())
    }

    /// Refuses a call without a token.
    pub fn require_token(&self) -> Result<(), Status> {
        if self.token_id.is_empty() {
            return Err(errors::not_signed_in("sign in first: send the metadata `authorization: Bearer TOKEN`"));
        }
        Ok(())
    }
}

/// Returns true if the connection may come from a node of this cluster. Without TLS, this is always true.
///
/// With TLS, the caller needs a current member's certificate. Removed nodes are rejected, even though their disks still
/// hold keys and a certificate.
pub fn is_trusted_peer<Q>(request: &Request<Q>, has_tls: bool, has_left: impl Fn(NodeId) -> bool) -> bool {
    !has_tls || matches!(Origin::of(request).name, Some(Name::Node { node, .. }) if !has_left(node))
}

/// Returns true if the call is signed by a node of this cluster that made the call itself. Returns false for a call
/// forwarded for a client.
pub fn is_signed_by_node<Q: Call>(request: &Request<Q>, key: &ForwardingKey, clocks_ms: &[i64]) -> bool {
    let Some(signed) = signed_address(request.metadata()) else { return false };
    let address = key.verify(Q::METHOD, &encode(request.get_ref()), &signed, clocks_ms);
    address.is_some_and(|address| address.is_unspecified())
}

/// Returns the client address that a forwarding node sent. Its signature is not verified yet.
pub fn signed_address(metadata: &MetadataMap) -> Option<SignedAddress> {
    let address = text(metadata, CLIENT_ADDRESS)?.to_owned();
    let proof = text(metadata, CLIENT_ADDRESS_PROOF)?.to_owned();
    Some(SignedAddress { address, proof })
}

/// Returns the `lectern-contract` header, which says which version of the API the client knows.
fn contract_header(metadata: &MetadataMap) -> Option<&str> {
    metadata.get(contract::HEADER).map(|value| value.to_str().unwrap_or_default())
}

/// Returns the request fields that the sender's version of the contract doesn't have.
pub fn unknown_fields(method: Method, metadata: &MetadataMap) -> Result<Vec<String>, Status> {
    contract::unknown_fields(method.path, contract_header(metadata)).ok_or_else(|| {
        errors::invalid(
            lectern_lms::Reason::InvalidArgument.as_str(),
            "the metadata `lectern-contract` must start with a version; send the release that your client was built for, \
             such as 0.2.0",
        )
    })
}

fn text<'a>(metadata: &'a MetadataMap, name: &str) -> Option<&'a str> {
    metadata.get(name)?.to_str().ok()
}

/// Returns the ID of the token in the `authorization` header, or an empty ID if there is no header.
pub fn token_id(authorization: Option<&HeaderValue>) -> Result<Vec<u8>, Status> {
    let Some(value) = authorization else { return Ok(Vec::new()) };
    let secret = value.to_str().ok().and_then(|value| {
        let (scheme, secret) = value.split_once(' ')?;
        scheme.eq_ignore_ascii_case("bearer").then(|| secret.trim())
    });
    secret.and_then(secrets::token_id).map(|id| id.to_vec()).ok_or_else(|| {
        errors::not_signed_in(
            "the metadata `authorization` is not `Bearer TOKEN` with a token of this server; sign in again",
        )
    })
}

/// Returns the idempotency key, or an empty string if there is none. A key must be 1 to 100 visible ASCII characters.
fn idempotency_key(metadata: &MetadataMap) -> Result<String, Status> {
    let Some(value) = metadata.get(IDEMPOTENCY_KEY) else { return Ok(String::new()) };
    let problem = match value.to_str() {
        Err(_) => "is not visible ASCII",
        Ok("") => "is empty",
        Ok(key) if key.len() > lectern_lms::limits::IDEMPOTENCY_KEY_CHARS => "is longer than 100 characters",
        Ok(key) => return Ok(key.to_owned()),
    };
    Err(errors::invalid(
        reasons::KEY_REQUIRED,
        format!("the metadata `idempotency-key` {problem}; use a new ULID or UUID for each change"),
    ))
}

/// Converts text to a metadata value. Returns `None` if it contains invalid characters.
pub fn value(text: &str) -> Option<MetadataValue<Ascii>> {
    MetadataValue::try_from(text).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(pairs: &[(&'static str, &str)]) -> Request<()> {
        let mut request = Request::new(());
        for (name, text) in pairs {
            request.metadata_mut().insert(*name, value(text).unwrap());
        }
        request
    }

    #[test]
    fn caller_keeps_only_token_id() {
        let token = secrets::new_token().unwrap();
        let caller = Caller::of(&request(&[(AUTHORIZATION, &format!("bearer {}", token.text))])).unwrap();
        assert_eq!(caller.token_id, token.id);
        assert!(!format!("{caller:?}").contains(&token.text));
    }

    #[test]
    fn token_must_be_well_formed_or_absent() {
        for text in ["Basic abc", "Bearer", "Bearer lct_short", "lct_0"] {
            let status = Caller::of(&request(&[(AUTHORIZATION, text)])).unwrap_err();
            assert_eq!(status.code(), tonic::Code::Unauthenticated, "{text}");
        }
        assert!(Caller::of(&request(&[])).unwrap().token_id.is_empty());
    }

    #[test]
    fn peer_is_trusted_only_with_certificate_of_current_member() {
        let is_trusted = |name, has_tls| {
            let mut request = request(&[]);
            request.extensions_mut().insert(Origin::from(None, name));
            is_trusted_peer(&request, has_tls, |node| node == 2)
        };
        let node = |node| Some(Name::Node { cluster: "c".into(), node });
        assert_eq!(
            [is_trusted(node(1), true), is_trusted(node(2), true), is_trusted(None, true)],
            [true, false, false]
        );
        assert!(is_trusted(None, false), "without TLS all nodes are on one machine");
    }

    #[test]
    fn only_keyed_writes_require_idempotency_key() {
        let caller = Caller::of(&request(&[])).unwrap();
        assert!(caller.require_key(Kind::Keyed).is_err());
        for kind in [Kind::Read, Kind::Repeatable, Kind::Secret, Kind::Code] {
            assert!(caller.require_key(kind).is_ok());
        }
        let caller = Caller::of(&request(&[(IDEMPOTENCY_KEY, "01K4")])).unwrap();
        assert!(caller.require_key(Kind::Keyed).is_ok());
        assert!(Caller::of(&request(&[(IDEMPOTENCY_KEY, &"k".repeat(101))])).is_err());
    }
}
