//! Tests a cluster that uses TLS: which connections are accepted, how refusals are logged, and certificate rotation
//! under load.

use std::io::Read as _;
use std::net::TcpStream;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use lectern_client::{Client, ClientOptions, Secret};
use lectern_proto::internal::v1::{Hello, Introduction, PeerFrame, peer_frame, peer_reply};
use lectern_rpc::internal::v1::peer_service_client::PeerServiceClient;
use lectern_tests::cluster::TIMEOUT;
use lectern_tests::load::submit_request;
use lectern_tests::program::run_to_completion;
use lectern_tests::proxy::Proxy;
use lectern_tests::{Class, Cluster, Person, wait};
use lectern_tls::certs::{Authority, ValidityPeriod};
use lectern_tls::{Connector, Material, OwnCertificate, Paths, Trust};
use prost::Message as _;
use tonic::transport::Endpoint;

/// The exit code when no trusted node responds.
const UNREACHABLE: i32 = 4;

/// Waits until a node logs a line that contains all of `parts`, and returns that line.
fn await_log_line(cluster: &Cluster, node: u32, parts: &[&str]) -> String {
    let has_all = |line: &&str| parts.iter().all(|part| line.contains(part));
    wait::until(&format!("a line with {parts:?} in the log of node {node}"), TIMEOUT, || {
        cluster.log(node).lines().find(has_all).map(str::to_owned)
    })
}

fn read_text(path: &Path) -> String {
    std::fs::read_to_string(path).expect("the file can be read")
}

/// Issues an operator certificate, and returns the paths of the certificate and its key.
fn issue_operator_cert(authority: &Authority, name: &str, term: ValidityPeriod) -> (String, String) {
    let issued = authority.issue_operator(name, term, false).expect("the folder is writable");
    let text = |path: std::path::PathBuf| path.to_str().expect("UTF-8").to_owned();
    (text(issued.certificate), text(issued.key))
}

/// Students can submit through any node, and `connect` remembers the cluster's fingerprint for later commands.
#[test]
fn tls_cluster_serves_clients() {
    let class = Class::with_hw1_on(Cluster::bootstrap_with_tls(3));
    // Submit through each node. The two followers forward the call to the leader.
    for node in 1..=3 {
        let through = class.student.via(&class.cluster.endpoint(node));
        through.submit_text("cs101/hw1", &format!("by way of {node}")).ok();
    }
    let file = class.file("essay.txt", vec![7; 700_000]);
    class.student.run(&["submit", "cs101/hw1", &file]).ok();
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 4);

    let newcomer = class.cluster.person("lectern-student");
    let address = format!("lectern://{}", class.cluster.endpoint(2));
    let without_environment = |args: &[&str], input: &str| {
        let mut command = newcomer.command(args);
        command.env_remove("LECTERN_ENDPOINTS");
        run_to_completion(command, input.as_bytes())
    };
    let connected = without_environment(&["connect", &address], "").json();
    assert_eq!(connected["secure"], true, "{connected}");
    without_environment(&["sign-in", "ada", "--password-stdin"], lectern_tests::cluster::PASSWORD).ok();
    let me = without_environment(&["whoami"], "").json();
    assert_eq!(me["user"]["username"], "ada", "{me}");
    // Connect with the CA certificate file instead of a fingerprint.
    let ca = class.cluster.certs_dir().join("ca.pem");
    let by_file = newcomer.via(&class.cluster.address(1));
    by_file.with_program("lectern-monitor").run(&["status", "--ca", ca.to_str().expect("UTF-8")]).ok();
}

