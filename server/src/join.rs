//! Joins an existing cluster, turning an empty data directory into a new node.
//!
//! A join can be interrupted at any step and retried, and the node still gets the same node id. This works because the
//! node saves a unique id (its incarnation) before it contacts the cluster, and the cluster assigns one node id per
//! incarnation.
//!
//! The log is initialized last. Once the log exists, the directory belongs to the node, and the node can start without
//! a join token.

use std::fmt;
use std::net::ToSocketAddrs;
use std::path::Path;
use std::time::{Duration, Instant};

use lectern_client::setup::{InvalidJoinToken, JoinTokenText, files};
use lectern_proto::v1::{CertificateAuthority, JoinRequest, JoinResponse};
use lectern_raft::Identity;
use lectern_rpc::v1::membership_service_client::MembershipServiceClient;
use lectern_tls::Trust;
use tonic::transport::Endpoint;
use tonic::{Code, Status};

use crate::cluster_identity::{Joined, JoinedMember};
use crate::config::Config;
use crate::peer;
use crate::store::{Caches, DataDir, DiskProblem, NodeDisk};
use crate::subcommand::CliError;
use crate::tls::{Tls, renewal};

const CONNECT_DEADLINE: Duration = Duration::from_secs(5);
const CALL_DEADLINE: Duration = Duration::from_secs(30);
/// How long to keep retrying while the cluster is unavailable, for example during an election.
const JOIN_TIMEOUT: Duration = Duration::from_secs(30);
const RETRY_INTERVAL: Duration = Duration::from_millis(300);
/// How often to log a join error that keeps repeating.
const LOG_INTERVAL: Duration = Duration::from_secs(10);

/// The join token and contact addresses that an operator gave the node. The `Debug` output omits the token.
#[derive(Clone)]
pub struct Invitation {
    /// The join token, or `@` followed by the path of a file that contains the token.
    pub token: String,
    /// The client addresses of existing cluster nodes, as `HOST:PORT`.
    pub contacts: Vec<String>,
}

impl fmt::Debug for Invitation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Invitation").field("contacts", &self.contacts).finish_non_exhaustive()
    }
}

