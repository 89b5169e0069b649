//! Creates and renews the certificates of a node that has the CA's key (`tls.ca_dir`).
//!
//! The node also maintains the files that `lectern-monitor` needs on this machine: an operator's certificate, and the
//! members' addresses.
//!
//! A renewal reuses the private key and only replaces the certificate file. An interrupted renewal therefore can't
//! leave a key and a certificate that don't match.

use std::path::Path;
use std::time::Duration;

use lectern_client::ClusterAddress;
use lectern_client::setup::{files, local_operator};
use lectern_tls::certs::{Authority, SigningRequest, ValidityPeriod, generate_key, is_host};
use lectern_tls::{Fingerprint, Name, Validity, lacks_host, read_certificates};

use super::{NODE_DAYS, OPERATOR_DAYS, expiry};
use crate::config::Config;
use crate::node::Node;
use crate::subcommand::CliError;

/// How often a running node checks whether its certificates and saved member addresses need updating.
const INTERVAL: Duration = Duration::from_secs(5);
const DAY_SECONDS: i64 = 24 * 60 * 60;

/// Opens the CA in `dir`, and checks that it belongs to the given cluster.
pub(super) fn open_authority(dir: &Path, cluster: &str) -> Result<Authority, CliError> {
    let authority = Authority::open(dir).map_err(|error| match error {
        lectern_tls::certs::CertsError::NoAuthority { problem, .. } => format!("{}: {problem}", dir.display()),
        other => other.to_string(),
    })?;
    if authority.cluster() != cluster {
        return Err(format!("{} holds the CA of another cluster, {}", dir.display(), authority.cluster()).into());
    }
    Ok(authority)
}

/// Creates or renews the node's and the local operator's certificates, if needed. Does nothing without `tls.ca_dir`.
pub(crate) fn renew(config: &Config, cluster: &str, node: u64) -> Result<(), CliError> {
    let Some(dir) = config.tls.as_ref().and_then(|tls| tls.ca_dir.as_ref()) else { return Ok(()) };
    renew_with(&open_authority(dir, cluster)?, config, node)
}

fn renew_with(authority: &Authority, config: &Config, node: u64) -> Result<(), CliError> {
    let Some((tls, dir)) = config.tls.as_ref().and_then(|tls| Some((tls, tls.ca_dir.as_ref()?))) else { return Ok(()) };
    let cluster = authority.cluster().to_owned();
    let host = config.client_address().parse::<ClusterAddress>().map(|address| address.host);
    let hosts: Vec<String> = host.into_iter().filter(|host| is_host(host)).collect();
    let own = Name::Node { cluster: cluster.clone(), node };
    let operator = Name::Operator { cluster, name: format!("root-on-node-{node}") };
    let operator_files = (dir.join(local_operator::CERTIFICATE), dir.join(local_operator::KEY));
    for (name, hosts, days, (certificate, key)) in [
        (own, hosts, NODE_DAYS, (tls.cert.clone(), tls.key.clone())),
        (operator, Vec::new(), OPERATOR_DAYS, operator_files),
    ] {
        let leaf = read_certificates(&certificate).unwrap_or_default().into_iter().next();
        let is_renamed = leaf.is_some_and(|leaf| hosts.iter().any(|host| lacks_host(&leaf, host)));
        if key.exists() && !is_renamed && !is_due(&certificate, &name, days, authority, expiry::now()) {
            continue;
        }
        // Delete the old certificate before generating a new key. Otherwise, an interruption could leave the new key
        // next to a certificate that doesn't match it.
        if !key.exists() && certificate.exists() {
            std::fs::remove_file(&certificate)?;
        }
        let key = files::read_or_create(&key, || Ok(generate_key()?))?;
        let request = SigningRequest::decode(&SigningRequest::encode(&key)?)?;
        files::write(&certificate, &authority.sign(&request, &name, &hosts, ValidityPeriod::days(days))?)?;
        tracing::info!(file = %certificate.display(), "signed a new certificate");
    }
    Ok(())
}