/// The client and the node's log both report why the connection was rejected. The client saves no profile.
#[test]
#[ignore = "slow"]
fn rejects_wrong_fingerprint_and_plaintext() {
    let cluster = Cluster::bootstrap_with_tls(1).started();
    let right = cluster.newest_fingerprint();
    let wrong = format!("sha256:{}", "5a".repeat(32));
    let person = cluster.person("lectern-student");
    let refused = person.run(&["connect", &format!("lectern://{}#{wrong}", cluster.address(1))]);
    let error = refused.refused(UNREACHABLE, "UNTRUSTED");
    let message = error["error"]["message"].as_str().expect("a message");
    assert!(message.contains(&wrong) && message.contains(&right), "{message}");
    await_log_line(&cluster, 1, &["refused a connection", "does not accept this node's certificate", "127."]);
    assert!(!cluster.path("person0/config/profiles.toml").exists());

    // Connect several times, to check that the client always gets the node's explanation even though the node closes
    // the connection.
    let monitor = person.with_program("lectern-monitor").via(&cluster.address(1));
    for _ in 0..10 {
        let error = monitor.run(&["status"]).refused(UNREACHABLE, "UNTRUSTED");
        assert!(error["error"]["message"].as_str().expect("a message").contains("uses TLS"), "{error}");
    }
    await_log_line(&cluster, 1, &["refused a connection", "does not use TLS"]);
    let metrics = cluster.metrics(1);
    for reason in ["not_accepted", "clear_text"] {
        let counted = format!("lectern_refused_connections_total{{listener=\"clients\",reason=\"{reason}\"}}");
        assert!(metrics.contains(&counted), "{metrics}");
    }
}

/// A valid certificate identifies the operator. Expired certificates and those from another CA are refused.
#[test]
#[ignore = "slow"]
fn authenticates_operator_by_certificate() {
    let cluster = Cluster::bootstrap_with_tls(1).started();
    let authority = Authority::open(&cluster.certs_dir()).expect("the authority opens");
    let monitor = cluster.person("lectern-monitor");
    let status = |files: &(String, String)| monitor.run(&["status", "--cert", &files.0, "--key", &files.1]);
    let known = status(&issue_operator_cert(&authority, "ada", ValidityPeriod::days(1))).json();
    assert_eq!(known["operator"], "ada", "{known}");
    assert!(monitor.run(&["status"]).json()["operator"].is_null());

    let expired = issue_operator_cert(&authority, "eve", ValidityPeriod::seconds(-100, -10));
    let anonymous = status(&expired).json();
    assert!(
        anonymous["leader"].is_u64() && anonymous["operator"].is_null(),
        "status works despite an expired certificate: {anonymous}"
    );
    let error =
        monitor.run(&["members", "history", "--cert", &expired.0, "--key", &expired.1]).refused(1, "LOCAL_FILE");
    assert!(error["error"]["message"].as_str().is_some_and(|why| why.contains("it expired on")), "{error}");
    // If the client sends an expired certificate without checking it, the node refuses the certificate too.
    let certificate =
        OwnCertificate::load(expired.0.as_ref(), expired.1.as_ref()).expect("the certificate and key load");
    let options = ClientOptions { certificate: Some(certificate), ..ClientOptions::new([cluster.endpoint(1)]) };
    let unchecked_call = async { Client::connect(options).expect("the address is valid").status().await };
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    runtime.block_on(unchecked_call).expect_err("the certificate has expired");
    await_log_line(&cluster, 1, &["refused a connection", "it expired on", "127."]);
    let elsewhere = tempfile::tempdir().expect("a temporary folder");
    let foreign_ca = Authority::create(elsewhere.path(), authority.cluster(), ValidityPeriod::days(1))
        .expect("a second CA can be created");
    status(&issue_operator_cert(&foreign_ca, "ada", ValidityPeriod::days(1))).refused(UNREACHABLE, "UNTRUSTED");
    await_log_line(&cluster, 1, &["refused a connection", "no trusted certificate authority signed it"]);
}