/// An error while joining a cluster. The message tells the operator how to fix the problem.
#[derive(Debug, thiserror::Error)]
pub enum JoinError {
    /// The join token is malformed.
    #[error(transparent)]
    Token(#[from] InvalidJoinToken),
    /// The token file could not be read.
    #[error("cannot read the join token from {path}: {source}")]
    TokenFile {
        /// The file's path.
        path: String,
        /// The underlying I/O error.
        source: std::io::Error,
    },
    /// The node's storage could not be opened or initialized.
    #[error(transparent)]
    Disk(#[from] DiskProblem),
    /// The node's configuration is incomplete or does not match the token.
    #[error("{0}")]
    Configuration(String),
    /// The CA's files or the node's certificate could not be written.
    #[error("{0}")]
    Certificates(CliError),
    /// The system's random number generator failed.
    #[error(transparent)]
    Random(#[from] crate::services::secrets::NoRandomness),
    /// The cluster rejected the join request or could not be reached.
    #[error("{contact} refused to let this node join: {problem}")]
    Refused {
        /// The address of the node that was contacted.
        contact: String,
        /// The error message.
        problem: String,
    },
}

/// Joins the cluster and returns the node's identity. If the data directory already belongs to a cluster, just returns
/// the stored identity.
pub async fn join(config: &Config, invitation: &Invitation) -> Result<Identity, JoinError> {
    let disk = NodeDisk::open(&config.data_dir, &Caches::new(8 << 20, 8 << 20))?;
    if let Some(identity) = disk.identity {
        return Ok(identity);
    }
    let token = invitation.token()?;
    check_security(config, &token, &invitation.contacts)?;
    let ca_dir = config.tls.as_ref().and_then(|tls| tls.ca_dir.as_deref());
    let request = JoinRequest {
        wants_authority: ca_dir.is_some(),
        token: token.to_string(),
        incarnation: incarnation(&disk.data)?,
        client_address: config.client_address().into(),
        peer_address: config.peer_address().into(),
        version: env!("CARGO_PKG_VERSION").into(),
        max_feature_level: lectern_proto::FORMAT,
    };
    files::step_done("incarnation");
    let mut response = request_join(&invitation.contacts, &token, &request).await?;
    files::step_done("admitted");
    if let Some(dir) = ca_dir {
        save_authority(dir, response.authority.take()).map_err(JoinError::Certificates)?;
    }
    let identity = init_data_dir(&disk, request.incarnation, response)?;
    tracing::info!(node = identity.node, cluster = identity.cluster_id, "joined a cluster");
    Ok(identity)
}

/// Saves the CA's key and certificates, which the cluster sent in its join response.
fn save_authority(dir: &Path, authority: Option<CertificateAuthority>) -> Result<(), CliError> {
    let authority = authority.ok_or("the cluster sent no certificate authority")?;
    files::create_folder(dir)?;
    files::write(&dir.join("ca.key"), &authority.key)?;
    if !authority.succession.is_empty() {
        files::write(&dir.join("succession.pem"), &authority.succession)?;
    }
    files::write(&dir.join("ca.pem"), &authority.certificates)
}

/// If TLS is configured, checks that the node has a certificate for its node id. The id is assigned when the node
/// joins, so the certificate can only be issued after the join. If the node has the CA's key, this function issues the
/// certificate itself.
pub fn require_certificate(config: &Config, identity: &Identity) -> Result<(), JoinError> {
    let Some(files) = &config.tls else { return Ok(()) };
    let node = identity.node;
    let renewed = renewal::renew(config, &identity.cluster_id, node);
    let loaded = Tls::load(files.paths());
    let Err(problem) = loaded.and_then(|tls| tls.require_owner(&identity.cluster_id, node)) else { return Ok(()) };
    renewed.map_err(JoinError::Certificates)?;
    let host = config.peer_address().rsplit_once(':').map_or("HOST", |(host, _)| host.trim_matches(['[', ']']));
    Err(JoinError::Configuration(format!(
        "this is now node {node} of cluster {}, and needs a certificate before it can start ({problem}). On the \
         machine with the certificate authority, run\n  lectern-server certs node --dir certs --node {node} --host \
         {host}\nThen copy the new files to {} and {}, and start this node again with the same command",
        identity.cluster_id,
        files.cert.display(),
        files.key.display()
    )))
}

impl Invitation {
    fn token(&self) -> Result<JoinTokenText, JoinError> {
        let text = match self.token.strip_prefix('@') {
            None => self.token.clone(),
            Some(path) => std::fs::read_to_string(path)
                .map_err(|source| JoinError::TokenFile { path: path.to_owned(), source })?,
        };
        Ok(text.parse()?)
    }
}

/// Checks that the node and the cluster agree on whether to use TLS, and that the token will not cross the network
/// unencrypted.
fn check_security(config: &Config, token: &JoinTokenText, contacts: &[String]) -> Result<(), JoinError> {
    let refuse = |problem: String| Err(JoinError::Configuration(problem));
    match (&token.authority, &config.tls) {
        (Some(_), None) => {
            return refuse(
                "the cluster uses TLS, but this node does not; add [tls] with the files that it will use".into(),
            );
        }
        (None, Some(_)) => {
            return refuse(
                "this node has [tls], but the cluster does not use TLS; give it to all nodes or to none".into(),
            );
        }
        _ => {}
    }
    for contact in contacts {
        let found: Vec<_> = contact
            .to_socket_addrs()
            .map_err(|problem| JoinError::Configuration(format!("cannot find {contact}: {problem}; write HOST:PORT")))?
            .collect();
        if token.authority.is_none() && !found.iter().all(|address| address.ip().is_loopback()) {
            return refuse(format!(
                "{contact} is on another machine, and without TLS the token would cross the network in clear text"
            ));
        }
    }
    Ok(())
}

/// Returns this node's incarnation id. The first call generates the id and saves it, so that the id is on disk before
/// the cluster sees it.
fn incarnation(data: &DataDir) -> Result<String, DiskProblem> {
    let path = data.joining();
    if let Ok(text) = std::fs::read_to_string(&path)
        && lectern_lms::ids::is_id(text.trim())
    {
        return Ok(text.trim().to_owned());
    }
    let fresh = ulid::Ulid::generate().to_string();
    data.write_file(&path, fresh.as_bytes())?;
    Ok(fresh)
}

/// Sends the join request to each contact in turn until one answers. Retries for up to `JOIN_TIMEOUT` while the cluster
/// is unavailable.
async fn request_join(
    contacts: &[String],
    token: &JoinTokenText,
    request: &JoinRequest,
) -> Result<JoinResponse, JoinError> {
    let deadline = Instant::now() + JOIN_TIMEOUT;
    let mut last_logged: Option<(String, Instant)> = None;
    for contact in contacts.iter().cycle() {
        match call_join(contact, token, request).await {
            Ok(response) if response.cluster_id == token.cluster_id && response.node_id > 0 => return Ok(response),
            Ok(response) => {
                let problem =
                    format!("it belongs to cluster {}; call a node of the token's cluster", response.cluster_id);
                return Err(JoinError::Refused { contact: contact.clone(), problem });
            }
            Err(status) if status.code() == Code::Unavailable && Instant::now() < deadline => {
                let problem = status.message();
                // Retries happen three times a second, so only log a repeated error occasionally.
                if last_logged.as_ref().is_none_or(|(before, at)| before != problem || at.elapsed() >= LOG_INTERVAL) {
                    tracing::info!(contact, problem, "cannot join yet");
                    last_logged = Some((problem.to_owned(), Instant::now()));
                }
                tokio::time::sleep(RETRY_INTERVAL).await;
            }
            Err(status) => {
                let problem = status.message().to_owned();
                return Err(JoinError::Refused { contact: contact.clone(), problem });
            }
        }
    }
    Err(JoinError::Configuration("name a node of the cluster: --contact HOST:PORT, its client address".into()))
}

async fn call_join(contact: &str, token: &JoinTokenText, request: &JoinRequest) -> Result<JoinResponse, Status> {
    let trust = token.authority.map_or(Trust::Loopback, Trust::Fingerprint);
    let connector = trust.node_connector(None).without_proxy();
    connector.resolve(contact).await;
    let unreachable = |error: tonic::transport::Error| peer::error_to_status(&error, Code::Unavailable);
    let endpoint = Endpoint::from_shared(format!("http://{contact}")).map_err(unreachable)?;
    let endpoint = endpoint.connect_timeout(CONNECT_DEADLINE).timeout(CALL_DEADLINE);
    let channel = endpoint.connect_with_connector(connector).await.map_err(unreachable)?;
    let joined = MembershipServiceClient::new(channel).join(request.clone()).await;
    joined.map(tonic::Response::into_inner).map_err(|status| peer::error_to_status(&status, status.code()))
}

/// Initializes the data directory from the join response: saves the response, then creates the log.
fn init_data_dir(disk: &NodeDisk, incarnation: String, response: JoinResponse) -> Result<Identity, DiskProblem> {
    let JoinResponse { node_id: node, cluster_id, epoch, members, cluster_secret, .. } = response;
    let members = members.into_iter().map(|member| JoinedMember {
        node: member.node_id,
        peer_address: member.peer_address,
        client_address: member.client_address,
    });
    let joined = Joined::new(cluster_id.clone(), node, members.collect(), &cluster_secret);
    disk.data.write_file(&disk.data.joined(), joined.to_json().as_bytes())?;
    files::step_done("joined.json");
    let identity = Identity { cluster_id, epoch, node, incarnation };
    lectern_raft::bootstrap_log(&disk.log, &identity, &[])?;
    // The saved incarnation file is no longer needed.
    let _ignored = std::fs::remove_file(disk.data.joining());
    Ok(identity)
}

/// Returns the identity of the node in `data_dir`, or `None` if the directory is not initialized.
pub fn stored_identity(data_dir: &Path) -> Result<Option<Identity>, JoinError> {
    if !data_dir.join("log").is_dir() {
        return Ok(None);
    }
    Ok(NodeDisk::open(data_dir, &Caches::new(8 << 20, 8 << 20))?.identity)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn config(data: &Path, more: &str) -> Config {
        let listen = "client_listen = \"127.0.0.1:1\"\npeer_listen = \"127.0.0.1:2\"";
        toml::from_str(&format!("data_dir = \"{}\"\n{listen}\n{more}", data.display())).unwrap()
    }

    fn token(authority: bool) -> JoinTokenText {
        let authority = authority.then(|| "ab".repeat(32).parse().unwrap());
        JoinTokenText::new(&ulid::Ulid::generate().to_string(), authority).unwrap()
    }

    #[test]
    fn incarnation_is_reused_unless_corrupt() {
        let temp = tempfile::tempdir().unwrap();
        let data = DataDir::lock(temp.path()).unwrap();
        let first = incarnation(&data).unwrap();
        assert_eq!(incarnation(&data).unwrap(), first);
        std::fs::write(data.joining(), "torn").unwrap();
        assert_ne!(incarnation(&data).unwrap(), first);
    }

    #[test]
    fn data_dir_is_initialized_from_join_response() {
        let temp = tempfile::tempdir().unwrap();
        let disk = NodeDisk::open(temp.path(), &Caches::new(8 << 20, 8 << 20)).unwrap();
        let incarnation = incarnation(&disk.data).unwrap();
        let response = JoinResponse {
            node_id: 4,
            cluster_id: "c".into(),
            epoch: 3,
            cluster_secret: vec![7; 32],
            ..JoinResponse::default()
        };
        let identity = init_data_dir(&disk, incarnation.clone(), response).unwrap();
        assert_eq!(identity, Identity { cluster_id: "c".into(), epoch: 3, node: 4, incarnation });
        assert!(!disk.data.joining().exists());
        drop(disk);
        assert_eq!(stored_identity(temp.path()).unwrap(), Some(identity));
    }

    #[test]
    fn rejects_unencrypted_remote_join_and_mismatched_tls_settings() {
        let temp = tempfile::tempdir().unwrap();
        let clear = config(temp.path(), "");
        let secured = config(temp.path(), "[tls]\ncert = \"a\"\nkey = \"b\"\nca = \"c\"");
        let check = |config: &Config, authority, contact: &str| {
            check_security(config, &token(authority), &[contact.to_owned()]).map_err(|error| error.to_string())
        };
        assert_eq!(check(&clear, false, "127.0.0.1:7600"), Ok(()));
        assert_eq!(check(&secured, true, "192.0.2.1:7600"), Ok(()));
        assert!(check(&clear, false, "192.0.2.1:7600").unwrap_err().contains("in clear text"));
        assert!(check(&clear, true, "127.0.0.1:7600").unwrap_err().contains("this node does not"));
        assert!(check(&secured, false, "127.0.0.1:7600").unwrap_err().contains("the cluster does not use TLS"));
        assert!(check(&clear, false, "nonsense").unwrap_err().contains("HOST:PORT"));
    }

    #[test]
    fn error_for_missing_certificate_explains_the_fix() {
        let temp = tempfile::tempdir().unwrap();
        let secured =
            config(temp.path(), "[tls]\ncert = \"/nowhere/n.pem\"\nkey = \"/nowhere/n.key\"\nca = \"/nowhere/ca\"");
        let identity = Identity { cluster_id: "c".into(), epoch: 1, node: 4, incarnation: "i".into() };
        let message = require_certificate(&secured, &identity).unwrap_err().to_string();
        for part in ["node 4 of cluster c", "certs node --dir certs --node 4 --host 127.0.0.1", "/nowhere/n.key"] {
            assert!(message.contains(part), "{message}");
        }
        assert!(require_certificate(&config(temp.path(), ""), &identity).is_ok());
        let tls = "[tls]\ncert = \"a\"\nkey = \"b\"\nca = \"c\"";
        let ipv6 = config(temp.path(), &format!("peer_advertise = \"[2001:db8::4]:7601\"\n{tls}"));
        let message = require_certificate(&ipv6, &identity).unwrap_err().to_string();
        assert!(message.contains("--host 2001:db8::4\n"), "{message}");
    }

    #[test]
    fn invitation_debug_output_hides_token() {
        let invitation = Invitation { token: token(true).to_string(), contacts: vec!["n1:7600".into()] };
        let shown = format!("{invitation:?}");
        assert!(shown.contains("n1:7600") && !shown.contains("lcj_"), "{shown}");
    }

    #[test]
    fn reads_token_from_file() {
        let temp = tempfile::tempdir().unwrap();
        let path = temp.path().join("token");
        let token = token(false);
        std::fs::write(&path, format!("{token}\n")).unwrap();
        let invitation = |text: String| Invitation { token: text, contacts: Vec::new() };
        assert_eq!(invitation(format!("@{}", path.display())).token().unwrap(), token);
        assert_eq!(invitation(token.to_string()).token().unwrap(), token);
        assert!(matches!(invitation("@/nowhere".into()).token(), Err(JoinError::TokenFile { .. })));
    }
}
