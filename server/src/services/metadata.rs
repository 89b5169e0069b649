//! Names of gRPC metadata, and what a call says about itself in them.

use std::net::IpAddr;

use lectern_proto::contract;
use lectern_proto::internal::v1::GateConnection;
use lectern_raft::NodeId;
use lectern_rpc::{Call, Kind};
use lectern_tls::Name;
use tonic::codegen::http::{HeaderMap, HeaderValue};
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use tonic::{Request, Status};

use super::client_address::{ForwardingKey, Statement};
use super::delegation_tokens::DelegationToken;
use super::errors::{self, reasons};
use super::secrets;
use crate::listener::Origin;

/// `Bearer TOKEN`.
pub const AUTHORIZATION: &str = "authorization";
/// The client's name for one change: the same key gives the same answer.
pub const IDEMPOTENCY_KEY: &str = "idempotency-key";
/// `1` on a call that a node passed on to the leader.
pub const FORWARDED: &str = "lectern-forwarded";
/// On a forwarded call: the address of the client itself, and the forwarding node's proof of it.
pub const CLIENT_ADDRESS: &str = "lectern-client-address";
pub const CLIENT_ADDRESS_PROOF: &str = "lectern-client-address-proof";
/// In responses: the leader's client address, HOST:PORT.
pub const LEADER: &str = "lectern-leader";
/// `stale`: the answer may be old.
pub const CONSISTENCY: &str = "lectern-consistency";
/// In responses to stale reads: how old the answer may be, in milliseconds.
pub const STALE_MS: &str = "lectern-stale-ms";
/// In refusals of too many attempts: seconds to wait.
pub const RETRY_AFTER: &str = "retry-after";

/// The caller, as the call's metadata says. It shows no secret: only the token's id is kept.
#[derive(Clone, Debug)]
pub struct Caller {
    /// BLAKE3 of the token's secret; empty without a token. With a pass, of the token that it stands for.
    pub token_id: Vec<u8>,
    /// The delegation token used instead of a token. It is valid for reads, which verify it.
    pub pass: Option<Box<DelegationToken>>,
    /// Empty when none was sent.
    pub idempotency_key: String,
    /// Another node passed this call on.
    pub forwarded: bool,
    /// The client's address: the other end of the connection, or what a node proved about a call that it passed on.
    pub address: Option<IpAddr>,
    /// The ssh connection whose pass was verified. Only calls with a secret or a code are asked for one.
    pub gate: Option<GateConnection>,
    /// A stale answer will do.
    pub stale: bool,
    /// The fields of the request that the client doesn't know. Only set for writes.
    pub unknown_fields: Vec<String>,
}

impl Caller {
    /// The node itself, on behalf of the token's owner.
    pub fn with_token(token_id: Vec<u8>) -> Self {
        Self {
            token_id,
            pass: None,
            idempotency_key: String::new(),
            forwarded: false,
            address: None,
            gate: None,
            stale: false,
            unknown_fields: Vec::new(),
        }
    }

    /// Reads the metadata of a call.
    pub fn of<Q>(request: &Request<Q>) -> Result<Self, Status> {
        let metadata = request.metadata();
        let headers: &HeaderMap = metadata.as_ref();
        let pass = request.extensions().get::<DelegationToken>().cloned().map(Box::new);
        Ok(Self {
            token_id: match &pass {
                Some(pass) => pass.token_id.clone(),
                None => token_id(headers.get(AUTHORIZATION))?,
            },
            pass,
            idempotency_key: idempotency_key(metadata)?,
            forwarded: metadata.contains_key(FORWARDED),
            address: Origin::of(request).address.map(|address| address.ip()),
            gate: None,
            stale: text(metadata, CONSISTENCY) == Some("stale"),
            unknown_fields: Vec::new(),
        })
    }

    /// Believes what a forwarding node says of the client's address, where it proves it.
    pub fn believe<Q: Call>(&mut self, request: &Request<Q>, key: &ForwardingKey, clocks_ms: &[i64]) {
        let value = |name| text(request.metadata(), name).map(str::to_owned);
        if let (true, Some(address), Some(proof)) = (self.forwarded, value(CLIENT_ADDRESS), value(CLIENT_ADDRESS_PROOF))
        {
            let proven = key.check(request.get_ref(), &Statement { address, proof }, clocks_ms);
            self.address = proven.or(self.address);
        }
    }

    /// Refuses a keyed change without a key.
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

/// Returns whether the other end of the call's connection may be a node of this cluster. With TLS its certificate says
/// so. The disk of a removed node still holds keys and a certificate, so those do not count.
pub fn may_be_of_a_node<Q>(request: &Request<Q>, secured: bool, has_left: impl Fn(NodeId) -> bool) -> bool {
    !secured || matches!(Origin::of(request).name, Some(Name::Node { node, .. }) if !has_left(node))
}

/// Returns whether a node of this cluster makes the call on its own behalf, and proves it.
pub fn is_of_a_node<Q: Call>(request: &Request<Q>, key: &ForwardingKey, clocks_ms: &[i64]) -> bool {
    let value = |name| text(request.metadata(), name).map(str::to_owned);
    match (value(CLIENT_ADDRESS), value(CLIENT_ADDRESS_PROOF)) {
        (Some(address), Some(proof)) => key
            .check(request.get_ref(), &Statement { address, proof }, clocks_ms)
            .is_some_and(|address| address.is_unspecified()),
        _ => false,
    }
}

/// Returns the client's contract header, or the one that its user agent implies.
pub fn contract_header(metadata: &MetadataMap) -> Option<&str> {
    match metadata.get(contract::HEADER) {
        Some(value) => Some(value.to_str().unwrap_or_default()),
        None => contract::header_for_user_agent(text(metadata, "user-agent")?),
    }
}

/// Returns the fields of a request that its sender doesn't know.
pub fn unknown_fields<Q: Call>(request: &Request<Q>) -> Result<Vec<String>, Status> {
    contract::unknown_fields(Q::PATH, contract_header(request.metadata())).ok_or_else(|| {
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

/// The id of the token that `authorization` shows; empty where there is none.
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

/// Metadata values are visible ASCII, so a key is UTF-8 by construction; only its length is left to check.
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

/// A metadata value, where `text` can be one.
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
    fn a_token_is_known_by_its_id_only() {
        let token = secrets::new_token().unwrap();
        let caller = Caller::of(&request(&[(AUTHORIZATION, &format!("bearer {}", token.text))])).unwrap();
        assert_eq!(caller.token_id, token.id);
        assert!(!format!("{caller:?}").contains(&token.text));
    }

    #[test]
    fn a_malformed_token_is_refused_and_a_missing_one_is_nobody() {
        for text in ["Basic abc", "Bearer", "Bearer lct_short", "lct_0"] {
            let status = Caller::of(&request(&[(AUTHORIZATION, text)])).unwrap_err();
            assert_eq!(status.code(), tonic::Code::Unauthenticated, "{text}");
        }
        assert!(Caller::of(&request(&[])).unwrap().token_id.is_empty());
    }

    #[test]
    fn with_tls_a_node_is_who_shows_the_certificate_of_one_that_has_not_left() {
        let from = |name, secured| {
            let mut request = request(&[]);
            request.extensions_mut().insert(Origin::from(None, name));
            may_be_of_a_node(&request, secured, |node| node == 2)
        };
        let node = |node| Some(Name::Node { cluster: "c".into(), node });
        assert_eq!([from(node(1), true), from(node(2), true), from(None, true)], [true, false, false]);
        assert!(from(None, false), "without TLS all nodes are on one machine");
    }

    #[test]
    fn only_keyed_changes_need_a_key() {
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