/// Connects to a peer listener and starts the handshake. Returns the refusal message in the node's `Welcome` (empty if
/// accepted), or an error if no `Welcome` arrives.
async fn introduce(address: &str, connector: Connector, hello: Hello) -> Result<String, String> {
    let root_cause = |error: &dyn std::error::Error| {
        std::iter::successors(Some(error), |error| error.source()).last().map_or_default(ToString::to_string)
    };
    let endpoint = Endpoint::from_shared(format!("http://{address}")).expect("an address");
    let channel = endpoint.connect_with_connector(connector).await.map_err(|error| root_cause(&error))?;
    let introduction = Introduction { hello: hello.encode_to_vec(), nonce: vec![7; 32] };
    let frames = tokio_stream::once(PeerFrame { kind: Some(peer_frame::Kind::Introduction(introduction)) });
    let answer = PeerServiceClient::new(channel).messages(frames).await.map_err(|status| root_cause(&status))?;
    match answer.into_inner().message().await.map_err(|status| root_cause(&status))?.and_then(|reply| reply.kind) {
        Some(peer_reply::Kind::Welcome(welcome)) => Ok(welcome.refused),
        other => Err(format!("no welcome but {other:?}")),
    }
}

#[test]
#[ignore = "slow"]
fn peer_listener_accepts_only_cluster_nodes() {
    let mut cluster = Cluster::bootstrap_with_tls(3);
    cluster.start_node(1);
    await_log_line(&cluster, 1, &["node is running"]);
    let authority = Authority::open(&cluster.certs_dir()).expect("the authority opens");
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let hello = Hello {
        format: lectern_proto::FORMAT,
        cluster_id: authority.cluster().into(),
        epoch: 1,
        node_id: 3,
        to_node_id: 1,
        ..Hello::default()
    };
    let address = cluster.peer_address(1);
    let handshake = |connector| {
        let attempt = introduce(&address, connector, hello.clone());
        runtime.block_on(async { tokio::time::timeout(TIMEOUT, attempt).await }).expect("an answer")
    };
    let trust = Trust::from_file(&cluster.certs_dir().join("ca.pem")).expect("the CA certificate loads");
    let as_program = |identity: Option<OwnCertificate>| trust.node_connector(identity.as_ref());
    handshake(as_program(None)).expect_err("a peer without a certificate is rejected");
    await_log_line(&cluster, 1, &["refused a connection", "peers", "has no certificate", "127."]);

    let (certificate, key) = issue_operator_cert(&authority, "ada", ValidityPeriod::days(1));
    let ada = OwnCertificate::load(certificate.as_ref(), key.as_ref()).expect("the certificate and key load");
    handshake(as_program(Some(ada))).expect_err("an operator");
    await_log_line(&cluster, 1, &["refused a connection", "peers", "belongs to operator ada"]);

    handshake(Connector::plaintext()).expect_err("clear text");
    await_log_line(&cluster, 1, &["refused a connection", "peers", "does not use TLS"]);

    let node = |authority: &Authority, dir: &Path, number, term| {
        let issued = authority.issue_node(number, &[], term, true).expect("the folder is writable");
        let own = Paths { certificate: issued.certificate, key: issued.key, authorities: vec![dir.join("ca.pem")] };
        OwnCertificate::load(&own.certificate, &own.key)
            .map(|identity| (own, identity))
            .expect("the certificate and key load")
    };
    let elsewhere = tempfile::tempdir().expect("a temporary folder");
    let foreign_ca = Authority::create(elsewhere.path(), authority.cluster(), ValidityPeriod::days(1))
        .expect("a second CA can be created");
    foreign_ca.issue_node(3, &[], ValidityPeriod::days(1), false).expect("the folder is writable");
    let (_, foreign_cert) = node(&foreign_ca, elsewhere.path(), 3, ValidityPeriod::days(1));
    handshake(as_program(Some(foreign_cert))).expect_err("a certificate from another CA is rejected");
    await_log_line(&cluster, 1, &["refused a connection", "peers", "no trusted certificate authority signed it"]);

    let (_, expired) = node(&authority, &cluster.certs_dir(), 3, ValidityPeriod::seconds(-100, -10));
    handshake(as_program(Some(expired))).expect_err("an expired certificate is rejected");
    await_log_line(&cluster, 1, &["refused a connection", "peers", "it expired on"]);

    // Node 2 claims to be node 3.
    let (paths, _) = node(&authority, &cluster.certs_dir(), 2, ValidityPeriod::days(1));
    let second = Material::load(&paths).expect("a valid certificate");
    let refused = handshake(Connector::tls(move || second.client_config(1))).expect("the handshake returns a refusal");
    assert!(refused.contains("claims to be node 3") && refused.contains("for node 2"), "{refused}");
    await_log_line(&cluster, 1, &["refused a connection", "for node 2", "127."]);
}

