//! Authenticates operators, who are identified by their TLS certificate rather than an account.
//!
//! A cluster without a quorum can't look up accounts, yet operators are needed most when the quorum is lost. So an
//! operator's rights depend only on the CA that signed the operator's certificate.
//!
//! Without TLS, nodes only listen on loopback, and anyone who can read a node's files is an operator. Operators sign
//! their name with the key stored in those files ([`lectern_rpc::proof`]). A node that forwards an operator's call
//! signs the operator's name in the same way.

use lectern_raft::NodeId;
use lectern_rpc::Call;
use lectern_rpc::proof::{self, Prover};
use lectern_tls::{Name, is_operator_name};
use tonic::{Code, Request, Status};

use crate::listener::Origin;
use crate::services::errors::{self, reasons};
use crate::services::metadata;

/// An operator of the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operator {
    /// The operator's name.
    pub name: String,
}

impl Operator {
    /// Returns the operator named in the connection's certificate, if any. The listener has already verified the
    /// certificate's chain, validity period and cluster.
    pub fn of<Q>(request: &Request<Q>) -> Option<Self> {
        match Origin::of(request).name? {
            Name::Operator { name, .. } => Some(Self { name }),
            Name::Node { .. } | Name::Tutor { .. } | Name::Collector { .. } => None,
        }
    }

    /// Returns the operator making this call, or refuses the call. `has_left` reports whether a node was removed from
    /// the cluster.
    pub fn require<Q: Call>(
        request: &Request<Q>,
        prover: &Prover,
        has_tls: bool,
        has_left: impl Fn(NodeId) -> bool,
        clocks_ms: &[i64],
    ) -> Result<Self, Status> {
        // With TLS, accept a signed operator name only from a current cluster member, since someone else may have
        // obtained the signing key.
        let is_trusted = metadata::is_trusted_peer(request, has_tls, has_left);
        let signed = if is_trusted { Self::from_signed_metadata(request, prover) } else { None };
        if let Some((_, at_ms)) = &signed
            && !proof::is_fresh(*at_ms, clocks_ms)
        {
            return Err(clock_offset_error(*at_ms, clocks_ms));
        }
        Self::of(request).or(signed.map(|(operator, _)| operator)).ok_or_else(|| {
            let how = if has_tls {
                "run this with sudo on a node that `setup` or `join` created, or use an operator's certificate \
                 (`lectern-server certs operator --name YOU` creates one)"
            } else {
                "this cluster has no TLS, so an operator needs the file operator.key in a node's data directory; run \
                 this as a user who can read it"
            };
            errors::status(
                Code::PermissionDenied,
                reasons::NOT_AN_OPERATOR,
                format!("only operators can do this: {how}"),
            )
        })
    }

    /// Adds the operator's signed name to the request metadata, so that the call can be forwarded.
    pub fn sign_request<Q: Call>(&self, request: &mut Request<Q>, prover: &Prover, now_ms: i64) {
        let proof = prover.prove(request.get_ref(), &proof::operator_subject(&self.name), now_ms);
        for (key, text) in [(proof::OPERATOR, &self.name), (proof::OPERATOR_PROOF, &proof)] {
            if let Some(value) = metadata::value(text) {
                request.metadata_mut().insert(key, value);
            }
        }
    }

    /// Verifies the signed operator name in the request metadata. Returns the operator and the signature's timestamp.
    fn from_signed_metadata<Q: Call>(request: &Request<Q>, prover: &Prover) -> Option<(Self, i64)> {
        let text = |key| request.metadata().get(key)?.to_str().ok();
        let (name, proof) = (text(proof::OPERATOR)?, text(proof::OPERATOR_PROOF)?);
        let at_ms = prover.verified_timestamp_ms(request.get_ref(), &proof::operator_subject(name), proof)?;
        is_operator_name(name).then(|| (Self { name: name.to_owned() }, at_ms))
    }
}

