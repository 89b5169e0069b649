//! The `lectern-server certs` subcommands, which create and renew a cluster's certificates.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use lectern_tls::Name;
use lectern_tls::certs::{Authority, CertsError, Issued, ValidityPeriod};

use crate::init::Genesis;
use crate::subcommand::CliError;
use crate::tls::{CA_DAYS, NODE_DAYS, OPERATOR_DAYS};

pub(crate) const HELP: &str = "Create and renew the certificates of a cluster.

One folder contains the certificate authority (CA). Anyone with its ca.key can
pose as any node and any operator. `lectern-server setup` keeps the folder on
every node, in /var/lib/lectern/tls. To keep it on another machine instead, run
these commands there, and copy the certificates and keys that they create.

  lectern-server certs ca --dir certs --genesis genesis.json
  lectern-server certs node --dir certs --node 1 --host n1.example.org \\
    --host 10.0.0.1
  lectern-server certs operator --dir certs --name ada
  lectern-server certs tutor --dir certs --name owl --host tutor.example.org
  lectern-server certs collector --dir certs --name prometheus
  lectern-server certs show --dir certs

The first command prints the fingerprint that clients need. No command
overwrites a file: --renew keeps the old ones in old/.
  node --renew      replace a node's certificate and key; the node reads them
                    without a restart
  ca --renew        add a new authority, signed by the one before. ca.pem then
                    contains both, and the new one signs
  ca --retire       leave only the newest authority in ca.pem. This is refused
                    while certificates in the folder are from an earlier one,
                    unless --shut-out is given, which makes them useless";

#[derive(Debug, Subcommand)]
pub(crate) enum Certs {
    /// Create or renew a cluster's certificate authority
    Ca(Ca),
    /// Create a node's certificate
    Node(Node),
    /// Create an operator's certificate, for lectern-monitor
    Operator(Operator),
    /// Create a tutor's certificate, needed if programs on other machines use the tutor
    Tutor(Tutor),
    /// Create a certificate that can only read metrics, for Prometheus
    Collector(Collector),
    /// Show the CA's fingerprint and expiry date, and how many CAs are trusted
    Show(Folder),
}

