//! Tests the verification rules in the crate's documentation, using handshakes over real sockets.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use lectern_tls::certs::{Authority, Issued, ValidityPeriod};
use lectern_tls::{
    Accepts, ClientConfig, Connector, Fingerprint, Material, MaterialError, Name, OwnCertificate, Paths, Problem,
    Trust, Untrusted,
};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

const TIMEOUT: Duration = Duration::from_mins(2);
const HELLO: &[u8] = b"hello";

/// A test cluster's CA, stored in a temporary directory.
struct Cluster {
    dir: tempfile::TempDir,
    id: &'static str,
}

impl Cluster {
    fn new(id: &'static str) -> Self {
        let dir = tempfile::tempdir().unwrap();
        Authority::create(dir.path(), id, ValidityPeriod::days(10)).unwrap();
        Self { dir, id }
    }

    fn authority(&self) -> Authority {
        Authority::open(self.dir.path()).unwrap()
    }

    fn ca(&self) -> PathBuf {
        self.dir.path().join("ca.pem")
    }

    fn paths(&self, issued: Issued) -> Paths {
        Paths { certificate: issued.certificate, key: issued.key, authorities: vec![self.ca()] }
    }

    fn node(&self, node: u64) -> Material {
        self.node_valid_for(node, ValidityPeriod::days(1))
    }

    fn node_valid_for(&self, node: u64, term: ValidityPeriod) -> Material {
        let issued = self.authority().issue_node(node, &["127.0.0.1".into()], term, false).unwrap();
        Material::load(&self.paths(issued)).unwrap()
    }

    fn operator(&self, name: &str, term: ValidityPeriod) -> OwnCertificate {
        let issued = self.authority().issue_operator(name, term, false).unwrap();
        OwnCertificate::load(&issued.certificate, &issued.key).unwrap()
    }

    fn trust_by_fingerprint(&self) -> Trust {
        Trust::Fingerprint(self.authority().fingerprint())
    }

    fn trust_by_ca_file(&self) -> Trust {
        Trust::from_file(&self.ca()).unwrap()
    }

    /// Returns the connector of a program that trusts this cluster's fingerprint.
    fn program(&self, identity: Option<&OwnCertificate>) -> Connector {
        self.trust_by_fingerprint().node_connector(identity)
    }

    fn issue_node(&self, node: u64) -> Issued {
        self.authority().issue_node(node, &[], ValidityPeriod::days(1), false).unwrap()
    }

    fn name(&self, node: u64) -> Name {
        Name::Node { cluster: self.id.into(), node }
    }
}

/// Returns a connector for a metrics collector, which uses HTTP/1.1.
fn collector_connector(cluster: &Cluster, identity: Option<&OwnCertificate>) -> Connector {
    let mut config = ClientConfig::clone(&cluster.trust_by_fingerprint().node_config(identity).unwrap());
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    let config = Arc::new(config);
    Connector::tls(move || config.clone())
}

fn node_connector(material: &Material, target: u64) -> Connector {
    let material = material.clone();
    Connector::tls(move || material.client_config(target))
}

/// Performs one handshake. Returns the client's result and the server's result. The server's result holds the client's
/// name, if any.
async fn handshake(
    node: &Material,
    accepts: Accepts,
    connector: Connector,
) -> (Result<(), Problem>, Result<Option<Name>, Problem>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    let server_config = node.server_config(accepts);
    let server = tokio::spawn(async move {
        let (tcp, _) = listener.accept().await.unwrap();
        let mut tls = TlsAcceptor::from(server_config)
            .accept(tcp)
            .await
            .map_err(|error| Problem::from_io_error(&error).unwrap())?;
        let client_name = tls.get_ref().1.peer_certificates().map(|client_name| Name::of(&client_name[0]).unwrap());
        tls.write_all(HELLO).await.unwrap();
        tls.shutdown().await.unwrap();
        Ok(client_name)
    });
    let client = async {
        let mut stream = connector.connect("127.0.0.1", port).await?;
        let mut received = Vec::new();
        stream.read_to_end(&mut received).await?;
        assert_eq!(received, HELLO);
        Ok(())
    };
    let client: std::io::Result<()> = tokio::time::timeout(TIMEOUT, client).await.unwrap();
    let client = client.map_err(|error| Problem::from_io_error(&error).unwrap_or_else(|| panic!("{error}")));
    (client, server.await.unwrap())
}

#[tokio::test]
async fn client_connects_to_node_with_trusted_ca() {
    let cluster = Cluster::new("C1");
    let node = cluster.node(1);
    for trust in [cluster.trust_by_fingerprint(), cluster.trust_by_ca_file()] {
        let results = handshake(&node, Accepts::Everybody, trust.node_connector(None)).await;
        assert_eq!(results, (Ok(()), Ok(None)));
    }
}

