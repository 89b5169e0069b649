//! Ensures that a token is only sent to the cluster that issued it.
//!
//! With TLS, the certificate authority proves which cluster a node belongs to. Without TLS, the client asks the node
//! for its cluster id, once per connection. If the node belongs to a different cluster, calls are sent to it without
//! the token. Calls that need a token then fail with `OTHER_CLUSTER`.

use tonic::metadata::MetadataMap;
use tonic::{Code, Status};

use crate::attempt::attach_token;
use crate::connection::Connection;
use crate::error::status_with_reason;
use crate::node::Node;
use crate::{Client, Reason, Secret};

/// The cluster that issued a token.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Issuer {
    /// The token belongs to the cluster that is being called. Either the token was supplied for this cluster, or the CA
    /// proves that this cluster issued the token.
    #[default]
    Current,
    /// The cluster with this id, or any cluster restored from its backup.
    Cluster(String),
    /// Another cluster, whose CA differs from the CA of the cluster being called.
    OtherCa,
}

/// Whether the token may be sent to a particular node.
#[derive(Debug)]
pub(crate) enum TokenDecision {
    /// Send this token. It is `None` if no user is signed in.
    Allowed(Option<Secret>),
    /// Don't send the token, because a different cluster issued it.
    Withheld,
}

impl Client {
    /// Decides whether the token may be sent over `connection`.
    pub(crate) async fn token_for(&self, connection: &Connection) -> Result<TokenDecision, Status> {
        let (token, issuer) = self.credentials();
        if token.is_none() {
            return Ok(TokenDecision::Allowed(None));
        }
        let is_issuer = match issuer {
            Issuer::Current => true,
            Issuer::Cluster(id) => {
                let status = connection.first_status().await?;
                status.cluster_id == id || status.predecessor_ids.contains(&id)
            }
            Issuer::OtherCa => false,
        };
        Ok(if is_issuer { TokenDecision::Allowed(token) } else { TokenDecision::Withheld })
    }

    /// Adds the token to the metadata of a call that requires a token. Fails if `node` doesn't belong to the cluster
    /// that issued the token, or if it is too old.
    pub(crate) async fn authorise(
        &self,
        node: &Node,
        connection: &Connection,
        metadata: &mut MetadataMap,
    ) -> Result<(), Status> {
        self.check_release(node, connection).await?;
        match self.token_for(connection).await? {
            TokenDecision::Allowed(token) => attach_token(metadata, token.as_ref()),
            TokenDecision::Withheld => Err(other_cluster_status(&node.address)),
        }
    }
}

/// Creates the `OTHER_CLUSTER` refusal, for a call that needs a token but reached a node of a different cluster.
pub(crate) fn other_cluster_status(address: &str) -> Status {
    let message = format!("{address} is not the server that you signed in to; your token was not sent there");
    status_with_reason(Code::Unauthenticated, Reason::OtherCluster, message)
}
