//! Gives joining machines their credentials: the CA to a node, an account to a worker, and a certificate to a tutor.
//!
//! All of this runs on the leader. Every check that could fail comes before the join token is used up.

use lectern_lms::workers;
use lectern_proto::internal::v1::{AdmitWorker, RedeemJoinToken, cluster_change::Kind, command::Body};
use lectern_proto::v1::{CertificateAuthority, JoinToken, JoinWorkerRequest, JoinWorkerResponse, Worker, WorkerKind};
use lectern_tls::certs::{Authority, CertsError, SigningRequest, ValidityPeriod, is_host};
use lectern_tls::{MAX_NAME_LEN, Name};
use tonic::{Code, Status};

use super::membership::refused;
use crate::services::Api;
use crate::services::errors::{self, reasons};
use crate::services::metadata::Caller;

/// How long a worker's token and certificate are valid.
const WORKER_DAYS: u32 = 365;
const DAY_MS: i64 = 24 * 60 * 60 * 1000;

impl Api {
    /// Validates an operator's request to create a join token for a worker (a tutor or a runner).
    pub(super) fn check_worker(&self, worker: &Worker, uses: u32) -> Result<(), Status> {
        if worker.kind() == WorkerKind::Unspecified || uses > 1 {
            return Err(errors::invalid(reasons::JOIN_TOKEN, "a worker's join token admits one tutor or one runner"));
        }
        if !is_host(&worker.host) || workers::worker_username(worker).is_err() {
            let message = "the host must be an IP address, or a host name of at most 57 characters";
            return Err(errors::invalid(reasons::JOIN_TOKEN, message));
        }
        if worker.kind() == WorkerKind::Tutor {
            self.authority()?;
        }
        Ok(())
    }

    /// Returns the CA's certificates and private key for a joining node. Always requires an unexpired join token. This
    /// is stricter than the rest of joining, which a node may retry after its token has expired.
    pub(super) fn authority_for(&self, token_id: &[u8]) -> Result<CertificateAuthority, Status> {
        let (members, now_ms) = (self.node.members(), self.node.now_ms());
        if !members.tokens().iter().any(|token| token.token_id == token_id && token.expires_at_ms > now_ms) {
            let message = "the join token has expired; ask an operator for another one (lectern-monitor add)";
            return Err(errors::status(Code::PermissionDenied, reasons::JOIN_TOKEN, message));
        }
        let files = self.authority()?.files().map_err(|error| signing_failed(&error))?;
        Ok(CertificateAuthority { certificates: files.certificates, key: files.key, succession: files.succession })
    }

    /// Redeems a worker's join token, then gives the worker its account. Both steps are safe to retry.
    pub(super) async fn admit_worker(&self, request: JoinWorkerRequest) -> Result<JoinWorkerResponse, Status> {
        let token_id = self.parse_join_token(&request.token)?.id().to_vec();
        if request.new_token_id.len() != blake3::OUT_LEN {
            return Err(errors::invalid(reasons::MEMBERSHIP, "new_token_id must have 32 bytes"));
        }
        let signing_request = (request.kind() == WorkerKind::Tutor)
            .then(|| SigningRequest::decode(&request.signing_request))
            .transpose()
            .map_err(|_| errors::invalid(reasons::MEMBERSHIP, "the certificate signing request is not valid"))?;
        let public_key = signing_request.as_ref().map_or(&[][..], SigningRequest::public_key);
        let claim = blake3::Hasher::new().update(&request.new_token_id).update(public_key).finalize();
        let redeem = RedeemJoinToken { token_id, kind: request.kind, claim: claim.as_bytes().to_vec() };
        // A new leader may not have applied the log entry that created the token. A linearizable read waits until it
        // has.
        self.node.read(|_, _| ()).await.map_err(|error| errors::from_node(&error))?;
        self.node.members().may_redeem(&redeem, self.node.now_ms()).map_err(errors::from_refusal)?;
        let authority = signing_request.is_some().then(|| self.authority()).transpose()?;

        let token: JoinToken = self.commit_change("", Kind::RedeemJoinToken(redeem)).await?;
        let admit = AdmitWorker {
            operator: token.created_by,
            worker: token.worker,
            new_token_id: request.new_token_id,
            lifetime_ms: i64::from(WORKER_DAYS) * DAY_MS,
        };
        let mut response: JoinWorkerResponse =
            self.propose(&Caller::with_token(Vec::new()), Body::AdmitWorker(admit)).await?;
        if let Some((authority, signing_request)) = authority.zip(signing_request) {
            certify_tutor(&authority, &signing_request, &mut response).map_err(|error| signing_failed(&error))?;
        }
        tracing::info!(username = response.username, "a worker has joined");
        Ok(response)
    }

    fn authority(&self) -> Result<Authority, Status> {
        let opened = self.node.tls().and_then(crate::tls::Tls::open_authority);
        let problem = match opened {
            Some(Ok(authority)) => return Ok(authority),
            Some(Err(error)) => error.to_string(),
            None => "its server.toml names no `ca_dir`".into(),
        };
        Err(refused(format!(
            "node {}, the leader, cannot sign certificates: {problem}; see docs/operating/setup-by-hand.md",
            self.node.node_id()
        )))
    }
}

/// Signs a certificate for a tutor and adds it to the response. The certificate is for the host name that the operator
/// chose.
fn certify_tutor(
    authority: &Authority,
    request: &SigningRequest,
    response: &mut JoinWorkerResponse,
) -> Result<(), CertsError> {
    let name = response.username.chars().take(MAX_NAME_LEN).collect();
    let name = Name::Tutor { cluster: authority.cluster().into(), name };
    let hosts = std::slice::from_ref(&response.host);
    response.certificate = authority.sign(request, &name, hosts, ValidityPeriod::days(WORKER_DAYS))?;
    response.authorities = authority.files()?.certificates;
    Ok(())
}

fn signing_failed(error: &CertsError) -> Status {
    errors::internal(&format!("the certificate authority failed: {error}"))
}