#[tokio::test]
async fn mismatch_error_includes_both_fingerprints() {
    let (cluster, other) = (Cluster::new("C1"), Cluster::new("C1"));
    let (expected, found) = (other.authority().fingerprint(), cluster.authority().fingerprint());
    let results = handshake(&cluster.node(1), Accepts::Everybody, other.program(None)).await;
    let problem = results.0.unwrap_err();
    assert_eq!(problem, Problem::Untrusted(Untrusted::FingerprintMismatch { expected, found: vec![found] }));
    let message = problem.to_string();
    assert!(message.contains(&expected.to_string()) && message.contains(&found.to_string()), "{message}");
    assert!(matches!(results.1, Err(Problem::NotAccepted(_))), "{:?}", results.1);
}

#[tokio::test]
async fn rejects_node_signed_by_untrusted_ca() {
    let (cluster, other) = (Cluster::new("C1"), Cluster::new("C1"));
    let results = handshake(&cluster.node(1), Accepts::Everybody, other.trust_by_ca_file().node_connector(None)).await;
    assert_eq!(results.0, Err(Problem::Untrusted(Untrusted::UnknownAuthority)));
    // A CA's certificate is public, so an impostor can append that certificate to a chain that the CA didn't sign.
    let issued = cluster.issue_node(2);
    let forged = std::fs::read_to_string(&issued.certificate).unwrap() + &std::fs::read_to_string(other.ca()).unwrap();
    std::fs::write(&issued.certificate, forged).unwrap();
    let impostor = Material::load(&cluster.paths(issued)).unwrap();
    let results = handshake(&impostor, Accepts::Everybody, other.program(None)).await;
    assert_eq!(results.0, Err(Problem::Untrusted(Untrusted::UnknownAuthority)));
}

#[tokio::test]
async fn rejects_expired_server_and_client_certificates() {
    let cluster = Cluster::new("C1");
    let issued = cluster.authority().issue_node(1, &[], ValidityPeriod::seconds(-100, -10), false).unwrap();
    let error = Material::load(&cluster.paths(issued)).unwrap_err();
    assert!(matches!(error, MaterialError::Unacceptable { reason: Untrusted::Expired { .. }, .. }), "{error}");
    // This certificate is valid when the node loads it, and expires while the node is running.
    let expiring = cluster.node_valid_for(2, ValidityPeriod::seconds(-100, 5));
    let start = Instant::now();
    loop {
        match handshake(&expiring, Accepts::Everybody, cluster.program(None)).await.0 {
            Err(Problem::Untrusted(Untrusted::Expired { .. })) => break,
            Err(other) => panic!("{other}"),
            Ok(()) => assert!(start.elapsed() < TIMEOUT, "it never expired"),
        }
    }
    let ada = cluster.operator("ada", ValidityPeriod::seconds(-100, -10));
    let results = handshake(&cluster.node(3), Accepts::Everybody, cluster.program(Some(&ada))).await;
    assert!(matches!(results.1, Err(Problem::Untrusted(Untrusted::Expired { .. }))), "{:?}", results.1);
    assert!(matches!(results.0, Err(Problem::NotAccepted(_))), "{:?}", results.0);
}

#[tokio::test]
async fn operator_cannot_act_as_node() {
    let cluster = Cluster::new("C1");
    let (node, ada) = (cluster.node(1), cluster.operator("ada", ValidityPeriod::days(1)));
    let name = Name::Operator { cluster: "C1".into(), name: "ada".into() };
    let results = handshake(&node, Accepts::Everybody, cluster.program(Some(&ada))).await;
    assert_eq!(results, (Ok(()), Ok(Some(name.clone()))));
    let results = handshake(&node, Accepts::Nodes, cluster.program(Some(&ada))).await;
    assert_eq!(results.1, Err(Problem::Untrusted(Untrusted::NotANode { found: name })));
    let issued = cluster.authority().issue_operator("bob", ValidityPeriod::days(1), false).unwrap();
    let error = Material::load(&cluster.paths(issued)).unwrap_err();
    assert!(matches!(error, MaterialError::Unacceptable { reason: Untrusted::WrongUsage, .. }), "{error}");
}

#[tokio::test]
async fn collector_certificate_is_only_for_metrics() {
    let cluster = Cluster::new("C1");
    let node = cluster.node(1);
    let issued = cluster.authority().issue_collector("prometheus", ValidityPeriod::days(1), false).unwrap();
    let identity = OwnCertificate::load(&issued.certificate, &issued.key).unwrap();
    let name = Name::Collector { cluster: "C1".into(), name: "prometheus".into() };
    let results = handshake(&node, Accepts::Collectors, collector_connector(&cluster, Some(&identity))).await;
    assert_eq!(results, (Ok(()), Ok(Some(name.clone()))));
    let results = handshake(&node, Accepts::Collectors, collector_connector(&cluster, None)).await;
    assert_eq!(results.1, Err(Problem::NoCertificate));
    let results = handshake(&node, Accepts::Nodes, cluster.program(Some(&identity))).await;
    assert_eq!(results.1, Err(Problem::Untrusted(Untrusted::NotANode { found: name })));
}

