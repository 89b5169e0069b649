//! Checks that passwords, codes, tokens, keys and the cluster secret never leak. Searches the most verbose logs,
//! metrics, command output, and the output of `inspect` on a stopped node.

use std::fs;

use lectern_tests::cluster::{PASSWORD, QUICK_MEMBERSHIP};
use lectern_tests::program::server;
use lectern_tests::{Class, Cluster};
use serde_json::Value;

fn text(value: &Value) -> String {
    value.as_str().expect("a text").to_owned()
}

/// Returns the secret lines of a PEM key file, without the BEGIN and END markers.
fn pem_body_lines(path: &std::path::Path) -> Vec<String> {
    let pem = fs::read_to_string(path).expect("the file is readable");
    pem.lines().filter(|line| !line.starts_with("-----")).map(str::to_owned).collect()
}

/// Asserts that `text` contains none of the `secrets`, which are (description, value) pairs. `source` names the text in
/// failure messages.
fn assert_no_secrets(secrets: &[(String, String)], source: &str, text: &str) {
    assert!(!text.trim().is_empty(), "{source} says nothing");
    for (description, secret) in secrets {
        assert!(secret.len() >= 8, "{description} is too short to be looked for");
        // Trace logs are large, and `str::contains` is slow in an unoptimised build.
        let line = memchr::memmem::find(text.as_bytes(), secret.as_bytes())
            .and_then(|at| text[text[..at].rfind('\n').map_or(0, |end| end + 1)..].lines().next());
        assert!(line.is_none(), "{description} is in {source}: {}", line.unwrap_or_default());
    }
}

#[test]
#[ignore = "slow"]
fn secrets_never_appear_in_logs_or_output() {
    let mut cluster = Cluster::bootstrap_with_tls(3);
    cluster.extra_config = QUICK_MEMBERSHIP.into();
    cluster.node_env = (1..=4).map(|node| (node, "LECTERN_LOG".into(), "trace".into())).collect();
    let mut class = Class::with_hw1_on(cluster);
    let mut secrets: Vec<(String, String)> = vec![("the password".into(), PASSWORD.into())];
    let mut add = |description: &str, secret: String| secrets.push((description.to_owned(), secret));
    add("the founding code", class.cluster.admin_code());

    class.admin.run(&["account", "create", "grace", "--name", "Grace Hopper"]).ok();
    let code = class.admin.issue_code("grace");
    class.cluster.activate("grace", &code);
    add("a one-time code", code);
    let token = class.student.token("script");
    let client = class.cluster.person("lectern-student");
    let mut call = client.command(&["course", "list"]);
    let called = call.env("LECTERN_TOKEN", &token).output().expect("it starts");
    assert!(called.status.success(), "{}", String::from_utf8_lossy(&called.stderr));
    add("a token", token);
    add("a join token", class.cluster.join_token());
    let joined = class.cluster.add_node();

    let genesis = fs::read_to_string(class.cluster.path("genesis.json")).expect("bootstrap wrote the file");
    let genesis: Value = serde_json::from_str(&genesis).expect("JSON");
    add("the cluster's secret", text(&genesis["cluster_secret"]));
    let data = class.cluster.data_dir(1);
    add(
        "the operators' key",
        fs::read_to_string(data.join("operator.key")).expect("the file is readable").trim().to_owned(),
    );
    for key in ["node-1.key", "ca.key"] {
        for line in pem_body_lines(&class.cluster.certs_dir().join(key)) {
            add(key, line);
        }
    }
    let (repository, passphrase) = (class.cluster.path("backups"), class.cluster.path("passphrase"));
    let [repository, passphrase, data] = [&repository, &passphrase, &data].map(|path| path.to_str().expect("UTF-8"));
    let backup_args = ["--to", repository, "--passphrase-file", passphrase];
    let initialized = server(&[&["backup", "init"], &backup_args[..]].concat()).ok();
    let backup = server(&[&["backup", "--data", data], &backup_args[..]].concat());
    // Exit code 3 means that the backup was made but not confirmed in time, which can happen on a busy machine.
    assert!(matches!(backup.code, 0 | 3), "{}", backup.stderr);
    let passphrase_text = fs::read_to_string(passphrase).expect("the file is readable").trim().to_owned();
    add("the passphrase of the backups", passphrase_text);

    // Also check the output of a sign-in with a wrong password.
    let input = format!("not {PASSWORD}\n");
    let refused =
        class.cluster.person("lectern-student").run_with_input(&["sign-in", "ada", "--password-stdin"], &input);
    assert_ne!(refused.code, 0);
    for ran in [&refused, &initialized, &backup] {
        assert_no_secrets(&secrets, &ran.command, &format!("{}{}", ran.stdout, ran.stderr));
    }
    let tokens = class.cluster.run_as_operator(&["members", "token", "list"]).ok().stdout;
    assert_no_secrets(&secrets, "the list of join tokens", &tokens);
    assert_no_secrets(&secrets, "the status", &class.cluster.status().to_string());
    assert_no_secrets(&secrets, "the members", &class.cluster.members().to_string());
    for node in 1..=joined {
        assert_no_secrets(&secrets, "the metrics", &class.cluster.metrics(node));
        class.cluster.terminate(node);
        assert_no_secrets(&secrets, &format!("the log of node {node}"), &class.cluster.log(node));
        let data = class.cluster.data_dir(node);
        let everything = ["--log", "--tables", "--limit", "0"];
        let inspected = server(&[&["inspect", "--data", data.to_str().expect("UTF-8")], &everything[..]].concat()).ok();
        assert_no_secrets(&secrets, &format!("what node {node} holds"), &inspected.stdout);
    }
}
