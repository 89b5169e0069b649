//! Tests a node from the operator's point of view: local and remote metrics, readiness notifications, and disk
//! corruption that is found during a read.

use std::collections::BTreeSet;
use std::fs;
use std::net::TcpListener;
use std::os::unix::net::UnixDatagram;
use std::process::Command;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use lectern_tests::cluster::TIMEOUT;
use lectern_tests::disk::flip_bit;
use lectern_tests::{Class, Cluster, RunResult, wait};
use lectern_tls::certs::{Authority, ValidityPeriod};
use lectern_tls::{ClientConfig, OwnCertificate, Trust};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::ServerName;

/// Returns the names of the node metrics listed in `docs/`.
fn documented_metrics() -> BTreeSet<String> {
    let pages =
        fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/reference")).expect("the docs folder is readable");
    let pages = pages.map(|page| page.expect("a page").path()).filter(|page| page.is_file());
    let manual: String = pages.map(|page| fs::read_to_string(page).expect("text")).collect();
    let rows = manual.lines().filter_map(|line| line.strip_prefix("| `")?.split(['`', '{']).next());
    let is_other_program =
        |name: &str| ["lectern_tutor_", "lectern_runner_"].iter().any(|start| name.starts_with(start));
    let is_node_metric = |name: &&str| name.starts_with("lectern_") && !is_other_program(name);
    rows.filter(is_node_metric).map(str::to_owned).collect()
}

/// Returns the value of a metric that has no labels. Panics if it is missing.
fn metric_value(metrics: &str, name: &str) -> f64 {
    let line = metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
    line.and_then(|value| value.parse().ok()).unwrap_or_else(|| panic!("no {name} in {metrics}"))
}

#[test]
fn documented_metrics_exist_at_startup() {
    let cluster = Cluster::bootstrap_with_tls(3).started();
    let documented = documented_metrics();
    assert!(documented.len() > 40, "{documented:?}");

    for node in 1..=3 {
        let metrics = wait::until("cluster time in the metrics", TIMEOUT, || {
            let metrics = cluster.metrics(node);
            let is_populated = ["lectern_cluster_time_seconds", "lectern_feature_level", "process_open_fds"]
                .iter()
                .all(|name| metric_value(&metrics, name) > 0.0);
            is_populated.then_some(metrics)
        });
        let missing: Vec<_> = documented.iter().filter(|name| !metrics.contains(&format!("# TYPE {name} "))).collect();
        assert!(missing.is_empty(), "{missing:?} are not in {metrics}");
        let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970").as_secs_f64();
        assert!((metric_value(&metrics, "lectern_cluster_time_seconds") - now).abs() < 600.0);
        let zero = "lectern_refused_connections_total{listener=\"peers\",reason=\"unproven\"} 0";
        assert!(metrics.contains(zero), "{metrics}");
    }
}

/// Fetches `/metrics` from a local port over TLS, with an optional client certificate. Returns the raw HTTP response.
async fn scrape_metrics(port: u16, trust: &Trust, certificate: Option<&OwnCertificate>) -> std::io::Result<String> {
    let mut config = ClientConfig::clone(&trust.node_config(certificate).expect("TLS"));
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    let tcp = TcpStream::connect(("127.0.0.1", port)).await?;
    let name = ServerName::try_from("127.0.0.1").expect("an address");
    let mut stream = TlsConnector::from(Arc::new(config)).connect(name, tcp).await?;
    stream.write_all(b"GET /metrics HTTP/1.1\r\nHost: node\r\n\r\n").await?;
    let mut text = String::new();
    stream.read_to_string(&mut text).await?;
    Ok(text)
}

#[test]
#[ignore = "slow"]
fn remote_metrics_require_client_certificate() {
    let mut cluster = Cluster::bootstrap_with_tls(1).started();
    cluster.terminate(1);
    let port = TcpListener::bind("0.0.0.0:0").and_then(|free| free.local_addr()).expect("a port").port();
    let config = cluster.path("node1.toml");
    let text = fs::read_to_string(&config).expect("the node's config is readable");
    let open = text.replace(&cluster.metrics_address(1), &format!("0.0.0.0:{port}"));
    fs::write(&config, open).expect("the folder is writable");
    cluster.start_node_with(1, &config);
    cluster.await_leader();
    let authority = Authority::open(&cluster.certs_dir()).expect("the authority opens");
    let issued =
        authority.issue_collector("prometheus", ValidityPeriod::days(1), false).expect("the folder is writable");
    let certificate = OwnCertificate::load(&issued.certificate, &issued.key).expect("the certificate and key load");
    let trust = Trust::from_file(&cluster.certs_dir().join("ca.pem")).expect("the CA certificate loads");
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let read = |certificate: Option<&OwnCertificate>| runtime.block_on(scrape_metrics(port, &trust, certificate));
    wait::until_true("the leader in the metrics", || {
        let metrics = read(Some(&certificate)).expect("the certificate is accepted");
        metrics.contains("lectern_raft_leader 1")
    });
    assert!(read(None).is_err());
}

