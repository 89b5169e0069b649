//! The gRPC service for SSH keys and SSH gates.

use std::net::{IpAddr, Ipv6Addr};

use lectern_lms::{Store, gates, ssh_keys};
use lectern_proto::internal::v1::{AddGate, GateConnection, SignInWithSshKey, command::Body};
use lectern_proto::v1;
use lectern_rpc::gate::{self, Pass, PassKey};
use prost::Message as _;
use tonic::metadata::MetadataMap;
use tonic::{Request, Response, Status};

use super::auth;
use crate::limits::network;
use crate::services::metadata::Caller;
use crate::services::{Api, errors};

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn add_ssh_key(
        &self,
        request: Request<v1::AddSshKeyRequest>,
    ) -> Result<Response<v1::AddSshKeyResponse>, Status> {
        require_public_key(request.get_ref())?;
        self.write(request, Body::AddSshKey).await
    }

    pub(in crate::services) async fn add_gate(
        &self,
        request: Request<v1::AddGateRequest>,
    ) -> Result<Response<v1::AddGateResponse>, Status> {
        self.at_leader(request, async |caller, request| self.add_gate_here(&caller, request).await).await
    }

    pub(in crate::services) async fn check_gate(
        &self,
        request: Request<v1::CheckGateRequest>,
    ) -> Result<Response<v1::CheckGateResponse>, Status> {
        let v1::CheckGateRequest { secret, fingerprint } = request.into_inner();
        let checked = self.read_unauthenticated(move |store, _| {
            let gate = Some(find_gate_by_secret(store, &secret)?);
            Ok(v1::CheckGateResponse { gate, key_is_known: ssh_keys::find(store, &fingerprint)?.is_some() })
        });
        checked.await.map(Response::new)
    }

    pub(in crate::services) async fn sign_in_with_ssh_key(
        &self,
        request: Request<v1::SignInWithSshKeyRequest>,
    ) -> Result<Response<v1::SignInResponse>, Status> {
        self.at_leader(request, async |caller, request| self.sign_in_with_key_here(&caller, request).await).await
    }

    pub(in crate::services) async fn end_gate_connection(
        &self,
        request: Request<v1::EndGateConnectionRequest>,
    ) -> Result<Response<v1::EndGateConnectionResponse>, Status> {
        self.at_leader(request, async |caller, request| self.end_connection_here(&caller, request).await).await
    }
}

/// Rejects anything that isn't a public key, so that a private key never reaches the log.
fn require_public_key(request: &v1::AddSshKeyRequest) -> Result<(), Status> {
    ssh_keys::parse(&request.public_key).map(drop).map_err(errors::from_failure)
}

impl Api {
    async fn add_gate_here(&self, caller: &Caller, request: v1::AddGateRequest) -> Result<v1::AddGateResponse, Status> {
        let _quota_slot = self.reserve_for_write(caller, request.encoded_len()).await?;
        let mut random = [0; blake3::KEY_LEN];
        getrandom::fill(&mut random).map_err(|error| errors::internal(&error.to_string()))?;
        let body =
            Body::AddGate(AddGate { name: request.name, secret_hash: blake3::hash(&random).as_bytes().to_vec() });
        let added: v1::AddGateResponse = self.propose(caller, body).await?;
        let gate = added.gate.unwrap_or_default();
        Ok(v1::AddGateResponse { secret: gate::format_secret(&gate.gate_id, random), gate: Some(gate) })
    }

    async fn sign_in_with_key_here(
        &self,
        caller: &Caller,
        request: v1::SignInWithSshKeyRequest,
    ) -> Result<v1::SignInResponse, Status> {
        let v1::SignInWithSshKeyRequest { secret, fingerprint } = request;
        let gate = self.read_unauthenticated(move |store, _| find_gate_by_secret(store, &secret)).await?;
        if caller.gate.as_ref().is_none_or(|connection| connection.gate_id != gate.gate_id) {
            return Err(errors::from_failure(gates::unknown_gate()));
        }
        let token = auth::new_token()?;
        let body = Body::SignInWithSshKey(SignInWithSshKey { fingerprint, new_token_id: token.id });
        let response: v1::SignInResponse = self.propose(caller, body).await?;
        Ok(v1::SignInResponse { token: token.text, ..response })
    }