#[test]
#[ignore = "slow"]
fn expired_or_mismatched_certificate_prevents_startup() {
    let mut cluster = Cluster::bootstrap_with_tls(2);
    let authority = Authority::open(&cluster.certs_dir()).expect("the authority opens");
    authority.issue_node(1, &[], ValidityPeriod::seconds(-100, -10), true).expect("the folder is writable");
    for file in ["node-2.pem", "node-2.key"] {
        let other = file.replace('2', "3");
        std::fs::rename(cluster.certs_dir().join(file), cluster.certs_dir().join(other)).expect("the file exists");
    }
    authority.issue_node(5, &[], ValidityPeriod::days(1), false).expect("the folder is writable");
    for file in ["node-5.pem", "node-5.key"] {
        let own = file.replace('5', "2");
        std::fs::rename(cluster.certs_dir().join(file), cluster.certs_dir().join(own)).expect("the file exists");
    }
    for (node, parts) in
        [(1, ["node-1.pem", "it expired on"]), (2, ["node-2.pem", "is for node 5, but this is node 2"])]
    {
        cluster.start_node(node);
        cluster.await_exit(node);
        await_log_line(&cluster, node, &parts);
    }
}

/// Nodes with and without TLS both log the mismatch. The two nodes that use TLS keep working.
#[test]
#[ignore = "slow"]
fn tls_and_plaintext_nodes_refuse_each_other() {
    let mut class = Class::with_hw1_on(Cluster::bootstrap_with_tls(3));
    class.cluster.kill(3);
    let config = read_text(&class.cluster.path("node3.toml"));
    let clear = config.split("[tls]").next().expect("the beginning");
    let path = class.cluster.path("clear3.toml");
    std::fs::write(&path, clear).expect("the folder is writable");
    class.cluster.start_node_with(3, &path);
    for node in [1, 2] {
        await_log_line(&class.cluster, node, &["cannot connect to a peer", "does not use TLS"]);
        await_log_line(&class.cluster, node, &["refused a connection", "peers", "does not use TLS"]);
    }
    await_log_line(&class.cluster, 3, &["cannot connect to a peer", "it uses TLS"]);
    await_log_line(&class.cluster, 3, &["refused a connection", "this node has no [tls]"]);
    class.student.submit_text("cs101/hw1", "two are enough").ok();
}

/// Spawns a thread that submits texts until `stop` is set, counting them in `written`. The thread panics if a call
/// fails.
fn spawn_writer(class: &Class, stop: &Arc<AtomicBool>, written: &Arc<AtomicU64>) -> std::thread::JoinHandle<()> {
    let token = Secret::new(class.student.token("writer"));
    let endpoints = class.cluster.endpoints();
    let (stop, written) = (Arc::clone(stop), Arc::clone(written));
    std::thread::spawn(move || {
        let runtime = tokio::runtime::Runtime::new().expect("a runtime");
        runtime.block_on(async {
            while !stop.load(Ordering::Relaxed) {
                // Create a new client every few calls, so that new connections keep being made.
                let mut options = ClientOptions::new(endpoints.split(',')).with_token(Some(token.clone()));
                options.call_deadline = TIMEOUT;
                let client = Client::connect(options).expect("the addresses are valid");
                for _ in 0..5 {
                    let number = written.load(Ordering::Relaxed) + 1;
                    let request = submit_request(&format!("text {number}"));
                    client.call(request).await.unwrap_or_else(|error| panic!("text {number}: {error}"));
                    written.store(number, Ordering::Relaxed);
                }
            }
        });
    })
}