/// Returns true if a certificate is missing, is from an earlier CA, or has less than a third of `days` left.
fn is_due(certificate: &Path, name: &Name, days: u32, authority: &Authority, now: i64) -> bool {
    let chain = read_certificates(certificate).unwrap_or_default();
    let [leaf, signer, ..] = &chain[..] else { return true };
    let Ok(Validity { not_before, not_after }) = Validity::of(leaf) else { return true };
    // A certificate can't be valid for longer than its CA. If it already expires with the CA, renewing wouldn't extend
    // it.
    let ends_soon = not_after - now < i64::from(days) * DAY_SECONDS / 3 && not_after < authority.not_after();
    let is_foreign = Name::of(leaf).as_ref() != Ok(name) || Fingerprint::of(signer) != authority.fingerprint();
    is_foreign || now < not_before || (ends_soon && now < authority.not_after())
}

/// Saves the addresses at which `lectern-monitor` finds the cluster, unless they are unchanged.
pub(crate) fn save_addresses(dir: &Path, addresses: &[String]) -> Result<(), CliError> {
    let (path, text) = (dir.join(local_operator::NODES), addresses.join("\n") + "\n");
    if files::read(&path).is_ok_and(|saved| saved == text) { Ok(()) } else { files::write(&path, &text) }
}

/// Keeps the certificates and addresses up to date. Runs until the process exits.
pub(crate) async fn run(node: Node, config: Config) {
    let Some(dir) = config.tls.as_ref().and_then(|tls| tls.ca_dir.clone()) else { return };
    let mut last_error = None;
    loop {
        let (node, config, dir) = (node.clone(), config.clone(), dir.clone());
        let task = tokio::task::spawn_blocking(move || {
            let addresses = node.member_details().into_values().map(|member| member.client_address);
            save_addresses(&dir, &addresses.filter(|address| !address.is_empty()).collect::<Vec<_>>())?;
            let authority = node.tls().and_then(super::Tls::open_authority).transpose()?;
            authority.map_or(Ok(()), |authority| renew_with(&authority, &config, node.node_id()))
        });
        let Ok(result) = task.await else { return };
        let error = result.err().map(|error| error.to_string());
        if error.is_some() && error != last_error {
            tracing::warn!(error, "this node cannot renew its certificates");
        }
        last_error = error;
        tokio::time::sleep(INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tls::Tls;

    fn config(dir: &Path) -> Config {
        let text = "data_dir = 'DIR'\nclient_listen = '127.0.0.1:1'\npeer_listen = '127.0.0.1:2'\n\
                    [tls]\ncert = 'DIR/node-1.pem'\nkey = 'DIR/node-1.key'\nca = 'DIR/ca.pem'\nca_dir = 'DIR'";
        Config::parse(&text.replace("DIR", dir.to_str().unwrap())).unwrap()
    }

    #[test]
    fn expired_certificate_is_renewed() {
        let temp = tempfile::tempdir().unwrap();
        let authority = Authority::create(temp.path(), "c", ValidityPeriod::days(3_650)).unwrap();
        let issued = authority.issue_node(1, &[], ValidityPeriod::seconds(-20, -10), false).unwrap();
        let (config, key) = (config(temp.path()), files::read(&issued.key).unwrap());
        let load = || Tls::load(config.tls.as_ref().unwrap().paths());
        assert!(load().is_err());
        renew(&config, "c", 1).unwrap();
        assert!(load().is_ok());
        assert_eq!(files::read(&issued.key).unwrap(), key);
        assert!(renew(&config, "other", 1).unwrap_err().to_string().contains("another cluster"));
    }

    #[test]
    fn renewal_is_due_in_last_third_of_lifetime() {
        let temp = tempfile::tempdir().unwrap();
        let authority = Authority::create(temp.path(), "c", ValidityPeriod::days(3_650)).unwrap();
        let path = authority.issue_node(1, &[], ValidityPeriod::days(90), false).unwrap().certificate;
        let name = Name::Node { cluster: "c".into(), node: 1 };
        let due =
            |authority: &Authority, day: i64| is_due(&path, &name, 90, authority, expiry::now() + day * DAY_SECONDS);
        assert_eq!([-1, 0, 59, 61, 4_000].map(|day| due(&authority, day)), [true, false, false, true, false]);
        assert!(due(&authority.rotate(ValidityPeriod::days(3_650)).unwrap(), 0));
    }
}