#[test]
#[ignore = "slow"]
fn node_notifies_systemd_on_start_and_stop() {
    let mut cluster = Cluster::bootstrap(1);
    let socket = cluster.path("notify");
    let manager = UnixDatagram::bind(&socket).expect("a socket");
    manager.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
    let receive = || {
        let mut message = [0; 256];
        let length = manager.recv(&mut message).expect("the node notifies the service manager");
        String::from_utf8_lossy(&message[..length]).into_owned()
    };
    cluster.node_env.push((1, "NOTIFY_SOCKET".into(), socket.display().to_string()));
    cluster.start_node(1);
    assert!(receive().starts_with("READY=1\n"));
    // Once the node has reported that it is ready, a client can reach it immediately.
    cluster.monitor().run(&["status", "--timeout", "10s"]).ok();
    assert_eq!(cluster.terminate(1), Some(0));
    assert_eq!(receive(), "STOPPING=1");
}

/// The failed read triggers a disk check. No other node has a copy of the data, so the operator is told to keep the
/// data directory.
#[test]
#[ignore = "slow"]
fn single_node_refuses_only_the_corrupt_file() {
    let mut class = Class::with_hw1(1, &[]);
    class.submit_random_file("essay", 3 << 20, 5);
    // Let the first disk check finish; the next check is due in a week. Then restart the node, so that it flushes its
    // in-memory data to disk.
    class.cluster.await_log(1, "a check of the whole disk found no damage");
    class.cluster.terminate(1);
    class.cluster.start_all();
    let state = class.cluster.data_dir(1).join("state/initial");
    for entry in fs::read_dir(state).expect("the state directory is readable") {
        let path = entry.expect("an entry").path();
        if path.extension().is_some_and(|ending| ending == "blob") {
            flip_bit(&path).expect("the file has content");
        }
    }
    assert!(class.cluster.is_running(1));
    let folder = class.cluster.path("fetched");
    let fetch = ["submission", "fetch", "cs101/hw1", "--dir", folder.to_str().expect("UTF-8")];
    let refused = class.student.run(&fetch);
    assert!(refused.code != 0 && format!("{refused:?}").contains("copy of this file is damaged"), "{refused:?}");
    class.cluster.await_doctor("is damaged on the disk");
    assert!(class.cluster.log(1).contains("No other node has a copy: keep the data directory"));
    class.student.submit_text("cs101/hw1", "more work").ok();
}

#[test]
#[ignore = "slow"]
fn metrics_and_doctor_show_how_the_backup_job_went() {
    let class = Class::with_cluster(Cluster::bootstrap_with_tls(1));
    let path_string = |name: &str| class.cluster.path(name).to_str().expect("UTF-8").to_owned();
    let (repository, passphrase) = (path_string("backups"), path_string("passphrase"));
    let to = ["--to", &repository, "--passphrase-file", &passphrase];
    let finished = || metric_value(&class.cluster.metrics(1), "lectern_backup_finished_seconds");
    assert!(finished().abs() < 0.5, "no backup has finished yet");
    lectern_tests::program::server(&[&["backup", "init"][..], &to].concat()).ok();
    let before =
        SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970").saturating_sub(Duration::from_secs(1));
    let data = class.cluster.data_dir(1);
    lectern_tests::program::server(&[&["backup", "--data", data.to_str().expect("UTF-8")][..], &to].concat()).ok();
    wait::until_true("the metrics to show the backup", || finished() > before.as_secs_f64());

    // With the disk gone, the repository can't say which node to tell.
    let from = ["--from", &repository, "--passphrase-file", &passphrase, "--data", data.to_str().expect("UTF-8")];
    let prune = || lectern_tests::program::server(&[&["backup", "prune", "--keep", "1"][..], &from].concat());
    let has_failed = || metric_value(&class.cluster.metrics(1), r#"lectern_backup_step_failed{step="prune"}"#) > 0.5;
    fs::rename(&repository, path_string("unmounted")).expect("the folder is writable");
    assert_ne!(prune().code, 0);

    class.cluster.await_doctor("Deleting old backups of node 1 failed");
    assert!(has_failed());
    let cause = "contains no backup repository";
    assert!(class.cluster.run_as_operator(&["doctor"]).stdout.contains(cause));
    assert!(!class.cluster.monitor().run(&["doctor"]).stdout.contains(cause), "only operators see the error");

    fs::rename(path_string("unmounted"), &repository).expect("the folder is writable");
    prune().ok();
    wait::until_true("the alert to end", || !has_failed());
}

#[test]
#[ignore = "needs promtool"]
fn alert_rules_pass_promtool_tests() {
    let tests = concat!(env!("CARGO_MANIFEST_DIR"), "/../data/ops/tests/lectern-alerts.yml");
    match Command::new("promtool").args(["test", "rules", tests]).output() {
        Ok(output) => drop(RunResult::new("promtool test rules".into(), output).ok()),
        Err(_) => lectern_tests::skip("promtool is not installed"),
    }
}
