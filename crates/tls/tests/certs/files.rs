//! Tests of the files in a certificate authority's directory.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use lectern_tls::certs::{Authority, CertsError, ValidityPeriod};
use lectern_tls::{Validity, read_certificates};
use x509_parser::prelude::{FromDer as _, GeneralName, X509Certificate};

fn mode(path: &Path) -> u32 {
    fs::metadata(path).unwrap().permissions().mode() & 0o777
}

fn names(dir: &Path) -> BTreeSet<String> {
    fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect()
}

#[test]
fn keys_are_readable_only_by_owner() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path().join("certs");
    let authority = Authority::create(&dir, "C1", ValidityPeriod::days(10)).unwrap();
    let node =
        authority.issue_node(1, &["n1.example.org".into(), "10.0.0.1".into()], ValidityPeriod::days(1), false).unwrap();
    let operator = authority.issue_operator("ada", ValidityPeriod::days(1), false).unwrap();
    assert_eq!(mode(&dir), 0o700);
    for key in [&dir.join("ca.key"), &node.key, &operator.key] {
        assert_eq!(mode(key), 0o600, "{}", key.display());
    }
    let renewed = authority.issue_node(1, &[], ValidityPeriod::days(1), true).unwrap();
    assert_eq!(mode(&renewed.key), 0o600);
}

#[test]
fn never_overwrites_files_without_backup() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let authority = Authority::create(dir, "C1", ValidityPeriod::days(10)).unwrap();
    let ca_key = fs::read(dir.join("ca.key")).unwrap();
    assert!(matches!(Authority::create(dir, "C1", ValidityPeriod::days(10)), Err(CertsError::Exists { .. })));
    assert_eq!(fs::read(dir.join("ca.key")).unwrap(), ca_key);
    assert!(matches!(authority.issue_node(1, &[], ValidityPeriod::days(1), true), Err(CertsError::Missing { .. })));
    let issued = authority.issue_node(1, &[], ValidityPeriod::days(1), false).unwrap();
    let first = fs::read(&issued.certificate).unwrap();
    assert!(matches!(authority.issue_node(1, &[], ValidityPeriod::days(1), false), Err(CertsError::Exists { .. })));
    assert_eq!(fs::read(&issued.certificate).unwrap(), first);
    authority.issue_node(1, &[], ValidityPeriod::days(1), true).unwrap();
    assert_ne!(fs::read(&issued.certificate).unwrap(), first);
    let backups = names(&dir.join("old"));
    assert_eq!(backups.len(), 2, "{backups:?}");
    assert!(backups.iter().any(|name| fs::read(dir.join("old").join(name)).unwrap() == first));
}

#[test]
fn hosts_are_kept_by_default_when_renewing() {
    let temp = tempfile::tempdir().unwrap();
    let authority = Authority::create(temp.path(), "C1", ValidityPeriod::days(10)).unwrap();
    let hosts = |certificate: &Path| {
        let chain = read_certificates(certificate).unwrap();
        let (_, parsed) = X509Certificate::from_der(&chain[0]).unwrap();
        let names = parsed.subject_alternative_name().unwrap().unwrap().value.general_names.iter();
        names.filter(|name| !matches!(name, GeneralName::URI(_))).map(ToString::to_string).collect::<Vec<_>>()
    };
    let named: [String; 3] = ["n1.example.org".into(), "10.0.0.1".into(), "2001:db8::1".into()];
    let first = hosts(&authority.issue_node(1, &named, ValidityPeriod::days(1), false).unwrap().certificate);
    assert_eq!(first.len(), 3);
    assert_eq!(hosts(&authority.issue_node(1, &[], ValidityPeriod::days(1), true).unwrap().certificate), first);
    let moved = authority.issue_node(1, &["n2.example.org".into()], ValidityPeriod::days(1), true).unwrap();
    assert_eq!(hosts(&moved.certificate).len(), 1);
}

#[test]
fn no_key_file_is_left_when_issuing_fails() {
    let temp = tempfile::tempdir().unwrap();
    let authority = Authority::create(temp.path(), "C1", ValidityPeriod::days(10)).unwrap();
    fs::write(temp.path().join("node-1.pem"), "somebody's").unwrap();
    assert!(matches!(authority.issue_node(1, &[], ValidityPeriod::days(1), false), Err(CertsError::Exists { .. })));
    assert!(!temp.path().join("node-1.key").exists());
}

#[test]
fn certificate_does_not_outlive_ca() {
    let temp = tempfile::tempdir().unwrap();
    let authority = Authority::create(temp.path(), "C1", ValidityPeriod::days(10)).unwrap();
    let issued = authority.issue_node(1, &[], ValidityPeriod::days(1_000), false).unwrap();
    let certificates = read_certificates(&issued.certificate).unwrap();
    assert_eq!(Validity::of(&certificates[0]).unwrap().not_after, authority.not_after());
}

#[test]
fn old_ca_is_trusted_until_retired() {
    let temp = tempfile::tempdir().unwrap();
    let first = Authority::create(temp.path(), "C1", ValidityPeriod::days(10)).unwrap();
    let (id, before) = (first.cluster().to_owned(), first.fingerprint());
    let second = first.rotate(ValidityPeriod::days(20)).unwrap();
    assert_ne!(second.fingerprint(), before);
    assert_eq!((second.cluster(), second.trusted_count()), (id.as_str(), 2));
    let issued = second.issue_node(1, &[], ValidityPeriod::days(1), false).unwrap();
    // The chain has the node's certificate, the new CA, the old CA's cross-signature, and the old CA.
    assert_eq!(read_certificates(&issued.certificate).unwrap().len(), 4);
    let alone = second.retire().unwrap();
    assert_eq!(alone.trusted_count(), 1);
    assert_eq!(Authority::open(temp.path()).unwrap().fingerprint(), alone.fingerprint());
}

#[test]
fn rejects_invalid_input() {
    let temp = tempfile::tempdir().unwrap();
    let authority = Authority::create(temp.path(), "C1", ValidityPeriod::days(10)).unwrap();
    assert!(matches!(authority.issue_node(0, &[], ValidityPeriod::days(1), false), Err(CertsError::Request(_))));
    for name in ["", "a b", "../ada", "a/b"] {
        assert!(
            matches!(authority.issue_operator(name, ValidityPeriod::days(1), false), Err(CertsError::Request(_))),
            "{name}"
        );
    }
    assert!(authority.issue_node(1, &["not a host".into()], ValidityPeriod::days(1), false).is_err());
    let empty = tempfile::tempdir().unwrap();
    assert!(matches!(Authority::open(empty.path()), Err(CertsError::NoAuthority { .. })));
    let other = tempfile::tempdir().unwrap();
    Authority::create(other.path(), "C1", ValidityPeriod::days(10)).unwrap();
    fs::copy(other.path().join("ca.key"), temp.path().join("ca.key")).unwrap();
    let message = Authority::open(temp.path()).unwrap_err().to_string();
    assert!(message.contains("another certificate authority"), "{message}");
}