#[tokio::test]
async fn node_verifies_that_it_reached_the_dialled_peer() {
    let cluster = Cluster::new("C1");
    let (one, two) = (cluster.node(1), cluster.node(2));
    let results = handshake(&two, Accepts::Nodes, node_connector(&one, 2)).await;
    assert_eq!(results, (Ok(()), Ok(Some(cluster.name(1)))));
    let results = handshake(&two, Accepts::Nodes, node_connector(&one, 3)).await;
    assert_eq!(results.0, Err(Problem::Untrusted(Untrusted::WrongNode { found: cluster.name(2), expected: 3 })));
}

#[tokio::test]
async fn peers_need_certificate_from_trusted_ca() {
    let cluster = Cluster::new("C1");
    let node = cluster.node(1);
    let results = handshake(&node, Accepts::Nodes, cluster.program(None)).await;
    assert_eq!(results.1, Err(Problem::NoCertificate));
    assert!(matches!(results.0, Err(Problem::NotAccepted(_))), "{:?}", results.0);
    // This node claims the same cluster id but has a different CA, so neither side trusts the other.
    let stranger = Cluster::new("C1").node(2);
    let results = handshake(&node, Accepts::Nodes, node_connector(&stranger, 1)).await;
    assert_eq!(results.0, Err(Problem::Untrusted(Untrusted::UnknownAuthority)));
}

#[tokio::test]
async fn rejects_other_cluster_even_if_its_ca_is_trusted() {
    let cluster = Cluster::new("C1");
    let other = Cluster::new("C2");
    let issued = other.issue_node(2);
    let both = |own: &Path, foreign: &Path| vec![own.to_owned(), foreign.to_owned()];
    let paths = Paths { authorities: both(&other.ca(), &cluster.ca()), ..other.paths(issued) };
    let stranger = Material::load(&paths).unwrap();
    let issued = cluster.issue_node(1);
    let paths = Paths { authorities: both(&cluster.ca(), &other.ca()), ..cluster.paths(issued) };
    let node = Material::load(&paths).unwrap();
    let results = handshake(&node, Accepts::Nodes, node_connector(&stranger, 1)).await;
    assert_eq!(results.0, Err(Problem::Untrusted(Untrusted::WrongCluster { found: cluster.name(1) })));
    let found = other.name(2);
    let results = handshake(&node, Accepts::Everybody, foreign_node_connector(&other, &cluster)).await;
    assert_eq!(results.1, Err(Problem::Untrusted(Untrusted::WrongCluster { found })));
}

/// Returns a client connector that trusts `cluster` but identifies itself as node 2 of the cluster `other`.
fn foreign_node_connector(other: &Cluster, cluster: &Cluster) -> Connector {
    let identity = OwnCertificate::load(&other.dir.path().join("node-2.pem"), &other.dir.path().join("node-2.key"));
    cluster.program(Some(&identity.unwrap()))
}

#[tokio::test]
async fn existing_clients_connect_after_ca_rotation() {
    let cluster = Cluster::new("C1");
    let (old, old_file) = (cluster.trust_by_fingerprint(), cluster.trust_by_ca_file());
    let before = cluster.node(1);
    let newer = cluster.authority().rotate(ValidityPeriod::days(10)).unwrap();
    let newest = newer.rotate(ValidityPeriod::days(10)).unwrap();
    assert_eq!(newest.trusted_count(), 3);
    let after = cluster.node(2);
    for trust in [old, old_file, cluster.trust_by_fingerprint(), cluster.trust_by_ca_file()] {
        let results = handshake(&after, Accepts::Everybody, trust.node_connector(None)).await;
        assert_eq!(results.0, Ok(()), "{trust:?}");
    }
    // While the old and new CAs are both trusted, nodes can connect no matter which CA signed their certificates.
    let results = handshake(&after, Accepts::Nodes, node_connector(&before, 2)).await;
    assert_eq!(results, (Ok(()), Ok(Some(cluster.name(1)))));
}

#[tokio::test]
async fn rejects_certificate_from_retired_ca() {
    let cluster = Cluster::new("C1");
    let ada = cluster.operator("ada", ValidityPeriod::days(1));
    let retired = cluster.authority().rotate(ValidityPeriod::days(10)).unwrap().retire().unwrap();
    assert_eq!(retired.trusted_count(), 1);
    let node = cluster.node(1);
    let results = handshake(&node, Accepts::Everybody, cluster.program(Some(&ada))).await;
    assert_eq!(results.1, Err(Problem::Untrusted(Untrusted::UnknownAuthority)));
}

