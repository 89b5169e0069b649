//! Ssh keys, and the calls of ssh gates.

use std::net::{IpAddr, Ipv6Addr};

use lectern_lms::{Store, gates, ssh_keys};
use lectern_proto::internal::v1::{AddGate, GateConnection, SignInWithSshKey, command::Body};
use lectern_proto::v1;
use lectern_rpc::gate::{self, Pass, PassKey};
use prost::Message as _;
use tonic::metadata::MetadataMap;
use tonic::{Request, Response, Status};

use super::metadata::Caller;
use super::{Api, auth, errors, service};
use crate::limits::network;

service! {
    SshService {
        async fn add_ssh_key(
            &self,
            request: Request<v1::AddSshKeyRequest>,
        ) -> Result<Response<v1::AddSshKeyResponse>, Status> {
            require_public_key(request.get_ref())?;
            self.write(request, Body::AddSshKey).await
        }
        async fn add_gate(&self, request: Request<v1::AddGateRequest>) -> Result<Response<v1::AddGateResponse>, Status> {
            self.at_leader(request, async |caller, request| self.add_gate_here(&caller, request).await).await
        }
        async fn check_gate(
            &self,
            request: Request<v1::CheckGateRequest>,
        ) -> Result<Response<v1::CheckGateResponse>, Status> {
            let v1::CheckGateRequest { secret, fingerprint } = request.into_inner();
            let checked = self.look(move |store, _| {
                let gate = Some(by_secret(store, &secret)?);
                Ok(v1::CheckGateResponse { gate, key_is_known: ssh_keys::find(store, &fingerprint)?.is_some() })
            });
            checked.await.map(Response::new)
        }
        async fn sign_in_with_ssh_key(
            &self,
            request: Request<v1::SignInWithSshKeyRequest>,
        ) -> Result<Response<v1::SignInResponse>, Status> {
            self.at_leader(request, async |caller, request| self.sign_in_with_key_here(&caller, request).await).await
        }
        async fn end_gate_connection(
            &self,
            request: Request<v1::EndGateConnectionRequest>,
        ) -> Result<Response<v1::EndGateConnectionResponse>, Status> {
            self.at_leader(request, async |caller, request| self.end_connection_here(&caller, request).await).await
        }
    }
}

/// Refuses everything but a public key, so that a private one never reaches the log.
fn require_public_key(request: &v1::AddSshKeyRequest) -> Result<(), Status> {
    ssh_keys::parse(&request.public_key).map(drop).map_err(errors::from_failure)
}

impl Api {
    async fn add_gate_here(&self, caller: &Caller, request: v1::AddGateRequest) -> Result<v1::AddGateResponse, Status> {
        let _share = self.room_for_change(caller, request.encoded_len()).await?;
        let mut random = [0; blake3::KEY_LEN];
        getrandom::fill(&mut random).map_err(|error| errors::internal(&error.to_string()))?;
        let body =
            Body::AddGate(AddGate { name: request.name, secret_hash: blake3::hash(&random).as_bytes().to_vec() });
        let added: v1::AddGateResponse = self.propose_secret(caller, body).await?;
        let gate = added.gate.unwrap_or_default();
        Ok(v1::AddGateResponse { secret: gate::secret_text(&gate.gate_id, random), gate: Some(gate) })
    }

    async fn sign_in_with_key_here(
        &self,
        caller: &Caller,
        request: v1::SignInWithSshKeyRequest,
    ) -> Result<v1::SignInResponse, Status> {
        let v1::SignInWithSshKeyRequest { secret, fingerprint } = request;
        let gate = self.look(move |store, _| by_secret(store, &secret)).await?;
        if caller.gate.as_ref().is_none_or(|connection| connection.gate_id != gate.gate_id) {
            return Err(errors::from_failure(gates::unknown()));
        }
        let token = auth::new_token()?;
        let body = Body::SignInWithSshKey(SignInWithSshKey { fingerprint, new_token_id: token.id });
        let response: v1::SignInResponse = self.propose_secret(caller, body).await?;
        Ok(v1::SignInResponse { token: token.text, ..response })
    }

    async fn end_connection_here(
        &self,
        caller: &Caller,
        request: v1::EndGateConnectionRequest,
    ) -> Result<v1::EndGateConnectionResponse, Status> {
        let signed_in = self.look(move |store, _| {
            let connection = connection_of(verified(store, &request.pass)?);
            Ok(gates::has_sign_ins(store, &connection)?.then_some(connection))
        });
        // Anybody can connect to a gate. Without a sign-in that costs no entry in the log.
        let Some(connection) = signed_in.await? else { return Ok(v1::EndGateConnectionResponse {}) };
        self.propose_secret(caller, Body::EndGateConnection(connection)).await
    }

    /// Notes the connection and the address that a call's pass names. A call with a bad pass is refused: otherwise it would sign
    /// in with all rights.
    pub(super) async fn believe_pass(&self, caller: &mut Caller, metadata: &MetadataMap) -> Result<(), Status> {
        let Some(shown) = metadata.get(gate::PASS) else { return Ok(()) };
        let shown = shown.to_str().unwrap_or_default().to_owned();
        let pass = self.look(move |store, now_ms| {
            let pass = verified(store, &shown)?;
            gates::require_fresh(pass.until_ms, now_ms)?;
            Ok(pass)
        });
        let pass = pass.await?;
        caller.address = Some(counted_address(pass.address));
        caller.gate = Some(connection_of(pass));
        Ok(())
    }
}

fn by_secret(store: &dyn Store, secret: &str) -> lectern_lms::Result<v1::Gate> {
    let key = PassKey::of_secret(secret).ok_or_else(gates::unknown)?;
    gates::verified(store, key.gate_id(), |stored| PassKey::new(key.gate_id(), stored).is_some_and(|it| it == key))
}

fn verified(store: &dyn Store, text: &str) -> lectern_lms::Result<Pass> {
    let pass = Pass::read(text).ok_or_else(gates::unknown)?;
    let is_its_own = |stored: &[u8]| PassKey::new(&pass.gate_id, stored).is_some_and(|key| pass.is_made_with(&key));
    gates::verified(store, &pass.gate_id, is_its_own)?;
    Ok(pass)
}

fn connection_of(pass: Pass) -> GateConnection {
    GateConnection { gate_id: pass.gate_id, connection_id: pass.connection_id }
}

/// Returns the address under which the guesses of a person at a gate are counted: one of 256 networks that no machine has.
///
/// A taken-over gate can name any address. It must not get unlimited guesses by that, or slow down people who connect directly.
fn counted_address(named: IpAddr) -> IpAddr {
    let place = blake3::hash(network(named).to_string().as_bytes()).as_bytes()[0];
    Ipv6Addr::new(0x100, 0, 1, place.into(), 0, 0, 0, 0).into()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::net::Ipv4Addr;

    use super::*;

    #[test]
    fn a_gate_can_name_many_guessers_but_not_any_number() {
        let named = (0..5_000).map(|number| IpAddr::V4(Ipv4Addr::from_bits(0x0a00_0000 + number)));
        let counted: BTreeSet<IpAddr> = named.map(|address| network(counted_address(address))).collect();
        assert_eq!(counted.len(), 256);
        let [one, other] = ["2001:db8::1", "2001:db8::2"].map(|text| counted_address(text.parse().unwrap()));
        assert_eq!(one, other, "one IPv6 network is one guesser");
    }

    #[test]
    fn a_sign_in_lasts_as_long_as_its_connection_may() {
        assert_eq!(lectern_lms::limits::GATE_SIGN_IN_MS, gate::CONNECTION_MS);
    }
}