#[derive(Debug, Args)]
pub(crate) struct Folder {
    /// The folder of the certificate authority (CA)
    #[arg(long, value_name = "DIR", default_value = "certs")]
    dir: PathBuf,
    /// Print only the fingerprint
    #[arg(long)]
    print_fingerprint_only: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Ca {
    #[command(flatten)]
    folder: Folder,
    /// The cluster's genesis file
    #[arg(long, value_name = "FILE", conflicts_with_all = ["cluster", "renew", "retire"])]
    genesis: Option<PathBuf>,
    /// The cluster's id
    #[arg(long, value_name = "ID", conflicts_with_all = ["renew", "retire"])]
    cluster: Option<String>,
    /// How many days the CA is valid
    #[arg(long, value_name = "N", default_value_t = CA_DAYS, value_parser = clap::value_parser!(u32).range(1..=36_500))]
    days: u32,
    /// Add a new CA, and keep trusting the old one
    #[arg(long, conflicts_with = "retire")]
    renew: bool,
    /// Trust only the newest CA
    #[arg(long)]
    retire: bool,
    /// With --retire: go ahead even if certificates from an older CA become invalid
    #[arg(long, requires = "retire")]
    shut_out: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Node {
    /// The folder of the certificate authority (CA)
    #[arg(long, value_name = "DIR", default_value = "certs")]
    dir: PathBuf,
    /// The node's number
    #[arg(long = "node", value_name = "N")]
    number: u64,
    /// The node's host name or IP address, for clients that check host names (Lectern's don't); can be repeated
    #[arg(long, value_name = "HOST")]
    host: Vec<String>,
    /// How many days the certificate is valid; it can't outlast the CA
    #[arg(long, value_name = "N", default_value_t = NODE_DAYS, value_parser = clap::value_parser!(u32).range(1..=36_500))]
    days: u32,
    /// Replace the current certificate
    #[arg(long)]
    renew: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Operator {
    /// The folder of the certificate authority (CA)
    #[arg(long, value_name = "DIR", default_value = "certs")]
    dir: PathBuf,
    /// The operator's name
    #[arg(long, value_name = "NAME")]
    name: String,
    /// How many days the certificate is valid; it can't outlast the CA
    #[arg(long, value_name = "N", default_value_t = OPERATOR_DAYS, value_parser = clap::value_parser!(u32).range(1..=36_500))]
    days: u32,
    /// Replace the current certificate
    #[arg(long)]
    renew: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Tutor {
    /// The folder of the certificate authority (CA)
    #[arg(long, value_name = "DIR", default_value = "certs")]
    dir: PathBuf,
    /// The tutor's name
    #[arg(long, value_name = "NAME")]
    name: String,
    /// The tutor's host name or IP address, for clients that check host names (Lectern's don't); can be repeated
    #[arg(long, value_name = "HOST")]
    host: Vec<String>,
    /// How many days the certificate is valid; it can't outlast the CA
    #[arg(long, value_name = "N", default_value_t = NODE_DAYS, value_parser = clap::value_parser!(u32).range(1..=36_500))]
    days: u32,
    /// Replace the current certificate
    #[arg(long)]
    renew: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Collector {
    /// The folder of the certificate authority (CA)
    #[arg(long, value_name = "DIR", default_value = "certs")]
    dir: PathBuf,
    /// The collector's name
    #[arg(long, value_name = "NAME")]
    name: String,
    /// How many days the certificate is valid; it can't outlast the CA
    #[arg(long, value_name = "N", default_value_t = NODE_DAYS, value_parser = clap::value_parser!(u32).range(1..=36_500))]
    days: u32,
    /// Replace the current certificate
    #[arg(long)]
    renew: bool,
}

impl Certs {
    /// Runs the subcommand and returns the text to print.
    pub(crate) fn run(self) -> Result<String, CliError> {
        match self {
            Self::Ca(ca) => ca.run(),
            Self::Node(Node { dir, number, host, days, renew }) => {
                let issued = Authority::open(&dir)?.issue_node(number, &host, ValidityPeriod::days(days), renew)?;
                Ok(describe_issued(&format!("Node {number}"), &issued))
            }
            Self::Operator(Operator { dir, name, days, renew }) => {
                let issued = Authority::open(&dir)?.issue_operator(&name, ValidityPeriod::days(days), renew)?;
                Ok(describe_issued(&format!("Operator {name}"), &issued))
            }
            Self::Tutor(Tutor { dir, name, host, days, renew }) => {
                let issued = Authority::open(&dir)?.issue_tutor(&name, &host, ValidityPeriod::days(days), renew)?;
                Ok(describe_issued(&format!("Tutor {name}"), &issued))
            }
            Self::Collector(Collector { dir, name, days, renew }) => {
                let issued = Authority::open(&dir)?.issue_collector(&name, ValidityPeriod::days(days), renew)?;
                Ok(describe_issued(&format!("Collector {name}"), &issued))
            }
            Self::Show(folder) => Ok(folder.describe(&Authority::open(&folder.dir)?)),
        }
    }
}

impl Ca {
    fn run(self) -> Result<String, CliError> {
        let dir = &self.folder.dir;
        let term = ValidityPeriod::days(self.days);
        let authority = if self.renew {
            Authority::open(dir)?.rotate(term)?
        } else if self.retire {
            let authority = Authority::open(dir)?;
            if !self.shut_out {
                require_all_renewed(&authority)?;
            }
            authority.retire()?
        } else {
            Authority::create(dir, &self.cluster_id(dir)?, term)?
        };
        Ok(self.folder.describe(&authority))
    }

    fn cluster_id(&self, dir: &Path) -> Result<String, CliError> {
        let cluster = match &self.genesis {
            Some(genesis) => Some(Genesis::load(genesis)?.cluster_id),
            None => self.cluster.clone(),
        };
        if dir.join("ca.pem").exists() {
            return Err(existing_ca_error(dir, cluster.as_deref()));
        }
        cluster.ok_or_else(|| "name the cluster with --genesis FILE or --cluster ID".into())
    }
}

impl Folder {
    fn describe(&self, authority: &Authority) -> String {
        if self.print_fingerprint_only {
            return authority.fingerprint().to_string();
        }
        let until =
            jiff::Timestamp::from_second(authority.not_after()).map_or_else(|_| "?".into(), |at| at.to_string());
        let trusted = match authority.trusted_count() {
            1 => "no other authority is trusted".to_owned(),
            count => format!("{count} authorities are trusted, and this one signs"),
        };
        format!(
            "Certificate authority of cluster {}, valid until {until}; {trusted}.\nFingerprint: {}\nClients connect \
             with: lectern://HOST:PORT#{}",
            authority.cluster(),
            authority.fingerprint(),
            authority.fingerprint()
        )
    }
}

/// Returns the error for a directory that already contains a CA. Doesn't suggest `--renew` if the CA belongs to another
/// cluster.
fn existing_ca_error(dir: &Path, cluster: Option<&str>) -> CliError {
    match Authority::open(dir) {
        Ok(existing) if cluster.is_some_and(|cluster| cluster != existing.cluster()) => {
            let (dir, other) = (dir.display(), existing.cluster());
            format!(
                "{dir} contains the certificate authority of another cluster, {other}; choose another directory with \
                 --dir"
            )
            .into()
        }
        _ => CertsError::Exists { path: dir.join("ca.pem") }.into(),
    }
}

/// Fails if the folder holds a valid certificate that was signed by an older CA. Retiring that CA could lock out a
/// majority of the nodes.
fn require_all_renewed(authority: &Authority) -> Result<(), CliError> {
    let names: Vec<String> = authority.signed_by_old_ca()?.iter().map(Name::describe).collect();
    if names.is_empty() {
        return Ok(());
    }
    Err(format!(
        "an earlier authority signed the certificates of {}, so nodes and clients would refuse them; replace them with \
         --renew first, or add --shut-out",
        names.join(", ")
    )
    .into())
}

fn describe_issued(subject: &str, issued: &Issued) -> String {
    format!("{subject}: certificate in {}, key in {}.", issued.certificate.display(), issued.key.display())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggests_renewal_only_if_ca_belongs_to_same_cluster() {
        let temp = tempfile::tempdir().unwrap();
        Authority::create(temp.path(), "first", ValidityPeriod::days(1)).unwrap();
        let error_for = |cluster| existing_ca_error(temp.path(), cluster).to_string();
        assert!(error_for(Some("second")).contains("another cluster, first; choose another directory"));
        assert!(error_for(Some("first")).contains("--renew") && error_for(None).contains("--renew"));
    }
}