    async fn end_connection_here(
        &self,
        caller: &Caller,
        request: v1::EndGateConnectionRequest,
    ) -> Result<v1::EndGateConnectionResponse, Status> {
        let signed_in = self.read_unauthenticated(move |store, _| {
            let connection = connection_of(verify_pass(store, &request.pass)?);
            Ok(gates::has_sign_ins(store, &connection)?.then_some(connection))
        });
        // Anyone can connect to a gate, so only write a log entry if the connection was used to sign in.
        let Some(connection) = signed_in.await? else { return Ok(v1::EndGateConnectionResponse {}) };
        self.propose(caller, Body::EndGateConnection(connection)).await
    }

    /// Verifies the call's gate pass, if there is one, and copies the pass's connection and address to `caller`.
    ///
    /// An invalid pass fails the call. If the pass were ignored, the caller could sign in without the gate's
    /// restrictions.
    pub(in crate::services) async fn apply_gate_pass(
        &self,
        caller: &mut Caller,
        metadata: &MetadataMap,
    ) -> Result<(), Status> {
        let Some(pass_text) = metadata.get(gate::PASS) else { return Ok(()) };
        let pass_text = pass_text.to_str().unwrap_or_default().to_owned();
        let pass = self.read_unauthenticated(move |store, now_ms| {
            let pass = verify_pass(store, &pass_text)?;
            gates::require_unexpired(pass.expires_at_ms, now_ms)?;
            Ok(pass)
        });
        let pass = pass.await?;
        caller.address = Some(throttle_address(pass.address));
        caller.gate = Some(connection_of(pass));
        Ok(())
    }
}

fn find_gate_by_secret(store: &dyn Store, secret: &str) -> lectern_lms::Result<v1::Gate> {
    let key = PassKey::from_secret(secret).ok_or_else(gates::unknown_gate)?;
    gates::authenticate(store, key.gate_id(), |stored| PassKey::new(key.gate_id(), stored).is_some_and(|it| it == key))
}

fn verify_pass(store: &dyn Store, text: &str) -> lectern_lms::Result<Pass> {
    let pass = Pass::parse(text).ok_or_else(gates::unknown_gate)?;
    let matches_stored_key =
        |stored: &[u8]| PassKey::new(&pass.gate_id, stored).is_some_and(|key| pass.is_signed_by(&key));
    gates::authenticate(store, &pass.gate_id, matches_stored_key)?;
    Ok(pass)
}

fn connection_of(pass: Pass) -> GateConnection {
    GateConnection { gate_id: pass.gate_id, connection_id: pass.connection_id }
}

/// Returns the address under which guesses made through an SSH gate are throttled. The client address that the gate
/// reports is hashed to one of 256 networks that no real client uses.
///
/// A compromised gate can report any address. With only 256 networks, it can't make unlimited guesses by inventing
/// addresses. It also can't get a directly connected user throttled by reporting that user's address.
fn throttle_address(reported: IpAddr) -> IpAddr {
    let bucket = blake3::hash(network(reported).to_string().as_bytes()).as_bytes()[0];
    Ipv6Addr::new(0x100, 0, 1, bucket.into(), 0, 0, 0, 0).into()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::net::Ipv4Addr;

    use super::*;

    #[test]
    fn gate_addresses_are_mapped_to_256_networks() {
        let reported = (0..5_000).map(|number| IpAddr::V4(Ipv4Addr::from_bits(0x0a00_0000 + number)));
        let networks: BTreeSet<IpAddr> = reported.map(|address| network(throttle_address(address))).collect();
        assert_eq!(networks.len(), 256);
        let [one, other] = ["2001:db8::1", "2001:db8::2"].map(|text| throttle_address(text.parse().unwrap()));
        assert_eq!(one, other, "an IPv6 network is throttled as one address");
    }

    #[test]
    fn gate_sign_in_lifetime_equals_connection_time_limit() {
        assert_eq!(lectern_lms::limits::GATE_SIGN_IN_MS, gate::MAX_CONNECTION_MS);
    }
}