/// Returns the error for a signature whose timestamp is too old or in the future. On this error, clients try another
/// node automatically.
fn clock_offset_error(at_ms: i64, clocks_ms: &[i64]) -> Status {
    let offset_secs = clocks_ms.iter().map(|now_ms| now_ms.abs_diff(at_ms) / 1_000).min().unwrap_or_default();
    let message = format!(
        "your machine's clock and this node's differ by {offset_secs} seconds, and an operator's call is valid for a minute; \
         correct the wrong clock, or call another node"
    );
    errors::status(Code::Unavailable, reasons::CLOCK_OFFSET, message)
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::DrainNodeRequest;

    use super::*;

    const NOW: i64 = 1_800_000_000_000;

    fn request_from<Q>(message: Q, name: Option<Name>) -> Request<Q> {
        let mut request = Request::new(message);
        request.extensions_mut().insert(Origin::from(None, name));
        request
    }

    fn ada() -> Operator {
        Operator { name: "ada".into() }
    }

    fn no_node_left(_: NodeId) -> bool {
        false
    }

    fn operator() -> Name {
        Name::Operator { cluster: "c".into(), name: "ada".into() }
    }

    fn node() -> Name {
        Name::Node { cluster: "c".into(), node: 1 }
    }

    #[test]
    fn identifies_operator_by_certificate() {
        assert_eq!(Operator::of(&request_from((), Some(operator()))), Some(ada()));
        assert_eq!(Operator::of(&request_from((), Some(node()))), None);
        assert_eq!(Operator::of(&request_from((), None)), None);
        assert_eq!(Operator::of(&Request::new(())), None);
    }

    #[test]
    fn operator_needs_key_without_tls() {
        let (prover, stranger) = (Prover::new([7; 32]), Prover::new([8; 32]));
        let mut request = request_from(DrainNodeRequest { node_id: 3, only_ask: false }, None);
        let refused = Operator::require(&request, &prover, false, no_node_left, &[NOW]).unwrap_err();
        assert!(refused.code() == Code::PermissionDenied && refused.message().contains("operator.key"));
        ada().sign_request(&mut request, &prover, NOW);
        assert_eq!(Operator::require(&request, &prover, false, no_node_left, &[NOW]).unwrap(), ada());
        assert!(Operator::require(&request, &stranger, false, no_node_left, &[NOW]).is_err());
        let late = Operator::require(&request, &prover, false, no_node_left, &[NOW + 3_600_000]).unwrap_err();
        assert!(late.message().contains("differ by 3600 seconds"), "{late:?}");
        let mut invalid_name = request_from(DrainNodeRequest::default(), None);
        Operator { name: "a b\u{7f}".into() }.sign_request(&mut invalid_name, &prover, NOW);
        assert!(Operator::require(&invalid_name, &prover, false, no_node_left, &[NOW]).is_err());
    }

    /// Either the operator presents the certificate directly, or a current node checks the certificate and forwards the
    /// call.
    #[test]
    fn operator_needs_certificate_with_tls() {
        let prover = Prover::new([7; 32]);
        let signed_call_from = |name: Option<Name>| {
            let mut request = request_from(DrainNodeRequest { node_id: 3, only_ask: false }, name);
            ada().sign_request(&mut request, &prover, NOW);
            Operator::require(&request, &prover, true, |node| node == 2, &[NOW])
        };
        assert!(
            signed_call_from(None).unwrap_err().message().contains("certificate"),
            "the key alone doesn't authorise an operator"
        );
        assert_eq!(signed_call_from(Some(node())).unwrap(), ada());
        let removed = Name::Node { cluster: "c".into(), node: 2 };
        assert!(signed_call_from(Some(removed)).is_err(), "a removed node's certificate is rejected");
        let direct = request_from(DrainNodeRequest::default(), Some(operator()));
        assert_eq!(Operator::require(&direct, &prover, true, no_node_left, &[NOW]).unwrap(), ada());
        let node_itself = request_from(DrainNodeRequest::default(), Some(node()));
        assert!(
            Operator::require(&node_itself, &prover, true, no_node_left, &[NOW]).is_err(),
            "a node can't act as an operator"
        );
    }
}
