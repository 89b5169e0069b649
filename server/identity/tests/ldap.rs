//! A real directory: who is let in, what is said of them, and what happens when it goes away.

#[path = "../../../tests/src/slapd.rs"]
mod slapd;

use std::fs;
use std::time::{Duration, Instant};

use lectern_certs::{Authority, Term};
use lectern_identity::{Claims, Directory, LdapSettings, Problem};
use slapd::{BASE, LOCKED_AFTER, SERVICE_PASSWORD, Slapd};

fn directory(settings: &str) -> Directory {
    let settings: LdapSettings = toml::from_str(settings).expect("the settings are TOML");
    settings.check().expect("the settings are sound");
    Directory::new(settings).expect("the certificate can be verified")
}

fn by_pattern(url: &str) -> Directory {
    directory(&format!(
        "url = '{url}'\nbind_dn = 'uid={{username}},ou=people,{BASE}'\ncourse_creators = ['cn=staff,{BASE}']"
    ))
}

async fn verify(directory: &Directory, username: &str, password: &str) -> Result<Claims, Problem> {
    directory.find(username).await?.verify(password).await
}

fn is_refused(answer: &Result<Claims, Problem>) -> bool {
    matches!(answer, Err(Problem::NotAccepted(_)))
}

#[tokio::test]
async fn a_person_is_known_by_their_password_alone() {
    let slapd = Slapd::start(None);
    let directory = by_pattern(&slapd.url());
    let zoe = verify(&directory, "zoe", "zoe's password").await.unwrap();
    assert_eq!((&*zoe.username, &*zoe.sis_user_id, &*zoe.email), ("zoe", "", "zoe@uni.example"));
    let with_ids = format!(
        "url = '{}'\nbind_dn = 'uid={{username}},ou=people,{BASE}'\nattributes.sis_id = 'employeeNumber'",
        slapd.url()
    );
    assert_eq!(verify(&self::directory(&with_ids), "zoe", "zoe's password").await.unwrap().sis_user_id, "4711");
    assert_eq!((&*zoe.name, zoe.subject.len(), zoe.groups.len()), ("Zoe Zhang", 36, 0));
    assert_eq!(verify(&directory, "ines", "ines's password").await.unwrap().groups, [format!("cn=staff,{BASE}")]);
    for (username, password) in [
        ("zoe", "yan's password"),
        // The directory accepts this as an anonymous bind.
        ("zoe", ""),
        ("nobody", "zoe's password"),
        ("*", "zoe's password"),
        ("zoe,ou=people", "zoe's password"),
    ] {
        let answer = verify(&directory, username, password).await;
        assert!(is_refused(&answer), "{username} {password}: {answer:?}");
    }
}

#[tokio::test]
async fn a_service_account_finds_people_and_no_username_changes_its_filter() {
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
    assert_eq!(candidate.bind_name(), Slapd::dn("zoe"), "guesses at zoe are counted together");
    assert_eq!(candidate.verify("zoe's password").await.unwrap().username, "zoe");
    assert_eq!(verify(&directory, "ines", "ines's password").await.unwrap().groups.len(), 1);
    for username in ["z*", "*", "zoe)(uid=*", "zoe\\2a", "nobody"] {
        let answer = verify(&directory, username, "zoe's password").await;
        assert!(is_refused(&answer), "{username}: {answer:?}");
    }
    fs::write(&password, "another").unwrap();
    let problem = verify(&directory, "zoe", "zoe's password").await.unwrap_err().to_string();
    assert!(problem.contains("service account cn=lectern"), "{problem}");
}

#[tokio::test]
async fn settings_that_find_nobody_or_too_many_say_so() {
    let slapd = Slapd::start(None);
    let url = slapd.url();
    let pattern = format!("url = '{url}'\nbind_dn = 'uid={{username}},ou=people,{BASE}'");
    for (more, says) in [
        (format!("search_base = '{BASE}'\nfilter = '(|(uid={{username}})(uid=yan))'"), "more than one entry"),
        (format!("search_base = '{BASE}'\nfilter = '(uid={{username}}'"), "not a filter"),
        (format!("search_base = '{BASE}'\nfilter = '(&(uid={{username}})(ou=law))'"), "finds nobody"),
        ("attributes.subject = 'objectGUID'".into(), "says no objectGUID"),
    ] {
        let problem = verify(&directory(&format!("{pattern}\n{more}")), "zoe", "zoe's password").await.unwrap_err();
        assert!(problem.to_string().contains(says), "{more}: {problem}");
    }
}

#[tokio::test]
async fn a_directory_that_is_gone_or_silent_is_not_waited_for() {
    let mut slapd = Slapd::start(None);
    let directory = by_pattern(&slapd.url());
    let candidate = directory.find("zoe").await.unwrap();
    slapd.kill();
    let answer = candidate.verify("zoe's password").await;
    assert!(matches!(answer, Err(Problem::Unreachable { .. })), "{answer:?}");
    slapd.resume();
    verify(&directory, "zoe", "zoe's password").await.unwrap();

    // It accepts connections, and never says a word.
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("ldap://{}", silent.local_addr().unwrap());
    let directory = self::directory(&format!("url = '{url}'\nbind_dn = 'uid={{username}}'\ntimeout_seconds = 1"));
    let begun = Instant::now();
    let answer = verify(&directory, "zoe", "zoe's password").await;
    assert!(matches!(answer, Err(Problem::Unreachable { .. })), "{answer:?}");
    assert!(begun.elapsed() < Duration::from_secs(30));
}

#[tokio::test]
async fn only_a_directory_with_a_certificate_of_the_named_authority_hears_a_password() {
    let temp = tempfile::tempdir().unwrap();
    let folders = ["own", "other"].map(|name| temp.path().join(name));
    for folder in &folders {
        let authority = Authority::found(folder, "university", Term::days(2)).unwrap();
        authority.issue_node(1, &["localhost".into()], Term::days(1), false).unwrap();
    }
    let files = (folders[0].join("node-1.pem"), folders[0].join("node-1.key"));
    let slapd = Slapd::start(Some((&files.0, &files.1)));
    let settings = |ca: &std::path::Path| {
        format!(
            "url = 'ldap://localhost:{}'\nstart_tls = true\nca = '{}'\nbind_dn = 'uid={{username}},ou=people,{BASE}'",
            slapd.port(),
            ca.join("ca.pem").display()
        )
    };
    assert_eq!(verify(&directory(&settings(&folders[0])), "zoe", "zoe's password").await.unwrap().username, "zoe");
    let answer = verify(&directory(&settings(&folders[1])), "zoe", "zoe's password").await;
    assert!(matches!(answer, Err(Problem::Unreachable { .. })), "{answer:?}");
}

#[tokio::test]
async fn the_directory_locks_accounts_as_the_tests_of_guesses_assume() {
    let slapd = Slapd::start(None);
    let directory = by_pattern(&slapd.url());
    for _ in 0..LOCKED_AFTER {
        assert!(is_refused(&verify(&directory, "zoe", "a guess").await));
    }
    assert!(is_refused(&verify(&directory, "zoe", "zoe's password").await));
}