/// Waits until every node has reloaded its certificates at least `times` times.
fn await_reloads(cluster: &Cluster, times: usize) {
    wait::until_true(&format!("{times} reloads on each node"), || {
        let reloads = |node| cluster.log(node).matches("reloaded the certificates").count();
        (1..=3).all(|node| reloads(node) >= times)
    });
}

#[test]
#[ignore = "slow"]
fn rotates_certificates_and_ca_under_load() {
    let mut class = Class::with_hw1_on(Cluster::bootstrap_with_tls(3));
    let (stop, written) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicU64::new(0)));
    let writer = spawn_writer(&class, &stop, &written);
    let await_more_writes = |what: &str| {
        let before = written.load(Ordering::Relaxed);
        wait::until_true(what, || written.load(Ordering::Relaxed) > before + 10);
    };
    let renew_nodes = |class: &Class| {
        for node in 1..=3 {
            class.cluster.certs(&["node", "--node", &node.to_string(), "--renew"]);
        }
    };
    await_more_writes("texts before anything changes");
    renew_nodes(&class);
    await_reloads(&class.cluster, 1);
    await_more_writes("texts with renewed certificates");
    class.cluster.certs(&["ca", "--renew"]);
    await_reloads(&class.cluster, 2);
    await_more_writes("texts while both authorities are trusted");
    renew_nodes(&class);
    await_reloads(&class.cluster, 3);
    await_more_writes("texts with certificates of the new authority");
    class.cluster.certs(&["ca", "--retire"]);
    await_reloads(&class.cluster, 4);
    // Restart each node, so that the peers have to reconnect now that they trust only the new CA.
    for node in 1..=3 {
        class.cluster.restart(node);
        class.cluster.await_leader();
        class.cluster.await_caught_up();
        await_more_writes("texts after a restart");
    }
    stop.store(true, Ordering::Relaxed);
    writer.join().expect("no call failed");
    let acknowledged = usize::try_from(written.load(Ordering::Relaxed)).expect("few");
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), acknowledged);

    // The old fingerprint still works with the new CA. Check that the new CA's own fingerprint works too.
    let newest = class.cluster.newest_fingerprint();
    assert!(!class.cluster.endpoint(1).contains(&newest));
    let newcomer = Person::new("lectern-monitor", &class.cluster.path("newcomer"), "");
    let at_newest = newcomer.via(&format!("{}#{newest}", class.cluster.address(1)));
    assert!(at_newest.run(&["status"]).json()["leader"].is_u64());
}

/// An invalid certificate file is ignored, and the old certificates stay in use. SIGHUP forces a reload.
#[test]
#[ignore = "slow"]
fn reloads_only_valid_certificates() {
    let mut cluster = Cluster::bootstrap_with_tls(1).started();
    let cert_path = cluster.certs_dir().join("node-1.pem");
    let original = read_text(&cert_path);
    std::fs::write(&cert_path, "no certificate").expect("the folder is writable");
    let line = await_log_line(&cluster, 1, &["cannot reload the certificates", "node-1.pem"]);
    assert!(line.contains("stay in use"), "{line}");
    assert!(cluster.status()["leader"].is_u64());
    std::fs::write(&cert_path, original).expect("the folder is writable");
    await_log_line(&cluster, 1, &["reloaded the certificates"]);
    cluster.signal(1, "HUP");
    wait::until_true("another reload", || cluster.log(1).matches("reloaded the certificates").count() >= 2);
    cluster.assert_none_stopped();
    let metrics = cluster.metrics(1);
    for file in ["node-1.pem", "ca.pem"] {
        let line = metrics
            .lines()
            .find(|line| line.starts_with("lectern_tls_certificate_expiry_seconds{") && line.contains(file));
        let expiry: f64 = line.and_then(|line| line.rsplit(' ').next()?.parse().ok()).expect("a date");
        assert!(expiry > 1.7e9, "{file}: {expiry}");
    }
    let key = read_text(&cluster.certs_dir().join("node-1.key"));
    let secret = key.lines().nth(1).expect("a key has lines");
    assert!(!cluster.log(1).contains(secret) && !metrics.contains(secret));
}