/// Joining nodes must not be given the fingerprint of an expired or retired CA.
#[test]
fn advertises_oldest_valid_trusted_ca() {
    let dir = tempfile::tempdir().unwrap();
    let expired = Authority::create(dir.path(), "C1", ValidityPeriod::seconds(-100, -10)).unwrap();
    let second = expired.rotate(ValidityPeriod::days(10)).unwrap().fingerprint();
    let cluster = Cluster { dir, id: "C1" };
    assert_eq!(cluster.node(1).authority(), Some(second));
    let third = cluster.authority().rotate(ValidityPeriod::days(10)).unwrap().fingerprint();
    assert_eq!(cluster.node(2).authority(), Some(second), "the oldest valid CA is still advertised");
    cluster.authority().retire().unwrap();
    assert_eq!(cluster.node(3).authority(), Some(third));
}

#[tokio::test]
async fn detects_mismatch_between_plaintext_and_tls() {
    let cluster = Cluster::new("C1");
    let node = cluster.node(1);
    // A plaintext client connects to a TLS listener.
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    let config = node.server_config(Accepts::Everybody);
    let server = tokio::spawn(async move {
        let (tcp, _) = listener.accept().await.unwrap();
        Problem::from_io_error(&TlsAcceptor::from(config).accept(tcp).await.unwrap_err())
    });
    let mut stream = Connector::plaintext().connect("127.0.0.1", port).await.unwrap();
    stream.write_all(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n").await.unwrap();
    let error = stream.read_to_end(&mut Vec::new()).await.unwrap_err();
    assert_eq!(Problem::from_io_error(&error), Some(Problem::SpeaksTls));
    assert_eq!(server.await.unwrap(), Some(Problem::SpeaksClearText));
    // A TLS client connects to a plaintext listener.
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    tokio::spawn(async move {
        let (mut tcp, _) = listener.accept().await.unwrap();
        tcp.write_all(&[0, 0, 0, 4, 0, 0, 0, 0, 0]).await.unwrap();
        tcp.read_to_end(&mut Vec::new()).await.unwrap();
    });
    let error = cluster.program(None).connect("127.0.0.1", port).await.unwrap_err();
    assert_eq!(Problem::from_io_error(&error), Some(Problem::SpeaksClearText));
}

#[test]
fn invalid_material_is_rejected_when_loaded() {
    let (cluster, other) = (Cluster::new("C1"), Cluster::new("C1"));
    let one = cluster.issue_node(1);
    let two = cluster.issue_node(2);
    let mixed = Paths { key: two.key, ..cluster.paths(one.clone()) };
    assert!(matches!(Material::load(&mixed), Err(MaterialError::KeyMismatch { .. })));
    let foreign = Paths { authorities: vec![other.ca()], ..cluster.paths(one.clone()) };
    let error = Material::load(&foreign).unwrap_err();
    assert!(matches!(error, MaterialError::Unacceptable { reason: Untrusted::UnknownAuthority, .. }), "{error}");
    let missing = Paths { authorities: vec!["/nowhere/ca.pem".into()], ..cluster.paths(one.clone()) };
    assert!(Material::load(&missing).unwrap_err().to_string().contains("/nowhere/ca.pem"));
    let swapped = Paths { certificate: one.key.clone(), key: one.certificate.clone(), authorities: vec![cluster.ca()] };
    let message = Material::load(&swapped).unwrap_err().to_string();
    assert!(!message.contains("BEGIN") && message.contains("node-1.key"), "{message}");
}

#[test]
fn debug_output_omits_private_keys() {
    let cluster = Cluster::new("C1");
    let material = cluster.node(1);
    let key = std::fs::read_to_string(cluster.dir.path().join("node-1.key")).unwrap();
    let secret = key.lines().nth(1).unwrap();
    let output = format!("{material:?} {:?}", cluster.operator("ada", ValidityPeriod::days(1)));
    assert!(!output.contains(secret) && !output.to_lowercase().contains("private"), "{output}");
}

#[test]
fn ca_file_agrees_with_its_fingerprint() {
    let (cluster, other) = (Cluster::new("C1"), Cluster::new("C1"));
    assert!(cluster.trust_by_fingerprint().agrees_with(&cluster.trust_by_ca_file()));
    assert!(cluster.trust_by_ca_file().agrees_with(&cluster.trust_by_fingerprint()));
    assert!(!cluster.trust_by_fingerprint().agrees_with(&other.trust_by_ca_file()));
    assert!(!cluster.trust_by_fingerprint().agrees_with(&Trust::Loopback));
    let Trust::Authorities(authorities) = cluster.trust_by_ca_file() else { panic!("a file holds authorities") };
    assert_eq!(Fingerprint::of(&authorities[0]), cluster.authority().fingerprint());
}
