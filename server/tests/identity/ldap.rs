//! Tests LDAP sign-in against a real `slapd`: authentication, the returned claims, TLS and outages.

#[path = "../../../tests/src/slapd.rs"]
mod slapd;

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use lectern_server::identity::{Claims, Directory, LdapSettings, ProviderError};
use lectern_tls::certs::{Authority, ValidityPeriod};
use slapd::{BASE, LOCKED_AFTER, SERVICE_PASSWORD, Slapd};

fn directory(settings: &str) -> Directory {
    let settings: LdapSettings = toml::from_str(settings).expect("the settings are TOML");
    settings.check().expect("the settings are valid");
    Directory::new(settings).expect("the certificate can be verified")
}

/// Returns a directory that binds with a template, and has the settings in `more`.
fn directory_at(url: &str, more: &str) -> Directory {
    directory(&format!("url = '{url}'\nbind_dn = 'uid={{username}},ou=people,{BASE}'\n{more}"))
}

fn directory_with_bind_template(url: &str) -> Directory {
    directory_at(url, &format!("course_creators = ['cn=staff,{BASE}']"))
}

/// Checks that the server's certificate is accepted with the `ca.pem` in `own`, and not with the one in `other`.
async fn assert_only_own_ca_is_trusted(url: &str, own: &Path, other: &Path) {
    let trusting =
        |folder: &Path| directory_at(url, &format!("start_tls = true\nca = '{}'", folder.join("ca.pem").display()));
    assert_eq!(verify(&trusting(own), "zoe", "zoe's password").await.unwrap().username, "zoe");
    let result = verify(&trusting(other), "zoe", "zoe's password").await;
    assert!(matches!(result, Err(ProviderError::Unreachable { .. })), "{result:?}");
}

async fn verify(directory: &Directory, username: &str, password: &str) -> Result<Claims, ProviderError> {
    directory.find(username).await?.verify(password).await
}

fn is_refused(result: &Result<Claims, ProviderError>) -> bool {
    matches!(result, Err(ProviderError::NotAccepted(_)))
}

#[tokio::test]
#[ignore = "needs slapd"]
async fn bind_requires_correct_password() {
    let slapd = Slapd::start(None);
    let directory = directory_with_bind_template(&slapd.url());
    let zoe = verify(&directory, "zoe", "zoe's password").await.unwrap();
    assert_eq!((&*zoe.username, &*zoe.sis_user_id, &*zoe.email), ("zoe", "", "zoe@uni.example"));
    let with_ids = directory_at(&slapd.url(), "attributes.sis_id = 'employeeNumber'");
    assert_eq!(verify(&with_ids, "zoe", "zoe's password").await.unwrap().sis_user_id, "4711");
    assert_eq!((&*zoe.name, zoe.subject.len(), zoe.groups.len()), ("Zoe Zhang", 36, 0));
    assert_eq!(verify(&directory, "ines", "ines's password").await.unwrap().groups, [format!("cn=staff,{BASE}")]);
    for (username, password) in [
        ("zoe", "yan's password"),
        // The directory would accept an empty password as an anonymous bind.
        ("zoe", ""),
        ("nobody", "zoe's password"),
        ("*", "zoe's password"),
        ("zoe,ou=people", "zoe's password"),
    ] {
        let result = verify(&directory, username, password).await;
        assert!(is_refused(&result), "{username} {password}: {result:?}");
    }
}

/// Also checks that a username can't inject syntax into the search filter.
#[tokio::test]
#[ignore = "needs slapd"]
async fn service_account_finds_users() {
    let slapd = Slapd::start(None);
    let temp = tempfile::tempdir().unwrap();
    let password = temp.path().join("password");
    fs::write(&password, format!("{SERVICE_PASSWORD}\n")).unwrap();
    let settings = format!(
        "url = '{}'\nservice_dn = 'cn=lectern,{BASE}'\nservice_password_file = '{}'\nsearch_base = '{BASE}'\n\
         filter = '(&(objectClass=inetOrgPerson)(|(uid={{username}})(mail={{username}})))'\ncourse_creators = ['cn=staff,{BASE}']",
        slapd.url(),
        password.display()
    );
    let directory = directory(&settings);
    let candidate = directory.find("zoe@uni.example").await.unwrap();
    assert_eq!(candidate.bind_name(), Slapd::dn("zoe"), "all of zoe's logins share one bind name");
    assert_eq!(candidate.verify("zoe's password").await.unwrap().username, "zoe");
    assert_eq!(verify(&directory, "ines", "ines's password").await.unwrap().groups.len(), 1);
    for username in ["z*", "*", "zoe)(uid=*", "zoe\\2a", "nobody"] {
        let result = verify(&directory, username, "zoe's password").await;
        assert!(is_refused(&result), "{username}: {result:?}");
    }
    fs::write(&password, "another").unwrap();
    let problem = verify(&directory, "zoe", "zoe's password").await.unwrap_err().to_string();
    assert!(problem.contains("service account cn=lectern"), "{problem}");
}