#[test]
#[ignore = "slow"]
fn warns_when_certificate_expires_soon() {
    let mut cluster = Cluster::bootstrap_with_tls(1);
    cluster.certs(&["node", "--node", "1", "--days", "7", "--renew"]);
    cluster.start_all();
    let line = await_log_line(&cluster, 1, &["WARN", "node-1.pem", "expires in "]);
    assert!(line.contains("lectern-server certs"), "{line}");
}

#[test]
#[ignore = "slow"]
fn leader_steps_down_when_certificate_expires() {
    let mut class = Class::with_hw1_on(Cluster::bootstrap_with_tls(3));
    let leader = class.cluster.await_leader();
    let authority = Authority::open(&class.cluster.certs_dir()).expect("the authority opens");
    authority.issue_node(leader.into(), &[], ValidityPeriod::seconds(-100, 15), true).expect("the folder is writable");
    await_log_line(&class.cluster, leader, &["reloaded the certificates"]);
    wait::until_true("another leader", || class.cluster.await_leader() != leader);
    class.student.submit_text("cs101/hw1", "by way of the others").ok();
}

/// Submits `text` and returns the bytes sent between the nodes while it is replicated.
fn capture_peer_traffic(mut cluster: Cluster, text: &str) -> Vec<u8> {
    // Route all traffic between the nodes through recording proxies.
    let mut proxies = Vec::new();
    for node in 1..=3_u32 {
        let proxy_address = cluster.peer_address(node).replace(":7601", ":7611");
        proxies.push(Proxy::start(&proxy_address, &cluster.peer_address(node)));
        for other in (1..=3).filter(|other| *other != node) {
            cluster.node_config.push((other, format!("{node} = \"{proxy_address}\"\n")));
        }
    }
    cluster.extra_config.push_str("[peers]\n");
    let mut class = Class::with_hw1_on(cluster);
    class.student.submit_text("cs101/hw1", text).ok();
    class.cluster.await_caught_up();
    proxies.iter().flat_map(Proxy::recorded).collect()
}

#[test]
#[ignore = "slow"]
fn peer_traffic_is_encrypted() {
    const MARKER: &str = "THE-WORD-THAT-NOBODY-SHALL-READ";
    let contains = |traffic: &[u8]| traffic.windows(MARKER.len()).any(|window| window == MARKER.as_bytes());
    assert!(contains(&capture_peer_traffic(Cluster::bootstrap(3), MARKER)), "the marker is captured when TLS is off");
    let traffic = capture_peer_traffic(Cluster::bootstrap_with_tls(3), MARKER);
    assert!(traffic.len() > 10_000 && !contains(&traffic), "{} bytes", traffic.len());
}

#[test]
#[ignore = "slow"]
fn stalled_handshakes_do_not_block_other_clients() {
    let cluster = Cluster::bootstrap_with_tls(1).started();
    let silent: Vec<TcpStream> =
        (0..100).map(|_| TcpStream::connect(cluster.address(1)).expect("the node accepts")).collect();
    assert!(cluster.status()["leader"].is_u64());
    await_log_line(&cluster, 1, &["refused a connection", "did not finish the handshake"]);
    for mut stream in silent {
        stream.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
        // The node must close the connection, with or without sending a TLS alert first.
        let ended = stream.read_to_end(&mut Vec::new());
        assert!(ended.is_ok() || ended.is_err_and(|error| error.kind() == std::io::ErrorKind::ConnectionReset));
    }
}