#[tokio::test]
#[ignore = "needs slapd"]
async fn reports_misconfigured_search() {
    let slapd = Slapd::start(None);
    for (more, expected) in [
        (format!("search_base = '{BASE}'\nfilter = '(|(uid={{username}})(uid=yan))'"), "more than one entry"),
        (format!("search_base = '{BASE}'\nfilter = '(uid={{username}}'"), "not a filter"),
        (format!("search_base = '{BASE}'\nfilter = '(&(uid={{username}})(ou=law))'"), "finds nobody"),
        ("attributes.subject = 'objectGUID'".into(), "says no objectGUID"),
    ] {
        let problem = verify(&directory_at(&slapd.url(), &more), "zoe", "zoe's password").await.unwrap_err();
        assert!(problem.to_string().contains(expected), "{more}: {problem}");
    }
}

#[tokio::test]
#[ignore = "needs slapd"]
async fn stopped_or_hung_directory_is_unreachable() {
    let mut slapd = Slapd::start(None);
    let directory = directory_with_bind_template(&slapd.url());
    let candidate = directory.find("zoe").await.unwrap();
    slapd.kill();
    let result = candidate.verify("zoe's password").await;
    assert!(matches!(result, Err(ProviderError::Unreachable { .. })), "{result:?}");
    slapd.resume();
    verify(&directory, "zoe", "zoe's password").await.unwrap();

    // This listener accepts connections but never responds.
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("ldap://{}", silent.local_addr().unwrap());
    let directory = self::directory(&format!("url = '{url}'\nbind_dn = 'uid={{username}}'\ntimeout_seconds = 1"));
    let start = Instant::now();
    let result = verify(&directory, "zoe", "zoe's password").await;
    assert!(matches!(result, Err(ProviderError::Unreachable { .. })), "{result:?}");
    assert!(start.elapsed() < Duration::from_secs(30));
}

#[tokio::test]
#[ignore = "needs slapd"]
async fn certificate_must_come_from_configured_ca() {
    let temp = tempfile::tempdir().unwrap();
    let folders = ["own", "other"].map(|name| temp.path().join(name));
    for folder in &folders {
        let authority = Authority::create(folder, "university", ValidityPeriod::days(2)).unwrap();
        authority.issue_node(1, &["localhost".into()], ValidityPeriod::days(1), false).unwrap();
    }
    let files = (folders[0].join("node-1.pem"), folders[0].join("node-1.key"));
    let slapd = Slapd::start(Some((&files.0, &files.1)));
    assert_only_own_ca_is_trusted(&format!("ldap://localhost:{}", slapd.port()), &folders[0], &folders[1]).await;
}

#[tokio::test]
#[ignore = "needs slapd"]
async fn self_signed_certificate_can_be_configured() {
    let temp = tempfile::tempdir().unwrap();
    let [own, other] = ["own", "other"].map(|name| temp.path().join(name));
    for folder in [&own, &other] {
        // Like `openssl req -x509`, mark the certificate as a CA.
        let mut params = rcgen::CertificateParams::default();
        params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
        let key = rcgen::KeyPair::generate().unwrap();
        fs::create_dir(folder).unwrap();
        fs::write(folder.join("ca.pem"), params.self_signed(&key).unwrap().pem()).unwrap();
        fs::write(folder.join("ca.key"), key.serialize_pem()).unwrap();
    }
    let slapd = Slapd::start(Some((&own.join("ca.pem"), &own.join("ca.key"))));
    assert_only_own_ca_is_trusted(&slapd.url(), &own, &other).await;
}

#[tokio::test]
#[ignore = "needs slapd"]
async fn falls_back_to_second_server() {
    let (mut first, second) = (Slapd::start(None), Slapd::start(None));
    first.kill();
    let urls = format!("['{}', '{}']", first.url(), second.url());
    let directory = directory(&format!("url = {urls}\nbind_dn = 'uid={{username}},ou=people,{BASE}'"));
    assert_eq!(verify(&directory, "zoe", "zoe's password").await.unwrap().username, "zoe");
}

#[tokio::test]
#[ignore = "needs slapd"]
async fn group_on_other_server_does_not_block_sign_in() {
    let slapd = Slapd::start(None);
    let groups = format!("course_creators = ['cn=guests,ou=abroad,{BASE}', 'cn=staff,{BASE}']");
    let directory = directory_at(&slapd.url(), &groups);
    assert_eq!(verify(&directory, "zoe", "zoe's password").await.unwrap().groups.len(), 0);
    assert_eq!(verify(&directory, "ines", "ines's password").await.unwrap().groups.len(), 1);
}

/// The expiry is only reported if the user typed the right password.
#[tokio::test]
#[ignore = "needs slapd"]
async fn reports_expired_password() {
    let slapd = Slapd::start(None);
    let directory = directory_with_bind_template(&slapd.url());
    let result = verify(&directory, "edna", "edna's password").await;
    assert!(matches!(result, Err(ProviderError::PasswordExpired(_))), "{result:?}");
    assert!(is_refused(&verify(&directory, "edna", "a guess").await));
}

/// The password-guessing tests rely on this behaviour of the test directory.
#[tokio::test]
#[ignore = "needs slapd"]
async fn directory_locks_account_after_wrong_passwords() {
    let slapd = Slapd::start(None);
    let directory = directory_with_bind_template(&slapd.url());
    for _ in 0..LOCKED_AFTER {
        assert!(is_refused(&verify(&directory, "zoe", "a guess").await));
    }
    assert!(is_refused(&verify(&directory, "zoe", "zoe's password").await));
}
